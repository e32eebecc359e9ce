// SPDX-License-Identifier: GPL-2.0
/*
 * Keeps LVM's scan from hanging at a volume that waits.
 *
 * Each command of LVM reads the start of every block device.  While a volume is open for writing,
 * its reads wait as long as its writes do.  If the volume waits for a full thin pool, the lvextend
 * that would give it room would wait for the volume.
 *
 * A time limit on LVM's read is not enough.  Before a direct read, the kernel writes the dirty
 * pages of that range, such as the superblock of a mounted ext4, and that write must not fail.  So
 * LVM's open first lets a work item do the same I/O.  If that takes too long, the open fails, and
 * LVM passes over the device.  Other programs may rely on waiting, so their opens stay as they are.
 */
#include <linux/pagemap.h>
#include <linux/sched.h>
#include <linux/string.h>

#include "../base/queue.h"
#include "blk_internal.h"

#define SCAN_BYTES	SZ_128K
#define POLL		(HZ / 10)

/* What follows "lv", "vg" or "pv" in the name of a command.  Other programs begin like that too. */
static const char *const verbs[] = {
	"cfgbackup", "cfgrestore", "change", "ck", "convert", "create", "display", "export",
	"extend", "import", "importclone", "importdevices", "m", "m.static", "mdevices",
	"mdiskscan", "merge", "mknodes", "move", "reduce", "remove", "rename", "resize", "s",
	"scan", "split",
};

/* A driver does not see the flags of an open, so only the name tells.  dmeventd runs lvextend. */
static bool is_lvm(const char *name)
{
	if (str_has_prefix(name, "lv") || str_has_prefix(name, "vg") || str_has_prefix(name, "pv"))
		return match_string(verbs, ARRAY_SIZE(verbs), name + 2) >= 0;
	return !strcmp(name, "dmeventd");
}

/* Errors do not matter, because LVM would get them as quickly. */
static void trial_work(struct work_struct *work)
{
	struct raftblk_gendisk *d = container_of(work, struct raftblk_gendisk, trial.work);
	struct page *page = alloc_page(GFP_KERNEL);
	struct bio_vec vec;
	struct bio bio;

	filemap_write_and_wait_range(compat_bdev_mapping(d->gd->part0), 0, SCAN_BYTES - 1);
	if (page) {
		bio_init(&bio, d->gd->part0, &vec, 1, REQ_OP_READ);
		__bio_add_page(&bio, page, bdev_logical_block_size(d->gd->part0), 0);
		submit_bio_wait(&bio);
		bio_uninit(&bio);
		__free_page(page);
	}
	complete_all(&d->trial.done);
}

/*
 * LVM opens one device after the other, and each one several times.  So neither time counts from
 * this open.  A volume that has a leader may just be busy, and gets longer.
 */
static bool trial_is_late(struct raftblk_volume *vol)
{
	u64 limit = READ_ONCE(raftblk_reader_timeout_ms) * RAFTBLK_NSEC_PER_MSEC;
	struct raftblk_state state;
	u64 now = raftblk_now();

	raftblk_group_state(vol->root, &state);
	return limit && ((state.blind_since && now > state.blind_since + limit) ||
			 now > vol->disk->trial.since + RAFTBLK_READER_PATIENCE * limit);
}

int raftblk_scan_admit(struct raftblk_volume *vol)
{
	struct raftblk_trial *trial = &vol->disk->trial;
	char name[TASK_COMM_LEN];
	long left = 0;

	lockdep_assert_held(&vol->disk->gd->open_mutex);
	get_task_comm(name, current);
	if (!is_lvm(name))
		return 0;
	if (completion_done(&trial->done)) {
		reinit_completion(&trial->done);
		trial->since = raftblk_now();
		queue_work(raftblk_wq[RAFTBLK_WQ_SCAN], &trial->work);
	}
	while (!left && !trial_is_late(vol))
		left = wait_for_completion_killable_timeout(&trial->done, POLL);
	if (left < 0)
		return -EINTR;
	return left ? 0 : -ETIMEDOUT;
}

void raftblk_scan_init(struct raftblk_gendisk *d)
{
	INIT_WORK(&d->trial.work, trial_work);
	init_completion(&d->trial.done);
	complete_all(&d->trial.done);
}
