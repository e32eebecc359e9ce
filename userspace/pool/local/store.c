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

#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../module/observe.h"
#include "../catalog/blocks.h"
#include "store.h"

#define BUSY_MS		60000	/* for others to finish */
#define TRIES		3	/* after errors, each of which takes seconds */
#define HOLD_SECONDS	30	/* then a process that has been stopped is killed */
#define MEND_MS		20000	/* for another machine to write damaged blocks again */
#define MEND_POLL_MS	500
#define ASK_AGAIN_MS	5000	/* a disk may spoil a block each time that it is written */

static int root_open(const struct pool *p, int flags)
{
	char path[40];
	int fd;

	snprintf(path, sizeof(path), "/dev/raftblk%" PRIu64, p->root->minor);
	fd = open(path, flags | O_DIRECT | O_CLOEXEC);
	return fd < 0 ? -errno : fd;
}

static int read_blocks(struct pool *p, int fd)
{
	p->blocks->pool = p->uuid;
	p->blocks->shared = p->sight->nr_machines > 1;
	p->blocks->upgraded = p->sight->upgraded;
	p->blocks->catalog = p->catalog;
	return blocks_read(p->blocks, fd);
}

static u32 count_damaged(const struct pool *p)
{
	return catalog_count(p->catalog, RECORD_DAMAGED);
}

static int explain(const struct pool *p, int err)
{
	if (geteuid() && (err == -EACCES || err == -EPERM))
		return fail(EXIT_PERM, "%s: the list of its volumes cannot be used; run this as root",
			    p->name);
	if (err == -EBUSY)
		return fail(EXIT_TIMEOUT, "%s: the list of its volumes is kept open by a program on this or "
			    "another machine; 'raftblk status %s' says on which", p->name, p->name);
	if (err == -EUCLEAN)
		return fail(REFUSED(DAMAGED), "%s: the list of its volumes has %u damaged record%s on this machine, "
			    "and no other machine has written that again. Any volume or snapshot may be hidden "
			    "there, so the list is not used or changed. Run 'raftblk rescue %s --catalog'%s",
			    p->name, count_damaged(p), count_damaged(p) == 1 ? "" : "s", p->name,
			    p->is_client ? " on the pool's leader" : "");
	if (own_is(p->root, REMOVED))
		return fail(REFUSED(NOT_MEMBER), "this machine was removed from the pool '%s'", p->name);
	return fail(with_cause(code_of(-err), RAFTBLK_REFUSAL_UNREACHABLE),
		    "%s: the list of its volumes cannot be reached (%s). That takes a "
		    "majority of the pool's machines; see 'raftblk status %s'", p->name, strerror(-err),
		    p->name);
}

int store_try_read(struct pool *p)
{
	int err, fd = root_open(p, O_RDONLY);

	if (fd < 0)
		return fd;
	err = read_blocks(p, fd);
	/* Another machine may have freed a record after the manifest was read. */
	if (!err && count_damaged(p))
		err = read_blocks(p, fd);
	close(fd);
	return err ?: count_damaged(p) ? -EUCLEAN : 0;
}

/* This machine has committed the entry of its open, so its lists are as new as the catalog. */
static int look_again(struct pool *p)
{
	int err = pool_look_at_root(p);
	struct nl_volume *root = p->root;

	p->sight->knows_who_left = !err && !p->is_client && own_is(root, RUNNING) &&
				   root->openers && root->config_index <= root->commit &&
				   root->applied >= root->owner_token && root->owner == p->self;
	return err ?: root->shared ? -EMEDIUMTYPE : 0;
}

static int edit_and_write(struct pool *p, int fd, catalog_edit *edit, void *arg, int *ret)
{
	if (count_damaged(p) && !p->rescues)
		return -EUCLEAN;
	*ret = edit(p, arg);
	return *ret ? 0 : blocks_write(p->blocks, fd);
}

/* Return 0 or -errno.  @edit: NULL only asks for the damaged blocks.  @ret: of @edit */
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
	err = min(fd, 0) ?: read_blocks(p, fd) ?: look_again(p);
	if (!err && edit)
		err = edit_and_write(p, fd, edit, arg, ret);
	else if (!err && !blocks_are_asked_for(p->blocks))
		err = blocks_ask(p->blocks, fd);
	if (fd >= 0)
		close(fd);
	timer_delete(timer);
	p->sight->knows_who_left = false;
	return err;
}

/* Call this after -EUCLEAN.  Return true if it has made a new request. */
static bool ask_others(struct pool *p)
{
	return p->blocks->shared && !blocks_are_asked_for(p->blocks) &&
	       !change_once(p, NULL, NULL, NULL) && count_damaged(p);
}

/* Read until another machine has written the damaged blocks again.  Return 0 or -errno. */
static int await_others(struct pool *p)
{
	u64 until = now_ms() + MEND_MS;
	int err = -EUCLEAN;

	while (err == -EUCLEAN && p->blocks->shared && now_ms() < until) {
		ask_others(p);
		usleep(MEND_POLL_MS * 1000);
		err = store_try_read(p);
	}
	return err;
}

int store_read(struct pool *p)
{
	int err = store_try_read(p);

	if (err == -EUCLEAN)
		err = await_others(p);
	if (!err)
		pool_learn_names(p);
	return !err || (err == -EUCLEAN && p->rescues) ? EXIT_OK : explain(p, err);
}

int store_read_or_ask(struct pool *p)
{
	int err = store_try_read(p);

	if (err == -EUCLEAN && now_ms() >= p->ask_at && ask_others(p)) {
		p->ask_at = now_ms() + ASK_AGAIN_MS;
		printf("%s: %u of the catalog's records cannot be read here; asked the other machines for "
		       "them\n", p->name, count_damaged(p));
		fflush(stdout);
	}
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
		/* A rescue has waited when it read the catalog. */
		if (err == -EUCLEAN && (p->rescues || await_others(p) == -EUCLEAN))
			return explain(p, err);
		get_random_bytes(&chance, sizeof(chance));
		usleep(20000 + 500 * chance);
	}
	return ret;
}
