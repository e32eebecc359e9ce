// SPDX-License-Identifier: GPL-2.0
/* In whose name the tool asks, and what it knows of the way to the leader. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../module/command.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "ask_internal.h"

int ask_as_member(struct ask *q, struct nl *nl, const struct group *group)
{
	struct token t;
	int err = member_token(nl, ROOT_OF(group), &t, &q->secrets);

	if (!err) {
		memcpy(q->uuid, group->uuid ?: t.uuid, sizeof(q->uuid));
		raftblk_uuid_shard(q->uuid, group->shard);
	}
	explicit_bzero(&t, sizeof(t));
	return err;
}

static void add(struct raftblk_ask_route *route, struct nl_member *member, enum raftblk_rank rank)
{
	struct raftblk_addr addr;

	if (member && !address_from_module(member_address(member), &addr))
		raftblk_route_add(route, &addr, rank);
}

static void add_copies(struct raftblk_ask_route *route, struct nl *nl, struct nl_volume *vol,
		       u32 shard)
{
	struct nl_volume *overview __put = NULL;

	if (shard_overview(nl, vol->name, shard, &overview))
		return;
	list_for_each(h, overview->holders) {
		struct nl_member *m = member_find(vol, h->machine);

		if (h->connected && m && !m->has.away)
			add(route, m, h->leads ? RAFTBLK_RANK_LEADER : RAFTBLK_RANK_COPY);
	}
}

static enum raftblk_rank rank_of(struct nl_member *m)
{
	if (m->self)
		return RAFTBLK_RANK_SELF;
	return m->connected_control && !m->has.away ? RAFTBLK_RANK_CONNECTED : RAFTBLK_RANK_SILENT;
}

static enum raftblk_origin origin_of(struct nl_volume *vol, const struct group *group)
{
	if (!group_is_root(group) || member_is_client(vol))
		return RAFTBLK_FROM_OUTSIDE;
	return vol->diskless ? RAFTBLK_FROM_DISKLESS : RAFTBLK_FROM_MEMBER;
}

int ask_introduce(struct ask *q, struct nl_volume *vol)
{
	struct nl_member *self = member_self(vol);

	if (member_is_client(vol))
		return 0;
	if (!self)
		return -1;
	return address_from_module(member_address(self), &q->search.local) ?:
	       member_parse_hex(self->incarnation, q->incarnation, sizeof(q->incarnation));
}

void ask_describe(struct ask *q, struct nl_volume *root, const struct group *group)
{
	q->by_client = member_has_ticket(root);
	q->search.borrows = !group_is_root(group) || root->has.pool;
}

int ask_find_route(struct ask *q, struct nl *nl, const struct group *group)
{
	struct raftblk_ask_route *route = &q->search.route;
	struct nl_volume *vol __put = NULL;
	int err = ask_as_member(q, nl, group) ?: nl_get_group(nl, ROOT_OF(group), &vol);

	if (err)
		return err;
	ask_describe(q, vol, group);
	route->nr = 0;
	list_for_each(m, vol->members)
		add(route, m, rank_of(m));
	if (group->shard)
		add_copies(route, nl, vol, group->shard);
	if (group_is_root(group))
		add(route, member_find(vol, vol->leader), RAFTBLK_RANK_LEADER);
	raftblk_route_trim(route, origin_of(vol, group));
	if (!route->nr && vol->has.pool) {
		snprintf(nl->error, NL_ERROR_MAX, NO_COPY_KNOWN);
		return -EHOSTUNREACH;
	}
	return ask_introduce(q, vol) || !route->nr ? -EBADMSG : 0;
}
