// SPDX-License-Identifier: GPL-2.0
/* Operations: their kinds, their begin and end, and the flush. */
#include "../base/queue.h"
#include "lower_internal.h"

void raftblk_io_begin(struct raftblk_lower *lower, struct raftblk_io *io,
		      enum raftblk_action_type kind)
{
	bool log = kind == RAFTBLK_ACT_LOG_WRITE || kind == RAFTBLK_ACT_LOG_READ;

	io->copy = lower->copy;
	io->dev = log ? lower->log_dev : &lower->main;
	io->failed = io->dev;
	io->kind = kind;
	io->status = 0;
	io->flush_after = false;
	io->flushing = false;
	io->needs_probe = false;
	io->then = NULL;
	atomic_set(&io->bios, 1);
	if (!io->dev->inflight++)
		WRITE_ONCE(*io->dev->waits, jiffies ?: 1);
}

void raftblk_io_uncount(struct raftblk_io *io)
{
	if (!--io->dev->inflight)
		WRITE_ONCE(*io->dev->waits, 0);
}

bool raftblk_io_admit(struct raftblk_lower *lower, struct raftblk_io *io)
{
	if (!RAFTBLK_INJECTS || likely(!atomic_read(&lower->inject[io->kind])))
		return true;
	if (atomic_dec_if_positive(&lower->inject[io->kind]) < 0)
		return true;
	raftblk_io_fail(io, -EIO);
	return false;
}

void raftblk_io_fail(struct raftblk_io *io, int err)
{
	cmpxchg(&io->status, 0, err);
}

/*
 * After llist_add() the worker may end the operation.  If it was the last one of a group that is
 * going down, the group may then be released.  But its memory is freed through RCU, so the kick
 * can still use it.
 */
void raftblk_io_hand_over(struct raftblk_io *io)
{
	struct raftblk_copy *copy = io->copy;
	/*
	 * The worker itself gets here if the device completes I/O during submission.  Then no kick
	 * is needed, because the worker looks at the list before it sleeps.
	 */
	bool kick = !in_task() || current != READ_ONCE(copy->grp.worker);

	rcu_read_lock();
	if (llist_add(&io->node, &copy->grp.ended) && kick)
		raftblk_group_kick(&copy->grp);
	rcu_read_unlock();
}

/*
 * Called for each bio that has ended, and once after submission.  The last call passes the
 * operation to its work @then, or to the worker.
 */
void raftblk_io_end(struct raftblk_io *io)
{
	if (!atomic_dec_and_test(&io->bios))
		return;
	if (io->then)
		queue_work(raftblk_wq[RAFTBLK_WQ_LOWER], io->then);
	else
		raftblk_io_hand_over(io);
}

static void submit_flush(struct raftblk_io *io)
{
	raftblk_range_submit(io, REQ_OP_WRITE | REQ_PREFLUSH, 0, 0);
}

static void flush(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	struct raftblk_lower *lower = copy->lower;
	struct raftblk_io *io = &lower->meta[act->type].io;

	copy->grp.count[RAFTBLK_A_STATS_FLUSHES]++;
	raftblk_io_begin(lower, io, act->type);
	io->needs_probe = lower->probe.sector;
	if (raftblk_io_admit(lower, io))
		submit_flush(io);
	raftblk_io_end(io);
}

static void flush_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	raftblk_replica_flushed(&copy->replica, raftblk_now(), io->status);
}

static const struct raftblk_io_type io_flush = { "flush", flush, flush_ended };

const struct raftblk_io_type *const raftblk_io_type[RAFTBLK_ACTION_TYPES] = {
	[RAFTBLK_ACT_LOG_WRITE] = &raftblk_io_log_write,
	[RAFTBLK_ACT_LOG_READ] = &raftblk_io_log_read,
	[RAFTBLK_ACT_VOTE_WRITE] = &raftblk_io_vote,
	[RAFTBLK_ACT_CKPT_WRITE] = &raftblk_io_ckpt,
	[RAFTBLK_ACT_APPLY] = &raftblk_io_apply,
	[RAFTBLK_ACT_FLUSH] = &io_flush,
	[RAFTBLK_ACT_READ] = &raftblk_io_read,
	[RAFTBLK_ACT_VMAP_WRITE] = &raftblk_io_vmap,
	[RAFTBLK_ACT_CHUNK_READ] = &raftblk_io_chunk_read,
	[RAFTBLK_ACT_CHUNK_WRITE] = &raftblk_io_chunk_write,
	[RAFTBLK_ACT_CHUNK_SERVE] = &raftblk_io_chunk_serve,
	[RAFTBLK_ACT_CHUNK_HASH] = &raftblk_io_chunk_hash,
	[RAFTBLK_ACT_REPAIR_LOOK] = &raftblk_io_repair_look,
	[RAFTBLK_ACT_REPAIR_WRITE] = &raftblk_io_repair_write,
	[RAFTBLK_ACT_MARK] = &raftblk_io_mark,
	[RAFTBLK_ACT_HISTORY_WRITE] = &raftblk_io_history_write,
	[RAFTBLK_ACT_HISTORY_READ] = &raftblk_io_history_read,
	[RAFTBLK_ACT_PLACES_WRITE] = &raftblk_io_places,
	[RAFTBLK_ACT_SCRUB_READ] = &raftblk_io_scrub_read,
	[RAFTBLK_ACT_SCRUB_WRITE] = &raftblk_io_scrub_write,
	[RAFTBLK_ACT_SCRUB_SUPERS] = &raftblk_io_scrub_supers,
};

void raftblk_lower_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	const struct raftblk_io_type *type = raftblk_io_type[io->kind];
	struct raftblk_lower *lower = copy->lower;
	bool ran = !copy->replica.fault;

	WRITE_ONCE(*io->dev->waits, jiffies ?: 1);
	if (io == &lower->probe.io) {
		raftblk_probe_step_ended(lower);
		return;
	}
	if (io->needs_probe && !io->status) {
		io->needs_probe = false;
		raftblk_probe_await(lower, io);
		return;
	}
	if (io->flush_after && !io->status) {
		io->flush_after = false;
		io->flushing = true;
		atomic_set(&io->bios, 1);
		submit_flush(io);
		raftblk_io_end(io);
		return;
	}
	if (type->goes_on && type->goes_on(copy, io)) {
		raftblk_replica_disk_moves(&copy->replica, raftblk_now());
		return;
	}
	raftblk_io_uncount(io);
	if (io->status == RAFTBLK_FAULT_SUSPECT) {
		raftblk_replica_disk_fails(&copy->replica, raftblk_now(), io->status);
	} else if (io->status) {
		copy->log_failed = io->failed == &lower->apart;
		grp_err_ratelimited(&copy->grp, "%s on %s failed: error %d; check the disk\n",
				    type->name, io->failed->path, -io->status);
	}
	type->ended(copy, io);
	if (ran && copy->replica.fault == -EIO)
		raftblk_probe_after_fault(lower);
}

u32 raftblk_lower_inflight(struct raftblk_copy *copy)
{
	return copy->lower->main.inflight + copy->lower->apart.inflight;
}

/* Operations that wait for memory */

bool raftblk_io_try(struct raftblk_copy *copy, struct raftblk_io *io,
		    enum raftblk_action_type kind)
{
	io->kind = kind;
	if (raftblk_io_type[kind]->begin(copy, io))
		return true;
	atomic_set(&copy->grp.pool.starved, 1);
	llist_add(&io->node, &copy->lower->starved);
	return false;
}

void raftblk_lower_retry(struct raftblk_copy *copy)
{
	struct llist_node *oldest = llist_reverse_order(llist_del_all(&copy->lower->starved));
	struct raftblk_io *io, *next;
	bool wait = false;

	llist_for_each_entry_safe(io, next, oldest, node) {
		/* Small log reads must not take the memory that an older, large one waits for. */
		if (wait && io->kind == RAFTBLK_ACT_LOG_READ)
			llist_add(&io->node, &copy->lower->starved);
		else if (!raftblk_io_try(copy, io, io->kind))
			wait |= io->kind == RAFTBLK_ACT_LOG_READ;
	}
}

void raftblk_lower_give_up(struct raftblk_copy *copy)
{
	struct raftblk_io *io, *next;

	llist_for_each_entry_safe(io, next, llist_del_all(&copy->lower->starved), node) {
		io->status = -ESHUTDOWN;
		raftblk_io_type[io->kind]->ended(copy, io);
	}
}
