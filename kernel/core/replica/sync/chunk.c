// SPDX-License-Identifier: GPL-2.0
/*
 * Chunks of the data area: where they are, which of their blocks an operation touches, and how to
 * get their content from another member.  Catch-up (fetch.c) and repair (io/repair.c)
 * do that in the same way.
 */
#include "sync.h"

/*
 * Return the number of chunks, 0 on a witness.  It follows from the size of the volume, which is
 * the same on all members.  Their data areas may be larger.
 */
u64 raftblk_chunk_count(const struct raftblk_replica *rep)
{
	u32 size = rep->vmap->chunk_sectors;

	return rep->super.data_sectors ? div64_u64(rep->applied.volume_sectors + size - 1, size) :
					 0;
}

/* Return the length of a chunk.  The last one may be shorter than the others. */
u32 raftblk_chunk_nsect(const struct raftblk_replica *rep, u64 chunk)
{
	return min_t(u64, rep->vmap->chunk_sectors,
		     rep->applied.volume_sectors - raftblk_vmap_chunk_sector(rep->vmap, chunk));
}

bool raftblk_chunk_overlaps(const struct raftblk_replica *rep, u64 chunk,
			    const struct raftblk_entry *e)
{
	return raftblk_entry_overlaps(e, raftblk_vmap_chunk_sector(rep->vmap, chunk),
				      raftblk_chunk_nsect(rep, chunk));
}

bool raftblk_chunk_is_applying(struct raftblk_replica *rep, u64 chunk)
{
	const struct raftblk_entry *e;
	u64 i;

	for (i = rep->applied.index + 1; i < rep->apply.next; i++) {
		e = raftblk_log_entry(&rep->log, i);
		if (e && raftblk_entry_is_data(e) && raftblk_chunk_overlaps(rep, chunk, e))
			return true;
	}
	return false;
}

void raftblk_chunk_io_fill(const struct raftblk_replica *rep, struct raftblk_chunk_io *io, u32 id,
			   u64 chunk, u64 *hash)
{
	memset(io, 0, sizeof(*io));
	io->id = id;
	io->chunk = chunk;
	io->sector = raftblk_vmap_chunk_sector(rep->vmap, chunk);
	io->nsect = raftblk_chunk_nsect(rep, chunk);
	io->key = raftblk_replica_hash_key(rep);
	io->hash = hash;
}

/* ---- blocks of a chunk, as bits ---- */

/* Limit a range to the chunk, and count it from the chunk's start.  Return false if it is empty. */
static bool part_of(const struct raftblk_replica *rep, u64 chunk, u64 *from, u64 *end)
{
	u64 start = raftblk_vmap_chunk_sector(rep->vmap, chunk);
	u64 size = raftblk_chunk_nsect(rep, chunk);

	if (*end <= start || *from >= start + size)
		return false;
	*from = max(*from, start) - start;
	*end = min(*end - start, size);
	return true;
}

u64 raftblk_chunk_blocks(const struct raftblk_replica *rep, u64 chunk)
{
	u32 nsect = raftblk_chunk_nsect(rep, chunk);

	return raftblk_blocks_below(DIV_ROUND_UP(nsect, RAFTBLK_BLOCK_SECTORS));
}

u64 raftblk_chunk_touched(const struct raftblk_replica *rep, u64 chunk, u64 sector, u32 nsect)
{
	u64 from = sector, end = sector + nsect;

	if (!part_of(rep, chunk, &from, &end))
		return 0;
	return raftblk_blocks_below(DIV_ROUND_UP(end, RAFTBLK_BLOCK_SECTORS)) &
	       ~raftblk_blocks_below(from / RAFTBLK_BLOCK_SECTORS);
}

/* The last block of the volume may be shorter.  All sectors that it has must be covered. */
u64 raftblk_chunk_covered(const struct raftblk_replica *rep, u64 chunk, u64 sector, u32 nsect)
{
	u64 from = sector, end = sector + nsect;

	if (!part_of(rep, chunk, &from, &end))
		return 0;
	if (end == raftblk_chunk_nsect(rep, chunk))
		end = round_up(end, RAFTBLK_BLOCK_SECTORS);
	return raftblk_blocks_below(end / RAFTBLK_BLOCK_SECTORS) &
	       ~raftblk_blocks_below(DIV_ROUND_UP(from, RAFTBLK_BLOCK_SECTORS));
}

/*
 * Set @sector to the first sector of the first block in @blocks.  Return the number of sectors from
 * there to the end of the last block in @blocks.
 */
u32 raftblk_chunk_span(const struct raftblk_replica *rep, u64 chunk, u64 blocks, u64 *sector)
{
	u32 first = __ffs64(blocks) * RAFTBLK_BLOCK_SECTORS;
	u32 end = min_t(u32, fls64(blocks) * RAFTBLK_BLOCK_SECTORS,
			raftblk_chunk_nsect(rep, chunk));

	*sector = raftblk_vmap_chunk_sector(rep->vmap, chunk) + first;
	return end - first;
}

/* Return those blocks of a chunk that some entry in (@after, @upto] writes as a whole. */
u64 raftblk_chunk_rewritten(struct raftblk_replica *rep, u64 chunk, u64 after, u64 upto)
{
	const struct raftblk_entry *e;
	u64 blocks = 0;
	u64 i;

	for (i = max(after + 1, rep->log.first); i <= upto; i++) {
		e = raftblk_log_entry(&rep->log, i);
		if (e && raftblk_entry_is_data(e))
			blocks |= raftblk_chunk_covered(rep, chunk, e->sector, e->nsect);
	}
	return blocks;
}

/* ---- content from another member ---- */

bool raftblk_chunk_req_is_io(const struct raftblk_chunk_req *q)
{
	return q->state == RAFTBLK_CHUNK_READING || q->state == RAFTBLK_CHUNK_WRITING;
}

void raftblk_chunk_req_drop(struct raftblk_replica *rep, struct raftblk_chunk_req *q)
{
	rep->ops.put(q->payload);
	q->payload = NULL;
}

/*
 * Make a new request.  The answer must include all entries that were applied to the chunk here.
 * The newest of them is not known, but it is not above the version of the extent.
 */
void raftblk_chunk_req_begin(struct raftblk_replica *rep, struct raftblk_chunk_req *q)
{
	q->ctx = ++rep->ini.ctx;
	q->need = raftblk_vmap_chunk_version(rep->vmap, q->chunk);
}

/* Ask raft.config.member[@slot] for the chunk.  The caller adds the body. */
void raftblk_chunk_req_poll(struct raftblk_replica *rep, struct raftblk_chunk_req *q, u32 slot,
			    struct raftblk_msg *m)
{
	q->state = RAFTBLK_CHUNK_ASKED;
	q->peer = rep->raft.config.member[slot].id;
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_FETCH, slot);
	m->ctx = q->ctx;
	m->fetch.chunk = q->chunk;
	m->index = q->need;
}

/* Is @m an answer to this request?  It may come late, after the next member was asked. */
bool raftblk_chunk_req_is_for(const struct raftblk_chunk_req *q, const struct raftblk_msg *m)
{
	return (q->state == RAFTBLK_CHUNK_ASK || q->state == RAFTBLK_CHUNK_ASKED) &&
	       q->ctx == m->ctx && q->chunk == m->data.chunk;
}

/* Does the payload have the right length for the blocks that the message names? */
bool raftblk_chunk_data_is_whole(const struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	const struct raftblk_wire_data *d = m->body;
	u64 differ = le64_to_cpu(d->differ);
	u32 nsect = raftblk_chunk_nsect(rep, m->data.chunk);
	u32 i, bytes = 0;

	if (differ & ~raftblk_chunk_blocks(rep, m->data.chunk))
		return false;
	for (i = 0; i < RAFTBLK_CHUNK_BLOCKS; i++)
		if (differ & ~le64_to_cpu(d->zero) & (1ULL << i))
			bytes += 512 * min_t(u32, RAFTBLK_BLOCK_SECTORS,
					     nsect - i * RAFTBLK_BLOCK_SECTORS);
	return bytes == m->bytes && !m->bytes == !m->payload;
}

void raftblk_chunk_req_take(struct raftblk_replica *rep, struct raftblk_chunk_req *q,
			    struct raftblk_msg *m)
{
	const struct raftblk_wire_data *d = m->body;

	q->state = RAFTBLK_CHUNK_HAVE;
	q->nsect = raftblk_chunk_nsect(rep, q->chunk);
	q->differ = le64_to_cpu(d->differ);
	q->zero = le64_to_cpu(d->zero) & q->differ;
	q->payload = m->payload;
	m->payload = NULL;
}

/* Has the data come, and has this member begun to apply all entries that are in that data? */
bool raftblk_chunk_req_is_due(const struct raftblk_replica *rep, const struct raftblk_chunk_req *q)
{
	return q->state == RAFTBLK_CHUNK_HAVE && q->after < rep->apply.next;
}

void raftblk_chunk_req_write(struct raftblk_replica *rep, struct raftblk_chunk_req *q, u32 id,
			     struct raftblk_chunk_io *io)
{
	q->state = RAFTBLK_CHUNK_WRITING;
	raftblk_chunk_io_fill(rep, io, id, q->chunk, NULL);
	/* Use the length as of the answer, because the last chunk may have grown since. */
	io->nsect = q->nsect;
	io->differ = q->differ;
	io->zero = q->zero;
	io->payload = q->payload;
}

/*
 * Must the entry wait before it is applied?  Yes if it changes the chunk, and
 * - the answer is being written or is about to be, because the result of two writes to the same
 *   place at once is undefined; or
 * - an answer is awaited after several were too old, because otherwise this might go on forever
 *   with a busy chunk.  This includes a short pause before the next request.
 */
bool raftblk_chunk_req_holds(const struct raftblk_replica *rep, const struct raftblk_chunk_req *q,
			     const struct raftblk_entry *e)
{
	bool awaited = q->state == RAFTBLK_CHUNK_ASKED ||
		       (q->state == RAFTBLK_CHUNK_ASK && rep->now < q->ask_at);

	return (q->state == RAFTBLK_CHUNK_WRITING || raftblk_chunk_req_is_due(rep, q) ||
		(awaited && q->drops >= RAFTBLK_DROPS_MAX)) &&
	       raftblk_chunk_overlaps(rep, q->chunk, e);
}
