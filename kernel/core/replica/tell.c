// SPDX-License-Identifier: GPL-2.0
/* Notice what has changed in consensus, and tell users and the other parts. */
#include "internal.h"

void raftblk_tell_init(struct raftblk_replica *rep)
{
	rep->told.term = rep->raft.term;
	rep->ini.told_size = rep->ini.size;
}

static void tell_role(struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	if (r->role != rep->told.role || r->term != rep->told.term)
		raftblk_replica_event(rep, RAFTBLK_EVENT_ROLE, r->role, r->term);
	if (r->leader != rep->told.leader) {
		raftblk_replica_event(rep, RAFTBLK_EVENT_LEADER, r->leader, r->term);
		/* Ask the new leader at once. */
		raftblk_owner_ask_now(rep);
		raftblk_read_ask_now(rep);
		if (r->leader != rep->ini.forward.leader)
			raftblk_forward_again(&rep->ini);
	}
	rep->told.role = r->role;
	rep->told.term = r->term;
	rep->told.leader = r->leader;
	if (raft_leads(r) && !rep->told.leads) {
		rep->told.lead_since = rep->now;
		raftblk_leases_begin(rep);
	}
	rep->told.leads = raft_leads(r);
}

void raftblk_tell_changes(struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	bool waits;

	tell_role(rep);
	raftblk_replica_config_moved(rep);
	if (r->recall.olders != rep->told.olders) {
		raftblk_replica_event3(rep, RAFTBLK_EVENT_OLDER_DISK, r->recall.older_id,
				       r->recall.older_index, r->recall.older_term);
		/*
		 * Another member remembers votes or acknowledgements of this member that this disk
		 * does not have.  So the data here may be old, and a program that has the device
		 * open already must be fenced.  It can be open after a restore from a VM snapshot
		 * with memory, or if the other member was away when this one started.
		 */
		if (rep->ini.owner.token)
			raftblk_ini_fence(&rep->ini, 0);
	}
	rep->told.olders = r->recall.olders;
	if (!r->removed && raft_has_left(r, r->id))
		raftblk_replica_removed(rep, rep->now);
	if (raftblk_replica_is_behind(rep) && !rep->told.behind)
		raftblk_replica_event(rep, RAFTBLK_EVENT_BEHIND, 0, 0);
	rep->told.behind = r->follow.behind;
	waits = raft_waits_for_data(r, rep->now);
	if (waits && !rep->told.waits)
		raftblk_replica_event(rep, RAFTBLK_EVENT_WAITS_FOR_DATA, r->leader, 0);
	rep->told.waits = waits;
}
