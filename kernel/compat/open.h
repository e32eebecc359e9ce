/* SPDX-License-Identifier: GPL-2.0 */
/* How the block layer tells a disk that it is opened and closed. */
#ifndef RAFTBLK_COMPAT_OPEN_H
#define RAFTBLK_COMPAT_OPEN_H

#include <linux/blkdev.h>

/*
 * Define the open and release functions of a disk.  @do_open and @do_release get the mode as a set
 * of BLK_OPEN_ flags.  Newer kernels do not say how a device that is closed was opened, and then
 * @do_release gets 0.
 */
#ifdef COMPAT_BLK_MODE
#define COMPAT_DEFINE_OPEN_CLOSE(name, do_open, do_release)			\
static int name##_open(struct gendisk *gd, blk_mode_t mode)			\
{										\
	return do_open(gd, mode);						\
}										\
static void name##_release(struct gendisk *gd)					\
{										\
	do_release(gd, 0);							\
}
#else
#define blk_mode_t		fmode_t
#define BLK_OPEN_WRITE		FMODE_WRITE
#define BLK_OPEN_WRITE_IOCTL	FMODE_WRITE_IOCTL
#define BLK_OPEN_EXCL		FMODE_EXCL

#define COMPAT_DEFINE_OPEN_CLOSE(name, do_open, do_release)			\
static int name##_open(struct block_device *bdev, fmode_t mode)			\
{										\
	return do_open(bdev->bd_disk, mode);					\
}										\
static void name##_release(struct gendisk *gd, fmode_t mode)			\
{										\
	do_release(gd, mode);							\
}
#endif

#endif /* RAFTBLK_COMPAT_OPEN_H */
