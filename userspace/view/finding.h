/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The layout of a finding about a pool or one of its volumes:
 *
 *	tank DEGRADED: n3 is away
 *	  Cause: away
 *	   Next: start n3
 *	   Next: if it is gone for good, ...
 */
#ifndef RAFTBLK_TOOL_FINDING_H
#define RAFTBLK_TOOL_FINDING_H

#include "health.h"

/* The first line, without its end. */
void finding_show_state(const char *name, enum raftblk_grade grade, const char *why);

/*
 * All lines.  @cause, @why and @next are as in JSON, so "; " separates the remedies.  @name: NULL
 * for a further finding, below the tables
 */
void finding_show(const char *name, enum raftblk_grade grade, const char *cause, const char *why,
		  const char *next);

#endif /* RAFTBLK_TOOL_FINDING_H */
