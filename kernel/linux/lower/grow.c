// SPDX-License-Identifier: GPL-2.0
/*
 * Making room for a larger data area, on a device that has grown.  Nothing else uses the new
 * space, see raftblk_super_room(), so it can be zeroed while the volume is in use.
 */
#include <linux/blkdev.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>

#include "../base/queue.h"
#include "load.h"
#include "lower_internal.h"

#define ZERO_STEP_BYTES		(64U << 20)	/* if the device can zero by itself */

/*
 * Return the largest possible size of the data area, in sectors.  It is limited by the device's
 * @end, by what else is on it, and by the memory for the version map.
 */
static u64 grow_room(struct raftblk_copy *copy, u64 end)
{
	const struct raftblk_super *s = &copy->grp.super;
	u64 room = raftblk_super_room(s, end);

	return min(room, (u64)RAFTBLK_VMAP_EXTENTS_MAX * s->extent_sectors);
}

static int grow_alloc_map(struct raftblk_copy *copy, struct raftblk_grow_op *g)
{
	u64 extents = raftblk_vmap_extents_for(g->sectors, copy->grp.super.extent_sectors);

	g->version = kvcalloc(extents, sizeof(*g->version), RAFTBLK_VMAP_GFP);
	g->block = kvcalloc(raftblk_vmap_blocks_for(extents), sizeof(*g->block), RAFTBLK_VMAP_GFP);
	return g->version && g->block ? 0 : -ENOMEM;
}

/* Zero up to *@n sectors of the device from @at on, and set @n to how many. */
static int grow_zero_some(struct raftblk_copy *copy, u64 at, u32 *n)
{
	return copy->thin ? raftblk_thin_zero_sync(copy, at, n) :
	       blkdev_issue_zeroout(copy->lower->main.bdev, at, *n, GFP_NOIO, 0);
}

/*
 * The device may now end where an older one did.  A label that is left there, as of md or DRBD,
 * would keep udev and the tool from bringing the member up.
 */
static int grow_zero_tail(struct raftblk_copy *copy, const struct raftblk_grow_op *g, u64 end)
{
	const struct raftblk_super *s = &copy->grp.super;
	u64 at = max(end - RAFTBLK_TAIL_SECTORS, s->data_start + max(g->sectors, s->data_sectors));
	int err = 0;

	if (!raftblk_super_log_is_apart(s))
		at = max(at, s->ring_start + s->ring_sectors);
	while (!err && at < end) {
		u32 n = end - at;

		err = grow_zero_some(copy, at, &n);
		at += n;
	}
	return err;
}

/* Zero the new space, in steps: it takes long, and the volume may be taken down meanwhile. */
static int grow_zero(struct raftblk_copy *copy, struct raftblk_grow_op *g)
{
	/* Otherwise writes to the log would wait behind each step. */
	u32 step = bdev_write_zeroes_sectors(copy->lower->main.bdev) ? ZERO_STEP_BYTES :
		   RAFTBLK_ZERO_STEP_BYTES;
	u64 at = copy->grp.super.data_sectors;
	int err = 0;

	while (!err && at < g->sectors) {
		u32 n = min_t(u64, g->sectors - at,
			      copy->thin ? RAFTBLK_RANGE_MAX_SECTORS : step >> SECTOR_SHIFT);

		if (raftblk_group_is_stopped(&copy->grp))
			return -ESHUTDOWN;
		err = grow_zero_some(copy, copy->grp.super.data_start + at, &n);
		at += n;
		if (!err)
			WRITE_ONCE(g->room, at);
		raftblk_group_kick(&copy->grp);
	}
	return err;
}

static int grow_write_super(struct raftblk_copy *copy, u64 sectors)
{
	void *buf = kmalloc(RAFTBLK_META_BYTES, GFP_KERNEL);
	int err;

	if (!buf)
		return -ENOMEM;
	mutex_lock(&copy->lower->super_lock);
	err = raftblk_load_change_super(&copy->lower->main, copy->super_copy, buf,
					offsetof(struct raftblk_disk_super, data_sectors), sectors);
	mutex_unlock(&copy->lower->super_lock);
	kfree_sensitive(buf);
	return err;
}

static int grow_prepare(struct raftblk_copy *copy, struct raftblk_grow_op *g)
{
	struct block_device *bdev = copy->lower->main.bdev;
	u64 end = round_down(bdev_nr_sectors(bdev), bdev_logical_block_size(bdev) >> SECTOR_SHIFT);
	u64 room = grow_room(copy, end);
	int err;

	if (g->sectors > room) {
		WRITE_ONCE(g->room, room);
		return -ENOSPC;
	}
	err = grow_alloc_map(copy, g) ?: grow_zero_tail(copy, g, end);
	if (!err && !g->assume_zero)
		err = grow_zero(copy, g);
	if (err)
		return err;
	g->flushing = true;
	/* Flush the zeros first, or a power cut could leave old data in the volume's new part. */
	return blkdev_issue_flush(bdev) ?: grow_write_super(copy, g->sectors);
}

static void grow_work(struct work_struct *work)
{
	struct raftblk_grow_op *g = container_of(work, struct raftblk_grow_op, work);
	struct raftblk_copy *copy = container_of(g, struct raftblk_lower, grow)->copy;
	unsigned int noio = memalloc_noio_save();

	g->status = grow_prepare(copy, g);
	memalloc_noio_restore(noio);
	/* The worker runs until this work has ended, see raftblk_lower_grow_stop(). */
	WARN_ON_ONCE(raftblk_group_post(&copy->grp, &g->task));
}

/* In the worker: the work has ended, so tell the replica. */
static void grow_ended(struct raftblk_group *grp, struct raftblk_task *task, bool stopped)
{
	struct raftblk_copy *copy = raftblk_copy_of(grp);
	struct raftblk_grow_op *g = container_of(task, struct raftblk_grow_op, task);
	struct raftblk_vmap_block *old_block = copy->vmap.block;
	u64 *old_version = copy->vmap.version;

	g->busy = false;
	if (g->status == -ENOMEM)
		grp_err(&copy->grp, "the volume cannot grow: this machine does not have enough free memory; free some, and run 'raftblk resize' again\n");
	else if (g->status && g->status != -ENOSPC && g->status != -ESHUTDOWN)
		grp_err(&copy->grp, "the volume cannot grow: error %d while preparing the new part of %s; check the disk, and run 'raftblk resize' again\n",
			-g->status, copy->path);
	if (!g->status) {
		WRITE_ONCE(copy->grp.super.data_sectors, g->sectors);
		grp_info(&copy->grp, "%s now has room for a volume of %llu MiB\n", copy->path,
			 g->sectors >> 11);
	}
	/* A flush or write has failed, so the disk may have lost data, see repair_write_ended(). */
	if (g->flushing && g->status && g->status != -ENOMEM && g->status != -EBADMSG)
		raftblk_replica_flushed(&copy->replica, raftblk_now(), g->status);
	raftblk_replica_grown(&copy->replica, raftblk_now(), g->status, g->room, g->version,
			      g->block);
	if (!g->status) {
		g->version = old_version;
		g->block = old_block;
	}
	kvfree(g->version);
	kvfree(g->block);
	g->version = NULL;
	g->block = NULL;
}

void raftblk_lower_grow(struct raftblk_copy *copy, u64 sectors, bool assume_zero)
{
	struct raftblk_grow_op *g = &copy->lower->grow;

	g->sectors = sectors;
	g->assume_zero = assume_zero;
	g->room = copy->grp.super.data_sectors;
	g->busy = true;
	g->flushing = false;
	queue_work(raftblk_wq[RAFTBLK_WQ_LOWER], &g->work);
}

void raftblk_lower_grow_look(struct raftblk_copy *copy)
{
	const struct raftblk_grow_op *g = &copy->lower->grow;

	if (g->busy)
		raftblk_replica_grow_moved(&copy->replica, raftblk_now(), READ_ONCE(g->room));
}

void raftblk_lower_grow_stop(struct raftblk_copy *copy)
{
	flush_work(&copy->lower->grow.work);
}

void raftblk_grow_init(struct raftblk_lower *lower)
{
	lower->grow.task.fn = grow_ended;
	INIT_WORK(&lower->grow.work, grow_work);
}
