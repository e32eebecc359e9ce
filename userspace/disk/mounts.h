/* SPDX-License-Identifier: GPL-2.0 */
/* Where a block device is mounted, and whether it is used for swapping. */
#ifndef RAFTBLK_TOOL_MOUNTS_H
#define RAFTBLK_TOOL_MOUNTS_H

#include <json-c/json.h>
#include <sys/types.h>

#include "../../kernel/core/base/port.h"

/* Paths from a table of the kernel, the newest first */
struct paths {
	char **path;
	unsigned int count;
};

/* This may wait for a device that does not answer. */
struct paths mount_points(dev_t rdev);
struct paths swap_areas(void);
void paths_free(struct paths *all);
#define __paths_free	__attribute__((cleanup(paths_free)))

/* All directories where this machine has it mounted, or NULL if the kernel does not say */
struct json_object *device_mounts(const char *device);
/* @where: one of them; "" if the kernel does not say, because then it may be mounted */
bool device_is_mounted(dev_t rdev, char *where, size_t size);
bool device_is_swap(dev_t rdev);

/* Does process @pid see a mount of the device?  0 is this process. */
bool sees_mount(pid_t pid, dev_t rdev);

/* Return the id of the mount that has this file, or 0.  This does not ask the filesystem. */
u64 mount_of(const char *path);

/* Return the id of the device's mount on this directory, or 0.  This never waits for the device. */
u64 mount_on(dev_t rdev, const char *where);

#endif /* RAFTBLK_TOOL_MOUNTS_H */
