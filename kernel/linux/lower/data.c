// SPDX-License-Identifier: GPL-2.0
/* The data area on the lower device: applying entries, serving reads. */
#include <linux/blk-cgroup.h>
#include <linux/bvec.h>
#include <linux/highmem.h>
#include <linux/ioprio.h>

#include "lower_internal.h"

#define RANGE_MAX_SECTORS	(1U << 22)	/* maximum sectors of a bio without data: 2 GiB */

static void apply_write(struct raftblk_volume *vol, struct raftblk_apply_io *aio)
{
	const struct raftblk_payload *p = aio->entry.payload;
	struct raftblk_bio_chain c = {
		.io = &aio->io,
		.opf = REQ_OP_WRITE | RAFTBLK_BACKGROUND_OPF,
		.sector = vol->super.data_start + aio->entry.sector,
		.vecs = p->nr_pages,
	};
	u32 off, n;

	for (off = 0; off < p->bytes; off += n) {
		n = raftblk_payload_piece(p, off);
		raftblk_chain_add(&c, p->page[off >> PAGE_SHIFT], 0, n);
	}
	raftblk_chain_submit(&c);
}

/* Let the device zero or discard the whole range. */
static void zero_by_device(struct raftblk_apply_io *aio, blk_opf_t opf)
{
	u64 done;
	u32 n;

	for (done = 0; done < aio->zero_left; done += n) {
		n = min_t(u64, aio->zero_left - done, RANGE_MAX_SECTORS);
		raftblk_range_submit(&aio->io, opf, aio->zero_sector + done, n);
	}
}

/* Write zeros to the next part of the range or, if @look, read it into lower->look. */
static void zero_by_pages(struct raftblk_lower *lower, struct raftblk_apply_io *aio, bool look)
{
	u32 off, bytes = min_t(u64, aio->zero_left << SECTOR_SHIFT, RAFTBLK_ZERO_STEP_BYTES);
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
}

static void zero_step(struct raftblk_lower *lower, struct raftblk_apply_io *aio)
{
	switch (aio->zeroing) {
	case RAFTBLK_ZERO_BY_DEVICE:
		/* A discard may free the space; a write of zeros must keep it allocated. */
		zero_by_device(aio, REQ_OP_WRITE_ZEROES |
				    (aio->entry.op == RAFTBLK_OP_ZERO ? REQ_NOUNMAP : 0));
		aio->zero_left = 0;
		break;
	case RAFTBLK_ZERO_BY_PAGES:
		zero_by_pages(lower, aio, false);
		break;
	case RAFTBLK_ZERO_DISCARD:
		zero_by_device(aio, REQ_OP_DISCARD);
		aio->zeroing = RAFTBLK_ZERO_LOOK;
		break;
	case RAFTBLK_ZERO_LOOK:
		zero_rest(lower, aio);
		zero_by_pages(lower, aio, true);
		break;
	}
}

static void zero_begin(struct raftblk_volume *vol, struct raftblk_apply_io *aio,
		       enum raftblk_zeroing how)
{
	aio->zero_sector = vol->super.data_start + aio->entry.sector;
	aio->zero_left = aio->entry.nsect;
	aio->looked = 0;
	aio->zeroing = how;
	zero_step(vol->lower, aio);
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
	if (lower->vol->thin && bdev_max_discard_sectors(lower->main.bdev))
		return RAFTBLK_ZERO_DISCARD;
	return RAFTBLK_ZERO_LOOK;
}

static bool inside_data_area(const struct raftblk_volume *vol, u64 sector, u32 nsect)
{
	return nsect <= vol->super.data_sectors && sector <= vol->super.data_sectors - nsect;
}

static void apply_start(struct raftblk_volume *vol, struct raftblk_apply_io *aio)
{
	struct raftblk_lower *lower = vol->lower;
	const struct raftblk_entry *e = &aio->entry;

	if (!raftblk_entry_is_data(e))
		return;
	if (WARN_ON_ONCE(!inside_data_area(vol, e->sector, e->nsect) ||
			 (e->op == RAFTBLK_OP_WRITE && (!e->payload ||
			  e->payload->bytes != e->nsect << SECTOR_SHIFT))))
		raftblk_io_fail(&aio->io, -EIO);
	else if (e->op == RAFTBLK_OP_WRITE)
		apply_write(vol, aio);
	else
		zero_begin(vol, aio, zero_how(lower, e->op));
}

static void apply(struct raftblk_volume *vol, const struct raftblk_action *act)
{
	const struct raftblk_entry *e = &act->entry;
	struct raftblk_lower *lower = vol->lower;
	struct raftblk_apply_io *aio = llist_entry(llist_del_first(&lower->apply_free),
						   struct raftblk_apply_io, io.node);

	vol->count[RAFTBLK_A_STATS_APPLIES]++;
	vol->count[RAFTBLK_A_STATS_APPLY_BYTES] += (u64)e->nsect << SECTOR_SHIFT;
	aio->index = act->index;
	aio->entry = *e;
	aio->zero_left = 0;
	aio->looked = 0;
	aio->zeroing = RAFTBLK_ZERO_BY_PAGES;
	if (e->payload)
		raftblk_payload_get(e->payload);
	raftblk_io_begin(lower, &aio->io, RAFTBLK_ACT_APPLY);
	if (raftblk_io_admit(lower, &aio->io))
		apply_start(vol, aio);
	raftblk_io_end(&aio->io);
}

void raftblk_zero_failed(struct raftblk_volume *vol, const struct raftblk_io *io)
{
	if (io->status != -EOPNOTSUPP && io->status != -EREMOTEIO)
		return;
	vol->lower->no_write_zeroes = true;
	raftblk_replica_zeroes_slowly(&vol->replica);
}

/*
 * I/O has failed.  Return true if this was zeroing that can still be done by writing zeros as
 * data.  That works on every device, and also repairs unreadable sectors.
 */
static bool zero_falls_back(struct raftblk_volume *vol, struct raftblk_apply_io *aio)
{
	if (aio->entry.op == RAFTBLK_OP_WRITE || aio->zeroing == RAFTBLK_ZERO_BY_PAGES)
		return false;
	if (aio->zeroing != RAFTBLK_ZERO_LOOK)
		raftblk_zero_failed(vol, &aio->io);
	return true;
}

/*
 * Start the next step of zeroing.  If the last step has failed, start again from the beginning, and
 * write zeros as data, unless that is what failed.  Return false if the operation has ended.
 */
static bool apply_goes_on(struct raftblk_volume *vol, struct raftblk_io *io)
{
	struct raftblk_apply_io *aio = container_of(io, struct raftblk_apply_io, io);
	bool fall_back = aio->io.status && zero_falls_back(vol, aio);

	if (aio->io.status ? !fall_back : !aio->zero_left && !aio->looked)
		return false;
	/*
	 * The volume is being taken down, so do not zero the rest.  The replica no longer counts
	 * any entry as applied, so this one is applied again after the next start.
	 */
	if (raftblk_volume_is_stopped(vol)) {
		aio->io.status = 0;
		return false;
	}
	aio->io.status = 0;
	atomic_set(&aio->io.bios, 1);
	if (fall_back)
		zero_begin(vol, aio, RAFTBLK_ZERO_BY_PAGES);
	else
		zero_step(vol->lower, aio);
	raftblk_io_end(&aio->io);
	return true;
}

static void apply_ended(struct raftblk_volume *vol, struct raftblk_io *io)
{
	struct raftblk_apply_io *aio = container_of(io, struct raftblk_apply_io, io);

	raftblk_payload_put(aio->entry.payload);
	llist_add(&io->node, &vol->lower->apply_free);
	raftblk_replica_applied(&vol->replica, raftblk_now(), aio->index, aio->io.status);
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
static void read_data(struct raftblk_volume *vol, struct raftblk_io *io, struct bio *bio,
		      const struct raftblk_segment *seg)
{
	struct bio *part = raftblk_bio_clone(io, bio);

	read_as_ours(part);
	bio_trim(part, seg->sector - bio->bi_iter.bi_sector, seg->nsect);
	part->bi_iter.bi_sector = vol->super.data_start + seg->sector;
	part->bi_opf = REQ_OP_READ | (bio->bi_opf & (REQ_SYNC | REQ_META | REQ_PRIO));
	raftblk_bio_submit(part);
}

static void read_segment(struct raftblk_volume *vol, struct raftblk_io *io, struct bio *bio,
			 const struct raftblk_segment *seg)
{
	struct bvec_iter iter = bio->bi_iter;

	bio_advance_iter(bio, &iter, (seg->sector - iter.bi_sector) << SECTOR_SHIFT);
	iter.bi_size = seg->nsect << SECTOR_SHIFT;
	if (seg->payload)
		raftblk_payload_to_bio(seg->payload, seg->offset, bio, iter);
	else if (seg->zero)
		read_zeros(bio, iter);
	else if (WARN_ON_ONCE(!inside_data_area(vol, seg->sector, seg->nsect)))
		raftblk_io_fail(io, -EIO);
	else
		read_data(vol, io, bio, seg);
}

struct block_device *raftblk_lower_bdev(struct raftblk_volume *vol)
{
	return vol->lower->main.bdev;
}

bool raftblk_lower_remap_read(struct raftblk_volume *vol, struct bio *bio)
{
	/* Only the worker injects faults, so leave the read to it if there is one to inject. */
	if ((RAFTBLK_INJECTS && atomic_read(&vol->lower->inject[RAFTBLK_ACT_READ])) ||
	    !inside_data_area(vol, bio->bi_iter.bi_sector, bio_sectors(bio)))
		return false;
	read_as_ours(bio);
	bio->bi_iter.bi_sector += vol->super.data_start;
	return true;
}

void raftblk_lower_read(struct raftblk_volume *vol, struct raftblk_req *req, struct bio *bio,
			struct raftblk_read_io *read)
{
	struct raftblk_io *io = &read->io;
	u32 i;

	read->req = req;
	vol->count[RAFTBLK_A_STATS_READS]++;
	vol->count[RAFTBLK_A_STATS_READ_BYTES] += (u64)req->nsect << SECTOR_SHIFT;
	raftblk_io_begin(vol->lower, io, RAFTBLK_ACT_READ);
	if (raftblk_io_admit(vol->lower, io))
		for (i = 0; i < req->nr_segments; i++)
			read_segment(vol, io, bio, &req->segment[i]);
	raftblk_io_end(io);
}

static void read_ended(struct raftblk_volume *vol, struct raftblk_io *io)
{
	struct raftblk_read_io *read = container_of(io, struct raftblk_read_io, io);

	raftblk_replica_read_done(&vol->replica, raftblk_now(), read->req, io->status);
}

const struct raftblk_io_type raftblk_io_read = { "read", NULL, read_ended };
