// SPDX-License-Identifier: GPL-2.0
/* How fast chunks are read for catch-up and verify. */
#include "sync.h"

#define PACE_SLACK_NS	(100 * RAFTBLK_NSEC_PER_MSEC)
#define PACE_QUIET_NS	(20 * RAFTBLK_NSEC_PER_MSEC)
#define PACE_TURN_NS	(50 * RAFTBLK_NSEC_PER_MSEC)

/*
 * A chunk of @bytes is read now, and was due at @at.  Return when the next one is due at this rate.
 * If this chunk is early, because nobody else needs the disk, count from now.  Otherwise many early
 * chunks would add up to a long pause.
 */
static u64 pace_next(const struct raftblk_replica *rep, u64 at, u64 bytes, u64 rate)
{
	u64 earliest = rep->now > PACE_SLACK_NS ? rep->now - PACE_SLACK_NS : 0;

	return min(max(at, earliest), rep->now) + div64_u64(bytes * RAFTBLK_NSEC_PER_SEC, rate);
}

/* This chunk is read now, without the blocks in @skip.  Note when the next one is due. */
void raftblk_serve_pace(struct raftblk_replica *rep, u64 chunk, u64 skip)
{
	u64 blocks = hweight64(raftblk_chunk_blocks(rep, chunk) & ~skip);
	u64 bytes = blocks * RAFTBLK_BLOCK_SECTORS * 512;
	struct raftblk_pace *p = &rep->pace;

	if (rep->params.rate_min)
		p->min_at = pace_next(rep, p->min_at, bytes, rep->params.rate_min);
	if (rep->params.rate_max)
		p->max_at = pace_next(rep, p->max_at, bytes, rep->params.rate_max);
}

/* I/O for users has ended: a write to the log or to the data area, or a read. */
void raftblk_serve_io_ended(struct raftblk_replica *rep)
{
	rep->pace.quiet_at = rep->now + PACE_QUIET_NS;
}

/*
 * Return when the next chunk may be read by work that gives way to users.
 *
 * While there is I/O for users, a chunk is read only if the rate would otherwise fall below
 * rate_min.  A program that sends one request after the other leaves short gaps between them.  If a
 * chunk were read in each gap, most requests would have to wait for a chunk.  So the disk must
 * first have been idle for a moment.
 */
u64 raftblk_serve_pace_at(const struct raftblk_replica *rep)
{
	const struct raftblk_pace *p = &rep->pace;
	u64 at = p->min_at;

	if (!rep->log.nr_writes && !rep->apply.nr && list_empty(&rep->ini.read.reading))
		at = min(at, p->quiet_at);
	return max(at, p->max_at);
}

/*
 * May a chunk be read now for a member that catches up?  The volume lacks a copy until that has
 * ended.  So catch-up gives way to users only half of the time, however fast the disk is.
 */
bool raftblk_serve_has_turn(struct raftblk_replica *rep)
{
	struct raftblk_pace *p = &rep->pace;

	if (!raftblk_due(rep, p->max_at))
		return false;
	if (rep->now >= p->turn_end && raftblk_due(rep, p->turn_end + PACE_TURN_NS))
		p->turn_end = rep->now + PACE_TURN_NS;
	return rep->now < p->turn_end || raftblk_due(rep, raftblk_serve_pace_at(rep));
}

void raftblk_replica_set_rates(struct raftblk_replica *rep, u64 now, u64 rate_min, u64 rate_max)
{
	raftblk_replica_wake(rep, now);
	rep->params.rate_min = rate_min;
	rep->params.rate_max = rate_max;
	/* By the old rates, the next chunk may be due only in the far future. */
	rep->pace.min_at = 0;
	rep->pace.max_at = 0;
}
