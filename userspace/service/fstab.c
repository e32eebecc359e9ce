// SPDX-License-Identifier: GPL-2.0
/*
 * The lines for volumes in /etc/fstab.  They are compared by what they mean to systemd.  One
 * function tells the generator and udev which lines need a volume.
 */
#include <argz.h>
#include <blkid/blkid.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/systemd.h"
#include "../lib/text.h"
#include "fstab.h"
#include "fstab_file.h"

/* On the root filesystem, because raftblk-generator runs before others are mounted. */
#define TAGS	"/etc/raftblk"

/*
 * How a line can name a filesystem by what udev has found on the device.  The links would be
 * enough, but the generator of release 0.1 needs the other forms, and a machine may go back to it.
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
	return read_first_line(FORMAT("/sys/class/block/%s/raftblk/name", path + strlen("/dev/")), name,
			       size) && name[0];
}

/* Write @path to @out with symbolic links resolved, as far as it exists, and no slash too many. */
static char *resolve(const char *path, char out[PATH_MAX])
{
	char *rest = FORMAT("%s", path), longer[PATH_MAX], *save;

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
	FILE *f __fclose = fopen(file, "re");
	size_t n = f ? fread(old, 1, sizeof(old), f) : 0;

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
	unlink(FORMAT(TAGS "/%s.tags", name));
}

/* ---- which lines need a volume ---- */

/* Write the first field of a line to @out.  UUID= and LABEL= become the links that udev makes. */
static char *source_path(const struct mntent *line, char out[PATH_MAX])
{
	char encoded[1024], *type = NULL, *value = NULL;

	snprintf(out, PATH_MAX, "%s", line->mnt_fsname);
	if (!blkid_parse_tag_string(line->mnt_fsname, &type, &value) &&
	    (!strcmp(type, "UUID") || !strcmp(type, "LABEL")) &&
	    !blkid_encode_string(value, encoded, sizeof(encoded)))
		snprintf(out, PATH_MAX, "/dev/disk/by-%s/%s", *type == 'U' ? "uuid" : "label", encoded);
	free(type);
	free(value);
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
	return read_name(device, name, sizeof(name)) && !strcmp(what, FORMAT("/dev/raftblk/%s", name));
}

/* Is it a volume, by its path or by what remember_tags() has stored? */
static bool is_any_volume(const char *what)
{
	bool found = !strncmp(what, "/dev/raftblk", 12);
	glob_t files __globfree = find_paths(TAGS "/*.tags");

	for (size_t i = 0; i < files.gl_pathc && !found; i++)
		found = file_has_line(files.gl_pathv[i], what);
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

static bool is_on_volume(const struct late *late, const char *what)
{
	return (late->device ? is_this_volume(what, late->device) : is_any_volume(what)) ||
	       is_below(late, what);
}

static bool is_swap(const struct mntent *line)
{
	return !strcmp(line->mnt_type, "swap");
}

/*
 * Options that name folders or devices which the mount needs.  Others may only look like that, as
 * subvol=/data does.
 */
static const char *const naming[] = {
	"lowerdir=", "lowerdir+=", "datadir+=", "upperdir=", "workdir=",
	"device=", "journal_path=", "logdev=", "rtdev=",
	"x-systemd.requires=", "x-systemd.requires-mounts-for=",
};

static bool names_paths(const char *option)
{
	for (size_t i = 0; i < ARRAY_SIZE(naming); i++)
		if (!strncmp(option, naming[i], strlen(naming[i])))
			return true;
	return false;
}

/*
 * Do the options name something on a volume?  @order, which has PATH_MAX bytes, receives more
 * options that make the mount wait for it, where they are not systemd's own.
 */
static bool options_need(const struct late *late, const struct mntent *line, char *order)
{
	char *rest = FORMAT("%s", line->mnt_opts), *option, *path;
	bool needs = false;

	order[0] = 0;
	while ((option = strsep(&rest, ","))) {
		char *paths = names_paths(option) ? strchr(option, '=') + 1 : NULL;

		while ((path = strsep(&paths, ":\""))) {
			if (!is_on_volume(late, path))
				continue;
			needs = true;
			if (strncmp(option, "x-systemd.", 10))
				text_add(order, PATH_MAX, ",x-systemd.requires%s=%s",
					 is_below(late, path) ? "-mounts-for" : "", path);
		}
	}
	return needs;
}

/*
 * Does the line use a volume, or something from or below the mount point of one?  The source also
 * counts as it is written, because release 0.1 has stored a label such as /data only in that form.
 */
static bool needs_volume(const struct late *late, const struct mntent *line)
{
	char text[PATH_MAX];

	if (!is_swap(line) && line->mnt_dir[0] != '/')
		return false;
	return is_on_volume(late, source_path(line, text)) ||
	       is_on_volume(late, line->mnt_fsname) || is_below(late, line->mnt_dir) ||
	       options_need(late, line, text);
}

/* Return true if a mount point was added.  A line may stand above the one that it needs. */
static bool late_grow(struct late *late, const struct fstab *table)
{
	char dir[PATH_MAX];
	bool grown = false;

	for (const struct fstab_line *l = table->line; l < table->line + table->nr; l++)
		if (!is_swap(&l->meant) && needs_volume(late, &l->meant) &&
		    !is_below(late, l->meant.mnt_dir) && *resolve(l->meant.mnt_dir, dir))
			grown |= !argz_add(&late->dirs, &late->size, dir);
	return grown;
}

/* Call a function for each line that needs @device, or any volume.  Return false and errno. */
static bool each_late(const char *fstab, const char *device,
		      void (*call)(const struct late *late, const struct fstab_line *l, void *data),
		      void *data)
{
	struct late late = { .device = device };
	struct fstab table __fstab_free = { };

	if (!fstab_read(&table, fstab))
		return false;
	while (late_grow(&late, &table))
		;
	for (const struct fstab_line *l = table.line; l < table.line + table.nr; l++)
		if (needs_volume(&late, &l->meant))
			call(&late, l, data);
	free(late.dirs);
	return true;
}

/* ---- for udev ---- */

static void print_unit(const char *path, const char *kind, unsigned int *count)
{
	char unit[PATH_MAX];

	printf("%s%s.%s", (*count)++ ? " " : "SYSTEMD_WANTS=", systemd_escape(path, unit, sizeof(unit)),
	       kind);
}

static void print_units(const struct late *late, const struct fstab_line *l, void *count)
{
	char path[PATH_MAX];

	(void)late;
	if (hasmntopt(&l->meant, "noauto") || hasmntopt(&l->meant, "x-systemd.automount"))
		return;
	if (is_swap(&l->meant)) {
		print_unit(source_path(&l->meant, path), "swap", count);
		return;
	}
	print_unit(resolve(l->read.mnt_dir, path), "mount", count);
	/* The name depends on the version of systemd.  It passes over the other one. */
	if (strcmp(l->read.mnt_dir, l->dir_libmount))
		print_unit(resolve(l->dir_libmount, path), "mount", count);
}

void fstab_volume_ready(const char *path)
{
	unsigned int count = 0;

	remember_tags(path);
	/* Only once, so that later events do not undo an umount. */
	if (!getenv("RAFTBLK_READY"))
		each_late("/etc/fstab", path, print_units, &count);
	if (count)
		putchar('\n');
}

/* ---- for the generator ---- */

/* systemd switches swap on before the network, whatever its options say.  So leave that to udev. */
static void print_line(const struct late *late, const struct fstab_line *l, void *data)
{
	const char *option = is_swap(&l->meant) ? "noauto" : "_netdev";
	char more[PATH_MAX];

	(void)data;
	options_need(late, &l->meant, more);
	if (!hasmntopt(&l->read, option))
		text_add(more, sizeof(more), ",%s", option);
	if (more[0])
		fstab_print_line(l, more);
}

int fstab_print_late(const char *fstab)
{
	return each_late(fstab, NULL, print_line, NULL) ? EXIT_OK : fail(EXIT_ERROR, "%s: %m", fstab);
}

/* ---- advice ---- */

bool fstab_is_wrong(const char *name, const char *device, char *advice)
{
	struct fstab table __fstab_free = { };

	advice[0] = 0;
	if (!fstab_read(&table, "/etc/fstab"))
		return false;
	for (const struct fstab_line *l = table.line; l < table.line + table.nr; l++)
		if (!strcmp(l->meant.mnt_fsname, device))
			snprintf(advice, FSTAB_ADVICE, "/etc/fstab has %s, which is volume '%s' now, and can "
				 "be another one after the next boot of this machine. Write /dev/raftblk/NAME "
				 "of the volume that you mean.", device, name);
	return advice[0];
}

/* Does the line name a filesystem by UUID or label, which udev has found nowhere? */
static bool is_unseen(const struct mntent *line)
{
	char path[PATH_MAX];

	source_path(line, path);
	return (!strncmp(path, "/dev/disk/by-uuid/", 18) || !strncmp(path, "/dev/disk/by-label/", 19)) &&
	       access(path, F_OK) && !is_any_volume(path) && !is_any_volume(line->mnt_fsname) &&
	       !hasmntopt(line, "noauto");
}

/* The block device that is mounted there, or 0.  btrfs does not tell.  This never waits. */
static dev_t mounted_device(const char *dir)
{
	struct statx st;

	if (statx(AT_FDCWD, dir, AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, 0, &st) ||
	    !(st.stx_attributes & STATX_ATTR_MOUNT_ROOT) || !st.stx_dev_major)
		return 0;
	return makedev(st.stx_dev_major, st.stx_dev_minor);
}

/* The volume is not read, because that waits without a majority.  So only a mount is proof. */
static void advise_path(const struct mntent *line, const char *name, char *advice)
{
	dev_t rdev = mounted_device(line->mnt_dir);
	char kind[16], found[64], what[200];

	if (rdev) {
		if (!read_attribute(rdev, "raftblk/kind", kind, sizeof(kind)) || strcmp(kind, "pooled") ||
		    !read_attribute(rdev, "raftblk/name", found, sizeof(found)) || (name && strcmp(name, found)))
			return;
		snprintf(what, sizeof(what), "That is volume '%s', so write /dev/raftblk/%s", found, found);
	} else if (hasmntopt(line, "nofail")) {
		return;		/* as for a disk that is not always plugged in */
	} else if (name) {
		snprintf(what, sizeof(what), "If it means volume '%s', write /dev/raftblk/%s", name, name);
	} else {
		snprintf(what, sizeof(what), "If it means such a volume, write /dev/raftblk/NAME");
	}
	snprintf(advice, FSTAB_ADVICE, "/etc/fstab has %.100s, which udev does not find: it does not look "
		 "into the volumes of a pool. The next boot waits for it in vain, and can end in emergency "
		 "mode. %s instead.", line->mnt_fsname, what);
}

bool fstab_misses_pooled(const char *name, char *advice)
{
	struct fstab table __fstab_free = { };

	advice[0] = 0;
	if (!fstab_read(&table, "/etc/fstab"))
		return false;
	for (const struct fstab_line *l = table.line; l < table.line + table.nr && !advice[0]; l++)
		if (is_unseen(&l->meant))
			advise_path(&l->meant, name, advice);
	return advice[0];
}
