// SPDX-License-Identifier: GPL-2.0
/*
 * Reads into the page cache of /dev/raftblkN, such as those of blkid, fdisk and udev.
 *
 * A disk may lose a read: it never answers this one, although it answers others.  The reader would
 * then wait for its page forever.  Even killing the reader would not help, because closing
 * /dev/raftblkN waits for the page, too.  And the read cannot just be ended with an error, because
 * the disk might still write into the page.
 *
 * So the disk reads into separate pages, and the data is then copied to the page cache.  If the
 * disk does not answer in time, or if the volume is taken down, the reader gets an error, and only
 * the separate pages are kept until the disk answers.  There is no time limit while /dev/raftblkN
 * is open for writing on this machine, so that a mounted filesystem waits instead of failing.
 *
 * direct.c reads from the copy of a shard in the same way.
 */
#include <linux/bio.h>
#include <linux/pagemap.h>
#include <linux/slab.h>

#include "../base/queue.h"
#include "blk_internal.h"

/* How often to look for reads that have waited for too long. */
#define LATE		HZ
/* Larger reads are not copied in the disk's interrupt. */
#define IRQ_BYTES	SZ_64K

#define GFP_LOOK	(GFP_NOWAIT | __GFP_NOWARN)

static void look_free_pages(struct bio *own)
{
	bio_free_pages(own);
	bio_put(own);
}

/* Move the bios of the reads that are late at @now to @late.  Return true if others are left. */
static bool looks_expire(struct raftblk_looks *looks, u64 now, struct bio_list *late)
{
	struct raftblk_look *look, *next;
	bool left;

	spin_lock_irq(&looks->lock);
	list_for_each_entry_safe(look, next, &looks->list, link) {
		if (now < look->until)
			continue;
		list_del_init(&look->link);
		bio_list_add(late, look->bio);
		if (look->late)
			atomic_inc(look->late);
	}
	left = !list_empty(&looks->list);
	spin_unlock_irq(&looks->lock);
	return left;
}

static void looks_late(struct work_struct *work)
{
	struct raftblk_gendisk *d = container_of(work, struct raftblk_gendisk, looks_late.work);
	struct raftblk_volume *vol = d->gd->private_data;
	u64 now = raftblk_group_is_stopped(vol->root) ? U64_MAX : raftblk_now();
	struct bio_list late = BIO_EMPTY_LIST;
	struct raftblk_looks *looks;
	struct bio *bio;

	raftblk_for_each(looks, d->looks)
		if (looks_expire(looks, now, &late))
			queue_delayed_work(raftblk_wq[RAFTBLK_WQ_LOOK], &d->looks_late, LATE);
	while ((bio = bio_list_pop(&late))) {
		bio->bi_status = BLK_STS_TIMEOUT;
		bio_endio(bio);
	}
}

static void look_finish(struct raftblk_look *look)
{
	struct bio *own = look->own;
	unsigned long flags;
	bool waits;

	spin_lock_irqsave(&look->looks->lock, flags);
	waits = !list_empty(&look->link);
	list_del(&look->link);
	spin_unlock_irqrestore(&look->looks->lock, flags);
	if (waits) {
		/* A driver may have advanced it. */
		own->bi_iter = (struct bvec_iter){ .bi_size = look->bio->bi_iter.bi_size };
		if (own->bi_status)
			look->bio->bi_status = own->bi_status;
		else
			bio_copy_data(look->bio, own);
		bio_endio(look->bio);
	} else if (look->late) {
		atomic_dec(look->late);
	}
	look_free_pages(own);
	look->free(look);
}

static void look_finish_work(struct work_struct *work)
{
	look_finish(container_of(work, struct raftblk_look, work));
}

void raftblk_look_end(struct raftblk_look *look, void (*free)(struct raftblk_look *look))
{
	look->free = free;
	if (in_task() || look->own->bi_vcnt * PAGE_SIZE <= IRQ_BYTES) {
		look_finish(look);
		return;
	}
	INIT_WORK(&look->work, look_finish_work);
	queue_work(raftblk_wq[RAFTBLK_WQ_LOOK], &look->work);
}

static void look_free(struct raftblk_look *look)
{
	percpu_ref_put(&look->disk->live);
	kfree(look);
}

static void look_answered(struct bio *own)
{
	raftblk_look_end(own->bi_private, look_free);
}

static bool is_into_cache(const struct raftblk_gendisk *d, struct bio *bio)
{
	struct page *first = bio_iter_iovec(bio, bio->bi_iter).bv_page;

	return page_folio(first)->mapping == compat_bdev_mapping(d->gd->part0);
}

static struct bio *look_bio(const struct bio *bio, struct block_device *bdev)
{
	u32 left = bio->bi_iter.bi_size;
	struct bio *own = bio_alloc(bdev, DIV_ROUND_UP(left, PAGE_SIZE), bio->bi_opf, GFP_LOOK);

	if (!own)
		return NULL;
	own->bi_iter.bi_sector = bio->bi_iter.bi_sector;
	while (left) {
		u32 n = min_t(u32, left, PAGE_SIZE);
		struct page *page = alloc_page(GFP_LOOK);

		if (!page) {
			look_free_pages(own);
			return NULL;
		}
		__bio_add_page(own, page, n, 0);
		left -= n;
	}
	return own;
}

struct bio *raftblk_look_begin(struct raftblk_look *look, struct raftblk_gendisk *d,
			       struct bio *bio, struct block_device *bdev, u64 until,
			       atomic_t *late)
{
	struct bio *own = look_bio(bio, bdev);

	if (!own)
		return NULL;
	own->bi_private = look;
	*look = (struct raftblk_look){ .disk = d, .bio = bio, .until = until, .own = own };
	look->late = late;
	look->looks = &d->looks[raw_smp_processor_id() % RAFTBLK_LOOK_LISTS];
	spin_lock_irq(&look->looks->lock);
	list_add_tail(&look->link, &look->looks->list);
	spin_unlock_irq(&look->looks->lock);
	/* The test writes to no shared line.  A work that is pending has yet to take that lock. */
	if (!delayed_work_pending(&d->looks_late))
		queue_delayed_work(raftblk_wq[RAFTBLK_WQ_LOOK], &d->looks_late, LATE);
	return own;
}

/*
 * Return the bio to submit instead of @bio: one that reads into pages of its own, so that @bio can
 * end before the disk answers.  Return @bio itself if it does not read into the page cache, or if
 * memory is short.
 */
struct bio *raftblk_look(struct raftblk_gendisk *d, struct bio *bio)
{
	u64 ms = (u64)READ_ONCE(raftblk_reader_timeout_ms) * RAFTBLK_READER_PATIENCE;
	struct raftblk_look *look;
	struct bio *own;

	if (bio_op(bio) != REQ_OP_READ || !is_into_cache(d, bio))
		return bio;
	look = kmalloc(sizeof(*look), GFP_LOOK);
	if (!look)
		return bio;
	own = raftblk_look_begin(look, d, bio, bio->bi_bdev,
				 !ms || READ_ONCE(d->session) ? U64_MAX :
				 raftblk_now() + ms * RAFTBLK_NSEC_PER_MSEC, NULL);
	if (!own) {
		kfree(look);
		return bio;
	}
	own->bi_end_io = look_answered;
	percpu_ref_get(&d->live);
	return own;
}

void raftblk_looks_init(struct raftblk_gendisk *d)
{
	struct raftblk_looks *looks;

	raftblk_for_each(looks, d->looks) {
		INIT_LIST_HEAD(&looks->list);
		spin_lock_init(&looks->lock);
	}
	INIT_DELAYED_WORK(&d->looks_late, looks_late);
}
