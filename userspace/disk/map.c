// SPDX-License-Identifier: GPL-2.0
/* Summary of the version map on a device. */
#include <inttypes.h>
#include <stdlib.h>

#include "../../kernel/core/format/vmap.h"
#include "device.h"
#include "dump.h"

/**
 * struct map_sum - result
 * @written: blocks with a valid slot that is not blank
 * @changed: extents with a version
 */
struct map_sum {
	u64 written;
	u64 changed;
};

static void map_read(const struct device *dev, const struct raftblk_super *s, u64 applied,
		     struct raftblk_vmap *v, struct map_sum *sum)
{
	static u8 slot[2][RAFTBLK_META_BYTES];

	for (u32 i = 0; i < v->nr_blocks; i++) {
		u64 at = raftblk_vmap_sector(s, i, 0) * 512;
		bool bad = device_read(dev, at, slot, sizeof(slot));

		raftblk_vmap_load(v, i, bad ? NULL : slot[0], bad ? NULL : slot[1], applied);
		sum->written += !!v->block[i].generation;
	}
	for (u64 i = 0; i < v->nr_extents; i++)
		sum->changed += !!v->version[i];
}

/*
 * List runs of extents with the same version as [first, count, version], without those that
 * have none.
 */
static struct json_object *versions_json(FILE *text, const struct raftblk_vmap *v)
{
	struct json_object *list = json_object_new_array();
	u64 next;

	for (u64 i = 0; i < v->nr_extents; i = next) {
		struct json_object *run;

		for (next = i + 1; next < v->nr_extents && v->version[next] == v->version[i];
		     next++)
			;
		if (!v->version[i])
			continue;
		run = json_object_new_array();
		json_object_array_add(run, json_object_new_uint64(i));
		json_object_array_add(run, json_object_new_uint64(next - i));
		json_object_array_add(run, json_object_new_uint64(v->version[i]));
		json_object_array_add(list, run);
		fprintf(text, "  extents %" PRIu64 " to %" PRIu64 ": last changed by entry %" PRIu64
			"\n", i, next - 1, v->version[i]);
	}
	return list;
}

static void describe(struct dump *d, const struct raftblk_vmap *v, const struct map_sum *sum)
{
	u64 newest = raftblk_vmap_newest(v), extents = v->nr_extents, vague = v->vague;
	struct json_object *j = j_object(d->json, "version_map");

	j_set_u64(j, "blocks", v->nr_blocks);
	j_set_u64(j, "written_blocks", sum->written);
	j_set_u64(j, "extents", extents);
	j_set_u64(j, "changed_extents", sum->changed);
	j_set_u64(j, "vague_extents", vague);
	j_set_u64(j, "newest", newest);
	fprintf(d->text, "version map: %" PRIu64 " of its %u blocks in use; ", sum->written,
		v->nr_blocks);
	if (newest)
		fprintf(d->text, "%" PRIu64 " of %" PRIu64 " extents changed, the last by entry %"
			PRIu64 "\n", sum->changed, extents, newest);
	else
		fprintf(d->text, "none of %" PRIu64 " extents changed\n", extents);
	if (vague)
		fprintf(d->text, "  %" PRIu64 " extents count as changed because their state is "
			"unknown, as after a power cut; nothing is lost\n", vague);
	if (d->maps)
		json_object_object_add(j, "versions", versions_json(d->text, v));
}

void dump_map(struct dump *d, const struct raftblk_super *s, const struct raftblk_ckpt *ckpt)
{
	struct map_sum sum = { 0 };
	struct raftblk_vmap_block *block;
	struct raftblk_vmap v;
	u64 *version;

	/* Do not allocate memory for a map that would be beyond the end of the device. */
	if (!s->vmap_start ||
	    raftblk_vmap_sector(s, raftblk_vmap_nr_blocks(s), 0) * 512 > d->dev->bytes)
		return;
	version = calloc(raftblk_vmap_nr_extents(s), sizeof(*version));
	block = calloc(raftblk_vmap_nr_blocks(s), sizeof(*block));
	if (version && block) {
		raftblk_vmap_init(&v, s, version, block);
		map_read(d->dev, s, ckpt->applied.index, &v, &sum);
		if (!(ckpt->flags & RAFTBLK_CKPT_F_VMAP))
			raftblk_vmap_doubt(&v, ckpt->applied.index);
		describe(d, &v, &sum);
	}
	free(version);
	free(block);
}
