// SPDX-License-Identifier: GPL-2.0
/* create --pool: make a pool, with this machine as its first one. */
#include <stdio.h>

#include "../cluster/wait.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/size.h"
#include "../lib/systemd.h"
#include "../lvm/run.h"
#include "../module/features.h"
#include "../pool/tend.h"
#include "../shard/form.h"
#include "pools.h"

static int check_options(const struct args *a)
{
	for (const struct opt *o = a->verb->opts; o->name; o++)
		if (a->opt[o->id] && o->id != OPT_POOL && o->id != OPT_VG && o->id != OPT_ADDR &&
		    o->id != OPT_COMPAT)
			return fail(EXIT_USAGE, "--%s does not go with --pool, which takes only --vg, --addr "
				    "and --compat. Volumes are made later, with 'raftblk create %s/NAME'", o->name,
				    a->pos[0]);
	return EXIT_OK;
}

int pool_welcome(struct nl *nl, const char *name)
{
	char size[16];
	struct pool p;
	int ret = pool_open(&p, nl, name) ?: pool_report(&p);

	if (!ret)
		printf("pool '%s' is up: this machine is node %u, with %s for copies\n", name, p.self,
		       format_size(p.sight->space.bytes, size));
	pool_close(&p);
	if (!systemd_start_tend(name))
		fprintf(stderr, "systemd does not run here, so keep 'raftblk tend %s' running yourself.\n",
			name);
	return ret;
}

int pool_create(struct nl *nl, const struct args *a, struct raftblk_super *s)
{
	const struct layout_request req = { .block_size = 4096 };	/* so that any disk fits */
	sigset_t before;
	int ret = check_options(a);

	if (ret)
		return ret;
	if (!(features_of_module() & RAFTBLK_FEATURE_CACHE))
		return fail(REFUSED(NOT_UPGRADED), "the loaded kernel module is older than this tool, and does not know "
			    "pools; restart this machine");
	if (!(s->incompat & RAFTBLK_FEATURE_CACHE))
		return fail(EXIT_USAGE, "release %s has no pools; leave out --compat, or give 0.3 or later",
			    a->opt[OPT_COMPAT]);
	random_uuid(s->uuid);
	raftblk_super_make_pool(s);
	/* This takes seconds, and leaves a pool or no logical volume. */
	signals_defer(&before);
	ret = thin_make_pool(s->uuid, s->name, a->opt[OPT_VG]);
	if (!ret) {
		ret = form_volume(a->opt[OPT_VG], s, &req);
		if (ret)
			thin_remove_all(s->uuid);
	}
	sigprocmask(SIG_SETMASK, &before, NULL);
	if (!ret && address_is_loopback(&s->listen))
		fputs("Only this machine can reach its address, so no other one can join.\n", stderr);
	return ret ?: member_wait_leader(nl, s->name) ?: pool_welcome(nl, s->name);
}
