// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>

#include "decoy.h"

#define DECOY_BLOCK	(8ULL << 20)	/* the decoy is 1 KiB further: block 8193 */
#define EXT_MAGIC	0xef53
#define EXT_UNKNOWN	0x80000000U	/* no feature has this bit */

/* The fields of ext4's superblock that matter.  A block size of 0 means 1 KiB. */
struct decoy {
	u8 before[1024 + 56];
	__le16 magic;
	u8 zeros0[18];
	__le32 revision;
	u8 zeros1[16];
	__le32 incompat;
	u8 after[RAFTBLK_META_BYTES - 1024 - 100];
};

static_assert(sizeof(struct decoy) == RAFTBLK_META_BYTES, "the block of the decoy");

/* Does the layout of @s have room for a decoy? */
static bool decoy_fits(const struct raftblk_super *s)
{
	u64 first = raftblk_super_log_is_apart(s) ? s->vmap_start : s->ring_start;

	return s->incompat & RAFTBLK_ADOPTED && !raftblk_super_is_log(s) &&
	       first * 512 >= DECOY_BLOCK + sizeof(struct decoy);
}

int decoy_write(const struct device *dev, const struct raftblk_super *s)
{
	const struct decoy d = {
		.magic = cpu_to_le16(EXT_MAGIC),
		.revision = cpu_to_le32(1),
		.incompat = cpu_to_le32(EXT_UNKNOWN),
	};

	return decoy_fits(s) ? device_write(dev, DECOY_BLOCK, &d, sizeof(d)) : 0;
}

int decoy_erase(const struct device *dev, const struct raftblk_super *s)
{
	return decoy_fits(s) ? device_zero(dev, DECOY_BLOCK, sizeof(struct decoy), NULL) : 0;
}

void decoy_tell_missing(const struct device *dev, const struct raftblk_super *s)
{
	if (!decoy_fits(s))
		fprintf(stderr, "%s has no room for the guard that keeps e2fsck from destroying the "
			"member. A device that is %llu MiB larger gets one.\n", dev->path, DECOY_ROOM >> 20);
}

void decoy_tell_rest(const char *path, const struct raftblk_super *s)
{
	printf("From now on, mount and check only that device. On %s, %s may find a spare superblock, "
	       "and destroy the member.\n", path,
	       decoy_fits(s) ? "xfs_repair or 'e2fsck -b'" : "e2fsck or xfs_repair");
}
