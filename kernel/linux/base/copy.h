/* SPDX-License-Identifier: GPL-2.0 */
/* A group of which this machine is a member: it has a replica, and a lower device. */
#ifndef RAFTBLK_COPY_H
#define RAFTBLK_COPY_H

#include <linux/percpu-refcount.h>

#include "group.h"

struct dentry;
struct raftblk_lower;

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

/**
 * struct raftblk_copy - a member on this machine
 * @dev, @path: the lower device, and its path as the user gave it; for messages and status
 * @log_dev, @log_path: the same for the log device; 0 and NULL if the log is on @dev
 * @thin: the lower device allocates space only for blocks that are written.  Blocks that were never
 *	written, or were discarded, read as zeros
 * @super_copy, @log_copy: which copy of the superblock was read, on the lower device and on the
 *	log device
 * @key_is_new: the private key in the superblock was made at this start
 * @lower: I/O to the lower device while that is open, see lower/lower.h
 * @slot: memory for the table of the log's entries, see struct raftblk_log
 * @vmap: version map: which entry last changed each part of the data area.  Only the worker uses
 *	the map.  It has no arrays if the superblock has no place for a map
 * @places: where the sectors of the volume are on the lower device; any thread may look them up
 * @once: NULL, or the replica's memory for writing large payloads once, followed by the place map
 * @idle_index, @idle_at: if this is still the last entry then, the group is idle; for the worker
 * @traced_commit: the commit index that its tracepoint has seen last; for the worker
 * @log_time: how long writes to the ring took
 * @disk_waits: when the lower device last completed an operation or was last idle, in jiffies;
 *	0: it is idle now.  Written by the worker, read by anybody
 * @log_waits: the same for the log device
 * @log_failed: the last I/O error came from the log device; only the worker uses this
 * @failed_write: 1 + the first sector of the last write that has failed on @path; 0: none has
 * @reads_wait: like @disk_waits, but for direct reads, and in raftblk_now() time.  Direct reads go
 *	past the worker, straight to the lower device.  If @direct_begun equals @direct_reads, none
 *	of them is in flight, and @reads_wait is out of date
 * @gate: says whether direct reads are allowed, see raftblk_copy_gate()
 * @unsettled: counts how often the data area began to hold, for a moment, what no entry has put
 *	there, or a slot was freed.  A direct read during which this changes is done again
 * @late_reads: direct reads of a shard that are still in flight, although nobody waits for them
 * @direct_begun: number of direct reads that are in flight or have succeeded
 * @direct_reads, @direct_read_bytes: number and size of direct reads that have succeeded
 * @direct_ns: how long the small ones among them have taken lately.  An update may get lost
 * @lend_room: how many more small reads go to the worker, because it would lend them
 * @direct_sector: where the last direct read began, on the lower device
 * @testing: a test read is in flight; only the worker uses this
 * @readers: keeps the lower device open for direct reads; @unread is completed after the last one
 * @read_queue: submits direct reads for tasks that must not wait.  It is the copy's own, because it
 *	hangs with the disk.  It needs no rescuer: a shard's client takes over a read that is late,
 *	and reclaim waits for no read with REQ_NOWAIT
 * @move: work that moves the device to a client
 * @replica: the state in the core
 * @paths: memory for @path and @log_path
 */
struct raftblk_copy {
	struct raftblk_group grp;
	dev_t dev;
	dev_t log_dev;
	char *path;
	char *log_path;
	bool thin;
	u8 super_copy;
	u8 log_copy;
	bool key_is_new;
	struct dentry *debugfs;
	struct percpu_ref readers;
	struct completion unread;
	struct workqueue_struct *read_queue;
	struct work_struct move;

	struct raftblk_lower *lower;
	struct raftblk_entry *slot;
	struct raftblk_vmap vmap;
	struct raftblk_places places;
	struct raftblk_once *once;
	u64 idle_index;
	u64 idle_at;
	u64 traced_commit;
	struct raftblk_latency log_time;
	unsigned long disk_waits;
	unsigned long log_waits;
	bool log_failed;
	atomic64_t failed_write;
	bool testing;
	u64 reads_wait;

	struct raftblk_published_gate gate;
	atomic_t unsettled;
	atomic_t late_reads;
	atomic64_t direct_begun ____cacheline_aligned_in_smp;
	atomic64_t direct_reads;
	atomic64_t direct_read_bytes;
	atomic64_t direct_sector;
	u32 direct_ns;
	atomic_t lend_room;

	struct raftblk_replica replica ____cacheline_aligned_in_smp;
	char paths[];
};

#define raftblk_copy_of(g)	container_of(g, struct raftblk_copy, grp)

/* Worker only: update the gate that raftblk_copy_gate() returns. */
void raftblk_publish_gate(struct raftblk_group *grp);

/* Get the gate, which says whether a read may go past the worker.  Any context. */
void raftblk_copy_gate(struct raftblk_copy *copy, struct raftblk_read_gate *gate);

struct raftblk_silence raftblk_copy_silence(struct raftblk_group *grp);

#endif /* RAFTBLK_COPY_H */
