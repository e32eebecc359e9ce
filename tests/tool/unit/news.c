// SPDX-License-Identifier: GPL-2.0
/* When 'raftblk monitor' reports a verdict. */
#include "../../../userspace/view/news.h"
#include "unit.h"

void test_news(void)
{
	struct news n = { };

	check(!news_is_due(&n, RAFTBLK_GRADE_OK, "none", 0) &&
	      !news_is_due(&n, RAFTBLK_GRADE_ELECTING, "electing", 9000) &&
	      !news_is_due(&n, RAFTBLK_GRADE_OK, "none", 10000) &&
	      !news_is_due(&n, RAFTBLK_GRADE_ELECTING, "electing", 20000),
	      "monitor: a change of leader is no news");
	check(!news_is_due(&n, RAFTBLK_GRADE_STOPPED, "io-waits", 22000) &&
	      news_is_due(&n, RAFTBLK_GRADE_DEGRADED, "away", 24000),
	      "monitor: trouble is news although it keeps changing");
	check(!news_is_due(&n, RAFTBLK_GRADE_DEGRADED, "away", 60000) &&
	      !news_is_due(&n, RAFTBLK_GRADE_DEGRADED, "no-service", 61000) &&
	      news_is_due(&n, RAFTBLK_GRADE_DEGRADED, "no-service", 65000),
	      "monitor: so is another cause of the same state");
}
