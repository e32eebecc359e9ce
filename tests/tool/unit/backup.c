// SPDX-License-Identifier: GPL-2.0
/* The rules of a backup for which the simulator has no fault. */
#include "../../../userspace/backup/rules.h"
#include "unit.h"

void test_backup_rules(void)
{
	const struct raftblk_point end = { .index = 10, .term = 2 }, none = { 0 };
	const struct standing ahead = { .term = 2, .commit = 11, .durable = 11 };
	const struct standing writing = { .term = 2, .commit = 11, .durable = 10 };
	static struct raftblk_ckpt ckpt;

	check(rules_judge(end, &ahead, &ahead) == RULING_SHORT,
	      "backup: a snapshot must have what was committed and durable before it");
	check(rules_judge(end, &writing, &ahead) == RULING_COUNTS,
	      "backup: but not what was still being written");
	check(rules_same_generation(5, 5) && !rules_same_generation(0, 0),
	      "backup: a generation that is not known proves nothing");
	check(!rules_flaw(&ckpt, 5, none) && rules_flaw(&ckpt, 5, end),
	      "backup: lost entries are a flaw");
	ckpt.applied.config.index = 5;
	check(rules_flaw(&ckpt, 4, none), "backup: so is a log that ends before the member's join");
	ckpt.lost.nr = 1;
	check(rules_flaw(&ckpt, 5, none), "backup: so is a lost block");
}
