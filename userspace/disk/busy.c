// SPDX-License-Identifier: GPL-2.0
/*
 * A device can be mounted, used for swap, part of another device, or the lower device of a
 * volume.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <unistd.h>

#include "busy.h"
#include "../module/nl.h"
#include "../lib/tool.h"

#define MOUNT_POINT	1024
#define MOUNTS_MS	1000

bool same_device(const char *path, dev_t rdev)
{
	struct stat st;

	return !stat(path, &st) && S_ISBLK(st.st_mode) && st.st_rdev == rdev;
}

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

/* Find a mount of the device that process @pid sees.  Return its id, or 0. */
static u64 find_mount(const char *pid, dev_t rdev, char where[MOUNT_POINT])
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

/* Return the id of the mount that has this file, or 0.  This does not ask the filesystem. */
static u64 mount_of(const char *path)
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

/* Return the id of the device's mount on this directory, or 0.  This never waits for the device. */
static u64 mount_on(dev_t rdev, const char *where)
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

static bool find_holder(dev_t rdev, char *who, size_t size)
{
	char path[64];
	struct dirent *e;
	bool found = false;
	DIR *d;

	snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/holders", major(rdev), minor(rdev));
	d = opendir(path);
	while (d && !found && (e = readdir(d))) {
		if (e->d_name[0] == '.')
			continue;
		snprintf(who, size, "%s is built on it ('lsblk' shows more)", e->d_name);
		found = true;
	}
	if (d)
		closedir(d);
	return found;
}

struct json_object *device_volume(struct nl *nl, dev_t rdev)
{
	struct json_object *all, *found = NULL;

	if (nl_get(nl, NULL, &all))
		return NULL;
	for (size_t i = 0; i < json_object_array_length(all) && !found; i++) {
		struct json_object *vol = json_object_array_get_idx(all, i);

		if (same_device(j_str(vol, "path"), rdev) ||
		    (j_get(vol, "log_path") && same_device(j_str(vol, "log_path"), rdev)))
			found = json_object_get(vol);
	}
	json_object_put(all);
	return found;
}

static void find_volume(dev_t rdev, char *who, size_t size)
{
	struct json_object *vol;
	const char *name;
	struct nl nl;

	if (nl_open_any(&nl, true))
		return;
	vol = device_volume(&nl, rdev);
	name = j_str(vol, "name");
	if (vol)
		snprintf(who, size, "volume '%s' is up on it ('raftblk down %s' takes it down)", name, name);
	json_object_put(vol);
	nl_close(&nl);
}

/* The folder of a disk in sysfs, which has one for each partition */
static DIR *open_partitions(dev_t rdev)
{
	char path[64];

	snprintf(path, sizeof(path), "/sys/dev/block/%u:%u", major(rdev), minor(rdev));
	return opendir(path);
}

/* Return the name of the next partition, or NULL, and close @d. */
static const char *next_partition(DIR *d, dev_t rdev, dev_t *part)
{
	char path[300], line[32];
	unsigned int maj, min_;
	struct dirent *e;

	while (d && (e = readdir(d))) {
		snprintf(path, sizeof(path), "/sys/dev/block/%u:%u/%s/partition", major(rdev), minor(rdev),
			 e->d_name);
		if (!read_first_line(path, line, sizeof(line)))
			continue;
		strcpy(strrchr(path, '/'), "/dev");
		if (!read_first_line(path, line, sizeof(line)) || sscanf(line, "%u:%u", &maj, &min_) != 2)
			continue;
		*part = makedev(maj, min_);
		return e->d_name;
	}
	if (d)
		closedir(d);
	return NULL;
}

void device_add_partitions(dev_t rdev, char *text, size_t size)
{
	DIR *d = open_partitions(rdev);
	const char *name, *before = " (";
	dev_t part;

	while ((name = next_partition(d, rdev, &part))) {
		text_add(text, size, "%s%s", before, name);
		before = ", ";
	}
	text_add(text, size, "%s", before[0] == ',' ? ")" : "");
}

static void find_partition_user(dev_t rdev, char *who, size_t size)
{
	DIR *d = open_partitions(rdev);
	const char *name;
	char user[200];
	dev_t part;

	while ((name = next_partition(d, rdev, &part))) {
		device_user(part, user, sizeof(user));
		if (user[0] && !who[0])
			snprintf(who, size, "%s: %s", name, user);
	}
}

void device_user(dev_t rdev, char *who, size_t size)
{
	char where[200];

	who[0] = 0;
	if (device_is_mounted(rdev, where, sizeof(where)) && where[0])
		snprintf(who, size, "mounted on %s ('fuser -vm %s' shows who uses it)", where, where);
	else if (device_is_swap(rdev))
		snprintf(who, size, "used for swapping ('swapoff' ends that)");
	else if (!find_holder(rdev, who, size))
		find_volume(rdev, who, size);
	if (!who[0])
		find_partition_user(rdev, who, size);
}
