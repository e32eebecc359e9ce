// SPDX-License-Identifier: GPL-2.0
/* A member's disk.  It never fails, and a crash loses only the operations that have not ended. */
#include "../../../userspace/port/format_user.h"
#include "sim.h"

#define BLOCK	RAFTBLK_BLOCK_SECTORS

/**
 * struct op - an operation that is under way
 * @write: of a LOG_WRITE, whose own struct the log may use again
 * @generation: of a VMAP_WRITE
 * @bytes: what these two write
 */
struct op {
	struct raftblk_action a;
	struct raftblk_log_write write;
	u64 generation;
	u32 nsect;
	u8 bytes[] __attribute__((aligned(8)));
};

/* The map has no room for a history. */
void disk_format(struct worker *w, u32 id, const struct raftblk_config *config, u64 sectors)
{
	struct disk *d = &w->disk;
	struct raftblk_super *s = &d->super;
	struct raftblk_member self = config->member[raftblk_config_find(config, id)];

	memset(d, 0, sizeof(*d));
	d->exists = true;
	*s = (struct raftblk_super){
		.uuid = { 7 }, .node_id = id, .listen = self.addr, .block_size = 512,
		.ring_start = RAFTBLK_SECTIONS_END, .ring_sectors = RING_SECTORS,
		.vmap_start = RAFTBLK_SECTIONS_END + RING_SECTORS,
		.data_start = RAFTBLK_SECTIONS_END + RING_SECTORS + sizeof(d->map) / 512,
		.data_sectors = sectors, .volume_sectors = sectors,
		.log_align = 512, .max_entries = LOG_ENTRIES, .extent_sectors = EXTENT_SECTORS,
		.shards = sim.shards, .copies = sim.copies, .shard = w->group,
		.shard_sectors = sim.shards && !w->group ? STRIPE : 0,
	};
	raftblk_uuid_shard(s->uuid, w->group);
	memcpy(s->incarnation, self.incarnation, sizeof(s->incarnation));
	raftblk_ckpt_first(&d->ckpt, s, config);
}

static u8 *ring_at(struct disk *d, u64 pos)
{
	return d->ring[pos % RING_SECTORS];
}

static int ring_read(void *disk, u64 sector, u32 nsect, void *buf)
{
	for (u32 i = 0; i < nsect; i++)
		memcpy(buf + i * 512, ring_at(disk, sector + i), 512);
	return 0;
}

void disk_load(struct worker *w, const struct raftblk_replica_params *params, u64 life)
{
	static u8 buf[64 << 10];
	struct disk *d = &w->disk;
	const struct raftblk_payload_ops ops = PAYLOAD_OPS(&w->payloads);
	const struct raftblk_reader reader = { ring_read, d, buf, sizeof(buf), NULL };
	struct raftblk_recovered found;
	int err;

	memset(w->entries, 0, sizeof(w->entries));
	memset(w->version, 0, sizeof(w->version));
	memset(w->map_block, 0, sizeof(w->map_block));
	raftblk_vmap_init(&w->vmap, &d->super, w->version[0], &w->map_block[0]);
	raftblk_vmap_load(&w->vmap, 0, d->map[0], d->map[1], d->ckpt.applied.index);
	err = raftblk_replica_init(&w->rep, &d->super, &d->vote, &d->ckpt, params, &ops, w->entries,
				   &reader, &w->vmap, sim.now, life, &found);
	if (err)
		fail("%s does not start: %d", worker_name(w), err);
}

/* ---- the data area ---- */

static void data_read(const struct disk *d, u64 sector, u32 nsect, u8 *to)
{
	memset(to, 0, nsect * 512);
	for (u32 i = 0; i < nsect; i++)
		memcpy(to + i * 512, &d->data[sector + i], sizeof(u32));
}

/* @from: NULL for zeros */
static void data_write(struct disk *d, u64 sector, u32 nsect, const u8 *from)
{
	if (sector + nsect > d->super.data_sectors)
		fail("a write reaches beyond the data area");
	for (u32 i = 0; i < nsect; i++)
		d->data[sector + i] = from ? *(const u32 *)(from + i * 512) : 0;
}

static void read_segments(const struct disk *d, struct raftblk_req *req)
{
	u8 *buf = req->peer ? req->payload->data : (u8 *)(req + 1);

	for (const struct raftblk_segment *s = req->segment; s < req->segment + req->nr_segments;
	     s++) {
		u8 *to = buf + (s->sector - req->sector) * 512;

		if (s->payload)
			memcpy(to, s->payload->data + s->offset, s->nsect * 512);
		else
			data_read(d, s->sector, s->nsect, to);
	}
}

static void grow(struct worker *w, u64 sectors)
{
	u32 spare = w->vmap.version == w->version[0];

	w->disk.super.data_sectors = sectors;
	memset(w->version[spare], 0, sizeof(w->version[spare]));
	memset(&w->map_block[spare], 0, sizeof(w->map_block[spare]));
	raftblk_replica_grown(&w->rep, sim.now, 0, sectors, w->version[spare],
			      &w->map_block[spare]);
}

/* ---- chunks ---- */

#define for_each_block(i, io) \
	for (u32 i = 0; i < (io)->nsect / BLOCK; i++) \
		if ((io)->differ & 1ULL << i)

/* Return 1 for zeros, and never 0. */
static u64 block_hash(const struct disk *d, u64 sector)
{
	u64 hash = 0;

	for (u32 i = 0; i < BLOCK; i++)
		hash = (hash + d->data[sector + i]) * 0x9e3779b97f4a7c15ULL;
	return hash + 1;
}

static void chunk_hash(const struct disk *d, const struct raftblk_chunk_io *io)
{
	memset(io->hash, 0, RAFTBLK_CHUNK_BLOCKS * sizeof(*io->hash));
	for_each_block(i, io)
		io->hash[i] = block_hash(d, io->sector + i * BLOCK);
}

static void chunk_write(struct disk *d, const struct raftblk_chunk_io *io)
{
	static u8 chunk[EXTENT_SECTORS * 512] __attribute__((aligned(8)));

	chunk_fill(chunk, io);
	for_each_block(i, io)
		data_write(d, io->sector + i * BLOCK, BLOCK, chunk + i * BLOCK * 512);
}

static void chunk_serve(struct worker *w, const struct raftblk_chunk_io *io)
{
	struct raftblk_chunk_diff diff = { };

	for_each_block(i, io) {
		u64 hash = block_hash(&w->disk, io->sector + i * BLOCK);

		diff.differ |= (u64)(hash != (io->zeroed ? 1 : io->hash[i])) << i;
		diff.zero |= diff.differ & (u64)(hash == 1) << i;
	}
	if (diff.differ != diff.zero) {
		diff.payload = payload_new(&w->payloads,
					   hweight64(diff.differ & ~diff.zero) * BLOCK * 512);
		for_each_block(i, io) {
			if (!(diff.differ & ~diff.zero & 1ULL << i))
				continue;
			data_read(&w->disk, io->sector + i * BLOCK, BLOCK,
				  diff.payload->data + diff.bytes);
			diff.bytes += BLOCK * 512;
		}
		diff.crc = sim_crc(diff.payload->data, diff.bytes);
	}
	raftblk_replica_chunk_served(&w->rep, sim.now, io->id, &diff, 0);
}

/* ---- the log ---- */

static void log_encode(struct worker *w, struct raftblk_log_write *write, u8 *to)
{
	raftblk_log_encode(&w->rep.log, write, to);
	to += write->header_bytes;
	for (u32 i = 0; i < write->nr; i++) {
		const struct raftblk_entry *e = raftblk_log_entry(&w->rep.log, write->first + i);

		if (e->bytes)
			memcpy(to, e->payload->data, e->bytes);
		to += e->bytes;
	}
}

/* The ring may have been used again, if the entry was forgotten meanwhile. */
static void log_read(struct worker *w, u64 index, const struct raftblk_entry *e)
{
	struct raftblk_payload *p = payload_new(&w->payloads, e->bytes);

	ring_read(&w->disk, e->pos, e->bytes / 512, p->data);
	if (sim_crc(p->data, p->bytes) != e->crc) {
		payload_put(p);
		p = NULL;
	}
	raftblk_replica_log_read(&w->rep, sim.now, index, e->term, p, p ? 0 : -EBADMSG);
}

/* ---- operations ---- */

static void op_end(struct worker *w, void *data)
{
	struct op *op = data;
	struct raftblk_replica *rep = &w->rep;
	struct raftblk_action *a = &op->a;
	struct disk *d = &w->disk;

	switch (a->type) {
	case RAFTBLK_ACT_LOG_WRITE:
		for (u32 i = 0; i < op->nsect; i++)
			memcpy(ring_at(d, op->write.pos + i), op->bytes + i * 512, 512);
		return raftblk_replica_log_written(rep, sim.now, op->write.id, 0);
	case RAFTBLK_ACT_LOG_READ:
		return log_read(w, a->index, &a->entry);
	case RAFTBLK_ACT_VOTE_WRITE:
		d->vote = a->vote;
		return raftblk_replica_vote_written(rep, sim.now, 0);
	case RAFTBLK_ACT_CKPT_WRITE:
		d->ckpt = *a->ckpt;
		return raftblk_replica_ckpt_written(rep, sim.now, 0);
	case RAFTBLK_ACT_APPLY:
		data_write(d, a->entry.sector, a->entry.nsect, a->entry.payload->data);
		payload_put(a->entry.payload);
		return raftblk_replica_applied(rep, sim.now, a->index, 0);
	case RAFTBLK_ACT_FLUSH:
		return raftblk_replica_flushed(rep, sim.now, 0);
	case RAFTBLK_ACT_READ:
		read_segments(d, a->req);
		return raftblk_replica_read_done(rep, sim.now, a->req, 0);
	case RAFTBLK_ACT_VMAP_WRITE:
		memcpy(d->map[op->generation & 1], op->bytes, RAFTBLK_META_BYTES);
		return raftblk_replica_vmap_written(rep, sim.now, 0);
	case RAFTBLK_ACT_CHUNK_READ:
		chunk_hash(d, &a->io);
		return raftblk_replica_chunk_read(rep, sim.now, a->io.id);
	case RAFTBLK_ACT_CHUNK_WRITE:
		chunk_write(d, &a->io);
		return raftblk_replica_chunk_written(rep, sim.now, a->io.id, 0);
	case RAFTBLK_ACT_CHUNK_SERVE:
		return chunk_serve(w, &a->io);
	case RAFTBLK_ACT_MARK:
		d->super.incompat |= a->features;
		return raftblk_replica_marked(rep, sim.now, 0);
	case RAFTBLK_ACT_GROW:
		return grow(w, a->grow.sectors);
	default:
		fail("%s: action %u has no cause here", worker_name(w), a->type);
	}
}

void disk_begin(struct worker *w, const struct raftblk_action *a)
{
	u64 delay = rnd_range(200 * USEC, !sim.steady && chance(10) ? ELECTION / 4 : 2 * MSEC);
	u32 bytes = a->type == RAFTBLK_ACT_VMAP_WRITE ? RAFTBLK_META_BYTES : 0;
	struct op *op;

	if (a->type == RAFTBLK_ACT_LOG_WRITE)
		bytes = round_up(a->write->header_bytes + a->write->payload_bytes, 512);
	op = event_post(delay, op_end, w, sizeof(*op) + bytes);
	op->a = *a;
	op->nsect = bytes / 512;
	memset(op->bytes, 0, bytes);
	if (a->type == RAFTBLK_ACT_LOG_WRITE) {
		log_encode(w, a->write, op->bytes);
		op->write = *a->write;
	} else if (a->type == RAFTBLK_ACT_VMAP_WRITE) {
		op->generation = raftblk_vmap_encode(&w->vmap, a->block, op->bytes);
	} else if (a->type == RAFTBLK_ACT_APPLY) {
		payload_get(a->entry.payload);
	}
}
