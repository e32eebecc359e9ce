// SPDX-License-Identifier: GPL-2.0
/*
 * Follow up on what an event did to the log: entries that were cut, appended or committed.
 *
 * Consensus changes the log as a whole, but requests, ownership and changes of membership depend on
 * single entries.  This code runs after every event that can change the log, and handles a cut
 * first.  Otherwise other entries could be committed at the indices of those that were cut, and a
 * write whose entry was cut would be taken for committed.
 */
#include "internal.h"

void raftblk_replica_restart(struct raftblk_replica *rep, const struct raftblk_snapshot *at)
{
	rep->size = max(rep->size, at->volume_sectors);
	rep->followed = at->index;
	raftblk_apply_restart(rep, at);
	raftblk_cache_restart(rep);
	raftblk_history_restart(rep, at->index);
	raftblk_track_restart(rep);
	raftblk_owner_restart(rep);
	raftblk_feature_restart(rep);
}

static void track_cut(struct raftblk_replica *rep, u64 from)
{
	raftblk_track_cut(rep, from);
	raftblk_owner_cut(rep, from);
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

static void track_commit(struct raftblk_replica *rep)
{
	struct raftblk_owner owner = rep->owner.committed;
	const struct raftblk_entry *e;

	while (rep->followed < rep->raft.commit) {
		e = raftblk_log_entry(&rep->log, ++rep->followed);
		if (e && e->op == RAFTBLK_OP_RESIZE)
			track_resize(rep, e->sector);
		if (e && e->op == RAFTBLK_OP_SECTIONS) {
			raftblk_feature_committed(rep, e);
			raftblk_apply_hurry(rep);
		}
		if (e && e->op == RAFTBLK_OP_OWNER)
			owner = (struct raftblk_owner){ e->sector, rep->followed };
	}
	/* End the committed writes before a newer OWNER entry makes all others fail. */
	if (!list_empty(&rep->write.proposed))
		raftblk_replica_writes_committed(rep);
	if (owner.token != rep->owner.committed.token)
		raftblk_owner_committed(rep, owner);
}

void raftblk_replica_track(struct raftblk_replica *rep)
{
	u64 cut = raftblk_log_take_cut(&rep->log);

	if (cut)
		track_cut(rep, cut);
	if (rep->track.last != rep->log.last && raftblk_track_new(rep))
		raftblk_replica_writes_returned(rep);
	track_commit(rep);
}
