/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The top floor of the replica: it takes events, and lets the parts work together.  The floors
 * below are admin, io, sync, apply and common.  A floor calls only those below it.
 */
#ifndef RAFTBLK_REPLICA_INTERNAL_H
#define RAFTBLK_REPLICA_INTERNAL_H

#include "admin/admin.h"

/* start.c */
void raftblk_replica_end_all(struct raftblk_replica *rep);

/* follow.c */
/*
 * Set the applied state to @at, and go on with the entries after it.  This happens when the member
 * is started, and when it begins to catch up.
 */
void raftblk_replica_restart(struct raftblk_replica *rep, const struct raftblk_snapshot *at);
void raftblk_replica_track(struct raftblk_replica *rep);

/* diskless.c */
void raftblk_diskless_settle(struct raftblk_replica *rep);

/* tell.c */
void raftblk_tell_init(struct raftblk_replica *rep);
void raftblk_tell_changes(struct raftblk_replica *rep);

/* drain.c */
void raftblk_catchup_step(struct raftblk_replica *rep);
void raftblk_catchup_restart(struct raftblk_replica *rep);

/* users.c */
extern const struct raftblk_apply_users raftblk_apply_users;
/* Is the worker reading or writing some of these sectors for anything else than apply? */
bool raftblk_users_have_io(const struct raftblk_replica *rep, u64 sector, u32 nsect);

/* once.c; all but the first only with rep->once */
int raftblk_once_init(struct raftblk_replica *rep);
void raftblk_once_ckpt_begin(struct raftblk_replica *rep, struct raftblk_ckpt *ckpt);
/* Write the next stale copy of a block of the place map. */
bool raftblk_once_write_next(struct raftblk_replica *rep, struct raftblk_action *a);
void raftblk_once_ckpt_done(struct raftblk_replica *rep);

/* ckpt.c */
/* Is a checkpoint needed soon, for example because the log has no room for new entries? */
bool raftblk_ckpt_is_wanted(const struct raftblk_replica *rep);
void raftblk_replica_ckpt_init(struct raftblk_replica *rep);
bool raftblk_replica_ckpt_next(struct raftblk_replica *rep, struct raftblk_action *a);
void raftblk_ckpt_check_loss(struct raftblk_replica *rep);
bool raftblk_ckpt_lets_scrub(struct raftblk_replica *rep, u64 generation);
/* Begin a checkpoint, and return it.  The caller may still change it. */
struct raftblk_ckpt *raftblk_ckpt_begin(struct raftblk_replica *rep);

/* vote.c */
void raftblk_vote_init(struct raftblk_replica *rep, const struct raftblk_vote *vote);
bool raftblk_vote_covers_log(struct raftblk_replica *rep);
/* Do both slots have the present vote? */
bool raftblk_vote_is_at_rest(const struct raftblk_replica *rep);
/* Write the present vote to the next slot. */
void raftblk_vote_write(struct raftblk_replica *rep, struct raftblk_action *a);
bool raftblk_replica_vote_next(struct raftblk_replica *rep, struct raftblk_action *a);

/* scrub.c */
bool raftblk_scrub_next(struct raftblk_replica *rep, struct raftblk_action *a);

/* While this is true, no checkpoint may begin. */
static inline bool raftblk_scrub_has_disk(const struct raftblk_replica *rep)
{
	return rep->scrub.left;
}

/* While this is true, no vote may be written. */
bool raftblk_scrub_has_votes(const struct raftblk_replica *rep);

/* doubt.c */
/* Does @m say something impossible?  Then an event reports that, and @m must be ignored. */
bool raftblk_replica_doubts(struct raftblk_replica *rep, const struct raftblk_msg *m);

#endif /* RAFTBLK_REPLICA_INTERNAL_H */
