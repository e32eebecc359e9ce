// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../../kernel/core/replica/admin/verify.h"
#include "command.h"
#include "message.h"
#include "observe.h"
#include "pooled.h"
#include "volume.h"
#include "whole.h"

#define STRIPE_BYTES	(RAFTBLK_STRIPE_SECTORS * 512ULL)

struct nl_group *whole_group(struct nl_volume *vol, u32 shard)
{
	return list_find(vol->groups, shard, shard);
}

struct nl_holder *whole_holder(struct nl_group *group, u64 machine)
{
	struct nl_holder *found = NULL;

	list_for_each(holder, group->holders)
		if (holder->machine == machine && holder->id > or_zero(found, id))
			found = holder;
	return found;
}

u64 whole_machine(struct nl_group *group, u64 id)
{
	return or_zero(list_find(group->holders, id, id), machine);
}

/* ---- sums ---- */

#define add_up(sum, from, field)	field_set(sum, field, (sum)->field + (from)->field)

/* Does a counter count the device's requests?  Those after "errors" count the work of a copy. */
static bool counts_requests(const struct spec_attr *a)
{
	return a->number <= RAFTBLK_A_STATS_ERRORS;
}

static void add_counter(void *sum, const void *from, const struct spec_attr *a)
{
	spec_value(u64, sum, a) += spec_value(u64, from, a);
	spec_mark(sum, &spec_has(sum, a));
}

static void add_counters(struct nl_volume *vol, struct nl_volume *from, bool requests)
{
	struct nl_latency *latency = requests ? &from->write_latency : &from->log_latency;

	spec_for_each(a, &from->stats)
		if (counts_requests(a) == requests)
			add_counter(&vol->stats, &from->stats, a);
	spec_for_each(a, latency)
		add_counter(requests ? &vol->write_latency : &vol->log_latency, latency, a);
}

/* A shard's node ids are its own, so the traffic is counted for the member's machine. */
static void add_traffic(struct nl_volume *vol, struct nl_group *group, struct nl_volume *from)
{
	list_for_each(m, from->members) {
		struct nl_member *to = list_find(vol->members, id, whole_machine(group, m->id));

		if (!to || !to->has.tx_bytes)
			continue;
		to->tx_bytes += m->tx_bytes;
		to->rx_bytes += m->rx_bytes;
		to->tx_messages += m->tx_messages;
		to->rx_messages += m->rx_messages;
	}
}

/* ---- verify ---- */

/* What is one range in a shard is a range for each stripe in the volume. */
static void add_finding(struct nl_verify *sum, struct nl_volume *vol, u32 shard,
			struct nl_finding *f)
{
	u64 at = f->offset, end = at + f->bytes;

	field_add(sum, findings);
	while (at < end && list_count(sum->findings) < RAFTBLK_VERIFY_FINDINGS) {
		struct nl_finding *part = spec_append(&sum->findings, &spec_set_finding);
		u64 stripe = at / STRIPE_BYTES * vol->shards + shard - 1;

		field_set(part, node_id, whole_machine(whole_group(vol, shard), f->node_id));
		field_set(part, offset, stripe * STRIPE_BYTES + at % STRIPE_BYTES);
		field_set(part, bytes, min(end - at, STRIPE_BYTES - at % STRIPE_BYTES));
		field_set(part, mended, f->mended);
		field_set(part, shard, shard);
		at += part->bytes;
	}
}

void whole_add_verify(struct nl_verify *sum, struct nl_volume *vol, u32 shard,
		      struct nl_verify *verify)
{
	struct nl_number *number;

	field_set(sum, running, sum->running || verify->running);
	field_set(sum, status, sum->status ?: verify->status);
	add_up(sum, verify, done);
	add_up(sum, verify, total);
	add_up(sum, verify, differ);
	add_up(sum, verify, mended);
	add_up(sum, verify, skipped);
	add_up(sum, verify, in_part);
	add_up(sum, verify, metadata_damaged);
	add_up(sum, verify, metadata_mended);
	if (sum->running)
		sum->ended = sum->has.ended = 0;
	else if (!sum->has.ended || verify->ended < sum->ended)
		field_set(sum, ended, verify->ended);
	list_for_each(f, verify->findings)
		add_finding(sum, vol, shard, f);
	number = field_append(sum, shards, &spec_set_number);
	number->value = shard;
}

/* ---- groups ---- */

/* Move a field, if it is present.  @from gets the empty value of @to. */
#define take(to, from, field) do { \
	__auto_type empty = (to)->field; \
	if ((from)->has.field) \
		field_set(to, field, (from)->field); \
	(from)->field = empty; \
} while (0)

static void add_copy(struct nl_volume *vol, struct nl_group *group, struct nl_volume *copy)
{
	field_add(group, copy);
	take(&group->copy, copy, path);
	take(&group->copy, copy, node_id);
	take(&group->copy, copy, role);
	take(&group->copy, copy, term);
	take(&group->copy, copy, fault);
	take(&group->copy, copy, removed);
	take(&group->copy, copy, elsewhere);
	take(&group->copy, copy, disk_silent);
	take(&group->copy, copy, lost_blocks);
	take(&group->copy, copy, log_usage);
	take(&group->copy, copy, catchup);
	add_counters(vol, copy, false);
	add_traffic(vol, group, copy);
	if (shard_is(&group->copy, REMOVED))
		return;
	if (group->copy.has.lost_blocks)
		add_up(vol, &group->copy, lost_blocks);
	if (!copy->has.verify)
		return;
	field_add(vol, verify);
	whole_add_verify(&vol->verify, vol, group->shard, &copy->verify);
}

void whole_add(struct nl_volume *vol, struct nl_volume *overview, struct nl_volume *copy)
{
	struct nl_group *group = field_append(vol, groups, &spec_set_group);

	field_set(group, shard, list_count(vol->groups));
	field_set(group, size, or_zero(overview, size));
	if (overview) {
		take(group, overview, electing);
		take(group, overview, holders);
		if (overview->waiting > vol->waiting)
			field_set(vol, waiting, overview->waiting);
		add_counters(vol, overview, true);
		add_traffic(vol, group, overview);
	}
	field_add(group, holders);
	if (copy)
		add_copy(vol, group, copy);
}

/* A question makes a group renew its state.  So ask all of them before waiting for one. */
void whole_gather(struct nl *nl, struct nl_volume *vol)
{
	u64 asked = nl_now();

	for (int waits = 0; waits <= 1; waits++) {
		for (u32 shard = 1; shard <= vol->shards; shard++) {
			struct nl_volume *overview __put = NULL, *copy __put = NULL;
			const struct group *group = SHARD_GROUP(vol->name, shard);

			nl_get_since(nl, group, true, waits ? asked : 0, &overview);
			nl_get_since(nl, group, false, waits ? asked : 0, &copy);
			if (waits)
				whole_add(vol, overview, copy);
		}
	}
}

/* In a pool, a device may be a client beside its machine's copy.  Add what only the copy knows. */
static void add_bare_copies(struct nl *nl, struct nl_volume *volumes)
{
	struct nl_volume *all __put = NULL;

	list_for_each(vol, volumes) {
		if (!vol->has.pool || !member_is_client(vol) || (!all && nl_get_all(nl, &all)))
			continue;
		list_for_each(copy, all) {
			if (!copy->bare || own_is(copy, REMOVED) || strcmp(copy->uuid, vol->uuid))
				continue;
			take(vol, copy, catchup);
			take(vol, copy, verify);
			take(vol, copy, locks);
		}
	}
}

/* The verdict on its pool names it. */
static bool is_dead_view(const struct nl_volume *vol)
{
	return vol->has.pool && !vol->quorum && pooled_is_idle_view(vol->name, vol);
}

int whole_show(struct nl *nl, const struct group *group, struct nl_volume **volumes)
{
	int ret = nl_show_group(nl, group, volumes);

	if (!group)
		nl_drop(volumes, is_dead_view);
	list_for_each(vol, *volumes)
		whole_gather(nl, vol);
	add_bare_copies(nl, *volumes);
	return ret;
}
