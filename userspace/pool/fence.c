// SPDX-License-Identifier: GPL-2.0
#include <errno.h>

#include "../cluster/ask.h"
#include "../module/pooled.h"
#include "fence.h"

int pool_fence(struct pool *p, const struct pool_volume *v, u32 user, bool if_idle)
{
	u32 id[1 + RAFTBLK_MAX_MEMBERS] = { raftblk_is_client(user) ? user :
								      RAFTBLK_MACHINE_IDS + user };
	struct raftblk_config config;
	char group[POOLED_NAME];
	int err = ask_members_of(p->nl, pooled_group(p->name, v->uuid, group), &config);
	u32 nr = 1;

	for (u32 i = 0; !err && i < config.nr; i++)
		if (config.member[i].machine == user)
			id[nr++] = config.member[i].id;
	while (!err && nr--) {
		err = ask_change(p->nl, group, &(struct raftblk_change){
			.kind = RAFTBLK_CHANGE_FENCE, .to = id[nr], .if_idle = if_idle });
		err = err == -ENOENT ? 0 : err;
	}
	return err;
}
