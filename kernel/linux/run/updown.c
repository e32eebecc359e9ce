// SPDX-License-Identifier: GPL-2.0
/* Volumes: bringing them up, taking them down, finding them. */
#include <linux/blkdev.h>
#include <linux/debugfs.h>
#include <linux/delay.h>
#include <linux/idr.h>
#include <linux/module.h>
#include <linux/random.h>
#include <linux/sizes.h>
#include <linux/slab.h>
#include <linux/suspend.h>

#include "../base/extack.h"
#include "../base/queue.h"
#include "../base/task.h"
#include "../base/volume.h"
#include "../dev/blk.h"
#include "../lower/load.h"
#include "../lower/lower.h"
#include "../net/net.h"
#include "updown.h"
#include "worker.h"

#define MAX_MINOR		4096

/* What a volume takes to come up, with its shares of the reserves, but without its tables. */
#define VOLUME_BYTES		SZ_8M

/* The command that takes a volume down waits for this long, and again unless a device is silent. */
#define DOWN_PATIENCE_MS	5000
#define DOWN_TRIES		6	/* maximum number of these waits */
#define HAND_OVER_MS		2000	/* limit for handing over leadership */

/* Protects the next four variables, and RAFTBLK_VOL_UP of each volume. */
static DEFINE_MUTEX(raftblk_volumes_lock);
static LIST_HEAD(raftblk_volumes);	/* sorted by minor number */
static LIST_HEAD(raftblk_going);	/* taken down, but their lower devices are still in use */
static u32 raftblk_generation = 1;
static bool raftblk_hibernates;		/* while set, no volume comes up */

static DEFINE_IDA(raftblk_minors);	/* those in use */

/*
 * Refuse to hibernate while a volume is up.  A member that resumes from hibernation would forget
 * everything that it acknowledged after the memory image was made.  Suspend to RAM is harmless,
 * because nothing is forgotten and the clock runs on.
 */
static int hibernate_check(void)
{
	struct raftblk_volume *vol;

	mutex_lock(&raftblk_volumes_lock);
	vol = list_first_entry_or_null(&raftblk_volumes, struct raftblk_volume, link);
	if (vol)
		vol_err(vol, "cannot hibernate while the volume is up, because this member would forget what it acknowledged; run 'raftblk down %s' first\n",
			vol->super.name);
	raftblk_hibernates = !vol;
	mutex_unlock(&raftblk_volumes_lock);
	return notifier_from_errno(vol ? -EBUSY : 0);
}

static int volume_pm_event(struct notifier_block *nb, unsigned long event, void *data)
{
	switch (event) {
	case PM_HIBERNATION_PREPARE:
	case PM_RESTORE_PREPARE:
		return hibernate_check();
	case PM_POST_HIBERNATION:
	case PM_POST_RESTORE:
		mutex_lock(&raftblk_volumes_lock);
		raftblk_hibernates = false;
		mutex_unlock(&raftblk_volumes_lock);
		break;
	}
	return NOTIFY_DONE;
}

/* The hypervisor reports that the virtual machine continues from a snapshot. */
static int volume_vm_resumed(struct notifier_block *nb, unsigned long event, void *data)
{
	struct raftblk_volume *vol;

	mutex_lock(&raftblk_volumes_lock);
	list_for_each_entry(vol, &raftblk_volumes, link) {
		if (!test_bit(RAFTBLK_VOL_UP, &vol->flags))
			continue;
		set_bit(RAFTBLK_VOL_RESUMED, &vol->flags);
		raftblk_volume_kick(vol);
	}
	mutex_unlock(&raftblk_volumes_lock);
	return NOTIFY_DONE;
}

static struct notifier_block raftblk_pm_notifier = { .notifier_call = volume_pm_event };
static struct notifier_block raftblk_vm_notifier = { .notifier_call = volume_vm_resumed };

int raftblk_volume_init(void)
{
	int err;

	err = register_pm_notifier(&raftblk_pm_notifier);
	if (err)
		return err;
	err = register_random_vmfork_notifier(&raftblk_vm_notifier);
	if (err)
		unregister_pm_notifier(&raftblk_pm_notifier);
	return err;
}

/*
 * When the last opener of a volume that is down closes the disk, the block layer first drops the
 * reference to the module, and then frees the disk, which frees the volume.  So this function may
 * be called in between, and has to wait.
 */
void raftblk_volume_exit(void)
{
	unregister_random_vmfork_notifier(&raftblk_vm_notifier);
	unregister_pm_notifier(&raftblk_pm_notifier);
	raftblk_volume_wait_freed();
}

/* The table of volumes */

static int table_conflict(const struct raftblk_super *s, struct netlink_ext_ack *extack)
{
	struct raftblk_volume *vol;

	list_for_each_entry(vol, &raftblk_volumes, link) {
		if (!memcmp(vol->super.uuid, s->uuid, sizeof(s->uuid))) {
			NL_SET_ERR_MSG(extack, "a member of this volume is already up on this machine; 'raftblk status' shows it");
			return -EEXIST;
		}
		if (!strcmp(vol->super.name, s->name)) {
			NL_SET_ERR_MSG(extack, "another volume with this name is already up; take that one down first");
			return -EEXIST;
		}
	}
	return 0;
}

/* Return the place of @minor in the list: before the first higher one, or at the end. */
static struct list_head *table_place(u32 minor)
{
	struct raftblk_volume *vol;

	list_for_each_entry(vol, &raftblk_volumes, link)
		if (vol->minor > minor)
			return &vol->link;
	return &raftblk_volumes;
}

/* Return @wanted if it is free, else another minor number, or -errno if there is none. */
static int minor_alloc(u32 wanted)
{
	int minor = -ENOSPC;

	if (wanted < MAX_MINOR)
		minor = ida_alloc_range(&raftblk_minors, wanted, wanted, GFP_KERNEL);
	return minor < 0 ? ida_alloc_max(&raftblk_minors, MAX_MINOR - 1, GFP_KERNEL) : minor;
}

/* Reserve name, uuid and a minor number.  The volume cannot be found yet. */
static int table_insert(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	int minor = minor_alloc(vol->super.minor);
	int err;

	if (minor == -ENOSPC)
		NL_SET_ERR_MSG(extack, "too many volumes are up on this machine; take one down first");
	if (minor < 0)
		return minor;
	vol->minor = minor;
	mutex_lock(&raftblk_volumes_lock);
	if (raftblk_hibernates) {
		NL_SET_ERR_MSG(extack, "the machine is about to hibernate or to resume; try again afterwards");
		err = -EBUSY;
	} else {
		err = table_conflict(&vol->super, extack);
	}
	if (!err)
		list_add_tail(&vol->link, table_place(minor));
	mutex_unlock(&raftblk_volumes_lock);
	if (err)
		ida_free(&raftblk_minors, minor);
	return err;
}

static void table_set_up(struct raftblk_volume *vol, bool up)
{
	mutex_lock(&raftblk_volumes_lock);
	assign_bit(RAFTBLK_VOL_UP, &vol->flags, up);
	WRITE_ONCE(raftblk_generation, raftblk_generation + 1 ?: 1);
	mutex_unlock(&raftblk_volumes_lock);
}

/* Remove the volume from the table, so that its name and UUID can be used again. */
static void table_remove(struct raftblk_volume *vol)
{
	mutex_lock(&raftblk_volumes_lock);
	list_del_init(&vol->link);
	mutex_unlock(&raftblk_volumes_lock);
}

/* Does a volume that was taken down still wait for this device? */
static bool device_is_awaited(dev_t dev)
{
	struct raftblk_volume *vol;
	bool found = false;

	mutex_lock(&raftblk_volumes_lock);
	list_for_each_entry(vol, &raftblk_going, going)
		found |= vol->dev == dev || vol->log_dev == dev;
	mutex_unlock(&raftblk_volumes_lock);
	return found;
}

u32 raftblk_volume_generation(void)
{
	return READ_ONCE(raftblk_generation);
}

struct raftblk_volume *raftblk_volume_find(const char *name, u32 first, u32 last)
{
	struct raftblk_volume *vol, *found = NULL;

	mutex_lock(&raftblk_volumes_lock);
	list_for_each_entry(vol, &raftblk_volumes, link) {
		if (!test_bit(RAFTBLK_VOL_UP, &vol->flags) || vol->minor < first ||
		    vol->minor > last || (name && strcmp(vol->super.name, name)))
			continue;
		raftblk_volume_get(vol);
		found = vol;
		break;
	}
	mutex_unlock(&raftblk_volumes_lock);
	return found;
}

/* Bringing a volume up */

/* If @dev is busy because a volume that was taken down still waits for it, say so. */
static void tell_awaited(dev_t dev, int err, struct netlink_ext_ack *extack)
{
	if (err == -EBUSY && device_is_awaited(dev))
		NL_SET_ERR_MSG(extack, "the volume was taken down, but a disk of this member has not finished its last requests; try again later. If that does not help, check the disk");
}

/*
 * Refuse a volume for which there is no room.  Its allocations would not fail: the kernel would
 * kill programs for them, and panic when none is left.  Before the superblock is read, the sizes of
 * the tables are 0.
 */
static int volume_fits(const struct raftblk_volume *vol)
{
	const struct raftblk_super *s = &vol->super;
	u64 extents = s->vmap_start ? raftblk_vmap_nr_extents(s) : 0;
	u64 bytes = VOLUME_BYTES + (u64)s->max_entries * sizeof(*vol->slot);

	if (extents <= RAFTBLK_VMAP_EXTENTS_MAX)	/* otherwise it is refused for that */
		bytes += extents * sizeof(*vol->vmap.version);
	return raftblk_memory_allows(bytes) ? 0 : -ENOMEM;
}

static int volume_start(struct raftblk_volume *vol, void *buf, struct netlink_ext_ack *extack)
{
	int err = volume_fits(vol) ?: raftblk_lower_open(vol, extack);

	tell_awaited(vol->dev, err, extack);
	if (err)
		return err;
	/*
	 * Flush the device's cache, because everything that is read from here on counts as durable
	 * and may be acknowledged.  Data that was written before a crash of the machine may still
	 * be only in the cache, and the next power cut would lose it.
	 */
	err = blkdev_issue_flush(raftblk_lower_bdev(vol));
	if (err) {
		NL_SET_ERR_MSG(extack, "the device failed to empty its write cache; check the disk, dmesg may say more");
		return err;
	}
	err = raftblk_load_super(vol, buf, extack);
	tell_awaited(vol->log_dev, err, extack);
	err = err ?: table_insert(vol, extack) ?:
	      volume_fits(vol) ?: raftblk_payload_pool_init(&vol->pool, vol) ?:
	      raftblk_load_replica(vol, buf, extack) ?:
	      raftblk_load_restore_super(vol, buf, extack);
	if (err)
		return err;
	/* Let others reach the volume: first peers, then users. */
	err = raftblk_blk_alloc(vol, extack) ?: raftblk_net_start(vol, extack) ?:
	      raftblk_worker_start(vol) ?: raftblk_blk_add(vol, extack);
	if (err)
		return err;
	raftblk_lower_debugfs(vol);
	/*
	 * Keep the module loaded while the volume is up.  volume_down_work() drops this reference.
	 * Until here, the reference of the command that brings the volume up was enough.
	 */
	__module_get(THIS_MODULE);
	table_set_up(vol, true);
	return 0;
}

/* Undo what volume_start() has done before it failed. */
static void volume_undo(struct raftblk_volume *vol)
{
	if (vol->worker) {
		set_bit(RAFTBLK_VOL_DYING, &vol->flags);
		raftblk_worker_quiesce(vol);
		raftblk_lower_grow_stop(vol);
		raftblk_worker_stop(vol);
	}
	if (vol->net)
		raftblk_net_stop(vol);
	if (vol->disk)
		raftblk_blk_put(vol);
	if (vol->slot)
		raftblk_unload_replica(vol);
	raftblk_payload_pool_exit(&vol->pool);
	if (!list_empty(&vol->link)) {
		table_remove(vol);
		ida_free(&raftblk_minors, vol->minor);
	}
	if (vol->lower)
		raftblk_lower_close(vol);
}

int raftblk_volume_up(const struct raftblk_where *where, struct netlink_ext_ack *extack,
		      struct raftblk_volume **out)
{
	struct raftblk_volume *vol = raftblk_volume_alloc(where);
	void *buf = kmalloc(RAFTBLK_META_BYTES, GFP_KERNEL);
	int err = -ENOMEM;

	if (vol && buf) {
		/*
		 * The reference from raftblk_volume_alloc() belongs to the table.  Take another one
		 * for the caller before anybody can find the volume and take it down again.
		 */
		raftblk_volume_get(vol);
		err = volume_start(vol, buf, extack);
		if (err) {
			volume_undo(vol);
			raftblk_volume_put(vol);
		}
	}
	kfree_sensitive(buf);
	if (err == -ENOMEM && !extack->_msg)
		NL_SET_ERR_MSG(extack, "this machine has too little free memory for the volume; free some, or take another volume down, and try again");
	if (!err)
		*out = vol;
	else if (vol)
		raftblk_volume_put(vol);
	return err;
}

/* Taking a volume down */

static int hand_over_in_worker(struct raftblk_volume *vol, void *arg)
{
	return raftblk_replica_leave(&vol->replica, raftblk_now());
}

/* Release ownership and hand leadership over.  Wait for this, but at most for HAND_OVER_MS. */
static void volume_hand_over(struct raftblk_volume *vol)
{
	unsigned long until = jiffies + msecs_to_jiffies(HAND_OVER_MS);

	while (raftblk_volume_call(vol, hand_over_in_worker, NULL) > 0 &&
	       time_before(jiffies, until))
		msleep(20);
}

/*
 * Take the volume away from users and peers.  These steps make sure that nothing arrives any more:
 *
 * 1. The caller has called raftblk_blk_close_gate().  So no further open succeeds, and the device
 *    is open only if the volume is taken down by force.  The volume can no longer be found.  Tasks
 *    that found it earlier hold a reference, and get -ESHUTDOWN from step 2 on.
 * 2. raftblk_worker_quiesce(): the replica ends all requests, opens and changes, begins nothing
 *    new, and gets no more messages.  The worker still ends operations that complete, but no longer
 *    touches the connections.
 * 3. raftblk_net_stop(): no socket callback and no work item of the connections is left, so none of
 *    them kicks the worker.  No peer hears from this member any more, so another member of the
 *    volume may come up here.
 * 4. raftblk_blk_remove(): /dev/raftblkN is removed, so nobody submits requests.  The removal
 *    writes back dirty pages.  Before step 2, these writes could wait forever for a majority; now
 *    they fail.  If a task is unmounting a filesystem, the removal waits for that task, which may
 *    wait for the lower device.  Only after the removal is the minor number free.
 */
static void volume_leave(struct raftblk_volume *vol)
{
	debugfs_remove_recursive(vol->debugfs);
	volume_hand_over(vol);
	raftblk_worker_quiesce(vol);
	raftblk_net_stop(vol);
	table_remove(vol);
	raftblk_blk_remove(vol);
	ida_free(&raftblk_minors, vol->minor);
}

/*
 * Release the rest.  This waits for the lower device, which may still read and write our memory:
 *
 * 5. The work that makes room for a larger volume ends, and gives its result to the worker.
 * 6. Every request to /dev/raftblkN ends.  The worker must still run, because it ends reads that
 *    went past it to the lower device and failed there.
 * 7. When no operation on the lower device is left, the worker closes the inbox and ends.  Then
 *    none of our bios is left, and nobody touches the replica.  A late kick does no harm: the task
 *    that it wakes has ended, but its memory is kept.
 * 8. All payloads that are left belong to the replica.  Its exit drops them, so the pool can go.
 */
static void volume_end(struct raftblk_volume *vol)
{
	raftblk_lower_grow_stop(vol);
	raftblk_blk_drain(vol);
	raftblk_worker_stop(vol);
	raftblk_unload_replica(vol);
	raftblk_payload_pool_exit(&vol->pool);
	raftblk_lower_close(vol);
	raftblk_blk_put(vol);
}

static void volume_down_work(struct work_struct *work)
{
	struct raftblk_volume *vol = container_of(work, struct raftblk_volume, down);

	volume_leave(vol);
	volume_end(vol);
	mutex_lock(&raftblk_volumes_lock);
	list_del(&vol->going);
	mutex_unlock(&raftblk_volumes_lock);
	/* The module's code stays until raftblk_exit() has waited for this work. */
	module_put(THIS_MODULE);
	complete_all(&vol->gone);
	raftblk_volume_put(vol);	/* the table's reference */
}

/* Take the volume down.  Return false if this takes long and goes on in the background. */
static bool volume_stop(struct raftblk_volume *vol)
{
	int i;

	table_set_up(vol, false);
	mutex_lock(&raftblk_volumes_lock);
	list_add(&vol->going, &raftblk_going);
	mutex_unlock(&raftblk_volumes_lock);
	INIT_WORK(&vol->down, volume_down_work);
	queue_work(raftblk_wq[RAFTBLK_WQ_DOWN], &vol->down);
	for (i = 0; i < DOWN_TRIES; i++) {
		if (wait_for_completion_timeout(&vol->gone, msecs_to_jiffies(DOWN_PATIENCE_MS)))
			return true;
		if (raftblk_volume_disk_silent(vol) >= DOWN_PATIENCE_MS ||
		    raftblk_volume_log_silent(vol) >= DOWN_PATIENCE_MS)
			break;
	}
	/* The disk may seem silent only because the machine was paused.  So wait another second. */
	if (wait_for_completion_timeout(&vol->gone, HZ))
		return true;
	vol_warn(vol, "the volume is down, but %s stays in use until its last requests have ended; if that takes long, check the disk\n",
		 raftblk_volume_silent_path(vol));
	return false;
}

int raftblk_volume_down(struct raftblk_volume *vol, bool force, struct netlink_ext_ack *extack)
{
	int err = raftblk_blk_close_gate(vol, force);

	if (err == -EBUSY)
		NL_SET_ERR_MSG(extack, "the device is open; close it first, or end its I/O with errors (--force)");
	else if (err)
		NL_SET_ERR_MSG(extack, "the volume is already being taken down; wait for that");
	else if (!volume_stop(vol))
		NL_SET_ERR_MSG(extack, "the volume is down, but its disk stays in use until the last requests have ended; if that takes long, check the disk");
	return err;
}
