// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../../cluster/ask.h"
#include "../../lib/error.h"
#include "../../lib/file.h"
#include "../../lib/text.h"
#include "../plan/orders.h"
#include "fence.h"
#include "store.h"

int user_ids_find(struct nl *nl, const char *pool, const u8 *uuid, u32 user, struct user_ids *ids)
{
	struct raftblk_config config;
	int err = ask_members_of(nl, POOLED_GROUP(pool, uuid), &config);

	ids->nr = 0;
	ids->id[ids->nr++] = raftblk_is_client(user) ? user : RAFTBLK_MACHINE_IDS + user;
	for (u32 i = 0; !err && i < config.nr; i++)
		if (config.member[i].machine == user)
			ids->id[ids->nr++] = config.member[i].id;
	return err;
}

int pool_fence(struct pool *p, const struct pool_volume *v, u32 user, bool if_idle)
{
	struct user_ids ids;
	int err = user_ids_find(p->nl, p->name, v->uuid, user, &ids);

	while (!err && ids.nr--) {
		err = ask_change(p->nl, POOLED_GROUP(p->name, v->uuid), &(struct raftblk_change){
			.kind = RAFTBLK_CHANGE_FENCE, .to = ids.id[ids.nr], .if_idle = if_idle });
		err = err == -ENOENT ? 0 : err;
	}
	return err == -ETXTBSY ? -EBUSY : err;
}

static int ask_unfence(struct pool *p, const struct pool_volume *v, struct raftblk_change *c)
{
	int err;

	c->kind = RAFTBLK_CHANGE_UNFENCE;
	err = ask_change(p->nl, POOLED_GROUP(p->name, v->uuid), c);
	return err == -ENOENT || err == -ESTALE ? 0 : err;
}

/* An UNFENCE that names no fence lifts none, and tells which one there is. */
int pool_find_fences(struct pool *p, const struct pool_volume *v, u32 user, struct user_fences *f)
{
	int err = user_ids_find(p->nl, p->name, v->uuid, user, &f->ids);

	f->any = false;
	for (u32 i = 0; !err && i < f->ids.nr; i++) {
		struct raftblk_change c = { .to = f->ids.id[i] };

		err = ask_unfence(p, v, &c);
		f->at[i] = c.room;
		f->any |= !!c.room;
	}
	return err;
}

int pool_unfence(struct pool *p, const struct pool_volume *v, const struct user_fences *f)
{
	int err = 0;

	for (u32 i = 0; !err && i < f->ids.nr; i++)
		if (f->at[i])
			err = ask_unfence(p, v, &(struct raftblk_change){ .to = f->ids.id[i],
									  .fenced_at = f->at[i] });
	return err;
}

static int check_may_lift(struct pool *p, void *order)
{
	return rollback_may_lift(p->catalog, order) ? EXIT_OK : EXIT_ERROR;
}

/*
 * Another rollback may need the fence, but it claims the volume first.  So find the fence, then
 * check the claim, and lift only what was found.
 */
void pool_lift_fence(struct pool *p, const struct pool_volume *v, u32 user, struct rollback *own)
{
	char id[16];
	struct user_fences f;

	/* "client web1" cannot be typed.  A client has the same id in the pool and in its volumes. */
	snprintf(id, sizeof(id), "%u", user);
	if (pool_find_fences(p, v, user, &f) ||
	    (f.any && (store_change(p, check_may_lift, own) || pool_unfence(p, v, &f))))
		fprintf(stderr, "%s may still be fenced. Unless another rollback runs, 'raftblk unfence %s/%s "
			"%s' ends that.\n", pool_host(p, user), p->name, v->name,
			raftblk_is_client(user) ? id : pool_host(p, user));
}

/*
 * A client hears of a fence when a request fails, and of its end only with the next request.  So
 * the leader has to confirm it.  To ask for every device would wake all idle volumes.
 */
void pooled_observe_fence(struct nl *nl, struct nl_volume *vol)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UNFENCE, .to = vol->node_id };
	struct nl_client *self;
	char state[16];

	if (!vol->has.pool || !member_is_client(vol) || !vol->quorum)
		return;
	read_first_line(FORMAT("/sys/block/raftblk%" PRIu64 "/raftblk/state", vol->minor), state,
			sizeof(state));
	if (strcmp(state, "fenced") || ask_change(nl, GROUP_OF(vol), &c) != -ESTALE)
		return;
	self = field_append(vol, clients, &spec_set_client);
	field_set(self, id, vol->node_id);
	field_set_text(self, name, vol->client_name);
	field_set(self, connected, true);
	field_set(self, writes, false);
	field_set(self, fenced, true);
}
