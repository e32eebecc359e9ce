/* SPDX-License-Identifier: GPL-2.0 */
/* Finds out what uses a block device. */
#ifndef RAFTBLK_BUSY_H
#define RAFTBLK_BUSY_H

#include <stddef.h>
#include <sys/types.h>

#include "../module/nl.h"

/* Describe what uses the device or a partition of it, if that can be found out; else "". */
void device_user(dev_t rdev, char *who, size_t size);

/* Append " (vda1, vda2)" to @text if the device has these partitions. */
void device_add_partitions(dev_t rdev, char *text, size_t size);

/* All directories where this machine has it mounted, or NULL if the kernel does not say */
struct json_object *device_mounts(const char *device);
/* @where: one of them; "" if the kernel does not say, because then it may be mounted */
bool device_is_mounted(dev_t rdev, char *where, size_t size);
/* This takes no time, even if the device does not answer. */
bool device_is_mounted_on(dev_t rdev, const char *where);
bool device_is_swap(dev_t rdev);

/**
 * device_each_user() - find the processes that use files of the filesystem on a device
 * @where: its mount point
 * @call: gets the id and the name of each process, and @data
 */
void device_each_user(dev_t rdev, const char *where,
		      void (*call)(const char *pid, const char *name, void *data), void *data);

/* Kill these processes, and name them.  @strays: only those that a unit has started through su */
void device_kill_users(dev_t rdev, const char *where, bool strays);

/* Does @path lead to this block device? */
bool same_device(const char *path, dev_t rdev);

/* The volume that is up on this lower device or log device, as in 'status', or NULL. */
struct json_object *device_volume(struct nl *nl, dev_t rdev);

#endif /* RAFTBLK_BUSY_H */
