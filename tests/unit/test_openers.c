// SPDX-License-Identifier: GPL-2.0
/* When the last writer has closed the device. */
#include "unit.h"
#include "../../kernel/core/initiator/openers.h"

TEST(openers_told, "openers: if the kernel says who closes, the right ends with the last writer")
{
	struct raftblk_openers o = {};

	raftblk_openers_open(&o, false);
	raftblk_openers_open(&o, true);
	raftblk_openers_open(&o, false);
	raftblk_openers_close(&o, RAFTBLK_CLOSER_OTHER);
	CHECK(raftblk_openers_may_write(&o, false) && !raftblk_openers_in_doubt(&o, false));
	raftblk_openers_close(&o, RAFTBLK_CLOSER_WRITER);
	CHECK(!raftblk_openers_may_write(&o, false));
}

TEST(openers_unmount, "openers: on every kernel, the right ends with the unmount")
{
	struct raftblk_openers o = {};

	raftblk_openers_open(&o, false);	/* the filesystem */
	raftblk_openers_open(&o, false);
	CHECK(raftblk_openers_may_write(&o, true));
	raftblk_openers_close(&o, RAFTBLK_CLOSER_UNKNOWN);
	CHECK(!raftblk_openers_may_write(&o, false) && !raftblk_openers_in_doubt(&o, false));
}

TEST(openers_doubt, "openers: if it does not say, the right ends when all openers are found as readers")
{
	struct raftblk_openers o = {};

	raftblk_openers_open(&o, true);
	raftblk_openers_open(&o, false);
	raftblk_openers_open(&o, false);
	raftblk_openers_close(&o, RAFTBLK_CLOSER_UNKNOWN);
	CHECK(raftblk_openers_in_doubt(&o, false) && !raftblk_openers_in_doubt(&o, true));
	raftblk_openers_found(&o, 1);
	CHECK(raftblk_openers_may_write(&o, false));
	raftblk_openers_found(&o, 2);
	CHECK(!raftblk_openers_may_write(&o, false));
}

TEST(openers_history, "openers: the bounds hold in random histories")
{
	struct rng r = rng_seed(unit_seed());

	for (u32 run = 0; run < unit_runs(200); run++) {
		struct raftblk_openers o = {};
		u32 nr[2] = {};		/* readers, writers */
		bool told = run & 1;

		for (u32 step = 0; step < 200; step++) {
			bool writer = rng_chance(&r, 50);

			if (!nr[writer] || rng_chance(&r, 40)) {
				raftblk_openers_open(&o, writer);
				nr[writer]++;
			} else {
				raftblk_openers_close(&o, !told ? RAFTBLK_CLOSER_UNKNOWN : writer ?
						      RAFTBLK_CLOSER_WRITER : RAFTBLK_CLOSER_OTHER);
				nr[writer]--;
			}
			if (raftblk_openers_in_doubt(&o, false))
				raftblk_openers_found(&o, rng_below(&r, nr[0] + 1));
			CHECK(o.least <= nr[1] && nr[1] <= o.most && o.most <= o.all);
			CHECK(!told || o.least == o.most);
		}
	}
}
