/* SPDX-License-Identifier: GPL-2.0 */
/* The state of the parts in this folder.  The words are explained in replica.h. */
#ifndef RAFTBLK_REPLICA_PARTS_H
#define RAFTBLK_REPLICA_PARTS_H

#include "../msg/wire.h"
#include "admin/parts.h"
#include "apply/parts.h"
#include "common/parts.h"
#include "io/parts.h"
#include "sync/parts.h"

/**
 * struct raftblk_idle - which functions need not be called before the next event
 * @work, @poll: bit i is set if function i in the table of that name has returned false
 * @ready: argument of the last call of raftblk_replica_next().  When the argument changes, all
 *	functions are called again
 */
struct raftblk_idle {
	u32 work;
	u32 poll;
	u32 ready;
};

/**
 * struct raftblk_save - checkpoints on their way to disk
 * @ckpt: the checkpoint that is being written
 * @slots: how many of the two checkpoint slots on disk have @ckpt already
 * @urgent: nothing else may be written or sent before the next checkpoint is durable, because this
 *	member has just started, or has heard from others that it has lost entries
 * @begun_at: when the last checkpoint or flush began or, if later, last covered all entries
 * @probing, @probed: the last entry that its flush covers, and the same for one that has ended
 * @map_next: the next block of the version map to check for changes that have to be written
 * @map_writing: number of map blocks that are being written
 */
struct raftblk_save {
	struct raftblk_ckpt ckpt;
	enum {
		RAFTBLK_CKPT_IDLE,
		RAFTBLK_CKPT_PROBING,	/* a flush without a checkpoint */
		RAFTBLK_CKPT_MAPPING,
		RAFTBLK_CKPT_FLUSHING,
		RAFTBLK_CKPT_WANT_WRITE,
		RAFTBLK_CKPT_WRITING,
		RAFTBLK_CKPT_COPYING,	/* it has ended, but the place map lacks a copy */
	} state;
	u32 slots;
	bool urgent;
	u64 begun_at;
	u64 probing;
	u64 probed;
	u32 map_next;
	u32 map_writing;
};

/**
 * struct raftblk_voting - votes on their way to disk
 * @generation: generation of the newest write to a vote slot
 * @written: number of the vote that was last written (raft.vote_wanted counts the votes)
 * @writing: number of the vote that is being written, 0: none; @writing_term: its term
 * @durable_term: a restart would find this term, or a later one
 * @last: what the newest write had
 */
struct raftblk_voting {
	u64 generation;
	u64 written;
	u64 writing;
	u64 writing_term;
	u64 durable_term;
	struct raftblk_vote last;
};

#define RAFTBLK_SCRUB_BLOCKS	4	/* blocks that are read at a time */

/**
 * struct raftblk_scrub - checking the metadata on the disk, while RAFTBLK_WISH_SCRUB is set
 * @part, @start: the area that is being checked, and the sector at which it begins
 * @at: its next block
 * @left: this many blocks from there on are checked before a checkpoint may begin
 * @singly: they could not be read together
 * @is_bad: block @at has to be written again
 * @busy: an action is in progress
 * @generation: that of the checkpoint when the last blocks were checked
 * @count: since the start of this member
 * @places: work space
 */
struct raftblk_scrub {
	u32 part;
	u64 start;
	u64 at;
	u32 left;
	bool singly;
	bool is_bad;
	bool busy;
	u64 generation;
	struct raftblk_scrub_count count;
	struct raftblk_disk_places places;
};

/**
 * struct raftblk_told - values at the last check, to notice changes
 * @lead_since: when this member began to lead (raft_leads())
 *
 * The fields from @role on come from struct raft.
 */
struct raftblk_told {
	u64 lead_since;
	enum raft_role role;
	u32 leader;
	u64 term;
	bool leads;
	bool behind;
	u32 olders;
	bool waits;
};

/**
 * struct raftblk_scratch - work space for all parts, too large for the stack
 * @config: a configuration that is received, or that will be proposed
 * @body: body of the last message that was made, or sections that will be proposed
 */
struct raftblk_scratch {
	struct raftblk_config config;
	union {
		struct raftblk_wire_boundary_sections boundary;
		__le64 listed[RAFTBLK_LIST_MAX];
		struct raftblk_wire_blocks blocks[RAFTBLK_LIST_MAX];
		struct raftblk_wire_fetch fetch;
		struct raftblk_wire_data data;
		struct raftblk_wire_got got;
		__le64 sections[RAFTBLK_SECTIONS_ENTRY_BYTES / sizeof(__le64)];
		struct raftblk_disk_view view;
		struct raftblk_wire_progress progress;
	} body;
};

#endif /* RAFTBLK_REPLICA_PARTS_H */
