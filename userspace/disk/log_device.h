/* SPDX-License-Identifier: GPL-2.0 */
/* Finding and opening the device that a member's log is on. */
#ifndef RAFTBLK_TOOL_LOG_DEVICE_H
#define RAFTBLK_TOOL_LOG_DEVICE_H

#include "../../kernel/core/format/meta.h"
#include "device.h"

/**
 * home_find_log() - find the device that a member's log is on
 * @path: the member's device
 * @tell: say so if it is missing
 * @log: receives the path; "" if the log is on @path, or if that cannot be read
 * @size: of @log
 *
 * Return: EXIT_OK; EXIT_NO_LOG if the log device is missing; or another exit code.  An error
 * comes with a message that names the volume and the device.
 */
int home_find_log(const char *path, bool tell, char *log, size_t size);

/* Fail if the superblock @s, found at @path, is that of a log device and not of a member. */
int home_refuse_log(const char *path, const struct raftblk_super *s);

/*
 * The same as home_find_log(), and open it as @dev->log; see device_open().  To write is refused if
 * a copy of the member's device is there, because it has the same log.
 */
int home_open_log(struct device *dev, bool write);

#endif /* RAFTBLK_TOOL_LOG_DEVICE_H */
