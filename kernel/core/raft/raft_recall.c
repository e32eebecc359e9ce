// SPDX-License-Identifier: GPL-2.0
/*
 * Promises are what a member has told others and must keep: its term, its votes, and the entries
 * that it has acknowledged.
 *
 * A member that starts asks the others what it had promised to them, because its disk may be an
 * older copy.  If they remember more than the disk does, the member has lost acknowledged entries
 * (rule 10).  On each new connection it asks again, because the machine may have been restored from
 * a snapshot together with its memory.  See "An older copy of its disk" and "A running member that
 * is set back" in Documentation/internals/identity.md.
 */
#include "raft_internal.h"

/* ---- what others promise ---- */

static void raft_promise_index(struct raftblk_promise *pr, u64 term, u64 index, u64 log_term)
{
	if (!index || term < pr->ack_term || (term == pr->ack_term && index <= pr->index))
		return;
	pr->ack_term = term;
	pr->index = index;
	pr->log_term = log_term;
}

/* Is this an acknowledgement that this leader counts? */
static bool raft_is_acked(const struct raft *r, const struct raftblk_msg *m)
{
	return raftblk_msg_kind(m->type)->says == RAFTBLK_SAYS_ACKED &&
	       !m->ack.reject && !m->ack.incomplete &&
	       r->role == RAFT_LEADER && m->term == r->term &&
	       m->index + 1 >= r->log->first && m->index <= r->log->last;
}

/*
 * Note what a message of peer @p promises, but never lower a known promise.  A message that
 * promises less is late, or from an older copy of the peer's disk, even if its life is a later one.
 */
void raft_promise_note(const struct raft *r, struct raft_peer *p, const struct raftblk_msg *m)
{
	struct raftblk_promise *pr = &p->recall.promise;

	if (!m->life || !raftblk_msg_kind(m->type)->promises_term || m->term < pr->term)
		return;
	/* Keep a copy for raft_recall_answer(): a new life asks only about earlier ones. */
	if (m->life != pr->life)
		p->recall.past = *pr;
	pr->id = p->id;
	pr->life = m->life;
	pr->term = m->term;
	if (m->type == RAFTBLK_MSG_HEARTBEAT && m->log_term <= m->term)
		raft_promise_index(pr, m->term, m->index, m->log_term);
	else if (raft_is_acked(r, m))
		raft_promise_index(pr, m->term, m->index, raftblk_log_term(r->log, m->index));
}

/*
 * A later life of peer @p has appeared, but the earlier one still runs on another machine.  If the
 * earlier one leads, it may have committed all entries that it has sent to this member.  A leader
 * counts an entry as soon as its own disk has it, but reports this only with the next heartbeat.
 * So note that the peer has acknowledged all these entries.
 */
void raft_promise_made(const struct raft *r, struct raft_peer *p)
{
	u64 last = r->log->last;

	if (r->leader == p->id && raftblk_log_term(r->log, last) == r->term)
		raft_promise_index(&p->recall.promise, r->term, last, r->term);
}

void raft_promises_save(const struct raft *r, struct raftblk_promise *promise)
{
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++)
		promise[i] = i < r->config.nr ? r->peer[i].recall.promise :
						(struct raftblk_promise){};
}

void raft_promises_load(struct raft *r, const struct raftblk_promise *promise)
{
	u32 i;

	for (i = 0; i < RAFTBLK_MAX_MEMBERS; i++) {
		struct raft_peer *p = promise[i].id ? raft_peer(r, promise[i].id) : NULL;

		if (p)
			p->recall.promise = promise[i];
	}
}

/* ---- asking and waiting ---- */

void raft_recall_ask(struct raft *r, struct raft_peer *p)
{
	p->owe.recall_req = r->params.recall_ns != 0;
	p->recall.told = !p->owe.recall_req;
	p->recall.base = r->commit;
}

void raft_recall_check_again(struct raft *r, u64 now, struct raft_peer *p)
{
	if (!r->params.recall_ns)
		return;
	p->recall.unchecked = true;
	p->recall.connected_at = now;
	if (p->recall.told)	/* else the answer to the first question is still to come */
		p->recall.base = r->commit;
	p->owe.recall_req = true;
}

static void raft_recall_check(struct raft *r)
{
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		if (!raft_is_self(r, i) && !r->peer[i].recall.told)
			return;
	r->recall.sure = true;
}

void raft_recall_init(struct raft *r, u64 now, u64 life)
{
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		r->peer[i].recall.base = r->commit;
	r->recall.sure = false;
	r->recall.life = life ? life : 1;
	r->recall.began_at = now;
	r->recall.term = r->term;
	r->recall.until = 0;
	raft_recall_check(r);
}

/* Keep asking those that have not answered.  A promise may be remembered by one of them only. */
void raft_recall_tick(struct raft *r, u64 now)
{
	u32 i;

	/* Wait from the first tick on, because others cannot connect while the log is read. */
	if (!r->recall.until)
		r->recall.until = now + r->params.recall_ns;
	if (now >= r->recall.until)
		r->recall.sure = true;
	for (i = 0; i < raft_nr_peers(r); i++) {
		struct raft_peer *p = &r->peer[i];

		if (p->id != r->id && (!p->recall.told || p->recall.unchecked) &&
		    now >= p->recall.ask_at)
			p->owe.recall_req = true;
	}
}

u64 raft_recall_deadline(const struct raft *r)
{
	u64 at = r->recall.sure ? RAFT_NEVER : r->recall.until;
	u32 i;

	for (i = 0; i < raft_nr_peers(r); i++) {
		const struct raft_peer *p = &r->peer[i];

		if (p->id != r->id && (!p->recall.told || p->recall.unchecked) &&
		    !p->owe.recall_req)
			at = min(at, p->recall.ask_at);
	}
	return at;
}

/*
 * If peer @p leads this term, tell it the last entry that it has sent to this member, even if no
 * heartbeat has reported that entry as stored on the leader's disk yet.  If the leader no longer
 * has the entry, its memory was set back, because a leader never cuts entries of its own term.
 */
static void raft_recall_made(const struct raft *r, const struct raft_peer *p,
			     struct raftblk_msg *m)
{
	if (r->leader != p->id || raftblk_log_term(r->log, r->log->last) != r->term ||
	    (m->recall_resp.ack_term == r->term && m->index >= r->log->last))
		return;
	m->recall_resp.flags = RAFTBLK_RECALL_MADE;
	m->recall_resp.term = r->term;
	m->recall_resp.ack_term = r->term;
	m->index = r->log->last;
	m->log_term = r->term;
}

static void raft_recall_answer(const struct raft *r, const struct raft_peer *p,
			       struct raftblk_msg *m)
{
	const struct raftblk_promise *pr = &p->recall.promise;
	u64 base = p->recall.asked_base;

	/* If the peer only asked about earlier lives, leave out promises of its present life. */
	if (!p->recall.asked_now && pr->life == p->recall.asked_life)
		pr = &p->recall.past;
	m->type = RAFTBLK_MSG_RECALL_RESP;
	m->recall_resp.asked_life = p->recall.asked_life;
	if (pr->life) {
		m->recall_resp.term = pr->term;
		m->recall_resp.ack_term = pr->ack_term;
		m->index = pr->index;
		m->log_term = pr->log_term;
		if (pr->term == r->recall.led_term)
			m->recall_resp.flags = RAFTBLK_RECALL_EXACT;
	}
	if (p->recall.asked_now) {
		raft_recall_made(r, p, m);
		m->recall_resp.flags |= RAFTBLK_RECALL_NOW;
		m->recall_resp.connected_at = p->recall.asked_conn;
		if (p->recall.asked_conn < p->recall.newest_conn)
			m->recall_resp.flags |= RAFTBLK_RECALL_PASSED;
	}
	if (raftblk_log_term(r->log, m->index) != m->log_term)
		return;
	if (p->recall.asked_base + 1 < r->log->first) {
		base = m->index;	/* raftblk_log_mark() includes this one in any case */
		m->recall_resp.flags |= RAFTBLK_RECALL_LAST;
	}
	m->recall_resp.mark = raftblk_log_mark(r->log, base, m->index);
}

bool raft_recall_poll(struct raft *r, u64 now, struct raft_peer *p, struct raftblk_msg *m)
{
	if (p->owe.recall_req) {
		p->owe.recall_req = false;
		p->recall.ask_at = now + r->params.heartbeat_ns;
		if (r->recall.sure && !p->recall.unchecked)
			p->recall.ask_at = now + r->params.election_ns;
		m->type = RAFTBLK_MSG_RECALL_REQ;
		m->recall_req.now = p->recall.told;
		m->recall_req.connected_at = p->recall.connected_at;
		m->index = p->recall.base;
		return true;
	}
	if (!p->owe.recall_resp)
		return false;
	p->owe.recall_resp = false;
	raft_recall_answer(r, p, m);
	return true;
}

/* ---- what others remember ---- */

/*
 * Does the log have the entry that @m names, and the same entries before it as the sender of @m?
 * If a leader was set back, its log may have other entries with the same index and term.
 */
static bool raft_knows(const struct raft *r, const struct raftblk_msg *m)
{
	int slot = raftblk_config_find(&r->config, m->from);
	const struct raft_peer *p = &r->peer[slot < 0 ? (int)r->config.nr : slot];
	u64 base = m->recall_resp.flags & RAFTBLK_RECALL_LAST ? m->index : p->recall.base;

	return raftblk_log_has(r->log, base, m->index, m->log_term, m->recall_resp.mark);
}

/*
 * Does this member have the entry that @m names on its disk?  Entries from before the start of the
 * log count, because they were committed, and they are applied or will be (rule 16).  Entries that
 * are only in memory do not count, because a crash could still lose them.
 */
static bool raft_holds(const struct raft *r, const struct raftblk_msg *m)
{
	return m->index <= r->log->durable && (m->index < r->log->first || raft_knows(r, m));
}

/*
 * Return the index that a log must reach in @term to prove that it has all committed entries that
 * this member has acknowledged.  Return 0 if this member's own log proves it: then only terms and
 * votes are lost.
 *
 * The leader of @term (RAFTBLK_RECALL_EXACT) knows the index, because it has counted every
 * acknowledgement in @term.  If it has counted none, any entry of @term is enough (index 1),
 * because that leader had everything that was committed before.  If @m is from another member,
 * return RAFTBLK_INDEX_MAX, because that one may have missed the last acknowledgements.  Then only
 * an entry of a later term is proof.
 */
static u64 raft_lost_up_to(const struct raft *r, const struct raftblk_msg *m, u64 term)
{
	u64 index = m->recall_resp.ack_term == term ? m->index : 0;

	if (!(m->recall_resp.flags & RAFTBLK_RECALL_EXACT))
		return RAFTBLK_INDEX_MAX;
	if (index && m->log_term == term && raft_holds(r, m))
		return 0;
	return max(index, 1ULL);
}

/*
 * Does @m name an entry that this member has acknowledged in its present term, but that is missing
 * on its disk?  Return false if r->proof covers this loss already.
 */
static bool raft_lacks(const struct raft *r, const struct raftblk_msg *m)
{
	return m->recall_resp.ack_term == r->recall.term && r->term == r->recall.term &&
	       (m->recall_resp.ack_term > r->proof.term || m->index > r->proof.index) &&
	       !raft_holds(r, m);
}

static void raft_lost(struct raft *r, const struct raftblk_msg *m, u64 term)
{
	u64 index = raft_lost_up_to(r, m, term);

	r->proof = (struct raftblk_point){ .index = index, .term = index ? term : 0 };
}

static void raft_recall_judge(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	u64 term = max(m->recall_resp.term, m->recall_resp.ack_term);
	bool refines = r->proof.index == RAFTBLK_INDEX_MAX && term == r->proof.term &&
		       (m->recall_resp.flags & RAFTBLK_RECALL_EXACT);

	if (term > r->recall.term ||
	    (!r->recall.older && term == r->recall.term && raft_lacks(r, m))) {
		if (!r->recall.older) {
			r->recall.older_id = m->from;
			r->recall.older_term = term;
			r->recall.older_index = m->index;
		}
		r->recall.older = true;
		r->recall.olders++;
		/*
		 * If this member led, its memory was set back.  Since then, it may have made
		 * entries at indices that it had used for other entries in the same term.  So drop
		 * all that are not committed.
		 */
		if (r->recall.own_term == r->term && r->log->last > r->commit)
			raft_cut(r, r->commit + 1);
		r->recall.term = term;
		raft_lost(r, m, term);
		/*
		 * This member may have become a candidate in the meantime.  It must not win,
		 * because it lacks entries.
		 */
		raft_become_follower(r, now, max(term, r->term), 0);
	} else if (refines) {
		raft_lost(r, m, term);
		raft_proof_check(r);
		raft_election_reset(r, now);
	}
	/* This member may have voted in that term.  With voted_for set, it cannot vote again. */
	if (term == r->term && !r->voted_for) {
		r->voted_for = r->id;
		raft_vote_changed(r, now);
	}
}

/*
 * Does answer @m show that this member has forgotten a promise while it was running?  It does if @m
 * names a later term, or an entry that is gone or different.  Normally, a member's term never
 * falls, and within a term it removes no entry that it has acknowledged or made.
 */
static bool raft_forgot(const struct raft *r, const struct raftblk_msg *m)
{
	if (max(m->recall_resp.term, m->recall_resp.ack_term) > r->term)
		return true;
	if ((m->recall_resp.flags & RAFTBLK_RECALL_MADE) && r->recall.led_term != r->term)
		return false;
	return m->recall_resp.ack_term == r->term && !r->proof.index && m->index >= r->log->first &&
	       !raft_knows(r, m);
}

void raft_begin_anew(struct raft *r, u64 now, u64 life)
{
	u32 i;

	r->recall.older = false;
	r->recall.led_term = 0;
	r->election.heard_leader_at = now;
	for (i = 0; i < r->config.nr; i++)
		if (!raft_is_self(r, i))
			raft_recall_ask(r, &r->peer[i]);
	raft_become_follower(r, now, r->term, 0);
	raft_recall_init(r, now, life);
}

void raft_resumed(struct raft *r, u64 now, u64 seed)
{
	if (r->params.recall_ns)
		raft_begin_anew(r, now, raftblk_life_after(r->recall.life, seed));
}

/* Has this member made the entry that @m names, and is still writing it?  Then ask again later. */
static bool raft_still_writes(const struct raft *r, const struct raftblk_msg *m)
{
	return r->recall.own_term == r->term && m->index > r->log->durable && raft_knows(r, m);
}

void raft_receive_recall(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	struct raft_peer *p = raft_peer(r, m->from);

	if (!p || m->from == r->id)
		return;
	if (m->type == RAFTBLK_MSG_RECALL_REQ) {
		p->owe.recall_resp = m->life != 0;
		if (m->life != p->recall.asked_life)
			p->recall.newest_conn = 0;
		p->recall.asked_life = m->life;
		p->recall.asked_now = m->recall_req.now;
		p->recall.asked_conn = m->recall_req.connected_at;
		p->recall.asked_base = m->index;
		p->recall.newest_conn = max(p->recall.newest_conn, m->recall_req.connected_at);
		/* The peer has ignored all messages on this connection.  It accepts the next. */
		p->probe_sent = false;
		return;
	}
	if (m->recall_resp.asked_life != r->recall.life)
		return;
	if (m->recall_resp.flags & RAFTBLK_RECALL_NOW) {
		if (!p->recall.unchecked || m->recall_resp.connected_at != p->recall.connected_at)
			return;	/* the answer to a question on an earlier connection */
		p->recall.unchecked = false;
		/*
		 * The time is good enough as random bits.  Two machines may continue from the same
		 * snapshot, but their clocks differ.
		 */
		if (raft_forgot(r, m)) {
			raft_resumed(r, now, now);
			raft_recall_judge(r, now, m);
		} else if (m->recall_resp.flags & RAFTBLK_RECALL_PASSED) {
			raft_begin_anew(r, now, raftblk_life_after(r->recall.life, now));
		}
		return;
	}
	if (p->recall.told || raft_still_writes(r, m))
		return;
	p->recall.told = true;
	p->owe.recall_req = p->recall.unchecked;
	/*
	 * Withhold votes as after a heartbeat.  An earlier life of this member may still run on
	 * another machine, and the peer may have accepted its answers until now.  The last answer
	 * may have extended the peer's lease.  With a vote of this member, another leader could be
	 * elected before that lease ends.
	 */
	r->election.heard_leader_at = now;
	raft_election_reset(r, now);
	raft_recall_judge(r, now, m);
	raft_recall_check(r);
}
