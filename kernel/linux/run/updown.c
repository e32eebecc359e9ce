// SPDX-License-Identifier: GPL-2.0
/* Volumes: bringing them up, and taking them down. */
#include <linux/debugfs.h>
#include <linux/delay.h>
#include <linux/module.h>

#include "../base/copy.h"
#include "../base/extack.h"
#include "../base/pool.h"
#include "../base/queue.h"
#include "../base/task.h"
#include "../dev/blk.h"
#include "../lower/lower.h"
#include "../net/net.h"
#include "move.h"
#include "updown.h"
#include "worker.h"

/* The command that takes a volume down waits for this long, and again unless a device is silent. */
#define DOWN_PATIENCE_MS	5000
#define DOWN_TRIES		6	/* maximum number of these waits */
#define HAND_OVER_MS		2000	/* limit for handing over leadership */

/* Bringing a volume up */

/* Start this machine's client of each shard.  group_undo() of the root undoes all. */
static int clients_start(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	struct raftblk_group *grp;
	u32 shard;
	int err = 0;

	for (shard = 1; !err && shard <= vol->shards; shard++) {
		grp = raftblk_client_alloc(shard);
		if (!grp)
			return -ENOMEM;
		raftblk_group_get(vol->root);
		grp->vol = vol;
		raftblk_shards_list(grp, true);
		err = raftblk_client_load_shard(grp, extack) ?: raftblk_net_start(grp, extack) ?:
		      raftblk_worker_start(grp);
		if (!err)
			raftblk_table_set_up(grp, true);
	}
	return err;
}

/* If @grp is a root, call @fn for the client of each shard. */
static void clients_do(struct raftblk_group *grp, void (*fn)(struct raftblk_group *grp))
{
	u32 i;

	for (i = 0; !grp->shard && i < grp->vol->shards; i++)
		if (grp->vol->client[i])
			fn(grp->vol->client[i]);
}

/* Keep the module loaded until group_down_work().  So far, the command's reference was enough. */
static void group_show(struct raftblk_group *grp)
{
	if (raftblk_group_is_copy(grp))
		raftblk_lower_debugfs(raftblk_copy_of(grp));
	__module_get(THIS_MODULE);
	raftblk_table_set_up(grp, true);
}

static int root_start(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	return raftblk_blk_alloc(vol, extack) ?: raftblk_net_start(vol->root, extack) ?:
	       raftblk_worker_start(vol->root);
}

/* These two let others reach a group: first peers, then users. */
static int volume_start(struct raftblk_volume *vol, struct netlink_ext_ack *extack)
{
	int err;

	vol->shards = vol->root->super.shards;
	vol->device.shards = vol->shards;
	err = root_start(vol, extack) ?: clients_start(vol, extack);
	if (!err && !raftblk_group_is_bare(vol->root))
		err = raftblk_blk_add(vol, extack);
	if (!err)
		group_show(vol->root);
	return err;
}

static int shard_start(struct raftblk_group *grp, struct netlink_ext_ack *extack)
{
	struct raftblk_volume *vol = grp->vol;
	int err = raftblk_net_start(grp, extack) ?: raftblk_worker_start(grp);

	if (err)
		return err;
	mutex_lock(&vol->admin);
	if (test_bit(RAFTBLK_GRP_DYING, &vol->root->flags)) {
		NL_SET_ERR_MSG(extack, "the volume of this shard is being taken down");
		err = -ENXIO;
	} else {
		group_show(grp);
		raftblk_shards_list(grp, true);
	}
	mutex_unlock(&vol->admin);
	/* This machine's client of the shard may have found no copy so far. */
	if (!err)
		raftblk_shards_stir(vol, grp->shard);
	return err;
}

static void client_put(struct raftblk_group *grp)
{
	raftblk_shards_list(grp, false);
	raftblk_group_put(grp);
}

/* Undo what was done to bring the group up, before that failed. */
static void group_undo(struct raftblk_group *grp)
{
	set_bit(RAFTBLK_GRP_DYING, &grp->flags);
	clients_do(grp, group_undo);
	clients_do(grp, client_put);
	if (grp->worker)
		raftblk_worker_quiesce(grp);
	if (grp->net)
		raftblk_net_stop(grp);
	grp->ops->end(grp);
	if (!grp->shard && grp->vol->disk)
		raftblk_blk_put(grp->vol);
	if (!grp->shard)
		raftblk_pool_leave(grp->vol);
	if (!list_empty(&grp->link)) {
		raftblk_table_remove(grp);
		raftblk_table_free_minor(grp);
	}
}

static int group_load(struct raftblk_group *grp, const struct raftblk_where *where,
		      struct netlink_ext_ack *extack)
{
	if (where->ticket)
		return raftblk_client_load_root(grp, where->ticket, extack);
	if (where->borrowed)
		return raftblk_client_load_borrowed(grp, where->borrowed, extack);
	return raftblk_copy_load(grp, extack);
}

int raftblk_volume_up(const struct raftblk_where *where, struct netlink_ext_ack *extack,
		      struct raftblk_group **out)
{
	struct raftblk_group *grp = where->path ? raftblk_copy_alloc(where) :
						  raftblk_client_alloc(0);
	int err = -ENOMEM;

	if (grp) {
		/*
		 * The first reference belongs to the table.  Take another one for the caller before
		 * anybody can find the group and take it down again.
		 */
		raftblk_group_get(grp);
		err = group_load(grp, where, extack);
		if (!err)
			err = grp->shard ? shard_start(grp, extack) :
					   volume_start(grp->vol, extack);
		if (err) {
			group_undo(grp);
			raftblk_group_put(grp);
			raftblk_group_put(grp);
		}
	}
	if (err == -ENOMEM && !extack->_msg)
		NL_SET_ERR_MSG(extack, "this machine has too little free memory for the volume; free some, or take another volume down, and try again");
	if (!err)
		*out = grp;
	return err;
}

void raftblk_heir_drop(struct raftblk_group *client)
{
	group_undo(client);
	raftblk_group_put(client);
}

struct raftblk_group *raftblk_heir_start(const struct raftblk_borrowed *b)
{
	struct raftblk_group *client = raftblk_client_alloc(0);
	struct netlink_ext_ack unread = { };
	int err;

	if (!client)
		return ERR_PTR(-ENOMEM);
	set_bit(RAFTBLK_GRP_BARE, &client->flags);
	err = raftblk_client_load_borrowed(client, b, &unread) ?: root_start(client->vol, &unread);
	if (err)
		raftblk_heir_drop(client);
	return err ? ERR_PTR(err) : client;
}

int raftblk_volume_attach(struct raftblk_group *grp, struct netlink_ext_ack *extack)
{
	struct raftblk_volume *vol = grp->vol;
	int err = 0;

	/* group_stop_all() waits for this, so the disk is either added and removed, or neither. */
	mutex_lock(&vol->admin);
	if (test_bit(RAFTBLK_GRP_DYING, &grp->flags)) {
		NL_SET_ERR_MSG(extack, "the copy is being taken down");
		err = -ENODEV;
	} else if (grp->vol->heir) {
		NL_SET_ERR_MSG(extack, "this copy has stopped or is leaving, so it cannot get a device");
		err = -ESTALE;
	} else if (raftblk_group_is_bare(grp)) {
		err = raftblk_table_take_name(grp, extack) ?: raftblk_blk_add(vol, extack);
		if (err)
			set_bit(RAFTBLK_GRP_BARE, &grp->flags);
		raftblk_group_kick(grp);	/* the device may have to move at once */
	}
	mutex_unlock(&vol->admin);
	return err;
}

/* Taking a volume down */

static int hand_over_in_worker(struct raftblk_group *grp, void *arg)
{
	return raftblk_node_call(grp->ini, leave, raftblk_now());
}

/* Release ownership and hand leadership over.  Wait for this, but at most for HAND_OVER_MS. */
static void group_hand_over(struct raftblk_group *grp)
{
	unsigned long until = jiffies + msecs_to_jiffies(HAND_OVER_MS);

	while (raftblk_group_call(grp, hand_over_in_worker, NULL) > 0 &&
	       time_before(jiffies, until))
		msleep(20);
}

/*
 * Take the group away from users and peers.  These steps make sure that nothing arrives any more:
 *
 * 1. The caller has called raftblk_blk_close_gate().  So no further open succeeds, and the device
 *    is open only if the volume is taken down by force.  The volume can no longer be found.  Tasks
 *    that found it earlier hold a reference, and get -ESHUTDOWN from step 2 on.
 * 2. raftblk_worker_quiesce(): the replica ends all requests, opens and changes, begins nothing
 *    new but its last vote, and gets no more messages.  The worker still ends operations that
 *    complete, but no longer touches the connections.
 * 3. raftblk_net_stop(): no socket callback and no work item of the connections is left, so none of
 *    them kicks the worker.  No peer hears from this member any more, so another member of the
 *    volume may come up here.
 * 4. raftblk_blk_remove(): /dev/raftblkN is removed, so nobody submits requests.  The removal
 *    writes back dirty pages.  Before step 2, these writes could wait forever for a majority; now
 *    they fail.  If a task is unmounting a filesystem, the removal waits for that task, which may
 *    wait for the lower device.  Only after the removal is the minor number free.
 */
static void group_leave(struct raftblk_group *grp)
{
	if (raftblk_group_is_copy(grp))
		debugfs_remove_recursive(raftblk_copy_of(grp)->debugfs);
	if (raftblk_group_is_copy(grp) || !grp->shard)
		group_hand_over(grp);
	clients_do(grp, group_leave);
	raftblk_worker_quiesce(grp);
	raftblk_net_stop(grp);
	raftblk_table_remove(grp);
	if (!grp->shard) {
		raftblk_pool_leave(grp->vol);
		raftblk_blk_remove(grp->vol);
	}
	raftblk_table_free_minor(grp);
}

static void group_end(struct raftblk_group *grp)
{
	grp->ops->end(grp);
}

/*
 * Release the rest.  First, every request to /dev/raftblkN ends.  The worker must still run for
 * that, because it ends reads that went past it to the lower device and failed there.
 */
static void volume_end(struct raftblk_volume *vol)
{
	raftblk_blk_drain(vol);
	clients_do(vol->root, group_end);
	clients_do(vol->root, client_put);
	group_end(vol->root);
	raftblk_move_end(vol);
	raftblk_blk_put(vol);
}

static void group_down_work(struct work_struct *work)
{
	struct raftblk_group *grp = container_of(work, struct raftblk_group, down);

	group_leave(grp);
	if (grp->shard)
		group_end(grp);
	else
		volume_end(grp->vol);
	raftblk_table_set_going(grp, false);
	/* The module's code stays until raftblk_exit() has waited for this work. */
	module_put(THIS_MODULE);
	complete_all(&grp->gone);
	raftblk_group_put(grp);	/* the table's reference */
}

/* Begin to take the group down.  The caller has set RAFTBLK_GRP_DYING. */
static void group_stop(struct raftblk_group *grp)
{
	if (grp->shard)
		raftblk_shards_list(grp, false);
	raftblk_table_set_up(grp, false);
	raftblk_table_set_going(grp, true);
	INIT_WORK(&grp->down, group_down_work);
	queue_work(raftblk_wq[RAFTBLK_WQ_DOWN], &grp->down);
}

/* Wait until the group is down.  Return false if this takes long and goes on in the background. */
static bool group_wait(struct raftblk_group *grp)
{
	struct raftblk_silence silence;
	int i;

	for (i = 0; i < DOWN_TRIES; i++) {
		if (wait_for_completion_timeout(&grp->gone, msecs_to_jiffies(DOWN_PATIENCE_MS)))
			return true;
		silence = grp->ops->silence(grp);
		if (max(silence.disk_ms, silence.log_ms) >= DOWN_PATIENCE_MS)
			break;
	}
	/* The disk may seem silent only because the machine was paused.  So wait another second. */
	if (wait_for_completion_timeout(&grp->gone, HZ))
		return true;
	grp_warn(grp, "the volume is down, but %s stays in use until its last requests have ended; if that takes long, check the disk\n",
		 grp->ops->silence(grp).path);
	return false;
}

/* Take the group down, and a root's copies at the same time.  Return as group_wait(). */
static bool group_stop_all(struct raftblk_group *grp)
{
	struct raftblk_group *copy[RAFTBLK_MAX_SHARDS];
	u32 i, nr = grp->shard ? 0 : grp->vol->shards;
	bool down;

	mutex_lock(&grp->vol->admin);
	for (i = 0; i < nr; i++)
		copy[i] = raftblk_shards_find(grp->vol, i + 1, false);
	mutex_unlock(&grp->vol->admin);
	for (i = 0; i < nr; i++)
		if (copy[i] && !test_and_set_bit(RAFTBLK_GRP_DYING, &copy[i]->flags))
			group_stop(copy[i]);
	group_stop(grp);
	down = group_wait(grp);
	for (i = 0; i < nr; i++) {
		if (!copy[i])
			continue;
		down = down && group_wait(copy[i]);
		raftblk_group_put(copy[i]);
	}
	return down;
}

/* Set RAFTBLK_GRP_DYING.  Return as raftblk_volume_down(). */
static int group_doom(struct raftblk_group *grp, struct raftblk_volume *vol, bool force)
{
	int err;

	if (grp->shard)
		return test_and_set_bit(RAFTBLK_GRP_DYING, &grp->flags) ? -ENODEV : 0;
	if (!raftblk_super_is_pool(&grp->super))
		return raftblk_blk_close_gate(vol, force);
	mutex_lock(&vol->admin);
	err = raftblk_pool_is_used(vol) ? -ENOTEMPTY : raftblk_blk_close_gate(vol, force);
	mutex_unlock(&vol->admin);
	return err;
}

int raftblk_volume_down(struct raftblk_group *grp, bool force, struct netlink_ext_ack *extack)
{
	/* If the device moves meanwhile, this takes its client down. */
	struct raftblk_volume *vol = READ_ONCE(grp->vol);
	int err = group_doom(grp, vol, force);

	if (err == -ENOTEMPTY)
		NL_SET_ERR_MSG(extack, "volumes of this pool are up on this machine; take them down first");
	else if (err == -EBUSY)
		NL_SET_ERR_MSG(extack, "the device is open; close it first, or end its I/O with errors (--force)");
	else if (err)
		NL_SET_ERR_MSG(extack, "the volume is already being taken down; wait for that");
	else if (!group_stop_all(grp->shard ? grp : vol->root))
		NL_SET_ERR_MSG(extack, "the volume is down, but its disk stays in use until the last requests have ended; if that takes long, check the disk");
	return err;
}
