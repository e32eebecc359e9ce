// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "../cluster/member.h"
#include "../disk/format.h"
#include "../disk/home.h"
#include "../disk/super.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/random.h"
#include "../lib/systemd.h"
#include "../lib/text.h"
#include "../module/command.h"
#include "../module/observe.h"
#include "../module/shard.h"
#include "site.h"

void site_init(struct site *site, struct nl *nl, const struct raftblk_super *root)
{
	*site = (struct site){ .nl = nl, .root = *root, .lock = -1 };
	raftblk_secrets_forget(&site->root.secrets);
}

bool site_lock(struct site *site, bool wait)
{
	site->lock = run_dir_open(FORMAT("shards-%s", site->root.name), 0600);
	/* A user who cannot open it cannot change anything either. */
	if (site->lock < 0 || !flock(site->lock, LOCK_EX | LOCK_NB))
		return true;
	if (wait)
		fprintf(stderr, "%s: waiting for another raftblk command that works on the copies of this "
			"machine\n", site->root.name);
	return wait && !flock(site->lock, LOCK_EX);
}

int site_open(struct site *site, struct nl *nl, struct nl_volume *vol, bool lock)
{
	const char *name = vol->name, *path = vol->path;
	struct home_disk root;

	site->lock = -1;
	if (vol->has.client_name)
		return fail(REFUSED(UNSUPPORTED), "this machine is a client of %s, and has no copies; run this command "
			    "on a member", name);
	if (!own_is(vol, RUNNING))
		return fail(EXIT_ERROR, "%s: this member %s; 'raftblk status' says what to do", name,
			    own_is(vol, REMOVED) ? "was removed from the volume" : "has stopped");
	if (!home_describe(path, &root))
		return fail(geteuid() ? EXIT_PERM : EXIT_ERROR, "%s cannot be read; %s", path,
			    geteuid() ? "run this as root" : "check the disk, dmesg may say more");
	site_init(site, nl, &root.super);
	if (lock)
		site_lock(site, true);
	return lvm_read_root(&site->lvm, site->root.uuid, path);
}

int site_open_named(struct site *site, struct nl *nl, const char *name)
{
	struct nl_volume *vol __put = NULL;

	site->lock = -1;
	return nl_show(nl, name, &vol) ?: site_open(site, nl, vol, true);
}

void site_close(struct site *site)
{
	if (site->lock >= 0) {
		/* A child may have the file open, too. */
		flock(site->lock, LOCK_UN);
		close(site->lock);
	}
	site->lock = -1;
}

void site_new_copy(const struct site *site, u32 shard, struct raftblk_super *s)
{
	*s = (struct raftblk_super){
		.incompat = RAFTBLK_SHARDED,
		.listen = site->root.listen,
		.shards = site->root.shards,
		.copies = site->root.copies,
		.shard = shard,
	};
	memcpy(s->name, site->root.name, sizeof(s->name));
	memcpy(s->uuid, site->root.uuid, sizeof(s->uuid));
	raftblk_uuid_shard(s->uuid, shard);
	random_uuid(s->incarnation);
	secrets_new(&s->secrets);
}

bool is_shard_of(const struct raftblk_super *copy, const u8 *volume, u32 shard)
{
	u8 uuid[16];

	memcpy(uuid, volume, sizeof(uuid));
	raftblk_uuid_shard(uuid, shard);
	return copy->shard == shard && !memcmp(copy->uuid, uuid, sizeof(uuid));
}

bool site_copy_is_up(struct site *site, u32 shard)
{
	struct nl_volume *copy __put = NULL;

	return !shard_copy(site->nl, site->root.name, shard, &copy);
}

bool site_copy_is_blank(const struct site *site, u32 shard)
{
	const char *path = site->lvm.lv[shard].path;
	struct raftblk_super s;
	struct device dev __device_close = { .fd = -1 };

	if (home_in_use(path) || device_open_shared(&dev, path))
		return false;
	return super_peek(&dev, &s) == -ENODATA;
}

/* A copy listens where its root does, so it follows when that has got a new address. */
static int follow_root(const struct site *site, const struct home_disk *d)
{
	struct device dev __device_close = { .fd = -1 };

	if (raftblk_addr_same(&d->super.listen, &site->root.listen))
		return EXIT_OK;
	return device_open(&dev, d->path, true) ?: format_move(&dev, &site->root.listen);
}

static int prepare_copy(const struct site *site, u32 shard, struct home_disk *d, bool force)
{
	if (!is_shard_of(&d->super, site->root.uuid, shard))
		return fail(EXIT_ERROR, "%s has the tags of shard %u of volume '%s', but holds something "
			    "else; 'raftblk dump %s' shows what", d->path, shard, site->root.name, d->path);
	if (d->self.elsewhere && !force)
		return fail(EXIT_ERROR, "%s was last used by another machine or installation. If it was "
			    "copied from another member, remove it with 'lvremove'. If it is this member's "
			    "own, and runs nowhere else, run 'raftblk up %s --force'", d->path,
			    site->root.name);
	return home_check(d, force) ?: follow_root(site, d);
}

int site_up_copy(struct site *site, u32 shard, bool force)
{
	const char *path = site->lvm.lv[shard].path;
	struct home_disk d;
	/* If it cannot be read, the module says why. */
	int ret = home_read(path, &d) ? prepare_copy(site, shard, &d, force) : EXIT_OK;

	return ret ?: member_up_copy(site->nl, path, shard);
}

int site_up_copies(struct site *site, bool force)
{
	u32 failed = 0;

	for (u32 shard = 1; shard <= site->root.shards; shard++) {
		if (!lvm_has(&site->lvm, shard) || site_copy_is_up(site, shard))
			continue;
		if (site_copy_is_blank(site, shard))
			fprintf(stderr, "%s holds no copy, probably because a move was interrupted; run "
				"'raftblk balance %s'\n", site->lvm.lv[shard].path, site->root.name);
		else
			failed += !!site_up_copy(site, shard, force);
	}
	return !failed ? EXIT_OK :
	       fail(EXIT_ERROR, "volume '%s' is up, but without %u of this machine's copies. If they are "
		    "lost, run 'raftblk balance %s' on the other machines", site->root.name, failed,
		    site->root.name);
}

/* The next logical volume may begin at the same place.  One on a failed disk goes as it is. */
static void erase(const char *path)
{
	struct device dev __device_close = { .fd = -1 };

	if (!device_open(&dev, path, true))
		format_erase(&dev);
}

int site_free_copy(struct site *site, u32 shard)
{
	const char *path = site->lvm.lv[shard].path;
	int err = member_down(site->nl, SHARD_GROUP(site->root.name, shard), false);

	if (err && err != -ENODEV)
		return nl_fail(site->nl, path, err);
	erase(path);
	return lvm_remove(&site->lvm, shard);
}

int site_free_copies(struct site *site)
{
	for (u32 shard = 1; shard <= RAFTBLK_MAX_SHARDS; shard++)
		if (site->lvm.lv[shard].active)
			erase(site->lvm.lv[shard].path);
	return lvm_remove_copies(&site->lvm);
}

int site_free_all(struct site *site)
{
	int ret = site_free_copies(site);

	if (ret || !lvm_has(&site->lvm, 0))
		return ret;
	erase(site->lvm.lv[0].path);
	return lvm_remove(&site->lvm, 0);
}

/* A command that works on the copies has brought them up. */
int site_start_copies(struct nl *nl, const char *path, bool wait, bool force)
{
	struct home_disk root;
	struct site site __site_close = { .lock = -1 };
	int ret;

	if (!home_describe(path, &root))
		return fail(REFUSED(DAMAGED), "%s cannot be read; check the disk, dmesg may say more", path);
	site_init(&site, nl, &root.super);
	if (!site_lock(&site, wait))
		return EXIT_OK;
	ret = lvm_read_root(&site.lvm, root.super.uuid, path);
	if (!ret) {
		lvm_activate(&site.lvm);
		ret = site_up_copies(&site, force);
	}
	/* systemd has to take the volume down even if a copy is missing, so do not fail. */
	return systemd_runs_this() ? EXIT_OK : ret;
}
