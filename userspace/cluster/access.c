// SPDX-License-Identifier: GPL-2.0
/*
 * Ask the leader to change who may write.  For the order of root and shards, see "One owner" in
 * Documentation/internals/shards.md.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../lib/error.h"
#include "../lib/terminal.h"
#include "../module/features.h"
#include "../module/shard.h"
#include "../module/volume.h"
#include "../service/service.h"
#include "access.h"
#include "arrival.h"
#include "ask.h"
#include "clients.h"

/**
 * struct access - the volume that is asked
 * @known: the leader is not too old to understand the request
 * @self: the node id of this machine
 * @shards: 0 if it has none
 */
struct access {
	struct nl *nl;
	char name[RAFTBLK_NAME_LEN];
	bool known;
	bool client;
	u32 self;
	u32 shards;
};

static int look(struct access *x, struct nl *nl, const char *volume)
{
	struct nl_volume *vol __put = NULL;
	int ret = nl_show(nl, volume, &vol);

	if (ret)
		return ret;
	x->nl = nl;
	snprintf(x->name, sizeof(x->name), "%s", vol->name);
	x->known = features_may_ask(vol, RAFTBLK_FEATURE_WRITERS);
	x->client = member_has_ticket(vol);
	x->self = vol->node_id;
	x->shards = vol->shards;
	return EXIT_OK;
}

static int check_known(const struct access *x)
{
	return x->known ? EXIT_OK : fail(REFUSED(NOT_UPGRADED), "%s: " ASK_NOT_UPGRADED, x->name);
}

/* Ask @shard, or the volume itself if that is 0.  @c names a machine by its id in the volume. */
static int ask_group(const struct access *x, u32 shard, struct raftblk_change *c)
{
	struct raftblk_change there = *c;
	int err;

	if (shard) {
		progress_show("asking the shards", shard - 1, x->shards, false);
		/* The root has decided who may fence. */
		there.by = 0;
		if (c->to && !raftblk_is_client(c->to))
			there.to += RAFTBLK_MACHINE_IDS;
	}
	err = ask_change(x->nl, SHARD_GROUP(x->name, shard), &there);
	c->room = there.room;
	if (shard == x->shards)
		progress_end();
	return err;
}

static int explain(const struct access *x, u32 shard, int err)
{
	if (shard)
		return fail(nl_code(x->nl, err), "%s, shard %u: %s. The command is not finished; run it again",
			    x->name, shard, x->nl->error);
	return fail(nl_code(x->nl, err), "%s: %s", x->name, x->nl->error);
}

static bool has_arrived(struct nl_volume *vol, const void *change)
{
	const struct raftblk_change *c = change;
	struct nl_client *client = clients_find(vol, c->to);
	struct nl_member *m = member_find(vol, c->to);
	bool fenced = m ? m->fenced : client ? client->fenced : vol->fenced;

	if (c->kind == RAFTBLK_CHANGE_SHARE)
		return vol->shared == c->shared;
	return fenced == (c->kind == RAFTBLK_CHANGE_FENCE);
}

static int change_root(const struct access *x, struct raftblk_change *c)
{
	int err = ask_group(x, 0, c);

	if (err)
		return explain(x, 0, err);
	arrival_await(x->nl, x->name, ARRIVAL_MS, has_arrived, c);
	return EXIT_OK;
}

static int change_shards(const struct access *x, struct raftblk_change *c)
{
	for (u32 shard = 1; shard <= x->shards; shard++) {
		int err = ask_group(x, shard, c);

		if (err)
			return explain(x, shard, err);
	}
	return EXIT_OK;
}

/* ---- shared ---- */

int access_parse_shared(const char *text, bool *shared)
{
	*shared = !strcmp(text, "yes");
	if (!*shared && strcmp(text, "no"))
		return fail(EXIT_USAGE, "shared is yes or no, not '%s'", text);
	return EXIT_OK;
}

/* The root has decided which writer stays, and the shards have to keep the same one. */
static int unshare_shards(const struct access *x, struct raftblk_change *c)
{
	struct nl_volume *vol __put = NULL;
	bool knows;
	int ret = nl_show(x->nl, x->name, &vol);

	if (ret)
		return ret;
	knows = vol->quorum && !vol->fault && !vol->shared;
	c->to = vol->owner;
	c->epoch = vol->owner_token;
	if (!knows)
		return fail(EXIT_ERROR, "%s: this member does not know yet which machine may go on writing. The "
			    "command is not finished; run it again, here or on another member", x->name);
	return change_shards(x, c);
}

int access_share(struct nl *nl, const char *volume, bool shared)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SHARE, .shared = shared };
	struct access x;
	int ret = look(&x, nl, volume);

	if (ret)
		return ret;
	if (!x.known)
		return shared ? check_known(&x) : EXIT_OK;
	/* The leader knows only of a service that runs. */
	if (shared && service_state(volume))
		return fail(REFUSED(IN_USE), "%s has a service, which relies on being its only writer; first run "
			    "'raftblk service remove %s' on all machines", volume, volume);
	ret = change_root(&x, &c);
	/* That the volume is shared, the shards learn from the next open. */
	if (!ret && !shared && x.shards)
		ret = unshare_shards(&x, &c);
	if (!ret && shared)
		fprintf(stderr, "%s is shared: all machines can write to it at the same time. Use it only with a "
			"cluster filesystem such as OCFS2 or GFS2. ext4 or XFS that is mounted on two machines "
			"will be destroyed, even if one mount is read-only or comes from /etc/fstab.\n", volume);
	return ret;
}

/* ---- fences ---- */

int access_fence(struct nl *nl, const char *volume, u32 id)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_FENCE, .to = id };
	struct access x;
	int ret = look(&x, nl, volume) ?: check_known(&x);

	if (ret)
		return ret;
	/* A client may fence itself, but cannot ask a shard. */
	if (x.client && (id != x.self || x.shards))
		return fail(REFUSED(UNSUPPORTED), "%s: " ASK_NEEDS_MEMBER, x.name);
	c.by = x.self;
	return change_root(&x, &c) ?: change_shards(&x, &c);
}

int access_shut_out(struct nl *nl, const char *volume, u32 id)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_FENCE, .to = id };
	struct access x;
	int ret = look(&x, nl, volume);

	for (u32 shard = 0; !ret && shard <= x.shards; shard++) {
		int err = ask_group(&x, shard, &c);

		/* ENOENT: that group knows that the client is gone. */
		if (err && err != -ENOENT)
			ret = explain(&x, shard, err);
	}
	return ret;
}

/*
 * Ask the leaders for the entries that have fenced @id, because this machine's table may be old.
 * An UNFENCE that names no fence lifts none.  The root comes last: if a shard has a new fence, the
 * root has it too.
 */
static int find_fences(const struct access *x, u32 id, u64 *at)
{
	for (u32 i = 1; i <= x->shards + 1; i++) {
		struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UNFENCE, .to = id };
		u32 shard = i % (x->shards + 1);
		int err = ask_group(x, shard, &c);

		if (err && err != -ESTALE)
			return explain(x, shard, err);
		at[shard] = err ? c.room : 0;
	}
	return EXIT_OK;
}

int access_is_fenced(struct nl *nl, const char *volume, u32 id, bool *fenced)
{
	u64 at[RAFTBLK_MAX_SHARDS + 1];
	struct access x;
	int ret = look(&x, nl, volume) ?: check_known(&x) ?: find_fences(&x, id, at);
	u32 nr = 0;

	if (ret)
		return ret;
	for (u32 shard = 0; shard <= x.shards; shard++)
		nr += !!at[shard];
	*fenced = nr == x.shards + 1;
	if (nr && !*fenced)
		fprintf(stderr, "%s: node %u is only partly fenced, because 'raftblk fence' or 'raftblk unfence' "
			"has not finished; run it again\n", x.name, id);
	return EXIT_OK;
}

int access_unfence(struct nl *nl, const char *volume, u32 id, bool *was_fenced)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UNFENCE, .to = id };
	u64 at[RAFTBLK_MAX_SHARDS + 1];
	struct access x;
	int ret = look(&x, nl, volume) ?: check_known(&x) ?: find_fences(&x, id, at);

	if (ret)
		return ret;
	*was_fenced = false;
	for (u32 i = 1; i <= x.shards + 1; i++) {
		u32 shard = i % (x.shards + 1);
		int err;

		c.fenced_at = at[shard];
		err = c.fenced_at ? ask_group(&x, shard, &c) : 0;
		if (err == -ESTALE)
			return fail(REFUSED(FENCED), "%s: that machine was fenced again just now, and stays fenced. If "
				    "that is no longer needed, run this command again", x.name);
		if (err)
			return explain(&x, shard, err);
		*was_fenced |= !!c.fenced_at;
	}
	progress_end();
	arrival_await(nl, x.name, ARRIVAL_MS, has_arrived, &c);
	return EXIT_OK;
}
