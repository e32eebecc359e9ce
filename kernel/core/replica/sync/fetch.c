// SPDX-License-Identifier: GPL-2.0
/*
 * A member that is catching up: which chunks it fetches, from which member, and when it may write
 * them (rule 15).  The words are explained in catchup.h; see also "Tags" in
 * Documentation/internals/catch-up.md.
 */
#include "sync.h"

/* After this many refusals, entries that change the chunk no longer wait for it. */
#define REFUSALS_MAX	16
/* On a slow link, a request waits up to this many times as long as usual. */
#define PATIENCE_MAX	16
/*
 * Up to this many changed blocks of a chunk are fetched without a comparison.  More are often a
 * discard, which the source would have to read twice; see data_needs_hashes().
 */
#define UNREAD_MAX	(RAFTBLK_CHUNK_BLOCKS / 2)

/* ---- start and stop ---- */

static void fetch_free(struct raftblk_replica *rep, struct raftblk_fetch *f)
{
	raftblk_chunk_req_drop(rep, &f->req);
	f->req.state = RAFTBLK_CHUNK_FREE;
}

/* Begin with the first chunk of the first range that is left. */
void raftblk_fetch_start(struct raftblk_replica *rep)
{
	struct raftblk_catchup *c = &rep->catchup;

	if (!raftblk_chunk_count(rep))
		c->nr_todo = 0;
	c->list = (struct raftblk_chunk_list){
		.next = c->todo[0].from,
		.complete = !c->nr_todo,
		.until = RAFTBLK_NEVER,
	};
}

/* Return about how many blocks of the first range are left. */
u64 raftblk_fetch_left(const struct raftblk_replica *rep)
{
	const struct raftblk_catchup *c = &rep->catchup;
	const struct raftblk_fetch *f;
	u64 left = c->list.left;
	u32 i;

	for (i = 0; i < c->list.nr; i++)
		left += hweight64(c->list.item[i].blocks);
	raftblk_for_each(f, c->fetch)
		if (f->req.state != RAFTBLK_CHUNK_FREE)
			left += hweight64(f->blocks);
	return left;
}

/*
 * Drop all requests, except for chunks that are being read or written on this member's disk.
 * Return true if no request is left.
 */
bool raftblk_fetch_stop(struct raftblk_replica *rep)
{
	struct raftblk_catchup *c = &rep->catchup;
	bool idle = true;
	u32 i;

	c->first_pass = false;
	c->todo[0].from = raftblk_fetch_cursor(rep);
	raftblk_fetch_start(rep);
	for (i = 0; i < RAFTBLK_FETCH_SLOTS; i++) {
		if (raftblk_chunk_req_is_io(&c->fetch[i].req))
			idle = false;
		else
			fetch_free(rep, &c->fetch[i]);
	}
	return idle;
}

/* All chunks of the first range that are below the returned one are done. */
u64 raftblk_fetch_cursor(const struct raftblk_replica *rep)
{
	const struct raftblk_catchup *c = &rep->catchup;
	u64 cursor = c->list.nr ? c->list.item[0].chunk : c->list.next;
	const struct raftblk_fetch *f;

	raftblk_for_each(f, c->fetch)
		if (f->req.state != RAFTBLK_CHUNK_FREE)
			cursor = min(cursor, f->req.chunk);
	return cursor;
}

/*
 * Is everything fetched, and is the log applied up to the highest tag?  Before that, some chunks
 * may include newer entries than others.
 */
bool raftblk_fetch_is_done(const struct raftblk_replica *rep)
{
	const struct raftblk_catchup *c = &rep->catchup;

	return c->state == RAFTBLK_CATCHUP_FETCH && !c->nr_todo && rep->applied.index >= c->tag;
}

/* ---- sources ---- */

/*
 * Return the slot of the next possible source after member @id, or -1.  @mask: slots to choose
 * from.  A witness has no data, even if its log has every entry.
 */
int raftblk_source_next(const struct raftblk_replica *rep, u32 id, u32 mask)
{
	const struct raftblk_config *config = &rep->raft.config;
	int at = raftblk_config_find(config, id);
	u32 i;

	for (i = 1; i <= config->nr; i++) {
		u32 slot = (at + i + config->nr) % config->nr;

		if ((mask & (1U << slot)) && config->member[slot].id != rep->raft.id &&
		    raftblk_member_has_data(&config->member[slot]))
			return slot;
	}
	return -1;
}

/*
 * Choose the next member as source.  The first source is a follower, if there is one, because the
 * leader has enough to do.  Later, the leader is chosen when its turn comes.
 */
static void source_change(struct raftblk_replica *rep)
{
	int leader = raftblk_replica_leader_slot(rep), slot = -1;
	struct raftblk_catchup *c = &rep->catchup;
	u32 id;

	if (!c->source && leader >= 0)
		slot = raftblk_source_next(rep, 0, ~(1U << leader));
	if (slot < 0)
		slot = raftblk_source_next(rep, c->source, ~0U);
	id = slot < 0 ? 0 : rep->raft.config.member[slot].id;
	if (id == c->source)
		return;
	c->source = id;
	c->sources++;
	raftblk_replica_event(rep, RAFTBLK_EVENT_CATCHUP_SOURCE, id, 0);
}

/* ---- requests ---- */

/*
 * On a slow link, a single answer may take longer than the usual patience.  To ask again would only
 * fill the link with the same content.
 */
static u64 fetch_patience(const struct raftblk_replica *rep)
{
	u64 usual = raftblk_catchup_patience(rep);

	return min(max(usual, 2 * rep->catchup.gap), PATIENCE_MAX * usual);
}

static void fetch_ask(struct raftblk_replica *rep, struct raftblk_fetch *f, u64 at)
{
	f->req.state = RAFTBLK_CHUNK_ASK;
	f->req.ask_at = at;
	f->req.until = raftblk_remind(rep, at + fetch_patience(rep));
}

/*
 * Was the chunk never written here?  The version map shows that only if the data area was blank
 * when this member started.  Otherwise the map was read from disk, and may lack entries that were
 * applied after the last checkpoint.
 *
 * In the first pass, only entries after the boundary have been applied.  So a lower version came
 * with another chunk of the extent, or from a resize that has only assumed zeros.
 */
static bool chunk_is_blank(const struct raftblk_replica *rep, u64 chunk)
{
	u64 version = raftblk_vmap_chunk_version(rep->vmap, chunk);
	const struct raftblk_catchup *c = &rep->catchup;

	if (c->first_pass && rep->applied.volume_sectors == c->boundary.volume_sectors)
		return version <= c->boundary.index;
	return c->blank && !version;
}

/* Begin to fetch a chunk.  First read and hash this member's own blocks, if that can save work. */
static void fetch_begin(struct raftblk_replica *rep, struct raftblk_fetch *f)
{
	raftblk_chunk_req_begin(rep, &f->req);
	f->req.need = max(f->req.need, rep->raft.boundary.index);
	f->zeroed = chunk_is_blank(rep, f->req.chunk);
	memset(f->hash, 0, sizeof(f->hash));
	f->blank = 0;
	if (f->zeroed || f->unread)
		fetch_ask(rep, f, rep->now);
	else
		f->req.state = RAFTBLK_CHUNK_READ;
}

/* Return the request for this chunk, or NULL.  There is never more than one. */
static struct raftblk_fetch *fetch_find(struct raftblk_replica *rep, u64 chunk)
{
	struct raftblk_fetch *f;

	raftblk_for_each(f, rep->catchup.fetch)
		if (f->req.state != RAFTBLK_CHUNK_FREE && f->req.chunk == chunk)
			return f;
	return NULL;
}

static void slots_fill(struct raftblk_replica *rep)
{
	struct raftblk_catchup *c = &rep->catchup;
	u32 i;

	for (i = 0; i < RAFTBLK_FETCH_SLOTS && c->list.nr; i++) {
		struct raftblk_fetch *f = &c->fetch[i];

		if (f->req.state != RAFTBLK_CHUNK_FREE)
			continue;
		/*
		 * Wait if an older request for this chunk is left.  raftblk_fetch_stop() cannot
		 * drop a chunk that is being read or written.
		 */
		if (fetch_find(rep, c->list.item[0].chunk))
			return;
		f->req.chunk = c->list.item[0].chunk;
		f->blocks = c->list.item[0].blocks;
		f->unread = c->list.exact && hweight64(f->blocks) <= UNREAD_MAX;
		f->req.drops = 0;
		f->lost_at = 0;
		c->list.nr--;
		memmove(c->list.item, c->list.item + 1, c->list.nr * sizeof(c->list.item[0]));
		fetch_begin(rep, f);
	}
}

/* Begin the next range only when this one is complete, so that one cursor shows the progress. */
static void range_step(struct raftblk_replica *rep)
{
	struct raftblk_catchup *c = &rep->catchup;
	struct raftblk_fetch *f;

	if (!c->nr_todo || !c->list.complete || c->list.nr)
		return;
	raftblk_for_each(f, c->fetch)
		if (f->req.state != RAFTBLK_CHUNK_FREE)
			return;
	c->nr_todo--;
	memmove(c->todo, c->todo + 1, c->nr_todo * sizeof(c->todo[0]));
	raftblk_fetch_start(rep);
	rep->ini.busy = true;
}

static void questions_expire(struct raftblk_replica *rep)
{
	struct raftblk_catchup *c = &rep->catchup;
	bool silent = false;
	struct raftblk_fetch *f;

	raftblk_for_each(f, c->fetch) {
		if ((f->req.state == RAFTBLK_CHUNK_ASK || f->req.state == RAFTBLK_CHUNK_ASKED) &&
		    raftblk_due(rep, f->req.until)) {
			/* If drops is high, apply waits for the answer, but none may come. */
			f->req.drops = 0;
			silent |= f->req.state == RAFTBLK_CHUNK_ASK || f->req.peer == c->source;
			fetch_ask(rep, f, rep->now);
		}
	}
	if (raftblk_list_expire(rep) || silent)
		source_change(rep);
}

void raftblk_fetch_step(struct raftblk_replica *rep)
{
	struct raftblk_catchup *c = &rep->catchup;

	if (raftblk_replica_is_witness(rep))
		return;
	if (!c->source || raftblk_config_find(&rep->raft.config, c->source) < 0)
		source_change(rep);
	questions_expire(rep);
	raftblk_list_all(rep);
	slots_fill(rep);
	range_step(rep);
	raftblk_list_await(rep);
}

/* ---- messages ---- */

/* Choose another source, unless this one is only busy.  In both cases, ask again in a moment. */
u64 raftblk_source_refused(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	if (m->from == rep->catchup.source && m->status != EBUSY)
		source_change(rep);
	return rep->now + rep->raft.params.heartbeat_ns;
}

/*
 * An answer has come, so the source is alive.  Give it more time for the other requests, because on
 * a slow link their answers may wait behind this one.  But a request that is RAFTBLK_FETCH_SLOTS or
 * more requests older than the answered one gets no more time, because it is probably lost.
 */
static void source_heard(struct raftblk_replica *rep, const struct raftblk_msg *m)
{
	struct raftblk_catchup *c = &rep->catchup;
	struct raftblk_fetch *f;

	if (m->bytes) {
		c->gap = max(c->gap / 2, c->data_at ? rep->now - c->data_at : 0);
		c->data_at = rep->now;
	}
	raftblk_for_each(f, c->fetch)
		if (f->req.state == RAFTBLK_CHUNK_ASKED && f->req.peer == m->from &&
		    f->req.ctx + RAFTBLK_FETCH_SLOTS > m->ctx)
			f->req.until = raftblk_remind(rep, rep->now + fetch_patience(rep));
}

/*
 * Must this member read its blocks after all, and ask again?  It may have a block that the source
 * has lost.  And it must not write zeros over zeros, because that takes room in a thin pool.
 */
static bool data_needs_hashes(const struct raftblk_fetch *f, const struct raftblk_wire_data *d)
{
	return f->unread && (d->zero || d->lost);
}

/*
 * Return the blocks that both the source and this member have lost.  This member still has a block
 * if its disk can read it, and no entry that is missing here has changed it.  It also has a block
 * if an entry after the boundary, which it gets with the log, has written the whole block.
 */
static u64 data_lost(struct raftblk_replica *rep, const struct raftblk_fetch *f,
		     const struct raftblk_wire_data *d)
{
	u64 lost = le64_to_cpu(d->lost) & f->blocks & raftblk_chunk_blocks(rep, f->req.chunk);
	const struct raftblk_catchup *c = &rep->catchup;
	u32 i;

	if (lost)
		lost &= ~raftblk_chunk_rewritten(rep, f->req.chunk, rep->raft.boundary.index,
						 rep->apply.next - 1);
	if (raftblk_catchup_is_blind(rep))
		return lost;
	for (i = 0; i < RAFTBLK_CHUNK_BLOCKS; i++)
		if (le64_to_cpu(d->lost_index) <= c->todo[0].above && (f->zeroed || f->hash[i]))
			lost &= ~(1ULL << i);
	return lost;
}

/*
 * May the chunk be taken although the blocks in @lost are missing?
 *
 * At first it may not: this member asks others, and the source itself tries to repair its blocks.
 * But one bad block must not hold up the catch-up forever.  So after enough time to ask each member
 * twice, note the blocks as lost, and return true.  Return false if there is no room to note them.
 */
static bool data_will_do(struct raftblk_replica *rep, struct raftblk_fetch *f, u64 lost,
			 const struct raftblk_msg *m)
{
	const struct raftblk_wire_data *d = m->body;
	u64 news = lost & ~raftblk_lost_at(&rep->lost.list, f->req.chunk).blocks;
	u64 sector;
	u32 nsect;

	if (!lost)
		return true;
	if (!f->lost_at)
		f->lost_at = rep->now + 2 * rep->raft.config.nr * raftblk_catchup_patience(rep);
	if (rep->now < f->lost_at ||
	    !raftblk_lost_note(rep, f->req.chunk, lost, lost, le64_to_cpu(d->lost_index)))
		return false;
	if (news) {
		nsect = raftblk_chunk_span(rep, f->req.chunk, news, &sector);
		raftblk_replica_event3(rep, RAFTBLK_EVENT_BLOCKS_LOST, m->from, sector, nsect);
	}
	return true;
}

static void data_take(struct raftblk_replica *rep, struct raftblk_fetch *f, struct raftblk_msg *m)
{
	const struct raftblk_wire_data *d = m->body;
	struct raftblk_catchup *c = &rep->catchup;
	u64 version = le64_to_cpu(d->version);

	raftblk_chunk_req_take(rep, &f->req, m);
	f->blank &= ~(f->req.differ | le64_to_cpu(d->lost));
	c->bytes += m->bytes;
	c->tag = max(c->tag, m->index);
	/* Entries that any member has applied are committed, see raft_commit_known(). */
	raft_commit_seen(&rep->raft, max(m->index, version));
	raftblk_vmap_chunk_raise(rep->vmap, f->req.chunk, version);
}

/*
 * The source has refused, so ask again, unless another source was asked in the meantime.
 *
 * ESTALE means that the source has not applied entries yet that were applied to the chunk here.
 * Count that like an answer that was too old.  Otherwise the source would always be late if the
 * chunk is busy.  But do not let entries wait forever.
 */
static void receive_refusal(struct raftblk_replica *rep, struct raftblk_fetch *f,
			    const struct raftblk_msg *m)
{
	struct raftblk_chunk_req *q = &f->req;

	if (q->state != RAFTBLK_CHUNK_ASKED || q->peer != m->from)
		return;
	if (m->status == ESTALE || q->drops >= RAFTBLK_DROPS_MAX)
		q->drops = (q->drops + 1) % REFUSALS_MAX;
	fetch_ask(rep, f, raftblk_source_refused(rep, m));
}

void raftblk_fetch_receive(struct raftblk_replica *rep, struct raftblk_msg *m)
{
	const struct raftblk_wire_data *d = m->body;
	struct raftblk_fetch *f = fetch_find(rep, m->data.chunk);
	struct raftblk_catchup *c = &rep->catchup;
	u64 lost;

	source_heard(rep, m);
	if (!f || !raftblk_chunk_req_is_for(&f->req, m))
		return;
	if (m->status) {
		receive_refusal(rep, f, m);
		return;
	}
	/* A block that was left out by mistake would count as equal. */
	if (!raftblk_chunk_data_is_whole(rep, m) || m->data.skip & f->blocks)
		return;
	/*
	 * Wait until @m->term is on disk.  Otherwise this member could restart in an older term,
	 * and tell the leader of that term that everything up to the tag is committed.  That leader
	 * may have other entries at these indices, and would take those for committed.
	 */
	if (!raft_term_seen(&rep->raft, rep->now, m->term)) {
		fetch_ask(rep, f, rep->now + rep->raft.params.heartbeat_ns);
		return;
	}
	if (m->index < f->req.need) {
		c->dropped++;
		f->req.drops++;
		fetch_begin(rep, f);
		return;
	}
	if (data_needs_hashes(f, d)) {
		f->unread = false;
		fetch_begin(rep, f);
		return;
	}
	f->req.drops = 0;
	lost = data_lost(rep, f, d);
	if (!data_will_do(rep, f, lost, m)) {
		if (f->req.state == RAFTBLK_CHUNK_ASKED && f->req.peer == m->from)
			fetch_ask(rep, f, raftblk_source_refused(rep, m) +
				  raftblk_catchup_patience(rep));
		return;
	}
	f->lost = lost;
	data_take(rep, f, m);
}

bool raftblk_fetch_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	struct raftblk_catchup *c = &rep->catchup;
	int slot = raftblk_config_find(&rep->raft.config, c->source);
	struct raftblk_fetch *f;
	u32 i;

	if (c->state != RAFTBLK_CATCHUP_FETCH || slot < 0 || !(ready & (1U << slot)))
		return false;
	if (raftblk_list_poll(rep, slot, m))
		return true;
	raftblk_for_each(f, c->fetch) {
		if (f->req.state != RAFTBLK_CHUNK_ASK || !raftblk_due(rep, f->req.ask_at))
			continue;
		raftblk_chunk_req_poll(rep, &f->req, slot, m);
		m->fetch.skip = raftblk_chunk_blocks(rep, f->req.chunk) & ~f->blocks;
		m->fetch.urgent = f->req.drops >= RAFTBLK_DROPS_MAX;
		if (f->zeroed)
			return true;
		for (i = 0; i < RAFTBLK_CHUNK_BLOCKS; i++)
			rep->scratch.body.fetch.hash[i] = cpu_to_le64(f->hash[i]);
		m->body = &rep->scratch.body.fetch;
		m->body_bytes = sizeof(rep->scratch.body.fetch);
		return true;
	}
	return false;
}

/* ---- this member's disk ---- */

static void fetch_done(struct raftblk_replica *rep, struct raftblk_fetch *f)
{
	raftblk_lost_forget(rep, f->req.chunk, f->blocks & ~f->lost);
	fetch_free(rep, f);
	rep->catchup.done += hweight64(f->blocks);
	raftblk_rate_note(&rep->catchup.rate, rep->now,
			  hweight64(f->blocks) * RAFTBLK_BLOCK_SECTORS * 512);
	rep->ini.busy = true;
}

bool raftblk_fetch_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	u32 i;

	if (rep->catchup.state != RAFTBLK_CATCHUP_FETCH)
		return false;
	for (i = 0; i < RAFTBLK_FETCH_SLOTS; i++) {
		struct raftblk_fetch *f = &rep->catchup.fetch[i];

		if (f->req.state == RAFTBLK_CHUNK_READ) {
			f->req.state = RAFTBLK_CHUNK_READING;
			a->type = RAFTBLK_ACT_CHUNK_READ;
			raftblk_chunk_io_fill(rep, &a->io, i, f->req.chunk, f->hash);
			a->io.differ = f->blocks & raftblk_chunk_blocks(rep, f->req.chunk) &
				       ~raftblk_lost_at(&rep->lost.list, f->req.chunk).blocks;
			return true;
		}
		if (f->req.state != RAFTBLK_CHUNK_HAVE ||
		    raftblk_chunk_is_applying(rep, f->req.chunk))
			continue;
		if (!f->req.differ && !f->blank) {
			fetch_done(rep, f);
			continue;
		}
		a->type = RAFTBLK_ACT_CHUNK_WRITE;
		raftblk_chunk_req_write(rep, &f->req, i, &a->io);
		a->io.blank = f->blank;
		return true;
	}
	return false;
}

void raftblk_replica_chunk_read(struct raftblk_replica *rep, u64 now, u32 id, u64 zeros)
{
	struct raftblk_fetch *f = &rep->catchup.fetch[id];

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_CHUNK_READ);
	if (f->req.state != RAFTBLK_CHUNK_READING)
		return;
	f->blank = zeros;
	if (rep->catchup.state == RAFTBLK_CATCHUP_FETCH)
		fetch_ask(rep, f, now);
	else
		fetch_free(rep, f);
}

void raftblk_replica_chunk_written(struct raftblk_replica *rep, u64 now, u32 id, int status)
{
	struct raftblk_fetch *f = &rep->catchup.fetch[id];

	raftblk_disk_ended(rep, now, RAFTBLK_ACT_CHUNK_WRITE);
	rep->catchup.writes++;
	if (f->req.state != RAFTBLK_CHUNK_WRITING)
		return;
	if (status)
		raftblk_replica_fault(rep, status);
	fetch_done(rep, f);
}
