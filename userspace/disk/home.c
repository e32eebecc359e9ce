// SPDX-License-Identifier: GPL-2.0
/*
 * Two running copies of one member could each complete a majority.  The other members
 * cannot detect this if the network is split, so a disk stores where it belongs.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "../lib/confirm.h"
#include "../lib/error.h"
#include "../lib/text.h"
#include "device.h"
#include "format.h"
#include "home.h"
#include "identity.h"
#include "log_device.h"
#include "scan.h"

static int refuse_machine(const char *path, const struct raftblk_super *s)
{
	return fail(EXIT_ERROR, "%s holds node %u of volume '%s', but it was last used by another "
		    "machine or installation, or was replaced by a copy. If two copies ran, acknowledged "
		    "writes could be lost.\n"
		    "To make this machine a new member in its place, run 'raftblk member replace %s %u' "
		    "on another member. It prints the command for this machine; add --force to it.\n"
		    "If no other copy will ever run again, run 'raftblk up %s --force' instead. Add --addr "
		    "ADDR if this machine has another address.\n"
		    "If no other member is left, run 'raftblk rescue %s'.", path, s->node_id, s->name,
		    s->name, s->node_id, path, path);
}

int home_refuse_reused(const char *path)
{
	struct raftblk_super s;
	struct copy self;

	if (home_in_use(path) || read_member(path, &s, &self))
		return EXIT_OK;
	explicit_bzero(s.key, sizeof(s.key));
	if (!self.reused[0])
		return EXIT_OK;
	return fail(EXIT_ERROR, "%s once belonged to volume '%s', but holds something else now: %s. "
		    "Nothing was done, because that would be overwritten.\n"
		    "If that was put there by mistake, it may have damaged the member, so replace the "
		    "member. If no other one is left, run 'raftblk up %s --force'.",
		    path, s.name, self.reused, path);
}

int home_confirm(const char *path)
{
	char warning[600] = "";
	struct raftblk_super s;
	struct copy self;

	if (home_in_use(path) || read_member(path, &s, &self))
		return EXIT_OK;
	explicit_bzero(s.key, sizeof(s.key));
	if (!self.elsewhere || self.in_raid || raftblk_super_is_log(&s))
		return EXIT_OK;
	text_add(warning, sizeof(warning), "%s holds node %u of volume '%s'. It was last used by another "
		 "machine or installation, or was replaced by a copy.\nFrom now on, that member is here. "
		 "If it is ever started anywhere else, ACKNOWLEDGED WRITES CAN BE LOST.", path, s.node_id, s.name);
	return confirm_name(warning, "volume", s.name);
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
	struct device dev;
	int ret = device_open(&dev, path, true);

	if (ret)
		return ret;
	ret = format_settle(&dev, home);
	device_close(&dev);
	return ret;
}

/* Some identities may be unknown now, for example in an initramfs.  Keep those on the disk. */
static void keep_known(struct raftblk_home *here, const struct raftblk_home *disk)
{
	if (disk->system == RAFTBLK_HOME_NOWHERE)
		return;
	here->system = here->system ? here->system : disk->system;
	here->board = here->board ? here->board : disk->board;
}

int home_check(const char *path, bool force)
{
	static const struct raftblk_home nowhere = {
		RAFTBLK_HOME_NOWHERE, RAFTBLK_HOME_NOWHERE, RAFTBLK_HOME_NOWHERE,
	};
	struct copy self, copies[COPIES_MAX];
	struct raftblk_home here;
	struct raftblk_super s;
	int nr, ret = EXIT_OK;
	struct stat st;

	if (stat(path, &st) || home_in_use(path) || read_member(path, &s, &self))
		return EXIT_OK;
	explicit_bzero(s.key, sizeof(s.key));
	if (self.in_raid)
		return fail(EXIT_ERROR, "%s is part of a RAID, which has the member of volume '%s'; assemble "
			    "the RAID, and run 'raftblk up' with the RAID's device", path, s.name);
	ret = home_refuse_log(path, &s);
	if (ret)
		return ret;
	if (self.elsewhere && !force)
		return refuse_machine(path, &s);
	home_here(path, &here);
	nr = find_copies(&(struct search){ .s = &s, .self = &self, .rdev = st.st_rdev }, copies);
	for (int i = 0; i < nr && !ret; i++) {
		int order = home_compare(&self, &copies[i]);

		if (force)
			ret = store_home(copies[i].path, &nowhere);
		else if (order <= 0)
			ret = refuse_copy(&s, &self, &copies[i], order);
	}
	keep_known(&here, &s.home);
	if (!ret && memcmp(&s.home, &here, sizeof(here)))
		ret = store_home(path, &here);
	return ret;
}
