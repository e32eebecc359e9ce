/* SPDX-License-Identifier: GPL-2.0 */
/* A read, a write or an open of the volume. */
#ifndef RAFTBLK_REQUEST_H
#define RAFTBLK_REQUEST_H

#include "../format/entry.h"

#define RAFTBLK_READ_SEGMENTS	16	/* a read that needs more pieces waits for apply */

enum raftblk_req_state {
	RAFTBLK_REQ_NEW,
	RAFTBLK_REQ_WAITING,	/* write: has no number; read: may not begin yet */
	RAFTBLK_REQ_PROPOSED,	/* write: has a number, and is in a log or on its way */
	RAFTBLK_REQ_READING,	/* read: was handed to the worker */
	RAFTBLK_REQ_LENT,	/* read: a follower does it; it stays among those that wait */
	RAFTBLK_REQ_RECHECK,	/* read: has the data; leadership must be confirmed again */
	RAFTBLK_REQ_BROKEN,	/* read: failed, waits for data from another member */
	RAFTBLK_REQ_ENDED,
};

/**
 * struct raftblk_segment - one piece of a read
 * @payload: NULL, or memory with the data from byte @offset on.  The segment holds a reference
 * @zero: the data is zeros.  Without @payload and @zero, the data is read from the disk
 */
struct raftblk_segment {
	u64 sector;
	u32 nsect;
	u32 offset;
	bool zero;
	struct raftblk_payload *payload;
};

/**
 * struct raftblk_req - a request from the block device
 * @op: RAFTBLK_OP_WRITE, _DISCARD, _ZERO, or RAFTBLK_REQ_READ
 * @cached: write: its program has been told that it is complete, see device/writeback.h
 * @sector: first sector
 * @nsect: number of sectors
 * @payload: write: the copied data.  The core takes over one reference, and keeps it until the
 *	request ends, because it may have to propose the write again.  Read: NULL at submit.  If it
 *	is set at RAFTBLK_ACT_DONE, it has the data, and the worker copies it and drops the
 *	reference.  With @peer: where to read to
 *
 * The other fields belong to the core between submit and RAFTBLK_ACT_DONE.
 *
 * @peer: 0, or the member for which the replica has made this read
 * @ended: the list to which it goes when it has ended
 * @index: write that is done: its entry is not above this one.  Read: it must see all entries up to
 *	here; 0: not known yet
 * @term: read: the present term if this member leads, else 0
 * @round: write: its number in the stream.  Read: number of the question that must be answered
 *	first: does this member still lead (raft_read_begin())?  Or, if another member leads: what
 *	is the leader's commit index, or what is the data?  Lent read: ctx of its GET, once sent
 * @borrower: read: 0, or the follower to which it was lent
 * @sent_at: read: when it went to the disk, was lent, or began to wait for a repair
 * @mark: write: the running mark of the stream after it
 * @stamp: write that has a number: the stamp of its entry
 * @ask_at, @asks: read at the leader: when to ask for it again, and how often that was done
 * @chunk: read in state BROKEN: the chunk that is being repaired.  The chunks before it are done
 * @tries: read: how often it has failed
 * @late: read in state BROKEN: too late for the present repair of @chunk; waits for the next one
 *
 * After a DISCARD, the sectors read as zeros on every member.  It is not enough to pass the DISCARD
 * on to the disk, because some disks return old data afterwards.
 *
 * At the end, @status is 0 or:
 * - -EIO: the request is a write, but the device is not open for writing here; this node was
 *   fenced; the request reaches beyond the end of the volume; this member is a witness, has stopped
 *   and cannot go on without its disk, or has left the volume;
 *   or the request needs a block that is unreadable here and
 *   could not be repaired
 * - -EINVAL: a field is not valid; -ESHUTDOWN: see raftblk_replica_stop()
 * - -ETIMEDOUT: params.io_timeout_ns or params.look_ns has passed
 *
 * A write that was proposed and ends with an error may still be committed and applied.
 */
struct raftblk_req {
	u8 op;
	bool cached;
	u64 sector;
	u32 nsect;
	u32 crc;
	struct raftblk_payload *payload;

	struct list_head link;
	struct list_head *ended;
	enum raftblk_req_state state;
	int status;
	u64 index;
	u64 term;
	u64 round;
	u32 peer;
	u32 mark;
	u64 begun_at;
	u64 ask_at;
	u32 asks;
	u32 borrower;
	u64 sent_at;
	u64 deadline;		/* 0: none */
	u64 chunk;
	u32 tries;
	u16 stamp;
	bool late;
	u32 nr_segments;
	struct raftblk_segment segment[RAFTBLK_READ_SEGMENTS];
};

#define RAFTBLK_REQ_READ	0xff
#define RAFTBLK_REQ_FLUSH	0xfe	/* never reaches an initiator */

/**
 * struct raftblk_open - a request to open the device for writing; ends with RAFTBLK_ACT_OPENED
 * @deadline: when to give up, 0: never
 * @wary: the opener needs leadership or a lease, as a service does.  End with -EBUSY if a node
 *	becomes the owner meanwhile, and then falls silent
 * @status: the result: 0; -EBUSY: another node, @owner, has the device open and can be reached;
 *	-ETIMEDOUT: @deadline has passed; -EPERM: this member is a witness, is banned or has left
 *	the volume; the opener needs leadership, but this member has no vote or the volume is
 *	shared; -EIO: this node was fenced and the device is still open here, or this member has
 *	stopped after a fault; -ESHUTDOWN: see raftblk_replica_stop()
 * @token: set by the core: token of the newest owner when the open began; ~0: it was not known
 * @ctx: set by the core: an answer of the leader with a lower ctx does not count, because it
 *	answers a question that was asked before this open
 * @epoch: 0, or this is the claim of a shard.  It also ends with -EBUSY if there was a later one
 * @shared: of a claim: the volume is shared.  The core sets that, too, if the open succeeds
 * @granted: set by the core: the token, if the open succeeds
 */
struct raftblk_open {
	u64 deadline;
	bool wary;
	int status;
	u32 owner;
	struct list_head link;
	u64 token;
	u64 ctx;
	u64 epoch;
	bool shared;
	u64 granted;
};

#endif /* RAFTBLK_REQUEST_H */
