// SPDX-License-Identifier: GPL-2.0
/* The leader lends reads to followers. */
#include "timed.h"

#define READ	RAFTBLK_REQ_READ

static const struct timed_disk fast = { .write = 1, .read = 1 };

static u32 reads(const struct world *w)
{
	return w->count[RAFTBLK_ACT_READ];
}

/* W1's disk takes ten times as long, and the followers have their shares. */
static void start_lending(void)
{
	timed_start(fast, NULL);
	timed_disk[1].read = 10;
	timed_load(W1, READ, 1, 500);
}

/* Return a read that is at the disk of the follower *@to. */
static struct raftblk_req *lent_read(struct world **to)
{
	struct raftblk_req *req;

	while ((req = submit(W1, READ, 0, 8, 0))->state != RAFTBLK_REQ_LENT) {
		timed_pass(10);
		ended(req, 0);
	}
	*to = &world[req->borrower];
	return req;
}

REPLICA_TEST(lend_busy, "three busy disks serve nearly three times as many reads as one")
{
	timed_start((struct timed_disk){ .serve = 1 }, NULL);
	timed_load(W1, READ, 32, 500);
	check(timed_load(W1, READ, 32, 1000) >= 2700);
}

REPLICA_TEST(lend_slow, "a slow own disk serves few reads, until it is fast again")
{
	u32 own;

	start_lending();
	check(timed_load(W1, READ, 1, 1000) >= 750);
	timed_disk[1].read = 1;
	timed_disk[2].read = timed_disk[3].read = 3;
	timed_load(W1, READ, 1, 1000);
	own = reads(W1);
	timed_load(W1, READ, 1, 3000);
	check(reads(W1) - own >= 2940);
}

REPLICA_TEST(lend_fast, "slow followers cost a fast own disk less than 2 %")
{
	timed_start((struct timed_disk){ .read = 50 }, NULL);
	timed_disk[1] = fast;
	check(timed_load(W1, READ, 1, 20000) >= 19600);
}

REPLICA_TEST(lend_silent, "a follower that hangs or is cut off delays a read by a heartbeat at most")
{
	start_lending();
	timed_disk[2].read = 1000000;
	W3->lost_to = 1 << 1;
	check(timed_load(W1, READ, 4, 2000) >= 700);
	check(timed_longest_ms > 100 && timed_longest_ms <= 100 + 10 + 1);
	world_release(W2);
}

REPLICA_TEST(lend_error, "if the follower cannot read, the leader does")
{
	struct raftblk_req *req;
	struct world *to;

	start_lending();
	req = lent_read(&to);
	raftblk_replica_disk_fails(&to->rep, now, -EIO);
	timed_pass(150);
	ended(req, 0);
}

REPLICA_TEST(lend_lease, "the answer to a lent read does not count once the lease has ended")
{
	struct raftblk_req *req;
	struct world *to;

	start_lending();
	req = lent_read(&to);
	/* The leader stands still for long, and then gets the answer before anything else. */
	now += 2000 * MS;
	raftblk_replica_receive(&W1->rep, now, &(struct raftblk_msg){
		.type = RAFTBLK_MSG_GOT, .from = to->id, .to = 1, .term = W1->rep.raft.term,
		.life = to->rep.raft.recall.life, .ctx = req->round, .bytes = 4096,
		.payload = world_payload(4096, 0xee),
	});
	check(req->state == RAFTBLK_REQ_WAITING);
	timed_pass(5000);
	check(*(u8 *)(req + 1) != 0xee);
	ended(req, 0);
}

REPLICA_TEST(lend_differ, "nothing is lent while verify has found a difference")
{
	u32 others;

	start_lending();
	W1->rep.verify.differ = 1;
	others = reads(W2) + reads(W3);
	timed_load(W1, READ, 4, 500);
	check(others && reads(W2) + reads(W3) == others);
}

static void of_release_0_4(struct raftblk_replica_params *p)
{
	p->lend_sectors = p == &W1->params ? p->lend_sectors : 0;
}

REPLICA_TEST(lend_offer, "a follower that has not offered it gets no read")
{
	timed_start(fast, of_release_0_4);
	timed_disk[1].read = 10;
	timed_load(W1, READ, 4, 1000);
	check(!reads(W2) && !reads(W3));
}
