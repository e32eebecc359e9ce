// SPDX-License-Identifier: GPL-2.0
/*
 * This machine's writes: from submit to commit, each exactly once (rule 18).
 *
 * The writes of one open are a stream, with the numbers 1, 2, 3 and so on.  The table of writers
 * counts those that are in the log, and a leader appends only the next one (admit.c).  So a write
 * may be offered again and again, to any leader.  It is complete when the committed row of this
 * machine has reached its number.
 */
#include "initiator_internal.h"

void raftblk_stream_begin(struct raftblk_initiator *ini)
{
	struct raftblk_stream *s = &ini->stream;
	struct raftblk_req *req;

	/* Writes that had a number wait in front of the others, so that all keep their order. */
	while (!list_empty(&ini->write.proposed)) {
		req = list_entry(ini->write.proposed.prev, struct raftblk_req, link);
		req->state = RAFTBLK_REQ_WAITING;
		list_del(&req->link);
		list_add(&req->link, &ini->write.waiting);
	}
	s->version = s->row.version;
	s->number = s->row.count;
	s->mark = s->row.mark;
	s->unsure = false;
}

/* ---- giving numbers ---- */

/* Return the oldest write without a number, or NULL if it has to wait. */
static struct raftblk_req *first_waiting(struct raftblk_initiator *ini, raftblk_write_check *check)
{
	struct raftblk_req *req;
	int err;

	while (!list_empty(&ini->write.waiting)) {
		req = list_first_entry(&ini->write.waiting, struct raftblk_req, link);
		err = unlikely(check) ? check(ini, req) : 0;
		if (!err)
			return req;
		if (err == -EAGAIN)
			return NULL;
		raftblk_req_end(ini, req, err);
		ini->busy = true;
	}
	return NULL;
}

struct raftblk_req *raftblk_write_after(struct raftblk_initiator *ini, u64 number,
					raftblk_write_check *check)
{
	struct raftblk_req *req;

	if (!ini->owner.token || ini->stream.unsure)
		return NULL;
	if (number == ini->stream.number)
		return first_waiting(ini, check);
	list_for_each_entry(req, &ini->write.proposed, link)
		if (req->round == number + 1)
			return req;
	return NULL;
}

/* Return 0 while a member may run a release that knows no stamps. */
static u16 new_stamp(const struct raftblk_initiator *ini, const struct raftblk_req *req)
{
	if (req->op != RAFTBLK_OP_WRITE || !(ini->features & RAFTBLK_FEATURE_HASHES))
		return 0;
	return ini->now * 0x9e3779b97f4a7c15ULL >> 48;
}

struct raftblk_entry raftblk_write_entry(const struct raftblk_initiator *ini,
					 const struct raftblk_req *req, u64 token)
{
	return (struct raftblk_entry){
		.op = req->op,
		.token = token,
		.sector = req->sector,
		.nsect = req->nsect,
		.bytes = req->payload ? req->nsect * 512 : 0,
		.crc = req->crc,
		.stamp = req->state == RAFTBLK_REQ_PROPOSED ? req->stamp : new_stamp(ini, req),
		.payload = req->payload,
	};
}

void raftblk_write_leaves(struct raftblk_initiator *ini, struct raftblk_req *req,
			  const struct raftblk_entry *e)
{
	struct raftblk_stream *s = &ini->stream;

	if (req->state == RAFTBLK_REQ_PROPOSED)
		return;
	s->mark = raftblk_writer_mark(s->mark, e);
	req->mark = s->mark;
	req->stamp = e->stamp;
	req->round = ++s->number;
	req->state = RAFTBLK_REQ_PROPOSED;
	list_move_tail(&req->link, &ini->write.proposed);
}

/* ---- learning what is committed ---- */

/*
 * End the writes that the committed row has counted (rule 13).  Return false if it has counted
 * others than these.  That happens if this machine was set back or copied with its memory.
 */
static bool writes_committed(struct raftblk_initiator *ini)
{
	const struct raftblk_stream *s = &ini->stream;
	struct raftblk_req *req, *last = NULL;

	if (s->row.count > s->number)
		return false;
	list_for_each_entry(req, &ini->write.proposed, link) {
		if (req->round > s->row.count)
			break;
		last = req;
	}
	if (!last)
		return true;
	if (last->mark != s->row.mark)
		return false;
	do {
		req = list_first_entry(&ini->write.proposed, struct raftblk_req, link);
		req->index = s->index;
		raftblk_req_end(ini, req, 0);
	} while (req != last);
	return true;
}

bool raftblk_stream_learn(struct raftblk_initiator *ini, const struct raftblk_writer *row,
			  u64 index, u32 owner)
{
	struct raftblk_stream *s = &ini->stream;

	if (index < s->index)
		return false;
	s->index = index;
	if (!row->token && raftblk_move_sees_row_gone(ini, row))
		return false;
	s->row = *row;
	if (!ini->owner.token)
		return false;
	/*
	 * Another node may have written since the right has ended (rule 17).  Then a program that
	 * has the device open here works with old data, and its writes would destroy newer data.
	 */
	if (row->token == ini->owner.token && writes_committed(ini) && raftblk_writer_writes(row))
		return row->version != s->version;
	raftblk_ini_fence(ini, owner == ini->id ? 0 : owner);
	return false;
}

void raftblk_stream_rewind(struct raftblk_initiator *ini)
{
	ini->stream.index = 0;
}

/* The client sends nothing until the row is its own.  That gives the row a new version. */
void raftblk_stream_move(struct raftblk_initiator *to, const struct raftblk_initiator *from)
{
	to->stream = from->stream;
	raftblk_stream_renew(to);
}

/* ---- writes that time out ---- */

void raftblk_stream_renew(struct raftblk_initiator *ini)
{
	if (!ini->stream.unsure)
		ini->stream.unsure_at = ini->now;
	ini->stream.unsure = true;
}

/*
 * A write that has timed out leaves a gap in the stream, and may still be on its way.  So nothing
 * more is sent until the row has a new version, under which the old numbers do not count.
 *
 * On a shared volume, others take the failed write for settled.  So it fails only when it can no
 * longer take effect (rule 24).
 */
void raftblk_numbered_expire(struct raftblk_initiator *ini)
{
	u64 settled = ini->stream.shared ? 2 * ini->params.election_ns : 0;
	struct raftblk_stream *s = &ini->stream;
	struct raftblk_req *req;

	while (!list_empty(&ini->write.proposed)) {
		req = list_first_entry(&ini->write.proposed, struct raftblk_req, link);
		if (!raftblk_ini_expired(ini, req->deadline))
			return;
		raftblk_stream_renew(ini);
		if (!raftblk_ini_due(ini, s->unsure_at + settled))
			return;
		raftblk_req_end(ini, req, -ETIMEDOUT);
	}
}

void raftblk_stream_shared(struct raftblk_initiator *ini, bool shared, u64 index)
{
	if (index >= ini->stream.index)
		ini->stream.shared = shared;
}
