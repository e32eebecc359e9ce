// SPDX-License-Identifier: GPL-2.0
/* The verdict in words, where it differs for the root of a pool and for its volumes. */
#include <errno.h>
#include <string.h>

#include "../lib/address.h"
#include "../module/volume.h"
#include "health_internal.h"

/* ---- the root ---- */

static void add_drain(char *text, struct nl_volume *root, const char *host)
{
	add(text, "run 'raftblk balance %s --drain %s' and 'raftblk member remove %s %s'", root->name,
	    host, root->name, host);
}

static void tell_root_fault(const struct view *v, struct health *h)
{
	struct nl_member *self = member_self(v->vol);
	const char *name = v->name, *host;
	struct raftblk_addr addr;

	h->next[0] = 0;
	if (h->verdict.cause == RAFTBLK_CAUSE_REMOVED) {
		strcpy(h->why, "this machine was removed from the pool");
		add(h->next, member_is_client(v->vol) ? "unmount its volumes here, and run 'raftblk detach "
		    "%s'" : "unmount its volumes here, and run 'raftblk down %s'", name);
		return;
	}
	add(h->next, "check %s, then run 'raftblk down %s' and 'raftblk up %s'", v->vol->path, name, name);
	if (!self || list_count(v->vol->members) == 1)
		return;
	/* The others may not know this machine's name, or have the same one. */
	host = address_from_module(&self->address, &addr) ? self->host : ADDRESS_TEXT(&addr);
	add(h->next, "; if the disk is lost, run 'raftblk member replace %s %s' on another machine; without a "
	    "new disk, ", name, host);
	add_drain(h->next, v->vol, host);
	add(h->next, " on another machine");
}

/* No I/O of a volume waits for the root. */
static void tell_root_waits(const struct view *v, struct health *h)
{
	char list[HEALTH_TEXT] = "", unused[HEALTH_TEXT] = "";

	if (member_is_client(v->vol))
		health_add_holders(v, list, unused);
	else
		health_add_members(list, v, "");
	strcpy(h->why, h->verdict.cause == RAFTBLK_CAUSE_NO_MAJORITY ?
	       "no majority of the pool's machines answers" : h->verdict.grade == RAFTBLK_GRADE_ELECTING ?
	       "the pool has no leader yet" : "the pool's list of volumes has stopped");
	if (list[0])
		add(h->why, " (%s)", list);
	add(h->why, ", so no volume is made, attached or repaired; volumes that have a majority of their "
	    "copies go on");
}

/* ---- a volume ---- */

static void tell_copy_fault(const struct view *v, struct health *h)
{
	const char *pool = v->vol->pool;
	bool has_device = !v->vol->bare && !member_is_client(v->vol);

	h->next[0] = 0;
	if (h->verdict.cause == RAFTBLK_CAUSE_REMOVED) {
		strcpy(h->why, member_is_client(v->vol) ? "this machine was removed from the pool" :
		       "the copy on this machine has left the volume");
		if (has_device) {
			add(h->why, ", so its device fails all I/O");
			add(h->next, "unmount or close the volume here, and the pool makes a new device");
			return;
		}
		if (!member_is_client(v->vol))
			add(h->next, "the pool frees it by itself; ");
	} else if (h->verdict.cause == RAFTBLK_CAUSE_SUPERSEDED) {
		add(h->next, "a copy of this machine's disk runs elsewhere; ");
	} else if (observe_error(v->vol) == RAFTBLK_FAULT_SUSPECT) {
		add(h->next, list_count(v->vol->members) > 1 ? "the pool builds this copy again from the "
		    "others, once the thin pool works; " :
		    "this is the only copy; once the thin pool works, 'raftblk rescue %s/%s --force' takes it "
		    "as it is; ", pool, v->vol->name);
	} else if (observe_error(v->vol) == -ENOSPC) {
		add(h->next, "enlarge the thin pool or make room in it, and this copy starts by itself; ");
	} else {
		add(h->next, "check the disk and the thin pool; the pool starts this copy again, or "
		    "replaces it by itself; ");
	}
	if (has_device && h->verdict.cause == RAFTBLK_CAUSE_FAILED)
		add(h->next, "that waits until the volume is closed here; ");
	add(h->next, "see 'raftblk status %s'", pool);
}

/* ---- both ---- */

void health_add_pool_replaces(char *text, const struct view *v, u32 away)
{
	if (v->vol->has.pool) {
		add(text, "; the pool replaces a copy that stays away if another machine can take it, see "
		    "'raftblk status %s'", v->vol->pool);
	} else if (hweight32(away) == 1) {
		add(text, "; if it is gone for good, ");
		add_drain(text, v->vol, USER_TEXT(v->vol, member(v, first_of(away))->id));
	}
}

void health_tell_pool(const struct view *v, struct health *h)
{
	enum raftblk_cause cause = h->verdict.cause;
	bool ended = cause == RAFTBLK_CAUSE_FAILED || cause == RAFTBLK_CAUSE_REMOVED;

	if (v->vol->is_pool && ended)
		tell_root_fault(v, h);
	else if (v->vol->is_pool && h->verdict.grade >= RAFTBLK_GRADE_ELECTING &&
		 h->verdict.grade != RAFTBLK_GRADE_FAULT)
		tell_root_waits(v, h);
	else if (v->vol->has.pool && (ended || cause == RAFTBLK_CAUSE_SUPERSEDED))
		tell_copy_fault(v, h);
}
