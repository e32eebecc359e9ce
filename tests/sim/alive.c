// SPDX-License-Identifier: GPL-2.0
/*
 * A majority works, if slowly, and everything else stays as it is: hung, cut off or dead.  Within a
 * bounded time the volume must accept a write and be readable, on one of the working
 * members or where it is open.
 */
#include "sim.h"

static bool is_well[SIM_MACHINES];

/* Will this member have to catch up, because others no longer have the entries it needs? */
static bool must_catch_up(const struct node *n)
{
	const struct node *m;

	for_each_node(m)
		if ((m->rep.once ? m->rep.log.first : m->sh_first) > n->dur_last + 1)
			return true;
	return n->incomplete;
}

/*
 * The working members must have everything that is committed, and voters must not depend on
 * any other.
 */
static bool may_judge(void)
{
	const struct setup *s = &sim.set;
	const struct node *n;

	if (s->params.io_timeout_ns || s->nodes < 3 || s->initial != s->nodes || s->members ||
	    s->roles || s->blank || s->witness || s->set_back || s->lse || s->twin || BORROWERS)
		return false;
	for_each_node(n)
		if (n->scarred || must_catch_up(n))
			return false;
	return true;
}

static void pick_majority(void)
{
	u32 nr = sim.set.nodes / 2 + 1;
	u32 i;

	memset(is_well, 0, sizeof(is_well));
	while (nr) {
		i = rnd(sim.set.nodes);
		nr -= !is_well[i];
		is_well[i] = true;
	}
}

/*
 * Chosen without the generator.  The disks of a majority may all be slow, as on a storage system
 * that is overloaded: a write takes up to an election time.
 */
static u64 disk_lag(void)
{
	return sim.seed % 3 ? 0 : ELECTION * (1 + sim.seed / 3 % 5) / 5;
}

static void heal(struct node *n)
{
	struct node *m;

	n->disk.slow = 1;
	n->disk.lag = disk_lag();
	n->disk.hangs = DISK_ANSWERS;
	disk_unstick(&n->disk);
	node_resume(n);
	for_each_node(m)
		if (m != n && is_well[m->slot])
			net_cut(n, m, false);
}

/*
 * Often it is the leader that is left in a bad state.  It still hears the others, so they
 * cannot tell it to make way.
 */
static void break_rest(struct node *n)
{
	struct node *m;

	if (!n->up)
		return;
	if (chance(500))
		hang_disk(n);
	for_each_node(m) {
		if (m == n)
			continue;
		if (is_well[m->slot])
			net_cut(m, n, false);
		if (chance(400))
			hang_link(n, m);
	}
}

static bool step_while(struct node *n, u64 until, bool (*busy)(const struct node *n))
{
	while (busy(n)) {
		if (sim.now > until)
			return false;
		sim_step();
	}
	return true;
}

static bool is_opening(const struct node *n)
{
	return n->opening || (!n->up && !n->stopping);
}

/* Nothing can end a read that the disk has lost, but the volume serves others. */
static bool has_requests(const struct node *n)
{
	return n->nr_ops > n->disk.hung;
}

/* Do a write and a read, after everything that the client has to do already. */
static bool does_io(struct node *n, u64 until)
{
	if (!n->opens || n->fenced || !step_while(n, until, has_requests) || !n->opens)
		return false;
	user_write(n, RAFTBLK_OP_WRITE, 0, sim.set.block_sectors);
	user_read(n, 0, sim.set.block_sectors);
	node_run(n);
	return step_while(n, until, has_requests) && n->opens && !n->fenced;
}

static bool serves(struct node *n, u64 until)
{
	u64 next = sim.now + ELECTION;

	if (n->up && !n->stopping && !n->opening && !n->opens) {
		user_open(n);
		node_run(n);
	}
	if (!step_while(n, until, is_opening))
		return false;
	if (does_io(n, until))
		return true;
	while (sim.now < next)
		sim_step();
	return false;
}

/* Ask each machine once.  Those that are well get time @until. */
bool alive_serves(const bool *well, u64 until)
{
	struct node *n;

	for_each_machine(n)
		/*
		 * The node that has the device open may work after all; then nobody
		 * else gets it.  It may wait for slow disks.
		 */
		if (well[n->slot] ? serves(n, until) :
		    does_io(n, sim.now + ELECTION + 2 * disk_lag()))
			return true;
	return false;
}

void alive_run(void)
{
	u64 until = sim.now + BOUND;
	struct node *n;

	if (!may_judge())
		return;
	COUNT(majorities_well);
	pick_majority();
	sim.healing = true;
	sim.set.drop = 0;
	for_each_node(n) {
		if (is_well[n->slot])
			heal(n);
		else
			break_rest(n);
		if (is_well[n->slot] && !n->up)
			node_boot(n);
	}
	while (sim.now < until)
		if (alive_serves(is_well, until))
			return;
	sim_fail("a majority is well, and the volume does not serve within %llu s",
		 (unsigned long long)(BOUND / SEC));
}
