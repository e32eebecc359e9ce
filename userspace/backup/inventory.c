// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/random.h"
#include "../lib/text.h"
#include "inventory.h"

/* ---- names ---- */

static u32 number_before(const char *file, const char *suffix)
{
	unsigned long number = strtoul(file, NULL, 10);

	return number <= NUMBER_MAX && !strcmp(FORMAT(FILE_NAME "%s", (u32)number, suffix), file) ?
	       number : 0;
}

u32 backup_number(const char *file)
{
	return number_before(file, "");
}

char *backup_mark_name(const char *file, const struct label *l, char name[2 * BACKING_NAME])
{
	snprintf(name, 2 * BACKING_NAME, "%s.damaged-%.8s", file, UUID_TEXT(l->id));
	return name;
}

/* A sum without its file counts, because the newest backup may be the one that is lost. */
static u32 entry_number(const struct dirent *e)
{
	return backup_number(e->d_name) ?: number_before(e->d_name, SUM_SUFFIX);
}

static int is_numbered(const struct dirent *e)
{
	return !!entry_number(e);
}

static int by_number(const struct dirent **a, const struct dirent **b)
{
	return (int)entry_number(*a) - (int)entry_number(*b);
}

static int read_names(struct inventory *inv)
{
	struct dirent **list;
	int nr = scandirat(inv->dir, ".", &list, is_numbered, by_number);

	if (nr < 0)
		return fail(code_of(errno), "cannot list %s: %m", inv->path);
	inv->backup = zalloc((nr + 1) * sizeof(*inv->backup));
	for (int i = 0; i < nr; i++) {
		struct backup *b = &inv->backup[inv->nr];

		b->number = entry_number(list[i]);
		snprintf(b->file, sizeof(b->file), FILE_NAME, b->number);
		inv->nr += !inv->nr || b->number != b[-1].number;
		free(list[i]);
	}
	free(list);
	return EXIT_OK;
}

/* ---- each file ---- */

/* Return whether there is none. */
static bool note_flaw(struct backup *b, const char *flaw)
{
	snprintf(b->flaw, sizeof(b->flaw), "%s", flaw ?: "");
	return !flaw;
}

static bool read_label(int dir, struct backup *b)
{
	int fd __close = openat(dir, b->file, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	const struct label *l = &b->label;
	char backing[BACKING_NAME];

	if (fd < 0 || fstat(fd, &b->stat))
		return note_flaw(b, errno == ENOENT ? "is missing" : FORMAT("cannot be opened (%m)"));
	if (!note_flaw(b, qcow2_read_head(fd, &b->label, backing)))
		return false;
	if (l->depth ? l->depth >= b->number || backup_number(backing) != b->number - 1 : *backing)
		return note_flaw(b, "was renamed, or got another backing file");
	return true;
}

static bool find_below(const struct inventory *inv, struct backup *b)
{
	if (!b->label.depth)
		return true;
	if (b == inv->backup || b[-1].number != b->number - 1)
		return note_flaw(b, FORMAT("needs " FILE_NAME ", which is missing", b->number - 1));
	b->below = b - 1;
	if (!b->below->has_label)
		return true;
	if (memcmp(b->label.base_id, b->below->label.id, sizeof(b->label.id)) ||
	    backup_chain(b) != backup_chain(b->below))
		return note_flaw(b, FORMAT("and %s belong to different chains", b->below->file));
	return true;
}

static void read_files(const struct inventory *inv)
{
	struct links below = { };

	inventory_for_each(b, inv) {
		b->has_label = read_label(inv->dir, b);
		b->marked = b->has_label &&
			    !faccessat(inv->dir, MARK_NAME(b->file, &b->label), F_OK, 0);
		if (!b->label.depth)
			below.nr = 0;
		if (b->has_label && find_below(inv, b))
			note_flaw(b, sums_read(inv->dir, b->file, b->sum, &below));
		if (b->flaw[0])
			below.nr = 0;
	}
}

int inventory_open(struct inventory *inv, const char *path)
{
	int ret;

	*inv = (struct inventory){ .path = path };
	inv->dir = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (inv->dir < 0)
		return fail(errno == ENOENT ? REFUSED(NOT_FOUND) : code_of(errno), "%s: %m%s", path,
			    errno == ENOENT || errno == ENOTDIR ? "; name the directory that has the backups" : "");
	ret = read_names(inv);
	if (!ret)
		read_files(inv);
	return ret;
}

void inventory_close(struct inventory *inv)
{
	if (inv->path && inv->dir >= 0)
		close(inv->dir);
	free(inv->backup);
}

int inventory_refuse_empty(const struct inventory *inv)
{
	return fail(REFUSED(NOT_FOUND), "%s has no backups; they have names such as 0001.qcow2. "
		    "Each volume has a directory of its own", inv->path);
}

/* ---- questions ---- */

struct backup *inventory_find(const struct inventory *inv, const char *file)
{
	inventory_for_each(b, inv)
		if (!strcmp(b->file, file))
			return b;
	return NULL;
}

bool backup_same_volume(const struct backup *a, const struct backup *b)
{
	return a->has_label && b->has_label &&
	       !memcmp(a->label.moment.uuid, b->label.moment.uuid, sizeof(a->label.moment.uuid));
}

const struct backup *backup_obstacle(const struct backup *b)
{
	const struct backup *oldest = NULL;

	for (; b; b = b->below)
		if (b->flaw[0] || b->marked)
			oldest = b;
	return oldest;
}

bool backup_needs_later(const struct backup *b)
{
	b = backup_obstacle(b);
	return b && b->label.later;
}

const char *backup_flaw(const struct backup *b)
{
	return b->flaw[0] ? b->flaw : "was damaged at the last check";
}
