// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <string.h>

#include "news.h"

/* A change of leader is over before that, and nobody is told. */
#define SETTLE_MS	4000

/* The verdict need not stay the same meanwhile.  A volume may go from one trouble to the next. */
bool news_is_due(struct news *told, enum raftblk_grade state, const char *cause, u64 now)
{
	if (!told->differs)
		told->since = now;
	told->differs = state != told->state ||
			(state != RAFTBLK_GRADE_OK && strcmp(cause, told->cause));
	if (!told->differs || now - told->since < SETTLE_MS)
		return false;
	*told = (struct news){ .state = state };
	snprintf(told->cause, sizeof(told->cause), "%s", cause);
	return true;
}
