// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>

#include "../lib/json.h"
#include "../module/volume.h"
#include "../module/whole.h"
#include "catchup.h"
#include "group.h"
#include "health.h"
#include "status_shards.h"
#include "table.h"

enum { SHARD, STATE, GOOD, LEADER, COPIES, HERE };

void status_describe_shards(struct json_object *vol)
{
	struct json_object *j, *m;
	struct group g;

	if (!j_get(vol, "groups"))
		return;
	j_for_each(j, j_get(vol, "groups")) {
		group_read(vol, j, &g);
		j_set_str(j, "state", health_name(health_grade(g.cause)));
		j_set_str(j, "cause", health_cause(g.cause));
		j_set_u64(j, "good_copies", group_copies(&g));
	}
	j_for_each(m, j_get(vol, "members")) {
		u32 copies = 0;

		j_for_each(j, j_get(vol, "groups"))
			copies += !!whole_holder(j, j_u64(m, "id"));
		j_set_u64(m, "copies", copies);
	}
}

/* What to say after the name of machine @m, which has this @bit in @g. */
static const char *remark(struct json_object *vol, const struct group *g, struct json_object *m,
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

static void shard_row(struct table *t, struct json_object *vol, struct json_object *j)
{
	struct json_object *m, *copy = j_get(j, "copy");
	const char *separator = "";
	enum raftblk_grade grade;
	struct group g;
	u32 bit = 1;

	group_read(vol, j, &g);
	grade = health_grade(g.cause);
	table_row(t, grade == RAFTBLK_GRADE_OK ? NULL : health_color(grade));
	table_add(t, SHARD, "%u", g.shard);
	table_add(t, STATE, "%s", health_name(grade));
	table_add(t, GOOD, "%u of %" PRIu64, group_copies(&g), j_u64(vol, "copies"));
	table_add(t, LEADER, "%s", g.leader ? "" : "-");
	j_for_each(m, j_get(vol, "members")) {
		if (g.leader == bit)
			table_add(t, LEADER, "%s", j_str(m, "host"));
		if (g.holders & bit) {
			table_add(t, COPIES, "%s%s%s", separator, j_str(m, "host"), remark(vol, &g, m, bit));
			separator = ", ";
		}
		bit <<= 1;
	}
	if (g.strays)
		table_add(t, COPIES, "%s%u on removed machines", separator, g.strays);
	else if (!g.holders)
		table_add(t, COPIES, "not known");
	table_add(t, HERE, "%s%s", copy ? j_str(copy, "path") : "-", j_bool(copy, "removed") ?
		  " (removed)" : j_s64(copy, "fault") ? " (stopped)" : "");
}

static void root_row(struct table *t, struct json_object *vol)
{
	struct json_object *m, *leader = member_find(vol, j_u64(vol, "leader"));
	u32 all = 0, up = 0;

	j_for_each(m, j_get(vol, "members")) {
		all++;
		up += !group_machine_away(vol, m);
	}
	table_row(t, NULL);
	table_add(t, SHARD, "root");
	table_add(t, STATE, "%s", health_name(health_root(vol)));
	table_add(t, GOOD, "%u of %u", up, all);
	table_add(t, LEADER, "%s", leader ? j_str(leader, "host") : "-");
	table_add(t, COPIES, "all machines");
	table_add(t, HERE, "%s", member_is_client(vol) ? "-" : j_str(vol, "path"));
}

void status_show_shards(struct json_object *vol)
{
	static const char *const head[] = { "SHARD", "STATE", "GOOD", "LEADER", "COPIES", "HERE", NULL };
	struct json_object *j;
	struct table t;

	if (!j_get(vol, "groups"))
		return;
	table_init(&t, head);
	root_row(&t, vol);
	j_for_each(j, j_get(vol, "groups"))
		shard_row(&t, vol, j);
	table_print(&t);
}

void status_show_copies(struct json_object *vol)
{
	char text[CATCHUP_TEXT];
	struct json_object *j;

	j_for_each(j, j_get(vol, "groups")) {
		struct json_object *catchup = j_get(j_get(j, "copy"), "catchup");
		struct json_object *source = j_find(j_get(j, "holders"), "id", j_u64(catchup, "source"));
		struct json_object *shown = NULL;

		if (!catchup || json_object_deep_copy(catchup, &shown, NULL))
			continue;
		j_set_u64(shown, "source", j_u64(source, "machine"));
		printf("  shard %" PRIu64 " %s\n", j_u64(j, "shard"), catchup_text(shown, text));
		json_object_put(shown);
	}
}
