// SPDX-License-Identifier: GPL-2.0
/* down: take a volume or a pool down on this machine. */
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../cluster/attached.h"
#include "../disk/home.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "../pool/admin/admin.h"
#include "args.h"
#include "down_dry.h"
#include "parse.h"
#include "verbs.h"

/* The volume whose member was brought up on a disk that is gone, or NULL. */
static struct nl_volume *find_lost(struct nl *nl, const char *path)
{
	struct nl_volume *all __put = NULL;

	nl_get(nl, NULL, &all);
	return spec_get(list_find_text(all, path, path));
}

static bool is_copy(const char *path)
{
	struct home_disk d;

	return home_describe(path, &d) && d.super.shard;
}

/*
 * Find the volume by a name that the module knows, or by its lower device.  @unit: systemd's unit
 * is stopped, which succeeds if the device is gone.
 */
static struct nl_volume *find_volume(struct target *t, bool unit, int *ret)
{
	const char *which = t->name;
	struct nl *nl = t->nl;
	struct nl_volume *vol = NULL;
	bool lost = !strncmp(which, "/dev/", 5) && access(which, F_OK);
	struct stat st;

	if (strncmp(which, "/dev/raftblk", 12) &&
	    (lost || (!stat(which, &st) && S_ISBLK(st.st_mode)))) {
		vol = lost ? find_lost(nl, which) : device_volume(nl, st.st_rdev);
		if (!vol && nl->error[0])
			*ret = fail(EXIT_ERROR, "%s: %s", which, nl->error);
		else if (!vol && lost && !unit)
			*ret = fail(REFUSED(NOT_FOUND), "%s does not exist; name the volume", which);
		else if (!vol && !lost && !unit && is_copy(which))
			*ret = fail(REFUSED(UNSUPPORTED), "%s holds the copy of a shard, which goes down only with "
				    "the whole volume; name the volume", which);
		else if (!vol)
			printf("no volume is up on %s\n", which);
	} else if (!t->vol && attached_is_down(nl, which)) {
		printf("volume '%s' is not up\n", which);
	} else {
		*ret = target_require(t);
		vol = *ret ? NULL : spec_get(t->vol);
	}
	return vol;
}

static int run_down(struct target *t, const struct args *a)
{
	int ret = target_connect(t, false);
	struct nl_volume *vol __put = NULL;
	u32 wait_ms = 0;

	if (!ret && t->name)
		vol = find_volume(t, a->opt[OPT_UNMOUNT], &ret);
	if (ret || (t->name && !vol))
		return ret;
	if (!a->opt[OPT_DRY_RUN])
		return down_with_units(t->nl, vol, parse_down_mode(a));
	if (vol && vol->has.pool)
		return fail(EXIT_USAGE, "%s is a volume in a pool, and goes down only with the pool; "
			    "name the pool '%s'", vol->name, vol->pool);
	if (a->opt[OPT_WAIT])
		parse_ms(a->opt[OPT_WAIT], &wait_ms);
	return down_dry_run(t->nl, vol ? vol->name : NULL, wait_ms);
}

static int check_down(const struct args *a)
{
	u32 ms;

	if (a->opt[OPT_DRY_RUN] && parse_down_mode(a) != DOWN_IF_UNUSED)
		return fail(EXIT_USAGE, "--dry-run goes with neither --force nor --unmount");
	if (a->opt[OPT_WAIT] && !a->opt[OPT_DRY_RUN])
		return fail(EXIT_USAGE, "--wait needs --dry-run");
	if (a->opt[OPT_WAIT] && parse_ms(a->opt[OPT_WAIT], &ms))
		return fail(EXIT_USAGE, "--wait '%s': a time looks like 30s or 10min",
			    a->opt[OPT_WAIT]);
	return EXIT_OK;
}

static int missing_name(const struct args *a)
{
	return a->opt[OPT_DRY_RUN] || a->opt[OPT_WAIT] ? -1 : args_first_missing(a);
}

static const struct opt down_opts[] = {
	OPT_DEF_DOWN,
	{ OPT_DRY_RUN, "dry-run", NULL, "only say whether this machine may go down", FOR_ALL },
	{ OPT_WAIT, "wait", "TIME", "with --dry-run: wait this long for a yes", FOR_ALL },
	OPT_END
};

const struct verb down_verb = {
	.name = "down", .args = "[NAME|DEV]", .min = 0, .max = 1,
	.summary = "take a volume down on this machine",
	.opts = down_opts, .on = { run_down }, .unnamed = missing_name, .check = check_down,
	.any_module = true,
	.help =
	"If the other members have a majority, they go on, and one of them leads. DEV is\n"
	"the member's own device. Without --force, the command refuses if the volume is\n"
	"open here, or if another machine has the volume open and needs this member for a\n"
	"majority. With shards, the majority of each shard counts, and all copies go down.\n"
	"A pool takes all its copies and devices on this machine down with it.\n"
	"A command under 'raftblk lock' counts like one that has the volume open.\n"
	"\n"
	"systemd uses --unmount. With this option, nothing is refused while this machine\n"
	"shuts down. But if another machine has the volume open and needs this member, the\n"
	"command first waits up to 30 seconds until the volume is closed there.\n"
	"\n"
	"The command does not wait for a disk that does not answer. Such a disk stays in\n"
	"use until it answers, and so does the module. Even with --force, a read from that\n"
	"disk goes on waiting, because the disk may still write to the reader's memory.\n"
	"\n"
	"A leader hands leadership over first.\n"
	"\n"
	"--dry-run exits with 0 if each volume, open or not, keeps a majority of members that\n"
	"have caught up. It exits with 1 otherwise, if a service here has no standby,\n"
	"or if the newest kernel has no module.\n"
	"Without a name, it asks for all that is up. It reserves nothing, so ask on one\n"
	"machine at a time.",
};
