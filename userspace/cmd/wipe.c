// SPDX-License-Identifier: GPL-2.0
/* wipe: make a member's device blank again. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "../disk/claim.h"
#include "../disk/decoy.h"
#include "../disk/first_tell.h"
#include "../disk/format.h"
#include "../disk/home.h"
#include "../disk/overwrite.h"
#include "../disk/super.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "../pool/copy_name.h"
#include "../service/fstab.h"
#include "../shard/site.h"
#include "args.h"
#include "verbs.h"
#include "wipe_pool.h"

/* @s: NULL if the superblock cannot be read */
static int erase(const struct device *dev, const struct raftblk_super *s)
{
	bool has_keys = !s || raftblk_super_features(s) & RAFTBLK_FEATURE_KEYS;
	/* Where the log was, the other program may have data by now. */
	bool finds_log = s && !home_is_reused(dev);
	int err = has_keys && finds_log ? format_erase_keys(dev, s) : 0;

	if (!err && finds_log)
		err = decoy_erase(dev, s);
	if (!err)
		err = format_erase(dev);
	if (err)
		return fail(REFUSED(DAMAGED), "%s: cannot be written: %s; check the disk, dmesg may say more",
			    dev->path, strerror(-err));
	if (has_keys && !finds_log)
		fprintf(stderr, "The log on %s was not erased, and may hold secrets of the volume. They no "
			"longer count when this member has been removed.\n", dev->path);
	else if (has_keys && raftblk_super_log_is_apart(s) && !raftblk_super_is_log(s))
		fprintf(stderr, "The log device (%s) still holds secrets of the volume; wipe it as well.\n",
			s->other_path);
	return EXIT_OK;
}

/* The device may be the old disk of a volume that goes on here, and is mounted at boot. */
static void forget_unless_up(const char *name)
{
	struct nl_volume *vol __put = NULL;
	struct nl nl;
	int err = -ENODEV;

	if (!nl_open_any(&nl, true)) {
		err = nl_get(&nl, name, &vol);
		nl_close(&nl);
	}
	if (err == -ENODEV)
		fstab_forget(name);
}

static int confirm_copies(const struct site *site, const struct args *a)
{
	char warning[800] = "";
	u32 copies = 0, only = 0;

	for (u32 shard = 1; shard <= RAFTBLK_MAX_SHARDS; shard++) {
		copies += lvm_has(&site->lvm, shard);
		only += lvm_has(&site->lvm, shard) && wipe_is_only_copy(site->lvm.lv[shard].path);
	}
	text_add(warning, sizeof(warning), "This removes all logical volumes of volume '%s' from group '%s': "
		 "the root, and the copies of %u of its %u shards.", site->root.name, site->lvm.vg.name,
		 copies, site->root.shards);
	if (only)
		text_add(warning, sizeof(warning), " %u of them are the ONLY COPY of their shard. All data of "
			 "the volume will be lost.", only);
	return wipe_confirm(a)(warning, "volume", site->root.name);
}

/* A snapshot of the root has no tags.  It is wiped like any device, and the copies stay. */
static bool owns_copies(const struct site *site, const struct device *dev)
{
	struct stat st;

	return !fstat(dev->fd, &st) && same_device(site->lvm.lv[0].path, st.st_rdev);
}

/* A copy that cannot be opened is left to LVM: its disk may have failed. */
static int refuse_used_copies(const struct site *site, bool force)
{
	int ret = EXIT_OK;

	for (u32 shard = 1; shard <= RAFTBLK_MAX_SHARDS && !ret; shard++) {
		struct device dev;

		if (!lvm_has(&site->lvm, shard) ||
		    device_open_shared(&dev, site->lvm.lv[shard].path))
			continue;
		dev.forced = force;
		ret = claim_refuse_users(&dev);
		device_close(&dev);
	}
	return ret;
}

/* The root stays open until the copies are gone, so that the volume cannot come up meanwhile. */
static int wipe_site(struct site *site, struct device *dev, const struct args *a)
{
	int ret;

	lvm_activate(&site->lvm);
	ret = refuse_used_copies(site, dev->forced) ?: confirm_copies(site, a) ?:
	      site_free_copies(site);
	if (ret)
		return ret;
	forget_unless_up(site->root.name);
	ret = erase(dev, &site->root);
	device_close(dev);
	return ret ?: lvm_remove(&site->lvm, 0);
}

/* As with shards, the root stays open until the rest is gone. */
static int wipe_pool(struct lvm_listing *stock, struct lv root, struct device *dev,
		     const struct raftblk_super *s, const struct args *a)
{
	int ret = wipe_pool_parts(stock, &root, s, a) ?: erase(dev, s);

	device_close(dev);
	return ret ?: lv_remove(LVS(&root));
}

/* @s: NULL if the superblock cannot be read */
static int wipe_device(struct device *dev, const struct raftblk_super *s, const struct args *a)
{
	struct site site;
	int ret;

	if (s && s->shards && !s->shard) {
		site_init(&site, NULL, s);
		ret = lvm_read_root(&site.lvm, s->uuid, dev->path);
		if (ret || owns_copies(&site, dev))
			return ret ?: wipe_site(&site, dev, a);
	}
	ret = device_confirm_loss(dev, wipe_confirm(a));
	if (ret)
		return ret;
	if (s && !s->shards)
		forget_unless_up(s->name);
	return erase(dev, s);
}

/* A snapshot has no tags, and is wiped like any device. */
static int wipe_in_pool(struct device *dev, const struct raftblk_super *s, const struct args *a)
{
	bool is_root = raftblk_super_is_pool(s);
	struct lvm_listing stock = { 0 };
	int ret = stock_read(&stock, dev->path);
	const struct lv *lv = stock_at(&stock, is_root ? LV_ROOT : LV_COPY, dev->path);

	if (!ret && !lv)
		ret = wipe_device(dev, s, a);
	else if (!ret)
		ret = is_root ? wipe_pool(&stock, *lv, dev, s, a) :
				wipe_pool_copy(&stock, lv, dev, a);
	lvm_listing_free(&stock);
	return ret;
}

static int wipe_path(const char *path, const struct args *a)
{
	struct raftblk_super s;
	struct device dev;
	const char *why;
	int copy, err, ret;

	ret = device_claim(&dev, path, a->opt[OPT_FORCE]);
	if (ret)
		return ret;
	err = device_super(&dev, &s, &copy, &why);
	raftblk_secrets_forget(&s.secrets);
	if (err == -ENODATA)
		ret = fail(REFUSED(NOT_FOUND), "%s is not a member of a raftblk volume; nothing was done",
			   dev.path);
	else if (err && err != -EBADMSG && err != -EOPNOTSUPP)
		ret = fail(REFUSED(DAMAGED), "%s: cannot be read: %s; check the disk, dmesg may say more",
			   dev.path, strerror(-err));
	else
		first_refuse(&dev);	/* only to say so, before the question */
	if (!ret && !a->opt[OPT_FORCE])
		ret = home_refuse_reused(&dev);
	if (!ret && a->opt[OPT_KEEP_COPIES] && (err || !raftblk_super_is_pool(&s)))
		ret = fail(EXIT_USAGE, "--keep-copies is only for the root of a pool; nothing was done");
	if (!ret && !err && s.incompat & RAFTBLK_POOLED)
		ret = wipe_in_pool(&dev, &s, a);
	else if (!ret)
		ret = wipe_device(&dev, err ? NULL : &s, a);
	device_close(&dev);
	return ret;
}

static int wipe_named(const struct args *a)
{
	const struct lv *copy;
	struct lvm_listing s = { 0 };
	int ret = copy_name_find(&s, a->pos[0], COPY_TO_WIPE, &copy);

	ret = ret ?: wipe_check_left_over(&s, copy) ?: wipe_path(copy->path, a);
	lvm_listing_free(&s);
	return ret;
}

static int run_wipe(struct target *t, const struct args *a)
{
	return copy_name_given(t->typed) ? wipe_named(a) : wipe_path(t->typed, a);
}

static const struct opt wipe_opts[] = {
	OPT_DEF_FORCE_LABEL,
	OPT_DEF_YES,
	{ OPT_KEEP_COPIES, "keep-copies", NULL,
	  "for the root of a pool: keep the thin pool and the copies, for a rescue", FOR_ALL },
	OPT_END
};

const struct verb wipe_verb = {
	.name = "wipe", .args = "DEV|POOL/NAME", .min = 1, .max = 1,
	.summary = "make a member's device blank again",
	.opts = wipe_opts, .on = { run_wipe }, .pools = POOLS_BY_FULL_NAME,
	.help =
	"Asks for the volume's name, or for that of DEV if this is the only copy. Then it\n"
	"erases superblocks, votes, checkpoints and all keys, also in the log, so that DEV is\n"
	"no longer a member. The volume's data is not overwritten. The other members still\n"
	"count this one until you remove it. Refuses a device that is in use.\n"
	"\n"
	"For a volume with shards, DEV is the logical volume NAME-root. All logical volumes\n"
	"of that volume on this machine are removed.\n"
	"\n"
	"For a pool, DEV is POOL-root, and the pool must be down here. The root, the thin pool\n"
	"and all copies on this machine are removed, and no volume stays attached. If the thin\n"
	"pool has logical volumes that raftblk has not made, it stays with them. With\n"
	"--keep-copies, the next join of a pool of that name takes the thin pool over, and\n"
	"'raftblk rescue' can bring each copy in.\n"
	"\n"
	"POOL/NAME means this machine's copy of that volume. It is removed only if it is left\n"
	"over from an earlier pool, or from an interrupted rescue. If several fit, the command\n"
	"lists their devices; give one of them as DEV.",
};
