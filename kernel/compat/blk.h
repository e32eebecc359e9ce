/* SPDX-License-Identifier: GPL-2.0 */
/* Interfaces of the block layer that differ between kernels.  See probe.mk. */
#ifndef RAFTBLK_COMPAT_BLK_H
#define RAFTBLK_COMPAT_BLK_H

#include <linux/backing-dev-defs.h>
#include <linux/blkdev.h>
#include <linux/err.h>
#include <linux/file.h>
#include <linux/hdreg.h>
#include <linux/module.h>

/* A lower device, opened exclusively for reading and writing. */
struct compat_bdev {
	struct block_device *bdev;
#if defined(COMPAT_BDEV_FILE)
	struct file *file;
#elif defined(COMPAT_BDEV_HANDLE)
	struct bdev_handle *handle;
#elif defined(COMPAT_BDEV_HOLDER)
	void *holder;
#endif
};

#if defined(COMPAT_BDEV_FILE)
static inline int compat_bdev_open(struct compat_bdev *b, dev_t dev, void *holder)
{
	b->file = bdev_file_open_by_dev(dev, BLK_OPEN_READ | BLK_OPEN_WRITE, holder, NULL);
	if (IS_ERR(b->file))
		return PTR_ERR(b->file);
	b->bdev = file_bdev(b->file);
	return 0;
}

static inline void compat_bdev_close(struct compat_bdev *b)
{
	/*
	 * bdev_fput() leaves the closing to a kernel thread.  Do it now instead, because the
	 * device must be free for others when the volume is down.
	 */
	bdev_fput(b->file);
	flush_delayed_fput();
}
#elif defined(COMPAT_BDEV_HANDLE)
static inline int compat_bdev_open(struct compat_bdev *b, dev_t dev, void *holder)
{
	b->handle = bdev_open_by_dev(dev, BLK_OPEN_READ | BLK_OPEN_WRITE, holder, NULL);
	if (IS_ERR(b->handle))
		return PTR_ERR(b->handle);
	b->bdev = b->handle->bdev;
	return 0;
}

static inline void compat_bdev_close(struct compat_bdev *b)
{
	bdev_release(b->handle);
}
#elif defined(COMPAT_BDEV_HOLDER)
static inline int compat_bdev_open(struct compat_bdev *b, dev_t dev, void *holder)
{
	b->holder = holder;
	b->bdev = blkdev_get_by_dev(dev, BLK_OPEN_READ | BLK_OPEN_WRITE, holder, NULL);
	return PTR_ERR_OR_ZERO(b->bdev);
}

static inline void compat_bdev_close(struct compat_bdev *b)
{
	blkdev_put(b->bdev, b->holder);
}
#else
static inline int compat_bdev_open(struct compat_bdev *b, dev_t dev, void *holder)
{
	b->bdev = blkdev_get_by_dev(dev, FMODE_READ | FMODE_WRITE | FMODE_EXCL, holder);
	return PTR_ERR_OR_ZERO(b->bdev);
}

static inline void compat_bdev_close(struct compat_bdev *b)
{
	blkdev_put(b->bdev, FMODE_READ | FMODE_WRITE | FMODE_EXCL);
}
#endif

/* getgeo() gets a gendisk or a block_device, depending on the kernel. */
#ifdef COMPAT_GETGEO_DISK
#define compat_geo_dev		gendisk
#define compat_geo_sectors	get_capacity
#else
#define compat_geo_dev		block_device
#define compat_geo_sectors	bdev_nr_sectors
#endif

static inline struct address_space *compat_bdev_mapping(struct block_device *bdev)
{
#ifdef COMPAT_BD_MAPPING
	return bdev->bd_mapping;
#else
	return bdev->bd_inode->i_mapping;
#endif
}

/* Is it stacked on exactly one other device?  False if that is not known. */
static inline bool compat_bdev_on_one_device(struct block_device *bdev)
{
#ifdef COMPAT_SLAVE_BDEVS
	/* This only compares pointers, so it needs no lock. */
	return data_race(list_is_singular(&bdev->bd_disk->slave_bdevs));
#else
	return false;
#endif
}

/* Is the I/O already complete when submit_bio() returns, as with a RAM disk? */
static inline bool compat_bdev_synchronous(struct block_device *bdev)
{
#ifdef COMPAT_BDEV_SYNCHRONOUS
	return bdev_synchronous(bdev);
#else
	return bdev->bd_disk->fops->rw_page;
#endif
}

#ifndef COMPAT_LIMITS_FEATURES
static inline void compat_queue_flags(struct request_queue *q)
{
	blk_queue_write_cache(q, false, false);
	blk_queue_flag_set(QUEUE_FLAG_NONROT, q);
	blk_queue_flag_set(QUEUE_FLAG_NOWAIT, q);
	blk_queue_flag_clear(QUEUE_FLAG_ADD_RANDOM, q);
}
#endif

/* Say whether the disk has a write cache, and FUA.  bdev_write_cache() has the result. */
static inline void compat_disk_write_cache(struct gendisk *gd, bool on)
{
#ifdef COMPAT_LIMITS_FEATURES
	struct queue_limits lim = queue_limits_start_update(gd->queue);
	unsigned long read_ahead = gd->bdi->ra_pages;

	lim.features &= ~(BLK_FEAT_WRITE_CACHE | BLK_FEAT_FUA);
	if (on)
		lim.features |= BLK_FEAT_WRITE_CACHE | BLK_FEAT_FUA;
	queue_limits_commit_update(gd->queue, &lim);
	gd->bdi->ra_pages = read_ahead;		/* the update may have reset it */
#else
	blk_queue_write_cache(gd->queue, on, on);
#endif
}

/* Allocate a disk with these limits.  It has no write cache, does not rotate, adds no entropy. */
static inline struct gendisk *compat_alloc_disk(struct queue_limits *lim)
{
#if defined(COMPAT_LIMITS_FEATURES)
	lim->features = BLK_FEAT_IO_STAT | BLK_FEAT_NOWAIT;
	return blk_alloc_disk(lim, NUMA_NO_NODE);
#elif defined(COMPAT_ALLOC_DISK_LIMITS)
	struct gendisk *gd = blk_alloc_disk(lim, NUMA_NO_NODE);

	if (!IS_ERR(gd))
		compat_queue_flags(gd->queue);
	return gd;
#else
	struct gendisk *gd = blk_alloc_disk(NUMA_NO_NODE);
	struct request_queue *q;

	if (!gd)
		return ERR_PTR(-ENOMEM);
	q = gd->queue;
	blk_queue_logical_block_size(q, lim->logical_block_size);
	blk_queue_physical_block_size(q, lim->physical_block_size);
	blk_queue_io_min(q, lim->io_min);
	blk_queue_io_opt(q, lim->io_opt);
	blk_queue_max_hw_sectors(q, lim->max_hw_sectors);
	blk_queue_max_discard_sectors(q, lim->max_hw_discard_sectors);
	blk_queue_max_write_zeroes_sectors(q, lim->max_write_zeroes_sectors);
	q->limits.chunk_sectors = lim->chunk_sectors;
	q->limits.discard_granularity = lim->discard_granularity;
	q->limits.discard_alignment = lim->discard_alignment;
	blk_queue_dma_alignment(q, lim->dma_alignment);
	blk_queue_max_segments(q, lim->max_segments);
	blk_queue_max_segment_size(q, lim->max_segment_size);
	blk_queue_virt_boundary(q, lim->virt_boundary_mask);
	compat_queue_flags(q);
	return gd;
#endif
}

#endif /* RAFTBLK_COMPAT_BLK_H */
