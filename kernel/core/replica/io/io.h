/* SPDX-License-Identifier: GPL-2.0 */
/* Users' I/O: reads, writes, who may write, and the repair of blocks that a request needs. */
#ifndef RAFTBLK_REPLICA_IO_H
#define RAFTBLK_REPLICA_IO_H

#include "../sync/sync.h"

/* Do this machine's requests go to another member, which leads? */
static inline bool raftblk_replica_forwards(const struct raftblk_replica *rep)
{
	return !raftblk_only_leader_writes(rep) && rep->raft.role != RAFT_LEADER;
}

/* Does this member take requests from others?  A witness hands leadership over first. */
static inline bool raftblk_replica_admits_others(const struct raftblk_replica *rep)
{
	return !raftblk_only_leader_writes(rep) && raft_leads(&rep->raft) &&
	       !raftblk_replica_is_witness(rep);
}

/* May @id get a right, or data?  An entry that is not applied yet may remove a client. */
static inline bool raftblk_may_use(const struct raftblk_replica *rep, u32 id)
{
	return raftblk_is_user(rep, id) &&
	       (!raftblk_is_client(id) || raftblk_sections_are_newest(rep));
}

/* Can this member's own copy answer reads? */
static inline bool raftblk_copy_answers(const struct raftblk_replica *rep)
{
	return rep->raft.leader && !rep->raft.incomplete && !raftblk_catchup_drains(rep);
}

/* Is this a range that a machine may read or write? */
static inline bool raftblk_range_fits(const struct raftblk_replica *rep, u64 sector, u32 nsect)
{
	return nsect && nsect <= rep->ini.size && sector <= rep->ini.size - nsect &&
	       !((sector | nsect) & (rep->super.block_size / 512 - 1));
}

/*
 * How long a write may wait before it is appended, and then before reads wait for it (rule 24).
 * Both together are less than two election times, even if clocks drift as much as leases allow.
 */
static inline u64 raftblk_late_ns(const struct raftblk_replica *rep)
{
	return div64_u64(rep->raft.params.election_ns, 100) * rep->raft.params.lease_percent;
}

/* Leader: is @p complete and well, and has it answered one of the last heartbeats? */
static inline bool raftblk_follows_closely(const struct raftblk_replica *rep,
					   const struct raft_peer *p)
{
	return p->progress == RAFT_STREAM && !p->incomplete && !p->disk_stuck && p->lease_at &&
	       rep->now < p->lease_at + 3 * rep->raft.params.heartbeat_ns;
}

/* local.c */
raftblk_write_check raftblk_local_check;
/* For a member that does not lead: let the initiator talk to the leader. */
void raftblk_local_step(struct raftblk_replica *rep);
bool raftblk_local_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
/* Learn from this member's own table. */
void raftblk_stream_follow(struct raftblk_replica *rep);

/* admit.c */
void raftblk_admit_step(struct raftblk_replica *rep);
/* Drop the writes of others that are not appended.  Their senders send them again. */
void raftblk_queue_drop(struct raftblk_replica *rep);

/* rounds.c */
struct raftblk_waiting {
	u32 nr;
	u32 bytes;
};

/* Count the writes that wait to be appended, but stop when there are @enough. */
struct raftblk_waiting raftblk_writes_waiting(const struct raftblk_replica *rep, u32 enough);
/* Leader with timing.flush_ns: should the writes that wait go on waiting, and be appended later? */
bool raftblk_round_waits(struct raftblk_replica *rep);

/* slow.c */
/* The leader has appended what it could.  Note whether its disk holds the other writes up. */
void raftblk_slow_note(struct raftblk_replica *rep);
void raftblk_slow_step(struct raftblk_replica *rep);
/* Members tell their leader how their disk does, in each HEARTBEAT_RESP. */
void raftblk_slow_tell(const struct raftblk_replica *rep, struct raftblk_msg *m);

/* lend.c */
/* How many more reads would this member lend now? */
u32 raftblk_lend_room(const struct raftblk_replica *rep);
/* This leader may read @req now.  Return true if a follower is to do that. */
bool raftblk_lend(struct raftblk_replica *rep, struct raftblk_req *req);
void raftblk_lend_own_read_ended(struct raftblk_replica *rep, const struct raftblk_req *req);
/* Take back the reads that have waited too long.  Only needed if rep->lend.any is set. */
void raftblk_lend_step(struct raftblk_replica *rep);
bool raftblk_lend_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
/* Return false if the GOT @m answers no lent read. */
bool raftblk_lend_got(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
/* A verify of this leader has found a difference that is left, or has ended without one. */
void raftblk_lend_verified(struct raftblk_replica *rep, bool differ);
/* The leader passes that on in each HEARTBEAT. */
void raftblk_lend_warn(const struct raftblk_replica *rep, struct raftblk_msg *m);
void raftblk_lend_warned(struct raftblk_replica *rep, const struct raftblk_msg *m);
/* Followers offer to read in each HEARTBEAT_RESP. */
void raftblk_lend_tell(const struct raftblk_replica *rep, struct raftblk_msg *m);
void raftblk_lend_told(struct raftblk_replica *rep, u32 slot, const struct raftblk_msg *m);

/* senders.c */
struct raftblk_sender *raftblk_sender_find(struct raftblk_replica *rep, u32 node);
/* A read of @node has found no room.  It is told when there is some. */
void raftblk_sender_turn_away(struct raftblk_replica *rep, u32 node);
/* Has the machine of row @w said lately that it uses its right? */
bool raftblk_sender_holds(struct raftblk_replica *rep, const struct raftblk_writer *w);
void raftblk_sender_echoes(struct raftblk_replica *rep, struct raftblk_sender *s, u64 version,
			   u64 echo);
bool raftblk_may_complain(const struct raftblk_replica *rep, u32 node);
/* Has @node sent a wish lately? */
bool raftblk_sender_is_heard(struct raftblk_replica *rep, u32 node);
void raftblk_senders_step(struct raftblk_replica *rep);
bool raftblk_progress_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);

/* detour.c */
/* Could this follower read for others? */
bool raftblk_follower_serves(const struct raftblk_replica *rep);
/* The leader may know of a removal that this follower has missed.  Stop reading for others. */
void raftblk_follower_withdraws(struct raftblk_replica *rep);
/* Another wish of @s is about to be noted. */
void raftblk_caller_heard(struct raftblk_replica *rep, struct raftblk_sender *s);
bool raftblk_offer_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
/* Return a machine for which this follower asks for leadership, or 0. */
u32 raftblk_caller(const struct raftblk_replica *rep, u32 ready);
/* The HEARTBEAT_RESP @m names a caller. */
void raftblk_caller_told(struct raftblk_replica *rep, const struct raftblk_msg *m);

/* remote.c */
void raftblk_served_init(struct raftblk_replica *rep);
/* Does another member have to read for this one? */
bool raftblk_copy_is_unfit(const struct raftblk_replica *rep);
bool raftblk_got_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
/* Drop the reads for others that wait or have ended. */
void raftblk_served_drop(struct raftblk_replica *rep);

/* read.c */
/* Let all reads begin again that the disk has not got. */
void raftblk_reads_take_back(struct raftblk_replica *rep);
bool raftblk_read_lay(struct raftblk_req *req, const struct raftblk_segment *piece);
void raftblk_replica_reads_step(struct raftblk_replica *rep);
bool raftblk_replica_read_next(struct raftblk_replica *rep, struct raftblk_action *a);
bool raftblk_replica_read_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
void raftblk_read_ask_now(struct raftblk_replica *rep);

/* near.c */
void raftblk_near_step(struct raftblk_replica *rep);
/* Return the epoch of a shard's owner if that is this machine, or 0. */
u64 raftblk_near_epoch(const struct raftblk_replica *rep);

/* owner.c */
/* As raftblk_owner_wish() and raftblk_owner_insists(), with what only a member knows. */
enum raftblk_wish_kind raftblk_member_wish(const struct raftblk_replica *rep);
bool raftblk_member_insists(const struct raftblk_replica *rep);
void raftblk_owner_ask_now(struct raftblk_replica *rep);
void raftblk_replica_owner_told(struct raftblk_replica *rep, u32 owner, u64 token);
void raftblk_replica_owner_step(struct raftblk_replica *rep);
bool raftblk_replica_owner_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);

/* grant.c; all for the leader */
/* Return 1 if @node has the device open for writing, 0 if not, -EAGAIN if that is not known yet. */
int raftblk_replica_owner_holds(struct raftblk_replica *rep, u32 node);
/* Return how many nodes other than @but do, or -EAGAIN.  Set @one to one of them. */
int raftblk_writers_held(struct raftblk_replica *rep, u32 but, u32 *one);
/* Does the owner keep the volume from other nodes?  Return 1, 0, or -EAGAIN for a while. */
int raftblk_owner_blocks(struct raftblk_replica *rep);
/* May @node get the right to write?  Return 0, -EBUSY, -EPERM, or -EAGAIN for a while. */
int raftblk_may_open(struct raftblk_replica *rep, u32 node, bool blind);
/* Propose the entry that @node wishes for, if any.  Return as raftblk_may_open(). */
int raftblk_wish_grant(struct raftblk_replica *rep, u32 node, const struct raftblk_msg_wish *wish);
/* The member in @slot is to lead, as soon as it is up to date. */
void raftblk_hand_over(struct raftblk_replica *rep, u32 slot);
void raftblk_grant_step(struct raftblk_replica *rep);
bool raftblk_pull_answer(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);

/* inherit.c */
/* May member @id leave while it has the device open? */
bool raftblk_right_outlives(const struct raftblk_replica *rep, u32 id);
/* Is it doing so? */
bool raftblk_must_pass_on(const struct raftblk_replica *rep, u32 id);
/* Return the row that @wish of @node is about.  For a client that inherits, it is a member's. */
const struct raftblk_writer *raftblk_row_meant(const struct raftblk_writers *t, u32 node,
					       const struct raftblk_msg_wish *wish);
/* As raftblk_wish_grant(), for RAFTBLK_WISH_INHERIT. */
int raftblk_inherit_grant(struct raftblk_replica *rep, u32 node,
			  const struct raftblk_msg_wish *wish);
/* Pass on the rights of the members that leave.  Return true if none is left. */
bool raftblk_leavers_pass_on(struct raftblk_replica *rep);
void raftblk_inherit_committed(struct raftblk_replica *rep);
/* Has the machine of row @w just inherited it, and may its client still be starting? */
bool raftblk_heir_is_awaited(struct raftblk_replica *rep, const struct raftblk_writer *w);
/* Was this open of member @node granted already, and has its machine got that right? */
bool raftblk_open_is_inherited(const struct raftblk_replica *rep, u32 node, u64 nonce);
/* May this wish to open be older than a right that the same machine has under its other id? */
bool raftblk_open_may_be_late(struct raftblk_replica *rep, u32 node,
			      const struct raftblk_msg_wish *wish);

/* lease.c */
/* This member has just begun to lead. */
void raftblk_leases_begin(struct raftblk_replica *rep);
/* Renew the lease of this member while it leads, and shorten it when that ends. */
void raftblk_own_lease_step(struct raftblk_replica *rep);
/* Add a struct raftblk_service to the PROGRESS @m. */
void raftblk_lease_answer(struct raftblk_replica *rep, const struct raftblk_sender *s,
			  struct raftblk_msg *m);
/* Grant no more leases for @token in this term. */
void raftblk_lease_give_up(struct raftblk_replica *rep, u64 token);
/* Has the time passed that the owner has asked for, to stop its service? */
bool raftblk_notice_has_run_out(struct raftblk_replica *rep);
bool raftblk_wary_open_waits(struct raftblk_replica *rep, u32 node);
/* Has the owner lately asked this member for a lease? */
bool raftblk_lease_is_wanted(struct raftblk_replica *rep);

/* broken.c */
bool raftblk_broken_add(struct raftblk_replica *rep, struct raftblk_req *req);
u64 raftblk_broken_since(const struct raftblk_replica *rep, u64 chunk, u64 blocks);
void raftblk_broken_step(struct raftblk_replica *rep);
/*
 * Another member has sent the blocks in @s->bad, but nobody has sent those in @s->gone.  Give the
 * data to the reads that wait for it, and let reads of blocks in @s->gone fail.
 */
void raftblk_broken_settled(struct raftblk_replica *rep, const struct raftblk_repair *s);
void raftblk_broken_ended(struct raftblk_replica *rep, u64 chunk);
/* This member catches up, so its data area changes.  Restart the reads that wait for a repair. */
void raftblk_broken_restart(struct raftblk_replica *rep);

/* repair.c */
void raftblk_repair_exit(struct raftblk_replica *rep);
/*
 * Find out which of the blocks @want are unreadable here, and get those from other members.
 * @brief: the repair may give up early, because no request of a user waits for it.  Return NULL if
 * all slots are taken, or if the chunk is under repair already.
 */
struct raftblk_repair *raftblk_repair_blocks(struct raftblk_replica *rep, u64 chunk, u64 want,
					     bool brief);
/* Return the repair of this chunk, or NULL. */
struct raftblk_repair *raftblk_repair_find(struct raftblk_replica *rep, u64 chunk);
void raftblk_repair_step(struct raftblk_replica *rep);
bool raftblk_repair_is_writing(const struct raftblk_replica *rep);
bool raftblk_repair_is_active(const struct raftblk_replica *rep);
bool raftblk_mended_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
bool raftblk_repair_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
bool raftblk_repair_next(struct raftblk_replica *rep, struct raftblk_action *a);
bool raftblk_repair_holds(const struct raftblk_replica *rep, const struct raftblk_entry *e);
void raftblk_repair_applying(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index);
void raftblk_repair_applied(struct raftblk_replica *rep, const struct raftblk_entry *e);

/* retry.c */
int raftblk_lost_check(struct raftblk_replica *rep, const struct raftblk_req *req);
void raftblk_lost_step(struct raftblk_replica *rep);

#endif /* RAFTBLK_REPLICA_IO_H */
