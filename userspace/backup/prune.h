/* SPDX-License-Identifier: GPL-2.0 */
/* --keep: deleting old chains.  Documentation/internals/backup.md has the rules. */
#ifndef RAFTBLK_TOOL_BACKUP_PRUNE_H
#define RAFTBLK_TOOL_BACKUP_PRUNE_H

#include "options.h"

/*
 * Delete the backups in @o->dir that @o->keep does not need.  The caller has just written
 * @newest_file, and holds the lock.  It may be killed at any point.  Return EXIT_OK or an exit
 * code.
 */
int prune_chains(const struct backup_options *o, const char *newest_file);

/*
 * The same before a backup of the volume @uuid, as of its last good one.  Later files stay, and so
 * does all that they need.  Return whether something was deleted, and nothing has failed.
 */
bool prune_for_room(const struct backup_options *o, const u8 *uuid);

/* Print what prune_chains() would delete after a backup of the volume @uuid at @time. */
int prune_preview(const struct backup_options *o, const char *uuid, u64 time);

/*
 * Delete the links of backups that are gone.  Older releases and scripts do not know these files,
 * and 'sha256sum -c *.sha256' would fail for them.  The caller holds the directory's lock.
 */
int prune_links(const char *path);

#endif /* RAFTBLK_TOOL_BACKUP_PRUNE_H */
