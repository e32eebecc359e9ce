// SPDX-License-Identifier: GPL-2.0
/* What only a copy does: it starts from its disk, and its worker looks after disk and cache. */
#include <linux/blkdev.h>
#include <linux/sizes.h>
#include <linux/slab.h>

#include "../../compat/workqueue.h"
#include "../base/copy.h"
#include "../base/extack.h"
#include "../base/pool.h"
#include "../base/trace.h"
#include "../lower/load.h"
#include "../lower/lower.h"
#include "../net/net.h"
#include "../report/netlink_state.h"
#include "../report/publish.h"
#include "kind.h"
#include "move.h"
#include "table.h"
#include "worker.h"

/* What a copy takes to come up, with its shares of the reserves, but without its tables. */
#define COPY_BYTES		SZ_8M

/* A copy whose log has not grown for so long keeps no payloads that it has applied. */
#define IDLE_NS			(5 * RAFTBLK_NSEC_PER_SEC)
/* Nor does it if it has more than its part of what all copies may have: 1/4 of memory. */
#define CACHE_SHARE		4

/* In the worker */

static u64 test_read_due(struct raftblk_copy *copy)
{
	if (!copy->replica.disk.direct.busy || copy->testing ||
	    raftblk_group_is_stopped(&copy->grp))
		return RAFTBLK_NEVER;
	return raftblk_replica_test_read_due(&copy->replica);
}

static void watch_direct_reads(struct raftblk_copy *copy)
{
	const struct raftblk_disk_watch *w = &copy->replica.disk.direct;
	u64 ended = atomic64_read(&copy->direct_reads);
	u64 begun, now = raftblk_now();

	/* Read the number of ended reads first, so that it never exceeds that of begun ones. */
	smp_rmb();
	begun = atomic64_read(&copy->direct_begun);
	if (ended != copy->replica.disk.direct_ended)
		raftblk_replica_direct_reads_took(&copy->replica, READ_ONCE(copy->direct_ns));
	raftblk_replica_direct_reads(&copy->replica, now, begun - ended, ended);
	WRITE_ONCE(copy->reads_wait, w->busy ? w->moved_at : 0);
	if (unlikely(now >= test_read_due(copy)))
		raftblk_lower_test_read(copy);
}

/* Should the copy give up the payloads that it only keeps in case a peer needs them? */
static bool cache_is_unwanted(struct raftblk_copy *copy)
{
	const struct raftblk_log *log = &copy->replica.log;
	u64 now = copy->replica.now;
	bool grown = copy->idle_index != log->last;
	bool idle = !grown && now >= copy->idle_at;

	if (grown || idle) {
		copy->idle_index = log->last;
		copy->idle_at = now + IDLE_NS;
	}
	return log->cached_bytes &&
	       (idle || raftblk_payload_pool_borrows(&copy->grp.pool) ||
		(log->cached_bytes >> PAGE_SHIFT) * raftblk_reserve_volumes() >
		totalram_pages() / CACHE_SHARE);
}

static bool copy_round(struct raftblk_group *grp)
{
	struct raftblk_copy *copy = raftblk_copy_of(grp);
	bool more, starved;

	raftblk_worker_take_ended(grp);
	raftblk_lower_grow_look(copy);
	watch_direct_reads(copy);
	more = raftblk_worker_receive(grp);
	if (!raftblk_group_is_stopped(grp))
		raftblk_lower_retry(copy);
	/*
	 * Let small writes gather.  Each record of the log, each message and each answer costs
	 * about the same, whether it is for one write or for many.
	 */
	WRITE_ONCE(grp->gather, raftblk_replica_gather(&copy->replica));
	more |= raftblk_worker_act(grp);
	if (unlikely(raftblk_move_is_due(grp->ini)))
		raftblk_move_begin(copy);
	/* If only requests wait for memory, they can wait until entries are applied. */
	starved = atomic_read(&grp->pool.starved);
	if (unlikely(cache_is_unwanted(copy) || starved || atomic_read(&grp->pool.waiting)))
		raftblk_replica_relieve(&copy->replica, starved);
	return more;
}

static u64 copy_deadline(struct raftblk_group *grp, u64 now)
{
	struct raftblk_copy *copy = raftblk_copy_of(grp);
	struct raftblk_replica *rep = &copy->replica;
	u64 deadline = min(raftblk_replica_deadline(rep), test_read_due(copy));

	WRITE_ONCE(grp->gather, raftblk_replica_gather(rep));
	if (grp->gather || raftblk_group_is_stopped(grp))
		return deadline;
	if (rep->log.cached_bytes)
		deadline = min(deadline, copy->idle_at);
	/* Without a connection to a leader, wake up once a second for net_knock(). */
	if (!rep->ini.removed && (!rep->fault || rep->diskless) && !raftblk_net_has_leader(grp))
		deadline = min(deadline, now + RAFTBLK_NSEC_PER_SEC);
	return deadline;
}

static void copy_state(struct raftblk_group *grp, struct raftblk_state *s)
{
	const struct raftblk_replica *rep = &raftblk_copy_of(grp)->replica;
	const struct raftblk_state *old = &grp->state;

	s->role = rep->raft.role;
	s->term = rep->raft.term;
	s->leader = rep->raft.leader;
	s->proving = rep->raft.proof.index;
	s->behind = raftblk_replica_is_behind(rep);
	s->incomplete = raftblk_replica_catches_up(rep);
	s->superseded = rep->raft.recall.superseded;
	s->banned |= raftblk_ban_is_committed(rep, rep->raft.id);
	s->fault = rep->fault;
	s->diskless = rep->diskless || rep->ini.move.wanted;
	s->readers_keep = !(rep->ini.features & RAFTBLK_FEATURE_WRITERS);
	s->disk_slow = raftblk_disk_is_slow(rep);
	if (s->disk_slow && !old->disk_slow)
		grp_warn(grp, "%s is far slower than the disks of the other members, so another member leads; check the disk\n",
			 raftblk_copy_of(grp)->path);
	if (trace_raftblk_election_enabled() &&
	    (s->role != old->role || s->term != old->term || s->leader != old->leader))
		trace_raftblk_election(grp, &rep->raft);
}

static void copy_stop(struct raftblk_group *grp)
{
	raftblk_replica_stop(&raftblk_copy_of(grp)->replica, raftblk_now());
	raftblk_lower_give_up(raftblk_copy_of(grp));
}

static bool copy_is_busy(struct raftblk_group *grp)
{
	struct raftblk_copy *copy = raftblk_copy_of(grp);

	return raftblk_lower_inflight(copy) || raftblk_replica_last_vote_is_due(&copy->replica);
}

/* Start and end */

/*
 * This waits for the lower device, which may still read and write our memory.
 *
 * 1. The work that makes room for a larger volume ends, and gives its result to the worker.
 * 2. When no operation on the lower device is left, the worker closes the inbox and ends.  Then
 *    none of our bios is left, and nobody touches the replica.  A late kick does no harm: the task
 *    that it wakes has ended, but its memory is kept.
 * 3. All payloads that are left belong to the replica.  Its exit drops them, so the pool can go.
 */
static void copy_end(struct raftblk_group *grp)
{
	struct raftblk_copy *copy = raftblk_copy_of(grp);

	percpu_ref_kill(&copy->readers);
	wait_for_completion_state(&copy->unread, TASK_IDLE);
	percpu_ref_exit(&copy->readers);
	destroy_workqueue(copy->read_queue);
	if (!copy->lower)
		return;
	raftblk_lower_grow_stop(copy);
	raftblk_worker_stop(grp);
	if (copy->slot)
		raftblk_unload_replica(copy);
	raftblk_payload_pool_exit(&grp->pool);
	raftblk_lower_close(copy);
}

static const struct raftblk_group_ops copy_ops = {
	.is_copy	= true,
	.noun		= "member",
	.letter		= 's',
	.round		= copy_round,
	.deadline	= copy_deadline,
	.show		= raftblk_publish_gate,
	.tell		= raftblk_copy_tell,
	.state		= copy_state,
	.report		= raftblk_copy_report,
	.stop		= copy_stop,
	.is_busy	= copy_is_busy,
	.silence	= raftblk_copy_silence,
	.end		= copy_end,
};

static void readers_gone(struct percpu_ref *ref)
{
	complete(&container_of(ref, struct raftblk_copy, readers)->unread);
}

struct raftblk_group *raftblk_copy_alloc(const struct raftblk_where *where)
{
	size_t path = strlen(where->path) + 1, log = strlen(where->log_path ?: "") + 1;
	struct raftblk_copy *copy;

	copy = raftblk_group_alloc(&copy_ops, struct_size(copy, paths, path + log), where->shard,
				   RAFTBLK_NETLINK_STATE_MAX);
	if (!copy)
		return NULL;
	init_completion(&copy->unread);
	copy->read_queue = alloc_workqueue("raftblk-read", WQ_PERCPU | WQ_HIGHPRI, 1);
	if (!copy->read_queue)
		goto err_put;
	if (percpu_ref_init(&copy->readers, readers_gone, 0, GFP_KERNEL))
		goto err_queue;
	copy->grp.ini = &copy->replica.ini;
	copy->dev = where->dev;
	copy->log_dev = where->log_dev;
	copy->thin = where->thin;
	copy->path = memcpy(copy->paths, where->path, path);
	if (where->log_path)
		copy->log_path = memcpy(copy->paths + path, where->log_path, log);
	seqcount_init(&copy->gate.seq);
	return &copy->grp;

err_queue:
	destroy_workqueue(copy->read_queue);
err_put:
	raftblk_group_put(&copy->grp);
	return NULL;
}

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
static int copy_fits(const struct raftblk_copy *copy)
{
	const struct raftblk_super *s = &copy->grp.super;
	u64 extents = s->vmap_start ? raftblk_vmap_nr_extents(s) : 0;
	u64 bytes = COPY_BYTES + (u64)s->max_entries * sizeof(*copy->slot);

	if (extents <= RAFTBLK_VMAP_EXTENTS_MAX)	/* otherwise it is refused for that */
		bytes += extents * sizeof(*copy->vmap.version);
	return raftblk_memory_allows(bytes + raftblk_places_bytes(s)) ? 0 : -ENOMEM;
}

/* A copy in a pool uses the pool's keys and port.  It gets a device only when it is attached. */
static int find_pool(struct raftblk_group *grp, struct netlink_ext_ack *extack)
{
	struct raftblk_group *root = raftblk_volume_by_uuid(grp->super.pool);
	int err = -ENXIO;

	if (root && raftblk_group_is_copy(root) && raftblk_super_is_pool(&root->super))
		err = raftblk_pool_enter(grp->vol, root->vol);
	if (root)
		raftblk_group_put(root);
	if (err) {
		NL_SET_ERR_MSG(extack, "the pool of this copy is not up on this machine; bring its root device up");
		return err;
	}
	grp->super.listen = grp->vol->cluster->self->listen;
	set_bit(RAFTBLK_GRP_BARE, &grp->flags);
	return 0;
}

/* The copy of a shard uses the keys and the port of its volume, so that has to be up. */
static int find_volume(struct raftblk_group *grp, struct netlink_ext_ack *extack)
{
	const struct raftblk_super *s = &grp->super;
	struct raftblk_group *root;
	u8 uuid[sizeof(s->uuid)];

	if (s->shard != grp->shard) {
		NL_SET_ERR_MSG(extack, "this is the copy of one shard, which comes up with its volume; name the volume's root device instead");
		return -EMEDIUMTYPE;
	}
	if (!grp->shard)
		return raftblk_super_in_pool(s) ? find_pool(grp, extack) : 0;
	memcpy(uuid, s->uuid, sizeof(uuid));
	raftblk_uuid_shard(uuid, grp->shard);
	root = raftblk_volume_by_uuid(uuid);
	grp->vol = root ? root->vol : NULL;
	if (!root || !raftblk_group_is_copy(root) || root->super.shards != s->shards ||
	    root->super.block_size != s->block_size) {
		NL_SET_ERR_MSG(extack, "the volume of this shard is not up on this machine; bring its root device up");
		return -ENXIO;
	}
	grp->super.listen = grp->vol->cluster->self->listen;
	return 0;
}

/* Refuse a copy that the configuration assigns to another machine. */
static int check_machine(struct raftblk_group *grp, struct netlink_ext_ack *extack)
{
	struct raftblk_cluster *c = grp->vol->cluster;
	bool may_run;

	if (!raftblk_group_borrows(grp))
		return 0;
	spin_lock_bh(&c->lock);
	may_run = raftblk_config_may_run_on(grp->ini->config, grp->super.node_id,
					    grp->shard ? NULL : &c->roster.machines,
					    c->self->node_id);
	spin_unlock_bh(&c->lock);
	if (may_run)
		return 0;
	NL_SET_ERR_MSG(extack, "this copy belongs to another machine of the volume; only 'raftblk rescue' can use it here");
	return -EMEDIUMTYPE;
}

static int load_from_disk(struct raftblk_copy *copy, void *buf, struct netlink_ext_ack *extack)
{
	struct raftblk_group *grp = &copy->grp;
	int err = copy_fits(copy) ?: raftblk_lower_open(copy, extack);

	tell_awaited(copy->dev, err, extack);
	if (err)
		return err;
	/*
	 * Flush the device's cache, because everything that is read from here on counts as durable
	 * and may be acknowledged.  Data that was written before a crash of the machine may still
	 * be only in the cache, and the next power cut would lose it.
	 */
	err = blkdev_issue_flush(raftblk_lower_bdev(copy));
	if (err) {
		NL_SET_ERR_MSG(extack, "the device failed to empty its write cache; check the disk, dmesg may say more");
		return err;
	}
	err = raftblk_load_super(copy, buf, extack);
	tell_awaited(copy->log_dev, err, extack);
	return err ?: find_volume(grp, extack) ?: raftblk_table_insert(grp, extack) ?:
	       copy_fits(copy) ?: raftblk_payload_pool_init(&grp->pool, grp) ?:
	       raftblk_load_replica(copy, buf, extack) ?: check_machine(grp, extack) ?:
	       raftblk_load_restore_super(copy, buf, extack);
}

int raftblk_copy_load(struct raftblk_group *grp, struct netlink_ext_ack *extack)
{
	void *buf = kmalloc(RAFTBLK_META_BYTES, GFP_KERNEL);
	int err = buf ? load_from_disk(raftblk_copy_of(grp), buf, extack) : -ENOMEM;

	kfree_sensitive(buf);
	if (!err)
		raftblk_move_recall(grp->ini, raftblk_table_moved_token(grp->super.uuid));
	return err;
}
