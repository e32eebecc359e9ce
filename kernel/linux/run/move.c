// SPDX-License-Identifier: GPL-2.0
/*
 * A new client comes up bare, and then swaps volumes with the copy.  So the volume keeps its disk,
 * cache and minor number, and the copy is bare.  Nothing here waits for the copy's disk.
 */
#include <linux/debugfs.h>
#include <linux/module.h>
#include <linux/sched/mm.h>

#include "../base/copy.h"
#include "../base/queue.h"
#include "../base/task.h"
#include "../dev/blk.h"
#include "../report/netlink_event.h"
#include "../report/netlink_state.h"
#include "move.h"
#include "updown.h"
#include "worker.h"

/* @vol has the device.  @bare is the volume with which @client has come up. */
struct move {
	struct raftblk_group *copy, *client;
	struct raftblk_volume *vol, *bare;
};

static void publish(struct raftblk_group *grp)
{
	raftblk_publish_state(grp);
	set_bit(RAFTBLK_GRP_ASKED, &grp->flags);
	raftblk_report_publish(grp);
}

static void swap_places(void *arg)
{
	struct move *m = arg;

	m->vol->moved_token = m->copy->ini->move.token;
	WRITE_ONCE(m->bare->root, m->copy);
	WRITE_ONCE(m->copy->vol, m->bare);
	set_bit(RAFTBLK_GRP_BARE, &m->copy->flags);
	clear_bit(RAFTBLK_GRP_BARE, &m->client->flags);
	publish(m->client);
	publish(m->copy);
}

/* The client's worker waits for this, so both initiators may be touched. */
static int in_copy_worker(struct raftblk_group *copy, void *arg)
{
	const struct raftblk_req *req;
	struct move *m = arg;

	list_for_each_entry(req, &copy->ini->read.reading, link)
		atomic_add(!req->peer, &m->vol->reads_left);
	raftblk_blk_take(copy, true);
	raftblk_client_inherit(raftblk_client_of(m->client->ini), raftblk_now(), copy->ini);
	raftblk_table_swap(copy, m->client, swap_places, m);
	return 0;
}

/*
 * Requests, opens and closes find the root and queue there within one RCU read-side section.  So
 * after the grace period, the copy has all earlier ones.  Later ones wait for this worker.
 */
static int in_client_worker(struct raftblk_group *client, void *arg)
{
	struct raftblk_state state;
	struct move *m = arg;

	raftblk_group_state(m->copy, &state);
	spin_lock_bh(&client->state_lock);
	client->state = state;
	spin_unlock_bh(&client->state_lock);
	WRITE_ONCE(client->vol, m->vol);
	smp_store_release(&m->vol->root, client);	/* pairs with raftblk_volume_root() */
	synchronize_rcu_expedited();
	return raftblk_group_call(m->copy, in_copy_worker, m);
}

/* Neither group can be taken down meanwhile: the client is not found, and the volume is locked. */
static void move_device(struct move *m)
{
	struct raftblk_copy *copy = raftblk_copy_of(m->copy);

	lockdep_assert_held(&m->vol->admin);
	/* The folder is named after the minor number. */
	debugfs_remove_recursive(copy->debugfs);
	copy->debugfs = NULL;
	/* The disk's reference to the copy becomes that of @former, and the disk gets a new one. */
	m->vol->former = m->copy;
	raftblk_payload_pool_hold(&m->copy->pool);
	raftblk_group_get(m->client);
	m->bare->heir = m->client;
	raftblk_group_get(m->client);
	__module_get(THIS_MODULE);	/* as for each group that is up */
	WARN_ON_ONCE(raftblk_group_call(m->client, in_client_worker, m));
	raftblk_worker_rename(m->client);
	raftblk_worker_rename(m->copy);
	raftblk_group_kick(m->copy);
	grp_info(m->client, "the device goes on without this machine's copy\n");
	raftblk_netlink_event(m->copy, &(struct raftblk_event){ .type = RAFTBLK_EVENT_UP });
}

static int move_try(struct raftblk_group *copy)
{
	const struct raftblk_super *s = &copy->super;
	const struct raftblk_borrowed b = {
		.pool = copy->vol->pool,
		.name = s->name,
		.uuid = s->uuid,
		.sectors = s->volume_sectors,
		.block_size = s->block_size,
	};
	struct move m = { .copy = copy, .vol = copy->vol };
	bool too_late;

	m.client = raftblk_heir_start(&b);
	if (IS_ERR(m.client))
		return PTR_ERR(m.client);
	m.bare = m.client->vol;
	mutex_lock(&m.vol->admin);
	too_late = test_bit(RAFTBLK_GRP_DYING, &copy->flags) || raftblk_group_is_bare(copy);
	if (!too_late)
		move_device(&m);
	mutex_unlock(&m.vol->admin);
	if (too_late)
		raftblk_heir_drop(m.client);
	return 0;
}

/* Reclaim must not wait for the device, because that may be waiting for this work. */
static void move_work(struct work_struct *work)
{
	struct raftblk_group *grp = &container_of(work, struct raftblk_copy, move)->grp;
	unsigned int noio = memalloc_noio_save();
	int err;

	while (!test_bit(RAFTBLK_GRP_DYING, &grp->flags) && (err = move_try(grp))) {
		grp_warn_ratelimited(grp, "I/O waits, because the device cannot go on without its copy yet: error %d; check the free memory\n",
				     -err);
		schedule_timeout_idle(HZ);
	}
	memalloc_noio_restore(noio);
	clear_bit_unlock(RAFTBLK_GRP_MOVING, &grp->flags);
	raftblk_group_put(grp);
}

void raftblk_move_begin(struct raftblk_copy *copy)
{
	struct raftblk_group *grp = &copy->grp;

	if (raftblk_group_is_bare(grp) || test_bit(RAFTBLK_GRP_DYING, &grp->flags) ||
	    test_and_set_bit_lock(RAFTBLK_GRP_MOVING, &grp->flags))
		return;
	raftblk_group_get(grp);
	INIT_WORK(&copy->move, move_work);
	queue_work(raftblk_wq[RAFTBLK_WQ_MOVE], &copy->move);
}

void raftblk_move_watch(struct raftblk_group *client)
{
	struct raftblk_copy *copy = raftblk_copy_of(client->vol->former);
	bool direct = atomic64_read(&copy->direct_begun) != atomic64_read(&copy->direct_reads);

	raftblk_move_reads_left(client->ini, raftblk_now(),
				direct || atomic_read(&client->vol->reads_left));
}

void raftblk_move_end(struct raftblk_volume *vol)
{
	if (!vol->former)
		return;
	raftblk_payload_pool_exit(&vol->former->pool);
	raftblk_group_put(vol->former);
}
