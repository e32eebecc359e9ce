/* SPDX-License-Identifier: GPL-2.0 */
/* The place map on a device, read by the same code as in the module. */
#ifndef RAFTBLK_TOOL_PLACES_H
#define RAFTBLK_TOOL_PLACES_H

#include "../../kernel/core/format/places.h"
#include "device.h"

/*
 * Find out where the member has the sectors of its volume.  Return what is wrong, or NULL.  The
 * caller frees @p->slot in any case.
 */
const char *places_load(const struct device *dev, const struct raftblk_super *s,
			const struct raftblk_ckpt *ckpt, struct raftblk_places *p);

/* Write the stale blocks of @copy (0 or 1) of the map, and flush.  Return an exit code. */
int places_store(const struct device *dev, struct raftblk_places *p, u64 version, u32 copy);

#endif /* RAFTBLK_TOOL_PLACES_H */
