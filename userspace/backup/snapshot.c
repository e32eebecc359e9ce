// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../disk/scan.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "frozen.h"
#include "leftover.h"
#include "snapshot.h"

static int lock(struct backup_snapshot *s)
{
	s->lock = leftover_lock(s->name);
	if (s->lock >= 0)
		return EXIT_OK;
	if (s->lock == -EWOULDBLOCK)
		return fail(REFUSED(IN_PROGRESS), "another backup of %s runs on this machine", s->source->name);
	return fail(code_of(-s->lock), "cannot lock a file in /run: %s%s", strerror(-s->lock),
		    geteuid() ? "; run this as root" : "");
}

/* Those of other volumes go as well, because a deleted volume has no next backup. */
static int sweep(const struct backup_snapshot *s, struct lvm_listing *l)
{
	bool found = false;
	int ret = lvm_list(l, &s->lv.vg);

	for_each_lv(lv, l) {
		if (ret || lv->kind != LV_BACKUP)
			continue;
		found = true;
		if (!strcmp(lv_name(lv), s->name))
			ret = leftover_remove_locked(lv);
		else
			leftover_remove(lv);
	}
	return ret || !found ? ret : lvm_list(l, &s->lv.vg);
}

static int refuse_disk(const struct source *source)
{
	return fail(REFUSED(UNSUPPORTED), "this member of %s is on %s, which is no logical volume, so LVM cannot "
		    "make a snapshot. Use another member; backup.md has other ways", source->name,
		    source->path);
}

/* A thick snapshot leaves half of the free space to others.  LVM cuts what it can never use. */
static int take_origin(struct backup_snapshot *s, const struct lv *origin)
{
	const struct vg *vg = &origin->vg;

	s->origin = *origin;
	snprintf(s->lv.path, sizeof(s->lv.path), "/dev/%s/%s", vg->name, s->name);
	if (origin->thin[0])
		return snapshot_refuse_pool(s, snapshot_pool_too_full(s));
	s->lv.bytes = DIV_ROUND_UP(min(vg->free / 2, 2 * origin->bytes), vg->extent) * vg->extent;
	return s->lv.bytes ? EXIT_OK :
	       fail(REFUSED(NO_ROOM), "volume group '%s' has no room for a snapshot; 'vgextend %s DISK' adds a "
		    "disk", vg->name, vg->name);
}

static int find_origin(struct backup_snapshot *s, const struct lvm_listing *l)
{
	if (source_is_snapshot(s->source))
		return take_origin(s, &s->source->snapshot.lv);
	for_each_lv(lv, l)
		if (lv->active && lv->rdev == s->source->rdev)
			return take_origin(s, lv);
	return refuse_disk(s->source);
}

int snapshot_prepare(struct backup_snapshot *s, const struct source *source)
{
	struct lvm_listing l __listing = { 0 };

	*s = (struct backup_snapshot){ .source = source, .lock = -1, .lv.kind = LV_BACKUP };
	/* 'up' and udev know it by this name. */
	snprintf(s->name, sizeof(s->name), BACKUP_LV_PREFIX "%.8s", source->uuid);
	if (!lvm_group_of(source->path, &s->lv.vg))
		return refuse_disk(source);
	return lock(s) ?: sweep(s, &l) ?: find_origin(s, &l);
}

void snapshot_release(struct backup_snapshot *s)
{
	close(s->lock);
}

int snapshot_make(const struct backup_snapshot *s)
{
	int ret = lv_snapshot(&s->lv, &s->origin);

	if (ret)
		lv_refresh(&s->origin);
	else if (source_is_snapshot(s->source))	/* that has no device to ask before */
		ret = snapshot_refuse_pool(s, snapshot_pool_too_full(s));
	if (ret)
		snapshot_remove(s);
	return ret;
}

int snapshot_remove(const struct backup_snapshot *s)
{
	return !lv_remove(LVS(&s->lv)) ? EXIT_OK :
	       fail(EXIT_ERROR, "the snapshot may be left. The next backup removes it, and so does "
		    "'lvremove %s'", s->lv.path);
}

/* A pool may free the origin while its snapshot is being read. */
unsigned int snapshot_pool_too_full(const struct backup_snapshot *s)
{
	struct stat st;
	dev_t thin = stat(s->lv.path, &st) ? s->source->rdev : st.st_rdev;
	unsigned int percent = device_thin_pool_percent(thin);

	return percent < SNAPSHOT_THIN_PERCENT ? 0 : percent;
}

int snapshot_refuse_pool(const struct backup_snapshot *s, unsigned int percent)
{
	return !percent ? EXIT_OK :
	       fail(REFUSED(NO_ROOM), "the thin pool of %s is %u %% full, and a snapshot could fill it. "
		    "Enlarge it with 'lvextend', or use another member", lv_full_name(&s->origin), percent);
}

void snapshot_explain(const struct backup_snapshot *s)
{
	struct lvm_listing l __listing = { 0 };

	if (!s->lv.bytes || frozen_is_intact(s->lv.path))
		return;
	lvm_list(&l, &s->lv.vg);
	for_each_lv(lv, &l)
		if (lv->overflowed && !strcmp(lv->path, s->lv.path))
			fail(REFUSED(NO_ROOM), "the snapshot has overflowed, because its %s were too little for "
			     "what was written meanwhile. The volume is not harmed. A snapshot gets half of the "
			     "free space, so run 'vgextend %s DISK', or try when less is written",
			     SIZE_TEXT(s->lv.bytes), lv->vg.name);
}
