// SPDX-License-Identifier: GPL-2.0
/*
 * The users of the device: one program on each machine.  At any time one of them is the
 * favourite, which opens the device for writing and works.  The others read now and then,
 * and sometimes try to open it as well.  If the volume is shared, all are favourites.
 *
 * In a pool there are two favourites.  A program uses one volume at a time, or the root.
 */
#include "../../kernel/core/initiator/openers.h"
#include "sim.h"

static struct node *favourite;

/* What the module knows of the openers on each machine, and how many of them only read. */
static struct raftblk_openers openers[SIM_MACHINES];
static u32 readers[SIM_MACHINES];

static void user_tick(struct event *ev);

/* Nobody can work where there is no device, but somebody tries now and then. */
void user_favour(struct node *n)
{
	favourite = machine_is_witness(n) && chance(900) ? node : n;
}

static bool is_favourite(const struct node *n)
{
	if (sim.set.volumes && n->slot == (favourite->slot + 1) % (sim.set.nodes + sim.set.clients))
		return true;
	/* The sharing can end only while the others rest. */
	if (cache_takes_turns() && sim.now / (4 * ELECTION) % 3)
		return n == favourite;
	return n == favourite || (writers_shared_since(front_of(n)->group) && !node_is_witness(n));
}

void user_init(void)
{
	favourite = &node[sim.set.clients && chance(400) ? sim.set.nodes : rnd(sim.set.initial)];
	if (sim.set.witness && favourite == &node[sim.set.nodes - 1] && chance(900))
		favourite = node;
}

void user_attach(struct node *front)
{
	machine_of(front)->front = front;
	openers[front->slot] = (struct raftblk_openers){};
	readers[front->slot] = 0;
	cache_open(front, false);
}

void user_start(struct node *n)
{
	user_attach(n);
	sim_post(rnd(sim.set.think), user_tick, n, NULL)->life = n->life;
}

void user_node_down(struct node *down)
{
	struct node *n = root_of(down);

	asks_gone(down);
	requests_leave_disk(down);
	if (down != front_of(n))
		return;
	if (down->stopping && n->opening)
		sim_fail("node %u: stopped without ending an open", n->id);
	requests_gone(down);
	if (down != n)
		user_attach(n);
	n->opens = 0;
	n->opening = false;
	n->fenced = false;
	machine_of(n)->claiming = false;
}

/* ---- opens ---- */

static void worker_wakes(struct event *ev)
{
	node_run(ev->node);
}

/* The callers run only the root. */
static void wake(struct node *front)
{
	if (front->group)
		sim_post(0, worker_wakes, front, NULL)->life = front->life;
}

static bool is_wary(const struct node *front)
{
	if (service_is_on() && raftblk_ini_has_leases(ini_of(front)) && !sim.healing)
		return true;
	return sim.seed % 3 == 0 && !sim.set.shares && !sim.set.ambushed && !front->is_client;
}

void user_open(struct node *n)
{
	struct node *front = front_of(n);
	struct machine *m = machine_of(n);
	/*
	 * If disks are slow, leadership and ownership take six long writes one after the other.
	 * And a leader that cannot hand over makes way only after eight election times.  So wait as
	 * long as the module does by default.
	 */
	bool patient = n->disk.lag || sim.set.shards || (sim.healing && sim.seed % 2 == 0);

	trace("node %u: opens", n->id);
	n->opening = true;
	m->open = (struct raftblk_open){
		.wary = is_wary(front),
		.deadline = node_now(n) + (patient ? 10 * ELECTION : rnd_range(ELECTION, 6 * ELECTION)),
	};
	raftblk_node_call(ini_of(front), open, node_now(n), &m->open);
	wake(front);
}

static void open_returns(struct node *n, int status)
{
	struct node *front = front_of(n);
	struct machine *m = machine_of(n);

	trace("node %u: opened, status %d", n->id, status);
	n->opening = false;
	m->status = status;
	sim.count->ebusy += status == -EBUSY;
	if (status)
		return;
	if (node_is_witness(n))
		LOST("node %u: opened, and is a witness", n->id);
	if (n->fenced)
		sim_fail("node %u: opened again while it is fenced", n->id);
	raftblk_openers_open(&openers[n->slot], true);
	/*
	 * a second opener shares the first one's right, even if that was lost without its
	 * knowledge
	 */
	if (n->opens++)
		return;
	/* the right may already be lost by the time the node learns of it */
	n->session = m->open.granted;
	m->refused = false;
	cache_open(n, ini_of(front)->writeback);
	/* A member that does not lead may learn of its right only after it has left. */
	if (check_left_before(front->group, front->id, !node_is_legacy(front) ? n->session : ~0ULL))
		LOST("node %u: was let in and has left", n->id);
	if (!check_was_owner(front, n->session))
		sim_fail("node %u: opened with token %llu, which was never its own",
			 n->id, (unsigned long long)n->session);
	COUNT(owner_changes);
	rights_opened(front);
}

void user_claim(struct node *n)
{
	struct machine *m = machine_of(n);

	trace("node %u: claims, epoch %llu", n->id, (unsigned long long)m->open.granted);
	m->claiming = true;
	m->late = rights_have_ended(n, m->open.granted);
	raftblk_device_claim(&m->dev, &m->open);
	device_spread(n);
}

static void opener_wakes(struct event *ev)
{
	user_claim(root_of(ev->node));
}

void user_opened(struct node *n, struct raftblk_open *open)
{
	struct node *shard = initiator_at(1, n->slot);

	if (open->status || !sim.set.shards)
		open_returns(root_of(n), open->status);
	else if (machine_of(n)->sleeps)
		machine_of(n)->sleeps = false;
	else
		sim_post(shards_claim_delay(n), opener_wakes, shard, NULL)->life = shard->life;
}

static void root_is_given_back(struct event *ev)
{
	struct node *n = ev->node;

	raftblk_ini_close(ini_of(n), node_now(n));
	open_returns(n, machine_of(n)->dev.status);
	node_run(n);
}

void user_hears_device(struct node *n)
{
	struct machine *m = machine_of(n);

	n->fenced = n->opens && m->dev.fenced;
	if (!m->claiming || raftblk_device_is_opening(&m->dev))
		return;
	m->claiming = false;
	if (m->dev.status) {
		m->dev.culprit ? COUNT(claims_failed) : COUNT(confirms_failed);
		sim_post(device_delay(), root_is_given_back, n, NULL)->life = n->life;
		return;
	}
	if (m->late)
		sim_fail("node %u: its open succeeds, and its right had ended before its claims", n->id);
	open_returns(n, 0);
	n->fenced = m->dev.fenced;
}

/* Only the root takes the right away, and a shard follows it. */
void user_fenced(struct node *via)
{
	struct node *n = root_of(via);
	const struct raftblk_writer *row = raftblk_writers_find(writers_table(0), n->id);

	if (!sim.set.shards) {
		if (via == front_of(n))
			n->fenced = n->opens;
		return;
	}
	sim.count->fenced_by_shard += via->group && !machine_of(n)->dev.fenced;
	if (n->opens && row->token == n->session && raftblk_writer_writes(row) &&
	    !machine_of(n)->leaving && !machine_of(n)->cache.lost)
		sim_fail("node %u/%u: is fenced, and the root says that it may write", via->group, via->id);
}

/*
 * An opener has closed the device, and @writers are left.  Some kernels do not say who it was, and
 * then the module looks for the readers.  The right to write has to end with the last writer.
 */
static void opener_leaves(struct node *n, enum raftblk_closer who, u32 writers)
{
	struct raftblk_openers *o = &openers[n->slot];

	raftblk_openers_close(o, (sim.seed + n->slot) % 2 ? who : RAFTBLK_CLOSER_UNKNOWN);
	if (raftblk_openers_in_doubt(o, false))
		raftblk_openers_found(o, readers[n->slot]);
	if (raftblk_openers_may_write(o, false) != (writers > 0))
		sim_fail("node %u: %s", n->id, writers ? "a writer loses its right" :
			 "readers keep the right to write");
}

/* This draws no random number, so that it does not change what else a seed does. */
static void readers_come_and_go(struct node *n)
{
	if (sim.now % 5 < 2) {
		readers[n->slot]++;
		raftblk_openers_open(&openers[n->slot], false);
	} else if (readers[n->slot]) {
		readers[n->slot]--;
		opener_leaves(n, RAFTBLK_CLOSER_OTHER, n->opens);
	}
}

void user_close(struct node *n)
{
	if (!cache_close(n))
		return;
	trace("node %u: closes", n->id);
	if (n->opens && sim.set.shards)
		raftblk_device_close(&machine_of(n)->dev);
	for (; n->opens; n->opens--) {
		opener_leaves(n, RAFTBLK_CLOSER_WRITER, n->opens - 1);
		raftblk_ini_close(ini_of(front_of(n)), node_now(n));
	}
	wake(front_of(n));
	n->fenced = false;
}

/* ---- the program ---- */

/*
 * Would another write push a lagging member out of the ring?  Catching up from there is not
 * always possible, so most clients are patient.  Real ones are not, and some runs have
 * those.
 */
static bool must_wait(struct node *n)
{
	struct raftblk_log *log = &(n->is_client ? the_leader() ?: node : n)->rep.log;
	struct raftblk_entry *e;
	u64 low = log->last;
	struct node *m;

	if (!sim.set.throttle || (n->is_client && !the_leader()))
		return false;
	for_each_node(m)
		if (m->exists && !m->impostor && !check_has_left(0, m->id))
			low = min(low, m->dur_last);
	if (low == log->last)
		return false;
	e = raftblk_log_entry(log, low + 1);
	if (e && e->rec_pos == ~0ULL)
		return false;
	return (!e || (log->tail_pos - e->rec_pos) * 100 > log->ring_sectors * 30 ||
		(log->last - low) * 100 > log->max_entries * 30) && !chance(5);
}

static void some_range(const struct node *n, u64 *sector, u32 *nsect)
{
	u32 b = sim.set.block_sectors;
	u64 blocks = raftblk_ini_sectors(ini_of(front_of(n))) / b;
	u64 most = sim.set.max_req_sectors / b;
	u64 len = chance(600) ? rnd_range(1, min(most, 3ULL)) : rnd_range(1, most);
	u64 at = chance(500) ? rnd(min(blocks, 16ULL)) : rnd(blocks);

	/* near the end, where the volume has grown or will grow */
	if (sim.set.resizes && chance(300))
		at = blocks - rnd(min(blocks, 16ULL)) - 1;
	/* Few sectors are used, so that requests meet.  They are at the borders of the stripes. */
	if (sim.set.shards)
		at = max_t(s64, 0, (rnd(blocks * b / STRIPE + 1) * STRIPE + rnd(16)) / b - 8 / b);
	at = min(at, blocks - len);
	*sector = at * b;
	*nsect = len * b;
}

/* Nobody reads where bits have flipped until they are repaired. */
static bool may_read(u64 sector, u32 nsect)
{
	return !sim.set.verify || sim.final || sector + nsect <= sim.set.flip_from;
}

/*
 * Zero as many sectors as a few bytes in the log can describe, which is much work for some
 * members.
 */
static void user_zero(struct node *n, u64 sector, u32 nsect)
{
	if (sim.set.slow_zeroes && !sim.set.shards && chance(700))
		nsect = round_down(rnd(raftblk_ini_sectors(ini_of(front_of(n))) - sector),
				   sim.set.block_sectors) ?: nsect;
	user_write(n, chance(500) ? RAFTBLK_OP_DISCARD : RAFTBLK_OP_ZERO, sector, nsect);
}

static void some_write(struct node *n, u64 sector, u32 nsect)
{
	if (sim.set.once)
		once_stream(n, &sector, &nsect);
	user_write(n, RAFTBLK_OP_WRITE, sector, nsect);
}

static void some_request(struct node *n, bool may_write)
{
	u64 sector;
	u32 nsect;

	some_range(n, &sector, &nsect);
	if (sim.set.caches && chance(100))
		user_flush(n);
	else if ((!may_write || chance(300)) && may_read(sector, nsect))
		user_read(n, sector, nsect);
	else if (!may_write || must_wait(n))
		return;
	else if (chance(sim.set.slow_zeroes ? 500 : 900))
		some_write(n, sector, nsect);
	else
		user_zero(n, sector, nsect);
}

/* A reader on another processor sees the gate as it is while the worker runs. */
void user_looks_in(struct node *n)
{
	u64 sector;
	u32 nsect;

	if (!sim.set.direct || sim.set.shards || sim.now < sim.rest_until || n->stopping ||
	    n != front_of(n) || root_of(n)->nr_ops >= sim.set.depth ||
	    !raftblk_gate_is_open(&n->gate, 0, node_now(n)) || !chance(100))
		return;
	some_range(n, &sector, &nsect);
	if (may_read(sector, nsect))
		user_read(n, sector, nsect);
}

static void work(struct node *n)
{
	u32 burst = chance(50) ? sim.set.depth : 1 + rnd(3);

	if (n->fenced || sim.healing || chance(BORROWERS ? 20 : 3) ||
	    (!is_favourite(n) && chance(30))) {
		if (n->nr_ops == n->nr_cached && !n->opening)
			user_close(n);
		else if (sim.set.caches && n->fenced && chance(300))
			user_flush(n);
		else if (n->fenced && chance(300))
			user_write(n, RAFTBLK_OP_WRITE, 0, sim.set.block_sectors);
		return;
	}
	while (burst-- && n->nr_ops < sim.set.depth)
		some_request(n, true);
	if (n->opens == 1 && !n->opening && !sim.set.shards && chance(5))
		user_open(n);
}

void user_burst(struct node *n)
{
	if (!node_is_at_work(n) || !node_is_at_work(front_of(n)) || n->fenced ||
	    sim.now < sim.rest_until)
		return;
	for (u32 i = n->nr_ops; i < sim.set.depth; i++)
		some_request(n, n->opens);
	node_run(n);
}

/* Most programs close the volume of a pool when they rest, so that it can go quiet. */
static void rest(struct node *n)
{
	if (!sim.set.volumes || !n->opens || n->nr_ops || n->opening || (sim.seed + n->slot) % 4 == 0)
		return;
	user_close(n);
	node_run(n);
}

static void user_tick(struct event *ev)
{
	struct node *n = ev->node;

	sim_post(rnd_range(1, 2 * sim.set.think), user_tick, n, NULL)->life = n->life;
	if (!node_is_at_work(front_of(n)) || n->stopping)
		return;
	requests_check_time(n);
	readers_come_and_go(n);
	if (sim.final) {
		/* A machine that was cut off learns only now that it is fenced, or finds the others. */
		if (n->opens && !n->nr_ops &&
		    (n->fenced || n->session <= sim.final_from[front_of(n)->group])) {
			user_close(n);
			node_run(n);
		}
		return;
	}
	if (sim.now < sim.rest_until && !sim.healing)
		return rest(n);
	if (n == favourite && !node_counts(n))
		user_favour(&node[rnd(sim.set.nodes)]);
	if (n->opens) {
		work(n);
	} else if (sim.set.volumes && !sim.healing && !n->opening && !n->nr_ops &&
		   chance(front_of(n) == n ? 500 : 50)) {
		pool_attach(n, chance(900) ? some_volume() : 0);
	} else if (!sim.healing) {
		if (!n->opening && chance(is_favourite(n) ? 300 : BORROWERS ? 30 : 2))
			user_open(n);
		if (chance(n == favourite ? 300 : 60) && n->nr_ops < 4)
			some_request(n, false);
	}
	node_run(n);
}
