// SPDX-License-Identifier: GPL-2.0
/*
 * A leader whose disk is far slower than the others hands leadership over.
 *
 * The others commit without the leader's disk.  But the leader appends nothing while too much waits
 * for its own apply, so its disk sets the speed in the end.  A follower just falls behind.  See "A
 * slow disk" in Documentation/internals/speed.md.
 */
#include "io.h"

#define AWAY_SPANS	30	/* how long the copy has to keep up, in params.slow_ns */
#define DOUBLINGS	4	/* each hand-over in a row doubles that time */

static u64 away_ns(const struct raftblk_replica *rep)
{
	return AWAY_SPANS * rep->params.slow_ns << rep->slow.doublings;
}

/* A disk that keeps up has about one batch to apply.  The backlog has room for at least two. */
static bool keeps_up(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	return !r->incomplete && !r->follow.behind && !r->stuck.disk &&
	       raftblk_apply_left(rep) <= raftblk_batch_bytes(rep) / 2 * 3;
}

/* ---- the leader ---- */

/* Do more writes wait for room than for their commit?  Then they could be twice as fast. */
static bool most_writes_wait(const struct raftblk_replica *rep)
{
	u32 open = rep->log.last - rep->raft.commit;
	u32 waiting = raftblk_writes_waiting(rep, open + 1).nr;

	return waiting > open;
}

void raftblk_slow_note(struct raftblk_replica *rep)
{
	struct raftblk_slow *s = &rep->slow;

	if (s->held_at)
		s->held_ns += rep->now - s->held_at;
	s->held_at = raft_leads(&rep->raft) && !keeps_up(rep) && most_writes_wait(rep) ?
		     rep->now : 0;
}

static bool has_time_to_spare(const struct raftblk_replica *rep, u32 slot)
{
	const struct raft_peer *p = &rep->raft.peer[slot];

	return rep->owed[slot].spare && raftblk_follows_closely(rep, p) &&
	       p->counted + RAFT_HAND_OVER_LAG >= rep->raft.commit;
}

/* Return the member that is to lead, or 0 if no majority could do far better without this one. */
static u32 choose_successor(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	const struct raft_peer *best;
	u32 i, mask = 0;

	for (i = 0; i < r->config.nr; i++)
		if (r->peer[i].id != r->id && has_time_to_spare(rep, i))
			mask |= 1U << i;
	best = raft_furthest(r, mask);
	return best && raftblk_config_quorum(&r->config, mask) ? best->id : 0;
}

/* Only the leader compares the copies, so a transfer would end that. */
static bool must_stay(const struct raftblk_replica *rep)
{
	return raftblk_only_leader_writes(rep) || raftblk_ini_must_lead(&rep->ini) ||
	       rep->verify.state != RAFTBLK_VERIFY_OFF;
}

/* Leadership may come back at once, for example because a writer reaches no other member. */
static void hand_over(struct raftblk_replica *rep)
{
	struct raftblk_slow *s = &rep->slow;
	struct raft *r = &rep->raft;
	u32 to = choose_successor(rep);

	if (!to || !raft_leads(r) || must_stay(rep) || !raft_transfer_due(r, rep->now) ||
	    (s->handed_at && rep->now < s->handed_at + away_ns(rep)) ||
	    raft_transfer(r, rep->now, to))
		return;
	if (s->handed_at && rep->now < s->until + 2 * away_ns(rep))
		s->doublings = min_t(u32, s->doublings + 1, DOUBLINGS);
	else
		s->doublings = 0;
	s->handed_at = rep->now;
	s->until = rep->now + away_ns(rep);
}

/* ---- each member ---- */

/*
 * Apply is paced, so the time in which it has nothing in flight shows how much more it could do.
 * Two looks in a row have to agree, so that the others have seen the same load as the leader.
 */
void raftblk_slow_step(struct raftblk_replica *rep)
{
	struct raftblk_slow *s = &rep->slow;
	u64 passed = rep->now - s->looked_at;
	bool was_held = s->held;

	if (!rep->params.slow_ns || passed < rep->params.slow_ns / 2)
		return;
	raftblk_slow_note(rep);
	s->held = s->held_ns > passed / 2;
	s->held_ns = 0;
	s->spare = raftblk_timing_take_busy_ns(rep) < passed / 2 && keeps_up(rep);
	s->looked_at = rep->now;
	if (raftblk_disk_is_slow(rep) && !keeps_up(rep))
		s->until = rep->now + away_ns(rep);
	if (s->held && was_held)
		hand_over(rep);
}

void raftblk_slow_tell(const struct raftblk_replica *rep, struct raftblk_msg *m)
{
	m->ack.slow = raftblk_disk_is_slow(rep) && !raftblk_ini_must_lead(&rep->ini);
	m->ack.spare = rep->slow.spare && keeps_up(rep) && !raftblk_disk_is_slow(rep);
}
