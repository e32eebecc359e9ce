// SPDX-License-Identifier: GPL-2.0
/* Verify: three members, one of which differs from the others. */
#include "world.h"

static void three(void)
{
	u32 i;

	start_open(3);
	for (i = 0; i < 4; i++)
		ended(submit(W1, RAFTBLK_OP_WRITE, i * W_EXTENT, 8, i + 1), 0);
	pass(1000);
	check(W2->rep.applied.index == W1->rep.applied.index &&
	      W3->rep.applied.index == W1->rep.applied.index);
}

static const struct raftblk_verify *compare_at(struct world *w, bool repair, u32 rewrite)
{
	check(raftblk_replica_verify(&w->rep, now, repair, rewrite) == 0);
	world_run(w);
	pass(5000);
	check(w->rep.verify.state == RAFTBLK_VERIFY_OFF && w->rep.verify.status == 0);
	return &w->rep.verify;
}

static const struct raftblk_verify *compare(bool repair)
{
	return compare_at(W1, repair, 0);
}

static u32 repairs(void)
{
	return W1->count[RAFTBLK_ACT_REPAIR_WRITE] + W2->count[RAFTBLK_ACT_REPAIR_WRITE] +
	       W3->count[RAFTBLK_ACT_REPAIR_WRITE];
}

static bool same(const struct world *a, const struct world *b)
{
	return !memcmp(a->data, b->data, sizeof(a->data));
}

REPLICA_TEST(verify_same, "equal members have no differences")
{
	const struct raftblk_verify *v;

	three();
	v = compare(true);
	check(v->differ == 0 && v->nr_findings == 0 && v->skipped == 0 && v->left_out == 0);
	check(W1->count[RAFTBLK_ACT_CHUNK_HASH] == W_CHUNKS);
	check(raftblk_replica_verify(&W2->rep, now, false, 0) == -EREMOTE);
}

REPLICA_TEST(verify_mend, "a follower's wrong blocks are repaired, and other members are not touched")
{
	const struct raftblk_verify *v;

	three();
	W2->data[W_EXTENT * 512 + 5] ^= 1;
	v = compare(false);
	check(v->differ == 1 && v->mended == 0 && v->nr_findings == 1);
	check(v->finding[0].node == 2 && v->finding[0].sector == W_EXTENT);
	check(v->finding[0].nsect == 8 && !v->finding[0].mended);
	v = compare(true);
	check(v->differ == 1 && v->mended == 1 && v->finding[0].mended);
	check(!memcmp(W1->data, W2->data, sizeof(W1->data)));
	check(W2->count[RAFTBLK_ACT_REPAIR_WRITE] == 1 && W3->count[RAFTBLK_ACT_REPAIR_WRITE] == 0);
	check(events(W2, RAFTBLK_EVENT_MENDED) == 1 &&
	      events(W2, RAFTBLK_EVENT_READ_REPAIRED) == 0);
	check(compare(true)->differ == 0);
}

REPLICA_TEST(verify_mend_flushed, "a power cut does not bring back blocks that are reported as repaired")
{
	three();
	W2->data[W_EXTENT * 512] ^= 1;
	W2->hold = BIT_ACT(REPAIR_WRITE);
	check(raftblk_replica_verify(&W1->rep, now, true, 0) == 0);
	world_run(W1);
	pass(3000);
	check(W2->nr_held == 1);
	/* Reads find the new data in the disk's cache already. */
	W2->data[W_EXTENT * 512] ^= 1;
	/* The leader does not wait that long for the answer, and compares again. */
	pass(12000);
	check(same(W1, W2) && W1->rep.verify.mended == 0);
	W2->hold = 0;
	world_complete(W2, 0);
	W2->data[W_EXTENT * 512] ^= 1;
	check(compare(true)->mended == 1 && same(W1, W2));
}

REPLICA_TEST(verify_mend_leader, "the leader is not repaired while it leads, because users have read its data")
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TRANSFER, .to = 2, .deadline = ~0ULL };
	const struct raftblk_verify *v;

	three();
	W1->data[3 * W_EXTENT * 512] ^= 0x80;
	W2->data[3 * W_EXTENT * 512 + 4096] ^= 0x80;
	v = compare(true);
	check(v->differ == 2 && v->mended == 1);
	check(v->finding[0].node == 1 && !v->finding[0].mended);
	check(v->finding[1].node == 2 && v->finding[1].mended);
	check(!same(W1, W3) && same(W2, W3));
	raftblk_ini_close(&W1->rep.ini, now);
	raftblk_replica_change(&W1->rep, now, &c);
	pass(1000);
	check(raft_leads(&W2->rep.raft));
	v = compare_at(W2, true, 0);
	check(v->differ == 1 && v->mended == 1 && v->finding[0].node == 1);
	check(same(W1, W2));
}

REPLICA_TEST(verify_mend_little, "only a few blocks are repaired by majority in the whole volume")
{
	const struct raftblk_verify *v;
	u32 i;

	three();
	for (i = 0; i < RAFTBLK_VERIFY_MEND_MAX; i++)
		W2->data[i * W_EXTENT * 512] ^= 1;
	W3->data[i * W_EXTENT * 512] ^= 1;
	v = compare(true);
	check(v->differ == RAFTBLK_VERIFY_MEND_MAX + 1 && v->mended == 0 && repairs() == 0);
	W3->data[i * W_EXTENT * 512] ^= 1;
	v = compare(true);
	check(v->differ == RAFTBLK_VERIFY_MEND_MAX && v->mended == v->differ);
	check(same(W1, W2));
}

REPLICA_TEST(verify_wiped, "if two of three members were wiped, the good one is kept and can be the source")
{
	static u8 good[sizeof(W1->data)];
	const struct raftblk_verify *v;
	u32 ckpts;

	three();
	memset(W1->data, 0xdb, W_VOLUME * 512);
	memcpy(good, W1->data, sizeof(good));
	v = compare(true);
	check(v->differ == W_VOLUME / 8 && v->mended == 0 && repairs() == 0);
	check(!memcmp(W1->data, good, sizeof(good)));

	check(raftblk_replica_verify(&W1->rep, now, false, 1) == -ESRCH);
	check(raftblk_replica_verify(&W1->rep, now, false, 4) == -ESRCH);
	ckpts = W2->count[RAFTBLK_ACT_CKPT_WRITE];
	v = compare_at(W1, false, 2);
	check(v->differ == W_VOLUME / 8 && v->mended == v->differ && v->finding[0].node == 2);
	check(W2->count[RAFTBLK_ACT_CKPT_WRITE] == ckpts);
	check(same(W1, W2) && !same(W1, W3) && W3->count[RAFTBLK_ACT_REPAIR_WRITE] == 0);
	compare_at(W1, false, 3);
	check(!memcmp(W1->data, good, sizeof(good)) && same(W1, W3));
	check(compare(true)->differ == 0);
}

REPLICA_TEST(verify_rewrite_two, "if two members differ, the leader is copied on request")
{
	three();
	W3->cut = true;
	pass(500);
	W2->data[W_EXTENT * 512] ^= 1;
	check(compare_at(W1, false, 2)->mended == 1 && same(W1, W2));
}

REPLICA_TEST(verify_no_majority, "without a majority, differences are reported and nothing is written")
{
	const struct raftblk_verify *v;

	three();
	W3->cut = true;
	pass(500);
	W2->data[W_EXTENT * 512] ^= 1;
	v = compare(true);
	check(v->differ == 1 && v->mended == 0 && v->finding[0].node == 0);
	check(v->left_out == W_CHUNKS);
	check(repairs() == 0);
}

REPLICA_TEST(verify_busy, "a chunk that cannot be read is given up at some time")
{
	three();
	W2->fail = BIT_ACT(CHUNK_HASH);
	check(raftblk_replica_verify(&W1->rep, now, false, 0) == 0);
	world_run(W1);
	pass(200000);
	check(W1->rep.verify.state == RAFTBLK_VERIFY_OFF);
	check(W1->rep.verify.skipped == W_CHUNKS);
}

/* Member 3 comes back, and the log no longer has the entries that it needs. */
static void behind(u32 hold)
{
	u32 i;

	three();
	W3->hold = hold;
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1), 0);
	pass(100);
	W3->cut = true;
	for (i = 0; i < 1500; i++) {
		ended(submit(W1, RAFTBLK_OP_WRITE, i % 4 * W_EXTENT, 8, i), 0);
		if (i % 100 == 0)
			pass(600);
	}
	check(W1->rep.log.first > 1000);
	W3->cut = false;
	pass(1000);
}

static void behind_refused(void)
{
	const struct raft *r = &W1->rep.raft;

	/* If it is merely away, it is left out instead. */
	check(now < r->peer[2].heard_at + r->params.election_ns);
	check(raftblk_replica_verify(&W1->rep, now, false, 0) == -EBUSY);
	check(W1->rep.verify.state == RAFTBLK_VERIFY_OFF);
}

static void behind_ends(void)
{
	world_release(W3);
	pass(5000);
	check(!W3->rep.raft.incomplete && raft_lag_is_known(&W1->rep.raft, 2));
	check(compare(false)->differ == 0 && W1->rep.verify.left_out == 0);
}

REPLICA_TEST(verify_behind, "a member that is about to catch up does not take part")
{
	/* It cannot begin while an entry is being applied. */
	behind(BIT_ACT(APPLY));
	check(W1->rep.raft.peer[2].progress == RAFT_BEHIND && !W1->rep.raft.peer[2].incomplete);
	behind_refused();
	behind_ends();
}

REPLICA_TEST(verify_incomplete, "a member that is catching up does not take part, even if its log is complete")
{
	behind(BIT_ACT(CHUNK_WRITE));
	check(W3->rep.raft.incomplete && W1->rep.raft.peer[2].incomplete);
	check(W1->rep.raft.peer[2].match == W1->rep.log.last);
	check(!raft_lag_is_known(&W1->rep.raft, 2));
	behind_refused();
	behind_ends();
}

REPLICA_TEST(verify_stop, "verify ends on request, and when the leader changes")
{
	three();
	W2->hold = BIT_ACT(CHUNK_HASH);
	check(raftblk_replica_verify(&W1->rep, now, false, 0) == 0);
	check(raftblk_replica_verify(&W1->rep, now, false, 0) == -EALREADY);
	check(raftblk_replica_verify_stop(&W1->rep, now) == 0);
	check(W1->rep.verify.status == -ECANCELED);
	check(raftblk_replica_verify_stop(&W1->rep, now) == -ENOENT);
	check(raftblk_replica_verify(&W1->rep, now, false, 0) == 0);
	W1->cut = true;
	pass(5000);
	check(W1->rep.verify.state == RAFTBLK_VERIFY_OFF && W1->rep.verify.status == -EREMOTE);
	W1->cut = false;
	world_release(W2);
	pass(2000);
}
