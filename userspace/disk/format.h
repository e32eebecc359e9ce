/* SPDX-License-Identifier: GPL-2.0 */
/* Writing the metadata on a member's device. */
#ifndef RAFTBLK_FORMAT_H
#define RAFTBLK_FORMAT_H

#include "../../kernel/core/format/meta.h"
#include "device.h"

/**
 * format_device() - write everything except the metadata that makes it a member
 * @assume_zero: the data area already reads as zeros
 *
 * Afterwards there is no valid raftblk superblock and no other signature on the device, and
 * the version map and the place map are blank, even with @assume_zero.
 */
int format_device(const struct device *dev, const struct raftblk_super *s, bool assume_zero);

/* Two parts of that, which return an exit code.  @places: blank the place map as well */
int format_clear_log(const struct device *dev);
int format_maps(const struct device *dev, const struct raftblk_super *s, bool places);

/**
 * format_finish() - write vote, checkpoint and, last, the superblocks
 *
 * If this is interrupted, the device has either no valid superblock or is a complete
 * member.
 */
int format_finish(const struct device *dev, const struct raftblk_super *s,
		  const struct raftblk_config *config);

/* The same with a first checkpoint of the caller's. */
int format_finish_with(const struct device *dev, const struct raftblk_super *s,
		       struct raftblk_ckpt *ckpt);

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

/* Set RAFTBLK_SUSPECT.  Return EXIT_OK or an exit code. */
int format_suspect(const struct device *dev);

/* Set RAFTBLK_RETIRED, so that the member never starts again.  Return EXIT_OK or an exit code. */
int format_retire(const struct device *dev);

/*
 * Erase votes, checkpoints and the log, which may hold a keyring.  The superblocks stay, so that
 * this can be repeated.  Return 0 or -errno.
 */
int format_erase_keys(const struct device *dev, const struct raftblk_super *s);

/* Undo format_finish(); also used by wipe.  Return 0 or -errno. */
int format_erase(const struct device *dev);

#endif /* RAFTBLK_FORMAT_H */
