// SPDX-License-Identifier: GPL-2.0
/* transfer: hand leadership to another member. */
#include <errno.h>
#include <stdio.h>

#include "../cluster/ask.h"
#include "../lib/error.h"
#include "../module/nl.h"
#include "../module/node.h"
#include "../module/volume.h"
#include "args.h"
#include "parse.h"
#include "verbs.h"

/* Leadership returns to a node that has the device open, as soon as that one can lead. */
static void tell_leader(const struct target *t, u32 id, bool already)
{
	struct nl_volume *vol __put = NULL;
	const char *name = t->name;
	struct nl_member *owner;
	bool returns;

	if (nl_show_group(t->nl, &t->group, &vol))
		return;
	owner = member_find(vol, vol->owner);
	/* A machine that has died stays the owner until another one opens the device. */
	returns = owner && owner->id != id && !owner->has.away &&
		  member_has_flag(owner, RAFTBLK_MEMBER_NEW);
	if (returns)
		printf("%s leads %s for a moment only, because %s has the volume open. To change that, "
		       "unmount or close the volume there.\n", NAME_TEXT(vol, member_find(vol, id)), name,
		       NAME_TEXT(vol, owner));
	else
		printf("%s leads %s%s\n", NAME_TEXT(vol, member_find(vol, id)), name,
		       already ? " already" : "");
}

static int run_transfer(struct target *t, const struct args *a)
{
	struct raftblk_change c = { .kind = RAFTBLK_CHANGE_TRANSFER };
	int err, ret = check_node(a->pos[1]) ?: target_require(t) ?:
		       node_find(t->vol, NODE_MEMBER, a->pos[1], &c.to) ?: target_check_member(t);

	if (ret)
		return ret;
	err = ask_change(t->nl, &t->group, &c);
	if (err && err != -EALREADY)
		return nl_fail(t->nl, t->name, err);
	tell_leader(t, c.to, err);
	return EXIT_OK;
}

const struct verb transfer_verb = {
	.name = "transfer", .args = "[NAME] NODE", .min = 1, .max = 2,
	.summary = "hand leadership to another member",
	.on = { run_transfer }, .unnamed = args_first_missing,
	.help =
	"NODE is a machine or a node id, as in 'raftblk status'. Requests in flight wait for\n"
	"the new leader, and none fails.\n"
	"\n"
	"If a voter has the volume open for writing, leadership returns to it by itself.\n"
	"So use this for volumes that are shared, or that nobody has open.\n"
	"\n"
	"With shards, this is about the root. The shards keep their leaders.",
};
