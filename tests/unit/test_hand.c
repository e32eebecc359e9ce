// SPDX-License-Identifier: GPL-2.0
/* One member whose peers are played by the test, for orders of events that are rare otherwise. */
#include "world.h"

static void tell(struct raftblk_msg m, u32 from)
{
	m.from = from;
	m.to = 1;
	raftblk_replica_receive(&W1->rep, now, &m);
	world_run(W1);
}

/* W1 of three is elected by 2, which has everything that W1 has. */
static void lead_by_hand(void)
{
	struct raft *r = &W1->rep.raft;
	u32 ms;

	for (ms = 0; ms < 5000 && r->role == RAFT_FOLLOWER; ms++)
		pass(1);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_PREVOTE_RESP, .term = r->term,
				   .vote_resp.asked_term = r->term + 1 }, 2);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_VOTE_RESP, .term = r->term,
				   .vote_resp.asked_term = r->term }, 2);
	check(r->role == RAFT_LEADER);
}

REPLICA_TEST(late_vote, "a candidate that gets a vote too late tries again at less regular times")
{
	struct raft *r = &W1->rep.raft;

	world_make(1, 3);
	world_start(W1);
	while (r->role == RAFT_FOLLOWER)
		pass(1);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_PREVOTE_RESP, .vote_resp.asked_term = 1 }, 2);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_VOTE_RESP, .term = 1, .status = EPERM,
				   .vote_resp.asked_term = 1 }, 3);
	pass(2000);
	check(r->role == RAFT_PRECANDIDATE && r->term == 1);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_VOTE_RESP, .term = 1,
				   .vote_resp.asked_term = 1 }, 2);
	check(r->election.vote_ns >= r->params.election_ns);
}

/* The leader knows that W1 had stored its term.  But the disk of W1 was set back since. */
REPLICA_TEST(term_before_entry, "a power cut leaves no entry of a term that the disk lacks")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 5 };
	struct raftblk_msg m = { .type = RAFTBLK_MSG_APPEND, .term = 5, .nr = 1, .ent = &e };

	world_make(1, 3);
	world_start(W1);
	W1->hold = BIT_ACT(VOTE_WRITE);
	tell(m, 2);
	check(W1->rep.log.last == 1);
	world_crash(W1);
	world_start(W1);
	check(!W1->vote[0].term && !W1->vote[1].term && !W1->rep.log.last);
	tell(m, 2);
	world_release(W1);
	check(W1->rep.log.durable == 1);
}

static void ack_all(u32 from)
{
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND_RESP, .term = W1->rep.raft.term,
				   .index = W1->rep.log.last }, from);
}

/* W1 leads, owns the device, and has a write in its log that nobody else has acknowledged. */
static struct raftblk_req *lonely_write(void)
{
	struct raftblk_open open;
	struct raftblk_req *req;

	world_make(1, 3);
	world_start(W1);
	lead_by_hand();
	ack_all(2);
	check(raft_leads(&W1->rep.raft));
	check(open_now(W1, &open) == 1);
	ack_all(2);
	check(open.status == 0 && W1->rep.ini.owner.token);
	req = submit(W1, RAFTBLK_OP_WRITE, 3, 1, 0x33);
	check(req->state == RAFTBLK_REQ_PROPOSED);
	return req;
}

/* 3 leads a later term without having the write, so it is cut. */
static void cut_by_3(struct raftblk_req *req)
{
	struct raft *r = &W1->rep.raft;
	struct raftblk_entry noop = { .op = RAFTBLK_OP_NOOP, .term = r->term + 1 };
	u64 kept = r->commit;

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = r->term + 1, .index = kept,
				   .log_term = raftblk_log_term(&W1->rep.log, kept), .nr = 1,
				   .ent = &noop, .append.commit = kept }, 3);
	check(W1->rep.log.last == kept + 1);
	check(req->state == RAFTBLK_REQ_PROPOSED);
}

REPLICA_TEST(cut_entry_returns, "a cut entry that comes back is not proposed again")
{
	struct raftblk_req *req = lonely_write();
	u64 index = W1->rep.log.last, term = W1->rep.raft.term;
	struct raftblk_entry ent[2];

	ent[0] = *raftblk_log_entry(&W1->rep.log, index);
	cut_by_3(req);
	/* 2 had the write, leads next, and commits it. */
	ent[0].payload = world_payload(512, 0x33);
	ent[1] = (struct raftblk_entry){ .op = RAFTBLK_OP_NOOP, .term = term + 2 };
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = term + 2, .index = index - 1,
				   .log_term = term, .nr = 2, .ent = ent, .append.commit = 0 }, 2);
	check(req->state == RAFTBLK_REQ_PROPOSED);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = term + 2,
				   .heartbeat.commit = index + 1 }, 2);
	ended(req, 0);
	lead_by_hand();
	ack_all(2);
	check(entries_at(W1, 3) == 1);
	check(W1->rep.ini.owner.token && is_writer(W1));
}

REPLICA_TEST(cut_entry_proposed_once, "a cut entry is proposed again only once, and in order")
{
	struct raftblk_req *req = lonely_write();
	struct raftblk_req *next = submit(W1, RAFTBLK_OP_WRITE, 3, 1, 0x44);

	cut_by_3(req);
	check(!entries_at(W1, 3));
	lead_by_hand();
	check(entries_at(W1, 3) == 2);
	ack_all(2);
	ended(req, 0);
	ended(next, 0);
	check(entries_at(W1, 3) == 2 && W1->data[3 * 512] == 0x44);
}

REPLICA_TEST(cut_owner, "an owner entry that was cut changed nothing")
{
	struct raftblk_req *req = lonely_write();
	u64 term = W1->rep.raft.term, token = W1->rep.ini.owner.token;
	struct raftblk_entry ent[2] = {
		{ .op = RAFTBLK_OP_NOOP, .term = term + 1 },
		{ .op = RAFTBLK_OP_OWNER, .sector = 3, .term = term + 1 },
	};
	struct raftblk_entry noop = { .op = RAFTBLK_OP_NOOP, .term = term + 2 };
	u64 index = W1->rep.log.last;

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = term + 1, .index = index - 1,
				   .log_term = term, .nr = 2, .ent = ent,
				   .append.commit = index - 1 }, 3);
	/*
	 * There is another owner entry, but it is not committed: nobody is fenced, and
	 * nothing is proposed.
	 */
	check(W1->rep.track.writers.owner.node == 3 && W1->rep.track.writers.owner.token == index + 1);
	check(W1->rep.ini.owner.token == token && !W1->rep.ini.owner.fenced);
	check(!entries_at(W1, 3));
	/* The entry is replaced, so the right was never lost. */
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = term + 2, .index = index - 1,
				   .log_term = term, .nr = 1, .ent = &noop,
				   .append.commit = index }, 2);
	check(W1->rep.track.writers.owner.node == 1 && W1->rep.track.writers.owner.token == token);
	lead_by_hand();
	ack_all(2);
	ended(req, 0);
}

/* W1 leads with a lease, and its disk is reading. */
static struct raftblk_req *held_read(void)
{
	struct raftblk_req *req = lonely_write(), *read;

	ack_all(2);
	ended(req, 0);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT_RESP, .term = W1->rep.raft.term,
				   .index = W1->rep.log.last, .ack.sent_at = now }, 2);
	W1->hold = BIT_ACT(READ);
	read = submit(W1, RAFTBLK_REQ_READ, 3, 1, 0);
	check(read->state == RAFTBLK_REQ_READING);
	return read;
}

/* The lease ended while the disk was reading, so the read does not count yet. */
REPLICA_TEST(read_recheck, "a read whose lease has ended is confirmed again")
{
	struct raftblk_req *read = held_read();

	now += 900 * MS;
	world_complete(W1, 0);
	check(read->state == RAFTBLK_REQ_RECHECK);
	/* An answer to a heartbeat that was sent earlier confirms nothing. */
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT_RESP, .term = W1->rep.raft.term,
				   .index = W1->rep.log.last, .ack.sent_at = now - 850 * MS,
				   .ack.round = W1->rep.raft.lead.read_round - 1 }, 2);
	check(read->state == RAFTBLK_REQ_RECHECK);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT_RESP, .term = W1->rep.raft.term,
				   .index = W1->rep.log.last, .ack.sent_at = now,
				   .ack.round = W1->rep.raft.lead.read_round }, 2);
	check(((u8 *)(read + 1))[0] == 0x33);
	ended(read, 0);
}

REPLICA_TEST(read_deposed, "a read by a deposed leader does not count")
{
	struct raftblk_req *read = held_read();

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = W1->rep.raft.term + 1 }, 3);
	check(W1->rep.raft.role == RAFT_FOLLOWER);
	world_complete(W1, 0);
	check(read->state == RAFTBLK_REQ_WAITING);
	raftblk_replica_stop(&W1->rep, now);
	world_run(W1);
	ended(read, -ESHUTDOWN);
}

/* Sum of the terms in both slots. */
static u64 slot_terms(void)
{
	return W1->vote[0].term + W1->vote[1].term;
}

REPLICA_TEST(vote_slots, "votes alternate between the slots, and count when both have them")
{
	u32 i;

	world_make(1, 3);
	world_start(W1);
	check(W1->vote[0].generation + W1->vote[1].generation == 0 + 1);
	W1->hold = BIT_ACT(VOTE_WRITE);
	pass(1001);	/* votes are withheld at first */
	for (i = 0; i < 2; i++)
		tell((struct raftblk_msg){ .type = RAFTBLK_MSG_VOTE_REQ, .term = 5 + i,
					   .vote_req.transfer = true }, 2 + i);
	check(W1->nr_held == 1 && W1->held[0].vote.term == 5);
	world_complete(W1, 0);
	check(W1->nr_held == 1 && W1->held[0].vote.term == 6);
	check(slot_terms() == 0 + 5);
	world_complete(W1, 0);
	/* Each vote has a slot of its own, so the older one is valid if the newer one is torn. */
	check(slot_terms() == 5 + 6);
	check(W1->rep.raft.vote_wanted != W1->rep.raft.vote_durable);
	/* It is written again, so that a single bad sector cannot make the member forget it. */
	check(W1->nr_held == 1 && W1->held[0].vote.term == 6);
	world_complete(W1, 0);
	check(slot_terms() == 6 + 6);
	check(!W1->nr_held && W1->rep.raft.vote_wanted == W1->rep.raft.vote_durable);
}

REPLICA_TEST(foreign_owner_uncommitted,
	     "nothing is written after another node's owner entry, not even by the leader")
{
	struct raftblk_req *req = lonely_write(), *next;
	u64 term = W1->rep.raft.term, index = W1->rep.log.last, last;
	struct raftblk_entry ent[2] = {
		{ .op = RAFTBLK_OP_NOOP, .term = term + 1 },
		{ .op = RAFTBLK_OP_OWNER, .sector = 3, .term = term + 1 },
	};

	ack_all(2);
	ended(req, 0);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = term + 1, .index = index,
				   .log_term = term, .nr = 2, .ent = ent,
				   .append.commit = index }, 3);
	lead_by_hand();
	last = W1->rep.log.last;
	next = submit(W1, RAFTBLK_OP_WRITE, 4, 1, 1);
	check(next->state == RAFTBLK_REQ_WAITING);
	check(W1->rep.log.last == last);
	ack_all(2);	/* now W1 commits the other leader's entry */
	check(W1->rep.ini.owner.fenced && W1->rep.ini.owner.committed.node == 3);
	ended(next, -EIO);
	check(entries_at(W1, 4) == 0);
}

REPLICA_TEST(close_ends_writes,
	     "writes that wait when the last opener closes are not written later")
{
	struct raftblk_req *req = lonely_write();
	u64 last;

	cut_by_3(req);
	raftblk_ini_close(&W1->rep.ini, now);
	world_run(W1);
	ended(req, -EIO);
	lead_by_hand();
	ack_all(2);
	last = W1->rep.log.last;	/* the last entry released the ownership */
	check(raftblk_log_entry(&W1->rep.log, last)->op == RAFTBLK_OP_OWNER);
	check(entries_at(W1, 3) == 0);
}

/* W1 is elected when @led falls silent, and 2 is the owner.  Return its token. */
static u64 lead_over_owner_2(u32 led)
{
	struct raftblk_entry ent[2] = {
		{ .op = RAFTBLK_OP_NOOP, .term = 1 },
		{ .op = RAFTBLK_OP_OWNER, .sector = 2, .term = 1 },
	};

	world_make(1, 3);
	world_start(W1);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = 1, .nr = 2, .ent = ent,
				   .append.commit = 2 }, 2);
	if (led != 2)
		tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = 2 }, led);
	lead_by_hand();
	ack_all(3);
	check(raft_leads(&W1->rep.raft) && W1->rep.ini.owner.committed.node == 2);
	return W1->rep.ini.owner.committed.token;
}

REPLICA_TEST(release_token, "a release ends only the ownership that it names")
{
	u64 token = lead_over_owner_2(2);
	u64 last = W1->rep.log.last;

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_RELEASE, .index = token - 1 }, 2);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_RELEASE, .index = token }, 3);
	check(W1->rep.log.last == last);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_RELEASE, .index = token }, 2);
	check(W1->rep.log.last == last + 1 && W1->rep.track.writers.owner.node == 0);
	/* A repetition finds nothing left to release. */
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_RELEASE, .index = token }, 2);
	check(W1->rep.log.last == last + 1);
}

REPLICA_TEST(new_leader_waits,
	     "a new leader waits for the owner before another node may open the device")
{
	u64 token = lead_over_owner_2(3);
	u64 last = W1->rep.log.last;
	struct raftblk_open open;

	check(open_now(W1, &open) == 1);
	check(W1->rep.log.last == last);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT_RESP, .term = W1->rep.raft.term,
				   .ack.sent_at = now, .ack.holding = true }, 2);
	check(W1->opened == &open && open.status == -EBUSY && open.owner == 2);
	check(W1->rep.ini.owner.committed.token == token);
}

/* Is the dead owner 2 replaced after @ms, and not before? */
static void replaced_after(u32 led, u32 ms)
{
	u64 token = lead_over_owner_2(led);
	struct raftblk_open open;

	check(open_now(W1, &open) == 1);
	pass(ms - 10);
	check(W1->rep.track.writers.owner.token == token);
	pass(20);
	check(W1->rep.track.writers.owner.token > token);
	ack_all(3);
	check(W1->opened == &open && open.status == 0 && W1->rep.ini.owner.token > token);
}

REPLICA_TEST(dead_owner, "an owner that does not answer is replaced")
{
	replaced_after(3, 200);
}

REPLICA_TEST(dead_leader, "an owner that led until it fell silent gets less time to answer")
{
	replaced_after(2, 50);
}

/* The ctx of the newest message of this type. */
static u64 sent_ctx(u8 type)
{
	u32 i;

	for (i = W1->nr_msg; i; i--)
		if (W1->msg[i - 1].type == type)
			return W1->msg[i - 1].ctx;
	return 0;
}

/*
 * Leader 3 hands over, and says which owner is gone.  It takes W1 @ms to be elected.  Does it
 * replace owner 2 at once?
 */
static bool replaces_at_once(u64 gone, u32 ms)
{
	static struct raftblk_open open;
	struct raft *r = &W1->rep.raft;

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = r->term + 1 }, 3);
	check(open_now(W1, &open) == 1);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_TIMEOUT_NOW, .term = r->term,
				   .index = gone }, 3);
	pass(ms);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_VOTE_RESP, .term = r->term,
				   .vote_resp.asked_term = r->term }, 3);
	ack_all(3);
	check(raft_leads(r));
	return W1->rep.track.writers.owner.node == 1;
}

REPLICA_TEST(owner_known_gone, "who is given leadership need not ask again whether the owner lives")
{
	check(replaces_at_once(lead_over_owner_2(3), 0));
}

REPLICA_TEST(owner_not_gone, "who is given leadership asks whether the owner lives")
{
	lead_over_owner_2(3);
	check(!replaces_at_once(0, 0));
}

REPLICA_TEST(slow_transfer_owner_back, "an owner may come back while leadership is handed over")
{
	check(!replaces_at_once(lead_over_owner_2(3), 1000));
}

REPLICA_TEST(read_answers,
	     "an answer serves only the reads that were waiting when it was requested")
{
	struct raftblk_req *first, *second;
	u64 ctx;

	world_make(1, 3);
	world_start(W1);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = 1 }, 2);
	first = submit(W1, RAFTBLK_REQ_READ, 0, 1, 0);
	ctx = sent_ctx(RAFTBLK_MSG_READ_REQ);
	second = submit(W1, RAFTBLK_REQ_READ, 1, 1, 0);
	check(ctx && sent_ctx(RAFTBLK_MSG_READ_REQ) == ctx);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_READ_RESP, .ctx = ctx - 1, .index = 1 }, 2);
	check(first->index == 0);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_READ_RESP, .ctx = ctx, .index = 1 }, 2);
	check(first->state == RAFTBLK_REQ_WAITING && first->index == 1);	/* not committed here */
	check(second->state == RAFTBLK_REQ_WAITING && second->index == 0);
	check(sent_ctx(RAFTBLK_MSG_READ_REQ) == ctx + 1);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = 1, .nr = 1,
				   .append.commit = 1,
				   .ent = &(struct raftblk_entry){ .op = RAFTBLK_OP_NOOP,
								   .term = 1 } }, 2);
	ended(first, 0);
	check(second->state == RAFTBLK_REQ_WAITING);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_READ_RESP, .ctx = ctx + 1, .index = 1 }, 2);
	ended(second, 0);
}

REPLICA_TEST(commit_after_candidacy,
	     "a follower that almost became a candidate learns the commit index again")
{
	struct raftblk_req *req;

	start_open(3);
	ended(submit(W1, RAFTBLK_OP_WRITE, 9, 1, 5), 0);
	/* It has acknowledged the write, and its connection stalls before it hears more. */
	W2->cut = true;
	while (W2->rep.raft.role == RAFT_FOLLOWER)
		pass(1);
	W2->cut = false;
	pass(500);
	req = submit(W2, RAFTBLK_REQ_READ, 9, 1, 0);
	pass(5000);
	ended(req, 0);
}

REPLICA_TEST(rot_of_two, "the volume comes back when one of two voters has a damaged record")
{
	u64 pos;
	u32 i;

	start_open(2);
	pass(2000);
	W2->hold = BIT_ACT(FLUSH);
	for (i = 0; i < 8; i++)
		ended(submit(W1, RAFTBLK_OP_WRITE, i, 1, i + 1), 0);
	pos = raftblk_log_entry(&W2->rep.log, W2->rep.log.last - 5)->rec_pos;
	world_crash(W2);
	W2->ring[pos % W_RING_SECTORS * 512 + 100] ^= 1;
	W2->hold = 0;
	pass(3000);
	check(W1->rep.raft.role != RAFT_LEADER);
	world_start(W2);
	check(W2->found.corrupt_index);
	pass(20000);
	check(raft_leads(&W1->rep.raft));
	check(!W2->rep.raft.proof.index);
}

REPLICA_TEST(vote_slot_rots, "one damaged vote slot does not make a member vote twice")
{
	u32 newest, i;

	world_make(1, 3);
	world_start(W1);
	pass(1001);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_VOTE_REQ, .term = 6,
				   .vote_req.transfer = true }, 2);
	check(W1->rep.raft.voted_for == 2);
	world_crash(W1);
	newest = W1->vote[1].generation > W1->vote[0].generation;
	memset(&W1->vote[newest], 0, sizeof(W1->vote[newest]));
	W1->nr_msg = 0;
	world_start(W1);
	pass(1001);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_VOTE_REQ, .term = 6,
				   .vote_req.transfer = true }, 3);
	for (i = 0; i < W1->nr_msg; i++)
		check(W1->msg[i].type != RAFTBLK_MSG_VOTE_RESP || W1->msg[i].status);
}

REPLICA_TEST(timeout_set_late,
	     "io-timeout also applies to I/O that is already frozen when it is set")
{
	struct raftblk_req *before, *after;

	start_open(3);
	W1->cut = true;
	before = submit(W1, RAFTBLK_OP_WRITE, 0, 1, 1);
	pass(3000);
	check(before->state != RAFTBLK_REQ_ENDED);
	raftblk_ini_set_io_timeout(&W1->rep.ini, now, 1000 * MS);
	after = submit(W1, RAFTBLK_OP_WRITE, 8, 1, 1);
	pass(1500);
	ended(before, -ETIMEDOUT);
	ended(after, -ETIMEDOUT);
}

REPLICA_TEST(timeout_set_again, "io-timeout counts from when it was set last")
{
	struct raftblk_req *req;

	start_open(3);
	W1->cut = true;
	req = submit(W1, RAFTBLK_OP_WRITE, 0, 1, 1);
	raftblk_ini_set_io_timeout(&W1->rep.ini, now, 1000 * MS);
	pass(500);
	raftblk_ini_set_io_timeout(&W1->rep.ini, now, 0);
	pass(3000);
	check(req->state != RAFTBLK_REQ_ENDED);
	raftblk_ini_set_io_timeout(&W1->rep.ini, now, 1000 * MS);
	pass(900);
	check(req->state != RAFTBLK_REQ_ENDED);
	pass(200);
	ended(req, -ETIMEDOUT);
}

REPLICA_TEST(large_read, "a stream of small writes does not starve a large read")
{
	struct raftblk_req *req;
	u32 i, n;

	world_make(1, 1);
	world_start(W1);
	lead_and_open(W1);
	W1->hold = BIT_ACT(APPLY);
	for (i = 0; i < 40; i++)
		ended(submit(W1, RAFTBLK_OP_WRITE, 200 + 2 * i, 1, i + 1), 0);
	req = submit(W1, RAFTBLK_REQ_READ, 200, 80, 0);
	/* Entries are applied as fast as they are written. */
	for (n = 0; n < 1000 && req->state != RAFTBLK_REQ_ENDED; n++) {
		world_complete(W1, 0);
		ended(submit(W1, RAFTBLK_OP_WRITE, 200 + 2 * (n % 40), 1, n), 0);
	}
	ended(req, 0);
}

REPLICA_TEST(gather, "new writes gather only while others are under way to a majority")
{
	struct raftblk_req *req[8] = { lonely_write() };
	struct raftblk_msg later = { .type = RAFTBLK_MSG_HEARTBEAT, .term = W1->rep.raft.term + 1 };
	u32 i;

	check(raftblk_replica_gather(&W1->rep) == 0);
	for (i = 1; i < ARRAY_SIZE(req); i++)
		req[i] = submit(W1, RAFTBLK_OP_WRITE, 3 + i, 1, i);
	check(raftblk_replica_gather(&W1->rep) == 2);
	/* Without a leader nothing is to come that would wake the worker for them. */
	tell(later, 3);
	check(raftblk_replica_gather(&W1->rep) == 0);
	lead_by_hand();
	ack_all(2);
	for (i = 0; i < ARRAY_SIZE(req); i++)
		ended(req[i], 0);
	check(raftblk_replica_gather(&W1->rep) == 0);
	/* A program that had many writes under way is about to send more. */
	req[0] = submit(W1, RAFTBLK_OP_WRITE, 3, 1, 0);
	check(raftblk_replica_gather(&W1->rep) == 1);
	ack_all(2);
	ended(req[0], 0);
}

REPLICA_TEST(ring_of_cut_entries,
	     "leaders that fail one after the other do not fill a ring forever")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_NOOP, .term = 1 };
	u32 t;

	world_make(1, 3);
	world_start(W1);
	pass(1001);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = 1, .nr = 1, .ent = &e,
				   .append.commit = 1 }, 2);
	pass(2000);
	for (t = 2; t < 6000; t++) {
		e.term = t;
		tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = t, .nr = 1,
					   .ent = &e, .index = 1, .log_term = 1,
					   .append.commit = 1 }, 2 + t % 2);
	}
	for (t = 6001; t < 6004; t++) {
		e.term = 6001;
		tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = 6001, .nr = 1,
					   .ent = &e, .index = 1, .log_term = 1,
					   .append.commit = 2 }, 2);
		pass(1000);
	}
	check(W1->rep.raft.commit == 2);
}

REPLICA_TEST(leave, "a member that leaves releases the device and hands over leadership")
{
	struct raftblk_req *req = lonely_write();

	ack_all(2);
	ended(req, 0);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT_RESP, .term = W1->rep.raft.term,
				   .index = W1->rep.log.last, .ack.sent_at = now }, 2);
	raftblk_ini_close(&W1->rep.ini, now);
	/* The release is not in the log yet, and nothing can be proposed during a transfer. */
	check(raftblk_replica_leave(&W1->rep, now));
	check(W1->rep.track.writers.owner.node == 1 && !W1->rep.raft.lead.transfer_to);
	world_run(W1);
	check(raftblk_replica_leave(&W1->rep, now));
	check(!W1->rep.track.writers.owner.node && W1->rep.raft.lead.transfer_to == 2);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT,
				   .term = W1->rep.raft.term + 1 }, 2);
	check(!raftblk_replica_leave(&W1->rep, now));
}
