/* SPDX-License-Identifier: GPL-2.0 */
/* The state of the parts in this folder.  The words are explained in replica.h. */
#ifndef RAFTBLK_IO_PARTS_H
#define RAFTBLK_IO_PARTS_H

#include "repair.h"

#define RAFTBLK_READ_DEPTH	64	/* users' reads in flight to the disk at a time */

/**
 * struct raftblk_ownership - who may write
 * @committed: the owner according to the newest committed OWNER entry
 * @openers: how often the device is open for writing here
 * @token: token with which this node may write; 0: it may not
 * @fenced: this node has lost ownership, so all I/O ends with EIO until the last opener has closed
 * @opens: opens that wait, struct raftblk_open; @opened: those that have ended
 * @proposed: index of this member's OWNER entry that is not committed yet, 0: none
 * @owe_pull: the leader has to be asked for leadership (PULL_REQ); @pull_at: when that is due
 * @owe_release: the leader has to be told that nobody here has the device open; @release_at: when
 *	that is due
 * @asked: leader: the newest PULL_REQ that could not be decided yet, and until when it counts
 */
struct raftblk_ownership {
	struct raftblk_owner committed;
	u32 openers;
	u64 token;
	bool fenced;
	struct list_head opens;
	struct list_head opened;
	u64 proposed;
	bool owe_pull;
	u64 pull_at;
	bool owe_release;
	u64 release_at;
	struct {
		u32 from;
		u64 ctx;
		u64 until;
	} asked;
};

/**
 * struct raftblk_writes - writes, by state
 * @waiting: not in the log, oldest first
 * @proposed: in the log but not committed, in order of index
 * @usual: the highest recent number of uncommitted entries; decreases slowly
 * @completed: how many writes have ended without an error
 */
struct raftblk_writes {
	struct list_head waiting;
	struct list_head proposed;
	u32 usual;
	u64 completed;
};

/**
 * struct raftblk_reads - reads, by state
 * @waiting: reads in state WAITING or RECHECK
 * @broken: reads in state BROKEN
 * @planned: reads that are ready to be handed to the worker
 * @reading: reads in state READING
 * @room: how many more reads may go to @planned now
 * @blind_since: 0, or since when reads cannot be answered, because there is no leader or this
 *	member is catching up
 * @asked: ctx of the unanswered READ_REQ, 0: none.  A READ_REQ asks for the leader's commit index
 * @ask_at: when to send this READ_REQ, or to send it again
 * @completed: how many reads have ended without an error
 */
struct raftblk_reads {
	struct list_head waiting;
	struct list_head broken;
	struct list_head planned;
	struct list_head reading;
	u32 room;
	u64 blind_since;
	u64 asked;
	u64 ask_at;
	u64 completed;
};

#endif /* RAFTBLK_IO_PARTS_H */
