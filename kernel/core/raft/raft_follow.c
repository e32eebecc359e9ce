// SPDX-License-Identifier: GPL-2.0
/* The follower's side of replication. */
#include "raft_internal.h"

/*
 * Return the last entry that this member may acknowledge (rule 3).  The entry must be durable here,
 * or a crash could lose it.  It must also be known to match the leader's log, because it may have
 * come from another leader.
 */
u64 raft_ack_index(const struct raft *r)
{
	return min(r->follow.matched, r->log->durable);
}

/* Let raft_poll() tell leader @p what this member has.  @p is NULL if the leader is no peer. */
static void raft_follow_ack(struct raft_peer *p)
{
	if (!p)
		return;
	p->owe.append_resp = true;
	p->append_resp.reject = false;
}

/*
 * Process the sender and term of a leader's message.  Return false if the message must be ignored.
 *
 * A leader of an older term gets an answer all the same, which tells it the higher term.
 * Otherwise a member with a higher term could never follow a leader again.
 */
static bool raft_follow(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	struct raft_peer *p = raft_peer(r, m->from);

	if (m->term < r->term) {
		raft_follow_ack(p);
		return false;
	}
	/* Two leaders in one term mean that a member is broken.  Never follow the second. */
	if (m->term == r->term && (r->role == RAFT_LEADER ||
				   (r->leader && r->leader != m->from))) {
		/*
		 * If this member leads, and the sender joined after this member's configuration
		 * was made, this member is the broken one.  Its disk is an older copy, and it was
		 * elected with a configuration that the others no longer use.
		 */
		if (r->role == RAFT_LEADER && raftblk_config_is_newcomer(&r->config, m->from))
			r->contradicted = true;
		return false;
	}
	if (m->term > r->term || r->role != RAFT_FOLLOWER || r->leader != m->from)
		raft_become_follower(r, now, m->term, m->from);
	raft_leader_heard(r, now, m->from);
	return true;
}

/*
 * Raise the commit index, but not before the leader's term is on disk.  Otherwise this member could
 * apply the committed entries, crash before the term is on its disk, and then follow a deposed
 * leader of an older term.  That leader has other entries at these indices.  This member would tell
 * it that the indices are committed (see raft_commit_known()), or would take its entries for those
 * applied here, and acknowledge them (see raft_has_prev()).  Then that leader could complete writes
 * that no other member has.
 */
void raft_commit_raise(struct raft *r, u64 commit)
{
	bool known = raft_vote_is_durable(r);

	/* raft_reset() is about to drop the entries after the boundary. */
	if (r->incomplete && r->log->first <= r->boundary.index)
		commit = min(commit, r->boundary.index);
	if (known && commit > r->commit) {
		r->commit = commit;
		r->log->commit = commit;
	}
}

/* Never commit beyond what is known to equal the leader's log (rule 3). */
static void raft_follow_commit(struct raft *r, u64 commit)
{
	raft_commit_raise(r, min(max(commit, r->follow.told), r->follow.matched));
}

/*
 * Otherwise a read would wait for the next append or heartbeat.  The word of another leader does
 * not count, because this member's leader may be an older one, with other entries.
 */
void raft_commit_told(struct raft *r, const struct raftblk_msg *m)
{
	if (r->role != RAFT_FOLLOWER || m->from != r->leader || m->term != r->term)
		return;
	r->follow.told = max(r->follow.told, m->index);
	raft_follow_commit(r, 0);
}

/* Tell the leader @p that this log lacks its entry with this @index and @term. */
static void raft_refuse(struct raft *r, struct raft_peer *p, u64 index, u64 term)
{
	u64 hint = min(index, r->log->last);

	if (!p)
		return;
	/*
	 * Find the highest index that could match.  Terms never fall along a log, so an entry with
	 * a higher term than @term cannot match.
	 */
	while (hint > r->commit && hint >= r->log->first && raftblk_log_term(r->log, hint) > term)
		hint--;
	/* The terms are equal, but the entries are not.  Any later entry may differ as well. */
	if (hint == index && raftblk_log_term(r->log, hint) == term)
		hint = r->commit;
	p->owe.append_resp = true;
	p->append_resp.reject = true;
	p->append_resp.rejected = index;
	p->append_resp.hint_index = hint;
	p->append_resp.hint_term = raftblk_log_term(r->log, hint);
}

/*
 * Is the entry at @index the one that the leader has there?
 *
 * A committed entry is in the log of every leader of the term in which it was committed, or of a
 * later term (Leader Completeness).  This member follows no older leader, because it stores the
 * leader's term before it raises its commit index (see raft_commit_raise()).  So a committed entry
 * can differ only if a disk was replaced by an older copy of it, and nobody has noticed.  Then this
 * member must acknowledge nothing, because an acknowledgement claims that the logs are equal.
 */
bool raft_same_entry(struct raft *r, u64 index, u64 term, u32 mark)
{
	/* Below the start of the log, terms are unknown. */
	return index + 1 < r->log->first || raftblk_log_has(r->log, index, index, term, mark);
}

/*
 * Does this log have the entry that precedes those that the leader sends?  The message names it by
 * term and mark.  If the entry is committed, and only its mark differs, the message may be wrong.
 * So this member only refuses it.  Then the leader sends that entry itself, which decides.
 */
static bool raft_has_prev(struct raft *r, const struct raftblk_msg *m)
{
	if (m->index > r->log->last)
		return false;
	if (raft_same_entry(r, m->index, m->log_term, m->append.mark))
		return true;
	r->contradicted |= m->index <= r->commit &&
			   raftblk_log_term(r->log, m->index) != m->log_term;
	return false;
}

static bool raft_may_work(struct raft *r, const struct raftblk_entry *e)
{
	u32 shift = raftblk_entry_is_zeroes(e) ? r->follow.zero_shift[raftblk_zero_kind(e->op)] : 0;

	if (!raftblk_entry_is_data(e))
		return true;
	if (!r->follow.work_left)
		return false;
	r->follow.work_left -= min(r->follow.work_left, (u64)e->nsect * 512 >> shift);
	return true;
}

void raft_cut(struct raft *r, u64 index)
{
	raftblk_log_cut(r->log, index);
	raft_config_cut(r, index);
	r->follow.matched = min(r->follow.matched, index - 1);
}

/*
 * Store one entry at @index.  Return false if that is not possible now, for example because there
 * is no room.  Then the rest of the message is useless as well.
 */
bool raft_follow_entry(struct raft *r, u64 index, struct raftblk_entry *e)
{
	if (index <= r->log->last) {
		/*
		 * Rule 4: if this entry is already here, keep all later ones.  The message may be a
		 * late duplicate, and the later entries may have been acknowledged since.
		 */
		if (raft_same_entry(r, index, e->term, raftblk_entry_mark(e)))
			return true;
		if (index <= r->commit) {
			r->contradicted = true;
			return false;
		}
		raft_cut(r, index);
	}
	if (!raft_may_work(r, e) || !raftblk_log_has_room(r->log, e->bytes))
		return false;
	if (e->op == RAFTBLK_OP_CONFIG) {
		const void *config = raftblk_log_config(r->log, e);

		if (!config || raft_config_appended(r, index, config))
			return false;
	}
	raftblk_log_append(r->log, e);
	e->payload = NULL;
	return true;
}

bool raft_lacks_room(const struct raft *r)
{
	return r->follow.refused_index == r->log->last + 1 &&
	       !raftblk_log_has_room(r->log, r->follow.refused_bytes);
}

/*
 * Was the next entry refused, and would it be refused again?  Then the next acknowledgement has to
 * wait until the entry can be accepted.  Otherwise the leader would take the acknowledgement as a
 * request for more, and send the same entries again and again, as fast as the network allows.
 */
bool raft_is_full(const struct raft *r)
{
	return raft_lacks_room(r) ||
	       (r->follow.refused_index == r->log->last + 1 && !r->follow.work_left);
}

void raft_receive_append(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	u64 acked = raft_ack_index(r);
	struct raft_peer *p;
	u64 index;
	u32 i;

	if (!raft_follow(r, now, m))
		return;
	if (!raft_has_prev(r, m)) {
		if (!r->contradicted)
			raft_refuse(r, raft_peer(r, m->from), m->index, m->log_term);
		return;
	}
	for (i = 0; i < m->nr; i++)
		if (!raft_follow_entry(r, m->index + 1 + i, &m->ent[i]))
			break;
	if (i < m->nr) {
		r->follow.refused_index = r->log->last + 1;
		r->follow.refused_bytes = m->ent[i].bytes;
	}
	index = m->index + i;
	r->follow.matched = max(r->follow.matched, index);
	raft_follow_commit(r, m->append.commit);

	/*
	 * Acknowledge the entries now if they are durable.  Otherwise raft_log_durable() will do
	 * it.  If the log is full, refuse what was dropped, or the leader would wait an election
	 * time for it.  The leader then probes, and that acknowledgement waits for room.
	 */
	p = raft_peer(r, m->from);
	if (i < m->nr && raft_is_full(r))
		raft_refuse(r, p, m->index + m->nr, m->ent[m->nr - 1].term);
	else if (p && index == r->log->last && raft_ack_index(r) == acked && raft_is_full(r))
		p->owe.room = true;
	else if (raft_ack_index(r) >= index)
		raft_follow_ack(p);
}

/* ---- catching up ---- */

bool raft_boundary_known(struct raft *r, u64 index, u64 term)
{
	if (index > r->commit && raftblk_log_term(r->log, index) != term)
		return false;
	if (index > r->log->last)
		return false;
	r->follow.matched = max(r->follow.matched, index);
	raft_follow_commit(r, index);
	raft_follow_ack(raft_peer(r, r->leader));
	return true;
}

bool raft_term_seen(struct raft *r, u64 now, u64 term)
{
	if (term > r->term)
		raft_become_follower(r, now, term, 0);
	return raft_vote_is_durable(r);
}

void raft_incomplete(struct raft *r, u64 now, struct raftblk_point boundary)
{
	r->incomplete = true;
	r->boundary = boundary;
	r->seen_commit = max(r->seen_commit, boundary.index);
	raft_election_reset(r, now);
}

void raft_reset(struct raft *r, const struct raftblk_config *config, bool matched)
{
	raftblk_log_reset(r->log, r->boundary.index, r->boundary.term);
	r->commit = r->boundary.index;
	r->log->commit = r->boundary.index;
	r->follow.matched = matched ? r->boundary.index : 0;
	r->past.nr = 0;
	raft_peers_rebuild(r, config);
	raft_follow_ack(raft_peer(r, r->leader));
}

void raft_complete(struct raft *r, u64 now)
{
	struct raft_peer *p = r->leader ? raft_peer(r, r->leader) : NULL;

	r->incomplete = false;
	r->seen_commit = 0;
	raft_proof_check(r);
	raft_election_reset(r, now);
	if (p)
		p->owe.append_resp = true;
}

void raft_receive_heartbeat(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	struct raft_peer *p;

	if (!raft_follow(r, now, m))
		return;
	/* Make the gap a little shorter with each heartbeat: by half in 35 seconds. */
	r->election.gap -= r->election.gap / 512;
	r->follow.behind = m->heartbeat.behind;
	raft_quiet_heartbeat(r, now, m->heartbeat.quiet);
	raft_follow_commit(r, m->heartbeat.commit);
	p = raft_peer(r, m->from);
	if (p) {
		p->owe.heartbeat_resp = true;
		p->heartbeat.round = m->heartbeat.round;
		p->heartbeat.sent_at = m->heartbeat.sent_at;
	}
}
