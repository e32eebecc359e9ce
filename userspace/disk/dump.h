/* SPDX-License-Identifier: GPL-2.0 */
/* Shows what is on a member's device, without changing it. */
#ifndef RAFTBLK_DUMP_H
#define RAFTBLK_DUMP_H

#include <json-c/json.h>

#include "../../kernel/core/format/places.h"
#include "device.h"

/**
 * dump_device() - describe the device as JSON
 * @records: include each record of the log
 * @versions: include the version of each extent that has one, and each unit that has moved
 * @out: the result, NULL if there is nothing to show
 *
 * Return: EXIT_OK; EXIT_ERROR if something is damaged or this is not a member.
 */
int dump_device(const struct device *dev, bool records, bool versions, struct json_object **out);

void dump_show(struct json_object *j);

/*
 * ring.c: the log as recovery would see it; changes nothing.  The result has "error" if no
 * log can be built.  @newest, unless it is NULL, receives the newest configuration that is only in
 * the log, or one without members.
 */
struct json_object *ring_recover(const struct device *dev, const struct raftblk_super *s,
				 const struct raftblk_ckpt *ckpt,
				 const struct raftblk_vote *vote, bool records,
				 struct raftblk_config *newest);

/*
 * ring.c: append entries to the log of a shard's only member that empty its table of writers, as
 * far as there is room.  Set @epoch to the highest one that is left.  Return 0 or -errno.
 */
int ring_forget_writers(const struct device *dev, const struct raftblk_super *s,
			const struct raftblk_ckpt *ckpt, const struct raftblk_vote *vote,
			u64 *epoch);

/*
 * ring.c: write every entry of the log to the data area, committed or not, and flush.  Change @ckpt
 * so that it says so.  Return 0 or -errno.
 */
int ring_apply(const struct device *dev, const struct raftblk_super *s, struct raftblk_ckpt *ckpt,
	       const struct raftblk_vote *vote, const struct raftblk_places *places);

/*
 * map.c: a summary of the version map as a member that starts from @ckpt would load it,
 * with each extent if @versions; NULL if there is no map.
 */
struct json_object *map_recover(const struct device *dev, const struct raftblk_super *s,
				const struct raftblk_ckpt *ckpt, bool versions);

/*
 * places.c: a summary of the place map that belongs to @ckpt, with each unit that has moved if
 * @moved; NULL if there is no map.  The result has "error" if nobody knows where the data is.
 */
struct json_object *places_recover(const struct device *dev, const struct raftblk_super *s,
				   const struct raftblk_ckpt *ckpt, bool moved);

#endif /* RAFTBLK_DUMP_H */
