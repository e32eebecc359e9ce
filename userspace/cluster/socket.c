// SPDX-License-Identifier: GPL-2.0
/* The connection to a member, and the handshake on it. */
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>

#include "../lib/address.h"
#include "../lib/clock.h"
#include "ask_internal.h"

bool set_patience(int fd, u64 deadline, u64 ms)
{
	u64 now = now_ms();
	struct timeval tv;

	if (now >= deadline)
		return false;
	ms = min(ms, deadline - now);
	tv.tv_sec = ms / 1000;
	tv.tv_usec = ms % 1000 * 1000;
	return !setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &tv, sizeof(tv)) &&
	       !setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &tv, sizeof(tv));
}

int connect_to(const struct raftblk_search *s, int *fd)
{
	struct sockaddr_storage ss;
	int one = 1;

	*fd = socket(s->remote.family == 4 ? AF_INET : AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (*fd < 0)
		return -errno;
	/* The port is chosen with the connection, because bind() alone needs one that has none. */
	setsockopt(*fd, SOL_IP, IP_BIND_ADDRESS_NO_PORT, &one, sizeof(one));
	/* The handshake has many short messages. */
	setsockopt(*fd, SOL_TCP, TCP_NODELAY, &one, sizeof(one));
	if (s->local.family == s->remote.family &&
	    bind(*fd, (void *)&ss, address_to_socket(&s->local, 0, &ss)))
		return -errno;
	errno = ETIMEDOUT;
	if (!set_patience(*fd, s->deadline, CONNECT_MS) ||
	    connect(*fd, (void *)&ss, address_to_socket(&s->remote, s->remote.port, &ss)))
		return errno == EINPROGRESS ? -ETIMEDOUT : -errno;
	return 0;
}

static int stream_error(ssize_t n)
{
	if (n >= 0)
		return -ECONNRESET;
	return errno == EAGAIN ? -ETIMEDOUT : -errno;
}

static int line_write(struct raftblk_line *line, const void *buf, u32 bytes)
{
	ssize_t n = send(container_of(line, struct ask, line)->fd, buf, bytes, MSG_NOSIGNAL);

	return n == (ssize_t)bytes ? 0 : stream_error(n);
}

static int line_read(struct raftblk_line *line, void *buf, u32 bytes)
{
	ssize_t n = recv(container_of(line, struct ask, line)->fd, buf, bytes, MSG_WAITALL);

	return n == (ssize_t)bytes ? 0 : stream_error(n);
}

int handshake(struct ask *q, int fd)
{
	struct raftblk_handshake *h = &q->line.h;

	q->fd = fd;
	memset(&q->line, 0, sizeof(q->line));
	q->line.write = line_write;
	q->line.read = line_read;
	memcpy(h->uuid, q->uuid, sizeof(h->uuid));
	memcpy(h->incarnation, q->incarnation, sizeof(h->incarnation));
	h->role = RAFTBLK_CONN_JOIN;
	h->by_token = q->by_token;
	h->by_client = q->by_client;
	h->pooled = q->search.borrows;	/* on this side, that is the same as a shard */
	h->secrets = q->secrets;
	h->offers = RAFTBLK_FEATURES;
	return set_patience(fd, q->search.deadline, RAFTBLK_SEARCH_AUTH_MS) ?
	       raftblk_line_connect(&q->line) : -ETIMEDOUT;
}
