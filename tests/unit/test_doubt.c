// SPDX-License-Identifier: GPL-2.0
/* Messages that cannot be true: no single one does harm, and its sender is reported. */
#include "world.h"

static u32 refused;

/* Send a message from W2 to @w, with the present term unless @m has another one. */
static void tell(struct world *w, struct raftblk_msg m, enum raftblk_doubt why)
{
	u32 i;

	w->nr_event = 0;
	m.from = 2;
	m.to = w->id;
	if (!m.term)
		m.term = w->rep.raft.term;
	raftblk_replica_receive(&w->rep, now, &m);
	world_run(w);
	for (i = 0; i < w->nr_event; i++)
		if (w->event[i].type == RAFTBLK_EVENT_REFUSED && w->event[i].a == 2 &&
		    w->event[i].b == why)
			refused++;
}

/* After a restart of all members, the volume must accept a write. */
static void works(void)
{
	u32 i;

	for (i = 1; i <= 3; i++)
		world_crash(&world[i]);
	for (i = 1; i <= 3; i++)
		world_start(&world[i]);
	lead_and_open(W1);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xbb), 0);
	check(read_byte(W1, 0) == 0xbb);
}

REPLICA_TEST(doubt_term, "a term that cannot be true is ignored in every message")
{
	u8 type;

	start_all(3);
	refused = 0;
	check(!W1->rep.raft.term);
	tell(W1, (struct raftblk_msg){ .type = RAFTBLK_MSG_RECALL_RESP, .term = 1,
				       .recall_resp.ack_term = 1ULL << 50 }, RAFTBLK_DOUBT_TERM);
	tell(W1, (struct raftblk_msg){ .type = RAFTBLK_MSG_VOTE_REQ, .term = 1ULL << 50 },
	     RAFTBLK_DOUBT_TERM);
	CHECK_EQ(refused, 2);
	lead(W1);
	pass(1000);
	refused = 0;
	for (type = RAFTBLK_MSG_PREVOTE_REQ; type <= RAFTBLK_MSG_TIMEOUT_NOW; type++)
		tell(W1, (struct raftblk_msg){ .type = type, .term = 1ULL << 61 }, RAFTBLK_DOUBT_TERM);
	CHECK_EQ(refused, RAFTBLK_MSG_TIMEOUT_NOW);
	tell(W1, (struct raftblk_msg){ .type = RAFTBLK_MSG_RECALL_RESP,
				       .recall_resp.term = 1ULL << 61 },
	     RAFTBLK_DOUBT_TERM);
	CHECK_EQ(refused, RAFTBLK_MSG_TIMEOUT_NOW + 1);
	check(W1->rep.raft.term < 100 && raft_leads(&W1->rep.raft));
	works();
}

REPLICA_TEST(doubt_ack,
	     "an acknowledgement of entries that do not exist is ignored, and the write completes")
{
	struct raftblk_req *write;

	start_open(3);
	W2->hold = BIT_ACT(LOG_WRITE);
	W3->hold = BIT_ACT(LOG_WRITE);
	write = submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa);
	refused = 0;
	tell(W1, (struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND_RESP,
				       .index = W1->rep.log.last + 1 }, RAFTBLK_DOUBT_ACK);
	CHECK_EQ(refused, 1);
	check(write->state != RAFTBLK_REQ_ENDED);
	W2->hold = 0;
	world_complete(W2, 0);
	pass(500);
	ended(write, 0);
	W3->hold = 0;
	world_complete(W3, 0);
	works();
}

/* These are sent to W1, which follows W2. */
REPLICA_TEST(doubt_boundary, "entries that the leader cannot have, or that nobody could apply")
{
	struct raftblk_entry ent = { .op = RAFTBLK_OP_ZERO, .nsect = 8 };
	struct raftblk_msg m = { .type = RAFTBLK_MSG_APPEND, .nr = 1, .ent = &ent };
	struct raftblk_wire_data data = { .version = cpu_to_le64(1ULL << 40) };

	start_all(3);
	lead(W2);
	check(open_now(W2, &(struct raftblk_open){ }) == 0);
	ended(submit(W2, RAFTBLK_OP_WRITE, 0, 8, 0xaa), 0);
	pass(1000);
	refused = 0;
	tell(W1, (struct raftblk_msg){ .type = RAFTBLK_MSG_CATCHUP_RESP, .index = 1ULL << 40,
				       .log_term = 1, .status = EAGAIN }, RAFTBLK_DOUBT_LEADER);
	CHECK_EQ(refused, 1);
	tell(W1, (struct raftblk_msg){ .type = RAFTBLK_MSG_DATA, .index = 1, .body = &data,
				       .body_bytes = sizeof(data) }, RAFTBLK_DOUBT_LEADER);
	CHECK_EQ(refused, 2);
	m.index = W1->rep.log.last;
	m.log_term = raftblk_log_term(&W1->rep.log, m.index);
	ent.term = W1->rep.raft.term;
	ent.token = W1->rep.track.writers.owner.token + 1;
	tell(W1, m, RAFTBLK_DOUBT_TOKEN);
	CHECK_EQ(refused, 3);
	ent.token = W1->rep.track.writers.owner.token;
	ent.sector = W_VOLUME;
	tell(W1, m, RAFTBLK_DOUBT_RANGE);
	CHECK_EQ(refused, 4);
	ent = (struct raftblk_entry){ .op = RAFTBLK_OP_CONFIG, .term = ent.term };
	tell(W1, m, RAFTBLK_DOUBT_CONFIG);
	CHECK_EQ(refused, 5);
	works();
}
