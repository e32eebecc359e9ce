// SPDX-License-Identifier: GPL-2.0
/* Sends the generic netlink message on stdin, and copies all answers up to the ack to stdout. */
#include <err.h>
#include <linux/netlink.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/socket.h>

static union {
	struct nlmsghdr first;
	char bytes[65536];
} buf;

static bool has_ack(int bytes)
{
	for (struct nlmsghdr *m = &buf.first; NLMSG_OK(m, bytes); m = NLMSG_NEXT(m, bytes))
		if (m->nlmsg_type == NLMSG_ERROR)
			return true;
	return false;
}

int main(void)
{
	int fd = socket(AF_NETLINK, SOCK_RAW, NETLINK_GENERIC), one = 1;
	int bytes = fread(&buf, 1, sizeof(buf), stdin);

	if (fd < 0 || setsockopt(fd, SOL_NETLINK, NETLINK_EXT_ACK, &one, sizeof(one)) ||
	    setsockopt(fd, SOL_NETLINK, NETLINK_CAP_ACK, &one, sizeof(one)) ||
	    send(fd, &buf, bytes, 0) != bytes)
		err(1, "send");
	fputs("sent\n", stderr);
	do {
		bytes = recv(fd, &buf, sizeof(buf), 0);
		if (bytes < 0 || !fwrite(&buf, bytes, 1, stdout))
			err(1, "receive");
	} while (!has_ack(bytes));
	return 0;
}
