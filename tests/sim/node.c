// SPDX-License-Identifier: GPL-2.0
/*
 * One node: a disk, a clock, memory, and the replica between them.  It plays the part of
 * kernel/linux: it starts the actions of raftblk_replica_next() and reports how they ended.
 */
#include "sim.h"
#include "../../kernel/core/log/hash.h"
#include "../../userspace/module/spec_gen.h"

struct node node[SIM_GROUPS * SIM_PEERS];

/* ---- clock ---- */

u64 node_now(const struct node *n)
{
	n = root_of(n);
	return n->base_local + (sim.now - n->base_real) * n->ppm / 1000000;
}

static u64 node_real(const struct node *n, u64 local)
{
	n = root_of(n);
	if (local <= n->base_local)
		return sim.now;
	return n->base_real + (local - n->base_local) * 1000000 / n->ppm + 2;
}

/* From now on the clock runs at another speed, within what the lease allows. */
void node_drift(struct node *n)
{
	u32 d = sim.set.drift_ppm;

	n->base_local = node_now(n);
	n->base_real = sim.now;
	n->ppm = 1000000 + rnd(2 * d + 1) - d;
}

static void node_tick(struct event *ev)
{
	struct node *n = ev->node;

	if ((u64)(uintptr_t)ev->arg != n->tick_gen)
		return;
	n->tick_at = NEVER;
	if (n->stopping)
		return;
	if (node_now(n) >= raftblk_node_call(ini_of(n), deadline)) {
		raftblk_node_call(ini_of(n), tick, node_now(n));
		if (raftblk_node_call(ini_of(n), deadline) > node_now(n))
			n->spins = 0;
		else if (++n->spins > 2000)
			sim_fail("node %u: its deadline stays in the past", n->id);
	}
	node_run(n);
}

static void node_arm(struct node *n)
{
	u64 local = raftblk_node_call(ini_of(n), deadline);
	u64 at;

	if (local == NEVER || n->stopping)
		return;
	at = max(node_real(n, local), sim.now + 1000);
	if (n->tick_at <= at)
		return;
	n->tick_at = at;
	n->tick_gen++;
	sim_post(at - sim.now + rnd(100 * USEC), node_tick, n,
		 (void *)(uintptr_t)n->tick_gen)->life = n->life;
}

/* ---- actions: the log ---- */

struct disk_op *io_new(struct node *n, enum disk_kind kind, u32 bytes,
		       void (*done)(struct disk_op *op))
{
	n->nr_io++;
	return disk_op_new(n, kind, bytes, done);
}

void io_end(struct disk_op *op)
{
	op->node->nr_io--;
	disk_free(op);
}

/* Add a part of the ring, which may wrap around its end. */
static void add_ring(struct disk_op *op, u64 pos, u32 nsect)
{
	const struct raftblk_super *s = &op->node->super;
	u64 at = pos % s->ring_sectors;
	u32 first = min_t(u64, nsect, s->ring_sectors - at);

	disk_add(op, s->ring_start + at, first, 0);
	if (first < nsect)
		disk_add(op, s->ring_start, nsect - first, first * SECTOR);
}

static void log_written(struct disk_op *op)
{
	struct node *n = op->node;
	u64 id = op->a;

	check_log_landed(n, id);
	io_end(op);
	raftblk_replica_log_written(&n->rep, node_now(n), id, 0);
	node_run(n);
}

static void do_log_write(struct node *n, struct raftblk_log_write *w)
{
	u32 bytes = round_up(w->header_bytes + w->payload_bytes, n->super.log_align);
	u32 zeros = bytes + w->slot_bytes;
	struct disk_op *op = io_new(n, DISK_WRITE, zeros + w->clear_sectors * SECTOR, log_written);
	u32 off = w->header_bytes, slots = bytes;
	u32 i;

	if (bytes / SECTOR > n->super.ring_sectors)
		sim_fail("node %u: a record larger than the ring", n->id);
	op->fua = true;
	op->a = w->id;
	raftblk_log_encode(&n->rep.log, w, op->buf);
	if (raftblk_record_is_hashed((void *)op->buf))
		upgrade_check_marked(n, RAFTBLK_FEATURE_HASHES);
	for (i = 0; i < w->nr; i++) {
		struct raftblk_entry *e = raftblk_log_entry(&n->rep.log, w->first + i);

		if (e->op == RAFTBLK_OP_SECTIONS)
			upgrade_logged(n, e);
		if (!e->bytes)
			continue;
		if (!e->payload)
			sim_fail("node %u: entry %llu is written without its payload", n->id,
				 (unsigned long long)(w->first + i));
		memcpy(op->buf + (e->in_slots ? slots : off), e->payload->data, e->bytes);
		if (e->in_slots)
			disk_add_slots(op, e, slots);
		*(e->in_slots ? &slots : &off) += e->bytes;
	}
	if (off != w->header_bytes + w->payload_bytes)
		sim_fail("node %u: record of %u bytes holds %u", n->id,
			 w->header_bytes + w->payload_bytes, off);
	check_log_write(n, w, bytes / SECTOR);
	if (w->pos / n->super.ring_sectors != (w->pos + bytes / SECTOR) / n->super.ring_sectors)
		COUNT(wraps);
	add_ring(op, w->pos, bytes / SECTOR);
	if (w->clear_sectors)
		disk_add(op, n->super.ring_start + w->clear_pos % n->super.ring_sectors,
			 w->clear_sectors, zeros);
	op->stuck = sim.set.flush_ns;
	disk_submit(op);
	once_record_written(n, w);
	faults_record_written(n);
}

static void log_was_read(struct disk_op *op)
{
	struct node *n = op->node;
	struct raftblk_payload *p = op->payload;
	u64 index = op->a, term = op->b;
	u32 want = (u32)(uintptr_t)op->ptr;
	int status = 0;

	memcpy(p->data, op->buf, p->bytes);
	io_end(op);
	if (sim_crc(p->data, p->bytes) != want) {
		payload_put(p);
		p = NULL;
		status = -EBADMSG;
		/*
		 * the entry was forgotten meanwhile, and its place in the ring may have
		 * been reused
		 */
		if (!n->rotten && !n->old_rot && raftblk_log_entry(&n->rep.log, index) &&
		    raftblk_log_term(&n->rep.log, index) == term)
			sim_fail("node %u: entry %llu of term %llu reads back wrong from the ring",
				 n->id, (unsigned long long)index, (unsigned long long)term);
	}
	raftblk_replica_log_read(&n->rep, node_now(n), index, term, p, status);
	node_run(n);
}

static void do_log_read(struct node *n, u64 index, const struct raftblk_entry *e)
{
	struct disk_op *op = io_new(n, DISK_READ, e->bytes, log_was_read);

	COUNT(log_reads);
	op->a = index;
	op->b = e->term;
	op->ptr = (void *)(uintptr_t)e->crc;
	op->payload = payload_new(&n->payloads, e->bytes);
	if (e->in_slots)
		disk_add_slots(op, e, 0);
	else
		add_ring(op, e->pos, e->bytes / SECTOR);
	disk_submit(op);
}

/* ---- actions: vote and checkpoint ---- */

static void vote_written(struct disk_op *op)
{
	struct node *n = op->node;
	struct raftblk_vote v;

	if (raftblk_vote_decode(&v, n->super.uuid, op->buf))
		sim_fail("node %u: wrote a vote that does not decode", n->id);
	check_vote_landed(n, &v);
	io_end(op);
	raftblk_replica_vote_written(&n->rep, node_now(n), 0);
	node_run(n);
}

static void do_vote_write(struct node *n, const struct raftblk_vote *v)
{
	struct disk_op *op = io_new(n, DISK_WRITE, RAFTBLK_VOTE_BYTES, vote_written);

	op->fua = true;
	if (sim.set.slow_votes && !sim.healing && chance(300)) {
		COUNT(votes_stuck);
		op->stuck = rnd(2 * ELECTION);
	}
	raftblk_vote_encode(v, n->super.uuid, op->buf);
	disk_add(op, RAFTBLK_VOTE_SECTOR(v->generation), RAFTBLK_VOTE_BYTES / SECTOR, 0);
	disk_submit(op);
}

static void ckpt_written(struct disk_op *op)
{
	struct node *n = op->node;
	struct raftblk_ckpt c;
	bool begins;

	COUNT(checkpoints);
	if (node_ckpt_read(n, op->a, &c))
		sim_fail("node %u: wrote a checkpoint that does not decode", n->id);
	begins = check_ckpt_begins(n, &c);
	check_ckpt_landed(n, &c);
	once_ckpt_landed(n);
	io_end(op);
	raftblk_replica_ckpt_written(&n->rep, node_now(n), 0);
	if (begins && n->rep.ckpt.generation == c.generation)
		check_log_reset(n, c.boundary.index, c.boundary.term);
	node_run(n);
}

static void do_ckpt_write(struct node *n, const struct raftblk_ckpt *c)
{
	u32 list_bytes = raftblk_ckpt_list_bytes(c);
	struct disk_op *op = io_new(n, DISK_WRITE, RAFTBLK_META_BYTES + list_bytes, ckpt_written);

	check_ckpt_write(n, c);
	upgrade_check_marked(n, raftblk_sections_features(&c->applied.sections));
	upgrade_check(n, &c->applied);
	op->a = c->generation & 1;
	if ((c->flags & RAFTBLK_CKPT_F_INCOMPLETE) || n->incomplete)
		faults_catchup(n);
	op->fua = true;
	raftblk_ckpt_encode(c, n->super.uuid, op->buf);
	disk_add(op, RAFTBLK_CKPT_SECTOR(c->generation), RAFTBLK_META_BYTES / SECTOR, 0);
	memcpy(op->buf + RAFTBLK_META_BYTES, c->applied.sections.list, list_bytes);
	if (list_bytes)
		disk_add(op, RAFTBLK_SECTIONS_SECTOR(c->generation), list_bytes / SECTOR,
			 RAFTBLK_META_BYTES);
	disk_submit(op);
}

/* ---- actions: the data area ---- */

static void applied(struct disk_op *op)
{
	struct node *n = op->node;
	u64 index = op->a;

	if (op->payload)
		payload_put(op->payload);
	check_applied(n, index, op->range);
	io_end(op);
	raftblk_replica_applied(&n->rep, node_now(n), index, 0);
	node_run(n);
}

static void has_data(const struct node *n)
{
	if (!n->super.data_sectors)
		sim_fail("node %u: touches data, and is a witness", n->id);
}

/*
 * A device that cannot zero by itself zeroes one entry at a time, and the remaining work is
 * bounded, here and on the followers.
 */
static void check_slow_zeroes(struct node *n, struct disk_op *op, const struct raftblk_entry *e)
{
	u64 most = 3 * (n->super.ring_sectors + n->rep.applied.volume_sectors), owed = 0, i;
	const struct raftblk_entry *other;
	const struct disk_op *before;

	list_for_each_entry(before, &n->disk.inflight, link)
		if (before->done == applied && before->b)
			LOST("node %u: writes zeros for two entries at once", n->id);
	/* After a start, entries applied since the checkpoint are applied again. */
	for (i = max(n->rep.applied.index, n->rep.track.replay_end) + 1; i <= n->rep.log.last;
	     i++) {
		other = raftblk_log_entry(&n->rep.log, i);
		if (other && raftblk_entry_is_data(other) && other->op != RAFTBLK_OP_WRITE)
			owed += other->nsect;
	}
	if (owed > most)
		LOST("node %u: has %llu sectors to zero", n->id, (unsigned long long)owed);
	COUNT(zeroes_slow);
	op->b = true;
	op->stuck = e->nsect * sim.set.disk_max / 16;
}

/* Discarded blocks read as zeros on every member, so write zeros. */
static void do_apply(struct node *n, u64 index, const struct raftblk_entry *e, u32 offset)
{
	bool data = raftblk_entry_is_data(e);
	struct disk_op *op = io_new(n, DISK_WRITE, data ? e->nsect * SECTOR : 0, applied);

	COUNT(applies);
	has_data(n);
	check_apply(n, index, e);
	op->a = index;
	if (data) {
		if (e->sector + e->nsect > n->super.data_sectors)
			sim_fail("node %u: entry %llu lies beyond the volume", n->id,
				 (unsigned long long)index);
		disk_add_data(op, e->sector, e->nsect, 0);
		op->range = (struct raftblk_run){ e->sector, e->nsect };
	}
	if (e->op == RAFTBLK_OP_WRITE) {
		if (!e->payload)
			sim_fail("node %u: entry %llu is applied without its payload", n->id,
				 (unsigned long long)index);
		payload_get(e->payload);
		op->payload = e->payload;
		memcpy(op->buf, e->payload->data + offset, e->nsect * SECTOR);
	} else if (n->rep.params.slow_zeroes) {
		check_slow_zeroes(n, op, e);
	}
	disk_submit(op);
}

static void flushed(struct disk_op *op)
{
	struct node *n = op->node;

	n->flushed = op->a;
	io_end(op);
	raftblk_replica_flushed(&n->rep, node_now(n), 0);
	node_run(n);
}

static void do_flush(struct node *n)
{
	struct disk_op *op = io_new(n, DISK_FLUSH, 0, flushed);

	if (sim.set.full_logs && !sim.healing && chance(300)) {
		COUNT(flushes_stuck);
		op->stuck = rnd(20 * ELECTION);
	}
	op->a = check_flush(n);
	disk_submit(op);
}

static void read_done(struct disk_op *op)
{
	struct node *n = op->node;
	struct raftblk_req *req = op->ptr;
	int status = op->failed ? -EIO : 0;
	u32 i;

	if (op->failed)
		COUNT(reads_broken);
	for (i = 0; i < op->nr_pieces; i++)
		memcpy(user_read_buf(req) + op->piece[i].offset,
		       op->buf + op->piece[i].offset, op->piece[i].nsect * SECTOR);
	io_end(op);
	raftblk_replica_read_done(&n->rep, node_now(n), req, status);
	node_run(n);
}

static void do_read(struct node *n, struct raftblk_req *req)
{
	struct disk_op *op = io_new(n, DISK_READ, req->nsect * SECTOR, read_done);
	u64 at = req->sector;
	u32 i;

	op->ptr = req;
	has_data(n);
	for (i = 0; i < req->nr_segments; i++) {
		struct raftblk_segment *seg = &req->segment[i];
		u32 off = (at - req->sector) * SECTOR;
		u8 *to = user_read_buf(req) + off;

		if (seg->sector != at || !seg->nsect ||
		    at + seg->nsect > req->sector + req->nsect)
			sim_fail("node %u: the segments of a read have a hole", n->id);
		if (seg->payload) {
			assert(seg->payload->refs);
			if (seg->offset + seg->nsect * SECTOR > seg->payload->bytes)
				sim_fail("node %u: a read goes beyond a payload", n->id);
			memcpy(to, seg->payload->data + seg->offset, seg->nsect * SECTOR);
		} else if (seg->zero) {
			memset(to, 0, seg->nsect * SECTOR);
		} else {
			disk_add_data(op, at, seg->nsect, off);
		}
		if (seg->payload || seg->zero)
			COUNT(reads_overlay);
		at += seg->nsect;
	}
	if (at != req->sector + req->nsect)
		sim_fail("node %u: the segments of a read end early", n->id);
	once_delay_read(op);
	disk_submit(op);
}

/* ---- the worker ---- */

/* The fields of @m that are not 0, by name. */
static const char *fields_text(const struct raftblk_msg *m)
{
	const struct raftblk_msg_kind *kind = raftblk_msg_kind(m->type);
	static char text[512];
	u32 i, len = 0;

	text[0] = 0;
	for (i = 0; i < kind->nr_fields; i++) {
		unsigned long long value = raftblk_msg_get(m, &kind->field[i]);

		if (value)
			len += snprintf(text + len, sizeof(text) - len, " %s %llu",
					kind->field[i].name, value);
	}
	return text;
}

static void do_send(struct node *n, struct raftblk_msg *m)
{
	struct node *to = node_reached(n, m->to);

	if (!to) {
		/* a member that was added but never appeared */
		if (m->payload)
			payload_put(m->payload);
		return;
	}
	trace("%u/%u -> %u %s term %llu nr %u%s", n->group, n->id, m->to, raftblk_msg_kind(m->type)->name,
	      (unsigned long long)m->term, m->nr, fields_text(m));
	sim.count->shard_frames += !!n->group;
	if (m->type == RAFTBLK_MSG_GOT && m->bytes && node_in_pool(n) && to->slot == n->slot)
		sim.count->reads_of_own_copy += n->rep.raft.role != RAFT_LEADER;
	check_send(n, m);
	if (m->type == RAFTBLK_MSG_APPEND && node_in_pool(n) && node_is_witness(to))
		witness_sent(n, to, m);
	if (m->type == RAFTBLK_MSG_LIST_RESP || m->type == RAFTBLK_MSG_BLOCKS)
		history_check_list(n, m);
	if (m->type == RAFTBLK_MSG_TIMEOUT_NOW && node_is_witness(n))
		COUNT(witness_hands_over);
	if (m->type == RAFTBLK_MSG_BOUNDARY)
		COUNT(boundaries_with_sections);
	net_send(n, to, m);
	if (m->payload)
		payload_put(m->payload);
}

/* Is another member catching up at the same time? */
static bool another_catches_up(const struct node *n)
{
	const struct node *m;

	for_each_member(m, n->group)
		if (m != n && m->up && m->rep.raft.incomplete)
			return true;
	return false;
}

static void do_event(struct node *n, const struct raftblk_action *a)
{
	trace("node %u/%u: event %s a %lld b %llu", n->group, n->id, spec_event_kind.names[a->event.type],
	      (long long)a->event.a, (unsigned long long)a->event.b);
	if (a->event.type == RAFTBLK_EVENT_LEADER || a->event.type == RAFTBLK_EVENT_MEMBER_BACK)
		sim.unrest_at = sim.now;
	switch (a->event.type) {
	case RAFTBLK_EVENT_FENCED:
		COUNT(fenced);
		user_fenced(n);
		break;
	case RAFTBLK_EVENT_BEHIND:
		COUNT(behind);
		break;
	case RAFTBLK_EVENT_REFUSED:
		COUNT(doubts);
		if (!sim.set.lies && !(sim.forgetful && a->event.b == RAFTBLK_DOUBT_STREAM))
			LOST("node %u: refuses what node %lld says: %s", n->id, (long long)a->event.a,
			     raftblk_doubt_text(a->event.b));
		break;
	case RAFTBLK_EVENT_DISK_STUCK:
		COUNT(disks_stuck);
		break;
	case RAFTBLK_EVENT_WAITS_FOR_DATA:
		COUNT(witness_waits);
		break;
	case RAFTBLK_EVENT_CATCHUP_BEGIN:
		COUNT(catchups_begun);
		if (another_catches_up(n))
			COUNT(catchups_at_once);
		/* the member would copy the flipped bits for good */
		faults_unflip();
		if (node_is_witness(n))
			COUNT(witness_boundaries);
		faults_catchup(n);
		break;
	case RAFTBLK_EVENT_CATCHUP_SOURCE:
		COUNT(source_changes);
		/* after a power cut, it goes on without a new beginning */
		faults_unflip();
		break;
	case RAFTBLK_EVENT_CATCHUP_END:
		COUNT(catchups_ended);
		faults_catchup(n);
		/* it may have been paused since it became complete */
		faults_unflip();
		check_caught_up(n);
		break;
	case RAFTBLK_EVENT_RESIZED:
		grow_step(n);
		break;
	case RAFTBLK_EVENT_UPGRADED:
		upgrade_step(n);
		break;
	case RAFTBLK_EVENT_OLDER_DISK:
		COUNT(older_disks);
		if (!n->scarred && !n->impostor)
			LOST("node %u: believes node %lld that its disk is an older copy", n->id,
			     (long long)a->event.a);
		break;
	case RAFTBLK_EVENT_PROVEN:
		COUNT(proven);
		n->rotten = false;
		/* Members that it has not heard from yet may know that it lacks more. */
		n->scarred = n->set_back && !n->rep.raft.recall.sure;
		break;
	case RAFTBLK_EVENT_VERIFY_DIFFERS:
		COUNT(flips_found);
		if (!faults_flipped(a->event.a, a->event.b, a->event.c))
			LOST("node %u: says that sectors %llu + %llu differ on %lld, where nothing was ever wrong",
			     n->id, (unsigned long long)a->event.b, (unsigned long long)a->event.c,
			     (long long)a->event.a);
		break;
	case RAFTBLK_EVENT_VERIFY_END:
		sim.count->verified += !a->event.a;
		sim.count->mended += a->event.c;
		break;
	case RAFTBLK_EVENT_REPAIR_FAILED:
		COUNT(repairs_failed);
		break;
	case RAFTBLK_EVENT_BLOCKS_LOST:
		sim.count->blocks_lost += DIV_ROUND_UP(a->event.c, RAFTBLK_BLOCK_SECTORS);
		if (!sim.set.lse)
			LOST("node %u: does without sector %llu, and no disk has lost any", n->id,
			     (unsigned long long)a->event.b);
		break;
	case RAFTBLK_EVENT_REMOVED:
		if (n->is_client ? !machine_of(n)->leaving : !check_has_left(n->group, n->id))
			LOST("node %u: believes that it has left", n->id);
		break;
	case RAFTBLK_EVENT_COPY:
	case RAFTBLK_EVENT_SUPERSEDED:
		if (!sim.set.cloned)
			LOST("node %u: believes that another machine runs as the same member", n->id);
		break;
	case RAFTBLK_EVENT_FAULT:
		if (!n->rotten && n->disk_failed != n->life)
			sim_fail("node %u: stopped itself with %lld", n->id, (long long)a->event.a);
		break;
	default:
		break;
	}
}

static void node_do(struct node *n, struct raftblk_action *a)
{
	if (sim.set.adapts && !n->is_client)
		speed_count(n, a);
	switch (a->type) {
	case RAFTBLK_ACT_SEND:
		if (a->msg.type == RAFTBLK_MSG_GOT && a->msg.status == EIO)
			request_refused(node_in(n->group, a->msg.to), a->msg.ctx);
		do_send(n, &a->msg);
		break;
	case RAFTBLK_ACT_LOG_WRITE:
		do_log_write(n, a->write);
		break;
	case RAFTBLK_ACT_LOG_READ:
		do_log_read(n, a->index, &a->entry);
		break;
	case RAFTBLK_ACT_VOTE_WRITE:
		do_vote_write(n, &a->vote);
		break;
	case RAFTBLK_ACT_CKPT_WRITE:
		do_ckpt_write(n, a->ckpt);
		break;
	case RAFTBLK_ACT_APPLY:
		do_apply(n, a->index, &a->entry, a->offset);
		break;
	case RAFTBLK_ACT_FLUSH:
		do_flush(n);
		break;
	case RAFTBLK_ACT_READ:
		do_read(n, a->req);
		break;
	case RAFTBLK_ACT_DONE:
		check_done(n, a->req);
		if (ini_of(n)->owner.fenced)
			n->fenced_at = sim.now;
		if (a->req->status)
			device_serve(n);
		user_done(n, a->req);
		break;
	case RAFTBLK_ACT_OPENED:
		if (raftblk_device_has_asked(&machine_of(n)->dev, n->group, a->open))
			raftblk_device_opened(&machine_of(n)->dev, n->group, ini_of(n),
					      node_now(n));
		else
			user_opened(n, a->open);
		break;
	case RAFTBLK_ACT_CHANGED:
		if (backup_answered(a->change))
			break;
		if (a->change->kind == RAFTBLK_CHANGE_LOCK)
			lock_answered(a->change);
		else
			ask_answered(n, a->change);
		break;
	case RAFTBLK_ACT_EVENT:
		do_event(n, a);
		break;
	case RAFTBLK_ACT_VMAP_WRITE:
		vmap_write(n, a->block);
		break;
	case RAFTBLK_ACT_PLACES_WRITE:
		once_places_write(n, a);
		break;
	case RAFTBLK_ACT_CHUNK_READ:
		has_data(n);
		chunk_read(n, &a->io);
		break;
	case RAFTBLK_ACT_CHUNK_WRITE:
		chunk_write(n, &a->io);
		break;
	case RAFTBLK_ACT_CHUNK_SERVE:
		has_data(n);
		chunk_serve(n, &a->io);
		break;
	case RAFTBLK_ACT_CHUNK_HASH:
		has_data(n);
		chunk_hash(n, &a->io);
		break;
	case RAFTBLK_ACT_REPAIR_LOOK:
		repair_look(n, &a->io);
		break;
	case RAFTBLK_ACT_REPAIR_WRITE:
		repair_write(n, &a->io);
		break;
	case RAFTBLK_ACT_MARK:
		upgrade_mark(n, a->features);
		break;
	case RAFTBLK_ACT_HISTORY_WRITE:
		history_write(n, a->run);
		break;
	case RAFTBLK_ACT_HISTORY_READ:
		history_read(n, a->run);
		break;
	case RAFTBLK_ACT_SCRUB_READ:
		scrub_read(n, a->scrub.sector, a->scrub.blocks);
		break;
	case RAFTBLK_ACT_SCRUB_WRITE:
		scrub_write(n, a->scrub.sector);
		break;
	case RAFTBLK_ACT_SCRUB_SUPERS:
		scrub_supers(n);
		break;
	case RAFTBLK_ACT_GROW:
		has_data(n);
		grow_step(n);
		node_grow(n, a->grow.sectors);
		break;
	}
}

/* Whom a node reaches, and trusts, changes only with its configuration or between its rounds. */
struct peers {
	u64 config_gen;
	u32 guest, nr;
	const struct node *at[RAFTBLK_MAX_MEMBERS + 1];
};

static void peers_find(const struct node *n, struct peers *p)
{
	const struct raftblk_contact c = raftblk_node_contact(ini_of(n));
	const struct raftblk_config *config = ini_of(n)->config;

	*p = (struct peers){ c.config_gen, c.guest, config->nr + !!c.guest, {} };
	for (u32 i = 0; i < p->nr; i++) {
		const struct node *to = node_reached(n, i < config->nr ? config->member[i].id : c.guest);

		if (to && to != n && (n->is_client || keys_trust(n, to)))
			p->at[i] = to;
	}
}

static u32 node_ready(const struct node *n, struct peers *p)
{
	u32 ready = 0;

	if (!p->nr || p->config_gen != raftblk_node_contact(ini_of(n)).config_gen ||
	    p->guest != n->rep.raft.guest)
		peers_find(n, p);
	for (u32 i = 0; i < p->nr; i++)
		if (p->at[i])
			ready |= net_ready(n, p->at[i], false) << i | net_ready(n, p->at[i], true) << (16 + i);
	return ready;
}

/* The root is the last one of its machine to go. */
static void node_exit(struct node *n)
{
	for_each_with(w, n)
		if (w != n && w->up)
			return;
	if (!n->is_client) {
		check_stopped(n);
		raftblk_replica_exit(&n->rep);
	}
	if (!list_empty(&n->payloads))
		sim_fail("node %u: payload of %u bytes leaked with %u references", n->id,
			 list_first_entry(&n->payloads, struct raftblk_payload, link)->bytes,
			 list_first_entry(&n->payloads, struct raftblk_payload, link)->refs);
	node_is_down(n);
}

static void node_act(struct node *n, u64 now)
{
	struct raftblk_action a;
	struct peers peers = {};
	u32 loops = 0;

	while (raftblk_node_call(ini_of(n), next, now, node_ready(n, &peers), &a)) {
		if (++loops > 100000)
			sim_fail("node %u: hands out actions without end (type %d)", n->id, a.type);
		check_node(n);
		if (raftblk_action_shows(&a))
			raftblk_replica_gate(&n->rep, &n->gate);
		scrub_check_action(n, &a);
		node_do(n, &a);
		user_looks_in(n);
	}
}

/*
 * Carry out everything that the replica wants done after an event.  The clock is read only
 * once.  If the machine is paused right after that, everything happens as if no time had
 * passed.
 */
void node_run_at(struct node *n, u64 now)
{
	const struct raftblk_initiator *ini = ini_of(n);
	u64 seen;

	check_node(n);
	raftblk_replica_direct_reads(&n->rep, now, n->direct_busy, n->direct_ended);
	for (node_act(n, now); device_serve(n); node_act(n, node_now(n)))
		;
	check_node(n);
	raftblk_replica_gate(&n->rep, &n->gate);
	cache_publish(n);
	move_watch(n);
	service_watch(n);
	keys_follow(n);
	if (sim.snapshots && n->group && !n->is_client)
		pause_watch(n, now);
	seen = raftblk_node_contact(ini).config_gen + ini->roster.version + ini->searches +
	       n->rep.keyring.version;
	if (seen != n->seen)
		dial_soon();
	n->seen = seen;
	device_spread(root_of(n));
	if (!n->stopping)
		node_arm(n);
	else if (!n->nr_io)
		node_exit(n);
}

static void run_now(struct event *ev)
{
	ev->node->run_due = false;
	node_run_at(ev->node, node_now(ev->node));
}

void node_run(struct node *n)
{
	if (n->pause_in_run && !n->stopping) {
		n->pause_in_run = false;
		n->late_now = node_now(n);
		node_pause(n);
		return;
	}
	/* Act like a worker that was busy, and finds everything that has arrived meanwhile. */
	if (sim.set.rounds && !n->stopping && (n->run_due || chance(200))) {
		check_node(n);
		if (!n->run_due)
			sim_post(rnd(200 * USEC), run_now, n, NULL)->life = n->life;
		n->run_due = true;
		COUNT(rounds);
		return;
	}
	node_run_at(n, node_now(n));
}

/* ---- messages ---- */

static bool payloads_attach(struct node *n, struct raftblk_msg *m, const u8 *bytes)
{
	u32 i;

	if (m->bytes) {
		m->payload = payload_new(&n->payloads, m->bytes);
		memcpy(m->payload->data, bytes, m->bytes);
		return sim_crc(m->payload->data, m->bytes) == raftblk_msg_payload_crc(m);
	}
	if (!raftblk_msg_kind(m->type)->entries)
		return true;
	for (i = 0; i < m->nr; i++) {
		struct raftblk_entry *e = &m->ent[i];

		if (!e->bytes)
			continue;
		e->payload = payload_new(&n->payloads, e->bytes);
		memcpy(e->payload->data, bytes, e->bytes);
		bytes += e->bytes;
		if (sim_crc(e->payload->data, e->bytes) != e->crc)
			return false;
	}
	return true;
}

static void payloads_detach(struct raftblk_msg *m)
{
	u32 i;

	for (i = 0; m->ent && i < m->nr; i++)
		if (m->ent[i].payload)
			payload_put(m->ent[i].payload);
	if (m->payload)
		payload_put(m->payload);
}

static void told(struct event *ev)
{
	struct node *n = ev->node;

	if (n->stopping)
		return;
	trace("node %u: is told that it has left", n->id);
	COUNT(told);
	raftblk_node_call(ini_of(n), removed, node_now(n));
	node_run(n);
}

/* Tell it as the shell does when a removed member connects, but here not always, and late. */
void node_tell_left(const struct node *n, u32 from)
{
	struct node *m = node_in(n->group, from);

	if (m && m->up && !m->is_client && !n->is_client && !ini_of(m)->removed &&
	    raft_has_left(&n->rep.raft, from) &&
	    net_ready(n, m, false) && chance(sim.healing ? 500 : 10))
		sim_post(rnd(5 * sim.set.net_max), told, m, NULL)->life = m->life;
}

/* A packet has arrived.  An invalid one is dropped; the shell would drop the connection. */
void node_receive(struct node *n, u32 from, const u8 *bytes, u32 len)
{
	static struct raftblk_entry ent[RAFTBLK_MSG_MAX_ENTRIES];
	const struct raftblk_wire_header *h = (const void *)bytes;
	u32 head = sizeof(*h) + le16_to_cpu(h->body_bytes);
	u64 dropped = n->rep.catchup.dropped;
	struct raftblk_msg m;
	int err;

	if (n->stopping)
		return;
	memset(&m, 0, sizeof(m));
	if (raftblk_wire_check_header(h) || head + le32_to_cpu(h->payload_bytes) != len)
		return;
	memset(ent, 0, raftblk_msg_kind(h->type)->entries ? sizeof(ent) : 0);
	err = raftblk_wire_decode(h, h + 1, &m, ent, RAFTBLK_SECTOR_MAX);
	/* If it was damaged on the way, it was not read at all. */
	if (err && m.type && !sim.set.lies)
		sim_fail("node %u: %s from node %u is not valid", n->id,
			 raftblk_msg_kind(h->type)->name, from);
	if (err || !upgrade_is_understood(n, &m))
		return;
	m.from = from;
	if (!payloads_attach(n, &m, bytes + head)) {
		payloads_detach(&m);
		return;
	}
	keys_in_message(n, &m);
	raftblk_node_call(ini_of(n), receive, node_now(n), &m);
	if (n->rep.catchup.dropped != dropped)
		chunk_dropped(n, &m);
	node_tell_left(n, from);
	node_run(n);
}
