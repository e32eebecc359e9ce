/* SPDX-License-Identifier: GPL-2.0 */
/* Messages between members in decoded form.  wire.h has the encoded form. */
#ifndef RAFTBLK_MSG_H
#define RAFTBLK_MSG_H

#include "../format/config.h"
#include "../format/entry.h"

/**
 * enum raftblk_msg_type - types of messages; protocol.md says which fields they use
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
 * Ownership and reads:
 * @RAFTBLK_MSG_PULL_REQ: the sender asks the leader for leadership, because it wants to own the
 *	device
 * @RAFTBLK_MSG_PULL_RESP: yes or no
 * @RAFTBLK_MSG_RELEASE: the sender no longer owns the device
 * @RAFTBLK_MSG_READ_REQ: the sender asks the leader which entries must be committed before a read
 * @RAFTBLK_MSG_READ_RESP: the index of the last one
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
	RAFTBLK_MSG_GROW_REQ = 48,
	RAFTBLK_MSG_GROW_RESP,
	RAFTBLK_MSG_HEALTH,
};

/* flags of messages */
#define RAFTBLK_MSG_F_TRANSFER	0x01	/* vote requests: the leader asked for this election */
#define RAFTBLK_MSG_F_REJECT	0x02	/* append refused */
#define RAFTBLK_MSG_F_HOLDING	0x04	/* answers: the sender has the device open for writing */
#define RAFTBLK_MSG_F_BEHIND	0x08	/* heartbeat: the leader's log lacks what the peer needs */
#define RAFTBLK_MSG_F_NEEDED	0x10	/* no majority without the candidate and its voters */
#define RAFTBLK_MSG_F_INCOMPLETE 0x20	/* answers: the sender is catching up */
#define RAFTBLK_MSG_F_END	0x40	/* LIST_RESP: no changed chunks come after this list */
#define RAFTBLK_MSG_F_NEEDED_NEW 0x40	/* as NEEDED, but only among the incoming voters */
#define RAFTBLK_MSG_F_STUCK	0x80	/* answers: the sender's disk does not answer */

/*
 * Flags in the status of RECALL_REQ and RECALL_RESP.  The asker is the member that sent the
 * RECALL_REQ.  Each start of a member begins a new life.
 */
#define RAFTBLK_RECALL_EXACT	1	/* the answer is complete: its sender led that term */
#define RAFTBLK_RECALL_NOW	2	/* includes promises of the asker's present life */
#define RAFTBLK_RECALL_MADE	4	/* the asker leads; @index: last entry that it has sent */
#define RAFTBLK_RECALL_PASSED	8	/* the same life has asked on a newer connection already */
#define RAFTBLK_RECALL_LAST	16	/* the mark is that of the named entry alone */
#define RAFTBLK_RECALL_MARK(status)	((status) >> 8)	/* raftblk_log_mark() */

#define RAFTBLK_MSG_MAX_ENTRIES	64	/* entries of an APPEND, at most */
#define RAFTBLK_MSG_MAX_BYTES	(4U << 20)	/* payload of an APPEND, at most */

/**
 * struct raftblk_msg - one message, host byte order; protocol.md explains the fields
 * @from: sender; on receipt, the authenticated peer of the connection
 * @life: number of the sender's life (each start of a member begins a new one); 0: unknown
 * @ent: the @nr entries of a received APPEND.  Their payloads are attached, with CRCs checked, and
 *	the message owns the references.  In a message to be sent, @ent is NULL, and the entries are
 *	those at @index + 1 ... @index + @nr in the log
 * @chunk: number of a chunk; HEARTBEAT and RECALL_RESP use this field for something else
 * @body, @body_bytes: see the structs in wire*.h.  The body of a received message is valid during
 *	the call that receives the message.  The body of a message to be sent is valid until the
 *	next raftblk_replica_next()
 * @payload, @bytes: payload of DATA or BOUNDARY.  A received message owns the reference, and the
 *	CRC has been checked.  In a message to be sent, the code that sends it owns the reference
 */
struct raftblk_msg {
	u8 type;
	u8 flags;
	u16 nr;
	u32 from;
	u32 to;
	u32 status;
	u64 term;
	u64 index;
	u64 log_term;
	u64 commit;
	u64 ctx;
	u64 sent_at;
	u64 life;
	struct raftblk_entry *ent;
	u64 chunk;
	const void *body;
	u32 body_bytes;
	u32 bytes;
	struct raftblk_payload *payload;
};

/**
 * struct raftblk_place - a member's latest life, and where the member runs
 * @life: number of the life, see raft_life(); 0: unknown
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
};

struct raftblk_wire_header;

/**
 * struct raftblk_msg_kind - properties of a message type
 * @name: as in enum raftblk_msg_type
 * @conn: kind of connection that it belongs to, RAFTBLK_CONN_*
 * @body: length of the body, at least; not used if @lengths_ok is set
 * @may_refuse: there is no body if the status is not 0
 * @bulk: nr and payload_bytes of the header may be other than 0
 * @lengths_ok: checks the lengths in the header, or NULL
 * @check: checks the content when the lengths are right, or NULL; returns 0 or -EPROTO
 */
struct raftblk_msg_kind {
	const char *name;
	u8 conn;
	u16 body;
	bool may_refuse;
	bool bulk;
	bool (*lengths_ok)(const struct raftblk_wire_header *h, u32 body);
	int (*check)(const struct raftblk_msg *m);
};

/* The properties of a type, or NULL if there is no such type. */
const struct raftblk_msg_kind *raftblk_msg_kind(u8 type);

/* The CRC that the payload of a received DATA or BOUNDARY must have. */
u32 raftblk_msg_payload_crc(const struct raftblk_msg *m);

/* Is it the leader's answer to CATCHUP_REQ? */
static inline bool raftblk_msg_is_boundary(u8 type)
{
	return type == RAFTBLK_MSG_CATCHUP_RESP || type == RAFTBLK_MSG_BOUNDARY;
}

static inline bool raftblk_msg_is_recall(u8 type)
{
	return type == RAFTBLK_MSG_RECALL_REQ || type == RAFTBLK_MSG_RECALL_RESP;
}

/* Messages that raft_receive() takes. */
static inline bool raftblk_msg_is_consensus(u8 type)
{
	return type <= RAFTBLK_MSG_TIMEOUT_NOW || raftblk_msg_is_recall(type);
}

#endif /* RAFTBLK_MSG_H */
