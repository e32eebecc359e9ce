// SPDX-License-Identifier: GPL-2.0
/*
 * Zeroing a range of a thin logical volume without reading all of it.
 *
 * A discard frees the whole blocks of the pool that it covers, and then these read as zeros.  But
 * dm-thin also reports success if it has freed nothing, because the pool has become read-only, or
 * if it has given up halfway for lack of memory.  It works from the first block to the last.  So we
 * see to it that the last block has a mark: bytes that are not zero.  If the mark is gone after the
 * discard, so is the rest.  If not, the caller reads all of it, and overwrites what is left.
 *
 * dm-thin would skip blocks in the middle that other I/O is using.  There is none in the range.
 */
#include <linux/math64.h>
#include <linux/string.h>

#include "lower_internal.h"

#define MARK_SECTORS	(RAFTBLK_MARK_BYTES >> SECTOR_SHIFT)
/* It is faster to read this much than to mark it. */
#define FEW_SECTORS	(SZ_256K >> SECTOR_SHIFT)

/* The longest discard of dm-thin: up to Linux 6.3, and from 6.4 on. */
#define OLD_LIMIT_SECTORS	(SZ_16G >> SECTOR_SHIFT)
#define NEW_LIMIT_BLOCKS	1024

/* @most: the longest discard, in sectors */
static void piece_within(struct block_device *bdev, u32 most, u64 sector, u64 left,
			 struct raftblk_thin_piece *piece)
{
	u32 block = bdev_discard_granularity(bdev) >> SECTOR_SHIFT;
	u32 into, n = min_t(u64, left, RAFTBLK_RANGE_MAX_SECTORS);

	*piece = (struct raftblk_thin_piece){ .nsect = n };
	/* With an external origin below it, beside the pool, a free block reads as the origin's. */
	if (block < MARK_SECTORS || most < block || n < block || !compat_bdev_on_one_device(bdev))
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
	if (piece->nsect > FEW_SECTORS)
		piece->mark = sector + piece->nsect - block;
}

void raftblk_thin_piece(struct block_device *bdev, u64 sector, u64 left,
			struct raftblk_thin_piece *piece)
{
	piece_within(bdev, bdev_max_discard_sectors(bdev), sector, left, piece);
}

/* The mark is made of the disk's UUID, so that no data of a user is taken for it. */
void raftblk_thin_mark(const struct raftblk_copy *copy, void *buf)
{
	u32 at;

	for (at = 0; at < RAFTBLK_MARK_BYTES; at += sizeof(copy->grp.super.incarnation))
		memcpy(buf + at, copy->grp.super.incarnation, sizeof(copy->grp.super.incarnation));
}

/* Zero what there is of a mark at @sector.  A power cut may have left only some of its sectors. */
static int mark_remove(struct raftblk_copy *copy, u64 sector, void *buf)
{
	struct block_device *bdev = copy->lower->main.bdev;
	void *mark = buf + RAFTBLK_MARK_BYTES;
	bool found = false;
	u32 at;

	/* Nobody gets data from a block that cannot be read. */
	if (raftblk_lower_read_sync(bdev, sector, buf, RAFTBLK_MARK_BYTES))
		return 0;
	raftblk_thin_mark(copy, mark);
	for (at = 0; at < RAFTBLK_MARK_BYTES; at += SECTOR_SIZE) {
		if (memcmp(buf + at, mark, SECTOR_SIZE))
			continue;
		memset(buf + at, 0, SECTOR_SIZE);
		found = true;
	}
	return found ? raftblk_lower_write_sync(bdev, sector, buf, RAFTBLK_MARK_BYTES) : 0;
}

/*
 * A discard may have been interrupted, and its entry may never be applied again, because the member
 * may catch up instead.  That skips what was never written.  A mark stands only where zeros were.
 *
 * The checkpoint's place map is the one that the discard has used, because nothing is applied to a
 * unit before a checkpoint has its last switch.
 */
static int unmark_within(struct raftblk_copy *copy, u32 most, void *buf)
{
	struct raftblk_replica *rep = &copy->replica;
	const struct raftblk_entry *e;
	struct raftblk_thin_piece piece;
	struct raftblk_run run;
	u64 index, done;
	int err = 0;

	for (index = rep->applied.index + 1; index <= rep->log.last && !err; index++) {
		e = raftblk_log_entry(&rep->log, index);
		for (done = 0; e->op == RAFTBLK_OP_DISCARD && done < e->nsect && !err;
		     done += piece.nsect) {
			run = raftblk_places_find(&copy->places, e->sector + done, e->nsect - done);
			piece_within(copy->lower->main.bdev, most, run.sector, run.nsect, &piece);
			if (piece.mark)
				err = mark_remove(copy, piece.mark, buf);
		}
	}
	return err;
}

/* The machine may have run another kernel then, with which the marks have other places. */
int raftblk_thin_unmark(struct raftblk_copy *copy, void *buf)
{
	struct block_device *bdev = copy->lower->main.bdev;
	u32 block = bdev_discard_granularity(bdev) >> SECTOR_SHIFT;
	u32 most[] = {
		bdev_max_discard_sectors(bdev), OLD_LIMIT_SECTORS, NEW_LIMIT_BLOCKS * block
	};
	int i, err = 0;

	if (!copy->thin || raftblk_group_is_witness(&copy->grp))
		return 0;
	for (i = 0; i < ARRAY_SIZE(most) && !err; i++)
		if (!i || most[i] != most[0])
			err = unmark_within(copy, most[i], buf);
	return err;
}

/* Return true if the discard has zeroed the piece.  @buf has RAFTBLK_MARK_BYTES. */
static bool discard_sync(struct raftblk_copy *copy, u64 sector,
			 const struct raftblk_thin_piece *piece, void *buf)
{
	struct block_device *bdev = copy->lower->main.bdev;
	bool marked = piece->mark &&
		      !raftblk_lower_read_sync(bdev, piece->mark, buf, RAFTBLK_MARK_BYTES);

	if (marked && !memchr_inv(buf, 0, RAFTBLK_MARK_BYTES)) {
		raftblk_thin_mark(copy, buf);
		marked = !raftblk_lower_write_sync(bdev, piece->mark, buf, RAFTBLK_MARK_BYTES);
	}
	return piece->discard && !blkdev_issue_discard(bdev, sector, piece->nsect, GFP_NOIO) &&
	       marked && !raftblk_lower_read_sync(bdev, piece->mark, buf, RAFTBLK_MARK_BYTES) &&
	       !memchr_inv(buf, 0, RAFTBLK_MARK_BYTES);
}

int raftblk_thin_zero_sync(struct raftblk_copy *copy, u64 sector, u32 *nsect)
{
	struct block_device *bdev = copy->lower->main.bdev;
	void *buf = kvmalloc(RAFTBLK_ZERO_STEP_BYTES, GFP_KERNEL);
	struct raftblk_thin_piece piece;
	int err = 0;

	if (!buf)
		return -ENOMEM;
	raftblk_thin_piece(bdev, sector, *nsect, &piece);
	*nsect = piece.nsect;
	if (!discard_sync(copy, sector, &piece, buf)) {
		*nsect = min(piece.nsect, RAFTBLK_ZERO_STEP_BYTES >> SECTOR_SHIFT);
		err = raftblk_lower_read_sync(bdev, sector, buf, *nsect << SECTOR_SHIFT);
		if (!err && memchr_inv(buf, 0, *nsect << SECTOR_SHIFT))
			err = blkdev_issue_zeroout(bdev, sector, *nsect, GFP_NOIO, 0);
	}
	kvfree(buf);
	return err;
}
