// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <unistd.h>

#include "../lib/error.h"
#include "balance.h"
#include "call.h"
#include "census.h"
#include "room.h"
#include "tend.h"

/* The module has no event for a lock.  A look asks only the root, so quiet shards stay so. */
#define LOOK_MS		1000

static int make_room(struct site *site, u64 mib)
{
	const char *name = site->root.name;
	struct placement now;

	if (mib > INT64_MAX >> 20)
		return fail(REFUSED(OUT_OF_RANGE), "%s: no volume can be that large", name);
	printf("%s: making room for shards of %llu MiB\n", name, (unsigned long long)mib);
	return census_settled(site->nl, name, &now) ?: census_check_whole(name, &now) ?:
	       room_make(site, &now, mib << 20);
}

static int do_part(struct nl *nl, const struct call *call)
{
	struct nl_volume *vol __put = NULL;
	struct site site = { .lock = -1 };
	int ret = nl_show(nl, call->volume, &vol) ?: site_open(&site, nl, vol, true);

	/* The wait for the site's lock may have been long. */
	if (!ret && call_is_open(nl, call))
		ret = call->kind == CALL_RESIZE ? make_room(&site, call->number) :
		      balance_answer(&site, call);
	site_close(&site);
	return ret;
}

/* Return 0, or -errno if the volume cannot be seen. */
static int look(struct nl *nl, struct call *call)
{
	struct nl_volume *vol __put = NULL;
	int err = nl_get(nl, call->volume, &vol);

	if (!err && !vol->has.client_name && call_next(vol, call))
		call_answer(nl, call, do_part);
	else if (!err)
		usleep(LOOK_MS * 1000);
	return err;
}

int shards_tend(struct nl *nl, const char *name)
{
	struct call call = { .volume = name };
	int err;

	setlinebuf(stdout);
	do
		err = look(nl, &call);
	while (!err);
	/* -ENOENT: the module is gone, too. */
	return err == -ENODEV || err == -ENOENT ? EXIT_OK : nl_fail(nl, name, err);
}
