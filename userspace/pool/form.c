// SPDX-License-Identifier: GPL-2.0
/* Making a pool, with this machine as its first one. */
#include <stdio.h>

#include "../cluster/wait.h"
#include "../lib/address.h"
#include "../lib/random.h"
#include "../lib/signals.h"
#include "../lib/size.h"
#include "../lib/systemd.h"
#include "../shard/form.h"
#include "../shard/lvm.h"
#include "admin.h"
#include "tend.h"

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

int pool_create(struct nl *nl, const char *vg, struct raftblk_super *s)
{
	const struct layout_request req = { .block_size = 4096 };	/* so that any disk fits */
	struct lvm lvm;
	sigset_t before;
	int ret;

	random_uuid(s->uuid);
	raftblk_super_make_pool(s);
	/* This takes seconds, and leaves a pool or no logical volume. */
	signals_defer(&before);
	ret = lvm_read(&lvm, s->uuid, vg) ?: thin_make_pool(&lvm, s->name);
	if (!ret) {
		ret = form_volume(nl, vg, s, &req);
		if (ret)
			thin_remove_all(&lvm.vg, s->uuid);
	}
	sigprocmask(SIG_SETMASK, &before, NULL);
	if (!ret && address_is_loopback(&s->listen))
		fputs("Only this machine can reach its address, so no other one can join.\n", stderr);
	return ret ?: member_wait_leader(nl, s->name) ?: pool_welcome(nl, s->name);
}
