// SPDX-License-Identifier: GPL-2.0
#include "copy.h"

#define RUNNING		(1U << RAFTBLK_IS_RUNNING)
#define COMPLETE	(1U << RAFTBLK_IS_COMPLETE)
#define COUNTED		(1U << RAFTBLK_IS_COUNTED)
#define READABLE	(1U << RAFTBLK_IS_READABLE)
#define FAILING		(1U << RAFTBLK_IS_FAILING)
#define LOST		(1U << RAFTBLK_IS_LOST)
#define FAILED		(1U << RAFTBLK_IS_FAILED)
#define REMOVED		(1U << RAFTBLK_IS_REMOVED)
#define FREEABLE	(1U << RAFTBLK_IS_FREEABLE)

static const u16 answers[RAFTBLK_COPY_STATES] = {
	[RAFTBLK_COPY_GOOD]		= RUNNING | COMPLETE | COUNTED | READABLE,
	/* Its data is recent, but a witness could not give it the rest if the leader died. */
	[RAFTBLK_COPY_PAST_WITNESS]	= RUNNING | COMPLETE | READABLE,
	/* Its data is old.  But a learner may be far away on purpose, and no write waits for it. */
	[RAFTBLK_COPY_LATE_LEARNER]	= RUNNING | COMPLETE | COUNTED,
	/* I/O would wait for it.  It still stores, and a new copy would only add to the load. */
	[RAFTBLK_COPY_LATE]		= RUNNING | COMPLETE,
	/* It does not hear the leader.  That is the network's fault, and its disk is good. */
	[RAFTBLK_COPY_DEAF]		= RUNNING | COMPLETE,
	/* It copies blocks from others, or is about to.  A new copy would have to copy more. */
	[RAFTBLK_COPY_CATCHING_UP]	= RUNNING,
	/* It lacks entries that it has confirmed, so it cannot lead. */
	[RAFTBLK_COPY_LOST_LOG]		= RUNNING | COMPLETE | FAILING | LOST,
	/* It answers, but stores nothing. */
	[RAFTBLK_COPY_STALLED]		= RUNNING | COMPLETE | FAILING | LOST,
	/* One of these two while it catches up.  An older disk comes back like this, so wait. */
	[RAFTBLK_COPY_CATCHUP_TROUBLED]	= RUNNING | FAILING,
	/* Its own machine sees that the disk hangs.  Stopping the copy would hang as well. */
	[RAFTBLK_COPY_DISK_SILENT]	= RUNNING | FAILING | LOST,
	/* It may come back with blocks that the others lack, so only its removal frees it. */
	[RAFTBLK_COPY_AWAY]		= FAILING | LOST,
	/* The group has committed its removal, and goes on with all that it had. */
	[RAFTBLK_COPY_LEFT]		= FAILING | LOST | REMOVED | FREEABLE,
	/* A rescue has gone on without it, so it may have newer data than the group. */
	[RAFTBLK_COPY_LEFT_BEHIND]	= FAILING | LOST | REMOVED,
	/* It is still a member, and may start again.  It may have the only copy of some writes. */
	[RAFTBLK_COPY_STOPPED]		= FAILING | LOST | FAILED,
	/* It has stopped, and has left as well. */
	[RAFTBLK_COPY_STOPPED_LEFT]	= FAILING | LOST | FAILED | REMOVED | FREEABLE,
	/* Only a person knows which of the two disks is right.  A restart would oust the other. */
	[RAFTBLK_COPY_SUPERSEDED]	= FAILING | LOST,
};

bool raftblk_copy_is(enum raftblk_copy_state state, enum raftblk_copy_question question)
{
	return answers[state] >> question & 1;
}

static enum raftblk_copy_state state_of_running(const struct raftblk_copy_facts *f)
{
	bool catching_up = f->incomplete || f->troubles & RAFTBLK_TROUBLE_BEHIND;
	bool stalled = f->troubles & (RAFTBLK_TROUBLE_STALLED | RAFTBLK_TROUBLE_DISK_HANGS);
	bool lost_log = f->troubles & RAFTBLK_TROUBLE_LOST_LOG;
	bool votes = f->flags & (RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW);

	if (f->disk_silent)
		return RAFTBLK_COPY_DISK_SILENT;
	if (catching_up && (stalled || lost_log))
		return RAFTBLK_COPY_CATCHUP_TROUBLED;
	if (stalled)
		return RAFTBLK_COPY_STALLED;
	if (lost_log)
		return RAFTBLK_COPY_LOST_LOG;
	if (catching_up)
		return RAFTBLK_COPY_CATCHING_UP;
	if (f->troubles & RAFTBLK_TROUBLE_DEAF)
		return RAFTBLK_COPY_DEAF;
	if (f->troubles & RAFTBLK_TROUBLE_LATE)
		return votes ? RAFTBLK_COPY_LATE : RAFTBLK_COPY_LATE_LEARNER;
	if (f->troubles & RAFTBLK_TROUBLE_PAST_WITNESS && votes)
		return RAFTBLK_COPY_PAST_WITNESS;
	return RAFTBLK_COPY_GOOD;
}

enum raftblk_copy_state raftblk_copy_state(const struct raftblk_copy_facts *f)
{
	if (f->superseded)
		return RAFTBLK_COPY_SUPERSEDED;
	if (f->fault)
		return f->removed && !f->rescued ? RAFTBLK_COPY_STOPPED_LEFT : RAFTBLK_COPY_STOPPED;
	if (f->removed)
		return f->rescued ? RAFTBLK_COPY_LEFT_BEHIND : RAFTBLK_COPY_LEFT;
	return f->away ? RAFTBLK_COPY_AWAY : state_of_running(f);
}
