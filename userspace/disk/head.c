// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>

#include "../../kernel/core/base/crc.h"
#include "../../kernel/core/format/meta.h"
#include "head.h"

#define BLOCK		RAFTBLK_META_BYTES
#define MARK_MAGIC	0x4b52414d54464152ULL	/* "RAFTMARK" */
#define LABEL_MAGIC	0x45564f4d54464152ULL	/* "RAFTMOVE" */

static_assert(HEAD_LABELS >= RAFTBLK_SECTIONS_END * 512 &&
	      HEAD_LABELS_END == HEAD_LABELS + 2 * BLOCK, "the places of the labels");

/* It is repeated, so that it shows in a sector of which only a part was written. */
struct mark {
	__le64 magic;
	__le32 crc;
	__le32 head_crc;
	__le64 at;
	__le64 reserved;
};

struct disk_label {
	__le64 magic;
	__le32 crc;
	__le32 head_crc;
	__le64 kept_end;
	__le64 front;
	__le64 size;
	__le64 steps;
	__le64 reserved[2];
	struct mark mark[BLOCK / sizeof(struct mark) - 2];
};

static_assert(sizeof(struct disk_label) == BLOCK, "a label");

static union {
	u8 byte[HEAD_HELD];
	struct mark mark[HEAD_HELD / sizeof(struct mark)];
} head, copy;

static int write_flushed(const struct device *dev, u64 offset, const void *buf, size_t len)
{
	return device_write(dev, offset, buf, len) ?: device_sync(dev);
}

/* The head goes to @copy. */
int head_crc(const struct device *dev, u64 at, u32 *crc)
{
	int err = device_read(dev, at, copy.byte, HEAD_HELD);

	*crc = raftblk_crc_update(0, copy.byte, HEAD_HELD);
	return err;
}

/* ---- marks ---- */

static void marks_fill(struct mark *m, size_t nr, u64 at, u32 crc)
{
	*m = (struct mark){
		.magic = cpu_to_le64(MARK_MAGIC),
		.head_crc = cpu_to_le32(crc),
		.at = cpu_to_le64(at),
	};
	m->crc = cpu_to_le32(crc_of(m));
	for (size_t i = 1; i < nr; i++)
		m[i] = *m;
}

/* The first block has nearly every signature, so it is the first to go, and the last to return. */
int head_mark(const struct device *dev, u64 at, u32 crc, bool labels)
{
	u32 again = labels ? HEAD_LABELS : HEAD_LABELS_END;

	marks_fill(head.mark, ARRAY_SIZE(head.mark), at, crc);
	return write_flushed(dev, 0, head.byte, BLOCK) ?:
	       device_write(dev, BLOCK, head.byte, HEAD_LABELS - BLOCK) ?:
	       write_flushed(dev, again, head.byte, HEAD_HELD - again);
}

static bool is_mark(const struct mark *m)
{
	return le64_to_cpu(m->magic) == MARK_MAGIC && le32_to_cpu(m->crc) == crc_of(m);
}

/* Return a mark in the sector at @offset of @head, or NULL. */
static const struct mark *mark_in(u32 offset)
{
	const struct mark *m = &head.mark[offset / sizeof(*m)];

	for (u32 i = 0; i < 512 / sizeof(*m); i++)
		if (is_mark(m + i))
			return m + i;
	return NULL;
}

enum marked head_block_marked(const void *block)
{
	const struct mark *m = block;
	u32 all = BLOCK / sizeof(*m), nr = 0;

	for (u32 i = 0; i < all; i++)
		nr += is_mark(m + i);
	return !nr ? MARKED_NOT : nr < all ? MARKED_PARTLY : MARKED_WHOLLY;
}

enum marked head_marked(const struct device *dev)
{
	return device_read(dev, 0, head.byte, BLOCK) ? MARKED_NOT : head_block_marked(head.byte);
}

/* Read the head into @copy, and set @at.  Marks may differ, if a label was torn. */
static int copy_find(const struct device *dev, u64 *at)
{
	int err = -EBADMSG;
	u32 crc;

	*at = 0;
	for (u32 offset = 0; offset < HEAD_HELD && err; offset += 512) {
		const struct mark *m = mark_in(offset);

		if (!m || le64_to_cpu(m->at) == *at)
			continue;
		*at = le64_to_cpu(m->at);
		err = head_crc(dev, *at, &crc) ?: crc == le32_to_cpu(m->head_crc) ? 0 : -EBADMSG;
	}
	return err;
}

int head_restore(const struct device *dev)
{
	u64 at;
	int err = device_read(dev, 0, head.byte, HEAD_HELD) ?: copy_find(dev, &at);

	if (err)
		return err;
	for (u32 offset = 0; offset < HEAD_HELD; offset += 512)
		if (mark_in(offset))
			memcpy(head.byte + offset, copy.byte + offset, 512);
	return write_flushed(dev, BLOCK, head.byte + BLOCK, HEAD_HELD - BLOCK) ?:
	       write_flushed(dev, 0, head.byte, BLOCK) ?:
	       device_zero(dev, at, HEAD_HELD, NULL) ?: device_sync(dev);
}

/* ---- labels ---- */

static u64 label_offset(u64 steps)
{
	return HEAD_LABELS + (steps & 1) * BLOCK;
}

int head_label_read(const struct device *dev, struct head_label *l)
{
	struct disk_label both[2];
	int err = dev->bytes < HEAD_HELD ? -ENODATA :
		  device_read(dev, HEAD_LABELS, both, sizeof(both));
	bool found = false;

	for (const struct disk_label *d = both; d < both + 2 && !err; d++) {
		if (le64_to_cpu(d->magic) != LABEL_MAGIC || le32_to_cpu(d->crc) != crc_of(d) ||
		    (found && le64_to_cpu(d->steps) < l->steps))
			continue;
		found = true;
		*l = (struct head_label){
			.kept_end = le64_to_cpu(d->kept_end),
			.front = le64_to_cpu(d->front),
			.size = le64_to_cpu(d->size),
			.head_crc = le32_to_cpu(d->head_crc),
			.steps = le64_to_cpu(d->steps),
		};
	}
	return err ?: found ? 0 : -ENODATA;
}

int head_label_write(const struct device *dev, const struct head_label *l)
{
	struct disk_label d = {
		.magic = cpu_to_le64(LABEL_MAGIC),
		.head_crc = cpu_to_le32(l->head_crc),
		.kept_end = cpu_to_le64(l->kept_end),
		.front = cpu_to_le64(l->front),
		.size = cpu_to_le64(l->size),
		.steps = cpu_to_le64(l->steps),
	};

	marks_fill(d.mark, ARRAY_SIZE(d.mark), l->size, l->head_crc);
	d.crc = cpu_to_le32(crc_of(&d));
	return write_flushed(dev, label_offset(l->steps), &d, sizeof(d));
}

/* The older one goes first, or it would count again. */
int head_labels_end(const struct device *dev, const struct head_label *l)
{
	marks_fill(head.mark, BLOCK / sizeof(head.mark[0]), l->size, l->head_crc);
	return write_flushed(dev, label_offset(l->steps + 1), head.byte, BLOCK) ?:
	       write_flushed(dev, label_offset(l->steps), head.byte, BLOCK);
}

int head_labels_erase(const struct device *dev)
{
	return device_zero(dev, HEAD_LABELS, HEAD_LABELS_END - HEAD_LABELS, NULL) ?:
	       device_sync(dev);
}
