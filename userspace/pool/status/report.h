/* SPDX-License-Identifier: GPL-2.0 */
/* How well a pool is, and what to do about it: for status, its JSON and the metrics. */
#ifndef RAFTBLK_TOOL_REPORT_H
#define RAFTBLK_TOOL_REPORT_H

#include "../../view/health.h"
#include "judge.h"

#define REPORT_NOTES		64
#define NOTE_NAMES		3

/**
 * struct note - a finding in words
 * @nr, @name: the volumes that it is about, and the names of the first ones
 */
struct note {
	enum raftblk_cause cause;
	enum raftblk_grade grade;
	char why[HEALTH_TEXT];
	char next[HEALTH_TEXT];
	u32 nr;
	const char *name[NOTE_NAMES];
};

/**
 * struct report - a pool, with its verdict in words
 * @verdict: the first line.  report_judge() fills in this and the rest
 * @note: the most urgent one first.  @verdict tells the first one, if there is any
 * @left_out: notes for which there was no room
 */
struct report {
	struct pool pool;
	struct pool_facts facts;
	struct note verdict;
	u32 nr_notes;
	struct note note[REPORT_NOTES];
	u32 left_out;
};

/* report_take.c: the only part that does I/O, beside printing */

/*
 * Look at the pool of @root, judge it, and put the verdict into the fields of @root.  Return NULL
 * if @root is no pool, or no longer up.  Only a @thorough look, which may take seconds, finds
 * strays and who holds the catalog.
 */
struct report *report_take(struct nl_volume *root, bool thorough);
void report_free(struct report *r);

/* report.c and phrases.c */

void report_judge(struct report *r);
struct note report_words(const struct finding *f);

/* report_show.c, report_json.c and report_metrics.c */

/* Take a report and print it.  Return the state. */
enum raftblk_grade report_show(struct nl_volume *root, bool thorough);
void report_print(const struct report *r);

/* The field "catalog" of status --json. */
struct json_object *report_json(const struct report *r);

void report_metrics(struct report *const *reports, size_t nr);

#endif /* RAFTBLK_TOOL_REPORT_H */
