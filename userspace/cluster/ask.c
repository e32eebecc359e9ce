// SPDX-License-Identifier: GPL-2.0
/* The search for the leader, on the tool's own sockets. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/file.h"
#include "ask.h"
#include "ask_internal.h"

void ask_set_change(struct ask *q, const struct raftblk_change *c, u64 ms)
{
	q->request = (struct raftblk_msg){
		.type = RAFTBLK_MSG_CHANGE_REQ,
		.body = &q->body,
		.body_bytes = raftblk_change_body_encode(c, &q->body),
	};
	q->search.deadline = now_ms() + ms;
}

static int attempt(struct ask *q)
{
	int fd __close = -1;
	int err = connect_to(&q->search, &fd) ?: handshake(q, fd);

	if (!err && !set_patience(fd, q->search.deadline, RAFTBLK_SEARCH_ANSWER_MS))
		err = -ETIMEDOUT;
	return err ?: raftblk_search_exchange(&q->search, &q->line, &q->request, &q->answer);
}

int ask_round(struct ask *q)
{
	int err;

	raftblk_search_begin(&q->search);
	do {
		err = attempt(q);
	} while (raftblk_search_next(&q->search, err, now_ms()));
	return err;
}

int ask(struct ask *q, const struct raftblk_addr *remote)
{
	q->search.route = (struct raftblk_ask_route){ .nr = 1, .addr = { *remote } };
	return ask_round(q);
}

int ask_patiently(struct ask *q, const struct raftblk_addr *remote)
{
	for (;; usleep(RAFTBLK_SEARCH_RETRY_MS * 1000)) {
		int err = ask(q, remote);

		if (!raftblk_search_is_transient(&q->search, err) ||
		    !raftblk_search_has_time(&q->search, now_ms()))
			return err;
	}
}

bool ask_again(const struct ask *q, enum raftblk_change_kind kind, int err)
{
	if (!raftblk_search_repeats(&q->search, kind, err, now_ms()))
		return false;
	usleep(RAFTBLK_SEARCH_RETRY_MS * 1000);
	return true;
}

/* A member with another version of raftblk, or with other keys, is a member all the same. */
bool ask_is_up(const struct raftblk_super *s, const struct raftblk_addr *addr, const char **why)
{
	struct ask q __ask_erase = {
		.secrets = s->secrets,
		.search = { .remote = *addr, .deadline = now_ms() + RAFTBLK_SEARCH_AUTH_MS },
	};
	int fd __close = -1;
	int err = connect_to(&q.search, &fd);
	bool connected = !err;

	memcpy(q.uuid, s->uuid, sizeof(q.uuid));
	memcpy(q.incarnation, s->incarnation, sizeof(q.incarnation));
	/* The disk may be from an older release. */
	if (!raftblk_key_is_set(q.secrets.private_key))
		get_random_bytes(q.secrets.private_key, sizeof(q.secrets.private_key));
	err = err ?: handshake(&q, fd);
	*why = err != -ENOENT ? common_reason(&q, err) : "another volume is up there. If that was rescued from "
	       "this one, use it, and rescue nothing here. If not, run 'raftblk up' on that machine";
	return q.line.h.version || (connected && (err == -EPROTONOSUPPORT || err == -EACCES));
}
