// SPDX-License-Identifier: GPL-2.0
/* Kernel TCP sockets: creating them, their options, and sending and receiving that may block. */
#include <linux/delay.h>
#include <linux/in.h>
#include <linux/in6.h>
#include <linux/jiffies.h>
#include <linux/net.h>
#include <linux/pkt_sched.h>
#include <linux/sizes.h>
#include <linux/tcp.h>
#include <net/ipv6.h>
#include <net/net_namespace.h>
#include <net/sock.h>
#include <net/tcp.h>

#include "../../compat/socket.h"
#include "sock.h"

#define CONNECT_SYN_RETRIES	2
#define LISTEN_BACKLOG		128

/*
 * These times are short, because this side should notice soon that a peer has disappeared
 * silently, and then connect again.  It notices after about USER_TIMEOUT_MS, even if it sends
 * nothing.  TCP's own defaults are many minutes.
 */
#define KEEPALIVE_IDLE_S	3
#define KEEPALIVE_QUIET_S	30
#define KEEPALIVE_INTERVAL_S	1
#define KEEPALIVE_PROBES	3
#define USER_TIMEOUT_MS		5000

/*
 * A far link may have so much in flight for each millisecond of its round trip: 2 Gbit/s.  The
 * bound is Raft's window, and also the most that TCP can announce with its usual window scale.
 */
#define FLIGHT_PER_MS		SZ_256K
#define FLIGHT_MAX		SZ_8M

int raftblk_addr_to_sockaddr(const struct raftblk_addr *addr, struct sockaddr_storage *ss)
{
	struct sockaddr_in6 *in6 = (struct sockaddr_in6 *)ss;
	struct sockaddr_in *in = (struct sockaddr_in *)ss;

	memset(ss, 0, sizeof(*ss));
	switch (addr->family) {
	case 4:
		in->sin_family = AF_INET;
		in->sin_port = htons(addr->port);
		memcpy(&in->sin_addr, addr->ip, sizeof(in->sin_addr));
		return sizeof(*in);
	case 6:
		in6->sin6_family = AF_INET6;
		in6->sin6_port = htons(addr->port);
		memcpy(&in6->sin6_addr, addr->ip, sizeof(in6->sin6_addr));
		return sizeof(*in6);
	default:
		return 0;
	}
}

static int sock_setopt_int(struct socket *sock, int level, int name, int value)
{
	return sock->ops->setsockopt(sock, level, name, KERNEL_SOCKPTR(&value), sizeof(value));
}

void raftblk_sock_prepare(struct socket *sock)
{
	struct sock *sk = sock->sk;

	/* If the socket must not wait for memory, nor must the calling task. */
	WARN_ON_ONCE(sock_flag(sk, SOCK_MEMALLOC) && !(current->flags & PF_MEMALLOC));
#ifdef COMPAT_TASK_FRAG
	/*
	 * Do not use current->task_frag, because a caller further up the stack may be using it.
	 * Kernels without sk_use_task_frag never use task_frag for sockets with GFP_NOIO.
	 */
	sk->sk_use_task_frag = false;
#endif

	tcp_sock_set_nodelay(sk);
	sock_set_keepalive(sk);
	tcp_sock_set_keepidle(sk, KEEPALIVE_IDLE_S);
	tcp_sock_set_keepintvl(sk, KEEPALIVE_INTERVAL_S);
	tcp_sock_set_keepcnt(sk, KEEPALIVE_PROBES);
	tcp_sock_set_user_timeout(sk, USER_TIMEOUT_MS);
}

void raftblk_sock_may_idle(struct socket *sock)
{
	tcp_sock_set_keepidle(sock->sk, KEEPALIVE_QUIET_S);
}

void raftblk_addr_from_sockaddr(const struct sockaddr_storage *ss, struct raftblk_addr *addr)
{
	const struct sockaddr_in6 *in6 = (const void *)ss;
	const struct sockaddr_in *in = (const void *)ss;

	*addr = (struct raftblk_addr){ .family = ss->ss_family == AF_INET6 ? 6 : 4 };
	if (addr->family == 6)
		memcpy(addr->ip, &in6->sin6_addr, sizeof(in6->sin6_addr));
	else
		memcpy(addr->ip, &in->sin_addr, sizeof(in->sin_addr));
}

/* Return the jiffies until @deadline, but at least 1: with 0, a socket would not wait at all. */
static long time_left(unsigned long deadline)
{
	long left = deadline - jiffies;

	return max(left, 1L);
}

/*
 * Reset the connection.  An ordinary close would stop the timers of a socket that the kernel made
 * for itself.  If its last packets were not acknowledged, such a socket would stay forever, and
 * anybody could create many of them.
 */
void raftblk_sock_abort(struct socket *sock)
{
	sock_no_linger(sock->sk);
	sock_release(sock);
}

void raftblk_sock_wait_read(struct socket *sock)
{
	unsigned long deadline = jiffies + HZ;
	struct msghdr msg = { .msg_flags = MSG_NOSIGNAL };
	u8 rest[64];
	struct kvec vec;
	int ret;

	kernel_sock_shutdown(sock, SHUT_WR);
	do {
		vec = (struct kvec){ .iov_base = rest, .iov_len = sizeof(rest) };
		sock->sk->sk_rcvtimeo = time_left(deadline);
		ret = kernel_recvmsg(sock, &msg, &vec, 1, sizeof(rest), msg.msg_flags);
	} while (ret > 0 && time_before(jiffies, deadline));
}

/*
 * TCP tunes its buffers itself, up to net.ipv4.tcp_wmem and tcp_rmem.  Their defaults let about
 * 3 MiB through in a round trip, which is plenty for a near link.  Give a far one more.
 *
 * The shortest round trip of the handshake tells the distance.  Later ones would also tell how full
 * the queues are, and larger buffers would only fill these further.  A buffer is a limit, and takes
 * no memory while it is empty.  TCP counts its own overhead against it, so it is twice the data.
 */
static void sock_fit_distance(struct sock *sk)
{
	const struct netns_ipv4 *ipv4 = &sock_net(sk)->ipv4;
	u32 us = tcp_min_rtt(tcp_sk(sk));
	int buffer;

	sock_owned_by_me(sk);
	if (us == U32_MAX)	/* TCP has measured none */
		return;
	buffer = 2 * min_t(u64, (u64)(us / USEC_PER_MSEC) * FLIGHT_PER_MS, FLIGHT_MAX);
	if (buffer > READ_ONCE(ipv4->sysctl_tcp_wmem[2])) {
		sk->sk_userlocks |= SOCK_SNDBUF_LOCK;
		WRITE_ONCE(sk->sk_sndbuf, buffer);
	}
	if (buffer > READ_ONCE(ipv4->sysctl_tcp_rmem[2])) {
		sk->sk_userlocks |= SOCK_RCVBUF_LOCK;
		WRITE_ONCE(sk->sk_rcvbuf, buffer);
	}
}

void raftblk_sock_set_role(struct socket *sock, u8 role)
{
	struct sock *sk = sock->sk;

	sk->sk_rcvtimeo = MAX_SCHEDULE_TIMEOUT;
	sk->sk_sndtimeo = MAX_SCHEDULE_TIMEOUT;
	if (role == RAFTBLK_CONN_CONTROL) {
		sock_set_priority(sk, TC_PRIO_CONTROL);
		/*
		 * Retransmit a lost heartbeat after each RTO, instead of doubling the time.  TCP
		 * does this only if few packets are in flight, as they are here.
		 */
		sock_setopt_int(sock, SOL_TCP, TCP_THIN_LINEAR_TIMEOUTS, 1);
	}
	/*
	 * End the limit that listener_accepted() has set.  Some kernels have limited the window to
	 * that buffer, too, and TCP's tuning would never lift this.
	 */
	lock_sock(sk);
	sk->sk_userlocks &= ~SOCK_RCVBUF_LOCK;
	WRITE_ONCE(sk->sk_rcvbuf, max(sk->sk_rcvbuf, sock_net(sk)->ipv4.sysctl_tcp_rmem[1]));
	if (role == RAFTBLK_CONN_DATA)
		sock_fit_distance(sk);
	WRITE_ONCE(tcp_sk(sk)->window_clamp,
		   max_t(u32, tcp_sk(sk)->window_clamp, tcp_full_space(sk)));
	release_sock(sk);
}

/*
 * SOCK_MEMALLOC lets a socket use the kernel's emergency reserve of memory.  For the reason see
 * "When memory is short" in Documentation/internals/memory.md.  A connection takes only a limited
 * amount: most pages that it sends exist already, and it receives at most one receive buffer.  The
 * worker moves that data into payloads, which have a reserve of their own.
 *
 * Accepted sockets inherit the flag.  It must not be cleared while packets may come, not even for
 * strangers.  The kernel has a BUG() for packets from the reserve that are in the backlog of a
 * socket without the flag, and one may have passed the check just before the flag is cleared.
 */
static int sock_open(u8 family, bool reserves, struct socket **out)
{
	int err = sock_create_kern(&init_net, family == 6 ? AF_INET6 : AF_INET, SOCK_STREAM,
				   IPPROTO_TCP, out);

	if (err)
		return err;
	if (reserves)
		sock_set_flag((*out)->sk, SOCK_MEMALLOC);
	/*
	 * GFP_NOIO, because allocating memory for packets must not wait until dirty pages are
	 * written.  They may have to be written to this very device.  So an allocation may fail,
	 * and needs no warning: the sender tries again.
	 */
	(*out)->sk->sk_allocation = GFP_NOIO | __GFP_NOWARN | (reserves ? __GFP_MEMALLOC : 0);
	return 0;
}

static int sock_bind(struct socket *sock, const struct raftblk_addr *addr, bool any_port)
{
	struct raftblk_addr a = *addr;
	struct sockaddr_storage ss;
	int len;

	if (any_port)
		a.port = 0;
	len = raftblk_addr_to_sockaddr(&a, &ss);
	return kernel_bind(sock, compat_sockaddr(&ss), len);
}

int raftblk_sock_for(const struct raftblk_addr *local, const struct raftblk_addr *remote,
		     bool reserves, struct socket **out)
{
	struct socket *sock;
	int err;

	if (remote->family != 4 && remote->family != 6)
		return -EAFNOSUPPORT;
	err = sock_open(remote->family, reserves, &sock);
	if (err)
		return err;
	raftblk_sock_prepare(sock);
	/* The connection may get a port on which another member here will have to listen. */
	sock_set_reuseaddr(sock->sk);
	tcp_sock_set_syncnt(sock->sk, CONNECT_SYN_RETRIES);
	sock->sk->sk_sndtimeo = msecs_to_jiffies(RAFTBLK_CONNECT_TIMEOUT_MS);

	/*
	 * Use the member's own address, because the listener on the other side recognises members
	 * by their address.  Let connect() choose the port: bind() would need a port that no other
	 * connection uses at all.
	 */
	if (local->family == remote->family) {
		sock_setopt_int(sock, SOL_IP, IP_BIND_ADDRESS_NO_PORT, 1);
		err = sock_bind(sock, local, true);
	}
	if (err)
		raftblk_sock_abort(sock);
	else
		*out = sock;
	return err;
}

int raftblk_sock_connect(struct socket *sock, const struct raftblk_addr *remote, bool wait)
{
	struct sockaddr_storage ss;
	int len = raftblk_addr_to_sockaddr(remote, &ss);
	int err = kernel_connect(sock, compat_sockaddr(&ss), len, wait ? 0 : O_NONBLOCK);

	return err == -EALREADY ? -EINPROGRESS : err;
}

int raftblk_sock_listen(const struct raftblk_addr *addr, struct socket **out)
{
	struct socket *sock;
	int err;

	err = sock_open(addr->family, true, &sock);
	if (err)
		return err;
	sock_set_reuseaddr(sock->sk);
	/* Do not accept IPv4 here, because IPv4 addresses get a listening socket of their own. */
	if (addr->family == 6)
		ip6_sock_set_v6only(sock->sk);
	err = sock_bind(sock, addr, false);
	if (!err)
		err = kernel_listen(sock, LISTEN_BACKLOG);
	if (err) {
		sock_release(sock);
		return err;
	}
	*out = sock;
	return 0;
}

static int short_error(int ret, unsigned long deadline)
{
	if (ret >= 0)	/* the stream ended, or time ran out halfway */
		return time_before(jiffies, deadline) ? -ECONNRESET : -ETIMEDOUT;
	return ret == -EAGAIN ? -ETIMEDOUT : ret;
}

int raftblk_sock_read(struct socket *sock, void *buf, u32 bytes, unsigned long deadline)
{
	struct msghdr msg = { .msg_flags = MSG_WAITALL | MSG_NOSIGNAL };
	struct kvec vec = { .iov_base = buf, .iov_len = bytes };
	int ret;

	/* With MSG_WAITALL, this limits the whole call, even if the peer sends byte by byte. */
	sock->sk->sk_rcvtimeo = time_left(deadline);
	ret = kernel_recvmsg(sock, &msg, &vec, 1, bytes, msg.msg_flags);
	return ret == bytes ? 0 : short_error(ret, deadline);
}

int raftblk_sock_write(struct socket *sock, const void *buf, u32 bytes, unsigned long deadline)
{
	struct kvec vec = { .iov_base = (void *)buf, .iov_len = bytes };
	struct msghdr msg = { .msg_flags = MSG_NOSIGNAL };
	int ret;

	sock->sk->sk_sndtimeo = time_left(deadline);
	ret = kernel_sendmsg(sock, &msg, &vec, 1, bytes);
	return ret == bytes ? 0 : short_error(ret, deadline);
}

void raftblk_sockset_init(struct raftblk_sockset *set)
{
	mutex_init(&set->lock);
	INIT_LIST_HEAD(&set->list);
	set->closed = false;
}

int raftblk_sockset_add(struct raftblk_sockset *set, struct raftblk_sockref *ref,
			struct socket *sock)
{
	int err = 0;

	ref->sock = sock;
	mutex_lock(&set->lock);
	if (set->closed)
		err = -ESHUTDOWN;
	else
		list_add_tail(&ref->node, &set->list);
	mutex_unlock(&set->lock);
	return err;
}

void raftblk_sockset_del(struct raftblk_sockset *set, struct raftblk_sockref *ref)
{
	mutex_lock(&set->lock);
	list_del_init(&ref->node);
	mutex_unlock(&set->lock);
}

void raftblk_sockset_close(struct raftblk_sockset *set)
{
	struct raftblk_sockref *ref;
	bool empty;

	for (;;) {
		mutex_lock(&set->lock);
		set->closed = true;
		/*
		 * Shut them down again each time, because a socket that was about to
		 * connect may have connected after it was shut down.
		 */
		list_for_each_entry(ref, &set->list, node)
			kernel_sock_shutdown(ref->sock, SHUT_RDWR);
		empty = list_empty(&set->list);
		mutex_unlock(&set->lock);
		if (empty)
			return;
		msleep(20);
	}
}
