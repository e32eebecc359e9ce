// SPDX-License-Identifier: GPL-2.0
/* fence, unfence: cut a machine off from a volume, and let it back in. */
#include <stdio.h>

#include "../cluster/access.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "args.h"
#include "parse.h"
#include "verbs.h"

static void tell(struct nl *nl, const char *name, u32 id, const char *what)
{
	struct nl_volume *vol __put = volume_or_empty(nl, name);
	char host[ADDRESS_HOST];

	printf("%s: %s %s\n", name, member_user(vol, id, host), what);
}

static int fence(struct nl *nl, const char *name, u32 id)
{
	int ret = access_fence(nl, name, id);

	if (!ret)
		tell(nl, name, id, "is fenced, and can neither read nor write until 'raftblk unfence'");
	return ret;
}

static int show_fence(struct nl *nl, const char *name, u32 id)
{
	bool fenced;
	int ret = access_is_fenced(nl, name, id, &fenced);

	if (!ret)
		puts(fenced ? "fenced" : "not fenced");
	return ret;
}

static int unfence(struct nl *nl, const char *name, u32 id)
{
	bool was_fenced;
	int ret = access_unfence(nl, name, id, &was_fenced);

	if (!ret)
		tell(nl, name, id, was_fenced ? "is no longer fenced; if it has the volume mounted or open "
		     "for writing, it has to close it first" : "is not fenced");
	return ret;
}

static int run_for_node(const struct args *a, int (*run)(struct nl *nl, const char *name, u32 id))
{
	struct nl nl;
	u32 id;
	int ret = member_parse_node(a->pos[0], NODE_ANY, a->pos[1], &id) ?: nl_open(&nl, false);

	if (ret)
		return ret;
	ret = run(&nl, a->pos[0], id);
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
	.help =
	"Run the command on any member, also on the fenced one. Programs that had the volume\n"
	"open for writing there may work with old data. So they get errors until all of them\n"
	"have closed it, and a filesystem has to be unmounted. If the machine is fenced again\n"
	"while the command runs, it stays fenced, and the command fails.",
};
