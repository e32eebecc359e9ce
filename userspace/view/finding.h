/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The words of a finding, and the layout of one about a pool or one of its volumes:
 *
 *	tank DEGRADED: n3 is away
 *	  Cause: away
 *	   Next: start n3
 *	   Next: if it is gone for good, ...
 */
#ifndef RAFTBLK_TOOL_FINDING_H
#define RAFTBLK_TOOL_FINDING_H

#include "health.h"

/**
 * finding_add_phrase() - append a row of a table of phrases to @text, which has HEALTH_TEXT bytes
 * @join: what stands before it.  NULL: "; ", unless it begins with a comma, a space or a bracket
 * @count: chooses the words in {one|many}
 * @fill: appends any other field, of which it gets the name without the braces
 */
typedef void finding_field_fn(char *text, const char *name, const void *arg);
void finding_add_phrase(char *text, const char *join, const char *phrase, u32 count,
			finding_field_fn *fill, const void *arg);

/* The first line, without its end. */
void finding_show_state(const char *name, enum raftblk_grade grade, const char *why);

/*
 * All lines.  @cause, @why and @next are as in JSON, so "; " separates the remedies.  @name: NULL
 * for a further finding, below the tables
 */
void finding_show(const char *name, enum raftblk_grade grade, const char *cause, const char *why,
		  const char *next);

#endif /* RAFTBLK_TOOL_FINDING_H */
