/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The processes on this machine that run a command under a lock of a volume.  The volume's table
 * cannot tell: it also has holders that have died, and is old without a majority.
 */
#ifndef RAFTBLK_TOOL_HOLDERS_H
#define RAFTBLK_TOOL_HOLDERS_H

#include <stdbool.h>

/* Count as one until the result is closed.  Return -1 if that cannot be noted. */
int holders_join(const char *volume);

bool holders_exist(const char *volume);

#endif /* RAFTBLK_TOOL_HOLDERS_H */
