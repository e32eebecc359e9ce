// SPDX-License-Identifier: GPL-2.0
/* The data area on the lower device: applying entries, serving reads. */
#include <linux/blk-cgroup.h>
#include <linux/bvec.h>
#include <linux/highmem.h>
#include <linux/ioprio.h>

#include "lower_internal.h"

static void apply_write(struct raftblk_copy *copy, struct raftblk_apply_io *aio, u32 offset)
{
	const struct raftblk_entry *e = &aio->entry;
	struct raftblk_bio_chain c = {
		.io = &aio->io,
		.opf = REQ_OP_WRITE | RAFTBLK_BACKGROUND_OPF,
		.vecs = e->payload->nr_pages,
	};
	struct raftblk_run run;
	u32 done;

	for (done = 0; done < e->nsect; done += run.nsect) {
		run = raftblk_places_find(&copy->places, e->sector + done, e->nsect - done);
		raftblk_chain_add_run(&c, e->payload, offset + (done << SECTOR_SHIFT), run);
	}
	raftblk_chain_submit(&c);
}

/* Let the device zero the next part of the range.  Only a discard may free the space. */
static void zero_by_device(struct raftblk_lower *lower, struct raftblk_apply_io *aio)
{
	u32 kind = raftblk_zero_kind(aio->entry.op);
	u32 step = raftblk_replica_zero_step(&lower->copy->replica, kind);
	u32 nsect = min_t(u64, aio->zero_left, step);

	raftblk_range_submit(&aio->io, REQ_OP_WRITE_ZEROES |
				       (aio->entry.op == RAFTBLK_OP_ZERO ? REQ_NOUNMAP : 0),
			     aio->zero_sector, nsect);
	aio->zero_sector += nsect;
	aio->zero_left -= nsect;
}

/* Write zeros to the next part of the range or, if @look, read it into lower->look. */
static void zero_by_pages(struct raftblk_lower *lower, struct raftblk_apply_io *aio, bool look)
{
	u32 off, bytes = look ? min_t(u64, (u64)aio->piece.nsect * 512, RAFTBLK_LOOK_BYTES) :
				min_t(u64, aio->zero_left * 512, RAFTBLK_ZERO_STEP_BYTES);
	struct raftblk_bio_chain c = {
		.io = &aio->io,
		.opf = (look ? REQ_OP_READ : REQ_OP_WRITE) | RAFTBLK_BACKGROUND_OPF,
		.sector = aio->zero_sector,
		.vecs = DIV_ROUND_UP(bytes, PAGE_SIZE),
	};

	for (off = 0; off < bytes; off += PAGE_SIZE)
		raftblk_chain_add(&c, look ? lower->look[off >> PAGE_SHIFT] : ZERO_PAGE(0), 0,
				  min_t(u32, bytes - off, PAGE_SIZE));
	raftblk_chain_submit(&c);
	aio->looked = look ? bytes : 0;
	aio->piece.nsect -= aio->looked >> SECTOR_SHIFT;
	aio->zero_sector += bytes >> SECTOR_SHIFT;
	aio->zero_left -= bytes >> SECTOR_SHIFT;
}

/* The previous step has read blocks into lower->look.  Overwrite those that are not yet zero. */
static void zero_rest(struct raftblk_lower *lower, struct raftblk_apply_io *aio)
{
	struct raftblk_bio_chain c = {
		.io = &aio->io,
		.opf = REQ_OP_WRITE | RAFTBLK_BACKGROUND_OPF,
		.vecs = DIV_ROUND_UP(aio->looked, PAGE_SIZE),
		.vec = lower->look_vec,
	};
	u64 start = aio->zero_sector - (aio->looked >> SECTOR_SHIFT);
	u32 off;

	for (off = 0; off < aio->looked; off += PAGE_SIZE) {
		u32 n = min_t(u32, aio->looked - off, PAGE_SIZE);
		u64 sector = start + (off >> SECTOR_SHIFT);

		if (!memchr_inv(page_address(lower->look[off >> PAGE_SHIFT]), 0, n))
			continue;
		if (c.sector != sector)
			raftblk_chain_seek(&c, sector);
		raftblk_chain_add(&c, ZERO_PAGE(0), 0, n);
	}
	raftblk_chain_submit(&c);
	aio->looked = 0;
}

/* Is the worker reading a part of the next piece?  It has begun before the entry came. */
static bool is_being_read(const struct raftblk_lower *lower, const struct raftblk_apply_io *aio)
{
	u64 sector = aio->entry.sector + aio->entry.nsect - aio->zero_later - aio->zero_left;
	const struct raftblk_segment *seg;
	const struct raftblk_read_io *r;
	u32 nsect = aio->piece.nsect;

	list_for_each_entry(r, &lower->reads, link)
		for (seg = r->req->segment; seg < r->req->segment + r->req->nr_segments; seg++)
			if (!seg->payload && !seg->zero && seg->sector < sector + nsect &&
			    sector < seg->sector + seg->nsect)
				return true;
	return false;
}

/* Begin the next piece of the range.  Return its first step. */
static enum raftblk_zeroing piece_begin(struct raftblk_lower *lower, struct raftblk_apply_io *aio)
{
	struct raftblk_thin_piece *piece = &aio->piece;

	if (lower->copy->thin)
		raftblk_thin_piece(lower->main.bdev, aio->zero_sector, aio->zero_left, piece);
	else
		*piece = (struct raftblk_thin_piece){ .nsect = aio->zero_left };
	if (!piece->discard || is_being_read(lower, aio))
		return RAFTBLK_ZERO_LOOK;
	lower->unsettled = &aio->entry;
	atomic_inc(&lower->copy->unsettled);
	smp_mb__after_atomic();		/* pairs with direct_read() */
	return piece->mark ? RAFTBLK_ZERO_PEEK : RAFTBLK_ZERO_DISCARD;
}

/* Read or write the place of the mark, with the first page of lower->look. */
static void mark_submit(struct raftblk_lower *lower, struct raftblk_apply_io *aio, blk_opf_t opf)
{
	struct raftblk_bio_chain c = {
		.io = &aio->io,
		.opf = opf | RAFTBLK_BACKGROUND_OPF,
		.sector = aio->piece.mark,
		.vecs = 1,
	};

	raftblk_chain_add(&c, lower->look[0], 0, RAFTBLK_MARK_BYTES);
	raftblk_chain_submit(&c);
}

/* A step that submits nothing ends at once, and then the next one follows. */
static void piece_step(struct raftblk_lower *lower, struct raftblk_apply_io *aio)
{
	struct raftblk_thin_piece *piece = &aio->piece;
	void *buf = page_address(lower->look[0]);

	switch (aio->zeroing) {
	case RAFTBLK_ZERO_PEEK:
		mark_submit(lower, aio, REQ_OP_READ);
		aio->zeroing = RAFTBLK_ZERO_MARK;
		break;
	case RAFTBLK_ZERO_MARK:
		if (piece->mark && !memchr_inv(buf, 0, RAFTBLK_MARK_BYTES)) {
			raftblk_thin_mark(lower->copy, buf);
			mark_submit(lower, aio, REQ_OP_WRITE);
		}
		aio->zeroing = RAFTBLK_ZERO_DISCARD;
		break;
	case RAFTBLK_ZERO_DISCARD:
		raftblk_range_submit(&aio->io, REQ_OP_DISCARD, aio->zero_sector, piece->nsect);
		aio->zeroing = RAFTBLK_ZERO_CHECK;
		break;
	case RAFTBLK_ZERO_CHECK:
		if (piece->mark)
			mark_submit(lower, aio, REQ_OP_READ);
		aio->zeroing = RAFTBLK_ZERO_CHECKED;
		break;
	default:
		if (piece->mark && !memchr_inv(buf, 0, RAFTBLK_MARK_BYTES)) {
			aio->zero_sector += piece->nsect;
			aio->zero_left -= piece->nsect;
			piece->nsect = 0;
		}
		aio->zeroing = RAFTBLK_ZERO_LOOK;
	}
}

static void look_step(struct raftblk_lower *lower, struct raftblk_apply_io *aio)
{
	/* A piece begins in a step of its own, because errors with its mark are forgiven. */
	if (aio->looked)
		zero_rest(lower, aio);
	else if (!aio->piece.nsect)
		aio->zeroing = piece_begin(lower, aio);
	if (aio->zeroing != RAFTBLK_ZERO_LOOK)
		piece_step(lower, aio);
	else if (aio->piece.nsect)
		zero_by_pages(lower, aio, true);
}

static void zero_step(struct raftblk_lower *lower, struct raftblk_apply_io *aio)
{
	switch (aio->zeroing) {
	case RAFTBLK_ZERO_BY_DEVICE:
		zero_by_device(lower, aio);
		break;
	case RAFTBLK_ZERO_BY_PAGES:
		zero_by_pages(lower, aio, false);
		break;
	case RAFTBLK_ZERO_LOOK:
		look_step(lower, aio);
		break;
	default:
		piece_step(lower, aio);
	}
}

/* Begin to zero the last @nsect sectors of the entry, one run after the other. */
static void zero_begin(struct raftblk_copy *copy, struct raftblk_apply_io *aio, u32 nsect,
		       enum raftblk_zeroing how)
{
	u64 sector = aio->entry.sector + aio->entry.nsect - nsect;
	struct raftblk_run run = raftblk_places_find(&copy->places, sector, nsect);

	aio->zero_sector = run.sector;
	aio->zero_left = run.nsect;
	aio->zero_later = nsect - run.nsect;
	aio->looked = 0;
	aio->piece.nsect = 0;
	aio->zeroing = how;
	zero_step(copy->lower, aio);
}

/*
 * Choose how to zero blocks.  Even after a discard, they must read as zeros on every member.  But a
 * discard must not allocate space on a device that may be thin, and writing zeros would.  So write
 * zeros only where such a device has other data.  See "Zeroes" in
 * Documentation/internals/storage.md.
 */
static enum raftblk_zeroing zero_how(const struct raftblk_lower *lower, u8 op)
{
	if (raftblk_zeroes_by_device(lower))
		return RAFTBLK_ZERO_BY_DEVICE;
	if (op == RAFTBLK_OP_ZERO || !lower->look[0])
		return RAFTBLK_ZERO_BY_PAGES;
	return RAFTBLK_ZERO_LOOK;
}

static bool inside_data_area(const struct raftblk_copy *copy, u64 sector, u32 nsect)
{
	u64 size = READ_ONCE(copy->grp.super.data_sectors);

	return nsect <= size && sector <= size - nsect;
}

static void apply_start(struct raftblk_copy *copy, struct raftblk_apply_io *aio, u32 offset)
{
	struct raftblk_lower *lower = copy->lower;
	const struct raftblk_entry *e = &aio->entry;

	if (!raftblk_entry_is_data(e))
		return;
	if (WARN_ON_ONCE(!inside_data_area(copy, e->sector, e->nsect) ||
			 (e->op == RAFTBLK_OP_WRITE && (!e->payload ||
			  e->payload->bytes < offset + (e->nsect << SECTOR_SHIFT)))))
		raftblk_io_fail(&aio->io, -EIO);
	else if (e->op == RAFTBLK_OP_WRITE)
		apply_write(copy, aio, offset);
	else
		zero_begin(copy, aio, e->nsect, zero_how(lower, e->op));
}

static void apply(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	const struct raftblk_entry *e = &act->entry;
	struct raftblk_lower *lower = copy->lower;
	struct raftblk_apply_io *aio = llist_entry(llist_del_first(&lower->apply_free),
						   struct raftblk_apply_io, io.node);

	copy->grp.count[RAFTBLK_A_STATS_APPLIES]++;
	copy->grp.count[RAFTBLK_A_STATS_APPLY_BYTES] += (u64)e->nsect << SECTOR_SHIFT;
	aio->index = act->index;
	aio->entry = *e;
	aio->zero_left = 0;
	aio->zero_later = 0;
	aio->looked = 0;
	aio->zeroing = RAFTBLK_ZERO_BY_PAGES;
	if (e->payload)
		raftblk_payload_get(e->payload);
	raftblk_io_begin(lower, &aio->io, RAFTBLK_ACT_APPLY);
	if (raftblk_io_admit(lower, &aio->io))
		apply_start(copy, aio, act->offset);
	raftblk_io_end(&aio->io);
}

void raftblk_zero_failed(struct raftblk_copy *copy, const struct raftblk_io *io)
{
	if (io->status != -EOPNOTSUPP && io->status != -EREMOTEIO)
		return;
	copy->lower->no_write_zeroes = true;
	raftblk_replica_zeroes_slowly(&copy->replica);
}

/*
 * I/O has failed.  Return true if this was zeroing that can still be done by writing zeros as
 * data.  That works on every device, and also repairs unreadable sectors.
 */
static bool zero_falls_back(struct raftblk_copy *copy, struct raftblk_apply_io *aio)
{
	if (aio->entry.op == RAFTBLK_OP_WRITE || aio->zeroing == RAFTBLK_ZERO_BY_PAGES)
		return false;
	if (aio->zeroing == RAFTBLK_ZERO_BY_DEVICE)
		raftblk_zero_failed(copy, &aio->io);
	return true;
}

/*
 * Start the next step of zeroing.  If the last step has failed, start again from the beginning, and
 * write zeros as data, unless that is what failed.  Return false if the operation has ended.
 */
static bool apply_goes_on(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_apply_io *aio = container_of(io, struct raftblk_apply_io, io);
	bool fall_back, run_is_done = !aio->zero_left && !aio->looked;

	/* The mark or the discard has failed; the pool may be full.  So read the piece. */
	if (aio->io.status && aio->zeroing > RAFTBLK_ZERO_LOOK) {
		aio->io.status = 0;
		aio->piece.mark = 0;
	}
	fall_back = aio->io.status && zero_falls_back(copy, aio);
	if (aio->io.status ? !fall_back : run_is_done && !aio->zero_later)
		return false;
	/*
	 * The volume is being taken down, so do not zero the rest.  The replica no longer counts
	 * any entry as applied, so this one is applied again after the next start.  But leave no
	 * mark behind: that start may be of an older module.
	 */
	if (raftblk_group_is_stopped(&copy->grp) && aio->zeroing != RAFTBLK_ZERO_DISCARD) {
		aio->io.status = 0;
		return false;
	}
	aio->io.status = 0;
	atomic_set(&aio->io.bios, 1);
	if (fall_back)
		zero_begin(copy, aio, aio->entry.nsect, RAFTBLK_ZERO_BY_PAGES);
	else if (run_is_done)
		zero_begin(copy, aio, aio->zero_later, aio->zeroing);
	else
		zero_step(copy->lower, aio);
	raftblk_io_end(&aio->io);
	return true;
}

static void apply_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_apply_io *aio = container_of(io, struct raftblk_apply_io, io);

	if (copy->lower->unsettled == &aio->entry)
		copy->lower->unsettled = NULL;
	raftblk_payload_put(aio->entry.payload);
	llist_add(&io->node, &copy->lower->apply_free);
	raftblk_replica_applied(&copy->replica, raftblk_now(), aio->index, aio->io.status);
}

const struct raftblk_io_type raftblk_io_apply = { "apply", apply, apply_ended, apply_goes_on };

/* Reads */

static void read_zeros(struct bio *bio, struct bvec_iter iter)
{
	struct bio_vec bv;

	__bio_for_each_segment(bv, bio, iter, iter)
		memzero_bvec(&bv);
}

/*
 * Do not pass on the submitter's cgroup and I/O priority to the lower device.  They could throttle
 * the worker, or delay a read for so long that the disk would seem to have lost it.
 */
static void read_as_ours(struct bio *clone)
{
	bio_associate_blkg_from_css(clone, blkcg_root_css);
	clone->bi_ioprio = IOPRIO_PRIO_VALUE(IOPRIO_CLASS_BE, IOPRIO_BE_NORM);
}

/* Read from the data area straight into the submitter's pages. */
static void read_data(struct raftblk_copy *copy, struct raftblk_io *io, struct bio *bio,
		      const struct raftblk_segment *seg)
{
	struct raftblk_run run;
	struct bio *part;
	u32 done;

	for (done = 0; done < seg->nsect; done += run.nsect) {
		run = raftblk_places_find(&copy->places, seg->sector + done, seg->nsect - done);
		part = raftblk_bio_clone(io, bio);
		read_as_ours(part);
		bio_trim(part, seg->sector + done - bio->bi_iter.bi_sector, run.nsect);
		part->bi_iter.bi_sector = run.sector;
		part->bi_opf = REQ_OP_READ | (bio->bi_opf & (REQ_SYNC | REQ_META | REQ_PRIO));
		raftblk_bio_submit(part);
	}
}

static void read_segment(struct raftblk_copy *copy, struct raftblk_io *io, struct bio *bio,
			 const struct raftblk_segment *seg)
{
	struct bvec_iter iter = bio->bi_iter;

	bio_advance_iter(bio, &iter, (seg->sector - iter.bi_sector) << SECTOR_SHIFT);
	iter.bi_size = seg->nsect << SECTOR_SHIFT;
	if (seg->payload)
		raftblk_payload_to_bio(seg->payload, seg->offset, bio, iter);
	else if (seg->zero)
		read_zeros(bio, iter);
	else if (WARN_ON_ONCE(!inside_data_area(copy, seg->sector, seg->nsect)))
		raftblk_io_fail(io, -EIO);
	else
		read_data(copy, io, bio, seg);
}

/*
 * A read may be older than the entry lower->unsettled.  But that entry is committed, so the read
 * may get its zeros.
 */
static void read_settled(struct raftblk_copy *copy, struct raftblk_io *io, struct bio *bio,
			 const struct raftblk_segment *seg)
{
	const struct raftblk_entry *e = copy->lower->unsettled;
	u64 edge[4] = { seg->sector, [3] = seg->sector + seg->nsect };
	u32 i;

	if (likely(!e) || seg->payload || seg->zero) {
		read_segment(copy, io, bio, seg);
		return;
	}
	edge[1] = clamp(e->sector, edge[0], edge[3]);
	edge[2] = clamp(e->sector + e->nsect, edge[0], edge[3]);
	for (i = 0; i < 3; i++) {
		struct raftblk_segment part = {
			.sector = edge[i],
			.nsect = edge[i + 1] - edge[i],
			.zero = i == 1,
		};

		if (part.nsect)
			read_segment(copy, io, bio, &part);
	}
}

struct block_device *raftblk_lower_bdev(struct raftblk_copy *copy)
{
	return copy->lower->main.bdev;
}

bool raftblk_lower_remap_read(struct raftblk_copy *copy, struct bio *bio)
{
	struct raftblk_run run;

	/* Only the worker injects faults, so leave the read to it if there is one to inject. */
	if ((RAFTBLK_INJECTS && atomic_read(&copy->lower->inject[RAFTBLK_ACT_READ])) ||
	    !inside_data_area(copy, bio->bi_iter.bi_sector, bio_sectors(bio)))
		return false;
	/* The read is not pending, so the map has the switches of all entries that touch it. */
	smp_rmb();			/* pairs with raftblk_switch_batch_end() */
	run = raftblk_places_find(&copy->places, bio->bi_iter.bi_sector, bio_sectors(bio));
	if (run.nsect != bio_sectors(bio))
		return false;
	read_as_ours(bio);
	bio->bi_iter.bi_sector = run.sector;
	return true;
}

void raftblk_lower_read(struct raftblk_copy *copy, struct raftblk_req *req, struct bio *bio,
			struct raftblk_read_io *read, void (*free)(struct raftblk_read_io *read))
{
	struct raftblk_io *io = &read->io;
	u32 i;

	read->req = req;
	read->free = free;
	list_add(&read->link, &copy->lower->reads);
	copy->grp.count[RAFTBLK_A_STATS_READS]++;
	copy->grp.count[RAFTBLK_A_STATS_READ_BYTES] += (u64)req->nsect << SECTOR_SHIFT;
	raftblk_io_begin(copy->lower, io, RAFTBLK_ACT_READ);
	if (raftblk_io_admit(copy->lower, io))
		for (i = 0; i < req->nr_segments; i++)
			read_settled(copy, io, bio, &req->segment[i]);
	raftblk_io_end(io);
}

/* Read where the last direct read began, because only a part of the device may hang. */
void raftblk_lower_test_read(struct raftblk_copy *copy)
{
	struct raftblk_lower *lower = copy->lower;

	copy->testing = true;
	raftblk_io_begin(lower, &lower->test.io, RAFTBLK_ACT_READ);
	raftblk_buf_submit(&lower->test.io, REQ_OP_READ, atomic64_read(&copy->direct_sector),
			   lower->test.buf, copy->grp.super.block_size);
}

static void read_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	struct raftblk_read_io *read = container_of(io, struct raftblk_read_io, io);

	if (unlikely(io == &copy->lower->test.io)) {
		copy->testing = false;
		raftblk_replica_test_read_done(&copy->replica, raftblk_now(), io->status);
		return;
	}
	list_del(&read->link);
	raftblk_replica_read_done(&copy->replica, raftblk_now(), read->req, io->status);
	if (read->free)
		read->free(read);
}

const struct raftblk_io_type raftblk_io_read = { "read", NULL, read_ended };
