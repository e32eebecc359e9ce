// SPDX-License-Identifier: GPL-2.0
/* Choose whether writes complete before they are committed. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../module/features.h"
#include "../module/volume.h"
#include "arrival.h"
#include "ask.h"
#include "cache.h"

int cache_parse(const char *text, bool *writeback)
{
	*writeback = !strcasecmp(text, "writeback");
	if (!*writeback && strcasecmp(text, "writethrough"))
		return fail(EXIT_USAGE, "the cache is writethrough or writeback, not '%s'", text);
	return EXIT_OK;
}

static int refuse_not_upgraded(const char *volume)
{
	return fail(REFUSED(NOT_UPGRADED), "%s is not upgraded, and releases before 0.3 have no write cache. When "
		    "all members run this release, run 'raftblk upgrade %s', and then this command again",
		    volume, volume);
}

static bool has_arrived(struct nl_volume *vol, const void *writeback)
{
	return (vol->cache == RAFTBLK_CACHE_WRITEBACK) == *(const bool *)writeback;
}

int cache_set(struct nl *nl, const char *volume, bool writeback)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_CACHE, .writeback = writeback };
	struct nl_volume *vol __put = NULL;
	int err = nl_show(nl, volume, &vol);

	if (err)
		return err;
	err = features_may_ask(vol, RAFTBLK_FEATURE_CACHE) ?
	      ask_change(nl, VOLUME_GROUP(volume), &c) : -EOPNOTSUPP;
	if (err == -EOPNOTSUPP)
		return writeback ? refuse_not_upgraded(volume) : EXIT_OK;
	if (err == -EMEDIUMTYPE)
		return fail(REFUSED(UNSUPPORTED), "%s: " CACHE_NOT_SHARED "; first set shared=no", volume);
	if (err)
		return fail(nl_code(nl, err), "%s: the cache may not have been set: %s. Run this command again",
			    volume, nl->error);
	arrival_await(nl, volume, ARRIVAL_MS, has_arrived, &writeback);
	if (writeback && vol->owner && !has_arrived(vol, &writeback))
		fprintf(stderr, "%s is in use. It gets its cache when it is next mounted or opened for "
			"writing; with a service, when that moves.\n", volume);
	return EXIT_OK;
}
