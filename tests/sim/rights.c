// SPDX-License-Identifier: GPL-2.0
/*
 * The right to write to the whole device.  writers.c judges each group by its own log.  This judges
 * by what has returned: after a new open, a fence, `shared=no` or the removal of a client, nothing
 * of an old writer lands in any group, and it reads nothing newer.
 */
#include "sim.h"

/**
 * struct ended - the rights of one machine that have ended
 * @epoch: the newest of them
 * @at: how many entries each group had committed then
 */
static struct ended {
	u64 epoch;
	u64 at[SIM_GROUPS];
} ended[SIM_MACHINES];

static u64 claimed[SIM_GROUPS];		/* the highest epoch */
static u64 shared_at;			/* the root's last entry that shared the volume */
static struct raftblk_owner unshared;	/* who has stayed, and the index of the entry */

bool rights_have_ended(const struct node *n, u64 epoch)
{
	return epoch && !node_in_pool(n) && epoch <= ended[n->slot].epoch;
}

void rights_end(const struct node *n, u64 epoch)
{
	if (!epoch || rights_have_ended(n, epoch))
		return;
	ended[n->slot] = (struct ended){ .epoch = epoch };
	for_each_group(g)
		ended[n->slot].at[g] = check_committed(g);
}

/* A claim ends no other right in a shard that a later one has made shared. */
void rights_opened(const struct node *front)
{
	const struct node *m, *n = root_of(front);

	if (check_committed_entry(front->group, n->session)->op != RAFTBLK_OP_OWNER ||
	    (sim.set.shards && shared_at > n->session))
		return;
	oracle_new_owner(front->group, n->session);
	for_each_machine(m)
		if (sim.set.shards)
			rights_end(m, n->session - 1);
}

void rights_unshared(void)
{
	const struct node *n;

	for_each_machine(n)
		if (n->id != unshared.node)
			rights_end(n, unshared.token);
}

static bool is_access(const struct raftblk_entry *e, u32 what)
{
	return e->op == RAFTBLK_OP_ACCESS && e->sector >> 32 == what;
}

/* The root's confirmation hides most late claims from the users, so look at the log. */
void rights_commit(u32 group, u64 index, const struct raftblk_entry *e)
{
	bool alone = e->op == RAFTBLK_OP_OWNER && e->sector;

	if (sim.set.volumes)
		return;
	if (!group && is_access(e, RAFTBLK_ACCESS_SHARE))
		shared_at = index;
	if (!group && is_access(e, RAFTBLK_ACCESS_UNSHARE))
		unshared = (struct raftblk_owner){ (u32)e->sector, index };
	if (group && alone && e->token < claimed[group])
		LOST("shard %u goes to epoch %llu after epoch %llu", group,
		     (unsigned long long)e->token, (unsigned long long)claimed[group]);
	if (group && (alone || is_access(e, RAFTBLK_ACCESS_OPEN)))
		claimed[group] = max(claimed[group], e->token);
}

void rights_check_write(const struct node *via, u64 epoch, u64 id)
{
	if (rights_have_ended(via, epoch))
		sim_fail("write %llu of node %u lands in group %u after its right has ended",
			 (unsigned long long)id, via->id, via->group);
}

void rights_check_read(const struct node *via, u64 epoch, u64 seen)
{
	if (rights_have_ended(via, epoch) && seen > ended[via->slot].at[via->group])
		sim_fail("node %u/%u: reads entry %llu, which came after its right had ended",
			 via->group, via->id, (unsigned long long)seen);
}
