// SPDX-License-Identifier: GPL-2.0
/* Opening and closing the disk.  Writing needs a right from the log (rule 17). */
#include <linux/fs.h>
#include <linux/module.h>
#include <linux/pagemap.h>
#include <linux/slab.h>

#include "../base/log_id.h"
#include "blk.h"
#include "blk_internal.h"

/* Value of d->openers when the disk can no longer be opened. */
#define CLOSED		INT_MIN

static unsigned int open_timeout_ms = 10000;
module_param(open_timeout_ms, uint, 0644);
MODULE_PARM_DESC(open_timeout_ms,
		 "how long an open for writing waits for a majority and for leadership (ms)");

unsigned int raftblk_reader_timeout_ms = 5000;
module_param_named(reader_timeout_ms, raftblk_reader_timeout_ms, uint, 0644);
MODULE_PARM_DESC(reader_timeout_ms,
		 "how long reads wait for a majority while nobody here has the device open for writing (ms, 0: forever)");

/* Asking the replica */

struct ask {
	struct raftblk_wait wait;
	struct raftblk_open open;
	u32 owner_in_log;
};

void raftblk_blk_opened(struct raftblk_group *grp, struct raftblk_open *open)
{
	struct ask *ask = container_of(open, struct ask, open);
	bool granted = !open->status;

	if (raftblk_shards_opened(grp, open))
		return;
	if (open->status == -EBUSY)
		ask->owner_in_log = raftblk_log_id(grp, open->owner);
	if (!raftblk_wait_answer(&ask->wait) && granted)
		raftblk_ini_close(grp->ini, raftblk_now());
}

static void ask_task(struct raftblk_group *grp, struct raftblk_task *task, bool stopped)
{
	struct ask *ask = container_of(task, struct ask, wait.task);

	if (stopped) {
		ask->open.status = -ESHUTDOWN;
		raftblk_blk_opened(grp, &ask->open);
		return;
	}
	raftblk_node_call(grp->ini, open, raftblk_now(), &ask->open);
}

static int post_open(struct raftblk_volume *vol, struct ask *ask)
{
	int err;

	rcu_read_lock();
	err = raftblk_wait_post(raftblk_volume_root(vol), &ask->wait);
	rcu_read_unlock();
	return err;
}

/* @open of the root has succeeded or timed out.  If the shards do not follow, give it back. */
static int ask_shards(struct raftblk_volume *vol, const struct raftblk_open *open)
{
	struct raftblk_state state;
	u32 shard;
	int err;

	raftblk_group_state(vol->root, &state);
	shard = state.leader ? raftblk_shards_unheard(vol) : 0;
	err = open->status ?: raftblk_shards_claim(vol, open, &shard);
	if (err && !open->status)
		raftblk_group_post(vol->root, &vol->disk->close_task);
	if (err == -ETIMEDOUT && shard)
		grp_warn_ratelimited(vol->root, "cannot be opened for writing, because shard %u does not answer; 'raftblk status %s --shards' says why\n",
				     shard, vol->root->super.name);
	return err;
}

/*
 * Get the right to write.  Return 0, or -errno as in struct raftblk_open; -EINTR if the task was
 * killed.
 */
static int ask_ownership(struct raftblk_volume *vol, bool wary)
{
	struct ask *ask = kzalloc(sizeof(*ask), GFP_KERNEL);
	int err;

	if (!ask)
		return -ENOMEM;
	ask->wait.task.fn = ask_task;
	ask->open.wary = wary;
	ask->open.deadline = raftblk_now() + READ_ONCE(open_timeout_ms) * RAFTBLK_NSEC_PER_MSEC;
	err = post_open(vol, ask) ?: raftblk_wait_for(&ask->wait) ?: ask->open.status;
	/* Say which node has the device open, because mount only says that the device is busy. */
	if (err == -EBUSY && !raftblk_super_is_pool(&vol->root->super))
		grp_warn_ratelimited(vol->root, "cannot be opened for writing, because node %u has it open; close it there first ('raftblk status' there names the program)\n",
				     ask->owner_in_log);
	else if (err == -EPERM)
		grp_warn_ratelimited(vol->root, "cannot be opened for writing here; 'raftblk status %s' says whether this machine is fenced or removed, and whether the volume is shared\n",
				     vol->root->super.name);
	else if ((!err || err == -ETIMEDOUT) && vol->shards)
		err = ask_shards(vol, &ask->open);
	raftblk_wait_put(&ask->wait);
	return err;
}

static void close_task(struct raftblk_group *grp, struct raftblk_task *task, bool stopped)
{
	if (!stopped)
		raftblk_ini_close(grp->ini, raftblk_now());
}

static void give_back(struct raftblk_volume *vol)
{
	if (vol->shards)
		raftblk_shards_close(vol);
	rcu_read_lock();
	raftblk_group_post(raftblk_volume_root(vol), &vol->disk->close_task);
	rcu_read_unlock();
}

/* Sessions, see blk.h */

/* Has somebody opened the disk exclusively, such as a filesystem or the device mapper? */
static bool is_held(const struct raftblk_gendisk *d)
{
	return READ_ONCE(d->gd->part0->bd_holder);
}

/*
 * The disk is read-only while it is held outside a session.  So a filesystem that is mounted
 * read-only neither replays its journal, nor can it be remounted for writing.
 *
 * set_disk_ro() would send a uevent.  udev may answer that with an exclusive open, as it does for
 * btrfs, and that would never end.
 */
static void disk_protect(struct raftblk_gendisk *d, bool held)
{
	assign_bit(GD_READ_ONLY, &d->gd->state, held && !d->session);
}

static int session_begin(struct raftblk_volume *vol, bool wary)
{
	struct raftblk_gendisk *d = vol->disk;
	int err;

	/*
	 * Refuse if somebody here holds the device exclusively, for example a filesystem that is
	 * mounted read-only.  It keeps blocks that it has read, and other nodes may have written
	 * newer data since.  If the disk became writable now, the filesystem could overwrite that
	 * data with old blocks.
	 */
	if (is_held(d))
		return -EBUSY;
	err = ask_ownership(vol, wary);
	if (err)
		return err == -ESHUTDOWN ? -ENODEV : err;
	/*
	 * Readers that came before this node became the owner may have left pages in the cache that
	 * are older than what others have written.  A later write to a part of such a page would
	 * bring back the old data in the rest of it.  No page is dirty: nobody could write.
	 */
	if (invalidate_inode_pages2(compat_bdev_mapping(d->gd->part0))) {
		give_back(vol);
		return -EBUSY;
	}
	raftblk_cache_open(vol);
	WRITE_ONCE(d->session, true);
	return 0;
}

static int session_join(struct raftblk_volume *vol)
{
	struct raftblk_state state;

	raftblk_group_state(vol->root, &state);
	return raftblk_state_fails_io(&state) ? -EIO : 0;
}

/* End the session unless an opener keeps it.  @held: there is an exclusive opener. */
static void session_review(struct raftblk_volume *vol, bool held)
{
	struct raftblk_gendisk *d = vol->disk;
	struct raftblk_state state;

	if (raftblk_openers_in_doubt(&d->who, held))
		raftblk_openers_found(&d->who, raftblk_readers_count(d));
	if (!d->session || raftblk_openers_may_write(&d->who, held))
		return;
	/* The block layer does this only at the last close, but readers may remain. */
	sync_blockdev(d->gd->part0);
	raftblk_group_state(vol->root, &state);
	if (state.readers_keep && d->who.all)
		return;
	raftblk_cache_close(vol);
	invalidate_bdev(d->gd->part0);
	WRITE_ONCE(d->session, false);
	give_back(vol);
}

/* Opening and closing */

/* A keeper can neither read nor write, but has the right to write; see blk.h. */
static bool is_keeper(blk_mode_t mode)
{
	return mode & BLK_OPEN_WRITE_IOCTL;
}

static bool needs_session(blk_mode_t mode)
{
	return mode & BLK_OPEN_WRITE || is_keeper(mode);
}

/*
 * On a shared volume, a mount gets the right even if it is read-only.  A cluster filesystem writes
 * its heartbeat and replays the journals of others, or would work without the locks of its cluster.
 */
static bool wants_session(blk_mode_t mode, bool shared)
{
	return needs_session(mode) || (shared && mode & BLK_OPEN_EXCL);
}

/* In the sense of openers.h */
static bool is_writer(blk_mode_t mode)
{
	return needs_session(mode) && !(mode & BLK_OPEN_EXCL);
}

/*
 * Readers are refused too, or a backup would be empty without an error.  They get ENXIO, because
 * udev runs no rules for a disk if its own open fails with any other error than "not there".
 */
static int witness_refuse(struct raftblk_volume *vol, blk_mode_t mode)
{
	if (!needs_session(mode))
		return -ENXIO;
	grp_warn_ratelimited(vol->root, "this member is a witness and has no data; open the device on another member\n");
	return -EPERM;
}

static void disk_leave(struct raftblk_gendisk *d)
{
	if (atomic_dec_and_test(&d->openers))
		wake_up_all(&d->closed);
}

/* Somebody opens the disk.  For a writer, this may take open_timeout_ms. */
int raftblk_gendisk_open(struct gendisk *gd, blk_mode_t mode)
{
	struct raftblk_volume *vol = gd->private_data;
	struct raftblk_gendisk *d = vol->disk;
	struct raftblk_state state;
	int err = 0;

	lockdep_assert_held(&gd->open_mutex);
	raftblk_group_state(vol->root, &state);
	if (raftblk_group_is_witness(vol->root))
		return witness_refuse(vol, mode);
	if (!atomic_inc_unless_negative(&d->openers))
		return -ENODEV;
	if (test_bit(RAFTBLK_GRP_DYING, &vol->root->flags))
		err = -ENODEV;
	else if (wants_session(mode, state.shared))
		err = d->session ? session_join(vol) : session_begin(vol, is_keeper(mode));
	else if (d->session && !(mode & BLK_OPEN_EXCL))
		err = raftblk_scan_admit(vol);
	if (err) {
		disk_leave(d);
		return err;
	}
	/* Other machines may have written since the openers here have read. */
	if ((!d->session || state.shared) && !is_held(d))
		invalidate_bdev(gd->part0);
	raftblk_openers_open(&d->who, is_writer(mode));
	disk_protect(d, is_held(d) || mode & BLK_OPEN_EXCL);
	return 0;
}

/* @mode: how the disk was opened; 0: the kernel does not say */
void raftblk_disk_release(struct gendisk *gd, blk_mode_t mode)
{
	struct raftblk_volume *vol = gd->private_data;
	struct raftblk_gendisk *d = vol->disk;
	bool held = is_held(d);

	lockdep_assert_held(&gd->open_mutex);
	raftblk_openers_close(&d->who, !mode ? RAFTBLK_CLOSER_UNKNOWN :
			      is_writer(mode) ? RAFTBLK_CLOSER_WRITER : RAFTBLK_CLOSER_OTHER);
	session_review(vol, held);
	disk_protect(d, held);
	disk_leave(d);
}

/*
 * If nobody has the device open, prevent further opens and return true.  If only readers have it
 * open, first wait a second for them to close it.  Without a leader, wait longer, because their
 * reads fail only after raftblk_reader_timeout_ms.  No lock is held during the wait, because
 * another task may want to take the volume down by force.
 */
static bool nobody_has_it_open(struct raftblk_volume *vol)
{
	struct raftblk_gendisk *d = vol->disk;
	unsigned long patience = HZ;
	struct raftblk_state state;

	raftblk_group_state(vol->root, &state);
	if (!state.leader)
		patience += msecs_to_jiffies(READ_ONCE(raftblk_reader_timeout_ms));
	if (!READ_ONCE(d->session))
		wait_event_interruptible_timeout(d->closed, !atomic_read(&d->openers), patience);
	return !atomic_cmpxchg(&d->openers, 0, CLOSED);
}

int raftblk_blk_close_gate(struct raftblk_volume *vol, bool force)
{
	bool dying = test_bit(RAFTBLK_GRP_DYING, &raftblk_volume_root(vol)->flags);

	if (!force && !dying && !nobody_has_it_open(vol))
		return -EBUSY;
	/* From now on, the device does not move. */
	if (vol->pool)
		mutex_lock(&vol->admin);
	dying = test_and_set_bit(RAFTBLK_GRP_DYING, &vol->root->flags);
	if (vol->pool)
		mutex_unlock(&vol->admin);
	if (dying)
		return -ENODEV;
	raftblk_cache_down(vol);
	return 0;
}

static void disk_changed_work(struct work_struct *work)
{
	struct raftblk_gendisk *d = container_of(work, struct raftblk_gendisk, changed);
	sector_t size = get_capacity(d->gd);
	char *env[2] = { size != d->size ? "RESIZE=1" : NULL, NULL };

	d->size = size;
	/* Another machine may have written while a program here has the device open for reading. */
	if (!READ_ONCE(d->session))
		invalidate_bdev(d->gd->part0);
	kobject_uevent_env(&disk_to_dev(d->gd)->kobj, KOBJ_CHANGE, env);
}

static void disk_upgraded_work(struct work_struct *work)
{
	struct raftblk_gendisk *d = container_of(work, struct raftblk_gendisk, upgraded);

	mutex_lock(&d->gd->open_mutex);
	session_review(d->gd->private_data, is_held(d));
	mutex_unlock(&d->gd->open_mutex);
}

void raftblk_gendisk_init(struct raftblk_gendisk *d)
{
	d->size = get_capacity(d->gd);
	d->close_task.fn = close_task;
	init_waitqueue_head(&d->closed);
	INIT_WORK(&d->changed, disk_changed_work);
	INIT_WORK(&d->upgraded, disk_upgraded_work);
	raftblk_looks_init(d);
	raftblk_scan_init(d);
}
