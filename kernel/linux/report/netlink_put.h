/* SPDX-License-Identifier: GPL-2.0 */
/* What the reports of copies and clients have in common.  All return 0 or -EMSGSIZE. */
#ifndef RAFTBLK_NETLINK_PUT_H
#define RAFTBLK_NETLINK_PUT_H

#include <net/netlink.h>

#include "../base/group.h"
#include "netlink_state.h"

static inline int put_u64(struct sk_buff *skb, int attr, u64 value)
{
	/* PAD has the same number in every attribute set. */
	static_assert((int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_MEMBER_PAD &&
		      (int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_STATS_PAD &&
		      (int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_LATENCY_PAD &&
		      (int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_CATCHUP_PAD &&
		      (int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_VERIFY_PAD &&
		      (int)RAFTBLK_A_VOLUME_PAD == (int)RAFTBLK_A_FINDING_PAD);

	return nla_put_u64_64bit(skb, attr, value, RAFTBLK_A_VOLUME_PAD);
}

int raftblk_put_address(struct sk_buff *skb, int attr, const struct raftblk_addr *addr);
int raftblk_put_service(struct sk_buff *skb, struct raftblk_group *grp);
int raftblk_put_latency(struct sk_buff *skb, int attr, const struct raftblk_latency *l);

/* Into the nest of a member.  @key: its public key, or NULL */
int raftblk_put_member(struct sk_buff *skb, struct raftblk_group *grp,
		       const struct raftblk_member *m, const u8 *key);
/* Name the user @id of a pool's volume: a client, or a machine by its address. */
int raftblk_put_user_name(struct sk_buff *skb, int attr, struct raftblk_group *grp, u32 id);

/* @sectors: the size of a shard.  @more: what others have counted, beside grp->count */
int raftblk_put_group(struct sk_buff *skb, struct raftblk_group *grp, u64 sectors, const u64 *more);

#endif /* RAFTBLK_NETLINK_PUT_H */
