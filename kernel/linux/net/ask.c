// SPDX-License-Identifier: GPL-2.0
/*
 * Each attempt has a connection of its own, with role RAFTBLK_CONN_JOIN.  Its socket is in
 * net->guests, so raftblk_net_stop() ends the attempt.  No lock is held while it waits.
 */
#include <linux/sched/mm.h>
#include <net/sock.h>

#include "../base/group.h"
#include "ask.h"
#include "link.h"

u64 raftblk_ask_now_ms(void)
{
	return div_u64(raftblk_now(), RAFTBLK_NSEC_PER_MSEC);
}

bool raftblk_ask_is_indirect(const struct raftblk_ask *q)
{
	return memcmp(q->uuid, q->root->super.uuid, sizeof(q->uuid));
}

bool raftblk_ask_is_abandoned(const struct raftblk_ask *q)
{
	return sock_flag(q->requester, SOCK_DEAD);
}

/* In the workers: the route */

static int find_copies(struct raftblk_group *shard, void *arg)
{
	const struct raftblk_client *c = raftblk_client_of(shard->ini);
	struct raftblk_ask *q = arg;
	u32 i;

	memset(q->copies, 0, sizeof(q->copies));
	for (i = 0; i < c->config.nr; i++)
		if (raftblk_net_is_connected(shard, c->config.member[i].machine))
			q->copies[i] = c->config.member[i].machine;
	q->leader = c->leads;
	return 0;
}

static bool is_away(struct raftblk_group *grp, u32 id)
{
	const struct raftblk_member_health *h;

	if (!raftblk_group_is_copy(grp) || id == grp->ini->id)
		return false;
	h = raftblk_health_find(raftblk_replica_of(grp->ini), id);
	return h && h->away;
}

static enum raftblk_rank rank_of(const struct raftblk_ask *q, u32 id, bool connected)
{
	struct raftblk_group *root = q->root;
	const u32 *copy;

	if (!raftblk_ask_is_indirect(q) && id == raftblk_node_contact(root->ini).leader)
		return RAFTBLK_RANK_LEADER;
	if (is_away(root, id))
		return RAFTBLK_RANK_SILENT;
	raftblk_for_each(copy, q->copies)
		if (*copy == id)
			return id == q->leader ? RAFTBLK_RANK_LEADER : RAFTBLK_RANK_COPY;
	if (id == root->ini->id)
		return RAFTBLK_RANK_SELF;
	return connected ? RAFTBLK_RANK_CONNECTED : RAFTBLK_RANK_SILENT;
}

static void add_member(struct raftblk_ask *q, const struct raftblk_member *m)
{
	struct raftblk_group *root = q->root;
	u32 peer = m->machine && !raftblk_group_is_copy(root) ? m->machine : m->id;
	struct raftblk_net_stat st = {};

	if (m->id == root->ini->id)
		st.runs_at = root->super.listen;
	else
		raftblk_net_stat(root, peer, &st);
	raftblk_route_add(&q->search.route,
			  st.runs_at.family ? &st.runs_at : raftblk_ini_address(root->ini, m),
			  rank_of(q, m->id, st.connected[RAFTBLK_CONN_CONTROL]));
}

static const struct raftblk_config *members_of(struct raftblk_group *grp)
{
	const struct raftblk_client *c = raftblk_client_of(grp->ini);

	if (raftblk_group_is_copy(grp))
		return grp->ini->config;
	return grp->vol->pool ? &c->config : &c->peers;
}

static enum raftblk_origin origin_of(const struct raftblk_ask *q)
{
	if (raftblk_ask_is_indirect(q) || !raftblk_group_is_copy(q->root))
		return RAFTBLK_FROM_OUTSIDE;
	return raftblk_replica_of(q->root->ini)->diskless ? RAFTBLK_FROM_DISKLESS :
							    RAFTBLK_FROM_MEMBER;
}

/* The worker calls this only while it is not stopped, so root->net is still there. */
static int begin_round(struct raftblk_group *root, void *arg)
{
	const struct raftblk_config *members = members_of(root);
	struct raftblk_ask *q = arg;
	struct raftblk_search *s = &q->search;
	u32 i;

	s->borrows = raftblk_ask_is_indirect(q) || raftblk_group_borrows(root);
	s->local = root->super.listen;
	s->route.nr = 0;
	for (i = 0; i < members->nr; i++)
		add_member(q, &members->member[i]);
	raftblk_route_trim(&s->route, origin_of(q));
	if (!s->route.nr)
		return -EHOSTUNREACH;
	q->net = root->net;
	kref_get(&q->net->kref);
	return 0;
}

/* In the caller: the attempts */

/* Let the line wait for @ms, but not beyond the deadline. */
static void set_timeout(struct raftblk_ask *q, u32 ms)
{
	s64 left = q->search.deadline - raftblk_ask_now_ms();

	q->auth.deadline = jiffies + msecs_to_jiffies(clamp_t(s64, left, 0, ms));
}

static int greet(struct raftblk_ask *q, struct socket *sock)
{
	struct raftblk_cluster *cluster = q->root->vol->cluster;
	struct raftblk_handshake *h = &q->auth.line.h;

	memset(&q->auth, 0, sizeof(q->auth));
	raftblk_auth_begin(&q->auth, sock);
	set_timeout(q, RAFTBLK_SEARCH_AUTH_MS);
	memcpy(h->uuid, q->uuid, sizeof(h->uuid));
	memcpy(h->incarnation, q->root->super.incarnation, sizeof(h->incarnation));
	raftblk_keys_get(cluster, &h->secrets);
	h->role = RAFTBLK_CONN_JOIN;
	h->by_client = cluster->is_client;
	h->pooled = q->search.borrows;	/* on this side, that is the same as a shard */
	h->offers = RAFTBLK_FEATURES;
	return raftblk_line_connect(&q->auth.line);
}

static int talk(struct raftblk_ask *q, struct socket *sock)
{
	int err = raftblk_sock_connect(sock, &q->search.remote, true);

	if (err == -EINPROGRESS)
		return -ETIMEDOUT;
	err = err ?: greet(q, sock);
	if (err)
		return err;
	if (raftblk_ask_is_abandoned(q))
		return -ECANCELED;
	set_timeout(q, RAFTBLK_SEARCH_ANSWER_MS);
	return raftblk_search_exchange(&q->search, &q->auth.line, &q->request, &q->answer);
}

static int attempt(struct raftblk_ask *q)
{
	struct raftblk_sockref ref;
	struct socket *sock;
	int err;

	if (raftblk_ask_now_ms() + RAFTBLK_CONNECT_TIMEOUT_MS >= q->search.deadline)
		return -ETIMEDOUT;
	err = raftblk_sock_for(&q->search.local, &q->search.remote, false, &sock);
	if (err)
		return err;
	err = raftblk_sockset_add(&q->net->guests, &ref, sock);
	if (!err) {
		err = talk(q, sock);
		raftblk_sockset_del(&q->net->guests, &ref);
	}
	raftblk_sock_abort(sock);
	return err;
}

int raftblk_ask_round(struct raftblk_ask *q)
{
	struct raftblk_group *shard;
	unsigned int noio;
	int err;

	shard = q->shard ? raftblk_shards_find(q->root->vol, q->shard, true) : NULL;
	if (shard) {
		raftblk_group_call(shard, find_copies, q);
		raftblk_group_put(shard);
	}
	err = raftblk_group_call(q->root, begin_round, q);
	q->is_down = err == -ESHUTDOWN;
	if (err)
		return err;

	/* Reclaim must not write to a volume that waits: this command may be what it waits for. */
	noio = memalloc_noio_save();
	raftblk_search_begin(&q->search);
	do {
		err = attempt(q);
	} while (raftblk_search_next(&q->search, err, raftblk_ask_now_ms()));
	memalloc_noio_restore(noio);

	q->is_down = !q->search.answered && READ_ONCE(q->net->stopping);
	raftblk_net_put(q->net);
	return err;
}
