/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The rules of a pool's verdict.  Nothing here does I/O or makes a sentence: report.h puts the
 * findings into words, and tests/tend checks them against the truth of its model.
 */
#ifndef RAFTBLK_TOOL_JUDGE_H
#define RAFTBLK_TOOL_JUDGE_H

#include "../../../kernel/core/verdict/verdict.h"
#include "../local/pool.h"
#include "phrases.h"

/**
 * struct pool_facts - a pool, as this machine knows it
 * @pool: its root and the volumes in @pool->up have their cause, see status_complete()
 * @unread: why the catalog could not be read, as -errno; then it is empty
 * @tended: tend runs on this machine
 * @suspect_at_restart: see suspect_is_deferred()
 * @holder: the machine or client that keeps others from changing the catalog, or 0
 * @deviceless: the volumes that are attached here, but have no device
 */
struct pool_facts {
	const struct pool *pool;
	int unread;
	bool tended;
	bool suspect_at_restart;
	u32 holder;
	u32 nr_deviceless;
	char deviceless[SIGHT_COPIES][RAFTBLK_NAME_LEN];
};

#define CONDITION_ROW(name, words)	CONDITION_##name,
#define ADVICE_ROW(name, words)		ADVICE_##name,
enum pool_condition { POOL_CONDITIONS(CONDITION_ROW) };
enum pool_advice { POOL_ADVICE(ADVICE_ROW) };

/* Machines and clients, by their node ids */
struct ids {
	u32 nr;
	u32 id[POOL_MACHINES + POOL_USERS];
};

/* A condition or a piece of advice.  phrases.h shows which arguments each one has. */
struct clause {
	union {
		enum pool_condition condition;
		enum pool_advice advice;
	};
	struct ids on;
	u32 count;
	u64 amount;
};

struct clauses {
	u32 nr;
	struct clause clause[12];
};

#define for_each_clause(c, list) \
	for (const struct clause *c = (list)->clause; c < (list)->clause + (list)->nr; c++)

/**
 * struct finding - something that the user should know
 * @cause: it also gives the grade.  RAFTBLK_CAUSE_NONE if there is no haste
 * @machine, @volume: what it is about, if it is about one
 * @name: of the volume or logical volume, or NULL
 * @group: the group on this machine whose own verdict this is, or NULL
 * @good: the copies of @volume that vote, work and have all data
 * @alone_since: since when only one of them has the writes, in seconds since 1970; or 0
 * @stopped: the I/O of @volume waits, even if @cause is a fault of this machine
 * @redundant: it only repeats a finding about a machine, or is no news
 */
struct finding {
	const struct pool *pool;
	enum raftblk_cause cause;
	u32 machine;
	const struct pool_volume *volume;
	const char *name;
	const struct nl_volume *group;
	u32 good;
	u64 alone_since;
	bool stopped;
	bool redundant;
	struct clauses conditions;
	struct clauses advice;
};

/**
 * struct pool_verdict - the sum of all findings
 * @cause: that of the first finding of the highest grade
 * @stopped, @lacking: of the @volumes, those whose I/O waits, and the others that lack a copy
 * @alone: the volumes whose newest writes are on one machine only
 */
struct pool_verdict {
	enum raftblk_cause cause;
	u32 volumes;
	u32 stopped;
	u32 lacking;
	u32 alone;
};

/* What is known of a copy, from its leader, its machine and the root.  Voters come first. */
enum place_state {
	PLACE_GOOD,
	PLACE_BEHIND,
	PLACE_LEADERLESS,
	PLACE_ARRIVING,
	PLACE_WAITING,
	PLACE_ABSENT,
	PLACE_AWAY,		/* this and the rest do not work */
	PLACE_STOPPED,
	PLACE_REFUSED,
	PLACE_LOST,
	PLACE_BAD,
};

/* Call @found for each finding that is not redundant. */
typedef void finding_fn(const struct finding *f, void *arg);
struct pool_verdict judge_pool(const struct pool_facts *facts, finding_fn *found, void *arg);

struct finding judge_volume(const struct pool *pool, const struct pool_volume *v);
enum place_state judge_place(const struct sight *s, const struct pool_volume *v,
			     const struct place *p);

/* Is the thin volume with @uuid missing from the catalog? */
bool judge_is_stray(const struct pool_facts *facts, const u8 *uuid);

#endif /* RAFTBLK_TOOL_JUDGE_H */
