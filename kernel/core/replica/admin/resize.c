// SPDX-License-Identifier: GPL-2.0
/*
 * A volume grows: first every member makes room, then the leader proposes a RESIZE entry.  See
 * "Growing" in Documentation/internals/membership.md.
 */
#include "admin.h"

/* ---- making room on this member ---- */

/*
 * Return 0 if this member has room for @sectors, and -ESTALE if it is catching up.  Otherwise begin
 * to make room, and return -EINPROGRESS until that has ended.  If no room could be made, return the
 * error for each request with the same @ctx.  A new @ctx makes this member try again.
 */
static int grow_answer(struct raftblk_replica *rep, u64 ctx, u64 sectors, bool assume_zero)
{
	struct raftblk_grow *g = &rep->grow;

	if (rep->raft.incomplete || rep->raft.follow.behind ||
	    rep->catchup.state != RAFTBLK_CATCHUP_OFF)
		return -ESTALE;
	if (raftblk_has_room(rep, sectors))
		return 0;
	/* The result is for whoever asks last, because those who asked before have given up. */
	if (g->state != RAFTBLK_GROW_IDLE && g->sectors == sectors)
		g->ctx = ctx;
	/* After a restart, the data area counts as blank if the log is empty.  So wait. */
	if (g->state != RAFTBLK_GROW_IDLE || !rep->log.durable)
		return -EINPROGRESS;
	if (g->ctx == ctx && g->sectors == sectors && g->status)
		return g->status;
	*g = (struct raftblk_grow){
		.state = RAFTBLK_GROW_WANTED,
		.ctx = ctx,
		.sectors = sectors,
		.assume_zero = assume_zero,
		.room = rep->super.data_sectors,
	};
	rep->ini.busy = true;
	return -EINPROGRESS;
}

bool raftblk_grow_next(struct raftblk_replica *rep, struct raftblk_action *a)
{
	struct raftblk_grow *g = &rep->grow;

	if (g->state != RAFTBLK_GROW_WANTED)
		return false;
	g->state = RAFTBLK_GROW_BUSY;
	a->type = RAFTBLK_ACT_GROW;
	a->grow.sectors = g->sectors;
	a->grow.assume_zero = g->assume_zero;
	return true;
}

void raftblk_replica_grow_moved(struct raftblk_replica *rep, u64 now, u64 sectors)
{
	rep->now = now;
	if (rep->grow.state == RAFTBLK_GROW_BUSY)
		rep->grow.room = sectors;
}

void raftblk_replica_grown(struct raftblk_replica *rep, u64 now, int status, u64 room,
			   u64 *version, struct raftblk_vmap_block *block)
{
	struct raftblk_grow *g = &rep->grow;
	u64 at;
	u32 i;

	raftblk_replica_wake(rep, now);
	g->state = RAFTBLK_GROW_IDLE;
	g->status = status;
	g->room = room;
	/* Answer the members that asked for room. */
	for (i = 0; i < rep->raft.config.nr; i++)
		rep->owed[i].grow.owe |= rep->owed[i].grow.ctx == g->ctx && g->ctx;
	if (status)
		return;
	raftblk_vmap_grow(rep->vmap, g->sectors, version, block);
	/* The new part may hold anything, so its extents do not count as never written. */
	for (at = round_down(rep->super.data_sectors, rep->super.extent_sectors);
	     g->assume_zero && at < g->sectors; at += rep->super.extent_sectors)
		raftblk_vmap_set(rep->vmap, at, 1, 1);
	/* Even if another member refuses, and no entry follows. */
	if (g->assume_zero)
		raftblk_ckpt_wish(rep, RAFTBLK_WISH_NEWS);
	rep->super.data_sectors = g->sectors;
}

/* ---- asking the members, on the leader ---- */

/* Return the first RESIZE that waits.  Members are asked for room for only one RESIZE at a time. */
static struct raftblk_change *resize_first(const struct raftblk_replica *rep)
{
	struct raftblk_change *c;

	list_for_each_entry(c, &rep->change.waiting, link)
		if (c->kind == RAFTBLK_CHANGE_RESIZE)
			return c;
	return NULL;
}

/*
 * Does the log have a RESIZE entry that is not committed?  The search is short, because few entries
 * are uncommitted.  A counter would have to be corrected each time entries are cut from the log.
 */
bool raftblk_resize_is_pending(struct raftblk_replica *rep)
{
	const struct raftblk_entry *e;
	u64 i;

	for (i = rep->raft.commit + 1; i <= rep->log.last; i++) {
		e = raftblk_log_entry(&rep->log, i);
		if (e && e->op == RAFTBLK_OP_RESIZE)
			return true;
	}
	return false;
}

/*
 * Return 0 if the member in this slot has room, -EAGAIN if that is not known yet, or an error.
 * Only an answer to the present request counts, because an earlier one may be about a smaller size.
 */
static int member_has_room(struct raftblk_replica *rep, struct raftblk_change *c, u32 slot,
			   u64 *room)
{
	const struct raftblk_grow_answer *a = &rep->owed[slot].grow.answer;
	const struct raft_peer *p = &rep->raft.peer[slot];

	if (p->id == rep->raft.id) {
		int status = grow_answer(rep, c->ctx, c->size, c->assume_zero);

		*room = rep->grow.room;
		return status == -EINPROGRESS ? -EAGAIN : status;
	}
	if (raft_catches_up(&rep->raft, slot) || raft_needs_catchup(&rep->raft, slot))
		return -ESTALE;
	if (!(raft_reachable(&rep->raft, rep->now) & (1U << slot)))
		return raftblk_replica_unreachable(rep);
	*room = a->ctx == c->ctx ? a->room : 0;
	return a->ctx != c->ctx || a->status == EINPROGRESS ? -EAGAIN : -(int)a->status;
}

/*
 * Do all members have room?  They are asked at the same time.  @c->who is set to one that refuses
 * or has not answered.  The return values are those of member_has_room().
 */
static int members_have_room(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const struct raftblk_config *config = &rep->raft.config;
	int err, worst = 0;
	u32 i;

	for (i = 0; i < config->nr; i++) {
		u64 room = 0;

		if (!raftblk_member_has_data(&config->member[i]) || (worst && worst != -EAGAIN))
			continue;
		err = member_has_room(rep, c, i, &room);
		if (!err)
			continue;
		worst = err;
		c->who = config->member[i].id;
		c->room = room;
	}
	return worst;
}

/*
 * Check the new size.  It must be a multiple of the block size, as when a volume is created.
 * Otherwise the last block could become longer while a member is about to write it, and the member
 * would write only the old part of the block.
 */
static int resize_check(const struct raftblk_replica *rep, const struct raftblk_change *c)
{
	if (c->size > RAFTBLK_SECTOR_MAX)
		return -EFBIG;
	if (!c->size || c->size % RAFTBLK_BLOCK_SECTORS)
		return -EINVAL;
	return c->size < rep->ini.size ? -ERANGE : 0;
}

/*
 * Return 0 if the entry is in the log or the size is right already, -EAGAIN to try again
 * later, or the reason for a refusal.
 */
int raftblk_resize_begin(struct raftblk_replica *rep, struct raftblk_change *c)
{
	const struct raftblk_entry e = { .op = RAFTBLK_OP_RESIZE, .sector = c->size };
	struct raftblk_change *first = resize_first(rep);
	const struct raft *r = &rep->raft;
	int err;

	if (rep->ini.lends)
		return -EOPNOTSUPP;
	/*
	 * If the log has an uncommitted RESIZE entry, wait, because it may be for the same size,
	 * for example if a user has repeated the request.  Then nothing is left to do when the
	 * entry is committed.
	 */
	if (raftblk_resize_is_pending(rep))
		return -EAGAIN;
	err = resize_check(rep, c);
	if (err)
		return err;
	if (c->size == rep->ini.size) {
		c->index = r->commit;
		return 0;
	}
	if (first != c)
		return first->size == c->size ? -EAGAIN : -EINPROGRESS;
	/*
	 * Wait until the configuration is committed and final.  Otherwise there may be a joiner
	 * that nobody has asked for room.
	 */
	if (r->config.index > r->commit || raftblk_config_is_joint(&r->config))
		return -EAGAIN;
	if (!c->ctx)
		c->ctx = ++rep->ini.ctx;
	c->who = 0;
	err = members_have_room(rep, c);
	if (err)
		return err;
	/* This fails while a transfer is in progress or the log is full.  So try again. */
	return raftblk_replica_propose(rep, &e, &c->index) ? -EAGAIN : 0;
}

/* ---- messages ---- */

void raftblk_receive_grow_resp(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	struct raftblk_grow_answer *a = &rep->owed[slot].grow.answer;
	const struct raftblk_change *c = resize_first(rep);

	if (!c || m->ctx != c->ctx)
		return;
	a->ctx = m->ctx;
	a->status = m->status;
	a->room = m->grow_resp.room;
}

void raftblk_receive_grow_req(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	if (m->from != rep->raft.leader || m->grow_req.sectors > RAFTBLK_SECTOR_MAX)
		return;
	rep->owed[slot].grow.owe = true;
	rep->owed[slot].grow.ctx = m->ctx;
	rep->owed[slot].grow.sectors = m->grow_req.sectors;
	rep->owed[slot].grow.assume_zero = m->grow_req.assume_zero;
}

static bool poll_answer(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	int status = grow_answer(rep, rep->owed[slot].grow.ctx, rep->owed[slot].grow.sectors,
				 rep->owed[slot].grow.assume_zero);

	rep->owed[slot].grow.owe = false;
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_GROW_RESP, slot);
	m->ctx = rep->owed[slot].grow.ctx;
	m->status = -status;
	m->grow_resp.room = status ? rep->grow.room : rep->super.data_sectors;
	return true;
}

/* Should this member ask the one in @slot for room?  Only a leader does, until it gets a yes. */
static bool is_to_be_asked(const struct raftblk_replica *rep, const struct raftblk_change *c,
			   u32 slot)
{
	const struct raftblk_grow_answer *a = &rep->owed[slot].grow.answer;

	return c && c->ctx && !c->started && raft_leads(&rep->raft) &&
	       rep->raft.peer[slot].id != rep->raft.id &&
	       raftblk_member_has_data(&rep->raft.config.member[slot]) &&
	       rep->now >= a->ask_at && (a->ctx != c->ctx || a->status);
}

/* Make a GROW_RESP or GROW_REQ.  A leader ticks often, so this needs no raftblk_remind(). */
bool raftblk_grow_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m)
{
	const struct raftblk_change *c = resize_first(rep);

	if (rep->owed[slot].grow.owe)
		return poll_answer(rep, slot, m);
	if (!is_to_be_asked(rep, c, slot))
		return false;
	rep->owed[slot].grow.answer.ask_at = rep->now + RAFTBLK_ASK_NS;
	raftblk_replica_msg(rep, m, RAFTBLK_MSG_GROW_REQ, slot);
	m->ctx = c->ctx;
	m->grow_req.sectors = c->size;
	m->grow_req.assume_zero = c->assume_zero;
	return true;
}
