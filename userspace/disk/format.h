/* SPDX-License-Identifier: GPL-2.0 */
/* Laying out a member's device, and writing its first metadata. */
#ifndef RAFTBLK_FORMAT_H
#define RAFTBLK_FORMAT_H

#include "device.h"
#include "../port/format_user.h"

#define FORMAT_DATA_MIN	(4ULL << 20)	/* smallest size of a volume, in bytes */
#define FORMAT_RING_MIN	(4ULL << 20)
#define FORMAT_EXTENT_MIN	(64U << 10)
#define FORMAT_EXTENT_MAX	(1U << 30)
#define FORMAT_EXTENTS_MAX	(8U << 20)	/* 64 MiB of memory for their versions */

/**
 * struct layout_request - requested sizes; 0: choose one that fits
 * @volume: size of the volume in bytes
 * @ring: size of the ring in bytes
 * @ring_is_hint: use another size if this does not fit
 * @ring_least: smallest size of the ring: twice the data that may wait there for a majority
 * @block_size: 512 or 4096
 * @extent: size of an extent in bytes
 * @witness: the member has no data area; the other sizes describe the volume
 */
struct layout_request {
	u64 volume;
	u64 ring;
	bool ring_is_hint;
	u64 ring_least;
	u32 block_size;
	u32 extent;
	bool witness;
};

/**
 * format_layout() - decide where everything goes on the device
 * @s: receives the geometry, and the name of the log device if there is one (@dev->log);
 *	nothing else is changed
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

/*
 * Is the device large enough for the smallest volume, or for a witness of it?  Return
 * EXIT_OK or an exit code.
 */
int format_check_least(const struct device *dev, bool witness);

/**
 * format_device() - write everything except the metadata that makes it a member
 * @assume_zero: the data area already reads as zeros
 *
 * Afterwards there is no valid raftblk superblock and no other signature on the device, and
 * the version map is blank, even with @assume_zero.
 */
int format_device(const struct device *dev, const struct raftblk_super *s, bool assume_zero);

/**
 * format_finish() - write vote, checkpoint and, last, the superblocks
 *
 * If this is interrupted, the device has either no valid superblock or is a complete
 * member.
 */
int format_finish(const struct device *dev, const struct raftblk_super *s,
		  const struct raftblk_config *config);

/* Read the newest vote and checkpoint.  Return EXIT_OK or an exit code. */
int format_slots(const struct device *dev, const u8 *uuid, struct raftblk_vote *vote,
		 struct raftblk_ckpt *ckpt);

/**
 * format_identity() - make the member one of another volume
 * @s: the new superblock, with a new uuid
 * @vote, @ckpt: from format_slots(), changed as needed; the generations are raised here
 *
 * At every moment the device is whole, either as the old member or as the new one, whichever single
 * sector is torn.  Each slot says which volume it is for, so old and new ones do not mix:
 *
 * 1. The older slots get the new content.  For the old volume, the newest ones are still there.
 * 2. Superblock A makes the device the new member.  Then B follows.
 * 3. The other slots get the new content.
 *
 * Return: EXIT_OK or an exit code.
 */
int format_identity(const struct device *dev, const struct raftblk_super *s,
		    struct raftblk_vote *vote, struct raftblk_ckpt *ckpt);

/* Zero the ring between two positions, less than a lap apart.  Return EXIT_OK or an exit code. */
int format_cut_log(const struct device *dev, const struct raftblk_super *s, u64 from, u64 to);

/* Can @log take the place of the lost log device of @s?  Return EXIT_OK or an exit code. */
int format_check_log(const struct device *log, const struct raftblk_super *s);

/*
 * Make @dev->log the log device of @s.  Write the superblock of @s after this.  Return EXIT_OK
 * or an exit code.
 */
int format_new_log(const struct device *dev, struct raftblk_super *s);

/* Store a changed checkpoint of the same member in both slots.  Return EXIT_OK or an exit code. */
int format_ckpt(const struct device *dev, const struct raftblk_super *s, struct raftblk_ckpt *ckpt);

/*
 * Write the superblock that counts to both copies with another address; everything else stays the
 * same.  Return EXIT_OK or an exit code.
 */
int format_move(const struct device *dev, const struct raftblk_addr *listen);

/* The same with another home. */
int format_settle(const struct device *dev, const struct raftblk_home *home);

/* Undo format_finish(); also used by wipe.  Return 0 or -errno. */
int format_erase(const struct device *dev);

#endif /* RAFTBLK_FORMAT_H */
