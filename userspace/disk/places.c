// SPDX-License-Identifier: GPL-2.0
/* The place map on a device, read by the same code as in the module. */
#include <stdlib.h>

#include "../../kernel/core/format/places.h"
#include "../lib/json.h"
#include "device.h"
#include "dump.h"

static u64 unit_sector(const struct raftblk_places *p, u32 unit)
{
	return raftblk_places_find(p, (u64)unit << p->area.shift, 1).sector;
}

static bool has_moved(const struct raftblk_places *p, u32 unit)
{
	return unit_sector(p, unit) != p->area.data_start + ((u64)unit << p->area.shift);
}

/*
 * List the units that are not in their first slots.  Those that follow each other on the device
 * make a run: [first unit, count, sector of the device].
 */
static struct json_object *moved_json(const struct raftblk_places *p)
{
	struct json_object *list = json_object_new_array();
	u32 size = raftblk_unit_sectors(&p->area), next;

	for (u32 unit = 0; unit < p->area.units; unit = next) {
		struct json_object *run;

		next = unit + 1;
		if (!has_moved(p, unit))
			continue;
		while (next < p->area.units &&
		       unit_sector(p, next) == unit_sector(p, next - 1) + size)
			next++;
		run = json_object_new_array();
		json_object_array_add(run, json_object_new_uint64(unit));
		json_object_array_add(run, json_object_new_uint64(next - unit));
		json_object_array_add(run, json_object_new_uint64(unit_sector(p, unit)));
		json_object_array_add(list, run);
	}
	return list;
}

static void describe(struct json_object *j, const struct raftblk_places *p, bool moved)
{
	u32 moved_units = 0, stale_blocks = 0;

	for (u32 unit = 0; unit < p->area.units; unit++)
		moved_units += has_moved(p, unit);
	for (u32 block = 0; block < p->blocks; block++)
		stale_blocks += !!p->stale[block];
	j_set_u64(j, "blocks", p->blocks);
	j_set_u64(j, "stale_blocks", stale_blocks);
	j_set_u64(j, "units", p->area.units);
	j_set_u64(j, "moved_units", moved_units);
	if (moved)
		json_object_object_add(j, "moved", moved_json(p));
}

/* Return what is wrong, or NULL.  The caller frees *@memory in any case. */
static const char *read_places(const struct device *dev, const struct raftblk_super *s,
			       const struct raftblk_ckpt *ckpt, struct raftblk_places *p,
			       void **memory)
{
	u8 buf[RAFTBLK_META_BYTES];
	const struct raftblk_meta_reader reader = { device_read_meta, (void *)dev, buf };
	u32 spare[RAFTBLK_SPARE_SLOTS];
	const char *why;

	if (s->once.spare_start * 512 > dev->bytes)
		return "the place map is beyond the end of the device";
	*memory = calloc(1, raftblk_places_bytes(s));
	if (!*memory)
		return "there is no memory for the place map";
	raftblk_places_init(p, s, *memory);
	if (raftblk_places_read(p, ckpt, &reader, &why))
		return why;
	return raftblk_places_spares(p, spare) ? NULL : "the place map has two units in one slot";
}

struct json_object *places_recover(const struct device *dev, const struct raftblk_super *s,
				   const struct raftblk_ckpt *ckpt, bool moved)
{
	struct raftblk_places p;
	struct json_object *j;
	void *memory = NULL;
	const char *why;

	if (!raftblk_super_writes_once(s))
		return NULL;
	j = json_object_new_object();
	why = read_places(dev, s, ckpt, &p, &memory);
	if (why)
		j_set_str(j, "error", why);
	else
		describe(j, &p, moved);
	free(memory);
	return j;
}
