// SPDX-License-Identifier: GPL-2.0
/* snapshot: the command line for the snapshots of a pool's volumes. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../lib/text.h"
#include "../pool/admin/admin.h"
#include "../pool/local/store.h"
#include "../pool/plan/snapshot.h"
#include "../view/table.h"
#include "parse.h"
#include "verbs.h"

#define KEEP_MAX	1000
#define EVERY_DEFAULT	3600	/* seconds */
#define TIMER_SERIES	"auto"	/* as in raftblk-snapshot@.service.  A person takes another name */

/* ---- list ---- */

static const char *state_of(const struct pool_snapshot *snap)
{
	return snap->state != SNAPSHOT_GOOD ? "new" : snapshot_count(snap, TAKE_HAS) ? "ok" : "lost";
}

static void add_json(struct json_object *list, const struct pool *p,
		     const struct pool_snapshot *snap)
{
	struct json_object *j = j_append(list), *machines;

	j_set_str(j, "volume", snap->volume);
	j_set_str(j, "name", snap->name);
	j_set_str(j, "uuid", UUID_TEXT(snap->uuid));
	j_set_str(j, "state", state_of(snap));
	j_set_u64(j, "time", snap->time / 1000000000);
	j_set_u64(j, "size", snap->size);
	j_set_bool(j, "scheduled", snap->scheduled);
	j_set_bool(j, "has_majority", snapshot_has_majority(p->catalog, p->sight, snap));
	machines = j_array(j, "machines");
	snapshot_for_each_taker(t, snap)
		if (t->take == TAKE_HAS)
			json_object_array_add(machines, json_object_new_uint64(t->machine));
}

static void add_row(struct table *table, const struct pool *p, const struct pool_snapshot *snap)
{
	const char *before = "";

	table_row(table, strcmp(state_of(snap), "lost") ? NULL : "red");
	table_add(table, 0, "%s/%s@%s", p->name, snap->volume, snap->name);
	table_add(table, 1, "%s", TIME_TEXT(snap->time));
	table_add(table, 2, "%s", SIZE_TEXT(snap->size));
	if (strcmp(state_of(snap), "ok")) {
		table_add(table, 3, snap->state == SNAPSHOT_GOOD ? "no machine: it is lost" : "being taken");
		return;
	}
	snapshot_for_each_taker(t, snap) {
		if (t->take != TAKE_HAS)
			continue;
		table_add(table, 3, "%s%s%s", before, pool_host(p, t->machine),
			  sight_hears(p->sight, t->machine) ? "" : " (away)");
		before = ", ";
	}
}

static int oldest_first(const void *a, const void *b)
{
	const struct pool_snapshot *const *one = a, *const *other = b;

	return strverscmp((*one)->volume, (*other)->volume) ?:
	       ((*one)->serial > (*other)->serial) - ((*one)->serial < (*other)->serial);
}

static void print_list(const struct pool *p, const struct pool_snapshot **snap, u32 nr, bool json)
{
	struct json_object *list;
	struct table table;

	qsort(snap, nr, sizeof(*snap), oldest_first);
	if (json) {
		list = json_object_new_array();
		for (u32 i = 0; i < nr; i++)
			add_json(list, p, snap[i]);
		j_print(list);
	} else if (nr) {
		table = TABLE("SNAPSHOT", "TAKEN", "SIZE", "ON");
		for (u32 i = 0; i < nr; i++)
			add_row(&table, p, snap[i]);
		table_print(&table);
	} else {
		puts("There is no snapshot; 'raftblk snapshot create' takes one.");
	}
}

static int list_in(const struct target *t, const struct args *a)
{
	struct pool *p = t->pool;
	const char *volume = t->kind == TARGET_POOLED ? t->name : NULL;
	const struct pool_snapshot *snap[CATALOG_RECORDS];
	int ret = store_read(p);
	u32 nr = 0;

	catalog_for_each(r, p->catalog, RECORD_SNAPSHOT)
		if (r->snapshot.state != SNAPSHOT_DELETED &&
		    (!volume || !strcmp(r->snapshot.volume, volume)))
			snap[nr++] = &r->snapshot;
	if (!ret && !nr && volume && !catalog_named(p->catalog, volume))
		ret = pool_refused(p, volume, -ENOENT);
	if (!ret)
		print_list(p, snap, nr, a->opt[OPT_JSON]);
	return ret;
}

/* ---- delete ---- */

static int delete_on(struct pool *p, const struct args *a, const struct pool_snapshot *snap)
{
	u32 machine = 0;
	int ret = pool_find_machine(p, a->opt[OPT_ON], &machine) ?:
		  snapshots_give_up(p, snap, a->nr_pos - 1, machine);

	for (int i = 1; !ret && i < a->nr_pos; i++)
		printf(snapshot_taker(&snap[i - 1], machine) ?
		       "snapshot '%s' is deleted on %s, and stays on the other machines\n" :
		       "snapshot '%s' is not on %s, so nothing was deleted\n",
		       a->pos[i], pool_host(p, machine));
	return ret;
}

static int delete_everywhere(struct pool *p, const struct args *a, struct pool_snapshot *snap)
{
	int ret = EXIT_OK;

	for (int i = 1; !ret && i < a->nr_pos; i++) {
		ret = snapshot_delete(p, &snap[i - 1]);
		if (!ret)
			printf("snapshot '%s' is deleted\n", a->pos[i]);
	}
	return ret;
}

/* A mistake in the last name must not come to light when the first snapshot is gone. */
static int delete_in(const struct target *t, const struct args *a)
{
	struct pool *p = t->pool;
	struct pool_snapshot snap[MOMENT_VOLUMES];
	int ret = pool_check_member(p);

	for (int i = 1; !ret && i < a->nr_pos; i++)
		ret = parse_snapshot_in(p, a->pos[i], &snap[i - 1]) ?:
		      snapshot_find_any(p, &snap[i - 1]);
	ret = ret ?: a->opt[OPT_ON] ? delete_on(p, a, snap) : delete_everywhere(p, a, snap);
	if (!ret)
		snapshots_await_freed(p);
	return ret;
}

/* ---- create, rollback ---- */

static int make_series(struct pool_snapshot *snap)
{
	snap->series = strlen(snap->name);
	return snap->series + STAMP_LEN < RAFTBLK_NAME_LEN ? EXIT_OK :
	       fail(EXIT_USAGE, "--keep adds the time to '%s', so that can have %u characters at most",
		    snap->name, RAFTBLK_NAME_LEN - 1 - STAMP_LEN);
}

/* Parse @text into @snap, which follows the snapshots from @first on. */
static int parse_new(const struct pool *p, const char *text, bool in_series,
		     const struct pool_snapshot *first, struct pool_snapshot *snap)
{
	int ret = parse_snapshot_in(p, text, snap);

	if (ret)
		return ret;
	for (const struct pool_snapshot *other = first; other < snap; other++)
		if (!strcmp(other->volume, snap->volume))
			return fail(EXIT_USAGE, "%s/%s is named twice", p->name, snap->volume);
	return in_series ? make_series(snap) : EXIT_OK;
}

static int take(struct pool *p, struct pool_snapshot *snap, u32 nr,
		struct snapshot_purpose purpose, bool dry_run)
{
	int ret;

	if (dry_run)
		return snapshots_preview(p, snap, nr, &purpose.keep);
	ret = snapshots_take(p, snap, nr, purpose);
	return ret || !purpose.keep.text ? ret : snapshots_prune(p, snap, nr, &purpose.keep);
}

static int create_in(const struct target *t, const struct args *a)
{
	struct pool_snapshot snap[MOMENT_VOLUMES];
	struct snapshot_purpose purpose = { };
	int ret = parse_keep(a->opt[OPT_KEEP], KEEP_MAX, &purpose.keep) ?:
		  pool_check_member(t->pool);
	u32 nr = a->nr_pos - 1;

	for (u32 i = 0; !ret && i < nr; i++)
		ret = parse_new(t->pool, a->pos[i + 1], purpose.keep.text, snap, &snap[i]);
	return ret ?: take(t->pool, snap, nr, purpose, a->opt[OPT_DRY_RUN]);
}

static int rollback_in(const struct target *t, const struct args *a)
{
	struct pool *p = t->pool;
	struct pool_snapshot snap;

	return pool_check_member(p) ?: parse_snapshot_in(p, a->pos[1], &snap) ?:
	       snapshot_find(p, &snap) ?: snapshot_rollback(p, &snap, a->opt[OPT_FORCE]);
}

/* ---- create for a whole pool ---- */

/* @snap: has the name of the series */
struct schedule {
	struct pool_snapshot snap;
	struct snapshot_purpose purpose;
	bool dry_run;
};

static int take_if_due(struct pool *p, const struct pool_volume *v, const void *arg)
{
	const struct schedule *s = arg;
	struct pool_snapshot snap = s->snap;
	int ret = SNAPSHOT_NOT_DUE;

	strcpy(snap.volume, v->name);
	snap.time = time(NULL) * 1000000000ULL;
	if (s->dry_run || series_is_due(p->catalog, &snap, s->purpose.every))
		ret = take(p, &snap, 1, s->purpose, s->dry_run);
	if (ret != SNAPSHOT_NOT_DUE)
		return ret;
	printf("%s/%s: no snapshot is due\n", p->name, snap.volume);
	return EXIT_OK;
}

/* As in: create POOL@SNAP --keep N */
static bool is_for_pool(const struct args *a)
{
	return a->nr_pos == 2 && a->opt[OPT_KEEP] && !strchr(a->pos[1], '/') &&
	       strchr(a->pos[1], '@');
}

static int create_for_pool(struct target *t, const struct args *a)
{
	struct schedule s = { .purpose.every = EVERY_DEFAULT, .dry_run = a->opt[OPT_DRY_RUN] };
	char *series = FORMAT("%s", a->pos[1]), *pool = strsep(&series, "@");
	const char *why = name_problem(pool) ?: snapshot_name_problem(series);
	int ret;

	if (why)
		return fail(EXIT_USAGE, "'%s': %s", a->pos[1], why);
	strcpy(s.snap.name, series);
	s.purpose.scheduled = !strcmp(series, TIMER_SERIES);
	if (make_series(&s.snap) || parse_keep(a->opt[OPT_KEEP], KEEP_MAX, &s.purpose.keep) ||
	    (a->opt[OPT_EVERY] && parse_every(a->opt[OPT_EVERY], &s.purpose.every)))
		return EXIT_USAGE;
	target_set_name(t, pool);
	ret = target_open_pool(t) ?: pool_check_member(t->pool);
	if (!ret && s.purpose.scheduled && !s.dry_run)
		ret = pool_sweep_expects(t->pool, a->opt[OPT_EXCEPT], BY_SNAPSHOT, s.purpose.every);
	return ret ?: pool_sweep(t->pool, a->opt[OPT_EXCEPT], take_if_due, &s);
}

/* ---- the verb ---- */

static const struct action {
	const char *name;
	const char *args;
	int most;
	int (*run)(const struct target *t, const struct args *a);
} actions[] = {
	{ "create", "POOL/NAME@SNAP... [--keep N [--dry-run]]", MOMENT_VOLUMES, create_in },
	{ "list", "POOL[/NAME] [--json]", 1, list_in },
	{ "delete", "POOL/NAME@SNAP... [--on NODE]", MOMENT_VOLUMES, delete_in },
	{ "rollback", "POOL/NAME@SNAP [--force]", 1, rollback_in },
};

static int run_snapshot(struct target *t, const struct args *a)
{
	const struct action *action = find_named(actions, a->pos[0]);
	char pool[RAFTBLK_NAME_LEN];
	struct pool_snapshot first;
	struct retention keep;

	if (!action)
		return fail(EXIT_USAGE, "unknown action '%s'; try create, list, delete or rollback", a->pos[0]);
	if (a->nr_pos < 2 || a->nr_pos > 1 + action->most ||
	    (a->opt[OPT_KEEP] && action->run != create_in) ||
	    (a->opt[OPT_DRY_RUN] && !a->opt[OPT_KEEP]) ||
	    (a->opt[OPT_ON] && action->run != delete_in) ||
	    (a->opt[OPT_FORCE] && action->run != rollback_in))
		return fail(EXIT_USAGE, "usage: raftblk snapshot %s %s", action->name, action->args);
	if (is_for_pool(a))
		return create_for_pool(t, a);
	if (a->opt[OPT_EVERY] || a->opt[OPT_EXCEPT])
		return fail(EXIT_USAGE, "--%s is for a whole pool, as in 'create tank@auto --keep 24'",
			    a->opt[OPT_EVERY] ? "every" : "except");
	if (parse_keep(a->opt[OPT_KEEP], KEEP_MAX, &keep))
		return EXIT_USAGE;
	if (action->run != list_in) {
		if (parse_snapshot(a->pos[1], pool, &first))
			return EXIT_USAGE;
		target_set_name(t, pool);
	}
	return target_open_pool(t) ?: action->run(t, a);
}

static const struct opt snapshot_opts[] = {
	{ OPT_KEEP, "keep", "N", "add the time to the name, and keep only the newest N of that name", FOR_ALL },
	{ OPT_DRY_RUN, "dry-run", NULL, "take none, and show what --keep would delete after one", FOR_ALL },
	{ OPT_EVERY, "every", "TIME", "for a pool: one snapshot in each such period; 1h by default", FOR_POOL },
	OPT_DEF_EXCEPT,
	{ OPT_ON, "on", "NODE", "delete only on this machine, to make room there", FOR_ALL },
	{ OPT_FORCE, "force", NULL, "roll back even if the volume has fewer copies afterwards", FOR_ALL },
	{ OPT_YES, "yes", NULL, "accepted as by other commands; this one never asks", FOR_ALL },
	OPT_DEF_JSON,
	OPT_END
};

const struct verb snapshot_verb = {
	.name = "snapshot", .args = "create|list|delete|rollback POOL/NAME@SNAP...",
	.min = 1, .max = 1 + MOMENT_VOLUMES,
	.summary = "keep a moment of a pool's volume, or go back to one",
	.opts = snapshot_opts, .on = { run_snapshot }, .pools = POOLS_BY_FULL_NAME,
	.help =
	"create POOL/NAME@SNAP...    take snapshots of up to 7 volumes, all at one moment\n"
	"create POOL@SNAP --keep N   take one of each volume that has none of this hour\n"
	"list POOL[/NAME]            show them, and which machines have each\n"
	"delete POOL/NAME@SNAP...    free them; their clones stay\n"
	"rollback POOL/NAME@SNAP     give the volume the content of the snapshot\n"
	"\n"
	"A snapshot has what a power cut would leave. The volume may be in use; its writes\n"
	"wait for less than 3 s, unless the disks of most copies hang. 'raftblk create\n"
	"POOL/NEW --from POOL/NAME@SNAP' makes a volume from it. Snapshots stay on their\n"
	"machines: a copy that is rebuilt has none.\n"
	"\n"
	"For a rollback, no machine may have the volume open. Its present state is kept as the\n"
	"snapshot before-rollback-TIME. Then its mounts and its service start again, unless\n"
	"the service is paused. If the command is interrupted, run it again.\n"
	"\n"
	"--keep also takes ages, as in hourly=24,daily=7,weekly=4,monthly=12. It then keeps the\n"
	"first snapshot of each such period, and the newest.\n"
	"\n"
	"The unit raftblk-snapshot@$(systemd-escape POOL/NAME).timer takes one each hour, and\n"
	"keeps 24. raftblk-snapshot@POOL.timer does so for each volume, and may run on all\n"
	"machines. The snapshots of POOL@auto go with their volume.\n"
	"\n"
	"Example: raftblk snapshot create tank/db@monday tank/wal@monday",
};
