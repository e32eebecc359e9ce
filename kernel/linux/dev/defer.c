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

/*
 * The reads that a task has made from one copy under its plug.
 *
 * The item must live until it has run to its end.  Linux knows a running item by its address, so a
 * new one at that address would wait for it, even for another disk.
 */
struct batch {
	struct blk_plug_cb cb;
	struct work_struct work;
	struct raftblk_pass *first;
	struct raftblk_pass *last;
};

static void defer_work(struct work_struct *work)
{
	struct batch *batch = container_of(work, struct batch, work);
	struct raftblk_pass *pass, *next;
	struct blk_plug plug;

	blk_start_plug(&plug);
	for (pass = batch->first; pass; pass = next) {
		next = pass->next;
		if (raftblk_now() >= pass->until)
			bio_io_error(pass->bio);
		else
			submit_bio_noacct(pass->bio);
	}
	blk_finish_plug(&plug);
	kfree(batch);
}

static void defer_unplug(struct blk_plug_cb *cb, bool from_schedule)
{
	struct batch *batch = container_of(cb, struct batch, cb);

	INIT_WORK(&batch->work, defer_work);
	queue_work(batch->first->copy->read_queue, &batch->work);
}

static void batch_add(struct batch *batch, struct raftblk_pass *pass)
{
	pass->bio->bi_opf &= ~REQ_NOWAIT;
	pass->next = NULL;
	if (batch->last)
		batch->last->next = pass;
	else
		batch->first = pass;
	batch->last = pass;
}

void raftblk_defer_read(struct raftblk_pass *pass)
{
	struct blk_plug_cb *cb;
	struct blk_plug plug;

	blk_start_plug(&plug);		/* does nothing if the task has a plug */
	cb = blk_check_plugged(defer_unplug, pass->copy, sizeof(struct batch));
	if (cb)
		batch_add(container_of(cb, struct batch, cb), pass);
	else
		bio_io_error(pass->bio);	/* memory is short, so the worker reads */
	blk_finish_plug(&plug);
}
