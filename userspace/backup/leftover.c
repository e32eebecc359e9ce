// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "../disk/scan.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/signals.h"
#include "../lib/text.h"
#include "../module/nl.h"
#include "../module/observe.h"
#include "leftover.h"

#define ACTIVE		"/dev/mapper/*[!-]-" BACKUP_LV_PREFIX "????????"
#define POLL_US		100000
#define WATCH_SECONDS	30
#define RETRY_SECONDS	300

/* ---- the lock ---- */

static int try_lock(const char *name, int how)
{
	int fd = open(FORMAT("/run/%s.lock", name), O_RDWR | O_CREAT | O_CLOEXEC, 0600);

	if (fd < 0)
		return -errno;
	if (!flock(fd, how | LOCK_NB))
		return fd;
	close(fd);
	return -EWOULDBLOCK;
}

static bool is_left(const char *name)
{
	int fd __close = try_lock(name, LOCK_SH);

	return fd >= 0;
}

int leftover_lock(const char *name)
{
	int fd;

	while ((fd = try_lock(name, LOCK_EX)) == -EWOULDBLOCK && is_left(name)) {
		if (signals_are_pending())
			return -EINTR;
		usleep(POLL_US);
	}
	return fd;
}

/* ---- showing and removing ---- */

int leftover_remove_locked(const struct lv *lv)
{
	fprintf(stderr, "Removing the snapshot %s, which an earlier backup has left.\n", lv_full_name(lv));
	return lv_remove(LVS(lv));
}

int leftover_remove(const struct lv *lv)
{
	int fd __close = try_lock(lv_name(lv), LOCK_SH);

	return fd < 0 ? EXIT_OK : leftover_remove_locked(lv);
}

/* If the @device that matches ACTIVE is left over, get its group and return its name. */
static const char *name_if_left(const char *device, struct vg *vg)
{
	const char *name = strrchr(device, '-') + 1;

	return is_left(name) && lvm_group_of(device, vg) ? name : NULL;
}

void leftovers_show(void)
{
	glob_t active __globfree = find_paths(ACTIVE);
	struct vg vg;

	for (size_t i = 0; i < active.gl_pathc; i++) {
		const char *name = name_if_left(active.gl_pathv[i], &vg);

		if (name)
			printf("A broken backup has left the snapshot %s/%s; raftblk-guard.service or the next "
			       "backup removes it\n", vg.name, name);
	}
}

/* ---- watching ---- */

static bool has_active(const struct vg *vg)
{
	glob_t active __globfree = find_paths(ACTIVE);
	struct vg its;

	for (size_t i = 0; i < active.gl_pathc; i++)
		if (name_if_left(active.gl_pathv[i], &its) && !strcmp(its.id, vg->id))
			return true;
	return false;
}

/* Return false if one may be left. */
static bool sweep(const struct vg *vg)
{
	struct lvm_listing l __listing = { 0 };
	bool clean = true;

	lvm_peek(&l, vg);
	for_each_lv(lv, &l)
		if (lv->kind == LV_BACKUP && leftover_remove(lv))
			clean = false;
	return clean && l.nr;
}

/* The root of a pool stands for its copies. */
static bool group_of(const struct nl_volume *vol, struct vg *vg)
{
	return vol->has.path && !vol->has.pool && !observe_error(vol) &&
	       lvm_group_of(vol->path, vg);
}

/*
 * After a power cut, a thin snapshot is not active, and only LVM knows of it.  So ask LVM whenever
 * the number of members differs from that in @swept.  Return false after a failure.
 */
static bool sweep_all(u32 *swept)
{
	struct nl_volume *all __put = NULL;
	struct nl nl __nl_close = { };
	bool clean = !nl_open(&nl, true) && !nl_get_all(&nl, &all);
	u32 members = 0;
	struct vg vg;

	list_for_each(vol, all)
		members += group_of(vol, &vg);
	list_for_each(vol, all)
		if (group_of(vol, &vg) && (members != *swept || has_active(&vg)))
			clean &= sweep(&vg);
	*swept = clean ? members : 0;
	return clean;
}

void leftovers_watch(void)
{
	pid_t parent = getpid(), child = fork();
	u32 swept = 0;

	if (child < 0)
		fail(0, "no process can be started to remove the snapshots of broken backups: %m");
	if (child)
		return;
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	lvm_keep_no_archive();
	for (bool clean = true; getppid() == parent; clean = sweep_all(&swept))
		sleep(clean ? WATCH_SECONDS : RETRY_SECONDS);
	_exit(EXIT_OK);
}
