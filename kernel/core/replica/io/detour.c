// SPDX-License-Identifier: GPL-2.0
/*
 * A machine reaches a majority, but not the leader.  It then sends its wishes to all members, so a
 * follower knows of it.  The follower reads for it, and asks for leadership if it has to write.
 * See "Around a cut link" in Documentation/internals/writers.md.
 */
#include "io.h"

/* In heartbeats */
#define OFFER_BEATS	3	/* before the offer; until then, a caller may find the leader */
#define GAP_BEATS	3	/* without a wish; then a machine no longer counts as a caller */
#define TURN_BEATS	2	/* between the followers that ask for leadership */

/* ---- the follower ---- */

/* A learner never stands for election, so it keeps a leader that it no longer hears. */
static bool follows(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	return raftblk_replica_forwards(rep) && r->role == RAFT_FOLLOWER && r->leader &&
	       raft_has_majority(r, rep->now) &&
	       !rep->ini.roster.stale && !raftblk_copy_is_unfit(rep);
}

bool raftblk_follower_serves(const struct raftblk_replica *rep)
{
	return follows(rep) && !raftblk_replica_is_witness(rep) &&
	       rep->now >= rep->read.withdrawn_until;
}

/* The pause is long enough for a caller to take the offer of another follower. */
void raftblk_follower_withdraws(struct raftblk_replica *rep)
{
	rep->read.withdrawn_until = rep->now + 2 * rep->raft.params.election_ns;
	raftblk_served_drop(rep);
}

static bool calls_lately(const struct raftblk_replica *rep, const struct raftblk_sender *s)
{
	return s->calls_since && s->calls_term == rep->raft.term &&
	       rep->now < s->heard_at + GAP_BEATS * rep->raft.params.heartbeat_ns;
}

void raftblk_caller_heard(struct raftblk_replica *rep, struct raftblk_sender *s)
{
	if (!follows(rep))
		s->calls_since = 0;
	else if (!calls_lately(rep, s))
		s->calls_since = rep->now;
	s->calls_term = rep->raft.term;
	s->offer = raftblk_follower_serves(rep) &&
		   rep->now >= s->calls_since + OFFER_BEATS * rep->raft.params.heartbeat_ns &&
		   !raftblk_ban_is_committed(rep, s->node);
}

/* The offer is a GOT that answers no GET.  Release 0.2 ignores it. */
bool raftblk_offer_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	struct raftblk_sender *s;

	raftblk_for_each(s, rep->senders.sender) {
		if (!s->offer || !raftblk_user_is_ready(rep, ready, s->node, RAFTBLK_CONN_DATA))
			continue;
		s->offer = false;
		raftblk_replica_msg_to(rep, m, RAFTBLK_MSG_GOT, s->node);
		m->status = EAGAIN;
		return true;
	}
	return false;
}

/* An owner needs the leader even while it is idle, or another machine could take the volume. */
static bool wants_leader(const struct raftblk_replica *rep, const struct raftblk_sender *s)
{
	return (s->wish.stalled && raftblk_may_complain(rep, s->node)) ||
	       (s->wish.kind == RAFTBLK_WISH_INHERIT && s->node > RAFTBLK_MACHINE_IDS) ||
	       (s->wish.holding && s->node == rep->writers.owner.node && !rep->super.shard);
}

/*
 * The member after the leader asks first.  So leadership goes round, until it is at a member that
 * all writers reach.  The lease of a service would not last for an election time.
 */
static u64 turn_ns(const struct raftblk_replica *rep, const struct raftblk_sender *s)
{
	const struct raft *r = &rep->raft;
	bool serves = s->wish.wait_ms && s->wish.holding && s->node == rep->writers.owner.node;
	u64 first = serves ? OFFER_BEATS * r->params.heartbeat_ns : r->params.election_ns;
	int self = raftblk_config_find(&r->config, r->id);
	int leader = max(raftblk_config_find(&r->config, r->leader), 0);
	u32 after = (self + r->config.nr - leader - 1) % r->config.nr;

	return first + after * TURN_BEATS * r->params.heartbeat_ns;
}

u32 raftblk_caller(const struct raftblk_replica *rep, u32 ready)
{
	const struct raft *r = &rep->raft;
	int self = raftblk_config_find(&r->config, r->id);
	const struct raftblk_sender *s;
	u32 opener = 0;

	if (!follows(rep) || !raftblk_config_votes(&r->config, r->id) ||
	    raft_is_aside(r, rep->now) ||
	    !raftblk_config_quorum(&r->config, (ready & 0xffff) | 1U << self))
		return 0;
	raftblk_for_each(s, rep->senders.sender) {
		if (!calls_lately(rep, s) || s->heard_at < s->calls_since + turn_ns(rep, s))
			continue;
		if (wants_leader(rep, s))
			return s->node;
		/* The volume is another machine's.  Only the leader knows if that one is gone. */
		if (s->wish.stalled && !raftblk_ban_is_committed(rep, s->node))
			opener = s->node;
	}
	return opener;
}

/* ---- the leader ---- */

/*
 * Until its no-op is committed, a leader serves nobody, so all writers call the followers.  On slow
 * disks that takes long enough for a follower to ask.  Leadership would then go round forever.
 */
static bool calls_may_be_old(const struct raftblk_replica *rep)
{
	return !rep->told.leads ||
	       rep->now < rep->told.lead_since + (GAP_BEATS + 1) * rep->raft.params.heartbeat_ns;
}

/* A witness cannot take over.  But a leader that is wanted and idle makes way after a while. */
void raftblk_caller_told(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	struct raft *r = &rep->raft;
	int slot = raftblk_config_find(&r->config, m->from);

	if (!raft_leads(r) || m->term != r->term || slot < 0 || calls_may_be_old(rep) ||
	    !raftblk_is_user(rep, m->ack.caller))
		return;
	/* An open that would be refused must not take leadership from the owner. */
	if (!rep->super.shard && m->ack.caller != rep->track.writers.owner.node &&
	    raftblk_owner_blocks(rep) > 0)
		return;
	raftblk_hand_over(rep, slot);
}
