// SPDX-License-Identifier: GPL-2.0
/* The history: a member that was away fetches the blocks that it has missed, and no others. */
#include "peers.h"

#define TIB_SECTORS	(1ULL << 31)
#define ROOM_SECTORS	(65 << 11)	/* what 'create' of release 0.1 leaves for the map of 1 TiB */

static u8 disk[4][ROOM_SECTORS * 512];

static void give_room(struct world *w, u64 sectors)
{
	memset(disk[w->id], 0, sectors * 512);
	w->history = disk[w->id];
	w->super.vmap_start = W_MAP_START;
	w->super.data_start = W_MAP_START + sectors;
}

static void three_with(u64 room, u64 features)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UPGRADE, .features = features };
	struct raftblk_greeting g;
	u32 i;

	make_all(3);
	for_each_world(w) {
		w->params.idle_ckpt_ns = 10 * MS;
		w->params.survey_blocks = 64;	/* four windows */
		give_room(w, room);
	}
	start_made();
	lead(W1);
	for (i = 2; i <= 3; i++) {
		g = greeting_for(&world[i].rep.raft, now, 1);
		check(raftblk_replica_greeted(&W1->rep, now, i, &g));
	}
	pass(1500);
	check(change_now(W1, &c) == 0);
	check(open_now(W1, &(struct raftblk_open){ }) == 0);
	for (i = 0; i < W_CHUNKS; i++)
		ended(submit(W1, RAFTBLK_OP_WRITE, i * W_EXTENT, W_EXTENT, 0xee), 0);
	pass(1000);
}

static void three(void)
{
	three_with(256, RAFTBLK_FEATURES);
}

/* Write the third block of each chunk, more often than the log has entries. */
static void scatter(void)
{
	static u8 fill;
	u32 i;

	for (i = 0; i < W_ENTRIES + 200; i++) {
		ended(submit(W1, RAFTBLK_OP_WRITE, i % W_CHUNKS * W_EXTENT + 16, 8, ++fill), 0);
		if (i % 100 == 0)
			pass(100);
	}
	pass(1000);
}

/* @w comes back.  Return how many blocks all members have read until it has everything. */
static u64 comes_back(struct world *w)
{
	u32 i, before = events(w, RAFTBLK_EVENT_CATCHUP_END);

	for (i = 1; i <= 3; i++)
		world[i].blocks_read = 0;
	world_start(w);
	pass(8000);
	check(events(w, RAFTBLK_EVENT_CATCHUP_END) == before + 1);
	check(w->rep.applied.index == W1->rep.applied.index);
	check(!memcmp(W1->data, w->data, sizeof(w->data)));
	return W1->blocks_read + W2->blocks_read + W3->blocks_read;
}

#define MISSED	W_CHUNKS		/* only the source reads them */
#define ALL	(2 * W_VOLUME / RAFTBLK_BLOCK_SECTORS)

REPLICA_TEST(missed_only, "a member that was away reads and fetches only what it has missed")
{
	three();
	world_crash(W3);
	scatter();
	check(comes_back(W3) == MISSED);
	check(W3->rep.catchup.source == 2 && W2->count[RAFTBLK_ACT_HISTORY_READ]);
	check(!memcmp(W1->version, W3->version, sizeof(W1->version)));
	check(W2->rep.survey.nr == 1);
	pass(30000);
	check(!W2->rep.survey.nr);
}

REPLICA_TEST(missed_feature_off, "without the feature, no history is written or asked for")
{
	three_with(256, RAFTBLK_FEATURE_SECTIONS);
	world_crash(W3);
	scatter();
	check(comes_back(W3) == ALL);
	check(!W1->count[RAFTBLK_ACT_HISTORY_WRITE] && W3->rep.catchup.sources == 1);
}

REPLICA_TEST(missed_source_restarts, "the history survives a crash of the source")
{
	three();
	world_crash(W3);
	scatter();
	world_crash(W2);
	W2->map_saved = W2->rep.applied.index;
	world_start(W2);
	lead(W1);
	pass(3000);
	scatter();
	check(comes_back(W3) == MISSED && W3->rep.catchup.source == 2);
}

REPLICA_TEST(missed_gap, "if the history of one source has a gap, another source is asked")
{
	three();
	world_crash(W3);
	scatter();
	W2->fail = BIT_ACT(HISTORY_READ);
	check(comes_back(W3) == MISSED && W3->rep.catchup.source == 1);
}

REPLICA_TEST(missed_read_lost, "a read of the history that is never answered stops nothing")
{
	three();
	world_crash(W3);
	scatter();
	W2->hold = BIT_ACT(HISTORY_READ);
	check(comes_back(W3) == MISSED && W3->rep.catchup.source == 1);
	check(!events(W2, RAFTBLK_EVENT_DISK_STUCK));
}

REPLICA_TEST(missed_no_memory, "a survey waits for memory, and forgets no block meanwhile")
{
	three();
	world_crash(W3);
	scatter();
	spare_refusals = 10;
	check(comes_back(W3) == MISSED && !spare_refusals);
}

REPLICA_TEST(missed_too_much, "if more was missed than the history has, the version map takes over")
{
	three_with(24, RAFTBLK_FEATURES);
	world_crash(W3);
	scatter();
	check(W1->count[RAFTBLK_ACT_HISTORY_WRITE] && comes_back(W3) == ALL);
}

REPLICA_TEST(missed_lost_stays, "a lost block that was not fetched is still lost")
{
	three();
	world_crash(W3);
	scatter();
	raftblk_lost_add(&W3->ckpt[0].lost, 5, 1, 1, 1);
	raftblk_lost_add(&W3->ckpt[1].lost, 5, 1, 1, 1);
	W3->data[5 * W_EXTENT * 512] = 0;
	world_start(W3);
	pass(8000);
	check(events(W3, RAFTBLK_EVENT_CATCHUP_END) == 1);
	check(W3->count[RAFTBLK_ACT_REPAIR_WRITE] == 1 && W3->data[5 * W_EXTENT * 512] == 0xee);
}

/* ---- four million writes on 1 TiB ---- */

#define WRITES		4000000
#define BLOCKS		(TIB_SECTORS / RAFTBLK_BLOCK_SECTORS)

static u64 written[BLOCKS / 64], versions[TIB_SECTORS / 8192];

/* Give W1 the history and the map of random writes, the entries after the first. */
static void write_at_random(void)
{
	struct raftblk_history_page page;
	u64 index, block = 1, nr;
	u32 at;

	for (nr = 0; nr <= raftblk_history_page_of(WRITES + 1); nr++) {
		raftblk_history_clear(&page, 0);
		for (at = 0; at < RAFTBLK_HISTORY_PAGE_SPANS; at++) {
			index = nr * RAFTBLK_HISTORY_PAGE_SPANS + at;
			if (index < 2 || index > WRITES + 1)
				continue;
			block = block * 6364136223846793005ULL + 1442695040888963407ULL;
			raftblk_history_set(&page, at, raftblk_span_of(&(struct raftblk_entry){
				.op = RAFTBLK_OP_WRITE, .sector = (block >> 36) * 8, .nsect = 8 }));
			written[block >> 42] |= 1ULL << (block >> 36) % 64;
			versions[block >> 46] = index;
		}
		raftblk_history_seal(&page, W1->super.uuid, nr);
		memcpy(W1->history + (raftblk_history_run(&W1->super, nr, 1).sector - W_MAP_START) *
		       512, &page, sizeof(page));
	}
}

REPLICA_TEST(missed_tib, "of four million writes on 1 TiB, each block is listed once, at little cost")
{
	static struct raftblk_vmap_block blocks[ARRAY_SIZE(versions) / RAFTBLK_VMAP_VERSIONS + 1];
	struct raftblk_msg ask = { .type = RAFTBLK_MSG_LIST_REQ, .index = WRITES + 1,
				   .list_req = { .above = 1, .blocks = true } }, m = { };
	u64 chunk, wrong = 0;
	u32 i;

	world_make(1, 3);
	world_start(W1);
	give_room(W1, ROOM_SECTORS);
	W1->super.data_sectors = TIB_SECTORS;
	W1->super.extent_sectors = 8192;
	write_at_random();
	/* The world has no room for that much data, but a list needs none. */
	W1->rep.super = W1->super;
	W1->rep.applied.volume_sectors = TIB_SECTORS;
	W1->rep.apply.next = WRITES + 2;
	W1->rep.history.saved = WRITES + 1;
	world_history_found(W1);
	raftblk_vmap_init(&W1->vmap, &W1->super, versions, blocks);
	while (!m.list_resp.end) {
		ask.ctx++;
		W1->nr_msg = 0;
		tell(ask, 3);
		m = sent(RAFTBLK_MSG_BLOCKS);
		CHECK(m.type && m.list_resp.next > ask.list_req.first);
		for (i = 0; i < m.nr; i++) {
			chunk = raftblk_listed_chunk(&m, i);
			wrong += raftblk_listed_blocks(&m, i) != written[chunk];
			written[chunk] = 0;
		}
		if (!ask.list_req.first)
			check(m.list_resp.left > WRITES * 0.99 && m.list_resp.left <= WRITES);
		ask.list_req.first = m.list_resp.next;
	}
	for (chunk = 0; chunk < ARRAY_SIZE(written); chunk++)
		wrong += !!written[chunk];
	printf("# %llu MiB of the history were read\n", (unsigned long long)W1->history_read >> 8);
	check(!wrong && W1->history_read < WRITES / 10);
}

/* ---- the format ---- */

TEST(history_place, "history: it stays in its place while the volume grows a little, and never meets the map")
{
	struct raftblk_super s = { .vmap_start = 4096, .data_start = 4096 + ROOM_SECTORS,
				   .extent_sectors = 8192, .data_sectors = TIB_SECTORS };
	const u64 room = raftblk_history_room(&s), first = raftblk_history_run(&s, 0, 1).sector;

	CHECK(room * RAFTBLK_HISTORY_PAGE_SPANS > WRITES);
	CHECK_EQ(raftblk_history_run(&s, 3 * room - 2, 8).pages, 2);
	CHECK_EQ(raftblk_history_run(&s, room - 1, 8).sector + 8, s.data_start);
	for (; s.data_sectors < 4 * TIB_SECTORS; s.data_sectors += TIB_SECTORS)
		CHECK_EQ(raftblk_history_run(&s, room, 1).sector, first);
	s.data_sectors = 10 * TIB_SECTORS;
	CHECK_EQ(raftblk_history_run(&s, 0, 1).sector, s.vmap_start + raftblk_vmap_sectors(&s));
	s.data_sectors = raftblk_vmap_reach(&s);
	CHECK_EQ(raftblk_history_run(&s, 0, 1).pages, 0);
}

TEST(history_page, "history: a sector that is torn, old or foreign is unknown, and the others count")
{
	static const u8 uuid[16] = { 1 }, other[16] = { 2 };
	struct raftblk_history_page page = { }, read;

	raftblk_history_seal(&page, uuid, 7);
	read = page;
	read.sector[1].span[3] = 1;
	raftblk_history_check(&read, uuid, 7);
	CHECK_EQ(raftblk_history_get(&read, RAFTBLK_HISTORY_SPANS - 1), 0);
	CHECK_EQ(raftblk_history_get(&read, RAFTBLK_HISTORY_SPANS), RAFTBLK_SPAN_UNKNOWN);
	CHECK_EQ(raftblk_history_get(&read, 2 * RAFTBLK_HISTORY_SPANS), 0);
	read = page;
	raftblk_history_check(&read, uuid, 8);
	CHECK_EQ(raftblk_history_get(&read, 0), RAFTBLK_SPAN_UNKNOWN);
	read = page;
	raftblk_history_check(&read, other, 7);
	CHECK_EQ(raftblk_history_get(&read, 0), RAFTBLK_SPAN_UNKNOWN);
}

TEST(history_span, "history: a span has every block that an entry touches, or is unknown")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .sector = 15, .nsect = 2 };

	CHECK_EQ(raftblk_span_first(raftblk_span_of(&e)), 1);
	CHECK_EQ(raftblk_span_end(raftblk_span_of(&e)), 3);
	e.nsect = ~0U;
	CHECK_EQ(raftblk_span_of(&e), RAFTBLK_SPAN_UNKNOWN);
	e = (struct raftblk_entry){ .op = RAFTBLK_OP_WRITE, .sector = 1ULL << 46, .nsect = 1 };
	CHECK_EQ(raftblk_span_of(&e), RAFTBLK_SPAN_UNKNOWN);
	e.op = RAFTBLK_OP_RESIZE;
	CHECK_EQ(raftblk_span_of(&e), 0);
}

TEST(history_under_map, "history: where the map has grown into it, no extent counts as written")
{
	const struct raftblk_super s = { .extent_sectors = 8, .data_sectors = 80 };
	struct raftblk_history_page page = { };
	struct raftblk_vmap_block block = { };
	struct raftblk_vmap v;
	u64 version[10] = { };

	raftblk_history_seal(&page, s.uuid, 1);
	raftblk_vmap_init(&v, &s, version, &block);
	raftblk_vmap_load(&v, 0, &page, &page, 99);
	CHECK(!v.vague && !version[0]);
	page.sector[7].span[0] = 1;
	raftblk_vmap_load(&v, 0, &page, &page, 99);
	CHECK(v.vague && version[0] == 99);
}
