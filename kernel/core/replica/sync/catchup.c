// SPDX-License-Identifier: GPL-2.0
/*
 * Catching up by extents: how it begins, its boundary, and how it ends.  Chunks are fetched in
 * fetch.c, and sent to others in serve.c.  The words are explained in catchup.h.
 */
#include "sync.h"

/* The progress is saved every SAVE_FACTOR * params.idle_ckpt_ns. */
#define SAVE_FACTOR	8

/* ---- ranges to fetch ---- */

static u32 todo_count(const struct raftblk_range *todo)
{
	u32 nr = 0;

	while (nr < RAFTBLK_TODO_RANGES && todo[nr].to)
		nr++;
	return nr;
}

/*
 * Add a range of chunks that lack the changes after entry @above.  If the range begins where the
 * last one ends, merge the two, and keep the last one's index, which is lower.  But never merge a
 * range with the first one.  That has the lowest index, so finished chunks would be fetched again.
 */
static void todo_add(struct raftblk_catchup *c, u64 from, u64 to, u64 above)
{
	struct raftblk_range *last = &c->todo[c->nr_todo - 1];

	if (from == to)
		return;
	if (c->nr_todo > 1 && last->to == from)
		last->to = to;
	else
		c->todo[c->nr_todo++] = (struct raftblk_range){ from, to, above };
}

/*
 * There is a new boundary.  If this member was catching up already, the ranges that are left come
 * first, because they lack the oldest changes.  All other chunks are finished, and entries were
 * applied to them since.  So they lack only changes after the last applied entry, and are added as
 * new ranges with its index.  In this way, a member that always falls behind again still completes.
 *
 * Think of the chunks as a circle, in which the first one follows the last one.  Each range begins
 * where the one before it ends.  todo_add() merges all ranges behind the first one, except across
 * the end of the volume.  So there are at most three: the first one, and the rest in two parts.
 */
static void todo_renew(struct raftblk_catchup *c, const struct raftblk_ckpt *ckpt)
{
	u64 from = 0, to;

	memcpy(c->todo, ckpt->todo, sizeof(c->todo));
	c->nr_todo = todo_count(c->todo);
	if (!c->nr_todo) {
		c->todo[c->nr_todo++] =
			(struct raftblk_range){ 0, RAFTBLK_CHUNK_END, ckpt->applied.index };
		return;
	}
	if (c->todo[c->nr_todo - 1].to != RAFTBLK_CHUNK_END)
		from = c->todo[c->nr_todo - 1].to;
	to = c->todo[0].from;
	if (from > to) {
		todo_add(c, from, RAFTBLK_CHUNK_END, ckpt->applied.index);
		from = 0;
	}
	todo_add(c, from, to, ckpt->applied.index);
}

/* ---- start and stop ---- */

void raftblk_catchup_init(struct raftblk_replica *rep)
{
	const struct raftblk_ckpt *ckpt = &rep->ckpt;
	struct raftblk_catchup *c = &rep->catchup;

	if (!(ckpt->flags & RAFTBLK_CKPT_F_INCOMPLETE)) {
		/* If no entry was ever durable here, the data area was never written (rule 11). */
		c->blank = !ckpt->applied.index && !rep->log.last && !rep->raft.proof.index;
		return;
	}
	raft_incomplete(&rep->raft, rep->now, ckpt->boundary);
	/*
	 * Entries up to the highest tag and the newest version are committed, because a member has
	 * applied them.  Tell the leader, because after a restart of all members perhaps nobody
	 * else knows it.  The leader could not commit these entries again, because this member's
	 * acknowledgements do not count.  So the source would not apply them.  Its chunks would
	 * stay older than the versions here, and this member would refuse them forever.
	 */
	raft_commit_seen(&rep->raft, max(ckpt->tag_index, raftblk_vmap_newest(rep->vmap)));
	c->state = RAFTBLK_CATCHUP_FETCH;
	memcpy(c->todo, ckpt->todo, sizeof(c->todo));
	c->nr_todo = todo_count(c->todo);
	c->tag = ckpt->tag_index;
	raftblk_rate_begin(&c->rate, rep->now);
	raftblk_fetch_start(rep);
}

void raftblk_catchup_exit(struct raftblk_replica *rep)
{
	struct raftblk_fetch *f;

	raftblk_for_each(f, rep->catchup.fetch)
		rep->ops.put(f->req.payload);
}

/* ---- the boundary ---- */

static bool wants_boundary(const struct raftblk_replica *rep)
{
	return rep->raft.follow.behind && rep->raft.role == RAFT_FOLLOWER &&
	       !raftblk_catchup_drains(rep);
}

/*
 * Is the boundary still valid: is the leader the same, and does its log lack entries needed here?
 *
 * Also return false if this member has just learnt that it has lost entries (save.urgent).  Then a
 * checkpoint must note the loss before anything else happens.  But with a boundary, the checkpoint
 * would wait until the present batch is applied, and the batch would wait for the checkpoint.
 */
static bool boundary_is_current(struct raftblk_replica *rep)
{
	const struct raftblk_catchup *c = &rep->catchup;
	struct raft *r = &rep->raft;

	return !rep->save.urgent && r->role == RAFT_FOLLOWER && r->leader == c->leader &&
	       r->term == c->term && r->follow.behind &&
	       !raft_boundary_known(r, c->boundary.index, c->boundary.term);
}

void raftblk_receive_boundary(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	const struct raftblk_wire_boundary *b = m->body;
	struct raftblk_catchup *c = &rep->catchup;
	struct raft *r = &rep->raft;
	enum raftblk_doubt doubt;

	if (m->status || !c->ask_ctx || m->ctx != c->ask_ctx || !wants_boundary(rep) ||
	    m->from != r->leader || m->term != r->term)
		return;
	c->ask_ctx = 0;
	/*
	 * If this log has the entry at the boundary, keep the log.  The leader may believe that
	 * this member is behind only because acknowledgements are still on their way.  The leader
	 * will count them, so the acknowledged entries must stay here.
	 */
	if (raft_boundary_known(r, m->index, m->log_term)) {
		raft_not_behind(r);
		return;
	}
	/*
	 * Wait until @m->term is on disk.  Otherwise this member could follow a deposed leader
	 * after a restart, and tell it that the boundary is committed.  That leader may have a
	 * different entry at this index, and would take its own entry for committed.
	 */
	if (!raft_term_seen(r, rep->now, m->term))
		return;
	if (raftblk_config_decode(&rep->scratch.config, &b->config))
		return;
	doubt = raftblk_sections_unpack(rep, m, &c->boundary.sections);
	if (doubt) {
		raftblk_replica_event(rep, RAFTBLK_EVENT_REFUSED, m->from, doubt);
		return;
	}
	raftblk_feature_need(rep, raftblk_sections_features(&c->boundary.sections));
	c->boundary.config = rep->scratch.config;
	c->boundary.config.index = le64_to_cpu(b->config_index);
	/* The configuration that this member was told when it joined may be newer. */
	if (rep->applied.config.index > c->boundary.config.index)
		c->boundary.config = rep->applied.config;
	c->leader = m->from;
	c->term = m->term;
	c->boundary.index = m->index;
	c->boundary.term = m->log_term;
	c->boundary.owner.node = le32_to_cpu(b->owner_node);
	c->boundary.owner.token = le64_to_cpu(b->owner_token);
	/* The size that this member was told when it joined may be newer, too. */
	c->boundary.volume_sectors = max(rep->applied.volume_sectors,
					 le64_to_cpu(b->volume_sectors));
	if (!raftblk_has_room(rep, c->boundary.volume_sectors)) {
		raftblk_replica_fault(rep, -ENOSPC);
		return;
	}
	c->state = RAFTBLK_CATCHUP_DRAIN;
	raftblk_fetch_stop(rep);
}

/* ---- beginning ---- */

/* Does a boundary wait for the catch-up to begin?  Give it up if it is no longer valid. */
bool raftblk_catchup_is_due(struct raftblk_replica *rep)
{
	struct raftblk_catchup *c = &rep->catchup;

	if (c->state == RAFTBLK_CATCHUP_DRAIN && !boundary_is_current(rep))
		c->state = rep->raft.incomplete ? RAFTBLK_CATCHUP_FETCH : RAFTBLK_CATCHUP_OFF;
	return c->state == RAFTBLK_CATCHUP_DRAIN;
}

/*
 * Begin to catch up, with a checkpoint that says so.  The checkpoint has to be on disk before the
 * first block is overwritten, and before the log is emptied (rule 16).  The checkpoint may reach
 * the disk at any time from now on, and after a crash this member would have an empty log.  So from
 * now on, nobody counts its acknowledgements, because it could lose the entries.
 */
void raftblk_catchup_begin(struct raftblk_replica *rep, struct raftblk_ckpt *ckpt)
{
	struct raftblk_catchup *c = &rep->catchup;

	if (!rep->raft.incomplete)
		c->tag = 0;
	todo_renew(c, ckpt);
	raft_incomplete(&rep->raft, rep->now,
			(struct raftblk_point){ c->boundary.index, c->boundary.term });
	/* The log may have lost entries whose versions are here, see raftblk_catchup_init(). */
	raft_commit_seen(&rep->raft, raftblk_vmap_newest(rep->vmap));
	c->first_pass = c->blank && !raftblk_vmap_newest(rep->vmap);
	c->done = 0;
	c->bytes = 0;
	c->data_at = 0;
	c->gap = 0;
	raftblk_rate_begin(&c->rate, rep->now);
	c->state = RAFTBLK_CATCHUP_BEGIN;
	raftblk_fetch_start(rep);
	raftblk_catchup_ckpt_fill(rep, ckpt);
	ckpt->applied = c->boundary;
	ckpt->durable = rep->raft.boundary;
	ckpt->durable_pos = rep->log.tail_pos;
	ckpt->replay_pos = rep->log.tail_pos;
	ckpt->retain_pos = rep->log.tail_pos;
	ckpt->replay_prev_crc = rep->log.tail_crc;
	ckpt->retain_prev_crc = rep->log.tail_crc;
}

/* The log has begun again after the boundary, so chunks may be fetched. */
void raftblk_catchup_begun(struct raftblk_replica *rep)
{
	struct raftblk_catchup *c = &rep->catchup;

	c->state = RAFTBLK_CATCHUP_FETCH;
	c->ask_at = rep->now + RAFTBLK_ASK_NS;
	c->saved_at = rep->now;
	raftblk_replica_event(rep, RAFTBLK_EVENT_CATCHUP_BEGIN, 0, c->boundary.index);
}

/* ---- checkpoints during the catch-up, and the one that ends it ---- */

void raftblk_catchup_ckpt_fill(struct raftblk_replica *rep, struct raftblk_ckpt *ckpt)
{
	struct raftblk_catchup *c = &rep->catchup;
	bool incomplete = rep->raft.incomplete && !raftblk_fetch_is_done(rep);
	u64 cursor = raftblk_fetch_cursor(rep);
	u32 done;

	c->saved_at = rep->now;
	ckpt->flags &= ~RAFTBLK_CKPT_F_INCOMPLETE;
	if (incomplete)
		ckpt->flags |= RAFTBLK_CKPT_F_INCOMPLETE;
	ckpt->boundary = incomplete ? rep->raft.boundary : (struct raftblk_point){ };
	ckpt->tag_index = incomplete ? c->tag : 0;
	memset(ckpt->todo, 0, sizeof(ckpt->todo));
	if (!incomplete || !c->nr_todo)
		return;
	/* Leave out the first range if its last chunk has just been completed. */
	done = cursor >= c->todo[0].to;
	memcpy(ckpt->todo, c->todo + done, (c->nr_todo - done) * sizeof(c->todo[0]));
	if (!done)
		ckpt->todo[0].from = cursor;
}

static bool cursor_moved(const struct raftblk_replica *rep)
{
	const struct raftblk_catchup *c = &rep->catchup;

	if (c->state != RAFTBLK_CATCHUP_FETCH)
		return false;
	return c->nr_todo != todo_count(rep->ckpt.todo) ||
	       (c->nr_todo && raftblk_fetch_cursor(rep) > rep->ckpt.todo[0].from);
}

/* Is a checkpoint due: is everything fetched, or would much be fetched again after a crash? */
bool raftblk_catchup_ckpt_is_due(struct raftblk_replica *rep)
{
	u64 save_at = rep->catchup.saved_at + SAVE_FACTOR * rep->params.idle_ckpt_ns;

	return raftblk_fetch_is_done(rep) || (cursor_moved(rep) && raftblk_due(rep, save_at));
}

void raftblk_catchup_end(struct raftblk_replica *rep)
{
	rep->catchup.state = RAFTBLK_CATCHUP_OFF;
	raft_complete(&rep->raft, rep->now);
	raftblk_lost_retry(rep);
	raftblk_replica_event(rep, RAFTBLK_EVENT_CATCHUP_END, 0, rep->ckpt.applied.index);
}

/* ---- entries that change a chunk ---- */

bool raftblk_catchup_holds(const struct raftblk_replica *rep, const struct raftblk_entry *e)
{
	const struct raftblk_fetch *f;

	raftblk_for_each(f, rep->catchup.fetch)
		if (rep->raft.incomplete && raftblk_chunk_req_holds(rep, &f->req, e))
			return true;
	return false;
}

/*
 * An entry is about to be applied.  Chunks that were read without it are too old from now on,
 * because they would undo it (rule 15).
 */
void raftblk_catchup_applying(struct raftblk_replica *rep, const struct raftblk_entry *e,
			      u64 index)
{
	struct raftblk_fetch *f;

	raftblk_for_each(f, rep->catchup.fetch)
		if (f->req.state != RAFTBLK_CHUNK_FREE &&
		    raftblk_chunk_overlaps(rep, f->req.chunk, e))
			f->req.need = max(f->req.need, index);
}

/* ---- progress ---- */

void raftblk_replica_progress(const struct raftblk_replica *rep, u64 now,
			      struct raftblk_catchup_progress *p)
{
	u32 per = raftblk_chunk_nr_blocks(rep);
	u64 left = raftblk_fetch_left(rep);

	memset(p, 0, sizeof(*p));
	if (!raftblk_replica_catches_up(rep))
		return;
	p->incomplete = true;
	p->source = rep->catchup.source;
	p->done = div64_u64(rep->catchup.done, per);
	p->left = div64_u64(left + per - 1, per);
	p->chunk_sectors = rep->vmap->chunk_sectors;
	p->bytes = rep->catchup.bytes;
	p->rate_known = raftblk_rate_get(&rep->catchup.rate, now, &p->rate);
	p->left_ms = raftblk_rate_left_ms(p->rate, left * RAFTBLK_BLOCK_SECTORS * 512);
}

/* ---- messages ---- */

/*
 * Return the slot of the leader in raft.config.member, or the slot after the last member if the
 * leader is raft.guest: a member that joined while this one was away.  This member knows it only
 * from messages, because the entry that added it may have left the leader's log.
 */
static int leader_slot(const struct raftblk_replica *rep)
{
	const struct raft *r = &rep->raft;

	if (r->leader && r->leader == r->guest)
		return r->config.nr;
	return raftblk_replica_leader_slot(rep);
}

bool raftblk_catchup_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m)
{
	struct raftblk_catchup *c = &rep->catchup;
	int leader = leader_slot(rep);

	if (!wants_boundary(rep) || !raftblk_due(rep, c->ask_at) || leader < 0 ||
	    !(ready & (1U << leader)))
		return false;
	/* Repeat a request with the same ctx, because an answer may be on its way. */
	if (!c->ask_ctx)
		c->ask_ctx = ++rep->ini.ctx;
	c->ask_at = raftblk_remind(rep, rep->now + RAFTBLK_ASK_NS);
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_CATCHUP_REQ, leader);
	m->ctx = c->ask_ctx;
	m->index = rep->ckpt.applied.index;
	return true;
}
