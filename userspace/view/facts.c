// SPDX-License-Identifier: GPL-2.0
#include <string.h>

#include "../module/volume.h"
#include "facts.h"

u32 facts_bit(struct nl_volume *vol, u64 id)
{
	u32 bit = 1;

	list_for_each(m, vol->members) {
		if (m->id == id)
			return bit & ((1U << RAFTBLK_MAX_MEMBERS) - 1);
		bit <<= 1;
	}
	return 0;
}

static void member_read(struct nl_volume *vol, struct nl_member *m, struct raftblk_copy_facts *f)
{
	*f = observe_member(vol, m);
	list_for_each(id, m->unheard_ids)
		f->unheard |= facts_bit(vol, id->value);
}

/* Is the owner another machine that may run the service?  A client would have given a notice. */
static bool owner_may_serve(struct nl_volume *vol)
{
	struct nl_client *client = list_find(vol->clients, id, vol->owner);
	struct nl_member *member = member_find(vol, vol->owner);

	if (member ? member->self : vol->owner == vol->node_id)
		return false;
	if (vol->has.owner_holds)
		return vol->owner_holds && (vol->owner_ready || member);
	/* A member without its disk counts as away, but keeps its connections and its service. */
	if (member)
		return !facts_away(vol, member) ||
		       (volume_has_leases(vol) && vol->owner_ready && member->connected_control);
	return vol->owner_ready && or_zero(client, connected);
}

/* The service runs where the volume is open.  Others know more only if the owner gives a notice. */
static bool service_is_missing(struct nl_volume *vol)
{
	if (!vol->has.service)
		return false;
	/* "runs" includes a start that hangs. */
	if (vol->has.owner_ready && !vol->owner_ready)
		return true;
	return strcmp(vol->service, "runs") && !owner_may_serve(vol);
}

void facts_read(struct nl_volume *vol, struct raftblk_facts *f)
{
	*f = (struct raftblk_facts){
		.election_ms = ELECTION_MS,
		.own = observe_own(vol),
		.fenced = vol->fenced || or_zero(member_self(vol), fenced) ||
			  or_zero(list_find(vol->clients, id, vol->node_id), fenced),
		.quorum = vol->quorum,
		.far_leader = vol->quorum ? 0 : vol->far_leader,
		.waits_for_data = vol->waits_for_data,
		.electing_ms = vol->electing,
		.leaders_lost = vol->leaders_lost,
		.lost_blocks = vol->lost_blocks,
		.differ = volume_copies_differ(vol),
		.no_service = service_is_missing(vol),
	};
	list_for_each(m, vol->members)
		if (f->nr < RAFTBLK_MAX_MEMBERS)
			member_read(vol, m, &f->member[f->nr++]);
}

/* The members of a volume in a pool are its holders.  Elsewhere they are the holders' machines. */
static void holders_read(struct nl_volume *vol, struct nl_holder *holders,
			 struct raftblk_group_facts *f)
{
	list_for_each(h, holders)
		if (f->nr < RAFTBLK_MAX_MEMBERS)
			f->holder[f->nr++] = (struct raftblk_holder_facts){
				.machine = facts_bit(vol, vol->has.pool ? h->id : h->machine),
				.flags = h->flags, .connected = h->connected, .leads = h->leads,
				.good = h->good, .catching_up = h->catching_up,
				.lacks_blocks = h->lacks_blocks,
			};
}

static void shard_read(struct nl_volume *vol, struct nl_group *group, struct raftblk_group_facts *f)
{
	f->shard = group->shard;
	f->copies = vol->copies;
	f->up = group->has.electing;
	f->electing_ms = group->electing;
	f->copy_works = group->has.copy && !shard_is(&group->copy, LOST);
	holders_read(vol, group->holders, f);
}

void facts_judge(struct nl_volume *vol, const struct raftblk_facts *f,
		 struct raftblk_volume_verdict *v)
{
	struct raftblk_outside_facts o = {
		.client = member_is_client(vol),
		.group[0] = { .up = vol->has.electing, .electing_ms = vol->electing },
	};

	holders_read(vol, vol->holders, &o.group[0]);
	list_for_each(group, vol->groups)
		if (o.shards < RAFTBLK_MAX_SHARDS)
			shard_read(vol, group, &o.group[++o.shards]);
	raftblk_judge_volume(f, &o, v);
}

bool facts_away(struct nl_volume *vol, struct nl_member *m)
{
	struct raftblk_group_facts root = { };

	if (!member_is_client(vol))
		return m->has.away;
	holders_read(vol, vol->holders, &root);
	return !(raftblk_holders_answering(&root, vol->quorum) & facts_bit(vol, m->id));
}
