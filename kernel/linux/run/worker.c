// SPDX-License-Identifier: GPL-2.0
/*
 * The worker: one kthread per group, the only one that touches its state in the core.
 *
 * The worker works in rounds.  In each, it takes everything that has arrived (tasks, ended I/O,
 * requests, messages), and then carries out the core's actions until there are no more.  To
 * give the worker something to do, put it on a list or set a flag, and then kick the worker.
 */
#include <linux/blkdev.h>
#include <linux/jiffies.h>
#include <linux/kthread.h>
#include <linux/random.h>
#include <linux/sched/mm.h>
#include <linux/sched/task.h>

#include "../base/copy.h"
#include "../base/task.h"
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

/* Actions of the core */

/* Only a replica has other actions than SEND, DONE, OPENED and EVENT. */
static void carry_out(struct raftblk_group *grp, struct raftblk_action *act)
{
	struct raftblk_copy *copy = raftblk_copy_of(grp);

	switch (act->type) {
	case RAFTBLK_ACT_SEND:
		raftblk_net_send(grp, &act->msg);
		break;
	case RAFTBLK_ACT_READ:
		if (act->req->peer)
			raftblk_lower_read_for(copy, act->req);
		else
			raftblk_blk_read(copy, act->req);
		break;
	case RAFTBLK_ACT_DONE:
		raftblk_blk_done(grp, act->req);
		break;
	case RAFTBLK_ACT_OPENED:
		raftblk_publish_state(grp);	/* writes must not find that the device is fenced */
		raftblk_blk_opened(grp, act->open);
		break;
	case RAFTBLK_ACT_CHANGED:
		raftblk_answer_changed(copy, act->change);
		break;
	case RAFTBLK_ACT_EVENT:
		raftblk_publish_event(grp, &act->event);
		break;
	case RAFTBLK_ACT_GROW:
		raftblk_lower_grow(copy, act->grow.sectors, act->grow.assume_zero);
		break;
	default:
		raftblk_io_type[act->type]->start(copy, act);
	}
}

void raftblk_worker_take_ended(struct raftblk_group *grp)
{
	struct llist_node *first = llist_reverse_order(llist_del_all(&grp->ended));
	struct raftblk_io *io, *next;

	llist_for_each_entry_safe(io, next, first, node)
		raftblk_lower_ended(io->copy, io);
}

/* Carry out the core's actions.  Return true if a limit was reached before all were done. */
static bool carry_out_all(struct raftblk_group *grp)
{
	struct raftblk_initiator *ini = grp->ini;
	u64 now = raftblk_now(), until = now + ROUND_NS;
	bool stopped = raftblk_group_is_stopped(grp);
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
			ready = raftblk_net_ready(grp);
			asked = true;
		}
		if (!raftblk_node_call(ini, next, now, ready, &act)) {
			more = !llist_empty(&grp->ended);
			if (!more)
				break;
			/*
			 * Send the messages that are queued, so that the peers need not wait until
			 * the worker has processed the ended I/O.
			 */
			if (!stopped)
				raftblk_net_flush(grp);
			asked = false;
			raftblk_worker_take_ended(grp);
			continue;
		}
		if (raftblk_action_shows(&act))
			grp->ops->show(grp);
		carry_out(grp, &act);
		if (act.type == RAFTBLK_ACT_SEND)
			asked = false;
	}
	grp->ops->show(grp);
	blk_finish_plug(&plug);
	if (!stopped)
		raftblk_net_flush(grp);
	return more;
}

/* Arrivals */

static void run_tasks(struct raftblk_group *grp, bool last)
{
	bool stopped = raftblk_group_is_stopped(grp);
	LIST_HEAD(todo);

	spin_lock_irq(&grp->inbox_lock);
	list_splice_init(&grp->inbox, &todo);
	grp->inbox_closed = last;
	spin_unlock_irq(&grp->inbox_lock);
	while (!list_empty(&todo)) {
		struct raftblk_task *task = list_first_entry(&todo, struct raftblk_task, link);

		list_del(&task->link);
		task->fn(grp, task, stopped);
	}
}

bool raftblk_worker_receive(struct raftblk_group *grp)
{
	return !raftblk_group_is_stopped(grp) && raftblk_net_work(grp);
}

bool raftblk_worker_act(struct raftblk_group *grp)
{
	bool more;

	if (raftblk_blk_is_due(grp))
		raftblk_blk_take(grp, false);
	raftblk_node_call(grp->ini, tick, raftblk_now());
	more = carry_out_all(grp);
	return (grp->vol->shards && raftblk_shards_serve(grp)) || more;
}

/*
 * Take in what has arrived, and do what follows from it.  Return true if that was too much for one
 * round.  New arrivals need not be reported, because worker_sleep() looks for them.
 */
static bool worker_round(struct raftblk_group *grp)
{
	bool more;

	grp->count[RAFTBLK_A_STATS_ROUNDS]++;
	if (test_and_clear_bit(RAFTBLK_GRP_REMOVED, &grp->flags))
		raftblk_node_call(grp->ini, removed, raftblk_now());
	if (test_and_clear_bit(RAFTBLK_GRP_RESUMED, &grp->flags)) {
		raftblk_node_call(grp->ini, resumed, raftblk_now(), get_random_u64());
		if (!raftblk_group_is_stopped(grp))
			raftblk_net_resumed(grp);
	}
	run_tasks(grp, false);
	if (grp->vol->shards)
		raftblk_shards_serve(grp);
	else if (grp->vol->pool)
		raftblk_roster_fetch(grp);
	more = grp->ops->round(grp);
	raftblk_publish_state(grp);
	more |= raftblk_blk_report_drained(grp);
	raftblk_report_publish(grp);
	return more;
}

static long worker_timeout(struct raftblk_group *grp)
{
	u64 now = raftblk_now();
	u64 deadline = grp->ops->deadline(grp, now);

	if (raftblk_group_is_stopped(grp))
		return MAX_SCHEDULE_TIMEOUT;
	/* Writes that gather do not wake the worker.  On a far link, the next answer is far off. */
	if (grp->gather)
		return 1;
	deadline = min(deadline, raftblk_report_due(grp));
	if (atomic_read(&grp->pool.starved))
		deadline = min(deadline, now + STARVED_RETRY_NS);
	if (deadline <= now)
		return 1;
	return min_t(u64, nsecs_to_jiffies64(deadline - now) + 1, MAX_JIFFY_OFFSET);
}

/* Was the worker told to stop, and is nothing in flight to the lower device? */
static bool worker_finished(struct raftblk_group *grp)
{
	return test_bit(RAFTBLK_GRP_ENDING, &grp->flags) && !grp->ops->is_busy(grp);
}

static void worker_sleep(struct raftblk_group *grp)
{
	long timeout = worker_timeout(grp);

	/* The barrier in set_current_state() pairs with that in raftblk_blk_queue(). */
	set_current_state(TASK_IDLE);
	if (!test_bit(RAFTBLK_GRP_KICKED, &grp->flags) && !worker_finished(grp) &&
	    llist_empty(&grp->ended) && !raftblk_blk_is_due(grp) && !schedule_timeout(timeout))
		raftblk_blk_hurry(grp);
	__set_current_state(TASK_RUNNING);
}

static int worker_fn(void *data)
{
	struct raftblk_group *grp = data;
	/*
	 * Memory reclaim may wait for the work done here.  So nothing here may reclaim memory,
	 * including TCP and the drivers below: allocations use the emergency reserves or fail.
	 */
	unsigned int noreclaim = memalloc_noreclaim_save();

	while (!worker_finished(grp)) {
		test_and_clear_bit(RAFTBLK_GRP_KICKED, &grp->flags);
		if (!worker_round(grp))
			worker_sleep(grp);
		cond_resched();		/* others may kick so often that it never sleeps */
	}
	run_tasks(grp, true);
	while (carry_out_all(grp))
		;
	raftblk_publish_state(grp);
	memalloc_noreclaim_restore(noreclaim);
	complete(&grp->worker_ended);
	return 0;
}

/* Start and stop */

/*
 * Start the worker.  Hold a reference to its task until the group is freed, because it may be
 * kicked until then.  Waking a kthread that has ended does nothing.
 */
int raftblk_worker_start(struct raftblk_group *grp)
{
	struct task_struct *task;

	/* Publish first, because whoever finds the group must find its state. */
	set_bit(RAFTBLK_GRP_ASKED, &grp->flags);
	raftblk_report_publish(grp);
	if (grp->shard)
		task = kthread_create(worker_fn, grp, "raftblk%u%c%u", grp->vol->minor,
				      grp->ops->letter, grp->shard);
	else
		task = kthread_create(worker_fn, grp, "raftblk%u", grp->vol->minor);
	if (IS_ERR(task))
		return PTR_ERR(task);
	get_task_struct(task);
	set_user_nice(task, MIN_NICE);
	WRITE_ONCE(grp->worker, task);
	wake_up_process(task);
	return 0;
}

/* Modules cannot call set_task_comm().  The last byte stays 0, so any reader finds an end. */
void raftblk_worker_rename(struct raftblk_group *grp)
{
	task_lock(grp->worker);
	snprintf(grp->worker->comm, TASK_COMM_LEN, "raftblk%u", grp->vol->minor);
	task_unlock(grp->worker);
}

static int quiesce_in_worker(struct raftblk_group *grp, void *arg)
{
	set_bit(RAFTBLK_GRP_STOPPED, &grp->flags);
	grp->ops->stop(grp);
	return 0;
}

void raftblk_worker_quiesce(struct raftblk_group *grp)
{
	WARN_ON_ONCE(raftblk_group_call(grp, quiesce_in_worker, NULL));
}

void raftblk_worker_stop(struct raftblk_group *grp)
{
	if (!grp->worker)
		return;
	set_bit(RAFTBLK_GRP_ENDING, &grp->flags);
	raftblk_group_kick(grp);
	/* The disk may never answer.  With TASK_IDLE, this task is not reported as hung. */
	wait_for_completion_state(&grp->worker_ended, TASK_IDLE);
	kthread_stop(grp->worker);
}
