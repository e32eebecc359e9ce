// SPDX-License-Identifier: GPL-2.0
/* verify: compare the data of all members, and repair differences. */
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "../module/node.h"
#include "../module/volume.h"
#include "../pool/admin/admin.h"
#include "../shard/admin.h"
#include "args.h"
#include "parse.h"
#include "verbs.h"

static int confirm_rewrite(struct nl_volume *vol, u32 node)
{
	const char *other = NODE_TEXT(vol, node), *self = NODE_TEXT(vol, vol->node_id);

	return confirm_name(FORMAT("Blocks that differ on %s get the data of this machine, %s.\n"
				   "If %s has the right data, that data is lost.", other, self, other),
			    "volume", vol->name);
}

static int check_verify(const struct args *a)
{
	if (a->opt[OPT_REWRITE] && (a->opt[OPT_REPAIR] || a->opt[OPT_STOP]))
		return fail(EXIT_USAGE, "--rewrite cannot be combined with --repair or --stop");
	if (a->opt[OPT_JSON] && (a->opt[OPT_NO_WAIT] || a->opt[OPT_STOP]))
		return fail(EXIT_USAGE, "--json needs a result, so it cannot be combined with --no-wait or "
			    "--stop");
	return check_node(a->opt[OPT_REWRITE]);
}

static int verify_target(struct target *t, const struct verify_request *q)
{
	if (!q->stop && !q->no_wait)
		verify_catch_signals();
	if (t->kind == TARGET_SHARDS)
		return verify_shards(t->nl, t->vol, q);
	if (t->kind != TARGET_POOL || q->rewrite)
		return verify_members(t->nl, &t->group, q);
	if (q->json)
		return fail(EXIT_USAGE, "--json is for one volume; name it as '%s/NAME'", t->vol->name);
	return target_open_pool(t) ?: verify_pool(t->pool, q);
}

static int run_verify(struct target *t, const struct args *a)
{
	struct verify_request q = {
		.name = t->name, .repair = a->opt[OPT_REPAIR], .no_wait = a->opt[OPT_NO_WAIT],
		.stop = a->opt[OPT_STOP], .if_leader = a->opt[OPT_IF_LEADER],
		.json = a->opt[OPT_JSON],
	};
	const char *node = a->opt[OPT_REWRITE];
	int ret = node ? node_find(t->vol, NODE_MEMBER, node, &q.rewrite) : EXIT_OK;

	target_prefer_copy(t);
	ret = ret ?: target_check_member(t);
	if (!ret && q.rewrite && !a->opt[OPT_YES])
		ret = confirm_rewrite(t->vol, q.rewrite);
	/* The volume may have gone while the user was asked. */
	return ret ?: target_refresh(t) ?: verify_target(t, &q);
}

static const struct opt verify_opts[] = {
	{ OPT_REPAIR, "repair", NULL,
	  "rewrite blocks that differ from the majority, if there are 16 at most", FOR_ALL },
	{ OPT_REWRITE, "rewrite", "NODE",
	  "where NODE differs from this member, overwrite the data of NODE; asks first", FOR_ALL },
	OPT_DEF_YES,
	{ OPT_STOP, "stop", NULL, "stop the comparison that is under way", FOR_ALL },
	{ OPT_NO_WAIT, "no-wait", NULL, "return at once; 'raftblk status --json' shows the progress",
	  FOR_ALL },
	{ OPT_IF_LEADER, "if-leader", NULL,
	  "do nothing if another member leads; this is not an error", FOR_ALL },
	{ OPT_JSON, "json", NULL,
	  "print 'verify' of 'status --json'; with --if-leader, null if another member leads",
	  FOR_ALL },
	OPT_END
};

const struct verb verify_verb = {
	.name = "verify", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "compare the data of all members, and repair what differs",
	.opts = verify_opts, .unnamed = args_first_missing,
	.on = { run_verify }, .check = check_verify, .needs_up = true,
	.help =
	"Run this on the leader. It reads the volume on every member while I/O goes on,\n"
	"and says which member differs where. It obeys rate-min and rate-max of 'raftblk\n"
	"set', and ends early if another member becomes the leader. Ctrl-C stops it. Exit\n"
	"code 1: something differs and was not repaired, or could not be compared, or the\n"
	"leader cannot rewrite a bad block of its metadata. A member that cannot be reached\n"
	"is left out. While a member catches up, the command is refused.\n"
	"\n"
	"Each member also reads its own metadata, and rewrites bad blocks. 'raftblk status' on\n"
	"that member shows them. A member that has nobody to compare with does only this.\n"
	"\n"
	"--repair rewrites up to 16 blocks of 4 KiB with the data of the majority. If more\n"
	"blocks differ, it rewrites none, because the cause may be worse than a bad disk. It\n"
	"never changes the leader's data, because programs have already read that data. It\n"
	"repairs only when everything was compared, and counts all members with data.\n"
	"\n"
	"A majority can be wrong: two of three disks may have been wiped. So in all other\n"
	"cases you have to decide. Find out which member has the right data, and make it\n"
	"the leader with 'raftblk transfer'. Then run this there, for each other member:\n"
	"\n"
	"    raftblk verify vol0 --rewrite n2\n"
	"\n"
	"With shards, run this on any machine. It leads and compares each shard of which it\n"
	"has a copy, one after the other, and says where to run the command for the rest.\n"
	"Those do not count for the exit code. It hands leadership back afterwards. Offsets\n"
	"and node ids are those of the volume.\n"
	"With --if-leader it takes only the shards that it leads already.\n"
	"\n"
	"For a pool, run this on each machine. It compares the volumes that this machine\n"
	"leads, one after the other. --rewrite is then about the pool's catalog alone.\n"
	"\n"
	"To run --repair --if-leader every month, run this on every member:\n"
	"\n"
	"    systemctl enable --now raftblk-verify@NAME.timer",
};
