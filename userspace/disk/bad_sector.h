/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_TOOL_BAD_SECTOR_H
#define RAFTBLK_TOOL_BAD_SECTOR_H

#include "../../kernel/core/base/port.h"

/*
 * A write at @offset of the thin volume @path has failed.  Is a bad sector in a chunk that the
 * write has touched?  dm-thin copies a chunk at the first write after a snapshot, even if that is
 * deleted.  So such a write fails each time.  Only a medium error or a wrong checksum counts.  A
 * disk that is away gives neither.
 */
bool bad_sector_is_beside(const char *path, u64 offset);

#endif /* RAFTBLK_TOOL_BAD_SECTOR_H */
