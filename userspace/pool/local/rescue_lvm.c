// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../../lib/error.h"
#include "../../lib/file.h"
#include "rescue_lvm.h"

/* ---- reading ---- */

int stock_read(struct lvm_listing *s, const char *device)
{
	struct vg vg;

	return lvm_group_of(device, &vg) ? lvm_list(s, &vg) : lvm_search(s);
}

const struct lv *stock_at(const struct lvm_listing *s, enum lv_kind kind, const char *path)
{
	for_each_lv(lv, s)
		if (lv->kind == kind &&
		    (!strcmp(lv->path, path) || (lv->active && same_device(path, lv->rdev))))
			return lv;
	return NULL;
}

const struct lv *stock_of_pool(const struct lvm_listing *s, enum lv_kind kind, const u8 *pool)
{
	for_each_lv(lv, s)
		if (lv->kind == kind && !memcmp(lv->pool, pool, sizeof(lv->pool)))
			return lv;
	return NULL;
}

const struct lv *stock_user(const struct lvm_listing *s, const struct lv *copy)
{
	return copy->begun ? NULL : stock_of_pool(s, LV_ROOT, copy->pool);
}

/* ---- changes ---- */

int stock_activate(struct lvm_listing *s, const struct lv *thin)
{
	const struct lv **lvs __free = zalloc((s->nr + 1) * sizeof(*lvs));
	struct lvm_listing now __listing = { 0 };
	u32 nr = 0;
	int ret;

	for_each_lv(lv, s)
		if (lv->kind == LV_COPY && !lv->active && !strcmp(lv->thin, thin->path) &&
		    !strcmp(lv->vg.id, thin->vg.id))
			lvs[nr++] = lv;
	lv_set_active(lvs, true);
	ret = nr ? lvm_list(&now, &thin->vg) : EXIT_OK;
	for_each_lv(lv, &now)
		for (u32 i = 0; i < s->nr; i++)
			if (!strcmp(s->lv[i].id, lv->id) && !strcmp(s->lv[i].vg.id, lv->vg.id))
				s->lv[i] = *lv;
	return ret;
}

int stock_begin(const struct lv *lv)
{
	struct lv as = *lv;

	as.begun = true;
	if (lv->kind == LV_ROOT && !lv->begun)
		memcpy(as.uuid, lv->pool, sizeof(as.uuid));
	return lv_retag(LVS(lv), &as);
}

int stock_end_root(const struct lv *root)
{
	struct lv as = *root;

	as.begun = false;
	return lv_retag(LVS(root), &as);
}

int stock_end_copy(const struct lv *lv, const u8 *pool, const u8 *uuid)
{
	struct lv begun = *lv, as = *lv;

	/* @lv may have been listed before stock_begin(). */
	begun.begun = true;
	as.begun = false;
	as.suspicion = SUSPECT_NONE;
	memcpy(as.pool, pool, sizeof(as.pool));
	memcpy(as.uuid, uuid, sizeof(as.uuid));
	return lv_retag(LVS(&begun), &as);
}

int stock_give(const struct lv *lv, const u8 *pool)
{
	struct lv as = *lv;

	memcpy(as.pool, pool, sizeof(as.pool));
	return lv_retag(LVS(lv), &as);
}

static int inherit(const struct lvm_listing *s, const struct lv *thin, const u8 *pool)
{
	const struct lv *root = stock_of_pool(s, LV_ROOT, thin->pool);

	return !root ? stock_give(thin, pool) :
	       fail(REFUSED(EXISTS), "%s is the root of an earlier pool of this name. To give that up, run "
		    "'raftblk wipe %s'; with --keep-copies, its copies can be rescued after the join",
		    root->path, root->path);
}

/* A join that fails removes what has the pool's tag, so nothing may have had that before. */
static int check_none_elsewhere(const struct lvm_listing *s, const u8 *pool, const char *thin)
{
	for_each_lv(l, s)
		if (!memcmp(l->pool, pool, sizeof(l->pool)) && strcmp(l->path, thin) &&
		    strcmp(l->thin, thin))
			return fail(REFUSED(EXISTS), "%s belongs to this pool already. If this machine is one of "
				    "its machines, run 'raftblk up'; else give the volume group of that one",
				    l->path);
	return EXIT_OK;
}

int stock_inherit(const struct vg *vg, const char *name, const u8 *pool, bool *inherited)
{
	struct lv wanted = lv_describe(vg, LV_THIN_POOL, pool, name, "thin");
	struct lvm_listing s __listing = { 0 };
	/* A search may miss a group, and a failed join removes in this one. */
	int ret = lvm_search(&s) ?: check_none_elsewhere(&s, pool, wanted.path) ?:
		  lvm_list(&s, vg) ?: check_none_elsewhere(&s, pool, wanted.path);
	const struct lv *thin = stock_at(&s, LV_THIN_POOL, wanted.path);

	*inherited = thin;
	/* LVM starts a thin pool by itself only at boot. */
	if (!ret && thin)
		ret = inherit(&s, thin, pool) ?: lv_set_active(LVS(thin), true);
	return ret;
}
