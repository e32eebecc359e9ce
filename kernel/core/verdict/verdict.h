/* SPDX-License-Identifier: GPL-2.0 */
/*
 * How well is a volume, and how many of its members may fail?
 *
 * There is one verdict, and it goes by what gets done, not by who answers.  The module gathers the
 * facts, see raftblk_replica_facts().  The tool gets them over netlink and judges them with this
 * code.  So does the simulator, which then kills a member to see whether the verdict was true.
 *
 * A fact that is not known, as with an older module, is 0, and counts as good.
 */
#ifndef RAFTBLK_VERDICT_H
#define RAFTBLK_VERDICT_H

#include "copy.h"

/* Times, in election times */
#define RAFTBLK_STALL_TIMES	5	/* nothing is done for this long: that is a stall */
#define RAFTBLK_LATE_TIMES	10	/* a voter that lacks an entry this old is late */
#define RAFTBLK_ELECTING_TIMES	15	/* an election that takes this long is in trouble */
#define RAFTBLK_DEAD_END_TIMES	40	/* longer than raft_is_aside() can last */

/* With this many lost leaders in a short time, leaders keep changing. */
#define RAFTBLK_RESTLESS	4

/**
 * struct raftblk_facts - a volume, as one member knows it
 * @election_ms: the election time
 * @own: the state of this member, by the facts that only its machine knows
 * @fenced: programs on this machine get errors
 * @quorum: there is a leader, and a majority answers it
 * @far_leader: without @quorum: the leader that another voter hears, or 0.  I/O goes around the cut
 * @waits_for_data: see raft_waits_for_data()
 * @electing_ms: without @quorum: for how long, but at most since a member came back
 * @leaders_lost: how many leaders were replaced lately without having handed over
 * @lost_blocks: blocks are missing on this member
 * @differ: verify has found blocks that differ, and has not repaired them
 * @no_service: a service follows the volume, and runs nowhere.  Only the tool knows this
 */
struct raftblk_facts {
	u32 election_ms;
	enum raftblk_copy_state own;
	bool fenced;
	bool quorum;
	u32 far_leader;
	bool waits_for_data;
	u64 electing_ms;
	u32 leaders_lost;
	bool lost_blocks;
	bool differ;
	bool no_service;
	u32 nr;
	struct raftblk_copy_facts member[RAFTBLK_MAX_MEMBERS];
};

/* In the order of urgency.  The man page explains them. */
enum raftblk_grade {
	RAFTBLK_GRADE_OK,
	RAFTBLK_GRADE_CATCHING_UP,
	RAFTBLK_GRADE_DEGRADED,
	RAFTBLK_GRADE_ELECTING,
	RAFTBLK_GRADE_STOPPED,
	RAFTBLK_GRADE_FAULT,
};

/*
 * Name, word in JSON, and grade.  Of those that apply, the first is the cause.
 * Documentation/verdict.md explains them.  FEW_COPIES is about shards, see group.h, and about
 * pools.  Only the tool's pool/status/judge.h finds NO_DEVICE, and THIN_POOL_FULL to NO_CATALOG.
 */
#define RAFTBLK_CAUSES(X) \
	X(FAILED,		"failed",		FAULT) \
	X(REMOVED,		"removed",		FAULT) \
	X(SUPERSEDED,		"superseded",		FAULT) \
	X(FENCED,		"fenced",		FAULT) \
	X(DISK_HANGS,		"disk-hangs",		FAULT) \
	X(NO_DEVICE,		"no-device",		FAULT) \
	X(NO_COPY,		"no-copy",		STOPPED) \
	X(DATA_MISSING,		"data-missing",		STOPPED) \
	X(TOO_FEW_COMPLETE,	"too-few-complete",	STOPPED) \
	X(TOO_FEW_STORE,	"too-few-store",	STOPPED) \
	X(IO_WAITS,		"io-waits",		STOPPED) \
	X(NO_MAJORITY,		"no-majority",		STOPPED) \
	X(NOBODY_CAN_LEAD,	"nobody-can-lead",	STOPPED) \
	X(NO_LEADER,		"no-leader",		STOPPED) \
	X(ELECTING,		"electing",		ELECTING) \
	X(NO_SERVICE,		"no-service",		DEGRADED) \
	X(ALONE,		"alone",		DEGRADED) \
	X(AWAY,			"away",			DEGRADED) \
	X(FEW_COPIES,		"few-copies",		DEGRADED) \
	X(STALLED,		"stalled",		DEGRADED) \
	X(CATCHUP_STALLED,	"catchup-stalled",	DEGRADED) \
	X(CUT,			"cut",			DEGRADED) \
	X(LOST_LOG,		"lost-log",		DEGRADED) \
	X(RESTLESS,		"restless",		DEGRADED) \
	X(LOST_BLOCKS,		"lost-blocks",		DEGRADED) \
	X(DIFFER,		"differ",		DEGRADED) \
	X(THIN_POOL_FULL,	"thin-pool-full",	DEGRADED) \
	X(THIN_POOL_BROKEN,	"thin-pool-broken",	DEGRADED) \
	X(NO_TEND,		"no-tend",		DEGRADED) \
	X(DAMAGED_RECORD,	"damaged-record",	DEGRADED) \
	X(NO_CATALOG,		"no-catalog",		DEGRADED) \
	X(CATCHING_UP,		"catching-up",		CATCHING_UP) \
	X(NONE,			"none",			OK)

#define RAFTBLK_CAUSE_ROW(name, word, grade)	RAFTBLK_CAUSE_##name,

enum raftblk_cause {
	RAFTBLK_CAUSES(RAFTBLK_CAUSE_ROW)
};

/**
 * struct raftblk_verdict - how well a volume is
 * @spare: any @spare members may fail, and the others go on; 0 while I/O waits
 * @sound: bit i: member i is among those on which @spare relies
 */
struct raftblk_verdict {
	enum raftblk_grade grade;
	enum raftblk_cause cause;
	u32 spare;
	u32 sound;
};

void raftblk_judge(const struct raftblk_facts *f, struct raftblk_verdict *v);
enum raftblk_grade raftblk_cause_grade(enum raftblk_cause cause);

/* Sets of members.  Bit i stands for member i. */

u32 raftblk_facts_all(const struct raftblk_facts *f);

u32 raftblk_facts_self(const struct raftblk_facts *f);
/* Those that have one of these RAFTBLK_MEMBER_* @flags. */
u32 raftblk_facts_flagged(const struct raftblk_facts *f, u32 flags);

u32 raftblk_facts_answering(const struct raftblk_facts *f);

/* Those that answer, and have one of these @troubles. */
u32 raftblk_facts_troubled(const struct raftblk_facts *f, u32 troubles);

/* Those that answer, and need not copy blocks from others. */
u32 raftblk_facts_complete(const struct raftblk_facts *f);

/* Those that count: they are complete, store what they get, and could take over. */
u32 raftblk_facts_fit(const struct raftblk_facts *f);

/* If member @i is a voter that answers: the other such voters that it does not hear. */
u32 raftblk_facts_unheard(const struct raftblk_facts *f, u32 i);

/*
 * How many of the members @here may fail, so that a majority is left?  Negative: they are none.
 * Members in @without count as if they had no vote.
 */
int raftblk_facts_margin(const struct raftblk_facts *f, u32 here, u32 without);

/* The same, but a voter with data has to be left as well. */
int raftblk_facts_spare(const struct raftblk_facts *f, u32 here, u32 without);

#endif /* RAFTBLK_VERDICT_H */
