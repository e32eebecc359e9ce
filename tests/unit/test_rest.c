// SPDX-License-Identifier: GPL-2.0
/* A pool's volume with the copies 1 and 2, and the witness 3: resting, waking and going alone. */
#include "../../kernel/core/raft/raft_internal.h"
#include "../../kernel/core/replica/apply/apply.h"
#include "../../kernel/core/replica/internal.h"
#include "world.h"

static void boot(struct world *w)
{
	struct raftblk_roster r = { .version = 1 };

	world_start(w);
	r.machines = w->rep.raft.config;
	raftblk_replica_follow_root(&w->rep, now, &r);
	world_run(w);
}

/* 1 leads, and has the device open. */
static void start(void)
{
	for (u32 id = 1; id <= 3; id++) {
		struct raftblk_member *m = world[id].ckpt[0].applied.config.member;

		world_make(id, 3);
		world[id].super.incompat = RAFTBLK_POOLED | RAFTBLK_POOLED_FEATURES;
		world[id].super.copies = 2;
		for (u32 i = 0; i < 3; i++)
			m[i].machine = i + 1;
		m[2].flags |= RAFTBLK_MEMBER_WITNESS;
	}
	W3->super.data_sectors = 0;
	for_each_world(w)
		boot(w);
	lead(W1);
	pass(100);
	upgrade_all(RAFTBLK_POOLED_FEATURES);
	lead_and_open(W1);
	pass(1000);
}

static struct raftblk_req *write_block(u32 i)
{
	return submit(W1, RAFTBLK_OP_WRITE, i % 16 * 8, 8, i + 1);
}

static bool waits(const struct raftblk_req *req)
{
	return req->state != RAFTBLK_REQ_ENDED;
}

static void write_some(u32 nr)
{
	for (u32 i = 0; i < nr; i++) {
		struct raftblk_req *req = write_block(i);

		for (u32 ms = 0; ms < 2000 && waits(req); ms++)
			pass(1);
		ended(req, 0);
	}
}

static bool is_alone(void)
{
	return raftblk_config_alone_id(raft_config_committed(&W1->rep.raft)) == 1;
}

static void go_alone(void)
{
	start();
	world_crash(W2);
	write_some(W_RING_SECTORS / 8);
	pass(2000);
	check(is_alone());
}

static void restart_leader(void)
{
	W1->map_saved = W1->rep.applied.index;
	world_crash(W1);
	boot(W1);
	pass(10000);
}

REPLICA_TEST(rest_gets_nothing, "a witness that rests stores no write, and is no trouble")
{
	u32 records;

	start();
	records = W3->count[RAFTBLK_ACT_LOG_WRITE];
	write_some(W_RING_SECTORS / 4);
	pass(20000);
	check(W3->count[RAFTBLK_ACT_LOG_WRITE] == records && W3->rep.log.last < W1->rep.log.first);
	for_each_world(w)
		check(verdict_at(w).cause == RAFTBLK_CAUSE_NONE && raftblk_health_find(&w->rep, 3)->rests);
}

REPLICA_TEST(rest_lets_switch, "a witness that rests does not make the leader write twice")
{
	const struct raft_peer *witness = &W1->rep.raft.peer[2];

	start();
	for (u32 i = 0; i < W_RING_SECTORS && witness->next > W1->rep.log.ckpt_index; i++)
		write_some(1);
	check(witness->next >= W1->rep.log.first && witness->next <= W1->rep.log.ckpt_index);
	check(raftblk_switch_needed(&W1->rep) == ~0ULL);
}

REPLICA_TEST(rest_shows_dead_disk, "a witness that rests writes its disk now and then")
{
	start();
	write_some(1);
	W3->hold = BIT_ACT(CKPT_WRITE);
	pass(80 * 1000);
	check(verdict_at(W1).cause == RAFTBLK_CAUSE_STALLED);
	world_release(W3);
}

REPLICA_TEST(rest_hung_copy, "a witness wakes for a copy whose disk hangs, and then rests again")
{
	start();
	write_some(8);
	W2->hold = BIT_ACT(LOG_WRITE);
	write_some(1);
	check(W3->rep.log.last == W1->rep.log.last && W3->rep.log.first == W1->rep.log.last);
	world_release(W2);
	pass(200);
	write_some(1);
	check(W3->rep.log.last == W1->rep.log.last - 1 && !is_alone());
}

REPLICA_TEST(rest_before_down, "a witness wakes before a copy goes down")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_LEAVE, .to = 2 };

	start();
	write_some(8);
	pass(2000);
	check(!change_now(W1, &c));
	pass(500);
	check(W3->rep.log.last == W1->rep.log.last);
}

REPLICA_TEST(rest_boundary_stays, "a witness is not whole before it has the boundary that it was told")
{
	struct raft *r = &W1->rep.raft;
	struct raft_peer *witness = &r->peer[2];
	struct raftblk_msg m = { };

	start();
	write_some(4);
	raft_boundary_named(r, 2, r->commit);
	r->witness.due = r->commit;
	check(!raft_lead_poll(r, now, witness, &m) && witness->progress == RAFT_BEHIND);
	check(!raft_is_whole(witness));
	pass(2000);
	check(raft_is_whole(witness));
}

REPLICA_TEST(alone_not_early, "a leader is not alone while the witness has all that a copy lacks")
{
	start();
	write_some(W_RING_SECTORS / 4);
	world_crash(W2);
	write_some(W_RING_SECTORS / 32);
	pass(20000);
	check(!is_alone());
	/* A new leader does not know what the copy has. */
	restart_leader();
	pass(10000);
	check(raft_leads(&W1->rep.raft) && !is_alone());
}

REPLICA_TEST(alone_after_restart, "a leader goes alone although it has restarted since a copy left")
{
	start();
	world_crash(W2);
	write_some(W_RING_SECTORS / 16);
	pass(2000);
	restart_leader();
	lead_and_open(W1);
	check(!is_alone());
	write_some(W_RING_SECTORS / 16);
	pass(2000);
	check(is_alone());
}

REPLICA_TEST(alone_until_level, "a leader stays alone until the other copy has all that is committed")
{
	struct raftblk_change down = { .kind = RAFTBLK_CHANGE_LEAVE, .to = 1 };
	struct raft_peer *copy = &W1->rep.raft.peer[1];

	go_alone();
	boot(W2);
	for (u32 ms = 0; ms < 20000 && copy->counted != W1->rep.log.last; ms++)
		pass(1);
	W2->hold = BIT_ACT(LOG_WRITE);
	raft_peer_gone(&W1->rep.raft, 2);
	W2->cut = true;
	pass(600);
	write_some(20);
	W2->cut = false;
	pass(300);
	check(copy->counted < W1->rep.raft.commit && raftblk_config_alone_id(&W1->rep.raft.config));
	world_release(W2);
	pass(2000);
	check(!is_alone() && !change_now(W1, &down));
}

REPLICA_TEST(alone_may_not_leave, "a leader that is alone may not go down while another one writes")
{
	struct raftblk_change down = { .kind = RAFTBLK_CHANGE_LEAVE, .to = 1 };
	struct raftblk_change lock = {
		.kind = RAFTBLK_CHANGE_LOCK, .lock_op = RAFTBLK_LOCK_TAKE,
		.lock = { .name = "a", .node = 2, .nonce = 1 },
	};

	start();
	pass(2000);
	check(!change_now(W1, &lock));
	raftblk_config_set_alone(&W1->rep.raft.config, 1, 1);
	raft_set_paused(&W1->rep.raft, true);
	check(change_now(W1, &down) == -EHOSTDOWN);
}

REPLICA_TEST(alone_damaged, "all say that nobody can lead if the log of the only whole copy is damaged")
{
	u64 pos;

	go_alone();
	write_some(2);
	pos = raftblk_log_entry(&W1->rep.log, W1->rep.log.last)->rec_pos;
	write_some(4);
	pass(100);
	world_crash(W1);
	W1->ring[pos % W_RING_SECTORS * 512 + 100] ^= 1;
	boot(W1);
	boot(W2);
	pass(30000);
	for_each_world(w)
		check(verdict_at(w).cause == RAFTBLK_CAUSE_NOBODY_CAN_LEAD);
}

REPLICA_TEST(alone_verifies, "verify reads the only copy that is there beside a witness")
{
	go_alone();
	check(!raftblk_replica_verify(&W1->rep, now, false, 0));
	pass(20000);
	check(W1->rep.verify.state == RAFTBLK_VERIFY_OFF && !W1->rep.verify.status);
	check(W1->rep.verify.left_out && W1->count[RAFTBLK_ACT_CHUNK_HASH]);
}

REPLICA_TEST(alone_needs_lease, "a leader that is alone commits only while a member answers it")
{
	struct raftblk_req *req;
	u64 last;

	go_alone();
	last = W3->rep.log.last;
	ended(write_block(0), 0);
	W3->cut = true;
	pass(500);
	req = write_block(1);
	pass(100);
	check(raft_leads(&W1->rep.raft) && waits(req));
	W3->cut = false;
	pass(200);
	ended(req, 0);
	check(W3->rep.log.last == last);
}

REPLICA_TEST(alone_is_told, "all members know since when one is alone, but no client gets the flag")
{
	struct raftblk_config seen;
	struct raftblk_disk_view view;
	u32 since;

	go_alone();
	since = W1->rep.raft.config.alone_since;
	check(since && verdict_at(W1).cause == RAFTBLK_CAUSE_ALONE && verdict_at(W3).cause == RAFTBLK_CAUSE_ALONE);
	raftblk_replica_view(&W1->rep, &view);
	check(!raftblk_config_decode(&seen, &view.config) && !raftblk_config_alone_id(&seen));
	W1->map_saved = W1->rep.applied.index;
	world_crash(W1);
	boot(W2);
	pass(20000);
	check(W2->rep.raft.role != RAFT_LEADER && W3->rep.raft.role != RAFT_LEADER);
	check(raftblk_replica_alone(&W2->rep).id == 1 && raftblk_replica_alone(&W2->rep).since == since);
	check(verdict_at(W2).cause == RAFTBLK_CAUSE_DATA_MISSING);
	boot(W1);
	pass(20000);
	check(raft_leads(&W1->rep.raft) && !is_alone() && verdict_at(W1).cause == RAFTBLK_CAUSE_NONE);
	check(!memcmp(W1->data, W2->data, sizeof(W1->data)));
}

REPLICA_TEST(alone_waits_once, "a copy that gets its boundary and then hangs delays writes only once")
{
	go_alone();
	write_some(W_RING_SECTORS / 4);
	W2->cut = true;
	boot(W2);
	pass(8000);
	W2->hold = BIT_ACT(CKPT_WRITE);
	W2->cut = false;
	pass(3000);
	check(W1->rep.raft.peer[1].awaited);
	for (u32 i = 0; i < 20; i++, pass(100))
		ended(write_block(i), 0);
	world_release(W2);
}

TEST(alone_config, "config: only one voter with data can be alone, and it keeps its time")
{
	const u8 votes = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW;
	struct raftblk_config c = { .nr = 3, .next_id = 4 }, read;
	struct raftblk_disk_config d;

	for (u32 i = 0; i < 3; i++)
		c.member[i] = (struct raftblk_member){ .id = i + 1, .flags = votes, .addr.family = 4 };
	c.member[2].flags |= RAFTBLK_MEMBER_WITNESS;
	raftblk_config_set_alone(&c, 2, 1700000000);
	raftblk_config_encode(&c, &d);
	CHECK(!raftblk_config_decode(&read, &d) && !memcmp(&read, &c, sizeof(c)));
	d.member[0].flags |= RAFTBLK_MEMBER_ALONE;
	CHECK(raftblk_config_decode(&read, &d) == -EPROTO);
	raftblk_config_set_alone(&c, 3, 1);
	raftblk_config_encode(&c, &d);
	CHECK(raftblk_config_decode(&read, &d) == -EPROTO);
	raftblk_config_set_alone(&c, 1, 1);
	raftblk_config_remove(&c, 1);
	CHECK(!raftblk_config_alone_id(&c));
}

REPLICA_TEST(rest_around_cut, "the witness hands over to the copy that a cut-off client reaches")
{
	struct raftblk_msg wish = {
		.type = RAFTBLK_MSG_WISH, .from = RAFTBLK_MACHINE_IDS + 2,
		.wish = { .kind = RAFTBLK_WISH_OPEN, .nonce = 7, .stalled = true },
	};
	struct raftblk_req *req;

	start();
	W1->lost_to = 1U << 2;
	W2->lost_to = 1U << 1;
	/* 2 lacks this write, so only the witness can be elected in place of 1. */
	req = write_block(0);
	pass(3000);
	ended(req, 0);
	raftblk_ini_close(&W1->rep.ini, now);
	for (u32 i = 0; i < 400 && !raft_leads(&W2->rep.raft); i++) {
		raftblk_receive_wish(&W3->rep, 0, &wish);
		pass(50);
	}
	check(raft_leads(&W2->rep.raft) && W2->data[0] == 1);
}
