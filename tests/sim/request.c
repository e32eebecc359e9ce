// SPDX-License-Identifier: GPL-2.0
/* Reads and writes: how the device hands them to a group, and what must hold when they end. */
#include "../../kernel/core/replica/common/common.h"
#include "../../kernel/core/replica/io/io.h"
#include "sim.h"

/**
 * struct op - a request to one group, with what the oracle has to know about it
 * @via: the node that gets it
 * @at: NULL, or the copy whose disk still has this read, although the device has moved
 * @floor: order_floor() at the start of a read
 * @token, @session: the machine's right to write at that time, in the group and in the root
 * @lost: no member had all of the data when the read began, or when another member failed it
 * @doomed: why it must not succeed, or NULL
 * @shut_out: it began after pool_shuts_out()
 * @held, @direct: it waits in the cache; it has passed the gate
 * @turn: 0, or its place in the queue to the worker of a group that borrows
 * @since: when it was handed to its group, or NEVER
 * @near, @near_life: the read of this machine's copy of a shard, and the life of that
 * @shows, @flushes: the cached writes that a read has to see, and that a flush covers
 */
struct op {
	struct raftblk_req req;		/* first */
	struct list_head link;
	struct node *via, *at;
	u64 id;
	u64 invoked;
	u64 floor;
	u64 token, session;
	u64 gate_term, gate_epoch;
	u32 freed;
	u8 *buf;
	struct sight *sight;
	bool lost;
	const char *doomed;
	bool shut_out;
	bool held, direct;
	u64 turn, since;
	struct disk_op *near;
	u32 near_life;
	struct raftblk_writeback_item item;
	u64 shows;
	struct cached flushes;
};

static void op_free(struct op *op)
{
	root_of(op->via)->nr_ops--;
	root_of(op->via)->nr_cached -= op->req.cached;
	list_del(&op->link);
	free(op->buf);
	free(op->sight);
	free(op);
}

/* The machine died or was stopped, so nobody will know how its requests ended. */
void requests_gone(struct node *front)
{
	struct op *op, *next;

	list_for_each_entry(op, &root_of(front)->ops, link)
		if (op->at)
			node_power_cut(op->at);
	list_for_each_entry_safe(op, next, &root_of(front)->ops, link) {
		if (front->stopping)
			sim_fail("node %u: stopped without ending a request", front->id);
		if (op->id) {
			COUNT(writes_maybe);
			order_write_settles(op->id, 2 * ELECTION);
		}
		op_free(op);
	}
}

/* ---- a request begins ---- */

static struct op *op_new(struct node *via, u8 kind, u64 sector, u32 nsect)
{
	struct op *op = calloc(1, sizeof(*op));
	struct node *n = root_of(via);

	assert(op);
	op->req = (struct raftblk_req){ .op = kind, .sector = sector, .nsect = nsect };
	op->via = via;
	op->invoked = sim.now;
	op->since = NEVER;
	op->item = (struct raftblk_writeback_item){ .req = &op->req, .shard = sim.set.shards ? via->group : 0 };
	op->session = n->opens ? n->session : 0;
	op->shut_out = pool_shuts_out(via);
	sim.count->requests_shut_out += op->shut_out && nsect;
	op->doomed = machine_of(n)->removed && !node_in_pool(via) ? "the client was removed" :
		     n->opens && machine_of(n)->refused ? "an earlier one was fenced" : NULL;
	list_add_tail(&op->link, &n->ops);
	n->nr_ops++;
	return op;
}

/* The data may be back when that answer arrives. */
void request_refused(struct node *via, u64 ctx)
{
	struct op *op;

	if (!via || !sim.set.lse)
		return;
	list_for_each_entry(op, &root_of(via)->ops, link)
		if (op->via == via && !op->id && op->req.round == ctx)
			op->lost |= lost_is_any(via->group, op->req.sector, op->req.nsect);
}

/* The queue keeps its order, however late the worker is.  Return false if it is empty. */
static bool take_next(struct node *via)
{
	struct op *op = NULL, *other;

	list_for_each_entry(other, &root_of(via)->ops, link)
		if (other->via == via && other->turn && (!op || other->turn < op->turn))
			op = other;
	if (!op)
		return false;
	op->turn = 0;
	via->nr_io--;
	raftblk_ini_submit(ini_of(via), node_now(via), &op->req);
	return true;
}

static void worker_takes(struct event *ev)
{
	take_next(ev->node);
	node_run(ev->node);
}

static void refuse(struct op *op, int status)
{
	payload_put(op->req.payload);
	op->req.payload = NULL;
	op->req.status = status;
	user_done(op->via, &op->req);
}

/* The caller runs the root afterwards. */
static void submit(struct op *op)
{
	struct node *via = op->via;

	op->since = sim.now;
	if (op->req.op == RAFTBLK_REQ_FLUSH) {
		user_done(via, &op->req);
	} else if (!via->group) {
		raftblk_ini_submit(ini_of(via), node_now(via), &op->req);
	} else if (machine_of(via)->dev.fenced || !via->up) {
		refuse(op, via->up ? -EIO : -ESHUTDOWN);
	} else {
		via->nr_io++;
		op->turn = sim.seq;
		sim_post(device_delay(), worker_takes, via, NULL)->life = via->life;
	}
}

/* A payload ends with its node here, so the client gets a copy of each. */
void requests_move(struct node *from, struct node *to)
{
	struct raftblk_payload *p;
	struct op *op;

	while (take_next(from))
		;
	list_for_each_entry(op, &root_of(from)->ops, link) {
		op->via = to;
		op->at = op->direct || op->req.state == RAFTBLK_REQ_READING ? from : NULL;
		from->nr_io -= op->held;
		to->nr_io += op->held || op->at;
		p = op->req.payload;
		if (!p)
			continue;
		op->req.payload = payload_new(&to->payloads, p->bytes);
		memcpy(op->req.payload->data, p->data, p->bytes);
		payload_put(p);
	}
}

static void read_follows_device(struct op *op)
{
	op->at = NULL;
	op->direct = false;
	op->via->nr_io--;
	submit(op);
}

void requests_leave_disk(struct node *copy)
{
	struct op *op;

	list_for_each_entry(op, &root_of(copy)->ops, link)
		if (op->at == copy)
			read_follows_device(op);
}

/* As dev/cache.c.  Return false if the request is held, or has failed. */
static bool passes_cache(struct op *op)
{
	struct node *via = op->via;
	enum raftblk_writeback_way way = raftblk_writeback_begin(&machine_of(via)->cache, &op->item,
								 via->may_cache && front_of(via)->may_cache);

	root_of(via)->nr_cached += op->req.cached;
	if (op->id && sim.set.caches)
		cache_write(via, op->id, &op->item);
	if (way == RAFTBLK_WRITEBACK_HOLD && op->req.nsect)
		op->id ? COUNT(writes_held) : COUNT(reads_held);
	/* Its node outlives it, as with raftblk_blk_drain(). */
	op->held = way == RAFTBLK_WRITEBACK_HOLD;
	via->nr_io += op->held;
	if (way == RAFTBLK_WRITEBACK_FAIL)
		refuse(op, -EIO);
	return way == RAFTBLK_WRITEBACK_PASS || way == RAFTBLK_WRITEBACK_CACHE;
}

void user_flush(struct node *n)
{
	struct op *op = op_new(front_of(n), RAFTBLK_REQ_FLUSH, 0, 0);

	trace("node %u: flushes", n->id);
	op->item.preflush = true;
	op->flushes = cache_content(n);
	if (passes_cache(op))
		submit(op);
}

static void write_begin(struct node *via, u8 kind, u64 sector, u32 nsect)
{
	struct op *op = op_new(via, kind, sector, nsect);

	op->id = oracle_write(via, root_of(via)->session, sector, nsect, kind != RAFTBLK_OP_WRITE);
	order_write(via->group, op->id);
	if (kind == RAFTBLK_OP_WRITE) {
		op->req.payload = payload_new(&via->payloads, nsect * SECTOR);
		oracle_fill(op->id, sector, nsect, op->req.payload->data);
		op->req.crc = sim_crc(op->req.payload->data, nsect * SECTOR);
		op->item.preflush = sim.set.caches && chance(100);
		op->item.fua = sim.set.caches && chance(100);
		COUNT(writes);
	} else {
		COUNT(zeroes);
	}
	trace("node %u/%u: write %llu op %u sector %llu + %u", via->group, via->id,
	      (unsigned long long)op->id, kind, (unsigned long long)sector, nsect);
	if (passes_cache(op))
		submit(op);
}

static void read_direct_ends(struct op *op, bool counts)
{
	struct node *via = op->via;

	if (op->at && !counts)
		return read_follows_device(op);
	via->nr_io -= !!op->at;
	op->direct = false;
	op->near = NULL;
	via->nr_io -= node_in_shard(via);
	if (counts) {
		node_in_shard(via) ? COUNT(reads_near) : COUNT(reads_direct);
		user_done(via, &op->req);
	} else if (via->stopping) {
		refuse(op, -ESHUTDOWN);
	} else {
		COUNT(reads_again);
		submit(op);
	}
}

/* If the copy of a shard does not answer, its client takes the read. */
static void near_reads_expire(struct event *ev)
{
	const struct node *copy = member_at(ev->node->group, ev->node->slot);
	struct op *op, *next;

	list_for_each_entry_safe(op, next, &root_of(ev->node)->ops, link) {
		if (op->via != ev->node || !op->near || sim.now < op->invoked + ELECTION)
			continue;
		if (copy->up && copy->life == op->near_life)
			op->near->ptr = NULL;
		read_direct_ends(op, false);
	}
	node_run(ev->node);
}

static void read_direct_done(struct disk_op *dop)
{
	struct node *n = dop->node;
	struct op *op = dop->ptr;
	bool counts = op && !dop->failed && op->freed == n->once.freed &&
		      raftblk_gate_confirms(&n->gate, op->gate_term, op->gate_epoch, node_now(n));

	if (counts)
		memcpy(op->buf, dop->buf, op->req.nsect * SECTOR);
	io_end(dop);
	n->direct_busy--;
	n->direct_ended += counts;
	if (counts && sim.set.adapts) {
		n->direct_ns = raftblk_read_mean(n->direct_ns, sim.now - op->invoked);
		raftblk_replica_direct_reads_took(&n->rep, n->direct_ns);
	}
	if (op)
		read_direct_ends(op, counts);
	node_run(n);
}

/* As in the shell: the read goes past the replica if the gate of this machine's copy is open. */
static bool read_direct(struct op *op)
{
	struct node *n = sim.set.shards ? member_at(op->via->group, op->via->slot) : op->via;
	struct disk_op *dop;

	op->gate_epoch = raftblk_device_epoch(&machine_of(n)->dev);
	if (!sim.set.direct || (sim.set.shards && (!n->up || n->stopping || !op->gate_epoch)) ||
	    !raftblk_gate_is_open(&n->gate, op->gate_epoch, node_now(n)) ||
	    raftblk_replica_is_pending(&n->rep, op->req.sector, op->req.nsect))
		return false;
	if (n->gate.lend && op->req.nsect <= n->rep.params.lend_sectors) {
		n->gate.lend--;
		return false;
	}
	if (n->rep.applied.index < n->rep.raft.commit)
		COUNT(reads_beside);
	op->gate_term = n->gate.term;
	op->freed = n->once.freed;
	dop = io_new(n, DISK_READ, op->req.nsect * SECTOR, read_direct_done);
	dop->ptr = op;
	op->direct = true;
	n->direct_busy++;
	if (node_in_shard(n)) {
		op->near = dop;
		op->near_life = n->life;
		op->via->nr_io++;
		sim_post(ELECTION, near_reads_expire, op->via, NULL)->life = op->via->life;
	}
	disk_add_data(dop, op->req.sector, op->req.nsect, 0);
	once_delay_read(dop);
	disk_submit(dop);
	return true;
}

/* Return the newest write in the cache that @read has to see, or 0. */
static u64 newest_cached(const struct op *read)
{
	const struct op *op;
	u64 id = 0;

	list_for_each_entry(op, &root_of(read->via)->ops, link)
		if (op->req.cached && op->via == read->via &&
		    max(op->req.sector, read->req.sector) <
		    min(op->req.sector + op->req.nsect, read->req.sector + read->req.nsect))
			id = op->id;
	return id;
}

static void read_begin(struct node *via, u64 sector, u32 nsect)
{
	struct op *op = op_new(via, RAFTBLK_REQ_READ, sector, nsect);

	COUNT(reads);
	trace("node %u/%u: reads sector %llu + %u", via->group, via->id, (unsigned long long)sector,
	      nsect);
	op->buf = malloc(nsect * SECTOR);
	op->sight = malloc(nsect * sizeof(*op->sight));
	assert(op->buf && op->sight);
	memset(op->buf, 0xdb, nsect * SECTOR);
	op->lost = sim.set.lse && lost_is_any(via->group, sector, nsect);
	oracle_read_begin(via->group, sector, nsect, op->sight);
	op->floor = order_floor(via->group);
	op->token = op->session ? ini_of(via)->owner.token : 0;
	op->shows = newest_cached(op);
	if (passes_cache(op) && !read_direct(op))
		submit(op);
}

static void request_begin(struct node *n, u8 kind, u64 sector, u32 nsect)
{
	struct raftblk_piece p = { 0, sector, nsect };
	struct node *via = front_of(n);

	for (; nsect; sector += p.nsect, nsect -= p.nsect) {
		if (sim.set.shards) {
			p = raftblk_stripe_find(sim.set.shards, sector);
			via = initiator_at(p.shard, n->slot);
		}
		p.nsect = min(p.nsect, nsect);
		if (device_sector(p.shard, p.sector + p.nsect - 1) != sector + p.nsect - 1)
			sim_fail("sector %llu is looked for in the wrong place", (unsigned long long)sector);
		if (kind == RAFTBLK_REQ_READ)
			read_begin(via, p.sector, p.nsect);
		else
			write_begin(via, kind, p.sector, p.nsect);
	}
}

void user_write(struct node *n, u8 kind, u64 sector, u32 nsect)
{
	request_begin(n, kind, sector, nsect);
}

void user_read(struct node *n, u64 sector, u32 nsect)
{
	request_begin(n, RAFTBLK_REQ_READ, sector, nsect);
}

void user_touch_all(struct node *n, u8 kind)
{
	u64 size = raftblk_ini_sectors(ini_of(front_of(n))), stripe = sim.set.shards ? STRIPE : size;

	for (u64 at = 0; at < size; at += stripe) {
		request_begin(n, kind, at, 8);
		request_begin(n, kind, at + stripe - 8, 8);
	}
	node_run(n);
}

u8 *user_read_buf(struct raftblk_req *req)
{
	return req->peer ? req->payload->data : ((struct op *)req)->buf;
}

/* ---- a request ends ---- */

static void count_read(struct node *n)
{
	if (n->rep.raft.role != RAFT_LEADER)
		COUNT(reads_follower);
	else if (sim.set.params.raft.quorum_reads || !raft_lease_valid(&n->rep.raft, node_now(n)))
		COUNT(reads_quorum);
	else
		COUNT(reads_lease);
}

/*
 * May this read fail because no member has the data, or had it when the read began?  If repairs have
 * a time limit, the member that has it may also be down for longer.
 */
static bool read_is_lost(const struct op *op)
{
	return !op->id && op->req.status == -EIO && sim.set.lse &&
	       (op->lost || lost_is_any(op->via->group, op->req.sector, op->req.nsect) ||
		(!sim.final && sim.set.initial < sim.set.nodes));
}

/* A copy that lags reads at the leader, which refuses because the machine is fenced. */
static bool misses_fence(const struct node *n)
{
	u32 id = RAFTBLK_MACHINE_IDS + root_of(n)->id;

	return node_in_pool(n) && !n->is_client && raftblk_copy_is_unfit(&n->rep) &&
	       raftblk_writer_is_banned(raftblk_writers_find(writers_table(n->group), id));
}

/* Is there a reason for EIO that has nothing to do with the data? */
static bool is_cut_off(const struct node *n)
{
	return (n->is_client || n->rep.diskless ? n->stopping : n->rep.fault) ||
	       n->fenced_at == sim.now || ini_of(n)->removed || misses_fence(n) ||
	       (node_in_pool(n) && check_has_left(0, root_of(n)->id)) ||
	       (!n->is_client && raftblk_ban_is_committed(&n->rep, n->rep.raft.id)) ||
	       raftblk_writer_is_banned(&ini_of(n)->stream.row) || machine_of(n)->dev.fenced ||
	       (machine_of(n)->cache.on && machine_of(n)->cache.lost);
}

/* Without the feature, only a writer holds a pool's copy in place.  A reader loses it. */
static bool reads_replaced_copy(const struct op *op)
{
	const struct node *n = op->via;

	return !op->id && node_in_pool(n) && !n->is_client && check_has_left(n->group, n->id) &&
	       !(ini_of(n)->features & RAFTBLK_FEATURE_DEVICES);
}

/* Without a fence, the list of the shard's leader decides.  It may have missed the removal. */
static bool old_list_admits(const struct node *via)
{
	const struct node *leader = leader_of(via->group);

	return machine_of(via)->unfenced && leader && raftblk_is_user(&leader->rep, via->id);
}

static void check_error(const struct op *op)
{
	const struct node *n = op->via;
	int status = op->req.status;

	if (status != -EIO && status != -ETIMEDOUT && status != -ESHUTDOWN)
		sim_fail("node %u: a request ended with status %d", n->id, status);
	if (read_is_lost(op))
		COUNT(reads_lost);
	/* A read may have begun as the member was stopped. */
	else if (sim.final && node_counts(root_of(n)) && !reads_replaced_copy(op) &&
		 !(n->stopping && status == -ESHUTDOWN))
		sim_fail("node %u: a request ended with %d, and the volume is there for it",
			 n->id, status);
	/* a read may fail if the member was fenced or stopped */
	else if ((sim.set.lse || n->rep.diskless || n->is_client) && !op->id && status == -EIO &&
		 !is_cut_off(n))
		LOST("node %u: a read fails, and others have what it wants", n->id);
	sim.count->io_timeouts += status == -ETIMEDOUT;
	machine_of(n)->errors++;
}

static void write_done(const struct op *op)
{
	int status = op->req.status;

	if (sim.set.calm && op->since != NEVER)
		pause_check_write(op->since, status);
	oracle_write_done(op->id, status);
	if (status)
		COUNT(writes_maybe);
	else
		order_write_done(op->id, op->req.op != RAFTBLK_OP_WRITE);
	if (status == -ETIMEDOUT && ini_of(op->via)->stream.shared)
		order_write_settles(op->id, 0);
	if (status == -EIO) {
		COUNT(writes_eio);
		machine_of(op->via)->refused |= !sim.set.lse && op->session == root_of(op->via)->session;
	}
}

static void read_done(const struct op *op, bool remote)
{
	const struct raftblk_req *req = &op->req;
	struct node *n = op->via;
	u64 seen, floor = op->shows ? order_index(op->shows) : 0;

	if (op->shows && !floor)
		sim_fail("node %u: a read ends before write %llu, which had completed, is committed", n->id,
			 (unsigned long long)op->shows);
	if (n->incomplete && !remote)
		LOST("node %u: answers a read and is incomplete", n->id);
	count_read(n);
	/* A read that waited while its disk was wiped shows the disk's present content. */
	if (faults_wiped())
		return;
	oracle_read_done(n->group, op->invoked, req->sector, req->nsect, op->sight, op->buf);
	seen = order_read_done(n->group, op->invoked, max(floor, op->floor), req->sector, req->nsect,
			       op->buf);
	writers_check_read(n, op->token, seen);
	rights_check_read(n, op->session, seen);
}

static void data_done(struct node *n, struct op *op)
{
	struct raftblk_req *req = &op->req;
	bool remote = req->payload;

	trace("node %u/%u: %s %llu sector %llu + %u done, status %d index %llu", n->group, n->id,
	      op->id ? "write" : "read", (unsigned long long)op->id,
	      (unsigned long long)req->sector, req->nsect, req->status,
	      (unsigned long long)req->index);
	if (remote) {
		COUNT(reads_remote);
		memcpy(op->buf, req->payload->data, req->nsect * SECTOR);
		payload_put(req->payload);
	}
	if (req->status)
		check_error(op);
	else if (op->doomed && !old_list_admits(op->via))
		sim_fail("node %u: a request succeeds, although %s", n->id, op->doomed);
	else if (op->shut_out && !pool_has_started(n->group, op->invoked))
		sim_fail("node %u/%u: a request succeeds, and all members know of its removal", n->group,
			 n->id);
	else if (node_is_witness(n))
		LOST("node %u: a request is done, and it is a witness", n->id);
	sim.count->requests_of_clients += !req->status && root_of(n)->is_client;
	sim.count->requests_to_shards += !req->status && node_in_shard(n);
	if (!req->status && node_in_pool(n))
		n->is_client ? COUNT(requests_of_bare) : COUNT(requests_to_copies);
	if (op->id)
		write_done(op);
	else if (req->status)
		COUNT(reads_failed);
	else
		read_done(op, remote);
}

static void flush_done(const struct op *op)
{
	if (!op->req.status)
		cache_flushed(op->via, &op->flushes);
	else if (!machine_of(op->via)->cache.lost)
		sim_fail("node %u: a flush fails, and no write has", op->via->id);
	else
		COUNT(flushes_failed);
}

static void held_is_gone(struct event *ev)
{
	ev->node->nr_io--;
	node_run(ev->node);
}

static void cached_done(struct op *write)
{
	struct list_head released;
	struct op *op, *next;

	INIT_LIST_HEAD(&released);
	sim.count->cached_lost += !!write->req.status;
	raftblk_writeback_end(&machine_of(write->via)->cache, &write->item, &released);
	list_for_each_entry_safe(op, next, &released, item.link) {
		sim_post(0, held_is_gone, op->via, NULL)->life = op->via->life;
		op->held = false;
		write->req.status ? refuse(op, -EIO) : submit(op);
	}
}

void user_done(struct node *n, struct raftblk_req *req)
{
	struct op *op = (struct op *)req;

	if (req->status == -EAGAIN && op->at)
		return read_follows_device(op);
	if (req->op == RAFTBLK_REQ_FLUSH)
		flush_done(op);
	else
		data_done(n, op);
	if (req->cached)
		cached_done(op);
	op_free(op);
}

/*
 * A write ends at its time-out.  On a shared volume it takes two election times more, in which it
 * settles.  The rest of the limit is for clocks that drift.
 */
void requests_check_time(const struct node *n)
{
	u64 timeout = sim.set.params.io_timeout_ns;
	const struct op *op;

	list_for_each_entry(op, &n->ops, link)
		if (timeout && op->id && !op->via->paused && op->since != NEVER &&
		    sim.now > max(op->since, op->via->resumed_at) + 2 * (timeout + 2 * ELECTION))
			sim_fail("node %u: write %llu does not time out", n->id,
				 (unsigned long long)op->id);
}
