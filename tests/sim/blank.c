// SPDX-License-Identifier: GPL-2.0
/*
 * A member's machine gets a blank disk.  Its id stays a voter until it is removed or
 * replaced, and the machine joins again as another member.  Sometimes it is started with
 * the old id before that, as if somebody had copied a superblock.  Then nobody may listen
 * to it, because it has forgotten that member's promises.  As long as a majority of the
 * voters have their disks, nothing may be lost, and the volume must go on in the end.
 */
#include "sim.h"

/**
 * struct ghost - a former member, with what its disk had
 * @term: terms of the entries up to @last
 */
struct ghost {
	struct ghost *next;
	u32 id;
	bool incomplete;
	u64 last;
	u64 *term;
};

static struct ghost *ghosts;

static const struct ghost *ghost_find(u32 id)
{
	const struct ghost *g;

	for (g = ghosts; g && g->id != id; g = g->next)
		;
	return g;
}

bool blank_is_ghost(u32 id)
{
	return ghost_find(id);
}

/* The ghost acknowledged this entry in good faith, and lost it later. */
bool blank_had(u32 id, u64 index, u64 term)
{
	const struct ghost *g = ghost_find(id);

	return !g->incomplete && index <= g->last && g->term[index] == term;
}

void blank_wiped(const struct node *n)
{
	struct ghost *g = calloc(1, sizeof(*g));

	assert(g);
	*g = (struct ghost){ .next = ghosts, .id = n->id, .incomplete = n->incomplete,
			     .last = n->dur_last };
	g->term = malloc((g->last + 1) * sizeof(*g->term));
	assert(g->term);
	memcpy(g->term, n->dur_term, (g->last + 1) * sizeof(*g->term));
	ghosts = g;
}

/* The newest configuration that any member has. */
static const struct raftblk_config *newest_config(void)
{
	const struct raftblk_config *c = NULL;
	const struct node *n;

	for_each_node(n)
		if (n->exists && !n->impostor && (!c || n->config.index > c->index))
			c = &n->config;
	return c;
}

/*
 * @n is a voter, and a majority of the voters would still have complete disks.  Membership
 *	changes in progress do no harm, because only members without their disks are ever
 *	removed here, and a joiner gets all data.  The exception is a learner that is just
 *	being promoted: it would be one more voter without a disk.
 */
static bool may_wipe(const struct node *n)
{
	const struct raftblk_config *c = newest_config();
	u32 voters = 0, whole = 0;
	int slot;
	u32 i;

	if (!n->exists || n->impostor || raftblk_config_is_joint(c) ||
	    c->index > check_committed(0))
		return false;
	slot = raftblk_config_find(c, n->id);
	if (slot < 0 || !raftblk_member_votes(&c->member[slot]))
		return false;
	for (i = 0; i < c->nr; i++) {
		const struct node *m = node_by_id(c->member[i].id);

		if (!raftblk_member_votes(&c->member[i]))
			continue;
		voters++;
		whole += m && m != n && !m->impostor && !m->incomplete;
	}
	return 2 * whole > voters;
}

/* Make a superblock on the new disk for the old id, without anything else that the member had. */
static void impersonate(struct node *n, u32 id)
{
	struct raftblk_config c = *newest_config();
	int slot = raftblk_config_find(&c, id);

	if (slot < 0)
		return;
	COUNT(impostors);
	trace("machine %u: is started as node %u with a blank disk", n->slot, id);
	node_incarnation(n, c.member[slot].incarnation);
	n->impostor = true;
	node_format(n, id, &c, n->told_size);
	node_boot(n);
}

void blank_end(bool all)
{
	struct node *n;

	for_each_node(n)
		if (n->impostor && (all || chance(300)))
			node_wipe(n);
}

/* Remove a member that is gone, unless another one replaces it first. */
static void remove_ghost(void)
{
	struct node *leader = the_leader();
	const struct ghost *g;

	if (!leader || leader->paused)
		return;
	for (g = ghosts; g; g = g->next)
		if (!check_has_left(0, g->id) && chance(100)) {
			ask_remove(leader, g->id);
			node_run(leader);
			return;
		}
}

static void try(struct event *ev)
{
	struct node *n = &node[rnd(sim.set.nodes)];
	u32 id = n->id;

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd_range(1, 6 * ELECTION), try, NULL, NULL);
	blank_end(false);
	remove_ghost();
	if (!may_wipe(n) || chance(300))
		return;
	COUNT(blank_disks);
	blank_wiped(n);
	node_wipe(n);
	n->was = id;
	if (chance(500))
		impersonate(n, id);
}

void blank_start(void)
{
	sim_post(rnd(6 * ELECTION), try, NULL, NULL);
}
