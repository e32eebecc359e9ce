// SPDX-License-Identifier: GPL-2.0
/* Ask the leader to change who may write. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/json.h"
#include "../module/features.h"
#include "../module/volume.h"
#include "../service/service.h"
#include "access.h"
#include "ask.h"

#define ARRIVAL_MS	2000	/* for the leader's word to reach this machine's member */

/* Set @known to false if the leader may be too old to understand a request.  @self may be NULL. */
static int look(struct nl *nl, const char *volume, bool *known, u32 *self)
{
	struct json_object *vol;
	int ret = member_volume(nl, volume, &vol);

	if (ret)
		return ret;
	*known = features_from_json(j_get(vol, "features")) & RAFTBLK_FEATURE_WRITERS ||
		 (j_get(vol, "shared") && !features_lacking(vol, RAFTBLK_FEATURE_WRITERS));
	if (self)
		*self = j_u64(vol, "node_id");
	json_object_put(vol);
	return EXIT_OK;
}

static int refuse_not_upgraded(const char *volume)
{
	return fail(EXIT_ERROR, "%s: " ASK_NOT_UPGRADED, volume);
}

static bool has_arrived(struct json_object *vol, const struct raftblk_change *c)
{
	if (j_bool(vol, "fault"))
		return true;	/* it never may */
	if (c->kind == RAFTBLK_CHANGE_SHARE)
		return j_bool(vol, "shared") == c->shared;
	return j_bool(member_find(vol, c->to), "fenced") == (c->kind == RAFTBLK_CHANGE_FENCE);
}

/* So that a mount or a 'raftblk status' right after the command finds the change. */
static void await_arrival(struct nl *nl, const char *volume, const struct raftblk_change *c)
{
	u64 deadline = now_ms() + ARRIVAL_MS;
	struct json_object *all;
	bool arrived = false;

	while (!arrived && now_ms() < deadline && !nl_get(nl, volume, &all)) {
		arrived = has_arrived(json_object_array_get_idx(all, 0), c);
		json_object_put(all);
		if (!arrived)
			usleep(20000);
	}
}

static int change(struct nl *nl, const char *volume, struct raftblk_change *c)
{
	int err = ask_change(nl, volume, c);

	if (err == -ESTALE)
		return fail(EXIT_ERROR, "%s: node %u was fenced again just now, and stays fenced. If "
			    "that is no longer needed, run this command again", volume, c->to);
	if (err)
		return fail(code_of(-err), "%s: %s", volume, nl->error);
	await_arrival(nl, volume, c);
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

int access_share(struct nl *nl, const char *volume, bool shared)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_SHARE, .shared = shared };
	bool known;
	int ret = look(nl, volume, &known, NULL);

	if (ret)
		return ret;
	if (!known)
		return shared ? refuse_not_upgraded(volume) : EXIT_OK;
	/* The leader knows only of a service that runs. */
	if (shared && service_state(volume))
		return fail(EXIT_ERROR, "%s has a service, which relies on being its only writer; first run "
			    "'raftblk service remove %s' on all machines", volume, volume);
	ret = change(nl, volume, &c);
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
	bool known;
	int ret = look(nl, volume, &known, &c.by);

	if (ret)
		return ret;
	return known ? change(nl, volume, &c) : refuse_not_upgraded(volume);
}

/* The table of this machine's member may be old.  An UNFENCE that names no fence lifts none. */
int access_find_fence(struct nl *nl, const char *volume, u32 id, u64 *at)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UNFENCE, .to = id };
	bool known;
	int err, ret = look(nl, volume, &known, NULL);

	if (ret)
		return ret;
	if (!known)
		return refuse_not_upgraded(volume);
	err = ask_change(nl, volume, &c);
	if (err && err != -ESTALE)
		return fail(code_of(-err), "%s: %s", volume, nl->error);
	*at = err ? c.room : 0;
	return EXIT_OK;
}

int access_unfence(struct nl *nl, const char *volume, u32 id, u64 at)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_UNFENCE, .to = id, .fenced_at = at };

	return change(nl, volume, &c);
}
