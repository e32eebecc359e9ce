// SPDX-License-Identifier: GPL-2.0
/* Reading and writing the history.  One read and one write may be in progress at a time. */
#include <linux/vmalloc.h>

#include "lower_internal.h"

static void history_submit(struct raftblk_copy *copy, const struct raftblk_action *act,
			   blk_opf_t opf)
{
	struct raftblk_meta_io *m = &copy->lower->meta[act->type];
	struct raftblk_bio_chain c = {
		.io = &m->io,
		.opf = opf,
		.sector = act->run.sector,
		.vecs = act->run.pages,
	};

	raftblk_io_begin(copy->lower, &m->io, act->type);
	if (raftblk_io_admit(copy->lower, &m->io))
		raftblk_chain_add_vmalloc(&c, m->buf, act->run.pages * RAFTBLK_META_BYTES);
	raftblk_chain_submit(&c);
	raftblk_io_end(&m->io);
}

static void history_write(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	raftblk_replica_history_encode(&copy->replica, copy->lower->meta[act->type].buf);
	history_submit(copy, act, REQ_OP_WRITE | RAFTBLK_BACKGROUND_OPF);
}

static void history_written(struct raftblk_copy *copy, struct raftblk_io *io)
{
	raftblk_replica_history_written(&copy->replica, raftblk_now(), io->status);
}

static void history_read(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	history_submit(copy, act, REQ_OP_READ);
}

static void history_was_read(struct raftblk_copy *copy, struct raftblk_io *io)
{
	void *buf = copy->lower->meta[io->kind].buf;

	invalidate_kernel_vmap_range(buf, RAFTBLK_HISTORY_IO_BYTES);
	raftblk_replica_history_read(&copy->replica, raftblk_now(), buf, io->status);
}

const struct raftblk_io_type raftblk_io_history_write = {
	"history_write", history_write, history_written,
};

const struct raftblk_io_type raftblk_io_history_read = {
	"history_read", history_read, history_was_read,
};
