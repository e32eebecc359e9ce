// SPDX-License-Identifier: GPL-2.0
/* The fault that stops a member. */
#include "common.h"

void raftblk_replica_set_refusal(struct raftblk_replica *rep)
{
	bool has_ended = (rep->fault && !raftblk_replica_is_diskless(rep)) || rep->raft.removed;

	if ((has_ended && (!rep->ini.move.wanted || rep->ini.stopping)) ||
	    (raftblk_ini_in_pool(&rep->ini) && rep->ini.roster.removed))
		rep->ini.refusal = -EIO;
	else if (rep->ini.stopping)
		rep->ini.refusal = -ESHUTDOWN;
	else if (raftblk_replica_is_witness(rep))
		rep->ini.refusal = -EIO;
}

/* Could the other members do without this one?  They need a majority, and a voter with data. */
static bool others_suffice(const struct raft *r)
{
	int slot = raftblk_config_find(&r->config, r->id);

	return slot >= 0 && raftblk_config_quorum(&r->config, ~(1U << slot)) &&
	       raftblk_config_data_voters(&r->config) >
	       raftblk_member_votes(&r->config.member[slot]);
}

/*
 * Stop this member, because storage has failed or an invariant is broken.  Nothing that it says is
 * reliable any more.  So it sends no vote and no acknowledgement until it has been restarted and
 * has read what is really on disk.  raftblk_replica_next() ends everything that waits.  But if only
 * the disk is to blame, reads and writes go on through the leader (diskless.c).  In a pool, the
 * device then moves to a client.
 */
void raftblk_replica_fault(struct raftblk_replica *rep, int err)
{
	bool only_disk = err != -EUCLEAN && err != -EOPNOTSUPP;

	if (rep->fault)
		return;
	rep->fault = err;
	rep->diskless = only_disk && !raftblk_only_leader_writes(rep) &&
			!raftblk_replica_is_witness(rep) && others_suffice(&rep->raft);
	/* A suspect copy never starts again, and may have committed what the volume lacks. */
	raftblk_move_want(&rep->ini, err == RAFTBLK_FAULT_SUSPECT ? rep->diskless : only_disk);
	raftblk_replica_set_refusal(rep);
	raftblk_replica_event(rep, RAFTBLK_EVENT_FAULT, err, 0);
	rep->ini.busy = true;
}

void raftblk_replica_disk_fails(struct raftblk_replica *rep, u64 now, int err)
{
	raftblk_replica_wake(rep, now);
	raftblk_replica_fault(rep, err);
}
