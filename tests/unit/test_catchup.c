// SPDX-License-Identifier: GPL-2.0
/* Catch-up of one member, whose peers are played by the test. */
#include "peers.h"

REPLICA_TEST(boundary_known, "a leader that wrongly thinks that a member is behind is told so")
{
	u32 acks;

	follow(5);
	behind();
	check(sent(RAFTBLK_MSG_CATCHUP_REQ).type);
	acks = nr_sent(RAFTBLK_MSG_APPEND_RESP);
	boundary(4);
	check(!W1->rep.raft.incomplete && W1->rep.log.last == 5 && W1->rep.log.first == 1);
	check(nr_sent(RAFTBLK_MSG_APPEND_RESP) == acks + 1 && sent(RAFTBLK_MSG_APPEND_RESP).index == 5);
	check(!sent(RAFTBLK_MSG_APPEND_RESP).ack.reject);
	check(!sent(RAFTBLK_MSG_APPEND_RESP).ack.incomplete);
}

REPLICA_TEST(boundary_below_version, "the leader is told that the newest version here is committed")
{
	follow(5);
	W1->rep.vmap->version[1] = 60;		/* the log has lost that entry */
	behind();
	boundary(50);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = 1 }, 2);
	check(W1->rep.raft.incomplete && sent(RAFTBLK_MSG_HEARTBEAT_RESP).ack.commit == 60);
}

REPLICA_TEST(boundary_stale, "a boundary that a former leader named is void")
{
	follow(3);
	behind();
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = 2 }, 3);
	W1->rep.raft.follow.behind = true;
	boundary(50);		/* from 2, which no longer leads */
	check(!W1->rep.raft.incomplete && W1->rep.log.last == 3);
}

REPLICA_TEST(boundary_far, "a member catches up even if each answer takes longer than the questions")
{
	struct raftblk_wire_boundary b = { .volume_sectors = cpu_to_le64(W_VOLUME) };
	struct raftblk_msg m = { .type = RAFTBLK_MSG_CATCHUP_RESP, .index = 50, .log_term = 1,
				 .body = &b, .body_bytes = sizeof(b) };

	follow(3);
	behind();
	m.ctx = sent(RAFTBLK_MSG_CATCHUP_REQ).ctx;
	raftblk_config_encode(&W1->rep.raft.config, &b.config);
	pass(400);
	check(nr_sent(RAFTBLK_MSG_CATCHUP_REQ) == 3);
	tell(m, 2);
	check(W1->rep.raft.incomplete && W1->rep.raft.boundary.index == 50);
	/* The answers to the repeated questions come later, and mean nothing any more. */
	m.index = 60;
	behind();
	tell(m, 2);
	pass(200);
	check(nr_sent(RAFTBLK_MSG_CATCHUP_REQ) == 4);
	tell(m, 2);
	check(W1->rep.raft.boundary.index == 50);
}

REPLICA_TEST(boundary_guest, "a leader that joined while this member was away is asked as well")
{
	struct raftblk_wire_boundary b = { .volume_sectors = cpu_to_le64(W_VOLUME) };

	follow(3);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = 2,
				   .heartbeat.behind = true }, 4);
	check(sent(RAFTBLK_MSG_CATCHUP_REQ).to == 4);
	raftblk_config_encode(&W1->rep.raft.config, &b.config);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_CATCHUP_RESP, .index = 50, .log_term = 1,
				   .ctx = sent(RAFTBLK_MSG_CATCHUP_REQ).ctx, .body = &b,
				   .body_bytes = sizeof(b) }, 4);
	check(W1->rep.raft.incomplete && W1->rep.log.first == 51);
}

REPLICA_TEST(boundary_grown, "if the volume has grown in the meantime, the boundary says its size")
{
	follow(3);
	behind();
	W1->rep.super.data_sectors = W_VOLUME + 64;
	boundary_of(50, W_VOLUME + 64);
	check(W1->rep.raft.incomplete && W1->rep.ini.size == W_VOLUME + 64);
	check(W1->rep.ckpt.applied.volume_sectors == W_VOLUME + 64);
	check(events(W1, RAFTBLK_EVENT_RESIZED) == 1);
}

REPLICA_TEST(boundary_too_large, "a member stops if the volume has grown and there is no room")
{
	follow(3);
	behind();
	boundary_of(50, W_VOLUME + 64);
	check(W1->rep.fault == -ENOSPC && !W1->rep.raft.incomplete);
	check(W1->rep.log.last == 3 && W1->rep.ini.size == W_VOLUME);
}

REPLICA_TEST(boundary_smaller, "a joiner was told a size that is newer than the boundary")
{
	follow(3);
	behind();
	boundary_of(50, W_VOLUME - 64);
	check(W1->rep.raft.incomplete && W1->rep.ini.size == W_VOLUME);
	check(W1->rep.ckpt.applied.volume_sectors == W_VOLUME);
}

REPLICA_TEST(boundary_assumed, "a new part that was only assumed to be zeros is compared with the source")
{
	const struct raftblk_msg grow = { .type = RAFTBLK_MSG_GROW_REQ, .ctx = 9,
					  .grow_req.sectors = W_VOLUME + W_EXTENT,
					  .grow_req.assume_zero = true };
	struct raftblk_entry e = { .op = RAFTBLK_OP_NOOP, .term = 1 };
	const __le64 chunk = cpu_to_le64(W_CHUNKS);

	follow(0);
	tell(grow, 2);
	check(!W1->count[RAFTBLK_ACT_GROW]);	/* after a crash, it would believe in zeros */
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .nr = 1, .ent = &e }, 2);
	tell(grow, 2);
	check(W1->count[RAFTBLK_ACT_GROW] == 1 && W1->data[W_VOLUME * 512] == 0xdb);
	behind();
	boundary_of(50, W_VOLUME + W_EXTENT);
	list(&chunk, 1);
	check(sent(RAFTBLK_MSG_FETCH).fetch.chunk == W_CHUNKS &&
	      sent(RAFTBLK_MSG_FETCH).body_bytes);
}

REPLICA_TEST(list_longer,
	     "a source that has grown lists chunks beyond the end; the log brings those")
{
	__le64 chunk[] = { cpu_to_le64(1), cpu_to_le64(W_CHUNKS + 3) };

	follow(3);
	behind();
	boundary(50);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_LIST_RESP, .list_resp.left = 7,
				   .ctx = sent(RAFTBLK_MSG_LIST_REQ).ctx, .nr = 2,
				   .list_resp.next = W_CHUNKS + 4, .body = chunk,
				   .body_bytes = sizeof(chunk) }, 3);
	check(sent(RAFTBLK_MSG_FETCH).fetch.chunk == 1);
	data(1, 50, 0x77);
	pass(10);
	check(!W1->rep.raft.incomplete);
}

REPLICA_TEST(catchup_skipped, "an answer does not count if it has left out blocks that were wanted")
{
	struct raftblk_wire_data d = { .version = cpu_to_le64(50) };

	lists_first_chunk();
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_DATA, .index = 50, .data.skip = 2,
				   .ctx = sent(RAFTBLK_MSG_FETCH).ctx, .body = &d,
				   .body_bytes = sizeof(d) }, 3);
	pass(10);
	check(W1->rep.raft.incomplete);
	data(0, 50, 0x77);
	pass(10);
	check(!W1->rep.raft.incomplete);
}

REPLICA_TEST(catchup_begins, "nothing is given up before the checkpoint says so")
{
	follow(3);
	behind();
	W1->hold = BIT_ACT(CKPT_WRITE);
	boundary(50);
	check(W1->rep.raft.incomplete);	/* the checkpoint may be on disk, so there is no way back */
	check(W1->rep.log.last == 3);
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 0 && !sent(RAFTBLK_MSG_LIST_REQ).type);
	W1->hold = 0;
	world_complete(W1, 0);
	check(W1->rep.log.first == 51 && W1->rep.log.last == 50 && W1->rep.applied.index == 50);
	check(sent(RAFTBLK_MSG_APPEND_RESP).index == 50);
	check(sent(RAFTBLK_MSG_APPEND_RESP).ack.incomplete);
	check(sent(RAFTBLK_MSG_LIST_REQ).index == 50);
	/* It must not campaign, however long there is no leader. */
	W1->nr_msg = 0;
	pass(10000);
	check(!sent(RAFTBLK_MSG_PREVOTE_REQ).type);
}

REPLICA_TEST(catchup_commit_stays, "entries that come while the checkpoint is written are not committed")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_NOOP, .term = 1 };

	follow(3);
	behind();
	W1->hold = BIT_ACT(CKPT_WRITE);
	boundary(5);
	for (u64 index = 3; index < 8; index++)
		append_after(index, &e);
	check(W1->rep.log.last == 8 && W1->rep.raft.commit == 5);
	world_release(W1);
	check(W1->rep.log.last == 5 && W1->rep.raft.commit == 5);
}

static struct raftblk_catchup_progress progress(void)
{
	struct raftblk_catchup_progress p;

	raftblk_replica_progress(&W1->rep, now, &p);
	return p;
}

static struct raftblk_msg fetch_of(u64 chunk)
{
	u32 i;

	for (i = W1->nr_msg; i; i--)
		if (W1->msg[i - 1].type == RAFTBLK_MSG_FETCH && W1->msg[i - 1].fetch.chunk == chunk)
			return W1->msg[i - 1];
	return (struct raftblk_msg){ };
}

/* Answer the FETCH for this chunk: the member already has everything. */
static void nothing_differs(u64 chunk, u64 tag)
{
	struct raftblk_wire_data d = { .version = cpu_to_le64(tag) };

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_DATA, .data.chunk = chunk, .index = tag,
				   .ctx = fetch_of(chunk).ctx, .body = &d,
				   .body_bytes = sizeof(d) }, fetch_of(chunk).to);
}

/* W1 has asked 3 for the first chunks, and more are to follow. */
static void fetch_many(void)
{
	__le64 chunk[4 * RAFTBLK_FETCH_SLOTS];
	u32 i;

	for (i = 0; i < ARRAY_SIZE(chunk); i++)
		chunk[i] = cpu_to_le64(i);
	follow(3);
	behind();
	boundary(50);
	list(chunk, ARRAY_SIZE(chunk));
	check(nr_sent(RAFTBLK_MSG_FETCH) == RAFTBLK_FETCH_SLOTS);
}

REPLICA_TEST(catchup_slow_link, "a source is not silent as long as its answers arrive one by one")
{
	u32 i;

	fetch_many();
	for (i = 0; i < 2 * RAFTBLK_FETCH_SLOTS; i++) {
		pass(W1->params.raft.election_ns / MS / 2);
		nothing_differs(i, 50);
	}
	check(nr_sent(RAFTBLK_MSG_FETCH) == 3 * RAFTBLK_FETCH_SLOTS);
	check(chunks_done(W1) == 2 * RAFTBLK_FETCH_SLOTS && W1->rep.catchup.sources == 1);
	pass(W1->params.raft.election_ns / MS);
	check(W1->rep.catchup.sources == 2);
}

REPLICA_TEST(catchup_slower_link, "chunks are not asked for again if each takes longer than an election")
{
	u32 i, asked = 0;

	fetch_many();
	for (i = 0; i < 2 * RAFTBLK_FETCH_SLOTS; i++) {
		pass(3 * W1->params.raft.election_ns / MS);
		blocks_from(fetch_of(i).to, fetch_of(i).ctx, i, 1, 50, 7);
		if (i == RAFTBLK_FETCH_SLOTS - 1)
			asked = nr_sent(RAFTBLK_MSG_FETCH);
	}
	check(nr_sent(RAFTBLK_MSG_FETCH) == asked + RAFTBLK_FETCH_SLOTS);
}

REPLICA_TEST(catchup_request_lost, "a request that was lost is repeated while others are answered")
{
	u64 ctx;
	u32 i;

	fetch_many();
	ctx = fetch_of(0).ctx;
	for (i = 1; fetch_of(0).to == 3 && i < 3 * RAFTBLK_FETCH_SLOTS; i++) {
		pass(W1->params.raft.election_ns / MS / 4);
		nothing_differs(i, 50);
	}
	check(i < 2 * RAFTBLK_FETCH_SLOTS);
	check(fetch_of(0).to == 2 && fetch_of(0).ctx == ctx);
}

REPLICA_TEST(catchup_rate, "the rate and the remaining time are reported as soon as they are known")
{
	const __le64 chunks[] = { cpu_to_le64(3), cpu_to_le64(7), cpu_to_le64(9), cpu_to_le64(12) };
	const u64 bytes = W_EXTENT * 512;

	follow(3);
	check(!progress().incomplete);
	behind();
	boundary(50);
	check(progress().incomplete && !progress().rate_known && !progress().left_ms);
	list(chunks, 4);
	check(progress().left == 4);
	data(12, 50, 1);	/* the member that was asked last */
	check(progress().done == 1 && !progress().rate_known && !progress().left_ms);
	/* Time must pass even if nothing happens here. */
	now += 2000 * MS;
	check(progress().rate_known && progress().rate == bytes / 2);
	check(progress().left == 3 && progress().left_ms == 3 * 2000);
	now += RAFTBLK_RATE_SECONDS * 1000 * MS;
	check(progress().rate_known && progress().rate == 0 && progress().left_ms == 0);
}

REPLICA_TEST(catchup_restart, "a member that was catching up continues after a crash")
{
	follow(3);
	behind();
	boundary(50);
	world_crash(W1);
	W1->nr_msg = 0;
	world_start(W1);
	check(W1->rep.raft.incomplete && W1->rep.raft.boundary.index == 50);
	check(W1->rep.log.last == 50 && W1->rep.catchup.todo[0].above == 3);
	check(sent(RAFTBLK_MSG_LIST_REQ).index == 50);
}

REPLICA_TEST(catchup_down, "a source that cannot be reached is replaced by another")
{
	follow(3);
	behind();
	W1->unready = 1U << 2;	/* member 3, which it would ask first */
	boundary(50);
	check(W1->rep.catchup.source == 3 && !sent(RAFTBLK_MSG_LIST_REQ).type);
	pass(2 * W1->params.raft.election_ns / MS);
	check(sent(RAFTBLK_MSG_LIST_REQ).to == 2);
}

REPLICA_TEST(catchup_tag, "data that is older than what was applied is requested again")
{
	lists_first_chunk();
	check(sent(RAFTBLK_MSG_FETCH).fetch.chunk == 0 && sent(RAFTBLK_MSG_FETCH).body_bytes);
	entry_51(51);
	check(W1->rep.applied.index == 51);
	data(0, 50, 0x77);	/* read before entry 51 */
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 0);
	check(sent(RAFTBLK_MSG_FETCH).index == 51);
	data(0, 52, 0x78);
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 1 && W1->data[512] == 0x78);
	/* It is not complete before 52 is applied, because the chunk already shows that entry. */
	pass(100);
	check(W1->rep.raft.incomplete);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .heartbeat.sent_at = 1 }, 2);
	check(sent(RAFTBLK_MSG_HEARTBEAT_RESP).ack.commit == 52);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .index = 51, .log_term = 1, .nr = 1,
				   .ent = &(struct raftblk_entry){ .op = RAFTBLK_OP_NOOP,
								   .term = 1 },
				   .append.commit = 52 }, 2);
	check(!W1->rep.raft.incomplete && W1->rep.ckpt.applied.index == 52);
	check(!sent(RAFTBLK_MSG_APPEND_RESP).ack.incomplete);
}

/* The source of the first chunk has not applied yet what W1 has. */
static void source_lags(u32 times)
{
	while (times--) {
		tell((struct raftblk_msg){ .type = RAFTBLK_MSG_DATA, .status = ESTALE,
					   .ctx = sent(RAFTBLK_MSG_FETCH).ctx },
		     sent(RAFTBLK_MSG_FETCH).to);
		pass(100);
	}
}

REPLICA_TEST(catchup_lag, "a busy chunk is fetched although the sources apply its entries late")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 1 };
	u64 i;

	lists_first_chunk();
	for (i = 50; i < 56; i++) {
		append_after(i, &e);
		source_lags(1);
	}
	check(W1->rep.applied.index == 51 && sent(RAFTBLK_MSG_FETCH).index == 51);
	source_lags(10);	/* perhaps for another reason, so do not wait forever */
	check(W1->rep.applied.index == 55);
	source_lags(1);
	data_from(sent(RAFTBLK_MSG_FETCH).to, 0, 55, 0x77);
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 1);
}

REPLICA_TEST(catchup_elsewhere,
	     "a program that writes to another chunk of the extent does not hold up a catch-up")
{
	const __le64 chunk = 0;

	follow_with(3, W_VOLUME);
	behind();
	boundary(50);
	list(&chunk, 1);
	entry_51_at(RAFTBLK_CHUNK_SECTORS, 51);
	check(W1->rep.applied.index == 51);
	data(0, 50, 0x77);	/* read before entry 51 */
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 1 && W1->data[0] == 0x77);
	check(!W1->rep.catchup.dropped && !W1->rep.raft.incomplete);
}

REPLICA_TEST(catchup_excludes, "an apply waits while a chunk is written, and the other way round")
{
	lists_first_chunk();
	W1->hold = BIT_ACT(CHUNK_WRITE) | BIT_ACT(APPLY);
	data(0, 60, 0x77);
	check(W1->nr_held == 1);
	entry_51(51);
	check(W1->nr_held == 1 && W1->rep.apply.nr == 0);
	world_complete(W1, 0);
	check(W1->nr_held == 1 && W1->rep.apply.nr == 1);
}

REPLICA_TEST(catchup_malformed, "data that does not fit the chunk is refused")
{
	struct raftblk_wire_data d = { .version = cpu_to_le64(50),
				       .differ = cpu_to_le64(1ULL << 8) };
	struct raftblk_msg m = { .type = RAFTBLK_MSG_DATA, .index = 50, .body = &d,
				 .body_bytes = sizeof(d), .bytes = 4096 };

	lists_first_chunk();
	m.ctx = sent(RAFTBLK_MSG_FETCH).ctx;
	m.payload = world_payload(4096, 1);
	tell(m, 3);		/* a block beyond the end of the chunk */
	d.differ = cpu_to_le64(3);
	m.payload = world_payload(4096, 1);
	tell(m, 3);		/* two blocks, but the content of only one */
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 0);
	data(0, 49, 1);		/* below the boundary */
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 0);
	data(0, 50, 1);
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 1);
}

/* Send a message to world 2, which leads five members; 3 and 4 are played by the test. */
static void tell_leader(struct raftblk_msg m, u32 from)
{
	m.from = from;
	m.to = 2;
	m.term = W2->rep.raft.term;
	raftblk_replica_receive(&W2->rep, now, &m);
	world_run(W2);
}

static void lead_of_five(void)
{
	u32 from;

	world_make(2, 5);
	world_start(W2);
	while (W2->rep.raft.role != RAFT_PRECANDIDATE)
		pass(10);
	for (from = 3; from <= 4; from++)
		tell_leader((struct raftblk_msg){ .type = RAFTBLK_MSG_PREVOTE_RESP,
						  .vote_resp.asked_term = W2->rep.raft.term + 1 },
						  from);
	for (from = 3; from <= 4; from++)
		tell_leader((struct raftblk_msg){ .type = RAFTBLK_MSG_VOTE_RESP,
						  .vote_resp.asked_term = W2->rep.raft.term },
						  from);
	for (from = 3; from <= 4; from++)
		tell_leader((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND_RESP, .index = 1 },
			    from);
	check(raft_leads(&W2->rep.raft) && W2->rep.raft.commit == 1);
}

REPLICA_TEST(catchup_deposed, "a deposed leader is not told what a later leader has committed")
{
	const __le64 chunk = 0;
	struct raftblk_wire_data d = { .version = cpu_to_le64(3), .differ = cpu_to_le64(1) };
	struct raftblk_msg m = { .type = RAFTBLK_MSG_DATA, .index = 3, .body = &d,
				 .body_bytes = sizeof(d), .bytes = 4096 };
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1 };
	u64 index;

	world_make(1, 5);
	W1->cut = true;
	world_start(W1);
	lead_of_five();
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = W2->rep.raft.term,
				   .heartbeat.behind = true }, 2);
	boundary(1);
	check(W1->rep.raft.incomplete);
	list(&chunk, 1);
	/* 3 and 4 follow another leader by now, so nobody will acknowledge these. */
	check(!raft_propose(&W2->rep.raft, now, &e, &index));
	check(!raft_propose(&W2->rep.raft, now, &e, &index));
	world_run(W2);
	check(index == 3 && W2->rep.raft.commit == 1);
	/* 3 has applied the other leader's entry there. */
	m.term = W2->rep.raft.term + 1;
	m.ctx = sent(RAFTBLK_MSG_FETCH).ctx;
	m.payload = world_payload(4096, 0x77);
	W1->hold = BIT_ACT(VOTE_WRITE);
	tell(m, 3);
	m.payload = world_payload(4096, 0x77);
	tell(m, 3);
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 0);	/* the term could be forgotten again */
	W1->hold = 0;
	world_complete(W1, 0);
	m.payload = world_payload(4096, 0x77);
	tell(m, 3);
	check(W1->count[RAFTBLK_ACT_CHUNK_WRITE] == 1);
	W1->cut = false;
	pass(200);
	check(W2->rep.raft.commit == 1 && W2->rep.raft.role != RAFT_LEADER);
}

REPLICA_TEST(boundary_term, "no boundary is stored before the term in which it was named")
{
	follow(3);
	W1->hold = BIT_ACT(VOTE_WRITE);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = 2,
				   .heartbeat.behind = true }, 3);
	check(sent(RAFTBLK_MSG_CATCHUP_REQ).to == 3);
	boundary_from(3, 50, W_VOLUME);
	check(!W1->rep.raft.incomplete && W1->rep.catchup.state == RAFTBLK_CATCHUP_OFF);
	W1->hold = 0;
	world_complete(W1, 0);
	pass(200);
	boundary_from(3, 50, W_VOLUME);
	check(W1->rep.raft.incomplete && W1->rep.raft.boundary.index == 50);
}

/* 3 leads term 3, in which @index, an entry of term 1, is committed. */
static void committed_by_3(u64 index)
{
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = 3, .index = index,
				   .log_term = 1, .append.commit = index }, 3);
}

/* W1 hears that, but crashes before anything of term 3 is on its disk; in term 2 it followed 2. */
static void forget_term(u64 index)
{
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = 2 }, 2);
	W1->hold = BIT_ACT(VOTE_WRITE);
	committed_by_3(index);
	check(W1->rep.raft.term == 3);
	pass(600);		/* until there is a checkpoint */
	world_crash(W1);
	W1->hold = 0;
	W1->nr_msg = 0;
	world_start(W1);
	check(W1->rep.raft.term == 2);
}

REPLICA_TEST(commit_term_told,
	     "a member that forgot a term does not tell an older leader what is committed")
{
	lists_first_chunk();
	entry_51(50);
	forget_term(51);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = 2 }, 2);
	check(sent(RAFTBLK_MSG_HEARTBEAT_RESP).ack.incomplete);
	check(sent(RAFTBLK_MSG_HEARTBEAT_RESP).ack.commit == 50);
	/* It counts as soon as the term is on disk. */
	committed_by_3(51);
	committed_by_3(51);
	check(W1->rep.applied.index == 51 && W1->rep.raft.incomplete);
}

REPLICA_TEST(commit_term_agreed,
	     "an older leader does not take its own entry for the committed one")
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 1 };

	follow(3);
	append_after(3, &e);
	forget_term(4);
	e.term = 2;
	append_after(3, &e);
	check(sent(RAFTBLK_MSG_APPEND_RESP).index == 4);
	check(raftblk_log_term(&W1->rep.log, 4) == 2);
}

/* Answer the newest LIST_REQ: with chunk 0 if @nr, and with no other chunk up to @next. */
static void list_up_to(u32 nr, u64 next)
{
	static const __le64 first;

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_LIST_RESP, .nr = nr, .list_resp.next = next,
				   .ctx = sent(RAFTBLK_MSG_LIST_REQ).ctx, .body = &first,
				   .body_bytes = nr * 8 }, 3);
}

REPLICA_TEST(catchup_soon_again, "a member that soon falls behind again keeps what it has fetched")
{
	follow(3);
	behind();
	boundary(50);
	list_up_to(1, W_CHUNKS / 2);
	nothing_differs(0, 50);
	check(W1->rep.ckpt.todo[0].from == 0);
	pass(200);
	behind();
	boundary(90);
	check(W1->rep.ckpt.todo[0].from == W_CHUNKS / 2 && W1->rep.ckpt.todo[0].above == 3);
	check(W1->rep.ckpt.todo[1].to == W_CHUNKS / 2 && W1->rep.ckpt.todo[1].above == 50);
}

REPLICA_TEST(catchup_range_ends, "a checkpoint at the moment when a range of chunks is finished")
{
	follow(3);
	behind();
	boundary(50);
	list_up_to(1, W_CHUNKS / 2);
	nothing_differs(0, 50);
	pass(900);	/* within an election time, or it would stop following */
	W1->rep.wishes |= RAFTBLK_WISH_SOON;
	entry_51(51);
	check(W1->rep.ckpt.todo[0].from == W_CHUNKS / 2);
	behind();
	boundary(90);
	check(W1->rep.ckpt.todo[1].from == 0 && W1->rep.ckpt.todo[1].to == W_CHUNKS / 2);
	check(W1->rep.ckpt.todo[1].above == 51);
	list_up_to(0, W_CHUNKS);
	check(W1->rep.catchup.nr_todo == 1 && sent(RAFTBLK_MSG_LIST_REQ).list_req.above == 51);
	list_up_to(1, W_CHUNKS / 2);
	pass(5000);
	W1->rep.catchup.saved_at = 0;
	nothing_differs(0, 90);
	pass(5000);
	check(!W1->rep.raft.incomplete);
}

/* mkfs discards the whole device. */
REPLICA_TEST(catchup_discard, "to discard what was never written does not count as a change")
{
	struct raftblk_open open;
	struct raftblk_req *req;

	start_led(3);
	check(open_now(W1, &open) == 0);
	ended(submit(W1, RAFTBLK_OP_WRITE, 0, 8, 0xaa), 0);
	req = submit(W1, RAFTBLK_OP_DISCARD, 0, W_VOLUME, 0);
	pass(100);
	ended(req, 0);
	check(raftblk_vmap_count_above(&W1->vmap, 0, W_CHUNKS, 0) == 1);
	raftblk_ini_close(&W1->rep.ini, now);
}

REPLICA_TEST(learner_busy, "a learner with a slow disk becomes a voter under load, because it keeps up")
{
	static struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_SET, .to = 3, .role = RAFTBLK_SET_VOTER,
	};
	const struct raftblk_member *m = &W1->rep.raft.config.member[2];
	u32 i, held, ms;

	make_all(3);
	for_each_world(w)
		w->ckpt[0].applied.config.member[2].flags = 0;
	start_made();
	lead_and_open(W1);
	pass(400);
	/* Each record takes 5 ms, and 100 entries are written meanwhile. */
	W3->hold = BIT_ACT(LOG_WRITE);
	for (ms = 0; ms < 1000 && !raftblk_member_votes(m); ms += 5) {
		held = W3->nr_held;
		for (i = 0; i < 100; i++)
			ended(submit(W1, RAFTBLK_OP_ZERO, i * 8, 8, 0), 0);
		if (ms == 100)
			raftblk_replica_change(&W1->rep, now, &c);
		pass(5);
		while (held--)
			world_complete(W3, 0);
	}
	check(raftblk_member_votes(m));
	world_release(W3);
}
