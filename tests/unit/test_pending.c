// SPDX-License-Identifier: GPL-2.0
/* The pending blocks, beside an exact list of the entries that are not applied. */
#include "unit.h"
#include "../../kernel/core/replica/apply/apply.h"

#define ENTRIES		200
#define TIB_BLOCKS	(1U << 28)

static struct raftblk_replica rep;
static struct raftblk_pending *const pending = &rep.apply.pending;

/* Most ranges are short.  Some have up to 512 MiB, which is more than there are bits for. */
static u32 any_length(struct rng *r)
{
	return 1 + rng_below(r, 1U << rng_below(r, rng_chance(r, 10) ? 21 : 10));
}

/* Ask for some range that overlaps @e. */
static bool is_found(struct rng *r, const struct raftblk_entry *e)
{
	u64 shared = e->sector + rng_below(r, e->nsect);
	u32 nsect = any_length(r), before = rng_below(r, nsect);

	return raftblk_replica_is_pending(&rep, shared - min_t(u64, shared, before), nsect);
}

static void history(struct rng *r)
{
	struct raftblk_entry entry[ENTRIES + 1] = { };
	u64 sectors = 1ULL << (12 + rng_below(r, 32));
	u32 last, applied = 0, i;

	for (last = 1; last <= ENTRIES; last++) {
		entry[last].sector = rng_next(r) % sectors;
		entry[last].nsect = any_length(r);
		raftblk_pending_add(pending, &entry[last], last);
		if (rng_chance(r, 20))
			raftblk_pending_turn(pending);
		if (rng_chance(r, 20)) {
			applied += rng_below(r, last - applied + 1);
			raftblk_pending_applied(pending, applied);
		}
		for (i = applied + 1; i <= last; i++)
			CHECK(is_found(r, &entry[i]));
	}
	raftblk_pending_applied(pending, ENTRIES);
	for (i = 1; i <= ENTRIES; i++)
		CHECK(!raftblk_replica_is_pending(&rep, entry[i].sector, 8));
}

TEST(pending_complete, "pending: a range is pending if it overlaps an entry that is not applied")
{
	for (u32 run = 0; run < unit_runs(100); run++) {
		struct rng r = rng_seed(unit_current_seed = unit_seed() + run);

		history(&r);
	}
}

TEST(pending_sharp, "pending: beside two full batches, fewer than 3 % of other blocks count")
{
	struct raftblk_entry e = { .nsect = 8 };
	struct rng r = rng_seed(1);
	u32 i, hits = 0;

	for (i = 1; i <= 2 * RAFTBLK_APPLY_BATCH; i++) {
		e.sector = 8ULL * rng_below(&r, TIB_BLOCKS);
		raftblk_pending_add(pending, &e, i);
		if (i == RAFTBLK_APPLY_BATCH)
			raftblk_pending_turn(pending);
	}
	for (i = 0; i < 100000; i++)
		hits += raftblk_replica_is_pending(&rep, 8ULL * rng_below(&r, TIB_BLOCKS), 8);
	raftblk_pending_applied(pending, ~0ULL);
	printf("# %u of 100000\n", hits);
	CHECK(hits < 3000);
}
