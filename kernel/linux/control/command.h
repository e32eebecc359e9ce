/* SPDX-License-Identifier: GPL-2.0 */
/* What all netlink commands need: the volume that they name, and a work item in which to wait. */
#ifndef RAFTBLK_COMMAND_H
#define RAFTBLK_COMMAND_H

#include <net/genetlink.h>

#include "../base/queue.h"

struct raftblk_group;

/* Return the root that a request names, with a reference, or an ERR_PTR and an extack message. */
struct raftblk_group *raftblk_netlink_find(struct genl_info *info);

/**
 * raftblk_netlink_wait() - queue a command as a work item
 * @run: runs the command, without any netlink lock.  It may use the attributes, genlhdr and extack
 *	of its @info.  It returns 0, or -errno with a message in extack.  @reply is sent if @run has
 *	put attributes into it
 *
 * Return: what the command's doit has to return: -EINTR, or an error.
 */
int raftblk_netlink_wait(struct sk_buff *req, struct genl_info *info, enum raftblk_wq queue,
			 int (*run)(struct genl_info *info, struct sk_buff *reply));

/* For @run: when did the request come, by raftblk_now()?  From which socket? */
u64 raftblk_netlink_sent_at(const struct genl_info *info);
const struct sock *raftblk_netlink_requester(const struct genl_info *info);

#endif /* RAFTBLK_COMMAND_H */
