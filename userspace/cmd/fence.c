// SPDX-License-Identifier: GPL-2.0
/* fence, unfence: cut a machine off from a volume, and let it back in. */
#include <stdio.h>

#include "../cluster/access.h"
#include "../cluster/ask.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../module/nl.h"
#include "../module/pooled.h"
#include "../module/volume.h"
#include "args.h"
#include "parse.h"
#include "verbs.h"

/**
 * struct target - the machine that is meant
 * @id: its node id.  In a pool, the one under which it works without a copy
 * @member: in a pool: the node id of its copy, or 0
 * @former: that of an earlier copy which is still a member, or 0
 * @is_self: this machine's copy asks, so that has to be fenced last
 */
struct target {
	struct nl *nl;
	const char *name;
	u32 id;
	u32 member;
	u32 former;
	bool is_self;
};

static void tell(const struct target *t, const char *what)
{
	struct nl_volume *vol __put = volume_or_empty(t->nl, t->name);
	char host[ADDRESS_HOST];

	printf("%s: %s %s\n", t->name, member_user(vol, t->member ?: t->id, host), what);
}

static int fence(const struct target *t)
{
	u32 first = t->is_self ? t->id : t->member, last = t->is_self ? t->member : t->id;
	int ret = (t->former ? access_fence(t->nl, t->name, t->former) : EXIT_OK) ?:
		  (first ? access_fence(t->nl, t->name, first) : EXIT_OK) ?:
		  access_fence(t->nl, t->name, last);

	if (!ret)
		tell(t, "is fenced, and can neither read nor write until 'raftblk unfence'");
	return ret;
}

static int show_fence(const struct target *t)
{
	bool fenced;
	int ret = access_is_fenced(t->nl, t->name, t->id, &fenced);

	if (!ret)
		puts(fenced ? "fenced" : "not fenced");
	return ret;
}

static int unfence(const struct target *t)
{
	bool was_fenced = false, was_member = false;
	int ret = access_unfence(t->nl, t->name, t->id, &was_fenced) ?:
		  t->member ? access_unfence(t->nl, t->name, t->member, &was_member) : EXIT_OK;

	if (!ret)
		tell(t, was_fenced || was_member ? "is no longer fenced; if it has the volume mounted or "
		     "open for writing, it has to close it first" : "is not fenced");
	return ret;
}

/* Only the leader knows for sure which copies the machine has. */
static int find_copies(struct nl_volume *vol, u32 machine, struct target *t)
{
	struct raftblk_config config;
	char group[POOLED_NAME];
	u8 uuid[16];
	int err;

	member_parse_hex(vol->uuid, uuid, sizeof(uuid));
	err = ask_members_of(t->nl, pooled_group(vol->pool, uuid, group), &config);
	if (err)
		return fail(code_of(-err), "%s: %s", t->name, t->nl->error);
	for (u32 i = 0; i < config.nr; i++)
		if (config.member[i].machine == machine) {
			t->former = t->member;
			t->member = config.member[i].id;
		}
	t->is_self = t->member == vol->node_id;
	return EXIT_OK;
}

/* A name is looked up in the pool, because the machine need not have a copy. */
static int find_in_pool(struct nl_volume *vol, const char *text, struct target *t)
{
	struct nl_member *m;
	u32 machine;
	int ret = member_parse_node(vol->pool, NODE_ANY, text, &t->id);

	if (ret)
		return ret;
	m = node_is_id(text) ? member_find(vol, t->id) : NULL;
	machine = m ? m->machine : t->id > RAFTBLK_MACHINE_IDS ? t->id - RAFTBLK_MACHINE_IDS :
		  node_is_id(text) || raftblk_is_client(t->id) ? 0 : t->id;
	if (!machine)
		return EXIT_OK;
	t->id = RAFTBLK_MACHINE_IDS + machine;
	return find_copies(vol, machine, t);
}

static int find_target(const char *text, struct target *t)
{
	struct nl_volume *vol __put = volume_or_empty(t->nl, t->name);

	return vol->has.pool ? find_in_pool(vol, text, t) :
			       member_parse_node(t->name, NODE_ANY, text, &t->id);
}

static int run_for_node(const struct args *a, int (*run)(const struct target *t))
{
	struct nl nl;
	struct target t = { .nl = &nl, .name = a->pos[0] };
	int ret = (node_is_id(a->pos[1]) ? node_parse_id(a->pos[1], &t.id) : EXIT_OK) ?:
		  nl_open(&nl, false);

	if (ret)
		return ret;
	ret = find_target(a->pos[1], &t) ?: run(&t);
	nl_close(&nl);
	return ret;
}

static int run_fence(const struct args *a)
{
	return run_for_node(a, a->opt[OPT_STATUS] ? show_fence : fence);
}

static int run_unfence(const struct args *a)
{
	return run_for_node(a, unfence);
}

static const struct opt fence_opts[] = {
	{ OPT_STATUS, "status", NULL, "change nothing; print \"fenced\" or \"not fenced\"", false },
	OPT_END
};

const struct verb fence_verb = {
	.name = "fence", .args = "[NAME] NODE", .min = 1, .max = 2,
	.summary = "cut a machine off from a volume",
	.opts = fence_opts, .run = run_fence, .unnamed = args_first_missing,
	.pools = POOLS_VOLUMES_ONLY,
	.help =
	"NODE is a machine, its address or its node id, as in 'raftblk status', or the name of\n"
	"a client. When the command has succeeded, no write of that machine takes effect any\n"
	"more, even if the machine does not answer or is paused. Its reads fail, too.\n"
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
	.run = run_unfence, .unnamed = args_first_missing,
	.pools = POOLS_VOLUMES_ONLY,
	.help =
	"Run the command on any member, also on the fenced one. Programs that had the volume\n"
	"open for writing there may work with old data. So they get errors until all of them\n"
	"have closed it, and a filesystem has to be unmounted. If the machine is fenced again\n"
	"while the command runs, it stays fenced, and the command fails.",
};
