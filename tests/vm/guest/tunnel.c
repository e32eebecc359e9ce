// SPDX-License-Identifier: GPL-2.0
/*
 * Carries TCP connections over stdin and stdout, so that the host can stand between two machines.
 *
 * usage: tunnel OWN OTHER PORT
 *
 * Both IPv4 addresses must be local.  A connection to OTHER:PORT is accepted here, and announced on
 * stdout.  For one that is announced on stdin, a connection from OTHER to OWN:PORT is made.
 *
 * A frame is a struct frame and its data.  The side that accepts a connection numbers it.  The
 * highest byte of the number is the last byte of OWN, so the numbers of two machines differ.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#define LINKS		32
#define DATA_MAX	32768

enum kind { READY, OPEN, DATA, CLOSE };

struct frame {
	uint32_t number;
	uint16_t kind;
	uint16_t bytes;
};

static struct {
	struct frame head;
	char data[DATA_MAX];
} buf;

static struct pollfd set[LINKS + 2];	/* the connections, stdin, and the listener */
static uint32_t numbers[LINKS];
static struct sockaddr_in own, other;

static bool write_all(int fd, const void *data, size_t bytes)
{
	for (ssize_t n; bytes; data += n, bytes -= n) {
		n = write(fd, data, bytes);
		if (n < 0)
			return false;
	}
	return true;
}

static void read_input(void *data, size_t bytes)
{
	for (ssize_t n; bytes; data += n, bytes -= n) {
		n = read(STDIN_FILENO, data, bytes);
		if (n <= 0)
			exit(n < 0);
	}
}

static void tell(uint32_t number, enum kind kind, size_t bytes)
{
	buf.head = (struct frame){ number, kind, bytes };
	if (!write_all(STDOUT_FILENO, &buf, sizeof(buf.head) + bytes))
		err(1, "stdout");
}

/* Return a socket with the address OTHER, and this port. */
static int bound(in_port_t port)
{
	int fd = socket(AF_INET, SOCK_STREAM, 0), one = 1;
	struct sockaddr_in addr = other;

	addr.sin_port = port;
	if (fd < 0 || setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one)) ||
	    bind(fd, (void *)&addr, sizeof(addr)))
		err(1, "socket");
	return fd;
}

/* Return the place of a connection, or -1.  A free place has the number 0. */
static int find(uint32_t number)
{
	for (int i = 0; i < LINKS; i++)
		if (numbers[i] == number)
			return i;
	return -1;
}

static void add(uint32_t number, int fd)
{
	int i = find(0);

	if (i < 0)
		errx(1, "too many connections");
	numbers[i] = number;
	set[i] = (struct pollfd){ .fd = fd, .events = POLLIN };
}

static void drop(int i)
{
	close(set[i].fd);
	set[i] = (struct pollfd){ .fd = -1 };
	numbers[i] = 0;
}

static void dial(uint32_t number)
{
	int fd = bound(0);

	if (connect(fd, (void *)&own, sizeof(own))) {
		close(fd);
		tell(number, CLOSE, 0);
		return;
	}
	add(number, fd);
}

static void from_host(void)
{
	int i;

	read_input(&buf.head, sizeof(buf.head));
	if (buf.head.bytes > DATA_MAX || !buf.head.number)
		errx(1, "bad frame");
	read_input(buf.data, buf.head.bytes);
	i = find(buf.head.number);
	if (buf.head.kind == OPEN)
		dial(buf.head.number);
	else if (i >= 0 && buf.head.kind == CLOSE)
		drop(i);
	else if (i >= 0)	/* If this fails, the next read fails too. */
		write_all(set[i].fd, buf.data, buf.head.bytes);
}

static void from_socket(int i)
{
	ssize_t n = read(set[i].fd, buf.data, DATA_MAX);

	if (n > 0) {
		tell(numbers[i], DATA, n);
		return;
	}
	tell(numbers[i], CLOSE, 0);
	drop(i);
}

int main(int argc, char **argv)
{
	uint32_t last;
	int listener;

	if (argc != 4 || !inet_aton(argv[1], &own.sin_addr) || !inet_aton(argv[2], &other.sin_addr))
		errx(2, "usage: tunnel OWN OTHER PORT");
	own.sin_family = other.sin_family = AF_INET;
	own.sin_port = htons(atoi(argv[3]));
	last = ntohl(own.sin_addr.s_addr) << 24;
	signal(SIGPIPE, SIG_IGN);
	listener = bound(own.sin_port);
	if (listen(listener, LINKS))
		err(1, "listen");
	for (int i = 0; i < LINKS; i++)
		set[i].fd = -1;
	set[LINKS] = (struct pollfd){ .fd = STDIN_FILENO, .events = POLLIN };
	set[LINKS + 1] = (struct pollfd){ .fd = listener, .events = POLLIN };
	tell(0, READY, 0);
	while (poll(set, LINKS + 2, -1) > 0) {
		for (int i = 0; i < LINKS; i++)
			if (set[i].revents)
				from_socket(i);
		if (set[LINKS].revents)
			from_host();
		if (set[LINKS + 1].revents) {
			int fd = accept(listener, NULL, NULL);

			if (fd < 0)
				continue;
			add(++last, fd);
			tell(last, OPEN, 0);
		}
	}
	err(1, "poll");
}
