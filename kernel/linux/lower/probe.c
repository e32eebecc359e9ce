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
 *
 * An error proves nothing: dm-thin also gives EIO if the disk refuses the new block.  Only a block
 * that survives its discard shows a failed thin pool.  So the member keeps a spare block allocated,
 * and discards that block after an error.  Blocks of 512 KiB leave no room for a spare one.
 *
 * Writes wait for the probe when the log is full.  So it never sleeps, and uses the member's own
 * bios.  The worker begins each step when the last one has ended.
 */
#include <linux/sched/mm.h>

#include "../base/queue.h"
#include "load.h"
#include "lower_internal.h"

/* The head is unused from here to RAFTBLK_RING_START. */
#define UNUSED_SECTOR	(SZ_128K >> SECTOR_SHIFT)
/* dm-thin skips a discard without an error if it is short of memory. */
#define ATTEMPTS	3

static u32 block_sectors(const struct raftblk_lower *lower)
{
	return bdev_discard_granularity(lower->main.bdev) >> SECTOR_SHIFT;
}

/* Return the first sector of the last whole block before @end, or 0 if there is no unused one. */
static u32 unused_block(const struct raftblk_copy *copy, u32 end)
{
	u32 sector, block = block_sectors(copy->lower);
	struct raftblk_thin_piece piece;

	if (!copy->thin || !block || block > end || copy->grp.super.ring_start < RAFTBLK_RING_START)
		return 0;
	sector = rounddown(end, block) - block;
	raftblk_thin_piece(copy->lower->main.bdev, sector, block, &piece);
	return piece.discard && sector >= UNUSED_SECTOR ? sector : 0;
}

/* A failed thin pool still takes this write, unless a snapshot shares the block. */
static void mark_suspect(struct work_struct *work)
{
	struct raftblk_lower *lower = container_of(work, struct raftblk_lower, probe.mark);
	unsigned int noio = memalloc_noio_save();
	struct raftblk_copy *copy = lower->copy;
	int err;

	mutex_lock(&lower->super_lock);
	err = raftblk_load_change_super(&lower->main, copy->super_copy, lower->probe.buf,
					offsetof(struct raftblk_disk_super, compat),
					copy->grp.super.compat | RAFTBLK_SUSPECT);
	mutex_unlock(&lower->super_lock);
	memzero_explicit(lower->probe.buf, RAFTBLK_META_BYTES);
	memalloc_noio_restore(noio);
	if (err)
		grp_err(&copy->grp, "%s may have lost data, but its superblock cannot note that: error %d; if its thin pool needs a repair, replace this member afterwards\n",
			copy->path, -err);
}

/* Stop the member with @fault.  No probe is running, and none will run again. */
static void stop_member(struct raftblk_lower *lower, int fault)
{
	struct raftblk_probe *p = &lower->probe;

	if (fault == RAFTBLK_FAULT_SUSPECT && p->fault != fault)
		queue_work(raftblk_wq[RAFTBLK_WQ_LOWER], &p->mark);
	p->fault = fault;
	raftblk_replica_disk_fails(&lower->copy->replica, raftblk_now(), fault);
}

static void step_submit(struct raftblk_lower *lower, enum raftblk_probe_step step)
{
	struct raftblk_probe *p = &lower->probe;
	struct raftblk_bio_chain c = {
		.io = &p->io,
		.opf = (step == RAFTBLK_PROBE_READ ? REQ_OP_READ : REQ_OP_WRITE) |
		       RAFTBLK_BACKGROUND_OPF,
		.sector = step == RAFTBLK_PROBE_SPARE || p->had_error ? p->spare : p->sector,
		.vecs = 1,
	};

	p->step = step;
	p->io.status = 0;
	atomic_set(&p->io.bios, 1);
	if (step == RAFTBLK_PROBE_DISCARD) {
		raftblk_range_submit(&p->io, REQ_OP_DISCARD, c.sector, block_sectors(lower));
	} else {
		raftblk_thin_mark(lower->copy, p->buf);
		raftblk_chain_add(&c, virt_to_page(p->buf), offset_in_page(p->buf),
				  RAFTBLK_MARK_BYTES);
		raftblk_chain_submit(&c);
	}
	raftblk_io_end(&p->io);
}

static void probe_begin(struct raftblk_lower *lower)
{
	struct raftblk_probe *p = &lower->probe;

	p->served = llist_del_all(&p->waiting);
	p->attempts = 0;
	raftblk_io_begin(lower, &p->io, RAFTBLK_ACT_FLUSH);
	step_submit(lower, p->spare && !p->has_spare ? RAFTBLK_PROBE_SPARE : RAFTBLK_PROBE_WRITE);
}

static void release(struct llist_node *ios, int status)
{
	struct raftblk_io *io, *next;

	llist_for_each_entry_safe(io, next, ios, node) {
		io->status = status;
		raftblk_io_hand_over(io);
	}
}

/* @fault: 0 if the probe has passed */
static void probe_end(struct raftblk_lower *lower, int fault)
{
	struct raftblk_probe *p = &lower->probe;

	p->step = RAFTBLK_PROBE_IDLE;
	raftblk_io_uncount(&p->io);
	if (fault || p->condemned) {
		stop_member(lower, p->condemned ? RAFTBLK_FAULT_SUSPECT : fault);
		release(llist_del_all(&p->waiting), p->fault);
	}
	release(p->served, p->fault);
	if (!llist_empty(&p->waiting) || (p->again && !p->fault))
		probe_begin(lower);
	p->again = false;
}

/* The member stops in any case.  It is suspect unless a spare block can show otherwise. */
static void step_failed(struct raftblk_lower *lower)
{
	struct raftblk_probe *p = &lower->probe;

	if (p->had_error || !p->spare) {
		probe_end(lower, p->spare ? -EIO : RAFTBLK_FAULT_SUSPECT);
		return;
	}
	p->had_error = true;
	p->attempts = 0;
	step_submit(lower, RAFTBLK_PROBE_DISCARD);
}

static void block_was_read(struct raftblk_lower *lower)
{
	struct raftblk_probe *p = &lower->probe;

	if (!memchr_inv(p->buf, 0, RAFTBLK_MARK_BYTES))
		probe_end(lower, p->had_error ? -EIO : 0);
	else if (++p->attempts < ATTEMPTS)
		step_submit(lower, RAFTBLK_PROBE_DISCARD);
	else
		probe_end(lower, RAFTBLK_FAULT_SUSPECT);
}

void raftblk_probe_step_ended(struct raftblk_lower *lower)
{
	struct raftblk_probe *p = &lower->probe;
	/* Only a thin pool that is full, and otherwise well, gives this error for a new block. */
	bool is_full = p->io.status == -ENOSPC;

	if (p->step == RAFTBLK_PROBE_SPARE && (is_full || !p->io.status)) {
		p->has_spare = !is_full;
		step_submit(lower, RAFTBLK_PROBE_WRITE);
	} else if (p->step == RAFTBLK_PROBE_WRITE && is_full) {
		probe_end(lower, 0);
	} else if (p->io.status) {
		step_failed(lower);
	} else if (p->step == RAFTBLK_PROBE_WRITE) {
		step_submit(lower, RAFTBLK_PROBE_DISCARD);
	} else if (p->step == RAFTBLK_PROBE_DISCARD) {
		step_submit(lower, RAFTBLK_PROBE_READ);
	} else {
		block_was_read(lower);
	}
}

/* A probe that is running has begun too early to prove anything for @io. */
void raftblk_probe_await(struct raftblk_lower *lower, struct raftblk_io *io)
{
	struct raftblk_probe *p = &lower->probe;

	llist_add(&io->node, &p->waiting);
	if (p->fault)
		release(llist_del_all(&p->waiting), p->fault);
	else if (p->step == RAFTBLK_PROBE_IDLE)
		probe_begin(lower);
}

void raftblk_probe_after_fault(struct raftblk_lower *lower)
{
	struct raftblk_probe *p = &lower->probe;

	if (p->step != RAFTBLK_PROBE_IDLE)
		p->again = true;
	else if (p->sector && !p->fault)
		probe_begin(lower);
}

void raftblk_lower_condemn(struct raftblk_copy *copy)
{
	struct raftblk_probe *p = &copy->lower->probe;

	p->condemned = true;
	if (p->step == RAFTBLK_PROBE_IDLE)
		stop_member(copy->lower, RAFTBLK_FAULT_SUSPECT);
	else
		raftblk_replica_disk_fails(&copy->replica, raftblk_now(), RAFTBLK_FAULT_SUSPECT);
}

void raftblk_probe_init(struct raftblk_lower *lower)
{
	INIT_WORK(&lower->probe.mark, mark_suspect);
}

bool raftblk_probe_place(struct raftblk_copy *copy)
{
	struct raftblk_probe *p = &copy->lower->probe;

	p->sector = unused_block(copy, RAFTBLK_RING_START);
	p->spare = unused_block(copy, p->sector);
	return p->sector;
}
