// SPDX-License-Identifier: GPL-2.0
/* The nodes of one machine with shards tell each other what is new, as kernel/linux/run does. */
#include "sim.h"

u64 device_delay(void)
{
	return rnd(!sim.set.steady && !sim.healing && chance(20) ? ELECTION / 2 : 100 * USEC);
}

/* This is the rule of the stripes once more, from the shard's side. */
u64 device_sector(u32 group, u64 sector)
{
	if (!sim.set.shards || !group)
		return sector;
	return (sector / STRIPE * sim.set.shards + group - 1) * STRIPE + sector % STRIPE;
}

bool device_serve(struct node *n)
{
	struct raftblk_device *dev = &machine_of(n)->dev;

	if (!sim.set.shards || n != initiator_at(n->group, n->slot) ||
	    !raftblk_device_is_due(dev, n->group, ini_of(n)))
		return false;
	raftblk_device_serve(dev, n->group, ini_of(n), node_now(n));
	sim.count->yields += ini_of(n)->owner.yields;
	return true;
}

static void wakes(struct event *ev)
{
	struct node *n = ev->node;
	const struct raftblk_roster *roster = &machine_of(n)->roster;

	if (n->group && ini_of(n)->roster.version != roster->version)
		raftblk_node_call(ini_of(n), follow_root, node_now(n), roster);
	node_run(n);
}

void device_spread(struct node *root)
{
	struct machine *m = machine_of(root);
	bool roster = m->roster.version != ini_of(root)->roster.version;
	bool news = m->news != m->dev.news;

	if (roster)
		m->roster = ini_of(root)->roster;
	/* The tool stores a client's newest view, now and then. */
	if (roster && root->is_client && chance(300))
		m->ticket = root->client.view;
	if (!BORROWERS || (!roster && !news))
		return;
	m->news = m->dev.news;
	for_each_with(w, root)
		if (w->up)
			sim_post(device_delay(), wakes, w, NULL)->life = w->life;
	if (sim.set.shards)
		user_hears_device(root);
}
