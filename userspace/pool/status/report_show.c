// SPDX-License-Identifier: GPL-2.0
/* A report for people: the verdict, a table of machines, one of volumes, and the other notes. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../module/volume.h"
#include "../../view/finding.h"
#include "../../view/status.h"
#include "../../view/table.h"
#include "report_internal.h"

/* ---- machines ---- */

enum { MACHINE, NODE, MACHINE_STATE, COPIES, THIN, DATA, METADATA, PROMISED };

static void machine_row(struct table *t, const struct report *r, const struct sight_machine *m)
{
	const struct pool_machine *noted = catalog_machine(r->pool.catalog, m->id);
	bool filling = noted && max(noted->space.data, noted->space.metadata) >= POOL_WARN_PERCENT;

	table_row(t, m->away ? "red" : filling ? "yellow" : m->id == r->pool.self ? "bold" : NULL);
	table_add(t, MACHINE, "%s", pool_host(&r->pool, m->id));
	table_add(t, NODE, "%u%s", m->id, m->id == r->pool.root->leader ? " leader" : "");
	table_add(t, MACHINE_STATE, m->away ? "away" : "up");
	if (m->away && m->away_ms)
		table_add(t, MACHINE_STATE, " for %s", time_of(m->away_ms));
	if (noted && noted->witness)
		table_add(t, MACHINE_STATE, ", witness");
	if (noted && noted->drained)
		table_add(t, MACHINE_STATE, ", drained");
	if (noted && noted->profile.repaired)
		table_add(t, MACHINE_STATE, ", %" PRIu64 " block%s repaired", noted->profile.repaired,
			  noted->profile.repaired == 1 ? "" : "s");
	table_add(t, COPIES, "%u", catalog_copies(r->pool.catalog, m->id));
	table_add(t, PROMISED, "%s", SIZE_TEXT(catalog_promised(r->pool.catalog, m->id)));
	if (!noted || !noted->space.bytes) {
		for (int column = THIN; column <= METADATA; column++)
			table_add(t, column, "-");
		return;
	}
	table_add(t, THIN, "%s", SIZE_TEXT(noted->space.bytes));
	table_add(t, DATA, "%u %%", noted->space.data);
	table_add(t, METADATA, "%u %%", noted->space.metadata);
}

static void show_machines(const struct report *r)
{
	struct table t = TABLE("MACHINE", "NODE", "STATE", "COPIES", "THIN POOL", "USED", "METADATA",
			       "PROMISED");

	sight_for_each_machine(m, r->pool.sight)
		machine_row(&t, r, m);
	table_print(&t);
}

/* ---- volumes ---- */

enum { VOLUME, SIZE, USED, GOOD, PLACES, ATTACHED, VOLUME_STATE };

static void add_places(struct table *t, const struct report *r, const struct pool_volume *v)
{
	volume_for_each_part(p, v) {
		enum place_state state = judge_place(r->pool.sight, v, p);

		table_add(t, PLACES, "%s%s%s", p == v->place ? "" : ", ",
			  place_is_witness(v, p) ? "witness " : "", pool_host(&r->pool, p->machine));
		if (state != PLACE_GOOD && (p->wanted || state != PLACE_ABSENT))
			table_add(t, PLACES, " (%s)", report_place_name(state));
		else if (!volume_wants(v, p->machine))
			table_add(t, PLACES, " (leaving)");
	}
}

static void volume_row(struct table *t, const struct report *r, const struct pool_volume *v)
{
	struct finding f = judge_volume(&r->pool, v);
	enum raftblk_grade grade = raftblk_cause_grade(f.cause);

	table_row(t, grade ? health_states[grade].color : NULL);
	table_add(t, VOLUME, "%s", v->name);
	table_add(t, SIZE, "%s", SIZE_TEXT(v->size));
	table_add(t, USED, "%s", SIZE_TEXT(v->used));
	table_add(t, GOOD, "%u/%u", f.good, v->copies);
	add_places(t, r, v);
	for (u32 i = 0; i < v->nr_users; i++)
		table_add(t, ATTACHED, "%s%s", i ? ", " : "", pool_host(&r->pool, v->user[i]));
	if (!v->nr_users)
		table_add(t, ATTACHED, "-");
	table_add(t, VOLUME_STATE, "%s", v->state == VOLUME_READY ? health_states[grade].label :
					 v->state == VOLUME_DELETED ? "deleted" : "being made");
}

static int by_name(const void *a, const void *b)
{
	const struct pool_volume *const *one = a, *const *other = b;

	return strverscmp((*one)->name, (*other)->name);
}

u32 report_sort_volumes(const struct catalog *c, const struct pool_volume **sorted)
{
	u32 nr = 0;

	catalog_for_each(record, c, RECORD_VOLUME)
		sorted[nr++] = &record->volume;
	qsort(sorted, nr, sizeof(*sorted), by_name);
	return nr;
}

static void show_volumes(const struct report *r)
{
	const struct pool_volume *sorted[CATALOG_RECORDS];
	u32 nr = report_sort_volumes(r->pool.catalog, sorted);
	struct table t;

	if (!nr)
		return;
	t = TABLE("VOLUME", "SIZE", "USED", "COPIES", "ON", "ATTACHED", "STATE");
	for (u32 i = 0; i < nr; i++)
		volume_row(&t, r, sorted[i]);
	table_print(&t);
}

static void show_default(const struct report *r)
{
	u32 copies = catalog_chosen_copies(r->pool.catalog);

	if (copies && !r->facts.unread)
		printf("  new volumes get %u cop%s\n", copies, copies == 1 ? "y" : "ies");
}

/* What this machine has up, if the catalog cannot say more. */
static void show_up(const struct report *r)
{
	struct table t = TABLE("VOLUME HERE", "SIZE", "COPY", "DEVICE", "STATE");

	list_for_each(vol, r->pool.up) {
		enum raftblk_grade grade = raftblk_cause_grade(health_stored_cause(vol));

		if (!pool_has(&r->pool, vol))
			continue;
		table_row(&t, grade ? health_states[grade].color : NULL);
		table_add(&t, 0, "%s", vol->name);
		table_add(&t, 1, "%s", SIZE_TEXT(vol->size));
		table_add(&t, 2, "%s", member_is_client(vol) ? "-" : vol->path);
		table_add(&t, 3, "%s", vol->bare ? "-" : DEVICE_TEXT(vol->name, vol->minor));
		table_add(&t, 4, "%s", health_states[grade].label);
	}
	table_print(&t);
}

/* ---- all of it ---- */

static void show_notes(const struct report *r)
{
	for (const struct note *note = r->note + 1; note < r->note + r->nr_notes; note++) {
		char why[HEALTH_TEXT] = "";

		report_add_why(why, note);
		putchar('\n');
		finding_show(NULL, note->grade, health_cause(note->cause), why, note->next);
	}
	if (r->left_out)
		printf("  %u more findings are left out; --json has those of all volumes\n", r->left_out);
}

void report_print(const struct report *r)
{
	const struct note *first = &r->verdict;

	finding_show(r->pool.name, first->grade, health_cause(first->cause), first->why,
		     first->next);
	if (first->grade != RAFTBLK_GRADE_OK || first->next[0])
		putchar('\n');
	if (r->facts.unread)
		status_show_members(r->pool.root);
	else
		show_machines(r);
	status_show_clients(r->pool.root);
	if (r->facts.unread)
		show_up(r);
	else
		show_volumes(r);
	show_default(r);
	show_notes(r);
}

enum raftblk_grade report_show(struct nl_volume *root, bool thorough)
{
	struct report *r = report_take(root, thorough);
	enum raftblk_grade grade = r ? r->verdict.grade : RAFTBLK_GRADE_FAULT;

	if (r) {
		report_print(r);
		report_show_protection(&r->pool);
		status_show_root(r->pool.root);
	}
	report_free(r);
	return grade;
}
