// SPDX-License-Identifier: GPL-2.0
/* Giving work to a group's worker: kicks, tasks, calls and waits. */
#include <linux/sched.h>
#include <linux/slab.h>

#include "task.h"
#include "group.h"

/*
 * The barrier in test_and_set_bit() pairs with that in test_and_clear_bit() in worker_fn().  So the
 * worker sees what the caller has left for it, or it sees the bit and looks again.
 */
void raftblk_group_kick(struct raftblk_group *grp)
{
	struct task_struct *worker;

	if (test_and_set_bit(RAFTBLK_GRP_KICKED, &grp->flags))
		return;
	worker = READ_ONCE(grp->worker);	/* NULL: it has not started, and will see the bit */
	if (worker)
		wake_up_process(worker);
}

void raftblk_group_was_removed(struct raftblk_group *grp)
{
	set_bit(RAFTBLK_GRP_REMOVED, &grp->flags);
	raftblk_group_kick(grp);
}

/* Tasks for the worker */

int raftblk_group_post(struct raftblk_group *grp, struct raftblk_task *task)
{
	unsigned long flags;
	bool closed;

	spin_lock_irqsave(&grp->inbox_lock, flags);
	closed = grp->inbox_closed;
	if (!closed)
		list_add_tail(&task->link, &grp->inbox);
	spin_unlock_irqrestore(&grp->inbox_lock, flags);
	if (closed)
		return -ESHUTDOWN;
	raftblk_group_kick(grp);
	return 0;
}

/* Functions that the worker runs while their caller waits */

struct call {
	struct raftblk_task task;
	int (*fn)(struct raftblk_group *grp, void *arg);
	void *arg;
	int ret;
	struct completion done;
};

static void call_task(struct raftblk_group *grp, struct raftblk_task *task, bool stopped)
{
	struct call *call = container_of(task, struct call, task);

	call->ret = stopped ? -ESHUTDOWN : call->fn(grp, call->arg);
	complete(&call->done);
}

int raftblk_group_call(struct raftblk_group *grp,
		       int (*fn)(struct raftblk_group *grp, void *arg), void *arg)
{
	struct call call = { .task.fn = call_task, .fn = fn, .arg = arg };
	int err;

	call.done = COMPLETION_INITIALIZER_ONSTACK(call.done);
	err = raftblk_group_post(grp, &call.task);
	if (err)
		return err;
	wait_for_completion(&call.done);
	return call.ret;
}

/* Requests whose sender waits for the answer, unless it is killed */

void raftblk_wait_put(struct raftblk_wait *wait)
{
	if (refcount_dec_and_test(&wait->ref))
		kfree_sensitive(wait);
}

bool raftblk_wait_answer(struct raftblk_wait *wait)
{
	bool heard = !atomic_xchg(&wait->over, true);

	complete(&wait->done);
	raftblk_wait_put(wait);
	return heard;
}

int raftblk_wait_post(struct raftblk_group *grp, struct raftblk_wait *wait)
{
	int err;

	refcount_set(&wait->ref, 2);
	atomic_set(&wait->over, false);
	init_completion(&wait->done);
	err = raftblk_group_post(grp, &wait->task);
	if (err)
		raftblk_wait_put(wait);
	return err;
}

int raftblk_wait_for(struct raftblk_wait *wait)
{
	if (!wait_for_completion_killable(&wait->done))
		return 0;
	/* An answer that came before the signal counts, because it may have granted something. */
	return atomic_xchg(&wait->over, true) ? 0 : -EINTR;
}
