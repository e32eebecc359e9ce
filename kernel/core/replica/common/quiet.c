// SPDX-License-Identifier: GPL-2.0
/* When a shard or a volume of a pool goes quiet, and what wakes it.  See also raft_quiet.c. */
#include "common.h"

#define IDLE_TIMES	10	/* in election times */

void raftblk_replica_stir(struct raftblk_replica *rep, u64 now)
{
	raftblk_replica_wake(rep, now);
	rep->quiet.stirred_at = now;
	raft_quiet_end(&rep->raft, now, true);
}

/* A follower that is asked for its vote does not wait for the leader once more. */
void raftblk_quiet_hears(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	if (m->type == RAFTBLK_MSG_HEARTBEAT || m->type == RAFTBLK_MSG_HEALTH ||
	    (m->type == RAFTBLK_MSG_HEARTBEAT_RESP && !m->ack.wake))
		return;
	rep->quiet.stirred_at = rep->now;
	raft_quiet_end(&rep->raft, rep->now,
		       m->type != RAFTBLK_MSG_PREVOTE_REQ && m->type != RAFTBLK_MSG_VOTE_REQ);
}

void raftblk_quiet_step(struct raftblk_replica *rep, bool busy, bool written)
{
	struct raftblk_quiet *q = &rep->quiet;
	struct raft *r = &rep->raft;

	q->written = written;
	busy |= written;
	raft_set_busy(r, busy);
	if (busy || (r->role == RAFT_LEADER && q->last != rep->log.last)) {
		q->stirred_at = rep->now;
		raft_quiet_end(r, rep->now, true);
	}
	q->last = rep->log.last;
	q->stirred_at = max(q->stirred_at, r->quiet.ended_at);
	if (!r->quiet.on && rep->now >= q->stirred_at + IDLE_TIMES * r->params.election_ns &&
	    raft_is_settled(r, rep->now))
		raft_quiet_begin(r, rep->now);
}
