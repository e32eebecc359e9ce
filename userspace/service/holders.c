// SPDX-License-Identifier: GPL-2.0
/* Each holder has a read lock on a file, which ends with the process. */
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

#include "../lib/file.h"
#include "holders.h"
#include "service.h"

static int open_file(const char *volume, int flags)
{
	char path[128];

	snprintf(path, sizeof(path), SERVICE_RUN "/holders:%s", volume);
	return open(path, O_RDONLY | O_CLOEXEC | flags, 0600);
}

int holders_join(const char *volume)
{
	int fd;

	mkdir(SERVICE_RUN, 0755);
	fd = open_file(volume, O_CREAT);
	if (fd >= 0)
		fcntl(fd, F_SETLK, &(struct flock){ .l_type = F_RDLCK });
	return fd;
}

bool holders_exist(const char *volume)
{
	struct flock other = { .l_type = F_WRLCK };
	int fd __close = open_file(volume, 0);

	return fd >= 0 && !fcntl(fd, F_GETLK, &other) && other.l_type != F_UNLCK;
}
