// SPDX-License-Identifier: GPL-2.0
/*
 * rescue: make a new volume from the only copy that is left.
 *
 * The new volume has another UUID and another key, so no old member can ever come back into it.
 */
#include <stdio.h>

#include "../cluster/member.h"
#include "../cluster/thin_guard.h"
#include "../disk/claim.h"
#include "../disk/device.h"
#include "../disk/home.h"
#include "../disk/rescue.h"
#include "../disk/super.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "../pool/local/copy_name.h"
#include "../pool/rescue/rescue.h"
#include "../shard/rescue.h"
#include "../shard/rescue_one.h"
#include "args.h"
#include "verbs.h"

/* Read the disk, say what is there, and do what was asked for.  Return EXIT_OK or an exit code. */
static int open_disk(const struct rescue_request *q, struct find *f)
{
	bool change = !q->look && !q->dry_run;
	struct device dev;
	int ret = change ? device_claim(&dev, q->path, q->force) :
			   device_open(&dev, q->path, false);

	if (ret)
		return ret;
	f->new_log = q->log_device;
	f->repaired = thin_guard_sees_repair(q->path);
	ret = change && !q->force ? home_refuse_reused(&dev) : EXIT_OK;
	ret = ret ?: read_disk(&dev, change, f) ?: find_refuse_pooled(&dev, f, "run this command again");
	if (!ret)
		ret = (f->super.shards ? rescue_shards : rescue_member)(&dev, q, f);
	if (q->dry_run)
		claim_tell_users(&dev);
	if (dev.log)
		snprintf(f->log, sizeof(f->log), "%s", dev.log->path);
	device_close(&dev);	/* module and device mapper need it exclusively */
	return ret;
}

static int rescue_volume(struct target *t, const struct rescue_request *q)
{
	struct find f __find_release = { .in_part = true };
	struct site site __site_close = { .lock = -1 };
	const char *name = f.super.name;
	int ret = open_disk(q, &f);
	bool shards = f.super.shards;

	if (!ret && q->look)
		ret = rescue_look(q->path, &f);
	if (ret || q->dry_run || q->look)
		return ret;
	ret = member_up_new(q->path, name, !q->no_up);
	if (!ret && shards && !q->no_up)
		ret = target_connect(t, false) ?: site_open_named(&site, t->nl, name) ?:
		      site_up_copies(&site, false);
	if (shards)
		puts("Check the filesystem before you mount it, for example with 'fsck -f'.");
	if (!ret && !q->no_up)
		printf("'raftblk member add %s' prints how another machine joins it.\n", name);
	return ret;
}

/* A copy of a shard whose volume is up is rescued in place. */
static int rescue_outside_pool(struct target *t, const struct rescue_request *q)
{
	struct nl_volume *vol __put = NULL;
	struct home_disk d;
	struct site site __site_close = { .lock = -1 };
	int ret;

	if (q->look || q->addr || q->log_device || q->no_up || !home_describe(q->path, &d) ||
	    !d.super.shard)
		return rescue_volume(t, q);
	ret = target_connect(t, false);
	if (ret || nl_get(t->nl, d.super.name, &vol))
		return ret ?: rescue_volume(t, q);
	return site_open(&site, t->nl, vol, !q->dry_run) ?: rescue_one(&site, d.super.shard, q);
}

/* What cannot be read is left to the plain rescue, which says why. */
static bool is_of_pool(const char *path, struct raftblk_super *s)
{
	struct device dev __device_close = { .fd = -1 };

	return !device_open_shared(&dev, path) && !super_peek(&dev, s) &&
	       s->incompat & RAFTBLK_POOLED;
}

static int run_on_copy(struct target *t, const struct args *a, const struct rescue_request *q)
{
	const char *why = q->name ? name_problem(q->name) : NULL;
	const struct opt *o = args_misfit(a, FOR_POOLED);

	if (o)
		return fail(EXIT_USAGE, "--%s does not go with a copy in a pool, which runs only with "
			    "the keys and the address of that pool; --dry-run shows how new it is", o->name);
	if (why)
		return fail(EXIT_USAGE, "--name '%s': %s", q->name, why);
	return target_connect(t, false) ?: rescue_pooled(t, q);
}

static int run_on_name(struct target *t, const struct args *a, struct rescue_request q)
{
	const struct lv *copy;
	struct lvm_listing s __listing = { 0 };
	int ret = copy_name_find(&s, a->pos[0], COPY_TO_RESCUE, &copy);

	if (ret)
		return ret;
	q.path = copy->path;
	return run_on_copy(t, a, &q);
}

static int run_on_catalog(struct target *t, const struct args *a, const struct rescue_request *q)
{
	const struct opt *o = args_misfit(a, FOR_CATALOG);
	int ret = o ? fail(EXIT_USAGE, "--%s does not go with --catalog", o->name) : target_open_pool(t);

	if (!ret && t->kind == TARGET_POOLED)
		return fail(EXIT_USAGE, "--catalog takes a pool, as in 'raftblk rescue %s --catalog'",
			    t->pool_name);
	return ret ?: rescue_catalog(t->pool, q);
}

/* The volume need not be up, so the superblock tells the kind. */
static int run_rescue(struct target *t, const struct args *a)
{
	const struct rescue_request q = {
		.path = a->pos[0], .name = a->opt[OPT_NAME], .addr = a->opt[OPT_ADDR],
		.log_device = a->opt[OPT_LOG_DEVICE], .dry_run = a->opt[OPT_DRY_RUN],
		.look = a->opt[OPT_LOOK], .force = a->opt[OPT_FORCE], .yes = a->opt[OPT_YES],
		.no_up = a->opt[OPT_NO_UP],
	};
	struct raftblk_super s;
	const struct opt *o;

	if (a->opt[OPT_CATALOG])
		return run_on_catalog(t, a, &q);
	if (copy_name_given(q.path))
		return run_on_name(t, a, q);
	if (!is_of_pool(q.path, &s))
		return q.name ? fail(EXIT_USAGE, "--name is only for a copy in a pool") :
				rescue_outside_pool(t, &q);
	if (!raftblk_super_is_pool(&s))
		return run_on_copy(t, a, &q);
	o = args_misfit(a, FOR_POOL);
	return !o ? rescue_pool(t, &q, &s) :
	       fail(EXIT_USAGE, "--%s does not go with the root of a pool; --dry-run shows how new its "
		    "copies are", o->name);
}

static const struct opt rescue_opts[] = {
	{ OPT_DRY_RUN, "dry-run", NULL, "only show how new the copy is, and who answers", FOR_ALL },
	{ OPT_LOOK, "look", NULL,
	  "show its data as volume NAME-look, and leave the device as it is", FOR_PLAIN },
	{ OPT_ADDR, "addr", "ADDR[:PORT]", "address on which this member listens from now on", FOR_ROOTS },
	{ OPT_LOG_DEVICE, "log-device", "DEV", "the member's log device is lost; use this blank one instead", FOR_PLAIN | FOR_SHARDS },
	{ OPT_FORCE, "force", NULL,
	  "go on even if the data is not whole, or another program has put a label on DEV", FOR_ALL },
	OPT_DEF_YES,
	{ OPT_NAME, "name", "NAME", "for a copy in a pool: give the new volume this name", FOR_POOLED },
	{ OPT_CATALOG, "catalog", NULL,
	  "DEV is the name of a pool; give up the records that no machine can read", FOR_CATALOG },
	{ OPT_NO_UP, "no-up", NULL, "do not bring the new volume up", FOR_PLAIN | FOR_SHARDS },
	OPT_END
};

const struct verb rescue_verb = {
	.name = "rescue", .args = "DEV|POOL/NAME", .min = 1, .max = 1,
	.summary = "make a new volume or pool from the only copy that is left",
	.opts = rescue_opts, .on = { run_rescue }, .pools = POOLS_BY_FULL_NAME,
	.help =
	"Use this when a majority of the members is lost for good. Writes that only the\n"
	"other members had are lost, too.\n"
	"\n"
	"The command shows how new the copy on DEV is, what may be missing, and which other\n"
	"members answer. Then it asks for the volume's name, and makes DEV the only member of a\n"
	"new volume with the same name and data. Old members cannot come back into it.\n"
	"\n"
	"The command refuses while any other member is up. It also refuses if the data is a\n"
	"mixture of old and new blocks, or if damaged metadata has cost a part of it, unless you\n"
	"add --force. It lists that part, which then becomes zeros. Files may be damaged.\n"
	"With --log-device, writes that were only in the lost log are missing, so the data is\n"
	"such a mixture.\n"
	"\n"
	"If DEV is the last copy of a shard, and the volume is up, that shard goes on in place.\n"
	"The machines with its other copies are removed from the volume. If DEV is the root,\n"
	"its volume group needs a copy of each shard. Either way the shards are not from one\n"
	"moment, so this needs --force, and then a check of the filesystem. If the command\n"
	"is interrupted, run it again. --look is not possible with shards.\n"
	"\n"
	"POOL/NAME means this machine's copy of that volume, also one from an earlier pool of\n"
	"that name. If several fit, the command lists their devices; give one of them as DEV.\n"
	"The pool needs its majority. The copy becomes a new volume of that pool, which makes\n"
	"the other copies by itself. The old volume is deleted, so its other copies are freed\n"
	"when their machines come back. If another copy is up, this needs --force. If the\n"
	"volume works and only lacks its record, just that is written again. With --name, a\n"
	"volume that works is refused.\n"
	"\n"
	"If DEV is the root of a pool, POOL-root, this machine becomes a new pool of the same\n"
	"name, with a volume for each of its copies. If either command is interrupted, run it\n"
	"again. --look is not possible in a pool. For all steps, see\n"
	DOCUMENTS "/recovery-pool.md\n"
	"\n"
	"With --catalog, the command first asks the other machines for the damaged records of\n"
	"the pool, and compares their copies. It refuses if those differ, and needs --force if\n"
	"a machine is away. It frees no copy of a volume.\n"
	"\n"
	"With --look, the new volume is made from a snapshot without asking, also while others\n"
	"are up, and DEV stays as it is. 'raftblk down NAME-look' removes the snapshot. This\n"
	"needs dmsetup and losetup, and the member must be down. For all steps, see\n"
	DOCUMENTS "/recovery.md",
};
