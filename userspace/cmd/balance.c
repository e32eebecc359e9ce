// SPDX-License-Identifier: GPL-2.0
/* balance: give each machine its share of a pool's copies, or of a volume's shards. */
#include <stdio.h>

#include "../lib/error.h"
#include "../module/node.h"
#include "../pool/admin/admin.h"
#include "../shard/balance.h"
#include "args.h"
#include "verbs.h"

static bool moves_one(const struct args *a)
{
	return a->opt[OPT_FROM] || a->opt[OPT_TO];
}

static bool may_name_volume(const struct args *a)
{
	return moves_one(a) || a->opt[OPT_FORCE];
}

static int refuse_move(void)
{
	return fail(EXIT_USAGE, "to move one copy, name a volume of a pool and both machines, as in 'raftblk "
		    "balance tank/db --from n2 --to n4'");
}

static int move_one(struct target *t, const struct args *a)
{
	struct pool *p = t->pool;
	struct pool_volume v;
	u32 from = 0, to = 0;
	int ret;

	if (!may_name_volume(a) || !a->opt[OPT_FROM] != !a->opt[OPT_TO] || a->opt[OPT_DRAIN] ||
	    a->opt[OPT_UNDRAIN])
		return refuse_move();
	ret = target_open_pool(t) ?: pool_check_member(p);
	if (!moves_one(a))
		return ret ?: pool_find_volume(p, t->name, &v) ?:
		       pooled_give_up_blocks(p, &v, a->opt[OPT_DRY_RUN]);
	ret = ret ?: pool_find_machine(p, a->opt[OPT_FROM], &from) ?:
	      pool_find_machine(p, a->opt[OPT_TO], &to);
	if (!ret && from == to)
		return fail(EXIT_USAGE, "--from and --to name the same machine");
	return ret ?: pool_find_volume(p, t->name, &v) ?:
	       pooled_move(p, &v, from, to, a->opt[OPT_FORCE], a->opt[OPT_DRY_RUN]);
}

static int balance_pool(struct target *t, const struct args *a)
{
	struct pool *p = t->pool;
	const char *node = a->opt[OPT_DRAIN] ?: a->opt[OPT_UNDRAIN];
	bool drained = a->opt[OPT_DRAIN];
	u32 machine = 0;
	int ret;

	if (moves_one(a))
		return refuse_move();
	if (a->opt[OPT_FORCE])
		return fail(EXIT_USAGE, "--force gives up lost blocks, so name their volume, as in '%s/NAME'",
			    t->typed);
	if (node && ((drained && a->opt[OPT_UNDRAIN]) || a->opt[OPT_DRY_RUN]))
		return fail(EXIT_USAGE, "in a pool, give only --drain NODE, or only --undrain NODE");
	ret = target_open_pool(t) ?: pool_check_member(p);
	if (!node)
		return ret ?: pool_balance(p, a->opt[OPT_DRY_RUN]);
	ret = ret ?: pool_find_machine(p, node, &machine) ?: pool_set_drained(p, machine, drained);
	if (!ret && !drained)
		printf("%s may get copies again\n", pool_host(p, machine));
	return ret || !drained ? ret : pool_await_drain(p, machine);
}

static int balance_volume(struct target *t, const struct args *a)
{
	bool dry = a->opt[OPT_DRY_RUN];
	struct site site;
	u32 drain = 0;
	int ret;

	if (moves_one(a))
		return refuse_move();
	if (a->opt[OPT_UNDRAIN])
		return fail(EXIT_USAGE, "--undrain is only for a pool");
	if (t->kind != TARGET_SHARDS)
		return fail(REFUSED(UNSUPPORTED), "%s has no shards: each member has all of its data. 'raftblk member' "
			    "changes who they are", t->vol->name);
	ret = !a->opt[OPT_DRAIN] ? EXIT_OK :
	      node_find(t->vol, NODE_MEMBER, a->opt[OPT_DRAIN], &drain);
	if (ret)
		return ret;
	ret = site_open(&site, t->nl, t->vol, !dry);
	site.lost_blocks = a->opt[OPT_FORCE] ? GIVE_UP_BLOCKS : KEEP_BLOCKS;
	ret = ret ?: (dry ? balance_show : balance_run)(&site, drain);
	site_close(&site);
	return ret;
}

static const struct opt balance_opts[] = {
	{ OPT_DRAIN, "drain", "NODE", "also take copies from this machine, which is to leave", FOR_ALL },
	{ OPT_UNDRAIN, "undrain", "NODE", "in a pool: let this machine get copies again", FOR_ALL },
	{ OPT_FROM, "from", "NODE", "with POOL/NAME: move the copy that this machine has", FOR_ALL },
	{ OPT_TO, "to", "NODE", "with --from: the machine that gets it", FOR_ALL },
	{ OPT_FORCE, "force", NULL, "give up blocks that only an old copy may have", FOR_ALL },
	{ OPT_DRY_RUN, "dry-run", NULL, "print what each machine would do, and do nothing", FOR_ALL },
	OPT_END
};

const struct verb balance_verb = {
	.name = "balance", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "give each machine its share of a pool's copies, or of shards",
	.opts = balance_opts, .unnamed = args_first_missing, .pools = POOLS_ROOT_ONLY,
	.on = { [TARGET_OTHER] = balance_volume, [TARGET_POOL] = balance_pool,
		[TARGET_POOLED] = move_one },
	.needs_up = true, .by_catalog = may_name_volume,
	.for_pooled = "To move one copy of the volume, add --from NODE --to NODE",
	.help =
	"Run it on any machine, while the volume is in use. With shards, this machine does the\n"
	"following, and so does each other one on which 'raftblk tend' runs:\n"
	"\n"
	"1. It frees the logical volumes of copies that have moved to other machines.\n"
	"2. It takes its part of the shards that lack a copy. The copies of a machine that\n"
	"   is away count as lost.\n"
	"3. It takes copies from fuller machines, one at a time. An old copy goes only\n"
	"   when the new one has caught up.\n"
	"4. If it has room, it makes the missing copies that no other machine has begun.\n"
	"\n"
	"Then the command spreads the leaders. The machine that writes keeps the shards that\n"
	"it leads. If the command names machines, run it on those too, in any order or at\n"
	"the same time, until it names none. Then the shares differ by one shard at most.\n"
	"You can interrupt it and run it again.\n"
	"\n"
	"In a pool, it moves one copy at a time: first out of thin pools that are 70 % full,\n"
	"then until the machines have promised about the same part of their room. A copy\n"
	"stays if its machine has snapshots of the volume. With POOL/NAME, --from and --to, it\n"
	"moves that one copy. If you interrupt it, the present move goes on; run it again for\n"
	"the rest.\n"
	"\n"
	"In a pool, --drain moves all copies of a machine to others, and it gets no new ones.\n"
	"Run it once, on any machine with disks. If you interrupt it, the copies still move.\n"
	"\n"
	"An old copy stays while it may have blocks that all others have lost. It goes when\n"
	"it has sent them, or when they are written again. With --force it goes at once, and\n"
	"reads of those blocks fail.\n"
	"\n"
	"Example: raftblk balance vol0 --drain n4",
};
