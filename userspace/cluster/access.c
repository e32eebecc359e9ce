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
#include "../module/observe.h"
#include "../module/volume.h"
#include "../service/service.h"
#include "access.h"
#include "arrival.h"
#include "ask.h"
#include "clients.h"

#define SHARE_TRIES	4

/* Is the leader new enough to understand the request? */
static bool is_known(const struct target *t)
{
	return features_may_ask(t->vol, RAFTBLK_FEATURE_WRITERS);
}

static int check_known(const struct target *t)
{
	return is_known(t) ? EXIT_OK : fail(REFUSED(NOT_UPGRADED), "%s: " ASK_NOT_UPGRADED, t->name);
}

/* Ask @shard, or the volume itself if that is 0.  @c names a machine by its id in the volume. */
static int ask_group(const struct target *t, u32 shard, struct raftblk_change *c)
{
	struct raftblk_change there = *c;
	int err;

	if (shard) {
		progress_show("asking the shards", shard - 1, t->vol->shards, false);
		/* The root has decided who may fence. */
		there.by = 0;
		if (c->to && !raftblk_is_client(c->to))
			there.to += RAFTBLK_MACHINE_IDS;
	}
	err = ask_change(t->nl, SHARD_OF(&t->group, shard), &there);
	c->room = there.room;
	if (shard == t->vol->shards)
		progress_end();
	return err;
}

static int explain(const struct target *t, u32 shard, int err)
{
	if (shard)
		return fail(nl_code(t->nl, err), "%s, shard %u: %s. The command is not finished; run it again",
			    t->name, shard, t->nl->error);
	return nl_fail(t->nl, t->name, err);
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

static int conclude_root(const struct target *t, const struct raftblk_change *c, int err)
{
	if (err)
		return explain(t, 0, err);
	arrival_await(t->nl, &t->group, ARRIVAL_MS, has_arrived, c);
	return EXIT_OK;
}

static int change_root(const struct target *t, struct raftblk_change *c)
{
	return conclude_root(t, c, ask_group(t, 0, c));
}

static int change_shards(const struct target *t, struct raftblk_change *c)
{
	for (u32 shard = 1; shard <= t->vol->shards; shard++) {
		int err = ask_group(t, shard, c);

		if (err)
			return explain(t, shard, err);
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
static int unshare_shards(const struct target *t, struct raftblk_change *c)
{
	struct nl_volume *vol __put = NULL;
	int ret = nl_show_group(t->nl, &t->group, &vol);

	if (ret)
		return ret;
	c->to = vol->owner;
	c->epoch = vol->owner_token;
	/* Another command may have shared the volume meanwhile.  The root's leader knows. */
	if (c->only_older && vol->shared) {
		c->epoch = 0;
		return EXIT_OK;
	}
	if (!vol->quorum || !own_is(vol, RUNNING) || vol->shared)
		return fail(EXIT_ERROR, "%s: this member does not know yet which machine may go on writing. The "
			    "command is not finished; run it again, here or on another member", t->name);
	return change_shards(t, c);
}

static bool has_other_token(struct nl_volume *vol, const void *token)
{
	return !vol->shared && vol->owner_token != *(const u64 *)token;
}

/*
 * A former owner may still have cached writes on their way to a shard.  The root then wants its
 * right ended there first.  It wants that again if the owner has changed meanwhile.
 */
static int share_root(const struct target *t)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SHARE, .shared = true,
				    .epoch = RAFTBLK_NO_EPOCH };
	int err = ask_group(t, 0, &c);

	for (int tries = 0; err == -ESTALE && tries < SHARE_TRIES; tries++) {
		struct raftblk_change end = { .kind = RAFTBLK_CHANGE_SHARE, .only_older = true };
		int ret;

		arrival_await(t->nl, &t->group, ARRIVAL_MS, has_other_token, &c.epoch);
		ret = unshare_shards(t, &end);
		if (ret)
			return ret;
		c.epoch = end.epoch ?: RAFTBLK_NO_EPOCH;
		err = ask_group(t, 0, &c);
	}
	return conclude_root(t, &c, err);
}

int access_share(const struct target *t, bool shared)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SHARE, .shared = shared };
	int ret;

	if (!is_known(t))
		return shared ? check_known(t) : EXIT_OK;
	/* The leader knows only of a service that runs. */
	if (shared && service_state(t->vol->name))
		return fail(REFUSED(IN_USE), "%s has a service, which relies on being its only writer; first run "
			    "'raftblk service remove %s' on all machines", t->name, t->vol->name);
	ret = shared && t->vol->shards ? share_root(t) : change_root(t, &c);
	/* That the volume is shared, the shards learn from the next open. */
	if (!ret && !shared && t->vol->shards)
		ret = unshare_shards(t, &c);
	if (!ret && shared)
		fprintf(stderr, "%s is shared: all machines can write to it at the same time. Use it only with a "
			"cluster filesystem such as OCFS2 or GFS2. ext4 or XFS that is mounted on two machines "
			"will be destroyed, even if one mount is read-only or comes from /etc/fstab.\n", t->name);
	return ret;
}

/* ---- fences ---- */

int access_fence(const struct target *t, u32 id)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_FENCE, .to = id };
	int ret = check_known(t);

	if (ret)
		return ret;
	/* A client may fence itself, but cannot ask a shard. */
	if (member_has_ticket(t->vol) && (id != t->vol->node_id || t->vol->shards))
		return fail(REFUSED(UNSUPPORTED), "%s: " ASK_NEEDS_MEMBER, t->name);
	c.by = t->vol->node_id;
	return change_root(t, &c) ?: change_shards(t, &c);
}

int access_shut_out(const struct target *t, u32 id)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_FENCE, .to = id };
	int ret = EXIT_OK;

	for (u32 shard = 0; !ret && shard <= t->vol->shards; shard++) {
		int err = ask_group(t, shard, &c);

		/* ENOENT: that group knows that the client is gone. */
		if (err && err != -ENOENT)
			ret = explain(t, shard, err);
	}
	return ret;
}

/*
 * Ask the leaders for the entries that have fenced @id, because this machine's table may be old.
 * An UNFENCE that names no fence lifts none.  The root comes last: if a shard has a new fence, the
 * root has it too.
 */
static int find_fences(const struct target *t, u32 id, u64 *at)
{
	for (u32 i = 1; i <= t->vol->shards + 1; i++) {
		struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UNFENCE, .to = id };
		u32 shard = i % (t->vol->shards + 1);
		int err = ask_group(t, shard, &c);

		if (err && err != -ESTALE)
			return explain(t, shard, err);
		at[shard] = err ? c.room : 0;
	}
	return EXIT_OK;
}

int access_is_fenced(const struct target *t, u32 id, bool *fenced)
{
	u64 at[RAFTBLK_MAX_SHARDS + 1];
	int ret = check_known(t) ?: find_fences(t, id, at);
	u32 nr = 0;

	if (ret)
		return ret;
	for (u32 shard = 0; shard <= t->vol->shards; shard++)
		nr += !!at[shard];
	*fenced = nr == t->vol->shards + 1;
	if (nr && !*fenced)
		fprintf(stderr, "%s: node %u is only partly fenced, because 'raftblk fence' or 'raftblk unfence' "
			"has not finished; run it again\n", t->name, id);
	return EXIT_OK;
}

int access_unfence(const struct target *t, u32 id, bool *was_fenced)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UNFENCE, .to = id };
	u64 at[RAFTBLK_MAX_SHARDS + 1];
	int ret = check_known(t) ?: find_fences(t, id, at);

	if (ret)
		return ret;
	*was_fenced = false;
	for (u32 i = 1; i <= t->vol->shards + 1; i++) {
		u32 shard = i % (t->vol->shards + 1);
		int err;

		c.fenced_at = at[shard];
		err = c.fenced_at ? ask_group(t, shard, &c) : 0;
		if (err == -ESTALE)
			return fail(REFUSED(FENCED), "%s: that machine was fenced again just now, and stays fenced. If "
				    "that is no longer needed, run this command again", t->name);
		if (err)
			return explain(t, shard, err);
		*was_fenced |= !!c.fenced_at;
	}
	progress_end();
	arrival_await(t->nl, &t->group, ARRIVAL_MS, has_arrived, &c);
	return EXIT_OK;
}
