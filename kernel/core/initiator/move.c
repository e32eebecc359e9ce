// SPDX-License-Identifier: GPL-2.0
/*
 * In a pool, a device moves from a member that stops or leaves to its machine's client.  See
 * Documentation/internals/devices.md.  The leader's side is in replica/io/inherit.c.
 */
#include "initiator_internal.h"

/* ---- the member ---- */

void raftblk_move_want(struct raftblk_initiator *ini, bool wanted)
{
	ini->move.wanted = wanted && raftblk_ini_may_move(ini);
}

void raftblk_move_recall(struct raftblk_initiator *ini, u64 token)
{
	ini->move.token = token;
}

/*
 * A right that has ended leaves its token in the row.  So this one went to the machine, and only
 * the client can learn what has become of it.
 */
bool raftblk_move_sees_row_gone(struct raftblk_initiator *ini, const struct raftblk_writer *row)
{
	if (!ini->owner.token || ini->of_client || raftblk_writer_is_banned(row))
		return false;
	raftblk_move_want(ini, true);
	return ini->move.wanted;
}

/* ---- the move ---- */

/* Reads for other machines stay. */
static void requests_move(struct raftblk_initiator *to, struct list_head *into,
			  struct list_head *list)
{
	struct raftblk_req *req, *n;

	list_for_each_entry_safe(req, n, list, link) {
		if (req->peer)
			continue;
		if (into == &to->read.waiting)
			raftblk_read_restart(to, req);
		req->ended = &to->done;
		list_move_tail(&req->link, into);
	}
}

void raftblk_ini_move(struct raftblk_initiator *to, struct raftblk_initiator *from)
{
	requests_move(to, &to->done, &from->done);
	requests_move(to, &to->write.proposed, &from->write.proposed);
	requests_move(to, &to->write.waiting, &from->write.waiting);
	requests_move(to, &to->read.waiting, &from->read.broken);
	requests_move(to, &to->read.waiting, &from->read.planned);
	requests_move(to, &to->read.waiting, &from->read.waiting);
	raftblk_owner_move(to, from);
	raftblk_stream_move(to, from);
	raftblk_forward_again(to);
	to->move.at = to->now;
	from->move.done = true;
	from->move.token = from->stream.row.token;
	/* The member has failed requests since it asked for the move. */
	if (from->refusal)
		raftblk_ini_lose(to, to->now);
}

/* ---- the client ---- */

/* A program whose read hangs can never close the device.  Its member let others open, too. */
void raftblk_move_reads_left(struct raftblk_initiator *ini, u64 now, bool left)
{
	bool hangs = left && now > ini->move.at + 2 * ini->params.election_ns;

	if (hangs != ini->owner.yields)
		raftblk_ini_yield(ini, now, hangs);
}

/*
 * Does a PROGRESS with @row answer the present wish?  The answer to an earlier one would look like
 * the end of the right.  @nonce: that of the wish which it answers
 */
bool raftblk_move_heeds(const struct raftblk_initiator *ini, const struct raftblk_writer *row,
			u64 nonce)
{
	if (ini->of_client && raftblk_row_is_moving(ini))
		return nonce == ini->stream.row.nonce;
	return !row->node || row->node == ini->id;
}
