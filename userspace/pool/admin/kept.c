// SPDX-License-Identifier: GPL-2.0
/*
 * A copy with other voters needs little here.  It has its own votes, its group notices if it is an
 * older image, and the module corrects its machine.  An only copy has had just the root for that
 * check.  So it needs the user's word, and the catalog must show no other copy.
 */
#include <stdio.h>
#include <string.h>

#include "../../disk/identity.h"
#include "../../lib/error.h"
#include "../../lib/text.h"
#include "../../port/format_user.h"
#include "../local/copy.h"
#include "../local/rescue_lvm.h"
#include "../local/store.h"
#include "../plan/snapshot.h"
#include "kept.h"

/* ---- before the join ---- */

/* A copy keeps the home that it was made with.  So one that belongs here speaks for the disk. */
static bool is_of_other_machine(const struct lvm_listing *l, const struct lv *thin)
{
	struct raftblk_super s;
	struct raftblk_home here;
	bool other = false;

	for_each_lv(lv, l) {
		if ((lv->kind != LV_COPY && lv->kind != LV_ROOT) ||
		    memcmp(lv->pool, thin->pool, sizeof(lv->pool)) || copy_read_super(lv, &s))
			continue;
		home_here(lv->path, &here);
		if (!raftblk_home_is_other(&s.home, &here))
			return false;
		other = true;
	}
	return other;
}

/* A copy that runs has passed the check of the old root.  A suspect one does not start. */
static bool is_unchecked(struct nl *nl, const struct lv *lv, u32 machine)
{
	struct nl_volume *up __put = lv->active ? device_volume(nl, lv->rdev) : NULL;

	return !up && !lv->suspicion && !lv->begun && copy_alone_on(lv) == machine;
}

int kept_check(struct nl *nl, struct lvm_listing *l, const struct lv *thin, u32 machine)
{
	int ret = stock_activate(l, thin);
	bool is_foreign = !ret && is_of_other_machine(l, thin);
	u32 unchecked = 0;

	if (ret)
		return ret;
	for_each_lv(lv, l) {
		if (lv->kind != LV_COPY || memcmp(lv->pool, thin->pool, sizeof(lv->pool)))
			continue;
		/* It may be an only copy, and become readable before kept_adopt(). */
		if (!lv->active)
			return fail(REFUSED(DAMAGED), "nothing was done, because LVM cannot activate %s; see "
				    "\"A thin pool that has failed\" in " DOCUMENTS
				    "/recovery-thin.md", lv->path);
		if (!is_unchecked(nl, lv, machine))
			continue;
		fprintf(stderr, "%s is the only copy of its volume.\n", lv->path);
		unchecked++;
	}
	if (unchecked)
		fprintf(stderr, "Without the old root, nobody can check whether this disk was set back to an "
			"image or a backup. If it was, mark each of these with 'lvchange --addtag %s DEV', and "
			"run this command again. Such a copy starts only after a rescue.\n",
			lv_suspect_tag(SUSPECT_SET_BACK));
	if (is_foreign)
		return fail(REFUSED(EXISTS), "nothing was done, because %s was last used by another machine or "
			    "installation. If this machine is a copy of that one, it must not join. Only if the "
			    "disk was moved here, %sand that machine will never run again, add --force",
			    thin->path, unchecked ? "was not set back, " : "");
	return !unchecked ? EXIT_OK :
	       fail(EXIT_ERROR, "nothing was done. If this disk was not set back, add --force");
}

/* ---- after it ---- */

static bool votes_elsewhere(const struct pool_volume *v, u32 self)
{
	volume_for_each_place(place, v)
		if (place->machine != self && seen_votes(place->seen))
			return true;
	return false;
}

/* The leader's machine may have ordered another copy already.  This one has less to fetch. */
static void take_place(struct pool_volume *v, u32 self, bool alone)
{
	struct place *own;

	volume_for_each_place(place, v)
		if (place->machine != self && !seen_votes(place->seen) &&
		    !volume_wants(v, self) && volume_count_wanted(v) >= v->copies)
			place->wanted = false;
	own = volume_count_wanted(v) < v->copies ? volume_place_add(v, self) : NULL;
	if (!own)
		return;
	own->wanted = true;
	/* If the copy does not start, no leader says that it votes. */
	if (alone && !votes_elsewhere(v, self))
		own->seen = SEEN_BAD;
}

static int enter_places(struct pool *p, void *arg)
{
	(void)arg;
	for (u32 i = 0; i < p->sight->nr_copies; i++) {
		const struct sight_copy *copy = &p->sight->copy[i];
		struct pool_volume *v = catalog_volume(p->catalog, copy->uuid);

		if (!v || v->state != VOLUME_READY)
			continue;
		/* This was the only copy once, so the volume has gone on without it. */
		if (copy->alone && votes_elsewhere(v, p->self) &&
		    copy_alone_on(thin_find(p->thin, copy->uuid)))
			continue;
		take_place(v, p->self, copy->alone);
	}
	return EXIT_OK;
}

/* The catalog keeps a deletion only for the machines that it knows. */
static void tell_unlisted(const struct pool *p, const struct lv *lv)
{
	fprintf(stderr, "%s is not in the list of the pool '%s', as after a deletion. If nobody needs it, "
		"run 'lvremove %s'.\n", lv->path, p->name, lv->path);
}

int kept_adopt(struct pool *p, u32 machine)
{
	struct thin *t = p->thin;
	int ret = thin_refresh(t, p->uuid, p->root->path);

	/* pool_start() names a copy that stays inactive. */
	if (!ret && t->nr)
		thin_activate(t, NULL);
	ret = ret ?: pool_look(p) ?: store_change(p, enter_places, NULL);
	if (ret)
		return ret;
	for (const struct lv *lv = t->lv; lv < t->lv + t->nr; lv++) {
		const struct pool_volume *v = catalog_volume(p->catalog, lv->uuid);

		if (!v) {
			/* With this tag, tend does not start it, and a rescue can still use it. */
			ret = stock_begin(lv) ?: ret;
			tell_unlisted(p, lv);
		} else if (volume_wants(v, p->self) && !votes_elsewhere(v, p->self) &&
			   copy_alone_on(lv) == machine) {
			ret = copy_set_machine(lv, p->self) ?: ret;
		}
	}
	t->read_at = 0;
	for (const struct lv *lv = t->snapshot; lv < t->snapshot + t->nr_snapshots; lv++)
		if (lv->kind == LV_SNAPSHOT && !catalog_snapshot(p->catalog, lv->uuid))
			tell_unlisted(p, lv);
	return ret;
}
