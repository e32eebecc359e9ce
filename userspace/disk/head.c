// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>

#include "../../kernel/core/base/crc.h"
#include "../../kernel/core/format/meta.h"
#include "head.h"

#define BLOCK		RAFTBLK_META_BYTES
#define MARK_MAGIC	0x4b52414d54464152ULL	/* "RAFTMARK" */
#define LABEL_MAGIC	0x45564f4d54464152ULL	/* "RAFTMOVE" */
#define MARK_PAIRED	1U			/* both blocks get each label; not so in 0.2 */

/* Sets of the head's blocks, a bit for each */
#define ALL_BLOCKS	((u32)((1ULL << HEAD_HELD / BLOCK) - 1))
#define LABEL_BLOCKS	(3U << HEAD_LABELS / BLOCK)

static_assert(HEAD_LABELS >= RAFTBLK_SECTIONS_END * 512 &&
	      HEAD_LABELS_END == HEAD_LABELS + 2 * BLOCK, "the places of the labels");

/* It is repeated, so that it shows in a sector of which only a part was written. */
struct mark {
	__le64 magic;
	__le32 crc;
	__le32 head_crc;
	__le64 at;
	__le64 flags;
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

/* The head goes to @copy. */
int head_crc(const struct device *dev, u64 at, u32 *crc)
{
	int err = device_read(dev, at, copy.byte, HEAD_HELD);

	*crc = raftblk_crc_update(0, copy.byte, HEAD_HELD);
	return err;
}

bool head_is_whole(const struct device *dev, u64 at, u32 crc)
{
	u32 found;

	return !head_crc(dev, at, &found) && found == crc;
}

/* ---- marks ---- */

static void marks_fill(struct mark *m, size_t nr, u64 at, u32 crc)
{
	*m = (struct mark){
		.magic = cpu_to_le64(MARK_MAGIC),
		.head_crc = cpu_to_le32(crc),
		.at = cpu_to_le64(at),
		.flags = cpu_to_le64(MARK_PAIRED),
	};
	m->crc = cpu_to_le32(crc_of(m));
	for (size_t i = 1; i < nr; i++)
		m[i] = *m;
}

/*
 * The first block has nearly every signature, so it is the first to go, and the last to return.
 * The second one is next, so that it shows the move if the first one goes bad.
 */
int head_mark(const struct device *dev, u64 at, u32 crc, bool labels)
{
	u32 again = labels ? HEAD_LABELS : HEAD_LABELS_END;

	marks_fill(head.mark, ARRAY_SIZE(head.mark), at, crc);
	return device_write_sync(dev, 0, head.byte, BLOCK) ?:
	       device_write_sync(dev, BLOCK, head.byte, BLOCK) ?:
	       device_write(dev, 2 * BLOCK, head.byte, HEAD_LABELS - 2 * BLOCK) ?:
	       device_write_sync(dev, again, head.byte, HEAD_HELD - again);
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

enum marked head_marked(const struct device *dev, u32 nr)
{
	return device_read(dev, nr * BLOCK, head.byte, BLOCK) ? MARKED_NOT :
							       head_block_marked(head.byte);
}

static bool is_paired(const struct mark *m)
{
	return le64_to_cpu(m->flags) & MARK_PAIRED;
}

/* ---- the way back ---- */

/* Read a head from @at, each block alone if need be.  Return the bad blocks, which become zeros. */
static u32 read_blocks(const struct device *dev, u64 at, u8 *buf)
{
	u32 bad = 0;

	if (!device_read(dev, at, buf, HEAD_HELD))
		return 0;
	for (u32 offset = 0; offset < HEAD_HELD; offset += BLOCK) {
		if (!device_read(dev, at + offset, buf + offset, BLOCK))
			continue;
		memset(buf + offset, 0, BLOCK);
		bad |= 1U << offset / BLOCK;
	}
	return bad;
}

static bool copy_read(const struct device *dev, const struct mark *m)
{
	read_blocks(dev, le64_to_cpu(m->at), copy.byte);
	return raftblk_crc_update(0, copy.byte, HEAD_HELD) == le32_to_cpu(m->head_crc);
}

/*
 * Read the head into @copy, and return the mark that led there, or NULL.  Marks may differ, if some
 * are left from an earlier move.  The first one is taken if none leads to a @whole head.
 */
static const struct mark *copy_find(const struct device *dev, bool *whole)
{
	const struct mark *first = NULL, *tried = NULL;

	for (u32 offset = 0; offset < HEAD_HELD; offset += 512) {
		const struct mark *m = mark_in(offset);

		if (!m || (tried && !memcmp(m, tried, sizeof(*m))))
			continue;
		first = first ?: m;
		tried = m;
		*whole = copy_read(dev, m);
		if (*whole)
			return m;
	}
	if (first)
		copy_read(dev, first);
	return first;
}

/* Is this sector of @head neither marked nor as in @copy?  A label with a wrong byte is, too. */
static bool is_strange(u32 offset)
{
	u32 i = offset / sizeof(struct mark);

	if (!mark_in(offset))
		return memcmp(head.byte + offset, copy.byte + offset, 512);
	if (offset != HEAD_LABELS && offset != HEAD_LABELS + BLOCK)
		return false;
	return !is_mark(&head.mark[i]) && memcmp(&head.mark[i], &copy.mark[i], sizeof(struct mark));
}

/* Sets of blocks: with any marks, with nothing else, and with a strange sector or unreadable */
struct blocks {
	u32 marked, wholly, strange;
};

static struct blocks sort_blocks(u32 unreadable)
{
	struct blocks b = { .strange = unreadable };

	for (u32 offset = 0; offset < HEAD_HELD; offset += 512) {
		u32 bit = 1U << offset / BLOCK;

		if (mark_in(offset))
			b.marked |= bit;
		if (is_strange(offset))
			b.strange |= bit;
		if (!(offset % BLOCK) && head_block_marked(head.byte + offset) == MARKED_WHOLLY)
			b.wholly |= bit;
	}
	return b;
}

/* Nobody can have used a head of which all else is marks.  In 0.2, it may be the only label. */
static bool is_one_bad_mark(const struct blocks *b, const struct mark *m)
{
	return !(b->strange & (b->strange - 1)) && (b->wholly | b->strange) == ALL_BLOCKS &&
	       (is_paired(m) || !(b->strange & LABEL_BLOCKS));
}

const char *head_prepare(const struct device *dev, bool usable, struct head_return *r)
{
	u32 unreadable = read_blocks(dev, 0, head.byte);
	bool whole = false, damage;
	const struct mark *m = copy_find(dev, &whole);
	struct blocks b = sort_blocks(unreadable);

	r->len = 0;
	if (!m)
		return "its marks cannot be read";
	/* Where the copy was, there may be data by now. */
	r->at = whole ? le64_to_cpu(m->at) : 0;
	r->len = usable && b.marked == 1 ? BLOCK : HEAD_HELD;
	damage = !usable && is_one_bad_mark(&b, m);
	for (u32 offset = 0; offset < HEAD_HELD; offset += 512) {
		bool stays = (usable || !whole) && !damage && !mark_in(offset) &&
			     !(unreadable & 1U << offset / BLOCK);

		memcpy(r->byte + offset, (stays ? head.byte : copy.byte) + offset, 512);
	}
	if (!damage && b.strange & LABEL_BLOCKS && (b.wholly | LABEL_BLOCKS) == ALL_BLOCKS)
		return "no label is left that says how far the move had come";
	if (!whole)
		return HEAD_DAMAGED;
	return !b.strange || damage || r->len == BLOCK ? NULL :
	       "its first 128 KiB were damaged or changed during the move";
}

int head_restore(const struct device *dev, const struct head_return *r)
{
	int err = r->len ? 0 : -EIO;

	if (r->len > BLOCK)
		err = device_write_sync(dev, 2 * BLOCK, r->byte + 2 * BLOCK, r->len - 2 * BLOCK) ?:
		      device_write_sync(dev, BLOCK, r->byte + BLOCK, BLOCK);
	err = err ?: device_write_sync(dev, 0, r->byte, BLOCK);
	return err || !r->at ? err : device_zero(dev, r->at, HEAD_HELD, NULL) ?: device_sync(dev);
}

/* ---- labels ---- */

static u64 label_offset(int nr)
{
	return HEAD_LABELS + nr * BLOCK;
}

enum found { FOUND_LABEL, FOUND_UNUSED, FOUND_DAMAGE };

static enum found label_read(const struct device *dev, int nr, struct disk_label *d)
{
	static const u8 zeros[BLOCK];

	if (device_read(dev, label_offset(nr), d, sizeof(*d)))
		return FOUND_DAMAGE;
	if (le64_to_cpu(d->magic) == LABEL_MAGIC && le32_to_cpu(d->crc) == crc_of(d))
		return FOUND_LABEL;
	return head_block_marked(d) == MARKED_WHOLLY || !memcmp(d, zeros, BLOCK) ? FOUND_UNUSED :
										   FOUND_DAMAGE;
}

bool head_label_read(const struct device *dev, struct head_label *l)
{
	struct disk_label both[2];
	enum found found[2] = { label_read(dev, 0, both), label_read(dev, 1, both + 1) };
	int nr = found[1] == FOUND_LABEL &&
		 (found[0] != FOUND_LABEL || le64_to_cpu(both[1].steps) > le64_to_cpu(both->steps));
	const struct disk_label *d = both + nr;

	if (found[nr] != FOUND_LABEL)
		return false;
	*l = (struct head_label){
		.kept_end = le64_to_cpu(d->kept_end),
		.front = le64_to_cpu(d->front),
		.size = le64_to_cpu(d->size),
		.head_crc = le32_to_cpu(d->head_crc),
		.steps = le64_to_cpu(d->steps),
		.copy = nr,
		/* Until the first step was done, 0.2 left the other block unused. */
		.may_be_behind = !is_paired(d->mark) && found[!nr] != FOUND_LABEL &&
				 (d->steps || found[!nr] == FOUND_DAMAGE),
	};
	return true;
}

/* The block that the label came from may be the only good one, so it comes last. */
static int write_both(const struct device *dev, const struct head_label *l, const void *block)
{
	return device_write_sync(dev, label_offset(!l->copy), block, BLOCK) ?:
	       device_write_sync(dev, label_offset(l->copy), block, BLOCK);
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
	return write_both(dev, l, &d);
}

int head_labels_end(const struct device *dev, const struct head_label *l)
{
	marks_fill(head.mark, BLOCK / sizeof(head.mark[0]), l->size, l->head_crc);
	return write_both(dev, l, head.byte);
}

int head_labels_erase(const struct device *dev)
{
	return device_zero(dev, HEAD_LABELS, HEAD_LABELS_END - HEAD_LABELS, NULL) ?:
	       device_sync(dev);
}

int head_labels_forget(const struct device *dev)
{
	struct disk_label d;
	int err = 0;

	for (int nr = 0; nr < 2 && !err; nr++)
		if (label_read(dev, nr, &d) == FOUND_LABEL)
			err = device_zero(dev, label_offset(nr), BLOCK, NULL) ?: device_sync(dev);
	return err;
}
