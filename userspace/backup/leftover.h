/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The snapshots that backups have left after 'kill -9' or a power cut.  A backup holds an exclusive
 * lock on the name of its snapshot.  Whoever shows or removes a leftover holds a shared one.
 */
#ifndef RAFTBLK_TOOL_BACKUP_LEFTOVER_H
#define RAFTBLK_TOOL_BACKUP_LEFTOVER_H

#include "../lvm/lvm.h"

/* Take the exclusive lock.  Return a descriptor or -errno; -EWOULDBLOCK: another backup has it. */
int leftover_lock(const char *name);

/* Remove the backup's snapshot @lv, unless that backup still runs.  Return an exit code. */
int leftover_remove(const struct lv *lv);

/* The same for a caller that holds the lock */
int leftover_remove_locked(const struct lv *lv);

/* Print a line for each active one.  LVM is not asked. */
void leftovers_show(void);

/* Start a child that removes them from the volume groups of this machine's members. */
void leftovers_watch(void);

#endif /* RAFTBLK_TOOL_BACKUP_LEFTOVER_H */
