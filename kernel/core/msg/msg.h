/* SPDX-License-Identifier: GPL-2.0 */
/* Messages between members in decoded form.  wire.h has the encoded form. */
#ifndef RAFTBLK_MSG_H
#define RAFTBLK_MSG_H

#include "../format/config.h"
#include "../format/entry.h"

/**
 * enum raftblk_msg_type - types of messages; their rows in kind.c say which fields they have
 *
 * Consensus:
 * @RAFTBLK_MSG_PREVOTE_REQ: would the receiver vote for the sender?
 * @RAFTBLK_MSG_PREVOTE_RESP: yes or no
 * @RAFTBLK_MSG_VOTE_REQ, @RAFTBLK_MSG_VOTE_RESP: the same for a real vote
 * @RAFTBLK_MSG_HEARTBEAT: the sender leads, and says what is committed
 * @RAFTBLK_MSG_HEARTBEAT_RESP: the sender still follows the receiver
 * @RAFTBLK_MSG_APPEND: entries for the receiver's log
 * @RAFTBLK_MSG_APPEND_RESP: up to which index the sender's log is durable and equal to the leader's
 * @RAFTBLK_MSG_TIMEOUT_NOW: the leader asks the receiver to stand for election at once
 *
 * What members have promised (terms, votes and acknowledgements), see raft_recall.c:
 * @RAFTBLK_MSG_RECALL_REQ: what has the sender promised to the receiver?
 * @RAFTBLK_MSG_RECALL_RESP: the receiver's newest promises, as the sender remembers them
 *
 * Elections by Paxos, see raft_paxos.c:
 * @RAFTBLK_MSG_SUFFIX_REQ: a candidate asks a voter for the entries that it lacks
 * @RAFTBLK_MSG_SUFFIX: some of these entries
 *
 * Ownership and reads:
 * @RAFTBLK_MSG_PULL_REQ: the sender asks the leader for leadership, because it wants to own the
 *	device
 * @RAFTBLK_MSG_PULL_RESP: yes or no
 * @RAFTBLK_MSG_RELEASE: the sender no longer owns the device
 * @RAFTBLK_MSG_READ_REQ: the sender asks the leader which entries must be committed before a read
 * @RAFTBLK_MSG_READ_RESP: the index of the last one
 *
 * Using the volume through the leader, see initiator/forward.c and read.c:
 * @RAFTBLK_MSG_WISH: what the sender wants its row in the table of writers to be
 * @RAFTBLK_MSG_PROGRESS: the committed row, and how far the leader has got with the writes
 * @RAFTBLK_MSG_SUBMIT: writes for the leader's log
 * @RAFTBLK_MSG_GET: the sender asks the receiver to read for it
 * @RAFTBLK_MSG_GOT: the data; or with a ctx of 0: the sender follows, and offers to read
 * @RAFTBLK_MSG_VIEW: to a client: the members, the size, and how the group is
 *
 * Questions to the leader from the tool, each on its own connection:
 * @RAFTBLK_MSG_JOIN_REQ: asks to add a member
 * @RAFTBLK_MSG_JOIN_RESP: the new member's id, and what it has to know about the volume
 * @RAFTBLK_MSG_CHANGE_REQ: asks for another change, see enum raftblk_change_kind
 * @RAFTBLK_MSG_CHANGE_RESP: whether the change was made
 *
 * Catch-up by extents, read repair and verify:
 * @RAFTBLK_MSG_CATCHUP_REQ: the sender asks the leader after which entry its new log can begin
 * @RAFTBLK_MSG_CATCHUP_RESP: this entry, and the state of the volume as of it
 * @RAFTBLK_MSG_LIST_REQ: which chunks have changed since a certain entry?
 * @RAFTBLK_MSG_LIST_RESP: the numbers of these chunks
 * @RAFTBLK_MSG_FETCH: which blocks of a chunk differ from the sender's?
 * @RAFTBLK_MSG_DATA: the content of these blocks
 * @RAFTBLK_MSG_VERIFY_REQ: the leader asks for hashes of a chunk
 * @RAFTBLK_MSG_VERIFY_RESP: the hashes
 * @RAFTBLK_MSG_MEND: the leader asks the receiver to fetch blocks of a chunk from another member
 * @RAFTBLK_MSG_MENDED: whether the receiver of MEND has fetched the blocks
 * @RAFTBLK_MSG_BOUNDARY: instead of CATCHUP_RESP, if the state includes sections
 * @RAFTBLK_MSG_BLOCKS: instead of LIST_RESP: the chunks, and which of their blocks have changed
 *
 * Growing:
 * @RAFTBLK_MSG_GROW_REQ: the leader asks the receiver to make room for a larger volume
 * @RAFTBLK_MSG_GROW_RESP: whether there is room
 *
 * For users:
 * @RAFTBLK_MSG_HEALTH: state of all members if the leader sends it, else of the sender
 */
enum raftblk_msg_type {
	RAFTBLK_MSG_PREVOTE_REQ = 1,
	RAFTBLK_MSG_PREVOTE_RESP,
	RAFTBLK_MSG_VOTE_REQ,
	RAFTBLK_MSG_VOTE_RESP,
	RAFTBLK_MSG_HEARTBEAT,
	RAFTBLK_MSG_HEARTBEAT_RESP,
	RAFTBLK_MSG_APPEND,
	RAFTBLK_MSG_APPEND_RESP,
	RAFTBLK_MSG_TIMEOUT_NOW,
	RAFTBLK_MSG_PULL_REQ,
	RAFTBLK_MSG_PULL_RESP,
	RAFTBLK_MSG_READ_REQ,
	RAFTBLK_MSG_READ_RESP,
	RAFTBLK_MSG_RELEASE,
	RAFTBLK_MSG_JOIN_REQ,
	RAFTBLK_MSG_JOIN_RESP,
	RAFTBLK_MSG_CHANGE_REQ,
	RAFTBLK_MSG_CHANGE_RESP,
	RAFTBLK_MSG_RECALL_REQ,
	RAFTBLK_MSG_RECALL_RESP,
	RAFTBLK_MSG_SUFFIX_REQ,
	RAFTBLK_MSG_SUFFIX,
	RAFTBLK_MSG_WISH,
	RAFTBLK_MSG_PROGRESS,
	RAFTBLK_MSG_SUBMIT,
	RAFTBLK_MSG_GET,
	RAFTBLK_MSG_GOT,
	RAFTBLK_MSG_VIEW,
	RAFTBLK_MSG_CATCHUP_REQ = 32,
	RAFTBLK_MSG_CATCHUP_RESP,
	RAFTBLK_MSG_LIST_REQ,
	RAFTBLK_MSG_LIST_RESP,
	RAFTBLK_MSG_FETCH,
	RAFTBLK_MSG_DATA,
	RAFTBLK_MSG_VERIFY_REQ,
	RAFTBLK_MSG_VERIFY_RESP,
	RAFTBLK_MSG_MEND,
	RAFTBLK_MSG_MENDED,
	RAFTBLK_MSG_BOUNDARY,
	RAFTBLK_MSG_BLOCKS,
	RAFTBLK_MSG_GROW_REQ = 48,
	RAFTBLK_MSG_GROW_RESP,
	RAFTBLK_MSG_HEALTH,
};

#define RAFTBLK_MSG_MAX_ENTRIES	64	/* entries of an APPEND, at most */
#define RAFTBLK_MSG_MAX_BYTES	(4U << 20)	/* payload of an APPEND, at most */

/**
 * struct raftblk_msg_vote_req - PREVOTE_REQ, VOTE_REQ and SUFFIX_REQ
 * @transfer: the leader asked for this election
 * @needed: there is no majority without the candidate and those that have voted for it
 * @needed_new: the same, but only among the incoming voters
 * @fetches: the candidate would fetch entries that it lacks; @commit: then, its commit index
 * @need, @need_term: SUFFIX_REQ: the entry that the receiver has named in its promise
 */
struct raftblk_msg_vote_req {
	u64 commit;
	u64 need;
	u64 need_term;
	bool fetches;
	bool transfer;
	bool needed;
	bool needed_new;
};

/**
 * struct raftblk_msg_vote_resp - PREVOTE_RESP and VOTE_RESP
 * @asked_term: the term of the request
 */
struct raftblk_msg_vote_resp {
	u64 asked_term;
};

/**
 * struct raftblk_msg_heartbeat - HEARTBEAT
 * @commit: entries up to this index are committed, and the receiver is known to have them
 * @round: the leader's read round
 * @sent_at: by the leader's clock
 * @owner_token, @owner_node: index and owner of the newest committed OWNER entry
 * @behind: the leader's log lacks what the receiver needs
 * @quiet: the next heartbeat may take long, see raft_quiet.c
 * @differ, @equal: verify has found that the copies differ; it has just found them equal
 */
struct raftblk_msg_heartbeat {
	u64 commit;
	u64 round;
	u64 sent_at;
	u64 owner_token;
	u32 owner_node;
	bool behind;
	bool quiet;
	bool differ;
	bool equal;
};

/**
 * struct raftblk_msg_append - APPEND and SUFFIX
 * @commit: the sender's commit index
 * @end, @end_term: SUFFIX: the last entry in the sender's log
 * @mark: raftblk_log_mark() of the entry before the first one; 0: unknown
 */
struct raftblk_msg_append {
	u64 commit;
	u64 end;
	u64 end_term;
	u32 mark;
};

/**
 * struct raftblk_msg_ack - APPEND_RESP and HEARTBEAT_RESP
 * @incomplete: the sender is catching up
 * @commit: with @incomplete, the highest index that the sender knows to be committed
 * @lost_blocks, @all_blocks: the sender has lost blocks; it has lost none.  Release 0.4 sets and
 *	reads neither
 * @stuck: the sender's disk does not answer
 * @reject, @rejected: APPEND_RESP: the sender lacks the entry that an APPEND named, and its index
 * @round, @sent_at: HEARTBEAT_RESP: as in the heartbeat
 * @askers: HEARTBEAT_RESP: who has asked for votes lately, see raft_askers()
 * @caller: HEARTBEAT_RESP: 0, or a machine that needs a leader and reaches the sender, see detour.c
 * @holding: HEARTBEAT_RESP: the sender has the device open for writing
 * @wake: HEARTBEAT_RESP: the group has to stop being quiet
 * @zero_shift: HEARTBEAT_RESP: how fast the sender discards and zeroes, see struct raftblk_zeroes
 * @slow, @spare: HEARTBEAT_RESP: the sender's disk is too slow to lead; it could do twice as much
 * @serves: HEARTBEAT_RESP: the sender would read for the leader.  Release 0.4 sets and reads none
 *	of these three
 */
struct raftblk_msg_ack {
	u64 commit;
	u64 rejected;
	u64 round;
	u64 sent_at;
	u32 askers;
	u32 caller;
	bool incomplete;
	bool lost_blocks;
	bool all_blocks;
	bool stuck;
	bool reject;
	bool holding;
	bool wake;
	bool slow;
	bool spare;
	bool serves;
	u8 zero_shift[RAFTBLK_ZERO_KINDS];
};

/**
 * struct raftblk_msg_recall_req - RECALL_REQ
 * @connected_at: when the connection was made, by the sender's clock
 * @now: the answer is to include promises of the sender's present life
 */
struct raftblk_msg_recall_req {
	u64 connected_at;
	bool now;
};

/* Flags of RECALL_RESP.  The asker is the member that sent the RECALL_REQ. */
#define RAFTBLK_RECALL_EXACT	1	/* the answer is complete: its sender led that term */
#define RAFTBLK_RECALL_NOW	2	/* includes promises of the asker's present life */
#define RAFTBLK_RECALL_MADE	4	/* the asker leads; @index: last entry that it has sent */
#define RAFTBLK_RECALL_PASSED	8	/* the same life has asked on a newer connection already */
#define RAFTBLK_RECALL_LAST	16	/* the mark is that of the named entry alone */

/**
 * struct raftblk_msg_recall_resp - RECALL_RESP
 * @asked_life: the life that asked
 * @connected_at: with RAFTBLK_RECALL_NOW, as in the request
 * @term: the highest term that the asker is known to have had on its disk
 * @ack_term: the term in which the asker acknowledged the entry that the message names
 * @mark: raftblk_log_mark() of the entries from the index in the request up to that entry
 * @flags: RAFTBLK_RECALL_*
 */
struct raftblk_msg_recall_resp {
	u64 asked_life;
	u64 connected_at;
	u64 term;
	u64 ack_term;
	u32 mark;
	u8 flags;
};

/**
 * struct raftblk_msg_read_resp - READ_RESP: how new the roster of a shard's leader is
 * @machines: 1 + the index of the root's configuration; 0 from release 0.2
 * @clients_left: how many clients have been removed
 */
struct raftblk_msg_read_resp {
	u64 machines;
	u32 clients_left;
};

/**
 * struct raftblk_msg_view - VIEW
 * @follows: the sender follows this leader, and could read for the client; or 0
 */
struct raftblk_msg_view {
	u32 follows;
};

/**
 * struct raftblk_msg_pull_req - PULL_REQ
 * @blind: as in a WISH
 */
struct raftblk_msg_pull_req {
	bool blind;
};

/**
 * struct raftblk_msg_pull_resp - PULL_RESP
 * @owner: node id of the owner, or 0
 */
struct raftblk_msg_pull_resp {
	u32 owner;
};

/* What a machine wants, with the numbers on the wire. */
enum raftblk_wish_kind {
	RAFTBLK_WISH_NONE,	/* only an answer */
	RAFTBLK_WISH_OPEN,	/* the right to write */
	RAFTBLK_WISH_WRITE,	/* to go on writing */
	RAFTBLK_WISH_RENEW,	/* that none of the writes that are on their way is appended */
	RAFTBLK_WISH_CLOSE,	/* to give the right back */
	RAFTBLK_WISH_INHERIT,	/* that a member's right goes to its machine */
};

/**
 * struct raftblk_msg_wish - WISH; the term is that of the leader whose clock is echoed
 * @kind: enum raftblk_wish_kind
 * @version: the wish counts only while the sender's row has this version
 * @nonce: of the open that waits, or else of the row
 * @echo: the clock in the newest PROGRESS
 * @blind: the sender opens a root, and has not heard the leaders of all shards for a while
 * @holding: an open on another machine has to fail
 * @stalled: the sender's requests have not got on for a while
 * @shared: in a shard: the volume is shared, according to its root
 * @clock: 0, or the sender's clock.  It asks for a struct raftblk_service then
 * @token: 0, or the owner with this token asks for a lease
 * @wait_ms, @ready, @exports: the notice that it asks for
 * @wary: the open is that of a service
 * @standby: the sender would take the service
 * @suspends: the sender suspends its write cache if it is asked to.  Releases before 0.5 do not
 * @drained: its cache is empty, and stays so while its row has @version
 */
struct raftblk_msg_wish {
	u64 version;
	u64 nonce;
	u64 echo;
	u64 clock;
	u64 token;
	u32 wait_ms;
	u8 kind;
	bool ready;
	bool exports;
	bool wary;
	bool standby;
	bool blind;
	bool holding;
	bool stalled;
	bool shared;
	bool suspends;
	bool drained;
};

/**
 * struct raftblk_msg_progress - PROGRESS; the body is the receiver's row as of the named entry
 * @clock: the leader's
 * @taken: number of the last write in the leader's log, under the version of the row
 * @dropped: the receiver has to send the later writes again if this is its present attempt
 * @owner: node id of the owner, or 0
 * @shared: the volume is shared
 * @waits: writes of the receiver wait for room in the log
 * @again: there was no room for a GET of the receiver, and there is now
 * @suspend: the volume is about to be shared, so the receiver has to suspend its write cache
 *
 * A status refuses the open whose nonce is in ctx.
 */
struct raftblk_msg_progress {
	u64 clock;
	u64 taken;
	u32 dropped;
	u32 owner;
	bool shared;
	bool waits;
	bool again;
	bool suspend;
};

/**
 * struct raftblk_msg_submit - SUBMIT; index is the number of the write before the first one
 * @version: of the sender's row
 * @echo: as in a WISH
 * @attempt: is raised whenever the sender goes back to an earlier write
 *
 * In each descriptor, the token is the running mark after that write.
 */
struct raftblk_msg_submit {
	u64 version;
	u64 echo;
	u32 attempt;
};

/**
 * struct raftblk_msg_get - GET; a GOT repeats @sector
 * @token: the sender's right to write, or 0 if it only reads
 * @commit: 0, or the leader lends this read, and has this commit index
 */
struct raftblk_msg_get {
	u64 sector;
	u64 token;
	u32 nsect;
	u64 commit;
};

/**
 * struct raftblk_msg_join_req - JOIN_REQ
 * @features: those of the joiner's module
 * @look: answer, but do not add the sender
 */
struct raftblk_msg_join_req {
	u64 features;
	bool look;
};

/**
 * struct raftblk_msg_needs - JOIN_RESP and REFUSED: what the volume needs
 * @features: those of the volume
 * @release: the first release that has them
 */
struct raftblk_msg_needs {
	u64 features;
	u32 release;
};

/**
 * struct raftblk_msg_list_req - LIST_REQ
 * @first: list from this chunk on
 * @above: list the chunks whose version is above this index
 * @blocks: answer with BLOCKS if the history allows it
 */
struct raftblk_msg_list_req {
	u64 first;
	u64 above;
	bool blocks;
};

/**
 * struct raftblk_msg_list_resp - LIST_RESP and BLOCKS
 * @next: the chunk with which the next list is to begin
 * @left: about how many chunks (BLOCKS: blocks) have changed from @next on, for the progress bar
 * @end: no changed chunks come after this list
 */
struct raftblk_msg_list_resp {
	u64 next;
	u64 left;
	bool end;
};

/**
 * struct raftblk_msg_fetch - FETCH
 * @chunk: number of the chunk
 * @skip: bit i: leave block i out
 * @urgent: entries or a user wait for the answer
 * @lost: send only the blocks whose hash is 0
 */
struct raftblk_msg_fetch {
	u64 chunk;
	u64 skip;
	bool urgent;
	bool lost;
};

/**
 * struct raftblk_msg_chunk - DATA, VERIFY_REQ, VERIFY_RESP, MEND and MENDED
 * @chunk: number of the chunk
 * @skip: DATA: from the request.  These blocks were not compared
 */
struct raftblk_msg_chunk {
	u64 chunk;
	u64 skip;
};

/**
 * struct raftblk_msg_grow_req - GROW_REQ
 * @sectors: size that the data area is to have
 * @assume_zero: the new part of the device reads as zeros already
 */
struct raftblk_msg_grow_req {
	u64 sectors;
	bool assume_zero;
};

/**
 * struct raftblk_msg_grow_resp - GROW_RESP
 * @room: sectors that the data area has so far or, with ENOSPC, could have
 */
struct raftblk_msg_grow_resp {
	u64 room;
};

/**
 * struct raftblk_msg - one message, host byte order
 * @nr: number of entries, or of items in the body
 * @from: sender; on receipt, the authenticated peer of the connection
 * @status: 0, or why a request was refused: a positive errno
 * @life: number of the sender's life (each start of a member begins a new one); 0: unknown
 * @index, @log_term: index and term of an entry
 * @ctx: number of a request, which its answer repeats
 * @ent: the @nr entries of an APPEND, SUFFIX or SUBMIT.  Their payloads are attached, with CRCs
 *	checked, and the message owns the references.  A message to be sent owns none.  If its @ent
 *	is NULL, the entries are those at @index + 1 ... @index + @nr in the log
 * @body, @body_bytes: see the structs in wire*.h.  The body of a received message is valid during
 *	the call that receives the message.  The body of a message to be sent is valid until the
 *	next raftblk_replica_next()
 * @payload, @bytes: the payload, unless the message has entries.  A received message owns the
 *	reference, and the CRC has been checked.  In a message to be sent, the code that sends it
 *	owns the reference
 *
 * The row of @type in kind.c says which of @status, @index, @log_term, @ctx and the union the
 * message has.  The others are not sent.
 */
struct raftblk_msg {
	u8 type;
	u16 nr;
	u32 from;
	u32 to;
	u32 status;
	u64 term;
	u64 life;
	u64 index;
	u64 log_term;
	u64 ctx;
	union {
		struct raftblk_msg_vote_req vote_req;
		struct raftblk_msg_vote_resp vote_resp;
		struct raftblk_msg_heartbeat heartbeat;
		struct raftblk_msg_append append;
		struct raftblk_msg_ack ack;
		struct raftblk_msg_recall_req recall_req;
		struct raftblk_msg_recall_resp recall_resp;
		struct raftblk_msg_read_resp read_resp;
		struct raftblk_msg_view view;
		struct raftblk_msg_pull_req pull_req;
		struct raftblk_msg_pull_resp pull_resp;
		struct raftblk_msg_wish wish;
		struct raftblk_msg_progress progress;
		struct raftblk_msg_submit submit;
		struct raftblk_msg_get get;
		struct raftblk_msg_join_req join_req;
		struct raftblk_msg_needs needs;
		struct raftblk_msg_list_req list_req;
		struct raftblk_msg_list_resp list_resp;
		struct raftblk_msg_fetch fetch;
		struct raftblk_msg_chunk data, verify, mend;
		struct raftblk_msg_grow_req grow_req;
		struct raftblk_msg_grow_resp grow_resp;
	};
	struct raftblk_entry *ent;
	const void *body;
	u32 body_bytes;
	u32 bytes;
	struct raftblk_payload *payload;
};

/* Drop the references to payloads that a received message still has. */
static inline void raftblk_msg_release(struct raftblk_msg *m, void (*put)(struct raftblk_payload *))
{
	u32 i;

	for (i = 0; m->ent && i < m->nr; i++) {
		put(m->ent[i].payload);
		m->ent[i].payload = NULL;
	}
	put(m->payload);
	m->payload = NULL;
}

/* These bits of the number are random, so that two lives never have the same number. */
#define RAFTBLK_LIFE_RANDOM	((1ULL << 24) - 1)

/*
 * A life is the time from one start of a node to the next.  Make the number of one that begins at
 * @since, in ns by the machine's clock.  A later life has a higher number.
 */
static inline u64 raftblk_life(u64 since, u64 seed)
{
	return (since & ~RAFTBLK_LIFE_RANDOM) | (seed & RAFTBLK_LIFE_RANDOM) ?: 1;
}

static inline u64 raftblk_life_after(u64 life, u64 seed)
{
	return raftblk_life(life + RAFTBLK_LIFE_RANDOM + 1, seed);
}

/**
 * struct raftblk_place - a member's latest life, and where the member runs
 * @life: number of the life, see raftblk_life(); 0: unknown
 * @at: when this life began or, if it is that of a peer, when this member first heard of it; by
 *	this machine's clock
 * @addr: address on which the member listens
 */
struct raftblk_place {
	u64 life;
	u64 at;
	struct raftblk_addr addr;
};

/**
 * struct raftblk_greeting - each side of a new connection sends this, see raft_life.c
 * @life: number of the sender's life; each start of a member begins a new life
 * @age_ns: time since that life began
 * @addr: address on which the sender listens
 * @known: the latest life of the receiver that the sender has met since its own start, or 0
 * @known_ns: time since the sender first met life @known
 * @known_addr: address on which the receiver listens in life @known
 * @known_here: not sent; the receiver sets it if @known_addr is its own address
 * @features: the features that both sides have, from the field "compat" of the handshake
 * @public_key: the key that the sender has proved in the handshake, or zeros
 */
struct raftblk_greeting {
	u64 life;
	u64 age_ns;
	struct raftblk_addr addr;
	u64 known;
	u64 known_ns;
	struct raftblk_addr known_addr;
	bool known_here;
	u64 features;
	u8 public_key[RAFTBLK_KEY_LEN];
};

#endif /* RAFTBLK_MSG_H */
