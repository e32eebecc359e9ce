// SPDX-License-Identifier: GPL-2.0
/* tend: the daemon of a pool, of a volume with shards, or of a member on a thin volume. */
#include "../pool/tend.h"
#include "../cluster/thin_guard.h"
#include "../disk/device.h"
#include "../lib/error.h"
#include "../module/volume.h"
#include "../shard/tend.h"
#include "pools.h"
#include "verbs.h"

static int tend_in(struct pool *p, const char *volume, const struct args *a, void *arg)
{
	(void)volume, (void)a, (void)arg;
	return pool_tend(p);
}

static int run_tend(const struct args *a)
{
	struct nl_volume *vol __put = NULL;
	const char *name = a->pos[0];
	struct nl nl;

	if (!nl_open(&nl, true)) {
		nl_get(&nl, name, &vol);
		nl_close(&nl);
	}
	if (vol && vol->shards)
		return shards_tend(name);
	if (vol && !vol->is_pool && !vol->has.pool && device_is_in_thin_pool(vol->path))
		return thin_guard_run(vol->name);
	return pool_run(a, tend_in, NULL);
}

const struct verb tend_verb = {
	.name = "tend", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "make, replace and free this machine's copies (for systemd)",
	.run = run_tend, .unnamed = args_first_missing, .pools = POOLS_ROOT_ONLY,
	.help =
	"The unit raftblk-tend@NAME.service runs this on each machine of a pool, while the\n"
	"pool is up. It makes, enlarges and frees this machine's copies, and finds new machines\n"
	"for copies that are lost. It may be killed at any time. No I/O depends on it.\n"
	"\n"
	"For a volume with shards, it only does this machine's part of a 'balance', 'join' or\n"
	"'resize' that runs on another machine. For a member on a thin logical volume, it stops\n"
	"the member if the thin pool fails, or no longer zeroes new blocks.",
};
