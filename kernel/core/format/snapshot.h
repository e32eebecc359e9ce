/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Snapshots of a member's disk: which of them count, and how they found a new group.  This is for
 * the tool and the simulator.  The module only pauses, see replica/admin/pause.c.
 */
#ifndef RAFTBLK_SNAPSHOT_H
#define RAFTBLK_SNAPSHOT_H

#include "writers.h"

/**
 * struct raftblk_config_trail - the configuration in force, while a log is read
 * @newest: begins as that of the checkpoint.  It has no members if it was not valid
 * @before: comes back if @newest is cut.  That is enough, because only one can be uncommitted
 */
struct raftblk_config_trail {
	struct raftblk_config newest;
	struct raftblk_config before;
};

/* A config_fn for raftblk_log_recover(). */
void raftblk_config_trail_note(void *trail, u64 index, const void *payload);

/**
 * struct raftblk_snapshot_facts - what was read from a copy of a member's disk
 * @last: the last entry of its log
 * @proof: what recovery has found to be lost
 * @config: the configuration in force after @last
 * @node_id: of the member
 */
struct raftblk_snapshot_facts {
	struct raftblk_point last;
	const struct raftblk_ckpt *ckpt;
	struct raftblk_point proof;
	const struct raftblk_config *config;
	u32 node_id;
};

/* Has the copy the whole volume as of the committed entry @end, and can it found a clone? */
bool raftblk_snapshot_counts(const struct raftblk_snapshot_facts *f, struct raftblk_point end);

/**
 * raftblk_ckpt_founder() - make the checkpoint of a copy that counts that of a new group
 * @c: @f->ckpt, or a copy of it
 * @machine: the @nr machines whose copies found the group
 *
 * All founders get the same configuration, with the index of their last entry.  So older ones in
 * the log do not count.  Terms and votes stay, and may differ as after a power cut: each founder
 * stands only in a later term than that of its last entry, and all have the same log.
 *
 * A founder must begin only once.  If it began again from the snapshot, it would forget its votes.
 *
 * Return: 0, or -EINVAL if the machines are not those of different voters, with this one among
 * them.  Then @c is as it was.
 */
int raftblk_ckpt_founder(struct raftblk_ckpt *c, const struct raftblk_snapshot_facts *f,
			 const u32 *machine, u32 nr);

/*
 * Return the next entry on the way to an empty table.  It depends only on @t, which has a row.  So
 * founders append the same entries, and one whose log is full only lags behind.
 */
struct raftblk_entry raftblk_forget_entry(const struct raftblk_writers *t);

#endif /* RAFTBLK_SNAPSHOT_H */
