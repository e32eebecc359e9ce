// SPDX-License-Identifier: GPL-2.0
/* Asking a member whether it is up, and ending a comparison. */
#include <errno.h>
#include <netinet/in.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../../userspace/cluster/ask.h"
#include "../../../userspace/cluster/verify.h"
#include "../../../userspace/lib/address.h"
#include "unit.h"

/* Refuse the connection that comes, as a member does that has read the greeting. */
static void refuse_one(int listener, int reason)
{
	const struct raftblk_msg m = { .type = RAFTBLK_WIRE_REFUSED, .status = reason };
	u8 frame[sizeof(struct raftblk_wire_header) + RAFTBLK_WIRE_BODY_MAX];
	int fd = accept(listener, NULL, NULL);

	recv(fd, frame, sizeof(struct raftblk_wire_header) + sizeof(struct raftblk_wire_hello), MSG_WAITALL);
	send(fd, frame, raftblk_wire_encode(&m, NULL, NULL, frame, sizeof(frame)), MSG_NOSIGNAL);
	_exit(0);
}

static bool is_up_if_refused(int reason, const char **why)
{
	struct sockaddr_in at = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	int listener = socket(AF_INET, SOCK_STREAM, 0);
	const struct raftblk_super s = { 0 };
	socklen_t len = sizeof(at);
	struct raftblk_addr addr;
	bool up;

	if (bind(listener, (void *)&at, len) || listen(listener, 1) ||
	    getsockname(listener, (void *)&at, &len) || address_parse("127.0.0.1", &addr))
		return false;
	addr.port = ntohs(at.sin_port);
	if (!fork())
		refuse_one(listener, reason);
	up = ask_is_up(&s, &addr, why);
	close(listener);
	wait(NULL);
	return up;
}

void test_is_up(void)
{
	const char *why;

	check(is_up_if_refused(EPROTONOSUPPORT, &why) && is_up_if_refused(EACCES, &why),
	      "before a rescue: a member with another version or key is up, too");
	check(!is_up_if_refused(ENOENT, &why) && strstr(why, "rescued from this one"),
	      "before a rescue: another volume may have been rescued from this one");
}

/* Return the status of a child that catches signals as 'verify' does, and sends itself some. */
static int after_signals(int signals, useconds_t pause)
{
	pid_t child = fork();
	int status = -1;

	if (!child) {
		verify_catch_signals();
		while (signals--) {
			raise(SIGTERM);
			usleep(pause);
		}
		_exit(!verify_is_interrupted());
	}
	waitpid(child, &status, 0);
	return status;
}

void test_verify_signals(void)
{
	int status = after_signals(100, 300000);

	check(WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM, "verify: a later signal ends it");
	check(!after_signals(2, 0), "verify: it outlives both signals of timeout(1), to clean up");
}
