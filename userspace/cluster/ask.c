// SPDX-License-Identifier: GPL-2.0
/* Sending a request to a member, and on to the leader that it names. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/random.h"
#include "ask.h"
#include "ask_internal.h"

static int talk(struct ask *q, int fd)
{
	struct raftblk_msg *m = &q->answer;
	int err = handshake(q, fd);

	if (err)
		return err;
	q->asked = true;
	err = raftblk_line_send(&q->line, &q->request);
	if (!err && !set_patience(fd, q->deadline, ANSWER_MS))
		err = -ETIMEDOUT;
	if (!err)
		err = raftblk_line_receive(&q->line, m);
	if (err)
		return err;
	/* The answer's type is the next number after the request's. */
	if (m->type != raftblk_msg_kind(q->request.type)->answer ||
	    m->status > RAFTBLK_WIRE_ERRNO_MAX)
		return -EPROTO;
	q->answered = true;
	return -(int)m->status;
}

/* Continue with the member that the answer names. */
static int redirect(struct ask *q)
{
	const u8 *body = q->line.frame.body;
	struct raftblk_member leader;

	if (q->request.type == RAFTBLK_MSG_JOIN_REQ)
		body += offsetof(struct raftblk_wire_join_resp, leader);
	if (raftblk_member_decode(&leader, (const void *)body) || !leader.addr.port)
		return -EPROTO;
	q->remote = leader.addr;
	q->redirected = true;
	return 0;
}

static int ask_once(struct ask *q)
{
	int err, fd;

	q->asked = false;
	q->answered = false;
	fd = connect_to(q);
	if (fd < 0)
		return fd;
	err = talk(q, fd);
	if (q->asked && !q->answered)
		q->lost = true;
	close(fd);
	return err;
}

int ask(struct ask *q, const struct raftblk_addr *remote)
{
	int err;

	q->remote = *remote;
	q->redirected = false;
	for (int i = 0;; i++) {
		err = ask_once(q);
		if (!q->answered || err != -EREMOTE || i == MAX_REDIRECTS)
			return err;
		err = redirect(q);
		if (err)
			return err;
	}
}

int ask_any(struct ask *q, const struct whom *whom, u32 turn)
{
	u32 i = 0;
	int err;

	do {
		err = ask(q, &whom->addr[(turn + i) % whom->nr]);
	} while (!q->asked && !q->redirected && ++i < whom->nr && now_ms() < q->deadline);
	return err;
}

bool passes(const struct ask *q, int err)
{
	if (q->answered)
		return err == -EAGAIN || err == -ESHUTDOWN;
	/* Nobody was at the address that a member named, so the leader may have changed. */
	return (q->redirected && !q->asked) || err == -EAGAIN || err == -ECONNRESET;
}

bool pause_ask(const struct ask *q)
{
	if (now_ms() + RETRY_MS + LEADER_MS >= q->deadline)
		return false;
	usleep(RETRY_MS * 1000);
	return true;
}

/* A member with another version of raftblk, or with other keys, is a member all the same. */
bool ask_is_up(const struct raftblk_super *s, const struct raftblk_addr *addr, const char **why)
{
	struct ask q = { .remote = *addr, .secrets = s->secrets, .deadline = now_ms() + AUTH_MS };
	int err, fd = connect_to(&q);
	bool up;

	memcpy(q.uuid, s->uuid, sizeof(q.uuid));
	memcpy(q.incarnation, s->incarnation, sizeof(q.incarnation));
	/* The disk may be from an older release. */
	if (!raftblk_key_is_set(q.secrets.private_key))
		get_random_bytes(q.secrets.private_key, sizeof(q.secrets.private_key));
	err = fd < 0 ? fd : handshake(&q, fd);
	if (fd >= 0)
		close(fd);
	*why = err != -ENOENT ? common_reason(&q, err) : "another volume is up there. If that was rescued from "
	       "this one, use it, and rescue nothing here. If not, run 'raftblk up' on that machine";
	up = q.line.h.version || (fd >= 0 && (err == -EPROTONOSUPPORT || err == -EACCES));
	explicit_bzero(&q, sizeof(q));
	return up;
}
