// SPDX-License-Identifier: GPL-2.0
/* Opening, closing and fencing all groups of a device together. */
#include "device.h"

static void announce(struct raftblk_device *dev)
{
	WRITE_ONCE(dev->news, dev->news + 1);
}

static void enter(struct raftblk_device *dev, enum raftblk_device_state state)
{
	WRITE_ONCE(dev->state, state);
	announce(dev);
}

void raftblk_device_stir(struct raftblk_device *dev, u32 shard)
{
	dev->stirred |= 1ULL << (shard - 1);
	announce(dev);
}

void raftblk_device_claim(struct raftblk_device *dev, const struct raftblk_open *root)
{
	dev->epoch = root->granted;
	dev->shared = root->shared;
	dev->deadline = root->deadline;
	dev->claimed = 0;
	dev->status = 0;
	enter(dev, RAFTBLK_DEVICE_CLAIMING);
}

void raftblk_device_close(struct raftblk_device *dev)
{
	WRITE_ONCE(dev->fenced, false);
	enter(dev, RAFTBLK_DEVICE_CLOSED);
}

static void give_up(struct raftblk_device *dev, u32 group, int status)
{
	dev->status = status;
	dev->culprit = group;
	raftblk_device_close(dev);
}

/* Does the device need what was last asked of this group? */
static bool is_current(const struct raftblk_device *dev, const struct raftblk_device_group *g)
{
	return dev->state != RAFTBLK_DEVICE_CLOSED && g->epoch == dev->epoch;
}

/* Has the group got its right for the present epoch, whether or not it still has it? */
static bool takes_part(const struct raftblk_device *dev, u32 group)
{
	const struct raftblk_device_group *g = &dev->group[group];

	return group ? g->holds && is_current(dev, g) : dev->state != RAFTBLK_DEVICE_CLOSED;
}

static void hear_group(struct raftblk_device *dev, u32 group, const struct raftblk_initiator *ini)
{
	struct raftblk_device_group *g = &dev->group[group];
	bool stalled = group && raftblk_ini_is_stalled(ini);

	if (stalled != g->stalled) {
		dev->stalled += stalled - g->stalled;
		announce(dev);
	}
	g->stalled = stalled;
	g->fenced = ini->owner.fenced;
	if (!g->fenced || dev->fenced || !takes_part(dev, group))
		return;
	if (dev->state != RAFTBLK_DEVICE_OPEN) {
		give_up(dev, group, -EBUSY);
		return;
	}
	dev->spoiled = ini->owner.token;
	WRITE_ONCE(dev->fenced, true);
	announce(dev);
}

u32 raftblk_device_unheard(const struct raftblk_device *dev)
{
	u32 i;

	for (i = 0; i < dev->shards; i++)
		if (!(dev->heard & 1ULL << i))
			return i + 1;
	return 0;
}

static bool root_opens(const struct raftblk_initiator *ini)
{
	return !list_empty(&ini->owner.opens);
}

static bool shard_hears(const struct raftblk_initiator *ini)
{
	return ini->owner.seeks && raftblk_forward_hears(ini);
}

/* While the root opens, the shards look for their leaders.  The root's leader is told of that. */
static void root_looks(struct raftblk_device *dev, struct raftblk_initiator *ini, u64 now)
{
	if (dev->wanted != root_opens(ini)) {
		dev->wanted = root_opens(ini);
		dev->heard = dev->wanted ? 0 : dev->heard;
		announce(dev);
	}
	raftblk_ini_sees(ini, now, dev->wanted && !raftblk_device_unheard(dev));
}

static void shard_looks(struct raftblk_device *dev, u32 shard, struct raftblk_initiator *ini,
			u64 now)
{
	bool all = !raftblk_device_unheard(dev);
	u64 bit = 1ULL << (shard - 1);

	raftblk_ini_seek(ini, now, dev->wanted);
	dev->group[shard].hears = shard_hears(ini);
	if (dev->wanted)
		dev->heard = shard_hears(ini) ? dev->heard | bit : dev->heard & ~bit;
	if (all != !raftblk_device_unheard(dev))
		announce(dev);
}

static void ask(struct raftblk_device *dev, u32 group, struct raftblk_initiator *ini, u64 now)
{
	struct raftblk_device_group *g = &dev->group[group];

	if (g->asking || g->epoch == dev->epoch)
		return;
	g->asking = true;
	g->epoch = dev->epoch;
	g->open = (struct raftblk_open){
		.deadline = dev->deadline,
		.epoch = dev->epoch,
		.shared = dev->shared,
	};
	if (group)
		raftblk_client_open(raftblk_client_of(ini), now, &g->open);
	else
		raftblk_ini_confirm(ini, now, &g->open);
}

static void serve_root(struct raftblk_device *dev, struct raftblk_initiator *ini, u64 now)
{
	root_looks(dev, ini, now);
	raftblk_ini_yield(ini, now, dev->state == RAFTBLK_DEVICE_OPEN && dev->stalled);
	if (dev->state == RAFTBLK_DEVICE_CONFIRMING)
		ask(dev, 0, ini, now);
}

static void serve_shard(struct raftblk_device *dev, u32 shard, struct raftblk_initiator *ini,
			u64 now)
{
	struct raftblk_device_group *g = &dev->group[shard];

	if (dev->stirred & 1ULL << (shard - 1))
		raftblk_ini_stir(ini, now);
	dev->stirred &= ~(1ULL << (shard - 1));
	shard_looks(dev, shard, ini, now);
	if (g->holds && !is_current(dev, g)) {
		g->holds = false;
		raftblk_ini_close(ini, now);
	}
	if (dev->state == RAFTBLK_DEVICE_CLAIMING)
		ask(dev, shard, ini, now);
}

bool raftblk_device_is_due(const struct raftblk_device *dev, u32 group,
			   const struct raftblk_initiator *ini)
{
	const struct raftblk_device_group *g = &dev->group[group];

	if (g->news != READ_ONCE(dev->news) || g->fenced != ini->owner.fenced)
		return true;
	if (!group)
		return dev->wanted != root_opens(ini);
	return g->stalled != raftblk_ini_is_stalled(ini) || g->hears != shard_hears(ini);
}

void raftblk_device_serve(struct raftblk_device *dev, u32 group, struct raftblk_initiator *ini,
			  u64 now)
{
	hear_group(dev, group, ini);
	if (dev->fenced && takes_part(dev, group)) {
		if (dev->spoiled)
			raftblk_ini_spoil(ini);
		else
			raftblk_ini_lose(ini, now);
	}
	if (group)
		serve_shard(dev, group, ini, now);
	else
		serve_root(dev, ini, now);
	dev->group[group].news = dev->news;
}

void raftblk_device_opened(struct raftblk_device *dev, u32 group, struct raftblk_initiator *ini,
			   u64 now)
{
	struct raftblk_device_group *g = &dev->group[group];

	g->asking = false;
	g->holds = group && !g->open.status;
	if (!is_current(dev, g))
		;	/* too late; a claim is given back below */
	else if (g->open.status)
		give_up(dev, group, g->open.status);
	else if (!group)
		enter(dev, RAFTBLK_DEVICE_OPEN);
	else if (++dev->claimed == dev->shards)
		enter(dev, RAFTBLK_DEVICE_CONFIRMING);
	raftblk_device_serve(dev, group, ini, now);
}
