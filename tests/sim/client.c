// SPDX-License-Identifier: GPL-2.0
/*
 * The users of the device: one program on each machine.  At any time one of them is the
 * favourite, which opens the device for writing and works.  The others read now and then,
 * and sometimes try to open it as well.  If the volume is shared, all are favourites.
 */
#include "../../kernel/core/replica/io/openers.h"
#include "sim.h"

/* A request, with what the oracle has to know about it. */
struct op {
	struct raftblk_req req;		/* first */
	struct list_head link;
	u64 id;
	u64 invoked;
	u64 floor;			/* order_floor() at the start of a read */
	u64 token;			/* the machine's right to write at that time */
	u64 gate_term;
	u32 freed;
	u8 *buf;
	struct sight *sight;
	bool lost;			/* no member had all of the data when the read began */
};

/* An open, join or transfer that is waiting. */
struct wait {
	struct raftblk_open open;
	struct raftblk_change change;
	struct list_head link;
	struct node *joiner;
	u64 committed;		/* when a fence was asked for */
	bool former;		/* a former member asks */
};

static struct node *favourite;

/* What the module knows of the openers on each machine, and how many of them only read. */
static struct raftblk_openers openers[SIM_NODES];
static u32 readers[SIM_NODES];

static void client_tick(struct event *ev);

/* Nobody can work where there is no device, but somebody tries now and then. */
void client_favour(struct node *n)
{
	favourite = node_is_witness(n) && chance(900) ? node : n;
}

static bool is_favourite(const struct node *n)
{
	return n == favourite || (writers_shared_since() && !node_is_witness(n));
}

void client_reset(void)
{
	client_favour(&node[rnd(sim.set.initial)]);
}

void client_start(struct node *n)
{
	openers[n->slot] = (struct raftblk_openers){};
	readers[n->slot] = 0;
	n->opens = 0;
	n->opening = false;
	n->fenced = false;
	sim_post(rnd(sim.set.think), client_tick, n, NULL)->life = n->life;
}

static void op_free(struct op *op)
{
	list_del(&op->link);
	free(op->buf);
	free(op->sight);
	free(op);
}

static void wait_free(struct wait *w)
{
	list_del(&w->link);
	free(w);
}

/* The machine died or was stopped, so nobody will know how its requests ended. */
void client_node_down(struct node *n)
{
	struct op *op, *op2;
	struct wait *w, *w2;

	list_for_each_entry_safe(op, op2, &n->ops, link) {
		if (n->stopping && !sim.failed)
			sim_fail("node %u: stopped without ending a request", n->id);
		if (op->id) {
			COUNT(writes_maybe);
			order_write_settles(op->id, 2 * sim.set.params.raft.election_ns);
		}
		op_free(op);
	}
	list_for_each_entry_safe(w, w2, &n->waits, link) {
		if (n->stopping && !sim.failed)
			sim_fail("node %u: stopped without ending an open or a change", n->id);
		if (w->joiner && !sim.failed)
			faults_joined();
		wait_free(w);
	}
	n->nr_ops = 0;
	n->opens = 0;
	n->opening = false;
	n->fenced = false;
}

/* ---- requests ---- */

static struct op *op_new(struct node *n, u8 kind, u64 sector, u32 nsect)
{
	struct op *op = calloc(1, sizeof(*op));

	assert(op);
	op->req.op = kind;
	op->req.sector = sector;
	op->req.nsect = nsect;
	op->invoked = sim.now;
	list_add_tail(&op->link, &n->ops);
	n->nr_ops++;
	return op;
}

void client_write(struct node *n, u8 kind, u64 sector, u32 nsect)
{
	struct op *op = op_new(n, kind, sector, nsect);

	op->id = oracle_write(n->session, sector, nsect, kind != RAFTBLK_OP_WRITE);
	order_write(op->id);
	if (kind == RAFTBLK_OP_WRITE) {
		op->req.payload = payload_new(&n->payloads, nsect * SECTOR);
		oracle_fill(op->id, sector, nsect, op->req.payload->data);
		op->req.crc = sim_crc(op->req.payload->data, nsect * SECTOR);
		COUNT(writes);
	} else {
		COUNT(zeroes);
	}
	trace("node %u: write %llu op %u sector %llu + %u", n->id, (unsigned long long)op->id,
	      kind, (unsigned long long)sector, nsect);
	raftblk_replica_submit(&n->rep, node_now(n), &op->req);
}

static void read_direct_done(struct disk_op *dop)
{
	struct node *n = dop->node;
	struct op *op = dop->ptr;
	bool counts = !dop->failed && op->freed == n->once.freed &&
		      raftblk_gate_confirms(&n->gate, op->gate_term, node_now(n));

	if (counts)
		memcpy(op->buf, dop->buf, op->req.nsect * SECTOR);
	io_end(dop);
	n->direct_busy--;
	n->direct_ended += counts;
	if (counts) {
		COUNT(reads_direct);
		client_done(n, &op->req);
	} else if (n->stopping) {
		op->req.status = -ESHUTDOWN;
		client_done(n, &op->req);
	} else {
		COUNT(reads_again);
		raftblk_replica_submit(&n->rep, node_now(n), &op->req);
	}
	node_run(n);
}

/* As in the shell: the read goes past the replica if the gate is open. */
static bool read_direct(struct node *n, struct op *op)
{
	struct disk_op *dop;

	if (!sim.set.direct || !raftblk_gate_is_open(&n->gate, node_now(n)) ||
	    raftblk_replica_is_pending(&n->rep, op->req.sector, op->req.nsect))
		return false;
	if (n->rep.applied.index < n->rep.raft.commit)
		COUNT(reads_beside);
	op->gate_term = n->gate.term;
	op->freed = n->once.freed;
	dop = io_new(n, DISK_READ, op->req.nsect * SECTOR, read_direct_done);
	dop->ptr = op;
	n->direct_busy++;
	disk_add_data(dop, op->req.sector, op->req.nsect, 0);
	once_delay_read(dop);
	disk_submit(dop);
	return true;
}

void client_read(struct node *n, u64 sector, u32 nsect)
{
	struct op *op = op_new(n, RAFTBLK_REQ_READ, sector, nsect);

	COUNT(reads);
	trace("node %u: reads sector %llu + %u", n->id, (unsigned long long)sector, nsect);
	op->buf = malloc(nsect * SECTOR);
	op->sight = malloc(nsect * sizeof(*op->sight));
	assert(op->buf && op->sight);
	memset(op->buf, 0xdb, nsect * SECTOR);
	op->lost = lost_is_any(sector, nsect);
	oracle_read_begin(sector, nsect, op->sight);
	op->floor = order_floor();
	op->token = n->rep.owner.token;
	if (read_direct(n, op))
		return;
	raftblk_replica_submit(&n->rep, node_now(n), &op->req);
}

u8 *client_read_buf(struct raftblk_req *req)
{
	return req->peer ? req->payload->data : ((struct op *)req)->buf;
}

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
static bool read_is_lost(const struct raftblk_req *req)
{
	return req->op == RAFTBLK_REQ_READ && req->status == -EIO && sim.set.lse &&
	       (((const struct op *)req)->lost || lost_is_any(req->sector, req->nsect) ||
		(!sim.final && sim.set.initial < sim.set.nodes));
}

static bool status_known(int status)
{
	return !status || status == -EIO || status == -ETIMEDOUT || status == -ESHUTDOWN;
}

/* Is there a reason for EIO that has nothing to do with the data? */
static bool is_cut_off(const struct node *n)
{
	return (n->rep.fault && (!n->rep.diskless || n->stopping)) || n->rep.owner.fenced ||
	       n->rep.raft.removed || raftblk_writer_is_banned(&n->rep.stream.row);
}

void client_done(struct node *n, struct raftblk_req *req)
{
	struct op *op = (struct op *)req;
	bool remote = req->payload;

	trace("node %u: %s %llu sector %llu + %u done, status %d index %llu", n->id,
	      op->id ? "write" : "read", (unsigned long long)op->id,
	      (unsigned long long)req->sector, req->nsect, req->status,
	      (unsigned long long)req->index);
	if (!status_known(req->status))
		sim_fail("node %u: a request ended with status %d", n->id, req->status);
	if (remote) {
		COUNT(reads_remote);
		memcpy(op->buf, req->payload->data, req->nsect * SECTOR);
		payload_put(req->payload);
	}
	if (read_is_lost(req))
		COUNT(reads_lost);
	/* A read may have begun as the member was stopped. */
	else if (sim.final && req->status && !check_has_left(n->id) &&
		 !(n->stopping && req->status == -ESHUTDOWN))
		sim_fail("node %u: a request ended with %d although nothing is broken now",
			 n->id, req->status);
	/* a read may fail if the member was fenced or stopped */
	else if ((sim.set.lse || n->rep.diskless) && !op->id && req->status == -EIO && !is_cut_off(n))
		LOST("node %u: a read fails, and others have what it wants", n->id);
	if (req->status == -ETIMEDOUT)
		COUNT(io_timeouts);
	if (!req->status && node_is_witness(n))
		LOST("node %u: a request is done, and it is a witness", n->id);
	if (!op->id && !req->status && n->incomplete && !remote)
		LOST("node %u: answers a read and is incomplete", n->id);
	if (op->id) {
		oracle_write_done(op->id, req->status);
		if (req->status)
			COUNT(writes_maybe);
		else
			order_write_done(op->id, req->op != RAFTBLK_OP_WRITE);
		if (req->status == -ETIMEDOUT && n->rep.stream.shared)
			order_write_settles(op->id, 0);
		if (req->status == -EIO)
			COUNT(writes_eio);
	} else if (req->status) {
		COUNT(reads_failed);
	} else {
		/* A read that waited while its disk was wiped shows the disk's present content. */
		if (!faults_wiped()) {
			oracle_read_done(op->invoked, req->sector, req->nsect, op->sight, op->buf);
			writers_check_read(n, op->token, order_read_done(op->invoked, op->floor,
					   req->sector, req->nsect, op->buf));
		}
		count_read(n);
	}
	n->nr_ops--;
	op_free(op);
}

/* ---- opens and changes ---- */

static struct wait *wait_new(struct node *n)
{
	struct wait *w = calloc(1, sizeof(*w));

	assert(w);
	list_add_tail(&w->link, &n->waits);
	return w;
}

void client_open(struct node *n)
{
	struct wait *w = wait_new(n);

	trace("node %u: opens", n->id);
	n->opening = true;
	w->open.wary = sim.seed % 3 == 0 && !sim.set.shares;
	w->open.deadline = node_now(n) + rnd_range(sim.set.params.raft.election_ns,
						   6 * sim.set.params.raft.election_ns);
	/*
	 * If disks are slow, leadership and ownership take six long writes one after the other.
	 * And a leader that cannot hand over makes way only after eight election times.  So wait as
	 * long as the module does by default.
	 */
	if (n->disk.lag || (sim.healing && sim.seed % 2 == 0))
		w->open.deadline = node_now(n) + 10 * sim.set.params.raft.election_ns;
	raftblk_replica_open(&n->rep, node_now(n), &w->open);
}

void client_opened(struct node *n, struct raftblk_open *open)
{
	struct wait *w = container_of(open, struct wait, open);
	int status = open->status;

	trace("node %u: opened, status %d", n->id, status);
	wait_free(w);
	n->opening = false;
	if (!status && node_is_witness(n))
		LOST("node %u: opened, and is a witness", n->id);
	if (status == -EBUSY)
		COUNT(ebusy);
	if (status)
		return;
	if (n->fenced)
		sim_fail("node %u: opened again while it is fenced", n->id);
	raftblk_openers_open(&openers[n->slot], true);
	/*
	 * a second opener shares the first one's right, even if that was lost without its
	 * knowledge
	 */
	if (n->opens++)
		return;
	/* A member that does not lead may learn of its right only after it has left. */
	if (check_left_before(n->id, n->rep.writers.stored ? n->rep.owner.token : ~0ULL))
		LOST("node %u: was let in and has left", n->id);
	if (!check_was_owner(n->id, n->rep.owner.token))
		LOST("node %u: opened with token %llu, which was never its own",
		     n->id, (unsigned long long)n->rep.owner.token);
	/* the right may already be lost by the time the node learns of it */
	n->session = n->rep.owner.token;
	COUNT(owner_changes);
	if (check_committed_entry(n->session)->op == RAFTBLK_OP_OWNER)
		oracle_new_owner(n->session);
}

/*
 * An opener has closed the device, and @writers are left.  Some kernels do not say who it was, and
 * then the module looks for the readers.  The right to write has to end with the last writer.
 */
static void opener_leaves(struct node *n, enum raftblk_closer who, u32 writers)
{
	struct raftblk_openers *o = &openers[n->slot];

	raftblk_openers_close(o, (sim.seed + n->slot) % 2 ? who : RAFTBLK_CLOSER_UNKNOWN);
	if (raftblk_openers_in_doubt(o, false))
		raftblk_openers_found(o, readers[n->slot]);
	if (raftblk_openers_may_write(o, false) != (writers > 0))
		sim_fail("node %u: %s", n->id, writers ? "a writer loses its right" :
			 "readers keep the right to write");
}

/* This draws no random number, so that it does not change what else a seed does. */
static void readers_come_and_go(struct node *n)
{
	if (sim.now % 5 < 2) {
		readers[n->slot]++;
		raftblk_openers_open(&openers[n->slot], false);
	} else if (readers[n->slot]) {
		readers[n->slot]--;
		opener_leaves(n, RAFTBLK_CLOSER_OTHER, n->opens);
	}
}

void client_close(struct node *n)
{
	trace("node %u: closes", n->id);
	for (; n->opens; n->opens--) {
		opener_leaves(n, RAFTBLK_CLOSER_WRITER, n->opens - 1);
		raftblk_replica_close(&n->rep, node_now(n));
	}
	n->fenced = false;
}

void client_fenced(struct node *n)
{
	if (n->opens)
		n->fenced = true;
}

static void ask_change(struct node *at, struct wait *w)
{
	w->change.deadline = node_now(at) + 4 * sim.set.params.raft.election_ns;
	raftblk_replica_change(&at->rep, node_now(at), &w->change);
}

void client_join(struct node *at, struct node *joiner, u32 replaces, bool learner)
{
	struct wait *w = wait_new(at);

	trace("node %u: is asked to let machine %u join for %u", at->id, joiner->slot, replaces);
	w->change.member.replaces = replaces;
	w->change.learner = learner;
	w->joiner = joiner;
	w->change.kind = RAFTBLK_CHANGE_JOIN;
	w->change.features = node_features(joiner);
	w->change.witness = node_is_witness(joiner);
	node_incarnation(joiner, w->change.member.incarnation);
	w->change.member.addr.family = 4;
	/* the old id may still have the old address */
	w->change.member.addr.port = 7789 + (replaces ? 0 : joiner->disks);
	w->change.member.addr.ip[3] = joiner->slot + 1;
	if (sim.keys)
		keys_join(&w->change);
	ask_change(at, w);
}

void client_transfer(struct node *at, u32 to)
{
	struct wait *w = wait_new(at);

	trace("node %u: is asked to hand over to %u", at->id, to);
	w->change.kind = RAFTBLK_CHANGE_TRANSFER;
	w->change.to = to;
	ask_change(at, w);
}

void client_set(struct node *at, u32 to, bool voter)
{
	struct wait *w = wait_new(at);

	trace("node %u: is asked to make %u a %s", at->id, to, voter ? "voter" : "learner");
	w->change.kind = RAFTBLK_CHANGE_SET;
	w->change.to = to;
	w->change.role = voter ? RAFTBLK_SET_VOTER : RAFTBLK_SET_LEARNER;
	ask_change(at, w);
}

void client_remove(struct node *at, u32 id)
{
	struct wait *w = wait_new(at);

	trace("node %u: is asked to remove %u", at->id, id);
	w->change.kind = RAFTBLK_CHANGE_REMOVE;
	w->change.to = id;
	ask_change(at, w);
}

void client_upgrade(struct node *at)
{
	struct wait *w = wait_new(at);

	trace("node %u: is asked to upgrade the volume", at->id);
	w->change.kind = RAFTBLK_CHANGE_UPGRADE;
	w->change.features = SIM_FEATURES;
	ask_change(at, w);
}

void client_election(struct node *at, bool paxos)
{
	struct wait *w = wait_new(at);

	trace("node %u: is asked for elections by %s", at->id, paxos ? "Paxos" : "Raft");
	w->change.kind = RAFTBLK_CHANGE_ELECTION;
	w->change.paxos = paxos;
	ask_change(at, w);
}

void client_share(struct node *at, bool shared)
{
	struct wait *w = wait_new(at);

	trace("node %u: is asked to set shared to %d", at->id, shared);
	w->change.kind = RAFTBLK_CHANGE_SHARE;
	w->change.shared = shared;
	ask_change(at, w);
}

void client_fence(struct node *at, u32 id, u32 by)
{
	struct wait *w = wait_new(at);

	trace("node %u: is asked by %u to fence %u", at->id, by, id);
	w->change.kind = RAFTBLK_CHANGE_FENCE;
	w->change.to = id;
	w->change.by = by;
	w->committed = check_committed();
	ask_change(at, w);
}

void client_unfence(struct node *at, u32 id, u64 fenced_at)
{
	struct wait *w = wait_new(at);

	trace("node %u: is asked to unfence %u", at->id, id);
	w->change.kind = RAFTBLK_CHANGE_UNFENCE;
	w->change.to = id;
	w->change.fenced_at = fenced_at;
	ask_change(at, w);
}

static void fenced(const struct node *n, const struct wait *w)
{
	const struct raftblk_change *c = &w->change;

	COUNT(fences);
	if (c->index <= w->committed || c->index > check_committed() ||
	    check_committed_entry(c->index)->sector != ((u64)RAFTBLK_ACCESS_FENCE << 32 | c->to))
		LOST("node %u: says that %u is fenced, and no such entry is committed", n->id, c->to);
}

void client_keys(struct node *at, const struct raftblk_change *c, bool former)
{
	struct wait *w = wait_new(at);

	trace("node %u: is asked for change %d of the keyring", at->id, c->keys_op);
	w->change = *c;
	w->former = former;
	ask_change(at, w);
}

void client_resize(struct node *at, u64 sectors)
{
	struct wait *w = wait_new(at);

	trace("node %u: is asked for a volume of %llu sectors", at->id, (unsigned long long)sectors);
	w->change.kind = RAFTBLK_CHANGE_RESIZE;
	w->change.size = sectors;
	ask_change(at, w);
}

static void resized(struct node *n, const struct raftblk_change *c)
{
	switch (c->status) {
	case 0:
		COUNT(resizes);
		if (n->rep.size < c->size)
			LOST("node %u: says that the volume has %llu sectors, it has %llu", n->id,
			     (unsigned long long)c->size, (unsigned long long)n->rep.size);
		break;
	case -ENOSPC:
		COUNT(resize_small);
		break;
	case -EHOSTDOWN:
		COUNT(resize_away);
		break;
	case -ESTALE:
		COUNT(resize_behind);
		break;
	case -ERANGE:
		COUNT(resize_shrinks);
		break;
	}
}

/* Format the joiner's disk with the leader's answer, through the real disk format. */
static void joined(struct node *at, struct wait *w)
{
	const struct raftblk_config *known = raft_config_committed(&at->rep.raft);
	struct raftblk_disk_config d;
	struct raftblk_config config;

	/* it was added, and removed again before it learnt of that */
	if (check_has_left(w->change.member.id))
		return;
	COUNT(joins);
	if (w->joiner->was) {
		COUNT(blank_joins);
		if (w->change.member.replaces == w->joiner->was)
			COUNT(blank_replaces);
	}
	raftblk_config_encode(known, &d);
	memset(&config, 0, sizeof(config));
	if (raftblk_config_decode(&config, &d) ||
	    raftblk_config_find(&config, w->change.member.id) < 0)
		sim_fail("node %u: let %u join, but is not in the configuration",
			 at->id, w->change.member.id);
	config.index = known->index;
	node_format(w->joiner, w->change.member.id, &config, at->rep.size);
	keys_joined(at, w->joiner, &w->change);
	if (!w->joiner->old)
		node_format_features(w->joiner, at->rep.feature.needed);
	node_boot(w->joiner);
}

void client_changed(struct node *n, struct raftblk_change *c)
{
	struct wait *w = container_of(c, struct wait, change);

	trace("node %u: change %d ended with %d (leader %u, id %u)", n->id, c->kind, c->status,
	      c->leader, c->member.id);
	if (c->kind == RAFTBLK_CHANGE_TRANSFER && !c->status)
		COUNT(transfers);
	if (c->kind == RAFTBLK_CHANGE_ELECTION && !c->status)
		COUNT(elections_set);
	if (c->kind == RAFTBLK_CHANGE_FENCE && !c->status)
		fenced(n, w);
	if (c->kind == RAFTBLK_CHANGE_SHARE && !c->status && !c->shared)
		COUNT(unshares);
	if (c->kind == RAFTBLK_CHANGE_RESIZE)
		resized(n, c);
	if (c->kind == RAFTBLK_CHANGE_UPGRADE)
		upgrade_ended(n, c);
	if (w->former && !c->status)
		LOST("node %u: changes the keyring for a machine that has left", n->id);
	if (c->status == -EKEYREVOKED || c->status == -ENOKEY || c->status == -EUSERS)
		COUNT(askers_refused);
	if (w->joiner && c->status == -EPROTONOSUPPORT) {
		COUNT(joiners_too_old);
		w->joiner->old = false;
	}
	if (c->kind == RAFTBLK_CHANGE_SET && !c->status) {
		if (c->role == RAFTBLK_SET_VOTER)
			COUNT(promotions);
		else
			COUNT(demotions);
	}
	if (c->kind == RAFTBLK_CHANGE_REMOVE && !c->status) {
		COUNT(removals);
		if (!check_has_left(c->to))
			LOST("node %u: says that %u has left", n->id, c->to);
	}
	if (w->joiner) {
		if (!c->status)
			joined(n, w);
		faults_joined();
	}
	wait_free(w);
}

/* ---- the program ---- */

/*
 * Would another write push a lagging member out of the ring?  Catching up from there is not
 * always possible, so most clients are patient.  Real ones are not, and some runs have
 * those.
 */
static bool must_wait(struct node *n)
{
	struct raftblk_log *log = &n->rep.log;
	struct raftblk_entry *e;
	u64 low = log->last;
	struct node *m;

	for_each_node(m)
		if (m->exists && !m->impostor && !check_has_left(m->id))
			low = min(low, m->dur_last);
	if (low == log->last || !sim.set.throttle)
		return false;
	e = raftblk_log_entry(log, low + 1);
	if (e && e->rec_pos == ~0ULL)
		return false;
	return (!e || (log->tail_pos - e->rec_pos) * 100 > log->ring_sectors * 30 ||
		(log->last - low) * 100 > log->max_entries * 30) && !chance(5);
}

static void some_range(const struct node *n, u64 *sector, u32 *nsect)
{
	u32 b = sim.set.block_sectors;
	u64 blocks = n->rep.size / b;
	u64 most = sim.set.max_req_sectors / b;
	u64 len = chance(600) ? rnd_range(1, min(most, 3ULL)) : rnd_range(1, most);
	u64 at = chance(500) ? rnd(min(blocks, 16ULL)) : rnd(blocks);

	/* near the end, where the volume has grown or will grow */
	if (sim.set.resizes && chance(300))
		at = blocks - rnd(min(blocks, 16ULL)) - 1;

	at = min(at, blocks - len);
	*sector = at * b;
	*nsect = len * b;
}

/* Nobody reads where bits have flipped until they are repaired. */
static bool may_read(u64 sector, u32 nsect)
{
	return !sim.set.verify || sim.final || sector + nsect <= sim.set.flip_from;
}

/*
 * Zero as many sectors as a few bytes in the log can describe, which is much work for some
 * members.
 */
static void client_zero(struct node *n, u64 sector, u32 nsect)
{
	if (sim.set.slow_zeroes && chance(700))
		nsect = round_down(rnd(n->rep.size - sector), sim.set.block_sectors) ?: nsect;
	client_write(n, chance(500) ? RAFTBLK_OP_DISCARD : RAFTBLK_OP_ZERO, sector, nsect);
}

static void some_write(struct node *n, u64 sector, u32 nsect)
{
	if (sim.once)
		once_stream(n, &sector, &nsect);
	client_write(n, RAFTBLK_OP_WRITE, sector, nsect);
}

static void some_request(struct node *n, bool may_write)
{
	u64 sector;
	u32 nsect;

	some_range(n, &sector, &nsect);
	if ((!may_write || chance(300)) && may_read(sector, nsect))
		client_read(n, sector, nsect);
	else if (!may_write || must_wait(n))
		return;
	else if (chance(sim.set.slow_zeroes ? 500 : 900))
		some_write(n, sector, nsect);
	else
		client_zero(n, sector, nsect);
}

/* A reader on another processor sees the gate as it is while the worker runs. */
void client_looks_in(struct node *n)
{
	u64 sector;
	u32 nsect;

	if (!sim.set.direct || n->stopping || n->nr_ops >= sim.set.depth ||
	    !raftblk_gate_is_open(&n->gate, node_now(n)) || !chance(100))
		return;
	some_range(n, &sector, &nsect);
	if (may_read(sector, nsect))
		client_read(n, sector, nsect);
}

static void work(struct node *n)
{
	u32 burst = chance(50) ? sim.set.depth : 1 + rnd(3);

	if (n->fenced || sim.healing || chance(3) || (!is_favourite(n) && chance(30))) {
		if (!n->nr_ops && !n->opening)
			client_close(n);
		else if (n->fenced && chance(300))
			client_write(n, RAFTBLK_OP_WRITE, 0, sim.set.block_sectors);
		return;
	}
	while (burst-- && n->nr_ops < sim.set.depth)
		some_request(n, true);
	if (n->opens == 1 && !n->opening && chance(5))
		client_open(n);
}

/*
 * A write ends at its time-out.  On a shared volume it takes two election times more, in which it
 * settles.  The rest of the limit is for clocks that drift.
 */
static void check_time_outs(const struct node *n)
{
	const struct raftblk_replica_params *p = &sim.set.params;
	u64 limit = 2 * (p->io_timeout_ns + 2 * p->raft.election_ns);
	const struct op *op;

	if (!p->io_timeout_ns)
		return;
	list_for_each_entry(op, &n->ops, link)
		if (op->id && sim.now > max(op->invoked, n->resumed_at) + limit)
			sim_fail("node %u: write %llu does not time out", n->id,
				 (unsigned long long)op->id);
}

static void client_tick(struct event *ev)
{
	struct node *n = ev->node;

	sim_post(rnd_range(1, 2 * sim.set.think), client_tick, n, NULL)->life = n->life;
	if (n->stopping)
		return;
	check_time_outs(n);
	readers_come_and_go(n);
	if (sim.final) {
		/* A member that was cut off learns only now that another one has the device. */
		if (n->fenced && n->opens && !n->nr_ops) {
			client_close(n);
			node_run(n);
		}
		return;
	}
	if (n == favourite && check_has_left(n->id))
		client_favour(&node[rnd(sim.set.nodes)]);
	if (n->opens) {
		work(n);
	} else if (!sim.healing) {
		if (!n->opening && chance(is_favourite(n) ? 300 : 2))
			client_open(n);
		if (chance(n == favourite ? 300 : 60) && n->nr_ops < 4)
			some_request(n, false);
	}
	node_run(n);
}
