/* SPDX-License-Identifier: GPL-2.0 */
/*
 * I/O to the lower device.  The log may be on a device of its own, the log device.
 *
 * The group's worker, a kthread, starts asynchronous operations.  Their bios end in any context.
 * When the last bio of an operation has ended, the operation is put on grp->ended, and the worker
 * is woken and calls raftblk_lower_ended().
 *
 * The replica limits how many operations of a kind are in flight, and structs and bios for all of
 * them are reserved.  So an operation has to wait for memory only if it needs new pages for the
 * data that it reads, see raftblk_lower_retry().
 */
#ifndef RAFTBLK_LOWER_H
#define RAFTBLK_LOWER_H

#include <linux/atomic.h>
#include <linux/llist.h>
#include <linux/types.h>
#include <linux/workqueue.h>

#include "../../core/replica/replica.h"

struct bio;
struct block_device;
struct dentry;
struct netlink_ext_ack;
struct raftblk_lower_dev;
struct raftblk_copy;

/**
 * struct raftblk_io - an operation in flight; part of a larger struct
 * @node: in grp->ended, or in a list of struct raftblk_lower while the operation is unused or waits
 *	for memory or for a probe
 * @dev: the device at which it is counted; @failed: the one that @status is about
 * @bios: bios in flight, plus one while more are being submitted
 * @status: 0 or the first error, -errno
 * @flush_after: the data was written without FUA, so a flush must follow before it is durable
 * @flushing: that flush has begun
 * @needs_probe: the result counts only if a probe of the thin pool passes afterwards
 * @then: NULL, or work that processes the data before the worker gets the operation.  The work
 *	ends with raftblk_io_hand_over()
 */
struct raftblk_io {
	struct llist_node node;
	struct raftblk_copy *copy;
	struct raftblk_lower_dev *dev;
	struct raftblk_lower_dev *failed;
	enum raftblk_action_type kind;
	atomic_t bios;
	int status;
	bool flush_after;
	bool flushing;
	bool needs_probe;
	struct work_struct *then;
};

/* A read of the volume that the worker does.  @free: NULL, or called when it has ended */
struct raftblk_read_io {
	struct raftblk_io io;
	struct raftblk_req *req;
	struct list_head link;		/* in lower->reads */
	void (*free)(struct raftblk_read_io *read);
};

/**
 * struct raftblk_io_type - functions for one kind of operation; the worker calls them
 * @name: for fault injection and messages
 * @start: begins the operation that @act describes.  NULL for a read, which
 *	raftblk_lower_read() begins
 * @ended: tells the replica that the operation has ended
 * @goes_on: NULL, or called when all bios have ended.  It starts the next step of the operation, or
 *	another attempt after an error.  If there is nothing more to do, it returns false, and
 *	@ended is called
 * @begin: NULL, or the part of @start that needs memory for data; called by raftblk_io_try().  If
 *	there is no memory yet, it returns false, and is called again later.  If the member stops
 *	before that, @ended is called with -ESHUTDOWN in io->status
 */
struct raftblk_io_type {
	const char *name;
	void (*start)(struct raftblk_copy *copy, const struct raftblk_action *act);
	void (*ended)(struct raftblk_copy *copy, struct raftblk_io *io);
	bool (*goes_on)(struct raftblk_copy *copy, struct raftblk_io *io);
	bool (*begin)(struct raftblk_copy *copy, struct raftblk_io *io);
};

/* Indexed by type of action.  NULL for those that carry_out() in worker.c does in another way. */
extern const struct raftblk_io_type *const raftblk_io_type[RAFTBLK_ACTION_TYPES];

/* The bios that all volumes share.  Return 0 or -ENOMEM.  Call the second one in any case. */
int raftblk_bios_create(void);
void raftblk_bios_destroy(void);

/* Open copy->dev exclusively, and set copy->lower.  Return 0, or -errno with @extack set. */
int raftblk_lower_open(struct raftblk_copy *copy, struct netlink_ext_ack *extack);

/*
 * Open copy->log_dev as well, and flush its write cache.  From then on, the log is read from and
 * written to this device.  Returns the same as raftblk_lower_open().
 */
int raftblk_lower_open_log(struct raftblk_copy *copy, struct netlink_ext_ack *extack);

/* Close the lower device and the log device.  Call this only when no operation is in flight. */
void raftblk_lower_close(struct raftblk_copy *copy);

/* Remove the marks that a discard has left on a thin volume, see thin.c.  @buf has 8 KiB. */
int raftblk_thin_unmark(struct raftblk_copy *copy, void *buf);

/* Should the volume accept discards?  Yes, if the device can zero or discard ranges, or is thin. */
bool raftblk_lower_discards(struct raftblk_copy *copy);

/* Return the device that the log is on. */
struct block_device *raftblk_lower_log_bdev(struct raftblk_copy *copy);

/* Read, or write with FUA, and wait until that is complete.  @buf may come from vmalloc(). */
int raftblk_lower_read_sync(struct block_device *bdev, u64 sector, void *buf, u32 bytes);
int raftblk_lower_write_sync(struct block_device *bdev, u64 sector, void *buf, u32 bytes);

/* Worker only: the device may have lost data.  Stop the member, and mark its superblock. */
void raftblk_lower_condemn(struct raftblk_copy *copy);

/*
 * Make room for a data area of @sectors on a device that has grown, and zero the new space unless
 * @assume_zero.  This goes on in the background, and ends with raftblk_replica_grown().
 */
void raftblk_lower_grow(struct raftblk_copy *copy, u64 sectors, bool assume_zero);
/* Tell the replica how much room raftblk_lower_grow() has made so far. */
void raftblk_lower_grow_look(struct raftblk_copy *copy);
/*
 * Read from memory and from the data area into the pages of @bio, as @req->segment says.  The
 * read ends with raftblk_replica_read_done(), and @read must exist until then.  @free is NULL, or
 * frees @read afterwards.
 */
void raftblk_lower_read(struct raftblk_copy *copy, struct raftblk_req *req, struct bio *bio,
			struct raftblk_read_io *read, void (*free)(struct raftblk_read_io *read));
/* The same for another member, into @req->payload. */
void raftblk_lower_read_for(struct raftblk_copy *copy, struct raftblk_req *req);

/* Return the lower device.  Any context, because the device stays open until all requests end. */
struct block_device *raftblk_lower_bdev(struct raftblk_copy *copy);
/*
 * Turn a read of the volume into a read of the lower device, which needs no help from the worker.
 * Return false if the worker has to do the read.
 */
bool raftblk_lower_remap_read(struct raftblk_copy *copy, struct bio *bio);
/* Worker only: see raftblk_replica_test_read_due(). */
void raftblk_lower_test_read(struct raftblk_copy *copy);

/* Worker only: an operation's I/O has ended.  Begin its next step, or tell the replica. */
void raftblk_lower_ended(struct raftblk_copy *copy, struct raftblk_io *io);

/* Worker only: try again to begin the operations that wait for memory. */
void raftblk_lower_retry(struct raftblk_copy *copy);

/* Worker only: the member stops, so end the operations that still wait for memory. */
void raftblk_lower_give_up(struct raftblk_copy *copy);

/*
 * Wait until the work of raftblk_lower_grow() has ended.  Call this between
 * raftblk_worker_quiesce(), which makes the work stop early, and raftblk_worker_stop().
 */
void raftblk_lower_grow_stop(struct raftblk_copy *copy);

/* Worker only: number of operations that were started and not reported to the replica yet. */
u32 raftblk_lower_inflight(struct raftblk_copy *copy);

/* The module's folder in debugfs. */
extern struct dentry *raftblk_debugfs;

/*
 * Create the volume's folder in debugfs.  The caller removes it before the device is closed.
 * - direct_reads: number of reads that went past the worker;
 * - inject/KIND: how many of the next operations of this kind will fail with -EIO;
 * - inject/no_memory: how many of the next bios will fail as if the device's driver had no memory.
 *   They are submitted again.
 * The folder inject exists only in a module that was built with RAFTBLK_INJECT=y.
 */
void raftblk_lower_debugfs(struct raftblk_copy *copy);

#endif /* RAFTBLK_LOWER_H */
