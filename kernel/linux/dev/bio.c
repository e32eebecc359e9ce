// SPDX-License-Identifier: GPL-2.0
/*
 * Requests: how a bio gets from its submitter to the worker of a group, a kthread, and back.  With
 * shards, that group is this machine's client of the shard that has the sectors.
 *
 * The data of a write is copied here, in the submitter's context.  Some reads go past the
 * worker (direct.c), and some writes complete before it has seen them (cache.c).
 */
#include <linux/bio.h>
#include <linux/sched.h>
#include <linux/slab.h>

#include "../base/trace.h"
#include "blk.h"
#include "request.h"

/* Writes that are smaller than this may wait until the worker takes several together. */
#define GATHER_BYTES	(64U << 10)
/*
 * A request that must not wait counts as this many small writes.  That is always enough to wake
 * the worker, see raftblk_blk_is_due().
 */
#define GATHER_DUE	(RAFTBLK_GATHER_MAX + 1)

/* However large a request to zero is, it takes about as long as the write of this much. */
#define CHARGE_MAX	(RAFTBLK_ZERO_SECTORS << SECTOR_SHIFT)

/*
 * Memory is reserved for this many requests.  If only a few writes could run at a time, swapping to
 * the volume might free memory more slowly than it is needed.  Reads free no memory, so fewer are
 * enough.  They have a reserve of their own.  A disk that hangs may hold them for a long time, and
 * in a common reserve, they would leave no memory for writes.
 */
#define WRITE_RESERVE	128
#define READ_RESERVE	64

void raftblk_blk_hurry(struct raftblk_group *grp)
{
	atomic_add(GATHER_DUE, &grp->gathered);
}

/* Begin and end of a request */

static u8 blk_op(const struct bio *bio)
{
	switch (bio_op(bio)) {
	case REQ_OP_READ:
		return RAFTBLK_REQ_READ;
	case REQ_OP_WRITE:
		return bio_sectors(bio) ? RAFTBLK_OP_WRITE : RAFTBLK_REQ_FLUSH;
	case REQ_OP_DISCARD:
		return RAFTBLK_OP_DISCARD;
	default:
		return bio->bi_opf & REQ_NOUNMAP ? RAFTBLK_OP_ZERO : RAFTBLK_OP_DISCARD;
	}
}

/*
 * Allocate a request for @bio, with a clone for @bdev.  If memory is short and the bio has
 * REQ_NOWAIT, end it and return NULL.
 */
static struct raftblk_blk_req *blk_begin(struct raftblk_volume *vol, struct raftblk_group *grp,
					 struct block_device *bdev, struct bio *bio, bool first)
{
	gfp_t gfp = bio->bi_opf & REQ_NOWAIT ? GFP_NOWAIT : GFP_NOIO;
	struct raftblk_gendisk *d = vol->disk;
	struct bio *clone = bio_alloc_clone(bdev, bio, gfp, &d->requests[op_is_write(bio_op(bio))]);
	struct raftblk_blk_req *br;

	if (!clone) {
		bio_wouldblock_error(bio);
		return NULL;
	}
	br = container_of(clone, struct raftblk_blk_req, clone);
	br->vol = vol;
	br->grp = grp;
	br->bio = bio;
	br->charged = 0;
	br->req.op = blk_op(bio);
	br->req.sector = bio->bi_iter.bi_sector;
	br->req.nsect = bio_sectors(bio);
	br->req.cached = false;
	br->req.crc = 0;
	br->req.payload = NULL;
	br->first = first;
	if (first)
		br->start = bio_start_io_acct(bio);
	/* ->live was not killed yet: raftblk_blk_drain() is called only after the last submit. */
	percpu_ref_get(&d->live);
	if (!grp->shard)	/* a shard's sectors are not set yet */
		trace_raftblk_request_begin(grp, &br->req);
	return br;
}

void raftblk_blk_end(struct raftblk_blk_req *br, blk_status_t status)
{
	struct raftblk_gendisk *d = br->vol->disk;
	struct bio *bio = br->req.cached ? NULL : br->bio;

	trace_raftblk_request_end(br->grp, &br->req, status);
	if (br->req.cached)
		raftblk_cache_end(br);
	else if (br->first)
		bio_end_io_acct(bio, br->start);
	if (br->charged)
		raftblk_budget_return(br);
	bio_put(&br->clone);
	if (bio) {
		/* Do not overwrite an error with OK: a part that was split off may have set it. */
		if (status)
			WRITE_ONCE(bio->bi_status, status);
		bio_endio(bio);
	}
	percpu_ref_put(&d->live);
}

void raftblk_blk_fail(struct raftblk_blk_req *br)
{
	raftblk_payload_put(br->req.payload);
	br->req.status = -EIO;
	raftblk_blk_end(br, BLK_STS_IOERR);
}

/* Requests to the worker */

/* The caller is in an RCU read-side section.  Return the group that has got the request. */
static struct raftblk_group *blk_enqueue(struct raftblk_blk_req *br, bool read)
{
	struct raftblk_group *grp = br->grp->shard ? br->grp : raftblk_volume_root(br->vol);

	llist_add(&br->node, read ? &grp->reads : &grp->submitted);
	return grp;
}

/*
 * The worker may end the request at once, and then the last reference to the volume may be dropped.
 * The volume is freed through RCU, so the kick can still use it.
 */
void raftblk_blk_resume(struct raftblk_blk_req *br)
{
	struct raftblk_group *grp;

	rcu_read_lock();
	grp = blk_enqueue(br, false);
	raftblk_blk_hurry(grp);
	raftblk_group_kick(grp);
	rcu_read_unlock();
}

/*
 * Wait for room in the budget, and copy the data of a write.  Return false if this would have to
 * wait, but the bio has REQ_NOWAIT or would fail anyway.
 */
static bool blk_prepare(struct raftblk_blk_req *br)
{
	bool write = br->req.op == RAFTBLK_OP_WRITE;
	u32 bytes = br->req.op == RAFTBLK_REQ_READ ? RAFTBLK_CHARGE_MIN :
		    clamp_t(u32, PAGE_ALIGN(br->req.nsect << SECTOR_SHIFT), RAFTBLK_CHARGE_MIN,
			    CHARGE_MAX);

	if (!br->charged && !raftblk_budget_try(br, bytes)) {
		if (br->bio->bi_opf & REQ_NOWAIT)
			return false;
		raftblk_budget_wait(br, bytes);
	}
	if (write)
		br->req.payload = raftblk_payload_from_bio(br->grp, br->bio, &br->req.crc);
	return !write || br->req.payload;
}

/* The most that a request may discard or zero, so that no group gets more than its limit. */
static u32 blk_zero_sectors(struct raftblk_volume *vol, u32 kind)
{
	u32 i, most = U32_MAX;

	if (!vol->shards)
		return READ_ONCE(vol->root->zero_sectors[kind]);
	for (i = 0; i < vol->shards; i++)
		most = min(most, READ_ONCE(vol->client[i]->zero_sectors[kind]));
	return most * vol->shards;
}

/*
 * Return the front of a request to discard or zero, and submit the rest again.  Split where a block
 * of a thin pool begins, because a pool frees only whole blocks.
 */
static struct bio *blk_split_zeroes(struct raftblk_volume *vol, struct bio *bio)
{
	u32 most = blk_zero_sectors(vol, raftblk_zero_kind(blk_op(bio)));
	u32 unit = bdev_discard_granularity(bio->bi_bdev) >> SECTOR_SHIFT, over = 0;
	struct bio *front;

	if (bio_op(bio) == REQ_OP_DISCARD)
		most = min_not_zero(most, bdev_max_discard_sectors(bio->bi_bdev));
	if (bio_sectors(bio) <= most)
		return bio;
	if (unit && unit <= most && !vol->shards)
		div_u64_rem(raftblk_super_shift(&vol->root->super) + bio->bi_iter.bi_sector + most,
			    unit, &over);
	front = bio_split(bio, most - over, GFP_NOIO, &vol->disk->gd->bio_split);
	if (WARN_ON_ONCE(IS_ERR_OR_NULL(front)))
		return bio;
	bio_chain(front, bio);
	submit_bio_noacct(bio);
	return front;
}

struct blk_unplug {
	struct blk_plug_cb cb;
	struct raftblk_group *grp;
};

static void blk_unplug(struct blk_plug_cb *cb, bool from_schedule)
{
	struct blk_unplug *u = container_of(cb, struct blk_unplug, cb);
	struct raftblk_group *grp = u->grp;

	kfree(u);
	raftblk_group_kick(grp);
	raftblk_group_put(grp);
}

/*
 * Wake the worker.  If the task has a plug, do that only when the task unplugs.  So requests that
 * the task submits together reach the worker together, and can go into one record of the log.
 */
static void blk_kick(struct raftblk_group *grp)
{
	struct blk_plug_cb *cb = blk_check_plugged(blk_unplug, grp, sizeof(struct blk_unplug));
	struct blk_unplug *u;

	if (!cb) {
		raftblk_group_kick(grp);
		return;
	}
	u = container_of(cb, struct blk_unplug, cb);
	if (!u->grp) {
		raftblk_group_get(grp);
		u->grp = grp;
	}
}

static bool writes_are_due(struct raftblk_group *grp)
{
	return atomic_read(&grp->gathered) > READ_ONCE(grp->gather);
}

bool raftblk_blk_is_due(struct raftblk_group *grp)
{
	return writes_are_due(grp) || !llist_empty(&grp->reads);
}

void raftblk_blk_kick(struct raftblk_group *grp)
{
	if (raftblk_blk_is_due(grp))
		blk_kick(grp);
}

/* The barriers in llist_add() and atomic_add_return() pair with worker_sleep(). */
struct raftblk_group *raftblk_blk_queue(struct raftblk_blk_req *br)
{
	bool gathers = br->req.op == RAFTBLK_OP_WRITE && !op_is_flush(br->bio->bi_opf) &&
		       br->req.nsect < GATHER_BYTES >> SECTOR_SHIFT;
	bool read = br->req.op == RAFTBLK_REQ_READ;
	struct raftblk_group *grp;

	rcu_read_lock();
	grp = blk_enqueue(br, read);
	rcu_read_unlock();
	if (!read)
		atomic_add_return(gathers ? 1 : GATHER_DUE, &grp->gathered);
	return grp;
}

static void blk_to_worker(struct raftblk_blk_req *br)
{
	br->since = raftblk_now();
	if (!blk_prepare(br))
		raftblk_blk_end(br, br->bio->bi_opf & REQ_NOWAIT ? BLK_STS_AGAIN : BLK_STS_IOERR);
	else if (br->req.op == RAFTBLK_REQ_READ || !raftblk_cache_takes(br))
		raftblk_blk_kick(raftblk_blk_queue(br));
}

static void blk_to_group(struct raftblk_blk_req *br)
{
	if (br->req.op != RAFTBLK_REQ_READ ||
	    !(raftblk_cache_takes(br) || (br->grp->shard && raftblk_direct_read(br))))
		blk_to_worker(br);
}

/* The ways of a bio, one for each kind of volume */

/* Return false if the device has moved, and the copy has ended. */
static bool blk_read_copy(struct raftblk_volume *vol, struct raftblk_copy *copy, struct bio *bio)
{
	struct raftblk_blk_req *br;

	if (!percpu_ref_tryget_live(&copy->readers))
		return false;
	br = blk_begin(vol, &copy->grp, raftblk_lower_bdev(copy), bio, true);
	if (br && raftblk_cache_takes(br))
		br = NULL;
	if (br && raftblk_direct_read(br))
		return true;
	percpu_ref_put(&copy->readers);
	if (br)
		blk_to_worker(br);
	return true;
}

static void blk_to_root(struct raftblk_volume *vol, struct bio *bio)
{
	struct raftblk_group *root = raftblk_volume_root(vol);
	struct raftblk_blk_req *br;

	if (bio_op(bio) == REQ_OP_READ && raftblk_group_is_copy(root) &&
	    blk_read_copy(vol, raftblk_copy_of(root), bio))
		return;
	br = blk_begin(vol, root, bio->bi_bdev, bio, true);
	if (br)
		blk_to_group(br);
}

/* Let a shard do @piece of @bio.  That ends @bio once. */
static void blk_to_shard(struct raftblk_volume *vol, struct bio *bio, struct raftblk_piece piece,
			 bool first)
{
	struct raftblk_group *client = vol->client[piece.shard - 1];
	struct raftblk_blk_req *br = blk_begin(vol, client, bio->bi_bdev, bio, first);

	if (!br)
		return;
	br->req.sector = piece.sector;
	br->req.nsect = piece.nsect;
	trace_raftblk_request_begin(client, &br->req);
	blk_to_group(br);
}

/* A request to zero is one range on each shard, however many stripes it has. */
static void blk_spread(struct raftblk_volume *vol, struct bio *bio)
{
	struct raftblk_piece piece;
	bool first = true;
	u32 shard;

	for (shard = 1; shard <= vol->shards; shard++) {
		piece = raftblk_stripe_share(vol->shards, shard, bio->bi_iter.bi_sector,
					     bio_sectors(bio));
		if (!piece.nsect)
			continue;
		bio_inc_remaining(bio);
		blk_to_shard(vol, bio, piece, first);
		first = false;
	}
	bio_endio(bio);
}

static void blk_to_shards(struct raftblk_volume *vol, struct bio *bio)
{
	struct raftblk_piece at = raftblk_stripe_find(vol->shards, bio->bi_iter.bi_sector);

	at.nsect = min(at.nsect, bio_sectors(bio));
	if (READ_ONCE(vol->device.fenced))
		bio_io_error(bio);
	else if (at.nsect == bio_sectors(bio))
		blk_to_shard(vol, bio, at, true);
	else if (!WARN_ON_ONCE(bio_has_data(bio)))
		blk_spread(vol, bio);
	else
		bio_io_error(bio);
}

/* Only cached writes need a flush.  All others are durable when they complete. */
static void blk_flush(struct raftblk_volume *vol, struct bio *bio)
{
	struct raftblk_group *root = raftblk_volume_root(vol);
	struct raftblk_blk_req *br = blk_begin(vol, root, bio->bi_bdev, bio, true);

	if (br && !raftblk_cache_takes(br))
		raftblk_blk_end(br, BLK_STS_OK);
}

void raftblk_blk_submit(struct bio *bio)
{
	struct raftblk_volume *vol = bio->bi_bdev->bd_disk->private_data;

	if (bio_op(bio) == REQ_OP_WRITE && !bio_sectors(bio)) {
		blk_flush(vol, bio);
		return;
	}
	if (unlikely(bio_op(bio) == REQ_OP_DISCARD || bio_op(bio) == REQ_OP_WRITE_ZEROES))
		bio = blk_split_zeroes(vol, bio);
	else
		bio = bio_split_to_limits(bio);
	if (bio)
		vol->disk->submit(vol, raftblk_look(vol->disk, bio));
}

/* Worker's side */

static void blk_note_zero_sectors(struct raftblk_group *grp)
{
	u32 kind;

	for (kind = 0; kind < RAFTBLK_ZERO_KINDS; kind++)
		WRITE_ONCE(grp->zero_sectors[kind], raftblk_ini_zero_sectors(grp->ini, kind));
}

static void blk_count(struct raftblk_group *grp, const struct raftblk_req *req)
{
	u64 bytes = (u64)req->nsect << SECTOR_SHIFT;

	if (req->op == RAFTBLK_OP_WRITE) {
		grp->count[RAFTBLK_A_STATS_WRITES]++;
		grp->count[RAFTBLK_A_STATS_WRITE_BYTES] += bytes;
	} else if (req->op != RAFTBLK_REQ_READ) {
		grp->count[RAFTBLK_A_STATS_DISCARDS]++;
		grp->count[RAFTBLK_A_STATS_DISCARD_BYTES] += bytes;
		blk_note_zero_sectors(grp);
	}
}

static void take_list(struct raftblk_group *grp, struct llist_head *list)
{
	struct llist_node *first = llist_reverse_order(llist_del_all(list));
	bool stopped = raftblk_group_is_stopped(grp);
	struct raftblk_blk_req *br, *next;

	raftblk_ini_set_look(grp->ini,
			     READ_ONCE(raftblk_reader_timeout_ms) * RAFTBLK_NSEC_PER_MSEC);
	llist_for_each_entry_safe(br, next, first, node) {
		if (stopped) {
			raftblk_blk_fail(br);
			continue;
		}
		trace_raftblk_request_take(grp, &br->req);
		blk_count(grp, &br->req);
		raftblk_ini_submit(grp->ini, raftblk_now(), &br->req);
	}
}

void raftblk_blk_take(struct raftblk_group *grp, bool all)
{
	if (all || writes_are_due(grp)) {
		/*
		 * Reset the count before taking the list.  In the other order, a request that comes
		 * in between could stay on the list without being counted.
		 */
		atomic_set(&grp->gathered, 0);
		take_list(grp, &grp->submitted);
	}
	if (!llist_empty(&grp->reads))
		take_list(grp, &grp->reads);
}

void raftblk_blk_read(struct raftblk_copy *copy, struct raftblk_req *req)
{
	struct raftblk_blk_req *br = container_of(req, struct raftblk_blk_req, req);

	raftblk_lower_read(copy, req, br->bio, &br->io, NULL);
}

void raftblk_blk_done(struct raftblk_group *grp, struct raftblk_req *req)
{
	struct raftblk_blk_req *br = container_of(req, struct raftblk_blk_req, req);

	/* The device has moved while this read was at the disk. */
	if (unlikely(req->status == -EAGAIN && grp->ini->move.done)) {
		atomic_dec(&br->vol->reads_left);
		raftblk_blk_resume(br);
		return;
	}
	/* The leader has read for this member. */
	if (unlikely(req->payload)) {
		raftblk_payload_to_bio(req->payload, 0, br->bio, br->bio->bi_iter);
		raftblk_payload_put(req->payload);
		grp->count[RAFTBLK_A_STATS_READS]++;
		grp->count[RAFTBLK_A_STATS_READ_BYTES] += (u64)req->nsect << SECTOR_SHIFT;
	}
	/* If this shard is fenced, the whole device is before anybody can notice. */
	if (req->status && grp->shard)
		raftblk_shards_serve(grp);
	if (req->status)
		grp->count[RAFTBLK_A_STATS_ERRORS]++;
	else if (req->op == RAFTBLK_OP_WRITE)
		raftblk_latency_note(&grp->write_time, br->since, raftblk_now());
	raftblk_blk_end(br, req->status == -ETIMEDOUT ? BLK_STS_TIMEOUT :
			    req->status ? BLK_STS_IOERR : BLK_STS_OK);
}

/* Memory */

static void live_release(struct percpu_ref *ref)
{
	complete(&container_of(ref, struct raftblk_gendisk, live)->idle);
}

void raftblk_gendisk_requests_exit(struct raftblk_gendisk *d)
{
	bioset_exit(&d->requests[READ]);
	bioset_exit(&d->requests[WRITE]);
	percpu_ref_exit(&d->live);
}

int raftblk_gendisk_requests_init(struct raftblk_gendisk *d, const struct raftblk_volume *vol)
{
	int err, i;

	d->submit = vol->shards ? blk_to_shards : blk_to_root;
	INIT_LIST_HEAD(&d->waiters);
	spin_lock_init(&d->waiters_lock);
	init_waitqueue_head(&d->room);
	init_completion(&d->idle);
	err = percpu_ref_init(&d->live, live_release, 0, GFP_KERNEL);
	if (err)
		return err;
	for (i = 0; i < ARRAY_SIZE(d->requests) && !err; i++)
		err = bioset_init(&d->requests[i], i == WRITE ? WRITE_RESERVE : READ_RESERVE,
				  offsetof(struct raftblk_blk_req, clone), 0);
	if (err)
		raftblk_gendisk_requests_exit(d);
	return err;
}

void raftblk_blk_drain(struct raftblk_volume *vol)
{
	percpu_ref_kill(&vol->disk->live);
	wait_for_completion_state(&vol->disk->idle, TASK_IDLE);
}
