/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The write cache of a device.  Documentation/internals/cache.md has the rules C1 to C9.
 *
 * A cached write goes to its group like any other, but its program does not wait for it.  So the
 * cache has no data.  It is the list of these writes, and of the requests that wait for them.
 *
 * The caller holds one lock around all functions but one.  They never wait.
 */
#ifndef RAFTBLK_WRITEBACK_H
#define RAFTBLK_WRITEBACK_H

#include "../initiator/request.h"

#define RAFTBLK_WRITEBACK_BUCKETS	4001

/**
 * struct raftblk_writeback_item - a request, as the cache sees it
 * @shard: the group of @req
 * @preflush: all writes that have completed must be committed before this request takes effect
 * @fua: this write must be committed before it completes
 */
struct raftblk_writeback_item {
	struct list_head link;
	struct raftblk_req *req;
	u32 shard;
	bool preflush;
	bool fua;
};

/**
 * struct raftblk_writeback - the cache
 * @on: the device is open for writing, and has told its users that they have to flush
 * @lost: how many cached writes have failed since the device was last opened for writing
 * @items: cached writes and flushes, oldest first.  Reads come right after the write that they need
 * @bucket: counts the cached writes by a hash of their place, so that most reads need no search
 */
struct raftblk_writeback {
	bool on;
	u32 lost;
	struct list_head items;
	u16 bucket[RAFTBLK_WRITEBACK_BUCKETS];
};

/* What the caller does with a request. */
enum raftblk_writeback_way {
	RAFTBLK_WRITEBACK_PASS,		/* the same as without a cache; a flush succeeds */
	RAFTBLK_WRITEBACK_CACHE,	/* queue it under the lock, then tell the program */
	RAFTBLK_WRITEBACK_HOLD,		/* nothing, until raftblk_writeback_end() returns it */
	RAFTBLK_WRITEBACK_FAIL,		/* end it with EIO */
};

/* The first writer has opened the device.  @wb is all zeros, or closed. */
void raftblk_writeback_open(struct raftblk_writeback *wb, bool on);

/* The last writer closes.  Return false if the right to write must not be given back yet. */
bool raftblk_writeback_close(struct raftblk_writeback *wb);

/* Is each write committed that has completed since the open? */
bool raftblk_writeback_is_drained(const struct raftblk_writeback *wb);

/*
 * May a cached write overlap this read?  This needs no lock.  If none does, and @wb->lost is 0
 * after a read barrier, the read passes without raftblk_writeback_begin().
 */
bool raftblk_writeback_may_hold(const struct raftblk_writeback *wb,
				const struct raftblk_writeback_item *read);

/* @may_cache: the root and the request's group say so, see raftblk_ini_may_cache(). */
enum raftblk_writeback_way raftblk_writeback_begin(struct raftblk_writeback *wb,
						   struct raftblk_writeback_item *item,
						   bool may_cache);

/*
 * A cached write has ended.  Move the requests that wait no longer to @released.  They pass if the
 * write has succeeded, and fail otherwise.
 */
void raftblk_writeback_end(struct raftblk_writeback *wb, struct raftblk_writeback_item *write,
			   struct list_head *released);

#endif /* RAFTBLK_WRITEBACK_H */
