// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <linux/loop.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "busy.h"
#include "mounts.h"
#include "openers.h"
#include "partitions.h"
#include "survey.h"

#define NAMED_MAX	3	/* processes; the others are only counted */
#define LOOP_NAME	32

static const char *const use_text[USES] = {
	[USE_READS] = "open for reading in",
	[USE_KEEPS] = "held by",
	[USE_WRITES] = "open for writing in",
	[USE_MOUNTS] = "mounted in the namespace of",
};

/* A device node may be anywhere.  Take only what is cached, because a filesystem may hang. */
static enum use link_use(int folder, const char *name, dev_t rdev)
{
	struct stat link;
	struct statx st;

	if (statx(folder, name, AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, STATX_TYPE, &st) ||
	    !S_ISBLK(st.stx_mode) ||
	    !devices_overlap(makedev(st.stx_rdev_major, st.stx_rdev_minor), rdev) ||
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

static enum use process_use(const char *pid, const struct opener_search *s)
{
	enum use open = folder_use(pid, "fd", s->rdev);
	enum use mapped = folder_use(pid, "map_files", s->rdev);
	char where[MOUNT_POINT];
	enum use use = s->mounts && find_mount(pid, s->rdev, where) ? USE_MOUNTS :
								      max(open, mapped);

	return use && s->counts && !s->counts(s, atoi(pid), use) ? USE_NONE : use;
}

enum use name_processes(const struct opener_search *s, char *who, size_t size)
{
	enum use most = USE_NONE;
	DIR *d = opendir("/proc");
	struct dirent *e;
	int nr = 0;

	while (d && (e = readdir(d))) {
		enum use use = atoi(e->d_name) ? process_use(e->d_name, s) : USE_NONE;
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
	return most;
}

/* This asks the loop device, which may hang.  @result receives its name. */
static bool is_loop_on(const char *name, const char *path, const void *rdev, void *result)
{
	int fd = strncmp(name, "loop", 4) ? -1 : open(path, O_RDONLY | O_CLOEXEC);
	struct loop_info64 info;
	bool is = fd >= 0 && !ioctl(fd, LOOP_GET_STATUS64, &info) && info.lo_rdevice &&
		  devices_overlap(info.lo_rdevice, *(const dev_t *)rdev);

	if (fd >= 0)
		close(fd);
	snprintf(result, LOOP_NAME, "%s", name);
	return is;
}

/* A loop device is not listed among the holders. */
bool name_loop(dev_t rdev, bool ask, char *who, size_t size)
{
	struct survey survey = { .look = is_loop_on, .data = &rdev, .result_size = LOOP_NAME };
	char file[PATH_MAX], loop[LOOP_NAME] = "";
	struct stat st;
	glob_t all;

	if (glob("/sys/block/loop*/loop/backing_file", 0, NULL, &all))
		return false;
	for (size_t i = 0; i < all.gl_pathc; i++)
		if (read_first_line(all.gl_pathv[i], file, sizeof(file)) &&
		    !strncmp(file, "/dev/", 5) && !stat(file, &st) && S_ISBLK(st.st_mode) &&
		    devices_overlap(st.st_rdev, rdev))
			sscanf(all.gl_pathv[i], "/sys/block/%31[^/]", loop);
	globfree(&all);
	if (!loop[0] && ask)
		survey_devices(&survey, loop, 1);
	if (loop[0])
		snprintf(who, size, "%s is built on it ('losetup' shows more)", loop);
	return loop[0];
}

void device_openers(const char *path, char *who, size_t size)
{
	struct opener_search search = { .mounts = true };
	struct stat st;

	who[0] = 0;
	if (stat(path, &st) || !S_ISBLK(st.st_mode))
		return;
	search.rdev = st.st_rdev;
	device_user(st.st_rdev, who, size);
	if (!who[0] && !name_loop(st.st_rdev, false, who, size))
		name_processes(&search, who, size);
}
