// SPDX-License-Identifier: GPL-2.0
/* See pause.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "ask_internal.h"
#include "pause.h"

#define DONE_MS		2500	/* by then the pause has ended */

static const struct reason refused[] = {
	{ ESTALE, "the pause for the snapshot has ended" },
	{ ETIMEDOUT, "the leader has not paused the volume in time" },
	{ ENOENT, "this machine has no complete copy of the volume" },
	{ EOPNOTSUPP, "only a volume of a pool can be paused" },
	{ 0, NULL }
};

/* The leader that last answered for each pause.  Writers are waiting, so it is asked first. */
static struct leader {
	u64 nonce;
	u8 uuid[16];
	struct raftblk_addr addr;
} leaders[32];

static struct leader *leader_find(const struct ask *q, u64 nonce)
{
	struct leader *l;

	raftblk_for_each(l, leaders)
		if (l->nonce == nonce && !memcmp(l->uuid, q->uuid, sizeof(l->uuid)))
			return l;
	return NULL;
}

static void leader_note(const struct ask *q, u64 nonce)
{
	static u32 next;
	struct leader *l = &leaders[next++ % ARRAY_SIZE(leaders)];

	l->nonce = nonce;
	memcpy(l->uuid, q->uuid, sizeof(l->uuid));
	l->addr = q->search.remote;
}

static int ask_turn(struct ask *q, u64 nonce)
{
	struct leader *l = leader_find(q, nonce);
	int err = l ? ask(q, &l->addr) : ask_round(q);

	if (l)
		l->nonce = 0;
	if (q->search.answered && (!err || err == -ETIMEDOUT))
		leader_note(q, nonce);
	return err;
}

/* Return the error for the caller. */
static int explain(struct nl *nl, const struct ask *q, enum raftblk_pause_op op, int err)
{
	const char *why = q->search.answered ? reason(refused, err) : NULL;

	if (raftblk_search_found_no_copy(&q->search, err)) {
		why = NO_COPY_ANSWERS;
		err = -EHOSTUNREACH;
	}
	if (why)
		snprintf(nl->error, NL_ERROR_MAX, "%s", why);
	else
		ask_explain(q, err, strerror(-err), nl->error);
	if (op == RAFTBLK_PAUSE_AWAIT && raftblk_search_is_transient(&q->search, err))
		return -ETIMEDOUT;
	return err;
}

static int ask_within(struct nl *nl, const struct group *group, struct raftblk_change *c, u64 ms)
{
	struct ask q __ask_erase = { 0 };
	int err;

	c->kind = RAFTBLK_CHANGE_PAUSE;
	ask_set_change(&q, c, ms);
	do {
		err = ask_find_route(&q, nl, group) ?: ask_check_client(&q, nl, c->kind);
		if (err)
			return err;
		err = ask_turn(&q, c->nonce);
	} while (ask_again(&q, c->kind, err));
	if (err)
		return explain(nl, &q, c->pause_op, err);
	c->end = (struct raftblk_point){ .index = q.answer.index, .term = q.answer.log_term };
	return 0;
}

int pause_begin(struct nl *nl, const struct group *group, u64 nonce, u32 takers,
		struct raftblk_point *end)
{
	struct raftblk_change c = { .pause_op = RAFTBLK_PAUSE_BEGIN, .nonce = nonce, .to = takers };
	int err = ask_within(nl, group, &c, RAFTBLK_SEARCH_TOTAL_MS);

	*end = c.end;
	return err;
}

int pause_await(struct nl *nl, const struct group *group, u64 nonce, u32 machine)
{
	struct raftblk_change c = {
		.pause_op = RAFTBLK_PAUSE_AWAIT, .nonce = nonce, .to = machine,
	};

	return ask_within(nl, group, &c, RAFTBLK_SEARCH_ANSWER_MS);
}

int pause_done(struct nl *nl, const struct group *group, u64 nonce, u32 machine)
{
	struct raftblk_change c = { .pause_op = RAFTBLK_PAUSE_DONE, .nonce = nonce, .to = machine };

	return ask_within(nl, group, &c, DONE_MS);
}
