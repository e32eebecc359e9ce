// SPDX-License-Identifier: GPL-2.0
/* The volume of a pool: what its clients may ask for, and fences while rosters differ. */
#include "../../kernel/core/replica/internal.h"
#include "world.h"

#define CLIENT(nr)	(RAFTBLK_CLIENT_IDS + (nr))
#define FENCE(id)	((struct raftblk_change){ .kind = RAFTBLK_CHANGE_FENCE, .to = (id) })
#define LOCK(id) ((struct raftblk_change){ \
	.kind = RAFTBLK_CHANGE_LOCK, .lock_op = RAFTBLK_LOCK_TAKE, \
	.lock = { .name = "a", .node = (id), .nonce = 1 } })

/* The root of @w has the clients 1 and 2.  It has removed the second one, if @later. */
static void root_says(struct world *w, bool later)
{
	struct raftblk_roster r = {
		.version = 1 + later, .machines = w->rep.raft.config,
		.client = { CLIENT(1), later ? 0 : CLIENT(2) }, .added = 2,
	};

	raftblk_replica_follow_root(&w->rep, now, &r);
	world_run(w);
}

static void start_copies(u32 nr)
{
	for (u32 id = 1; id <= nr; id++) {
		world_make(id, nr);
		world[id].super.incompat = RAFTBLK_POOLED | RAFTBLK_POOLED_FEATURES;
		world[id].super.copies = nr;
		for (u32 i = 0; i < nr; i++)
			world[id].ckpt[0].applied.config.member[i].machine = i + 1;
	}
	for (u32 id = 1; id <= nr; id++) {
		world_start(&world[id]);
		root_says(&world[id], false);
	}
	lead(W1);
	pass(100);
	upgrade_all(RAFTBLK_POOLED_FEATURES);
}

/* @client: who asks; 0 if the root does not know its token and key. */
static int client_asks(u32 client, struct raftblk_change c)
{
	static struct raftblk_change asked;

	asked = c;
	asked.asker = (struct raftblk_asker){ .kind = RAFTBLK_ASKER_CLIENT, .client = client };
	return change_now(W1, &asked);
}

static int fence(u32 id)
{
	static struct raftblk_change asked;

	asked = FENCE(id);
	return change_now(W1, &asked);
}

REPLICA_TEST(pool_client_asks, "the client of a pool may ask only for its own lock and fence")
{
	const struct raftblk_change others[] = {
		FENCE(2), FENCE(CLIENT(2)), FENCE(RAFTBLK_MACHINE_IDS + 2), LOCK(2), LOCK(CLIENT(2)),
		{ .kind = RAFTBLK_CHANGE_UNFENCE, .to = CLIENT(1) },
		{ .kind = RAFTBLK_CHANGE_SHARE, .shared = true },
		{ .kind = RAFTBLK_CHANGE_REMOVE, .to = 3 },
		{ .kind = RAFTBLK_CHANGE_TRANSFER, .to = 2 },
		{ .kind = RAFTBLK_CHANGE_RESIZE, .size = W_VOLUME_MAX },
		{ .kind = RAFTBLK_CHANGE_CLIENT, .client_op = RAFTBLK_CLIENT_ATTACH },
	};

	start_copies(3);
	for (u32 i = 0; i < ARRAY_SIZE(others); i++)
		check(client_asks(CLIENT(1), others[i]) == -EKEYREJECTED);
	check(client_asks(0, FENCE(0)) == -EKEYREJECTED);
	root_says(W1, true);
	check(client_asks(CLIENT(2), LOCK(CLIENT(2))) == -EKEYREJECTED);
	check(!client_asks(CLIENT(1), LOCK(CLIENT(1))));
	check(!client_asks(CLIENT(1), FENCE(CLIENT(1))));
}

REPLICA_TEST(pool_fence_stays, "in a pool, a fence holds at a leader that has missed the removal")
{
	start_copies(3);
	check(!fence(CLIENT(2)));
	root_says(W1, true);
	pass(500);
	lead(W2);
	check(raftblk_is_user(&W2->rep, CLIENT(2)));
	check(raftblk_may_open(&W2->rep, CLIENT(2), false) == -EPERM);
}

REPLICA_TEST(pool_fence_any, "a pool's volume fences a client that has left, or that is new to it")
{
	start_copies(3);
	root_says(W1, true);
	check(!fence(CLIENT(2)) && raftblk_user_is_banned(&W2->rep, CLIENT(2)));
	check(!fence(CLIENT(3)) && raftblk_user_is_banned(&W2->rep, CLIENT(3)));
}

REPLICA_TEST(pool_machine_left, "a copy serves nobody once its machine has left the pool")
{
	static struct raftblk_open open;
	struct raftblk_roster gone;
	struct raftblk_req *req;

	start_copies(3);
	open_now(W1, &open);
	pass(200);
	check(is_writer(W1));
	W1->cut = true;
	req = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1);
	gone = W1->rep.ini.roster;
	gone.stale = gone.removed = true;
	raftblk_replica_follow_root(&W1->rep, now, &gone);
	world_run(W1);
	ended(req, -EIO);
	check(read_byte(W1, 0) == -1 && !W1->rep.ini.removed);
}

/* The root of @w has given machine 3 the new node id 4, if @replaced.  @w runs on @self. */
static void runs_on(struct world *w, u32 self, bool replaced)
{
	struct raftblk_roster r = w->rep.ini.roster;

	r.version++;
	r.self = self;
	r.machines.member[2].id = replaced ? 4 : 3;
	r.machines.next_id = 5;
	raftblk_replica_follow_root(&w->rep, now, &r);
	world_run(w);
}

static u32 third_machine(const struct world *w)
{
	return w->rep.raft.config.member[2].machine;
}

REPLICA_TEST(pool_new_root, "a copy names its machine's new id, although another one has the device")
{
	static struct raftblk_change transfer;
	static struct raftblk_open open;

	start_copies(3);
	open_now(W1, &open);
	pass(200);
	runs_on(W1, 1, true);
	runs_on(W3, 4, true);
	pass(2000);
	check(third_machine(W1) == 3);
	transfer = (struct raftblk_change){ .kind = RAFTBLK_CHANGE_TRANSFER, .to = 3 };
	check(!change_now(W1, &transfer));
	pass(5000);
	check(third_machine(W1) == 4 && third_machine(W2) == 4 && third_machine(W3) == 4);
	check(is_writer(W1));
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
}

REPLICA_TEST(pool_machine_stays, "a copy keeps a machine that has not left, and shares none")
{
	start_copies(3);
	lead(W3);
	runs_on(W3, 4, false);
	pass(2000);
	check(third_machine(W3) == 3);
	runs_on(W3, 2, true);
	pass(2000);
	check(third_machine(W3) == 3);
}

TEST(pool_may_run_on, "only a copy with other voters outlasts the node id of its machine")
{
	const u8 votes = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW;
	struct raftblk_config machines = { .nr = 2, .next_id = 5, .member = { { 1 }, { 4 } } };
	struct raftblk_config c = { .nr = 2, .next_id = 3, .member = {
		{ .id = 1, .flags = votes, .machine = 1 }, { .id = 2, .flags = votes, .machine = 3 },
	} };

	check(raftblk_config_may_run_on(&c, 2, &machines, 4));
	check(!raftblk_config_may_run_on(&c, 2, NULL, 4));
	check(!raftblk_config_may_run_on(&c, 1, &machines, 4));
	c.member[0].flags = 0;
	check(!raftblk_config_may_run_on(&c, 2, &machines, 4));
	check(raftblk_config_may_run_on(&c, 2, &machines, 3));
}

/* Return a write that waits when the only copy stops with @err. */
static struct raftblk_req *only_copy_stops(int err)
{
	static struct raftblk_open open;
	struct raftblk_req *req;

	start_copies(1);
	open_now(W1, &open);
	pass(200);
	raftblk_ini_set_io_timeout(&W1->rep.ini, now, 1000 * RAFTBLK_NSEC_PER_MSEC);
	raftblk_replica_disk_fails(&W1->rep, now, err);
	req = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1);
	pass(2000);
	return req;
}

REPLICA_TEST(pool_move_late, "a write times out while its device waits for a client")
{
	ended(only_copy_stops(-ENOSPC), -ETIMEDOUT);
	check(raftblk_move_is_due(&W1->rep.ini));
}

REPLICA_TEST(pool_move_suspect, "a device ends with the only copy if that is suspect")
{
	ended(only_copy_stops(RAFTBLK_FAULT_SUSPECT), -EIO);
	check(!raftblk_move_is_due(&W1->rep.ini));
}

REPLICA_TEST(pool_move_unclean, "a device ends with a copy that contradicts itself")
{
	ended(only_copy_stops(-EUCLEAN), -EIO);
	check(!raftblk_move_is_due(&W1->rep.ini));
}

REPLICA_TEST(pool_old_wish, "a wish from before the newest open does not show a writer as idle")
{
	struct raftblk_msg late = { .type = RAFTBLK_MSG_WISH, .from = CLIENT(1) };
	struct raftblk_msg_wish open = { .kind = RAFTBLK_WISH_OPEN, .nonce = 7 };
	struct raftblk_change c = FENCE(CLIENT(1));

	start_copies(3);
	pass(2000);
	check(!raftblk_wish_grant(&W1->rep, CLIENT(1), &open));
	pass(200);
	raftblk_receive_wish(&W1->rep, 0, &late);
	c.if_idle = true;
	check(raftblk_fence_begin(&W1->rep, &c) == -EAGAIN);
}

static int fence_if_idle(struct world *leader, u32 id)
{
	struct raftblk_change c = FENCE(id);

	c.if_idle = true;
	return raftblk_fence_begin(&leader->rep, &c);
}

REPLICA_TEST(pool_yields_not_idle, "a writer that lets others open is not fenced as idle")
{
	static struct raftblk_open open;
	struct world *next;

	start_copies(3);
	open_now(W1, &open);
	pass(200);
	raftblk_ini_yield(&W1->rep.ini, now, true);
	check(fence_if_idle(W1, 1) == -ETXTBSY);

	W1->rep.raft.stuck.aside_until = now + 5000 * MS;
	pass(100);
	raft_step_aside(&W1->rep.raft, now);
	pass(1000);
	next = raft_leads(&W2->rep.raft) ? W2 : W3;
	check(raft_leads(&next->rep.raft) && W1->rep.ini.owner.token);
	check(fence_if_idle(next, 1) == -ETXTBSY);
	check(fence_if_idle(next, RAFTBLK_MACHINE_IDS + 1) == -ETXTBSY);
}

static void start_shared(void)
{
	static struct raftblk_change share;

	start_copies(3);
	share = (struct raftblk_change){ .kind = RAFTBLK_CHANGE_SHARE, .shared = true };
	check(!change_now(W1, &share));
	pass(2000);
}

REPLICA_TEST(pool_open_inherited, "a member's late open is not granted after its right has moved")
{
	struct raftblk_msg_wish open = { .kind = RAFTBLK_WISH_OPEN, .nonce = 7 };
	struct raftblk_msg_wish inherit = { .kind = RAFTBLK_WISH_INHERIT, .nonce = 7 };
	const struct raftblk_writers *table = &W1->rep.track.writers;

	start_shared();
	check(!raftblk_wish_grant(&W1->rep, 2, &open));
	inherit.version = raftblk_writers_find(table, 2)->version;
	check(!raftblk_wish_grant(&W1->rep, RAFTBLK_MACHINE_IDS + 2, &inherit));
	check(raftblk_writer_writes(raftblk_writers_find(table, RAFTBLK_MACHINE_IDS + 2)));
	check(!raftblk_wish_grant(&W1->rep, 2, &open));
	check(!raftblk_writer_writes(raftblk_writers_find(table, 2)));
	open.nonce++;
	check(!raftblk_wish_grant(&W1->rep, 2, &open));
	check(raftblk_writer_writes(raftblk_writers_find(table, 2)));
}

/* The leader passes the right of W2 on, as before a removal.  W2 does not know the reason. */
REPLICA_TEST(pool_row_gone, "a member's writes wait for the move when its right has gone ahead")
{
	struct raftblk_msg_wish inherit = { .kind = RAFTBLK_WISH_INHERIT };
	static struct raftblk_open open;
	struct raftblk_req *req;

	start_shared();
	open_now(W2, &open);
	pass(200);
	ended(submit(W2, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	inherit.nonce = raftblk_writers_find(&W1->rep.writers, 2)->nonce;
	inherit.version = raftblk_writers_find(&W1->rep.writers, 2)->version;
	check(!raftblk_wish_grant(&W1->rep, RAFTBLK_MACHINE_IDS + 2, &inherit));
	pass(200);
	req = submit(W2, RAFTBLK_OP_WRITE, 0, 8, 2);
	pass(200);
	check(req->state != RAFTBLK_REQ_ENDED && raftblk_move_is_due(&W2->rep.ini));
	world_stop(W2);
	free(req);
}

REPLICA_TEST(pool_quiet_deposed, "a quiet leader that was replaced reads no old data")
{
	static struct raftblk_open open;
	struct raftblk_req *req;

	start_copies(3);
	while (!W1->rep.raft.quiet.on)
		pass(1);
	W1->cut = true;
	open_now(W2, &open);
	while (W2->opened != &open)
		pass(1);
	ended(submit(W2, RAFTBLK_OP_WRITE, 0, 8, 0xbb), 0);
	check(W1->rep.raft.quiet.on && W1->rep.raft.role == RAFT_LEADER);
	req = submit(W1, RAFTBLK_REQ_READ, 0, 1, 0);
	W1->cut = false;
	pass(2000);
	check(*(u8 *)(req + 1) == 0xbb);
	ended(req, 0);
}

static void hear_writer(u32 node, u64 nonce, bool holding)
{
	struct raftblk_msg m = { .type = RAFTBLK_MSG_WISH, .from = node };

	m.wish = (struct raftblk_msg_wish){ .nonce = nonce, .holding = holding };
	raftblk_receive_wish(&W1->rep, 0, &m);
}

REPLICA_TEST(pool_old_client, "a member keeps its right while an older client claims the device")
{
	struct raftblk_msg_wish open = { .kind = RAFTBLK_WISH_OPEN, .nonce = 5 };
	struct raftblk_msg_wish inherit = { .kind = RAFTBLK_WISH_INHERIT, .nonce = 7 };
	const struct raftblk_writers *table = &W1->rep.track.writers;
	const u32 client = RAFTBLK_MACHINE_IDS + 2;

	start_shared();
	check(!raftblk_wish_grant(&W1->rep, client, &open));
	open.nonce = 7;
	check(!raftblk_wish_grant(&W1->rep, 2, &open));
	inherit.version = raftblk_writers_find(table, 2)->version;
	hear_writer(client, 5, true);
	hear_writer(2, 7, true);
	check(raftblk_wish_grant(&W1->rep, client, &inherit) == -EAGAIN);
	check(raftblk_writer_writes(raftblk_writers_find(table, 2)));

	hear_writer(client, 5, false);
	check(!raftblk_wish_grant(&W1->rep, client, &inherit));
	check(raftblk_writers_find(table, client)->nonce == 7);
	check(!raftblk_writer_writes(raftblk_writers_find(table, 2)));
}

/* The leader gets a wish of @node to open, which echoes this time of its clock. */
static void wishes_open(u32 node, u64 nonce, u64 term, u64 echo)
{
	struct raftblk_msg m = { .type = RAFTBLK_MSG_WISH, .from = node, .term = term };

	m.wish = (struct raftblk_msg_wish){
		.kind = RAFTBLK_WISH_OPEN, .nonce = nonce, .echo = echo, .holding = true,
		.version = raftblk_writers_find(&W1->rep.track.writers, node)->version,
	};
	raftblk_receive_wish(&W1->rep, 0, &m);
	raftblk_senders_step(&W1->rep);
}

static bool has_right(u32 node, u64 nonce)
{
	const struct raftblk_writer *w = raftblk_writers_find(&W1->rep.track.writers, node);

	return raftblk_writer_writes(w) && w->nonce == nonce;
}

REPLICA_TEST(pool_late_client, "a detached client's late open does not end its member's right")
{
	struct raftblk_msg_wish inherit = { .kind = RAFTBLK_WISH_INHERIT, .nonce = 7 };
	const u32 client = RAFTBLK_MACHINE_IDS + 2;
	u64 sent;

	start_shared();
	sent = now;
	pass(10);
	wishes_open(2, 7, W1->rep.raft.term, now);
	wishes_open(client, 5, W1->rep.raft.term, sent);
	check(has_right(2, 7) && !has_right(client, 5));

	inherit.version = raftblk_writers_find(&W1->rep.track.writers, 2)->version;
	check(!raftblk_wish_grant(&W1->rep, client, &inherit));
	check(has_right(client, 7));
}

/* The client of machine 2 owns the volume, and has fallen silent.  Return a time before that. */
static u64 start_silent_client(void)
{
	u64 before;

	start_copies(3);
	pass(2000);
	before = now;
	pass(10);
	wishes_open(RAFTBLK_MACHINE_IDS + 2, 5, W1->rep.raft.term, now);
	pass(3000);
	check(has_right(RAFTBLK_MACHINE_IDS + 2, 5));
	return before;
}

REPLICA_TEST(pool_late_member, "a member's open from before the move does not fence its client")
{
	u64 sent = start_silent_client();

	wishes_open(2, 7, W1->rep.raft.term, sent);
	/* The clock of an earlier leader may show any time. */
	wishes_open(2, 7, W1->rep.raft.term - 1, now);
	check(has_right(RAFTBLK_MACHINE_IDS + 2, 5) && !has_right(2, 7));
}

REPLICA_TEST(pool_own_claim, "an open waits for its own machine, and fails only for another one")
{
	start_copies(3);
	pass(2000);
	wishes_open(2, 7, W1->rep.raft.term, now);
	check(has_right(2, 7));
	check(raftblk_may_open(&W1->rep, RAFTBLK_MACHINE_IDS + 2, false) == -EAGAIN);
	check(raftblk_may_open(&W1->rep, RAFTBLK_MACHINE_IDS + 3, false) == -EBUSY);
	hear_writer(2, 7, false);
	check(!raftblk_may_open(&W1->rep, RAFTBLK_MACHINE_IDS + 2, false));
}

REPLICA_TEST(pool_heir_starts, "no other machine opens while the client of the owner starts")
{
	struct raftblk_msg_wish inherit = { .kind = RAFTBLK_WISH_INHERIT, .nonce = 7 };
	const u32 other = RAFTBLK_MACHINE_IDS + 3;

	start_copies(3);
	pass(2000);
	wishes_open(2, 7, W1->rep.raft.term, now);
	inherit.version = raftblk_writers_find(&W1->rep.track.writers, 2)->version;
	check(!raftblk_wish_grant(&W1->rep, RAFTBLK_MACHINE_IDS + 2, &inherit));
	pass(200);
	check(raftblk_may_open(&W1->rep, other, false) == -EAGAIN);
	/* That client has never started. */
	pass(20000);
	check(!raftblk_may_open(&W1->rep, other, false));
}

REPLICA_TEST(pool_own_take_over, "a member takes the volume from a client that its machine had")
{
	static struct raftblk_open open;

	start_silent_client();
	wishes_open(2, 7, W1->rep.raft.term, 0);
	wishes_open(2, 7, W1->rep.raft.term, now);
	check(has_right(2, 7));

	pass(3000);
	wishes_open(RAFTBLK_MACHINE_IDS + 1, 9, W1->rep.raft.term, 0);
	pass(3000);
	check(has_right(RAFTBLK_MACHINE_IDS + 1, 9));
	open_now(W1, &open);
	pass(200);
	check(is_writer(W1));
}

static int unfence(u32 id)
{
	static struct raftblk_change asked;

	asked = (struct raftblk_change){
		.kind = RAFTBLK_CHANGE_UNFENCE, .to = id,
		.fenced_at = raftblk_writers_find(&W1->rep.writers, id)->version,
	};
	return change_now(W1, &asked);
}

static bool gate_is_open(struct world *w)
{
	struct raftblk_read_gate gate;

	raftblk_replica_gate(&w->rep, &gate);
	return gate.until;
}

REPLICA_TEST(pool_fenced_reads, "a fenced machine reads nothing through a copy that it has")
{
	start_copies(3);
	pass(2000);
	check(gate_is_open(W1));
	check(!fence(RAFTBLK_MACHINE_IDS + 1) && !fence(RAFTBLK_MACHINE_IDS + 2));
	check(!gate_is_open(W1));
	check(read_byte(W1, 0) == -1 && read_byte(W2, 0) == -1 && read_byte(W3, 0) == 0);

	check(!unfence(RAFTBLK_MACHINE_IDS + 1) && !unfence(RAFTBLK_MACHINE_IDS + 2));
	check(read_byte(W1, 0) == 0 && read_byte(W2, 0) == 0 && gate_is_open(W1));
}

REPLICA_TEST(pool_fenced_gets, "the leader reads nothing for the member of a fenced machine")
{
	struct raftblk_req *req, *hung;

	start_copies(3);
	W2->hold = BIT_ACT(READ);
	hung = submit(W2, RAFTBLK_REQ_READ, 8, 8, 0);
	pass(5000);
	check(raftblk_copy_is_unfit(&W2->rep) && read_byte(W2, 0) == 0);
	check(!fence(RAFTBLK_MACHINE_IDS + 2));
	req = submit(W2, RAFTBLK_REQ_READ, 0, 8, 0);
	pass(500);
	ended(req, -EIO);
	world_release(W2);
	ended(hung, 0);
}

/* ---- witnesses ---- */

/* Ask W1 to let the witness W3 join.  It runs on @machine, or 0 in a group that does not borrow. */
static int witness_asks(u32 machine)
{
	static struct raftblk_change c;

	c = (struct raftblk_change){
		.kind = RAFTBLK_CHANGE_JOIN, .witness = true, .features = RAFTBLK_FEATURES,
		.member = { .addr.family = 4, .machine = machine },
	};
	memset(c.member.incarnation, 3, sizeof(c.member.incarnation));
	return change_now(W1, &c);
}

REPLICA_TEST(pool_witness_feature, "a witness joins a pool's volume only with the feature")
{
	start_upgraded(2, RAFTBLK_POOLED_FEATURES & ~RAFTBLK_FEATURE_WITNESSES);
	W1->rep.ini.borrows = true;
	check(witness_asks(3) == -EOPNOTSUPP);
	upgrade_all(RAFTBLK_POOLED_FEATURES);
	check(!witness_asks(3) && !raftblk_member_has_data(&W1->rep.raft.config.member[2]));
}

REPLICA_TEST(pool_witness_root, "no witness joins a root, although that has the feature")
{
	start_upgraded(2, RAFTBLK_POOLED_FEATURES);
	W1->rep.ini.lends = true;
	check(witness_asks(0) == -EOPNOTSUPP && W1->rep.raft.config.nr == 2);
}

REPLICA_TEST(pool_witness_shard, "no witness joins a shard")
{
	start_upgraded(2, RAFTBLK_SHARD_FEATURES);
	W1->rep.ini.borrows = true;
	W1->rep.ini.shard = W1->rep.super.shard = 1;
	check(witness_asks(3) == -EOPNOTSUPP && W1->rep.raft.config.nr == 2);
}

REPLICA_TEST(pool_witness_goes, "a witness leaves without a spare copy, and is no spare itself")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 2 };

	start_copies(2);
	check(!witness_asks(3));
	world_make(3, 2);
	W3->super.incompat = W1->super.incompat;
	W3->super.copies = 2;
	W3->super.data_sectors = 0;
	W3->ckpt[0].applied.config = W1->rep.raft.config;
	W3->ckpt[0].applied.config.index = 0;
	world_start(W3);
	for_each_world(w)
		root_says(w, false);
	pass(2000);
	check(raftblk_config_votes(&W1->rep.raft.config, 3));
	check(change_now(W1, &c) == -ESTALE);
	c.to = 3;
	check(!change_now(W1, &c) && W1->rep.raft.config.nr == 2);
}
