// SPDX-License-Identifier: GPL-2.0
/* probe: tell udev what is on a device. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../cluster/attached.h"
#include "../disk/device.h"
#include "../disk/first_tell.h"
#include "../disk/super.h"
#include "../lib/error.h"
#include "../lib/random.h"
#include "../lvm/damage.h"
#include "../service/fstab.h"
#include "../site/lvm.h"
#include "args.h"
#include "verbs.h"

/* The module sends an event when the members change, so a client finds them after a power cut. */
static void renew_ticket(const char *device)
{
	struct nl nl __nl_close = { };

	if (!nl_open(&nl, true))
		attached_renew(&nl, device);
}

static int probe(const struct args *a)
{
	struct device dev __device_close = { .fd = -1 };
	struct raftblk_super s;
	const char *why;
	int copy, err, ret;

	if (a->opt[OPT_FSTAB])
		return fstab_print_late(a->pos[0]);
	if (!strncmp(a->pos[0], "/dev/raftblk", 12)) {
		fstab_volume_ready(a->pos[0]);
		renew_ticket(a->pos[0]);
		return EXIT_OK;
	}
	/* Do not open exclusively, because udev also asks about devices in use. */
	ret = device_open_shared(&dev, a->pos[0]);
	if (ret)
		return ret;
	err = device_super(&dev, &s, &copy, &why);
	if (err == -EOPNOTSUPP) {
		/* Nothing else may claim the device, and its unit tells the journal what to do. */
		puts("ID_FS_USAGE=raid\nID_FS_TYPE=raftblk_member\nRAFTBLK_NEEDS_RELEASE=1");
		fail(0, "%s: %s", dev.path, why);
	} else if (!err) {
		printf("ID_FS_USAGE=raid\nID_FS_TYPE=raftblk_%s\nID_FS_UUID=%s\n",
		       s.shard ? "shard" : raftblk_super_in_pool(&s) ? "copy" :
		       raftblk_super_is_log(&s) ? "log" : "member",
		       UUID_TEXT(s.uuid));
		printf("ID_FS_UUID_SUB=%s\nRAFTBLK_NAME=%s\nRAFTBLK_NODE=%u\n",
		       UUID_TEXT(s.incarnation), s.name, s.node_id);
		/* It is a member all the same, and its unit tells the journal what to do. */
		if (first_refuse(&dev))
			puts("RAFTBLK_NEEDS_CONVERT=1");
	} else {
		ret = EXIT_ERROR;
	}
	raftblk_secrets_forget(&s.secrets);
	return ret;
}

static int run_probe(const struct args *a)
{
	if (!a->nr_pos == !a->opt[OPT_ROOTS])
		return fail(EXIT_USAGE, "name a device, or give --roots; see 'raftblk probe --help'");
	if (a->nr_pos)
		return probe(a);
	lvm_activate_roots(true);
	lvm_tell_damage();
	return EXIT_OK;
}

static const struct opt probe_opts[] = {
	{ OPT_FSTAB, "fstab", NULL, "DEV is a file like /etc/fstab; print its lines that need a volume",
	  FOR_ALL },
	{ OPT_ROOTS, "roots", NULL, "activate the roots of volumes with shards, so that udev sees them",
	  FOR_ALL },
	OPT_END
};

const struct verb probe_verb = {
	.name = "probe", .args = "[DEV]", .min = 0, .max = 1,
	.summary = "is this a member's device? (for udev)",
	.opts = probe_opts, .run = run_probe,
	.help =
	"Prints properties for udev if DEV is the device of a member. Otherwise exit code\n"
	"1.\n"
	"\n"
	"systemd runs both options at boot. --fstab prints only the lines that lack the option\n"
	"_netdev, and adds it. --roots is needed because LVM does not activate a group by\n"
	"itself if that lacks a disk.",
};
