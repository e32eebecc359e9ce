// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../lib/file.h"
#include "sync.h"

#define PRELOAD		"LD_PRELOAD="
#define LIBRARY_FD	3	/* in the new process */

static const unsigned char library[] = {
#include "preload/sync_writes.bytes"
};

/* Other programs that the tool starts must not get it.  The caller frees the list and its [0]. */
static char **environment(const char *const *more)
{
	size_t nr = 0;
	char **list;

	while (environ[nr])
		nr++;
	for (size_t i = 0; more[i]; i++)
		nr++;
	list = calloc(nr + 2, sizeof(*list));
	if (!list || asprintf(&list[0], PRELOAD "/proc/self/fd/%d %s", LIBRARY_FD,
			      getenv("LD_PRELOAD") ?: "") < 0)
		abort();
	for (nr = 1; *more; more++)
		list[nr++] = (char *)*more;
	for (char **old = environ; *old; old++)
		if (strncmp(*old, PRELOAD, strlen(PRELOAD)))
			list[nr++] = *old;
	return list;
}

int spawn_synchronous(pid_t *pid, const char *const *argv, const char *const *more,
		      posix_spawn_file_actions_t *files, const posix_spawnattr_t *attr)
{
	int fd __close = memfd_create("sync_writes.so", MFD_CLOEXEC), error;
	char **env;

	if (fd < 0)
		return -errno;
	if (write(fd, library, sizeof(library)) != sizeof(library))
		return -ENOMEM;
	env = environment(more);
	error = posix_spawn_file_actions_adddup2(files, fd, LIBRARY_FD) ?:
		posix_spawnp(pid, argv[0], files, attr, (char *const *)argv, env);
	free(env[0]);
	free(env);
	return -error;
}
