// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <linux/dm-ioctl.h>
#include <linux/fs.h>
#include <linux/loop.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/swap.h>
#include <unistd.h>

#include "../disk/mounts.h"
#include "../disk/users.h"
#include "../lib/file.h"
#include "../lib/process.h"
#include "../lib/text.h"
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
	struct paths dirs;
};

/* This goes by the name, because the filesystem may not answer. */
static bool has_file(const struct level *l, const char *path)
{
	for (unsigned int i = 0; i < l->dirs.count; i++)
		if (!strncmp(path, l->dirs.path[i], strlen(l->dirs.path[i])) &&
		    path[strlen(l->dirs.path[i])] == '/')
			return true;
	return false;
}

static void walk(struct level *l, void (*work)(struct level *l));

static void walk_to(const char *name, bool on_file, void (*work)(struct level *l))
{
	dev_t rdev = sysfs_number(FORMAT("/sys/class/block/%s", name));

	if (rdev)
		walk(&(struct level){ .rdev = rdev, .name = name, .on_file = on_file }, work);
}

/* @pattern: below the device's folder in /sys; its last part is the name of another device */
static void walk_folder(const struct level *l, const char *pattern, void (*work)(struct level *l))
{
	glob_t found __globfree = find_paths(FORMAT("%s/%s", SYSFS(l->rdev), pattern));

	for (size_t i = 0; i < found.gl_pathc; i++)
		walk_to(strrchr(found.gl_pathv[i], '/') + 1, l->on_file, work);
}

static void walk_loops(const struct level *l, void (*work)(struct level *l))
{
	char file[PATH_MAX], name[32];
	glob_t found __globfree = find_paths("/sys/block/loop*/loop/backing_file");

	for (size_t i = 0; i < found.gl_pathc; i++) {
		if (!read_first_line(found.gl_pathv[i], file, sizeof(file)) ||
		    sscanf(found.gl_pathv[i], "/sys/block/%31[^/]", name) != 1 || !strcmp(name, l->name))
			continue;
		if (same_device_in_dev(file, l->rdev))
			walk_to(name, l->on_file, work);
		else if (!l->on_file && has_file(l, file))
			walk_to(name, true, work);
	}
}

static void walk(struct level *l, void (*work)(struct level *l))
{
	l->dirs = mount_points(l->rdev);
	walk_folder(l, "holders/*", work);
	walk_folder(l, "loop*p*", work);
	walk_loops(l, work);
	work(l);
	paths_free(&l->dirs);
}

void stack_walk(dev_t rdev, void (*work)(struct level *l))
{
	walk(&(struct level){ .rdev = rdev, .name = "" }, work);
}

/* Return true if it succeeds. */
static bool ask(const char *path, unsigned long request, void *arg)
{
	int fd __close = open(path, O_RDONLY | O_CLOEXEC);

	return fd >= 0 && !ioctl(fd, request, arg);
}

/* ---- thawing ---- */

void stack_thaw(struct level *l)
{
	for (unsigned int i = 0; i < l->dirs.count; i++)
		if (ask(l->dirs.path[i], FITHAW, NULL))
			printf("%s was frozen; it is thawed, because it has to be unmounted\n",
			       l->dirs.path[i]);
}

/* ---- taking it apart ---- */

static void end_swap(const struct level *l)
{
	struct paths areas __paths_free = swap_areas();

	for (unsigned int i = 0; i < areas.count; i++) {
		const char *path = areas.path[i];

		if ((same_device_in_dev(path, l->rdev) || has_file(l, path)) && !swapoff(path))
			printf("%s is no longer used for swapping\n", path);
	}
}

static void remove_device(const struct level *l)
{
	struct dm_ioctl dm = { .version = { DM_VERSION_MAJOR }, .data_size = sizeof(dm) };
	const char *path = FORMAT("/dev/%s", l->name);

	if (read_first_line(FORMAT("/sys/class/block/%s/dm/name", l->name), dm.name, sizeof(dm.name)) &&
	    ask("/dev/mapper/control", DM_DEV_REMOVE, &dm))
		printf("the mapping %s is removed\n", dm.name);
	if (!strncmp(l->name, "loop", 4) && !strchr(l->name + 4, 'p') && ask(path, LOOP_CLR_FD, NULL))
		printf("%s is detached\n", path);
}

void stack_unmount(struct level *l)
{
	end_swap(l);
	for (unsigned int i = 0; i < l->dirs.count; i++)
		if (mount_on(l->rdev, l->dirs.path[i]) &&
		    !umount2(l->dirs.path[i], UMOUNT_NOFOLLOW))
			printf("%s is unmounted\n", l->dirs.path[i]);
	if (l->on_file)
		remove_device(l);
}

void stack_remove(struct level *l)
{
	stack_unmount(l);
	if (l->name[0] && !l->on_file)
		remove_device(l);
}

/* ---- killing ---- */

static bool leads_to(const char *link, void *rdev)
{
	dev_t found = process_link_device(link);

	return found && found == *(dev_t *)rdev;
}

static void kill_openers(dev_t rdev)
{
	pid_t pid;

	for (DIR *all = NULL; (pid = process_next(&all)); )
		if (pid > 1 && pid != getppid() && process_has_link(pid, "fd", leads_to, &rdev) &&
		    !kill(pid, SIGKILL))
			printf("process %d is killed, because it has a device of the service open\n", pid);
}

/* Without a mount here, those are found that have one in a container. */
void stack_kill_users(struct level *l)
{
	for (unsigned int i = 0; i < l->dirs.count; i++)
		device_kill_users(l->rdev, l->dirs.path[i], false);
	if (!l->dirs.count) {
		device_kill_users(l->rdev, "a filesystem of the service", false);
		kill_openers(l->rdev);
	}
}

void stack_kill_strays(struct level *l)
{
	for (unsigned int i = 0; i < l->dirs.count; i++)
		device_kill_users(l->rdev, l->dirs.path[i], true);
}
