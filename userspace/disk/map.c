// SPDX-License-Identifier: GPL-2.0
/* Summary of the version map on a device. */
#include <inttypes.h>

#include "../../kernel/core/format/vmap.h"
#include "device.h"
#include "dump.h"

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

static void describe(struct dump *d, struct raftblk_vmap *v, const struct raftblk_ckpt *ckpt)
{
	u64 extents = v->nr_extents, written = 0, changed = 0, newest, vague;
	struct json_object *j = j_object(d->json, "version_map");

	for (u32 i = 0; i < v->nr_blocks; i++)
		written += !!v->block[i].generation;
	for (u64 i = 0; i < extents; i++)
		changed += !!v->version[i];
	if (!(ckpt->flags & RAFTBLK_CKPT_F_VMAP))
		raftblk_vmap_doubt(v, ckpt->applied.index);
	newest = raftblk_vmap_newest(v);
	vague = v->vague;
	j_set_u64(j, "blocks", v->nr_blocks);
	j_set_u64(j, "written_blocks", written);
	j_set_u64(j, "extents", extents);
	j_set_u64(j, "changed_extents", changed);
	j_set_u64(j, "vague_extents", vague);
	j_set_u64(j, "newest", newest);
	fprintf(d->text, "version map: %" PRIu64 " of its %u blocks in use; ", written,
		v->nr_blocks);
	if (newest)
		fprintf(d->text, "%" PRIu64 " of %" PRIu64 " extents changed, the last by entry %"
			PRIu64 "\n", changed, extents, newest);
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
	struct replay r = device_replay(d->dev, s, ckpt, NULL);

	/* Do not allocate memory for a map that would be beyond the end of the device. */
	if (!s->vmap_start ||
	    raftblk_vmap_sector(s, raftblk_vmap_nr_blocks(s), 0) * 512 > d->dev->bytes)
		return;
	if (!replay_load_map(&r))
		describe(d, &r.map, ckpt);
	replay_free(&r);
}
