/* SPDX-License-Identifier: GPL-2.0 */
/* Naming what has a volume's device open on this machine. */
#ifndef RAFTBLK_TOOL_OPENERS_H
#define RAFTBLK_TOOL_OPENERS_H

#include <stddef.h>

/*
 * Describe what has the device open: a mount, another device, or processes.  Readers are named only
 * if there is nothing else.  "" if nothing is found, for example for lack of permission.
 */
void device_openers(const char *path, char *who, size_t size);

#endif /* RAFTBLK_TOOL_OPENERS_H */
