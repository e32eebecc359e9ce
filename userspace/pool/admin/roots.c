// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <glob.h>
#include <string.h>

#include "../../disk/advice.h"
#include "../../disk/ring.h"
#include "../../disk/super.h"
#include "../../lib/error.h"
#include "../../lib/file.h"
#include "../../lib/text.h"
#include "../local/copy.h"
#include "../local/rescue_lvm.h"
#include "roots.h"

struct root {
	struct raftblk_super super;
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
};

static bool read_root(struct device *dev, const char *path, struct root *r)
{
	const char *why;

	if (device_open_shared(dev, path))
		return false;
	/* The module writes past the page cache. */
	posix_fadvise(dev->fd, 0, 0, POSIX_FADV_DONTNEED);
	return !super_peek(dev, &r->super) && raftblk_super_is_pool(&r->super) &&
	       !raftblk_slots_read(&r->vote, &r->ckpt, r->super.uuid, device_reader(dev), &why);
}

bool root_is_whole(const char *path, u32 *node_id)
{
	struct device dev __device_close = { .fd = -1 };
	struct root r;

	if (!read_root(&dev, path, &r))
		return false;
	*node_id = r.super.node_id;
	return !ring_recover(&dev, &r.super, &r.ckpt, &r.vote).error;
}

/* ---- two roots of one pool ---- */

/* A checkpoint has only what is committed, and no node id is used twice. */
static bool knows_that_left(const struct copy *disk, const char *uuid, u32 node)
{
	struct device dev __device_close = { .fd = -1 };
	struct root r;

	return disk->node > node && !disk->elsewhere && !strcmp(disk->uuid, uuid) &&
	       read_root(&dev, disk->path, &r) &&
	       raftblk_config_has_left(&r.ckpt.applied.config, node);
}

/* To search all disks takes long, and hardly any machine has two roots of one name. */
static int find_roots(const char *name, struct copy found[COPIES_MAX], bool idle)
{
	glob_t paths __globfree = { 0 };
	char lv[LVM_NAME];

	lvm_make_name(lv, name, "root");
	if (glob(FORMAT("/dev/*/%s", lv), 0, NULL, &paths) || paths.gl_pathc < 2)
		return 0;
	return home_find(found, idle);
}

bool root_is_old(const struct copy *old)
{
	struct copy found[COPIES_MAX];

	for (int i = find_roots(old->name, found, false); i--;)
		if (knows_that_left(&found[i], old->uuid, old->node))
			return true;
	return false;
}

bool root_succeeds(const struct copy *disk, struct nl_volume *up)
{
	return up->is_pool && !member_is_client(up) && knows_that_left(disk, up->uuid, up->node_id);
}

void root_tell_old(const struct copy *old, FILE *out)
{
	fprintf(out, "%s is an old root of the pool '%s', which has replaced that disk (node %u). If nobody "
		"needs the copies there, 'raftblk wipe %s' removes them with it\n", old->path, old->name,
		old->node, old->path);
}

void roots_show_old(struct nl_volume *root)
{
	struct copy found[COPIES_MAX];

	for (int i = find_roots(root->name, found, true); i--;) {
		const struct copy *disk = &found[i];

		if (root_succeeds(disk, root))
			printf("%s is the present root of the pool '%s', but an old one is up; run 'raftblk up "
			       "%s'\n", disk->path, disk->name, disk->path);
		else if (!strcmp(disk->uuid, root->uuid) && root_is_old(disk))
			root_tell_old(disk, stdout);
	}
}

/* ---- a lost root ---- */

/* A root that is up, or not active, may be whole. */
static bool has_root(const struct lvm_listing *l, const struct lv *part)
{
	struct raftblk_super s;

	for_each_lv(lv, l) {
		struct lv root = *lv;

		if (lv->kind != LV_ROOT ||
		    (memcmp(lv->pool, part->pool, sizeof(lv->pool)) && !lv->begun))
			continue;
		root.active = true;
		if (home_in_use(lv->path) || !supers_are_lost(copy_read_super(&root, &s)))
			return true;
	}
	return false;
}

static bool has_copies(const struct lvm_listing *l, const struct lv *thin)
{
	for_each_lv(lv, l)
		if (lv->kind == LV_COPY && !memcmp(lv->pool, thin->pool, sizeof(lv->pool)))
			return true;
	return false;
}

/* A log's name does not show where the pool's name ends, because both may have dashes. */
static int tell_lost_on_witness(const struct lvm_listing *l, const char *name)
{
	char start[LVM_NAME] = "";

	if (name)
		lvm_make_name(start, name, "");
	for_each_lv(lv, l) {
		if (!lv_is_witness_log(lv, lv->pool) ||
		    strncmp(lv_name(lv), start, strlen(start)) || has_root(l, lv))
			continue;
		return fail(EXIT_ERROR, "%s is the log of a witness, but this machine's root is "
			    "gone or has lost its superblocks. Run 'raftblk status %s' on another "
			    "machine, and then the 'raftblk member replace' that it names. That "
			    "prints the command which gives this machine a new root", lv->path,
			    name ?: "POOL");
	}
	return EXIT_OK;
}

int roots_tell_lost(const char *name)
{
	struct lvm_listing l __listing = { 0 };
	char pool[LVM_NAME];
	int ret = EXIT_OK;

	lvm_try_search(&l);
	for_each_lv(lv, &l) {
		if (lv->kind != LV_THIN_POOL || !lvm_owner_name(pool, lv) ||
		    (name && strcmp(name, pool)) || !has_copies(&l, lv) || has_root(&l, lv))
			continue;
		ret = fail(EXIT_ERROR, "%s has copies of the pool '%s', but this machine's root is gone or has "
			   "lost its superblocks. Run 'raftblk status %s' on another machine, and then the "
			   "'raftblk member replace' that it names. " NEW_ROOT_TEXT, lv->path, pool, pool);
	}
	return ret ?: tell_lost_on_witness(&l, name);
}
