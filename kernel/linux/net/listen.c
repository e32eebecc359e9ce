// SPDX-License-Identifier: GPL-2.0
/*
 * Listening, and the handshake with those that connect.
 *
 * All volumes of this node with the same address and port share one listening socket.  The first
 * message, HELLO, names the volume.  Each accepted socket gets its own work item for the handshake,
 * which fails after RAFTBLK_AUTH_TIMEOUT.  The number of handshakes is limited, with one limit for
 * addresses of members and one for all others.  When a limit is reached, a new handshake takes the
 * place of the oldest one whose client has not proved that it has the volume's key.  So scanning or
 * flooding the port costs little and keeps nobody out, even if it comes from a member's address.
 */
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <net/sock.h>

#include "auth.h"
#include "link.h"
#include "../base/group.h"

/* Limits for simultaneous handshakes, without those that listener_evict() has dropped. */
#define MAX_MEMBERS	128	/* from addresses of members of any volume here */
#define MAX_STRANGERS	16	/* from other addresses */
/* Questions that wait for a leader cannot be dropped, so they may take only some places. */
#define MAX_QUESTIONS	(MAX_MEMBERS / 4)

/* Bytes of receive buffer: little, as strangers may use the emergency reserve, see sock_open(). */
#define HANDSHAKE_BUFFER	(8 << 10)

#define ACCEPT_BATCH	64
#define ACCEPT_RETRY	(HZ / 10)	/* pause after accept() has failed */

/**
 * struct raftblk_listener - a listening socket
 * @link: in the list @listeners; protected by listeners_lock, like @users
 * @users: number of volumes that use it
 * @addr: its address and port
 * @sock: the listening socket
 * @saved_data_ready: the socket's own callback
 * @accept: accepts new connections
 * @queue: accepts connections, and does the handshakes.  Each port has a queue of its own, because
 *	a queue has a limit, too, and a flood of one port must not hold up the members that connect
 *	to another
 * @lock: protects @nets
 * @nets: list of struct raftblk_net, one for each volume that uses it
 * @pending: sockets in a handshake
 * @count: number of handshakes: [0] with strangers, [1] with addresses of members
 * @questions: number of those that have become a question of the tool
 */
struct raftblk_listener {
	struct list_head link;
	u32 users;
	struct raftblk_addr addr;
	struct socket *sock;
	void (*saved_data_ready)(struct sock *sk);
	struct delayed_work accept;
	struct workqueue_struct *queue;
	spinlock_t lock;	/* see above */
	struct list_head nets;
	struct raftblk_sockset pending;
	atomic_t count[2];
	atomic_t questions;
};

/**
 * struct handshake - the handshake on one accepted socket
 * @work: does the handshake, and frees this struct
 * @listener: has accepted the connection
 * @sock: the socket
 * @pending: in listener->pending
 * @guest: in net->guests, once the volume is known
 * @member: the other side has the address of a member
 * @unproven: the other side has not proved yet that it has the key, so this handshake may be
 *	dropped for a new one
 * @auth: state of the handshake
 */
struct handshake {
	struct work_struct work;
	struct raftblk_listener *listener;
	struct socket *sock;
	struct raftblk_sockref pending;
	struct raftblk_sockref guest;
	bool member;
	bool unproven;
	struct raftblk_auth auth;
};

static DEFINE_MUTEX(listeners_lock);
static LIST_HEAD(listeners);

/*
 * Return the net of the volume that HELLO names, with a reference, and add the socket to
 * net->guests.  Return NULL if the volume does not use this listener, or is being taken down.
 */
static struct raftblk_net *handshake_find_net(struct handshake *hs)
{
	struct raftblk_listener *l = hs->listener;
	const struct raftblk_handshake *h = &hs->auth.line.h;
	struct raftblk_net *net, *found = NULL;

	spin_lock(&l->lock);
	list_for_each_entry(net, &l->nets, in_listener) {
		/* net->grp exists at least until raftblk_net_stop() has taken @net off this list */
		if (memcmp(net->grp->super.uuid, h->uuid, sizeof(h->uuid)))
			continue;
		kref_get(&net->kref);
		found = net;
		break;
	}
	spin_unlock(&l->lock);
	if (found && raftblk_sockset_add(&found->guests, &hs->guest, hs->sock)) {
		raftblk_net_put(found);
		found = NULL;
	}
	return found;
}

/*
 * Do the rest of the handshake, and pass the socket on.  The refusal of a client without the key
 * reveals only that the volume is here, and only to a client that knows the volume's UUID.
 *
 * Return: 0 if the socket has a new owner.  Otherwise, the caller must release the socket.
 */
static int handshake_with(struct handshake *hs, struct raftblk_net *net)
{
	struct raftblk_line *line = &hs->auth.line;
	struct raftblk_handshake *h = &line->h;
	int err;

	raftblk_net_greet(net, h);
	err = raftblk_loop_accept(&hs->auth);
	if (!err) {
		if (h->trusted)
			WRITE_ONCE(hs->unproven, false);
		if (h->role == RAFTBLK_CONN_JOIN)
			err = h->peer_id ? -EPROTO : 0;
		else if (h->by_client || raftblk_is_client(h->peer_id))
			err = raftblk_trust_admit_client(net->grp, h);
		else
			err = raftblk_net_admit(net, h);
		/* This side has to connect.  The greeting tells the worker where the peer is. */
		if (err == -EINVAL)
			raftblk_net_knocked(net, h);
		if (err != -EINPROGRESS)
			err = raftblk_line_verdict(line, err);
	}
	if (err) {
		raftblk_auth_tell(net, &hs->auth, err);
		return err;
	}
	if (h->role == RAFTBLK_CONN_JOIN) {
		raftblk_answer(net, &hs->auth,
			       atomic_inc_return(&hs->listener->questions) <= MAX_QUESTIONS);
		atomic_dec(&hs->listener->questions);
		return -ESHUTDOWN;	/* handshake_work() waits until the answer has arrived */
	}
	/* From now on the socket belongs to the worker, so nobody else may shut it down. */
	raftblk_sockset_del(&net->guests, &hs->guest);
	raftblk_sockset_del(&hs->listener->pending, &hs->pending);
	raftblk_net_add(net, hs->sock, h, NULL);
	return 0;
}

static int handshake_run(struct handshake *hs)
{
	struct raftblk_net *net;
	int err;

	err = raftblk_line_hello(&hs->auth.line);
	if (err)
		return err;
	net = handshake_find_net(hs);
	if (!net)
		return raftblk_line_verdict(&hs->auth.line, -ENOENT);
	err = handshake_with(hs, net);
	raftblk_sockset_del(&net->guests, &hs->guest);
	raftblk_net_put(net);
	return err;
}

static void handshake_work(struct work_struct *work)
{
	struct handshake *hs = container_of(work, struct handshake, work);
	struct raftblk_listener *l = hs->listener;
	unsigned int noreclaim = memalloc_noreclaim_save();
	int err;

	err = handshake_run(hs);
	/*
	 * Wait until the other side has received the refusal or the answer, because a reset of the
	 * connection could discard it.  The socket is still in @pending, so listener_close() can
	 * end this wait.
	 */
	if (err && err != -EPROTO && err != -ECONNRESET && err != -ETIMEDOUT && err != -EBADMSG)
		raftblk_sock_wait_read(hs->sock);
	if (err) {
		raftblk_sockset_del(&l->pending, &hs->pending);
		raftblk_sock_abort(hs->sock);
	}
	atomic_dec(&l->count[hs->member]);
	kfree_sensitive(hs);
	memalloc_noreclaim_restore(noreclaim);
}

/* Has a member this address, by the configuration or its greeting, or has a client had it? */
static bool net_knows(struct raftblk_net *net, const struct raftblk_addr *addr)
{
	bool known = false;
	u32 i;

	spin_lock(&net->lock);
	for (i = 0; i < net->config.nr; i++)
		known |= raftblk_addr_same_ip(&net->config.member[i].addr, addr);
	for (i = 0; i < RAFTBLK_LINKS; i++)
		known |= raftblk_addr_same_ip(&net->link[i].place.addr, addr);
	for (i = 0; i < ARRAY_SIZE(net->visitor); i++)
		known |= raftblk_addr_same_ip(&net->visitor[i].addr, addr);
	spin_unlock(&net->lock);
	return known;
}

static bool listener_knows(struct raftblk_listener *l, const struct sockaddr_storage *peer)
{
	struct raftblk_addr addr;
	struct raftblk_net *net;
	bool known = false;

	raftblk_addr_from_sockaddr(peer, &addr);
	spin_lock(&l->lock);
	list_for_each_entry(net, &l->nets, in_listener)
		known |= net_knows(net, &addr);
	spin_unlock(&l->lock);
	return known;
}

/*
 * Drop the oldest handshake whose client has not proved yet that it has the key.  If @member is
 * set, consider only clients with the address of a member, otherwise only the others.  Return false
 * if there is no such handshake.  A dropped handshake stays in l->count until its work has ended,
 * so the count may reach twice the limit.
 */
static bool listener_evict(struct raftblk_listener *l, bool member)
{
	struct raftblk_sockref *ref;
	bool found = false;

	mutex_lock(&l->pending.lock);
	list_for_each_entry(ref, &l->pending.list, node) {
		struct handshake *hs = container_of(ref, struct handshake, pending);

		found = hs->member == member && READ_ONCE(hs->unproven);
		if (!found)
			continue;
		WRITE_ONCE(hs->unproven, false);
		kernel_sock_shutdown(ref->sock, SHUT_RDWR);
		break;
	}
	mutex_unlock(&l->pending.lock);
	return found;
}

static bool listener_has_room(struct raftblk_listener *l, bool member)
{
	int limit = member ? MAX_MEMBERS : MAX_STRANGERS;
	int count = atomic_read(&l->count[member]);

	return count <= limit || (count <= 2 * limit && listener_evict(l, member));
}

static void listener_accepted(struct raftblk_listener *l, struct socket *sock)
{
	struct sockaddr_storage from = { };
	struct handshake *hs;
	bool member;

	/* The new socket has a copy of the listener's callback.  Give it back the ordinary one. */
	write_lock_bh(&sock->sk->sk_callback_lock);
	sock->sk->sk_user_data = NULL;
	sock->sk->sk_data_ready = l->saved_data_ready;
	write_unlock_bh(&sock->sk->sk_callback_lock);

	member = kernel_getpeername(sock, (struct sockaddr *)&from) >= 0 &&
		 listener_knows(l, &from);
	atomic_inc(&l->count[member]);
	if (!listener_has_room(l, member))
		goto err_count;
	hs = kzalloc(sizeof(*hs), GFP_NOIO);
	if (!hs)
		goto err_count;
	INIT_WORK(&hs->work, handshake_work);
	INIT_LIST_HEAD(&hs->pending.node);
	INIT_LIST_HEAD(&hs->guest.node);
	hs->listener = l;
	hs->sock = sock;
	hs->member = member;
	hs->unproven = true;
	hs->auth.from = from;
	raftblk_auth_begin(&hs->auth, sock);
	raftblk_sock_prepare(sock);
	sock_set_rcvbuf(sock->sk, HANDSHAKE_BUFFER);
	if (raftblk_sockset_add(&l->pending, &hs->pending, sock))
		goto err_free;
	queue_work(l->queue, &hs->work);
	return;

err_free:
	kfree(hs);
err_count:
	atomic_dec(&l->count[member]);
	raftblk_sock_abort(sock);
}

static void listener_accept(struct work_struct *work)
{
	struct raftblk_listener *l = container_of(work, struct raftblk_listener, accept.work);
	unsigned int noreclaim = memalloc_noreclaim_save();
	struct socket *sock;
	int i, err = 0;

	for (i = 0; i < ACCEPT_BATCH; i++) {
		err = kernel_accept(l->sock, &sock, O_NONBLOCK);
		if (!err)
			listener_accepted(l, sock);
		else if (err != -ECONNABORTED)
			break;
	}
	if (err != -EAGAIN && err != -EINVAL)
		queue_delayed_work(l->queue, &l->accept, err ? ACCEPT_RETRY : 0);
	memalloc_noreclaim_restore(noreclaim);
}

/*
 * sk_user_data is the listener until listener_close() clears it.  An accepted socket inherits this
 * callback and sk_user_data, so check that this is the listening socket.
 */
static void listener_data_ready(struct sock *sk)
{
	struct raftblk_listener *l;

	read_lock_bh(&sk->sk_callback_lock);
	l = sk->sk_user_data;
	if (l && READ_ONCE(sk->sk_state) == TCP_LISTEN)
		queue_delayed_work(l->queue, &l->accept, 0);
	read_unlock_bh(&sk->sk_callback_lock);
}

static struct raftblk_listener *listener_open(const struct raftblk_addr *addr)
{
	struct raftblk_listener *l = kzalloc(sizeof(*l), GFP_KERNEL);
	struct sock *sk;
	int err = -ENOMEM;

	if (!l)
		return ERR_PTR(err);
	l->queue = alloc_workqueue("raftblk-port-%u", WQ_UNBOUND | WQ_MEM_RECLAIM, 0, addr->port);
	if (!l->queue)
		goto err_free;
	err = raftblk_sock_listen(addr, &l->sock);
	if (err)
		goto err_queue;
	l->addr = *addr;
	spin_lock_init(&l->lock);
	INIT_LIST_HEAD(&l->nets);
	INIT_DELAYED_WORK(&l->accept, listener_accept);
	raftblk_sockset_init(&l->pending);
	list_add(&l->link, &listeners);

	sk = l->sock->sk;
	write_lock_bh(&sk->sk_callback_lock);
	l->saved_data_ready = sk->sk_data_ready;
	sk->sk_user_data = l;
	sk->sk_data_ready = listener_data_ready;
	write_unlock_bh(&sk->sk_callback_lock);
	/* connections may have come before the callback was installed */
	queue_delayed_work(l->queue, &l->accept, 0);
	return l;

err_queue:
	destroy_workqueue(l->queue);
err_free:
	kfree(l);
	return ERR_PTR(err);
}

/*
 * Remove the callback, stop accepting, close the listening socket, abort the handshakes, and wait
 * for their end.  In this order, nothing new can start.
 */
static void listener_close(struct raftblk_listener *l)
{
	struct sock *sk = l->sock->sk;

	list_del(&l->link);
	write_lock_bh(&sk->sk_callback_lock);
	sk->sk_user_data = NULL;
	sk->sk_data_ready = l->saved_data_ready;
	write_unlock_bh(&sk->sk_callback_lock);
	cancel_delayed_work_sync(&l->accept);
	sock_release(l->sock);
	raftblk_sockset_close(&l->pending);
	destroy_workqueue(l->queue);
	kfree(l);
}

static struct raftblk_listener *listener_find(const struct raftblk_addr *addr)
{
	struct raftblk_listener *l;

	list_for_each_entry(l, &listeners, link)
		if (l->addr.port == addr->port && raftblk_addr_same_ip(&l->addr, addr))
			return l;
	return NULL;
}

int raftblk_listen(struct raftblk_net *net, const struct raftblk_addr *addr)
{
	struct raftblk_listener *l;

	mutex_lock(&listeners_lock);
	l = listener_find(addr) ?: listener_open(addr);
	if (IS_ERR(l)) {
		mutex_unlock(&listeners_lock);
		return PTR_ERR(l);
	}
	l->users++;
	net->listener = l;
	spin_lock(&l->lock);
	list_add_tail(&net->in_listener, &l->nets);
	spin_unlock(&l->lock);
	mutex_unlock(&listeners_lock);
	return 0;
}

void raftblk_unlisten(struct raftblk_net *net)
{
	struct raftblk_listener *l = net->listener;

	if (!l)
		return;
	mutex_lock(&listeners_lock);
	spin_lock(&l->lock);
	list_del_init(&net->in_listener);
	spin_unlock(&l->lock);
	net->listener = NULL;
	if (!--l->users)
		listener_close(l);
	mutex_unlock(&listeners_lock);
}
