/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A volume on this node: its replica, worker, lower device and connections, and /dev/raftblkN.
 *
 * Only the volume's worker, a kthread, uses the replica and all other state of kernel/core.  Other
 * threads put work for it on a list of the volume and call raftblk_volume_kick(), or they read the
 * copy of the state that raftblk_volume_state() returns.
 *
 * Lock order:
 *	disk->open_mutex		held by the block layer while it opens or closes a disk
 *	  raftblk_volumes_lock		table of volumes, generation
 *	  vol->inbox_lock		tasks for the worker
 *	  vol->state_lock		vol->state
 * While one of the last three is held, no other lock is taken.  The worker takes no lock that
 * somebody may hold while waiting for the worker.
 */
#ifndef RAFTBLK_VOLUME_H
#define RAFTBLK_VOLUME_H

#include <linux/completion.h>
#include <linux/jiffies.h>
#include <linux/kref.h>
#include <linux/llist.h>
#include <linux/netlink.h>
#include <linux/rcupdate.h>
#include <linux/refcount.h>
#include <linux/seqlock.h>
#include <linux/spinlock.h>
#include <linux/timekeeping.h>
#include <linux/workqueue.h>

#include "../../core/replica/replica.h"
#include "payload.h"

struct block_device;
struct raftblk_gendisk;
struct raftblk_lower;
struct raftblk_net;
struct raftblk_report;
struct task_struct;

/**
 * struct raftblk_state - copy of a replica's state that anybody may read at any time
 *
 * The worker updates the copy in each of its rounds, and before it reports an event.
 */
struct raftblk_state {
	enum raft_role role;
	u64 term;
	u32 leader;		/* node id, 0: unknown */
	u32 owner;		/* id of the node that has the device open for writing, 0: none */
	bool fenced;		/* may no longer write, so I/O fails until the device is closed */
	bool proving;		/* may have lost acknowledged entries, so its vote is restricted */
	bool behind;		/* needs entries that the leader's log no longer has */
	bool incomplete;	/* catching up: parts of the data area are out of date */
	bool removed;		/* no longer takes part: has left the volume, or is superseded */
	bool superseded;	/* also runs on another machine, where it was started later */
	int fault;		/* 0, or -errno: the member has stopped */
};

/**
 * struct raftblk_published_gate - the worker's read gate, for everybody who reads the device
 *
 * The gate says whether a read may go straight to the lower device, see struct raftblk_read_gate.
 * Each read looks at it.  So it has a cache line of its own, and is written only when it changes.
 */
struct raftblk_published_gate {
	seqcount_t seq;
	struct raftblk_read_gate gate;
} ____cacheline_aligned_in_smp;

/* Number of buckets in struct raftblk_latency. */
#define RAFTBLK_LATENCY_BUCKETS	(RAFTBLK_A_LATENCY_MORE - RAFTBLK_A_LATENCY_LE_64 + 1)

/**
 * struct raftblk_latency - how many operations took how long
 * @sum_us: total time of all operations
 * @bucket: bucket i counts the operations that took at most 64 << i µs and are in no earlier
 *	bucket.  The last one counts all that took longer
 */
struct raftblk_latency {
	u64 sum_us;
	u64 bucket[RAFTBLK_LATENCY_BUCKETS];
};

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
 * @super: superblock as read at the start.  While the volume is up, only data_sectors changes, and
 *	only the worker changes it
 * @super_copy, @log_copy: which copy of the superblock was read, on the lower device and on the
 *	log device
 * @path: path of the lower device as the user gave it; for messages and status
 * @log_dev, @log_path: the log device and its path; 0 and NULL if the log is on @dev
 * @thin: the lower device allocates space only for blocks that are written.  Blocks that were never
 *	written, or were discarded, read as zeros
 * @replica: this member's state in the core; only the worker uses it
 * @slot: memory for the table of the log's entries, see struct raftblk_log
 * @vmap: version map: which entry last changed each part of the data area.  Only the worker uses
 *	the map.  It has no arrays if the superblock has no place for a map
 * @net: connections, see net.c
 * @report: the state as reported to userspace, see netlink_state.c
 * @lower: I/O to the lower device, see lower.c
 * @disk: the block device /dev/raftblkN, see blk.c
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
 *	that must not wait counts as many, see GATHER_DUE in bio.c
 * @gather: limit for @gathered, set by the worker; above it, the worker is woken
 * @ended: list of struct raftblk_io, filled by bio completions
 * @inbox: list of struct raftblk_task: functions that the worker is to call
 * @inbox_lock: protects @inbox and @inbox_closed; taken from any context
 * @inbox_closed: the worker has ended, and nothing more is accepted
 * @gate: says whether direct reads are allowed, see raftblk_volume_gate()
 * @direct_begun: number of direct reads that are in flight or have succeeded
 * @direct_reads, @direct_read_bytes: number and size of direct reads that have succeeded
 * @state: copy of the replica's state for others, see raftblk_volume_state()
 * @state_lock: protects @state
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
	struct raftblk_super super;
	u8 super_copy;
	u8 log_copy;
	char *path;
	char *log_path;
	bool thin;

	struct raftblk_replica replica;
	struct raftblk_entry *slot;
	struct raftblk_vmap vmap;
	struct raftblk_net *net;
	struct raftblk_report *report;
	struct raftblk_lower *lower;
	struct raftblk_gendisk *disk;
	struct raftblk_payload_pool pool;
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
	atomic64_t direct_begun ____cacheline_aligned_in_smp;
	atomic64_t direct_reads;
	atomic64_t direct_read_bytes;

	spinlock_t state_lock;
	struct raftblk_state state;
	struct dentry *debugfs;
};

/* Print a message about a volume.  @pr: pr_err and so on */
#define vol_print(pr, vol, fmt, ...) \
	pr("raftblk%u (%s): " fmt, (vol)->minor, (vol)->super.name, ##__VA_ARGS__)
#define vol_err(vol, ...)	vol_print(pr_err, vol, __VA_ARGS__)
#define vol_warn(vol, ...)	vol_print(pr_warn, vol, __VA_ARGS__)
#define vol_info(vol, ...)	vol_print(pr_info, vol, __VA_ARGS__)
#define vol_dbg(vol, ...)	vol_print(pr_debug, vol, __VA_ARGS__)
#define vol_err_ratelimited(vol, ...)	vol_print(pr_err_ratelimited, vol, __VA_ARGS__)
#define vol_warn_ratelimited(vol, ...)	vol_print(pr_warn_ratelimited, vol, __VA_ARGS__)
#define vol_info_ratelimited(vol, ...)	vol_print(pr_info_ratelimited, vol, __VA_ARGS__)

/* A witness has no data area, so nobody can open the device here. */
static inline bool raftblk_volume_is_witness(const struct raftblk_volume *vol)
{
	return !vol->super.data_sectors;
}

/* Current time for kernel/core, in ns.  This clock also runs while the machine is suspended. */
static inline u64 raftblk_now(void)
{
	return ktime_get_boottime_ns();
}

/* Worker only: count an operation that began at @since and ended at @now. */
static inline void raftblk_latency_note(struct raftblk_latency *l, u64 since, u64 now)
{
	u64 us = div_u64(now - since, NSEC_PER_USEC);

	l->sum_us += us;
	l->bucket[min(fls64(us ? (us - 1) >> 6 : 0), RAFTBLK_LATENCY_BUCKETS - 1)]++;
}

/*
 * Set the message of @extack.  Use this instead of NL_SET_ERR_MSG() if the message is not a string
 * literal.  @why must stay valid, because only the pointer is kept.
 */
static inline void raftblk_extack(struct netlink_ext_ack *extack, const char *why)
{
	if (extack)
		extack->_msg = why;
}

/* What an error means.  In a table, the last row has error 0 and stands for all others. */
struct raftblk_reason {
	int err;
	const char *why;
};

static inline void raftblk_explain(struct netlink_ext_ack *extack, int err,
				   const struct raftblk_reason *r)
{
	while (r->err && r->err != err)
		r++;
	raftblk_extack(extack, r->why);
}

/* main.c */

/* Workqueues.  Each kind of work has its own, so that no kind has to wait for another. */
enum raftblk_wq {
	RAFTBLK_WQ_LOWER,	/* hashing, zeroing and the like, for the lower device */
	RAFTBLK_WQ_NET,		/* dialling; each work takes a few seconds at most */
	RAFTBLK_WQ_DOWN,	/* taking volumes down */
	RAFTBLK_WQ_COMMAND,	/* commands over netlink */
	RAFTBLK_WQS
};

extern struct workqueue_struct *raftblk_wq[RAFTBLK_WQS];
extern struct dentry *raftblk_debugfs;

/* volume.c */

/* The devices of a member.  For the fields see struct raftblk_volume. */
struct raftblk_where {
	dev_t dev;
	const char *path;
	dev_t log_dev;
	const char *log_path;
	bool thin;
};

/**
 * raftblk_volume_up() - bring a member up from its lower device
 * @out: the volume, with a reference for the caller
 *
 * Return: 0, or -errno with a message in @extack: -EBUSY (device in use), -ENODATA, -EBADMSG,
 * -EOPNOTSUPP (see raftblk_super_decode()), -EEXIST (name or uuid is already up), -ENOSPC (device
 * smaller than the superblock says), ... Context: may sleep.
 */
int raftblk_volume_up(const struct raftblk_where *where, struct netlink_ext_ack *extack,
		      struct raftblk_volume **out);

/**
 * raftblk_volume_down() - take a member down
 * @force: take the member down even if /dev/raftblkN is open.  Then the device's I/O ends with EIO,
 *	the device disappears, and struct raftblk_volume is kept until the last opener has closed it
 *
 * If the lower device hangs, this returns after a few seconds, and @extack says so.  The lower
 * device and the module stay in use until the lower device answers.
 *
 * Return: 0; -EBUSY: the device is open, and @force is not set; -ENODEV: somebody else is already
 * taking the volume down.  The caller keeps its reference. Context: may sleep; not from the worker.
 */
int raftblk_volume_down(struct raftblk_volume *vol, bool force,
			struct netlink_ext_ack *extack);

/*
 * Find a volume that is up: the one with the lowest minor number from @first to @last.  If @name
 * is not NULL, look only for this name.  Return the volume with a reference, or NULL.
 */
struct raftblk_volume *raftblk_volume_find(const char *name, u32 first, u32 last);

/* Return a number that changes when a volume comes up or goes down.  It is never 0. */
u32 raftblk_volume_generation(void);

/* Drop a reference.  The last one frees the volume, through RCU.  Any context. */
void raftblk_volume_put(struct raftblk_volume *vol);
void raftblk_volume_get(struct raftblk_volume *vol);

/* Copy vol->gate, which says whether a read may go past the worker, to @gate.  Any context. */
void raftblk_volume_gate(struct raftblk_volume *vol, struct raftblk_read_gate *gate);

/* Copy vol->state to @state.  Process context or softirq. */
void raftblk_volume_state(struct raftblk_volume *vol, struct raftblk_state *state);

int raftblk_volume_init(void);

/* Called when the module is unloaded.  Waits until the last struct raftblk_volume is freed. */
void raftblk_volume_exit(void);

/*
 * load.c: reading a member from its lower device when it is brought up.  @buf is a buffer of
 * RAFTBLK_META_BYTES that these functions may overwrite.  All of them may sleep.  Only
 * raftblk_load_change_super() and raftblk_load_write_super() may be called while the worker runs,
 * under lower->super_lock.
 */

/* The most extents in a version map.  A map with this many takes 1 GiB of memory. */
#define RAFTBLK_VMAP_EXTENTS_MAX	(1U << 27)
/* If memory for the map is short, fail, instead of killing programs or trying forever. */
#define RAFTBLK_VMAP_GFP	(GFP_KERNEL | __GFP_RETRY_MAYFAIL | __GFP_NOWARN)

/*
 * Fill in vol->super, and open the log device if there is one.  Return 0, or -errno with a
 * message in @extack.
 */
int raftblk_load_super(struct raftblk_volume *vol, void *buf, struct netlink_ext_ack *extack);

/*
 * If one copy of the superblock is damaged or older, rewrite it from the other.  Call this only
 * after raftblk_load_replica() has succeeded, because a device that is refused must not be changed.
 * If there is a log device, do the same there, and count this start in both devices' superblocks.
 */
void raftblk_load_restore_super(struct raftblk_volume *vol, void *buf);

/*
 * Change a field in both copies of the superblock, one after the other.  @good: the number of a
 * valid copy, 0 or 1.  @field, @value: see raftblk_super_set().  Return 0; -EBADMSG if that copy is
 * unreadable or damaged by now; or another -errno if a write has failed.
 */
int raftblk_load_change_super(struct block_device *bdev, int good, void *buf,
			      u32 field, u64 value);

/* Write @buf to both copies of the superblock, one after the other.  Return 0 or -errno. */
int raftblk_load_write_super(struct block_device *bdev, void *buf);

/* Start vol->replica.  Return 0, or -errno with a message in @extack. */
int raftblk_load_replica(struct raftblk_volume *vol, void *buf, struct netlink_ext_ack *extack);
void raftblk_unload_replica(struct raftblk_volume *vol);

/* worker.c */

int raftblk_worker_start(struct raftblk_volume *vol);

/*
 * Have the worker call raftblk_replica_stop(), which ends everything that waits, and return when
 * the worker has done so.
 */
void raftblk_worker_quiesce(struct raftblk_volume *vol);

/*
 * Wait until the lower device has answered everything, and end the kthread.  Others may still call
 * raftblk_volume_call(), which returns -ESHUTDOWN.
 */
void raftblk_worker_stop(struct raftblk_volume *vol);

/* Was raftblk_replica_stop() called?  Then the worker must no longer touch the connections. */
static inline bool raftblk_volume_is_stopped(const struct raftblk_volume *vol)
{
	return test_bit(RAFTBLK_VOL_STOPPED, &vol->flags);
}

/*
 * Return for how many ms the lower device or the log device has completed nothing, although
 * operations are in flight there.  Return 0 if none are.  Any context.
 */
u32 raftblk_volume_disk_silent(const struct raftblk_volume *vol);
u32 raftblk_volume_log_silent(const struct raftblk_volume *vol);

/* Return the path of the lower or the log device, whichever has been silent for longer. */
static inline const char *raftblk_volume_silent_path(const struct raftblk_volume *vol)
{
	return raftblk_volume_log_silent(vol) > raftblk_volume_disk_silent(vol) ?
	       vol->log_path : vol->path;
}

/* Wake the worker so that it looks at its lists.  Any context, including hard interrupts. */
void raftblk_volume_kick(struct raftblk_volume *vol);

/**
 * struct raftblk_task - a function for the worker to call once
 * @fn: called by the worker; may free the task.  If @stopped, the volume is going down, and @fn
 *	must only clean up
 */
struct raftblk_task {
	struct list_head link;
	void (*fn)(struct raftblk_volume *vol, struct raftblk_task *task, bool stopped);
};

/* Have the worker call @task->fn.  Return 0, or -ESHUTDOWN if it will not do so.  Any context. */
int raftblk_volume_post(struct raftblk_volume *vol, struct raftblk_task *task);

/**
 * struct raftblk_wait - a request to the worker whose sender waits for the answer
 * @task: the requester sets @task.fn.  This function, or something that it starts, calls
 *	raftblk_wait_answer()
 * @ref: holders: the requester, and the worker until it has answered
 * @over: set by what comes first, the answer or a signal
 * @done: completed when the answer is there
 *
 * This must be the first member of a struct from kmalloc(), which also holds the request and the
 * answer.  They must not be on the requester's stack, because the requester may be killed while the
 * worker still uses them.
 */
struct raftblk_wait {
	struct raftblk_task task;
	refcount_t ref;
	atomic_t over;
	struct completion done;
};

/**
 * raftblk_wait_for() - send a request to the worker and wait for the answer
 *
 * Return: 0: the answer is there; -ESHUTDOWN: the volume is going down, and nothing was sent;
 * -EINTR: the task was killed, and must not read the answer.  The caller must call
 * raftblk_wait_put() in any case.
 */
int raftblk_wait_for(struct raftblk_volume *vol, struct raftblk_wait *wait);

/*
 * Send a request without waiting.  Return 0 or -ESHUTDOWN.  The caller waits for
 * @wait->done and calls raftblk_wait_put().
 */
int raftblk_wait_post(struct raftblk_volume *vol, struct raftblk_wait *wait);

/*
 * The worker calls this when the answer is complete.  Return false if the requester was killed:
 * then the worker must take back what it granted, for example ownership.  @wait may be freed when
 * this returns.
 */
bool raftblk_wait_answer(struct raftblk_wait *wait);

void raftblk_wait_put(struct raftblk_wait *wait);

/**
 * raftblk_volume_call() - run a function in the worker and wait for its end
 *
 * Return: the result of @fn; -ESHUTDOWN: the volume is going down, and @fn was not called.
 */
int raftblk_volume_call(struct raftblk_volume *vol,
			int (*fn)(struct raftblk_volume *vol, void *arg), void *arg);

/* publish.c: what others may see of a volume.  Worker only. */

/* Update the copy of the state that raftblk_volume_state() returns. */
void raftblk_publish_state(struct raftblk_volume *vol);
/* Update the gate, which says whether reads may go past the worker: raftblk_volume_gate(). */
void raftblk_publish_gate(struct raftblk_volume *vol);
/* Report an event to the kernel log and to userspace. */
void raftblk_publish_event(struct raftblk_volume *vol, const struct raftblk_event *ev);

#endif /* RAFTBLK_VOLUME_H */
