/* SPDX-License-Identifier: GPL-2.0 */
/* Does tend run on this machine?  It holds a lock on a file, which any user can test. */
#ifndef RAFTBLK_TOOL_PRESENCE_H
#define RAFTBLK_TOOL_PRESENCE_H

#include "../../kernel/core/base/port.h"

/* This process tends the pool @name until it ends. */
void presence_announce(const char *name);
bool presence_test(const char *name);

#endif /* RAFTBLK_TOOL_PRESENCE_H */
