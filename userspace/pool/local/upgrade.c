// SPDX-License-Identifier: GPL-2.0
#include "../../../kernel/core/format/feature.h"
#include "../../cluster/ask.h"
#include "../../lib/error.h"
#include "upgrade.h"

#define FIRST_POOL_RELEASE	RAFTBLK_RELEASE(0, 3)

u64 pooled_features(const struct pool *p)
{
	return (raftblk_features_of(FIRST_POOL_RELEASE) | p->root->features) &
	       RAFTBLK_POOLED_FEATURES;
}

int pooled_upgrade(struct pool *p, const struct pool_volume *v)
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_UPGRADE,
		.features = pooled_features(p),
	};
	int err = ask_change(p->nl, POOLED_GROUP(p->name, v->uuid), &c);

	if (err && c.who)
		return fail(REFUSED(NOT_UPGRADED), "%s/%s is not upgraded yet, because one of its copies does "
			    "not answer; see 'raftblk status %s'", p->name, v->name, p->name);
	return pooled_fail(p, v->name, err);
}
