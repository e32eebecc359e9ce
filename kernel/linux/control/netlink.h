/* SPDX-License-Identifier: GPL-2.0 */
/* Generic netlink: commands of the tool. */
#ifndef RAFTBLK_NETLINK_H
#define RAFTBLK_NETLINK_H

int raftblk_netlink_init(void);

/* When this returns, no command begins any more, and no event will be sent.  May sleep. */
void raftblk_netlink_exit(void);

#endif /* RAFTBLK_NETLINK_H */
