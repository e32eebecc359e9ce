// SPDX-License-Identifier: GPL-2.0
/* Blocks that no member still has: members catch up without them, and never return old data. */
#include "../../kernel/core/replica/sync/sync.h"
#include "world.h"

#define LOST	W_EXTENT	/* the lost block is the first one of the second chunk */

/* W1 is the only voter.  The others are learners, which the test has to start. */
static void one_voter(u32 nr)
{
	u32 k;

	make_all(nr);
	for_each_world(w) {
		w->params.cache_bytes = 64 << 10;
		for (k = 1; k < nr; k++)
			w->ckpt[0].applied.config.member[k].flags = 0;
	}
	world_start(W1);
	lead_and_open(W1);
}

/* Write so much that a member that was down must catch up.  Leave the lost block alone. */
static void write_much(void)
{
	u32 i;

	for (i = 0; i < 1500; i++) {
		ended(submit(W1, RAFTBLK_OP_WRITE, i % W_CHUNKS * W_EXTENT + 8, 8, 1), 0);
		if (i % 100 == 0)
			pass(600);
	}
	check(W1->rep.log.first > 1000);
}

static void catches_up(struct world *w)
{
	u32 before = events(w, RAFTBLK_EVENT_CATCHUP_END), i;

	for (i = 0; i < 30000 && events(w, RAFTBLK_EVENT_CATCHUP_END) == before; i++)
		pass(1);
	check(events(w, RAFTBLK_EVENT_CATCHUP_END) == before + 1 && !w->rep.raft.incomplete);
}

static u64 lost(const struct world *w)
{
	return raftblk_lost_count(&w->rep.lost.list);
}

/* A read that may have to wait for other members.  Returns the byte, or -1 if it failed. */
static int read_later(struct world *w, u64 sector)
{
	struct raftblk_req *req = submit(w, RAFTBLK_REQ_READ, sector, 1, 0);
	int byte = -1;

	pass(5000);
	check(req->state == RAFTBLK_REQ_ENDED);
	if (!req->status)
		byte = *(u8 *)(req + 1);
	free(req);
	return byte;
}

/* W1 has lost the block, and W2 has to catch up. */
static void lose_block(void)
{
	one_voter(2);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST, 8, 0xaa), 0);
	write_much();
	W1->bad[LOST / 8] = true;
	W2->data[LOST * 512] = 0x0d;	/* data of an older write */
	world_start(W2);
}

REPLICA_TEST(lost_catch_up, "a member catches up without a block that its source has lost")
{
	lose_block();
	catches_up(W2);
	check(events(W2, RAFTBLK_EVENT_BLOCKS_LOST) == 1 && lost(W2) == 1 && lost(W1) == 1);
	check(read_later(W2, LOST) == -1 && read_later(W1, LOST) == -1);
	check(read_later(W2, LOST + 8) == 1 && read_later(W2, LOST - 8) == 0);
	check(events(W1, RAFTBLK_EVENT_BLOCKS_LOST) == 1);
	world_crash(W2);
	world_start(W2);
	pass(2000);
	check(lost(W2) == 1 && read_later(W2, LOST) == -1);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST, 8, 0xbb), 0);
	pass(1000);
	check(!lost(W1) && !lost(W2));
	check(read_later(W2, LOST) == 0xbb && read_later(W1, LOST) == 0xbb);
	check(!W1->ckpt[0].lost.nr && !W2->ckpt[0].lost.nr);
}

REPLICA_TEST(lost_gate, "a read does not bypass the replica if the disk has old data")
{
	struct raftblk_read_gate gate;

	lose_block();
	catches_up(W2);
	pass(2000);
	raftblk_replica_gate(&W1->rep, &gate);
	check(gate.clean);	/* the disk of W1 reports an error by itself */
	W1->rep.lost.list.at[0].stale = W1->rep.lost.list.at[0].blocks;
	raftblk_replica_gate(&W1->rep, &gate);
	check(!gate.clean);
}

REPLICA_TEST(lost_partly, "a lost block is written in part only if another member has the rest")
{
	lose_block();
	catches_up(W2);
	pass(2000);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST + 1, 8, 0xbb), -EIO);
	ended(submit(W1, RAFTBLK_OP_ZERO, LOST - 1, 2, 0), -EIO);
	/* Write the whole block, then a part of it before the first write is applied. */
	W1->hold = BIT_ACT(APPLY);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST, 8, 0xbb), 0);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST + 1, 1, 0xcc), 0);
	W1->hold = 0;
	world_complete(W1, 0);
	check(read_later(W1, LOST) == 0xbb && read_later(W1, LOST + 1) == 0xcc);
	pass(1000);
	W1->bad[LOST / 8] = true;
	W1->rep.lost.list = (struct raftblk_lost){ .nr = 1, .at[0] = { .chunk = 1, .blocks = 1 } };
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST + 2, 1, 0xdd), 0);
	check(read_later(W1, LOST) == 0xbb && read_later(W1, LOST + 2) == 0xdd);
}

REPLICA_TEST(lost_unwritable, "a write of a part fails if this disk cannot write the rest")
{
	lose_block();
	catches_up(W2);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST, 8, 0xbb), 0);
	pass(2000);
	W1->bad[LOST / 8] = true;
	W1->fail = BIT_ACT(REPAIR_WRITE);
	check(read_later(W1, LOST) == 0xbb && lost(W1) == 1);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST + 2, 1, 0xdd), -EIO);
	check(read_later(W1, LOST) == 0xbb && read_later(W1, LOST + 2) == 0xbb);
	W1->fail = 0;
	check(read_later(W1, LOST) == 0xbb && !lost(W1));
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST + 2, 1, 0xdd), 0);
}

REPLICA_TEST(lost_neighbour, "a block that this disk cannot write does not count for its neighbours")
{
	lose_block();
	catches_up(W2);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST, 16, 0xbb), 0);
	pass(2000);
	W1->rep.lost.list = (struct raftblk_lost){ .nr = 1, .at[0] = { .chunk = 1, .blocks = 3 } };
	W1->bad[LOST / 8] = true;
	W1->bad[LOST / 8 + 1] = true;
	W1->fail = BIT_ACT(REPAIR_WRITE);
	check(read_later(W1, LOST) == 0xbb);
	W1->fail = 0;
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST + 9, 1, 0xdd), 0);
}

REPLICA_TEST(lost_readable, "a block that the disk can read again is not lost")
{
	lose_block();
	catches_up(W2);
	pass(2000);
	check(lost(W1) == 1 && lost(W2) == 1);
	W1->bad[LOST / 8] = false;
	world_crash(W1);
	world_start(W1);
	lead(W1);
	pass(20000);
	check(!lost(W1) && !lost(W2) && W2->data[LOST * 512] == 0xaa);
}

REPLICA_TEST(lost_rewritten, "a block is not lost if it was written during the search for bad ones")
{
	struct raftblk_req *read;

	one_voter(1);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST, 8, 0xaa), 0);
	pass(1000);
	W1->bad[LOST / 8] = true;
	W1->hold = BIT_ACT(REPAIR_LOOK);
	read = submit(W1, RAFTBLK_REQ_READ, LOST, 8, 0);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST, 8, 0xbb), 0);
	pass(1000);
	W1->bad[LOST / 8] = true;	/* the disk had tried the block before the write */
	world_complete(W1, world_held(W1, RAFTBLK_ACT_REPAIR_LOOK, 0));
	check(!lost(W1));
	W1->bad[LOST / 8] = false;
	world_release(W1);
	pass(5000);
	ended(read, 0);
	check(read_later(W1, LOST) == 0xbb);
}

REPLICA_TEST(lost_alone, "a member that has heard no majority stores that a block is no longer lost")
{
	const struct raftblk_ckpt *ckpt = W1->ckpt;

	world_make(1, 3);
	W1->ckpt[0].lost = (struct raftblk_lost){ .nr = 1, .at[0] = { .chunk = 1, .blocks = 1 } };
	W1->hold = BIT_ACT(REPAIR_LOOK);
	world_start(W1);
	pass(5900);
	world_complete(W1, 0);		/* just before the member reports that there is none */
	pass(1000);
	check(events(W1, RAFTBLK_EVENT_MAJORITY_LOST) == 1 && !lost(W1));
	check(!ckpt[ckpt[1].generation > ckpt[0].generation].lost.nr);
}

/*
 * W3 had the block when it went down.  The block was not written since, which the list of lost
 * blocks shows although other blocks of the chunk were written.
 */
static void block_returns(bool bad_beside)
{
	struct raftblk_req *req;

	one_voter(3);
	world_start(W3);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST, 8, 0xaa), 0);
	pass(2000);
	world_crash(W3);
	W1->bad[LOST / 8] = true;
	req = submit(W1, RAFTBLK_REQ_READ, LOST, 8, 0);
	pass(31000);
	ended(req, -EIO);
	write_much();
	world_start(W2);
	catches_up(W2);
	check(lost(W2) == 1);
	W3->bad[LOST / 8 + 1] = bad_beside;
	W3->hold = BIT_ACT(CHUNK_WRITE);
	world_start(W3);
	pass(4000);	/* meanwhile the others ask in vain */
	world_release(W3);
	pass(10000);	/* less than the pause between two attempts */
	check(!lost(W1) && !lost(W2) && !lost(W3));
	check(read_later(W1, LOST) == 0xaa && read_later(W2, LOST) == 0xaa);
}

REPLICA_TEST(lost_returns, "a member that comes back with a lost block repairs the others")
{
	block_returns(false);
}

REPLICA_TEST(lost_beside_bad, "a member keeps its copy of a lost block although the next one is bad")
{
	block_returns(true);
}

/* Otherwise a member that had the block before that write would keep old data. */
REPLICA_TEST(lost_index, "the list knows when a lost block was last written")
{
	struct raftblk_lost l = { };

	check(raftblk_lost_add(&l, 7, 1, 0, 50) && l.at[0].index == 50);
	check(raftblk_lost_add(&l, 7, 1, 1, 60) && l.nr == 1 && l.at[0].index == 60);
	check(raftblk_lost_add(&l, 7, 2, 0, 40) && l.at[0].index == 60);

	one_voter(1);
	W1->bad[LOST / 8] = true;
	ended(submit(W1, RAFTBLK_REQ_READ, LOST, 8, 0), -EIO);
	check(lost(W1) == 1 && W1->rep.lost.list.at[0].index == 0);
	ended(submit(W1, RAFTBLK_OP_ZERO, LOST + 8, 8, 0), 0);
	ended(submit(W1, RAFTBLK_REQ_READ, LOST, 8, 0), -EIO);
	check(W1->rep.lost.list.at[0].index == 0);
	/* As if another leader, which has the block, had accepted the write. */
	W1->rep.lost.list.nr = 0;
	W1->hold = BIT_ACT(APPLY);
	ended(submit(W1, RAFTBLK_OP_ZERO, LOST, 1, 0), 0);
	check(raftblk_lost_add(&W1->rep.lost.list, 1, 1, 0, 0));
	W1->hold = 0;
	world_complete(W1, 0);
	check(W1->rep.lost.list.at[0].index == W1->rep.log.last);
}

REPLICA_TEST(lost_log, "a block that the source has lost is in this member's log if it was written since")
{
	one_voter(2);
	world_start(W2);	/* otherwise its disk would be known to be zeros, and not be read */
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST, 8, 0xaa), 0);
	pass(1000);
	world_crash(W2);
	write_much();
	W2->hold = BIT_ACT(CHUNK_READ);
	world_start(W2);
	pass(500);
	check(W2->rep.raft.incomplete && W2->nr_held);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST, 8, 0xbb), 0);
	W1->bad[LOST / 8] = true;
	world_release(W2);
	catches_up(W2);
	pass(10000);
	check(!events(W2, RAFTBLK_EVENT_BLOCKS_LOST) && !lost(W2) && !lost(W1));
	check(read_later(W1, LOST) == 0xbb && !W1->bad[LOST / 8]);
}

REPLICA_TEST(lost_halves, "two members that have each lost one block repair a third that has lost both")
{
	struct raftblk_req *req;
	u32 i;

	one_voter(3);
	world_start(W2);
	world_start(W3);
	ended(submit(W1, RAFTBLK_OP_WRITE, LOST, 16, 0xaa), 0);
	pass(2000);
	for (i = 0; i < 2; i++) {
		W1->bad[LOST / 8 + i] = true;
		world[2 + i].bad[LOST / 8 + i] = true;
	}
	req = submit(W1, RAFTBLK_REQ_READ, LOST, 16, 0);
	pass(1000);
	ended(req, 0);
	check(!W1->bad[LOST / 8] && !W1->bad[LOST / 8 + 1] && !lost(W1));
}

REPLICA_TEST(lost_too_many, "if no more lost blocks can be noted, a member keeps trying, and reports it")
{
	u32 i;

	lose_block();
	pass(500);
	check(W2->rep.raft.incomplete);	/* so it does not try to repair them */
	for (i = 0; i < RAFTBLK_LOST_CHUNKS; i++)
		W2->rep.lost.list.at[i] = (struct raftblk_lost_chunk){ .chunk = 1000 + i, .blocks = 1 };
	W2->rep.lost.list.nr = i;
	pass(30000);
	check(W2->rep.raft.incomplete && events(W2, RAFTBLK_EVENT_LOST_FULL) == 1);
	W2->rep.lost.list.nr = 0;
	catches_up(W2);
	check(lost(W2) == 1);
}

REPLICA_TEST(lost_verify, "a lost block does not count as a difference")
{
	lose_block();
	catches_up(W2);
	pass(2000);
	check(!raftblk_replica_verify(&W1->rep, now, true, 0));
	pass(10000);
	check(W1->rep.verify.state == RAFTBLK_VERIFY_OFF && !W1->rep.verify.status);
	check(!W1->rep.verify.differ && !W1->rep.verify.skipped && !W1->rep.verify.left_out);
}

/* ---- a copy that may have a block stays ---- */

#define FORCED(id)	((struct raftblk_change){ .kind = RAFTBLK_CHANGE_REMOVE, .to = (id), \
						  .force = true })

static bool is_member(const struct world *w, u32 id)
{
	return raftblk_config_find(&w->rep.raft.config, id) >= 0;
}

/* From now on, the members are the copies of a pool's volume, each on a machine of its own. */
static void become_copies(void)
{
	for_each_world(w) {
		w->rep.ini.borrows = true;
		w->rep.super.copies = 1;
		for (u32 i = 0; i < w->rep.raft.config.nr; i++) {
			w->rep.raft.config.member[i].machine = i + 1;
			w->rep.raft.config.member[i].addr.ip[3] = i + 1;
		}
	}
}

/* W2 is to replace the only copy, which cannot read a block just now. */
static void move_only_copy(void)
{
	lose_block();
	raftblk_ini_close(&W1->rep.ini, now);
	pass(100);
	become_copies();
	W1->rep.raft.config.member[1].replaces = 1;
	W1->rep.raft.config.member[1].flags = RAFTBLK_MEMBER_PROMOTE;
	catches_up(W2);
}

REPLICA_TEST(lost_move_waits, "a move waits until the new copy has the blocks of the old one")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 1 };

	move_only_copy();
	pass(20000);
	check(lost(W2) == 1 && raftblk_replica_first_lost(&W2->rep) == LOST);
	check(is_member(W2, 1) && !raftblk_config_votes(&W1->rep.raft.config, 2));
	check(change_now(W1, &c) == -ENODATA);
	W1->bad[LOST / 8] = false;
	pass(200000);
	check(!is_member(W2, 1) && !lost(W2) && W2->data[LOST * 512] == 0xaa);
}

REPLICA_TEST(lost_move_forced, "a forced removal lets a move end without a lost block")
{
	struct raftblk_change c = FORCED(1), again = FORCED(1);

	move_only_copy();
	change_now(W1, &c);
	pass(5000);
	check(c.status == -EREMOTE || c.status == -EPERM || !c.status);
	check(!is_member(W2, 1) && lost(W2) == 1 && !change_now(W2, &again));
}

REPLICA_TEST(lost_move_in_place, "a copy whose machine has begun a new one holds up nothing")
{
	move_only_copy();
	W1->rep.raft.config.member[1].machine = 1;
	pass(5000);
	check(!is_member(W2, 1));
}

REPLICA_TEST(lost_move_to_old_release, "a member of 0.4 proves nothing about lost blocks")
{
	struct raft *r = &W1->rep.raft;

	move_only_copy();
	check(lost(W1) == 1 && !r->peer[1].hides_losses);
	r->peer[1].lost_blocks = false;
	check(!raft_may_have_last_block(r, now, 1));
	r->peer[1].hides_losses = true;
	check(raft_may_have_last_block(r, now, 1));
	raft_set_lost_blocks(r, false);
	check(!raft_may_have_last_block(r, now, 1));
}

REPLICA_TEST(lost_move_refused, "a forced removal that is refused gives up no block")
{
	struct raftblk_change c = FORCED(1);

	move_only_copy();
	c.asker.kind = RAFTBLK_ASKER_CLIENT;
	raftblk_replica_change(&W1->rep, now, &c);
	check(raftblk_lost_guards(&W1->rep, 1));
	pass(5000);
	check(c.status == -EKEYREJECTED && is_member(W2, 1));
}

REPLICA_TEST(lost_move_new_root, "a copy that has outlasted its machine's node id stays too")
{
	struct raftblk_config *machines = &W1->rep.ini.roster.machines;

	move_only_copy();
	*machines = (struct raftblk_config){ .nr = 1, .next_id = 4, .member[0].id = 2 };
	check(raftblk_config_has_left(machines, 1) && raftblk_lost_guards(&W1->rep, 1));
	W1->rep.raft.config.member[1].addr = W1->rep.raft.config.member[0].addr;
	check(!raftblk_lost_guards(&W1->rep, 1));
}

static void two_copies_lack_block(void)
{
	one_voter(3);
	write_much();
	W1->bad[LOST / 8] = true;
	world_start(W2);
	catches_up(W2);
	become_copies();
}

REPLICA_TEST(lost_removal, "no copy is removed while the others lack a block that it may have")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 3 }, forced = FORCED(3);
	static struct raftblk_disk_view view;
	struct raftblk_facts f;

	two_copies_lack_block();
	pass(2000);
	raftblk_replica_facts(&W1->rep, now, &f);
	check(raftblk_facts_troubled(&f, RAFTBLK_TROUBLE_LOST_BLOCKS) == 3);
	raftblk_replica_view(&W1->rep, &view);
	check(le16_to_cpu(view.lacking) == 3);
	check(change_now(W1, &c) == -ENODATA && is_member(W1, 3));
	check(!change_now(W1, &forced) && !is_member(W1, 3));
}

REPLICA_TEST(lost_removal_witness, "a witness may go although all copies lack a block")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 3 };

	two_copies_lack_block();
	for_each_world(w)
		w->rep.raft.config.member[2].flags |= RAFTBLK_MEMBER_WITNESS;
	pass(2000);
	check(lost(W1) && lost(W2));
	check(!change_now(W1, &c) && !is_member(W1, 3));
}

REPLICA_TEST(lost_removal_whole, "a copy may go if one that stays has all blocks")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_REMOVE, .to = 3 };

	one_voter(3);
	world_start(W2);
	pass(1000);
	W1->fail = BIT_ACT(REPAIR_WRITE);
	W1->bad[LOST / 8] = true;
	read_later(W1, LOST);
	become_copies();
	check(lost(W1) == 1 && !lost(W2) && !change_now(W1, &c));
}
