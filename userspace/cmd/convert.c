// SPDX-License-Identifier: GPL-2.0
/* convert: bring a member's device from the first release to today's format. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../disk/device.h"
#include "../disk/first.h"
#include "../disk/format.h"
#include "../disk/home.h"
#include "../disk/identity.h"
#include "../disk/signature.h"
#include "../disk/super.h"
#include "../lib/error.h"
#include "args.h"
#include "verbs.h"

/* Without a checkpoint, the format of a member cannot be told. */
static int tell_unchanged(const struct device *dev, const struct raftblk_super *s)
{
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	int ret = s->incompat ? EXIT_OK : format_slots(dev, s->uuid, &vote, &ckpt);

	if (!ret)
		printf("%s needs no conversion; nothing was done\n", dev->path);
	return ret;
}

static int convert(const struct device *dev, const struct raftblk_super *s, int copy)
{
	struct raftblk_home home;
	struct raid_label raid;
	int err;

	if (device_is_raid_part(dev->path, (s->data_start + s->data_sectors) * 512, &raid))
		return refuse_raid_part(dev->path, s->name, &raid);
	home_here(dev->path, &home);
	err = first_convert(dev, s, copy, &home);
	if (err == -EBADMSG)
		return fail(REFUSED(DAMAGED), "%s: both copies of its checkpoint are damaged; nothing was done. "
			    REPLACE_ADVICE, dev->path);
	if (err)
		return fail(EXIT_ERROR, "%s: cannot be converted: %s; check the disk, and run this command "
			    "again", dev->path, strerror(-err));
	printf("%s is converted: node %u of volume '%s'. 'raftblk up %s' brings it up; it connects only "
	       "to members that are converted, too\n", dev->path, s->node_id, s->name, dev->path);
	return EXIT_OK;
}

static int run_convert(const struct args *a)
{
	struct raftblk_super s;
	struct device dev __device_close = { .fd = -1 };
	const char *why;
	int copy, err, ret = device_claim(&dev, a->pos[0], a->opt[OPT_FORCE]);

	if (ret)
		return ret;
	err = device_super(&dev, &s, &copy, &why);
	raftblk_secrets_forget(&s.secrets);
	if (err == -ENODATA)
		return fail(REFUSED(NOT_FOUND), "%s is not a member of a raftblk volume; nothing was done", dev.path);
	if (err)
		return fail(EXIT_ERROR, "%s: %s", dev.path, why);
	if (!first_needs_convert(&dev, &s))
		return tell_unchanged(&dev, &s);
	return (a->opt[OPT_FORCE] ? EXIT_OK : home_refuse_reused(&dev)) ?: convert(&dev, &s, copy);
}

static const struct opt convert_opts[] = {
	OPT_DEF_FORCE_LABEL,
	OPT_END
};

const struct verb convert_verb = {
	.name = "convert", .args = "DEV", .min = 1, .max = 1,
	.summary = "convert a member's device from the first release of raftblk",
	.opts = convert_opts, .run = run_convert,
	.help =
	"Members of the first release cannot talk to newer ones, and their devices have\n"
	"another format. 'raftblk up' says so if a device is one of them.\n"
	"\n"
	"1. Take the volume down on all members.\n"
	"2. Run this for the device of each member, on the machine that it belongs to.\n"
	"3. Restart each machine that still has the old module loaded; or run 'modprobe -r\n"
	"   raftblk' and 'raftblk up'.\n"
	"\n"
	"Only superblocks and checkpoints are written, so it takes a moment. After a power\n"
	"cut or an error, run it again. A device that needs nothing is left as it is, with\n"
	"exit code 0. There is no way back: releases before 0.2 refuse a converted device.\n"
	"\n"
	"Until a device is converted, it cannot be brought up or rescued. While the module of\n"
	"the first release is loaded, 'down' works, and the other verbs that need the module\n"
	"end with exit code 5.",
};
