// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/error.h"
#include "etc.h"

int etc_lock(void)
{
	bool made = !mkdir(ETC, 0755);
	int err, fd = made || errno == EEXIST ? open(ETC, O_RDONLY | O_CLOEXEC) : -1;

	if (fd < 0)
		return -errno;
	if (!flock(fd, LOCK_EX) && !(made && syncfs(fd)))
		return fd;
	err = -errno;
	close(fd);
	return err;
}

int etc_unlock(int folder, const char *path, int err)
{
	if (folder >= 0) {
		if (!err && fsync(folder))
			err = -errno;
		close(folder);
	}
	return err ? fail(code_of(-err), "cannot write %s: %s", path, strerror(-err)) : EXIT_OK;
}

static int write_all(int fd, const char *buf, size_t bytes)
{
	for (ssize_t n; bytes; buf += n, bytes -= n) {
		n = write(fd, buf, bytes);
		if (n < 0)
			return -errno;
	}
	return fsync(fd) ? -errno : 0;
}

int etc_replace(const char *path, const void *buf, size_t bytes)
{
	char draft[PATH_MAX];
	int err, fd;

	snprintf(draft, sizeof(draft), "%s.new", path);
	unlink(draft);
	fd = open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	err = write_all(fd, buf, bytes);
	close(fd);
	if (!err && rename(draft, path))
		err = -errno;
	if (err)
		unlink(draft);
	return err;
}

int etc_check_writable(void)
{
	int folder = etc_lock(), err = folder < 0 ? folder : etc_replace(ETC "/.probe", "\n", 1);

	unlink(ETC "/.probe");
	return etc_unlock(folder, ETC, err);
}
