/* SPDX-License-Identifier: GPL-2.0 */
/* Asking a group's leader, with the keys of this machine.  answer.c is the other side. */
#ifndef RAFTBLK_NET_ASK_H
#define RAFTBLK_NET_ASK_H

#include "../../core/ask/search.h"
#include "auth.h"

struct raftblk_group;
struct sock;

/**
 * struct raftblk_ask - a request; begins as zeros.  Free it with kvfree_sensitive()
 *
 * The caller sets these, and @search.deadline:
 * @root: a volume that is up on this machine; the caller holds a reference
 * @uuid: of the group to ask: @root, its @shard, or a volume that is in the pool @root
 * @request: with JOIN_REQ, it names this machine's incarnation
 * @requester: the socket of the program that waits for the result
 *
 * Results:
 * @answer: if @search.answered
 * @is_down: @root went down, and that has ended the round
 *
 * Work space:
 * @net: that of @root, with a reference, during a round
 * @copies: the machines that have @shard, by their node ids in @root
 * @leader: the one of them that leads it, or 0
 */
struct raftblk_ask {
	struct raftblk_group *root;
	u8 uuid[16];
	u32 shard;
	struct raftblk_msg request;
	const struct sock *requester;

	struct raftblk_search search;
	struct raftblk_msg answer;
	bool is_down;

	struct raftblk_net *net;
	u32 copies[RAFTBLK_MAX_MEMBERS];
	u32 leader;
	struct raftblk_auth auth;
};

/* The clock of @search.deadline */
u64 raftblk_ask_now_ms(void);

/* Is @q for another group than its root? */
bool raftblk_ask_is_indirect(const struct raftblk_ask *q);

/* Has the requester closed its socket?  From then on, nothing is sent in its name. */
bool raftblk_ask_is_abandoned(const struct raftblk_ask *q);

/* Run one round of the search, and return the result of its last attempt.  Blocks for seconds. */
int raftblk_ask_round(struct raftblk_ask *q);

#endif /* RAFTBLK_NET_ASK_H */
