/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The search for a group's leader, for the module and the tool alike.  The caller has the sockets
 * and the clock.  It runs rounds, each with a fresh route:
 *
 *	raftblk_search_begin();
 *	do {
 *		connect to search->remote, do the handshake, and call raftblk_search_exchange();
 *	} while (raftblk_search_next());
 *
 * If raftblk_search_repeats(), the next round begins after RAFTBLK_SEARCH_RETRY_MS.
 */
#ifndef RAFTBLK_SEARCH_H
#define RAFTBLK_SEARCH_H

#include "../msg/change.h"
#include "../secure/line.h"
#include "route.h"

#define RAFTBLK_SEARCH_AUTH_MS		5000
#define RAFTBLK_SEARCH_LEADER_MS	5000	/* a member answers within this time */
#define RAFTBLK_SEARCH_ANSWER_MS	8000	/* the asker waits this long for that answer */
#define RAFTBLK_SEARCH_TOTAL_MS		15000	/* for all rounds */
#define RAFTBLK_SEARCH_RETRY_MS		500

/**
 * struct raftblk_search - one request on its way to the leader; begins as zeros
 *
 * The caller sets these:
 * @deadline: in milliseconds, by the caller's clock
 * @borrows: the group is a shard, or a volume of a pool
 * @local: the address of the asker's own member; family 0: it has none
 * @route: where the round goes; not empty
 *
 * About the last attempt:
 * @remote: the member that was asked
 * @redirected: an answer has named @remote
 * @asked: the request was sent
 * @answered: the attempt's result is the status of an answer
 * @about_member: that answer names a member which prevents the change
 *
 * About all attempts:
 * @lost: a request was sent, and no answer came
 * @accepted: a member has answered that may have put the change into its log
 * @interrupted: such a member has stopped, so its successor may have finished the change
 * @round: how many rounds have ended.  Each begins with another address of the route
 *
 * Work space:
 * @leader: the address in an answer with EREMOTE
 * @tried, @redirects: how many addresses of the route, and of answers, this round has used
 */
struct raftblk_search {
	u64 deadline;
	bool borrows;
	struct raftblk_addr local;
	struct raftblk_ask_route route;

	struct raftblk_addr remote;
	bool redirected;
	bool asked;
	bool answered;
	bool about_member;

	bool lost;
	bool accepted;
	bool interrupted;
	u32 round;

	struct raftblk_addr leader;
	u32 tried;
	u32 redirects;
};

/* @err is always the result of the last attempt: 0 or -errno. */

void raftblk_search_begin(struct raftblk_search *s);

/* Send @request, and read @answer.  Return its status as -errno, or the error of the @line. */
int raftblk_search_exchange(struct raftblk_search *s, struct raftblk_line *line,
			    const struct raftblk_msg *request, struct raftblk_msg *answer);

/* Return true if the round goes on, with another @s->remote. */
bool raftblk_search_next(struct raftblk_search *s, int err, u64 now);

/* Is @err only a missing leader, or a lost connection? */
bool raftblk_search_is_transient(const struct raftblk_search *s, int err);

/* Would an answer in another round come before the deadline? */
bool raftblk_search_has_time(const struct raftblk_search *s, u64 now);

/* Should a member or client ask for @kind in another round? */
bool raftblk_search_repeats(const struct raftblk_search *s, enum raftblk_change_kind kind, int err,
			    u64 now);

/*
 * Return the result of @c after the last round, and set @c->who and @c->room.
 * @self: the asker's node id in the keyring
 */
int raftblk_search_end(const struct raftblk_search *s, struct raftblk_change *c, u32 self,
		       const struct raftblk_msg *answer, int err);

/* After a success: the version of the leader's keyring, if the asker has an older one; else 0. */
u64 raftblk_search_newer_keys(const struct raftblk_search *s, const struct raftblk_line *line,
			      const struct raftblk_msg *answer);

/* The last machine that was asked has no copy.  Its ENOENT says nothing about the request. */
static inline bool raftblk_search_found_no_copy(const struct raftblk_search *s, int err)
{
	return s->borrows && !s->answered && err == -ENOENT;
}

#endif /* RAFTBLK_SEARCH_H */
