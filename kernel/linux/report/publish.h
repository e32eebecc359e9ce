/* SPDX-License-Identifier: GPL-2.0 */
/* Events of a volume. */
#ifndef RAFTBLK_PUBLISH_H
#define RAFTBLK_PUBLISH_H

struct raftblk_event;
struct raftblk_group;

/* Worker only: report an event to the kernel log and to userspace. */
void raftblk_publish_event(struct raftblk_group *grp, const struct raftblk_event *ev);

/* See "tell" in struct raftblk_group_ops. */
void raftblk_copy_tell(struct raftblk_group *grp, const struct raftblk_event *ev);
void raftblk_client_tell(struct raftblk_group *grp, const struct raftblk_event *ev);

#endif /* RAFTBLK_PUBLISH_H */
