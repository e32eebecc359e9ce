// SPDX-License-Identifier: GPL-2.0
/* The attributes of a client. */
#include "../net/net.h"
#include "netlink_put.h"

static int put_holder(struct sk_buff *skb, struct raftblk_group *grp, u32 slot)
{
	const struct raftblk_client *c = raftblk_client_of(grp->ini);
	const struct raftblk_member *m = &c->config.member[slot];
	struct nlattr *nest = nla_nest_start(skb, RAFTBLK_A_VOLUME_HOLDER);
	u32 machine = m->machine ?: m->id;
	bool connected = raftblk_net_is_connected(grp, machine);

	if (!nest || nla_put_u32(skb, RAFTBLK_A_HOLDER_ID, m->id) ||
	    nla_put_u32(skb, RAFTBLK_A_HOLDER_MACHINE, machine) ||
	    nla_put_u32(skb, RAFTBLK_A_HOLDER_FLAGS, m->flags) ||
	    (m->replaces && nla_put_u32(skb, RAFTBLK_A_HOLDER_REPLACES, m->replaces)) ||
	    nla_put_u8(skb, RAFTBLK_A_HOLDER_CONNECTED, connected) ||
	    nla_put_u8(skb, RAFTBLK_A_HOLDER_LEADS, connected && c->leads == machine &&
		       le32_to_cpu(c->view.leader) == m->id) ||
	    nla_put_u8(skb, RAFTBLK_A_HOLDER_GOOD, le16_to_cpu(c->view.good) >> slot & 1) ||
	    nla_put_u8(skb, RAFTBLK_A_HOLDER_CATCHING_UP,
		       le16_to_cpu(c->view.behind) >> slot & 1) ||
	    (le16_to_cpu(c->view.lacking) >> slot & 1 &&
	     nla_put_u8(skb, RAFTBLK_A_HOLDER_LACKS_BLOCKS, 1)))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* For how long has no leader answered?  0: one does, or need not. */
static u64 leaderless_ms(struct raftblk_group *grp, u64 now)
{
	const struct raftblk_client *c = raftblk_client_of(grp->ini);
	struct raftblk_report *r = &grp->report;

	if (c->leads && raftblk_net_is_connected(grp, c->leads) &&
	    (grp->vol->pool ? raftblk_client_leader(c) : !c->search_at)) {
		r->leaderless_at = 0;
		return 0;
	}
	r->leaderless_at = r->leaderless_at ?: now;
	return div_u64(now - r->leaderless_at, RAFTBLK_NSEC_PER_MSEC);
}

static bool has_leader(struct raftblk_group *grp)
{
	const struct raftblk_client *c = raftblk_client_of(grp->ini);

	return raftblk_client_leader(c) && (c->leader || raftblk_net_is_connected(grp, c->leads));
}

static int put_member(struct sk_buff *skb, struct raftblk_group *grp,
		      const struct raftblk_member *m)
{
	const u8 *key = raftblk_keys_of(&raftblk_client_of(grp->ini)->keys, m->id);
	struct nlattr *nest = nla_nest_start(skb, RAFTBLK_A_VOLUME_MEMBER);

	if (!nest || raftblk_put_member(skb, grp, m, key) ||
	    nla_put_u32(skb, RAFTBLK_A_MEMBER_TROUBLES, 0))
		return -EMSGSIZE;
	nla_nest_end(skb, nest);
	return 0;
}

/* A client has no consensus and no log, but programs expect these attributes. */
static int put_absent(struct sk_buff *skb)
{
	static const u16 zero_u64[] = {
		RAFTBLK_A_VOLUME_LOG_SIZE, RAFTBLK_A_VOLUME_TERM, RAFTBLK_A_VOLUME_WAITING,
		RAFTBLK_A_VOLUME_LEADS_UNTIL, RAFTBLK_A_VOLUME_PROOF, RAFTBLK_A_VOLUME_COMMIT,
		RAFTBLK_A_VOLUME_APPLIED, RAFTBLK_A_VOLUME_LAST, RAFTBLK_A_VOLUME_DURABLE,
		RAFTBLK_A_VOLUME_CHECKPOINT, RAFTBLK_A_VOLUME_LOST_BLOCKS,
	};
	static const struct raftblk_latency never;
	const u16 *attr;

	raftblk_for_each(attr, zero_u64)
		if (put_u64(skb, *attr, 0))
			return -EMSGSIZE;
	return nla_put_string(skb, RAFTBLK_A_VOLUME_PATH, "") ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_ROLE, RAFT_FOLLOWER) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_ELECTION, RAFTBLK_ELECTION_RAFT) ?:
	       put_u64(skb, RAFTBLK_A_VOLUME_FIRST, 1) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_LEADERS_LOST, 0) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_LOG_USAGE, 0) ?:
	       nla_put_u32(skb, RAFTBLK_A_VOLUME_EXTENT_SIZE, 0) ?:
	       nla_put_s32(skb, RAFTBLK_A_VOLUME_FAULT, 0) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_BEHIND, 0) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_WAITS_FOR_DATA, 0) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_KEYS_CHANGING, 0) ?:
	       raftblk_put_latency(skb, RAFTBLK_A_VOLUME_LOG_LATENCY, &never);
}

int raftblk_client_report(struct sk_buff *skb, struct raftblk_group *grp, u64 now)
{
	const struct raftblk_client *c = raftblk_client_of(grp->ini);
	const struct raftblk_config *members = grp->vol->pool ? &c->config : &c->peers;
	static const u64 no_more[RAFTBLK_A_STATS_MAX + 1];
	int err;
	u32 i;

	err = raftblk_put_group(skb, grp, le64_to_cpu(c->view.sectors), no_more) ?:
	      nla_put_u8(skb, RAFTBLK_A_VOLUME_QUORUM, has_leader(grp)) ?:
	      put_u64(skb, RAFTBLK_A_VOLUME_ELECTING, leaderless_ms(grp, now)) ?:
	      nla_put_u8(skb, RAFTBLK_A_VOLUME_DISKLESS, !c->ini.removed) ?:
	      nla_put_u8(skb, RAFTBLK_A_VOLUME_REMOVED, c->ini.removed) ?:
	      nla_put_u8(skb, RAFTBLK_A_VOLUME_QUORUM_READS, c->quorum_reads) ?:
	      put_u64(skb, RAFTBLK_A_VOLUME_RATE_MIN, c->rate_min) ?:
	      put_u64(skb, RAFTBLK_A_VOLUME_RATE_MAX, c->rate_max) ?: put_absent(skb);
	for (i = 0; !err && i < c->config.nr; i++)
		err = put_holder(skb, grp, i);
	/* The peers of a shard's client are the members of the root. */
	if (grp->shard)
		return err;
	for (i = 0; !err && i < members->nr; i++)
		err = put_member(skb, grp, &members->member[i]);
	if (grp->vol->pool)
		return err ?: raftblk_put_user_name(skb, RAFTBLK_A_VOLUME_CLIENT_NAME, grp,
						    c->ini.id);
	return err ?: nla_put_string(skb, RAFTBLK_A_VOLUME_CLIENT_NAME,
				     grp->vol->cluster->ticket.client.name);
}
