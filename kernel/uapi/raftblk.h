/* SPDX-License-Identifier: GPL-2.0 WITH Linux-syscall-note */
/* Made by userspace/gen/specgen from Documentation/netlink/raftblk.yaml; do not edit. */
/*
 * Control of replicated volumes.  A request names a volume by its name or by the minor number of
 * its block device, not by both.  Only the command up names the member's lower device instead.
 * Sizes are in bytes.  Times are in milliseconds, unless the description of the attribute names
 * another unit.  Every refusal gives its reason in an extended ack.
 *
 * Commands with the flag admin-perm need CAP_SYS_ADMIN as well as CAP_NET_ADMIN, because whoever
 * has the key of a volume can read its data.
 *
 * The commands with the attribute set change work on any member.  The module takes them to the
 * leader, and gives up after 15 seconds.  It sends nothing once the requester is gone.  Unless
 * the request is malformed, a reply comes before the acknowledgement, also after a failure.  The
 * message of the extended ack then begins with the name of the refusal and a colon.
 *
 * A command is answered when it is complete: first with the reply, if there is one, then with the
 * acknowledgement.  But verify is answered when the comparison has begun, and down after some
 * seconds if the lower device hangs.  To kill the requester takes no command back.
 *
 * Documentation/netlink/raftblk.yaml describes every command and attribute.
 */
#ifndef _UAPI_RAFTBLK_H
#define _UAPI_RAFTBLK_H

#define RAFTBLK_FAMILY_NAME	"raftblk"
#define RAFTBLK_FAMILY_VERSION	1

/* The multicast group that has one message per event. */
#define RAFTBLK_MCGRP_EVENTS	"events"

/* Default TCP port of a member. */
#define RAFTBLK_DEFAULT_PORT	7450

/**
 * enum raftblk_role - What a member is in the current term.
 * @RAFTBLK_ROLE_FOLLOWER: Takes entries from the leader, or waits until a leader is
 *	elected.
 * @RAFTBLK_ROLE_PRECANDIDATE: Asks the other voters whether they would vote for it.  This
 *	does not change the term.
 * @RAFTBLK_ROLE_CANDIDATE: Has begun an election and asks for votes.
 * @RAFTBLK_ROLE_LEADER: Decides the order of the entries in the log.
 */
enum raftblk_role {
	RAFTBLK_ROLE_FOLLOWER = 0,
	RAFTBLK_ROLE_PRECANDIDATE = 1,
	RAFTBLK_ROLE_CANDIDATE = 2,
	RAFTBLK_ROLE_LEADER = 3,
};

/**
 * enum raftblk_progress - How the leader sends log entries to a member.
 * @RAFTBLK_PROGRESS_PROBE: Looks for the last entry up to which both logs are the same.
 * @RAFTBLK_PROGRESS_STREAM: Sends entries without waiting for answers.
 * @RAFTBLK_PROGRESS_BEHIND: Sends none, because its log no longer has the next entry that
 *	the member needs.
 */
enum raftblk_progress {
	RAFTBLK_PROGRESS_PROBE = 0,
	RAFTBLK_PROGRESS_STREAM = 1,
	RAFTBLK_PROGRESS_BEHIND = 2,
};

/**
 * enum raftblk_member_flag - The rights of a member.  A voter has OLD and NEW, a learner
 *	neither.  If any member has only one of them, the voters are being changed (joint
 *	consensus).
 * @RAFTBLK_MEMBER_FLAG_OLD: Votes in the old configuration.
 * @RAFTBLK_MEMBER_FLAG_NEW: Votes in the new configuration.
 * @RAFTBLK_MEMBER_FLAG_PROMOTE: A learner that becomes a voter when it has caught up.
 * @RAFTBLK_MEMBER_FLAG_WITNESS: Has a log, but no data area.
 * @RAFTBLK_MEMBER_FLAG_STAYS: Loses its vote in this change, but stays as a learner.
 * @RAFTBLK_MEMBER_FLAG_ALONE: Commits alone, and no other member may lead.  Since release
 *	0.5.
 */
enum raftblk_member_flag {
	RAFTBLK_MEMBER_FLAG_OLD = 1,
	RAFTBLK_MEMBER_FLAG_NEW = 2,
	RAFTBLK_MEMBER_FLAG_PROMOTE = 4,
	RAFTBLK_MEMBER_FLAG_WITNESS = 8,
	RAFTBLK_MEMBER_FLAG_STAYS = 16,
	RAFTBLK_MEMBER_FLAG_ALONE = 32,
};

/**
 * enum raftblk_trouble - What is wrong with a member that answers.
 * @RAFTBLK_TROUBLE_STALLED: It lacks entries, and has stored none for five seconds.
 * @RAFTBLK_TROUBLE_DEAF: Its messages reach the leader, but it does not answer those of
 *	the leader.
 * @RAFTBLK_TROUBLE_BEHIND: The leader's log no longer has the entries that it needs.
 * @RAFTBLK_TROUBLE_LATE: It lacks an entry that is older than ten seconds.
 * @RAFTBLK_TROUBLE_PAST_WITNESS: It lacks entries that the log of a witness no longer has.
 * @RAFTBLK_TROUBLE_DISK_HANGS: Its disk does not answer.
 * @RAFTBLK_TROUBLE_LOST_LOG: It has lost log entries, and has not got them back yet.
 * @RAFTBLK_TROUBLE_LOST_FULL: Its list of lost blocks is full.
 * @RAFTBLK_TROUBLE_CATCHUP_STALLED: It is catching up, but has got no further for thirty
 *	seconds.
 * @RAFTBLK_TROUBLE_IO_WAITS: It has the device open for writing, and I/O has waited there
 *	for five seconds.
 * @RAFTBLK_TROUBLE_LOST_BLOCKS: It has lost blocks.  Since release 0.5.
 * @RAFTBLK_TROUBLE_DISK_SLOW: Its disk is far slower than the others, so it has handed
 *	leadership over.  Since release 0.5.
 */
enum raftblk_trouble {
	RAFTBLK_TROUBLE_STALLED = 1,
	RAFTBLK_TROUBLE_DEAF = 2,
	RAFTBLK_TROUBLE_BEHIND = 4,
	RAFTBLK_TROUBLE_LATE = 8,
	RAFTBLK_TROUBLE_PAST_WITNESS = 16,
	RAFTBLK_TROUBLE_DISK_HANGS = 32,
	RAFTBLK_TROUBLE_LOST_LOG = 64,
	RAFTBLK_TROUBLE_LOST_FULL = 128,
	RAFTBLK_TROUBLE_CATCHUP_STALLED = 256,
	RAFTBLK_TROUBLE_IO_WAITS = 512,
	RAFTBLK_TROUBLE_LOST_BLOCKS = 1024,
	RAFTBLK_TROUBLE_DISK_SLOW = 2048,
};

/**
 * enum raftblk_feature - What releases have added to the formats on disk and on the wire.
 * @RAFTBLK_FEATURE_FLAG_SECTIONS: The state of the volume has room for more.  Since
 *	release 0.2.
 * @RAFTBLK_FEATURE_FLAG_HISTORY: A member that was away fetches only the blocks that it
 *	has missed.  Since release 0.2.
 * @RAFTBLK_FEATURE_FLAG_PAXOS: Leaders can be elected by Paxos.  Since release 0.2.
 * @RAFTBLK_FEATURE_FLAG_WRITERS: Any member can write, and the volume can be shared.
 *	Since release 0.2.
 * @RAFTBLK_FEATURE_FLAG_LOCKS: Processes on the members can hold locks.  Since release
 *	0.2.
 * @RAFTBLK_FEATURE_FLAG_KEYS: Each member has a key of its own, and secrets and tokens can
 *	end.  Since release 0.2.
 * @RAFTBLK_FEATURE_FLAG_CLIENTS: Machines without a disk can use the volume.  Since
 *	release 0.2.
 * @RAFTBLK_FEATURE_FLAG_HASHES: The log has keyed hashes, so a torn write never passes for
 *	whole.  Since release 0.3.
 * @RAFTBLK_FEATURE_FLAG_GRACE: The holder of a lock chooses how long it may be cut off.
 *	Since release 0.3.
 * @RAFTBLK_FEATURE_FLAG_CACHE: The volume can have a write cache.  Since release 0.3.
 * @RAFTBLK_FEATURE_FLAG_CATALOG: The catalog of a pool finds stale records, and has room
 *	for more.  Since release 0.4.
 * @RAFTBLK_FEATURE_FLAG_DEVICES: A device and its service do not depend on their machine's
 *	copy.  Since release 0.4.
 * @RAFTBLK_FEATURE_FLAG_WITNESSES: A pool can have machines that are only witnesses.
 *	Since release 0.5.
 */
enum raftblk_feature {
	RAFTBLK_FEATURE_FLAG_SECTIONS = 256,
	RAFTBLK_FEATURE_FLAG_HISTORY = 512,
	RAFTBLK_FEATURE_FLAG_PAXOS = 1024,
	RAFTBLK_FEATURE_FLAG_WRITERS = 2048,
	RAFTBLK_FEATURE_FLAG_LOCKS = 4096,
	RAFTBLK_FEATURE_FLAG_KEYS = 8192,
	RAFTBLK_FEATURE_FLAG_CLIENTS = 16384,
	RAFTBLK_FEATURE_FLAG_HASHES = 32768,
	RAFTBLK_FEATURE_FLAG_GRACE = 65536,
	RAFTBLK_FEATURE_FLAG_CACHE = 131072,
	RAFTBLK_FEATURE_FLAG_CATALOG = 524288,
	RAFTBLK_FEATURE_FLAG_DEVICES = 1048576,
	RAFTBLK_FEATURE_FLAG_WITNESSES = 2097152,
};

/**
 * enum raftblk_cache_mode - When a write completes.
 * @RAFTBLK_CACHE_WRITETHROUGH: When it is committed.
 * @RAFTBLK_CACHE_WRITEBACK: At once.  A flush waits until it is committed.
 */
enum raftblk_cache_mode {
	RAFTBLK_CACHE_WRITETHROUGH = 0,
	RAFTBLK_CACHE_WRITEBACK = 1,
};

/**
 * enum raftblk_election - How a leader is elected.
 * @RAFTBLK_ELECTION_RAFT: Only a member with the newest log can win.
 * @RAFTBLK_ELECTION_PAXOS: A candidate fetches the entries that it lacks from its voters.
 */
enum raftblk_election {
	RAFTBLK_ELECTION_RAFT = 0,
	RAFTBLK_ELECTION_PAXOS = 1,
};

/**
 * enum raftblk_event_kind - What happened.  The attributes that an event has are named in
 *	parentheses.
 * @RAFTBLK_EVENT_UP: The volume was brought up here.
 * @RAFTBLK_EVENT_DOWN: The volume was taken down here.
 * @RAFTBLK_EVENT_ROLE: This member's role changed (role, term).
 * @RAFTBLK_EVENT_LEADER: The leader has changed, or is not known (node-id, term).
 * @RAFTBLK_EVENT_OWNER: The owner has changed, or there is none (node-id, token).
 * @RAFTBLK_EVENT_FENCED: The programs that have the device open here have lost the right
 *	to write (node-id of the new owner).
 * @RAFTBLK_EVENT_CONFIG: The membership changed (index).
 * @RAFTBLK_EVENT_BEHIND: This member needs entries that the leader's log no longer has.
 * @RAFTBLK_EVENT_FAULT: This member has stopped because of an error (error).
 * @RAFTBLK_EVENT_PROVEN: This member had lost entries of its log, and has them again.  It
 *	can lead and vote without restrictions.
 * @RAFTBLK_EVENT_CATCHUP_BEGIN: The leader's log no longer has all entries that this
 *	member needs.  So this member begins to copy the changed data from other members.  Its
 *	own log was emptied, and now begins after an entry that the leader has named (index of
 *	that entry).
 * @RAFTBLK_EVENT_CATCHUP_SOURCE: This member is catching up, and now copies data from
 *	another member (node-id).
 * @RAFTBLK_EVENT_CATCHUP_END: This member has caught up (index of the last entry that is
 *	in its data area).
 * @RAFTBLK_EVENT_REMOVED: This member was removed from the volume (index of the last
 *	configuration that it knows).
 * @RAFTBLK_EVENT_WAITS_FOR_DATA: The leader (node-id) is a witness, and its log no longer
 *	has all entries that the running members need.  I/O waits until another member with data
 *	is up.
 * @RAFTBLK_EVENT_READ_REPAIRED: Blocks that could not be read were rewritten with another
 *	member's data (offset, bytes).
 * @RAFTBLK_EVENT_REPAIR_FAILED: Blocks that the disk cannot read could not be repaired
 *	(offset, bytes).
 * @RAFTBLK_EVENT_VERIFY_DIFFERS: On the leader: the data of a member (node-id) differs
 *	from that of the majority (offset, bytes).  node-id 0: no majority has the same data.
 * @RAFTBLK_EVENT_VERIFY_END: On the leader: all members were compared (error, differ,
 *	mended).
 * @RAFTBLK_EVENT_MENDED: Blocks here differed from the majority and were rewritten
 *	(offset, bytes).
 * @RAFTBLK_EVENT_RESIZED: The volume and its block device here have a new size (size).
 * @RAFTBLK_EVENT_OLDER_DISK: This member runs on an older copy of its disk.  Another
 *	member (node-id) remembers more than the disk has: the term that this member had reached
 *	(term), and the last entry that it had acknowledged (index; 0: not known).
 * @RAFTBLK_EVENT_DISK_STUCK: This member's lower device has not answered for some time
 *	(milliseconds).  Meanwhile another member leads, if one can.
 * @RAFTBLK_EVENT_DISK_ANSWERS: The lower device answers again (milliseconds that it took).
 * @RAFTBLK_EVENT_REFUSED: Another member (node-id) sent a message that cannot be true, and
 *	it was ignored (reason).
 * @RAFTBLK_EVENT_BLOCKS_LOST: Blocks are lost (offset, bytes).  Without node-id: the disk
 *	cannot read them, and no other member has them.  With node-id: they are lost on that
 *	member, from which this one copies data to catch up.
 * @RAFTBLK_EVENT_LOST_FULL: More blocks are lost than this member can list.  Members that
 *	need those blocks cannot finish catching up.
 * @RAFTBLK_EVENT_COPY: Another member (node-id) runs on two machines.  Only the machine
 *	where it was started later is accepted.  The command get shows the addresses of both.
 * @RAFTBLK_EVENT_SUPERSEDED: This member was started on another machine, later than here.
 *	So it no longer takes part on this machine.
 * @RAFTBLK_EVENT_MEMBER_AWAY: Another member (node-id) does not answer (for how many
 *	milliseconds).
 * @RAFTBLK_EVENT_MEMBER_BACK: Another member (node-id) that did not answer has answered
 *	again for some seconds (milliseconds that it was away).
 * @RAFTBLK_EVENT_MAJORITY_LOST: No majority answers, so I/O waits (for how many
 *	milliseconds).
 * @RAFTBLK_EVENT_MAJORITY_BACK: A majority answers again (milliseconds without one).
 * @RAFTBLK_EVENT_UPGRADED: More features are switched on (features, all that are on).
 */
enum raftblk_event_kind {
	RAFTBLK_EVENT_UP = 0,
	RAFTBLK_EVENT_DOWN = 1,
	RAFTBLK_EVENT_ROLE = 2,
	RAFTBLK_EVENT_LEADER = 3,
	RAFTBLK_EVENT_OWNER = 4,
	RAFTBLK_EVENT_FENCED = 5,
	RAFTBLK_EVENT_CONFIG = 6,
	RAFTBLK_EVENT_BEHIND = 7,
	RAFTBLK_EVENT_FAULT = 8,
	RAFTBLK_EVENT_PROVEN = 9,
	RAFTBLK_EVENT_CATCHUP_BEGIN = 10,
	RAFTBLK_EVENT_CATCHUP_SOURCE = 11,
	RAFTBLK_EVENT_CATCHUP_END = 12,
	RAFTBLK_EVENT_REMOVED = 13,
	RAFTBLK_EVENT_WAITS_FOR_DATA = 14,
	RAFTBLK_EVENT_READ_REPAIRED = 15,
	RAFTBLK_EVENT_REPAIR_FAILED = 16,
	RAFTBLK_EVENT_VERIFY_DIFFERS = 17,
	RAFTBLK_EVENT_VERIFY_END = 18,
	RAFTBLK_EVENT_MENDED = 19,
	RAFTBLK_EVENT_RESIZED = 20,
	RAFTBLK_EVENT_OLDER_DISK = 21,
	RAFTBLK_EVENT_DISK_STUCK = 22,
	RAFTBLK_EVENT_DISK_ANSWERS = 23,
	RAFTBLK_EVENT_REFUSED = 24,
	RAFTBLK_EVENT_BLOCKS_LOST = 25,
	RAFTBLK_EVENT_LOST_FULL = 26,
	RAFTBLK_EVENT_COPY = 27,
	RAFTBLK_EVENT_SUPERSEDED = 28,
	RAFTBLK_EVENT_MEMBER_AWAY = 29,
	RAFTBLK_EVENT_MEMBER_BACK = 30,
	RAFTBLK_EVENT_MAJORITY_LOST = 31,
	RAFTBLK_EVENT_MAJORITY_BACK = 32,
	RAFTBLK_EVENT_UPGRADED = 33,
};

/**
 * enum raftblk_refusal - Why a request has failed.  Treat an unknown value as failed.
 * @RAFTBLK_REFUSAL_FAILED: None of the other causes fits.
 * @RAFTBLK_REFUSAL_INVALID: The request is malformed.
 * @RAFTBLK_REFUSAL_NOT_PERMITTED: The caller lacks a privilege.
 * @RAFTBLK_REFUSAL_NO_MODULE: The kernel module is not loaded.
 * @RAFTBLK_REFUSAL_NOT_UP: The volume or pool is not up on this machine.
 * @RAFTBLK_REFUSAL_NOT_FOUND: What the request names does not exist.
 * @RAFTBLK_REFUSAL_EXISTS: The name or the address is taken.
 * @RAFTBLK_REFUSAL_IN_USE: A program, a machine or another volume uses it.
 * @RAFTBLK_REFUSAL_IN_PROGRESS: Another change is under way.
 * @RAFTBLK_REFUSAL_NO_ROOM: A disk, a pool or a table is too full, or too few machines can
 *	take a copy.
 * @RAFTBLK_REFUSAL_OUT_OF_RANGE: The size is too large or too small.
 * @RAFTBLK_REFUSAL_UNSUPPORTED: This kind of volume, member or machine cannot do that.
 * @RAFTBLK_REFUSAL_NOT_UPGRADED: A machine or the volume lacks a feature.
 * @RAFTBLK_REFUSAL_NO_LEADER: No leader is known.  A majority may be missing.
 * @RAFTBLK_REFUSAL_UNREACHABLE: A machine that is needed does not answer.
 * @RAFTBLK_REFUSAL_TIMED_OUT: The request was not confirmed in time.
 * @RAFTBLK_REFUSAL_MAJORITY_AT_RISK: The remaining voters that answer would be no
 *	majority.
 * @RAFTBLK_REFUSAL_LAST_COPY: The volume needs this copy.
 * @RAFTBLK_REFUSAL_NOT_MEMBER: A machine that takes part in the request was removed.
 * @RAFTBLK_REFUSAL_WRONG_KEY: A key or a token is not accepted.
 * @RAFTBLK_REFUSAL_FENCED: A fence prevents it.
 * @RAFTBLK_REFUSAL_DAMAGED: A disk, a copy or a record is damaged.
 * @RAFTBLK_REFUSAL_NOT_CONFIRMED: The tool needs a confirmation, or --yes.
 */
enum raftblk_refusal {
	RAFTBLK_REFUSAL_FAILED = 1,
	RAFTBLK_REFUSAL_INVALID = 2,
	RAFTBLK_REFUSAL_NOT_PERMITTED = 3,
	RAFTBLK_REFUSAL_NO_MODULE = 4,
	RAFTBLK_REFUSAL_NOT_UP = 5,
	RAFTBLK_REFUSAL_NOT_FOUND = 6,
	RAFTBLK_REFUSAL_EXISTS = 7,
	RAFTBLK_REFUSAL_IN_USE = 8,
	RAFTBLK_REFUSAL_IN_PROGRESS = 9,
	RAFTBLK_REFUSAL_NO_ROOM = 10,
	RAFTBLK_REFUSAL_OUT_OF_RANGE = 11,
	RAFTBLK_REFUSAL_UNSUPPORTED = 12,
	RAFTBLK_REFUSAL_NOT_UPGRADED = 13,
	RAFTBLK_REFUSAL_NO_LEADER = 14,
	RAFTBLK_REFUSAL_UNREACHABLE = 15,
	RAFTBLK_REFUSAL_TIMED_OUT = 16,
	RAFTBLK_REFUSAL_MAJORITY_AT_RISK = 17,
	RAFTBLK_REFUSAL_LAST_COPY = 18,
	RAFTBLK_REFUSAL_NOT_MEMBER = 19,
	RAFTBLK_REFUSAL_WRONG_KEY = 20,
	RAFTBLK_REFUSAL_FENCED = 21,
	RAFTBLK_REFUSAL_DAMAGED = 22,
	RAFTBLK_REFUSAL_NOT_CONFIRMED = 23,
};

/**
 * enum raftblk_member_role - What member-set makes of a member.
 * @RAFTBLK_MEMBER_ROLE_VOTER: It gets a vote when it has caught up.
 * @RAFTBLK_MEMBER_ROLE_LEARNER: It keeps its data, and has no vote.
 */
enum raftblk_member_role {
	RAFTBLK_MEMBER_ROLE_VOTER = 1,
	RAFTBLK_MEMBER_ROLE_LEARNER = 2,
};

/* A volume as this member sees it. */
enum raftblk_a_volume {
	RAFTBLK_A_VOLUME_PAD = 1,			/* for alignment */
	RAFTBLK_A_VOLUME_PATH = 2,			/* string */
	RAFTBLK_A_VOLUME_NAME = 3,			/* string */
	RAFTBLK_A_VOLUME_MINOR = 4,			/* u32 */
	RAFTBLK_A_VOLUME_FORCE = 5,			/* flag */
	RAFTBLK_A_VOLUME_UUID = 6,			/* binary */
	RAFTBLK_A_VOLUME_KEY = 7,			/* binary */
	RAFTBLK_A_VOLUME_IO_TIMEOUT = 8,		/* u32 */
	RAFTBLK_A_VOLUME_QUORUM_READS = 9,		/* u8 */
	RAFTBLK_A_VOLUME_SIZE = 10,			/* u64 */
	RAFTBLK_A_VOLUME_BLOCK_SIZE = 11,		/* u32 */
	RAFTBLK_A_VOLUME_NODE_ID = 12,			/* u32 */
	RAFTBLK_A_VOLUME_ROLE = 13,			/* u32, enum raftblk_role */
	RAFTBLK_A_VOLUME_TERM = 14,			/* u64 */
	RAFTBLK_A_VOLUME_LEADER = 15,			/* u32 */
	RAFTBLK_A_VOLUME_OWNER = 16,			/* u32 */
	RAFTBLK_A_VOLUME_OWNER_TOKEN = 17,		/* u64 */
	RAFTBLK_A_VOLUME_OPENERS = 18,			/* u32 */
	RAFTBLK_A_VOLUME_FENCED = 19,			/* u8 */
	RAFTBLK_A_VOLUME_QUORUM = 20,			/* u8 */
	RAFTBLK_A_VOLUME_COMMIT = 21,			/* u64 */
	RAFTBLK_A_VOLUME_APPLIED = 22,			/* u64 */
	RAFTBLK_A_VOLUME_FIRST = 23,			/* u64 */
	RAFTBLK_A_VOLUME_LAST = 24,			/* u64 */
	RAFTBLK_A_VOLUME_DURABLE = 25,			/* u64 */
	RAFTBLK_A_VOLUME_CHECKPOINT = 26,		/* u64 */
	RAFTBLK_A_VOLUME_LOG_SIZE = 27,			/* u64 */
	RAFTBLK_A_VOLUME_LOG_USAGE = 28,		/* u32 */
	RAFTBLK_A_VOLUME_PROOF = 29,			/* u64 */
	RAFTBLK_A_VOLUME_FAULT = 30,			/* s32 */
	RAFTBLK_A_VOLUME_BEHIND = 31,			/* u8 */
	RAFTBLK_A_VOLUME_CONFIG_INDEX = 32,		/* u64 */
	RAFTBLK_A_VOLUME_STATS = 33,			/* nest of RAFTBLK_A_STATS_* */
	RAFTBLK_A_VOLUME_MEMBER = 34,			/* nest of RAFTBLK_A_MEMBER_* */
	RAFTBLK_A_VOLUME_EXTENT_SIZE = 35,		/* u32 */
	RAFTBLK_A_VOLUME_CATCHUP = 36,			/* nest of RAFTBLK_A_CATCHUP_* */
	RAFTBLK_A_VOLUME_RATE_MIN = 37,			/* u64 */
	RAFTBLK_A_VOLUME_RATE_MAX = 38,			/* u64 */
	RAFTBLK_A_VOLUME_REMOVED = 39,			/* u8 */
	RAFTBLK_A_VOLUME_WAITS_FOR_DATA = 40,		/* u8 */
	RAFTBLK_A_VOLUME_REPAIR = 41,			/* flag */
	RAFTBLK_A_VOLUME_STOP = 42,			/* flag */
	RAFTBLK_A_VOLUME_VERIFY = 43,			/* nest of RAFTBLK_A_VERIFY_* */
	RAFTBLK_A_VOLUME_DEVICE_NUMBER = 44,		/* u32 */
	RAFTBLK_A_VOLUME_AS_OF = 45,			/* u64 */
	RAFTBLK_A_VOLUME_DISK_SILENT = 46,		/* u32 */
	RAFTBLK_A_VOLUME_REWRITE = 47,			/* u32 */
	RAFTBLK_A_VOLUME_THIN = 48,			/* flag */
	RAFTBLK_A_VOLUME_LOST_BLOCKS = 49,		/* u64 */
	RAFTBLK_A_VOLUME_ELSEWHERE = 50,		/* nest of RAFTBLK_A_ADDRESS_* */
	RAFTBLK_A_VOLUME_WRITE_LATENCY = 51,		/* nest of RAFTBLK_A_LATENCY_* */
	RAFTBLK_A_VOLUME_LOG_LATENCY = 52,		/* nest of RAFTBLK_A_LATENCY_* */
	RAFTBLK_A_VOLUME_LOG_PATH = 53,			/* string */
	RAFTBLK_A_VOLUME_LOG_DEVICE_NUMBER = 54,	/* u32 */
	RAFTBLK_A_VOLUME_LOG_SILENT = 55,		/* u32 */
	RAFTBLK_A_VOLUME_LOG_FAILED = 56,		/* u8 */
	RAFTBLK_A_VOLUME_LEADS_UNTIL = 57,		/* u64 */
	RAFTBLK_A_VOLUME_FEATURES = 58,			/* u64, enum raftblk_feature */
	RAFTBLK_A_VOLUME_OFFERED_FEATURES = 59,		/* u64, enum raftblk_feature */
	RAFTBLK_A_VOLUME_OWNER_WAIT = 60,		/* u32 */
	RAFTBLK_A_VOLUME_OWNER_READY = 61,		/* u8 */
	RAFTBLK_A_VOLUME_ELECTING = 62,			/* u64 */
	RAFTBLK_A_VOLUME_LEADERS_LOST = 63,		/* u32 */
	RAFTBLK_A_VOLUME_WAITING = 64,			/* u64 */
	RAFTBLK_A_VOLUME_ELECTION = 65,			/* u32, enum raftblk_election */
	RAFTBLK_A_VOLUME_LOCK = 66,			/* nest of RAFTBLK_A_LOCK_* */
	RAFTBLK_A_VOLUME_SHARED = 74,			/* u8 */
	RAFTBLK_A_VOLUME_DISKLESS = 75,			/* u8 */
	RAFTBLK_A_VOLUME_ENCRYPT = 76,			/* u8 */
	RAFTBLK_A_VOLUME_SECRET_NUMBER = 77,		/* u32 */
	RAFTBLK_A_VOLUME_KEYS_VERSION = 78,		/* u64 */
	RAFTBLK_A_VOLUME_KEYS_CHANGING = 79,		/* u8 */
	RAFTBLK_A_VOLUME_SECRETS = 80,			/* binary */
	RAFTBLK_A_VOLUME_TICKET = 81,			/* binary */
	RAFTBLK_A_VOLUME_CLIENT_NAME = 82,		/* string */
	RAFTBLK_A_VOLUME_CLIENT = 83,			/* nest of RAFTBLK_A_CLIENT_* */
	RAFTBLK_A_VOLUME_SHARDS = 84,			/* u32 */
	RAFTBLK_A_VOLUME_COPIES = 85,			/* u32 */
	RAFTBLK_A_VOLUME_SHARD = 86,			/* u32 */
	RAFTBLK_A_VOLUME_OVERVIEW = 87,			/* flag */
	RAFTBLK_A_VOLUME_HOLDER = 88,			/* nest of RAFTBLK_A_HOLDER_* */
	RAFTBLK_A_VOLUME_WRITES_ONCE = 89,		/* u8 */
	RAFTBLK_A_VOLUME_FAR_LEADER = 90,		/* u32 */
	RAFTBLK_A_VOLUME_CACHE = 91,			/* u32, enum raftblk_cache_mode */
	RAFTBLK_A_VOLUME_LOST_WRITES = 92,		/* u32 */
	RAFTBLK_A_VOLUME_IS_POOL = 93,			/* u8 */
	RAFTBLK_A_VOLUME_POOL = 94,			/* string */
	RAFTBLK_A_VOLUME_BARE = 95,			/* u8 */
	RAFTBLK_A_VOLUME_SUSPECT = 96,			/* flag */
	RAFTBLK_A_VOLUME_RECALLING = 97,		/* u8 */
	RAFTBLK_A_VOLUME_SET_BACK = 98,			/* u32 */
	RAFTBLK_A_VOLUME_DATA_GENERATION = 99,		/* u64 */
	RAFTBLK_A_VOLUME_LEASE_UNTIL = 100,		/* u64 */
	RAFTBLK_A_VOLUME_OWNER_HOLDS = 101,		/* u8 */
	RAFTBLK_A_VOLUME_STANDBY_ID = 102,		/* u32 */
	RAFTBLK_A_VOLUME_STANDBY = 103,			/* u8 */
	RAFTBLK_A_VOLUME_FIRST_LOST = 104,		/* u64 */
	RAFTBLK_A_VOLUME_FAILED_WRITE = 105,		/* u64 */
	RAFTBLK_A_VOLUME_OWNER_EXPORTS = 106,		/* flag */

	__RAFTBLK_A_VOLUME_MAX,
	RAFTBLK_A_VOLUME_MAX = (__RAFTBLK_A_VOLUME_MAX - 1)
};

/* A machine that may use the volume without a disk. */
enum raftblk_a_client {
	RAFTBLK_A_CLIENT_PAD = 1,		/* for alignment */
	RAFTBLK_A_CLIENT_ID = 2,		/* u32 */
	RAFTBLK_A_CLIENT_NAME = 3,		/* string */
	RAFTBLK_A_CLIENT_PUBLIC_KEY = 4,	/* binary */
	RAFTBLK_A_CLIENT_CONNECTED = 5,		/* u8 */
	RAFTBLK_A_CLIENT_WRITES = 6,		/* u8 */
	RAFTBLK_A_CLIENT_FENCED = 7,		/* u8 */

	__RAFTBLK_A_CLIENT_MAX,
	RAFTBLK_A_CLIENT_MAX = (__RAFTBLK_A_CLIENT_MAX - 1)
};

/* A member of a group, as seen by a machine that uses the group. */
enum raftblk_a_holder {
	RAFTBLK_A_HOLDER_PAD = 1,		/* for alignment */
	RAFTBLK_A_HOLDER_ID = 2,		/* u32 */
	RAFTBLK_A_HOLDER_MACHINE = 3,		/* u32 */
	RAFTBLK_A_HOLDER_FLAGS = 4,		/* u32, enum raftblk_member_flag */
	RAFTBLK_A_HOLDER_REPLACES = 5,		/* u32 */
	RAFTBLK_A_HOLDER_CONNECTED = 6,		/* u8 */
	RAFTBLK_A_HOLDER_LEADS = 7,		/* u8 */
	RAFTBLK_A_HOLDER_GOOD = 8,		/* u8 */
	RAFTBLK_A_HOLDER_CATCHING_UP = 9,	/* u8 */
	RAFTBLK_A_HOLDER_LACKS_BLOCKS = 10,	/* u8 */

	__RAFTBLK_A_HOLDER_MAX,
	RAFTBLK_A_HOLDER_MAX = (__RAFTBLK_A_HOLDER_MAX - 1)
};

/* A lock that a process holds. */
enum raftblk_a_lock {
	RAFTBLK_A_LOCK_PAD = 1,		/* for alignment */
	RAFTBLK_A_LOCK_NAME = 2,	/* string */
	RAFTBLK_A_LOCK_NODE_ID = 3,	/* u32 */
	RAFTBLK_A_LOCK_TOKEN = 4,	/* u64 */

	__RAFTBLK_A_LOCK_MAX,
	RAFTBLK_A_LOCK_MAX = (__RAFTBLK_A_LOCK_MAX - 1)
};

/*
 * Progress or result of the command verify, which compares the data of all members.  Only
 * the member that was the leader at that time has this.
 */
enum raftblk_a_verify {
	RAFTBLK_A_VERIFY_PAD = 1,		/* for alignment */
	RAFTBLK_A_VERIFY_RUNNING = 2,		/* u8 */
	RAFTBLK_A_VERIFY_STATUS = 3,		/* s32 */
	RAFTBLK_A_VERIFY_DONE = 4,		/* u64 */
	RAFTBLK_A_VERIFY_TOTAL = 5,		/* u64 */
	RAFTBLK_A_VERIFY_DIFFER = 6,		/* u64 */
	RAFTBLK_A_VERIFY_MENDED = 7,		/* u64 */
	RAFTBLK_A_VERIFY_SKIPPED = 8,		/* u64 */
	RAFTBLK_A_VERIFY_IN_PART = 9,		/* u64 */
	RAFTBLK_A_VERIFY_FINDING = 10,		/* nest of RAFTBLK_A_FINDING_* */
	RAFTBLK_A_VERIFY_ENDED = 11,		/* u64 */
	RAFTBLK_A_VERIFY_METADATA_DAMAGED = 12,	/* u64 */
	RAFTBLK_A_VERIFY_METADATA_MENDED = 13,	/* u64 */

	__RAFTBLK_A_VERIFY_MAX,
	RAFTBLK_A_VERIFY_MAX = (__RAFTBLK_A_VERIFY_MAX - 1)
};

/* A range in which a member's data differs from that of the others. */
enum raftblk_a_finding {
	RAFTBLK_A_FINDING_PAD = 1,	/* for alignment */
	RAFTBLK_A_FINDING_NODE_ID = 2,	/* u32 */
	RAFTBLK_A_FINDING_OFFSET = 3,	/* u64 */
	RAFTBLK_A_FINDING_BYTES = 4,	/* u64 */
	RAFTBLK_A_FINDING_MENDED = 5,	/* u8 */

	__RAFTBLK_A_FINDING_MAX,
	RAFTBLK_A_FINDING_MAX = (__RAFTBLK_A_FINDING_MAX - 1)
};

/* Progress of a member that copies changed data from other members to catch up. */
enum raftblk_a_catchup {
	RAFTBLK_A_CATCHUP_PAD = 1,	/* for alignment */
	RAFTBLK_A_CATCHUP_SOURCE = 2,	/* u32 */
	RAFTBLK_A_CATCHUP_DONE = 3,	/* u64 */
	RAFTBLK_A_CATCHUP_TOTAL = 4,	/* u64 */
	RAFTBLK_A_CATCHUP_RECEIVED = 5,	/* u64 */
	RAFTBLK_A_CATCHUP_RATE = 6,	/* u64 */
	RAFTBLK_A_CATCHUP_LEFT_MS = 7,	/* u64 */

	__RAFTBLK_A_CATCHUP_MAX,
	RAFTBLK_A_CATCHUP_MAX = (__RAFTBLK_A_CATCHUP_MAX - 1)
};

/* Address on which a member listens. */
enum raftblk_a_address {
	RAFTBLK_A_ADDRESS_IP = 1,	/* binary */
	RAFTBLK_A_ADDRESS_PORT = 2,	/* u16 */

	__RAFTBLK_A_ADDRESS_MAX,
	RAFTBLK_A_ADDRESS_MAX = (__RAFTBLK_A_ADDRESS_MAX - 1)
};

/* A member of a volume.  The fields from progress on are present only if they are known. */
enum raftblk_a_member {
	RAFTBLK_A_MEMBER_PAD = 1,			/* for alignment */
	RAFTBLK_A_MEMBER_ID = 2,			/* u32 */
	RAFTBLK_A_MEMBER_FLAGS = 3,			/* u32, enum raftblk_member_flag */
	RAFTBLK_A_MEMBER_ADDRESS = 4,			/* nest of RAFTBLK_A_ADDRESS_* */
	RAFTBLK_A_MEMBER_INCARNATION = 5,		/* binary */
	RAFTBLK_A_MEMBER_SELF = 6,			/* u8 */
	RAFTBLK_A_MEMBER_PROGRESS = 7,			/* u32, enum raftblk_progress */
	RAFTBLK_A_MEMBER_MATCH = 8,			/* u64 */
	RAFTBLK_A_MEMBER_LAG = 9,			/* u64 */
	RAFTBLK_A_MEMBER_LAG_BYTES = 10,		/* u64 */
	RAFTBLK_A_MEMBER_HEARD = 11,			/* u64 */
	RAFTBLK_A_MEMBER_CONNECTED_CONTROL = 12,	/* u8 */
	RAFTBLK_A_MEMBER_CONNECTED_DATA = 13,		/* u8 */
	RAFTBLK_A_MEMBER_TX_BYTES = 14,			/* u64 */
	RAFTBLK_A_MEMBER_RX_BYTES = 15,			/* u64 */
	RAFTBLK_A_MEMBER_TX_MESSAGES = 16,		/* u64 */
	RAFTBLK_A_MEMBER_RX_MESSAGES = 17,		/* u64 */
	RAFTBLK_A_MEMBER_RECONNECTS = 18,		/* u64 */
	RAFTBLK_A_MEMBER_LAST_ERROR = 19,		/* s32 */
	RAFTBLK_A_MEMBER_INCOMPLETE = 20,		/* u8 */
	RAFTBLK_A_MEMBER_REPLACES = 21,			/* u32 */
	RAFTBLK_A_MEMBER_LAG_TIME = 22,			/* u64 */
	RAFTBLK_A_MEMBER_RUNS_AT = 23,			/* nest of RAFTBLK_A_ADDRESS_* */
	RAFTBLK_A_MEMBER_COPY_AT = 24,			/* nest of RAFTBLK_A_ADDRESS_* */
	RAFTBLK_A_MEMBER_AWAY = 25,			/* u64 */
	RAFTBLK_A_MEMBER_CATCHUP = 26,			/* nest of RAFTBLK_A_CATCHUP_* */
	RAFTBLK_A_MEMBER_OFFERED_FEATURES = 27,		/* u64, enum raftblk_feature */
	RAFTBLK_A_MEMBER_NEEDS_RELEASE = 28,		/* string */
	RAFTBLK_A_MEMBER_TROUBLES = 29,			/* u32, enum raftblk_trouble */
	RAFTBLK_A_MEMBER_UNHEARD_ID = 30,		/* u32 */
	RAFTBLK_A_MEMBER_WRITES = 39,			/* u8 */
	RAFTBLK_A_MEMBER_FENCED = 40,			/* u8 */
	RAFTBLK_A_MEMBER_PUBLIC_KEY = 41,		/* binary */
	RAFTBLK_A_MEMBER_ENCRYPTED = 42,		/* u8 */
	RAFTBLK_A_MEMBER_MACHINE = 43,			/* u32 */
	RAFTBLK_A_MEMBER_RESTS = 44,			/* u8 */
	RAFTBLK_A_MEMBER_ALONE_SINCE = 45,		/* u64 */

	__RAFTBLK_A_MEMBER_MAX,
	RAFTBLK_A_MEMBER_MAX = (__RAFTBLK_A_MEMBER_MAX - 1)
};

/* Counters of a volume. */
enum raftblk_a_stats {
	RAFTBLK_A_STATS_PAD = 1,		/* for alignment */
	RAFTBLK_A_STATS_READS = 2,		/* u64 */
	RAFTBLK_A_STATS_READ_BYTES = 3,		/* u64 */
	RAFTBLK_A_STATS_WRITES = 4,		/* u64 */
	RAFTBLK_A_STATS_WRITE_BYTES = 5,	/* u64 */
	RAFTBLK_A_STATS_DISCARDS = 6,		/* u64 */
	RAFTBLK_A_STATS_DISCARD_BYTES = 7,	/* u64 */
	RAFTBLK_A_STATS_ERRORS = 8,		/* u64 */
	RAFTBLK_A_STATS_LOG_WRITES = 9,		/* u64 */
	RAFTBLK_A_STATS_LOG_WRITE_BYTES = 10,	/* u64 */
	RAFTBLK_A_STATS_LOG_READS = 11,		/* u64 */
	RAFTBLK_A_STATS_LOG_READ_BYTES = 12,	/* u64 */
	RAFTBLK_A_STATS_APPLIES = 13,		/* u64 */
	RAFTBLK_A_STATS_APPLY_BYTES = 14,	/* u64 */
	RAFTBLK_A_STATS_FLUSHES = 15,		/* u64 */
	RAFTBLK_A_STATS_VOTES = 16,		/* u64 */
	RAFTBLK_A_STATS_CHECKPOINTS = 17,	/* u64 */
	RAFTBLK_A_STATS_ROUNDS = 18,		/* u64 */
	RAFTBLK_A_STATS_FETCHES = 19,		/* u64 */
	RAFTBLK_A_STATS_FETCH_BYTES = 20,	/* u64 */
	RAFTBLK_A_STATS_SERVES = 21,		/* u64 */
	RAFTBLK_A_STATS_SERVE_BYTES = 22,	/* u64 */
	RAFTBLK_A_STATS_REPAIRED = 23,		/* u64 */
	RAFTBLK_A_STATS_REPAIR_FAILED = 24,	/* u64 */
	RAFTBLK_A_STATS_METADATA_DAMAGED = 25,	/* u64 */
	RAFTBLK_A_STATS_METADATA_MENDED = 26,	/* u64 */

	__RAFTBLK_A_STATS_MAX,
	RAFTBLK_A_STATS_MAX = (__RAFTBLK_A_STATS_MAX - 1)
};

/*
 * Numbers of operations by the time that they took.  The name of a counter is the longest
 * time that it counts, in µs; shorter times belong to the counters before it.
 */
enum raftblk_a_latency {
	RAFTBLK_A_LATENCY_PAD = 1,		/* for alignment */
	RAFTBLK_A_LATENCY_SUM_US = 2,		/* u64 */
	RAFTBLK_A_LATENCY_LE_64 = 3,		/* u64 */
	RAFTBLK_A_LATENCY_LE_128 = 4,		/* u64 */
	RAFTBLK_A_LATENCY_LE_256 = 5,		/* u64 */
	RAFTBLK_A_LATENCY_LE_512 = 6,		/* u64 */
	RAFTBLK_A_LATENCY_LE_1024 = 7,		/* u64 */
	RAFTBLK_A_LATENCY_LE_2048 = 8,		/* u64 */
	RAFTBLK_A_LATENCY_LE_4096 = 9,		/* u64 */
	RAFTBLK_A_LATENCY_LE_8192 = 10,		/* u64 */
	RAFTBLK_A_LATENCY_LE_16384 = 11,	/* u64 */
	RAFTBLK_A_LATENCY_LE_32768 = 12,	/* u64 */
	RAFTBLK_A_LATENCY_LE_65536 = 13,	/* u64 */
	RAFTBLK_A_LATENCY_LE_131072 = 14,	/* u64 */
	RAFTBLK_A_LATENCY_LE_262144 = 15,	/* u64 */
	RAFTBLK_A_LATENCY_LE_524288 = 16,	/* u64 */
	RAFTBLK_A_LATENCY_LE_1048576 = 17,	/* u64 */
	RAFTBLK_A_LATENCY_LE_2097152 = 18,	/* u64 */
	RAFTBLK_A_LATENCY_LE_4194304 = 19,	/* u64 */
	RAFTBLK_A_LATENCY_LE_8388608 = 20,	/* u64 */
	RAFTBLK_A_LATENCY_MORE = 21,		/* u64 */

	__RAFTBLK_A_LATENCY_MAX,
	RAFTBLK_A_LATENCY_MAX = (__RAFTBLK_A_LATENCY_MAX - 1)
};

/* An event.  Its type decides which fields are present. */
enum raftblk_a_event {
	RAFTBLK_A_EVENT_PAD = 1,		/* for alignment */
	RAFTBLK_A_EVENT_TYPE = 2,		/* u32, enum raftblk_event_kind */
	RAFTBLK_A_EVENT_NAME = 3,		/* string */
	RAFTBLK_A_EVENT_MINOR = 4,		/* u32 */
	RAFTBLK_A_EVENT_NODE_ID = 5,		/* u32 */
	RAFTBLK_A_EVENT_ROLE = 6,		/* u32, enum raftblk_role */
	RAFTBLK_A_EVENT_TERM = 7,		/* u64 */
	RAFTBLK_A_EVENT_TOKEN = 8,		/* u64 */
	RAFTBLK_A_EVENT_INDEX = 9,		/* u64 */
	RAFTBLK_A_EVENT_ERROR = 10,		/* s32 */
	RAFTBLK_A_EVENT_OFFSET = 11,		/* u64 */
	RAFTBLK_A_EVENT_BYTES = 12,		/* u64 */
	RAFTBLK_A_EVENT_DIFFER = 13,		/* u64 */
	RAFTBLK_A_EVENT_MENDED = 14,		/* u64 */
	RAFTBLK_A_EVENT_SIZE = 15,		/* u64 */
	RAFTBLK_A_EVENT_MILLISECONDS = 16,	/* u64 */
	RAFTBLK_A_EVENT_REASON = 17,		/* string */
	RAFTBLK_A_EVENT_FEATURES = 18,		/* u64, enum raftblk_feature */

	__RAFTBLK_A_EVENT_MAX,
	RAFTBLK_A_EVENT_MAX = (__RAFTBLK_A_EVENT_MAX - 1)
};

/* A request to the leader, and its result. */
enum raftblk_a_change {
	RAFTBLK_A_CHANGE_PAD = 1,		/* for alignment */
	RAFTBLK_A_CHANGE_UUID = 2,		/* binary */
	RAFTBLK_A_CHANGE_NAME = 3,		/* string */
	RAFTBLK_A_CHANGE_MINOR = 4,		/* u32 */
	RAFTBLK_A_CHANGE_SHARD = 5,		/* u32 */
	RAFTBLK_A_CHANGE_ONE_GROUP = 6,		/* flag */
	RAFTBLK_A_CHANGE_NODE_ID = 7,		/* u32 */
	RAFTBLK_A_CHANGE_ROLE = 8,		/* u32, enum raftblk_member_role */
	RAFTBLK_A_CHANGE_ADDRESS = 9,		/* nest of RAFTBLK_A_ADDRESS_* */
	RAFTBLK_A_CHANGE_FORCE = 10,		/* flag */
	RAFTBLK_A_CHANGE_IF_IDLE = 11,		/* flag */
	RAFTBLK_A_CHANGE_FENCED_AT = 12,	/* u64 */
	RAFTBLK_A_CHANGE_REQUEST = 13,		/* binary */
	RAFTBLK_A_CHANGE_REFUSAL = 14,		/* u32, enum raftblk_refusal */
	RAFTBLK_A_CHANGE_MAY_TAKE_EFFECT = 15,	/* flag */
	RAFTBLK_A_CHANGE_PEER = 16,		/* nest of RAFTBLK_A_ADDRESS_* */
	RAFTBLK_A_CHANGE_ASKED = 17,		/* flag */
	RAFTBLK_A_CHANGE_ANSWERED = 18,		/* flag */
	RAFTBLK_A_CHANGE_ANSWER_LOST = 19,	/* flag */
	RAFTBLK_A_CHANGE_BLOCKER = 20,		/* u32 */
	RAFTBLK_A_CHANGE_ROOM = 21,		/* u64 */
	RAFTBLK_A_CHANGE_KEYS_VERSION = 22,	/* u64 */
	RAFTBLK_A_CHANGE_MEMBER = 23,		/* nest of RAFTBLK_A_MEMBER_* */
	RAFTBLK_A_CHANGE_NEXT_ID = 24,		/* u32 */
	RAFTBLK_A_CHANGE_COPIES = 25,		/* u32 */

	__RAFTBLK_A_CHANGE_MAX,
	RAFTBLK_A_CHANGE_MAX = (__RAFTBLK_A_CHANGE_MAX - 1)
};

/**
 * enum raftblk_cmd - Commands.
 * @RAFTBLK_CMD_UP: Bring up the member that is on the given device. If its log is on
 *	another device, that one has to be named as well. The copy of a shard needs the
 *	attribute shard, and its volume has to be up. A copy in a pool needs the pool, and comes
 *	up bare. With a ticket instead of a device, this machine attaches as a client.
 * @RAFTBLK_CMD_DOWN: Take a volume down on this machine, and release its lower device. If
 *	the device does not answer, the acknowledgement says so, and the device is released when
 *	it answers again. The copies of shards go down with their volume. A pool goes down only
 *	after its volumes.
 * @RAFTBLK_CMD_GET: Show the state of one volume, or of all, without the key.
 * @RAFTBLK_CMD_TOKEN: Show the volume's token, which another machine needs to join, and
 *	this member's secrets. A client has no such token, but its own secrets, and its ticket
 *	with the newest members.
 * @RAFTBLK_CMD_SET: Change settings of a volume, only on this member and until the volume
 *	is taken down. With owner-wait or owner-ready, the owner gives a notice to all members.
 *	That counts when the command get shows it, and ends with the ownership. With suspect,
 *	all other settings are ignored.
 * @RAFTBLK_CMD_VERIFY: On the leader: begin or stop comparing the data of all members. The
 *	command returns at once; the command get shows the progress.
 * @RAFTBLK_CMD_EVENT: Something happened to a volume.
 * @RAFTBLK_CMD_ATTACH: Give a volume of a pool a block device on this machine. With minor,
 *	that is the device of a copy which is up and bare. With pool, name, uuid, size and
 *	block-size, this machine uses the volume without a copy; size may be less than the
 *	volume has. The command down ends both.
 * @RAFTBLK_CMD_MEMBER_REMOVE: Remove a member. For a machine of a pool or of a volume with
 *	shards, run 'raftblk member remove' instead. The module changes only one group. It does
 *	not know whether that machine has the last copy of a shard, a volume or a snapshot, or
 *	still writes there.
 * @RAFTBLK_CMD_MEMBER_SET: Change the role of a member, its address, or both. Only a plain
 *	volume has learners. With shards, give a new address to each shard that has a copy on
 *	the machine, and then to the root.
 * @RAFTBLK_CMD_TRANSFER: Hand leadership to another voter. If that one leads already, the
 *	refusal may be exists. Leadership returns by itself to a voter that has the volume open
 *	for writing.
 * @RAFTBLK_CMD_FENCE: Let a member or client neither read nor write, until unfence. A
 *	client may fence only itself. With shards, fence in the root, and then in each shard. A
 *	client has the same id in all groups. A member of the root has the id 2000000 + its own
 *	in a shard and in a pool's volume. In a pool's volume, also fence each member that
 *	member-list shows on that machine.
 * @RAFTBLK_CMD_UNFENCE: Lift a fence, if there is one. A fence that is set meanwhile
 *	stays. With shards, the root comes last.
 * @RAFTBLK_CMD_MEMBER_LIST: Ask the leader of a shard, or of a volume in a pool, for the
 *	committed members. If they show that this machine's copy has left, that copy stops as a
 *	removed member. The answer stops no copy from before the rescue of its shard, because
 *	such a copy may have newer data.
 * @RAFTBLK_CMD_CHANGE: Take any other change to the leader, such as a new size, a setting
 *	or a new key.
 */
enum raftblk_cmd {
	RAFTBLK_CMD_UP = 1,
	RAFTBLK_CMD_DOWN = 2,
	RAFTBLK_CMD_GET = 3,
	RAFTBLK_CMD_TOKEN = 4,
	RAFTBLK_CMD_SET = 5,
	RAFTBLK_CMD_VERIFY = 6,
	RAFTBLK_CMD_EVENT = 7,
	RAFTBLK_CMD_ATTACH = 8,
	RAFTBLK_CMD_MEMBER_REMOVE = 9,
	RAFTBLK_CMD_MEMBER_SET = 10,
	RAFTBLK_CMD_TRANSFER = 11,
	RAFTBLK_CMD_FENCE = 12,
	RAFTBLK_CMD_UNFENCE = 13,
	RAFTBLK_CMD_MEMBER_LIST = 14,
	RAFTBLK_CMD_CHANGE = 15,

	__RAFTBLK_CMD_MAX,
	RAFTBLK_CMD_MAX = (__RAFTBLK_CMD_MAX - 1)
};

#endif /* _UAPI_RAFTBLK_H */
