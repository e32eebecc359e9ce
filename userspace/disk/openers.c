// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "busy.h"
#include "mounts.h"
#include "openers.h"

#define NAMED_MAX	3	/* processes; the others are only counted */

/* What a process does with the device; a later one matters more. */
enum use { USE_NONE, USE_READS, USE_KEEPS, USE_WRITES, USE_MOUNTS, USES };

static const char *const use_text[USES] = {
	[USE_READS] = "open for reading in",
	[USE_KEEPS] = "held by",
	[USE_WRITES] = "open for writing in",
	[USE_MOUNTS] = "mounted in the namespace of",
};

/* Look at the name first, because a file on a filesystem that hangs must not be touched. */
static enum use link_use(int folder, const char *name, dev_t rdev)
{
	struct stat link, st;
	char target[5];

	if (readlinkat(folder, name, target, sizeof(target)) != sizeof(target) ||
	    memcmp(target, "/dev/", sizeof(target)) || fstatat(folder, name, &st, 0) ||
	    !S_ISBLK(st.st_mode) || st.st_rdev != rdev ||
	    fstatat(folder, name, &link, AT_SYMLINK_NOFOLLOW))
		return USE_NONE;
	return link.st_mode & S_IWUSR ? USE_WRITES : link.st_mode & S_IRUSR ? USE_READS : USE_KEEPS;
}

static enum use folder_use(const char *pid, const char *folder, dev_t rdev)
{
	enum use use = USE_NONE;
	char path[300];
	struct dirent *e;
	DIR *d;

	snprintf(path, sizeof(path), "/proc/%s/%s", pid, folder);
	d = opendir(path);
	while (d && (e = readdir(d))) {
		enum use one = link_use(dirfd(d), e->d_name, rdev);

		use = max(use, one);
	}
	if (d)
		closedir(d);
	return use;
}

static enum use process_use(const char *pid, dev_t rdev)
{
	enum use open = folder_use(pid, "fd", rdev), mapped = folder_use(pid, "map_files", rdev);
	char where[MOUNT_POINT];

	return find_mount(pid, rdev, where) ? USE_MOUNTS : max(open, mapped);
}

/* Name the processes whose use matters most. */
static void name_processes(dev_t rdev, char *who, size_t size)
{
	enum use most = USE_NONE;
	DIR *d = opendir("/proc");
	struct dirent *e;
	int nr = 0;

	while (d && (e = readdir(d))) {
		enum use use = atoi(e->d_name) ? process_use(e->d_name, rdev) : USE_NONE;
		char path[300], name[32];

		if (!use || use < most)
			continue;
		if (use > most) {
			snprintf(who, size, "%s", use_text[use]);
			most = use;
			nr = 0;
		}
		snprintf(path, sizeof(path), "/proc/%s/comm", e->d_name);
		read_first_line(path, name, sizeof(name));
		if (nr++ < NAMED_MAX)
			text_add(who, size, "%s process %s (%s)", nr > 1 ? "," : "", e->d_name, name);
	}
	if (nr > NAMED_MAX)
		text_add(who, size, " and %d more", nr - NAMED_MAX);
	if (d)
		closedir(d);
}

/* A loop device is not listed among the holders. */
static void name_loop(dev_t rdev, char *who, size_t size)
{
	char file[PATH_MAX];
	glob_t all;

	if (glob("/sys/block/loop*/loop/backing_file", 0, NULL, &all))
		return;
	for (size_t i = 0; i < all.gl_pathc; i++) {
		const char *name = all.gl_pathv[i] + strlen("/sys/block/");

		if (read_first_line(all.gl_pathv[i], file, sizeof(file)) &&
		    !strncmp(file, "/dev/", 5) && same_device(file, rdev))
			snprintf(who, size, "%.*s is built on it ('losetup' shows more)",
				 (int)strcspn(name, "/"), name);
	}
	globfree(&all);
}

void device_openers(const char *path, char *who, size_t size)
{
	struct stat st;

	who[0] = 0;
	if (stat(path, &st) || !S_ISBLK(st.st_mode))
		return;
	device_user(st.st_rdev, who, size);
	if (!who[0])
		name_loop(st.st_rdev, who, size);
	if (!who[0])
		name_processes(st.st_rdev, who, size);
}
