// SPDX-License-Identifier: GPL-2.0
/*
 * Scrubbing: the member reads its metadata, and writes bad blocks again from memory.  Otherwise
 * only a start reads them, and both copies of a block could go bad unnoticed.
 *
 * A few blocks are checked at a time, between two checkpoints.  Then both copies of everything are
 * durable, and nothing else writes them.  Only a bad block is written, with FUA.  So a power cut
 * never hits the good copy, and the next checkpoint begins with two (L7 in large-writes.md).
 */
#include "../base/crc.h"
#include "internal.h"

#define BLOCK_SECTORS	(RAFTBLK_META_BYTES / 512)

/**
 * struct part - an area of metadata, in blocks of RAFTBLK_META_BYTES
 * @blocks: returns how many it has, and sets @sector to where they begin
 * @is_good: could a start use @buf, which was read from block @at?
 * @encode: make block @at in @buf, which is zeroed.  NULL: zeros will do
 */
struct part {
	u64 (*blocks)(const struct raftblk_replica *rep, u64 *sector);
	bool (*is_good)(struct raftblk_replica *rep, u64 at, const void *buf);
	void (*encode)(struct raftblk_replica *rep, u64 at, void *buf);
};

/* ---- votes and checkpoints ---- */

/* The generation that @slot has, if the last write had @newest. */
static u64 generation_in(u64 slot, u64 newest)
{
	return newest - ((newest ^ slot) & 1);
}

static u64 votes_blocks(const struct raftblk_replica *rep, u64 *sector)
{
	*sector = RAFTBLK_VOTE_SECTOR(0);
	return 2;
}

static bool vote_is_good(struct raftblk_replica *rep, u64 at, const void *buf)
{
	struct raftblk_vote v;

	return !raftblk_vote_decode(&v, rep->super.uuid, buf) &&
	       v.generation == generation_in(at, rep->vote.generation);
}

static void vote_encode(struct raftblk_replica *rep, u64 at, void *buf)
{
	struct raftblk_vote v = rep->vote.last;

	v.generation = generation_in(at, rep->vote.generation);
	raftblk_vote_encode(&v, rep->super.uuid, buf);
}

static u64 ckpts_blocks(const struct raftblk_replica *rep, u64 *sector)
{
	*sector = RAFTBLK_CKPT_SECTOR(0);
	return 2;
}

static bool ckpt_is_good(struct raftblk_replica *rep, u64 at, const void *buf)
{
	const struct raftblk_disk_ckpt *d = buf;

	return le32_to_cpu(d->crc) == crc_of(d) &&
	       !memcmp(d->uuid, rep->super.uuid, sizeof(d->uuid)) &&
	       le64_to_cpu(d->generation) == generation_in(at, rep->ckpt.generation);
}

static void ckpt_encode(struct raftblk_replica *rep, u64 at, void *buf)
{
	struct raftblk_disk_ckpt *d = buf;

	raftblk_ckpt_encode(&rep->ckpt, rep->super.uuid, d);
	d->generation = cpu_to_le64(generation_in(at, rep->ckpt.generation));
	d->crc = cpu_to_le32(crc_of(d));
}

static u64 sections_a_blocks(const struct raftblk_replica *rep, u64 *sector)
{
	*sector = RAFTBLK_SECTIONS_SECTOR(0);
	return raftblk_ckpt_list_bytes(&rep->ckpt) / RAFTBLK_META_BYTES;
}

static u64 sections_b_blocks(const struct raftblk_replica *rep, u64 *sector)
{
	*sector = RAFTBLK_SECTIONS_SECTOR(1);
	return raftblk_ckpt_list_bytes(&rep->ckpt) / RAFTBLK_META_BYTES;
}

static const void *sections_at(const struct raftblk_replica *rep, u64 at)
{
	return (const u8 *)rep->ckpt.applied.sections.list + at * RAFTBLK_META_BYTES;
}

static bool sections_are_good(struct raftblk_replica *rep, u64 at, const void *buf)
{
	return !memcmp(buf, sections_at(rep, at), RAFTBLK_META_BYTES);
}

static void sections_encode(struct raftblk_replica *rep, u64 at, void *buf)
{
	memcpy(buf, sections_at(rep, at), RAFTBLK_META_BYTES);
}

/* ---- the maps and the history ---- */

static u64 vmap_blocks(const struct raftblk_replica *rep, u64 *sector)
{
	*sector = rep->super.vmap_start;
	return 2ULL * rep->vmap->nr_blocks;
}

static bool vmap_is_good(struct raftblk_replica *rep, u64 at, const void *buf)
{
	return raftblk_vmap_slot_is_good(rep->vmap, at / 2, at & 1, buf);
}

static void vmap_encode(struct raftblk_replica *rep, u64 at, void *buf)
{
	raftblk_vmap_slot_mend(rep->vmap, at / 2, at & 1, buf);
}

/* All the room counts, because a start reads more of it when the volume has grown. */
static u64 places_blocks(const struct raftblk_replica *rep, u64 *sector)
{
	*sector = rep->super.once.places_start;
	return rep->once ? 2ULL * rep->once->places->room : 0;
}

static u32 places_block(const struct raftblk_replica *rep, u64 at)
{
	return (u32)at % rep->once->places->room;
}

static void places_encode(struct raftblk_replica *rep, u64 at, void *buf)
{
	if (places_block(rep, at) < rep->once->places->blocks)
		raftblk_replica_places_encode(rep, places_block(rep, at), buf);
}

/* A copy that is whole may still be an old one, or zeros.  So compare it with the map in memory. */
static bool places_are_good(struct raftblk_replica *rep, u64 at, const void *buf)
{
	struct raftblk_disk_places *right = &rep->scrub.places;
	const struct raftblk_disk_places *d = buf;

	memset(right, 0, sizeof(*right));
	places_encode(rep, at, right);
	return raftblk_places_counts(rep->once->places, places_block(rep, at),
				     rep->ckpt.places_version, d) &&
	       !memcmp(d->slot, right->slot, sizeof(d->slot));
}

static u64 history_blocks(const struct raftblk_replica *rep, u64 *sector)
{
	*sector = raftblk_history_run(&rep->super, 0, 1).sector;
	return rep->ini.features & RAFTBLK_FEATURE_HISTORY ? raftblk_history_room(&rep->super) : 0;
}

/* The history has one copy.  A bad page becomes zeros: its entries are unknown, as they were. */
static bool history_is_good(struct raftblk_replica *rep, u64 at, const void *buf)
{
	return raftblk_vmap_slot_is_blank(buf);
}

static const struct part parts[] = {
	{ votes_blocks, vote_is_good, vote_encode },	/* first, see at_votes() */
	{ ckpts_blocks, ckpt_is_good, ckpt_encode },
	{ sections_a_blocks, sections_are_good, sections_encode },
	{ sections_b_blocks, sections_are_good, sections_encode },
	{ places_blocks, places_are_good, places_encode },
	{ vmap_blocks, vmap_is_good, vmap_encode },
	{ history_blocks, history_is_good, NULL },
};

/* ---- going from block to block ---- */

static bool at_votes(const struct raftblk_scrub *s)
{
	return !s->part;
}

bool raftblk_scrub_has_votes(const struct raftblk_replica *rep)
{
	return raftblk_scrub_has_disk(rep) && at_votes(&rep->scrub);
}

/* Choose the next blocks, unless this is not the moment for it, or all are done. */
static void batch_begin(struct raftblk_replica *rep)
{
	struct raftblk_scrub *s = &rep->scrub;
	u64 blocks = 0;

	for (; s->part < ARRAY_SIZE(parts); s->part++, s->at = 0) {
		blocks = parts[s->part].blocks(rep, &s->start);
		if (s->at < blocks)
			break;
	}
	if (s->part == ARRAY_SIZE(parts) || !raftblk_ckpt_lets_scrub(rep, s->generation) ||
	    (at_votes(s) && !raftblk_vote_is_at_rest(rep)))
		return;
	s->generation = rep->ckpt.generation;
	s->left = min_t(u64, blocks - s->at, RAFTBLK_SCRUB_BLOCKS);
	s->singly = false;
}

static void batch_advance(struct raftblk_scrub *s)
{
	s->at++;
	s->left--;
}

static u32 blocks_at_once(const struct raftblk_scrub *s)
{
	return s->singly || s->is_bad ? 1 : s->left;
}

/* The superblocks come last.  Checkpoints need not wait for them. */
bool raftblk_scrub_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	struct raftblk_scrub *s = &rep->scrub;

	if (!(rep->wishes & RAFTBLK_WISH_SCRUB) || s->busy)
		return false;
	if (!s->left)
		batch_begin(rep);
	if (!s->left && s->part < ARRAY_SIZE(parts))
		return false;
	a->type = !s->left ? RAFTBLK_ACT_SCRUB_SUPERS :
		  s->is_bad ? RAFTBLK_ACT_SCRUB_WRITE : RAFTBLK_ACT_SCRUB_READ;
	a->scrub.sector = s->start + s->at * BLOCK_SECTORS;
	a->scrub.blocks = blocks_at_once(s);
	s->busy = true;
	return true;
}

void raftblk_replica_scrub_read(struct raftblk_replica *rep, u64 now, const void *buf, int status)
{
	struct raftblk_scrub *s = &rep->scrub;
	u32 blocks = blocks_at_once(s);

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_SCRUB_READ);
	s->busy = false;
	if (status && blocks > 1) {
		s->singly = true;
		return;
	}
	for (; blocks && !status && parts[s->part].is_good(rep, s->at, buf); blocks--) {
		batch_advance(s);
		buf += RAFTBLK_META_BYTES;
	}
	s->is_bad = blocks;
	s->count.damaged += s->is_bad;
}

void raftblk_replica_scrub_encode(struct raftblk_replica *rep, void *buf)
{
	const struct part *part = &parts[rep->scrub.part];

	memset(buf, 0, RAFTBLK_META_BYTES);
	if (part->encode)
		part->encode(rep, rep->scrub.at, buf);
}

void raftblk_replica_scrub_written(struct raftblk_replica *rep, u64 now, int status)
{
	struct raftblk_scrub *s = &rep->scrub;

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_SCRUB_WRITE);
	s->busy = false;
	s->is_bad = false;
	s->count.mended += !status;
	batch_advance(s);
}

void raftblk_replica_scrubbed_supers(struct raftblk_replica *rep, u64 now,
				     struct raftblk_scrub_count count)
{
	struct raftblk_scrub *s = &rep->scrub;

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_SCRUB_SUPERS);
	s->busy = false;
	s->part = 0;
	s->count.damaged += count.damaged;
	s->count.mended += count.mended;
	raftblk_ckpt_grant(rep, RAFTBLK_WISH_SCRUB);
}
