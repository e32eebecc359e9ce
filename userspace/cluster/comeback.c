// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/error.h"
#include "../lib/file.h"
#include "../lib/systemd.h"
#include "../module/command.h"
#include "../module/observe.h"
#include "../service/service.h"
#include "../view/facts.h"
#include "comeback.h"

#define RETURNS_MAX	3
#define RETURNS_MS	(24 * 3600 * 1000ULL)

struct nl_volume *comeback_volume(struct nl *nl, const struct copy *disk)
{
	struct nl_volume *vol __put = NULL;

	if (nl_get(nl, disk->name, &vol))
		return NULL;
	/* A log device has the UUID from before a rescue. */
	return disk->log || !strcmp(vol->uuid, disk->uuid) ? spec_get(vol) : NULL;
}

static bool is_gone(const char *path)
{
	return access(path, F_OK);
}

/* A member that has nothing to write does not notice that its disk is gone. */
bool comeback_is_due(struct nl_volume *vol, const struct copy *disk)
{
	const char *old = disk->log ? vol->log_path : vol->path;

	if (!old[0] || vol->node_id != disk->node || disk->moved)
		return false;
	/* A disk without a serial number may be a snapshot.  That lacks the last checkpoint. */
	if (disk->ckpt && disk->applied < vol->checkpoint)
		return false;
	/* If both disks are gone, the member comes back with the one that has the data. */
	if (disk->log ? is_gone(vol->path) : disk->elsewhere)
		return false;
	return is_gone(old) || own_is(vol, FAILED);
}

/* Count a return.  Return false if there were too many.  One that was typed clears the count. */
static bool count_return(const char *name, bool by_itself)
{
	u64 since = 0, now = now_ms();
	char path[100], line[64];
	unsigned int count = 0;
	FILE *f;

	snprintf(path, sizeof(path), RUN_DIR "/returns-%s", name);
	if (!by_itself) {
		unlink(path);
		return true;
	}
	read_first_line(path, line, sizeof(line));
	if (sscanf(line, "%u %" SCNu64, &count, &since) != 2 || now - since > RETURNS_MS) {
		count = 0;
		since = now;
	}
	f = count < RETURNS_MAX ? fopen(path, "we") : NULL;
	if (!f)
		return false;
	fprintf(f, "%u %" PRIu64 "\n", count + 1, since);
	return !fclose(f);
}

/* Would I/O on this machine go on, although the disk is gone?  A service needs a lease. */
static bool goes_on(struct nl_volume *vol)
{
	struct raftblk_facts facts;

	if (vol->fenced || (!vol->has.lease_until && service_state(vol->name)))
		return false;
	if (own_is(vol, FAILED))
		return vol->diskless;
	facts_read(vol, &facts);
	return vol->features & RAFTBLK_FEATURE_WRITERS && raftblk_facts_spare(&facts, ~0U, 0) > 0;
}

static int refuse_in_use(const char *old, const struct copy *disk)
{
	return fail(EXIT_ERROR, "%s of volume '%s' has failed, and is back as %s. Programs on this machine "
		    "use the volume, and go on without that disk. To start the member again, unmount or "
		    "close the volume here, and then run 'raftblk up %s'", old, disk->name, disk->path,
		    disk->path);
}

/* If all I/O on this machine fails already, to force it loses nothing. */
static int take_down(struct nl *nl, struct nl_volume *vol, const struct copy *disk)
{
	const char *old = disk->log ? vol->log_path : vol->path;
	bool force = !goes_on(vol);
	int err;

	if (!force && vol->openers)
		return refuse_in_use(old, disk);
	if (!count_return(disk->name, systemd_runs_this()))
		return fail(EXIT_ERROR, "%s of volume '%s' has failed, and is back as %s. That has happened "
			    "more than %d times within a day, so the member stays stopped. Check the disk and "
			    "its cable, and then run 'raftblk up %s'", old, disk->name, disk->path,
			    RETURNS_MAX, disk->path);
	err = member_down(nl, VOLUME_GROUP(disk->name), force);
	if (err == -EBUSY && !force)
		return refuse_in_use(old, disk);
	if (err)
		return nl_fail(nl, disk->name, err);
	fprintf(stderr, "%s of volume '%s' has failed, and is back as %s, so the member is started again.\n",
		old, disk->name, disk->path);
	/* The old name may be used again, and then its unit has to start.  It is not this one. */
	unsetenv("SYSTEMD_EXEC_PID");
	if (is_gone(old))
		systemd_follow(old, false);
	return EXIT_OK;
}

int comeback_prepare(struct nl *nl, const struct copy *disk, char path[PATH_MAX])
{
	struct nl_volume *vol __put = comeback_volume(nl, disk);
	int ret = EXIT_OK;

	if (vol && comeback_is_due(vol, disk)) {
		ret = take_down(nl, vol, disk);
		if (disk->log)
			snprintf(path, PATH_MAX, "%s", vol->path);
	}
	return ret;
}
