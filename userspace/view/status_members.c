// SPDX-License-Identifier: GPL-2.0
/* The tables of members and of clients. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../lib/json.h"
#include "../lib/size.h"
#include "../module/volume.h"
#include "facts.h"
#include "group.h"
#include "status.h"
#include "table.h"

enum { NODE, HOST, ADDRESS, ROLE, STATE, LAST };

static bool is_connected(struct json_object *m)
{
	return j_bool(m, "connected_control") && j_bool(m, "connected_data");
}

/* A client knows only what the leader has told it. */
static const char *holder_state(struct json_object *vol, struct json_object *m)
{
	struct json_object *holder = j_find(j_get(vol, "holders"), "id", j_u64(m, "id"));

	if (group_machine_away(vol, m))
		return "does not answer";
	if (!j_bool(holder, "connected"))
		return "not connected here";
	if (j_bool(holder, "catching_up"))
		return "catching up";
	return j_bool(holder, "good") || !j_bool(vol, "quorum") ? "connected" : "not up to date";
}

static const char *member_state(struct json_object *vol, struct json_object *m)
{
	if (member_is_client(vol))
		return holder_state(vol, m);
	if (j_bool(m, "self") && j_s64(vol, "fault"))
		return j_bool(vol, "diskless") ? "this machine, without a disk" : "stopped";
	if (j_bool(m, "self") && j_bool(vol, "removed"))
		return "removed";
	if (j_bool(m, "self") && j_get(vol, "elsewhere"))
		return "runs elsewhere";
	if (j_bool(m, "self"))
		return j_get(vol, "catchup") ? "this machine, catching up" : "this machine";
	if (health_other_version(m))
		return "another version";
	if (j_get(m, "away"))
		return "does not answer";
	if (facts_troubles(m) & RAFTBLK_TROUBLE_DISK_HANGS)
		return "disk does not answer";
	if (facts_troubles(m) & (RAFTBLK_TROUBLE_STALLED | RAFTBLK_TROUBLE_DEAF))
		return "stores nothing";
	if (is_connected(m))
		return j_bool(m, "incomplete") ? "catching up" : "connected";
	return "not connected here";
}

/* Show entries, bytes and seconds, as far as they are known. */
static void add_behind(struct table *t, struct json_object *m)
{
	u64 ms = j_u64(m, "lag_time");
	char size[16];

	/* Whatever its log has, this must not look like a copy to rely on. */
	if (j_bool(m, "incomplete")) {
		table_add(t, LAST, "not complete");
		return;
	}
	if (!j_u64(m, "lag")) {
		table_add(t, LAST, j_get(m, "lag") ? "up to date" : "-");
		return;
	}
	if (facts_troubles(m) & RAFTBLK_TROUBLE_BEHIND)
		table_add(t, LAST, "more than the log has");
	else
		table_add(t, LAST, "%" PRIu64 " entries", j_u64(m, "lag"));
	if (j_get(m, "lag_bytes"))
		table_add(t, LAST, ", %s", format_size(j_u64(m, "lag_bytes"), size));
	if (ms < 10000)
		table_add(t, LAST, ", %" PRIu64 ".%" PRIu64 " s", ms / 1000, ms / 100 % 10);
	else
		table_add(t, LAST, ", %" PRIu64 " s", ms / 1000);
}

/* Also mention that it is a witness while it does not vote yet, or will soon no longer vote. */
static void add_part(struct table *t, struct json_object *m)
{
	const char *part = member_part(m);
	bool other = member_has_flag(m, "witness") && strcmp(part, "witness");

	table_add(t, ROLE, "%s%s", part, other ? " (witness)" : "");
	if (j_u64(m, "replaces"))
		table_add(t, ROLE, ", will replace node %" PRIu64, j_u64(m, "replaces"));
}

static const char *member_right(struct json_object *vol, struct json_object *m)
{
	if (j_bool(m, "fenced"))
		return " fenced";
	if (member_is_client(vol) ? j_u64(m, "id") != j_u64(vol, "owner") : !member_writes(vol, m))
		return "";
	return j_bool(vol, "shared") ? " writer" : " owner";
}

static void member_row(struct table *t, struct json_object *vol, struct json_object *m)
{
	struct json_object *addr = j_get(m, "address");
	const char *ip = j_str(addr, "ip");
	u64 id = j_u64(m, "id");

	table_row(t, group_machine_away(vol, m) ? "red" : j_bool(m, "self") ? "bold" : NULL);
	table_add(t, NODE, "%" PRIu64 "%s%s", id, id == j_u64(vol, "leader") ? " leader" : "",
		  member_right(vol, m));
	table_add(t, HOST, "%s", j_str(m, "host"));
	table_add(t, ADDRESS, strchr(ip, ':') ? "[%s]:%" PRIu64 : "%s:%" PRIu64, ip,
		  j_u64(addr, "port"));
	add_part(t, m);
	table_add(t, STATE, "%s", member_state(vol, m));
	if (j_get(vol, "groups"))
		table_add(t, LAST, "%" PRIu64, j_u64(m, "copies"));
	else
		add_behind(t, m);
}

void status_show_members(struct json_object *vol)
{
	const char *last = j_get(vol, "groups") ? "COPIES" : member_is_client(vol) ? NULL : "BEHIND";
	const char *const head[] = { "NODE", "HOST", "ADDRESS", "ROLE", "STATE", last, NULL };
	struct json_object *m;
	struct table t;

	table_init(&t, head);
	j_for_each(m, j_get(vol, "members"))
		member_row(&t, vol, m);
	table_print(&t);
}

void status_show_clients(struct json_object *vol)
{
	static const char *const head[] = { "CLIENT", "NODE", "STATE", NULL };
	struct json_object *client;
	struct table t;

	if (!j_get(vol, "clients"))
		return;
	table_init(&t, head);
	j_for_each(client, j_get(vol, "clients")) {
		table_row(&t, NULL);
		table_add(&t, 0, "%s", j_str(client, "name"));
		table_add(&t, 1, "%" PRIu64 "%s", j_u64(client, "id"), member_right(vol, client));
		table_add(&t, 2, j_bool(client, "connected") ? "connected" :
			  j_get(client, "public_key") ? "not connected here" : "has not attached yet");
	}
	table_print(&t);
}
