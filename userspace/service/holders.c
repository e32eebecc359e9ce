// SPDX-License-Identifier: GPL-2.0
/* Each holder has a read lock on a file, which ends with the process. */
#include <fcntl.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "holders.h"

int holders_join(const char *volume)
{
	int fd = run_dir_open(FORMAT("holders:%s", volume), 0600);

	if (fd >= 0)
		fcntl(fd, F_SETLK, &(struct flock){ .l_type = F_RDLCK });
	return fd;
}

bool holders_exist(const char *volume)
{
	struct flock other = { .l_type = F_WRLCK };
	int fd __close = open(FORMAT(RUN_DIR "/holders:%s", volume), O_RDONLY | O_CLOEXEC);

	return fd >= 0 && !fcntl(fd, F_GETLK, &other) && other.l_type != F_UNLCK;
}
