// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../disk/layout.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../lvm/report.h"
#include "../lvm/run.h"
#include "../module/volume.h"
#include "thin.h"

#define FRESH_MS	29000	/* with many copies, to ask LVM takes long */

#define POOL_PERCENT	90		/* of the free space.  The rest is for emergencies */
#define ROOT_BYTES	(16 * MIB)	/* it may be made afterwards */
#define POOL_BYTES_MIN	(32 * MIB)
#define METADATA_SHARE	100		/* of the thin pool */
#define METADATA_MIN	(4 * MIB)
#define METADATA_MAX	(16000 * MIB)	/* LVM takes little more */
#define GROUP_ROOM_MIN	(64U << 10)	/* in its metadata; without, LVM cannot even remove */

static const char *const suspect_tags[SUSPICIONS] = {
	[SUSPECT_FAILED] = THIN_TAG_SUSPECT "failed",
	[SUSPECT_REPAIRED] = THIN_TAG_SUSPECT "repaired",
	[SUSPECT_NOT_ZEROED] = THIN_TAG_SUSPECT "not-zeroed",
	[SUSPECT_SET_BACK] = THIN_TAG_SUSPECT "set-back",
};

/* With an '@', LVM takes the tag for all logical volumes that have it. */
char *tag_text(const char *key, const u8 *uuid, char text[TAG_TEXT])
{
	char hex[37];

	snprintf(text, TAG_TEXT, "%s%s", key, format_uuid(uuid, hex));
	return text;
}

static char *size_text(u64 bytes, char text[32])
{
	snprintf(text, 32, "%llub", (unsigned long long)bytes);
	return text;
}

/* ---- reading ---- */

bool tag_uuid(struct json_object *row, const char *key, u8 *uuid)
{
	const char *value = report_tag(row, key);
	char text[37];

	snprintf(text, sizeof(text), "%s", value ?: "");
	return strlen(text) == 36 && !member_parse_hex(text, uuid, 16);
}

/* The decimal mark is that of LVM's locale. */
static double percent(struct json_object *row, const char *field)
{
	unsigned int whole = 0, hundredths = 0;

	sscanf(report_text(row, field), "%u%*1[.,]%2u", &whole, &hundredths);
	return whole + hundredths / 100.0;
}

static bool is_active(struct json_object *row)
{
	return report_text(row, "lv_kernel_major")[0] != '-';
}

static void take_pool(struct thin *t, struct json_object *row)
{
	const char *attr = report_text(row, "lv_attr");

	snprintf(t->name, sizeof(t->name), "%s/%s", report_text(row, "vg_name"),
		 report_text(row, "lv_name"));
	t->space = (struct thin_space){
		.bytes = report_number(row, "lv_size"),
		.data = percent(row, "data_percent"),
		.metadata = percent(row, "metadata_percent"),
	};
	/* lvs(8) has the letters: it needs a check, has failed, is read-only, or lacks a disk. */
	if (strchr("cCX", attr[4]) || strchr("FMXp", attr[8]))
		t->space.trouble = THIN_BROKEN;
	else if (attr[4] != 'a')
		t->space.trouble = THIN_MISSING;
	else if (report_number(row, "vg_mda_free") < GROUP_ROOM_MIN)
		t->space.trouble = THIN_CROWDED;
	if (strchr("cC", attr[4]) || strchr("FM", attr[8]))
		t->suspicion = SUSPECT_FAILED;
	else if (attr[7] != 'z')
		t->suspicion = SUSPECT_NOT_ZEROED;
	/* The catalog has no other word for this that older releases can read. */
	if (t->suspicion && !t->space.trouble)
		t->space.trouble = THIN_FAILING;
}

/* 'lvconvert --repair' keeps the old metadata as NAME_meta0, NAME_meta1 and so on. */
static void take_old_metadata(struct thin *t, struct json_object *row)
{
	char name[sizeof(t->old_metadata)];
	size_t len = strlen(t->name);

	snprintf(name, sizeof(name), "%s/%s", report_text(row, "vg_name"), report_text(row, "lv_name"));
	if (!len || strncmp(name, t->name, len) || strncmp(name + len, "_meta", 5) ||
	    report_tag(row, THIN_TAG_POOL) || report_tag(row, THIN_TAG_NOTED))
		return;
	strcpy(t->old_metadata, name);
	t->suspicion = t->suspicion ?: SUSPECT_REPAIRED;
}

/* A reason of a later release counts as a failure. */
static enum suspicion tag_suspicion(struct json_object *row)
{
	for (enum suspicion why = SUSPECT_FAILED; why < SUSPICIONS; why++)
		if (report_tag(row, suspect_tags[why]))
			return why;
	return report_tag(row, THIN_TAG_SUSPECT) ? SUSPECT_FAILED : SUSPECT_NONE;
}

static int check_new(const struct thin *t, const struct thin_lv *lv)
{
	const struct thin_lv *twin = thin_find(t, lv->uuid) ?: thin_find_snapshot(t, lv->uuid);

	if (twin)
		return fail(EXIT_ERROR, "%s and %s have the same tags. Take them off the one that raftblk "
			    "has not made, with 'lvchange --deltag'", twin->path, lv->path);
	if (t->nr == ARRAY_SIZE(t->lv) || t->nr_snapshots == ARRAY_SIZE(t->snapshot))
		return fail(REFUSED(NO_ROOM), "this machine has %u copies and %u snapshots, and can have no more",
			    t->nr, t->nr_snapshots);
	return EXIT_OK;
}

static int take_lv(struct thin *t, struct json_object *row)
{
	struct thin_lv lv = { .bytes = report_number(row, "lv_size"), .active = is_active(row) };
	bool is_copy = tag_uuid(row, THIN_TAG_COPY, lv.uuid);
	const char *attr = report_text(row, "lv_attr");
	int ret;

	lv.suspicion = tag_suspicion(row);
	lv.suspended = strlen(attr) > 4 && attr[4] == 's';
	lv.draft = !is_copy && tag_uuid(row, THIN_TAG_DRAFT, lv.uuid);
	if (!is_copy && !lv.draft && !tag_uuid(row, THIN_TAG_SNAPSHOT, lv.uuid))
		return EXIT_OK;
	snprintf(lv.path, sizeof(lv.path), "%s", report_text(row, "lv_path"));
	lv.used = lv.bytes * percent(row, "data_percent") / 100;
	ret = check_new(t, &lv);
	if (!ret)
		*(is_copy ? &t->lv[t->nr++] : &t->snapshot[t->nr_snapshots++]) = lv;
	return ret;
}

static int take_row(struct thin *t, struct json_object *row)
{
	const char *attr = report_text(row, "lv_attr");

	if (report_tag(row, LVM_TAG_VOLUME))
		snprintf(t->group, sizeof(t->group), "%s", report_text(row, "vg_name"));
	else if (attr[0] == 't' && strlen(attr) >= 10)
		take_pool(t, row);
	else
		return take_lv(t, row);
	return EXIT_OK;
}

int thin_refresh(struct thin *t, const u8 *pool)
{
	char root_tag[TAG_TEXT], pool_tag[TAG_TEXT], select[4 * TAG_TEXT], *text = NULL;
	const char *const words[] = {
		"lvs", "--reportformat=json", "--units=b", "--nosuffix",
		"--options=vg_name,lv_name,lv_path,lv_attr,lv_tags,lv_size,lv_kernel_major,data_percent,"
		"metadata_percent,vg_mda_free", "--select", select, NULL
	};
	struct json_object *all, *rows, *row;
	int ret;

	if (t->read_at && now_ms() < t->read_at + FRESH_MS)
		return EXIT_OK;
	memset(t, 0, offsetof(struct thin, lv));
	memcpy(t->pool, pool, sizeof(t->pool));
	t->space.trouble = THIN_MISSING;
	snprintf(select, sizeof(select),
		 "lv_tags={\"%s\"} || lv_tags={\"%s\"} || (lv_name=~\"_meta[0-9]+$\" && lv_layout=linear)",
		 tag_text(LVM_TAG_VOLUME, pool, root_tag), tag_text(THIN_TAG_POOL, pool, pool_tag));
	ret = lvm_run("", words, &text);
	all = ret ? NULL : json_tokener_parse(text);
	rows = report_row(all, "report", 0);
	for (size_t i = 0; !ret && (row = report_row(rows, "lv", i)); i++)
		ret = take_row(t, row);
	for (size_t i = 0; !ret && (row = report_row(rows, "lv", i)); i++)
		take_old_metadata(t, row);
	json_object_put(all);
	free(text);
	/* Without the root, LVM does not see the group.  That must not be taken for no copies. */
	if (!ret && !t->group[0])
		ret = fail(EXIT_ERROR, "LVM does not list the root of the pool; see 'lvs @%s' and 'pvs'",
			   root_tag);
	if (ret)
		t->nr = t->nr_snapshots = 0;
	else
		t->read_at = now_ms();
	return ret;
}

static const struct thin_lv *find(const struct thin_lv *list, u32 nr, const u8 *uuid)
{
	for (const struct thin_lv *lv = list; lv < list + nr; lv++)
		if (!memcmp(lv->uuid, uuid, sizeof(lv->uuid)))
			return lv;
	return NULL;
}

const struct thin_lv *thin_find(const struct thin *t, const u8 *uuid)
{
	return find(t->lv, t->nr, uuid);
}

const struct thin_lv *thin_find_snapshot(const struct thin *t, const u8 *uuid)
{
	return find(t->snapshot, t->nr_snapshots, uuid);
}

/* ---- the thin pool ---- */

static int check_tools(void)
{
	return !access("/usr/sbin/thin_check", X_OK) || !access("/sbin/thin_check", X_OK) ? EXIT_OK :
	       fail(EXIT_ERROR, "a pool keeps its copies on thin volumes, which LVM cannot check or "
		    "repair without the program 'thin_check'; install the package thin-provisioning-tools");
}

/* After a success, the caller notes the change in @t. */
static int change(struct thin *t, const char *const *words)
{
	int ret = lvm_run("", words, NULL);

	if (ret)
		t->read_at = 0;
	return ret;
}

/* New blocks have to be zeroed, or a volume would show the old data of another one. */
static int create_pool(const struct lvm *lvm, const char *name)
{
	u64 share = (lvm_free(lvm) - min(lvm_free(lvm), ROOT_BYTES)) / 100 * POOL_PERCENT;
	u64 metadata = lvm_round(lvm, min(max(share / METADATA_SHARE, METADATA_MIN), METADATA_MAX));
	char lv_name[LVM_NAME], size[32], metadata_size[32], tag[TAG_TEXT], have[16], want[16];
	/* LVM keeps as much again for a repair of the metadata. */
	u64 least = lvm_round(lvm, POOL_BYTES_MIN) + 2 * metadata;

	if (share < least)
		return fail(REFUSED(NO_ROOM), "volume group '%s' has %s free, but a pool needs at least %s; "
			    "'vgextend %s DISK' adds a disk", lvm->group, format_size(lvm_free(lvm), have),
			    format_size(least / POOL_PERCENT * 100 + ROOT_BYTES + MIB, want),
			    lvm->group);
	lvm_make_name(lv_name, name, "thin");
	return lvm_run(lvm->filter, (const char *[]){
		"lvcreate", "--yes", "--type=thin-pool", "--zero=y", "--discards=passdown", "--name", lv_name,
		"--size", size_text((share - 2 * metadata) / lvm->extent * lvm->extent, size),
		"--poolmetadatasize", size_text(metadata, metadata_size),
		"--addtag", tag_text(THIN_TAG_POOL, lvm->uuid, tag), lvm->group, NULL }, NULL);
}

int thin_make_pool(const u8 *pool, const char *name, const char *group)
{
	struct lvm lvm;

	return check_tools() ?: lvm_read(&lvm, pool, group) ?: create_pool(&lvm, name);
}

int thin_restore_pool(struct thin *t, const char *name)
{
	t->read_at = 0;
	return t->name[0] ? thin_activate(t, NULL) : thin_make_pool(t->pool, name, t->group);
}

int thin_remove_all(const u8 *pool)
{
	char tag[TAG_TEXT];

	return lvm_run("", (const char *[]){ "lvremove", "--yes", tag_text("@" THIN_TAG_POOL, pool, tag),
					     NULL }, NULL);
}

int thin_activate(struct thin *t, const struct thin_lv *lv)
{
	char tag[TAG_TEXT];

	t->read_at = 0;
	return change(t, (const char *[]){ "lvchange", "--activate=y",
					   lv ? lv->path : tag_text("@" THIN_TAG_POOL, t->pool, tag),
					   t->name[0] ? t->name : NULL, NULL });
}

/* ---- copies ---- */

/* Describe a logical volume that is about to be made.  @made has its size. */
static int prepare(const struct thin *t, const char *name, const u8 *uuid, struct thin_lv *made)
{
	char lv_name[LVM_NAME], suffix[37];

	if (t->space.trouble == THIN_CROWDED)
		return fail(REFUSED(NO_ROOM), "the metadata of volume group '%s' has no room for another logical "
			    "volume", t->group);
	if (!t->name[0])
		return fail(EXIT_ERROR, "volume group '%s' has no thin pool", t->group);
	/* A deleted volume of the same name may still be here. */
	format_uuid(uuid, suffix)[8] = 0;
	lvm_make_name(lv_name, name, suffix);
	memcpy(made->uuid, uuid, sizeof(made->uuid));
	snprintf(made->path, sizeof(made->path), "/dev/%s/%s", t->group, lv_name);
	return check_new(t, made) ?: check_tools();
}

static const char *name_of(const struct thin_lv *lv)
{
	return strrchr(lv->path, '/') + 1;
}

int thin_create(struct thin *t, const char *name, const u8 *uuid, u64 bytes, struct thin_lv *made)
{
	char size[32], pool_tag[TAG_TEXT], copy_tag[TAG_TEXT];
	int ret;

	*made = (struct thin_lv){ .bytes = round_up(bytes, MIB), .active = true };
	ret = prepare(t, name, uuid, made) ?: change(t, (const char *[]){
		"lvcreate", "--yes", "--type=thin", "--name", name_of(made), "--thinpool", t->name,
		"--virtualsize", size_text(made->bytes, size),
		"--addtag", tag_text(THIN_TAG_POOL, t->pool, pool_tag),
		"--addtag", tag_text(THIN_TAG_COPY, uuid, copy_tag), NULL });
	if (!ret)
		t->lv[t->nr++] = *made;
	return ret;
}

int thin_extend(struct thin *t, const struct thin_lv *lv, u64 bytes)
{
	char size[32];

	t->read_at = 0;
	return change(t, (const char *[]){ "lvextend", "--size", size_text(round_up(bytes, MIB), size),
					   lv->path, NULL });
}

const char *thin_suspect_tag(enum suspicion why)
{
	return suspect_tags[why];
}

int thin_suspect(struct thin *t, const struct thin_lv *lv, enum suspicion why)
{
	int ret = change(t, (const char *[]){ "lvchange", "--addtag", suspect_tags[why], lv->path, NULL });

	if (!ret)
		((struct thin_lv *)lv)->suspicion = why;
	return ret;
}

int thin_note_repair(struct thin *t)
{
	t->read_at = 0;
	return change(t, (const char *[]){ "lvchange", "--addtag", THIN_TAG_NOTED, t->old_metadata,
					   NULL });
}

static void forget(struct thin *t, const struct thin_lv *lv)
{
	if (thin_find(t, lv->uuid))
		t->lv[lv - t->lv] = t->lv[--t->nr];
	else
		t->snapshot[lv - t->snapshot] = t->snapshot[--t->nr_snapshots];
}

/* The tags decide, because what has the name may have become another copy since it was listed. */
int thin_remove(struct thin *t, const struct thin_lv *lv)
{
	const char *key = thin_find(t, lv->uuid) ? THIN_TAG_COPY :
			  lv->draft ? THIN_TAG_DRAFT : THIN_TAG_SNAPSHOT;
	char pool_tag[TAG_TEXT], own_tag[TAG_TEXT], select[3 * TAG_TEXT];
	int ret;

	snprintf(select, sizeof(select), "lv_tags={\"%s\" && \"%s\"}",
		 tag_text(THIN_TAG_POOL, t->pool, pool_tag), tag_text(key, lv->uuid, own_tag));
	ret = change(t, (const char *[]){ "lvremove", "--yes", "--select", select, lv->path, NULL });
	if (!ret)
		forget(t, lv);
	return ret;
}

/* ---- snapshots ---- */

static int create_snapshot(struct thin *t, const struct thin_lv *origin, const struct thin_lv *lv)
{
	char pool_tag[TAG_TEXT], own_tag[TAG_TEXT];
	int ret = change(t, (const char *[]){
		"lvcreate", "--yes", "--snapshot", "--name", name_of(lv),
		lv->draft ? "--permission=rw" : "--permission=r",
		lv->draft ? "--setactivationskip=n" : "--setactivationskip=y",
		"--addtag", tag_text(THIN_TAG_POOL, t->pool, pool_tag),
		"--addtag", tag_text(lv->draft ? THIN_TAG_DRAFT : THIN_TAG_SNAPSHOT, lv->uuid, own_tag),
		origin->path, NULL });

	if (!ret)
		t->snapshot[t->nr_snapshots++] = *lv;
	return ret;
}

int thin_snapshot(struct thin *t, const struct thin_lv *origin, const char *name, const u8 *uuid)
{
	struct thin_lv lv = { .bytes = origin->bytes };
	int ret = prepare(t, name, uuid, &lv);

	if (ret)
		return ret;
	ret = create_snapshot(t, origin, &lv);
	if (ret)
		lvm_resume(origin->path);
	return ret;
}

/* lvs waits for an LVM that still works, so it does not show the copies that this has suspended. */
void thin_resume(struct thin *t)
{
	for (struct thin_lv *lv = t->lv; lv < t->lv + t->nr; lv++) {
		if (lv->suspended)
			lvm_resume(lv->path);
		lv->suspended = false;
	}
}

int thin_set_active(struct thin *t, const struct thin_lv *snapshot, bool active)
{
	return change(t, (const char *[]){ "lvchange", active ? "--activate=y" : "--activate=n",
					   "--ignoreactivationskip", snapshot->path, NULL });
}

int thin_draft(struct thin *t, const struct thin_lv *snapshot, const char *name, const u8 *uuid,
	       struct thin_lv *made)
{
	*made = (struct thin_lv){ .bytes = snapshot->bytes, .active = true, .draft = true };
	return prepare(t, name, uuid, made) ?: create_snapshot(t, snapshot, made);
}

int thin_finish(struct thin *t, const u8 *uuid)
{
	const struct thin_lv *draft = thin_find_snapshot(t, uuid);
	char draft_tag[TAG_TEXT], copy_tag[TAG_TEXT];
	struct thin_lv copy;
	int ret;

	if (!draft)
		return fail(EXIT_ERROR, "LVM does not list the draft of a clone");
	copy = *draft;
	ret = change(t, (const char *[]){
		"lvchange", "--deltag", tag_text(THIN_TAG_DRAFT, uuid, draft_tag),
		"--addtag", tag_text(THIN_TAG_COPY, uuid, copy_tag), draft->path, NULL });
	if (ret)
		return ret;
	forget(t, draft);
	copy.draft = false;
	t->lv[t->nr++] = copy;
	return EXIT_OK;
}
