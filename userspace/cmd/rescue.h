/* SPDX-License-Identifier: GPL-2.0 */
/* The parts of the verb 'rescue'.  The functions that return an int return an exit code. */
#ifndef RAFTBLK_TOOL_CMD_RESCUE_H
#define RAFTBLK_TOOL_CMD_RESCUE_H

#include "../disk/rescue.h"
#include "args.h"

/* rescue.c */

/* Say how new the copy on @path is, and what may be missing. */
void rescue_show(const char *path, const struct find *f);

/* List the other members, and refuse if one is up. */
int rescue_check_alone(const struct find *f);

/* rescue_pool.c, rescue_copy.c.  The device is a pool's root with the superblock @s, or a copy. */
int rescue_pool(const struct args *a, const struct raftblk_super *s);
int rescue_pooled(const struct args *a);

/* rescue_catalog.c */
int rescue_catalog(struct target *t, const struct args *a);

#endif /* RAFTBLK_TOOL_CMD_RESCUE_H */
