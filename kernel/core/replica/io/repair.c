// SPDX-License-Identifier: GPL-2.0
/*
 * Read repair, see repair.h.
 *
 * Blocks from another member are written to this disk only if they are neither too new nor too old.
 * All entries that the blocks include must be committed, and durable here (rule 11).  And the
 * blocks must include all entries that were applied to the chunk here (rule 15).
 */
#include "io.h"

/* ---- slots ---- */

static void repair_free(struct raftblk_replica *rep, struct raftblk_repair *s)
{
	raftblk_chunk_req_drop(rep, &s->req);
	memset(s, 0, sizeof(*s));
}

void raftblk_repair_exit(struct raftblk_replica *rep)
{
	struct raftblk_repair *s;

	raftblk_for_each(s, rep->repair.slot)
		rep->ops.put(s->req.payload);
}

/*
 * Does the repair wait for another member: for its answer, or for entries that the answer includes?
 * If this member may apply all these entries, the answer will be written, however long that takes.
 */
static bool repair_waits(const struct raftblk_replica *rep, const struct raftblk_repair *s)
{
	return s->req.state == RAFTBLK_CHUNK_ASKED ||
	       (s->req.state == RAFTBLK_CHUNK_HAVE && s->req.after > raftblk_apply_limit(rep));
}

bool raftblk_repair_is_writing(const struct raftblk_replica *rep)
{
	const struct raftblk_repair *s;

	raftblk_for_each(s, rep->repair.slot)
		if (s->req.state == RAFTBLK_CHUNK_WRITING)
			return true;
	return false;
}

/* Lives are nanoseconds of the clock, so no count of writes reaches from one life to the next. */
u64 raftblk_replica_data_generation(const struct raftblk_replica *rep)
{
	if (raftblk_repair_is_writing(rep))
		return 0;
	return rep->raft.recall.life + rep->repair.writes + rep->catchup.writes;
}

bool raftblk_repair_is_active(const struct raftblk_replica *rep)
{
	const struct raftblk_repair *s;

	raftblk_for_each(s, rep->repair.slot)
		if (s->req.state != RAFTBLK_CHUNK_FREE)
			return true;
	return false;
}

struct raftblk_repair *raftblk_repair_find(struct raftblk_replica *rep, u64 chunk)
{
	u32 i;

	for (i = 0; i < RAFTBLK_REPAIR_SLOTS; i++)
		if (rep->repair.slot[i].req.state != RAFTBLK_CHUNK_FREE &&
		    rep->repair.slot[i].req.chunk == chunk)
			return &rep->repair.slot[i];
	return NULL;
}

/* Begin a repair in this slot.  Return false if the slot is taken. */
static bool repair_begin(struct raftblk_repair *s, u64 chunk, u64 want)
{
	if (s->req.state != RAFTBLK_CHUNK_FREE)
		return false;
	s->req.state = RAFTBLK_CHUNK_READ;
	s->req.chunk = chunk;
	s->want = want;
	return true;
}

struct raftblk_repair *raftblk_repair_blocks(struct raftblk_replica *rep, u64 chunk, u64 want,
					     bool brief)
{
	struct raftblk_repair *s = rep->repair.slot;
	u32 i;

	if (raftblk_repair_find(rep, chunk))
		return NULL;
	for (i = 0; i < RAFTBLK_REPAIR_SLOTS; i++, s++) {
		if (!repair_begin(s, chunk, want))
			continue;
		s->brief = brief;
		return s;
	}
	return NULL;
}

static void repair_tell(struct raftblk_replica *rep, u64 chunk, u64 blocks,
			enum raftblk_event_kind type)
{
	u64 sector;
	u32 nsect = raftblk_chunk_span(rep, chunk, blocks, &sector);

	raftblk_replica_event(rep, type, nsect, sector);
}

static void repair_done(struct raftblk_replica *rep, struct raftblk_repair *s, int status)
{
	s->req.state = RAFTBLK_CHUNK_DONE;
	s->status = status;
	rep->ini.busy = true;
}

/* ---- whom to ask ---- */

/*
 * Return the slot of the next member to ask: one in @ready that has not refused.  If verify has
 * named a source, only that member is asked.  Return -1 if there is none.
 */
static int source_next(const struct raftblk_replica *rep, const struct raftblk_repair *s, u32 ready)
{
	int only = raftblk_config_find(&rep->raft.config, s->source);
	u32 mask = ready & ~s->refused;

	if (s->source)
		mask &= only < 0 ? 0 : 1U << only;
	return raftblk_source_next(rep, s->req.peer, mask);
}

static void note_unreached(struct raftblk_replica *rep, u32 ready)
{
	u32 i;

	for (i = 0; i < rep->raft.config.nr; i++)
		if (ready & (1U << i))
			rep->owed[i].unreached_at = 0;
		else if (!rep->owed[i].unreached_at)
			rep->owed[i].unreached_at = rep->now;
}

/*
 * Return the members that could not be reached while all reads of the bad blocks have waited their
 * full time.  The wait for earlier repairs counts, or each read of a queue would add the full time
 * to the wait of the next one.
 */
static u32 away_too_long(struct raftblk_replica *rep, const struct raftblk_repair *s)
{
	u64 since = s->brief || s->mend_for ? 0 : raftblk_broken_since(rep, s->req.chunk, s->bad);
	u32 i, away = 0;

	for (i = 0; since && i < rep->raft.config.nr; i++) {
		u64 at = rep->owed[i].unreached_at;

		if (at && raftblk_due(rep, max(at, since) + rep->params.repair_ns))
			away |= 1U << i;
	}
	return away;
}

/* Drop the answer if there is one, and begin a new request. */
static void repair_ask(struct raftblk_replica *rep, struct raftblk_repair *s)
{
	raftblk_chunk_req_drop(rep, &s->req);
	s->req.state = RAFTBLK_CHUNK_ASK;
	s->asked = 0;
	s->req.ask_at = rep->now;
}

static void repair_ask_next(struct raftblk_repair *s, u64 at)
{
	s->req.state = RAFTBLK_CHUNK_ASK;
	s->req.ask_at = at;
	/* If drops is high, apply waits for the answer, but the member may never send one. */
	s->req.drops = 0;
}

/*
 * Ask other members for @blocks.  The time limit begins now, and not when the repair began, because
 * this member's disk may have taken long to find these blocks, or to write others that had arrived.
 */
static void repair_ask_for(struct raftblk_replica *rep, struct raftblk_repair *s, u64 blocks)
{
	s->bad = blocks;
	s->rest &= ~blocks;
	s->refused = s->silent;
	s->deadline = rep->now + s->patience;
	repair_ask(rep, s);
	rep->ini.busy = true;	/* check whether anybody is left to ask */
}

/* ---- end of a repair ---- */

/* The repair is done with the blocks in s->bad.  Go on with the next block in s->rest, if any. */
static void repair_settled(struct raftblk_replica *rep, struct raftblk_repair *s)
{
	if (!s->rest) {
		repair_done(rep, s, s->status);
		return;
	}
	raftblk_broken_settled(rep, s);
	repair_ask_for(rep, s, s->rest & -s->rest);
}

/* Nobody has sent the blocks in s->bad. */
static void repair_missed(struct raftblk_replica *rep, struct raftblk_repair *s)
{
	if (s->mend_for) {
		repair_done(rep, s, -EIO);
		return;
	}
	if (s->brief && s->silent)
		s->status = -EAGAIN;	/* there will be another attempt */
	else
		s->gone |= raftblk_lost_still(rep, s->req.chunk, s->bad);
	s->bad = 0;
	repair_settled(rep, s);
}

/* ---- progress ---- */

static void repair_expire(struct raftblk_replica *rep, struct raftblk_repair *s)
{
	/* This member may lead now.  Then its blocks must stay, because users have read them. */
	if (s->mend_for && s->mend_for != rep->raft.leader &&
	    s->req.state < RAFTBLK_CHUNK_WRITING) {
		repair_done(rep, s, -EAGAIN);
		return;
	}
	if (s->req.state != RAFTBLK_CHUNK_ASK && !repair_waits(rep, s))
		return;
	if (s->config_gen != rep->raft.config_gen) {
		s->config_gen = rep->raft.config_gen;
		s->refused = 0;
		s->silent = 0;
		repair_ask(rep, s);
	}
	if (source_next(rep, s, ~away_too_long(rep, s)) < 0) {
		repair_missed(rep, s);
	} else if (raftblk_due(rep, s->deadline)) {
		s->silent |= ~s->refused;
		repair_missed(rep, s);
	} else if (s->req.state != RAFTBLK_CHUNK_ASK && raftblk_due(rep, s->req.until)) {
		if (s->req.state == RAFTBLK_CHUNK_HAVE)
			repair_ask(rep, s);
		repair_ask_next(s, rep->now);
	}
}

/*
 * End the repairs, because catch-up changes the data area, and restart the reads that wait for
 * them.  A repair that is using the disk ends later, and what a search finds no longer counts.
 */
static void repairs_void(struct raftblk_replica *rep)
{
	struct raftblk_repair *s;

	raftblk_for_each(s, rep->repair.slot)
		if (raftblk_chunk_req_is_io(&s->req))
			s->want = 0;
		else
			repair_free(rep, s);
	raftblk_broken_restart(rep);
}

/* ---- wrong blocks that verify found ---- */

static void mend_answer(struct raftblk_replica *rep, u32 node, u64 ctx, u64 chunk, int status)
{
	int slot = raftblk_config_find(&rep->raft.config, node);

	if (!node || slot < 0)
		return;
	rep->owed[slot].mended.ctx = ctx;
	rep->owed[slot].mended.chunk = chunk;
	rep->owed[slot].mended.status = status ? EIO : 0;
}

/*
 * The leader's verify has found blocks with wrong data here.  Repair them as if this disk could not
 * read them, but only from the member that the leader names, because only the leader knows which
 * members have the right data.
 */
void raftblk_receive_mend(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	const struct raftblk_wire_mend *w = m->body;
	struct raftblk_repair *s = NULL;

	if (m->from != rep->raft.leader || m->term != rep->raft.term)
		return;
	if (m->mend.chunk < raftblk_chunk_count(rep) && !rep->raft.incomplete &&
	    rep->catchup.state == RAFTBLK_CATCHUP_OFF)
		s = raftblk_repair_blocks(rep, m->mend.chunk, le64_to_cpu(w->blocks) &
				 raftblk_chunk_blocks(rep, m->mend.chunk), false);
	if (!s || !s->want) {
		if (s)
			repair_free(rep, s);
		mend_answer(rep, m->from, m->ctx, m->mend.chunk, -EAGAIN);
		return;
	}
	s->mend_for = m->from;
	s->mend_ctx = m->ctx;
	s->source = le32_to_cpu(w->source);
	s->config_gen = rep->raft.config_gen;
	s->patience = 4 * raftblk_catchup_patience(rep);
	repair_ask_for(rep, s, s->want);
}

/* ---- lost blocks ---- */

/*
 * Another member has requested this chunk, but this disk could not read all of it.  Find out which
 * blocks are lost, so that they are left out when that member asks again.  The search has a slot of
 * its own.  The other slots may all be taken by repairs that wait for that same member.  If the
 * search waited for them, the two members could wait for each other.
 */
static void raftblk_repair_chunk(struct raftblk_replica *rep, u64 chunk)
{
	repair_begin(&rep->repair.slot[RAFTBLK_REPAIR_SLOTS], chunk,
		     raftblk_chunk_blocks(rep, chunk));
}

void raftblk_replica_chunk_served(struct raftblk_replica *rep, u64 now, u32 id,
				  const struct raftblk_chunk_diff *diff, int status)
{
	if (raftblk_serve_done(rep, now, id, diff, status))
		raftblk_repair_chunk(rep, rep->serve.slot[id].chunk);
}

void raftblk_repair_step(struct raftblk_replica *rep)
{
	struct raftblk_repair *s;

	if (rep->raft.incomplete || raftblk_catchup_drains(rep)) {
		repairs_void(rep);
		return;
	}
	raftblk_for_each(s, rep->repair.slot) {
		if (s->req.state == RAFTBLK_CHUNK_FREE)
			continue;
		repair_expire(rep, s);
		if (s->req.state != RAFTBLK_CHUNK_DONE)
			continue;
		/* Let the waiting reads go on.  After an error, they wait for the next repair. */
		if (!s->status)
			raftblk_broken_settled(rep, s);
		raftblk_broken_ended(rep, s->req.chunk);
		rep->repair.failed += raftblk_lost_tell(rep, s->req.chunk, s->gone);
		mend_answer(rep, s->mend_for, s->mend_ctx, s->req.chunk, s->status);
		repair_free(rep, s);
		rep->ini.busy = true;	/* a write or another chunk may wait for the slot */
	}
	if (!list_empty(&rep->ini.read.broken))
		raftblk_broken_step(rep);
	if (rep->lost.list.nr)
		raftblk_lost_step(rep);
}

/* ---- messages ---- */

bool raftblk_mended_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	if (!rep->owed[slot].mended.ctx)
		return false;
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_MENDED, slot);
	m->ctx = rep->owed[slot].mended.ctx;
	m->mend.chunk = rep->owed[slot].mended.chunk;
	m->status = rep->owed[slot].mended.status;
	rep->owed[slot].mended.ctx = 0;
	return true;
}

bool raftblk_repair_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	struct raftblk_wire_fetch *f = &rep->scratch.body.fetch;
	u32 i, b;

	if (!list_empty(&rep->ini.read.broken))
		note_unreached(rep, ready);
	for (i = 0; i < RAFTBLK_REPAIR_SLOTS; i++) {
		struct raftblk_repair *s = &rep->repair.slot[i];
		int slot;

		if (s->req.state != RAFTBLK_CHUNK_ASK || !raftblk_due(rep, s->req.ask_at))
			continue;
		slot = source_next(rep, s, ready);
		if (slot < 0)
			continue;
		if (!s->asked)
			raftblk_chunk_req_begin(rep, &s->req);
		s->req.until = raftblk_remind(rep, rep->now + raftblk_catchup_patience(rep));
		s->asked |= 1U << slot;
		raftblk_chunk_req_poll(rep, &s->req, slot, m);
		m->fetch.lost = true;
		m->fetch.urgent = true;	/* do not limit the rate */
		for (b = 0; b < RAFTBLK_CHUNK_BLOCKS; b++)
			f->hash[b] = cpu_to_le64(!(s->bad & (1ULL << b)));
		m->body = f;
		m->body_bytes = sizeof(*f);
		return true;
	}
	return false;
}

/*
 * A member has refused.  EIO means that it has lost at least one of the blocks, too.  It may have
 * the others, so ask for each block alone.  If there is only one, or if verify wants the blocks, do
 * not ask that member again.
 */
static void receive_refusal(struct raftblk_replica *rep, struct raftblk_repair *s, u32 slot,
			    const struct raftblk_msg *m)
{
	if (m->status == EIO && !s->mend_for && hweight64(s->bad) > 1) {
		s->rest = s->bad;
		repair_ask_for(rep, s, s->rest & -s->rest);
		return;
	}
	if (m->status == EIO)
		s->refused |= 1U << slot;
	if (m->from == s->req.peer || m->status == EIO)
		repair_ask_next(s, m->status == EIO ? rep->now :
				rep->now + rep->raft.params.heartbeat_ns);
}

static void raftblk_repair_receive(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_repair *s = raftblk_repair_find(rep, m->data.chunk);
	const struct raftblk_wire_data *d = m->body;

	if (!s || !raftblk_chunk_req_is_for(&s->req, m) || !(s->asked & (1U << slot)))
		return;
	if (m->status) {
		receive_refusal(rep, s, slot, m);
		return;
	}
	if (le64_to_cpu(d->differ) != s->bad || !raftblk_chunk_data_is_whole(rep, m))
		return;
	raftblk_chunk_req_take(rep, &s->req, m);
	s->req.after = m->index;
	s->req.until = rep->now + raftblk_catchup_patience(rep);
}

void raftblk_receive_data(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	if (rep->catchup.state == RAFTBLK_CATCHUP_FETCH)
		raftblk_fetch_receive(rep, m);
	else
		raftblk_repair_receive(rep, slot, m);
}

/* ---- entries that change a chunk ---- */

bool raftblk_repair_holds(const struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	const struct raftblk_repair *r;

	raftblk_for_each(r, rep->repair.slot)
		if (r->req.state != RAFTBLK_CHUNK_FREE && raftblk_chunk_req_holds(rep, &r->req, e))
			return true;
	return false;
}

/* Like raftblk_catchup_applying().  Of a chunk under repair, only the bad blocks are written. */
void raftblk_repair_applying(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index)
{
	struct raftblk_repair *r;

	raftblk_for_each(r, rep->repair.slot)
		if (r->bad &&
		    r->bad & raftblk_chunk_touched(rep, r->req.chunk, e->sector, e->nsect))
			r->req.need = max(r->req.need, index);
}

void raftblk_repair_applied(struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	struct raftblk_repair *s;

	raftblk_for_each(s, rep->repair.slot)
		if (s->req.state == RAFTBLK_CHUNK_READING)
			s->fresh |= raftblk_chunk_covered(rep, s->req.chunk, e->sector, e->nsect);
}

/* ---- own disk ---- */

/* May the answer be written now?  If it is too old, ask again. */
static bool repair_is_due(struct raftblk_replica *rep, struct raftblk_repair *s)
{
	if (!raftblk_chunk_req_is_due(rep, &s->req))
		return false;
	if (s->req.after < s->req.need) {
		s->req.drops++;
		repair_ask(rep, s);
		rep->ini.busy = true;
		return false;
	}
	return !raftblk_chunk_is_applying(rep, s->req.chunk);
}

static bool repair_may_write(struct raftblk_replica *rep, const struct raftblk_repair *s)
{
	u64 sector;
	u32 nsect = raftblk_chunk_span(rep, s->req.chunk, s->bad, &sector);

	return raftblk_switch_lets_write(rep, sector, nsect);
}

bool raftblk_repair_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	u32 i;

	for (i = 0; i < RAFTBLK_REPAIR_LOOKS; i++) {
		struct raftblk_repair *s = &rep->repair.slot[i];

		if (s->req.state == RAFTBLK_CHUNK_READ) {
			s->req.state = RAFTBLK_CHUNK_READING;
			s->fresh = 0;
			a->type = RAFTBLK_ACT_REPAIR_LOOK;
			raftblk_chunk_io_fill(rep, &a->io, i, s->req.chunk, NULL);
			a->io.differ = s->want;
			return true;
		}
		if (s->req.state != RAFTBLK_CHUNK_HAVE || !repair_is_due(rep, s))
			continue;
		if (rep->once && !repair_may_write(rep, s))
			continue;
		a->type = RAFTBLK_ACT_REPAIR_WRITE;
		raftblk_chunk_req_write(rep, &s->req, i, &a->io);
		return true;
	}
	return false;
}

/*
 * Return how long to ask other members for blocks.  The time is short if no request waits for the
 * blocks, because there will be another attempt.  It is also short if no member had them last time.
 */
static u64 repair_patience(struct raftblk_replica *rep, const struct raftblk_repair *s, u64 bad)
{
	bool gone = !(bad & ~raftblk_lost_at(&rep->lost.list, s->req.chunk).gone);

	return s->brief || gone ? 2 * raftblk_catchup_patience(rep) : rep->params.repair_ns;
}

void raftblk_replica_repair_looked(struct raftblk_replica *rep, u64 now, u32 id, u64 bad)
{
	struct raftblk_repair *s = &rep->repair.slot[id];

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_REPAIR_LOOK);
	if (s->req.state != RAFTBLK_CHUNK_READING)
		return;
	bad = raftblk_lost_looked(rep, s->req.chunk, s->want, bad & ~s->fresh);
	if (id == RAFTBLK_REPAIR_SLOTS) {
		repair_free(rep, s);
		if (bad)
			raftblk_lost_retry(rep);
		return;
	}
	if (!bad) {
		repair_done(rep, s, 0);
		return;
	}
	s->config_gen = rep->raft.config_gen;
	s->patience = repair_patience(rep, s, bad);
	repair_ask_for(rep, s, bad);
}

/* If the write fails, read repair goes on, because reads can use the data that has arrived. */
void raftblk_replica_repair_written(struct raftblk_replica *rep, u64 now, u32 id, int status)
{
	struct raftblk_repair *s = &rep->repair.slot[id];

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_REPAIR_WRITE);
	rep->repair.writes++;
	if (s->req.state != RAFTBLK_CHUNK_WRITING)
		return;
	if (status) {
		s->unwritten |= s->bad;
		if (hweight64(s->bad) == 1)	/* else some of them may have been written */
			raftblk_lost_unwritable(rep, s->req.chunk, s->bad);
	} else {
		raftblk_lost_forget(rep, s->req.chunk, s->bad);
	}
	if (s->mend_for) {
		if (!status)
			repair_tell(rep, s->req.chunk, s->bad, RAFTBLK_EVENT_MENDED);
		repair_done(rep, s, status);
		return;
	}
	if (status)
		rep->repair.failed += hweight64(s->bad);
	else
		rep->repair.blocks += hweight64(s->bad);
	repair_tell(rep, s->req.chunk, s->bad,
		    status ? RAFTBLK_EVENT_REPAIR_FAILED : RAFTBLK_EVENT_READ_REPAIRED);
	repair_settled(rep, s);
}
