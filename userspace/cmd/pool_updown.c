// SPDX-License-Identifier: GPL-2.0
/* up and down for a pool: all its copies and devices on this machine come and go with the root. */
#include <stdlib.h>
#include <unistd.h>

#include "../lib/error.h"
#include "../lib/systemd.h"
#include "../lib/terminal.h"
#include "../module/volume.h"
#include "../pool/tend.h"
#include "down.h"
#include "pools.h"

#define LOCK_MS	60000	/* tend may hang on a disk, and must not block a shutdown */

/* systemd has to take the pool down later even if a copy is missing, so its unit must not fail. */
int pool_up(struct nl *nl, const char *name)
{
	const char *unit = getenv("SYSTEMD_EXEC_PID");
	struct pool p;
	int ret = pool_open(&p, nl, name);

	if (!ret && pool_lock(&p, LOCK_MS))
		ret = pool_start(&p);
	pool_close(&p);
	systemd_start_tend(name);
	return unit && atoi(unit) == getpid() ? EXIT_OK : ret;
}

static int down_volumes(struct pool *p, const struct args *a, bool bare, u32 *done)
{
	u32 all = 0;
	int ret = EXIT_OK;

	list_for_each(vol, p->up)
		all += pool_has(p, vol);
	list_for_each(vol, p->up) {
		if (ret || !pool_has(p, vol) || vol->bare != bare)
			continue;
		progress_show("taking volumes down", *done, all, false);
		ret = down_volume(p->nl, vol, a);
		*done += !ret;
	}
	progress_end();
	return ret;
}

/* Those with a device come first, because they are the likeliest to refuse. */
int pool_down(struct nl *nl, const char *name, const struct args *a)
{
	struct pool p;
	int ret = pool_open(&p, nl, name);
	u32 done = 0;

	if (!ret) {
		pool_lock(&p, a->opt[OPT_FORCE] ? 0 : LOCK_MS);
		ret = pool_look_at_volumes(&p) ?: down_volumes(&p, a, false, &done) ?:
		      down_volumes(&p, a, true, &done) ?: down_volume(nl, p.root, a);
	}
	/* A refusal leaves all as it was. */
	if (ret && done)
		pool_start(&p);
	pool_close(&p);
	return ret;
}
