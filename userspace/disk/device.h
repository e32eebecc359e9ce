/* SPDX-License-Identifier: GPL-2.0 */
/* A lower device: opening it exclusively, checking its content, writing to it. */
#ifndef RAFTBLK_DEVICE_H
#define RAFTBLK_DEVICE_H

#include "../../kernel/core/format/meta.h"
#include "../lib/tool.h"

/**
 * struct device - an open lower device
 * @bytes: its size
 * @physical: physical block size
 * @logical: size of a sector, the smallest unit to read or write
 * @log: the device that the member's log is on; NULL: this one, or it was not opened
 */
struct device {
	const char *path;
	int fd;
	u64 bytes;
	u32 physical;
	u32 logical;
	struct device *log;
};

static inline const struct device *device_log(const struct device *dev)
{
	return dev->log ? dev->log : dev;
}

/* If this is set in the environment, regular files are accepted as devices, for tests. */
#define ALLOW_FILE_ENV	"RAFTBLK_ALLOW_FILE"

/**
 * device_open() - open exclusively
 * @write: for writing as well
 *
 * If it is not a block device or is in use, this fails with a message, which names the user
 * if possible.
 *
 * Return: EXIT_OK or an exit code.
 */
int device_open(struct device *dev, const char *path, bool write);

/* The same for the device that the log of @dev is on, as @dev->log. */
int device_open_log(struct device *dev, const char *path, bool write);

/* Open for reading while others may use the device; prints nothing on error. */
int device_open_shared(struct device *dev, const char *path);

/* Close @dev->log as well. */
void device_close(struct device *dev);

/* If what only this disk had is lost */
#define REPLACE_ADVICE	"If the volume has other members, run 'raftblk member replace' on one of them"

/* Return 0 or -errno. */
int device_read(const struct device *dev, u64 offset, void *buf, size_t len);
/* For struct raftblk_meta_reader */
int device_read_meta(void *dev, u64 sector, void *buf);
int device_write(const struct device *dev, u64 offset, const void *buf, size_t len);
int device_sync(const struct device *dev);

/*
 * Find a name for the device at @path that it keeps when the machine restarts, if there is one.
 * @name: RAFTBLK_PATH_LEN bytes
 */
void device_lasting_name(const char *path, char *name);

/* Is it a thin logical volume, where discarded or never written blocks read as zeros? */
bool device_is_thin(const char *path);

/*
 * Zero a range, by the device itself if possible; allocates nothing on a thin device.
 * Shows the progress as @what unless that is NULL.  Return 0 or -errno.
 */
int device_zero(const struct device *dev, u64 offset, u64 len, const char *what);

/**
 * device_super() - read the superblock from whichever copy is good
 * @copy: 0 or 1: the copy that was used
 * @why: what is wrong, if anything
 *
 * Copy B counts only if A is damaged, as for the module.
 *
 * Return: as first_super_decode(), or -errno of the read.  If both copies are bad, the better
 * result counts.
 */
int device_super(const struct device *dev, struct raftblk_super *s, int *copy,
		 const char **why);

/*
 * Is the device part of a RAID whose label is behind @end bytes?  Then a member that is found on it
 * is really on the RAID, and writing to one part alone would damage that.
 */
bool device_is_raid_part(const char *path, u64 end);

/*
 * Refuse a device that has other data or a raftblk member on it, and list what is there.
 * @force: the command has --force for this
 * Return EXIT_OK or an exit code.
 */
int device_check_blank(const struct device *dev, bool force);

/*
 * Before a device is overwritten: if it has data on it, say what would be lost, and have the user
 * type the name of the volume or of the device.  Return EXIT_OK or an exit code.
 */
int device_confirm_loss(const struct device *dev, confirm_fn *confirm);

#endif /* RAFTBLK_DEVICE_H */
