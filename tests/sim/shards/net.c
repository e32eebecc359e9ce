// SPDX-License-Identifier: GPL-2.0
/*
 * TCP between the workers of a group: one connection for control and one for data.  A cut holds
 * packets back.  When it heals, the connection goes on, or is lost with all that was in flight.
 *
 * Every message goes through the wire encoding.  Nothing is encrypted.
 */
#include "../../../kernel/core/replica/common/common.h"
#include "sim.h"

#define REFUSED_NS	(30 * ELECTION)	/* until a machine without a copy is dialled again */

/* What arrives at one end of connection @conn: the handshake, a message, or the end. */
struct packet {
	struct worker *from;
	u32 conn, role;
	struct end end;
	struct raftblk_greeting greeting;
	u8 bytes[] __attribute__((aligned(8)));
};

/**
 * struct wire - one direction between two workers
 * @conn: the newest connection, which the ends may not have taken yet; 0: it has ended
 * @last_at: when the last packet arrives
 */
static struct wire {
	u32 conn;
	u64 last_at;
} wires[1 + SHARDS][PEERS][PEERS][2];

static u32 cut[MACHINES][MACHINES], conns;
static LIST_HEAD(held);
static bool looks;

static struct wire *wire_of(const struct worker *from, const struct worker *to, u32 role)
{
	return &wires[from->group][from->slot][to->slot][role];
}

static struct worker *peer_at(u32 group, u32 slot)
{
	struct machine *m = &machine[slot % MACHINES];

	return slot < MACHINES ? &m->worker[group] : &m->copy[group];
}

static bool is_cut(const struct worker *a, const struct worker *b)
{
	return cut[a->machine->nr][b->machine->nr] & 1U << a->group;
}

void net_reset(void)
{
	memset(wires, 0, sizeof(wires));
	memset(cut, 0, sizeof(cut));
	events_drop(&held);
	looks = false;
}

static struct packet *post(struct worker *from, struct worker *to, u32 role, u32 conn,
			   void (*fire)(struct worker *w, void *data), u32 bytes)
{
	struct wire *wire = wire_of(from, to, role);
	struct packet *p;

	wire->last_at = max(wire->last_at, sim.now + rnd_range(50 * USEC, 300 * USEC));
	p = event_post(wire->last_at - sim.now, fire, to, sizeof(*p) + bytes);
	*p = (struct packet){ .from = from, .conn = conn, .role = role };
	return p;
}

static bool is_held(const struct worker *w, const struct packet *p)
{
	if (is_cut(p->from, w))
		event_hold(&held);
	return is_cut(p->from, w);
}

/* ---- messages ---- */

/* The slot of the peer that @w reaches as @id, or -1. */
static int slot_of(const struct worker *w, u32 id, u32 role)
{
	for (u32 slot = 0; slot < PEERS; slot++)
		if (w->end[slot][role].id == id)
			return slot;
	return -1;
}

bool net_reaches(const struct worker *w, u32 id, u32 role)
{
	if (role == RAFTBLK_CONN_ANY)
		return net_reaches(w, id, RAFTBLK_CONN_CONTROL) ||
		       net_reaches(w, id, RAFTBLK_CONN_DATA);
	return slot_of(w, id, role) >= 0;
}

u32 net_ready(const struct worker *w)
{
	const struct raft *r = &w->rep.raft;
	u32 ready = 0;

	for (u32 i = 0; i < r->config.nr + !!r->guest; i++)
		for (u32 role = 0; role < 2; role++)
			if (r->peer[i].id != r->id && slot_of(w, r->peer[i].id, role) >= 0)
				ready |= 1U << (16 * role + i);
	return ready;
}

static struct raftblk_payload *payload_from(struct worker *w, const u8 **from, u32 bytes)
{
	struct raftblk_payload *p;

	if (!bytes)
		return NULL;
	p = payload_new(&w->payloads, bytes);
	memcpy(p->data, *from, bytes);
	*from += bytes;
	return p;
}

static void receive(struct worker *w, void *data)
{
	static struct raftblk_entry ent[RAFTBLK_MSG_MAX_ENTRIES];
	const struct packet *p = data;
	const struct raftblk_wire_header *h = (const void *)p->bytes;
	const struct end *end = &w->end[p->from->slot][p->role];
	const u8 *rest = p->bytes + sizeof(*h) + le16_to_cpu(h->body_bytes);
	struct raftblk_msg m = { };

	if (is_held(w, p) || end->conn != p->conn)
		return;
	if (raftblk_wire_check_header(h) ||
	    raftblk_wire_decode(h, h + 1, &m, ent, RAFTBLK_SECTOR_MAX))
		fail("%s: gets a %s that is not valid", worker_name(w), raftblk_msg_kind(h->type)->name);
	m.from = end->id;
	m.payload = payload_from(w, &rest, m.bytes);
	for (u32 i = 0; raftblk_msg_kind(m.type)->entries && i < m.nr; i++)
		ent[i].payload = payload_from(w, &rest, ent[i].bytes);
	raftblk_replica_receive(&w->rep, sim.now, &m);
}

struct source {
	struct worker *worker;
	const struct raftblk_msg *m;
};

static const struct raftblk_entry *entry_of(void *ctx, u32 i)
{
	const struct source *s = ctx;

	return s->m->ent ? &s->m->ent[i] :
	       raftblk_log_entry(&s->worker->rep.log, s->m->index + 1 + i);
}

static u32 encode(struct worker *w, const struct raftblk_msg *m, u8 *out, u32 room)
{
	struct source source = { w, m };
	u32 len = raftblk_wire_encode(m, entry_of, &source, out, room);

	if (!len)
		fail("%s: its %s is too long", worker_name(w), raftblk_msg_kind(m->type)->name);
	if (m->bytes)
		memcpy(out + len, m->payload->data, m->bytes);
	len += m->bytes;
	for (u32 i = 0; raftblk_msg_kind(m->type)->entries && i < m->nr; i++) {
		const struct raftblk_entry *e = entry_of(&source, i);

		if (e->bytes)
			memcpy(out + len, e->payload->data, e->bytes);
		len += e->bytes;
	}
	return len;
}

static void trace_msg(const struct worker *from, const struct worker *to,
		      const struct raftblk_msg *m)
{
	const struct raftblk_msg_kind *kind = raftblk_msg_kind(m->type);
	char text[512] = "";

	for (u32 i = 0, len = 0; i < kind->nr_fields; i++)
		if (raftblk_msg_get(m, &kind->field[i]))
			len += snprintf(text + len, sizeof(text) - len, " %s %llu", kind->field[i].name,
					(unsigned long long)raftblk_msg_get(m, &kind->field[i]));
	say("%s -> %s %s term %llu nr %u%s", worker_name(from), worker_name(to), kind->name,
	    (unsigned long long)m->term, m->nr, text);
}

void net_send(struct worker *w, const struct raftblk_msg *m)
{
	static u8 out[2 * RAFTBLK_MSG_MAX_BYTES] __attribute__((aligned(8)));
	u32 role = raftblk_msg_kind(m->type)->conn, len;
	u32 body = role == RAFTBLK_CONN_DATA ? RAFTBLK_WIRE_BODY_MAX : RAFTBLK_WIRE_CONTROL_MAX;
	int slot = slot_of(w, m->to, role);
	struct worker *to;

	if (slot < 0)
		fail("%s: sends %s to %u without a connection", worker_name(w),
		     raftblk_msg_kind(m->type)->name, m->to);
	to = peer_at(w->group, slot);
	if (sim.trace)
		trace_msg(w, to, m);
	sim.count.shard_frames += !!w->group;
	len = encode(w, m, out, sizeof(struct raftblk_wire_header) + body);
	memcpy(post(w, to, role, w->end[slot][role].conn, receive, len)->bytes, out, len);
}

/* ---- connections end ---- */

static void was_reset(struct worker *w, void *data)
{
	const struct packet *p = data;
	struct end *end = &w->end[p->from->slot][p->role];
	u32 id = end->id;

	if (is_held(w, p) || end->conn != p->conn)
		return;
	*end = (struct end){ };
	if (!raftblk_is_client(id) && !net_reaches(w, id, RAFTBLK_CONN_ANY))
		raftblk_replica_reset(&w->rep, sim.now, id);
}

static void conn_close(struct worker *w, struct worker *peer, u32 role, bool silently)
{
	u32 conn = wire_of(w, peer, role)->conn;

	w->end[peer->slot][role] = (struct end){ };
	if (!conn)
		return;
	trace("%s: closes connection %u to %s", worker_name(w), role, worker_name(peer));
	wire_of(w, peer, role)->conn = 0;
	wire_of(peer, w, role)->conn = 0;
	if (!silently)
		post(w, peer, role, conn, was_reset, 0);
	net_look();
}

void net_close(struct worker *w, u32 permille, bool silently)
{
	for (u32 slot = 0; w->up && slot < PEERS; slot++)
		for (u32 role = 0; role < 2; role++)
			if (chance(permille))
				conn_close(w, peer_at(w->group, slot), role, silently);
}

/* ---- connections begin ---- */

static void take(struct worker *w, void *data)
{
	const struct packet *p = data;
	u32 id = p->end.id;

	if (is_held(w, p) || wire_of(w, p->from, p->role)->conn != p->conn)
		return;
	if (!raftblk_is_client(id)) {
		if (!raft_knows_life(&w->rep.raft, id, p->greeting.life))
			raft_peer_gone(&w->rep.raft, id);
		if (!raftblk_replica_greeted(&w->rep, sim.now, id, &p->greeting))
			return conn_close(w, p->from, p->role, false);
	}
	w->end[p->from->slot][p->role] = p->end;
	raftblk_replica_connected(&w->rep, sim.now, id);
}

static void greet(struct worker *from, struct worker *to, u32 role, u32 conn)
{
	struct packet *p = post(from, to, role, conn, take, 0);
	bool by_machine = raftblk_replica_is_client(&to->rep);

	wire_of(from, to, role)->conn = conn;
	p->end = (struct end){ conn, by_machine ? from->machine->id : from->rep.raft.id };
	p->greeting = greeting_for(&from->rep.raft, sim.now, to->rep.raft.id);
	memcpy(p->greeting.public_key, from->rep.params.public_key, RAFTBLK_KEY_LEN);
}

static bool is_listed(const struct worker *w, const struct worker *peer)
{
	return raftblk_config_find(&w->rep.raft.config, peer->rep.raft.id) >= 0;
}

/* Would @w, a member, let @peer in? */
static bool admits(const struct worker *w, const struct worker *peer)
{
	u32 id = peer->rep.raft.id;

	return raftblk_is_user(&w->rep, id) || raftblk_config_is_newcomer(&w->rep.raft.config, id);
}

/* The client of a shard leaves a machine alone for a while that has refused it. */
static bool client_dials(struct worker *w, const struct worker *copy)
{
	u64 searches = w->rep.outside.searches;
	typeof(w->refused[0]) *refused = &w->refused[copy->machine->nr];

	if (sim.now < refused->until && searches == refused->searches)
		return false;
	if (!copy->up && copy->machine->up)
		*refused = (typeof(*refused)){ searches, sim.now + REFUSED_NS };
	return true;
}

static bool dials(struct worker *w, const struct worker *member)
{
	if (!raftblk_replica_is_client(&w->rep))
		return member->up && is_listed(w, member);
	return raftblk_config_find(&w->rep.raft.config, member->machine->id) >= 0 &&
	       (!w->group || client_dials(w, member));
}

/* A member proves a removal to a member of its group, or to a client. */
static bool has_left(const struct worker *member, u32 id)
{
	if (raftblk_is_client(id))
		return id < RAFTBLK_MACHINE_IDS && raftblk_user_has_left(&member->rep, id);
	return raft_has_left(&member->rep.raft, id);
}

static void removed(struct worker *w, void *data)
{
	raftblk_replica_removed(&w->rep, sim.now);
}

static void pair_look(struct worker *w, struct worker *member)
{
	bool lax = sim.lax && sim.now < sim.heal_at && raftblk_replica_is_client(&w->rep);

	for (u32 role = 0; role < 2; role++) {
		if (wire_of(w, member, role)->conn) {
			if (!admits(member, w) && !member->stalled && !lax)
				conn_close(member, w, role, false);
		} else if (is_cut(w, member) || !dials(w, member) || !member->up) {
			continue;
		} else if (admits(member, w)) {
			greet(w, member, role, ++conns);
			greet(member, w, role, conns);
		} else if (!w->rep.raft.removed && has_left(member, w->rep.raft.id)) {
			event_post(0, removed, w, 0);
		}
	}
}

static void look(struct worker *none, void *data)
{
	looks = false;
	for_each_group(g)
		for (u32 slot = 0; slot < PEERS; slot++)
			for (u32 i = 0; peer_at(g, slot)->up && i < sim.members; i++)
				if (peer_at(g, slot) != machine_member(&machine[i], g))
					pair_look(peer_at(g, slot), machine_member(&machine[i], g));
}

void net_look(void)
{
	if (!looks)
		event_post(rnd(sim.steady ? MSEC : ELECTION / 5), look, NULL, 0);
	looks = true;
}

/* ---- cuts ---- */

void net_cut(const struct machine *a, const struct machine *b, u32 groups)
{
	if (a == b)
		return;
	trace("m%u and m%u: are cut in groups %#x", a->nr + 1, b->nr + 1, groups);
	cut[a->nr][b->nr] |= groups;
	cut[b->nr][a->nr] |= groups;
}

void net_heal(void)
{
	trace("all cuts heal");
	for_each_group(g)
		for (u32 a = 0; a < PEERS; a++)
			for (u32 b = 0; b < 2 * a; b++)
				if (is_cut(peer_at(g, a), peer_at(g, b / 2)) && chance(500))
					conn_close(peer_at(g, a), peer_at(g, b / 2), b % 2, false);
	memset(cut, 0, sizeof(cut));
	events_resume(&held);
	net_look();
}
