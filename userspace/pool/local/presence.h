/* SPDX-License-Identifier: GPL-2.0 */
/* Does a process work for a pool on this machine?  It holds a lock, which any user can test. */
#ifndef RAFTBLK_TOOL_PRESENCE_H
#define RAFTBLK_TOOL_PRESENCE_H

#include "../../../kernel/core/base/port.h"

#define PRESENCE_TEND		"tend"
#define PRESENCE_SNAPSHOT	"snapshot"

/* This process does the @job for the pool @name, until it closes the file that this returns. */
int presence_announce(const char *job, const char *name);

/* Do not ask about this process's own job, because that would end its lock. */
bool presence_test(const char *job, const char *name);

#endif /* RAFTBLK_TOOL_PRESENCE_H */
