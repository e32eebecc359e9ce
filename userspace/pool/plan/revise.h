/* SPDX-License-Identifier: GPL-2.0 */
/* What 'raftblk tend' changes in the catalog.  Nothing here does I/O. */
#ifndef RAFTBLK_TOOL_REVISE_H
#define RAFTBLK_TOOL_REVISE_H

#include "memory.h"

/*
 * Note what this machine sees, and choose new machines for the volumes that it leads.  Each changed
 * record is right by itself, so any of them may be stored and the others not.
 */
void catalog_revise(struct catalog *c, const struct sight *s, const struct memory *m);

#endif /* RAFTBLK_TOOL_REVISE_H */
