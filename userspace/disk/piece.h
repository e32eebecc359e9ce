/* SPDX-License-Identifier: GPL-2.0 */
/* One filesystem or physical volume, on a device or in a partition, and what its metadata says. */
#ifndef RAFTBLK_TOOL_PIECE_H
#define RAFTBLK_TOOL_PIECE_H

#include "device.h"

/**
 * struct piece - the data that one signature stands for
 * @start: where it begins on @dev
 * @unreadable: a read has failed, so nothing below counts
 * @bytes: it reaches at least this far from @start
 * @exact: and no further, unless it is @unclean
 * @unclean: it is mounted, or was not unmounted.  Its journal may hold a growth
 * @part: NULL, or how it depends on other devices
 * @whole: if known, the identifier of all that it is a part of, which has @parts
 */
struct piece {
	const struct device *dev;
	u64 start;
	bool unreadable;
	u64 bytes;
	bool exact;
	bool unclean;
	const char *part;
	char whole[40];
	u64 parts;
};

/* What is beyond the device, or cannot be read, gives zeros. */
void piece_read(struct piece *p, u64 at, void *buf, size_t len);

/* Numbers of @bytes bytes */
u64 piece_little(const u8 *at, u32 bytes);
u64 piece_big(const u8 *at, u32 bytes);

/* Each of these fills in a piece that libblkid has found to be of its kind. */
void piece_ext(struct piece *p);
void piece_xfs(struct piece *p);
void piece_btrfs(struct piece *p);
void piece_lvm(struct piece *p);
void piece_gpt(struct piece *p);

#endif /* RAFTBLK_TOOL_PIECE_H */
