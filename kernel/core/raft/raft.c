// SPDX-License-Identifier: GPL-2.0
/* Consensus: state, roles, time, and the order of what is sent. */
#include "raft_internal.h"

static const char * const role_names[] = {
	[RAFT_FOLLOWER] = "follower",
	[RAFT_PRECANDIDATE] = "precandidate",
	[RAFT_CANDIDATE] = "candidate",
	[RAFT_LEADER] = "leader",
};

const char *raft_role_name(enum raft_role role)
{
	return role < ARRAY_SIZE(role_names) ? role_names[role] : "?";
}

struct raft_peer *raft_peer(struct raft *r, u32 id)
{
	int slot = raftblk_config_find(&r->config, id);

	if (slot >= 0)
		return &r->peer[slot];
	return id && id == r->guest ? &r->peer[r->config.nr] : NULL;
}

/*
 * Make a peer for @id, a newcomer that this member's configuration does not have yet, because this
 * member was away.  The newcomer must get answers.  Otherwise it could neither lead this member nor
 * get its vote, and the volume could stay without a leader although a majority is up.
 */
struct raft_peer *raft_guest(struct raft *r, u64 now, u32 id)
{
	struct raft_peer *p;

	if (!raftblk_config_is_newcomer(&r->config, id))
		return NULL;
	p = &r->peer[r->config.nr];
	memset(p, 0, sizeof(*p));
	p->id = id;
	raft_recall_ask(r, p);
	raft_recall_check_again(r, now, p);
	r->guest = id;
	return p;
}

bool raft_has_vote(const struct raft *r)
{
	return raftblk_config_votes(&r->config, r->id);
}

bool raft_is_witness(const struct raft *r)
{
	int slot = raftblk_config_find(&r->config, r->id);

	return slot >= 0 && !raftblk_member_has_data(&r->config.member[slot]);
}

/*
 * Four kinds of voters do not stand for election:
 * - one that may have lost acknowledged entries, until it has them again.  If these entries were
 *   committed with its help, the voters that lack them could elect it, and the entries would be
 *   lost (rule 10);
 * - one that is catching up, because it lacks data;
 * - one that knows that another member commits alone;
 * - one whose disk does not answer, because it cannot store a new term, and so must not send it.
 *
 * A member that loses its vote by an uncommitted configuration may still stand.  The others may
 * need its vote, but it votes for no candidate whose log lacks that configuration.  If no other log
 * has the configuration, only this member can be elected.  Votes are counted by the newest
 * configuration (thesis, 4.2.2).
 */
bool raft_may_campaign(const struct raft *r)
{
	return (raft_has_vote(r) || raftblk_config_votes(raft_config_committed(r), r->id)) &&
	       !r->proof.index && !r->incomplete && !r->removed && !r->stuck.disk &&
	       !raft_leaves_lead_to_other(r);
}

/* Term or vote has changed.  What depends on them is not sent before they are durable (rule 1). */
void raft_vote_changed(struct raft *r, u64 now)
{
	r->vote_wanted++;
	r->election.vote_at = now;
}

static void raft_peer_forget_debts(struct raft_peer *p)
{
	p->owe.vote_req = false;
	p->owe.suffix_req = false;
	p->owe.append_resp = false;
	p->append_resp.reject = false;
	p->owe.room = false;
	p->owe.heartbeat_resp = false;
	p->owe.heartbeat = false;
	p->owe.timeout_now = false;
}

/*
 * Become a follower, or follow another leader.  This log may differ from that of the new leader, so
 * r->follow.matched starts at 0 again.
 */
void raft_become_follower(struct raft *r, u64 now, u64 term, u32 leader)
{
	u32 i;

	if (term > r->term || leader != r->leader || r->role != RAFT_FOLLOWER) {
		r->follow.matched = 0;
		r->follow.told = 0;
		r->follow.behind = false;
		for (i = 0; i < raft_nr_peers(r); i++)
			raft_peer_forget_debts(&r->peer[i]);
	}
	if (term > r->term) {
		r->term = term;
		r->voted_for = 0;
		raft_vote_changed(r, now);
	}
	if (r->quiet.on)
		r->quiet = (struct raft_quiet){ .ended_at = now };
	r->role = RAFT_FOLLOWER;
	r->leader = leader;
	r->lead.term_start = 0;
	r->lead.transfer_to = 0;
	r->election.by_transfer = false;
	r->election.owner_gone = 0;
	raft_election_reset(r, now);
}

void raft_resign(struct raft *r, u64 now, u32 leader)
{
	raft_become_follower(r, now, r->term, leader);
}

void raft_become_leader(struct raft *r, u64 now)
{
	u32 i;

	r->role = RAFT_LEADER;
	r->leader = r->id;
	r->recall.led_term = r->term;
	r->recall.own_term = r->term;
	r->lead.term_start = 0;
	r->lead.transfer_to = 0;
	r->election.by_transfer = false;
	r->election.vote_ns = 0;
	r->paxos.failed = false;
	/* If the election took long, the device's owner may be back, so do not count it as gone. */
	if (now >= r->election.heard_leader_at + r->params.election_ns)
		r->election.owner_gone = 0;
	r->lead.lease_lost = false;
	r->follow.behind = false;
	r->lead.tick_at = now + r->params.heartbeat_ns;
	r->stuck.elected_in = r->election.vote_at ? now - min(now, r->election.vote_at) : 0;
	r->stuck.moved_at = now;
	r->stuck.moved_commit = r->commit;
	r->lead.open_from = r->commit;
	r->lead.open_to = r->commit;
	r->lead.open_sectors = 0;
	r->lead.since = now;
	for (i = 0; i < r->config.nr; i++) {
		struct raft_peer *p = &r->peer[i];

		raft_peer_forget_debts(p);
		raft_lead_probe(p, r->log->last + 1);
		p->match = 0;
		p->counted = 0;
		p->gap = 0;
		p->heard_at = now;
		p->lease_at = 0;
		p->read_acked = 0;
		p->progress_at = now;
		p->stored = 0;
		p->stored_at = now;
		p->awaited = false;
		p->heartbeat_at = now + r->params.heartbeat_ns;
		p->owe.heartbeat = true;
		p->holding = false;
		p->disk_stuck = false;
		p->incomplete = false;
	}
	raft_lease_renew(r);
	raft_lead_noop(r, now);
	raft_witness_begin(r, now);
}

void raft_init(struct raft *r, u32 id, const struct raft_params *params,
	       struct raftblk_log *log, const struct raftblk_vote *vote,
	       const struct raftblk_config *config)
{
	memset(r, 0, sizeof(*r));
	r->id = id;
	r->params = *params;
	r->log = log;
	r->term = vote->term;
	r->voted_for = vote->voted_for;
	r->vote_wanted = vote->generation;
	r->vote_durable = vote->generation;
	r->follow.work_left = ~0ULL;
	raft_patience_reset(r);
	raft_peers_rebuild(r, config);
}

void raft_start(struct raft *r, struct raftblk_point proof, u64 now, u64 life)
{
	r->commit = r->log->commit;
	r->proof = proof;
	/*
	 * Just before it stopped, this member may have answered a heartbeat, and extended a lease.
	 * So it withholds its vote as if it had just heard from a leader.
	 */
	r->election.heard_leader_at = now;
	r->election.random = life | 1;
	raft_recall_init(r, now, life);
	raft_election_reset(r, now);
}

void raft_term_from_log(struct raft *r, u64 now)
{
	u64 term = raftblk_log_term(r->log, r->log->last);

	if (term <= r->term)
		return;
	r->term = term;
	r->voted_for = r->id;	/* that term has had its leader, so there is no vote to give */
	raft_vote_changed(r, now);
}

void raft_tick(struct raft *r, u64 now)
{
	raft_recall_tick(r, now);
	if (r->quiet.on)
		raft_quiet_tick(r, now);
	else if (r->role == RAFT_LEADER)
		raft_lead_tick(r, now);
	else if (r->recall.sure && now >= raft_election_due(r))
		raft_campaign(r, now, false);
}

u64 raft_deadline(const struct raft *r)
{
	u64 at = raft_recall_deadline(r);

	if (!r->recall.sure)
		return at;
	if (r->quiet.on)
		return min(at, raft_quiet_deadline(r));
	return min(at, r->role == RAFT_LEADER ? r->lead.tick_at : raft_election_due(r));
}

/*
 * If this member has its lost entries again, clear r->proof.  It has them if its log reaches
 * r->proof, as the log of a candidate must (see raft_log_suffices()).  But keep r->proof while this
 * member is catching up.  Without r->proof, it would vote for any candidate whose log reaches
 * r->boundary, and such a log may lack lost entries above the boundary.
 */
void raft_proof_check(struct raft *r)
{
	struct raftblk_point end = raftblk_log_point(r->log, r->log->durable);

	if (r->proof.index && !r->incomplete && raftblk_reaches(end, r->proof)) {
		r->proof = (struct raftblk_point){ };
		raft_election_reset(r, r->election.heard_leader_at);
	}
}

void raft_log_durable(struct raft *r, u64 now)
{
	struct raft_peer *p;

	if (r->role == RAFT_LEADER) {
		p = r->witness.on ? raft_peer(r, r->id) : NULL;
		if (p)
			raft_copy_stored(r, now, p - r->peer, r->log->durable);
		raft_lead_commit(r);
		raft_config_step(r, now);
		return;
	}
	p = r->leader ? raft_peer(r, r->leader) : NULL;
	if (p)
		p->owe.append_resp = true;
	raft_proof_check(r);
}

void raft_vote_durable(struct raft *r, u64 now, u64 generation)
{
	if (generation > r->vote_durable) {
		r->vote_durable = generation;
		/*
		 * The other voters may need twice as long to write their votes, so wait before
		 * standing again.  After a start, do not wait: only the old vote was written again.
		 */
		r->election.vote_ns = r->leader || !r->election.vote_at ? 0 :
			2 * min(now - r->election.vote_at, 2 * r->params.election_ns);
		r->election.vote_at = now;
		raft_election_reset(r, now + r->election.vote_ns);
	}
	/* A candidate's own vote counts only from now on. */
	raft_election_check(r, now);
}

/* The function for each type of message, except for those of raft_receive_recall(). */
static void (*const receiver[])(struct raft *r, u64 now, const struct raftblk_msg *m) = {
	[RAFTBLK_MSG_PREVOTE_REQ] = raft_receive_vote_req,
	[RAFTBLK_MSG_PREVOTE_RESP] = raft_receive_vote_resp,
	[RAFTBLK_MSG_VOTE_REQ] = raft_receive_vote_req,
	[RAFTBLK_MSG_VOTE_RESP] = raft_receive_vote_resp,
	[RAFTBLK_MSG_HEARTBEAT] = raft_receive_heartbeat,
	[RAFTBLK_MSG_HEARTBEAT_RESP] = raft_receive_heartbeat_resp,
	[RAFTBLK_MSG_APPEND] = raft_receive_append,
	[RAFTBLK_MSG_APPEND_RESP] = raft_receive_append_resp,
	[RAFTBLK_MSG_TIMEOUT_NOW] = raft_receive_timeout_now,
	[RAFTBLK_MSG_SUFFIX_REQ] = raft_receive_suffix_req,
	[RAFTBLK_MSG_SUFFIX] = raft_receive_suffix,
};

void raft_receive(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	struct raft_peer *p = raft_peer(r, m->from);

	/* Ignore a sender that is no longer a member, and everybody if this member has left. */
	if (r->removed || raft_has_left(r, m->from))
		return;
	if (!p)
		p = raft_guest(r, now, m->from);
	if (p)
		p->took_part_at = now;
	if (raftblk_msg_kind(m->type)->recall) {
		raft_receive_recall(r, now, m);
		return;
	}
	if (p)
		raft_promise_note(r, p, m);
	if (!r->recall.sure || (p && p->recall.unchecked))
		return;
	if (p && m->from != r->id && m->term == r->term)
		p->heard_at = now;
	if (m->type < ARRAY_SIZE(receiver) && receiver[m->type])
		receiver[m->type](r, now, m);
}

static void poll_vote_req(struct raft *r, struct raft_peer *p, struct raftblk_msg *m)
{
	bool pre = r->role == RAFT_PRECANDIDATE;

	m->type = pre ? RAFTBLK_MSG_PREVOTE_REQ : RAFTBLK_MSG_VOTE_REQ;
	m->term = pre ? r->term + 1 : r->term;
	m->index = r->log->last;
	m->log_term = raftblk_log_term(r->log, r->log->last);
	m->vote_req.transfer = r->election.by_transfer;
	p->claimed = raft_claims(r);
	m->vote_req.needed = p->claimed & RAFT_CLAIM_NEEDED;
	m->vote_req.needed_new = p->claimed & RAFT_CLAIM_NEEDED_NEW;
	raft_paxos_prepare(r, m);
}

/* Add to an answer what a leader must know before it relies on this member. */
static void poll_state(const struct raft *r, struct raftblk_msg *m)
{
	m->ack.stuck = r->stuck.disk;
	m->ack.lost_blocks = r->lost_blocks;
	m->ack.all_blocks = !r->lost_blocks;
	if (!r->incomplete)
		return;
	m->ack.incomplete = true;
	m->ack.commit = max(r->commit, r->seen_commit);
}

static void poll_append_resp(struct raft *r, struct raft_peer *p, struct raftblk_msg *m)
{
	m->type = RAFTBLK_MSG_APPEND_RESP;
	if (p->append_resp.reject) {
		m->ack.reject = true;
		m->ack.rejected = p->append_resp.rejected;
		m->index = p->append_resp.hint_index;
		m->log_term = p->append_resp.hint_term;
	} else {
		m->index = raft_ack_index(r);
	}
	p->append_resp.reject = false;
	poll_state(r, m);
}

static void poll_heartbeat(struct raft *r, struct raft_peer *p, struct raftblk_msg *m)
{
	m->type = RAFTBLK_MSG_HEARTBEAT;
	/*
	 * Name no index beyond the entries that are known to match, because the peer's log may have
	 * other entries after them.
	 */
	m->heartbeat.commit = min(r->commit, p->match);
	m->heartbeat.round = r->lead.read_round;
	/*
	 * Tell the peer what is durable here.  This is a promise like an acknowledgement, because
	 * this leader counts its own disk for commits.
	 */
	m->index = r->log->durable;
	m->log_term = raftblk_log_term(r->log, r->log->durable);
	m->heartbeat.owner_node = r->device.owner.node;
	m->heartbeat.owner_token = r->device.owner.token;
	m->heartbeat.behind = p->progress == RAFT_BEHIND;
	m->heartbeat.quiet = r->quiet.on;
}

static void poll_heartbeat_resp(struct raft *r, u64 now, struct raft_peer *p,
				struct raftblk_msg *m)
{
	m->type = RAFTBLK_MSG_HEARTBEAT_RESP;
	m->index = p->id == r->leader ? raft_ack_index(r) : 0;
	m->ack.round = p->heartbeat.round;
	m->ack.sent_at = p->heartbeat.sent_at;
	m->ack.askers = raft_askers(r, now);
	m->ack.holding = r->device.holding;
	m->ack.wake = r->quiet.objects;
	poll_state(r, m);
}

/* Make the most urgent control message for a peer.  Return false if there is none to send. */
static bool raft_poll_control(struct raft *r, u64 now, struct raft_peer *p,
			      struct raftblk_msg *m)
{
	/* Rule 1: answers and requests for real votes wait until term and vote are durable. */
	bool durable = raft_vote_is_durable(r);

	if (p->owe.vote_resp && durable) {
		p->owe.vote_resp = false;
		m->type = p->vote_resp.type;
		m->term = p->vote_resp.term;
		m->vote_resp.asked_term = p->vote_resp.asked_term;
		m->status = p->vote_resp.status;
		m->index = p->vote_resp.need.index;
		m->log_term = p->vote_resp.need.term;
	} else if (p->owe.vote_req && (durable || r->role == RAFT_PRECANDIDATE) &&
		   !raft_paxos_is_cut(r)) {
		p->owe.vote_req = false;
		poll_vote_req(r, p, m);
	} else if (p->owe.timeout_now) {
		p->owe.timeout_now = false;
		r->lead.lease_lost = true;
		m->type = RAFTBLK_MSG_TIMEOUT_NOW;
		m->index = r->device.gone;
	} else if (p->owe.heartbeat) {
		p->owe.heartbeat = false;
		m->heartbeat.sent_at = now;
		poll_heartbeat(r, p, m);
	} else if ((p->owe.append_resp || (p->owe.room && !raft_is_full(r))) && durable) {
		p->owe.append_resp = false;
		p->owe.room = false;
		poll_append_resp(r, p, m);
	} else if (p->owe.heartbeat_resp && durable) {
		p->owe.heartbeat_resp = false;
		poll_heartbeat_resp(r, now, p, m);
	} else {
		return p->owe.suffix_req && raft_paxos_poll_request(r, p, m);
	}
	return true;
}

static bool raft_poll_peer(struct raft *r, u64 now, u32 slot, u32 ready, struct raftblk_msg *m)
{
	struct raft_peer *p = &r->peer[slot];

	memset(m, 0, sizeof(*m));
	m->from = r->id;
	m->to = p->id;
	m->term = r->term;
	m->life = r->recall.life;
	if ((ready & (1U << slot)) && raft_recall_poll(r, now, p, m))
		return true;
	if (!r->recall.sure || p->recall.unchecked)
		return false;
	if ((ready & (1U << slot)) && raft_poll_control(r, now, p, m))
		return true;
	/* A guest gets no entries. */
	if (slot == r->config.nr || !(ready & (1U << (16 + slot))))
		return false;
	return r->leader ? raft_lead_poll(r, now, p, m) : raft_paxos_poll_suffix(r, now, p, m);
}

bool raft_poll(struct raft *r, u64 now, u32 ready, struct raftblk_msg *m)
{
	u32 nr = raft_nr_peers(r);
	u32 i;

	if (r->removed)
		return false;
	/* Take turns, so that one peer's backlog does not starve the others. */
	for (i = 0; i < nr; i++) {
		u32 slot = (r->poll_turn + i) % nr;

		if (slot < r->config.nr && raft_is_self(r, slot))
			continue;
		if (raft_poll_peer(r, now, slot, ready, m)) {
			r->poll_turn = slot + 1;
			return true;
		}
	}
	return false;
}
