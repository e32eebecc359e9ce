// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "../lib/json.h"
#include "report.h"

#define for_each_row(row, parent, table) \
	for (size_t i = 0; ((row) = row_at(parent, table, i)); i++)

static struct json_object *row_at(struct json_object *parent, const char *table, size_t i)
{
	struct json_object *rows = json_object_object_get(parent, table);

	if (!json_object_is_type(rows, json_type_array))
		return NULL;
	return json_object_array_get_idx(rows, i);
}

static const char *text_of(struct json_object *row, const char *field)
{
	return json_object_get_string(json_object_object_get(row, field)) ?: "";
}

static u64 number_of(struct json_object *row, const char *field)
{
	return strtoull(text_of(row, field), NULL, 10);
}

/* The decimal mark is that of LVM's locale. */
static double percent(struct json_object *row, const char *field)
{
	unsigned int whole = 0, hundredths = 0;

	sscanf(text_of(row, field), "%u%*1[.,]%2u", &whole, &hundredths);
	return whole + hundredths / 100.0;
}

static void *grow(void *array, u32 nr, size_t size)
{
	array = reallocarray(array, nr + 1, size);
	if (!array)
		abort();
	return array;
}

static struct vg parse_vg(struct json_object *row)
{
	struct vg vg = {
		.extent = max(number_of(row, "vg_extent_size"), 512ULL),
		.free = number_of(row, "vg_free"),
		.metadata_free = number_of(row, "vg_mda_free"),
	};

	snprintf(vg.id, sizeof(vg.id), "%s", text_of(row, "vg_uuid"));
	snprintf(vg.name, sizeof(vg.name), "%s", text_of(row, "vg_name"));
	return vg;
}

static void add_pv(struct lvm_listing *l, const struct vg *vg, struct json_object *row)
{
	struct pv pv = {
		.vg = *vg,
		.free = number_of(row, "pv_free"),
		.allocatable = number_of(row, "pv_allocatable") && !number_of(row, "pv_missing"),
	};

	snprintf(pv.name, sizeof(pv.name), "%s", text_of(row, "pv_name"));
	if (pv.name[0] != '/') {
		l->lacks_disk = true;
		return;
	}
	l->disk = grow(l->disk, l->nr_disks, sizeof(pv));
	l->disk[l->nr_disks++] = pv;
}

/* lvs(8) explains the letters. */
static void parse_state(struct lv *lv, struct json_object *row)
{
	const char *attr = text_of(row, "lv_attr");

	if (strlen(attr) < 10)
		return;
	lv->data_percent = percent(row, "data_percent");
	lv->metadata_percent = percent(row, "metadata_percent");
	lv->suspended = attr[4] == 's';
	lv->overflowed = strchr("IS", attr[4]);
	lv->failed = strchr("cC", attr[4]) || strchr("FM", attr[8]);
	lv->partial = attr[4] == 'X' || strchr("Xp", attr[8]);
	lv->zeroes = attr[7] == 'z';
	/* LVM activates a thin volume without the thin pool's own device. */
	if (lv->kind == LV_THIN_POOL)
		lv->active = attr[4] == 'a';
}

static void find_disk(struct lv *lv, struct json_object *group)
{
	struct json_object *segment;

	for_each_row(segment, group, "seg")
		if (!lv->disk[0] && !strcmp(text_of(segment, "lv_uuid"), lv->id))
			sscanf(text_of(segment, "devices"), "%127[^(]", lv->disk);
}

static void add_lv(struct lvm_listing *l, const struct vg *vg, struct json_object *group,
		   struct json_object *row)
{
	const char *name = text_of(row, "lv_name"), *thin = text_of(row, "pool_lv");
	const char *profile = text_of(row, "lv_profile");
	struct lv lv = {
		.vg = *vg,
		.bytes = number_of(row, "lv_size"),
		.metadata_bytes = number_of(row, "lv_metadata_size"),
		.rdev = makedev(number_of(row, "lv_kernel_major"), number_of(row, "lv_kernel_minor")),
		.active = text_of(row, "lv_kernel_major")[0] != '-',
		.linear = !strcmp(text_of(row, "lv_layout"), "linear"),
	};

	/* It is a hidden part of another one. */
	if (name[0] == '[')
		return;
	snprintf(lv.id, sizeof(lv.id), "%s", text_of(row, "lv_uuid"));
	snprintf(lv.path, sizeof(lv.path), "/dev/%s/%s", vg->name, name);
	if (thin[0])
		snprintf(lv.thin, sizeof(lv.thin), "/dev/%s/%s", vg->name, thin);
	snprintf(lv.profile, sizeof(lv.profile), "%s",
		 profile[0] ? profile : text_of(row_at(group, "vg", 0), "vg_profile"));
	lv_parse_tags(&lv, text_of(row, "lv_tags"), strstr(text_of(row, "lv_layout"), "pool"));
	parse_state(&lv, row);
	if (lv.kind == LV_ROOT || lv.kind == LV_SHARD)
		find_disk(&lv, group);
	l->lv = grow(l->lv, l->nr, sizeof(lv));
	l->lv[l->nr++] = lv;
}

static void add_group(struct lvm_listing *l, struct json_object *group, const struct vg *only)
{
	struct vg vg = parse_vg(row_at(group, "vg", 0));
	struct json_object *row;

	if (!vg.id[0] || (only && strcmp(vg.id, only->id)))
		return;
	for_each_row(row, group, "pv")
		add_pv(l, &vg, row);
	for_each_row(row, group, "lv")
		add_lv(l, &vg, group, row);
}

bool report_parse(struct lvm_listing *l, const char *text, const struct vg *only)
{
	struct json_object *all = json_tokener_parse(text), *group;
	bool is_report = json_object_object_get(all, "report");

	lvm_listing_free(l);
	for_each_row(group, all, "report")
		add_group(l, group, only);
	json_object_put(all);
	return is_report;
}

void lvm_listing_free(struct lvm_listing *l)
{
	free(l->lv);
	free(l->disk);
	*l = (struct lvm_listing){ 0 };
}
