// SPDX-License-Identifier: GPL-2.0
/*
 * How long is the volume away when the machine dies that has it?
 *
 * With --takeover, each seed has a program write on one machine, cuts the power of that machine,
 * opens the device on another one, and measures the time until a write has completed there.
 * Disks, network and times are those of sound machines with the default settings.
 *
 * With --upgrade as well, the volume is one of release 0.1.
 *
 * In every second seed the machines are busy: now and then, each of them does nothing for a
 * while.  Before its owner dies, such a volume runs for a minute in which no election is needed.
 * In half of the seeds of either kind, the dead machine's connections are reset.
 */
#include <math.h>
#include <sys/mman.h>

#include "sim.h"

enum part { PART_STAND, PART_VOTES, PART_MOVE, PART_OPEN, PART_WRITE, PART_ALL, PARTS };

static const char *const part_name[PARTS] = {
	[PART_STAND] = "until a survivor stands for election",
	[PART_VOTES] = "until it leads",
	[PART_MOVE] = "until the machine that opens leads",
	[PART_OPEN] = "until the device is open",
	[PART_WRITE] = "until a write has completed",
	[PART_ALL] = "in all",
};

/**
 * struct outage - what one seed has shown
 * @kind: bit 0: busy machines; bit 1: connections are reset.  With --lagging, the case
 * @took: length of each part in ns
 * @needless: elections before the owner died
 */
struct outage {
	u32 kind;
	u64 took[PARTS];
	u64 needless;
};

#define BUSY_NS		(60 * SEC)	/* how long busy machines run before the owner dies */
#define STALL_EVERY	(100 * MSEC)	/* a busy machine works for this long on average */
#define STALL_NS	(50 * MSEC)	/* and then does nothing for this long on average */

static struct outage *outages;		/* shared with the workers */
static u64 first_seed, nr_seeds;

void takeover_begin(u64 from, u64 to)
{
	first_seed = from;
	nr_seeds = to - from + 1;
	outages = mmap(NULL, nr_seeds * sizeof(*outages), PROT_READ | PROT_WRITE,
		       MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	assert(outages != MAP_FAILED);
}

void takeover_setup(struct setup *s)
{
	u32 i;

	memset(s, 0, sizeof(*s));
	s->nodes = 3;
	s->initial = 3;
	s->features = sim.upgrade ? 0 : RAFTBLK_FEATURES;
	s->steady = true;
	s->sound = true;
	s->params = (struct raftblk_replica_params)RAFTBLK_REPLICA_PARAMS_DEFAULT;
	s->params.raft.align_sectors = 1;
	s->params.cache_bytes = 256 << 10;
	s->params.backlog_bytes = 256 << 10;
	s->block_sectors = 1;
	s->log_align = SECTOR;
	s->ring_start = RAFTBLK_SECTIONS_END;
	s->ring_sectors = 4096;
	for (i = 0; i < SIM_NODES; i++)
		s->ring[i] = s->ring_sectors;
	s->volume_sectors = 128;
	s->volume_max = 128;
	s->max_entries = 2048;
	s->extent_sectors = 64;
	s->max_req_sectors = 8;
	s->tcp = true;
	s->throttle = true;
	s->net_min = 50 * USEC;
	s->net_max = 500 * USEC;
	s->disk_min = 50 * USEC;
	s->disk_max = 2 * MSEC;
	s->resets = sim.seed & 2 ? 1000 : 0;
	s->drift_ppm = 100;
	s->think = 50 * MSEC;
	s->depth = 8;
}

void takeover_write(struct node *n)
{
	if (sim.set.shards)
		user_touch_all(n, RAFTBLK_OP_WRITE);
	else
		user_write(n, RAFTBLK_OP_WRITE, rnd(sim.set.volume_sectors), sim.set.block_sectors);
	node_run(n);
}

static void program(struct event *ev)
{
	struct node *n = ev->node;

	sim_post(rnd(2 * sim.set.think), program, n, NULL)->life = n->life;
	if (n->nr_ops < sim.set.depth)
		takeover_write(n);
}

static u64 exponential(u64 mean)
{
	return -log((rnd(1 << 30) + 1) / (double)(1 << 30)) * mean;
}

/* The event belongs to no node, or it would have to wait until the node is resumed. */
static void stall(struct event *ev)
{
	struct node *n = ev->arg;

	if (n->paused)
		node_resume(n);
	else
		node_pause(n);
	sim_post(exponential(n->paused ? STALL_NS : STALL_EVERY), stall, NULL, n);
}

static void open_on(struct node *n)
{
	if (!n->opening && !n->opens && !n->paused) {
		user_open(n);
		node_run(n);
	}
}

static void reached(u64 *at, bool is_so)
{
	if (!*at && is_so)
		*at = sim.now;
}

static void look(u64 *at, const struct node *opener)
{
	const struct node *n;

	for_each_node(n) {
		reached(&at[PART_STAND], n->up && n->rep.raft.role != RAFT_FOLLOWER);
		reached(&at[PART_VOTES], n->up && n->rep.raft.role == RAFT_LEADER);
	}
	reached(&at[PART_MOVE], opener->rep.raft.role == RAFT_LEADER);
	reached(&at[PART_OPEN], opener->opens);
}

/* The owner lives, so @n must not get the device, even if it has just been given leadership. */
static void try_to_take(struct node *owner, struct node *n)
{
	u64 until = sim.now + 5 * SEC;

	raft_transfer(&owner->rep.raft, node_now(owner), n->id);
	node_run(owner);
	while (n->rep.raft.role != RAFT_LEADER && sim.now < until)
		sim_step();
	open_on(n);
	while ((n->opening || owner->rep.raft.role != RAFT_LEADER) && sim.now < until)
		sim_step();
	if (n->opens || owner->fenced || sim.now >= until)
		sim_fail("node %u takes the device from its living owner", n->id);
}

/* Open the device on @n as soon as possible, and write. */
static void take_over(struct node *n, struct outage *o)
{
	u64 at[PARTS] = {}, died = sim.now, open_at = died + rnd(100 * MSEC);
	u32 i;

	while (!at[PART_OPEN]) {
		if (sim.now >= open_at)
			open_on(n);
		sim_step();
		look(at, n);
		if (sim.now > died + 60 * SEC)
			sim_fail("nobody has taken over after 60 s");
	}
	takeover_write(n);
	while (n->nr_ops)
		sim_step();
	at[PART_WRITE] = sim.now;
	for (i = 0; i < PART_ALL; i++)
		o->took[i] = at[i] - (i ? at[i - 1] : died);
	o->took[PART_ALL] = sim.now - died;
}

void takeover_time(struct node *n, u32 kind)
{
	struct outage *o = &outages[sim.seed - first_seed];

	o->kind = kind;
	take_over(n, o);
}

void takeover_own(struct node *owner)
{
	sim.final = true;	/* the usual programs do nothing */
	while (!owner->opens) {
		open_on(owner);
		sim_step();
	}
}

void takeover_run(void)
{
	struct outage *o = &outages[sim.seed - first_seed];
	struct node *owner = &node[rnd(3)], *n;
	u64 until = sim.now + 10 * SEC + rnd(SEC), elections;

	takeover_own(owner);
	sim_post(0, program, owner, NULL)->life = owner->life;
	while (sim.now < until)
		sim_step();
	try_to_take(owner, &node[(owner->slot + 1) % 3]);
	until = sim.now + SEC;
	while (sim.now < until)
		sim_step();
	o->kind = sim.seed & 3;
	elections = sim.count->elections;
	if (o->kind & 1) {
		for_each_node(n)
			sim_post(0, stall, NULL, n);
		while (sim.now < until + BUSY_NS)
			sim_step();
	}
	o->needless = sim.count->elections - elections;
	/* Busy machines may have lost a request to a new leader, but never the owner's right. */
	if (!owner->opens || owner->fenced)
		sim_fail("the owner has lost its right");
	node_resume(owner);
	node_power_cut(owner);
	take_over(&node[(owner->slot + 1 + rnd(2)) % 3], o);
}

static int compare(const void *a, const void *b)
{
	u64 x = *(const u64 *)a, y = *(const u64 *)b;

	return x < y ? -1 : x > y;
}

/* Fill @took with the times of @part in all seeds of @kind, sorted.  Return their number. */
static u64 sorted_times(u64 *took, u32 kind, u32 part)
{
	u64 nr = 0, i;

	for (i = 0; i < nr_seeds; i++)
		if (outages[i].kind == kind && outages[i].took[PART_ALL])
			took[nr++] = outages[i].took[part];
	qsort(took, nr, sizeof(*took), compare);
	return nr;
}

u64 takeover_percentile(u32 kind, u32 percent)
{
	u64 *took = calloc(nr_seeds, sizeof(*took)), ns;

	assert(took);
	ns = took[sorted_times(took, kind, PART_ALL) * percent / 100];
	free(took);
	return ns;
}

static void print_table(u32 kind)
{
	static const char *const name[] = {
		"idle machines, silent death, ms", "busy machines, silent death, ms",
		"idle machines, connections reset, ms", "busy machines, connections reset, ms",
	};
	u64 *one = calloc(nr_seeds, sizeof(*one)), nr;
	u32 part;

	assert(one);
	printf("# %-40s %8s %8s %8s\n", name[kind], "median", "99 %", "worst");
	for (part = 0; part < PARTS; part++) {
		nr = sorted_times(one, kind, part);
		if (!nr)
			break;
		printf("# %-40s %8.1f %8.1f %8.1f\n", part_name[part], one[nr / 2] / 1e6,
		       one[nr * 99 / 100] / 1e6, one[nr - 1] / 1e6);
	}
	free(one);
}

void takeover_print(void)
{
	u64 needless = 0, minutes = 0, i;
	u32 kind;

	for (kind = 0; kind < 4; kind++)
		print_table(kind);
	for (i = 0; i < nr_seeds; i++) {
		needless += outages[i].needless;
		minutes += outages[i].kind & 1;
	}
	printf("# %llu elections without need in %llu minutes on busy machines\n",
	       (unsigned long long)needless, (unsigned long long)minutes);
}
