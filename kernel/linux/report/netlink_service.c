// SPDX-License-Identifier: GPL-2.0
/* The attributes that a service needs: the owner's notice and lease, and the standbys. */
#include "../base/copy.h"
#include "netlink_put.h"

/*
 * A notice lasts as long as its token, so an old answer will do for the owner.  A member's own log
 * may lag behind the leader's answer, or be ahead of it.
 */
static int put_notice(struct sk_buff *skb, struct raftblk_group *grp,
		      const struct raftblk_service *news)
{
	const struct raftblk_ownership *o = &grp->ini->owner;
	struct raftblk_notice n = { };
	bool logged = raftblk_group_is_copy(grp) &&
		      raftblk_sections_notice(&raftblk_replica_of(grp->ini)->applied.sections,
					      max(o->token, o->committed.token), &n);

	if (!news && !logged && o->service.owner.token == o->token)
		news = &o->service;
	if (news && news->has_notice && news->notice.wait_ms >= n.wait_ms)
		n = news->notice;
	else if (!logged)
		return 0;
	return nla_put_u32(skb, RAFTBLK_A_VOLUME_OWNER_WAIT, n.wait_ms) ?:
	       nla_put_u8(skb, RAFTBLK_A_VOLUME_OWNER_READY, n.ready);
}

static int put_lease(struct sk_buff *skb, const struct raftblk_initiator *ini)
{
	if (!ini->owner.token || !ini->owner.wary || ini->refusal || !raftblk_ini_has_leases(ini))
		return 0;
	return put_u64(skb, RAFTBLK_A_VOLUME_LEASE_UNTIL, raftblk_ini_lease(ini));
}

static int put_news(struct sk_buff *skb, const struct raftblk_service *news)
{
	int err = nla_put_u8(skb, RAFTBLK_A_VOLUME_OWNER_HOLDS, news->held);
	u32 i;

	for (i = 0; !err && i < ARRAY_SIZE(news->standby) && news->standby[i]; i++)
		err = nla_put_u32(skb, RAFTBLK_A_VOLUME_STANDBY_ID, news->standby[i]);
	return err;
}

int raftblk_put_service(struct sk_buff *skb, struct raftblk_group *grp)
{
	const struct raftblk_service *news = raftblk_ini_service(grp->ini, raftblk_now());
	struct raftblk_service own;

	if (raftblk_ini_has_leases(grp->ini) && raftblk_node_contact(grp->ini).leads) {
		raftblk_replica_service(raftblk_replica_of(grp->ini), &own);
		news = &own;
	}
	if (raftblk_ini_stands_by(grp->ini) && nla_put_u8(skb, RAFTBLK_A_VOLUME_STANDBY, 1))
		return -EMSGSIZE;
	return put_notice(skb, grp, news) ?: put_lease(skb, grp->ini) ?:
	       news ? put_news(skb, news) : 0;
}
