// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <glob.h>
#include <libmount/libmount.h>
#include <limits.h>
#include <linux/dm-ioctl.h>
#include <linux/fs.h>
#include <linux/loop.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/swap.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../disk/mounts.h"
#include "../disk/users.h"
#include "../lib/file.h"
#include "stack.h"

/**
 * struct level - a device of the stack
 * @name: as in /sys/class/block; "" for the lowest one
 * @on_file: it is a loop device on a file, or above one
 * @dirs: where it is mounted, the newest mount first
 */
struct level {
	dev_t rdev;
	const char *name;
	bool on_file;
	char *dirs[64];
	unsigned int nr_dirs;
};

/* Anything outside of /dev may be on a server that does not answer. */
static bool is_device(const char *path, dev_t rdev)
{
	return path && !strncmp(path, "/dev/", 5) && same_device(path, rdev);
}

/* Call a function for each line of a table such as /proc/swaps, the last one first. */
static void each_line(const char *file, struct level *l,
		      void (*call)(struct level *l, struct libmnt_fs *fs))
{
	struct libmnt_table *table = mnt_new_table_from_file(file);
	struct libmnt_iter *iter = mnt_new_iter(MNT_ITER_BACKWARD);
	struct libmnt_fs *fs;

	while (table && iter && !mnt_table_next_fs(table, iter, &fs))
		call(l, fs);
	mnt_free_iter(iter);
	mnt_unref_table(table);
}

/* btrfs uses device numbers of its own. */
static void note_mount(struct level *l, struct libmnt_fs *fs)
{
	if (l->nr_dirs == ARRAY_SIZE(l->dirs) ||
	    (mnt_fs_get_devno(fs) != l->rdev && !is_device(mnt_fs_get_srcpath(fs), l->rdev)))
		return;
	l->dirs[l->nr_dirs] = strdup(mnt_fs_get_target(fs));
	l->nr_dirs += !!l->dirs[l->nr_dirs];
}

/* This goes by the name, because the filesystem may not answer. */
static bool has_file(const struct level *l, const char *path)
{
	for (unsigned int i = 0; path && i < l->nr_dirs; i++)
		if (!strncmp(path, l->dirs[i], strlen(l->dirs[i])) &&
		    path[strlen(l->dirs[i])] == '/')
			return true;
	return false;
}

static void walk(struct level *l, void (*work)(struct level *l));

static void walk_to(const char *name, bool on_file, void (*work)(struct level *l))
{
	struct level l = { .name = name, .on_file = on_file };
	char path[PATH_MAX], text[32];
	unsigned int maj, min_;

	snprintf(path, sizeof(path), "/sys/class/block/%s/dev", name);
	if (!read_first_line(path, text, sizeof(text)) || sscanf(text, "%u:%u", &maj, &min_) != 2)
		return;
	l.rdev = makedev(maj, min_);
	walk(&l, work);
}

/* @pattern: below the device's folder in /sys; its last part is the name of another device */
static void walk_folder(const struct level *l, const char *pattern, void (*work)(struct level *l))
{
	char path[100];
	glob_t found;

	snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/%s", major(l->rdev), minor(l->rdev), pattern);
	if (glob(path, 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		walk_to(strrchr(found.gl_pathv[i], '/') + 1, l->on_file, work);
	globfree(&found);
}

static void walk_loops(const struct level *l, void (*work)(struct level *l))
{
	char file[PATH_MAX], name[32];
	glob_t found;

	if (glob("/sys/block/loop*/loop/backing_file", 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		if (!read_first_line(found.gl_pathv[i], file, sizeof(file)) ||
		    sscanf(found.gl_pathv[i], "/sys/block/%31[^/]", name) != 1 || !strcmp(name, l->name))
			continue;
		if (is_device(file, l->rdev))
			walk_to(name, l->on_file, work);
		else if (!l->on_file && has_file(l, file))
			walk_to(name, true, work);
	}
	globfree(&found);
}

static void walk(struct level *l, void (*work)(struct level *l))
{
	each_line("/proc/self/mountinfo", l, note_mount);
	walk_folder(l, "holders/*", work);
	walk_folder(l, "loop*p*", work);
	walk_loops(l, work);
	work(l);
	while (l->nr_dirs)
		free(l->dirs[--l->nr_dirs]);
}

static void walk_from(dev_t rdev, void (*work)(struct level *l))
{
	walk(&(struct level){ .rdev = rdev, .name = "" }, work);
}

/* Return true if it succeeds. */
static bool ask(const char *path, unsigned long request, void *arg)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	bool done = fd >= 0 && !ioctl(fd, request, arg);

	if (fd >= 0)
		close(fd);
	return done;
}

/* ---- thawing ---- */

static void thaw(struct level *l)
{
	for (unsigned int i = 0; i < l->nr_dirs; i++)
		if (ask(l->dirs[i], FITHAW, NULL))
			printf("%s was frozen; it is thawed, because it has to be unmounted\n", l->dirs[i]);
}

void stack_thaw(dev_t rdev)
{
	walk_from(rdev, thaw);
}

/* ---- taking it apart ---- */

static void end_swap(struct level *l, struct libmnt_fs *fs)
{
	const char *path = mnt_fs_get_srcpath(fs);

	if ((is_device(path, l->rdev) || has_file(l, path)) && !swapoff(path))
		printf("%s is no longer used for swapping\n", path);
}

static void remove_device(const struct level *l)
{
	struct dm_ioctl dm = { .version = { DM_VERSION_MAJOR }, .data_size = sizeof(dm) };
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "/sys/class/block/%s/dm/name", l->name);
	if (read_first_line(path, dm.name, sizeof(dm.name)) && ask("/dev/mapper/control", DM_DEV_REMOVE, &dm))
		printf("the mapping %s is removed\n", dm.name);
	snprintf(path, sizeof(path), "/dev/%s", l->name);
	if (!strncmp(l->name, "loop", 4) && !strchr(l->name + 4, 'p') && ask(path, LOOP_CLR_FD, NULL))
		printf("%s is detached\n", path);
}

static void unmount(struct level *l)
{
	each_line("/proc/swaps", l, end_swap);
	for (unsigned int i = 0; i < l->nr_dirs; i++)
		if (device_is_mounted_on(l->rdev, l->dirs[i]) &&
		    !umount2(l->dirs[i], UMOUNT_NOFOLLOW))
			printf("%s is unmounted\n", l->dirs[i]);
	if (l->on_file)
		remove_device(l);
}

void stack_unmount(dev_t rdev)
{
	walk_from(rdev, unmount);
}

static void unmount_and_remove(struct level *l)
{
	unmount(l);
	if (l->name[0] && !l->on_file)
		remove_device(l);
}

void stack_remove(dev_t rdev)
{
	walk_from(rdev, unmount_and_remove);
}

/* ---- killing ---- */

static void kill_openers(dev_t rdev)
{
	struct statx st;
	glob_t found;

	if (glob("/proc/[0-9]*/fd/*", GLOB_NOSORT, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		pid_t pid = atoi(found.gl_pathv[i] + strlen("/proc/"));

		if (pid > 1 && pid != getppid() &&
		    !statx(AT_FDCWD, found.gl_pathv[i], AT_STATX_DONT_SYNC, STATX_TYPE, &st) &&
		    S_ISBLK(st.stx_mode) && makedev(st.stx_rdev_major, st.stx_rdev_minor) == rdev &&
		    !kill(pid, SIGKILL))
			printf("process %d is killed, because it has a device of the service open\n", pid);
	}
	globfree(&found);
}

/* Without a mount here, those are found that have one in a container. */
static void kill_users(struct level *l)
{
	for (unsigned int i = 0; i < max(l->nr_dirs, 1U); i++)
		device_kill_users(l->rdev, l->nr_dirs ? l->dirs[i] : "a filesystem of the service", false);
	if (!l->nr_dirs)
		kill_openers(l->rdev);
}

void stack_kill_users(dev_t rdev)
{
	walk_from(rdev, kill_users);
}

static void kill_strays(struct level *l)
{
	for (unsigned int i = 0; i < l->nr_dirs; i++)
		device_kill_users(l->rdev, l->dirs[i], true);
}

void stack_kill_strays(dev_t rdev)
{
	walk_from(rdev, kill_strays);
}
