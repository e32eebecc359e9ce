// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>

#include "../module/volume.h"
#include "../module/whole.h"
#include "catchup.h"
#include "facts.h"
#include "health.h"
#include "status_shards.h"
#include "table.h"

enum { SHARD, STATE, GOOD, LEADER, COPIES, HERE };

/* Lost and differing blocks are sums over the shards, so they do not count against the root. */
static void judge_groups(struct nl_volume *vol, struct raftblk_volume_verdict *v)
{
	struct raftblk_facts facts;

	facts_read(vol, &facts);
	facts.lost_blocks = facts.differ = false;
	facts_judge(vol, &facts, v);
}

void status_describe_shards(struct nl_volume *vol)
{
	struct raftblk_volume_verdict v;

	if (!vol->groups)
		return;
	judge_groups(vol, &v);
	for (const struct raftblk_group_verdict *g = &v.group[1]; g <= &v.group[v.shards]; g++) {
		struct nl_group *group = whole_group(vol, g->shard);

		field_set_text(group, state, health_states[raftblk_cause_grade(g->cause)].name);
		field_set_text(group, cause, health_cause(g->cause));
		field_set(group, good_copies, g->copies);
	}
	list_for_each(m, vol->members) {
		u32 copies = 0;

		list_for_each(group, vol->groups)
			copies += !!whole_holder(group, m->id);
		field_set(m, copies, copies);
	}
}

/* What to say after the name of machine @m, which has this @bit in @g-> */
static const char *remark(struct nl_volume *vol, const struct raftblk_group_verdict *g,
			  struct nl_member *m, u32 bit)
{
	if (facts_away(vol, m))
		return " (away)";
	if (g->behind & bit)
		return " (catching up)";
	if (!(g->good & bit))
		return g->answering & bit ? " (not up to date)" : " (does not answer)";
	if (g->cut & bit)
		return " (not reached)";
	if (!(g->new.machines & bit))
		return g->old.machines & bit ? " (leaving)" : " (new)";
	return "";
}

static void shard_row(struct table *t, struct nl_volume *vol, const struct raftblk_group_verdict *g)
{
	enum raftblk_grade grade = raftblk_cause_grade(g->cause);
	struct nl_group *group = whole_group(vol, g->shard);
	struct nl_copy *copy = &group->copy;
	const char *separator = "";
	u32 bit = 1;

	table_row(t, grade == RAFTBLK_GRADE_OK ? NULL : health_states[grade].color);
	table_add(t, SHARD, "%u", g->shard);
	table_add(t, STATE, "%s", health_states[grade].name);
	table_add(t, GOOD, "%u of %" PRIu64, g->copies, vol->copies);
	table_add(t, LEADER, "%s", g->leader ? "" : "-");
	list_for_each(m, vol->members) {
		if (g->leader == bit)
			table_add(t, LEADER, "%s", m->host);
		if (g->holders & bit) {
			table_add(t, COPIES, "%s%s%s", separator, m->host, remark(vol, g, m, bit));
			separator = ", ";
		}
		bit <<= 1;
	}
	if (g->strays)
		table_add(t, COPIES, "%s%u on removed machines", separator, g->strays);
	else if (!g->holders)
		table_add(t, COPIES, "not known");
	table_add(t, HERE, "%s%s", group->has.copy ? copy->path : "-", shard_is(copy, REMOVED) ?
		  " (removed)" : shard_is(copy, FAILED) ? " (stopped)" : "");
}

static void root_row(struct table *t, struct nl_volume *vol, enum raftblk_grade grade)
{
	struct nl_member *leader = member_find(vol, vol->leader);
	u32 up = 0;

	list_for_each(m, vol->members)
		up += !facts_away(vol, m);
	table_row(t, NULL);
	table_add(t, SHARD, "root");
	table_add(t, STATE, "%s", health_states[grade].name);
	table_add(t, GOOD, "%u of %zu", up, list_count(vol->members));
	table_add(t, LEADER, "%s", leader ? leader->host : "-");
	table_add(t, COPIES, "all machines");
	table_add(t, HERE, "%s", member_is_client(vol) ? "-" : vol->path);
}

void status_show_shards(struct nl_volume *vol)
{
	struct raftblk_volume_verdict v;
	struct table t;

	if (!vol->groups)
		return;
	t = TABLE("SHARD", "STATE", "GOOD", "LEADER", "COPIES", "HERE");
	judge_groups(vol, &v);
	root_row(&t, vol, v.root.grade);
	for (u32 shard = 1; shard <= v.shards; shard++)
		shard_row(&t, vol, &v.group[shard]);
	table_print(&t);
}

void status_show_copies(struct nl_volume *vol)
{
	char text[CATCHUP_TEXT];

	list_for_each(group, vol->groups) {
		struct nl_catchup shown = group->copy.catchup;

		shown.source = whole_machine(group, shown.source);
		if (group->copy.has.catchup)
			printf("  shard %" PRIu64 " %s\n", group->shard,
			       catchup_text(&shown, NODE_TEXT(vol, shown.source), text));
	}
}
