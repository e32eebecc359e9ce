// SPDX-License-Identifier: GPL-2.0
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../cluster/member.h"
#include "../disk/device.h"
#include "../disk/scan.h"
#include "../lib/address.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/process.h"
#include "../module/command.h"
#include "../module/nl.h"
#include "../module/volume.h"
#include "rescue_look.h"

#define LOOK	"-look"		/* also in 60-raftblk.rules */
#define END_MS	10000

/* The udev rules leave this name alone. */
static void name_look(const struct find *f, char name[RAFTBLK_NAME_LEN])
{
	snprintf(name, RAFTBLK_NAME_LEN, "%.*s" LOOK, (int)(RAFTBLK_NAME_LEN - sizeof(LOOK)),
		 f->super.name);
}

/* The same on a snapshot.  Nobody else can reach it. */
static int up_look(const char *path, struct find *f)
{
	char name[RAFTBLK_NAME_LEN], device[MEMBER_DEVICE];
	struct device dev;
	u32 minor;
	int ret = device_open(&dev, path, true);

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
		ret = member_bring_up(path, &minor);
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

/* Ctrl-C would leave a snapshot behind, and the disk in use.  So only a child ends at once. */
static void hold_signals(sigset_t *held)
{
	sigemptyset(held);
	sigaddset(held, SIGINT);
	sigaddset(held, SIGTERM);
	sigaddset(held, SIGHUP);
	sigaddset(held, SIGCHLD);
	sigprocmask(SIG_BLOCK, held, NULL);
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

/* It may take long to read a bad disk. */
static int up_in_child(const char *path, struct find *f, const sigset_t *held)
{
	int sig, status, ret;
	pid_t child;

	fflush(stdout);
	child = fork();
	if (!child) {
		sigprocmask(SIG_UNBLOCK, held, NULL);
		ret = up_look(path, f);
		fflush(stdout);
		_exit(ret);
	}
	if (child < 0)
		return fail(EXIT_ERROR, "no process can be started: %m");
	while (!waitpid(child, &status, WNOHANG))
		if (!sigwait(held, &sig) && sig != SIGCHLD)
			kill(child, sig);
	if (WIFEXITED(status))
		return WEXITSTATUS(status);
	end_look(path, f);
	return fail(EXIT_ERROR, "interrupted; %s is as it was", f->path);
}

int rescue_look(const char *path, struct find *f)
{
	char snapshot[64] = "", log[64] = "";
	sigset_t held;
	int ret;

	hold_signals(&held);
	ret = make_snapshot(path, "", snapshot);
	if (!ret && f->log[0])
		ret = make_snapshot(f->log, "-log", log);
	f->path = path;
	f->log_snapshot = log[0] ? log : NULL;
	if (!ret)
		ret = up_in_child(snapshot, f, &held);
	forget_snapshot(snapshot);
	forget_snapshot(log);
	return ret;
}
