// SPDX-License-Identifier: GPL-2.0
/* Deleting snapshots, by name, on one machine, or as the oldest of a series. */
#include <errno.h>
#include <stdio.h>
#include <time.h>

#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../lib/terminal.h"
#include "../local/store.h"
#include "../plan/snapshot.h"
#include "admin.h"

#define FREE_MS		60000

static bool is_to_free(const struct pool_snapshot *snap, const struct taker *t)
{
	if (snap->state == SNAPSHOT_DELETED)
		return t->take != TAKE_ASKED;
	return snap->state == SNAPSHOT_GOOD && t->take == TAKE_FAILED;
}

static u32 count_unfreed(const struct pool *p)
{
	u32 nr = 0;

	catalog_for_each(r, p->catalog, RECORD_SNAPSHOT)
		snapshot_for_each_taker(t, &r->snapshot)
			nr += is_to_free(&r->snapshot, t) && sight_hears(p->sight, t->machine);
	return nr;
}

void snapshots_await_freed(struct pool *p)
{
	u64 until = now_ms() + FREE_MS;
	u32 all = count_unfreed(p), left = all;

	while (left && now_ms() < until) {
		progress_show("freeing snapshots", all - min(all, left), all, false);
		if (pool_poll(p))
			left = count_unfreed(p);
	}
	progress_end();
}

static int enter_deletion(struct pool *p, void *arg)
{
	const struct pool_snapshot *snap = arg;

	return !order_snapshot_delete(p->catalog, snap->uuid) ? EXIT_OK :
	       fail(REFUSED(IN_USE), "a volume is being made from %s/%s@%s; 'raftblk status %s' shows how far it "
		    "is", p->name, snap->volume, snap->name, p->name);
}

int snapshot_delete(struct pool *p, struct pool_snapshot *snap)
{
	return store_change(p, enter_deletion, snap);
}

struct giving_up {
	const struct pool_snapshot *snap;
	u32 nr;
	u32 machine;
};

static int enter_giving_up(struct pool *p, void *arg)
{
	const struct giving_up *g = arg;

	for (const struct pool_snapshot *snap = g->snap; snap < g->snap + g->nr; snap++) {
		int err = order_snapshot_give_up(p->catalog, p->sight, snap->uuid, g->machine);

		if (err == -EBUSY)
			return fail(REFUSED(IN_USE), "%s/%s@%s is still being taken, or a volume is being made "
				    "from it; try again later", p->name, snap->volume, snap->name);
		if (err)
			return fail(REFUSED(LAST_COPY), "no machine that answers, except %s, has %s/%s@%s. To "
				    "delete the snapshot, leave out --on", pool_host(p, g->machine), p->name,
				    snap->volume, snap->name);
	}
	return EXIT_OK;
}

int snapshots_give_up(struct pool *p, const struct pool_snapshot *snap, u32 nr, u32 machine)
{
	return store_change(p, enter_giving_up, &(struct giving_up){ snap, nr, machine });
}

/* @pruned: the records that it has deleted */
struct pruning {
	const struct pool_snapshot *snap;
	u32 nr;
	const struct retention *keep;
	bool pruned[CATALOG_RECORDS];
};

static int enter_pruning(struct pool *p, void *arg)
{
	struct pruning *c = arg;

	catalog_for_each(r, p->catalog, RECORD_SNAPSHOT)
		c->pruned[r - p->catalog->record] = r->snapshot.state != SNAPSHOT_DELETED;
	for (u32 i = 0; i < c->nr; i++) {
		if (retention_is_by_age(c->keep))
			order_snapshot_prune_by_age(p->catalog, &c->snap[i], c->keep);
		else
			order_snapshot_prune(p->catalog, &c->snap[i], c->keep->last);
	}
	catalog_for_each(r, p->catalog, RECORD_SNAPSHOT)
		c->pruned[r - p->catalog->record] &= r->snapshot.state == SNAPSHOT_DELETED;
	return EXIT_OK;
}

static u32 tell_pruned(const struct pool *p, const struct pruning *c, FILE *to, const char *verb)
{
	u32 nr = 0;

	catalog_for_each(r, p->catalog, RECORD_SNAPSHOT) {
		if (!c->pruned[r - p->catalog->record])
			continue;
		fprintf(to, "%s/%s@%s %s deleted, because of --keep %s\n", p->name, r->snapshot.volume,
			r->snapshot.name, verb, c->keep->text);
		nr++;
	}
	return nr;
}

int snapshots_prune(struct pool *p, const struct pool_snapshot *snap, u32 nr,
		    const struct retention *keep)
{
	struct pruning c = { .snap = snap, .nr = nr, .keep = keep };
	int ret = store_change(p, enter_pruning, &c);

	if (!ret)
		tell_pruned(p, &c, stderr, "is");
	return ret;
}

int snapshots_preview(struct pool *p, struct pool_snapshot *snap, u32 nr,
		      const struct retention *keep)
{
	int ret = EXIT_OK;

	for (struct pool_snapshot *s = snap; !ret && s < snap + nr; s++) {
		struct pruning c = { .snap = s, .nr = 1, .keep = keep };

		random_uuid(s->uuid);
		s->time = time(NULL) * 1000000000ULL;
		ret = store_read(p) ?:
		      pool_refused(p, s->volume, snapshot_imagine(p->catalog, s)) ?:
		      enter_pruning(p, &c);
		if (!ret && !tell_pruned(p, &c, stdout, "would be"))
			printf("%s/%s: the next snapshot would delete nothing\n", p->name, s->volume);
	}
	return ret;
}
