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

/* How long a reader waits for the disk, as a multiple of reader_timeout_ms. */
#define PATIENCE	6
/* How often to look for reads that have waited for too long. */
#define LATE		HZ

#define GFP_LOOK	(GFP_NOWAIT | __GFP_NOWARN)

static void look_free_pages(struct bio *own)
{
	bio_free_pages(own);
	bio_put(own);
}

static void looks_late(struct work_struct *work)
{
	struct raftblk_gendisk *d = container_of(work, struct raftblk_gendisk, looks_late.work);
	struct raftblk_volume *vol = d->gd->private_data;
	bool stopped = raftblk_group_is_stopped(vol->root);
	struct bio_list late = BIO_EMPTY_LIST;
	struct raftblk_look *look, *next;
	u64 now = raftblk_now();
	struct bio *bio;

	spin_lock_irq(&d->looks_lock);
	list_for_each_entry_safe(look, next, &d->looks, link) {
		if (!stopped && now < look->until)
			continue;
		list_del_init(&look->link);
		bio_list_add(&late, look->bio);
	}
	if (!list_empty(&d->looks))
		queue_delayed_work(raftblk_wq[RAFTBLK_WQ_LOWER], &d->looks_late, LATE);
	spin_unlock_irq(&d->looks_lock);
	while ((bio = bio_list_pop(&late))) {
		bio->bi_status = BLK_STS_TIMEOUT;
		bio_endio(bio);
	}
}

void raftblk_look_end(struct raftblk_look *look, struct bio *own)
{
	struct raftblk_gendisk *d = look->disk;
	unsigned long flags;
	bool waits;

	spin_lock_irqsave(&d->looks_lock, flags);
	waits = !list_empty(&look->link);
	list_del(&look->link);
	spin_unlock_irqrestore(&d->looks_lock, flags);
	if (waits) {
		/* A driver may have advanced it. */
		own->bi_iter = (struct bvec_iter){ .bi_size = look->bio->bi_iter.bi_size };
		if (own->bi_status)
			look->bio->bi_status = own->bi_status;
		else
			bio_copy_data(look->bio, own);
		bio_endio(look->bio);
	}
	look_free_pages(own);
}

static void look_answered(struct bio *own)
{
	struct raftblk_look *look = own->bi_private;

	raftblk_look_end(look, own);
	kfree(look);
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
			       struct bio *bio, struct block_device *bdev, u64 until)
{
	struct bio *own = look_bio(bio, bdev);

	if (!own)
		return NULL;
	own->bi_private = look;
	*look = (struct raftblk_look){ .disk = d, .bio = bio, .until = until };
	spin_lock_irq(&d->looks_lock);
	list_add_tail(&look->link, &d->looks);
	spin_unlock_irq(&d->looks_lock);
	queue_delayed_work(raftblk_wq[RAFTBLK_WQ_LOWER], &d->looks_late, LATE);
	return own;
}

/*
 * Return the bio to submit instead of @bio: one that reads into pages of its own, so that @bio can
 * end before the disk answers.  Return @bio itself if it does not read into the page cache, or if
 * memory is short.
 */
struct bio *raftblk_look(struct raftblk_gendisk *d, struct bio *bio)
{
	u64 ms = READ_ONCE(raftblk_reader_timeout_ms);
	struct raftblk_look *look;
	struct bio *own;

	if (bio_op(bio) != REQ_OP_READ || !is_into_cache(d, bio))
		return bio;
	look = kmalloc(sizeof(*look), GFP_LOOK);
	if (!look)
		return bio;
	own = raftblk_look_begin(look, d, bio, bio->bi_bdev,
				 !ms || READ_ONCE(d->session) ? U64_MAX :
				 raftblk_now() + ms * PATIENCE * RAFTBLK_NSEC_PER_MSEC);
	if (!own) {
		kfree(look);
		return bio;
	}
	own->bi_end_io = look_answered;
	return own;
}

void raftblk_looks_init(struct raftblk_gendisk *d)
{
	INIT_LIST_HEAD(&d->looks);
	spin_lock_init(&d->looks_lock);
	INIT_DELAYED_WORK(&d->looks_late, looks_late);
}
