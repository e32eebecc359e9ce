// SPDX-License-Identifier: GPL-2.0
/* Gathering what a report is made of.  This takes no lock, and opens no copy. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../lib/clock.h"
#include "../../module/observe.h"
#include "../../view/status.h"
#include "../local/devices.h"
#include "../local/fence.h"
#include "../local/presence.h"
#include "../local/store.h"
#include "../local/suspect.h"
#include "report.h"

#define HOLD_MS	2000
#define POLL_MS	50

/* LVM would wait for a disk that does not answer. */
static bool may_ask_lvm(const struct pool *p)
{
	u64 ms;

	list_for_each(vol, p->up)
		if (observe_silent_disk(vol, &ms))
			return false;
	return !geteuid() && !p->is_client && !observe_error(p->root);
}

static int read_catalog(struct pool *p)
{
	bool answers = p->root->quorum || (p->root->diskless && p->root->leader) ||
		       p->root->far_leader;
	int err = answers && !own_is(p->root, REMOVED) ? store_try_read(p) : -EHOSTUNREACH;

	return err == -EUCLEAN ? 0 : err;
}

/* Each change of the catalog has an owner for a moment.  One that has died keeps nobody out. */
static u32 find_holder(struct pool *p)
{
	u64 token = p->root->owner_token, until = now_ms() + HOLD_MS;

	while (p->root->quorum && p->root->owner_token == token && pool_hears(p, p->root->owner)) {
		if (now_ms() >= until)
			return p->root->owner;
		usleep(POLL_MS * 1000);
		if (pool_look_at_root(p))
			break;
	}
	return 0;
}

static void take(struct report *r, bool thorough)
{
	struct pool *p = &r->pool;

	r->facts.holder = thorough ? find_holder(p) : 0;
	for_each_attached(attached, p->uuid)
		if (!pool_device_up(p, attached->uuid) && r->facts.nr_deviceless < SIGHT_COPIES)
			strcpy(r->facts.deviceless[r->facts.nr_deviceless++], attached->name);
	/* A record is there before its logical volume, so this order finds no new one astray. */
	if (thorough && may_ask_lvm(p))
		thin_peek(p->thin, p->uuid, p->root->path);
	r->facts.suspect_at_restart = suspect_is_deferred(p);
	r->facts.unread = read_catalog(p);
	/* That may have taken seconds, and the catalog may know of a machine that has just died. */
	if (!r->facts.unread && !pool_look_at_root(p))
		pool_learn_names(p);
	status_complete(p->root);
	list_for_each(vol, p->up) {
		if (!pool_has(p, vol))
			continue;
		pooled_observe_fence(p->nl, vol);
		status_complete(vol);
	}
	r->facts.tended = presence_test(PRESENCE_TEND, p->name);
}

struct report *report_take(struct nl_volume *root, bool thorough)
{
	struct nl nl __nl_close = { };
	struct report *r;

	if (!root->is_pool || nl_open(&nl, true))
		return NULL;
	r = zalloc(sizeof(*r));
	if (pool_open(&r->pool, &nl, root->name) || pool_look_at_volumes(&r->pool)) {
		report_free(r);
		return NULL;
	}
	take(r, thorough);
	r->pool.nl = NULL;
	report_judge(r);
	health_store(root, r->verdict.cause, r->verdict.why, r->verdict.next);
	return r;
}

void report_free(struct report *r)
{
	if (r)
		pool_close(&r->pool);
	free(r);
}
