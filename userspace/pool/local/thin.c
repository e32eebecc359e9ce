// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../../disk/device.h"
#include "../../disk/layout.h"
#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../lib/size.h"
#include "../../site/lvm.h"
#include "../catalog/usage.h"
#include "thin.h"

/* With many copies, to ask LVM takes long.  The longer it takes, the longer its answer serves. */
#define FRESH_MIN_MS	2000
#define FRESH_MAX_MS	(SPACE_FRESH_MS - 1000)
#define FRESH_FACTOR	50

#define POOL_PERCENT	90		/* of the free space.  The rest is for emergencies */
#define ROOT_BYTES	(16 * MIB)	/* it may be made afterwards */
#define POOL_BYTES_MIN	(32 * MIB)
#define METADATA_SHARE	100		/* of the thin pool */
#define METADATA_MIN	(4 * MIB)
#define METADATA_MAX	(16000 * MIB)	/* LVM takes little more */
#define GROUP_ROOM_MIN	(64U << 10)	/* in its metadata; without, LVM cannot even remove */

/* ---- reading ---- */

static void take_pool(struct thin *t, const struct lv *lv)
{
	t->thin_pool = *lv;
	strcpy(t->name, lv_full_name(lv));
	t->space = (struct thin_space){
		.bytes = lv->bytes, .data = lv->data_percent, .metadata = lv->metadata_percent,
	};
	if (lv->failed || lv->partial)
		t->space.trouble = THIN_BROKEN;
	else if (!lv->active)
		t->space.trouble = THIN_MISSING;
	else if (lv->vg.metadata_free < GROUP_ROOM_MIN)
		t->space.trouble = THIN_CROWDED;
	if (lv->failed)
		t->suspicion = SUSPECT_FAILED;
	else if (!lv->zeroes)
		t->suspicion = SUSPECT_NOT_ZEROED;
	/* The catalog has no other word for this that older releases can read. */
	if (t->suspicion && !t->space.trouble)
		t->space.trouble = THIN_FAILING;
}

static int check_new(const struct thin *t, const struct lv *lv)
{
	const struct lv *twin = thin_find(t, lv->uuid) ?: thin_find_snapshot(t, lv->uuid);

	if (twin)
		return lv_refuse_twins(twin, lv);
	if (t->nr == ARRAY_SIZE(t->lv) || t->nr_snapshots == ARRAY_SIZE(t->snapshot))
		return fail(REFUSED(NO_ROOM), "this machine has %u copies and %u snapshots, and can have no more",
			    t->nr, t->nr_snapshots);
	return EXIT_OK;
}

static void remember(struct thin *t, const struct lv *lv)
{
	*(lv->kind == LV_COPY ? &t->lv[t->nr++] : &t->snapshot[t->nr_snapshots++]) = *lv;
}

static int take_lv(struct thin *t, const struct lv *lv)
{
	if (lv->kind == LV_ROOT) {
		t->vg = lv->vg;
		t->witness = lv->witness;
		if (t->witness)
			t->space.trouble = lv->vg.metadata_free < GROUP_ROOM_MIN ? THIN_CROWDED :
										   THIN_FINE;
	} else if (lv->kind == LV_THIN_POOL) {
		take_pool(t, lv);
	} else if (lv_is_thin_volume(lv) && !lv->begun) {
		if (check_new(t, lv))
			return EXIT_ERROR;
		remember(t, lv);
	}
	return EXIT_OK;
}

static int take_listing(struct thin *t, const u8 *pool, const struct lvm_listing *l)
{
	int ret = EXIT_OK;

	memset(t, 0, offsetof(struct thin, lv));
	memcpy(t->pool, pool, sizeof(t->pool));
	t->space.trouble = THIN_MISSING;
	for_each_lv(lv, l)
		if (!ret && !memcmp(lv->pool, pool, sizeof(lv->pool)))
			ret = take_lv(t, lv);
	for_each_lv(lv, l) {
		if (ret || lv->noted || !lv_is_old_metadata(lv, t->thin_pool.path))
			continue;
		t->old_metadata = *lv;
		t->suspicion = t->suspicion ?: SUSPECT_REPAIRED;
	}
	/* LVM makes no logical volume in such a group. */
	if (l->lacks_disk) {
		t->missing_disk = t->thin_pool.partial ? MISSING_BELOW_THIN : MISSING_BESIDE_THIN;
		t->space.trouble = t->space.trouble ?: THIN_FAILING;
	}
	if (ret || !t->vg.name[0])
		t->nr = t->nr_snapshots = 0;
	return ret;
}

static bool has_tools(void)
{
	return !access("/usr/sbin/thin_check", X_OK) || !access("/sbin/thin_check", X_OK);
}

static void take_usage(struct thin *t, const struct lvm_listing *l)
{
	bool may_matter = max(t->space.data, t->space.metadata) >= LVM_THRESHOLD_MIN;

	t->usage = usage_of(l, &t->thin_pool, may_matter ? lv_threshold(&t->thin_pool) : 100);
	t->usage.lacks_tools = !has_tools();
}

int thin_refresh(struct thin *t, const u8 *pool, const char *root)
{
	struct lvm_listing l __listing = { 0 };
	struct vg vg;
	u64 begin = now_ms();
	char uuid[37];
	int ret;

	if (t->read_at && begin < t->read_at + t->fresh_ms)
		return EXIT_OK;
	ret = lvm_group_of(root, &vg) ? lvm_list(&l, &vg) : EXIT_OK;
	ret = take_listing(t, pool, &l) ?: ret;
	/* Without the root, LVM does not see the group.  That must not be taken for no copies. */
	if (!ret && !t->vg.name[0])
		ret = fail(EXIT_ERROR, "LVM does not list the root of the pool; see 'lvs @" LVM_TAG_VOLUME
			   "%s' and 'pvs'", format_uuid(pool, uuid));
	if (!ret && t->name[0])
		take_usage(t, &l);
	if (!ret)
		t->read_at = now_ms();
	t->fresh_ms = min_t(u64, FRESH_MIN_MS + FRESH_FACTOR * (now_ms() - begin), FRESH_MAX_MS);
	return ret;
}

void thin_peek(struct thin *t, const u8 *pool, const char *root)
{
	struct lvm_listing l __listing = { 0 };
	struct vg vg;

	if (lvm_group_of(root, &vg))
		lvm_peek(&l, &vg);
	take_listing(t, pool, &l);
	/* This listing has no states.  A copy's table tells of zeroing, and waits for no disk. */
	t->suspicion = t->old_metadata.path[0] ? SUSPECT_REPAIRED : SUSPECT_NONE;
	for (const struct lv *lv = t->lv; lv < t->lv + t->nr; lv++) {
		if (!lv->active)
			continue;
		if (!device_is_thin(lv->path) && device_is_in_thin_pool(lv->path))
			t->suspicion = SUSPECT_NOT_ZEROED;
		break;
	}
}

static const struct lv *find(const struct lv *list, u32 nr, const u8 *uuid)
{
	for (const struct lv *lv = list; lv < list + nr; lv++)
		if (!memcmp(lv->uuid, uuid, sizeof(lv->uuid)))
			return lv;
	return NULL;
}

const struct lv *thin_find(const struct thin *t, const u8 *uuid)
{
	return find(t->lv, t->nr, uuid);
}

const struct lv *thin_find_snapshot(const struct thin *t, const u8 *uuid)
{
	return find(t->snapshot, t->nr_snapshots, uuid);
}

/* ---- the thin pool ---- */

static int check_tools(void)
{
	return has_tools() ? EXIT_OK :
	       fail(EXIT_ERROR, "a pool keeps its copies on thin volumes, which LVM cannot check or "
		    "repair without the program 'thin_check'; install the package thin-provisioning-tools");
}

/* Pass on the result of a change.  After a success, the caller notes the change in @t. */
static int changed(struct thin *t, int ret)
{
	if (ret)
		t->read_at = 0;
	return ret;
}

struct thin_sizes {
	u64 data;
	u64 metadata;
};

static int plan_pool(const struct lvm *lvm, u64 reserve, struct thin_sizes *sizes)
{
	u64 share = (lvm_free(lvm) - min(lvm_free(lvm), reserve)) / 100 * POOL_PERCENT;
	u64 metadata = lvm_round(lvm, min(max(share / METADATA_SHARE, METADATA_MIN), METADATA_MAX));
	char have[16], want[16];
	/* LVM keeps as much again for a repair of the metadata. */
	u64 least = lvm_round(lvm, POOL_BYTES_MIN) + 2 * metadata;

	if (check_tools())
		return EXIT_ERROR;
	if (share < least)
		return fail(REFUSED(NO_ROOM), "volume group '%s' has %s free, but a pool needs at least %s; "
			    "'vgextend %s DISK' adds a disk", lvm->vg.name, format_size(lvm_free(lvm), have),
			    format_size(least / POOL_PERCENT * 100 + reserve + MIB, want),
			    lvm->vg.name);
	sizes->data = (share - 2 * metadata) / lvm->vg.extent * lvm->vg.extent;
	sizes->metadata = metadata;
	return EXIT_OK;
}

int thin_check_group(const struct lvm *lvm, u64 taken)
{
	return plan_pool(lvm, ROOT_BYTES + taken, &(struct thin_sizes){ 0 });
}

int thin_make_pool(const struct lvm *lvm, const char *name)
{
	struct lv lv = lv_describe(&lvm->vg, LV_THIN_POOL, lvm->uuid, name, "thin");
	struct thin_sizes sizes = { 0 };
	int ret = plan_pool(lvm, ROOT_BYTES, &sizes);

	lv.bytes = sizes.data;
	return ret ?: lv_create_thin_pool(&lv, sizes.metadata);
}

int thin_restore_pool(struct thin *t, const char *name)
{
	struct lvm lvm = { .vg = t->vg, .stale = true };

	if (t->name[0])
		return thin_activate(t, NULL);
	t->read_at = 0;
	memcpy(lvm.uuid, t->pool, sizeof(lvm.uuid));
	return lvm_refresh(&lvm) ?: thin_make_pool(&lvm, name);
}

int thin_remove_all(const struct vg *vg, const u8 *pool)
{
	struct lvm_listing l __listing = { 0 };
	int ret = lvm_list(&l, vg);

	for_each_lv(lv, &l)
		if (lv->kind == LV_THIN_POOL && !memcmp(lv->pool, pool, sizeof(lv->pool)))
			ret = lv_remove(LVS(lv));
	return ret;
}

int thin_activate(struct thin *t, const struct lv *lv)
{
	const struct lv *lvs[SIGHT_COPIES + 2] = { NULL };
	u32 nr = 0;

	if (t->name[0])
		lvs[nr++] = &t->thin_pool;
	for (const struct lv *copy = t->lv; copy < t->lv + t->nr; copy++)
		if (!lv || copy == lv)
			lvs[nr++] = copy;
	t->read_at = 0;
	return lv_set_active(lvs, true);
}

/* ---- copies ---- */

static struct lv describe(const struct thin *t, enum lv_kind kind, const char *name, const u8 *uuid,
			  u64 bytes)
{
	char suffix[37];
	struct lv lv;

	/* A deleted volume of the same name may still be here. */
	format_uuid(uuid, suffix)[8] = 0;
	lv = lv_describe(&t->vg, kind, t->pool, name, suffix);
	memcpy(lv.uuid, uuid, sizeof(lv.uuid));
	strcpy(lv.thin, t->thin_pool.path);
	lv.bytes = bytes;
	return lv;
}

/* Make @lv, as a snapshot of @origin unless that is NULL. */
static int create(struct thin *t, const struct lv *lv, const struct lv *origin)
{
	int ret;

	if (t->space.trouble == THIN_CROWDED)
		return fail(REFUSED(NO_ROOM), "the metadata of volume group '%s' has no room for another logical "
			    "volume", t->vg.name);
	if (!t->name[0] && !t->witness)
		return fail(EXIT_ERROR, "volume group '%s' has no thin pool", t->vg.name);
	/* It would get the tag of a suspect, together with those from before the repair. */
	if (t->old_metadata.path[0] && !t->old_metadata.noted)
		return fail(EXIT_ERROR, "the thin pool %s was repaired, and LVM has not tagged its volumes yet",
			    t->name);
	ret = check_new(t, lv) ?: t->witness ? EXIT_OK : check_tools();
	if (ret)
		return ret;
	ret = changed(t, origin ? lv_snapshot(lv, origin) : lv_create(lv));
	if (!ret)
		remember(t, lv);
	else if (lv->kind == LV_SNAPSHOT)
		lv_refresh(origin);
	return ret;
}

int thin_create(struct thin *t, const char *name, const u8 *uuid, u64 bytes, struct lv *made)
{
	*made = describe(t, LV_COPY, name, uuid, round_up(bytes, MIB));
	return create(t, made, NULL);
}

int thin_create_log(struct thin *t, const char *name, const u8 *uuid, u64 bytes, struct lv *made)
{
	/* The group has less room afterwards. */
	t->read_at = 0;
	*made = describe(t, LV_DRAFT, name, uuid, round_up(bytes, t->vg.extent));
	return create(t, made, NULL);
}

int thin_extend(struct thin *t, const struct lv *lv, u64 bytes)
{
	t->read_at = 0;
	return lv_extend(lv, round_up(bytes, MIB));
}

int thin_suspect(struct thin *t, const struct lv *lv, enum suspicion why)
{
	struct lv as = *lv;
	int ret;

	as.suspicion = why;
	ret = changed(t, lv_retag(LVS(lv), &as));
	if (!ret)
		*(struct lv *)lv = as;
	return ret;
}

int thin_note_repair(struct thin *t)
{
	struct lv as = t->old_metadata;
	int ret;

	as.noted = true;
	t->read_at = 0;
	ret = lv_retag(LVS(&t->old_metadata), &as);
	t->old_metadata.noted = !ret;
	return ret;
}

static void forget(struct thin *t, const struct lv *lv)
{
	if (lv->kind == LV_COPY)
		t->lv[lv - t->lv] = t->lv[--t->nr];
	else
		t->snapshot[lv - t->snapshot] = t->snapshot[--t->nr_snapshots];
}

int thin_remove(struct thin *t, const struct lv *lv)
{
	int ret = lv_remove(LVS(lv));

	/* Report the room together with the removal, because the next command may need it. */
	t->read_at = 0;
	if (!ret)
		forget(t, lv);
	return ret;
}

/* ---- snapshots ---- */

int thin_snapshot(struct thin *t, const struct lv *origin, const char *name, const u8 *uuid)
{
	struct lv lv = describe(t, LV_SNAPSHOT, name, uuid, origin->bytes);

	return create(t, &lv, origin);
}

/* A listing waits for an LVM that still works, so it does not show what that has suspended. */
void thin_resume(struct thin *t)
{
	for (struct lv *lv = t->lv; lv < t->lv + t->nr; lv++) {
		if (lv->suspended)
			lv_refresh(lv);
		lv->suspended = false;
	}
}

int thin_set_active(struct thin *t, const struct lv *snapshot, bool active)
{
	return changed(t, lv_set_active(LVS(snapshot), active));
}

int thin_draft(struct thin *t, const struct lv *snapshot, const char *name, const u8 *uuid,
	       struct lv *made)
{
	*made = describe(t, LV_DRAFT, name, uuid, snapshot->bytes);
	return create(t, made, snapshot);
}

int thin_finish(struct thin *t, const u8 *uuid)
{
	const struct lv *draft = thin_find_snapshot(t, uuid);
	struct lv copy;
	int ret;

	if (!draft)
		return fail(EXIT_ERROR, "LVM does not list the draft of a clone");
	copy = *draft;
	copy.kind = LV_COPY;
	ret = changed(t, lv_retag(LVS(draft), &copy));
	if (ret)
		return ret;
	forget(t, draft);
	remember(t, &copy);
	return EXIT_OK;
}
