// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "../disk/claim.h"
#include "../disk/overwrite.h"
#include "../disk/super.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "../pool/devices.h"
#include "wipe_pool.h"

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

bool wipe_is_only_copy(const char *path)
{
	struct raftblk_super s;
	struct device dev;
	const char *why;
	bool only;
	int copy;

	if (device_open_shared(&dev, path))
		return false;
	only = !device_super(&dev, &s, &copy, &why) && device_is_only_copy(&dev, &s);
	raftblk_secrets_forget(&s.secrets);
	device_close(&dev);
	return only;
}

/* A copy that cannot be opened is left to LVM: its disk may have failed. */
static int refuse_used(const struct lv *lv, bool force)
{
	struct device dev;
	int ret;

	if (!lv->active || device_open_shared(&dev, lv->path))
		return EXIT_OK;
	dev.forced = force;
	ret = claim_refuse_users(&dev);
	device_close(&dev);
	return ret;
}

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
		if (lv->kind != LV_OTHER)
			ret = refuse_used(lv, force);
	}
	return ret;
}

static int confirm(const char *name, const struct content *c, const struct args *a)
{
	char warning[600] = "";

	text_add(warning, sizeof(warning), "This machine leaves the pool '%s'. Its root is removed, ",
		 name);
	text_add(warning, sizeof(warning), a->opt[OPT_KEEP_COPIES] ?
		 "and its thin pool stays, with %u cop%s of volumes. A copy is of use again only after "
		 "'raftblk join' and 'raftblk rescue'." : c->others ? "with %u cop%s of volumes." :
		 "and so is its thin pool, with %u cop%s of volumes.",
		 c->copies, c->copies == 1 ? "y" : "ies");
	if (c->only)
		text_add(warning, sizeof(warning), " For %u of these volumes, it is the ONLY COPY.%s", c->only,
			 a->opt[OPT_KEEP_COPIES] ? "" : " All their data will be lost.");
	if (c->snapshots && !a->opt[OPT_KEEP_COPIES])
		text_add(warning, sizeof(warning), " %u snapshot%s with it.", c->snapshots,
			 c->snapshots == 1 ? " goes" : "s go");
	if (c->others && !a->opt[OPT_KEEP_COPIES])
		text_add(warning, sizeof(warning), " The thin pool stays, for %u logical volume%s that raftblk has "
			 "not made.", c->others, c->others == 1 ? "" : "s");
	return wipe_confirm(a)(warning, "pool", name);
}

static int end_attachment(const struct nl_borrowed *attached, void *arg)
{
	(void)arg;
	return devices_remove(attached->name);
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

/* During a rescue, some parts have the UUID of the old pool, and some that of the new one. */
int wipe_pool_parts(struct lvm_listing *s, const struct lv *root, const struct raftblk_super *super,
		    const struct args *a)
{
	const u8 *old = root->begun ? root->uuid : root->pool;
	const struct lv *found = stock_of_pool(s, LV_THIN_POOL, super->uuid) ?:
				       stock_of_pool(s, LV_THIN_POOL, old);
	struct lv thin = found ? *found : (struct lv){ .kind = LV_OTHER };
	bool has_thin = thin.kind == LV_THIN_POOL;
	struct content c = { 0 };
	int ret = EXIT_OK;

	if (has_thin)
		ret = stock_activate(s, &thin) ?: count(s, &thin, a->opt[OPT_FORCE], &c);
	ret = ret ?: confirm(super->name, &c, a);
	if (!ret && has_thin && a->opt[OPT_KEEP_COPIES])
		tell_kept(s, &thin);
	else if (!ret && has_thin)
		ret = c.others ? remove_own(s, &thin) : lv_remove(LVS(&thin));
	return ret ?: devices_each(super->uuid, end_attachment, NULL) ?:
	       devices_each(old, end_attachment, NULL);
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

int wipe_pool_copy(const struct lvm_listing *s, const struct lv *copy, struct device *dev,
		   const struct args *a)
{
	int ret = wipe_check_left_over(s, copy) ?: device_confirm_loss(dev, wipe_confirm(a));

	if (ret)
		return ret;
	device_close(dev);
	ret = lv_remove(LVS(copy));
	if (!ret)
		printf("%s is removed; it was left over from %s\n", copy->path,
		       copy->begun ? "an interrupted rescue" : "a pool that this machine has left");
	return ret;
}
