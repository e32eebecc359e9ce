// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "../disk/format.h"
#include "../disk/home.h"
#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/text.h"
#include "../module/command.h"
#include "../module/observe.h"
#include "../module/volume.h"
#include "thin_guard.h"
#include "thin_repairs.h"

#define IDLE_MS		10000

/*
 * A member that has never run on a thin pool which zeroes has written its own zeros.  And it may be
 * on any mapped device, so it needs no answer from the device mapper.
 */
static enum thin_health health_for_member(const char *path)
{
	enum thin_health health = device_thin_health(path);
	struct home_disk d;

	if ((health == THIN_NOT_ZEROING || health == THIN_UNKNOWN) && home_describe(path, &d) &&
	    !(d.super.compat & RAFTBLK_ZEROED_BELOW) && !raftblk_super_in_pool(&d.super))
		return THIN_HEALTHY;
	return health;
}

/* A repair may drop blocks, so the mark has to be there before it. */
static void mark_suspect(const char *path)
{
	struct home_disk d;
	struct device dev;

	if (!home_describe(path, &d) || d.super.compat & RAFTBLK_SUSPECT ||
	    device_open(&dev, path, true))
		return;
	format_suspect(&dev);
	device_close(&dev);
}

static int count_repairs(const char *path, bool starts)
{
	struct home_disk d;

	if (!device_is_in_thin_pool(path) || !home_describe(path, &d) ||
	    raftblk_super_in_pool(&d.super))
		return 0;
	return thin_count_repairs(path, &d.super, starts);
}

bool thin_guard_sees_repair(const char *path)
{
	int repairs = count_repairs(path, false);

	if (repairs)
		fprintf(stderr, "%s counts as suspect, because %s thin pool was repaired.\n", path,
			repairs < 0 ? "LVM does not tell whether its" : "its");
	return repairs;
}

static int check_repairs(const char *path)
{
	int repairs = count_repairs(path, true);

	if (!repairs)
		return EXIT_OK;
	if (repairs < 0)
		return fail(EXIT_ERROR, "%s was not started, because LVM does not tell whether its thin pool "
			    "was repaired; when 'lvs' lists it, run 'raftblk up %s'", path, path);
	mark_suspect(path);
	return fail(REFUSED(DAMAGED), "%s may have lost data, because its thin pool was repaired; replace "
		    "this member as " DOCUMENTS "/recovery-thin.md says", path);
}

int thin_guard_start(const char *path)
{
	switch (health_for_member(path)) {
	case THIN_FAILED:
		mark_suspect(path);
		return fail(REFUSED(DAMAGED), "%s: its thin pool has failed, or is read-only; repair that as "
			    DOCUMENTS "/recovery-thin.md says", path);
	case THIN_NOT_ZEROING:
		return fail(REFUSED(DAMAGED), "%s: its thin pool no longer zeroes new blocks, so the volume "
			    "could show the data of another one; run 'lvchange --zero y' on the thin pool",
			    path);
	case THIN_UNKNOWN:
		return fail(EXIT_ERROR, "%s was not started, because the device mapper does not "
			    "tell whether its thin pool has failed; when 'dmsetup status' works, "
			    "run 'raftblk up' again", path);
	default:
		return check_repairs(path);
	}
}

void thin_guard_tell_unreadable(void)
{
	glob_t names __globfree = find_paths("/sys/block/dm-*/dm/name");
	char name[NAME_MAX];

	for (size_t i = 0; i < names.gl_pathc; i++) {
		if (read_first_line(names.gl_pathv[i], name, sizeof(name)) &&
		    device_thin_fails_all(FORMAT("/dev/mapper/%s", name)))
			fprintf(stderr, "/dev/mapper/%s cannot be searched, because its thin pool has failed; "
				"see " DOCUMENTS "/recovery-thin.md.\n", name);
	}
}

void thin_guard_look(struct nl *nl, struct nl_volume *vol)
{
	enum thin_health health;

	if (member_is_client(vol) || observe_error(vol) == RAFTBLK_FAULT_SUSPECT)
		return;
	health = health_for_member(vol->path);
	if (health == THIN_HEALTHY || health == THIN_UNKNOWN)
		return;
	/* The module of 0.3 cannot stop a member.  Status warns, see pool/local/suspect.h. */
	if (health == THIN_NOT_ZEROING && vol->has.pool && !nl->takes_changes)
		return;
	if (nl_suspect(nl, GROUP_OF(vol)))
		fail(0, "%s cannot be stopped: %s", vol->path, nl->error);
	else if (!observe_error(vol))
		printf("%s: stopped, because its thin pool %s\n", vol->path,
		       health == THIN_FAILED ? "has failed" : "no longer zeroes new blocks");
	fflush(stdout);
}

/* Return 0, or -ENODEV if @name is down. */
static int guard_all(struct nl *nl, const char *name)
{
	struct nl_volume *all __put = NULL;
	int err = nl_get_all(nl, &all), found = -ENODEV;

	/* -ENOENT: the module is gone, too.  After other errors, the next round tries again. */
	if (err)
		return err == -ENOENT ? -ENODEV : 0;
	list_for_each(vol, all) {
		if (strcmp(volume_root_name(vol), name))
			continue;
		thin_guard_look(nl, vol);
		found = 0;
	}
	return found;
}

int thin_guard_run(const char *name)
{
	struct nl nl __nl_close = { };
	int err = 0, ret = nl_open(&nl, false);

	while (!ret && !err) {
		/* It is opened before the look, so that no change after the look is missed. */
		struct pollfd changes = { device_mapper_watch(), POLLIN, 0 };
		u64 begin = now_ms();

		err = guard_all(&nl, name);
		/* Many changes must not keep this machine busy with looking. */
		usleep(min_t(u64, now_ms() - begin, 500) * 1000);
		if (!err)
			poll(&changes, 1, IDLE_MS);
		close(changes.fd);
	}
	return ret;
}

void thin_guard_fork(const char *name)
{
	pid_t parent = getpid(), child;

	fflush(stdout);
	child = fork();
	if (child < 0)
		fail(0, "%s: no process can be started to watch the thin pool: %m", name);
	if (child)
		return;
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	_exit(getppid() == parent ? thin_guard_run(name) : EXIT_OK);
}
