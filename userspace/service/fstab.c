// SPDX-License-Identifier: GPL-2.0
/* The lines for volumes in /etc/fstab. */
#include <limits.h>
#include <mntent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/systemd.h"
#include "../lib/text.h"
#include "fstab.h"

/* How a line can name a filesystem by what udev has found on the device */
static const struct {
	const char *format;
	const char *property;
} tags[] = {
	{ "UUID=%s", "ID_FS_UUID" },
	{ "UUID=\"%s\"", "ID_FS_UUID" },
	{ "/dev/disk/by-uuid/%s", "ID_FS_UUID" },
	{ "LABEL=%s", "ID_FS_LABEL" },
	{ "LABEL=\"%s\"", "ID_FS_LABEL" },
	{ "/dev/disk/by-label/%s", "ID_FS_LABEL" },
};

static bool print_tag(size_t which, char *tag, size_t size)
{
	const char *value = getenv(tags[which].property);

	return value && snprintf(tag, size, tags[which].format, value) < (int)size;
}

static bool read_name(const char *path, char *name, size_t size)
{
	char attr[100];

	snprintf(attr, sizeof(attr), "/sys/class/block/%s/raftblk/name", path + strlen("/dev/"));
	return read_first_line(attr, name, size) && name[0];
}

/* Compare names, because the links to the device may not exist yet. */
static bool is_source(const char *what, const char *path)
{
	char name[64], tag[300];

	for (size_t i = 0; i < ARRAY_SIZE(tags); i++)
		if (print_tag(i, tag, sizeof(tag)) && !strcmp(what, tag))
			return true;
	if (!strcmp(what, path))
		return true;
	return read_name(path, name, sizeof(name)) && !strncmp(what, "/dev/raftblk/", 13) &&
	       !strcmp(what + 13, name);
}

static void show_mounts(const char *path)
{
	FILE *f = setmntent("/etc/fstab", "re");
	const struct mntent *m;
	const char *separator = "SYSTEMD_WANTS=";
	char unit[PATH_MAX];

	while (f && (m = getmntent(f))) {
		if (m->mnt_dir[0] != '/' || hasmntopt(m, "noauto") ||
		    hasmntopt(m, "x-systemd.automount") || !is_source(m->mnt_fsname, path))
			continue;
		printf("%s%s.mount", separator, systemd_escape(m->mnt_dir, unit, sizeof(unit)));
		separator = " ";
	}
	if (*separator == ' ')
		putchar('\n');
	if (f)
		endmntent(f);
}

/* On the root filesystem, because raftblk-generator runs before others are mounted. */
#define TAGS	"/etc/raftblk"

static bool has_text(const char *file, const char *text)
{
	char old[2048];
	FILE *f = fopen(file, "re");
	size_t n = f ? fread(old, 1, sizeof(old), f) : 0;

	if (f)
		fclose(f);
	return f && n == strlen(text) && !memcmp(old, text, n);
}

/* At the next boot, raftblk-generator has to know them before the volume is up. */
static void remember_tags(const char *path)
{
	char name[64], tag[300], text[2048] = "", file[PATH_MAX], draft[PATH_MAX];
	FILE *f;

	if (!read_name(path, name, sizeof(name)))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(tags); i++)
		if (print_tag(i, tag, sizeof(tag)))
			text_add(text, sizeof(text), "%s\n", tag);
	snprintf(file, sizeof(file), TAGS "/%s.tags", name);
	/* If udev could not read the volume, keep what is known. */
	if (!text[0] || has_text(file, text))
		return;
	snprintf(draft, sizeof(draft), TAGS "/%s.draft", name);
	mkdir(TAGS, 0755);
	f = fopen(draft, "we");
	if (!f || fputs(text, f) < 0 || fflush(f) || fsync(fileno(f)) || fclose(f) ||
	    rename(draft, file))
		fail(EXIT_ERROR, "cannot write %s: %m; until that works, a line with UUID= or LABEL= in "
		     "/etc/fstab needs the option _netdev", file);
}

void fstab_forget(const char *name)
{
	char file[PATH_MAX];

	snprintf(file, sizeof(file), TAGS "/%s.tags", name);
	unlink(file);
}

void fstab_volume_ready(const char *path)
{
	remember_tags(path);
	/* Only once, so that later events do not undo an umount. */
	if (!getenv("RAFTBLK_READY"))
		show_mounts(path);
}

bool fstab_is_wrong(const char *name, const char *device, char *advice)
{
	FILE *f = setmntent("/etc/fstab", "re");
	const struct mntent *m;

	advice[0] = 0;
	while (f && !advice[0] && (m = getmntent(f)))
		if (!strcmp(m->mnt_fsname, device))
			snprintf(advice, FSTAB_ADVICE, "/etc/fstab has %s, which is volume '%s' now, and can "
				 "be another one after the next boot of this machine. Write /dev/raftblk/NAME "
				 "of the volume that you mean.", device, name);
	if (f)
		endmntent(f);
	return advice[0];
}
