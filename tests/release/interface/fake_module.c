// SPDX-License-Identifier: GPL-2.0
/*
 * For LD_PRELOAD: the tool talks to fake_module.py, through the socket FAKE_MODULE_FD.  It reaches
 * neither the kernel's netlink nor any other socket.
 */
#include <errno.h>
#include <libmnl/libmnl.h>
#include <stdlib.h>
#include <sys/socket.h>

struct mnl_socket {
	int fd;
};

struct mnl_socket *mnl_socket_open2(int bus, int flags)
{
	static struct mnl_socket nl;

	nl.fd = atoi(getenv("FAKE_MODULE_FD"));
	return &nl;
}

int mnl_socket_bind(struct mnl_socket *nl, unsigned int groups, pid_t pid)
{
	return 0;
}

int mnl_socket_close(struct mnl_socket *nl)
{
	return 0;
}

int mnl_socket_get_fd(const struct mnl_socket *nl)
{
	return nl->fd;
}

unsigned int mnl_socket_get_portid(const struct mnl_socket *nl)
{
	return 0;
}

/* A single byte tells that the tool waits for events. */
int mnl_socket_setsockopt(const struct mnl_socket *nl, int type, void *buf, socklen_t len)
{
	return type == NETLINK_ADD_MEMBERSHIP && send(nl->fd, "", 1, 0) < 0 ? -1 : 0;
}

ssize_t mnl_socket_sendto(const struct mnl_socket *nl, const void *buf, size_t len)
{
	return send(nl->fd, buf, len, 0);
}

ssize_t mnl_socket_recvfrom(const struct mnl_socket *nl, void *buf, size_t size)
{
	ssize_t n = recv(nl->fd, buf, size, 0);

	if (!n)
		errno = ECONNRESET;
	return n ? n : -1;
}

int connect(int fd, const struct sockaddr *addr, socklen_t len)
{
	errno = ECONNREFUSED;
	return -1;
}
