// SPDX-License-Identifier: GPL-2.0
/* The lower device and the log device: opening them, operations, metadata slots, flush. */
#include <linux/blk-mq.h>
#include <linux/debugfs.h>
#include <linux/slab.h>
#include <linux/vmalloc.h>

#include "lower_internal.h"

/* Operations */

void raftblk_io_begin(struct raftblk_lower *lower, struct raftblk_io *io,
		      enum raftblk_action_type kind)
{
	bool log = kind == RAFTBLK_ACT_LOG_WRITE || kind == RAFTBLK_ACT_LOG_READ;

	io->vol = lower->vol;
	io->dev = log ? lower->log_dev : &lower->main;
	io->kind = kind;
	io->status = 0;
	io->flush_after = false;
	io->flushing = false;
	io->then = NULL;
	atomic_set(&io->bios, 1);
	if (!io->dev->inflight++)
		WRITE_ONCE(*io->dev->waits, jiffies ?: 1);
}

bool raftblk_io_admit(struct raftblk_lower *lower, struct raftblk_io *io)
{
	if (likely(!atomic_read(&lower->inject[io->kind])))
		return true;
	if (atomic_dec_if_positive(&lower->inject[io->kind]) < 0)
		return true;
	raftblk_io_fail(io, -EIO);
	return false;
}

void raftblk_io_fail(struct raftblk_io *io, int err)
{
	cmpxchg(&io->status, 0, err);
}

/*
 * After llist_add() the worker may end the operation.  If it was the last one of a volume that is
 * going down, the volume may then be released.  But its memory is freed through RCU, so the kick
 * can still use it.
 */
void raftblk_io_hand_over(struct raftblk_io *io)
{
	struct raftblk_volume *vol = io->vol;
	/*
	 * The worker itself gets here if the device completes I/O during submission.  Then no kick
	 * is needed, because the worker looks at the list before it sleeps.
	 */
	bool kick = !in_task() || current != READ_ONCE(vol->worker);

	rcu_read_lock();
	if (llist_add(&io->node, &vol->ended) && kick)
		raftblk_volume_kick(vol);
	rcu_read_unlock();
}

/*
 * Called for each bio that has ended, and once after submission.  The last call passes the
 * operation to its work @then, or to the worker.
 */
void raftblk_io_end(struct raftblk_io *io)
{
	if (!atomic_dec_and_test(&io->bios))
		return;
	if (io->then)
		queue_work(raftblk_wq[RAFTBLK_WQ_LOWER], io->then);
	else
		raftblk_io_hand_over(io);
}

static void submit_flush(struct raftblk_io *io)
{
	raftblk_range_submit(io, REQ_OP_WRITE | REQ_PREFLUSH, 0, 0);
}

/* Metadata slots */

/*
 * Always write the whole 4 KiB block of the slot.  A device with 4 KiB sectors cannot write less,
 * or has to read the block first.
 */
static void vote_write(struct raftblk_volume *vol, const struct raftblk_action *act)
{
	struct raftblk_meta_io *m = &vol->lower->meta[act->type];

	vol->count[RAFTBLK_A_STATS_VOTES]++;
	memset(m->buf, 0, RAFTBLK_META_BYTES);
	raftblk_vote_encode(&act->vote, vol->super.uuid, m->buf);
	raftblk_io_begin(vol->lower, &m->io, act->type);
	raftblk_buf_submit(&m->io, raftblk_stable_opf(&m->io, RAFTBLK_META_BYTES, 1),
			   RAFTBLK_VOTE_SECTOR(act->vote.generation), m->buf, RAFTBLK_META_BYTES);
}

static void add_sections(struct raftblk_bio_chain *c, void *buf, const struct raftblk_ckpt *ckpt)
{
	u32 at, bytes = raftblk_ckpt_list_bytes(ckpt);

	memcpy(buf, ckpt->applied.sections.list, bytes);
	flush_kernel_vmap_range(buf, bytes);
	raftblk_chain_seek(c, RAFTBLK_SECTIONS_SECTOR(ckpt->generation));
	for (at = 0; at < bytes; at += RAFTBLK_META_BYTES)
		raftblk_chain_add(c, vmalloc_to_page(buf + at), offset_in_page(buf + at),
				  RAFTBLK_META_BYTES);
}

/* The checkpoint has the CRC of its sections, so the two may reach the disk in any order. */
static void ckpt_write(struct raftblk_volume *vol, const struct raftblk_action *act)
{
	struct raftblk_lower *lower = vol->lower;
	struct raftblk_meta_io *m = &lower->meta[act->type];
	u32 list_bytes = raftblk_ckpt_list_bytes(act->ckpt);
	struct raftblk_bio_chain c = {
		.io = &m->io,
		.sector = RAFTBLK_CKPT_SECTOR(act->ckpt->generation),
		.vecs = 1 + list_bytes / RAFTBLK_META_BYTES,
	};

	vol->count[RAFTBLK_A_STATS_CHECKPOINTS]++;
	raftblk_ckpt_encode(act->ckpt, vol->super.uuid, m->buf);
	raftblk_io_begin(lower, &m->io, act->type);
	c.opf = raftblk_stable_opf(&m->io, RAFTBLK_META_BYTES, list_bytes ? U32_MAX : 1);
	if (raftblk_io_admit(lower, &m->io)) {
		raftblk_chain_add(&c, virt_to_page(m->buf), offset_in_page(m->buf),
				  RAFTBLK_META_BYTES);
		add_sections(&c, lower->sections, act->ckpt);
		raftblk_chain_submit(&c);
	}
	raftblk_io_end(&m->io);
}

static void flush(struct raftblk_volume *vol, const struct raftblk_action *act)
{
	struct raftblk_lower *lower = vol->lower;
	struct raftblk_io *io = &lower->meta[act->type].io;

	vol->count[RAFTBLK_A_STATS_FLUSHES]++;
	raftblk_io_begin(lower, io, act->type);
	if (raftblk_io_admit(lower, io))
		submit_flush(io);
	raftblk_io_end(io);
}

/* Ends of operations */

static void vote_ended(struct raftblk_volume *vol, struct raftblk_io *io)
{
	raftblk_replica_vote_written(&vol->replica, raftblk_now(), io->status);
}

static void ckpt_ended(struct raftblk_volume *vol, struct raftblk_io *io)
{
	raftblk_replica_ckpt_written(&vol->replica, raftblk_now(), io->status);
}

static void flush_ended(struct raftblk_volume *vol, struct raftblk_io *io)
{
	raftblk_replica_flushed(&vol->replica, raftblk_now(), io->status);
}

static const struct raftblk_io_type io_vote = { "vote", vote_write, vote_ended };
static const struct raftblk_io_type io_ckpt = { "ckpt", ckpt_write, ckpt_ended };
static const struct raftblk_io_type io_flush = { "flush", flush, flush_ended };

const struct raftblk_io_type *const raftblk_io_type[RAFTBLK_ACTION_TYPES] = {
	[RAFTBLK_ACT_LOG_WRITE] = &raftblk_io_log_write,
	[RAFTBLK_ACT_LOG_READ] = &raftblk_io_log_read,
	[RAFTBLK_ACT_VOTE_WRITE] = &io_vote,
	[RAFTBLK_ACT_CKPT_WRITE] = &io_ckpt,
	[RAFTBLK_ACT_APPLY] = &raftblk_io_apply,
	[RAFTBLK_ACT_FLUSH] = &io_flush,
	[RAFTBLK_ACT_READ] = &raftblk_io_read,
	[RAFTBLK_ACT_VMAP_WRITE] = &raftblk_io_vmap,
	[RAFTBLK_ACT_CHUNK_READ] = &raftblk_io_chunk_read,
	[RAFTBLK_ACT_CHUNK_WRITE] = &raftblk_io_chunk_write,
	[RAFTBLK_ACT_CHUNK_SERVE] = &raftblk_io_chunk_serve,
	[RAFTBLK_ACT_CHUNK_HASH] = &raftblk_io_chunk_hash,
	[RAFTBLK_ACT_REPAIR_LOOK] = &raftblk_io_repair_look,
	[RAFTBLK_ACT_REPAIR_WRITE] = &raftblk_io_repair_write,
	[RAFTBLK_ACT_MARK] = &raftblk_io_mark,
};

void raftblk_lower_ended(struct raftblk_volume *vol, struct raftblk_io *io)
{
	const struct raftblk_io_type *type = raftblk_io_type[io->kind];
	struct raftblk_lower *lower = vol->lower;

	WRITE_ONCE(*io->dev->waits, jiffies ?: 1);
	if (io->flush_after && !io->status) {
		io->flush_after = false;
		io->flushing = true;
		atomic_set(&io->bios, 1);
		submit_flush(io);
		raftblk_io_end(io);
		return;
	}
	if (type->goes_on && type->goes_on(vol, io)) {
		raftblk_replica_disk_moves(&vol->replica, raftblk_now());
		return;
	}
	if (!--io->dev->inflight)
		WRITE_ONCE(*io->dev->waits, 0);
	if (io->status) {
		vol->log_failed = io->dev == &lower->apart;
		vol_err_ratelimited(vol, "%s on %s failed: error %d; check the disk\n",
				    type->name, io->dev->path, -io->status);
	}
	type->ended(vol, io);
}

u32 raftblk_lower_inflight(struct raftblk_volume *vol)
{
	return vol->lower->main.inflight + vol->lower->apart.inflight;
}

/* Synchronous I/O, not for the worker */

static int rw_sync(struct block_device *bdev, blk_opf_t opf, u64 sector, u8 *buf, u32 bytes)
{
	while (bytes) {
		u32 n = min_t(u32, bytes, RAFTBLK_PAYLOAD_MAX_BYTES);
		u32 nr_vecs = bio_max_segs(DIV_ROUND_UP(n, PAGE_SIZE) + 1);
		struct bio *bio = bio_alloc(bdev, nr_vecs, opf, GFP_KERNEL);
		u32 done = 0;
		int err;

		bio->bi_iter.bi_sector = sector;
		while (done < n) {
			u8 *p = buf + done;
			u32 len = min_t(u32, n - done, PAGE_SIZE - offset_in_page(p));
			struct page *page = is_vmalloc_addr(p) ? vmalloc_to_page(p) :
								 virt_to_page(p);

			if (bio_add_page(bio, page, len, offset_in_page(p)) != len)
				break;
			done += len;
		}
		if (is_vmalloc_addr(buf))
			flush_kernel_vmap_range(buf, done);
		err = submit_bio_wait(bio);
		bio_put(bio);
		if (err)
			return err;
		if (is_vmalloc_addr(buf))
			invalidate_kernel_vmap_range(buf, done);
		buf += done;
		sector += done >> SECTOR_SHIFT;
		bytes -= done;
	}
	return 0;
}

int raftblk_lower_read_sync(struct block_device *bdev, u64 sector, void *buf, u32 bytes)
{
	return rw_sync(bdev, REQ_OP_READ | REQ_SYNC, sector, buf, bytes);
}

int raftblk_lower_write_sync(struct block_device *bdev, u64 sector, void *buf, u32 bytes)
{
	return rw_sync(bdev, REQ_OP_WRITE | REQ_SYNC | REQ_FUA, sector, buf, bytes);
}

/* Open and close */

static int lower_alloc(struct raftblk_lower *lower)
{
	void **buf = lower->buf;
	int i;

	static_assert(RAFTBLK_RECORD_HEADER_MAX <= RAFTBLK_META_BYTES);
	static_assert(RAFTBLK_BLOCK_SECTORS << SECTOR_SHIFT <= RAFTBLK_META_BYTES);
	raftblk_grow_init(lower);
	mutex_init(&lower->super_lock);
	lower->sections = vmalloc(RAFTBLK_SECTIONS_BYTES);
	if (!lower->sections)
		return -ENOMEM;
	for (i = 0; i < ARRAY_SIZE(lower->buf); i++) {
		lower->buf[i] = kzalloc(RAFTBLK_META_BYTES, GFP_KERNEL);
		if (!lower->buf[i])
			return -ENOMEM;
	}
	lower->meta[RAFTBLK_ACT_VOTE_WRITE].buf = *buf++;
	lower->meta[RAFTBLK_ACT_CKPT_WRITE].buf = *buf++;
	lower->mark.buf = *buf++;
	for (i = 0; i < RAFTBLK_LOG_WRITES; i++)
		lower->log[i].header = *buf++;
	for (i = 0; i < RAFTBLK_REPAIR_LOOKS; i++)
		lower->repair[i].buf = *buf++;
	for (i = 0; i < RAFTBLK_VMAP_WRITES; i++) {
		lower->map[i].buf = *buf++;
		llist_add(&lower->map[i].io.node, &lower->map_free);
	}
	for (i = 0; i < RAFTBLK_LOAD_DEPTH; i++)
		llist_add(&lower->load[i].io.node, &lower->load_free);
	for (i = 0; i < RAFTBLK_APPLY_DEPTH; i++)
		llist_add(&lower->apply[i].io.node, &lower->apply_free);
	return raftblk_bios_init(lower);
}

/* Allocate lower->look if the device needs it, see struct raftblk_lower. */
static int look_alloc(struct raftblk_lower *lower)
{
	u32 i;

	if (!lower->vol->thin && !bdev_write_zeroes_sectors(lower->main.bdev) &&
	    !bdev_max_discard_sectors(lower->main.bdev))
		return 0;
	for (i = 0; i < RAFTBLK_LOOK_PAGES; i++) {
		lower->look[i] = alloc_page(GFP_KERNEL);
		if (!lower->look[i])
			return -ENOMEM;
	}
	return 0;
}

/* Also works if lower_alloc() failed halfway, because what it has not set is zero. */
static void lower_free(struct raftblk_lower *lower)
{
	int i;

	raftblk_bios_exit(lower);
	vfree(lower->sections);
	for (i = 0; i < ARRAY_SIZE(lower->buf); i++)
		kfree(lower->buf[i]);
	for (i = 0; i < RAFTBLK_LOOK_PAGES && lower->look[i]; i++)
		__free_page(lower->look[i]);
	kvfree(lower);
}

static const char *open_error(int err)
{
	switch (err) {
	case -EBUSY:
		return "the device is in use: it is mounted, part of another device, or open in a program; 'lsblk' and 'fuser -v' show by what";
	case -EACCES:
	case -EPERM:
	case -EROFS:
		return "the device cannot be opened for writing; check that it is not read-only";
	case -ENXIO:
	case -ENODEV:
		return "the device node exists, but the device does not; check that it is connected";
	default:
		return "the device cannot be opened; dmesg may say more";
	}
}

/* Open a device exclusively.  If that fails, @error turns the -errno into a message. */
static int dev_open(struct raftblk_volume *vol, struct raftblk_lower_dev *d, dev_t dev,
		    const char *(*error)(int err), struct netlink_ext_ack *extack)
{
	int err;

	d->submitter = alloc_ordered_workqueue("raftblk-submit", WQ_HIGHPRI | WQ_MEM_RECLAIM);
	if (!d->submitter)
		return -ENOMEM;
	err = compat_bdev_open(&d->handle, dev, vol);
	if (!err && bdev_read_only(d->handle.bdev)) {
		compat_bdev_close(&d->handle);
		err = -EACCES;
	}
	if (err) {
		destroy_workqueue(d->submitter);
		raftblk_extack(extack, error(err));
		return err;
	}
	d->bdev = d->handle.bdev;
	d->fua = !bdev_write_cache(d->bdev) || bdev_fua(d->bdev);
	d->prompt = queue_is_mq(bdev_get_queue(d->bdev)) &&
		    !(bdev_get_queue(d->bdev)->tag_set->flags & BLK_MQ_F_BLOCKING);
	return 0;
}

static void dev_close(struct raftblk_lower_dev *d)
{
	destroy_workqueue(d->submitter);
	compat_bdev_close(&d->handle);
}

int raftblk_lower_open(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	struct raftblk_lower *lower = kvzalloc(sizeof(*lower), GFP_KERNEL);
	int err;

	if (!lower)
		return -ENOMEM;
	lower->vol = vol;
	err = lower_alloc(lower);
	if (err)
		goto err_free;
	lower->main.path = vol->path;
	lower->main.waits = &vol->disk_waits;
	lower->log_dev = &lower->main;
	err = dev_open(vol, &lower->main, vol->dev, open_error, extack);
	if (err)
		goto err_free;
	err = look_alloc(lower);
	if (err)
		goto err_close;
	vol->lower = lower;
	return 0;

err_close:
	dev_close(&lower->main);
err_free:
	lower_free(lower);
	return err;
}

static const char *open_log_error(int err)
{
	return err == -EBUSY ? "the log device is in use: it is mounted, part of another device, or open in a program; 'lsblk' and 'fuser -v' show by what" :
			       "the log device cannot be opened for writing; check that it is connected and not read-only";
}

int raftblk_lower_open_log(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	struct raftblk_lower *lower = vol->lower;
	int err;

	lower->apart.path = vol->log_path;
	lower->apart.waits = &vol->log_waits;
	err = dev_open(vol, &lower->apart, vol->log_dev, open_log_error, extack);
	if (err)
		return err;
	lower->log_dev = &lower->apart;
	err = blkdev_issue_flush(lower->apart.bdev);	/* see volume_start() */
	if (err)
		raftblk_extack(extack, "the log device failed to empty its write cache; check the disk, dmesg may say more");
	return err;
}

void raftblk_lower_close(struct raftblk_volume *vol)
{
	struct raftblk_lower *lower = vol->lower;

	vol->lower = NULL;
	WARN_ON_ONCE(lower->main.inflight || lower->apart.inflight);
	if (lower->log_dev == &lower->apart)
		dev_close(&lower->apart);
	dev_close(&lower->main);
	lower_free(lower);
}

bool raftblk_lower_discards(struct raftblk_volume *vol)
{
	return bdev_write_zeroes_sectors(vol->lower->main.bdev) || vol->thin;
}

struct block_device *raftblk_lower_log_bdev(struct raftblk_volume *vol)
{
	return vol->lower->log_dev->bdev;
}

void raftblk_lower_debugfs(struct raftblk_volume *vol)
{
	struct raftblk_lower *lower = vol->lower;
	struct dentry *dir;
	int i;

	vol->debugfs = debugfs_create_dir(vol->super.name, raftblk_debugfs);
	debugfs_create_u64("direct_reads", 0400, vol->debugfs, (u64 *)&vol->direct_reads.counter);
	dir = debugfs_create_dir("inject", vol->debugfs);
	for (i = 0; i < RAFTBLK_ACTION_TYPES; i++)
		if (raftblk_io_type[i])
			debugfs_create_atomic_t(raftblk_io_type[i]->name, 0600, dir,
						&lower->inject[i]);
	debugfs_create_atomic_t("no_memory", 0600, dir, &lower->inject_no_memory);
}

bool raftblk_io_try(struct raftblk_volume *vol, struct raftblk_io *io,
		    enum raftblk_action_type kind)
{
	io->kind = kind;
	if (raftblk_io_type[kind]->begin(vol, io))
		return true;
	atomic_set(&vol->pool.starved, 1);
	llist_add(&io->node, &vol->lower->starved);
	return false;
}

void raftblk_lower_retry(struct raftblk_volume *vol)
{
	struct llist_node *oldest = llist_reverse_order(llist_del_all(&vol->lower->starved));
	struct raftblk_io *io, *next;
	bool wait = false;

	llist_for_each_entry_safe(io, next, oldest, node) {
		/* Small log reads must not take the memory that an older, large one waits for. */
		if (wait && io->kind == RAFTBLK_ACT_LOG_READ)
			llist_add(&io->node, &vol->lower->starved);
		else if (!raftblk_io_try(vol, io, io->kind))
			wait |= io->kind == RAFTBLK_ACT_LOG_READ;
	}
}

void raftblk_lower_give_up(struct raftblk_volume *vol)
{
	struct raftblk_io *io, *next;

	llist_for_each_entry_safe(io, next, llist_del_all(&vol->lower->starved), node) {
		io->status = -ESHUTDOWN;
		raftblk_io_type[io->kind]->ended(vol, io);
	}
}
