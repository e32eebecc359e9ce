/* SPDX-License-Identifier: GPL-2.0 */
/* Disks that take writes only in order. */
#ifndef RAFTBLK_TOOL_ZONED_H
#define RAFTBLK_TOOL_ZONED_H

#include <sys/types.h>

/* Refuse such a disk, with a message.  Return EXIT_OK or an exit code. */
int refuse_zoned(const char *path, dev_t rdev);

#endif /* RAFTBLK_TOOL_ZONED_H */
