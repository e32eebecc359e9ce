/* SPDX-License-Identifier: GPL-2.0 */
/* Rules for LVM's filter, which say what it may read.  Each rule is followed by a comma. */
#ifndef RAFTBLK_TOOL_LVM_FILTER_H
#define RAFTBLK_TOOL_LVM_FILTER_H

#include <stdbool.h>
#include <stdio.h>

/* Accept one device, or those that the logical volume @path is on. */
void filter_accept(FILE *rules, const char *path);
void filter_accept_below(FILE *rules, const char *path);

/* Reject raftblk volumes, and all that is built on them.  They hang without a majority. */
void filter_reject_volumes(FILE *rules);

/* Is the active logical volume @path mapped to a disk that is gone? */
bool mapping_is_stale(const char *path);

#endif /* RAFTBLK_TOOL_LVM_FILTER_H */
