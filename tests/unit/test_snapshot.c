// SPDX-License-Identifier: GPL-2.0
/* Snapshots: what chance hardly ever shows in the simulator. */
#include "../../kernel/core/format/snapshot.h"
#include "../../userspace/port/format_user.h"
#include "world.h"

#define VOTER	(RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW)

static const struct raftblk_point end = { .index = 20, .term = 3 };
static struct raftblk_config config;
static struct raftblk_ckpt ckpt;

/* Node 2 of three voters and a learner.  Node i is on machine 10 * i. */
static struct raftblk_snapshot_facts good(void)
{
	memset(&ckpt, 0, sizeof(ckpt));
	config = (struct raftblk_config){ .index = 7, .nr = 4, .next_id = 5 };
	for (u32 i = 0; i < config.nr; i++)
		config.member[i] = (struct raftblk_member){
			.id = i + 1, .flags = i < 3 ? VOTER : 0, .machine = 10 * (i + 1),
			.incarnation = { i + 1 }, .addr = { .family = 4, .port = 1, .ip = { i } },
		};
	return (struct raftblk_snapshot_facts){
		.last = end, .ckpt = &ckpt, .config = &config, .node_id = 2,
	};
}

TEST(snapshot_counts, "snapshot: each flaw keeps a copy from counting")
{
	struct raftblk_snapshot_facts f = good();

	CHECK(raftblk_snapshot_counts(&f, end));
#define FLAW(how) do { f = good(); how; CHECK(!raftblk_snapshot_counts(&f, end)); } while (0)
	FLAW(f.last.index--);
	FLAW(f.last.index++);
	FLAW(f.last.term--);
	FLAW(f.proof = end);
	FLAW(ckpt.flags = RAFTBLK_CKPT_F_INCOMPLETE);
	FLAW(ckpt.lost.nr = 1);
	FLAW(config.member[3].flags = RAFTBLK_MEMBER_NEW);
	FLAW(config.member[0].machine = 20);
	FLAW(config.index = end.index + 1);
	FLAW(f.node_id = 4);
	FLAW(f.node_id = 5);
#undef FLAW
}

TEST(snapshot_founders, "snapshot: founders keep only each other, and no promises")
{
	struct raftblk_snapshot_facts f = good();
	const struct raftblk_config *c = &ckpt.applied.config;

	ckpt.promise[0] = (struct raftblk_promise){ .id = 3, .life = 1, .term = 9 };
	CHECK_EQ(raftblk_ckpt_founder(&ckpt, &f, (u32[]){ 10, 30 }, 2), -EINVAL);
	CHECK_EQ(raftblk_ckpt_founder(&ckpt, &f, (u32[]){ 20, 40 }, 2), -EINVAL);
	CHECK_EQ(raftblk_ckpt_founder(&ckpt, &f, (u32[]){ 20, 20 }, 2), -EINVAL);
	CHECK_EQ(raftblk_ckpt_founder(&ckpt, &f, NULL, 0), -EINVAL);
	CHECK(!c->nr && ckpt.promise[0].id);
	CHECK_EQ(raftblk_ckpt_founder(&ckpt, &f, (u32[]){ 30, 20 }, 2), 0);
	CHECK(c->nr == 2 && c->index == end.index && c->next_id == 5);
	CHECK(!memcmp(c->member, config.member + 1, 2 * sizeof(c->member[0])));
	CHECK(!ckpt.promise[0].id);
}

TEST(snapshot_founder_alone, "snapshot: no founder of a clone is alone")
{
	struct raftblk_snapshot_facts f = good();

	raftblk_config_set_alone(&config, 2, 1);
	CHECK_EQ(raftblk_ckpt_founder(&ckpt, &f, (u32[]){ 30, 20 }, 2), 0);
	CHECK(!raftblk_config_alone_id(&ckpt.applied.config));
}

static void note(struct raftblk_config_trail *t, u64 index, u32 next_id)
{
	struct raftblk_disk_config d;

	config.next_id = next_id;
	raftblk_config_encode(&config, &d);
	raftblk_config_trail_note(t, index, &d);
}

TEST(snapshot_trail, "snapshot: a configuration that is cut or too old is not in force")
{
	struct raftblk_config_trail t = { .newest = *good().config };

	note(&t, 6, 66);
	CHECK_EQ(t.newest.next_id, 5);
	note(&t, 8, 88);
	note(&t, 12, 99);
	raftblk_config_trail_note(&t, 13, NULL);
	CHECK(t.newest.index == 12 && t.newest.next_id == 99);
	raftblk_config_trail_note(&t, 12, NULL);
	CHECK(t.newest.index == 8 && t.newest.next_id == 88);
}

static int decoded(enum raftblk_pause_op op, u64 nonce, u32 to)
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_PAUSE, .pause_op = op, .nonce = nonce, .to = to,
	};
	struct raftblk_wire_change d;
	int err;

	raftblk_change_encode(&c, &d);
	err = raftblk_change_decode(&c, &d, sizeof(d));
	CHECK(err || (d.kind == 17 && c.pause_op == op && c.nonce == nonce && c.to == to));
	return err;
}

TEST(snapshot_wire, "snapshot: questions about a pause that are not valid are refused")
{
	CHECK(!decoded(RAFTBLK_PAUSE_BEGIN, ~0ULL, RAFTBLK_MAX_MEMBERS));
	CHECK(!decoded(RAFTBLK_PAUSE_AWAIT, 1, 70000));
	CHECK(!decoded(RAFTBLK_PAUSE_DONE, 1, 0));
	CHECK(decoded(RAFTBLK_PAUSE_BEGIN, 0, 3));
	CHECK(decoded(RAFTBLK_PAUSE_BEGIN, 1, RAFTBLK_MAX_MEMBERS + 1));
	CHECK(decoded(RAFTBLK_PAUSE_AWAIT, 1, 0));
	CHECK(decoded(0, 1, 1));
	CHECK(decoded(RAFTBLK_PAUSE_DONE + 1, 1, 1));
}

REPLICA_TEST(snapshot_no_pool, "snapshot: a volume that is in no pool cannot be paused")
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_PAUSE, .pause_op = RAFTBLK_PAUSE_BEGIN, .nonce = 1,
	};

	start_led(3);
	check(change_now(W1, &c) == -EOPNOTSUPP);
}
