/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The volume as a member's disk has it at the end of its log: the data area, with the entries after
 * the checkpoint laid over it.  The disk is only read, and must not change meanwhile.  The
 * simulator uses this code as well.
 */
#ifndef RAFTBLK_TOOL_REPLAY_H
#define RAFTBLK_TOOL_REPLAY_H

#include "../../kernel/core/format/snapshot.h"
#include "../../kernel/core/format/vmap.h"
#include "../../kernel/core/log/log.h"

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

/**
 * struct replay - a member's disk, as the module would recover it
 * @read: read sectors of the disk @ctx, or of the log device @log_ctx; return 0 or -errno
 * @error: why no log can be built, or NULL.  With an error, @moment and @found are zeros
 * @moment: the volume after the last entry
 * @config_index: of the first configuration that the checkpoint does not have yet, or 0
 * @config: the last such one that was found, even if later records replace it; or zeros
 * @trail: has the configuration that is in force at the end of the log
 *
 * The caller sets the fields up to @ckpt, and zeroes the others.
 */
struct replay {
	int (*read)(void *ctx, u64 sector, u32 nsect, void *buf);
	void *ctx, *log_ctx;
	const struct raftblk_super *super;
	const struct raftblk_vote *vote;
	const struct raftblk_ckpt *ckpt;

	const char *error;
	struct moment moment;
	struct raftblk_recovered found;
	u64 config_index;
	struct raftblk_config config;
	struct raftblk_config_trail trail;
	struct raftblk_log log;
	struct raftblk_vmap map;
	struct raftblk_places places;
};

/* These return 0 or -errno.  The first loads all, and brings the version map up to @r->moment. */
int replay_load(struct replay *r);
int replay_load_map(struct replay *r);	/* as stored, even without RAFTBLK_CKPT_F_VMAP */
int replay_load_log(struct replay *r);

/* Call this after any of them.  It frees the entries and the maps; the other results stay. */
void replay_free(struct replay *r);

/* Read sectors of the volume, of the ring, or of an entry's payload.  Return 0 or -errno. */
int replay_read(const struct replay *r, u64 sector, u32 nsect, u8 *buf);
int replay_read_ring(const struct replay *r, u64 pos, u32 nsect, u8 *buf);
int replay_read_payload(const struct replay *r, const struct raftblk_entry *e, u32 skip, u32 nsect,
			u8 *buf);

/* As replay_read(), but @buf keeps each sector that no entry after the checkpoint has written. */
int replay_lay_log_over(const struct replay *r, u64 sector, u32 nsect, u8 *buf);

#endif /* RAFTBLK_TOOL_REPLAY_H */
