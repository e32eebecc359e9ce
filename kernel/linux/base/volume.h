/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A group on this node: its replica, worker, lower device and connections.  A volume is one group,
 * which also has /dev/raftblkN.  With shards, further groups belong to that one, see shards.h.  A
 * client has neither replica nor lower device.
 *
 * Only the volume's worker, a kthread, uses the replica and all other state of kernel/core.  Other
 * threads put work for it on a list of the volume and call raftblk_volume_kick(), or they read the
 * copy of the state that raftblk_volume_state() returns.
 *
 * Lock order:
 *	disk->open_mutex		held by the block layer while it opens or closes a disk
 *	  vol->shards->admin
 *	  vol->shards->lock
 *	  raftblk_volumes_lock		table of volumes, generation
 *	  vol->inbox_lock		tasks for the worker
 *	  vol->state_lock		vol->state
 *	  vol->cluster->lock		machines and keys
 * While one of the last five is held, no other lock is taken.  The worker takes no lock that
 * somebody may hold while waiting for the worker.
 */
#ifndef RAFTBLK_VOLUME_H
#define RAFTBLK_VOLUME_H

#include <linux/completion.h>
#include <linux/jiffies.h>
#include <linux/kref.h>
#include <linux/ktime.h>
#include <linux/llist.h>
#include <linux/rcupdate.h>
#include <linux/spinlock.h>
#include <linux/workqueue.h>

#include "../../core/device/node.h"
#include "cluster.h"
#include "latency.h"
#include "payload.h"
#include "state.h"

struct dentry;
struct raftblk_gendisk;
struct raftblk_lower;
struct raftblk_net;
struct raftblk_shards;
struct task_struct;

/* bits of struct raftblk_volume.flags */
#define RAFTBLK_VOL_KICKED	0	/* the worker has something to do */
#define RAFTBLK_VOL_DYING	1	/* being taken down: nothing new is accepted */
#define RAFTBLK_VOL_STOPPED	2	/* raftblk_replica_stop() has been called */
#define RAFTBLK_VOL_UP		3	/* can be found in the table; see raftblk_volumes_lock */
#define RAFTBLK_VOL_REMOVED	4	/* for the worker: a peer has proved that we were removed */
#define RAFTBLK_VOL_ASKED	5	/* for the worker: somebody wants to know the state */
#define RAFTBLK_VOL_RESUMED	6	/* for the worker: the machine continues from a snapshot */
#define RAFTBLK_VOL_ENDING	7	/* the worker ends when no I/O is left in flight */

/**
 * struct raftblk_volume - a volume on this node
 * @kref: references.  Holders are the table (while the volume is up), the disk (until its last
 *	opener has closed it), and everybody who found the volume in the table
 * @link: in the table of volumes; protected by raftblk_volumes_lock
 * @going: in the list of volumes that are being taken down; protected by raftblk_volumes_lock
 * @down: work that takes the volume down
 * @gone: completed when all is released except this struct, which stays until @disk is closed
 * @dev: the lower device
 * @flags: RAFTBLK_VOL_*
 * @minor: N of /dev/raftblkN
 * @label: name of the volume and number of the shard, for messages
 * @root: of a shard, with a reference; else NULL
 * @cluster: machines and keys.  A shard gets it together with @root
 * @shards: of a root; else NULL
 * @super: superblock as read at the start.  While the volume is up, only data_sectors changes, and
 *	only the worker changes it
 * @super_copy, @log_copy: which copy of the superblock was read, on the lower device and on the
 *	log device
 * @key_is_new: the private key in @super was made at this start
 * @path: path of the lower device as the user gave it; for messages and status
 * @log_dev, @log_path: the log device and its path; 0 and NULL if the log is on @dev
 * @thin: the lower device allocates space only for blocks that are written.  Blocks that were never
 *	written, or were discarded, read as zeros
 * @replica, @client: the state in the core.  One of them follows this struct, and the other is NULL
 * @ini: the initiator of that one.  The pointers never change; only the worker follows them
 * @slot: memory for the table of the log's entries, see struct raftblk_log
 * @vmap: version map: which entry last changed each part of the data area.  Only the worker uses
 *	the map.  It has no arrays if the superblock has no place for a map
 * @places: where the sectors of the volume are on the lower device; any thread may look them up
 * @once: NULL, or the replica's memory for writing large payloads once, followed by the place map
 * @net: connections, see net/net.h
 * @report: the state as reported to userspace, see report/netlink_state.c
 * @lower: I/O to the lower device, see lower/lower.h; NULL on a client
 * @disk: the block device /dev/raftblkN, see dev/blk.h; NULL in a shard
 * @zero_sectors: copies of raftblk_ini_zero_sectors(), for those who submit bios
 * @idle_index, @idle_at: if this is still the last entry then, the volume is idle; for the worker
 * @count: statistics, indexed by RAFTBLK_A_STATS_*; only the worker uses them
 * @write_time, @log_time: how long writes to the volume took, and writes to the ring
 * @worker_ended: completed when the worker ends
 * @disk_waits: when the lower device last completed an operation or was last idle, in jiffies;
 *	0: it is idle now.  Written by the worker, read by anybody
 * @log_waits: the same for the log device
 * @log_failed: the last I/O error came from the log device; only the worker uses this
 * @reads_wait: like @disk_waits, but for direct reads, and in raftblk_now() time.  Direct reads go
 *	past the worker, straight to the lower device.  If @direct_begun equals @direct_reads, none
 *	of them is in flight, and @reads_wait is out of date
 * @submitted: list of struct raftblk_blk_req, filled by those who submit bios
 * @gathered: how many requests have come to @submitted since the worker last took them.  A request
 *	that must not wait counts as many, see GATHER_DUE in dev/bio.c
 * @gather: limit for @gathered, set by the worker; above it, the worker is woken
 * @ended: list of struct raftblk_io, filled by bio completions
 * @inbox: list of struct raftblk_task: functions that the worker is to call
 * @inbox_lock: protects @inbox and @inbox_closed; taken from any context
 * @inbox_closed: the worker has ended, and nothing more is accepted
 * @gate: says whether direct reads are allowed, see raftblk_volume_gate()
 * @unsettled: counts how often the data area began to hold, for a moment, what no entry has put
 *	there, or a slot was freed.  A direct read during which this changes is done again
 * @direct_begun: number of direct reads that are in flight or have succeeded
 * @direct_reads, @direct_read_bytes: number and size of direct reads that have succeeded
 * @state: copy of the replica's state for others, see raftblk_volume_state()
 * @state_lock: protects @state
 * @roster: work space, to pass a roster or its machines to the core
 */
struct raftblk_volume {
	struct kref kref;
	struct rcu_head rcu;
	struct list_head link;
	struct list_head going;
	struct work_struct down;
	struct completion gone;
	dev_t dev;
	dev_t log_dev;
	unsigned long flags;
	u32 minor;
	char label[RAFTBLK_NAME_LEN + sizeof(", shard 64")];
	struct raftblk_volume *root;
	struct raftblk_cluster *cluster;
	struct raftblk_shards *shards;
	struct raftblk_super super;
	u8 super_copy;
	u8 log_copy;
	bool key_is_new;
	char *path;
	char *log_path;
	bool thin;

	struct raftblk_replica *replica;
	struct raftblk_client *client;
	struct raftblk_initiator *ini;
	struct raftblk_entry *slot;
	struct raftblk_vmap vmap;
	struct raftblk_places places;
	struct raftblk_once *once;
	struct raftblk_net *net;
	struct raftblk_report *report;
	struct raftblk_lower *lower;
	struct raftblk_gendisk *disk;
	u32 zero_sectors[RAFTBLK_ZERO_KINDS];
	struct raftblk_payload_pool pool;
	u64 idle_index;
	u64 idle_at;
	u64 count[RAFTBLK_A_STATS_MAX + 1];
	struct raftblk_latency write_time;
	struct raftblk_latency log_time;

	struct task_struct *worker;
	struct completion worker_ended;
	unsigned long disk_waits;
	unsigned long log_waits;
	bool log_failed;
	u64 reads_wait;
	struct llist_head submitted;
	atomic_t gathered;
	u32 gather;
	struct llist_head ended;
	struct list_head inbox;
	spinlock_t inbox_lock;
	bool inbox_closed;

	struct raftblk_published_gate gate;
	atomic_t unsettled;
	atomic64_t direct_begun ____cacheline_aligned_in_smp;
	atomic64_t direct_reads;
	atomic64_t direct_read_bytes;

	spinlock_t state_lock;
	struct raftblk_state state;
	struct raftblk_roster roster;
	struct dentry *debugfs;
};

/* Print a message about a volume.  @pr: pr_err and so on */
#define vol_print(pr, vol, fmt, ...) \
	pr("raftblk%u (%s): " fmt, (vol)->minor, (vol)->label, ##__VA_ARGS__)
#define vol_err(vol, ...)	vol_print(pr_err, vol, __VA_ARGS__)
#define vol_warn(vol, ...)	vol_print(pr_warn, vol, __VA_ARGS__)
#define vol_info(vol, ...)	vol_print(pr_info, vol, __VA_ARGS__)
#define vol_dbg(vol, ...)	vol_print(pr_debug, vol, __VA_ARGS__)
#define vol_err_ratelimited(vol, ...)	vol_print(pr_err_ratelimited, vol, __VA_ARGS__)
#define vol_warn_ratelimited(vol, ...)	vol_print(pr_warn_ratelimited, vol, __VA_ARGS__)
#define vol_info_ratelimited(vol, ...)	vol_print(pr_info_ratelimited, vol, __VA_ARGS__)

/* Return the group that has the disk. */
static inline struct raftblk_volume *raftblk_root_of(struct raftblk_volume *vol)
{
	return vol->root ?: vol;
}

/* A witness has no data area, so nobody can open the device here. */
static inline bool raftblk_volume_is_witness(const struct raftblk_volume *vol)
{
	return !vol->super.data_sectors && !vol->client;
}

/* Was raftblk_replica_stop() called?  Then the worker must no longer touch the connections. */
static inline bool raftblk_volume_is_stopped(const struct raftblk_volume *vol)
{
	return test_bit(RAFTBLK_VOL_STOPPED, &vol->flags);
}

/* Current time for kernel/core, in ns.  This clock also runs while the machine is suspended. */
static inline u64 raftblk_now(void)
{
	return ktime_get_boottime_ns();
}

/*
 * The devices of a member; for the fields see struct raftblk_volume.  @shard: the number that its
 * superblock has to have.  A client has a @ticket instead, or only the number of its shard.
 */
struct raftblk_where {
	dev_t dev;
	const char *path;
	dev_t log_dev;
	const char *log_path;
	bool thin;
	u32 shard;
	const void *ticket;
};

/* Return a volume with one reference, or NULL if memory is short.  Nothing is opened yet. */
struct raftblk_volume *raftblk_volume_alloc(const struct raftblk_where *where);

/* Drop a reference.  The last one frees the volume, through RCU.  Any context. */
void raftblk_volume_put(struct raftblk_volume *vol);
void raftblk_volume_get(struct raftblk_volume *vol);

/* Wait until the last struct raftblk_volume is freed. */
void raftblk_volume_wait_freed(void);

#endif /* RAFTBLK_VOLUME_H */
