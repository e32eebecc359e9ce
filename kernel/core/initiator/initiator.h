/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The initiator: this machine's opens, its numbered writes, and the reads that others do for it.
 *
 * A member has one (replica.h), and a client is little else (client.h).  It knows neither log nor
 * Raft.  It learns what is committed from the leader's answers, or from its member.
 */
#ifndef RAFTBLK_INITIATOR_H
#define RAFTBLK_INITIATOR_H

#include "parts.h"

#define RAFTBLK_NEVER		(~0ULL)
#define RAFTBLK_ZERO_SECTORS	16384U	/* 8 MiB: any device zeroes that in a moment */
#define RAFTBLK_ZERO_SHIFT_MAX	7	/* 1 GiB */

/* The fields are those of struct raft_params and struct raftblk_replica_params. */
struct raftblk_ini_params {
	u64 election_ns;
	u64 heartbeat_ns;
	u32 batch_bytes;
	u64 io_timeout_ns;
	u64 look_ns;
};

/**
 * struct raftblk_initiator - how this machine uses one group
 * @of_client: it is in a struct raftblk_client, not in a member
 * @id, @shard, @shards: see struct raftblk_super
 * @borrows: machines, keys and clients are those of a root.  Such a group may go quiet
 * @lends: this is such a root: that of a pool, or of a volume with shards
 * @config: the members, in the order of the bits of "ready"
 * @put: drops a reference to a payload
 * @now: time of the newest event
 * @busy: there was an event that is not followed up yet
 * @wake_at: the earliest time for which anything waits, see raftblk_ini_due()
 * @ctx: number of the newest request to a member.  The answer has the same number
 * @searches: is raised when the caller should dial at once those who have refused it
 * @removed: this node has left the volume, or also runs on another machine
 * @refusal: 0, or the -errno with which all new requests end
 * @size, @features: the committed ones.  Users see this size, and requests are checked against it
 * @writeback: the volume has cache=writeback; not set in a shard
 * @zero_shift: how fast a majority zeroes, see struct raftblk_zeroes
 * @done: requests that have ended, but are not handed out yet
 *
 * If files are named beside a field, only those may write it.
 */
struct raftblk_initiator {
	bool of_client;				/* client.c */
	u32 id;					/* initiator.c */
	u32 shard;				/* initiator.c */
	u32 shards;				/* initiator.c */
	bool borrows;				/* initiator.c */
	bool lends;				/* initiator.c */
	struct raftblk_ini_params params;	/* initiator.c, request.c */
	const struct raftblk_config *config;	/* initiator.c */
	void (*put)(struct raftblk_payload *p);

	u64 now;
	bool busy;
	u64 wake_at;
	u64 ctx;
	u32 searches;				/* client.c, replica/common/roster.c */
	bool stopping;				/* client.c, replica/start.c */
	bool removed;				/* initiator.c */
	int refusal;				/* initiator.c, client.c, replica/common/fault.c */

	u64 size;				/* client.c, replica/follow.c */
	u64 told_size;				/* initiator.c, client.c, replica/tell.c */
	u64 features;				/* client.c, replica/common/feature.c */
	bool writeback;				/* client.c, replica/common/feature.c */
	u8 zero_shift[RAFTBLK_ZERO_KINDS];	/* client.c, replica/apply/zeroes.c */

	struct raftblk_ownership owner;	/* open.c, service.c, suspend.c, replica/common/legacy.c */
	struct raftblk_writes write;		/* move.c, request.c, write.c */
	struct raftblk_stream stream;		/* write.c, replica/common/legacy.c */
	struct raftblk_reads read;
	struct list_head done;			/* move.c, request.c */
	struct raftblk_forward forward;		/* forward.c */
	struct raftblk_move move;		/* move.c */
	struct raftblk_events events;		/* initiator.c */
	struct raftblk_roster roster;		/* initiator.c, client.c, replica/common/roster.c */
};

/* May this write get its number?  Return 0, -EAGAIN if it has to wait, or why it fails. */
typedef int raftblk_write_check(struct raftblk_initiator *ini, const struct raftblk_req *req);

/**
 * struct raftblk_route - what the member or the client says when the initiator talks to the leader
 * @life: see raftblk_life()
 * @guest: 0, or a member that is not in the configuration yet.  It has the place after the last one
 * @wish, @holding: see struct raftblk_msg_wish
 * @check: may be NULL
 */
struct raftblk_route {
	u64 life;
	u32 guest;
	enum raftblk_wish_kind wish;
	bool holding;
	raftblk_write_check *check;
};

/* There was an event at @now.  It is followed up before the next action. */
static inline void raftblk_ini_wake(struct raftblk_initiator *ini, u64 now)
{
	ini->now = now;
	ini->busy = true;
	ini->wake_at = RAFTBLK_NEVER;
}

/* Ask for a tick at @at or earlier.  Return @at. */
static inline u64 raftblk_ini_remind(struct raftblk_initiator *ini, u64 at)
{
	ini->wake_at = min(ini->wake_at, at);
	return at;
}

/*
 * Has the time @at come?  If not, ask for a tick at that time.
 *
 * Each event clears these times.  So after each event, every part asks again for each time that it
 * waits for, or calls raftblk_ini_remind() for a time that it has just set.
 */
static inline bool raftblk_ini_due(struct raftblk_initiator *ini, u64 at)
{
	return ini->now >= at || (raftblk_ini_remind(ini, at), false);
}

/* A @deadline of 0 never passes. */
static inline bool raftblk_ini_expired(struct raftblk_initiator *ini, u64 deadline)
{
	return deadline && raftblk_ini_due(ini, deadline);
}

/* Is this group the root of a volume with shards? */
static inline bool raftblk_ini_is_root(const struct raftblk_initiator *ini)
{
	return ini->shards && !ini->shard;
}

/* Is it a volume of a pool?  That borrows as a shard does, but is a device of its own. */
static inline bool raftblk_ini_in_pool(const struct raftblk_initiator *ini)
{
	return ini->borrows && !ini->shard;
}

/* Do the devices of this volume outlive their copies? */
static inline bool raftblk_ini_may_move(const struct raftblk_initiator *ini)
{
	return raftblk_ini_in_pool(ini) && ini->features & RAFTBLK_FEATURE_DEVICES;
}

/* Does this member's device wait for raftblk_client_inherit()? */
static inline bool raftblk_move_is_due(const struct raftblk_initiator *ini)
{
	return ini->move.wanted && !ini->move.done && !ini->refusal;
}

/* Has the device moved, while the table still has its right under the member's id? */
static inline bool raftblk_row_is_moving(const struct raftblk_initiator *ini)
{
	const struct raftblk_writer *row = &ini->stream.row;

	return (ini->of_client ? row->node != ini->id : row->token == ini->move.token) &&
	       raftblk_writer_writes(row);
}

/* Where to reach member @m.  In a pool, that follows its machine. */
static inline const struct raftblk_addr *raftblk_ini_address(const struct raftblk_initiator *ini,
							     const struct raftblk_member *m)
{
	const struct raftblk_config *machines = &ini->roster.machines;
	int slot = raftblk_ini_in_pool(ini) ? raftblk_config_find(machines, m->machine) : -1;

	return slot < 0 ? &m->addr : &machines->member[slot].addr;
}

/* The size of the device.  Not for a shard. */
static inline u64 raftblk_ini_sectors(const struct raftblk_initiator *ini)
{
	return ini->shards ? ini->shards * ini->roster.shard_sectors : ini->size;
}

/* The most that a request to discard or zero should have, so that other writes do not wait long. */
static inline u32 raftblk_ini_zero_sectors(const struct raftblk_initiator *ini, u32 kind)
{
	return RAFTBLK_ZERO_SECTORS << ini->zero_shift[kind];
}

static inline bool raftblk_ini_is_suspended(const struct raftblk_initiator *ini)
{
	return ini->owner.token && ini->owner.suspension.version == ini->stream.row.version;
}

/* Does the leader wait for raftblk_ini_drained()? */
static inline bool raftblk_ini_drains(const struct raftblk_initiator *ini)
{
	return raftblk_ini_is_suspended(ini) && !ini->owner.suspension.drained;
}

/* Is the cache empty for as long as the row keeps its version? */
static inline bool raftblk_ini_is_drained(const struct raftblk_initiator *ini)
{
	return raftblk_ini_is_suspended(ini) && ini->owner.suspension.drained;
}

/* May a write complete before it is committed?  Only while nothing says that it will fail. */
static inline bool raftblk_ini_may_cache(const struct raftblk_initiator *ini)
{
	return (ini->writeback || ini->shard) && ini->owner.token && !ini->owner.fenced &&
	       !ini->refusal && !ini->stream.unsure && !ini->stream.shared &&
	       !raftblk_ini_is_suspended(ini);
}

/* Can an owner run a service without leading? */
static inline bool raftblk_ini_has_leases(const struct raftblk_initiator *ini)
{
	return ini->features & RAFTBLK_FEATURE_DEVICES && !ini->shard;
}

static inline bool raftblk_ini_stands_by(const struct raftblk_initiator *ini)
{
	return ini->now < ini->owner.standby_until && !ini->owner.token;
}

/* ---- for the worker and the device ---- */

void raftblk_ini_submit(struct raftblk_initiator *ini, u64 now, struct raftblk_req *req);
/*
 * A writer whose open had succeeded has closed the device.  If it was the last one, this node gives
 * up its right, and writes that have not ended end with -EIO.
 */
void raftblk_ini_close(struct raftblk_initiator *ini, u64 now);
/*
 * Have the log confirm that this node still has its right.  That ends like an open: with 0; -EBUSY:
 * it has not; -ETIMEDOUT; or as the node stops.  One at a time, and not while writes wait.
 */
void raftblk_ini_confirm(struct raftblk_initiator *ini, u64 now, struct raftblk_open *open);
/* Fence this node, if it has the right to write, because it is fenced in another group. */
void raftblk_ini_lose(struct raftblk_initiator *ini, u64 now);
/*
 * A cached write has failed, here or in another group.  Fence this node, so that no later write
 * follows the gap.  It keeps its right until the last close, because its service may still run.
 */
void raftblk_ini_spoil(struct raftblk_initiator *ini);
/* The device has seen that it may cache no more, and after that raftblk_writeback_is_drained(). */
void raftblk_ini_drained(struct raftblk_initiator *ini, u64 now);
/* A client that may sleep: something is about to happen, so look for the leader. */
void raftblk_ini_stir(struct raftblk_initiator *ini, u64 now);
/* While @on, this owner lets other nodes open. */
void raftblk_ini_yield(struct raftblk_initiator *ini, u64 now, bool on);
/* The client of a shard: while @on, an open of the root waits, so a leader is needed. */
void raftblk_ini_seek(struct raftblk_initiator *ini, u64 now, bool on);
/* A root: does this machine hear the leaders of @all shards? */
void raftblk_ini_sees(struct raftblk_initiator *ini, u64 now, bool all);
/* Have the requests of a writer that does not lead stood still for a long time? */
bool raftblk_ini_is_stalled(const struct raftblk_initiator *ini);
/* Set params.io_timeout_ns.  For requests that wait already, the time counts from @now. */
void raftblk_ini_set_io_timeout(struct raftblk_initiator *ini, u64 now, u64 timeout_ns);
/* Before a member's first action: its device had moved in an earlier life, with this token. */
void raftblk_move_recall(struct raftblk_initiator *ini, u64 token);
/* In each round of a client that has inherited a device: are reads @left at the member's disk? */
void raftblk_move_reads_left(struct raftblk_initiator *ini, u64 now, bool left);
/* Set params.look_ns. */
void raftblk_ini_set_look(struct raftblk_initiator *ini, u64 look_ns);
/* Has a leader answered the wishes of this machine lately? */
bool raftblk_forward_hears(const struct raftblk_initiator *ini);

/* service.c */
/* The end of the lease under the present token, or 0. */
u64 raftblk_ini_lease(const struct raftblk_initiator *ini);
void raftblk_ini_set_lease(struct raftblk_initiator *ini, u64 until);
/* Ask each leader for this notice and for leases.  Return as raftblk_replica_give_notice(). */
int raftblk_ini_give_notice(struct raftblk_initiator *ini, u64 now, const struct raftblk_notice *n);
/* Does this owner do so? */
bool raftblk_ini_serves(const struct raftblk_initiator *ini);

/* The owner of a service without leases has to lead, however slow its disk is. */
static inline bool raftblk_ini_must_lead(const struct raftblk_initiator *ini)
{
	return ini->owner.token && ini->owner.wary && !raftblk_ini_serves(ini);
}

/* Tell the leader for a while that this machine would take the service, or cease to. */
void raftblk_ini_stand_by(struct raftblk_initiator *ini, u64 now, bool on);
/* What a leader has lately said about the present owner, or NULL. */
const struct raftblk_service *raftblk_ini_service(const struct raftblk_initiator *ini, u64 now);

/* ---- for the member or the client ---- */

/* initiator.c */
/* @ini is all zeros.  It keeps the pointer @config. */
void raftblk_ini_init(struct raftblk_initiator *ini, const struct raftblk_super *super,
		      const struct raftblk_config *config, const struct raftblk_ini_params *params,
		      const struct raftblk_payload_ops *ops, u64 life);
/* Follow up on an event, on a machine without a copy.  @local: see raftblk_requests_expire(). */
void raftblk_ini_step(struct raftblk_initiator *ini, u64 life, bool local);
/* Take a PROGRESS or a GOT. */
void raftblk_ini_receive(struct raftblk_initiator *ini, struct raftblk_msg *m);
/* This node has left the volume, as of the configuration at @index. */
void raftblk_ini_remove(struct raftblk_initiator *ini, enum raftblk_event_kind why, u64 index);
void raftblk_ini_end_all(struct raftblk_initiator *ini, int status);
void raftblk_ini_event3(struct raftblk_initiator *ini, enum raftblk_event_kind type, s64 a, u64 b,
			u64 c);
#define raftblk_ini_event(ini, type, a, b)	raftblk_ini_event3(ini, type, a, b, 0)
bool raftblk_event_next(struct raftblk_initiator *ini, struct raftblk_action *a);
void raftblk_size_next(struct raftblk_initiator *ini, struct raftblk_action *a);
/* Not for a group that borrows: these are committed as of entry @index. */
void raftblk_roster_set(struct raftblk_initiator *ini, const struct raftblk_config *machines,
			u64 index, u64 shard_sectors);
/* For a root; see struct raftblk_roster. */
void raftblk_roster_update(struct raftblk_initiator *ini, u32 away, bool stale);

/* open.c */
/* Before the first event: @owner is the one in the checkpoint. */
void raftblk_owner_load(struct raftblk_initiator *ini, struct raftblk_owner owner);
/* Begin @open, or end it at once if there is a @refusal. */
void raftblk_open_begin(struct raftblk_initiator *ini, struct raftblk_open *open, int refusal);
void raftblk_open_end(struct raftblk_initiator *ini, struct raftblk_open *open, int status,
		      u32 owner);
/*
 * An open waits.  @may_take: it may take a right that is committed for it.  @refusal,
 * @wary_refusal: 0, or why opens, and those that need leadership, can never succeed.
 */
void raftblk_opens_step(struct raftblk_initiator *ini, u64 life, bool may_take, int refusal,
			int wary_refusal);
void raftblk_opened_next(struct raftblk_initiator *ini, struct raftblk_action *a);
void raftblk_owner_is(struct raftblk_initiator *ini, struct raftblk_owner owner);
void raftblk_opens_end(struct raftblk_initiator *ini, int status, u32 owner);
void raftblk_confirm_step(struct raftblk_initiator *ini);
void raftblk_ini_fence(struct raftblk_initiator *ini, u32 owner);
enum raftblk_wish_kind raftblk_owner_wish(const struct raftblk_initiator *ini);
/* Does this machine keep the volume from others? */
bool raftblk_owner_insists(const struct raftblk_initiator *ini);

/* request.c */
u64 raftblk_req_deadline(const struct raftblk_initiator *ini, const struct raftblk_req *req);
void raftblk_req_end(struct raftblk_initiator *ini, struct raftblk_req *req, int status);
void raftblk_read_restart(struct raftblk_initiator *ini, struct raftblk_req *req);
/* @local: this machine's own copy can answer reads. */
void raftblk_requests_expire(struct raftblk_initiator *ini, bool local);
void raftblk_done_next(struct raftblk_initiator *ini, struct raftblk_action *a);

/* write.c */
/* Number the writes that have not ended, from the committed row on. */
void raftblk_stream_begin(struct raftblk_initiator *ini);
void raftblk_stream_shared(struct raftblk_initiator *ini, bool shared, u64 index);
/*
 * As of the committed entry @index, @row is this machine's, and @owner is the owner.  Return true
 * if the row was renewed, so that the stream has to begin again.
 */
bool raftblk_stream_learn(struct raftblk_initiator *ini, const struct raftblk_writer *row,
			  u64 index, u32 owner);
/* Return the write that comes after @number, or NULL if none may go now. */
struct raftblk_req *raftblk_write_after(struct raftblk_initiator *ini, u64 number,
					raftblk_write_check *check);
/* Make the entry for that write. */
struct raftblk_entry raftblk_write_entry(const struct raftblk_initiator *ini,
					 const struct raftblk_req *req, u64 token);
/* That write is appended or sent as @e.  It gets its number, if it has none yet. */
void raftblk_write_leaves(struct raftblk_initiator *ini, struct raftblk_req *req,
			  const struct raftblk_entry *e);

/* forward.c */
void raftblk_forward_again(struct raftblk_initiator *ini);
void raftblk_forward_step(struct raftblk_initiator *ini, enum raftblk_wish_kind wish, u32 guest,
			  bool needs_leader);
bool raftblk_forward_poll(struct raftblk_initiator *ini, const struct raftblk_route *route,
			  u32 ready, struct raftblk_msg *m);
/* Is the right being given back, to a leader that answers? */
bool raftblk_forward_closes(const struct raftblk_initiator *ini);

/* suspend.c */
/* The leader wants to share the volume.  It asks again and again until it has. */
void raftblk_ini_suspend(struct raftblk_initiator *ini);
void raftblk_suspension_step(struct raftblk_initiator *ini);

/* move.c */
/* Set move.wanted, if the volume allows that. */
void raftblk_move_want(struct raftblk_initiator *ini, bool wanted);

/* read.c */
/* End this machine's read @req with the answer @m.  The request takes the message's data over. */
void raftblk_read_got(struct raftblk_initiator *ini, struct raftblk_req *req,
		      struct raftblk_msg *m);
/* Return the place of the follower that reads for this machine, or -1. */
int raftblk_helper_slot(const struct raftblk_initiator *ini);
/* Say whether another member reads for this machine.  If that changes, all reads begin again. */
void raftblk_reads_set_remote(struct raftblk_initiator *ini, bool remote);

static inline const struct raftblk_open *raftblk_first_open(const struct raftblk_initiator *ini)
{
	return list_first_entry(&ini->owner.opens, struct raftblk_open, link);
}

/* Hand out a new size, or a request or open that has ended.  This runs before each action. */
static inline bool raftblk_ini_next(struct raftblk_initiator *ini, struct raftblk_action *a)
{
	if (ini->told_size != ini->size)
		raftblk_size_next(ini, a);
	else if (!list_empty(&ini->done))
		raftblk_done_next(ini, a);
	else if (!list_empty(&ini->owner.opened))
		raftblk_opened_next(ini, a);
	else
		return false;
	return true;
}

#endif /* RAFTBLK_INITIATOR_H */
