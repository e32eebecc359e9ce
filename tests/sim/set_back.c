// SPDX-License-Identifier: GPL-2.0
/*
 * A machine's disk is set back to an older copy, as when a backup or a snapshot of a
 * virtual machine is restored.  This happens only if all others have been up without a
 * break since the copy was made, because their knowledge and their data must be sufficient.
 * In some seeds the machine's memory is set back as well, and it continues from there.  The
 * others do not lose their power until the machine has asked them and stored the answer.
 */
#include "sim.h"

static struct {
	bool pending;		/* somebody's disk is about to be set back to this copy */
	u8 *stable;
	u64 boundary;
	u32 life[SIM_NODES];
} kept;

/* Have all others been up meanwhile, and are their disks not in doubt? */
static bool others_know(const struct node *n)
{
	const struct node *m;

	for_each_node(m)
		if (m != n && (!m->up || m->stopping || m->trapped || m->scarred || m->incomplete ||
			       m->life != kept.life[m->slot]))
			return false;
	return true;
}

/*
 * Data that only one member has, besides a witness that has forgotten it, exists once and
 * does not survive the loss of that disk.
 */
static bool others_have(const struct node *n)
{
	const struct node *m, *w = &node[sim.set.nodes - 1];

	if (!sim.set.witness)
		return true;
	for_each_node(m)
		if (m != n && !node_is_witness(m) &&
		    (m->dur_last >= n->dur_last || witness_can_help(w, m)))
			return true;
	return false;
}

/*
 * A leader also counts its own disk, and its heartbeats say how far that has got.  Nobody
 * else knows of entries after the last heartbeat, so these may be lost unnoticed (see
 * identity.md).
 */
static bool others_were_told(const struct node *n)
{
	const struct raft *r = &n->rep.raft;
	const struct node *m;

	if (r->recall.led_term != r->term)
		return true;
	for_each_node(m) {
		int slot = m == n ? -1 : raftblk_config_find(&m->rep.raft.config, n->id);
		const struct raftblk_promise *pr = &m->rep.raft.peer[max(slot, 0)].recall.promise;

		if (slot >= 0 && pr->ack_term == r->term && pr->index >= n->dur_last)
			return true;
	}
	return false;
}

bool set_back_spares(const struct node *n)
{
	const struct node *m;

	for_each_node(m)
		if (m != n && m->set_back && (!m->up || !m->rep.raft.recall.sure ||
					      m->stable_term < m->rep.raft.proof.term ||
					      m->rep.save.urgent))
			return true;
	return false;
}

static void later(void (*fire)(struct event *ev), struct node *n)
{
	sim_post(rnd_range(1, 4) * MSEC, fire, NULL, n);
}

/* The machine has learnt it by now, if at all, and the member that knew it goes. */
static void leader_goes(struct event *ev)
{
	struct node *n = ev->arg;

	if (sim.healing)
		return;
	if (!n->up || !n->rep.raft.recall.sure)
		later(leader_goes, n);
	else if (the_leader() && the_leader() != n)
		faults_alone(the_leader(), ELECTION * rnd_range(4, 12));
}

static void boot(struct event *ev)
{
	struct node *n = ev->arg;

	node_boot(n);
	if (chance(700))
		later(leader_goes, n);
}

/* The log may be on a device of its own.  Then only one of the two may be an older copy. */
static void set_back_disks(struct node *n)
{
	u64 ring = n->super.ring_start, after = ring + n->super.ring_sectors;

	if (!sim.set.main_only)
		disk_set_back(&n->disk, kept.stable, ring, n->super.ring_sectors);
	if (sim.set.log_only)
		return;
	disk_set_back(&n->disk, kept.stable, 0, ring);
	disk_set_back(&n->disk, kept.stable, after, n->disk.sectors - after);
}

/*
 * A candidate's own vote is no promise to anybody.  It has not won if nobody knows its term, or if
 * only rivals do, which have not received its request.
 */
static void forget_unheard_candidacies(struct node *n)
{
	const struct node *m;
	u64 heard = 0, term;

	for_each_node(m)
		if (m != n)
			heard = max(heard, m->rep.raft.term);
	for (term = min(heard, n->heard_standing) + 1; term < n->voted_size; term++)
		if (n->voted[term] == n->id)
			n->voted[term] = 0;
}

static void set_back(struct event *ev)
{
	struct node *n = ev->arg;
	u64 life = n->rep.raft.recall.life;

	kept.pending = false;
	if (sim.healing || !n->up || n->stopping || n->paused || !others_know(n) ||
	    !others_have(n) || !others_were_told(n))
		return;
	COUNT(set_backs);
	node_power_cut(n);
	trace("node %u: its disk is set back", n->id);
	set_back_disks(n);
	forget_unheard_candidacies(n);
	n->boundary = kept.boundary;
	n->set_back = true;
	n->scarred = true;
	n->rotten = true;
	n->robbed = true;
	if (sim.set.with_memory) {
		COUNT(resumed);
		n->resumes = life;
	}
	sim_post(n->resumes ? 0 : rnd(ELECTION), boot, NULL, n);
}

/* Often another member is left behind meanwhile, so that this one is needed. */
static void keep(struct node *n)
{
	u64 e = ELECTION;
	struct node *m;

	free(kept.stable);
	kept.pending = true;
	kept.stable = disk_copy(&n->disk);
	kept.boundary = n->boundary;
	for_each_node(m)
		kept.life[m->slot] = m->life;
	m = &node[rnd(sim.set.nodes)];
	if (m != n && m->up && m->rep.raft.role != RAFT_LEADER && chance(700))
		faults_alone(m, e * rnd_range(1, 4));
	sim_post(rnd_range(1, 4 * e), set_back, NULL, n);
}

static bool somebody_was_set_back(void)
{
	const struct node *m;

	for_each_node(m)
		if (m->set_back)
			return true;
	return false;
}

static void try(struct event *ev)
{
	struct node *n = random_node(true);

	(void)ev;
	if (sim.healing)
		return;
	sim_post(rnd_range(1, 10 * ELECTION), try, NULL, NULL);
	/* only one in a run, because there are fewer copies of that disk's data afterwards */
	if (n && !n->incomplete && !n->paused && !kept.pending && !somebody_was_set_back())
		keep(n);
}

void set_back_start(void)
{
	sim_post(rnd(6 * ELECTION), try, NULL, NULL);
}
