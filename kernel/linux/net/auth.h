/* SPDX-License-Identifier: GPL-2.0 */
/* The handshake of core/secure on a kernel socket. */
#ifndef RAFTBLK_AUTH_H
#define RAFTBLK_AUTH_H

#include "../../core/secure/line.h"
#include "sock.h"

struct raftblk_net;

#define RAFTBLK_AUTH_TIMEOUT	(5 * HZ)	/* for the whole handshake */

/**
 * struct raftblk_auth - a line on a socket; free it with kfree_sensitive()
 * @from: server: address of the other side
 * @deadline: in jiffies; after that, the line's functions return -ETIMEDOUT
 * @caller: client: in the list of loop.c
 */
struct raftblk_auth {
	struct raftblk_line line;
	struct socket *sock;
	struct sockaddr_storage from;
	unsigned long deadline;
	struct list_head caller;
};

/* auth.c */

/* Use @sock, for RAFTBLK_AUTH_TIMEOUT from now. */
void raftblk_auth_begin(struct raftblk_auth *a, struct socket *sock);

/*
 * The other side has hung up on raftblk_line_connect().  Find out on a new connection whether it
 * runs the first release, which does that.
 */
bool raftblk_auth_is_format0(struct raftblk_auth *a, struct socket *sock);

/* Server: the other side is refused with @err.  Log the cause, if it is worth a line. */
void raftblk_auth_tell(struct raftblk_net *net, const struct raftblk_auth *a, int err);

/* loop.c */

/* As raftblk_line_connect() and _accept().  If these two meet, both handshakes are "looped". */
int raftblk_loop_connect(struct raftblk_auth *a);
int raftblk_loop_accept(struct raftblk_auth *a);

#endif /* RAFTBLK_AUTH_H */
