// SPDX-License-Identifier: GPL-2.0
/*
 * What a complete member does for others: it sends them chunks for catch-up and repair, and hashes
 * for verify.  The words are explained in catchup.h.
 *
 * It remembers only the requests that it is working on.  So the requester can go on with another
 * source at any time.
 */
#include "sync.h"

/* All slots from serve_end on are free. */
#define for_each_serve(s, rep) \
	for ((s) = (rep)->serve.slot; (s) < (rep)->serve.slot + (rep)->serve.end; (s)++)

static void serve_free(struct raftblk_replica *rep, struct raftblk_serve *s)
{
	rep->ops.put(s->diff.payload);
	s->diff.payload = NULL;
	s->state = RAFTBLK_SERVE_FREE;
}

void raftblk_serve_exit(struct raftblk_replica *rep)
{
	struct raftblk_serve *s;

	raftblk_for_each(s, rep->serve.slot)
		rep->ops.put(s->diff.payload);
}

bool raftblk_serve_is_idle(const struct raftblk_replica *rep)
{
	const struct raftblk_serve *s;

	for_each_serve(s, rep)
		if (s->state == RAFTBLK_SERVE_READING)
			return false;
	return true;
}

/*
 * A catch-up can last for hours, and must not slow down the log.  Only a repair, a verify and an
 * urgent request make apply hurry.
 */
static bool is_background(const struct raftblk_serve *s)
{
	return !s->urgent && !s->repair;
}

bool raftblk_serve_is_awaited(const struct raftblk_replica *rep)
{
	const struct raftblk_serve *s;

	for_each_serve(s, rep)
		if (s->state != RAFTBLK_SERVE_FREE && !is_background(s))
			return true;
	return false;
}

/* ---- requests ---- */

static void serve_refuse(struct raftblk_serve *s, int status)
{
	s->status = status;
	s->state = RAFTBLK_SERVE_READY;
}

/*
 * Find a slot for this request.  If the same peer has an older request of this kind for this chunk
 * that still waits, take its slot, because the peer no longer needs that answer.  Return NULL if
 * this request is being answered already, or if all slots are taken.
 */
static struct raftblk_serve *serve_find(struct raftblk_replica *rep, u32 peer, u64 ctx, u64 chunk,
					bool exact)
{
	struct raftblk_serve *place = NULL;
	struct raftblk_serve *s;

	raftblk_for_each(s, rep->serve.slot) {
		if (s->state == RAFTBLK_SERVE_FREE)
			place = place ?: s;
		else if (s->state != RAFTBLK_SERVE_LATE && s->peer == peer && s->ctx == ctx)
			return NULL;
	}
	raftblk_for_each(s, rep->serve.slot) {
		if (s->state == RAFTBLK_SERVE_WAITING && s->peer == peer && s->chunk == chunk &&
		    s->exact == exact)
			place = s;
	}
	return place;
}

static void serve_begin(struct raftblk_replica *rep, struct raftblk_serve *s, u32 peer, u64 ctx,
			u64 chunk)
{
	memset(s, 0, sizeof(*s));
	s->state = RAFTBLK_SERVE_WAITING;
	s->peer = peer;
	s->ctx = ctx;
	s->chunk = chunk;
	rep->serve.end = max_t(u32, rep->serve.end, s - rep->serve.slot + 1);
	/* Refuse the request before the requester gives up, so that it learns the reason. */
	s->until = rep->now + raftblk_catchup_patience(rep) / 2;
}

/* is_past() searches at most this many entries. */
#define PAST_MAX	4096

/*
 * Is there an entry after @index that touches the chunk, and is being applied or is applied
 * already?  If it would take long to find out, return true.
 */
static bool is_past(struct raftblk_replica *rep, u64 chunk, u64 index)
{
	const struct raftblk_entry *e;
	u64 i;

	if (raftblk_vmap_chunk_version(rep->vmap, chunk) <= index)
		return false;
	if (rep->apply.next - 1 > index + PAST_MAX)
		return true;
	for (i = rep->apply.next - 1; i > index; i--) {
		e = raftblk_log_entry(&rep->log, i);
		if (!e || (raftblk_entry_is_data(e) && raftblk_chunk_overlaps(rep, chunk, e)))
			return true;
	}
	return false;
}

/*
 * For verify: answer @peer with the hashes of all blocks of the chunk, as they are after entry
 * @index.  The answer is -EAGAIN if a later entry may have been applied to the chunk already,
 * perhaps before the last restart.  Return false if there is no slot or no such chunk.
 */
bool raftblk_serve_hash(struct raftblk_replica *rep, u32 peer, u64 ctx, u64 chunk, u64 index)
{
	struct raftblk_serve *s = serve_find(rep, peer, ctx, chunk, true);

	if (!s || chunk >= raftblk_chunk_count(rep))
		return false;
	serve_begin(rep, s, peer, ctx, chunk);
	s->exact = true;
	s->need = index;
	s->urgent = true;	/* the leader has limited the rate already */
	if (index < raftblk_replay_end(rep) || is_past(rep, chunk, index))
		serve_refuse(s, -EAGAIN);
	return true;
}

void raftblk_receive_fetch(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_serve *s = serve_find(rep, m->from, m->ctx, m->fetch.chunk, false);
	const struct raftblk_wire_fetch *f = m->body;
	u32 i;

	if (!s || m->fetch.chunk >= raftblk_chunk_count(rep))
		return;
	serve_begin(rep, s, m->from, m->ctx, m->fetch.chunk);
	s->skip = m->fetch.skip;
	s->repair = m->fetch.lost;
	/*
	 * Before the last restart, this member may have applied entries that it has not applied
	 * again yet.  The data area includes them, but the tag would not.  For a repair, apply them
	 * first.  Otherwise the requester could show their data to users before it has the entries.
	 */
	s->need = s->repair ? max(m->index, raftblk_replay_end(rep)) : m->index;
	s->urgent = m->fetch.urgent;
	s->zeroed = !f;
	for (i = 0; !s->zeroed && i < RAFTBLK_CHUNK_BLOCKS; i++)
		s->hash[i] = le64_to_cpu(f->hash[i]);
}

/* A comparison goes forwards, and this member may have missed its beginning. */
void raftblk_receive_verify_req(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	if (!m->verify.chunk || !rep->serve.compared || m->verify.chunk + 1 < rep->serve.compared)
		raftblk_ckpt_wish(rep, RAFTBLK_WISH_SCRUB);
	rep->serve.compared = m->verify.chunk + 1;
	raftblk_serve_hash(rep, m->from, m->ctx, m->verify.chunk, m->index);
}

/* ---- reading ---- */

/* Has apply begun with every entry that the answer must include? */
static bool serve_is_possible(const struct raftblk_replica *rep, const struct raftblk_serve *s)
{
	return s->need < rep->apply.next;
}

static bool serve_is_before(const struct raftblk_serve *a, const struct raftblk_serve *b)
{
	if (!b || a->urgent != b->urgent)
		return !b || a->urgent;
	return a->until < b->until;
}

/*
 * Return the oldest request that can be answered now.  Urgent ones come first.  Do not read a chunk
 * while its bad blocks are being searched, because each read may take the disk half a minute.
 */
static struct raftblk_serve *serve_waiting(struct raftblk_replica *rep)
{
	const struct raftblk_chunk_req *search = &rep->repair.slot[RAFTBLK_REPAIR_SLOTS].req;
	struct raftblk_serve *best = NULL;
	struct raftblk_serve *s;

	for_each_serve(s, rep) {
		if (s->state == RAFTBLK_SERVE_WAITING && serve_is_possible(rep, s) &&
		    (search->state == RAFTBLK_CHUNK_FREE || search->chunk != s->chunk) &&
		    serve_is_before(s, best))
			best = s;
	}
	return best;
}

static void serve_expire(struct raftblk_replica *rep, struct raftblk_serve *s)
{
	if (s->state == RAFTBLK_SERVE_READY && raftblk_due(rep, s->until))
		serve_free(rep, s);
	else if (!raftblk_may_serve(rep) &&
		 (s->state == RAFTBLK_SERVE_WAITING || s->state == RAFTBLK_SERVE_HOLD))
		serve_refuse(s, -EAGAIN);
	else if (s->state == RAFTBLK_SERVE_WAITING && raftblk_due(rep, s->until))
		serve_refuse(s, rep->raft.stuck.disk ? -EAGAIN :
				serve_is_possible(rep, s) ? -EBUSY : -ESTALE);
	else if (s->state == RAFTBLK_SERVE_READING && raftblk_due(rep, s->until))
		s->state = RAFTBLK_SERVE_LATE;
	else
		return;
	if (s->state == RAFTBLK_SERVE_READY)
		s->until = raftblk_remind(rep, rep->now + raftblk_catchup_patience(rep));
}

void raftblk_serve_step(struct raftblk_replica *rep)
{
	struct raftblk_serve *s;
	u32 *end = &rep->serve.end;
	u32 busy = 0, late = 0;

	while (*end && rep->serve.slot[*end - 1].state == RAFTBLK_SERVE_FREE)
		--*end;
	for_each_serve(s, rep) {
		serve_expire(rep, s);
		/* This outlasts the gaps between the requests of a slow member. */
		if (s->state != RAFTBLK_SERVE_FREE && is_background(s))
			raftblk_apply_keep_up(rep);
		busy += s->state == RAFTBLK_SERVE_HOLD || s->state == RAFTBLK_SERVE_READING;
		late += s->state == RAFTBLK_SERVE_LATE;
	}
	if (rep->raft.stuck.disk)
		busy += late;
	while (busy++ < RAFTBLK_SERVE_READS) {
		s = serve_waiting(rep);
		/* Only urgent requests ignore the rate, because I/O may wait for their answers. */
		if (!s || (!s->urgent && !raftblk_serve_has_turn(rep)))
			return;
		s->state = RAFTBLK_SERVE_HOLD;
		if (!s->exact)
			raftblk_serve_pace(rep, s->chunk, s->skip);
	}
}

/* Return the blocks that the requester wants to repair. */
static u64 blocks_to_mend(const struct raftblk_replica *rep, const struct raftblk_serve *s)
{
	u64 blocks = raftblk_chunk_blocks(rep, s->chunk);
	u32 i;

	for (i = 0; i < RAFTBLK_CHUNK_BLOCKS; i++)
		if (s->hash[i])
			blocks &= ~(1ULL << i);
	return blocks;
}

/*
 * Return the blocks to read: those that were asked for, unless they are lost.  But for a repair,
 * read lost blocks too, because the disk may be able to read them again.
 */
static u64 serve_blocks(struct raftblk_replica *rep, struct raftblk_serve *s)
{
	const struct raftblk_lost_chunk lost = raftblk_lost_at(&rep->lost.list, s->chunk);

	if (s->repair)
		return blocks_to_mend(rep, s);
	s->lost = lost.blocks & ~s->skip;
	s->lost_index = lost.index;
	return raftblk_chunk_blocks(rep, s->chunk) & ~s->skip & ~s->lost;
}

/*
 * Read a chunk.  The data must include all entries up to one index, and none after it.  Otherwise
 * the requester could not tell which entries the data includes.  So all entries before apply.next
 * that change the chunk are written first, and later ones wait until the chunk is read.
 */
bool raftblk_serve_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	u32 i;

	for (i = 0; i < rep->serve.end; i++) {
		struct raftblk_serve *s = &rep->serve.slot[i];

		if (s->state != RAFTBLK_SERVE_HOLD || raftblk_chunk_is_applying(rep, s->chunk))
			continue;
		if (s->repair &&
		    raftblk_lost_at(&rep->lost.list, s->chunk).stale & blocks_to_mend(rep, s)) {
			s->until = rep->now + raftblk_catchup_patience(rep);
			serve_refuse(s, -EIO);
			rep->ini.busy = true;
			continue;
		}
		s->state = RAFTBLK_SERVE_READING;
		s->until = raftblk_remind(rep, rep->now + RAFTBLK_DISK_PATIENCE(rep));
		s->tag = rep->apply.next - 1;
		s->version = raftblk_vmap_chunk_version(rep->vmap, s->chunk);
		a->type = s->exact ? RAFTBLK_ACT_CHUNK_HASH : RAFTBLK_ACT_CHUNK_SERVE;
		raftblk_chunk_io_fill(rep, &a->io, i, s->chunk, s->hash);
		a->io.zeroed = s->zeroed;
		a->io.differ = serve_blocks(rep, s);
		return true;
	}
	return false;
}

bool raftblk_serve_holds(const struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	const struct raftblk_serve *s;

	for_each_serve(s, rep) {
		if ((s->state == RAFTBLK_SERVE_HOLD || s->state == RAFTBLK_SERVE_READING ||
		     (s->state == RAFTBLK_SERVE_WAITING && s->exact &&
		      serve_is_possible(rep, s))) &&
		    raftblk_chunk_overlaps(rep, s->chunk, e))
			return true;
	}
	return false;
}

/* See raftblk_replica_chunk_served().  Return true if the unreadable blocks have to be found. */
bool raftblk_serve_done(struct raftblk_replica *rep, u64 now, u32 id,
			const struct raftblk_chunk_diff *diff, int status)
{
	struct raftblk_serve *s = &rep->serve.slot[id];

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_CHUNK_SERVE);
	s->until = now + raftblk_catchup_patience(rep);
	if (s->exact && s->lost)
		raftblk_lost_retry(rep);
	if (status == -ENOMEM) {
		serve_refuse(s, -EAGAIN);
		return false;
	}
	if (status) {
		serve_refuse(s, s->exact ? -EAGAIN : -EIO);
		/*
		 * Find out which blocks are unreadable.  Then this member asks others for them.  Do
		 * not do so if this request is itself such a question (repair).  Otherwise two
		 * members that cannot read the same block could make each other search forever.
		 */
		return !s->repair;
	}
	s->diff = *diff;
	/* If the read is late, entries may have changed the chunk in the meantime. */
	serve_refuse(s, s->state == RAFTBLK_SERVE_LATE ? -EAGAIN : 0);
	return false;
}

/* ---- answers ---- */

static void put_data(struct raftblk_replica *rep, struct raftblk_serve *s, struct raftblk_msg *m)
{
	struct raftblk_wire_data *d = &rep->scratch.body.data;

	m->data.chunk = s->chunk;
	m->data.skip = s->skip;
	if (s->status)
		return;
	*d = (struct raftblk_wire_data){
		.version = cpu_to_le64(s->version),
		.differ = cpu_to_le64(s->diff.differ),
		.zero = cpu_to_le64(s->diff.zero),
		.crc = cpu_to_le32(s->diff.crc),
		.lost = cpu_to_le64(s->lost),
		.lost_index = cpu_to_le64(s->lost_index),
	};
	m->index = s->tag;
	m->body = d;
	m->body_bytes = sizeof(*d);
	m->bytes = s->diff.bytes;
	m->payload = s->diff.payload;	/* the caller takes over the reference */
	s->diff.payload = NULL;
}

static void put_hashes(struct raftblk_replica *rep, struct raftblk_serve *s, struct raftblk_msg *m)
{
	struct raftblk_wire_fetch *f = &rep->scratch.body.fetch;
	u32 i;

	m->verify.chunk = s->chunk;
	m->index = s->need;
	if (s->status)
		return;
	for (i = 0; i < RAFTBLK_CHUNK_BLOCKS; i++)
		f->hash[i] = cpu_to_le64(s->hash[i]);
	m->body = f;
	m->body_bytes = sizeof(*f);
}

/* Hand the answers for this member's own verify to @take, without a message. */
void raftblk_serve_self(struct raftblk_replica *rep,
			void (*take)(struct raftblk_replica *rep, const struct raftblk_serve *s))
{
	struct raftblk_serve *s;

	for_each_serve(s, rep) {
		if (s->state != RAFTBLK_SERVE_READY || s->peer != rep->raft.id)
			continue;
		take(rep, s);
		serve_free(rep, s);
	}
}

bool raftblk_serve_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	struct raftblk_serve *s;
	int slot;

	for_each_serve(s, rep) {
		if (s->state != RAFTBLK_SERVE_READY)
			continue;
		slot = raftblk_config_find(&rep->raft.config, s->peer);
		if (slot < 0 || !(ready & (1U << (s->exact ? slot : 16 + slot))))
			continue;
		raftblk_replica_msg(rep, m, s->exact ? RAFTBLK_MSG_VERIFY_RESP : RAFTBLK_MSG_DATA,
				    slot);
		m->ctx = s->ctx;
		m->status = -s->status;
		if (s->exact)
			put_hashes(rep, s, m);
		else
			put_data(rep, s, m);
		serve_free(rep, s);
		/* Another request may wait for this slot. */
		rep->ini.busy = true;
		return true;
	}
	return false;
}
