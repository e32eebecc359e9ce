/* SPDX-License-Identifier: GPL-2.0 */
/* The state of the parts in this folder.  The words are explained in replica.h. */
#ifndef RAFTBLK_IO_PARTS_H
#define RAFTBLK_IO_PARTS_H

#include "../../initiator/initiator.h"
#include "repair.h"

#define RAFTBLK_READ_DEPTH	64	/* users' reads in flight to the disk at a time */
#define RAFTBLK_SERVED_BYTES	(16U << 20)	/* of all reads for other machines */

/**
 * struct raftblk_local - what a member keeps for its own initiator
 * @owe_pull: the leader has to be asked for leadership (PULL_REQ); @pull_at: when that is due
 * @owe_release: the leader has to be told that nobody here has the device open (RELEASE)
 * @usual: the highest recent number of uncommitted entries; decreases slowly
 */
struct raftblk_local {
	bool owe_pull;
	u64 pull_at;
	bool owe_release;
	u32 usual;
};

/* Leader: the newest PULL_REQ that could not be decided yet, and until when it counts. */
struct raftblk_pull {
	u32 from;
	u64 ctx;
	u64 until;
	bool blind;
};

/**
 * struct raftblk_near - what the leader of a shard has seen of its owner
 * @token, @count: the owner's right, and its committed writes at the last look
 * @term, @since: when this leader saw the first of them; 0: it has seen none
 * @tries: how often this member has handed over for @token, last at @tried_at
 */
struct raftblk_near {
	u64 token;
	u64 count;
	u64 term;
	u64 since;
	u32 tries;
	u64 tried_at;
};

/**
 * struct raftblk_leases - leader: from when on the time of the owner's notice counts
 * @earlier: for the leases of earlier leaders
 * @granted: for those of this leader.  The last one was for @token
 * @given_up: the next leader may have been told that the owner with this token is gone
 * @own: this member holds a lease that it has granted itself
 */
struct raftblk_leases {
	u64 earlier;
	u64 granted;
	u64 token;
	u64 given_up;
	bool own;
};

/**
 * struct raftblk_sender - another member that uses the volume, or a client
 * @node: its id; 0: the place is free
 * @wish: its last wish, which came at @heard_at
 * @refusal: 0, or why that wish is refused: a positive errno
 * @owed: it has to get an answer; @told_version, @told_count: of the row in the last one
 * @echo: it was alive at this time of this member's clock, and wrote under @version of its row
 * @queued: how many of its writes are in the queue
 * @dropped: the last attempt of which a write was dropped
 * @turned_away: there was no room for one of its reads, and it has not been told to ask again
 * @calls_since, @calls_term: since when its wishes have come to this follower, and in which term
 * @other_nonce, @other_seen_at: a right of its machine under another id, and when its open met that
 * @offer: it has to be told that this follower would read for it
 * @suspend: the next answer asks it to suspend its write cache
 */
struct raftblk_sender {
	u32 node;
	u32 refusal;
	struct raftblk_msg_wish wish;
	u64 heard_at;
	bool owed;
	u64 told_version;
	u64 told_count;
	u64 version;
	u64 echo;
	u32 queued;
	u32 dropped;
	bool turned_away;
	u64 calls_since;
	u64 calls_term;
	u64 other_nonce;
	u64 other_seen_at;
	bool offer;
	bool suspend;
};

/* @until: all senders count as silent from then on */
struct raftblk_senders {
	u64 until;
	struct raftblk_sender sender[RAFTBLK_USER_ROWS];
};

/* A write from a SUBMIT that came at @came_at.  It holds a reference to its payload. */
struct raftblk_submitted {
	struct raftblk_sender *sender;
	struct raftblk_payload *payload;
	u64 came_at;
	u64 version;
	u64 number;
	u64 sector;
	u32 nsect;
	u32 crc;
	u32 mark;
	u32 attempt;
	u16 stamp;
	u8 op;
};

/**
 * struct raftblk_queue - leader: writes of others that wait for room in the log
 * @write: a ring with @nr writes from @first on, which have @bytes of payload
 * @own_turn: this member's own write is the next one
 */
struct raftblk_queue {
	u32 nr;
	u32 first;
	u32 bytes;
	bool own_turn;
	struct raftblk_submitted write[128];
};

/**
 * struct raftblk_round - leader: the writes that it has last appended together
 * @writes: how many were appended at @began_at; 0: the round has ended
 * @deep: how many rounds in a row had many writes.  A burst before an fsync is not waited for
 * @expected, @until: how many writes the next round waits for, and when it stops waiting
 */
struct raftblk_round {
	u64 began_at;
	u32 writes;
	u32 deep;
	u32 expected;
	u64 until;
};

/**
 * struct raftblk_slow - is this member's disk far slower than the others?
 * @looked_at: when the last span ended
 * @held_ns: leader: for how long in this span its disk has held most writes up, before @held_at
 * @held_at: 0, or it has done so since then
 * @held: it has done so for most of the last span
 * @spare: in the last span, apply could have done twice as much
 * @handed_at: 0, or when this member last gave up leadership because of its disk
 * @until: it does not want leadership before this time
 * @doublings: how often the time without leadership has been doubled
 */
struct raftblk_slow {
	u64 looked_at;
	u64 held_ns;
	u64 held_at;
	bool held;
	bool spare;
	u64 handed_at;
	u64 until;
	u32 doublings;
};

/**
 * struct raftblk_lending - leader: reads that followers do for it; see also struct raftblk_borrower
 * @own_ns: how long small reads from the own disk have taken lately
 * @in_row: how many reads were lent since one of those ended
 * @offered: a follower has offered to read, and might be faster
 * @differ: the last verify that this member has heard of has left a difference between the copies
 * @verified_term: the last term in which its own verify has come to a result
 * @any: a read may be lent; @unsent: its GET may not be sent yet
 */
struct raftblk_lending {
	u64 own_ns;
	u32 in_row;
	bool offered;
	bool differ;
	u64 verified_term;
	bool any;
	bool unsent;
};

/**
 * struct raftblk_served - a read for another machine
 * @data: its buffer; NULL: the place is free
 * @ctx, @token: from the GET
 * @is_lent: the leader has lent it
 * @until: the read has ended, and is dropped if it cannot be sent before this time
 */
struct raftblk_served {
	struct raftblk_req req;
	struct raftblk_payload *data;
	u64 ctx;
	u64 token;
	bool is_lent;
	u64 until;
};

/* @nr of @read are in use, with @bytes.  @ended: those that wait to be sent */
struct raftblk_reads_served {
	u32 nr;
	u32 bytes;
	struct list_head ended;
	struct raftblk_served read[128];
};

/**
 * struct raftblk_local_reads - reads from this member's copy.  The initiator has their lists
 * @withdrawn_until: before that time, this follower does not read for others
 * @needs_apply: a read cannot get its data before more entries are applied
 * @room: how many more reads may be planned now
 * @asked: ctx of the unanswered READ_REQ, 0: none.  A READ_REQ asks for the leader's commit index
 * @ask_at: when to send this READ_REQ, or to send it again
 */
struct raftblk_local_reads {
	u64 withdrawn_until;
	bool needs_apply;
	u32 room;
	u64 asked;
	u64 ask_at;
};

/* The newest committed entry that gave a member's right to its machine, and when it was seen. */
struct raftblk_inherited {
	u64 index;
	u64 at;
};

#endif /* RAFTBLK_IO_PARTS_H */
