// SPDX-License-Identifier: GPL-2.0
/*
 * A leader that cannot commit makes way for a member that can.
 *
 * Heartbeats show that it is alive, not that it is useful: its disk may not answer, or only small
 * packets may reach the others.  The reason does not matter.  What matters is whether the others
 * could do better without it.  If not, for example because all disks hang at once, it stays.
 */
#include "raft_internal.h"

/* How long a leader waits for a commit before it gives up, in election times. */
#define RAFT_PATIENCE_MIN	8
#define RAFT_PATIENCE_MAX	32
/* How long a member that wants to lead may take to ask again, in election times. */
#define RAFT_ASKS_AGAIN		3

static bool raft_has_asked(const struct raft *r, u64 now, const struct raft_peer *p)
{
	return p->asked_at && now < p->asked_at + RAFT_ASKS_AGAIN * r->params.election_ns;
}

/* Two members may have the same bit, but that does no harm. */
static u32 raft_bit(const struct raft_peer *p)
{
	return 1U << p->id % 32;
}

u32 raft_askers(const struct raft *r, u64 now)
{
	u32 i, mask = 0;

	for (i = 0; i < r->config.nr; i++)
		if (raft_has_asked(r, now, &r->peer[i]))
			mask |= raft_bit(&r->peer[i]);
	return mask;
}

void raft_askers_told(struct raft *r, u64 now, u32 mask)
{
	u32 i;

	for (i = 0; i < r->config.nr; i++) {
		if (raft_is_self(r, i) || !(mask & raft_bit(&r->peer[i])))
			continue;
		r->peer[i].asked_at = now;
		if (r->peer[i].id == r->device.owner.node)
			raft_lead_wanted(r, now);
	}
}

/*
 * Could this peer be part of a working majority without this leader?  Yes, if it answers this
 * leader, is complete, and its disk answers.  Also yes if it has asked this member or a follower
 * for votes lately, even if it does not hear this leader: a member asks only if it is complete and
 * its disk answers.
 */
static bool raft_is_fit(const struct raft *r, u64 now, const struct raft_peer *p)
{
	if (raft_has_asked(r, now, p))
		return true;
	return p->lease_at && now < p->heard_at + r->params.election_ns && !p->disk_stuck &&
	       (raft_may_rest(r, p - r->peer) || (raft_is_whole(p) && p->progress != RAFT_BEHIND));
}

/* Is there a majority of members that work, and another member in it that can lead? */
static bool raft_others_can(const struct raft *r, u64 now)
{
	bool can_lead = false;
	u32 mask = 0;
	u32 i;

	for (i = 0; i < r->config.nr; i++) {
		const struct raftblk_member *m = &r->config.member[i];

		if (raft_is_self(r, i) ? r->stuck.disk : !raft_is_fit(r, now, &r->peer[i]))
			continue;
		mask |= 1U << i;
		can_lead |= !raft_is_self(r, i) && (m->flags & RAFTBLK_MEMBER_NEW) &&
			    raftblk_member_has_data(m);
	}
	return can_lead && !raftblk_config_alone_id(&r->config) &&
	       raftblk_config_quorum(&r->config, mask);
}

void raft_patience_reset(struct raft *r)
{
	r->stuck.patience = RAFT_PATIENCE_MIN * r->params.election_ns;
}

/* If the others store their votes slowly, they need longer to elect one of themselves. */
static u64 raft_least_pause(const struct raft *r)
{
	return min(max(r->stuck.patience, RAFT_PATIENCE_MIN * r->stuck.elected_in),
		   RAFT_PATIENCE_MAX * r->params.election_ns);
}

static u64 raft_longer(const struct raft *r, u64 ns)
{
	return min(2 * ns, RAFT_PATIENCE_MAX * r->params.election_ns);
}

void raft_lead_wanted(struct raft *r, u64 now)
{
	r->stuck.wanted_at = now;
}

void raft_leader_unreached(struct raft *r, u64 now)
{
	r->stuck.unreached = r->leader;
	r->stuck.unreached_at = now;
}

/*
 * A witness must not hand leadership straight back to the leader that has made way for a writer.
 * The other members lack that leader's last entries, so they get an election time to fetch them.
 */
u32 raft_passed_over(const struct raft *r, u64 now)
{
	int slot = raftblk_config_find(&r->config, r->stuck.unreached);

	if (!r->stuck.unreached || slot < 0 || now >= r->lead.since + r->params.election_ns ||
	    now >= r->stuck.unreached_at + RAFT_PATIENCE_MIN * r->params.election_ns)
		return 0;
	return 1U << slot;
}

/* Has this leader nothing to do: no entry to commit, and no member that wants leadership? */
static bool raft_lead_is_idle(const struct raft *r, u64 now)
{
	u64 asks_again_ns = RAFT_ASKS_AGAIN * r->params.election_ns;

	return raft_leads(r) && r->commit == r->log->last &&
	       (!r->stuck.wanted_at || now >= r->stuck.wanted_at + asks_again_ns);
}

/*
 * Step down if this leader cannot commit, but another member could.  Return true if it did.
 *
 * If its disk answers, the reason is elsewhere, for example in the network.  Then this member could
 * be elected again at once, or get leadership back as the owner of the device, and fail again.  So
 * it does not lead for a while.  This pause becomes longer each time, until the member has
 * committed more than its no-op.  Otherwise two such members could take turns forever.
 */
bool raft_lead_gives_up(struct raft *r, u64 now)
{
	if (r->commit != r->stuck.moved_commit)
		raft_patience_reset(r);
	if (raft_leads(r) && r->commit > r->lead.term_start)
		r->stuck.pause = 0;
	if (r->commit != r->stuck.moved_commit || raft_lead_is_idle(r, now))
		r->stuck.moved_at = now;
	r->stuck.moved_commit = r->commit;
	/* Even if this disk hangs, wait: others may hang as well, and need time to say so. */
	if (now < (r->stuck.disk ? r->stuck.since + r->params.election_ns :
				   r->stuck.moved_at + r->stuck.patience))
		return false;
	if (!raft_others_can(r, now))
		return false;
	if (!r->stuck.disk) {
		r->stuck.pause = max(raft_longer(r, r->stuck.pause), raft_least_pause(r));
		r->stuck.aside_until = now + r->stuck.pause;
		r->stuck.patience = raft_longer(r, r->stuck.patience);
	}
	raft_become_follower(r, now, r->term, 0);
	return true;
}

bool raft_is_aside(const struct raft *r, u64 now)
{
	return r->stuck.disk || now < r->stuck.aside_until;
}

bool raft_is_spare(const struct raft *r, u64 now)
{
	u32 i, mask = 0;

	for (i = 0; i < r->config.nr; i++)
		if (!raft_is_self(r, i) &&
		    now < r->peer[i].took_part_at + RAFT_PATIENCE_MIN * r->params.election_ns)
			mask |= 1U << i;
	return raftblk_config_quorum(&r->config, mask);
}

void raft_disk_stuck(struct raft *r, u64 now, bool stuck)
{
	if (stuck == r->stuck.disk)
		return;
	r->stuck.disk = stuck;
	r->stuck.since = now;
	if (r->role == RAFT_FOLLOWER)
		raft_election_reset(r, now);
	else if (r->role != RAFT_LEADER)
		raft_become_follower(r, now, r->term, 0);
}
