/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Kernel TCP sockets: creating them, setting their options, and sending and receiving that may
 * block.  All this is for the time before a connection belongs to the worker: listening,
 * connecting, the handshake, and joining.
 */
#ifndef RAFTBLK_SOCK_H
#define RAFTBLK_SOCK_H

#include <linux/mutex.h>
#include <linux/socket.h>

#include "../../core/msg/wire.h"

/* Enough for a second SYN, which TCP sends after one second without an answer. */
#define RAFTBLK_CONNECT_TIMEOUT_MS	2000

struct raftblk_sockref;
struct raftblk_sockset;
struct socket;

/* Convert an address.  Return the length of @ss, or 0 if the family is unknown. */
int raftblk_addr_to_sockaddr(const struct raftblk_addr *addr, struct sockaddr_storage *ss);
/* The other way, without the port. */
void raftblk_addr_from_sockaddr(const struct sockaddr_storage *ss, struct raftblk_addr *addr);

/* The connection may be idle for long, so TCP is to ask less often whether the peer is there. */
void raftblk_sock_may_idle(struct socket *sock);

/*
 * Make a socket for a connection from @local to @remote.  Return 0 or -errno.
 * @reserves: writes may wait for it, so it may use the kernel's emergency reserves
 */
int raftblk_sock_for(const struct raftblk_addr *local, const struct raftblk_addr *remote,
		     bool reserves, struct socket **out);

/*
 * Connect that socket.  With @wait, wait for up to RAFTBLK_CONNECT_TIMEOUT_MS.  Return 0, -errno,
 * or -EINPROGRESS if there is no answer yet.  Then the next call says how it has gone on.
 */
int raftblk_sock_connect(struct socket *sock, const struct raftblk_addr *remote, bool wait);

/* Bind and listen.  Return 0 or -errno.  May sleep. */
int raftblk_sock_listen(const struct raftblk_addr *addr, struct socket **out);

/* Set the options of a new socket before the first byte is sent. */
void raftblk_sock_prepare(struct socket *sock);

/* Release the socket with a reset, so that nothing remains of it, not even in TIME_WAIT. */
void raftblk_sock_abort(struct socket *sock);

/* Wait up to a second until the peer has received the last data and closed the connection. */
void raftblk_sock_wait_read(struct socket *sock);

/* Set the options for one of the two connections to a peer: control or data. */
void raftblk_sock_set_role(struct socket *sock, u8 role);

/*
 * Send or receive exactly @bytes; may block.  Return 0; -ETIMEDOUT: @deadline (in jiffies) has
 * passed; -ECONNRESET: the other side has closed; or another error of the socket.
 */
int raftblk_sock_write(struct socket *sock, const void *buf, u32 bytes, unsigned long deadline);
int raftblk_sock_read(struct socket *sock, void *buf, u32 bytes, unsigned long deadline);

/**
 * struct raftblk_sockset - sockets on which tasks may block
 * @lock: protects @list and @closed, and keeps a socket in @list from being released while
 *	it is being shut down
 * @list: struct raftblk_sockref, oldest first
 * @closed: no more sockets can be added
 *
 * raftblk_sockset_close() makes the tasks that block on these sockets return with an error.  The
 * set must outlive the last call of raftblk_sockset_del(), so protect it with a reference count.
 */
struct raftblk_sockset {
	struct mutex lock;	/* see above */
	struct list_head list;
	bool closed;
};

struct raftblk_sockref {
	struct list_head node;
	struct socket *sock;
};

void raftblk_sockset_init(struct raftblk_sockset *set);

/* Add a socket before a task blocks on it.  Return 0, or -ESHUTDOWN if the set was closed. */
int raftblk_sockset_add(struct raftblk_sockset *set, struct raftblk_sockref *ref,
			struct socket *sock);

/* Remove a socket before it is released or passed on.  Does nothing if it is in no set. */
void raftblk_sockset_del(struct raftblk_sockset *set, struct raftblk_sockref *ref);

/* Shut down all sockets, and wait until the last one has been removed.  May sleep. */
void raftblk_sockset_close(struct raftblk_sockset *set);

#endif /* RAFTBLK_SOCK_H */
