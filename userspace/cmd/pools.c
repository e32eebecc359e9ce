// SPDX-License-Identifier: GPL-2.0
/* What the verbs for pools have in common. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../lib/address.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "../module/pooled.h"
#include "../module/volume.h"
#include "../pool/store.h"
#include "pools.h"

#define POLL_MS	200

bool names_pooled(const struct args *a)
{
	char pool[RAFTBLK_NAME_LEN];

	return a->nr_pos && pooled_split(a->pos[0], pool);
}

bool names_pool(const struct args *a)
{
	struct nl nl;
	bool is;

	if (!a->nr_pos || nl_open(&nl, true))
		return false;
	is = member_is_pool(&nl, a->pos[0]);
	nl_close(&nl);
	return is;
}

int pool_run_on(const char *text, const struct args *a, pool_verb *fn, void *arg)
{
	char name[RAFTBLK_NAME_LEN];
	const char *volume = pooled_split(text, name);
	struct pool p;
	struct nl nl;
	int ret = pooled_check_name(text, EXIT_USAGE) ?: nl_open(&nl, false);

	if (ret)
		return ret;
	ret = pool_open(&p, &nl, volume ? name : text) ?: fn(&p, volume, a, arg);
	pool_close(&p);
	nl_close(&nl);
	return ret;
}

int pool_run(const struct args *a, pool_verb *fn, void *arg)
{
	return pool_run_on(a->pos[0], a, fn, arg);
}

int pool_refused(const struct pool *p, const char *name, int err)
{
	switch (err) {
	case 0:
		return EXIT_OK;
	case -ENOENT:
		return fail(REFUSED(NOT_FOUND), "the pool '%s' has no volume '%s'; 'raftblk status %s' lists them",
			    p->name, name, p->name);
	case -EAGAIN:
		return fail(REFUSED(IN_PROGRESS), "%s/%s is still being made; 'raftblk status %s' shows how far it is",
			    p->name, name, p->name);
	case -ENOSPC:
		return fail(REFUSED(NO_ROOM), "%s: the list of its volumes and snapshots is full; delete one first",
			    p->name);
	case -ENOTEMPTY:
		return fail(REFUSED(IN_USE), "%s/%s has snapshots; 'raftblk snapshot list %s/%s' shows them, and "
			    "'raftblk snapshot delete' ends each", p->name, name, p->name, name);
	default:
		return fail(code_of(-err), "%s/%s: %s", p->name, name, strerror(-err));
	}
}

int pool_find_volume(struct pool *p, const char *name, struct pool_volume *v)
{
	int ret = store_read(p);
	const struct pool_volume *found = ret ? NULL : catalog_named(p->catalog, name);

	if (found)
		*v = *found;
	return ret ?: pool_refused(p, name, found ? 0 : -ENOENT);
}

int pool_refuse_unheard(const struct pool *p, const struct pool_volume *v, u32 user,
			const char *way_out)
{
	char host[ADDRESS_HOST];

	return fail(REFUSED(IN_USE), "%s/%s is in use on %s, although that does not answer the pool. "
		    "Stop it there, or %s", p->name, v->name, pool_host(p, user, host), way_out);
}

bool pool_poll(struct pool *p)
{
	usleep(POLL_MS * 1000);
	return !pool_look_at_root(p) && !store_try_read(p);
}

const struct pool_volume *pool_poll_volume(struct pool *p, const struct pool_volume *v)
{
	return pool_poll(p) ? catalog_volume(p->catalog, v->uuid) : v;
}

void pool_tell_trouble(const struct pool *p, u32 machine)
{
	const struct pool_machine *m = catalog_machine(p->catalog, machine);
	char host[ADDRESS_HOST];

	pool_host(p, machine, host);
	if (!sight_hears(p->sight, machine))
		fprintf(stderr, "  %s does not answer\n", host);
	else if (m && m->error[0])
		fprintf(stderr, "  %s says: %s\n", host, m->error);
	else
		fprintf(stderr, "  %s has not done its part; see 'systemctl status raftblk-tend@%s' there\n",
			host, p->name);
}

void pool_tell_why(const struct pool *p, u32 machine, enum unfit why)
{
	const struct pool_machine *m = catalog_machine(p->catalog, machine);
	char host[ADDRESS_HOST];

	pool_host(p, machine, host);
	if (why == UNFIT_FULL)
		fail_set_cause(RAFTBLK_REFUSAL_NO_ROOM);
	if (why == UNFIT_DRAINED)
		fprintf(stderr, "  %s is drained; 'raftblk balance %s --undrain %s' ends that\n", host,
			p->name, host);
	else if (why == UNFIT_FULL)
		fprintf(stderr, "  %s has no room: its thin pool is %u %% full, its metadata %u %%, and the "
			"limit for new copies and snapshots is %u %%; enlarge it with 'lvextend', or delete "
			"snapshots or volumes\n", host, m->space.data, m->space.metadata, POOL_FULL_PERCENT);
	else if (why == UNFIT_TROUBLE && !m->error[0])
		fprintf(stderr, "  %s has no thin pool that takes new volumes; see 'raftblk status %s'\n",
			host, p->name);
	else if (why == UNFIT_AWAY || why == UNFIT_UNKNOWN || why == UNFIT_TROUBLE)
		pool_tell_trouble(p, machine);
}

void pool_tell_unfit(const struct pool *p, const struct pool_volume *v)
{
	for (u32 i = 0; i < p->sight->nr_machines; i++) {
		u32 id = p->sight->machine[i].id;

		pool_tell_why(p, id, machine_unfit_for(p->sight, p->catalog, id, v));
	}
}
