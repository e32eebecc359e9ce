// SPDX-License-Identifier: GPL-2.0
/* Elections: pre-vote, votes, and when a vote is withheld (thesis, 3.4, 4.2.3, 9.6). */
#include "raft_internal.h"

/*
 * xorshift64*, S. Vigna, "An experimental exploration of Marsaglia's xorshift generators",
 * 2016.  It only spreads election times, so it need not be secure.
 */
static u32 raft_random(struct raft *r)
{
	r->election.random ^= r->election.random >> 12;
	r->election.random ^= r->election.random << 25;
	r->election.random ^= r->election.random >> 27;
	return (r->election.random * 0x2545f4914f6cdd1dULL) >> 32;
}

/*
 * Is this the only voter, so that it can elect itself at once?
 *
 * The configuration that makes it the only voter must be committed.  Before that, the leader that
 * proposed the configuration may still lead, and relies on this member not to stand for election
 * while it hears from that leader.
 */
static bool raft_is_only_voter(const struct raft *r)
{
	int slot = raftblk_config_find(&r->config, r->id);

	return slot >= 0 && r->config.index <= r->commit &&
	       raftblk_config_quorum(&r->config, 1U << slot);
}

/* A leader may be silent for RAFT_GAPS times the longest gap between its messages so far. */
#define RAFT_GAPS	3

/* How long a leader may be silent before this member stands for election. */
static u64 raft_patience(const struct raft *r)
{
	u64 gaps = r->election.reset ? 0 : RAFT_GAPS * r->election.gap;

	return min(max(gaps, r->params.withhold_ns), r->params.election_ns);
}

/* A random time of up to @range. */
static u64 raft_spread(struct raft *r, u64 range)
{
	return (range >> 16) * (raft_random(r) >> 16);
}

/*
 * Set the time when this member stands for election.  A member that needs leadership stands first,
 * so that it has won before the others stand.  A witness stands last, because it would have to hand
 * leadership over anyway.
 */
void raft_election_reset(struct raft *r, u64 now)
{
	const struct raft_params *p = &r->params;
	u64 spread = raft_spread(r, p->withhold_ns);

	if (!raft_may_campaign(r)) {
		r->election.first = RAFT_NEVER;
		r->election.at = RAFT_NEVER;
	} else if (r->role == RAFT_FOLLOWER && raft_is_only_voter(r)) {
		r->election.first = now;
		r->election.at = now;
	} else {
		/*
		 * Wait a quarter of the heartbeat time longer, because the voters may have heard
		 * the leader a little later than this member.
		 */
		r->election.first = max(now, r->stuck.aside_until) + raft_patience(r) +
				    p->heartbeat_ns / 4 + (raft_is_witness(r) ? p->election_ns : 0);
		r->election.at = r->election.first + p->heartbeat_ns + spread;
	}
}

void raft_leader_heard(struct raft *r, u64 now, u32 leader)
{
	if (r->term == r->election.heard_term && !r->quiet.on && !r->quiet.objects)
		r->election.gap = max(r->election.gap, min(now - r->election.heard_leader_at,
							   r->params.election_ns));
	r->election.heard_leader = leader;
	r->election.heard_term = r->term;
	r->election.heard_leader_at = now;
	r->election.reset = false;
	r->election.vote_ns = 0;
	r->paxos.failed = false;
	raft_election_reset(r, now);
}

void raft_peer_reset(struct raft *r, u32 id)
{
	if (r->role != RAFT_FOLLOWER || id != r->leader)
		return;
	r->election.reset = true;
	raft_election_reset(r, r->election.heard_leader_at);
}

/*
 * The terms show that nobody has led between @id and this member.  The time shows that @id fell
 * silent: if @id had handed leadership over, this member would normally have won less than
 * withhold_ns after it last heard from @id.
 */
bool raft_replaced(const struct raft *r, u32 id)
{
	return r->role == RAFT_LEADER && id == r->election.heard_leader &&
	       r->term == r->election.heard_term + 1 &&
	       r->lead.since >= r->election.heard_leader_at + r->params.withhold_ns;
}

void raft_ask_rest(struct raft *r)
{
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		r->peer[i].owe.vote_req = !raft_is_self(r, i) && !r->peer[i].vote.granted &&
					  raftblk_member_votes(&r->config.member[i]);
}

static void raft_ask_all(struct raft *r)
{
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		r->peer[i].vote = (struct raft_vote){
			.hopeless = !r->election.by_transfer && !r->peer[i].vote.granted,
			.claims = r->peer[i].vote.granted ? r->peer[i].claimed : 0,
		};
	raft_ask_rest(r);
}

/**
 * struct raft_tally - the answers in this member's election; bit i: member i
 * @counts: votes that count, this member's own included
 * @granted: the same, and promises that do not count yet
 * @hope: the same, and votes that may still come
 * @refused: refusals
 *
 * The tally is computed each time, because a candidate may fetch another configuration.
 */
struct raft_tally {
	u32 counts;
	u32 granted;
	u32 hope;
	u32 refused;
};

static struct raft_tally raft_tally(const struct raft *r)
{
	struct raft_tally t = { };
	u32 i;

	for (i = 0; i < r->config.nr; i++) {
		const struct raft_vote *v = &r->peer[i].vote;
		bool self = raft_is_self(r, i);

		t.counts |= (self || (v->granted && raft_paxos_is_met(r, v->need))) << i;
		t.granted |= (self || v->granted) << i;
		t.hope |= (self || v->granted || !v->hopeless) << i;
		t.refused |= v->refused << i;
	}
	return t;
}

/*
 * Return flags for a vote request.  For what they prove, see raft_log_suffices().
 *
 * RAFT_CLAIM_NEEDED: there is no majority without this member and those that have voted for it.
 * So at least one of them has taken part in every commit.  RAFT_CLAIM_NEEDED_NEW: the same, but
 * only for majorities of the incoming voters.
 */
u8 raft_claims(const struct raft *r)
{
	u32 mask = raft_tally(r).counts;

	return (raftblk_config_needs(&r->config, mask) ? RAFT_CLAIM_NEEDED : 0) |
	       (raftblk_config_quorum_new(&r->config, ~mask) ? 0 : RAFT_CLAIM_NEEDED_NEW);
}

/*
 * A voter that may have lost entries refuses its vote if this candidate may lack the same entries.
 * Ask that voter again if the votes that have come since prove that this candidate lacks nothing
 * (see raft_claims()).
 */
static void raft_ask_doubters(struct raft *r)
{
	u8 claims = raft_claims(r);
	u32 i;

	if (r->role != RAFT_PRECANDIDATE && r->role != RAFT_CANDIDATE)
		return;
	for (i = 0; i < r->config.nr; i++)
		if (r->peer[i].vote.refused && (claims & ~r->peer[i].claimed))
			r->peer[i].owe.vote_req = true;
}

/*
 * Try again soon if this election fails.  The voters may have withheld their votes because they had
 * heard from the leader lately.  Or two members may have stood at once.  So the pause is random, in
 * a range that allows for the time to write a vote.
 */
static void raft_ask_again(struct raft *r, u64 now)
{
	u64 wait = r->params.heartbeat_ns / 2 +
		   raft_spread(r, r->params.heartbeat_ns + r->election.vote_ns);

	r->election.first = now + wait;
	r->election.at = now + wait;
}

static void raft_precampaign(struct raft *r, u64 now)
{
	r->role = RAFT_PRECANDIDATE;
	r->leader = 0;
	r->election.by_transfer = false;
	r->election.owner_gone = 0;
	r->follow.matched = 0;
	raft_ask_all(r);
	raft_ask_again(r, now);
	raft_election_check(r, now);
}

static void raft_stand(struct raft *r, u64 now)
{
	r->role = RAFT_CANDIDATE;
	r->leader = 0;
	r->follow.matched = 0;
	r->term++;
	r->voted_for = r->id;
	raft_vote_changed(r, now);
	raft_paxos_begin(r);
	raft_ask_all(r);
	raft_election_check(r, now);
}

/*
 * Stand for election.  @transfer: the leader asked for it, so there is no pre-vote, and
 * voters do not withhold their vote because they have heard from the leader lately.
 */
void raft_campaign(struct raft *r, u64 now, bool transfer)
{
	if (!raft_may_campaign(r)) {
		raft_election_reset(r, now);
	} else if (transfer) {
		r->election.by_transfer = true;
		raft_stand(r, now);
	} else if (r->role == RAFT_CANDIDATE && !raft_paxos_gives_up(r) && !raft_tally(r).refused) {
		/*
		 * The missing votes may come late, because disks are slow.  So do not begin another
		 * term, in which all would have to write their votes again.
		 */
		raft_ask_rest(r);
		raft_election_reset(r, now);
	} else {
		raft_precampaign(r, now);
	}
}

/*
 * Two members split the votes if they stand within the time that a message takes.  So over a long
 * link, the pause after a lost election needs a range of several round trips.
 */
static void raft_allow_for_link(struct raft *r, u64 now)
{
	struct raft_election *e = &r->election;
	u64 trip = e->vote_at ? now - min(now, e->vote_at) : 0;

	if (trip > r->params.heartbeat_ns / 2)
		e->vote_ns = max(e->vote_ns, min(4 * trip, r->params.election_ns));
}

/* The votes that count are no majority.  Do not wait for more if that cannot help. */
static void raft_votes_lack(struct raft *r, u64 now, struct raft_tally t)
{
	if (raftblk_config_quorum(&r->config, t.granted)) {
		raft_paxos_adopt(r, now);
	} else if (!raftblk_config_quorum(&r->config, t.hope) &&
		   raft_paxos_is_met(r, r->paxos.need)) {
		raft_paxos_gives_up(r);
		raft_allow_for_link(r, now);
		raft_ask_again(r, now);
		r->election.vote_at = 0;
	}
}

void raft_election_check(struct raft *r, u64 now)
{
	struct raft_tally t;

	if ((r->role != RAFT_PRECANDIDATE && r->role != RAFT_CANDIDATE) || raft_paxos_is_cut(r))
		return;
	t = raft_tally(r);
	if (!raftblk_config_quorum(&r->config, t.counts)) {
		if (r->role == RAFT_CANDIDATE)
			raft_votes_lack(r, now, t);
		return;
	}
	/*
	 * A candidate's own vote counts only when it is durable.  Otherwise it could vote for
	 * another member in the same term after a crash.
	 */
	if (r->role == RAFT_CANDIDATE && !raft_vote_is_durable(r))
		return;
	if (r->role == RAFT_PRECANDIDATE)
		raft_stand(r, now);
	else
		raft_become_leader(r, now);
}

/*
 * Does this member withhold its vote?  Leases are safe because each member withholds its vote for
 * longer than a lease lasts.  This also keeps members that come back, or that were removed, from
 * disturbing a working leader.
 */
static bool raft_withholds_vote(const struct raft *r, u64 now, const struct raftblk_msg *m)
{
	if (m->vote_req.transfer)
		return false;
	return r->role == RAFT_LEADER || now < r->election.heard_leader_at + r->params.withhold_ns;
}

/*
 * Return the entry that a candidate's log must reach: normally the last one in this member's log.
 *
 * While this member is catching up, return its boundary instead (rule 16).  Otherwise nobody could
 * be elected if this member's log reaches further than that of the only complete member left.  The
 * boundary is enough, because no majority has counted this member for later entries.
 *
 * A member without a vote does not stand either, but a candidate with a joint configuration may
 * need it.  So it returns the entry of its own configuration.  That entry is enough, because a
 * majority of that configuration's voters has each later entry that was committed here.  This needs
 * a configuration that is in the log, or committed: a joiner must never be told another one.
 */
static struct raftblk_point raft_end(const struct raft *r)
{
	u64 index = r->log->last;

	if (r->incomplete)
		return r->boundary;
	if (!raft_has_vote(r))
		index = min(index, max(r->config.index, r->log->first - 1));
	return raftblk_log_point(r->log, index);
}

/*
 * Does the candidate's log have everything that this member has, and everything that this member
 * may have lost (rule 10)?
 *
 * This member acknowledged the lost entries in proof.term or before, and none of them is above
 * proof.index.  So a log that reaches r->proof has all of them.
 *
 * There is an exception, because otherwise two voters could never go on after one of them has had a
 * bad sector.  Let S be the candidate and the members that have voted for it.  If there is no
 * majority without S (RAFT_CLAIM_NEEDED), some member of S has taken part in every commit.  The
 * candidate's log has all entries for which a commit relied on the others in S, so it has every
 * committed entry.  The candidate may judge this by its own configuration.  A later one could do
 * without S only after a member of S had acknowledged the change, and then the candidate's log
 * would have it.
 *
 * While a voter leaves, the outgoing voters may have a majority without S.  But only a leader that
 * lacks the joint configuration can commit with the outgoing voters alone.  Let T be the last term
 * in which this member may have acknowledged anything.  If the candidate's last entry is of term T,
 * the leader of T had all entries up to that one, so it had the joint configuration, too.  To
 * commit anything after that entry, it needed a majority of the incoming voters.  Everything up to
 * that entry is in the candidate's log.  So it is enough that the incoming voters have no majority
 * without S (RAFT_CLAIM_NEEDED_NEW).
 */
static bool raft_log_suffices(const struct raft *r, const struct raftblk_msg *m)
{
	struct raftblk_point sender = { .index = m->index, .term = m->log_term };
	struct raftblk_point end = raft_end(r);

	if (!r->proof.index)
		return raftblk_reaches(sender, end);
	if (m->vote_req.needed ||
	    (m->vote_req.needed_new && sender.term == max(end.term, r->proof.term)))
		return true;
	return raftblk_reaches(sender, end) && raftblk_reaches(sender, r->proof);
}

static void raft_answer_vote(struct raft *r, const struct raftblk_msg *m, bool granted,
			     struct raftblk_point need)
{
	struct raft_peer *p = raft_peer(r, m->from);

	if (!p)
		return;
	p->owe.vote_resp = true;
	p->vote_resp.type = raftblk_msg_kind(m->type)->answer;
	p->vote_resp.term = r->term;
	p->vote_resp.asked_term = m->term;
	p->vote_resp.status = granted ? 0 : EPERM;
	p->vote_resp.need = granted ? need : (struct raftblk_point){ };
}

/*
 * Stand for election soon, because another member wants to lead, but lacks entries that are here.
 * A member that has them must lead first and pass them on.  This member may be the only one, even
 * if it is a witness: for example, after a write that reached only it and the dead leader.
 *
 * Do not do this while this member lets others lead (see raft_is_aside()), if they have a majority
 * without it.  They may need long to vote, because their disks are slow.
 */
static void raft_helps(struct raft *r, u64 now)
{
	u64 wait = r->params.heartbeat_ns;

	if (r->role != RAFT_FOLLOWER || !raft_may_campaign(r) ||
	    (raft_is_aside(r, now) && raft_is_spare(r, now)))
		return;
	if (!raft_is_witness(r))
		wait = raft_spread(r, wait);
	r->election.first = min(r->election.first, now + wait);
	r->election.at = min(r->election.at, now + wait);
}

/*
 * A refusal tells the requester this member's term.  Otherwise a member with a better log but an
 * older term could ask in vain forever, because pre-vote does not raise terms.
 */
void raft_receive_vote_req(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	bool pre = m->type == RAFTBLK_MSG_PREVOTE_REQ;
	struct raft_peer *p = raft_peer(r, m->from);
	struct raftblk_point need = { };
	bool granted;

	if (p && m->term > r->term) {
		p->asked_at = now;
		/* The device's owner wants to lead, because it can write only while it leads. */
		if (m->from == r->device.owner.node)
			raft_lead_wanted(r, now);
	}
	if (m->term > r->term && raft_withholds_vote(r, now, m))
		return;
	/*
	 * Do not answer a pre-vote while this member or others may still be writing their votes,
	 * because the candidate that gets those votes may still win.
	 */
	if (pre && (!raft_vote_is_durable(r) || now < r->election.vote_at + r->election.vote_ns))
		return;
	if (!pre && m->term > r->term)
		raft_become_follower(r, now, m->term, 0);

	/*
	 * It does not matter whether this member believes that it is a voter.  The
	 * requester may know a newer configuration, and counts votes by that one.
	 */
	granted = raft_log_suffices(r, m);
	if (!granted && p && p->id != r->guest) {
		need = raft_paxos_promise(r, m);
		granted = need.index;
	}
	if (pre && !granted && m->term > r->term)
		raft_helps(r, now);
	if (pre)
		granted = granted && m->term > r->term;
	else
		granted = granted && m->term == r->term && r->role != RAFT_LEADER &&
			  (!r->voted_for || r->voted_for == m->from);

	if (granted && !pre) {
		if (r->role != RAFT_FOLLOWER)
			raft_become_follower(r, now, r->term, 0);
		if (!r->voted_for) {
			r->voted_for = m->from;
			raft_vote_changed(r, now);
		}
	}
	raft_answer_vote(r, m, granted, need);
}

void raft_receive_vote_resp(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	bool pre = m->type == RAFTBLK_MSG_PREVOTE_RESP;
	u64 asked_term = m->vote_resp.asked_term;
	int slot = raftblk_config_find(&r->config, m->from);

	if (m->term > r->term) {
		raft_become_follower(r, now, m->term, 0);
		return;
	}
	if (slot < 0 || r->peer[slot].vote.granted)
		return;
	/*
	 * This member has given up before a slow voter could answer.  Its rival has, too, and both
	 * would stand again at the moment when the voters are ready.  So pause for longer.
	 */
	if (!pre && r->role == RAFT_PRECANDIDATE && asked_term == r->term && !m->status)
		r->election.vote_ns = max(r->election.vote_ns, r->params.election_ns);
	/* Ignore answers to an earlier election. */
	if (pre ? r->role != RAFT_PRECANDIDATE || asked_term != r->term + 1 :
		  r->role != RAFT_CANDIDATE || asked_term != r->term || m->term != r->term)
		return;
	r->peer[slot].vote = (struct raft_vote){
		.granted = !m->status,
		.need = { pre ? 0 : m->index, pre ? 0 : m->log_term },
		.refused = m->status,
		.hopeless = m->status && !(r->peer[slot].vote.claims & ~r->peer[slot].claimed),
		.claims = r->peer[slot].vote.claims,
	};
	raft_election_check(r, now);
	raft_ask_doubters(r);
}

void raft_receive_timeout_now(struct raft *r, u64 now, const struct raftblk_msg *m)
{
	if (m->term != r->term || m->from != r->leader || r->role != RAFT_FOLLOWER)
		return;
	r->election.owner_gone = m->index;
	raft_campaign(r, now, true);
}
