// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "../lib/file.h"
#include "mounts.h"
#include "users.h"

/*
 * Is this file on the device?  With some filesystems, such as btrfs, only the mount tells.  In
 * another mount namespace, only the device number does.
 */
static bool is_file_on(const char *path, dev_t rdev, u64 mount)
{
	struct statx st;

	if (statx(AT_FDCWD, path, AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, STATX_MNT_ID, &st))
		return errno == EIO && mount && mount_of(path) == mount;
	return makedev(st.stx_dev_major, st.stx_dev_minor) == rdev ||
	       (mount && st.stx_mask & STATX_MNT_ID && st.stx_mnt_id == mount);
}

static bool has_file_on(const char *folder, dev_t rdev, u64 mount)
{
	DIR *d = opendir(folder);
	char path[PATH_MAX];
	bool found = false;
	struct dirent *e;

	while (d && !found && (e = readdir(d))) {
		snprintf(path, sizeof(path), "%s/%s", folder, e->d_name);
		found = e->d_name[0] != '.' && is_file_on(path, rdev, mount);
	}
	if (d)
		closedir(d);
	return found;
}

static bool process_uses(const char *pid, dev_t rdev, u64 mount)
{
	static const char *const files[] = { "cwd", "root", "exe" };
	static const char *const folders[] = { "fd", "map_files" };
	char path[300];
	bool found = false;

	for (size_t i = 0; i < ARRAY_SIZE(files) && !found; i++) {
		snprintf(path, sizeof(path), "/proc/%s/%s", pid, files[i]);
		found = is_file_on(path, rdev, mount);
	}
	for (size_t i = 0; i < ARRAY_SIZE(folders) && !found; i++) {
		snprintf(path, sizeof(path), "/proc/%s/%s", pid, folders[i]);
		found = has_file_on(path, rdev, mount);
	}
	return found;
}

void device_each_user(dev_t rdev, const char *where,
		      void (*call)(const char *pid, const char *name, void *data), void *data)
{
	char path[1024], name[32], comm[300];
	u64 mount = mount_on(rdev, where);
	/* Then those who see a mount are in containers, and need no open file to keep it. */
	bool hidden = !mount && !find_mount("self", rdev, path);
	DIR *d = opendir("/proc");
	struct dirent *e;

	while (d && (e = readdir(d))) {
		if (atoi(e->d_name) <= 1 || (!process_uses(e->d_name, rdev, mount) &&
					     !(hidden && find_mount(e->d_name, rdev, path))))
			continue;
		snprintf(comm, sizeof(comm), "/proc/%s/comm", e->d_name);
		read_first_line(comm, name, sizeof(name));
		call(e->d_name, name, data);
	}
	if (d)
		closedir(d);
}

static void kill_user(const char *pid, const char *name, void *where)
{
	printf("process %s (%s) is killed, because it uses %s, which has to be unmounted\n", pid, name,
	       (const char *)where);
	kill(atoi(pid), SIGKILL);
}

/* What su starts is in a session of its own.  Without a login, that is called session-c1 or so. */
static void kill_stray(const char *pid, const char *name, void *where)
{
	char path[64], group[PATH_MAX];

	snprintf(path, sizeof(path), "/proc/%s/cgroup", pid);
	if (read_first_line(path, group, sizeof(group)) && strstr(group, "/session-c"))
		kill_user(pid, name, where);
}

void device_kill_users(dev_t rdev, const char *where, bool strays)
{
	device_each_user(rdev, where, strays ? kill_stray : kill_user, (void *)where);
	fflush(stdout);
}
