// SPDX-License-Identifier: GPL-2.0
/* A group's part of the network code: start, stop, peers, and the worker's rounds. */
#include <linux/sched.h>
#include <linux/slab.h>
#include <net/sock.h>

#include "../base/extack.h"
#include "../base/group.h"
#include "link.h"

/* About how many bytes to read in one call of raftblk_net_work(). */
#define ROUND_BYTES	(4 << 20)

static void net_free(struct kref *kref)
{
	struct raftblk_net *net = container_of(kref, struct raftblk_net, kref);

	kvfree(net);
}

void raftblk_net_put(struct raftblk_net *net)
{
	kref_put(&net->kref, net_free);
}

static void net_here(struct raftblk_net *net)
{
	struct raftblk_contact c = raftblk_node_contact(net->grp->ini);

	net->here = (struct raftblk_place){ c.life, c.began_at, net->grp->super.listen };
}

static struct raftblk_net *net_alloc(struct raftblk_group *grp)
{
	struct raftblk_net *net = kvzalloc(sizeof(*net), GFP_KERNEL);
	u32 i;

	if (!net)
		return NULL;
	kref_init(&net->kref);
	net->grp = grp;
	net->needs = raftblk_node_contact(grp->ini).needs;
	net->offers = raftblk_node_contact(grp->ini).offers;
	net_here(net);
	INIT_LIST_HEAD(&net->in_listener);
	raftblk_sockset_init(&net->guests);
	spin_lock_init(&net->lock);
	INIT_LIST_HEAD(&net->incoming);
	for (i = 0; i < RAFTBLK_LINKS; i++) {
		struct raftblk_link *link = &net->link[i];

		link->net = net;
		ratelimit_state_init(&link->log_limit, 60 * HZ, 10);
		ratelimit_set_flags(&link->log_limit, RATELIMIT_MSG_ON_RELEASE);
		raftblk_dial_init(&link->dial[RAFTBLK_CONN_CONTROL], link, RAFTBLK_CONN_CONTROL);
		raftblk_dial_init(&link->dial[RAFTBLK_CONN_DATA], link, RAFTBLK_CONN_DATA);
	}
	return net;
}

static const struct raftblk_reason listen_error[] = {
	{ -EADDRINUSE, "the member's address and port are in use by another program; choose another port with --addr" },
	{ -EADDRNOTAVAIL, "this machine does not have the member's address; check 'ip address'" },
	{ -EACCES, "not allowed to listen on the member's port; choose another one with --addr" },
	{ -EAFNOSUPPORT, "the member has an IPv6 address, but IPv6 is off on this machine; switch it on, or choose another address with --addr" },
	{ -EINVAL, "the member's address is not that of a single machine; choose another one with --addr" },
	{ 0, "cannot listen on the member's address; choose another one with --addr" },
};

int raftblk_net_start(struct raftblk_group *grp, struct netlink_ext_ack *extack)
{
	struct raftblk_net *net;
	int err;

	net = net_alloc(grp);
	if (!net)
		return -ENOMEM;
	if (raftblk_group_borrows(grp))
		raftblk_roster_fetch(grp);
	else
		raftblk_keys_publish(grp);
	/* A member without an address is the only one of its volume, so nobody connects. */
	if (grp->super.listen.family && raftblk_group_is_copy(grp)) {
		err = raftblk_listen(net, &grp->super.listen);
		if (err) {
			raftblk_explain(extack, err, listen_error);
			raftblk_net_put(net);
			return err;
		}
	}
	/* The kernel heeds SOCK_MEMALLOC only while somebody holds this key; see sock_open(). */
	static_branch_inc(&memalloc_socks_key);
	grp->net = net;
	return 0;
}

static void net_close_all(struct raftblk_net *net)
{
	struct raftblk_conn *conn, *next;
	u32 i, role;

	list_for_each_entry_safe(conn, next, &net->incoming, node) {
		list_del_init(&conn->node);
		raftblk_conn_close(conn);
	}
	raftblk_visitors_tidy(net, true);
	for (i = 0; i < RAFTBLK_LINKS; i++) {
		for (role = 0; role < 2; role++) {
			conn = net->link[i].conn[role];
			net->link[i].conn[role] = NULL;
			if (conn)
				raftblk_conn_close(conn);
		}
	}
}

/*
 * When this returns, no callback and no work item of the network code uses the volume, because:
 * - net->stopping is set, so no dial is queued again, and nothing is added to net->incoming;
 * - the listener no longer knows this net, so no handshake finds it;
 * - net->guests is closed and empty: every task that was connecting or in a handshake has left, and
 *   none can enter again;
 * - the work items of the dials were cancelled or have ended;
 * - the callbacks of the connections were removed under sk_callback_lock, and their work items were
 *   cancelled.  Apart from them, only the worker uses connections, and it has not done so since
 *   raftblk_worker_quiesce().
 */
void raftblk_net_stop(struct raftblk_group *grp)
{
	struct raftblk_net *net = grp->net;
	u32 i;

	spin_lock(&net->lock);
	WRITE_ONCE(net->stopping, true);
	spin_unlock(&net->lock);
	raftblk_unlisten(net);
	raftblk_sockset_close(&net->guests);
	for (i = 0; i < RAFTBLK_LINKS; i++) {
		raftblk_dial_stop(&net->link[i].dial[RAFTBLK_CONN_CONTROL]);
		raftblk_dial_stop(&net->link[i].dial[RAFTBLK_CONN_DATA]);
	}
	net_close_all(net);
	static_branch_dec(&memalloc_socks_key);
	grp->net = NULL;
	raftblk_net_put(net);
}

int raftblk_net_admit(struct raftblk_net *net, const struct raftblk_handshake *h)
{
	struct raftblk_group *grp = net->grp;
	int slot, err = 0;
	bool left;

	if (le32_to_cpu(h->hello.to_id) != grp->super.node_id)
		return -EREMCHG;
	spin_lock(&net->lock);
	slot = raftblk_config_find(&net->config, h->peer_id);
	left = raftblk_config_has_left(&net->config, h->peer_id);
	if (left && net->settled)
		/* Tell the peer that it was removed, because it may have been away then. */
		err = -EIDRM;
	else if (left && !h->trusted)
		err = -EINPROGRESS;
	else if (net->needs & ~h->theirs.features)
		err = -EPROTONOSUPPORT;
	else if (h->peer_id <= grp->super.node_id)
		err = -EINVAL;
	else if (slot < 0)
		err = raftblk_config_is_newcomer(&net->config, h->peer_id) ? 0 : -EAGAIN;
	else if (memcmp(net->config.member[slot].incarnation, h->peer_incarnation, 16))
		/*
		 * The id is the same but the disk is another one.  That disk may not know what the
		 * member has acknowledged and how it has voted.
		 */
		err = -ESTALE;
	spin_unlock(&net->lock);
	return err;
}

void raftblk_net_greet(struct raftblk_net *net, struct raftblk_handshake *h)
{
	struct raftblk_place peer = {};
	u32 i;

	raftblk_trust_prepare(net->grp, h);
	h->offers = net->offers;
	h->has_gcm = raftblk_gcm_is_there();
	spin_lock(&net->lock);
	h->needs = net->needs;
	/*
	 * The greeting says where the peer was last met.  Leave that out if its incarnation is
	 * wrong, because in version 1 a client gets the greeting before it has proved anything.
	 */
	for (i = 0; i < RAFTBLK_LINKS; i++)
		if (h->peer_id && net->link[i].id == h->peer_id &&
		    !memcmp(net->link[i].incarnation, h->peer_incarnation, 16))
			peer = net->link[i].place;
	h->mine = raft_greet(&net->here, &peer, raftblk_now());
	spin_unlock(&net->lock);
}

static bool keys_are_present(struct raftblk_cluster *c, const struct raftblk_handshake *h)
{
	bool same;

	spin_lock_bh(&c->lock);
	same = c->keys.version == h->secrets.keys.version;
	spin_unlock_bh(&c->lock);
	return same;
}

void raftblk_net_knocked(struct raftblk_net *net, const struct raftblk_handshake *h)
{
	u32 i;

	/* The keyring may have changed since the handshake began. */
	if (!h->theirs.life || !keys_are_present(net->grp->vol->cluster, h))
		return;
	spin_lock(&net->lock);
	for (i = 0; i < RAFTBLK_LINKS && !net->stopping; i++) {
		if (net->link[i].id != h->peer_id)
			continue;
		net->link[i].knock = h->theirs;
		WRITE_ONCE(net->knocked, true);
		raftblk_group_kick(net->grp);
	}
	spin_unlock(&net->lock);
}

/* Return the connection to this peer that the worker has not taken over yet, or NULL. */
static struct raftblk_conn *net_incoming_find(struct raftblk_net *net, u32 peer, u8 role)
{
	struct raftblk_conn *conn;

	list_for_each_entry(conn, &net->incoming, node)
		if (conn->peer == peer && conn->role == role)
			return conn;
	return NULL;
}

int raftblk_net_add(struct raftblk_net *net, struct socket *sock,
		    const struct raftblk_handshake *h, struct raftblk_dial *dial)
{
	struct raftblk_conn *conn, *old;

	conn = raftblk_conn_create(net, sock, h);
	if (!conn) {
		raftblk_sock_abort(sock);
		return -ENOMEM;
	}
	spin_lock(&net->lock);
	if (net->stopping) {
		spin_unlock(&net->lock);
		raftblk_conn_close(conn);
		return -ESHUTDOWN;
	}
	old = net_incoming_find(net, conn->peer, conn->role);
	if (old)
		list_del_init(&old->node);
	list_add_tail(&conn->node, &net->incoming);
	/*
	 * Clear dial->busy and kick the worker before the unlock.  After the unlock, the worker may
	 * lose the connection, and cannot dial again while the flag is set.  Also,
	 * raftblk_net_stop() may return, and the volume may be freed before the kick.
	 */
	if (dial)
		dial->busy = false;
	raftblk_group_kick(net->grp);
	spin_unlock(&net->lock);
	if (old)
		raftblk_conn_close(old);
	return 0;
}

/*
 * Connect to the members of the volume, and drop the connections to those that have left.  If this
 * member itself no longer takes part, drop them all.
 */
static noinline void net_reconfigure(struct raftblk_net *net)
{
	const struct raftblk_initiator *ini = net->grp->ini;
	const struct raftblk_config *config = ini->config;
	bool settled = raftblk_node_contact(ini).settled;
	u32 i, config_gen = raftblk_node_contact(ini).config_gen;

	for (i = 0; i < net->nr_links; i++) {
		u32 id = net->link[i].id;

		if (id && (ini->removed || (raftblk_config_find(config, id) < 0 &&
					    !raftblk_config_is_newcomer(config, id))))
			raftblk_link_clear(&net->link[i]);
	}
	if (ini->removed) {
		raftblk_visitors_tidy(net, true);
		return;
	}
	spin_lock(&net->lock);
	net->config = *config;
	net->settled = settled;
	spin_unlock(&net->lock);
	net->config_gen = config_gen;
	net->moved = true;
	for (i = 0; i < config->nr; i++) {
		const struct raftblk_member *m = &config->member[i];
		struct raftblk_link *link;

		if (m->id == ini->id)
			continue;
		link = raftblk_link_find(net, m->id) ?: raftblk_link_unused(net);
		if (link)
			raftblk_link_set(link, m);
		else
			net->config_gen = 0;
	}
}

/* This runs several times for each write, so it only looks. */
static __always_inline void net_configure(struct raftblk_net *net)
{
	const struct raftblk_initiator *ini = net->grp->ini;

	if (net->config_gen != raftblk_node_contact(ini).config_gen ||
	    net->settled != raftblk_node_contact(ini).settled || ini->removed)
		net_reconfigure(net);
}

static void net_take_incoming(struct raftblk_net *net)
{
	struct raftblk_conn *conn, *next;
	LIST_HEAD(list);

	/* If a connection is added after this check, the kick that follows causes another round. */
	if (list_empty(&net->incoming))
		return;
	spin_lock(&net->lock);
	list_splice_init(&net->incoming, &list);
	spin_unlock(&net->lock);
	list_for_each_entry_safe(conn, next, &list, node) {
		list_del_init(&conn->node);
		if (raftblk_is_client(conn->peer))
			raftblk_visitor_take(net, conn);
		else
			raftblk_link_take(net, conn);
	}
}

static void net_take_knocks(struct raftblk_net *net)
{
	struct raftblk_greeting g;
	u32 i;

	if (!READ_ONCE(net->knocked))
		return;
	WRITE_ONCE(net->knocked, false);
	for (i = 0; i < net->nr_links; i++) {
		struct raftblk_link *link = &net->link[i];

		spin_lock(&net->lock);
		g = link->knock;
		link->knock.life = 0;
		spin_unlock(&net->lock);
		if (link->id && g.life)
			raftblk_link_greeted(link, &g);
	}
}

/*
 * This member has begun a new life without being started, for example because its machine was
 * resumed from a snapshot.  Tell the others with new handshakes.
 */
static void net_renew(struct raftblk_net *net)
{
	u32 i;

	spin_lock(&net->lock);
	net_here(net);
	spin_unlock(&net->lock);
	net->moved = true;
	for (i = 0; i < net->nr_links; i++)
		if (net->link[i].id && !net->link[i].dials)
			raftblk_link_knock(&net->link[i]);
}

/* The volume needs more features, so peers without them can no longer take part. */
static void net_raise_needs(struct raftblk_net *net)
{
	spin_lock(&net->lock);
	net->needs = raftblk_node_contact(net->grp->ini).needs;
	spin_unlock(&net->lock);
	net->moved = true;
}

/* Drop the connections that are out of date. */
static void net_tidy(struct raftblk_net *net)
{
	u32 i, role;

	net->moved = false;
	raftblk_visitors_tidy(net, false);
	for (i = 0; i < net->nr_links; i++)
		for (role = 0; role < 2; role++)
			if (net->link[i].conn[role] &&
			    !raftblk_link_is_current(&net->link[i], net->link[i].conn[role]))
				raftblk_link_drop(&net->link[i], role, -ESTALE);
}

/* Receive from all connections of one role.  Return true if there may be more to read. */
static bool net_receive(struct raftblk_net *net, u32 role, s64 *budget)
{
	bool more = false;
	u32 i;

	for (i = 0; i < net->nr_links; i++) {
		struct raftblk_link *link = &net->link[i];
		int ret;

		if (!link->conn[role] || !raftblk_conn_has_input(link->conn[role]))
			continue;
		ret = raftblk_conn_receive(link->conn[role], budget);
		if (ret < 0)
			raftblk_link_fail(link, role, ret);
		else if (ret)
			more = true;
	}
	return (net->nr_visitors && raftblk_visitors_receive(net, role, budget)) || more;
}

bool raftblk_net_has_leader(struct raftblk_group *grp)
{
	u32 leader = raftblk_node_contact(grp->ini).leader;
	const struct raftblk_link *link;

	if (!leader || leader == grp->ini->id)
		return leader;
	link = raftblk_link_find(grp->net, leader);
	return link && link->conn[RAFTBLK_CONN_CONTROL];
}

/*
 * Peers with a higher id dial this member.  Two kinds of peers never do: those that have removed
 * this member, and those that only know its old address.  So connect to peers that have not
 * dialled for a while.  They refuse the connection, but in the handshake this member learns
 * whether it was removed, and they learn its address.
 */
static void net_knock(struct raftblk_net *net)
{
	u32 i;

	if (net->grp->ini->removed)
		return;
	for (i = 0; i < net->nr_links; i++) {
		struct raftblk_link *link = &net->link[i];

		if (link->id && !link->dials && !link->conn[RAFTBLK_CONN_CONTROL] &&
		    time_after_eq(jiffies, link->knock_at))
			raftblk_link_knock(link);
	}
}

/* Does the last view lack a copy on machine @id? */
static bool net_lacks_copy(struct raftblk_net *net, u32 id)
{
	const struct raftblk_config *c = &raftblk_client_of(net->grp->ini)->config;
	u32 i;

	for (i = 0; i < c->nr; i++)
		if (c->member[i].machine == id)
			return false;
	return c->nr;
}

/* Is a machine with a copy connected?  It would tell of a new one. */
static bool net_gets_views(struct raftblk_net *net)
{
	const struct raftblk_config *c = &raftblk_client_of(net->grp->ini)->config;
	u32 i;

	for (i = 0; i < c->nr; i++)
		if (raftblk_net_is_connected(net->grp, c->member[i].machine))
			return true;
	return false;
}

/* A client looks for its leader, or for a new member. */
static void net_search(struct raftblk_net *net)
{
	bool client = !raftblk_group_is_copy(net->grp), told = client && net_gets_views(net);
	u32 i, role;

	net->searches = net->grp->ini->searches;
	for (i = 0; i < net->nr_links; i++) {
		struct raftblk_link *link = &net->link[i];

		WRITE_ONCE(link->unlisted, link->id && client && net_lacks_copy(net, link->id));
		for (role = 0; role < 2; role++)
			if (link->id && !link->conn[role] && !(link->unlisted && told))
				raftblk_dial_hurry(&link->dial[role]);
	}
}

void raftblk_net_resumed(struct raftblk_group *grp)
{
	struct raftblk_net *net = grp->net;
	u32 i, role;

	net_take_incoming(net);
	raftblk_visitors_tidy(net, true);
	for (i = 0; i < net->nr_links; i++)
		for (role = 0; role < 2; role++)
			if (net->link[i].conn[role])
				raftblk_link_drop(&net->link[i], role, -ESTALE);
}

bool raftblk_net_work(struct raftblk_group *grp)
{
	struct raftblk_net *net = grp->net;
	s64 budget = ROUND_BYTES;
	bool more;

	net_configure(net);
	if (net->here.life != raftblk_node_contact(grp->ini).life)
		net_renew(net);
	if (net->needs != raftblk_node_contact(grp->ini).needs)
		net_raise_needs(net);
	net_knock(net);
	net_take_knocks(net);
	net_take_incoming(net);
	if (net->moved)
		net_tidy(net);
	/* Receive heartbeats and votes before bulk data. */
	more = net_receive(net, RAFTBLK_CONN_CONTROL, &budget);
	more |= net_receive(net, RAFTBLK_CONN_DATA, &budget);
	raftblk_net_flush(grp);
	return more;
}

void raftblk_net_flush(struct raftblk_group *grp)
{
	struct raftblk_net *net = grp->net;
	u32 i, role;

	/* The next round closes all connections.  Until then, nothing must be encrypted. */
	if (test_bit(RAFTBLK_GRP_RESUMED, &grp->flags))
		return;
	net_configure(net);
	/* A new secret must not go out on a connection that is still in the clear. */
	raftblk_net_follow_keys(net);
	if (net->moved)
		net_tidy(net);
	if (net->searches != grp->ini->searches)
		net_search(net);
	for (role = 0; role < 2; role++) {
		for (i = 0; i < net->nr_links; i++) {
			struct raftblk_link *link = &net->link[i];
			int err;

			if (!link->conn[role] || !raftblk_conn_has_output(link->conn[role]))
				continue;
			err = raftblk_conn_flush(link->conn[role]);
			if (err)
				raftblk_link_fail(link, role, err);
		}
		if (net->nr_visitors)
			raftblk_visitors_flush(net, role);
	}
}

/* Can messages to peer @id be queued now?  Return bit 0 for control messages, bit 16 for data. */
static u32 net_ready_to(struct raftblk_net *net, u32 id)
{
	const struct raftblk_link *link = raftblk_link_find(net, id);
	u32 ready = 0, role;

	for (role = 0; link && role < 2; role++)
		if (link->conn[role] && raftblk_conn_may_send(link->conn[role]))
			ready |= BIT(16 * role);
	return ready;
}

/*
 * The bits stand for members of the replica's configuration.  Do not use net->config here, because
 * it may be older.
 */
u32 raftblk_net_ready(struct raftblk_group *grp)
{
	const struct raftblk_config *config = grp->ini->config;
	u32 guest = raftblk_node_contact(grp->ini).guest;
	struct raftblk_net *net = grp->net;
	u32 i, ready = 0;

	for (i = 0; i < config->nr; i++)
		if (config->member[i].id != grp->ini->id)
			ready |= net_ready_to(net, config->member[i].id) << i;
	if (guest)
		ready |= net_ready_to(net, guest) << config->nr;
	return ready;
}

void raftblk_net_send(struct raftblk_group *grp, const struct raftblk_msg *m)
{
	u32 role = raftblk_msg_kind(m->type)->conn;
	struct raftblk_link *link = raftblk_link_find(grp->net, m->to);
	struct raftblk_visitor *v = link ? NULL : raftblk_visitor_find(grp->net, m->to);
	struct raftblk_conn *conn = link ? link->conn[role] : v ? v->conn[role] : NULL;

	if (conn)
		raftblk_conn_send(conn, m);
	else
		raftblk_payload_put(m->payload);
}
