// SPDX-License-Identifier: GPL-2.0
#include <errno.h>

#include "../cluster/ask.h"
#include "../disk/format.h"
#include "../disk/home.h"
#include "../lib/error.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "census.h"
#include "machine.h"

int machine_check_removal(struct nl *nl, struct nl_volume *vol, u32 id)
{
	struct nl_member *member = member_find(vol, id);
	const char *name = vol->name;
	struct placement p;
	int ret;

	/* The leader says so. */
	if (!member)
		return EXIT_OK;
	ret = census_settled(nl, name, &p);
	if (ret)
		return ret;
	/* A join that was interrupted leaves a learner, which has added nothing. */
	if (p.nr <= p.copies && member_has_flag(member, RAFTBLK_MEMBER_OLD))
		return fail(REFUSED(LAST_COPY), "%s: each shard needs %u machines, but without %s there would be %u. "
			    "First add a machine, see 'raftblk member add %s', and run 'raftblk balance %s "
			    "--drain %u' there", name, p.copies, census_host(&p, id), p.nr - 1, name, name, id);
	if (placement_count(&p, id))
		return fail(REFUSED(IN_USE), "%s: %s still has copies of %u shards. First run 'raftblk balance %s "
			    "--drain %u' on another machine, and then on those that it names", name,
			    census_host(&p, id), placement_count(&p, id), name, id);
	/* Only a leader's list is certain to be the newest. */
	for (u32 shard = 1; shard <= p.shards; shard++)
		if (!shard_leader(&p.shard[shard]))
			return fail(REFUSED(NO_LEADER), "%s: shard %u has no leader, so it is not known whether %s "
				    "has a copy of it; 'raftblk status %s --shards' says why", name, shard,
				    census_host(&p, id), name);
	return EXIT_OK;
}

bool machine_has_left(struct nl_volume *vol, u32 id)
{
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	struct home_disk root;
	struct device dev __device_close = { .fd = -1 };

	if (member_find(vol, id) || !home_describe(vol->path, &root) ||
	    device_open_shared(&dev, root.path))
		return false;
	return !format_slots(&dev, root.super.uuid, &vote, &ckpt) &&
	       id < ckpt.applied.config.next_id;
}

/* The root would refuse this too, but only after the shards have been changed. */
static int check_address(struct nl_volume *vol, u32 id, const struct raftblk_addr *addr)
{
	struct raftblk_addr other;

	list_for_each(m, vol->members)
		if (m->id != id && !address_from_module(&m->address, &other) &&
		    raftblk_addr_same(&other, addr))
			return fail(REFUSED(EXISTS), "%s: another member has that address; 'raftblk status' "
				    "shows which", vol->name);
	return EXIT_OK;
}

static int move_copy(struct nl *nl, const char *name, u32 shard, const struct shard *s, u32 id,
		     const struct raftblk_addr *addr)
{
	const struct holder *h = shard_holder_on(s, id);
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SET, .member.addr = *addr };
	int err;

	if (!h)
		return EXIT_OK;
	c.to = h->id;
	err = ask_change(nl, SHARD_GROUP(name, shard), &c);
	return !err ? EXIT_OK :
	       fail(nl_code(nl, err), "%s, shard %u: %s. Not all shards have the new address yet, so run "
		    "this command again", name, shard, nl->error);
}

int machine_move(struct nl *nl, struct nl_volume *vol, u32 id, const struct raftblk_addr *addr)
{
	const char *name = vol->name;
	struct placement p;
	int ret = check_address(vol, id, addr) ?: census_settled(nl, name, &p) ?:
		  census_check_whole(name, &p);

	for (u32 shard = 1; !ret && shard <= p.shards; shard++)
		if (shard_holder_on(&p.shard[shard], id) && !shard_leader(&p.shard[shard]))
			ret = fail(REFUSED(NO_LEADER), "%s: shard %u has no leader, so it cannot take the new "
				   "address; nothing was changed", name, shard);
	for (u32 shard = 1; !ret && shard <= p.shards; shard++)
		ret = move_copy(nl, name, shard, &p.shard[shard], id, addr);
	return ret;
}
