/* SPDX-License-Identifier: GPL-2.0 */
/* Running qemu-img.  The functions return EXIT_OK or an exit code. */
#ifndef RAFTBLK_TOOL_BACKUP_QEMU_IMG_H
#define RAFTBLK_TOOL_BACKUP_QEMU_IMG_H

#include "../../kernel/core/base/port.h"

/* Refuse if it is not installed. */
int qemu_img_require(void);

/* @check is called often, with the bytes that are @left.  Any exit code but 0 ends the work. */
struct convert_watch {
	int (*check)(void *arg, u64 left);
	void *arg;
};

/*
 * Write all but the zeros of @file in the directory @dir to the open device @target.  The caller
 * has to flush that.  A signal that is put off ends this.  @bytes: for the progress bar.
 * @watch may be NULL.
 */
int qemu_img_convert(int dir, const char *file, int target, u64 bytes,
		     const struct convert_watch *watch);

#endif /* RAFTBLK_TOOL_BACKUP_QEMU_IMG_H */
