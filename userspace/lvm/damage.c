// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "../disk/busy.h"
#include "../disk/etc.h"
#include "../disk/lvm_area.h"
#include "../disk/survey.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "damage.h"
#include "lvm.h"

#define DAMAGED_MAX	256
#define BACKUPS		"/etc/lvm/backup"
#define PAGE		DOCUMENTS "/recovery-lvm.md"

/**
 * struct damaged - a physical volume that LVM cannot read
 * @newest: the newest whole text on it
 */
struct damaged {
	char path[LVM_NAME];
	enum area_damage damage;
	struct lvm_text newest;
};

/* ---- searching ---- */

/* Does this pattern below the device's folder in sysfs lead to a logical volume? */
static bool leads_to_lv(const char *name, const char *pattern)
{
	glob_t found __globfree = find_paths(FORMAT("/sys/class/block/%s/%s/dm/uuid", name, pattern));
	char uuid[8] = "";

	if (found.gl_pathc)
		read_first_line(found.gl_pathv[0], uuid, sizeof(uuid));
	return !strncmp(uuid, "LVM-", 4);
}

/*
 * A group inside a volume is its user's business.  A device that others than LVM use may be a part
 * of a RAID, or the disk of a member that hangs.
 */
static bool is_candidate(const char *name, const char *path)
{
	dev_t rdev = block_number(path);
	char who[300];

	if (!strncmp(name, "raftblk", 7) || !strncmp(name, "sr", 2) || !strncmp(name, "fd", 2) ||
	    leads_to_lv(name, ".") || !rdev)
		return false;
	device_user(rdev, who, sizeof(who));
	return !who[0] || leads_to_lv(name, "holders/*");
}

static enum area_damage check(const char *path, struct lvm_text *newest)
{
	struct device dev __device_close = { .fd = -1 };

	if (device_open_in_use(&dev, path))
		return AREA_FINE;
	return lvm_area_check(&dev, LVM_TAG_VOLUME, newest);
}

static bool look_at(const char *name, const char *path, const void *unused, void *result)
{
	struct damaged *d = result;

	(void)unused;
	snprintf(d->path, sizeof(d->path), "%s", path);
	return is_candidate(name, path) && check(path, NULL);
}

/* LVM goes on if another area has the text.  But a disk without a label is missing for it. */
static bool lvm_copes(const struct damaged *d)
{
	struct lvm_listing l __listing = { 0 };
	bool listed = false;
	dev_t rdev = block_number(d->path);

	if (d->damage == AREA_BAD_LABEL || !rdev)
		return false;
	lvm_try_search(&l);
	/* A disk that has just joined its group has no older text. */
	for_each_pv(pv, &l)
		listed |= same_device(pv->name, rdev) && strstr(pv->vg.id, d->newest.id);
	return listed;
}

/* ---- choosing the text ---- */

static void read_backup(const char *group, struct lvm_text *backup)
{
	FILE *file __fclose = fopen(FORMAT(BACKUPS "/%s", group), "re");
	char *text __free = NULL;
	size_t size = 0;

	*backup = (struct lvm_text){ 0 };
	if (file && getdelim(&text, &size, 0, file) > 0)
		lvm_text_take(backup, text);
}

/*
 * The newest text is right.  LVM writes its backup only at the end of a command.  If that was cut
 * short, the thin pool may have a transaction that only a text in the ring knows.
 */
static const struct lvm_text *newer(const struct lvm_text *a, const struct lvm_text *b)
{
	return b->text && !strcmp(a->id, b->id) && b->seqno >= a->seqno ? b : a;
}

/* ---- telling ---- */

/* The label has the disk's identifier.  If the group has only one disk, its text has that too. */
static void name_disk(const struct lvm_text *t, char *option, size_t size)
{
	const char *first = strstr(t->text, "pv0 {\n");
	char id[40];

	if (first && !strstr(first, "pv1 {\n") && sscanf(first, "pv0 { id = \"%39[^\"]", id) == 1)
		snprintf(option, size, " --settings pv_uuid=%s", id);
}

static int advise(const struct damaged *d, const struct lvm_text *t, bool is_complete)
{
	char file[PATH_MAX], option[80] = "";
	int err;

	snprintf(file, sizeof(file), RUN_DIR "/%s.lvm", t->group);
	mkdir(RUN_DIR, 0755);
	err = etc_replace(file, t->text, strlen(t->text));
	if (err)
		return fail(REFUSED(DAMAGED), "LVM's metadata on %s is damaged, and %s cannot be written for its "
			    "repair: %s", d->path, file, strerror(-err));
	if (d->damage == AREA_BAD_LABEL)
		name_disk(t, option, sizeof(option));
	return fail(REFUSED(DAMAGED), "LVM's metadata on %s is damaged, so LVM cannot read the volume group "
		    "'%s'. The copies in it are still there; do not create the group again. %sRun\n"
		    "  lvm pvck --repair --yes --file %s%s %s\nand then 'raftblk up'; see " PAGE, d->path,
		    t->group, is_complete ? "" : "The repair takes back the last change of the group. ",
		    file, option, d->path);
}

static int tell(const struct damaged *d, const struct damaged *all, int nr)
{
	const struct lvm_text *best = &d->newest;
	struct lvm_text backup;
	int ret;

	if (!best->text)
		return fail(REFUSED(DAMAGED), "LVM's metadata on %s is damaged, and no older version is left there. "
			    "Do not create the volume group again; see " PAGE, d->path);
	for (int i = 0; i < nr; i++)
		best = newer(best, &all[i].newest);
	read_backup(best->group, &backup);
	best = newer(best, &backup);
	ret = advise(d, best, d->damage != AREA_BAD_TEXT || best->seqno > d->newest.seqno);
	free(backup.text);
	return ret;
}

int lvm_tell_damage(void)
{
	struct survey survey = { .look = look_at, .result_size = sizeof(struct damaged) };
	struct damaged all[DAMAGED_MAX];
	int nr = survey_devices(&survey, all, ARRAY_SIZE(all)), ret = EXIT_OK;

	/* These disks have answered, so this process can read them. */
	for (struct damaged *d = all; d < all + nr; d++) {
		d->newest = (struct lvm_text){ 0 };
		d->damage = check(d->path, &d->newest);
	}
	for (struct damaged *d = all; d < all + nr; d++)
		if (d->damage && !lvm_copes(d))
			ret = tell(d, all, nr);
	for (struct damaged *d = all; d < all + nr; d++)
		free(d->newest.text);
	return ret;
}
