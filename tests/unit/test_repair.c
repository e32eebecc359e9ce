// SPDX-License-Identifier: GPL-2.0
/* Read repair: one member, whose peers are played by the test. */
#include "peers.h"

#define FIRST	W_EXTENT		/* the first two blocks of the second chunk */
#define SECOND	(W_EXTENT + 8)

/* This member's disk can read nothing. */
static void disk_fails(void)
{
	follow(5);
	W1->fail = BIT_ACT(READ) | BIT_ACT(REPAIR_LOOK);
}

/* The leader answers, so the read goes to the disk. */
static struct raftblk_req *read_at(u64 sector, u32 nsect)
{
	struct raftblk_req *req = submit(W1, RAFTBLK_REQ_READ, sector, nsect, 0);

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_READ_RESP, .index = 5,
				   .ctx = sent(RAFTBLK_MSG_READ_REQ).ctx }, 2);
	return req;
}

static struct raftblk_req *read_from(u64 sector, u32 nsect)
{
	struct raftblk_req *req = read_at(sector, nsect);

	check(req->state == RAFTBLK_REQ_BROKEN);
	return req;
}

static struct raftblk_req *broken_read(void)
{
	struct raftblk_req *req;

	disk_fails();
	req = read_from(FIRST, 1);
	check(sent(RAFTBLK_MSG_FETCH).fetch.chunk == 1);
	check(sent(RAFTBLK_MSG_FETCH).fetch.lost);
	return req;
}

static u32 asked(void)
{
	return sent(RAFTBLK_MSG_FETCH).to;
}

static void refuse(u32 from, u32 status)
{
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_DATA, .data.chunk = 1, .status = status,
				   .ctx = sent(RAFTBLK_MSG_FETCH).ctx }, from);
}

static u8 first_byte(const struct raftblk_req *req)
{
	return *(const u8 *)(req + 1);
}

REPLICA_TEST(repair, "an unreadable block is read from another member and written again")
{
	struct raftblk_req *req = broken_read();

	data_from(5 - asked(), 1, 5, 0x66);	/* this member was not asked */
	check(W1->count[RAFTBLK_ACT_REPAIR_WRITE] == 0);
	data_from(asked(), 1, 5, 0x77);
	check(W1->count[RAFTBLK_ACT_REPAIR_WRITE] == 1 && W1->data[FIRST * 512] == 0x77);
	check(first_byte(req) == 0x77 && W1->rep.repair.blocks == 1);
	check(events(W1, RAFTBLK_EVENT_READ_REPAIRED) == 1);
	ended(req, 0);
}

REPLICA_TEST(repair_no_write, "a block that cannot be written can still be read")
{
	struct raftblk_req *req = broken_read();

	W1->fail |= BIT_ACT(REPAIR_WRITE);
	data_from(asked(), 1, 5, 0x77);
	check(first_byte(req) == 0x77 && !W1->rep.fault && W1->rep.repair.failed == 1);
	check(events(W1, RAFTBLK_EVENT_REPAIR_FAILED) == 1);
	ended(req, 0);
}

REPLICA_TEST(repair_lost, "a block is lost only if all members have lost it")
{
	struct raftblk_req *req = broken_read();
	u32 first = asked();

	refuse(first, EAGAIN);
	pass(200);
	check(asked() == 5 - first);
	refuse(asked(), EIO);
	pass(2000);			/* the first member does not answer */
	check(req->state == RAFTBLK_REQ_BROKEN && asked() == first);
	refuse(first, EIO);
	check(events(W1, RAFTBLK_EVENT_BLOCKS_LOST) == 1);
	ended(req, -EIO);
}

REPLICA_TEST(repair_deadline, "a read does not wait forever for members that do not answer")
{
	struct raftblk_req *req = broken_read();

	pass(29000);
	check(req->state == RAFTBLK_REQ_BROKEN);
	pass(2000);
	ended(req, -EIO);
}

#define NODE_2	(1U << 1)	/* in W1->unready */
#define NODE_3	(1U << 2)

REPLICA_TEST(repair_queue, "queued reads wait together for members that cannot be reached")
{
	struct raftblk_req *req[8];
	u32 i;

	disk_fails();
	for (i = 0; i < ARRAY_SIZE(req); i++)
		req[i] = read_from(FIRST + 8 * i, 1);
	W1->unready = NODE_2 | NODE_3;
	pass(29000);
	for (i = 0; i < ARRAY_SIZE(req); i++)
		check(req[i]->state == RAFTBLK_REQ_BROKEN);
	pass(2000);
	for (i = 0; i < ARRAY_SIZE(req); i++)
		ended(req[i], -EIO);
}

REPLICA_TEST(repair_queue_busy, "a read that has waited long still waits for a link that is busy")
{
	struct raftblk_req *req;

	disk_fails();
	W1->hold = BIT_ACT(REPAIR_LOOK);
	W1->unready = NODE_3;
	req = read_from(FIRST, 1);
	pass(20000);
	W1->unready = 0;
	pass(11000);
	W1->unready = NODE_3;
	world_complete(W1, 0);
	refuse(2, EIO);
	pass(29000);
	W1->unready = 0;
	pass(1);
	data_from(3, 1, 5, 0x77);
	check(first_byte(req) == 0x77);
	ended(req, 0);
}

REPLICA_TEST(repair_no_timeout, "without an I/O timeout, only the repair limits a read that waits for it")
{
	struct raftblk_req *req = broken_read();

	W1->rep.ini.params.look_ns = 5000 * MS;
	raftblk_ini_set_io_timeout(&W1->rep.ini, now, 0);
	pass(6000);
	data_from(asked(), 1, 5, 0x77);
	ended(req, 0);
}

REPLICA_TEST(repair_slow_error, "the I/O timeout starts again when the disk reports a read error")
{
	struct raftblk_req *req;

	disk_fails();
	W1->hold = BIT_ACT(READ);
	raftblk_ini_set_io_timeout(&W1->rep.ini, now, 10000 * MS);
	req = read_at(FIRST, 1);
	pass(11000);
	W1->hold = 0;
	world_complete(W1, 0);
	data_from(asked(), 1, 5, 0x77);
	ended(req, 0);
}

REPLICA_TEST(repair_slow_disk, "the time that the disk takes to find bad blocks does not count")
{
	struct raftblk_req *req;

	disk_fails();
	W1->hold = BIT_ACT(REPAIR_LOOK);
	req = read_from(FIRST, 1);
	pass(31000);
	world_complete(W1, 0);
	data_from(asked(), 1, 5, 0x77);
	check(first_byte(req) == 0x77);
	ended(req, 0);

	/* Nobody waits for this one. */
	W1->rep.lost.list = (struct raftblk_lost){ .nr = 1, .at[0] = { .chunk = 1, .blocks = 1 } };
	raftblk_replica_connected(&W1->rep, now, 3);
	pass(3000);
	world_complete(W1, 0);
	data_from(asked(), 1, 5, 0x78);
	check(W1->data[FIRST * 512] == 0x78 && !W1->rep.lost.list.nr);
}

/* Node 2 has lost these blocks as well.  It answers the newest question, unless it has done so. */
static void node_2_answers(u64 lost)
{
	const struct raftblk_msg m = sent(RAFTBLK_MSG_FETCH);
	const struct raftblk_wire_fetch *f = m.body;
	u64 want = (f->hash[0] ? 0 : 1) + (f->hash[1] ? 0 : 2);

	if (m.to != 2 || W1->rep.repair.slot[0].req.state != RAFTBLK_CHUNK_ASKED)
		return;
	if (want & lost)
		refuse(2, EIO);
	else
		blocks_from(2, m.ctx, 1, want, 5, 0x70 + want);
}

/* Node 3 does not answer.  Wait up to @ms for the read. */
static void wait_for_node_2(const struct raftblk_req *req, u64 lost, u32 ms)
{
	while (ms-- && req->state == RAFTBLK_REQ_BROKEN) {
		node_2_answers(lost);
		pass(1);
	}
}

REPLICA_TEST(repair_half, "a member repairs the blocks that it has while another one does not answer")
{
	struct raftblk_req *both, *second;

	disk_fails();
	both = read_from(FIRST, 16);
	second = read_from(SECOND, 1);
	wait_for_node_2(second, 1, 40000);
	check(W1->rep.repair.blocks == 1 && first_byte(second) == 0x72);
	ended(both, -EIO);
	ended(second, 0);
}

REPLICA_TEST(repair_queue_half, "a read that has waited long still asks the members that are there")
{
	struct raftblk_req *lost, *second;

	disk_fails();
	W1->unready = NODE_3;
	lost = read_from(FIRST, 1);
	second = read_from(SECOND, 1);
	wait_for_node_2(second, 1, 40000);
	check(first_byte(second) == 0x72);
	ended(lost, -EIO);
	ended(second, 0);
}

/* Node 3 is back, and sends the second block. */
static void node_3_returns(void)
{
	u32 ms;

	W1->unready = 0;
	for (ms = 0; ms < 3000 && asked() != 3; ms++)
		pass(1);
	blocks_from(3, sent(RAFTBLK_MSG_FETCH).ctx, 1, 2, 5, 0x72);
}

REPLICA_TEST(repair_queue_new, "a new read waits in full for a member that has long been away")
{
	struct raftblk_req *first, *second;

	disk_fails();
	W1->unready = NODE_3;
	first = read_from(FIRST, 1);
	refuse(2, EIO);
	pass(31000);
	ended(first, -EIO);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT }, 2);
	second = read_from(SECOND, 1);
	wait_for_node_2(second, 3, 29000);
	node_3_returns();
	check(first_byte(second) == 0x72);
	ended(second, 0);
}

REPLICA_TEST(repair_queue_young, "a read behind an old one of the same block waits its own time")
{
	struct raftblk_req *first, *old, *young;

	disk_fails();
	W1->unready = NODE_3;
	first = read_from(FIRST, 1);
	old = read_from(SECOND, 1);
	wait_for_node_2(first, 3, 29000);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT }, 2);
	young = read_from(SECOND, 1);
	wait_for_node_2(young, 3, 20000);
	node_3_returns();
	ended(first, -EIO);
	ended(old, 0);
	ended(young, 0);
}

REPLICA_TEST(repair_queue_back, "a read that has waited long asks a member that has come back")
{
	struct raftblk_req *first, *second;

	disk_fails();
	W1->unready = NODE_3;
	first = read_from(FIRST, 1);
	second = read_from(SECOND, 1);
	pass(35000);		/* node 2 does not answer */
	node_3_returns();
	ended(first, -EIO);
	ended(second, 0);
}

REPLICA_TEST(repair_first, "a read does not wait for the blocks of others")
{
	struct raftblk_req *both, *first;

	disk_fails();
	both = read_from(FIRST, 16);
	first = read_from(FIRST, 1);
	wait_for_node_2(first, 2, 10000);
	check(first_byte(first) == 0x71 && both->state == RAFTBLK_REQ_BROKEN);
	ended(first, 0);
	node_2_answers(2);
	pass(30000);		/* node 3 may have the second block */
	ended(both, -EIO);
}

REPLICA_TEST(repair_one_by_one, "a read gets each block, although none of them can be written")
{
	struct raftblk_req *req;

	disk_fails();
	W1->fail |= BIT_ACT(REPAIR_WRITE);
	req = read_from(FIRST, 16);
	refuse(asked(), EIO);
	while (sent(RAFTBLK_MSG_FETCH).to != 2)
		pass(1);
	node_2_answers(0);
	while (sent(RAFTBLK_MSG_FETCH).to != 2)
		pass(1);
	node_2_answers(0);
	check(first_byte(req) == 0x71 && *((const u8 *)(req + 1) + 4096) == 0x72);
	ended(req, 0);
}

REPLICA_TEST(repair_late, "a read gets a block that was repaired before, but could not be written")
{
	struct raftblk_req *all, *late;

	disk_fails();
	W1->fail |= BIT_ACT(REPAIR_WRITE);
	all = read_from(FIRST, 16 * 8);
	refuse(asked(), EIO);
	data_from(asked(), 1, 5, 0x71);
	late = read_from(FIRST, 1);
	while (late->state == RAFTBLK_REQ_BROKEN) {
		const struct raftblk_msg m = sent(RAFTBLK_MSG_FETCH);
		const struct raftblk_wire_fetch *f = m.body;

		if (f->hash[0])
			refuse(m.to, EIO);	/* nobody has the other blocks */
		else
			data_from(m.to, 1, 5, 0x72);
		pass(1);
	}
	/* It fails after eight tries.  With more blocks in a chunk there could be as many. */
	check(first_byte(late) == 0x72 && late->tries == 1);
	ended(late, 0);
	ended(all, -EIO);
}

/* The member that is asked for blocks of this chunk sends them, and W1 cannot write them. */
static void sends(u64 chunk)
{
	const struct raftblk_repair *s = W1->rep.repair.slot;

	while (s->req.state != RAFTBLK_CHUNK_ASKED || s->req.chunk != chunk)
		s++;
	blocks_from(s->req.peer, s->req.ctx, chunk, s->bad, 5, chunk);
}

REPLICA_TEST(repair_large, "a large read gets all blocks, although none of them can be written")
{
	struct raftblk_req *req;

	disk_fails();
	W1->fail |= BIT_ACT(REPAIR_WRITE);
	req = read_from(FIRST, 24 * 8);		/* more blocks than a read may have segments */
	sends(1);
	sends(2);
	sends(3);
	check(first_byte(req) == 1 && ((const u8 *)(req + 1))[23 * 4096] == 3);
	ended(req, 0);
}

REPLICA_TEST(repair_turns, "a read ends although others keep reading what cannot be written")
{
	struct raftblk_req *both, *one[2];
	u32 i;

	disk_fails();
	W1->fail |= BIT_ACT(REPAIR_WRITE);
	both = read_from(FIRST, 16);
	refuse(asked(), EIO);
	one[0] = read_from(FIRST, 1);
	one[1] = read_from(SECOND, 1);
	for (i = 0; i < 8 && both->state == RAFTBLK_REQ_BROKEN; i++) {
		u32 k = !(W1->rep.repair.slot[0].bad & 1);

		sends(1);
		if (one[k]->state == RAFTBLK_REQ_BROKEN)
			continue;
		ended(one[k], 0);
		one[k] = read_from(FIRST + 8 * k, 1);
	}
	check(i == 2);
	while (one[0]->state == RAFTBLK_REQ_BROKEN || one[1]->state == RAFTBLK_REQ_BROKEN)
		sends(1);
	ended(both, 0);
	ended(one[0], 0);
	ended(one[1], 0);
}

REPLICA_TEST(repair_ahead, "data from beyond this member's log is neither written nor awaited too long")
{
	struct raftblk_req *req = broken_read();
	u32 before = nr_sent(RAFTBLK_MSG_FETCH);

	data_from(asked(), 1, 1 << 20, 0x77);
	check(W1->count[RAFTBLK_ACT_REPAIR_WRITE] == 0);
	pass(1000);
	check(nr_sent(RAFTBLK_MSG_FETCH) > before);
	data_from(asked(), 1, 5, 0x78);
	check(first_byte(req) == 0x78);
	ended(req, 0);
}

REPLICA_TEST(repair_backlog, "data that has arrived waits until older entries are applied, however long that takes")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 1 };
	struct raftblk_req *req = broken_read();
	u64 i;

	W1->hold = BIT_ACT(APPLY);
	for (i = 5; i < 8; i++)
		append_after(i, &e);
	check(W1->rep.apply.next == 7 && W1->rep.raft.commit == 7);
	data_from(asked(), 1, 7, 0x77);
	pass(31000);
	check(req->state == RAFTBLK_REQ_BROKEN && !W1->count[RAFTBLK_ACT_REPAIR_WRITE]);
	W1->hold = 0;
	world_complete(W1, 0);
	check(first_byte(req) == 0x77);
	ended(req, 0);
}

REPLICA_TEST(repair_grown, "a block of the new part is not lost before the disk says that the volume has grown")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 1 };
	const u64 size = W_VOLUME + W_EXTENT;
	struct raftblk_req *req;

	disk_fails();
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_GROW_REQ, .ctx = 9,
				   .grow_req.sectors = size }, 2);
	W1->hold = BIT_ACT(APPLY);
	append_after(5, &e);
	append_after(6, &(struct raftblk_entry){ .op = RAFTBLK_OP_RESIZE, .sector = size, .term = 1 });
	append_after(7, &e);
	check(W1->rep.ini.size == size && W1->rep.applied.volume_sectors == W_VOLUME);
	req = read_at(W_VOLUME, 1);
	check(req->state == RAFTBLK_REQ_WAITING && !W1->rep.lost.list.nr);
	W1->hold = 0;
	world_complete(W1, 0);
	check(req->state == RAFTBLK_REQ_BROKEN && W1->rep.lost.list.at[0].chunk == W_CHUNKS);
	data_from(asked(), W_CHUNKS, 7, 0x77);
	ended(req, 0);
}

REPLICA_TEST(repair_behind, "a search for bad blocks does not delay a catch-up, and its result is not used")
{
	struct raftblk_req *req;

	disk_fails();
	W1->hold = BIT_ACT(REPAIR_LOOK);
	req = read_from(FIRST, 1);
	behind();
	boundary(50);
	check(W1->rep.raft.incomplete);
	world_complete(W1, 0);
	check(!W1->rep.lost.list.nr && !W1->rep.repair.slot[0].req.state);
	W1->fail = 0;
	list(NULL, 0);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_READ_RESP, .index = 50,
				   .ctx = sent(RAFTBLK_MSG_READ_REQ).ctx }, 2);
	ended(req, 0);
}

REPLICA_TEST(repair_overwritten, "a lost block that is written in the meantime can be read")
{
	struct raftblk_req *req = broken_read();
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .sector = FIRST, .nsect = 8,
				   .term = 1 };

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .index = 5, .log_term = 1, .nr = 1,
				   .ent = &e, .append.commit = 6 }, 2);
	check(W1->rep.applied.index == 6);
	W1->fail = 0;
	refuse(asked(), EIO);
	refuse(asked(), EIO);
	ended(req, 0);
}

REPLICA_TEST(repair_too_old, "data that is older than what was applied since is requested again")
{
	struct raftblk_req *req = broken_read();
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .sector = FIRST, .nsect = 1,
				   .term = 1 };
	u64 ctx = sent(RAFTBLK_MSG_FETCH).ctx;

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .index = 5, .log_term = 1, .nr = 1,
				   .ent = &e, .append.commit = 6 }, 2);
	check(W1->rep.applied.index == 6);
	data_from(asked(), 1, 5, 0x77);
	check(W1->count[RAFTBLK_ACT_REPAIR_WRITE] == 0);
	check(sent(RAFTBLK_MSG_FETCH).ctx != ctx && sent(RAFTBLK_MSG_FETCH).index == 6);
	data_from(asked(), 1, 6, 0x78);
	check(first_byte(req) == 0x78);
	ended(req, 0);
}

REPLICA_TEST(repair_mend, "blocks that a former leader wanted to be rewritten stay as they are")
{
	const struct raftblk_wire_mend mend = { .blocks = cpu_to_le64(1), .source = cpu_to_le32(3) };

	follow(5);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_MEND, .ctx = 9, .mend.chunk = 1,
				   .body = &mend,
				   .body_bytes = sizeof(mend) }, 2);
	check(asked() == 3);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = 2 }, 3);
	data_from(3, 1, 5, 0x77);
	check(!W1->count[RAFTBLK_ACT_REPAIR_WRITE] && !W1->data[FIRST * 512]);
}

REPLICA_TEST(repair_busy_chunk, "writes to other blocks of the chunk do not make the data too old")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .sector = SECOND, .nsect = 1, .term = 1 };
	struct raftblk_req *req = broken_read();

	append_after(5, &e);
	append_after(6, &e);
	check(W1->rep.applied.index == 6);
	data_from(asked(), 1, 5, 0x77);
	check(first_byte(req) == 0x77);
	ended(req, 0);
}

REPLICA_TEST(repair_serve,
	     "a block is not served to repair another member before the log is replayed")
{
	struct raftblk_wire_fetch f = { };
	struct raftblk_msg m = { .type = RAFTBLK_MSG_FETCH,
				 .ctx = 99,
				 .fetch.chunk = 0,
				 .fetch.urgent = true,
				 .fetch.lost = true,
				 .body = &f,
				 .body_bytes = sizeof(f) };

	follow(5);
	W1->params.idle_ckpt_ns = 1000000 * MS;
	world_crash(W1);
	W1->hold = BIT_ACT(APPLY);
	world_start(W1);
	check(W1->rep.applied.index < 5 && W1->rep.track.replay_end == 5);
	tell(m, 3);
	check(W1->count[RAFTBLK_ACT_CHUNK_SERVE] == 0);
	W1->hold = 0;
	world_complete(W1, 0);
	check(W1->count[RAFTBLK_ACT_CHUNK_SERVE] == 1);
	check(sent(RAFTBLK_MSG_DATA).index == 5);
}
