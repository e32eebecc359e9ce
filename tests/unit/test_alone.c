// SPDX-License-Identifier: GPL-2.0
/* The last copy of a volume becomes a new one: what 'raftblk rescue' leaves on the disk. */
#include "../../userspace/port/format_user.h"
#include "world.h"

static void write_ok(struct world *w, u64 sector, u8 fill)
{
	ended(submit(w, RAFTBLK_OP_WRITE, sector, 8, fill), 0);
}

/* All machines lose their power, and only the disk of @w is left. */
static void rescue(struct world *w)
{
	struct raftblk_ckpt *c = &w->ckpt[w->ckpt[1].generation > w->ckpt[0].generation];
	u64 last = w->rep.log.durable;
	struct raftblk_ckpt alone = *c;
	u32 i;

	for (i = 1; i < ARRAY_SIZE(world); i++)
		world_crash(&world[i]);
	w->super.listen = (struct raftblk_addr){ .family = 4, .port = 7450 };
	raftblk_ckpt_alone(&alone, &w->super, last);
	for (i = 0; i < 2; i++) {
		alone.generation++;
		w->ckpt[alone.generation & 1] = alone;
	}
	w->hold = 0;
	world_start(w);
}

/* W3 may join. */
static bool add_member(struct world *w)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_JOIN };

	memset(c.member.incarnation, 3, 16);
	c.member.addr.family = 4;
	return !change_now(w, &c) && w->rep.raft.config.nr == 2;
}

REPLICA_TEST(alone, "the last copy leads alone, although its log names other members")
{
	struct raftblk_change tune = {
		.kind = RAFTBLK_CHANGE_TUNE, .to = 1, .tune = RAFTBLK_TUNE_IO_TIMEOUT,
		.io_timeout_ms = 3600000,
	};

	start_open(3);
	write_ok(W1, 0, 1);
	pass(2000);
	W2->hold = BIT_ACT(FLUSH);	/* from here on, its checkpoint stays as it is */
	write_ok(W1, 8, 2);
	check(change_now(W1, &tune) == 0);
	write_ok(W1, 16, 3);
	pass(1000);
	check(W2->rep.raft.config.index > W2->rep.ckpt.applied.index);

	rescue(W2);
	pass(5000);
	check(raft_leads(&W2->rep.raft) && W2->rep.raft.config.nr == 1);
	check(open_now(W2, &(struct raftblk_open){}) == 0);
	check(read_byte(W2, 0) == 1 && read_byte(W2, 8) == 2 && read_byte(W2, 16) == 3);
	write_ok(W2, 0, 4);
	check(add_member(W2));
	world_crash(W2);
	world_start(W2);
	check(W2->rep.raft.config.nr == 2);
}

REPLICA_TEST(alone_behind, "a copy that was catching up leads, and others can catch up from it")
{
	struct raftblk_ckpt *c;
	u32 i;

	start_open(2);
	for (i = 0; i < 1500; i++) {
		write_ok(W1, i % 16 * 8, i);
		if (i % 100 == 0)
			pass(600);
	}
	pass(2000);
	for (i = 0; i < 2; i++) {
		c = &W2->ckpt[i];
		c->flags |= RAFTBLK_CKPT_F_INCOMPLETE;
		c->boundary.index = c->applied.index;
		c->boundary.term = c->applied.term;
		c->todo[0] = (struct raftblk_range){ 0, RAFTBLK_CHUNK_END, 0 };
	}
	W2->map_saved = 5000;	/* its sources were ahead of its log */
	W2->super.extent_sectors = 2 * RAFTBLK_CHUNK_SECTORS;
	rescue(W2);
	pass(5000);
	check(raft_leads(&W2->rep.raft) && !W2->rep.raft.incomplete);
	check(raftblk_vmap_chunk_version(&W2->vmap, 1));
	check(open_now(W2, &(struct raftblk_open){}) == 0);
	write_ok(W2, 0, 4);

	check(W2->rep.log.first > 1 && add_member(W2));
	world_make(3, 1);
	W3->super.extent_sectors = 2 * RAFTBLK_CHUNK_SECTORS;
	W3->ckpt[0].applied.config = W2->rep.raft.config;
	W3->ckpt[0].applied.config.index = 0;
	world_start(W3);
	pass(10000);
	check(events(W3, RAFTBLK_EVENT_CATCHUP_END) == 1 && !W3->rep.raft.incomplete);
	check(raftblk_member_votes(&W2->rep.raft.config.member[1]));
	check(!memcmp(W2->data, W3->data, sizeof(W2->data)));
	write_ok(W2, 0, 5);
}

/* A release may have written entries of a new term, and crashed before the term was on disk. */
REPLICA_TEST(replica_term_below_log, "a member never leads in a term below that of its log")
{
	int i;

	start_all(3);
	for (i = 0; i < 4; i++) {
		lead(i & 1 ? W1 : W3);
		pass(1500);
	}
	W2->vote[0].term -= 2;
	W2->vote[1].term -= 2;
	rescue(W2);
	W2->hold = BIT_ACT(FLUSH);
	pass(1500);
	W2->hold |= BIT_ACT(APPLY);
	check(open_now(W2, &(struct raftblk_open){}) == 0);
	write_ok(W2, 0, 4);
	world_crash(W2);
	W2->hold = 0;
	world_start(W2);
	pass(5000);
	check(read_byte(W2, 0) == 4);
}
