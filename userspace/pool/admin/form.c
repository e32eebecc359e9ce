// SPDX-License-Identifier: GPL-2.0
/* Making this machine's root: for a new pool, or to join a pool or a volume with shards. */
#include <stdio.h>

#include "../../cluster/member.h"
#include "../../cluster/wait.h"
#include "../../lib/address.h"
#include "../../lib/error.h"
#include "../../lib/random.h"
#include "../../lib/signals.h"
#include "../../lib/size.h"
#include "../../lib/systemd.h"
#include "../../site/form.h"
#include "../../site/lvm.h"
#include "../agent/tend.h"
#include "../local/rescue_lvm.h"
#include "admin.h"

static void tell_up(const struct pool *p)
{
	if (p->sight->witness)
		printf("pool '%s' is up: this machine is node %u, a witness with %s for logs\n", p->name,
		       p->self, SIZE_TEXT(p->sight->free_bytes));
	else
		printf("pool '%s' is up: this machine is node %u, with %s for copies\n", p->name, p->self,
		       SIZE_TEXT(p->sight->space.bytes));
	pool_tell_survival(p);
}

int pool_welcome(struct nl *nl, const char *name)
{
	struct pool p;
	int ret = pool_open(&p, nl, name) ?: pool_report(&p) ?: pool_fit_default(&p);

	if (!ret)
		tell_up(&p);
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

/* Logical volumes of an earlier membership would be taken for copies of this one. */
static int check_no_leftover(const struct lvm *lvm, const char *name)
{
	for (u32 shard = 0; shard <= RAFTBLK_MAX_SHARDS; shard++)
		if (lvm_has(lvm, shard))
			return fail(REFUSED(EXISTS), "%s already belongs to volume '%s'. If this machine is a "
				    "member, run 'raftblk up %s'. If nobody needs what it has of the volume, "
				    "run 'lvremove @raftblk_volume=%s'", lvm->lv[shard].path, name, name,
				    UUID_TEXT(lvm->uuid));
	return EXIT_OK;
}

/* This takes seconds, and is not interrupted: it leaves a member, or no logical volume. */
static int make_root(struct site *site, const struct raftblk_super *s, const struct root_join *q)
{
	bool has_copies = raftblk_super_is_pool(s) && !q->witness, inherited = false;
	struct device dev;
	sigset_t before;
	int ret = has_copies ? stock_inherit(&site->lvm.vg, s->name, s->uuid, &inherited) : EXIT_OK;
	bool needs_thin = has_copies && !inherited;

	if (ret)
		return ret;
	site->lvm.witness = q->witness;
	signals_defer(&before);
	ret = lvm_create(&site->lvm, s->name, 0, layout_bytes(q->layout)) ?:
	      (needs_thin ? thin_make_pool(&site->lvm, s->name) : EXIT_OK) ?:
	      device_open(&dev, site->lvm.lv[0].path, true);
	if (!ret) {
		ret = q->enrol(&dev, q->data);
		device_close(&dev);
	}
	if (ret)
		site_free_all(site);
	if (ret && needs_thin)
		thin_remove_all(&site->lvm.vg, s->uuid);
	site->root.node_id = s->node_id;
	ret = ret ?: member_up_joined(site->nl, site->lvm.lv[0].path, s);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return ret;
}

static int settle_in(struct site *site, const struct root_join *q)
{
	const char *name = site->root.name;

	if (!raftblk_super_is_pool(&site->root))
		return q->take_share(site, q->wait);
	return member_wait_joined(site->nl, VOLUME_GROUP(name)) ?: pool_welcome(site->nl, name);
}

int root_join(struct nl *nl, const struct raftblk_super *s, const struct root_join *q)
{
	struct site site;
	int ret;

	site_init(&site, nl, s);
	ret = lvm_read(&site.lvm, s->uuid, q->vg) ?: check_no_leftover(&site.lvm, s->name) ?:
	      lvm_check_room(&site.lvm, layout_bytes(q->layout), "the root of the volume");
	if (!ret) {
		site_lock(&site, true);
		ret = make_root(&site, s, q) ?: settle_in(&site, q);
	}
	site_close(&site);
	return ret;
}
