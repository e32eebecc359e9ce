/* SPDX-License-Identifier: GPL-2.0 */
/* The state of a volume as netlink attributes. */
#ifndef RAFTBLK_NETLINK_STATE_H
#define RAFTBLK_NETLINK_STATE_H

#include <linux/types.h>

struct raftblk_volume;
struct sk_buff;

/*
 * Worker only, or before it starts: publish the present state for requests over netlink, if
 * somebody has asked for it or raftblk_report_due() says so.
 */
void raftblk_report_publish(struct raftblk_volume *vol);

/*
 * Worker only: return the time (raftblk_now()) at which to publish the state again even if nobody
 * asks for it, or U64_MAX if the worker has done nothing since it last published the state.
 */
u64 raftblk_report_due(const struct raftblk_volume *vol);

/*
 * Add the last published state of a volume as attributes.  Return 0 or -EMSGSIZE.  Process context;
 * does not sleep.
 */
int raftblk_netlink_put_state(struct raftblk_volume *vol, struct sk_buff *skb);

/* Worker only: the attributes about clients and shards.  Return 0 or -EMSGSIZE. */
int raftblk_netlink_put_clients(struct sk_buff *skb, struct raftblk_volume *vol);

/* Worker only, for a client: for how many ms has no leader answered?  0: one does, or need not. */
u64 raftblk_report_leaderless_ms(struct raftblk_volume *vol, u64 now);

#endif /* RAFTBLK_NETLINK_STATE_H */
