/* SPDX-License-Identifier: GPL-2.0 */
/* How well a pool is, and what to do about it: for status, its JSON and the metrics. */
#ifndef RAFTBLK_TOOL_REPORT_H
#define RAFTBLK_TOOL_REPORT_H

#include "../view/health.h"
#include "pool.h"

#define POOL_WARN_PERCENT	70	/* of a thin pool's data or metadata */
#define REPORT_NOTES		64
#define NOTE_NAMES		3

/**
 * struct note - something that the user should know
 * @cause: as in JSON
 * @nr, @name: the volumes that it is about, and the names of the first ones
 */
struct note {
	enum raftblk_grade grade;
	const char *cause;
	char why[HEALTH_TEXT];
	char next[HEALTH_TEXT];
	u32 nr;
	const char *name[NOTE_NAMES];
};

/**
 * struct report - a pool, as this machine knows it
 * @pool: its root and the volumes in @pool.up have gone through status_complete()
 * @unread: why the catalog could not be read, as -errno; then it is empty
 * @tended: tend runs on this machine
 * @holder: the machine or client that keeps others from changing the catalog, or 0
 * @deviceless: the volumes that are attached here, but have no device
 * @verdict: the first line.  report_judge() fills in this and the rest
 * @note: the most urgent one first.  @verdict tells the first one, if there is any
 * @left_out: notes for which there was no room
 */
struct report {
	struct pool pool;
	int unread;
	bool tended;
	u32 holder;
	u32 nr_deviceless;
	char deviceless[SIGHT_COPIES][RAFTBLK_NAME_LEN];
	struct note verdict;
	u32 nr_notes;
	struct note note[REPORT_NOTES];
	u32 left_out;
};

/* What is known of a copy, from its leader, its machine and the root.  Voters come first. */
enum place_state {
	PLACE_GOOD,
	PLACE_BEHIND,
	PLACE_LEADERLESS,
	PLACE_ARRIVING,
	PLACE_WAITING,
	PLACE_ABSENT,
	PLACE_AWAY,		/* this and the rest do not work */
	PLACE_STOPPED,
	PLACE_REFUSED,
	PLACE_LOST,
	PLACE_BAD,
};

/**
 * struct volume_report - the judgement of a volume
 * @state: as in JSON: the name of the grade, "new" or "deleted"
 * @good: copies that vote, work and have all data
 * @told: @note only repeats what a note about a machine says, or is no news
 */
struct volume_report {
	const char *state;
	u32 good;
	bool told;
	struct note note;
};

/* report_take.c: the only part that does I/O, beside printing */

/*
 * Look at the pool of @root, judge it, and put the verdict into the fields of @root.  Return NULL
 * if @root is no pool, or no longer up.  Only a @thorough look, which may take seconds, finds
 * strays and @holder.
 */
struct report *report_take(struct nl_volume *root, bool thorough);
void report_free(struct report *r);

/* report.c */

void report_judge(struct report *r);

/* Is @lv in this machine's thin pool, but not in the catalog? */
bool report_is_stray(const struct report *r, const struct thin_lv *lv);

/* report_machine.c and report_volume.c */

/* Count the copies that @machine has, or is to get. */
u32 report_copies(const struct report *r, u32 machine);

/* "5 min"; @text: DURATION_TEXT bytes; returns it */
#define DURATION_TEXT	32
char *report_duration(u64 ms, char *text);

enum place_state report_place(const struct report *r, const struct pool_volume *v,
			      const struct place *p);
const char *report_place_name(enum place_state state);
void report_volume(const struct report *r, const struct pool_volume *v, struct volume_report *vr);

/* report_show.c, report_json.c and report_metrics.c */

/* Take a report and print it.  Return the state. */
enum raftblk_grade report_show(struct nl_volume *root, bool thorough);
void report_print(const struct report *r);

/* The field "catalog" of status --json. */
struct json_object *report_json(const struct report *r);

void report_metrics(struct report *const *reports, size_t nr);

#endif /* RAFTBLK_TOOL_REPORT_H */
