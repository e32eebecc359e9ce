// SPDX-License-Identifier: GPL-2.0
/* release: make a plain device of a member, with the data of the volume on it. */
#include <stdio.h>

#include "../cluster/thin_guard.h"
#include "../disk/home.h"
#include "../disk/move.h"
#include "../disk/release.h"
#include "../disk/signature.h"
#include "../disk/super.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/size.h"
#include "../lib/text.h"
#include "../service/fstab.h"
#include "args.h"
#include "verbs.h"

static int check_kind(const struct device *dev, const struct find *f)
{
	if (!f->super.data_sectors)
		return fail(REFUSED(UNSUPPORTED), "%s is a witness, which has no data; 'raftblk wipe %s' frees the "
			    "device", dev->path, dev->path);
	if (f->super.shards)
		return fail(REFUSED(UNSUPPORTED), "%s has only a part of volume '%s', which has shards; copy the volume "
			    "to another device instead", dev->path, f->super.name);
	if (f->sectors > f->super.data_sectors)
		return fail(EXIT_ERROR, "volume '%s' has grown beyond %s; release another member",
			    f->super.name, dev->path);
	return EXIT_OK;
}

/* Return why the data is not the volume's newest, or NULL. */
static const char *flaw_of(const struct find *f)
{
	if (f->ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE || f->last < f->ckpt.applied.config.index)
		return "it is incomplete, because it was still copying the volume from the others";
	if (f->proof.index)
		return "it has lost writes that it had stored";
	if (raftblk_lost_count(&f->ckpt.lost))
		return "it has lost blocks";
	return find_who_had_more(f) ? "another member had newer writes" : NULL;
}

static int check_whole(const struct device *dev, const struct find *f, bool force)
{
	const char *flaw = flaw_of(f);

	if (find_has_cost(f)) {
		fprintf(stderr, "The metadata of %s is damaged. This may be missing:\n", dev->path);
		find_list_damage(f, stderr);
	}
	if (flaw && force)
		fprintf(stderr, "The data on %s may be wrong: %s.\n", dev->path, flaw);
	if (!flaw || force)
		return EXIT_OK;
	return fail(EXIT_ERROR, "%s cannot be released: %s. Bring it up and let it catch up, or release "
		    "another member. If there is none, --force gives the data as it is", dev->path, flaw);
}

static int confirm(const struct device *dev, const struct find *f)
{
	const char *lack = find_needs_nobody(f) ? "" :
		" It lacks whatever the other members have written since its last contact with them.";

	return confirm_name(FORMAT("%s will no longer be node %u of volume '%s'. It keeps the data.%s",
				   dev->path, f->super.node_id, f->super.name, lack), "volume", f->super.name);
}

static void tell_content(const struct device *dev)
{
	char list[512];

	if (list_signatures(dev, list, sizeof(list)) > 0)
		printf("%s is a plain device now, with this on it: %s\n", dev->path, list);
	else
		printf("%s is a plain device now\n", dev->path);
}

static void tell_rest(const struct find *f)
{
	printf("The data has %s.\n", SIZE_TEXT(f->sectors * 512));
	if (f->ckpt.applied.config.nr > 1)
		printf("If the volume goes on, run 'raftblk member remove %s %u' on another member.\n",
		       f->super.name, f->super.node_id);
	if (raftblk_super_log_is_apart(&f->super))
		printf("The log device still holds secrets of the volume; run 'raftblk wipe %s'.\n",
		       f->super.other_path);
}

/* Return @ret. */
static int tell_unfinished(const struct device *dev, int ret, bool force)
{
	if (ret && device_any_written())
		fprintf(stderr, "%s cannot be used until this command has ended. Run it again%s.\n",
			dev->path, force ? "" : "; with --force, blocks that cannot be read become zeros");
	return ret;
}

static int release(struct device *dev, const struct args *a, struct find *f)
{
	bool force = a->opt[OPT_FORCE];
	int ret;

	f->repaired = thin_guard_sees_repair(dev->path);
	ret = (force ? EXIT_OK : home_refuse_reused(dev)) ?: read_disk(dev, true, f) ?:
	      find_refuse_pooled(dev, f, "attach a volume, and copy its data to another device") ?:
	      check_kind(dev, f) ?: check_whole(dev, f, force);
	/* A retired member was asked about before. */
	if (!ret && !a->opt[OPT_YES] && !(f->super.incompat & RAFTBLK_RETIRED))
		ret = confirm(dev, f);
	if (ret)
		return ret;
	fstab_forget(f->super.name);
	return tell_unfinished(dev, release_member(dev, f, force), force);
}

static int run_release(const struct args *a)
{
	struct find f __find_release = { .in_part = a->opt[OPT_FORCE], .data_only = true };
	struct device dev __device_close = { .fd = -1 };
	int ret = device_claim(&dev, a->pos[0], a->opt[OPT_FORCE]);
	bool force = a->opt[OPT_FORCE], resumes;

	if (ret)
		return ret;
	super_accept_retired();
	resumes = move_is_pending(&dev);
	ret = resumes ? tell_unfinished(&dev, move_resume(&dev, force), force) :
			release(&dev, a, &f);
	if (!ret)
		tell_content(&dev);
	if (!ret && !resumes)
		tell_rest(&f);
	return ret;
}

static const struct opt release_opts[] = {
	{ OPT_FORCE, "force", NULL,
	  "go on even if the data is not whole, or another program has put a label on DEV", FOR_ALL },
	OPT_DEF_YES,
	OPT_END
};

const struct verb release_verb = {
	.name = "release", .args = "DEV", .min = 1, .max = 1,
	.summary = "make a plain device of a member, and keep the data",
	.opts = release_opts, .run = run_release,
	.help =
	"Asks for the volume's name. Afterwards DEV has the volume's content from its first\n"
	"byte on, and can be used without raftblk. The member must be down and complete.\n"
	"Release the one on which the volume was used last, because another one may lack\n"
	"the last writes. The kernel module is not needed.\n"
	"\n"
	"This takes seconds if DEV was adopted, and the volume has not grown since. All other\n"
	"data has to move, which takes as long as a copy. If the command is interrupted, run\n"
	"it again. It also undoes an --adopt that was interrupted. With --force, blocks that\n"
	"cannot be read become zeros, and so do those that damaged metadata has cost. --force\n"
	"also takes a member that is incomplete, has lost data or is known to lag, and an\n"
	"interrupted move whose labels are damaged.\n"
	"\n"
	"All entries of the member's log count. The other members still count this one until\n"
	"you remove it. The parts of a pool, or of a volume with shards, are refused.\n"
	"\n"
	"Example: raftblk down vol0 && raftblk release /dev/vdb",
};
