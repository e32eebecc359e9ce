// SPDX-License-Identifier: GPL-2.0
/* The verdict in words, if the member on this machine has a fault. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "../disk/advice.h"
#include "../disk/device.h"
#include "../lib/address.h"
#include "../lib/error.h"
#include "../module/volume.h"
#include "facts.h"
#include "health_internal.h"

const char *health_failed_disk(struct nl_volume *vol)
{
	return vol->log_failed ? vol->log_path : vol->path;
}

/* The disk may have the only copy of some writes. */
static void judge_inconsistent(struct nl_volume *vol, bool alone, struct health *h)
{
	const char *name = vol->name, *path = vol->path, *log = vol->log_path;

	add(h->why, "this member has stopped, because its data or its log is inconsistent");
	if (alone)
		add(h->next, "run 'raftblk down %s', then copy all of %s%s%s to a safe place; after that, run "
		    "'raftblk up %s'; if the member stops again, restore a backup", name, path,
		    log[0] ? " and " : "", log, path);
	else if (vol->shards)
		add(h->next, "stop the programs that use the volume here, and keep a copy of %s; then %s", path,
		    advice_drain(name, vol->node_id));
	else
		add(h->next, "run 'raftblk down %s', then disconnect %s%s%s and keep what is on it, because "
		    "that may be the only copy of some writes; after that, run 'raftblk member replace %s %" PRIu64
		    "' on another member, and use other disks in the command that it prints", name, path,
		    log[0] ? " and " : "", log, name, vol->node_id);
}

static void add_disk_lost(struct nl_volume *vol, char *next)
{
	const char *name = vol->name;
	u64 id = vol->node_id;

	if (vol->shards)
		add(next, "; if the disk is lost, %s", advice_drain(name, id));
	else
		add(next, "; if the disk is lost, run 'raftblk down %s', and 'raftblk member replace %s %" PRIu64
		    "' on another member", name, name, id);
	/* Only a member that goes on without its disk still hears of a leader. */
	if (!vol->diskless || !vol->leader)
		add(next, ", or 'raftblk help rescue' if the others have no majority");
}

/* Not every error is that of a disk, and a good one may have the only copy of some writes. */
static void judge_fault(struct nl_volume *vol, s64 fault, struct health *h)
{
	const char *name = vol->name, *path = vol->path;
	bool alone = list_count(vol->members) == 1;
	bool goes_on = vol->diskless && !vol->fenced && !or_zero(member_self(vol), fenced);

	/* The thin pool's failure may have reached the member as an error of its own I/O. */
	if (fault == -EIO && device_thin_health(path) == THIN_FAILED)
		fault = RAFTBLK_FAULT_SUSPECT;
	if (fault == -EUCLEAN) {
		judge_inconsistent(vol, alone, h);
		return;
	}
	add(h->why, "this member has stopped: %s", fault != RAFTBLK_FAULT_SUSPECT ? strerror(-fault) :
	    "it may have lost data, as after a failure of its thin pool");
	if (goes_on)
		add(h->why, "; reads and writes here go on without its disk, through the other members");
	if (fault == RAFTBLK_FAULT_SUSPECT) {
		add(h->next, "run 'raftblk down %s', and follow " DOCUMENTS "/recovery-thin.md", name);
		return;
	}
	add(h->next, "%s %s%s, then %srun 'raftblk down %s' and 'raftblk up %s'",
	    fault == -ENOSPC ? "enlarge" : "check", health_failed_disk(vol),
	    fault == -ENOSPC ? " (if it is a thin volume, its pool)" : "",
	    goes_on && vol->openers ? "unmount the volume here, and " : "", name, name);
	if (fault != -ENOSPC && alone && vol->log_failed)
		add(h->next, "; if that device is lost, 'raftblk help rescue' says how to go on with %s", path);
	else if (fault != -ENOSPC && alone)
		add(h->next, "; if the disk is lost, restore a backup");
	else if (fault != -ENOSPC)
		add_disk_lost(vol, h->next);
}

void health_judge_self(struct nl_volume *vol, struct health *h)
{
	const char *name = vol->name, *path = vol->path;
	u64 owner = vol->owner, silent;
	const char *hangs = observe_silent_disk(vol, &silent);

	if (h->verdict.cause == RAFTBLK_CAUSE_FAILED) {
		judge_fault(vol, observe_error(vol), h);
	} else if (h->verdict.cause == RAFTBLK_CAUSE_REMOVED) {
		add(h->why, "this machine was removed from the volume");
		add(h->next, "if nobody needs the data on its disk, run 'raftblk down %s' and 'raftblk wipe "
		    "%s'", name, path);
	} else if (h->verdict.cause == RAFTBLK_CAUSE_SUPERSEDED) {
		add(h->why, "another machine runs a copy of this member, and the volume uses the copy");
		add(h->next, "if the copy is right, run 'raftblk down %s' and 'raftblk wipe %s' here; if this "
		    "one is right, first run 'raftblk down %s' and 'raftblk wipe DEV' on the other machine, "
		    "then 'raftblk down %s' and 'raftblk up %s' here", name, path, name, name, path);
	} else if (h->verdict.cause == RAFTBLK_CAUSE_FENCED && or_zero(member_self(vol), fenced)) {
		add(h->why, "this machine is fenced, so it can neither read nor write the volume");
		add(h->next, "end the programs that use the volume here, and unmount it; then run 'raftblk "
		    "unfence %s %s'", FULL_NAME(vol),
		    vol->has.pool ? USER_TEXT(vol, vol->node_id) : FORMAT("%" PRIu64, vol->node_id));
	} else if (h->verdict.cause == RAFTBLK_CAUSE_FENCED) {
		if (owner && owner != or_zero(member_self(vol), id))
			add(h->why, "%s has taken over the volume, and ", USER_TEXT(vol, owner));
		add(h->why, "programs that use the volume here get errors");
		add(h->next, "end these programs, and unmount the volume here");
	} else {
		add(h->why, "the disk %s has not answered for %" PRIu64 " s", hangs, silent / 1000);
		add(h->next, "check the disk; dmesg may say more");
	}
}
