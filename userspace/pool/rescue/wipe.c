// SPDX-License-Identifier: GPL-2.0
/* Wiping the root of a pool with all that belongs to it, or a copy that is left over. */
#include <stdio.h>
#include <string.h>

#include "../../disk/overwrite.h"
#include "../../disk/ticket.h"
#include "../../lib/error.h"
#include "../../lib/text.h"
#include "../admin/admin.h"
#include "../local/devices.h"
#include "../local/rescue_lvm.h"

/**
 * struct content - what is in a thin pool
 * @only: how many of the @copies are the only one of their volume
 * @others: thin volumes that raftblk has not made
 */
struct content {
	u32 copies;
	u32 only;
	u32 snapshots;
	u32 others;
};

static int count(const struct lvm_listing *s, const struct lv *thin, bool force, struct content *c)
{
	int ret = EXIT_OK;

	for_each_lv(lv, s) {
		if (ret || strcmp(lv->thin, thin->path))
			continue;
		c->copies += lv->kind == LV_COPY;
		c->snapshots += lv->kind != LV_COPY && lv->kind != LV_OTHER;
		c->others += lv->kind == LV_OTHER;
		c->only += lv->kind == LV_COPY && lv->active && wipe_is_only_copy(lv->path);
		if (lv->kind != LV_OTHER && lv->active)
			ret = wipe_refuse_used(lv->path, force);
	}
	return ret;
}

/* Is another root of the pool on this machine?  A disk that does not answer may have one. */
static bool has_other_root(const struct lv *root, bool *in_doubt)
{
	struct lvm_listing all __listing = { 0 };

	*in_doubt = lvm_search(&all) || all.silent[0];
	for_each_lv(lv, &all)
		if (lv->kind == LV_ROOT && strcmp(lv->id, root->id) &&
		    !memcmp(lv->pool, root->pool, sizeof(lv->pool)))
			return true;
	return false;
}

static int confirm(const char *name, bool stays, const struct content *c,
		   const struct wipe_request *q)
{
	char warning[600] = "";

	text_add(warning, sizeof(warning), stays ?
		 "This machine keeps its other root of the pool '%s'. This root is removed, " :
		 "This machine leaves the pool '%s'. Its root is removed, ", name);
	text_add(warning, sizeof(warning), q->keep_copies ?
		 "and its thin pool stays, with %u cop%s of volumes. To use them again, see \"A new root\" "
		 "in " DOCUMENTS "/recovery-disk.md." : c->others ? "with %u cop%s of volumes." :
		 "and so is its thin pool, with %u cop%s of volumes.",
		 c->copies, c->copies == 1 ? "y" : "ies");
	if (c->only)
		text_add(warning, sizeof(warning), " For %u of these volumes, it is the ONLY COPY.%s", c->only,
			 q->keep_copies ? "" : " All their data will be lost.");
	if (c->snapshots && !q->keep_copies)
		text_add(warning, sizeof(warning), " %u snapshot%s with it.", c->snapshots,
			 c->snapshots == 1 ? " goes" : "s go");
	if (c->others && !q->keep_copies)
		text_add(warning, sizeof(warning), " The thin pool stays, for %u logical volume%s that raftblk has "
			 "not made.", c->others, c->others == 1 ? "" : "s");
	return q->confirm(warning, "pool", name);
}

static void tell_kept(const struct lvm_listing *s, const struct lv *thin)
{
	for_each_lv(lv, s)
		if (lv->kind == LV_COPY && !strcmp(lv->thin, thin->path))
			printf("%s stays\n", lv->path);
}

/* What somebody else has put into the thin pool was not named, and would go with it. */
static int remove_own(const struct lvm_listing *s, const struct lv *thin)
{
	int ret = EXIT_OK;

	for_each_lv(lv, s) {
		if (ret || strcmp(lv->thin, thin->path))
			continue;
		if (lv->kind == LV_OTHER)
			printf("%s stays\n", lv->path);
		else
			ret = lv_remove(LVS(lv));
	}
	if (!ret)
		printf("When nobody needs that any more, 'lvremove %s' removes it and the thin pool.\n",
		       thin->path);
	return ret;
}

/* Count the logs of a witness, and refuse if one is in use. */
static int count_logs(const struct lvm_listing *s, const struct lv *root, bool force, u32 *nr)
{
	int ret = EXIT_OK;

	for_each_lv(lv, s) {
		if (!lv_is_witness_log(lv, root->pool))
			continue;
		*nr += 1;
		ret = ret ?: lv->active ? wipe_refuse_used(lv->path, force) : EXIT_OK;
	}
	return ret;
}

static int wipe_logs(const struct lvm_listing *s, const struct lv *root, const char *name,
		     const struct wipe_request *q)
{
	u32 nr = 0;
	int ret = count_logs(s, root, q->force, &nr) ?:
		  q->confirm(FORMAT("This witness leaves the pool '%s'. Its root is removed, with the logs of "
				    "%u volume%s.", name, nr, nr == 1 ? "" : "s"), "pool", name);

	for_each_lv(lv, s)
		if (!ret && lv_is_witness_log(lv, root->pool))
			ret = lv_remove(LVS(lv));
	return ret;
}

/*
 * Ask, and remove all that belongs to @root, except that itself.  This may renew @s.  During a
 * rescue, some parts have the UUID of the old pool, and some that of the new one.
 */
static int wipe_pool_parts(struct lvm_listing *s, const struct lv *root,
			   const struct raftblk_super *super, const struct wipe_request *q)
{
	const u8 *old = root->begun ? root->uuid : root->pool;
	const struct lv *found = stock_of_pool(s, LV_THIN_POOL, super->uuid) ?:
				       stock_of_pool(s, LV_THIN_POOL, old);
	struct lv thin = found ? *found : (struct lv){ .kind = LV_OTHER };
	bool has_thin = thin.kind == LV_THIN_POOL, in_doubt;
	bool stays = has_other_root(root, &in_doubt);
	struct content c = { 0 };
	int ret = EXIT_OK;

	if (has_thin)
		ret = stock_activate(s, &thin) ?: count(s, &thin, q->force, &c);
	ret = ret ?: confirm(super->name, stays, &c, q);
	if (!ret && has_thin && q->keep_copies)
		tell_kept(s, &thin);
	else if (!ret && has_thin)
		ret = c.others ? remove_own(s, &thin) : lv_remove(LVS(&thin));
	/* A machine that has replaced this disk may also be a client of the pool by now. */
	if (stays || in_doubt || ticket_exists(super->name))
		return ret;
	for_each_attached(attached, super->uuid)
		ret = ret ?: devices_remove(attached->name);
	for_each_attached(attached, old)
		ret = ret ?: devices_remove(attached->name);
	return ret;
}

int wipe_check_left_over(const struct lvm_listing *s, const struct lv *copy)
{
	const struct lv *root = stock_user(s, copy);

	return !root ? EXIT_OK :
	       fail(REFUSED(UNSUPPORTED), "%s is a copy in a pool, which frees its copies by itself. 'raftblk "
		    "delete POOL/NAME' ends a volume, 'raftblk balance POOL --drain NODE' empties a "
		    "machine, and 'raftblk wipe %s' removes all of the pool from this one",
		    copy->path, root->path);
}

static int wipe_pool_copy(const struct lvm_listing *s, const struct lv *copy, struct device *dev,
			  const struct wipe_request *q)
{
	int ret = wipe_check_left_over(s, copy) ?: device_confirm_loss(dev, q->confirm);

	if (ret)
		return ret;
	device_close(dev);
	ret = lv_remove(LVS(copy));
	if (!ret)
		printf("%s is removed; it was left over from %s\n", copy->path,
		       copy->begun ? "an interrupted rescue" : "a pool that this machine has left");
	return ret;
}

/* As with shards, the root stays open until the rest is gone. */
static int wipe_pool(struct lvm_listing *stock, struct lv root, struct device *dev,
		     const struct raftblk_super *s, const struct wipe_request *q)
{
	int ret = root.witness ? wipe_logs(stock, &root, s->name, q) :
				 wipe_pool_parts(stock, &root, s, q);

	ret = ret ?: wipe_erase(dev, s);
	device_close(dev);
	return ret ?: lv_remove(LVS(&root));
}

/* A snapshot has no tags, and is wiped like any device. */
int wipe_in_pool(struct device *dev, const struct raftblk_super *s, const struct wipe_request *q)
{
	bool is_root = raftblk_super_is_pool(s);
	struct lvm_listing stock __listing = { 0 };
	int ret = stock_read(&stock, dev->path);
	const struct lv *lv = stock_at(&stock, is_root ? LV_ROOT : LV_COPY, dev->path);

	if (ret)
		return ret;
	if (!lv)
		return wipe_device(dev, s, q);
	return is_root ? wipe_pool(&stock, *lv, dev, s, q) : wipe_pool_copy(&stock, lv, dev, q);
}
