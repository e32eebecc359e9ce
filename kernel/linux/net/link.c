// SPDX-License-Identifier: GPL-2.0
/* Peers, and the two connections to each of them.  Worker only. */
#include <net/sock.h>

#include "link.h"
#include "../base/group.h"

/* How long a peer may take to connect to us before we connect to it, see net_knock(). */
#define KNOCK_AFTER	(3 * HZ)
#define KNOCK_SOON	(HZ / 2)
#define YOUNG		(2 * HZ)	/* see raftblk_link_fail() */

struct raftblk_link *raftblk_link_find(struct raftblk_net *net, u32 id)
{
	u32 i;

	for (i = 0; i < net->nr_links; i++)
		if (net->link[i].id == id)
			return &net->link[i];
	return NULL;
}

static void link_set_error(struct raftblk_link *link, int err)
{
	spin_lock(&link->net->lock);
	link->last_error = err;
	if (!err)
		link->told = 0;
	spin_unlock(&link->net->lock);
}

/* Warn only about invalid or damaged messages.  If the peer no longer answers, an event says so. */
static void link_report(struct raftblk_link *link, int err)
{
	if (err != -EPROTO && err != -EBADMSG)
		grp_dbg(link->net->grp, "node %u: connection changed (error %d)\n", link->id, err);
	else if (__ratelimit(&link->log_limit))
		grp_warn(link->net->grp, "the connection to node %u was closed because %s\n", link->id,
			 err == -EPROTO ? "that node sent an invalid message; check that both machines have the same version of raftblk" :
			 "a message arrived damaged; if this repeats, check the network, and who can change packets on it");
}

void raftblk_link_knock(struct raftblk_link *link)
{
	link->knock_at = jiffies + KNOCK_AFTER;
	raftblk_dial_knock(&link->dial[RAFTBLK_CONN_CONTROL]);
}

void raftblk_link_drop(struct raftblk_link *link, u32 role, int err)
{
	struct raftblk_conn *conn = link->conn[role];
	struct raftblk_group *grp = link->net->grp;
	unsigned long lived = jiffies - conn->since;
	bool reset = err == -ECONNRESET || err == -EPIPE;

	link->conn[role] = NULL;
	raftblk_conn_close(conn);
	link_set_error(link, err);
	link_report(link, err);
	if (reset && raftblk_group_is_copy(grp))
		raftblk_replica_reset(raftblk_replica_of(grp->ini), raftblk_now(), link->id);
	/* Status has to know whether the machine runs and only its volume is down. */
	link->knock_at = jiffies +
			 (reset && !raftblk_group_borrows(grp) ? KNOCK_SOON : KNOCK_AFTER);
	raftblk_dial_again(&link->dial[role], lived);
}

/*
 * The reset of the other connection may be lost in the same cut, and an idle one would then stay
 * for long.  One that is younger than the failure may be good.
 */
void raftblk_link_fail(struct raftblk_link *link, u32 role, int err)
{
	struct raftblk_conn *other = link->conn[!role];

	if (other && time_after(jiffies, other->since + YOUNG))
		raftblk_link_drop(link, !role, -ENOTCONN);
	raftblk_link_drop(link, role, err);
}

void raftblk_link_clear(struct raftblk_link *link)
{
	struct raftblk_net *net = link->net;
	u32 role;

	spin_lock(&net->lock);
	link->dials = false;
	link->knocks = false;
	link->unlisted = false;
	spin_unlock(&net->lock);
	for (role = 0; role < 2; role++)
		if (link->conn[role])
			raftblk_link_drop(link, role, -ENOTCONN);
	spin_lock(&net->lock);
	link->id = 0;
	link->place = (struct raftblk_place){ };
	link->refused = (struct raftblk_place){ };
	link->knock.life = 0;
	link->told = 0;
	spin_unlock(&net->lock);
}

void raftblk_link_set(struct raftblk_link *link, const struct raftblk_member *m)
{
	struct raftblk_net *net = link->net;
	bool is_new = !link->id;
	bool moved;
	u32 role;

	moved = link->id && memcmp(link->incarnation, m->incarnation, sizeof(m->incarnation));
	if (!link->id) {
		memset(&link->stat, 0, sizeof(link->stat));
		link->seen = 0;
	}
	spin_lock(&net->lock);
	link->id = m->id;
	link->addr = *raftblk_ini_address(net->grp->ini, m);
	memcpy(link->incarnation, m->incarnation, sizeof(link->incarnation));
	link->dials = net->grp->super.node_id > m->id;
	spin_unlock(&net->lock);
	for (role = 0; role < 2; role++) {
		/* the peer has another disk now, so it is another member */
		if (moved && link->conn[role])
			raftblk_link_drop(link, role, -ESTALE);
		if (!link->conn[role])
			raftblk_dial_start(&link->dial[role]);
	}
	/* The peer should connect, but may not know this member's present address.  So tell it. */
	if (is_new && !link->dials)
		raftblk_link_knock(link);
}

struct raftblk_link *raftblk_link_unused(struct raftblk_net *net)
{
	struct raftblk_link *found = NULL;
	u32 i;

	spin_lock(&net->lock);
	for (i = 0; i < RAFTBLK_LINKS && !found; i++) {
		struct raftblk_link *link = &net->link[i];

		if (!link->id && !link->dial[0].busy && !link->dial[1].busy)
			found = link;
	}
	spin_unlock(&net->lock);
	if (found)
		net->nr_links = max_t(u32, net->nr_links, found - net->link + 1);
	return found;
}

/* Return a link for a peer that may have joined while this member was away, or else NULL. */
static struct raftblk_link *link_for_newcomer(struct raftblk_net *net,
					      const struct raftblk_conn *conn)
{
	struct raftblk_member m = { .id = conn->peer };
	struct raftblk_link *link;

	if (!raftblk_config_is_newcomer(net->grp->ini->config, m.id))
		return NULL;
	link = raftblk_link_unused(net);
	if (!link)
		return NULL;
	memcpy(m.incarnation, conn->incarnation, sizeof(m.incarnation));
	raftblk_link_set(link, &m);
	return link;
}

/* Is a connection to the peer still open, as far as its socket knows? */
static bool link_is_open(const struct raftblk_link *link)
{
	u32 role;

	for (role = 0; role < 2; role++)
		if (link->conn[role] &&
		    READ_ONCE(link->conn[role]->sock->sk->sk_state) == TCP_ESTABLISHED)
			return true;
	return false;
}

/*
 * The peer was started again, perhaps on another machine.  From now on, only connections to this
 * new life of the peer are accepted.
 */
static void link_move(struct raftblk_link *link, const struct raftblk_greeting *g)
{
	spin_lock(&link->net->lock);
	link->place = (struct raftblk_place){ g->life, raftblk_now(), g->addr };
	link->dial[RAFTBLK_CONN_CONTROL].there = true;
	link->dial[RAFTBLK_CONN_DATA].there = true;
	spin_unlock(&link->net->lock);
	link->net->moved = true;
}

static bool member_accepts(struct raftblk_link *link, const struct raftblk_greeting *g)
{
	struct raftblk_net *net = link->net;
	struct raftblk_replica *rep = raftblk_replica_of(net->grp->ini);
	struct raftblk_greeting said = *g;

	/* If the peer was started again and has no open connection, its earlier life has ended. */
	if (g->life != link->place.life && !link_is_open(link))
		raft_peer_gone(&rep->raft, link->id);
	said.known_here = raftblk_addr_same(&g->known_addr, &net->grp->super.listen);
	if (raftblk_replica_greeted(rep, raftblk_now(), link->id, &said))
		return true;
	if (rep->raft.recall.superseded && !net->elsewhere.family)
		net->elsewhere = g->known_addr;
	else
		link->refused = (struct raftblk_place){ g->life, raftblk_now(), g->addr };
	return false;
}

bool raftblk_link_greeted(struct raftblk_link *link, const struct raftblk_greeting *g)
{
	struct raftblk_group *grp = link->net->grp;

	/* A client leaves it to the members which of two machines is the right one. */
	if (raftblk_group_is_copy(grp) ? !member_accepts(link, g) : grp->ini->refusal)
		return false;
	if (g->life != link->place.life)
		link_move(link, g);
	return true;
}

bool raftblk_link_is_current(const struct raftblk_link *link, const struct raftblk_conn *conn)
{
	return conn->greeting.life == link->place.life && raftblk_conn_is_current(conn);
}

void raftblk_link_take(struct raftblk_net *net, struct raftblk_conn *conn)
{
	struct raftblk_link *link = raftblk_link_find(net, conn->peer);
	bool trusted = raftblk_conn_is_trusted(conn);
	struct raftblk_conn *old;

	if (!link && trusted)
		link = link_for_newcomer(net, conn);

	/* Keyring and configuration may have changed since the handshake. */
	if (!link || !trusted ||
	    memcmp(link->incarnation, conn->incarnation, sizeof(conn->incarnation))) {
		if (link)
			raftblk_dial_again(&link->dial[conn->role], 0);
		raftblk_conn_close(conn);
		return;
	}
	if (!raftblk_link_greeted(link, &conn->greeting) || !raftblk_link_is_current(link, conn)) {
		/*
		 * Two machines may run as this peer, and the one that was started earlier may have
		 * answered.  So the next attempt goes to link->place, the address of the machine
		 * that was accepted.
		 */
		spin_lock(&net->lock);
		link->dial[conn->role].there = true;
		spin_unlock(&net->lock);
		raftblk_dial_again(&link->dial[conn->role], 0);
		raftblk_conn_close(conn);
		return;
	}
	old = link->conn[conn->role];
	link->conn[conn->role] = conn;
	if (link->seen & BIT(conn->role))
		link->stat.reconnects++;
	link->seen |= BIT(conn->role);
	if (old)
		raftblk_conn_close(old);
	if (net->grp->ini->of_client && conn->role == RAFTBLK_CONN_DATA)
		raftblk_client_view_due(raftblk_client_of(net->grp->ini), conn->peer);
	conn->stat = &link->stat;
	raftblk_conn_attach(conn);
	raftblk_node_call(net->grp->ini, connected, raftblk_now(), conn->peer);
	link_set_error(link, 0);
	link_report(link, 0);
}

bool raftblk_net_is_connected(struct raftblk_group *grp, u32 id)
{
	const struct raftblk_link *link = raftblk_link_find(grp->net, id);

	return link && link->conn[RAFTBLK_CONN_CONTROL] && link->conn[RAFTBLK_CONN_DATA];
}

/* Does a second machine run as this peer?  No, if its address now belongs to another member. */
static bool link_has_copy(const struct raftblk_link *link)
{
	const struct raft *r = &raftblk_replica_of(link->net->grp->ini)->raft;
	int slot = raftblk_config_find(&r->config, link->id);
	u32 i;

	if (slot < 0 || !link->refused.life || r->peer[slot].recall.copy != link->refused.life)
		return false;
	for (i = 0; i < r->config.nr; i++)
		if (i != slot && raftblk_addr_same(&r->config.member[i].addr, &link->refused.addr))
			return false;
	return true;
}

void raftblk_net_stat(struct raftblk_group *grp, u32 id, struct raftblk_net_stat *st)
{
	struct raftblk_net *net = grp->net;
	struct raftblk_link *link = raftblk_link_find(net, id);
	u32 role;

	memset(st, 0, sizeof(*st));
	if (!link)
		return;
	*st = link->stat;
	st->encrypted = true;
	for (role = 0; role < 2; role++) {
		st->connected[role] = link->conn[role];
		if (link->conn[role] && link->conn[role]->exposed)
			st->encrypted = false;
	}
	if (link->place.life && !raftblk_addr_same(&link->place.addr, &link->addr))
		st->runs_at = link->place.addr;
	if (raftblk_group_is_copy(grp) && link_has_copy(link))
		st->copy_at = link->refused.addr;
	spin_lock(&net->lock);
	st->last_error = link->last_error;
	if (st->last_error == -EPROTONOSUPPORT)
		st->needs_release = link->needs_release;
	spin_unlock(&net->lock);
}

void raftblk_net_tell_copy(struct raftblk_group *grp, u32 id)
{
	const struct raftblk_link *link = id ? raftblk_link_find(grp->net, id) : NULL;
	struct sockaddr_storage one, other;

	if (id && !link)
		return;
	raftblk_addr_to_sockaddr(link ? &link->place.addr : &grp->net->elsewhere, &one);
	raftblk_addr_to_sockaddr(link ? &link->refused.addr : &grp->super.listen, &other);
	if (link)
		grp_warn(grp, "node %u runs on two machines, at %pISpc and at %pISpc. The volume uses the one that was started later, at %pISpc. On the wrong machine, run 'raftblk down %s' and then 'raftblk wipe DEV'; otherwise node %u starts there again at the next boot\n",
			 id, &one, &other, &one, grp->super.name, id);
	else
		grp_warn(grp, "this member also runs on another machine, at %pISpc. It was started there later, so it no longer takes part here; 'raftblk status %s' says what to do\n",
			 &one, grp->super.name);
}

const struct raftblk_addr *raftblk_net_elsewhere(const struct raftblk_group *grp)
{
	return &grp->net->elsewhere;
}
