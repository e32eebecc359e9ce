// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <linux/fs.h>
#include <stdbool.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "keep.h"

#define O_KEEP	(O_ACCMODE | O_CLOEXEC)		/* access mode 3, see open(2) */

static bool is_read_only(int fd)
{
	int read_only;

	return !ioctl(fd, BLKROGET, &read_only) && read_only;
}

int device_keep(const char *path)
{
	int writer, fd = open(path, O_KEEP);

	if (fd < 0 || !is_read_only(fd))
		return fd;
	/* A module before 0.2 gives the right only to a writer, and leaves it to any opener. */
	writer = open(path, O_RDWR | O_CLOEXEC);
	close(writer < 0 ? fd : writer);
	return writer < 0 ? -1 : fd;
}

int device_keep_mounted(const char *path)
{
	int fd, reader = open(path, O_RDONLY | O_CLOEXEC);

	if (reader >= 0 && is_read_only(reader)) {
		close(reader);
		return -1;
	}
	fd = reader < 0 ? -1 : open(path, O_KEEP);
	/* After fencing there is no right to keep, but the caller still has to unmount it. */
	if (fd < 0)
		return reader;
	close(reader);
	return fd;
}
