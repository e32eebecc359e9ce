/* SPDX-License-Identifier: GPL-2.0 */
/* The verdict on any kind of volume.  It is only as well as the worst of its groups. */
#ifndef RAFTBLK_VERDICT_VOLUME_H
#define RAFTBLK_VERDICT_VOLUME_H

#include "group.h"

/* What a machine knows from outside.  @group: by shard; only a @client needs the root's */
struct raftblk_outside_facts {
	bool client;
	u32 shards;
	struct raftblk_group_facts group[1 + RAFTBLK_MAX_SHARDS];
};

/**
 * struct raftblk_survival - which failures of machines a volume survives
 * @spare: any @spare machines may fail; -1: I/O waits already
 * @needed: the machines of which each one alone stops the volume
 * @sets: in how many ways @spare + 1 machines can fail
 * @survived: how many of these the volume survives
 */
struct raftblk_survival {
	int spare;
	u32 needed, sets, survived;
};

/**
 * struct raftblk_volume_verdict - how well a volume is
 * @whole, @root: with its shards, and without them
 * @away: the machines that do not answer
 * @survival: only with shards, or on a client
 */
struct raftblk_volume_verdict {
	struct raftblk_verdict whole, root;
	u32 shards, away;
	struct raftblk_survival survival;
	struct raftblk_group_verdict group[1 + RAFTBLK_MAX_SHARDS];
};

void raftblk_judge_volume(const struct raftblk_facts *f, const struct raftblk_outside_facts *o,
			  struct raftblk_volume_verdict *v);

/* Would a writer, or the holder of a lock, have to wait if this member went down? */
bool raftblk_verdict_needs_self(const struct raftblk_facts *f,
				const struct raftblk_volume_verdict *v, bool writer, bool lock);

/* Is it certain that the volume goes on without this member, whether it is in use or not? */
bool raftblk_verdict_spares_self(const struct raftblk_facts *f,
				 const struct raftblk_volume_verdict *v);

#endif /* RAFTBLK_VERDICT_VOLUME_H */
