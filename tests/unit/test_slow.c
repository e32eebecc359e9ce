// SPDX-License-Identifier: GPL-2.0
/* A member behind a link that takes longer than an election time to send an append. */
#include "world.h"

#define WRITES	16

REPLICA_TEST(slow_link, "a link that takes longer than an election time for an append gets each entry once")
{
	struct raftblk_req *write[WRITES];
	u32 i;

	start_led(3);
	W1->rep.raft.params.batch_bytes = 64 << 10;
	check(open_now(W1, &(struct raftblk_open){ }) == 0);
	pass(1000);
	slow = (struct slow){ .bps = 50000, .room = 384 << 10 };	/* 1.3 s for each write */
	for (i = 0; i < WRITES; i++)
		write[i] = submit(W1, RAFTBLK_OP_WRITE, i * 128, 128, i + 1);
	pass(25000);
	check(W3->rep.log.last == W1->rep.log.last);
	check(slow.sent < (WRITES + 1) * (64 << 10));
	slow.bps = 0;
	for (i = 0; i < WRITES; i++)
		ended(write[i], 0);
}
