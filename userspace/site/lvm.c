// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/size.h"
#include "../lvm/damage.h"
#include "lvm.h"

#define LVS_MAX	(RAFTBLK_MAX_SHARDS + 2)

/* ---- reading ---- */

/* Take what @l has about @lvm->vg. */
static int take_group(struct lvm *lvm, const struct lvm_listing *l)
{
	lvm->nr_disks = 0;
	memset(lvm->lv, 0, sizeof(lvm->lv));
	for_each_pv(pv, l) {
		if (strcmp(pv->vg.id, lvm->vg.id))
			continue;
		lvm->vg = pv->vg;
		if (pv->allocatable && lvm->nr_disks < LVM_DISKS)
			lvm->disk[lvm->nr_disks++] = *pv;
	}
	for_each_lv(lv, l) {
		if ((lv->kind != LV_ROOT && lv->kind != LV_SHARD) ||
		    strcmp(lv->vg.id, lvm->vg.id) || memcmp(lv->pool, lvm->uuid, sizeof(lv->pool)))
			continue;
		if (lvm_has(lvm, lv->shard))
			return lv_refuse_twins(&lvm->lv[lv->shard], lv);
		lvm->lv[lv->shard] = *lv;
	}
	lvm->stale = false;
	return EXIT_OK;
}

static int find_named(const struct lvm_listing *l, const char *name, struct vg *vg)
{
	for_each_pv(pv, l)
		if (!strcmp(pv->vg.name, name))
			*vg = pv->vg;
	if (vg->name[0])
		return lvm_check_unique(l, name);
	return lvm_tell_damage() ?: lvm_check_complete(l, name) ?:
	       fail(REFUSED(NOT_FOUND), "this machine has no volume group '%s'; 'vgs' lists them, and "
		    "'vgcreate NAME DISK...' makes one", name);
}

static void begin(struct lvm *lvm, const u8 *uuid)
{
	memset(lvm, 0, sizeof(*lvm));
	memcpy(lvm->uuid, uuid, sizeof(lvm->uuid));
	lvm->stale = true;
}

int lvm_read(struct lvm *lvm, const u8 *uuid, const char *group)
{
	struct lvm_listing l __listing = { 0 };
	char name[LVM_NAME];

	/* As LVM does, take /dev/NAME and /dev/NAME/ too. */
	if (!strncmp(group, "/dev/", 5))
		group += 5;
	snprintf(name, sizeof(name), "%s", group);
	for (size_t len = strlen(name); len && name[len - 1] == '/'; len--)
		name[len - 1] = 0;
	begin(lvm, uuid);
	return lvm_search(&l) ?: find_named(&l, name, &lvm->vg) ?: take_group(lvm, &l);
}

int lvm_read_root(struct lvm *lvm, const u8 *uuid, const char *root)
{
	int ret;

	begin(lvm, uuid);
	ret = lvm_group_of(root, &lvm->vg) ? lvm_refresh(lvm) : EXIT_OK;
	return ret || lvm->vg.extent ? ret :
	       fail(EXIT_ERROR, "%s holds the root of a volume with shards, but LVM does not list it as "
		    "a logical volume, so the copies of the shards cannot be found; see 'lvs'", root);
}

int lvm_refresh(struct lvm *lvm)
{
	struct lvm_listing l __listing = { 0 };

	return !lvm->stale ? EXIT_OK : lvm_list(&l, &lvm->vg) ?: take_group(lvm, &l);
}

/* ---- space ---- */

u64 lvm_round(const struct lvm *lvm, u64 bytes)
{
	return (bytes + lvm->vg.extent - 1) / lvm->vg.extent * lvm->vg.extent;
}

u64 lvm_free(const struct lvm *lvm)
{
	u64 free = 0;

	for (u32 i = 0; i < lvm->nr_disks; i++)
		free += lvm->disk[i].free;
	return free;
}

int lvm_check_room(struct lvm *lvm, u64 bytes, const char *what)
{
	int ret = lvm_refresh(lvm);
	u64 free = lvm_free(lvm);

	if (ret)
		return ret;
	return bytes <= free ? EXIT_OK :
	       fail(REFUSED(NO_ROOM), "volume group '%s' has %s free, but %s are needed for %s; 'vgextend %s "
		    "DISK' adds a disk", lvm->vg.name, SIZE_TEXT(free), SIZE_TEXT(bytes),
		    what, lvm->vg.name);
}

static u32 copies_on(const struct lvm *lvm, const struct pv *disk)
{
	u32 nr = 0;

	for (u32 shard = 1; shard <= RAFTBLK_MAX_SHARDS; shard++)
		nr += !strcmp(lvm->lv[shard].disk, disk->name);
	return nr;
}

/* Of the disks with that much room, one with the fewest copies, or NULL. */
static struct pv *choose_disk(struct lvm *lvm, u64 bytes)
{
	struct pv *best = NULL;

	for (struct pv *d = lvm->disk; d < lvm->disk + lvm->nr_disks; d++)
		if (d->free >= bytes &&
		    (!best || copies_on(lvm, d) < copies_on(lvm, best) ||
		     (copies_on(lvm, d) == copies_on(lvm, best) && d->free > best->free)))
			best = d;
	return best;
}

/* ---- changes ---- */

int lvm_create(struct lvm *lvm, const char *name, u32 shard, u64 bytes)
{
	int ret = lvm_refresh(lvm);
	struct pv *disk;
	char suffix[32];
	struct lv lv;

	if (ret)
		return ret;
	snprintf(suffix, sizeof(suffix), shard ? "shard-%u" : "root", shard);
	lv = lv_describe(&lvm->vg, shard ? LV_SHARD : LV_ROOT, lvm->uuid, name, suffix);
	lv.shard = shard;
	lv.witness = lvm->witness;
	lv.bytes = lvm_round(lvm, bytes);
	disk = choose_disk(lvm, lv.bytes);
	strcpy(lv.disk, disk ? disk->name : "");
	ret = lv_create(&lv);
	/* Without a disk, only LVM knows where the space was taken. */
	lvm->stale = ret || !disk;
	if (lvm->stale)
		return ret ?: lvm_refresh(lvm);
	lvm->lv[shard] = lv;
	disk->free -= lv.bytes;
	return EXIT_OK;
}

int lvm_extend(struct lvm *lvm, u32 shard, u64 bytes)
{
	lvm->stale = true;
	return lv_extend(&lvm->lv[shard], lvm_round(lvm, bytes));
}

int lvm_remove(struct lvm *lvm, u32 shard)
{
	int ret = lv_remove(LVS(&lvm->lv[shard]));

	if (!ret) {
		lvm->lv[shard] = (struct lv){ 0 };
		lvm->stale = true;
	}
	return ret;
}

/* Put the logical volumes from the shard @first on into @lvs: all, or those that are @inactive. */
static const struct lv **collect(const struct lvm *lvm, u32 first, bool inactive,
				 const struct lv *lvs[LVS_MAX])
{
	u32 nr = 0;

	for (u32 shard = first; shard <= RAFTBLK_MAX_SHARDS; shard++)
		if (lvm_has(lvm, shard) && !(inactive && lvm->lv[shard].active))
			lvs[nr++] = &lvm->lv[shard];
	lvs[nr] = NULL;
	return lvs;
}

int lvm_remove_copies(struct lvm *lvm)
{
	const struct lv *lvs[LVS_MAX];

	return lv_remove(collect(lvm, 1, false, lvs));
}

int lvm_retag(const struct lvm *lvm, const u8 *uuid)
{
	const struct lv *lvs[LVS_MAX];
	struct lv as;

	if (!*collect(lvm, 0, false, lvs))
		return EXIT_OK;
	as = *lvs[0];
	memcpy(as.pool, uuid, sizeof(as.pool));
	return lv_retag(lvs, &as);
}

/*
 * A logical volume stays mapped to a disk that was pulled, also when that is back.  One that is in
 * use is left alone: its user has to learn that the disk may have lost its cache.
 */
static void map_anew(const struct lv *lv)
{
	int fd = lv_mapping_is_stale(lv) ? open(lv->path, O_RDONLY | O_EXCL | O_CLOEXEC) : -1;

	if (fd < 0)
		return;
	close(fd);
	lv_refresh(lv);
}

int lvm_activate(struct lvm *lvm)
{
	const struct lv *lvs[LVS_MAX];
	int ret = lv_set_active(collect(lvm, 1, true, lvs), true);

	for (u32 shard = 1; shard <= RAFTBLK_MAX_SHARDS; shard++) {
		struct lv *lv = &lvm->lv[shard];

		lv->active = lvm_has(lvm, shard) && !access(lv->path, F_OK);
		if (lv->active)
			map_anew(lv);
	}
	return ret;
}

/* A guest may have a root with the same path, and nothing tells which one is this machine's. */
static bool has_namesake(const struct lvm_listing *l, const struct lv *root)
{
	for_each_lv(lv, l)
		if (lv != root && !strcmp(lv->path, root->path))
			return true;
	return false;
}

bool lvm_activate_roots(bool at_boot)
{
	struct lvm_listing l __listing = { 0 };
	bool any = false;

	lvm_try_search(&l);
	for_each_lv(lv, &l) {
		if (lv->kind != LV_ROOT)
			continue;
		any = true;
		if (has_namesake(&l, lv))
			continue;
		if (access(lv->path, F_OK))
			lv_try_activate(lv, at_boot);
		else
			map_anew(lv);
	}
	return any;
}

bool lvm_find_root(const char *name, struct lv *root)
{
	struct lvm_listing l __listing = { 0 };
	char wanted[LVM_NAME];

	*root = (struct lv){ 0 };
	lvm_make_name(wanted, name, "root");
	lvm_try_search(&l);
	for_each_lv(lv, &l)
		if (lv->kind == LV_ROOT && !strcmp(lv_name(lv), wanted))
			*root = *lv;
	return root->path[0];
}
