// SPDX-License-Identifier: GPL-2.0
/*
 * A root becomes a new pool in this order: rescue tag, a new identity, the tags of thin pool and
 * root, each copy, the old attachments, and the old records.  Then that tag comes off.  The old
 * records are freed through the running root, so no entry of its log can bring them back.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../lib/size.h"
#include "../../lib/text.h"
#include "../local/devices.h"
#include "../local/store.h"
#include "../plan/orders.h"
#include "rescue.h"

/**
 * struct estate - what the old pool has left
 * @uuid: of that pool
 * @catalog: its records, as far as this machine has them
 */
struct estate {
	u8 uuid[16];
	struct lvm_listing *stock;
	struct catalog catalog;
};

static struct estate *estate_new(struct lvm_listing *s, const u8 *uuid)
{
	struct estate *e = zalloc(sizeof(*e));

	e->stock = s;
	memcpy(e->uuid, uuid, sizeof(e->uuid));
	return e;
}

static void estate_add(struct estate *e, const void *bytes)
{
	record_decode(&e->catalog.record[e->catalog.nr++], e->uuid, bytes);
}

static bool is_old_copy(const struct estate *e, const struct lv *lv)
{
	return lv->kind == LV_COPY && !memcmp(lv->pool, e->uuid, sizeof(e->uuid));
}

static bool is_deleted(const struct estate *e, const struct lv *lv)
{
	const struct pool_volume *v = catalog_volume(&e->catalog, lv->uuid);

	return v && v->state == VOLUME_DELETED && !lv->begun;
}

/* ---- before ---- */

static void show_copy(const struct estate *e, const struct lv *lv, bool force)
{
	const char *flaw;
	struct find f __find_release = { 0 };

	if (is_deleted(e, lv) || rescue_examine(lv, &f)) {
		printf("  - %s: LEFT OUT, because %s\n", lv->path,
		       is_deleted(e, lv) ? "its volume was deleted" : "it cannot be used");
		return;
	}
	flaw = rescue_flaw(lv, &f);
	printf("  - %s (%s) on %s: term %" PRIu64 ", entry %" PRIu64 "; last contact %s\n",
	       f.super.name, SIZE_TEXT(f.sectors * 512), lv->path, f.term, f.last,
	       f.ckpt.heard_at ? TIME_TEXT(f.ckpt.heard_at) : "unknown");
	if (flaw)
		printf("    %s, because %s\n", force ? "DOUBTFUL" : "LEFT OUT without --force", flaw);
	else if (find_who_had_more(&f))
		puts("    ANOTHER COPY WAS NEWER");
	if (raftblk_lost_count(&f.ckpt.lost))
		printf("    %" PRIu64 " blocks of 4 KiB are missing\n", raftblk_lost_count(&f.ckpt.lost));
}

static bool has_copy(const struct estate *e, const struct pool_volume *v)
{
	for_each_lv(lv, e->stock)
		if (is_old_copy(e, lv) && !memcmp(lv->uuid, v->uuid, sizeof(v->uuid)))
			return true;
	return false;
}

/* @now is the new catalog, or NULL.  Only the node ids of the old machines are known. */
static u32 show_absent(const struct estate *e, const struct catalog *now)
{
	u32 nr = 0;

	catalog_for_each(r, &e->catalog, RECORD_VOLUME) {
		const struct pool_volume *v = &r->volume;
		char nodes[200] = "";

		if (v->state != VOLUME_READY || has_copy(e, v) ||
		    (now && catalog_named(now, v->name)))
			continue;
		if (!nr++)
			puts("Volumes without a copy on this machine:");
		volume_for_each_place(place, v)
			if (place->seen != SEEN_ABSENT)
				text_add(nodes, sizeof(nodes), "%s node %u", nodes[0] ? "," : " on",
					 place->machine);
		printf("  - %s%s%s\n", v->name, nodes, nodes[0] ? " of the old pool" : "");
	}
	return nr;
}

/* The data area may lack the newest records, which are in the log.  That will do for a preview. */
static void read_records(struct estate *e, const struct device *dev, const struct raftblk_super *s)
{
	static _Alignas(4096) u8 bytes[CATALOG_RECORDS][RECORD_BYTES];

	if (device_read(dev, s->data_start * 512, bytes, sizeof(bytes)))
		return;
	for (u32 i = 0; i < CATALOG_RECORDS; i++)
		estate_add(e, bytes[i]);
	catalog_settle(&e->catalog);
}

int rescue_root_show(struct lvm_listing *s, const struct device *dev, const struct find *f,
		     bool force)
{
	const struct lv *thin = stock_of_pool(s, LV_THIN_POOL, f->super.uuid);
	struct estate *e __free = estate_new(s, f->super.uuid);
	int ret = thin ? stock_activate(s, thin) : EXIT_OK;
	u32 nr = 0;

	read_records(e, dev, &f->super);
	for_each_lv(lv, s) {
		if (!is_old_copy(e, lv))
			continue;
		if (!nr++)
			puts("Copies on this machine:");
		show_copy(e, lv, force);
	}
	if (!ret && !nr)
		puts("This machine has no copies.");
	if (!ret)
		show_absent(e, NULL);
	return ret;
}

int rescue_root_begin(const struct lv *root, const struct device *dev, struct find *f)
{
	u8 uuid[16];

	random_uuid(uuid);
	memcpy(f->super.pool, uuid, sizeof(uuid));
	return stock_begin(root) ?: make_new_as(dev, f, uuid, 0);
}

/* ---- afterwards ---- */

static int take_copy(struct pool *p, const struct lv *lv, bool force)
{
	struct find f __find_release = { 0 };
	int ret = rescue_examine(lv, &f);
	const char *name = f.super.name, *flaw = ret || force ? NULL : rescue_flaw(lv, &f);

	if (flaw)
		ret = fail(EXIT_ERROR, "%s/%s is left out, because %s. If no machine has a better copy, "
			   "run 'raftblk rescue %s --force'", p->name, name, flaw, lv->path);
	ret = ret ?: rescue_check_name(p, lv, &f, name) ?: rescue_copy(p, lv, name);
	if (!ret)
		printf("volume '%s/%s' goes on with this machine's copy\n", p->name, name);
	fflush(stdout);
	return ret;
}

/* The setting is stored first, so an interruption cannot lose it. */
static int enter_setting(struct pool *p, void *arg)
{
	const struct estate *e = arg;

	if (catalog_count(&e->catalog, RECORD_SETTINGS)) {
		order_replace_after(p->catalog, catalog_replace_after(&e->catalog));
		order_default_copies(p->catalog, catalog_chosen_copies(&e->catalog));
	}
	return EXIT_OK;
}

static int free_old_records(struct pool *p, void *arg)
{
	(void)arg;
	catalog_for_each(r, p->catalog, RECORD_DAMAGED)
		r->kind = RECORD_FREE;
	return EXIT_OK;
}

static int take_copies(struct pool *p, struct estate *e, bool force, u32 *left)
{
	int ret = EXIT_OK;

	for (u32 i = 0; i < p->catalog->nr; i++)
		estate_add(e, p->catalog->record[i].stored);
	catalog_settle(&e->catalog);
	for_each_lv(lv, e->stock) {
		if (!is_old_copy(e, lv))
			continue;
		if (is_deleted(e, lv))
			printf("%s is of a deleted volume; 'raftblk wipe %s' frees it\n", lv->path, lv->path);
		else
			*left += !!take_copy(p, lv, force);
	}
	if (show_absent(e, p->catalog))
		printf("To bring one in, run this on a machine that has a copy:\n"
		       "    raftblk wipe /dev/VG/%s-root --keep-copies\n"
		       "    raftblk join HOST --vg VG --addr ADDR\n"
		       "    raftblk rescue %s/NAME\n", p->name, p->name);
	for_each_attached(attached, e->uuid) {
		if (!ret)
			printf("%s/%s is no longer attached here\n", p->name, attached->name);
		ret = ret ?: devices_remove(attached->name);
	}
	return ret ?: store_change(p, enter_setting, e) ?: store_change(p, free_old_records, NULL);
}

/* The root comes last.  Until then tend does not find the volume group, and makes no thin pool. */
static int take_over(struct pool *p, struct lvm_listing *s, const struct lv *root)
{
	const struct lv *thin = stock_of_pool(s, LV_THIN_POOL, root->uuid) ?:
				      stock_of_pool(s, LV_THIN_POOL, p->uuid);

	return (thin ? stock_give(thin, p->uuid) : EXIT_OK) ?: stock_give(root, p->uuid) ?:
	       thin ? stock_activate(s, thin) : EXIT_OK;
}

int rescue_root_finish(struct pool *p, bool force, u32 *left)
{
	const struct lv *root;
	struct lvm_listing s __listing = { 0 };
	int ret;

	p->rescues = true;
	pool_lock(p, POOL_LOCK_FOREVER);
	ret = stock_read(&s, p->root->path);
	root = stock_at(&s, LV_ROOT, p->root->path);
	if (root && root->begun) {
		struct lv kept = *root;
		struct estate *e __free = estate_new(&s, kept.uuid);

		ret = take_over(p, &s, &kept) ?: store_read(p) ?: take_copies(p, e, force, left) ?:
		      stock_end_root(&kept);
	}
	pool_unlock(p);
	return ret;
}
