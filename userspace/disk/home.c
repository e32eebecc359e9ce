// SPDX-License-Identifier: GPL-2.0
/*
 * Two running copies of one member could each complete a majority.  The other members
 * cannot detect this if the network is split, so a disk stores where it belongs.
 */
#include <stdlib.h>
#include <string.h>

#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "advice.h"
#include "device.h"
#include "first_tell.h"
#include "format.h"
#include "home.h"
#include "identity.h"
#include "log_device.h"
#include "scan.h"

static int refuse_machine(const char *path, const struct raftblk_super *s)
{
	return fail(EXIT_ERROR, "%s holds node %u of volume '%s', but it was last used by another "
		    "machine or installation, or was replaced by a copy. If two copies ran, acknowledged "
		    "writes could be lost.\n%s"
		    "Only if this machine is to take the place of node %u in the original volume, %s. %s.\n"
		    "Only if the disk was moved here, and no other copy will ever run again, run 'raftblk up "
		    "%s --force'. Add --addr ADDR if this machine has another address.\n"
		    "If no other member is left, run 'raftblk rescue %s'.", path, s->node_id, s->name,
		    advice_clone(path, s), s->node_id, advice_replace(s),
		    s->shards ? "Then wipe this device, and join again" : raftblk_super_is_pool(s) ?
				"It prints the command for this machine; wipe this device before that" :
				"It prints the command for this machine; add --force to it", path, path);
}

static int refuse_reused(const char *path, const struct copy *self)
{
	return fail(EXIT_ERROR, "%s once belonged to volume '%s', but holds something else now: %s. "
		    "Nothing was done, because that would be overwritten.\n"
		    "If that was put there by mistake, it may have damaged the member, so replace the "
		    "member. If nobody needs it, and no other member is left, add --force.",
		    path, self->name, self->reused);
}

bool home_read(const char *path, struct home_disk *d)
{
	return !home_in_use(path) && home_describe(path, d);
}

bool home_is_reused(const struct device *dev)
{
	struct home_disk d;

	return home_describe(dev->path, &d) && d.self.reused[0];
}

int home_refuse_reused(const struct device *dev)
{
	struct home_disk d;

	return home_describe(dev->path, &d) && d.self.reused[0] ? refuse_reused(d.path, &d.self) :
	       EXIT_OK;
}

int home_refuse_twin(const char *path, struct copy *self)
{
	struct copy copies[COPIES_MAX];
	struct home_disk d;

	if (!home_describe(path, &d))
		return fail(REFUSED(DAMAGED), "%s cannot be read; check the disk, dmesg may say more", path);
	*self = d.self;
	if (!home_find_twins(&d, copies))
		return EXIT_OK;
	return fail(EXIT_ERROR, "%s and %s both hold node %u of volume '%s', and a machine can have only "
		    "one volume of that name. Move the copy to another machine. To look at its data here, "
		    "run 'raftblk rescue DEV --look'", path, copies[0].path, self->node, self->name);
}

bool home_has_better(const struct home_disk *d, struct copy *better)
{
	struct copy copies[COPIES_MAX];

	for (int i = home_find_twins(d, copies) - 1; i >= 0; i--) {
		*better = copies[i];
		if (!better->elsewhere && home_compare(&d->self, better) < 0)
			return true;
	}
	return false;
}

int home_confirm(const char *path)
{
	char warning[800] = "";
	struct home_disk d;

	if (!home_read(path, &d) || !d.self.elsewhere || d.self.log)
		return EXIT_OK;
	text_add(warning, sizeof(warning), "%s holds node %u of volume '%s'. It was last used by another "
		 "machine or installation, or was replaced by a copy.\n%s"
		 "If you go on, that member is here from now on. If it is ever started anywhere else, "
		 "ACKNOWLEDGED WRITES CAN BE LOST.", path, d.self.node, d.self.name,
		 advice_clone(path, &d.super));
	return confirm_name(warning, "volume", d.self.name);
}

static int refuse_copy(const struct raftblk_super *s, const struct copy *self,
		       const struct copy *c, int order)
{
	return fail(EXIT_ERROR, "%s and %s both hold node %u of volume '%s', and %s%s.\n"
		    "Disconnect the copy that you do not want; an older one may lack writes. Or run "
		    "'raftblk up DEV --force' for the one that you want; after that, the other one comes "
		    "up only with --force.", self->path,
		    c->path, s->node_id, s->name, order ? c->path : "", !order ?
		    "it is not known which is newer" : self->vote == c->vote && self->ckpt == c->ckpt ?
		    " is the original" : " is newer");
}

static int store_home(const char *path, const struct raftblk_home *home)
{
	struct device dev __device_close = { .fd = -1 };

	return device_open(&dev, path, true) ?: format_settle(&dev, home);
}

/* Some identities may be unknown now, for example in an initramfs.  Keep those on the disk. */
static void keep_known(struct raftblk_home *here, const struct raftblk_home *disk)
{
	if (disk->system == RAFTBLK_HOME_NOWHERE)
		return;
	here->system = here->system ? here->system : disk->system;
	here->board = here->board ? here->board : disk->board;
}

/* Refuse what is wrong with the disk itself. */
static int check_disk(const struct home_disk *d, bool force)
{
	char text[FIRST_TEXT];

	if (home_is_backup(d->rdev))
		return fail(EXIT_ERROR, "%s is the snapshot of a backup, and never comes up. If no backup "
			    "runs, remove it with 'lvremove'", d->path);
	if (d->self.reused[0] && !force)
		return refuse_reused(d->path, &d->self);
	if (d->self.first)
		return fail(REFUSED(NOT_UPGRADED), "%s", first_explain(d->path, d->self.name, d->self.node, text));
	if (d->self.in_raid && !force)
		return refuse_raid_part(d->path, d->self.name, &d->self.raid);
	if (d->self.log)
		return home_refuse_log(d->path, &d->super);
	return d->self.elsewhere && !force ? refuse_machine(d->path, &d->super) : EXIT_OK;
}

int home_check(const struct home_disk *d, bool force)
{
	static const struct raftblk_home nowhere = {
		RAFTBLK_HOME_NOWHERE, RAFTBLK_HOME_NOWHERE, RAFTBLK_HOME_NOWHERE,
	};
	struct copy copies[COPIES_MAX];
	struct raftblk_home here;
	int nr, ret = check_disk(d, force);

	if (ret)
		return ret;
	home_here(d->path, &here);
	nr = home_find_twins(d, copies);
	for (int i = 0; i < nr && !ret; i++) {
		int order = home_compare(&d->self, &copies[i]);

		if (force)
			ret = store_home(copies[i].path, &nowhere);
		else if (order <= 0)
			ret = refuse_copy(&d->super, &d->self, &copies[i], order);
	}
	keep_known(&here, &d->super.home);
	if (!ret && memcmp(&d->super.home, &here, sizeof(here)))
		ret = store_home(d->path, &here);
	return ret;
}
