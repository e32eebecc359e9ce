// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "../../kernel/core/format/places.h"
#include "../../kernel/core/format/vmap.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../port/format_user.h"
#include "decoy.h"
#include "layout.h"

#define RING_DEFAULT_MIN	(16 * MIB)
#define RING_DEFAULT_MAX	(512 * MIB)	/* so that 256 MiB are enough for a witness */
#define RING_WITNESS_MAX	(1024 * MIB)	/* each start reads all of it */
#define RING_SHARD_MIN	(64 * MIB)	/* unless the whole volume would get less */
#define RING_ADOPT_MAX	(256 * MIB)	/* as much data has to move, while nobody can use it */
#define RING_GOOD	(64 * MIB)	/* a log gives no room to other areas below this */
#define RING_ONCE_MIN	(RING_DEFAULT_MAX / 2 + MIB)	/* nor to slots that nobody has asked for */
#define RING_CUT_MIN	(RING_ADOPT_MAX - DECOY_ROOM)	/* a large volume's default log has this */
#define TAIL_BYTES	(RAFTBLK_TAIL_SECTORS * 512ULL)
#define EXTENT_DEFAULT	(4 * MIB)
#define EXTENTS_DEFAULT_MAX	(1U << 20)
#define GROW_FACTOR	16	/* how many times its size a volume can grow, at least */
#define HISTORY_SHARE	2048	/* of the volume */
#define HISTORY_MAX	(64 * MIB)
#define CATALOG_TIMEOUT_MS	5000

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

/* The history shares the room of the version map, and adds this much to it. */
static u64 history_bytes(u64 volume)
{
	return round_down(min(volume / HISTORY_SHARE, HISTORY_MAX), MIB);
}

/* Return the first sector after the spare slots.  @reach: the bytes that the place map covers */
static u64 lay_out_slots(struct raftblk_super *s, u64 start, u64 reach)
{
	return raftblk_places_lay_out(s, start, reach / 512, RAFTBLK_UNIT_SECTORS,
				      RAFTBLK_SPARE_SLOTS);
}

/* Size of the place map and the spare slots, in whole MiB. */
static u64 slots_bytes(u64 reach)
{
	struct raftblk_super s = { 0 };

	return lay_out_slots(&s, 0, reach) * 512;
}

/* The reverse of slots_bytes() */
static u64 slots_reach(u64 bytes)
{
	u64 unit = RAFTBLK_UNIT_SECTORS * 512ULL;

	return (bytes - RAFTBLK_SPARE_SLOTS * unit) / (2 * RAFTBLK_META_BYTES) *
	       RAFTBLK_PLACES_UNITS * unit;
}

/* What is left of @have after @take, or 0 */
static u64 less(u64 have, u64 take)
{
	return have - min(have, take);
}

/* What is before the first area */
static u64 head_bytes(const struct layout_request *req)
{
	return HEAD_BYTES + (req->decoy ? DECOY_ROOM : 0);
}

/* The room for the version map and, if that is to come @on_top, for the history. */
static u64 map_room(const struct layout_request *req, u64 volume, u32 extent, bool on_top)
{
	if (req->reach)
		return map_bytes(req->reach, extent, 1);
	return map_bytes(volume, extent, GROW_FACTOR) + (on_top ? history_bytes(volume) : 0);
}

static u64 places_reach(const struct layout_request *req, u64 volume)
{
	return req->reach ?: volume * GROW_FACTOR;
}

u64 layout_bytes(const struct layout_request *req)
{
	return head_bytes(req) + req->ring + req->volume + TAIL_BYTES +
	       (req->large == LARGE_ONCE ? slots_bytes(places_reach(req, req->volume)) : 0) +
	       map_room(req, req->volume, req->extent ?: default_extent(req->volume), true);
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
	/* Nobody should hang on the catalog while it has no majority. */
	if (raftblk_super_is_pool(s))
		config->io_timeout_ms = CATALOG_TIMEOUT_MS;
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
	return fail(REFUSED(NO_ROOM), "%s is too small: it has %s, but %s are needed; use a device that is at "
		    "least %s larger", dev->path, SIZE_TEXT(dev->bytes), SIZE_TEXT(need),
		    SIZE_TEXT(round_up(need - dev->bytes, MIB)));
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
 * @map: version map and history.  Neither map can be moved, so both get room for growth
 * @on_top: slots and history get room of their own, not that of the log; see share_ring()
 */
struct layout {
	bool on_top;
	u64 ring;
	u64 slots;
	u64 map;
	u64 volume;
	u32 extent;
};

static bool ring_is_given(const struct layout_request *req)
{
	return req->ring && !req->ring_is_hint;
}

static u64 smallest_ring(const struct layout_request *req)
{
	return ring_is_given(req) ? req->ring :
	       round_up(max(req->ring_least, FORMAT_RING_MIN), MIB);
}

int layout_check_ring(u64 bytes)
{
	unsigned long long mib = bytes / MIB;

	if (bytes < FORMAT_RING_MIN)
		return fail(EXIT_USAGE, "the log must have 4 MiB or more, not %llu bytes; give a size "
			    "with its unit, such as 64M", (unsigned long long)bytes);
	if (bytes % MIB)
		return fail(EXIT_USAGE, "the log must have whole MiB, but this size is between %lluM "
			    "and %lluM; give one of these. M and G count in powers of 1024, MB and GB "
			    "in powers of 1000", mib, mib + 1);
	return EXIT_OK;
}

static int check_request(const struct device *dev, const struct layout_request *req)
{
	/*
	 * Check this now.  When the member comes up it would be too late, because the
	 * cluster has added it by then.
	 */
	if (req->block_size < dev->logical)
		return fail(REFUSED(UNSUPPORTED), "%s has sectors of %u bytes. They must not be larger than "
			    "the blocks of the volume, which have %u bytes. Use another device%s",
			    dev->path, dev->logical, req->block_size,
			    req->ring_is_hint || dev->logical > 4096 ? "" : ", or --block-size 4096");
	if (ring_is_given(req) && layout_check_ring(req->ring))
		return EXIT_USAGE;
	if (req->volume && req->volume < FORMAT_DATA_MIN)
		return fail(EXIT_USAGE, "the volume must have 4 MiB or more, not %llu bytes; give a size "
			    "with its unit, such as 10G", (unsigned long long)req->volume);
	if (req->volume % 4096)
		return fail(EXIT_USAGE, "the volume must have whole multiples of 4 KiB, but %llu bytes "
			    "are none; give %llu", (unsigned long long)req->volume,
			    (unsigned long long)round_up(req->volume, 4096));
	return EXIT_OK;
}

static int check_extent(const struct layout *l)
{
	u64 least = l->extent;

	while (l->volume / least > FORMAT_EXTENTS_MAX)
		least *= 2;
	if (least == l->extent)
		return EXIT_OK;
	return fail(EXIT_USAGE, "extents of %s are too small for a volume of %s: their map would "
		    "take %s of memory; choose an --extent-size of %s or more", SIZE_TEXT(l->extent),
		    SIZE_TEXT(l->volume),
		    SIZE_TEXT(l->volume / l->extent * sizeof(u64)),
		    SIZE_TEXT(least));
}

/* If the size is given, another member has room for it on a device that may be just as large. */
static u64 tail_bytes(const struct layout_request *req)
{
	return req->volume ? 0 : TAIL_BYTES;
}

static int refuse_slots(const struct device *dev, u64 slots, u64 need)
{
	return fail(REFUSED(NO_ROOM), "%s is too small for --large-writes once, which takes %s of it; leave "
		    "that out, or use a device that is at least %s larger", dev->path,
		    SIZE_TEXT(slots), SIZE_TEXT(round_up(need - dev->bytes, MIB)));
}

/*
 * Do slots and history get a part of the log's room?  Not if the user has chosen its size.  A
 * joiner has only the size of the leader's log, which may have given up such a part already.  So it
 * takes each size that the tool can leave for the default, or each join would shrink the log.
 */
static bool ring_is_shared(const struct device *dev, const struct layout_request *req,
			   const struct layout *l)
{
	if (l->on_top || dev->log || ring_is_given(req) || req->ring > RING_DEFAULT_MAX)
		return false;
	return !req->ring || (dev->bytes >= ONCE_DEVICE_MIN && req->ring >= RING_CUT_MIN) ||
	       req->ring + history_bytes(dev->bytes) >= default_ring(dev->bytes - HEAD_BYTES);
}

static int choose_ring(const struct device *dev, const struct layout_request *req,
		       struct layout *l)
{
	const struct device *log = device_log(dev);
	u64 data = req->volume ? req->volume : FORMAT_DATA_MIN;
	u64 smallest = smallest_ring(req), rest, others;

	/* A size of more than 1 PiB could overflow the sum. */
	if (data > max(dev->bytes, 1ULL << 50))
		return refuse_small(dev, data);
	if (smallest > log->bytes)
		return refuse_small(log, smallest);
	rest = head_bytes(req) + data + tail_bytes(req) +
	       map_bytes(data, req->extent ? req->extent : default_extent(data), 1);
	if (dev->log && dev->bytes < rest)
		return refuse_small(dev, rest);
	others = dev->log ? HEAD_BYTES : rest;
	if (log->bytes < others + smallest)
		return refuse_small(log, others + smallest);
	others += l->slots;
	if (log->bytes < others + smallest)
		return refuse_slots(dev, l->slots, others + smallest);
	l->ring = req->ring;
	if (ring_is_shared(dev, req, l) || !l->ring)
		l->ring = max(l->ring, default_ring(dev->bytes - HEAD_BYTES));
	/* A requested volume size takes precedence over the log. */
	l->ring = round_down(min(l->ring, log->bytes - others), MIB);
	l->ring = max(l->ring, smallest);
	return EXIT_OK;
}

/* How much the log can give to other areas, if it is to keep @keep. */
static u64 ring_spare(const struct layout_request *req, const struct layout *l, u64 keep)
{
	return less(l->ring, max(keep, smallest_ring(req)));
}

/*
 * The size of the volume is given, and leaves @room for log and map.  If that is too little, the
 * log shrinks first, because the map limits for good how far the volume can grow.  A joiner's
 * volume may have grown, so its log makes room only for as many extents as a new one has.
 */
static void fit_map(const struct device *dev, const struct layout_request *req, struct layout *l,
		    u64 room)
{
	u64 need = l->map, cut = 0;

	if (req->ring_is_hint)
		need = min(need, map_bytes((u64)EXTENTS_DEFAULT_MAX * l->extent, l->extent,
					   GROW_FACTOR) + (l->on_top ? HISTORY_MAX : 0));
	if (!dev->log) {
		cut = min(less(l->ring + need + TAIL_BYTES, room), ring_spare(req, l, RING_GOOD));
		l->ring -= cut;
		room -= l->ring;
	}
	/*
	 * Growth leaves the tail free, so a joiner that used it would fall behind members on equal
	 * devices.  The first member uses it if the log has nothing to give.
	 */
	if (req->ring_is_hint || cut)
		room = max(less(room, TAIL_BYTES), map_bytes(l->volume, l->extent, 1));
	l->map = min(l->map, room);
}

/*
 * Volume and map share the space that header, ring and slots leave; use all of it unless a size
 * was given.
 */
static void choose_volume(const struct device *dev, const struct layout_request *req,
			  struct layout *l)
{
	u64 room = dev->bytes - head_bytes(req) - tail_bytes(req) - l->slots;

	l->volume = req->volume ?: round_down(room - (dev->log ? 0 : l->ring), MIB);
	l->extent = req->extent ? req->extent : default_extent(l->volume);
	l->map = map_room(req, l->volume, l->extent, l->on_top);
	if (req->volume)
		fit_map(dev, req, l, round_down(room - l->volume, MIB));
	else
		l->volume -= l->map;
}

/*
 * Scripts rely on how much of a device the volume gets, and on how far it can grow there.  So what
 * comes unasked takes its room from the log, and the data area does not move.  If room is short, a
 * place map for the present volume comes first, then the history, then a place map for growth.
 */
static void share_ring(const struct device *dev, const struct layout_request *req, struct layout *l)
{
	u64 history = history_bytes(l->volume + (req->volume ? 0 : l->map));
	u64 spare = ring_spare(req, l, RING_ONCE_MIN);

	if (req->large == LARGE_ONCE_IF_ROOM && dev->bytes >= ONCE_DEVICE_MIN &&
	    spare >= slots_bytes(FORMAT_DATA_MIN) + history)
		l->slots = min(max(spare - history, min(slots_bytes(l->volume), spare)),
			       slots_bytes(l->volume * GROW_FACTOR));
	else
		spare = ring_spare(req, l, RING_GOOD);
	history = min(history, spare - l->slots);
	l->map += history;
	l->ring -= l->slots + history;
	if (req->ring)
		l->ring = min(l->ring, max(round_down(req->ring, MIB), smallest_ring(req)));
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

static int choose_layout(const struct device *dev, const struct layout_request *req,
			 struct layout *l)
{
	int ret = check_request(dev, req);

	if (ret)
		return ret;
	if (req->witness)
		return choose_witness(dev, req, l);
	ret = choose_areas(dev, req, l);
	if (!ret && req->large == LARGE_ONCE) {
		l->slots = slots_bytes(places_reach(req, l->volume));
		ret = choose_areas(dev, req, l);
	}
	if (ret)
		return ret;
	if (ring_is_shared(dev, req, l))
		share_ring(dev, req, l);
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
	struct layout l = {
		.on_top = req->large == LARGE_ONCE || s->shards ||
			  s->incompat & (RAFTBLK_ADOPTED | RAFTBLK_POOLED),
	};
	int ret = choose_layout(dev, req, &l);
	u64 after;

	if (ret)
		return ret;
	if (dev->log)
		name_log(dev->log, s);
	s->block_size = req->block_size;
	s->log_align = min(max(device_log(dev)->physical, 512U), 4096U);
	s->ring_start = dev->log ? RAFTBLK_RING_START : head_bytes(req) / 512;
	s->ring_sectors = l.ring / 512;
	after = head_bytes(req) / 512 + (dev->log ? 0 : s->ring_sectors);
	s->incompat &= ~RAFTBLK_WRITES_ONCE;
	s->once = (struct raftblk_slot_layout){ 0 };
	if (l.slots)
		after = lay_out_slots(s, after,
				      min(slots_reach(l.slots), places_reach(req, l.volume)));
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

void layout_tell_limit(const struct device *dev, const struct raftblk_super *s)
{
	u64 volume = s->data_sectors * 512, map = raftblk_vmap_room(s) * 512;
	u64 want = map_bytes(volume, s->extent_sectors * 512, GROW_FACTOR);

	if (!volume || map >= want)
		return;
	fprintf(stderr, "%s has little room beside the volume. While it is a member, the volume cannot "
		"grow beyond %s, even if the device is enlarged. To grow %u times, the version map needs "
		"%s more.\n", dev->path, SIZE_TEXT(raftblk_vmap_reach(s) * 512), GROW_FACTOR,
		SIZE_TEXT(want - map));
}

/*
 * A log of the full default size gives the room, so the volume can grow as far as without a decoy.
 * A smaller one, such as the leader's, gives it only if the device has none to @spare.  It keeps
 * @smallest in any case.
 */
static void fit_decoy(struct layout_request *req, u64 smallest, u64 spare)
{
	u64 full = min(default_ring(req->volume), RING_ADOPT_MAX);
	bool is_full = req->ring + DECOY_ROOM > full;
	bool from_ring = req->ring >= smallest + DECOY_ROOM && (is_full || spare < DECOY_ROOM);

	if (from_ring)
		req->ring -= DECOY_ROOM;
	req->decoy = from_ring || spare >= DECOY_ROOM;
}

u64 layout_fit_behind(const struct device *dev, struct layout_request *req)
{
	struct layout_request bare = *req;
	u64 need, usual, least, smallest = smallest_ring(req);

	bare.ring = 0;
	need = layout_bytes(&bare);
	if (dev->log && dev->bytes < need)
		return need + DECOY_ROOM - dev->bytes;
	if (dev->log) {
		req->decoy = dev->bytes >= need + DECOY_ROOM;
		return 0;
	}
	least = round_up(req->ring_least, MIB);
	usual = max(min(req->ring ?: default_ring(req->volume), RING_ADOPT_MAX), least);
	least = max(min(usual, RING_GOOD), least);
	if (ring_is_given(req))
		least = usual = req->ring;
	req->ring = usual;
	if (dev->bytes < need + least)
		return need + usual + (usual < smallest + DECOY_ROOM ? DECOY_ROOM : 0) - dev->bytes;
	req->ring = min(usual, round_down(dev->bytes - need, MIB));
	fit_decoy(req, smallest, dev->bytes - need - req->ring);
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
	       fail(REFUSED(UNSUPPORTED), "%s has sectors of %u bytes, but this log needs sectors of %u bytes or "
		    "less; use another device", log->path, log->logical, s->log_align);
}
