// SPDX-License-Identifier: GPL-2.0
/*
 * Reads past the worker.
 *
 * A read goes straight to the lower device while it is certain that this machine's copy leads, and
 * that the data area has all committed writes to its blocks.  This is much faster for small reads,
 * because it saves two context switches, and with shards two messages.  The worker publishes a gate
 * that says whether this is allowed; struct raftblk_read_gate explains why it is safe.  If the read
 * fails, or if the copy may no longer lead when it ends, the worker reads again.
 * While followers would answer sooner than this disk, the worker gets some reads, and lends them.
 */
#include <linux/slab.h>

#include "request.h"

/* Return false if the gate does not let @req pass.  @pass->copy and @pass->epoch are set. */
static bool pass_get(struct raftblk_pass *pass, const struct raftblk_req *req)
{
	struct raftblk_copy *copy = pass->copy;
	struct raftblk_read_gate gate;

	pass->unsettled = atomic_read_acquire(&copy->unsettled);
	raftblk_copy_gate(copy, &gate);
	pass->term = gate.term;
	pass->nsect = req->nsect;
	pass->began_at = raftblk_now();
	return raftblk_gate_is_open(&gate, pass->epoch, pass->began_at) &&
	       !raftblk_replica_is_pending(&copy->replica, req->sector, req->nsect);
}

static bool pass_submit(struct raftblk_pass *pass, struct bio *bio, bio_end_io_t *ended)
{
	if (!raftblk_lower_remap_read(pass->copy, bio))
		return false;
	bio->bi_end_io = ended;
	atomic64_set(&pass->copy->direct_sector, bio->bi_iter.bi_sector);
	atomic64_inc(&pass->copy->direct_begun);
	pass->bio = bio;
	if (pass->copy->grp.shard || (bio->bi_opf & REQ_NOWAIT && !bdev_nowait(bio->bi_bdev)))
		raftblk_defer_read(pass);
	else
		submit_bio_noacct(bio);
	return true;
}

static bool may_be_lent(const struct raftblk_pass *pass)
{
	return pass->nsect <= pass->copy->replica.params.lend_sectors;
}

/* The lower device has ended @bio.  Give it an error if its data may not be used.  Any context. */
static void pass_check(struct raftblk_pass *pass, struct bio *bio)
{
	struct raftblk_copy *copy = pass->copy;
	struct raftblk_read_gate gate;
	u64 now;

	raftblk_copy_gate(copy, &gate);
	now = raftblk_now();
	if (bio->bi_status || pass->unsettled != atomic_read(&copy->unsettled) ||
	    !raftblk_gate_confirms(&gate, pass->term, pass->epoch, now)) {
		atomic64_dec(&copy->direct_begun);
		bio->bi_status = BLK_STS_IOERR;
		return;
	}
	if (may_be_lent(pass))
		WRITE_ONCE(copy->direct_ns,
			   raftblk_read_mean(READ_ONCE(copy->direct_ns),
					     min_t(u64, now - pass->began_at, S32_MAX)));
	atomic64_inc(&copy->direct_reads);	/* also tells the worker that the disk answers */
	atomic64_add((u64)pass->nsect << SECTOR_SHIFT, &copy->direct_read_bytes);
}

static void clone_ended(struct bio *clone)
{
	struct raftblk_blk_req *br = container_of(clone, struct raftblk_blk_req, clone);

	if (clone->bi_status)
		raftblk_blk_resume(br);
	else
		raftblk_blk_end(br, BLK_STS_OK);
}

/* A plain volume */

static void plain_ended(struct bio *clone)
{
	struct raftblk_pass *pass = &container_of(clone, struct raftblk_blk_req, clone)->pass;

	pass_check(pass, clone);
	percpu_ref_put(&pass->copy->readers);
	clone_ended(clone);
}

/*
 * Would the worker lend this read to a follower?  Then it takes a place of that follower's share.
 * It must not wait for the budget, because that may be full of writes.
 */
static bool is_to_be_lent(struct raftblk_blk_req *br)
{
	atomic_t *room = &br->pass.copy->lend_room;

	return atomic_read(room) > 0 && may_be_lent(&br->pass) &&
	       raftblk_budget_try(br, RAFTBLK_CHARGE_MIN) && atomic_dec_if_positive(room) >= 0;
}

static bool plain_read(struct raftblk_blk_req *br)
{
	br->pass = (struct raftblk_pass){ .copy = raftblk_copy_of(br->grp) };
	br->pass.until = RAFTBLK_NEVER;
	return pass_get(&br->pass, &br->req) && !is_to_be_lent(br) &&
	       pass_submit(&br->pass, &br->clone, plain_ended);
}

/*
 * A shard.  Its copy reads into separate pages, see look.c.  So the client can ask another copy if
 * this disk hangs, and the device need not have the limits of all disks.
 */

struct shard_read {
	struct raftblk_look look;
	struct raftblk_pass pass;
};

static void shard_free(struct raftblk_look *look)
{
	struct shard_read *r = container_of(look, struct shard_read, look);

	raftblk_shards_return(r->pass.copy);
	kfree(r);
}

static void shard_ended(struct bio *own)
{
	struct shard_read *r = container_of(own->bi_private, struct shard_read, look);

	pass_check(&r->pass, own);
	raftblk_look_end(&r->look, shard_free);
}

static bool shard_submit(struct raftblk_blk_req *br, const struct raftblk_pass *pass)
{
	struct shard_read *r = kmalloc(sizeof(*r), GFP_NOWAIT | __GFP_NOWARN);
	u64 sector = br->req.sector;
	struct bio *own;

	if (!r)
		return false;
	r->pass = *pass;
	r->pass.until = raftblk_now() + RAFT_ELECTION_NS;
	br->clone.bi_end_io = clone_ended;
	own = raftblk_look_begin(&r->look, br->vol->disk, &br->clone,
				 raftblk_lower_bdev(pass->copy), r->pass.until,
				 &pass->copy->late_reads);
	if (!own) {
		kfree(r);
		return false;
	}
	/* From here on, @br may end at any time. */
	own->bi_iter.bi_sector = sector;
	if (!pass_submit(&r->pass, own, shard_ended)) {
		own->bi_status = BLK_STS_IOERR;
		raftblk_look_end(&r->look, shard_free);
	}
	return true;
}

static bool shard_read(struct raftblk_blk_req *br)
{
	struct raftblk_pass pass;

	pass.copy = raftblk_shards_borrow(br->vol, br->grp->shard, &pass.epoch);
	if (!pass.copy)
		return false;
	/* Late reads have left the budget, but keep their pages.  So they must not pile up. */
	if (!atomic_read(&pass.copy->late_reads) && pass_get(&pass, &br->req) &&
	    raftblk_budget_try(br, PAGE_ALIGN(pass.nsect << SECTOR_SHIFT)) &&
	    shard_submit(br, &pass))
		return true;
	raftblk_shards_return(pass.copy);
	return false;
}

bool raftblk_direct_read(struct raftblk_blk_req *br)
{
	return br->grp->shard ? shard_read(br) : plain_read(br);
}
