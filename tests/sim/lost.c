// SPDX-License-Identifier: GPL-2.0
/*
 * Blocks that no member still has: the only complete member could not read them, and the
 * others caught up without them.  Reads of these blocks may fail, and no other reads.
 */
#include "sim.h"

/* Does the member say that it has lost the block? */
static bool is_listed(const struct node *n, u64 block)
{
	const struct raftblk_ckpt *c = &n->ckpt_slot[n->ckpt_slot[1].generation >
						     n->ckpt_slot[0].generation];
	const struct raftblk_lost *l = n->up ? &n->rep.lost.list : &c->lost;
	u32 per = min_t(u32, sim.set.extent_sectors, RAFTBLK_CHUNK_SECTORS) / RAFTBLK_BLOCK_SECTORS;

	return raftblk_lost_at(l, block / per).blocks & (1ULL << block % per);
}

static bool has_block(const struct node *n, u64 block)
{
	u64 sector = block * RAFTBLK_BLOCK_SECTORS;
	u32 nsect = min_t(u64, RAFTBLK_BLOCK_SECTORS, n->rep.applied.volume_sectors - sector);

	return n->exists && !n->incomplete && !node_is_witness(n) && !is_listed(n, block) &&
	       !node_data_is_bad(n, sector, nsect) && !check_has_left(n->group, n->id);
}

/* Is there a block in this range that no member has? */
bool lost_is_any(u32 group, u64 sector, u32 nsect)
{
	u64 block = sector / RAFTBLK_BLOCK_SECTORS;
	const struct node *n;

	for (; block * RAFTBLK_BLOCK_SECTORS < sector + nsect; block++) {
		for_each_member(n, group)
			if (has_block(n, block))
				break;
		if (n == member_at(group, sim.set.nodes))
			return true;
	}
	return false;
}

/* Is there a block that no member but @n has?  @n may lack it too. */
bool lost_without(const struct node *n)
{
	const struct node *other;

	for (u64 block = 0; block * RAFTBLK_BLOCK_SECTORS < n->rep.applied.volume_sectors; block++) {
		bool lost = true;

		for_each_member(other, n->group)
			lost &= other == n || !has_block(other, block);
		if (lost)
			return true;
	}
	return false;
}

bool lost_here(const struct node *n, u64 sector)
{
	return is_listed(n, sector / RAFTBLK_BLOCK_SECTORS);
}

/* A member that has left gets no more writes, so its list stays. */
static bool anybody_lists(u32 group, u64 block)
{
	const struct node *n;

	for_each_member(n, group)
		if (n->up && !check_has_left(group, n->id) && is_listed(n, block))
			return true;
	return false;
}

/* Write all lost blocks again, as a user with a backup would do.  Returns how many there were. */
u32 lost_overwrite(struct node *owner)
{
	u32 nr = 0;

	for_each_group(g)
		for (u64 s = 0; s < grow_size_at(g, NEVER); s += RAFTBLK_BLOCK_SECTORS) {
			if (!anybody_lists(g, s / RAFTBLK_BLOCK_SECTORS) ||
			    (sim.set.volumes && g != front_of(owner)->group))
				continue;
			user_write(owner, RAFTBLK_OP_WRITE, device_sector(g, s), RAFTBLK_BLOCK_SECTORS);
			nr++;
		}
	node_run(owner);
	return nr;
}

/* ---- copies that leave ---- */

static const struct node *given_up;
static u32 given_up_id;

/* The user has agreed to lose the blocks that only @n may have. */
void lost_give_up(const struct node *n)
{
	given_up = n;
	given_up_id = n->id;
}

static u64 stale_blocks(const struct node *n, u64 chunk)
{
	return n->up ? raftblk_lost_at(&n->rep.lost.list, chunk).stale : 0;
}

/*
 * @leader begins to replace the copy @id.  All others may have caught up without one block.  The
 * leader has heard of that, as it has not always heard of a block that a disk cannot read.
 */
void lost_check_replaced(const struct node *leader, u32 id)
{
	const struct raftblk_config *c = &leader->rep.raft.config;
	const struct node *old = node_in(leader->group, id), *n;

	if (!leader->group || !old || (old == given_up && id == given_up_id))
		return;
	for_each_member(n, leader->group) {
		for (u32 i = 0; n->up && n != old && i < n->rep.lost.list.nr; i++) {
			u64 chunk = n->rep.lost.list.at[i].chunk, all = ~0ULL;

			for (const struct raftblk_member *m = c->member; m < c->member + c->nr; m++) {
				const struct node *stays = node_in(leader->group, m->id);

				if (stays && stays != old)
					all &= stale_blocks(stays, chunk);
			}
			if (all)
				LOST("node %u: replaces node %u, although all others lack a block",
				     leader->id, id);
		}
	}
}
