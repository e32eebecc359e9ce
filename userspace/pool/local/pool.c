// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/file.h"
#include "../../lib/text.h"
#include "../../lvm/lvm.h"
#include "../../module/volume.h"
#include "../catalog/blocks.h"
#include "../plan/memory.h"
#include "pool.h"

#define LOCK_POLL_MS	20
#define LOCK_TELL_MS	5000

int pool_open(struct pool *p, struct nl *nl, const char *name)
{
	int err;

	*p = (struct pool){
		.nl = nl,
		.lock = -1,
		.thin = zalloc(sizeof(*p->thin)),
		.sight = zalloc(sizeof(*p->sight)),
		.catalog = zalloc(sizeof(*p->catalog)),
		.blocks = zalloc(sizeof(*p->blocks)),
		.memory = zalloc(sizeof(*p->memory)),
	};
	snprintf(p->name, sizeof(p->name), "%s", name);
	err = pool_look_at_root(p);
	if (err == -ENODEV)
		return fail(REFUSED(NOT_UP), "no pool '%s' is up on this machine; 'raftblk status' lists what "
			    "is, and 'raftblk up' starts what is on its disks", name);
	if (err)
		return nl_fail(nl, name, err);
	if (!p->root->is_pool)
		return fail(REFUSED(UNSUPPORTED), "'%s' is a volume, not a pool; 'raftblk create NAME --pool' "
			    "makes a pool", name);
	member_parse_hex(p->root->uuid, p->uuid, sizeof(p->uuid));
	p->self = p->root->node_id;
	p->is_client = member_is_client(p->root);
	lvm_keep_no_archive();
	return EXIT_OK;
}

void pool_close(struct pool *p)
{
	pool_unlock(p);
	spec_put(p->root);
	spec_put(p->up);
	free(p->thin);
	free(p->sight);
	free(p->catalog);
	free(p->blocks);
	free(p->memory);
}

int pool_check_member(const struct pool *p)
{
	return !p->is_client ? EXIT_OK :
	       fail(REFUSED(UNSUPPORTED), "this machine is only a client of the pool '%s'; run this command on a "
		    "machine with disks", p->name);
}

/* The file says who had the lock last.  Another command may have changed logical volumes. */
static void sign_lock(struct pool *p)
{
	pid_t last = 0, self = getpid();

	if (pread(p->lock, &last, sizeof(last), 0) != sizeof(last) || last != self)
		p->thin->read_at = 0;
	if (last != self && pwrite(p->lock, &self, sizeof(self), 0) < 0)
		p->thin->read_at = 0;
}

static int open_lock(const char *name)
{
	return run_dir_open(FORMAT("pool-%s", name), 0600);
}

int pool_lock_early(const char *name)
{
	int fd = open_lock(name);

	flock(fd, LOCK_EX);
	return fd;
}

bool pool_lock(struct pool *p, u64 ms)
{
	u64 begin = now_ms();
	bool told = false;

	p->lock = open_lock(p->name);
	/* A user who cannot open it cannot change anything either. */
	while (p->lock >= 0 && flock(p->lock, LOCK_EX | LOCK_NB)) {
		if (now_ms() - begin >= ms) {
			pool_unlock(p);
			return false;
		}
		if (!told && now_ms() - begin >= LOCK_TELL_MS)
			told = fprintf(stderr, "%s: waiting for another raftblk command that works on "
				       "this machine's copies\n", p->name);
		usleep(LOCK_POLL_MS * 1000);
	}
	sign_lock(p);
	return true;
}

void pool_unlock(struct pool *p)
{
	if (p->lock >= 0)
		close(p->lock);
	p->lock = -1;
}

int pooled_fail(const struct pool *p, const char *volume, int err)
{
	return err ? fail(nl_code(p->nl, err), "%s/%s: %s", p->name, volume, p->nl->error) : EXIT_OK;
}

bool pool_hears(const struct pool *p, u32 id)
{
	struct nl_client *client = list_find(p->root->clients, id, id);

	return client ? client->connected : sight_hears(p->sight, id);
}
