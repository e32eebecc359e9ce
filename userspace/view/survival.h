/* SPDX-License-Identifier: GPL-2.0 */
/* Which failures of machines does a volume survive, if it needs several groups?  Pure. */
#ifndef RAFTBLK_TOOL_SURVIVAL_H
#define RAFTBLK_TOOL_SURVIVAL_H

#include "../../kernel/core/base/port.h"

/* I/O goes on only while @needed of the @machines are left.  Bit i stands for machine i. */
struct quorum {
	u32 machines;
	u32 needed;
};

/**
 * struct survival - what a volume survives
 * @spare: any @spare machines may fail; -1: I/O waits already
 * @needed: the machines of which each one alone stops the volume
 * @sets: in how many ways @spare + 1 machines can fail
 * @survived: how many of these the volume survives
 */
struct survival {
	int spare;
	u32 needed;
	u32 sets;
	u32 survived;
};

/* @machines: those that are up; none has a bit above RAFTBLK_MAX_MEMBERS.  @nr: at least 1 */
struct survival survival_of(const struct quorum *quorums, u32 nr, u32 machines);

#endif /* RAFTBLK_TOOL_SURVIVAL_H */
