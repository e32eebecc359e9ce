// SPDX-License-Identifier: GPL-2.0
/* Loading and unloading the module. */
#include <linux/debugfs.h>
#include <linux/module.h>

#include "control/netlink.h"
#include "base/volume.h"
#include "../version.h"

static const struct {
	const char *name;
	unsigned int flags;
} queue[RAFTBLK_WQS] = {
	[RAFTBLK_WQ_LOWER] = { "lower", WQ_UNBOUND | WQ_HIGHPRI | WQ_MEM_RECLAIM },
	[RAFTBLK_WQ_NET] = { "net", WQ_UNBOUND | WQ_MEM_RECLAIM },
	[RAFTBLK_WQ_DOWN] = { "down", WQ_UNBOUND },
	[RAFTBLK_WQ_COMMAND] = { "netlink", WQ_UNBOUND },
};

struct workqueue_struct *raftblk_wq[RAFTBLK_WQS];
struct dentry *raftblk_debugfs;

static void destroy_queues(void)
{
	int i;

	for (i = 0; i < RAFTBLK_WQS && raftblk_wq[i]; i++)
		destroy_workqueue(raftblk_wq[i]);
}

static int __init raftblk_init(void)
{
	int i, err = -ENOMEM;

	for (i = 0; i < RAFTBLK_WQS; i++) {
		raftblk_wq[i] = alloc_workqueue("raftblk-%s", queue[i].flags, 0, queue[i].name);
		if (!raftblk_wq[i])
			goto err_queues;
	}
	err = raftblk_volume_init();
	if (err)
		goto err_queues;
	raftblk_debugfs = debugfs_create_dir("raftblk", NULL);
	/* Netlink comes last, because from then on users can bring volumes up. */
	err = raftblk_netlink_init();
	if (!err)
		return 0;
	debugfs_remove_recursive(raftblk_debugfs);
	raftblk_volume_exit();
err_queues:
	destroy_queues();
	return err;
}

/*
 * No volume is up and no device is open now, because each of them holds a reference to the module.
 * So no new work is queued, but the last work may still be running its final instructions.
 */
static void __exit raftblk_exit(void)
{
	raftblk_netlink_exit();
	raftblk_volume_exit();
	debugfs_remove_recursive(raftblk_debugfs);
	destroy_queues();
	/*
	 * Wait for socket callbacks that were still running when they were removed from their
	 * socket.  They run under RCU, like all softirq code.
	 */
	synchronize_rcu();
}

module_init(raftblk_init);
module_exit(raftblk_exit);

MODULE_DESCRIPTION("Block device replicated through a Raft log");
MODULE_VERSION(RAFTBLK_VERSION);
MODULE_LICENSE("GPL");
