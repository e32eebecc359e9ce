/* SPDX-License-Identifier: GPL-2.0 */
/* A request on its way through bio.c and the files beside it. */
#ifndef RAFTBLK_DEV_REQUEST_H
#define RAFTBLK_DEV_REQUEST_H

#include "../../core/device/writeback.h"
#include "blk_internal.h"

/**
 * struct raftblk_pass - a read that has passed the gate of @copy
 * @term, @epoch: those of the gate when the read began
 * @unsettled: the same for copy->unsettled
 * @began_at: when it passed the gate
 * @bio: for the lower device
 * @until: nobody waits for @bio after this time
 * @next: in its batch, see defer.c
 */
struct raftblk_pass {
	struct raftblk_copy *copy;
	u64 term;
	u64 epoch;
	int unsettled;
	u32 nsect;
	u64 began_at;
	struct bio *bio;
	u64 until;
	struct raftblk_pass *next;
};

/**
 * struct raftblk_blk_req - a bio in progress
 * @node: in grp->submitted
 * @vol: the device
 * @grp: its group when the request began.  The device may have moved on since then
 * @bio: the submitter's bio.  It is gone once a cached write is queued
 * @first: this is the only request for @bio, or the first one
 * @start: start time, for the block layer's statistics
 * @since: when a write was submitted, in raftblk_now() time
 * @charged: bytes that the request counts for in the budget, see struct raftblk_gendisk
 * @req: the request as the replica sees it.  Once @node is in the list, only the worker uses it
 * @item: while the cache has the request
 * @pass: while @clone reads from the copy of a plain volume
 * @io: for a read that the worker does
 * @clone: the bio for a read past the worker.  disk->requests[] allocates it together with the
 *	fields in front of it, so every request has one
 */
struct raftblk_blk_req {
	struct llist_node node;
	struct raftblk_volume *vol;
	struct raftblk_group *grp;
	struct bio *bio;
	bool first;
	unsigned long start;
	u64 since;
	u32 charged;
	struct raftblk_req req;
	union {
		struct raftblk_writeback_item item;
		struct raftblk_pass pass;
		struct raftblk_read_io io;
	};
	struct bio clone;
};

/* bio.c */

/* End a request and its bio.  Any context.  The volume may be gone when this returns. */
void raftblk_blk_end(struct raftblk_blk_req *br, blk_status_t status);
/* The same with EIO, for a request that the core has not seen. */
void raftblk_blk_fail(struct raftblk_blk_req *br);
/* The submitter passes a request to a worker, and then wakes the group that this returns. */
struct raftblk_group *raftblk_blk_queue(struct raftblk_blk_req *br);
void raftblk_blk_kick(struct raftblk_group *grp);
/* Do both for a request that has waited, or has failed past the worker.  Any context. */
void raftblk_blk_resume(struct raftblk_blk_req *br);

/* budget.c */

/*
 * Each request to the worker counts for at least this many bytes in the budget.
 * So the number of requests is limited as well.  Reads past the worker count only for pages.
 */
#define RAFTBLK_CHARGE_MIN	(32U << 10)

/* Count a request in the budget.  Return false if it would have to wait. */
bool raftblk_budget_try(struct raftblk_blk_req *br, u32 bytes);
void raftblk_budget_wait(struct raftblk_blk_req *br, u32 bytes);
/* Any context. */
void raftblk_budget_return(struct raftblk_blk_req *br);

/* cache.c */

bool raftblk_cache_begin(struct raftblk_blk_req *br);
/* Worker: a cached write has ended, and the gate shows it. */
void raftblk_cache_end(struct raftblk_blk_req *write);

/* Return false if the request goes on as without a cache.  A write has its payload. */
static inline bool raftblk_cache_takes(struct raftblk_blk_req *br)
{
	return READ_ONCE(br->vol->cache) && raftblk_cache_begin(br);
}

/* defer.c */

/* Submit @pass->bio, but never wait for the lower device. */
void raftblk_defer_read(struct raftblk_pass *pass);

/* direct.c */

/*
 * Return false if the worker has to do this read.  Without shards, the caller has a reference of
 * the copy's readers, which a read that begins takes over.
 */
bool raftblk_direct_read(struct raftblk_blk_req *br);

#endif /* RAFTBLK_DEV_REQUEST_H */
