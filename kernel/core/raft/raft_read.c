// SPDX-License-Identifier: GPL-2.0
/* Reads: lease and ReadIndex (thesis, 6.4). */
#include "raft_internal.h"

u64 raft_lease_ns(const struct raft *r)
{
	return r->params.withhold_ns / 100 * r->params.lease_percent;
}

/*
 * A member that has answered a heartbeat elects no other leader for withhold_ns after
 * receiving it.  So a lease that is shorter and starts when the heartbeat was sent is safe,
 * as long as clocks drift apart by less than the difference.
 *
 * A leader that has no vote has no lease, because there may be a single voter, which elects itself
 * at once without asking anybody.
 */
u64 raft_lease_until(const struct raft *r, u64 now)
{
	if (!r->lead.lease_from || !raft_leads(r) || r->lead.lease_lost ||
	    r->params.quorum_reads || !raft_has_vote(r))
		return 0;
	return min(r->lead.lease_from, now) + raft_lease_ns(r);
}

/*
 * A majority has answered a heartbeat that was sent at lease_from, and each of these members then
 * withheld its vote for withhold_ns.  After a TIMEOUT_NOW, votes are not withheld, so count less.
 *
 * A new leader may have inherited a change of members.  Until that is committed, a follower may be
 * the only voter in its own configuration, and then elects itself without waiting.
 */
u64 raft_leads_until(const struct raft *r, u64 now)
{
	if (r->role != RAFT_LEADER || !r->lead.lease_from ||
	    (!raft_leads(r) && r->config.index > r->commit))
		return 0;
	return min(r->lead.lease_from, now) + r->params.election_ns -
	       (r->lead.lease_lost ? r->params.withhold_ns : 0);
}

void raft_lease_renew(struct raft *r)
{
	u64 value[RAFTBLK_MAX_MEMBERS];
	u32 i;

	for (i = 0; i < r->config.nr; i++)
		value[i] = raft_is_self(r, i) ? RAFT_NEVER : r->peer[i].lease_at;
	r->lead.lease_from = raftblk_config_agreed(&r->config, value);
}

bool raft_lease_valid(const struct raft *r, u64 now)
{
	return now < raft_lease_until(r, now);
}

u64 raft_read_begin(struct raft *r, u64 now)
{
	u32 i;

	r->lead.read_round++;
	if (r->role != RAFT_LEADER || raft_lease_valid(r, now))
		return r->lead.read_round;
	for (i = 0; i < r->config.nr; i++)
		r->peer[i].owe.heartbeat = !raft_is_self(r, i);
	return r->lead.read_round;
}

bool raft_read_confirmed(const struct raft *r, u64 now, u64 round)
{
	u64 value[RAFTBLK_MAX_MEMBERS];
	u32 i;

	if (!raft_leads(r))
		return false;
	if (raft_lease_valid(r, now))
		return true;
	/* Rule 6: an answer to a heartbeat sent before the read confirms nothing. */
	for (i = 0; i < r->config.nr; i++)
		value[i] = raft_is_self(r, i) ? r->lead.read_round : r->peer[i].read_acked;
	return raftblk_config_agreed(&r->config, value) >= round;
}
