// SPDX-License-Identifier: GPL-2.0
/*
 * For LD_PRELOAD: the 4 KiB at $BAD of each file of more than 1 MiB cannot be read, the filesystem
 * mounted on $DEAD has shut down, and it takes half a minute to open $HANGS.  After $CUT writes,
 * the process ends with exit code 9.
 */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static bool is_bad(int fd, off_t at, size_t len)
{
	const char *where = getenv("BAD");
	long long bad = where ? atoll(where) : 0;
	struct stat st;

	errno = EIO;
	return where && !fstat(fd, &st) && st.st_size > 1 << 20 && at < bad + 4096 && at + (off_t)len > bad;
}

int open(const char *path, int flags, ...)
{
	int (*next)(int, const char *, int, ...) = dlsym(RTLD_NEXT, "openat");
	const char *hangs = getenv("HANGS");
	mode_t mode = 0;
	va_list args;

	va_start(args, flags);
	if (flags & O_CREAT)
		mode = va_arg(args, mode_t);
	va_end(args);
	if (hangs && !strcmp(path, hangs))
		sleep(30);
	return next(AT_FDCWD, path, flags, mode);
}

ssize_t read(int fd, void *buf, size_t len)
{
	ssize_t (*next)(int, void *, size_t) = dlsym(RTLD_NEXT, "read");

	return is_bad(fd, lseek(fd, 0, SEEK_CUR), len) ? -1 : next(fd, buf, len);
}

ssize_t pread(int fd, void *buf, size_t len, off_t at)
{
	ssize_t (*next)(int, void *, size_t, off_t) = dlsym(RTLD_NEXT, "pread");

	return is_bad(fd, at, len) ? -1 : next(fd, buf, len, at);
}

static void count_write(void)
{
	const char *cut = getenv("CUT");
	static int writes;

	if (cut && writes++ == atoi(cut))
		_exit(9);
}

ssize_t pwrite(int fd, const void *buf, size_t len, off_t at)
{
	ssize_t (*next)(int, const void *, size_t, off_t) = dlsym(RTLD_NEXT, "pwrite");

	count_write();
	return next(fd, buf, len, at);
}

int fallocate(int fd, int mode, off_t at, off_t len)
{
	int (*next)(int, int, off_t, off_t) = dlsym(RTLD_NEXT, "fallocate");

	count_write();
	return next(fd, mode, at, len);
}

int statx(int dir, const char *path, int flags, unsigned int mask, struct statx *st)
{
	int (*next)(int, const char *, int, unsigned int, struct statx *) = dlsym(RTLD_NEXT, "statx");
	const char *dead = getenv("DEAD");
	char real[PATH_MAX];

	if (!dead || !realpath(path, real) || strncmp(real, dead, strlen(dead)))
		return next(dir, path, flags, mask, st);
	errno = EIO;
	return -1;
}
