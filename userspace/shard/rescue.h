/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Making a new volume from a root, and a copy of each of its shards in the same volume group.
 *
 * The copies get their new identity first, then all logical volumes their new tags, and the root
 * comes last.  The new UUID follows from the old root.  So the same command finds the rest of the
 * work, wherever it was interrupted.
 *
 * The functions return EXIT_OK, or an exit code after an error message.
 */
#ifndef RAFTBLK_TOOL_SHARD_RESCUE_H
#define RAFTBLK_TOOL_SHARD_RESCUE_H

#include "../cluster/rescue.h"

/* As rescue_member(), for the root of a volume with shards. */
int rescue_shards(const struct device *dev, const struct rescue_request *q, struct find *f);

/* Print a line on how new and how whole a copy is. */
void salvage_show_copy(const char *path, const struct find *f);

#endif /* RAFTBLK_TOOL_SHARD_RESCUE_H */
