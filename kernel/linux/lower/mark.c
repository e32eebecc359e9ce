// SPDX-License-Identifier: GPL-2.0
/* Marking the superblocks with new features, so that an older module refuses the disk. */
#include <linux/sched/mm.h>

#include "load.h"
#include "lower_internal.h"

static int mark_device(struct raftblk_mark_op *m, struct raftblk_lower_dev *d)
{
	int copy;

	for (copy = 0; copy < 2; copy++)
		if (!raftblk_lower_read_sync(d->bdev, RAFTBLK_SUPER_SECTOR(copy), m->buf,
					     RAFTBLK_META_BYTES) &&
		    !raftblk_super_mark(m->buf, m->features))
			return raftblk_load_write_super(d, m->buf);
	return -EBADMSG;
}

/*
 * Mark the log device as well.  Otherwise an older module would accept it together with an older
 * copy of the member's device, and cut the log.
 */
static void mark_work(struct work_struct *work)
{
	struct raftblk_lower *lower = container_of(work, struct raftblk_lower, mark.work);
	unsigned int noio = memalloc_noio_save();
	struct raftblk_mark_op *m = &lower->mark;

	mutex_lock(&lower->super_lock);
	if (!m->io.status)
		m->io.status = mark_device(m, &lower->main);
	if (!m->io.status && lower->log_dev == &lower->apart) {
		m->io.failed = &lower->apart;
		m->io.status = mark_device(m, &lower->apart);
	}
	mutex_unlock(&lower->super_lock);
	memzero_explicit(m->buf, RAFTBLK_META_BYTES);
	memalloc_noio_restore(noio);
	raftblk_io_hand_over(&m->io);
}

static void mark_start(struct raftblk_copy *copy, const struct raftblk_action *act)
{
	struct raftblk_mark_op *m = &copy->lower->mark;

	m->features = act->features;
	INIT_WORK(&m->work, mark_work);
	raftblk_io_begin(copy->lower, &m->io, act->type);
	m->io.then = &m->work;
	raftblk_io_admit(copy->lower, &m->io);
	raftblk_io_end(&m->io);
}

static void mark_ended(struct raftblk_copy *copy, struct raftblk_io *io)
{
	raftblk_replica_marked(&copy->replica, raftblk_now(), io->status);
}

const struct raftblk_io_type raftblk_io_mark = { "mark", mark_start, mark_ended };
