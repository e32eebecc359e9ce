// SPDX-License-Identifier: GPL-2.0
/*
 * Scrubbing: when it runs, and what waits for it.  A world has no blocks of metadata, so they all
 * read as zeros.  The simulator checks what is found and written.
 */
#include "world.h"

static void verify_at_w1(int result)
{
	check(raftblk_replica_verify(&W1->rep, now, false, 0) == result);
	world_run(W1);
}

REPLICA_TEST(scrub_all, "each member scrubs its metadata once in each comparison")
{
	u32 run, id;

	start_idle();
	for (run = 1; run <= 2; run++) {
		verify_at_w1(0);
		pass(5000);
		for (id = 1; id <= 3; id++)
			check(world[id].count[RAFTBLK_ACT_SCRUB_SUPERS] == run);
	}
}

REPLICA_TEST(scrub_late, "a member that has missed the beginning of a comparison scrubs, too")
{
	start_idle();
	W3->cut = true;
	pass(3000);
	raftblk_replica_set_rates(&W1->rep, now, W_EXTENT * 512, W_EXTENT * 512);
	verify_at_w1(0);
	pass(5000);
	check(W1->rep.verify.chunk > 0 && !W3->count[RAFTBLK_ACT_SCRUB_SUPERS]);
	W3->cut = false;
	pass(10000);
	check(W3->count[RAFTBLK_ACT_SCRUB_SUPERS] == 1);
}

REPLICA_TEST(scrub_alone, "a member that has nobody to compare with scrubs")
{
	start_led(1);
	verify_at_w1(-ENODEV);
	check(W1->count[RAFTBLK_ACT_SCRUB_SUPERS] == 1);
}

REPLICA_TEST(scrub_awaited, "a comparison does not end before the leader has scrubbed")
{
	start_idle();
	W1->hold = BIT_ACT(SCRUB_SUPERS);
	verify_at_w1(0);
	pass(500);
	check(W1->rep.verify.state != RAFTBLK_VERIFY_OFF && W1->rep.verify.chunk == W_CHUNKS - 1);
	world_release(W1);
	pass(500);
	check(W1->rep.verify.state == RAFTBLK_VERIFY_OFF && !W1->rep.verify.status);
}

REPLICA_TEST(scrub_takes_turns, "a checkpoint waits for a few blocks, but not for the whole scrub")
{
	u32 before;

	start_idle();
	before = W2->count[RAFTBLK_ACT_CKPT_WRITE];
	W2->hold = BIT_ACT(SCRUB_READ);
	verify_at_w1(0);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	pass(900);
	check(W2->nr_held == 1 && W2->count[RAFTBLK_ACT_CKPT_WRITE] == before);
	while (W2->nr_held && W2->held[0].scrub.sector < RAFTBLK_CKPT_SECTOR(0))
		world_complete(W2, 0);
	check(W2->nr_held == 1 && W2->count[RAFTBLK_ACT_CKPT_WRITE] == before + 2);
	world_release(W2);
}

REPLICA_TEST(scrub_fails, "blocks that cannot be read or written are counted, and stop nothing")
{
	start_idle();
	W1->fail = BIT_ACT(SCRUB_READ) | BIT_ACT(SCRUB_WRITE);
	verify_at_w1(0);
	pass(5000);
	check(W1->rep.scrub.count.damaged == 6 && !W1->rep.scrub.count.mended);
	check(!W1->rep.fault && W1->rep.verify.state == RAFTBLK_VERIFY_OFF);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
}
