/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_TOOL_DOWN_DRY_H
#define RAFTBLK_TOOL_DOWN_DRY_H

#include "../module/nl.h"

/*
 * Say whether the volume or pool @name goes on without this machine, or each one if @name is NULL.
 * Wait up to @wait_ms for a yes.  Return the exit code.
 */
int down_dry_run(struct nl *nl, const char *name, u32 wait_ms);

#endif /* RAFTBLK_TOOL_DOWN_DRY_H */
