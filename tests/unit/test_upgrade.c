// SPDX-License-Identifier: GPL-2.0
/* Switching features on: who has to have them, the mark on the disk, and members that were away. */
#include "../../kernel/core/base/crc.h"
#include "../../kernel/core/replica/internal.h"
#include "peers.h"

#define ON	RAFTBLK_FEATURE_SECTIONS

static bool greet(struct world *w, const struct world *peer)
{
	struct raftblk_greeting g = greeting_for(&peer->rep.raft, now, w->id);

	g.features = w->params.features & peer->params.features;
	return raftblk_replica_greeted(&w->rep, now, peer->id, &g);
}

static void restart_with(struct world *w, u64 features)
{
	world_stop(w);
	w->params.features = features;
	world_start(w);
	pass(300);
}

static int upgrade_now(struct world *w, u32 *who)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UPGRADE, .features = ON };
	int status = change_now(w, &c);

	*who = c.who;
	return status;
}

static void three_that_have_met(void)
{
	open_with_catchup();
	check(greet(W1, W2) && greet(W1, W3));
	pass(1500);
}

static bool has_hash_key(const struct world *w, u64 word)
{
	struct raftblk_hash_key key = raftblk_replica_hash_key(&w->rep);

	return key.word[0] == word && key.word[1] == ~word;
}

REPLICA_TEST(upgrade, "an upgrade marks each disk, keeps the key of the hashes, and can be repeated")
{
	u64 last;
	u32 i, who;

	three_that_have_met();
	W1->rep.params.hash_key = (struct raftblk_hash_key){ { 77, ~77ULL } };
	check(!W1->rep.ini.features && !W1->count[RAFTBLK_ACT_MARK]);
	check(upgrade_now(W1, &who) == 0);
	pass(1000);
	for (i = 1; i <= 3; i++) {
		check(world[i].super.incompat == ON && world[i].count[RAFTBLK_ACT_MARK] == 1);
		check(world[i].rep.ini.features == ON && has_hash_key(&world[i], 77));
		check(events(&world[i], RAFTBLK_EVENT_UPGRADED) == 1);
	}
	last = W1->rep.log.last;
	check(upgrade_now(W1, &who) == 0 && W1->rep.log.last == last);
	/* The key no longer depends on what a member derives from the volume's key. */
	W2->params.hash_key.word[0] = 1;
	restart_with(W2, ON);
	check(W2->rep.ini.features == ON && has_hash_key(W2, 77));
}

REPLICA_TEST(upgrade_refused, "an upgrade names the member that lacks the feature, or is away")
{
	u32 who;

	open_with_catchup();
	pass(1500);
	check(greet(W1, W2));
	check(upgrade_now(W1, &who) == -EHOSTDOWN && who == 3);
	restart_with(W3, 0);
	check(greet(W1, W3));
	check(upgrade_now(W1, &who) == -EPROTONOSUPPORT && who == 3);
	restart_with(W3, ON);
	check(greet(W1, W3));
	W2->cut = true;
	pass(1500);
	check(upgrade_now(W1, &who) == -EHOSTDOWN && who == 2);
	check(!W1->super.incompat && !W2->super.incompat && !W3->super.incompat);
	W2->cut = false;
	pass(1500);
	check(upgrade_now(W1, &who) == 0);
}

REPLICA_TEST(upgrade_marks_first, "no record is written while the disk is being marked")
{
	struct raftblk_req *req;
	u32 who, records;

	three_that_have_met();
	W2->hold = BIT_ACT(MARK);
	records = W2->count[RAFTBLK_ACT_LOG_WRITE];
	check(upgrade_now(W1, &who) == 0);
	req = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 1);
	pass(100);
	ended(req, 0);
	check(W2->count[RAFTBLK_ACT_LOG_WRITE] == records);
	world_release(W2);
	pass(100);
	check(W2->rep.log.durable == W1->rep.log.last);
}

REPLICA_TEST(upgrade_mark_fails, "a member that cannot mark its disk stops, and stores nothing")
{
	u64 durable;
	u32 who;

	three_that_have_met();
	W2->fail = BIT_ACT(MARK);
	durable = W2->rep.log.durable;
	check(upgrade_now(W1, &who) == 0);
	check(W2->rep.fault == -EIO && W2->rep.log.durable == durable);
}

REPLICA_TEST(upgrade_shuts_out, "after an upgrade, peers and joiners without the feature are refused")
{
	struct raftblk_change join = {
		.kind = RAFTBLK_CHANGE_JOIN, .member.addr = { 4, 7789, { 9 } },
		.member.incarnation = { 9 },
	};
	u32 who;

	three_that_have_met();
	check(upgrade_now(W1, &who) == 0);
	W3->params.features = 0;
	check(!greet(W1, W3) && greet(W1, W2));
	check(change_now(W1, &join) == -EPROTONOSUPPORT && W1->rep.raft.config.nr == 3);
	join.features = ON;
	check(change_now(W1, &join) == 0);
}

REPLICA_TEST(upgrade_alone, "the only member switches on what its disk is marked with, and no more")
{
	world_make(1, 1);
	world_start(W1);
	pass(2000);
	check(W1->rep.raft.role == RAFT_LEADER && !W1->rep.ini.features);
	W1->super.incompat = ON;
	restart_with(W1, ON);
	pass(2000);
	check(W1->rep.ini.features == ON && W1->rep.applied.sections.bytes);
}

REPLICA_TEST(upgrade_boundary, "a member that fell behind gets long sections with its boundary")
{
	static __le64 list[RAFTBLK_SECTIONS_ENTRY_BYTES / 8];
	static u8 content[4000];
	u32 i, who, bytes;
	u64 index;

	three_that_have_met();
	world_crash(W3);
	check(upgrade_now(W1, &who) == 0);
	for (i = 0; i < 9; i++) {
		memset(content, i + 1, sizeof(content));
		bytes = raftblk_section_encode(list, 100 + i, content, sizeof(content));
		raftblk_replica_wake(&W1->rep, now);
		check(raftblk_sections_propose(&W1->rep, 0, list, bytes, &index) ==
		      (i < 8 ? 0 : -E2BIG));
		world_run(W1);
		pass(300);
	}
	for (i = 0; i < 1500; i++) {
		ended(submit(W1, RAFTBLK_OP_WRITE, i % 16 * 8, 8, i), 0);
		if (i % 100 == 0)
			pass(100);
	}
	W3->hold = BIT_ACT(MARK);
	world_start(W3);
	pass(1000);
	check(world_held(W3, RAFTBLK_ACT_MARK, 0) >= 0 && !W3->rep.raft.incomplete);
	world_release(W3);
	pass(3000);
	check(events(W3, RAFTBLK_EVENT_CATCHUP_END) == 1 && W3->super.incompat == ON);
	check(W3->rep.applied.sections.bytes > 32000 && W3->rep.ini.features == ON);
	check(!memcmp(&W3->rep.applied.sections, &W1->rep.applied.sections,
		      sizeof(W1->rep.applied.sections)));
}

static void sections_entry(u64 features, u8 fill)
{
	struct raftblk_entry e = {
		.op = RAFTBLK_OP_SECTIONS, .term = W1->rep.raft.term, .sector = features,
		.bytes = 512, .payload = world_payload(512, fill),
	};

	e.crc = raftblk_crc(e.payload->data, e.bytes);
	append_after(W1->rep.log.last, &e);
}

REPLICA_TEST(upgrade_doubted, "an entry with damaged sections or an unknown feature is not stored")
{
	u64 last;

	follow(2);
	last = W1->rep.log.last;
	sections_entry(ON, 0x55);
	sections_entry(ON | 1ULL << 40, 0);
	check(events(W1, RAFTBLK_EVENT_REFUSED) == 2);
	check(W1->rep.log.last == last && !W1->super.incompat);
	sections_entry(ON, 0);
	check(W1->rep.log.durable == last + 1 && W1->super.incompat == ON);
}
