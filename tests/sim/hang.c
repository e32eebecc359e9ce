// SPDX-License-Identifier: GPL-2.0
/*
 * Silent failures: disks that do not answer, for one request or for all, and connections
 * that are lost one by one and in one direction only.
 */
#include "sim.h"

static u64 for_a_while(void)
{
	return ELECTION * rnd_range(1, 30);
}

/* Writes may go on only now, and other faults show only then.  So the verdict needs more time. */
static void fault_ends(void)
{
	if (sim.healing)
		sim.unrest_at = sim.now;
}

static void disk_answers(struct event *ev)
{
	struct node *n = ev->arg;

	trace("machine %u: its disk answers again", n->slot);
	n->disk.hangs = DISK_ANSWERS;
	fault_ends();
}

void hang_disk(struct node *n)
{
	COUNT(hung_disks);
	n->disk.hangs = chance(300) ? DISK_HANGS_ONCE : DISK_HANGS;
	trace("machine %u: its disk does not answer%s", n->slot,
	      n->disk.hangs == DISK_HANGS_ONCE ? " for one request" : "");
}

void hang_link(struct node *from, struct node *to)
{
	bool data = chance(600);

	COUNT(cut_links);
	trace("machine %u is not heard by %u on its connection for %s", from->slot, to->slot,
	      data ? "data" : "control");
	net_cut_link(from, to, data, true);
}

static void links_join(struct event *ev)
{
	net_cut_off(ev->arg, ~0U, false);
	fault_ends();
}

static void some_links(struct node *n)
{
	struct node *m;

	for_each_machine(m) {
		if (m != n && chance(700))
			hang_link(n, m);
		if (m != n && chance(200))
			hang_link(m, n);
	}
	sim_post(for_a_while(), links_join, NULL, n);
}

static void try(struct event *ev)
{
	u32 group = rnd(1 + BORROWERS);
	struct node *n = chance(600) ? leader_of(group) : random_member(group);

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd_range(1, 20 * ELECTION), try, NULL, NULL);
	if (!n)
		return;
	if (chance(500)) {
		some_links(root_of(n));
	} else if (n->disk.hangs == DISK_ANSWERS) {
		hang_disk(n);
		sim_post(for_a_while(), disk_answers, NULL, n);
	}
}

void hang_start(void)
{
	sim_post(rnd_range(1, 10 * ELECTION), try, NULL, NULL);
}
