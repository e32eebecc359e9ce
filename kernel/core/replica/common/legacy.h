/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Volumes of 0.1 lack the feature "writers".  Their table of writers has only the owner's row, and
 * no checkpoint keeps it.  The rest of the replica knows of them only through this file.
 */
#ifndef RAFTBLK_LEGACY_H
#define RAFTBLK_LEGACY_H

#include "../replica.h"

/* Must the owner lead?  Then no request is forwarded, and nobody can fence or share. */
static inline bool raftblk_only_leader_writes(const struct raftblk_replica *rep)
{
	return !rep->writers.stored;
}

/* May the next entry be an ACCESS?  If not, only a voter can be the owner. */
static inline bool raftblk_log_takes_access(const struct raftblk_replica *rep)
{
	return rep->track.writers.stored;
}

/* Is it known who may write at the end of the log? */
static inline bool raftblk_log_knows_writers(const struct raftblk_replica *rep)
{
	return rep->track.writers.stored || rep->track.writers.owner.token;
}

/* The log begins again.  @was_legacy: only the leader could write before that. */
void raftblk_legacy_restart(struct raftblk_replica *rep, bool was_legacy);
void raftblk_legacy_check_vote(struct raftblk_replica *rep);
void raftblk_legacy_wish(struct raftblk_replica *rep, enum raftblk_wish_kind wish);
void raftblk_release_now(struct raftblk_replica *rep);
bool raftblk_release_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);

#endif /* RAFTBLK_LEGACY_H */
