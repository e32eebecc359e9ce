// SPDX-License-Identifier: GPL-2.0
/*
 * Finding out whether the thin pool below a member has failed.
 *
 * If dm-thin cannot commit its metadata, it returns to the last commit and turns read-only.  Writes
 * to new blocks since that commit are gone, although they have succeeded.  Flushes, and writes to
 * older blocks, go on without an error.  A module cannot ask dm-thin for its state.  But only a
 * thin pool that can still change its metadata can allocate a block and free it again.  So the
 * probe does that with an unused block in the head of the device.
 *
 * A failed thin pool stays read-only until it is closed.  So a probe that succeeds proves that no
 * earlier write was dropped.
 */
#include <linux/sched/mm.h>

#include "../base/queue.h"
#include "load.h"
#include "lower_internal.h"

/* The head is unused from here to RAFTBLK_RING_START. */
#define UNUSED_SECTOR	(SZ_128K >> SECTOR_SHIFT)
/* dm-thin skips a discard without an error if it is short of memory. */
#define ATTEMPTS	3

/* Return the first sector of the last whole block in the head, or 0 if there is no unused one. */
static u32 probe_sector(const struct raftblk_copy *copy)
{
	struct block_device *bdev = copy->lower->main.bdev;
	u32 block = bdev_discard_granularity(bdev) >> SECTOR_SHIFT;
	struct raftblk_thin_piece piece;
	u32 sector;

	if (!copy->thin || !block || block > RAFTBLK_RING_START ||
	    copy->grp.super.ring_start < RAFTBLK_RING_START)
		return 0;
	sector = rounddown(RAFTBLK_RING_START, block) - block;
	raftblk_thin_piece(bdev, sector, block, &piece);
	return piece.discard && sector >= UNUSED_SECTOR ? sector : 0;
}

static bool probe_once(struct raftblk_lower *lower)
{
	struct block_device *bdev = lower->main.bdev;
	u32 block = bdev_discard_granularity(bdev) >> SECTOR_SHIFT;
	struct raftblk_probe *p = &lower->probe;
	int err;

	raftblk_thin_mark(lower->copy, p->buf);
	err = raftblk_lower_write_cached(bdev, p->sector, p->buf, RAFTBLK_MARK_BYTES);
	/* Only a thin pool that is full, and otherwise well, gives this error. */
	if (err == -ENOSPC)
		return true;
	return !err && !blkdev_issue_discard(bdev, p->sector, block, GFP_NOIO) &&
	       !raftblk_lower_read_sync(bdev, p->sector, p->buf, RAFTBLK_MARK_BYTES) &&
	       !memchr_inv(p->buf, 0, RAFTBLK_MARK_BYTES);
}

static bool probe_passes(struct raftblk_lower *lower)
{
	int i;

	for (i = 0; i < ATTEMPTS; i++)
		if (probe_once(lower))
			return true;
	return false;
}

/* A failed thin pool still takes this write, unless a snapshot shares the block. */
static void mark_suspect(struct raftblk_lower *lower)
{
	struct raftblk_copy *copy = lower->copy;
	int err;

	mutex_lock(&lower->super_lock);
	err = raftblk_load_change_super(&lower->main, copy->super_copy, lower->probe.buf,
					offsetof(struct raftblk_disk_super, compat),
					copy->grp.super.compat | RAFTBLK_SUSPECT);
	mutex_unlock(&lower->super_lock);
	memzero_explicit(lower->probe.buf, RAFTBLK_META_BYTES);
	if (err)
		grp_err(&copy->grp, "%s may have lost data, but its superblock cannot note that: error %d; if its thin pool needs a repair, replace this member afterwards\n",
			copy->path, -err);
}

int raftblk_probe(struct raftblk_lower *lower)
{
	struct raftblk_probe *p = &lower->probe;
	unsigned int noio = memalloc_noio_save();
	unsigned long begun = READ_ONCE(p->begun);
	bool failed;

	mutex_lock(&p->lock);
	/* A probe that has begun while the caller waited for the lock serves the caller too. */
	if (!p->failed && (p->begun == begun || READ_ONCE(p->condemned))) {
		WRITE_ONCE(p->begun, p->begun + 1);
		p->failed = READ_ONCE(p->condemned) || !probe_passes(lower);
		if (p->failed)
			mark_suspect(lower);
	}
	failed = p->failed;
	mutex_unlock(&p->lock);
	memalloc_noio_restore(noio);
	return failed ? RAFTBLK_FAULT_SUSPECT : 0;
}

static void flushed_work(struct work_struct *work)
{
	struct raftblk_lower *lower = container_of(work, struct raftblk_lower, probe.flushed);
	struct raftblk_io *io = &lower->meta[RAFTBLK_ACT_FLUSH].io;

	if (!io->status)
		io->status = raftblk_probe(lower);
	raftblk_io_hand_over(io);
}

static void stopped_work(struct work_struct *work)
{
	raftblk_probe(container_of(work, struct raftblk_lower, probe.stopped));
}

void raftblk_probe_after_fault(struct raftblk_lower *lower)
{
	if (lower->probe.sector || lower->probe.condemned)
		queue_work(raftblk_wq[RAFTBLK_WQ_LOWER], &lower->probe.stopped);
}

void raftblk_lower_condemn(struct raftblk_copy *copy)
{
	WRITE_ONCE(copy->lower->probe.condemned, true);
	raftblk_replica_disk_fails(&copy->replica, raftblk_now(), RAFTBLK_FAULT_SUSPECT);
	raftblk_probe_after_fault(copy->lower);
}

void raftblk_probe_init(struct raftblk_lower *lower)
{
	mutex_init(&lower->probe.lock);
	INIT_WORK(&lower->probe.flushed, flushed_work);
	INIT_WORK(&lower->probe.stopped, stopped_work);
}

bool raftblk_probe_place(struct raftblk_copy *copy)
{
	copy->lower->probe.sector = probe_sector(copy);
	return copy->lower->probe.sector;
}
