// SPDX-License-Identifier: GPL-2.0
/*
 * This machine's writes: from submit to commit, each exactly once (rule 18).
 *
 * The writes of one open are a stream, with the numbers 1, 2, 3 and so on.  The table of writers
 * counts those that are in the log, and a leader appends only the next one (admit.c).  So a write
 * may be offered again and again, to any leader.  It is complete when the committed row of this
 * machine has reached its number.
 */
#include "io.h"

void raftblk_stream_begin(struct raftblk_replica *rep)
{
	struct raftblk_stream *s = &rep->stream;
	struct raftblk_req *req;

	/* Writes that had a number wait in front of the others, so that all keep their order. */
	while (!list_empty(&rep->write.proposed)) {
		req = list_entry(rep->write.proposed.prev, struct raftblk_req, link);
		req->state = RAFTBLK_REQ_WAITING;
		list_del(&req->link);
		list_add(&req->link, &rep->write.waiting);
	}
	s->version = s->row.version;
	s->number = s->row.count;
	s->mark = s->row.mark;
	s->unsure = false;
}

/* ---- giving numbers ---- */

/*
 * Return the oldest write without a number, or NULL if it has to wait for a lost block.  The check
 * looks for earlier writes in this member's log, so a refusal waits until they are there.
 */
static struct raftblk_req *first_waiting(struct raftblk_replica *rep)
{
	struct raftblk_req *req;
	int err;

	while (!list_empty(&rep->write.waiting)) {
		req = list_first_entry(&rep->write.waiting, struct raftblk_req, link);
		if (likely(!rep->lost.list.nr) || raftblk_copy_is_unfit(rep))
			return req;
		err = raftblk_lost_check(rep, req);
		if (!err)
			return req;
		if (err == -EAGAIN ||
		    raftblk_writers_find(&rep->track.writers, rep->raft.id)->count <
		    rep->stream.number)
			return NULL;
		raftblk_req_end(rep, req, err);
		rep->busy = true;
	}
	return NULL;
}

struct raftblk_req *raftblk_write_after(struct raftblk_replica *rep, u64 number)
{
	struct raftblk_req *req;

	if (!rep->owner.token || rep->stream.unsure)
		return NULL;
	if (number == rep->stream.number)
		return first_waiting(rep);
	list_for_each_entry(req, &rep->write.proposed, link)
		if (req->round == number + 1)
			return req;
	return NULL;
}

/* Return 0 while a member may run a release that knows no stamps. */
static u16 new_stamp(const struct raftblk_replica *rep, const struct raftblk_req *req)
{
	if (req->op != RAFTBLK_OP_WRITE || !(raftblk_features_known(rep) & RAFTBLK_FEATURE_HASHES))
		return 0;
	return rep->now * 0x9e3779b97f4a7c15ULL >> 48;
}

struct raftblk_entry raftblk_write_entry(const struct raftblk_replica *rep,
					 const struct raftblk_req *req, u64 token)
{
	return (struct raftblk_entry){
		.op = req->op,
		.token = token,
		.sector = req->sector,
		.nsect = req->nsect,
		.bytes = req->payload ? req->nsect * 512 : 0,
		.crc = req->crc,
		.stamp = req->state == RAFTBLK_REQ_PROPOSED ? req->stamp : new_stamp(rep, req),
		.payload = req->payload,
	};
}

void raftblk_write_leaves(struct raftblk_replica *rep, struct raftblk_req *req,
			  const struct raftblk_entry *e)
{
	struct raftblk_stream *s = &rep->stream;

	if (req->state == RAFTBLK_REQ_PROPOSED)
		return;
	s->mark = raftblk_writer_mark(s->mark, e);
	req->mark = s->mark;
	req->stamp = e->stamp;
	req->round = ++s->number;
	req->state = RAFTBLK_REQ_PROPOSED;
	list_move_tail(&req->link, &rep->write.proposed);
}

/* ---- learning what is committed ---- */

/*
 * End the writes that the committed row has counted (rule 13).  Return false if it has counted
 * others than these.  That happens if this machine was set back or copied with its memory.
 */
static bool writes_committed(struct raftblk_replica *rep)
{
	const struct raftblk_stream *s = &rep->stream;
	struct raftblk_req *req, *last = NULL;

	if (s->row.count > s->number)
		return false;
	list_for_each_entry(req, &rep->write.proposed, link) {
		if (req->round > s->row.count)
			break;
		last = req;
	}
	if (!last)
		return true;
	if (last->mark != s->row.mark)
		return false;
	do {
		req = list_first_entry(&rep->write.proposed, struct raftblk_req, link);
		req->index = s->index;
		raftblk_req_end(rep, req, 0);
	} while (req != last);
	return true;
}

void raftblk_stream_learn(struct raftblk_replica *rep, const struct raftblk_writer *row, u64 index,
			  u32 owner)
{
	struct raftblk_stream *s = &rep->stream;

	if (index < s->index)
		return;
	s->row = *row;
	s->index = index;
	if (!rep->owner.token)
		return;
	/*
	 * Another node may have written since the right has ended (rule 17).  Then a program that
	 * has the device open here works with old data, and its writes would destroy newer data.
	 */
	if (row->token != rep->owner.token || !writes_committed(rep) || !raftblk_writer_writes(row))
		raftblk_replica_fence(rep, owner == rep->raft.id ? 0 : owner);
	else if (row->version != s->version && rep->writers.stored)
		raftblk_stream_begin(rep);
}

void raftblk_stream_rewind(struct raftblk_replica *rep)
{
	rep->stream.index = 0;
}

void raftblk_stream_follow(struct raftblk_replica *rep)
{
	raftblk_stream_learn(rep, raftblk_writers_find(&rep->writers, rep->raft.id), rep->followed,
			     rep->writers.owner.node);
}

/*
 * If the boundary has no table, it does not show which of this node's writes are committed.  So all
 * of them are proposed again, in the same order.  Some may then be applied twice, which does no
 * harm, because nobody else has written in between.  That is not certain if the volume has got its
 * table meanwhile, because it may have been shared.
 */
void raftblk_stream_restart(struct raftblk_replica *rep, bool was_stored)
{
	if (!rep->writers.stored) {
		raftblk_stream_begin(rep);
		rep->stream.number = RAFTBLK_INDEX_MAX;		/* any count may be right */
		rep->stream.unsure = true;
	} else if (!was_stored && !list_empty(&rep->write.proposed)) {
		raftblk_replica_fence(rep, 0);
	}
	raftblk_stream_follow(rep);
}

/* ---- writes that time out ---- */

void raftblk_stream_renew(struct raftblk_replica *rep)
{
	if (!rep->stream.unsure)
		rep->stream.unsure_at = rep->now;
	rep->stream.unsure = true;
}

/*
 * A write that has timed out leaves a gap in the stream, and may still be on its way.  So nothing
 * more is sent until the row has a new version, under which the old numbers do not count.
 *
 * On a shared volume, others take the failed write for settled.  So it fails only when it can no
 * longer take effect (rule 24).
 */
void raftblk_numbered_expire(struct raftblk_replica *rep)
{
	u64 settled = rep->stream.shared ? 2 * rep->raft.params.election_ns : 0;
	struct raftblk_stream *s = &rep->stream;
	struct raftblk_req *req, *n;

	list_for_each_entry_safe(req, n, &rep->write.proposed, link) {
		if (!raftblk_deadline_passed(rep, req->deadline))
			return;
		raftblk_stream_renew(rep);
		if (!raftblk_due(rep, s->unsure_at + settled))
			return;
		raftblk_req_end(rep, req, -ETIMEDOUT);
	}
}

/*
 * Without the feature, only this node proposes its writes.  When it leads, no write of an earlier
 * term can be committed any more.  So the count is final when the log has no open one.
 */
void raftblk_stream_recount(struct raftblk_replica *rep)
{
	const struct raftblk_writer *end = raftblk_writers_find(&rep->track.writers, rep->raft.id);

	if (raft_leads(&rep->raft) && !rep->track.writers.stored &&
	    end->count == rep->stream.row.count)
		raftblk_stream_begin(rep);
}

void raftblk_stream_shared(struct raftblk_replica *rep, bool shared, u64 index)
{
	if (index >= rep->stream.index)
		rep->stream.shared = shared;
}

/*
 * Return how many new writes the worker may hold back, so that they go into one record and one
 * message.  This is a quarter of the usual number of uncommitted entries, so that most writes are
 * always under way.  No write is held back for long: the worker asks again after each event, and
 * gets 0 when this member's own writes are committed.  If no event comes, the worker takes the
 * writes after a tick of the kernel's clock.
 */
u32 raftblk_replica_gather(struct raftblk_replica *rep)
{
	u64 open = rep->log.last - rep->raft.commit;
	u32 usual = rep->write.usual - DIV_ROUND_UP(rep->write.usual, 32);

	rep->write.usual = max_t(u64, usual, min_t(u64, open, 4 * RAFTBLK_GATHER_MAX));
	if (list_empty(&rep->write.proposed) || !raft_leads(&rep->raft) ||
	    raftblk_replica_halted(rep))
		return 0;
	return rep->write.usual / 4;
}
