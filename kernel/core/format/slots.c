// SPDX-License-Identifier: GPL-2.0
/* Reading the slots of votes and checkpoints, for the module, the tool and the simulator. */
#include "meta.h"

int raftblk_ckpt_read(struct raftblk_ckpt *c, const u8 *uuid, u32 slot,
		      const struct raftblk_meta_reader *rd)
{
	struct raftblk_sections *s = &c->applied.sections;
	u32 at, bytes, crc;

	if (rd->read(rd->ctx, RAFTBLK_CKPT_SECTOR(slot), rd->buf) ||
	    raftblk_ckpt_decode(c, uuid, rd->buf))
		return -EBADMSG;
	if (!s->bytes)
		return 0;
	bytes = s->bytes;
	crc = s->crc;
	for (at = 0; at < bytes; at += RAFTBLK_META_BYTES) {
		if (rd->read(rd->ctx, RAFTBLK_SECTIONS_SECTOR(slot) + at / 512, rd->buf))
			return -EILSEQ;
		memcpy((u8 *)s->list + at, rd->buf, RAFTBLK_META_BYTES);
	}
	return raftblk_sections_take(s, round_down(bytes, 8)) || s->bytes != bytes ||
	       s->crc != crc ? -EILSEQ : 0;
}

static int vote_read(struct raftblk_vote *v, const u8 *uuid, u32 slot,
		     const struct raftblk_meta_reader *rd)
{
	return rd->read(rd->ctx, RAFTBLK_VOTE_SECTOR(slot), rd->buf) ?:
	       raftblk_vote_decode(v, uuid, rd->buf);
}

static bool newest_vote(struct raftblk_vote *v, const u8 *uuid,
			const struct raftblk_meta_reader *rd)
{
	bool have = !vote_read(v, uuid, 0, rd);
	struct raftblk_vote other;

	if (vote_read(&other, uuid, 1, rd))
		return have;
	if (!have || other.generation > v->generation)
		*v = other;
	return true;
}

/* A checkpoint is large, so read the better slot again instead of keeping both. */
static int newest_ckpt(struct raftblk_ckpt *c, const u8 *uuid, const struct raftblk_meta_reader *rd)
{
	int err_a = raftblk_ckpt_read(c, uuid, 0, rd);
	u64 generation_a = c->generation;
	int err_b = raftblk_ckpt_read(c, uuid, 1, rd);

	if (err_a)
		return err_b == -EBADMSG ? err_a : err_b;
	if (!err_b && c->generation > generation_a)
		return 0;
	/* If slot A has just become unreadable, slot B is enough. */
	return raftblk_ckpt_read(c, uuid, 0, rd) ? raftblk_ckpt_read(c, uuid, 1, rd) : 0;
}

int raftblk_slots_read(struct raftblk_vote *vote, struct raftblk_ckpt *ckpt, const u8 *uuid,
		       const struct raftblk_meta_reader *rd, const char **why)
{
	int err;

	*why = "both copies of this member's vote are damaged or cannot be read";
	if (!newest_vote(vote, uuid, rd))
		return -EUCLEAN;
	err = newest_ckpt(ckpt, uuid, rd);
	*why = err == -EILSEQ ?
	       "both copies of the checkpoint are damaged or cannot be read, in the part for the feature 'sections'" :
	       "both copies of the checkpoint are damaged or cannot be read";
	return err ? -EUCLEAN : 0;
}
