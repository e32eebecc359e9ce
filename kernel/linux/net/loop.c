// SPDX-License-Identifier: GPL-2.0
/*
 * Finds the connections that go from this module to itself.
 *
 * Keys and addresses do not prove that.  A copy of this machine has the same key, and a relay on
 * each of the two makes the connection look local at both ends.  So the handshake that has
 * accepted a socket looks in memory for the handshake that holds its other end.
 */
#include <net/inet_sock.h>

#include "auth.h"

static DEFINE_SPINLOCK(callers_lock);	/* protects @callers */
static LIST_HEAD(callers);

/* Only IPv4 drops packets from the network that claim to be from an address of this machine. */
static bool stays_here(const struct sock *sk)
{
	return sk->sk_family == AF_INET && sk->sk_daddr == sk->sk_rcv_saddr;
}

static bool goes_to(const struct sock *from, const struct sock *to)
{
	return from->sk_daddr == to->sk_rcv_saddr && ntohs(from->sk_dport) == to->sk_num;
}

int raftblk_loop_connect(struct raftblk_auth *a)
{
	int err;

	if (!stays_here(a->sock->sk))
		return raftblk_line_connect(&a->line);
	spin_lock(&callers_lock);
	list_add(&a->caller, &callers);
	spin_unlock(&callers_lock);
	err = raftblk_line_connect(&a->line);
	spin_lock(&callers_lock);
	list_del(&a->caller);
	spin_unlock(&callers_lock);
	return err;
}

/* The caller waits for OFFER now, and reads its @looped only after that has come. */
int raftblk_loop_accept(struct raftblk_auth *a)
{
	const struct sock *sk = a->sock->sk;
	struct raftblk_auth *caller;

	if (!stays_here(sk))
		return raftblk_line_accept(&a->line);
	spin_lock(&callers_lock);
	list_for_each_entry(caller, &callers, caller) {
		if (goes_to(caller->sock->sk, sk) && goes_to(sk, caller->sock->sk)) {
			caller->line.h.looped = true;
			a->line.h.looped = true;
		}
	}
	spin_unlock(&callers_lock);
	return raftblk_line_accept(&a->line);
}
