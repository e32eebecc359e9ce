// SPDX-License-Identifier: GPL-2.0
/* Choose whether writes complete before they are committed. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/file.h"
#include "../module/features.h"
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

int cache_set(const struct target *t, bool writeback)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_CACHE, .writeback = writeback };
	int err = features_may_ask(t->vol, RAFTBLK_FEATURE_CACHE) ?
		  ask_change(t->nl, &t->group, &c) : -EOPNOTSUPP;

	if (err == -EOPNOTSUPP)
		return writeback ? refuse_not_upgraded(t->name) : EXIT_OK;
	if (err == -EMEDIUMTYPE)
		return fail(REFUSED(UNSUPPORTED), "%s is shared, and its leader or a client that has it open may run a "
			    "release before 0.5, which cannot suspend the write cache; first set shared=no",
			    t->name);
	if (err == -EBUSY)
		return nl_fail(t->nl, t->name, err);
	if (err)
		return fail(nl_code(t->nl, err), "%s: the cache may not have been set: %s. Run this command again",
			    t->name, t->nl->error);
	arrival_await(t->nl, &t->group, ARRIVAL_MS, has_arrived, &writeback);
	if (writeback && t->vol->owner && !has_arrived(t->vol, &writeback))
		fprintf(stderr, "%s is in use. It gets its cache when it is next mounted or opened for "
			"writing; with a service, when that moves.\n", t->name);
	return EXIT_OK;
}

/* A partition has the queue of its disk.  A logical volume reports the cache of its disks. */
static bool has_volatile_cache(dev_t rdev)
{
	char mode[16];

	return (read_attribute(rdev, "queue/write_cache", mode, sizeof(mode)) ||
		read_attribute(rdev, "../queue/write_cache", mode, sizeof(mode))) &&
	       !strcmp(mode, "write back");
}

void cache_advise(struct nl *nl, const char *name)
{
	struct nl_volume *vol;

	if (nl_get(nl, name, &vol))
		return;
	/* A write waits only for the log. */
	if (has_volatile_cache(block_number(vol->has.log_path ? vol->log_path : vol->path)))
		fprintf(stderr, "The disk has a volatile cache, so each write waits for a flush. With "
			"'raftblk set %s%s cache=writeback', only fsync waits, but a crash can lose "
			"the writes since then.\n", name, vol->is_pool ? "/NAME" : "");
	spec_put(vol);
}
