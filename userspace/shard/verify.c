// SPDX-License-Identifier: GPL-2.0
/*
 * verify of a volume with shards.  A shard is compared by its leader.  So this machine leads each
 * shard for a while of which it has a copy, and says where to do the others.
 */
#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "../cluster/ask.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../module/command.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "../module/whole.h"
#include "admin.h"

#define LEAD_MS		2000	/* after a transfer, for this machine's copy to take over */

/**
 * struct run - one run of the command
 * @vol: with its "groups"
 * @wanted: the shards that the command is about
 * @planned: those of them that this machine can compare
 * @begun: those whose comparison it has begun
 * @sum: the results so far
 */
struct run {
	struct nl *nl;
	const struct verify_request *q;
	struct nl_volume *vol;
	const char *name;
	u64 wanted, planned, begun;
	struct nl_verify *sum;
};

#define for_each_shard(shard, set) \
	for (u32 shard = 1; shard <= RAFTBLK_MAX_SHARDS; shard++) if ((set) & shard_bit(shard))

/* Could the copy on @machine lead the group? */
static bool can_lead(struct nl_group *group, u64 machine)
{
	return member_has_flag(whole_holder(group, machine), RAFTBLK_MEMBER_NEW);
}

static void plan(struct run *r)
{
	list_for_each(group, r->vol->groups) {
		u64 bit = shard_bit(group->shard);

		if (r->q->rewrite && !whole_holder(group, r->q->rewrite))
			continue;
		r->wanted |= bit;
		if (r->q->if_leader ? group->copy.role == RAFTBLK_ROLE_LEADER :
		    group->has.copy && can_lead(group, r->vol->node_id))
			r->planned |= bit;
	}
}

static u64 bytes_of(const struct run *r, u64 set)
{
	u64 bytes = 0;

	for_each_shard(shard, set)
		bytes += whole_group(r->vol, shard)->size;
	return bytes;
}

static int transfer(struct run *r, u32 shard, u32 to)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TRANSFER, .to = to };
	int err = ask_change(r->nl, SHARD_GROUP(r->name, shard), &c);

	return err == -EALREADY ? 0 : err;
}

/* Begin to compare a shard.  Set @leader to the member that has led it, if that is another one. */
static int begin(struct run *r, u32 shard, u32 *leader)
{
	const struct group *own = SHARD_GROUP(r->name, shard);
	struct nl_group *group = whole_group(r->vol, shard);
	struct nl_volume *copy __put = NULL;
	u32 rewrite = or_zero(whole_holder(group, r->q->rewrite), id), self;
	bool repair = r->q->repair;
	int err = nl_verify(r->nl, own, repair, rewrite);
	u64 until;

	if (err != -EREMOTE || r->q->if_leader)
		return err;
	err = shard_copy(r->nl, r->name, shard, &copy);
	if (err)
		return err;
	*leader = copy->leader;
	self = copy->node_id;
	err = transfer(r, shard, self);
	if (err) {
		*leader = 0;
		return err;
	}
	until = now_ms() + LEAD_MS;
	while ((err = nl_verify(r->nl, own, repair, rewrite)) == -EREMOTE && now_ms() < until)
		usleep(20000);
	return err;
}

static int compare(struct run *r, u32 shard)
{
	u64 before = r->planned & (shard_bit(shard) - 1);
	struct nl_volume *copy __put = NULL;
	u32 leader = 0;
	int err = begin(r, shard, &leader), ret = EXIT_OK;

	if (err && (err != -EREMOTE || !r->q->if_leader))
		ret = fail(nl_code(r->nl, err), "%s: shard %u is left out: %s", r->name, shard, r->nl->error);
	if (!err)
		r->begun |= shard_bit(shard);
	if (!err && r->q->no_wait)
		return EXIT_OK;
	if (!err)
		copy = verify_await(r->nl, SHARD_GROUP(r->name, shard), bytes_of(r, before),
				    bytes_of(r, r->planned & ~before & ~shard_bit(shard)));
	if (copy)
		whole_add_verify(r->sum, r->vol, shard, &copy->verify);
	else if (!err)
		ret = EXIT_ERROR;
	/* A leader does all reads of its shard, so they should stay spread over the machines. */
	if (leader && transfer(r, shard, leader))
		fprintf(stderr, "This machine may go on leading shard %u: %s\n", shard, r->nl->error);
	return ret;
}

/* The other machine that can compare the most of @left.  Set @set to those shards. */
static struct nl_member *best_machine(const struct run *r, u64 left, u64 *set)
{
	struct nl_member *best = NULL;

	*set = 0;
	list_for_each(m, r->vol->members) {
		u64 id = m->id, has = 0;

		for_each_shard(shard, left)
			has |= can_lead(whole_group(r->vol, shard), id) ? shard_bit(shard) : 0;
		if (m->self || m->has.away || id == r->q->rewrite ||
		    __builtin_popcountll(has) <= __builtin_popcountll(*set))
			continue;
		best = m;
		*set = has;
	}
	return best;
}

static void tell_left(const struct run *r)
{
	u64 left = r->wanted & ~r->planned, set;
	struct nl_member *m;

	if (left)
		printf("Not compared, because this machine has no copy that votes: %s.\n",
		       SHARDS_TEXT(left));
	for (; (m = best_machine(r, left, &set)); left &= ~set)
		printf("For %s, run this command on %s%s.\n", SHARDS_TEXT(set), HOST_TEXT(m),
		       r->q->rewrite ? ", if that machine has the right data" : "");
	if (left)
		printf("No machine that answers can compare %s.\n", SHARDS_TEXT(left));
}

/* --repair never changes the data of the leader. */
static void tell_own(const struct run *r)
{
	u64 own = 0;

	list_for_each(f, r->sum->findings)
		if (f->node_id == r->vol->node_id)
			own |= shard_bit(f->shard);
	if (own)
		printf("This machine's own copy of %s differs. To repair it, run 'raftblk verify %s --repair' "
		       "on another machine with a copy.\n", SHARDS_TEXT(own), r->name);
}

static int report(struct run *r)
{
	bool json = r->q->json, all = !r->q->if_leader;
	struct json_object *j = NULL, *left;
	int ret = EXIT_OK;

	if (json && !r->sum->has.shards) {
		puts("null");
	} else if (json) {
		j = spec_json(r->sum);
		left = j_array(j, "left");
		for_each_shard(shard, r->wanted & ~r->begun)
			json_object_array_add(left, json_object_new_uint64(shard));
	} else if (r->begun) {
		printf("%s %s of %s.\n", r->q->no_wait ? "Comparing" : "Compared",
		       SHARDS_TEXT(r->begun), r->name);
	}
	if (r->sum->has.shards)
		ret = verify_report(r->vol, r->sum, j);
	if (!json)
		tell_own(r);
	if (!json && all)
		tell_left(r);
	if (!r->planned && all)
		return fail(EXIT_ERROR, "%s: nothing was compared, because this machine has no copy of a shard%s",
			    r->name, r->q->rewrite ? " that the other one has, too" : "");
	return ret;
}

static int stop(struct run *r)
{
	bool any = false;

	for (u32 shard = 1; shard <= r->vol->shards; shard++)
		any |= !nl_verify_stop(r->nl, SHARD_GROUP(r->name, shard));
	return any ? EXIT_OK : fail(EXIT_ERROR, "%s: this machine compares no shard, so there is nothing to "
				    "stop", r->name);
}

int verify_shards(struct nl *nl, struct nl_volume *vol, const struct verify_request *q)
{
	struct run r = { .nl = nl, .q = q, .vol = vol, .name = vol->name };
	int ret = EXIT_OK, last;

	if (q->stop)
		return stop(&r);
	if (q->rewrite && (!member_find(vol, q->rewrite) || q->rewrite == vol->node_id))
		return fail(REFUSED(NOT_FOUND), "%s: no other member has this node id; 'raftblk status' lists them",
			    r.name);
	whole_gather(nl, vol);
	plan(&r);
	r.sum = spec_new(&spec_set_verify);
	for_each_shard(shard, r.planned) {
		if (verify_is_interrupted())
			field_set(r.sum, status, -ECANCELED);
		if (r.sum->status == -ECANCELED)
			break;
		ret = compare(&r, shard) ?: ret;
	}
	last = report(&r);
	ret = r.sum->status ? EXIT_ERROR : ret;
	spec_put(r.sum);
	return ret ?: last;
}
