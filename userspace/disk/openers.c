// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <linux/loop.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include "../lib/file.h"
#include "../lib/process.h"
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

/* @use: what matters most of that which one process does with the device */
struct opener {
	const struct opener_search *search;
	enum use use;
};

/* The mode of a link tells how the file was opened. */
static bool note_link(const char *link, void *data)
{
	dev_t rdev = process_link_device(link);
	struct opener *o = data;
	struct stat st;
	enum use use;

	if (!rdev || !devices_overlap(rdev, o->search->rdev) || lstat(link, &st) ||
	    (o->search->skips && o->search->skips(link)))
		return false;
	use = st.st_mode & S_IWUSR ? USE_WRITES : st.st_mode & S_IRUSR ? USE_READS : USE_KEEPS;
	o->use = max(o->use, use);
	return use == USE_WRITES;
}

static enum use process_use(pid_t pid, const struct opener_search *s)
{
	struct opener o = { s, USE_NONE };

	if (s->mounts && sees_mount(pid, s->rdev))
		o.use = USE_MOUNTS;
	else if (!process_has_link(pid, "fd", note_link, &o))
		process_has_link(pid, "map_files", note_link, &o);
	return o.use && s->counts && !s->counts(s, pid, o.use) ? USE_NONE : o.use;
}

enum use name_processes(const struct opener_search *s, char *who, size_t size)
{
	enum use most = USE_NONE;
	int nr = 0;
	pid_t pid;

	for (DIR *all = NULL; (pid = process_next(&all)); ) {
		enum use use = process_use(pid, s);
		char name[PROCESS_NAME];

		if (!use || use < most)
			continue;
		if (use > most) {
			snprintf(who, size, "%s", use_text[use]);
			most = use;
			nr = 0;
		}
		if (nr++ < NAMED_MAX)
			text_add(who, size, "%s process %d (%s)", nr > 1 ? "," : "", pid,
				 process_name(pid, name));
	}
	if (nr > NAMED_MAX)
		text_add(who, size, " and %d more", nr - NAMED_MAX);
	return most;
}

/* This asks the loop device, which may hang.  @result receives its name. */
static bool is_loop_on(const char *name, const char *path, const void *rdev, void *result)
{
	int fd __close = strncmp(name, "loop", 4) ? -1 : open(path, O_RDONLY | O_CLOEXEC);
	struct loop_info64 info;

	snprintf(result, LOOP_NAME, "%s", name);
	return fd >= 0 && !ioctl(fd, LOOP_GET_STATUS64, &info) && info.lo_rdevice &&
	       devices_overlap(info.lo_rdevice, *(const dev_t *)rdev);
}

/* A loop device is not listed among the holders. */
bool name_loop(dev_t rdev, bool ask, char *who, size_t size)
{
	struct survey survey = { .look = is_loop_on, .data = &rdev, .result_size = LOOP_NAME };
	char file[PATH_MAX], loop[LOOP_NAME] = "";
	glob_t all __globfree = find_paths("/sys/block/loop*/loop/backing_file");

	for (size_t i = 0; i < all.gl_pathc; i++)
		if (read_first_line(all.gl_pathv[i], file, sizeof(file)) &&
		    !strncmp(file, "/dev/", 5) && devices_overlap(block_number(file), rdev))
			sscanf(all.gl_pathv[i], "/sys/block/%31[^/]", loop);
	if (!loop[0] && ask && all.gl_pathc)
		survey_devices(&survey, loop, 1);
	if (loop[0])
		snprintf(who, size, "%s is built on it ('losetup' shows more)", loop);
	return loop[0];
}

void device_openers(const char *path, char *who, size_t size)
{
	struct opener_search search = { .rdev = block_number(path), .mounts = true };

	who[0] = 0;
	if (!search.rdev)
		return;
	device_user(search.rdev, who, size);
	if (!who[0] && !name_loop(search.rdev, false, who, size))
		name_processes(&search, who, size);
}
