/* SPDX-License-Identifier: GPL-2.0 */
/* From a chain to a device.  The functions return EXIT_OK or an exit code. */
#ifndef RAFTBLK_TOOL_BACKUP_RESTORE_H
#define RAFTBLK_TOOL_BACKUP_RESTORE_H

#include <limits.h>

#include "inventory.h"
#include "qemu_img.h"

/**
 * struct restore - a backup that is to be restored
 * @top: that backup, in @inv
 * @data_bytes: how much it writes at most
 */
struct restore {
	char dir[PATH_MAX];
	struct inventory inv;
	struct backup *top;
	u64 data_bytes;
};

/*
 * @path is a backup, or a directory and means its last one.  Refuse what shows without reading the
 * data.  Close @r->inv in any case.
 */
int restore_open(struct restore *r, const char *path);

/* Read the whole chain, and refuse if it is damaged. */
int restore_check(const struct restore *r);

/*
 * Write the data to the device @fd, which reads as zeros, and flush it.  A signal that is put off
 * ends this, and so does @watch unless it is NULL.
 */
int restore_write(const struct restore *r, int fd, const struct convert_watch *watch);

#endif /* RAFTBLK_TOOL_BACKUP_RESTORE_H */
