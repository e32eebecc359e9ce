// SPDX-License-Identifier: GPL-2.0
/*
 * The leader of a pool's volume appends nothing for a moment, so that the snapshots of all copies
 * end at the same entry.  Each snapshot is checked afterwards (format/snapshot.h), so a pause that
 * ends too early costs only the attempt.
 */
#include "admin.h"

#define PAUSE_NS	(2500 * RAFTBLK_NSEC_PER_MSEC)
#define AWAIT_TIMES	2	/* in election times */

/* A pause must not look like a stall, and must not make a request time out. */
static u64 pause_limit(const struct raftblk_replica *rep)
{
	u64 stall = RAFTBLK_STALL_TIMES * rep->raft.params.election_ns;

	return min_t(u64, PAUSE_NS, min(stall, rep->ini.params.io_timeout_ns ?: stall) / 2);
}

static bool has_ended(const struct raftblk_pause *p, u64 nonce)
{
	const u64 *ended;

	raftblk_for_each(ended, p->ended)
		if (*ended == nonce)
			return true;
	return false;
}

void raftblk_pause_step(struct raftblk_replica *rep)
{
	struct raftblk_pause *p = &rep->pause;
	struct raft *r = &rep->raft;

	if (r->role == RAFT_LEADER && r->term == p->term && r->lead.paused &&
	    !(p->released && p->nr_done >= p->takers) && !raftblk_due(rep, p->until))
		return;
	raft_set_paused(r, false);
	memmove(p->ended + 1, p->ended, sizeof(p->ended) - sizeof(p->ended[0]));
	p->ended[0] = p->nonce;
	p->ended_at = rep->now;
	p->until = 0;
}

/*
 * Have all had their turn who waited for the last pause, which may have been another leader's?
 * This leader sees only some of their writes.  The others, and opens, get an election time.
 */
static bool writers_had_turn(struct raftblk_replica *rep)
{
	u64 since = max(rep->pause.ended_at, rep->told.lead_since);
	const struct list_head *own = &rep->ini.write.waiting;
	const struct raftblk_queue *q = &rep->queue;

	if (!raftblk_due(rep, since + rep->raft.params.election_ns))
		return false;
	if (q->nr && q->write[q->first].came_at <= since)
		return false;
	return list_empty(own) || list_first_entry(own, struct raftblk_req, link)->begun_at > since;
}

/* Let the notes be about @nonce.  Return false if another pause lasts. */
static bool turn_to(struct raftblk_pause *p, u64 nonce)
{
	if (p->nonce != nonce && !p->until) {
		p->nonce = nonce;
		p->nr_done = 0;
		p->released = false;
	}
	return p->nonce == nonce;
}

/* No snapshot counts that has a joint configuration, and a transfer would end the pause. */
static bool may_pause(struct raftblk_replica *rep)
{
	return !rep->raft.lead.transfer_to && !raftblk_config_is_joint(&rep->raft.config) &&
	       writers_had_turn(rep);
}

static int ask_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	struct raftblk_pause *p = &rep->pause;
	struct raft *r = &rep->raft;

	if (!p->until && may_pause(rep)) {
		turn_to(p, c->nonce);
		p->until = raftblk_remind(rep, rep->now + pause_limit(rep));
		p->term = r->term;
		p->takers = c->to;
		raft_set_paused(r, true);
		rep->ini.busy = true;
	}
	if (!p->until || p->nonce != c->nonce)
		return -EAGAIN;
	/* A leader that was replaced would miss writes that have completed. */
	if (!raftblk_change_may_read(rep, c))
		return -EAGAIN;
	/* An entry that is not committed may still be cut. */
	if (r->commit < rep->log.last)
		return -EAGAIN;
	c->end = raftblk_log_point(&rep->log, rep->log.last);
	return 0;
}

static int ask_await(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const struct raft *r = &rep->raft;
	u64 give_up_at = c->asked_at + AWAIT_TIMES * r->params.election_ns;
	int slot = raftblk_config_voter_on(&r->config, c->to);
	u64 stored;

	if (!rep->pause.until || rep->pause.nonce != c->nonce)
		return raftblk_due(rep, give_up_at) ? -ETIMEDOUT : -EAGAIN;
	if (slot < 0)
		return -ENOENT;
	stored = r->peer[slot].id == r->id ? rep->log.durable : r->peer[slot].counted;
	return stored == rep->log.last ? 0 : -EAGAIN;
}

/* A machine may give up before the pause begins.  The pause then does not wait for it. */
static void note_done(struct raftblk_pause *p, u32 machine)
{
	u32 i = 0;

	while (i < p->nr_done && p->done[i] != machine)
		i++;
	if (!machine)
		p->released = true;
	else if (i == p->nr_done && i < ARRAY_SIZE(p->done))
		p->done[p->nr_done++] = machine;
}

int raftblk_pause_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	struct raftblk_pause *p = &rep->pause;

	if (!raftblk_ini_in_pool(&rep->ini))
		return -EOPNOTSUPP;
	if (has_ended(p, c->nonce))
		return c->pause_op == RAFTBLK_PAUSE_DONE ? 0 : -ESTALE;
	/* An earlier change in this round may have made the leader step aside. */
	if (p->until && !rep->raft.lead.paused)
		return -EAGAIN;
	if (c->pause_op == RAFTBLK_PAUSE_BEGIN)
		return ask_begin(rep, c);
	if (c->pause_op == RAFTBLK_PAUSE_AWAIT)
		return ask_await(rep, c);
	if (turn_to(p, c->nonce))
		note_done(p, c->to);
	rep->ini.busy = true;
	return 0;
}
