/* SPDX-License-Identifier: GPL-2.0 */
/*
 * How a command calls on the tends of the other machines, and how they answer.  Both are locks of
 * the root, which every machine sees.  See Documentation/internals/shards.md.
 */
#ifndef RAFTBLK_TOOL_CALL_H
#define RAFTBLK_TOOL_CALL_H

#include <sys/types.h>

#include "../module/nl.h"

enum call_kind {
	CALL_BALANCE,	/* the number is the node id of the machine to drain, or 0 */
	CALL_RESIZE,	/* the number is the new size of each shard, in MiB */
	CALL_KINDS
};

enum answer { ANSWER_NONE, ANSWER_WORKS, ANSWER_DONE, ANSWER_FAILED, ANSWER_KINDS };

/**
 * struct call - what a command wants from each machine
 * @token: that of its lock, so a later call has a higher one; 0: it is not held yet
 */
struct call {
	const char *volume;
	enum call_kind kind;
	u64 number;
	u64 token;
};

/* ---- the command ---- */

/**
 * struct round - a call, until all machines have answered it or stay silent
 * @keeper: the process that holds the lock, and notes the answers; 0: it has ended
 * @heard: memory that is shared with it; NULL if there was none
 */
struct round {
	pid_t keeper;
	struct heard *heard;
};

/* Make the call, and return at once.  If it cannot be made, nobody answers. */
void round_begin(struct round *r, const struct call *call);

/* Wait a moment.  Return false if the round is over.  A tend may wait for the site's lock. */
bool round_goes_on(struct round *r);

/* The last answer of a machine; and whether there was any from any machine. */
enum answer round_answer(const struct round *r, u32 machine);
bool round_was_heard(const struct round *r);

/* Withdraw the call if it is still open, and forget the answers.  @r may be zeros. */
void round_end(struct round *r);

/* ---- tend ---- */

/* Replace @call by the next later one from another machine.  Return false if there is none. */
bool call_next(struct nl_volume *vol, struct call *call);

/* Does the command still wait? */
bool call_is_open(struct nl *nl, const struct call *call);

/* Run @work, and let the command know how it goes.  @work returns an exit code. */
void call_answer(struct nl *nl, const struct call *call,
		 int (*work)(struct nl *nl, const struct call *call));

#endif /* RAFTBLK_TOOL_CALL_H */
