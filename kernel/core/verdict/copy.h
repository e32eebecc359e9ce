/* SPDX-License-Identifier: GPL-2.0 */
/*
 * How is a copy?  One rule answers that for plain volumes, clients, shards and pools.
 *
 * raftblk_copy_state() gives the state from the facts.  raftblk_copy_is() answers questions about
 * a state, from the table in copy.c.  The module gathers the facts in replica/admin/trouble.c, and
 * the tool in module/observe.c.
 */
#ifndef RAFTBLK_VERDICT_COPY_H
#define RAFTBLK_VERDICT_COPY_H

#include "../../uapi/raftblk.h"
#include "../../uapi/raftblk_disk.h"
#include "../base/port.h"

/**
 * struct raftblk_copy_facts - what is known of a member.  An unknown fact is 0, and counts as good
 * @flags: RAFTBLK_MEMBER_*
 * @self: it is the member that knows these facts
 * @away: it does not answer
 * @incomplete: it is catching up
 * @troubles: enum raftblk_trouble
 * @unheard: bit i: it hears nothing from member i
 * @fault: it has stopped after an error.  Only its own machine knows this and the rest
 * @removed: it has heard that its group has removed it
 * @superseded: the same member was started later on another machine
 * @disk_silent: its disk has not answered for seconds
 * @rescued: its group was rescued without it
 */
struct raftblk_copy_facts {
	u32 flags;
	bool self;
	bool away;
	bool incomplete;
	u32 troubles;
	u32 unheard;
	bool fault, removed, superseded, disk_silent, rescued;
};

/* The table in copy.c explains them.  Of those that apply, the last one is the state. */
enum raftblk_copy_state {
	RAFTBLK_COPY_GOOD,
	RAFTBLK_COPY_PAST_WITNESS,
	RAFTBLK_COPY_LATE_LEARNER,
	RAFTBLK_COPY_LATE,
	RAFTBLK_COPY_DEAF,
	RAFTBLK_COPY_CATCHING_UP,
	RAFTBLK_COPY_LOST_LOG,
	RAFTBLK_COPY_STALLED,
	RAFTBLK_COPY_CATCHUP_TROUBLED,
	RAFTBLK_COPY_DISK_SILENT,
	RAFTBLK_COPY_AWAY,
	RAFTBLK_COPY_LEFT,
	RAFTBLK_COPY_LEFT_BEHIND,
	RAFTBLK_COPY_STOPPED,
	RAFTBLK_COPY_STOPPED_LEFT,
	RAFTBLK_COPY_SUPERSEDED,
	RAFTBLK_COPY_STATES
};

/**
 * enum raftblk_copy_question - what callers ask about a state
 * @RAFTBLK_IS_RUNNING: it takes part in its group, however badly
 * @RAFTBLK_IS_COMPLETE: it need not copy blocks from others
 * @RAFTBLK_IS_COUNTED: it counts for a majority, if it votes: I/O would not wait for it
 * @RAFTBLK_IS_READABLE: its disk may be read in place of the volume, as for a backup
 * @RAFTBLK_IS_FAILING: it may be replaced if this lasts.  A pool waits for replace-after
 * @RAFTBLK_IS_LOST: it may be replaced at once, as 'balance' does with a shard's copy
 * @RAFTBLK_IS_FAILED: an error has stopped it
 * @RAFTBLK_IS_REMOVED: it has heard that it is no member any more
 * @RAFTBLK_IS_FREEABLE: it may be freed
 */
enum raftblk_copy_question {
	RAFTBLK_IS_RUNNING,
	RAFTBLK_IS_COMPLETE,
	RAFTBLK_IS_COUNTED,
	RAFTBLK_IS_READABLE,
	RAFTBLK_IS_FAILING,
	RAFTBLK_IS_LOST,
	RAFTBLK_IS_FAILED,
	RAFTBLK_IS_REMOVED,
	RAFTBLK_IS_FREEABLE,
};

enum raftblk_copy_state raftblk_copy_state(const struct raftblk_copy_facts *f);
bool raftblk_copy_is(enum raftblk_copy_state state, enum raftblk_copy_question question);

#endif /* RAFTBLK_VERDICT_COPY_H */
