// SPDX-License-Identifier: GPL-2.0
/*
 * The first release calls its format version 1, too, but the end of its checkpoint has another
 * layout, and its superblock names no home.  Votes, log, version map and data are as today.  All
 * fields that came later are zeros there, and zero is a value that they may have.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "../../kernel/core/base/crc.h"
#include "../port/format_user.h"
#include "first.h"

#define TAIL_AT		offsetof(struct raftblk_disk_ckpt, boundary_index)
#define LIFE_EARLIEST	1

/**
 * struct first_tail - what follows the configuration in a checkpoint of the first release
 * @base_index, @cursor: with RAFTBLK_CKPT_F_INCOMPLETE: the chunks from @cursor on lack the changes
 *	after entry @base_index.  A chunk has the same size as today
 * @promise: as today, but a life is a random number
 */
struct first_tail {
	__le64 base_index;
	__le64 boundary_index;
	__le64 boundary_term;
	__le64 cursor;
	__le64 tag_index;
	struct raftblk_disk_promise promise[RAFTBLK_MAX_MEMBERS];
	__u8 reserved[2120];
};

static_assert(TAIL_AT == 1168 && TAIL_AT + sizeof(struct first_tail) == RAFTBLK_META_BYTES,
	      "checkpoint of the first release");

/* ---- recognising ---- */

static size_t leading_zeros(const void *buf, size_t len)
{
	const u8 *p = buf;
	size_t n = 0;

	while (n < len && !p[n])
		n++;
	return n;
}

static const struct first_tail *tail_of(const struct raftblk_disk_ckpt *d)
{
	return (const void *)((const u8 *)d + TAIL_AT);
}

/*
 * Later releases store a durable_term for a member that is catching up, so only a slot that was
 * converted is left to tell apart.  That one has RAFTBLK_CHUNK_END in the place of tag_index.
 */
static bool is_first_catchup(const struct first_tail *t)
{
	return le64_to_cpu(t->base_index) < le64_to_cpu(t->boundary_index) && t->boundary_term &&
	       le64_to_cpu(t->tag_index) != RAFTBLK_CHUNK_END;
}

/*
 * The tail of a complete member has only promises, and the first word in it that is not zero is the
 * id of one.  Today the promises stand 7 words later, so where an id was is the last word of a
 * promise, which is never the only one that is set.
 */
static enum ckpt_layout layout_of(const struct raftblk_disk_ckpt *d)
{
	const struct first_tail *t = tail_of(d);
	size_t ids = offsetof(struct first_tail, promise), at = leading_zeros(t, sizeof(*t));

	if (d->config.open_sectors || d->config.io_settings ||
	    leading_zeros(t->reserved, sizeof(t->reserved)) < sizeof(t->reserved))
		return LAYOUT_TODAY;
	if (le32_to_cpu(d->flags) & RAFTBLK_CKPT_F_INCOMPLETE)
		return is_first_catchup(t) ? LAYOUT_FIRST : LAYOUT_TODAY;
	if (at == sizeof(*t))
		return LAYOUT_EITHER;
	return at >= ids && (at - ids) % sizeof(t->promise[0]) < sizeof(t->promise[0].id) ?
	       LAYOUT_FIRST : LAYOUT_TODAY;
}

/* The first release knew no such bit, and a converted disk has one. */
static bool may_be_first(const struct raftblk_super *s)
{
	return !(s->incompat & ~(u64)RAFTBLK_CONVERTING);
}

static bool is_homeless(const struct raftblk_super *s)
{
	return !s->home.system && !s->home.board && !s->home.device;
}

/* ---- reading ---- */

static void seal_super(struct raftblk_disk_super *d, u64 incompat)
{
	d->incompat = cpu_to_le64(incompat);
	d->crc = cpu_to_le32(crc_of(d));
}

int first_super_decode(struct raftblk_super *s, const void *buf, const char **why)
{
	int err = raftblk_super_decode(s, buf, why);
	struct raftblk_disk_super d;

	memcpy(&d, buf, sizeof(d));
	if (err == -EOPNOTSUPP && le64_to_cpu(d.incompat) == RAFTBLK_CONVERTING) {
		seal_super(&d, 0);
		err = raftblk_super_decode(s, &d, why);
		s->incompat = RAFTBLK_CONVERTING;
	}
	explicit_bzero(&d, sizeof(d));
	return err;
}

static void translate(struct raftblk_disk_ckpt *d)
{
	struct first_tail t = *tail_of(d);

	memset((u8 *)d + TAIL_AT, 0, sizeof(t));
	if (le32_to_cpu(d->flags) & RAFTBLK_CKPT_F_INCOMPLETE) {
		d->boundary_index = t.boundary_index;
		d->boundary_term = t.boundary_term;
		d->tag_index = t.tag_index;
		d->todo[0].from = t.cursor;
		d->todo[0].to = cpu_to_le64(RAFTBLK_CHUNK_END);
		d->todo[0].above = t.base_index;
	}
	for (int i = 0; i < RAFTBLK_MAX_MEMBERS; i++) {
		if (!t.promise[i].id)
			continue;
		d->promise[i] = t.promise[i];
		/* Lives are ordered today, and that one came before all that are to come. */
		d->promise[i].life = cpu_to_le64(LIFE_EARLIEST);
	}
	d->crc = cpu_to_le32(crc_of(d));
}

int first_slot_read(const struct device *dev, const struct raftblk_super *s, int nr,
		    struct first_slot *slot)
{
	/* The device may be open with O_DIRECT. */
	_Alignas(RAFTBLK_META_BYTES) struct raftblk_disk_ckpt d;
	int err = device_read(dev, RAFTBLK_CKPT_SECTOR(nr) * 512, &d, sizeof(d));

	if (err)
		return err;
	slot->was = may_be_first(s) && le32_to_cpu(d.crc) == crc_of(&d) ? layout_of(&d) :
									  LAYOUT_TODAY;
	if (slot->was == LAYOUT_FIRST)
		translate(&d);
	slot->encoded = d;
	return raftblk_ckpt_decode(&slot->ckpt, s->uuid, &d);
}

bool first_slot_newest(const struct device *dev, const struct raftblk_super *s,
		       struct first_slot *newest)
{
	bool found = !first_slot_read(dev, s, 0, newest);
	struct first_slot b;

	if (first_slot_read(dev, s, 1, &b))
		return found;
	if (!found || b.ckpt.generation > newest->ckpt.generation)
		*newest = b;
	return true;
}

/*
 * The checkpoint decides, not the home: 'up --force' of a later release may have written a home and
 * left the checkpoint as it was.  A checkpoint that fits both layouts needs no change, but without
 * a home its disk would be taken for that of another machine.
 */
bool first_needs_convert(const struct device *dev, const struct raftblk_super *s)
{
	struct first_slot slot;

	if (s->incompat)
		return s->incompat == RAFTBLK_CONVERTING;
	if (!first_slot_newest(dev, s, &slot))
		return false;
	return slot.was == LAYOUT_FIRST || (slot.was == LAYOUT_EITHER && is_homeless(s));
}

/* ---- converting ---- */

static int write_slots(const struct device *dev, struct raftblk_disk_ckpt *d)
{
	int err = 0;

	for (int i = 0; i < 2 && !err; i++) {
		u64 generation = le64_to_cpu(d->generation) + 1;

		d->generation = cpu_to_le64(generation);
		d->crc = cpu_to_le32(crc_of(d));
		err = device_write_sync(dev, RAFTBLK_CKPT_SECTOR(generation) * 512, d, sizeof(*d));
	}
	return err;
}

int first_convert(const struct device *dev, const struct raftblk_super *s, int copy,
		  const struct raftblk_home *home)
{
	struct raftblk_disk_super super;
	struct first_slot slot;
	int err;

	if (!first_slot_newest(dev, s, &slot))
		return -EBADMSG;
	/* What was read may be in the cache only, after an attempt that was killed. */
	err = device_sync(dev);
	if (!err)
		err = device_read(dev, RAFTBLK_SUPER_SECTOR(copy) * 512, &super, sizeof(super));
	if (!err) {
		seal_super(&super, RAFTBLK_CONVERTING);
		err = device_write_supers(dev, &super, copy);
	}
	if (!err)
		err = write_slots(dev, &slot.encoded);
	if (!err) {
		seal_super(&super, 0);
		raftblk_super_mark(&super, RAFTBLK_FEATURE_SECTIONS);
		if (!s->home.system && !s->home.board)
			raftblk_super_settle(&super, home);
		/* A counts, so the conversion has ended only when both are written. */
		err = device_write_supers(dev, &super, 0);
	}
	explicit_bzero(&super, sizeof(super));
	return err;
}
