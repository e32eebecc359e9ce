// SPDX-License-Identifier: GPL-2.0
/* What a pause promises: to the one who asks, and to the writers. */
#include "sim.h"

/**
 * struct watched - the last pause of a member in this @life, by its own clock
 * @since: 0: it has ended, at @ended_at
 * @last: the last entry of the log at its beginning
 */
static struct watched {
	u32 life;
	u64 nonce, since, ended_at, last;
} watched[SIM_GROUPS * SIM_PEERS];

/* This shares no code with pause_limit(). */
static u64 limit(void)
{
	u64 timeout = sim.set.params.io_timeout_ns, ns = min(2500 * MSEC, ELECTION * 5 / 2);

	return timeout ? min(ns, timeout / 2) : ns;
}

static void begins(const struct node *n, struct watched *w, u64 now)
{
	struct shot *shot = snapshot_find(n->group, n->rep.pause.nonce);

	trace("node %u/%u: pauses its log at %llu", n->group, n->id,
	      (unsigned long long)n->rep.log.last);
	COUNT(log_pauses);
	if (w->ended_at && now < w->ended_at + ELECTION)
		sim_fail("node %u: pauses again, and the writers have had no time", n->id);
	if (shot->paused[n->slot] == n->life)
		sim_fail("node %u: begins a pause that has ended", n->id);
	shot->paused[n->slot] = n->life;
	*w = (struct watched){ n->life, shot->nonce, now, 0, n->rep.log.last };
}

void pause_watch(const struct node *n, u64 now)
{
	const struct raft *r = &n->rep.raft;
	bool on = r->lead.paused && r->role == RAFT_LEADER && !n->rep.fault && !n->stopping;
	struct watched *w = &watched[n - node];

	if (w->life != n->life)
		*w = (struct watched){ .life = n->life };
	if (w->since && (!on || w->nonce != n->rep.pause.nonce)) {
		trace("node %u/%u: its pause has ended", n->group, n->id);
		sim.count->log_pauses_expired += now >= w->since + limit();
		w->since = 0;
		w->ended_at = now;
	}
	if (!on)
		return;
	if (!w->since)
		begins(n, w, now);
	/* A machine that was frozen may be late, but its timer is due then. */
	if (raftblk_replica_deadline(&n->rep) > w->since + limit())
		sim_fail("node %u: lets writes wait for a pause beyond its limit", n->id);
	if (n->rep.log.last != w->last)
		LOST("node %u: appends in a pause", n->id);
}

static void check_begun(const struct node *n, struct raftblk_point end, u64 committed)
{
	if (!end.index || check_committed_term(n->group, end.index) != end.term)
		sim_fail("node %u: names entry %llu for a snapshot, which is not committed", n->id,
			 (unsigned long long)end.index);
	if (end.index < committed)
		sim_fail("node %u: names entry %llu for a snapshot, and %llu was committed before",
			 n->id, (unsigned long long)end.index, (unsigned long long)committed);
}

/* A copy that has acknowledged the entry may have been freed since. */
static void check_awaited(const struct node *n, u32 machine)
{
	const struct raftblk_config *c = &n->rep.raft.config;

	for (u32 i = 0; i < c->nr; i++) {
		const struct node *m = node_in(n->group, c->member[i].id);

		if (m && c->member[i].machine == machine && raftblk_member_votes(&c->member[i]) &&
		    m->dur_last < n->rep.log.last && m->stable_term <= n->rep.raft.term)
			LOST("node %u: says that node %u has stored its last entry", n->id, m->id);
	}
}

void pause_check_answer(const struct node *n, const struct raftblk_change *c, u64 committed)
{
	if (!c->status && c->asker.kind == RAFTBLK_ASKER_CLIENT)
		sim_fail("node %u: lets a client ask about a pause", n->id);
	if (!c->status && c->pause_op == RAFTBLK_PAUSE_BEGIN)
		check_begun(n, c->end, committed);
	if (!c->status && c->pause_op == RAFTBLK_PAUSE_AWAIT && n->rep.raft.lead.paused)
		check_awaited(n, c->to);
}

/* With the module's times, this is 3 s. */
void pause_check_write(u64 since, int status)
{
	sim.count->calm_writes_paused += sim.now - since > limit() / 2;
	if (status == -ETIMEDOUT || sim.now - since > limit() + ELECTION / 2)
		sim_fail("a write ends with %d after %llu ms, and there were only pauses", status,
			 (unsigned long long)((sim.now - since) / MSEC));
}
