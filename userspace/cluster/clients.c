// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/random.h"
#include "../module/features.h"
#include "../module/volume.h"
#include "access.h"
#include "arrival.h"
#include "ask.h"
#include "clients.h"

struct nl_client *clients_find(struct nl_volume *vol, u64 id)
{
	return list_find(vol->clients, id, id);
}

static bool is_added(struct nl_volume *vol, const void *name)
{
	return list_find_text(vol->clients, name, name);
}

static bool is_gone(struct nl_volume *vol, const void *id)
{
	return !clients_find(vol, *(const u32 *)id);
}

int clients_add(const struct target *t, const char *name, struct token *token)
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_CLIENT, .client_op = RAFTBLK_CLIENT_ADD,
	};
	int err;

	if (!features_may_ask(t->vol, RAFTBLK_FEATURE_CLIENTS))
		return fail(REFUSED(NOT_UPGRADED), "%s: " ASK_NOT_UPGRADED, t->name);
	member_parse_hex(t->vol->uuid, token->uuid, sizeof(token->uuid));
	get_random_bytes(token->key, sizeof(token->key));
	memcpy(c.token, token->key, sizeof(c.token));
	snprintf(c.name, sizeof(c.name), "%s", name);
	err = ask_change(t->nl, &t->group, &c);
	explicit_bzero(&c, sizeof(c));
	if (err)
		return nl_fail(t->nl, t->name, err);
	arrival_await(t->nl, &t->group, ARRIVAL_MS, is_added, name);
	return EXIT_OK;
}

/*
 * A shard learns of the removal only when its leader's machine does, so the client is fenced
 * there.  That comes first, so that the name is still there after an interruption.
 */
int clients_remove(const struct target *t, u32 id)
{
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_CLIENT, .client_op = RAFTBLK_CLIENT_REMOVE, .to = id,
	};
	int err, ret = t->vol->has.shards ? access_shut_out(t, id) : EXIT_OK;

	/* A shard that is down must not keep the client's token valid. */
	err = ask_change(t->nl, &t->group, &c);
	if (err && err != -ENOENT)
		return nl_fail(t->nl, t->name, err);
	arrival_await(t->nl, &t->group, ARRIVAL_MS, is_gone, &id);
	if (ret)
		return fail(ret, "%s: the client is removed, but a write of it may still take effect in a shard. "
			    "When all shards have a majority, run 'raftblk client remove %s %u'", t->name,
			    t->name, id);
	return EXIT_OK;
}
