// SPDX-License-Identifier: GPL-2.0
/*
 * A member whose disk has failed.  It neither votes nor stores anything, so only its initiator
 * goes on: reads and writes go to the leader.
 */
#include "internal.h"

/*
 * This member learns of no new configuration, but members that join later connect to it, and one of
 * them may lead.  They take turns as its guest until a leader answers.
 */
static void guest_next(struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;
	const struct raftblk_offer *o;
	u32 next = 0, first = 0;

	raftblk_for_each(o, rep->feature.offer) {
		if (!o->id || !raftblk_config_is_newcomer(&r->config, o->id))
			continue;
		if (!first || o->id < first)
			first = o->id;
		if (o->id > r->guest && (!next || o->id < next))
			next = o->id;
	}
	if (first)
		raft_guest(&rep->raft, rep->now, next ?: first);
}

void raftblk_diskless_settle(struct raftblk_replica *rep)
{
	raft_resign(&rep->raft, rep->now,
		    raftblk_forward_hears(&rep->ini) ? rep->ini.forward.leader : 0);
	raftblk_replica_changes_refer(rep);
	raftblk_verify_end(rep, -EIO);
	raftblk_queue_drop(rep);
	raftblk_reads_take_back(rep);
	if (rep->served.nr)
		raftblk_served_drop(rep);
	raftblk_ini_step(&rep->ini, rep->raft.recall.life, raftblk_copy_answers(rep));
	if (!raftblk_forward_hears(&rep->ini) && rep->now >= rep->ini.forward.wish_at)
		guest_next(rep);
	raftblk_local_step(rep);
	if (rep->ini.lends)
		raftblk_roster_step(rep);
}
