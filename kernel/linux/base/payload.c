// SPDX-License-Identifier: GPL-2.0
/* Payloads: allocation with reserves, copying to and from bios. */
#include <linux/bio.h>
#include <linux/highmem.h>
#include <linux/slab.h>

#include "../../core/base/crc.h"
#include "payload.h"
#include "task.h"
#include "volume.h"

/*
 * Sizes of a volume's reserves, in requests or entries of the largest size.  With 3 for tx,
 * requests get through although two slow members hold one message each.  With 2 for rx, an entry
 * can be received while another one is read back from the ring.
 */
#define TX_REQUESTS	3
#define RX_ENTRIES	2
#define SMALL_STRUCTS	128
#define LARGE_STRUCTS	16

/*
 * Allocate without waiting, and never from the system's emergency reserves, because a volume might
 * use them up.  __GFP_NOMEMALLOC forbids them even to tasks that have PF_MEMALLOC, such as the
 * worker, or a submitter that reclaims memory.
 */
#define GFP_EASY	(GFP_NOWAIT | __GFP_NOWARN | __GFP_NOMEMALLOC)

/*
 * Allocate pages in contiguous blocks of 32 KiB if possible, because fewer pieces mean less work
 * for checksums, disk and network.
 */
#define BLOCK_ORDER	get_order(SZ_32K)

#define SMALL_BYTES	offsetof(struct raftblk_payload, page[RAFTBLK_PAYLOAD_SMALL_PAGES])
#define LARGE_BYTES	offsetof(struct raftblk_payload, page[RAFTBLK_PAYLOAD_MAX_PAGES])

static int reserve_init(struct raftblk_payload_reserve *r, u32 nr)
{
	return mempool_init_page_pool(&r->pages, nr * RAFTBLK_PAYLOAD_MAX_PAGES, 0) ?:
	       mempool_init_kmalloc_pool(&r->small, SMALL_STRUCTS, SMALL_BYTES) ?:
	       mempool_init_kmalloc_pool(&r->large, LARGE_STRUCTS, LARGE_BYTES);
}

/* Also works for a reserve that is zeroed or only partly set up. */
static void reserve_exit(struct raftblk_payload_reserve *r)
{
	mempool_exit(&r->pages);
	mempool_exit(&r->small);
	mempool_exit(&r->large);
}

int raftblk_payload_pool_init(struct raftblk_payload_pool *pool, struct raftblk_volume *vol)
{
	int err;

	memset(pool, 0, sizeof(*pool));
	pool->vol = vol;
	mutex_init(&pool->tx_lock);
	err = reserve_init(&pool->tx, TX_REQUESTS) ?: reserve_init(&pool->rx, RX_ENTRIES);
	if (err)
		raftblk_payload_pool_exit(pool);
	return err;
}

void raftblk_payload_pool_exit(struct raftblk_payload_pool *pool)
{
	reserve_exit(&pool->tx);
	reserve_exit(&pool->rx);
	mutex_destroy(&pool->tx_lock);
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
	p->reserved = false;
	p->pool = pool;
	p->reserve = reserve;
	return p;
}

/*
 * The network stack may still hold a reference to a page, for a segment that was not acknowledged
 * yet.  Such a page must not go back into the reserve, because its next user would change data
 * that may be sent again.  So only drop our reference to it.
 */
static void page_free(mempool_t *pages, struct page *page)
{
	if (page_ref_count(page) == 1 && !PageCompound(page)) {
		mempool_free(page, pages);
		return;
	}
	put_page(page);
	/* If the reserve lacks pages, refill it, because somebody may wait for them. */
	while (READ_ONCE(pages->curr_nr) < pages->min_nr) {
		page = alloc_page(GFP_EASY | __GFP_HIGH);
		if (!page)
			return;
		mempool_free(page, pages);
	}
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
			page_free(&p->reserve->pages, p->page[i]);
	}
	p->nr_pages = first;
}

/* Add pages until there are @nr_pages, or until no memory is free.  Do not use the reserve. */
static void payload_add_pages(struct raftblk_payload *p, u32 nr_pages)
{
	u32 order = BLOCK_ORDER;
	struct page *page;
	u32 i;

	while (p->nr_pages < nr_pages) {
		if (nr_pages - p->nr_pages < 1U << order)
			order = 0;
		page = alloc_pages(GFP_EASY | __GFP_COMP, order);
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

/* Memory was freed.  Wake the worker if it got none before. */
static void pool_relieved(struct raftblk_payload_pool *pool)
{
	if (atomic_read(&pool->starved) && atomic_xchg(&pool->starved, 0))
		raftblk_volume_kick(pool->vol);
}

static void payload_free(struct raftblk_payload *p)
{
	payload_cut(p, 0);
	mempool_free(p, struct_pool(p->reserve, p->large));
}

/*
 * Allocate the pages of @p.  If there are not enough, free @p and return NULL.  Unlike
 * raftblk_payload_put(), this does not wake the worker, which would try again at once and find no
 * more memory than now.
 */
static struct raftblk_payload *payload_fill(struct raftblk_payload *p, bool reserve)
{
	u32 nr_pages = p ? DIV_ROUND_UP(p->bytes, PAGE_SIZE) : 0;
	struct page *page;

	if (p)
		payload_add_pages(p, nr_pages);
	while (p && p->nr_pages < nr_pages) {
		page = reserve ? mempool_alloc(&p->reserve->pages, GFP_EASY) : NULL;
		if (!page) {
			payload_free(p);
			return NULL;
		}
		p->reserved = true;
		p->page[p->nr_pages++] = page;
	}
	return p;
}

struct raftblk_payload *raftblk_payload_alloc(struct raftblk_volume *vol, u32 bytes, bool reserve)
{
	struct raftblk_payload_pool *pool = &vol->pool;
	struct raftblk_payload *p;

	if (!bytes || bytes > RAFTBLK_PAYLOAD_MAX_BYTES)
		return NULL;
	/* payload_free() can free either, because the reserve's structs are from kmalloc(), too. */
	if (reserve)
		p = payload_new(pool, &pool->rx, bytes, GFP_EASY);
	else
		p = payload_set(kmalloc(is_large(bytes) ? LARGE_BYTES : SMALL_BYTES, GFP_EASY),
				pool, &pool->rx, bytes);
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

void raftblk_payload_fill_ops(struct raftblk_payload_ops *ops, struct raftblk_volume *vol)
{
	ops->get = raftblk_payload_get;
	ops->put = raftblk_payload_put;
	ops->alloc = ops_alloc;
	ops->alloc_spare = ops_alloc_spare;
	ops->map = ops_map;
	ops->ctx = vol;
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
static bool tx_may_wait(struct raftblk_volume *vol, const struct bio *bio)
{
	struct raftblk_state state;

	raftblk_volume_state(vol, &state);
	return !(bio->bi_opf & REQ_NOWAIT) && !state.fault && !state.fenced &&
	       !raftblk_volume_is_stopped(vol);
}

/*
 * Use the reserve, and wait for it if necessary.  The log may hold most of it as a cache.  While
 * pool->waiting is not 0, the worker makes the log drop this cache, see worker_round().  Return
 * NULL if the request may not wait any longer.
 */
static struct raftblk_payload *tx_wait(struct raftblk_payload_pool *pool, const struct bio *bio)
{
	u32 nr_pages = DIV_ROUND_UP(bio->bi_iter.bi_size, PAGE_SIZE);
	struct raftblk_payload *p;
	struct page *page;

	atomic_inc(&pool->waiting);
	raftblk_volume_kick(pool->vol);
	p = payload_new(pool, &pool->tx, bio->bi_iter.bi_size, GFP_NOIO);
	p->reserved = true;
	payload_add_pages(p, nr_pages);
	mutex_lock(&pool->tx_lock);
	while (p->nr_pages < nr_pages && tx_may_wait(pool->vol, bio)) {
		page = mempool_alloc(&pool->tx.pages, GFP_EASY);
		if (page)
			p->page[p->nr_pages++] = page;
		else
			schedule_timeout_uninterruptible(1);
	}
	mutex_unlock(&pool->tx_lock);
	atomic_dec(&pool->waiting);
	if (p->nr_pages == nr_pages)
		return p;
	raftblk_payload_put(p);
	return NULL;
}

struct raftblk_payload *raftblk_payload_from_bio(struct raftblk_volume *vol, struct bio *bio,
						 u32 *crc_out)
{
	struct raftblk_payload_pool *pool = &vol->pool;
	u32 bytes = bio->bi_iter.bi_size;
	struct raftblk_payload *p;
	struct bvec_iter iter;
	struct bio_vec bv;
	u32 crc = 0;
	u32 pos = 0;

	p = payload_fill(payload_new(pool, &pool->tx, bytes, GFP_EASY), false);
	if (unlikely(!p) && tx_may_wait(vol, bio))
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
