// SPDX-License-Identifier: GPL-2.0
/*
 * Scrubbing.  A block of metadata goes bad just before the member reads it.  The member has to
 * write it again before it writes any other copy, and must not write a block that is good.
 */
#include "sim.h"

#define BLOCK_SECTORS	(RAFTBLK_META_BYTES / SECTOR)

static u64 damaged(const struct node *n)
{
	return n->damage_life == n->life ? n->damage : 0;
}

/* A start mends the other areas, but a power cut may have left a torn block in these. */
static bool may_stay_torn(const struct node *n, u64 sector)
{
	return sector >= n->super.vmap_start;
}

/* A start does not notice a flipped bit in the zeros after the sections. */
static bool has_wrong_sections(const struct node *n, u64 sector, const void *right)
{
	return sector >= RAFTBLK_SECTIONS_SECTOR(0) && sector < n->super.ring_start &&
	       memcmp(n->disk.data + sector * SECTOR, right, RAFTBLK_META_BYTES);
}

static bool is_in_places_room(const struct node *n, u64 sector)
{
	return n->places.blocks && sector >= n->places.start && sector < n->super.once.spare_start &&
	       (sector - n->places.start) / BLOCK_SECTORS % n->places.room >= n->places.blocks;
}

/* A vote has one sector.  A write that got lost leaves zeros in the place map. */
static void spoil(struct node *n, u64 block)
{
	static const u8 zeros[RAFTBLK_META_BYTES];
	bool is_vote = block < RAFTBLK_CKPT_SECTOR(0);
	const struct raftblk_disk_places *d = (void *)(n->disk.data + block * SECTOR);

	if (is_in_places_room(n, block) || (may_stay_torn(n, block) && !chance(200)))
		return;
	COUNT(metadata_rotten);
	trace("node %u: the metadata at %llu goes bad", n->id, (unsigned long long)block);
	n->damage = block;
	n->damage_life = n->life;
	if (le32_to_cpu(d->magic) == RAFTBLK_PLACES_MAGIC && chance(300) &&
	    memcmp(d->slot, zeros, sizeof(d->slot)))
		disk_format(&n->disk, block, zeros, sizeof(zeros));
	else
		disk_rot(&n->disk, block + rnd(is_vote ? 1 : BLOCK_SECTORS),
			 may_stay_torn(n, block) || chance(500));
}

void scrub_check_action(const struct node *n, const struct raftblk_action *a)
{
	u64 bad = damaged(n);

	if (bad && (a->type == RAFTBLK_ACT_CKPT_WRITE || a->type == RAFTBLK_ACT_PLACES_WRITE ||
		    a->type == RAFTBLK_ACT_VMAP_WRITE || a->type == RAFTBLK_ACT_SCRUB_SUPERS ||
		    (a->type == RAFTBLK_ACT_VOTE_WRITE && bad < RAFTBLK_CKPT_SECTOR(0))))
		LOST("node %u: goes on without mending the metadata at %llu", n->id,
		     (unsigned long long)bad);
}

static void was_read(struct disk_op *op)
{
	struct node *n = op->node;

	raftblk_replica_scrub_read(&n->rep, node_now(n), op->buf, op->failed ? -EIO : 0);
	io_end(op);
	node_run(n);
}

void scrub_read(struct node *n, u64 sector, u32 blocks)
{
	struct disk_op *op = io_new(n, DISK_READ, blocks * RAFTBLK_META_BYTES, was_read);

	if (!sim.healing && !sim.set.sound && !damaged(n) && chance(200))
		spoil(n, sector + rnd(blocks) * BLOCK_SECTORS);
	disk_add(op, sector, blocks * BLOCK_SECTORS, 0);
	disk_submit(op);
}

static void was_written(struct disk_op *op)
{
	struct node *n = op->node;

	if (op->a == damaged(n) && !n->disk.dirty_seq[op->a])
		n->damage = 0;
	once_ckpt_landed(n);
	io_end(op);
	raftblk_replica_scrub_written(&n->rep, node_now(n), 0);
	node_run(n);
}

void scrub_write(struct node *n, u64 sector)
{
	struct disk_op *op = io_new(n, DISK_WRITE, RAFTBLK_META_BYTES, was_written);

	COUNT(metadata_mended);
	raftblk_replica_scrub_encode(&n->rep, op->buf);
	if (sector != damaged(n) && !may_stay_torn(n, sector) &&
	    !disk_is_bad(&n->disk, sector, BLOCK_SECTORS) && !has_wrong_sections(n, sector, op->buf))
		LOST("node %u: rewrites the good metadata at %llu", n->id,
		     (unsigned long long)sector);
	op->fua = true;
	op->a = sector;
	disk_add(op, sector, BLOCK_SECTORS, 0);
	disk_submit(op);
	if (chance(100))
		faults_record_written(n);
}

/* What happens to the superblocks is up to the shell. */
static void supers_read(struct disk_op *op)
{
	struct node *n = op->node;

	io_end(op);
	raftblk_replica_scrubbed_supers(&n->rep, node_now(n), (struct raftblk_scrub_count){ });
	node_run(n);
}

void scrub_supers(struct node *n)
{
	COUNT(scrubs);
	disk_submit(io_new(n, DISK_READ, 0, supers_read));
}
