// SPDX-License-Identifier: GPL-2.0
/*
 * Orders of events that chance hardly ever gives.  Some runs begin with one of them, on four
 * members and two clients.  The usual checks judge it.
 */
#include "sim.h"

#define ROOT	1U	/* as a set of groups */

static void cut_off(const struct machine *m, u32 groups)
{
	for_each_machine(other)
		net_cut(m, other, groups);
}

static struct machine *machine_but(const struct machine *but)
{
	struct machine *m;

	do
		m = machine_any();
	while (m == but);
	return m;
}

static struct worker *copy_that(u32 shard, bool leads)
{
	for (;; pass(10 * MSEC)) {
		struct worker *w = &machine[rnd(MEMBERS)].copy[shard];

		if (w->up && raft_leads(&w->rep.raft) == leads)
			return w;
	}
}

static void stop(struct worker *w)
{
	net_close(w, 1000, false);
	worker_kill(w);
}

/* ---- a late claim ---- */

static void restart_copies(void)
{
	pass(ELECTION);
	for_each_machine(m)
		stop(&m->copy[1]);
	pass(ELECTION / 10);
	for_each_machine(m)
		if (m->copy[1].disk.exists)
			worker_start(&m->copy[1]);
}

/* A copy misses more than a log holds, catches up, and leads. */
static void lead_from_boundary(struct worker *away, struct machine *writer)
{
	for (u32 i = 0; i < 2 * LOG_ENTRIES; i++) {
		user_request(writer, RAFTBLK_OP_WRITE, i % 4);
		user_await(writer);
	}
	worker_start(away);
	pass(ELECTION);
	tool_transfer(away);
}

/* A machine has got the root, but makes its claims only after another one has had the device. */
static void late_claim(void)
{
	struct machine *late = machine_any(), *next = machine_but(late);
	struct worker *away = chance(250) ? copy_that(1, false) : NULL;

	if (!user_open_root(late))
		return;
	cut_off(late, ROOT);
	if (away)
		stop(away);
	user_insist(next);
	user_touch_all(next, RAFTBLK_OP_WRITE);
	if (away)
		lead_from_boundary(away, next);
	else if (chance(300))
		restart_copies();
	if (chance(500)) {
		user_close(next);
		if (!machine_is_client(next) && machine_is_client(late))
			tool_remove(next);
	}
	pass(ELECTION);
	user_claim(late);
}

/* The right ends before the claims, and no shard has heard of that machine. */
static void ended_right(void)
{
	struct machine *late = machine_any();

	tool_share(true);
	if (!user_open_root(late))
		return;
	cut_off(late, ROOT);
	pass(3 * ELECTION);
	tool_share(false);
	user_claim(late);
}

/* The old owner reaches all but the root, and the next one all but a shard. */
static void missing_claim(void)
{
	struct machine *old = &machine[MEMBERS], *next = &machine[MEMBERS + 1];

	user_insist(old);
	cut_off(old, ROOT);
	cut_off(next, 1U << 2);
	pass(3 * ELECTION);
	user_open(next);
	user_request(old, RAFTBLK_OP_WRITE, STRIPE);
}

/* ---- old leaders and old rosters ---- */

/* The leader of a quiet shard is replaced without a word, and then its machine reads. */
static void quiet_leader(void)
{
	struct machine *old, *next;

	pass(REST_NS);
	old = copy_that(1, true)->machine;
	next = machine_but(old);
	cut_off(old, 1U << 1);
	user_insist(next);
	user_touch_all(next, RAFTBLK_OP_WRITE);
	user_request(old, RAFTBLK_REQ_READ, 0);
}

/* A client is removed.  It reaches only one machine, which has not heard of that, and leads. */
static void old_roster(void)
{
	struct machine *client = &machine[MEMBERS];
	struct worker *copy = copy_that(1, false);

	cut_off(copy->machine, ROOT);
	for_each_machine(m)
		if (m != copy->machine)
			net_cut(client, m, ~0U);
	tool_remove(client);
	pass(ELECTION);
	tool_transfer(copy);
	user_request(client, RAFTBLK_REQ_READ, 0);
}

void ambush(void)
{
	static void (*const all[])(void) = {
		late_claim, late_claim, late_claim, late_claim,
		ended_right, missing_claim, quiet_leader, old_roster,
	};

	COUNT(ambushes);
	all[rnd(ARRAY_SIZE(all))]();
	pass(2 * ELECTION);
	net_heal();
}
