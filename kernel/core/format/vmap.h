/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The data area consists of extents, as a rule of 4 MiB.  The version map holds, for each extent,
 * the index of the newest entry that was applied to it.  So a member that was away needs to copy
 * only the extents that have changed since (rule 14; see Documentation/internals/catch-up.md).
 *
 * An extent is copied in chunks.  Of each chunk, only the blocks of 4 KiB that differ are sent.
 *
 * On disk, the map consists of map blocks.  Each map block has two slots, which are written in turn
 * (see struct raftblk_disk_vmap).  Before a checkpoint, all changed map blocks are written and
 * flushed.
 */
#ifndef RAFTBLK_VMAP_H
#define RAFTBLK_VMAP_H

#include "entry.h"
#include "meta.h"

#define RAFTBLK_CHUNK_SECTORS	512	/* maximum size of a chunk: 256 KiB */
#define RAFTBLK_BLOCK_SECTORS	8	/* size of a block in a chunk: 4 KiB */
#define RAFTBLK_CHUNK_BLOCKS	(RAFTBLK_CHUNK_SECTORS / RAFTBLK_BLOCK_SECTORS)
#define RAFTBLK_EXTENT_SECTORS_MAX	(1U << 21)	/* 1 GiB */
#define RAFTBLK_VMAP_WRITES	4	/* map blocks in flight to disk, at most */

/**
 * struct raftblk_vmap_block - a map block in memory
 * @generation: how often the map block was written to disk
 * @dirty: the map block has changed since it was last written
 */
struct raftblk_vmap_block {
	u64 generation;
	bool dirty;
};

/**
 * struct raftblk_vmap - the version map in memory
 * @uuid: UUID of the member's disk, not of the volume; each map block on disk has it
 * @extent_sectors: size of an extent, a power of two
 * @chunk_sectors: size of a chunk, a power of two, at most @extent_sectors
 * @nr_extents, @nr_blocks: number of extents, and of map blocks
 * @version: version of each extent; 0: nothing was ever written there
 * @block: the map blocks
 * @nr_dirty: number of map blocks that are dirty
 * @vague: number of extents whose version was unknown at the start, and was set to the checkpoint's
 *	applied_index
 */
struct raftblk_vmap {
	u8 uuid[16];
	u32 extent_sectors;
	u32 chunk_sectors;
	u64 nr_extents;
	u32 nr_blocks;
	u64 *version;
	struct raftblk_vmap_block *block;
	u32 nr_dirty;
	u64 vague;
};

static inline u32 raftblk_vmap_chunk_sectors(const struct raftblk_super *s)
{
	return min_t(u32, s->extent_sectors, RAFTBLK_CHUNK_SECTORS);
}

/* How many extents the data area has, and how many blocks the map has. */
static inline u64 raftblk_vmap_extents_for(u64 data_sectors, u32 extent_sectors)
{
	return div64_u64(data_sectors + extent_sectors - 1, extent_sectors);
}

static inline u64 raftblk_vmap_blocks_for(u64 extents)
{
	return div64_u64(extents + RAFTBLK_VMAP_VERSIONS - 1, RAFTBLK_VMAP_VERSIONS);
}

static inline u64 raftblk_vmap_nr_extents(const struct raftblk_super *s)
{
	return raftblk_vmap_extents_for(s->data_sectors, s->extent_sectors);
}

static inline u64 raftblk_vmap_nr_blocks(const struct raftblk_super *s)
{
	return raftblk_vmap_blocks_for(raftblk_vmap_nr_extents(s));
}

/* Sectors that the map takes on the device: two slots for each block. */
static inline u64 raftblk_vmap_sectors(const struct raftblk_super *s)
{
	return raftblk_vmap_nr_blocks(s) * 2 * (RAFTBLK_META_BYTES / 512);
}

/**
 * raftblk_vmap_init() - begin with a map in which no extent was ever written
 * @version: zeroed array of raftblk_vmap_nr_extents(@s) elements; the caller frees it
 * @block: zeroed array of raftblk_vmap_nr_blocks(@s) elements; the caller frees it
 */
void raftblk_vmap_init(struct raftblk_vmap *v, const struct raftblk_super *s, u64 *version,
		       struct raftblk_vmap_block *block);

/**
 * raftblk_vmap_grow() - the data area has become larger
 * @data_sectors: new size of the data area
 * @version, @block: zeroed arrays for that size.  They replace the old arrays, which the caller
 *	frees after this call.  The caller frees the new arrays when the map is no longer needed
 *
 * The new extents were never written, nor were the new map blocks.
 */
void raftblk_vmap_grow(struct raftblk_vmap *v, u64 data_sectors, u64 *version,
		       struct raftblk_vmap_block *block);

/* Sectors that the map may take; 0 if there is none, or if it comes after the data area. */
u64 raftblk_vmap_room(const struct raftblk_super *s);

/*
 * Largest data area, in sectors, for which the map has room on the device.  Returns
 * RAFTBLK_SECTOR_MAX if there is no map, or if the map comes after the data area.
 */
u64 raftblk_vmap_reach(const struct raftblk_super *s);

/* The sector on the device to which this generation of a map block is written. */
static inline u64 raftblk_vmap_sector(const struct raftblk_super *s, u32 block, u64 generation)
{
	return s->vmap_start + ((u64)block * 2 + (generation & 1)) * (RAFTBLK_META_BYTES / 512);
}

/**
 * raftblk_vmap_load() - load a map block when the member starts
 * @even, @odd: the two slots of the map block, RAFTBLK_META_BYTES each; NULL if unreadable
 * @applied: applied_index of the checkpoint that the member starts from
 *
 * The caller has flushed the device's write cache before it read the slots, because their content
 * counts as durable from now on.  A slot of zeros was never written.  If a slot is unreadable or
 * damaged, it may have been the newer one.  So all extents of the map block count as changed up to
 * the checkpoint.
 */
void raftblk_vmap_load(struct raftblk_vmap *v, u32 block, const void *even, const void *odd,
		       u64 applied);

/* Treat every extent as changed, because it is unknown what has changed up to entry @applied. */
void raftblk_vmap_doubt(struct raftblk_vmap *v, u64 applied);

/**
 * raftblk_vmap_encode() - encode a map block for its next write
 * @buf: RAFTBLK_META_BYTES
 *
 * The map block counts as clean afterwards.  The write replaces the older of its two slots on disk.
 * Call this only when the newer slot is durable.  Otherwise a crash could leave no valid slot.
 *
 * Return: the generation, for raftblk_vmap_sector().
 */
u64 raftblk_vmap_encode(struct raftblk_vmap *v, u32 block, void *buf);

/* Has this block of the map's room only zeros, or whole sectors of the history? */
bool raftblk_vmap_slot_is_blank(const void *slot);

/* Is the even or @odd @slot of a map block what it should be?  No write may be in flight. */
bool raftblk_vmap_slot_is_good(const struct raftblk_vmap *v, u32 block, bool odd, const void *slot);

/* Encode a map block for that slot, which is bad.  Write it with FUA. */
void raftblk_vmap_slot_mend(struct raftblk_vmap *v, u32 block, bool odd, void *buf);

/* The entry at @index changes these sectors: raise the version of their extents to @index. */
void raftblk_vmap_set(struct raftblk_vmap *v, u64 sector, u32 nsect, u64 index);

/*
 * The same for a discard, but leave extents with version 0 as they are: they still read as zeros.
 * This is right only on a member that is complete.  Otherwise another one may know a version.
 */
void raftblk_vmap_discard(struct raftblk_vmap *v, u64 sector, u32 nsect, u64 index);

/* The highest version of all extents. */
u64 raftblk_vmap_newest(const struct raftblk_vmap *v);

/* Version of the extent that a chunk is in. */
u64 raftblk_vmap_chunk_version(const struct raftblk_vmap *v, u64 chunk);

/* The first chunk in [@from, @end) whose extent has a version above @version; @end if none. */
u64 raftblk_vmap_next_above(const struct raftblk_vmap *v, u64 from, u64 end, u64 version);

/* The number of chunks in [@from, @end) whose extents have a version above @version. */
u64 raftblk_vmap_count_above(const struct raftblk_vmap *v, u64 from, u64 end, u64 version);

/* Raise the version of the chunk's extent to at least @version. */
void raftblk_vmap_chunk_raise(struct raftblk_vmap *v, u64 chunk, u64 version);

/* The first dirty block from @from on; nr_blocks if none. */
u32 raftblk_vmap_next_dirty(const struct raftblk_vmap *v, u32 from);

static inline u64 raftblk_vmap_chunk_sector(const struct raftblk_vmap *v, u64 chunk)
{
	return chunk * v->chunk_sectors;
}

#endif /* RAFTBLK_VMAP_H */
