// SPDX-License-Identifier: GPL-2.0
/* In whose name a request goes, and to which addresses. */
#include <errno.h>
#include <string.h>

#include "../lib/address.h"
#include "../lib/json.h"
#include "../module/command.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "ask_internal.h"

int ask_as_member(struct ask *q, struct nl *nl, const char *group)
{
	char volume[RAFTBLK_NAME_LEN];
	u32 shard = shard_parse(group, volume);
	struct token t;
	int err = member_token(nl, shard ? volume : group, &t, &q->secrets);

	if (!err) {
		memcpy(q->uuid, t.uuid, sizeof(q->uuid));
		raftblk_uuid_shard(q->uuid, shard);
		q->shard = shard;
	}
	explicit_bzero(&t, sizeof(t));
	return err;
}

/* Where does a member listen?  The others may not have been told of a new address yet. */
static int member_address(struct json_object *member, struct raftblk_addr *addr)
{
	return address_from_json(j_get(member, "runs_at") ?: j_get(member, "address"), addr);
}

static void add(struct whom *whom, struct json_object *member)
{
	struct raftblk_addr addr;

	if (!member || whom->nr == ARRAY_SIZE(whom->addr) || member_address(member, &addr))
		return;
	for (u32 i = 0; i < whom->nr; i++)
		if (raftblk_addr_same(&whom->addr[i], &addr))
			return;
	whom->addr[whom->nr++] = addr;
}

static bool answers(struct json_object *member)
{
	return j_bool(member, "connected_control") && !j_get(member, "away");
}

/* Those that answer come first, because each of the others may take seconds. */
static void add_others(struct whom *whom, struct json_object *vol)
{
	struct json_object *m;

	j_for_each(m, j_get(vol, "members"))
		if (!j_bool(m, "self") && answers(m))
			add(whom, m);
	j_for_each(m, j_get(vol, "members"))
		if (!j_bool(m, "self"))
			add(whom, m);
}

/* What this machine has heard of the shard may be old, so all machines follow its holders. */
static void choose_for_shard(struct whom *whom, struct nl *nl, struct json_object *vol, u32 shard)
{
	struct json_object *overview = NULL, *holders, *h;

	shard_overview(nl, j_str(vol, "name"), shard, &overview);
	holders = j_get(overview, "holders");
	for (int pass = 0; pass <= 1; pass++) {
		j_for_each(h, holders) {
			struct json_object *m = member_find(vol, j_u64(h, "machine"));

			if (j_bool(h, pass ? "connected" : "leads") && !j_get(m, "away"))
				add(whom, m);
		}
	}
	json_object_put(overview);
	add(whom, member_self(vol));
	add_others(whom, vol);
}

static void choose(struct whom *whom, struct json_object *vol)
{
	struct json_object *leader = member_find(vol, j_u64(vol, "leader"));

	add(whom, leader);
	/* Only a member with a disk can say who leads. */
	if (member_is_client(vol) || (!leader && j_bool(vol, "diskless")))
		add_others(whom, vol);
	if (!whom->nr)
		add(whom, member_self(vol));
}

static int introduce(struct ask *q, struct json_object *vol)
{
	struct json_object *self = member_self(vol);

	q->by_client = member_is_client(vol);
	if (q->by_client)
		return 0;
	return member_address(self, &q->local) ?:
	       member_parse_hex(j_str(self, "incarnation"), q->incarnation, sizeof(q->incarnation));
}

int ask_whom(struct ask *q, struct nl *nl, const char *group, struct whom *whom)
{
	char volume[RAFTBLK_NAME_LEN];
	u32 shard = shard_parse(group, volume);
	struct json_object *all, *vol;
	int err = nl_get(nl, shard ? volume : group, &all);

	if (err)
		return err;
	vol = json_object_array_get_idx(all, 0);
	whom->nr = 0;
	if (shard)
		choose_for_shard(whom, nl, vol, shard);
	else
		choose(whom, vol);
	if (introduce(q, vol) || !whom->nr)
		err = -EBADMSG;
	json_object_put(all);
	return err;
}
