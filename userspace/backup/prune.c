// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/random.h"
#include "../lib/text.h"
#include "../module/volume.h"
#include "check.h"
#include "lineage.h"
#include "prune.h"

#define MONTH	(31 * 24 * 3600)

/**
 * struct pruning - one pass through a directory
 * @before: see struct backup_options
 * @rollbacks: see lineage_find()
 * @named: by age, for each of @inv->backup: the retention names it
 * @first, @last: the files of the old chain that is being judged
 * @deleted: how many files have gone, or would
 */
struct pruning {
	const struct inventory *inv;
	struct backup *newest;
	const struct retention *keep;
	bool dry_run;
	const char *before;
	u32 *rollbacks;
	bool *named;
	struct backup *first, *last;
	u32 deleted;
};

/* A file without a label may need those before it, so it counts as a part of their chain. */
static struct backup *last_of_chain(const struct pruning *p)
{
	struct backup *b = p->first;

	while (b < p->newest && (!b[1].has_label || backup_chain(&b[1]) <= p->first->number))
		b++;
	return b;
}

static u32 rollbacks_since(const struct pruning *p, const struct backup *b)
{
	return p->rollbacks[b - p->inv->backup];
}

static bool is_own(const struct pruning *p, const struct backup *b)
{
	return rollbacks_since(p, b) != UNRELATED;
}

/* A later file may have older data, as from a snapshot. */
static bool has_older_data(const struct pruning *p, const struct backup *b,
			   const struct backup *than)
{
	if (rollbacks_since(p, b) != rollbacks_since(p, than))
		return rollbacks_since(p, b) > rollbacks_since(p, than);
	return b->label.moment.end.index < than->label.moment.end.index;
}

static bool is_good(const struct pruning *p, const struct backup *b)
{
	return is_own(p, b) && !backup_obstacle(b) && !b->label.lost_sectors;
}

/* Read a backup for whose sake others go. */
static int check_substitute(const struct pruning *p, struct backup *b)
{
	const struct backup *bad;

	check_chain(p->inv, b);
	bad = backup_obstacle(b);
	return !bad ? EXIT_OK :
	       fail(REFUSED(DAMAGED), "%s/%s %s. So %s cannot be restored, and --keep leaves the older "
		    "backups. Back up again", p->inv->path, bad->file, backup_flaw(bad), b->file);
}

/* ---- by number ---- */

/* Does @b count against the old chain? */
static bool supersedes(const struct pruning *p, const struct backup *b)
{
	if (!is_good(p, b))
		return false;
	for (const struct backup *old = p->first; old <= p->last; old++)
		if (is_own(p, old) && has_older_data(p, b, old))
			return false;
	return true;
}

static bool is_superseded(const struct pruning *p)
{
	u32 nr = 0;

	for (const struct backup *b = p->newest; b > p->last; b--)
		nr += supersedes(p, b);
	return nr >= p->keep->last;
}

static int check_successors(const struct pruning *p)
{
	int ret = EXIT_OK;
	u32 nr = 0;

	for (struct backup *b = p->newest; !ret && b > p->last && nr < p->keep->last; b--) {
		if (!supersedes(p, b))
			continue;
		ret = check_substitute(p, b);
		nr++;
	}
	return ret;
}

/* ---- by age ---- */

/* A file needs all below it, so the retention prefers a full backup. */
static bool *find_named(const struct pruning *p)
{
	struct dated *own __free = zalloc(p->inv->nr * sizeof(*own));
	bool *named = zalloc(p->inv->nr * sizeof(*named));
	u32 nr = 0;

	for (const struct backup *b = p->inv->backup; b <= p->newest; b++)
		if (is_own(p, b))
			own[nr++] = (struct dated){
				.time = b->label.time, .cost = b->label.depth,
				.sound = is_good(p, b),
			};
	retention_decide(p->keep, own, nr);
	nr = 0;
	for (const struct backup *b = p->inv->backup; b <= p->newest; b++)
		if (is_own(p, b))
			named[b - p->inv->backup] = own[nr++].kept ||
						    has_older_data(p, p->newest, b);
	return named;
}

static bool is_named(const struct pruning *p, const struct backup *b)
{
	return p->named[b - p->inv->backup];
}

static struct backup *behind_last_named(const struct pruning *p)
{
	struct backup *b = p->last + 1;

	while (b > p->first && !is_named(p, b - 1))
		b--;
	return b;
}

/* Read the newest backup, and those that may stand for a period of the files from @from on. */
static int check_neighbours(const struct pruning *p, const struct backup *from)
{
	int ret = check_substitute(p, p->newest);

	for (struct backup *b = p->inv->backup; !ret && b < p->newest; b++)
		if (is_named(p, b) && is_good(p, b) && b->label.time + MONTH > from->label.time &&
		    b->label.time < p->last->label.time + MONTH)
			ret = check_substitute(p, b);
	return ret;
}

/* ---- deleting ---- */

static int delete_file(const struct inventory *inv, const char *file)
{
	return !unlinkat(inv->dir, file, 0) || errno == ENOENT ? EXIT_OK :
	       fail(code_of(errno), "--keep cannot delete %s/%s: %m", inv->path, file);
}

/* In this order, an interruption leaves a shorter chain, whose labels let the next run go on. */
static int delete_chain(const struct pruning *p, const struct backup *from)
{
	int ret = EXIT_OK;

	for (u32 i = p->last - from + 1; !ret && i--;) {
		const struct backup *b = &from[i];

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

static bool may_touch_chain(const struct pruning *p, const char *files)
{
	for (const struct backup *b = p->first; b <= p->last; b++) {
		const char *why = why_kept(p, b);

		if (!why)
			continue;
		fprintf(stderr, "--keep leaves %s alone, because %s %s.\n", files, b->file, why);
		return false;
	}
	return true;
}

/* Delete the chain's files from @from on. */
static int prune_chain(struct pruning *p, const struct backup *from)
{
	const char *files = FORMAT("%s/%s%s", p->inv->path, from->file,
				   p->last > from ? FORMAT(" to %s", p->last->file) : "");
	int ret;

	if (!may_touch_chain(p, files))
		return EXIT_OK;
	ret = p->dry_run ? EXIT_OK :
	      (p->named ? check_neighbours(p, from) : check_successors(p)) ?: delete_chain(p, from);
	if (ret)
		return ret;
	p->deleted += p->last - from + 1;
	fprintf(p->dry_run ? stdout : stderr, "%s: %s, because of --keep %s\n", files,
		p->dry_run ? "would be deleted" : "deleted", p->keep->text);
	return EXIT_OK;
}

static int prune(struct pruning *p)
{
	u32 *rollbacks __free = lineage_find(p->inv, UUID_TEXT(p->newest->label.moment.uuid),
					     p->before);
	bool *named __free = NULL;
	int ret = EXIT_OK;

	p->rollbacks = rollbacks;
	p->named = named = retention_is_by_age(p->keep) ? find_named(p) : NULL;
	for (p->first = p->inv->backup; !ret && p->first < p->newest; p->first = p->last + 1) {
		const struct backup *from;

		p->last = last_of_chain(p);
		from = named ? behind_last_named(p) : is_superseded(p) ? p->first : p->last + 1;
		if (from <= p->last)
			ret = prune_chain(p, from);
	}
	return ret;
}

int prune_chains(const struct backup_options *o, const char *newest_file)
{
	struct inventory inv __inventory_close = { };
	struct pruning p = { .inv = &inv, .keep = &o->keep, .before = o->before };
	int ret = inventory_open(&inv, o->dir);

	if (ret)
		return ret;
	p.newest = inventory_find(&inv, newest_file);
	if (!p.newest || backup_obstacle(p.newest))
		return fail(REFUSED(DAMAGED), "%s/%s cannot be restored, so --keep deletes nothing; see "
			    "'raftblk backups'", o->dir, newest_file);
	return p.newest->label.lost_sectors ? EXIT_OK : prune(&p);
}

bool prune_for_room(const struct backup_options *o, const u8 *uuid)
{
	struct inventory inv __inventory_close = { };
	struct pruning p = { .inv = &inv, .keep = &o->keep, .before = o->before };

	if (inventory_open(&inv, o->dir))
		return false;
	inventory_for_each(b, &inv)
		if (!backup_obstacle(b) && !b->label.lost_sectors &&
		    !memcmp(b->label.moment.uuid, uuid, sizeof(b->label.moment.uuid)))
			p.newest = b;
	return p.newest && !prune(&p) && p.deleted;
}

/* Add the file that the next backup would write. */
static struct backup *imagine_next(struct inventory *inv, bool full, const char *uuid, u64 time)
{
	struct backup *b = &inv->backup[inv->nr++], *last = b - 1;

	*b = (struct backup){ .number = last->number + 1, .has_label = true, .label.time = time };
	b->label.moment.end.index = ~0ULL;
	member_parse_hex(uuid, b->label.moment.uuid, sizeof(b->label.moment.uuid));
	if (!full && backup_same_volume(b, last) && !backup_obstacle(last))
		b->label.depth = (last->label.depth + 1) % CHAIN_FILES;
	return b;
}

int prune_preview(const struct backup_options *o, const char *uuid, u64 time)
{
	struct inventory inv __inventory_close = { };
	struct pruning p = { .inv = &inv, .keep = &o->keep, .dry_run = true, .before = o->before };
	bool is_new = o->parent && !access(o->parent, F_OK) && access(o->dir, F_OK);
	int ret = is_new ? EXIT_OK : inventory_open(&inv, o->dir);

	if (!ret && inv.nr) {
		p.newest = imagine_next(&inv, o->full, uuid, time);
		ret = prune(&p);
	}
	if (!ret && !p.deleted)
		printf("%s: the next backup would delete nothing\n", o->dir);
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
