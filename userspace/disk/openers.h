/* SPDX-License-Identifier: GPL-2.0 */
/* Naming what has a block device open on this machine. */
#ifndef RAFTBLK_TOOL_OPENERS_H
#define RAFTBLK_TOOL_OPENERS_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* What a process does with the device; a later one matters more. */
enum use { USE_NONE, USE_READS, USE_KEEPS, USE_WRITES, USE_MOUNTS, USES };

/**
 * struct opener_search - for processes that use @rdev, or a device that overlaps it
 * @mounts: also for those that only see a mount of @rdev
 * @counts: returns false for a process that is to be left out; may be NULL
 * @skips: returns true for a link below /proc that is to be left out; may be NULL
 */
struct opener_search {
	dev_t rdev;
	bool mounts;
	bool (*counts)(const struct opener_search *s, int pid, enum use use);
	bool (*skips)(const char *link);
};

/* Name the processes whose use matters most, and return that use. */
enum use name_processes(const struct opener_search *s, char *who, size_t size);

/*
 * Name a loop device on @rdev or on a device that overlaps it.  Return false if there is none.
 * @ask: also find one that was set up through a node outside of this /dev.  That may take seconds
 */
bool name_loop(dev_t rdev, bool ask, char *who, size_t size);

/*
 * Describe what has the device open: a mount, another device, or processes.  Readers are named only
 * if there is nothing else.  "" if nothing is found, for example for lack of permission.
 */
void device_openers(const char *path, char *who, size_t size);

#endif /* RAFTBLK_TOOL_OPENERS_H */
