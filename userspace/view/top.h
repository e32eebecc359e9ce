/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_TOP_H
#define RAFTBLK_TOP_H

#include "../module/spec_gen.h"

/*
 * Show how much the volumes do: what was counted since @before (NULL: nothing yet), which was
 * seen @ms earlier.
 */
void top_show(struct nl_volume *volumes, struct nl_volume *before, u64 ms);

#endif /* RAFTBLK_TOP_H */
