// SPDX-License-Identifier: GPL-2.0
/* What members remember of each other, and disks that were set back. */
#include "world.h"
#include "../../kernel/core/msg/wire.h"

/* A copy of what is on a disk. */
static struct {
	u8 ring[W_RING_SECTORS * 512];
	u8 data[W_VOLUME_MAX * 512];
	u64 version[2][W_VOLUME_MAX / W_EXTENT];
	struct raftblk_vmap_block vmap_block[2];
	u32 maps;
	struct raftblk_vote vote[2];
	struct raftblk_ckpt ckpt[2];
} kept;

#define EACH_FIELD(X) X(ring) X(data) X(version) X(vmap_block) X(maps) X(vote) X(ckpt)

static void keep(const struct world *w)
{
#define X(f) memcpy(&kept.f, &w->f, sizeof(kept.f));
	EACH_FIELD(X)
#undef X
}

static void set_back(struct world *w)
{
	check(!w->up);
#define X(f) memcpy(&w->f, &kept.f, sizeof(kept.f));
	EACH_FIELD(X)
#undef X
}

static void make(u32 n, u32 voters)
{
	u32 i;

	make_all(n);
	for_each_world(w)
		w->params.raft.recall_ns = w->params.raft.election_ns;
	for (i = 1; i <= n; i++) {
		u32 k;

		for (k = voters; k < n; k++)
			world[i].ckpt[0].applied.config.member[k].flags = 0;
	}
	start_made();
}

static void writes(u32 nr)
{
	u32 i;

	for (i = 0; i < nr; i++)
		ended(submit(W1, RAFTBLK_OP_WRITE, i % 16 * 8, 8, i + nr), 0);
}

/* W3 has acknowledged 20 entries that W2 does not have, and its disk is set back to before them. */
static void needed_and_set_back(void)
{
	make(3, 3);
	lead_and_open(W1);
	writes(5);
	pass(1000);
	keep(W3);
	W2->cut = true;
	writes(20);
	world_crash(W3);
	set_back(W3);
}

static bool same_data(void)
{
	return !memcmp(W1->data, W2->data, sizeof(W1->data)) &&
	       !memcmp(W1->data, W3->data, sizeof(W1->data));
}

REPLICA_TEST(older_disk, "a disk that was reset does not help to elect a leader that lacks acknowledged entries")
{
	u64 commit;

	needed_and_set_back();
	commit = W1->rep.raft.commit;
	W2->cut = false;
	W3->hold = BIT_ACT(CKPT_WRITE);
	world_start(W3);
	world_complete(W3, 0);
	check(events(W3, RAFTBLK_EVENT_OLDER_DISK) == 1);
	W1->cut = true;
	W3->hold = 0;
	world_complete(W3, 0);
	pass(20000);
	check(!raft_leads(&W2->rep.raft) && !raft_leads(&W3->rep.raft));
	check(W3->rep.ckpt.proof.index);
	/* Nor after a restart. */
	world_crash(W3);
	world_start(W3);
	pass(20000);
	check(!raft_leads(&W2->rep.raft) && !raft_leads(&W3->rep.raft));
	W1->cut = false;
	pass(8000);
	check(events(W3, RAFTBLK_EVENT_PROVEN) == 1 && !W3->rep.ckpt.proof.index);
	check(W3->rep.applied.index >= commit && W2->rep.applied.index >= commit);
	check(same_data());
}

/* W1 can tell W3 what it had promised, but fails before it has sent the entries again. */
REPLICA_TEST(older_disk_read, "completed writes outlast a reset disk and the loss of the leader")
{
	needed_and_set_back();
	W1->data_lost_to = 1 << 2 | 1 << 3;
	W2->cut = false;
	world_start(W3);
	pass(100);
	world_crash(W1);
	pass(10000);
	world_start(W1);
	W1->data_lost_to = 0;
	pass(10000);
	for_each_world(w)
		check(read_byte(w, 15 * 8) == 15 + 20);
}

REPLICA_TEST(older_disk_named, "within a minute all say that an older disk lets nobody lead")
{
	needed_and_set_back();
	world_start(W3);
	W3->hold = BIT_ACT(LOG_WRITE);
	pass(2000);
	world_crash(W3);
	world_crash(W1);
	W3->hold = 0;
	W2->cut = false;
	world_start(W3);
	pass(5000);
	check(W3->rep.raft.proof.index && verdict_at(W2).cause == RAFTBLK_CAUSE_ELECTING);
	pass(50000);
	check(verdict_at(W2).cause == RAFTBLK_CAUSE_NOBODY_CAN_LEAD);
	check(verdict_at(W3).cause == RAFTBLK_CAUSE_NOBODY_CAN_LEAD);
	world_start(W1);
	pass(10000);
	check(verdict_at(W2).cause == RAFTBLK_CAUSE_NONE && verdict_at(W3).cause == RAFTBLK_CAUSE_NONE);
}

REPLICA_TEST(older_disk_of_two, "the one that led at the time continues with a disk that was reset")
{
	u64 commit;

	needed_and_set_back();
	commit = W1->rep.raft.commit;
	pass(5000);
	check(!raft_leads(&W1->rep.raft));	/* there is no member to lead */
	world_start(W3);
	pass(8000);
	check(raft_leads(&W1->rep.raft) && W3->rep.applied.index >= commit);
	check(events(W3, RAFTBLK_EVENT_PROVEN) == 1);
	W2->cut = false;
	pass(3000);
	check(same_data());
}

REPLICA_TEST(older_proof_first, "a member sends nothing before its disk says that it is an older copy")
{
	u32 i, before;

	needed_and_set_back();
	W2->cut = false;
	W3->hold = BIT_ACT(CKPT_WRITE);
	world_start(W3);
	world_complete(W3, 0);
	check(W3->rep.raft.recall.older && W3->nr_held == 1);
	before = W3->nr_msg;
	pass(5000);
	check(W3->nr_msg == before);
	for (i = 0; i < W3->nr_msg; i++)
		check(W3->msg[i].type != RAFTBLK_MSG_APPEND_RESP || W3->msg[i].life != W3->rep.raft.recall.life);
	W3->hold = 0;
	world_complete(W3, 0);
	pass(3000);
	check(same_data());
}

REPLICA_TEST(older_disk_all_down, "a member remembers the promises of others across a restart")
{
	needed_and_set_back();
	W2->cut = false;
	pass(3000);		/* W2 has got it, and there was a checkpoint */
	world_crash(W1);
	world_crash(W2);
	world_start(W3);
	world_start(W2);
	world_start(W1);
	pass(3000);
	check(events(W3, RAFTBLK_EVENT_OLDER_DISK) == 1);
	pass(5000);
	check(events(W3, RAFTBLK_EVENT_PROVEN) == 1 && same_data());
}

REPLICA_TEST(older_leader, "a leader that was reset in the middle of its term is told so, too")
{
	make(3, 3);
	lead_and_open(W1);
	writes(5);
	pass(1000);
	keep(W1);
	writes(20);
	pass(1000);
	check(W1->rep.raft.term == kept.vote[0].term || W1->rep.raft.term == kept.vote[1].term);
	world_crash(W1);
	set_back(W1);
	world_start(W1);
	check(events(W1, RAFTBLK_EVENT_OLDER_DISK) == 1 && W1->rep.raft.proof.index);
	pass(10000);
	check(events(W1, RAFTBLK_EVENT_PROVEN) == 1 && same_data());
}

REPLICA_TEST(older_alone, "the only voter was reset, and a learner knows it")
{
	make(2, 1);
	lead_and_open(W1);
	writes(5);
	pass(1000);
	keep(W1);
	writes(20);
	pass(1000);
	world_crash(W1);
	set_back(W1);
	world_start(W1);
	pass(10000);
	/* It would write other entries in place of those that the learner has. */
	check(events(W1, RAFTBLK_EVENT_OLDER_DISK) == 1 && W1->rep.raft.role == RAFT_FOLLOWER);
}

REPLICA_TEST(recall_waits, "a member that is down is waited for, but not forever, and asked when it is back")
{
	needed_and_set_back();
	W1->cut = true;		/* the member that knows; and W2 is away as well */
	world_start(W3);
	pass(W3->params.raft.recall_ns / MS - 100);
	check(!W3->rep.raft.recall.sure);
	pass(200);
	check(W3->rep.raft.recall.sure && !events(W3, RAFTBLK_EVENT_OLDER_DISK));
	W1->cut = false;
	raftblk_replica_connected(&W3->rep, now, 1);
	pass(2 * W3->params.raft.election_ns / MS);
	check(events(W3, RAFTBLK_EVENT_OLDER_DISK) == 1);
}

/*
 * A member with a higher id dials those with a lower one.  TCP asks a machine that is down
 * twice, within the first second, and the next attempt follows up to three seconds later.
 */
#define CONNECT_GAP_MS	3000

static void dial(u64 recover_ns)
{
	u64 commit;
	u32 i;

	make(3, 3);
	for (i = 1; i <= 3; i++)
		world[i].params.raft.recall_ns = RAFT_RECALL_NS;
	lead(W3);
	check(open_now(W3, &(struct raftblk_open){}) == 0);
	ended(submit(W3, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	pass(1000);
	keep(W1);
	world_crash(W2);
	for (i = 1; i < 20; i++)
		ended(submit(W3, RAFTBLK_OP_WRITE, i % 16 * 8, 8, i), 0);
	commit = W3->rep.raft.commit;
	/* Only W3 has that now, and it stays up. */
	world_crash(W1);
	set_back(W1);
	pass(5000);
	W3->cut = true;
	W1->recover_ns = recover_ns;
	W2->recover_ns = recover_ns;
	world_start(W1);
	world_start(W2);
	check(!W2->rep.raft.election.vote_ns);
	pass(CONNECT_GAP_MS);
	W3->cut = false;
	pass(10000);
	check(events(W1, RAFTBLK_EVENT_OLDER_DISK) == 1);
	check(W1->rep.applied.index >= commit && W2->rep.applied.index >= commit);
	check(entries_at(W3, 19 % 16 * 8) == 2);
	check(same_data());
}

REPLICA_TEST(recall_dial, "a running member that has not connected yet is waited for")
{
	dial(0);
}

REPLICA_TEST(recall_slow, "the same if it took long to read the log")
{
	dial(RAFT_RECALL_NS);
}

/* Let it join and become a voter. */
static void join(struct world *w)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_JOIN };
	u32 id = w - world;

	memset(c.member.incarnation, id, 16);
	c.member.addr.family = 4;
	c.member.addr.port = id;
	check(change_now(W1, &c) == 0);
	world_make(id, 1);
	w->params.raft.recall_ns = w->params.raft.election_ns;
	w->ckpt[0].applied.config = W1->rep.raft.config;
	w->ckpt[0].applied.config.index = 0;
	world_start(w);
	pass(3000);
	check(raftblk_member_votes(&W1->rep.raft.config.member[id - 1]));
}

/*
 * W1 was alone when the copy was made.  The others joined later, and lead now.  W1 has
 * started from the copy, leads alone, and has committed something else instead of its
 * second write.
 */
static void forked(void)
{
	static struct raftblk_open open;

	make(1, 1);
	lead(W1);
	check(open_now(W1, &open) == 0);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	pass(1000);
	keep(W1);
	ended(submit(W1, RAFTBLK_OP_WRITE, 8, 8, 2), 0);
	join(W2);
	join(W3);
	pass(1000);
	world_crash(W1);
	pass(5000);
	set_back(W1);
	W1->cut = true;
	world_start(W1);
	pass(10);
	check(raft_leads(&W1->rep.raft) && !entries_at(W1, 8));
}

/* It must not be accepted as one of them, and they must go on. */
static void ends_alone(struct world *leads)
{
	static struct raftblk_open open;

	W1->cut = false;
	pass(5000);
	check(W1->rep.fault == -EUCLEAN && events(W1, RAFTBLK_EVENT_REFUSED) == 1);
	check(!W2->rep.fault && !W3->rep.fault);
	lead(leads);
	open_now(leads, &open);
	pass(5000);
	check(leads->opened == &open && !open.status);
	check(read_byte(leads, 8) == 2);
	ended(submit(leads, RAFTBLK_OP_WRITE, 8, 8, 4), 0);
}

REPLICA_TEST(older_alone_same, "a copy that led alone stops when it hears who leads that term")
{
	struct world *leads;

	forked();
	leads = raft_leads(&W2->rep.raft) ? W2 : W3;
	check(raft_leads(&leads->rep.raft) && leads->rep.raft.term == W1->rep.raft.term);
	ends_alone(leads);
}

REPLICA_TEST(older_alone_led, "a copy that led alone stops when its leader has committed something else")
{
	forked();
	lead(raft_leads(&W2->rep.raft) ? W3 : W2);
	check(max(W2->rep.raft.term, W3->rep.raft.term) > W1->rep.raft.term);
	ends_alone(raft_leads(&W2->rep.raft) ? W2 : W3);
}

REPLICA_TEST(not_older, "a member that was only down continues as before")
{
	static struct raftblk_open open;
	u32 i, k;

	make(3, 3);
	for (i = 0; i < 12; i++) {
		struct world *w = &world[1 + i % 3];
		struct raftblk_req *req;

		/* This includes a member that led, with an entry that was not on its disk yet. */
		lead(w);
		if (open_now(w, &open) == 1)
			pass(5000);
		check(w->opened == &open && !open.status);
		w->hold = BIT_ACT(LOG_WRITE);
		req = submit(w, RAFTBLK_OP_WRITE, i * 8, 8, i);
		pass(i % 2 ? 1000 : 1);
		world_crash(w);
		free(req);
		w->hold = 0;
		pass(i % 4 ? 20 : 5000);
		world_start(w);
		pass(5000);
		for (k = 1; k <= 3; k++)
			check(!events(&world[k], RAFTBLK_EVENT_OLDER_DISK));
	}
	check(same_data());
}

/* ---- some members are played by the test ---- */

static void tell(struct world *w, u32 from, struct raftblk_msg m)
{
	m.from = from;
	m.to = w->id;
	raftblk_replica_receive(&w->rep, now, &m);
}

/* What @w answers to @from about that life. */
static struct raftblk_msg recalled(struct world *w, u32 from, u64 life)
{
	u32 i;

	world_run(w);
	for (i = w->nr_msg; i--; )
		if (w->msg[i].type == RAFTBLK_MSG_RECALL_RESP && w->msg[i].to == from &&
		    w->msg[i].recall_resp.asked_life == life)
			return w->msg[i];
	check(!"answered");
	return (struct raftblk_msg){ };
}

/* A life that the test plays: later than any before. */
#define LIFE	(1ULL << 48)

REPLICA_TEST(recall_of_past, "earlier promises are reported even if the new life was heard first")
{
	struct raftblk_msg m;
	u64 term, last;

	make(3, 3);
	lead_and_open(W1);
	writes(5);
	term = W1->rep.raft.term;
	last = W1->rep.log.last;
	world_crash(W3);
	/* It had taken part without being told, and its question arrives after its answers. */
	tell(W1, 3, (struct raftblk_msg){ .type = RAFTBLK_MSG_RECALL_REQ, .term = term, .life = LIFE });
	tell(W1, 3, (struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT_RESP, .term = term,
					  .index = 3, .life = LIFE });
	m = recalled(W1, 3, LIFE);
	check(m.recall_resp.term == term && m.recall_resp.ack_term == term && m.index == last);
	check(m.recall_resp.flags == RAFTBLK_RECALL_EXACT);
	/* Its promises of that life are reported to its next life, not to this one. */
	writes(3);
	tell(W1, 3, (struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND_RESP, .term = term,
					  .index = last + 3, .life = LIFE });
	tell(W1, 3, (struct raftblk_msg){ .type = RAFTBLK_MSG_RECALL_REQ, .term = term, .life = LIFE });
	check(recalled(W1, 3, LIFE).index == last);
	tell(W1, 3, (struct raftblk_msg){ .type = RAFTBLK_MSG_RECALL_REQ, .term = term, .life = LIFE + 1 });
	check(recalled(W1, 3, LIFE + 1).index == last + 3);
}

REPLICA_TEST(recall_of_forgotten, "a member that was forgotten and is back is not told that this is everything")
{
	struct raft *r = &W1->rep.raft;
	struct raftblk_entry noop = { .op = RAFTBLK_OP_NOOP };
	struct raftblk_msg m;
	struct raftblk_config c;
	u64 term, index = 0;

	make(3, 3);
	lead_and_open(W1);
	writes(5);
	term = r->term;
	tell(W1, 3, (struct raftblk_msg){ .type = RAFTBLK_MSG_RECALL_REQ, .term = term, .life = LIFE });
	check(recalled(W1, 3, LIFE).recall_resp.flags == RAFTBLK_RECALL_EXACT);
	world_crash(W2);
	world_crash(W3);
	/* A configuration without 3, which the next leader does not have. */
	c = r->config;
	check(c.member[2].id == 3);
	memset(&c.member[--c.nr], 0, sizeof(c.member[0]));
	check(raft_propose_config(r, now, &c, &index) == 0 && r->config.nr == 2);
	noop.term = term + 1;
	tell(W1, 2, (struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = term + 1,
					  .index = index - 1, .nr = 1, .ent = &noop, .life = LIFE,
					  .log_term = raftblk_log_term(&W1->rep.log, index - 1) });
	check(r->config.nr == 3 && r->role == RAFT_FOLLOWER);
	tell(W1, 3, (struct raftblk_msg){ .type = RAFTBLK_MSG_PREVOTE_RESP, .term = term, .life = LIFE });
	tell(W1, 3, (struct raftblk_msg){ .type = RAFTBLK_MSG_RECALL_REQ, .term = term, .life = LIFE + 1 });
	m = recalled(W1, 3, LIFE + 1);
	check(m.recall_resp.term == term && !m.index && !m.recall_resp.flags &&
	      !m.recall_resp.mark);
}

REPLICA_TEST(older_not_durable, "entries that are only in memory again may be lost once more")
{
	struct raft *r = &W3->rep.raft;
	struct raftblk_entry noop = { .op = RAFTBLK_OP_NOOP, .term = 5 };
	struct raftblk_msg exact = { .type = RAFTBLK_MSG_RECALL_RESP, .term = 5,
				     .recall_resp.term = 5,
				     .recall_resp.ack_term = 5, .index = 1, .log_term = 5,
				     .recall_resp.flags = RAFTBLK_RECALL_EXACT };

	world_make(3, 3);
	W3->params.raft.recall_ns = W3->params.raft.election_ns;
	world_start(W3);
	tell(W3, 2, (struct raftblk_msg){ .type = RAFTBLK_MSG_RECALL_RESP,
					  .recall_resp.asked_life = r->recall.life,
					  .recall_resp.term = 5 });
	world_run(W3);
	check(r->proof.index == RAFTBLK_INDEX_MAX && r->term == 5);
	pass(2000);
	check(r->recall.sure);
	W3->hold = BIT_ACT(LOG_WRITE);
	tell(W3, 1, (struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = 5, .nr = 1, .ent = &noop });
	world_run(W3);
	check(W3->rep.log.last == 1 && !W3->rep.log.durable);
	exact.recall_resp.asked_life = r->recall.life;
	tell(W3, 1, exact);
	world_run(W3);
	check(r->proof.index == 1);
	W3->hold = 0;
	world_complete(W3, 0);
	tell(W3, 1, (struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = 5, .index = 1,
					  .log_term = 5, .append.commit = 1 });
	world_run(W3);
	check(!r->proof.index && events(W3, RAFTBLK_EVENT_PROVEN) == 1);
}

/*
 * A checkpoint has to say first what was lost.  But none is made while entries are being applied
 * whose rest waits for that checkpoint.
 */
REPLICA_TEST(older_while_draining, "a loss is noticed just before a member begins to catch up")
{
	struct raft *r = &W3->rep.raft;
	struct raftblk_entry ent[] = {
		{ .op = RAFTBLK_OP_ZERO, .nsect = 8, .term = 5 },
		{ .op = RAFTBLK_OP_ZERO, .nsect = 8, .term = 5, .sector = 4 },
	};
	struct raftblk_wire_boundary b = { .volume_sectors = cpu_to_le64(W_VOLUME) };
	struct raftblk_msg heartbeat = { .type = RAFTBLK_MSG_HEARTBEAT, .term = 5,
					 .heartbeat.behind = true };

	world_make(3, 3);
	W3->params.raft.recall_ns = W3->params.raft.election_ns;
	W3->vote[0] = (struct raftblk_vote){ .generation = 2, .term = 5, .voted_for = 2 };
	world_start(W3);
	pass(1100);
	W3->hold = BIT_ACT(APPLY);
	tell(W3, 2, (struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = 5, .nr = 2,
					  .ent = ent, .append.commit = 2 });
	world_run(W3);
	check(W3->nr_held == 1);	/* the other one overlaps */
	tell(W3, 2, heartbeat);
	world_run(W3);
	raftblk_config_encode(&r->config, &b.config);
	tell(W3, 2, (struct raftblk_msg){ .type = RAFTBLK_MSG_CATCHUP_RESP, .term = 5, .index = 50,
					  .log_term = 5, .ctx = W3->rep.catchup.ask_ctx, .body = &b,
					  .body_bytes = sizeof(b) });
	world_run(W3);
	check(W3->rep.catchup.state == RAFTBLK_CATCHUP_DRAIN);
	tell(W3, 1, (struct raftblk_msg){ .type = RAFTBLK_MSG_RECALL_RESP, .term = 5,
					  .recall_resp.term = 5,
					  .recall_resp.ack_term = 5, .index = 9, .log_term = 5,
					  .recall_resp.asked_life = r->recall.life });
	tell(W3, 2, heartbeat);
	world_run(W3);
	W3->hold = 0;
	world_complete(W3, 0);
	pass(100);
	check(W3->rep.ckpt.proof.index && W3->rep.applied.index == 2);
}

/* Set all members back, each to its own copy. */
static void set_back_all(const void *copy[3])
{
	u32 i;

	for (i = 1; i <= 3; i++)
		world_crash(&world[i]);
	for (i = 1; i <= 3; i++) {
		memcpy(&kept, copy[i - 1], sizeof(kept));
		set_back(&world[i]);
		free((void *)copy[i - 1]);
	}
	for (i = 1; i <= 3; i++)
		world_start(&world[i]);
	pass(20000);
}

static void *copy_of(const struct world *w)
{
	keep(w);
	return memcpy(malloc(sizeof(kept)), &kept, sizeof(kept));
}

static bool somebody_leads(void)
{
	return raft_leads(&W1->rep.raft) || raft_leads(&W2->rep.raft) || raft_leads(&W3->rep.raft);
}

REPLICA_TEST(older_all, "all members are reset to copies that were made while all of them were down")
{
	const void *copy[3];
	u32 i;

	make(3, 3);
	lead_and_open(W1);
	writes(5);
	pass(3000);
	for (i = 1; i <= 3; i++)
		world_crash(&world[i]);
	for (i = 1; i <= 3; i++)
		copy[i - 1] = copy_of(&world[i]);
	for (i = 1; i <= 3; i++)
		world_start(&world[i]);
	lead(W2);
	pass(3000);
	set_back_all(copy);
	check(somebody_leads() && same_data());
	for (i = 1; i <= 3; i++)
		check(!events(&world[i], RAFTBLK_EVENT_OLDER_DISK));
}

REPLICA_TEST(older_moments, "copies of different moments contradict each other, and nobody leads")
{
	const void *copy[3];
	u32 i;

	make(3, 3);
	lead_and_open(W1);
	/*
	 * The leader's copy is the last, so it knows what the others have acknowledged
	 * since theirs.
	 */
	for (i = 0; i < 3; i++) {
		writes(20);
		pass(3000);
		copy[(i + 1) % 3] = copy_of(&world[1 + (i + 1) % 3]);
	}
	set_back_all(copy);
	check(!somebody_leads());
	check(events(W2, RAFTBLK_EVENT_OLDER_DISK) == 1 && W2->rep.raft.proof.index);
	check(events(W3, RAFTBLK_EVENT_OLDER_DISK) == 1 && W3->rep.raft.proof.index);
	check(!events(W1, RAFTBLK_EVENT_OLDER_DISK));
}

/* ---- a running machine is set back together with its memory ---- */

static struct {
	struct world w;
	struct raftblk_entry slot[W_ENTRIES];
} snapshot;

/* Take a snapshot while nothing is in flight, and without payloads in the log. */
static void snap(const struct world *w)
{
	snapshot.w = *w;
	memcpy(snapshot.slot, w->slot, sizeof(snapshot.slot));
}

static void restore(struct world *w)
{
	raftblk_replica_exit(&w->rep);
	snapshot.w.cut = w->cut;
	*w = snapshot.w;
	memcpy(w->slot, snapshot.slot, sizeof(snapshot.slot));
}

static void reconnect(struct world *w)
{
	u32 i;

	for (i = 1; i < ARRAY_SIZE(world); i++) {
		if (!world[i].up || i == w->id)
			continue;
		raftblk_replica_connected(&world[i].rep, now, w->id);
		raftblk_replica_connected(&w->rep, now, i);
	}
	world_run(w);
}

/* Connections do not survive this. */
static void revert(struct world *w)
{
	restore(w);
	reconnect(w);
}

static void zeroes(u32 nr)
{
	u32 i;

	for (i = 0; i < nr; i++)
		ended(submit(W1, RAFTBLK_OP_ZERO, i % 16 * 8, 8, 0), 0);
}

REPLICA_TEST(older_memory, "a running member that was reset does not help to elect a leader that lacks entries")
{
	u64 commit;

	make(3, 3);
	lead_and_open(W1);
	zeroes(5);
	pass(1000);
	snap(W3);
	W2->cut = true;
	writes(20);
	commit = W1->rep.raft.commit;
	revert(W3);
	check(events(W3, RAFTBLK_EVENT_OLDER_DISK) == 1);
	W1->cut = true;
	W2->cut = false;
	pass(20000);
	check(!raft_leads(&W2->rep.raft) && !raft_leads(&W3->rep.raft));
	W1->cut = false;
	pass(8000);
	check(W3->rep.applied.index >= commit && W2->rep.applied.index >= commit);
	check(same_data());
}

REPLICA_TEST(forgetful_leader, "a leader that was reset makes no other entries in place of those it made")
{
	struct raftblk_open open = {};
	u64 last;

	make(3, 3);
	lead(W1);
	check(open_now(W1, &open) == 0);
	zeroes(5);
	pass(1000);
	snap(W1);
	writes(3);	/* and no heartbeat after them */
	last = W1->rep.log.last;
	revert(W1);
	check(W1->rep.log.last == last - 3 && !raft_leads(&W1->rep.raft));
	/* The program that has the device open is just as old, so it must not write. */
	check(events(W1, RAFTBLK_EVENT_FENCED) == 1);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 99), -EIO);
	pass(8000);
	check(W1->rep.log.last > last && same_data());
}

/*
 * Its programs go on at once, before it learns anything.  The last write is the same as the last one
 * that was forgotten.  @told: the hypervisor tells it that it was reset.
 */
static void write_again(u32 nr, bool told)
{
	struct raftblk_req *req[9];
	u32 i;

	make(3, 3);
	lead_and_open(W1);
	zeroes(5);
	pass(1000);
	snap(W1);
	writes(6);
	W1->cut = true;
	restore(W1);
	for (i = 0; i < nr; i++)
		req[i] = submit(W1, RAFTBLK_OP_WRITE, i + 1 < nr ? 200 + i * 8 : 5 * 8, 8,
				i + 1 < nr ? 99 : 11);
	if (told)
		raftblk_replica_resumed(&W1->rep, now, 7);
	W1->cut = false;
	reconnect(W1);
	pass(1000);
	check(events(W1, RAFTBLK_EVENT_FENCED) == 1);
	for (i = 0; i < nr; i++)
		ended(req[i], -EIO);
	pass(8000);
	check(same_data() && W1->data[0] == 6 && !W1->data[200 * 512]);
}

REPLICA_TEST(forgetful_writes, "a leader that was reset gives up what it has written since then")
{
	write_again(2, false);
}

REPLICA_TEST(forgetful_as_many, "the same if it has written as much as it has forgotten")
{
	write_again(5, false);
}

REPLICA_TEST(forgetful_more, "the same if it has written more")
{
	write_again(9, false);
}

REPLICA_TEST(forgetful_same_end, "the same if its log ends as before")
{
	write_again(6, false);
}

REPLICA_TEST(forgetful_told, "the same if the hypervisor tells it that it was reset")
{
	write_again(6, true);
}

REPLICA_TEST(told_in_vain, "if it was restored and lacks nothing, its program goes on")
{
	struct raftblk_req *req;

	make(3, 3);
	lead_and_open(W1);
	zeroes(5);
	W2->hold = BIT_ACT(LOG_WRITE);
	W3->hold = BIT_ACT(LOG_WRITE);
	req = submit(W1, RAFTBLK_OP_ZERO, 0, 8, 0);
	pass(300);			/* a heartbeat says that W1 has the entry */
	check(W1->rep.raft.commit < W1->rep.log.last);
	raftblk_replica_resumed(&W1->rep, now, 7);
	reconnect(W1);
	world_release(W2);
	world_release(W3);
	pass(8000);
	check(!events(W1, RAFTBLK_EVENT_FENCED) && !events(W1, RAFTBLK_EVENT_OLDER_DISK));
	ended(req, 0);
}

REPLICA_TEST(same_memory, "a new connection to a member that was not reset changes nothing")
{
	u64 life, term;

	make(3, 3);
	lead_and_open(W1);
	writes(5);
	life = W1->rep.raft.recall.life;
	term = W1->rep.raft.term;
	raftblk_replica_connected(&W1->rep, now, 2);
	raftblk_replica_connected(&W2->rep, now, 1);
	writes(5);
	check(W1->rep.raft.recall.life == life && raft_leads(&W1->rep.raft) && W1->rep.raft.term == term);
	pass(500);
	check(W2->rep.raft.commit == W1->rep.raft.commit);
}

REPLICA_TEST(recall_guest, "a leader that this member does not know yet is asked until it answers")
{
	struct raftblk_msg m = { .type = RAFTBLK_MSG_HEARTBEAT, .from = 4, .to = 1, .term = 9 };
	u32 i, asked = 0;

	start_all(3);
	W1->rep.raft.params.recall_ns = 1000 * MS;
	W1->nr_msg = 0;
	raftblk_replica_receive(&W1->rep, now, &m);
	pass(500);
	for (i = 0; i < W1->nr_msg; i++)
		asked += W1->msg[i].to == 4 && W1->msg[i].type == RAFTBLK_MSG_RECALL_REQ;
	check(asked > 1);
}
