// SPDX-License-Identifier: GPL-2.0
/*
 * What a member does about its lost blocks, see lost.h.
 *
 * A lost block behaves like a sector that the disk cannot read: a read of it asks the other members
 * for the block, and fails if none has it.  The disk may return old data for the block, but nobody
 * ever gets that.
 */
#include "sync.h"

/* ---- the list ---- */

void raftblk_lost_init(struct raftblk_replica *rep)
{
	rep->lost.list = rep->ckpt.lost;
	raft_set_lost_blocks(&rep->raft, rep->lost.list.nr);
	raftblk_lost_retry(rep);
}

/* The list has changed, so a checkpoint will be due soon, even if no entry is applied. */
static void lost_moved(struct raftblk_replica *rep)
{
	raftblk_ckpt_wish(rep, RAFTBLK_WISH_NEWS);
	rep->lost.moved_at = rep->now;
	raft_set_lost_blocks(&rep->raft, rep->lost.list.nr);
}

/* Add blocks to the list.  Return false if there is no room for the chunk. */
bool raftblk_lost_note(struct raftblk_replica *rep, u64 chunk, u64 blocks, u64 stale, u64 index)
{
	bool room = raftblk_lost_add(&rep->lost.list, chunk, blocks, stale, index);

	if (room)
		lost_moved(rep);
	else if (!rep->lost.full)
		raftblk_replica_event(rep, RAFTBLK_EVENT_LOST_FULL, 0, 0);
	rep->lost.full = !room;
	return room;
}

void raftblk_lost_forget(struct raftblk_replica *rep, u64 chunk, u64 blocks)
{
	if (!(raftblk_lost_at(&rep->lost.list, chunk).blocks & blocks))
		return;
	raftblk_lost_drop(&rep->lost.list, chunk, blocks);
	lost_moved(rep);
}

/* An entry was applied.  Blocks that it writes as a whole are no longer lost. */
void raftblk_lost_applied(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index)
{
	struct raftblk_lost_chunk *c;
	u64 part, whole;
	u32 i;

	/* Begin at the end, because the last chunk takes the place of one that is removed. */
	for (i = rep->lost.list.nr; i--;) {
		c = &rep->lost.list.at[i];
		whole = raftblk_chunk_covered(rep, c->chunk, e->sector, e->nsect);
		part = raftblk_chunk_touched(rep, c->chunk, e->sector, e->nsect) & ~whole;
		if (part & c->blocks)
			c->index = max(c->index, index);
		raftblk_lost_forget(rep, c->chunk, whole);
	}
}

u64 raftblk_replica_first_lost(const struct raftblk_replica *rep)
{
	const struct raftblk_lost *l = &rep->lost.list;
	u64 sector, first = ~0ULL;
	u32 i;

	for (i = 0; i < l->nr; i++) {
		raftblk_chunk_span(rep, l->at[i].chunk, l->at[i].blocks, &sector);
		first = min(first, sector);
	}
	return first;
}

/* ---- reads ---- */

bool raftblk_lost_is_stale(const struct raftblk_replica *rep)
{
	u32 i;

	for (i = 0; i < rep->lost.list.nr; i++)
		if (rep->lost.list.at[i].stale)
			return true;
	return false;
}

static bool is_hidden(const struct raftblk_replica *rep, const struct raftblk_segment *s)
{
	const struct raftblk_lost_chunk *c;
	u32 i;

	for (i = 0; i < rep->lost.list.nr && !s->payload && !s->zero; i++) {
		c = &rep->lost.list.at[i];
		if (raftblk_chunk_touched(rep, c->chunk, s->sector, s->nsect) & c->stale)
			return true;
	}
	return false;
}

/* Would this read get old data from the disk? */
bool raftblk_lost_hides(const struct raftblk_replica *rep, const struct raftblk_req *req)
{
	u32 i;

	for (i = 0; i < req->nr_segments; i++)
		if (is_hidden(rep, &req->segment[i]))
			return true;
	return false;
}

/* ---- looking for them again ---- */

/* The disk could not read @bad of @blocks.  Update the list.  Return which of @blocks are lost. */
u64 raftblk_lost_looked(struct raftblk_replica *rep, u64 chunk, u64 blocks, u64 bad)
{
	const struct raftblk_lost_chunk before = raftblk_lost_at(&rep->lost.list, chunk);
	u64 news = bad & blocks & ~before.blocks;

	bad = (bad | before.stale) & blocks;
	raftblk_lost_forget(rep, chunk, blocks & ~bad);
	if (news)
		raftblk_lost_note(rep, chunk, news, 0,
				  raftblk_vmap_chunk_version(rep->vmap, chunk));
	return bad;
}

/*
 * Which of @blocks are still lost?  The others were written in the meantime.  If the list has
 * overflowed, this is not known, and all of them count.
 */
u64 raftblk_lost_still(const struct raftblk_replica *rep, u64 chunk, u64 blocks)
{
	return rep->lost.full ? blocks : blocks & raftblk_lost_at(&rep->lost.list, chunk).blocks;
}

/* Another member has sent these lost blocks, but this disk could not write them. */
void raftblk_lost_unwritable(struct raftblk_replica *rep, u64 chunk, u64 blocks)
{
	struct raftblk_lost_chunk *c = raftblk_lost_find(&rep->lost.list, chunk);

	if (!c)
		return;
	c->gone &= ~blocks;
	c->unwritable |= blocks & c->blocks;
}

/* No member has the blocks in @gone.  Tell users once for each block.  Return how many are new. */
u32 raftblk_lost_tell(struct raftblk_replica *rep, u64 chunk, u64 gone)
{
	struct raftblk_lost_chunk *c = raftblk_lost_find(&rep->lost.list, chunk);
	u64 blocks = gone, sector;
	u32 nsect;

	if (c) {
		blocks &= c->blocks & ~c->gone;
		c->gone |= blocks;
		blocks &= ~c->stale;	/* users were told during catch-up */
	} else if (!rep->lost.full) {
		return 0;	/* the list has no lost block of this chunk any more */
	}
	if (!blocks)
		return 0;
	nsect = raftblk_chunk_span(rep, chunk, blocks, &sector);
	raftblk_replica_event3(rep, RAFTBLK_EVENT_BLOCKS_LOST, 0, sector, nsect);
	return hweight64(blocks);
}

/* Ask the other members for all lost blocks now, without waiting for the end of the pause. */
void raftblk_lost_retry(struct raftblk_replica *rep)
{
	rep->lost.hopes++;
}

/* ---- members that leave ---- */

static bool is_forced_out(const struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_change *c;

	list_for_each_entry(c, &rep->change.waiting, link)
		if (c->kind == RAFTBLK_CHANGE_REMOVE && c->to == id && c->forces)
			return true;
	return false;
}

/*
 * Leader: must member @id stay while it may have a block that the others lack?  Yes in a pool or a
 * shard, because the tool frees a copy that has left.  A plain volume's member keeps its disk.
 *
 * A copy cannot send its blocks if a new one was begun in its place, or if it is a shard's and its
 * machine has left.  A pool's copy may outlast its machine's node id, see admin/machine.c.
 */
bool raftblk_lost_guards(const struct raftblk_replica *rep, u32 id)
{
	const struct raftblk_config *c = &rep->raft.config;
	int slot = raftblk_config_find(c, id);
	const struct raftblk_member *old, *m;

	if (!rep->ini.borrows || slot < 0 || is_forced_out(rep, id))
		return false;
	old = &c->member[slot];
	/* A witness has no blocks. */
	if (!raftblk_member_has_data(old))
		return false;
	if (rep->super.shard && raftblk_config_has_left(&rep->ini.roster.machines, old->machine))
		return false;
	for (m = c->member; m < c->member + c->nr; m++)
		if (m->replaces == id &&
		    (m->machine == old->machine || raftblk_addr_same(&m->addr, &old->addr)))
			return false;
	return true;
}
