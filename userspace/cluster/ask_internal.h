/* SPDX-License-Identifier: GPL-2.0 */
/* What the files behind ask.h share. */
#ifndef RAFTBLK_TOOL_ASK_INTERNAL_H
#define RAFTBLK_TOOL_ASK_INTERNAL_H

#include "../../kernel/core/msg/change.h"
#include "../../kernel/core/secure/line.h"
#include "../module/nl.h"

#define CONNECT_MS	3000
#define AUTH_MS		5000
#define LEADER_MS	5000	/* the leader answers within this time */
#define ANSWER_MS	8000
#define TOTAL_MS	15000	/* limit for everything, however many members are asked */
#define RETRY_MS	500
#define MAX_REDIRECTS	4

#define NO_COPY_ANSWERS	"no machine with a copy answers; 'raftblk status' shows where they are"

/**
 * struct ask - a request
 * @uuid: of the volume
 * @secrets, @by_token, @by_client: those of a member, or a token; see struct raftblk_handshake
 * @borrows: @uuid is that of a shard or of a volume in a pool, and @secrets are those of its root
 * @incarnation: of the requester's disk
 * @local: address to connect from; strangers may have to wait if there are many
 * @remote: the member that is asked; then the one that it names as leader
 * @deadline: in now_ms() time
 * @request: the request
 * @answer: its answer, if @answered
 * @redirected: @remote comes from an answer
 * @asked: the request was sent to @remote, so it may be carried out even if the answer is
 *	lost
 * @lost: an answer may have been lost, now or earlier
 * @answered: the result of ask() is a member's answer; @line.frame has its body
 * @fd, @line: the connection
 *
 * It holds secrets, so erase it in the end.
 */
struct ask {
	u8 uuid[16];
	struct raftblk_secrets secrets;
	bool by_token;
	bool by_client;
	bool borrows;
	u8 incarnation[16];
	struct raftblk_addr local;
	struct raftblk_addr remote;
	u64 deadline;
	struct raftblk_msg request;
	struct raftblk_msg answer;
	bool redirected;
	bool asked;
	bool lost;
	bool answered;
	int fd;
	struct raftblk_line line;
};

/**
 * struct whom - the addresses that may lead to the leader, the best first
 */
struct whom {
	u32 nr;
	struct raftblk_addr addr[RAFTBLK_MAX_MEMBERS];
};

/* socket.c */

/* Limit the next socket operation to @ms and to @deadline.  Return false if that has passed. */
bool set_patience(int fd, u64 deadline, u64 ms);

/* Return a socket or -errno. */
int connect_to(const struct ask *q);

/* Begin q->line on this socket.  Return 0 or -errno. */
int handshake(struct ask *q, int fd);

/* reason.c */

struct reason {
	int err;
	const char *text;
};

/* Return the text for @err, or the one at the end of the table. */
const char *reason(const struct reason *r, int err);

/* NULL: only the answer can tell */
const char *common_reason(const struct ask *q, int err);

/* whom.c.  @group is a volume, "VOL/3" for a shard, or "POOL/UUID".  Both return 0 or -errno. */

/* Ask in the name of this machine, with its present keys. */
int ask_as_member(struct ask *q, struct nl *nl, const char *group);

/* Find the addresses to ask, and note in @q who asks from where. */
int ask_whom(struct ask *q, struct nl *nl, const char *group, struct whom *whom);

/* ask.c */

/* Return 0, the answer's status as -errno, or the error that prevented an answer. */
int ask(struct ask *q, const struct raftblk_addr *remote);

/* The same with the first of @whom that takes the request.  Each @turn begins with another one. */
int ask_any(struct ask *q, const struct whom *whom, u32 turn);

/*
 * Could the same request succeed in a moment, because there is no leader now or the
 * connection was lost?
 */
bool passes(const struct ask *q, int err);

/* Wait a moment before asking again.  Return false if there is no time for another answer. */
bool pause_ask(const struct ask *q);

/* change.c */

/* ask_as_member() and ask_whom() for the change @c.  A client may ask only for a fence. */
int ask_prepare_change(struct ask *q, struct nl *nl, const char *group,
		       const struct raftblk_change *c, struct whom *whom);

/* May another member soon lead, and give another answer? */
bool leader_may_change(const struct ask *q, int err);

/* The last machine that was asked has no copy.  Its ENOENT must not be taken for an answer. */
bool no_copy_answers(const struct ask *q, int err);

#endif /* RAFTBLK_TOOL_ASK_INTERNAL_H */
