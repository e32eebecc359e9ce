/* SPDX-License-Identifier: GPL-2.0 */
/* What the files of the search of votes and commit share.  steps.c says what is searched. */
#ifndef VOTES_H
#define VOTES_H

#include "../../../kernel/core/raft/raft_internal.h"
#include "../search.h"

#define MEMBERS_MAX	4
#define TERMS_MAX	4
#define ENTRIES_MAX	8	/* a power of two */

/* Time stands still at this value. */
#define NOW		(1000 * RAFT_ELECTION_NS)

/**
 * struct bounds - a case
 * @members: a letter for each: v votes, w is a witness, l is a learner that is to get a vote, and a
 *	digit is a learner that is to replace the member with this number
 * @paxos: bit i: member i + 1 stands the Paxos way
 * @terms: no term is higher
 * @entries: a leader takes writes while its log is shorter.  Its own entries come on top
 * @blank: all logs are empty at first.  Else member 1 leads term 1, and all voters have its no-op
 * @crashes: members crash and start again, any number of times
 * @damage: once, a member starts with a damaged record
 * @wraps: rings wrap, so members fall behind and catch up
 * @slow_disks: each write of a vote, the log or a boundary is a step.  Else it ends at once
 * @late: one message at a time may be late, for any time
 * @probes: a leader gives up waiting for an acknowledgement, probes, and sends the entries again
 * @prevote: a member stands after a pre-vote or a transfer, and a leader may step down.  Else each
 *	member may stand at any time, as if a leader had asked it to
 * @batches: an append has all entries that are left, and not only one write
 * @pool: it is a pool's volume.  A witness that rests is one to which nothing is sent
 * @skips: its witness gets a boundary in place of committed entries
 * @alone: its leader may begin or cease to commit alone, while its log is shorter than this
 * @old_image: once, while the leader is alone, the witness starts from its oldest disk, and nobody
 *	tells it.  This case has leases: a member's answers stop counting before it votes or stands
 * @removes: once, a leader begins to remove a voter, or to take its vote away
 */
struct bounds {
	const char *members;
	u32 paxos;
	u32 terms;
	u32 entries;
	bool blank;
	bool crashes;
	bool damage;
	bool wraps;
	bool slow_disks;
	bool late;
	bool probes;
	bool prevote;
	bool batches;
	bool pool;
	bool skips;
	u32 alone;
	bool old_image;
	bool removes;
};

extern const struct bounds *bounds;
extern u32 nr_members;

/* What must happen in a search.  The kinds of event come first; the rest are results. */
enum kind {
	STAND, TIME_OUT, STEP_DOWN, TRANSFER, WRITE, REMOVE, DEMOTE, GO_ALONE, END_ALONE,
	STORE_VOTE, STORE_LOG, STORE_BOUNDARY, CRASH, DAMAGE, RESTORE, WRAP, COMPLETE,
	/* The member sends a message. */
	ASK, HEARTBEAT, ENTRIES, OWED, BOUNDARY, CHUNKS,
	RECEIVE, LATE,
	/* For trials: the member ends its writes, and hears of a term above all others. */
	NEW_TERM,
	/* The leader's lease no longer rests on the peer. */
	LEASE_ENDS,
	ELECTED, COMMITTED, CUT, REFUSED, ADOPTED, INCOMPLETE, PROVEN, JOINT, CHANGED,
	WITNESS_LEADS, TOOK_OVER, COMMITTED_ALONE, RIVAL_COMMITS, NR_KINDS
};

/* @peer: the other member, if any.  @arg: an index; for RECEIVE, the number of the message. */
struct event {
	u16 kind;
	u16 peer;
	u32 arg;
};

/* Number 0 is no message. */
struct message {
	struct raftblk_msg m;
	struct raftblk_entry ent[ENTRIES_MAX];
};

/**
 * struct disk - what survives a crash
 * @base: the entry before the first one in @entry
 * @applied: of the checkpoint, like @config, @incomplete, @boundary and @proof
 * @entry: entry i is in entry[i % ENTRIES_MAX]
 */
struct disk {
	struct raftblk_vote vote;
	struct raftblk_point base;
	u64 last;
	struct raftblk_entry entry[ENTRIES_MAX];
	u64 applied;
	struct raftblk_config config;
	bool incomplete;
	struct raftblk_point boundary;
	struct raftblk_point proof;
};

/**
 * struct member - all that one member has
 * @begun: it has accepted a boundary, but the checkpoint is not written.  That has @config.  The
 *	boundary came from @leader in @term
 * @fetched: it catches up, and has all chunks
 */
struct member {
	struct raft raft;
	struct raftblk_log log;
	struct raftblk_entry slot[ENTRIES_MAX];
	struct disk disk;
	struct {
		bool on;
		u32 leader;
		u64 term;
		struct raftblk_config config;
	} begun;
	bool fetched;
};

/* member.c: runs the product's code on this member */
extern struct member member;
void member_begin(u32 id);
/* Return false if the event is not possible.  @in is for RECEIVE.  out->m.type is 0 if unused. */
bool member_run(struct event event, const struct message *in, struct message *out);
const struct raftblk_config *member_config_at(u64 index);
/* Equal payloads get the same address. */
struct raftblk_payload *payload_shared(struct raftblk_payload *p);

/* clear.c: take out what would keep states from repeating */
void member_clear(void);
void message_clear(struct message *message);

/**
 * struct facts - what the rules need to know of a member, so that they need not unpack it
 * @stale_config: the configuration in force is not the newest one of its log
 * @alone: the member that commits alone, by the configuration at @commit; or 0
 * @skips_to: it is a pool's witness, and is about to begin its log after this entry; or 0
 * @term_at: terms of the entries from @first - 1 to @last
 * @trial: 1 + its number after NEW_TERM, without and with a crash before; 0: not known yet
 * @first_move, @nr_moves: see moves_of(); @has_moves: they are known
 */
struct facts {
	u8 role, term, commit, first, last, alone, skips_to;
	bool contradicted, stale_config, incomplete, has_lost, may_stand, has_moves;
	u8 term_at[ENTRIES_MAX + 1];
	u8 nr_moves;
	u32 first_move;
	u32 trial[2];
};

/* An event has made a member into number @member, and has sent @message. */
struct move {
	struct event event;
	u32 member;
	u32 message;
};

#define IMPOSSIBLE	(~0U)	/* in move.member */

/* moves.c: members and messages by their numbers */
u32 moves_begin(u32 id);
struct facts *facts_of(u32 number);
const struct raftblk_msg *message_of(u32 number);
void member_load(u32 number);
struct move move_by(u32 number, struct event event);
#define MOVES_MAX	64
/* Copy all that the member can do by itself to @moves, and return how many those are. */
u32 moves_of(u32 number, struct move *moves);

/**
 * struct history - what the rules remember
 * @term_at: the terms of the committed entries, up to index @commit
 * @term: in which entry @commit was committed
 * @alone: the member that may commit alone after entry @commit, or 0
 * @alone_until: no entry after this one was committed alone
 */
struct history {
	u8 commit;
	u8 term;
	u8 alone;
	u8 alone_until;
	u8 term_at[ENTRIES_MAX + 1];
};

/**
 * struct state - a state of the search
 * @member: number of member i + 1
 * @late: number of the message that is late
 * @leader_of: who has led term i + 1
 * @used: what may happen only once, and has happened
 * @rival_term: with an old image: another member has committed in this term; or 0
 */
struct state {
	u32 member[MEMBERS_MAX];
	u32 late;
	struct history history;
	u8 leader_of[TERMS_MAX];
	u8 used;
	u8 rival_term;
};

enum { USED_DAMAGE = 1, USED_REMOVAL = 2, USED_IMAGE = 4 };

/* rules.c: note in @after what has changed since @before.  Return the broken rule, or NULL. */
const char *rules_check(const struct state *before, struct state *after);

/* cases.c */
extern const struct search_case cases[];

/*
 * A step.  The member @id has an event; LATE stands for the late message.  If that sends a message,
 * @fate says what becomes of it and of its answer.
 */
enum fate { ANSWERED, ANSWER_LOST, ANSWER_LATE, IS_LATE };

union step {
	struct {
		u8 kind;
		u8 id:4;
		u8 peer:4;
		u8 arg;
		u8 fate;
	};
	u32 number;
};

/* words.c */
extern const char * const kind_names[];
void name_step(const void *state, u32 number, char *text);
void describe(const void *state);

#endif /* VOTES_H */
