// SPDX-License-Identifier: GPL-2.0
#include <errno.h>

#include "../cluster/ask.h"
#include "../module/pooled.h"
#include "fence.h"

int user_ids_find(struct nl *nl, const char *pool, const u8 *uuid, u32 user, struct user_ids *ids)
{
	struct raftblk_config config;
	char group[POOLED_NAME];
	int err = ask_members_of(nl, pooled_group(pool, uuid, group), &config);

	ids->nr = 0;
	ids->id[ids->nr++] = raftblk_is_client(user) ? user : RAFTBLK_MACHINE_IDS + user;
	for (u32 i = 0; !err && i < config.nr; i++)
		if (config.member[i].machine == user)
			ids->id[ids->nr++] = config.member[i].id;
	return err;
}

int pool_fence(struct pool *p, const struct pool_volume *v, u32 user, bool if_idle)
{
	char group[POOLED_NAME];
	struct user_ids ids;
	int err = user_ids_find(p->nl, p->name, v->uuid, user, &ids);

	while (!err && ids.nr--) {
		err = ask_change(p->nl, pooled_group(p->name, v->uuid, group), &(struct raftblk_change){
			.kind = RAFTBLK_CHANGE_FENCE, .to = ids.id[ids.nr], .if_idle = if_idle });
		err = err == -ENOENT ? 0 : err;
	}
	return err == -ETXTBSY ? -EBUSY : err;
}

/* An UNFENCE that names no fence lifts none, and tells which one there is. */
static int visit_fences(struct pool *p, const struct pool_volume *v, u32 user, bool lift,
			bool *fenced)
{
	char group[POOLED_NAME];
	struct user_ids ids;
	int err = user_ids_find(p->nl, p->name, v->uuid, user, &ids);

	pooled_group(p->name, v->uuid, group);
	*fenced = false;
	for (u32 i = 0; !err && i < ids.nr; i++) {
		struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UNFENCE, .to = ids.id[i] };

		err = ask_change(p->nl, group, &c);
		if (err == -ESTALE) {
			*fenced = true;
			c.fenced_at = c.room;
			err = lift ? ask_change(p->nl, group, &c) : 0;
		}
		err = err == -ENOENT ? 0 : err;
	}
	return err;
}

int pool_is_fenced(struct pool *p, const struct pool_volume *v, u32 user, bool *fenced)
{
	return visit_fences(p, v, user, false, fenced);
}

int pool_unfence(struct pool *p, const struct pool_volume *v, u32 user)
{
	bool fenced;

	return visit_fences(p, v, user, true, &fenced);
}
