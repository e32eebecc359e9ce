// SPDX-License-Identifier: GPL-2.0
/* The module's workqueues. */
#include <linux/workqueue.h>

#include "queue.h"

static const struct {
	const char *name;
	unsigned int flags;
} queue[RAFTBLK_WQS] = {
	[RAFTBLK_WQ_LOWER] = { "lower", WQ_UNBOUND | WQ_HIGHPRI | WQ_MEM_RECLAIM },
	[RAFTBLK_WQ_LOOK] = { "look", WQ_UNBOUND | WQ_HIGHPRI | WQ_MEM_RECLAIM },
	[RAFTBLK_WQ_SCAN] = { "scan", WQ_UNBOUND },
	[RAFTBLK_WQ_NET] = { "net", WQ_UNBOUND | WQ_MEM_RECLAIM },
	[RAFTBLK_WQ_SEND] = { "send", WQ_UNBOUND | WQ_HIGHPRI | WQ_MEM_RECLAIM },
	[RAFTBLK_WQ_RECEIVE] = { "receive", WQ_UNBOUND | WQ_HIGHPRI | WQ_MEM_RECLAIM },
	[RAFTBLK_WQ_MOVE] = { "move", WQ_UNBOUND | WQ_MEM_RECLAIM },
	[RAFTBLK_WQ_DOWN] = { "down", WQ_UNBOUND },
	[RAFTBLK_WQ_COMMAND] = { "netlink", WQ_UNBOUND },
	[RAFTBLK_WQ_CHANGE] = { "change", WQ_UNBOUND },
};

struct workqueue_struct *raftblk_wq[RAFTBLK_WQS];

void raftblk_queues_destroy(void)
{
	int i;

	for (i = 0; i < RAFTBLK_WQS && raftblk_wq[i]; i++)
		destroy_workqueue(raftblk_wq[i]);
}

int raftblk_queues_create(void)
{
	int i;

	for (i = 0; i < RAFTBLK_WQS; i++) {
		raftblk_wq[i] = alloc_workqueue("raftblk-%s", queue[i].flags, 0, queue[i].name);
		if (!raftblk_wq[i])
			return -ENOMEM;
	}
	return 0;
}
