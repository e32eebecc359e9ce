// SPDX-License-Identifier: GPL-2.0
/* tend: the daemon of a pool, of a volume with shards, or of a member on a thin volume. */
#include "../cluster/thin_guard.h"
#include "../disk/device.h"
#include "../pool/agent/tend.h"
#include "../shard/tend.h"
#include "verbs.h"

static int run_tend(struct target *t, const struct args *a)
{
	(void)a;
	if (t->kind == TARGET_SHARDS)
		return shards_tend(t->nl, t->name);
	if (t->kind == TARGET_PLAIN &&
	    (device_is_in_thin_pool(t->vol->path) || device_thin_fails_all(t->vol->path)))
		return thin_guard_run(t->vol->name);
	/* This also says what is wrong with any other name. */
	target_set_name(t, t->typed);
	return target_open_pool(t) ?: pool_tend(t->pool);
}

const struct verb tend_verb = {
	.name = "tend", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "make, replace and free this machine's copies (for systemd)",
	.on = { run_tend }, .unnamed = args_first_missing, .pools = POOLS_ROOT_ONLY,
	.help =
	"The unit raftblk-tend@NAME.service runs this on each machine of a pool, while the\n"
	"pool is up. It makes, enlarges and frees this machine's copies, and finds new machines\n"
	"for copies that are lost. It may be killed at any time. No I/O depends on it.\n"
	"\n"
	"For a volume with shards, it only does this machine's part of a 'balance', 'join' or\n"
	"'resize' that runs on another machine. For a member on a thin logical volume, it stops\n"
	"the member if the thin pool fails, or no longer zeroes new blocks.",
};
