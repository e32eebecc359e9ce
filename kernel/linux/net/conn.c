// SPDX-License-Identifier: GPL-2.0
/* Established connections: making and closing them, and socket callbacks.  See conn.h. */
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <net/sock.h>

#include "../base/task.h"
#include "../base/group.h"
#include "link.h"

/*
 * Set a bit, and wake the thread that acts on it.  The socket's callbacks call this under
 * sk_callback_lock.  The volume cannot be freed meanwhile, because raftblk_net_stop() must first
 * close all connections, and raftblk_conn_close() waits for this lock.
 */
static void conn_signal(struct raftblk_conn *conn, u32 bit)
{
	/*
	 * The change to the socket must be visible before the bit.  Pairs with the barrier after
	 * clear_bit() in recv.c and pump.c.
	 */
	smp_mb__before_atomic();
	set_bit(bit, &conn->flags);
	/* Both bits are in one word.  So a thread that gets the connection later sees @bit. */
	if (bit == CONN_READABLE && test_bit(CONN_LENT, &conn->flags))
		raftblk_intake_wake(&conn->intake);
	else
		raftblk_group_kick(conn->net->grp);
}

static void conn_data_ready(struct sock *sk)
{
	struct raftblk_conn *conn;

	read_lock_bh(&sk->sk_callback_lock);
	conn = sk->sk_user_data;
	if (conn)
		conn_signal(conn, CONN_READABLE);
	read_unlock_bh(&sk->sk_callback_lock);
}

static void conn_write_space(struct sock *sk)
{
	struct raftblk_conn *conn;

	read_lock_bh(&sk->sk_callback_lock);
	conn = sk->sk_user_data;
	/* wake the worker when a third of the buffer is free, not for each acknowledged byte */
	if (conn && sk_stream_is_writeable(sk)) {
		clear_bit(SOCK_NOSPACE, &conn->sock->flags);
		conn_signal(conn, CONN_WRITABLE);
	}
	read_unlock_bh(&sk->sk_callback_lock);
}

/* The connection was closed or reset, or has timed out.  Sending and receiving must notice it. */
static void conn_state_change(struct sock *sk)
{
	struct raftblk_conn *conn;

	read_lock_bh(&sk->sk_callback_lock);
	conn = sk->sk_user_data;
	if (conn) {
		conn_signal(conn, CONN_READABLE);
		conn_signal(conn, CONN_WRITABLE);
	}
	read_unlock_bh(&sk->sk_callback_lock);
}

void raftblk_conn_attach(struct raftblk_conn *conn)
{
	struct sock *sk = conn->sock->sk;

	write_lock_bh(&sk->sk_callback_lock);
	conn->saved_data_ready = sk->sk_data_ready;
	conn->saved_write_space = sk->sk_write_space;
	conn->saved_state_change = sk->sk_state_change;
	sk->sk_user_data = conn;
	sk->sk_data_ready = conn_data_ready;
	sk->sk_write_space = conn_write_space;
	sk->sk_state_change = conn_state_change;
	write_unlock_bh(&sk->sk_callback_lock);
	/* something may have arrived before the callbacks were installed */
	set_bit(CONN_READABLE, &conn->flags);
	set_bit(CONN_WRITABLE, &conn->flags);
}

static void conn_detach(struct raftblk_conn *conn)
{
	struct sock *sk = conn->sock->sk;

	if (!conn->saved_data_ready)
		return;
	write_lock_bh(&sk->sk_callback_lock);
	sk->sk_user_data = NULL;
	sk->sk_data_ready = conn->saved_data_ready;
	sk->sk_write_space = conn->saved_write_space;
	sk->sk_state_change = conn->saved_state_change;
	write_unlock_bh(&sk->sk_callback_lock);
}

static void conn_free(struct raftblk_conn *conn)
{
	raftblk_rx_exit(&conn->rx);
	raftblk_tx_exit(&conn->tx);
	raftblk_bytes_exit(&conn->stream);
	kfree(conn);
}

struct raftblk_conn *raftblk_conn_create(struct raftblk_net *net, struct socket *sock,
					 const struct raftblk_handshake *h)
{
	struct raftblk_conn *conn = kzalloc(sizeof(*conn), GFP_NOIO);

	if (!conn)
		return NULL;
	if (raftblk_rx_init(&conn->rx, h->role) || raftblk_tx_init(&conn->tx, h->role) ||
	    raftblk_bytes_init(&conn->stream, sock, h)) {
		conn_free(conn);
		return NULL;
	}
	raftblk_pump_init(&conn->pump);
	raftblk_intake_init(&conn->intake);
	INIT_LIST_HEAD(&conn->node);
	conn->role = h->role;
	conn->peer = h->peer_id;
	memcpy(conn->incarnation, h->peer_incarnation, sizeof(conn->incarnation));
	conn->greeting = h->theirs;
	conn->life = h->mine.life;
	conn->number = h->number;
	conn->wanted_plain = raftblk_keys_are_plain(&h->secrets.keys);
	conn->exposed = !raftblk_bytes_are_sealed(&conn->stream) && !h->local;
	conn->since = jiffies;
	conn->sock = sock;
	conn->net = net;
	raftblk_sock_set_role(sock, h->role);
	if (raftblk_handshake_borrows(h))
		raftblk_sock_may_idle(sock);
	return conn;
}

void raftblk_conn_close(struct raftblk_conn *conn)
{
	unsigned int noreclaim = memalloc_noreclaim_save();

	raftblk_pump_stop(&conn->pump);
	conn_detach(conn);
	raftblk_intake_stop(&conn->intake);
	raftblk_sock_abort(conn->sock);
	conn_free(conn);
	memalloc_noreclaim_restore(noreclaim);
}
