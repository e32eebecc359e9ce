// SPDX-License-Identifier: GPL-2.0
/*
 * Broken reads: reads of blocks that the disk cannot read.  A broken read waits while its chunks
 * are repaired one after the other (repair.c), and uses the data that arrives.
 */
#include "io.h"

/* A read that fails again after this many repairs ends with an error. */
#define TRIES_MAX	8

static u64 blocks_of(const struct raftblk_replica *rep, const struct raftblk_req *req, u64 chunk)
{
	return raftblk_chunk_touched(rep, chunk, req->sector, req->nsect);
}

static u64 chunk_of(const struct raftblk_replica *rep, u64 sector)
{
	return div64_u64(sector, rep->vmap->chunk_sectors);
}

/*
 * Let the read wait for a repair of @chunk.  A repair gives each block that it receives to the
 * reads that wait for it then.  If the present repair has already received a block that this read
 * needs, but could not write it to this disk, the read is too late, and waits for the next repair.
 */
static void wait_for(struct raftblk_replica *rep, struct raftblk_req *req, u64 chunk)
{
	const struct raftblk_repair *s = raftblk_repair_find(rep, chunk);

	req->chunk = chunk;
	req->late = s && (s->unwritten & blocks_of(rep, req, chunk));
}

/*
 * This disk does not have all blocks of @req.  Let the request wait for a repair.  Return false if
 * the read has failed too often.
 */
bool raftblk_broken_add(struct raftblk_replica *rep, struct raftblk_req *req)
{
	if (req->tries == TRIES_MAX)
		return false;
	req->tries++;
	/* Restart the I/O timeout, because the disk may have taken long to report the error. */
	req->deadline = rep->ini.params.io_timeout_ns ?
			rep->now + rep->ini.params.io_timeout_ns : 0;
	req->state = RAFTBLK_REQ_BROKEN;
	req->sent_at = rep->now;
	wait_for(rep, req, chunk_of(rep, req->sector));
	list_move_tail(&req->link, &rep->ini.read.broken);
	return true;
}

/*
 * Let the read use the repaired blocks as another member has sent them, not as they are in the data
 * area.  The data that was sent is at least as new as the data area.  If it is newer, it includes
 * writes that are concurrent with the read, which is allowed.  If the read would get too many
 * segments, it reads the rest from the disk again.
 */
static void read_fill(struct raftblk_replica *rep, struct raftblk_req *req,
		      const struct raftblk_repair *s)
{
	u32 nsect = raftblk_chunk_nsect(rep, s->req.chunk);
	struct raftblk_segment piece = {};
	u32 i, end, off = 0;

	for (i = 0; i < RAFTBLK_CHUNK_BLOCKS; i = end) {
		end = i + 1;
		if (!(s->bad & (1ULL << i)))
			continue;
		piece.zero = s->req.zero & (1ULL << i);
		while (end < RAFTBLK_CHUNK_BLOCKS && (s->bad & (1ULL << end)) &&
		       piece.zero == !!(s->req.zero & (1ULL << end)))
			end++;
		piece.sector = raftblk_vmap_chunk_sector(rep->vmap, s->req.chunk) +
			       i * RAFTBLK_BLOCK_SECTORS;
		piece.nsect = min_t(u32, end * RAFTBLK_BLOCK_SECTORS, nsect) -
			      i * RAFTBLK_BLOCK_SECTORS;
		piece.payload = piece.zero ? NULL : s->req.payload;
		piece.offset = off;
		if (!piece.zero)
			off += piece.nsect * 512;
		if (!raftblk_read_lay(req, &piece))
			break;
	}
	for (i = 0; i < req->nr_segments; i++)
		if (s->req.payload && req->segment[i].payload == s->req.payload)
			rep->ops.get(s->req.payload);
}

/* When a read has all blocks that it needs of this chunk, let it go on to the next chunk. */
void raftblk_broken_settled(struct raftblk_replica *rep, const struct raftblk_repair *s)
{
	struct raftblk_req *req, *n;

	list_for_each_entry_safe(req, n, &rep->ini.read.broken, link) {
		u64 blocks;

		if (req->chunk != s->req.chunk)
			continue;
		blocks = blocks_of(rep, req, req->chunk);
		if (blocks & s->gone) {
			raftblk_req_end(&rep->ini, req, -EIO);
			continue;
		}
		if (req->late)
			continue;
		if (s->bad)
			read_fill(rep, req, s);
		if (!s->status && !(blocks & (~s->want | s->rest)))
			wait_for(rep, req, req->chunk + 1);
	}
}

/* The repair of this chunk has ended.  Reads that were too late for it wait for the next one. */
void raftblk_broken_ended(struct raftblk_replica *rep, u64 chunk)
{
	struct raftblk_req *req;

	list_for_each_entry(req, &rep->ini.read.broken, link)
		req->late &= req->chunk != chunk;
}

/* When did the newest read of these blocks begin to wait?  Return 0 if none waits. */
u64 raftblk_broken_since(const struct raftblk_replica *rep, u64 chunk, u64 blocks)
{
	const struct raftblk_req *req;
	u64 since = 0;

	list_for_each_entry(req, &rep->ini.read.broken, link)
		if (blocks_of(rep, req, chunk) & blocks)
			since = max(since, req->sent_at);
	return since;
}

void raftblk_broken_step(struct raftblk_replica *rep)
{
	struct raftblk_req *req, *n;

	list_for_each_entry_safe(req, n, &rep->ini.read.broken, link) {
		if (req->chunk > chunk_of(rep, req->sector + req->nsect - 1))
			list_move_tail(&req->link, &rep->ini.read.planned);
		else
			raftblk_repair_blocks(rep, req->chunk, blocks_of(rep, req, req->chunk),
					      false);
	}
}

void raftblk_broken_restart(struct raftblk_replica *rep)
{
	struct raftblk_req *req;

	while (!list_empty(&rep->ini.read.broken)) {
		req = list_first_entry(&rep->ini.read.broken, struct raftblk_req, link);
		list_move_tail(&req->link, &rep->ini.read.waiting);
		raftblk_read_restart(&rep->ini, req);
	}
}
