/* SPDX-License-Identifier: GPL-2.0 */
/* The state of the parts in this folder.  The words are explained in replica.h. */
#ifndef RAFTBLK_SYNC_PARTS_H
#define RAFTBLK_SYNC_PARTS_H

#include "catchup.h"

/**
 * struct raftblk_serving - requests from other members
 * @slot: all from @end on are free
 */
struct raftblk_serving {
	struct raftblk_serve slot[RAFTBLK_SERVE_SLOTS];
	u32 end;
};

/**
 * struct raftblk_pace - when the next chunk may be read
 * @min_at, @max_at: when it is due at params.rate_min, and when it may begin at params.rate_max
 * @quiet_at: the disk counts as idle after this time, unless there is new I/O for users
 */
struct raftblk_pace {
	u64 min_at;
	u64 max_at;
	u64 quiet_at;
};

/**
 * struct raftblk_losses - blocks that this member does not have
 * @list: see lost.h
 * @full: the list has overflowed
 * @moved_at: when the list last changed
 * @hopes: counts the events after which another member may have the blocks
 */
struct raftblk_losses {
	struct raftblk_lost list;
	bool full;
	u64 moved_at;
	u64 hopes;
};

#endif /* RAFTBLK_SYNC_PARTS_H */
