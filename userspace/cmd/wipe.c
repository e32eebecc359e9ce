// SPDX-License-Identifier: GPL-2.0
/* wipe: make a member's device blank again. */
#include <errno.h>
#include <string.h>

#include "../disk/first_tell.h"
#include "../disk/home.h"
#include "../disk/super.h"
#include "../lib/error.h"
#include "../pool/admin/admin.h"
#include "../pool/local/copy_name.h"
#include "args.h"
#include "verbs.h"

static int wipe_path(const char *path, const struct args *a)
{
	const struct wipe_request q = {
		.confirm = a->opt[OPT_YES] ? confirm_unasked : confirm_name,
		.force = a->opt[OPT_FORCE], .keep_copies = a->opt[OPT_KEEP_COPIES],
	};
	struct raftblk_super s;
	struct device dev __device_close = { .fd = -1 };
	int err, ret;

	ret = device_claim(&dev, path, a->opt[OPT_FORCE]);
	if (ret)
		return ret;
	err = super_peek(&dev, &s);
	if (err == -ENODATA)
		return fail(REFUSED(NOT_FOUND), "%s is not a member of a raftblk volume; nothing was done",
			    dev.path);
	if (err && err != -EBADMSG && err != -EOPNOTSUPP)
		return fail(REFUSED(DAMAGED), "%s: cannot be read: %s; check the disk, dmesg may say more",
			    dev.path, strerror(-err));
	first_refuse(&dev);	/* only to say so, before the question */
	ret = q.force ? EXIT_OK : home_refuse_reused(&dev);
	if (ret)
		return ret;
	if (q.keep_copies && (err || !raftblk_super_is_pool(&s)))
		return fail(EXIT_USAGE, "--keep-copies is only for the root of a pool; nothing was done");
	if (!err && s.incompat & RAFTBLK_POOLED)
		return wipe_in_pool(&dev, &s, &q);
	return wipe_device(&dev, err ? NULL : &s, &q);
}

static int wipe_named(const struct args *a)
{
	const struct lv *copy;
	struct lvm_listing s __listing = { 0 };

	return copy_name_find(&s, a->pos[0], COPY_TO_WIPE, &copy) ?:
	       wipe_check_left_over(&s, copy) ?: wipe_path(copy->path, a);
}

static int run_wipe(struct target *t, const struct args *a)
{
	return copy_name_given(t->typed) ? wipe_named(a) : wipe_path(t->typed, a);
}

static const struct opt wipe_opts[] = {
	OPT_DEF_FORCE_LABEL,
	OPT_DEF_YES,
	{ OPT_KEEP_COPIES, "keep-copies", NULL,
	  "for the root of a pool: keep the thin pool and the copies, for a rescue", FOR_ALL },
	OPT_END
};

const struct verb wipe_verb = {
	.name = "wipe", .args = "DEV|POOL/NAME", .min = 1, .max = 1,
	.summary = "make a member's device blank again",
	.opts = wipe_opts, .on = { run_wipe }, .pools = POOLS_BY_FULL_NAME,
	.help =
	"Asks for the volume's name, or for that of DEV if this is the only copy. Then it\n"
	"erases superblocks, votes, checkpoints and all keys, also in the log, so that DEV is\n"
	"no longer a member. The volume's data is not overwritten. The other members still\n"
	"count this one until you remove it. Refuses a device that is in use.\n"
	"\n"
	"For a volume with shards, DEV is the logical volume NAME-root. All logical volumes\n"
	"of that volume on this machine are removed.\n"
	"\n"
	"For a pool, DEV is POOL-root, and the pool must be down here. The root, the thin pool\n"
	"and all copies on this machine are removed, and no volume stays attached. If the thin\n"
	"pool has logical volumes that raftblk has not made, it stays with them. With\n"
	"--keep-copies, the next join of a pool of that name takes the thin pool over, and\n"
	"'raftblk rescue' can bring each copy in.\n"
	"\n"
	"POOL/NAME means this machine's copy of that volume. It is removed only if it is left\n"
	"over from an earlier pool, or from an interrupted rescue. If several fit, the command\n"
	"lists their devices; give one of them as DEV.",
};
