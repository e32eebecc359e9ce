// SPDX-License-Identifier: GPL-2.0
/*
 * Catch-up and repair on the lower device: reading, comparing and writing chunks of the data area.
 *
 * Blocks are compared by SipHash-2-4 under a key that only members know, so that somebody
 * who writes to the volume cannot make two different blocks with the same hash.  See
 * Documentation/internals/protocol.md.
 */
#include <linux/siphash.h>
#include <linux/slab.h>
#include <linux/string.h>

#include "lower_internal.h"

#define BLOCK_BYTES	(RAFTBLK_BLOCK_SECTORS << SECTOR_SHIFT)

/* A block of a payload is within one page. */
static_assert(PAGE_SIZE % BLOCK_BYTES == 0);
static_assert(RAFTBLK_CHUNK_SECTORS << SECTOR_SHIFT <= RAFTBLK_PAYLOAD_MAX_BYTES);

/* ---- blocks ---- */

static u32 nr_blocks(const struct raftblk_chunk_op *op)
{
	return DIV_ROUND_UP(op->what.nsect, RAFTBLK_BLOCK_SECTORS);
}

/* The last block may be shorter. */
static u32 block_bytes(const struct raftblk_chunk_op *op, u32 i)
{
	u32 nsect = min_t(u32, RAFTBLK_BLOCK_SECTORS, op->what.nsect - i * RAFTBLK_BLOCK_SECTORS);

	return nsect << SECTOR_SHIFT;
}

static void *payload_at(const struct raftblk_payload *p, u32 off)
{
	return page_address(p->page[off >> PAGE_SHIFT]) + offset_in_page(off);
}

/* Never return 0, because a hash of 0 means "unknown". */
static u64 block_hash(const struct raftblk_chunk_op *op, const void *block, u32 bytes)
{
	const siphash_key_t key = { { op->what.key.word[0], op->what.key.word[1] } };

	return siphash(block, bytes, &key) ?: 1;
}

static bool has_block(u64 mask, u32 i)
{
	return mask & BIT_ULL(i);
}

/* A block is within one unit. */
static u64 block_sector(const struct raftblk_chunk_op *op, u32 i)
{
	u64 sector = op->what.sector + i * RAFTBLK_BLOCK_SECTORS;

	return raftblk_places_find(&op->io.copy->places, sector, 1).sector;
}

/* ---- reading ---- */

/* Where block @i is in op->payload.  That has only the blocks to be read. */
static u32 block_offset(const struct raftblk_chunk_op *op, u32 i)
{
	return hweight64(op->what.differ & (BIT_ULL(i) - 1)) * BLOCK_BYTES;
}

static struct raftblk_payload *blocks_alloc(struct raftblk_copy *copy,
					    const struct raftblk_chunk_op *op, bool reserve)
{
	return raftblk_payload_alloc(&copy->grp, hweight64(op->what.differ ?: 1) * BLOCK_BYTES,
				     reserve);
}

static void add_wanted(struct raftblk_bio_chain *c, const struct raftblk_chunk_op *op)
{
	u32 i;

	for (i = 0; i < nr_blocks(op); i++) {
		u32 off = block_offset(op, i);

		if (!has_block(op->what.differ, i))
			continue;
		if (c->sector != block_sector(op, i))
			raftblk_chain_seek(c, block_sector(op, i));
		raftblk_chain_add(c, op->payload->page[off >> PAGE_SHIFT], offset_in_page(off),
				  block_bytes(op, i));
	}
}

static void read_submit(struct raftblk_copy *copy, struct raftblk_chunk_op *op,
		       enum raftblk_action_type kind)
{
	struct raftblk_bio_chain c = {
		.io = &op->io,
		.opf = REQ_OP_READ,
		.vecs = hweight64(op->what.differ),
		.vec = op->vec,
	};

	raftblk_io_begin(copy->lower, &op->io, kind);
	op->io.then = &op->work;
	/* A hole that another member copies would stay there. */
	op->io.needs_probe = kind == RAFTBLK_ACT_CHUNK_SERVE && copy->lower->probe.sector &&
			     !raftblk_replica_flush_covers(&copy->replica, op->what.sector);
	if (raftblk_io_admit(copy->lower, &op->io))
		add_wanted(&c, op);
	raftblk_chain_submit(&c);
	raftblk_io_end(&op->io);
}

static void hash_block(struct raftblk_chunk_op *op, u32 i)
{
	const void *block = payload_at(op->payload, block_offset(op, i));

	op->hash[i] = block_hash(op, block, block_bytes(op, i));
	if (op->io.copy->thin && !memchr_inv(block, 0, block_bytes(op, i)))
		op->zeros |= BIT_ULL(i);
}

static void hash_work(struct work_struct *work)
{
	struct raftblk_chunk_op *op = container_of(work, struct raftblk_chunk_op, work);
	u32 i;

	memset(op->hash, 0, sizeof(op->hash));
	for (i = 0; i < nr_blocks(op) && !op->io.status; i++) {
		/* Taking the volume down must not wait until a chunk is hashed. */
		if (raftblk_group_is_stopped(&op->io.copy->grp))
			break;
		if (has_block(op->what.differ, i))
			hash_block(op, i);
	}
	raftblk_io_hand_over(&op->io);
}

#define BAD_MAX	4	/* unreadable blocks of a chunk that are searched before a catch-up */

/* Read one block at a time, because an error of a larger bio does not say which blocks failed. */
static void look_at_block(struct raftblk_chunk_op *op)
{
	op->block = __ffs64(op->what.differ);
	op->io.status = 0;
	atomic_set(&op->io.bios, 1);
	raftblk_buf_submit(&op->io, REQ_OP_READ, block_sector(op, op->block), op->buf,
			   block_bytes(op, op->block));
}

static bool look_goes_on(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_chunk_op *op = container_of(io, struct raftblk_chunk_op, io);

	if (io->then) {		/* this was a read of the whole chunk */
		if (!io->status || !op->what.differ)
			return false;
		io->then = NULL;
		look_at_block(op);
		return true;
	}
	if (io->status)
		op->bad |= BIT_ULL(op->block);
	else if (op->payload)
		op->hash[op->block] = block_hash(op, op->buf, block_bytes(op, op->block));
	io->status = op->payload && op->bad ? -EIO : 0;	/* a repair has messages of its own */
	op->what.differ &= ~BIT_ULL(op->block);
	/* Each bad block may take half a minute.  A member that catches up can fetch the others. */
	if (!op->what.differ || raftblk_group_is_stopped(&copy->grp) ||
	    (op->payload && hweight64(op->bad) == BAD_MAX))
		return false;
	look_at_block(op);
	return true;
}

/*
 * Only one of these reads at a time may use the reserve of memory.  Several could use up all of it,
 * and then no entries could be received.
 */
static bool chunk_read_begin(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_chunk_op *op = container_of(io, struct raftblk_chunk_op, io);

	op->payload = blocks_alloc(copy, op, !copy->lower->chunk_reads);
	if (!op->payload)
		return false;
	op->buf = payload_at(op->payload, 0);
	copy->lower->chunk_reads++;
	read_submit(copy, op, RAFTBLK_ACT_CHUNK_READ);
	return true;
}

static void chunk_read(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	struct raftblk_chunk_op *op = &copy->lower->fetch[act->io.id];

	op->what = act->io;
	op->bad = 0;
	op->zeros = 0;
	memset(op->hash, 0, sizeof(op->hash));
	INIT_WORK(&op->work, hash_work);
	raftblk_io_try(copy, &op->io, RAFTBLK_ACT_CHUNK_READ);
}

/* Give the hashes to the replica, and drop the data that they were made from. */
static void give_hashes(struct raftblk_chunk_op *op)
{
	raftblk_payload_put(op->payload);
	op->payload = NULL;
	memcpy(op->what.hash, op->hash, sizeof(op->hash));
}

/* There is no payload if the operation still waited for memory when the member stopped. */
static void chunk_read_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_chunk_op *op = container_of(io, struct raftblk_chunk_op, io);

	copy->lower->chunk_reads -= !!op->payload;
	give_hashes(op);
	raftblk_replica_chunk_read(&copy->replica, raftblk_now(), op->what.id, op->zeros);
}

const struct raftblk_io_type raftblk_io_chunk_read = {
	"chunk_read", chunk_read, chunk_read_ended, look_goes_on, chunk_read_begin,
};

/* ---- serving another member ---- */

/*
 * Find the blocks that differ from the requester's.  Move the data of these blocks to the front of
 * the payload, except for blocks that are all zeros.  No gaps remain, because only the last block
 * of a chunk can be short.
 */
static void compare_chunk(struct raftblk_chunk_op *op)
{
	struct raftblk_chunk_diff *d = &op->diff;
	u32 i;

	for (i = 0; i < nr_blocks(op); i++) {
		u32 bytes = block_bytes(op, i);
		void *block;
		bool zero;

		if (!has_block(op->what.differ, i))
			continue;
		block = payload_at(op->payload, block_offset(op, i));
		zero = !memchr_inv(block, 0, bytes);
		if (op->what.zeroed ? zero : op->hash[i] == block_hash(op, block, bytes))
			continue;
		d->differ |= BIT_ULL(i);
		if (zero) {
			d->zero |= BIT_ULL(i);
			continue;
		}
		if (d->bytes != block_offset(op, i))
			memcpy(payload_at(op->payload, d->bytes), block, bytes);
		d->bytes += bytes;
	}
}

static void compare_work(struct work_struct *work)
{
	struct raftblk_chunk_op *op = container_of(work, struct raftblk_chunk_op, work);
	struct raftblk_chunk_diff *d = &op->diff;

	if (!op->io.status)
		compare_chunk(op);
	if (d->bytes) {
		raftblk_payload_shrink(op->payload, d->bytes);
		d->crc = raftblk_payload_crc(op->payload);
		d->payload = op->payload;
	} else {
		raftblk_payload_put(op->payload);
	}
	op->payload = NULL;
	raftblk_io_hand_over(&op->io);
}

/*
 * Compare the chunk with what another member has, or only hash it.  Do not use the reserve of
 * memory, because nobody's write waits for this, and the data may stay in a socket for a long time.
 */
static void chunk_serve(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	const struct raftblk_chunk_io *what = &act->io;
	struct raftblk_chunk_op *op = &copy->lower->serve[what->id];

	op->what = *what;
	memset(&op->diff, 0, sizeof(op->diff));
	memcpy(op->hash, what->hash, sizeof(op->hash));
	op->payload = blocks_alloc(copy, op, false);
	INIT_WORK(&op->work, act->type == RAFTBLK_ACT_CHUNK_HASH ? hash_work : compare_work);
	if (op->payload)
		read_submit(copy, op, act->type);
	else
		raftblk_replica_chunk_served(&copy->replica, raftblk_now(), what->id, NULL,
					     -ENOMEM);
}

static void chunk_serve_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_chunk_op *op = container_of(io, struct raftblk_chunk_op, io);

	/* The probe may have failed after the comparison. */
	if (io->status) {
		raftblk_payload_put(op->diff.payload);
		memset(&op->diff, 0, sizeof(op->diff));
	}
	if (io->kind == RAFTBLK_ACT_CHUNK_HASH)
		give_hashes(op);
	else
		copy->grp.count[RAFTBLK_A_STATS_SERVES] += !op->io.status;
	copy->grp.count[RAFTBLK_A_STATS_SERVE_BYTES] += op->diff.bytes;
	raftblk_replica_chunk_served(&copy->replica, raftblk_now(), op->what.id, &op->diff,
				     op->io.status);
}

const struct raftblk_io_type raftblk_io_chunk_serve = {
	"chunk_serve", chunk_serve, chunk_serve_ended,
};

const struct raftblk_io_type raftblk_io_chunk_hash = {
	"chunk_hash", chunk_serve, chunk_serve_ended,
};

/* ---- writing what was fetched ---- */

/* Take the first blocks out of @mask that follow each other on the device. */
static void take_run(const struct raftblk_chunk_op *op, u64 *mask, struct raftblk_run *run)
{
	u32 i = __ffs64(*mask);

	*run = (struct raftblk_run){ .sector = block_sector(op, i) };
	do {
		*mask &= ~BIT_ULL(i);
		run->nsect += block_bytes(op, i++) >> SECTOR_SHIFT;
	} while (i < nr_blocks(op) && has_block(*mask, i) &&
		 block_sector(op, i) == run->sector + run->nsect);
}

/* Let the device zero the blocks, so that a thin device stays thin. */
static void write_zeros_by_device(struct raftblk_copy *copy, struct raftblk_chunk_op *op)
{
	u64 zeros = op->what.zero;
	struct raftblk_run run;

	while (zeros) {
		take_run(op, &zeros, &run);
		raftblk_range_submit(&op->io, REQ_OP_WRITE_ZEROES, run.sector, run.nsect);
	}
}

static void write_blocks(struct raftblk_chunk_op *op, blk_opf_t opf)
{
	struct raftblk_bio_chain c = {
		.io = &op->io,
		.opf = opf,
		.vecs = hweight64(op->what.differ),
		.vec = op->vec,
	};
	u32 i, off = 0;

	for (i = 0; i < nr_blocks(op); i++) {
		u64 sector = block_sector(op, i);
		u32 bytes = block_bytes(op, i);
		bool zero = has_block(op->what.zero, i);

		if (!has_block(op->what.differ, i) || (zero && !op->by_pages))
			continue;
		if (c.sector != sector)
			raftblk_chain_seek(&c, sector);
		if (zero) {
			raftblk_chain_add(&c, ZERO_PAGE(0), 0, bytes);
			continue;
		}
		raftblk_chain_add(&c, op->what.payload->page[off >> PAGE_SHIFT],
				  offset_in_page(off), bytes);
		off += bytes;
	}
	raftblk_chain_submit(&c);
}

static void write_start(struct raftblk_copy *copy, struct raftblk_chunk_op *op)
{
	if (!op->by_pages)
		write_zeros_by_device(copy, op);
	write_blocks(op, REQ_OP_WRITE | RAFTBLK_BACKGROUND_OPF);
}

static void write_again(struct raftblk_copy *copy, struct raftblk_chunk_op *op)
{
	op->io.status = 0;
	atomic_set(&op->io.bios, 1);
	write_start(copy, op);
	raftblk_io_end(&op->io);
}

/*
 * On a thin volume, discard the blocks of the thin pool that are to be all zeros.  Written zeros
 * would keep their room, or take new room beside a snapshot.  Return false if there are none.
 *
 * Nobody reads from a member that catches up, and entries for this chunk wait.
 */
static bool discard_zeros(struct raftblk_copy *copy, struct raftblk_chunk_op *op)
{
	u64 zeros = copy->thin && op->by_pages ? op->what.zero | op->what.blank : 0;
	struct raftblk_thin_piece piece;
	struct raftblk_run run;
	u32 done;

	op->block = RAFTBLK_CHUNK_BLOCKS;
	while (zeros) {
		take_run(op, &zeros, &run);
		for (done = 0; done < run.nsect; done += piece.nsect) {
			raftblk_thin_piece(op->io.dev->bdev, run.sector + done, run.nsect - done,
					   &piece);
			if (piece.discard)
				raftblk_range_submit(&op->io, REQ_OP_DISCARD, run.sector + done,
						     piece.nsect);
			op->discarding |= piece.discard;
		}
	}
	op->unchecked = op->what.zero;
	return op->discarding;
}

/*
 * A discard may succeed without freeing anything, see thin.c.  So its result does not count.  Read
 * each block that had other data, and then write all that is not known to be right.
 */
static void check_discard(struct raftblk_copy *copy, struct raftblk_chunk_op *op)
{
	if (op->block < RAFTBLK_CHUNK_BLOCKS && !op->io.status &&
	    !memchr_inv(op->check, 0, block_bytes(op, op->block)))
		op->what.differ &= ~BIT_ULL(op->block);
	if (!op->unchecked) {
		op->discarding = false;
		write_again(copy, op);
		return;
	}
	op->block = __ffs64(op->unchecked);
	op->unchecked &= ~BIT_ULL(op->block);
	op->io.status = 0;
	atomic_set(&op->io.bios, 1);
	raftblk_buf_submit(&op->io, REQ_OP_READ, block_sector(op, op->block), op->check,
			   block_bytes(op, op->block));
}

static void chunk_write(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	const struct raftblk_chunk_io *what = &act->io;
	struct raftblk_chunk_op *op = &copy->lower->fetch[what->id];

	op->what = *what;
	op->by_pages = !raftblk_zeroes_by_device(copy->lower);
	op->discarding = false;
	copy->grp.count[RAFTBLK_A_STATS_FETCHES]++;
	if (what->payload)
		copy->grp.count[RAFTBLK_A_STATS_FETCH_BYTES] += what->payload->bytes;
	raftblk_io_begin(copy->lower, &op->io, RAFTBLK_ACT_CHUNK_WRITE);
	if (raftblk_io_admit(copy->lower, &op->io) && !discard_zeros(copy, op))
		write_start(copy, op);
	raftblk_io_end(&op->io);
}

static void chunk_write_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_chunk_op *op = container_of(io, struct raftblk_chunk_op, io);

	raftblk_replica_chunk_written(&copy->replica, raftblk_now(), op->what.id, io->status);
}

/*
 * Rewrite unreadable blocks.  If a block must become zeros, write the zeros as data, because only a
 * write makes a block readable again.  The blocks may be scattered and need many bios.  So if the
 * device has no FUA, U32_MAX makes raftblk_stable_opf() choose one flush after all of them.
 */
static void repair_write(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	struct raftblk_chunk_op *op = &copy->lower->repair[act->io.id];

	op->what = act->io;
	op->by_pages = true;
	op->whole = RAFTBLK_WHOLE_NOT_BEGUN;
	raftblk_io_begin(copy->lower, &op->io, RAFTBLK_ACT_REPAIR_WRITE);
	op->place = block_sector(op, 0);
	if (raftblk_io_admit(copy->lower, &op->io))
		write_blocks(op, raftblk_stable_opf(&op->io, U32_MAX, U32_MAX));
	raftblk_io_end(&op->io);
}

/* Read or write these @blocks of op->payload, which has room for the whole chunk. */
static void whole_submit(struct raftblk_chunk_op *op, u64 blocks, blk_opf_t opf)
{
	struct raftblk_bio_chain c = {
		.io = &op->io,
		.opf = opf,
		.vecs = hweight64(blocks),
		.vec = op->vec,
	};
	u32 i;

	op->io.status = 0;
	atomic_set(&op->io.bios, 1);
	for (i = 0; i < nr_blocks(op); i++) {
		u64 sector = op->place + i * RAFTBLK_BLOCK_SECTORS;
		u32 off = i * BLOCK_BYTES;

		if (!has_block(blocks, i))
			continue;
		if (c.sector != sector)
			raftblk_chain_seek(&c, sector);
		raftblk_chain_add(&c, op->payload->page[off >> PAGE_SHIFT], offset_in_page(off),
				  block_bytes(op, i));
	}
	raftblk_chain_submit(&c);
	raftblk_io_end(&op->io);
}

static void whole_add_fetched(struct raftblk_chunk_op *op)
{
	u32 i, off = 0;

	for (i = 0; i < nr_blocks(op); i++) {
		void *block = payload_at(op->payload, i * BLOCK_BYTES);

		if (!has_block(op->what.differ, i))
			continue;
		if (has_block(op->what.zero, i)) {
			memset(block, 0, block_bytes(op, i));
			continue;
		}
		memcpy(block, payload_at(op->what.payload, off), block_bytes(op, i));
		off += block_bytes(op, i);
	}
}

/*
 * After a snapshot, dm-thin copies its block before it writes a part of it.  That fails for the
 * very sector that is to be repaired.  So read the chunk's other blocks, and write all of it.  No
 * entry changes the chunk meanwhile.  A switch may move it, so both steps use op->place.
 */
static bool repair_write_goes_on(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_chunk_op *op = container_of(io, struct raftblk_chunk_op, io);

	if (op->whole == RAFTBLK_WHOLE_NOT_BEGUN && io->status && !io->flushing && copy->thin &&
	    !raftblk_group_is_stopped(&copy->grp)) {
		op->payload = raftblk_payload_alloc(&copy->grp, nr_blocks(op) * BLOCK_BYTES, false);
		if (!op->payload)
			return false;
		op->whole = RAFTBLK_WHOLE_READING;
		io->flush_after = false;
		whole_submit(op, ~op->what.differ, REQ_OP_READ);
		return true;
	}
	if (op->whole != RAFTBLK_WHOLE_READING || io->status)
		return false;
	op->whole = RAFTBLK_WHOLE_WRITING;
	whole_add_fetched(op);
	whole_submit(op, ~0ULL, raftblk_stable_opf(io, U32_MAX, U32_MAX));
	return true;
}

/*
 * If a block cannot be written, only the repair has failed.  But if the flush fails, the disk may
 * have lost applied data as well, and the next flush might not report that again.  So treat this
 * like any failed flush.
 */
static void repair_write_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_chunk_op *op = container_of(io, struct raftblk_chunk_op, io);

	raftblk_payload_put(op->payload);
	op->payload = NULL;
	if (io->status && io->flushing)
		raftblk_replica_flushed(&copy->replica, raftblk_now(), io->status);
	else
		raftblk_replica_repair_written(&copy->replica, raftblk_now(), op->what.id,
					       io->status);
}

/*
 * If a write that also zeroes blocks has failed, write everything again, with zeros as data,
 * because the device may be unable to zero.  Blocks that were written already get the same data.
 */
static bool chunk_write_goes_on(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_chunk_op *op = container_of(io, struct raftblk_chunk_op, io);

	if (op->discarding) {
		check_discard(copy, op);
		return true;
	}
	if (!op->io.status || !op->what.zero || op->by_pages)
		return false;
	raftblk_zero_failed(copy, &op->io);
	op->by_pages = true;
	write_again(copy, op);
	return true;
}

const struct raftblk_io_type raftblk_io_chunk_write = {
	"chunk_write", chunk_write, chunk_write_ended, chunk_write_goes_on,
};

const struct raftblk_io_type raftblk_io_repair_write = {
	"repair_write", repair_write, repair_write_ended, repair_write_goes_on,
};

/* ---- finding the unreadable blocks ---- */

static void repair_look(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	const struct raftblk_chunk_io *what = &act->io;
	struct raftblk_chunk_op *op = &copy->lower->repair[what->id];

	op->what = *what;
	op->bad = 0;
	raftblk_io_begin(copy->lower, &op->io, RAFTBLK_ACT_REPAIR_LOOK);
	look_at_block(op);
}

static void repair_look_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_chunk_op *op = container_of(io, struct raftblk_chunk_op, io);

	raftblk_replica_repair_looked(&copy->replica, raftblk_now(), op->what.id, op->bad);
}

const struct raftblk_io_type raftblk_io_repair_look = {
	"repair_look", repair_look, repair_look_ended, look_goes_on,
};
