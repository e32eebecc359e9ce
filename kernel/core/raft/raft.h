/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Consensus: elections, replication, commit, read confirmation, leadership transfer and membership.
 * It follows "Consensus: Bridging Theory and Practice" (D. Ongaro, 2014, "the thesis"), with
 * pre-vote, check-quorum and leases always on, and the numbered rules in
 * Documentation/internals/overview.md.
 *
 * This code neither sleeps nor does I/O.  Events go in through the functions below; each changes
 * the state and returns at once.  Messages come out of raft_poll(), one at a time, until there are
 * no more.  A message is made when it is polled, from the state at that moment, so there is no
 * queue, and a slow peer costs no memory.
 *
 * Persist before you answer: raft_poll() hands out a vote, a request for votes or an
 * acknowledgement only when everything that it depends on is on stable storage.  The caller
 * reports this with raft_vote_durable() and raft_log_durable().
 *
 * Time is in nanoseconds, by a clock that also runs during suspend.  Each event brings the time.
 */
#ifndef RAFTBLK_RAFT_H
#define RAFTBLK_RAFT_H

#include "../log/log.h"
#include "../msg/kind.h"
#include "raft_parts.h"

enum raft_role {
	RAFT_FOLLOWER = RAFTBLK_ROLE_FOLLOWER,
	RAFT_PRECANDIDATE = RAFTBLK_ROLE_PRECANDIDATE,
	RAFT_CANDIDATE = RAFTBLK_ROLE_CANDIDATE,
	RAFT_LEADER = RAFTBLK_ROLE_LEADER,
};

/**
 * struct raft_params - timing and flow control
 * @election_ns: a leader that has not heard from a majority for this long steps down.  Many other
 *	times are multiples of it
 * @withhold_ns: a member that has heard from a leader votes for no other candidate for this long.
 *	Followers stand for election only when the leader has been silent for at least this long
 * @heartbeat_ns: time between heartbeats
 * @lease_percent: length of the lease as a percentage of withhold_ns, counted from when the
 *	heartbeat was sent; the rest allows for clocks that drift apart
 * @window_bytes: a peer with this much unacknowledged payload gets no more entries
 * @window_entries: maximum number of unacknowledged entries in flight to one peer
 * @batch_bytes: maximum payload of an APPEND with more than one entry
 * @quorum_reads: do not use the lease, confirm every read with a majority
 * @paxos: as a candidate, fetch the entries that voters have and this member lacks (raft_paxos.c)
 * @align_sectors: largest alignment in any member's log, to compute how much space entries need
 * @recall_ns: a member that has just started asks the others which votes and acknowledgements it
 *	has given (raft_recall.c), and waits this long for the answers; 0: it does not ask
 */
struct raft_params {
	u64 election_ns;
	u64 withhold_ns;
	u64 heartbeat_ns;
	u32 lease_percent;
	u32 window_bytes;
	u32 window_entries;
	u32 batch_bytes;
	bool quorum_reads;
	bool paxos;
	u32 align_sectors;
	u64 recall_ns;
};

/*
 * Default of recall_ns: the longest time until a connection is made (see dial.c), and a second for
 * the handshake, the question and the answer.  If a member waited less after its start, it could
 * miss the answer of a member that is up.
 */
#define RAFT_RECALL_NS	(4000 * RAFTBLK_NSEC_PER_MSEC)

#define RAFT_ELECTION_NS (1000 * RAFTBLK_NSEC_PER_MSEC)

/*
 * How old a message can be when it is read, in election times.  The oldest ones are greetings,
 * because they are part of a handshake, which may take long (see dial.c).
 */
#define RAFT_LATE_TIMES	6

#define RAFT_PARAMS_DEFAULT { \
	.election_ns = RAFT_ELECTION_NS, \
	.withhold_ns = 500 * RAFTBLK_NSEC_PER_MSEC, \
	.heartbeat_ns = 100 * RAFTBLK_NSEC_PER_MSEC, \
	.lease_percent = 80, \
	.window_bytes = 8U << 20, \
	.window_entries = 1024, \
	.batch_bytes = 512U << 10, \
	.quorum_reads = false, \
	.align_sectors = RAFTBLK_RECORD_HEADER_MAX / 512, \
	.recall_ns = RAFT_RECALL_NS, \
}

#define RAFT_CONFIG_HISTORY	4

/*
 * Leadership is only handed to a member that lacks at most this many entries, because nothing can
 * be proposed until it has them.
 */
#define RAFT_HAND_OVER_LAG	64

/**
 * struct raft - one member's consensus state
 * @id: this member
 * @log: the log; consensus appends to it and cuts it
 * @term, @voted_for: present values; durable when vote_durable == vote_wanted
 * @vote_wanted: number of changes of (term, voted_for) so far
 * @vote_durable: number of the last change that is durable in both vote slots on disk
 * @leader: leader of @term if known, else 0
 * @commit: highest index known to be committed.  Every leader of a later term has the same entries
 *	up to this index.  They may be applied here if they are also durable here (log->durable)
 * @contradicted: entries committed here differ from those committed on others.  This happens only
 *	if a disk was replaced by an older copy of it.  This member must stop
 * @proof: this member may have lost entries up to proof.index that it acknowledged in proof.term or
 *	before.  Until its log reaches this point again, it does not stand for election, and votes
 *	only for members that cannot lack those entries.  Index 0: nothing is lost;
 *	RAFTBLK_INDEX_MAX: nobody knows how far the loss reaches
 * @incomplete: this member needs entries that have left the leader's log, so it gets the changed
 *	parts of the data area from another member.  Until it has them all, its data is a mixture of
 *	old and new, and its acknowledgements do not count
 * @boundary: while incomplete: the committed entry after which this member's log begins.  This
 *	member votes for candidates whose log reaches @boundary, even if its own log reaches further
 * @seen_commit: while incomplete: highest index that is committed according to other members.
 *	Entries up to there may still be missing here
 * @lost_blocks: set by the replica: this member has lost blocks
 * @config: the configuration in force: the newest in the log, committed or not
 * @past: the configurations before @config, oldest first; they come back if the log is cut
 * @incoming: work space for the next configuration
 * @config_gen: incremented when @config changes, because peer[i] may then be another member
 * @removed: this member was told that it has left, and no longer takes part
 * @guest: 0, or the id of a member that is not in @config, because it joined after @config was
 *	made.  Its state is in peer[config.nr]
 * @peer: state of each member, in the order of config.member
 */
struct raft {
	u32 id;
	struct raft_params params;
	struct raftblk_log *log;

	u64 term;
	u32 voted_for;
	u64 vote_wanted;
	u64 vote_durable;
	enum raft_role role;
	u32 leader;
	u64 commit;
	bool contradicted;
	struct raftblk_point proof;
	bool incomplete;
	struct raftblk_point boundary;
	u64 seen_commit;
	bool lost_blocks;

	struct raft_device device;
	struct raft_lead lead;
	struct raft_follow follow;
	struct raft_election election;
	struct raft_paxos paxos;
	struct raft_recall recall;
	struct raft_stuck stuck;
	struct raft_quiet quiet;
	struct raft_witness witness;

	struct raftblk_config config;
	struct {
		struct raftblk_config config[RAFT_CONFIG_HISTORY];
		u32 nr;
	} past;
	struct raftblk_config incoming;
	u32 config_gen;
	bool removed;
	u32 guest;

	struct raft_peer peer[RAFTBLK_MAX_MEMBERS];
	u32 poll_turn;
};

/**
 * raft_init() - set up the state, before the log is recovered
 * @vote: newest durable vote
 * @config: configuration in the checkpoint
 */
void raft_init(struct raft *r, u32 id, const struct raft_params *params,
	       struct raftblk_log *log, const struct raftblk_vote *vote,
	       const struct raftblk_config *config);

/* The log gets a new CONFIG entry.  Return 0, or -EPROTO if the configuration is not valid. */
int raft_config_appended(struct raft *r, u64 index, const void *payload);

/* The log was cut at @index: return to the configuration before that. */
void raft_config_cut(struct raft *r, u64 index);

/**
 * raft_start() - the log is recovered: start as a follower
 * @proof: see struct raft
 * @life: number of this life, see raftblk_life(); also the seed for election times
 */
void raft_start(struct raft *r, struct raftblk_point proof, u64 now, u64 life);

/*
 * After the start: raise the term to that of the last entry.  Releases up to 0.1 could write an
 * entry before its term.  Entries of a lower term after it would be lost in the next recovery.
 */
void raft_term_from_log(struct raft *r, u64 now);

/*
 * Save to a checkpoint, or load from it, which votes and acknowledgements this member has received
 * from others (see raft_recall.c).  @promise has RAFTBLK_MAX_MEMBERS elements.
 */
void raft_promises_save(const struct raft *r, struct raftblk_promise *promise);
void raft_promises_load(struct raft *r, const struct raftblk_promise *promise);

/* Make a greeting.  @here describes this member, and @peer the receiver as this member knows it. */
struct raftblk_greeting raft_greet(const struct raftblk_place *here,
				   const struct raftblk_place *peer, u64 now);

/*
 * Return true if the greeting @g of peer @id shows that this member was started later on another
 * machine.  @g may also name a later life of this member that has ended.  Then return false, and
 * begin a new life with a number above that.
 */
bool raft_is_superseded(struct raft *r, u64 now, u32 id, const struct raftblk_greeting *g);

/* Has raft_accepts_life() accepted @life, and no later one? */
bool raft_knows_life(struct raft *r, u32 id, u64 life);

/* Is @life the latest life of @id?  If so, note it: no earlier one is accepted from now on. */
bool raft_accepts_life(struct raft *r, u64 now, u32 id, u64 life);

/*
 * Peer @id has sent a greeting from a life that raft_accepts_life() refuses.  Return true if the
 * peer runs on two machines, and this was not reported yet.  If the peer has only restarted with a
 * wrong clock, return false: it will soon choose a higher number for its life.
 */
bool raft_copy_found(struct raft *r, u64 now, u32 id, const struct raftblk_greeting *g);

/* The connections of @id have ended, so it may have stopped. */
void raft_peer_gone(struct raft *r, u32 id);

/*
 * The connections to @id were reset, so it is probably dead.  This is only a hint, because a
 * firewall may have reset them.
 */
void raft_peer_reset(struct raft *r, u32 id);

/* Was @id the leader before this member, and did it lose leadership because it fell silent? */
bool raft_replaced(const struct raft *r, u32 id);

/**
 * raft_resumed() - the machine may have been restored from a snapshot, with its memory
 * @seed: random bits for the number of the new life
 *
 * As after a start, this member takes no part until the others have told it what it has promised.
 */
void raft_resumed(struct raft *r, u64 now, u64 seed);

/* Time has passed. */
void raft_tick(struct raft *r, u64 now);

/* When to call raft_tick() next, at the latest. */
u64 raft_deadline(const struct raft *r);

/**
 * raft_receive() - process a message whose kind says "consensus"
 *
 * If entries of an APPEND get into the log, the log takes over their payloads, and their pointers
 * in @m->ent become NULL.  The caller keeps the other payloads.
 *
 * If the log has no room for an APPEND, it is refused.  The answer to the leader's probe then waits
 * until there is room, see raft_is_full().
 */
void raft_receive(struct raft *r, u64 now, const struct raftblk_msg *m);

/* @m says that entry m->index is committed.  That counts if it comes from the present leader. */
void raft_commit_told(struct raft *r, const struct raftblk_msg *m);

/* This member has stopped for good.  Only note who leads: @leader, or 0 if that is not known. */
void raft_resign(struct raft *r, u64 now, u32 leader);

/* Make @id the guest, and return its state.  Return NULL if it is no newcomer. */
struct raft_peer *raft_guest(struct raft *r, u64 now, u32 id);

/* log->durable has moved. */
void raft_log_durable(struct raft *r, u64 now);

/**
 * raft_lag_is_known() - do a member's acknowledgements show how far it is behind?
 *
 * False while the member is catching up.  It may then have acknowledged the whole log, but it still
 * lacks older data.  Also false if the member has not acknowledged anything to this leader yet, or
 * if it is a witness that rests.
 */
bool raft_lag_is_known(const struct raft *r, u32 slot);

/**
 * raft_lag_ns() - how far a member is behind, in time; see raft_lag_is_known()
 *
 * The age of the oldest entry in this leader's log that the member has not acknowledged, or 0 if
 * there is none.  If the entry predates this leader's term, the time since it became leader.
 */
u64 raft_lag_ns(const struct raft *r, u64 now, u32 slot);

/*
 * There is a new data connection to this peer.  Messages in flight on the old one are lost, and one
 * of the machines may have been restored from a snapshot meanwhile.
 */
void raft_peer_connected(struct raft *r, u64 now, u32 id);

/* Both vote slots on disk now have term and vote as of their change number @generation. */
void raft_vote_durable(struct raft *r, u64 now, u64 generation);

/**
 * raft_propose() - append an entry as leader
 * @e: op, token, sector, nsect, bytes, crc, payload.  On success the log takes over the
 *	reference to the payload.
 *
 * Return: 0 with the index (> 0) in @index; -EREMOTE: not the leader; -EAGAIN: a transfer
 * or a pause is in progress; -ENOSPC: the log has no room now.
 */
int raft_propose(struct raft *r, u64 now, const struct raftblk_entry *e, u64 *index);

/**
 * raft_propose_config() - begin a change of membership
 * @c: the new configuration.  Its index is ignored
 *
 * Two changes are automatic: ending a joint configuration, and promoting a learner that
 * has caught up.
 *
 * Return: as raft_propose(); -EBUSY: another change is not finished, or this leader's no-op
 * is not committed yet; -ENOMEM; -EINVAL: the configuration is not valid.
 */
int raft_propose_config(struct raft *r, u64 now, struct raftblk_config *c, u64 *index);

/* The newest committed configuration. */
const struct raftblk_config *raft_config_committed(const struct raft *r);

/* Note that another member needs leadership, for example because it has the device open. */
void raft_lead_wanted(struct raft *r, u64 now);

/* Note that a writer reaches this follower, but not its leader. */
void raft_leader_unreached(struct raft *r, u64 now);

/**
 * raft_transfer() - transfer leadership to another voter
 *
 * Return: 0: begun; the role changes when the other member has won.  -EREMOTE (not the leader),
 * -EBUSY (another transfer), -ENOENT (no such voter), -EALREADY (this member), -EAGAIN (it is
 * catching up, its disk does not answer, it was silent lately, or the log is paused), -EOPNOTSUPP
 * (it is a witness).
 */
int raft_transfer(struct raft *r, u64 now, u32 to);

/*
 * May this leader begin a transfer that no user has asked for?  Such transfers must not follow each
 * other closely, because nothing can be proposed during a transfer.
 */
bool raft_transfer_due(const struct raft *r, u64 now);

/*
 * On the leader: the member in @slot was told that its log can begin after entry @index, so it may
 * be about to empty its log.  Do not count it as complete until it has acknowledged @index.
 */
void raft_boundary_named(struct raft *r, u32 slot, u64 index);

/**
 * raft_boundary_known() - the leader of this term says that (@index, @term) is committed
 *
 * If this member's log has that entry, it needs only later ones, although the leader may believe
 * that it needs older ones.  Acknowledge the entry, so that the leader goes on after it.
 *
 * Return: true if this member's log has the entry.
 */
bool raft_boundary_known(struct raft *r, u64 index, u64 term);

/**
 * raft_term_seen() - another member, whose term is @term, says which entries are committed
 *
 * Do not use this information before @term is on this member's disk.  Otherwise this member could
 * still follow, perhaps after a restart, a deposed leader of an earlier term, which may have other
 * entries at these indices.  This member would tell that leader that the indices are committed, and
 * that leader would take its own entries for committed.
 *
 * Return: true if @term is durable, so that the information may be used.
 */
bool raft_term_seen(struct raft *r, u64 now, u64 term);

/**
 * raft_incomplete() - this member begins to catch up, or goes on with it after a restart
 * @boundary: a committed entry; the log begins after it
 *
 * From now on its acknowledgements do not count, it does not campaign, and it votes for candidates
 * whose log reaches the boundary.
 */
void raft_incomplete(struct raft *r, u64 now, struct raftblk_point boundary);

/**
 * raft_reset() - replace the log by an empty one that begins after the boundary
 * @config: configuration as of the boundary, or a newer committed one; must not point into @r
 * @matched: the leader that named the boundary still leads, so its log equals this one up to there
 *
 * No write of the log may be in flight.
 */
void raft_reset(struct raft *r, const struct raftblk_config *config, bool matched);

/* This member has caught up, and the checkpoint on disk says so. */
void raft_complete(struct raft *r, u64 now);

/**
 * raft_has_left() - does a committed configuration show that @id is no longer a member?
 *
 * Return false if the newest configuration is not committed yet.  Messages of a member that has
 * left are ignored.  Its connections are refused, and it is told why.
 */
bool raft_has_left(const struct raft *r, u32 id);

/* This member has left: it never campaigns, votes or acknowledges again. */
void raft_remove(struct raft *r, u64 now);

/* Members that this leader can count on now, itself included; bit i: member[i]. */
u32 raft_reachable(const struct raft *r, u64 now);
/* The same, but without this leader if it was allowed to go down. */
u32 raft_staying(const struct raft *r, u64 now);

/* Leader: may member @id have a block that all other members lack? */
bool raft_may_have_last_block(const struct raft *r, u64 now, u32 id);

/*
 * Node id of the best successor: the complete voter with data whose log reaches furthest.  0 if
 * there is none, or if it lacks more than RAFT_HAND_OVER_LAG entries.
 */
u32 raft_successor(const struct raft *r, u64 now);
/* Of the other members in @mask, the voter with data whose log reaches furthest, or NULL. */
const struct raft_peer *raft_furthest(const struct raft *r, u32 mask);

/**
 * raft_waits_for_data() - is the leader a witness that has to wait for a member with data?
 *
 * The witness waits while each member with data is silent, is catching up, or needs entries that
 * the witness's log no longer has.  Nothing is lost, but nothing can be committed until another
 * member with data comes back.  A follower knows only its own state: it
 * returns true if the leader is a witness, and this follower is catching up or needs such entries.
 */
bool raft_waits_for_data(const struct raft *r, u64 now);

/* Is the member in @slot a pool's witness? */
bool raft_may_rest(const struct raft *r, u32 slot);
/*
 * Leader: does the member in @slot need a catch-up, and has it begun one?  The boundaries of a
 * pool's witness are routine, and are no catch-up.
 */
bool raft_needs_catchup(const struct raft *r, u32 slot);
bool raft_catches_up(const struct raft *r, u32 slot);
/* Leader: does this witness get no entries now, because no commit needs it? */
bool raft_rests(const struct raft *r, u32 slot);
/* Leader: has this pool's witness still to acknowledge an entry or a boundary? */
bool raft_witness_lacks(const struct raft *r, u32 slot);

/* Leader: the member in @slot was just told its boundary. */
void raft_copy_returns(struct raft *r, u64 now, u32 slot);

/* Does the log lack room for what the leader sent, so that it needs a checkpoint? */
bool raft_lacks_room(const struct raft *r);

/* The lower device of this member does not answer, or answers again. */
void raft_disk_stuck(struct raft *r, u64 now, bool stuck);

/*
 * Does this member let others lead, because its disk does not answer, or because it could not
 * commit as leader?  Then it neither asks for leadership nor claims to have the device open.
 */
bool raft_is_aside(const struct raft *r, u64 now);

/* Hand leadership to the best successor, if there is one and raft_transfer_due() allows it. */
void raft_step_aside(struct raft *r, u64 now);

/* May this leader go quiet? */
bool raft_is_settled(const struct raft *r, u64 now);
void raft_quiet_begin(struct raft *r, u64 now);

/* Wake up, if quiet.  @wait: a follower counts the leader as heard just now. */
void raft_quiet_end(struct raft *r, u64 now, bool wait);

/* Has this leader heard from a majority within the last election time? */
bool raft_has_quorum(const struct raft *r, u64 now);
/* Does a majority answer, as far as this member knows? */
bool raft_has_majority(const struct raft *r, u64 now);

/* Is this member leader, with an entry of its term committed?  Only then can it answer reads. */
bool raft_leads(const struct raft *r);

/*
 * The end of the lease, or 0 if there is none.  No other leader can be elected before this time.
 * Each answer to a heartbeat may extend the lease.
 */
u64 raft_lease_until(const struct raft *r, u64 now);

/*
 * Until when may this leader assume that nobody has replaced it?  0: it does not lead, or no
 * majority has answered a heartbeat.  If another leader is elected, this is at most election_ns -
 * withhold_ns after the election, however long messages take.
 */
u64 raft_leads_until(const struct raft *r, u64 now);

/* Is the lease valid at @now? */
bool raft_lease_valid(const struct raft *r, u64 now);

/**
 * raft_read_begin() - start confirming that this member still leads
 *
 * Return: a round for raft_read_confirmed(), never 0.
 */
u64 raft_read_begin(struct raft *r, u64 now);

/*
 * Was leadership confirmed after the raft_read_begin() that returned @round: by the lease (unless
 * quorum_reads), or by a majority's answers to later heartbeats?  False if raft_leads() is false.
 */
bool raft_read_confirmed(const struct raft *r, u64 now, u64 round);

/**
 * raft_poll() - get the next message to send
 * @ready: bit i: the control connection to config.member[i] can take a message now.  Bit 16 + i:
 *	the same for its data connection.  Bit config.nr: the control connection to @guest
 *
 * An APPEND ends before an entry whose payload is not in memory; raft_load() finds such entries.
 *
 * Return: false if there is nothing to send.
 */
bool raft_poll(struct raft *r, u64 now, u32 ready, struct raftblk_msg *m);

/**
 * raft_load() - find an entry whose payload must be read from the ring, to continue sending
 * to a lagging peer or a candidate
 * @ready: as for raft_poll().  Nothing is read for a peer whose data connection is not ready
 * @from: ignore entries before this index
 *
 * Return: the lowest index from @from on that is needed, not in memory and not being read, or 0.
 */
u64 raft_load(struct raft *r, u32 ready, u64 from);

/* Is this member about to send entry @index to another one? */
bool raft_sends_soon(const struct raft *r, u64 index);

/* Does this candidate wait for the SUFFIX @m, but @m is not of the log that was promised? */
bool raft_suffix_is_false(const struct raft *r, const struct raftblk_msg *m);

const char *raft_role_name(enum raft_role role);

/* ---- what only the replica knows ---- */

/* @opening: this member is to lead soon, for example because an open for writing waits here. */
static inline void raft_set_device(struct raft *r, const struct raft_device *device, bool opening)
{
	r->device = *device;
	r->election.needed = device->holding || opening;
}

static inline void raft_set_lost_blocks(struct raft *r, bool any)
{
	r->lost_blocks = any;
}

/* This is a volume of a pool.  @clock: add this to a time to get the time since 1970. */
void raft_set_pool(struct raft *r, u64 clock);

/* This member could name @boundary.  Up to there, entry @changed is the last that is no write. */
static inline void raft_set_boundary(struct raft *r, u64 boundary, u64 changed)
{
	r->witness.boundary = boundary;
	r->witness.due = max(r->witness.due, changed);
}

static inline void raft_peer_log_begins(struct raft *r, u32 slot, u64 first, bool wrapped)
{
	r->peer[slot].log_first = first;
	r->peer[slot].log_wrapped = wrapped;
}

static inline void raft_set_busy(struct raft *r, bool busy)
{
	r->quiet.busy = busy;
}

/* Keep this leader's log as it is.  raft_step_aside() ends that. */
static inline void raft_set_paused(struct raft *r, bool paused)
{
	r->lead.paused = paused;
}

static inline void raft_set_quorum_reads(struct raft *r, bool on)
{
	r->params.quorum_reads = on;
}

static inline void raft_set_paxos(struct raft *r, bool on)
{
	r->params.paxos = on;
}

static inline void raft_set_work_left(struct raft *r, u64 bytes, const u8 *zero_shift)
{
	r->follow.work_left = bytes;
	memcpy(r->follow.zero_shift, zero_shift, sizeof(r->follow.zero_shift));
}

/* Another member has applied entry @index, so it is committed. */
static inline void raft_commit_seen(struct raft *r, u64 index)
{
	r->seen_commit = max(r->seen_commit, index);
}

/* The leader has named a boundary that this log has. */
static inline void raft_not_behind(struct raft *r)
{
	r->follow.behind = false;
}

/* The member in @slot was allowed to go down, so do not count on it before @until. */
static inline void raft_peer_leaves(struct raft *r, u32 slot, u64 until)
{
	r->peer[slot].leaves_until = until;
}

/* This member was started later on another machine, see raft_is_superseded(). */
static inline void raft_supersede(struct raft *r)
{
	r->recall.superseded = true;
}

/* Term and vote have to be written again.  Return their new number. */
static inline u64 raft_vote_again(struct raft *r)
{
	return ++r->vote_wanted;
}

#endif /* RAFTBLK_RAFT_H */
