// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>

#include "group.h"
#include "pool.h"
#include "task.h"

int raftblk_pool_enter(struct raftblk_volume *vol, struct raftblk_volume *pool)
{
	int err = 0;

	mutex_lock(&pool->admin);
	if (test_bit(RAFTBLK_GRP_DYING, &pool->root->flags)) {
		err = -ENXIO;
	} else {
		raftblk_group_get(pool->root);
		kvfree(vol->cluster);
		vol->cluster = pool->cluster;
		vol->pool = pool;
		spin_lock(&pool->lock);
		list_add_tail(&vol->in_pool, &pool->lent);
		spin_unlock(&pool->lock);
	}
	mutex_unlock(&pool->admin);
	return err;
}

void raftblk_pool_leave(struct raftblk_volume *vol)
{
	if (!vol->pool)
		return;
	spin_lock(&vol->pool->lock);
	list_del_init(&vol->in_pool);
	spin_unlock(&vol->pool->lock);
}

void raftblk_pool_kick(struct raftblk_volume *pool)
{
	struct raftblk_volume *vol;

	spin_lock(&pool->lock);
	list_for_each_entry(vol, &pool->lent, in_pool)
		raftblk_group_kick(vol->root);
	spin_unlock(&pool->lock);
}

bool raftblk_pool_is_used(struct raftblk_volume *pool)
{
	bool used;

	lockdep_assert_held(&pool->admin);
	spin_lock(&pool->lock);
	used = !list_empty(&pool->lent);
	spin_unlock(&pool->lock);
	return used;
}
