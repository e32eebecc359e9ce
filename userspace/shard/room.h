/* SPDX-License-Identifier: GPL-2.0 */
/* Making room for larger shards on this machine. */
#ifndef RAFTBLK_TOOL_ROOM_H
#define RAFTBLK_TOOL_ROOM_H

#include "../site/site.h"
#include "plan.h"

/*
 * Enlarge the logical volumes of this machine's copies for shards of @bytes.  If the volume group
 * has no room for all of them, none is changed.  Return EXIT_OK or an exit code.
 */
int room_make(struct site *site, const struct placement *p, u64 bytes);

#endif /* RAFTBLK_TOOL_ROOM_H */
