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
	struct site site __site_close = { .lock = -1 };
	int ret = site_open_named(&site, nl, call->volume);

	/* The wait for the site's lock may have been long. */
	if (!ret && call_is_open(nl, call))
		ret = call->kind == CALL_RESIZE ? make_room(&site, call->number) :
		      balance_answer(&site, call);
	return ret;
}

int shards_tend(struct nl *nl, const char *name)
{
	struct call call = { .volume = name };
	struct nl_volume *vol;
	int err;

	setlinebuf(stdout);
	while (!(err = nl_get(nl, name, &vol))) {
		if (!vol->has.client_name && call_next(vol, &call))
			call_answer(nl, &call, do_part);
		else
			usleep(LOOK_MS * 1000);
		spec_put(vol);
	}
	/* -ENOENT: the module is gone, too. */
	return err == -ENODEV || err == -ENOENT ? EXIT_OK : nl_fail(nl, name, err);
}
