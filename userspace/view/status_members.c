// SPDX-License-Identifier: GPL-2.0
/* The tables of members and of clients. */
#include <inttypes.h>
#include <string.h>

#include "../lib/size.h"
#include "../module/volume.h"
#include "facts.h"
#include "status.h"
#include "table.h"

enum { NODE, HOST, ADDRESS, ROLE, STATE, LAST };

/* A client knows only what the leader has told it. */
static const char *holder_state(struct nl_volume *vol, struct nl_member *m)
{
	struct nl_holder *holder = list_find(vol->holders, id, m->id);

	if (!holder || facts_away(vol, m))
		return "does not answer";
	if (!holder->connected)
		return "not connected here";
	if (holder->catching_up)
		return "catching up";
	return holder->good || !vol->quorum ? "connected" : "not up to date";
}

static const char *member_state(struct nl_volume *vol, struct nl_member *m)
{
	u32 troubles = observe_member(vol, m).troubles;

	if (member_is_client(vol))
		return holder_state(vol, m);
	if (m->self && own_is(vol, FAILED))
		return vol->diskless ? "this machine, without a disk" : "stopped";
	if (m->self && own_is(vol, REMOVED))
		return "removed";
	if (m->self && observe_own(vol) == RAFTBLK_COPY_SUPERSEDED)
		return "runs elsewhere";
	if (m->self)
		return vol->has.catchup ? "this machine, catching up" : "this machine";
	if (health_other_version(m))
		return "another version";
	if (m->has.away)
		return "does not answer";
	if (troubles & RAFTBLK_TROUBLE_DISK_HANGS)
		return "disk does not answer";
	if (troubles & (RAFTBLK_TROUBLE_STALLED | RAFTBLK_TROUBLE_DEAF))
		return "stores nothing";
	if (m->connected_control && m->connected_data)
		return m->incomplete ? "catching up" : "connected";
	return "not connected here";
}

/* Show entries, bytes and seconds, as far as they are known. */
static void add_behind(struct table *t, struct nl_volume *vol, struct nl_member *m)
{
	u64 ms = m->lag_time;

	/* Whatever its log has, this must not look like a copy to rely on. */
	if (m->incomplete) {
		table_add(t, LAST, "not complete");
		return;
	}
	if (m->rests) {
		table_add(t, LAST, "rests");
		return;
	}
	if (!m->lag) {
		table_add(t, LAST, m->has.lag ? "up to date" : "-");
		return;
	}
	if (observe_member(vol, m).troubles & RAFTBLK_TROUBLE_BEHIND)
		table_add(t, LAST, "more than the log has");
	else
		table_add(t, LAST, "%" PRIu64 " entries", m->lag);
	if (m->has.lag_bytes)
		table_add(t, LAST, ", %s", SIZE_TEXT(m->lag_bytes));
	if (ms < 10000)
		table_add(t, LAST, ", %" PRIu64 ".%" PRIu64 " s", ms / 1000, ms / 100 % 10);
	else
		table_add(t, LAST, ", %" PRIu64 " s", ms / 1000);
}

/* Also mention that it is a witness while it does not vote yet, or will soon no longer vote. */
static void add_part(struct table *t, struct nl_volume *vol, struct nl_member *m)
{
	const char *part = member_part(m);
	bool other = member_has_flag(m, RAFTBLK_MEMBER_WITNESS) && strcmp(part, "witness");

	table_add(t, ROLE, "%s%s", part, other ? " (witness)" : "");
	if (m->replaces)
		table_add(t, ROLE, ", will replace %s", NODE_TEXT(vol, m->replaces));
}

static const char *node_right(struct nl_volume *vol, u64 id, bool fenced, bool writes)
{
	if (fenced)
		return " fenced";
	if (member_is_client(vol) ? id != vol->owner : !writes)
		return "";
	return vol->shared ? " writer" : " owner";
}

static void member_row(struct table *t, struct nl_volume *vol, struct nl_member *m)
{
	struct nl_address *addr = &m->address;
	const char *ip = addr->ip;
	u64 id = m->id;

	table_row(t, facts_away(vol, m) ? "red" : m->self ? "bold" : NULL);
	/* In a volume of a pool, the id may be that of another machine in the pool. */
	if (!vol->has.pool)
		table_add(t, NODE, "%" PRIu64, id);
	table_add(t, HOST, "%s", m->host);
	table_add(t, vol->has.pool ? HOST : NODE, "%s%s", id == vol->leader ? " leader" : "",
		  node_right(vol, id, m->fenced, member_writes(vol, m)));
	table_add(t, ADDRESS, strchr(ip, ':') ? "[%s]:%" PRIu64 : "%s:%" PRIu64, ip, addr->port);
	add_part(t, vol, m);
	table_add(t, STATE, "%s", member_state(vol, m));
	if (observe_member(vol, m).troubles & RAFTBLK_TROUBLE_DISK_SLOW)
		table_add(t, STATE, ", disk too slow to lead");
	if (vol->groups)
		table_add(t, LAST, "%" PRIu64, m->copies);
	else
		add_behind(t, vol, m);
}

void status_show_members(struct nl_volume *vol)
{
	const char *last = vol->groups ? "COPIES" : member_is_client(vol) ? NULL : "BEHIND";
	struct table t = TABLE(vol->has.pool ? "" : "NODE", "HOST", "ADDRESS", "ROLE", "STATE", last);

	list_for_each(m, vol->members)
		member_row(&t, vol, m);
	table_print(&t);
}

void status_show_clients(struct nl_volume *vol)
{
	struct table t;

	if (!vol->clients)
		return;
	t = TABLE("CLIENT", "NODE", "STATE");
	list_for_each(client, vol->clients) {
		table_row(&t, NULL);
		table_add(&t, 0, "%s", client->id < RAFTBLK_MACHINE_IDS ? client->name :
			  USER_TEXT(vol, client->id));
		table_add(&t, 1, "%" PRIu64 "%s", client->id,
			  node_right(vol, client->id, client->fenced, client->writes));
		table_add(&t, 2, client->connected ? "connected" :
			  client->has.public_key || vol->has.pool ? "not connected here" :
			  "has not attached yet");
	}
	table_print(&t);
}
