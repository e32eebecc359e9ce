// SPDX-License-Identifier: GPL-2.0
/* The place map: its geometry, looking up sectors, and its two copies on disk. */
#include "../base/crc.h"
#include "places.h"

#define BLOCK_SECTORS	(RAFTBLK_META_BYTES / 512)
/* In raftblk_places_spares(): some unit is in the first slot of this one. */
#define PLACE_TAKEN	0x40000000U

static_assert(sizeof(struct raftblk_disk_places) == RAFTBLK_META_BYTES, "block of the place map");

/* ---- geometry ---- */

void raftblk_area_init(struct raftblk_area *a, const struct raftblk_super *s)
{
	*a = (struct raftblk_area){
		.data_start = s->data_start,
		.kept_end = raftblk_super_kept_end(s),
	};
	if (!raftblk_super_writes_once(s))
		return;
	a->spare_start = s->once.spare_start;
	a->spares = s->once.spare_slots;
	a->shift = __ffs64(s->once.unit_sectors);
	a->units = min_t(u64, s->data_sectors >> a->shift,
			 s->once.places_blocks * RAFTBLK_PLACES_UNITS);
}

static u64 map_end(const struct raftblk_slot_layout *l)
{
	return l->places_start + 2ULL * l->places_blocks * BLOCK_SECTORS;
}

static u64 spares_end(const struct raftblk_slot_layout *l)
{
	return l->spare_start + (u64)l->spare_slots * l->unit_sectors;
}

u64 raftblk_places_lay_out(struct raftblk_super *s, u64 start, u64 reach, u32 unit_sectors,
			   u32 spare_slots)
{
	u64 per_block = (u64)unit_sectors * RAFTBLK_PLACES_UNITS;
	struct raftblk_slot_layout *l = &s->once;

	s->incompat |= RAFTBLK_WRITES_ONCE;
	l->unit_sectors = unit_sectors;
	l->spare_slots = spare_slots;
	l->places_start = round_up(start, BLOCK_SECTORS);
	l->places_blocks = min_t(u64, div64_u64(reach + per_block - 1, per_block),
				 RAFTBLK_PLACES_BLOCKS_MAX);
	l->spare_start = round_up(map_end(l), unit_sectors);
	return spares_end(l);
}

const char *raftblk_places_check(const struct raftblk_super *s)
{
	const struct raftblk_slot_layout *l = &s->once;

	if (!raftblk_super_writes_once(s))
		return NULL;
	if (!s->data_sectors || s->incompat & (RAFTBLK_LOG_APART | RAFTBLK_SHARDED))
		return "the superblock is damaged: this kind of member cannot have a place map";
	if (!is_power_of_2(l->unit_sectors) || l->unit_sectors < BLOCK_SECTORS ||
	    l->unit_sectors > RAFTBLK_UNIT_SECTORS || !l->spare_slots ||
	    l->spare_slots > RAFTBLK_SPARE_SLOTS)
		return "the superblock is damaged: bad size or number of spare slots";
	if (!l->places_blocks || l->places_blocks > RAFTBLK_PLACES_BLOCKS_MAX ||
	    l->places_start > RAFTBLK_SECTOR_MAX || l->spare_start > RAFTBLK_SECTOR_MAX ||
	    (l->places_start | l->spare_start | s->data_start) & (BLOCK_SECTORS - 1))
		return "the superblock is damaged: the place map has a bad size or is not aligned";
	if (l->places_start < s->ring_start + s->ring_sectors || l->spare_start < map_end(l) ||
	    min(s->vmap_start, s->data_start) < spares_end(l))
		return "the superblock is damaged: the place map or the spare slots overlap other areas";
	return NULL;
}

/* ---- descriptors ---- */

void raftblk_desc_encode(const struct raftblk_entry *e, struct raftblk_disk_desc *d)
{
	raftblk_entry_encode(e, d);
	if (!e->in_slots)
		return;
	d->slot[0] = cpu_to_le32(e->slot[0]);
	d->slot[1] = cpu_to_le32(e->slot[1]);
}

static bool slots_ok(const struct raftblk_area *a, const struct raftblk_entry *e)
{
	u32 rest = e->nsect - raftblk_entry_head(a, e);

	return e->op == RAFTBLK_OP_WRITE && e->slot[0] != e->slot[1] &&
	       max(e->slot[0], e->slot[1]) <= a->spares + a->units &&
	       !rest == !e->slot[1] && rest <= raftblk_unit_sectors(a);
}

int raftblk_desc_decode(const struct raftblk_area *a, struct raftblk_entry *e,
			const struct raftblk_disk_desc *d)
{
	struct raftblk_disk_desc plain;

	if (!d->slot[0])
		return raftblk_entry_decode(e, d, ~0ULL);
	plain = *d;
	memset(plain.slot, 0, sizeof(plain.slot));
	if (raftblk_entry_decode(e, &plain, ~0ULL))
		return -EPROTO;
	e->in_slots = true;
	e->slot[0] = le32_to_cpu(d->slot[0]);
	e->slot[1] = le32_to_cpu(d->slot[1]);
	return slots_ok(a, e) ? 0 : -EPROTO;
}

u32 raftblk_entry_pieces(const struct raftblk_area *a, const struct raftblk_entry *e,
			 struct raftblk_run piece[2])
{
	piece[0].sector = raftblk_slot_sector(a, e->slot[0]) + raftblk_unit_offset(a, e->sector);
	piece[0].nsect = raftblk_entry_head(a, e);
	if (!e->slot[1])
		return 1;
	piece[1].sector = raftblk_slot_sector(a, e->slot[1]);
	piece[1].nsect = e->nsect - piece[0].nsect;
	return 2;
}

/* ---- in memory ---- */

static u32 blocks_for(u32 units)
{
	return DIV_ROUND_UP(units, RAFTBLK_PLACES_UNITS);
}

size_t raftblk_places_bytes(const struct raftblk_super *s)
{
	struct raftblk_area a;

	raftblk_area_init(&a, s);
	return a.units * sizeof(u32) + blocks_for(a.units);
}

void raftblk_places_init(struct raftblk_places *p, const struct raftblk_super *s, void *memory)
{
	memset(p, 0, sizeof(*p));
	raftblk_area_init(&p->area, s);
	if (!p->area.units)
		return;
	p->slot = memory;
	p->blocks = blocks_for(p->area.units);
	p->stale = (u8 *)(p->slot + p->area.units);
	p->start = s->once.places_start;
	p->room = s->once.places_blocks;
}

/* The sector of the device at which @unit begins. */
static u64 unit_sector(const struct raftblk_places *p, u64 unit)
{
	if (unit >= p->area.units)
		return p->area.data_start + (unit << p->area.shift);
	return raftblk_slot_sector(&p->area, raftblk_places_slot(p, unit));
}

struct raftblk_run raftblk_places_walk(const struct raftblk_places *p, u64 sector, u32 nsect)
{
	u32 offset = raftblk_unit_offset(&p->area, sector);
	u64 unit = sector >> p->area.shift;
	u64 start = unit_sector(p, unit) + offset;
	u64 length = raftblk_unit_sectors(&p->area) - offset;

	while (length < nsect && unit_sector(p, ++unit) == start + length)
		length += raftblk_unit_sectors(&p->area);
	return (struct raftblk_run){ start, min_t(u64, length, nsect) };
}

/* What a unit adds to the checksum of the map. */
static u64 place_hash(u32 unit, u32 slot)
{
	u64 y = ((u64)unit << 32 | slot) * 0x9e3779b97f4a7c15ULL;

	return slot ? (y ^ y >> 32) * 0x9e3779b97f4a7c15ULL : 0;
}

u32 raftblk_places_set(struct raftblk_places *p, u32 unit, u32 slot)
{
	u32 old = p->slot[unit] & RAFTBLK_PLACE_SLOT;

	p->sum += place_hash(unit, slot) - place_hash(unit, old);
	WRITE_ONCE(p->slot[unit], (p->slot[unit] & RAFTBLK_PLACE_MARK) | slot);
	return old;
}

/*
 * The map itself serves as the list of the slots that are taken.  As many slots are left as there
 * are spare ones, or more if two units share a slot.  A unit that has never moved takes its slot
 * without a mark, so that the tool leaves unused pages of the map untouched.
 */
bool raftblk_places_spares(struct raftblk_places *p, u32 *spare)
{
	bool taken[RAFTBLK_SPARE_SLOTS] = { false };
	u32 spares = p->area.spares, nr = 0, i, slot;

	for (i = 0; i < p->area.units; i++) {
		slot = raftblk_places_slot(p, i) - 1;
		if (slot < spares)
			taken[slot] = true;
		else if (p->slot[i] & RAFTBLK_PLACE_SLOT)
			p->slot[slot - spares] |= PLACE_TAKEN;
	}
	for (i = 0; i < spares; i++)
		if (!taken[i])
			spare[nr++] = 1 + i;
	for (i = 0; i < p->area.units; i++) {
		if (p->slot[i] & PLACE_TAKEN)
			p->slot[i] &= ~PLACE_TAKEN;
		else if (p->slot[i] & RAFTBLK_PLACE_SLOT && nr++ < spares)
			spare[nr - 1] = spares + 1 + i;
	}
	return nr == spares;
}

/* ---- on disk ---- */

static u32 block_units(const struct raftblk_places *p, u32 block)
{
	return min_t(u32, p->area.units - block * RAFTBLK_PLACES_UNITS, RAFTBLK_PLACES_UNITS);
}

void raftblk_places_encode(const struct raftblk_places *p, u32 block, u64 version,
			   struct raftblk_disk_places *d)
{
	u32 first = block * RAFTBLK_PLACES_UNITS, i;

	memset(d, 0, sizeof(*d));
	d->magic = cpu_to_le32(RAFTBLK_PLACES_MAGIC);
	d->version = cpu_to_le64(version);
	d->block = cpu_to_le32(block);
	for (i = 0; i < block_units(p, block); i++)
		d->slot[i] = cpu_to_le32(p->slot[first + i] & RAFTBLK_PLACE_SLOT);
}

void raftblk_places_seal(struct raftblk_disk_places *d)
{
	d->crc = cpu_to_le32(crc_of(d));
}

static bool copy_is_whole(const struct raftblk_places *p, u32 block,
			  const struct raftblk_disk_places *d)
{
	const u8 *bytes = (const u8 *)d;
	u32 i;

	if (!d->magic)
		return !memcmp(bytes, bytes + 1, sizeof(*d) - 1);
	if (le32_to_cpu(d->magic) != RAFTBLK_PLACES_MAGIC || le32_to_cpu(d->crc) != crc_of(d) ||
	    le32_to_cpu(d->block) != block)
		return false;
	for (i = 0; i < RAFTBLK_PLACES_UNITS; i++)
		if (le32_to_cpu(d->slot[i]) > p->area.spares + p->area.units)
			return false;
	return true;
}

bool raftblk_places_counts(const struct raftblk_places *p, u32 block, u64 version,
			   const struct raftblk_disk_places *d)
{
	return copy_is_whole(p, block, d) && le64_to_cpu(d->version) <= version;
}

/* Return false if neither copy counts. */
static bool block_read(struct raftblk_places *p, u32 block, u64 version,
		       const struct raftblk_meta_reader *rd)
{
	const struct raftblk_disk_places *d = rd->buf;
	u32 first = block * RAFTBLK_PLACES_UNITS, copy, i;
	u64 rank[2] = { 0, 0 };		/* 0, or one more than the version of a copy that counts */
	u64 sum[2] = { 0, 0 };

	for (copy = 0; copy < 2; copy++) {
		if (rd->read(rd->ctx, raftblk_places_sector(p, block, copy), rd->buf) ||
		    !copy_is_whole(p, block, d) || le64_to_cpu(d->version) > version)
			continue;
		rank[copy] = le64_to_cpu(d->version) + 1;
		for (i = 0; i < block_units(p, block); i++) {
			sum[copy] += place_hash(first + i, le32_to_cpu(d->slot[i]));
			/* In the tool, pages of the map take no memory until they are written. */
			if (rank[copy] > rank[!copy] && (d->slot[i] || p->slot[first + i]))
				raftblk_places_set(p, first + i, le32_to_cpu(d->slot[i]));
		}
	}
	if (!rank[0] || !rank[1] || sum[0] != sum[1])
		p->stale[block] = rank[0] < rank[1] ? 1 : 2;
	return rank[0] || rank[1];
}

int raftblk_places_read(struct raftblk_places *p, const struct raftblk_ckpt *ckpt,
			const struct raftblk_meta_reader *rd, const char **why)
{
	u32 block;

	*why = "both copies of a block of the place map are damaged or cannot be read";
	for (block = 0; block < p->blocks; block++)
		if (!block_read(p, block, ckpt->places_version, rd))
			return -EUCLEAN;
	*why = "the place map does not match the checkpoint";
	return p->sum == ckpt->places_sum ? 0 : -EUCLEAN;
}
