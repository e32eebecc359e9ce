// SPDX-License-Identifier: GPL-2.0
/*
 * Follow up on what an event did to the log: entries that were cut, appended or committed.
 *
 * Consensus changes the log as a whole, but requests, ownership and changes of membership depend on
 * single entries.  This code runs after every event that can change the log, and handles a cut
 * first.  Otherwise other entries could be committed at the indices of those that were cut, and a
 * write whose entry was cut would be taken for committed.
 */
#include "replica_internal.h"

void raftblk_track_restart(struct raftblk_replica *rep)
{
	rep->track = (struct raftblk_track){
		.last = rep->applied.index,
		.commit = rep->applied.index,
		.replay_end = rep->log.last,
	};
	rep->log.cut_from = 0;
}

/* The newest OWNER entry was cut from the log.  Find the one before it. */
static void track_owner_again(struct raftblk_replica *rep)
{
	const struct raftblk_entry *e;
	u64 i;

	rep->owner.logged = rep->applied.owner;
	for (i = rep->track.last; i > rep->applied.index; i--) {
		e = raftblk_log_entry(&rep->log, i);
		if (e && e->op == RAFTBLK_OP_OWNER) {
			rep->owner.logged = (struct raftblk_owner){ e->sector, i };
			return;
		}
	}
}

void raftblk_replica_unapplied_again(struct raftblk_replica *rep)
{
	const struct raftblk_entry *e;
	u64 i;

	rep->track.unapplied_bytes = 0;
	for (i = rep->applied.index + 1; i <= rep->track.last; i++) {
		e = raftblk_log_entry(&rep->log, i);
		if (e)
			rep->track.unapplied_bytes += raftblk_apply_bytes(rep, e);
	}
}

static void track_cut(struct raftblk_replica *rep)
{
	u64 from = rep->log.cut_from;

	rep->log.cut_from = 0;
	if (rep->track.last >= from)
		rep->track.last = from - 1;
	/* The data area has none of the cut entries, because they were never committed. */
	rep->track.replay_end = min(rep->track.replay_end, from - 1);
	if (rep->owner.logged.token >= from)
		track_owner_again(rep);
	raftblk_replica_unapplied_again(rep);
	/*
	 * If this member's OWNER entry was cut, forget it, so that a new one can be proposed.  A
	 * later leader may still send the old entry again, see raftblk_replica_writes_returned().
	 * Two such entries do no harm, because each has its own token.
	 */
	if (rep->owner.proposed >= from)
		rep->owner.proposed = 0;
	raftblk_feature_cut(rep, from);
	raftblk_replica_changes_cut(rep, from);
	raftblk_replica_writes_cut(rep, from);
}

/*
 * A RESIZE entry is committed, so the new size is valid.  Before that, writes beyond the old end
 * are refused, because the RESIZE entry could still be cut.  So the entries of such writes always
 * come after the RESIZE entry.
 */
static void track_resize(struct raftblk_replica *rep, u64 sectors)
{
	if (raftblk_has_room(rep, sectors))
		rep->size = max(rep->size, sectors);
	else
		raftblk_replica_fault(rep, -ENOSPC);
}

static void track_new(struct raftblk_replica *rep)
{
	const struct raftblk_entry *e;

	if (rep->track.last == rep->log.last)
		return;
	while (rep->track.last < rep->log.last) {
		e = raftblk_log_entry(&rep->log, ++rep->track.last);
		if (!e)
			continue;
		rep->track.unapplied_bytes += raftblk_apply_bytes(rep, e);
		if (e->op == RAFTBLK_OP_OWNER)
			rep->owner.logged = (struct raftblk_owner){ e->sector, rep->track.last };
		else if (e->op == RAFTBLK_OP_SECTIONS)
			raftblk_feature_logged(rep, e, rep->track.last);
	}
	raftblk_replica_writes_returned(rep);
}

static void track_commit(struct raftblk_replica *rep)
{
	struct raftblk_owner owner = rep->owner.committed;
	const struct raftblk_entry *e;

	while (rep->track.commit < rep->raft.commit) {
		e = raftblk_log_entry(&rep->log, ++rep->track.commit);
		if (e && e->op == RAFTBLK_OP_RESIZE)
			track_resize(rep, e->sector);
		if (e && e->op == RAFTBLK_OP_SECTIONS)
			raftblk_feature_committed(rep, e);
		if (e && e->op == RAFTBLK_OP_OWNER)
			owner = (struct raftblk_owner){ e->sector, rep->track.commit };
	}
	/* End the committed writes before a newer OWNER entry makes all others fail. */
	raftblk_replica_writes_committed(rep);
	raftblk_owner_committed(rep, owner);
}

void raftblk_replica_track(struct raftblk_replica *rep)
{
	if (rep->log.cut_from)
		track_cut(rep);
	track_new(rep);
	track_commit(rep);
}

int raftblk_replica_propose(struct raftblk_replica *rep, const struct raftblk_entry *e,
			    u64 *index)
{
	int err = raft_propose(&rep->raft, rep->now, e, index);

	if (!err)
		raftblk_replica_track(rep);
	else if (err == -ENOSPC && !raftblk_log_has_room(&rep->log, e->bytes))
		rep->save.wanted = true;
	return err;
}
