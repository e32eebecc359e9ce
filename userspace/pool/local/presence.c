// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <unistd.h>

#include "../../lib/file.h"
#include "../../lib/text.h"
#include "presence.h"

/* Only who may write the file can take this kind of lock, and children do not inherit it. */
int presence_announce(const char *job, const char *name)
{
	struct flock own_byte = { .l_type = F_WRLCK, .l_start = getpid(), .l_len = 1 };
	int fd = run_dir_open(FORMAT("%s-%s", job, name), 0644);

	if (fd >= 0)
		fcntl(fd, F_SETLK, &own_byte);
	return fd;
}

bool presence_test(const char *job, const char *name)
{
	struct flock any = { .l_type = F_RDLCK };
	int fd __close = open(FORMAT(RUN_DIR "/%s-%s", job, name), O_RDONLY | O_CLOEXEC);

	return fd >= 0 && !fcntl(fd, F_GETLK, &any) && any.l_type != F_UNLCK;
}
