// SPDX-License-Identifier: GPL-2.0
/*
 * Writes wait during a pause, so only LVM works in it.  All that needs the catalog comes before or
 * after.  Only the check makes a snapshot safe: one that is too early or too late is freed.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../../backup/frozen.h"
#include "../../cluster/pause.h"
#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/text.h"
#include "../local/store.h"
#include "../plan/chores.h"
#include "../plan/snapshot.h"
#include "take.h"

#define WAIT_MS		40000	/* for the pause; then other chores get their turn */
#define AGAIN_MS	200

/* The snapshots of one attempt that this machine takes. */
struct taking {
	u32 nr;
	struct pool_snapshot snap[MOMENT_VOLUMES];
	bool failed[MOMENT_VOLUMES];
	char error[POOL_ERROR];
};

/* ---- taking ---- */

static int enter_ready(struct pool *p, void *arg)
{
	struct taking *t = arg;

	t->nr = 0;
	catalog_for_each(r, p->catalog, RECORD_SNAPSHOT)
		if (t->nr < ARRAY_SIZE(t->snap) && snapshot_is_due(p->sight, &r->snapshot) &&
		    order_take(p->catalog, r->snapshot.uuid, p->self, TAKE_READY))
			t->snap[t->nr++] = r->snapshot;
	return EXIT_OK;
}

/* Return false if it is too early, or of no use.  A late one counts if nobody has written since. */
static bool await_pause(struct pool *p, const struct pool_snapshot *snap, u64 until)
{
	const struct group *group = POOLED_GROUP(p->name, snap->group);

	while (now_ms() < until) {
		int err = pause_await(p->nl, group, snap->moment, p->self);
		const struct pool_snapshot *now;

		if (!err || err == -ESTALE)
			return true;
		now = store_try_read(p) ? NULL : catalog_snapshot(p->catalog, snap->uuid);
		if (!now || now->state != SNAPSHOT_ASKED)
			return now && now->state != SNAPSHOT_DELETED;
		if (err != -ETIMEDOUT)
			usleep(AGAIN_MS * 1000);
	}
	return false;
}

static int take_one(struct pool *p, const struct pool_snapshot *snap)
{
	const struct lv *origin = thin_find(p->thin, snap->group);
	char name[2 * RAFTBLK_NAME_LEN + 8];

	snprintf(name, sizeof(name), "%s-%s+snap", p->name, snap->volume);
	return origin ? thin_snapshot(p->thin, origin, name, snap->uuid) :
			fail(EXIT_ERROR, "LVM does not list the copy of %s/%s", p->name, snap->volume);
}

/* A taker that was refused looks like a late one.  So its machine's error names the attempt. */
static char *label_error(const struct pool_snapshot *snap, const char *error, char text[POOL_ERROR])
{
	text[0] = 0;
	text_add(text, POOL_ERROR, "snapshot %08x: %s", (u32)snap->moment, error);
	return text;
}

bool take_was_refused(const struct catalog *c, const struct pool_snapshot *snap)
{
	char label[POOL_ERROR];

	label_error(snap, "", label);
	catalog_for_each(r, c, RECORD_MACHINE)
		if (strstr(r->machine.error, label))
			return true;
	return false;
}

static int enter_failed(struct pool *p, void *arg)
{
	struct pool_machine *own = catalog_machine(p->catalog, p->self);
	const struct taking *t = arg;

	if (own)
		strcpy(own->error, t->error);
	for (u32 i = 0; i < t->nr; i++)
		if (t->failed[i])
			order_take(p->catalog, t->snap[i].uuid, p->self, TAKE_FAILED);
	return EXIT_OK;
}

int take_snapshots(struct pool *p)
{
	u64 until = now_ms() + WAIT_MS;
	struct taking t = { .nr = 0 };
	int ret = store_change(p, enter_ready, &t);

	if (ret)
		return ret;
	for (u32 i = 0; i < t.nr; i++)
		if (!await_pause(p, &t.snap[i], until))
			return now_ms() < until ? EXIT_OK :
			       fail(EXIT_TIMEOUT, "%s/%s@%s: its pause has not begun", p->name,
				    t.snap[i].volume, t.snap[i].name);
	for (u32 i = 0; i < t.nr; i++) {
		t.failed[i] = take_one(p, &t.snap[i]);
		ret = t.failed[i] ? EXIT_ERROR : ret;
	}
	for (const struct pool_snapshot *snap = t.snap; snap < t.snap + t.nr; snap++)
		pause_done(p->nl, POOLED_GROUP(p->name, snap->group), snap->moment, p->self);
	if (t.nr)
		memory_note_snapshot(p->memory, ret, now_ms());
	if (ret) {
		snprintf(fail_last, FAIL_LAST, "%s", label_error(t.snap, fail_last, t.error));
		store_change(p, enter_failed, &t);
	}
	return ret;
}

/* ---- checking ---- */

/**
 * struct verdict - the result of a check
 * @size: that of the volume in the snapshot; 0 if it does not count
 * @machine: this machine's node id when it took the snapshot
 */
struct verdict {
	struct pool_snapshot snap;
	u64 size;
	u32 machine;
};

static void judge(const struct lv *lv, struct verdict *v)
{
	static struct frozen f;

	if (!frozen_open(&f, lv->path) && find_ends_at(&f.find, v->snap.end) &&
	    !memcmp(f.find.super.uuid, v->snap.group, sizeof(v->snap.group))) {
		const struct raftblk_config *c = &f.find.config;

		v->size = f.find.sectors * 512;
		v->machine = c->member[raftblk_config_find(c, f.find.super.node_id)].machine;
	}
	frozen_close(&f);
}

static int enter_verdict(struct pool *p, void *arg)
{
	const struct verdict *v = arg;
	struct pool_snapshot *snap = catalog_snapshot(p->catalog, v->snap.uuid);

	if (order_take(p->catalog, v->snap.uuid, p->self, v->size ? TAKE_HAS : TAKE_FAILED) &&
	    v->size) {
		snap->size = v->size;
		snapshot_taker(snap, p->self)->was = v->machine == p->self ? 0 : v->machine;
	}
	return EXIT_OK;
}

int take_check(struct pool *p, const u8 *uuid)
{
	struct verdict v = { .snap = *catalog_snapshot(p->catalog, uuid) };
	const struct lv *lv = thin_find_snapshot(p->thin, uuid);
	int ret;

	if (!lv)
		return fail(EXIT_ERROR, "LVM does not list a snapshot of %s/%s", p->name, v.snap.volume);
	ret = thin_set_active(p->thin, lv, true);
	if (ret)
		return ret;
	judge(lv, &v);
	/* Release 0.3 would take the record with the former node id for damaged. */
	if (v.size && v.machine != p->self && !p->sight->upgraded) {
		memory_put_off(p->memory, uuid, CHORE_CHECK, now_ms());
		return thin_set_active(p->thin, lv, false);
	}
	ret = thin_set_active(p->thin, lv, false);
	/* A failed read must not cost a snapshot that was good. */
	if (!ret && !v.size && v.snap.state == SNAPSHOT_GOOD &&
	    snapshot_taker(&v.snap, p->self)->take == TAKE_ASKED)
		return fail(REFUSED(DAMAGED), "%s/%s@%s cannot be read whole here, so it does not count. 'raftblk "
			    "snapshot delete %s/%s@%s --on %s' frees it", p->name, v.snap.volume, v.snap.name,
			    p->name, v.snap.volume, v.snap.name, pool_host(p, p->self));
	ret = ret ?: store_change(p, enter_verdict, &v);
	if (!ret) {
		printf("%s/%s@%s: %s\n", p->name, v.snap.volume, v.snap.name,
		       v.size ? "took it" : "its copy was not at the moment of the pause, so it does not count");
		fflush(stdout);
	}
	return ret;
}
