// SPDX-License-Identifier: GPL-2.0
/*
 * The witness of a pool's volume gets entries only while a commit needs it.  When its log can no
 * longer help the other copy, the leader goes on alone.  See Documentation/internals/witness.md.
 */
#include "raft_internal.h"

/* A resting witness gets a boundary after this many election times, so a dead disk shows. */
#define REFRESH_TIMES	60

void raft_witness_find(struct raft *r)
{
	u32 i, flags = 0;

	for (i = 0; i < r->config.nr; i++)
		flags |= r->config.member[i].flags;
	r->witness.on = r->witness.pool && flags & (RAFTBLK_MEMBER_WITNESS | RAFTBLK_MEMBER_ALONE);
}

void raft_set_pool(struct raft *r, u64 clock)
{
	r->witness.pool = true;
	r->witness.clock = clock;
	raft_witness_find(r);
}

bool raft_may_rest(const struct raft *r, u32 slot)
{
	return r->witness.on && !raftblk_member_has_data(&r->config.member[slot]);
}

bool raft_needs_catchup(const struct raft *r, u32 slot)
{
	return r->peer[slot].progress == RAFT_BEHIND && !raft_may_rest(r, slot);
}

bool raft_catches_up(const struct raft *r, u32 slot)
{
	return r->peer[slot].incomplete && !raft_may_rest(r, slot);
}

static bool is_copy(const struct raftblk_member *m)
{
	return raftblk_member_votes(m) && raftblk_member_has_data(m);
}

/* ---- alone: what consensus relies on ---- */

bool raft_leaves_lead_to_other(const struct raft *r)
{
	u32 id = raftblk_config_alone_id(&r->config);

	return id && id != r->id;
}

/*
 * Every later leader has the entries that a majority has committed.  So it has this configuration,
 * and then it is this member.  Or it has a later one, which comes after all that is committed here.
 */
static bool commits_alone(const struct raft *r)
{
	return raftblk_config_alone_id(&r->config) == r->id && raft_leads(r) &&
	       r->config.index <= r->commit;
}

/*
 * A witness that was restored from an old image could elect the other copy.  So commit only entries
 * that were made during the lease.  Nobody was elected before these entries were made.
 */
u64 raft_alone_commit(const struct raft *r)
{
	u64 index = r->commit, last = r->log->durable;
	u32 end_ms;

	if (!commits_alone(r) || !r->lead.lease_from || r->lead.lease_from == RAFT_NEVER)
		return 0;
	if (r->witness.paced)
		last = min(last, r->witness.released);
	end_ms = div64_u64(r->lead.lease_from + raft_lease_ns(r), RAFTBLK_NSEC_PER_MSEC);
	while (index < last && (s32)(end_ms - raftblk_log_entry(r->log, index + 1)->at_ms) > 0)
		index++;
	return index;
}

int raft_propose_alone(struct raft *r, u64 now, bool alone)
{
	u64 index;

	r->incoming = r->config;
	raftblk_config_set_alone(&r->incoming, alone ? r->id : 0,
				 div64_u64(now + r->witness.clock, RAFTBLK_NSEC_PER_SEC));
	return raft_propose_config(r, now, &r->incoming, &index);
}

/* ---- what a witness gets ---- */

bool raft_rests(const struct raft *r, u32 slot)
{
	if (r->role != RAFT_LEADER || !raft_may_rest(r, slot))
		return false;
	return !raftblk_member_votes(&r->config.member[slot]) || commits_alone(r) ||
	       (!r->witness.awake && r->witness.released <= r->commit);
}

/*
 * A member that knows that this leader is alone does not stand for election.  If it had an entry
 * that this leader loses in a crash, it would not vote for this leader either.
 */
static u64 last_to_send(const struct raft *r)
{
	return raftblk_config_alone_id(&r->config) ||
	       raftblk_config_alone_id(raft_config_committed(r)) ? r->log->durable : r->log->last;
}

u64 raft_send_limit(const struct raft *r, u32 slot)
{
	if (r->role != RAFT_LEADER || !r->witness.on)
		return r->log->last;
	if (raft_rests(r, slot))
		return 0;
	if (raft_may_rest(r, slot) && !r->witness.awake)
		return min(last_to_send(r), r->witness.released);
	return last_to_send(r);
}

bool raft_witness_lacks(const struct raft *r, u32 slot)
{
	const struct raft_witness *w = &r->witness;
	u64 match = r->peer[slot].match;

	return match < raft_send_limit(r, slot) || (match < w->due && w->due <= w->boundary);
}

/*
 * A witness needs no entry that was committed without it, because the copies have that entry.  So
 * it gets a boundary, even if this log has the entries.  They would have to cross its link first.
 */
bool raft_witness_skips(const struct raft *r, u32 slot)
{
	return raft_may_rest(r, slot) && r->peer[slot].next <= r->witness.boundary;
}

/*
 * A copy that lacks committed entries would never catch up if the writes were faster than it.  So
 * the writes go on without it at half its speed.
 */
void raft_copy_stored(struct raft *r, u64 now, u32 slot, u64 index)
{
	struct raft_witness *w = &r->witness;
	struct raft_peer *p = &r->peer[slot];
	u64 before = min(p->stored, index);

	p->stored = index;
	if (index == before || !is_copy(&r->config.member[slot]))
		return;
	p->stored_at = now;
	p->awaited = false;
	if (index < r->commit)
		w->released = min(max(w->released, r->commit) + index / 2 - before / 2,
				  r->log->last);
	else if (commits_alone(r) && !raft_is_self(r, slot))
		w->released = max(w->released, index);
}

/*
 * This log has to keep the entries after the boundary until the copy is ready for them.  So writes
 * wait for it, but only once as long as it stores nothing.
 */
void raft_copy_returns(struct raft *r, u64 now, u32 slot)
{
	struct raft_peer *p = &r->peer[slot];

	if (!commits_alone(r) || !is_copy(&r->config.member[slot]) || p->awaited)
		return;
	p->awaited = true;
	p->stored_at = now;
	r->witness.paced = true;
}

/* ---- the leader looks at the copies ---- */

/* Does the copy in @slot store what it gets, and will it stay? */
static bool copy_works(const struct raft *r, u64 now, u32 slot)
{
	const struct raft_peer *p = &r->peer[slot];
	u64 patience = r->params.election_ns / 2;

	if (now < p->leaves_until ||
	    (now >= p->stored_at + patience && raft_lag_ns(r, now, slot) >= patience))
		return false;
	if (raft_is_self(r, slot))
		return !r->stuck.disk;
	return !p->recall.gone && !p->disk_stuck && (p->progress != RAFT_BEHIND || p->awaited) &&
	       now < max(p->recall.spoke_at, r->quiet.ended_at) + patience;
}

/*
 * Could @copy get all that it lacks from the log of @witness?  A copy has what it has promised to
 * an earlier leader, and all before a boundary of the witness.
 */
static bool witness_can_help(const struct raft_peer *witness, const struct raft_peer *copy)
{
	u64 has = max(copy->counted, copy->recall.promise.index);

	return !copy->incomplete && (!witness->log_wrapped || witness->log_first <= has + 1);
}

/* Without another copy, the witness's log is of use to this leader until it wraps. */
static bool witness_is_outrun(const struct raft *r, const struct raft_peer *witness)
{
	bool outrun = witness->log_wrapped;
	u32 i;

	for (i = 0; i < r->config.nr; i++) {
		if (raft_is_self(r, i) || !is_copy(&r->config.member[i]))
			continue;
		if (witness_can_help(witness, &r->peer[i]))
			return false;
		outrun = true;
	}
	return outrun;
}

/* Return the witness that is a majority together with this leader, or NULL. */
static const struct raft_peer *tie_breaker(const struct raft *r)
{
	int self = raftblk_config_find(&r->config, r->id);
	u32 i;

	if (self < 0 || !is_copy(&r->config.member[self]))
		return NULL;
	for (i = 0; i < r->config.nr; i++)
		if (raft_may_rest(r, i) && raftblk_member_votes(&r->config.member[i]) &&
		    raftblk_config_quorum(&r->config, 1U << self | 1U << i))
			return &r->peer[i];
	return NULL;
}

/* @others: the other copies that work */
static bool should_be_alone(const struct raft *r, u32 others)
{
	const struct raft_peer *witness = tie_breaker(r);
	u32 i;

	if (!witness)
		return false;
	if (!raftblk_config_alone_id(&r->config))
		return r->witness.awake && witness_is_outrun(r, witness) &&
		       (!others || r->peer[__ffs64(others)].incomplete);
	for (i = 0; i < r->config.nr; i++)
		if (others & 1U << i && raft_is_whole(&r->peer[i]) &&
		    r->peer[i].counted >= r->commit)
			return false;
	return true;
}

void raft_witness_step(struct raft *r, u64 now)
{
	struct raft_witness *w = &r->witness;
	u32 i, counting = 0, others = 0;
	bool alone;

	for (i = 0; i < r->config.nr; i++) {
		if (!is_copy(&r->config.member[i]) || !copy_works(r, now, i))
			continue;
		others |= !raft_is_self(r, i) << i;
		counting |= (raft_is_self(r, i) || raft_is_whole(&r->peer[i])) << i;
	}
	w->awake = !raftblk_config_quorum(&r->config, counting);
	w->paced = others;
	if (now >= w->refresh_at) {
		w->due = max(w->due, w->boundary);
		w->refresh_at = now + REFRESH_TIMES * r->params.election_ns;
	}
	raft_lead_commit(r);
	alone = should_be_alone(r, others);
	if (alone != !!raftblk_config_alone_id(&r->config) && !raftblk_config_is_joint(&r->config))
		raft_propose_alone(r, now, alone);
}

void raft_witness_begin(struct raft *r, u64 now)
{
	struct raft_witness *w = &r->witness;

	w->due = r->log->last;
	w->released = 0;
	w->refresh_at = now + REFRESH_TIMES * r->params.election_ns;
	if (w->on)
		raft_witness_step(r, now);
}
