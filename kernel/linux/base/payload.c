// SPDX-License-Identifier: GPL-2.0
/* Payloads: allocation with reserves, copying to and from bios. */
#include <linux/bio.h>
#include <linux/highmem.h>
#include <linux/slab.h>

#include "../../core/base/crc.h"
#include "payload.h"
#include "task.h"
#include "group.h"

/* The number of payload structs that each group reserves. */
#define SMALL_STRUCTS	128
#define LARGE_STRUCTS	16

/*
 * Allocate pages in contiguous blocks of 32 KiB if possible, because fewer pieces mean less work
 * for checksums, disk and network.
 */
#define BLOCK_ORDER	get_order(SZ_32K)

#define SMALL_BYTES	offsetof(struct raftblk_payload, page[RAFTBLK_PAYLOAD_SMALL_PAGES])
#define LARGE_BYTES	offsetof(struct raftblk_payload, page[RAFTBLK_PAYLOAD_MAX_PAGES])

/* For small and for large structs.  kmalloc() would round a large one up to twice its size. */
static struct kmem_cache *structs[2];

int raftblk_payloads_create(void)
{
	structs[false] = kmem_cache_create("raftblk_small", SMALL_BYTES, 0, 0, NULL);
	structs[true] = kmem_cache_create("raftblk_large", LARGE_BYTES, 0, 0, NULL);
	return structs[false] && structs[true] ? 0 : -ENOMEM;
}

void raftblk_payloads_destroy(void)
{
	kmem_cache_destroy(structs[false]);
	kmem_cache_destroy(structs[true]);
}

static int reserve_init(struct raftblk_payload_reserve *r, enum raftblk_reserve from)
{
	r->loan.from = from;
	return mempool_init_slab_pool(&r->small, SMALL_STRUCTS, structs[false]) ?:
	       mempool_init_slab_pool(&r->large, LARGE_STRUCTS, structs[true]);
}

/* Also works for a reserve that is zeroed or only partly set up. */
static void reserve_exit(struct raftblk_payload_reserve *r)
{
	WARN_ON_ONCE(r->loan.pages);
	mempool_exit(&r->small);
	mempool_exit(&r->large);
}

int raftblk_payload_pool_init(struct raftblk_payload_pool *pool, struct raftblk_group *grp)
{
	int err = raftblk_reserve_join(raftblk_group_is_bare(grp) && !raftblk_group_is_copy(grp));

	if (err)
		return err;
	pool->grp = grp;
	refcount_set(&pool->users, 1);
	mutex_init(&pool->tx_lock);
	return reserve_init(&pool->tx, RAFTBLK_RESERVE_TX) ?:
	       reserve_init(&pool->rx, RAFTBLK_RESERVE_RX);
}

void raftblk_payload_pool_hold(struct raftblk_payload_pool *pool)
{
	refcount_inc(&pool->users);
}

void raftblk_payload_pool_exit(struct raftblk_payload_pool *pool)
{
	if (!pool->grp || !refcount_dec_and_test(&pool->users))
		return;
	reserve_exit(&pool->tx);
	reserve_exit(&pool->rx);
	mutex_destroy(&pool->tx_lock);
	raftblk_reserve_leave();
}

static mempool_t *struct_pool(struct raftblk_payload_reserve *r, bool large)
{
	return large ? &r->large : &r->small;
}

static bool is_large(u32 bytes)
{
	return bytes > RAFTBLK_PAYLOAD_SMALL_PAGES * PAGE_SIZE;
}

/* Set up a payload without pages.  @p may be NULL. */
static struct raftblk_payload *payload_set(struct raftblk_payload *p,
					   struct raftblk_payload_pool *pool,
					   struct raftblk_payload_reserve *reserve, u32 bytes)
{
	if (!p)
		return NULL;
	p->large = is_large(bytes);
	refcount_set(&p->ref, 1);
	p->bytes = bytes;
	p->nr_pages = 0;
	p->borrowed = 0;
	p->pool = pool;
	p->reserve = reserve;
	return p;
}

static struct raftblk_payload *payload_new(struct raftblk_payload_pool *pool,
					   struct raftblk_payload_reserve *reserve,
					   u32 bytes, gfp_t gfp)
{
	return payload_set(mempool_alloc(struct_pool(reserve, is_large(bytes)), gfp),
			   pool, reserve, bytes);
}

/* Free the single pages and blocks that begin at page @first or later. */
static void payload_cut(struct raftblk_payload *p, u32 first)
{
	u32 i, nr;

	for (i = 0; i < p->nr_pages; i += nr) {
		nr = compound_nr(p->page[i]);
		if (i >= first)
			raftblk_reserve_free(&p->reserve->loan, p->page[i]);
	}
	p->nr_pages = first;
}

/* Add pages until there are @nr_pages, or until no memory is free.  Do not use the reserve. */
static void payload_add_pages(struct raftblk_payload *p, u32 nr_pages)
{
	u32 order = BLOCK_ORDER;
	struct page *page;
	u32 i;

	while (p->nr_pages < nr_pages && !raftblk_memory_is_out()) {
		if (nr_pages - p->nr_pages < 1U << order)
			order = 0;
		page = alloc_pages(RAFTBLK_GFP_EASY | __GFP_COMP, order);
		if (!page && !order)
			return;
		if (!page) {
			order = 0;
			continue;
		}
		for (i = 0; i < 1U << order; i++)
			p->page[p->nr_pages++] = page + i;
	}
}

/* Allocate the pages that @p lacks, or with @reserve borrow them.  Return true if it has all. */
static bool payload_complete(struct raftblk_payload *p, bool reserve)
{
	u32 nr_pages = DIV_ROUND_UP(p->bytes, PAGE_SIZE);
	u32 lacks;

	payload_add_pages(p, nr_pages);
	lacks = nr_pages - p->nr_pages;
	if (likely(!lacks))
		return true;
	if (!reserve || !raftblk_reserve_borrow(&p->reserve->loan, p->page + p->nr_pages, lacks))
		return false;
	p->borrowed = lacks;
	p->nr_pages = nr_pages;
	return true;
}

/* Memory was freed.  Wake the worker if it got none before. */
static void pool_relieved(struct raftblk_payload_pool *pool)
{
	if (atomic_read(&pool->starved) && atomic_xchg(&pool->starved, 0))
		raftblk_group_kick(pool->grp);
}

static void payload_free(struct raftblk_payload *p)
{
	payload_cut(p, 0);
	if (unlikely(p->borrowed))
		raftblk_reserve_repay(&p->reserve->loan, p->borrowed);
	mempool_free(p, struct_pool(p->reserve, p->large));
}

/*
 * Allocate the pages of @p.  If there are not enough, free @p and return NULL.  Unlike
 * raftblk_payload_put(), this does not wake the worker, which would try again at once and find no
 * more memory than now.
 */
static struct raftblk_payload *payload_fill(struct raftblk_payload *p, bool reserve)
{
	if (!p || payload_complete(p, reserve))
		return p;
	payload_free(p);
	return NULL;
}

struct raftblk_payload *raftblk_payload_alloc(struct raftblk_group *grp, u32 bytes, bool reserve)
{
	struct raftblk_payload_pool *pool = &grp->pool;
	struct raftblk_payload *p;

	if (!bytes || bytes > RAFTBLK_PAYLOAD_MAX_BYTES)
		return NULL;
	/* payload_free() can free either, because both come from the same cache. */
	if (reserve)
		p = payload_new(pool, &pool->rx, bytes, RAFTBLK_GFP_EASY);
	else
		p = payload_set(kmem_cache_alloc(structs[is_large(bytes)], RAFTBLK_GFP_EASY), pool,
				&pool->rx, bytes);
	p = payload_fill(p, reserve);
	if (!p && reserve)
		atomic_set(&pool->starved, 1);
	return p;
}

void raftblk_payload_shrink(struct raftblk_payload *p, u32 bytes)
{
	p->bytes = bytes;
	payload_cut(p, DIV_ROUND_UP(bytes, PAGE_SIZE));
	pool_relieved(p->pool);
}

void raftblk_payload_get(struct raftblk_payload *p)
{
	refcount_inc(&p->ref);
}

void raftblk_payload_put(struct raftblk_payload *p)
{
	struct raftblk_payload_pool *pool;

	if (!p || !refcount_dec_and_test(&p->ref))
		return;
	pool = p->pool;
	payload_free(p);
	pool_relieved(pool);
}

static struct raftblk_payload *cleared(struct raftblk_payload *p)
{
	u32 i;

	for (i = 0; p && i < p->nr_pages; i++)
		clear_highpage(p->page[i]);
	return p;
}

static struct raftblk_payload *ops_alloc(void *ctx, u32 bytes)
{
	return cleared(raftblk_payload_alloc(ctx, bytes, true));
}

static struct raftblk_payload *ops_alloc_spare(void *ctx, u32 bytes)
{
	return cleared(raftblk_payload_alloc(ctx, bytes, false));
}

/* All pages are allocated without __GFP_HIGHMEM, so page_address() works for them. */
static void *ops_map(struct raftblk_payload *p, u32 offset)
{
	return page_address(p->page[offset >> PAGE_SHIFT]) + offset_in_page(offset);
}

void raftblk_payload_fill_ops(struct raftblk_payload_ops *ops, struct raftblk_group *grp)
{
	ops->get = raftblk_payload_get;
	ops->put = raftblk_payload_put;
	ops->alloc = ops_alloc;
	ops->alloc_spare = ops_alloc_spare;
	ops->map = ops_map;
	ops->ctx = grp;
}

u32 raftblk_payload_crc(const struct raftblk_payload *p)
{
	u32 crc = 0, off, n;

	for (off = 0; off < p->bytes; off += n) {
		n = raftblk_payload_piece(p, off);
		crc = raftblk_crc_update(crc, page_address(p->page[off >> PAGE_SHIFT]), n);
	}
	return crc;
}

/*
 * There is not enough free memory for a request.  May it wait for the reserve?  Not if it would
 * fail anyway: a disk that hangs may hold the reserve forever.
 */
static bool tx_may_wait(struct raftblk_group *grp, const struct bio *bio)
{
	struct raftblk_state state;

	grp = READ_ONCE(READ_ONCE(grp->vol)->heir) ?: grp;
	raftblk_group_state(grp, &state);
	return !(bio->bi_opf & REQ_NOWAIT) && !raftblk_state_fails_io(&state) &&
	       !raftblk_group_is_stopped(grp);
}

/*
 * Use the reserve, and wait for it if necessary.  The log may hold most of it as a cache.  While
 * pool->waiting is not 0, the worker makes the log drop this cache, see copy_round().  Return
 * NULL if the request may not wait any longer.
 */
static struct raftblk_payload *tx_wait(struct raftblk_payload_pool *pool, const struct bio *bio)
{
	struct raftblk_payload *p;
	bool complete;

	atomic_inc(&pool->waiting);
	raftblk_group_kick(pool->grp);
	p = payload_new(pool, &pool->tx, bio->bi_iter.bi_size, GFP_NOIO);
	mutex_lock(&pool->tx_lock);
	while (!(complete = payload_complete(p, true)) && tx_may_wait(pool->grp, bio))
		schedule_timeout_uninterruptible(1);
	mutex_unlock(&pool->tx_lock);
	atomic_dec(&pool->waiting);
	if (complete)
		return p;
	raftblk_payload_put(p);
	return NULL;
}

struct raftblk_payload *raftblk_payload_from_bio(struct raftblk_group *grp, struct bio *bio,
						 u32 *crc_out)
{
	struct raftblk_payload_pool *pool = &grp->pool;
	u32 bytes = bio->bi_iter.bi_size;
	struct raftblk_payload *p;
	struct bvec_iter iter;
	struct bio_vec bv;
	u32 crc = 0;
	u32 pos = 0;

	p = payload_fill(payload_new(pool, &pool->tx, bytes, RAFTBLK_GFP_EASY), false);
	if (unlikely(!p) && tx_may_wait(grp, bio))
		p = tx_wait(pool, bio);
	if (!p)
		return NULL;
	bio_for_each_segment(bv, bio, iter) {
		u8 *src = bvec_kmap_local(&bv);
		u32 done = 0;

		flush_dcache_page(bv.bv_page);
		while (done < bv.bv_len) {
			u8 *dst = page_address(p->page[pos >> PAGE_SHIFT]) + offset_in_page(pos);
			u32 n = min_t(u32, bv.bv_len - done, PAGE_SIZE - offset_in_page(pos));

			memcpy(dst, src + done, n);
			crc = raftblk_crc_update(crc, dst, n);
			done += n;
			pos += n;
		}
		kunmap_local(src);
	}
	*crc_out = crc;
	return p;
}

void raftblk_payload_to_bio(const struct raftblk_payload *p, u32 offset, struct bio *bio,
			    struct bvec_iter iter)
{
	struct bio_vec bv;

	__bio_for_each_segment(bv, bio, iter, iter) {
		u8 *dst = bvec_kmap_local(&bv);
		u32 done = 0;

		while (done < bv.bv_len) {
			u8 *src = page_address(p->page[offset >> PAGE_SHIFT]) +
				  offset_in_page(offset);
			u32 n = min_t(u32, bv.bv_len - done, PAGE_SIZE - offset_in_page(offset));

			memcpy(dst + done, src, n);
			done += n;
			offset += n;
		}
		flush_dcache_page(bv.bv_page);
		kunmap_local(dst);
	}
}
