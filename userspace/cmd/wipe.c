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
	explicit_bzero(s.key, sizeof(s.key));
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
		err = format_erase(&dev);
		if (err)
			ret = fail(EXIT_ERROR, "%s: cannot be written: %s; check the disk, dmesg "
				   "may say more", dev.path, strerror(-err));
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
	"erases superblocks, votes and checkpoints, so that DEV is no longer a member. The\n"
	"volume's data is not overwritten. The other members still count this one until you\n"
	"remove it. Refuses a device that is in use.",
};
