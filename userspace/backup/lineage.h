/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A rollback gives a volume a new UUID.  A small file beside the backups names the UUID before it,
 * so that --keep can tell the volume's own past from a deleted volume of the same name.  Without
 * that file, the earlier backups stay.
 */
#ifndef RAFTBLK_TOOL_BACKUP_LINEAGE_H
#define RAFTBLK_TOOL_BACKUP_LINEAGE_H

#include "inventory.h"

#define UNRELATED	(~0U)

/* Note in the directory @path that the volume @uuid has replaced the volume @before. */
void lineage_note(const char *path, const char *uuid, const char *before);

/*
 * Return an array that the caller frees.  For each backup in @inv, it has the number of rollbacks
 * between that backup and the volume @uuid, or UNRELATED.  @before: what @uuid has replaced.
 * If that is NULL, as for the backup of one volume, no note counts.
 */
u32 *lineage_find(const struct inventory *inv, const char *uuid, const char *before);

#endif /* RAFTBLK_TOOL_BACKUP_LINEAGE_H */
