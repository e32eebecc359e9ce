// SPDX-License-Identifier: GPL-2.0
/*
 * Which blocks may have a committed entry that is not applied?  See struct raftblk_pending.
 *
 * A bit is only set in one half, and only cleared with all of that half.  So a reader on another
 * processor needs no lock: the bit of an entry stays set until the entry is applied.
 */
#include "apply.h"

#define BLOCK_SHIFT	3	/* a bit stands for 4 KiB */

/* The bits of a range that are left, word by word. */
struct walk {
	u64 block;
	u32 left;
};

static struct walk walk_begin(u64 sector, u32 nsect)
{
	u64 first = sector >> BLOCK_SHIFT, end = (sector + nsect + 7) >> BLOCK_SHIFT;

	return (struct walk){ first, min_t(u64, end - first, RAFTBLK_PENDING_WORDS * 64) };
}

/* Return the bits in the next word, and store its number in @word. */
static u64 walk_next(struct walk *w, u32 *word)
{
	u32 bit = w->block & 63, nr = min(w->left, 64 - bit);

	*word = (w->block >> 6) & (RAFTBLK_PENDING_WORDS - 1);
	w->block += nr;
	w->left -= nr;
	return ~0ULL >> (64 - nr) << bit;
}

void raftblk_pending_add(struct raftblk_pending *p, const struct raftblk_entry *e, u64 index)
{
	struct walk w = walk_begin(e->sector, e->nsect);
	u64 *half = p->bit[p->young], bits;
	u32 word;

	while (w.left) {
		bits = walk_next(&w, &word);
		WRITE_ONCE(half[word], half[word] | bits);
	}
	p->last[p->young] = max(p->last[p->young], index);
}

void raftblk_pending_turn(struct raftblk_pending *p)
{
	if (!p->last[!p->young])
		p->young = !p->young;
}

void raftblk_pending_applied(struct raftblk_pending *p, u64 index)
{
	u32 half, word;

	for (half = 0; half < 2; half++) {
		if (!p->last[half] || p->last[half] > index)
			continue;
		for (word = 0; word < RAFTBLK_PENDING_WORDS; word++)
			WRITE_ONCE(p->bit[half][word], 0);
		p->last[half] = 0;
	}
}

bool raftblk_replica_is_pending(const struct raftblk_replica *rep, u64 sector, u32 nsect)
{
	const struct raftblk_pending *p = &rep->apply.pending;
	struct walk w = walk_begin(sector, nsect);
	u64 bits;
	u32 word;

	while (w.left) {
		bits = walk_next(&w, &word);
		if ((READ_ONCE(p->bit[0][word]) | READ_ONCE(p->bit[1][word])) & bits)
			return true;
	}
	return false;
}
