/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The head of a device whose data is being moved, see Documentation/internals/adoption.md.
 *
 * Programs recognise data by its head.  So the head is the first thing to leave its place, and the
 * last to come back.  Meanwhile that place is full of marks, which say where the head is.  Two of
 * its blocks may hold a label, which says where the rest is.  Each of the two is read alone, and
 * nothing acts on a label before both have it.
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
 * @steps: how many steps of the move are done, see way.h
 * @copy: the block that it was read from
 * @may_be_behind: release 0.2 wrote the two blocks in turn, and the other one is damaged.  That
 *	one may have counted one more step
 */
struct head_label {
	u64 kept_end;
	u64 front;
	u64 size;
	u32 head_crc;
	u64 steps;
	int copy;
	bool may_be_behind;
};

/* Compute the CRC of a head that is at @at. */
int head_crc(const struct device *dev, u64 at, u32 *crc);
bool head_is_whole(const struct device *dev, u64 at, u32 crc);

/* Fill the head with marks that point to @at.  @labels: also the places of the labels */
int head_mark(const struct device *dev, u64 at, u32 crc, bool labels);

/* Return false if neither block has a label. */
bool head_label_read(const struct device *dev, struct head_label *l);

/* Write both blocks, one after the other. */
int head_label_write(const struct device *dev, const struct head_label *l);

/* Turn both labels into marks. */
int head_labels_end(const struct device *dev, const struct head_label *l);

/* Turn both blocks into zeros. */
int head_labels_erase(const struct device *dev);

/* The same on a plain device, where a block without a label is data. */
int head_labels_forget(const struct device *dev);

enum marked { MARKED_NOT, MARKED_PARTLY, MARKED_WHOLLY };

/* How much of this @block, or of block number @nr of the device, is marks? */
enum marked head_block_marked(const void *block);
enum marked head_marked(const struct device *dev, u32 nr);

#define HEAD_INTERRUPTED \
	"raftblk was interrupted while it moved the data on this device; 'raftblk release' puts it back"

/**
 * struct head_return - a head that is about to be put back
 * @at: where its copy is, or 0
 * @len: how much of @byte has to be written
 */
struct head_return {
	u64 at;
	u32 len;
	u8 byte[HEAD_HELD];
};

/*
 * Work out what belongs in a head that has marks and no label.  Return NULL, or why @r may be
 * wrong.  @usable: programs recognise the data, so they may have changed sectors without marks
 */
const char *head_prepare(const struct device *dev, bool usable, struct head_return *r);

/* Write it, and erase the copy. */
int head_restore(const struct device *dev, const struct head_return *r);

#define HEAD_DAMAGED	"the copy of its first 128 KiB is damaged"

#endif /* RAFTBLK_TOOL_HEAD_H */
