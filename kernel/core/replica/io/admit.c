// SPDX-License-Identifier: GPL-2.0
/*
 * The leader appends writes: its own, and those that other members have submitted.
 *
 * It judges each by the table of writers at the end of its log.  It appends only the write with the
 * next number, so every log has the first writes of a stream once and in order, whoever has led.
 */
#include "io.h"

#define QUEUE_BYTES	(16U << 20)

enum outcome { NOTHING, MOVED, NO_ROOM };

/*
 * May this entry be proposed?  Not if the uncommitted entries would zero too many sectors in all.
 * Such entries take few bytes in the log, but other members' devices may have to write the zeros,
 * even if the leader's own device zeroes quickly.
 */
static bool zeroes_fit(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	const struct raftblk_entry *open;
	u64 sectors = 0, i;

	if (e->op == RAFTBLK_OP_WRITE)
		return true;
	for (i = rep->raft.commit + 1; i <= rep->log.last; i++) {
		open = raftblk_log_entry(&rep->log, i);
		sectors += open && raftblk_entry_is_zeroes(open) ? open->nsect : 0;
	}
	return !sectors || sectors + e->nsect <= rep->log.ring_sectors;
}

/* Return false if there is no room.  The log takes a reference of its own to the payload. */
static bool append(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	u64 index;

	/*
	 * Limit the bytes that wait to be applied (rule 21).  But if none wait, allow any write,
	 * because a very large one would otherwise wait forever.
	 */
	if (rep->track.unapplied_bytes &&
	    raftblk_apply_left(rep) + raftblk_apply_bytes(rep, e) > rep->params.backlog_bytes)
		return false;
	if (!zeroes_fit(rep, e) || raftblk_replica_propose(rep, e, &index))
		return false;
	if (e->payload)
		rep->ops.get(e->payload);
	return true;
}

static enum outcome append_own(struct raftblk_replica *rep)
{
	const struct raftblk_writer *w = raftblk_writers_find(&rep->track.writers, rep->raft.id);
	struct raftblk_entry e;
	struct raftblk_req *req;

	/* The entry that ends this node's right may be in the log, and not committed yet. */
	if (!raftblk_writer_writes(w) || w->version != rep->ini.stream.version)
		return NOTHING;
	req = raftblk_write_after(&rep->ini, w->count,
				  rep->lost.list.nr ? raftblk_local_check : NULL);
	if (!req)
		return NOTHING;
	e = raftblk_write_entry(&rep->ini, req, w->token);
	if (!append(rep, &e))
		return NO_ROOM;
	raftblk_write_leaves(&rep->ini, req, &e);
	return MOVED;
}

/* ---- the queue of other members' writes ---- */

static struct raftblk_entry entry_of(const struct raftblk_submitted *s, u64 token)
{
	return (struct raftblk_entry){
		.op = s->op,
		.token = token,
		.sector = s->sector,
		.nsect = s->nsect,
		.bytes = s->payload ? s->nsect * 512 : 0,
		.crc = s->crc,
		.stamp = s->stamp,
		.payload = s->payload,
	};
}

/* Remove the oldest write.  @lost: its sender has to send it again. */
static void queue_pop(struct raftblk_replica *rep, bool lost)
{
	struct raftblk_queue *q = &rep->queue;
	struct raftblk_submitted *s = &q->write[q->first];

	s->sender->queued--;
	if (lost)
		s->sender->dropped = s->attempt;
	q->bytes -= s->payload ? s->nsect * 512 : 0;
	rep->ops.put(s->payload);
	q->first = (q->first + 1) % ARRAY_SIZE(q->write);
	q->nr--;
}

void raftblk_queue_drop(struct raftblk_replica *rep)
{
	while (rep->queue.nr)
		queue_pop(rep, true);
}

/*
 * A dead machine's write must land soon or never, because others recover its journal after a time,
 * without telling the volume (rule 24).  So a write is appended only if its sender has lately
 * echoed this leader's clock.  That is checked now and not at arrival: a write may wait for long,
 * here or in a socket.
 */
static bool is_alive(const struct raftblk_replica *rep, const struct raftblk_submitted *s)
{
	return s->sender->version == s->version && s->sender->echo &&
	       rep->now < s->sender->echo + raftblk_late_ns(rep);
}

static enum outcome append_queued(struct raftblk_replica *rep)
{
	const struct raftblk_submitted *s = &rep->queue.write[rep->queue.first];
	const struct raftblk_writer *w;
	struct raftblk_entry e;
	bool lost = false;

	if (!rep->queue.nr)
		return NOTHING;
	w = raftblk_writers_find(&rep->track.writers, s->sender->node);
	e = entry_of(s, w->token);
	if (!raftblk_writer_writes(w) || w->version != s->version || s->number <= w->count)
		;	/* too late, or a repetition */
	else if (s->number != w->count + 1 || !is_alive(rep, s))
		lost = true;
	else if (s->mark != raftblk_writer_mark(w->mark, &e))
		raftblk_replica_event(rep, RAFTBLK_EVENT_REFUSED, w->node, RAFTBLK_DOUBT_STREAM);
	else if (!append(rep, &e))
		return NO_ROOM;
	queue_pop(rep, lost);
	return MOVED;
}

void raftblk_receive_submit(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_sender *from = raftblk_sender_find(rep, m->from);
	struct raftblk_queue *q = &rep->queue;
	struct raftblk_entry *e;
	u32 i;

	if (!from || !raftblk_replica_admits_others(rep) || m->term != rep->raft.term)
		return;
	raftblk_sender_echoes(rep, from, m->submit.version, m->submit.echo);
	for (i = 0; i < m->nr; i++) {
		e = &m->ent[i];
		if (q->nr == ARRAY_SIZE(q->write) || q->bytes >= QUEUE_BYTES) {
			from->dropped = m->submit.attempt;
			return;
		}
		q->write[(q->first + q->nr++) % ARRAY_SIZE(q->write)] = (struct raftblk_submitted){
			.sender = from,
			.came_at = rep->now,
			.version = m->submit.version,
			.number = m->index + 1 + i,
			.attempt = m->submit.attempt,
			.mark = e->token,
			.op = e->op,
			.sector = e->sector,
			.nsect = e->nsect,
			.crc = e->crc,
			.stamp = e->stamp,
			.payload = e->payload,
		};
		e->payload = NULL;
		q->bytes += e->bytes;
		from->queued++;
	}
}

/*
 * This member's writes and those of the others take turns.  A write that finds no room keeps its
 * turn, because a large one would otherwise wait for as long as small ones keep coming.
 */
static void append_all(struct raftblk_replica *rep)
{
	struct raftblk_queue *q = &rep->queue;
	enum outcome outcome;
	u32 idle = 0;

	if (likely(!q->nr)) {
		while (append_own(rep) == MOVED)
			;
		return;
	}
	for (; idle < 2; q->own_turn = !q->own_turn) {
		outcome = q->own_turn ? append_own(rep) : append_queued(rep);
		if (outcome == NO_ROOM)
			return;
		idle = outcome == MOVED ? 0 : idle + 1;
	}
}

void raftblk_admit_step(struct raftblk_replica *rep)
{
	if (rep->raft.role != RAFT_LEADER) {
		raftblk_queue_drop(rep);
		return;
	}
	if (!rep->timing.flush_ns || !raftblk_round_waits(rep))
		append_all(rep);
	if (rep->queue.nr || !list_empty(&rep->ini.write.waiting) || rep->slow.held_at)
		raftblk_slow_note(rep);
}
