// SPDX-License-Identifier: GPL-2.0
/*
 * A library that the tool loads into 'lvm', see lvm/sync.h.  LVM opens its disks with
 * O_DIRECT, and this adds O_DSYNC.  So each write is on the medium before LVM begins the next one.
 * It also keeps LVM from the block devices that RAFTBLK_DISKS does not list, see lvm/disks.h,
 * and lets it finish a snapshot that was interrupted.
 */
/* With these, the headers would define open() themselves. */
#undef _FILE_OFFSET_BITS
#undef _FORTIFY_SOURCE
#undef _TIME_BITS

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/dm-ioctl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

/* LVM opens a group's logical volumes to wipe or check them, also those that it has just made. */
static int group_is_listed(const char *disks, dev_t rdev)
{
	char path[64], group[sizeof("LVM-") + 32] = "";
	int fd, whole;

	snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/dm/uuid", major(rdev), minor(rdev));
	fd = openat64(AT_FDCWD, path, O_RDONLY);
	whole = read(fd, group, sizeof(group) - 1) == sizeof(group) - 1;
	close(fd);
	return whole && strstr(disks, group);
}

static int is_hidden(const char *path)
{
	const char *disks = getenv("RAFTBLK_DISKS");
	struct stat64 st;
	char number[32];

	if (!disks || stat64(path, &st) || !S_ISBLK(st.st_mode))
		return 0;
	snprintf(number, sizeof(number), "[%u:%u]", major(st.st_rdev), minor(st.st_rdev));
	return !strstr(disks, number) && !group_is_listed(disks, st.st_rdev);
}

int open64(const char *path, int flags, ...)
{
	mode_t mode = 0;
	va_list more;

	if (is_hidden(path)) {
		errno = ENXIO;
		return -1;
	}
	va_start(more, flags);
	if (flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE)
		mode = va_arg(more, mode_t);
	va_end(more);
	return openat64(AT_FDCWD, path, flags & O_DIRECT ? flags | O_DSYNC : flags, mode);
}

int open(const char *path, int flags, ...) __attribute__((alias("open64")));

/* LVM takes a hidden disk for one that is gone, and would store that in its devices file. */
int rename(const char *from, const char *to)
{
	if (getenv("RAFTBLK_DISKS") && strstr(to, "/lvm/devices/"))
		return unlink(from);
	return renameat(AT_FDCWD, from, AT_FDCWD, to);
}

/*
 * LVM sends the messages of an interrupted transaction to the thin pool again.  It accepts that a
 * thin volume exists by now, but fails for ever if a snapshot does.  In a command that makes no
 * snapshot, EEXIST can only be the answer to such a replay.
 */
int ioctl(int fd, unsigned long request, ...)
{
	int (*next)(int, unsigned long, ...) = dlsym(RTLD_NEXT, "ioctl");
	va_list more;
	int ret;

	va_start(more, request);
	ret = next(fd, request, va_arg(more, void *));
	va_end(more);
	/* LVM passes the request as an int. */
	if (ret < 0 && errno == EEXIST && (unsigned int)request == DM_TARGET_MSG &&
	    !strcmp(getenv("RAFTBLK_REPLAY") ?: "", "1"))
		return 0;
	return ret;
}

/* LVM closes the library's file, so its children cannot load it.  A script around LVM keeps it. */
__attribute__((constructor)) static void hide_from_children(void)
{
	if (!strncmp(program_invocation_short_name, "lvm", 3))
		unsetenv("LD_PRELOAD");
}
