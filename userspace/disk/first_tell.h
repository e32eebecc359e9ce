/* SPDX-License-Identifier: GPL-2.0 */
/* Telling the user about disks of the first release. */
#ifndef RAFTBLK_TOOL_FIRST_TELL_H
#define RAFTBLK_TOOL_FIRST_TELL_H

#include "device.h"

/* Say what a disk of the first release is, and what to do.  @text: FIRST_TEXT bytes; returns it */
#define FIRST_TEXT	1024
char *first_explain(const char *path, const char *name, u32 node, char *text);

/* Fail with that text if the device needs to be converted.  Return EXIT_OK or an exit code. */
int first_refuse(const struct device *dev);

/* The same for a device that is not open.  One that is in use is not read. */
int first_refuse_path(const char *path);

/* Print that text for each such disk of this machine; with @name, only for those of one volume. */
void first_tell(const char *name);

#endif /* RAFTBLK_TOOL_FIRST_TELL_H */
