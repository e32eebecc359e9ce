/* SPDX-License-Identifier: GPL-2.0 */
/* The roots on this machine's disks: one that is lost, and an old one beside its successor. */
#ifndef RAFTBLK_TOOL_POOL_ROOTS_H
#define RAFTBLK_TOOL_POOL_ROOTS_H

#include <stdio.h>

#include "../../disk/scan.h"
#include "../local/pool.h"

/* Does the device @path hold a root that could start?  Then set @node_id.  This prints nothing. */
bool root_is_whole(const char *path, u32 *node_id);

/* Does another root on this machine know that the root @old has left its pool? */
bool root_is_old(const struct copy *old);

/* Does the root @disk know that of the member @up, which runs here? */
bool root_succeeds(const struct copy *disk, struct nl_volume *up);

/* Say what the old root @old is, and how to remove it. */
void root_tell_old(const struct copy *old, FILE *out);

/* The same for each old root beside the pool @root, which is up. */
void roots_show_old(struct nl_volume *root);

/*
 * Does LVM have a thin pool or a witness's log whose root is gone or has no superblock?  Then print
 * how this machine comes back, and return EXIT_ERROR.  @name: only for that pool, or NULL
 */
int roots_tell_lost(const char *name);

#endif /* RAFTBLK_TOOL_POOL_ROOTS_H */
