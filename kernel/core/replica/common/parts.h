/* SPDX-License-Identifier: GPL-2.0 */
/* The state of the parts in this folder.  The words are explained in replica.h. */
#ifndef RAFTBLK_COMMON_PARTS_H
#define RAFTBLK_COMMON_PARTS_H

#include "../../format/clients.h"
#include "../../format/writers.h"
#include "../../raft/raft.h"

/**
 * enum raftblk_wish - why a part asks for a checkpoint
 * @RAFTBLK_WISH_SOON: one is needed soon, for example because the log was full
 * @RAFTBLK_WISH_NEWS: one is needed even if no entry was applied, for example because the list of
 *	lost blocks has changed
 * @RAFTBLK_WISH_KEYS: one is needed soon, and one that has already begun will not do
 * @RAFTBLK_WISH_SCRUB: none is needed, but the metadata is to be checked in between, see scrub.c
 */
enum raftblk_wish {
	RAFTBLK_WISH_SOON = 1,
	RAFTBLK_WISH_NEWS = 2,
	RAFTBLK_WISH_KEYS = 4,
	RAFTBLK_WISH_SCRUB = 8,
};

/**
 * struct raftblk_track - what the log holds, committed or not
 * @last: entries up to here were processed as new entries
 * @writers: the table of writers as of @last
 * @unapplied_bytes: sum of raftblk_apply_bytes() of the entries in (applied, @last]
 * @replay_end: entries up to here may be in the data area, because they may have been applied
 *	before the last restart
 */
struct raftblk_track {
	u64 last;
	u64 unapplied_bytes;
	u64 replay_end;
	struct raftblk_writers writers;
};

/**
 * struct raftblk_quiet - a group that borrows: is there anything to do?
 * @stirred_at: when there last was
 * @last: the last entry of the log at that time
 * @written: a volume of a pool has a writer, as far as this member knows
 */
struct raftblk_quiet {
	u64 stirred_at;
	u64 last;
	bool written;
};

/**
 * struct raftblk_offer - the features that a peer had in its last handshake
 * @id: its node id; 0: the struct is free
 */
struct raftblk_offer {
	u32 id;
	u64 features;
	u8 public_key[RAFTBLK_KEY_LEN];
};

/**
 * struct raftblk_keyring - this member's view of the keyring
 * @version: of the one that it uses, see raftblk_replica_keys()
 * @check: it has to be compared with the configuration
 */
struct raftblk_keyring {
	u64 version;
	bool check;
};

/**
 * struct raftblk_features - the features of the volume, and of its members
 * @needed: features of all that this member has stored or is about to store, even if it was cut
 * @marked: features that all superblocks have
 * @marking: features that are being written to the superblocks; 0: none
 * @logged_at: the log has no SECTIONS entry after this index, except those that only set the locks
 * @locked_at: the same, without the exception
 * @offer: what members offer, and peers that are about to become members
 */
struct raftblk_features {
	u64 needed;
	u64 marked;
	u64 marking;
	u64 logged_at;
	u64 locked_at;
	struct raftblk_offer offer[2 * RAFTBLK_MAX_MEMBERS];
};

/**
 * struct raftblk_disk_watch - operations of one kind at the lower device
 * @busy: how many are in flight
 * @moved_at: when an operation last ended or, if later, when the first of those in flight began
 */
struct raftblk_disk_watch {
	u32 busy;
	u64 moved_at;
};

/**
 * struct raftblk_disk - does the lower device answer?
 * @reads: users' reads that the replica has handed out
 * @direct: users' reads that went straight to the disk; @direct_ended of them have ended
 * @test_reads: how many have ended since one of @direct did, see raftblk_replica_test_read_due()
 * @others: everything else that I/O waits for
 * @log, @applies, @checkpoint: parts of @others, each of which can hang while the rest goes on
 * @loads: reads of the log.  Most are for other members, so they do not count among @others
 * @stuck_since: when the device last stopped answering
 */
struct raftblk_disk {
	struct raftblk_disk_watch reads;
	struct raftblk_disk_watch others;
	struct raftblk_disk_watch log;
	struct raftblk_disk_watch applies;
	struct raftblk_disk_watch checkpoint;
	struct raftblk_disk_watch loads;
	struct raftblk_disk_watch direct;
	u64 direct_ended;
	u32 test_reads;
	u64 stuck_since;
};

/**
 * struct raftblk_timed_record - a record that is being written
 * @began_at: 0 if its time says nothing about the disk
 * @is_small: the device is thin, and the record is far smaller than a slice
 * @enters_chunk: it is small, and begins a chunk of the thin pool
 * @among_slices: apply was writing in slices when the record began
 */
struct raftblk_timed_record {
	u64 began_at;
	bool is_small;
	bool enters_chunk;
	bool among_slices;
};

/**
 * struct raftblk_timing - how long writes take.  A time of 0 is not known
 * @record: by id, as in struct raftblk_log
 * @records: how many have ended in the present span
 * @log_ns, @apply_ns: the shortest write of this span, to the log and to the data area
 * @before_ns: the shortest write of the span before
 * @best_ns: the shortest record since this member started
 * @last_ns: the time of the last record
 * @apply_began_at: when apply ended its rest; 0: a write has ended since
 * @apply_busy_ns: for how long apply has had writes in flight, up to @apply_busy_at
 * @slow_records: how many small records in a row took long.  The last one ended at @slow_ended_at
 * @slow_chunks: how many records in a row took long when they began a chunk
 * @cleared_pos: the ring has its chunks up to here
 *
 * The conclusions:
 * @flush_ns: 0, or each record waits for a flush, and takes at least this long
 * @sliced_bytes: how many more bytes apply writes in slices
 * @clears: the next small record is to take zeros along, for the chunks ahead of it
 * @is_busy: the last record has waited in the disk's queue, and not for a flush
 */
struct raftblk_timing {
	struct raftblk_timed_record record[RAFTBLK_LOG_WRITES];
	u32 records;
	u64 log_ns;
	u64 apply_ns;
	u64 before_ns;
	u64 best_ns;
	u64 last_ns;
	u64 apply_began_at;
	u64 apply_busy_ns;
	u64 apply_busy_at;
	u64 slow_ended_at;
	u32 slow_records;
	u32 slow_chunks;
	u64 cleared_pos;

	u64 flush_ns;
	u32 sliced_bytes;
	bool clears;
	bool is_busy;
};

/**
 * struct raftblk_borrower - what the leader knows of a follower that could read for it
 * @serves: it has offered that in its last answer to a heartbeat, which took @trip_ns
 * @share: how many reads it gets at a time, in parts of a read
 * @reads: how many it has now
 * @answer_ns, @answered_at: how long its last read took, and when that ended
 */
struct raftblk_borrower {
	bool serves;
	u32 share;
	u32 reads;
	u64 trip_ns;
	u64 answer_ns;
	u64 answered_at;
};

/**
 * struct raftblk_owed - messages to be sent to a peer, except those of consensus (struct raft_owe)
 * @pull: answer to a PULL_REQ
 * @read: answer to a READ_REQ.  It is sent when raft_read_confirmed() is true for @round, and
 *	entry @index is committed
 * @boundary: ctx of a CATCHUP_REQ that has to be answered
 * @list: answer to a LIST_REQ.  It is sent when the list can be made, or at @until.  The fields
 *	from @left on belong to chunks_left()
 * @mended: answer to a MEND
 * @grow: answer to a GROW_REQ, to be sent if @owe is set
 * @grow.answer: the last answer of the peer to a GROW_REQ of this leader
 * @health: a HEALTH message has to be sent
 * @zero_shift: what the peer has last said of its device, see struct raftblk_zeroes
 * @spare: the peer has last said that its disk could do twice as much
 * @borrower: the reads that the peer does for this leader
 * @unreached_at: since when no repair could have asked the peer, or 0
 *
 * Each answer repeats the ctx of the peer's question.  If ctx is 0, no answer is owed.
 */
struct raftblk_owed {
	struct {
		u64 ctx;
		u32 status;
		u32 owner;
	} pull;			/* io/grant.c */
	struct {
		u64 ctx;
		u64 round;
		u64 index;
	} read;			/* io/read.c */
	u64 boundary;		/* sync/boundary.c */
	struct raftblk_owed_list {
		u64 ctx;
		u64 from;
		u64 above;
		u64 need;
		bool blocks;
		u64 until;
		u64 left;
		u64 left_from;
		u64 left_above;
	} list;			/* sync/listing.c */
	struct {
		u64 ctx;
		u64 chunk;
		u32 status;
	} mended;		/* io/repair.c */
	struct {
		bool owe;
		u64 ctx;
		u64 sectors;
		bool assume_zero;
		struct raftblk_grow_answer {
			u64 ctx;
			u64 ask_at;
			u64 room;
			u32 status;
		} answer;
	} grow;			/* admin/resize.c */
	bool health;		/* admin/health.c */
	u8 zero_shift[RAFTBLK_ZERO_KINDS];	/* apply/zeroes.c */
	bool spare;		/* replica.c, for io/slow.c */
	struct raftblk_borrower borrower;	/* io/lend.c */
	u64 unreached_at;	/* io/repair.c */
};

#endif /* RAFTBLK_COMMON_PARTS_H */
