// SPDX-License-Identifier: GPL-2.0
/* A member finds out from the times of its writes what its disk needs. */
#include "peers.h"
#include "timed.h"

#define WRITE	RAFTBLK_OP_WRITE

/* As the module has them, but the ring is small. */
static void on_thin(struct raftblk_replica_params *p)
{
	p->thin_sectors = 64;
	p->clear_sectors = 1024;
	p->slice_bytes = 64 << 10;
	p->round_ns = MS;
}

static void without_fua(struct raftblk_replica_params *p)
{
	p->round_ns = MS;
}

/* Return the commits of W1's thin pool for 100 writes, in the steady state. */
static u32 commits_of_100(void)
{
	u32 writes;

	timed_load(W1, WRITE, 1, 2000);
	timed_disk[1].commits = 0;
	writes = timed_load(W1, WRITE, 1, 2000);
	return timed_disk[1].commits * 100 / writes;
}

REPLICA_TEST(slices, "while apply makes the thin pool commit, it writes in slices")
{
	timed_start((struct timed_disk){ .write = 1, .commit = 10 }, on_thin);
	check(commits_of_100() <= 15);
}

REPLICA_TEST(slices_in_turns, "three members take turns with their slices, so few writes wait")
{
	timed_start((struct timed_disk){ .serve = 1, .write = 8, .commit = 10 }, on_thin);
	timed_load(W1, WRITE, 1, 2000);
	/* 1,000 is the limit.  Some writes still wait when the members try without slices. */
	check(timed_load(W1, WRITE, 1, 8000) >= 880);
}

REPLICA_TEST(slices_together, "if one of three is away, the others write their slices together")
{
	u32 waits = 0;

	timed_start((struct timed_disk){ .serve = 1, .write = 8, .commit = 10 }, on_thin);
	W3->cut = true;
	timed_load(W1, WRITE, 1, 4000);
	for (u32 i = 0; i < 1000; i++) {
		timed_load(W1, WRITE, 1, 1);
		waits += timed_longest_ms > 8;
	}
	/* A slice has 16 writes, and delays two.  In turns, a quarter of all writes would wait. */
	check(waits < 200);
}

/* Return how many of 100 single writes let W2 apply before their record has ended. */
static u32 applies_beside_record(void)
{
	u32 before, nr = 0;

	for (u32 i = 0; i < 100; i++) {
		struct raftblk_req *req;

		before = W2->count[RAFTBLK_ACT_APPLY];
		req = submit(W1, WRITE, i * 37 * 8 % W_VOLUME, 8, i);
		nr += W2->count[RAFTBLK_ACT_APPLY] > before;
		timed_pass(4);
		ended(req, 0);
	}
	return nr;
}

REPLICA_TEST(credit_plain, "apply starts right behind a record")
{
	timed_start((struct timed_disk){ .write = 2 }, NULL);
	timed_load(W1, WRITE, 1, 1000);
	check(applies_beside_record() >= 80);
}

REPLICA_TEST(credit_thin, "on a thin volume, apply starts when a record has ended")
{
	u32 before;

	timed_start((struct timed_disk){ .write = 2 }, on_thin);
	timed_load(W1, WRITE, 1, 1000);
	before = W2->count[RAFTBLK_ACT_APPLY];
	check(applies_beside_record() <= 5);
	check(W2->count[RAFTBLK_ACT_APPLY] - before >= 80);
}

/* W3 asks W1 for a list, and for a chunk as of a later entry.  Meanwhile, one write commits. */
static void write_beside_fetch(bool urgent)
{
	timed_start((struct timed_disk){ .write = 2 }, NULL);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_FETCH, .ctx = 7, .fetch.chunk = W_CHUNKS - 1,
				   .fetch.urgent = urgent, .index = W1->rep.log.last + 3,
				   .life = W3->rep.raft.recall.life }, 3);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_LIST_REQ, .ctx = 8,
				   .life = W3->rep.raft.recall.life }, 3);
	timed_load(W1, WRITE, 1, 1);
	timed_pass(5);
}

REPLICA_TEST(source_paced, "the source of a catch-up applies behind the next record, or soon")
{
	u64 first;

	write_beside_fetch(false);
	first = W1->rep.raft.commit;
	check(W1->rep.apply.next > first && W1->rep.applied.index < first);
	timed_load(W1, WRITE, 1, 1);
	check(W1->rep.applied.index == first);
	timed_pass(25 + 2 + 1);
	check(W1->rep.applied.index == W1->rep.raft.commit);
}

REPLICA_TEST(source_hurries, "for an urgent request, the source applies at once")
{
	write_beside_fetch(true);
	check(W1->rep.applied.index == W1->rep.raft.commit);
}

REPLICA_TEST(no_slices, "overwrites of a thin volume go one by one, also after new chunks")
{
	u32 before;

	timed_start((struct timed_disk){ .write = 2, .commit = 10 }, on_thin);
	commits_of_100();
	for_each_world(w)
		timed_disk[w->id].commit = 0;
	timed_load(W1, WRITE, 1, 1000);
	for (u32 i = 0; i < 200; i++) {
		before = W1->count[RAFTBLK_ACT_APPLY];
		timed_load(W1, WRITE, 1, 1);
		check(W1->count[RAFTBLK_ACT_APPLY] - before <= 2);
	}
}

/* The disk takes a slice in parts, so one record after the other waits behind it. */
static void on_thin_with_short_queue(struct raftblk_replica_params *p)
{
	on_thin(p);
	p->apply_bytes = 16 << 10;
}

REPLICA_TEST(slices_end, "records that wait behind a slice are no reason for more slices")
{
	timed_start((struct timed_disk){ .serve = 1, .write = 2, .commit = 10 },
		    on_thin_with_short_queue);
	check(commits_of_100() <= 40);
	for_each_world(w)
		timed_disk[w->id].commit = 0;
	timed_load(W1, WRITE, 1, 2000);
	for (u32 i = 0; i < 200; i++) {
		timed_load(W1, WRITE, 1, 1);
		check(!W3->rep.timing.sliced_bytes);
	}
}

REPLICA_TEST(slices_stall, "a disk that stalls once gets no slices, however many records wait")
{
	timed_start((struct timed_disk){ .write = 2 }, on_thin);
	timed_load(W1, WRITE, 1, 1000);
	timed_disk[3].serve = 10;
	timed_load(W1, WRITE, 1, 1);
	timed_disk[3].serve = 0;
	for (u32 i = 0; i < 20; i++) {
		timed_load(W1, WRITE, 1, 1);
		check(!W3->rep.timing.sliced_bytes);
	}
}

REPLICA_TEST(ring_new, "a new ring on a thin volume gets its chunks in large steps")
{
	timed_start((struct timed_disk){ .write = 1, .chunk = 10 }, on_thin);
	check(commits_of_100() <= 2);
	check(W1->rep.timing.cleared_pos > W_RING_SECTORS);
}

REPLICA_TEST(ring_shared, "the log forgets the old entries whose place zeros take")
{
	const struct raftblk_log *log = &W1->rep.log;

	timed_start((struct timed_disk){ .write = 1, .chunk = 10 }, on_thin);
	while (log->tail_pos < 2 * W_RING_SECTORS) {
		timed_load(W1, WRITE, 1, 1);
		check(W1->rep.timing.cleared_pos <= log->head_pos + W_RING_SECTORS);
	}
	check(W1->rep.timing.cleared_pos > W_RING_SECTORS);
}

REPLICA_TEST(ring_idle, "a new ring that gets only a few records takes no room ahead of them")
{
	timed_start((struct timed_disk){ .write = 1, .chunk = 10 }, on_thin);
	while (timed_disk[1].commits < 3)
		timed_load(W1, WRITE, 1, 1);
	timed_load(W1, WRITE, 1, 1);
	check(!W1->rep.timing.cleared_pos);
}

REPLICA_TEST(ring_old, "a ring that has its chunks gets no zeros")
{
	timed_start((struct timed_disk){ .write = 1 }, on_thin);
	commits_of_100();
	check(!W1->rep.timing.cleared_pos);
}

REPLICA_TEST(whole_chunks, "adjacent entries on a thin volume start together, chunk by chunk")
{
	u32 before, nr, chunks = 0;

	timed_start((struct timed_disk){ .write = 1 }, on_thin);
	for (u32 i = 0; i < 400; i++) {
		struct raftblk_req *req;

		before = W1->count[RAFTBLK_ACT_APPLY];
		req = submit(W1, WRITE, i * 8 % W_VOLUME, 8, i);
		timed_pass(1);
		ended(req, 0);
		nr = W1->count[RAFTBLK_ACT_APPLY] - before;
		chunks += nr % 8 ? 0 : nr / 8;
	}
	/* A batch has at most eight chunks, and the first and the last may be partial. */
	check(chunks > 30 && chunks * 8 >= W1->count[RAFTBLK_ACT_APPLY] * 6 / 8);
}

/* Return how many writes share a flush of W1's disk, in the steady state. */
static u32 writes_of_flush(u32 depth)
{
	u32 writes;

	timed_load(W1, WRITE, depth, 3000);
	timed_disk[1].flushes = 0;
	writes = timed_load(W1, WRITE, depth, 1000);
	return writes / timed_disk[1].flushes;
}

REPLICA_TEST(rounds, "on a disk without FUA, all writes of a deep queue share one flush")
{
	timed_start((struct timed_disk){ .write = 1, .flush = 20 }, without_fua);
	check(writes_of_flush(32) >= 30);
}

REPLICA_TEST(rounds_single, "there, a single write waits for nothing but its flush")
{
	timed_start((struct timed_disk){ .write = 1, .flush = 20 }, without_fua);
	writes_of_flush(32);
	timed_load(W1, WRITE, 1, 100);
	timed_load(W1, WRITE, 1, 1000);
	check(W1->rep.timing.flush_ns && timed_longest_ms == 21);
}

REPLICA_TEST(rounds_join, "there, the writes of one fsync join a round that has just begun")
{
	struct raftblk_req *req[3];

	timed_start((struct timed_disk){ .write = 1, .flush = 20 }, without_fua);
	timed_load(W1, WRITE, 1, 3000);
	check(W1->rep.timing.flush_ns);
	req[0] = submit(W1, WRITE, 0, 8, 1);
	req[1] = submit(W1, WRITE, 16, 8, 2);
	timed_pass(10);
	req[2] = submit(W1, WRITE, 32, 8, 3);
	check(W1->rep.log.nr_writes == 2);
	timed_pass(11);
	ended(req[0], 0);
	ended(req[1], 0);
	timed_pass(30);
	ended(req[2], 0);
}

REPLICA_TEST(rounds_not_busy, "a disk whose flushes have become slow does not count as busy")
{
	timed_start((struct timed_disk){ .write = 1 }, without_fua);
	timed_load(W1, WRITE, 1, 100);
	for_each_world(w)
		timed_disk[w->id].flush = 20;
	writes_of_flush(32);
	check(W1->rep.timing.flush_ns && !W1->rep.timing.is_busy);
}

REPLICA_TEST(rounds_own_flush, "a round does not wait for the flush of the leader's own disk")
{
	timed_start((struct timed_disk){ .write = 1, .flush = 10 }, without_fua);
	timed_disk[1].flush = 80;
	timed_load(W1, WRITE, 4, 3000);
	timed_load(W1, WRITE, 4, 1000);
	check(W1->rep.timing.flush_ns && timed_longest_ms < 30);
}

REPLICA_TEST(no_rounds, "a thin volume on a disk that needs no flush has no rounds")
{
	timed_start((struct timed_disk){ .serve = 1, .write = 2 }, on_thin);
	for (u32 i = 0; i < 20; i++) {
		timed_load(W1, WRITE, i % 2 ? 32 : 1, 200);
		check(!W1->rep.timing.flush_ns);
	}
}

REPLICA_TEST(rounds_burst, "a write that follows a burst does not wait for more")
{
	timed_start((struct timed_disk){ .write = 1, .flush = 20 }, without_fua);
	writes_of_flush(32);
	timed_load(W1, WRITE, 1, 100);
	for (u32 i = 0; i < 5; i++) {
		timed_load(W1, WRITE, 16, 1);
		timed_load(W1, WRITE, 1, 1);
		check(W1->rep.timing.flush_ns && timed_longest_ms == 21);
	}
}

/* Return W1's records for 1,000 writes at depth 16, in the steady state. */
static u32 records_of_1000(u32 gather_bytes)
{
	u32 writes;

	for_each_world(w)
		w->rep.params.gather_bytes = gather_bytes;
	timed_load(W1, WRITE, 16, 1000);
	W1->count[RAFTBLK_ACT_LOG_WRITE] = 0;
	writes = timed_load(W1, WRITE, 16, 4000);
	return W1->count[RAFTBLK_ACT_LOG_WRITE] * 1000 / writes;
}

REPLICA_TEST(busy_disk, "on a disk that is at its limit, more writes share a record")
{
	timed_start((struct timed_disk){ .serve = 1 }, NULL);
	check(records_of_1000(W1->params.gather_bytes) < records_of_1000(0) * 9 / 10);
}

REPLICA_TEST(far_disk, "a disk that is slow but not busy does not count as busy")
{
	timed_start((struct timed_disk){ .write = 8 }, NULL);
	for (u32 i = 0; i < 200; i++) {
		timed_load(W1, WRITE, 16, 1);
		check(!W1->rep.timing.is_busy);
	}
}
