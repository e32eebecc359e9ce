/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_TOOL_RING_H
#define RAFTBLK_TOOL_RING_H

#include "../../kernel/core/format/places.h"
#include "device.h"
#include "replay.h"

/* Prepare to read the member on @dev.  The result points to the arguments. */
struct replay device_replay(const struct device *dev, const struct raftblk_super *s,
			    const struct raftblk_ckpt *ckpt, const struct raftblk_vote *vote);

/* The same, and read the log.  Its entries are not kept, so there is nothing to free. */
struct replay ring_recover(const struct device *dev, const struct raftblk_super *s,
			   const struct raftblk_ckpt *ckpt, const struct raftblk_vote *vote);

/* Read what may be a header, into a static buffer.  Return NULL if the read fails. */
const struct raftblk_disk_record *ring_header(const struct replay *r, u64 pos);

/* The same for a record of the log, and move @pos past it.  Return NULL at the end. */
const struct raftblk_disk_record *ring_next(const struct replay *r, u64 *pos);

/*
 * Append entries to the log of a group's founder that empty its table of writers, as
 * far as there is room.  Set @epoch to the highest one that is left.  Return 0 or -errno.
 */
int ring_forget_writers(const struct device *dev, const struct raftblk_super *s,
			const struct raftblk_ckpt *ckpt, const struct raftblk_vote *vote,
			u64 *epoch);

/*
 * Write every entry of the log to the data area, committed or not, and flush.  Change @ckpt
 * so that it says so.  Return 0 or -errno.
 */
int ring_apply(const struct device *dev, const struct raftblk_super *s, struct raftblk_ckpt *ckpt,
	       const struct raftblk_vote *vote, const struct raftblk_places *places);

#endif /* RAFTBLK_TOOL_RING_H */
