// SPDX-License-Identifier: GPL-2.0
/* What goes wrong, until sim.heal_at. */
#include "sim.h"

static u64 every;

static u64 before_healing(u64 ns)
{
	return min(ns, sim.heal_at - sim.now);
}

static void boot(struct worker *none, void *data)
{
	machine_boot(*(struct machine **)data);
}

/* Two lives of a member differ only if they begin some time apart. */
static void crash(struct machine *m)
{
	u64 down = ELECTION / 10 + before_healing(rnd(8 * ELECTION));

	machine_crash(m);
	*(struct machine **)event_post(down, boot, NULL, sizeof(m)) = m;
}

static void heal(struct worker *none, void *data)
{
	net_heal();
}

/* Cut @m off from all others or from some, in all groups or in one. */
static void cut(struct machine *m)
{
	u32 groups = chance(500) ? ~0U : 1U << rnd(1 + sim.shards);
	u32 permille = chance(700) ? 1000 : 500;

	COUNT(cuts);
	for_each_machine(other)
		if (chance(permille))
			net_cut(m, other, groups);
	event_post(before_healing(rnd(14 * ELECTION)), heal, NULL, 0);
}

static struct worker *worker_any(struct machine *m)
{
	u32 group = rnd(1 + sim.shards);

	return m->copy[group].up && chance(500) ? &m->copy[group] : &m->worker[group];
}

static void stall(struct machine *m)
{
	u64 ns = rnd(8 * ELECTION);

	if (chance(700))
		return worker_stall(worker_any(m), ns);
	for_each_group(g) {
		worker_stall(&m->worker[g], ns);
		worker_stall(&m->copy[g], ns);
	}
}

/* Return the time until the next fault.  It hits quiet shards, about when the users come back. */
static u64 rest(void)
{
	u64 ns = REST_NS + rnd(8 * ELECTION);

	trace("users and tool rest");
	COUNT(rests);
	sim.rest_until = sim.now + ns + rnd(chance(800) ? ELECTION : REST_NS);
	sim.heal_at = max(sim.heal_at, sim.rest_until + 6 * ELECTION);
	return ns;
}

static void strike(struct worker *none, void *data)
{
	struct machine *m = machine_any();
	u32 what = rnd(100);
	u64 pause = rnd(2 * every);

	if (sim.now >= sim.heal_at)
		return;
	if (what < 20 && m->up) {
		crash(m);
	} else if (what < 22) {
		for_each_machine(each)
			if (each->up)
				crash(each);
	} else if (what < 52) {
		cut(m);
	} else if (what < 72) {
		stall(m);
	} else if (what < 87) {
		COUNT(resets);
		net_close(worker_any(m), 500, false);
	} else if (sim.shards && !sim.rest_until) {
		pause = rest();
	}
	event_post(pause, strike, NULL, 0);
}

void faults_start(void)
{
	every = rnd_range(1, 5) * ELECTION;
	event_post(rnd(every), strike, NULL, 0);
}
