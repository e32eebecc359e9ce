/* SPDX-License-Identifier: GPL-2.0 */
/* Changing the files in /etc/raftblk, so that a power cut leaves the old or the new one. */
#ifndef RAFTBLK_TOOL_ETC_H
#define RAFTBLK_TOOL_ETC_H

#include <stddef.h>

#define ETC	"/etc/raftblk"

/* udev renews a ticket at any time, and must not bring a deleted one back.  Return a descriptor. */
int etc_lock(void);

/* Sync and unlock the folder.  @err: of the change of @path.  Return an exit code. */
int etc_unlock(int folder, const char *path, int err);

/* Return 0 or -errno. */
int etc_replace(const char *path, const void *buf, size_t bytes);

/* Could a file be replaced now?  Return an exit code, after a message. */
int etc_check_writable(void);

#endif /* RAFTBLK_TOOL_ETC_H */
