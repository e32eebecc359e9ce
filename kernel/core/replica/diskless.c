// SPDX-License-Identifier: GPL-2.0
/*
 * A member whose disk has failed.  It neither votes nor stores anything, but its programs go on:
 * their reads and writes go to the leader.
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
	raft_resign(&rep->raft, rep->now, raftblk_forward_hears(rep) ? rep->forward.leader : 0);
	raftblk_replica_changes_refer(rep);
	raftblk_verify_end(rep, -EIO);
	raftblk_queue_drop(rep);
	raftblk_reads_take_back(rep);
	raftblk_opens_step(rep);
	raftblk_confirm_step(rep);
	raftblk_replica_requests_expire(rep);
	raftblk_replica_reads_step(rep);
	if (!raftblk_forward_hears(rep) && rep->now >= rep->forward.wish_at)
		guest_next(rep);
	raftblk_forward_step(rep);
	if (raftblk_replica_is_client(rep))
		raftblk_client_step(rep);
	if (raftblk_replica_is_root(rep))
		raftblk_roster_step(rep);
}

void raftblk_diskless_receive(struct raftblk_replica *rep, struct raftblk_msg *m)
{
	struct raft *r = &rep->raft;

	if (m->type != RAFTBLK_MSG_PROGRESS && m->type != RAFTBLK_MSG_GOT)
		return;
	if (raftblk_config_find(&r->config, m->from) < 0 && m->from != r->guest &&
	    !raft_guest(r, rep->now, m->from))
		return;
	if (m->type == RAFTBLK_MSG_PROGRESS)
		raftblk_receive_progress(rep, 0, m);
	else
		raftblk_receive_got(rep, 0, m);
}
