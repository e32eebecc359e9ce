// SPDX-License-Identifier: GPL-2.0
/*
 * The root lets one machine write at a time, and O_EXCL one of its processes.  That is all the
 * locking there is.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "store.h"

#define BLOCK_BYTES	4096
#define BLOCK_RECORDS	(BLOCK_BYTES / RECORD_BYTES)
#define CHUNK_RECORDS	128	/* the first chunk that is all blank ends the catalog */

#define BUSY_MS		60000	/* for others to finish */
#define TRIES		3	/* after errors, each of which takes seconds */
#define HOLD_SECONDS	30	/* then a process that has been stopped is killed */

static int root_open(const struct pool *p, int flags)
{
	char path[40];
	int fd;

	snprintf(path, sizeof(path), "/dev/raftblk%" PRIu64, p->root->minor);
	fd = open(path, flags | O_DIRECT | O_CLOEXEC);
	return fd < 0 ? -errno : fd;
}

static int read_records(struct pool *p, int fd)
{
	static _Alignas(BLOCK_BYTES) u8 chunk[CHUNK_RECORDS][RECORD_BYTES];
	struct catalog *c = p->catalog;

	c->nr = 0;
	for (u32 first = 0; first < CATALOG_RECORDS && first < c->nr + CHUNK_RECORDS;
	     first += CHUNK_RECORDS) {
		ssize_t n = pread(fd, chunk, sizeof(chunk), first * RECORD_BYTES);

		if (n != sizeof(chunk)) {
			c->nr = 0;
			return n < 0 ? -errno : -EIO;
		}
		for (u32 i = 0; i < CHUNK_RECORDS; i++) {
			record_decode(&c->record[first + i], p->uuid, chunk[i]);
			if (c->record[first + i].kind != RECORD_BLANK)
				c->nr = first + i + 1;
		}
	}
	catalog_settle(c);
	return 0;
}

/* A write of one block is atomic. */
static int write_records(struct pool *p, int fd)
{
	static _Alignas(BLOCK_BYTES) u8 block[BLOCK_RECORDS][RECORD_BYTES];
	struct catalog *c = p->catalog;

	for (u32 first = 0; first < c->nr; first += BLOCK_RECORDS) {
		u32 nr = min_t(u32, BLOCK_RECORDS, c->nr - first);
		bool changed = false;

		memset(block, 0, sizeof(block));
		for (u32 i = 0; i < nr; i++)
			changed |= record_encode(&c->record[first + i], p->uuid, block[i]);
		if (changed &&
		    pwrite(fd, block, sizeof(block), first * RECORD_BYTES) != sizeof(block))
			return -EIO;
	}
	return fdatasync(fd) ? -errno : 0;
}

bool store_is_changed(const struct pool *p)
{
	u8 bytes[RECORD_BYTES];

	for (u32 i = 0; i < p->catalog->nr; i++)
		if (record_encode(&p->catalog->record[i], p->uuid, bytes))
			return true;
	return false;
}

static int explain(const struct pool *p, int err)
{
	if (geteuid() && (err == -EACCES || err == -EPERM))
		return fail(EXIT_PERM, "%s: the list of its volumes cannot be used; run this as root",
			    p->name);
	if (err == -EBUSY)
		return fail(EXIT_TIMEOUT, "%s: the list of its volumes is kept open by a program on this or "
			    "another machine; 'raftblk status %s' says on which", p->name, p->name);
	if (p->root->removed)
		return fail(EXIT_ERROR, "this machine was removed from the pool '%s'", p->name);
	return fail(code_of(-err), "%s: the list of its volumes cannot be reached (%s). That takes a "
		    "majority of the pool's machines; see 'raftblk status %s'", p->name, strerror(-err),
		    p->name);
}

int store_try_read(struct pool *p)
{
	int err, fd = root_open(p, O_RDONLY);

	if (fd < 0)
		return fd;
	err = read_records(p, fd);
	close(fd);
	return err;
}

int store_read(struct pool *p)
{
	int err = store_try_read(p);

	return err ? explain(p, err) : EXIT_OK;
}

/* This machine has committed the entry of its open, so its lists are as new as the catalog. */
static int look_again(struct pool *p)
{
	int err = pool_look_at_root(p);
	struct nl_volume *root = p->root;

	p->sight->knows_who_left = !err && !p->is_client && !root->fault && root->openers &&
				   root->config_index <= root->commit &&
				   root->applied >= root->owner_token && root->owner == p->self;
	return err ?: root->shared ? -EMEDIUMTYPE : 0;
}

/* Return 0 or -errno.  @ret: of @edit */
static int change_once(struct pool *p, catalog_edit *edit, void *arg, int *ret)
{
	struct sigevent event = { .sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL };
	const struct itimerspec limit = { .it_value.tv_sec = HOLD_SECONDS };
	timer_t timer;
	int err, fd;

	if (timer_create(CLOCK_MONOTONIC, &event, &timer))
		return -errno;
	timer_settime(timer, 0, &limit, NULL);
	fd = root_open(p, O_RDWR | O_EXCL);
	timer_settime(timer, 0, &limit, NULL);
	err = min(fd, 0) ?: read_records(p, fd) ?: look_again(p);
	*ret = err ? EXIT_OK : edit(p, arg);
	if (!err && !*ret)
		err = write_records(p, fd);
	if (fd >= 0)
		close(fd);
	timer_delete(timer);
	p->sight->knows_who_left = false;
	return err;
}

int store_change(struct pool *p, catalog_edit *edit, void *arg)
{
	u64 until = now_ms() + BUSY_MS;
	u32 failed = 0;
	int err, ret = EXIT_OK;

	while ((err = change_once(p, edit, arg, &ret))) {
		u8 chance;

		if (err == -EBUSY ? now_ms() >= until : ++failed == TRIES)
			return explain(p, err);
		get_random_bytes(&chance, sizeof(chance));
		usleep(20000 + 500 * chance);
	}
	return ret;
}
