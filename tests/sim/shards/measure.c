// SPDX-License-Identifier: GPL-2.0
/* What shards cost, in virtual time, with the module's parameters and three machines. */
#include "sim.h"

#define IDLE_NS		(60 * SEC)
#define TAKEOVERS	100

static void begin(u64 seed, u32 shards)
{
	sim_begin(seed);
	sim.shards = shards;
	sim.copies = shards ? 3 : 0;
	sim.members = 3;
	sim.steady = true;
	tool_create();
	if (user_open(&machine[0]))
		fail("the first open fails");
	user_touch_all(&machine[0], RAFTBLK_OP_WRITE);
}

/* The frames that one shard sends in a minute while the device is open, but not used. */
static u64 idle_frames(bool quiet)
{
	u64 before;

	begin(1, SHARDS);
	pass(20 * SEC);
	before = sim.count.shard_frames;
	for (u64 ns = 0; ns < IDLE_NS; ns += SEC) {
		for_each_machine(m)
			for_each_shard(g)
				if (!quiet && m->copy[g].up) {
					raftblk_replica_stir(&m->copy[g].rep, sim.now);
					worker_run(&m->copy[g]);
				}
		pass(SEC);
	}
	return (sim.count.shard_frames - before) / SHARDS;
}

/*
 * The owner's machine loses its power, @idle_ns after its last write.  Return the time until
 * another one has opened the device, and has written to every shard.
 */
static u64 takeover_ns(u64 seed, u32 shards, u64 idle_ns)
{
	struct machine *heir = &machine[1 + seed % 2];
	u64 since;

	begin(seed, shards);
	pass(idle_ns + rnd(SEC));
	machine_crash(&machine[0]);
	since = sim.now;
	while (user_open(heir))
		pass(10 * MSEC);
	user_touch_all(heir, RAFTBLK_OP_WRITE);
	return sim.now - since;
}

static int compare(const void *a, const void *b)
{
	return (*(const u64 *)a > *(const u64 *)b) - (*(const u64 *)a < *(const u64 *)b);
}

/* Return the time that nine of ten take at most. */
static u64 takeover_ms(u32 shards, u64 idle_ns)
{
	unsigned long long ms[TAKEOVERS];

	for (u32 i = 0; i < TAKEOVERS; i++)
		ms[i] = takeover_ns(1 + i, shards, idle_ns) / MSEC;
	qsort(ms, TAKEOVERS, sizeof(*ms), compare);
	printf("# take-over, %u shards, %llu s idle: median %llu ms, 9 of 10 %llu ms, most %llu ms\n",
	       shards, (unsigned long long)(idle_ns / SEC), ms[TAKEOVERS / 2],
	       ms[TAKEOVERS * 9 / 10 - 1], ms[TAKEOVERS - 1]);
	return ms[TAKEOVERS * 9 / 10 - 1];
}

/* The owner reaches the root, but not one shard.  Return the time until another one may open. */
static u64 yield_ms(void)
{
	u64 since;

	begin(1, 3);
	for_each_machine(m)
		net_cut(&machine[0], m, 1U << 2);
	user_request(&machine[0], RAFTBLK_OP_WRITE, STRIPE);
	for (since = sim.now; user_open(&machine[1]); pass(100 * MSEC))
		if (sim.now > since + 60 * SEC)
			break;
	return (sim.now - since) / MSEC;
}

/* More clients come and go than a table has rows.  Return the rows that a shard has in the end. */
static u32 rows_left(void)
{
	struct machine *client = &machine[MEMBERS];

	begin(1, 2);
	user_close(&machine[0]);
	for (u32 i = 0; i < 2 * RAFTBLK_USER_ROWS; i++) {
		tool_add_client(client);
		user_insist(client);
		user_touch_all(client, RAFTBLK_OP_WRITE);
		tool_remove(client);
		pass(100 * MSEC);
	}
	pass(SEC);
	return machine[0].copy[1].rep.writers.nr;
}

static bool report(u32 nr, bool ok, const char *what)
{
	printf("%s %u - %s\n", ok ? "ok" : "not ok", nr, what);
	return ok;
}

bool measure(void)
{
	unsigned long long quiet = idle_frames(true), awake = idle_frames(false);
	unsigned long long limit;
	bool ok;

	printf("1..5\n# frames of an idle shard in a minute: %llu quiet, %llu not\n", quiet, awake);
	ok = report(1, quiet && quiet * 8 <= awake, "a quiet shard sends an eighth at most");
	limit = takeover_ms(0, SEC) + 100;
	ok &= report(2, takeover_ms(SHARDS, SEC) <= limit, "12 shards add 100 ms at most to a take-over");
	ok &= report(3, takeover_ms(SHARDS, 20 * SEC) <= limit, "also if they are quiet");
	limit = yield_ms();
	printf("# an owner that does not reach a shard keeps the volume for %llu ms\n", limit);
	ok &= report(4, limit >= 8000 && limit < 10000, "such an owner lets others open");
	ok &= report(5, rows_left() == RAFTBLK_USER_ROWS - 1, "old bans leave one row free");
	return ok;
}
