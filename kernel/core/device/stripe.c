// SPDX-License-Identifier: GPL-2.0
/* Which shard has which sectors of the device. */
#include "device.h"

struct raftblk_piece raftblk_stripe_find(u32 shards, u64 sector)
{
	u32 offset = sector % RAFTBLK_STRIPE_SECTORS;
	u64 stripe = sector / RAFTBLK_STRIPE_SECTORS, row = div64_u64(stripe, shards);

	return (struct raftblk_piece){
		.shard = 1 + stripe - row * shards,
		.sector = row * RAFTBLK_STRIPE_SECTORS + offset,
		.nsect = RAFTBLK_STRIPE_SECTORS - offset,
	};
}

/* How many of the device's sectors below @sector are on @shard? */
static u64 sectors_below(u32 shards, u32 shard, u64 sector)
{
	struct raftblk_piece at = raftblk_stripe_find(shards, sector);
	u64 row_end = at.sector + at.nsect;

	if (shard == at.shard)
		return at.sector;
	return shard < at.shard ? row_end : row_end - RAFTBLK_STRIPE_SECTORS;
}

struct raftblk_piece raftblk_stripe_share(u32 shards, u32 shard, u64 sector, u32 nsect)
{
	u64 first = sectors_below(shards, shard, sector);

	return (struct raftblk_piece){
		.shard = shard,
		.sector = first,
		.nsect = sectors_below(shards, shard, sector + nsect) - first,
	};
}
