/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The volumes of a pool that this machine has attached.  Each has a file in /etc/raftblk, so its
 * device comes up at boot without the catalog.
 */
#ifndef RAFTBLK_TOOL_DEVICES_H
#define RAFTBLK_TOOL_DEVICES_H

#include "../../lib/error.h"
#include "../../module/command.h"
#include "pool.h"

/* List those of the pool with the UUID @of.  An empty name ends the list; the caller frees it. */
struct nl_borrowed *devices_list(const u8 *of);
#define for_each_attached(a, of) \
	for (struct nl_borrowed *list_ __free = devices_list(of), *a = list_; a->name[0]; a++)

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
