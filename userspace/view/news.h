/* SPDX-License-Identifier: GPL-2.0 */
/* When is a change of the verdict worth a mail? */
#ifndef RAFTBLK_TOOL_NEWS_H
#define RAFTBLK_TOOL_NEWS_H

#include "../../kernel/core/verdict/verdict.h"

/**
 * struct news - what was last reported about a volume; all zeros: that it is OK
 * @differs: the verdict has been another one at each look @since that time, in ms
 */
struct news {
	enum raftblk_grade state;
	char cause[32];
	bool differs;
	u64 since;
};

/* Is this verdict to be reported now?  If so, it counts as reported. */
bool news_is_due(struct news *told, enum raftblk_grade state, const char *cause, u64 now);

#endif /* RAFTBLK_TOOL_NEWS_H */
