// SPDX-License-Identifier: GPL-2.0
/* Catch-up of one of three real members. */
#include "peers.h"

#define CHUNK_BYTES	(W_EXTENT * 512)

REPLICA_TEST(catchup_whole,
	     "a member that was away for longer than the log reaches gets everything")
{
	struct raftblk_open open;
	u32 i;

	make_all(3);
	world_start(W1);
	world_start(W2);
	world_start(W3);
	lead(W1);
	check(open_now(W1, &open) == 0);
	ended(submit(W1, RAFTBLK_OP_WRITE, 100, 8, 1), 0);
	pass(1000);
	world_crash(W3);
	for (i = 0; i < 1500; i++) {
		ended(submit(W1, RAFTBLK_OP_WRITE, i % 16 * 8, 8, i), 0);
		if (i % 100 == 0)
			pass(600);
	}
	check(W1->rep.log.first > 1000);
	world_start(W3);
	pass(3000);
	check(events(W3, RAFTBLK_EVENT_CATCHUP_BEGIN) == 1);
	check(events(W3, RAFTBLK_EVENT_CATCHUP_END) == 1);
	check(!W3->rep.raft.incomplete && W3->rep.applied.index == W1->rep.applied.index);
	check(!memcmp(W1->data, W3->data, sizeof(W1->data)));
	check(!memcmp(W1->version, W3->version, sizeof(W1->version)));
	check(chunks_done(W3) <= 4);	/* only the chunks that changed, of 32 */
}

REPLICA_TEST(commit_told_wrong, "what is committed of a leader's own term, nobody can tell it")
{
	struct raftblk_req *write;

	open_with_catchup();
	W2->cut = true;
	W3->cut = true;
	write = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1);
	raftblk_replica_receive(&W1->rep, now, &(struct raftblk_msg){
		.type = RAFTBLK_MSG_HEARTBEAT_RESP, .from = 2, .to = 1, .term = W1->rep.raft.term,
		.life = W2->rep.raft.recall.life, .ack.incomplete = true,
		.ack.commit = W1->rep.log.last });
	world_run(W1);
	check(W1->rep.raft.peer[1].incomplete && write->state != RAFTBLK_REQ_ENDED);
	W2->cut = false;
	pass(5000);
	ended(write, 0);
}

/* Write to every chunk until @away, which is down meanwhile, has fallen behind the ring. */
static void leave_behind(struct world *away)
{
	u32 i;

	world_crash(away);
	for (i = 0; i < 1500; i++) {
		ended(submit(W1, RAFTBLK_OP_WRITE, i % W_CHUNKS * W_EXTENT, 8, i), 0);
		if (i % 100 == 0)
			pass(600);
	}
	check(W1->rep.log.first > 1000);
}

/* Every leader must have the last entry that is known to be committed. */
static void check_leaders(u64 committed, u64 term)
{
	u32 i;

	for (i = 1; i <= 3; i++) {
		const struct raftblk_replica *rep = &world[i].rep;

		if (!world[i].up || rep->raft.role != RAFT_LEADER)
			continue;
		check(!rep->raft.incomplete && rep->log.last >= committed);
		check(raftblk_log_term(&world[i].rep.log, committed) == term);
	}
}

static void pass_safely(u32 ms, u64 committed, u64 term)
{
	while (ms--) {
		pass(1);
		check_leaders(committed, term);
	}
}

/* Whether it can commit with a member that catches up is another question. */
static void pass_until_elected(const struct world *w, u64 committed, u64 term)
{
	u32 ms;

	for (ms = 0; ms < 20000 && w->rep.raft.role != RAFT_LEADER; ms++) {
		pass(1);
		if (committed)
			check_leaders(committed, term);
	}
	check(w->rep.raft.role == RAFT_LEADER);
}

/* Its catch-up begins, and chunks are written only when the test says so. */
static void begin_catchup(struct world *w)
{
	w->hold = BIT_ACT(CHUNK_WRITE);
	world_start(w);
	pass(1000);
	check(events(w, RAFTBLK_EVENT_CATCHUP_BEGIN) == 1 && w->rep.raft.incomplete);
	check(w->nr_held == RAFTBLK_FETCH_SLOTS);
}

static void write_chunks(struct world *w, u32 nr)
{
	while (nr-- && w->nr_held)
		world_complete(w, 0);
}

static void write_all_chunks(struct world *w)
{
	w->hold = 0;
	write_chunks(w, w->nr_held);
	pass(2000);
	check(!w->rep.raft.incomplete && events(w, RAFTBLK_EVENT_CATCHUP_END) == 1);
}

static void same(struct world *a, struct world *b)
{
	check(a->rep.applied.index == b->rep.applied.index);
	check(!memcmp(a->data, b->data, sizeof(a->data)));
}

static bool shows_progress(struct world *w, u64 done)
{
	const struct raftblk_member_health *h = raftblk_health_find(&w->rep, 3);

	return h->incomplete && h->progress.incomplete && h->progress.done == done;
}

REPLICA_TEST(catchup_shown, "all members know how far one is that catches up")
{
	open_with_catchup();
	leave_behind(W3);
	begin_catchup(W3);
	write_chunks(W3, W_CHUNKS / 2);
	pass(2500);
	check(shows_progress(W1, W_CHUNKS / 2) && shows_progress(W2, W_CHUNKS / 2));
	write_all_chunks(W3);
	check(!raftblk_health_find(&W1->rep, 3)->progress.incomplete);
	check(!raftblk_health_find(&W2->rep, 3)->progress.incomplete);
}

REPLICA_TEST(catchup_leaders, "a catch-up continues under other leaders and from other sources")
{
	struct world *source, *other;
	u64 bytes, next;

	open_with_catchup();
	leave_behind(W3);
	begin_catchup(W3);
	write_chunks(W3, W_CHUNKS / 2);
	check(chunks_done(W3) == W_CHUNKS / 2);
	source = &world[W3->rep.catchup.source];
	other = source == W1 ? W2 : W1;
	next = W3->rep.catchup.list.next;
	bytes = W3->rep.catchup.bytes;
	check(bytes == (W_CHUNKS / 2 + RAFTBLK_FETCH_SLOTS) * CHUNK_BYTES);
	/* The leader hands over. */
	lead(other);
	source->rep.raft.lead.transfer_at = ~0ULL;	/* not back to the owner of the device */
	lead(source);
	pass(500);
	check(W3->rep.raft.leader == source->id && W3->rep.raft.incomplete);
	check(chunks_done(W3) == W_CHUNKS / 2 && W3->rep.catchup.list.next == next);
	check(W3->rep.catchup.bytes == bytes);
	write_chunks(W3, 4);
	check(chunks_done(W3) == W_CHUNKS / 2 + 4);
	/* The source dies. */
	world_crash(source);
	pass_until_elected(other, 0, 0);
	pass(500);
	check(W3->rep.raft.leader == other->id);
	check(W3->rep.raft.incomplete && chunks_done(W3) == W_CHUNKS / 2 + 4);
	write_all_chunks(W3);
	check(W3->rep.catchup.source == other->id && W3->rep.catchup.sources >= 1);
	check(other->count[RAFTBLK_ACT_CHUNK_SERVE] > 0);
	check(events(W3, RAFTBLK_EVENT_CATCHUP_BEGIN) == 1);
	/* Each chunk was fetched once, no matter from which member. */
	check(W3->count[RAFTBLK_ACT_CHUNK_WRITE] == W_CHUNKS && chunks_done(W3) == W_CHUNKS);
	check(W3->rep.catchup.bytes == W_CHUNKS * CHUNK_BYTES);
	same(other, W3);
	check(!memcmp(other->version, W3->version, sizeof(W3->version)));
}

static const struct raftblk_ckpt *newest_ckpt(const struct world *w)
{
	return &w->ckpt[w->ckpt[1].generation > w->ckpt[0].generation];
}

/* The lowest chunk that it requested from others. */
static u64 lowest_fetched(const struct world *w)
{
	u64 lowest = ~0ULL;
	u32 i;

	for (i = 0; i < w->nr_msg; i++)
		if (w->msg[i].type == RAFTBLK_MSG_FETCH)
			lowest = min(lowest, w->msg[i].fetch.chunk);
	return lowest;
}

REPLICA_TEST(catchup_cursor, "after a crash, a catch-up continues where the checkpoint says")
{
	u64 cursor;

	open_with_catchup();
	leave_behind(W3);
	begin_catchup(W3);
	check(newest_ckpt(W3)->todo[0].from == 0);
	write_chunks(W3, W_CHUNKS / 2);
	pass(500);
	check(newest_ckpt(W3)->todo[0].from == W_CHUNKS / 2);
	/* Not all of them are in the saved progress, so some are fetched again. */
	write_chunks(W3, 4);
	cursor = newest_ckpt(W3)->todo[0].from;
	check(cursor >= W_CHUNKS / 2 && cursor < W_CHUNKS / 2 + 4);
	world_crash(W3);
	W3->nr_msg = 0;
	W3->count[RAFTBLK_ACT_CHUNK_WRITE] = 0;
	world_start(W3);
	check(W3->rep.raft.incomplete);
	check(sent_by(W3, RAFTBLK_MSG_LIST_REQ).list_req.first == cursor);
	write_all_chunks(W3);
	check(events(W3, RAFTBLK_EVENT_CATCHUP_BEGIN) == 1);
	check(lowest_fetched(W3) == cursor);
	check(W3->count[RAFTBLK_ACT_CHUNK_WRITE] == W_CHUNKS - cursor);
	same(W1, W3);
}

/* The chunks that it had are still there; only one of them has changed meanwhile. */
REPLICA_TEST(catchup_again, "a member that falls behind the log again does not start from nothing")
{
	u32 i, first;

	open_with_catchup();
	leave_behind(W3);
	begin_catchup(W3);
	for (first = 0; first < 3 * W_CHUNKS / 4; first += W_CHUNKS / 4) {
		write_chunks(W3, W_CHUNKS / 4);
		pass(5000);
		check(newest_ckpt(W3)->todo[0].from == first + W_CHUNKS / 4);
		world_crash(W3);
		for (i = 0; i < W_ENTRIES + 100; i++) {
			ended(submit(W1, RAFTBLK_OP_WRITE, W_EXTENT, 8, i), 0);
			if (i % 100 == 0)
				pass(600);
		}
		world_start(W3);
		pass(1000);
		/* It continued where it was, and finishes that before it starts again. */
		write_chunks(W3, RAFTBLK_FETCH_SLOTS);
		pass(1000);
		check(W3->rep.raft.incomplete &&
		      W3->rep.raft.boundary.index == W1->rep.applied.index);
		/* Chunks that it never had come first. */
		check(W3->rep.catchup.todo[0].from == first + W_CHUNKS / 4);
	}
	W3->count[RAFTBLK_ACT_CHUNK_WRITE] = 0;
	W3->hold = 0;
	write_chunks(W3, W3->nr_held);
	pass(5000);
	check(!W3->rep.raft.incomplete);
	check(W3->count[RAFTBLK_ACT_CHUNK_WRITE] <= W_CHUNKS / 4 + 1);
	same(W1, W3);
}

/* Start writes that nobody can acknowledge yet. */
static void writes_wait(struct raftblk_req **req, u32 nr)
{
	u32 i;

	for (i = 0; i < nr; i++)
		req[i] = submit(W1, RAFTBLK_OP_ZERO, i * W_EXTENT, 8, 0);
	pass(300);
	for (i = 0; i < nr; i++)
		check(req[i]->state != RAFTBLK_REQ_ENDED);
}

static void forget(struct raftblk_req **req, u32 nr)
{
	while (nr--)
		free(req[nr]);
}

REPLICA_TEST(stale_and_dead, "a member that catches up only helps to elect one that has everything")
{
	struct raftblk_req *req[4];
	u64 committed, term;

	open_with_catchup();
	leave_behind(W2);
	pass(200);
	committed = W1->rep.raft.commit;
	term = raftblk_log_term(&W1->rep.log, committed);
	begin_catchup(W2);
	world_crash(W3);
	/* W2 has them in its log, but that does not count. */
	writes_wait(req, 4);
	check(W1->rep.raft.commit == committed && W2->rep.log.last > committed);
	world_crash(W1);
	forget(req, 4);
	pass_safely(5000, committed, term);
	check(W2->rep.raft.role == RAFT_FOLLOWER && W2->rep.raft.incomplete);
	/* Its log is shorter than W2's. */
	world_start(W3);
	check(W3->rep.log.last < W2->rep.log.last);
	pass_until_elected(W3, committed, term);
	pass_safely(500, committed, term);
	check(!raft_leads(&W3->rep.raft));
	write_all_chunks(W2);
	check(raft_leads(&W3->rep.raft) && W3->rep.raft.commit > committed &&
	      W2->rep.applied.index == W3->rep.applied.index);
	world_start(W1);
	pass_safely(3000, committed, term);
	check(open_now(W3, &(struct raftblk_open){ }) == 0);
	ended(submit(W3, RAFTBLK_OP_WRITE, 8, 8, 0x5a), 0);
	pass_safely(2000, committed, term);
	same(W3, W1);
	same(W3, W2);
	check(W1->data[8 * 512] == 0x5a);
}

REPLICA_TEST(stale_and_dead_later,
	     "entries committed after a catch-up are not lost to a member that was dead")
{
	u64 committed, term;
	u32 i;

	open_with_catchup();
	leave_behind(W2);
	begin_catchup(W2);
	world_crash(W3);
	write_all_chunks(W2);
	for (i = 0; i < 4; i++)
		ended(submit(W1, RAFTBLK_OP_WRITE, i * W_EXTENT, 8, 0xcc), 0);
	committed = W1->rep.raft.commit;
	term = raftblk_log_term(&W1->rep.log, committed);
	world_crash(W1);
	world_start(W3);
	check(W3->rep.log.last < committed);
	pass_until_elected(W2, committed, term);
	pass_safely(1000, committed, term);
	check(W3->rep.applied.index >= committed);
	check(W3->data[0] == 0xcc);
	world_start(W1);
	pass_safely(5000, committed, term);
	same(W2, W1);
	same(W2, W3);
}
