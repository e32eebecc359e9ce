// SPDX-License-Identifier: GPL-2.0
/* join: make this machine a member of a volume. */
#include <stdio.h>
#include <string.h>

#include "../cluster/ask.h"
#include "../cluster/attached.h"
#include "../cluster/member.h"
#include "../cluster/wait.h"
#include "../disk/advice.h"
#include "../disk/decoy.h"
#include "../disk/device.h"
#include "../disk/format.h"
#include "../disk/identity.h"
#include "../disk/layout.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lib/token.h"
#include "../module/features.h"
#include "../module/nl.h"
#include "../module/node.h"
#include "../module/observe.h"
#include "../pool/admin/admin.h"
#include "../shard/balance.h"
#include "adopt.h"
#include "args.h"
#include "given_token.h"
#include "large_writes.h"
#include "new_member.h"
#include "new_shards.h"
#include "verbs.h"

static int refuse_second(struct nl_volume *vol)
{
	const char *name = vol->name, *path = vol->path;
	unsigned long long id = vol->node_id;

	if (own_is(vol, REMOVED))
		return fail(REFUSED(NOT_MEMBER), "this machine was removed from volume '%s', but its old member is still up "
			    "on %s. First run 'raftblk down %s' and, if nobody needs the data on that disk, "
			    "'raftblk wipe %s'", name, path, name, path);
	if (vol->is_pool && own_is(vol, FAILED))
		return fail(REFUSED(EXISTS), "this machine is already node %llu of the pool '%s'. If it has a new "
			    "disk, add --replace %llu", id, name, id);
	if (vol->is_pool)
		return fail(REFUSED(EXISTS), "this machine is already node %llu of the pool '%s'. To give it more "
			    "room, add a disk with 'vgextend', and enlarge its thin pool with 'lvextend'", id, name);
	if (vol->shards)
		return fail(REFUSED(EXISTS), "this machine is already node %llu of volume '%s', on %s. To give it its "
			    "share of the copies, run 'raftblk balance %s'. To use other disks, %s. Then run "
			    "'raftblk down %s' and 'raftblk wipe %s' here, and join again",
			    id, name, path, name, advice_drain(name, id), name, path);
	return fail(REFUSED(EXISTS), "this machine is already node %llu of volume '%s', on %s. To use another disk, run "
		    "'raftblk down %s' here, and then 'raftblk member replace %s %llu' on another member. It prints "
		    "the command for the new disk. When that has caught up, run 'raftblk wipe %s'",
		    id, name, path, name, name, id, path);
}

/*
 * A machine can be a member of a volume only once.  Check that before asking the cluster,
 * or it would count a member that can never come up.  With --replace, the root of a pool may
 * still be up if its disk has failed.
 */
static int check_not_member(struct nl *nl, const u8 *uuid, bool replaces)
{
	struct nl_volume *all __put = NULL, *vol;
	const char *text = UUID_TEXT(uuid);
	int ret = attached_refuse_join(uuid) ?: nl_show(nl, NULL, &all);

	if (ret)
		return ret;
	vol = list_find_text(all, uuid, text);
	if (!vol || (replaces && vol->is_pool && own_is(vol, FAILED)))
		return EXIT_OK;
	return refuse_second(vol);
}

/* A member that replaces another one is of the same kind. */
static void take_kind(struct join *join)
{
	int old = raftblk_config_find(&join->config, join->replaces);

	if (old >= 0)
		join->witness = !raftblk_member_has_data(&join->config.member[old]);
}

/* The new member.  @adoption is NULL without --adopt. */
struct joiner {
	const struct args *a;
	struct join join;
	struct raftblk_super s;
	struct adoption *adoption;
};

/* Make a superblock from the cluster's answer, if the device is large enough. */
static int take_answer(const struct device *dev, struct joiner *j)
{
	const char *replaced = j->a->opt[OPT_REPLACE];
	struct join *join = &j->join;
	struct layout_request req = join->layout;

	if (replaced && !join->replaces &&
	    node_find_listed(&join->config, j->s.name, replaced, &join->replaces))
		return EXIT_USAGE;
	take_kind(join);
	req.witness = join->witness;
	if (j->adoption)
		return adopt_layout(dev, j->adoption, &req, &j->s);
	return large_writes_choose(j->a, dev, &j->s, &req) ?: format_layout(dev, &req, &j->s);
}

#define NEW_TOKEN "A removal ends the token, so get a new one with 'raftblk token' after it"

/* The cluster has added this member, but it could not be set up. */
static void tell_left_behind(const struct raftblk_super *s)
{
	fprintf(stderr, "The cluster already lists this machine as node %u of '%s', a learner "
		"without a vote.\nBefore you try again, run 'raftblk member remove %s %u' on "
		"another member. " NEW_TOKEN ".\n",
		s->node_id, s->name, s->name, s->node_id);
}

/*
 * Would the leader refuse to add this member?  It checks this again, but until then the device is
 * zeroed, which may take hours.
 */
static int check_place(const struct join *join, const struct raftblk_super *s)
{
	if (join->replaces && raftblk_config_find(&join->config, join->replaces) < 0)
		return fail(REFUSED(NOT_FOUND), "%s has no member with the node id %u; 'raftblk status' on "
			    "a member lists them", s->name, join->replaces);
	for (u32 i = 0; i < join->config.nr; i++) {
		const struct raftblk_member *m = &join->config.member[i];

		if (join->replaces && m->replaces == join->replaces)
			return fail(REFUSED(IN_PROGRESS), "node %u is already replacing node %u. If node %u is another "
				    "machine, let it finish; then this command is not needed. If it is left "
				    "over from an interrupted join of this machine, run 'raftblk member "
				    "remove %s %u' on a member, and then this command again. " NEW_TOKEN,
				    m->id, m->replaces, m->id, s->name, m->id);
		if (m->id == join->replaces || !raftblk_addr_same(&m->addr, &s->listen))
			continue;
		if (raftblk_super_is_pool(s) && !join->replaces && !m->replaces)
			return fail(REFUSED(EXISTS), "node %u already has the address of this machine. If node %u "
				    "was this machine and has lost its disk, add --replace %u. If it has no "
				    "copies, you can also run 'raftblk member remove %s %u' on a member. Otherwise "
				    "choose another --addr; another port is enough. " NEW_TOKEN,
				    m->id, m->id, m->id, s->name, m->id);
		if (s->shards)
			return fail(REFUSED(EXISTS), "node %u already has the address of this machine. If node %u "
				    "was this machine and has no copies, run 'raftblk member remove %s %u' on "
				    "a member. Otherwise choose another --addr; another port is enough. "
				    NEW_TOKEN, m->id, m->id, s->name, m->id);
		if (!join->replaces && !m->replaces)
			return fail(REFUSED(EXISTS), "node %u already has the address of this machine. "
				    "If node %u was this machine, add --replace %u to take its "
				    "place. Otherwise choose another --addr", m->id, m->id, m->id);
		return fail(REFUSED(EXISTS), "node %u has the address of this machine. If node %u is left over from "
			    "an interrupted join of this machine, run 'raftblk member remove %s %u' on a "
			    "member, and then this command again. Otherwise choose another --addr. "
			    NEW_TOKEN, m->id, m->id, s->name, m->id);
	}
	return EXIT_OK;
}

static int prepare_disk(const struct device *dev, const struct joiner *j)
{
	return j->adoption ? adoption_prepare(dev, j->adoption, &j->s) :
			     format_device(dev, &j->s, j->a->opt[OPT_ASSUME_ZERO]);
}

/* Check that this machine can join, and ask what the volume is. */
static int ask_about_volume(struct target *t, struct joiner *j)
{
	int ret = member_check_local(&j->s.listen) ?: target_connect(t, false) ?:
		  check_not_member(t->nl, j->s.uuid, j->a->opt[OPT_REPLACE]);

	j->join.offers = features_of_module();
	random_uuid(j->s.incarnation);
	return ret ?: ask_join(&j->join, &j->s, true);
}

/* The cluster adds the member when @dev is ready.  Until then, a join can be interrupted. */
static int join_device(const struct device *dev, void *joiner)
{
	struct joiner *j = joiner;
	const struct adoption *ad = j->adoption;
	struct raftblk_super *s = &j->s;
	const struct args *a = j->a;
	struct join *join = &j->join;
	u64 start, sectors;
	int ret;

	home_here(dev->path, &s->home);
	ret = take_answer(dev, j);
	if (!ret && s->shards && !a->opt[OPT_VG])
		ret = fail(REFUSED(UNSUPPORTED), "volume '%s' has shards, which are kept on logical volumes; give "
			   "--vg VG instead of a device", s->name);
	if (!ret && raftblk_super_is_pool(s) && !a->opt[OPT_VG])
		ret = fail(REFUSED(UNSUPPORTED), "'%s' is a pool, which is kept on logical volumes; give --vg VG "
			   "instead of a device", s->name);
	if (!ret)
		ret = check_place(join, s);
	if (!ret)
		layout_tell_limit(dev, s);
	if (!ret && ad && !ad->was_member)
		decoy_tell_missing(dev, s);
	if (!ret && a->opt[OPT_DRY_RUN])
		adopt_show(dev, ad, s, true);
	if (ret || a->opt[OPT_DRY_RUN])
		return ret;
	ret = (ad ? adopt_confirm(dev, a, ad, s, true) : confirm_loss(dev, a)) ?:
	      prepare_disk(dev, j);
	if (ret)
		return ret;
	start = s->data_start;
	sectors = s->data_sectors;
	ret = ask_join(join, s, false) ?: take_answer(dev, j);
	/* The volume has grown meanwhile. */
	if (!ret && (s->data_start != start || s->data_sectors != sectors))
		ret = prepare_disk(dev, j);
	if (!ret)
		ret = ad ? adoption_finish(dev, ad, s, &join->config) :
			   format_finish(dev, s, &join->config);
	if (ret && s->node_id)
		tell_left_behind(s);
	return ret;
}

/* A joiner cannot ask who is alive.  But no other machine runs at the address of this one. */
static int check_replaces_itself(struct joiner *j)
{
	const char *name = j->s.name, *node = j->a->opt[OPT_REPLACE];
	struct join *join = &j->join;
	const struct raftblk_addr *addr;
	int old;

	if (j->s.shards)
		return fail(EXIT_USAGE, "--replace does not go with --vg: join without it, and then run "
			    "'raftblk balance NAME --drain NODE' and 'raftblk member remove NAME NODE'");
	if (node_find_listed(&join->config, name, node, &join->replaces))
		return EXIT_USAGE;
	old = raftblk_config_find(&join->config, join->replaces);
	addr = old < 0 ? NULL : &join->config.member[old].addr;
	if (addr && !raftblk_addr_same(addr, &j->s.listen))
		return fail(REFUSED(UNSUPPORTED), "in a pool, a machine can replace only itself, and --replace "
			    "names the one at %s. Another machine joins without --replace. Then run 'raftblk "
			    "balance %s --drain %s' and 'raftblk member remove %s %s'", ADDRESS_TEXT(addr),
			    name, node, name, node);
	return EXIT_OK;
}

/* An earlier 'join --replace' may have broken off when the new root had joined. */
static bool resumes(struct target *t, const struct joiner *j, const struct root_join *q, int *ret)
{
	const char *node = j->a->opt[OPT_REPLACE];
	struct nl_volume *volumes __put = NULL, *root;
	u32 old;

	if (!node_is_id(node))
		return false;
	*ret = node_parse_id(node, &old) ?: target_connect(t, false) ?:
	       nl_fail(t->nl, NULL, nl_get_all(t->nl, &volumes));
	if (*ret)
		return true;
	root = list_find_text(volumes, uuid, UUID_TEXT(j->s.uuid));
	if (!root || !pool_has_rejoined(root, old))
		return false;
	*ret = pool_resume_rejoin(t->nl, root, old, q);
	return true;
}

static int check_role(const struct args *a, const struct raftblk_super *s)
{
	if (s->shards && a->opt[OPT_ROLE])
		return fail(EXIT_USAGE, "--role does not go with --vg for a volume with shards: each machine "
			    "votes, and has copies");
	if (!args_is(a, OPT_ROLE, "witness") || s->incompat & RAFTBLK_FEATURE_WITNESSES)
		return EXIT_OK;
	return fail(REFUSED(NOT_UPGRADED), "a witness needs release 0.5 on all machines of the pool '%s'. Then "
		    "run 'raftblk upgrade %s' on one of them, and this command again", s->name, s->name);
}

static int join_with_group(struct target *t, struct joiner *j)
{
	const struct root_join q = {
		.vg = j->a->opt[OPT_VG], .layout = &j->join.layout, .wait = !j->a->opt[OPT_NO_WAIT],
		.take_share = balance_after_join, .enrol = join_device, .data = j,
		.join = &j->join, .force = j->a->opt[OPT_FORCE],
		.witness = args_is(j->a, OPT_ROLE, "witness"),
	};
	confirm_fn *confirm = j->a->opt[OPT_YES] ? confirm_unasked : confirm_name;
	bool replaces = j->a->opt[OPT_REPLACE];
	struct raftblk_super *s = &j->s;
	int ret = EXIT_OK;

	if (replaces && resumes(t, j, &q, &ret))
		return ret;
	ret = ask_about_volume(t, j);
	if (!ret && !s->shards && !raftblk_super_is_pool(s))
		return fail(REFUSED(UNSUPPORTED), "volume '%s' has no shards; give a device instead of --vg", s->name);
	ret = ret ?: check_role(j->a, s);
	if (!ret && replaces)
		ret = check_replaces_itself(j);
	ret = ret ?: check_place(&j->join, s);
	if (!ret && replaces)
		ret = pool_prepare_rejoin(t->nl, s, &q, confirm);
	return ret ?: check_name_free(t->nl, s->name, "a machine cannot have two of the same name") ?:
	       (replaces ? pool_rejoin : root_join)(t->nl, s, &q);
}

/* ---- the command ---- */

static int parse_member(const struct args *a, struct join *join, struct raftblk_super *s)
{
	bool learner = args_is(a, OPT_ROLE, "learner"), witness = args_is(a, OPT_ROLE, "witness");
	const char *replaced = a->opt[OPT_REPLACE], *why;
	int ret;

	if (a->opt[OPT_ROLE] && !args_is(a, OPT_ROLE, "voter") && !learner && !witness)
		return fail(EXIT_USAGE, "--role is voter, learner or witness, not '%s'",
			    a->opt[OPT_ROLE]);
	join->learner = learner;
	/* In a pool, each machine is a full member of the root, and keeps its role for itself. */
	join->witness = witness && !a->opt[OPT_VG];
	if (replaced && a->opt[OPT_ROLE] && !(witness && a->opt[OPT_VG]))
		return fail(EXIT_USAGE, "use --role or --replace, not both: a new member gets the role of "
			    "the one it replaces");
	/* A name is looked up when the leader has listed the members. */
	if (replaced && node_is_id(replaced) && node_parse_id(replaced, &join->replaces))
		return EXIT_USAGE;
	ret = member_parse_addr("--addr", a->opt[OPT_ADDR], &s->listen);
	if (ret)
		return ret;
	why = address_find(a->pos[0], s->listen.family, &join->remote);
	if (why)
		return fail(EXIT_USAGE, "address '%s': %s", a->pos[0], why);
	if (address_is_loopback(&s->listen) && !address_is_loopback(&join->remote))
		return fail(EXIT_USAGE, "--addr: only this machine can reach %s; give the address that the "
			    "others use", a->opt[OPT_ADDR]);
	if (!memcmp(&join->remote, &s->listen, sizeof(s->listen)))
		return fail(EXIT_USAGE, "the first address must be another member's address; --addr is the "
			    "address of this machine");
	return EXIT_OK;
}

static int parse_join(const struct args *a, struct join *join, struct raftblk_super *s)
{
	struct token t = { 0 };
	int ret = token_hide(a, TOKEN_JOIN, &t) ?: parse_member(a, join, s) ?:
		  token_take(a, TOKEN_JOIN, &t);

	memcpy(s->uuid, t.uuid, sizeof(s->uuid));
	memcpy(join->token, t.key, sizeof(t.key));
	get_random_bytes(s->secrets.private_key, sizeof(s->secrets.private_key));
	explicit_bzero(&t, sizeof(t));
	return ret;
}

static int join_start(struct nl *nl, const struct args *a, const struct raftblk_super *s)
{
	int ret = member_up_joined(nl, a->pos[1], s);

	if (!ret && a->opt[OPT_ADOPT])
		printf("It now compares its data with the volume. While that is in use, 'raftblk set %s "
		       "rate-min=RATE' on a member makes this faster.\n", s->name);
	fflush(stdout);
	return ret || a->opt[OPT_NO_WAIT] ? ret : member_wait_joined(nl, VOLUME_GROUP(s->name));
}

static int join_with_device(struct target *t, struct joiner *j)
{
	const struct args *a = j->a;
	struct device dev;
	int ret = j->adoption ? adopt_open(&dev, a, j->adoption) :
		  open_disks(&dev, a, j->join.witness ? WAYS_FORCE : WAYS_JOIN);

	ret = ret ?: format_check_least(&dev, j->join.witness || a->opt[OPT_REPLACE]) ?:
	      ask_about_volume(t, j);
	if (ret) {
		device_close(&dev);
		return ret;
	}
	ret = join_device(&dev, j);
	device_close(&dev);
	if (ret && j->adoption && !a->opt[OPT_DRY_RUN])
		adopt_undo(a->pos[1], j->adoption);
	return ret || a->opt[OPT_DRY_RUN] ? ret : join_start(t->nl, a, &j->s);
}

static int check_with_group(const struct args *a)
{
	if (a->opt[OPT_VG] && args_is(a, OPT_ROLE, "learner"))
		return fail(EXIT_USAGE, "--role learner does not go with --vg: each machine votes");
	return !a->opt[OPT_FORCE] || !a->opt[OPT_VG] || a->opt[OPT_REPLACE] ? EXIT_OK :
	       fail(EXIT_USAGE, "--force does not go with --vg: the logical volumes are new, so there is "
		    "nothing to overwrite");
}

static int run_join(struct target *t, const struct args *a)
{
	struct adoption adoption = { 0 };
	struct joiner j = { .a = a, .adoption = a->opt[OPT_ADOPT] ? &adoption : NULL };
	int ret = check_device_or_group(a) ?: check_with_group(a) ?: adopt_check_options(a) ?:
		  large_writes_check(a) ?: parse_join(a, &j.join, &j.s) ?:
		  (a->opt[OPT_VG] ? join_with_group : join_with_device)(t, &j);

	explicit_bzero(&j, sizeof(j));
	return ret;
}

static const struct opt join_opts[] = {
	OPT_DEF_ADDR,
	{ OPT_ROLE, "role", "voter|learner|witness",
	  "role of this member; voter by default",
	  FOR_PLAIN | FOR_POOL },
	{ OPT_REPLACE, "replace", "NODE",
	  "take the place of this member", FOR_PLAIN | FOR_POOL },
	{ OPT_ADOPT, "adopt", NULL,
	  "DEV has nearly the same data as the volume; fetch only what differs", FOR_PLAIN },
	OPT_DEF_DRY_ADOPT,
	OPT_DEF_TOKEN,
	OPT_DEF_TOKEN_FILE,
	OPT_DEF_LOG_DEVICE,
	OPT_DEF_LARGE_WRITES,
	{ OPT_VG, "vg", "VG", "instead of DEV, for a pool or shards: an LVM volume group", FOR_SHARDS | FOR_POOL },
	{ OPT_FORCE, "force", NULL,
	  "overwrite what is on the device; in a pool: trust the copies that stay", FOR_PLAIN | FOR_POOL },
	OPT_DEF_YES,
	OPT_DEF_ASSUME_ZERO,
	{ OPT_NO_WAIT, "no-wait", NULL, "do not wait until this member has caught up", FOR_ALL },
	OPT_END
};

const struct verb join_verb = {
	.name = "join", .args = "HOST[:PORT] [DEV]", .min = 1, .max = 2,
	.summary = "make this machine a member of a volume or a pool",
	.opts = join_opts, .on = { run_join },
	.help =
	"HOST is the name or address of any member. This formats DEV, has the cluster add\n"
	"this machine, brings the member up, and waits until it has caught up. Nothing is\n"
	"written before it is known that DEV is large enough. While the command zeroes\n"
	"DEV, you can interrupt it and run it again. Without --token and --token-file, it\n"
	"reads the token from standard input.\n"
	"\n"
	"--role voter     counts for majorities as soon as it has caught up (default)\n"
	"--role learner   a copy that never votes, and that no write waits for. It can be\n"
	"                 mounted there, but it takes no service\n"
	"--role witness   votes and keeps the log, but has no data. With two other members,\n"
	"                 the volume survives the loss of any one of the three. The device\n"
	"                 cannot be opened there. DEV needs at least half the size of the\n"
	"                 volume's log. 256 MiB are enough, unless the log is larger than\n"
	"                 512 MiB\n"
	"\n"
	"For a member with data, DEV needs room for the volume, for a log of 32 MiB (or half\n"
	"of the first member's, if that is less), and for a little more. If there is room,\n"
	"the log is as large as the leader's.\n"
	"\n"
	"With --adopt, DEV is a plain device with an older copy of the data, or the disk of a\n"
	"former member. This machine and a member read all their data once, and only the\n"
	"blocks that differ are sent. A plain device needs room behind the data.\n"
	"\n"
	"A pool takes --vg instead of DEV, and 90 % of that group's free space. A machine\n"
	"that has lost its disk or its root comes back with the command that 'member replace'\n"
	"prints. If VG still has the thin pool, its copies and snapshots stay. With --role\n"
	"witness, the machine gets no thin pool and no copy. It votes for each volume with two\n"
	"copies, and needs 68 MiB of VG for each.\n"
	"\n"
	"A volume with shards takes --vg instead of DEV. This machine then gets its share\n"
	"of the shards, as with 'raftblk balance'. With --no-wait, it gets none yet.\n"
	"\n"
	"With --replace, this member gets the role of NODE in one step, when it has caught up.\n"
	"Until then NODE keeps it. raftblk(8) says more under FORMATTING and WITNESSES.\n"
	"\n"
	"Example: raftblk join 10.0.0.1 --vg vg --addr 10.0.0.2",
};
