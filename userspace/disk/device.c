// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../kernel/uapi/raftblk_disk.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/terminal.h"
#include "claim.h"
#include "device.h"
#include "openers.h"
#include "zoned.h"

#define ZERO_CHUNK	(64ULL << 20)
#define THIN_BLOCK_MIN	(64ULL << 10)

static int open_error(const char *path)
{
	char who[256];

	switch (errno) {
	case EBUSY:
		device_openers(path, who, sizeof(who));
		return who[0] ? fail(REFUSED(IN_USE), "%s is in use: %s", path, who) :
		       fail(REFUSED(IN_USE), "%s is in use; 'fuser -v %s' may show by what", path, path);
	case EACCES:
	case EPERM:
		return fail(EXIT_PERM, "%s: %m; run this as root", path);
	case EROFS:
		return fail(EXIT_ERROR, "%s is read-only", path);
	case ENXIO:
	case ENOMEDIUM:
		return fail(EXIT_ERROR, "%s: the name exists, but there is no device or no medium behind "
			    "it; check that the device is connected", path);
	default:
		return fail(EXIT_ERROR, "%s: %m", path);
	}
}

static int block_geometry(struct device *dev)
{
	unsigned int physical = 512;
	unsigned short rotates;
	int logical = 512;

	if (ioctl(dev->fd, BLKGETSIZE64, &dev->bytes) ||
	    ioctl(dev->fd, BLKPBSZGET, &physical) || ioctl(dev->fd, BLKSSZGET, &logical))
		return fail(EXIT_ERROR, "%s: cannot read its size and sector size: %m; check the "
			    "device", dev->path);
	dev->physical = physical;
	dev->logical = logical;
	dev->rotates = ioctl(dev->fd, BLKROTATIONAL, &rotates) || rotates;
	/* The cache may hold older data than the module has written to the device. */
	ioctl(dev->fd, BLKFLSBUF, 0);
	return EXIT_OK;
}

/* @exclusive: O_EXCL or 0 */
static int open_as(struct device *dev, const char *path, bool write, int exclusive)
{
	int flags = (write ? O_RDWR : O_RDONLY) | O_CLOEXEC;
	struct stat st;
	int ret;

	*dev = (struct device){ .path = path, .fd = -1, .physical = 512, .logical = 512 };
	if (stat(path, &st))
		return fail(code_of(errno), "%s: %m", path);
	if (S_ISBLK(st.st_mode))
		flags |= exclusive;
	else if (!S_ISREG(st.st_mode) || !getenv(ALLOW_FILE_ENV))
		return fail(REFUSED(INVALID), "%s is not a block device", path);
	dev->fd = open(path, flags);
	if (dev->fd < 0)
		return open_error(path);
	if (S_ISBLK(st.st_mode)) {
		ret = (write ? refuse_zoned(path, st.st_rdev) : EXIT_OK) ?: block_geometry(dev);
	} else if (flock(dev->fd, LOCK_EX | LOCK_NB)) {
		ret = fail(REFUSED(IN_USE), "%s is in use", path);
	} else {
		dev->bytes = st.st_size;
		ret = EXIT_OK;
	}
	if (ret)
		device_close(dev);
	return ret;
}

int device_open(struct device *dev, const char *path, bool write)
{
	return open_as(dev, path, write, O_EXCL);
}

int device_claim(struct device *dev, const char *path, bool force)
{
	int ret = device_open(dev, path, true);

	dev->forced = force;
	ret = ret ?: claim_refuse_users(dev);
	if (ret)
		device_close(dev);
	return ret;
}

int device_open_in_use(struct device *dev, const char *path)
{
	return open_as(dev, path, false, 0);
}

int device_open_shared(struct device *dev, const char *path)
{
	*dev = (struct device){ .path = path, .physical = 512 };
	dev->fd = open(path, O_RDONLY | O_CLOEXEC);
	if (dev->fd < 0)
		return code_of(errno);
	dev->bytes = max_t(off_t, lseek(dev->fd, 0, SEEK_END), 0);
	return EXIT_OK;
}

u32 device_sector_size(const char *path)
{
	struct device dev __device_close = { .fd = -1 };
	int bytes;

	return device_open_shared(&dev, path) || ioctl(dev.fd, BLKSSZGET, &bytes) ? 0 : bytes;
}

int device_open_log(struct device *dev, const char *path, bool write)
{
	dev->log = calloc(1, sizeof(*dev->log));
	if (!dev->log)
		return fail(EXIT_ERROR, "no memory");
	return write ? device_claim(dev->log, path, dev->forced) :
		       device_open(dev->log, path, false);
}

void device_close(struct device *dev)
{
	if (dev->log)
		device_close(dev->log);
	free(dev->log);
	dev->log = NULL;
	if (dev->fd >= 0)
		close(dev->fd);
	dev->fd = -1;
}

dev_t device_number(const struct device *dev)
{
	struct stat st;

	return !fstat(dev->fd, &st) && S_ISBLK(st.st_mode) ? st.st_rdev : 0;
}

static int transfer(int fd, bool write, u64 offset, void *buf, size_t len)
{
	while (len) {
		ssize_t n = write ? pwrite(fd, buf, len, offset) : pread(fd, buf, len, offset);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return n ? -errno : -EIO;
		buf += n;
		offset += n;
		len -= n;
	}
	return 0;
}

int device_read(const struct device *dev, u64 offset, void *buf, size_t len)
{
	return transfer(dev->fd, false, offset, buf, len);
}

static bool written;

bool device_any_written(void)
{
	return written;
}

int device_write(const struct device *dev, u64 offset, const void *buf, size_t len)
{
	written = true;
	return transfer(dev->fd, true, offset, (void *)buf, len);
}

int device_sync(const struct device *dev)
{
	return fsync(dev->fd) ? -errno : 0;
}

/* A path that is a link was made by udev, and lasts.  The kernel's own names change. */
void device_lasting_name(const char *path, char *name)
{
	static const char by_id[] = "/dev/disk/by-id";
	struct stat st;
	struct dirent *e;
	DIR *d __closedir = NULL;

	snprintf(name, RAFTBLK_PATH_LEN, "%s", path);
	if (!lstat(path, &st) && S_ISBLK(st.st_mode))
		d = opendir(by_id);
	while (d && (e = readdir(d))) {
		char link[RAFTBLK_PATH_LEN];

		if (snprintf(link, sizeof(link), "%s/%s", by_id, e->d_name) < (int)sizeof(link) &&
		    same_device(link, st.st_rdev))
			strcpy(name, link);
	}
}

/* @look: write only over other data, in pieces as small as the blocks of a thin pool can be */
static int write_zeros(const struct device *dev, u64 offset, u64 len, bool look)
{
	static const u8 zeros[1 << 20];
	static u8 buf[sizeof(zeros)];
	int err = 0;

	while (len && !err) {
		u64 n = min(len, (u64)sizeof(zeros));
		bool seen = look && !device_read(dev, offset, buf, n);
		u64 piece = seen ? THIN_BLOCK_MIN : n;

		for (u64 at = 0; at < n && !err; at += piece)
			if (!seen || memcmp(buf + at, zeros, min(piece, n - at)))
				err = device_write(dev, offset + at, zeros, min(piece, n - at));
		offset += n;
		len -= n;
	}
	return err;
}

/* Return false if the device does not support it. */
static bool zero_by_device(const struct device *dev, u64 offset, u64 len)
{
	u64 range[2] = { offset, len };

	/* This may free the space. */
	return !fallocate(dev->fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset, len) ||
	       !ioctl(dev->fd, BLKZEROOUT, range);
}

/* Shorten the range to the part in which a thin volume may have other data than zeros. */
static void thin_narrow(const struct device *dev, u64 *offset, u64 *len)
{
	u64 start, end;

	device_thin_used(dev, &start, &end);
	end = min(end, *offset + *len);
	*offset = max(start, *offset);
	*len = end > *offset ? end - *offset : 0;
}

/*
 * Blocks of the pool that are only partly covered stay as they are.  So leave out partly covered
 * pages: Linux would zero that part in its cache alone, and write_zeros() would believe the cache.
 */
static void thin_discard(const struct device *dev, u64 offset, u64 len)
{
	u64 page = sysconf(_SC_PAGESIZE), start, end;

	thin_narrow(dev, &offset, &len);
	start = round_up(offset, page);
	end = round_down(offset + len, page);
	if (start < end)
		ioctl(dev->fd, BLKDISCARD, (u64[]){ start, end - start });
}

bool device_thin_free(const struct device *dev)
{
	if (!device_is_thin(dev->path))
		return false;
	thin_discard(dev, 0, dev->bytes);
	return true;
}

int device_zero(const struct device *dev, u64 offset, u64 len, const char *what)
{
	bool thin = device_is_thin(dev->path);
	bool by_device = !thin;
	u64 done = 0;
	int err = 0;

	written = true;
	/* A pool may ignore a discard, and report success.  So ask it what is left. */
	if (thin) {
		thin_discard(dev, offset, len);
		thin_narrow(dev, &offset, &len);
	}
	while (done < len && !err) {
		u64 n = min(len - done, ZERO_CHUNK);

		by_device = by_device && zero_by_device(dev, offset + done, n);
		if (!by_device)
			err = write_zeros(dev, offset + done, n, thin);
		done += n;
		if (what)
			progress_show(what, done, len, true);
	}
	if (what)
		progress_end();
	return err;
}

int device_read_meta(void *dev, u64 sector, void *buf)
{
	return device_read(dev, sector * 512, buf, RAFTBLK_META_BYTES);
}
