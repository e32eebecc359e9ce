/* SPDX-License-Identifier: GPL-2.0 */
/* Declarations that the files of the replica share.  The words are explained in replica.h. */
#ifndef RAFTBLK_REPLICA_INTERNAL_H
#define RAFTBLK_REPLICA_INTERNAL_H

#include "replica.h"

#define RAFTBLK_NEVER		(~0ULL)

/* Repeat a question after this time, because the question or its answer may be lost. */
#define RAFTBLK_ASK_NS		(150 * RAFTBLK_NSEC_PER_MSEC)

/*
 * Entries that are applied while a chunk is requested from another member can make the answer too
 * old.  After this many such answers, these entries wait for the next answer.
 */
#define RAFTBLK_DROPS_MAX	2

/* Is the entry applied by writing zeros?  That takes as long as a write of the same size. */
static inline bool raftblk_zeroes_slowly(const struct raftblk_replica *rep,
					 const struct raftblk_entry *e)
{
	return rep->params.slow_zeroes &&
	       (e->op == RAFTBLK_OP_DISCARD || e->op == RAFTBLK_OP_ZERO);
}

/*
 * How much work it is to apply an entry, in bytes to be written to this member's device.  A write
 * also keeps its payload in memory until then, so it counts for as much as that takes.
 */
static inline u64 raftblk_apply_bytes(const struct raftblk_replica *rep,
				      const struct raftblk_entry *e)
{
	return raftblk_zeroes_slowly(rep, e) ? (u64)e->nsect * 512 : raftblk_entry_memory(e);
}

/* Has this member stopped, for whatever reason?  Then it begins no new operation. */
static inline bool raftblk_replica_halted(const struct raftblk_replica *rep)
{
	return rep->fault || rep->stopping;
}

/* A witness has a log, but no data area.  So applying an entry writes nothing. */
static inline bool raftblk_replica_is_witness(const struct raftblk_replica *rep)
{
	return !rep->super.data_sectors;
}

/* There was an event at @now.  raftblk_replica_next() will follow it up. */
static inline void raftblk_replica_wake(struct raftblk_replica *rep, u64 now)
{
	rep->now = now;
	rep->busy = true;
	rep->wake_at = RAFTBLK_NEVER;
}

/* Have raftblk_replica_tick() called at @at or earlier.  Return @at. */
static inline u64 raftblk_remind(struct raftblk_replica *rep, u64 at)
{
	rep->wake_at = min(rep->wake_at, at);
	return at;
}

/*
 * Has the time @at come?  If not, raftblk_replica_tick() will be called at that time.
 *
 * Each event makes the replica forget these times (rep->wake_at).  So after each event, every part
 * of the replica calls raftblk_due() again for each time that it waits for, or raftblk_remind() for
 * a time that it has just set.
 */
static inline bool raftblk_due(struct raftblk_replica *rep, u64 at)
{
	return rep->now >= at || (raftblk_remind(rep, at), false);
}

/* A @deadline of 0 never passes. */
static inline bool raftblk_deadline_passed(struct raftblk_replica *rep, u64 deadline)
{
	return deadline && raftblk_due(rep, deadline);
}

/* replica_start.c */
/*
 * Set the applied state to @at, and go on with the entries after it.  This happens when the member
 * is started, and when it begins to catch up.
 */
void raftblk_replica_restart(struct raftblk_replica *rep, const struct raftblk_snapshot *at);
void raftblk_replica_fault(struct raftblk_replica *rep, int err);
void raftblk_replica_event(struct raftblk_replica *rep, enum raftblk_event_kind type, s64 a, u64 b);
void raftblk_replica_event3(struct raftblk_replica *rep, enum raftblk_event_kind type, s64 a, u64 b,
			    u64 c);
int raftblk_replica_leader_slot(const struct raftblk_replica *rep);
void raftblk_replica_msg(const struct raftblk_replica *rep, struct raftblk_msg *m, u8 type,
			 u32 slot);

/* Receives messages of one type.  The sender is raft.config.member[@slot]. */
typedef void raftblk_receiver(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);

/*
 * The function that receives each type of message.  Other types are not listed: raft_receive() gets
 * those of consensus, and raftblk_replica_change() gets requests to join or to change something.
 */
#define RAFTBLK_RECEIVERS(row) \
	row(RAFTBLK_MSG_PULL_REQ, raftblk_receive_pull_req), \
	row(RAFTBLK_MSG_PULL_RESP, raftblk_receive_pull_resp), \
	row(RAFTBLK_MSG_RELEASE, raftblk_receive_release), \
	row(RAFTBLK_MSG_READ_REQ, raftblk_receive_read_req), \
	row(RAFTBLK_MSG_READ_RESP, raftblk_receive_read_resp), \
	row(RAFTBLK_MSG_CATCHUP_REQ, raftblk_receive_catchup_req), \
	row(RAFTBLK_MSG_CATCHUP_RESP, raftblk_receive_boundary), \
	row(RAFTBLK_MSG_BOUNDARY, raftblk_receive_boundary), \
	row(RAFTBLK_MSG_LIST_REQ, raftblk_receive_list_req), \
	row(RAFTBLK_MSG_LIST_RESP, raftblk_receive_list), \
	row(RAFTBLK_MSG_FETCH, raftblk_receive_fetch), \
	row(RAFTBLK_MSG_DATA, raftblk_receive_data), \
	row(RAFTBLK_MSG_VERIFY_REQ, raftblk_receive_verify_req), \
	row(RAFTBLK_MSG_VERIFY_RESP, raftblk_receive_hashes), \
	row(RAFTBLK_MSG_MEND, raftblk_receive_mend), \
	row(RAFTBLK_MSG_MENDED, raftblk_receive_mended), \
	row(RAFTBLK_MSG_GROW_REQ, raftblk_receive_grow_req), \
	row(RAFTBLK_MSG_GROW_RESP, raftblk_receive_grow_resp), \
	row(RAFTBLK_MSG_HEALTH, raftblk_receive_health)

#define RAFTBLK_RECEIVER_NAME(type, function)	function

raftblk_receiver RAFTBLK_RECEIVERS(RAFTBLK_RECEIVER_NAME);

/* replica_track.c */
void raftblk_track_restart(struct raftblk_replica *rep);
void raftblk_replica_unapplied_again(struct raftblk_replica *rep);
void raftblk_replica_track(struct raftblk_replica *rep);
int raftblk_replica_propose(struct raftblk_replica *rep, const struct raftblk_entry *e,
			    u64 *index);

/* replica_apply.c */
u64 raftblk_apply_limit(const struct raftblk_replica *rep);
void raftblk_apply_restart(struct raftblk_replica *rep);
bool raftblk_replica_apply_next(struct raftblk_replica *rep, struct raftblk_action *a);
/* For the next params.apply_hurry_ns, apply entries at once. */
void raftblk_apply_hurry(struct raftblk_replica *rep);
/* Bytes that must still be written to the data area to apply all entries of the log. */
u64 raftblk_apply_left(const struct raftblk_replica *rep);
bool raftblk_replica_load_next(struct raftblk_replica *rep, struct raftblk_action *a);
void raftblk_replica_trim(struct raftblk_replica *rep);
void raftblk_replica_forget(struct raftblk_replica *rep);

/* replica_batch.c */
u32 raftblk_batch_choose(struct raftblk_batch_item *item, u32 nr, bool *overlap);

/* replica_ckpt.c */
/* Is a checkpoint needed soon, for example because the log has no room for new entries? */
bool raftblk_ckpt_is_wanted(const struct raftblk_replica *rep);
bool raftblk_loss_is_news(const struct raftblk_replica *rep);
void raftblk_ckpt_begin(struct raftblk_replica *rep);
void raftblk_replica_ckpt_init(struct raftblk_replica *rep);
bool raftblk_replica_ckpt_next(struct raftblk_replica *rep, struct raftblk_action *a);
bool raftblk_replica_vote_next(struct raftblk_replica *rep, struct raftblk_action *a);

/* replica_doubt.c */
/* Does @m say something impossible?  Then an event reports that, and @m must be ignored. */
bool raftblk_replica_doubts(struct raftblk_replica *rep, const struct raftblk_msg *m);

/* replica_disk.c */
/* The disk counts as hanging after this many election times.  Even a busy disk is faster. */
#define RAFTBLK_DISK_PATIENCE(rep)	(5 * (rep)->raft.params.election_ns)
void raftblk_disk_began(struct raftblk_replica *rep, enum raftblk_action_type type);
/* When a disk operation has ended, call this first, because it sets rep->now. */
void raftblk_disk_ended(struct raftblk_replica *rep, u64 now, enum raftblk_action_type type);
void raftblk_disk_step(struct raftblk_replica *rep);

/* replica_health.c */
void raftblk_health_step(struct raftblk_replica *rep);
bool raftblk_health_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);

/* replica_write.c */
u64 raftblk_req_deadline(const struct raftblk_replica *rep, const struct raftblk_req *req);
void raftblk_req_end(struct raftblk_replica *rep, struct raftblk_req *req, int status);
void raftblk_replica_writes_cut(struct raftblk_replica *rep, u64 from);
void raftblk_replica_writes_returned(struct raftblk_replica *rep);
void raftblk_replica_writes_committed(struct raftblk_replica *rep);
void raftblk_replica_writes_step(struct raftblk_replica *rep);
void raftblk_reqs_end(struct raftblk_replica *rep, struct list_head *list, int status);
/* End all requests except reads that the worker has begun. */
void raftblk_replica_requests_end(struct raftblk_replica *rep, int status);
void raftblk_replica_requests_expire(struct raftblk_replica *rep);

/* replica_read.c */
void raftblk_read_release(struct raftblk_replica *rep, struct raftblk_req *req);
void raftblk_read_restart(struct raftblk_replica *rep, struct raftblk_req *req);
bool raftblk_read_lay(struct raftblk_req *req, const struct raftblk_segment *piece);
void raftblk_replica_reads_step(struct raftblk_replica *rep);
bool raftblk_replica_read_next(struct raftblk_replica *rep, struct raftblk_action *a);
bool raftblk_replica_read_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);

/* replica_owner.c */
void raftblk_owner_restart(struct raftblk_replica *rep);
void raftblk_owner_committed(struct raftblk_replica *rep, struct raftblk_owner owner);
void raftblk_replica_fence(struct raftblk_replica *rep, u32 owner);
void raftblk_replica_owner_told(struct raftblk_replica *rep, u32 owner, u64 token);
void raftblk_replica_owner_step(struct raftblk_replica *rep);
void raftblk_replica_opens_end(struct raftblk_replica *rep, int status, u32 owner);
bool raftblk_replica_owner_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
/* Return 1 if @node has the device open for writing, 0 if not, -EAGAIN if that is not known yet. */
int raftblk_replica_owner_holds(struct raftblk_replica *rep, u32 node);

/* replica.c */
void raftblk_replica_config_moved(struct raftblk_replica *rep);
void raftblk_replica_follow_settings(struct raftblk_replica *rep);

/* replica_change.c */
void raftblk_replica_changes_cut(struct raftblk_replica *rep, u64 from);
void raftblk_replica_changes_step(struct raftblk_replica *rep);
void raftblk_replica_changes_end(struct raftblk_replica *rep, int status);
/*
 * Members that a change needs cannot be reached.  Return the error for the change: -EHOSTDOWN, or
 * -EAGAIN if this member has only just become leader, because they may still answer.
 */
int raftblk_replica_unreachable(const struct raftblk_replica *rep);

/* replica_resize.c */
int raftblk_resize_begin(struct raftblk_replica *rep, struct raftblk_change *c);
bool raftblk_resize_is_pending(struct raftblk_replica *rep);
bool raftblk_grow_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
bool raftblk_grow_next(struct raftblk_replica *rep, struct raftblk_action *a);

/* Does a volume of this size fit in the data area?  Always true for a witness, which needs none. */
static inline bool raftblk_has_room(const struct raftblk_replica *rep, u64 sectors)
{
	return raftblk_replica_is_witness(rep) || sectors <= rep->super.data_sectors;
}

/* replica_feature.c */
void raftblk_feature_init(struct raftblk_replica *rep);
void raftblk_feature_restart(struct raftblk_replica *rep);
void raftblk_feature_greeted(struct raftblk_replica *rep, u32 id, u64 features);
/* Something that needs @features is about to be stored, so mark the disk. */
void raftblk_feature_need(struct raftblk_replica *rep, u64 features);
void raftblk_feature_logged(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index);
void raftblk_feature_cut(struct raftblk_replica *rep, u64 from);
void raftblk_feature_committed(struct raftblk_replica *rep, const struct raftblk_entry *e);
void raftblk_feature_step(struct raftblk_replica *rep);
bool raftblk_feature_mark_next(struct raftblk_replica *rep, struct raftblk_action *a);
int raftblk_upgrade_begin(struct raftblk_replica *rep, struct raftblk_change *c);
struct raftblk_hash_key raftblk_replica_hash_key(const struct raftblk_replica *rep);
/*
 * Leader: propose an entry that switches @features on, and sets the sections in the @bytes at @list.
 * Return 0, -EAGAIN to try again later, or -E2BIG if there is no room for them.
 */
int raftblk_sections_propose(struct raftblk_replica *rep, u64 features, const void *list,
			     u32 bytes, u64 *index);
/* Return a payload of @bytes with the applied sections, or NULL if memory is short. */
struct raftblk_payload *raftblk_sections_pack(struct raftblk_replica *rep, u32 *bytes, u32 *crc);
/* Copy the sections of the boundary @m to @s.  Return what is wrong with them, if anything is. */
enum raftblk_doubt raftblk_sections_unpack(struct raftblk_replica *rep,
					   const struct raftblk_msg *m, struct raftblk_sections *s);

/* May everything that this member holds be written to its disk? */
static inline bool raftblk_feature_is_marked(const struct raftblk_replica *rep)
{
	return !(rep->feature.needed & ~rep->feature.marked);
}

/* replica_catchup.c */
void raftblk_catchup_init(struct raftblk_replica *rep);
void raftblk_catchup_exit(struct raftblk_replica *rep);
void raftblk_catchup_step(struct raftblk_replica *rep);
void raftblk_catchup_begun(struct raftblk_replica *rep);
void raftblk_catchup_ckpt_fill(const struct raftblk_replica *rep, struct raftblk_ckpt *ckpt);
bool raftblk_catchup_ckpt_is_due(struct raftblk_replica *rep);
void raftblk_catchup_end(struct raftblk_replica *rep);
bool raftblk_catchup_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
bool raftblk_catchup_holds(const struct raftblk_replica *rep, const struct raftblk_entry *e);
void raftblk_catchup_applying(struct raftblk_replica *rep, const struct raftblk_entry *e,
			      u64 index);

/*
 * Is this member about to begin catching up?  Then it finishes the present batch of entries and the
 * operations in flight, and begins nothing else on the log or the data area.
 */
static inline bool raftblk_catchup_drains(const struct raftblk_replica *rep)
{
	return rep->catchup.state == RAFTBLK_CATCHUP_DRAIN ||
	       rep->catchup.state == RAFTBLK_CATCHUP_BEGIN;
}

/* How long a request for chunks waits for an answer before another member is asked. */
static inline u64 raftblk_catchup_patience(const struct raftblk_replica *rep)
{
	return rep->raft.params.election_ns;
}

/* replica_chunk.c */
u64 raftblk_chunk_count(const struct raftblk_replica *rep);
u32 raftblk_chunk_nsect(const struct raftblk_replica *rep, u64 chunk);
bool raftblk_chunk_overlaps(const struct raftblk_replica *rep, u64 chunk,
			    const struct raftblk_entry *e);
bool raftblk_chunk_is_applying(struct raftblk_replica *rep, u64 chunk);
void raftblk_chunk_io_fill(const struct raftblk_replica *rep, struct raftblk_chunk_io *io, u32 id,
			   u64 chunk, u64 *hash);

/*
 * The first three functions return a set of blocks, one bit each: all blocks of the chunk; those
 * that the sectors touch; those that the sectors cover as a whole.
 */
u64 raftblk_chunk_blocks(const struct raftblk_replica *rep, u64 chunk);
u64 raftblk_chunk_touched(const struct raftblk_replica *rep, u64 chunk, u64 sector, u32 nsect);
u64 raftblk_chunk_covered(const struct raftblk_replica *rep, u64 chunk, u64 sector, u32 nsect);
u32 raftblk_chunk_span(const struct raftblk_replica *rep, u64 chunk, u64 blocks, u64 *sector);
u64 raftblk_chunk_rewritten(struct raftblk_replica *rep, u64 chunk, u64 after, u64 upto);

void raftblk_chunk_req_begin(struct raftblk_replica *rep, struct raftblk_chunk_req *q);
void raftblk_chunk_req_poll(struct raftblk_replica *rep, struct raftblk_chunk_req *q, u32 slot,
			    struct raftblk_msg *m);
bool raftblk_chunk_req_is_for(const struct raftblk_chunk_req *q, const struct raftblk_msg *m);
bool raftblk_chunk_data_is_whole(const struct raftblk_replica *rep, const struct raftblk_msg *m);
void raftblk_chunk_req_take(struct raftblk_replica *rep, struct raftblk_chunk_req *q,
			    struct raftblk_msg *m);
void raftblk_chunk_req_drop(struct raftblk_replica *rep, struct raftblk_chunk_req *q);
void raftblk_chunk_req_write(struct raftblk_replica *rep, struct raftblk_chunk_req *q, u32 id,
			     struct raftblk_chunk_io *io);
bool raftblk_chunk_req_is_due(const struct raftblk_replica *rep, const struct raftblk_chunk_req *q);
bool raftblk_chunk_req_is_io(const struct raftblk_chunk_req *q);
bool raftblk_chunk_req_holds(const struct raftblk_replica *rep, const struct raftblk_chunk_req *q,
			     const struct raftblk_entry *e);

/* replica_lost.c */
bool raftblk_lost_note(struct raftblk_replica *rep, u64 chunk, u64 blocks, u64 stale, u64 index);
void raftblk_lost_forget(struct raftblk_replica *rep, u64 chunk, u64 blocks);
void raftblk_lost_applied(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index);
bool raftblk_lost_is_stale(const struct raftblk_replica *rep);
bool raftblk_lost_hides(const struct raftblk_replica *rep, const struct raftblk_req *req);
int raftblk_lost_check(struct raftblk_replica *rep, const struct raftblk_req *req);

u64 raftblk_lost_looked(struct raftblk_replica *rep, u64 chunk, u64 blocks, u64 bad);
void raftblk_lost_unwritable(struct raftblk_replica *rep, u64 chunk, u64 blocks);
u64 raftblk_lost_still(const struct raftblk_replica *rep, u64 chunk, u64 blocks);
void raftblk_lost_tell(struct raftblk_replica *rep, u64 chunk, u64 gone);
void raftblk_lost_retry(struct raftblk_replica *rep);
void raftblk_lost_step(struct raftblk_replica *rep);

/* replica_broken.c */
bool raftblk_broken_add(struct raftblk_replica *rep, struct raftblk_req *req);
void raftblk_broken_step(struct raftblk_replica *rep);
/*
 * Another member has sent the blocks in @s->bad, but nobody has sent those in @s->gone.  Give the
 * data to the reads that wait for it, and let reads of blocks in @s->gone fail.
 */
void raftblk_broken_settled(struct raftblk_replica *rep, const struct raftblk_repair *s);
void raftblk_broken_ended(struct raftblk_replica *rep, u64 chunk);
/* This member catches up, so its data area changes.  Restart the reads that wait for a repair. */
void raftblk_broken_restart(struct raftblk_replica *rep);

/* replica_list.c */
void raftblk_list_await(struct raftblk_replica *rep);
bool raftblk_list_expire(struct raftblk_replica *rep);
bool raftblk_list_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);

/* replica_fetch.c */
/* A member has refused to send chunks, with the answer @m.  Return when to ask again. */
u64 raftblk_source_refused(struct raftblk_replica *rep, const struct raftblk_msg *m);
void raftblk_fetch_start(struct raftblk_replica *rep);
bool raftblk_fetch_stop(struct raftblk_replica *rep);
u64 raftblk_fetch_left(const struct raftblk_replica *rep);
void raftblk_fetch_step(struct raftblk_replica *rep);
u64 raftblk_fetch_cursor(const struct raftblk_replica *rep);
bool raftblk_fetch_is_done(const struct raftblk_replica *rep);
bool raftblk_fetch_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
bool raftblk_fetch_next(struct raftblk_replica *rep, struct raftblk_action *a);
int raftblk_source_next(const struct raftblk_replica *rep, u32 id, u32 mask);

/* replica_repair.c */
void raftblk_repair_chunk(struct raftblk_replica *rep, u64 chunk);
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
void raftblk_repair_receive(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
bool raftblk_mended_poll(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
bool raftblk_repair_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
bool raftblk_repair_next(struct raftblk_replica *rep, struct raftblk_action *a);

/* replica_verify.c */
void raftblk_verify_end(struct raftblk_replica *rep, int status);
void raftblk_verify_step(struct raftblk_replica *rep);
void raftblk_verify_take(struct raftblk_replica *rep, u32 slot, u64 ctx, u64 chunk, int status,
			 const u64 *hash);
bool raftblk_verify_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);

/* replica_serve.c */
void raftblk_serve_step(struct raftblk_replica *rep);
bool raftblk_serve_hash(struct raftblk_replica *rep, u32 peer, u64 ctx, u64 chunk, u64 index);
void raftblk_serve_pace(struct raftblk_replica *rep, u64 chunk);
void raftblk_serve_io_ended(struct raftblk_replica *rep);
u64 raftblk_serve_pace_at(const struct raftblk_replica *rep);
bool raftblk_serve_is_idle(const struct raftblk_replica *rep);
bool raftblk_serve_answer(struct raftblk_replica *rep, u32 slot, struct raftblk_msg *m);
bool raftblk_serve_poll(struct raftblk_replica *rep, u32 ready, struct raftblk_msg *m);
bool raftblk_serve_next(struct raftblk_replica *rep, struct raftblk_action *a);
bool raftblk_serve_holds(const struct raftblk_replica *rep, const struct raftblk_entry *e);

#endif /* RAFTBLK_REPLICA_INTERNAL_H */
