// SPDX-License-Identifier: GPL-2.0
/*
 * A machine that is no member is started with a copy of a member's disk, while that member runs.
 *
 * Usually the disk says where it belongs, and the copy does not come up.  Otherwise each of the two
 * machines could complete a majority as soon as the network is split.
 *
 * In other seeds the whole machine was cloned, or somebody used --force, so the copy does come up.
 * Then the others have to notice.  At that time all others are up, and can be reached (see
 * "Two machines with one member's disk" in identity.md).  Later anything may fail again, and no
 * write may be lost.
 */
#include "../../userspace/port/format_user.h"
#include "sim.h"

static struct {
	struct node *of;	/* whose disk was copied */
	struct node *n;		/* where that copy runs */
	bool settles;		/* the copy was started, and none of the two is out yet */
	u64 until;
	u8 *stable;		/* a copy of that disk that was made earlier, or NULL */
	u64 boundary;		/* node.boundary at that time */
	u32 life[SIM_NODES];	/* of all nodes at that time */
} twin;

bool twin_settles(void)
{
	return twin.settles;
}

/* Put the two on different sides, each with half of the others. */
static void split(struct node *a, struct node *b)
{
	struct node *n, *m;

	for_each_node(n)
		for_each_node(m) {
			bool left = n == a || (n != b && n->slot % 2);
			bool also = m == a || (m != b && m->slot % 2);

			if (left != also)
				net_cut(n, m, true);
		}
}

static void mend(struct event *ev)
{
	(void)ev;
	net_heal();
}

/* Does it come up?  As `raftblk up` decides. */
static bool comes_up(const struct node *n, const struct node *of)
{
	struct raftblk_home here = { .board = node_machine(sim.set.cloned ? of : n) };
	u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_super s;
	const char *why;

	disk_read_now((struct disk *)&n->disk, RAFTBLK_SUPER_SECTOR(0), 8, buf);
	return !raftblk_super_decode(&s, buf, &why) && !raftblk_home_is_other(&s.home, &here);
}

/* Is one of the two out, and has the other one noted what the member had promised? */
static bool has_settled(void)
{
	const struct node *out = twin.of->rep.raft.recall.superseded ? twin.of : twin.n;
	const struct node *in = out == twin.of ? twin.n : twin.of;

	return out->rep.raft.recall.superseded && in->rep.raft.recall.sure &&
	       in->stable_term >= in->rep.raft.proof.term && !in->rep.save.urgent;
}

/*
 * Wait until one of the two is out.  Then cause a fault, often one at which the other machine needs
 * what it was told.
 */
static void look(struct event *ev)
{
	struct node *leader = the_leader();

	(void)ev;
	if (!has_settled()) {
		if (sim.now > twin.until)
			LOST("two machines go on as node %u", twin.n->id);
		sim_post(MSEC, look, NULL, NULL);
		return;
	}
	COUNT(superseded);
	trace("node %u: goes on as machine %u", twin.n->id,
	      twin.of->rep.raft.recall.superseded ? twin.n->slot : twin.of->slot);
	twin.settles = false;
	if (!sim.healing && leader && chance(700))
		faults_alone(leader, ELECTION * rnd_range(4, 12));
}

static void settle(void)
{
	const struct raft_params *p = &sim.set.params.raft;
	struct node *n;

	net_heal();
	for_each_node(n) {
		n->trapped = false;
		n->disk.slow = 1;
		node_resume(n);
	}
	twin.settles = true;
	twin.until = sim.now + p->recall_ns + 40 * p->election_ns;
	sim_post(MSEC, look, NULL, NULL);
}

/* The ring has older records, which the next start may find. */
static void know_past(struct node *n)
{
	u64 i;

	for (i = 1; i < n->rep.log.first; i++) {
		n->sh_term[i] = check_committed_term(0, i);
		n->dur_term[i] = n->sh_term[i];
	}
}

static void copy(struct node *n, struct node *of)
{
	u64 boundary = twin.stable ? twin.boundary : of->boundary;
	u8 *stable = twin.stable ? twin.stable : disk_copy(&of->disk);

	COUNT(copies);
	trace("machine %u: is started with a copy of the disk of node %u", n->slot, of->id);
	disk_set_back(&n->disk, stable, 0, n->disk.sectors);
	free(stable);
	twin.stable = NULL;
	if (!comes_up(n, of)) {
		disk_free_all(&n->disk);
		disk_make(&n->disk, of->disk.sectors);
		return;
	}
	twin.of = of;
	twin.n = n;
	n->id = of->id;
	n->told_size = of->told_size;
	n->boundary = boundary;
	n->exists = true;
	n->scarred = true;
	n->rotten = true;
	n->robbed = true;
	n->set_back = true;
	if (sim.set.cloned) {
		/* clocks drift, so the original may count as the later one */
		of->scarred = true;
		settle();
	}
	if (sim.set.cloned && chance(300))
		n->resumes = of->rep.raft.recall.life;
	node_boot(n);
	know_past(n);
	if (sim.set.cloned)
		return;
	split(n, of);
	sim_post(20 * ELECTION, mend, NULL, NULL);
}

/*
 * Does @m know what @of has counted on its own disk as a leader?  It does not if the network was
 * split soon after the copy was made, and has only just been mended (see identity.md).
 */
static bool has_heard(const struct node *m, const struct node *of)
{
	const struct raft *r = &of->rep.raft;
	int slot = raftblk_config_find(&m->rep.raft.config, of->id);

	return r->recall.led_term != r->term ||
	       (slot >= 0 && node_now(m) - m->rep.raft.peer[slot].recall.spoke_at <
				     ELECTION / 2);
}

/* Are the others up, complete, and do they remember all promises since the copy was made? */
static bool others_know(const struct node *of)
{
	const struct node *m;

	for_each_node(m)
		if (m->exists && (!m->up || m->stopping || m->incomplete || !m->rep.raft.recall.sure ||
				  (m != of && twin.stable &&
				   (m->life != twin.life[m->slot] || !has_heard(m, of)))))
			return false;
	return true;
}

static void start(struct event *ev)
{
	struct node *n = &node[sim.set.nodes - 1];
	struct node *of = ev->arg;

	if (!sim.healing && !n->exists && of->up && (!sim.set.cloned || others_know(of)))
		copy(n, of);
	free(twin.stable);
	twin.stable = NULL;
}

/* Copy a disk as it is now, or as it was a while ago. */
static void try(struct event *ev)
{
	u64 e = ELECTION;
	struct node *of = random_node(true);
	struct node *m;
	u64 later = 0;

	(void)ev;
	if (sim.healing || node[sim.set.nodes - 1].exists)
		return;
	sim_post(rnd_range(1, 10 * e), try, NULL, NULL);
	if (!of || of->incomplete || twin.stable)
		return;
	if (sim.set.cloned && chance(500)) {
		later = rnd_range(1, 4 * e);
		twin.stable = disk_copy(&of->disk);
		twin.boundary = of->boundary;
		for_each_node(m)
			twin.life[m->slot] = m->life;
	}
	sim_post(later, start, NULL, of);
}

void twin_start(void)
{
	sim_post(rnd(20 * ELECTION), try, NULL, NULL);
}
