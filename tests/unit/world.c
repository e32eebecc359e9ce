// SPDX-License-Identifier: GPL-2.0
#include "../../kernel/core/replica/internal.h"
#include "world.h"

struct world world[4];
u64 now;
int world_failures;
static LIST_HEAD(payloads);
static u32 acts;	/* actions in this test so far */

/* ---- payloads ---- */

struct raftblk_payload *world_payload(u32 bytes, u8 fill)
{
	struct raftblk_payload *p = payload_new(&payloads, bytes);

	memset(p->data, fill, bytes);
	return p;
}

static const struct raftblk_payload_ops ops = PAYLOAD_OPS(&payloads);

/* ---- the ring ---- */

static void ring_copy(struct world *w, u64 pos, void *buf, u32 bytes, bool write)
{
	u32 i;

	for (i = 0; i < bytes; i += 512) {
		u8 *at = w->ring + (pos + i / 512) % w->super.ring_sectors * 512;

		if (write)
			memcpy(at, (u8 *)buf + i, 512);
		else
			memcpy((u8 *)buf + i, at, 512);
	}
}

static int ring_read(void *ctx, u64 sector, u32 nsect, void *buf)
{
	struct world *w = ctx;

	memcpy(buf, w->ring + sector * 512, nsect * 512);
	now += w->recover_ns;
	w->recover_ns = 0;
	return 0;
}

static void ring_write(struct world *w, const struct raftblk_log_write *wr, bool land)
{
	u32 bytes = round_up(wr->header_bytes + wr->payload_bytes, w->super.log_align);
	u8 *buf = calloc(1, bytes);
	u32 off = wr->header_bytes;
	u32 i;

	raftblk_log_encode(&w->rep.log, (struct raftblk_log_write *)wr, buf);
	for (i = 0; i < wr->nr; i++) {
		struct raftblk_entry *e = raftblk_log_entry(&w->rep.log, wr->first + i);

		if (e->bytes)
			memcpy(buf + off, e->payload->data, e->bytes);
		off += e->bytes;
	}
	if (land)
		ring_copy(w, wr->pos, buf, bytes, true);
	free(buf);
}

/* ---- setting up a world ---- */

static struct rng secrets;

static void make_secret(void *buf, size_t bytes)
{
	while (bytes--)
		((u8 *)buf)[bytes] = rng_next(&secrets);
}

void world_make(u32 id, u32 voters)
{
	struct world *w = &world[id];
	struct raftblk_config *c = &w->ckpt[0].applied.config;
	u32 i;

	memset(w, 0, sizeof(*w));
	w->id = id;
	w->params = (struct raftblk_replica_params)RAFTBLK_REPLICA_PARAMS_DEFAULT;
	w->params.raft.recall_ns = 0;	/* tests play some members themselves */
	w->params.apply_wait_ns = 0;
	w->params.random = make_secret;
	memset(w->params.public_key, W_KEY(id), RAFTBLK_KEY_LEN);
	memset(w->super.uuid, 7, 16);
	memset(w->super.incarnation, id, 16);
	w->super.node_id = id;
	w->super.block_size = 512;
	w->super.ring_start = RAFTBLK_RING_START;
	w->super.ring_sectors = W_RING_SECTORS;
	w->super.data_sectors = W_VOLUME;
	w->super.volume_sectors = W_VOLUME;
	w->room = W_VOLUME_MAX;
	memset(w->data + W_VOLUME * 512, 0xdb, (W_VOLUME_MAX - W_VOLUME) * 512);
	w->super.log_align = 512;
	w->super.max_entries = W_ENTRIES;
	w->super.extent_sectors = W_EXTENT;
	w->ckpt[0].applied.volume_sectors = W_VOLUME;
	for (i = 0; i < voters; i++) {
		c->member[i].id = i + 1;
		c->member[i].flags = RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW;
		c->member[i].addr.family = 4;
		c->member[i].addr.port = 7789;
		memset(c->member[i].incarnation, i + 1, 16);
	}
	c->nr = voters;
	c->next_id = voters + 1;
}

static void *history_at(const struct world *w, u64 sector)
{
	return w->history + (sector - W_MAP_START) * 512;
}

void world_history_found(struct world *w)
{
	u64 sector = raftblk_replica_history_tail(&w->rep);

	if (sector)
		raftblk_replica_history_found(&w->rep, history_at(w, sector));
}

void world_start(struct world *w)
{
	struct raftblk_reader rd = { ring_read, w, w->work, sizeof(w->work), NULL };
	u32 v = w->vote[1].generation > w->vote[0].generation;
	u32 c = w->ckpt[1].generation > w->ckpt[0].generation;
	u32 i;

	w->slot = calloc(W_ENTRIES, sizeof(*w->slot));
	memset(w->version, 0, sizeof(w->version));
	memset(w->vmap_block, 0, sizeof(w->vmap_block));
	raftblk_vmap_init(&w->vmap, &w->super, w->version[0], &w->vmap_block[0]);
	raftblk_vmap_set(&w->vmap, 0, w->super.data_sectors, w->map_saved);
	w->nr_held = 0;
	w->up = true;
	check(!raftblk_replica_init(&w->rep, &w->super, &w->vote[v], &w->ckpt[c], &w->params,
				    &ops, w->slot, &rd, &w->vmap, now,
				    12345 + w->id + ((u64)w->lives++ << 32), &w->found));
	world_history_found(w);
	for (i = 1; i < ARRAY_SIZE(world); i++)
		if (world[i].up && i != w->id)
			raftblk_replica_connected(&world[i].rep, now, w->id);
	world_run(w);
}

void world_crash(struct world *w)
{
	u32 i;

	if (!w->up)
		return;
	w->up = false;
	for (i = 0; i < w->nr_held; i++)
		if (w->held[i].type == RAFTBLK_ACT_APPLY && w->held[i].entry.payload)
			payload_put(w->held[i].entry.payload);
	raftblk_replica_exit(&w->rep);
	free(w->slot);
	for (i = 1; i < ARRAY_SIZE(world); i++)
		if (world[i].up)
			raft_peer_gone(&world[i].rep.raft, w->id);
}

void world_stop(struct world *w)
{
	raftblk_replica_stop(&w->rep, now);
	world_release(w);
	world_run(w);
	world_crash(w);
}

void world_begin(void)
{
	memset(world, 0, sizeof(world));
	now = 1000 * MS;
	payloads_gone(&payloads);
	acts = 0;
	secrets = rng_seed(1);
	world_failures = 0;
}

void world_end(void)
{
	u32 i;

	for (i = 1; i < ARRAY_SIZE(world); i++)
		if (world[i].up)
			world_stop(&world[i]);
	CHECK_EQ(world_failures, 0);
	CHECK_EQ(payload_count(&payloads), 0);
}

/* Blocks that these sectors touch: can one of them not be read? */
static bool any_bad(const struct world *w, u64 sector, u32 nsect)
{
	u64 i;

	for (i = sector / 8; i * 8 < sector + nsect; i++)
		if (w->bad[i])
			return true;
	return false;
}

static u64 bad_blocks(const struct world *w, const struct raftblk_chunk_io *io)
{
	u64 bad = 0;
	u32 i;

	for (i = 0; i < io->nsect / 8; i++)
		if ((io->differ & (1ULL << i)) && w->bad[io->sector / 8 + i])
			bad |= 1ULL << i;
	return bad;
}

static void apply(struct world *w, const struct raftblk_entry *e)
{
	u64 i;

	for (i = DIV_ROUND_UP(e->sector, 8); i * 8 + 8 <= e->sector + e->nsect; i++)
		w->bad[i] = false;
	if (e->payload)
		memcpy(w->data + e->sector * 512, e->payload->data, e->bytes);
	else
		memset(w->data + e->sector * 512, 0, e->nsect * 512);
}

/* The buffer of a read follows its request. */
static void fill_read(struct world *w, struct raftblk_req *req)
{
	u8 *buf = req->peer ? req->payload->data : (u8 *)(req + 1);
	u32 i;

	for (i = 0; i < req->nr_segments; i++) {
		const struct raftblk_segment *s = &req->segment[i];
		u8 *to = buf + (s->sector - req->sector) * 512;

		if (s->payload)
			memcpy(to, s->payload->data + s->offset, s->nsect * 512);
		else if (s->zero)
			memset(to, 0, s->nsect * 512);
		else
			memcpy(to, w->data + s->sector * 512, s->nsect * 512);
	}
}

static int read_status(const struct world *w, const struct raftblk_req *req, int status)
{
	const struct raftblk_segment *s;
	u32 i;

	for (i = 0; i < req->nr_segments; i++) {
		s = &req->segment[i];
		if (!s->payload && !s->zero && (status || any_bad(w, s->sector, s->nsect)))
			return -EIO;
	}
	return 0;
}

static void log_read(struct world *w, const struct raftblk_action *a, int status)
{
	struct raftblk_payload *p = world_payload(a->entry.bytes, 0);

	ring_copy(w, a->entry.pos, p->data, a->entry.bytes, false);
	if (!status && raftblk_crc(p->data, p->bytes) != a->entry.crc)
		status = -EBADMSG;
	if (status) {
		payload_put(p);
		p = NULL;
	}
	raftblk_replica_log_read(&w->rep, now, a->index, a->entry.term, p, status);
}

/* What is written is never read back, because only the core's part matters. */
static void vmap_write(struct world *w, u32 block)
{
	u8 buf[RAFTBLK_META_BYTES];

	raftblk_vmap_encode(&w->vmap, block, buf);
}

static void history_read(struct world *w, struct raftblk_history_run run, int status)
{
	memcpy(w->work, history_at(w, run.sector), run.pages * RAFTBLK_META_BYTES);
	w->history_read += run.pages;
	raftblk_replica_history_read(&w->rep, now, w->work, status);
}

static void chunk_write(struct world *w, const struct raftblk_chunk_io *io)
{
	u32 i;

	chunk_fill(w->data + io->sector * 512, io);
	for (i = 0; i < io->nsect / 8; i++)
		if (io->differ & (1ULL << i))
			w->bad[io->sector / 8 + i] = false;
}

/* Report that every block differs, or all that were asked for. */
static void chunk_serve(struct world *w, const struct raftblk_chunk_io *io, int status)
{
	struct raftblk_chunk_diff d = { };
	u32 i;

	if (bad_blocks(w, io))
		status = -EIO;
	if (!status) {
		d.payload = world_payload(io->nsect * 512, 0);
		for (i = 0; i < io->nsect / 8; i++) {
			if (!(io->differ & (1ULL << i)))
				continue;
			d.differ |= 1ULL << i;
			memcpy(d.payload->data + d.bytes, w->data + (io->sector + i * 8) * 512,
			       4096);
			d.bytes += 4096;
		}
		d.payload->bytes = d.bytes;
		d.crc = raftblk_crc(d.payload->data, d.bytes);
	}
	raftblk_replica_chunk_served(&w->rep, now, io->id, &d, status);
}

static void chunk_hash(struct world *w, const struct raftblk_chunk_io *io)
{
	u64 good = io->differ & ~bad_blocks(w, io);
	u32 i;

	memset(io->hash, 0, RAFTBLK_CHUNK_BLOCKS * sizeof(*io->hash));
	for (i = 0; i < io->nsect / 8; i++)
		if (good & (1ULL << i))
			io->hash[i] = 1 + raftblk_crc(w->data + (io->sector + i * 8) * 512, 4096);
}

static void grow(struct world *w, u64 sectors, bool assume_zero, int status)
{
	u32 map = ++w->maps & 1;
	u64 old = w->super.data_sectors;

	if (!status && sectors > w->room)
		status = -ENOSPC;
	if (!status) {
		if (!assume_zero)
			memset(w->data + old * 512, 0, (sectors - old) * 512);
		w->super.data_sectors = sectors;
	}
	memset(w->version[map], 0, sizeof(w->version[map]));
	memset(&w->vmap_block[map], 0, sizeof(w->vmap_block[map]));
	raftblk_replica_grown(&w->rep, now, status, status ? w->room : sectors, w->version[map],
			      &w->vmap_block[map]);
}

/* The checkpoint must decode to what was encoded. */
static void check_readable(const struct raftblk_ckpt *ckpt)
{
	static const u8 uuid[16];
	u8 buf[RAFTBLK_META_BYTES];
	struct raftblk_ckpt back;

	raftblk_ckpt_encode(ckpt, uuid, buf);
	check(!raftblk_ckpt_decode(&back, uuid, buf));
}

static void complete(struct world *w, struct raftblk_action *a)
{
	int status = w->fail & (1U << a->type) ? -EIO : 0;

	switch (a->type) {
	case RAFTBLK_ACT_LOG_WRITE:
		raftblk_replica_log_written(&w->rep, now, a->index, status);
		break;
	case RAFTBLK_ACT_LOG_READ:
		log_read(w, a, status);
		break;
	case RAFTBLK_ACT_VOTE_WRITE:
		if (!status)
			w->vote[a->vote.generation & 1] = a->vote;
		raftblk_replica_vote_written(&w->rep, now, status);
		break;
	case RAFTBLK_ACT_CKPT_WRITE:
		check_readable(a->ckpt);
		if (!status)
			w->ckpt[a->ckpt->generation & 1] = *a->ckpt;
		raftblk_replica_ckpt_written(&w->rep, now, status);
		break;
	case RAFTBLK_ACT_APPLY:
		if (!status)
			apply(w, &a->entry);
		if (a->entry.payload)
			payload_put(a->entry.payload);
		raftblk_replica_applied(&w->rep, now, a->index, status);
		break;
	case RAFTBLK_ACT_FLUSH:
		raftblk_replica_flushed(&w->rep, now, status);
		break;
	case RAFTBLK_ACT_READ:
		fill_read(w, a->req);
		raftblk_replica_read_done(&w->rep, now, a->req, read_status(w, a->req, status));
		break;
	case RAFTBLK_ACT_VMAP_WRITE:
		raftblk_replica_vmap_written(&w->rep, now, status);
		break;
	case RAFTBLK_ACT_HISTORY_WRITE:
		raftblk_replica_history_written(&w->rep, now, status);
		break;
	case RAFTBLK_ACT_HISTORY_READ:
		history_read(w, a->run, status);
		break;
	case RAFTBLK_ACT_SCRUB_READ:
		memset(w->work, 0, a->scrub.blocks * RAFTBLK_META_BYTES);
		raftblk_replica_scrub_read(&w->rep, now, w->work, status);
		break;
	case RAFTBLK_ACT_SCRUB_WRITE:
		raftblk_replica_scrub_written(&w->rep, now, status);
		break;
	case RAFTBLK_ACT_SCRUB_SUPERS:
		raftblk_replica_scrubbed_supers(&w->rep, now, (struct raftblk_scrub_count){ });
		break;
	case RAFTBLK_ACT_CHUNK_READ:
		w->blocks_read += hweight64(a->io.differ);
		chunk_hash(w, &a->io);
		raftblk_replica_chunk_read(&w->rep, now, a->io.id, w->thin_zeros & a->io.differ);
		break;
	case RAFTBLK_ACT_CHUNK_WRITE:
		w->discarded = a->io.blank;
		chunk_write(w, &a->io);
		raftblk_replica_chunk_written(&w->rep, now, a->io.id, status);
		break;
	case RAFTBLK_ACT_CHUNK_SERVE:
		w->blocks_read += hweight64(a->io.differ);
		chunk_serve(w, &a->io, status);
		break;
	case RAFTBLK_ACT_CHUNK_HASH:
		chunk_hash(w, &a->io);
		raftblk_replica_chunk_served(&w->rep, now, a->io.id, &(struct raftblk_chunk_diff){ },
					     bad_blocks(w, &a->io) ? -EIO : status);
		break;
	case RAFTBLK_ACT_REPAIR_LOOK:
		raftblk_replica_repair_looked(&w->rep, now, a->io.id,
					      status ? a->io.differ : bad_blocks(w, &a->io));
		break;
	case RAFTBLK_ACT_REPAIR_WRITE:
		if (!status)
			chunk_write(w, &a->io);
		raftblk_replica_repair_written(&w->rep, now, a->io.id, status);
		break;
	case RAFTBLK_ACT_MARK:
		if (!status)
			w->super.incompat |= a->features;
		raftblk_replica_marked(&w->rep, now, status);
		break;
	case RAFTBLK_ACT_GROW:
		grow(w, a->grow.sectors, a->grow.assume_zero, status);
		break;
	default:
		break;
	}
}

void world_complete_at(const char *file, int line, struct world *w, u32 i)
{
	struct raftblk_action a;

	if (i >= w->nr_held)
		unit_fail(file, line, "member %u holds %u actions, there is none to complete at %d",
			  w->id, w->nr_held, (int)i);
	a = w->held[i];
	memmove(&w->held[i], &w->held[i + 1], (--w->nr_held - i) * sizeof(a));
	complete(w, &a);
	world_run(w);
}

void world_release(struct world *w)
{
	w->hold = 0;
	while (w->nr_held)
		world_complete(w, 0);
}

int world_held(const struct world *w, enum raftblk_action_type type, u64 index)
{
	u32 i;

	for (i = 0; i < w->nr_held; i++)
		if (w->held[i].type == type && (!index || w->held[i].index == index))
			return i;
	return -1;
}

/* ---- a slow link ---- */

struct parcel {
	struct list_head link;
	struct raftblk_msg m;
	struct raftblk_entry ent[RAFTBLK_MSG_MAX_ENTRIES];
	u64 due, bytes;
};

struct slow slow;
static LIST_HEAD(parcels);
static u64 parcel_bytes;

static void slow_send(const struct raftblk_msg *m)
{
	static u64 free_at;	/* when all that waits for the link has arrived */
	struct parcel *p = calloc(1, sizeof(*p));
	u32 i;

	p->m = *m;
	p->m.ent = p->ent;
	p->bytes = 96;
	for (i = 0; i < m->nr; i++) {
		p->ent[i] = *raftblk_log_entry(&W1->rep.log, m->index + 1 + i);
		if (p->ent[i].payload)
			payload_get(p->ent[i].payload);
		p->bytes += 48 + p->ent[i].bytes;
	}
	p->due = (list_empty(&parcels) ? now : free_at) + p->bytes * RAFTBLK_NSEC_PER_SEC / slow.bps;
	free_at = p->due;
	parcel_bytes += p->bytes;
	list_add_tail(&p->link, &parcels);
	W1->unready = parcel_bytes >= slow.room ? 1U << 18 : 0;
}

static void slow_arrive(void)
{
	struct parcel *p, *next;

	list_for_each_entry_safe(p, next, &parcels, link) {
		if (p->due > now)
			break;
		list_del(&p->link);
		parcel_bytes -= p->bytes;
		slow.sent += p->bytes;
		W1->unready = parcel_bytes >= slow.room ? 1U << 18 : 0;
		raftblk_replica_receive(&W3->rep, now, &p->m);
		free(p);
	}
}

/* ---- messages ---- */

static bool is_lost(struct world *from, const struct raftblk_msg *m)
{
	bool data = m->payload || m->type == RAFTBLK_MSG_SUBMIT;
	u32 i;

	for (i = 0; m->type == RAFTBLK_MSG_APPEND && i < m->nr; i++)
		data |= !!raftblk_log_entry(&from->rep.log, m->index + 1 + i)->bytes;
	return (from->lost_to | (data ? from->data_lost_to : 0)) & (1U << m->to);
}

static void deliver(struct world *from, const struct raftblk_msg *sent)
{
	struct world *to = sent->to < ARRAY_SIZE(world) ? &world[sent->to] : NULL;
	struct raftblk_entry ent[RAFTBLK_MSG_MAX_ENTRIES];
	struct raftblk_msg m = *sent;
	u32 i;

	if (from->nr_msg < W_MSGS)
		from->msg[from->nr_msg++] = *sent;
	if (!to || !to->up || to->cut || from->cut || is_lost(from, sent)) {
		if (m.payload)
			payload_put(m.payload);
		return;
	}
	if (slow.bps && m.type == RAFTBLK_MSG_APPEND && from == W1 && to == W3) {
		slow_send(sent);
		return;
	}
	for (i = 0; raftblk_msg_kind(m.type)->entries && i < m.nr; i++) {
		ent[i] = m.ent ? m.ent[i] : *raftblk_log_entry(&from->rep.log, m.index + 1 + i);
		if (ent[i].payload)
			payload_get(ent[i].payload);
	}
	m.ent = raftblk_msg_kind(m.type)->entries ? ent : NULL;
	raftblk_replica_receive(&to->rep, now, &m);
}

static void act(struct world *w, struct raftblk_action *a)
{
	if (++acts > W_ACTS_MAX)
		unit_fail(__FILE__, __LINE__, "goes in circles: member %u, action %u", w->id, a->type);
	w->count[a->type]++;
	switch (a->type) {
	case RAFTBLK_ACT_SEND:
		deliver(w, &a->msg);
		return;
	case RAFTBLK_ACT_EVENT:
		if (w->nr_event < ARRAY_SIZE(w->event))
			w->event[w->nr_event++] = (struct raftblk_event){
				a->event.type, a->event.a, a->event.b, a->event.c };
		return;
	case RAFTBLK_ACT_OPENED:
		w->opened = a->open;
		return;
	case RAFTBLK_ACT_CHANGED:
		w->changed = a->change;
		return;
	case RAFTBLK_ACT_DONE:
		if (a->req->payload) {
			memcpy(a->req + 1, a->req->payload->data, a->req->nsect * 512);
			payload_put(a->req->payload);
		}
		return;
	case RAFTBLK_ACT_LOG_WRITE: {
		u64 id = a->write->id;

		ring_write(w, a->write, w->lands || !(w->hold & (1U << a->type)));
		a->index = id;
		break;
	}
	case RAFTBLK_ACT_APPLY:
		if (a->entry.payload)
			payload_get(a->entry.payload);
		break;
	case RAFTBLK_ACT_VMAP_WRITE:
		vmap_write(w, a->block);
		break;
	case RAFTBLK_ACT_HISTORY_WRITE:
		raftblk_replica_history_encode(&w->rep, history_at(w, a->run.sector));
		break;
	default:
		break;
	}
	if (w->hold & (1U << a->type)) {
		CHECK(w->nr_held < W_HELD);
		w->held[w->nr_held++] = *a;
		return;
	}
	complete(w, a);
}

/* Run until nobody has anything to do, because messages wake other members. */
void world_run(struct world *w)
{
	struct raftblk_action a;
	bool again = true;
	u32 i;

	(void)w;
	while (again) {
		again = false;
		for (i = 1; i < ARRAY_SIZE(world); i++) {
			while (world[i].up &&
			       raftblk_replica_next(&world[i].rep, now, ~world[i].unready, &a)) {
				act(&world[i], &a);
				again = true;
			}
		}
	}
}

void pass(u64 ms)
{
	u32 i;

	while (ms--) {
		now += MS;
		slow_arrive();
		if (now > W_TIME_MAX)
			unit_fail(__FILE__, __LINE__, "what it waits for does not happen");
		for (i = 1; i < ARRAY_SIZE(world); i++)
			if (world[i].up && now >= raftblk_replica_deadline(&world[i].rep))
				raftblk_replica_tick(&world[i].rep, now);
		world_run(NULL);
	}
}

void lead(struct world *w)
{
	u32 ms;

	for (ms = 0; ms < 20000 && !raft_leads(&w->rep.raft); ms += 10) {
		u32 i;

		for (i = 1; i < ARRAY_SIZE(world); i++)
			if (world[i].up && &world[i] != w && raft_leads(&world[i].rep.raft))
				raft_transfer(&world[i].rep.raft, now, w->id);
		pass(10);
	}
	check(raft_leads(&w->rep.raft));
}

/* ---- requests ---- */

struct raftblk_req *submit(struct world *w, u8 op, u64 sector, u32 nsect, u8 fill)
{
	struct raftblk_req *req = calloc(1, sizeof(*req) + nsect * 512);

	req->op = op;
	req->sector = sector;
	req->nsect = nsect;
	if (op == RAFTBLK_OP_WRITE) {
		req->payload = world_payload(nsect * 512, fill);
		req->crc = raftblk_crc(req->payload->data, nsect * 512);
	}
	raftblk_ini_submit(&w->rep.ini, now, req);
	world_run(w);
	return req;
}

int read_byte(struct world *w, u64 sector)
{
	struct raftblk_req *req = submit(w, RAFTBLK_REQ_READ, sector, 1, 0);
	int byte = -1;

	if (req->state != RAFTBLK_REQ_ENDED)
		return byte;	/* this leaks, but the test will fail anyway */
	if (!req->status)
		byte = *(u8 *)(req + 1);
	free(req);
	return byte;
}

int open_now(struct world *w, struct raftblk_open *open)
{
	memset(open, 0, sizeof(*open));
	w->opened = NULL;
	raftblk_replica_open(&w->rep, now, open);
	world_run(w);
	return w->opened == open ? open->status : 1;
}

bool is_writer(const struct world *w)
{
	const struct raftblk_replica *rep = &w->rep;

	return raft_leads(&rep->raft) && rep->ini.owner.token &&
	       rep->track.writers.owner.token == rep->ini.owner.token && !rep->fault &&
	       !rep->ini.stopping;
}

u32 events(const struct world *w, enum raftblk_event_kind type)
{
	u32 n = 0;
	u32 i;

	for (i = 0; i < w->nr_event; i++)
		n += w->event[i].type == type;
	return n;
}

void ended(struct raftblk_req *req, int status)
{
	check(req->state == RAFTBLK_REQ_ENDED);
	check(req->status == status);
	if (req->state == RAFTBLK_REQ_ENDED)
		free(req);
}

u32 entries_at(struct world *w, u64 sector)
{
	u32 n = 0;
	u64 i;

	for (i = w->rep.log.first; i <= w->rep.log.last; i++) {
		const struct raftblk_entry *e = raftblk_log_entry(&w->rep.log, i);

		n += raftblk_entry_is_data(e) && e->sector == sector;
	}
	return n;
}

void make_all(u32 n)
{
	for (u32 id = 1; id <= n; id++)
		world_make(id, n);
}

void start_made(void)
{
	for_each_world(w)
		world_start(w);
}

struct raftblk_verdict verdict_at(struct world *w)
{
	struct raftblk_verdict v;
	struct raftblk_facts f;

	raftblk_replica_facts(&w->rep, now, &f);
	raftblk_judge(&f, &v);
	return v;
}

void lead_and_open(struct world *w)
{
	static struct raftblk_open open;

	lead(w);
	check(open_now(w, &open) == 0);
}

void start_all(u32 n)
{
	make_all(n);
	start_made();
}

void start_led(u32 n)
{
	start_all(n);
	lead(W1);
}

void start_upgraded(u32 n, u64 features)
{
	start_led(n);
	pass(200);
	upgrade_all(features);
}

void start_open(u32 n)
{
	start_all(n);
	lead_and_open(W1);
}

void start_idle(void)
{
	start_open(3);
	pass(1000);
}

void start_small_backlog(void)
{
	make_all(3);
	for_each_world(w)
		w->params.backlog_bytes = 64 << 10;
	start_made();
}

int change_now(struct world *w, struct raftblk_change *c)
{
	c->deadline = now + 5000 * MS;
	w->changed = NULL;
	raftblk_replica_change(&w->rep, now, c);
	world_run(w);
	pass(200);
	return w->changed == c ? c->status : 1;
}

void world_offer(struct world *w, u32 id, u64 features)
{
	struct raftblk_greeting g = { .features = features };

	memset(g.public_key, W_KEY(id), sizeof(g.public_key));
	raftblk_feature_greeted(&w->rep, id, &g);
}

void upgrade_all(u64 features)
{
	static struct raftblk_change c;
	u32 i, j;

	for (i = 1; i <= 3; i++)
		for (j = 1; j <= 3; j++)
			if (i != j && world[i].up)
				world_offer(&world[i], j, features);
	c = (struct raftblk_change){ .kind = RAFTBLK_CHANGE_UPGRADE, .features = features };
	check(!change_now(W1, &c));
}

void open_with_catchup(void)
{
	make_all(3);
	for_each_world(w)
		w->params.idle_ckpt_ns = 10 * MS;
	start_made();
	lead_and_open(W1);
}
