// SPDX-License-Identifier: GPL-2.0
#include <blkid/blkid.h>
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

#include "busy.h"
#include "device.h"
#include "first.h"
#include "../lib/tool.h"

#define ZERO_CHUNK	(64ULL << 20)
#define CANNOT_READ	"the superblock cannot be read; check the disk, dmesg may say more"

static int open_error(const char *path, const struct stat *st)
{
	char who[256];

	switch (errno) {
	case EBUSY:
		device_user(st->st_rdev, who, sizeof(who));
		return who[0] ? fail(EXIT_ERROR, "%s is in use: %s", path, who) :
		       fail(EXIT_ERROR, "%s is in use; 'fuser -v %s' may show by what", path, path);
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
	int logical = 512;

	if (ioctl(dev->fd, BLKGETSIZE64, &dev->bytes) ||
	    ioctl(dev->fd, BLKPBSZGET, &physical) || ioctl(dev->fd, BLKSSZGET, &logical))
		return fail(EXIT_ERROR, "%s: cannot read its size and sector size: %m; check the "
			    "device", dev->path);
	dev->physical = physical;
	dev->logical = logical;
	/* The cache may hold older data than the module has written to the device. */
	ioctl(dev->fd, BLKFLSBUF, 0);
	return EXIT_OK;
}

int device_open(struct device *dev, const char *path, bool write)
{
	int flags = (write ? O_RDWR : O_RDONLY) | O_CLOEXEC;
	struct stat st;
	int ret;

	*dev = (struct device){ .path = path, .fd = -1, .physical = 512, .logical = 512 };
	if (stat(path, &st))
		return fail(code_of(errno), "%s: %m", path);
	if (S_ISBLK(st.st_mode))
		flags |= O_EXCL;
	else if (!S_ISREG(st.st_mode) || !getenv(ALLOW_FILE_ENV))
		return fail(EXIT_ERROR, "%s is not a block device", path);
	dev->fd = open(path, flags);
	if (dev->fd < 0)
		return open_error(path, &st);
	if (S_ISBLK(st.st_mode)) {
		ret = block_geometry(dev);
	} else if (flock(dev->fd, LOCK_EX | LOCK_NB)) {
		ret = fail(EXIT_ERROR, "%s is in use", path);
	} else {
		dev->bytes = st.st_size;
		ret = EXIT_OK;
	}
	if (ret)
		device_close(dev);
	return ret;
}

int device_open_shared(struct device *dev, const char *path)
{
	*dev = (struct device){ .path = path, .physical = 512 };
	dev->fd = open(path, O_RDONLY | O_CLOEXEC);
	return dev->fd < 0 ? code_of(errno) : EXIT_OK;
}

int device_open_log(struct device *dev, const char *path, bool write)
{
	dev->log = calloc(1, sizeof(*dev->log));
	return device_open(dev->log, path, write);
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

int device_read(const struct device *dev, u64 offset, void *buf, size_t len)
{
	u8 *p = buf;

	while (len) {
		ssize_t n = pread(dev->fd, p, len, offset);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return n ? -errno : -EIO;
		p += n;
		offset += n;
		len -= n;
	}
	return 0;
}

int device_write(const struct device *dev, u64 offset, const void *buf, size_t len)
{
	const u8 *p = buf;

	while (len) {
		ssize_t n = pwrite(dev->fd, p, len, offset);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return n ? -errno : -EIO;
		p += n;
		offset += n;
		len -= n;
	}
	return 0;
}

int device_sync(const struct device *dev)
{
	return fsync(dev->fd) ? -errno : 0;
}

/* A path that is a link was made by udev, and lasts.  The kernel's own names change. */
void device_lasting_name(const char *path, char *name)
{
	static const char by_id[] = "/dev/disk/by-id";
	struct stat st, other;
	struct dirent *e;
	DIR *d = NULL;

	snprintf(name, RAFTBLK_PATH_LEN, "%s", path);
	if (!lstat(path, &st) && S_ISBLK(st.st_mode))
		d = opendir(by_id);
	while (d && (e = readdir(d))) {
		char link[RAFTBLK_PATH_LEN];

		if (snprintf(link, sizeof(link), "%s/%s", by_id, e->d_name) < (int)sizeof(link) &&
		    !stat(link, &other) && S_ISBLK(other.st_mode) && other.st_rdev == st.st_rdev)
			strcpy(name, link);
	}
	if (d)
		closedir(d);
}

/* @look: write only over other data */
static int write_zeros(const struct device *dev, u64 offset, u64 len, bool look)
{
	static const u8 zeros[1 << 20];
	static u8 buf[sizeof(zeros)];
	int err = 0;

	while (len && !err) {
		u64 n = min(len, (u64)sizeof(zeros));

		if (!look || device_read(dev, offset, buf, n) || memcmp(buf, zeros, n))
			err = device_write(dev, offset, zeros, n);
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

int device_zero(const struct device *dev, u64 offset, u64 len, const char *what)
{
	bool thin = device_is_thin(dev->path);
	bool by_device = !thin;
	u64 done = 0;
	int err = 0;

	while (done < len && !err) {
		u64 n = min(len - done, ZERO_CHUNK);
		u64 range[2] = { offset + done, n };

		/* Blocks of the pool that are only partly covered stay as they are. */
		if (thin)
			ioctl(dev->fd, BLKDISCARD, range);
		by_device = by_device && zero_by_device(dev, offset + done, n);
		if (!by_device)
			err = write_zeros(dev, offset + done, n, thin);
		done += n;
		if (what)
			progress_show(what, done, len, true);
	}
	progress_end();
	return err;
}

static int super_rank(int err)
{
	switch (err) {
	case 0:
		return 0;
	case -EOPNOTSUPP:
		return 1;
	case -EBADMSG:
		return 2;
	case -ENODATA:
		return 3;
	default:
		return 4;
	}
}

int device_read_meta(void *dev, u64 sector, void *buf)
{
	return device_read(dev, sector * 512, buf, RAFTBLK_META_BYTES);
}

int device_super(const struct device *dev, struct raftblk_super *s, int *copy,
		 const char **why)
{
	static char needs[RAFTBLK_NEEDS_TEXT];
	const char *copy_why = CANNOT_READ;
	struct raftblk_super one;
	u8 buf[RAFTBLK_META_BYTES];
	int best = -EIO;

	*why = copy_why;
	/* If A is for another version, B may be left over from before. */
	for (int i = 0; i < 2 && best && best != -EOPNOTSUPP; i++) {
		int err = device_read(dev, RAFTBLK_SUPER_SECTOR(i) * 512, buf, sizeof(buf));

		copy_why = CANNOT_READ;
		if (!err)
			err = first_super_decode(&one, buf, &copy_why);
		if (i && super_rank(err) >= super_rank(best))
			continue;
		best = err;
		*copy = i;
		*why = err == -EOPNOTSUPP ? raftblk_super_needs(buf, needs) : copy_why;
		if (!err)
			*s = one;
	}
	explicit_bzero(buf, sizeof(buf));
	explicit_bzero(&one, sizeof(one));
	return best;
}

/* List everything that libblkid finds, one item each, in @list.  Return how many, or -1. */
static int list_signatures(const struct device *dev, char *list, size_t size)
{
	blkid_probe pr = blkid_new_probe();
	const char *type;
	size_t used = 0;
	int found = 0, end;

	if (!pr || blkid_probe_set_device(pr, dev->fd, 0, 0)) {
		blkid_free_probe(pr);
		return -1;
	}
	blkid_probe_enable_superblocks(pr, 1);
	blkid_probe_set_superblocks_flags(pr, BLKID_SUBLKS_TYPE | BLKID_SUBLKS_LABEL);
	blkid_probe_enable_partitions(pr, 1);
	while (!(end = blkid_do_probe(pr))) {
		const char *label = NULL;

		if (blkid_probe_lookup_value(pr, "TYPE", &type, NULL) &&
		    blkid_probe_lookup_value(pr, "PTTYPE", &type, NULL))
			continue;
		blkid_probe_lookup_value(pr, "LABEL", &label, NULL);
		used += snprintf(list + used, size - used, "%s%s%s%s%s", found ? ", " : "", type,
				 label ? " '" : "", label ? label : "", label ? "'" : "");
		used = min(used, size - 1);
		found++;
	}
	blkid_free_probe(pr);
	return end < 0 ? -1 : found;
}

/* The same with its partitions. */
static int list_data(const struct device *dev, char *list, size_t size)
{
	int found = list_signatures(dev, list, size);
	struct stat st;

	if (found > 0 && !fstat(dev->fd, &st))
		device_add_partitions(st.st_rdev, list, size);
	return found;
}

bool device_is_raid_part(const char *path, u64 end)
{
	blkid_probe pr = blkid_new_probe_from_filename(path);
	const char *at = NULL;
	bool part;

	if (!pr)
		return false;
	blkid_probe_enable_superblocks(pr, 1);
	blkid_probe_set_superblocks_flags(pr, BLKID_SUBLKS_MAGIC);
	blkid_probe_filter_superblocks_usage(pr, BLKID_FLTR_ONLYIN, BLKID_USAGE_RAID);
	part = !blkid_do_probe(pr) &&
	       !blkid_probe_lookup_value(pr, "SBMAGIC_OFFSET", &at, NULL) &&
	       strtoull(at, NULL, 10) >= end;
	blkid_free_probe(pr);
	return part;
}

int device_check_blank(const struct device *dev, bool force)
{
	const char *or_force = force ? ", or --force overwrites it" : "";
	struct raftblk_super s;
	const char *why;
	char list[512];
	int copy, found;
	int err = device_super(dev, &s, &copy, &why);

	if (!err && raftblk_super_is_log(&s))
		return fail(EXIT_ERROR, "%s is the log device of node %u of raftblk volume '%s'; "
			    "if nobody needs that member, 'raftblk wipe %s' frees the device%s",
			    dev->path, s.node_id, s.name, dev->path, or_force);
	if (!err)
		return fail(EXIT_ERROR, "%s is a member of raftblk volume '%s' (node %u). 'raftblk "
			    "up %s' brings the member up, or says why not. If nobody needs it, "
			    "'raftblk wipe %s' frees the device%s",
			    dev->path, s.name, s.node_id, dev->path, dev->path, or_force);
	if (err != -ENODATA && super_rank(err) < 4)
		return fail(EXIT_ERROR, "%s seems to hold a raftblk member, but its superblock "
			    "cannot be used (%s); 'raftblk dump %s' shows more. If nobody needs "
			    "it, 'raftblk wipe %s' frees the device%s",
			    dev->path, why, dev->path, dev->path, or_force);
	if (err != -ENODATA)
		return fail(EXIT_ERROR, "%s: cannot be read: %s; check the disk, dmesg may say "
			    "more", dev->path, strerror(-err));
	found = list_data(dev, list, sizeof(list));
	if (found < 0)
		return fail(EXIT_ERROR, "a part of %s cannot be read. The disk may be about to fail, "
			    "and may have data on it. Use another device%s", dev->path,
			    force ? ", or add --force if nobody needs the data" : "");
	if (found && force)
		return fail(EXIT_ERROR, "%s has data on it: %s; if nobody needs that, add --force to "
			    "overwrite it", dev->path, list);
	return !found ? EXIT_OK : fail(EXIT_ERROR, "%s has data on it: %s; if nobody needs that, erase it "
				       "with 'wipefs -a %s'", dev->path, list, dev->path);
}

/* It holds no member.  @err: from device_super() */
static int confirm_other_loss(const struct device *dev, int err, confirm_fn *confirm)
{
	char warning[800] = "", list[512], size[16];
	int found = err == -ENODATA ? list_data(dev, list, sizeof(list)) : -1;

	if (!found)
		return EXIT_OK;
	if (found < 0)
		strcpy(list, "unknown, because it cannot be read");
	text_add(warning, sizeof(warning), "%s (%s) will be overwritten. What is on it: %s.", dev->path,
		 format_size(dev->bytes, size), list);
	return confirm(warning, "device", dev->path);
}

/* By the newest checkpoint: does no other member have data?  If that cannot be read: no. */
static bool is_only_copy(const struct device *dev, const struct raftblk_super *s)
{
	struct raftblk_ckpt newest = { 0 }, ckpt;
	const struct raftblk_config *c = &newest.applied.config;
	u8 buf[RAFTBLK_META_BYTES];
	bool here = false;

	for (int i = 0; i < 2; i++) {
		if (!device_read(dev, RAFTBLK_CKPT_SECTOR(i) * 512, buf, sizeof(buf)) &&
		    !first_ckpt_decode(&ckpt, s, buf) &&
		    ckpt.generation >= newest.generation)
			newest = ckpt;
	}
	for (u32 i = 0; i < c->nr; i++) {
		if (!raftblk_member_has_data(&c->member[i]))
			continue;
		if (c->member[i].id != s->node_id)
			return false;
		here = true;
	}
	return here;
}

int device_confirm_loss(const struct device *dev, confirm_fn *confirm)
{
	char warning[400] = "", size[16];
	struct raftblk_super s;
	const char *why;
	int copy, err = device_super(dev, &s, &copy, &why);

	explicit_bzero(s.key, sizeof(s.key));
	if (err && err != -EBADMSG && err != -EOPNOTSUPP)
		return confirm_other_loss(dev, err, confirm);
	text_add(warning, sizeof(warning), "%s (%s) ", dev->path, format_size(dev->bytes, size));
	if (err) {
		text_add(warning, sizeof(warning), "holds a member of a volume whose name cannot be read "
			 "(%s). Its data on this device will be lost.", why);
		return confirm(warning, "device", dev->path);
	}
	if (is_only_copy(dev, &s)) {
		text_add(warning, sizeof(warning), "is the ONLY COPY of volume '%s'. All data of the volume will "
			 "be lost.", s.name);
		return confirm(warning, "device", dev->path);
	}
	if (raftblk_super_is_log(&s))
		text_add(warning, sizeof(warning), "holds the log of node %u of volume '%s'. Without it, that "
			 "member and its data on %s are lost.", s.node_id, s.name, s.other_path);
	else
		text_add(warning, sizeof(warning), "is node %u of volume '%s'. Its data on this device will "
			 "be lost.", s.node_id, s.name);
	return confirm(warning, "volume", s.name);
}
