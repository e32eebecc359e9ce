// SPDX-License-Identifier: GPL-2.0
/* Which snapshots keep a machine from being removed. */
#include "../../../userspace/pool/plan/snapshot.h"
#include "unit.h"

void test_snapshot(void)
{
	static struct catalog c;
	static struct sight s = {
		.nr_machines = 3, .machine = { { .id = 1 }, { .id = 2 }, { .id = 3 } },
	};
	struct pool_snapshot *snap = &catalog_add(&c, RECORD_SNAPSHOT)->snapshot;

	*snap = (struct pool_snapshot){
		.state = SNAPSHOT_GOOD,
		.nr_takers = 3,
		.taker = { { 1, TAKE_HAS }, { 2, TAKE_HAS }, { 3, TAKE_FAILED } },
	};
	check(!snapshot_only_on(&c, &s, 2), "a machine may go if another one has its snapshot");
	s.machine[0].away = true;
	check(snapshot_only_on(&c, &s, 2), "but not if that one is away");
	check(!snapshot_only_on(&c, &s, 1), "which itself may go");
	snap->taker[1].take = TAKE_FAILED;
	check(snapshot_only_on(&c, &s, 1), "unless it has the last copy");
}
