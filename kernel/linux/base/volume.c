// SPDX-License-Identifier: GPL-2.0
/* The memory of a volume, and its references. */
#include <linux/sched/task.h>
#include <linux/slab.h>
#include <linux/vmalloc.h>
#include <linux/wait_bit.h>

#include "volume.h"

/* Number of struct raftblk_volume, including those that are down but still open. */
static atomic_t raftblk_nr_objects;

static size_t volume_bytes(bool member)
{
	return sizeof(struct raftblk_volume) +
	       (member ? sizeof(struct raftblk_replica) : sizeof(struct raftblk_client));
}

static void volume_free_rcu(struct rcu_head *rcu)
{
	struct raftblk_volume *vol = container_of(rcu, struct raftblk_volume, rcu);

	if (vol->worker)
		put_task_struct(vol->worker);
	if (vol->root)
		raftblk_volume_put(vol->root);
	else if (vol->cluster)
		raftblk_cluster_free(vol->cluster);
	kvfree(vol->shards);
	kfree(vol->disk);
	raftblk_report_free(vol);
	kfree(vol->path);
	kfree(vol->log_path);
	kvfree_sensitive(vol, volume_bytes(vol->replica));
	if (atomic_dec_and_test(&raftblk_nr_objects))
		wake_up_var(&raftblk_nr_objects);
}

/*
 * Free the volume through RCU.  When I/O ends, raftblk_io_hand_over() gives the operation to the
 * worker, and then wakes the worker.  In between, the volume may be torn down.  Its memory is still
 * needed for the second step, so both steps are in one RCU read-side section.
 */
static void volume_release(struct kref *kref)
{
	struct raftblk_volume *vol = container_of(kref, struct raftblk_volume, kref);

	call_rcu(&vol->rcu, volume_free_rcu);
}

void raftblk_volume_get(struct raftblk_volume *vol)
{
	kref_get(&vol->kref);
}

void raftblk_volume_put(struct raftblk_volume *vol)
{
	kref_put(&vol->kref, volume_release);
}

struct raftblk_volume *raftblk_volume_alloc(const struct raftblk_where *where)
{
	/* kvzalloc() would round it up to a power of two. */
	struct raftblk_volume *vol = vzalloc(volume_bytes(where->path));
	u32 kind, bytes;

	if (!vol)
		return NULL;
	if (where->path)
		vol->replica = (void *)(vol + 1);
	else
		vol->client = (void *)(vol + 1);
	vol->ini = vol->replica ? &vol->replica->ini : &vol->client->ini;
	atomic_inc(&raftblk_nr_objects);
	kref_init(&vol->kref);
	vol->path = kstrdup(where->path ?: "", GFP_KERNEL);
	vol->log_path = kstrdup(where->log_path, GFP_KERNEL);
	vol->dev = where->dev;
	vol->log_dev = where->log_dev;
	vol->thin = where->thin;
	INIT_LIST_HEAD(&vol->link);
	init_completion(&vol->gone);
	init_completion(&vol->worker_ended);
	init_llist_head(&vol->submitted);
	init_llist_head(&vol->ended);
	INIT_LIST_HEAD(&vol->inbox);
	spin_lock_init(&vol->inbox_lock);
	spin_lock_init(&vol->state_lock);
	seqcount_init(&vol->gate.seq);
	for (kind = 0; kind < RAFTBLK_ZERO_KINDS; kind++)
		vol->zero_sectors[kind] = RAFTBLK_ZERO_SECTORS;
	bytes = where->path || where->ticket ? RAFTBLK_NETLINK_STATE_MAX :
					       RAFTBLK_NETLINK_OVERVIEW_MAX;
	if (!where->shard)
		vol->cluster = raftblk_cluster_alloc(&vol->super);
	if (raftblk_report_alloc(vol, bytes) || !vol->path || (where->log_path && !vol->log_path) ||
	    (!where->shard && !vol->cluster)) {
		raftblk_volume_put(vol);
		return NULL;
	}
	return vol;
}

void raftblk_volume_wait_freed(void)
{
	wait_var_event(&raftblk_nr_objects, !atomic_read(&raftblk_nr_objects));
	rcu_barrier();		/* wait until volume_free_rcu() has returned */
}
