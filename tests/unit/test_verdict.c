// SPDX-License-Identifier: GPL-2.0
/* The verdict goes by what gets done, and every member comes to it. */
#include "world.h"

#define ALL	(1U << 1 | 1U << 2 | 1U << 3)

static bool all_say(enum raftblk_cause cause, u32 spare)
{
	bool same = true;
	struct world *w;

	for (w = W1; w <= W3; w++) {
		struct raftblk_verdict v = verdict_at(w);

		if (!w->up || (v.cause == cause && v.spare == spare))
			continue;
		printf("# member %u has cause %u, and %u may fail\n", w->id, v.cause, v.spare);
		same = false;
	}
	return same;
}

static void three_open(void)
{
	open_with_catchup();
	pass(2000);
	check(all_say(RAFTBLK_CAUSE_NONE, 1));
}

/* Write more than a log holds. */
static void overrun(void)
{
	u32 i;

	for (i = 0; i < 2 * W_RING_SECTORS / 128; i++) {
		struct raftblk_req *req = submit(W1, RAFTBLK_OP_WRITE, i % 16 * 128, 128, i + 1);

		pass(5);
		ended(req, 0);
	}
}

REPLICA_TEST(verdict_writer_narrow, "nobody says OK while only the writer's small messages arrive")
{
	struct raftblk_req *req;
	u32 i, good = 0;

	three_open();
	W1->data_lost_to = ALL;
	req = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1);
	pass(6000);
	check(all_say(RAFTBLK_CAUSE_TOO_FEW_STORE, 0));
	for (i = 0; i < 400; i++) {
		pass(250);
		good += verdict_at(W1).grade < RAFTBLK_GRADE_ELECTING;
		good += verdict_at(W2).grade < RAFTBLK_GRADE_ELECTING;
		good += verdict_at(W3).grade < RAFTBLK_GRADE_ELECTING;
	}
	check(!good && raftblk_replica_waiting_ms(&W1->rep) > 100000);
	W1->data_lost_to = 0;
	pass(60000);
	ended(req, 0);
	check(all_say(RAFTBLK_CAUSE_NONE, 1) && !raftblk_replica_waiting_ms(&W1->rep));
}

REPLICA_TEST(verdict_follower_narrow, "a follower that answers but stores nothing is no spare")
{
	three_open();
	W1->data_lost_to = 1U << 3;
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	pass(6000);
	check(all_say(RAFTBLK_CAUSE_STALLED, 0));
	W1->data_lost_to = 0;
	pass(3000);
	check(all_say(RAFTBLK_CAUSE_NONE, 1));
}

REPLICA_TEST(verdict_busy, "a queue that is never empty is no trouble while it moves")
{
	struct raftblk_req *req, *next;
	u32 i;

	three_open();
	W2->hold = BIT_ACT(LOG_WRITE);
	W3->hold = BIT_ACT(LOG_WRITE);
	req = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1);
	for (i = 0; i < 30; i++) {
		pass(500);
		check(all_say(RAFTBLK_CAUSE_NONE, 1));
		next = submit(W1, RAFTBLK_OP_WRITE, 0, 8, i);
		pass(1);
		world_complete(W2, 0);
		world_complete(W3, 0);
		pass(1);
		ended(req, 0);
		req = next;
	}
	world_release(W2);
	world_release(W3);
	pass(10);
	ended(req, 0);
}

REPLICA_TEST(verdict_behind, "followers know, too, that a voter is behind the log, and when it gets no further")
{
	three_open();
	W1->data_lost_to = 1U << 3;
	W2->data_lost_to = 1U << 3;
	W3->hold = BIT_ACT(CKPT_WRITE);
	overrun();
	pass(2500);
	check(all_say(RAFTBLK_CAUSE_CATCHING_UP, 0));
	world_release(W3);
	pass(35000);
	check(all_say(RAFTBLK_CAUSE_CATCHUP_STALLED, 0));
	W1->data_lost_to = 0;
	W2->data_lost_to = 0;
	pass(10000);
	check(all_say(RAFTBLK_CAUSE_NONE, 1));
}

REPLICA_TEST(verdict_disk, "the others know that a follower's disk hangs")
{
	three_open();
	W3->hold = BIT_ACT(LOG_WRITE);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	pass(7000);
	check(verdict_at(W3).cause == RAFTBLK_CAUSE_DISK_HANGS);
	check(verdict_at(W1).cause == RAFTBLK_CAUSE_STALLED && !verdict_at(W2).spare);
	world_release(W3);
	pass(2000);
	check(all_say(RAFTBLK_CAUSE_NONE, 1));
}

REPLICA_TEST(verdict_one_request, "a member whose checkpoint or apply hangs is no spare, while its log goes on")
{
	static const u32 hangs[] = { BIT_ACT(CKPT_WRITE), BIT_ACT(APPLY) };
	u32 i, second;

	three_open();
	for (i = 0; i < ARRAY_SIZE(hangs); i++) {
		W3->hold = hangs[i];
		for (second = 0; second < 15; second++) {
			ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
			pass(1000);
		}
		check(!W3->rep.raft.stuck.disk && W3->rep.log.durable == W1->rep.log.last);
		check(!verdict_at(W1).spare && !verdict_at(W2).spare && !verdict_at(W3).spare);
		world_release(W3);
		pass(3000);
		check(all_say(RAFTBLK_CAUSE_NONE, 1));
	}
}

REPLICA_TEST(verdict_cut, "the leader may not fail while two followers do not hear each other")
{
	three_open();
	W2->lost_to = 1U << 3;
	pass(8000);
	check(all_say(RAFTBLK_CAUSE_CUT, 0));
	W3->lost_to = 1U << 2;
	pass(8000);
	check(all_say(RAFTBLK_CAUSE_CUT, 0));
	W2->lost_to = 0;
	W3->lost_to = 0;
	pass(3000);
	check(all_say(RAFTBLK_CAUSE_NONE, 1));
}

REPLICA_TEST(verdict_deaf, "a member that does not hear the leader of an idle volume is no spare")
{
	three_open();
	W1->lost_to = 1U << 3;
	pass(8000);
	check(verdict_at(W1).cause == RAFTBLK_CAUSE_STALLED && !verdict_at(W1).spare);
	check(!verdict_at(W2).spare && !verdict_at(W3).spare);
}

static struct world *leader(void)
{
	return raft_leads(&W1->rep.raft) ? W1 : raft_leads(&W2->rep.raft) ? W2 : W3;
}

REPLICA_TEST(verdict_restless, "leaders that get lost again and again are trouble, transfers are none")
{
	u32 i;

	start_led(3);
	for (i = 0; i < 8; i++) {
		pass(2500);
		check(!raft_transfer(&leader()->rep.raft, now, leader()->id % 3 + 1));
	}
	pass(2500);
	check(all_say(RAFTBLK_CAUSE_NONE, 1));
	for (i = 0; i < RAFTBLK_RESTLESS; i++) {
		struct world *w = leader();

		w->cut = true;
		pass(2000);
		w->cut = false;
		pass(4000);
	}
	check(all_say(RAFTBLK_CAUSE_RESTLESS, 1));
	pass(20000);
	check(all_say(RAFTBLK_CAUSE_NONE, 1));
}

REPLICA_TEST(verdict_no_leader, "an election that does not end is not shown as passing")
{
	struct world *w;

	start_led(3);
	/* Each is heard by one other member, but gets no answer from it. */
	for (w = W1; w <= W3; w++)
		w->lost_to = 1U << (w->id % 3 + 1);
	pass(5000);
	check(all_say(RAFTBLK_CAUSE_ELECTING, 0));
	pass(15000);
	check(all_say(RAFTBLK_CAUSE_NO_LEADER, 0));
}

TEST(verdict_unheard, "verdict: a member counts on nobody whose reports it does not get")
{
	struct raftblk_facts f = { .election_ms = 1000, .quorum = true, .nr = 5 };
	struct raftblk_verdict v;
	u32 i;

	for (i = 0; i < f.nr; i++)
		f.member[i].flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW;
	f.member[0].unheard = 6;
	f.member[4].self = true;
	raftblk_judge(&f, &v);
	CHECK_EQ(v.spare, 1);
	f.member[0].self = true;
	f.member[4].self = false;
	raftblk_judge(&f, &v);
	CHECK_EQ(v.spare, 0);
}
