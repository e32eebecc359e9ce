// SPDX-License-Identifier: GPL-2.0
/* cache=writeback: carry out what core/device/writeback.c decides. */
#include <linux/pagemap.h>
#include <linux/slab.h>

#include "blk.h"
#include "request.h"

#define DOWN_PATIENCE	(2 * HZ)

/* Sessions */

/*
 * C8: the queue's flag changes only here.  The device mapper reads it once, after its open, and
 * drops all flushes if it is not set.  If memory is short, the session writes through.
 */
void raftblk_cache_open(struct raftblk_volume *vol)
{
	struct raftblk_writeback *wb = vol->cache;
	struct raftblk_state state;

	lockdep_assert_held(&vol->disk->gd->open_mutex);
	raftblk_group_state(vol->root, &state);
	if (!wb && state.writeback)
		wb = kvzalloc(sizeof(*wb), GFP_KERNEL);
	if (!wb)
		return;
	compat_disk_write_cache(vol->disk->gd, state.writeback);
	spin_lock(&vol->cache_lock);
	raftblk_writeback_open(wb, state.writeback && bdev_write_cache(vol->disk->gd->part0));
	smp_store_release(&vol->cache, wb);	/* pairs with read_passes() */
	spin_unlock(&vol->cache_lock);
}

static bool cache_try_close(struct raftblk_volume *vol)
{
	bool closed;

	spin_lock(&vol->cache_lock);
	closed = raftblk_writeback_close(vol->cache);
	spin_unlock(&vol->cache_lock);
	return closed;
}

/* C4.  Each cached write gives its room in the budget back after it has left the cache. */
void raftblk_cache_close(struct raftblk_volume *vol)
{
	if (vol->cache)
		wait_event_idle(vol->disk->room, cache_try_close(vol));
}

void raftblk_cache_down(struct raftblk_volume *vol)
{
	if (READ_ONCE(vol->cache))
		wait_event_idle_timeout(vol->disk->room, cache_try_close(vol), DOWN_PATIENCE);
}

/* C6.  Whoever takes the lock after this sees the published may_cache, and caches nothing. */
bool raftblk_blk_report_drained(struct raftblk_group *grp)
{
	struct raftblk_volume *vol = grp->vol;
	bool drained;

	if (likely(!raftblk_ini_drains(grp->ini)))
		return false;
	spin_lock(&vol->cache_lock);
	drained = !vol->cache || raftblk_writeback_is_drained(vol->cache);
	spin_unlock(&vol->cache_lock);
	if (drained)
		raftblk_ini_drained(grp->ini, raftblk_now());
	return drained;
}

u32 raftblk_blk_lost_writes(struct raftblk_volume *vol)
{
	u32 lost;

	spin_lock(&vol->cache_lock);
	lost = vol->cache ? vol->cache->lost : 0;
	spin_unlock(&vol->cache_lock);
	return lost;
}

/* Requests */

/* If the flag was cleared through sysfs, no flush would arrive. */
static bool may_cache(const struct raftblk_blk_req *br)
{
	const struct raftblk_group *root = raftblk_volume_root(br->vol);

	return READ_ONCE(br->grp->may_cache) && READ_ONCE(root->may_cache) &&
	       !test_bit(RAFTBLK_GRP_DYING, &root->flags) && bdev_write_cache(br->bio->bi_bdev);
}

/* Most reads need not take the lock. */
static bool read_passes(const struct raftblk_blk_req *br)
{
	/* Pairs with raftblk_cache_open(). */
	const struct raftblk_writeback *wb = smp_load_acquire(&br->vol->cache);

	if (raftblk_writeback_may_hold(wb, &br->item))
		return false;
	/* Pairs with raftblk_writeback_end(): an ended write shows in the gate, or as lost. */
	smp_rmb();
	return !READ_ONCE(wb->lost);
}

/* Once the lock is dropped, a worker may end and free a request that is cached or held. */
bool raftblk_cache_begin(struct raftblk_blk_req *br)
{
	struct raftblk_group *grp = br->grp;
	struct raftblk_volume *vol = br->vol;
	unsigned long start = br->start;
	enum raftblk_writeback_way way;
	struct bio *bio = br->bio;

	br->item = (struct raftblk_writeback_item){
		.req = &br->req,
		.shard = grp->shard,
		.preflush = bio->bi_opf & REQ_PREFLUSH,
		.fua = bio->bi_opf & REQ_FUA,
	};
	if (br->req.op == RAFTBLK_REQ_READ && read_passes(br))
		return false;
	spin_lock(&vol->cache_lock);
	way = raftblk_writeback_begin(vol->cache, &br->item, may_cache(br));
	if (way == RAFTBLK_WRITEBACK_CACHE)
		grp = raftblk_blk_queue(br);
	spin_unlock(&vol->cache_lock);

	switch (way) {
	case RAFTBLK_WRITEBACK_PASS:
		return false;
	case RAFTBLK_WRITEBACK_CACHE:
		raftblk_blk_kick(grp);
		bio_end_io_acct(bio, start);
		bio_endio(bio);
		break;
	case RAFTBLK_WRITEBACK_HOLD:
		/* Somebody waits for the writes that gather. */
		if (!llist_empty(&grp->submitted)) {
			raftblk_blk_hurry(grp);
			raftblk_blk_kick(grp);
		}
		break;
	case RAFTBLK_WRITEBACK_FAIL:
		raftblk_blk_fail(br);
		break;
	}
	return true;
}

void raftblk_cache_end(struct raftblk_blk_req *write)
{
	struct raftblk_volume *vol = write->vol;
	struct raftblk_blk_req *br, *next;
	LIST_HEAD(released);
	u32 lost;

	/* The next fsync() of the device fails, even if it comes in a later session. */
	if (write->req.status)
		filemap_set_wb_err(compat_bdev_mapping(vol->disk->gd->part0), -EIO);
	spin_lock(&vol->cache_lock);
	raftblk_writeback_end(vol->cache, &write->item, &released);
	lost = list_empty(&vol->cache->items) ? vol->cache->lost : 0;
	spin_unlock(&vol->cache_lock);
	if (lost)
		grp_err(vol->root, "%u cached write%s may be lost, but none that a flush has confirmed\n",
			lost, lost == 1 ? "" : "s");
	list_for_each_entry_safe(br, next, &released, item.link) {
		if (write->req.status)
			raftblk_blk_fail(br);
		else if (br->req.op == RAFTBLK_REQ_FLUSH)
			raftblk_blk_end(br, BLK_STS_OK);
		else
			raftblk_blk_resume(br);
	}
}
