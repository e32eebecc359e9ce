/* SPDX-License-Identifier: GPL-2.0 */
/* Writing the volume that a frozen copy has as a qcow2 file. */
#ifndef RAFTBLK_TOOL_BACKUP_IMAGE_H
#define RAFTBLK_TOOL_BACKUP_IMAGE_H

#include "base.h"
#include "frozen.h"

/*
 * Write the changes since @base.  If that is not possible, say why, and write everything.
 * @name: of the volume.  @generation: of the member, after the snapshot was made.
 * Return EXIT_OK or an exit code; after an error, the end mark is missing.
 */
int image_write(struct frozen *from, const char *name, u64 generation, struct base *base,
		struct sink *out);

#endif /* RAFTBLK_TOOL_BACKUP_IMAGE_H */
