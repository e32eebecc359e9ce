// SPDX-License-Identifier: GPL-2.0
/* Members that are up but useless: the disk does not answer, or nobody receives what they send. */
#include "../../kernel/core/raft/raft_internal.h"
#include "world.h"

/* From now on every operation hangs, and one is in flight. */
static struct raftblk_req *hang(struct world *w)
{
	w->hold = ~0U;
	return submit(w, RAFTBLK_REQ_READ, 1000, 8, 0);
}

static struct world *leader(void)
{
	u32 i;

	for (i = 1; i <= 3; i++)
		if (world[i].up && raft_leads(&world[i].rep.raft))
			return &world[i];
	return NULL;
}

REPLICA_TEST(disk_hangs, "if the leader's disk hangs, another member leads until it answers again")
{
	struct raftblk_req *read, *write;
	u32 n;

	start_idle();
	read = hang(W1);
	write = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa);
	pass(20000);
	check(events(W1, RAFTBLK_EVENT_DISK_STUCK) == 1);
	check(leader() && leader() != W1);
	/* The leader does not change again. */
	n = events(W2, RAFTBLK_EVENT_LEADER);
	pass(60000);
	check(events(W2, RAFTBLK_EVENT_LEADER) == n);
	check(read->state == RAFTBLK_REQ_READING);

	world_release(W1);
	pass(5000);
	check(events(W1, RAFTBLK_EVENT_DISK_ANSWERS) == 1);
	check(leader() == W1);
	ended(read, 0);
	ended(write, 0);
	ended(submit(W1, RAFTBLK_OP_WRITE, 8, 8, 0xbb), 0);
	check(events(W1, RAFTBLK_EVENT_FENCED) == 0);
}

REPLICA_TEST(log_hangs, "if writes to the leader's log hang, verify does not hide that")
{
	struct raftblk_req *write[8];
	u32 i;

	start_small_backlog();
	lead_and_open(W1);
	pass(1000);
	W1->hold = BIT_ACT(LOG_WRITE);
	for (i = 0; i < ARRAY_SIZE(write); i++)
		write[i] = submit(W1, RAFTBLK_OP_WRITE, i * W_EXTENT, W_EXTENT, 1 + i);
	for (i = 0; i < 100 && leader() == W1; i++) {
		raftblk_replica_verify(&W1->rep, now, false, 0);
		world_run(W1);
		pass(200);
	}
	check(leader() != W1);
	world_release(W1);
	pass(5000);
	for (i = 0; i < ARRAY_SIZE(write); i++)
		ended(write[i], 0);
}

REPLICA_TEST(disk_hangs_unheard, "the same if one of the others does not hear the leader")
{
	struct raftblk_req *read;

	start_idle();
	W1->unready = 1 << 1;	/* W2 */
	read = hang(W1);
	pass(60000);
	check(leader() && leader() != W1);
	W1->unready = 0;
	world_release(W1);
	pass(5000);
	check(leader() == W1);
	ended(read, 0);
}

REPLICA_TEST(disk_hangs_taken, "if the owner's disk hangs, another member takes over the volume")
{
	struct raftblk_req *read, *write;
	static struct raftblk_open open;

	start_idle();
	read = hang(W1);
	write = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa);
	check(open_now(W2, &open) == -EBUSY);
	pass(15000);
	check(open_now(W2, &open) != -EBUSY);
	pass(3000);
	check(W2->opened == &open && !open.status);
	ended(submit(W2, RAFTBLK_OP_WRITE, 0, 8, 0xbb), 0);
	pass(200);

	/*
	 * The old leader learns of it, although not even the term gets to its disk.  The
	 * read cannot end, because the disk may still write into its buffer.
	 */
	check(events(W1, RAFTBLK_EVENT_FENCED) == 1);
	check(read->state == RAFTBLK_REQ_READING);
	if (write->status)
		ended(write, -EIO);
	else
		ended(write, 0);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xcc), -EIO);
	world_release(W1);
	pass(5000);
	ended(read, -EIO);
	check(read_byte(W2, 0) == 0xbb);
	ended(submit(W1, RAFTBLK_REQ_READ, 0, 8, 0), -EIO);
	raftblk_ini_close(&W1->rep.ini, now);
	pass(1000);
	check(read_byte(W1, 0) == 0xbb);
}

REPLICA_TEST(disks_hang_all, "if all disks hang, the leader stays")
{
	struct raftblk_req *write;
	u64 term;
	u32 i;

	start_idle();
	term = W1->rep.raft.term;
	for (i = 1; i <= 3; i++)
		world[i].hold = ~0U;
	write = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa);
	pass(100000);
	check(leader() == W1 && W1->rep.raft.term == term);
	for (i = 1; i <= 3; i++)
		world_release(&world[i]);
	pass(1000);
	check(leader() == W1 && W1->rep.raft.term == term);
	ended(write, 0);
}

/* Large packets are lost, and small ones are not. */
REPLICA_TEST(appends_lost, "if the leader's appends do not arrive, another member leads, and keeps leading")
{
	struct raftblk_req *write;
	static struct raftblk_open open;
	u32 n;

	start_idle();
	W1->unready = ~0U << 16;
	write = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa);
	pass(15000);
	check(leader() && leader() != W1);
	n = events(W2, RAFTBLK_EVENT_LEADER);
	pass(200000);
	check(events(W2, RAFTBLK_EVENT_LEADER) <= n + 24);
	check(write->state != RAFTBLK_REQ_ENDED);
	check(open_now(W2, &open) != -EBUSY);
	pass(40000);
	check(W2->opened == &open && !open.status);
	ended(write, -EIO);
}

REPLICA_TEST(hand_over_fails, "a leader that cannot hand over leadership makes way, even if it has nothing to do")
{
	static struct raftblk_open open;

	start_idle();
	W1->unready = 1 << 17;		/* appends do not get to W2 */
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa), 0);
	raftblk_ini_close(&W1->rep.ini, now);
	pass(500);
	check(leader() == W1 && W1->rep.raft.commit == W1->rep.log.last);
	open_now(W2, &open);
	pass(20000);
	check(W2->opened == &open && !open.status);
	check(leader() == W2 && read_byte(W2, 0) == 0xaa);
	raftblk_ini_close(&W2->rep.ini, now);
}

REPLICA_TEST(owner_unheard, "a leader that the owner does not hear makes way for it")
{
	start_idle();
	W2->unready = 1 << 16 | 1;	/* W1 */
	check(!raft_transfer(&W1->rep.raft, now, 2));
	pass(1000);
	check(leader() == W2);
	pass(15000);
	check(leader() == W1);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa), 0);
}

/* W1 leads, and gets nothing done.  Return for how long it then lets others lead. */
static u64 pause_after_giving_up(void)
{
	struct raft *r = &W1->rep.raft;

	for (u32 i = 0; i < 40000 && r->role == RAFT_LEADER; i++) {
		raft_lead_wanted(r, now);
		pass(1);
	}
	return r->stuck.aside_until - now;
}

/* Let W1 lead, commit its no-op and then fail. */
static u64 pause_after_failure(bool writes)
{
	static struct raftblk_open open;

	W1->unready = 0;
	pass(35000);
	lead(W1);
	if (writes) {
		check(open_now(W1, &open) == 0);
		raftblk_ini_close(&W1->rep.ini, now);
	}
	pass(500);
	return pause_after_giving_up();
}

REPLICA_TEST(pause_grows, "a leader that commits only its no-op stands aside for longer each time")
{
	u64 first;

	start_all(3);
	first = pause_after_failure(false);
	check(pause_after_failure(false) > first * 3 / 2);
	check(pause_after_failure(true) < first * 3 / 2);
}

REPLICA_TEST(pause_for_votes, "a leader that gives up stands aside for longer if votes are slow")
{
	struct raft *r = &W1->rep.raft;

	start_all(3);
	pass(5000);
	W2->hold = W3->hold = BIT_ACT(VOTE_WRITE);
	raft_campaign(r, now, true);
	pass(2000);
	check(r->role == RAFT_CANDIDATE);
	world_release(W2);
	world_release(W3);
	pass(500);
	check(raft_leads(r) && pause_after_giving_up() > 10000 * MS);
}

REPLICA_TEST(read_times_out, "a disk that hangs gets no more reads, so that these can time out")
{
	struct raftblk_req *first, *read, *late;

	start_open(1);
	pass(1000);
	raftblk_ini_set_io_timeout(&W1->rep.ini, now, 3000 * MS);
	first = hang(W1);
	pass(10000);
	check(events(W1, RAFTBLK_EVENT_DISK_STUCK) == 1);
	read = submit(W1, RAFTBLK_REQ_READ, 2000, 8, 0);
	pass(2900);
	check(read->state == RAFTBLK_REQ_WAITING);
	pass(200);
	ended(read, -ETIMEDOUT);
	check(first->state == RAFTBLK_REQ_READING);
	late = submit(W1, RAFTBLK_REQ_READ, 2000, 8, 0);
	world_release(W1);
	pass(100);
	ended(first, 0);
	ended(late, 0);
}

REPLICA_TEST(direct_reads_hang, "the disk hangs while there are only direct reads")
{
	struct raftblk_read_gate gate;
	u64 ended = 0;
	u32 i;

	start_idle();
	/* A single operation at a time is fine forever, as long as each one ends. */
	for (i = 0; i < 20; i++) {
		raftblk_replica_direct_reads(&W1->rep, now, 1, ended++);
		pass(1000);
	}
	check(leader() == W1 && !events(W1, RAFTBLK_EVENT_DISK_STUCK));
	for (i = 0; i < 20; i++) {
		raftblk_replica_direct_reads(&W1->rep, now, 1, ended);
		pass(1000);
	}
	check(events(W1, RAFTBLK_EVENT_DISK_STUCK) == 1);
	check(leader() && leader() != W1);
	raftblk_replica_gate(&W1->rep, &gate);
	check(!gate.clean && !gate.until);

	raftblk_replica_direct_reads(&W1->rep, now, 0, ended);
	pass(5000);
	check(events(W1, RAFTBLK_EVENT_DISK_ANSWERS) == 1);
	check(leader() == W1);
}

/* Let time pass while one direct read does not end, and each test read ends with @status. */
static void pass_testing(u32 seconds, u64 ended, int status)
{
	while (seconds--) {
		raftblk_replica_direct_reads(&W1->rep, now, 1, ended);
		if (now >= raftblk_replica_test_read_due(&W1->rep))
			raftblk_replica_test_read_done(&W1->rep, now, status);
		pass(1000);
	}
}

REPLICA_TEST(direct_read_starves, "a disk that answers test reads does not hang, for a minute")
{
	start_idle();
	check(raftblk_replica_test_read_due(&W1->rep) == RAFTBLK_NEVER);
	pass_testing(50, 0, 0);
	pass_testing(50, 1, 0);
	check(leader() == W1 && !events(W1, RAFTBLK_EVENT_DISK_STUCK));
	pass_testing(30, 1, 0);
	check(events(W1, RAFTBLK_EVENT_DISK_STUCK) == 1);
	check(leader() && leader() != W1);
}

REPLICA_TEST(direct_read_test_fails, "a test read that fails does not speak for the disk")
{
	start_idle();
	pass_testing(7, 0, -EIO);
	check(events(W1, RAFTBLK_EVENT_DISK_STUCK) == 1);
	check(raftblk_replica_test_read_due(&W1->rep) == RAFTBLK_NEVER);
}

/* Let time pass while each write of term and vote takes @write_ms on the members from @first on. */
static void pass_slowly(u32 first, u32 ms, u32 write_ms)
{
	u64 began[4];
	u32 i;

	for (i = first; i <= 3; i++) {
		world[i].hold = BIT_ACT(VOTE_WRITE);
		began[i] = now;
	}
	while (ms--) {
		pass(1);
		for (i = first; i <= 3; i++) {
			if (world[i].nr_held && now - began[i] >= write_ms * MS)
				world_complete(&world[i], 0);
			else if (world[i].nr_held)
				continue;
			began[i] = now;
		}
	}
}

static void elects_slowly(u32 write_ms, u32 ms)
{
	static struct raftblk_open open;

	start_idle();
	world_crash(W1);
	check(open_now(W2, &open) == 1);
	pass_slowly(1, ms, write_ms);
	check(W2->opened == &open && !open.status && leader() == W2);
	ended(submit(W2, RAFTBLK_OP_WRITE, 0, 8, 0xbb), 0);
}

REPLICA_TEST(slow_votes, "a leader is elected although votes take longer to write than elections wait")
{
	elects_slowly(150, 10000);
}

REPLICA_TEST(slower_votes, "the same if the disks are almost as slow as one that hangs")
{
	elects_slowly(4000, 60000);
}

/* W1 has to win, because W2 lacks an entry and W3 is down.  Only the disk of W2 is slow. */
REPLICA_TEST(slow_voter, "a candidate wins although its only voter needs seconds to store a vote")
{
	start_open(3);
	W2->cut = true;
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	world_crash(W3);
	pass(5000);
	check(W1->rep.raft.role != RAFT_LEADER);
	W2->cut = false;
	pass_slowly(2, 20000, 2000);
	check(raft_leads(&W1->rep.raft));
}

REPLICA_TEST(appends_lost_slow_votes, "if the leader's appends do not arrive, members with slow disks replace it")
{
	struct raftblk_req *write;
	u32 i;

	start_idle();
	W1->unready = ~0U << 16;
	write = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa);
	for (i = 0; i < 6 && leader() != W2 && leader() != W3; i++)
		pass_slowly(2, 10000, 2000);
	check(leader() == W2 || leader() == W3);
	W1->unready = 0;
	for (i = 2; i <= 3; i++)
		world_release(&world[i]);
	pass(30000);
	ended(write, 0);
}

static void heals_after(u32 members, u32 outage)
{
	struct raftblk_req *write;
	u32 i;

	start_open(members);
	if (members == 3)
		world_crash(W3);
	pass(1000);
	W1->unready = ~0U << 16;
	write = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa);
	for (i = 0; i < outage || leader() == W1; i++)
		pass(1);
	W1->unready = 0;
	pass(3000);
	ended(write, 0);
}

REPLICA_TEST(appends_back, "a leader that gave up helps at once if the others have no majority without it")
{
	heals_after(2, 8000);
}

REPLICA_TEST(appends_back_dead, "the same if one of three is dead")
{
	heals_after(3, 60000);
}
