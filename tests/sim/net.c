// SPDX-License-Identifier: GPL-2.0
/*
 * The network: a control and a data link from every machine to every other.
 *
 * In some runs a link is a TCP connection: it keeps the order and loses nothing as long as
 * it lives.  A cut stalls it; afterwards it continues with the packets it held, or has been
 * reset and has lost them all.  In the other runs a link carries datagrams, which are
 * dropped, duplicated, late and out of order, even across restarts of either end.  The core
 * must work with both.
 *
 * The links of clients are always connections, and dial.c makes them.
 *
 * Every message goes through the wire encoding, byte for byte.
 */
#include "../../kernel/core/replica/internal.h"
#include "sim.h"

#define LINK_LIMIT	64		/* packets in flight before a sender has to wait */
#define MSG_BYTES	(sizeof(struct raftblk_wire_header) + RAFTBLK_WIRE_BODY_MAX)
#define CONTROL_BYTES	(sizeof(struct raftblk_wire_header) + RAFTBLK_WIRE_CONTROL_MAX)

struct packet {
	struct packet *next;
	struct link *link;
	u32 from_id;
	u32 to_id;
	u8 uuid[16];		/* a clone has the same members, and another UUID */
	u8 from_disk[16];	/* incarnations of both ends */
	u8 to_disk[16];
	u32 to_life;
	u32 epoch;
	u32 len;
	u8 bytes[] __attribute__((aligned(8)));	/* begins with a header */
};

/**
 * struct link - one direction and one class of messages
 * @cut: nothing gets through
 * @refused: the sender knows that it is refused
 * @epoch: incremented when the connection is reset
 * @last_at: arrival time of the last packet; later ones follow it
 * @stalled: packets held by a cut, in order
 */
struct link {
	struct node *from, *to;
	bool cut;
	bool refused;
	u32 epoch;
	u32 queued;
	u64 last_at;
	struct packet *stalled, **stalled_tail;
};

static struct link links[SIM_GROUPS * SIM_PEERS][SIM_PEERS][2];
static const struct node *sieved;
static u32 sieved_leader;

static struct link *link_of(const struct node *from, const struct node *to, bool data)
{
	return &links[from - node][(to - node) % SIM_PEERS][data];
}

#define for_each_link(l) \
	for (struct link *l = links[0][0]; l < links[(BORROWERS + 1) * SIM_PEERS][0]; l++)

static bool is_dialled(const struct link *l)
{
	return l->from->is_client || l->to->is_client;
}

static bool is_tcp(const struct link *l)
{
	return sim.set.tcp || is_dialled(l);
}

static void packet_free(struct packet *p)
{
	p->link->queued--;
	free(p);
}

static void stalled_free(struct link *l)
{
	while (l->stalled) {
		struct packet *p = l->stalled;

		l->stalled = p->next;
		packet_free(p);
	}
	l->stalled_tail = &l->stalled;
}

void net_init(void)
{
	struct node *n;

	for_all_nodes(n)
		for (u32 i = 0; i < 2 * SIM_PEERS; i++) {
			struct link *l = &links[n - node][i / 2][i % 2];

			*l = (struct link){ .from = n, .to = member_at((n - node) / SIM_PEERS, i / 2) };
			l->stalled_tail = &l->stalled;
		}
}

/* As raftblk_net_admit() does: the id is the same, but the disk is another one. */
static bool refuses(const struct node *n, u32 id, const u8 *incarnation)
{
	const struct raftblk_config *c = n->is_client ? &n->client.peers : &n->rep.raft.config;
	int slot = raftblk_config_find(c, id);

	return slot >= 0 && memcmp(c->member[slot].incarnation, incarnation, 16);
}

/* Is each of the two the member that the other one knows? */
static bool admitted(const struct node *from, const struct node *to)
{
	return !refuses(from, to->id, to->super.incarnation) &&
	       (!to->up || !refuses(to, from->id, from->super.incarnation));
}

bool net_ready(const struct node *from, const struct node *to, bool data)
{
	const struct link *l = link_of(from, to, data);

	if (is_dialled(l))
		return dial_is_open(from, to) && l->queued < LINK_LIMIT;
	return to->exists && !l->refused && l->queued < LINK_LIMIT && admitted(from, to) &&
	       upgrade_admits(from, to);
}

void net_packet_drop(struct event *ev)
{
	packet_free(ev->arg);
}

/* The sender may have waited for room. */
static void wake_sender(struct event *ev)
{
	if (sim.set.clients || BORROWERS)
		raftblk_ini_wake(ini_of(ev->node), node_now(ev->node));
	node_run(ev->node);
}

static void link_has_room(struct link *l)
{
	if (l->queued == LINK_LIMIT - 1 && l->from->up)
		sim_post(0, wake_sender, l->from, NULL)->life = l->from->life;
}

static bool packet_is_for(const struct packet *p, const struct node *to)
{
	if (refuses(to, p->from_id, p->from_disk) || refuses(to, p->to_id, p->to_disk))
		return false;
	/* a member that does not know the id counts nothing from it */
	if (blank_is_ghost(p->from_id) && p->link->from->impostor &&
	    raftblk_config_find(ini_of(to)->config, p->from_id) >= 0 &&
	    !memcmp(p->from_disk, p->link->from->super.incarnation, 16))
		LOST("node %u: listens to node %u, whose disk is a blank one", to->id, p->from_id);
	return true;
}

/* Does @to know a machine that runs as the same member as @n, and was started later? */
static bool is_superseded(const struct node *n, const struct node *to)
{
	struct raftblk_greeting g = greeting_for(&to->rep.raft, node_now(to), n->id);

	return n->up && g.known && g.known != n->rep.raft.recall.life && !ini_of(n)->removed;
}

/* A machine that has restarted resets the connections of its former lives. */
static void notice_restart(struct node *n, const struct node *from)
{
	struct raftblk_greeting g = greeting_for(&n->rep.raft, node_now(n), from->id);

	for (u32 i = 0; g.known && i < ARRAY_SIZE(from->ran); i++)
		if (g.known == from->ran[i])
			raft_peer_gone(&n->rep.raft, from->id);
}

static void link_connected(struct link *l);

static void packet_deliver(const struct packet *p)
{
	const struct raftblk_wire_header *h = (const void *)p->bytes;
	struct node *from = p->link->from, *to = p->link->to;

	/* Even a peer that is not trusted is told that it was removed. */
	if (!keys_trust(to, from)) {
		node_tell_left(to, p->from_id);
		return;
	}
	notice_restart(to, from);
	if (h->type == RAFTBLK_MSG_VOTE_REQ && !raftblk_wire_check_header(h))
		from->heard_standing = max(from->heard_standing, le64_to_cpu(h->term));
	node_receive(to, p->from_id, p->bytes, p->len);
	/* Its connection is closed, and it dials again.  A member that stops has read nothing. */
	if (!to->stopping && is_superseded(from, to))
		link_connected(link_of(from, to, true));
}

static void packet_arrive(struct event *ev)
{
	struct packet *p = ev->arg;
	struct link *l = p->link;

	if ((is_tcp(l) && p->epoch != l->epoch) || memcmp(p->uuid, sim.uuid[l->to->group], 16)) {
		packet_free(p);
		return;
	}
	if (l->cut || l->stalled) {
		if (is_tcp(l) && p->epoch == l->epoch) {
			COUNT(msg_stalled);
			p->next = NULL;
			*l->stalled_tail = p;
			l->stalled_tail = &p->next;
			return;
		}
		COUNT(msg_dropped);
		packet_free(p);
		return;
	}
	if (is_dialled(l)) {
		if (l->to->up && dial_is_open(l->to, l->from))
			node_receive(l->to, p->from_id, p->bytes, p->len);
	/* a handshake would have shown that it is another member now */
	} else if (l->to->up && l->to->id == p->to_id && (!sim.set.tcp || p->to_life == l->to->life) &&
		   packet_is_for(p, l->to) && upgrade_admits(l->from, l->to)) {
		packet_deliver(p);
	}
	packet_free(p);
	link_has_room(l);
}

/*
 * An APPEND that overtakes another is refused, and may be sent again only after an election time.
 * TCP never does that.  In the end phase no request may time out, so this fault has to end there.
 */
static bool keeps_order(const struct link *l)
{
	return is_tcp(l) || (sim.final && sim.set.params.io_timeout_ns);
}

static void packet_post(struct packet *p)
{
	struct link *l = p->link;
	u64 at = sim.now + rnd_range(sim.set.net_min, sim.set.net_max);
	struct event *ev;

	if (keeps_order(l)) {
		at = max(at, l->last_at);
		l->last_at = at;
	} else if (chance(sim.set.reorder)) {
		COUNT(msg_reordered);
		at += rnd(20) * sim.set.net_max;
	}
	ev = sim_post(at - sim.now, packet_arrive, l->to, p);
	ev->drop = net_packet_drop;
}

static struct packet *packet_new(struct link *l, const u8 *bytes, u32 len)
{
	struct packet *p = malloc(sizeof(*p) + len);

	assert(p);
	p->link = l;
	p->from_id = node_id_for(l->from, l->to);
	p->to_id = l->to->id;
	memcpy(p->uuid, sim.uuid[l->from->group], 16);
	memcpy(p->from_disk, l->from->super.incarnation, 16);
	memcpy(p->to_disk, l->to->super.incarnation, 16);
	p->to_life = l->to->life;
	p->epoch = l->epoch;
	p->len = len;
	memcpy(p->bytes, bytes, len);
	l->queued++;
	return p;
}

struct source {
	struct node *node;
	u64 index;
	const struct raftblk_entry *own;
};

static const struct raftblk_entry *source_entry(void *ctx, u32 i)
{
	struct source *s = ctx;
	struct raftblk_entry *e = raftblk_log_entry(&s->node->rep.log, s->index + 1 + i);

	if (s->own)
		return &s->own[i];
	if (!e)
		sim_fail("node %u: sends entry %llu, which its log does not have",
			 s->node->id, (unsigned long long)(s->index + 1 + i));
	return e;
}

static u8 out[MSG_BYTES + RAFTBLK_MSG_MAX_BYTES];

static u32 encode(struct node *from, const struct raftblk_msg *m)
{
	bool data = raftblk_msg_kind(m->type)->conn == RAFTBLK_CONN_DATA;
	u32 room = data ? MSG_BYTES : CONTROL_BYTES;
	struct source src = { from, m->index, m->ent };
	u32 len, i;

	if (m->ent && m->type != RAFTBLK_MSG_SUBMIT)
		sim_fail("node %u: a message to be sent brings its own entries", from->id);
	len = raftblk_wire_encode(m, source_entry, &src, out, room);
	if (!len)
		sim_fail("node %u: a message of type %u is too long", from->id, m->type);
	if (m->bytes) {
		memcpy(out + len, m->payload->data, m->bytes);
		return len + m->bytes;
	}
	for (i = 0; raftblk_msg_kind(m->type)->entries && i < m->nr; i++) {
		const struct raftblk_entry *e = source_entry(&src, i);

		if (e->bytes && !e->payload)
			sim_fail("node %u: sends entry %llu without its payload", from->id,
				 (unsigned long long)(m->index + 1 + i));
		if (len + e->bytes > sizeof(out))
			sim_fail("node %u: append of more than the limit", from->id);
		if (e->bytes)
			memcpy(out + len, e->payload->data, e->bytes);
		len += e->bytes;
	}
	return len;
}

void net_sieve(const struct node *n)
{
	sieved = n;
	sieved_leader = n ? raftblk_node_contact(ini_of(n)).leader : 0;
}

static bool sieve_holds(const struct link *l, const struct raftblk_msg *m)
{
	return (l->from == sieved || l->to == sieved) && raftblk_msg_kind(m->type)->consensus &&
	       l->from->id != sieved_leader && l->to->id != sieved_leader;
}

void net_send(struct node *from, struct node *to, const struct raftblk_msg *m)
{
	struct link *l = link_of(from, to, raftblk_msg_kind(m->type)->conn == RAFTBLK_CONN_DATA);
	u32 len = encode(from, m);

	COUNT(msg_sent);
	if (!is_dialled(l))
		lie_maybe(out);
	if (!is_tcp(l) && (l->cut || sieve_holds(l, m) || chance(sim.set.drop))) {
		COUNT(msg_dropped);
		return;
	}
	if (!is_dialled(l) && chance(sim.set.corrupt)) {
		/* an error that TCP's checksum did not detect; the receiver must refuse it */
		out[rnd(len)] ^= 1U << rnd(8);
		COUNT(msg_corrupted);
	}
	packet_post(packet_new(l, out, len));
	if (!is_tcp(l) && chance(sim.set.duplicate)) {
		COUNT(msg_duplicated);
		packet_post(packet_new(l, out, len));
	}
}

static void link_reset(struct link *l)
{
	l->epoch++;
	stalled_free(l);
}

static void connected(struct event *ev)
{
	struct node *n = ev->node, *to = ev->arg;
	struct raftblk_greeting g;

	if (!admitted(n, to)) {
		COUNT(refused);
		return;
	}
	if (n->stopping || !to->up || !keys_trust(n, to) || !keys_trust(to, n))
		return;
	notice_restart(n, to);
	g = greeting_for(&to->rep.raft, node_now(to), n->id);
	g.features = node_features(n) & node_features(to);
	keys_public(to, g.public_key);
	/* Some machines were cloned with their address. */
	g.known_here = !sim.set.cloned || sim.seed % 2;
	if (raftblk_replica_greeted(&n->rep, node_now(n), to->id, &g))
		raftblk_node_call(ini_of(n), connected, node_now(n), to->id);
	node_run(n);
}

/* There is a new connection, and the sending side learns of it. */
static void link_connected(struct link *l)
{
	if (l->from->up && l->to->up && !is_dialled(l))
		sim_post(rnd(5 * sim.set.net_max), connected, l->from, l->to)->life = l->from->life;
}

void net_node_up(struct node *n)
{
	for_each_peer(m, n->group) {
		if (m == n)
			continue;
		link_connected(link_of(m, n, true));
		link_connected(link_of(n, m, true));
	}
	dial_soon();
}

void net_break(struct node *a, struct node *b)
{
	for (u32 data = 0; data < 2; data++) {
		link_reset(link_of(a, b, data));
		link_reset(link_of(b, a, data));
	}
	dial_closed(a, b);
	dial_closed(b, a);
	link_connected(link_of(a, b, true));
	link_connected(link_of(b, a, true));
}

static void link_join(struct link *l)
{
	struct packet *p;

	l->cut = false;
	l->refused = false;
	dial_soon();
	if (!l->from->exists || !l->to->exists) {
		link_reset(l);
	} else if (is_dialled(l)) {
		if (chance(200))
			net_break(l->from, l->to);
	} else if (chance(500)) {
		link_reset(l);
		if (l == link_of(l->from, l->to, true))
			link_connected(l);
	}
	/* packets that were held arrive before those still in flight */
	for (p = l->stalled; p; p = p->next)
		sim_post(0, packet_arrive, l->to, p)->drop = net_packet_drop;
	l->stalled = NULL;
	l->stalled_tail = &l->stalled;
	if (l->from->up)
		sim_post(0, wake_sender, l->from, NULL)->life = l->from->life;
}

static void reset_seen(struct event *ev)
{
	struct node *n = ev->node, *to = ev->arg;

	if (n->stopping)
		return;
	trace("node %u: its connection to node %u was reset", n->id, to->id);
	COUNT(resets_seen);
	dial_closed(n, to);
	if (!to->is_client && !n->is_client)
		raftblk_replica_reset(&n->rep, node_now(n), to->id);
	node_run(n);
}

/* @to has died and its machine answers, or a firewall does. */
static void tell_reset(struct node *n, struct node *to)
{
	if (n->up && to->exists && n != to && !(n->is_client && to->is_client))
		sim_post(rnd(2 * sim.set.net_max), reset_seen, n, to)->life = n->life;
}

static void link_cut(struct link *l, bool cut)
{
	if (cut && !l->cut) {
		l->cut = true;
		l->refused = chance(300);
		if (l->refused)
			tell_reset(l->from, l->to);
	} else if (!cut && l->cut) {
		link_join(l);
	}
}

/* Nothing comes between the nodes of one machine. */
static void links_cut(struct node *from, struct node *to, u32 groups, bool data, bool cut)
{
	for_each_group(g)
		for (u32 i = 0; from != to && groups & 1U << g && i < (g ? 3 : 1); i++)
			link_cut(link_of(i & 1 ? initiator_at(g, from->slot) : member_at(g, from->slot),
					 i & 2 ? initiator_at(g, to->slot) : member_at(g, to->slot),
					 data), cut);
}

void net_cut_link(struct node *from, struct node *to, bool data, bool cut)
{
	links_cut(from, to, ~0U, data, cut);
}

void net_cut_groups(struct node *from, struct node *to, u32 groups, bool cut)
{
	links_cut(from, to, groups, false, cut);
	links_cut(from, to, groups, true, cut);
}

void net_cut(struct node *from, struct node *to, bool cut)
{
	net_cut_groups(from, to, ~0U, cut);
}

void net_cut_off(struct node *n, u32 groups, bool cut)
{
	struct node *m;

	for_each_machine(m) {
		net_cut_groups(root_of(n), m, groups, cut);
		net_cut_groups(m, root_of(n), groups, cut);
	}
}

bool net_is_cut(const struct node *from, const struct node *to)
{
	return link_of(from, to, false)->cut;
}

void net_heal(void)
{
	for_each_link(l)
		link_cut(l, false);
}

/* TCP gives up on what a member cannot send to its client.  The client then dials again. */
bool net_time_out(void)
{
	bool any = false;

	for_each_link(l)
		if (l->stalled && l->to->is_client) {
			net_break(l->from, l->to);
			any = true;
		}
	return any;
}

/* The node is gone, and so are its connections and everything it had not received. */
void net_node_down(struct node *n)
{
	for_each_peer(m, n->group) {
		if (!m->exists)
			continue;
		link_reset(link_of(m, n, false));
		link_reset(link_of(m, n, true));
		dial_closed(n, m);
		if (chance(sim.set.resets) || root_of(n)->up)
			tell_reset(m, n);
	}
}
