/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The parts of struct raftblk_replica.  The comment above a struct names the file that it belongs
 * to.  Other files may use its fields, too.  The words are explained in replica.h.
 */
#ifndef RAFTBLK_REPLICA_PARTS_H
#define RAFTBLK_REPLICA_PARTS_H

#include "event.h"
#include "health.h"
#include "../format/meta.h"
#include "../raft/raft.h"

#define RAFTBLK_APPLY_DEPTH	64	/* entries written to the data area at a time */
#define RAFTBLK_APPLY_BATCH	2048	/* entries in a batch, which are applied together */
#define RAFTBLK_READ_DEPTH	64	/* users' reads in flight to the disk at a time */
#define RAFTBLK_LOAD_DEPTH	16	/* payloads read from the ring (log on disk) at a time */
#define RAFTBLK_PINS		32	/* payloads read from the ring, kept for apply or a peer */
#define RAFTBLK_PENDING_EVENTS	16	/* events in the queue, see raftblk_replica_event3() */

/**
 * struct raftblk_idle - replica.c: which functions need not be called before the next event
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
 * struct raftblk_track - replica_track.c: how far raftblk_replica_track() has processed the log
 * @last: entries up to here were processed as new entries
 * @commit: entries up to here were processed as committed entries
 * @unapplied_bytes: sum of raftblk_apply_bytes() of the entries in (applied, @last]
 * @replay_end: entries up to here may be in the data area, because they may have been applied
 *	before the last restart
 */
struct raftblk_track {
	u64 last;
	u64 commit;
	u64 unapplied_bytes;
	u64 replay_end;
};

/**
 * struct raftblk_batch_item - an entry of a batch
 * @nr: its index, counted from the first entry of the batch
 */
struct raftblk_batch_item {
	u64 sector;
	u32 nsect;
	u32 nr;
};

/**
 * struct raftblk_apply - replica_apply.c: entries on their way to the data area, batch by batch
 * @next: all entries before this one are applied, or in the batch
 * @first: the first entry of the batch
 * @batch: the entries of the batch that have to be written, @nr_batch of them.  The first @begun of
 *	them were given to the worker
 * @overlap: some entries of the batch overlap
 * @settled_bytes: bytes of the batch that are written or need not be written
 * @limit: entries up to here may be applied
 * @wait_until: at this time, apply entries even if there are only a few
 * @hurry_until: until this time, apply entries at once
 * @index: indices of the entries that are being written, @nr of them
 * @ended_at: time of the last change: entries became applied, or the list of lost blocks changed
 * @loading: number of payloads that are being read from the ring
 * @pin: entries whose payload was read from the ring, @nr_pins of them.  A payload stays in memory
 *	(RAFTBLK_ENTRY_PINNED) until apply or a peer has used it, or until @until, because the peer
 *	may be gone.  One place is reserved for the next entry to be applied
 * @unreadable: 0, or an applied entry that cannot be read from the ring.  The log will drop all
 *	entries up to it
 * @trim_above: drop payloads from memory when they take more bytes than this
 */
struct raftblk_apply {
	u64 next;
	u64 first;
	struct raftblk_batch_item batch[RAFTBLK_APPLY_BATCH];
	u32 nr_batch;
	u32 begun;
	bool overlap;
	u64 settled_bytes;
	u64 limit;
	u64 wait_until;
	u64 hurry_until;
	u64 index[RAFTBLK_APPLY_DEPTH];
	u32 nr;
	u64 ended_at;
	u32 loading;
	struct {
		u64 index;
		u64 until;
	} pin[RAFTBLK_PINS + 1];
	u32 nr_pins;
	u64 unreadable;
	u64 trim_above;
};

/**
 * struct raftblk_save - replica_ckpt.c: checkpoints and votes on their way to disk
 * @ckpt: the checkpoint that is being written
 * @slots: how many of the two checkpoint slots on disk have @ckpt already
 * @wanted: a checkpoint is needed soon, for example because the log was full
 * @urgent: nothing else may be written or sent before the next checkpoint is durable, because this
 *	member has just started, or has heard from others that it has lost entries
 * @news: a checkpoint is needed even if no entry was applied, because the list of lost blocks has
 *	changed, or because the majority was lost and @heard_at must be stored
 * @clock: add this to the time of an event to get the time by the machine's clock
 * @heard_at: when this member last belonged to a majority, by the machine's clock; 0: not yet
 * @map_next: the next block of the version map to check for changes that have to be written
 * @map_writing: number of map blocks that are being written
 * @vote.generation: generation of the newest write to a vote slot
 * @vote.written: number of the vote that was last written (raft.vote_wanted counts the votes)
 * @vote.writing: number of the vote that is being written, 0: none
 */
struct raftblk_save {
	struct raftblk_ckpt ckpt;
	enum {
		RAFTBLK_CKPT_IDLE,
		RAFTBLK_CKPT_MAPPING,
		RAFTBLK_CKPT_FLUSHING,
		RAFTBLK_CKPT_WANT_WRITE,
		RAFTBLK_CKPT_WRITING,
	} state;
	u32 slots;
	bool wanted;
	bool urgent;
	bool news;
	u64 clock;
	u64 heard_at;
	u32 map_next;
	u32 map_writing;
	struct {
		u64 generation;
		u64 written;
		u64 writing;
	} vote;
};

/**
 * struct raftblk_ownership - replica_owner.c: who may write
 * @committed: the owner according to the newest committed OWNER entry
 * @logged: the owner according to the newest OWNER entry, committed or not
 * @openers: how often the device is open for writing here
 * @token: token with which this node may write; 0: it may not
 * @fenced: this node has lost ownership, so all I/O ends with EIO until the last opener has closed
 * @opens: opens that wait, struct raftblk_open
 * @proposed: index of this member's OWNER entry that is not committed yet, 0: none
 * @owe_pull: the leader has to be asked for leadership (PULL_REQ); @pull_at: when that is due
 * @owe_release: the leader has to be told that nobody here has the device open; @release_at: when
 *	that is due
 */
struct raftblk_ownership {
	struct raftblk_owner committed;
	struct raftblk_owner logged;
	u32 openers;
	u64 token;
	bool fenced;
	struct list_head opens;
	u64 proposed;
	bool owe_pull;
	u64 pull_at;
	bool owe_release;
	u64 release_at;
};

/**
 * struct raftblk_writes - replica_write.c: writes, by state
 * @waiting: not in the log, oldest first
 * @proposed: in the log but not committed, in order of index
 * @usual: the highest recent number of uncommitted entries; decreases slowly
 */
struct raftblk_writes {
	struct list_head waiting;
	struct list_head proposed;
	u32 usual;
};

/**
 * struct raftblk_reads - replica_read.c: reads, by state
 * @waiting: reads in state WAITING or RECHECK
 * @broken: reads in state BROKEN
 * @planned: reads that are ready to be handed to the worker
 * @reading: reads in state READING
 * @room: how many more reads may go to @planned now
 * @blind_since: 0, or since when reads cannot be answered, because there is no leader or this
 *	member is catching up
 * @asked: ctx of the unanswered READ_REQ, 0: none.  A READ_REQ asks for the leader's commit index
 * @ask_at: when to send this READ_REQ, or to send it again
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
};

/**
 * struct raftblk_grow - replica_resize.c: making room for a larger data area here
 * @ctx: ctx of the request to make room
 * @sectors: requested size of the data area
 * @status: result, 0 or -errno
 * @room: the data area has room for this many sectors so far.  If @status is -ENOSPC, the device
 *	has no room for more
 */
struct raftblk_grow {
	enum {
		RAFTBLK_GROW_IDLE,
		RAFTBLK_GROW_WANTED,
		RAFTBLK_GROW_BUSY,	/* RAFTBLK_ACT_GROW is under way */
	} state;
	u64 ctx;
	u64 sectors;
	bool assume_zero;
	int status;
	u64 room;
};

/**
 * struct raftblk_changes - replica_change.c, replica_resize.c: changes of the volume
 * @waiting: changes that have not ended, struct raftblk_change
 * @config: work space for a configuration that is received, or that will be proposed
 * @grow: making room for a larger data area on this member
 */
struct raftblk_changes {
	struct list_head waiting;
	struct raftblk_config config;
	struct raftblk_grow grow;
};

/**
 * struct raftblk_offer - the features that a peer had in its last handshake
 * @id: its node id; 0: the struct is free
 */
struct raftblk_offer {
	u32 id;
	u64 features;
};

/**
 * struct raftblk_features - replica_feature.c: the features of the volume, and of its members
 * @on: features according to the committed entries
 * @needed: features of all that this member has stored or is about to store, even if it was cut
 * @marked: features that all superblocks have
 * @marking: features that are being written to the superblocks; 0: none
 * @logged_at: the log has no SECTIONS entry after this index
 * @offer: what members offer, and peers that are about to become members
 */
struct raftblk_features {
	u64 on;
	u64 needed;
	u64 marked;
	u64 marking;
	u64 logged_at;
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
 * struct raftblk_disk - replica_disk.c: does the lower device answer?
 * @reads: users' reads that the replica has handed out
 * @direct: users' reads that went straight to the disk; @direct_ended of them have ended
 * @others: everything else that I/O waits for
 * @stuck_since: when the device last stopped answering
 */
struct raftblk_disk {
	struct raftblk_disk_watch reads;
	struct raftblk_disk_watch others;
	struct raftblk_disk_watch direct;
	u64 direct_ended;
	u64 stuck_since;
};

/**
 * struct raftblk_owed - messages to be sent to a peer, except those of consensus (struct raft_owe)
 * @pull: answer to a PULL_REQ
 * @read: answer to a READ_REQ.  It is sent when raft_read_confirmed() is true for @round
 * @boundary: ctx of a CATCHUP_REQ that has to be answered
 * @list: answer to a LIST_REQ.  It is sent when apply has begun with entry @need, or at @until.
 *	The fields from @left on belong to list_left()
 * @mended: answer to a MEND
 * @grow: answer to a GROW_REQ, to be sent if @owe is set
 * @grow.answer: the last answer of the peer to a GROW_REQ of this leader
 * @health: a HEALTH message has to be sent
 *
 * Each answer repeats the ctx of the peer's question.  If ctx is 0, no answer is owed.
 */
struct raftblk_owed {
	struct {
		u64 ctx;
		u32 status;
		u32 owner;
	} pull;
	struct {
		u64 ctx;
		u64 round;
	} read;
	u64 boundary;
	struct {
		u64 ctx;
		u64 from;
		u64 above;
		u64 need;
		u64 until;
		u64 left;
		u64 left_from;
		u64 left_above;
	} list;
	struct {
		u64 ctx;
		u64 chunk;
		u32 status;
	} mended;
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
	} grow;
	bool health;
};

/**
 * struct raftblk_settings - what a member takes from the configuration, see struct
 * raftblk_disk_config and struct raftblk_disk_member
 */
struct raftblk_settings {
	u32 io_timeout_ms;
	bool quorum_reads;
	u64 rate_min;
	u64 rate_max;
};

/**
 * struct raftblk_told - replica.c: what the worker was told, and what it will be told next
 * @done, @opened, @changed: requests, opens and changes that have ended, but are not handed out yet
 * @event: events that are not handed out yet, @nr_events of them
 * @lead_since: when this member began to lead (raft_leads())
 * @size, @role, @leader, @term, @config_gen, @leads, @behind, @olders, @waits: values at the last
 *	check, to notice changes.  Those from @role on come from struct raft
 * @lost_full: the list of lost blocks has overflowed
 * @settings: the settings in the last configuration, to notice which of them change
 */
struct raftblk_told {
	struct list_head done;
	struct list_head opened;
	struct list_head changed;
	struct raftblk_event event[RAFTBLK_PENDING_EVENTS];
	u32 nr_events;
	u64 lead_since;
	u64 size;
	enum raft_role role;
	u32 leader;
	u64 term;
	u32 config_gen;
	struct raftblk_settings settings;
	bool leads;
	bool behind;
	u32 olders;
	bool waits;
	bool lost_full;
};

#endif /* RAFTBLK_REPLICA_PARTS_H */
