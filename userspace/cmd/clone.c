// SPDX-License-Identifier: GPL-2.0
/*
 * clone: give a copy of a member's disk an identity of its own.
 *
 * This does to the disk what rescue does.  But the original volume goes on, and is not even asked.
 */
#include <stdio.h>
#include <string.h>

#include "../cluster/member.h"
#include "../cluster/thin_guard.h"
#include "../disk/home.h"
#include "../disk/rescue.h"
#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "args.h"
#include "verbs.h"

static int check_copy(const struct device *dev, const struct find *f, bool force)
{
	if (f->super.shards)
		return fail(REFUSED(UNSUPPORTED), "nothing was done, because %s is only a part of volume '%s', which has "
			    "shards. Copies of its parts are not from one moment, so they make no clone. Copy "
			    "the data from /dev/raftblk/%s to a new volume instead", dev->path, f->super.name,
			    f->super.name);
	if (!f->super.data_sectors)
		return fail(REFUSED(UNSUPPORTED), "%s is the disk of a witness, which has no data; use the copy of "
			    "another member", dev->path);
	if (find_is_mixture(f) && !force)
		return fail(REFUSED(IN_PROGRESS), "nothing was done, because this member was catching up when it was "
			    "copied, or has lost writes. Its data is a mixture of old and new. Use the copy of "
			    "another member, or add --force");
	return force ? EXIT_OK : home_refuse_reused(dev);
}

/* A disk that has the serial number which its superblock names is no copy. */
static int refuse_original(const struct device *dev, const struct copy *self)
{
	struct home_disk log;
	const char *path = self->at_home && !self->elsewhere ? dev->path : NULL;

	if (dev->log && home_describe(dev->log->path, &log) && log.self.at_home &&
	    !log.self.elsewhere)
		path = dev->log->path;
	return !path ? EXIT_OK :
	       fail(EXIT_ERROR, "nothing was done, because %s is no copy, but a disk of node %u itself. "
		    "Disconnect it, and use a copy. If volume '%s' is to lose this member, add --force",
		    path, self->node, self->name);
}

static int confirm(const struct device *dev, const struct find *f, const struct copy *self)
{
	const char *doubt = self->elsewhere ? "" : "\nNothing shows that this disk is a copy. If it is the "
			    "original, the volume LOSES THIS MEMBER.";

	return confirm_name(FORMAT("%s holds node %u of volume '%s'. It becomes a NEW VOLUME with the same "
				   "name and data,\nand can never be a member of the original again.%s", dev->path,
				   f->super.node_id, f->super.name, doubt), "volume", f->super.name);
}

static int clone_device(struct device *dev, const struct args *a, struct find *f)
{
	struct copy self;
	int ret = read_disk(dev, true, f);

	ret = ret ?: find_refuse_pooled(dev, f, "attach a volume, and copy its data to a new one. For a "
					"copy of a whole machine, see 'raftblk rescue --help'");
	ret = ret ?: check_copy(dev, f, a->opt[OPT_FORCE]) ?: home_refuse_twin(dev->path, &self);
	if (!ret && !a->opt[OPT_FORCE])
		ret = refuse_original(dev, &self);
	if (!ret)
		ret = member_parse_addr("--addr", a->opt[OPT_ADDR], &f->super.listen);
	if (!ret && !a->opt[OPT_NO_UP])
		ret = member_check_local(&f->super.listen);
	if (!ret && !a->opt[OPT_YES])
		ret = confirm(dev, f, &self);
	return ret ?: make_new(dev, f);
}

static int run_clone(const struct args *a)
{
	const char *path = a->pos[0];
	struct find f __find_release = { .repaired = thin_guard_sees_repair(path) };
	struct device dev;
	int ret = device_claim(&dev, path, a->opt[OPT_FORCE]) ?: clone_device(&dev, a, &f);
	const char *name = f.super.name;

	device_close(&dev);	/* the module needs it exclusively */
	ret = ret ?: member_up_new(path, name, !a->opt[OPT_NO_UP]);
	if (!ret && !a->opt[OPT_NO_UP])
		printf("For each other copy, run 'raftblk member add %s' here. It prints a command to run\n"
		       "on that machine; add --force to it.\n", name);
	return ret;
}

static const struct opt clone_opts[] = {
	OPT_DEF_ADDR,
	{ OPT_FORCE, "force", NULL,
	  "go on even if DEV is the original, has a mixture of data, or another program's label", FOR_ALL },
	OPT_DEF_YES,
	{ OPT_NO_UP, "no-up", NULL, "do not bring the new volume up", FOR_ALL },
	OPT_END
};

const struct verb clone_verb = {
	.name = "clone", .args = "DEV", .min = 1, .max = 1,
	.summary = "make a copy of a member's disk a volume of its own, as for a test system",
	.opts = clone_opts, .run = run_clone,
	.help =
	"DEV is a copy of a member's disk, in another machine. It becomes the only member of\n"
	"a new volume with the same name and data, but with another UUID and key. So the two\n"
	"volumes can never connect. The original is not contacted, and does not change.\n"
	"\n"
	"If all machines were copied, run this on one of the copies. The others then join the\n"
	"new volume, with --force.\n"
	"\n"
	"The command asks for the volume's name. It refuses if the original disk is in this\n"
	"machine too, and it refuses a volume with shards, and the parts of a pool. The new\n"
	"volume has no clients.\n"
	"\n"
	"Example: raftblk clone /dev/vdb --addr 10.9.0.1",
};
