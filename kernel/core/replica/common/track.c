// SPDX-License-Identifier: GPL-2.0
/* Keep track of what the log holds, committed or not, and propose new entries. */
#include "common.h"

void raftblk_track_restart(struct raftblk_replica *rep)
{
	rep->track.last = rep->applied.index;
	rep->track.unapplied_bytes = 0;
	rep->track.replay_end = rep->log.last;
	rep->track.writers = rep->writers;
	raftblk_log_take_cut(&rep->log);
}

/* Entries were cut from the log.  Make the table again from the committed one. */
static void track_writers_again(struct raftblk_replica *rep)
{
	const struct raftblk_entry *e;
	u64 i;

	rep->track.writers = rep->writers;
	for (i = rep->followed + 1; i <= rep->track.last; i++) {
		e = raftblk_log_entry(&rep->log, i);
		if (e)
			raftblk_writers_step(&rep->track.writers, e, i);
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

void raftblk_track_applied(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	rep->track.unapplied_bytes -= min(rep->track.unapplied_bytes, raftblk_apply_bytes(rep, e));
}

void raftblk_track_cut(struct raftblk_replica *rep, u64 from)
{
	if (rep->track.last >= from)
		rep->track.last = from - 1;
	/* The data area has none of the cut entries, because they were never committed. */
	rep->track.replay_end = min(rep->track.replay_end, from - 1);
	track_writers_again(rep);
	raftblk_replica_unapplied_again(rep);
	raftblk_feature_cut(rep, from);
}

void raftblk_track_new(struct raftblk_replica *rep)
{
	const struct raftblk_entry *e;

	while (rep->track.last < rep->log.last) {
		e = raftblk_log_entry(&rep->log, ++rep->track.last);
		if (!e)
			continue;
		if (rep->track.last <= rep->raft.proof.index)
			rep->track.replay_end = max(rep->track.replay_end, rep->track.last);
		rep->track.unapplied_bytes += raftblk_apply_bytes(rep, e);
		raftblk_writers_step(&rep->track.writers, e, rep->track.last);
		if (e->op == RAFTBLK_OP_SECTIONS)
			raftblk_feature_logged(rep, e, rep->track.last);
	}
}

int raftblk_replica_propose(struct raftblk_replica *rep, const struct raftblk_entry *e,
			    u64 *index)
{
	int err = raft_propose(&rep->raft, rep->now, e, index);

	if (!err)
		raftblk_track_new(rep);
	else if (err == -ENOSPC && !raftblk_log_has_room(&rep->log, e->bytes))
		raftblk_ckpt_wish(rep, RAFTBLK_WISH_SOON);
	return err;
}
