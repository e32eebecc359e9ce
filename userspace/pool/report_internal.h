/* SPDX-License-Identifier: GPL-2.0 */
/* What the files share that judge a pool. */
#ifndef RAFTBLK_TOOL_REPORT_INTERNAL_H
#define RAFTBLK_TOOL_REPORT_INTERNAL_H

#include "../lib/address.h"
#include "../lib/size.h"
#include "../lib/text.h"
#include "report.h"

#define add(text, ...)	text_add(text, HEALTH_TEXT, __VA_ARGS__)
#define host(r, id)	pool_host(&(r)->pool, id, (char[ADDRESS_HOST]){ })
#define size_of(bytes)	format_size(bytes, (char[16]){ })
#define time_of(ms)	report_duration(ms, (char[DURATION_TEXT]){ })

#define sight_for_each_machine(m, s) \
	for (const struct sight_machine *m = (s)->machine; m < (s)->machine + (s)->nr_machines; m++)

/* Begin another part of a sentence. */
static inline char *more(char *text, const char *separator)
{
	if (text[0])
		add(text, "%s", separator);
	return text;
}

/* Machines and clients, by their node ids */
struct ids {
	u32 nr;
	u32 id[POOL_MACHINES + POOL_USERS];
};

/* report.c */

/* Add @id, unless it is there. */
void ids_add(struct ids *ids, u32 id);

/* "n1, n2 and n3", or with another @word than "and" */
#define hosts(r, ids, word)	report_add_hosts((char[HEALTH_TEXT]){ }, r, ids, word)
const char *report_add_hosts(char *text, const struct report *r, const struct ids *ids,
			     const char *word);

/* Keep @note.  One about the volume @name joins one that says the same of others. */
void report_note(struct report *r, const struct note *note, const char *name);

/* Add @note->why, after the names of its volumes. */
void report_add_why(char *text, const struct note *note);

/* report_machine.c */

void report_note_machine(struct report *r, const struct sight_machine *m);

/* Why the pool replaces no copy now, however long that is away.  Return false if it does. */
bool report_add_no_replacing(char *text, const struct report *r);

/* Can no machine take another copy of @v, even after its present rebuilds? */
bool report_has_no_taker(const struct report *r, const struct pool_volume *v);
void report_add_get_taker(char *text, const struct report *r);

#endif /* RAFTBLK_TOOL_REPORT_INTERNAL_H */
