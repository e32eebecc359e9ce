/* SPDX-License-Identifier: GPL-2.0 */
/* Giving work to a group's worker. */
#ifndef RAFTBLK_TASK_H
#define RAFTBLK_TASK_H

#include <linux/atomic.h>
#include <linux/completion.h>
#include <linux/list.h>
#include <linux/refcount.h>

struct raftblk_group;

/* Wake the worker so that it looks at its lists.  Any context, including hard interrupts. */
void raftblk_group_kick(struct raftblk_group *grp);

/* Tell the worker that a peer has proved the removal of this member or client.  Any context. */
void raftblk_group_was_removed(struct raftblk_group *grp);

/**
 * struct raftblk_task - a function for the worker to call once
 * @fn: called by the worker; may free the task.  If @stopped, the volume is going down, and @fn
 *	must only clean up
 */
struct raftblk_task {
	struct list_head link;
	void (*fn)(struct raftblk_group *grp, struct raftblk_task *task, bool stopped);
};

/* Have the worker call @task->fn.  Return 0, or -ESHUTDOWN if it will not do so.  Any context. */
int raftblk_group_post(struct raftblk_group *grp, struct raftblk_task *task);

/**
 * struct raftblk_wait - a request to the worker whose sender waits for the answer
 * @task: the requester sets @task.fn.  This function, or something that it starts, calls
 *	raftblk_wait_answer()
 * @ref: holders: the requester, and the worker until it has answered
 * @over: set by what comes first, the answer or a signal
 * @done: completed when the answer is there
 *
 * This must be the first member of a struct from kmalloc(), which also holds the request and the
 * answer.  They must not be on the requester's stack, because the requester may be killed while the
 * worker still uses them.
 */
struct raftblk_wait {
	struct raftblk_task task;
	refcount_t ref;
	atomic_t over;
	struct completion done;
};

/* Send a request.  Return 0 or -ESHUTDOWN.  The caller calls raftblk_wait_put() in any case. */
int raftblk_wait_post(struct raftblk_group *grp, struct raftblk_wait *wait);

/* Wait for its answer.  Return 0, or -EINTR: the task was killed, and must not read the answer. */
int raftblk_wait_for(struct raftblk_wait *wait);

/*
 * The worker calls this when the answer is complete.  Return false if the requester was killed:
 * then the worker must take back what it granted, for example ownership.  @wait may be freed when
 * this returns.
 */
bool raftblk_wait_answer(struct raftblk_wait *wait);

void raftblk_wait_put(struct raftblk_wait *wait);

/**
 * raftblk_group_call() - run a function in the worker and wait for its end
 *
 * Return: the result of @fn; -ESHUTDOWN: the volume is going down, and @fn was not called.
 */
int raftblk_group_call(struct raftblk_group *grp,
		       int (*fn)(struct raftblk_group *grp, void *arg), void *arg);

#endif /* RAFTBLK_TASK_H */
