/* SPDX-License-Identifier: GPL-2.0 */
#ifndef RAFTBLK_TOOL_RING_H
#define RAFTBLK_TOOL_RING_H

#include "../../kernel/core/format/places.h"
#include "../../kernel/core/format/snapshot.h"
#include "../../kernel/core/log/log.h"
#include "device.h"

/**
 * struct ring_summary - the log as recovery would see it
 * @error: why no log can be built, or NULL.  With an error, only the configuration is filled in
 * @ends: why no valid record follows
 * @volume_sectors: the size of the volume when the whole log is applied
 * @config_index: of the first configuration that the checkpoint does not have yet, or 0
 * @config: the last such one that was found, even if later records replace it; or zeros
 * @trail: has the configuration that is in force at the end of the log
 */
struct ring_summary {
	const char *error, *ends;
	u64 start_pos, end_pos, first_index, last_index, last_term, volume_sectors;
	struct raftblk_recovered found;
	u64 config_index;
	struct raftblk_config config;
	struct raftblk_config_trail trail;
};

/* This changes nothing on the device. */
struct ring_summary ring_recover(const struct device *dev, const struct raftblk_super *s,
				 const struct raftblk_ckpt *ckpt, const struct raftblk_vote *vote);

/* Call @visit with the header of each record of @log. */
void ring_walk(const struct device *dev, const struct raftblk_super *s,
	       const struct ring_summary *log,
	       void (*visit)(void *ctx, const struct raftblk_disk_record *d), void *ctx);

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
