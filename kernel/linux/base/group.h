/* SPDX-License-Identifier: GPL-2.0 */
/*
 * This machine's part in one Raft group: its initiator, worker and connections.  That part is a
 * copy (copy.h) or a client.  Each group belongs to a volume (volume.h).
 *
 * Only the group's worker, a kthread, uses the state of kernel/core.  Other threads put work for it
 * on a list of the group and call raftblk_group_kick(), or they read the copy of the state that
 * raftblk_group_state() returns.
 *
 * Lock order:
 *	disk->open_mutex		held by the block layer while it opens or closes a disk
 *	  vol->admin
 *	  raftblk_volumes_lock		table of groups, generation
 *	  vol->lock, vol->cache_lock
 *	  grp->inbox_lock		tasks for the worker
 *	  grp->state_lock		grp->state
 *	  vol->cluster->lock		machines and keys
 * While one of the last four is held, no other lock is taken.  The worker takes no lock that
 * somebody may hold while waiting for the worker.
 */
#ifndef RAFTBLK_GROUP_H
#define RAFTBLK_GROUP_H

#include <linux/completion.h>
#include <linux/jiffies.h>
#include <linux/kref.h>
#include <linux/ktime.h>
#include <linux/llist.h>
#include <linux/rcupdate.h>
#include <linux/spinlock.h>
#include <linux/workqueue.h>

#include "../../core/device/node.h"
#include "latency.h"
#include "payload.h"
#include "state.h"
#include "volume.h"

struct raftblk_net;
struct task_struct;

/* bits of struct raftblk_group.flags */
#define RAFTBLK_GRP_KICKED	0	/* the worker has something to do */
#define RAFTBLK_GRP_DYING	1	/* being taken down: nothing new is accepted */
#define RAFTBLK_GRP_STOPPED	2	/* the core has been stopped */
#define RAFTBLK_GRP_UP		3	/* can be found in the table; see raftblk_volumes_lock */
#define RAFTBLK_GRP_REMOVED	4	/* for the worker: a peer has proved that we were removed */
#define RAFTBLK_GRP_ASKED	5	/* for the worker: somebody wants to know the state */
#define RAFTBLK_GRP_RESUMED	6	/* for the worker: the machine continues from a snapshot */
#define RAFTBLK_GRP_ENDING	7	/* the worker ends when no I/O is left in flight */
#define RAFTBLK_GRP_BARE	8	/* a copy in a pool that has no /dev/raftblkN so far */
#define RAFTBLK_GRP_MOVING	9	/* its device is about to move to a client */

/**
 * struct raftblk_group_ops - what a copy and a client do differently; see run/copy.c and client.c
 * @is_copy: the group is part of a struct raftblk_copy
 * @noun, @letter: for messages, and for the name of a shard's worker
 * @round: call raftblk_worker_receive() and raftblk_worker_act().  Return true if there is more
 * @deadline: the worker is about to sleep.  Return when it has to wake up
 * @show: an action is about to become visible to programs
 * @tell: act on the events that concern only this kind
 * @state: complete the state for raftblk_group_state()
 * @report: write the state as netlink attributes.  Return 0 or -EMSGSIZE
 * @stop: stop the core, which ends everything that waits
 * @is_busy: is I/O in flight?
 * @silence: any context
 * @end: not in the worker.  End the worker, and release all that has been set up
 */
struct raftblk_group_ops {
	bool is_copy;
	const char *noun;
	char letter;
	bool (*round)(struct raftblk_group *grp);
	u64 (*deadline)(struct raftblk_group *grp, u64 now);
	void (*show)(struct raftblk_group *grp);
	void (*tell)(struct raftblk_group *grp, const struct raftblk_event *ev);
	void (*state)(struct raftblk_group *grp, struct raftblk_state *s);
	int (*report)(struct sk_buff *skb, struct raftblk_group *grp, u64 now);
	void (*stop)(struct raftblk_group *grp);
	bool (*is_busy)(struct raftblk_group *grp);
	struct raftblk_silence (*silence)(struct raftblk_group *grp);
	void (*end)(struct raftblk_group *grp);
};

/**
 * struct raftblk_group - the first part of a copy or a client
 * @kref: references.  Holders are the table (while the group is up), and everybody who found the
 *	group.  A root is also held by the disk (until its last opener has closed it), and by shards
 * @bytes: size of the whole copy or client
 * @link: in the table; protected by raftblk_volumes_lock
 * @going: in the list of groups that are being taken down; protected by raftblk_volumes_lock
 * @down: work that takes the group down
 * @gone: completed when all is released except this struct
 * @flags: RAFTBLK_GRP_*
 * @vol: the volume.  A shard's copy finds it when it has read its superblock.  In a pool, it
 *	changes if the device moves; the old one stays valid for as long as the group does
 * @shard: 0 for the volume's root
 * @label: name of the volume, with its pool or the number of the shard, for messages
 * @super: superblock as read at the start, or what a ticket says.  While the group is up, only
 *	data_sectors changes, and only the worker changes it
 * @ini: the initiator of the replica or client.  Only the worker follows the pointer
 * @net: connections, see net/net.h
 * @report: the state as reported to userspace, see report/netlink_state.c
 * @zero_sectors: copies of raftblk_ini_zero_sectors(), for those who submit bios
 * @may_cache: the same for raftblk_ini_may_cache()
 * @count: statistics, indexed by RAFTBLK_A_STATS_*; only the worker uses them
 * @write_time: how long writes took
 * @worker_ended: completed when the worker ends
 * @submitted: list of struct raftblk_blk_req, filled by those who submit bios
 * @reads: the same for reads.  They have their own list, so that they hurry no write that gathers
 * @gathered: how many requests have come to @submitted since the worker last took them.  A request
 *	that must not wait counts as many, see GATHER_DUE in dev/bio.c
 * @gather: limit for @gathered, set by the worker; above it, the worker is woken
 * @ended: list of struct raftblk_io, filled by bio completions
 * @inbox: list of struct raftblk_task: functions that the worker is to call
 * @inbox_lock: protects @inbox and @inbox_closed; taken from any context
 * @inbox_closed: the worker has ended, and nothing more is accepted
 * @state: copy of the core's state for others, see raftblk_group_state()
 * @state_lock: protects @state
 * @roster: work space, to pass a roster or its machines to the core
 */
struct raftblk_group {
	const struct raftblk_group_ops *ops;
	struct kref kref;
	struct rcu_head rcu;
	size_t bytes;
	struct list_head link;
	struct list_head going;
	struct work_struct down;
	struct completion gone;
	unsigned long flags;
	struct raftblk_volume *vol;
	u32 shard;
	char label[2 * RAFTBLK_NAME_LEN];
	struct raftblk_super super;

	struct raftblk_initiator *ini;
	struct raftblk_net *net;
	struct raftblk_report report;
	u32 zero_sectors[RAFTBLK_ZERO_KINDS];
	bool may_cache;
	struct raftblk_payload_pool pool;
	u64 count[RAFTBLK_A_STATS_MAX + 1];
	struct raftblk_latency write_time;

	struct task_struct *worker;
	struct completion worker_ended;
	struct llist_head submitted;
	struct llist_head reads;
	atomic_t gathered;
	u32 gather;
	struct llist_head ended;
	struct list_head inbox;
	spinlock_t inbox_lock;
	bool inbox_closed;

	spinlock_t state_lock;
	struct raftblk_state state;
	struct raftblk_roster roster;
};

/* Print a message about a group that is or was in the table.  @pr: pr_err and so on */
#define grp_print(pr, grp, fmt, ...) \
	pr("raftblk%u (%s): " fmt, (grp)->vol->minor, (grp)->label, ##__VA_ARGS__)
#define grp_err(grp, ...)	grp_print(pr_err, grp, __VA_ARGS__)
#define grp_warn(grp, ...)	grp_print(pr_warn, grp, __VA_ARGS__)
#define grp_info(grp, ...)	grp_print(pr_info, grp, __VA_ARGS__)
#define grp_dbg(grp, ...)	grp_print(pr_debug, grp, __VA_ARGS__)
#define grp_err_ratelimited(grp, ...)	grp_print(pr_err_ratelimited, grp, __VA_ARGS__)
#define grp_warn_ratelimited(grp, ...)	grp_print(pr_warn_ratelimited, grp, __VA_ARGS__)
#define grp_info_ratelimited(grp, ...)	grp_print(pr_info_ratelimited, grp, __VA_ARGS__)

static inline bool raftblk_group_is_copy(const struct raftblk_group *grp)
{
	return grp->ops->is_copy;
}

/* Does it take machines and keys from another group? */
static inline bool raftblk_group_borrows(const struct raftblk_group *grp)
{
	return grp->shard || grp->vol->pool;
}

static inline bool raftblk_group_is_bare(const struct raftblk_group *grp)
{
	return test_bit(RAFTBLK_GRP_BARE, &grp->flags);
}

/* A witness has no data area, so nobody can open the device here. */
static inline bool raftblk_group_is_witness(const struct raftblk_group *grp)
{
	return !READ_ONCE(grp->super.data_sectors) && raftblk_group_is_copy(grp);
}

/* Was the core stopped?  Then the worker must no longer touch the connections. */
static inline bool raftblk_group_is_stopped(const struct raftblk_group *grp)
{
	return test_bit(RAFTBLK_GRP_STOPPED, &grp->flags);
}

/* Current time for kernel/core, in ns.  This clock also runs while the machine is suspended. */
static inline u64 raftblk_now(void)
{
	return ktime_get_boottime_ns();
}

/*
 * Return @bytes of zeros that begin with a group, or NULL if memory is short.  The group has one
 * reference, and a new volume if it is a root.  Its report has room for @report_bytes.
 */
void *raftblk_group_alloc(const struct raftblk_group_ops *ops, size_t bytes, u32 shard,
			  u32 report_bytes);

/* Drop a reference.  The last one frees the group, through RCU.  Any context. */
void raftblk_group_put(struct raftblk_group *grp);
void raftblk_group_get(struct raftblk_group *grp);

/* Wait until the last struct raftblk_group is freed. */
void raftblk_group_wait_freed(void);

#endif /* RAFTBLK_GROUP_H */
