// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../../kernel/core/base/port_crypto.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../module/features.h"
#include "../module/observe.h"
#include "../module/volume.h"
#include "lock.h"

/* A question to a leader that has died must leave time for one to its successor. */
#define QUESTION_MS	(RAFTBLK_LOCK_HOLD_MS * 2 / 5)

#define NOT_UPGRADED	"the volume is not upgraded, and older releases have no locks. When all " \
			"machines run this release, run 'raftblk upgrade'"
#define NO_GRACE	"--grace needs the feature 'grace' of release 0.3. When all members run " \
			"this release, run 'raftblk upgrade' on one of them"
#define NOT_UP		"the volume is no longer up on this machine"

static const struct reason refused[] = {
	{ EBUSY, "another process holds it" },
	{ ENOLCK, "the leader has freed it, because it had not heard from this process in time" },
	{ ENOENT, "this machine is fenced, or no longer a member; 'raftblk status' on another member says why" },
	{ ENOSPC, "the volume has no room for another lock; try again when fewer are held" },
	{ EKEYREVOKED, "this machine was removed from the volume; run this command on a member" },
	{ EOPNOTSUPP, NOT_UPGRADED },
	{ 0, NULL }
};

/* What is so on this machine does not pass with a change of leader. */
static const struct reason refused_here[] = {
	{ EPERM, "this machine was removed from the volume; run this command on a member" },
	{ EIO, "this machine's member has stopped after an error; 'raftblk status' says why" },
	{ 0, NULL }
};

/* In an upgraded pool, the machine holds the lock, because its copy may move. */
static bool know_machine(struct holder *h, struct nl *nl, struct nl_volume *vol)
{
	struct nl_volume *root __put = volume_or_empty(nl, VOLUME_GROUP(vol->pool));

	if (member_is_client(root) || own_is(root, REMOVED) ||
	    !(root->features & RAFTBLK_FEATURE_DEVICES))
		return false;
	snprintf(h->pool, sizeof(h->pool), "%s", vol->pool);
	member_parse_hex(vol->uuid, h->uuid, sizeof(h->uuid));
	h->lock.node = RAFTBLK_MACHINE_IDS + root->node_id;
	h->no_member = true;
	return true;
}

static int know_member(struct holder *h, struct nl *nl, const char *volume, struct nl_volume *vol)
{
	if (!features_may_ask(vol, RAFTBLK_FEATURE_LOCKS))
		return fail(REFUSED(NOT_UPGRADED), "%s: %s", volume, NOT_UPGRADED);
	if (h->lock.extra_ms && !features_may_ask(vol, RAFTBLK_FEATURE_GRACE))
		return fail(REFUSED(NOT_UPGRADED), "%s: %s", volume, NO_GRACE);
	snprintf(h->volume, sizeof(h->volume), "%s", vol->name);
	if (vol->has.pool && know_machine(h, nl, vol))
		return EXIT_OK;
	h->lock.node = vol->node_id;
	ask_describe(&h->ask, vol, &h->group);
	h->no_member = member_is_client(vol);
	if (!h->no_member && !member_self(vol))
		return fail(REFUSED(NOT_MEMBER), "%s: %s", volume, reason(refused_here, -EPERM));
	if (ask_introduce(&h->ask, vol))
		return fail(EXIT_ERROR, "%s: the module does not name its member's address", volume);
	return EXIT_OK;
}

/* All releases must fold alike.  Two names with the same result would only share a lock. */
static void fold_name(struct raftblk_lock *l, const char *name)
{
	u8 hash[32];

	snprintf(l->name, sizeof(l->name), "%s", name);
	if (strlen(name) <= RAFTBLK_LOCK_NAME_LEN)
		return;
	sha256((const u8 *)name, strlen(name), hash);
	l->name[15] = '~';
	for (int i = 0; i < 8; i++)
		snprintf(l->name + 16 + 2 * i, 3, "%02x", hash[i]);
}

int holder_init(struct holder *h, struct nl *nl, const struct group *group, const char *name,
		u32 extra_ms)
{
	struct nl_volume *vol __put = NULL;

	memset(h, 0, sizeof(*h));
	h->group = *group;
	h->group.root = h->volume;
	fold_name(&h->lock, name);
	h->lock.extra_ms = extra_ms;
	get_random_bytes(&h->lock.nonce, sizeof(h->lock.nonce));
	return nl_show_group(nl, group, &vol) ?: know_member(h, nl, group->root, vol) ?:
	       nl_fail(nl, group->root, ask_as_member(&h->ask, nl, group));
}

static bool is_up_here(const u8 *uuid)
{
	struct nl_volume *all __put = NULL;
	struct nl nl __nl_close = { };
	const char *text = UUID_TEXT(uuid);

	return !nl_open(&nl, true) && !nl_get_all(&nl, &all) && list_find_text(all, uuid, text);
}

/* Say why in @h.  Return @err if it is final, else -EAGAIN. */
static int explain(struct holder *h, int err)
{
	const struct ask *q = &h->ask;
	const char *why = q->search.answered ? reason(refused, err) : NULL;
	bool here = !h->pool[0] && !q->by_client && !q->search.redirected &&
		    raftblk_addr_same(&q->search.remote, &q->search.local);

	if (!why && q->search.answered && here)
		why = reason(refused_here, err);
	if (!q->search.asked && here && (err == -ECONNREFUSED || err == -ENOENT))
		why = NOT_UP;
	/* No machine has a copy that answers.  The volume may be deleted, or rolled back. */
	if (h->pool[0] && !q->search.asked && !q->search.redirected && err == -ENOENT &&
	    !is_up_here(h->uuid))
		why = NOT_UP;
	if (q->by_client && err == -ENOKEY)
		why = common_reason(q, err);
	/* A member of 0.2 hangs up on a question with extra time. */
	if (h->lock.extra_ms && q->search.asked &&
	    (err == -EOPNOTSUPP || !(q->line.h.theirs.features & RAFTBLK_FEATURE_GRACE))) {
		why = NO_GRACE;
		err = -EOPNOTSUPP;
	}
	if (why) {
		snprintf(h->why, sizeof(h->why), "%s", why);
		return err;
	}
	if (q->search.asked && (err == -ETIMEDOUT || err == -EAGAIN))
		snprintf(h->why, sizeof(h->why), "no leader has answered in time; 'raftblk status' says "
			 "whether this machine reaches a majority");
	else
		ask_explain(q, err, strerror(-err), h->why);
	return -EAGAIN;
}

/* A lock may be held for months.  If this fails, the next question goes with the old keys. */
static void renew_keys(struct holder *h)
{
	struct nl nl __nl_close = { };

	if (!h->no_member && !nl_open(&nl, true))
		ask_as_member(&h->ask, &nl, &h->group);
}

/* A client's members and their keys may change at any time.  Return false if the volume is down. */
static bool follow_members(struct holder *h)
{
	struct nl nl __nl_close = { };

	return !nl_open(&nl, true) &&
	       !ask_find_route(&h->ask, &nl,
			       h->pool[0] ? POOLED_GROUP(h->pool, h->uuid) : &h->group);
}

/*
 * A copy on this machine is the first to know of a new leader.  If it is missing or does not know,
 * the other machines take turns.  One that is silent would use up the lock's time.
 */
static int ask_pool(struct holder *h)
{
	struct raftblk_search *s = &h->ask.search;
	struct raftblk_ask_route others = { 0 };
	int err;

	for (u32 i = 0; i < s->route.nr; i++)
		if (s->route.rank[i] != RAFTBLK_RANK_SELF &&
		    (!others.nr || s->route.rank[i] == others.rank[0]))
			raftblk_route_add(&others, &s->route.addr[i], s->route.rank[i]);
	err = ask(&h->ask, &s->local);
	if (!err || !others.nr || s->redirected || (s->answered && reason(refused, err)))
		return err;
	s->route = others;
	s->round = h->turn;
	return ask_round(&h->ask);
}

/*
 * A member begins with itself each time, because it is the first to know of a new leader.  But
 * without its disk, it has no address for a leader that has joined since.
 */
static int ask_members(struct holder *h)
{
	struct raftblk_search *s = &h->ask.search;
	int err;

	if (!h->no_member) {
		err = ask(&h->ask, &s->local);
		if (err != -EAGAIN || !s->answered || s->redirected || !follow_members(h) ||
		    raftblk_addr_same(&s->route.addr[0], &s->local))
			return err;
	}
	s->round = h->turn;
	return ask_round(&h->ask);
}

int holder_ask(struct holder *h, enum raftblk_lock_op op)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_LOCK, .lock_op = op, .lock = h->lock };
	struct ask *q = &h->ask;
	const struct raftblk_wire_resize_resp *r = (void *)q->line.frame.body;
	u64 asked = boot_ms();
	int err;

	if (h->no_member && !follow_members(h)) {
		snprintf(h->why, sizeof(h->why), NOT_UP);
		return -ENODEV;
	}
	ask_set_change(q, &c, QUESTION_MS);
	err = h->pool[0] ? ask_pool(h) : ask_members(h);
	h->turn = q->search.answered && (!err || reason(refused, err)) ? 0 : h->turn + 1;
	if (!q->by_client && (!q->search.answered ? err == -EKEYREJECTED :
			      q->answer.ctx > raftblk_keys_version(&q->secrets.keys)))
		renew_keys(h);
	if (err == -EBUSY && q->search.about_member)
		h->other = le32_to_cpu(r->who);
	if (err)
		return explain(h, err == -E2BIG ? -ENOSPC : err);
	h->lock.token = q->answer.index;
	h->until = asked + RAFTBLK_LOCK_HOLD_MS +
		   (op == RAFTBLK_LOCK_CONFIRM ? h->lock.extra_ms : 0);
	return 0;
}
