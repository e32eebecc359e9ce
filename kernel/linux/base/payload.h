/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Payloads: the data of entries, as reference-counted vectors of pages.
 *
 * A payload is filled once by the code that allocated it, before others know of it.  After that its
 * data is only read.  Byte k is in page[k >> PAGE_SHIFT] at offset k & ~PAGE_MASK.  Some pages were
 * allocated together, so they are contiguous in memory and can be handled as one piece, see
 * raftblk_payload_piece().
 *
 * These hold references: the log (for entries in memory), the replica (for requests that may have
 * to be proposed again, and for reads from memory), I/O in flight to the lower device, and
 * messages that wait to be sent.  A page may live longer than its payload if the network stack
 * holds a reference to the page.
 */
#ifndef RAFTBLK_PAYLOAD_H
#define RAFTBLK_PAYLOAD_H

#include <linux/bvec.h>
#include <linux/mempool.h>
#include <linux/mm.h>
#include <linux/mutex.h>
#include <linux/refcount.h>

#include "../../core/format/entry.h"
#include "reserve.h"

struct bio;
struct raftblk_group;

#define RAFTBLK_PAYLOAD_MAX_BYTES	(1U << 20)	/* of a request, and so of an entry */
#define RAFTBLK_PAYLOAD_MAX_PAGES	DIV_ROUND_UP(RAFTBLK_PAYLOAD_MAX_BYTES, PAGE_SIZE)
#define RAFTBLK_PAYLOAD_SMALL_PAGES	8

/**
 * struct raftblk_payload - the data of an entry
 * @ref: references
 * @bytes: length
 * @nr_pages: number of pages
 * @borrowed: how many pages come from the reserve.  The data of such a payload is copied for
 *	sending, because TCP would otherwise keep the pages until the peer acknowledges them.  If
 *	the peer never answers, the reserve would not get its pages back
 * @large: @page has room for more than RAFTBLK_PAYLOAD_SMALL_PAGES
 * @pool: the group's memory for payloads
 * @reserve: the reserve of @pool that gets the memory when the payload is freed, unless it is full
 * @page: the pages
 */
struct raftblk_payload {
	refcount_t ref;
	u32 bytes;
	u32 nr_pages;
	u32 borrowed;
	bool large;
	struct raftblk_payload_pool *pool;
	struct raftblk_payload_reserve *reserve;
	struct page *page[];
};

/* Memory for times when the system has none free.  The pages are shared with other volumes. */
struct raftblk_payload_reserve {
	struct raftblk_loan loan;
	mempool_t small;	/* structs for up to RAFTBLK_PAYLOAD_SMALL_PAGES */
	mempool_t large;	/* structs for up to RAFTBLK_PAYLOAD_MAX_PAGES */
};

/**
 * struct raftblk_payload_pool - one group's memory for payloads
 * @grp: the group
 * @tx, @rx: see enum raftblk_reserve
 * @tx_lock: held while a task waits for pages from @tx.  Otherwise a large request would have to
 *	wait for as long as small ones keep coming
 * @starved: the worker got no memory; the next payload that is freed wakes it
 * @waiting: number of requests that wait for memory
 */
struct raftblk_payload_pool {
	refcount_t users;
	struct raftblk_group *grp;
	struct raftblk_payload_reserve tx;
	struct raftblk_payload_reserve rx;
	struct mutex tx_lock;
	atomic_t starved;
	atomic_t waiting;
};

/* The caches that all pools share.  Return 0 or -ENOMEM.  Call the second one in any case. */
int raftblk_payloads_create(void);
void raftblk_payloads_destroy(void);

/* @pool is zeroed.  Call raftblk_payload_pool_exit() even if this fails, or was not called. */
int raftblk_payload_pool_init(struct raftblk_payload_pool *pool, struct raftblk_group *grp);
void raftblk_payload_pool_exit(struct raftblk_payload_pool *pool);
/* Let the pool outlive its group, until one more call of the function above. */
void raftblk_payload_pool_hold(struct raftblk_payload_pool *pool);

/* Does the group hold pages that others may need? */
static inline bool raftblk_payload_pool_borrows(const struct raftblk_payload_pool *pool)
{
	return READ_ONCE(pool->tx.loan.pages) || READ_ONCE(pool->rx.loan.pages);
}

/**
 * raftblk_payload_alloc() - allocate a payload for data to be received or read back
 * @bytes: 1 ... RAFTBLK_PAYLOAD_MAX_BYTES; the content is not initialised
 * @reserve: use the reserve if there is no other memory
 *
 * Only the worker uses @reserve.  Never sleeps, because the worker is the one that frees payloads.
 *
 * Return: the payload, with one reference; NULL if memory is short, or if @bytes is out of range.
 * If memory is short, try again later: with @reserve, the worker is kicked as soon as a payload has
 * been freed.
 */
struct raftblk_payload *raftblk_payload_alloc(struct raftblk_group *grp, u32 bytes, bool reserve);

/* Keep only the first @bytes.  Call this only while the payload is being filled. */
void raftblk_payload_shrink(struct raftblk_payload *p, u32 bytes);

void raftblk_payload_get(struct raftblk_payload *p);
void raftblk_payload_put(struct raftblk_payload *p);	/* any context; NULL is fine */

/* Fill in the functions through which kernel/core handles payloads.  ops->ctx is the group. */
void raftblk_payload_fill_ops(struct raftblk_payload_ops *ops, struct raftblk_group *grp);

/* Return the number of bytes from @off on that are contiguous in memory. */
static inline u32 raftblk_payload_piece(const struct raftblk_payload *p, u32 off)
{
	struct page *page = p->page[off >> PAGE_SHIFT];
	struct page *block = compound_head(page);
	u32 end = (block + compound_nr(block) - page) << PAGE_SHIFT;

	return min_t(u32, end - offset_in_page(off), p->bytes - off);
}

/* Return the CRC32C of the whole content, as in struct raftblk_disk_desc. */
u32 raftblk_payload_crc(const struct raftblk_payload *p);

/**
 * raftblk_payload_from_bio() - copy the data of a write
 * @bio: at most RAFTBLK_PAYLOAD_MAX_BYTES
 * @crc: CRC32C of the data
 *
 * Each byte of the bio is read once, and the CRC is computed from the copy.  So copy and CRC agree
 * even if the submitter changes its buffer meanwhile.
 *
 * Return: the payload, with one reference; NULL if memory is short, and the bio has REQ_NOWAIT or
 * would fail anyway.
 */
struct raftblk_payload *raftblk_payload_from_bio(struct raftblk_group *grp, struct bio *bio,
						 u32 *crc);

/* Copy data of @p, beginning at @offset, into the part of @bio that @iter describes. */
void raftblk_payload_to_bio(const struct raftblk_payload *p, u32 offset, struct bio *bio,
			    struct bvec_iter iter);

#endif /* RAFTBLK_PAYLOAD_H */
