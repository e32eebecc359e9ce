// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "../disk/claim.h"
#include "../disk/decoy.h"
#include "../disk/format.h"
#include "../disk/home.h"
#include "../disk/overwrite.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "../service/fstab.h"
#include "site.h"
#include "wipe.h"

bool wipe_is_only_copy(const char *path)
{
	struct raftblk_super s;
	struct device dev __device_close = { .fd = -1 };

	if (device_open_shared(&dev, path))
		return false;
	return !super_peek(&dev, &s) && device_is_only_copy(&dev, &s);
}

/* A copy that cannot be opened is left to LVM: its disk may have failed. */
int wipe_refuse_used(const char *path, bool force)
{
	struct device dev __device_close = { .fd = -1 };

	if (device_open_shared(&dev, path))
		return EXIT_OK;
	dev.forced = force;
	return claim_refuse_users(&dev);
}

int wipe_erase(const struct device *dev, const struct raftblk_super *s)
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
	struct nl nl __nl_close = { };

	if (nl_open_any(&nl, true) || nl_get(&nl, name, &vol) == -ENODEV)
		fstab_forget(name);
}

static int confirm_copies(const struct site *site, const struct wipe_request *q)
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
	return q->confirm(warning, "volume", site->root.name);
}

/* A snapshot of the root has no tags.  It is wiped like any device, and the copies stay. */
static bool owns_copies(const struct site *site, const struct device *dev)
{
	struct stat st;

	return !fstat(dev->fd, &st) && same_device(site->lvm.lv[0].path, st.st_rdev);
}

/* The root stays open until the copies are gone, so that the volume cannot come up meanwhile. */
static int wipe_site(struct site *site, struct device *dev, const struct wipe_request *q)
{
	int ret = EXIT_OK;

	lvm_activate(&site->lvm);
	for (u32 shard = 1; shard <= RAFTBLK_MAX_SHARDS && !ret; shard++)
		if (lvm_has(&site->lvm, shard))
			ret = wipe_refuse_used(site->lvm.lv[shard].path, dev->forced);
	ret = ret ?: confirm_copies(site, q) ?: site_free_copies(site);
	if (ret)
		return ret;
	forget_unless_up(site->root.name);
	ret = wipe_erase(dev, &site->root);
	device_close(dev);
	return ret ?: lvm_remove(&site->lvm, 0);
}

int wipe_device(struct device *dev, const struct raftblk_super *s, const struct wipe_request *q)
{
	struct site site;
	int ret;

	if (s && s->shards && !s->shard) {
		site_init(&site, NULL, s);
		ret = lvm_read_root(&site.lvm, s->uuid, dev->path);
		if (ret || owns_copies(&site, dev))
			return ret ?: wipe_site(&site, dev, q);
	}
	ret = device_confirm_loss(dev, q->confirm);
	if (ret)
		return ret;
	if (s && !s->shards)
		forget_unless_up(s->name);
	return wipe_erase(dev, s);
}
