// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../disk/survey.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "disks.h"

#define ID_LEN		32	/* of LVM's identifiers, without dashes */
#define LABEL_ID	32	/* where a label has that of its physical volume */

/* A physical volume that the last search has found.  @group: the id of its group, or "" */
static struct found {
	dev_t rdev;
	char id[ID_LEN];
	char group[LVM_ID];
} found[DISKS_MAX];
static u32 nr_found;

#define for_each_found(f)	for (struct found *f = found; f < found + nr_found; f++)

/* ---- sysfs, which never waits for a device.  A @folder is that of a device there ---- */

/* The folders of the devices right below.  The caller frees them. */
static glob_t find_below(const char *folder)
{
	return find_paths(FORMAT("%s/slaves/*", folder));
}

/* A mapping's UUID begins with that of its group.  Its name is GROUP-NAME, with doubled dashes. */
static bool group_at(const char *folder, struct vg *vg)
{
	char text[LVM_PATH], id[ID_LEN + 1] = "", *to = vg->name;

	*vg = (struct vg){ 0 };
	read_first_line(FORMAT("%s/dm/uuid", folder), text, sizeof(text));
	if (sscanf(text, "LVM-%32s", id) != 1)
		return false;
	snprintf(vg->id, sizeof(vg->id), "%.6s-%.4s-%.4s-%.4s-%.4s-%.4s-%.6s", id, id + 6, id + 10,
		 id + 14, id + 18, id + 22, id + 26);
	read_first_line(FORMAT("%s/dm/name", folder), text, sizeof(text));
	for (const char *at = text; *at && to < vg->name + LVM_NAME - 1; at++) {
		if (*at == '-' && *++at != '-')
			break;
		*to++ = *at;
	}
	return true;
}

bool lvm_group_of(const char *device, struct vg *vg)
{
	return group_at(SYSFS(block_number(device)), vg);
}

bool lv_mapping_is_stale(const struct lv *lv)
{
	glob_t below __globfree = find_below(SYSFS(block_number(lv->path)));
	bool stale = !below.gl_pathc;

	for (size_t i = 0; i < below.gl_pathc; i++)
		stale |= !!access(below.gl_pathv[i], F_OK);
	return stale;
}

/* ---- the disks of a group ---- */

/* Return false if it is there already, or no longer exists. */
static bool add(struct disks *d, dev_t rdev)
{
	for (u32 i = 0; i < d->nr; i++)
		if (d->rdev[i] == rdev)
			return false;
	if (d->nr == DISKS_MAX || access(SYSFS(rdev), F_OK))
		return false;
	d->rdev[d->nr++] = rdev;
	return true;
}

static bool is_in_group(const char *folder, const struct vg *vg)
{
	struct vg its;

	return group_at(folder, &its) && !strcmp(its.id, vg->id);
}

static void add_below(struct disks *d, const char *folder, const struct vg *vg)
{
	glob_t below __globfree = find_below(folder);

	for (size_t i = 0; i < below.gl_pathc; i++)
		if (!is_in_group(below.gl_pathv[i], vg))
			add(d, sysfs_number(below.gl_pathv[i]));
}

/* No mapping says which of two disks with one label is right.  So LVM has to choose, or refuse. */
static void add_duplicates(struct disks *d, const struct found *disk)
{
	for_each_found(f)
		if (!memcmp(f->id, disk->id, ID_LEN) && add(d, f->rdev))
			d->filtered = true;
}

void disks_of_group(struct disks *d, const struct vg *vg)
{
	glob_t mappings __globfree = find_paths("/sys/block/dm-*");

	d->vg = vg;
	d->nr = 0;
	d->filtered = false;
	for (size_t i = 0; i < mappings.gl_pathc; i++)
		if (is_in_group(mappings.gl_pathv[i], vg))
			add_below(d, mappings.gl_pathv[i], vg);
	for_each_found(f)
		if (!strcmp(f->group, vg->id) && add(d, f->rdev))
			add_duplicates(d, f);
	/* LVM's option takes no empty list. */
	d->filtered |= !d->nr;
}

/* ---- searching ---- */

/* A group inside a raftblk volume is its user's business, and hangs without a majority. */
static bool is_on_volume(const char *folder)
{
	glob_t below __globfree = find_below(folder);
	bool is = !strncmp(basename(folder), "raftblk", 7);

	for (size_t i = 0; !is && i < below.gl_pathc; i++)
		is = is_on_volume(below.gl_pathv[i]);
	return is;
}

/* A reader that hangs keeps this lock.  So a disk holds one process, not one for each search. */
static int lock_device(dev_t rdev, u32 seconds)
{
	struct flock byte = { .l_type = F_WRLCK, .l_start = rdev, .l_len = 1 };
	int fd = run_dir_open("lvm-search", 0600);

	alarm(seconds);
	fcntl(fd, F_SETLKW, &byte);
	alarm(0);
	return fd;
}

static bool read_label(const char *path, char id[ID_LEN])
{
	_Alignas(4096) char head[4096];
	int fd = open(path, O_RDONLY | O_DIRECT | O_NONBLOCK | O_CLOEXEC);
	bool answers = read(fd, head, sizeof(head)) == sizeof(head);

	close(fd);
	for (const char *label = head; answers && label < head + 4 * 512; label += 512) {
		memcpy(id, label + LABEL_ID, ID_LEN);
		if (!memcmp(label, "LABELONE", 8))
			return true;
	}
	return false;
}

static bool probe(const char *name, const char *path, const void *seconds, void *result)
{
	const char *folder = FORMAT("/sys/class/block/%s", name);
	struct found *f = result;
	int lock __close = -1;

	*f = (struct found){ .rdev = block_number(path) };
	if (!f->rdev || !strncmp(name, "sr", 2) || !strncmp(name, "fd", 2) || is_on_volume(folder))
		return false;
	lock = lock_device(f->rdev, *(const u32 *)seconds);
	return read_label(path, f->id);
}

void disks_probe(struct disks *d, u32 seconds, char silent[LVM_PATH])
{
	struct survey survey = {
		.look = probe, .data = &seconds, .result_size = sizeof(*found), .ms = seconds * 1000
	};

	nr_found = survey_devices(&survey, found, DISKS_MAX);
	strcpy(silent, survey.silent);
	d->vg = NULL;
	d->filtered = true;
	for (d->nr = 0; d->nr < nr_found; d->nr++)
		d->rdev[d->nr] = found[d->nr].rdev;
}

void disks_remember(const struct lvm_listing *l, const struct vg *vg)
{
	for_each_found(f) {
		if (vg && !strcmp(f->group, vg->id))
			f->group[0] = 0;
		for_each_pv(pv, l)
			if (same_device(pv->name, f->rdev))
				strcpy(f->group, pv->vg.id);
	}
}

/* ---- telling LVM ---- */

bool disks_have_lv(const struct disks *d)
{
	struct vg outer;

	for (u32 i = 0; i < d->nr; i++)
		if (group_at(SYSFS(d->rdev[i]), &outer))
			return true;
	return false;
}

bool disks_equal(const struct disks *a, const struct disks *b)
{
	return a->nr == b->nr && !memcmp(a->rdev, b->rdev, a->nr * sizeof(*a->rdev));
}

char *disks_format(const struct disks *d)
{
	char *text, path[PATH_MAX];
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (!out)
		abort();
	fputs(d->filtered ? "RAFTBLK_DISKS=LVM-" : "--devices=", out);
	for (const char *at = d->filtered && d->vg ? d->vg->id : ""; *at; at++)
		if (*at != '-')
			fputc(*at, out);
	for (u32 i = 0; i < d->nr; i++)
		if (d->filtered)
			fprintf(out, "[%u:%u]", major(d->rdev[i]), minor(d->rdev[i]));
		else
			fprintf(out, "%s/dev/%s", i ? "," : "",
				basename(realpath(SYSFS(d->rdev[i]), path) ?: SYSFS(d->rdev[i])));
	if (fclose(out))
		abort();
	/* sysfs has a '!' for each '/' in a name. */
	for (char *at = text; (at = strchr(at, '!'));)
		*at = '/';
	return text;
}
