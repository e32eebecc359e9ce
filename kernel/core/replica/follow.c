// SPDX-License-Identifier: GPL-2.0
/*
 * Follow up on what an event did to the log: entries that were cut, appended or committed.
 *
 * Consensus changes the log as a whole, but requests, ownership and changes of membership depend on
 * single entries.  This code runs after every event that can change the log, and handles a cut
 * first.  Otherwise other entries could be committed at the indices of those that were cut, and a
 * change whose entry was cut would be taken for committed.
 */
#include "internal.h"

void raftblk_replica_restart(struct raftblk_replica *rep, const struct raftblk_snapshot *at)
{
	bool was_legacy = raftblk_only_leader_writes(rep);

	rep->ini.size = max(rep->ini.size, at->volume_sectors);
	rep->followed = at->index;
	raftblk_writers_load(&rep->writers, at);
	raftblk_apply_restart(rep, at);
	raftblk_cache_restart(rep);
	raftblk_history_restart(rep, at->index);
	raftblk_track_restart(rep);
	raftblk_owner_is(&rep->ini, rep->writers.owner);
	raftblk_stream_shared(&rep->ini, rep->writers.shared, at->index);
	raftblk_legacy_restart(rep, was_legacy);
	raftblk_stream_follow(rep);
	raftblk_feature_restart(rep);
}

static void track_cut(struct raftblk_replica *rep, u64 from)
{
	raftblk_track_cut(rep, from);
	raftblk_replica_changes_cut(rep, from);
}

/*
 * A RESIZE entry is committed, so the new size is valid.  Before that, writes beyond the old end
 * are refused, because the RESIZE entry could still be cut.  So the entries of such writes always
 * come after the RESIZE entry.
 */
static void track_resize(struct raftblk_replica *rep, u64 sectors)
{
	if (raftblk_has_room(rep, sectors))
		rep->ini.size = max(rep->ini.size, sectors);
	else
		raftblk_replica_fault(rep, -ENOSPC);
}

/* A machine has closed a shared volume, and may have changed its label, for example. */
static bool ends_shared_writing(const struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	return rep->writers.shared && e->op == RAFTBLK_OP_ACCESS &&
	       e->sector >> 32 == RAFTBLK_ACCESS_CLOSE &&
	       raftblk_writers_find(&rep->writers, (u32)e->sector)->count;
}

/* Entry @e, which is no write, is the next one that is committed. */
static void track_other(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	/* End the committed writes first, because this entry may begin the count again. */
	raftblk_stream_follow(rep);
	raftblk_writers_step(&rep->writers, e, ++rep->followed);
	rep->changed = rep->followed;
	raftblk_owner_is(&rep->ini, rep->writers.owner);
	if (ends_shared_writing(rep, e))
		raftblk_replica_event(rep, RAFTBLK_EVENT_OWNER, 0, rep->followed);
	raftblk_stream_shared(&rep->ini, rep->writers.shared, rep->followed);
	if (e->op == RAFTBLK_OP_ACCESS && e->sector >> 32 == RAFTBLK_ACCESS_INHERIT)
		raftblk_inherit_committed(rep);
	if (e->op == RAFTBLK_OP_RESIZE)
		track_resize(rep, e->sector);
	if (e->op == RAFTBLK_OP_SECTIONS)
		raftblk_feature_committed(rep, e);
}

static void track_commit(struct raftblk_replica *rep)
{
	const struct raftblk_entry *e;

	while (rep->followed < rep->raft.commit) {
		e = raftblk_log_entry(&rep->log, rep->followed + 1);
		if (!e) {
			rep->followed++;
			continue;
		}
		raftblk_apply_committed(rep, e, rep->followed + 1);
		if (raftblk_entry_is_data(e))
			raftblk_writers_step(&rep->writers, e, ++rep->followed);
		else
			track_other(rep, e);
	}
	raftblk_stream_follow(rep);
}

void raftblk_replica_track(struct raftblk_replica *rep)
{
	u64 cut = raftblk_log_take_cut(&rep->log);

	if (cut)
		track_cut(rep, cut);
	if (rep->track.last != rep->log.last)
		raftblk_track_new(rep);
	if (rep->followed < rep->raft.commit)
		track_commit(rep);
}
