// SPDX-License-Identifier: GPL-2.0
/* How the groups of a volume with shards find and wake each other. */
#include <linux/slab.h>

#include "shards.h"
#include "task.h"

int raftblk_shards_alloc(struct raftblk_volume *root)
{
	struct raftblk_shards *s;

	if (!root->super.shards || root->super.shard)
		return 0;
	s = kvzalloc(sizeof(*s), GFP_KERNEL);
	if (!s)
		return -ENOMEM;
	mutex_init(&s->admin);
	spin_lock_init(&s->lock);
	init_waitqueue_head(&s->opener);
	s->device.shards = root->super.shards;
	root->shards = s;
	return 0;
}

void raftblk_shards_list(struct raftblk_volume *vol, bool listed)
{
	struct raftblk_shards *s = vol->root->shards;
	struct raftblk_volume **all = vol->client ? s->client : s->copy;

	spin_lock(&s->lock);
	if (listed || all[vol->super.shard - 1] == vol)
		all[vol->super.shard - 1] = listed ? vol : NULL;
	spin_unlock(&s->lock);
	raftblk_volume_kick(vol);
}

struct raftblk_volume *raftblk_shards_find(struct raftblk_volume *root, u32 shard, bool client)
{
	struct raftblk_shards *s = root->shards;
	struct raftblk_volume *vol;

	if (!s || !shard || shard > root->super.shards)
		return NULL;
	spin_lock(&s->lock);
	vol = client ? s->client[shard - 1] : s->copy[shard - 1];
	if (vol)
		raftblk_volume_get(vol);
	spin_unlock(&s->lock);
	return vol;
}

void raftblk_shards_kick(struct raftblk_volume *root)
{
	struct raftblk_shards *s = root->shards;
	u32 i;

	raftblk_volume_kick(root);
	spin_lock(&s->lock);
	for (i = 0; i < root->super.shards; i++) {
		if (s->client[i])
			raftblk_volume_kick(s->client[i]);
		if (s->copy[i])
			raftblk_volume_kick(s->copy[i]);
	}
	spin_unlock(&s->lock);
}

/* The device */

static u32 device_lock(struct raftblk_shards *s)
	__acquires(&s->lock)
{
	spin_lock(&s->lock);
	return s->device.news;
}

/* @news: what device_lock() has returned */
static void device_unlock(struct raftblk_volume *root, u32 news)
	__releases(&root->shards->lock)
{
	struct raftblk_shards *s = root->shards;
	bool changed = s->device.news != news;

	spin_unlock(&s->lock);
	if (!changed)
		return;
	raftblk_shards_kick(root);
	wake_up(&s->opener);
}

void raftblk_shards_stir(struct raftblk_volume *root, u32 shard)
{
	u32 news = device_lock(root->shards);

	raftblk_device_stir(&root->shards->device, shard);
	device_unlock(root, news);
}

u32 raftblk_shards_unheard(struct raftblk_volume *root)
{
	u32 news = device_lock(root->shards), shard = raftblk_device_unheard(&root->shards->device);

	device_unlock(root, news);
	return shard;
}

void raftblk_shards_close(struct raftblk_volume *root)
{
	u32 news = device_lock(root->shards);

	raftblk_device_close(&root->shards->device);
	device_unlock(root, news);
}

/* A worker that has ended answers no claim, so look now and then whether the volume goes down. */
static int claim_wait(struct raftblk_volume *root)
{
	struct raftblk_shards *s = root->shards;
	long ret = 0;

	while (!ret && !test_bit(RAFTBLK_VOL_DYING, &root->flags))
		ret = wait_event_killable_timeout(s->opener, !raftblk_device_is_opening(&s->device),
						  HZ);
	return ret > 0 ? 0 : ret ? -EINTR : -ESHUTDOWN;
}

int raftblk_shards_claim(struct raftblk_volume *root, const struct raftblk_open *open, u32 *culprit)
{
	struct raftblk_device *dev = &root->shards->device;
	u32 news = device_lock(root->shards);
	int err;

	raftblk_device_claim(dev, open);
	device_unlock(root, news);
	err = claim_wait(root);
	news = device_lock(root->shards);
	if (err)
		raftblk_device_close(dev);
	*culprit = err ? 0 : dev->culprit;
	err = err ?: dev->status;
	device_unlock(root, news);
	return err;
}

/* The workers */

static bool has_part_in_device(const struct raftblk_volume *vol)
{
	return vol->shards || (vol->root && vol->client);
}

bool raftblk_shards_serve(struct raftblk_volume *vol)
{
	struct raftblk_volume *root = raftblk_root_of(vol);
	struct raftblk_device *dev = &root->shards->device;
	bool moved = vol->root && raftblk_roster_fetch(vol);
	u32 news;

	if (!has_part_in_device(vol) || !raftblk_device_is_due(dev, vol->super.shard, vol->ini))
		return moved;
	news = device_lock(root->shards);
	raftblk_device_serve(dev, vol->super.shard, vol->ini, raftblk_now());
	device_unlock(root, news);
	return true;
}

bool raftblk_shards_opened(struct raftblk_volume *vol, struct raftblk_open *open)
{
	struct raftblk_volume *root = raftblk_root_of(vol);
	u32 news;

	if (!has_part_in_device(vol) ||
	    !raftblk_device_has_asked(&root->shards->device, vol->super.shard, open))
		return false;
	news = device_lock(root->shards);
	raftblk_device_opened(&root->shards->device, vol->super.shard, vol->ini, raftblk_now());
	device_unlock(root, news);
	return true;
}

static bool all_led(const struct raftblk_volume *root)
{
	return root->shards->led == GENMASK_ULL(root->super.shards - 1, 0);
}

bool raftblk_shards_are_led(const struct raftblk_volume *root)
{
	bool led;

	if (!root->shards)
		return true;
	spin_lock(&root->shards->lock);
	led = all_led(root);
	spin_unlock(&root->shards->lock);
	return led;
}

bool raftblk_shards_led(struct raftblk_volume *vol)
{
	struct raftblk_shards *s = vol->root->shards;
	bool last;

	spin_lock(&s->lock);
	last = !all_led(vol->root);
	s->led |= BIT_ULL(vol->super.shard - 1);
	last = last && all_led(vol->root);
	spin_unlock(&s->lock);
	return last;
}
