// SPDX-License-Identifier: GPL-2.0
/* fence, unfence: cut a machine off from a volume, and let it back in. */
#include <stdio.h>

#include "../cluster/access.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "../pool/fence.h"
#include "args.h"
#include "parse.h"
#include "verbs.h"

/**
 * struct target - the machine that is meant
 * @ids: its node id.  In a pool, it may have several
 * @self: the node id under which this machine asks
 */
struct target {
	struct nl *nl;
	const char *name;
	struct user_ids ids;
	u32 self;
};

static void tell(const struct target *t, const char *what)
{
	struct nl_volume *vol __put = volume_or_empty(t->nl, t->name);
	char host[ADDRESS_HOST];

	printf("%s: %s %s\n", t->name, member_user(vol, t->ids.id[t->ids.nr - 1], host), what);
}

/* A fenced id cannot fence others.  So this machine fences its own id last. */
static int fence(const struct target *t)
{
	bool has_self = false;
	int ret = EXIT_OK;

	for (u32 i = t->ids.nr; !ret && i--;)
		if (t->ids.id[i] == t->self)
			has_self = true;
		else
			ret = access_fence(t->nl, t->name, t->ids.id[i]);
	if (!ret && has_self)
		ret = access_fence(t->nl, t->name, t->self);
	if (!ret)
		tell(t, "is fenced, and can neither read nor write until 'raftblk unfence'");
	return ret;
}

static int show_fence(const struct target *t)
{
	bool fenced;
	int ret = access_is_fenced(t->nl, t->name, t->ids.id[0], &fenced);

	if (!ret)
		puts(fenced ? "fenced" : "not fenced");
	return ret;
}

static int unfence(const struct target *t)
{
	bool any = false, was_fenced = false;
	int ret = EXIT_OK;

	for (u32 i = 0; !ret && i < t->ids.nr; i++) {
		ret = access_unfence(t->nl, t->name, t->ids.id[i], &was_fenced);
		any |= was_fenced;
	}
	if (!ret)
		tell(t, any ? "is no longer fenced; if it has the volume mounted or open for writing, it "
		     "has to close it first" : "is not fenced");
	return ret;
}

/* A number is that of a copy.  Whoever has read it in the pool's status means another machine. */
static void tell_other_meaning(struct nl *nl, struct nl_volume *vol, struct nl_member *m)
{
	struct nl_volume *root __put = volume_or_empty(nl, vol->pool);
	char here[ADDRESS_HOST], there[ADDRESS_HOST];

	if (m->id != m->machine && member_find(root, m->id))
		fprintf(stderr, "In %s/%s, this number means %s. For %s, give its name.\n", vol->pool,
			vol->name, member_user(root, m->machine, here),
			member_user(root, m->id, there));
}

/* A name is looked up in the pool, because the machine need not have a copy. */
static int find_in_pool(struct nl_volume *vol, const char *text, struct target *t)
{
	u32 *id = &t->ids.id[0], machine;
	int err, ret = member_parse_node(vol->pool, NODE_ANY | NODE_NO_IDS, text, id);
	struct nl_member *m;
	u8 uuid[16];

	if (ret)
		return ret;
	m = node_is_id(text) ? member_find(vol, *id) : NULL;
	if (m)
		tell_other_meaning(t->nl, vol, m);
	machine = m ? m->machine : *id > RAFTBLK_MACHINE_IDS ? *id - RAFTBLK_MACHINE_IDS :
		  node_is_id(text) || raftblk_is_client(*id) ? 0 : *id;
	if (!machine)
		return EXIT_OK;
	t->self = vol->node_id;
	member_parse_hex(vol->uuid, uuid, sizeof(uuid));
	err = user_ids_find(t->nl, vol->pool, uuid, machine, &t->ids);
	return err ? fail(nl_code(t->nl, err), "%s: %s", t->name, t->nl->error) : EXIT_OK;
}

static int find_target(const char *text, struct target *t)
{
	struct nl_volume *vol __put = volume_or_empty(t->nl, t->name);

	return vol->has.pool ? find_in_pool(vol, text, t) :
			       member_parse_node(t->name, NODE_ANY, text, t->ids.id);
}

static int run_for_node(const struct args *a, int (*run)(const struct target *t))
{
	struct nl nl;
	struct target t = { .nl = &nl, .name = a->pos[0], .ids.nr = 1 };
	int ret = (node_is_id(a->pos[1]) ? node_parse_id(a->pos[1], t.ids.id) : EXIT_OK) ?:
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
	.run = run_unfence, .unnamed = args_first_missing,
	.pools = POOLS_VOLUMES_ONLY,
	.help =
	"Run the command on any member, also on the fenced one. Programs that had the volume\n"
	"open for writing there may work with old data. So they get errors until all of them\n"
	"have closed it, and a filesystem has to be unmounted. If the machine is fenced again\n"
	"while the command runs, it stays fenced, and the command fails.",
};
