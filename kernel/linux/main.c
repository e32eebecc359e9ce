// SPDX-License-Identifier: GPL-2.0
/* Loading and unloading the module. */
#include <linux/debugfs.h>
#include <linux/module.h>

#include "../version.h"
#include "base/payload.h"
#include "base/queue.h"
#include "base/reserve.h"
#include "control/netlink.h"
#include "lower/lower.h"
#include "net/gcm.h"
#include "run/updown.h"

static int __init raftblk_init(void)
{
	int err = raftblk_queues_create() ?: raftblk_bios_create() ?: raftblk_payloads_create() ?:
		  raftblk_volume_init();

	if (err)
		goto err_queues;
	raftblk_debugfs = debugfs_create_dir("raftblk", NULL);
	raftblk_gcm_init(raftblk_debugfs);
	/* Netlink comes last, because from then on users can bring volumes up. */
	err = raftblk_netlink_init();
	if (!err)
		return 0;
	debugfs_remove_recursive(raftblk_debugfs);
	raftblk_gcm_exit();
	raftblk_volume_exit();
err_queues:
	raftblk_payloads_destroy();
	raftblk_bios_destroy();
	raftblk_queues_destroy();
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
	raftblk_queues_destroy();
	raftblk_gcm_exit();
	raftblk_bios_destroy();
	raftblk_payloads_destroy();
	raftblk_reserve_exit();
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
