// SPDX-License-Identifier: GPL-2.0
/*
 * Bios for the lower device: building and submitting them.
 *
 * The worker must go on when the disk hangs.  So it never waits for a place in the device's queue.
 * If it might have to, it leaves the bio to a workqueue, io->dev->submitter, which waits instead.
 */
#include <linux/blk-integrity.h>
#include <linux/sched/mm.h>
#include <linux/vmalloc.h>

#include "lower_internal.h"

/*
 * The worker must not wait for the memory of a bio either, because the disk may hang while there
 * is no free memory.  So the volumes share enough bios for all operations that SHARES of them may
 * have in progress.  When these are all in use, a volume takes its own OWN_RESERVE.  Then it may
 * have to wait, but only for its own disk, never for another volume.
 */
#define SHARES		2
#define OWN_RESERVE	16

/*
 * This is the number of bios that have room for a list of pages and so take more than 4 KiB each:
 * one for each operation that needs such a list, and 64 more, because a device may take a large
 * operation only in several bios.
 */
#define BIO_RESERVE	(RAFTBLK_APPLY_DEPTH + RAFTBLK_LOAD_DEPTH + RAFTBLK_LOG_WRITES + \
			 RAFTBLK_VMAP_WRITES + RAFTBLK_FETCH_SLOTS + RAFTBLK_REPAIR_LOOKS + 64)

/*
 * This is the number of bios without room for a list of pages.  An operation on scattered blocks
 * needs many of them, which share one list.  The terms below reserve one bio
 * - for each segment of a read;
 * - for each block of a chunk that is written, because data and zeros may alternate;
 * - for every second block of a chunk that is read for others or repaired, because blocks next to
 *   each other need only one bio;
 * - for every second page of lower->look, for the same reason;
 * - for each entry that the device zeroes. The last 16 are for flushes.
 */
#define PIECE_RESERVE	(RAFTBLK_READ_DEPTH * RAFTBLK_READ_SEGMENTS + \
			 RAFTBLK_FETCH_SLOTS * RAFTBLK_CHUNK_BLOCKS + \
			 (RAFTBLK_SERVE_SLOTS + RAFTBLK_REPAIR_LOOKS) * RAFTBLK_CHUNK_BLOCKS / 2 + \
			 RAFTBLK_LOOK_PAGES / 2 + RAFTBLK_APPLY_DEPTH + 16)

/*
 * The block layer allocates 8 bytes of integrity data per sector of a bio.  Limit this to one page,
 * which can come from the emergency reserves of memory.
 */
#define INTEGRITY_MAX_SECTORS	(PAGE_SIZE / 8)

/* @left: how many more bios of @set are certain to be there without waiting */
static struct shared_bios {
	struct bio_set set;
	atomic_t left;
} shared[RAFTBLK_BIO_KINDS];

/**
 * struct lower_bio - a bio of shared[] or lower->bios[]
 * @node: in dev->deferred, if the worker does not submit the bio itself
 * @work: submits the bio alone.  A second attempt needs that: from the list, the bio could end and
 *	the device be closed before its work item is queued
 * @attempt: the clone of @bio that is submitted, made again for each attempt
 * @bio: the original
 */
struct lower_bio {
	struct llist_node node;
	struct work_struct work;
	struct bio attempt;
	struct bio bio;
};

/* Return the set for the next bio.  The caller must allocate one; lower_bio_put() frees it. */
static struct bio_set *set_for(struct raftblk_io *io, enum raftblk_bio_kind kind)
{
	if (likely(atomic_dec_if_positive(&shared[kind].left) >= 0))
		return &shared[kind].set;
	return &io->copy->lower->bios[kind];
}

static void lower_bio_put(struct bio *bio)
{
	struct bio_set *set = bio->bi_pool;
	struct shared_bios *s;

	bio_put(bio);
	raftblk_for_each(s, shared)
		if (set == &s->set)
			atomic_inc(&s->left);
}

/* Submitting */

static void lower_bio_failed(struct raftblk_io *io, const struct bio *bio)
{
	raftblk_io_fail(io, blk_status_to_errno(bio->bi_status));
	if (bio_op(bio) == REQ_OP_WRITE && bio->bi_iter.bi_size &&
	    io->dev == &io->copy->lower->main)
		atomic64_set(&io->copy->failed_write, 1 + bio->bi_iter.bi_sector);
}

/* If the device was busy, submit the bio again.  Otherwise end it.  Any context. */
static void lower_bio_ended(struct lower_bio *lb, blk_status_t status)
{
	struct raftblk_io *io = lb->bio.bi_private;

	lb->bio.bi_status = status;
	/* The queue was full, or memory short.  Try again, because the disk has no fault. */
	if (unlikely(status == BLK_STS_AGAIN || status == BLK_STS_RESOURCE)) {
		queue_work(io->dev->submitter, &lb->work);
		return;
	}
	if (unlikely(status))
		lower_bio_failed(io, &lb->bio);
	lower_bio_put(&lb->bio);
	raftblk_io_end(io);
}

static void attempt_ended(struct bio *attempt)
{
	blk_status_t status = attempt->bi_status;

	bio_uninit(attempt);
	lower_bio_ended(container_of(attempt, struct lower_bio, attempt), status);
}

/*
 * Submit a bio, with @flags added.  The caller has called memalloc_noreclaim_save(), so allocations
 * do not wait for reclaim, which might itself be waiting for this bio.
 */
static void submit(struct lower_bio *lb, blk_opf_t flags)
{
	struct raftblk_io *io = lb->bio.bi_private;
	atomic_t *no_memory = &io->copy->lower->inject_no_memory;
	struct bio *attempt = &lb->attempt;

	WARN_ON_ONCE(!(current->flags & PF_MEMALLOC));
	/* This cannot fail, because lb->bio has neither integrity data nor an encryption key. */
	bio_init_clone(lb->bio.bi_bdev, attempt, &lb->bio, GFP_NOIO);
	attempt->bi_opf |= flags;
	attempt->bi_end_io = attempt_ended;
	if (RAFTBLK_INJECTS && unlikely(atomic_read(no_memory)) &&
	    atomic_dec_if_positive(no_memory) >= 0) {
		attempt->bi_status = BLK_STS_RESOURCE;
		bio_endio(attempt);
		return;
	}
	submit_bio(attempt);
}

static void submit_work(struct work_struct *work)
{
	struct lower_bio *lb = container_of(work, struct lower_bio, work);
	unsigned int noreclaim = memalloc_noreclaim_save();

	if (lb->bio.bi_status == BLK_STS_RESOURCE)
		schedule_timeout_uninterruptible(1);
	submit(lb, 0);
	memalloc_noreclaim_restore(noreclaim);
}

/*
 * One bio in the place of @nr adjacent ones, from @first on.  The block layer would merge them only
 * below dm-thin, which has then zeroed or copied their chunk already.
 */
struct merged_bio {
	struct llist_node *first;
	u32 nr;
	struct bio bio;
	struct bio_vec vec[];
};

/* Any context.  A bio that has to be tried again goes alone. */
static void merged_ended(struct bio *bio)
{
	struct merged_bio *all = container_of(bio, struct merged_bio, bio);
	struct llist_node *node = all->first;
	blk_status_t status = bio->bi_status;
	struct lower_bio *lb;
	u32 nr = all->nr;

	bio_uninit(bio);
	kfree(all);
	while (nr--) {
		lb = llist_entry(node, struct lower_bio, node);
		node = node->next;
		lower_bio_ended(lb, status);
	}
}

static bool may_merge(const struct bio *bio)
{
	const struct raftblk_io *io = bio->bi_private;

	return io->kind == RAFTBLK_ACT_APPLY && bio_op(bio) == REQ_OP_WRITE && bio->bi_vcnt &&
	       io->copy->replica.params.thin_sectors && !bdev_get_integrity(bio->bi_bdev);
}

/* Return how many bios from @first on are adjacent in one chunk, and their pages in @vecs. */
static u32 count_adjacent(struct lower_bio *first, u32 *vecs)
{
	const struct raftblk_io *io = first->bio.bi_private;
	u64 sector = first->bio.bi_iter.bi_sector;
	struct lower_bio *lb;
	u32 nr = 0;

	*vecs = 0;
	llist_for_each_entry(lb, &first->node, node) {
		if (!may_merge(&lb->bio) || lb->bio.bi_iter.bi_sector != sector ||
		    lb->bio.bi_opf != first->bio.bi_opf || *vecs + lb->bio.bi_vcnt > BIO_MAX_VECS)
			break;
		nr++;
		*vecs += lb->bio.bi_vcnt;
		sector = bio_end_sector(&lb->bio);
		if (!raftblk_into_chunk(&io->copy->replica, sector))
			break;
	}
	return nr;
}

/* Submit @first, if possible together with its neighbours.  Return the next bio on its list. */
static struct llist_node *submit_adjacent(struct lower_bio *first)
{
	struct llist_node *node = first->node.next;
	u32 vecs, nr = count_adjacent(first, &vecs), i;
	struct merged_bio *all = NULL;
	const struct bio_vec *v;
	struct bio *bio;

	if (nr > 1)
		all = kmalloc(struct_size(all, vec, vecs), RAFTBLK_GFP_EASY);
	if (!all) {
		submit(first, 0);
		return node;
	}
	all->first = &first->node;
	all->nr = nr;
	bio_init(&all->bio, first->bio.bi_bdev, all->vec, vecs, first->bio.bi_opf);
	all->bio.bi_iter.bi_sector = first->bio.bi_iter.bi_sector;
	all->bio.bi_end_io = merged_ended;
	for (node = all->first; nr--; node = node->next) {
		bio = &llist_entry(node, struct lower_bio, node)->bio;
		for (i = 0, v = bio->bi_io_vec; i < bio->bi_vcnt; i++, v++)
			__bio_add_page(&all->bio, v->bv_page, v->bv_len, v->bv_offset);
	}
	submit_bio(&all->bio);
	return node;
}

/* All bios share one plug, so that the block layer can merge neighbours. */
void raftblk_bios_submit_deferred(struct work_struct *work)
{
	struct raftblk_lower_dev *dev = container_of(work, struct raftblk_lower_dev, submit);
	struct llist_node *oldest = llist_reverse_order(llist_del_all(&dev->deferred));
	unsigned int noreclaim = memalloc_noreclaim_save();
	struct blk_plug plug;

	blk_start_plug(&plug);
	while (oldest) {
		cond_resched();
		oldest = submit_adjacent(llist_entry(oldest, struct lower_bio, node));
	}
	blk_finish_plug(&plug);
	memalloc_noreclaim_restore(noreclaim);
}

static void worker_unplugged(struct blk_plug_cb *cb, bool from_schedule)
{
	struct raftblk_lower_dev *dev = cb->data;

	kfree(cb);
	queue_work(dev->submitter, &dev->submit);
}

/*
 * The first bio on the list arranges for the work item.  That begins when the worker unplugs: at
 * the end of its round, or before it sleeps for the memory of another bio.
 */
static void defer(struct lower_bio *lb, struct raftblk_lower_dev *dev)
{
	if (llist_add(&lb->node, &dev->deferred) &&
	    !blk_check_plugged(worker_unplugged, dev, sizeof(struct blk_plug_cb)))
		queue_work(dev->submitter, &dev->submit);
}

/*
 * If the worker might have to wait, leave the bio to the workqueue.  Do not rely on REQ_NOWAIT if
 * the bio has no data, or if the driver may sleep or is stacked on other devices.  Such a driver
 * may wait in spite of the flag.  Some md drivers even report a write with REQ_NOWAIT as successful
 * if it failed on one of their disks.
 *
 * Apply takes that way too, because it is not urgent, and all requests pass the worker.  But
 * programs wait for the log, so its bios do not wait for the end of the round.
 */
void raftblk_bio_submit(struct bio *bio)
{
	struct lower_bio *lb = container_of(bio, struct lower_bio, bio);
	struct block_device *bdev = bio->bi_bdev;
	struct raftblk_io *io = bio->bi_private;

	atomic_inc(&io->bios);
	INIT_WORK(&lb->work, submit_work);
	if (compat_bdev_synchronous(bdev))
		submit(lb, 0);
	else if (bio_has_data(bio) && io->dev->prompt && bdev_nowait(bdev) &&
		 io->kind != RAFTBLK_ACT_APPLY)
		submit(lb, REQ_NOWAIT);
	else if (io->kind == RAFTBLK_ACT_LOG_WRITE)
		queue_work(io->dev->submitter, &lb->work);
	else
		defer(lb, io->dev);
}

/* Building */

/* Allocate a bio for the device of @io.  raftblk_io_begin() must have been called. */
static struct bio *alloc(struct raftblk_io *io, u32 vecs, blk_opf_t opf, u64 sector)
{
	struct bio_set *set = set_for(io, vecs ? RAFTBLK_BIO_LIST : RAFTBLK_BIO_PIECE);
	struct bio *bio = bio_alloc_bioset(io->dev->bdev, vecs, opf, GFP_NOIO, set);

	bio->bi_iter.bi_sector = sector;
	bio->bi_private = io;
	return bio;
}

struct bio *raftblk_bio_clone(struct raftblk_io *io, struct bio *bio)
{
	struct bio *clone = bio_alloc_clone(io->dev->bdev, bio, GFP_NOIO,
					    set_for(io, RAFTBLK_BIO_PIECE));

	clone->bi_private = io;
	return clone;
}

/* Limits for a bio that the device takes as one request: first in pages, then in sectors. */
static u32 max_vecs(const struct raftblk_lower_dev *dev)
{
	return min_t(u32, queue_max_segments(bdev_get_queue(dev->bdev)), BIO_MAX_VECS);
}

static u32 max_sectors(const struct raftblk_lower_dev *dev)
{
	u32 sectors = queue_max_sectors(bdev_get_queue(dev->bdev));

	return bdev_get_integrity(dev->bdev) ? min_t(u32, sectors, INTEGRITY_MAX_SECTORS) : sectors;
}

void raftblk_chain_submit(struct raftblk_bio_chain *c)
{
	struct bio *bio = c->bio;

	c->bio = NULL;
	if (!bio)
		return;
	if (c->vec) {
		c->vec += bio->bi_vcnt;
		/* 0 tells the block layer not to free the list of pages, as for a clone. */
		bio->bi_max_vecs = 0;
	}
	raftblk_bio_submit(bio);
}

static struct bio *chain_alloc(const struct raftblk_bio_chain *c)
{
	u32 vecs = clamp(c->vecs, 1U, max_vecs(c->io->dev));
	struct bio *bio = alloc(c->io, c->vec ? 0 : vecs, c->opf, c->sector);

	if (c->vec) {
		bio->bi_io_vec = c->vec;
		bio->bi_max_vecs = vecs;
	}
	return bio;
}

void raftblk_chain_seek(struct raftblk_bio_chain *c, u64 sector)
{
	raftblk_chain_submit(c);
	c->sector = sector;
}

/* A full bio is submitted before the next is allocated, so the reserve is enough for progress. */
void raftblk_chain_add(struct raftblk_bio_chain *c, struct page *page, u32 off, u32 len)
{
	u32 nsect = len >> SECTOR_SHIFT;

	if (c->bio && (nsect > c->room || bio_add_page(c->bio, page, len, off) != len))
		raftblk_chain_submit(c);
	else if (c->bio)
		goto added;
	c->bio = chain_alloc(c);
	/*
	 * Round up to whole pages, because ring_add_pad() may add the rest of the last page.  If
	 * this piece alone is longer than the device's limit, the block layer splits the bio.
	 */
	c->room = max_t(u32, max_sectors(c->io->dev), round_up(nsect, PAGE_SIZE >> SECTOR_SHIFT));
	__bio_add_page(c->bio, page, len, off);
added:
	c->room -= nsect;
	c->sector += nsect;
	c->vecs -= !!c->vecs;
}

void raftblk_chain_add_run(struct raftblk_bio_chain *c, const struct raftblk_payload *p, u32 off,
			   struct raftblk_run run)
{
	u32 end = off + (run.nsect << SECTOR_SHIFT), n;

	if (c->sector != run.sector)
		raftblk_chain_seek(c, run.sector);
	for (; off < end; off += n) {
		n = min(raftblk_payload_piece(p, off), end - off);
		raftblk_chain_add(c, p->page[off >> PAGE_SHIFT], offset_in_page(off), n);
	}
}

void raftblk_chain_add_vmalloc(struct raftblk_bio_chain *c, void *buf, u32 bytes)
{
	u32 at;

	flush_kernel_vmap_range(buf, bytes);
	for (at = 0; at < bytes; at += RAFTBLK_META_BYTES)
		raftblk_chain_add(c, vmalloc_to_page(buf + at), offset_in_page(buf + at),
				  RAFTBLK_META_BYTES);
}

void raftblk_buf_submit(struct raftblk_io *io, blk_opf_t opf, u64 sector, void *buf, u32 bytes)
{
	struct raftblk_bio_chain c = { .io = io, .opf = opf, .sector = sector, .vecs = 1 };

	if (raftblk_io_admit(io->copy->lower, io)) {
		raftblk_chain_add(&c, virt_to_page(buf), offset_in_page(buf), bytes);
		raftblk_chain_submit(&c);
	}
	raftblk_io_end(io);
}

void raftblk_range_submit(struct raftblk_io *io, blk_opf_t opf, u64 sector, u32 nsect)
{
	struct bio *bio = alloc(io, 0, opf | RAFTBLK_BACKGROUND_OPF, sector);

	bio->bi_iter.bi_size = nsect << SECTOR_SHIFT;
	raftblk_bio_submit(bio);
}

/*
 * If the device has no FUA, the block layer flushes after each request with REQ_FUA.  If more than
 * one request is needed, it is cheaper to write everything and flush once, although the worker has
 * to start that flush.
 */
blk_opf_t raftblk_stable_opf(struct raftblk_io *io, u32 bytes, u32 vecs)
{
	blk_opf_t opf = REQ_OP_WRITE | REQ_SYNC | REQ_IDLE;

	if (io->dev->fua ||
	    (vecs <= max_vecs(io->dev) && bytes >> SECTOR_SHIFT <= max_sectors(io->dev)))
		return opf | REQ_FUA;
	io->flush_after = true;
	return opf;
}

/* Memory */

static int set_init(struct bio_set *set, enum raftblk_bio_kind kind, u32 nr)
{
	return bioset_init(set, nr, offsetof(struct lower_bio, bio),
			   kind == RAFTBLK_BIO_LIST ? BIOSET_NEED_BVECS : 0);
}

static int shared_init(enum raftblk_bio_kind kind, u32 nr)
{
	atomic_set(&shared[kind].left, nr);
	return set_init(&shared[kind].set, kind, nr);
}

int raftblk_bios_create(void)
{
	return shared_init(RAFTBLK_BIO_LIST, SHARES * BIO_RESERVE) ?:
	       shared_init(RAFTBLK_BIO_PIECE, SHARES * PIECE_RESERVE);
}

void raftblk_bios_destroy(void)
{
	bioset_exit(&shared[RAFTBLK_BIO_PIECE].set);
	bioset_exit(&shared[RAFTBLK_BIO_LIST].set);
}

int raftblk_bios_init(struct raftblk_lower *lower)
{
	return set_init(&lower->bios[RAFTBLK_BIO_LIST], RAFTBLK_BIO_LIST, OWN_RESERVE) ?:
	       set_init(&lower->bios[RAFTBLK_BIO_PIECE], RAFTBLK_BIO_PIECE, OWN_RESERVE);
}

void raftblk_bios_exit(struct raftblk_lower *lower)
{
	bioset_exit(&lower->bios[RAFTBLK_BIO_PIECE]);
	bioset_exit(&lower->bios[RAFTBLK_BIO_LIST]);
}
