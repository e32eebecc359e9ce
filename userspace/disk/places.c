// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdlib.h>

#include "../lib/error.h"
#include "../lib/json.h"
#include "copy.h"
#include "dump.h"
#include "places.h"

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
static struct json_object *moved_json(FILE *text, const struct raftblk_places *p)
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
		fprintf(text, "  units %u to %u: from sector %" PRIu64 " of the device on\n", unit,
			next - 1, unit_sector(p, unit));
	}
	return list;
}

static void describe(struct dump *d, struct json_object *j, const struct raftblk_places *p)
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
	fprintf(d->text, "place map: %u of %u units have moved\n", moved_units, p->area.units);
	if (stale_blocks)
		fprintf(d->text, "  only one copy counts in %u of its %u blocks, as after a power "
			"cut; nothing is lost\n", stale_blocks, p->blocks);
	if (d->maps)
		json_object_object_add(j, "moved", moved_json(d->text, p));
}

const char *places_load(const struct device *dev, const struct raftblk_super *s,
			const struct raftblk_ckpt *ckpt, struct raftblk_places *p)
{
	size_t bytes = raftblk_places_bytes(s);
	u32 spare[RAFTBLK_SPARE_SLOTS];
	const char *why;
	void *memory;

	p->slot = NULL;
	if (s->once.spare_start * 512 > dev->bytes)
		return "the place map is beyond the end of the device";
	memory = bytes ? calloc(1, bytes) : NULL;
	if (bytes && !memory)
		return "there is no memory for the place map";
	raftblk_places_init(p, s, memory);
	if (raftblk_places_read(p, ckpt, device_reader(dev), &why))
		return why;
	return raftblk_places_spares(p, spare) ? NULL : "the place map has two units in one slot";
}

int places_store(const struct device *dev, struct raftblk_places *p, u64 version, u32 copy)
{
	struct raftblk_disk_places d;
	int err = 0;

	for (u32 block = 0; block < p->blocks && !err; block++) {
		if (!(p->stale[block] & 1U << copy))
			continue;
		p->stale[block] &= ~(1U << copy);
		raftblk_places_encode(p, block, version, &d);
		raftblk_places_seal(&d);
		err = device_write(dev, raftblk_places_sector(p, block, copy) * 512, &d, sizeof(d));
	}
	err = err ?: device_sync(dev);
	return err ? copy_result(dev, err) : EXIT_OK;
}

const char *dump_places(struct dump *d, const struct raftblk_super *s,
			const struct raftblk_ckpt *ckpt)
{
	struct raftblk_places p;
	struct json_object *j;
	const char *why;

	if (!raftblk_super_writes_once(s))
		return NULL;
	j = j_object(d->json, "place_map");
	why = places_load(d->dev, s, ckpt, &p);
	if (why)
		j_set_str(j, "error", why);
	else
		describe(d, j, &p);
	free(p.slot);
	return why;
}
