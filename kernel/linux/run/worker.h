/* SPDX-License-Identifier: GPL-2.0 */
/* A group's worker. */
#ifndef RAFTBLK_WORKER_H
#define RAFTBLK_WORKER_H

#include <linux/types.h>

struct raftblk_group;

int raftblk_worker_start(struct raftblk_group *grp);

/* The root @grp has got another minor number, and its kthread is named after that. */
void raftblk_worker_rename(struct raftblk_group *grp);

/* Have the worker stop the core, which ends everything that waits, and wait for that. */
void raftblk_worker_quiesce(struct raftblk_group *grp);

/*
 * Wait until the lower device has answered everything, and end the kthread if there is one.  Others
 * may still call raftblk_group_call(), which returns -ESHUTDOWN.
 */
void raftblk_worker_stop(struct raftblk_group *grp);

/* The parts of a round: ended I/O; messages; requests and actions.  True: there is more. */
void raftblk_worker_take_ended(struct raftblk_group *grp);
bool raftblk_worker_receive(struct raftblk_group *grp);
bool raftblk_worker_act(struct raftblk_group *grp);

#endif /* RAFTBLK_WORKER_H */
