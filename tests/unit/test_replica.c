// SPDX-License-Identifier: GPL-2.0
/* The replica, step by step: what ends when and with which status, and what must not happen. */
#include "world.h"

static void write_ok(struct world *w, u64 sector, u32 nsect, u8 fill)
{
	ended(submit(w, RAFTBLK_OP_WRITE, sector, nsect, fill), 0);
}

static bool alone(void)
{
	struct raftblk_open open;

	start_led(1);
	check(open_now(W1, &open) == 0);
	check(W1->rep.ini.owner.token == W1->rep.ini.owner.committed.token &&
	      W1->rep.ini.owner.committed.node == 1);
	return is_writer(W1);
}

/* ---- one member ---- */

REPLICA_TEST(write_read, "a write is done at commit, and can be read before it is applied")
{
	struct raftblk_open second;
	int i;

	check(alone());
	check(open_now(W1, &second) == 0);
	check(W1->rep.ini.owner.openers == 2);
	W1->hold = BIT_ACT(APPLY);
	write_ok(W1, 10, 4, 1);
	check(W1->data[10 * 512] == 0);		/* complete at commit, not at apply */
	check(read_byte(W1, 13) == 1);
	check(read_byte(W1, 14) == 0);
	i = world_held(W1, RAFTBLK_ACT_APPLY, 0);
	check(i >= 0);
	world_complete(W1, i);
	check(W1->data[10 * 512] == 1);
	check(read_byte(W1, 13) == 1);
	check(W1->rep.applied.index == W1->rep.raft.commit);
}

REPLICA_TEST(overlay, "a read is assembled from several entries, the newest first")
{
	static const u8 want[8] = { 1, 1, 2, 0, 2, 1, 1, 0 };
	struct raftblk_req *req;
	u32 i;

	check(alone());
	W1->hold = BIT_ACT(APPLY);
	write_ok(W1, 0, 8, 1);
	write_ok(W1, 2, 3, 2);
	ended(submit(W1, RAFTBLK_OP_ZERO, 3, 1, 0), 0);
	ended(submit(W1, RAFTBLK_OP_DISCARD, 7, 1, 0), 0);
	req = submit(W1, RAFTBLK_REQ_READ, 0, 8, 0);
	check(req->state == RAFTBLK_REQ_ENDED && !req->status);
	for (i = 0; i < 8; i++)
		check(((u8 *)(req + 1))[i * 512] == want[i]);
	free(req);
	while (W1->nr_held)
		world_complete(W1, 0);
	for (i = 0; i < 8; i++)
		check(W1->data[i * 512] == want[i]);
}

REPLICA_TEST(too_many_pieces, "a read of too many pieces waits for apply")
{
	struct raftblk_req *req;
	u32 i;

	check(alone());
	W1->hold = BIT_ACT(APPLY);
	for (i = 0; i < 20; i++)
		write_ok(W1, 200 + 2 * i, 1, i + 1);
	req = submit(W1, RAFTBLK_REQ_READ, 200, 40, 0);
	check(req->state == RAFTBLK_REQ_WAITING);
	while (W1->nr_held)
		world_complete(W1, 0);
	for (i = 0; i < 20; i++)
		check(((u8 *)(req + 1))[2 * i * 512] == i + 1);
	ended(req, 0);
}

REPLICA_TEST(not_durable, "nothing is done or applied before it is durable")
{
	struct raftblk_req *req;

	check(alone());
	W1->hold = BIT_ACT(LOG_WRITE);
	req = submit(W1, RAFTBLK_OP_WRITE, 5, 1, 1);
	check(req->state == RAFTBLK_REQ_PROPOSED);
	check(W1->rep.apply.nr == 0);
	check(read_byte(W1, 5) == 0);
	world_complete(W1, 0);
	ended(req, 0);
}

REPLICA_TEST(refused, "malformed requests and those without permission are refused")
{
	start_led(1);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 1, 1), -EIO);	/* nobody has the device open */
	world_stop(W1);
	check(alone());
	ended(submit(W1, RAFTBLK_OP_WRITE, W_VOLUME - 1, 2, 1), -EIO);
	ended(submit(W1, RAFTBLK_REQ_READ, ~0ULL, 2, 1), -EIO);
	ended(submit(W1, RAFTBLK_OP_OWNER, 0, 1, 1), -EINVAL);
	ended(submit(W1, RAFTBLK_OP_ZERO, 0, 0, 1), -EINVAL);
}

REPLICA_TEST(checkpoint, "a checkpoint covers what was applied before the flush")
{
	u64 applied, generation;

	check(alone());
	write_ok(W1, 0, 1, 1);
	generation = W1->rep.ckpt.generation;
	applied = W1->rep.applied.index;
	W1->hold = BIT_ACT(FLUSH);
	pass(600);
	check(world_held(W1, RAFTBLK_ACT_FLUSH, 0) == 0);
	check(W1->rep.ckpt.generation == generation);
	write_ok(W1, 1, 1, 2);		/* applied after the flush began, so it is not covered */
	check(W1->rep.applied.index == applied + 1);
	W1->hold = 0;
	world_complete(W1, 0);
	check(W1->rep.ckpt.generation == generation + 2);
	check(W1->rep.ckpt.applied.index == applied);
	check(W1->ckpt[0].applied.owner.token == W1->rep.ini.owner.token &&
	      W1->ckpt[1].applied.owner.token == W1->rep.ini.owner.token);
	pass(600);
	check(W1->rep.ckpt.applied.index == applied + 1);
	generation = W1->rep.ckpt.generation;
	pass(3000);
	check(W1->rep.ckpt.generation == generation);	/* there is nothing new to store */
}

REPLICA_TEST(restart, "after a crash, committed data is there, and the owner is not")
{
	check(alone());
	write_ok(W1, 0, 8, 1);
	W1->hold = BIT_ACT(APPLY);
	write_ok(W1, 4, 8, 2);
	ended(submit(W1, RAFTBLK_OP_ZERO, 0, 1, 0), 0);
	world_crash(W1);
	W1->hold = BIT_ACT(APPLY);
	world_start(W1);
	check(!W1->found.proof.index && !W1->found.torn);
	check(W1->rep.track.writers.owner.node == 1);
	lead(W1);
	check(read_byte(W1, 0) == 0);
	check(read_byte(W1, 1) == 1);
	check(W1->count[RAFTBLK_ACT_LOG_READ] > 0);
	while (W1->nr_held)
		world_complete(W1, 0);
	check(W1->data[4 * 512] == 2 && W1->data[11 * 512] == 2 && W1->data[0] == 0);
	check(W1->rep.ini.owner.committed.node == 0); /* nobody here still has the device open */
}

REPLICA_TEST(full_restart, "after a crash with a full log there is room to lead")
{
	struct raftblk_req *last = NULL;
	u32 i;

	check(alone());
	W1->hold = BIT_ACT(CKPT_WRITE);
	for (i = 0; i < W_ENTRIES; i++) {
		last = submit(W1, RAFTBLK_OP_ZERO, i % 16 * 8, 8, 0);
		if (last->state == RAFTBLK_REQ_WAITING)
			break;
		ended(last, 0);
	}
	check(last->state == RAFTBLK_REQ_WAITING);
	check(W1->rep.log.last - W1->rep.log.ckpt_index >= W_ENTRIES / 8 * 7);
	raftblk_replica_stop(&W1->rep, now);
	world_run(W1);
	ended(last, -ESHUTDOWN);
	world_crash(W1);
	W1->hold = 0;
	world_start(W1);
	pass(1000);
	check(raft_leads(&W1->rep.raft));
	check(W1->rep.applied.index == W1->rep.log.last);
}

REPLICA_TEST(ring_full, "the ring is used again and again")
{
	u32 i;

	check(alone());
	for (i = 0; i < 400; i++)
		write_ok(W1, i % 16 * 64, 64, i);
	check(W1->rep.log.first > 1);
	check(W1->rep.ckpt.generation > 3);
	check(read_byte(W1, 15 * 64) == (u8)399);
	world_crash(W1);
	world_start(W1);
	lead(W1);
	check(read_byte(W1, 15 * 64) == (u8)399);
}

REPLICA_TEST(fault, "after a failed write, a member sends nothing more")
{
	struct raftblk_req *req;
	u32 sent;

	start_open(3);
	W2->cut = true;
	W3->cut = true;
	req = submit(W1, RAFTBLK_OP_WRITE, 0, 1, 1);
	check(req->state == RAFTBLK_REQ_PROPOSED);
	W1->fail = BIT_ACT(LOG_WRITE);
	ended(submit(W1, RAFTBLK_OP_WRITE, 8, 1, 1), -EIO);
	ended(req, -EIO);
	check(events(W1, RAFTBLK_EVENT_FAULT) == 1);
	sent = W1->count[RAFTBLK_ACT_SEND];
	W2->cut = false;
	W3->cut = false;
	pass(5000);
	check(W1->count[RAFTBLK_ACT_SEND] == sent);
	check(open_now(W1, &(struct raftblk_open){}) == -EIO);
	check(raft_leads(&W2->rep.raft) || raft_leads(&W3->rep.raft));
}

REPLICA_TEST(read_failed, "a read that fails does not stop the member")
{
	check(alone());
	write_ok(W1, 0, 1, 1);
	W1->fail = BIT_ACT(READ);
	ended(submit(W1, RAFTBLK_REQ_READ, 0, 1, 0), -EIO);
	W1->fail = 0;
	check(read_byte(W1, 0) == 1);
}

REPLICA_TEST(stop, "stop ends everything")
{
	struct raftblk_req *w, *r;

	start_open(3);
	write_ok(W1, 0, 1, 1);
	W1->hold = BIT_ACT(READ);
	r = submit(W1, RAFTBLK_REQ_READ, 0, 1, 0);
	W2->cut = true;
	W3->cut = true;
	w = submit(W1, RAFTBLK_OP_WRITE, 8, 1, 1);
	raftblk_replica_stop(&W1->rep, now);
	world_run(W1);
	ended(w, -ESHUTDOWN);
	/* The disk may still write into its buffer. */
	check(r->state == RAFTBLK_REQ_READING);
	world_complete(W1, 0);
	ended(r, -ESHUTDOWN);
	ended(submit(W1, RAFTBLK_REQ_READ, 0, 1, 0), -ESHUTDOWN);
}

REPLICA_TEST(read_depth, "the disk gets a limited number of reads at a time")
{
	struct raftblk_req *r[RAFTBLK_READ_DEPTH + 2];
	u32 i;

	check(alone());
	write_ok(W1, 0, 1, 1);
	W1->hold = BIT_ACT(READ);
	for (i = 0; i < ARRAY_SIZE(r); i++)
		r[i] = submit(W1, RAFTBLK_REQ_READ, 0, 1, 0);
	check(W1->nr_held == RAFTBLK_READ_DEPTH);
	world_complete(W1, 0);
	ended(r[0], 0);
	check(W1->nr_held == RAFTBLK_READ_DEPTH);
	world_release(W1);
	for (i = 1; i < ARRAY_SIZE(r); i++)
		ended(r[i], 0);
}

/* ---- several members ---- */

REPLICA_TEST(read_depth_slow, "a read that waits for a slow disk does not time out")
{
	struct raftblk_req *r[RAFTBLK_READ_DEPTH + 2];
	u32 i;

	start_led(3);
	W2->hold = BIT_ACT(READ);
	for (i = 0; i < ARRAY_SIZE(r); i++)
		r[i] = submit(W2, RAFTBLK_REQ_READ, 0, 1, 0);
	for (i = 0; i < 8; i++) {
		pass(1000);
		if (i == 6)
			W2->hold = 0;
		world_complete(W2, 0);
	}
	while (W2->nr_held)
		world_complete(W2, 0);
	for (i = 0; i < ARRAY_SIZE(r); i++)
		ended(r[i], 0);
}

REPLICA_TEST(failover_keeps, "requests survive a change of leader, and complete once each")
{
	struct raftblk_req *req, *later;

	start_open(3);
	write_ok(W1, 0, 1, 1);
	W1->cut = true;
	req = submit(W1, RAFTBLK_OP_WRITE, 50, 1, 2);
	later = submit(W1, RAFTBLK_OP_WRITE, 50, 1, 3);
	check(req->state == RAFTBLK_REQ_PROPOSED);
	pass(4000);
	check(W1->rep.raft.role != RAFT_LEADER);
	check(raft_leads(&W2->rep.raft) || raft_leads(&W3->rep.raft));
	W1->cut = false;
	pass(4000);
	/* Leadership has returned to the owner, and its requests were proposed again. */
	check(is_writer(W1));
	ended(req, 0);
	ended(later, 0);
	check(entries_at(W1, 50) == 2 && entries_at(W2, 50) == 2);
	check(read_byte(W1, 50) == 3);
	check(events(W1, RAFTBLK_EVENT_FENCED) == 0);
}

REPLICA_TEST(fenced, "a node that lost the ownership gets EIO until it has closed")
{
	struct raftblk_open open;
	struct raftblk_req *req, *read;
	u64 token;

	start_led(3);
	check(open_now(W1, &open) == 0);
	write_ok(W1, 0, 1, 1);
	W1->cut = true;
	req = submit(W1, RAFTBLK_OP_WRITE, 50, 1, 2);
	pass(4000);
	read = submit(W1, RAFTBLK_REQ_READ, 0, 1, 0);
	check(read->state == RAFTBLK_REQ_WAITING);
	if (open_now(W2, &open))
		pass(2000);
	check(W2->opened && !W2->opened->status && W2->rep.ini.owner.token);
	write_ok(W2, 0, 1, 7);
	W1->cut = false;
	pass(1000);
	ended(req, -EIO);
	ended(read, -EIO);
	check(W1->rep.ini.owner.fenced && events(W1, RAFTBLK_EVENT_FENCED) == 1);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 1, 9), -EIO);
	ended(submit(W1, RAFTBLK_REQ_READ, 0, 1, 0), -EIO);
	check(open_now(W1, &open) == -EIO);
	check(entries_at(W2, 50) == 0);
	raftblk_ini_close(&W1->rep.ini, now);
	world_run(W1);
	check(read_byte(W1, 0) == 7);
	/* The leader is asked, and it can reach the owner, which is the leader itself. */
	if (open_now(W1, &open) == 1)
		pass(500);
	check(open.status == -EBUSY && open.owner == 2);
	token = W2->rep.ini.owner.token;
	raftblk_ini_close(&W2->rep.ini, now);
	world_run(W2);
	pass(500);
	check(W1->rep.ini.owner.committed.node == 0 && W1->rep.ini.owner.committed.token > token);
	if (open_now(W1, &open) == 1)
		pass(1000);
	check(W1->opened == &open && open.status == 0 && W1->rep.ini.owner.token > token);
	check(is_writer(W1));
	write_ok(W1, 0, 1, 8);
}

REPLICA_TEST(busy_while_owner_follows, "open fails with EBUSY while another node has the device, leader or not")
{
	struct raftblk_open open;
	u32 i;

	start_led(3);
	check(open_now(W1, &open) == 0);
	W2->rep.raft.lead.transfer_at = W3->rep.raft.lead.transfer_at = ~0ULL;
	lead(W2);	/* away from the owner, which still has the device open */
	check(open_now(W2, &open) == -EBUSY && open.owner == 1);
	if (open_now(W3, &open) == 1)
		pass(500);
	check(open.status == -EBUSY && open.owner == 1);
	for (i = 1; i <= 3; i++)
		world[i].rep.raft.lead.transfer_at = 0;
	pass(3000);
	check(is_writer(W1));
	check(events(W1, RAFTBLK_EVENT_FENCED) == 0);
}

/* While @open waits on node 3, node 2 becomes the owner and falls silent. */
static void miss_owner(struct raftblk_open *open, bool wary)
{
	start_led(3);
	W3->cut = true;
	check(open_now(W3, open) == 1);
	open->wary = wary;
	check(open_now(W2, &(struct raftblk_open){}) == 0);
	W2->cut = true;
	W3->cut = false;
	pass(3000);
	check(W3->opened == open);
}

REPLICA_TEST(owner_while_open_waits, "a wary open fails if another node became the owner meanwhile and fell silent")
{
	struct raftblk_open open;

	miss_owner(&open, true);
	check(open.status == -EBUSY && open.owner == 2);
	check(open_now(W3, &open) == 0);	/* whoever opens now knows about it */
}

REPLICA_TEST(dead_owner_missed, "a dead owner blocks no other open, even if this node had not heard of it")
{
	struct raftblk_open open;

	miss_owner(&open, false);
	check(!open.status && is_writer(W3));
}

REPLICA_TEST(open_after_start, "a node that has just started may open the device of a dead owner")
{
	struct raftblk_open open;

	start_led(3);
	pass(500);
	world_crash(W3);
	check(open_now(W2, &(struct raftblk_open){}) == 0);
	W2->cut = true;
	world_start(W3);
	if (open_now(W3, &open) == 1)
		pass(9000);
	check(W3->opened == &open && !open.status);
}

REPLICA_TEST(open_times_out, "an open gives up at its deadline")
{
	struct raftblk_open open = { .deadline = now + 700 * MS };

	start_all(3);
	W1->cut = true;
	open.deadline = now + 700 * MS;
	raftblk_replica_open(&W1->rep, now, &open);
	pass(690);
	check(!W1->opened);
	pass(20);
	check(W1->opened == &open && open.status == -ETIMEDOUT);
}

REPLICA_TEST(follower_read, "a follower asks the leader, and repeats the question")
{
	struct raftblk_req *req;

	start_open(3);
	W2->hold = BIT_ACT(APPLY);
	write_ok(W1, 9, 1, 5);
	req = submit(W2, RAFTBLK_REQ_READ, 9, 1, 0);
	pass(400);	/* until a heartbeat has carried the commit index */
	check(((u8 *)(req + 1))[0] == 5);
	ended(req, 0);
	W2->cut = true;		/* the question is lost, so it is repeated */
	req = submit(W2, RAFTBLK_REQ_READ, 9, 1, 0);
	pass(300);
	check(req->state == RAFTBLK_REQ_WAITING);
	W2->cut = false;
	pass(400);
	ended(req, 0);
}

REPLICA_TEST(io_timeout, "io-timeout ends requests that wait")
{
	struct raftblk_req *w, *r;

	make_all(3);
	for_each_world(w)
		w->params.io_timeout_ns = 3000 * MS;
	start_made();
	lead_and_open(W1);
	W1->cut = true;
	w = submit(W1, RAFTBLK_OP_WRITE, 0, 1, 1);
	pass(2000);	/* the lease is over */
	r = submit(W1, RAFTBLK_REQ_READ, 0, 1, 0);
	pass(990);
	check(w->state == RAFTBLK_REQ_PROPOSED);
	pass(20);
	ended(w, -ETIMEDOUT);
	check(r->state == RAFTBLK_REQ_WAITING);
	pass(2000);
	ended(r, -ETIMEDOUT);
}

/* Zero the whole volume again and again. */
static void zero_all(struct world *w, struct raftblk_req **req, u32 nr)
{
	u32 i;

	for (i = 0; i < nr; i++)
		req[i] = submit(w, RAFTBLK_OP_ZERO, 0, W_VOLUME, 0);
	pass(500);
}

REPLICA_TEST(zeroes_leader, "a discard or zeroing waits for a device that has to write the zeros")
{
	struct raftblk_req *req[20];
	u32 i, most = 4;

	world_make(1, 1);
	W1->params.slow_zeroes = true;
	W1->params.backlog_bytes = most * W_VOLUME * 512;
	world_start(W1);
	lead_and_open(W1);
	W1->hold = BIT_ACT(APPLY);
	zero_all(W1, req, ARRAY_SIZE(req));
	/* One entry is zeroed at a time, and no more than the backlog is pending. */
	check(W1->nr_held == 1 && entries_at(W1, 0) == most);
	for (i = 0; i < ARRAY_SIZE(req); i++) {
		check(W1->nr_held == 1);
		world_complete(W1, 0);
		pass(1);
	}
	for (i = 0; i < ARRAY_SIZE(req); i++)
		ended(req[i], 0);
}

REPLICA_TEST(zeroes_follower, "a follower that is slow at zeroing has no more to do than fits in its log")
{
	struct raftblk_req *req[40];
	u32 i;

	make_all(3);
	for_each_world(w)
		w->params.slow_zeroes = w->id == 3;
	start_made();
	lead_and_open(W1);
	pass(100);
	W3->hold = BIT_ACT(APPLY);
	zero_all(W1, req, ARRAY_SIZE(req));
	/* The others go on without it. */
	for (i = 0; i < ARRAY_SIZE(req); i++)
		ended(req[i], 0);
	check(entries_at(W3, 0) <= W_RING_SECTORS / W_VOLUME + 2);
	world_release(W3);
	pass(30000);
	check(W3->rep.applied.index == W1->rep.applied.index);
}

REPLICA_TEST(zeroes_stopped, "an entry that was applied only in part does not count as applied")
{
	struct raftblk_req *req;
	u64 applied;

	world_make(1, 1);
	W1->params.slow_zeroes = true;
	world_start(W1);
	lead_and_open(W1);
	pass(100);
	applied = W1->rep.applied.index;
	W1->hold = BIT_ACT(APPLY);
	req = submit(W1, RAFTBLK_OP_ZERO, 0, W_VOLUME, 0);
	pass(10);
	raftblk_replica_stop(&W1->rep, now);
	world_complete(W1, 0);
	check(W1->rep.applied.index == applied && !W1->rep.fault);
	ended(req, 0);
}

REPLICA_TEST(look, "opening to read does not wait forever for a majority, opening to write does")
{
	struct raftblk_req *req;

	start_open(3);
	write_ok(W1, 9, 1, 5);
	W1->cut = true;
	W2->cut = true;
	pass(3000);
	check(!W2->rep.raft.leader);
	req = submit(W2, RAFTBLK_REQ_READ, 9, 1, 0);
	pass(1000);
	check(req->state == RAFTBLK_REQ_WAITING);
	pass(3500);	/* counted from when there was no leader */
	ended(req, -ETIMEDOUT);
	req = submit(W2, RAFTBLK_REQ_READ, 9, 1, 0);
	pass(1);
	ended(req, -ETIMEDOUT);

	req = submit(W1, RAFTBLK_REQ_READ, 9, 1, 0);
	pass(20000);
	check(req->state == RAFTBLK_REQ_WAITING);
	W1->cut = false;
	W2->cut = false;
	pass(5000);
	ended(req, 0);
	req = submit(W2, RAFTBLK_REQ_READ, 9, 1, 0);
	pass(400);
	ended(req, 0);
}

REPLICA_TEST(look_no_answer, "opening to read does not wait forever for a leader that cannot commit")
{
	struct raftblk_req *req;

	start_all(3);
	W1->hold = W2->hold = W3->hold = BIT_ACT(LOG_WRITE);
	pass(3000);
	check(W2->rep.raft.leader);
	req = submit(W2, RAFTBLK_REQ_READ, 9, 1, 0);
	pass(4900);
	check(req->state == RAFTBLK_REQ_WAITING);
	pass(200);
	ended(req, -ETIMEDOUT);
}

REPLICA_TEST(lagging_peer, "a peer that lags is served from the ring, and each entry is read once")
{
	u32 i;

	make_all(3);
	for_each_world(w)
		w->params.cache_bytes = 64 << 10;
	start_made();
	lead_and_open(W1);
	world_crash(W3);
	for (i = 0; i < 100; i++)
		write_ok(W1, i * 8, 8, i + 1);
	check(W1->rep.log.cached_bytes <= 64 << 10);
	world_start(W3);
	pass(3000);
	check(W1->count[RAFTBLK_ACT_LOG_READ] >= 80);
	check(W1->count[RAFTBLK_ACT_LOG_READ] <= 110);	/* no record is read again and again */
	check(W3->rep.applied.index == W1->rep.applied.index);
	check(!memcmp(W1->data, W3->data, sizeof(W1->data)));
	check(W1->rep.cache.nr_pins == 0);
}

REPLICA_TEST(appends_lost, "payloads that were read ahead make way for an earlier one that was lost")
{
	struct raftblk_req *req[32];
	u32 i;

	make_all(3);
	for_each_world(w)
		w->params.cache_bytes = 16 << 10;
	start_made();
	lead_and_open(W1);
	W1->data_lost_to = ~0U;
	for (i = 0; i < ARRAY_SIZE(req); i++) {
		req[i] = submit(W1, RAFTBLK_OP_WRITE, i * 8, 8, i + 1);
		W1->unready = ~0U;
	}
	W1->unready = 0;
	pass(1);
	check(W1->rep.cache.nr_pins);
	W1->data_lost_to = 0;
	raftblk_replica_connected(&W1->rep, now, 2);
	pass(100);		/* no pin expires in this time */
	for (i = 0; i < ARRAY_SIZE(req); i++)
		ended(req[i], 0);
}

REPLICA_TEST(probe_flush, "on a thin volume, a flush follows each write soon, even if writes never pause")
{
	u64 first;

	world_make(1, 1);
	W1->params.idle_ckpt_ns = W_TIME_MAX;	/* as if there was no pause */
	W1->params.probe_ns = 1000 * MS;
	world_start(W1);
	lead_and_open(W1);
	W1->hold = BIT_ACT(FLUSH);
	write_ok(W1, 0, 8, 1);
	first = W1->rep.raft.commit;
	pass(1300);
	check(W1->rep.applied.index >= first && !raftblk_replica_flush_covers(&W1->rep, 0));
	W1->hold = 0;
	world_complete(W1, world_held(W1, RAFTBLK_ACT_FLUSH, 0));
	pass(1300);
	check(raftblk_replica_flush_covers(&W1->rep, 0));
	check(W1->rep.ckpt.applied.index < first && !W1->count[RAFTBLK_ACT_VMAP_WRITE]);
}

REPLICA_TEST(probe_once, "on a thin volume, a single write costs a single flush")
{
	u32 flushes;

	world_make(1, 1);
	W1->params.probe_ns = 1000 * MS;
	world_start(W1);
	lead_and_open(W1);
	pass(5000);
	flushes = W1->count[RAFTBLK_ACT_FLUSH];
	write_ok(W1, 0, 8, 1);
	pass(5000);
	check(W1->count[RAFTBLK_ACT_FLUSH] == flushes + 1);
}

REPLICA_TEST(config_saved, "a change of the members is in the checkpoint soon, even if writes never pause")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SET, .to = 3,
				    .member.addr = { .family = 4, .port = 9 } };
	struct raftblk_change again = c, last = c;
	u32 i;

	make_all(3);
	for_each_world(w)
		w->params.idle_ckpt_ns = W_TIME_MAX;	/* as if there was no pause */
	start_made();
	lead_and_open(W1);
	write_ok(W1, 0, 8, 1);
	pass(1000);
	check(W1->rep.ckpt.applied.index < W1->rep.applied.index);
	check(change_now(W1, &c) == 0);
	pass(1000);
	for (i = 1; i <= 3; i++)
		check(world[i].rep.ckpt.applied.config.member[2].addr.port == 9);

	/* another change while the checkpoint is being written */
	W1->hold = BIT_ACT(FLUSH);
	again.member.addr.port = 10;
	check(change_now(W1, &again) == 0);
	pass(500);
	check(world_held(W1, RAFTBLK_ACT_FLUSH, 0) >= 0);
	last.member.addr.port = 11;
	check(change_now(W1, &last) == 0);
	pass(500);
	W1->hold = 0;
	world_complete(W1, world_held(W1, RAFTBLK_ACT_FLUSH, 0));
	pass(1000);
	check(W1->rep.ckpt.applied.config.member[2].addr.port == 11);
}

REPLICA_TEST(join, "a join, a repeated join, a promotion, and a join that comes too late")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_JOIN }, again;
	u32 i;

	check(alone());
	memset(c.member.incarnation, 0x77, 16);
	c.member.addr.family = 4;
	again = c;
	raftblk_replica_change(&W1->rep, now, &c);
	world_run(W1);
	check(W1->changed == &c && c.status == 0 && c.member.id == 2);
	check(W1->rep.raft.config.nr == 2);
	check(W1->rep.raft.config.member[1].flags == RAFTBLK_MEMBER_PROMOTE);
	raftblk_replica_change(&W1->rep, now, &again);
	world_run(W1);
	check(W1->changed == &again && again.status == 0 && again.member.id == 2);
	check(W1->rep.raft.config.nr == 2 && W1->rep.raft.config.next_id == 3);

	/* It starts from what it was told, and becomes a voter without a further request. */
	world_make(2, 1);
	memset(W2->super.incarnation, 0x77, 16);
	W2->ckpt[0].applied.config = W1->rep.raft.config;
	W2->ckpt[0].applied.config.index = 0;
	world_start(W2);
	check(open_now(W2, &(struct raftblk_open){}) == -EPERM);
	pass(2000);
	check(W1->rep.raft.config.member[1].flags & RAFTBLK_MEMBER_NEW);
	check(!raftblk_config_is_joint(&W1->rep.raft.config));
	check(W2->rep.applied.config.index == W1->rep.raft.config.index);
	pass(1000);
	check(W1->rep.ckpt.applied.config.index == W1->rep.raft.config.index);

	again.member.incarnation[0] = 1;
	raftblk_replica_change(&W2->rep, now, &again);
	world_run(W2);
	check(W2->changed == &again && again.status == -EREMOTE && again.leader == 1);
	for (i = 0; i < 100; i++)
		write_ok(W1, 0, 64, i);
	check(W1->rep.log.first > 1);
	W1->changed = NULL;
	raftblk_replica_change(&W1->rep, now, &again);
	world_run(W1);
	check(W1->changed == &again && again.status == 0);
	/* Restarted, it still knows who the members are. */
	world_crash(W1);
	world_start(W1);
	check(W1->rep.raft.config.nr == 3 && raftblk_member_votes(&W1->rep.raft.config.member[1]));
}

REPLICA_TEST(transfer, "leadership is transferred on request")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TRANSFER, .to = 3 };

	start_led(3);
	c.deadline = now + 5000 * MS;
	raftblk_replica_change(&W1->rep, now, &c);
	world_run(W1);
	pass(100);
	check(W1->changed == &c && c.status == 0 && raft_leads(&W3->rep.raft));
	c.to = 9;
	raftblk_replica_change(&W3->rep, now, &c);
	world_run(W3);
	check(W3->changed == &c && c.status == -ENOENT);
	raftblk_replica_change(&W1->rep, now, &c);
	world_run(W1);
	check(c.status == -EREMOTE && c.leader == 3);
}

REPLICA_TEST(transfer_to_dead, "a transfer to a member that is down delays no write, and costs no lease")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TRANSFER, .to = 3 };

	start_open(3);
	world_crash(W3);
	pass(1500);
	c.deadline = now + 15000 * MS;
	raftblk_replica_change(&W1->rep, now, &c);
	world_run(W1);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	pass(16000);
	check(W1->changed == &c && c.status == -ETIMEDOUT);
	check(is_writer(W1) && raft_lease_valid(&W1->rep.raft, now));
}

REPLICA_TEST(transfer_fails, "writes get in between two attempts to transfer leadership")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TRANSFER, .to = 3 };
	struct raftblk_req *req;

	start_open(3);
	W3->hold = BIT_ACT(VOTE_WRITE);	/* it never wins */
	c.deadline = now + 5000 * MS;
	raftblk_replica_change(&W1->rep, now, &c);
	world_run(W1);
	req = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1);
	pass(1500);
	ended(req, 0);
	pass(5000);
	check(W1->changed == &c && c.status == -ETIMEDOUT);
}

/* A durable record is damaged.  This must be on disk before the member does anything else. */
REPLICA_TEST(proof, "a loss is stored on disk before anything else")
{
	u64 pos;
	u32 i;

	start_open(3);
	pass(2000);
	W3->hold = BIT_ACT(FLUSH);	/* so that no checkpoint passes it */
	for (i = 0; i < 8; i++)
		write_ok(W1, i, 1, i + 1);
	pos = raftblk_log_entry(&W3->rep.log, W3->rep.log.last - 5)->rec_pos;
	world_crash(W3);
	W3->ring[pos % W_RING_SECTORS * 512 + 100] ^= 1;
	W3->hold = BIT_ACT(CKPT_WRITE);
	memset(W3->count, 0, sizeof(W3->count));
	world_start(W3);
	check(W3->found.corrupt_index && W3->found.proof.index >= W3->found.corrupt_index);
	pass(2000);
	check(W3->nr_held == 1 && W3->held[0].ckpt->proof.index == W3->found.proof.index);
	check(W3->count[RAFTBLK_ACT_SEND] == 0 && W3->count[RAFTBLK_ACT_VOTE_WRITE] == 0 &&
	      W3->count[RAFTBLK_ACT_LOG_WRITE] == 0);
	W3->hold = 0;
	world_complete(W3, 0);
	pass(3000);
	check(events(W3, RAFTBLK_EVENT_PROVEN) == 1);
	check(W3->rep.ckpt.proof.index == 0);
	check(!memcmp(W1->data, W3->data, sizeof(W1->data)));
	check(events(W3, RAFTBLK_EVENT_FAULT) == 0);
}

REPLICA_TEST(slow_disk, "a write committed by the others is done, but not applied before it is durable here")
{
	start_open(3);
	W1->hold = BIT_ACT(LOG_WRITE);
	ended(submit(W1, RAFTBLK_OP_WRITE, 5, 1, 1), 0);
	pass(100);
	check(W1->rep.raft.commit > W1->rep.log.durable);
	check(W1->rep.apply.nr == 0 && W1->data[5 * 512] == 0);
	check(read_byte(W1, 5) == 1);
	world_complete(W1, 0);
	check(W1->data[5 * 512] == 1);
}

REPLICA_TEST(join_learner, "a permanent learner keeps up and is never promoted")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_JOIN, .learner = true }, again;

	check(alone());
	memset(c.member.incarnation, 0x77, 16);
	c.member.addr.family = 4;
	again = c;
	again.learner = false;
	raftblk_replica_change(&W1->rep, now, &c);
	world_run(W1);
	check(W1->changed == &c && c.status == 0 && c.member.id == 2);
	raftblk_replica_change(&W1->rep, now, &again);
	world_run(W1);
	check(W1->changed == &again && again.status == 0 && again.member.id == 2);
	check(W1->rep.raft.config.nr == 2 && W1->rep.raft.config.member[1].flags == 0);

	world_make(2, 1);
	memset(W2->super.incarnation, 0x77, 16);
	W2->ckpt[0].applied.config = W1->rep.raft.config;
	W2->ckpt[0].applied.config.index = 0;
	world_start(W2);
	pass(3000);
	check(W1->rep.raft.config.member[1].flags == 0);
	check(W2->rep.applied.index == W1->rep.applied.index);
	/* It must not stand for election without the only voter. */
	world_crash(W1);
	pass(5000);
	check(W2->rep.raft.role == RAFT_FOLLOWER);
	check(open_now(W2, &(struct raftblk_open){}) == -EPERM);
}

REPLICA_TEST(config_from_log, "the members are known again from the log alone")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_JOIN };

	check(alone());
	W1->hold = BIT_ACT(FLUSH);	/* no checkpoint */
	memset(c.member.incarnation, 0x77, 16);
	c.member.addr.family = 4;
	raftblk_replica_change(&W1->rep, now, &c);
	world_run(W1);
	check(c.status == 0);
	world_crash(W1);
	W1->hold = 0;
	world_start(W1);
	check(W1->rep.ckpt.applied.config.nr == 1);
	check(W1->rep.raft.config.nr == 2 && W1->rep.raft.config.next_id == 3);
	lead(W1);
	check(W1->rep.applied.config.nr == 2);
	check(W1->rep.applied.config.index == W1->rep.raft.config.index);
}

REPLICA_TEST(remove_voter, "a voter leaves and is told so; a member that must not leave stays")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 9 };
	struct raftblk_change two = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 2 };

	start_led(3);
	pass(2000);
	check(change_now(W1, &c) == -ENOENT);
	check(change_now(W2, &c) == -EREMOTE && c.leader == 1);
	check(open_now(W1, &(struct raftblk_open){}) == 0);
	c.to = 1;
	check(change_now(W1, &c) == -ETXTBSY);

	/* Of two requests at once, the second is refused. */
	c.to = 3;
	c.deadline = 0;
	W1->changed = NULL;
	raftblk_replica_change(&W1->rep, now, &c);
	raftblk_replica_change(&W1->rep, now, &two);
	world_run(W1);
	pass(100);
	check(c.status == 0 && two.status == -EINPROGRESS);
	check(W1->rep.raft.config.nr == 2 && !raftblk_config_is_joint(&W1->rep.raft.config));
	check(raft_has_left(&W1->rep.raft, 3) && !raft_has_left(&W1->rep.raft, 2));
	write_ok(W1, 0, 1, 7);
	c.to = 3;
	check(change_now(W1, &c) == -ENOENT);

	/* It has no chance, and is told so when it connects. */
	pass(5000);
	check(raft_leads(&W1->rep.raft));
	raftblk_replica_removed(&W3->rep, now);
	world_run(W3);
	check(events(W3, RAFTBLK_EVENT_REMOVED) == 1);
	check(W3->rep.raft.role == RAFT_FOLLOWER);
	check(open_now(W3, &(struct raftblk_open){}) == -EPERM);
	pass(5000);
	check(W3->rep.raft.role == RAFT_FOLLOWER && events(W3, RAFTBLK_EVENT_REMOVED) == 1);

	check(change_now(W1, &two) == 0);
	two.to = 1;
	raftblk_ini_close(&W1->rep.ini, now);
	world_run(W1);
	pass(100);
	check(change_now(W1, &two) == -EBUSY);
}

REPLICA_TEST(remove_dead, "a dead member is removed, unless nothing could be committed without it")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 2 };

	start_led(3);
	pass(1000);
	world_crash(W3);
	pass(2000);
	check(change_now(W1, &c) == -EHOSTDOWN);
	c.to = 3;
	check(change_now(W1, &c) == 0);
	check(W1->rep.raft.config.nr == 2 && W2->rep.raft.config.nr == 2);
}

REPLICA_TEST(remove_leader, "a leader hands over before it leaves")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 1 };
	struct world *next;

	start_led(3);
	pass(1000);
	check(change_now(W1, &c) == -EREMOTE);
	check(c.leader == 2 || c.leader == 3);
	next = &world[c.leader];
	pass(1000);
	check(change_now(next, &c) == 0);
	check(next->rep.raft.config.nr == 2);
	check(raftblk_config_find(&next->rep.raft.config, 1) == -ENOENT);
}

REPLICA_TEST(set, "addresses and kinds of members change")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SET, .to = 3 };

	start_led(3);
	pass(1000);
	c.member.addr = (struct raftblk_addr){ .family = 4, .port = 7450, .ip = { 10, 0, 0, 3 } };
	check(change_now(W1, &c) == 0);
	check(W1->rep.raft.config.member[2].addr.ip[3] == 3);
	c.to = 2;
	check(change_now(W1, &c) == -EADDRINUSE);
	memset(&c.member, 0, sizeof(c.member));
	c.to = 3;
	c.role = RAFTBLK_SET_LEARNER;
	check(change_now(W1, &c) == 0);
	check(W1->rep.raft.config.nr == 3 && W1->rep.raft.config.member[2].flags == 0);
	pass(200);
	check(W3->rep.raft.election.at == ~0ULL);
	c.role = RAFTBLK_SET_VOTER;
	check(change_now(W1, &c) == 0);
	pass(1000);
	check(W1->rep.raft.config.member[2].flags == (RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW));
}

REPLICA_TEST(replace, "a joiner takes the place of a dead member in one step")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_JOIN }, again;

	start_led(2);
	pass(1000);
	memset(c.member.incarnation, 0x77, 16);
	c.member.addr.family = 4;
	c.member.replaces = 9;
	check(change_now(W1, &c) == -ENOENT);
	c.member.replaces = 2;
	again = c;
	check(change_now(W1, &c) == 0 && c.member.id == 3);
	check(W1->rep.raft.config.nr == 3);
	check(W1->rep.raft.config.member[2].replaces == 2);
	again.member.incarnation[0] = 1;
	check(change_now(W1, &again) == -EALREADY);
	again = (struct raftblk_change){ .kind = RAFTBLK_CHANGE_REMOVE, .to = 2 };
	check(change_now(W1, &again) == -EALREADY);

	world_make(3, 2);
	memset(W3->super.incarnation, 0x77, 16);
	W3->ckpt[0].applied.config = W1->rep.raft.config;
	W3->ckpt[0].applied.config.index = 0;
	world_start(W3);
	pass(2000);
	check(W1->rep.raft.config.nr == 2 && W1->rep.raft.config.member[1].id == 3);
	check(W1->rep.raft.config.member[1].flags == (RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW));
	check(!raftblk_config_is_joint(&W1->rep.raft.config));
	world_crash(W2);
	check(open_now(W1, &(struct raftblk_open){}) == 0);
	write_ok(W1, 0, 1, 3);
}

REPLICA_TEST(tune, "settings hold where they belong, and after a restart without a majority")
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_TUNE, .to = 2, .tune = RAFTBLK_TUNE_IO_TIMEOUT,
		.io_timeout_ms = 700, .quorum_reads = true, .member.rate_min = 5,
	};
	u32 i;

	start_led(3);
	pass(1000);
	check(change_now(W1, &c) == 0);
	pass(200);
	for (i = 1; i <= 3; i++) {
		check(world[i].rep.ini.params.io_timeout_ns == 700 * MS);
		check(!world[i].rep.raft.params.quorum_reads && world[i].rep.params.rate_min != 5);
	}
	c.tune = RAFTBLK_TUNE_READ_MODE | RAFTBLK_TUNE_RATES;
	c.io_timeout_ms = 0;
	c.member.rate_max = 9;
	check(change_now(W1, &c) == 0);
	pass(200);
	for (i = 1; i <= 3; i++) {
		check(world[i].rep.raft.params.quorum_reads);
		check((world[i].rep.params.rate_min == 5) == (i == 2));
		check((world[i].rep.params.rate_max == 9) == (i == 2));
	}

	/* What is set on one member alone holds until it restarts, whoever joins or leaves. */
	raftblk_ini_set_io_timeout(&W3->rep.ini, now, 0);
	c = (struct raftblk_change){ .kind = RAFTBLK_CHANGE_SET, .to = 1, .member.addr = {
		.family = 4, .port = 7450, .ip = { 10, 0, 0, 9 } } };
	check(change_now(W1, &c) == 0);
	pass(200);
	check(!W3->rep.ini.params.io_timeout_ns && W2->rep.ini.params.io_timeout_ns);
	for (i = 1; i <= 3; i++)
		world_crash(&world[i]);
	world_start(W2);
	check(W2->rep.ini.params.io_timeout_ns == 700 * MS && W2->rep.raft.params.quorum_reads);
	check(W2->rep.params.rate_min == 5 && W2->rep.params.rate_max == 9);
	world_start(W3);
	check(W3->rep.ini.params.io_timeout_ns == 700 * MS && W3->rep.params.rate_min != 5);
}

REPLICA_TEST(join_again, "a machine that was set up again replaces its former member at the same address")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_JOIN, .learner = true };

	check(alone());
	memset(c.member.incarnation, 0x77, 16);
	c.member.addr = (struct raftblk_addr){ .family = 4, .port = 7450, .ip = { 10, 0, 0, 3 } };
	check(change_now(W1, &c) == 0 && c.member.id == 2);
	memset(c.member.incarnation, 0x78, 16);
	c.member.id = 0;
	check(change_now(W1, &c) == -EADDRINUSE);
	c.member.replaces = 2;
	check(change_now(W1, &c) == 0 && c.member.id == 3);
	check(W1->rep.raft.config.nr == 3);
}
