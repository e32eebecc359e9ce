// SPDX-License-Identifier: GPL-2.0
/* The files of a node: the root's device, the locks in /run, and the attached volumes in /etc. */
#include <fcntl.h>
#include <glob.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../userspace/disk/etc.h"
#include "../../userspace/lib/file.h"
#include "../../userspace/pool/local/presence.h"
#include "snapshots.h"

enum { FD_NULL = 3, FD_ROOT, FD_LOCK, FD_PRESENCE };

static int set_errno(int err)
{
	errno = -err;
	return err ? -1 : 0;
}

REPLACE(int, open, const char *path, int flags, ...)
{
	if (!strcmp(path, "/dev/raftblk0"))
		return set_errno(root_open(flags & O_EXCL)) ?: FD_ROOT;
	if (strstr(path, "/pool-" POOL))
		return FD_LOCK;
	if (strcmp(path, "/dev/null"))
		wrong("the file %s has no model", path);
	return FD_NULL;
}

REPLACE(int, close, int fd)
{
	if (fd == FD_ROOT)
		root_close(current);
	if (fd == FD_LOCK && current->node->lock == current)
		current->node->lock = NULL;
	if (fd == FD_PRESENCE) {
		count.waited_for_turn += !current->taken && snapshot_under_way(&stored);
		current->announced = false;
	}
	return 0;
}

REPLACE(int, access, const char *path, int mode)
{
	return set_errno(strstr(path, "thin_check") ? 0 : -ENOENT);
}

REPLACE(int, stat, const char *path, struct stat *st)
{
	return set_errno(-ENOENT);
}

/* ---- /run ---- */

REPLACE(int, flock, int fd, int how)
{
	struct node *n = current->node;

	if (n->lock)
		process_sleep(SECOND);
	n->lock = n->lock ?: current;
	return set_errno(n->lock == current ? 0 : -EWOULDBLOCK);
}

REPLACE(ssize_t, pread, int fd, void *buf, size_t bytes, off_t at)
{
	*(int *)buf = current->node->lock_text;
	return sizeof(int);
}

REPLACE(ssize_t, pwrite, int fd, const void *buf, size_t bytes, off_t at)
{
	current->node->lock_text = *(const int *)buf;
	return sizeof(int);
}

/* tend notes in this way that it has acted on an older image. */
REPLACE(int, truncate, const char *path, off_t size)
{
	current->node->set_back = false;
	return 0;
}

REPLACE(int, presence_announce, const char *job, const char *name)
{
	current->announced = true;
	return FD_PRESENCE;
}

/* On every other machine, a command that is killed stands for one that is stopped. */
REPLACE(bool, presence_test, const char *job, const char *name)
{
	const struct node *n = current->node;

	if (!strcmp(job, PRESENCE_TEND))
		return n->tend.announced;
	return n->command.announced || n->nr % 2 == 0;
}

/* ---- /etc ---- */

static char *path_of(const struct volume *v, char path[64])
{
	strcpy(stpcpy(stpcpy(path, ETC "/"), v->name), ".attached");
	return path;
}

static struct volume *listed_in(const char *path)
{
	for_each_volume(v)
		if (current->node->device[v->nr].listed && !strcmp(path, path_of(v, (char[64]){ })))
			return v;
	return NULL;
}

REPLACE(int, glob, const char *pattern, int flags, int (*failed)(const char *, int), glob_t *found)
{
	*found = (glob_t){ .gl_pathv = calloc(VOLUMES, sizeof(char *)) };
	for_each_volume(v)
		if (current->node->device[v->nr].listed)
			found->gl_pathv[found->gl_pathc++] = path_of(v, malloc(64));
	return 0;
}

REPLACE(bool, read_first_line, const char *path, char *line, int size)
{
	const struct volume *v = listed_in(path);

	snprintf(line, size, "%s", v ? current->node->device[v->nr].line : "");
	return v;
}

REPLACE(int, etc_lock, void)
{
	process_step();
	return FD_NULL;
}

REPLACE(int, etc_unlock, int folder, const char *path, int err)
{
	return err ? fail(EXIT_ERROR, "%s: %s", path, strerror(-err)) : EXIT_OK;
}

REPLACE(int, etc_check_writable, void)
{
	return EXIT_OK;
}

/* It fills up during some rollbacks, right after that check. */
static bool etc_is_full(const struct node *n)
{
	return !w.calm && n->command.pid % 2 && n->command.intent.kind == ROLL_BACK;
}

static void unlist(const struct volume *v, struct node *n)
{
	if (n->device[v->nr].minor)
		wrong("n%u forgets its device of v%u, which is up", n->id, v->nr);
	n->device[v->nr].listed = false;
}

REPLACE(int, etc_replace, const char *path, const void *text, size_t bytes)
{
	struct volume *old = listed_in(path), *v = w.volume;
	struct node *n = current->node;

	if (mishap() || etc_is_full(n))
		return -ENOSPC;
	while (!strstr(text, v->uuid_text))
		v++;
	oracle_attach(v);
	if (old && old != v) {
		oracle_follow(old, v);
		unlist(old, n);
	}
	trace("v%u: n%u has attached it", v->nr, n->id);
	n->device[v->nr].listed = true;
	strcpy(n->device[v->nr].line, text);
	return 0;
}

REPLACE(int, unlink, const char *path)
{
	const struct volume *v = listed_in(path);

	if (!v)
		return set_errno(-ENOENT);
	if (is_tend(current))
		oracle_detach(v, current->node);
	unlist(v, current->node);
	return 0;
}
