/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The volume as a member's disk has it at the end of its log: the data area, with the entries after
 * the checkpoint laid over it.  The disk is only read, and must not change meanwhile.  The
 * simulator uses this code as well.
 */
#ifndef RAFTBLK_TOOL_BACKUP_CONTENT_H
#define RAFTBLK_TOOL_BACKUP_CONTENT_H

#include "../../kernel/core/log/log.h"
#include "rules.h"

/**
 * struct content - a volume, read from a disk that has its log on it
 * @read: read sectors of the disk; return 0 or -errno
 * @moment: what the content is
 * @proof: see struct raftblk_recovered
 * @map: the version map as it would be after the last entry
 *
 * The caller sets the fields up to @ckpt, and zeroes the others.
 */
struct content {
	int (*read)(void *ctx, u64 sector, u32 nsect, void *buf);
	void *ctx;
	const struct raftblk_super *super;
	const struct raftblk_vote *vote;
	const struct raftblk_ckpt *ckpt;

	struct moment moment;
	struct raftblk_point proof;
	struct raftblk_vmap map;
	struct raftblk_places places;
	struct raftblk_log log;
};

/* Read the maps and the log.  Return 0 or -errno; call content_free() in any case. */
int content_load(struct content *c);
void content_free(struct content *c);

/* Read sectors of the volume.  Return 0 or -errno. */
int content_read(const struct content *c, u64 sector, u32 nsect, u8 *buf);

#endif /* RAFTBLK_TOOL_BACKUP_CONTENT_H */
