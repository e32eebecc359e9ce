// SPDX-License-Identifier: GPL-2.0
/*
 * A sector goes bad or the log is full, and all members lose power: nothing is lost, and
 * all go on.
 */
#include "../../kernel/core/replica/internal.h"
#include "world.h"

/* Three members that can catch up by extents; W1 has the device open. */
static void three(void)
{
	make_all(3);
	for_each_world(w)
		w->params.cache_bytes = 64 << 10;
	start_made();
	lead_and_open(W1);
	pass(1000);
}

static void lose_newest_ckpt(struct world *w)
{
	u32 i = w->ckpt[1].generation > w->ckpt[0].generation;

	memset(&w->ckpt[i], 0, sizeof(w->ckpt[i]));
}

static void writes(u32 nr)
{
	u32 i;

	for (i = 0; i < nr; i++) {
		ended(submit(W1, RAFTBLK_OP_WRITE, i % W_CHUNKS * W_EXTENT, 8, 1), 0);
		if (i % 100 == 0)
			pass(600);
	}
}

/*
 * As soon as W3 is complete, its acknowledgements count.  If only one checkpoint slot said
 * so, W3 would forget it with that slot, and help to elect a member that lacks entries that
 * it has.
 */
REPLICA_TEST(media_ckpt_complete, "a bad sector does not make a member forget that it has caught up")
{
	u32 i;

	three();
	world_crash(W3);
	writes(1500);
	check(W1->rep.log.first > 1000);
	world_start(W3);
	for (i = 0; i < 5000 && !events(W3, RAFTBLK_EVENT_CATCHUP_END); i++)
		pass(1);
	check(events(W3, RAFTBLK_EVENT_CATCHUP_END) == 1 && !W3->rep.raft.incomplete);
	pass(20);

	/* W1 and W3 have this write, so it is complete; W2 does not. */
	W2->cut = true;
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa), 0);
	for (i = 1; i <= 3; i++)
		world_crash(&world[i]);
	lose_newest_ckpt(W3);
	W2->cut = false;
	world_start(W2);
	world_start(W3);
	pass(20000);
	world_start(W1);
	pass(20000);
	lead(W1);
	check(read_byte(W1, 0) == 0xaa);
}

/*
 * If the ring or the table were reused as soon as one slot has a checkpoint, the other slot
 * would be useless.
 */
REPLICA_TEST(media_ckpt_older, "a member starts from either checkpoint slot")
{
	struct raftblk_req *req = NULL;
	u32 i;

	world_make(1, 1);
	world_start(W1);
	lead_and_open(W1);
	pass(1000);
	for (i = 0; i < 2000 && !req; i++) {
		if (W1->rep.ckpt.applied.index > 300)
			W1->hold = BIT_ACT(FLUSH);
		req = submit(W1, RAFTBLK_OP_ZERO, i % 128 * 8, 8, 0);
		if (req->state == RAFTBLK_REQ_ENDED) {
			free(req);
			req = NULL;
		}
	}
	check(req);	/* the log is full */
	raftblk_replica_stop(&W1->rep, now);
	world_run(W1);
	free(req);
	world_crash(W1);
	W1->hold = 0;
	lose_newest_ckpt(W1);
	world_start(W1);	/* this checks that it can start */
	lead(W1);
	pass(1000);
	check(W1->ckpt[0].applied.index == W1->ckpt[1].applied.index);
}

/*
 * Whichever slot it reads, the other may have something older, which has to be overwritten
 * first.
 */
REPLICA_TEST(media_ckpt_first, "a member that starts sends nothing before both slots agree")
{
	world_make(1, 3);
	W1->hold = BIT_ACT(CKPT_WRITE);
	world_start(W1);
	pass(5000);
	check(!W1->nr_msg && !W1->count[RAFTBLK_ACT_VOTE_WRITE]);
	world_complete(W1, 0);
	check(W1->ckpt[0].generation + 1 == W1->ckpt[1].generation);
	pass(5000);
	check(W1->nr_msg);
}

REPLICA_TEST(media_last_record, "after a clean stop, a damaged last record is reported as lost")
{
	u64 index, sector;

	three();
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa), 0);
	index = W1->rep.log.last;
	sector = raftblk_log_entry(&W1->rep.log, index)->pos % W_RING_SECTORS;
	world_stop(W1);
	W1->ring[sector * 512] ^= 1;
	world_start(W1);
	check(W1->found.corrupt_index == index && !W1->found.torn);
}

REPLICA_TEST(media_quiet_stop, "a member that is idle, or was removed, writes no vote when it stops")
{
	u32 votes;

	three();
	votes = W2->count[RAFTBLK_ACT_VOTE_WRITE] + W3->count[RAFTBLK_ACT_VOTE_WRITE];
	world_stop(W3);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa), 0);
	raftblk_replica_removed(&W2->rep, now);
	world_stop(W2);
	check(votes == W2->count[RAFTBLK_ACT_VOTE_WRITE] + W3->count[RAFTBLK_ACT_VOTE_WRITE]);
}

static u32 waiting(struct raftblk_req **req, u32 nr)
{
	u32 i, n = 0;

	for (i = 0; i < nr; i++)
		n += req[i]->state != RAFTBLK_REQ_ENDED;
	return n;
}

/* Both members lose power at once; within five minutes there must be a leader. */
static void both_crash(struct raftblk_req **req, u32 nr)
{
	u32 i;

	raftblk_replica_stop(&W1->rep, now);
	world_run(W1);
	for (i = 0; i < nr; i++)
		free(req[i]);
	for (i = 1; i <= 2; i++) {
		world_crash(&world[i]);
		world[i].hold = 0;
	}
	for (i = 1; i <= 2; i++)
		world_start(&world[i]);
	pass(300000);
	check(raft_leads(&W1->rep.raft) || raft_leads(&W2->rep.raft));
	check(W1->rep.applied.index == W2->rep.applied.index);
}

/*
 * Sectors have 4096 bytes, and the follower's disk is faster.  So it writes entries one by
 * one, which takes more of its log than the leader's batches take.
 */
REPLICA_TEST(media_full_follower, "after a crash with a full log, a follower has room to lead")
{
	struct raftblk_req *req[4096];
	u32 k, nr = 0;

	make_all(2);
	for_each_world(w) {
		w->super.log_align = 4096;
		w->lands = true;
	}
	world_start(W1);
	world_start(W2);
	lead_and_open(W1);
	pass(1000);
	W2->hold = BIT_ACT(FLUSH);
	while (nr < 2000 && waiting(req, nr) < 32) {
		W1->hold = BIT_ACT(FLUSH) | BIT_ACT(LOG_WRITE);
		for (k = 0; k < 40; k++, nr++)
			req[nr] = submit(W1, RAFTBLK_OP_WRITE, nr % 128 * 16, 16, nr);
		W1->hold = BIT_ACT(FLUSH);
		while (world_held(W1, RAFTBLK_ACT_LOG_WRITE, 0) >= 0)
			world_complete(W1, world_held(W1, RAFTBLK_ACT_LOG_WRITE, 0));
	}
	check(raftblk_log_usage(&W2->rep.log) > 90);
	both_crash(req, nr);
}

REPLICA_TEST(media_smaller_log, "after a crash with a full log that is smaller, a follower has room to lead")
{
	struct raftblk_req *req[1024];
	u32 nr = 0;

	world_make(1, 2);
	world_make(2, 2);
	W2->super.ring_sectors = 1024;
	W1->ckpt[0].applied.config.open_sectors = 512;
	W2->ckpt[0].applied.config.open_sectors = 512;
	world_start(W1);
	world_start(W2);
	lead_and_open(W1);
	pass(1000);
	while (nr < 1000 && waiting(req, nr) < 8) {
		if (W2->rep.ckpt.applied.index > 20)
			W2->hold = BIT_ACT(FLUSH);
		req[nr] = submit(W1, RAFTBLK_OP_WRITE, nr % 128 * 8, 8, nr);
		nr++;
	}
	check(raftblk_log_usage(&W2->rep.log) > 90);
	both_crash(req, nr);
}

/* W2 has a slow disk, and so its log fills.  Write until @wait writes wait.  Return the number. */
static u32 follower_fills(struct raftblk_req **req, u32 wait)
{
	u32 nr = 0;

	world_make(1, 2);
	world_make(2, 2);
	W2->super.ring_sectors = 1024;
	world_start(W1);
	world_start(W2);
	lead_and_open(W1);
	pass(1000);
	W2->hold = BIT_ACT(FLUSH);
	while (nr < 1000 && waiting(req, nr) < wait) {
		req[nr] = submit(W1, RAFTBLK_OP_WRITE, nr % 128 * 8, 8, nr);
		nr++;
	}
	check(waiting(req, nr) == wait);
	return nr;
}

/* All writes end, although no time passes. */
static void follower_gets_room(struct raftblk_req **req, u32 nr)
{
	W2->hold = 0;
	while (world_held(W2, RAFTBLK_ACT_FLUSH, 0) >= 0)
		world_complete(W2, world_held(W2, RAFTBLK_ACT_FLUSH, 0));
	check(!waiting(req, nr));
	while (nr--)
		ended(req[nr], 0);
}

/* The leader must not flood the network with entries that it refuses. */
REPLICA_TEST(media_full_quiet, "a member without room in its log is not sent the same entries again and again")
{
	struct raftblk_req *req[1024];
	u32 nr = follower_fills(req, 8), sent = W1->count[RAFTBLK_ACT_SEND];

	pass(1000);
	check(W1->count[RAFTBLK_ACT_SEND] - sent < 100);
	check(waiting(req, nr) == 8);
	follower_gets_room(req, nr);
}

/* No later APPEND shows the leader that something is missing. */
REPLICA_TEST(media_full_last, "a member that has dropped the last entries gets them as soon as it has room")
{
	struct raftblk_req *req[1024];

	follower_gets_room(req, follower_fills(req, 1));
}

/* W3 is down while more is written than W1 keeps in memory. */
static void writes_leave_memory(void)
{
	u32 i;

	three();
	world_crash(W3);
	for (i = 0; i < 100; i++)
		ended(submit(W1, RAFTBLK_OP_WRITE, i * 8, 8, i + 1), 0);
	pass(1000);
}

/* The data area has all of these entries, and so has W2. */
REPLICA_TEST(media_old_record, "a member that needs an old record that was damaged gets extents instead")
{
	const struct raftblk_entry *e;

	writes_leave_memory();
	e = raftblk_log_entry(&W1->rep.log, W1->rep.log.last - 80);
	check(e && !e->payload && W1->rep.ckpt.applied.index == W1->rep.log.last);
	W1->ring[e->pos % W_RING_SECTORS * 512] ^= 1;
	world_start(W3);
	pass(10000);
	check(W3->rep.applied.index == W1->rep.applied.index && !W3->rep.raft.incomplete);
	check(events(W3, RAFTBLK_EVENT_CATCHUP_END) == 1);
	check(!memcmp(W3->data, W1->data, W_VOLUME * 512));
	/* Two of three members are enough again. */
	world_crash(W2);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa), 0);
}

/* Its acknowledgements up to the boundary may be for a log that it is about to give up. */
REPLICA_TEST(media_boundary_named, "a learner that was told a boundary is promoted when it has reached it")
{
	u32 i;

	make_all(3);
	for_each_world(w)
		w->ckpt[0].applied.config.member[2].flags = RAFTBLK_MEMBER_PROMOTE;
	world_start(W1);
	world_start(W2);
	lead_and_open(W1);
	raft_boundary_named(&W1->rep.raft, 2, W1->rep.log.last + 10);
	world_start(W3);
	pass(3000);
	check(W3->rep.applied.index == W1->rep.applied.index);
	check(!raftblk_member_votes(&W1->rep.raft.config.member[2]));
	for (i = 0; i < 10; i++)
		ended(submit(W1, RAFTBLK_OP_ZERO, i, 1, 0), 0);
	pass(3000);
	check(raftblk_member_votes(&W1->rep.raft.config.member[2]));
}

/*
 * W1 dies, and W3 loses a record.  W2 has everything, but they lose power again before any entry of
 * the new term is on a disk.  The loss is older than that term, so W3 must still vote for W2.
 */
REPLICA_TEST(media_lost_earlier, "a member with lost entries judges by the term in which it lost them")
{
	struct raftblk_open open = { };
	u64 pos, term;
	u32 i;

	start_open(3);
	pass(2000);
	W3->hold = BIT_ACT(FLUSH);	/* so that no checkpoint passes the record */
	for (i = 0; i < 8; i++)
		ended(submit(W1, RAFTBLK_OP_WRITE, i, 1, i + 1), 0);
	pos = raftblk_log_entry(&W3->rep.log, W3->rep.log.last - 5)->rec_pos;
	term = W3->rep.raft.term;
	for (i = 1; i <= 3; i++)
		world_crash(&world[i]);
	W3->ring[pos % W_RING_SECTORS * 512 + 100] ^= 1;

	for (i = 2; i <= 3; i++) {
		world[i].hold = BIT_ACT(LOG_WRITE);
		world_start(&world[i]);
	}
	for (i = 0; i < 20000 && !raft_leads(&W2->rep.raft); i++)
		pass(1);
	check(W3->found.corrupt_index && W3->rep.raft.term > term);
	for (i = 2; i <= 3; i++) {
		world_crash(&world[i]);
		world[i].hold = 0;
		world_start(&world[i]);
	}
	check(W3->found.proof.index && W3->found.proof.term == term);
	pass(20000);
	check(raft_leads(&W2->rep.raft) && !W3->rep.raft.proof.index);
	check(open_now(W2, &open) == 0 && read_byte(W2, 7) == 8);
}

REPLICA_TEST(media_load_lost, "if a read of the log for a member is never answered, it gets extents")
{
	writes_leave_memory();
	W1->hold = BIT_ACT(LOG_READ);
	world_start(W3);
	pass(20000);
	check(W1->nr_held && W3->rep.applied.index < W1->rep.applied.index);
	check(raftblk_disk_part_hangs(&W1->rep));
	W1->hold = 0;
	pass(20000);
	check(events(W3, RAFTBLK_EVENT_CATCHUP_END) == 1 && !events(W1, RAFTBLK_EVENT_DISK_STUCK));
	check(!memcmp(W3->data, W1->data, W_VOLUME * 512));
}

/* W3 restarts with @nr writes to apply, and its disk does not answer the reads of the log. */
static void restart_with_loads_held(u32 nr)
{
	u32 i;

	three();
	W3->hold = BIT_ACT(APPLY);
	for (i = 0; i < nr; i++)
		ended(submit(W1, RAFTBLK_OP_WRITE, 8 * i, 8, i + 1), 0);
	pass(200);
	world_crash(W3);
	W3->hold = BIT_ACT(LOG_READ);
	world_start(W3);
}

REPLICA_TEST(media_load_hangs, "if apply waits for such a read, the disk counts as hanging")
{
	restart_with_loads_held(1);
	pass(35000);
	check(W3->nr_held == 1 && W3->rep.raft.stuck.disk);
	world_release(W3);
	check(!W3->rep.raft.stuck.disk && W3->data[0] == 1);
}

REPLICA_TEST(media_load_hidden, "a read ahead that ends does not hide the read that apply waits for")
{
	restart_with_loads_held(2);
	pass(8000);
	check(W3->nr_held == 2 && !raftblk_disk_part_hangs(&W3->rep));
	world_complete(W3, 1);
	pass(4000);
	check(raftblk_disk_part_hangs(&W3->rep));
	world_release(W3);
	check(!raftblk_disk_part_hangs(&W3->rep) && W3->data[8 * 512] == 2);
}

static bool leader_hears_of_hang(void)
{
	return raftblk_health_find(&W1->rep, 3)->said & RAFTBLK_TROUBLE_DISK_HANGS;
}

REPLICA_TEST(media_load_idle, "an idle shard does not go quiet over a read that its disk has lost")
{
	u32 i;

	restart_with_loads_held(1);
	for (i = 1; i <= 3; i++) {
		world[i].rep.super.shard = 1;
		world[i].rep.ini.borrows = true;
	}
	pass(16000);
	check(W3->nr_held == 1 && !W3->rep.raft.stuck.disk && leader_hears_of_hang());
	world_release(W3);
	pass(16000);
	check(!leader_hears_of_hang() && W1->rep.raft.quiet.on && W3->rep.raft.quiet.on);
}

REPLICA_TEST(media_lost_applied, "entries that the log has lost are not taken for differences by verify")
{
	u64 last;

	three();
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	last = W1->rep.log.last;
	W3->rep.raft.proof = (struct raftblk_point){ last + 2, W1->rep.raft.term };
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 2), 0);
	check(raftblk_replay_end(&W3->rep) == last + 2);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 3), 0);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 4), 0);
	check(!W3->rep.raft.proof.index && raftblk_replay_end(&W3->rep) == last + 2);
	check(raftblk_serve_hash(&W3->rep, 1, 77, 1, last + 1));
	check(W3->rep.serve.slot[0].status == -EAGAIN);
}
