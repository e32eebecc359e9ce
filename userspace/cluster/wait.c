// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/terminal.h"
#include "../module/observe.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "wait.h"

#define LEADER_WAIT_MS	20000
#define STALL_MS	60000
#define POLL_MS		100

static int check_works(struct nl_volume *vol, const char *name)
{
	if (own_is(vol, REMOVED))
		return fail(REFUSED(NOT_MEMBER), "%s: this member was removed from the volume; 'raftblk status' "
			    "says what to do", name);
	if (observe_own(vol) == RAFTBLK_COPY_SUPERSEDED)
		return fail(EXIT_ERROR, "%s: this member was also started on another machine; 'raftblk "
			    "status' says what to do", name);
	if (own_is(vol, FAILED))
		return fail(REFUSED(DAMAGED), "%s: this member has stopped; 'raftblk status' says why, and what to do",
			    name);
	return EXIT_OK;
}

int member_wait_leader(struct nl *nl, const char *name)
{
	for (u64 until = now_ms() + LEADER_WAIT_MS; now_ms() < until; usleep(POLL_MS * 1000)) {
		struct nl_volume *vol __put = NULL;
		int ret = nl_show(nl, name, &vol);

		if (!ret && member_hands_over(vol))
			continue;
		ret = ret ?: check_works(vol, name);
		if (ret || vol->leader)
			return ret;
	}
	return fail(EXIT_TIMEOUT, "%s is up, but has no leader yet; 'raftblk status %s' shows why",
		    name, name);
}

u64 member_seen(struct nl_volume *vol)
{
	struct nl_catchup *catchup = &vol->catchup;

	return vol->last + vol->applied + catchup->done + catchup->received;
}

/*
 * Show the progress of the data area first, if the member is that far behind, and then of
 * the log.
 */
static void show_progress(struct nl_volume *vol)
{
	struct nl_catchup *catchup = &vol->catchup;

	if (catchup->done < catchup->total)
		progress_show("catching up, data", catchup->done, catchup->total, true);
	else
		progress_show("catching up, entries", vol->applied,
			      max(vol->commit, vol->last), false);
}

static bool is_voter(struct nl_volume *vol)
{
	return member_has_flag(member_self(vol), RAFTBLK_MEMBER_NEW) && vol->leader && vol->commit;
}

/*
 * A permanent learner has joined when it lacks only entries of the last second.  After an election
 * the leader knows this only for as long as it has led, so it must stay so.
 */
#define LEVEL_MS	1000
#define LEVEL_LOOKS	(3 * LEVEL_MS / POLL_MS)

static bool is_level(struct nl_volume *vol)
{
	struct nl_member *self = member_self(vol);

	return self && !member_has_flag(self, RAFTBLK_MEMBER_PROMOTE) && !self->has.replaces &&
	       !vol->has.catchup && self->has.lag && self->lag_time < LEVEL_MS;
}

/* Has this new copy of a shard caught up without some blocks? */
static bool lacks_blocks(const struct group *group, struct nl_volume *vol)
{
	return group->shard && vol->lost_blocks && !vol->has.catchup &&
	       or_zero(member_self(vol), replaces);
}

/* Ask the leader whether it keeps the old copy for those.  Unforced, it removes nothing. */
static int settle_blocks(struct nl *nl, const struct group *group, struct nl_volume *vol,
			 enum lost_blocks_choice choice)
{
	if (ask_removal(nl, group, member_self(vol)->replaces, 0, choice) != -ENODATA)
		return EXIT_OK;
	progress_end();
	return fail(REFUSED(LAST_COPY), "%s keeps its old copy, because the new one here lacks %llu block%s of "
		    "4 KiB, from byte %llu of the shard on. The old copy leaves by itself when it has sent "
		    "those blocks, or when they are written again. 'raftblk balance %s --force' on this "
		    "machine gives them up", GROUP_TEXT(group), (unsigned long long)vol->lost_blocks,
		    vol->lost_blocks == 1 ? "" : "s", (unsigned long long)vol->first_lost, group->root);
}

int member_wait_joined(struct nl *nl, const struct group *group)
{
	return member_wait_replaced(nl, group, KEEP_BLOCKS);
}

int member_wait_replaced(struct nl *nl, const struct group *group, enum lost_blocks_choice choice)
{
	const char *name = GROUP_TEXT(group);
	u64 moved_at = now_ms(), last_seen = 0;
	u32 level = 0, lacking = 0;

	while (now_ms() - moved_at < STALL_MS) {
		struct nl_volume *vol __put = NULL;
		int ret = nl_show_group(nl, group, &vol) ?: check_works(vol, name);

		if (!ret) {
			level = is_level(vol) ? level + 1 : 0;
			show_progress(vol);
		}
		if (ret || level == LEVEL_LOOKS || is_voter(vol)) {
			progress_end();
			return ret;
		}
		lacking = lacks_blocks(group, vol) ? lacking + 1 : 0;
		if (lacking && !(lacking % LEVEL_LOOKS))
			ret = settle_blocks(nl, group, vol, choice);
		if (ret)
			return ret;
		if (member_seen(vol) != last_seen)
			moved_at = now_ms();
		last_seen = member_seen(vol);
		usleep(POLL_MS * 1000);
	}
	return fail(EXIT_TIMEOUT, "%s is up, but this member has not caught up, and has made no progress "
		    "for a minute. It goes on trying; 'raftblk status %s' shows which members it can reach",
		    name, name);
}
