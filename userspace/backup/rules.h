/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What a backup decides.  There is no I/O here, so the simulator calls the same functions.  See
 * Documentation/internals/backup.md.
 */
#ifndef RAFTBLK_TOOL_BACKUP_RULES_H
#define RAFTBLK_TOOL_BACKUP_RULES_H

#include "../../kernel/core/format/vmap.h"

/**
 * struct moment - a state of a volume
 * @end: the last entry that it includes
 * @sectors: the size of the volume then
 */
struct moment {
	u8 uuid[16];
	struct raftblk_point end;
	u64 sectors;
};

/* What a running member says about itself. */
struct standing {
	u64 term;
	u64 commit;
	u64 durable;
};

/* Why is a disk no image of the volume?  NULL: it is.  @last, @proof: what recovery has found */
const char *rules_flaw(const struct raftblk_ckpt *ckpt, u64 last, struct raftblk_point proof);

enum ruling {
	RULING_COUNTS,
	RULING_NOT_YET,		/* ask the member again */
	RULING_NEW_TERM,	/* the last entries may have been replaced; take another snapshot */
	RULING_SHORT,		/* the disk has lost the end of its log */
};

/* Does a snapshot count whose log ends at @end?  Its member was asked @before and @after it. */
enum ruling rules_judge(struct raftblk_point end, const struct standing *before,
			const struct standing *after);

/* Why can @now not be stored as the changes since @base?  NULL: it can. */
const char *rules_why_full(const struct moment *base, const struct moment *now);

/* May these sectors differ from @base, or from zeros if that is NULL?  @map includes the log. */
bool rules_changed(const struct raftblk_vmap *map, const struct moment *base, u64 sector,
		   u32 nsect);

#endif /* RAFTBLK_TOOL_BACKUP_RULES_H */
