// SPDX-License-Identifier: GPL-2.0
/* A follower helps a machine that does not reach the leader. */
#include "../../kernel/core/replica/internal.h"
#include "world.h"

#define CLIENT		(RAFTBLK_CLIENT_IDS + 1)
#define FEATURES	(RAFTBLK_FEATURE_SECTIONS | RAFTBLK_FEATURE_WRITERS)

REPLICA_TEST(detour_learner, "a learner that is cut off offers no reads")
{
	static struct raftblk_change learner;

	start_upgraded(3, FEATURES);
	learner = (struct raftblk_change){
		.kind = RAFTBLK_CHANGE_SET, .to = 3, .role = RAFTBLK_SET_LEARNER,
	};
	check(!change_now(W1, &learner));
	pass(200);
	check(raftblk_follower_serves(&W3->rep));
	W3->cut = true;
	pass(5000);
	check(W3->rep.raft.leader == 1 && !raftblk_follower_serves(&W3->rep));
	W3->cut = false;
	pass(500);
	check(raftblk_follower_serves(&W3->rep));
}

REPLICA_TEST(detour_opener, "a follower speaks for a client that opens the volume of another")
{
	static struct raftblk_open open;
	struct raftblk_msg wish = {
		.type = RAFTBLK_MSG_WISH, .from = CLIENT,
		.wish = { .kind = RAFTBLK_WISH_OPEN, .nonce = 7, .stalled = true },
	};

	start_upgraded(3, FEATURES);
	open_now(W1, &open);
	pass(200);
	check(W2->rep.writers.owner.node == 1 && !raftblk_caller(&W2->rep, ~0U));
	for (u32 i = 0; i < 50; i++) {
		raftblk_receive_wish(&W2->rep, 0, &wish);
		pass(50);
	}
	check(raftblk_caller(&W2->rep, ~0U) == CLIENT);
}

REPLICA_TEST(detour_new_leader, "a new leader does not hand over for calls from before it led")
{
	struct raftblk_msg asks = {
		.type = RAFTBLK_MSG_HEARTBEAT_RESP, .from = 3, .ack.caller = 1,
	};

	start_upgraded(3, FEATURES);
	lead(W2);
	asks.term = W2->rep.raft.term;
	check(raft_leads(&W2->rep.raft));
	raftblk_caller_told(&W2->rep, &asks);
	check(!W2->rep.raft.lead.transfer_to);
	pass(500);
	raftblk_caller_told(&W2->rep, &asks);
	check(W2->rep.raft.lead.transfer_to == 3);
}
