// SPDX-License-Identifier: GPL-2.0
/* Who answers, and who is catching up: every member knows, and events say so. */
#include "world.h"

static bool away(struct world *w, u32 id)
{
	const struct raftblk_member_health *h = raftblk_health_find(&w->rep, id);

	return h && h->away;
}

static void three(void)
{
	start_led(3);
	pass(1000);
}

REPLICA_TEST(health_away, "all members know within two seconds that one is dead, and when it is back")
{
	u64 died;

	three();
	check(!away(W1, 2) && !away(W1, 3) && !away(W2, 1) && !away(W2, 3));
	died = now;
	world_crash(W3);
	pass(2000);
	check(away(W1, 3) && away(W2, 3) && !away(W1, 2) && !away(W2, 1));
	check(events(W1, RAFTBLK_EVENT_MEMBER_AWAY) == 1);
	check(events(W2, RAFTBLK_EVENT_MEMBER_AWAY) == 1);
	pass(10000);
	check(raftblk_health_find(&W2->rep, 3)->since < died + 500 * MS);
	world_start(W3);
	pass(2000);
	check(!away(W1, 3) && !away(W2, 3) && !away(W3, 1) && !away(W3, 2));
	check(events(W1, RAFTBLK_EVENT_MEMBER_BACK) == 0);
	pass(5000);
	check(events(W1, RAFTBLK_EVENT_MEMBER_BACK) == 1);
	check(events(W2, RAFTBLK_EVENT_MEMBER_BACK) == 1);
	check(events(W1, RAFTBLK_EVENT_MEMBER_AWAY) == 1);
}

REPLICA_TEST(health_flaps, "a member that comes and goes is reported once")
{
	u32 i;

	three();
	for (i = 0; i < 10; i++) {
		world_crash(W3);
		pass(2500);
		world_start(W3);
		pass(3000);
	}
	check(events(W1, RAFTBLK_EVENT_MEMBER_AWAY) == 1);
	check(events(W2, RAFTBLK_EVENT_MEMBER_AWAY) == 1);
	check(!events(W1, RAFTBLK_EVENT_MEMBER_BACK) && !events(W2, RAFTBLK_EVENT_MEMBER_BACK));
}

REPLICA_TEST(health_leader, "when the leader dies, only that is reported, and its successor knows it")
{
	three();
	world_crash(W1);
	pass(5000);
	check(away(W2, 1) && away(W3, 1) && !away(W2, 3) && !away(W3, 2));
	check(events(W2, RAFTBLK_EVENT_MEMBER_AWAY) == 1);
	check(events(W3, RAFTBLK_EVENT_MEMBER_AWAY) == 1);
	check(!events(W2, RAFTBLK_EVENT_MAJORITY_LOST) && !events(W3, RAFTBLK_EVENT_MAJORITY_LOST));
	/* The successor never heard how far it was. */
	check(!raftblk_health_find(&W2->rep, 1)->lag_known);
	check(!raftblk_health_find(&W3->rep, 1)->lag_known);
}

REPLICA_TEST(health_far_leader, "a member knows that others hear the leader, but not for a dead one")
{
	struct raftblk_verdict v;
	struct raftblk_facts f;

	three();
	upgrade_all(RAFTBLK_FEATURES);
	W1->lost_to = 1U << 3;
	W3->lost_to = 1U << 1;
	pass(20000);
	raftblk_replica_facts(&W3->rep, now, &f);
	raftblk_judge(&f, &v);
	check(!f.quorum && f.far_leader == 1 && v.grade == RAFTBLK_GRADE_DEGRADED && !v.spare);
	W2->lost_to = 1U << 3;
	world_crash(W1);
	pass(4000);
	raftblk_replica_facts(&W3->rep, now, &f);
	raftblk_judge(&f, &v);
	check(!f.far_leader && v.grade == RAFTBLK_GRADE_STOPPED);
}

REPLICA_TEST(health_majority, "that no majority answers is reported once, and when one does again")
{
	u64 died, heard;

	three();
	died = now;
	world_crash(W2);
	world_crash(W3);
	pass(20000);
	check(away(W1, 2) && away(W1, 3) && !raft_has_majority(&W1->rep.raft, now));
	check(events(W1, RAFTBLK_EVENT_MAJORITY_LOST) == 1);
	check(!events(W1, RAFTBLK_EVENT_MAJORITY_BACK));
	heard = max(W1->ckpt[0].heard_at, W1->ckpt[1].heard_at) - W1->rep.health.clock;
	check(heard >= died && heard < died + 2000 * MS);
	world_start(W2);
	pass(5000);
	check(events(W1, RAFTBLK_EVENT_MAJORITY_BACK) == 1 && !away(W1, 2) && away(W1, 3));
	check(events(W1, RAFTBLK_EVENT_MAJORITY_LOST) == 1);
	/* The new leader does not take it back that W3 is away before it has asked. */
	pass(10000);
	check(events(W1, RAFTBLK_EVENT_MEMBER_AWAY) == 2 && events(W1, RAFTBLK_EVENT_MEMBER_BACK) == 1);
}
