// SPDX-License-Identifier: GPL-2.0
/*
 * The lines for volumes in /etc/fstab.  They are compared by what they mean to systemd, so they are
 * read with libmount.  One function tells the generator and udev which lines need a volume.
 */
#include <argz.h>
#include <blkid/blkid.h>
#include <glob.h>
#include <libmount/libmount.h>
#include <limits.h>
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

/* ---- which lines need a volume ---- */

/* Write the first field of a line to @out.  UUID= and LABEL= become the links that udev makes. */
static char *source_path(struct libmnt_fs *fs, char out[PATH_MAX])
{
	const char *source = mnt_fs_get_source(fs), *type, *value;
	char encoded[1024];

	snprintf(out, PATH_MAX, "%s", source ? source : "");
	if (!mnt_fs_get_tag(fs, &type, &value) && (!strcmp(type, "UUID") || !strcmp(type, "LABEL")) &&
	    !blkid_encode_string(value, encoded, sizeof(encoded)))
		snprintf(out, PATH_MAX, "/dev/disk/by-%s/%s", *type == 'U' ? "uuid" : "label", encoded);
	return out;
}

/* Compare names, because the links to the device may not exist yet. */
static bool is_this_volume(const char *what, const char *device)
{
	char name[64], tag[300];

	for (size_t i = 0; i < ARRAY_SIZE(tags); i++)
		if (print_tag(i, tag, sizeof(tag)) && !strcmp(what, tag))
			return true;
	if (!strcmp(what, device))
		return true;
	return read_name(device, name, sizeof(name)) && !strncmp(what, "/dev/raftblk/", 13) &&
	       !strcmp(what + 13, name);
}

/* Is it a volume, by its path or by what remember_tags() has stored? */
static bool is_any_volume(const char *what)
{
	bool found = !strncmp(what, "/dev/raftblk", 12);
	char tag[PATH_MAX];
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

/**
 * struct late - the lines of a table that need a volume
 * @device: /dev/raftblkN of that volume; NULL: any volume
 * @dirs: their mount points, resolved, as one string after the other; @size bytes
 */
struct late {
	const char *device;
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

static const char *target_of(struct libmnt_fs *fs)
{
	return mnt_fs_get_target(fs) ? mnt_fs_get_target(fs) : "";
}

static bool has_option(struct libmnt_fs *fs, const char *name)
{
	return !mnt_fs_get_option(fs, name, NULL, NULL);
}

/* Does the line use a volume, or something from or below the mount point of one? */
static bool needs_volume(const struct late *late, struct libmnt_fs *fs)
{
	char what[PATH_MAX];

	if (!mnt_fs_is_swaparea(fs) && target_of(fs)[0] != '/')
		return false;
	source_path(fs, what);
	return (late->device ? is_this_volume(what, late->device) : is_any_volume(what)) ||
	       is_below(late, what) || is_below(late, target_of(fs));
}

/* Return true if a mount point was added.  A line may stand above the one that it needs. */
static bool late_grow(struct late *late, struct libmnt_table *table, struct libmnt_iter *iter)
{
	struct libmnt_fs *fs;
	char dir[PATH_MAX];
	bool grown = false;

	while (!mnt_table_next_fs(table, iter, &fs))
		if (!mnt_fs_is_swaparea(fs) && needs_volume(late, fs) &&
		    !is_below(late, target_of(fs)) && *resolve(target_of(fs), dir))
			grown |= !argz_add(&late->dirs, &late->size, dir);
	mnt_reset_iter(iter, MNT_ITER_FORWARD);
	return grown;
}

/* libmount leaves out a line that is wrong, and systemd reports it. */
static struct libmnt_table *read_table(const char *fstab)
{
	struct libmnt_table *table = mnt_new_table();

	if (table && !mnt_table_parse_fstab(table, fstab))
		return table;
	mnt_unref_table(table);
	return NULL;
}

/* Call a function for each line that needs @device, or any volume.  Return false and errno. */
static bool each_late(const char *fstab, const char *device,
		      void (*call)(struct libmnt_fs *fs, void *data), void *data)
{
	struct libmnt_iter *iter = mnt_new_iter(MNT_ITER_FORWARD);
	struct libmnt_table *table = iter ? read_table(fstab) : NULL;
	struct late late = { .device = device };
	struct libmnt_fs *fs;

	while (table && late_grow(&late, table, iter))
		;
	while (table && !mnt_table_next_fs(table, iter, &fs))
		if (needs_volume(&late, fs))
			call(fs, data);
	free(late.dirs);
	mnt_free_iter(iter);
	mnt_unref_table(table);
	return table;
}

/* ---- for udev ---- */

static void print_unit(struct libmnt_fs *fs, void *count)
{
	char path[PATH_MAX], unit[PATH_MAX];
	bool swap = mnt_fs_is_swaparea(fs);

	if (has_option(fs, "noauto") || has_option(fs, "x-systemd.automount"))
		return;
	systemd_escape(swap ? source_path(fs, path) : resolve(target_of(fs), path), unit,
		       sizeof(unit));
	printf("%s%s.%s", (*(unsigned int *)count)++ ? " " : "SYSTEMD_WANTS=", unit, swap ? "swap" : "mount");
}

void fstab_volume_ready(const char *path)
{
	unsigned int count = 0;

	remember_tags(path);
	/* Only once, so that later events do not undo an umount. */
	if (!getenv("RAFTBLK_READY"))
		each_late("/etc/fstab", path, print_unit, &count);
	if (count)
		putchar('\n');
}

/* ---- for the generator ---- */

static void print_field(const char *text, const char *otherwise, const char *after)
{
	char *escaped = mnt_mangle(text && text[0] ? text : otherwise);

	printf("%s%s", escaped ? escaped : "", after);
	free(escaped);
}

/* systemd switches swap on before the network, whatever its options say.  So leave that to udev. */
static void print_line(struct libmnt_fs *fs, void *data)
{
	const char *option = mnt_fs_is_swaparea(fs) ? "noauto" : "_netdev";

	(void)data;
	if (has_option(fs, option))
		return;
	print_field(mnt_fs_get_source(fs), "none", " ");
	print_field(mnt_fs_get_target(fs), "none", " ");
	print_field(mnt_fs_get_fstype(fs), "auto", " ");
	print_field(mnt_fs_get_options(fs), "defaults", ",");
	printf("%s %d %d\n", option, mnt_fs_get_freq(fs), mnt_fs_get_passno(fs));
}

int fstab_print_late(const char *fstab)
{
	return each_late(fstab, NULL, print_line, NULL) ? EXIT_OK : fail(EXIT_ERROR, "%s: %m", fstab);
}

/* ---- advice ---- */

static int has_source(struct libmnt_fs *fs, void *device)
{
	return mnt_fs_streq_srcpath(fs, device);
}

bool fstab_is_wrong(const char *name, const char *device, char *advice)
{
	struct libmnt_iter *iter = mnt_new_iter(MNT_ITER_FORWARD);
	struct libmnt_table *table = read_table("/etc/fstab");
	struct libmnt_fs *fs;

	advice[0] = 0;
	if (iter && table && !mnt_table_find_next_fs(table, iter, has_source, (void *)device, &fs))
		snprintf(advice, FSTAB_ADVICE, "/etc/fstab has %s, which is volume '%s' now, and can "
			 "be another one after the next boot of this machine. Write /dev/raftblk/NAME "
			 "of the volume that you mean.", device, name);
	mnt_free_iter(iter);
	mnt_unref_table(table);
	return advice[0];
}
