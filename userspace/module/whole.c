// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../../kernel/core/replica/admin/verify.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "message.h"
#include "shard.h"
#include "whole.h"

#define STRIPE_BYTES	(RAFTBLK_STRIPE_SECTORS * 512ULL)

struct json_object *whole_group(struct json_object *vol, u32 shard)
{
	return j_find(j_get(vol, "groups"), "shard", shard);
}

struct json_object *whole_holder(struct json_object *group, u64 machine)
{
	struct json_object *holder, *found = NULL;

	j_for_each(holder, j_get(group, "holders"))
		if (j_u64(holder, "machine") == machine && j_u64(holder, "id") > j_u64(found, "id"))
			found = holder;
	return found;
}

/* ---- sums ---- */

static void add_up(struct json_object *sum, struct json_object *j, const char *key)
{
	if (sum && j_get(j, key))
		j_set_u64(sum, key, j_u64(sum, key) + j_u64(j, key));
}

static void take_max(struct json_object *vol, struct json_object *j, const char *key)
{
	if (j_u64(j, key) > j_u64(vol, key))
		j_set_u64(vol, key, j_u64(j, key));
}

/* Does a counter count the device's requests?  The others count the work of a copy. */
static bool counts_requests(const char *key)
{
	static const char *const keys[] = {
		"reads", "read_bytes", "writes", "write_bytes", "discards", "discard_bytes", "errors",
	};

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		if (!strcmp(key, keys[i]))
			return true;
	return false;
}

static void add_counters(struct json_object *vol, struct json_object *from, bool requests)
{
	const char *latency = requests ? "write_latency" : "log_latency";

	if (j_get(from, "stats")) {
		json_object_object_foreach(j_get(from, "stats"), key, value)
			if (value && counts_requests(key) == requests)
				add_up(j_get(vol, "stats"), j_get(from, "stats"), key);
	}
	if (j_get(from, latency)) {
		json_object_object_foreach(j_get(from, latency), key, value)
			if (value)
				add_up(j_get(vol, latency), j_get(from, latency), key);
	}
}

/* A shard's node ids are its own, so the traffic is counted for the member's machine. */
static void add_traffic(struct json_object *vol, struct json_object *group,
			struct json_object *from)
{
	static const char *const keys[] = { "tx_bytes", "rx_bytes", "tx_messages", "rx_messages" };
	struct json_object *m;

	j_for_each(m, j_get(from, "members")) {
		struct json_object *holder = j_find(j_get(group, "holders"), "id", j_u64(m, "id"));
		struct json_object *to = j_find(j_get(vol, "members"), "id", j_u64(holder, "machine"));

		for (size_t i = 0; j_get(to, keys[0]) && i < ARRAY_SIZE(keys); i++)
			add_up(to, m, keys[i]);
	}
}

/* ---- verify ---- */

/* What is one range in a shard is a range for each stripe in the volume. */
static void add_finding(struct json_object *sum, struct json_object *vol, u32 shard,
			struct json_object *f)
{
	struct json_object *holders = j_get(whole_group(vol, shard), "holders");
	u64 machine = j_u64(j_find(holders, "id", j_u64(f, "node_id")), "machine");
	u64 at = j_u64(f, "offset"), end = at + j_u64(f, "bytes");
	struct json_object *all = j_array(sum, "findings");

	while (at < end && json_object_array_length(all) < RAFTBLK_VERIFY_FINDINGS) {
		u64 stripe = at / STRIPE_BYTES * j_u64(vol, "shards") + shard - 1;
		u64 bytes = min(end - at, STRIPE_BYTES - at % STRIPE_BYTES);
		struct json_object *part = json_object_new_object();

		j_set_u64(part, "node_id", machine);
		j_set_u64(part, "offset", stripe * STRIPE_BYTES + at % STRIPE_BYTES);
		j_set_u64(part, "bytes", bytes);
		j_set_bool(part, "mended", j_bool(f, "mended"));
		j_set_u64(part, "shard", shard);
		json_object_array_add(all, part);
		at += bytes;
	}
}

void whole_add_verify(struct json_object *sum, struct json_object *vol, u32 shard,
		      struct json_object *verify)
{
	static const char *const keys[] = {
		"done", "total", "differ", "mended", "skipped", "in_part", "metadata_damaged",
		"metadata_mended",
	};
	struct json_object *f;

	j_set_bool(sum, "running", j_bool(sum, "running") || j_bool(verify, "running"));
	json_object_object_add(sum, "status",
			       json_object_new_int64(j_s64(sum, "status") ?: j_s64(verify, "status")));
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		j_set_u64(sum, keys[i], j_u64(sum, keys[i]) + j_u64(verify, keys[i]));
	if (j_bool(sum, "running"))
		json_object_object_del(sum, "ended");
	else if (!j_get(sum, "ended") || j_u64(verify, "ended") < j_u64(sum, "ended"))
		j_set_u64(sum, "ended", j_u64(verify, "ended"));
	j_for_each(f, j_get(verify, "findings"))
		add_finding(sum, vol, shard, f);
	json_object_array_add(j_array(sum, "shards"), json_object_new_uint64(shard));
}

/* ---- groups ---- */

static void take(struct json_object *to, struct json_object *from, const char *key)
{
	if (j_get(from, key))
		json_object_object_add(to, key, json_object_get(j_get(from, key)));
}

static void add_copy(struct json_object *vol, struct json_object *group, struct json_object *copy)
{
	static const char *const keys[] = {
		"path", "node_id", "role", "term", "fault", "removed", "elsewhere", "disk_silent",
		"lost_blocks", "log_usage", "catchup",
	};
	struct json_object *shown = json_object_new_object();

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		take(shown, copy, keys[i]);
	json_object_object_add(group, "copy", shown);
	add_counters(vol, copy, false);
	add_traffic(vol, group, copy);
	if (j_bool(copy, "removed"))
		return;
	add_up(vol, copy, "lost_blocks");
	if (!j_get(copy, "verify"))
		return;
	if (!j_get(vol, "verify"))
		json_object_object_add(vol, "verify", json_object_new_object());
	whole_add_verify(j_get(vol, "verify"), vol, j_u64(group, "shard"), j_get(copy, "verify"));
}

void whole_add(struct json_object *vol, struct json_object *overview, struct json_object *copy)
{
	struct json_object *groups = j_array(vol, "groups"), *group = json_object_new_object();

	json_object_array_add(groups, group);
	j_set_u64(group, "shard", json_object_array_length(groups));
	j_set_u64(group, "size", j_u64(overview, "size"));
	take(group, overview, "electing");
	take(group, overview, "holders");
	j_array(group, "holders");
	take_max(vol, overview, "waiting");
	add_counters(vol, overview, true);
	add_traffic(vol, group, overview);
	if (copy)
		add_copy(vol, group, copy);
}

/* Return the state of a shard that is not older than @since, or NULL. */
static struct json_object *get(struct nl *nl, const char *name, bool overview, u64 since)
{
	struct json_object *all, *state;

	if (nl_get_since(nl, name, overview, since, &all))
		return NULL;
	state = json_object_get(json_object_array_get_idx(all, 0));
	json_object_put(all);
	return state;
}

void whole_gather(struct nl *nl, struct json_object *vol)
{
	u32 shards = j_u64(vol, "shards");
	char name[SHARD_NAME];
	u64 asked = nl_now();

	/* A question makes a group renew its state.  So ask all of them before waiting for one. */
	for (u32 shard = 1; shard <= shards; shard++) {
		shard_name(j_str(vol, "name"), shard, name);
		json_object_put(get(nl, name, true, 0));
		json_object_put(get(nl, name, false, 0));
	}
	for (u32 shard = 1; shard <= shards; shard++) {
		struct json_object *overview, *copy;

		shard_name(j_str(vol, "name"), shard, name);
		overview = get(nl, name, true, asked);
		copy = get(nl, name, false, asked);
		whole_add(vol, overview, copy);
		json_object_put(overview);
		json_object_put(copy);
	}
}

int whole_show(struct nl *nl, const char *which, struct json_object **volumes)
{
	struct json_object *vol;
	int ret = nl_show(nl, which, volumes);

	if (ret)
		return ret;
	j_for_each(vol, *volumes)
		whole_gather(nl, vol);
	return EXIT_OK;
}
