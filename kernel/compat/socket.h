/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Functions of kernel sockets that differ between kernels.  See probe.mk.
 *
 * COMPAT_SENDPAGE means that the kernel has kernel_sendpage_locked().  Then TCP does not support
 * MSG_SPLICE_PAGES, because the release that removed the function also added this support.  Do not
 * test whether MSG_SPLICE_PAGES is defined, because stable kernels define it without this support.
 */
#ifndef RAFTBLK_COMPAT_SOCKET_H
#define RAFTBLK_COMPAT_SOCKET_H

#include <linux/bvec.h>
#include <linux/net.h>
#include <linux/socket.h>
#include <linux/uio.h>
#include <net/sock.h>

/*
 * Send parts of pages.  The data is copied, so the pages may be reused when this returns.  Returns
 * the same as compat_sock_send_pages().
 */
static inline int compat_sock_copy_pages(struct socket *sock, struct bio_vec *bv, u32 nr,
					 size_t bytes, int flags)
{
	struct msghdr msg = { .msg_flags = flags };

	iov_iter_bvec(&msg.msg_iter, ITER_SOURCE, bv, nr, bytes);
	return sock_sendmsg(sock, &msg);
}

/**
 * compat_sock_send_pages() - send parts of pages without copying them
 * @bv: @nr pieces.  Each piece lies within one page or compound page, which must not be from a
 *	slab.  The network stack takes references to the pages and reads them until the peer has
 *	acknowledged the data, so their content must never change again
 * @bytes: length of all pieces
 * @flags: MSG_DONTWAIT, MSG_NOSIGNAL, MSG_MORE
 *
 * Return: number of bytes that the socket took, at most @bytes, or -errno.  After -EAGAIN, the
 * socket's sk_write_space is called when there is room.
 */
#ifdef COMPAT_SENDPAGE
static inline int compat_sock_send_pages(struct socket *sock, struct bio_vec *bv, u32 nr,
					 size_t bytes, int flags)
{
	struct sock *sk = sock->sk;
	int sent = 0, ret = 0;
	u32 i;

	/* Take the socket lock only once. */
	lock_sock(sk);
	for (i = 0; i < nr; i++) {
		/* With more to come, TCP need not try to send after each page. */
		int more = i + 1 < nr ? MSG_MORE | MSG_SENDPAGE_NOTLAST : 0;

		ret = kernel_sendpage_locked(sk, bv[i].bv_page, bv[i].bv_offset,
					     bv[i].bv_len, flags | more);
		if (ret <= 0)
			break;
		sent += ret;
		if (ret < bv[i].bv_len)
			break;
	}
	release_sock(sk);
	return sent ? sent : ret;
}
#else
static inline int compat_sock_send_pages(struct socket *sock, struct bio_vec *bv, u32 nr,
					 size_t bytes, int flags)
{
	return compat_sock_copy_pages(sock, bv, nr, bytes, flags | MSG_SPLICE_PAGES);
}
#endif

#ifdef COMPAT_SOCKADDR_UNSIZED
#define compat_sockaddr(ss)	((struct sockaddr_unsized *)(ss))
#else
#define compat_sockaddr(ss)	((struct sockaddr *)(ss))
#endif

#endif /* RAFTBLK_COMPAT_SOCKET_H */
