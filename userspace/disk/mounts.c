// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "mounts.h"

#define MOUNTS_MS	1000

/* @pick: returns the path in a line, allocated, or NULL to skip the line */
static struct paths read_table(const char *file, char *(*pick)(const char *line, dev_t rdev),
			       dev_t rdev, unsigned int most)
{
	char *line = NULL, *path, **more;
	FILE *f __fclose = fopen(file, "re");
	struct paths all = { };
	size_t size = 0;

	while (f && all.count < most && getline(&line, &size, f) > 0) {
		path = pick(line, rdev);
		more = path ? reallocarray(all.path, all.count + 1, sizeof(*more)) : NULL;
		if (!more) {
			free(path);
			continue;
		}
		memmove(more + 1, more, all.count++ * sizeof(*more));
		more[0] = text_unescape(path);
		all.path = more;
	}
	free(line);
	return all;
}

void paths_free(struct paths *all)
{
	while (all->count)
		free(all->path[--all->count]);
	free(all->path);
}

/* btrfs uses device numbers of its own, so the source is compared, too. */
static char *pick_mount(const char *line, dev_t rdev)
{
	const char *rest = strstr(line, " - ");
	char source[1024], *where = NULL;
	unsigned int maj, min_;

	if ((sscanf(line, "%*u %*u %u:%u", &maj, &min_) == 2 && makedev(maj, min_) == rdev) ||
	    (rest && sscanf(rest, " - %*s %1023s", source) == 1 &&
	     same_device_in_dev(text_unescape(source), rdev)))
		sscanf(line, "%*u %*u %*s %*[^ ] %m[^ ]", &where);
	return where;
}

static char *pick_swap(const char *line, dev_t unused)
{
	(void)unused;
	return line[0] == '/' ? strndup(line, strcspn(line, " \t")) : NULL;
}

struct paths mount_points(dev_t rdev)
{
	return read_table("/proc/self/mountinfo", pick_mount, rdev, UINT_MAX);
}

struct paths swap_areas(void)
{
	return read_table("/proc/swaps", pick_swap, 0, UINT_MAX);
}

bool sees_mount(pid_t pid, dev_t rdev)
{
	const char *file = pid ? FORMAT("/proc/%d/mountinfo", pid) : "/proc/self/mountinfo";
	struct paths first __paths_free = read_table(file, pick_mount, rdev, 1);

	return first.count;
}

/* JSON has to be UTF-8, but a path can be anything. */
static struct json_object *read_mounts(dev_t rdev)
{
	struct json_object *all = json_object_new_array();
	struct paths dirs __paths_free = mount_points(rdev);

	for (unsigned int i = dirs.count; i--; )
		json_object_array_add(all, json_object_new_string(utf8_clean(dirs.path[i])));
	return all;
}

/*
 * With btrfs, the kernel may have to read from the volume to list its mounts, which takes forever
 * without a majority.  So a child reads the list.  Only one, because it cannot be killed then.
 */
static struct json_object *ask_mounts(dev_t rdev)
{
	struct json_tokener *parser;
	struct json_object *all = NULL;
	static pid_t child;
	struct pollfd p = { .events = POLLIN };
	char text[4096];
	int pipes[2];
	ssize_t n;

	if ((child > 0 && !waitpid(child, NULL, WNOHANG)) || pipe2(pipes, O_CLOEXEC))
		return NULL;
	child = fork();
	if (!child) {
		/* Close the output, because its reader would wait until the child has ended. */
		for (int fd = 0; fd <= STDERR_FILENO; fd++)
			close(fd);
		json_object_to_fd(pipes[1], read_mounts(rdev), JSON_C_TO_STRING_PLAIN);
		_exit(0);
	}
	close(pipes[1]);
	p.fd = pipes[0];
	parser = json_tokener_new();
	while (!all && poll(&p, 1, MOUNTS_MS) > 0 && (n = read(p.fd, text, sizeof(text))) > 0)
		all = json_tokener_parse_ex(parser, text, n);
	json_tokener_free(parser);
	close(p.fd);
	if (all && waitpid(child, NULL, 0) == child)
		child = 0;
	return all;
}

struct json_object *device_mounts(const char *device)
{
	struct stat st;

	return stat(device, &st) ? json_object_new_array() : ask_mounts(st.st_rdev);
}

bool device_is_mounted(dev_t rdev, char *where, size_t size)
{
	struct json_object *all = ask_mounts(rdev);
	bool is = !all || json_object_array_length(all);

	snprintf(where, size, "%s", all && is ?
		 json_object_get_string(json_object_array_get_idx(all, 0)) : "");
	json_object_put(all);
	return is;
}

u64 mount_of(const char *path)
{
	int fd __close = open(path, O_PATH | O_CLOEXEC);
	unsigned long long id = 0;
	char line[64];
	FILE *f __fclose = fopen(FORMAT("/proc/self/fdinfo/%d", fd), "re");

	while (f && !id && fgets(line, sizeof(line), f))
		sscanf(line, "mnt_id: %llu", &id);
	return id;
}

/*
 * Return the id of the mount on this directory, or 0, if its filesystem does not answer.  That may
 * be the filesystem above, with nothing mounted here.
 */
static u64 dead_mount_on(const char *where)
{
	u64 mount = mount_of(where);

	return mount_of(FORMAT("%s/..", where)) != mount ? mount : 0;
}

u64 mount_on(dev_t rdev, const char *where)
{
	struct statx st;

	/* After a failed write, XFS answers nothing else, but it is still mounted. */
	if (statx(AT_FDCWD, where, AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, STATX_MNT_ID, &st))
		return errno == EIO ? dead_mount_on(where) : 0;
	if (!(st.stx_attributes & STATX_ATTR_MOUNT_ROOT))
		return 0;
	/* btrfs uses device numbers of its own, whose major number is 0. */
	return !st.stx_dev_major || makedev(st.stx_dev_major, st.stx_dev_minor) == rdev ?
	       st.stx_mnt_id : 0;
}

bool device_is_swap(dev_t rdev)
{
	struct paths areas __paths_free = swap_areas();
	bool found = false;

	for (unsigned int i = 0; i < areas.count && !found; i++)
		found = same_device_in_dev(areas.path[i], rdev);
	return found;
}
