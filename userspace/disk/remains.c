// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/size.h"
#include "../lib/terminal.h"
#include "copy.h"
#include "places.h"
#include "remains.h"
#include "ring.h"

/* How far a block of the map can be believed, in ascending order. */
enum trust {
	LOST,		/* no copy counts, or the slots that it names belong to others */
	DOUBTFUL,	/* the copy that counts may be older than the checkpoint */
	BLANK,		/* both copies are zeros */
	SURE,
};

#define FREE	0	/* in remains.owner[] */
#define LOG	(~0U)

/**
 * struct remains - a place map, as far as it is known
 * @sectors: the size of the volume
 * @trust: for each block of @map
 * @slots: the highest number of a slot
 * @owner: for each slot: FREE, LOG, or one more than the number of the block that names it
 */
struct remains {
	const struct device *dev;
	const struct raftblk_ckpt *ckpt;
	u64 sectors;
	struct raftblk_places map;
	u8 *trust;
	u32 slots;
	u32 *owner;
};

#define for_each_unit(unit, r, block) \
	for (u32 unit = (block) * RAFTBLK_PLACES_UNITS; \
	     unit < min(((block) + 1) * RAFTBLK_PLACES_UNITS, (r)->map.area.units); unit++)

#define for_each_block(block, r, wanted) \
	for (u32 block = 0; block < (r)->map.blocks; block++) if ((r)->trust[block] == (wanted))

static u32 blocks_with(const struct remains *r, enum trust trust)
{
	u32 nr = 0;

	for_each_block(block, r, trust)
		nr++;
	return nr;
}

/* ---- reading ---- */

/* Return false, and zeros, if it cannot be read. */
static bool copy_read(const struct remains *r, u32 block, u32 copy, struct raftblk_disk_places *d)
{
	if (!device_read(r->dev, raftblk_places_sector(&r->map, block, copy) * 512, d, sizeof(*d)))
		return true;
	memset(d, 0, sizeof(*d));
	return false;
}

static void copy_take(struct remains *r, u32 block, const struct raftblk_disk_places *d)
{
	for_each_unit(unit, r, block) {
		u32 slot = le32_to_cpu(d->slot[unit % RAFTBLK_PLACES_UNITS]);

		raftblk_places_set(&r->map, unit, slot <= r->slots ? slot : 0);
	}
}

/* Copy A is written before the checkpoint.  But the power may have failed before copy B (L7). */
static enum trust block_read(struct remains *r, u32 block)
{
	u64 version = r->ckpt->places_version, rank[2];
	struct raftblk_disk_places d[2];
	bool agree, best;

	for (u32 copy = 0; copy < 2; copy++)
		rank[copy] = copy_read(r, block, copy, &d[copy]) &&
			     raftblk_places_counts(&r->map, block, version, &d[copy]) ?
			     le64_to_cpu(d[copy].version) + 1 : 0;
	best = rank[1] > rank[0];
	if (!rank[best])
		return LOST;
	copy_take(r, block, &d[best]);
	agree = rank[!best] && !memcmp(d[0].slot, d[1].slot, sizeof(d[0].slot));
	r->map.stale[block] = agree ? 0 : 1U << !best;
	if (!d[best].magic)
		return agree ? BLANK : DOUBTFUL;
	return agree || !best || rank[best] > version ? SURE : DOUBTFUL;
}

/* ---- who has which slot ---- */

static void log_claims_slot(struct remains *r, u64 slot)
{
	if (slot && slot <= r->slots)
		r->owner[slot] = LOG;
}

static void record_claims(struct remains *r, const struct raftblk_disk_record *d)
{
	for (u32 i = 0; i < le16_to_cpu(d->nr); i++) {
		if (le64_to_cpu(d->first_index) + i <= r->ckpt->applied.index)
			continue;
		log_claims_slot(r, le32_to_cpu(d->desc[i].slot[0]));
		log_claims_slot(r, le32_to_cpu(d->desc[i].slot[1]));
	}
}

/* Recovery checks the payloads of entries after the checkpoint, also of those that were cut. */
static void log_claims(struct remains *r, const struct find *f)
{
	struct raftblk_ckpt ckpt = f->ckpt;
	const struct raftblk_disk_record *d;
	struct replay replay;

	ckpt.retain_pos = ckpt.replay_pos;
	replay = ring_recover(r->dev, &f->super, &ckpt, &f->vote);
	for (u64 pos = replay.log.head_pos; (d = ring_next(&replay, &pos));)
		record_claims(r, d);
}

/* If two name the same slot, the one that is trusted less is wrong.  Otherwise either may be. */
static void block_claims(struct remains *r, u32 block)
{
	enum trust mine = r->trust[block], theirs;

	for_each_unit(unit, r, block) {
		u32 *owner = &r->owner[raftblk_places_slot(&r->map, unit)];

		theirs = *owner == FREE ? LOST : *owner == LOG ? SURE + 1 : r->trust[*owner - 1];
		if (theirs >= mine)
			r->trust[block] = LOST;
		if (theirs > mine)
			continue;
		if (*owner != FREE)
			r->trust[*owner - 1] = LOST;
		*owner = block + 1;
	}
}

static bool is_free(const struct remains *r, u32 slot)
{
	u32 owner = r->owner[slot];

	return owner == FREE || (owner != LOG && r->trust[owner - 1] == LOST);
}

/* Is @slot free, and not the first slot of a lost unit? */
static bool is_left_over(const struct remains *r, u32 slot)
{
	u32 spares = r->map.area.spares;

	return is_free(r, slot) &&
	       (slot <= spares || r->trust[(slot - spares - 1) / RAFTBLK_PLACES_UNITS] != LOST);
}

/* Put each lost unit into its first slot if that is free, and otherwise into another free one. */
static void place_lost(struct remains *r)
{
	u32 other = 1;

	for_each_block(block, r, LOST) {
		for_each_unit(unit, r, block) {
			raftblk_places_set(&r->map, unit, 0);
			if (is_free(r, raftblk_places_slot(&r->map, unit)))
				continue;
			while (other <= r->slots && !is_left_over(r, other))
				other++;
			if (other <= r->slots)
				raftblk_places_set(&r->map, unit, other++);
		}
	}
}

/* ---- what the checksum of the whole map proves ---- */

static bool is_proved(struct remains *r)
{
	u32 spare[RAFTBLK_SPARE_SLOTS];

	return r->map.sum == r->ckpt->places_sum && raftblk_places_spares(&r->map, spare);
}

/* Is the map proved if one unit of @block is in @slot?  Then leave it there. */
static bool fits_slot(struct remains *r, u32 block, u32 slot)
{
	for_each_unit(unit, r, block) {
		u32 was = raftblk_places_set(&r->map, unit, slot);

		if (is_proved(r))
			return true;
		raftblk_places_set(&r->map, unit, was);
	}
	return false;
}

/* These are a million guesses.  So a wrong one fits the 64 bits of the sum once in 2^44 times. */
static bool fits_but_for_one_unit(struct remains *r)
{
	if (blocks_with(r, LOST) != 1)
		return false;
	for_each_block(block, r, LOST)
		for (u32 slot = 0; slot <= r->slots; slot++)
			if (is_free(r, slot) && fits_slot(r, block, slot))
				return true;
	return false;
}

static bool fits(struct remains *r)
{
	return is_proved(r) || fits_but_for_one_unit(r);
}

/* For the lost blocks, try what is left of copy A, then of copy B, and then free slots. */
static bool guess(struct remains *r)
{
	struct raftblk_disk_places d;

	for (u32 copy = 0; copy < 2; copy++) {
		for_each_block(block, r, LOST) {
			copy_read(r, block, copy, &d);
			copy_take(r, block, &d);
		}
		if (fits(r))
			return true;
	}
	place_lost(r);
	return fits(r);
}

/*
 * The sum does not fit.  If no block is suspect, any may be the cause.  @zeroed: a block of zeros
 * has turned out to be wrong, so the others may have been zeroed with it.
 */
static void doubt(struct remains *r, bool zeroed)
{
	bool lost = blocks_with(r, LOST);

	if (!lost && !blocks_with(r, DOUBTFUL))
		memset(r->trust, DOUBTFUL, r->map.blocks);
	if (!lost || zeroed)
		for_each_block(block, r, BLANK)
			r->trust[block] = DOUBTFUL;
}

static void judge(struct remains *r, const struct find *f)
{
	u32 blank;

	for (u32 block = 0; block < r->map.blocks; block++)
		r->trust[block] = block_read(r, block);
	blank = blocks_with(r, BLANK);
	log_claims(r, f);
	for (u32 block = 0; block < r->map.blocks; block++)
		if (r->trust[block] != LOST)
			block_claims(r, block);
	for_each_block(block, r, LOST)
		r->map.stale[block] = 3;
	if (guess(r))
		memset(r->trust, SURE, r->map.blocks);
	else
		doubt(r, blocks_with(r, BLANK) < blank);
}

int remains_read(const struct device *dev, struct find *f)
{
	struct raftblk_places map;
	const char *why = places_load(dev, &f->super, &f->ckpt, &map);
	struct remains *r;

	if (!why || !map.slot) {
		free(map.slot);
		return !why ? EXIT_OK :
		       fail(REFUSED(DAMAGED), "%s: %s, so it is not known where its data is. Use the disk of "
			    "another member, or a backup", dev->path, why);
	}
	r = calloc(1, sizeof(*r));
	if (!r) {
		free(map.slot);
		return fail(EXIT_ERROR, "no memory");
	}
	*r = (struct remains){ .dev = dev, .ckpt = &f->ckpt, .sectors = f->sectors };
	memset(map.slot, 0, raftblk_places_bytes(&f->super));
	raftblk_places_init(&r->map, &f->super, map.slot);
	r->slots = map.area.spares + map.area.units;
	r->trust = calloc(map.blocks, sizeof(*r->trust));
	r->owner = calloc(r->slots + 1, sizeof(*r->owner));
	f->remains = r;
	f->map_damage = why;
	if (!r->trust || !r->owner)
		return fail(EXIT_ERROR, "no memory");
	judge(r, f);
	return EXIT_OK;
}

void remains_free(struct remains *r)
{
	if (!r)
		return;
	free(r->map.slot);
	free(r->trust);
	free(r->owner);
	free(r);
}

/* ---- telling ---- */

/* The byte of the volume at which the units of @block begin. */
static u64 block_start(const struct remains *r, u32 block)
{
	u64 unit = min(block * RAFTBLK_PLACES_UNITS, r->map.area.units);

	return min(unit << r->map.area.shift, r->sectors) * 512;
}

static u64 bytes_with(const struct remains *r, enum trust trust)
{
	u64 bytes = 0;

	for_each_block(block, r, trust)
		bytes += block_start(r, block + 1) - block_start(r, block);
	return bytes;
}

bool remains_lack_data(const struct remains *r)
{
	return r && (bytes_with(r, LOST) || bytes_with(r, DOUBTFUL));
}

static void list_ranges(const struct remains *r, enum trust trust, const char *what, FILE *out)
{
	u32 end = 0;

	if (bytes_with(r, trust))
		fprintf(out, "  - %s %s:\n", SIZE_TEXT(bytes_with(r, trust)), what);
	for_each_block(block, r, trust) {
		if (block < end)
			continue;
		for (end = block; end < r->map.blocks && r->trust[end] == trust;)
			end++;
		if (block_start(r, block) < block_start(r, end))
			fprintf(out, "      bytes %" PRIu64 " to %" PRIu64 "\n", block_start(r, block),
				block_start(r, end) - 1);
	}
}

void remains_list(const struct remains *r, FILE *out)
{
	if (!r)
		return;
	list_ranges(r, LOST, "whose place on the disk is not known. They become ZEROS", out);
	list_ranges(r, DOUBTFUL, "whose place on the disk is not certain. They may have WRONG DATA", out);
}

/* ---- mending ---- */

static int zero_lost(struct remains *r)
{
	const struct raftblk_area *area = &r->map.area;
	u64 size = raftblk_unit_sectors(area) * 512ULL, done = 0;
	u64 all = size * blocks_with(r, LOST) * RAFTBLK_PLACES_UNITS;

	for_each_block(block, r, LOST) {
		for_each_unit(unit, r, block) {
			u64 sector = raftblk_slot_sector(area, raftblk_places_slot(&r->map, unit));
			int err = device_zero(r->dev, sector * 512, size, NULL);

			if (err)
				return err;
			progress_show("zeroing what is lost", done += size, all, true);
		}
	}
	return device_sync(r->dev);
}

/*
 * The lost blocks of the map are overwritten first, with copies that are too new.  Otherwise one
 * might be readable again after an interruption, and the member would start with the zeros.
 */
int remains_mend(const struct device *dev, struct find *f)
{
	struct remains *r = f->remains;
	u32 spare[RAFTBLK_SPARE_SLOTS];

	if (!r)
		return EXIT_OK;
	if (!raftblk_places_spares(&r->map, spare))
		return fail(REFUSED(DAMAGED), "%s: its log does not match the place map. Use the disk of another "
			    "member, or a backup", dev->path);
	f->ckpt.places_version++;
	f->ckpt.places_sum = r->map.sum;
	/* Extents that were never written may have other data than zeros now. */
	if (blocks_with(r, DOUBTFUL))
		f->ckpt.flags &= ~RAFTBLK_CKPT_F_VMAP;
	return places_store(dev, &r->map, f->ckpt.places_version, 0) ?:
	       places_store(dev, &r->map, f->ckpt.places_version, 1) ?:
	       copy_result(dev, zero_lost(r));
}
