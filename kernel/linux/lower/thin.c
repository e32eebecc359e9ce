// SPDX-License-Identifier: GPL-2.0
/*
 * Zeroing a range of a thin logical volume without reading all of it.
 *
 * A discard frees the whole blocks of the pool that it covers, and then these read as zeros.  But
 * dm-thin also reports success if it has freed nothing, because the pool has become read-only, or
 * if it has given up halfway for lack of memory.  It works from the first block to the last.  So we
 * see to it that the last block has a mark: bytes that are not zero.  If the mark is gone after the
 * discard, so is the rest.  If not, the caller reads all of it, and overwrites what is left.
 */
#include <linux/math64.h>
#include <linux/string.h>

#include "lower_internal.h"

#define MARK_SECTORS	(RAFTBLK_MARK_BYTES >> SECTOR_SHIFT)
/* It is faster to read this much than to mark it. */
#define FEW_SECTORS	(SZ_256K >> SECTOR_SHIFT)

void raftblk_thin_piece(struct block_device *bdev, u64 sector, u64 left,
			struct raftblk_thin_piece *piece)
{
	u32 block = bdev_discard_granularity(bdev) >> SECTOR_SHIFT;
	u32 most = bdev_max_discard_sectors(bdev);
	u32 into, n = min_t(u64, left, RAFTBLK_RANGE_MAX_SECTORS);

	*piece = (struct raftblk_thin_piece){ .nsect = n };
	if (block < MARK_SECTORS || most < block || n < block)
		return;
	div_u64_rem(sector, block, &into);
	if (into) {
		piece->nsect = block - into;
		return;
	}
	/* Each part of a split discard can fail by itself.  So end where it would be split. */
	most = rounddown(most, block);
	div_u64_rem(sector, most, &into);
	piece->nsect = rounddown(min(n, most - into), block);
	piece->discard = true;
	/* With an external origin below it, beside the pool, a free block reads as the origin's. */
	if (piece->nsect > FEW_SECTORS && compat_bdev_on_one_device(bdev))
		piece->mark = sector + piece->nsect - block;
}

/* Return true if the discard has zeroed the piece.  @buf has RAFTBLK_MARK_BYTES. */
static bool discard_sync(struct block_device *bdev, u64 sector,
			 const struct raftblk_thin_piece *piece, void *buf)
{
	bool marked = piece->mark &&
		      !raftblk_lower_read_sync(bdev, piece->mark, buf, RAFTBLK_MARK_BYTES);

	if (marked && !memchr_inv(buf, 0, RAFTBLK_MARK_BYTES)) {
		memset(buf, RAFTBLK_MARK, RAFTBLK_MARK_BYTES);
		marked = !raftblk_lower_write_sync(bdev, piece->mark, buf, RAFTBLK_MARK_BYTES);
	}
	return piece->discard && !blkdev_issue_discard(bdev, sector, piece->nsect, GFP_NOIO) &&
	       marked && !raftblk_lower_read_sync(bdev, piece->mark, buf, RAFTBLK_MARK_BYTES) &&
	       !memchr_inv(buf, 0, RAFTBLK_MARK_BYTES);
}

int raftblk_thin_zero_sync(struct raftblk_volume *vol, u64 sector, u32 *nsect)
{
	struct block_device *bdev = vol->lower->main.bdev;
	void *buf = kvmalloc(RAFTBLK_ZERO_STEP_BYTES, GFP_KERNEL);
	struct raftblk_thin_piece piece;
	int err = 0;

	if (!buf)
		return -ENOMEM;
	raftblk_thin_piece(bdev, sector, *nsect, &piece);
	*nsect = piece.nsect;
	if (!discard_sync(bdev, sector, &piece, buf)) {
		*nsect = min(piece.nsect, RAFTBLK_ZERO_STEP_BYTES >> SECTOR_SHIFT);
		err = raftblk_lower_read_sync(bdev, sector, buf, *nsect << SECTOR_SHIFT);
		if (!err && memchr_inv(buf, 0, *nsect << SECTOR_SHIFT))
			err = blkdev_issue_zeroout(bdev, sector, *nsect, GFP_NOIO, 0);
	}
	kvfree(buf);
	return err;
}
