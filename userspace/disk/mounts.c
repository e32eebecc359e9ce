// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../lib/file.h"
#include "../lib/text.h"
#include "mounts.h"

#define MOUNTS_MS	1000

/*
 * To look at a path outside of /dev may take forever, for example if it is on NFS and the server
 * does not answer.
 */
static bool is_dev_of(const char *path, dev_t rdev)
{
	return !strncmp(path, "/dev/", 5) && same_device(path, rdev);
}

/*
 * Does this line of mountinfo show the device?  btrfs uses device numbers of its own, so
 * there the source is compared.
 */
static bool is_mount_of(const char *line, dev_t rdev)
{
	const char *rest = strstr(line, " - ");
	unsigned int maj, min_;
	char source[1024];

	return (sscanf(line, "%*u %*u %u:%u", &maj, &min_) == 2 && makedev(maj, min_) == rdev) ||
	       (rest && sscanf(rest, " - %*s %1023s", source) == 1 && is_dev_of(source, rdev));
}

/* The kernel writes a space as "\040", and so on. */
static void unescape(char *path)
{
	const char *in = path;
	unsigned int c;
	int n;

	while (*in) {
		/* The end may have been cut off. */
		bool escaped = sscanf(in, "\\%3o%n", &c, &n) == 1 && n == 4;

		*path++ = escaped ? (char)c : *in;
		in += escaped ? 4 : 1;
	}
	*path = 0;
}

/* Find the next mount of the device in an open mountinfo.  Return its id, or 0. */
static u64 next_mount(FILE *f, dev_t rdev, char where[MOUNT_POINT])
{
	unsigned long long id;
	char line[4096];

	while (f && fgets(line, sizeof(line), f)) {
		if (!is_mount_of(line, rdev) || sscanf(line, "%llu %*u %*s %*s %1023s", &id, where) != 2)
			continue;
		unescape(where);
		return id;
	}
	return 0;
}

u64 find_mount(const char *pid, dev_t rdev, char where[MOUNT_POINT])
{
	char path[300];
	FILE *f;
	u64 id;

	snprintf(path, sizeof(path), "/proc/%s/mountinfo", pid);
	f = fopen(path, "re");
	id = next_mount(f, rdev, where);
	if (f)
		fclose(f);
	return id;
}

/* JSON has to be UTF-8, but a path can be anything. */
static struct json_object *json_path(char *path)
{
	int n;

	for (char *p = path; *p; p += max(n, 1)) {
		n = utf8_length(p);
		if (!n)
			*p = '?';
	}
	return json_object_new_string(path);
}

static struct json_object *read_mounts(dev_t rdev)
{
	struct json_object *all = json_object_new_array();
	FILE *f = fopen("/proc/self/mountinfo", "re");
	char where[MOUNT_POINT];

	while (f && next_mount(f, rdev, where))
		json_object_array_add(all, json_path(where));
	if (f)
		fclose(f);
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
	int fd = open(path, O_PATH | O_CLOEXEC);
	unsigned long long id = 0;
	char info[64], line[64];
	FILE *f;

	snprintf(info, sizeof(info), "/proc/self/fdinfo/%d", fd);
	f = fopen(info, "re");
	while (f && !id && fgets(line, sizeof(line), f))
		sscanf(line, "mnt_id: %llu", &id);
	if (f)
		fclose(f);
	if (fd >= 0)
		close(fd);
	return id;
}

/*
 * Return the id of the mount on this directory, or 0, if its filesystem does not answer.  That may
 * be the filesystem above, with nothing mounted here.
 */
static u64 dead_mount_on(const char *where)
{
	char above[MOUNT_POINT + 4];
	u64 mount = mount_of(where);

	snprintf(above, sizeof(above), "%s/..", where);
	return mount_of(above) != mount ? mount : 0;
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

bool device_is_mounted_on(dev_t rdev, const char *where)
{
	return mount_on(rdev, where);
}

bool device_is_swap(dev_t rdev)
{
	char line[1024], path[1024];
	bool found = false;
	FILE *f = fopen("/proc/swaps", "re");

	while (f && !found && fgets(line, sizeof(line), f)) {
		found = sscanf(line, "%1023s", path) == 1 && is_dev_of(path, rdev);
	}
	if (f)
		fclose(f);
	return found;
}
