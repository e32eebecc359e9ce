// SPDX-License-Identifier: GPL-2.0
/*
 * A clone.  It takes the place of its volume, whose history is wound back to the snapshot.  So it
 * meets all faults and checks of a volume.
 */
#include "sim.h"

static struct image *founder[SIM_NODES];
static u32 machines[SIM_NODES];
static u32 nr;

/* An image is gone with its machine. */
static bool may_found(const struct image *im)
{
	const struct node *root = root_of(im->of);

	return im->counts && root->id == im->machine && node_counts(root) &&
	       !machine_of(root)->leaving;
}

/* Return their slots as bits. */
static u32 founders_choose(const struct shot *shot)
{
	u32 most = chance(200) ? rnd_range(1, 2) : 3, slots = 0;

	nr = 0;
	for (struct image *im = shot->images; im && nr < most; im = im->next) {
		if (!may_found(im) || slots & 1U << im->of->slot)
			continue;
		slots |= 1U << im->of->slot;
		machines[nr] = im->machine;
		founder[nr++] = im;
	}
	return slots;
}

/* Nothing of the old group is left, not even a device. */
static void group_replace(const struct shot *shot)
{
	struct raftblk_config founders = { .nr = nr, .next_id = shot->config.next_id };
	struct node *root;

	for_each_machine(root)
		node_power_cut(initiator_at(shot->group, root->slot));
	for_each_node(root)
		node_wipe(member_at(shot->group, root->slot));
	sim.uuid[shot->group][0] ^= 0xff;
	for (u32 i = 0; i < nr; i++)
		founders.member[i].id = founder[i]->id;
	check_rewind(shot->group, shot->end.index, &founders);
	for (u32 i = 0; i < nr; i++) {
		struct node *n = founder[i]->of;

		n->id = founder[i]->id;
		n->disks = founder[i]->disks;
		n->told_size = founder[i]->told_size;
		check_founder(n, shot->end.index);
	}
}

static bool has_begun(const struct node *n)
{
	return !memcmp(n->super.uuid, sim.uuid[n->group], sizeof(n->super.uuid));
}

/* Each machine looks after its founder when it gets round to it, and again when that is down. */
static void tend(struct event *ev)
{
	struct image *im = ev->arg;
	struct node *n = im->of;

	if (sim.final)
		return;
	sim_post(rnd_range(1, ELECTION), tend, NULL, im);
	if (!sim.healing && chance(60))
		node_power_cut(n);
	if (n->up || !node_is_at_work(root_of(n)))
		return;
	if (!has_begun(n))
		image_found(im, machines, nr);
	n->exists = true;
	node_boot(n);
}

static bool all_have_begun(void)
{
	for (u32 i = 0; i < nr; i++)
		if (!founder[i]->of->exists)
			return false;
	return true;
}

bool founders_run(const struct shot *shot)
{
	u32 slots = founders_choose(shot);

	if (!nr)
		return false;
	trace("a clone of volume %u after entry %llu, with %u founders", shot->group,
	      (unsigned long long)shot->end.index, nr);
	nr == 1 ? COUNT(clones_of_one) : nr == 2 ? COUNT(clones_of_two) : COUNT(clones_of_three);
	group_replace(shot);
	for (u32 i = 0; i < nr; i++)
		sim_post(rnd(chance(800) ? ELECTION / 4 : 4 * ELECTION), tend, NULL, founder[i]);
	sim.set.run_ns = sim.now + rnd_range(3, 8) * ELECTION;
	tool_fill(shot->group, slots);
	faults_heal();
	writers_mend_disks();
	AWAIT(all_have_begun(), "making the founders");
	final_briefly(shot->group);
	return true;
}
