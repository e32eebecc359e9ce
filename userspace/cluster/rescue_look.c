// SPDX-License-Identifier: GPL-2.0
/* rescue --look: a new volume on a snapshot, so that the disk stays as it is. */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../disk/device.h"
#include "../disk/scan.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/process.h"
#include "../lib/signals.h"
#include "../module/command.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "member.h"
#include "rescue.h"

#define LOOK	"-look"		/* also in 60-raftblk.rules */
#define END_MS	10000

/* @snapshot: of the disk that @f describes */
struct look {
	char snapshot[64];
	struct find *f;
};

/* The udev rules leave this name alone. */
static void name_look(const struct find *f, char name[RAFTBLK_NAME_LEN])
{
	snprintf(name, RAFTBLK_NAME_LEN, "%.*s" LOOK, (int)(RAFTBLK_NAME_LEN - sizeof(LOOK)),
		 f->super.name);
}

/* Make the new volume, and bring it up.  Nobody else can reach it. */
static int up_look(void *data)
{
	const struct look *l = data;
	struct find *f = l->f;
	char name[RAFTBLK_NAME_LEN], device[MEMBER_DEVICE];
	struct device dev;
	u32 minor;
	int ret = device_open(&dev, l->snapshot, true);

	if (ret)
		return ret;
	ret = read_disk(&dev, true, f);
	name_look(f, name);
	memset(f->super.name, 0, sizeof(f->super.name));
	strcpy(f->super.name, name);
	address_parse("127.0.0.1", &f->super.listen);
	if (!ret)
		ret = make_new(&dev, f);
	device_close(&dev);
	if (!ret)
		ret = member_bring_up(l->snapshot, &minor);
	if (!ret)
		printf("\nTo look at the data, run 'mount %s DIR'. This does not change %s.\n"
		       "To end this, unmount DIR, and run 'raftblk down %s'.\n",
		       member_device(name, minor, device), f->path, name);
	return ret;
}

/*
 * The device mapper writes changes to a sparse file that has no name.  File, loop device and
 * snapshot go away when the volume is taken down.
 */
static int make_snapshot(const char *disk, const char *what, char snapshot[64])
{
	char real[PATH_MAX], name[32];

	if (!realpath(disk, real))
		return fail(EXIT_ERROR, "%s: %m", disk);
	snprintf(name, sizeof(name), "raftblk" LOOK "%s.%d", what, getpid());	/* udev's rules know it */
	if (shell_run("set -e; disk='%s' name=%s; changes=$(mktemp \"/var/tmp/$name.XXXXXX\")\n"
		      "trap 'rm \"$changes\"' EXIT\n"
		      "truncate -s 1T \"$changes\"\n"
		      "loop=$(losetup --find --show \"$changes\"); ret=0\n"
		      "dmsetup create \"$name\" --table "
		      "\"0 $(blockdev --getsz \"$disk\") snapshot $disk $loop N 8\" || ret=$?\n"
		      "losetup --detach \"$loop\"; exit $ret", real, name))
		return fail(EXIT_ERROR, "%s: no snapshot could be made; this needs 'dmsetup' and 'losetup', "
			    "and room in /var/tmp", disk);
	snprintf(snapshot, 64, "/dev/mapper/%s", name);
	return EXIT_OK;
}

static void forget_snapshot(const char *snapshot)
{
	if (snapshot[0])
		shell_run("dmsetup remove --deferred '%s'", snapshot);
}

/*
 * The module finishes what the child has asked for.  So the volume may be up, or still come up;
 * without its disk, that fails soon.
 */
static void end_look(const char *path, const struct find *f)
{
	u64 until = now_ms() + END_MS;
	char name[RAFTBLK_NAME_LEN];
	struct nl nl __nl_close = { };

	if (!home_in_use(path) || nl_open(&nl, false))
		return;
	name_look(f, name);
	if (member_down(&nl, VOLUME_GROUP(name), true))
		shell_run("dmsetup wipe_table '%s'", path);
	for (; home_in_use(path) && now_ms() < until; usleep(100000))
		member_down(&nl, VOLUME_GROUP(name), true);
}

int rescue_look(const char *path, struct find *f)
{
	struct look l = { .f = f };
	char log[64] = "";
	sigset_t before;
	int ret;

	/* Ctrl-C would leave a snapshot behind, and the disk in use.  But a bad disk takes long. */
	signals_defer(&before);
	ret = make_snapshot(path, "", l.snapshot);
	if (!ret && f->log[0])
		ret = make_snapshot(f->log, "-log", log);
	f->path = path;
	f->log_snapshot = log[0] ? log : NULL;
	ret = ret ?: signals_run_child(up_look, &l, &before);
	if (ret == -EINTR) {
		end_look(l.snapshot, f);
		ret = fail(EXIT_ERROR, "interrupted; %s is as it was", path);
	} else if (ret < 0) {
		ret = fail(EXIT_ERROR, "no process can be started: %s", strerror(-ret));
	}
	forget_snapshot(l.snapshot);
	forget_snapshot(log);
	return ret;
}
