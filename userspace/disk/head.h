/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The head of a device whose data is being moved, see Documentation/internals/adoption.md.
 *
 * Programs recognise data by its head.  So the head is the first thing to leave its place, and the
 * last to come back.  Meanwhile that place is full of marks, which say where the head is.  Two of
 * its blocks may hold a label, which says where the rest is.
 *
 * All sizes are bytes.  Functions that write also flush, and return 0 or -errno.
 */
#ifndef RAFTBLK_TOOL_HEAD_H
#define RAFTBLK_TOOL_HEAD_H

#include "device.h"

#define HEAD_HELD	(128U << 10)	/* btrfs has its superblock at 64 KiB */
#define HEAD_LABELS	(96U << 10)	/* behind all that a member has there */
#define HEAD_LABELS_END	(104U << 10)

/**
 * struct head_label - data that lies as on a member, and is on its way out
 * @kept_end: see raftblk_super_kept_end()
 * @front: the member's data_start
 * @size: of the data.  Its head waits there at the end
 * @head_crc: of its head
 * @steps: how many steps of the move are done
 */
struct head_label {
	u64 kept_end;
	u64 front;
	u64 size;
	u32 head_crc;
	u64 steps;
};

/* Compute the CRC of a head that is at @at. */
int head_crc(const struct device *dev, u64 at, u32 *crc);

/* Fill the head with marks that point to @at.  @labels: also the places of the labels */
int head_mark(const struct device *dev, u64 at, u32 crc, bool labels);

/* Return 0; -ENODATA if there is no label; or another -errno. */
int head_label_read(const struct device *dev, struct head_label *l);
int head_label_write(const struct device *dev, const struct head_label *l);

/* Turn both labels into marks.  @l is the newest one. */
int head_labels_end(const struct device *dev, const struct head_label *l);

/* Turn both labels into zeros. */
int head_labels_erase(const struct device *dev);

enum marked { MARKED_NOT, MARKED_PARTLY, MARKED_WHOLLY };

/* How much of this @block, or of the first block of the device, is marks? */
enum marked head_block_marked(const void *block);
enum marked head_marked(const struct device *dev);

/*
 * Put back each sector that has a mark, and erase the copy.  -EBADMSG: the copy is damaged.
 * Other sectors stay, because the data may have been used since the marks were written.
 */
int head_restore(const struct device *dev);

#endif /* RAFTBLK_TOOL_HEAD_H */
