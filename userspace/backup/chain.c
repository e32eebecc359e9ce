// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../lib/text.h"
#include "chain.h"
#include "check.h"
#include "folder.h"
#include "prune.h"

#define PART_PREFIX	".raftblk-part-"
#define LOCK_NAME	".raftblk-lock"
#define LOCK_SECONDS	3600U			/* --every waits for a period, or at least this */

/* ---- the directory ---- */

/* It is not created, because then a backup could land where a filesystem should be mounted. */
static int open_dir(struct chain *c)
{
	c->dir = open(c->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (c->dir >= 0)
		return EXIT_OK;
	return fail(code_of(errno), "%s: %s%s", c->path, strerror(errno),
		    errno == ENOENT ? "; mount it, or make it with 'mkdir'" : "");
}

/* Return 0 or -errno. */
static int await_lock(const struct chain *c, u32 seconds)
{
	for (u32 waited = 0; flock(c->lock, LOCK_EX | LOCK_NB); waited++) {
		if (errno != EWOULDBLOCK || waited == seconds)
			return -errno;
		if (!waited)
			fprintf(stderr, "Waiting for the backup that is writing to %s.\n", c->path);
		sleep(1);
	}
	/* NFS may have cached the directory before another machine added its file. */
	statx(c->dir, ".", AT_STATX_FORCE_SYNC, STATX_MTIME, &(struct statx){ 0 });
	return 0;
}

/* NFS locks only a file that is open for writing. */
static int lock_dir(struct chain *c, const struct backup_options *o)
{
	int err;

	c->lock = openat(c->dir, LOCK_NAME, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (c->lock < 0)
		return fail(code_of(errno), "cannot write to %s: %m", c->path);
	err = await_lock(c, o->every && !o->parent ? max(o->every, LOCK_SECONDS) : 0);
	if (err == -EWOULDBLOCK && o->every && o->parent) {
		printf("%s is left to the backup that is writing there\n", c->path);
		return EXIT_NOT_DUE;
	}
	if (err == -EWOULDBLOCK)
		return fail(REFUSED(IN_PROGRESS), "another backup is writing to %s", c->path);
	return err ? fail(EXIT_ERROR, "cannot lock %s: %s", c->path, strerror(-err)) : EXIT_OK;
}

/* Find the highest number, and remove what a backup that was killed has left. */
static int sweep(const struct chain *c, u32 *newest)
{
	struct dirent **list;
	int nr = scandirat(c->dir, ".", &list, NULL, NULL);

	if (nr < 0)
		return fail(code_of(errno), "cannot list %s: %m", c->path);
	for (int i = 0; i < nr; i++) {
		*newest = max(*newest, backup_number(list[i]->d_name));
		if (!fnmatch(PART_PREFIX "*", list[i]->d_name, 0))
			unlinkat(c->dir, list[i]->d_name, 0);
		free(list[i]);
	}
	free(list);
	return *newest < NUMBER_MAX ? EXIT_OK :
	       fail(REFUSED(NO_ROOM), "%s has no number left for a file; give another directory", c->path);
}

/* ---- the newest chain ---- */

static const char *read_head(const struct chain *c, const char *file, struct label *l,
			     char backing[BACKING_NAME])
{
	int fd __close = openat(c->dir, file, O_RDONLY | O_NONBLOCK | O_CLOEXEC);

	if (fd < 0)
		return errno == ENOENT ? "is missing" : "cannot be opened";
	return qcow2_read_head(fd, l, backing);
}

/* @above: NULL, or the label of the file that builds on this one */
static const char *read_link(const struct chain *c, u32 number, const struct label *above,
			     struct label *l)
{
	char file[BACKING_NAME], backing[BACKING_NAME], sum[CHAIN_PART];
	const char *why;

	snprintf(file, sizeof(file), FILE_NAME, number);
	why = read_head(c, file, l, backing);
	if (why)
		return why;
	if (above && memcmp(above->base_id, l->id, sizeof(l->id)))
		return "belongs to another chain";
	if (l->depth ? number == 1 || backup_number(backing) != number - 1 : backing[0])
		return "was renamed, or got another backing file";
	snprintf(sum, sizeof(sum), "%s" SUM_SUFFIX, file);
	return faccessat(c->dir, sum, F_OK, 0) ? "has no " SUM_SUFFIX " beside it" : NULL;
}

int chain_abandon(struct chain *c, const char *why)
{
	snprintf(c->why_full, sizeof(c->why_full), "%s", why);
	c->newest.time = 0;
	c->base.nr = 0;
	return EXIT_OK;
}

/*
 * A full backup would hide that the earlier ones cannot be restored, so that is an error, unless a
 * check has reported it.
 */
static int read_chain(struct chain *c, u32 newest)
{
	struct base *b = &c->base;
	const char *why;

	for (u32 i = 0; i < CHAIN_FILES; i++) {
		snprintf(b->file[i], sizeof(b->file[i]), FILE_NAME, newest - i);
		if (check_has_marked(c->dir, b->file[i]))
			return chain_abandon(c, FORMAT("a check has found %s damaged", b->file[i]));
		why = read_link(c, newest - i, i ? &b->label[i - 1] : NULL, &b->label[i]);
		if (why)
			return base_refuse(b, i, why);
		b->nr = i + 1;
		if (!b->label[i].depth)
			break;
	}
	return EXIT_OK;
}

static void find_own(struct chain *c)
{
	struct base *b = &c->base;
	struct note note;

	b->own = b->nr;
	if (!note_read(c->note, &note))
		return;
	b->generation = note.generation;
	for (u32 i = 0; i < b->nr; i++)
		if (!memcmp(b->label[i].id, note.id, sizeof(note.id)))
			b->own = i;
}

static int find_base(struct chain *c, u32 newest, const char *name)
{
	const struct label *l = c->newest.name[0] ? &c->newest : &c->base.label[0];
	int ret = read_chain(c, newest);

	if (ret)
		return ret;
	if (l->name[0] && strcmp(l->name, name))
		return fail(REFUSED(EXISTS), "%s has the backups of the volume '%s'. Give each volume a "
			    "directory of its own, or begin a new chain with --full", c->path, l->name);
	if (c->base.nr == CHAIN_FILES) {
		snprintf(c->why_full, sizeof(c->why_full), "the chain has %u files", CHAIN_FILES);
		c->base.nr = 0;
	}
	find_own(c);
	return sums_below(&c->base, &c->below);
}

static void find_newest(struct chain *c, u32 newest, const char *name)
{
	struct label l;

	if (!read_link(c, newest, NULL, &l))
		c->newest = l;
	if (strcmp(c->newest.name, name))
		c->newest.time = 0;
}

int chain_open(struct chain *c, const struct backup_options *o, const char *name,
	       const char *notes)
{
	const char *path = o->dir;
	char unique[37];
	u32 newest = 0;
	u8 uuid[16];
	int ret;

	*c = (struct chain){ .path = path, .options = o, .dir = -1, .lock = -1 };
	/* On some network filesystems, a lock does not keep other machines out. */
	random_uuid(uuid);
	snprintf(c->part, sizeof(c->part), PART_PREFIX "%s", format_uuid(uuid, unique));
	snprintf(c->sum_part, sizeof(c->sum_part), PART_PREFIX "%s" SUM_SUFFIX, unique);
	snprintf(c->links_part, sizeof(c->links_part), PART_PREFIX "%s.links", unique);
	ret = o->parent ? folder_prepare(o->parent, path) : EXIT_OK;
	ret = ret ?: open_dir(c) ?: lock_dir(c, o) ?: sweep(c, &newest) ?: prune_links(path);
	snprintf(c->file, sizeof(c->file), FILE_NAME, newest + 1);
	note_path(c->note, notes, path);
	c->base.path = path;
	c->base.dir = c->dir;
	if (ret || !newest)
		return ret;
	find_newest(c, newest, name);
	ret = o->full ? EXIT_OK : find_base(c, newest, name);
	/* Nobody is there to give --full. */
	if (ret && o->every && fail_cause(ret) == RAFTBLK_REFUSAL_DAMAGED)
		return chain_abandon(c, "the chain is broken");
	return ret;
}

/*
 * With an age instead, backups would come later each day, and a clock that was ahead stop them.
 * The whole chain counts.  Otherwise two machines whose clocks differ would make a backup each
 * hour, and --keep would soon have deleted all earlier days.
 */
bool chain_is_due(const struct chain *c, const char *uuid, u32 every, u64 now)
{
	if (!every || !c->newest.time || strcmp(UUID_TEXT(c->newest.moment.uuid), uuid))
		return true;
	for (u32 i = 0; i < c->base.nr; i++)
		if (period_number(c->base.label[i].time, every) == period_number(now, every))
			return false;
	return period_number(c->newest.time, every) != period_number(now, every);
}

void chain_discard(const struct chain *c)
{
	unlinkat(c->dir, c->part, 0);
	unlinkat(c->dir, c->sum_part, 0);
	unlinkat(c->dir, c->links_part, 0);
}

void chain_close(struct chain *c)
{
	chain_discard(c);
	base_close(&c->base);
	close(c->lock);
	close(c->dir);
	c->lock = -1;
	c->dir = -1;
}

/* ---- the next file ---- */

/* The file is read-only, because a change to it would spoil all that build on it. */
static int create(const struct chain *c, const char *file, struct sink *out)
{
	int fd = openat(c->dir, file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0400);

	out->error = fd < 0 ? errno : 0;
	return fd < 0 ? fail(code_of(errno), "cannot write to %s: %m", c->path) :
	       sink_to_file(out, fd, c->path);
}

static int write_text(const struct chain *c, const char *file, const char *text, struct sink *out)
{
	char sum[SINK_SUM_TEXT];

	return create(c, file, out) ?: sink_write(out, text, strlen(text)) ?:
	       sink_close_file(out, sum);
}

static int lost(const struct chain *c, const char *why)
{
	return fail(EXIT_ERROR, "the new file in %s %s; was the directory removed?", c->path, why);
}

static int write_files(struct chain *c, struct frozen *from, const struct image_request *req,
		       struct sink *out)
{
	char sum[SINK_SUM_TEXT], backing[BACKING_NAME], text[SUMS_TEXT], links[SUMS_TEXT];
	struct label l;
	const char *why;
	int ret;

	ret = create(c, c->part, out) ?: image_write(from, req, &c->base, out, &c->earns_note) ?:
	      sink_close_file(out, sum);
	why = ret ? NULL : read_head(c, c->part, &l, backing);
	if (ret || why)
		return ret ?: lost(c, why);
	sums_text(text, sum, c->file);
	sums_links_text(links, sum, c->file, &c->below);
	ret = l.depth ? write_text(c, c->links_part, links, out) : EXIT_OK;
	return ret ?: write_text(c, c->sum_part, text, out);
}

int chain_write(struct chain *c, struct frozen *from, const struct image_request *req)
{
	struct sink out = { };
	int ret;

	if (c->why_full[0])
		fprintf(stderr, "This backup is full, because %s.\n", c->why_full);
	ret = write_files(c, from, req, &out);
	if (!ret || !c->options->keep.text || (out.error != ENOSPC && out.error != EDQUOT))
		return ret;
	sink_abandon_file(&out);
	chain_discard(c);
	if (!prune_for_room(c->options, from->find.super.uuid))
		return ret;
	fputs("That has made room, so the backup begins again.\n", stderr);
	return write_files(c, from, req, &out);
}

static int give_name(const struct chain *c, const char *part, const char *file)
{
	if (renameat(c->dir, part, c->dir, file) || (fsync(c->dir) && errno != EINVAL))
		return fail(EXIT_ERROR, "cannot write %s/%s: %m", c->path, file);
	return EXIT_OK;
}

/* A full backup has no links, but a lost backup with its number may have left some. */
static int publish_links(const struct chain *c, const struct label *l)
{
	if (l->depth)
		return give_name(c, c->links_part, LINKS_NAME(c->file));
	unlinkat(c->dir, LINKS_NAME(c->file), 0);
	return EXIT_OK;
}

/* The checksums come first, so each file that has its name has them. */
int chain_publish(struct chain *c, u64 generation)
{
	char backing[BACKING_NAME], sum[CHAIN_PART];
	struct label l;
	const char *why = read_head(c, c->part, &l, backing);
	int ret;

	if (why)
		return lost(c, why);
	if (!faccessat(c->dir, c->file, F_OK, 0))
		return fail(REFUSED(IN_PROGRESS), "another backup has written %s/%s meanwhile", c->path, c->file);
	snprintf(sum, sizeof(sum), "%s" SUM_SUFFIX, c->file);
	if (!faccessat(c->dir, sum, F_OK, 0))
		fprintf(stderr, "An earlier %s was lost or never finished; this one takes its name.\n", c->file);
	ret = give_name(c, c->sum_part, sum) ?: publish_links(c, &l) ?:
	      give_name(c, c->part, c->file);
	if (ret)
		return ret;
	c->newest = l;
	/* Any other file may differ from this copy, so it counts as that of another member. */
	if (c->earns_note)
		note_write(c->note, l.id, generation);
	printf("%s/%s: %s%s%s, %s%s, %s%s\n", c->path, c->file, l.name, l.snapshot[0] ? "@" : "",
	       l.snapshot, l.depth ? "changes since " : "full", backing, SIZE_TEXT(l.file_bytes),
	       l.lost_sectors ? ", without its lost blocks" : "");
	return EXIT_OK;
}
