// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "../lib/file.h"
#include "../lib/process.h"
#include "../lib/text.h"
#include "mounts.h"
#include "users.h"

struct filesystem {
	dev_t rdev;
	u64 mount;
};

/*
 * Is this file on the device?  With some filesystems, such as btrfs, only the mount tells.  In
 * another mount namespace, only the device number does.
 */
static bool is_file_on(const char *path, void *data)
{
	const struct filesystem *fs = data;
	struct statx st;

	if (statx(AT_FDCWD, path, AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, STATX_MNT_ID, &st))
		return errno == EIO && fs->mount && mount_of(path) == fs->mount;
	return makedev(st.stx_dev_major, st.stx_dev_minor) == fs->rdev ||
	       (fs->mount && st.stx_mask & STATX_MNT_ID && st.stx_mnt_id == fs->mount);
}

static bool process_uses(pid_t pid, struct filesystem *fs)
{
	static const char *const links[] = { "cwd", "root", "exe" };

	for (size_t i = 0; i < ARRAY_SIZE(links); i++)
		if (is_file_on(FORMAT("/proc/%d/%s", pid, links[i]), fs))
			return true;
	return process_has_link(pid, "fd", is_file_on, fs) ||
	       process_has_link(pid, "map_files", is_file_on, fs);
}

void device_each_user(dev_t rdev, const char *where,
		      void (*call)(pid_t pid, const char *name, void *data), void *data)
{
	struct filesystem fs = { rdev, mount_on(rdev, where) };
	/* Then those who see a mount are in containers, and need no open file to keep it. */
	bool hidden = !fs.mount && !sees_mount(0, rdev);
	char name[PROCESS_NAME];
	pid_t pid;

	for (DIR *all = NULL; (pid = process_next(&all)); )
		if (pid > 1 && (process_uses(pid, &fs) || (hidden && sees_mount(pid, rdev))))
			call(pid, process_name(pid, name), data);
}

static void kill_user(pid_t pid, const char *name, void *where)
{
	printf("process %d (%s) is killed, because it uses %s, which has to be unmounted\n", pid,
	       name, (const char *)where);
	kill(pid, SIGKILL);
}

/* What su starts is in a session of its own.  Without a login, that is called session-c1 or so. */
static void kill_stray(pid_t pid, const char *name, void *where)
{
	char path[64], group[PATH_MAX];

	snprintf(path, sizeof(path), "/proc/%d/cgroup", pid);
	if (read_first_line(path, group, sizeof(group)) && strstr(group, "/session-c"))
		kill_user(pid, name, where);
}

void device_kill_users(dev_t rdev, const char *where, bool strays)
{
	device_each_user(rdev, where, strays ? kill_stray : kill_user, (void *)where);
	fflush(stdout);
}
