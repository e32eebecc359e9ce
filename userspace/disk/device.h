/* SPDX-License-Identifier: GPL-2.0 */
/* A lower device: opening it exclusively, reading and writing it. */
#ifndef RAFTBLK_DEVICE_H
#define RAFTBLK_DEVICE_H

#include <sys/types.h>

#include "../../kernel/core/base/port.h"
#include "../../kernel/uapi/raftblk_disk.h"

/**
 * struct device - an open lower device
 * @bytes: its size
 * @physical: physical block size
 * @logical: size of a sector, the smallest unit to read or write
 * @rotates: the kernel takes it for a disk that has to seek
 * @forced: see device_claim()
 * @log: the device that the member's log is on; NULL: this one, or it was not opened
 */
struct device {
	const char *path;
	int fd;
	u64 bytes;
	u32 physical;
	u32 logical;
	bool rotates;
	bool forced;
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

/*
 * The same for a command that changes what is on the device.  It also refuses while a loop device
 * or a process uses the device, see claim.h.  @force: a process that only reads does not count
 */
int device_claim(struct device *dev, const char *path, bool force);

/* Like device_open() for reading, but the device may be in use. */
int device_open_in_use(struct device *dev, const char *path);

/* Open the device that the log of @dev is on, as @dev->log.  @write: with device_claim() */
int device_open_log(struct device *dev, const char *path, bool write);

/* Open for reading while others may use the device; prints nothing on error. */
int device_open_shared(struct device *dev, const char *path);

/* Return 0 if it is not known.  This reads nothing from the device, and prints nothing. */
u32 device_sector_size(const char *path);

/* Close @dev->log as well.  This may follow an open that has failed. */
void device_close(struct device *dev);
#define __device_close	__attribute__((cleanup(device_close)))

/* A file, as in tests, has the number 0. */
dev_t device_number(const struct device *dev);

/* If what only this disk had is lost */
#define REPLACE_ADVICE	"If the volume has other members, run 'raftblk member replace' on one of them " \
			"(with shards, follow \"Failures\" in shards.md instead)"

/* Return 0 or -errno. */
int device_read(const struct device *dev, u64 offset, void *buf, size_t len);
int device_write(const struct device *dev, u64 offset, const void *buf, size_t len);
int device_sync(const struct device *dev);

static inline int device_write_sync(const struct device *dev, u64 at, const void *buf, size_t len)
{
	return device_write(dev, at, buf, len) ?: device_sync(dev);
}

/* Write both superblocks.  Copy @last stays as it is until the other one is durable. */
static inline int device_write_supers(const struct device *dev, const void *buf, int last)
{
	return device_write_sync(dev, RAFTBLK_SUPER_SECTOR(!last) * 512, buf, RAFTBLK_META_BYTES) ?:
	       device_write_sync(dev, RAFTBLK_SUPER_SECTOR(last) * 512, buf, RAFTBLK_META_BYTES);
}

/* A reader of the device's metadata, which lasts until the end of the block */
#define device_reader(dev) (&(struct raftblk_meta_reader){ \
	device_read_meta, (void *)(dev), (u64[RAFTBLK_META_BYTES / sizeof(u64)]){ } })
int device_read_meta(void *dev, u64 sector, void *buf);

/* Has this command tried to write to a device? */
bool device_any_written(void);

/*
 * Find a name for the device at @path that it keeps when the machine restarts, if there is one.
 * @name: RAFTBLK_PATH_LEN bytes
 */
void device_lasting_name(const char *path, char *name);

/* Is it a thin logical volume, where discarded or never written blocks read as zeros? */
bool device_is_thin(const char *path);

/* The same, but also if its thin pool does not zero new blocks. */
bool device_is_in_thin_pool(const char *path);

/* Is @path the mapping of a thin pool itself, and does that zero new blocks? */
bool device_thin_pool_zeroes(const char *path);

enum thin_health {
	THIN_HEALTHY,		/* or the device is no thin volume */
	THIN_FAILED,		/* the thin pool has failed, needs a check, or is read-only */
	THIN_NOT_ZEROING,
	THIN_UNKNOWN,		/* the device mapper does not answer */
};

enum thin_health device_thin_health(const char *path);

/* Is @path in a thin pool that fails all I/O?  Then device_is_in_thin_pool() is false. */
bool device_thin_fails_all(const char *path);

/* Return -1, or a file that poll() finds readable once any mapped device has changed. */
int device_mapper_watch(void);

/* How full is the pool of this thin logical volume, in data or in metadata?  0: it is none. */
unsigned int device_thin_pool_percent(dev_t rdev);

/* How many sectors of a thin logical volume have a block?  False: its thin pool does not tell. */
bool device_thin_mapped(const char *path, unsigned long long *sectors);

/* For a thin logical volume: before @start and from @end on, it is certain to read as zeros. */
void device_thin_used(const struct device *dev, u64 *start, u64 *end);

/*
 * Give all blocks of a thin logical volume back to the pool, so that device_zero() has nothing to
 * read.  The pool may keep any of them.  Return false if the device is of another kind.
 */
bool device_thin_free(const struct device *dev);

/*
 * Zero a range, by the device itself if possible; allocates nothing on a thin device.
 * Shows the progress as @what unless that is NULL.  Return 0 or -errno.
 */
int device_zero(const struct device *dev, u64 offset, u64 len, const char *what);

#endif /* RAFTBLK_DEVICE_H */
