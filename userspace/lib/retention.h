/* SPDX-License-Identifier: GPL-2.0 */
/* Which backups or snapshots --keep names.  Nothing here does I/O or asks a clock. */
#ifndef RAFTBLK_TOOL_RETENTION_H
#define RAFTBLK_TOOL_RETENTION_H

#include "../../kernel/core/base/port.h"

enum period { HOURLY, DAILY, WEEKLY, MONTHLY, PERIODS };

/**
 * struct retention - the value of --keep; zeros without that option
 * @text: as it was typed
 * @last: the number of newest backups or snapshots to keep
 * @periods: the numbers of hours, days, weeks and months that keep one each.  Empty periods do not
 *	count
 */
struct retention {
	const char *text;
	u32 last;
	u32 periods[PERIODS];
};

static inline bool retention_is_by_age(const struct retention *r)
{
	return r->periods[HOURLY] || r->periods[DAILY] || r->periods[WEEKLY] || r->periods[MONTHLY];
}

/**
 * struct dated - a backup or a snapshot
 * @time: in seconds since 1970, by a clock that may have been wrong
 * @cost: of a period, the cheapest one stays, and of those the first
 * @sound: it can be restored.  One that cannot stays as long, but displaces none that can
 * @kept: the result
 * @in_order: only for retention.c
 */
struct dated {
	u64 time;
	u32 cost;
	bool sound;
	bool kept;
	bool in_order;
};

/* @all: in the order in which they were made.  The last one always stays. */
void retention_decide(const struct retention *r, struct dated *all, u32 nr);

/* Number the periods of @seconds in local time.  Days begin at midnight, and weeks on Monday. */
s64 period_number(u64 time, u32 seconds);

#endif /* RAFTBLK_TOOL_RETENTION_H */
