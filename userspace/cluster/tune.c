// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>

#include "../lib/error.h"
#include "../module/observe.h"
#include "../module/shard.h"
#include "ask.h"
#include "tune.h"

/*
 * Apply the settings, and keep them in the group's configuration, which takes a majority.  For that
 * they are taken from the module, because one rate may have changed the other.
 */
static int tune_group(struct nl *nl, const struct group *group, const struct nl_settings *s)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TUNE };
	struct nl_volume *vol __put = NULL;
	const char *name = GROUP_TEXT(group);
	int ret = nl_fail(nl, name, nl_set(nl, group, s));

	if (!ret && nl->error[0])
		fprintf(stderr, "%s: %s\n", name, nl->error);
	ret = ret ?: nl_show_group(nl, group, &vol);
	if (ret)
		return ret;
	c.to = vol->node_id;
	c.tune = (s->has_io_timeout ? RAFTBLK_TUNE_IO_TIMEOUT : 0) |
		 (s->has_read_mode ? RAFTBLK_TUNE_READ_MODE : 0) |
		 (s->has_rate_min || s->has_rate_max ? RAFTBLK_TUNE_RATES : 0);
	c.io_timeout_ms = vol->io_timeout;
	c.quorum_reads = vol->quorum_reads;
	c.member.rate_min = vol->rate_min;
	c.member.rate_max = vol->rate_max;
	ret = ask_change(nl, group, &c);
	if (ret == -EBUSY)
		return fail(REFUSED(IN_USE), "%s: %s", name, nl->error);
	if (ret)
		return fail(nl_code(nl, ret), "%s: the setting applies on this machine until the volume is "
			    "taken down, but may not have been stored: %s. To store it, run this command "
			    "again", name, nl->error);
	return EXIT_OK;
}

static int set_read_mode(struct nl *nl, const char *volume, u32 shard, bool quorum_reads)
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_TUNE,
		.tune = RAFTBLK_TUNE_READ_MODE,
		.quorum_reads = quorum_reads,
	};
	struct nl_volume *overview __put = NULL;
	int err = shard_overview(nl, volume, shard, &overview);

	if (err)
		return nl_fail(nl, volume, err);
	/* The change has to name a member, whichever it is. */
	list_for_each(holder, overview->holders)
		c.to = holder->id;
	err = c.to ? ask_change(nl, SHARD_GROUP(volume, shard), &c) : -EHOSTUNREACH;
	if (err)
		return fail(nl_code(nl, err), "%s: shard %u may not have the new read-mode: %s. Run this "
			    "command again", volume, shard, !c.to ? "none of its copies answers" :
			    err == -ENOENT ? "one of its copies has just moved" : nl->error);
	return EXIT_OK;
}

/* Set the rates of this machine's copy, if it has one. */
static int set_rates(struct nl *nl, const char *volume, u32 shard, struct nl_settings s)
{
	struct nl_volume *copy __put = NULL;

	if (shard_copy(nl, volume, shard, &copy) || !own_is(copy, RUNNING))
		return EXIT_OK;
	s.has_io_timeout = s.has_read_mode = false;
	return tune_group(nl, SHARD_GROUP(volume, shard), &s);
}

bool tune_was_refused(int ret)
{
	return ret && fail_cause(ret) == RAFTBLK_REFUSAL_IN_USE;
}

/* Return to the settings that this machine had before the command. */
static void tune_back(const struct target *t)
{
	nl_set(t->nl, &t->group, &(struct nl_settings){
		.has_io_timeout = true, .io_timeout_ms = t->vol->io_timeout,
		.has_read_mode = true, .quorum_reads = t->vol->quorum_reads,
		.has_rate_min = true, .rate_min = t->vol->rate_min,
		.has_rate_max = true, .rate_max = t->vol->rate_max });
}

/* Shards need no timeout of their own, because all requests obey that of the root. */
int tune_volume(const struct target *t, const struct nl_settings *s)
{
	const char *name = t->vol->name;
	int ret = tune_group(t->nl, &t->group, s);

	if (tune_was_refused(ret))
		tune_back(t);
	for (u32 shard = 1; shard <= t->vol->shards && !ret; shard++) {
		if (s->has_rate_min || s->has_rate_max)
			ret = set_rates(t->nl, name, shard, *s);
		if (s->has_read_mode && !ret)
			ret = set_read_mode(t->nl, name, shard, s->quorum_reads);
	}
	return ret;
}
