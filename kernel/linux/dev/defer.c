// SPDX-License-Identifier: GPL-2.0
/*
 * Direct reads whose task must not sleep at the lower device.
 *
 * submit_bio() sleeps while the disk's queue is full or frozen.  REQ_NOWAIT is no remedy: dm-thin
 * and dm-crypt refuse it, and md may take a full queue for a read error.  So a work item submits
 * the read.  It runs on the reader's processor, so readers share neither a thread nor a lock.
 */
#include <linux/slab.h>

#include "request.h"

/* The reads that a task has made from one copy under its plug. */
struct defer_plug {
	struct blk_plug_cb cb;
	struct raftblk_pass *first;
	struct raftblk_pass *last;
};

static void defer_work(struct work_struct *work)
{
	struct raftblk_pass *pass, *next;
	struct blk_plug plug;

	blk_start_plug(&plug);
	for (pass = container_of(work, struct raftblk_pass, work); pass; pass = next) {
		next = pass->next;
		/* Late reads have left the budget, so they must not pile up before a slow disk. */
		if (raftblk_now() >= pass->until)
			bio_io_error(pass->bio);
		else
			submit_bio_noacct(pass->bio);
	}
	blk_finish_plug(&plug);
}

static void defer_queue(struct raftblk_pass *first)
{
	INIT_WORK(&first->work, defer_work);
	queue_work(first->copy->read_queue, &first->work);
}

static void defer_unplug(struct blk_plug_cb *cb, bool from_schedule)
{
	struct defer_plug *plug = container_of(cb, struct defer_plug, cb);

	defer_queue(plug->first);
	kfree(plug);
}

void raftblk_defer_read(struct raftblk_pass *pass)
{
	struct defer_plug *plug;
	struct blk_plug_cb *cb;

	pass->bio->bi_opf &= ~REQ_NOWAIT;
	pass->next = NULL;
	cb = blk_check_plugged(defer_unplug, pass->copy, sizeof(*plug));
	if (!cb) {
		defer_queue(pass);
		return;
	}
	plug = container_of(cb, struct defer_plug, cb);
	if (plug->last)
		plug->last->next = pass;
	else
		plug->first = pass;
	plug->last = pass;
}
