// SPDX-License-Identifier: GPL-2.0
/*
 * Each file has its turn once in a cycle, at a moment that follows from its random id.  So the work
 * is spread, and all that the machines have to share is the time of the last round.  That is the
 * time of the directory's lock, which can be set on a full filesystem too.
 */
#include <stdio.h>

#include "../../kernel/core/base/crc.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "check.h"
#include "patrol.h"
#include "stamp.h"

/* In seconds.  Even a timer that runs once a day reads each file within a week. */
#define CYCLE	(6 * 24 * 3600)

static bool has_turn(const struct backup *b, u64 last, u64 now)
{
	u32 phase = raftblk_crc(b->label.id, sizeof(b->label.id)) % CYCLE;

	return (last + phase) / CYCLE != (now + phase) / CYCLE;
}

static bool is_damaged(const struct backup *b)
{
	return (b->flaw[0] || b->marked) && !backup_needs_later(b);
}

/* Return whether there is damage to report.  Known damage is reported again in each cycle. */
static bool read_due_files(const struct inventory *inv, const struct backup *newest, u64 last,
			   u64 now)
{
	bool found = false;

	inventory_for_each(b, inv) {
		if (has_turn(b, last, now))
			check_one(inv, b);
		else if (b != backup_obstacle(newest))
			continue;
		if (!is_damaged(b))
			continue;
		fprintf(stderr, "Warning: %s/%s %s. 'raftblk backups %s' says which files can still be "
			"restored.\n", inv->path, b->file, backup_flaw(b), inv->path);
		found = true;
	}
	return found;
}

static u64 last_good_time(const struct inventory *inv, const char *name, u64 now)
{
	u64 time = 0;

	inventory_for_each(b, inv)
		if (!backup_obstacle(b) && !b->label.lost_sectors && !strcmp(b->label.name, name) &&
		    b->label.time <= now + CLOCKS_DIFFER)
			time = max(time, b->label.time);
	return time;
}

/* Damage that has got no mark has to be found again, or the next backup would build on it. */
static void note_round(const struct chain *c, const struct inventory *inv, u64 now)
{
	const struct timespec times[] = { { .tv_nsec = UTIME_OMIT }, { .tv_sec = now } };

	inventory_for_each(b, inv)
		if (b->checked && b->marked && !check_has_marked(inv->dir, b->file))
			return;
	if (futimens(c->lock, times))
		fprintf(stderr, "Warning: cannot set the time of a file in %s: %m. So each run reads "
			"all backups there.\n", c->path);
}

int patrol_run(struct chain *c, const char *name, u64 now)
{
	struct inventory inv __inventory_close = { };
	int ret = inventory_open(&inv, c->path);
	const struct backup *newest, *bad;
	struct stat lock;
	bool found;

	if (ret)
		return ret;
	newest = inventory_find(&inv, FORMAT(FILE_NAME, backup_number(c->file) - 1));
	found = read_due_files(&inv, newest, fstat(c->lock, &lock) ? 0 : lock.st_mtime, now);
	bad = backup_obstacle(newest);
	if (bad && is_damaged(bad) && c->newest.time)
		chain_abandon(c, FORMAT("a check has found %s damaged", bad->file));
	stamp_round(name, last_good_time(&inv, name, now), found ? now : 0);
	note_round(c, &inv, now);
	return EXIT_OK;
}
