/* SPDX-License-Identifier: GPL-2.0 */
/* Where everything goes on a member's device. */
#ifndef RAFTBLK_TOOL_LAYOUT_H
#define RAFTBLK_TOOL_LAYOUT_H

#include "../../kernel/core/format/meta.h"
#include "device.h"

#define MIB		(1ULL << 20)
#define HEAD_BYTES	(RAFTBLK_RING_START * 512ULL)	/* all metadata is below this */

#define FORMAT_DATA_MIN	(4ULL << 20)	/* smallest size of a volume, in bytes */
#define FORMAT_RING_MIN	(4ULL << 20)
#define FORMAT_EXTENT_MIN	(64U << 10)
#define FORMAT_EXTENT_MAX	(1U << 30)
#define FORMAT_EXTENTS_MAX	(8U << 20)	/* 64 MiB of memory for their versions */
#define ONCE_DEVICE_MIN	(8192 * MIB)	/* the spare slots are a small part of this */

/*
 * How often a member writes large payloads to its disk.  Only once takes room for spare slots.  A
 * pool's catalog stores these numbers.
 */
enum large_writes {
	LARGE_TWICE,
	LARGE_ONCE,		/* the log shrinks if need be, unless its size was given */
	LARGE_ONCE_IF_ROOM,	/* if the device is large, and the log can spare the room */
};

/**
 * struct layout_request - requested sizes; 0: choose one that fits
 * @volume: size of the volume in bytes
 * @ring: size of the ring in bytes
 * @ring_is_hint: use another size if this does not fit
 * @ring_least: smallest size of the ring: twice the data that may wait there for a majority
 * @block_size: 512 or 4096
 * @extent: size of an extent in bytes
 * @reach: if not 0, the version map and the place map have room for a volume of this size
 * @witness: the member has no data area; the other sizes describe the volume
 * @decoy: leave room for it before the first area, see decoy.h
 * @large: only LARGE_TWICE for a witness, a shard or a member with a log device
 */
struct layout_request {
	u64 volume;
	u64 ring;
	bool ring_is_hint;
	u64 ring_least;
	u32 block_size;
	u32 extent;
	u64 reach;
	bool witness;
	bool decoy;
	enum large_writes large;
};

/**
 * format_layout() - decide where everything goes on the device
 * @s: receives the geometry, and the name of the log device if there is one (@dev->log);
 *	nothing else is changed but RAFTBLK_WRITES_ONCE
 *
 * The data area is exactly as large as the volume.  Everything in it is zeroed, so no
 * member can ever show old data where nothing was written.  It begins at a whole MiB, after
 * the version map.  A witness has neither; its ring is as large as the device allows,
 * within limits.
 *
 * Return: EXIT_OK, or an exit code after an error message.
 */
int format_layout(const struct device *dev, const struct layout_request *req,
		  struct raftblk_super *s);

/* Can a log have this size, which the user has given?  Return EXIT_OK or an exit code. */
int layout_check_ring(u64 bytes);

/* Warn if the version map of the new member @s lacks the usual room for growth. */
void layout_tell_limit(const struct device *dev, const struct raftblk_super *s);

/*
 * The device has @req->volume bytes of data, and the rest of a member has to fit behind them.
 * Choose @req->ring and @req->decoy, and return 0.  Or return how many bytes the device lacks for
 * the usual ring and the decoy.
 */
u64 layout_fit_behind(const struct device *dev, struct layout_request *req);

/* Like format_layout(), but everything stays where the former member @old had it. */
int layout_keep(const struct device *dev, const struct layout_request *req,
		const struct raftblk_super *old, struct raftblk_super *s);

/* How large a device has to be for @req, which names the sizes of volume and ring. */
u64 layout_bytes(const struct layout_request *req);

/* The size of each shard's ring: its part of what a volume of this size would get. */
u64 layout_shard_ring(u64 volume, u32 shards);

/* Make the configuration of a new group, with the member @s only. */
void layout_first_config(const struct raftblk_super *s, struct raftblk_config *config);

/*
 * Is the device large enough for the smallest volume, or for a witness of it?  Return
 * EXIT_OK or an exit code.
 */
int format_check_least(const struct device *dev, bool witness);

/* Can @log take the place of the lost log device of @s?  Return EXIT_OK or an exit code. */
int format_check_log(const struct device *log, const struct raftblk_super *s);

/* Make @s name @log as its log device. */
void name_log(const struct device *log, struct raftblk_super *s);

#endif /* RAFTBLK_TOOL_LAYOUT_H */
