/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Copies and snapshots that may have wrong data.  Each gets an LVM tag with the reason, which works
 * even if the thin pool does not.  Nothing starts or clones what has this tag.
 */
#ifndef RAFTBLK_TOOL_SUSPECT_H
#define RAFTBLK_TOOL_SUSPECT_H

#include "pool.h"

/* Why is @lv not to be believed?  Return NULL, or words that follow "because". */
const char *suspect_reason(const struct thin *t, const struct lv *lv);

/*
 * Release 0.3 runs copies in a thin pool that was repaired or does not zero.  While its module
 * still runs such copies, nothing is tagged, and status warns of the restart.
 */
bool suspect_is_deferred(struct pool *p);

/* If the thin pool has failed, was repaired or does not zero new blocks, tag all that is in it. */
int suspect_tag_all(struct pool *p);

/* Has the root learnt that this machine was set back, since suspect_set_back() last succeeded? */
bool suspect_is_set_back(const struct pool *p);

/* Stop and tag the copies that no other member could correct. */
int suspect_set_back(struct pool *p);

/* The root has gone down, and will count from the start. */
void suspect_forget_set_back(const struct pool *p);

#endif /* RAFTBLK_TOOL_SUSPECT_H */
