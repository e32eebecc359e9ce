/* SPDX-License-Identifier: GPL-2.0 */
/* A requested change of the volume: what it asks for, and how it ends. */
#ifndef RAFTBLK_CHANGE_H
#define RAFTBLK_CHANGE_H

#include "../format/clients.h"
#include "../format/config.h"
#include "../format/entry.h"
#include "../format/lock.h"
#include "wire_change.h"

#define RAFTBLK_NO_EPOCH	(~0ULL)

/**
 * struct raftblk_asker - what the one who asks for a change has proved in the handshake
 * @kind: RAFTBLK_ASKER_SELF: the change has not come over the network
 * @public_key: its own key
 * @token: with RAFTBLK_ASKER_TOKEN and RAFTBLK_ASKER_CLIENT
 * @client: with RAFTBLK_ASKER_CLIENT: 0, or the client that has this token and key in the root
 * @clock: this machine's time when the request came, in seconds since 1970
 */
struct raftblk_asker {
	enum {
		RAFTBLK_ASKER_SELF,
		RAFTBLK_ASKER_MEMBER,
		RAFTBLK_ASKER_TOKEN,
		RAFTBLK_ASKER_CLIENT,
	} kind;
	u8 public_key[RAFTBLK_KEY_LEN];
	u8 token[RAFTBLK_KEY_LEN];
	u32 client;
	u64 clock;
};

/**
 * struct raftblk_change - a requested change of membership, leadership, size, settings or features
 * @features: UPGRADE: the features to switch on.  JOIN: those that the joiner has
 * @size: RESIZE: new size of the volume, in sectors.  SHARDS: what it is to use of each shard
 * @assume_zero: RESIZE: the space after the data area already reads as zeros on all members
 * @member: JOIN: incarnation is the UUID of the joiner's disk, addr the joiner's address, and id
 *	its new node id (set by the replica).  SET: addr is the new address; family 0: no change
 * @member.replaces: JOIN: 0, or the member that the joiner replaces when it has caught up.  The
 *	joiner becomes a voter if that member is or will be one, else a learner
 * @tune: TUNE: which settings to change, RAFTBLK_TUNE_*.  The new values are in @io_timeout_ms and
 *	@quorum_reads, and the new rates of member @to in @member.rate_min and rate_max
 * @paxos: ELECTION: elect leaders by Paxos, not by Raft
 * @writeback: CACHE: writes may complete before they are committed
 * @shared: SHARE: several machines may write.  If not, a shard needs the root's owner in @to, with
 *	the id under which it writes there, or 0
 * @epoch: SHARE, for a shard: the root's newest token.  An owner with a lower epoch loses its
 *	right.  To share a root: the epoch that all shards were told, or RAFTBLK_NO_EPOCH.  If the
 *	volume has had a cache, it has to be the newest token.  The tool of release 0.4 gives 0
 * @only_older: SHARE, for a shard: only end the rights with a lower epoch.  A leader of release 0.4
 *	ignores this, and goes by @shared and @to
 * @by: FENCE: node id of the member that asks, or 0
 * @if_idle: FENCE: refuse if @to has the device open for writing
 * @copies: REMOVE, in a pool: so many voters have to stay.  0: as many as the superblock says
 * @force: REMOVE: give up the blocks that only this member may have.  If it is being replaced, wait
 *	for that.  A leader of release 0.4 hangs up, so set this only after -ENODATA
 * @fenced_at: UNFENCE: index of the entry that has fenced the member: the version of its row
 * @learner: JOIN: the joiner stays a learner.  Ignored with @witness or @member.replaces
 * @witness: JOIN: the joiner is a witness.  It becomes a voter when it has the log
 * @to: TRANSFER, REMOVE, SET, TUNE, LEAVE, FENCE, UNFENCE, CLIENT: node id of the member or client.
 *	PAUSE: with BEGIN, how many machines take a snapshot; else the node id of one of them in the
 *	root, or 0 for the command that has begun the pause
 * @role: SET: the new role of the member
 * @lock_op, @lock: LOCK: what to do, and for whom.  The replica sets lock.token if it is held
 * @read_term: set by the replica: LOCK, CLIENT, PAUSE: the term in which read number @ctx began
 * @keys_op: KEYS: what to do
 * @token, @seconds: KEYS: the new token, and how long it lasts
 * @client_op: CLIENT: what to do.  ADD has @name and @token.  The replica sets @to for ATTACH
 * @pause_op, @nonce: PAUSE: what to do, and with which pause
 * @end: set by the replica: PAUSE with BEGIN: the last entry of the log.  LOCK with RELEASE: the
 *	last committed one, so it covers each write that had completed before the question
 * @asker: who asks
 * @asked_at: set by the replica: when the change came
 * @deadline: when to give up, 0: never
 * @status: the result: 0, or one of the errors below
 * @leader: set by the replica at the end: node id of the leader, 0: not known
 * @who, @room: set by the replica: RESIZE, UPGRADE: the member that is not ready, and its room
 * @index: set by the replica: the entry that must be committed
 * @forces: set by the replica: @force, once the asker has passed the leader's checks
 * @started: set by the replica: the change has begun, and waits until entry @index is committed
 * @ctx: set by the replica: RESIZE: ctx of the messages that ask the members for room
 *
 * - JOIN adds a learner, which becomes a voter when it has caught up, unless @learner is set.  JOIN
 *   may be repeated: the same disk gets the same id and keeps its role.
 * - REMOVE ends when the member has left, and the volume has a new secret.
 * - SET to voter ends when the change is committed, but the member gets its vote only when it has
 *   caught up.  SET to learner ends when the vote is gone.
 * - RESIZE ends when the new size applies.  A repeated RESIZE continues where the last one was,
 *   because members keep the room that they have made.
 * - LEAVE only asks whether the member may go down.
 * - UPGRADE ends when the features are on, at once if they were on before.
 * - CLIENT may be repeated.  A removal ends when the client can no longer write in this group.
 * - SHARDS is for a root.  The one who asks has made all shards large enough.
 * - PAUSE may be repeated.  BEGIN ends when the log stands still, and all of it is committed.
 *   AWAIT ends when the voter on machine @to has stored all of it.  DONE only takes a note.
 * - A client may only ask for its own ATTACH and LOCK, and to FENCE itself.
 * - LOCK may be repeated.  If a take or a confirmation ends with 0, the lock is not freed before
 *   params.lock_ns have passed since it was asked for, except by a release.  A confirmation adds
 *   the holder's extra time.
 *
 * If REMOVE or SET takes away the leader's own vote, the leader hands leadership over.  Then the
 * change ends with -EREMOTE, and has to be repeated on the new leader.
 *
 * Errors:
 * - of all: -EREMOTE: ask @leader; -ETIMEDOUT; -EPERM: this member has left the volume; -EIO: this
 *   member has stopped after a fault; -ESHUTDOWN; -ENOENT: there is no member @to
 * - of all, about @asker: -EKEYREVOKED: its key is not that of a member; -ENOKEY: its token is
 *   unknown; -EKEYEXPIRED; -EUSERS: another machine has used the token; -EKEYREJECTED: what it has
 *   proved does not allow this change
 * - JOIN, REMOVE, SET: -EINPROGRESS: another change is under way; -EALREADY: the member is being
 *   replaced, or replaces another one; -EADDRINUSE: another member has that address; -EINVAL: bad
 *   address; -EBUSY: the member is the last voter with data; -ETXTBSY: the member has the device
 *   open for writing; -EHOSTDOWN: the other voters that can be reached are no majority
 * - REMOVE, in a shard or a volume of a pool: -ESTALE: it would lack a copy; -ENODATA: the other
 *   members have lost blocks, which this one may have
 * - JOIN: -ENOENT: there is no member to replace; -ENOSPC: too many members;
 *   -EOPNOTSUPP: a member with data cannot replace a witness, nor the reverse, and a volume with
 *   shards has neither witnesses nor learners; -EIDRM: the joiner
 *   was removed again; -EPROTONOSUPPORT: the joiner lacks a feature of the volume
 * - TRANSFER: -ENOENT: @to is no voter; -EOPNOTSUPP: @to is a witness
 * - RESIZE: -EINVAL: not a multiple of RAFTBLK_BLOCK_SECTORS; -EFBIG: no volume can be that large;
 *   -ERANGE: it would shrink; -EINPROGRESS: another RESIZE is under way.  The other errors are
 *   about member @who: -ENOSPC: its device has room for only @room sectors; -EHOSTDOWN: it is away;
 *   -ESTALE: it is catching up; -ETIMEDOUT: it has not answered, or has made room for only @room
 *   sectors so far; or another -errno: its device failed
 * - LEAVE: -EHOSTDOWN: another node writes or holds a lock, and would lose its majority
 * - UPGRADE: -EPROTONOSUPPORT: member @who lacks one of the features; -EHOSTDOWN: member @who is
 *   away; -EINVAL: one of the features needs another one; -E2BIG: the sections are full
 * - ELECTION, FENCE, UNFENCE, SHARE, KEYS, CACHE: -EOPNOTSUPP: the volume lacks the feature
 * - SHARE, CACHE: -EMEDIUMTYPE: the volume would be shared and have a write cache, and the leader,
 *   the writer or the asker cannot suspend that.  It is older than release 0.5
 * - TUNE, CACHE: -EBUSY: a service exports the volume, so it gets no io-timeout and no write cache
 * - CLIENT: -EOPNOTSUPP: the volume lacks the feature; -EEXIST: another client has the name;
 *   -ENOSPC: there are too many clients; -ENOENT: there is no client @to; -EKEYEXPIRED: the
 *   volume has got a new secret before the client has attached, so ADD it again
 * - SHARDS: -EOPNOTSUPP: this is no root; -EINVAL: not whole stripes, or too large; -ERANGE: it
 *   would shrink
 * - KEYS: -ENOSPC: there is no room for another token
 * - FENCE: -EACCES: member @by is fenced itself; -ETXTBSY: see @if_idle
 * - UNFENCE: -ESTALE: member @who is fenced by the committed entry @room, not by @fenced_at.  So
 *   with a @fenced_at of 0, UNFENCE only asks
 * - SHARE: -EBUSY: a service, or a keeper, has the volume; -ETXTBSY: several machines write;
 *   -ESTALE: see @epoch
 * - LOCK: -EOPNOTSUPP: the volume lacks the feature; -ENOENT: that node may not hold locks; -EBUSY:
 *   a process on member @who holds it; -ENOSPC, -E2BIG: there is no room for another lock;
 *   -ENOLCK: the one who asks for a confirmation does not hold it
 * - PAUSE: -EOPNOTSUPP: this is no volume of a pool; -ESTALE: that pause has ended; -ETIMEDOUT: it
 *   has not begun; -ENOENT: machine @to has no voter
 */
struct raftblk_change {
	enum raftblk_change_kind kind;
	struct raftblk_member member;
	u64 features;
	u64 size;
	bool assume_zero;
	u8 tune;
	u32 io_timeout_ms;
	bool quorum_reads;
	bool paxos;
	bool writeback;
	bool shared;
	u64 epoch;
	bool only_older;
	u32 by;
	bool if_idle;
	u8 copies;
	bool force;
	u64 fenced_at;
	bool learner;
	bool witness;
	u32 to;
	enum raftblk_set_role role;
	enum raftblk_lock_op lock_op;
	struct raftblk_lock lock;
	u64 read_term;
	enum raftblk_keys_op keys_op;
	u8 token[RAFTBLK_KEY_LEN];
	u32 seconds;
	enum raftblk_client_op client_op;
	char name[RAFTBLK_NAME_LEN];
	enum raftblk_pause_op pause_op;
	u64 nonce;
	struct raftblk_point end;
	struct raftblk_asker asker;
	u64 asked_at;
	u64 deadline;
	int status;
	u32 leader;
	u32 who;
	u64 room;
	struct list_head link;
	u64 index;
	bool forces;
	bool started;
	u64 ctx;
};

#endif /* RAFTBLK_CHANGE_H */
