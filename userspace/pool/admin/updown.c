// SPDX-License-Identifier: GPL-2.0
/* up and down for a pool: all its copies and devices on this machine come and go with the root. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../../cluster/attached.h"
#include "../../lib/clock.h"
#include "../../lib/error.h"
#include "../../lib/systemd.h"
#include "../../lib/terminal.h"
#include "../../module/volume.h"
#include "../agent/tend.h"
#include "../local/devices.h"
#include "../local/presence.h"
#include "../local/suspect.h"
#include "admin.h"

#define LOCK_MS		60000	/* tend may hang on a disk, and must not block a shutdown */
#define SHORT_LOCK_MS	5000
#define POLL_MS		100
#define ROUNDS		4

/* systemd has to take the pool down later even if a copy is missing, so its unit must not fail. */
int pool_up(struct nl *nl, const char *name)
{
	struct pool p;
	int ret = pool_open(&p, nl, name);

	if (!ret && pool_lock(&p, LOCK_MS))
		ret = pool_start(&p);
	pool_close(&p);
	systemd_start_tend(name);
	return systemd_runs_this() ? EXIT_OK : ret;
}

bool pooled_is_attached(const char *name)
{
	struct nl_borrowed attached;
	u8 pool[16];

	return devices_find(name, &attached, pool);
}

int pooled_up(struct nl *nl, const char *name)
{
	struct nl_volume *all __put = NULL, *vol __put = NULL;
	struct nl_borrowed attached;
	u8 pool[16], uuid[16];
	int ret = nl_show(nl, NULL, &all);

	if (ret || !devices_find(name, &attached, pool))
		return EXIT_ERROR;
	list_for_each(root, all) {
		if (!root->is_pool || member_parse_hex(root->uuid, uuid, sizeof(uuid)) ||
		    memcmp(uuid, pool, sizeof(pool)))
			continue;
		/* The pool's other volumes do not count. */
		pool_up(nl, root->name);
		ret = nl_show(nl, name, &vol);
		if (!ret)
			printf("volume '%s/%s' is up\n", root->name, name);
		return ret;
	}
	return fail(REFUSED(NOT_UP), "%s is a volume of a pool that is not up; run 'raftblk up'", name);
}

/* A device that went down and came back would be mounted again by udev. */
static struct nl_volume *find_written(const struct pool *p)
{
	list_for_each(vol, p->up)
		if (pool_has(p, vol) && vol->openers)
			return vol;
	return NULL;
}

static int down_volumes(struct pool *p, enum down_mode mode, bool bare, u32 *done)
{
	u32 all = *done;
	int ret = EXIT_OK;

	list_for_each(vol, p->up)
		all += pool_has(p, vol) && (vol->bare || !bare);
	list_for_each(vol, p->up) {
		if (ret || !pool_has(p, vol) || vol->bare != bare)
			continue;
		progress_show("taking volumes down", *done, all, false);
		ret = down_volume(p->nl, vol, mode);
		*done += !ret;
	}
	progress_end();
	return ret;
}

/* Those that are likeliest to refuse come first. */
static int down_all(struct pool *p, enum down_mode mode, u32 *done)
{
	int ret = pool_look_at_volumes(p);
	struct nl_volume *written = ret ? NULL : find_written(p);

	if (written) {
		ret = down_volume(p->nl, written, mode);
		*done += !ret;
		ret = ret ?: pool_look_at_volumes(p);
	}
	return ret ?: down_volumes(p, mode, false, done) ?: down_volumes(p, mode, true, done);
}

static int pool_down(struct nl *nl, const char *name, enum down_mode mode)
{
	bool force = mode == DOWN_FORCE, locked = false;
	u32 done = 0, before = 1;
	struct pool p;
	int ret = pool_open(&p, nl, name);

	/* tend may hang in a volume that goes down, and then start others again. */
	for (u32 round = 0; !ret && !locked && done != before && round < ROUNDS; round++) {
		before = done;
		locked = pool_lock(&p, force || round ? SHORT_LOCK_MS : LOCK_MS);
		ret = down_all(&p, mode, &done);
	}
	ret = ret ?: down_volume(nl, p.root, mode);
	if (!ret)
		suspect_forget_set_back(&p);
	/* A refusal leaves all as it was. */
	if (ret && done && !force)
		pool_start(&p);
	pool_close(&p);
	return ret;
}

int down_with_units(struct nl *nl, struct nl_volume *vol, enum down_mode mode)
{
	int ret;

	/* This ends I/O that hangs.  tend brings the device back. */
	if (vol->has.pool && mode == DOWN_FORCE)
		return down_device(nl, vol, mode);
	if (vol->has.pool)
		return fail(REFUSED(UNSUPPORTED), "%s is a volume in a pool. 'raftblk detach %s/%s' removes its device, "
			    "and 'raftblk down %s' takes the whole pool down on this machine", vol->name,
			    vol->pool, vol->name, vol->pool);
	ret = vol->is_pool ? pool_down(nl, vol->name, mode) : down_volume(nl, vol, mode);
	/* If it was refused, the unit must not count as stopped. */
	systemd_follow(vol->path, ret);
	attached_follow(vol->name, ret);
	/* The unit of a log device runs only if that has come back after a failure. */
	if (!ret && vol->has.log_path)
		systemd_follow(vol->log_path, false);
	return ret;
}

/* systemd starts no new tend while the old one runs. */
int pool_stop(struct nl *nl, struct nl_volume *root, enum down_mode mode)
{
	int ret = down_with_units(nl, root, mode);
	u64 until = now_ms() + POOL_PATIENCE_MS;

	while (!ret && presence_test(PRESENCE_TEND, root->name) && now_ms() < until)
		usleep(POLL_MS * 1000);
	return ret;
}
