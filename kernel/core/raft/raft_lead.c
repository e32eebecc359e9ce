// SPDX-License-Identifier: GPL-2.0
/* The leader's side: proposing, replicating, committing, handing over. */
#include "raft_internal.h"

bool raft_leads(const struct raft *r)
{
	return r->role == RAFT_LEADER && r->lead.term_start && r->commit >= r->lead.term_start;
}

/* Append an entry of this term, even if raft_has_reserve() would refuse it. */
int raft_append_own(struct raft *r, u64 now, const struct raftblk_entry *e, u64 *index)
{
	struct raftblk_entry own = *e;
	int err;

	own.term = r->term;
	own.at_ms = div64_u64(now, RAFTBLK_NSEC_PER_MSEC);
	err = raftblk_log_append(r->log, &own);
	if (!err)
		*index = r->log->last;
	return err;
}

/*
 * Append the first entry of a term (rule 2).  When it is committed, so are the entries of older
 * terms.  These cannot be committed alone, because they could still be replaced (figure 8 of the
 * Raft paper).  If the log is full, raft_lead_tick() tries again.
 */
void raft_lead_noop(struct raft *r, u64 now)
{
	static const struct raftblk_entry noop = { .op = RAFTBLK_OP_NOOP };
	u64 index;

	if (!raft_append_own(r, now, &noop, &index))
		r->lead.term_start = index;
}

static u64 raft_entry_sectors(const struct raft *r, u32 bytes)
{
	return raftblk_entry_sectors(bytes, r->params.align_sectors);
}

static u64 raft_sectors_at(const struct raft *r, u64 index)
{
	return raft_entry_sectors(r, raftblk_log_entry(r->log, index)->bytes);
}

/*
 * Return the maximum space that the entries in (commit, last] take in any member's ring.  The last
 * result is kept, so only new entries must be added to it, and committed ones subtracted.
 */
static u64 raft_open_sectors(struct raft *r)
{
	struct raftblk_log *log = r->log;
	struct raft_lead *l = &r->lead;

	if (l->open_from + 1 < log->first) {
		l->open_from = r->commit;
		l->open_to = r->commit;
		l->open_sectors = 0;
	}
	while (l->open_to < log->last)
		l->open_sectors += raft_sectors_at(r, ++l->open_to);
	while (l->open_from < r->commit)
		l->open_sectors -= raft_sectors_at(r, ++l->open_from);
	return l->open_sectors;
}

/*
 * May another data entry of @bytes be proposed?
 *
 * Uncommitted entries must stay in the log, and each new leader needs room for its no-op in every
 * member's log.  So uncommitted entries may take at most a quarter of this log, and at most
 * config.open_sectors, which fits into the log of every member.  A single entry is always allowed.
 */
static bool raft_has_reserve(struct raft *r, u32 bytes)
{
	struct raftblk_log *log = r->log;
	u64 most = log->ring_sectors / 4;

	if (r->commit == log->last)
		return true;
	if (r->config.open_sectors)
		most = min_t(u64, most, r->config.open_sectors);
	return raft_open_sectors(r) + raft_entry_sectors(r, bytes) <= most &&
	       log->last - r->commit < log->max_entries / 4;
}

int raft_propose(struct raft *r, u64 now, const struct raftblk_entry *e, u64 *index)
{
	if (r->role != RAFT_LEADER || !r->lead.term_start)
		return -EREMOTE;
	if (r->lead.transfer_to || r->lead.paused)
		return -EAGAIN;
	if (raftblk_entry_is_data(e) && !raft_has_reserve(r, e->bytes))
		return -ENOSPC;
	return raft_append_own(r, now, e, index);
}

/*
 * The successor has the whole log, and may stand.  One more entry would make it lose, and leave the
 * group without a leader.  So the transfer lasts until its request for votes can have come.  This
 * leader's own election has shown how long the link and a vote take.
 */
static void raft_tell_to_stand(struct raft *r, u64 now, struct raft_peer *p)
{
	u64 wait = 2 * min(r->stuck.elected_in, 2 * r->params.election_ns);

	p->owe.timeout_now = true;
	r->lead.transfer_at = max(r->lead.transfer_at, now + wait + r->params.election_ns);
}

int raft_transfer(struct raft *r, u64 now, u32 to)
{
	int slot = raftblk_config_find(&r->config, to);

	if (to == r->id)
		return -EALREADY;
	if (r->role != RAFT_LEADER)
		return -EREMOTE;
	if (r->lead.transfer_to)
		return -EBUSY;
	if (slot < 0 || !(r->config.member[slot].flags & RAFTBLK_MEMBER_NEW))
		return -ENOENT;
	if (!raftblk_member_has_data(&r->config.member[slot]))
		return -EOPNOTSUPP;
	if (r->lead.paused || r->peer[slot].incomplete || r->peer[slot].disk_stuck ||
	    raftblk_config_alone_id(&r->config) ||
	    now >= r->peer[slot].heard_at + r->params.election_ns)
		return -EAGAIN;
	raft_lead_wanted(r, now);
	r->lead.transfer_to = to;
	r->lead.transfer_at = now + 2 * r->params.election_ns;
	if (r->peer[slot].counted == r->log->last)
		raft_tell_to_stand(r, now, &r->peer[slot]);
	return 0;
}

bool raft_transfer_due(const struct raft *r, u64 now)
{
	return !r->lead.transfer_to && now >= r->lead.transfer_at;
}

/*
 * A witness leads only until a member with data has all entries of the witness's log.  Then the
 * witness hands leadership to that member.
 *
 * That member can win the election, because those that voted for the witness have no entries that
 * it lacks.  Their logs were not newer, and since then only the witness has sent them entries.
 *
 * The witness does not wait until its no-op is committed, because that may never happen.  If a
 * majority needs members that are behind, only a leader with data can bring them up to date.
 * It does wait for the owner's answer, because the next leader would have to wait longer for that.
 */
static void raft_lead_hand_over(struct raft *r, u64 now)
{
	u32 to;

	if (r->role != RAFT_LEADER || !raft_is_witness(r) || r->lead.transfer_to ||
	    r->device.unsure)
		return;
	to = raft_successor(r, now);
	if (to && raft_peer(r, to)->counted == r->log->last)
		raft_transfer(r, now, to);
}

bool raft_waits_for_data(const struct raft *r, u64 now)
{
	int leader = raftblk_config_find(&r->config, r->leader);
	u32 i;

	if (leader < 0 || raftblk_member_has_data(&r->config.member[leader]))
		return false;
	if (r->role != RAFT_LEADER)
		return r->follow.behind || r->incomplete;
	for (i = 0; i < r->config.nr; i++) {
		const struct raft_peer *p = &r->peer[i];

		if ((r->config.member[i].flags & RAFTBLK_MEMBER_NEW) &&
		    raftblk_member_has_data(&r->config.member[i]) &&
		    now < p->heard_at + r->params.election_ns &&
		    p->progress != RAFT_BEHIND && !p->incomplete)
			return false;
	}
	return true;
}

void raft_lead_commit(struct raft *r)
{
	u64 value[RAFTBLK_MAX_MEMBERS];
	u64 agreed;
	u32 i;

	if (r->role != RAFT_LEADER)
		return;
	/* The leader's own disk counts like any other, so a single voter also waits for it. */
	for (i = 0; i < r->config.nr; i++)
		value[i] = raft_is_self(r, i) ? r->log->durable : r->peer[i].counted;
	agreed = max(raftblk_config_agreed(&r->config, value), raft_alone_commit(r));
	if (agreed <= r->commit)
		return;
	/* Rule 2: acknowledgements of older entries alone do not commit them. */
	if (raftblk_log_term(r->log, agreed) != r->term)
		return;
	r->commit = agreed;
	r->log->commit = agreed;
}

/*
 * A member that is catching up reports the highest index that it knows to be committed: its
 * boundary, or what the members that sent it data had applied.  This leader's log has those entries
 * (Leader Completeness), so it can use the index as its own commit index.
 *
 * Without these reports, both could wait forever.  This leader may be unable to commit the boundary
 * again, because the member's acknowledgements do not count.  Then nobody would apply the boundary,
 * and the member gets no data before somebody has.
 *
 * Ignore reports about entries of this leader's own term, because only the leader commits these.
 */
static void raft_commit_known(struct raft *r, u64 commit)
{
	if (commit <= r->commit || commit > r->log->last ||
	    raftblk_log_term(r->log, commit) == r->term)
		return;
	r->commit = commit;
	r->log->commit = commit;
}

bool raft_has_quorum(const struct raft *r, u64 now)
{
	u32 mask = 0;
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		if (raft_is_self(r, i) || now < r->peer[i].heard_at + r->params.election_ns)
			mask |= 1U << i;
	return raftblk_config_quorum(&r->config, mask);
}

/* A leader knows who answers it.  Others assume that a leader they hear from has a majority. */
bool raft_has_majority(const struct raft *r, u64 now)
{
	if (r->quiet.on)
		return true;
	return r->role == RAFT_LEADER ? raft_has_quorum(r, now) :
	       r->leader && now < r->election.heard_leader_at + 2 * r->params.election_ns;
}

void raft_lead_probe(struct raft_peer *p, u64 next)
{
	p->progress = RAFT_PROBE;
	p->probe_sent = false;
	p->slow = false;
	p->next = next;
	p->inflight_bytes = 0;
}

static void raft_lead_tick_peer(struct raft *r, u64 now, struct raft_peer *p)
{
	if (now >= p->heartbeat_at) {
		p->owe.heartbeat = true;
		p->heartbeat_at = now + r->params.heartbeat_ns;
	}
	/*
	 * If nothing was acknowledged for a long time, the appends were lost, or the link is slow.
	 * Find out again where the logs match.
	 */
	if (p->progress == RAFT_STREAM && p->next > p->match + 1 &&
	    now >= p->progress_at + r->params.election_ns) {
		raft_lead_probe(p, p->match + 1);
		p->slow = true;
	}
}

void raft_lead_tick(struct raft *r, u64 now)
{
	u32 i;

	r->lead.tick_at = now + r->params.heartbeat_ns / 2;
	/* Check-quorum: a leader that hears from no majority steps down. */
	if (!raft_has_quorum(r, now)) {
		raft_become_follower(r, now, r->term, 0);
		return;
	}
	if (raft_lead_gives_up(r, now))
		return;
	/* The transfer has failed.  Writes get an election time before the next one begins. */
	if (now + r->params.election_ns >= r->lead.transfer_at)
		r->lead.transfer_to = 0;
	if (!r->lead.term_start)
		raft_lead_noop(r, now);
	for (i = 0; i < r->config.nr; i++) {
		r->peer[i].lag_since = now - raft_lag_ns(r, now, i);
		r->peer[i].owe.timeout_now &= r->lead.transfer_to != 0;
		if (!raft_is_self(r, i))
			raft_lead_tick_peer(r, now, &r->peer[i]);
	}
	if (r->witness.on)
		raft_witness_step(r, now);
	raft_config_step(r, now);
	raft_lead_hand_over(r, now);
}

void raft_peer_connected(struct raft *r, u64 now, u32 id)
{
	struct raft_peer *p = raft_peer(r, id);

	if (!p)
		return;
	raft_recall_check_again(r, now, p);
	p->leaves_until = 0;
	/* A witness that has lost entries would otherwise rest without them. */
	if (raft_may_rest(r, p - r->peer))
		r->witness.due = r->log->last;
	if (r->role != RAFT_LEADER || p->progress != RAFT_STREAM)
		return;
	raft_lead_probe(p, p->match + 1);
	p->progress_at = now;
}

/* The peer's log is now durable, and equal to this one, up to @index. */
static void raft_lead_matched(struct raft *r, u64 now, struct raft_peer *p, u64 index)
{
	struct raftblk_entry *e;
	u64 i;

	for (i = max(p->match + 1, r->log->first); i <= index && i < p->next; i++) {
		e = raftblk_log_entry(r->log, i);
		if (e)
			p->inflight_bytes -= min(p->inflight_bytes, e->bytes);
	}
	p->match = index;
	p->next = max(p->next, index + 1);
	if (p->next == index + 1)
		p->inflight_bytes = 0;
	p->progress_at = now;
	r->stuck.moved_at = now;
	if (p->progress == RAFT_BEHIND &&
	    (p->next >= r->log->first || raft_rests(r, p - r->peer))) {
		p->progress = RAFT_PROBE;
		p->probe_sent = false;
	}
}

/* An answer says that the peer's log is durable and equal to this one up to @index. */
static void raft_lead_acked(struct raft *r, u64 now, struct raft_peer *p, u64 index,
			    const struct raftblk_msg_ack *ack)
{
	bool counts = !ack->incomplete;

	p->incomplete = !counts;
	p->disk_stuck = ack->stuck;
	/* A late answer from before a catch-up says nothing about the blocks lost in it. */
	p->lost_blocks = ack->lost_blocks || (p->lost_blocks && index < p->counted);
	p->hides_losses = !ack->lost_blocks && !ack->all_blocks;
	if (index > r->log->last)
		return;
	if (index > p->match)
		raft_lead_matched(r, now, p, index);
	if (r->witness.on)
		raft_copy_stored(r, now, p - r->peer, p->match);
	if (!counts || index <= p->counted) {
		/* The answer may have renewed the lease, or released entries. */
		if (raftblk_config_alone_id(&r->config))
			raft_lead_commit(r);
		return;
	}
	p->counted = index;
	raft_lead_commit(r);
	if (r->lead.transfer_to == p->id && p->counted == r->log->last)
		raft_tell_to_stand(r, now, p);
}

/*
 * The logs differ at m->ack.rejected.  Go on with the entry that the follower's hint names, or
 * with an earlier one (thesis, 3.5; the hint is as in etcd).
 */
static void raft_lead_refused(struct raft *r, struct raft_peer *p, const struct raftblk_msg *m)
{
	u64 index = m->index;

	if (m->ack.rejected > r->log->last || p->progress == RAFT_BEHIND ||
	    (p->progress == RAFT_PROBE && m->ack.rejected != p->next - 1))
		return;
	if (m->ack.rejected <= p->match) {
		/* This refusal is older than the acknowledgement, unless it answers a probe. */
		if (p->progress != RAFT_PROBE || !p->probe_sent)
			return;
		/*
		 * This answers a probe for entries that the peer had acknowledged, so its disk has
		 * lost them (rule 10).  Forget what matched, or the peer would not get them before
		 * the next term.  If the answer is only an old one, this costs one round trip.
		 */
		p->match = 0;
		p->counted = 0;
	}
	index = min(index, m->ack.rejected - 1);
	while (index > p->match && raftblk_log_term(r->log, index) > m->log_term)
		index--;
	raft_lead_probe(p, max(index, p->match) + 1);
}

/* Return the peer that answers this leader, or NULL if this member does not lead in that term. */
static struct raft_peer *raft_lead_answered(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	if (m->term > r->term)
		raft_become_follower(r, now, m->term, 0);
	return r->role == RAFT_LEADER && m->term == r->term ? raft_peer(r, m->from) : NULL;
}

void raft_receive_append_resp(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	struct raft_peer *p = raft_lead_answered(r, now, m);
	u64 match = p ? p->match : 0;

	if (!p)
		return;
	if (m->ack.incomplete)
		raft_commit_known(r, m->ack.commit);
	if (m->ack.reject) {
		raft_lead_refused(r, p, m);
		return;
	}
	raft_lead_acked(r, now, p, m->index, &m->ack);
	/*
	 * Acknowledging earlier entries does not answer the probe.  The peer does so whenever its
	 * own writes become durable, even if it has matched nothing with this leader yet.  On a
	 * slow link, the appends before the probe are acknowledged first, and each moves @match.
	 */
	if (p->progress == RAFT_PROBE && m->index + 1 >= p->next &&
	    (!p->slow || m->index <= match)) {
		p->progress = RAFT_STREAM;
		p->probe_sent = false;
		p->progress_at = now;
	}
	raft_config_step(r, now);
	raft_lead_hand_over(r, now);
}

void raft_receive_heartbeat_resp(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	struct raft_peer *p = raft_lead_answered(r, now, m);

	if (!p)
		return;
	if (m->ack.sent_at <= now)
		p->lease_at = max(p->lease_at, m->ack.sent_at);
	raft_lease_renew(r);
	if (m->ack.round <= r->lead.read_round)
		p->read_acked = max(p->read_acked, m->ack.round);
	p->holding = m->ack.holding;
	p->disk_slow = m->ack.slow;
	raft_askers_told(r, now, m->ack.askers);
	if (m->ack.incomplete)
		raft_commit_known(r, m->ack.commit);
	raft_lead_acked(r, now, p, m->index, &m->ack);
	/*
	 * If the peer has asked for votes in the meantime, it has forgotten how far its log matches
	 * this one, and cannot raise its commit index.  The next append will tell it.  If no append
	 * is in flight, send a probe.
	 */
	if (p->progress == RAFT_STREAM && m->index < p->match && p->next == p->match + 1)
		raft_lead_probe(p, p->next);
	raft_lead_hand_over(r, now);
}

/* How many entries from p->next on go into one append?  Stop at a payload that is not in memory. */
u16 raft_gather(struct raft *r, const struct raft_peer *p, u32 *bytes)
{
	u64 limit = raft_send_limit(r, p - r->peer);
	u16 nr = 0;

	*bytes = 0;
	while (nr < RAFTBLK_MSG_MAX_ENTRIES && p->next + nr <= limit) {
		const struct raftblk_entry *e = raftblk_log_entry(r->log, p->next + nr);

		if (!e || (e->bytes && !e->payload))
			break;
		if (nr && *bytes + e->bytes > r->params.batch_bytes)
			break;
		*bytes += e->bytes;
		nr++;
	}
	return nr;
}

static bool raft_window_open(const struct raft *r, const struct raft_peer *p)
{
	return p->inflight_bytes < r->params.window_bytes &&
	       p->next - p->match <= r->params.window_entries;
}

/* Entries from p->next on are sent with @m.  Name the one before them, and what is committed. */
void raft_name_previous(const struct raft *r, const struct raft_peer *p, struct raftblk_msg *m)
{
	m->index = p->next - 1;
	m->log_term = raftblk_log_term(r->log, p->next - 1);
	m->append.mark = raftblk_log_mark(r->log, m->index, m->index);
	m->append.commit = r->commit;
}

/* The peer does not get entry p->next.  A witness that rests may stay as it is. */
static void raft_lead_leave_behind(struct raft *r, struct raft_peer *p)
{
	if (raft_may_rest(r, p - r->peer)) {
		if (!raft_witness_lacks(r, p - r->peer))
			return;
		p->owe.heartbeat = true;
	}
	p->progress = RAFT_BEHIND;
	p->gap = max(p->gap, r->log->first - 1);
}

bool raft_lead_poll(struct raft *r, u64 now, struct raft_peer *p, struct raftblk_msg *m)
{
	u32 bytes;

	if (r->role != RAFT_LEADER || p->progress == RAFT_BEHIND)
		return false;
	if (p->next < r->log->first || raft_witness_skips(r, p - r->peer)) {
		raft_lead_leave_behind(r, p);
		return false;
	}
	m->type = RAFTBLK_MSG_APPEND;
	raft_name_previous(r, p, m);
	if (p->progress == RAFT_PROBE) {
		if (p->probe_sent && now < p->probe_at)
			return false;
		p->probe_sent = true;
		p->probe_at = now + 2 * r->params.heartbeat_ns;
		return true;
	}
	if (p->next > r->log->last || !raft_window_open(r, p))
		return false;
	m->nr = raft_gather(r, p, &bytes);
	if (!m->nr)
		return false;
	if (p->next == p->match + 1)
		p->progress_at = now;
	p->next += m->nr;
	p->inflight_bytes += bytes;
	return true;
}

bool raft_sends_soon(const struct raft *r, u64 index)
{
	u32 i;

	for (i = 0; i < r->config.nr; i++) {
		const struct raft_peer *p = &r->peer[i];

		if ((r->role == RAFT_LEADER ? !raft_is_self(r, i) : raft_paxos_gives(r, p)) &&
		    p->next <= index && index < p->next + RAFTBLK_MSG_MAX_ENTRIES &&
		    !raft_rests(r, i))
			return true;
	}
	return false;
}

/* Would the peer in @slot get entries now, if their payloads were in memory? */
static bool raft_sends_now(const struct raft *r, u32 slot)
{
	const struct raft_peer *p = &r->peer[slot];

	if (r->role != RAFT_LEADER)
		return raft_paxos_gives(r, p);
	return !raft_is_self(r, slot) && p->progress == RAFT_STREAM && raft_window_open(r, p) &&
	       !raft_rests(r, slot) && !raft_witness_skips(r, slot);
}

u64 raft_load(struct raft *r, u32 ready, u64 from)
{
	u64 best = 0;
	u64 i;
	u32 n;

	for (n = 0; (r->role == RAFT_LEADER || !r->leader) && n < r->config.nr; n++) {
		const struct raft_peer *p = &r->peer[n];
		u64 end = p->next + RAFTBLK_MSG_MAX_ENTRIES;

		if (!raft_sends_now(r, n))
			continue;
		/*
		 * Do not load entries for a peer that cannot receive them now.  If memory is short,
		 * these entries could take the place of those that other peers are waiting for, and
		 * the other peers would never get theirs.
		 */
		if (!(ready & (1U << (16 + n))))
			continue;
		for (i = max(p->next, from); i < end && i <= r->log->last; i++) {
			const struct raftblk_entry *e = raftblk_log_entry(r->log, i);

			if (!e || !e->bytes || e->payload || (e->state & RAFTBLK_ENTRY_LOADING))
				continue;
			if (!best || i < best)
				best = i;
			break;
		}
	}
	return best;
}

/* ---- how far a member is behind ---- */

bool raft_lag_is_known(const struct raft *r, u32 slot)
{
	return r->role == RAFT_LEADER && !raft_rests(r, slot) &&
	       (raft_is_self(r, slot) || (r->peer[slot].match && !raft_catches_up(r, slot)));
}

u64 raft_lag_ns(const struct raft *r, u64 now, u32 slot)
{
	u64 match = raft_is_self(r, slot) ? r->log->durable : r->peer[slot].match;
	const struct raftblk_entry *e;

	if (raft_may_rest(r, slot))
		match = max(match, r->commit);
	if (r->role != RAFT_LEADER || match >= r->log->last || raft_rests(r, slot))
		return 0;
	e = raftblk_log_entry(r->log, match + 1);
	if (!e)
		return now - r->peer[slot].lag_since;
	if (e->term < r->term)
		return now - r->lead.since;
	return (u32)(div64_u64(now, RAFTBLK_NSEC_PER_MSEC) - e->at_ms) * (u64)RAFTBLK_NSEC_PER_MSEC;
}
