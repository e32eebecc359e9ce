// SPDX-License-Identifier: GPL-2.0
/* transfer: hand leadership to another member. */
#include <errno.h>
#include <stdio.h>

#include "../cluster/ask.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "args.h"
#include "parse.h"
#include "verbs.h"

/* Leadership returns to a node that has the device open, as soon as that one can lead. */
static void tell_leader(struct nl *nl, const char *name, u32 id, bool already)
{
	char leader[ADDRESS_HOST], other[ADDRESS_HOST];
	struct nl_volume *vol __put = NULL;
	struct nl_member *owner;
	bool returns;

	if (nl_show(nl, name, &vol))
		return;
	owner = member_find(vol, vol->owner);
	/* A machine that has died stays the owner until another one opens the device. */
	returns = owner && owner->id != id && !owner->has.away &&
		  member_has_flag(owner, RAFTBLK_MEMBER_NEW);
	member_host(member_find(vol, id), leader);
	member_host(owner, other);
	if (returns)
		printf("%s leads %s for a moment only, because %s has the volume open. To change that, "
		       "unmount or close the volume there.\n", leader, name, other);
	else
		printf("%s leads %s%s\n", leader, name, already ? " already" : "");
}

static int run_transfer(const struct args *a)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TRANSFER };
	struct nl_volume *vol __put = NULL;
	struct nl nl;
	int err, ret;

	ret = member_parse_node(a->pos[0], NODE_MEMBER, a->pos[1], &c.to);
	if (!ret)
		ret = nl_open(&nl, false);
	if (ret)
		return ret;
	ret = member_own_volume(&nl, a->pos[0], &vol);
	err = ret ? 0 : ask_change(&nl, VOLUME_GROUP(a->pos[0]), &c);
	if (err && err != -EALREADY)
		ret = fail(nl_code(&nl, err), "%s: %s", a->pos[0], nl.error);
	else if (!ret)
		tell_leader(&nl, a->pos[0], c.to, err);
	nl_close(&nl);
	return ret;
}

const struct verb transfer_verb = {
	.name = "transfer", .args = "[NAME] NODE", .min = 1, .max = 2,
	.summary = "hand leadership to another member",
	.run = run_transfer, .unnamed = args_first_missing,
	.help =
	"NODE is a machine or a node id, as in 'raftblk status'. Requests in flight wait for\n"
	"the new leader, and none fails.\n"
	"\n"
	"If a voter has the volume open for writing, leadership returns to it by itself.\n"
	"So use this for volumes that are shared, or that nobody has open.\n"
	"\n"
	"With shards, this is about the root. The shards keep their leaders.",
};
