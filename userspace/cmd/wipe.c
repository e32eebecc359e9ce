// SPDX-License-Identifier: GPL-2.0
/* wipe: make a member's device blank again. */
#include <errno.h>
#include <string.h>

#include "../disk/device.h"
#include "../disk/first_tell.h"
#include "../disk/format.h"
#include "../disk/home.h"
#include "../disk/overwrite.h"
#include "../disk/super.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../service/fstab.h"
#include "args.h"
#include "verbs.h"

/* @s: NULL if the superblock cannot be read */
static int erase(const struct device *dev, const struct raftblk_super *s)
{
	bool has_keys = !s || raftblk_super_features(s) & RAFTBLK_FEATURE_KEYS;
	/* Where the log was, the other program may have data by now. */
	bool finds_log = s && !home_is_reused(dev);
	int err = has_keys && finds_log ? format_erase_keys(dev, s) : 0;

	if (!err)
		err = format_erase(dev);
	if (err)
		return fail(EXIT_ERROR, "%s: cannot be written: %s; check the disk, dmesg may say more",
			    dev->path, strerror(-err));
	if (has_keys && !finds_log)
		fprintf(stderr, "The log on %s was not erased, and may hold secrets of the volume. They no "
			"longer count when this member has been removed.\n", dev->path);
	else if (has_keys && raftblk_super_log_is_apart(s) && !raftblk_super_is_log(s))
		fprintf(stderr, "The log device (%s) still holds secrets of the volume; wipe it as well.\n",
			s->other_path);
	return EXIT_OK;
}

static int run_wipe(const struct args *a)
{
	struct raftblk_super s;
	struct device dev;
	const char *why;
	int copy, err, ret;

	ret = device_open(&dev, a->pos[0], true);
	if (ret)
		return ret;
	err = device_super(&dev, &s, &copy, &why);
	raftblk_secrets_forget(&s.secrets);
	if (err == -ENODATA)
		ret = fail(EXIT_ERROR, "%s is not a member of a raftblk volume; nothing was done",
			   dev.path);
	else if (err && err != -EBADMSG && err != -EOPNOTSUPP)
		ret = fail(EXIT_ERROR, "%s: cannot be read: %s; check the disk, dmesg may say more",
			   dev.path, strerror(-err));
	else
		first_refuse(&dev);	/* only to say so, before the question */
	if (!ret && !a->opt[OPT_FORCE])
		ret = home_refuse_reused(&dev);
	if (!ret && !a->opt[OPT_YES])
		ret = device_confirm_loss(&dev, confirm_name);
	if (!ret) {
		if (!err)
			fstab_forget(s.name);
		ret = erase(&dev, err ? NULL : &s);
	}
	device_close(&dev);
	return ret;
}

static const struct opt wipe_opts[] = {
	OPT_DEF_FORCE_LABEL,
	OPT_DEF_YES,
	OPT_END
};

const struct verb wipe_verb = {
	.name = "wipe", .args = "DEV", .min = 1, .max = 1,
	.summary = "make a member's device blank again",
	.opts = wipe_opts, .run = run_wipe,
	.help =
	"Asks for the volume's name, or for that of DEV if this is the only copy. Then it\n"
	"erases superblocks, votes, checkpoints and all keys, so that DEV is no longer a\n"
	"member. The volume's data is not overwritten. The other members still count this one\n"
	"until you remove it. Refuses a device that is in use.",
};
