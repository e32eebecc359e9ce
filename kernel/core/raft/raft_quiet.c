// SPDX-License-Identifier: GPL-2.0
/*
 * A quiet group has nothing to do, and sends few heartbeats.  The replica says when that begins and
 * ends.  See "Quiet shards" in Documentation/internals/shards.md.
 *
 * Only the times after which members suspect each other change.  The lease still runs out, so the
 * first read waits for a round of heartbeats.
 */
#include "raft_internal.h"

#define BEAT_TIMES	5	/* between heartbeats, in election times */
#define LEADER_BEATS	2	/* a leader wakes up when a member has missed this many */
#define FOLLOWER_BEATS	3	/* a follower wakes up when it has missed this many */

static u64 beats(const struct raft *r, u32 nr)
{
	return nr * BEAT_TIMES * r->params.election_ns;
}

static bool lacks_entries(const struct raft *r, u32 slot)
{
	return raft_rests(r, slot) ? raft_witness_lacks(r, slot) :
				     r->peer[slot].counted != r->log->last;
}

/* Does every member answer, and have all that it should have? */
bool raft_is_settled(const struct raft *r, u64 now)
{
	u32 i, reachable = raft_reachable(r, now);

	if (!raft_leads(r) || r->commit != r->log->last || r->lead.transfer_to)
		return false;
	for (i = 0; i < r->config.nr; i++)
		if (!(reachable & (1U << i)) || (!raft_is_self(r, i) && lacks_entries(r, i)))
			return false;
	return true;
}

static void beat(struct raft *r, u64 now)
{
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		r->peer[i].owe.heartbeat = !raft_is_self(r, i);
	r->quiet.beat_at = now + beats(r, 1);
}

void raft_quiet_begin(struct raft *r, u64 now)
{
	r->quiet.on = true;
	beat(r, now);
}

/* Those who have kept the slow pace get the usual time to answer. */
static void wake_leader(struct raft *r, u64 now)
{
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		if (now < r->peer[i].heard_at + beats(r, LEADER_BEATS))
			r->peer[i].heard_at = now;
	r->stuck.moved_at = now;
	r->lead.tick_at = now;
	beat(r, now);
}

static void wake_follower(struct raft *r, u64 now, bool wait)
{
	struct raft_peer *leader = raft_peer(r, r->leader);

	r->quiet.objects = true;
	if (leader)
		leader->owe.heartbeat_resp = true;
	if (wait)
		r->election.heard_leader_at = now;
	raft_election_reset(r, now);
}

void raft_quiet_end(struct raft *r, u64 now, bool wait)
{
	if (!r->quiet.on)
		return;
	r->quiet.on = false;
	r->quiet.ended_at = now;
	if (r->role == RAFT_LEADER)
		wake_leader(r, now);
	else
		wake_follower(r, now, wait);
}

void raft_quiet_heartbeat(struct raft *r, u64 now, bool quiet)
{
	bool was = r->quiet.on;

	r->quiet.objects = quiet && (r->quiet.objects || r->quiet.busy);
	r->quiet.on = quiet && !r->quiet.objects;
	if (was && !r->quiet.on)
		r->quiet.ended_at = now;
}

u64 raft_quiet_deadline(const struct raft *r)
{
	return r->role == RAFT_LEADER ? r->quiet.beat_at :
	       r->election.heard_leader_at + beats(r, FOLLOWER_BEATS);
}

static bool all_keep_pace(const struct raft *r, u64 now)
{
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		if (!raft_is_self(r, i) && now >= r->peer[i].heard_at + beats(r, LEADER_BEATS))
			return false;
	return true;
}

void raft_quiet_tick(struct raft *r, u64 now)
{
	if (now < raft_quiet_deadline(r))
		return;
	if (r->role == RAFT_LEADER && all_keep_pace(r, now))
		beat(r, now);
	else
		raft_quiet_end(r, now, false);
}
