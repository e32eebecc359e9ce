/* SPDX-License-Identifier: GPL-2.0 */
/* Where the copies of the shards are, and where they should be.  Nothing here does I/O. */
#ifndef RAFTBLK_TOOL_PLAN_H
#define RAFTBLK_TOOL_PLAN_H

#include "../../kernel/core/format/meta.h"

/**
 * struct machine - a member of the root
 * @away: it does not answer, so its copies count as lost
 * @just_gone: it has not answered for a few seconds only
 * @drained: it is to give all its copies away
 */
struct machine {
	u32 id;
	bool away;
	bool just_gone;
	bool drained;
	char host[64];
};

/**
 * struct holder - a member of a shard
 * @id: its node id in the shard
 * @machine: the node id of its machine in the root
 * @replaces: the @id of the holder whose place it is about to take, or 0
 * @arrives: it has no vote yet
 * @leaves: it has a vote, which a change that is under way takes from it
 * @connected: this machine reaches it
 * @good, @catching_up: as the shard's leader has said, unless this machine's copy is down
 * @leads: as the shard's leader has said
 */
struct holder {
	u32 id;
	u32 machine;
	u32 replaces;
	bool arrives;
	bool leaves;
	bool connected;
	bool good;
	bool catching_up;
	bool leads;
};

/**
 * struct shard - the copies of a shard
 * @nr: 0 if nothing is known of it
 */
struct shard {
	u32 nr;
	struct holder holder[RAFTBLK_MAX_MEMBERS];
};

/**
 * struct placement - the machines and the shards of a volume
 * @owner: the machine that has the volume open for writing, or 0
 * @shard: 1 to @shards
 */
struct placement {
	u32 shards;
	u32 copies;
	u32 owner;
	u32 nr;
	struct machine machine[RAFTBLK_MAX_MEMBERS];
	struct shard shard[RAFTBLK_MAX_SHARDS + 1];
};

/* These return NULL if there is none. */
const struct machine *placement_machine(const struct placement *p, u32 id);
const struct holder *shard_holder_on(const struct shard *s, u32 machine);
const struct holder *shard_leader(const struct shard *s);

/* How many copies a machine has, in whatever state. */
u32 placement_count(const struct placement *p, u32 machine);

/* How many machines may get copies. */
u32 placement_takers(const struct placement *p);

/* Is the copy's machine away, or does the shard's leader say that the copy does not work? */
bool holder_is_lost(const struct placement *p, const struct shard *s, const struct holder *h);

/**
 * struct plan - where the copies should be
 * @on: for each shard, bit i: on placement.machine[i]
 */
struct plan {
	u32 on[RAFTBLK_MAX_SHARDS + 1];
};

/**
 * plan_make() - find the best placement
 *
 * In this order: the machines' shares differ by one at most; no machine gets a shard whose copy has
 * failed there; as few copies as possible move; shards share their sets of machines.
 *
 * Any step towards the plan leaves the plan as it is.  So the machines need no agreement: each one
 * makes the plan for itself and takes its own steps, in any order or at the same time.  There is
 * one exception: a failure is forgotten when its copy is replaced, and then the plan may change.
 */
void plan_make(const struct placement *p, struct plan *plan);

/* The most urgent first. */
enum step_kind {
	STEP_RESUME,	/* this machine has begun to take the shard */
	STEP_DROP,	/* remove a holder that is in the way, or one too many */
	STEP_REPAIR,	/* take a shard that lacks a copy */
	STEP_MOVE,	/* take the copy of another machine */
	STEP_KINDS
};

/**
 * struct step - what a machine has to do next about a shard
 * @other: the holder to drop or to replace; all zeros if there is none
 */
struct step {
	enum step_kind kind;
	u32 shard;
	struct holder other;
};

/* Has @machine something to do about @shard?  Then describe it in @step. */
bool plan_step(const struct placement *p, const struct plan *plan, u32 machine, u32 shard,
	       struct step *step);

/* The same for all shards, the most urgent first.  @steps: one for each shard.  Return how many. */
u32 plan_steps(const struct placement *p, const struct plan *plan, u32 machine, struct step *steps);

/*
 * Could @machine make a copy that @shard lacks, and that nobody has begun?  Then describe that in
 * @step.  The machine that the plan names may lack room, which no other machine can see.
 */
bool plan_stand_in(const struct placement *p, u32 machine, u32 shard, struct step *step);

/* Choose who should lead each shard.  The owner keeps its own; the others lead about as many. */
void plan_leaders(const struct placement *p, const struct holder *leader[RAFTBLK_MAX_SHARDS + 1]);

#endif /* RAFTBLK_TOOL_PLAN_H */
