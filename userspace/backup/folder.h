/* SPDX-License-Identifier: GPL-2.0 */
/* The directory of one volume, in that of its pool. */
#ifndef RAFTBLK_TOOL_BACKUP_FOLDER_H
#define RAFTBLK_TOOL_BACKUP_FOLDER_H

/*
 * Make @dir in @parent, unless it is there.  Refuse if @parent is missing, or belongs on a
 * filesystem of /etc/fstab that is not mounted.  Return EXIT_OK or an exit code.
 */
int folder_prepare(const char *parent, const char *dir);

#endif /* RAFTBLK_TOOL_BACKUP_FOLDER_H */
