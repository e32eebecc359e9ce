/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Comparing backups with their sums.  A damaged one gets a flaw, and a mark in the directory.  A
 * sound one loses its mark.  backup_obstacle() has the result.
 */
#ifndef RAFTBLK_TOOL_BACKUP_CHECK_H
#define RAFTBLK_TOOL_BACKUP_CHECK_H

#include "inventory.h"

void check_all(const struct inventory *inv);
void check_one(const struct inventory *inv, struct backup *b);

/* Check the files that a restore of @top needs, unless one of them has a flaw already. */
void check_chain(const struct inventory *inv, struct backup *top);

/* Has a check found @file in the directory @dir damaged? */
bool check_has_marked(int dir, const char *file);

#endif /* RAFTBLK_TOOL_BACKUP_CHECK_H */
