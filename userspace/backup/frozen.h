/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A frozen copy: an LVM snapshot of a member's disk.  It is only read, and never comes up.  It is
 * open only inside these functions, so LVM can remove it while the caller waits for its target.
 */
#ifndef RAFTBLK_TOOL_BACKUP_FROZEN_H
#define RAFTBLK_TOOL_BACKUP_FROZEN_H

#include "../disk/rescue.h"

struct frozen {
	struct find find;
};

/*
 * Read the metadata and the log of the active snapshot at @path.  The log must be on the same
 * device.  Return EXIT_OK or an exit code; call frozen_close() in any case.
 */
int frozen_open(struct frozen *f, const char *path);
void frozen_close(struct frozen *f);

/* Return 0 or -errno.  @again: these sectors may be read again, so the page cache keeps them */
int frozen_read(const struct frozen *f, u64 sector, u32 nsect, void *buf, bool again);

/* The last entry of its log.  That need not be committed. */
static inline struct raftblk_point frozen_end(const struct frozen *f)
{
	return (struct raftblk_point){ .index = f->find.last, .term = f->find.term };
}

/*
 * NULL if it has the whole volume as of that entry.  Otherwise words that follow "the copy".
 * @force: lost blocks do not count
 */
const char *frozen_flaw(const struct frozen *f, bool force);

/*
 * Can it still be read?  A thick snapshot that overflows fails all later reads.  But a read that
 * was under way may return newer data, so ask this after the last one.
 */
bool frozen_is_intact(const char *path);

#endif /* RAFTBLK_TOOL_BACKUP_FROZEN_H */
