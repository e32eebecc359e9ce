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

/* A read of W1's disk takes 16 ms.  With .serve = 1, each disk has a queue from 16 reads on. */
static u32 reads_in_a_second(u32 depth, struct timed_disk followers)
{
	timed_start(followers, NULL);
	timed_disk[1] = (struct timed_disk){ .serve = followers.serve, .read = 16 };
	timed_load(W1, READ, depth, 2000);
	return timed_load(W1, READ, depth, 4000) / 4;
}

REPLICA_TEST(lend_queue, "reads do not queue at the own disk to save a round trip")
{
	const struct timed_disk followers = { .serve = 1, .read = 16, .trip = 10 };

	check(reads_in_a_second(32, followers) >= 1450);
}

REPLICA_TEST(lend_no_queue, "with few reads at the own disk, the round trip counts")
{
	check(reads_in_a_second(8, (struct timed_disk){ .read = 13, .trip = 6 }) >= 490);
}

REPLICA_TEST(lend_wide, "many reads stay at an own disk that takes them all at once")
{
	check(reads_in_a_second(32, (struct timed_disk){ .read = 15, .trip = 6 }) >= 1960);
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

static u32 reads_lent_by(struct world *w)
{
	u32 before = reads(W1) + reads(W2) + reads(W3) - reads(w);

	for_each_world(each)
		timed_disk[each->id].read = each == w ? 10 : 1;
	timed_load(w, READ, 4, 500);
	return reads(W1) + reads(W2) + reads(W3) - reads(w) - before;
}

static void verify(struct world *w)
{
	check(!raftblk_replica_verify(&w->rep, now, false, 0));
	for (u32 ms = 0; ms < 10000 && w->rep.verify.state != RAFTBLK_VERIFY_OFF; ms++)
		timed_pass(1);
	timed_pass(200);
}

REPLICA_TEST(lend_differ, "after verify has found a difference, no leader lends until it finds none")
{
	start_lending();
	W3->data[0] ^= 1;
	verify(W1);
	check(W1->rep.verify.differ == 1 && !reads_lent_by(W1));

	raftblk_ini_close(&W1->rep.ini, now);
	timed_pass(3000);
	raft_transfer(&W1->rep.raft, now, 2);
	timed_pass(3000);
	check(raft_leads(&W2->rep.raft) && !reads_lent_by(W2));

	W3->data[0] ^= 1;
	verify(W2);
	check(reads_lent_by(W2));
}

static void probed(struct raftblk_replica_params *p)
{
	p->probe_ns = 1000 * MS;
}

/* Return the first byte of block 0, which goes to a follower first. */
static u8 lent_byte(void)
{
	struct world *to;
	struct raftblk_req *req = lent_read(&to);
	u8 byte;

	timed_pass(20);
	byte = *(u8 *)(req + 1);
	ended(req, 0);
	return byte;
}

REPLICA_TEST(lend_unprobed, "a follower does not answer with a block that its thin pool may have dropped")
{
	struct raftblk_req *req;
	u32 own;

	timed_start(fast, probed);
	timed_disk[1].read = 10;
	timed_load(W1, READ, 1, 500);
	req = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa);
	timed_pass(450);
	ended(req, 0);
	W2->data[0] = W3->data[0] = 0;
	check(lent_byte() == 0xaa);

	W2->data[0] = W3->data[0] = 0xaa;
	timed_pass(2000);
	timed_load(W1, READ, 1, 100);
	own = reads(W1);
	check(lent_byte() == 0xaa && reads(W1) == own);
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
