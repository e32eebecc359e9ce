/* SPDX-License-Identifier: GPL-2.0 */
/* What a member knows about the state of all members, for users. */
#ifndef RAFTBLK_HEALTH_H
#define RAFTBLK_HEALTH_H

#include "../../msg/wire_health.h"
#include "../sync/catchup.h"

/**
 * struct raftblk_member_health - what is known of one member, this one included
 * @id: its node id; 0: the struct is free
 * @heard_at: when its last message arrived here or, before the first one, when it was added
 * @met: it has answered at least once.  Before that, users are not told that it is away
 * @away: it does not answer
 * @since: since when it is away or, if it is not, since when it answers
 * @told_at: when its absence began, if users were told that it is away; else 0
 * @incomplete: it is catching up
 * @lag_known, @lag, @lag_ms: see struct raftblk_wire_health
 * @progress: progress of its catch-up, by its last report
 */
struct raftblk_member_health {
	u32 id;
	u64 heard_at;
	bool met;
	bool away;
	u64 since;
	u64 told_at;
	bool incomplete;
	bool lag_known;
	u64 lag;
	u64 lag_ms;
	struct raftblk_catchup_progress progress;
};

/**
 * struct raftblk_health - who answers, and who is catching up
 * @look_at: when to check next who answers
 * @tell_at: when to send HEALTH again although nothing has changed
 * @majority_at: when a majority last answered
 * @lost_at: when the majority was lost, if users were told of that; else 0
 * @clock: add this to the time of an event to get the time by the machine's clock
 * @heard_at: @majority_at by the machine's clock, for checkpoints; 0: no majority since the start
 * @leader: the last known leader
 * @body: body of the HEALTH message being sent
 */
struct raftblk_health {
	u64 look_at;
	u64 tell_at;
	u64 majority_at;
	u64 lost_at;
	u64 clock;
	u64 heard_at;
	u32 leader;
	struct raftblk_member_health member[RAFTBLK_MAX_MEMBERS];
	struct raftblk_wire_health body[RAFTBLK_MAX_MEMBERS];
};

#endif /* RAFTBLK_HEALTH_H */
