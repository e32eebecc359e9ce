// SPDX-License-Identifier: GPL-2.0
/*
 * The bytes of the header, for every type.  Released modules read and write them, so the numbers
 * here never change.  They are those of Documentation/internals/protocol.md.
 */
#include "../../kernel/core/msg/wire.h"
#include "unit.h"

/* A different value for each word.  Where a word has a boolean, it is 1. */
#define STATUS	0x0a1
#define INDEX	0x00000000b4b3b2b1
#define LTERM	0x08c7c6c5c4c3c2c1
#define COMMIT	0x08d7d6d5d4d3d2d1
#define CTX	0xe8e7e6e5e4e3e2e1
#define SENT	0x08f7f6f5f4f3f2f1
#define CHUNK	0x0017969594939291

struct pinned {
	u8 type, flags;
	u32 status;
	u64 index, log_term, commit, ctx, sent_at, chunk;
	struct raftblk_msg m;
};

#define ENTRY_AND_TERM	.index = INDEX, .log_term = LTERM
#define VOTE_REQ	ENTRY_AND_TERM, .vote_req = { .commit = COMMIT, .fetches = true, \
			.transfer = true, .needed = true, .needed_new = true }
#define NEEDS		.status = STATUS, .needs = { .features = CTX, .release = INDEX }

static const struct pinned pinned[] = {
	{ 1, 0x51, 1, INDEX, LTERM, COMMIT, .m = { RAFTBLK_MSG_PREVOTE_REQ, VOTE_REQ } },
	{ 2, .status = STATUS, .ctx = CTX,
	  .m = { RAFTBLK_MSG_PREVOTE_RESP, .status = STATUS, .vote_resp.asked_term = CTX } },
	{ 3, 0x51, 1, INDEX, LTERM, COMMIT, .m = { RAFTBLK_MSG_VOTE_REQ, VOTE_REQ } },
	{ 3, 0x01, .m = { RAFTBLK_MSG_VOTE_REQ, .vote_req.transfer = true } },
	{ 3, 0x10, .m = { RAFTBLK_MSG_VOTE_REQ, .vote_req.needed = true } },
	{ 4, .status = STATUS, ENTRY_AND_TERM, .ctx = CTX,
	  .m = { RAFTBLK_MSG_VOTE_RESP, .status = STATUS, ENTRY_AND_TERM,
		 .vote_resp.asked_term = CTX } },
	{ 5, 0x0f, 0xa4a3a2a1, INDEX, LTERM, COMMIT, CTX, SENT, CHUNK,
	  .m = { RAFTBLK_MSG_HEARTBEAT, ENTRY_AND_TERM,
		 .heartbeat = { .commit = COMMIT, .round = CTX, .sent_at = SENT, .behind = true,
				.owner_token = CHUNK, .owner_node = 0xa4a3a2a1, .quiet = true,
				.differ = true, .equal = true } } },
	{ 5, 0x02, .m = { RAFTBLK_MSG_HEARTBEAT, .heartbeat.differ = true } },
	{ 5, 0x04, .m = { RAFTBLK_MSG_HEARTBEAT, .heartbeat.equal = true } },
	{ 5, 0x01, .m = { RAFTBLK_MSG_HEARTBEAT, .heartbeat.quiet = true } },
	{ 6, 0xbd, 0xa4a3a2a1, INDEX, .commit = COMMIT, .ctx = CTX, .sent_at = SENT,
	  .chunk = 0x9897969500079291,
	  .m = { RAFTBLK_MSG_HEARTBEAT_RESP, .index = INDEX,
		 .ack = { .commit = COMMIT, .round = CTX, .sent_at = SENT, .askers = 0xa4a3a2a1,
			  .incomplete = true, .stuck = true, .holding = true, .wake = true,
			  .lost_blocks = true, .all_blocks = true,
			  .slow = true, .spare = true, .serves = true,
			  .zero_shift = { 0x91, 0x92 }, .caller = 0x98979695 } } },
	{ 6, .chunk = 0x10000, .m = { RAFTBLK_MSG_HEARTBEAT_RESP, .ack.slow = true } },
	{ 6, .chunk = 0x20000, .m = { RAFTBLK_MSG_HEARTBEAT_RESP, .ack.spare = true } },
	{ 6, 0x01, .m = { RAFTBLK_MSG_HEARTBEAT_RESP, .ack.wake = true } },
	{ 6, 0x04, .m = { RAFTBLK_MSG_HEARTBEAT_RESP, .ack.holding = true } },
	{ 6, 0x08, .m = { RAFTBLK_MSG_HEARTBEAT_RESP, .ack.lost_blocks = true } },
	{ 6, 0x10, .m = { RAFTBLK_MSG_HEARTBEAT_RESP, .ack.all_blocks = true } },
	{ 6, 0x20, .m = { RAFTBLK_MSG_HEARTBEAT_RESP, .ack.incomplete = true } },
	{ 7, ENTRY_AND_TERM, .commit = COMMIT, .ctx = 0xe3e2e1,
	  .m = { RAFTBLK_MSG_APPEND, ENTRY_AND_TERM,
		 .append = { .commit = COMMIT, .mark = 0xe3e2e1 } } },
	{ 8, 0xba, ENTRY_AND_TERM, .commit = COMMIT, .ctx = CTX,
	  .m = { RAFTBLK_MSG_APPEND_RESP, ENTRY_AND_TERM,
		 .ack = { .commit = COMMIT, .rejected = CTX, .incomplete = true, .stuck = true,
			  .lost_blocks = true, .all_blocks = true, .reject = true } } },
	{ 8, 0x02, .m = { RAFTBLK_MSG_APPEND_RESP, .ack.reject = true } },
	{ 8, 0x08, .m = { RAFTBLK_MSG_APPEND_RESP, .ack.lost_blocks = true } },
	{ 8, 0x10, .m = { RAFTBLK_MSG_APPEND_RESP, .ack.all_blocks = true } },
	{ 8, 0x80, .m = { RAFTBLK_MSG_APPEND_RESP, .ack.stuck = true } },
	{ 9, .index = INDEX, .m = { RAFTBLK_MSG_TIMEOUT_NOW, .index = INDEX } },
	{ 10, 0x02, .ctx = CTX, .m = { RAFTBLK_MSG_PULL_REQ, .ctx = CTX, .pull_req.blind = true } },
	{ 11, .status = STATUS, .index = INDEX, .ctx = CTX,
	  .m = { RAFTBLK_MSG_PULL_RESP, .status = STATUS, .ctx = CTX, .pull_resp.owner = INDEX } },
	{ 12, .ctx = CTX, .m = { RAFTBLK_MSG_READ_REQ, .ctx = CTX } },
	{ 13, .status = STATUS, .index = INDEX, .ctx = CTX, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_READ_RESP, .index = INDEX, .ctx = CTX,
		 .read_resp = { .machines = CHUNK, .clients_left = STATUS } } },
	{ 14, .index = INDEX, .m = { RAFTBLK_MSG_RELEASE, .index = INDEX } },
	{ 15, .status = 1, .ctx = CTX,
	  .m = { RAFTBLK_MSG_JOIN_REQ, .join_req = { .features = CTX, .look = true } } },
	{ 16, .status = STATUS, .index = INDEX, .ctx = CTX, .m = { RAFTBLK_MSG_JOIN_RESP, NEEDS } },
	{ 17, .m = { .type = RAFTBLK_MSG_CHANGE_REQ } },
	{ 18, .status = STATUS, ENTRY_AND_TERM, .ctx = CTX,
	  .m = { RAFTBLK_MSG_CHANGE_RESP, .status = STATUS, ENTRY_AND_TERM, .ctx = CTX } },
	{ 18, .status = STATUS, .index = INDEX, .ctx = CTX,
	  .m = { RAFTBLK_MSG_CHANGE_RESP, .status = STATUS, .index = INDEX, .ctx = CTX } },
	{ 19, .status = 2, .index = INDEX, .sent_at = SENT,
	  .m = { RAFTBLK_MSG_RECALL_REQ, .index = INDEX,
		 .recall_req = { .connected_at = SENT, .now = true } } },
	{ 20, 0, 0xa4a3a21f, INDEX, LTERM, COMMIT, CTX, SENT, CHUNK,
	  .m = { RAFTBLK_MSG_RECALL_RESP, ENTRY_AND_TERM,
		 .recall_resp = { .asked_life = CTX, .connected_at = CHUNK, .term = SENT,
				  .ack_term = COMMIT, .mark = 0xa4a3a2, .flags = 0x1f } } },
	{ 21, ENTRY_AND_TERM, .commit = COMMIT, .sent_at = SENT, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_SUFFIX_REQ, ENTRY_AND_TERM,
		 .vote_req = { .commit = COMMIT, .need = CHUNK, .need_term = SENT } } },
	{ 22, ENTRY_AND_TERM, .commit = COMMIT, .ctx = 0xe3e2e1, .sent_at = SENT, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_SUFFIX, ENTRY_AND_TERM,
		 .append = { .commit = COMMIT, .mark = 0xe3e2e1, .end = CHUNK, .end_term = SENT } } },
	{ 23, 0x9f, 4, INDEX, .ctx = CTX, .sent_at = SENT,
	  .log_term = 0xfc4c3c2c1, .commit = COMMIT, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_WISH, .wish = { .kind = RAFTBLK_WISH_CLOSE, .version = INDEX,
					     .clock = CHUNK, .token = COMMIT, .wait_ms = 0xc4c3c2c1,
					     .ready = true, .wary = true, .standby = true,
					     .nonce = CTX, .echo = SENT, .holding = true,
					     .stalled = true, .shared = true, .blind = true,
					     .suspends = true, .drained = true,
					     .exports = true } } },
	{ 23, 0x08, .m = { RAFTBLK_MSG_WISH, .wish.suspends = true } },
	{ 23, 0x10, .m = { RAFTBLK_MSG_WISH, .wish.drained = true } },
	{ 23, .log_term = 1ULL << 32, .m = { RAFTBLK_MSG_WISH, .wish.ready = true } },
	{ 23, .log_term = 1ULL << 33, .m = { RAFTBLK_MSG_WISH, .wish.wary = true } },
	{ 23, .log_term = 1ULL << 35, .m = { RAFTBLK_MSG_WISH, .wish.exports = true } },
	{ 23, 0x02, .m = { RAFTBLK_MSG_WISH, .wish.blind = true } },
	{ 23, 0x01, .m = { RAFTBLK_MSG_WISH, .wish.shared = true } },
	{ 23, 0x80, .m = { RAFTBLK_MSG_WISH, .wish.stalled = true } },
	{ 24, 0x0f, STATUS, INDEX, 0xc4c3c2c1, COMMIT, CTX, SENT, 0x94939291,
	  .m = { RAFTBLK_MSG_PROGRESS, .status = STATUS, .index = INDEX, .ctx = CTX,
		 .progress = { .clock = SENT, .taken = COMMIT, .dropped = 0xc4c3c2c1,
			       .owner = 0x94939291, .shared = true, .waits = true,
			       .again = true, .suspend = true } } },
	{ 24, 0x08, .m = { RAFTBLK_MSG_PROGRESS, .progress.suspend = true } },
	{ 24, 0x04, .m = { RAFTBLK_MSG_PROGRESS, .progress.again = true } },
	{ 24, 0x01, .m = { RAFTBLK_MSG_PROGRESS, .progress.shared = true } },
	{ 25, .status = 0xa4a3a2a1, .index = INDEX, .ctx = CTX, .sent_at = SENT,
	  .m = { RAFTBLK_MSG_SUBMIT, .index = INDEX,
		 .submit = { .version = CTX, .echo = SENT, .attempt = 0xa4a3a2a1 } } },
	{ 26, .status = STATUS, .index = INDEX, .commit = COMMIT, .ctx = CTX, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_GET, .ctx = CTX,
		 .get = { .sector = CHUNK, .token = INDEX, .nsect = STATUS, .commit = COMMIT } } },
	{ 27, .status = STATUS, .ctx = CTX, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_GOT, .status = STATUS, .ctx = CTX, .get.sector = CHUNK } },
	{ 28, .status = STATUS, .m = { RAFTBLK_MSG_VIEW, .view.follows = STATUS } },
	{ 32, .index = INDEX, .ctx = CTX,
	  .m = { RAFTBLK_MSG_CATCHUP_REQ, .index = INDEX, .ctx = CTX } },
	{ 33, .status = STATUS, ENTRY_AND_TERM, .ctx = CTX,
	  .m = { RAFTBLK_MSG_CATCHUP_RESP, .status = STATUS, ENTRY_AND_TERM, .ctx = CTX } },
	{ 34, .status = 1, .index = INDEX, .commit = COMMIT, .ctx = CTX, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_LIST_REQ, .index = INDEX, .ctx = CTX,
		 .list_req = { .first = CHUNK, .above = COMMIT, .blocks = true } } },
	{ 35, 0x40, STATUS, INDEX, .ctx = CTX, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_LIST_RESP, .status = STATUS, .ctx = CTX,
		 .list_resp = { .next = CHUNK, .left = INDEX, .end = true } } },
	{ 36, .status = 1, .index = INDEX, .commit = 1, .ctx = CTX, .sent_at = SENT, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_FETCH, .index = INDEX, .ctx = CTX,
		 .fetch = { .chunk = CHUNK, .skip = SENT, .urgent = true, .lost = true } } },
	{ 36, .commit = 1, .m = { RAFTBLK_MSG_FETCH, .fetch.urgent = true } },
	{ 37, .status = STATUS, .index = INDEX, .ctx = CTX, .sent_at = SENT, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_DATA, .status = STATUS, .index = INDEX, .ctx = CTX,
		 .data = { .chunk = CHUNK, .skip = SENT } } },
	{ 38, .index = INDEX, .ctx = CTX, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_VERIFY_REQ, .index = INDEX, .ctx = CTX, .verify.chunk = CHUNK } },
	{ 39, .status = STATUS, .index = INDEX, .ctx = CTX, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_VERIFY_RESP, .status = STATUS, .index = INDEX, .ctx = CTX,
		 .verify.chunk = CHUNK } },
	{ 40, .ctx = CTX, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_MEND, .ctx = CTX, .mend.chunk = CHUNK } },
	{ 41, .status = STATUS, .ctx = CTX, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_MENDED, .status = STATUS, .ctx = CTX, .mend.chunk = CHUNK } },
	{ 42, ENTRY_AND_TERM, .ctx = CTX,
	  .m = { RAFTBLK_MSG_BOUNDARY, ENTRY_AND_TERM, .ctx = CTX } },
	{ 43, 0x40, .index = INDEX, .ctx = CTX, .chunk = CHUNK,
	  .m = { RAFTBLK_MSG_BLOCKS, .ctx = CTX,
		 .list_resp = { .next = CHUNK, .left = INDEX, .end = true } } },
	{ 48, .index = INDEX, .commit = 1, .ctx = CTX,
	  .m = { RAFTBLK_MSG_GROW_REQ, .ctx = CTX,
		 .grow_req = { .sectors = INDEX, .assume_zero = true } } },
	{ 49, .status = STATUS, .index = INDEX, .ctx = CTX,
	  .m = { RAFTBLK_MSG_GROW_RESP, .status = STATUS, .ctx = CTX, .grow_resp.room = INDEX } },
	{ 50, .m = { .type = RAFTBLK_MSG_HEALTH } },
	{ 64, .m = { .type = RAFTBLK_WIRE_HELLO } },
	{ 65, .m = { .type = RAFTBLK_WIRE_CHALLENGE } },
	{ 66, .m = { .type = RAFTBLK_WIRE_RESPONSE } },
	{ 67, .m = { .type = RAFTBLK_WIRE_WELCOME } },
	{ 68, .status = STATUS, .index = INDEX, .ctx = CTX, .m = { RAFTBLK_WIRE_REFUSED, NEEDS } },
	{ 69, .m = { .type = RAFTBLK_WIRE_REMOVED } },
	{ 70, .m = { .type = RAFTBLK_WIRE_OFFER } },
	{ 71, .m = { .type = RAFTBLK_WIRE_NOISE_1 } },
	{ 72, .m = { .type = RAFTBLK_WIRE_NOISE_2 } },
	{ 73, .m = { .type = RAFTBLK_WIRE_NOISE_3 } },
	{ 74, .status = STATUS, .index = INDEX, .ctx = CTX, .m = { RAFTBLK_WIRE_VERDICT, NEEDS } },
};

static void put(u8 *header, u32 at, u32 bytes, u64 value)
{
	for (; bytes; bytes--, value >>= 8)
		header[at++] = value;
}

static void seal(u8 *header)
{
	put(header, 4, 4, raftblk_crc_except(header, 96, 4));
}

/* Make the message of @p, and the header that it must have. */
static void make(const struct pinned *p, struct raftblk_msg *m, u8 *header)
{
	memcpy(m, &p->m, sizeof(*m));
	m->from = 0x14131211;
	m->to = 0x24232221;
	m->term = 0x3837363534333231;
	m->life = 0x4847464544434241;
	memset(header, 0, 96);
	memcpy(header, "BLKW", 4);
	put(header, 8, 1, 1);
	put(header, 9, 1, p->type);
	put(header, 10, 1, p->flags);
	put(header, 20, 4, m->from);
	put(header, 24, 4, m->to);
	put(header, 28, 4, p->status);
	put(header, 32, 8, m->term);
	put(header, 40, 8, p->index);
	put(header, 48, 8, p->log_term);
	put(header, 56, 8, p->commit);
	put(header, 64, 8, p->ctx);
	put(header, 72, 8, p->sent_at);
	put(header, 80, 8, p->chunk);
	put(header, 88, 8, m->life);
	seal(header);
}

TEST(header_bytes, "header: each field of each type has its place")
{
	struct raftblk_wire_header want, got;
	struct raftblk_msg m, back;
	u32 i;

	for (i = 0; i < ARRAY_SIZE(pinned); i++) {
		make(&pinned[i], &m, (u8 *)&want);
		CHECK_EQ(raftblk_wire_encode(&m, NULL, NULL, &got, sizeof(got)), 96);
		if (memcmp(&want, &got, 96))
			unit_fail(__FILE__, __LINE__, "row %u, type %u", i, pinned[i].type);
		if (raftblk_wire_check_header(&want))
			continue;	/* it needs a body */
		CHECK_EQ(raftblk_wire_decode(&want, NULL, &back, NULL, 0), 0);
		CHECK(!memcmp(&m, &back, sizeof(m)));
	}
}

TEST(header_complete, "header: no type and no field is missing from the pinned ones")
{
	const struct pinned *end = pinned + ARRAY_SIZE(pinned), *p;
	u32 type, i;

	for (type = 0; type < 256; type++) {
		const struct raftblk_msg_kind *kind = raftblk_msg_kind(type);

		for (p = pinned; p < end && p->type != type; p++)
			;
		CHECK_EQ(p < end, kind != NULL);
		for (i = 0; kind && i < kind->nr_fields; i++)
			CHECK(raftblk_msg_get(&p->m, &kind->field[i]));
	}
}

TEST(header_unused, "header: words that a type does not use are ignored")
{
	const struct pinned clean = { 12, .ctx = CTX, .m = { RAFTBLK_MSG_READ_REQ, .ctx = CTX } };
	const struct pinned dirty = { 12, 0xff, STATUS, INDEX, LTERM, COMMIT, CTX, SENT, CHUNK,
				      .m = clean.m };
	struct raftblk_wire_header h;
	struct raftblk_msg m, back;

	make(&dirty, &m, (u8 *)&h);
	CHECK_EQ(raftblk_wire_decode(&h, NULL, &back, NULL, 0), 0);
	CHECK_EQ(back.ctx, CTX);
	CHECK(!back.status && !back.index && !back.log_term && !raftblk_msg_top_index(&back));
}
