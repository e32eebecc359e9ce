// SPDX-License-Identifier: GPL-2.0
/* The finding, where it differs for the root of a pool and for its volumes. */
#include <errno.h>

#include "../module/volume.h"
#include "health_internal.h"

/* ---- the root ---- */

static void advise_root_fault(struct view *v)
{
	if (v->cause == RAFTBLK_CAUSE_REMOVED) {
		advise(v, member_is_client(v->vol) ? ADVICE_POOL_DETACH : ADVICE_POOL_DOWN);
		return;
	}
	advise(v, ADVICE_CHECK, .text = v->vol->path);
	advise(v, ADVICE_RESTART);
	if (v->facts.nr > 1)
		health_advise_on(v, ADVICE_ROOT_IF_LOST, raftblk_facts_self(&v->facts));
}

/* No I/O of a volume waits for the root. */
void health_state_root_waits(struct view *v)
{
	u32 first;

	state(v, v->cause == RAFTBLK_CAUSE_NO_MAJORITY ? CONDITION_ROOT_NO_MAJORITY :
	      v->grade == RAFTBLK_GRADE_ELECTING ? CONDITION_ROOT_ELECTING :
						   CONDITION_ROOT_STOPPED);
	first = v->conditions.nr;
	if (member_is_client(v->vol))
		health_state_holders(v);
	else
		health_state_members(v);
	if (health_join_list(v, first, " ("))
		state(v, CONDITION_BRACKET);
	state(v, CONDITION_VOLUMES_GO_ON);
}

/* ---- a volume ---- */

static bool has_device(struct nl_volume *vol)
{
	return !vol->bare && !member_is_client(vol);
}

static enum volume_advice advice_on_error(const struct view *v)
{
	if (observe_error(v->vol) == RAFTBLK_FAULT_SUSPECT)
		return v->facts.nr > 1 ? ADVICE_POOL_REBUILDS : ADVICE_RESCUE_SUSPECT;
	return observe_error(v->vol) == -ENOSPC ? ADVICE_ENLARGE_THIN : ADVICE_CHECK_THIN;
}

static void advise_copy_fault(struct view *v)
{
	if (v->cause == RAFTBLK_CAUSE_FAILED) {
		advise(v, advice_on_error(v));
		if (has_device(v->vol))
			advise(v, ADVICE_AFTER_CLOSE);
	} else if (v->cause == RAFTBLK_CAUSE_SUPERSEDED) {
		advise(v, ADVICE_POOL_TWIN);
	} else if (has_device(v->vol)) {
		advise(v, ADVICE_CLOSE_DEVICE);
		return;
	} else if (!member_is_client(v->vol)) {
		advise(v, ADVICE_POOL_FREES);
	}
	advise(v, ADVICE_ASK_POOL);
}

/* ---- both ---- */

bool health_state_pool_fault(struct view *v)
{
	struct nl_volume *vol = v->vol;

	if (v->cause != RAFTBLK_CAUSE_REMOVED || !(vol->is_pool || vol->has.pool))
		return false;
	if (vol->is_pool || member_is_client(vol)) {
		state(v, CONDITION_POOL_REMOVED);
		return true;
	}
	state(v, CONDITION_COPY_LEFT);
	if (has_device(vol))
		state(v, CONDITION_DEVICE_FAILS);
	return true;
}

bool health_advise_pool_fault(struct view *v)
{
	bool ended = v->cause == RAFTBLK_CAUSE_FAILED || v->cause == RAFTBLK_CAUSE_REMOVED;

	if (v->vol->is_pool && ended)
		advise_root_fault(v);
	else if (v->vol->has.pool && (ended || v->cause == RAFTBLK_CAUSE_SUPERSEDED))
		advise_copy_fault(v);
	else
		return false;
	return true;
}
