// SPDX-License-Identifier: GPL-2.0
/* Which of its own blocks a member reads while it catches up.  The test plays its peers. */
#include "peers.h"

/* W1 has one extent of four chunks, has applied @entries, and gets the boundary 50. */
static void catches_up(u32 entries)
{
	follow_with(entries, W_VOLUME);
	behind();
	boundary(50);
}

/* ---- a member that comes back ---- */

/* The history lists these @blocks of @chunk.  @end: and nothing behind it */
static void history_lists(u64 chunk, u64 blocks, bool end)
{
	const struct raftblk_wire_blocks item = { .chunk = cpu_to_le64(chunk),
						  .blocks = cpu_to_le64(blocks) };

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_BLOCKS, .nr = 1, .list_resp.end = end,
				   .ctx = sent(RAFTBLK_MSG_LIST_REQ).ctx,
				   .list_resp.next = end ? 4 : chunk + 1,
				   .body = &item, .body_bytes = sizeof(item) }, 3);
}

static void has_missed(u64 blocks)
{
	catches_up(3);
	history_lists(0, blocks, true);
}

static void answer(struct raftblk_wire_data d)
{
	d.version = cpu_to_le64(50);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_DATA, .ctx = sent(RAFTBLK_MSG_FETCH).ctx,
				   .index = 50, .body = &d, .body_bytes = sizeof(d) }, 3);
}

REPLICA_TEST(fetch_zeros, "catch-up writes no zeros over a block that it has not read")
{
	const struct raftblk_wire_data zeros = { .differ = cpu_to_le64(2), .zero = cpu_to_le64(2) };

	has_missed(2);
	check(!W1->blocks_read);
	answer(zeros);
	check(W1->blocks_read == 1 && !W1->count[RAFTBLK_ACT_CHUNK_WRITE]);
	answer(zeros);
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 1 && !W1->rep.raft.incomplete);
}

/* The history also lists a discard that has changed nothing. */
REPLICA_TEST(fetch_lost, "catch-up gives up no block that it has not read")
{
	const struct raftblk_wire_data lost = { .lost = cpu_to_le64(2) };

	has_missed(2);
	answer(lost);
	answer(lost);
	check(W1->blocks_read == 1 && !W1->rep.raft.incomplete && !W1->rep.lost.list.nr);
}

REPLICA_TEST(fetch_whole, "catch-up compares a chunk that has changed as a whole")
{
	has_missed(~0ULL);
	check(W1->blocks_read == RAFTBLK_CHUNK_BLOCKS);
}

REPLICA_TEST(fetch_discards, "catch-up discards only zeros that the source has too")
{
	catches_up(3);
	history_lists(0, 0xf, false);
	W1->thin_zeros = 0x17;
	answer((struct raftblk_wire_data){ .lost = cpu_to_le64(2) });
	answer((struct raftblk_wire_data){ .lost = cpu_to_le64(2) });
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 1 && W1->discarded == 5);
	history_lists(1, 2, true);
	data(1, 50, 7);
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 2 && !W1->discarded);
}

/* ---- a new member ---- */

/* The source lists this chunk, and sends it.  Return whether W1 has read its own. */
static bool reads(u64 chunk)
{
	const __le64 listed = cpu_to_le64(chunk);
	u32 writes = W1->count[RAFTBLK_ACT_CHUNK_WRITE];

	W1->blocks_read = 0;
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_LIST_RESP, .nr = 1, .body = &listed,
				   .ctx = sent(RAFTBLK_MSG_LIST_REQ).ctx,
				   .list_resp.next = chunk + 1, .body_bytes = sizeof(listed) }, 3);
	data(chunk, W1->rep.applied.index, 7);
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == writes + 1);
	return W1->blocks_read;
}

REPLICA_TEST(fetch_blank, "a new member reads nothing of an extent until an entry changes it")
{
	catches_up(0);
	check(!reads(0) && !reads(1));
	entry_51_at(2 * RAFTBLK_CHUNK_SECTORS, 51);
	check(reads(2));
}

REPLICA_TEST(fetch_blank_again, "a new member is not blank at its second boundary")
{
	catches_up(0);
	entry_51(51);
	pass(200);
	behind();
	boundary(90);
	check(W1->rep.applied.index == 90 && reads(0));
}

REPLICA_TEST(fetch_blank_given_up, "a new member is not blank after a boundary that came to nothing")
{
	catches_up(0);
	W1->hold = BIT_ACT(CHUNK_WRITE);
	check(!reads(0));
	pass(200);
	behind();
	boundary(90);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = 2 }, 2);
	world_release(W1);
	check(W1->rep.applied.index == 50 && reads(0));
}

REPLICA_TEST(fetch_blank_grown, "a new member is not blank where a resize has assumed zeros")
{
	struct raftblk_entry resize = { .op = RAFTBLK_OP_RESIZE, .sector = W_VOLUME_MAX, .term = 1 };
	struct raftblk_entry noop = { .op = RAFTBLK_OP_NOOP, .term = 1 };

	follow_with(0, W_VOLUME);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .nr = 1, .ent = &noop }, 2);
	W1->hold = BIT_ACT(GROW);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_GROW_REQ, .ctx = 9,
				   .grow_req = { .sectors = W_VOLUME_MAX, .assume_zero = true } }, 2);
	behind();
	boundary(50);
	world_release(W1);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .index = 50, .log_term = 1, .nr = 1,
				   .ent = &resize, .append.commit = 51 }, 2);
	check(reads(W_VOLUME / RAFTBLK_CHUNK_SECTORS));
}
