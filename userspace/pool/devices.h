/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The volumes of a pool that this machine has attached.  Each has a file in /etc/raftblk, so its
 * device comes up at boot without the catalog.
 */
#ifndef RAFTBLK_TOOL_DEVICES_H
#define RAFTBLK_TOOL_DEVICES_H

#include "../module/command.h"
#include "pool.h"

/* Call @fn for each of the pool with the UUID @of, until it returns other than 0.  Return that. */
int devices_each(const u8 *of, int (*fn)(const struct nl_borrowed *attached, void *arg),
		 void *arg);

/* Is a volume of this name attached, from any pool?  Then describe it, and its pool. */
bool devices_find(const char *name, struct nl_borrowed *attached, u8 *pool);

int devices_add(const struct pool *p, const struct nl_borrowed *attached);
int devices_remove(const char *name);

/* Give the attached volume @uuid its device, unless it has one: that of its copy, if that votes. */
int devices_up(struct pool *p, const u8 *uuid);

/*
 * The volume is deleted.  End its device, even if that is open.  Its file passes to @heir, or ends
 * if that is NULL.
 */
int devices_end(struct pool *p, const u8 *uuid, const struct pool_volume *heir);

#endif /* RAFTBLK_TOOL_DEVICES_H */
