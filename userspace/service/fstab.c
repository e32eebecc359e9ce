// SPDX-License-Identifier: GPL-2.0
/*
 * The lines for volumes in /etc/fstab.  They are compared by what they mean to systemd, so they are
 * read as systemd reads them: with getmntent(), and with libblkid's rules for tags.
 */
#include <argz.h>
#include <blkid/blkid.h>
#include <glob.h>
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

/* On the root filesystem, because raftblk-generator runs before others are mounted. */
#define TAGS	"/etc/raftblk"

/*
 * How a line can name a filesystem by what udev has found on the device.  Only the links are
 * compared.  The generator of release 0.1 needs the other forms, and a machine may go back to it.
 */
static const struct {
	const char *format;
	const char *property;
} tags[] = {
	{ "UUID=%s", "ID_FS_UUID" },
	{ "UUID=\"%s\"", "ID_FS_UUID" },
	{ "/dev/disk/by-uuid/%s", "ID_FS_UUID_ENC" },
	{ "LABEL=%s", "ID_FS_LABEL" },
	{ "LABEL=\"%s\"", "ID_FS_LABEL" },
	{ "/dev/disk/by-label/%s", "ID_FS_LABEL_ENC" },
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

/* Write @path to @out with symbolic links resolved, as far as it exists, and no slash too many. */
static char *resolve(const char *path, char out[PATH_MAX])
{
	char rest[PATH_MAX], longer[PATH_MAX], *save;

	snprintf(rest, sizeof(rest), "%s", path);
	out[0] = 0;
	for (char *part = strtok_r(rest, "/", &save); part; part = strtok_r(NULL, "/", &save)) {
		if (!strcmp(part, "."))
			continue;
		text_add(out, PATH_MAX, "/%s", part);
		if (realpath(out, longer))
			strcpy(out, strcmp(longer, "/") ? longer : "");
	}
	return out;
}

/* Write the first field of a line to @out.  UUID= and LABEL= become the links that udev makes. */
static char *source_path(const char *source, char out[PATH_MAX])
{
	char *type = NULL, *value = NULL, encoded[1024];

	snprintf(out, PATH_MAX, "%s", source);
	if (!blkid_parse_tag_string(source, &type, &value) &&
	    (!strcmp(type, "UUID") || !strcmp(type, "LABEL")) &&
	    !blkid_encode_string(value, encoded, sizeof(encoded)))
		snprintf(out, PATH_MAX, "/dev/disk/by-%s/%s", *type == 'U' ? "uuid" : "label", encoded);
	free(type);
	free(value);
	return out;
}

/* Compare names, because the links to the device may not exist yet. */
static bool is_source(const char *source, const char *path)
{
	char name[64], tag[300], what[PATH_MAX];

	source_path(source, what);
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
	char dir[PATH_MAX], unit[PATH_MAX];

	while (f && (m = getmntent(f))) {
		if (m->mnt_dir[0] != '/' || hasmntopt(m, "noauto") ||
		    hasmntopt(m, "x-systemd.automount") || !is_source(m->mnt_fsname, path))
			continue;
		systemd_escape(resolve(m->mnt_dir, dir), unit, sizeof(unit));
		printf("%s%s.mount", separator, unit);
		separator = " ";
	}
	if (*separator == ' ')
		putchar('\n');
	if (f)
		endmntent(f);
}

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

/* Is it a volume, by its path or by what remember_tags() has stored? */
static bool is_volume(const char *source)
{
	char what[PATH_MAX], tag[PATH_MAX];
	bool found = !strncmp(source_path(source, what), "/dev/raftblk", 12);
	glob_t files;

	if (found || glob(TAGS "/*.tags", 0, NULL, &files))
		return found;
	for (size_t i = 0; i < files.gl_pathc && !found; i++) {
		FILE *f = fopen(files.gl_pathv[i], "re");

		while (f && !found && fgets(tag, sizeof(tag), f)) {
			tag[strcspn(tag, "\n")] = 0;
			found = !strcmp(tag, what);
		}
		if (f)
			fclose(f);
	}
	globfree(&files);
	return found;
}

/* The mount points that need a volume, resolved, as one string after the other */
struct late {
	char *dirs;
	size_t size;
};

static bool is_below(const struct late *late, const char *path)
{
	char real[PATH_MAX];

	if (!late->size || path[0] != '/')
		return false;
	resolve(path, real);
	for (const char *dir = NULL; (dir = argz_next(late->dirs, late->size, dir)); ) {
		size_t len = strlen(dir);

		if (!strncmp(real, dir, len) && (!real[len] || real[len] == '/'))
			return true;
	}
	return false;
}

/* Does the line mount a volume, or something from or below the mount point of one? */
static bool needs_volume(const struct late *late, const struct mntent *m)
{
	return m->mnt_dir[0] == '/' && (is_volume(m->mnt_fsname) || is_below(late, m->mnt_fsname) ||
					is_below(late, m->mnt_dir));
}

/* Return true if a mount point was added.  A line may stand above the one that it needs. */
static bool late_grow(struct late *late, FILE *f)
{
	const struct mntent *m;
	char dir[PATH_MAX];
	bool grown = false;

	rewind(f);
	while ((m = getmntent(f)))
		if (needs_volume(late, m) && !is_below(late, m->mnt_dir) &&
		    *resolve(m->mnt_dir, dir))
			grown |= !argz_add(&late->dirs, &late->size, dir);
	return grown;
}

/* Print a field, with the escapes that getmntent() takes back. */
static void print_field(const char *text, const char *after)
{
	for (; *text; text++)
		printf(strchr(" \t\n\\", *text) ? "\\%03o" : "%c", *text);
	fputs(after, stdout);
}

int fstab_print_late(const char *fstab)
{
	FILE *f = setmntent(fstab, "re");
	struct late late = { };
	const struct mntent *m;

	if (!f)
		return fail(EXIT_ERROR, "%s: %m", fstab);
	while (late_grow(&late, f))
		;
	rewind(f);
	while ((m = getmntent(f))) {
		if (!needs_volume(&late, m) || hasmntopt(m, "_netdev"))
			continue;
		print_field(m->mnt_fsname, " ");
		print_field(m->mnt_dir, " ");
		print_field(m->mnt_type[0] ? m->mnt_type : "auto", " ");
		print_field(m->mnt_opts[0] ? m->mnt_opts : "defaults", ",_netdev");
		printf(" %d %d\n", m->mnt_freq, m->mnt_passno);
	}
	endmntent(f);
	free(late.dirs);
	return EXIT_OK;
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
