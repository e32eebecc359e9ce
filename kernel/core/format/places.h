/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Where the sectors of the volume are on the member's device.
 *
 * Most members have them in one piece, from data_start on.  A member that writes large payloads
 * once divides the volume into units, and its disk into slots of the same size.  Its place map
 * names the slot of each unit.  See Documentation/internals/large-writes.md.  A member that has
 * adopted a device has moved only the front of its data, see adoption.md there.
 */
#ifndef RAFTBLK_PLACES_H
#define RAFTBLK_PLACES_H

#include "meta.h"

#define RAFTBLK_UNIT_SECTORS	2048		/* 1 MiB: what 'create' and 'join' choose */
#define RAFTBLK_SPARE_SLOTS	128		/* the same; and no disk has more */
#define RAFTBLK_PLACES_BLOCKS_MAX (1U << 19)	/* 508 TiB; kvmalloc() gives less than 2 GiB */

/* The bits of raftblk_places.slot[] */
#define RAFTBLK_PLACE_SLOT	0x3fffffffU	/* as in struct raftblk_disk_places */
#define RAFTBLK_PLACE_MARK	0x80000000U	/* for the user of the map; never on disk */

/* Sectors of the member's device that follow each other. */
struct raftblk_run {
	u64 sector;
	u32 nsect;
};

/**
 * struct raftblk_area - the geometry of the data area
 * @kept_end: see raftblk_super_kept_end()
 * @spares: number of spare slots.  0: there are no slots, and the other fields do not count
 * @shift: a unit has 2 ** @shift sectors
 * @units: how many units the map has.  The rest of the data area never moves
 */
struct raftblk_area {
	u64 data_start;
	u64 kept_end;
	u64 spare_start;
	u32 spares;
	u32 shift;
	u32 units;
};

void raftblk_area_init(struct raftblk_area *a, const struct raftblk_super *s);

static inline u32 raftblk_unit_sectors(const struct raftblk_area *a)
{
	return 1U << a->shift;
}

/* How far @sector of the volume is from the start of its unit. */
static inline u32 raftblk_unit_offset(const struct raftblk_area *a, u64 sector)
{
	return sector & (raftblk_unit_sectors(a) - 1);
}

/* The sector of the device at which @slot begins.  Slots count from 1. */
static inline u64 raftblk_slot_sector(const struct raftblk_area *a, u32 slot)
{
	return slot <= a->spares ? a->spare_start + ((u64)(slot - 1) << a->shift) :
				   a->data_start + ((u64)(slot - 1 - a->spares) << a->shift);
}

/* How many sectors of @e are in the unit in which it begins. */
static inline u32 raftblk_entry_head(const struct raftblk_area *a, const struct raftblk_entry *e)
{
	return min(e->nsect, raftblk_unit_sectors(a) - raftblk_unit_offset(a, e->sector));
}

/*
 * Like raftblk_entry_encode() and _decode(), but for the descriptors of a record, which may name
 * slots.  The decoder returns -EPROTO as well if these do not fit the entry or the disk.
 */
void raftblk_desc_encode(const struct raftblk_entry *e, struct raftblk_disk_desc *d);
int raftblk_desc_decode(const struct raftblk_area *a, struct raftblk_entry *e,
			const struct raftblk_disk_desc *d);

/* Where is the payload of @e, which is in slots?  Return the number of pieces, 1 or 2. */
u32 raftblk_entry_pieces(const struct raftblk_area *a, const struct raftblk_entry *e,
			 struct raftblk_run piece[2]);

/**
 * struct raftblk_places - the place map in memory
 * @slot: one element for each unit, see RAFTBLK_PLACE_*.  Any thread may read them
 * @blocks: number of blocks that these take on disk, in each copy
 * @stale: one element for each block.  Bit c: copy c has to be written
 * @sum: the checksum of the map
 * @start, @room: places_start and places_blocks of the superblock
 */
struct raftblk_places {
	struct raftblk_area area;
	u32 *slot;
	u32 blocks;
	u8 *stale;
	u64 sum;
	u64 start;
	u32 room;
};

/* How much memory the map of @s needs; 0 if it has none. */
size_t raftblk_places_bytes(const struct raftblk_super *s);

/*
 * Begin with a map in which no unit has moved.  This is for every member, also without
 * RAFTBLK_WRITES_ONCE.  @memory: raftblk_places_bytes() of zeros; the caller frees it.
 */
void raftblk_places_init(struct raftblk_places *p, const struct raftblk_super *s, void *memory);

/* The slot in which @unit is. */
static inline u32 raftblk_places_slot(const struct raftblk_places *p, u32 unit)
{
	return READ_ONCE(p->slot[unit]) & RAFTBLK_PLACE_SLOT ?: p->area.spares + 1 + unit;
}

struct raftblk_run raftblk_places_walk(const struct raftblk_places *p, u64 sector, u32 nsect);

/**
 * raftblk_places_find() - turn sectors of the volume into sectors of the device
 *
 * All I/O to the data area has to go through this function.  Any context.
 *
 * Return: where @sector is, and how many of the @nsect sectors follow each other there; at least
 * one, unless @nsect is 0.
 */
static inline struct raftblk_run raftblk_places_find(const struct raftblk_places *p, u64 sector,
						     u32 nsect)
{
	const struct raftblk_area *a = &p->area;

	if (a->units)
		return raftblk_places_walk(p, sector, nsect);
	if (sector >= a->kept_end)
		return (struct raftblk_run){ a->data_start + sector, nsect };
	if (sector >= a->data_start)
		return (struct raftblk_run){ sector, min_t(u64, nsect, a->kept_end - sector) };
	nsect = min_t(u64, nsect, a->data_start - sector);
	return (struct raftblk_run){ a->kept_end + sector, nsect };
}

/* Put @unit into @slot, and keep its mark.  Return what the map had, as on disk. */
u32 raftblk_places_set(struct raftblk_places *p, u32 unit, u32 slot);

/* Store the area.spares slots that no unit has in @spare.  Return false if two units share one. */
bool raftblk_places_spares(struct raftblk_places *p, u32 *spare);

/* ---- on disk ---- */

/*
 * For a new member: set RAFTBLK_WRITES_ONCE, and put the map and the spare slots at sector @start.
 * The map gets room for a volume of @reach sectors.  Return the first sector after the slots.  They
 * begin and end at multiples of @unit_sectors.
 */
u64 raftblk_places_lay_out(struct raftblk_super *s, u64 start, u64 reach, u32 unit_sectors,
			   u32 spare_slots);

/* Return what is wrong with these fields of the superblock, or NULL. */
const char *raftblk_places_check(const struct raftblk_super *s);

/* The sector of the device at which @copy (0 or 1) of @block is. */
static inline u64 raftblk_places_sector(const struct raftblk_places *p, u32 block, u32 copy)
{
	return p->start + ((u64)copy * p->room + block) * (RAFTBLK_META_BYTES / 512);
}

/* Copy @block of the map to @d.  The caller may change d->slot[] before it seals the block. */
void raftblk_places_encode(const struct raftblk_places *p, u32 block, u64 version,
			   struct raftblk_disk_places *d);
void raftblk_places_seal(struct raftblk_disk_places *d);

/* Is @d a whole copy of @block, or zeros, and not newer than @version of the map? */
bool raftblk_places_counts(const struct raftblk_places *p, u32 block, u64 version,
			   const struct raftblk_disk_places *d);

/**
 * raftblk_places_read() - read the map that belongs to @ckpt
 * @p: fresh from raftblk_places_init()
 * @why: on failure, set to a text that says what is wrong
 *
 * Of each block, the newest copy counts that is whole and is not newer than the checkpoint.  The
 * other copy is noted in p->stale if it differs.  Without a map, nothing is read.
 *
 * Return: 0, or -EUCLEAN.  Then nobody knows where the data is, and it must not be used.
 */
int raftblk_places_read(struct raftblk_places *p, const struct raftblk_ckpt *ckpt,
			const struct raftblk_meta_reader *rd, const char **why);

#endif /* RAFTBLK_PLACES_H */
