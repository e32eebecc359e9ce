// SPDX-License-Identifier: GPL-2.0
/* The finding if the member on this machine has a fault. */
#include <errno.h>

#include "../disk/device.h"
#include "../module/volume.h"
#include "health_internal.h"

const char *health_failed_disk(struct nl_volume *vol)
{
	return vol->log_failed ? vol->log_path : vol->path;
}

/* The thin pool's failure may have reached the member as an error of its own I/O. */
static s64 error_of(struct nl_volume *vol)
{
	s64 error = observe_error(vol);

	if (error == -EIO && device_thin_health(vol->path) == THIN_FAILED)
		return RAFTBLK_FAULT_SUSPECT;
	return error;
}

static bool is_banned(struct nl_volume *vol)
{
	return or_zero(member_self(vol), fenced);
}

static bool goes_on(struct nl_volume *vol)
{
	return vol->diskless && !vol->fenced && !is_banned(vol);
}

static void state_failed(struct view *v, s64 error)
{
	if (error == -EUCLEAN) {
		state(v, CONDITION_INCONSISTENT);
		return;
	}
	state(v, error == RAFTBLK_FAULT_SUSPECT ? CONDITION_SUSPECT : CONDITION_STOPPED,
	      .amount = -error);
	if (goes_on(v->vol))
		state(v, CONDITION_DISKLESS);
}

void health_state_own_fault(struct view *v)
{
	u64 owner = v->vol->owner, silent;
	const char *hangs = observe_silent_disk(v->vol, &silent);

	if (v->cause == RAFTBLK_CAUSE_FAILED)
		state_failed(v, error_of(v->vol));
	else if (v->cause == RAFTBLK_CAUSE_REMOVED)
		state(v, CONDITION_REMOVED);
	else if (v->cause == RAFTBLK_CAUSE_SUPERSEDED)
		state(v, CONDITION_SUPERSEDED);
	else if (v->cause != RAFTBLK_CAUSE_FENCED)
		state(v, CONDITION_DISK_SILENT, .text = hangs, .amount = silent);
	else if (is_banned(v->vol))
		state(v, CONDITION_FENCED);
	else if (owner && owner != or_zero(member_self(v->vol), id))
		state(v, CONDITION_TAKEN_OVER, .amount = owner);
	else
		state(v, CONDITION_ERRORS);
}

static void advise_if_lost(struct view *v)
{
	struct nl_volume *vol = v->vol;

	if (v->facts.nr == 1) {
		advise(v, vol->log_failed ? ADVICE_IF_LOG_LOST : ADVICE_IF_LOST_RESTORE);
		return;
	}
	advise(v, vol->shards ? ADVICE_IF_LOST_DRAIN : ADVICE_IF_LOST_REPLACE);
	/* Only a member that goes on without its disk still hears of a leader. */
	if (!vol->diskless || !vol->leader)
		advise(v, ADVICE_OR_RESCUE);
}

/* Not every error is that of a disk, and a good one may have the only copy of some writes. */
static void advise_failed(struct view *v, s64 error)
{
	struct nl_volume *vol = v->vol;

	if (error == -EUCLEAN) {
		advise(v, v->facts.nr == 1 ? ADVICE_SAVE_AND_RESTART :
		       vol->shards ? ADVICE_SAVE_AND_DRAIN : ADVICE_SAVE_AND_REPLACE);
		return;
	}
	if (error == RAFTBLK_FAULT_SUSPECT) {
		advise(v, ADVICE_RECOVER_THIN);
		return;
	}
	advise(v, error == -ENOSPC ? ADVICE_ENLARGE : ADVICE_CHECK,
	       .text = health_failed_disk(vol));
	advise(v, goes_on(vol) && vol->openers ? ADVICE_UNMOUNT_RESTART : ADVICE_RESTART);
	if (error != -ENOSPC)
		advise_if_lost(v);
}

void health_advise_own_fault(struct view *v)
{
	if (v->cause == RAFTBLK_CAUSE_FAILED) {
		advise_failed(v, error_of(v->vol));
	} else if (v->cause == RAFTBLK_CAUSE_REMOVED) {
		advise(v, ADVICE_WIPE);
	} else if (v->cause == RAFTBLK_CAUSE_SUPERSEDED) {
		advise(v, ADVICE_CHOOSE_TWIN);
	} else if (v->cause != RAFTBLK_CAUSE_FENCED) {
		advise(v, ADVICE_CHECK_OWN_DISK);
	} else if (is_banned(v->vol)) {
		advise(v, ADVICE_END_USE);
		advise(v, v->vol->has.pool ? ADVICE_UNFENCE_MACHINE : ADVICE_UNFENCE_NODE,
		       .amount = v->vol->node_id);
	} else {
		advise(v, ADVICE_END_PROGRAMS);
	}
}
