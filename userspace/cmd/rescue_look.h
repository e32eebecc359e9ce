/* SPDX-License-Identifier: GPL-2.0 */
/* rescue --look: a new volume on a snapshot, so that the disk stays as it is. */
#ifndef RAFTBLK_TOOL_RESCUE_LOOK_H
#define RAFTBLK_TOOL_RESCUE_LOOK_H

#include "../disk/rescue.h"

/* @f: what is on the disk at @path.  Return EXIT_OK or an exit code. */
int rescue_look(const char *path, struct find *f);

#endif /* RAFTBLK_TOOL_RESCUE_LOOK_H */
