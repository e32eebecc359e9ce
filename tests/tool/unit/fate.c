// SPDX-License-Identifier: GPL-2.0
/*
 * The rule that frees a shard's copy, with all of its inputs.  The module and the disk are models,
 * so the test also covers how the tool observes them.
 */
#include <errno.h>
#include <string.h>

#include "../../../userspace/cluster/ask.h"
#include "../../../userspace/module/message.h"
#include "../../../userspace/module/shard.h"
#include "../../../userspace/shard/fate.h"
#include "unit.h"

#define SELF	2
#define COPY	7

/* One case.  Each field is a digit of its number, and has the base in bases[]. */
static struct world {
	u8 has_lv, blank, led, listing, up, removed, fault, elsewhere, silent_disk, flags, entries;
	u8 leader;
} w;
static const u8 bases[sizeof(w)] = { 2, 2, 2, 3, 2, 2, 2, 2, 2, 4, 2, 3 };

enum { LEADER_SILENT, LEADER_GOES_ON, LEADER_RESCUED };

static bool next_case(void)
{
	u8 *digit = (u8 *)&w;

	for (u32 i = 0; i < sizeof(w); i++) {
		if (++digit[i] < bases[i])
			return true;
		digit[i] = 0;
	}
	return false;
}

int __wrap_shard_copy(struct nl *nl, const char *name, u32 shard, struct nl_volume **copy)
{
	struct nl_member *self;

	(void)nl, (void)name, (void)shard;
	if (!w.up)
		return -ENODEV;
	*copy = spec_new(&spec_set_volume);
	(*copy)->removed = w.removed;
	(*copy)->fault = w.fault ? -EIO : 0;
	(*copy)->has.elsewhere = w.elsewhere;
	(*copy)->disk_silent = w.silent_disk * 60000;
	(*copy)->last = w.entries;
	self = field_append(*copy, members, &spec_set_member);
	self->id = COPY;
	self->self = true;
	self->flags = (w.flags & 1 ? RAFTBLK_MEMBER_OLD : 0) |
		      (w.flags & 2 ? RAFTBLK_MEMBER_NEW : 0);
	return 0;
}

int __wrap_ask_members_of(struct nl *nl, const struct group *group, struct raftblk_config *config)
{
	(void)nl, (void)group;
	*config = (struct raftblk_config){ .next_id = COPY + 2 };
	if (w.leader == LEADER_RESCUED)
		raftblk_config_skip_ids(config, 1);
	return w.leader == LEADER_SILENT ? -ETIMEDOUT : 0;
}

bool __wrap_site_copy_is_blank(const struct site *site, u32 shard)
{
	(void)site, (void)shard;
	return w.blank;
}

static enum raftblk_fate fate_now(void)
{
	static struct site site = { .root.node_id = SELF };
	struct shard s = { .nr = 1, .holder = { { .id = 1, .machine = 1, .leads = w.led } } };

	strcpy(site.lvm.lv[1].path, w.has_lv ? "/dev/vg/s1" : "");
	if (w.listing != RAFTBLK_LISTS_NOTHING)
		s.holder[s.nr++] = (struct holder){
			.id = COPY, .machine = SELF, .arrives = w.listing == RAFTBLK_LISTS_LEARNER,
		};
	return fate_find(&site, &s, 1);
}

/* The rule of release 0.4 */
static bool freed_before(void)
{
	if (!w.has_lv)
		return false;
	if (w.led && w.up && w.removed)
		return (!w.flags && !w.entries) || w.leader == LEADER_GOES_ON;
	return w.led && w.listing != RAFTBLK_LISTS_VOTER && w.blank;
}

void test_fate(void)
{
	bool no_more = true, no_less = true, ends = true, empty_voter = true, silent = true;
	u32 freed = 0;

	do {
		enum raftblk_fate fate = fate_now();
		bool frees = fate == RAFTBLK_FATE_FREE_BLANK || fate == RAFTBLK_FATE_FREE_REMOVED;
		bool has_data = w.up && (w.flags || w.entries);
		/* No module says both of a copy, and it starts none without a superblock. */
		bool odd = w.up && ((w.removed && w.elsewhere) || w.blank);

		freed += frees;
		no_more &= !frees || freed_before();
		no_less &= frees || !freed_before() || odd;
		ends &= fate != RAFTBLK_FATE_ASK_LEADER;
		empty_voter &= !(frees && w.up && w.flags && w.leader == LEADER_RESCUED);
		silent &= !(frees && has_data && w.leader == LEADER_SILENT);
	} while (next_case());
	check(no_more, "fate: no copy is freed that release 0.4 kept");
	check(no_less && freed, "fate: each copy is freed that release 0.4 freed");
	check(ends, "fate: the leader is asked whenever its answer matters");
	check(empty_voter, "fate: a voter is kept after a rescue, even if it has no entries");
	check(silent, "fate: a copy that may have data is kept while the leader is silent");
}
