// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "../disk/scan.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lvm/report.h"
#include "../lvm/run.h"
#include "rescue_lvm.h"

#define AT_ONCE		32	/* lvm_run() takes only so many words, and a few more */

/* ---- reading ---- */

static enum stock_kind take_tags(struct stock_lv *lv, struct json_object *row)
{
	const char *shard = report_tag(row, LVM_TAG_SHARD);

	if (!strncmp(report_text(row, "lv_name"), BACKUP_LV_PREFIX, strlen(BACKUP_LV_PREFIX)))
		return STOCK_SNAPSHOT;
	lv->begun = tag_uuid(row, RESCUE_TAG, lv->uuid);
	if (shard && !atoi(shard) && tag_uuid(row, LVM_TAG_VOLUME, lv->pool))
		return STOCK_ROOT;
	if (!tag_uuid(row, THIN_TAG_POOL, lv->pool))
		return STOCK_OTHER;
	if (report_text(row, "lv_attr")[0] == 't')
		return STOCK_THIN;
	if (report_tag(row, THIN_TAG_SNAPSHOT) || report_tag(row, THIN_TAG_DRAFT))
		return STOCK_SNAPSHOT;
	return lv->begun || tag_uuid(row, THIN_TAG_COPY, lv->uuid) ? STOCK_COPY : STOCK_OTHER;
}

static void take_row(struct stock *s, struct json_object *row)
{
	const char *group = report_text(row, "vg_name"), *thin = report_text(row, "pool_lv");
	struct stock_lv *lv;

	s->lv = reallocarray(s->lv, s->nr + 1, sizeof(*lv));
	if (!s->lv)
		abort();
	lv = memset(&s->lv[s->nr++], 0, sizeof(*lv));
	lv->kind = take_tags(lv, row);
	lv->suspect = report_tag(row, THIN_TAG_SUSPECT);
	snprintf(lv->path, sizeof(lv->path), "/dev/%s/%s", group, report_text(row, "lv_name"));
	if (thin[0])
		snprintf(lv->thin, sizeof(lv->thin), "/dev/%s/%s", group, thin);
	lv->active = report_text(row, "lv_kernel_major")[0] != '-';
	lv->rdev = makedev(report_number(row, "lv_kernel_major"), report_number(row, "lv_kernel_minor"));
}

int stock_read(struct stock *s)
{
	static const char *const words[] = {
		"lvs", "--reportformat=json",
		"--options=vg_name,lv_name,pool_lv,lv_attr,lv_tags,lv_kernel_major,lv_kernel_minor", NULL
	};
	struct json_object *all, *row;
	char *text = NULL;
	int ret = lvm_run("", words, &text);

	s->nr = 0;
	all = ret ? NULL : json_tokener_parse(text);
	/* That must not be taken for a machine without logical volumes. */
	if (!ret && !json_object_object_get(all, "report"))
		ret = fail(EXIT_ERROR, "what 'lvm lvs' has printed cannot be understood; check the section "
			   "'report' of /etc/lvm/lvm.conf");
	for (size_t i = 0; !ret && (row = report_row(report_row(all, "report", 0), "lv", i)); i++)
		take_row(s, row);
	json_object_put(all);
	free(text);
	return ret;
}

void stock_free(struct stock *s)
{
	free(s->lv);
}

const struct stock_lv *stock_at(const struct stock *s, enum stock_kind kind, const char *path)
{
	stock_for_each(lv, s)
		if (lv->kind == kind &&
		    (!strcmp(lv->path, path) || (lv->active && same_device(path, lv->rdev))))
			return lv;
	return NULL;
}

const struct stock_lv *stock_of_pool(const struct stock *s, enum stock_kind kind, const u8 *pool)
{
	stock_for_each(lv, s)
		if (lv->kind == kind && !memcmp(lv->pool, pool, sizeof(lv->pool)))
			return lv;
	return NULL;
}

const struct stock_lv *stock_user(const struct stock *s, const struct stock_lv *copy)
{
	return copy->begun ? NULL : stock_of_pool(s, STOCK_ROOT, copy->pool);
}

/* ---- changes ---- */

int stock_activate(struct stock *s, const struct stock_lv *thin)
{
	const char *words[AT_ONCE + 3] = { "lvchange", "--activate=y" };
	bool any = false;
	u32 nr = 0;

	stock_for_each(lv, s) {
		if (lv->kind == STOCK_COPY && !lv->active && !strcmp(lv->thin, thin->path))
			words[2 + nr++] = lv->path;
		if (nr == AT_ONCE || (nr && lv == &s->lv[s->nr - 1])) {
			words[2 + nr] = NULL;
			lvm_run("", words, NULL);
			any = true;
			nr = 0;
		}
	}
	return any ? stock_read(s) : EXIT_OK;
}

/* LVM stores all changes of one command together. */
struct retagging {
	const char *words[12 + 2 * SUSPICIONS];
	char tag[4][TAG_TEXT];
	u32 nr;
};

static void change_tag(struct retagging *r, const char *how, const char *key, const u8 *uuid)
{
	r->words[2 + 2 * r->nr] = how;
	r->words[3 + 2 * r->nr] = tag_text(key, uuid, r->tag[r->nr]);
	r->nr++;
}

static void change_pool(struct retagging *r, const struct stock_lv *lv, const u8 *pool)
{
	const char *key = lv->kind == STOCK_ROOT ? LVM_TAG_VOLUME : THIN_TAG_POOL;

	if (!memcmp(lv->pool, pool, sizeof(lv->pool)))
		return;
	change_tag(r, "--deltag", key, lv->pool);
	change_tag(r, "--addtag", key, pool);
}

static int retag(struct retagging *r, const char *path)
{
	r->words[0] = "lvchange";
	r->words[1] = path;
	return r->nr ? lvm_run("", r->words, NULL) : EXIT_OK;
}

int stock_begin(const struct stock_lv *lv)
{
	struct retagging r = { .nr = 0 };

	if (lv->begun)
		return EXIT_OK;
	if (lv->kind == STOCK_COPY)
		change_tag(&r, "--deltag", THIN_TAG_COPY, lv->uuid);
	change_tag(&r, "--addtag", RESCUE_TAG, lv->kind == STOCK_COPY ? lv->uuid : lv->pool);
	return retag(&r, lv->path);
}

int stock_end_root(const char *path, const u8 *old)
{
	struct retagging r = { .nr = 0 };

	change_tag(&r, "--deltag", RESCUE_TAG, old);
	return retag(&r, path);
}

int stock_end_copy(const struct stock_lv *lv, const u8 *pool, const u8 *uuid)
{
	struct retagging r = { .nr = 0 };

	change_tag(&r, "--deltag", RESCUE_TAG, lv->uuid);
	change_tag(&r, "--addtag", THIN_TAG_COPY, uuid);
	change_pool(&r, lv, pool);
	for (enum suspicion why = SUSPECT_FAILED; lv->suspect && why < SUSPICIONS; why++, r.nr++) {
		r.words[2 + 2 * r.nr] = "--deltag";
		r.words[3 + 2 * r.nr] = thin_suspect_tag(why);
	}
	return retag(&r, lv->path);
}

int stock_give(const struct stock_lv *lv, const u8 *pool)
{
	struct retagging r = { .nr = 0 };

	change_pool(&r, lv, pool);
	return retag(&r, lv->path);
}

int stock_remove(const struct stock_lv *lv)
{
	return lvm_run("", (const char *[]){ "lvremove", "--yes", lv->path, NULL }, NULL);
}

static int inherit(const struct stock *s, const struct stock_lv *thin, const u8 *pool)
{
	const struct stock_lv *root = stock_of_pool(s, STOCK_ROOT, thin->pool);

	return !root ? stock_give(thin, pool) :
	       fail(REFUSED(EXISTS), "%s is the root of an earlier pool of this name. To give that up, run "
		    "'raftblk wipe %s'; with --keep-copies, its copies can be rescued after the join",
		    root->path, root->path);
}

/* A join that fails removes what has the pool's tag, so nothing may have had that before. */
static int check_none_elsewhere(const struct stock *s, const u8 *pool, const char *thin)
{
	stock_for_each(l, s)
		if (!memcmp(l->pool, pool, sizeof(l->pool)) && strcmp(l->path, thin) &&
		    strcmp(l->thin, thin))
			return fail(REFUSED(EXISTS), "%s belongs to this pool already. If this machine is one of "
				    "its machines, run 'raftblk up'; else give the volume group of that one",
				    l->path);
	return EXIT_OK;
}

int stock_inherit(const char *group, const char *name, const u8 *pool, bool *inherited)
{
	char lv_name[LVM_NAME], path[2 * LVM_NAME + 8];
	const struct stock_lv *thin;
	struct stock s = { 0 };
	int ret = stock_read(&s);

	lvm_make_name(lv_name, name, "thin");
	snprintf(path, sizeof(path), "/dev/%s/%s", group, lv_name);
	thin = stock_at(&s, STOCK_THIN, path);
	*inherited = thin;
	ret = ret ?: check_none_elsewhere(&s, pool, path);
	if (!ret && thin)
		ret = inherit(&s, thin, pool);
	/* LVM starts a thin pool by itself only at boot. */
	if (!ret && thin)
		ret = lvm_run("", (const char *[]){ "lvchange", "--activate=y", path, NULL }, NULL);
	stock_free(&s);
	return ret;
}
