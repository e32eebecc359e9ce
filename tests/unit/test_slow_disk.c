// SPDX-License-Identifier: GPL-2.0
/* A leader whose disk is far slower than the others hands over, and no other leader does. */
#include "timed.h"

#define WRITE	RAFTBLK_OP_WRITE

static const struct timed_disk fast = { .write = 4, .read = 1 }, slow_disk = { .serve = 20 };

static void small_backlog(struct raftblk_replica_params *p)
{
	p->backlog_bytes = 256 << 10;
}

static bool says_slow(struct world *on, u32 id)
{
	const struct raftblk_member_health *h = raftblk_health_find(&on->rep, id);

	return (h->said | h->seen) & RAFTBLK_TROUBLE_DISK_SLOW;
}

static void hand_over(void)
{
	timed_start(fast, small_backlog);
	timed_disk[1] = slow_disk;
	timed_load(W1, WRITE, 4, 4500);
	check(W1->rep.raft.leader > 1);
}

REPLICA_TEST(slow_leader, "a leader with a slow disk hands over, and its writes get fast again")
{
	hand_over();
	check(timed_load(W1, WRITE, 4, 2000) >= 2000 * 8 / 10);
	check(says_slow(W1, 1) && says_slow(W3, 1) && !says_slow(W1, 2));
	check(!events(W1, RAFTBLK_EVENT_FENCED));
}

REPLICA_TEST(slow_returns, "the writer leads again when its disk has kept up for a minute")
{
	u64 term;

	hand_over();
	term = W1->rep.raft.term;
	timed_disk[1] = fast;
	timed_pass(55000);
	check(W1->rep.raft.term == term);
	timed_pass(15000);
	check(raft_leads(&W1->rep.raft) && !says_slow(W2, 1));

	/* The next time, it has to keep up for twice as long. */
	timed_disk[1] = slow_disk;
	timed_load(W1, WRITE, 4, 4500);
	timed_disk[1] = fast;
	timed_pass(100000);
	check(W1->rep.raft.leader > 1);
	timed_pass(30000);
	check(raft_leads(&W1->rep.raft));
}

REPLICA_TEST(slow_reads, "a member whose disk is too slow to lead lets the leader read")
{
	u32 reads;

	hand_over();
	timed_pass(20000);
	reads = W1->count[RAFTBLK_ACT_READ];
	timed_load(W1, RAFTBLK_REQ_READ, 1, 100);
	check(W1->count[RAFTBLK_ACT_READ] == reads && timed_longest_ms == 1);
}

REPLICA_TEST(slow_all, "leadership stays if all disks are equally busy, or nearly so")
{
	u64 term;

	timed_start((struct timed_disk){ .serve = 3 }, small_backlog);
	term = W1->rep.raft.term;
	timed_load(W1, WRITE, 32, 10000);
	timed_disk[1].serve = 8;
	timed_load(W1, WRITE, 32, 10000);
	check(W1->rep.slow.held && W1->rep.raft.term == term);
}

REPLICA_TEST(slow_link, "leadership stays if the slow disk has nearly the speed of the commits")
{
	u64 term;

	timed_start((struct timed_disk){ .write = 1, .flush = 40 }, small_backlog);
	term = W1->rep.raft.term;
	timed_disk[1] = (struct timed_disk){ .serve = 9 };
	timed_load(W1, WRITE, 12, 20000);
	check(W1->rep.owed[1].spare && W1->rep.owed[2].spare && W1->rep.raft.term == term);
}

REPLICA_TEST(slow_needed, "leadership stays if the others have no majority without the slow disk")
{
	u64 term;

	timed_start(fast, small_backlog);
	term = W1->rep.raft.term;
	W3->cut = true;
	W1->rep.params.apply_bytes = 4096;
	timed_disk[1].write = 20;
	timed_load(W1, WRITE, 32, 10000);
	check(W1->rep.slow.held && W1->rep.raft.term == term);
}

REPLICA_TEST(slow_in_turn, "disks that are slow in turn cause no stream of hand-overs")
{
	u64 term;

	timed_start(fast, small_backlog);
	term = W1->rep.raft.term;
	for (u32 turn = 0; turn < 9; turn++) {
		for_each_world(w)
			timed_disk[w->id] = w->id == W1->rep.raft.leader ? slow_disk : fast;
		timed_load(W1, WRITE, 2, 6000);
	}
	check(W1->rep.raft.term == term + 1);
}

REPLICA_TEST(slow_service, "a service without a lease gets leadership, however slow its disk is")
{
	hand_over();
	timed_pass(20000);
	W1->rep.ini.owner.wary = true;
	timed_pass(1500);
	check(raft_leads(&W1->rep.raft) && !says_slow(W2, 1));
}
