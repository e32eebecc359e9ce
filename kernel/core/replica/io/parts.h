/* SPDX-License-Identifier: GPL-2.0 */
/* The state of the parts in this folder.  The words are explained in replica.h. */
#ifndef RAFTBLK_IO_PARTS_H
#define RAFTBLK_IO_PARTS_H

#include "../../format/writers.h"
#include "../../msg/msg.h"
#include "repair.h"
#include "request.h"

#define RAFTBLK_READ_DEPTH	64	/* users' reads in flight to the disk at a time */
#define RAFTBLK_SERVED_BYTES	(16U << 20)	/* of all reads for other machines */
#define RAFTBLK_SUBMIT_MAX	16	/* writes in one SUBMIT */

/**
 * struct raftblk_ownership - this machine's right to write
 * @committed: the owner according to the committed entries
 * @openers: how often the device is open for writing here
 * @token: token with which this node may write; 0: it may not
 * @fenced: this node has lost its right, so all I/O ends with EIO until the last opener has closed
 * @opens: opens that wait, struct raftblk_open; @opened: those that have ended
 * @nonce: the entry for the opens that wait has this nonce; 0: none waits
 * @wary: an opener needs leadership
 * @yields: see raftblk_replica_yield()
 * @seeks, @sees_at: see raftblk_replica_seek() and raftblk_replica_sees(); since when, or 0
 * @blind: for the opens that wait, see struct raftblk_msg_wish
 * @confirms: what waits for raftblk_replica_confirm()
 * @owe_pull: the leader has to be asked for leadership (PULL_REQ); @pull_at: when that is due
 * @owe_release: the leader has to be told that nobody here has the device open; @release_at: when
 *	that is due
 */
struct raftblk_ownership {
	struct raftblk_owner committed;
	u32 openers;
	u64 token;
	bool fenced;
	struct list_head opens;
	struct list_head opened;
	u64 nonce;
	bool wary;
	bool yields;
	bool seeks;
	u64 sees_at;
	bool blind;
	struct list_head confirms;
	bool owe_pull;
	u64 pull_at;
	bool owe_release;
	u64 release_at;
};

/* Leader: the newest PULL_REQ that could not be decided yet, and until when it counts. */
struct raftblk_pull {
	u32 from;
	u64 ctx;
	u64 until;
	bool blind;
};

/**
 * struct raftblk_stream - the numbers of this machine's writes
 * @row, @shared: its row in the table of writers, and whether the volume is shared, as of the
 *	committed entry @index.  A leader may have told that before this member's log has the entry
 * @version: version of the row under which the writes are numbered
 * @number, @mark: of the last write that has a number
 * @unsure: since @unsure_at, it is open which writes the log will get, so no more are sent
 */
struct raftblk_stream {
	struct raftblk_writer row;
	bool shared;
	u64 index;
	u64 version;
	u64 number;
	u32 mark;
	bool unsure;
	u64 unsure_at;
};

/**
 * struct raftblk_forward - the way to the leader
 * @leader, @term: the leader that has answered at @heard_at; 0: none
 * @clock: its clock in that answer
 * @wish, @wish_version: the last wish; @wish_at: when to repeat it, 0: nothing is wanted
 * @owed: bit i: raft.peer[i] is still to get the wish
 * @version: of the stream to which the next fields belong
 * @sent, @taken: number of the last write that was sent, and of the last one in the leader's log
 * @moved_at: when the leader was last known to get on; @patience: election times to wait after that
 * @attempt: see struct raftblk_msg_submit
 * @fine_at: when nothing waited here, or the number of requests that are done became @done;
 *	0: no leader is needed
 * @used_at, @asleep: the client of a shard sends no wishes if it has not been used for a while
 */
struct raftblk_forward {
	u32 leader;
	u64 term;
	u64 heard_at;
	u64 clock;
	enum raftblk_wish_kind wish;
	u64 wish_version;
	u64 wish_at;
	u32 owed;
	u64 version;
	u64 sent;
	u64 taken;
	u64 moved_at;
	u32 patience;
	u32 attempt;
	u64 fine_at;
	u64 done;
	u64 used_at;
	bool asleep;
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
 * @offer: it has to be told that this follower would read for it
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
	bool offer;
};

/* @until: all senders count as silent from then on */
struct raftblk_senders {
	u64 until;
	struct raftblk_sender sender[RAFTBLK_USER_ROWS];
};

/* A write from a SUBMIT.  It holds a reference to its payload. */
struct raftblk_submitted {
	struct raftblk_sender *sender;
	struct raftblk_payload *payload;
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
 * struct raftblk_served - a read for another machine
 * @data: its buffer; NULL: the place is free
 * @ctx, @token: from the GET
 * @until: the read has ended, and is dropped if it cannot be sent before this time
 */
struct raftblk_served {
	struct raftblk_req req;
	struct raftblk_payload *data;
	u64 ctx;
	u64 token;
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
 * struct raftblk_writes - writes, by state
 * @waiting: without a number, oldest first
 * @proposed: with a number, in that order, and not known to be committed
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
 * @remote: another member reads for this machine
 * @helper: the follower that has offered to, at @helper_at
 * @withdrawn_until: before that time, this follower does not read for others
 * @needs_apply: a read cannot get its data before more entries are applied
 * @room: how many more reads may go to @planned now
 * @blind_since: 0, or since when reads cannot be answered, because there is no leader or no
 *	copy
 * @asked: ctx of the unanswered READ_REQ, 0: none.  A READ_REQ asks for the leader's commit index
 * @ask_at: when to send this READ_REQ, or to send it again
 * @completed: how many reads have ended without an error
 */
struct raftblk_reads {
	struct list_head waiting;
	struct list_head broken;
	struct list_head planned;
	struct list_head reading;
	bool remote;
	u32 helper;
	u64 helper_at;
	u64 withdrawn_until;
	bool needs_apply;
	u32 room;
	u64 blind_since;
	u64 asked;
	u64 ask_at;
	u64 completed;
};

#endif /* RAFTBLK_IO_PARTS_H */
