// SPDX-License-Identifier: GPL-2.0
/*
 * The worker: one kthread per volume, the only one that touches its replica.
 *
 * The worker works in rounds.  In each, it takes everything that has arrived (tasks, ended I/O,
 * requests, messages), and then carries out the replica's actions until there are no more.  To
 * give the worker something to do, put it on a list or set a flag, and then kick the worker.
 */
#include <linux/blkdev.h>
#include <linux/jiffies.h>
#include <linux/kthread.h>
#include <linux/random.h>
#include <linux/sched/mm.h>
#include <linux/sched/task.h>

#include "../base/shards.h"
#include "../base/task.h"
#include "../base/volume.h"
#include "../dev/blk.h"
#include "../lower/lower.h"
#include "../net/net.h"
#include "../report/netlink_state.h"
#include "../report/publish.h"
#include "worker.h"

/*
 * Limit the actions of a round in number and in time, so that the worker soon looks at new arrivals
 * again.  The number alone is not enough, because some drivers take long for each bio.
 */
#define ACTIONS_PER_ROUND	128
#define ROUND_NS		(20 * RAFTBLK_NSEC_PER_MSEC)
#define STARVED_RETRY_NS	(5 * RAFTBLK_NSEC_PER_MSEC)	/* memory was short: try again */

/* A volume whose log has not grown for so long keeps no payloads that it has applied. */
#define IDLE_NS			(5 * RAFTBLK_NSEC_PER_SEC)
/* Nor does it if it has more than its part of what all volumes may have: 1/4 of memory. */
#define CACHE_SHARE		4

/* Actions of the replica */

static void carry_out(struct raftblk_volume *vol, struct raftblk_action *act)
{
	switch (act->type) {
	case RAFTBLK_ACT_SEND:
		raftblk_net_send(vol, &act->msg);
		break;
	case RAFTBLK_ACT_READ:
		if (act->req->peer)
			raftblk_lower_read_for(vol, act->req);
		else
			raftblk_blk_read(vol, act->req);
		break;
	case RAFTBLK_ACT_DONE:
		raftblk_blk_done(vol, act->req);
		break;
	case RAFTBLK_ACT_OPENED:
		raftblk_publish_state(vol);	/* writes must not find that the device is fenced */
		raftblk_blk_opened(vol, act->open);
		break;
	case RAFTBLK_ACT_CHANGED:
		raftblk_answer_changed(vol, act->change);
		break;
	case RAFTBLK_ACT_EVENT:
		raftblk_publish_event(vol, &act->event);
		break;
	case RAFTBLK_ACT_GROW:
		raftblk_lower_grow(vol, act->grow.sectors, act->grow.assume_zero);
		break;
	default:
		raftblk_io_type[act->type]->start(vol, act);
	}
}

static void take_ended(struct raftblk_volume *vol)
{
	struct llist_node *first = llist_reverse_order(llist_del_all(&vol->ended));
	struct raftblk_io *io, *next;

	llist_for_each_entry_safe(io, next, first, node)
		raftblk_lower_ended(vol, io);
}

/* Carry out the replica's actions.  Return true if a limit was reached before all were done. */
static bool carry_out_all(struct raftblk_volume *vol)
{
	struct raftblk_initiator *ini = vol->ini;
	u64 now = raftblk_now(), until = now + ROUND_NS;
	bool stopped = raftblk_volume_is_stopped(vol);
	u32 n, ready = 0, config_gen = 0;
	struct raftblk_action act;
	struct blk_plug plug;
	bool asked = false, more = true;

	blk_start_plug(&plug);
	for (n = 0; n < ACTIONS_PER_ROUND && now < until; n++, now = raftblk_now()) {
		/*
		 * The bits of @ready say to which members a message can be sent now.  Get new bits
		 * after each message, because its connection may be full.  Also get new bits when
		 * the configuration has changed, because the old ones may belong to other members.
		 * When a connection has room again, it kicks the worker.
		 */
		if (!stopped && (!asked || config_gen != raftblk_node_contact(ini).config_gen)) {
			config_gen = raftblk_node_contact(ini).config_gen;
			ready = raftblk_net_ready(vol);
			asked = true;
		}
		if (!raftblk_node_call(ini, next, now, ready, &act)) {
			more = !llist_empty(&vol->ended);
			if (!more)
				break;
			/*
			 * Send the messages that are queued, so that the peers need not wait until
			 * the worker has processed the ended I/O.
			 */
			if (!stopped)
				raftblk_net_flush(vol);
			asked = false;
			take_ended(vol);
			continue;
		}
		if (raftblk_action_shows(&act))
			raftblk_publish_gate(vol);
		carry_out(vol, &act);
		if (act.type == RAFTBLK_ACT_SEND)
			asked = false;
	}
	raftblk_publish_gate(vol);
	blk_finish_plug(&plug);
	if (!stopped)
		raftblk_net_flush(vol);
	return more;
}

/* Arrivals */

static void run_tasks(struct raftblk_volume *vol, bool last)
{
	bool stopped = raftblk_volume_is_stopped(vol);
	LIST_HEAD(todo);

	spin_lock_irq(&vol->inbox_lock);
	list_splice_init(&vol->inbox, &todo);
	vol->inbox_closed = last;
	spin_unlock_irq(&vol->inbox_lock);
	while (!list_empty(&todo)) {
		struct raftblk_task *task = list_first_entry(&todo, struct raftblk_task, link);

		list_del(&task->link);
		task->fn(vol, task, stopped);
	}
}

static void watch_direct_reads(struct raftblk_volume *vol)
{
	const struct raftblk_disk_watch *w = &vol->replica->disk.direct;
	u64 ended = atomic64_read(&vol->direct_reads);
	u64 begun;

	/* Read the number of ended reads first, so that it never exceeds that of begun ones. */
	smp_rmb();
	begun = atomic64_read(&vol->direct_begun);
	raftblk_replica_direct_reads(vol->replica, raftblk_now(), begun - ended, ended);
	WRITE_ONCE(vol->reads_wait, w->busy ? w->moved_at : 0);
}

/* Should the volume give up the payloads that it only keeps in case a peer needs them? */
static bool cache_is_unwanted(struct raftblk_volume *vol)
{
	const struct raftblk_log *log = &vol->replica->log;
	u64 now = vol->replica->now;
	bool grown = vol->idle_index != log->last;
	bool idle = !grown && now >= vol->idle_at;

	if (grown || idle) {
		vol->idle_index = log->last;
		vol->idle_at = now + IDLE_NS;
	}
	return log->cached_bytes &&
	       (idle || raftblk_payload_pool_borrows(&vol->pool) ||
		(log->cached_bytes >> PAGE_SHIFT) * raftblk_reserve_volumes() >
		totalram_pages() / CACHE_SHARE);
}

/*
 * Take in what has arrived, and do what follows from it.  Return true if that was too much for one
 * round.  New arrivals need not be reported, because worker_sleep() looks for them.
 */
static bool worker_round(struct raftblk_volume *vol)
{
	bool more = false, starved;

	vol->count[RAFTBLK_A_STATS_ROUNDS]++;
	if (test_and_clear_bit(RAFTBLK_VOL_REMOVED, &vol->flags))
		raftblk_node_call(vol->ini, removed, raftblk_now());
	if (test_and_clear_bit(RAFTBLK_VOL_RESUMED, &vol->flags)) {
		raftblk_node_call(vol->ini, resumed, raftblk_now(), get_random_u64());
		if (!raftblk_volume_is_stopped(vol))
			raftblk_net_resumed(vol);
	}
	run_tasks(vol, false);
	if (vol->super.shards)
		raftblk_shards_serve(vol);
	if (vol->lower) {
		take_ended(vol);
		raftblk_lower_grow_look(vol);
		watch_direct_reads(vol);
	}
	if (!raftblk_volume_is_stopped(vol)) {
		more = raftblk_net_work(vol);
		if (vol->lower)
			raftblk_lower_retry(vol);
	}
	/*
	 * Let small writes gather.  Each record of the log, each message and each answer costs
	 * about the same, whether it is for one write or for many.
	 */
	if (vol->replica)
		WRITE_ONCE(vol->gather, raftblk_replica_gather(vol->replica));
	if (raftblk_blk_is_due(vol))
		raftblk_blk_take(vol);
	raftblk_node_call(vol->ini, tick, raftblk_now());
	more |= carry_out_all(vol);
	if (vol->super.shards)
		more |= raftblk_shards_serve(vol);
	/* If only requests wait for memory, they can wait until entries are applied. */
	starved = atomic_read(&vol->pool.starved);
	if (vol->replica &&
	    unlikely(cache_is_unwanted(vol) || starved || atomic_read(&vol->pool.waiting)))
		raftblk_replica_relieve(vol->replica, starved);
	raftblk_publish_state(vol);
	raftblk_report_publish(vol);
	return more;
}

static long worker_timeout(struct raftblk_volume *vol)
{
	u64 now = raftblk_now();
	u64 deadline = raftblk_node_call(vol->ini, deadline);

	if (raftblk_volume_is_stopped(vol))
		return MAX_SCHEDULE_TIMEOUT;
	/* Writes that gather do not wake the worker.  On a far link, the next answer is far off. */
	if (vol->gather)
		return 1;
	deadline = min(deadline, raftblk_report_due(vol));
	if (vol->replica && vol->replica->log.cached_bytes)
		deadline = min(deadline, vol->idle_at);
	if (atomic_read(&vol->pool.starved))
		deadline = min(deadline, now + STARVED_RETRY_NS);
	/* Without a connection to a leader, wake up once a second for net_knock(). */
	if (vol->replica && !vol->ini->removed &&
	    (!vol->replica->fault || vol->replica->diskless) && !raftblk_net_has_leader(vol))
		deadline = min(deadline, now + RAFTBLK_NSEC_PER_SEC);
	if (deadline <= now)
		return 1;
	return min_t(u64, nsecs_to_jiffies64(deadline - now) + 1, MAX_JIFFY_OFFSET);
}

/* Was the worker told to stop, and is nothing in flight to the lower device? */
static bool worker_finished(struct raftblk_volume *vol)
{
	return test_bit(RAFTBLK_VOL_ENDING, &vol->flags) &&
	       (!vol->lower || !raftblk_lower_inflight(vol));
}

static void worker_sleep(struct raftblk_volume *vol)
{
	long timeout;

	if (vol->replica)
		WRITE_ONCE(vol->gather, raftblk_replica_gather(vol->replica));
	timeout = worker_timeout(vol);
	/* The barrier in set_current_state() pairs with that in blk_hand_over(). */
	set_current_state(TASK_IDLE);
	if (!test_bit(RAFTBLK_VOL_KICKED, &vol->flags) && !worker_finished(vol) &&
	    llist_empty(&vol->ended) && !raftblk_blk_is_due(vol) && !schedule_timeout(timeout))
		raftblk_blk_hurry(vol);
	__set_current_state(TASK_RUNNING);
}

static int worker_fn(void *data)
{
	struct raftblk_volume *vol = data;
	/*
	 * Memory reclaim may wait for the work done here.  So nothing here may reclaim memory,
	 * including TCP and the drivers below: allocations use the emergency reserves or fail.
	 */
	unsigned int noreclaim = memalloc_noreclaim_save();

	while (!worker_finished(vol)) {
		test_and_clear_bit(RAFTBLK_VOL_KICKED, &vol->flags);
		if (worker_round(vol))
			cond_resched();
		else
			worker_sleep(vol);
	}
	run_tasks(vol, true);
	while (carry_out_all(vol))
		;
	raftblk_publish_state(vol);
	memalloc_noreclaim_restore(noreclaim);
	complete(&vol->worker_ended);
	return 0;
}

/* Start and stop */

/*
 * Start the worker.  Hold a reference to its task until the volume is freed, because it may be
 * kicked until then.  Waking a kthread that has ended does nothing.
 */
int raftblk_worker_start(struct raftblk_volume *vol)
{
	struct task_struct *task;

	/* Publish first, because whoever finds the volume must find its state. */
	set_bit(RAFTBLK_VOL_ASKED, &vol->flags);
	raftblk_report_publish(vol);
	if (vol->root)
		task = kthread_create(worker_fn, vol, "raftblk%u%c%u", vol->minor,
				      vol->lower ? 's' : 'c', vol->super.shard);
	else
		task = kthread_create(worker_fn, vol, "raftblk%u", vol->minor);
	if (IS_ERR(task))
		return PTR_ERR(task);
	get_task_struct(task);
	set_user_nice(task, MIN_NICE);
	WRITE_ONCE(vol->worker, task);
	wake_up_process(task);
	return 0;
}

static int quiesce_in_worker(struct raftblk_volume *vol, void *arg)
{
	set_bit(RAFTBLK_VOL_STOPPED, &vol->flags);
	raftblk_node_call(vol->ini, stop, raftblk_now());
	if (vol->lower)
		raftblk_lower_give_up(vol);
	return 0;
}

void raftblk_worker_quiesce(struct raftblk_volume *vol)
{
	WARN_ON_ONCE(raftblk_volume_call(vol, quiesce_in_worker, NULL));
}

void raftblk_worker_stop(struct raftblk_volume *vol)
{
	set_bit(RAFTBLK_VOL_ENDING, &vol->flags);
	raftblk_volume_kick(vol);
	/* The disk may never answer.  With TASK_IDLE, this task is not reported as hung. */
	wait_for_completion_state(&vol->worker_ended, TASK_IDLE);
	kthread_stop(vol->worker);
}
