// SPDX-License-Identifier: GPL-2.0
/* The table of last snapshots and backups.  It is no part of the verdict, which is about copies. */
#include <stdlib.h>
#include <time.h>

#include "../../backup/stamp.h"
#include "../../lib/clock.h"
#include "../../lib/random.h"
#include "../../view/table.h"
#include "../plan/snapshot.h"
#include "report_internal.h"

enum { VOLUME, SNAPSHOT, BACKUP };

/* In seconds since 1970, or 0.  Set @in_series if the volume has a series. */
static u64 last_snapshot(const struct catalog *c, const char *volume, bool *in_series)
{
	const struct pool_snapshot *last = NULL;

	catalog_for_each(r, c, RECORD_SNAPSHOT) {
		const struct pool_snapshot *snap = &r->snapshot;

		if (snap->state != SNAPSHOT_GOOD || strcmp(snap->volume, volume) ||
		    !snapshot_count(snap, TAKE_HAS))
			continue;
		*in_series |= snap->series;
		if (!last || snap->serial > last->serial)
			last = snap;
	}
	return last ? last->time / 1000000000 : 0;
}

static void add_age(struct table *t, int column, u64 then, u64 now)
{
	if (then)
		table_add(t, column, "%s ago", time_of((now - min(then, now)) * 1000));
	else
		table_add(t, column, "none");
}

/* Return whether a timer looks after @v. */
static bool add_row(struct table *t, const struct pool *p, const struct pool_volume *v, u64 now)
{
	struct stamp_verdict backup = stamp_judge(FORMAT("%s/%s", p->name, v->name),
						  UUID_TEXT(v->uuid), now, boot_ms() / 1000);
	bool has_copy = pool_copy_up(p, v->uuid), in_series = false;
	const char *trouble = has_copy ? backup.trouble : NULL;

	table_row(t, trouble ? "yellow" : NULL);
	table_add(t, VOLUME, "%s", v->name);
	add_age(t, SNAPSHOT, last_snapshot(p->catalog, v->name, &in_series), now);
	if (!has_copy || !(backup.is_expected ? backup.is_known : backup.time))
		table_add(t, BACKUP, "not known here");
	else
		add_age(t, BACKUP, backup.time, now);
	if (trouble)
		table_add(t, BACKUP, "; %s", trouble);
	return in_series || backup.is_expected;
}

void report_show_protection(const struct pool *p)
{
	const struct pool_volume *sorted[CATALOG_RECORDS];
	struct table t = TABLE("VOLUME", "LAST SNAPSHOT", "LAST BACKUP");
	u32 nr = report_sort_volumes(p->catalog, sorted);
	bool has_timer = false;

	for (u32 i = 0; i < nr; i++)
		if (sorted[i]->state == VOLUME_READY)
			has_timer |= add_row(&t, p, sorted[i], time(NULL));
	if (has_timer)
		table_print(&t);
	else
		free(t.row);
}
