/* SPDX-License-Identifier: GPL-2.0 */
/* What a thin pool still takes as it fills up.  Nothing here does I/O. */
#ifndef RAFTBLK_TOOL_ROOM_H
#define RAFTBLK_TOOL_ROOM_H

#include "../../../kernel/core/format/places.h"
#include "../../disk/layout.h"
#include "sight.h"

#define REBUILD_PERCENT	90	/* a copy that is rebuilt has to end below this */
#define RESTART_PERCENT	99	/* a copy that stopped in a fuller thin pool would stop again */

/* What the room is for.  room.c has the limit of each, with its reason. */
enum room_use {
	ROOM_NEW,
	ROOM_REBUILD,
	ROOM_FILLING,
	ROOM_LOG,
	ROOM_RESTART,
};

/* May the thin pool take @bytes more for this @use?  All work of the pool asks this. */
bool room_fits(const struct thin_space *space, u64 bytes, enum room_use use);

/* How much more of its thin pool does @machine use when it has built its copy of @v? */
u64 room_of_rebuild(const struct catalog *c, const struct pool_volume *v, u32 machine);

/* May @machine begin that copy, if its other new copies still take @pending bytes? */
bool room_for_rebuild(const struct catalog *c, const struct pool_volume *v, u32 machine,
		      u64 pending);

/**
 * struct pool_room - all thin pools together, in bytes of a volume's data
 * @free: what fits before the machines stop taking new copies
 */
struct pool_room {
	u64 size;
	u64 free;
	u64 used;
};

/* The room if each volume has this number of @copies */
struct pool_room room_of_pool(const struct catalog *c, const struct sight *s, u32 copies);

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

static inline bool room_for_log(const struct pool_machine *m, u64 log_bytes)
{
	return room_fits(&m->space, log_bytes, ROOM_LOG);
}

/* The size of a witness's logical volume: the log, and the metadata before it. */
static inline u64 room_of_witness(const struct pool_volume *v)
{
	return v->log_bytes + RAFTBLK_RING_START * 512ULL;
}

#endif /* RAFTBLK_TOOL_ROOM_H */
