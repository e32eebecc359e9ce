// SPDX-License-Identifier: GPL-2.0
/* What a member does for the requests of its own initiator.  Opens are in owner.c. */
#include "io.h"

void raftblk_stream_follow(struct raftblk_replica *rep)
{
	if (raftblk_stream_learn(&rep->ini, raftblk_writers_find(&rep->writers, rep->raft.id),
				 rep->followed, rep->writers.owner.node) &&
	    !raftblk_only_leader_writes(rep))
		raftblk_stream_begin(&rep->ini);
}

/*
 * A write may have to wait for a lost block.  The check looks for earlier writes in this member's
 * log, so a refusal waits until they are there.
 */
int raftblk_local_check(struct raftblk_initiator *ini, const struct raftblk_req *req)
{
	struct raftblk_replica *rep = raftblk_replica_of(ini);
	int err = raftblk_copy_is_unfit(rep) ? 0 : raftblk_lost_check(rep, req);

	if (err && raftblk_writers_find(&rep->track.writers, ini->id)->count < ini->stream.number)
		return -EAGAIN;
	return err;
}

/*
 * Return how many new writes the worker may hold back, so that they go into one record and one
 * message.  This is a quarter of the usual number of uncommitted writes, so that most writes are
 * always under way.  No write is held back for long: the worker asks again after each event, and
 * gets 0 when this member's own writes are committed.  If no event comes, the worker takes the
 * writes after a tick of the kernel's clock.
 */
u32 raftblk_replica_gather(struct raftblk_replica *rep)
{
	const struct raftblk_stream *s = &rep->ini.stream;
	bool leads = raft_leads(&rep->raft);
	u64 open = leads ? rep->log.last - rep->raft.commit :
			   s->number - min(s->number, s->row.count);
	u32 usual = rep->local.usual - DIV_ROUND_UP(rep->local.usual, 32);

	rep->local.usual = max_t(u64, usual, min_t(u64, open, 4 * RAFTBLK_GATHER_MAX));
	if (list_empty(&rep->ini.write.proposed) || raftblk_replica_halted(rep) ||
	    (!leads && !raftblk_forward_hears(&rep->ini)))
		return 0;
	return rep->local.usual / 4;
}

/* A write to a lost block may fail.  A copy that lags may not know that the cache is off. */
bool raftblk_replica_may_cache(const struct raftblk_replica *rep)
{
	return raftblk_ini_may_cache(&rep->ini) && !rep->lost.list.nr &&
	       (raft_leads(&rep->raft) || raftblk_forward_hears(&rep->ini)) &&
	       !raftblk_copy_is_unfit(rep) && raftblk_sections_are_newest(rep) &&
	       rep->followed >= rep->ini.owner.token;
}

/* ---- while another member leads ---- */

static bool needs_leader(const struct raftblk_replica *rep, enum raftblk_wish_kind wish)
{
	const struct raftblk_initiator *ini = &rep->ini;

	/* No machine uses a shard through its member. */
	if (ini->shard && list_empty(&rep->change.waiting))
		return false;
	if (raftblk_ini_stands_by(ini))
		return true;
	/* The followers have to know who is cut off from their leader. */
	if (!rep->raft.leader && !(list_empty(&ini->owner.opens) && list_empty(&ini->read.waiting)))
		return true;
	/* Without a disk, only PROGRESS says who leads, and a change has to know that. */
	return wish || ini->read.remote || (rep->diskless && !list_empty(&rep->change.waiting));
}

void raftblk_local_step(struct raftblk_replica *rep)
{
	enum raftblk_wish_kind wish = raftblk_member_wish(rep);

	raftblk_forward_step(&rep->ini, wish, rep->raft.guest, needs_leader(rep, wish));
}

bool raftblk_local_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	const struct raftblk_route route = {
		.life = rep->raft.recall.life,
		.guest = rep->raft.guest,
		.wish = raftblk_member_wish(rep),
		.holding = raftblk_member_insists(rep),
		.check = rep->lost.list.nr ? raftblk_local_check : NULL,
	};

	return raftblk_replica_forwards(rep) && raftblk_forward_poll(&rep->ini, &route, ready, m);
}

void raftblk_receive_answer(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	if (m->type == RAFTBLK_MSG_PROGRESS && !raftblk_replica_forwards(rep))
		return;
	if (m->type == RAFTBLK_MSG_GOT && rep->lend.any && !rep->fault &&
	    raftblk_lend_got(rep, slot, m))
		return;
	raftblk_ini_receive(&rep->ini, m);
	if (m->type == RAFTBLK_MSG_PROGRESS && !rep->fault)
		raft_commit_told(&rep->raft, m);
	/* Without a log, only the leader's answers show a new owner. */
	if (rep->fault && rep->ini.owner.service.owner.token > rep->ini.owner.committed.token)
		raftblk_owner_is(&rep->ini, rep->ini.owner.service.owner);
}
