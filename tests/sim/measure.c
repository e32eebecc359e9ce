// SPDX-License-Identifier: GPL-2.0
/*
 * What shards cost, in virtual time, with the module's parameters and three machines.  With
 * --measure, the first seeds each measure one thing, and the others a take-over.
 */
#include "sim.h"

#define SHARDS	(SIM_GROUPS - 1)

enum { SEED_FRAMES = 1, SEED_YIELD, SEED_ROWS };
enum { CASE_PLAIN, CASE_AWAKE, CASE_QUIET, CASES };

void measure_setup(struct setup *s)
{
	takeover_setup(s);
	s->resets = 0;
	s->ring_sectors = 512;
	for (u32 i = 0; i < SIM_NODES; i++)
		s->ring[i] = s->ring_sectors;
	s->max_entries = 64;
	s->clients = sim.seed == SEED_ROWS;
	s->shards = sim.seed == SEED_YIELD || sim.seed == SEED_ROWS ? 3 :
		    sim.seed == SEED_FRAMES || sim.seed % CASES != CASE_PLAIN ? SHARDS : 0;
	s->copies = s->shards ? 3 : 0;
	s->volume_sectors = s->volume_max = STRIPE;
}

/* The frames that one shard sends in a minute while the device is open, but not used. */
static u64 idle_frames(bool quiet)
{
	u64 before = sim.count->shard_frames;
	struct node *n;

	for (u32 seconds = 0; seconds < 60; seconds++) {
		for_all_nodes(n)
			if (!quiet && n->group && n->up && !n->is_client) {
				raftblk_replica_stir(&n->rep, node_now(n));
				node_run(n);
			}
		sim_pass(SEC);
	}
	return (sim.count->shard_frames - before) / SHARDS;
}

static void measure_frames(void)
{
	unsigned long long quiet, awake;

	sim_pass(20 * SEC);
	quiet = idle_frames(true);
	awake = idle_frames(false);
	printf("# frames of an idle shard in a minute: %llu quiet, %llu not\n", quiet, awake);
	if (!quiet || quiet * 8 > awake)
		sim_fail("a quiet shard sends more than an eighth");
}

/* The owner reaches the root, but not one shard.  How long until another one may open? */
static void measure_yield(void)
{
	u64 since = sim.now;

	net_cut_off(node, 1U << 2, true);
	user_write(node, RAFTBLK_OP_WRITE, STRIPE, 8);
	while (user_open_now(&node[1]) && sim.now < since + BOUND)
		sim_pass(100 * MSEC);
	printf("# an owner that does not reach a shard keeps the volume for %llu ms\n",
	       (sim.now - since) / MSEC);
	if (sim.now < since + 8 * SEC || sim.now >= since + 10 * SEC)
		sim_fail("such an owner does not let others open after 8 to 10 s");
	user_await(node);
	if (!machine_of(node)->errors)
		sim_fail("its write does not fail");
}

/* More clients come and go than a table has rows. */
static void measure_rows(void)
{
	struct node *client = &node[sim.set.nodes];

	user_close(node);
	node_run(node);
	for (u32 i = 0; i < 2 * RAFTBLK_USER_ROWS; i++) {
		user_insist(client);
		user_touch_all(client, RAFTBLK_OP_WRITE);
		user_await(client);
		if (machine_of(client)->errors)
			sim_fail("a write of a new client fails");
		tool_remove(client);
		sim_pass(100 * MSEC);
		tool_add_client(client);
	}
	sim_pass(SEC);
	if (writers_table(1)->nr != RAFTBLK_USER_ROWS - 1)
		sim_fail("old bans do not leave one row free");
}

void measure_run(void)
{
	user_insist(node);
	user_touch_all(node, RAFTBLK_OP_WRITE);
	user_await(node);
	if (sim.seed == SEED_FRAMES)
		return measure_frames();
	if (sim.seed == SEED_YIELD)
		return measure_yield();
	if (sim.seed == SEED_ROWS)
		return measure_rows();
	sim_pass((sim.seed % CASES == CASE_QUIET ? 20 * SEC : SEC) + rnd(SEC));
	node_power_cut(node);
	takeover_time(&node[1 + rnd(2)], sim.seed % CASES);
}

bool measure_print(void)
{
	static const char *const name[CASES] = { "no shards", "12 shards", "12 quiet shards" };
	bool ok = true;

	for (u32 kind = 0; kind < CASES; kind++) {
		bool slow = takeover_percentile(kind, 90) > takeover_percentile(CASE_PLAIN, 90) + 100 * MSEC;

		printf("# take-over with %s: median %llu ms, 9 of 10 %llu ms%s\n", name[kind],
		       takeover_percentile(kind, 50) / MSEC, takeover_percentile(kind, 90) / MSEC,
		       slow ? ", too slow" : "");
		ok &= !slow;
	}
	return ok;
}
