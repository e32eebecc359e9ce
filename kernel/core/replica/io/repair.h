/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Read repair: if this member's disk cannot read a block, the member gets the block from another
 * member and writes it again.  See "Read repair" in Documentation/internals/repair.md.
 */
#ifndef RAFTBLK_REPAIR_H
#define RAFTBLK_REPAIR_H

#include "../sync/catchup.h"

#define RAFTBLK_REPAIR_SLOTS	4	/* chunks under repair at a time */
#define RAFTBLK_REPAIR_LOOKS	(RAFTBLK_REPAIR_SLOTS + 1)	/* one more, see raftblk_repairs */

/**
 * struct raftblk_repair - a chunk under repair
 * @mend_for: node id of the leader whose verify has found wrong blocks here; 0 for other repairs
 * @mend_ctx: ctx of that leader's MEND message
 * @source: node id of the only member to ask, if a MEND message has named it; else 0
 * @want: bit i: this repair is about block i
 * @fresh: blocks that were written while this disk was searched for unreadable ones
 * @brief: no request of a user waits for this repair, so it may give up early
 * @bad: blocks that other members are being asked for
 * @rest: blocks to ask for after @bad
 * @gone: blocks that nobody has sent
 * @unwritten: blocks that have arrived, but whose write to this disk has failed
 * @asked: bit i: member i of the configuration was asked for the blocks in @bad
 * @refused: bit i: member i is not asked, because it has lost a block of @bad or is in @silent
 * @silent: bit i: member i did not answer before @deadline, so this repair does not ask it again
 * @config_gen: generation of the configuration that these bits refer to
 * @patience, @deadline: how long to ask for the blocks in @bad, and when this time ends
 * @status: in state DONE: 0: each unreadable block has arrived or is in @gone; else -errno
 */
struct raftblk_repair {
	struct raftblk_chunk_req req;
	u32 mend_for;
	u64 mend_ctx;
	u32 source;
	u64 want;
	u64 fresh;
	bool brief;
	u64 bad;
	u64 rest;
	u64 gone;
	u64 unwritten;
	u32 asked;
	u32 refused;
	u32 silent;
	u32 config_gen;
	u64 patience;
	u64 deadline;
	int status;
};

/**
 * struct raftblk_repairs - all repairs of a member
 * @blocks: blocks rewritten so far
 * @failed: blocks that no member had, or that could not be written
 * @writes: how many writes have ended, also those for verify and those that have failed
 * @slot: the chunks under repair.  The last slot repairs nothing.  It is used to find the
 *	unreadable blocks of a chunk that another member has requested
 */
struct raftblk_repairs {
	struct raftblk_repair slot[RAFTBLK_REPAIR_LOOKS];
	u64 blocks;
	u64 failed;
	u64 writes;
};

/**
 * struct raftblk_retry - rounds through the list of lost blocks
 * @hopes: lost.hopes when the pauses last began anew
 * @at: when to ask the other members again for lost blocks
 * @pause_ns: how long to pause after each round
 * @next: the next chunk of this round, by its place in the list
 * @chunk: the chunk that was asked for last
 */
struct raftblk_retry {
	u64 hopes;
	u64 at;
	u64 pause_ns;
	u32 next;
	u64 chunk;
};

#endif /* RAFTBLK_REPAIR_H */
