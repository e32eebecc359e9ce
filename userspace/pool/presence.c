// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../service/service.h"
#include "presence.h"

static int presence_open(const char *job, const char *name, int flags)
{
	char path[100];

	snprintf(path, sizeof(path), SERVICE_RUN "/%s-%s", job, name);
	return open(path, flags | O_CLOEXEC, 0644);
}

/* Only who may write the file can take this kind of lock, and children do not inherit it. */
int presence_announce(const char *job, const char *name)
{
	struct flock own_byte = { .l_type = F_WRLCK, .l_start = getpid(), .l_len = 1 };
	int fd;

	mkdir(SERVICE_RUN, 0755);
	fd = presence_open(job, name, O_RDWR | O_CREAT);
	if (fd >= 0)
		fcntl(fd, F_SETLK, &own_byte);
	return fd;
}

bool presence_test(const char *job, const char *name)
{
	struct flock any = { .l_type = F_RDLCK };
	int fd = presence_open(job, name, O_RDONLY);
	bool held = fd >= 0 && !fcntl(fd, F_GETLK, &any) && any.l_type != F_UNLCK;

	if (fd >= 0)
		close(fd);
	return held;
}
