/* SPDX-License-Identifier: GPL-2.0 */
/* The processes that use the filesystem on a block device. */
#ifndef RAFTBLK_TOOL_USERS_H
#define RAFTBLK_TOOL_USERS_H

#include <stdbool.h>
#include <sys/types.h>

/**
 * device_each_user() - find the processes that use files of the filesystem on a device
 * @where: its mount point
 * @call: gets the id and the name of each process, and @data
 */
void device_each_user(dev_t rdev, const char *where,
		      void (*call)(pid_t pid, const char *name, void *data), void *data);

/* Kill these processes, and name them.  @strays: only those that a unit has started through su */
void device_kill_users(dev_t rdev, const char *where, bool strays);

#endif /* RAFTBLK_TOOL_USERS_H */
