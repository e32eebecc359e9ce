/* SPDX-License-Identifier: GPL-2.0 */
/* Making a plain device of a member. */
#ifndef RAFTBLK_TOOL_RELEASE_H
#define RAFTBLK_TOOL_RELEASE_H

#include "rescue.h"

/*
 * Apply the whole log, and move the data to the start of the device.  This can be repeated after an
 * interruption, until move_is_pending(); from then on, move_resume() does the rest.
 * @f: from read_disk();  @skip_bad: see struct copier
 * Return EXIT_OK or an exit code.
 */
int release_member(const struct device *dev, struct find *f, bool skip_bad);

#endif /* RAFTBLK_TOOL_RELEASE_H */
