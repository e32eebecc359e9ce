// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "../disk/scan.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../module/volume.h"
#include "lv.h"

#define TAG_POOL	"raftblk_pool="
#define TAG_RESCUE	"raftblk_rescue="
#define TAG_SUSPECT	"raftblk_suspect="
#define TAG_WITNESS	"raftblk_witness"
#define TAG_NOTED	"raftblk_noted"
#define TAG_BACKUP	"raftblk_backup"

static const char *const thin_tags[] = {
	[LV_COPY] = "raftblk_copy=",
	[LV_SNAPSHOT] = "raftblk_snapshot=",
	[LV_DRAFT] = "raftblk_draft=",
};

static const char *const suspect_tags[SUSPICIONS] = {
	[SUSPECT_FAILED] = TAG_SUSPECT "failed",
	[SUSPECT_REPAIRED] = TAG_SUSPECT "repaired",
	[SUSPECT_NOT_ZEROED] = TAG_SUSPECT "not-zeroed",
	[SUSPECT_SET_BACK] = TAG_SUSPECT "set-back",
};

/* ---- tags ---- */

/* What follows @prefix in @text, or NULL. */
static const char *after(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) ? NULL : text + strlen(prefix);
}

static const char *find_tag(const char *list, const char *key)
{
	while (!after(list, key) && strchr(list, ','))
		list = strchr(list, ',') + 1;
	return after(list, key);
}

static bool find_uuid(const char *list, const char *key, u8 *uuid)
{
	char text[37];

	snprintf(text, sizeof(text), "%s", find_tag(list, key) ?: "");
	return strlen(text) == 36 && !member_parse_hex(text, uuid, 16);
}

static enum lv_kind parse_kind(struct lv *lv, const char *list, bool is_thin_pool)
{
	if (find_tag(list, TAG_BACKUP) && after(lv_name(lv), BACKUP_LV_PREFIX))
		return LV_BACKUP;
	if (sscanf(find_tag(list, LVM_TAG_SHARD) ?: "", "%3u", &lv->shard) == 1 &&
	    lv->shard <= RAFTBLK_MAX_SHARDS && find_uuid(list, LVM_TAG_VOLUME, lv->pool))
		return lv->shard ? LV_SHARD : LV_ROOT;
	if (!find_uuid(list, TAG_POOL, lv->pool))
		return LV_OTHER;
	if (is_thin_pool)
		return LV_THIN_POOL;
	for (enum lv_kind kind = LV_COPY; kind <= LV_DRAFT; kind++)
		if (lv->begun || find_uuid(list, thin_tags[kind], lv->uuid))
			return kind;
	return LV_OTHER;
}

/* A reason of a later release counts as a failure. */
static enum suspicion parse_suspicion(const char *list)
{
	for (enum suspicion why = SUSPECT_FAILED; why < SUSPICIONS; why++)
		if (find_tag(list, suspect_tags[why]))
			return why;
	return find_tag(list, TAG_SUSPECT) ? SUSPECT_FAILED : SUSPECT_NONE;
}

void lv_parse_tags(struct lv *lv, const char *list, bool is_thin_pool)
{
	lv->begun = find_uuid(list, TAG_RESCUE, lv->uuid);
	lv->kind = parse_kind(lv, list, is_thin_pool);
	lv->suspicion = parse_suspicion(list);
	lv->witness = find_tag(list, TAG_WITNESS);
	lv->noted = find_tag(list, TAG_NOTED);
}

static void add_tag(struct lv_tags *tags, const char *key, const u8 *uuid)
{
	snprintf(tags->tag[tags->nr++], sizeof(*tags->tag), "%s%s", key,
		 uuid ? UUID_TEXT(uuid) : "");
}

struct lv_tags lv_format_tags(const struct lv *lv)
{
	struct lv_tags tags = { 0 };

	if (lv->kind == LV_ROOT || lv->kind == LV_SHARD) {
		add_tag(&tags, LVM_TAG_VOLUME, lv->pool);
		snprintf(tags.tag[tags.nr++], sizeof(*tags.tag), LVM_TAG_SHARD "%u", lv->shard);
	} else if (lv->kind == LV_BACKUP) {
		add_tag(&tags, TAG_BACKUP, NULL);
	} else if (lv->kind != LV_OTHER) {
		add_tag(&tags, TAG_POOL, lv->pool);
	}
	if (lv->begun)
		add_tag(&tags, TAG_RESCUE, lv->uuid);
	else if (lv_is_thin_volume(lv))
		add_tag(&tags, thin_tags[lv->kind], lv->uuid);
	if (lv->suspicion)
		add_tag(&tags, suspect_tags[lv->suspicion], NULL);
	if (lv->witness)
		add_tag(&tags, TAG_WITNESS, NULL);
	if (lv->noted)
		add_tag(&tags, TAG_NOTED, NULL);
	return tags;
}

bool lv_is_witness_log(const struct lv *lv, const u8 *pool)
{
	return lv_is_thin_volume(lv) && !lv->thin[0] && !memcmp(lv->pool, pool, sizeof(lv->pool));
}

const char *lv_suspect_tag(enum suspicion why)
{
	return suspect_tags[why];
}

int lv_refuse_twins(const struct lv *a, const struct lv *b)
{
	return fail(EXIT_ERROR, "%s and %s have the same tags. Take them off the one that raftblk "
		    "has not made, with 'lvchange --deltag'", a->path, b->path);
}

/* ---- names ---- */

/* LVM keeps some names for itself.  A '+', which no volume has in its name, gets around that. */
void lvm_make_name(char lv_name[LVM_NAME], const char *name, const char *suffix)
{
	static const char *const reserved[] = {
		"_cdata", "_cmeta", "_corig", "_cpool", "_cvol", "_imeta", "_iorig", "_mimage", "_mlog",
		"_pmspare", "_rimage", "_rmeta", "_tdata", "_tmeta", "_vdata", "_vorigin", "_wcorig"
	};
	bool begins = !strncmp(name, "snapshot", 8) || !strncmp(name, "pvmove", 6);
	char *at;

	snprintf(lv_name, LVM_NAME, "%s%s-%s", begins ? "+" : "", name, suffix);
	for (size_t i = 0; i < ARRAY_SIZE(reserved); i++)
		while ((at = strstr(lv_name, reserved[i])))
			*at = '+';
}

bool lvm_owner_name(char name[LVM_NAME], const struct lv *lv)
{
	const char *made = lv_name(lv);
	char *at;

	snprintf(name, LVM_NAME, "%s", made + (made[0] == '+'));
	while ((at = strchr(name, '+')))
		*at = '_';
	at = strrchr(name, '-');
	if (at)
		*at = 0;
	return at;
}

struct lv lv_describe(const struct vg *vg, enum lv_kind kind, const u8 *pool, const char *name,
		      const char *suffix)
{
	struct lv lv = { .vg = *vg, .kind = kind, .active = kind != LV_SNAPSHOT };
	char whole[LVM_NAME];

	lvm_make_name(whole, name, suffix);
	snprintf(lv.path, sizeof(lv.path), "/dev/%s/%s", vg->name, whole);
	memcpy(lv.pool, pool, sizeof(lv.pool));
	return lv;
}

const char *lv_name(const struct lv *lv)
{
	return basename(lv->path);
}

const char *lv_full_name(const struct lv *lv)
{
	return after(lv->path, "/dev/") ?: "";
}

/* LVM calls them NAME_meta0, NAME_meta1 and so on. */
bool lv_is_old_metadata(const struct lv *lv, const char *thin)
{
	const char *number = after(after(lv->path, thin) ?: "", "_meta");

	return lv->linear && number && number[0] && !number[strspn(number, "0123456789")];
}
