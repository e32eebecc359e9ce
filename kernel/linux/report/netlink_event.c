// SPDX-License-Identifier: GPL-2.0
/* Events as netlink messages. */
#include <net/genetlink.h>

#include "../base/group.h"
#include "netlink_event.h"

/*
 * The family while it is registered, else NULL.  Then no event may be sent, because the family's
 * group numbers may belong to somebody else.
 */
static const struct genl_family __rcu *events_family;
static unsigned int events_group;

static int event_put_u64(struct sk_buff *skb, int attr, u64 value)
{
	return nla_put_u64_64bit(skb, attr, value, RAFTBLK_A_EVENT_PAD);
}

static int event_put(struct sk_buff *skb, const struct raftblk_event *ev)
{
	switch (ev->type) {
	case RAFTBLK_EVENT_ROLE:
		return nla_put_u32(skb, RAFTBLK_A_EVENT_ROLE, ev->a) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_TERM, ev->b);
	case RAFTBLK_EVENT_LEADER:
		return nla_put_u32(skb, RAFTBLK_A_EVENT_NODE_ID, ev->a) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_TERM, ev->b);
	case RAFTBLK_EVENT_OWNER:
		return nla_put_u32(skb, RAFTBLK_A_EVENT_NODE_ID, ev->a) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_TOKEN, ev->b);
	case RAFTBLK_EVENT_FENCED:
	case RAFTBLK_EVENT_CATCHUP_SOURCE:
	case RAFTBLK_EVENT_WAITS_FOR_DATA:
	case RAFTBLK_EVENT_COPY:
		return nla_put_u32(skb, RAFTBLK_A_EVENT_NODE_ID, ev->a);
	case RAFTBLK_EVENT_MEMBER_AWAY:
	case RAFTBLK_EVENT_MEMBER_BACK:
		return nla_put_u32(skb, RAFTBLK_A_EVENT_NODE_ID, ev->a) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_MILLISECONDS, ev->b);
	case RAFTBLK_EVENT_CONFIG:
	case RAFTBLK_EVENT_CATCHUP_BEGIN:
	case RAFTBLK_EVENT_CATCHUP_END:
	case RAFTBLK_EVENT_REMOVED:
		return event_put_u64(skb, RAFTBLK_A_EVENT_INDEX, ev->b);
	case RAFTBLK_EVENT_FAULT:
		return nla_put_s32(skb, RAFTBLK_A_EVENT_ERROR, ev->a);
	case RAFTBLK_EVENT_BLOCKS_LOST:
		if (ev->a && nla_put_u32(skb, RAFTBLK_A_EVENT_NODE_ID, ev->a))
			return -EMSGSIZE;
		return event_put_u64(skb, RAFTBLK_A_EVENT_OFFSET, ev->b << 9) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_BYTES, ev->c << 9);
	case RAFTBLK_EVENT_VERIFY_DIFFERS:
		return nla_put_u32(skb, RAFTBLK_A_EVENT_NODE_ID, ev->a) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_OFFSET, ev->b << 9) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_BYTES, ev->c << 9);
	case RAFTBLK_EVENT_VERIFY_END:
		return nla_put_s32(skb, RAFTBLK_A_EVENT_ERROR, ev->a) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_DIFFER, ev->b) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_MENDED, ev->c);
	case RAFTBLK_EVENT_MENDED:
	case RAFTBLK_EVENT_READ_REPAIRED:
	case RAFTBLK_EVENT_REPAIR_FAILED:
		return event_put_u64(skb, RAFTBLK_A_EVENT_OFFSET, ev->b << 9) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_BYTES, ev->a << 9);
	case RAFTBLK_EVENT_UP:
	case RAFTBLK_EVENT_DOWN:
	case RAFTBLK_EVENT_BEHIND:
	case RAFTBLK_EVENT_PROVEN:
	case RAFTBLK_EVENT_SUPERSEDED:
	case RAFTBLK_EVENT_LOST_FULL:
		return 0;
	case RAFTBLK_EVENT_UPGRADED:
		return event_put_u64(skb, RAFTBLK_A_EVENT_FEATURES, ev->b);
	case RAFTBLK_EVENT_RESIZED:
		return event_put_u64(skb, RAFTBLK_A_EVENT_SIZE, ev->b << 9);
	case RAFTBLK_EVENT_DISK_STUCK:
	case RAFTBLK_EVENT_DISK_ANSWERS:
	case RAFTBLK_EVENT_MAJORITY_LOST:
	case RAFTBLK_EVENT_MAJORITY_BACK:
		return event_put_u64(skb, RAFTBLK_A_EVENT_MILLISECONDS, ev->b);
	case RAFTBLK_EVENT_REFUSED:
		return nla_put_u32(skb, RAFTBLK_A_EVENT_NODE_ID, ev->a) ?:
		       nla_put_string(skb, RAFTBLK_A_EVENT_REASON, raftblk_doubt_text(ev->b));
	case RAFTBLK_EVENT_OLDER_DISK:
		return nla_put_u32(skb, RAFTBLK_A_EVENT_NODE_ID, ev->a) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_TERM, ev->c) ?:
		       event_put_u64(skb, RAFTBLK_A_EVENT_INDEX, ev->b);
	}
	return -EINVAL;
}

static void event_send(const struct genl_family *family, struct raftblk_group *grp,
		       const struct raftblk_event *ev)
{
	struct sk_buff *skb = raftblk_memory_is_out() ? NULL :
			      genlmsg_new(GENLMSG_DEFAULT_SIZE, RAFTBLK_GFP_EASY);
	void *hdr;

	/* Tell listeners that they have missed something, as if their socket had been full. */
	if (!skb) {
		genl_set_err(family, &init_net, 0, events_group, -ENOBUFS);
		return;
	}
	hdr = genlmsg_put(skb, 0, 0, family, 0, RAFTBLK_CMD_EVENT);
	if (!hdr || nla_put_u32(skb, RAFTBLK_A_EVENT_TYPE, ev->type) ||
	    nla_put_string(skb, RAFTBLK_A_EVENT_NAME, grp->super.name) ||
	    nla_put_u32(skb, RAFTBLK_A_EVENT_MINOR, grp->vol->minor) || event_put(skb, ev)) {
		nlmsg_free(skb);
		return;
	}
	genlmsg_end(skb, hdr);
	genlmsg_multicast(family, skb, 0, events_group, GFP_ATOMIC);
}

void raftblk_netlink_event(struct raftblk_group *grp, const struct raftblk_event *ev)
{
	const struct genl_family *family;

	rcu_read_lock();
	family = rcu_dereference(events_family);
	/* Listeners would take the event of a shard for one of the volume. */
	if (family && !grp->shard)
		event_send(family, grp, ev);
	rcu_read_unlock();
}

void raftblk_netlink_events_start(const struct genl_family *family, unsigned int group)
{
	events_group = group;
	rcu_assign_pointer(events_family, family);
}

void raftblk_netlink_events_stop(void)
{
	RCU_INIT_POINTER(events_family, NULL);
	/* Wait for those who have seen the family and may still be sending. */
	synchronize_rcu();
}
