// SPDX-License-Identifier: GPL-2.0
/*
 * rescue: make a new volume from the only copy that is left.
 *
 * The new volume has another UUID and another key, so no old member can ever come back into it.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../cluster/ask.h"
#include "../cluster/member.h"
#include "../disk/claim.h"
#include "../disk/device.h"
#include "../disk/home.h"
#include "../disk/remains.h"
#include "../disk/rescue.h"
#include "../disk/super.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "../pool/copy_name.h"
#include "../shard/rescue.h"
#include "../shard/rescue_one.h"
#include "args.h"
#include "parse.h"
#include "rescue.h"
#include "rescue_look.h"
#include "verbs.h"

/* How much of the data was still to be copied from the others? */
static u64 bytes_to_copy(const struct find *f)
{
	u64 chunk = min(f->super.extent_sectors, (u32)RAFTBLK_CHUNK_SECTORS);
	u64 end = f->ckpt.applied.volume_sectors, sectors = 0;

	for (int i = 0; i < RAFTBLK_TODO_RANGES; i++) {
		const struct raftblk_range *r = &f->ckpt.todo[i];

		sectors += min(min(r->to, end) * chunk, end) - min(min(r->from, end) * chunk, end);
	}
	return min(sectors, end) * 512;
}

static void show_missing(const struct find *f)
{
	const struct raftblk_promise *p = find_who_had_more(f);
	u32 lost = raftblk_lost_count(&f->ckpt.lost);
	char size[16], who[32] = "another copy";

	/* In a pool, that number would mean another machine. */
	if (p && !raftblk_super_in_pool(&f->super))
		snprintf(who, sizeof(who), "node %u", p->id);
	if (find_needs_nobody(f) && !find_is_mixture(f) && !lost && !find_has_cost(f)) {
		puts("Missing:      nothing, because this member needs no other one");
		return;
	}
	puts("May be missing:");
	find_list_damage(f, stdout);
	if (f->ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE && bytes_to_copy(f))
		printf("  - up to %s of data: this member was still copying it from the others, so its\n"
		       "    data is a mixture of old and new blocks\n",
		       format_size(bytes_to_copy(f), size));
	else if (f->ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE)
		puts("  - the newest writes: this member was still getting them from the others, so its\n"
		     "    data is a mixture of old and new blocks");
	if (f->proof.index)
		puts("  - writes that this member had stored, but that are no longer on its disks; its data\n"
		     "    may be a mixture of old and new blocks");
	if (f->vote.term > f->term)
		printf("  - writes of a newer leader: there was an election in term %" PRIu64 ", but this member\n"
		       "    has only writes up to term %" PRIu64 "\n", f->vote.term, f->term);
	if (p && p->index > f->last)
		printf("  - at least %" PRIu64 " log entries: %s had entry %" PRIu64 " of term %" PRIu64
		       ", which this\n    member does not have\n", p->index - f->last, who, p->index,
		       p->log_term);
	else if (p)
		printf("  - writes that %s had from a later leader (term %" PRIu64 "); how many is not\n"
		       "    known\n", who, p->log_term);
	if (lost)
		printf("  - %u blocks of 4 KiB that this member could not read, or not get from the others\n",
		       lost);
	if (!find_needs_nobody(f))
		puts("  - whatever the other members wrote after their last contact with this one");
}

static void show_find(const char *path, const struct find *f)
{
	char size[16], time[TIME_TEXT];

	if (raftblk_super_in_pool(&f->super))
		printf("%s is a copy", path);
	else
		printf("%s is the disk of node %u", path, f->super.node_id);
	printf(" of volume '%s' (%s).\n", f->super.name,
	       format_size(f->ckpt.applied.volume_sectors * 512, size));
	printf("Newest entry: term %" PRIu64 ", entry %" PRIu64 "\n", f->term, f->last);
	if (f->ckpt.heard_at)
		printf("Last contact: %s or later, by the clock of its machine\n",
		       format_time(f->ckpt.heard_at, time));
	else
		puts("Last contact: unknown");
	printf("Data:         %s\n", find_is_mixture(f) ? "A MIXTURE of old and new" :
	       remains_lack_data(f->remains) ? "ONLY A PART" :
	       raftblk_lost_count(&f->ckpt.lost) ? "complete except for missing blocks" : "complete");
	if (f->remains)
		printf("Place map:    damaged%s\n",
		       remains_lack_data(f->remains) ? "" : ", but the place of all data is known");
}

void rescue_show(const char *path, const struct find *f)
{
	show_find(path, f);
	show_missing(f);
}

static bool ask_member(const struct find *f, const struct raftblk_member *m)
{
	char addr[ADDRESS_TEXT];
	const char *why;
	bool up;

	printf("  - node %u at %s: ", m->id, address_format(&m->addr, addr));
	fflush(stdout);
	up = ask_is_up(&f->super, &m->addr, &why);
	puts(up ? "IT IS UP" : why);
	return up;
}

/* Does this configuration have members besides this one? */
static bool has_others(const struct raftblk_config *c, const struct find *f)
{
	return c->nr > (raftblk_config_find(c, f->super.node_id) >= 0);
}

/*
 * Look for the other members.  Some may have joined after the last checkpoint, and some may have
 * been removed since.  Return how many are up.
 */
static u32 ask_others(const struct find *f)
{
	const struct raftblk_config *old = &f->ckpt.applied.config, *new = &f->newest;
	u32 up = 0;

	if (has_others(old, f) || has_others(new, f))
		puts("Other members:");
	for (u32 i = 0; i < new->nr; i++) {
		if (new->member[i].id != f->super.node_id)
			up += ask_member(f, &new->member[i]);
	}
	for (u32 i = 0; i < old->nr; i++) {
		if (old->member[i].id != f->super.node_id &&
		    raftblk_config_find(new, old->member[i].id) < 0)
			up += ask_member(f, &old->member[i]);
	}
	return up;
}

static int check_data(const struct device *dev, const struct find *f)
{
	return f->super.data_sectors ? EXIT_OK :
	       fail(REFUSED(UNSUPPORTED), "%s is the disk of a witness, which has no data; use the disk of "
		    "another member", dev->path);
}

int rescue_check_alone(const struct find *f)
{
	const char *name = f->super.name;

	return !ask_others(f) ? EXIT_OK :
	       fail(EXIT_ERROR, "nothing was done, because another member is up. See 'raftblk status %s' "
		    "there. Only if the volume cannot go on, and this copy is the better one, run 'raftblk "
		    "down %s' there, and then this command again", name, name);
}

/* Would a new volume be the wrong answer? */
static int check_find(const struct device *dev, const struct find *f, bool force)
{
	int ret = check_data(dev, f);

	if (ret)
		return ret;
	if (find_needs_nobody(f) && !find_is_mixture(f) && !find_is_damaged(f))
		return fail(EXIT_ERROR, "nothing has to be rescued, because this member needs no other one; "
			    "run 'raftblk up %s'", dev->path);
	ret = rescue_check_alone(f) ?: force ? EXIT_OK : find_refuse_damage(dev, f);
	if (!ret && find_is_mixture(f) && !force)
		return fail(REFUSED(DAMAGED), "nothing was done, because the data is a mixture of old and new: "
			    "files and filesystem may be damaged. If there is no better copy and no "
			    "backup, add --force");
	return ret;
}

static int confirm(const struct find *f)
{
	bool others = has_others(&f->ckpt.applied.config, f) || has_others(&f->newest, f);

	return confirm_name(others ?
			    "\nThis makes a NEW VOLUME from this copy. The members above can never come back "
			    "into it,\nand what is missing here is lost for good. If the disk of one of them "
			    "still works,\nbring that member up instead." :
			    "\nThis makes a NEW VOLUME from this copy. What is missing here is lost for good.",
			    "volume", f->super.name);
}

/* Take the new address, and have the user agree. */
static int prepare(const struct args *a, struct find *f)
{
	int ret;

	if (a->opt[OPT_ADDR])
		ret = member_parse_addr("--addr", a->opt[OPT_ADDR], &f->super.listen);
	else
		ret = EXIT_OK;
	if (!ret && !a->opt[OPT_NO_UP])
		ret = member_check_local(&f->super.listen);
	if (!ret && !a->opt[OPT_YES])
		ret = confirm(f);
	return ret;
}

static int rescue_member(const struct device *dev, const struct args *a, struct find *f,
			 bool change)
{
	int ret;

	rescue_show(dev->path, f);
	ret = a->opt[OPT_LOOK] ? check_data(dev, f) : check_find(dev, f, a->opt[OPT_FORCE]);
	return ret || !change ? ret : prepare(a, f) ?: make_new(dev, f);
}

static int check_salvage(const struct device *dev, const struct salvage *s, bool force)
{
	int ret;

	if (salvage_needs_nobody(s))
		return fail(EXIT_ERROR, "nothing has to be rescued, because this machine needs no other one; "
			    "run 'raftblk up %s'", dev->path);
	puts("May be missing:\n"
	     "  - whatever was written to a shard after the last contact of its copy. That is another\n"
	     "    moment for each shard, so a newer write may be there while an older one is missing");
	ret = rescue_check_alone(s->root);
	if (!ret && !force)
		return fail(EXIT_ERROR, "nothing was done, because the copies of the shards are not from one "
			    "moment: files and filesystem may be damaged. If there is no backup, add --force, "
			    "and check the filesystem afterwards");
	return ret;
}

static int rescue_shards(const struct device *dev, const struct args *a, struct find *f,
			 bool change)
{
	struct salvage *s;
	int ret;

	if (f->super.shard)
		return fail(REFUSED(UNSUPPORTED), "%s has only shard %u of the %u shards of volume '%s'. To rescue that "
			    "shard, bring the volume up, and give no option but --dry-run, --force and --yes. "
			    "To rescue the whole volume, give the root, which is the logical volume %s-root",
			    dev->path, f->super.shard, f->super.shards, f->super.name,
			    f->super.name);
	if (a->opt[OPT_LOOK])
		return fail(REFUSED(UNSUPPORTED), "--look is not possible, because volume '%s' has shards; --dry-run "
			    "shows how new their copies are", f->super.name);
	s = calloc(1, sizeof(*s));
	if (!s)
		return fail(EXIT_ERROR, "no memory");
	ret = salvage_open(s, dev->path, f, change) ?: check_salvage(dev, s, a->opt[OPT_FORCE]);
	if (!ret && change)
		ret = prepare(a, f) ?: salvage_make_new(s, dev);
	salvage_close(s);
	free(s);
	return ret;
}

/* Read the disk, say what is there, and do what was asked for.  Return EXIT_OK or an exit code. */
static int open_disk(const char *path, const struct args *a, struct find *f)
{
	bool look = a->opt[OPT_LOOK], change = !look && !a->opt[OPT_DRY_RUN];
	struct device dev;
	int ret = change ? device_claim(&dev, path, a->opt[OPT_FORCE]) :
			   device_open(&dev, path, false);

	if (ret)
		return ret;
	f->new_log = a->opt[OPT_LOG_DEVICE];
	f->in_part = true;	/* check_find() refuses, when all has been shown */
	ret = change && !a->opt[OPT_FORCE] ? home_refuse_reused(&dev) : EXIT_OK;
	ret = ret ?: read_disk(&dev, change, f) ?: find_refuse_pooled(&dev, f, "run this command again");
	if (!ret)
		ret = (f->super.shards ? rescue_shards : rescue_member)(&dev, a, f, change);
	if (a->opt[OPT_DRY_RUN])
		claim_tell_users(&dev);
	if (dev.log)
		snprintf(f->log, sizeof(f->log), "%s", dev.log->path);
	device_close(&dev);	/* module and device mapper need it exclusively */
	return ret;
}

static int rescue_volume(const struct args *a)
{
	struct find *f = calloc(1, sizeof(*f));
	char name[RAFTBLK_NAME_LEN];
	int ret = open_disk(a->pos[0], a, f);
	bool shards = f->super.shards;

	if (!ret && a->opt[OPT_LOOK])
		ret = rescue_look(a->pos[0], f);
	snprintf(name, sizeof(name), "%s", f->super.name);
	remains_free(f->remains);
	explicit_bzero(f, sizeof(*f));
	free(f);
	if (ret || a->opt[OPT_DRY_RUN] || a->opt[OPT_LOOK])
		return ret;
	ret = member_up_new(a->pos[0], name, !a->opt[OPT_NO_UP]);
	if (!ret && shards && !a->opt[OPT_NO_UP])
		ret = salvage_up_copies(name);
	if (shards)
		puts("Check the filesystem before you mount it, for example with 'fsck -f'.");
	if (!ret && !a->opt[OPT_NO_UP])
		printf("'raftblk member add %s' prints how another machine joins it.\n", name);
	return ret;
}

static int rescue_shard(struct nl *nl, struct nl_volume *vol, u32 shard, const struct args *a)
{
	struct rescue_wish wish = { a->opt[OPT_DRY_RUN], a->opt[OPT_FORCE], a->opt[OPT_YES] };
	struct site site;
	int ret = site_open(&site, nl, vol, !wish.dry_run) ?:
		  rescue_one(&site, shard, a->pos[0], &wish);

	site_close(&site);
	return ret;
}

/* A copy of a shard whose volume is up is rescued in place. */
static int rescue_outside_pool(const struct args *a)
{
	struct nl_volume *vol __put = NULL;
	struct home_disk d;
	struct nl nl;
	int ret;

	if (a->opt[OPT_LOOK] || a->opt[OPT_ADDR] || a->opt[OPT_LOG_DEVICE] || a->opt[OPT_NO_UP] ||
	    !home_describe(a->pos[0], &d) || !d.super.shard)
		return rescue_volume(a);
	ret = nl_open(&nl, false);
	if (ret)
		return ret;
	ret = nl_get(&nl, d.super.name, &vol) ? rescue_volume(a) :
	      rescue_shard(&nl, vol, d.super.shard, a);
	nl_close(&nl);
	return ret;
}

/* What cannot be read is left to the plain rescue, which says why. */
static bool is_of_pool(const char *path, struct raftblk_super *s)
{
	struct device dev;
	const char *why;
	int copy, err;

	if (device_open_shared(&dev, path))
		return false;
	err = device_super(&dev, s, &copy, &why);
	device_close(&dev);
	raftblk_secrets_forget(&s->secrets);
	return !err && s->incompat & RAFTBLK_POOLED;
}

static int rescue_named(const struct args *a)
{
	const struct lv *copy;
	struct args on_device = *a;
	struct lvm_listing s = { 0 };
	int ret = copy_name_find(&s, a->pos[0], COPY_TO_RESCUE, &copy);

	if (!ret) {
		on_device.pos[0] = copy->path;
		ret = rescue_pooled(&on_device);
	}
	lvm_listing_free(&s);
	return ret;
}

static int run_rescue(struct target *t, const struct args *a)
{
	struct raftblk_super s;

	if (a->opt[OPT_CATALOG])
		return rescue_catalog(t, a);
	if (copy_name_given(a->pos[0]))
		return rescue_named(a);
	if (is_of_pool(a->pos[0], &s))
		return raftblk_super_is_pool(&s) ? rescue_pool(a, &s) : rescue_pooled(a);
	return a->opt[OPT_NAME] ? fail(EXIT_USAGE, "--name is only for a copy in a pool") :
				  rescue_outside_pool(a);
}

static const struct opt rescue_opts[] = {
	{ OPT_DRY_RUN, "dry-run", NULL, "only show how new the copy is, and who answers", FOR_ALL },
	{ OPT_LOOK, "look", NULL,
	  "show its data as volume NAME-look, and leave the device as it is", FOR_ALL },
	{ OPT_ADDR, "addr", "ADDR[:PORT]", "address on which this member listens from now on", FOR_ALL },
	{ OPT_LOG_DEVICE, "log-device", "DEV", "the member's log device is lost; use this blank one instead", FOR_ALL },
	{ OPT_FORCE, "force", NULL,
	  "go on even if the data is not whole, or another program has put a label on DEV", FOR_ALL },
	OPT_DEF_YES,
	{ OPT_NAME, "name", "NAME", "for a copy in a pool: give the new volume this name", FOR_ALL },
	{ OPT_CATALOG, "catalog", NULL,
	  "DEV is the name of a pool; give up the records that no machine can read", FOR_ALL },
	{ OPT_NO_UP, "no-up", NULL, "do not bring the new volume up", FOR_ALL },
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
	"volume works and only lacks its record, just that is written again.\n"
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
