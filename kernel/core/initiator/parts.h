/* SPDX-License-Identifier: GPL-2.0 */
/* The state of the parts of the initiator. */
#ifndef RAFTBLK_INITIATOR_PARTS_H
#define RAFTBLK_INITIATOR_PARTS_H

#include "../format/writers.h"
#include "../msg/action.h"
#include "../msg/wire.h"
#include "../msg/wire_service.h"
#include "request.h"

#define RAFTBLK_SUBMIT_MAX	16	/* writes in one SUBMIT */
#define RAFTBLK_PENDING_EVENTS	16	/* events in the queue, see raftblk_ini_event3() */

/**
 * struct raftblk_events - events that are not handed out yet
 * @queue: @nr of them, oldest first
 */
struct raftblk_events {
	struct raftblk_event queue[RAFTBLK_PENDING_EVENTS];
	u32 nr;
};

/**
 * struct raftblk_roster - who may use a volume.  A group that borrows has that of its root
 * @version: grows with each change of these fields, or of the keyring
 * @index: the root has committed this entry, and none of the rest comes from a later one
 * @client, @added: the ids in struct raftblk_disk_clients, and its count
 *
 * The rest is kept up to date only if the root lends:
 * @machines: the committed configuration of the root
 * @self: this machine's node id in the root
 * @away: bit i: machines.member[i] does not answer
 * @stale: the root has stopped or was removed here, so it hears of no more changes
 * @removed: the second of these
 * @shard_sectors: what the device uses of each shard
 * @io_timeout_ns: the root's parameter
 */
struct raftblk_roster {
	u64 version;
	u64 index;
	u32 client[RAFTBLK_MAX_CLIENTS];
	u32 added;
	u32 self;
	u32 away;
	bool stale;
	bool removed;
	u64 shard_sectors;
	u64 io_timeout_ns;
	struct raftblk_config machines;
};

/**
 * struct raftblk_lease - how long a service may rely on the right with @token
 * @until: 0, or the end of the lease
 * @notice: what the leader is asked to put into the log; nothing if its time is 0
 */
struct raftblk_lease {
	u64 token;
	u64 until;
	struct raftblk_notice notice;
};

/**
 * struct raftblk_suspension - this machine caches no more writes under @version of its row
 * @asked_at: when a leader last asked for that
 * @drained: all cached writes are committed, too
 */
struct raftblk_suspension {
	u64 version;
	u64 asked_at;
	bool drained;
};

/**
 * struct raftblk_ownership - this machine's right to write
 * @committed: the owner according to the committed entries
 * @openers: how often the device is open for writing here
 * @token: token with which this node may write; 0: it may not
 * @fenced: this node has lost its right or a cached write, so all I/O ends with EIO until the last
 *	opener has closed
 * @opens: opens that wait, struct raftblk_open; @opened: those that have ended
 * @nonce: the entry for the opens that wait has this nonce; 0: none waits
 * @wary: an opener is wary, see struct raftblk_open
 * @yields: see raftblk_ini_yield()
 * @seeks, @sees_at: see raftblk_ini_seek() and raftblk_ini_sees(); since when, or 0
 * @blind: for the opens that wait, see struct raftblk_msg_wish
 * @confirms: what waits for raftblk_ini_confirm()
 * @release_at: when a member has to send a RELEASE, see legacy.c
 * @service: the leader's newest answer
 * @standby_until: see raftblk_ini_stand_by()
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
	u64 release_at;
	struct raftblk_lease lease;
	struct raftblk_service service;
	u64 standby_until;
	struct raftblk_suspension suspension;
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
 * struct raftblk_move - a member's device goes to its machine's client
 * @wanted: the member has stopped, leaves, or has lost its row.  It reads no more for the device,
 *	and requests wait instead of failing
 * @done: the client has the device
 * @token: the right that the client has taken along, perhaps in an earlier life of this member
 * @at: client: when it got the device
 */
struct raftblk_move {
	bool wanted;
	bool done;
	u64 token;
	u64 at;
};

/**
 * struct raftblk_forward - the way to the leader
 * @leader, @term: the leader that has answered at @heard_at; 0: none
 * @clock: its clock in that answer
 * @wish, @wish_version: the last wish; @wish_at: when to repeat it, 0: nothing is wanted
 * @owed: bit i: peer i is still to get the wish
 * @version: of the stream to which the next fields belong
 * @sent, @taken: number of the last write that was sent, and of the last one in the leader's log
 * @moved_at: when the leader was last known to get on; @patience: election times to wait after that
 * @attempt: see struct raftblk_msg_submit
 * @fine_at: when nothing waited here, or the number of requests that are done became @done;
 *	0: no leader is needed
 * @used_at, @asleep: the client of a shard sends no wishes if it has not been used for a while
 * @batch: the entries of the last SUBMIT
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
	struct raftblk_entry batch[RAFTBLK_SUBMIT_MAX];
};

/**
 * struct raftblk_writes - writes, by state
 * @waiting: without a number, oldest first
 * @proposed: with a number, in that order, and not known to be committed
 * @completed: how many writes have ended without an error
 */
struct raftblk_writes {
	struct list_head waiting;
	struct list_head proposed;
	u64 completed;
};

/**
 * struct raftblk_reads - reads, by state
 * @waiting: reads in state WAITING or RECHECK.  A member adds those of other machines
 * @planned, @reading, @broken: a member has taken these for its copy.  They are ready for the
 *	worker, or in state READING or BROKEN
 * @remote: another member reads for this machine
 * @helper: the follower that has offered to, at @helper_at
 * @near: 0, or the peer that is this machine, if its copy follows the leader and can read
 * @near_from: that copy is not asked before this time, because a read has gone unanswered
 * @blind_since: 0, or since when reads cannot be answered, for lack of a leader or a copy
 * @completed: how many reads have ended without an error
 */
struct raftblk_reads {
	struct list_head waiting;
	struct list_head planned;
	struct list_head reading;
	struct list_head broken;
	bool remote;		/* read.c */
	u32 helper;		/* read.c */
	u64 helper_at;		/* read.c */
	u32 near;		/* client.c */
	u64 near_from;		/* read.c */
	u64 blind_since;	/* request.c */
	u64 completed;		/* request.c */
};

#endif /* RAFTBLK_INITIATOR_PARTS_H */
