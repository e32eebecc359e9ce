// SPDX-License-Identifier: GPL-2.0
/* What a complete member does for one that is catching up. */
#include "../../kernel/core/replica/internal.h"
#include "peers.h"

REPLICA_TEST(serve_state, "a served chunk is exactly the state at one index")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 1 };

	follow(3);
	W1->hold = BIT_ACT(APPLY) | BIT_ACT(CHUNK_SERVE);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .index = 3, .log_term = 1, .nr = 1,
				   .ent = &e, .append.commit = 4 }, 2);
	check(W1->nr_held == 1);	/* entry 4 is being applied */
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_FETCH, .index = 3, .ctx = 7 }, 3);
	check(W1->nr_held == 1);
	world_complete(W1, 0);
	check(W1->nr_held == 1 && world_held(W1, RAFTBLK_ACT_CHUNK_SERVE, 0) == 0);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .index = 4, .log_term = 1, .nr = 1,
				   .ent = &e, .append.commit = 5 }, 2);
	check(W1->rep.apply.nr == 0);	/* entry 5 waits until it is read */
	world_complete(W1, 0);
	check(sent(RAFTBLK_MSG_DATA).ctx == 7 && sent(RAFTBLK_MSG_DATA).index == 4);
	check(W1->rep.apply.nr == 1);
}

/* Member 3 asks which chunks have changed. */
static void ask_list(u64 ctx, u64 index)
{
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_LIST_REQ, .ctx = ctx, .index = index }, 3);
}

/* W1 has applied three entries, and lets later ones gather for a second. */
static void follow_and_gather(void)
{
	follow(3);
	W1->rep.params.apply_wait_ns = 1000 * MS;
}

static void commit_next(void)
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 1 };
	u64 last = W1->rep.log.last;

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .index = last, .log_term = 1,
				   .nr = 1, .ent = &e, .append.commit = last + 1 }, 2);
	check(W1->rep.raft.commit == last + 1);
}

REPLICA_TEST(list_hurries, "a follower applies what a member needs that asks for a list")
{
	follow_and_gather();
	commit_next();
	check(W1->rep.applied.index == 3);
	ask_list(7, 4);
	check(sent(RAFTBLK_MSG_LIST_RESP).ctx == 7 && !sent(RAFTBLK_MSG_LIST_RESP).status);
	/* It does not have the next entry yet. */
	ask_list(8, 5);
	check(sent(RAFTBLK_MSG_LIST_RESP).ctx == 7);
	commit_next();
	check(sent(RAFTBLK_MSG_LIST_RESP).ctx == 8 && !sent(RAFTBLK_MSG_LIST_RESP).status);
	ask_list(9, 6);
	pass(400);
	check(sent(RAFTBLK_MSG_LIST_RESP).ctx == 8);
	pass(100);
	check(sent(RAFTBLK_MSG_LIST_RESP).ctx == 9);
	check(sent(RAFTBLK_MSG_LIST_RESP).status == EAGAIN);
}

REPLICA_TEST(serve_keeps_up, "entries do not gather between the requests of a slow member")
{
	follow_and_gather();
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_FETCH, .index = 3, .ctx = 7 }, 3);
	check(sent(RAFTBLK_MSG_DATA).ctx == 7);
	pass(400);
	commit_next();
	check(W1->rep.applied.index == 4);
	/* The catch-up has ended. */
	pass(700);
	commit_next();
	check(W1->rep.applied.index == 4);
}

/* A follower that has applied more than the leader cannot answer for a chunk that changes often. */
REPLICA_TEST(verify_gathers, "entries do gather between the requests of a verify")
{
	follow_and_gather();
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_VERIFY_REQ, .index = 3, .ctx = 7,
				   .verify.chunk = 1 }, 2);
	check(sent(RAFTBLK_MSG_VERIFY_RESP).ctx == 7);
	pass(100);
	commit_next();
	check(W1->rep.applied.index == 3);
}

static u32 served(void)
{
	return W1->count[RAFTBLK_ACT_CHUNK_SERVE];
}

/* Member 3 asks for @nr chunks of 32 KiB each. */
static void ask(u32 nr)
{
	u32 i;

	for (i = 0; i < nr; i++)
		tell((struct raftblk_msg){ .type = RAFTBLK_MSG_FETCH, .ctx = 100 + i,
					   .fetch.chunk = i,
					   .index = 1 }, 3);
}

REPLICA_TEST(pace_max, "chunks are read at most at rate_max, and who waits too long is told so")
{
	follow(3);
	raftblk_replica_set_rates(&W1->rep, now, 4 << 20, 64 << 10);
	ask(4);
	check(served() == 1);
	pass(380);		/* half a second for one chunk, of which 100 ms may be caught up */
	check(served() == 1);
	pass(40);
	check(served() == 2);
	check(!sent(RAFTBLK_MSG_DATA).status);
	pass(100);		/* the requester still waits */
	check(sent(RAFTBLK_MSG_DATA).status == EBUSY);
	ask(1);
	pass(350);
	check(served() == 2);
	pass(50);
	check(served() == 3);
}

REPLICA_TEST(serve_stuck, "a source whose disk hangs sends the member to another one")
{
	follow(3);
	W1->hold = ~0U;
	ask(8);
	pass(1000);
	check(sent(RAFTBLK_MSG_DATA).status == EBUSY);
	pass(5000);
	check(W1->rep.raft.stuck.disk);
	ask(8);
	pass(1000);
	check(sent(RAFTBLK_MSG_DATA).status == EAGAIN);
}

REPLICA_TEST(serve_late, "a disk that loses a read of a chunk holds up entries only for a while")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 1 };

	follow(3);
	W1->hold = BIT_ACT(CHUNK_SERVE);
	ask(1);
	W1->hold = 0;
	append_after(3, &e);
	append_after(4, &e);
	pass(4900);
	check(W1->rep.applied.index == 3);
	pass(200);
	check(W1->rep.applied.index == 4);
	/* The same request is answered with a new read, and the old data is never sent. */
	ask(1);
	check(served() == 2 && !sent(RAFTBLK_MSG_DATA).status);
	check(sent(RAFTBLK_MSG_DATA).index == 4);
	world_complete(W1, 0);
	check(sent(RAFTBLK_MSG_DATA).status == EAGAIN && W1->rep.serve.end == 0);
}

REPLICA_TEST(serve_slow_error, "a chunk is not read again while its bad blocks are being searched")
{
	follow(3);
	W1->bad[1] = true;
	W1->hold = BIT_ACT(CHUNK_SERVE) | BIT_ACT(REPAIR_LOOK);
	ask(1);
	world_complete(W1, 0);
	check(world_held(W1, RAFTBLK_ACT_REPAIR_LOOK, 0) >= 0 && served() == 1);
	pass(2000);
	ask(1);
	check(served() == 1);
	W1->hold = 0;
	world_complete(W1, world_held(W1, RAFTBLK_ACT_REPAIR_LOOK, 0));
	pass(2000);
	ask(1);
	check(served() > 1 && !sent(RAFTBLK_MSG_DATA).status);
}

REPLICA_TEST(hash_late, "a disk that loses a read of verify stops neither writes nor reads")
{
	struct raftblk_req *req[8];
	u32 i;

	start_small_backlog();
	lead_and_open(W1);
	pass(1000);
	W1->hold = BIT_ACT(CHUNK_HASH);
	check(raftblk_replica_verify(&W1->rep, now, false, 0) == 0);
	world_run(W1);
	check(W1->nr_held == 1);
	W1->hold = 0;
	for (i = 0; i < ARRAY_SIZE(req); i++)	/* the first one changes the chunk that is read */
		req[i] = submit(W1, RAFTBLK_OP_WRITE, i * W_EXTENT, W_EXTENT, 1 + i);
	pass(10000);
	for (i = 0; i < ARRAY_SIZE(req); i++)
		ended(req[i], 0);
	check(W1->rep.applied.index == W1->rep.raft.commit);
	check(W1->rep.verify.state == RAFTBLK_VERIFY_OFF);
	/* Nothing else is in flight now, but the disk does not count as hanging. */
	pass(20000);
	check(!events(W1, RAFTBLK_EVENT_DISK_STUCK) && read_byte(W1, 0) == 1);
	world_complete(W1, 0);
	pass(200);
	check(W1->rep.serve.end == 0 && !W1->rep.verify.differ);
}

REPLICA_TEST(pace_turns, "however busy users keep the disk, catch-up gets it half of the time")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 1 };
	u32 ms, before, turns = 0;

	follow(3);
	raftblk_replica_set_rates(&W1->rep, now, 1, 0);
	W1->hold = BIT_ACT(LOG_WRITE);
	append_after(3, &e);
	for (ms = 0; ms < 400; ms++) {
		before = served();
		tell((struct raftblk_msg){ .type = RAFTBLK_MSG_FETCH, .ctx = 1 + ms, .index = 1 }, 3);
		turns += served() > before;
		pass(1);
	}
	check(turns == 200);
	/* a requester that holds up entries for the chunk need not wait */
	pass(60);
	before = served();
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_FETCH, .ctx = 900, .index = 1 }, 3);
	check(served() == before);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_FETCH, .ctx = 901, .fetch.chunk = 10,
				   .index = 1, .fetch.urgent = true }, 3);
	check(served() == before + 1);
}

/* In how many ms may the next chunk be read outside of these turns, or for verify? */
static s64 due_in(void)
{
	return (s64)(raftblk_serve_pace_at(&W1->rep) - now) / (s64)MS;
}

REPLICA_TEST(pace_debt, "chunks that were read while the disk was idle do not delay later ones")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 1 };

	follow(3);
	raftblk_replica_set_rates(&W1->rep, now, 64 << 10, 0);
	pass(20);		/* the reads that it followed were I/O as well */
	ask(8);
	check(served() == 8);
	W1->hold = BIT_ACT(LOG_WRITE);
	append_after(3, &e);
	check(due_in() == 500);
}

REPLICA_TEST(pace_yields, "chunks wait for users' I/O, but are not slower than rate_min")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 1 };

	follow(3);
	raftblk_replica_set_rates(&W1->rep, now, 64 << 10, 0);
	W1->hold = BIT_ACT(LOG_WRITE);
	append_after(3, &e);
	ask(1);
	check(served() == 1 && due_in() == 400);
	world_release(W1);
	check(due_in() == 20);	/* it may be a gap between two requests */
}

REPLICA_TEST(pace_blocks, "only the blocks that are read count for rate_max")
{
	follow(3);
	raftblk_replica_set_rates(&W1->rep, now, 0, 4 << 10);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_FETCH, .ctx = 1, .fetch.skip = ~2ULL }, 3);
	check(W1->blocks_read == 1 && due_in() == 900);
}
