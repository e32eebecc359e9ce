/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Verify checks whether all members have the same data, and repairs differences.  See "Verify" in
 * Documentation/internals/repair.md.
 */
#ifndef RAFTBLK_VERIFY_H
#define RAFTBLK_VERIFY_H

#include "../../msg/msg.h"
#include "../../format/vmap.h"
#include "../../msg/wire_catchup.h"

#define RAFTBLK_VERIFY_FINDINGS	64	/* findings that are kept */
#define RAFTBLK_VERIFY_MEND_MAX	16	/* if more blocks differ, none are repaired by majority */

enum raftblk_verify_state {
	RAFTBLK_VERIFY_OFF,
	RAFTBLK_VERIFY_NEXT,		/* send the next request, not before verify.at */
	RAFTBLK_VERIFY_ASKED,		/* wait for hashes until verify.until */
	RAFTBLK_VERIFY_MENDING,		/* members fetch their wrong blocks, until verify.until */
};

enum raftblk_verify_round {
	RAFTBLK_VERIFY_FIRST,
	RAFTBLK_VERIFY_CONFIRM,		/* do the blocks still differ? */
	RAFTBLK_VERIFY_MENDED,		/* are the repaired blocks equal now? */
};

/**
 * struct raftblk_verify_finding - blocks in which one member differs from the others
 * @node: node id of the member; 0: there is no majority
 * @sector, @nsect: where in the volume
 * @mended: they were compared again and are equal now
 */
struct raftblk_verify_finding {
	u32 node;
	u32 nsect;
	u64 sector;
	bool mended;
};

/* Blocks of metadata that scrubbing has found bad, and how many of them it could write again. */
struct raftblk_scrub_count {
	u64 damaged;
	u64 mended;
};

/**
 * struct raftblk_verify - a comparison of all members, on the leader
 * @state, @at, @until: what verify does now, and the times for it; see enum raftblk_verify_state
 * @repair: repair by majority if there are only a few wrong blocks
 * @rewrite: compare only the leader and the member with this node id, and rewrite its wrong blocks
 *	with the leader's data; 0: compare all members
 * @mending: everything was compared, and the wrong blocks are being repaired
 * @status: result of the last run: 0, -ECANCELED, -EREMOTE (this member no longer led), or -EIO or
 *	-ESHUTDOWN (this member has stopped).  Valid if @state is OFF
 * @chunk: the chunk being compared; all chunks below it are done
 * @nsect: length of this chunk as of entry @index; a later entry may make the last chunk longer
 * @round, @tries: round of comparing this chunk, and how often the round has failed
 * @mends: how often a repair of this chunk was tried
 * @ctx: number of the present request, which the answers repeat
 * @index: members hash the chunk as it is after this entry
 * @config_gen: generation of the configuration whose members take part
 * @members: bit i: member i of that configuration takes part
 * @asked: bit i: member i was asked
 * @answered: bit i: member i has answered, or is not asked because it has nothing to repair
 * @unsaved: bit i: member i was asked to repair blocks, and has not said that they are durable
 * @hash: hash[i]: the hashes in the answer of member i
 * @bad: bad[i]: blocks of member i that were wrong in every round so far
 * @none: blocks for which there was no majority in any round so far
 * @body: body of the last MEND message
 *
 * For users, since the last run began:
 * @ended_at: when it ended
 * @differ, @mended: number of blocks that differed, and how many of them were equal after a repair
 * @skipped: chunks that were too busy or unreadable
 * @left_out: chunks that were compared without a member that was away or catching up
 * @scrubbed: rep->scrub.count when it began
 * @finding: the first findings, @nr_findings of them
 */
struct raftblk_verify {
	enum raftblk_verify_state state;
	bool repair;
	bool mending;
	u32 rewrite;
	int status;
	u64 chunk;
	u32 nsect;
	enum raftblk_verify_round round;
	u32 tries;
	u32 mends;
	u64 ctx;
	u64 index;
	u64 at;
	u64 until;
	u32 config_gen;
	u32 members;
	u32 asked;
	u32 answered;
	u32 unsaved;
	u64 hash[RAFTBLK_MAX_MEMBERS][RAFTBLK_CHUNK_BLOCKS];
	u64 bad[RAFTBLK_MAX_MEMBERS];
	u64 none;

	u64 ended_at;
	u64 differ;
	u64 mended;
	u64 skipped;
	u64 left_out;
	struct raftblk_scrub_count scrubbed;
	u32 nr_findings;
	struct raftblk_verify_finding finding[RAFTBLK_VERIFY_FINDINGS];
	struct raftblk_wire_mend body;
};

/**
 * struct raftblk_verify_progress - progress of verify, for users
 * @running: verify is running on this member
 * @done, @total: in chunks of @chunk_sectors
 */
struct raftblk_verify_progress {
	bool running;
	u64 done;
	u64 total;
	u32 chunk_sectors;
};

#endif /* RAFTBLK_VERIFY_H */
