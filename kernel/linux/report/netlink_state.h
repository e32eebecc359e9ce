/* SPDX-License-Identifier: GPL-2.0 */
/* The state of a group as netlink attributes. */
#ifndef RAFTBLK_NETLINK_STATE_H
#define RAFTBLK_NETLINK_STATE_H

#include <linux/types.h>

struct raftblk_group;
struct sk_buff;

/*
 * Worker only, or before it starts: publish the present state for requests over netlink, if
 * somebody has asked for it or raftblk_report_due() says so.
 */
void raftblk_report_publish(struct raftblk_group *grp);

/*
 * Worker only: return the time (raftblk_now()) at which to publish the state again even if nobody
 * asks for it, or U64_MAX if the worker has done nothing since it last published the state.
 */
u64 raftblk_report_due(const struct raftblk_group *grp);

/*
 * Add the last published state of a group as attributes.  Return 0 or -EMSGSIZE.  Process context;
 * does not sleep.
 */
int raftblk_netlink_put_state(struct raftblk_group *grp, struct sk_buff *skb);

/* See "report" in struct raftblk_group_ops. */
int raftblk_copy_report(struct sk_buff *skb, struct raftblk_group *grp, u64 now);
int raftblk_client_report(struct sk_buff *skb, struct raftblk_group *grp, u64 now);

#endif /* RAFTBLK_NETLINK_STATE_H */
