/* SPDX-License-Identifier: GPL-2.0 */
/* Shared by blk.c (the disk), bio.c (its requests), open.c (its openers) and the files beside. */
#ifndef RAFTBLK_BLK_INTERNAL_H
#define RAFTBLK_BLK_INTERNAL_H

#include <linux/bio.h>
#include <linux/percpu-refcount.h>
#include <linux/workqueue.h>

#include "../../compat/blk.h"
#include "../../compat/open.h"
#include "../../core/initiator/openers.h"
#include "../base/copy.h"
#include "../base/task.h"
#include "../lower/lower.h"

#define RAFTBLK_LOOK_LISTS	64

struct raftblk_looks {
	spinlock_t lock;	/* protects @list; taken from any context */
	struct list_head list;
} ____cacheline_aligned_in_smp;

/* The I/O of a scan by LVM, see scan.c.  @since: when it began; protected by gd->open_mutex */
struct raftblk_trial {
	struct work_struct work;
	struct completion done;
	u64 since;
};

/**
 * struct raftblk_gendisk - the disk of a volume
 * @gd: referenced until raftblk_blk_put(); openers may keep it longer
 * @submit: takes a bio that fits the limits; chosen by raftblk_gendisk_requests_init()
 * @requests: bio_sets that allocate struct raftblk_blk_req: [READ] for reads, [WRITE] for all
 *	other requests
 * @live: one reference for each request that has not ended
 * @idle: completed when @live was killed and its last reference is dropped
 * @charged: total size in bytes of the requests in progress, see budget.c
 * @budget: when @charged has reached this, new requests have to wait
 * @waiters: these requests, oldest first
 * @waiters_lock: protects @waiters; taken from any context
 * @room: tasks that wait until the cache is empty
 * @openers: how often the disk is open; negative: it can no longer be opened
 * @who: how many of the openers write; protected by gd->open_mutex
 * @closed: tasks that wait until nobody has the disk open
 * @session: the disk may be written to, see blk.h; protected by gd->open_mutex
 * @close_task: tells the replica that the session is over.  The same task serves every session,
 *	because the worker has run it before the next session begins
 * @changed: work that tells userspace to look at the disk again
 * @size: the size that userspace was last told; only the work @changed uses it
 * @upgraded: work that ends a session which only readers have kept
 * @looks: reads into separate pages whose readers have no answer yet, by processor; see look.c
 * @looks_late: work that ends those of @looks that have waited for too long
 * @trial: shows whether LVM would hang at this disk
 */
struct raftblk_gendisk {
	struct gendisk *gd;
	void (*submit)(struct raftblk_volume *vol, struct bio *bio);
	struct bio_set requests[2];
	struct percpu_ref live;
	struct completion idle;
	atomic64_t charged;
	s64 budget;
	struct list_head waiters;
	spinlock_t waiters_lock;	/* see above */
	wait_queue_head_t room;
	atomic_t openers;
	struct raftblk_openers who;
	wait_queue_head_t closed;
	bool session;
	struct raftblk_task close_task;
	struct work_struct changed;
	sector_t size;
	struct work_struct upgraded;
	struct raftblk_looks looks[RAFTBLK_LOOK_LISTS];
	struct delayed_work looks_late;
	struct raftblk_trial trial;
};

/* bio.c */

void raftblk_blk_submit(struct bio *bio);
int raftblk_gendisk_requests_init(struct raftblk_gendisk *d, const struct raftblk_volume *vol);
void raftblk_gendisk_requests_exit(struct raftblk_gendisk *d);

/* cache.c */

/* A session begins. */
void raftblk_cache_open(struct raftblk_volume *vol);
/* It ends.  Wait until each cached write is committed, or has failed. */
void raftblk_cache_close(struct raftblk_volume *vol);
/* The volume goes down, perhaps in use.  Wait for the same, but only for a moment. */
void raftblk_cache_down(struct raftblk_volume *vol);

/* look.c */

/**
 * struct raftblk_look - a read that may end before the disk has answered
 * @link: in @looks until the reader gets its answer
 * @disk: the device that is read
 * @bio: the reader's bio
 * @until: when the reader gets an error if the disk has not answered, in raftblk_now() time
 * @own: the bio that goes to the disk, with the separate pages.  It has this struct in bi_private
 * @late: NULL, or counts this read from when its reader gets that error until the disk answers
 * @work: copies a large read
 * @free: see raftblk_look_end()
 */
struct raftblk_look {
	struct list_head link;
	struct raftblk_looks *looks;
	struct raftblk_gendisk *disk;
	struct bio *bio;
	u64 until;
	struct bio *own;
	atomic_t *late;
	struct work_struct work;
	void (*free)(struct raftblk_look *look);
};

/* Return a bio for @bdev that reads in place of @bio, or NULL if memory is short. */
struct bio *raftblk_look_begin(struct raftblk_look *look, struct raftblk_gendisk *d,
			       struct bio *bio, struct block_device *bdev, u64 until,
			       atomic_t *late);
/* That bio has ended.  Answer the reader if it still waits, and then call @free.  Any context. */
void raftblk_look_end(struct raftblk_look *look, void (*free)(struct raftblk_look *look));
struct bio *raftblk_look(struct raftblk_gendisk *d, struct bio *bio);
void raftblk_looks_init(struct raftblk_gendisk *d);

/* open.c */

extern unsigned int raftblk_reader_timeout_ms;
/* How long a reader waits for a disk or a busy volume, as a multiple of that. */
#define RAFTBLK_READER_PATIENCE	6

void raftblk_gendisk_init(struct raftblk_gendisk *d);
int raftblk_gendisk_open(struct gendisk *gd, blk_mode_t mode);
void raftblk_disk_release(struct gendisk *gd, blk_mode_t mode);

/* readers.c */

u32 raftblk_readers_count(struct raftblk_gendisk *d);

/* scan.c */

void raftblk_scan_init(struct raftblk_gendisk *d);
/* A reader opens the disk during a session.  Return -ETIMEDOUT if it is LVM, and would hang. */
int raftblk_scan_admit(struct raftblk_volume *vol);

/* sysfs.c */

extern const struct attribute_group *raftblk_blk_groups[];

#endif /* RAFTBLK_BLK_INTERNAL_H */
