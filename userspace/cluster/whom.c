// SPDX-License-Identifier: GPL-2.0
/* In whose name a request goes, and to which addresses. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/address.h"
#include "../module/command.h"
#include "../module/pooled.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "ask_internal.h"

int ask_as_member(struct ask *q, struct nl *nl, const char *group)
{
	char volume[RAFTBLK_NAME_LEN];
	u32 shard = shard_parse(group, volume);
	bool pooled = pooled_parse_group(group, volume, q->uuid);
	struct token t;
	int err = member_token(nl, shard || pooled ? volume : group, &t, &q->secrets);

	if (!err && !pooled) {
		memcpy(q->uuid, t.uuid, sizeof(q->uuid));
		raftblk_uuid_shard(q->uuid, shard);
	}
	q->borrows |= shard || pooled;
	explicit_bzero(&t, sizeof(t));
	return err;
}

static void add(struct whom *whom, struct nl_member *member)
{
	struct raftblk_addr addr;

	if (!member || whom->nr == ARRAY_SIZE(whom->addr) ||
	    address_from_module(member_address(member), &addr))
		return;
	for (u32 i = 0; i < whom->nr; i++)
		if (raftblk_addr_same(&whom->addr[i], &addr))
			return;
	whom->addr[whom->nr++] = addr;
}

static bool answers(struct nl_member *member)
{
	return member->connected_control && !member->has.away;
}

/* Those that answer come first, because each of the others may take seconds. */
static void add_others(struct whom *whom, struct nl_volume *vol)
{
	list_for_each(m, vol->members)
		if (!m->self && answers(m))
			add(whom, m);
	list_for_each(m, vol->members)
		if (!m->self)
			add(whom, m);
}

/* Any machine of the root @vol may have a copy.  The known holders of a @shard come first. */
static void choose_machines(struct whom *whom, struct nl *nl, struct nl_volume *vol, u32 shard)
{
	struct nl_volume *overview __put = NULL;

	if (shard)
		shard_overview(nl, vol->name, shard, &overview);
	for (int pass = 0; overview && pass <= 1; pass++) {
		list_for_each(h, overview->holders) {
			struct nl_member *m = member_find(vol, h->machine);

			if ((pass ? h->connected : h->leads) && m && !m->has.away)
				add(whom, m);
		}
	}
	add(whom, member_self(vol));
	add_others(whom, vol);
}

static void choose(struct whom *whom, struct nl_volume *vol)
{
	struct nl_member *leader = member_find(vol, vol->leader);

	add(whom, leader);
	/* Only a member with a disk can say who leads. */
	if (member_is_client(vol) || (!leader && vol->diskless))
		add_others(whom, vol);
	if (!whom->nr)
		add(whom, member_self(vol));
}

static int introduce(struct ask *q, struct nl_volume *vol)
{
	struct nl_member *self = member_self(vol);

	q->by_client = member_has_ticket(vol);
	q->borrows |= vol->has.pool;
	if (member_is_client(vol))
		return 0;
	if (!self)
		return -1;
	return address_from_module(member_address(self), &q->local) ?:
	       member_parse_hex(self->incarnation, q->incarnation, sizeof(q->incarnation));
}

int ask_whom(struct ask *q, struct nl *nl, const char *group, struct whom *whom)
{
	char volume[RAFTBLK_NAME_LEN];
	u32 shard = shard_parse(group, volume);
	bool pooled = pooled_parse_group(group, volume, q->uuid);
	struct nl_volume *vol __put = NULL;
	int err = nl_get(nl, shard || pooled ? volume : group, &vol);

	if (err)
		return err;
	whom->nr = 0;
	if (shard || pooled)
		choose_machines(whom, nl, vol, shard);
	else
		choose(whom, vol);
	if (!whom->nr && vol->has.pool) {
		snprintf(nl->error, NL_ERROR_MAX, "no machine with a copy has answered yet");
		return -EHOSTUNREACH;
	}
	return introduce(q, vol) || !whom->nr ? -EBADMSG : 0;
}
