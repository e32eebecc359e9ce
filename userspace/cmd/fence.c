// SPDX-License-Identifier: GPL-2.0
/* fence, unfence: cut a machine off from a volume, and let it back in. */
#include <stdio.h>

#include "../cluster/access.h"
#include "../lib/error.h"
#include "../module/nl.h"
#include "../module/node.h"
#include "../module/volume.h"
#include "../pool/local/fence.h"
#include "args.h"
#include "parse.h"
#include "verbs.h"

static void tell(const struct target *t, const struct user_ids *ids, const char *what)
{
	struct nl_volume *vol __put = volume_or_empty(t->nl, &t->group);

	printf("%s: %s %s\n", t->name, USER_TEXT(vol, ids->id[ids->nr - 1]), what);
}

/* A fenced id cannot fence others.  So this machine fences its own id last. */
static int fence(const struct target *t, const struct user_ids *ids)
{
	bool has_self = false;
	int ret = EXIT_OK;

	for (u32 i = ids->nr; !ret && i--;)
		if (ids->id[i] == t->vol->node_id)
			has_self = true;
		else
			ret = access_fence(t, ids->id[i]);
	if (!ret && has_self)
		ret = access_fence(t, t->vol->node_id);
	if (!ret)
		tell(t, ids, "is fenced, and can neither read nor write until 'raftblk unfence'");
	return ret;
}

static int show_fence(const struct target *t, const struct user_ids *ids)
{
	bool fenced;
	int ret = access_is_fenced(t, ids->id[0], &fenced);

	if (!ret)
		puts(fenced ? "fenced" : "not fenced");
	return ret;
}

static int unfence(const struct target *t, const struct user_ids *ids)
{
	bool any = false, was_fenced = false;
	int ret = EXIT_OK;

	for (u32 i = 0; !ret && i < ids->nr; i++) {
		ret = access_unfence(t, ids->id[i], &was_fenced);
		any |= was_fenced;
	}
	if (!ret)
		tell(t, ids, any ? "is no longer fenced; if it has the volume mounted or open for writing, it "
		     "has to close it first" : "is not fenced");
	return ret;
}

/* A number is that of a copy.  Whoever has read it in the pool's status means another machine. */
static void tell_other_meaning(struct nl_volume *root, struct nl_volume *vol, struct nl_member *m)
{
	if (m->id != m->machine && member_find(root, m->id))
		fprintf(stderr, "In %s/%s, this number means %s. For %s, give its name.\n", vol->pool,
			vol->name, USER_TEXT(root, m->machine),
			USER_TEXT(root, m->id));
}

/* A name is looked up in the pool, because the machine need not have a copy. */
static int find_in_pool(const struct target *t, const char *text, struct user_ids *ids)
{
	struct nl_volume *vol = t->vol, *root __put = NULL;
	u32 *id = &ids->id[0], machine;
	int ret = nl_show(t->nl, vol->pool, &root) ?:
		  node_find(root, NODE_ANY | NODE_NO_IDS, text, id);
	struct nl_member *m;
	u8 uuid[16];

	if (ret)
		return ret;
	m = node_is_id(text) ? member_find(vol, *id) : NULL;
	if (m)
		tell_other_meaning(root, vol, m);
	machine = m ? m->machine : *id > RAFTBLK_MACHINE_IDS ? *id - RAFTBLK_MACHINE_IDS :
		  node_is_id(text) || raftblk_is_client(*id) ? 0 : *id;
	if (!machine)
		return EXIT_OK;
	member_parse_hex(vol->uuid, uuid, sizeof(uuid));
	return nl_fail(t->nl, t->name, user_ids_find(t->nl, vol->pool, uuid, machine, ids));
}

/* In a pool, a machine may have several node ids. */
static int find_ids(struct target *t, const char *text, struct user_ids *ids)
{
	ids->nr = 1;
	return check_node(text) ?: target_require(t) ?:
	       t->kind == TARGET_POOLED ? find_in_pool(t, text, ids) :
					  node_find(t->vol, NODE_ANY, text, ids->id);
}

static int run_fence(struct target *t, const struct args *a)
{
	struct user_ids ids;

	return find_ids(t, a->pos[1], &ids) ?: (a->opt[OPT_STATUS] ? show_fence : fence)(t, &ids);
}

static int run_unfence(struct target *t, const struct args *a)
{
	struct user_ids ids;

	return find_ids(t, a->pos[1], &ids) ?: unfence(t, &ids);
}

static const struct opt fence_opts[] = {
	{ OPT_STATUS, "status", NULL, "change nothing; print \"fenced\" or \"not fenced\"", FOR_ALL },
	OPT_END
};

const struct verb fence_verb = {
	.name = "fence", .args = "[NAME] NODE", .min = 1, .max = 2,
	.summary = "cut a machine off from a volume",
	.opts = fence_opts, .on = { run_fence }, .unnamed = args_first_missing,
	.pools = POOLS_VOLUMES_ONLY,
	.help =
	"NODE is a machine, its address or its node id, as in 'raftblk status', or the name of\n"
	"a client. When the command has succeeded, no write of that machine takes effect any\n"
	"more, even if the machine does not answer or is paused. Its reads fail, too.\n"
	"\n"
	"In a pool, name the machine. A number is an id from the volume's 'status --json',\n"
	"which is not the machine's node id in the pool.\n"
	"\n"
	"Run the command on any member that is not fenced itself. It takes a majority. The\n"
	"fence lasts until 'raftblk unfence', also across restarts. It stops no program, and\n"
	"the member keeps its vote and its copy. With shards, it takes a majority of each\n"
	"shard; if the command fails or is interrupted, run it again. The machine on which\n"
	"the volume's service runs cannot be fenced; move the service first.\n"
	"\n"
	"fence_raftblk(8) does the same for Pacemaker and DLM.",
};

const struct verb unfence_verb = {
	.name = "unfence", .args = "[NAME] NODE", .min = 1, .max = 2,
	.summary = "let a fenced machine use a volume again",
	.on = { run_unfence }, .unnamed = args_first_missing,
	.pools = POOLS_VOLUMES_ONLY,
	.help =
	"Run the command on any member, also on the fenced one. Programs that had the volume\n"
	"open for writing there may work with old data. So they get errors until all of them\n"
	"have closed it, and a filesystem has to be unmounted. If the machine is fenced again\n"
	"while the command runs, it stays fenced, and the command fails.",
};
