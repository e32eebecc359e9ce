// SPDX-License-Identifier: GPL-2.0
/* The table of protection.  It is no part of the verdict, which is about copies. */
#include <stdlib.h>
#include <time.h>

#include "../../view/table.h"
#include "../plan/snapshot.h"
#include "protection.h"
#include "report_internal.h"

/* The first column has the volume. */
#define COLUMN(kind)	(1 + (kind))

static void add_age(struct table *t, enum protection kind, const struct stamp_verdict *last)
{
	u64 now = time(NULL), seconds = now - min(last->time, now);

	if (kind == BY_BACKUP && !(last->is_expected ? last->is_known : last->time))
		table_add(t, COLUMN(kind), "not known here");
	else if (!last->time)
		table_add(t, COLUMN(kind), kind == BY_COMPARISON ? "never" : "none");
	else if (kind != BY_COMPARISON)
		table_add(t, COLUMN(kind), "%s ago", time_of(seconds * 1000));
	else if (seconds < 2 * DAY_SECONDS)
		table_add(t, COLUMN(kind), seconds < DAY_SECONDS ? "today" : "yesterday");
	else
		table_add(t, COLUMN(kind), "%u days ago", (u32)(seconds / DAY_SECONDS));
	if (last->trouble)
		table_add(t, COLUMN(kind), "; %s", last->trouble);
}

/* Return whether a timer of this machine looks after @v. */
static bool add_row(struct table *t, const struct pool *p, const struct pool_volume *v)
{
	struct stamp_verdict last[PROTECTIONS];
	bool has_timer = false, has_trouble = false;

	for (enum protection kind = 0; kind < PROTECTIONS; kind++) {
		last[kind] = protection_judge(p, v, kind);
		has_timer |= last[kind].is_expected;
		has_trouble |= !!last[kind].trouble;
	}
	table_row(t, has_trouble ? "yellow" : NULL);
	table_add(t, 0, "%s", v->name);
	for (enum protection kind = 0; kind < PROTECTIONS; kind++)
		add_age(t, kind, &last[kind]);
	return has_timer;
}

static bool has_series(const struct catalog *c)
{
	catalog_for_each(r, c, RECORD_SNAPSHOT)
		if (r->snapshot.state == SNAPSHOT_GOOD && r->snapshot.series)
			return true;
	return false;
}

void report_show_protection(const struct pool *p)
{
	const struct pool_volume *sorted[CATALOG_RECORDS];
	struct table t = TABLE("VOLUME", "LAST SNAPSHOT", "LAST BACKUP", "COPIES COMPARED");
	u32 nr = report_sort_volumes(p->catalog, sorted);
	bool has_timer = has_series(p->catalog);

	for (u32 i = 0; i < nr; i++)
		if (sorted[i]->state == VOLUME_READY)
			has_timer |= add_row(&t, p, sorted[i]);
	if (has_timer)
		table_print(&t);
	else
		free(t.row);
}
