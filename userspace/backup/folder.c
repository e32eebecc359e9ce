// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <mntent.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "folder.h"

static bool is_within(const char *path, const char *top)
{
	size_t len = strlen(top);

	while (len && top[len - 1] == '/')
		len--;
	return len && !strncmp(path, top, len) && (!path[len] || path[len] == '/');
}

static bool is_mounted(const char *point)
{
	struct statx st;

	return !statx(AT_FDCWD, point, 0, 0, &st) && st.stx_attributes & STATX_ATTR_MOUNT_ROOT;
}

/* Other mount points are not touched, because they may hang. */
static int check_mounted(const char *parent)
{
	char *real __free = realpath(parent, NULL);
	FILE *fstab __fclose = fopen("/etc/fstab", "re");

	for (const struct mntent *m; fstab && (m = getmntent(fstab));)
		if ((is_within(parent, m->mnt_dir) || (real && is_within(real, m->mnt_dir))) &&
		    !is_mounted(m->mnt_dir))
			return fail(EXIT_ERROR, "%s is in /etc/fstab, but is not mounted; so %s gets no "
				    "backup", m->mnt_dir, parent);
	return EXIT_OK;
}

int folder_prepare(const char *parent, const char *dir)
{
	int fd __close = open(parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	int ret = fd >= 0 ? check_mounted(parent) :
		  fail(code_of(errno), "%s: %m%s", parent,
		       errno == ENOENT ? "; mount it, or make it with 'mkdir'" : "");

	if (ret)
		return ret;
	if (mkdirat(fd, strrchr(dir, '/') + 1, 0755))
		return errno == EEXIST ? EXIT_OK : fail(code_of(errno), "cannot make %s: %m", dir);
	return !fsync(fd) || errno == EINVAL ? EXIT_OK :
	       fail(EXIT_ERROR, "cannot write to %s: %m", parent);
}
