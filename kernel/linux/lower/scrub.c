// SPDX-License-Identifier: GPL-2.0
/* The I/O of scrubbing, see core/replica/scrub.c.  One operation is in progress at a time. */
#include <linux/sched/mm.h>
#include <linux/vmalloc.h>

#include "load.h"
#include "lower_internal.h"

static void scrub_submit(struct raftblk_lower *lower, const struct raftblk_action *act)
{
	struct raftblk_scrub_op *op = &lower->scrub;
	struct raftblk_bio_chain c = {
		.io = &op->io,
		.opf = REQ_OP_READ,
		.sector = act->scrub.sector,
		.vecs = act->scrub.blocks,
	};

	op->sector = act->scrub.sector;
	raftblk_io_begin(lower, &op->io, act->type);
	if (act->type == RAFTBLK_ACT_SCRUB_WRITE)
		c.opf = raftblk_stable_opf(&op->io, RAFTBLK_META_BYTES, 1);
	if (raftblk_io_admit(lower, &op->io))
		raftblk_chain_add_vmalloc(&c, op->buf, act->scrub.blocks * RAFTBLK_META_BYTES);
	raftblk_chain_submit(&c);
	raftblk_io_end(&op->io);
}

static void scrub_read(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	scrub_submit(copy->lower, act);
}

static void scrub_was_read(struct raftblk_copy *copy, struct raftblk_io *io)
{
	void *buf = copy->lower->scrub.buf;

	invalidate_kernel_vmap_range(buf, RAFTBLK_SCRUB_BYTES);
	raftblk_replica_scrub_read(&copy->replica, raftblk_now(), buf, io->status);
}

static void scrub_write(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	raftblk_replica_scrub_encode(&copy->replica, copy->lower->scrub.buf);
	scrub_submit(copy->lower, act);
}

static void scrub_written(struct raftblk_copy *copy, struct raftblk_io *io)
{
	grp_warn_ratelimited(&copy->grp, "the metadata at sector %llu of %s is damaged and %s rewritten; check the disk\n",
			     copy->lower->scrub.sector, copy->path,
			     io->status ? "could not be" : "was");
	raftblk_replica_scrub_written(&copy->replica, raftblk_now(), io->status);
}

/* ---- the superblocks ---- */

static void supers_work(struct work_struct *work)
{
	struct raftblk_lower *lower = container_of(work, struct raftblk_lower, scrub.work);
	unsigned int noio = memalloc_noio_save();
	struct raftblk_scrub_op *op = &lower->scrub;

	mutex_lock(&lower->super_lock);
	raftblk_load_scrub_super(&lower->main, op->buf, &op->count);
	if (lower->log_dev == &lower->apart)
		raftblk_load_scrub_super(&lower->apart, op->buf, &op->count);
	mutex_unlock(&lower->super_lock);
	memzero_explicit(op->buf, RAFTBLK_META_BYTES);
	memalloc_noio_restore(noio);
	raftblk_io_hand_over(&op->io);
}

static void supers_start(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	struct raftblk_scrub_op *op = &copy->lower->scrub;

	op->count = (struct raftblk_scrub_count){ };
	INIT_WORK(&op->work, supers_work);
	raftblk_io_begin(copy->lower, &op->io, act->type);
	op->io.then = &op->work;
	raftblk_io_end(&op->io);
}

static void supers_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	raftblk_replica_scrubbed_supers(&copy->replica, raftblk_now(), copy->lower->scrub.count);
}

const struct raftblk_io_type raftblk_io_scrub_read = { "scrub_read", scrub_read, scrub_was_read };
const struct raftblk_io_type raftblk_io_scrub_write = { "scrub_write", scrub_write, scrub_written };

const struct raftblk_io_type raftblk_io_scrub_supers = {
	"scrub_supers", supers_start, supers_ended,
};
