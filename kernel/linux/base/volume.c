// SPDX-License-Identifier: GPL-2.0
/* How the groups of a volume find and wake each other. */
#include <linux/slab.h>

#include "copy.h"
#include "task.h"

struct raftblk_volume *raftblk_volume_alloc(struct raftblk_group *root)
{
	struct raftblk_volume *vol = kvzalloc(sizeof(*vol), GFP_KERNEL);

	if (!vol)
		return NULL;
	vol->root = root;
	INIT_LIST_HEAD(&vol->in_pool);
	INIT_LIST_HEAD(&vol->lent);
	mutex_init(&vol->admin);
	spin_lock_init(&vol->lock);
	spin_lock_init(&vol->cache_lock);
	init_waitqueue_head(&vol->opener);
	vol->cluster = raftblk_cluster_alloc(&root->super);
	if (vol->cluster)
		return vol;
	kvfree(vol);
	return NULL;
}

void raftblk_volume_free(struct raftblk_volume *vol)
{
	if (vol->pool)
		raftblk_group_put(vol->pool->root);
	else
		kvfree_sensitive(vol->cluster, sizeof(*vol->cluster));
	if (vol->heir)
		raftblk_group_put(vol->heir);
	kfree(vol->disk);
	kvfree(vol->cache);
	kvfree(vol);
}

void raftblk_shards_list(struct raftblk_group *grp, bool listed)
{
	struct raftblk_volume *vol = grp->vol;
	struct raftblk_group **all = raftblk_group_is_copy(grp) ? vol->copy : vol->client;

	spin_lock(&vol->lock);
	if (listed || all[grp->shard - 1] == grp)
		/* Pairs with raftblk_shards_borrow(). */
		smp_store_release(&all[grp->shard - 1], listed ? grp : NULL);
	spin_unlock(&vol->lock);
	raftblk_group_kick(grp);
}

struct raftblk_group *raftblk_shards_find(struct raftblk_volume *vol, u32 shard, bool client)
{
	struct raftblk_group *grp;

	if (!shard || shard > vol->shards)
		return NULL;
	spin_lock(&vol->lock);
	grp = client ? vol->client[shard - 1] : vol->copy[shard - 1];
	if (grp)
		raftblk_group_get(grp);
	spin_unlock(&vol->lock);
	return grp;
}

struct raftblk_copy *raftblk_shards_borrow(struct raftblk_volume *vol, u32 shard, u64 *epoch)
{
	struct raftblk_copy *copy = NULL;
	struct raftblk_group *grp;

	*epoch = atomic64_read_acquire(&vol->epoch);	/* pairs with device_unlock() */
	rcu_read_lock();
	grp = smp_load_acquire(&vol->copy[shard - 1]);	/* pairs with raftblk_shards_list() */
	if (*epoch && grp && percpu_ref_tryget_live(&raftblk_copy_of(grp)->readers))
		copy = raftblk_copy_of(grp);
	rcu_read_unlock();
	return copy;
}

void raftblk_shards_return(struct raftblk_copy *copy)
{
	percpu_ref_put(&copy->readers);
}

void raftblk_shards_kick(struct raftblk_volume *vol)
{
	u32 i;

	raftblk_group_kick(vol->root);
	spin_lock(&vol->lock);
	for (i = 0; i < vol->shards; i++) {
		if (vol->client[i])
			raftblk_group_kick(vol->client[i]);
		if (vol->copy[i])
			raftblk_group_kick(vol->copy[i]);
	}
	spin_unlock(&vol->lock);
}

/* The device */

static u32 device_lock(struct raftblk_volume *vol)
	__acquires(&vol->lock)
{
	spin_lock(&vol->lock);
	return vol->device.news;
}

/* @news: what device_lock() has returned */
static void device_unlock(struct raftblk_volume *vol, u32 news)
	__releases(&vol->lock)
{
	bool changed = vol->device.news != news;

	if (changed)
		atomic64_set_release(&vol->epoch, raftblk_device_epoch(&vol->device));
	spin_unlock(&vol->lock);
	if (!changed)
		return;
	raftblk_shards_kick(vol);
	wake_up(&vol->opener);
}

void raftblk_shards_stir(struct raftblk_volume *vol, u32 shard)
{
	u32 news = device_lock(vol);

	raftblk_device_stir(&vol->device, shard);
	device_unlock(vol, news);
}

u32 raftblk_shards_unheard(struct raftblk_volume *vol)
{
	u32 news = device_lock(vol), shard = raftblk_device_unheard(&vol->device);

	device_unlock(vol, news);
	return shard;
}

void raftblk_shards_close(struct raftblk_volume *vol)
{
	u32 news = device_lock(vol);

	raftblk_device_close(&vol->device);
	device_unlock(vol, news);
}

/* A worker that has ended answers no claim, so look now and then whether the volume goes down. */
static int claim_wait(struct raftblk_volume *vol)
{
	long ret = 0;

	while (!ret && !test_bit(RAFTBLK_GRP_DYING, &vol->root->flags))
		ret = wait_event_killable_timeout(vol->opener,
						  !raftblk_device_is_opening(&vol->device), HZ);
	return ret > 0 ? 0 : ret ? -EINTR : -ESHUTDOWN;
}

int raftblk_shards_claim(struct raftblk_volume *vol, const struct raftblk_open *open, u32 *culprit)
{
	struct raftblk_device *dev = &vol->device;
	u32 news = device_lock(vol);
	int err;

	raftblk_device_claim(dev, open);
	device_unlock(vol, news);
	err = claim_wait(vol);
	news = device_lock(vol);
	if (err)
		raftblk_device_close(dev);
	*culprit = err ? 0 : dev->culprit;
	err = err ?: dev->status;
	device_unlock(vol, news);
	return err;
}

/* The workers */

static bool has_part_in_device(const struct raftblk_group *grp)
{
	return grp->vol->shards && (!grp->shard || !raftblk_group_is_copy(grp));
}

bool raftblk_shards_serve(struct raftblk_group *grp)
{
	struct raftblk_volume *vol = grp->vol;
	bool moved = grp->shard && raftblk_roster_fetch(grp);
	u32 news;

	if (!has_part_in_device(grp) || !raftblk_device_is_due(&vol->device, grp->shard, grp->ini))
		return moved;
	news = device_lock(vol);
	raftblk_device_serve(&vol->device, grp->shard, grp->ini, raftblk_now());
	device_unlock(vol, news);
	return true;
}

bool raftblk_shards_opened(struct raftblk_group *grp, struct raftblk_open *open)
{
	struct raftblk_volume *vol = grp->vol;
	u32 news;

	if (!raftblk_device_has_asked(&vol->device, grp->shard, open))
		return false;
	news = device_lock(vol);
	raftblk_device_opened(&vol->device, grp->shard, grp->ini, raftblk_now());
	device_unlock(vol, news);
	return true;
}

static bool all_led(const struct raftblk_volume *vol)
{
	return hweight64(vol->led) == vol->shards;
}

bool raftblk_shards_are_led(struct raftblk_volume *vol)
{
	bool led;

	spin_lock(&vol->lock);
	led = all_led(vol);
	spin_unlock(&vol->lock);
	return led;
}

bool raftblk_shards_led(struct raftblk_group *grp)
{
	struct raftblk_volume *vol = grp->vol;
	bool last;

	spin_lock(&vol->lock);
	last = !all_led(vol);
	vol->led |= BIT_ULL(grp->shard - 1);
	last = last && all_led(vol);
	spin_unlock(&vol->lock);
	return last;
}
