// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../../kernel/core/format/places.h"
#include "../../kernel/core/format/vmap.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../port/format_user.h"
#include "layout.h"

#define RING_DEFAULT_MIN	(16 * MIB)
#define RING_DEFAULT_MAX	(512 * MIB)	/* so that 256 MiB are enough for a witness */
#define RING_WITNESS_MAX	(1024 * MIB)	/* each start reads all of it */
#define RING_SHARD_MIN	(64 * MIB)	/* unless the whole volume would get less */
#define RING_ADOPT_MAX	(256 * MIB)	/* as much data has to move, while nobody can use it */
#define RING_ADOPT_MIN	(64 * MIB)	/* unless the volume is small */
#define EXTENT_DEFAULT	(4 * MIB)
#define EXTENTS_DEFAULT_MAX	(1U << 20)
#define GROW_FACTOR	16	/* how many times its size a volume can grow, at least */
#define HISTORY_SHARE	2048	/* of the volume */
#define HISTORY_MAX	(64 * MIB)
#define ONCE_DEVICE_MIN	(8192 * MIB)	/* the spare slots are a small part of this */

/*
 * Uncommitted data may take up to a quarter of this log, so that a log of half its size is
 * enough for other members.  It is also limited to what is enough for any disk and network,
 * so that a large log does not demand more of them.
 */
#define OPEN_MAX_SECTORS	((16U << 20) / 512)

/* A sixteenth of the device, within limits, and never more than half of it. */
static u64 default_ring(u64 usable)
{
	u64 ring = min(max(usable / 16, RING_DEFAULT_MIN), RING_DEFAULT_MAX);

	ring = min(ring, usable / 2);
	return round_down(max(ring, FORMAT_RING_MIN), MIB);
}

static u32 default_extent(u64 volume)
{
	u64 extent = EXTENT_DEFAULT;

	while (volume / extent > EXTENTS_DEFAULT_MAX)
		extent *= 2;
	return extent;
}

/*
 * Size of the version map for a volume that can grow to @times its size, in whole MiB so that the
 * data area after it is aligned.
 */
static u64 map_bytes(u64 volume, u32 extent, u32 times)
{
	struct raftblk_super s = {
		.data_sectors = volume / 512 * times,
		.extent_sectors = extent / 512,
	};

	return round_up(raftblk_vmap_nr_blocks(&s) * 2 * RAFTBLK_META_BYTES, MIB);
}

/*
 * The map cannot be moved, so it gets room for a volume that grows.  The history uses the same
 * room, and gets some more.
 */
static u64 full_map_bytes(u64 volume, u32 extent)
{
	return map_bytes(volume, extent, GROW_FACTOR) +
	       round_down(min(volume / HISTORY_SHARE, HISTORY_MAX), MIB);
}

/* The place map cannot be moved either.  Return the first sector after the spare slots. */
static u64 lay_out_slots(struct raftblk_super *s, u64 start, u64 volume)
{
	return raftblk_places_lay_out(s, start, volume / 512 * GROW_FACTOR, RAFTBLK_UNIT_SECTORS,
				      RAFTBLK_SPARE_SLOTS);
}

/* Size of the place map and the spare slots, in whole MiB. */
static u64 slots_bytes(u64 volume)
{
	struct raftblk_super s = { 0 };

	return lay_out_slots(&s, 0, volume) * 512;
}

u64 layout_bytes(const struct layout_request *req)
{
	return HEAD_BYTES + req->ring + req->volume + RAFTBLK_TAIL_SECTORS * 512 +
	       full_map_bytes(req->volume, req->extent ?: default_extent(req->volume));
}

u64 layout_shard_ring(u64 volume, u32 shards)
{
	u64 whole = default_ring(volume);

	return max(round_down(whole / shards, MIB), min(whole, RING_SHARD_MIN));
}

void layout_first_config(const struct raftblk_super *s, struct raftblk_config *config)
{
	memset(config, 0, sizeof(*config));
	raftblk_config_alone(config, s);
	config->open_sectors = min(s->ring_sectors / 4, (u64)OPEN_MAX_SECTORS);
}

static u32 entries_for(u64 ring_sectors)
{
	u32 n = 1024;

	while (n < 65536 && n * 2ULL <= ring_sectors / 8)
		n *= 2;
	return n;
}

static int refuse_small(const struct device *dev, u64 need)
{
	char have[16], want[16], more[16];

	return fail(EXIT_ERROR, "%s is too small: it has %s, but %s are needed; use a device that is at "
		    "least %s larger", dev->path, format_size(dev->bytes, have), format_size(need, want),
		    format_size(round_up(need - dev->bytes, MIB), more));
}

int format_check_least(const struct device *dev, bool witness)
{
	u64 least = HEAD_BYTES + (dev->log ? 0 : FORMAT_RING_MIN);

	if (!witness)
		least += FORMAT_DATA_MIN + map_bytes(FORMAT_DATA_MIN, EXTENT_DEFAULT, 1);
	return dev->bytes < least ? refuse_small(dev, least) : EXIT_OK;
}

/**
 * struct layout - sizes of the areas in bytes; 0: not decided yet
 * @slots: place map and spare slots; 0 for a member that writes twice
 */
struct layout {
	u64 ring;
	u64 slots;
	u64 map;
	u64 volume;
	u32 extent;
};

static int check_request(const struct device *dev, const struct layout_request *req)
{
	/*
	 * Check this now.  When the member comes up it would be too late, because the
	 * cluster has added it by then.
	 */
	if (req->block_size < dev->logical)
		return fail(EXIT_ERROR, "%s has sectors of %u bytes. They must not be larger than "
			    "the blocks of the volume, which have %u bytes. Use another device%s",
			    dev->path, dev->logical, req->block_size,
			    req->ring_is_hint || dev->logical > 4096 ? "" : ", or --block-size 4096");
	if (req->ring && !req->ring_is_hint && (req->ring < FORMAT_RING_MIN || req->ring % MIB))
		return fail(EXIT_USAGE, "the log must have 4 MiB or more, in whole MiB");
	if (req->volume && (req->volume < FORMAT_DATA_MIN || req->volume % 4096))
		return fail(EXIT_USAGE, "the volume must have 4 MiB or more, in multiples of 4 KiB");
	return EXIT_OK;
}

static int check_extent(const struct layout *l)
{
	char extent[16], volume[16], memory[16], better[16];
	u64 least = l->extent;

	while (l->volume / least > FORMAT_EXTENTS_MAX)
		least *= 2;
	if (least == l->extent)
		return EXIT_OK;
	return fail(EXIT_USAGE, "extents of %s are too small for a volume of %s: their map would "
		    "take %s of memory; choose an --extent-size of %s or more", format_size(l->extent, extent),
		    format_size(l->volume, volume),
		    format_size(l->volume / l->extent * sizeof(u64), memory),
		    format_size(least, better));
}

/* If the size is given, another member has room for it on a device that may be just as large. */
static u64 tail_bytes(const struct layout_request *req)
{
	return req->volume ? 0 : RAFTBLK_TAIL_SECTORS * 512;
}

static int refuse_slots(const struct device *dev, u64 slots, u64 need)
{
	char room[16], more[16];

	return fail(EXIT_ERROR, "%s is too small for --large-writes once, which takes %s of it; leave "
		    "that out, or use a device that is at least %s larger", dev->path,
		    format_size(slots, room), format_size(round_up(need - dev->bytes, MIB), more));
}

static int choose_ring(const struct device *dev, const struct layout_request *req,
		       struct layout *l)
{
	const struct device *log = device_log(dev);
	u64 data = req->volume ? req->volume : FORMAT_DATA_MIN;
	u64 smallest = req->ring && !req->ring_is_hint ? req->ring :
		       round_up(max(req->ring_least, FORMAT_RING_MIN), MIB);
	u64 rest, others;

	/* A size of more than 1 PiB could overflow the sum. */
	if (data > max(dev->bytes, 1ULL << 50))
		return refuse_small(dev, data);
	if (smallest > log->bytes)
		return refuse_small(log, smallest);
	rest = HEAD_BYTES + data + tail_bytes(req) +
	       map_bytes(data, req->extent ? req->extent : default_extent(data), 1);
	if (dev->log && dev->bytes < rest)
		return refuse_small(dev, rest);
	others = dev->log ? HEAD_BYTES : rest;
	if (log->bytes < others + smallest)
		return refuse_small(log, others + smallest);
	others += l->slots;
	if (log->bytes < others + smallest)
		return refuse_slots(dev, l->slots, others + smallest);
	l->ring = req->ring ? req->ring : default_ring(dev->bytes - HEAD_BYTES);
	/* A requested volume size takes precedence over the log. */
	l->ring = round_down(min(l->ring, log->bytes - others), MIB);
	l->ring = max(l->ring, smallest);
	return EXIT_OK;
}

/*
 * Volume and map share the space that header, ring and slots leave; use all of it unless a size
 * was given.
 */
static void choose_volume(const struct device *dev, const struct layout_request *req,
			  struct layout *l)
{
	u64 room = dev->bytes - HEAD_BYTES - tail_bytes(req) - (dev->log ? 0 : l->ring) - l->slots;

	l->volume = req->volume ? req->volume : round_down(room, MIB);
	l->extent = req->extent ? req->extent : default_extent(l->volume);
	l->map = full_map_bytes(l->volume, l->extent);
	/* A volume that has grown must fit on a device that is as large as the others'. */
	if (req->volume)
		l->map = min(l->map, round_down(room - l->volume, MIB));
	else
		l->volume -= l->map;
}

/*
 * A witness's log must have room for the entries that the others have not committed yet,
 * which take at most a quarter of their log, and for some entries that it keeps for an
 * absent member.
 */
static int choose_witness(const struct device *dev, const struct layout_request *req,
			  struct layout *l)
{
	u64 least = max(req->ring / 2, req->ring_least);
	int ret = format_check_least(dev, true);

	if (ret)
		return ret;
	if (dev->log)
		return fail(EXIT_USAGE, "a witness has only a log: name the log device as DEV, and leave "
			    "out --log-device");
	if (dev->bytes < least)
		return refuse_small(dev, least);
	l->ring = round_down(dev->bytes - HEAD_BYTES, MIB);
	l->ring = min(l->ring, max(RING_WITNESS_MAX, round_down(req->ring, MIB)));
	l->volume = req->volume;
	l->extent = req->extent;
	return EXIT_OK;
}

static int choose_areas(const struct device *dev, const struct layout_request *req,
			struct layout *l)
{
	int ret = choose_ring(dev, req, l);

	if (!ret)
		choose_volume(dev, req, l);
	return ret;
}

/* @l: the layout without slots.  They come out of what it leaves, or of a volume of open size. */
static bool slots_come_cheap(const struct device *dev, const struct layout_request *req,
			     const struct layout *l)
{
	u64 left = dev->bytes - HEAD_BYTES - l->ring - l->map - req->volume;
	u64 keep = req->volume ? RAFTBLK_TAIL_SECTORS * 512 : dev->bytes / 2;

	return dev->bytes >= ONCE_DEVICE_MIN && left >= slots_bytes(l->volume) + keep;
}

static int choose_layout(const struct device *dev, const struct layout_request *req,
			 struct layout *l)
{
	int ret = check_request(dev, req);

	if (ret)
		return ret;
	if (req->witness)
		return choose_witness(dev, req, l);
	ret = choose_areas(dev, req, l);
	if (!ret && (req->large == LARGE_ONCE ||
		     (req->large == LARGE_ONCE_IF_ROOM && slots_come_cheap(dev, req, l)))) {
		l->slots = slots_bytes(l->volume);
		ret = choose_areas(dev, req, l);
	}
	if (ret)
		return ret;
	/* A volume that has grown may have more extents than a new one, and needs members, too. */
	return req->ring_is_hint ? EXIT_OK : check_extent(l);
}

void name_log(const struct device *log, struct raftblk_super *s)
{
	s->incompat |= RAFTBLK_LOG_APART;
	random_uuid(s->other);
	device_lasting_name(log->path, s->other_path);
}

int format_layout(const struct device *dev, const struct layout_request *req,
		  struct raftblk_super *s)
{
	struct layout l = { 0 };
	int ret = choose_layout(dev, req, &l);
	u64 after;

	if (ret)
		return ret;
	if (dev->log)
		name_log(dev->log, s);
	s->block_size = req->block_size;
	s->log_align = min(max(device_log(dev)->physical, 512U), 4096U);
	s->ring_start = RAFTBLK_RING_START;
	s->ring_sectors = l.ring / 512;
	after = RAFTBLK_RING_START + (dev->log ? 0 : s->ring_sectors);
	s->incompat &= ~RAFTBLK_WRITES_ONCE;
	s->once = (struct raftblk_slot_layout){ 0 };
	if (l.slots)
		after = lay_out_slots(s, after, l.volume);
	s->vmap_start = req->witness ? 0 : after;
	s->data_start = after + l.map / 512;
	s->data_sectors = req->witness ? 0 : l.volume / 512;
	s->volume_sectors = l.volume / 512;
	/*
	 * If this log must take as much uncommitted data as a larger one, it needs as many
	 * entries.
	 */
	s->max_entries = entries_for(max(s->ring_sectors, 2 * req->ring_least / 512));
	s->extent_sectors = l.extent / 512;
	s->minor = 0xffffffff;
	return EXIT_OK;
}

u64 layout_fit_behind(const struct device *dev, struct layout_request *req)
{
	struct layout_request bare = *req;
	u64 need, usual, least;

	bare.ring = 0;
	need = layout_bytes(&bare);
	if (dev->log)
		return need - min(need, dev->bytes);
	least = round_up(req->ring_least, MIB);
	usual = max(min(req->ring ?: default_ring(req->volume), RING_ADOPT_MAX), least);
	least = max(min(usual, RING_ADOPT_MIN), least);
	if (req->ring && !req->ring_is_hint)
		least = usual = req->ring;
	req->ring = usual;
	if (dev->bytes < need + least)
		return need + usual - dev->bytes;
	req->ring = min(usual, round_down(dev->bytes - need, MIB));
	return 0;
}

/* Return why the layout of @old does not suit the volume, or NULL. */
static const char *misfit_of(const struct device *dev, const struct layout_request *req,
			     const struct raftblk_super *old)
{
	if (!old->data_sectors)
		return "it was a witness, and has no data";
	if (old->block_size != req->block_size || old->extent_sectors != req->extent / 512 ||
	    old->data_sectors > req->volume / 512)
		return "its data area is larger than the volume, or has other blocks or extents";
	if (old->ring_sectors * 512 < req->ring_least)
		return "its log is too small";
	if (raftblk_super_room(old, dev->bytes / 512) < req->volume / 512)
		return "the volume has grown beyond it";
	return NULL;
}

int layout_keep(const struct device *dev, const struct layout_request *req,
		const struct raftblk_super *old, struct raftblk_super *s)
{
	const char *why = misfit_of(dev, req, old);

	if (why)
		return fail(EXIT_ERROR, "%s cannot keep its layout: %s. Use --force instead of --adopt, to "
			    "copy the whole volume", dev->path, why);
	if (raftblk_super_log_is_apart(old) != !!dev->log)
		return fail(EXIT_USAGE, "%s keeps its layout, which has %s --log-device", dev->path,
			    dev->log ? "the log on it; leave out" : "no room for the log; add");
	if (dev->log)
		name_log(dev->log, s);
	s->incompat |= old->incompat & (RAFTBLK_WRITES_ONCE | RAFTBLK_ADOPTED);
	s->block_size = old->block_size;
	s->log_align = old->log_align;
	s->ring_start = old->ring_start;
	s->ring_sectors = old->ring_sectors;
	s->once = old->once;
	s->vmap_start = old->vmap_start;
	s->data_start = old->data_start;
	s->adopted_sectors = old->adopted_sectors;
	s->data_sectors = s->volume_sectors = req->volume / 512;
	s->max_entries = entries_for(max(s->ring_sectors, 2 * req->ring_least / 512));
	s->extent_sectors = old->extent_sectors;
	s->minor = 0xffffffff;
	return dev->log ? format_check_log(dev->log, s) : EXIT_OK;
}

int format_check_log(const struct device *log, const struct raftblk_super *s)
{
	u64 need = (s->ring_start + s->ring_sectors) * 512;

	if (log->bytes < need)
		return refuse_small(log, need);
	return log->logical <= s->log_align ? EXIT_OK :
	       fail(EXIT_ERROR, "%s has sectors of %u bytes, but this log needs sectors of %u bytes or "
		    "less; use another device", log->path, log->logical, s->log_align);
}
