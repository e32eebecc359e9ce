/* SPDX-License-Identifier: GPL-2.0 */
/* What a thin pool still takes as it fills up.  Nothing here does I/O. */
#ifndef RAFTBLK_TOOL_ROOM_H
#define RAFTBLK_TOOL_ROOM_H

#include "../../kernel/core/format/places.h"
#include "../disk/layout.h"
#include "catalog.h"

#define RESTART_PERCENT	99	/* a copy that stopped in a fuller thin pool would stop again */

/* From this percentage of the data, or of the @metadata, LVM on @m makes no thin volume. */
static inline u32 room_lvm_limit(const struct pool_machine *m, bool metadata)
{
	return (metadata ? m->profile.usage.metadata_limit : m->profile.usage.data_limit) ?: 100;
}

static inline bool room_lvm_refuses(const struct pool_machine *m)
{
	return m->space.data >= room_lvm_limit(m, false) ||
	       m->space.metadata >= room_lvm_limit(m, true);
}

/* After @snap, a copy needs new blocks for its log and its spare slots, beside new data. */
static inline u64 room_log_bytes(const struct pool_snapshot *snap)
{
	bool once = snap->large == LARGE_ONCE ||
		    (snap->large == LARGE_ONCE_IF_ROOM && snap->size >= ONCE_DEVICE_MIN);

	return snap->log_bytes + (once ? RAFTBLK_SPARE_SLOTS * MIB : 0);
}

/*
 * Does that fit on @m, even above POOL_FULL_PERCENT?  Full metadata would make all copies there
 * suspect, so that keeps its limit.
 */
static inline bool room_for_log(const struct pool_machine *m, u64 log_bytes)
{
	return m->space.metadata < POOL_FULL_PERCENT && m->space.data < RESTART_PERCENT &&
	       log_bytes <= m->space.bytes / 100 * (RESTART_PERCENT - m->space.data);
}

#endif /* RAFTBLK_TOOL_ROOM_H */
