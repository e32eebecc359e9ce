// SPDX-License-Identifier: GPL-2.0
/* Members leave, lose their vote or are replaced, in cases that could go wrong or wait forever. */
#include "../../kernel/core/replica/internal.h"
#include "world.h"
#include "../../kernel/core/base/crc.h"

#define VOTES	(RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW)

static int remove_now(struct world *w, u32 id)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = id };

	return change_now(w, &c);
}

static struct raftblk_change join_of(u32 id, u32 replaces)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_JOIN };

	memset(c.member.incarnation, id, 16);
	c.member.addr.family = 4;
	c.member.replaces = replaces;
	return c;
}

/* Start a blank machine with the configuration that @from has. */
static void join_start(struct world *w, const struct world *from)
{
	world_make(w->id ? w->id : w - world, 1);
	w->ckpt[0].applied.config = from->rep.raft.config;
	w->ckpt[0].applied.config.index = 0;
	world_start(w);
}

/* W1 leads, and W2 is a voter. */
static void two_with_writers(void)
{
	start_upgraded(2, RAFTBLK_FEATURE_SECTIONS | RAFTBLK_FEATURE_WRITERS);
}

/* W3 takes the place of W2, but only when that has closed the device. */
static void replace_writer(bool disk_fails)
{
	struct raftblk_change c = join_of(3, 2);
	struct raftblk_open open;

	open_now(W2, &open);
	pass(500);
	check(W2->rep.ini.owner.token);
	if (disk_fails)
		raftblk_replica_fault(&W2->rep, -EIO);
	c.features = RAFTBLK_FEATURES;
	check(!change_now(W1, &c));
	join_start(W3, W1);
	pass(10000);
	check(W3->rep.raft.commit == W1->rep.raft.commit);
	ended(submit(W2, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	check(raftblk_config_votes(&W1->rep.raft.config, 2) == !disk_fails);
	check(!raftblk_config_has_left(&W1->rep.raft.config, 2));
	raftblk_ini_close(&W2->rep.ini, now);
	pass(5000);
	check(raftblk_config_has_left(&W1->rep.raft.config, 2));
}

REPLICA_TEST(replace_shared_writer, "a member that writes to a shared volume is replaced when it has closed")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SHARE, .shared = true };

	two_with_writers();
	check(!change_now(W1, &c));
	replace_writer(false);
}

REPLICA_TEST(replace_diskless_writer, "a member that writes without its disk is replaced when it has closed")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SET, .to = 2, .role = RAFTBLK_SET_LEARNER };

	two_with_writers();
	check(!change_now(W1, &c));	/* without W2's vote, W1 is a majority */
	replace_writer(true);
}

REPLICA_TEST(alone_uncommitted, "the last voter waits until it is committed that it is the last")
{
	start_led(2);
	pass(1000);
	W1->hold = BIT_ACT(FLUSH);	/* so that no checkpoint knows of it */
	check(remove_now(W1, 2) == 0);
	world_crash(W1);
	world_start(W1);
	check(W1->rep.raft.config.nr == 1 && W1->rep.raft.config.index > W1->rep.raft.commit);
	pass(500);
	check(W1->rep.raft.role == RAFT_FOLLOWER);
	pass(2000);
	check(raft_leads(&W1->rep.raft));
	/* From then on it does so at once. */
	world_release(W1);
	pass(2000);
	world_crash(W1);
	world_start(W1);
	pass(10);
	check(raft_leads(&W1->rep.raft));
}

REPLICA_TEST(left_unproven, "what a joiner was told does not prove that anybody has left")
{
	world_make(1, 1);
	W1->ckpt[0].applied.config.next_id = 5;
	world_start(W1);
	check(!raft_has_left(&W1->rep.raft, 3));
	lead(W1);
	check(!raft_has_left(&W1->rep.raft, 3));
}

REPLICA_TEST(replace_only, "the only voter is replaced, and delays nobody in the meantime")
{
	struct raftblk_change c;

	start_open(1);
	c = join_of(2, 1);
	check(change_now(W1, &c) == 0 && c.member.id == 2);
	join_start(W2, W1);
	pass(2000);
	/* It is not replaced while it has the device open. */
	check(!raftblk_member_votes(&W1->rep.raft.config.member[1]));
	c = join_of(3, 0);
	check(change_now(W1, &c) == 0 && c.member.id == 3);
	c.learner = false;
	join_start(W3, W1);
	pass(2000);
	check(raftblk_member_votes(&W1->rep.raft.config.member[2]));
	c = (struct raftblk_change){ .kind = RAFTBLK_CHANGE_REMOVE, .to = 3 };
	check(change_now(W1, &c) == 0);
	world_crash(W3);

	raftblk_ini_close(&W1->rep.ini, now);
	world_run(W1);
	pass(3000);
	check(raft_leads(&W2->rep.raft));
	check(W2->rep.raft.config.nr == 1 && raft_has_left(&W2->rep.raft, 1));
	check(open_now(W2, &(struct raftblk_open){}) == 0);
}

REPLICA_TEST(join_while_joint, "nobody joins while a leader that leaves has not handed over yet")
{
	struct raftblk_change c;
	u64 index;

	start_led(1);
	c = join_of(2, 1);
	check(change_now(W1, &c) == 0);
	join_start(W2, W1);
	W2->hold = BIT_ACT(VOTE_WRITE);		/* so that it cannot be elected */
	pass(300);
	while (W2->nr_held && !raftblk_config_is_joint(&W1->rep.raft.config)) {
		world_complete(W2, 0);
		pass(100);
	}
	check(raftblk_config_is_joint(&W1->rep.raft.config));
	check(raft_leads(&W1->rep.raft) && W1->rep.raft.config.index <= W1->rep.raft.commit);
	index = W1->rep.raft.config.index;
	c = join_of(3, 0);
	check(change_now(W1, &c) == 1);
	check(W1->rep.raft.config.index == index);
	world_release(W2);
	pass(4000);
	check(raft_leads(&W2->rep.raft) && c.status == -EREMOTE);
}

REPLICA_TEST(removed_reads, "reads of a member that has left end")
{
	struct raftblk_req *req;

	start_led(3);
	pass(1000);
	W3->hold = BIT_ACT(READ);
	req = submit(W3, RAFTBLK_REQ_READ, 0, 1, 0);
	check(world_held(W3, RAFTBLK_ACT_READ, 0) >= 0);
	check(remove_now(W1, 3) == 0);
	raftblk_replica_removed(&W3->rep, now);
	world_complete(W3, world_held(W3, RAFTBLK_ACT_READ, 0));
	ended(req, -EIO);
	ended(submit(W3, RAFTBLK_REQ_READ, 0, 1, 0), -EIO);
}

REPLICA_TEST(guest_place, "there is room for a joiner even if the cluster is full")
{
	struct raftblk_config *config;
	struct raftblk_msg m = { .type = RAFTBLK_MSG_HEARTBEAT, .to = 1, .term = 9 };
	struct raftblk_change c = join_of(0x77, 0);
	u32 i;

	world_make(1, 1);
	config = &W1->ckpt[0].applied.config;
	for (i = 1; i < RAFTBLK_MEMBERS_LIMIT; i++) {
		config->member[i] = config->member[0];
		config->member[i].id = i + 1;
		config->member[i].flags = 0;
		memset(config->member[i].incarnation, i + 1, 16);
	}
	config->nr = i;
	config->next_id = i + 1;
	world_start(W1);
	lead(W1);
	check(change_now(W1, &c) == -ENOSPC);
	/* It joined after another member was removed, and this one has not heard of either. */
	m.from = config->next_id;
	W1->nr_msg = 0;
	raftblk_replica_receive(&W1->rep, now, &m);
	world_run(W1);
	check(W1->rep.raft.leader == m.from);
	for (i = 0; i < W1->nr_msg && W1->msg[i].to != m.from; i++)
		;
	check(i < W1->nr_msg && W1->msg[i].type == RAFTBLK_MSG_HEARTBEAT_RESP);
}

/* 1 has the device open and cannot be reached; the others take its vote away. */
static struct world *vote_taken(bool remove)
{
	struct raftblk_change c = { .kind = remove ? RAFTBLK_CHANGE_REMOVE : RAFTBLK_CHANGE_SET,
				    .to = 1, .role = RAFTBLK_SET_LEARNER };
	struct world *leader;

	start_open(3);
	W1->cut = true;
	pass(5000);
	leader = raft_leads(&W2->rep.raft) ? W2 : W3;
	check(change_now(leader, &c) == 0);
	return leader;
}

REPLICA_TEST(owner_without_vote, "a writer that has lost its vote is fenced")
{
	struct world *leader = vote_taken(false);
	struct raftblk_req *req = submit(W1, RAFTBLK_OP_WRITE, 0, 1, 1);

	check(req->state == RAFTBLK_REQ_WAITING && W1->rep.ini.owner.token);
	W1->cut = false;
	pass(1000);
	check(W1->rep.raft.config.member[0].flags == 0);
	ended(req, -EIO);
	check(events(W1, RAFTBLK_EVENT_FENCED) == 1 && W1->rep.ini.owner.fenced &&
	      !W1->rep.ini.owner.token);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 1, 1), -EIO);
	check(open_now(leader, &(struct raftblk_open){}) == 0);
	raftblk_ini_close(&W1->rep.ini, now);
	world_run(W1);
	check(!W1->rep.ini.owner.fenced && open_now(W1, &(struct raftblk_open){}) == -EPERM);
}

REPLICA_TEST(owner_removed, "a writer that was removed is fenced when it is told so")
{
	struct world *leader = vote_taken(true);
	struct raftblk_req *req = submit(W1, RAFTBLK_OP_WRITE, 0, 1, 1);

	W1->cut = false;
	check(open_now(leader, &(struct raftblk_open){}) == 0);
	raftblk_replica_removed(&W1->rep, now);
	world_run(W1);
	ended(req, -EIO);
	check(events(W1, RAFTBLK_EVENT_FENCED) == 1);
	raftblk_ini_close(&W1->rep.ini, now);
	world_run(W1);
	pass(3000);
	check(W1->rep.raft.role == RAFT_FOLLOWER);
}

static void propose_zeroes(struct world *w, u32 n)
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1 };
	u64 index;

	while (n--)
		check(!raft_propose(&w->rep.raft, now, &e, &index));
	w->rep.ini.busy = true;
}

REPLICA_TEST(leave_lag, "a leader that leaves hands over to a member with little lag, and tries only now and then")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 1 };
	struct raft *r = &W1->rep.raft;
	u32 i, offered = 0;

	start_led(3);
	pass(1000);
	W2->hold = BIT_ACT(LOG_WRITE);
	W3->hold = BIT_ACT(LOG_WRITE);
	propose_zeroes(W1, RAFT_HAND_OVER_LAG + 10);
	world_run(W1);
	raftblk_replica_change(&W1->rep, now, &c);
	world_run(W1);
	check(!r->lead.transfer_to);
	W2->hold = BIT_ACT(VOTE_WRITE);
	W3->hold = BIT_ACT(VOTE_WRITE);
	world_complete(W2, 0);
	world_complete(W3, 0);
	world_run(W1);
	check(r->lead.transfer_to);
	/* The election fails, because neither member's vote reaches its disk. */
	for (i = 0; i < 4500 && r->role == RAFT_LEADER; i++) {
		pass(1);
		if (r->role == RAFT_LEADER)
			offered += r->lead.transfer_to != 0;
	}
	check(offered * 10 <= i * 6);
	world_release(W2);
	world_release(W3);
	pass(5000);
	check(W1->changed == &c && c.status == -EREMOTE);
}

REPLICA_TEST(config_invalid, "an impossible configuration does not get into the log")
{
	struct raftblk_config config;
	u64 last, index;

	start_led(1);
	pass(100);
	last = W1->rep.log.last;
	config = W1->rep.raft.config;
	config.member[0].flags = RAFTBLK_MEMBER_OLD;
	check(raft_propose_config(&W1->rep.raft, now, &config, &index) == -EINVAL);
	check(W1->rep.log.last == last && W1->rep.raft.config.index == 0);
}

REPLICA_TEST(remove_copy, "a shard gives up only a copy that is one too many")
{
	start_led(3);
	pass(1000);
	W1->rep.super.shard = 1;
	W1->rep.ini.borrows = true;
	W1->rep.super.copies = 3;
	check(remove_now(W1, 3) == -ESTALE);
	W1->rep.super.copies = 2;
	check(remove_now(W1, 3) == 0);
}

REPLICA_TEST(remove_to_fewer, "in a pool, a removal can say how many copies have to stay")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 3, .copies = 3 };

	start_led(3);
	pass(1000);
	W1->rep.ini.borrows = true;
	W1->rep.super.copies = 1;
	check(change_now(W1, &c) == -ESTALE);
	W1->rep.super.copies = 3;
	W1->rep.super.shard = 1;
	c.copies = 2;
	check(change_now(W1, &c) == -ESTALE);
	W1->rep.super.shard = 0;
	check(change_now(W1, &c) == 0);
}

REPLICA_TEST(remove_twice, "while a removal is not committed, it is open who the members are")
{
	struct raftblk_change set = { .kind = RAFTBLK_CHANGE_SET, .to = 3,
				      .role = RAFTBLK_SET_LEARNER };
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 3 };

	start_led(3);
	pass(1000);
	check(change_now(W1, &set) == 0);
	W2->hold = BIT_ACT(LOG_WRITE);
	raftblk_replica_change(&W1->rep, now, &c);
	world_run(W1);
	check(W1->rep.raft.config.nr == 2 && W1->rep.raft.config.index > W1->rep.raft.commit);
	check(remove_now(W1, 3) == -EINPROGRESS);
	W2->hold = 0;
	world_complete(W2, 0);
	check(c.status == 0 && W1->changed == &c);
	check(remove_now(W1, 3) == -ENOENT);
}

REPLICA_TEST(remove_incomplete, "a member that is catching up does not count")
{
	start_led(3);
	pass(1000);
	world_crash(W3);
	pass(2000);
	W1->rep.raft.peer[1].incomplete = true;
	check(remove_now(W1, 3) == -EHOSTDOWN);
	pass(200);
	check(remove_now(W1, 2) == -EHOSTDOWN);
	check(remove_now(W1, 3) == 0);
}

static void config_entry(struct raftblk_entry *e, u64 term, const struct raftblk_config *config)
{
	*e = (struct raftblk_entry){ .op = RAFTBLK_OP_CONFIG, .term = term,
				     .bytes = RAFTBLK_CONFIG_BYTES };
	e->payload = world_payload(e->bytes, 0);
	raftblk_config_encode(config, (void *)e->payload->data);
	e->crc = raftblk_crc(e->payload->data, e->bytes);
}

/* 2 leads a new term, which is on W1's disk before anything else happens. */
static void led_by_2(u64 term)
{
	struct raftblk_msg m = { .type = RAFTBLK_MSG_HEARTBEAT, .from = 2, .to = 1, .term = term };

	raftblk_replica_receive(&W1->rep, now, &m);
	world_run(W1);
	check(W1->rep.raft.leader == 2);
}

/* The entry is cut, but another leader has made the same change. */
REPLICA_TEST(remove_cut, "a removal that takes effect under another leader has succeeded")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 3 };
	struct raftblk_msg m = { .type = RAFTBLK_MSG_APPEND, .from = 2, .to = 1 };
	struct raftblk_config config;
	struct raftblk_entry ent[3] = { { .op = RAFTBLK_OP_NOOP } };

	start_led(3);
	pass(1000);
	W2->cut = true;
	W3->cut = true;
	raftblk_replica_change(&W1->rep, now, &c);
	world_run(W1);
	check(c.started && raftblk_config_is_joint(&W1->rep.raft.config));
	config = W1->rep.raft.config;
	m.index = c.index - 1;
	m.log_term = raftblk_log_term(&W1->rep.log, m.index);
	m.term = W1->rep.raft.term + 1;
	ent[0].term = m.term;
	config_entry(&ent[1], m.term, &config);
	raftblk_config_finish(&config);
	config_entry(&ent[2], m.term, &config);
	m.ent = ent;
	m.nr = 3;
	m.append.commit = m.index + 3;
	W2->cut = false;
	led_by_2(m.term);
	raftblk_replica_receive(&W1->rep, now, &m);
	world_run(W1);
	check(W1->rep.raft.leader == 2 && W1->rep.raft.config.nr == 2);
	check(W1->changed == &c && c.status == 0);
}

REPLICA_TEST(join_undone, "a joiner that was removed in the meantime is not told that it has joined")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_JOIN, .learner = true };
	struct raftblk_config config;
	struct raftblk_entry e = { .op = RAFTBLK_OP_CONFIG };
	struct raftblk_msg m = { .type = RAFTBLK_MSG_APPEND, .from = 2, .to = 1, .nr = 1, .ent = &e };

	start_led(3);
	pass(2000);
	W1->cut = true;
	memset(c.member.incarnation, 0x77, 16);
	c.member.addr.family = 4;
	raftblk_replica_change(&W1->rep, now, &c);
	world_run(W1);
	config = W1->rep.raft.config;
	check(config.nr == 4 && !c.status && c.started);

	/*
	 * Node 2 had heard of it, leads now, and has removed it again: all of that in one
	 * message.
	 */
	m.index = W1->rep.log.last;
	m.log_term = W1->rep.raft.term;
	m.append.commit = m.index + 1;
	m.term = m.log_term + 1;
	config.nr = 3;
	e.term = m.term;
	e.bytes = RAFTBLK_CONFIG_BYTES;
	e.payload = world_payload(e.bytes, 0);
	raftblk_config_encode(&config, (void *)e.payload->data);
	led_by_2(m.term);
	raftblk_replica_receive(&W1->rep, now, &m);
	world_run(W1);
	check(W1->changed == &c && c.status == -EIDRM);
}

static int may_go(u32 id)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_LEAVE, .to = id };

	return change_now(W1, &c);
}

REPLICA_TEST(down_with_leader, "nobody relies on a leader that goes down")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_LEAVE, .to = 3 };

	start_led(3);
	pass(1000);
	upgrade_all(RAFTBLK_FEATURES);
	check(change_now(W1, &(struct raftblk_change){
		.kind = RAFTBLK_CHANGE_SHARE, .shared = true }) == 0);
	check(open_now(W2, &(struct raftblk_open){}) == 0);
	pass(3000);
	check(may_go(1) == 0);
	check(may_go(3) == -EHOSTDOWN && remove_now(W1, 3) == -EHOSTDOWN);
	W3->cut = true;
	pass(1500);
	check(may_go(1) == -EHOSTDOWN);
	W3->cut = false;
	pass(1000);
	check(change_now(W1, &(struct raftblk_change){
		.kind = RAFTBLK_CHANGE_TRANSFER, .to = 2 }) == 0);
	pass(200);
	world_crash(W1);
	check(change_now(W2, &c) == 1);
	pass(3000);
	check(W2->changed == &c && c.status == -EHOSTDOWN);
}

REPLICA_TEST(down_together, "members that go down do not rely on each other while another one writes")
{
	start_led(3);
	pass(1000);
	check(may_go(2) == 0 && may_go(3) == 0);
	pass(6000);
	check(open_now(W1, &(struct raftblk_open){}) == 0);
	check(may_go(2) == 0);
	check(may_go(3) == -EHOSTDOWN);
	/* It stays after all, or it comes back. */
	pass(6000);
	check(may_go(3) == 0);
	check(may_go(2) == -EHOSTDOWN);
	world_crash(W3);
	world_start(W3);
	raftblk_replica_connected(&W1->rep, now, 3);
	pass(1000);
	check(may_go(2) == 0);
	check(may_go(1) == 0);
	raftblk_ini_close(&W1->rep.ini, now);
	check(may_go(3) == 0);
}
