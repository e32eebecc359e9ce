/* SPDX-License-Identifier: GPL-2.0 */
/* What takes the room in a thin pool, and how far that can grow.  Nothing here does I/O. */
#ifndef RAFTBLK_TOOL_USAGE_H
#define RAFTBLK_TOOL_USAGE_H

#include "../../lvm/lvm.h"
#include "catalog.h"

/* @threshold: from lv_threshold() */
struct thin_usage usage_of(const struct lvm_listing *l, const struct lv *thin_pool, u32 threshold);

/* Its names go into commands for root, and any client can write the catalog. */
bool usage_is_valid(const struct thin_usage *u);

#endif /* RAFTBLK_TOOL_USAGE_H */
