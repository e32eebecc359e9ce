// SPDX-License-Identifier: GPL-2.0
/* The disk itself.  Its requests are in bio.c, and opening it in open.c. */
#include <linux/math64.h>
#include <linux/slab.h>

#include "../base/extack.h"
#include "../lower/lower.h"
#include "blk.h"
#include "blk_internal.h"

#define MAX_SEGMENTS	BIO_MAX_VECS
/* Limit for one discard or write-zeroes.  blk_split_zeroes() has a lower one for slow devices. */
#define MAX_ZERO_SECTORS	(RAFTBLK_ZERO_SECTORS << RAFTBLK_ZERO_SHIFT_MAX)
/* Maximum data of writes in progress.  More writes have to wait. */
#define WRITE_BUDGET	(32U << 20)
#define WRITE_BUDGET_SHARE	32	/* or 1/32 of memory, if that is less */

static int blk_getgeo(struct compat_geo_dev *dev, struct hd_geometry *geo)
{
	geo->heads = 64;
	geo->sectors = 32;
	geo->cylinders = min_t(sector_t, compat_geo_sectors(dev) >> 11, U16_MAX);
	return 0;
}

/* Called when the disk was removed and the last opener has closed it. */
static void blk_free_disk(struct gendisk *gd)
{
	struct raftblk_volume *vol = gd->private_data;

	raftblk_group_put(vol->root);
}

COMPAT_DEFINE_OPEN_CLOSE(fops, raftblk_gendisk_open, raftblk_disk_release)

static const struct block_device_operations blk_fops = {
	.owner		= THIS_MODULE,
	.submit_bio	= raftblk_blk_submit,
	.open		= fops_open,
	.release	= fops_release,
	.getgeo		= blk_getgeo,
	.free_disk	= blk_free_disk,
};

/* The lower device reads right into the submitter's pages, so its limits apply. */
static void blk_limits_of_lower(struct raftblk_copy *copy, struct queue_limits *lim)
{
	struct block_device *lower = raftblk_lower_bdev(copy);
	u32 block = lim->logical_block_size;
	/* A pool frees only whole blocks of its own, so split discards where these begin. */
	u32 unit = !copy->thin ? block :
		   clamp(bdev_discard_granularity(lower), block,
			 RAFTBLK_ZERO_SECTORS << SECTOR_SHIFT);
	u32 into_unit;

	div_u64_rem(raftblk_super_shift(&copy->grp.super) << SECTOR_SHIFT, unit, &into_unit);
	lim->physical_block_size = max(block, bdev_physical_block_size(lower));
	lim->io_min = lim->physical_block_size;
	lim->io_opt = bdev_io_opt(lower);
	lim->dma_alignment = max_t(u32, bdev_dma_alignment(lower), SECTOR_SIZE - 1);
	lim->virt_boundary_mask = queue_virt_boundary(bdev_get_queue(lower));
	lim->discard_granularity = unit;
	lim->discard_alignment = unit - into_unit;
}

static void blk_limits(struct raftblk_volume *vol, struct queue_limits *lim)
{
	u32 block = vol->root->super.block_size;
	bool is_copy = raftblk_group_is_copy(vol->root);
	/* The copies in a pool are thin. */
	bool discards = is_copy ? raftblk_lower_discards(raftblk_copy_of(vol->root)) :
			vol->pool ||
			le32_to_cpu(vol->cluster->ticket.view.flags) & RAFTBLK_VIEW_DISCARDS;

	*lim = (struct queue_limits){
		.logical_block_size = block,
		.physical_block_size = block,
		.io_min = block,
		.max_hw_sectors = RAFTBLK_PAYLOAD_MAX_BYTES >> SECTOR_SHIFT,
		.chunk_sectors = vol->shards ? RAFTBLK_STRIPE_SECTORS : 0,
		.dma_alignment = SECTOR_SIZE - 1,
		.max_segments = MAX_SEGMENTS,
		.max_segment_size = UINT_MAX,
		.max_write_zeroes_sectors = MAX_ZERO_SECTORS,
		.max_hw_discard_sectors = MAX_ZERO_SECTORS,
		.discard_granularity = block,
	};
	if (is_copy && !vol->shards)
		blk_limits_of_lower(raftblk_copy_of(vol->root), lim);
	/* A discard would only write zeros. */
	if (!discards) {
		lim->max_hw_discard_sectors = 0;
		lim->discard_granularity = 0;
	}
}

static const char *set_up_error(int err)
{
	return err == -ENOMEM ? "not enough memory for the volume's block device; free some memory, and try again" :
	       "the volume's block device cannot be set up; dmesg may say more";
}

int raftblk_blk_alloc(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	struct queue_limits limits;
	struct raftblk_gendisk *d = kzalloc(sizeof(*d), GFP_KERNEL);
	struct gendisk *gd;
	int err;

	if (!d)
		return -ENOMEM;
	err = raftblk_gendisk_requests_init(d, vol);
	if (err)
		goto err_free;
	blk_limits(vol, &limits);
	gd = compat_alloc_disk(&limits);
	if (IS_ERR(gd)) {
		err = PTR_ERR(gd);
		goto err_requests;
	}
	d->gd = gd;
	d->budget = clamp_t(u64, ((u64)totalram_pages() << PAGE_SHIFT) / WRITE_BUDGET_SHARE,
			    RAFTBLK_PAYLOAD_MAX_BYTES, WRITE_BUDGET);
	/*
	 * Do not set a major number.  LVM refuses disks whose major number belongs to a driver that
	 * it does not know, but it knows the number that the block layer uses by default.
	 *
	 * Do not scan for partitions, because another member may change the table at any time.
	 */
	gd->flags |= GENHD_FL_NO_PART;
	gd->fops = &blk_fops;
	gd->private_data = vol;
	snprintf(gd->disk_name, sizeof(gd->disk_name), "raftblk%u", vol->minor);
	/* A witness has no data, so its disk is empty. */
	if (!raftblk_group_is_witness(vol->root))
		set_capacity(gd, raftblk_ini_sectors(vol->root->ini));
	raftblk_gendisk_init(d);
	vol->disk = d;
	return 0;

err_requests:
	raftblk_gendisk_requests_exit(d);
err_free:
	kfree(d);
	raftblk_extack(extack, set_up_error(err));
	return err;
}

int raftblk_blk_add(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	int err;

	raftblk_group_get(vol->root);	/* put by blk_free_disk() */
	err = device_add_disk(NULL, vol->disk->gd, raftblk_blk_groups);
	if (err) {
		raftblk_group_put(vol->root);
		raftblk_extack(extack, set_up_error(err));
	}
	return err;
}

/*
 * Send the uevent from a work item, not from the worker.  Sending takes a mutex, and a task that
 * holds this mutex may be allocating memory and waiting for a write to this disk.
 */
void raftblk_blk_changed(struct raftblk_volume *vol)
{
	if (!test_bit(RAFTBLK_GRP_DYING, &vol->root->flags) && !raftblk_group_is_bare(vol->root))
		schedule_work(&vol->disk->changed);
}

/* The work waits for an open that is in progress, which may take open_timeout_ms. */
void raftblk_blk_upgraded(struct raftblk_volume *vol)
{
	if (!test_bit(RAFTBLK_GRP_DYING, &vol->root->flags))
		queue_work(system_long_wq, &vol->disk->upgraded);
}

void raftblk_blk_resized(struct raftblk_volume *vol, u64 sectors)
{
	if (raftblk_group_is_witness(vol->root))
		return;
	set_capacity(vol->disk->gd, sectors);
	raftblk_blk_changed(vol);
}

void raftblk_blk_remove(struct raftblk_volume *vol)
{
	/* The worker has seen RAFTBLK_GRP_DYING, so it does not queue these again. */
	cancel_work_sync(&vol->disk->changed);
	cancel_work_sync(&vol->disk->upgraded);
	if (!raftblk_group_is_bare(vol->root))
		del_gendisk(vol->disk->gd);
}

void raftblk_blk_put(struct raftblk_volume *vol)
{
	struct raftblk_gendisk *d = vol->disk;

	/* If the disk was never added, raftblk_blk_remove() has not cancelled these. */
	cancel_work_sync(&d->changed);
	cancel_work_sync(&d->upgraded);
	cancel_delayed_work_sync(&d->looks_late);
	cancel_work_sync(&d->trial.work);	/* not earlier: it may wait for the lower device */
	raftblk_gendisk_requests_exit(d);
	put_disk(d->gd);
}
