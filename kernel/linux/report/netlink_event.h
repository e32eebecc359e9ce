/* SPDX-License-Identifier: GPL-2.0 */
/* Events for userspace, over generic netlink. */
#ifndef RAFTBLK_NETLINK_EVENT_H
#define RAFTBLK_NETLINK_EVENT_H

struct genl_family;
struct raftblk_event;
struct raftblk_group;

/* From now on, send events to multicast group @group of @family, which is registered. */
void raftblk_netlink_events_start(const struct genl_family *family, unsigned int group);

/* When this returns, no event is being sent, and none will be.  May sleep. */
void raftblk_netlink_events_stop(void);

/*
 * Send an event to the multicast group.  The event is lost if there is no memory, but the state
 * can always be requested.  Process context; does not sleep.
 */
void raftblk_netlink_event(struct raftblk_group *grp, const struct raftblk_event *ev);

#endif /* RAFTBLK_NETLINK_EVENT_H */
