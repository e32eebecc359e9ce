// SPDX-License-Identifier: GPL-2.0
/* What only the owner of a volume of 0.1 has to do. */
#include "common.h"

/*
 * If the boundary has no table, it does not show which of this node's writes are committed.  So all
 * of them are proposed again, in the same order.  Some may then be applied twice, which does no
 * harm, because nobody else has written in between.  That is not certain if the volume has got its
 * table meanwhile, because it may have been shared.
 */
void raftblk_legacy_restart(struct raftblk_replica *rep, bool was_legacy)
{
	if (raftblk_only_leader_writes(rep)) {
		raftblk_stream_begin(&rep->ini);
		rep->ini.stream.number = RAFTBLK_INDEX_MAX;		/* any count may be right */
		rep->ini.stream.unsure = true;
	} else if (was_legacy && !list_empty(&rep->ini.write.proposed)) {
		raftblk_ini_fence(&rep->ini, 0);
	}
}

/* An owner that has lost its vote can never write again, so its requests would wait forever. */
void raftblk_legacy_check_vote(struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	if (rep->ini.owner.token && r->config.index <= r->commit &&
	    !raftblk_config_votes(&r->config, r->id))
		raftblk_ini_fence(&rep->ini, 0);
}

/*
 * @wish is to close or to renew.  A follower closes with a RELEASE.  No entry renews the row, but
 * only this node proposes its writes.  When it leads, no write of an earlier term can be committed
 * any more.  So the count is final when the log has no open one.
 */
void raftblk_legacy_wish(struct raftblk_replica *rep, enum raftblk_wish_kind wish)
{
	const struct raftblk_writer *end = raftblk_writers_find(&rep->track.writers, rep->raft.id);

	if (wish == RAFTBLK_WISH_CLOSE && rep->raft.role != RAFT_LEADER)
		rep->local.owe_release = raftblk_due(rep, rep->ini.owner.release_at);
	if (wish == RAFTBLK_WISH_RENEW && raft_leads(&rep->raft) &&
	    !raftblk_log_takes_access(rep) && end->count == rep->ini.stream.row.count)
		raftblk_stream_begin(&rep->ini);
}

void raftblk_release_now(struct raftblk_replica *rep)
{
	rep->ini.owner.release_at = 0;
}

bool raftblk_release_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	rep->local.owe_release = false;
	rep->ini.owner.release_at = raftblk_remind(rep, rep->now + RAFTBLK_ASK_NS);
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_RELEASE, slot);
	m->index = rep->ini.stream.row.token;
	return true;
}

void raftblk_receive_release(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	const struct raftblk_owner *owner = &rep->track.writers.owner;
	struct raftblk_entry e = raftblk_owner_entry(0, 0);
	u64 index;

	/* Compare the token, so that a late message does not release a newer ownership. */
	if (raft_leads(&rep->raft) && owner->node == m->from && owner->token == m->index)
		raftblk_replica_propose(rep, &e, &index);
}
