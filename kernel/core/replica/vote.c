// SPDX-License-Identifier: GPL-2.0
/* Term and vote on their way to disk.  They have two slots, like checkpoints (ckpt.c). */
#include "internal.h"

/*
 * One of the two slots has @vote, but the other one may be torn or damaged.  So count the vote as
 * changed.  Then raftblk_replica_vote_next() writes it to the other slot, too.
 */
void raftblk_vote_init(struct raftblk_replica *rep, const struct raftblk_vote *vote)
{
	rep->vote.generation = vote->generation;
	rep->vote.written = raft_vote_again(&rep->raft);
	rep->vote.durable_term = vote->term;
	raft_term_from_log(&rep->raft, rep->now);
}

/*
 * May the log be written?  Not while it has entries of a term that is not on disk.  A leader sends
 * entries only to members that have stored its term.  But the disk may have been set back since.
 */
bool raftblk_vote_covers_log(struct raftblk_replica *rep)
{
	return rep->raft.term == rep->vote.durable_term ||
	       raftblk_log_term(&rep->log, rep->log.last) <= rep->vote.durable_term;
}

void raftblk_vote_write(struct raftblk_replica *rep, struct raftblk_action *a)
{
	const struct raft *r = &rep->raft;

	rep->vote.writing = r->vote_wanted;
	rep->vote.writing_term = r->term;
	a->type = RAFTBLK_ACT_VOTE_WRITE;
	a->vote = (struct raftblk_vote){
		.generation = ++rep->vote.generation,
		.term = r->term,
		.voted_for = r->voted_for,
		.durable = raftblk_log_point(&rep->log, rep->log.durable),
		.durable_pos = raftblk_log_durable_pos(&rep->log),
	};
	rep->vote.last = a->vote;
}

/*
 * Write term and vote, to each slot in turn.  A vote in only one slot does not count as durable.
 * If that slot were damaged later, it would look as if a crash had interrupted its write.  Then the
 * previous vote would count, and this member could vote twice in a term.
 */
bool raftblk_replica_vote_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	struct raft *r = &rep->raft;

	if (rep->vote.writing || r->vote_wanted == r->vote_durable || raftblk_scrub_has_votes(rep))
		return false;
	raftblk_vote_write(rep, a);
	return true;
}

/*
 * A member that stops writes its vote once more, because a vote says how far the log is durable.
 * Otherwise recovery would take later damage of the last records for a torn write, and cut them.
 *
 * A member that was removed writes nothing, because it may run elsewhere on the same disk.  While
 * a checkpoint is urgent, the old vote may be the only evidence that entries are lost.
 */
bool raftblk_replica_last_vote_is_due(const struct raftblk_replica *rep)
{
	if (!rep->ini.stopping || rep->fault || rep->raft.removed || rep->save.urgent)
		return false;
	return !rep->vote.writing && !raftblk_scrub_has_votes(rep) &&
	       raftblk_log_durable_pos(&rep->log) >
	       max(rep->ckpt.durable_pos, rep->vote.last.durable_pos);
}

bool raftblk_vote_is_at_rest(const struct raftblk_replica *rep)
{
	return !rep->vote.writing && rep->raft.vote_wanted == rep->raft.vote_durable;
}

void raftblk_replica_vote_written(struct raftblk_replica *rep, u64 now, int status)
{
	u64 before = rep->vote.written;

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_VOTE_WRITE);
	rep->vote.written = rep->vote.writing;
	rep->vote.writing = 0;
	if (status) {
		raftblk_replica_fault(rep, status);
		return;
	}
	if (raftblk_replica_halted(rep))
		return;
	if (before == rep->vote.written) {
		rep->vote.durable_term = rep->vote.writing_term;
		raft_vote_durable(&rep->raft, now, before);
	}
	raftblk_replica_track(rep);
}
