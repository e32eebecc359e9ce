// SPDX-License-Identifier: GPL-2.0
/* Faults that hit only a part of a machine with several groups: a group, thread or connection. */
#include "sim.h"

static void resume(struct event *ev)
{
	node_resume(ev->arg);
}

static void stall(struct node *n, u64 ns)
{
	if (!node_is_at_work(n))
		return;
	COUNT(stalls);
	node_stall(n);
	sim_post(ns, resume, NULL, n);
}

/* A claim is late if the opener sleeps, or a thread does, and the others take the root. */
u64 shards_claim_delay(struct node *n)
{
	if (sim.set.steady || sim.healing || sim.now < sim.rest_until || !chance(300))
		return device_delay();
	if (chance(600))
		stall(n, rnd_range(2, 8) * ELECTION);
	if (chance(500))
		return rnd(8 * ELECTION);
	stall(initiator_at(rnd_range(1, sim.set.shards), n->slot), rnd(8 * ELECTION));
	return device_delay();
}

static void heal(struct event *ev)
{
	net_heal();
}

/* Return the time until the next fault.  It hits quiet shards, about when the users come back. */
static u64 rest(void)
{
	u64 ns = QUIET_NS + rnd(8 * ELECTION);

	trace("programs and tool rest");
	COUNT(rests);
	sim.rest_until = sim.now + ns + rnd(chance(800) ? ELECTION : QUIET_NS);
	sim.set.run_ns = max(sim.set.run_ns, sim.rest_until + 6 * ELECTION);
	return ns;
}

static void strike(struct event *ev)
{
	struct node *root = random_machine(), *copy = random_member(rnd_range(1, BORROWERS));
	u64 pause = rnd(2 * sim.set.fault_every + 2 * ELECTION);
	u32 what = rnd(100), group = rnd(1 + BORROWERS);

	if (sim.healing)
		return;
	if (!root || !copy) {
		;
	} else if (what < 35) {
		trace("machine %u is cut off in group %u", root->slot, group);
		net_cut_off(root, 1U << group, true);
		sim_post(rnd(14 * ELECTION), heal, NULL, NULL);
	} else if (what < 55) {
		stall(chance(500) ? copy : initiator_at(group, root->slot), rnd(8 * ELECTION));
	} else if (what < 70) {
		net_break(initiator_at(copy->group, root->slot), copy);
	} else if (what < 85) {
		copy = chance(500) ? root_of(copy) : copy;
		node_power_cut(copy);
		sim_post(rnd(8 * ELECTION), boot_again, NULL, copy);
	} else if (!sim.rest_until) {
		pause = rest();
	}
	sim_post(pause, strike, NULL, NULL);
}

void shards_start(void)
{
	sim_post(rnd(4 * ELECTION), strike, NULL, NULL);
}
