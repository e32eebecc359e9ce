// SPDX-License-Identifier: GPL-2.0
/* The lower device and the log device: opening and closing them. */
#include <linux/blk-mq.h>
#include <linux/slab.h>
#include <linux/vmalloc.h>

#include "../base/extack.h"
#include "lower_internal.h"

static int lower_alloc(struct raftblk_lower *lower)
{
	void **buf = lower->buf;
	int i;

	static_assert(RAFTBLK_RECORD_HEADER_MAX <= RAFTBLK_META_BYTES);
	static_assert(RAFTBLK_BLOCK_SECTORS << SECTOR_SHIFT <= RAFTBLK_META_BYTES);
	raftblk_grow_init(lower);
	raftblk_probe_init(lower);
	mutex_init(&lower->super_lock);
	INIT_LIST_HEAD(&lower->reads);
	lower->sections = vmalloc(RAFTBLK_SECTIONS_BYTES);
	lower->meta[RAFTBLK_ACT_HISTORY_WRITE].buf = vmalloc(RAFTBLK_HISTORY_IO_BYTES);
	lower->meta[RAFTBLK_ACT_HISTORY_READ].buf = vmalloc(RAFTBLK_HISTORY_IO_BYTES);
	lower->scrub.buf = vmalloc(RAFTBLK_SCRUB_BYTES);
	if (!lower->sections || !lower->meta[RAFTBLK_ACT_HISTORY_WRITE].buf ||
	    !lower->meta[RAFTBLK_ACT_HISTORY_READ].buf || !lower->scrub.buf)
		return -ENOMEM;
	for (i = 0; i < ARRAY_SIZE(lower->buf); i++) {
		lower->buf[i] = kzalloc(RAFTBLK_META_BYTES, GFP_KERNEL);
		if (!lower->buf[i])
			return -ENOMEM;
	}
	lower->meta[RAFTBLK_ACT_VOTE_WRITE].buf = *buf++;
	lower->meta[RAFTBLK_ACT_CKPT_WRITE].buf = *buf++;
	lower->mark.buf = *buf++;
	lower->probe.buf = *buf++;
	lower->test.buf = *buf++;
	for (i = 0; i < RAFTBLK_LOG_WRITES; i++)
		lower->log[i].header = *buf++;
	for (i = 0; i < RAFTBLK_REPAIR_LOOKS; i++)
		lower->repair[i].buf = *buf++;
	for (i = 0; i < RAFTBLK_FETCH_SLOTS; i++)
		lower->fetch[i].check = *buf++;
	for (i = 0; i < RAFTBLK_VMAP_WRITES; i++) {
		lower->map[i].buf = *buf++;
		llist_add(&lower->map[i].io.node, &lower->map_free);
	}
	for (i = 0; i < RAFTBLK_LOAD_DEPTH; i++)
		llist_add(&lower->load[i].io.node, &lower->load_free);
	for (i = 0; i < RAFTBLK_APPLY_DEPTH; i++)
		llist_add(&lower->apply[i].io.node, &lower->apply_free);
	return raftblk_bios_init(lower);
}

/* Allocate lower->look if the device needs it, see struct raftblk_lower. */
static int look_alloc(struct raftblk_lower *lower)
{
	u32 i;

	if (!lower->copy->thin && !bdev_write_zeroes_sectors(lower->main.bdev) &&
	    !bdev_max_discard_sectors(lower->main.bdev))
		return 0;
	for (i = 0; i < RAFTBLK_LOOK_PAGES; i++) {
		lower->look[i] = alloc_page(GFP_KERNEL);
		if (!lower->look[i])
			return -ENOMEM;
	}
	return 0;
}

/* Also works if lower_alloc() failed halfway, because what it has not set is zero. */
static void lower_free(struct raftblk_lower *lower)
{
	int i;

	raftblk_bios_exit(lower);
	vfree(lower->sections);
	vfree(lower->scrub.buf);
	vfree(lower->meta[RAFTBLK_ACT_HISTORY_WRITE].buf);
	vfree(lower->meta[RAFTBLK_ACT_HISTORY_READ].buf);
	for (i = 0; i < ARRAY_SIZE(lower->buf); i++)
		kfree(lower->buf[i]);
	for (i = 0; i < RAFTBLK_LOOK_PAGES && lower->look[i]; i++)
		__free_page(lower->look[i]);
	kvfree_sensitive(lower, sizeof(*lower));
}

static const char *open_error(int err)
{
	switch (err) {
	case -EBUSY:
		return "the device is in use: it is mounted, part of another device, or open in a program; 'lsblk' and 'fuser -v' show by what";
	case -EACCES:
	case -EPERM:
	case -EROFS:
		return "the device cannot be opened for writing; check that it is not read-only";
	case -ENXIO:
	case -ENODEV:
		return "the device node exists, but the device does not; check that it is connected";
	default:
		return "the device cannot be opened; dmesg may say more";
	}
}

/* Open a device exclusively.  If that fails, @error turns the -errno into a message. */
static int dev_open(struct raftblk_copy *copy, struct raftblk_lower_dev *d, dev_t dev,
		    const char *(*error)(int err), struct netlink_ext_ack *extack)
{
	int err;

	d->submitter = alloc_ordered_workqueue("raftblk-submit", WQ_HIGHPRI | WQ_MEM_RECLAIM);
	if (!d->submitter)
		return -ENOMEM;
	INIT_WORK(&d->submit, raftblk_bios_submit_deferred);
	err = compat_bdev_open(&d->handle, dev, copy);
	if (!err && bdev_read_only(d->handle.bdev)) {
		compat_bdev_close(&d->handle);
		err = -EACCES;
	}
	if (err) {
		destroy_workqueue(d->submitter);
		raftblk_extack(extack, error(err));
		return err;
	}
	d->bdev = d->handle.bdev;
	d->fua = !bdev_write_cache(d->bdev) || bdev_fua(d->bdev);
	d->prompt = queue_is_mq(bdev_get_queue(d->bdev)) &&
		    !(bdev_get_queue(d->bdev)->tag_set->flags & BLK_MQ_F_BLOCKING);
	return 0;
}

static void dev_close(struct raftblk_lower_dev *d)
{
	destroy_workqueue(d->submitter);
	compat_bdev_close(&d->handle);
}

int raftblk_lower_open(struct raftblk_copy *copy, struct netlink_ext_ack *extack)
{
	struct raftblk_lower *lower = vzalloc(sizeof(*lower));
	int err;

	if (!lower)
		return -ENOMEM;
	lower->copy = copy;
	err = lower_alloc(lower);
	if (err)
		goto err_free;
	lower->main.path = copy->path;
	lower->main.waits = &copy->disk_waits;
	lower->log_dev = &lower->main;
	err = dev_open(copy, &lower->main, copy->dev, open_error, extack);
	if (err)
		goto err_free;
	err = look_alloc(lower);
	if (err)
		goto err_close;
	copy->lower = lower;
	return 0;

err_close:
	dev_close(&lower->main);
err_free:
	lower_free(lower);
	return err;
}

static const char *open_log_error(int err)
{
	return err == -EBUSY ? "the log device is in use: it is mounted, part of another device, or open in a program; 'lsblk' and 'fuser -v' show by what" :
			       "the log device cannot be opened for writing; check that it is connected and not read-only";
}

int raftblk_lower_open_log(struct raftblk_copy *copy, struct netlink_ext_ack *extack)
{
	struct raftblk_lower *lower = copy->lower;
	int err;

	lower->apart.path = copy->log_path;
	lower->apart.waits = &copy->log_waits;
	err = dev_open(copy, &lower->apart, copy->log_dev, open_log_error, extack);
	if (err)
		return err;
	lower->log_dev = &lower->apart;
	err = blkdev_issue_flush(lower->apart.bdev);	/* see load_from_disk() */
	if (err)
		raftblk_extack(extack, "the log device failed to empty its write cache; check the disk, dmesg may say more");
	return err;
}

void raftblk_lower_close(struct raftblk_copy *copy)
{
	struct raftblk_lower *lower = copy->lower;

	flush_work(&lower->probe.mark);
	copy->lower = NULL;
	WARN_ON_ONCE(lower->main.inflight || lower->apart.inflight);
	if (lower->log_dev == &lower->apart)
		dev_close(&lower->apart);
	dev_close(&lower->main);
	lower_free(lower);
}

bool raftblk_lower_discards(struct raftblk_copy *copy)
{
	return bdev_write_zeroes_sectors(copy->lower->main.bdev) || copy->thin;
}

struct block_device *raftblk_lower_log_bdev(struct raftblk_copy *copy)
{
	return copy->lower->log_dev->bdev;
}
