// SPDX-License-Identifier: GPL-2.0
#include "../../../kernel/core/format/feature.h"
#include "../../cluster/ask.h"
#include "../../lib/error.h"
#include "upgrade.h"

#define FIRST_POOL_RELEASE	RAFTBLK_RELEASE(0, 3)
#define FIRST_MOVE_RELEASE	RAFTBLK_RELEASE(0, 4)

u64 pooled_features(const struct pool *p)
{
	return (raftblk_features_of(FIRST_POOL_RELEASE) | p->root->features) &
	       RAFTBLK_POOLED_FEATURES;
}

static int ask_for(struct pool *p, const struct pool_volume *v, u64 features)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UPGRADE, .features = features };
	int err = ask_change(p->nl, POOLED_GROUP(p->name, v->uuid), &c);

	if (err && c.who)
		return fail(REFUSED(NOT_UPGRADED), "%s/%s is not upgraded yet, because one of its copies does "
			    "not answer; see 'raftblk status %s'", p->name, v->name, p->name);
	return pooled_fail(p, v->name, err);
}

int pooled_upgrade(struct pool *p, const struct pool_volume *v)
{
	return ask_for(p, v, pooled_features(p));
}

int pooled_allow_moves(struct pool *p, const struct pool_volume *v)
{
	return ask_for(p, v, pooled_features(p) & raftblk_features_of(FIRST_MOVE_RELEASE));
}
