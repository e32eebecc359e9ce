// SPDX-License-Identifier: GPL-2.0
/* Volumes: bringing them up, and taking them down. */
#include <linux/blkdev.h>
#include <linux/debugfs.h>
#include <linux/delay.h>
#include <linux/module.h>
#include <linux/sizes.h>
#include <linux/slab.h>

#include "../base/extack.h"
#include "../base/queue.h"
#include "../base/shards.h"
#include "../base/task.h"
#include "../base/volume.h"
#include "../dev/blk.h"
#include "../lower/load.h"
#include "../lower/lower.h"
#include "../net/net.h"
#include "client.h"
#include "updown.h"
#include "worker.h"

/* What a volume takes to come up, with its shares of the reserves, but without its tables. */
#define VOLUME_BYTES		SZ_8M
#define CLIENT_BYTES		SZ_2M

/* The command that takes a volume down waits for this long, and again unless a device is silent. */
#define DOWN_PATIENCE_MS	5000
#define DOWN_TRIES		6	/* maximum number of these waits */
#define HAND_OVER_MS		2000	/* limit for handing over leadership */

/* Bringing a volume up */

/* If @dev is busy because a volume that was taken down still waits for it, say so. */
static void tell_awaited(dev_t dev, int err, struct netlink_ext_ack *extack)
{
	if (err == -EBUSY && raftblk_table_awaits(dev))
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
	return raftblk_memory_allows(bytes + raftblk_places_bytes(s)) ? 0 : -ENOMEM;
}

/* The copy of a shard uses the keys and the port of its root, so that has to be up. */
static int volume_find_root(struct raftblk_volume *vol, u32 shard, struct netlink_ext_ack *extack)
{
	const struct raftblk_super *s = &vol->super;
	u8 uuid[sizeof(s->uuid)];

	if (s->shard != shard) {
		NL_SET_ERR_MSG(extack, "this is the copy of one shard, which comes up with its volume; name the volume's root device instead");
		return -EMEDIUMTYPE;
	}
	if (!shard)
		return 0;
	memcpy(uuid, s->uuid, sizeof(uuid));
	raftblk_uuid_shard(uuid, shard);
	vol->root = raftblk_volume_by_uuid(uuid);
	if (!vol->root || !vol->root->lower || vol->root->super.shards != s->shards ||
	    vol->root->super.block_size != s->block_size) {
		NL_SET_ERR_MSG(extack, "the volume of this shard is not up on this machine; bring its root device up");
		return -ENXIO;
	}
	vol->cluster = vol->root->cluster;
	vol->super.listen = vol->cluster->self->listen;
	return 0;
}

/* Two machines must not run one copy, and a copy must not count for a machine where it is not. */
static int volume_is_ours(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	const struct raftblk_config *config = vol->ini->config;
	int slot = raftblk_config_find(config, vol->super.node_id);

	if (!vol->root || slot < 0 || config->member[slot].machine == vol->root->super.node_id)
		return 0;
	NL_SET_ERR_MSG(extack, "this copy belongs to another machine of the volume; only 'raftblk rescue' can use it here");
	return -EMEDIUMTYPE;
}

static int load_member(struct raftblk_volume *vol, u32 shard, void *buf,
		       struct netlink_ext_ack *extack)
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
	return err ?: volume_find_root(vol, shard, extack) ?: raftblk_table_insert(vol, extack) ?:
	       volume_fits(vol) ?: raftblk_payload_pool_init(&vol->pool, vol) ?:
	       raftblk_load_replica(vol, buf, extack) ?: volume_is_ours(vol, extack) ?:
	       raftblk_load_restore_super(vol, buf, extack);
}

static int load_client(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	if (!raftblk_memory_allows(CLIENT_BYTES))
		return -ENOMEM;
	return raftblk_table_insert(vol, extack) ?: raftblk_payload_pool_init(&vol->pool, vol) ?:
	       raftblk_client_load(vol);
}

/* Start this machine's client of each shard.  volume_undo() of the root undoes all. */
static int clients_start(struct raftblk_volume *root, struct netlink_ext_ack *extack)
{
	struct raftblk_volume *vol;
	u32 shard;
	int err = 0;

	for (shard = 1; !err && shard <= root->super.shards; shard++) {
		vol = raftblk_volume_alloc(&(struct raftblk_where){ .shard = shard });
		if (!vol)
			return -ENOMEM;
		raftblk_volume_get(root);
		vol->root = root;
		vol->cluster = root->cluster;
		raftblk_client_of_shard(vol, shard);
		raftblk_shards_list(vol, true);
		err = load_client(vol, extack) ?: raftblk_net_start(vol, extack) ?:
		      raftblk_worker_start(vol);
		if (!err)
			raftblk_table_set_up(vol, true);
	}
	return err;
}

/* Call @fn for the client of each shard, if @root has any. */
static void clients_do(struct raftblk_volume *root, void (*fn)(struct raftblk_volume *vol))
{
	u32 i;

	for (i = 0; root->shards && i < root->super.shards; i++)
		if (root->shards->client[i])
			fn(root->shards->client[i]);
}

/* Keep the module loaded until volume_down_work().  So far, the command's reference was enough. */
static void volume_show(struct raftblk_volume *vol)
{
	if (vol->lower)
		raftblk_lower_debugfs(vol);
	__module_get(THIS_MODULE);
	raftblk_table_set_up(vol, true);
}

static int copy_show(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	struct raftblk_volume *root = vol->root;
	bool dying;

	mutex_lock(&root->shards->admin);
	dying = test_bit(RAFTBLK_VOL_DYING, &root->flags);
	if (dying) {
		NL_SET_ERR_MSG(extack, "the volume of this shard is being taken down");
	} else {
		volume_show(vol);
		raftblk_shards_list(vol, true);
	}
	mutex_unlock(&root->shards->admin);
	return dying ? -ENXIO : 0;
}

/* Let others reach the group: first peers, then users. */
static int volume_start(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	int err;

	if (vol->root)
		return raftblk_net_start(vol, extack) ?: raftblk_worker_start(vol) ?:
		       copy_show(vol, extack);
	err = raftblk_shards_alloc(vol) ?: raftblk_blk_alloc(vol, extack) ?:
	      raftblk_net_start(vol, extack) ?: raftblk_worker_start(vol) ?:
	      clients_start(vol, extack) ?: raftblk_blk_add(vol, extack);
	if (!err)
		volume_show(vol);
	return err;
}

static void client_put(struct raftblk_volume *vol)
{
	raftblk_shards_list(vol, false);
	raftblk_volume_put(vol);
}

/* Undo what was done to bring the volume up, before that failed. */
static void volume_undo(struct raftblk_volume *vol)
{
	set_bit(RAFTBLK_VOL_DYING, &vol->flags);
	clients_do(vol, volume_undo);
	clients_do(vol, client_put);
	if (vol->worker) {
		raftblk_worker_quiesce(vol);
		if (vol->lower)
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
		raftblk_table_remove(vol);
		raftblk_table_free_minor(vol);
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
		if (where->ticket)
			err = raftblk_client_take_ticket(vol, where->ticket, extack) ?:
			      load_client(vol, extack);
		else
			err = load_member(vol, where->shard, buf, extack);
		err = err ?: volume_start(vol, extack);
		if (err) {
			volume_undo(vol);
			raftblk_volume_put(vol);
		}
	}
	kfree_sensitive(buf);
	if (err == -ENOMEM && !extack->_msg)
		NL_SET_ERR_MSG(extack, "this machine has too little free memory for the volume; free some, or take another volume down, and try again");
	/* This machine's client of the shard may have found no copy so far. */
	if (!err && vol->root)
		raftblk_shards_stir(vol->root, vol->super.shard);
	if (!err)
		*out = vol;
	else if (vol)
		raftblk_volume_put(vol);
	return err;
}

/* Taking a volume down */

static int hand_over_in_worker(struct raftblk_volume *vol, void *arg)
{
	return raftblk_node_call(vol->ini, leave, raftblk_now());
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
	if (vol->lower || vol->disk)
		volume_hand_over(vol);
	clients_do(vol, volume_leave);
	raftblk_worker_quiesce(vol);
	raftblk_net_stop(vol);
	raftblk_table_remove(vol);
	if (vol->disk)
		raftblk_blk_remove(vol);
	raftblk_table_free_minor(vol);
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
	if (vol->lower)
		raftblk_lower_grow_stop(vol);
	if (vol->disk)
		raftblk_blk_drain(vol);
	clients_do(vol, volume_end);
	clients_do(vol, client_put);
	raftblk_worker_stop(vol);
	if (vol->lower)
		raftblk_unload_replica(vol);
	raftblk_payload_pool_exit(&vol->pool);
	if (vol->lower)
		raftblk_lower_close(vol);
	if (vol->disk)
		raftblk_blk_put(vol);
}

static void volume_down_work(struct work_struct *work)
{
	struct raftblk_volume *vol = container_of(work, struct raftblk_volume, down);

	volume_leave(vol);
	volume_end(vol);
	raftblk_table_set_going(vol, false);
	/* The module's code stays until raftblk_exit() has waited for this work. */
	module_put(THIS_MODULE);
	complete_all(&vol->gone);
	raftblk_volume_put(vol);	/* the table's reference */
}

/* Begin to take the volume down.  The caller has set RAFTBLK_VOL_DYING. */
static void volume_stop(struct raftblk_volume *vol)
{
	if (vol->root)
		raftblk_shards_list(vol, false);
	raftblk_table_set_up(vol, false);
	raftblk_table_set_going(vol, true);
	INIT_WORK(&vol->down, volume_down_work);
	queue_work(raftblk_wq[RAFTBLK_WQ_DOWN], &vol->down);
}

/* Wait until the volume is down.  Return false if this takes long and goes on in the background. */
static bool volume_wait(struct raftblk_volume *vol)
{
	int i;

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

/* Take the volume down, and its copies at the same time.  Return as volume_wait(). */
static bool volume_stop_all(struct raftblk_volume *vol)
{
	struct raftblk_volume *copy[RAFTBLK_MAX_SHARDS];
	u32 i, nr = vol->shards ? vol->super.shards : 0;
	bool down;

	if (vol->shards) {
		mutex_lock(&vol->shards->admin);
		for (i = 0; i < nr; i++)
			copy[i] = raftblk_shards_find(vol, i + 1, false);
		mutex_unlock(&vol->shards->admin);
	}
	for (i = 0; i < nr; i++)
		if (copy[i] && !test_and_set_bit(RAFTBLK_VOL_DYING, &copy[i]->flags))
			volume_stop(copy[i]);
	volume_stop(vol);
	down = volume_wait(vol);
	for (i = 0; i < nr; i++) {
		if (!copy[i])
			continue;
		down = down && volume_wait(copy[i]);
		raftblk_volume_put(copy[i]);
	}
	return down;
}

int raftblk_volume_down(struct raftblk_volume *vol, bool force, struct netlink_ext_ack *extack)
{
	int err = vol->disk ? raftblk_blk_close_gate(vol, force) :
		  test_and_set_bit(RAFTBLK_VOL_DYING, &vol->flags) ? -ENODEV : 0;

	if (err == -EBUSY)
		NL_SET_ERR_MSG(extack, "the device is open; close it first, or end its I/O with errors (--force)");
	else if (err)
		NL_SET_ERR_MSG(extack, "the volume is already being taken down; wait for that");
	else if (!volume_stop_all(vol))
		NL_SET_ERR_MSG(extack, "the volume is down, but its disk stays in use until the last requests have ended; if that takes long, check the disk");
	return err;
}
