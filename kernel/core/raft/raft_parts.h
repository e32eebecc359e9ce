/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The parts of the consensus state.  If a struct belongs to only one or two files, the comment
 * above it names them.
 */
#ifndef RAFTBLK_RAFT_PARTS_H
#define RAFTBLK_RAFT_PARTS_H

#include "../format/meta.h"
#include "../../uapi/raftblk.h"

/* How a leader sends to a peer, see enum raftblk_progress; RAFT_PROBE: one append at a time. */
enum raft_progress {
	RAFT_PROBE = RAFTBLK_PROGRESS_PROBE,
	RAFT_STREAM = RAFTBLK_PROGRESS_STREAM,
	RAFT_BEHIND = RAFTBLK_PROGRESS_BEHIND,
};

/**
 * struct raft_peer_recall - raft_recall.c, raft_life.c: a peer's lives, see raftblk_life(), and its
 * promises: its term, its votes and its acknowledgements
 * @promise: its newest known promises
 * @past: its newest known promises from before life promise.life; past.id = 0: unknown
 * @life: the latest life of the peer that this member has met since its own start, or 0
 * @life_at: when this member first met that life
 * @spoke_at: when the last message of the peer came
 * @gone: all connections to the peer have ended since @spoke_at
 * @led_before: a term that an earlier life than @life has led, or 0
 * @copy: an earlier life of the peer that still runs on another machine, or 0
 * @told: the peer has said what this member had promised to it in this member's earlier lives
 * @ask_at: when to ask the peer for this member's promises again
 * @connected_at: when the last connection to the peer was made
 * @unchecked: on the newest connection, the peer has not said yet what this member has promised so
 *	far.  Until it does, nothing else is sent to it or accepted from it
 * @base: commit index when this member began to ask.  It compares its entries after that one with
 *	the peer's
 * @asked_life: life of the peer when it last sent a RECALL_REQ, that is, asked for its own promises
 * @asked_now: this RECALL_REQ also asked for promises that the peer made in life @asked_life
 * @asked_conn: start of the connection on which this RECALL_REQ came, by the peer's clock
 * @asked_base: the peer's @base
 * @newest_conn: the highest @asked_conn so far in life @asked_life
 */
struct raft_peer_recall {
	struct raftblk_promise promise;
	struct raftblk_promise past;
	u64 life;
	u64 life_at;
	u64 spoke_at;
	bool gone;
	u64 led_before;
	u64 copy;
	bool told;
	u64 ask_at;
	u64 connected_at;
	bool unchecked;
	u64 base;
	u64 asked_life;
	bool asked_now;
	u64 asked_conn;
	u64 asked_base;
	u64 newest_conn;
};

/**
 * struct raft_owe - which messages must still be sent to a peer; raft_poll() makes them
 * @vote_req: a (pre)vote request of this election
 * @vote_resp: an answer to a (pre)vote request, in raft_peer.vote_resp
 * @suffix_req: a request for the entries that the peer has promised
 * @append_resp: an acknowledgement, or a refusal, in raft_peer.append_resp
 * @room: an acknowledgement that waits until this member can take entries again, see raft_is_full()
 * @heartbeat_resp: an answer to raft_peer.heartbeat
 * @heartbeat, @timeout_now: a heartbeat; the request to stand for election at once
 * @recall_req: a RECALL_REQ, which asks what this member has promised to the peer
 * @recall_resp: an answer to a RECALL_REQ of the peer
 */
struct raft_owe {
	bool vote_req;
	bool vote_resp;
	bool suffix_req;
	bool append_resp;
	bool room;
	bool heartbeat_resp;
	bool heartbeat;
	bool timeout_now;
	bool recall_req;
	bool recall_resp;
};

/**
 * struct raft_vote - raft_election.c: what a peer has answered in this member's election
 * @granted: it has voted for this member, or has promised
 * @need: of a promise: the vote counts only while this member's log reaches this entry; else zeros
 * @asked: it was asked for the entries up to @need
 * @refused: it has refused its vote in its last answer
 * @hopeless: it has not said yes in the pre-vote, or has refused since, although it got @claims
 * @claims: raft_peer.claimed in the pre-vote.  Its vote may depend on that
 */
struct raft_vote {
	bool granted;
	struct raftblk_point need;
	bool asked;
	bool refused;
	bool hopeless;
	u8 claims;
};

/**
 * struct raft_peer - what this member knows about another one, and has to send to it
 * @progress: leader: how entries are sent to the peer
 * @match: leader: the peer's log is durable, and equal to this one, at least up to this index
 * @counted: leader: like @match, but what the peer acknowledges while it is catching up does not
 *	raise it.  Such messages have a flag, so they do not count even if they arrive late.
 *	Commit, promotion and hand-over use this value
 * @gap: leader: until @counted reaches this index, the peer does not count as complete, because it
 *	may be about to catch up and empty its log.  This is the last entry that this log had
 *	dropped when the peer still needed it, or a higher boundary that the peer was told
 * @incomplete: its last answer said that it is catching up
 * @lost_blocks: its last answer said that it has lost blocks
 * @hides_losses: that answer said nothing of them, so the peer runs release 0.4 or an older one
 * @next: leader, or with @gives: next index to send
 * @inflight_bytes: leader: bytes of payload that were sent but not acknowledged
 * @probe_sent: leader: the probe was sent and not answered; it is sent again at @probe_at
 * @slow: leader: the probe follows appends that are late, and that the peer may still acknowledge
 * @heard_at: when any message of this term last came from it, or when this member became leader
 * @took_part_at: when a message of consensus last came from it, of whatever term
 * @lease_at: leader: when the newest heartbeat that the peer has answered was sent
 * @asked_at: when the peer last asked for a vote in a later term than this member's
 * @read_acked: leader: newest read round that the peer has confirmed, see raft_read_begin()
 * @heartbeat_at: when the next heartbeat is due
 * @lag_since: leader: when the entry after @match was made.  Each tick notes this, because
 *	raft_lag_ns() still needs it when the log has dropped the entry
 * @progress_at: leader: when @match last changed or, if later, when the first of the appends in
 *	flight was sent.  If that is long ago, the appends in flight are lost
 * @stored, @stored_at: leader beside a witness: how far this copy has the log, and since when
 * @awaited: since then, writes have waited for this copy to take a boundary
 * @log_first, @log_wrapped: first and wrapped of its log, by its last report
 * @holding: its last answer to a heartbeat said that it has the device open for writing
 * @disk_slow: that answer said that it does not want to lead, because its disk is slow
 * @disk_stuck: its last answer said that its disk does not answer
 * @leaves_until: leader: the peer was allowed to go down.  Do not count on it before this time,
 *	unless it connects again
 * @claimed: the flags from raft_claims() in the last vote request to the peer
 * @gives: the peer is a candidate in this term, and has asked for the log that ends with this need
 * @vote_resp, @append_resp: content of the answers that must still be sent to it
 * @heartbeat: the last heartbeat that came from it
 */
struct raft_peer {
	u32 id;
	enum raft_progress progress;
	u64 match;
	u64 counted;
	u64 gap;
	u64 next;
	u32 inflight_bytes;
	bool probe_sent;
	bool slow;
	u64 probe_at;
	u64 heard_at;
	u64 took_part_at;
	u64 lease_at;
	u64 asked_at;
	u64 read_acked;
	u64 heartbeat_at;
	u64 progress_at;
	u64 lag_since;
	u64 stored;
	u64 stored_at;
	bool awaited;
	bool log_wrapped;
	u64 log_first;
	bool holding;
	bool disk_slow;
	bool disk_stuck;
	u64 leaves_until;
	bool incomplete;
	bool lost_blocks;
	bool hides_losses;
	u8 claimed;
	struct raft_vote vote;
	struct {
		u64 term;
		struct raftblk_point need;
	} gives;
	struct raft_peer_recall recall;
	struct raft_owe owe;
	struct {
		u8 type;
		u64 term;
		u64 asked_term;
		u32 status;
		struct raftblk_point need;
	} vote_resp;
	struct {
		bool reject;
		u64 rejected;
		u64 hint_index;
		u64 hint_term;
	} append_resp;
	struct {
		u64 round;
		u64 sent_at;
	} heartbeat;
};

/**
 * struct raft_lead - raft_lead.c: what only a leader has
 * @since: when this member became leader
 * @term_start: index of the no-op of this term, 0 until there is room for it
 * @open_sectors: most space that uncommitted entries (@open_from, @open_to] take in any log
 * @tick_at: when to check heartbeats and majority next
 * @transfer_to: the member to which leadership is being transferred; 0: none
 * @transfer_at: when the next transfer may begin that no user has asked for.  The last one is given
 *	up an election time before that.  It gets one election time, or more if votes are slow
 * @paused: nothing is proposed, and no transfer begins; see raft_set_paused()
 * @lease_lost: a TIMEOUT_NOW was sent in this term.  It may arrive at any time and overrides
 *	votes withheld for this leader, so there is no lease before the next term
 * @lease_from: a majority, which includes this member, has answered heartbeats that were sent at
 *	this time or later.  0: no majority has answered.  RAFT_NEVER: this member alone is a
 *	majority
 * @read_round: number of the last read round; sent with heartbeats
 */
struct raft_lead {
	u64 since;
	u64 term_start;
	u64 open_from;
	u64 open_to;
	u64 open_sectors;
	u64 tick_at;
	u32 transfer_to;
	u64 transfer_at;
	bool paused;
	bool lease_lost;
	u64 lease_from;
	u64 read_round;
};

/**
 * struct raft_follow - raft_follow.c: what only a follower has
 * @matched: highest index known to equal the leader's log in this term; an acknowledgement is
 *	min(matched, log->durable), never more
 * @told: the leader has named this entry as committed, outside of consensus
 * @behind: the leader's log no longer has entries that this member needs
 * @work_left: this member still accepts entries that change this many bytes of the data area; set
 *	by the replica for each message
 * @zero_shift: by kind: a sector that is zeroed counts for that many halvings less
 * @refused_index, @refused_bytes: the last entry that was not accepted from a leader: its index,
 *	and the length of its payload
 */
struct raft_follow {
	u64 matched;
	u64 told;
	bool behind;
	u64 work_left;
	u8 zero_shift[RAFTBLK_ZERO_KINDS];
	u64 refused_index;
	u32 refused_bytes;
};

/**
 * struct raft_election - raft_election.c: when this member stands for election
 * @at: when to stand, if @needed is false
 * @first: when to stand, if @needed is true: a little earlier, so that this member wins
 * @needed: set by the replica: this member has the device open for writing, or wants to open it
 * @by_transfer: the leader asked for this election
 * @owner_gone: raft_device.gone of the leader that asked; 0 if none did
 * @heard_leader_at: when this member last heard from a leader, or when it started.  The start
 *	counts, because the member may have answered a leader just before it stopped
 * @heard_leader, @heard_term: id and term of that leader; 0: none since the start
 * @gap: longest time between two messages of a leader; slowly decreases
 * @reset: the connections to the leader were reset since it was heard
 * @vote_at: when term or vote last changed or, if later, when this change became durable.  0: no
 *	change since the start, or this member has lost its election
 * @vote_ns: how long the other voters may need to write their votes: twice the time that this
 *	member needed, or more after a lost election over a long link.  0 once there is a leader
 * @random: state of the generator for election times
 */
struct raft_election {
	u64 at;
	u64 first;
	bool needed;
	bool by_transfer;
	u64 owner_gone;
	u64 heard_leader_at;
	u32 heard_leader;
	u64 heard_term;
	u64 gap;
	bool reset;
	u64 vote_at;
	u64 vote_ns;
	u64 random;
};

/**
 * struct raft_paxos - raft_paxos.c: a candidate that adopts a newer log
 * @need: the last entry of the log that is fetched; zeros: none so far in this election
 * @newest: this member's log has ended with this entry during the election, and with no newer one
 * @failed: a fetch has not ended in time, and there has been no leader since
 */
struct raft_paxos {
	struct raftblk_point need;
	struct raftblk_point newest;
	bool failed;
};

/**
 * struct raft_device - who has the volume's device open; the replica sets this
 * @holding: this member owns the device and has it open for writing
 * @owner: the newest committed ownership; sent with heartbeats
 * @gone: during a transfer of leadership: token of the newest ownership if this leader knows that
 *	the owner is gone, else 0.  The next leader is told
 * @unsure: this witness leads, and is about to know whether the owner is gone
 * @waiting: bit i: config.member[i] is to replace a member that may have the device open
 * @careful: bit i: config.member[i] is to replace a member that must not take a block with it
 * @held_from: 0, or a joint configuration with this index or a higher one must not end yet
 */
struct raft_device {
	bool holding;
	struct raftblk_owner owner;
	u64 gone;
	bool unsure;
	u32 waiting;
	u32 careful;
	u64 held_from;
};

/**
 * struct raft_recall - raft_recall.c: what this member has promised, but may have forgotten
 * @life: number of this life, see raftblk_life(); it began at @began_at
 * @sure: all others have said what this member had promised, or the time @until has come.  Before
 *	that, it sends and accepts only messages about promises
 * @term: the newest term that this member knew when this life began, or that others remember
 * @led_term: last term in which this member led in this life, if it still knows all promises that
 *	others have made to it in that term; else 0
 * @own_term: last term in which this member led since it was started
 * @older: others remember promises that are not on this member's disk, so the disk is an older copy
 * @olders: how often that was detected
 * @older_id, @older_term, @older_index: which member remembered what, the first time
 * @superseded: this member was started later on another machine, and no longer takes part here
 */
struct raft_recall {
	u64 life;
	u64 began_at;
	bool sure;
	u64 until;
	u64 term;
	u64 led_term;
	u64 own_term;
	bool older;
	u32 olders;
	u32 older_id;
	u64 older_term;
	u64 older_index;
	bool superseded;
};

/**
 * struct raft_stuck - raft_stuck.c: does this member make progress?
 * @disk: set by the replica: this member's disk does not answer, since @since
 * @moved_at: leader: the last time when something was committed, a member acknowledged more of the
 *	log, or there was nothing to do; @moved_commit: the commit index at the last check
 * @wanted_at: leader: when somebody last wanted leadership, 0: never
 * @patience: how long it leads without progress if others could do better
 * @elected_in: how long it had to wait for the votes that made it leader
 * @aside_until: it gave up leadership, and gives others time to lead until then
 * @pause: how long that was, or 0 if it has led with success since
 * @unreached: the last leader that a writer did not reach, as of @unreached_at
 */
struct raft_stuck {
	bool disk;
	u64 since;
	u64 moved_at;
	u64 moved_commit;
	u64 wanted_at;
	u64 patience;
	u64 elected_in;
	u64 aside_until;
	u64 pause;
	u32 unreached;
	u64 unreached_at;
};

/**
 * struct raft_quiet - raft_quiet.c: a group that has nothing to do
 * @on: heartbeats come seldom; @ended_at: when that last ended
 * @beat_at: leader: when the next ones are due
 * @busy: set by the replica: this member has something to do
 * @objects: follower: its answers to heartbeats ask the leader to wake up
 */
struct raft_quiet {
	bool on;
	bool busy;
	bool objects;
	u64 beat_at;
	u64 ended_at;
};

/**
 * struct raft_witness - raft_witness.c: the witness of a pool's volume
 * @pool, @clock: see raft_set_pool()
 * @on: this volume of a pool has a witness, or a member that is alone
 * @boundary: set by the replica: the entry that this member would name as a boundary; 0: none
 * @due: leader: a witness needs a boundary from this entry on, even while it rests
 * @refresh_at: leader: when to raise @due although nothing has changed
 * @awake: leader: the copies that work are no majority
 * @paced: leader: another copy works
 * @released: leader: entries up to here do not wait for a copy that works
 */
struct raft_witness {
	bool pool;
	bool on;
	bool awake;
	bool paced;
	u64 clock;
	u64 boundary;
	u64 due;
	u64 refresh_at;
	u64 released;
};

#endif /* RAFTBLK_RAFT_PARTS_H */
