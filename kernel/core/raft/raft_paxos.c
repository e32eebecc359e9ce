// SPDX-License-Identifier: GPL-2.0
/*
 * The election of Paxos, with the whole log as the value.  See Documentation/internals/paxos.md.
 *
 * Phase 1: a candidate says in its requests for votes that it can fetch entries (prepare).  A voter
 * with a newer log votes all the same, and names its last entry, the need (promise).  The candidate
 * adopts the newest log.  A promise counts only when the candidate's log reaches the need.
 *
 * Phase 2: the winner appends an entry of its term, and replicates the log up to it (accept).  It
 * has met Raft's condition for every vote by then, so it does that exactly like any other leader.
 * Adopted entries keep their terms.
 */
#include "raft_internal.h"

static struct raftblk_point log_end(const struct raft *r)
{
	return raftblk_log_point(r->log, r->log->last);
}

static bool is_same(struct raftblk_point a, struct raftblk_point b)
{
	return a.index == b.index && a.term == b.term;
}

/* ---- the voter ---- */

/* The first entry to send: after the candidate's last one if this log has that, too. */
static u64 suffix_start(const struct raft *r, const struct raftblk_msg *m)
{
	bool has = m->index <= r->log->last && raftblk_log_term(r->log, m->index) == m->log_term;

	return (has ? m->index : m->vote_req.commit) + 1;
}

/* Does this log have the entries from @index on, and can they all be under way at once? */
static bool suffix_fits(const struct raft *r, u64 index)
{
	u64 bytes = 0;

	if (index < r->log->first || index > r->log->last ||
	    r->log->last - index >= r->params.window_entries)
		return false;
	for (; index <= r->log->last; index++)
		bytes += raftblk_log_entry(r->log, index)->bytes;
	return bytes <= r->params.window_bytes;
}

/*
 * The log of candidate @m is older than this one.  Return the need if this member may promise, else
 * zeros.
 *
 * The log must have no entry of the election's term.  Such an entry comes from that term's leader,
 * which may have changed the members since.  The candidate could find a majority among those.
 */
struct raftblk_point raft_paxos_promise(const struct raft *r, const struct raftblk_msg *m)
{
	if (!m->vote_req.fetches || r->incomplete || r->proof.index || r->stuck.disk ||
	    log_end(r).term >= m->term || !suffix_fits(r, suffix_start(r, m)))
		return (struct raftblk_point){ };
	return log_end(r);
}

void raft_receive_suffix_req(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	struct raft_peer *p = raft_peer(r, m->from);
	u64 start = suffix_start(r, m);

	if (!p || m->term != r->term || r->voted_for != m->from || !suffix_fits(r, start))
		return;
	p->next = start;
	p->gives.term = m->term;
	p->gives.need = (struct raftblk_point){ m->vote_req.need, m->vote_req.need_term };
}

/* Does this member still have entries to send to a candidate?  Only those that it has promised. */
bool raft_paxos_gives(const struct raft *r, const struct raft_peer *p)
{
	return p->gives.term == r->term && !r->leader && !r->incomplete &&
	       is_same(p->gives.need, log_end(r)) &&
	       p->next >= r->log->first && p->next <= r->log->last;
}

bool raft_paxos_poll_suffix(struct raft *r, u64 now, struct raft_peer *p, struct raftblk_msg *m)
{
	u32 bytes;

	if (!raft_paxos_gives(r, p))
		return false;
	raft_name_previous(r, p, m);
	m->type = RAFTBLK_MSG_SUFFIX;
	m->append.end = r->log->last;
	m->append.end_term = log_end(r).term;
	m->nr = raft_gather(r, p, &bytes);
	p->next += m->nr;
	/* Do not stand against a candidate whose fetch goes on. */
	if (m->nr)
		raft_election_reset(r, now);
	return m->nr;
}

/* ---- the candidate ---- */

bool raft_paxos_is_met(const struct raft *r, struct raftblk_point need)
{
	return raftblk_reaches(log_end(r), need);
}

/* This member has become a candidate. */
void raft_paxos_begin(struct raft *r)
{
	r->paxos = (struct raft_paxos){ .failed = r->paxos.failed };
}

/* Say in a request for votes whether this member would fetch.  A witness should not lead at all. */
void raft_paxos_prepare(const struct raft *r, struct raftblk_msg *m)
{
	m->vote_req.fetches = r->params.paxos && !r->paxos.failed && !raft_is_witness(r);
	if (m->vote_req.fetches)
		m->vote_req.commit = r->commit;
}

/*
 * Is the log in the middle of being replaced?  Then it may be older than this candidate has said
 * to voters, or than it was when it voted for itself.  So it must neither lead nor ask.
 */
bool raft_paxos_is_cut(const struct raft *r)
{
	return r->role == RAFT_CANDIDATE && !raft_paxos_is_met(r, r->paxos.newest);
}

/* The fetch needs time, so do not give the election up soon. */
static void fetch_wait(struct raft *r, u64 now)
{
	r->election.first = max(r->election.first, now + r->params.withhold_ns);
	r->election.at = max(r->election.at, r->election.first);
}

/* The voter that has promised the newest log, if that is newer than this one. */
static struct raft_peer *newest_promise(struct raft *r)
{
	struct raft_peer *best = NULL;
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		if (r->peer[i].vote.granted &&
		    !raftblk_reaches(best ? best->vote.need : log_end(r), r->peer[i].vote.need))
			best = &r->peer[i];
	return best;
}

static bool has_promised_need(const struct raft *r, const struct raft_peer *p)
{
	return r->role == RAFT_CANDIDATE && p->vote.granted &&
	       is_same(p->vote.need, r->paxos.need) && !raft_paxos_is_met(r, r->paxos.need);
}

/*
 * A majority has voted or promised, but the votes that count are too few.  Fetch the newest log.
 * Ask all that have it, because a connection for entries may be broken.
 */
void raft_paxos_adopt(struct raft *r, u64 now)
{
	struct raft_peer *best = newest_promise(r), *p;

	if (best && raft_paxos_is_met(r, r->paxos.need))
		r->paxos.need = best->vote.need;
	for (p = r->peer; p < r->peer + r->config.nr; p++) {
		if (p->vote.asked || !has_promised_need(r, p))
			continue;
		p->vote.asked = true;
		p->owe.suffix_req = true;
		fetch_wait(r, now);
	}
}

bool raft_paxos_poll_request(struct raft *r, struct raft_peer *p, struct raftblk_msg *m)
{
	if (!has_promised_need(r, p))
		return false;
	p->owe.suffix_req = false;
	m->type = RAFTBLK_MSG_SUFFIX_REQ;
	m->index = r->log->last;
	m->log_term = log_end(r).term;
	m->vote_req.commit = r->commit;
	m->vote_req.need = r->paxos.need.index;
	m->vote_req.need_term = r->paxos.need.term;
	return true;
}

/*
 * The election is not won.  Return true if a promised log has not come.  Perhaps only
 * small packets get through, or other voters insist on that log.  So this member asks the Raft way
 * from now on, and the one with the newer log can win.
 */
bool raft_paxos_gives_up(struct raft *r)
{
	bool lacks = !raft_paxos_is_met(r, r->paxos.need) || newest_promise(r);

	r->paxos.failed |= lacks;
	return lacks;
}

static bool suffix_is_awaited(const struct raft *r, const struct raftblk_msg *m)
{
	int slot = raftblk_config_find(&r->config, m->from);

	return slot >= 0 && m->term == r->term && has_promised_need(r, &r->peer[slot]);
}

bool raft_suffix_is_false(const struct raft *r, const struct raftblk_msg *m)
{
	const struct raftblk_point end = { m->append.end, m->append.end_term };
	const struct raftblk_point last = {
		m->index + m->nr, m->nr ? m->ent[m->nr - 1].term : m->log_term
	};

	return suffix_is_awaited(r, m) &&
	       (!is_same(end, r->paxos.need) || last.index > end.index || last.term > end.term ||
		(last.index == end.index && last.term != end.term));
}

/*
 * Store the entries as a follower would, and return up to where the two logs are equal then.
 *
 * The sender is no leader.  So it may have other entries where this member knows of committed ones,
 * although no disk is broken.
 */
static u64 suffix_store(struct raft *r, const struct raftblk_msg *m)
{
	u64 index = m->index;
	u32 i;

	if (index > r->log->last || !raft_same_entry(r, index, m->log_term, m->append.mark))
		return 0;
	if (raft_paxos_is_met(r, r->paxos.newest))
		r->paxos.newest = log_end(r);
	for (i = 0; i < m->nr; i++, index++) {
		struct raftblk_entry *e = &m->ent[i];

		if (index < r->commit &&
		    !raft_same_entry(r, index + 1, e->term, raftblk_entry_mark(e)))
			break;
		if (!raft_follow_entry(r, index + 1, e))
			break;
	}
	return index;
}

/* Nothing is acknowledged.  The new entries may change the members, so count the votes again. */
void raft_receive_suffix(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	u64 equal;

	if (!suffix_is_awaited(r, m) || raft_suffix_is_false(r, m))
		return;
	equal = suffix_store(r, m);
	raft_commit_raise(r, min(m->append.commit, equal));
	if (!raft_may_campaign(r)) {
		raft_become_follower(r, now, r->term, 0);
		return;
	}
	if (equal > m->index)
		fetch_wait(r, now);
	if (raft_paxos_is_met(r, r->paxos.need))
		raft_ask_rest(r);
	raft_election_check(r, now);
}
