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
#include "chain.h"

#define FILE_NAME	"%04u.qcow2"
#define NUMBER_MAX	999999999
#define PART_PREFIX	".raftblk-part-"
#define LOCK_NAME	".raftblk-lock"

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

/* NFS locks only a file that is open for writing. */
static int lock_dir(struct chain *c)
{
	c->lock = openat(c->dir, LOCK_NAME, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (c->lock < 0)
		return fail(code_of(errno), "cannot write to %s: %m", c->path);
	if (!flock(c->lock, LOCK_EX | LOCK_NB))
		return EXIT_OK;
	return errno == EWOULDBLOCK ? fail(REFUSED(IN_PROGRESS), "another backup is writing to %s", c->path) :
	       fail(EXIT_ERROR, "cannot lock %s: %m", c->path);
}

/* 0: this is not the name of a backup. */
static u32 number_of(const char *file)
{
	unsigned long number = strtoul(file, NULL, 10);
	char name[BACKING_NAME];

	snprintf(name, sizeof(name), FILE_NAME, (u32)number);
	return number <= NUMBER_MAX && !strcmp(name, file) ? number : 0;
}

/* Find the highest number, and remove what a backup that was killed has left. */
static int sweep(const struct chain *c, u32 *newest)
{
	struct dirent **list;
	int nr = scandirat(c->dir, ".", &list, NULL, NULL);

	if (nr < 0)
		return fail(code_of(errno), "cannot list %s: %m", c->path);
	for (int i = 0; i < nr; i++) {
		*newest = max(*newest, number_of(list[i]->d_name));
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
	if (l->depth ? number == 1 || number_of(backing) != number - 1 : backing[0])
		return "was renamed, or got another backing file";
	snprintf(sum, sizeof(sum), "%s" SUM_SUFFIX, file);
	return faccessat(c->dir, sum, F_OK, 0) ? "has no " SUM_SUFFIX " beside it" : NULL;
}

/* A full backup would hide that the earlier ones cannot be restored, so that is an error. */
static int read_chain(struct chain *c, u32 newest)
{
	struct base *b = &c->base;
	const char *why;

	for (u32 i = 0; i < CHAIN_FILES; i++) {
		snprintf(b->file[i], sizeof(b->file[i]), FILE_NAME, newest - i);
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
	const struct label *l = &c->base.label[0];
	int ret = read_chain(c, newest);

	if (ret)
		return ret;
	if (strcmp(l->name, name))
		return fail(REFUSED(EXISTS), "%s has the backups of the volume '%s'. Give each volume a "
			    "directory of its own, or begin a new chain with --full", c->path, l->name);
	if (c->base.nr == CHAIN_FILES) {
		fprintf(stderr, "This backup is full, because the chain has %u files.\n", CHAIN_FILES);
		c->base.nr = 0;
	}
	find_own(c);
	return sums_below(&c->base, c->below);
}

int chain_open(struct chain *c, const char *path, const char *name, bool full, const char *notes)
{
	char unique[37];
	u32 newest = 0;
	u8 uuid[16];
	int ret;

	*c = (struct chain){ .path = path, .dir = -1, .lock = -1 };
	/* On some network filesystems, a lock does not keep other machines out. */
	random_uuid(uuid);
	snprintf(c->part, sizeof(c->part), PART_PREFIX "%s", format_uuid(uuid, unique));
	snprintf(c->sum_part, sizeof(c->sum_part), PART_PREFIX "%s" SUM_SUFFIX, unique);
	ret = open_dir(c) ?: lock_dir(c) ?: sweep(c, &newest);
	snprintf(c->file, sizeof(c->file), FILE_NAME, newest + 1);
	note_path(c->note, notes, path);
	c->base.path = path;
	c->base.dir = c->dir;
	return ret || full || !newest ? ret : find_base(c, newest, name);
}

void chain_discard(const struct chain *c)
{
	unlinkat(c->dir, c->part, 0);
	unlinkat(c->dir, c->sum_part, 0);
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

	return fd < 0 ? fail(code_of(errno), "cannot write to %s: %m", c->path) :
	       sink_to_file(out, fd, c->path);
}

static int lost(const struct chain *c, const char *why)
{
	return fail(EXIT_ERROR, "the new file in %s %s; was the directory removed?", c->path, why);
}

int chain_write(struct chain *c, struct frozen *from, const char *name, u64 generation)
{
	char sum[SINK_SUM_TEXT], backing[BACKING_NAME], text[SUMS_TEXT];
	struct label l;
	struct sink out;
	const char *why;
	int ret = create(c, c->part, &out) ?: image_write(from, name, generation, &c->base, &out) ?:
		  sink_close_file(&out, sum);

	why = ret ? NULL : read_head(c, c->part, &l, backing);
	if (ret || why)
		return ret ?: lost(c, why);
	sums_text(text, sum, c->file, l.depth ? c->below : "");
	return create(c, c->sum_part, &out) ?: sink_write(&out, text, strlen(text)) ?:
	       sink_close_file(&out, sum);
}

static int give_name(const struct chain *c, const char *part, const char *file)
{
	if (renameat(c->dir, part, c->dir, file) || (fsync(c->dir) && errno != EINVAL))
		return fail(EXIT_ERROR, "cannot write %s/%s: %m", c->path, file);
	return EXIT_OK;
}

/* The checksum comes first, so each file that has its name has one. */
int chain_publish(const struct chain *c, u64 generation)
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
	ret = give_name(c, c->sum_part, sum) ?: give_name(c, c->part, c->file);
	if (ret)
		return ret;
	note_write(c->note, l.id, generation);
	printf("%s/%s: %s, %s%s, %s\n", c->path, c->file, l.name,
	       l.depth ? "changes since " : "full", backing, SIZE_TEXT(l.file_bytes));
	return EXIT_OK;
}
