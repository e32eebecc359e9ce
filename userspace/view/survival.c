// SPDX-License-Identifier: GPL-2.0
#include "../../kernel/uapi/raftblk_disk.h"
#include "survival.h"

/* How many more of the machines in @left may fail?  Negative: too few are left. */
static int margin(const struct quorum *quorums, u32 nr, u32 left)
{
	int least = RAFTBLK_MAX_MEMBERS;

	for (const struct quorum *q = quorums; q < quorums + nr; q++)
		least = min(least, (int)hweight32(q->machines & left) - (int)q->needed);
	return least;
}

struct survival survival_of(const struct quorum *quorums, u32 nr, u32 machines)
{
	struct survival s = { .spare = max(margin(quorums, nr, machines), -1) };

	/* This visits each subset of @machines. */
	for (u32 failed = machines; failed && s.spare >= 0; failed = (failed - 1) & machines) {
		if ((int)hweight32(failed) != s.spare + 1)
			continue;
		s.sets++;
		if (margin(quorums, nr, machines & ~failed) >= 0)
			s.survived++;
		else if (!s.spare)
			s.needed |= failed;
	}
	return s;
}
