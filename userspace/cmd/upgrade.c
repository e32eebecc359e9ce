// SPDX-License-Identifier: GPL-2.0
/* upgrade: switch on the features that all members have. */
#include <errno.h>
#include <stdio.h>

#include "../../kernel/core/format/feature.h"
#include "../cluster/ask.h"
#include "../cluster/keys.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "../module/features.h"
#include "../module/nl.h"
#include "../pool/admin/admin.h"
#include "../pool/local/upgrade.h"
#include "args.h"
#include "verbs.h"

static int refuse_old(const char *name, u64 node, u64 features)
{
	char what[FEATURES_ADVICE];

	return fail(REFUSED(NOT_UPGRADED), "%s: node %llu runs a kernel module without the feature %s. Install that "
		    "on its machine, restart the machine, and run this command again", name,
		    (unsigned long long)node, features_describe(features, what));
}

static int explain_refusal(const char *name, const struct raftblk_change *c, int err)
{
	if (err == -EPROTONOSUPPORT)
		return refuse_old(name, c->who, c->features);
	return fail(REFUSED(UNREACHABLE), "%s: node %u does not answer, so it is not known which features it has. "
		    "Start node %u; if that node is gone for good, run 'raftblk member remove %s %u'",
		    name, c->who, c->who, name, c->who);
}

static int confirm_upgrade(const char *name, u64 features)
{
	char warning[FEATURES_ADVICE] = "", what[FEATURES_ADVICE];

	text_add(warning, sizeof(warning), "Volume '%s' gets the feature %s. There is no way back: older "
		 "releases will refuse its disks, and cannot join it.", name,
		 features_describe(features, what));
	return confirm_if_terminal(warning, "volume", name);
}

/* tend does this by itself, but does not say what it waits for. */
static int follow_pool(struct target *t)
{
	const char *pool = t->vol->pool, *name = t->vol->name;
	struct pool_volume v;
	int ret = target_open_pool(t);

	if (!ret && !(pooled_features(t->pool) & ~t->vol->features)) {
		printf("%s gets new features with its pool, by 'raftblk upgrade %s'; nothing was done\n",
		       name, pool);
		return EXIT_OK;
	}
	ret = ret ?: pool_find_volume(t->pool, name, &v) ?: pooled_upgrade(t->pool, &v);
	if (!ret)
		printf("%s/%s has the features of its pool\n", pool, name);
	return ret;
}

static int upgrade_volume(struct target *t, const struct args *a)
{
	struct nl_volume *vol = t->vol;
	struct raftblk_change c = {
		.kind = RAFTBLK_CHANGE_UPGRADE,
		.features = features_to_gain(vol),
	};
	struct nl_member *old = features_lacking(vol, c.features);
	const char *name = vol->name;
	char what[FEATURES_ADVICE];
	int err;

	if (!vol->has.features)
		return refuse_old(name, vol->node_id, RAFTBLK_FEATURES);
	if (!c.features) {
		printf("%s has all features of this machine's kernel module; nothing was done\n", name);
		return EXIT_OK;
	}
	if (vol->has.pool)
		return follow_pool(t);
	/*
	 * Say this before asking the user.  Besides, an old leader would not understand the
	 * request.
	 */
	if (old)
		return refuse_old(name, old->id, c.features);
	if (!a->opt[OPT_YES] && confirm_upgrade(name, c.features))
		return EXIT_ERROR;
	err = ask_change(t->nl, &t->group, &c);
	if (err)
		return c.who ? explain_refusal(name, &c, err) : nl_fail(t->nl, name, err);
	printf("%s is upgraded, with no way back: it has the feature %s\n", name,
	       features_describe(c.features, what));
	if (vol->is_pool)
		puts("Its volumes follow by themselves, each as soon as all its copies work.");
	if (!(c.features & RAFTBLK_FEATURE_KEYS))
		return EXIT_OK;
	fflush(stdout);
	fprintf(stderr, "Its old token has ended, and only these keys count from now on. Check that 'raftblk "
		"key list %s' on each machine shows the same key for that machine.\n", name);
	return target_refresh(t) ?: keys_list(t);
}

/* Do this even if the root has all features, because an earlier command may have ended here. */
static int upgrade_shards(struct nl *nl, struct nl_volume *vol)
{
	const char *volume = vol->name;

	for (u32 shard = 1; shard <= vol->shards; shard++) {
		struct raftblk_change c = {
			.kind = RAFTBLK_CHANGE_UPGRADE,
			.features = vol->offered_features & RAFTBLK_SHARD_FEATURES,
		};
		int err = ask_change(nl, SHARD_GROUP(volume, shard), &c);

		if (err)
			return fail(nl_code(nl, err), "%s: shard %u may lack features: %s. When 'raftblk status' "
				    "says OK, run this command again", volume, shard,
				    c.who ? "one of its copies does not answer" : nl->error);
	}
	return EXIT_OK;
}

static int run_upgrade(struct target *t, const struct args *a)
{
	return target_require(t) ?: target_check_member(t) ?: upgrade_volume(t, a) ?:
	       upgrade_shards(t->nl, t->vol);
}

static const struct opt upgrade_opts[] = {
	OPT_DEF_YES,
	OPT_END
};

const struct verb upgrade_verb = {
	.name = "upgrade", .args = "[NAME]", .min = 0, .max = 1,
	.summary = "switch on the features of a new release, when all members run it",
	.opts = upgrade_opts, .on = { run_upgrade }, .unnamed = args_first_missing,
	.help =
	"1. Install the new packages on all machines.\n"
	"2. Restart one machine after the other, each when 'raftblk status' says OK.\n"
	"3. Run this on any member, while the volume is in use.\n"
	"\n"
	"Until step 3, each machine can go back to the old release. After it, none can.\n"
	"If a member is away or still runs the old kernel module, the command names that\n"
	"member, and nothing changes. You can interrupt the command and run it again.\n"
	"\n"
	"'raftblk status' says when the volume can be upgraded, and which member holds that\n"
	"up. At a terminal, the command asks for the volume's name. If the volume gains the\n"
	"feature keys, its token ends, and the command prints the members' keys. Afterwards\n"
	"older releases refuse the disks without changing them, and cannot be members.\n"
	"Clients of release 0.2 can stay attached.\n"
	"\n"
	"Example: raftblk upgrade vol0",
};
