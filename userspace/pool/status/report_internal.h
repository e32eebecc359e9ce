/* SPDX-License-Identifier: GPL-2.0 */
/* What the files share that show a report. */
#ifndef RAFTBLK_TOOL_REPORT_INTERNAL_H
#define RAFTBLK_TOOL_REPORT_INTERNAL_H

#include "../../lib/size.h"
#include "../../lib/text.h"
#include "report.h"

#define add(text, ...)	text_add(text, HEALTH_TEXT, __VA_ARGS__)
#define time_of(ms)	report_duration(ms, (char[DURATION_TEXT]){ })

/* Begin another part of a sentence. */
static inline char *more(char *text, const char *separator)
{
	if (text[0])
		add(text, "%s", separator);
	return text;
}

/* report_show.c.  @sorted has room for CATALOG_RECORDS.  Return how many there are. */
u32 report_sort_volumes(const struct catalog *c, const struct pool_volume **sorted);

/* report_protection.c.  This prints nothing for a pool without timers. */
void report_show_protection(const struct pool *p);

/* report.c */

/* Add @note->why, after the names of its volumes. */
void report_add_why(char *text, const struct note *note);

/* phrases.c */

/* "5 min"; @text: DURATION_TEXT bytes; returns it */
#define DURATION_TEXT	32
char *report_duration(u64 ms, char *text);

/* As in JSON.  A volume's state is the name of its grade, "new" or "deleted". */
const char *report_place_name(enum place_state state);
const char *report_volume_state(const struct finding *f);

#endif /* RAFTBLK_TOOL_REPORT_INTERNAL_H */
