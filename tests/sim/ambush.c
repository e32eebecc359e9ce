// SPDX-License-Identifier: GPL-2.0
/*
 * Ambushes (--ambush): several faults that hit a writer in a certain order, which chance alone
 * hardly ever gives.  Each seed repeats one kind.  The other faults go on meanwhile, so an ambush
 * may come to nothing.  An ambush checks nothing itself: the usual checks judge what follows.
 */
#include "../../kernel/core/replica/internal.h"
#include "sim.h"

/* Both are up when the ambush begins.  The writer has the device open, and does not lead. */
static struct node *writer, *leader;
static u32 writer_life;
static u64 began;
static void (*next_step)(void);

static void ambush_try(void);

static void step_comes(struct event *ev)
{
	if (sim.healing)
		net_sieve(NULL);
	else
		next_step();
}

/* Go on with @step after @delay, unless the faults have ended by then. */
static void then(u64 delay, void (*step)(void))
{
	next_step = step;
	sim_post(delay, step_comes, NULL, NULL);
}

static void ambush_end(void)
{
	trace("the ambush ends");
	net_sieve(NULL);
	net_heal();
	then(rnd_range(4 * ELECTION, 8 * ELECTION), ambush_try);
}

static bool writer_goes_on(void)
{
	return node_is_at_work(writer) && writer->life == writer_life && writer->opens &&
	       !writer->fenced;
}

/* Several members may have the role, so it is not enough to compare the writer with the leader. */
static bool writer_leads(void)
{
	return writer->rep.raft.role == RAFT_LEADER;
}

static void writes(u32 nr)
{
	while (nr--)
		user_write(writer, RAFTBLK_OP_WRITE, rnd(16) * sim.set.block_sectors,
			     sim.set.block_sectors);
	node_run(writer);
}

static void cut_both_ways(struct node *a, struct node *b)
{
	net_cut(a, b, true);
	net_cut(b, a, true);
}

/* ---- two leaders ---- */

/*
 * The writer follows a leader that can commit no more.  The others elect a new one.  Of that one's
 * messages, only the answers to wishes and reads reach the writer.
 */
static void two_leaders(void)
{
	struct node *n;

	for_each_node(n)
		if (n != writer && n != leader)
			cut_both_ways(n, leader);
	net_sieve(writer);
	writes(2);
	then(4 * ELECTION, ambush_end);
}

/* ---- a writer that is replaced, and does not know it ---- */

static void only_reads_return(void)
{
	struct node *n;

	for_each_node(n) {
		if (n == writer)
			continue;
		net_cut(writer, n, false);
		net_cut_link(n, writer, true, false);
	}
	then(4 * ELECTION, ambush_end);
}

static void disk_mended(struct event *ev)
{
	if (!sim.final)
		writers_mend_disks();
}

/*
 * The leader reads for the writer, whose disk has failed.  The writer is cut off until another
 * machine has written.  Then its reads get through, but no word about its right.
 */
static void replaced_reader(void)
{
	net_cut_off(writer, ~0U, true);
	user_favour(leader);
	user_read(writer, 0, sim.set.max_req_sectors);
	node_run(writer);
	then(5 * ELECTION, only_reads_return);
	sim_post(10 * ELECTION, disk_mended, NULL, NULL);
}

/* ---- a write that arrives after its time-out ---- */

/* The connection for data stalls, and the other one works.  Sometimes the right ends, too. */
static void timed_out(void)
{
	net_cut_link(writer, leader, true, true);
	writes(2);
	if (chance(300)) {
		net_cut(leader, writer, true);
		net_cut(writer, leader, true);
		ask_change(leader, CHANGE(FENCE, .to = writer->id));
		node_run(leader);
	}
	then(sim.set.params.io_timeout_ns + 4 * ELECTION, ambush_end);
}

/* ---- a write that arrives after its machine has started again ---- */

/* The leader has just heard the writer.  It can propose again only when that wish is too old. */
static void old_write_arrives(void)
{
	net_cut_link(writer, leader, false, true);
	net_cut_link(writer, leader, true, false);
	then(ELECTION, ambush_end);
}

static void heir_resumes(struct event *ev)
{
	node_resume(ev->arg);
}

/* A leader that hands over proposes nothing.  So it hears the writer, and the old right stays. */
static void writer_returns(void)
{
	struct node *heir = random_node(true);

	if (heir && heir != leader && node_is_at_work(leader)) {
		node_pause(heir);
		sim_post(3 * ELECTION, heir_resumes, NULL, heir);
		ask_transfer(leader, heir->id);
		node_run(leader);
	}
	sim_post(0, boot_again, NULL, writer);
	then(ELECTION * 3 / 5, old_write_arrives);
}

static void restarted(void)
{
	net_cut_link(writer, leader, true, true);
	writes(2);
	node_power_cut(writer);
	then(3 * ELECTION, writer_returns);
}

/* ---- a writer whose memory is set back ---- */

static struct raftblk_stream old_stream;
static struct raftblk_forward old_forward;

/*
 * The first new write has the sectors of the first forgotten one, so that only their stamps may
 * differ.  Once in 65,536 such cases they do not, and the seed fails (see guarantees.md).
 */
static bool same_sectors;

static void write_first_block(void)
{
	user_write(writer, RAFTBLK_OP_WRITE, 0, sim.set.block_sectors);
	node_run(writer);
}

static bool has_no_writes(void)
{
	return list_empty(&ini_of(writer)->write.proposed) &&
	       list_empty(&ini_of(writer)->write.waiting);
}

/*
 * The writer gives the numbers of committed writes to other writes.  Only its initiator is set back.
 * That is no model of a leader, whose log would go back, too: tests/unit/test_recall.c has that case.
 */
static void memory_goes_back(void)
{
	struct raftblk_initiator *ini = ini_of(writer);
	u64 forgotten = ini->stream.number - old_stream.number;

	if (!writer_goes_on() || writer_leads() || ini->stream.version != old_stream.version ||
	    ini->stream.unsure || sim.now > began + 4 * ELECTION) {
		ambush_end();
	} else if (!forgotten || !has_no_writes()) {
		then(MSEC, memory_goes_back);
	} else {
		trace("node %u: forgets its last %llu writes", writer->id,
		      (unsigned long long)forgotten);
		sim.forgetful = true;
		ini->stream = old_stream;
		ini->forward = old_forward;
		if (same_sectors)
			write_first_block();
		writes(forgotten - same_sectors);
		then(ELECTION, ambush_end);
	}
}

static void set_back(void)
{
	if (!has_no_writes())
		return then(0, ambush_end);
	old_stream = ini_of(writer)->stream;
	old_forward = ini_of(writer)->forward;
	same_sectors = (ini_of(writer)->features & RAFTBLK_FEATURE_HASHES) && chance(250);
	if (same_sectors)
		write_first_block();
	then(0, memory_goes_back);
}

/* ---- choosing ---- */

/**
 * struct ambush - one kind
 * @datagrams: links lose single messages; otherwise they are connections
 * @diskless: the volume is not shared, and the writer's disk has failed
 * @times_out: requests have a time limit
 */
static const struct ambush {
	void (*begin)(void);
	bool datagrams;
	bool diskless;
	bool times_out;
} kinds[] = {
	{ .begin = two_leaders, .datagrams = true },
	{ .begin = replaced_reader, .diskless = true },
	{ .begin = timed_out, .times_out = true },
	{ .begin = restarted },
	{ .begin = set_back },
};

/* Most other things that a seed decides depend on its remainders. */
static const struct ambush *kind(void)
{
	return &kinds[(sim.seed * 0x9e3779b97f4a7c15ULL >> 32) % ARRAY_SIZE(kinds)];
}

static void ambush_try(void)
{
	leader = the_leader();
	writer = random_machine();
	writer_life = writer ? writer->life : 0;
	if (!leader || !writer || !node_is_at_work(leader) || !writer_goes_on()) {
		then(ELECTION / 10, ambush_try);
	} else if (kind()->diskless && !writer->rep.fault && !writer->is_client) {
		writers_fail_disk(writer);
		then(3 * ELECTION, ambush_try);
	} else if (writer_leads()) {
		then(ELECTION / 10, ambush_try);
	} else {
		trace("node %u: is ambushed", writer->id);
		COUNT(ambushes);
		began = sim.now;
		kind()->begin();
	}
}

void ambush_setup(struct setup *s)
{
	s->tcp = !kind()->datagrams;
	s->shares = !kind()->diskless;
	s->fences = kind()->times_out;
	s->params.io_timeout_ns = kind()->times_out ? 2 * s->params.raft.election_ns : 0;
	s->fault_every = 10 * s->params.raft.election_ns;
}

void ambush_start(void)
{
	then(4 * ELECTION, ambush_try);
}
