// SPDX-License-Identifier: GPL-2.0
/*
 * Only periods that have a backup count, so nothing expires while none is made.  The order in which
 * backups were made is certain, and a time that contradicts it is no ground to delete.
 */
#include <time.h>

#include "retention.h"

#define HOUR		3600
#define DAY		(24 * HOUR)
#define FIRST_MONDAY	(4 * DAY)	/* of 1970 */

static struct tm local(time_t time)
{
	struct tm tm = { 0 };

	localtime_r(&time, &tm);
	return tm;
}

s64 period_number(u64 time, u32 seconds)
{
	return ((s64)time + local(time).tm_gmtoff - FIRST_MONDAY) / seconds;
}

static s64 period_of(u64 time, enum period kind)
{
	static const u32 seconds[] = { [HOURLY] = HOUR, [DAILY] = DAY, [WEEKLY] = 7 * DAY };

	return kind == MONTHLY ? local(time).tm_year * 12LL + local(time).tm_mon :
	       period_number(time, seconds[kind]);
}

static void keep_last(struct dated *all, u32 nr, u32 left)
{
	while (nr-- && left) {
		all[nr].kept = true;
		left -= all[nr].sound;
	}
}

/*
 * The first gap may be a clock that was set ahead for good.  That has cut a period short on each
 * side, so these two do not count.
 */
static void keep_periods(struct dated *all, u32 nr, enum period kind, u32 left, bool only_sound)
{
	struct dated *best = NULL;
	bool had_gap = false;
	s64 current = 0;

	while (nr-- && left) {
		struct dated *d = &all[nr];
		s64 period = period_of(d->time, kind);

		if (!d->in_order || (only_sound && !d->sound))
			continue;
		if (best && period < current) {
			bool gap = period < current - 1;

			best->kept = true;
			best = NULL;
			left = gap && !had_gap ? left + 1 : left - 1;
			had_gap |= gap;
		}
		if (left && (!best || d->cost <= best->cost))
			best = d;
		current = period;
	}
	if (best)
		best->kept = true;
}

/* Has the last one come much later than usual?  Then its clock may be ahead. */
static bool ends_with_leap(const struct dated *all, u32 nr)
{
	s64 step = nr > 1 ? all[nr - 1].time - all[nr - 2].time : 0;
	s64 usual = nr > 2 ? all[nr - 2].time - all[nr - 3].time : 0;

	return step > 2 * max_t(s64, usual, HOUR);
}

/* One that is later than the last stays until its time has come. */
static void find_order(struct dated *all, u32 nr)
{
	u64 latest = 0;

	for (struct dated *d = all; d < all + nr; d++) {
		bool ahead = d->time > all[nr - 1].time;

		d->kept |= ahead;
		d->in_order = !ahead && d->time >= latest;
		if (d->in_order)
			latest = d->time;
	}
}

/* One whose clock was behind is younger than those before it, so it stays as long as they do. */
static void keep_behind(struct dated *all, u32 nr)
{
	u64 latest = 0;

	for (struct dated *d = all; d < all + nr; d++) {
		if (d->in_order && d->kept)
			latest = d->time;
		d->kept |= !d->in_order && d->time < latest;
	}
}

void retention_decide(const struct retention *r, struct dated *all, u32 nr)
{
	for (u32 i = 0; i < nr; i++)
		all[i].kept = false;
	keep_last(all, nr, r->last ?: 1);
	if (ends_with_leap(all, nr))
		nr--;
	find_order(all, nr);
	for (enum period kind = 0; kind < PERIODS; kind++) {
		keep_periods(all, nr, kind, r->periods[kind], true);
		keep_periods(all, nr, kind, r->periods[kind], false);
	}
	keep_behind(all, nr);
}
