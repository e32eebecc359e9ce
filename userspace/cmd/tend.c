// SPDX-License-Identifier: GPL-2.0
/* tend: the daemon of a pool. */
#include "../pool/tend.h"
#include "../lib/error.h"
#include "pools.h"
#include "verbs.h"

static int tend_in(struct pool *p, const char *volume, const struct args *a, void *arg)
{
	(void)volume, (void)a, (void)arg;
	return pool_tend(p);
}

static int run_tend(const struct args *a)
{
	return pool_run(a, tend_in, NULL);
}

const struct verb tend_verb = {
	.name = "tend", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "make, replace and free this machine's copies (for systemd)",
	.run = run_tend, .unnamed = args_first_missing, .pools = POOLS_ROOT_ONLY,
	.help =
	"The unit raftblk-tend@NAME.service runs this on each machine of a pool, while the\n"
	"pool is up. It makes, enlarges and frees this machine's copies, and finds new machines\n"
	"for copies that are lost. It may be killed at any time. No I/O depends on it.",
};
