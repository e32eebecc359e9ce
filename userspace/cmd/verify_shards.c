// SPDX-License-Identifier: GPL-2.0
/*
 * verify of a volume with shards.  A shard is compared by its leader.  So this machine leads each
 * shard for a while of which it has a copy, and says where to do the others.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../cluster/ask.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../module/command.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "../module/whole.h"
#include "verify.h"

#define LEAD_MS		2000	/* after a transfer, for this machine's copy to take over */

/**
 * struct run - one run of the command
 * @vol: with its "groups"
 * @rewrite: the machine of --rewrite, or 0
 * @wanted: the shards that the command is about
 * @planned: those of them that this machine can compare
 * @begun: those whose comparison it has begun
 * @sum: the results so far
 */
struct run {
	struct nl *nl;
	const struct args *a;
	struct json_object *vol;
	const char *name;
	u32 rewrite;
	u64 wanted, planned, begun;
	struct json_object *sum;
};

#define for_each_shard(shard, set) \
	for (u32 shard = 1; shard <= RAFTBLK_MAX_SHARDS; shard++) if ((set) & shard_bit(shard))

/* Could the copy on @machine lead the group? */
static bool can_lead(struct json_object *group, u64 machine)
{
	return member_has_flag(whole_holder(group, machine), "new");
}

static void plan(struct run *r)
{
	struct json_object *group;

	j_for_each(group, j_get(r->vol, "groups")) {
		struct json_object *copy = j_get(group, "copy");
		u64 bit = shard_bit(j_u64(group, "shard"));

		if (r->rewrite && !whole_holder(group, r->rewrite))
			continue;
		r->wanted |= bit;
		if (r->a->opt[OPT_IF_LEADER] ? !strcmp(j_str(copy, "role"), "leader") :
		    copy && can_lead(group, j_u64(r->vol, "node_id")))
			r->planned |= bit;
	}
}

static u64 bytes_of(const struct run *r, u64 set)
{
	u64 bytes = 0;

	for_each_shard(shard, set)
		bytes += j_u64(whole_group(r->vol, shard), "size");
	return bytes;
}

static int transfer(struct run *r, const char *name, u32 to)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TRANSFER, .to = to };
	int err = ask_change(r->nl, name, &c);

	return err == -EALREADY ? 0 : err;
}

/* Begin to compare a shard.  Set @leader to the member that has led it, if that is another one. */
static int begin(struct run *r, u32 shard, const char *name, u32 *leader)
{
	struct json_object *group = whole_group(r->vol, shard), *copy;
	u32 rewrite = j_u64(whole_holder(group, r->rewrite), "id"), self;
	bool repair = r->a->opt[OPT_REPAIR];
	int err = nl_verify(r->nl, name, repair, rewrite);
	u64 until;

	if (err != -EREMOTE || r->a->opt[OPT_IF_LEADER])
		return err;
	err = shard_copy(r->nl, r->name, shard, &copy);
	if (err)
		return err;
	*leader = j_u64(copy, "leader");
	self = j_u64(copy, "node_id");
	json_object_put(copy);
	err = transfer(r, name, self);
	if (err) {
		*leader = 0;
		return err;
	}
	until = now_ms() + LEAD_MS;
	while ((err = nl_verify(r->nl, name, repair, rewrite)) == -EREMOTE && now_ms() < until)
		usleep(20000);
	return err;
}

static int compare(struct run *r, u32 shard)
{
	u64 before = r->planned & (shard_bit(shard) - 1);
	struct json_object *verify = NULL;
	char name[SHARD_NAME];
	u32 leader = 0;
	int err = begin(r, shard, shard_name(r->name, shard, name), &leader), ret = EXIT_OK;

	if (err && (err != -EREMOTE || !r->a->opt[OPT_IF_LEADER]))
		ret = fail(code_of(-err), "%s: shard %u is left out: %s", r->name, shard, r->nl->error);
	if (!err)
		r->begun |= shard_bit(shard);
	if (!err && r->a->opt[OPT_NO_WAIT])
		return EXIT_OK;
	if (!err)
		verify = verify_await(r->nl, name, bytes_of(r, before),
				      bytes_of(r, r->planned & ~before & ~shard_bit(shard)));
	if (verify)
		whole_add_verify(r->sum, r->vol, shard, verify);
	else if (!err)
		ret = EXIT_ERROR;
	json_object_put(verify);
	/* A leader does all reads of its shard, so they should stay spread over the machines. */
	if (leader && transfer(r, name, leader))
		fprintf(stderr, "This machine may go on leading shard %u: %s\n", shard, r->nl->error);
	return ret;
}

/* The other machine that can compare the most of @left.  Set @set to those shards. */
static struct json_object *best_machine(const struct run *r, u64 left, u64 *set)
{
	struct json_object *m, *best = NULL;

	*set = 0;
	j_for_each(m, j_get(r->vol, "members")) {
		u64 id = j_u64(m, "id"), has = 0;

		for_each_shard(shard, left)
			has |= can_lead(whole_group(r->vol, shard), id) ? shard_bit(shard) : 0;
		if (j_bool(m, "self") || j_get(m, "away") || id == r->rewrite ||
		    __builtin_popcountll(has) <= __builtin_popcountll(*set))
			continue;
		best = m;
		*set = has;
	}
	return best;
}

static void tell_left(const struct run *r)
{
	char list[SHARD_LIST], host[ADDRESS_HOST];
	u64 left = r->wanted & ~r->planned, set;
	struct json_object *m;

	if (left)
		printf("Not compared, because this machine has no copy that votes: %s.\n",
		       shard_list(left, list));
	for (; (m = best_machine(r, left, &set)); left &= ~set)
		printf("For %s, run this command on %s%s.\n", shard_list(set, list), member_host(m, host),
		       r->rewrite ? ", if that machine has the right data" : "");
	if (left)
		printf("No machine that answers can compare %s.\n", shard_list(left, list));
}

/* --repair never changes the data of the leader. */
static void tell_own(const struct run *r)
{
	char list[SHARD_LIST];
	struct json_object *f;
	u64 own = 0;

	j_for_each(f, j_get(r->sum, "findings"))
		if (j_u64(f, "node_id") == j_u64(r->vol, "node_id"))
			own |= shard_bit(j_u64(f, "shard"));
	if (own)
		printf("This machine's own copy of %s differs. To repair it, run 'raftblk verify %s --repair' "
		       "on another machine with a copy.\n", shard_list(own, list), r->name);
}

static int report(struct run *r)
{
	bool json = r->a->opt[OPT_JSON], all = !r->a->opt[OPT_IF_LEADER];
	char list[SHARD_LIST];
	int ret = EXIT_OK;

	if (json && !j_get(r->sum, "shards")) {
		puts("null");
	} else if (json) {
		j_array(r->sum, "left");
		for_each_shard(shard, r->wanted & ~r->begun)
			json_object_array_add(j_get(r->sum, "left"), json_object_new_uint64(shard));
	} else if (r->begun) {
		printf("%s %s of %s.\n", r->a->opt[OPT_NO_WAIT] ? "Comparing" : "Compared",
		       shard_list(r->begun, list), r->name);
	}
	if (j_get(r->sum, "shards"))
		ret = verify_report(r->sum, json);
	if (!json)
		tell_own(r);
	if (!json && all)
		tell_left(r);
	if (!r->planned && all)
		return fail(EXIT_ERROR, "%s: nothing was compared, because this machine has no copy of a shard%s",
			    r->name, r->rewrite ? " that the other one has, too" : "");
	return ret;
}

static int stop(struct run *r)
{
	char name[SHARD_NAME];
	bool any = false;

	for (u32 shard = 1; shard <= j_u64(r->vol, "shards"); shard++)
		any |= !nl_verify_stop(r->nl, shard_name(r->name, shard, name));
	return any ? EXIT_OK : fail(EXIT_ERROR, "%s: this machine compares no shard, so there is nothing to "
				    "stop", r->name);
}

int verify_shards(struct nl *nl, const struct args *a, struct json_object *vol, u32 rewrite)
{
	struct run r = { .nl = nl, .a = a, .vol = vol, .name = j_str(vol, "name"), .rewrite = rewrite };
	int ret = EXIT_OK, last;

	if (a->opt[OPT_STOP])
		return stop(&r);
	if (rewrite && (!member_find(vol, rewrite) || rewrite == j_u64(vol, "node_id")))
		return fail(EXIT_ERROR, "%s: no other member has this node id; 'raftblk status' lists them",
			    r.name);
	whole_gather(nl, vol);
	plan(&r);
	r.sum = json_object_new_object();
	for_each_shard(shard, r.planned) {
		if (verify_is_interrupted())
			json_object_object_add(r.sum, "status", json_object_new_int(-ECANCELED));
		if (j_s64(r.sum, "status") == -ECANCELED)
			break;
		ret = compare(&r, shard) ?: ret;
	}
	last = report(&r);
	ret = j_s64(r.sum, "status") ? EXIT_ERROR : ret;
	json_object_put(r.sum);
	return ret ?: last;
}
