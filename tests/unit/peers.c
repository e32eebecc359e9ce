// SPDX-License-Identifier: GPL-2.0
#include "peers.h"

void tell(struct raftblk_msg m, u32 from)
{
	m.from = from;
	m.to = 1;
	m.term = m.term ? m.term : W1->rep.raft.term;
	raftblk_replica_receive(&W1->rep, now, &m);
	world_run(W1);
}

struct raftblk_msg sent_by(const struct world *w, u8 type)
{
	u32 i;

	for (i = w->nr_msg; i; i--)
		if (w->msg[i - 1].type == type)
			return w->msg[i - 1];
	return (struct raftblk_msg){ };
}

struct raftblk_msg sent(u8 type)
{
	return sent_by(W1, type);
}

u32 nr_sent(u8 type)
{
	u32 i, n = 0;

	for (i = 0; i < W1->nr_msg; i++)
		n += W1->msg[i].type == type;
	return n;
}

u64 chunks_done(const struct world *w)
{
	return w->rep.catchup.done * RAFTBLK_BLOCK_SECTORS / w->vmap.chunk_sectors;
}

void follow_with(u32 nr, u32 extent_sectors)
{
	struct raftblk_entry ent[8] = { };
	u32 i;

	world_make(1, 3);
	W1->super.extent_sectors = extent_sectors;
	world_start(W1);
	for (i = 0; i < nr; i++)
		ent[i] = (struct raftblk_entry){ .op = RAFTBLK_OP_ZERO, .nsect = 1, .term = 1 };
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT, .term = 1 }, 2);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .term = 1, .nr = nr, .ent = ent,
				   .append.commit = nr }, 2);
	check(W1->rep.applied.index == nr);
}

void follow(u32 nr)
{
	follow_with(nr, W_EXTENT);
}

void behind(void)
{
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_HEARTBEAT,
				   .heartbeat.behind = true }, 2);
}

void boundary_from(u32 leader, u64 index, u64 sectors)
{
	struct raftblk_wire_boundary b = { .volume_sectors = cpu_to_le64(sectors) };

	raftblk_config_encode(&W1->rep.raft.config, &b.config);
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_CATCHUP_RESP, .index = index, .log_term = 1,
				   .ctx = sent(RAFTBLK_MSG_CATCHUP_REQ).ctx, .body = &b,
				   .body_bytes = sizeof(b) }, leader);
}

void boundary_of(u64 index, u64 sectors)
{
	boundary_from(2, index, sectors);
}

void boundary(u64 index)
{
	boundary_of(index, W_VOLUME);
}

void list(const __le64 *chunk, u32 nr)
{
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_LIST_RESP, .list_resp.end = true,
				   .ctx = sent(RAFTBLK_MSG_LIST_REQ).ctx, .nr = nr,
				   .list_resp.next = W_CHUNKS, .body = chunk,
				   .body_bytes = nr * 8 }, 3);
}

void lists_first_chunk(void)
{
	const __le64 chunk = 0;

	follow(3);
	behind();
	boundary(50);
	list(&chunk, 1);
}

void blocks_from(u32 from, u64 ctx, u64 chunk, u64 blocks, u64 tag, u8 fill)
{
	struct raftblk_wire_data d = { .version = cpu_to_le64(tag), .differ = cpu_to_le64(blocks) };
	u32 bytes = 4096 * hweight64(blocks);

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_DATA, .data.chunk = chunk, .index = tag,
				   .ctx = ctx, .body = &d, .body_bytes = sizeof(d), .bytes = bytes,
				   .payload = world_payload(bytes, fill) }, from);
}

void data_from(u32 from, u64 chunk, u64 tag, u8 fill)
{
	blocks_from(from, sent(RAFTBLK_MSG_FETCH).ctx, chunk, 1, tag, fill);
}

void data(u64 chunk, u64 tag, u8 fill)
{
	data_from(3, chunk, tag, fill);
}

void entry_51_at(u64 sector, u64 commit)
{
	struct raftblk_entry e = { .op = RAFTBLK_OP_ZERO, .sector = sector, .nsect = 1, .term = 1 };

	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .index = 50, .log_term = 1, .nr = 1,
				   .ent = &e, .append.commit = commit }, 2);
}

void entry_51(u64 commit)
{
	entry_51_at(0, commit);
}

void append_after(u64 index, struct raftblk_entry *e)
{
	tell((struct raftblk_msg){ .type = RAFTBLK_MSG_APPEND, .index = index, .log_term = 1,
				   .nr = 1, .ent = e, .append.commit = index }, 2);
}
