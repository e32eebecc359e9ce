/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Making LVM's changes safe against a power cut.
 *
 * LVM writes the new text of a group's metadata, and then a header that points to it.  It never
 * flushes the disk's cache, and has no setting for that.  If a power cut keeps the header and only
 * a part of the text, the group is gone.  A flush after the command would be too late.  So 'lvm'
 * runs with the library preload/sync_writes.c.  The tool contains that, so it cannot be missing.
 */
#ifndef RAFTBLK_TOOL_LVM_SYNC_H
#define RAFTBLK_TOOL_LVM_SYNC_H

#include <spawn.h>

/* posix_spawnp() with the library, and @more variables.  It adds to @files.  Return 0 or -errno. */
int spawn_synchronous(pid_t *pid, const char *const *argv, const char *const *more,
		      posix_spawn_file_actions_t *files, const posix_spawnattr_t *attr);

#endif /* RAFTBLK_TOOL_LVM_SYNC_H */
