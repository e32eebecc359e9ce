// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "check.h"
#include "prune.h"

/* @first, @last: the files of the old chain that is being judged */
struct pruning {
	const struct inventory *inv;
	struct backup *newest;
	u32 keep;
	struct backup *first, *last;
};

/* A file without a label may need those before it, so it counts as a part of their chain. */
static struct backup *last_of_chain(const struct pruning *p)
{
	struct backup *b = p->first;

	while (b < p->newest && (!b[1].has_label || backup_chain(&b[1]) <= p->first->number))
		b++;
	return b;
}

static bool is_own(const struct pruning *p, const struct backup *b)
{
	return backup_same_volume(b, p->newest);
}

/* Does @b count against the old chain?  It may have older data, as from a snapshot. */
static bool supersedes(const struct pruning *p, const struct backup *b)
{
	if (!is_own(p, b) || backup_obstacle(b) || b->label.lost_sectors)
		return false;
	for (const struct backup *old = p->first; old <= p->last; old++)
		if (is_own(p, old) && b->label.moment.end.index < old->label.moment.end.index)
			return false;
	return true;
}

static bool is_superseded(const struct pruning *p)
{
	u32 nr = 0;

	for (const struct backup *b = p->newest; b > p->last; b--)
		nr += supersedes(p, b);
	return nr >= p->keep;
}

/* Read the backups for whose sake the old chain goes. */
static int check_successors(const struct pruning *p)
{
	u32 nr = 0;

	for (struct backup *b = p->newest; b > p->last && nr < p->keep; b--) {
		const struct backup *bad;

		if (!supersedes(p, b))
			continue;
		check_chain(p->inv, b);
		bad = backup_obstacle(b);
		if (bad)
			return fail(REFUSED(DAMAGED), "%s/%s %s. So %s cannot be restored, and --keep leaves "
				    "the older backups. Back up again", p->inv->path, bad->file, backup_flaw(bad),
				    b->file);
		nr++;
	}
	return EXIT_OK;
}

static int delete_file(const struct inventory *inv, const char *file)
{
	return !unlinkat(inv->dir, file, 0) || errno == ENOENT ? EXIT_OK :
	       fail(code_of(errno), "the backup is made, but --keep cannot delete %s/%s: %m", inv->path, file);
}

/* In this order, an interruption leaves a shorter chain, whose labels let the next run go on. */
static int delete_chain(const struct pruning *p)
{
	int ret = EXIT_OK;

	for (u32 i = p->last - p->first + 1; !ret && i--;) {
		const struct backup *b = &p->first[i];

		ret = delete_file(p->inv, LINKS_NAME(b->file)) ?:
		      delete_file(p->inv, FORMAT("%s" SUM_SUFFIX, b->file)) ?:
		      delete_file(p->inv, MARK_NAME(b->file, &b->label)) ?:
		      delete_file(p->inv, b->file);
	}
	return ret;
}

/* Why may @b not be deleted?  NULL: it may. */
static const char *why_kept(const struct pruning *p, const struct backup *b)
{
	struct stat st;

	if (!b->has_label)
		return b->flaw;
	if (backup_needs_later(b))
		return "builds on a file of a later release";
	if (!is_own(p, b))
		return OTHER_VOLUME;
	if (fstatat(p->inv->dir, b->file, &st, AT_SYMLINK_NOFOLLOW) || !S_ISREG(st.st_mode))
		return "is no regular file";
	return NULL;
}

static int prune_chain(const struct pruning *p)
{
	const char *files = FORMAT("%s/%s%s", p->inv->path, p->first->file,
				   p->last > p->first ? FORMAT(" to %s", p->last->file) : "");
	int ret;

	for (const struct backup *b = p->first; b <= p->last; b++) {
		const char *why = why_kept(p, b);

		if (!why)
			continue;
		fprintf(stderr, "--keep leaves %s alone, because %s %s.\n", files, b->file, why);
		return EXIT_OK;
	}
	ret = check_successors(p) ?: delete_chain(p);
	if (!ret)
		fprintf(stderr, "%s: deleted, because of --keep %u\n", files, p->keep);
	return ret;
}

int prune_chains(const char *path, const char *newest_file, u32 keep)
{
	struct inventory inv __inventory_close = { };
	struct pruning p = { .inv = &inv, .keep = keep };
	int ret = keep ? inventory_open(&inv, path) : EXIT_OK;

	if (ret || !keep)
		return ret;
	p.newest = inventory_find(&inv, newest_file);
	if (!p.newest || backup_obstacle(p.newest))
		return fail(REFUSED(DAMAGED), "%s/%s cannot be restored, so --keep deletes nothing; see "
			    "'raftblk backups'", path, newest_file);
	if (p.newest->label.lost_sectors)
		return EXIT_OK;
	for (p.first = inv.backup; !ret && p.first < p.newest; p.first = p.last + 1) {
		p.last = last_of_chain(&p);
		if (is_superseded(&p))
			ret = prune_chain(&p);
	}
	return ret;
}

/* While a backup has a flaw, its links stay: they may be all that shows it to sha256sum. */
static bool is_left_over(const struct inventory *inv, const char *name)
{
	const char *file = FORMAT(FILE_NAME, (u32)strtoul(name, NULL, 10));
	const struct backup *b;

	if (!backup_number(file) || strcmp(name, LINKS_NAME(file)))
		return false;
	b = inventory_find(inv, file);
	return !b || (!backup_obstacle(b) && sums_links_are_stale(inv->dir, file));
}

int prune_links(const char *path)
{
	struct inventory inv __inventory_close = { };
	int ret = inventory_open(&inv, path);
	DIR *dir __closedir = ret ? NULL : opendir(path);

	for (const struct dirent *e; dir && (e = readdir(dir));)
		if (is_left_over(&inv, e->d_name) && !unlinkat(inv.dir, e->d_name, 0))
			fprintf(stderr, "%s/%s: deleted, because it fits no backup\n", path, e->d_name);
	return ret;
}
