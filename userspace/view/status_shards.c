// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>

#include "../module/volume.h"
#include "../module/whole.h"
#include "catchup.h"
#include "group.h"
#include "health.h"
#include "status_shards.h"
#include "table.h"

enum { SHARD, STATE, GOOD, LEADER, COPIES, HERE };

void status_describe_shards(struct nl_volume *vol)
{
	struct group g;

	if (!vol->groups)
		return;
	list_for_each(group, vol->groups) {
		group_read(vol, group, &g);
		field_set_text(group, state, health_name(health_grade(g.cause)));
		field_set_text(group, cause, health_cause(g.cause));
		field_set(group, good_copies, group_copies(&g));
	}
	list_for_each(m, vol->members) {
		u32 copies = 0;

		list_for_each(group, vol->groups)
			copies += !!whole_holder(group, m->id);
		field_set(m, copies, copies);
	}
}

/* What to say after the name of machine @m, which has this @bit in @g. */
static const char *remark(struct nl_volume *vol, const struct group *g, struct nl_member *m,
			  u32 bit)
{
	if (group_machine_away(vol, m))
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

static void shard_row(struct table *t, struct nl_volume *vol, struct nl_group *group)
{
	struct nl_copy *copy = &group->copy;
	const char *separator = "";
	enum raftblk_grade grade;
	struct group g;
	u32 bit = 1;

	group_read(vol, group, &g);
	grade = health_grade(g.cause);
	table_row(t, grade == RAFTBLK_GRADE_OK ? NULL : health_color(grade));
	table_add(t, SHARD, "%u", g.shard);
	table_add(t, STATE, "%s", health_name(grade));
	table_add(t, GOOD, "%u of %" PRIu64, group_copies(&g), vol->copies);
	table_add(t, LEADER, "%s", g.leader ? "" : "-");
	list_for_each(m, vol->members) {
		if (g.leader == bit)
			table_add(t, LEADER, "%s", m->host);
		if (g.holders & bit) {
			table_add(t, COPIES, "%s%s%s", separator, m->host, remark(vol, &g, m, bit));
			separator = ", ";
		}
		bit <<= 1;
	}
	if (g.strays)
		table_add(t, COPIES, "%s%u on removed machines", separator, g.strays);
	else if (!g.holders)
		table_add(t, COPIES, "not known");
	table_add(t, HERE, "%s%s", group->has.copy ? copy->path : "-", copy->removed ?
		  " (removed)" : copy->fault ? " (stopped)" : "");
}

static void root_row(struct table *t, struct nl_volume *vol)
{
	struct nl_member *leader = member_find(vol, vol->leader);
	u32 all = 0, up = 0;

	list_for_each(m, vol->members) {
		all++;
		up += !group_machine_away(vol, m);
	}
	table_row(t, NULL);
	table_add(t, SHARD, "root");
	table_add(t, STATE, "%s", health_name(health_root(vol)));
	table_add(t, GOOD, "%u of %u", up, all);
	table_add(t, LEADER, "%s", leader ? leader->host : "-");
	table_add(t, COPIES, "all machines");
	table_add(t, HERE, "%s", member_is_client(vol) ? "-" : vol->path);
}

void status_show_shards(struct nl_volume *vol)
{
	static const char *const head[] = { "SHARD", "STATE", "GOOD", "LEADER", "COPIES", "HERE", NULL };
	struct table t;

	if (!vol->groups)
		return;
	table_init(&t, head);
	root_row(&t, vol);
	list_for_each(group, vol->groups)
		shard_row(&t, vol, group);
	table_print(&t);
}

void status_show_copies(struct nl_volume *vol)
{
	char text[CATCHUP_TEXT];

	list_for_each(group, vol->groups) {
		struct nl_catchup shown = group->copy.catchup;

		shown.source = whole_machine(group, shown.source);
		if (group->copy.has.catchup)
			printf("  shard %" PRIu64 " %s\n", group->shard, catchup_text(&shown, text));
	}
}
