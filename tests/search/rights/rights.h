/* SPDX-License-Identifier: GPL-2.0 */
/* What the files of this model share.  cases.c says what is searched. */
#ifndef RIGHTS_H
#define RIGHTS_H

#include "../../../kernel/core/device/node.h"
#include "../../../kernel/core/device/writeback.h"
#include "../../../kernel/core/replica/internal.h"
#include "../search.h"

#define OPEN_ENTRIES	2	/* entries that are not committed; also the size of the ring */
#define INDEX_END	32	/* each index is lower, so a set of tokens fits into a u32 */
#define WRITES_MAX	3	/* of one machine */
#define ROWS_MAX	4	/* in the table of writers: one for each node */
#define LATE_MAX	2

/* The three times that there are */
#define PAST		1ULL
#define NOW		(1000 * RAFTBLK_NSEC_PER_SEC)
#define FUTURE		(2 * NOW)

/* The user's machine has two ids: MEMBER and CLIENT. */
enum node { LEADER, MEMBER, CLIENT, RIVAL, NODES };
enum place { AT_LEADER, AT_USER, AT_RIVAL, PLACES };

/* A step uses up one unit of its budget. */
enum budget {
	FREE, OPENS, WRITES, RIVAL_OPENS, RIVAL_WRITES, FLUSHES, TIMEOUTS, DISK_FAULTS, LEAVES,
	RESTARTS, ATTACHES, CRASHES, ELECTIONS, FENCES, UNFENCES, SWITCHES, DELAYS, SILENCES,
	BUDGETS
};

/**
 * struct bounds - a case
 * @shared, @cache: the settings at the start
 * @on_client: the user's device begins as a client, beside a bare copy
 * @rival_leads: the rival uses the leader's copy, and not a client of a third machine
 * @late_opens: only a wish to open may be delayed
 */
struct bounds {
	u8 budget[BUDGETS];
	bool shared;
	bool cache;
	bool on_client;
	bool rival_leads;
	bool late_opens;
};

/* The kinds of step, and then the results that a case may need. */
enum event {
	OPEN, OPEN_EXPIRES, WRITE, WRITE_EXPIRES, FLUSH, CLOSE, SUSPENSION_EXPIRES,
	DISK_FAILS, CLIENT_STARTS, MOVE, COPY_RESTARTS, REMOVAL_TOLD, ATTACH_COPY, ATTACH_CLIENT,
	CRASH, COMMIT, ELECTION, SILENCE, FENCE, UNFENCE, SHARE, UNSHARE, LEAVE_BEGINS, LEAVE_ENDS,
	WISH, SUBMIT, RESUBMIT, PROGRESS, FOLLOW, RECEIVE, STEP_KINDS,

	OPENED = STEP_KINDS, REFUSED, LANDED, COMPLETED, CACHED, FLUSHED, INHERITED, RENEWED,
	TAKEN_OVER, FENCED, CUT, TWO_WRITERS, SHARED_AFTER_CACHE, EVENTS
};

/* How far the removal of the user's member is. */
enum stage { STAYS, LEAVING, LEFT };

/**
 * struct letter - a message, without pointers
 * @kind: WISH, SUBMIT, PROGRESS, or FOLLOW for what the member learns from its log
 * @row: of a PROGRESS or FOLLOW
 * @stage: of a FOLLOW.  Its @msg is a heartbeat with an index, and @shared has the setting
 */
struct letter {
	u8 kind;
	u8 from;
	u8 to;
	u8 stage;
	bool shared;
	struct raftblk_msg msg;
	struct raftblk_disk_writer row;
	struct raftblk_entry entry[WRITES_MAX];
};

/**
 * struct device - what kernel/linux/dev keeps, and the program above it
 * @ini: the initiator that serves the device
 * @nonces, @writes: how many this machine has used
 * @token: of the open that has succeeded; 0: the device is closed
 * @spoiled: a cached write of this open has timed out
 * @moved_token: as in struct raftblk_volume
 * @item: the writes by their number, and then a flush.  An item without a request is free
 */
struct device {
	struct raftblk_initiator *ini;
	u8 nonces;
	u8 writes;
	u8 token;
	bool opening;
	bool spoiled;
	u64 moved_token;
	struct raftblk_open open;
	struct raftblk_writeback_item item[WRITES_MAX + 1];
	struct raftblk_req req[WRITES_MAX + 1];
	struct raftblk_writeback cache;
};

/**
 * struct machine - the memory on which the product's code runs.  parts.c loads and saves it
 * @clock: the leader's clock is this number of ns after NOW, see leader_tidy()
 * @ring: the entries of the leader's log that are not committed
 */
struct machine {
	enum place place;
	bool has_client;
	u8 stage;
	u8 clock;
	struct raftblk_entry ring[OPEN_ENTRIES];
	struct device dev;
	struct raftblk_client client;
	struct raftblk_replica rep;
};

/**
 * struct facts - what the steps and the judge know of a machine without loading it
 * @token: see struct device
 * @fenced: all I/O of the device fails
 *
 * Only for the leader.  They follow from the committed entries:
 * @rights: for each machine, the set of tokens that may write
 * @banned: the set of nodes that are fenced
 * @nonce_twice: two rows have the same nonce
 */
struct facts {
	u32 rights[PLACES];
	u8 commit;
	u8 banned;
	bool nonce_twice;
	bool shared;
	u8 stage;
	u8 token;
	bool fenced;
};

/**
 * struct outcome - what an event does to a machine
 * @part: the machine afterwards
 * @letter: 0, or the number of the letter that it sends
 * @possible: the event can happen
 * @in_vain: the event does not use up its budget
 * @wishes_to_open: @letter is such a wish
 * @restarted: the set of nodes that have lost their connections
 * @cut: the log has lost entries
 * @submitted, @cached, @completed, @failed: sets of writes, see write_bit().  A cached write is
 *	not in @completed before it has left the cache
 * @opened, @flushed, @closed: such a call of the program has succeeded
 * @refusal: 0, or the errno with which an open has failed before its time
 * @error: I/O has failed, or would fail, and no time-out explains that
 * @entry: the entry that is committed
 */
struct outcome {
	u32 part;
	u32 letter;
	bool possible;
	bool in_vain;
	bool wishes_to_open;
	u8 restarted;
	bool cut;
	u16 submitted;
	u16 cached;
	u16 completed;
	u16 failed;
	bool opened;
	bool flushed;
	bool closed;
	u8 refusal;
	bool error;
	struct committed {
		u8 op;
		u8 access;
		u8 node;	/* NODES: none */
		u8 write;
		u8 token;
		bool by_admin;
	} entry;
};

/**
 * struct judge - what the judge remembers
 * @excused: the tokens that a take-over or a fence has ended
 * @landed, @failed: sets of writes
 * @in_cache: writes that have completed in a cache, and have not landed
 * @awaited: those of them that the present flush has to cover
 * @token: by write: the token with which it may land; 0: it must not
 * @owner_at: the index of the last OWNER entry
 */
struct judge {
	u32 excused;
	u16 landed;
	u16 failed;
	u16 in_cache;
	u16 awaited;
	u8 token[PLACES * WRITES_MAX];
	u8 owner_at;
};

/* @late: 0, or a letter that is delayed.  @left: of each budget */
struct state {
	u32 part[PLACES];
	u32 late[LATE_MAX];
	struct judge judge;
	u8 left[BUDGETS];
};

/*
 * An event at the loaded machine @m.  @arg: a node, or the number of a letter.  Return false if the
 * event cannot happen.
 */
typedef bool handler(struct machine *m, u32 arg);

extern const struct bounds *bounds;
extern const u32 node_ids[NODES];
extern struct outcome outcome;		/* of the event that runs */

static inline enum place place_of(enum node node)
{
	return node == LEADER ? AT_LEADER : node == RIVAL ? AT_RIVAL : AT_USER;
}

/* Each write has a sector of its own, and that is also its bit in a set of writes. */
static inline u32 write_sector(enum place place, u32 number)
{
	return place * WRITES_MAX + number;
}

static inline u16 write_bit(const struct raftblk_req *req)
{
	return 1 << req->sector;
}

/* device.c */
handler device_open, device_open_expires, device_write, device_write_expires, device_flush,
	device_close, device_suspension_expires;
void device_init(struct machine *m, struct raftblk_initiator *ini);
void device_opened(struct machine *m);
void device_done(struct machine *m, struct raftblk_req *req);
bool device_report_drained(struct machine *m);
void device_tidy(struct machine *m);

/* judge.c.  Return the rule that is broken, or NULL. */
const char *judge_step(const struct state *before, struct state *s, enum event kind,
		       enum place place, const struct outcome *o);

/* leader.c */
handler leader_commit, leader_election, leader_silence, leader_fence, leader_unfence, leader_share,
	leader_unshare, leader_leave_begins, leader_leave_ends, leader_progress, leader_follow;
void leader_init(struct machine *m);
void leader_tidy(struct machine *m);
void leader_facts(const struct machine *m, struct facts *f);

/* machine.c */
handler machine_disk_fails, machine_client_starts, machine_move, machine_copy_restarts,
	machine_removal_told, machine_attach_copy, machine_attach_client, machine_crash,
	machine_wish, machine_submit, machine_resubmit, machine_receive;
enum node node_of(u32 id);
u64 machine_now(const struct machine *m);
void machine_init(struct machine *m, enum place place);
void machine_set_stage(struct machine *m, enum stage stage);
void machine_run(struct machine *m);
bool machine_poll(struct machine *m, struct raftblk_initiator *ini, enum node to, u32 role,
		  struct letter *letter);
void machine_tidy(struct machine *m, bool news_is_late);

/* parts.c */
void parts_begin(struct state *s);
struct machine *part_load(enum place place, u32 part);
const struct facts *part_facts(enum place place, u32 part);
/* @news_is_late: a letter to this machine is delayed */
struct outcome part_event(enum place place, u32 part, enum event kind, u32 arg, bool news_is_late);
void letter_send(const struct letter *letter);
void letter_get(u32 number, struct letter *letter);
enum node letter_receiver(u32 number);

/* steps.c */
extern const char *event_names[EVENTS];
handler *step_handler(enum event kind);
void steps_begin(const void *bounds, void *state);
void steps_expand(const void *state);
void step_name(const void *state, u32 step, char *text);
void state_describe(const void *state);

#endif /* RIGHTS_H */
