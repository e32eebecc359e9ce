// SPDX-License-Identifier: GPL-2.0
/* Writes: from submit to commit. */
#include "io.h"

/*
 * Entries from @from on were cut.  Their writes wait to be proposed again, if this node still has
 * the token with which they were submitted.  They wait in front of writes that were never proposed,
 * so that overlapping writes keep their order.  Each write keeps the index and the term of its old
 * entry, because a later leader may send that entry again.
 */
void raftblk_replica_writes_cut(struct raftblk_replica *rep, u64 from)
{
	while (!list_empty(&rep->write.proposed)) {
		struct raftblk_req *req = list_entry(rep->write.proposed.prev, struct raftblk_req,
						     link);

		if (req->index < from)
			break;
		/*
		 * If the token has changed since the request was submitted, another node may have
		 * written.  So the request must not be proposed again.
		 */
		if (req->round != rep->owner.token) {
			raftblk_req_end(rep, req, -EIO);
			continue;
		}
		req->state = RAFTBLK_REQ_WAITING;
		list_del(&req->link);
		list_add(&req->link, &rep->write.waiting);
	}
}

/*
 * The entry of @last was cut, and is in the log again.  So are the entries of all requests that
 * were proposed before @last, because two logs that have the same entry are equal up to it.  After
 * catch-up, the log may begin after some of these entries, but then they are committed.
 */
static void writes_return_until(struct raftblk_replica *rep, struct raftblk_req *last)
{
	struct raftblk_req *req;

	do {
		req = list_first_entry(&rep->write.waiting, struct raftblk_req, link);
		req->state = RAFTBLK_REQ_PROPOSED;
		list_move_tail(&req->link, &rep->write.proposed);
	} while (req != last);
}

/*
 * New entries have arrived.  Some may have been in this log before: they were cut because one
 * leader did not have them, but a later leader has them.  The write of such an entry must not be
 * proposed again (rule 18).  Otherwise the log would have two entries for this write, and the
 * second one could overwrite a newer write that was acknowledged in between.
 */
void raftblk_replica_writes_returned(struct raftblk_replica *rep)
{
	struct raftblk_req *req, *n;

	list_for_each_entry_safe(req, n, &rep->write.waiting, link) {
		if (!req->term)
			break;	/* never proposed, nor were later ones */
		if (raftblk_log_term(&rep->log, req->index) == req->term)
			writes_return_until(rep, req);
	}
}

/* End the writes whose entries are committed, no matter who leads now (rule 13). */
void raftblk_replica_writes_committed(struct raftblk_replica *rep)
{
	struct raftblk_req *req;

	while (!list_empty(&rep->write.proposed)) {
		req = list_first_entry(&rep->write.proposed, struct raftblk_req, link);
		if (req->index > rep->raft.commit)
			break;
		raftblk_req_end(rep, req, 0);
	}
}

/*
 * May this entry be proposed?  Not if the uncommitted entries would zero too many sectors in all.
 * Such entries take few bytes in the log, but other members' devices may have to write the zeros,
 * even if the leader's own device zeroes quickly.
 */
static bool zeroes_fit(const struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	const struct raftblk_req *req;
	u64 sectors = 0;

	if (e->op == RAFTBLK_OP_WRITE)
		return true;
	list_for_each_entry(req, &rep->write.proposed, link)
		sectors += req->op == RAFTBLK_OP_WRITE ? 0 : req->nsect;
	return !sectors || sectors + e->nsect <= rep->log.ring_sectors;
}

static bool write_may_propose(const struct raftblk_replica *rep, const struct raftblk_req *req,
			      const struct raftblk_entry *e)
{
	u64 bytes = raftblk_apply_bytes(rep, e);

	if (rep->raft.role != RAFT_LEADER)
		return false;
	/*
	 * If there is a newer OWNER entry, committed or not, this node may be losing ownership.  A
	 * write after that entry would come from a node that is no longer the owner.
	 */
	if (!rep->owner.token || rep->track.owner.token != rep->owner.token)
		return false;
	/*
	 * A write that was cut may be proposed again only when no member that still has the old
	 * entry can win an election.  That takes a committed entry of this leader's term.
	 */
	if (req->term && !raft_leads(&rep->raft))
		return false;
	/*
	 * Limit the bytes that wait to be applied (rule 21).  But if none wait, allow any write,
	 * because a very large one would otherwise wait forever.
	 */
	return zeroes_fit(rep, e) &&
	       (!rep->track.unapplied_bytes ||
		raftblk_apply_left(rep) + bytes <= rep->params.backlog_bytes);
}

static bool write_propose(struct raftblk_replica *rep, struct raftblk_req *req)
{
	struct raftblk_entry e = {
		.op = req->op,
		.token = rep->owner.token,
		.sector = req->sector,
		.nsect = req->nsect,
		.bytes = req->payload ? req->nsect * 512 : 0,
		.crc = req->crc,
		.payload = req->payload,
	};
	u64 index;
	int err;

	if (!write_may_propose(rep, req, &e))
		return false;
	/*
	 * If the write was in the log before, do not check for lost blocks.  Other members may have
	 * kept its entry and committed it, and a committed write should not end with an error.
	 */
	err = req->term ? 0 : raftblk_lost_check(rep, req);
	if (err) {
		if (err != -EAGAIN)
			raftblk_req_end(rep, req, err);
		return err != -EAGAIN;
	}
	if (e.payload)
		rep->ops.get(e.payload);
	if (raftblk_replica_propose(rep, &e, &index)) {
		rep->ops.put(e.payload);
		return false;
	}
	req->index = index;
	req->term = rep->raft.term;
	req->state = RAFTBLK_REQ_PROPOSED;
	list_move_tail(&req->link, &rep->write.proposed);
	return true;
}

void raftblk_replica_writes_step(struct raftblk_replica *rep)
{
	while (!list_empty(&rep->write.waiting)) {
		struct raftblk_req *req = list_first_entry(&rep->write.waiting, struct raftblk_req,
							   link);

		if (!write_propose(rep, req))
			return;
	}
}

/*
 * Return how many new writes the worker may hold back, so that they go into one record and one
 * message.  This is a quarter of the usual number of uncommitted entries, so that most writes are
 * always under way.  No write is held back for long: the worker asks again after each event, and
 * gets 0 when everything is committed.  Without a majority, writes are held back until the leader's
 * next tick, but they could not be committed earlier anyway.
 */
u32 raftblk_replica_gather(struct raftblk_replica *rep)
{
	u64 open = rep->log.last - rep->raft.commit;
	u32 usual = rep->write.usual - DIV_ROUND_UP(rep->write.usual, 32);

	rep->write.usual = max_t(u64, usual, min_t(u64, open, 4 * RAFTBLK_GATHER_MAX));
	if (!open || !raft_leads(&rep->raft) || raftblk_replica_halted(rep))
		return 0;
	return rep->write.usual / 4;
}
