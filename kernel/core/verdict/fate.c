// SPDX-License-Identifier: GPL-2.0
#include "fate.h"

static enum raftblk_fate fate_of_removed(const struct raftblk_fate_facts *f)
{
	/* Any other learner may have the newest blocks, even in the middle of a catch-up. */
	if (f->unused)
		return RAFTBLK_FATE_FREE_REMOVED;
	if (f->inquiry == RAFTBLK_INQUIRY_NONE)
		return RAFTBLK_FATE_ASK_LEADER;
	if (f->inquiry == RAFTBLK_INQUIRY_FAILED)
		return RAFTBLK_FATE_KEEP_UNANSWERED;
	if (!raftblk_copy_is(raftblk_copy_state(&f->copy), RAFTBLK_IS_FREEABLE))
		return RAFTBLK_FATE_KEEP_RESCUED;
	return RAFTBLK_FATE_FREE_REMOVED;
}

enum raftblk_fate raftblk_shard_fate(const struct raftblk_fate_facts *f)
{
	/* While the shard has no leader, even an old copy may be the last one. */
	if (!f->led)
		return RAFTBLK_FATE_STAYS;
	/* Only the copy itself knows for certain that it was removed. */
	if (raftblk_copy_is(raftblk_copy_state(&f->copy), RAFTBLK_IS_REMOVED))
		return fate_of_removed(f);
	if (f->blank && f->listing != RAFTBLK_LISTS_VOTER)
		return RAFTBLK_FATE_FREE_BLANK;
	return f->listing == RAFTBLK_LISTS_NOTHING ? RAFTBLK_FATE_KEEP_UNTOLD : RAFTBLK_FATE_STAYS;
}
