// SPDX-License-Identifier: GPL-2.0
#include "rules.h"

const char *rules_flaw(const struct raftblk_ckpt *ckpt, u64 last, struct raftblk_point proof)
{
	if (ckpt->flags & RAFTBLK_CKPT_F_INCOMPLETE)
		return "is catching up";
	/* A joiner begins with today's size and members, but with a log that is empty. */
	if (last < ckpt->applied.config.index)
		return "is still joining";
	if (proof.index)
		return "has lost entries of its log";
	return ckpt->lost.nr ? "has lost blocks" : NULL;
}

/*
 * An entry that is cut later raises no version, so a chain would keep it for ever.  The commit
 * index alone does not exclude that: in a later term, it may stand for other entries.
 */
enum ruling rules_judge(struct raftblk_point end, const struct standing *before,
			const struct standing *after)
{
	/* Recovery takes a bad last record for a torn one, but it may be in the data area. */
	if (end.index < min(before->commit, before->durable))
		return RULING_SHORT;
	if (after->term > end.term)
		return RULING_NEW_TERM;
	if (after->term < end.term || after->commit < end.index)
		return RULING_NOT_YET;
	return RULING_COUNTS;
}

const char *rules_why_full(const struct moment *base, const struct moment *now)
{
	if (memcmp(base->uuid, now->uuid, sizeof(base->uuid)))
		return "the volume was rescued, rolled back or created again since the last backup";
	if (base->end.index > now->end.index || base->end.term > now->end.term ||
	    base->sectors > now->sectors)
		return "the last backup is newer than this machine's copy";
	return NULL;
}

bool rules_changed(const struct raftblk_vmap *map, const struct moment *base, u64 sector, u32 nsect)
{
	u64 last = (sector + nsect - 1) / map->extent_sectors, since = 0;

	/* What 'resize --assume-zero' adds has version 1, whatever it holds. */
	if (base && sector + nsect <= base->sectors)
		since = base->end.index;
	for (u64 extent = sector / map->extent_sectors; extent <= last; extent++)
		if (map->version[extent] > since)
			return true;
	return false;
}
