// SPDX-License-Identifier: GPL-2.0
/*
 * Reads for other machines.  This member reads as for itself (read.c), and answers the GET with a
 * GOT.  If it cannot, for example for lack of memory, it says nothing, and the machine asks again.
 */
#include "../../base/crc.h"
#include "io.h"

bool raftblk_copy_is_unfit(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	if (!raftblk_replica_forwards(rep) || raftblk_replica_is_witness(rep))
		return false;
	return rep->fault || r->stuck.disk || r->incomplete || r->follow.behind ||
	       raftblk_catchup_drains(rep) || r->follow.told > r->commit + r->params.window_entries;
}

void raftblk_served_init(struct raftblk_replica *rep)
{
	INIT_LIST_HEAD(&rep->served.ended);
}

static void served_free(struct raftblk_replica *rep, struct raftblk_served *s)
{
	list_del(&s->req.link);
	rep->ops.put(s->data);
	s->data = NULL;
	rep->served.nr--;
	rep->served.bytes -= s->req.nsect * 512;
}

/* A follower may not know the present size yet. */
static bool may_serve(const struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	if (raftblk_replica_admits_others(rep))
		return m->term == rep->raft.term;
	return raftblk_follower_serves(rep) && raftblk_range_fits(rep, m->get.sector, m->get.nsect);
}

/* A leader that lends a read names the entry to wait for, as it would in a READ_RESP. */
static void take_index(struct raftblk_replica *rep, struct raftblk_req *req, struct raftblk_msg *m)
{
	if (!m->get.commit || m->from != rep->raft.leader || m->term != rep->raft.term)
		return;
	m->index = m->get.commit;
	raft_commit_told(&rep->raft, m);
	req->index = m->get.commit;
	req->round = ++rep->ini.ctx;
}

void raftblk_receive_get(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_served *s, *place = NULL;

	if (!may_serve(rep, m))
		return;
	raftblk_for_each(s, rep->served.read) {
		if (!s->data)
			place = s;
		else if (s->req.peer == m->from && s->ctx == m->ctx)
			return;
	}
	if (place && rep->served.bytes < RAFTBLK_SERVED_BYTES)
		place->data = rep->ops.alloc_spare(rep->ops.ctx, m->get.nsect * 512);
	else
		raftblk_sender_turn_away(rep, m->from);
	if (!place || !place->data)
		return;
	rep->served.nr++;
	rep->served.bytes += m->get.nsect * 512;
	place->ctx = m->ctx;
	place->token = m->get.token;
	place->is_lent = m->get.commit;
	place->until = 0;
	place->req = (struct raftblk_req){
		.op = RAFTBLK_REQ_READ,
		.sector = m->get.sector,
		.nsect = m->get.nsect,
		.payload = place->data,
		.peer = m->from,
		.ended = &rep->served.ended,
		.state = RAFTBLK_REQ_WAITING,
	};
	take_index(rep, &place->req, m);
	rep->ops.get(place->data);
	list_add_tail(&place->req.link, &rep->ini.read.waiting);
}

/*
 * The right to read is checked when the read has ended.  A writer that has lost its right must not
 * see what others have written since.  PROGRESS tells it why there is no answer.
 */
static bool is_worth_sending(struct raftblk_replica *rep, struct raftblk_served *s)
{
	const struct raftblk_writer *w = raftblk_writers_find(&rep->writers, s->req.peer);
	int status = s->req.status;

	if (status == -EAGAIN || status == -ETIMEDOUT || raftblk_writer_is_banned(w) ||
	    (s->token && (w->token != s->token || !raftblk_writer_writes(w))))
		return false;
	s->until = s->until ?: rep->now + 2 * rep->raft.params.election_ns;
	return !raftblk_due(rep, s->until);
}

static void got_fill(struct raftblk_replica *rep, struct raftblk_served *s, struct raftblk_msg *m)
{
	u32 bytes = s->req.nsect * 512, crc = 0, at;

	m->ctx = s->ctx;
	m->get.sector = s->req.sector;
	/* PROGRESS does not tell a member that its machine is fenced, so it needs this answer. */
	m->status = s->req.status || raftblk_ban_is_committed(rep, s->req.peer) ? EIO : 0;
	/* The thin pool may have dropped a write without an error.  The leader has its own copy. */
	if (s->is_lent && raftblk_pending_has(&rep->apply.unprobed, s->req.sector, s->req.nsect))
		m->status = m->status ?: EAGAIN;
	if (m->status)
		return;
	for (at = 0; at < bytes; at += RAFTBLK_MAP_BYTES)
		crc = raftblk_crc_update(crc, rep->ops.map(s->data, at),
					 min_t(u32, bytes - at, RAFTBLK_MAP_BYTES));
	rep->scratch.body.got = (struct raftblk_wire_got){ .crc = cpu_to_le32(crc) };
	m->body = &rep->scratch.body.got;
	m->body_bytes = sizeof(rep->scratch.body.got);
	m->bytes = bytes;
	m->payload = s->data;
	rep->ops.get(s->data);
}

/* The link to @peer may be slow, but it moves.  So its other answers may wait on. */
static void link_moves(struct raftblk_replica *rep, u32 peer)
{
	struct raftblk_served *s;

	list_for_each_entry(s, &rep->served.ended, req.link)
		if (s->req.peer == peer)
			s->until = 0;
}

bool raftblk_got_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	struct raftblk_served *s, *n;

	list_for_each_entry_safe(s, n, &rep->served.ended, req.link) {
		if (!raftblk_is_user(rep, s->req.peer) || !is_worth_sending(rep, s)) {
			served_free(rep, s);
		} else if (raftblk_may_use(rep, s->req.peer) &&
			   raftblk_user_is_ready(rep, ready, s->req.peer, RAFTBLK_CONN_DATA)) {
			raftblk_replica_msg_to(rep, m, RAFTBLK_MSG_GOT, s->req.peer);
			got_fill(rep, s, m);
			served_free(rep, s);
			link_moves(rep, m->to);
			return true;
		}
	}
	return false;
}

void raftblk_served_drop(struct raftblk_replica *rep)
{
	struct raftblk_served *s;

	raftblk_for_each(s, rep->served.read) {
		if (s->data && (s->req.state == RAFTBLK_REQ_RECHECK ||
				(s->req.state == RAFTBLK_REQ_WAITING && !s->req.nr_segments)))
			raftblk_req_end(&rep->ini, &s->req, -EAGAIN);
		if (s->data && s->req.state == RAFTBLK_REQ_ENDED)
			served_free(rep, s);
	}
}
