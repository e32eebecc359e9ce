// SPDX-License-Identifier: GPL-2.0
/* Entries are applied in batches. */
#include "world.h"
#include "unit.h"
#include "../../kernel/core/replica/internal.h"

#define SECTORS	64
#define ITEMS	40

/*
 * Write the items to @disk in their order, or as the replica does: those that overlap one after
 * the other, all others in any order.
 */
static void items_write(const struct raftblk_batch_item *item, u32 nr, u32 *disk)
{
	u32 i, k;

	memset(disk, 0, SECTORS * sizeof(*disk));
	for (i = 0; i < nr; i++)
		for (k = 0; k < item[i].nsect; k++)
			disk[item[i].sector + k] = item[i].nr + 1;
}

TEST(batch_choose, "batch: what is left to write has the same result, and is in order")
{
	struct raftblk_batch_item item[ITEMS];
	u32 want[SECTORS], got[SECTORS];
	u32 run, i, nr, left, spared = 0;

	for (run = 0; run < 20000; run++) {
		struct rng rng = rng_seed(run);
		u32 most = 1 + rng_below(&rng, 8);
		bool overlap, thin = run % 2;

		nr = rng_below(&rng, ITEMS + 1);
		for (i = 0; i < nr; i++) {
			item[i].nsect = 1 + rng_below(&rng, most);
			item[i].sector = rng_below(&rng, SECTORS - item[i].nsect);
			item[i].nr = i;
		}
		items_write(item, nr, want);
		left = raftblk_batch_choose(item, nr, thin, &overlap);
		items_write(item, left, got);
		CHECK(!memcmp(want, got, sizeof(want)));
		for (i = 1; i < left && !(thin && overlap); i++)
			CHECK(overlap ? item[i - 1].nr < item[i].nr :
			      item[i - 1].sector + item[i - 1].nsect <= item[i].sector);
		spared += nr - left;
	}
	CHECK(spared > 20000);
}

TEST(batch_same, "batch: of writes to the same blocks only the newest is left")
{
	struct raftblk_batch_item item[] = {
		{ 8, 8, 0 }, { 0, 8, 1 }, { 8, 8, 2 }, { 8, 4, 3 }, { 0, 16, 4 }, { 16, 8, 5 },
		{ 16, 8, 6 },
	};
	bool overlap;

	CHECK(raftblk_batch_choose(item, ARRAY_SIZE(item), false, &overlap) == 2);
	CHECK(!overlap && item[0].nr == 4 && item[1].nr == 6);
}

TEST(batch_thin, "batch: on a thin volume, one overlap leaves the other writes beside their neighbours")
{
	struct raftblk_batch_item item[] = {
		{ 8, 8, 0 }, { 104, 8, 1 }, { 16, 8, 2 }, { 100, 8, 3 }, { 0, 8, 4 },
	};
	const u32 want[] = { 4, 0, 2, 1, 3 };
	bool overlap;

	CHECK(raftblk_batch_choose(item, ARRAY_SIZE(item), true, &overlap) == 5 && overlap);
	for (u32 i = 0; i < ARRAY_SIZE(want); i++)
		CHECK(item[i].nr == want[i]);
}

/* ---- with a replica ---- */

static void write_ok(u64 sector, u32 nsect, u8 fill)
{
	ended(submit(W1, RAFTBLK_OP_WRITE, sector, nsect, fill), 0);
}

/* A member alone whose first write is being applied, so that the next ones gather. */
static u64 gathering(void)
{
	start_open(1);
	W1->hold = BIT_ACT(APPLY);
	write_ok(300, 1, 9);
	check(W1->nr_held == 1);
	return W1->rep.raft.commit;
}

static int applying(u64 index)
{
	return world_held(W1, RAFTBLK_ACT_APPLY, index);
}

REPLICA_TEST(batch_order, "entries that overlap in part are applied in order, others at once")
{
	u64 base = gathering();

	write_ok(0, 4, 1);
	write_ok(100, 1, 2);
	write_ok(3, 2, 3);
	write_ok(200, 1, 4);
	check(W1->nr_held == 1);
	world_complete(W1, 0);
	check(applying(base + 1) >= 0 && applying(base + 2) >= 0);
	check(applying(base + 3) < 0);			/* overlaps the first */
	world_complete(W1, applying(base + 2));
	check(W1->rep.applied.index == base);		/* only the whole batch counts */
	world_complete(W1, applying(base + 1));
	check(read_byte(W1, 3) == 3);
	while (W1->nr_held)
		world_complete(W1, 0);
	check(W1->rep.applied.index == base + 4);
	check(W1->data[2 * 512] == 1 && W1->data[3 * 512] == 3);
}

REPLICA_TEST(batch_once, "a block that is written again is applied once, and others by sector")
{
	u64 base = gathering();

	write_ok(100, 2, 1);
	write_ok(8, 1, 2);
	write_ok(100, 2, 3);
	write_ok(100, 1, 4);
	write_ok(100, 2, 5);
	world_complete(W1, 0);
	check(W1->nr_held == 2);
	check(applying(base + 2) == 0 && applying(base + 5) == 1);
	world_complete(W1, 1);
	/* The entries that were not written do not come back in a read. */
	check(read_byte(W1, 100) == 5 && W1->data[100 * 512] == 5);
	check(W1->rep.applied.index == base);
	world_complete(W1, 0);
	check(W1->rep.applied.index == base + 5);
	check(read_byte(W1, 101) == 5 && read_byte(W1, 8) == 2);
}

REPLICA_TEST(batch_crash, "what a later entry covers stays in the log until that is applied")
{
	u64 base = gathering();

	write_ok(100, 1, 1);
	write_ok(8, 1, 2);
	write_ok(100, 1, 3);
	world_complete(W1, 0);
	world_complete(W1, applying(base + 2));
	pass(2000);		/* time for a checkpoint */
	check(W1->rep.ckpt.applied.index == base);
	world_crash(W1);
	W1->hold = 0;
	world_start(W1);
	lead(W1);
	check(read_byte(W1, 100) == 3 && read_byte(W1, 8) == 2);
}

/* A member alone that applies entries when none has come for 50 ms. */
static void waiting(void)
{
	world_make(1, 1);
	W1->params.apply_wait_ns = 50 * RAFTBLK_NSEC_PER_MSEC;
	world_start(W1);
	lead_and_open(W1);
	pass(2000);
}

REPLICA_TEST(batch_waits, "entries wait to be applied until no more come, even if somebody reads")
{
	waiting();
	write_ok(10, 1, 1);
	pass(40);
	write_ok(10, 1, 2);
	pass(40);
	check(W1->count[RAFTBLK_ACT_APPLY] == 0);
	pass(20);
	check(W1->count[RAFTBLK_ACT_APPLY] == 1 && W1->data[10 * 512] == 2);
	write_ok(10, 1, 3);
	check(read_byte(W1, 10) == 3 && read_byte(W1, 100) == 0);
	write_ok(10, 1, 4);
	check(W1->data[10 * 512] == 2);
	/* When memory is short, what waits would be read back from the ring. */
	raftblk_replica_relieve(&W1->rep, true);
	write_ok(10, 1, 6);
	check(W1->data[10 * 512] == 6);
}

REPLICA_TEST(catalog_at_once, "the root of a pool has applied an open when its writer looks")
{
	static struct raftblk_open open;

	waiting();
	raftblk_super_make_pool(&W1->rep.super);
	write_ok(10, 1, 1);
	raftblk_ini_close(&W1->rep.ini, now);
	world_run(W1);
	check(open_now(W1, &open) == 0);
	check(W1->rep.applied.index >= W1->rep.ini.owner.token);
}

REPLICA_TEST(read_needs_apply, "a read of more pieces than it has room for ends the gathering")
{
	struct raftblk_req *req;
	u32 i;

	waiting();
	for (i = 0; i < RAFTBLK_READ_SEGMENTS; i++)
		write_ok(2 * i, 1, 1);
	check(!W1->count[RAFTBLK_ACT_APPLY]);
	req = submit(W1, RAFTBLK_REQ_READ, 0, 2 * RAFTBLK_READ_SEGMENTS, 0);
	ended(req, 0);
}

static bool goes_past(u64 sector, u32 nsect)
{
	struct raftblk_read_gate gate;

	raftblk_replica_gate(&W1->rep, &gate);
	return raftblk_gate_is_open(&gate, 0, now) &&
	       !raftblk_replica_is_pending(&W1->rep, sector, nsect);
}

REPLICA_TEST(read_beside, "only a read of blocks that are not applied needs the worker")
{
	waiting();
	write_ok(15, 2, 1);
	check(goes_past(0, 8) && goes_past(24, 400));
	check(!goes_past(7, 2) && !goes_past(23, 1) && !goes_past(0, 400));
	W1->hold = BIT_ACT(APPLY);
	pass(60);
	write_ok(100, 1, 2);
	check(W1->nr_held == 1 && !goes_past(15, 1) && !goes_past(100, 1));
	world_complete(W1, 0);
	check(goes_past(0, 96) && !goes_past(100, 1));
}

REPLICA_TEST(batch_paced, "while writes come, a batch is written a little faster than they are")
{
	u32 i, before, most = 0;

	waiting();
	for (i = 0; i < 200; i++) {
		before = W1->count[RAFTBLK_ACT_APPLY];
		write_ok(i, 1, 1);
		most = max(most, W1->count[RAFTBLK_ACT_APPLY] - before);
	}
	check(raftblk_batch_bytes(&W1->rep) >= 4 * 4096);
	check(most == 2 && W1->count[RAFTBLK_ACT_APPLY] > 128);
	pass(60);
	check(W1->rep.applied.index == W1->rep.log.last);
}

/* With a log of 64 MiB, how many blocks that are @step sectors apart get their turn together? */
static u32 largest_group(u32 step)
{
	const struct raftblk_entry e = { .op = RAFTBLK_OP_WRITE, .nsect = 8, .bytes = 4096 };
	struct raftblk_replica *rep = &W1->rep;
	struct raftblk_apply *ap = &rep->apply;
	u32 i, before, most = 0;

	waiting();
	rep->log.ring_sectors = 131072;
	rep->params.cache_bytes = 32 << 20;
	rep->params.backlog_bytes = 32 << 20;
	ap->wait_until = RAFTBLK_NEVER;
	for (i = 0; i < 128; i++)
		ap->batch[i] = (struct raftblk_batch_item){ .sector = i * step, .nsect = 8 };
	raftblk_due_batch_begins(rep);
	for (i = 0; i < 64; i++) {
		rep->track.unapplied_bytes += e.bytes;
		raftblk_due_follow(rep);
		for (before = ap->begun; raftblk_entry_has_turn(rep, &e);)
			ap->begun++;
		most = max(most, ap->begun - before);
	}
	check(ap->begun >= 64 + 64 / 32 && ap->begun <= 64 + 64 / 32 + 16);
	return most;
}

REPLICA_TEST(batch_scattered, "scattered blocks of a batch do not pile up before a write of the log")
{
	check(largest_group(16) == 2);
}

REPLICA_TEST(batch_adjacent, "adjacent blocks of a batch start together, so that they merge")
{
	check(largest_group(8) >= 16);
}

REPLICA_TEST(relieve_requests, "when only requests wait for memory, entries are applied without a read")
{
	u64 base = gathering();

	write_ok(8, 1, 1);
	raftblk_replica_relieve(&W1->rep, false);
	check(raftblk_log_entry(&W1->rep.log, base + 1)->payload);
	W1->hold = 0;
	world_complete(W1, 0);
	pass(1);
	check(W1->data[8 * 512] == 1 && !W1->count[RAFTBLK_ACT_LOG_READ]);
	raftblk_replica_relieve(&W1->rep, false);
	check(!W1->rep.log.cached_bytes);

	W1->hold = BIT_ACT(APPLY);
	write_ok(8, 1, 2);
	write_ok(9, 1, 3);
	raftblk_replica_relieve(&W1->rep, true);
	W1->hold = 0;
	world_complete(W1, 0);
	pass(1);
	check(W1->data[9 * 512] == 3 && W1->count[RAFTBLK_ACT_LOG_READ] == 1);
}

REPLICA_TEST(relieve_stopped, "a member that has stopped keeps no payloads when memory is short")
{
	struct raftblk_req *req;

	start_open(1);
	W1->hold = BIT_ACT(LOG_WRITE);
	req = submit(W1, RAFTBLK_OP_WRITE, 8, 1, 1);
	raftblk_replica_stop(&W1->rep, now);
	world_complete(W1, 0);
	world_run(W1);
	ended(req, -ESHUTDOWN);
	check(W1->rep.log.cached_bytes);
	raftblk_replica_relieve(&W1->rep, false);
	check(!W1->rep.log.cached_bytes);
}
