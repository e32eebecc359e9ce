// SPDX-License-Identifier: GPL-2.0
/* The memory of a group, and its references. */
#include <linux/sched/task.h>
#include <linux/skbuff.h>
#include <linux/slab.h>
#include <linux/vmalloc.h>
#include <linux/wait_bit.h>

#include "group.h"

/* Number of struct raftblk_group, including those that are down but still open. */
static atomic_t raftblk_nr_objects;

static void group_free_rcu(struct rcu_head *rcu)
{
	struct raftblk_group *grp = container_of(rcu, struct raftblk_group, rcu);

	if (grp->worker)
		put_task_struct(grp->worker);
	if (grp->vol && grp->shard)
		raftblk_group_put(grp->vol->root);
	else if (grp->vol)
		raftblk_volume_free(grp->vol);
	kfree_skb(grp->report.shown);
	kfree_skb(grp->report.draft);
	kvfree_sensitive(grp, grp->bytes);
	if (atomic_dec_and_test(&raftblk_nr_objects))
		wake_up_var(&raftblk_nr_objects);
}

/*
 * Free the group through RCU.  When I/O ends, raftblk_io_hand_over() gives the operation to the
 * worker, and then wakes the worker.  In between, the group may be torn down.  Its memory is still
 * needed for the second step, so both steps are in one RCU read-side section.
 */
static void group_release(struct kref *kref)
{
	struct raftblk_group *grp = container_of(kref, struct raftblk_group, kref);

	call_rcu(&grp->rcu, group_free_rcu);
}

void raftblk_group_get(struct raftblk_group *grp)
{
	kref_get(&grp->kref);
}

void raftblk_group_put(struct raftblk_group *grp)
{
	kref_put(&grp->kref, group_release);
}

void *raftblk_group_alloc(const struct raftblk_group_ops *ops, size_t bytes, u32 shard,
			  u32 report_bytes)
{
	/* kvzalloc() would round it up to a power of two. */
	struct raftblk_group *grp = vzalloc(bytes);
	u32 kind;

	if (!grp)
		return NULL;
	atomic_inc(&raftblk_nr_objects);
	kref_init(&grp->kref);
	grp->ops = ops;
	grp->bytes = bytes;
	grp->shard = shard;
	INIT_LIST_HEAD(&grp->link);
	init_completion(&grp->gone);
	init_completion(&grp->worker_ended);
	init_llist_head(&grp->submitted);
	init_llist_head(&grp->reads);
	init_llist_head(&grp->ended);
	INIT_LIST_HEAD(&grp->inbox);
	spin_lock_init(&grp->inbox_lock);
	spin_lock_init(&grp->state_lock);
	for (kind = 0; kind < RAFTBLK_ZERO_KINDS; kind++)
		grp->zero_sectors[kind] = RAFTBLK_ZERO_SECTORS;
	spin_lock_init(&grp->report.lock);
	grp->report.shown = alloc_skb(report_bytes, GFP_KERNEL);
	grp->report.draft = alloc_skb(report_bytes, GFP_KERNEL);
	if (!shard)
		grp->vol = raftblk_volume_alloc(grp);
	if (grp->report.shown && grp->report.draft && (shard || grp->vol))
		return grp;
	raftblk_group_put(grp);
	return NULL;
}

void raftblk_group_wait_freed(void)
{
	wait_var_event(&raftblk_nr_objects, !atomic_read(&raftblk_nr_objects));
	rcu_barrier();		/* wait until group_free_rcu() has returned */
}
