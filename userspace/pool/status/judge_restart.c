// SPDX-License-Identifier: GPL-2.0
/* The finding about a thin pool that release 0.3 has accepted, and later releases do not. */
#include <stdlib.h>
#include <string.h>

#include "judge_internal.h"

/* The N of NAME_metaN */
static u64 repair_number(const struct thin *t)
{
	const char *suffix = t->old_metadata.path + strlen(t->thin_pool.path);

	return strtoul(suffix + strlen("_meta"), NULL, 10);
}

/* Zeroing comes first, or the rewrite would expose more.  The repair's trace goes last. */
void judge_before_restart(struct judge *j)
{
	struct finding f = FINDING(j->pool, RAFTBLK_CAUSE_THIN_POOL_BROKEN,
				   .machine = j->pool->self);
	const struct thin *t = j->pool->thin;
	bool repaired = t->old_metadata.path[0];

	if (t->suspicion == SUSPECT_NOT_ZEROED) {
		state(&f, CONDITION_THIN_NOT_ZEROING);
		advise(&f, ADVICE_ZERO_THIN);
	}
	if (repaired)
		state(&f, CONDITION_THIN_REPAIRED);
	state(&f, CONDITION_SUSPECT_AT_RESTART);
	advise(&f, ADVICE_REWRITE_COPIES);
	if (repaired)
		advise(&f, ADVICE_REMOVE_OLD_METADATA, .amount = repair_number(t));
	judge_emit(j, &f);
}
