// SPDX-License-Identifier: GPL-2.0
#include "../lib/error.h"
#include "../module/features.h"
#include "large_writes.h"

/* The first release that can start a member with a place map */
#define ONCE_RELEASE	RAFTBLK_RELEASE(0, 2)

enum large_writes large_writes_wanted(const struct args *a)
{
	return args_is(a, OPT_LARGE_WRITES, "once") ? LARGE_ONCE :
	       args_is(a, OPT_LARGE_WRITES, "twice") ? LARGE_TWICE : LARGE_ONCE_IF_ROOM;
}

int large_writes_check(const struct args *a)
{
	if (!a->opt[OPT_LARGE_WRITES] || args_is(a, OPT_LARGE_WRITES, "twice"))
		return EXIT_OK;
	if (!args_is(a, OPT_LARGE_WRITES, "once"))
		return fail(EXIT_USAGE, "--large-writes is once or twice, not '%s'",
			    a->opt[OPT_LARGE_WRITES]);
	if (a->opt[OPT_LOG_DEVICE])
		return fail(EXIT_USAGE, "--large-writes once does not go with --log-device: each of the "
			    "two devices already gets each write only once");
	if (a->opt[OPT_VG])
		return fail(EXIT_USAGE, "--large-writes once does not go with --vg: the copies of shards "
			    "have no spare slots");
	return EXIT_OK;
}

/*
 * Return why the member cannot write once, or NULL.  Until a volume is upgraded, each of its
 * machines must be able to go back to the older release.
 */
static const char *obstacle(const struct args *a, const struct raftblk_super *s,
			    const struct layout_request *req)
{
	if (req->witness)
		return "a witness has only a log; leave the option out";
	if (s->shards)
		return "the volume has shards; leave the option out";
	if (raftblk_features_release(features_of_module()) < ONCE_RELEASE)
		return "the loaded kernel module is older than this tool, and could not start the "
		       "member; restart this machine, or leave the option out";
	if (raftblk_features_release(s->incompat) >= ONCE_RELEASE)
		return NULL;
	return a->opt[OPT_COMPAT] ?
	       "the release that --compat names could not start the member; leave one of them out" :
	       "the volume still has the formats of an older release, which could not start the "
	       "member; run 'raftblk upgrade' on a member first, or leave the option out";
}

/* Slots scatter the volume, which makes a disk seek.  In a thin pool they take unplanned room. */
static bool suits(const struct device *dev)
{
	return !dev->rotates && !dev->log && !device_is_thin(dev->path);
}

int large_writes_choose(const struct args *a, const struct device *dev,
			const struct raftblk_super *s, struct layout_request *req)
{
	const char *why = obstacle(a, s, req);

	if (args_is(a, OPT_LARGE_WRITES, "once") && why)
		return fail(EXIT_ERROR, "--large-writes once: %s", why);
	req->large = large_writes_wanted(a);
	if (req->large == LARGE_ONCE_IF_ROOM && (why || !suits(dev)))
		req->large = LARGE_TWICE;
	return EXIT_OK;
}
