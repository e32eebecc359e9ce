/* SPDX-License-Identifier: GPL-2.0 */
/* Questions about a path. */
#ifndef RAFTBLK_TOOL_FILE_H
#define RAFTBLK_TOOL_FILE_H

#include <stdbool.h>
#include <sys/types.h>

/* Get the first line of a file, without its end.  If there is none: "", and return false. */
bool read_first_line(const char *path, char *line, int size);

/* Does @path lead to this block device? */
bool same_device(const char *path, dev_t rdev);
/* The same, but only in /dev.  Any other path may be on a server that does not answer. */
bool same_device_in_dev(const char *path, dev_t rdev);

#endif /* RAFTBLK_TOOL_FILE_H */
