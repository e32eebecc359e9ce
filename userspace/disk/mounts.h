/* SPDX-License-Identifier: GPL-2.0 */
/* Where a block device is mounted, and whether it is used for swapping. */
#ifndef RAFTBLK_TOOL_MOUNTS_H
#define RAFTBLK_TOOL_MOUNTS_H

#include <json-c/json.h>
#include <sys/types.h>

#include "../../kernel/core/base/port.h"

#define MOUNT_POINT	1024

/* All directories where this machine has it mounted, or NULL if the kernel does not say */
struct json_object *device_mounts(const char *device);
/* @where: one of them; "" if the kernel does not say, because then it may be mounted */
bool device_is_mounted(dev_t rdev, char *where, size_t size);
/* This takes no time, even if the device does not answer. */
bool device_is_mounted_on(dev_t rdev, const char *where);
bool device_is_swap(dev_t rdev);

/* Find a mount of the device that process @pid sees.  Return its id, or 0. */
u64 find_mount(const char *pid, dev_t rdev, char where[MOUNT_POINT]);

/* Return the id of the mount that has this file, or 0.  This does not ask the filesystem. */
u64 mount_of(const char *path);

/* Return the id of the device's mount on this directory, or 0.  This never waits for the device. */
u64 mount_on(dev_t rdev, const char *where);

#endif /* RAFTBLK_TOOL_MOUNTS_H */
