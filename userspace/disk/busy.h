/* SPDX-License-Identifier: GPL-2.0 */
/* Finds out what uses a block device. */
#ifndef RAFTBLK_BUSY_H
#define RAFTBLK_BUSY_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* Describe what uses the device or a partition of it, if that can be found out; else "". */
void device_user(dev_t rdev, char *who, size_t size);

/* The same, but only for a device that is built on it.  Return false if there is none. */
bool device_holder(dev_t rdev, char *who, size_t size);

#endif /* RAFTBLK_BUSY_H */
