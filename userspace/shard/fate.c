// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <unistd.h>

#include "../cluster/ask.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../module/observe.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "fate.h"

#define TOLD_MS		15000	/* until a copy hears that it was removed */
#define POLL_MS		200

/* ---- observing ---- */

static void ask_leader(struct site *site, u32 shard, struct nl_volume *copy,
		       struct raftblk_fate_facts *f)
{
	struct raftblk_config config;
	u64 newest = 0;

	f->inquiry = RAFTBLK_INQUIRY_FAILED;
	if (ask_members_of(site->nl, SHARD_GROUP(site->root.name, shard), &config))
		return;
	list_for_each(member, copy->members)
		newest = max(newest, member->id);
	f->inquiry = RAFTBLK_INQUIRY_ANSWERED;
	f->copy.rescued = raftblk_config_rescued_since(&config, newest);
}

enum raftblk_fate fate_find(struct site *site, const struct shard *s, u32 shard)
{
	const struct holder *own = shard_holder_on(s, site->root.node_id);
	struct raftblk_fate_facts f = { .led = shard_leader(s) };
	struct nl_volume *copy __put = NULL;

	if (!lvm_has(&site->lvm, shard))
		return RAFTBLK_FATE_STAYS;
	if (own)
		f.listing = own->arrives ? RAFTBLK_LISTS_LEARNER : RAFTBLK_LISTS_VOTER;
	if (!shard_copy(site->nl, site->root.name, shard, &copy)) {
		f.copy = observe_local(copy);
		f.unused = !copy->last && !member_has_flag(member_self(copy), RAFTBLK_MEMBER_OLD |
							   RAFTBLK_MEMBER_NEW);
	} else if (f.listing != RAFTBLK_LISTS_VOTER) {
		/* A voter stays anyway, and its disk may hang. */
		f.blank = site_copy_is_blank(site, shard);
	}
	if (raftblk_shard_fate(&f) == RAFTBLK_FATE_ASK_LEADER)
		ask_leader(site, shard, copy, &f);
	return raftblk_shard_fate(&f);
}

/* A copy dials only the members that it knows.  If all have left, the leader's answer tells it. */
static bool leader_tells(struct site *site, const struct shard *s, u32 shard)
{
	const char *name = site->root.name;
	struct nl_volume *copy __put = NULL;
	struct raftblk_config config;

	/* With a module of release 0.3 the tool asks by itself, so the copy would hear nothing. */
	if (!site->nl->takes_changes || !shard_leader(s) ||
	    shard_copy(site->nl, name, shard, &copy) || copy->leader || !own_is(copy, RUNNING))
		return false;
	return !ask_members_of(site->nl, SHARD_GROUP(name, shard), &config) &&
	       raftblk_config_has_outlived(&config, copy->node_id);
}

static enum raftblk_fate await_fate(struct site *site, const struct shard *s, u32 shard, u64 until)
{
	bool has_left = leader_tells(site, s, shard);

	for (;; usleep(POLL_MS * 1000)) {
		enum raftblk_fate fate = fate_find(site, s, shard);
		bool untold = fate == RAFTBLK_FATE_KEEP_UNTOLD ||
			      (has_left && fate == RAFTBLK_FATE_STAYS);

		if (!untold || !site_copy_is_up(site, shard) || now_ms() >= until)
			return fate;
	}
}

/* ---- acting ---- */

static bool frees(enum raftblk_fate fate)
{
	return fate == RAFTBLK_FATE_FREE_BLANK || fate == RAFTBLK_FATE_FREE_REMOVED;
}

int fate_settle(struct site *site, u32 shard, enum raftblk_fate fate)
{
	const char *name = site->root.name, *path = site->lvm.lv[shard].path;

	if (frees(fate)) {
		printf("shard %u: freeing %s, because %s\n", shard, path,
		       fate == RAFTBLK_FATE_FREE_REMOVED ? "the shard has removed that copy" :
		       "it has no superblock, and the shard works without it");
		fflush(stdout);
		return site_free_copy(site, shard);
	}
	if (fate == RAFTBLK_FATE_KEEP_UNANSWERED)
		fprintf(stderr, "The old copy on %s is kept, because the leader of shard %u does not "
			"answer. Run 'raftblk balance %s' again later.\n", path, shard, name);
	else if (fate != RAFTBLK_FATE_STAYS)
		fprintf(stderr, "Shard %u no longer lists the copy on %s. That copy %sis kept. If the shard "
			"was rescued without it, it may have newer data. To give it up, run 'raftblk down "
			"%s', 'lvremove %s' and 'raftblk up %s'.\n", shard, path,
			fate == RAFTBLK_FATE_KEEP_UNTOLD ? "has not heard so, and " : "", name, path,
			name);
	return EXIT_OK;
}

int fate_settle_all(struct site *site, const struct placement *p)
{
	u64 until = now_ms() + TOLD_MS;
	int ret = EXIT_OK;

	for (u32 shard = 1; shard <= site->root.shards && !ret; shard++)
		ret = fate_settle(site, shard, await_fate(site, &p->shard[shard], shard, until));
	return ret;
}

void fate_show_all(struct site *site, const struct placement *p)
{
	static const char *const kept[] = {
		[RAFTBLK_FATE_KEEP_UNTOLD] = "until that copy has heard that it was removed",
		[RAFTBLK_FATE_KEEP_UNANSWERED] = "until the leader answers",
		[RAFTBLK_FATE_KEEP_RESCUED] = "because the shard was rescued without it",
	};

	for (u32 shard = 1; shard <= p->shards; shard++) {
		enum raftblk_fate fate = fate_find(site, &p->shard[shard], shard);
		const char *path = site->lvm.lv[shard].path;

		if (frees(fate))
			printf("  shard %u: freeing %s\n", shard, path);
		else if (fate != RAFTBLK_FATE_STAYS)
			printf("  shard %u: keeping %s, %s\n", shard, path, kept[fate]);
	}
}
