/* SPDX-License-Identifier: GPL-2.0 */
/* Reading the only copy that is left, and making it the member of a new volume. */
#ifndef RAFTBLK_TOOL_RESCUE_H
#define RAFTBLK_TOOL_RESCUE_H

#include <stdio.h>

#include "../../kernel/core/format/meta.h"
#include "device.h"

/**
 * struct find - a member's disk, as it was found
 * @path: the disk that a snapshot was made of
 * @last, @term: the newest entry in its log
 * @sectors: the size of its volume, or shard, after that entry
 * @end: position at which its log ends
 * @proof: 0, or entries up to this one were on this disk or were promised, and are lost
 * @new_log: the log device is lost, and the new volume gets this one; else NULL
 * @log: the log device that it has, or ""
 * @log_snapshot: a snapshot of that, to be used instead; else NULL
 * @joined: the log has a configuration that the checkpoint does not have yet
 * @newest: the newest one of these
 * @config: the configuration that is in force after @last
 * @in_part: set by the caller: go on if the votes are lost, or the place map lacks data
 * @data_only: set by the caller: the member will not start again, so it needs no sections
 * @repaired: set by the caller: a repair of its thin pool may have dropped blocks
 * @lacks_vote: both votes are lost, and @vote is made up
 * @remains, @map_damage: NULL, or what remains of the place map, and what is wrong with it
 */
struct find {
	const char *path;
	struct raftblk_super super;
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	u64 last;
	u64 term;
	u64 sectors;
	u64 end;
	struct raftblk_point proof;
	const char *new_log;
	char log[RAFTBLK_PATH_LEN];
	const char *log_snapshot;
	bool joined;
	struct raftblk_config newest;
	struct raftblk_config config;
	bool in_part;
	bool data_only;
	bool repaired;
	bool lacks_vote;
	struct remains *remains;
	const char *map_damage;
};

/* Free what @f holds, and erase its keys.  __find_release does so at the end of the scope. */
void find_release(struct find *f);
#define __find_release	__attribute__((cleanup(find_release)))

/* Is the data that of no single moment? */
static inline bool find_is_mixture(const struct find *f)
{
	return f->proof.index || (f->ckpt.flags & RAFTBLK_CKPT_F_INCOMPLETE);
}

/* Does damaged metadata keep this member from starting? */
static inline bool find_is_damaged(const struct find *f)
{
	return f->lacks_vote || f->remains;
}

/* The newest list of members on the disk */
static inline const struct raftblk_config *find_members(const struct find *f)
{
	return f->joined ? &f->newest : &f->ckpt.applied.config;
}

/* May that damage have cost data? */
bool find_has_cost(const struct find *f);

/* List what it has cost, as items under a heading. */
void find_list_damage(const struct find *f, FILE *out);

/* Refuse, and name --force, if it has cost anything.  Return EXIT_OK or an exit code. */
int find_refuse_damage(const struct device *dev, const struct find *f);

/* Refuse the root of a pool, or a copy in one, and say what to do @instead.  Return as above. */
int find_refuse_pooled(const struct device *dev, const struct find *f, const char *instead);

/* Is this member a majority by itself? */
bool find_needs_nobody(const struct find *f);

/* Which other member is known to have had the newest entry?  NULL: none had a newer one. */
const struct raftblk_promise *find_who_had_more(const struct find *f);

/* Fill in @f, and open the log device.  Return EXIT_OK or an exit code. */
int read_disk(struct device *dev, bool write, struct find *f);

/* Give the disk another UUID and key, and no other member.  Return EXIT_OK or an exit code. */
int make_new(const struct device *dev, struct find *f);

/* The same with a given @uuid.  @machine: for a copy with a root, that root's node id; else 0 */
int make_new_as(const struct device *dev, struct find *f, const u8 *uuid, u32 machine);

/* After that: ring_forget_writers(), with a message.  Return an exit code. */
int find_forget_writers(const struct device *dev, const struct find *f, u64 *epoch);

/* Does this snapshot of a copy in a pool count for the pause that ended its log with @end? */
bool find_ends_at(const struct find *f, struct raftblk_point end);

/*
 * Make a writable copy of such a snapshot a founder of the clone @uuid.  @machine: the @nr machines
 * of all founders, in any order.  The caller has set f->super.name, .copies and .listen.
 *
 * The clone inherits no owner, fence or notice, unless the logs of most founders are full.
 * Return EXIT_OK or an exit code.
 */
int make_founder(const struct device *dev, struct find *f, const u8 *uuid, const u32 *machine,
		 u32 nr);

#define SUSPECT_FLAW	"it is suspect, and may have holes or wrong data"

static inline bool find_is_suspect(const struct find *f)
{
	return f->repaired || f->super.compat & RAFTBLK_SUSPECT;
}

/* As far as the copy knows: has it been removed, or has it never caught up? */
bool find_was_removed(const struct find *f);
bool find_was_arriving(const struct find *f);

static inline bool find_has_vote(const struct find *f)
{
	return !find_was_removed(f) && !find_was_arriving(f);
}

#endif /* RAFTBLK_TOOL_RESCUE_H */
