// SPDX-License-Identifier: GPL-2.0
/* Visitors: the clients that are connected to this member.  Worker only, unless noted. */
#include <net/sock.h>

#include "../base/group.h"
#include "link.h"

#define for_each_visitor(v, net) \
	for ((v) = (net)->visitor; (v) < (net)->visitor + (net)->nr_visitors; (v)++)

static bool is_connected(const struct raftblk_visitor *v)
{
	return v->conn[RAFTBLK_CONN_CONTROL] || v->conn[RAFTBLK_CONN_DATA];
}

struct raftblk_visitor *raftblk_visitor_find(struct raftblk_net *net, u32 id)
{
	struct raftblk_visitor *v;

	for_each_visitor(v, net)
		if (v->id == id)
			return v;
	return NULL;
}

/*
 * Drop both connections if one fails.  An answer may be lost with one, and the client notices only
 * that of its requests.
 */
static void visitor_drop(struct raftblk_visitor *v)
{
	u32 role;

	for (role = 0; role < 2; role++) {
		if (v->conn[role])
			raftblk_conn_close(v->conn[role]);
		v->conn[role] = NULL;
	}
}

static struct raftblk_visitor *visitor_place(struct raftblk_net *net)
{
	struct raftblk_visitor *v;

	for_each_visitor(v, net)
		if (!is_connected(v))
			return v;
	return net->nr_visitors < ARRAY_SIZE(net->visitor) ? &net->visitor[net->nr_visitors++] :
							     NULL;
}

static void visitor_set(struct raftblk_net *net, struct raftblk_visitor *v,
			const struct raftblk_conn *conn)
{
	struct sockaddr_storage from = { };

	kernel_getpeername(conn->sock, (struct sockaddr *)&from);
	v->id = conn->peer;
	v->life = conn->greeting.life;
	spin_lock(&net->lock);
	raftblk_addr_from_sockaddr(&from, &v->addr);
	spin_unlock(&net->lock);
}

static void tell_copy(struct raftblk_net *net, const struct raftblk_visitor *v,
		      const struct raftblk_conn *conn)
{
	struct sockaddr_storage refused = { }, later;

	kernel_getpeername(conn->sock, (struct sockaddr *)&refused);
	raftblk_addr_to_sockaddr(&v->addr, &later);
	grp_warn_ratelimited(net->grp, "refused a machine that says it is client %u, at %pISc, because another one that was started later is connected as that client, from %pISc; if one is a copy, run 'raftblk detach %s' there\n",
			     conn->peer, &refused, &later, net->grp->super.name);
}

/* Of two machines that run as one client, the one that was started later keeps its connections. */
void raftblk_visitor_take(struct raftblk_net *net, struct raftblk_conn *conn)
{
	struct raftblk_visitor *v = raftblk_visitor_find(net, conn->peer) ?: visitor_place(net);
	s64 later = v && is_connected(v) ? conn->greeting.life - v->life : 0;

	if (later < 0)
		tell_copy(net, v, conn);
	if (!v || later < 0 || !raftblk_conn_is_current(conn)) {
		raftblk_conn_close(conn);
		return;
	}
	if (later)
		visitor_drop(v);
	else if (v->conn[conn->role])
		raftblk_conn_close(v->conn[conn->role]);
	visitor_set(net, v, conn);
	v->conn[conn->role] = conn;
	conn->stat = &net->visitor_stat;
	raftblk_conn_attach(conn);
	raftblk_node_call(net->grp->ini, connected, raftblk_now(), conn->peer);
}

void raftblk_visitors_tidy(struct raftblk_net *net, bool all)
{
	struct raftblk_visitor *v;
	u32 role;

	for_each_visitor(v, net)
		for (role = 0; role < 2; role++)
			if (v->conn[role] && (all || !raftblk_conn_is_current(v->conn[role])))
				visitor_drop(v);
}

/* Begin with another one each time, so that one that sends much does not use up every budget. */
bool raftblk_visitors_receive(struct raftblk_net *net, u32 role, s64 *budget)
{
	struct raftblk_visitor *v;
	bool more = false;
	int ret;
	u32 i;

	net->visitor_turn += role;
	for (i = 0; i < net->nr_visitors; i++) {
		v = &net->visitor[(net->visitor_turn + i) % net->nr_visitors];
		if (!v->conn[role] || !raftblk_conn_has_input(v->conn[role]))
			continue;
		ret = raftblk_conn_receive(v->conn[role], budget);
		if (ret < 0)
			visitor_drop(v);
		more |= ret > 0;
	}
	return more;
}

void raftblk_visitors_flush(struct raftblk_net *net, u32 role)
{
	struct raftblk_visitor *v;

	for_each_visitor(v, net)
		if (v->conn[role] && raftblk_conn_has_output(v->conn[role]) &&
		    raftblk_conn_flush(v->conn[role]))
			visitor_drop(v);
}

bool raftblk_net_reaches(const struct raftblk_replica *rep, u32 id, u32 role)
{
	const struct raftblk_group *grp = rep->ops.ctx;
	const struct raftblk_visitor *v;

	if (raftblk_group_is_stopped(grp) || !grp->net)
		return false;
	v = raftblk_visitor_find(grp->net, id);
	if (!v || role == RAFTBLK_CONN_ANY)
		return v && is_connected(v);
	return v->conn[role] && raftblk_conn_may_send(v->conn[role]);
}
