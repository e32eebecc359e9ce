// SPDX-License-Identifier: GPL-2.0
/* Which shard has which sectors of the device. */
#include "../../kernel/core/device/device.h"
#include "unit.h"

#define STRIPE	RAFTBLK_STRIPE_SECTORS

#define IS_AT(of, device_sector, in_shard, at, length) do { \
	struct raftblk_piece piece = raftblk_stripe_find(of, device_sector); \
	CHECK_EQ(piece.shard, in_shard); \
	CHECK_EQ(piece.sector, at); \
	CHECK_EQ(piece.nsect, length); \
} while (0)

/* Volumes are laid out like this, so these numbers never change. */
TEST(stripe_find, "stripe: stripe s is on shard 1 + s % N, also beyond 32 bits")
{
	IS_AT(3, 0, 1, 0, 2048);
	IS_AT(3, 2047, 1, 2047, 1);
	IS_AT(3, 2048, 2, 0, 2048);
	IS_AT(3, 6143, 3, 2047, 1);
	IS_AT(3, 6149, 1, 2053, 2043);
	IS_AT(1, 6149, 1, 6149, 2043);
	IS_AT(12, (12ULL << 44) + 11 * 2048 + 7, 12, (1ULL << 44) + 7, 2041);
	IS_AT(64, (1ULL << 50) - 1, 64, (1ULL << 44) - 1, 1);
}

/* The pieces of the range that are on @shard have to make up its share, without a gap. */
static void check_share(u32 shards, u32 shard, u64 sector, u32 nsect)
{
	struct raftblk_piece share = raftblk_stripe_share(shards, shard, sector, nsect), piece;
	u32 found = 0;

	CHECK_EQ(share.shard, shard);
	for (; nsect; sector += piece.nsect, nsect -= piece.nsect) {
		piece = raftblk_stripe_find(shards, sector);
		piece.nsect = min(piece.nsect, nsect);
		if (piece.shard != shard)
			continue;
		CHECK_EQ(piece.sector, share.sector + found);
		found += piece.nsect;
	}
	CHECK_EQ(share.nsect, found);
}

TEST(stripe_share, "stripe: a shard's share of a range has its sectors of that range, and no others")
{
	static const u32 counts[] = { 1, 2, 3, 12, RAFTBLK_MAX_SHARDS };
	struct rng rng = rng_seed(1);

	for (u32 i = 0; i < 2000; i++) {
		u32 shards = counts[i % ARRAY_SIZE(counts)];
		/* Both ends are often on a border, or next to it. */
		u64 first = (1 + rng_next(&rng) % (i % 2 ? 200 : 1ULL << 36)) * STRIPE;
		u64 end = first + rng_next(&rng) % (3 * shards) * STRIPE;

		first -= rng_next(&rng) % (i % 3 ? 3 : STRIPE);
		end += rng_next(&rng) % (i % 7 ? 3 : STRIPE);
		for (u32 shard = 1; shard <= shards; shard++)
			check_share(shards, shard, first, end - first);
	}
}
