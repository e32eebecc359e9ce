// SPDX-License-Identifier: GPL-2.0
/* join: make this machine a member of a volume. */
#include <errno.h>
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
#include "../lib/signals.h"
#include "../lib/token.h"
#include "../module/features.h"
#include "../module/nl.h"
#include "../module/node.h"
#include "../pool/admin.h"
#include "../pool/rescue_lvm.h"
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

	if (vol->removed)
		return fail(REFUSED(NOT_MEMBER), "this machine was removed from volume '%s', but its old member is still up "
			    "on %s. First run 'raftblk down %s' and, if nobody needs the data on that disk, "
			    "'raftblk wipe %s'", name, path, name, path);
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
 * or it would count a member that can never come up.
 */
static int check_not_member(struct nl *nl, const u8 *uuid)
{
	struct nl_volume *all __put = NULL, *vol;
	char text[37];
	int ret = attached_refuse_join(uuid) ?: nl_show(nl, NULL, &all);

	if (ret)
		return ret;
	format_uuid(uuid, text);
	vol = list_find_text(all, uuid, text);
	return vol ? refuse_second(vol) : EXIT_OK;
}

/* A member that replaces another one is of the same kind. */
static void take_kind(struct join *join)
{
	int old = raftblk_config_find(&join->config, join->replaces);

	if (old >= 0)
		join->witness = !raftblk_member_has_data(&join->config.member[old]);
}

/* The device of the new member.  @adoption is NULL without --adopt. */
struct new_disk {
	struct device dev;
	struct adoption *adoption;
};

/* Make a superblock from the cluster's answer, if the device is large enough. */
static int take_answer(const struct new_disk *d, const struct args *a, struct join *join,
		       struct raftblk_super *s)
{
	const struct device *dev = &d->dev;
	struct layout_request req = join->layout;

	if (a->opt[OPT_REPLACE] && !join->replaces &&
	    node_find_listed(&join->config, s->name, a->opt[OPT_REPLACE], &join->replaces))
		return EXIT_USAGE;
	take_kind(join);
	req.witness = join->witness;
	if (d->adoption)
		return adopt_layout(dev, d->adoption, &req, s);
	return large_writes_choose(a, dev, s, &req) ?: format_layout(dev, &req, s);
}

static int join_up(struct nl *nl, const char *path, const struct raftblk_super *s)
{
	u32 minor;
	/*
	 * Do not erase the device if this fails, because the cluster has already added this
	 * member.
	 */
	int ret = member_up(nl, path, NULL, &minor);

	if (ret) {
		fprintf(stderr, "The device is formatted and the cluster knows this member; "
			"'raftblk up %s' tries again.\n", path);
		return ret;
	}
	if (!raftblk_super_is_pool(s))
		show_created(s->name, minor, s);
	return EXIT_OK;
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
		if (s->shards || raftblk_super_is_pool(s))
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

static int prepare_disk(const struct new_disk *d, const struct args *a,
			const struct raftblk_super *s)
{
	return d->adoption ? adoption_prepare(&d->dev, d->adoption, s) :
			     format_device(&d->dev, s, a->opt[OPT_ASSUME_ZERO]);
}

/*
 * Called with the device open and the module loaded.  The first request only asks for the volume's
 * properties.  The cluster adds the member when the device is ready: until then this can be
 * interrupted and repeated.
 */
static int join_device(const struct new_disk *d, const struct args *a, struct join *join,
		       struct raftblk_super *s)
{
	const struct adoption *ad = d->adoption;
	const struct device *dev = &d->dev;
	u64 start, sectors;
	int ret;

	join->offers = features_of_module();
	random_uuid(s->incarnation);
	home_here(dev->path, &s->home);
	ret = ask_join(join, s, true) ?: take_answer(d, a, join, s);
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
	      prepare_disk(d, a, s);
	if (ret)
		return ret;
	start = s->data_start;
	sectors = s->data_sectors;
	ret = ask_join(join, s, false) ?: take_answer(d, a, join, s);
	/* The volume has grown meanwhile. */
	if (!ret && (s->data_start != start || s->data_sectors != sectors))
		ret = prepare_disk(d, a, s);
	if (!ret)
		ret = ad ? adoption_finish(dev, ad, s, &join->config) :
			   format_finish(dev, s, &join->config);
	if (ret && s->node_id)
		tell_left_behind(s);
	return ret;
}

/* ---- a pool, or a volume with shards ---- */

/* Logical volumes of an earlier membership would be taken for copies of this one. */
static int check_no_leftover(const struct lvm *lvm, const char *name)
{
	char uuid[37];

	for (u32 shard = 0; shard <= RAFTBLK_MAX_SHARDS; shard++)
		if (lvm_has(lvm, shard))
			return fail(REFUSED(EXISTS), "%s already belongs to volume '%s'. If this machine is a "
				    "member, run 'raftblk up %s'. If nobody needs what it has of the volume, "
				    "run 'lvremove @raftblk_volume=%s'", lvm->lv[shard].path, name, name,
				    format_uuid(lvm->uuid, uuid));
	return EXIT_OK;
}

/* Ask what the volume is, and begin @site. */
static int look_at_root(struct site *site, const struct args *a, struct join *join,
			struct raftblk_super *s)
{
	int ret;

	join->offers = features_of_module();
	random_uuid(s->incarnation);
	ret = ask_join(join, s, true);
	if (ret)
		return ret;
	if (!s->shards && !raftblk_super_is_pool(s))
		return fail(REFUSED(UNSUPPORTED), "volume '%s' has no shards; give a device instead of --vg", s->name);
	site_init(site, site->nl, s);
	return check_place(join, s) ?:
	       check_name_free(site->nl, s->name, "a machine cannot have two of the same name") ?:
	       lvm_read(&site->lvm, s->uuid, a->opt[OPT_VG]) ?:
	       check_no_leftover(&site->lvm, s->name) ?:
	       lvm_check_room(&site->lvm, layout_bytes(&join->layout), "the root of the volume");
}

/* This takes seconds, and is not interrupted: it leaves a member, or no logical volume. */
static int join_root(struct site *site, const struct args *a, struct join *join,
		     struct raftblk_super *s)
{
	bool is_pool = raftblk_super_is_pool(s), inherited = false;
	struct new_disk d = { .adoption = NULL };
	sigset_t before;
	int ret = is_pool ? stock_inherit(&site->lvm.vg, s->name, s->uuid, &inherited) : EXIT_OK;
	bool needs_thin = is_pool && !inherited;

	if (ret)
		return ret;
	signals_defer(&before);
	ret = lvm_create(&site->lvm, s->name, 0, layout_bytes(&join->layout)) ?:
	      (needs_thin ? thin_make_pool(&site->lvm, s->name) : EXIT_OK) ?:
	      device_open(&d.dev, site->lvm.lv[0].path, true);
	if (!ret) {
		ret = join_device(&d, a, join, s);
		device_close(&d.dev);
	}
	if (ret)
		site_free_all(site);
	if (ret && needs_thin)
		thin_remove_all(&site->lvm.vg, s->uuid);
	site->root.node_id = s->node_id;
	ret = ret ?: join_up(site->nl, site->lvm.lv[0].path, s);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return ret;
}

static int take_share(struct site *site, const struct args *a)
{
	const char *name = site->root.name;

	if (raftblk_super_is_pool(&site->root))
		return member_wait_joined(site->nl, VOLUME_GROUP(name)) ?:
		       pool_welcome(site->nl, name);
	if (a->opt[OPT_NO_WAIT]) {
		printf("It has no copies yet; 'raftblk balance %s' takes its share.\n", name);
		return EXIT_OK;
	}
	printf("It now takes its share. If that is interrupted, run 'raftblk balance %s'.\n", name);
	fflush(stdout);
	return member_wait_joined(site->nl, VOLUME_GROUP(name)) ?: balance_run(site, 0);
}

static int join_with_group(struct target *t, const struct args *a, struct join *join,
			   struct raftblk_super *s)
{
	struct site site = { .nl = t->nl, .lock = -1 };
	int ret = member_check_local(&s->listen) ?: target_connect(t, false);

	if (ret)
		return ret;
	ret = check_not_member(t->nl, s->uuid) ?: look_at_root(&site, a, join, s);
	if (!ret) {
		site_lock(&site, true);
		ret = join_root(&site, a, join, s) ?: take_share(&site, a);
	}
	site_close(&site);
	return ret;
}

/* ---- the command ---- */

static int parse_member(const struct args *a, struct join *join, struct raftblk_super *s)
{
	const char *replaced = a->opt[OPT_REPLACE], *why;
	int ret;

	join->learner = args_is(a, OPT_ROLE, "learner");
	join->witness = args_is(a, OPT_ROLE, "witness");
	if (a->opt[OPT_ROLE] && !args_is(a, OPT_ROLE, "voter") && !join->learner && !join->witness)
		return fail(EXIT_USAGE, "--role is voter, learner or witness, not '%s'",
			    a->opt[OPT_ROLE]);
	if (replaced && a->opt[OPT_ROLE])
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
	int ret = join_up(nl, a->pos[1], s);

	if (!ret && a->opt[OPT_ADOPT])
		printf("It now compares its data with the volume. While that is in use, 'raftblk set %s "
		       "rate-min=RATE' on a member makes this faster.\n", s->name);
	fflush(stdout);
	return ret || a->opt[OPT_NO_WAIT] ? ret : member_wait_joined(nl, VOLUME_GROUP(s->name));
}

static int join_with_device(struct target *t, const struct args *a, struct join *join,
			    struct raftblk_super *s)
{
	struct adoption adoption = { 0 };
	struct new_disk d = { .adoption = a->opt[OPT_ADOPT] ? &adoption : NULL };
	int ret = d.adoption ? adopt_open(&d.dev, a, d.adoption) :
		  open_disks(&d.dev, a, join->witness ? WAYS_FORCE : WAYS_JOIN);

	if (ret)
		return ret;
	ret = format_check_least(&d.dev, join->witness || a->opt[OPT_REPLACE]) ?:
	      member_check_local(&s->listen) ?: target_connect(t, false);
	if (ret) {
		device_close(&d.dev);
		return ret;
	}
	ret = check_not_member(t->nl, s->uuid) ?: join_device(&d, a, join, s);
	device_close(&d.dev);
	if (ret && d.adoption && !a->opt[OPT_DRY_RUN])
		adopt_undo(a->pos[1], d.adoption);
	if (!ret && !a->opt[OPT_DRY_RUN])
		ret = join_start(t->nl, a, s);
	return ret;
}

static int run_join(struct target *t, const struct args *a)
{
	struct raftblk_super s = { 0 };
	struct join join = { 0 };
	int ret = check_device_or_group(a) ?: adopt_check_options(a) ?: large_writes_check(a) ?:
		  parse_join(a, &join, &s);

	if (!ret)
		ret = (a->opt[OPT_VG] ? join_with_group : join_with_device)(t, a, &join, &s);
	raftblk_secrets_forget(&s.secrets);
	explicit_bzero(join.token, sizeof(join.token));
	return ret;
}

static const struct opt join_opts[] = {
	OPT_DEF_ADDR,
	{ OPT_ROLE, "role", "voter|learner|witness",
	  "role of this member; voter by default",
	  FOR_PLAIN },
	{ OPT_REPLACE, "replace", "NODE",
	  "take the place of this member", FOR_PLAIN },
	{ OPT_ADOPT, "adopt", NULL,
	  "DEV has nearly the same data as the volume; fetch only what differs", FOR_PLAIN },
	OPT_DEF_DRY_ADOPT,
	OPT_DEF_TOKEN,
	OPT_DEF_TOKEN_FILE,
	OPT_DEF_LOG_DEVICE,
	OPT_DEF_LARGE_WRITES,
	{ OPT_VG, "vg", "VG", "instead of DEV, for a pool or shards: an LVM volume group", FOR_SHARDS | FOR_POOL },
	OPT_DEF_FORCE_DATA,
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
	"                 mounted there, but it runs no service\n"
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
	"A pool takes --vg instead of DEV, and 90 % of that group's free space.\n"
	"\n"
	"A volume with shards takes --vg instead of DEV. This machine then gets its share\n"
	"of the shards, as with 'raftblk balance'. With --no-wait, it gets none yet.\n"
	"\n"
	"With --replace, this member gets the role of NODE in one step, when it has caught up.\n"
	"Until then NODE keeps it. raftblk(8) says more under FORMATTING and WITNESSES.\n"
	"\n"
	"Example: raftblk join 10.0.0.1 /dev/vdb --addr 10.0.0.2",
};
