/* SPDX-License-Identifier: GPL-2.0 */
/* What a member knows about the state of all members, for users. */
#ifndef RAFTBLK_HEALTH_H
#define RAFTBLK_HEALTH_H

#include "../../msg/wire_health.h"
#include "../../verdict/verdict.h"
#include "../sync/catchup.h"

/**
 * struct raftblk_watch - something that has to get on
 * @busy, @done: whether it had work at the last look, and how far it was
 * @moved_at: when it last got further, or had no work
 */
struct raftblk_watch {
	bool busy;
	u64 done;
	u64 moved_at;
};

/* The member that commits alone, or 0, and since when, in seconds since 1970. */
struct raftblk_alone {
	u32 id;
	u32 since;
};

/**
 * struct raftblk_member_health - what is known of one member, this one included
 * @id: its node id; 0: the struct is free
 * @heard_at: when its last message arrived here or, before the first one, when it was added
 * @met: it has answered at least once.  Before that, users are not told that it is away
 * @away: it does not answer
 * @since: since when it is away or, if it is not, since when it answers
 * @told_at: when its absence began, if users were told that it is away; else 0
 * @incomplete: it is catching up
 * @rests: it is a witness that gets no entries
 * @lag_known, @lag, @lag_ms: see struct raftblk_wire_health
 * @progress: progress of its catch-up, by its last report
 * @seen, @said: enum raftblk_trouble: what the leader sees, and what the member itself says
 * @said_at: when its last report about itself arrived; 0: that is long ago
 * @reports: such reports reach the leader.  Modules of release 0.1 send none
 * @report: whether they reach this member
 * @unheard: the members that it does not hear, see raftblk_health_bit()
 * @follows: by its last report, it hears this leader, and could read for others; or 0
 * @alone: by its last report, its configuration has this
 * @match: leader: how far it had stored the log at the last look; 0: not known
 * @stored_at: when it last stored an entry, or lacked none
 */
struct raftblk_member_health {
	u32 id;
	u64 heard_at;
	bool met;
	bool away;
	u64 since;
	u64 told_at;
	bool incomplete;
	bool rests;
	bool lag_known;
	u64 lag;
	u64 lag_ms;
	struct raftblk_catchup_progress progress;
	u32 seen;
	u32 said;
	u64 said_at;
	bool reports;
	struct raftblk_watch report;
	u32 unheard;
	u32 follows;
	struct raftblk_alone alone;
	u64 match;
	u64 stored_at;
};

/**
 * struct raftblk_health - who answers, and who is catching up
 * @looked_at, @look_at: when it was last checked who answers, and when to check next
 * @tell_at: when to send HEALTH again although nothing has changed
 * @majority_at: when a majority last answered
 * @lost_at: when the majority was lost, if users were told of that; else 0
 * @clock: add this to the time of an event to get the time by the machine's clock
 * @heard_at: @majority_at by the machine's clock, for checkpoints; 0: no majority since the start
 * @leader: the last known leader
 * @lead, @writes, @reads: while this node is the owner: whether it leads, and requests complete
 * @catchup: whether this member's catch-up gets on
 * @elected_at: when the last leaders were elected that replaced a lost one, newest first
 * @counted_term: term of the newest of them
 * @body: body of the HEALTH message being sent
 */
struct raftblk_health {
	u64 looked_at;
	u64 look_at;
	u64 tell_at;
	u64 majority_at;
	u64 lost_at;
	u64 clock;
	u64 heard_at;
	u32 leader;
	struct raftblk_watch lead, writes, reads, catchup;
	u64 elected_at[RAFTBLK_RESTLESS];
	u64 counted_term;
	struct raftblk_member_health member[RAFTBLK_MAX_MEMBERS];
	struct raftblk_wire_health body[RAFTBLK_MAX_MEMBERS];
};

#endif /* RAFTBLK_HEALTH_H */
