/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A volume on this machine: /dev/raftblkN, and the groups behind it (group.h).  A plain volume has
 * only its root.  With shards, it also has a client of each shard, and copies of some.  A volume of
 * a pool has only its root, too, but shares the cluster of the pool's own volume.
 */
#ifndef RAFTBLK_VOLUME_H
#define RAFTBLK_VOLUME_H

#include <linux/mutex.h>
#include <linux/wait.h>

#include "../../core/device/device.h"
#include "cluster.h"

struct raftblk_copy;
struct raftblk_gendisk;
struct raftblk_group;
struct raftblk_writeback;

/**
 * struct raftblk_volume - is freed with its root, so a reference to that holds both
 * @root: in a pool, it changes once if the device moves from a copy to a client; see run/move.c
 * @cluster: machines and keys
 * @pool: NULL, or the volume that has the catalog and the @cluster.  This holds a reference to it
 * @in_pool: in @pool->lent, under @pool->lock
 * @disk: the block device, see dev/blk.h
 * @former: NULL, or the copy that was the root.  Requests may still use it, and its payload pool
 * @reads_left: reads that the worker of @former has begun, and not ended
 * @moved_token: the right that the client has taken from @former, see raftblk_move_recall()
 * @heir: NULL, or the client that has taken the device of this root.  This holds a reference to it
 * @minor: N of /dev/raftblkN
 * @shards: their number; 0 in a plain volume
 * @cache: NULL until the disk is first opened with cache=writeback
 * @cache_lock: protects @cache.  No other lock is taken under it
 * @admin: held while a copy comes into @copy or a volume into @lent, while a bare copy gets its
 *	device, while the device moves, and while the root begins to go down
 * @epoch: raftblk_device_epoch(), for reads.  It changes under @lock
 * @lock: protects the fields below.  No other lock of the module is taken under it
 * @device: the right to write to all shards, see device.h
 * @opener: waits while @device is opening
 * @led: bit i: shard i + 1 has had a leader
 * @lent: of a pool: its volumes on this machine
 * @client, @copy: by the shard's number - 1, or NULL.  While the disk takes requests, @client does
 *	not change and needs no lock.  Reads look at @copy under RCU
 */
struct raftblk_volume {
	struct raftblk_group *root;
	struct raftblk_cluster *cluster;
	struct raftblk_volume *pool;
	struct list_head in_pool;
	struct raftblk_gendisk *disk;
	struct raftblk_group *former;
	atomic_t reads_left;
	u64 moved_token;
	struct raftblk_group *heir;
	u32 minor;
	u32 shards;
	atomic64_t epoch;
	struct raftblk_writeback *cache;
	spinlock_t cache_lock;	/* see above */
	struct mutex admin;	/* see above */
	spinlock_t lock;	/* see above */
	struct raftblk_device device;
	wait_queue_head_t opener;
	u64 led;
	struct list_head lent;
	struct raftblk_group *client[RAFTBLK_MAX_SHARDS];
	struct raftblk_group *copy[RAFTBLK_MAX_SHARDS];
};

/* To queue something at the root, call this and queue it within one RCU read-side section. */
static inline struct raftblk_group *raftblk_volume_root(struct raftblk_volume *vol)
{
	return READ_ONCE(vol->root);
}

/* Return a volume for @root, or NULL if memory is short. */
struct raftblk_volume *raftblk_volume_alloc(struct raftblk_group *root);
void raftblk_volume_free(struct raftblk_volume *vol);

/* Let the shard's group @grp be found and woken through its volume, or no longer. */
void raftblk_shards_list(struct raftblk_group *grp, bool listed);

/* Return this machine's client or copy of @shard, with a reference, or NULL. */
struct raftblk_group *raftblk_shards_find(struct raftblk_volume *vol, u32 shard, bool client);

/*
 * Return this machine's copy of @shard for a read, or NULL; and raftblk_device_epoch() in @epoch.
 * Its lower device stays open until the copy is returned, which works in any context.
 */
struct raftblk_copy *raftblk_shards_borrow(struct raftblk_volume *vol, u32 shard, u64 *epoch);
void raftblk_shards_return(struct raftblk_copy *copy);

/* Wake the workers of all groups. */
void raftblk_shards_kick(struct raftblk_volume *vol);

/* See the functions of device.h with the same endings. */
void raftblk_shards_stir(struct raftblk_volume *vol, u32 shard);
u32 raftblk_shards_unheard(struct raftblk_volume *vol);
void raftblk_shards_close(struct raftblk_volume *vol);

/*
 * Claim the shards after @open of the root, and wait for that.  Return 0; -EINTR: the task was
 * killed; or -errno as in struct raftblk_open, with the group that has failed in @culprit.
 */
int raftblk_shards_claim(struct raftblk_volume *vol, const struct raftblk_open *open, u32 *culprit);

/* Worker of any group.  Follow the root and the device.  Return true if that was necessary. */
bool raftblk_shards_serve(struct raftblk_group *grp);

/* Worker of any group: @open has ended.  Return false if it is not one of the device. */
bool raftblk_shards_opened(struct raftblk_group *grp, struct raftblk_open *open);

/* Worker of a shard's client: it has a leader.  Return true if it is the last one to get one. */
bool raftblk_shards_led(struct raftblk_group *grp);
/* Has each shard had a leader? */
bool raftblk_shards_are_led(struct raftblk_volume *vol);

#endif /* RAFTBLK_VOLUME_H */
