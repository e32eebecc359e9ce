/* SPDX-License-Identifier: GPL-2.0 */
/* What the files behind ask.h share. */
#ifndef RAFTBLK_TOOL_ASK_INTERNAL_H
#define RAFTBLK_TOOL_ASK_INTERNAL_H

#include "../../kernel/core/ask/refusal.h"
#include "../module/group.h"
#include "../module/nl.h"
#include "../port/format_user.h"

#define CONNECT_MS	3000

#define NO_COPY_KNOWN	"no machine with a copy has answered yet"
#define NO_COPY_ANSWERS	"no machine with a copy answers; 'raftblk status' shows where they are"

/**
 * struct ask - a request
 * @uuid: of the volume
 * @secrets, @by_token, @by_client: those of a member, or a token; see struct raftblk_handshake
 * @incarnation: of the requester's disk
 * @search: its deadline is in now_ms() time
 * @request: the request.  A change has its @body here
 * @answer: its answer, if @search.answered; @line.frame has its body
 * @fd, @line: the connection
 *
 * It holds secrets, so erase it in the end.  __ask_erase does that with the scope.
 */
struct ask {
	u8 uuid[16];
	struct raftblk_secrets secrets;
	bool by_token;
	bool by_client;
	u8 incarnation[16];
	struct raftblk_search search;
	struct raftblk_msg request;
	union raftblk_change_body body;
	struct raftblk_msg answer;
	int fd;
	struct raftblk_line line;
};

static inline void ask_erase(struct ask *q)
{
	memzero_explicit(q, sizeof(*q));
}

#define __ask_erase	__attribute__((cleanup(ask_erase)))

/* socket.c */

/* Limit the next socket operation to @ms and to @deadline.  Return false if that has passed. */
bool set_patience(int fd, u64 deadline, u64 ms);

/* Connect to @s->remote.  Return 0 or -errno.  The caller closes @fd, also after an error. */
int connect_to(const struct raftblk_search *s, int *fd);

/* Begin q->line on this socket.  Return 0 or -errno. */
int handshake(struct ask *q, int fd);

/* reason.c */

struct reason {
	int err;
	const char *text;
};

/* Return the text for @err, or the one at the end of the table. */
const char *reason(const struct reason *r, int err);

/* The search has ended with @err.  Print where, and @why.  Return the exit code. */
int ask_fail(const struct ask *q, enum raftblk_change_kind kind, int err, const char *why);

/* Write where it has ended, and common_reason() or else @other. */
void ask_explain(const struct ask *q, int err, const char *other, char text[NL_ERROR_MAX]);

/* NULL: only the answer can tell */
const char *common_reason(const struct ask *q, int err);

/* route.c.  A result is 0, or -errno with nl->error set. */

/* Note in @q what kind of machine asks what kind of group. */
void ask_describe(struct ask *q, struct nl_volume *root, const struct group *group);

/* Ask in the name of this machine, with its present keys. */
int ask_as_member(struct ask *q, struct nl *nl, const struct group *group);

/* Take address and incarnation of this machine's member; a client has none.  Return 0 or -1. */
int ask_introduce(struct ask *q, struct nl_volume *vol);

/* Do all of these, and find the route for the next round. */
int ask_find_route(struct ask *q, struct nl *nl, const struct group *group);

/* ask.c.  A result is 0, the answer's status as -errno, or the error that prevented an answer. */

/* Let @q ask for @c, for @ms at most. */
void ask_set_change(struct ask *q, const struct raftblk_change *c, u64 ms);

/* Run one round of the search: along its route, or from @remote on. */
int ask_round(struct ask *q);
int ask(struct ask *q, const struct raftblk_addr *remote);

/* For a machine that is no member yet: ask at @remote until there is a leader. */
int ask_patiently(struct ask *q, const struct raftblk_addr *remote);

/* If another round may succeed, wait a moment and return true. */
bool ask_again(const struct ask *q, enum raftblk_change_kind kind, int err);

/* change.c */

/* Refuse what a client may not ask for.  Return as ask_find_route(). */
int ask_check_client(const struct ask *q, struct nl *nl, enum raftblk_change_kind kind);

/* The module has run the search.  Note in @q how that has ended. */
void ask_take_reply(struct ask *q, const struct nl_change *reply);

#endif /* RAFTBLK_TOOL_ASK_INTERNAL_H */
