/* SPDX-License-Identifier: GPL-2.0 */
/* Copying within a device. */
#ifndef RAFTBLK_TOOL_COPY_H
#define RAFTBLK_TOOL_COPY_H

#include "device.h"

/**
 * struct copier - copies that share a progress bar
 * @what: the title of the bar, which shows @done of @total bytes
 * @skip_bad: write zeros for blocks that cannot be read, and say so
 */
struct copier {
	const struct device *dev;
	const char *what;
	u64 done;
	u64 total;
	bool skip_bad;
};

/*
 * Copy @len bytes, and do not flush.  The two ranges must not overlap.  Zeros take no space on a
 * thin device.  Return EXIT_OK or an exit code.
 */
int copy_range(struct copier *c, u64 from, u64 to, u64 len);

/* Copy, flush, and compare with what the device then returns.  Return EXIT_OK or an exit code. */
int copy_checked(struct copier *c, u64 from, u64 to, u64 len);

/* Write a range again, so that a disk replaces bad blocks, and flush.  Set @crc to its CRC. */
int copy_in_place(struct copier *c, u64 at, u64 len, u32 *crc);

/* Say that a write has failed with @err, unless that is 0.  Return EXIT_OK or an exit code. */
int copy_result(const struct device *dev, int err);

#endif /* RAFTBLK_TOOL_COPY_H */
