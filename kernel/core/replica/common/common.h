/* SPDX-License-Identifier: GPL-2.0 */
/* The lowest floor of the replica: what all parts need.  The words are explained in replica.h. */
#ifndef RAFTBLK_REPLICA_COMMON_H
#define RAFTBLK_REPLICA_COMMON_H

#include "legacy.h"

/* Repeat a question after this time, because the question or its answer may be lost. */
#define RAFTBLK_ASK_NS		(150 * RAFTBLK_NSEC_PER_MSEC)

/*
 * Entries that are applied while a chunk is requested from another member can make the answer too
 * old.  After this many such answers, these entries wait for the next answer.
 */
#define RAFTBLK_DROPS_MAX	2

/* May zeros have to be written for this entry?  That is done for one entry at a time. */
static inline bool raftblk_zeroes_slowly(const struct raftblk_replica *rep,
					 const struct raftblk_entry *e)
{
	return rep->params.slow_zeroes && raftblk_entry_is_zeroes(e);
}

/*
 * How much work it is to apply an entry, in bytes to be written to this member's device.  A write
 * also keeps its payload in memory until then, so it counts for as much as that takes.  Zeroing
 * counts for less if the device is fast at it.
 */
static inline u64 raftblk_apply_bytes(const struct raftblk_replica *rep,
				      const struct raftblk_entry *e)
{
	if (raftblk_entry_is_zeroes(e))
		return (u64)e->nsect * 512 >> rep->zeroes.shift[raftblk_zero_kind(e->op)];
	return raftblk_entry_memory(e);
}

/* Has this member stopped, for whatever reason?  Then it begins no new operation. */
static inline bool raftblk_replica_halted(const struct raftblk_replica *rep)
{
	return rep->fault || rep->ini.stopping;
}

/* Has this member's disk failed, while its programs go on through the leader? */
static inline bool raftblk_replica_is_diskless(const struct raftblk_replica *rep)
{
	return rep->diskless && !rep->ini.stopping && !rep->raft.removed;
}

/* All parts of a member use the timer and the event queue of its initiator, see initiator.h. */
#define raftblk_remind(rep, at)			raftblk_ini_remind(&(rep)->ini, at)
#define raftblk_due(rep, at)			raftblk_ini_due(&(rep)->ini, at)
#define raftblk_deadline_passed(rep, at)	raftblk_ini_expired(&(rep)->ini, at)
#define raftblk_replica_event(rep, ...)		raftblk_ini_event(&(rep)->ini, __VA_ARGS__)
#define raftblk_replica_event3(rep, ...)	raftblk_ini_event3(&(rep)->ini, __VA_ARGS__)

static inline void raftblk_replica_wake(struct raftblk_replica *rep, u64 now)
{
	rep->now = now;
	raftblk_ini_wake(&rep->ini, now);
}

/* Entries up to here may be in the data area already, even those that the log has lost. */
static inline u64 raftblk_replay_end(const struct raftblk_replica *rep)
{
	return max(rep->track.replay_end, rep->raft.proof.index);
}

/* Does a volume of this size fit in the data area?  Always true for a witness, which needs none. */
static inline bool raftblk_has_room(const struct raftblk_replica *rep, u64 sectors)
{
	return raftblk_replica_is_witness(rep) || sectors <= rep->super.data_sectors;
}

/*
 * Is this member about to begin catching up?  Then it finishes the present batch of entries and the
 * operations in flight, and begins nothing else on the log or the data area.
 */
static inline bool raftblk_catchup_drains(const struct raftblk_replica *rep)
{
	return rep->catchup.state == RAFTBLK_CATCHUP_DRAIN ||
	       rep->catchup.state == RAFTBLK_CATCHUP_BEGIN;
}

/* fault.c */
void raftblk_replica_fault(struct raftblk_replica *rep, int err);
/* Tell the initiator whether it may take requests.  Call this when the answer may change. */
void raftblk_replica_set_refusal(struct raftblk_replica *rep);

/* msg.c */
int raftblk_replica_leader_slot(const struct raftblk_replica *rep);
void raftblk_replica_msg_to(const struct raftblk_replica *rep, struct raftblk_msg *m, u8 type,
			    u32 id);
/* Can member or client @id get a message now?  @ready: see raft_poll(); @role: RAFTBLK_CONN_* */
bool raftblk_user_is_ready(const struct raftblk_replica *rep, u32 ready, u32 id, u32 role);
void raftblk_owed_clear(struct raftblk_replica *rep);

static inline void raftblk_replica_msg(const struct raftblk_replica *rep, struct raftblk_msg *m,
				       u8 type, u32 slot)
{
	raftblk_replica_msg_to(rep, m, type, rep->raft.peer[slot].id);
}

static inline bool raftblk_client_is_connected(const struct raftblk_replica *rep, u32 id)
{
	return rep->params.reaches && rep->params.reaches(rep, id, RAFTBLK_CONN_ANY);
}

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
	row(RAFTBLK_MSG_WISH, raftblk_receive_wish), \
	row(RAFTBLK_MSG_PROGRESS, raftblk_receive_answer), \
	row(RAFTBLK_MSG_SUBMIT, raftblk_receive_submit), \
	row(RAFTBLK_MSG_GET, raftblk_receive_get), \
	row(RAFTBLK_MSG_GOT, raftblk_receive_answer), \
	row(RAFTBLK_MSG_CATCHUP_REQ, raftblk_receive_catchup_req), \
	row(RAFTBLK_MSG_CATCHUP_RESP, raftblk_receive_boundary), \
	row(RAFTBLK_MSG_BOUNDARY, raftblk_receive_boundary), \
	row(RAFTBLK_MSG_LIST_REQ, raftblk_receive_list_req), \
	row(RAFTBLK_MSG_LIST_RESP, raftblk_receive_list), \
	row(RAFTBLK_MSG_BLOCKS, raftblk_receive_list), \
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

/* roster.c */
/* Is @id a member, or a client that may use this group? */
bool raftblk_is_user(const struct raftblk_replica *rep, u32 id);
/* The opposite, but only if it is certain.  The roster may not have a new client yet. */
bool raftblk_user_has_left(const struct raftblk_replica *rep, u32 id);
/* In a pool, return the id that the machine of member @id has as a client.  Else return @id. */
u32 raftblk_user_machine(const struct raftblk_replica *rep, u32 id);
/* Is @id fenced, as of the end of the log? */
bool raftblk_user_is_banned(const struct raftblk_replica *rep, u32 id);
/* How new is the roster of this shard's member?  Is it as new as that of the leader? */
struct raftblk_msg_read_resp raftblk_roster_age(const struct raftblk_replica *rep);
bool raftblk_roster_lags(const struct raftblk_replica *rep,
			 const struct raftblk_msg_read_resp *leader);
/* The applied sections may have changed. */
void raftblk_roster_follow(struct raftblk_replica *rep);
/* For a root */
void raftblk_roster_step(struct raftblk_replica *rep);

/* quiet.c; for a shard */
void raftblk_quiet_hears(struct raftblk_replica *rep, const struct raftblk_msg *m);
/* @busy: something goes on here that needs the other members */
void raftblk_quiet_step(struct raftblk_replica *rep, bool busy, bool written);

/* wish.c */
void raftblk_ckpt_wish(struct raftblk_replica *rep, enum raftblk_wish wish);
void raftblk_ckpt_grant(struct raftblk_replica *rep, enum raftblk_wish wish);

/* track.c */
void raftblk_track_restart(struct raftblk_replica *rep);
void raftblk_replica_unapplied_again(struct raftblk_replica *rep);
int raftblk_replica_propose(struct raftblk_replica *rep, const struct raftblk_entry *e,
			    u64 *index);
void raftblk_track_new(struct raftblk_replica *rep);
void raftblk_track_cut(struct raftblk_replica *rep, u64 from);
void raftblk_track_applied(struct raftblk_replica *rep, const struct raftblk_entry *e);

/* disk.c */
/* The disk counts as hanging after this many election times.  Even a busy disk is faster. */
#define RAFTBLK_DISK_PATIENCE(rep)	(5 * (rep)->raft.params.election_ns)
/* A read of the ring counts as lost after this time, even if the disk answers others. */
#define RAFTBLK_LOAD_NS(rep)		(6 * RAFTBLK_DISK_PATIENCE(rep))
void raftblk_disk_began(struct raftblk_replica *rep, enum raftblk_action_type type);
/* When a disk operation has ended, call this first, because it sets rep->now. */
void raftblk_disk_ended(struct raftblk_replica *rep, u64 now, enum raftblk_action_type type);
/* Does one kind of operation hang, although others may end? */
bool raftblk_disk_part_hangs(const struct raftblk_replica *rep);
void raftblk_disk_step(struct raftblk_replica *rep);

static inline bool raftblk_disk_hangs(const struct raftblk_replica *rep)
{
	return rep->raft.stuck.disk || raftblk_disk_part_hangs(rep);
}

/* timing.c */
/* Call this before an entry counts in rep->apply.nr. */
void raftblk_timing_apply_begins(struct raftblk_replica *rep);
void raftblk_timing_apply_ended(struct raftblk_replica *rep, const struct raftblk_entry *e);
/* For how long has apply had writes in flight since the last call? */
u64 raftblk_timing_take_busy_ns(struct raftblk_replica *rep);
/* Should the next record wait for more entries?  Ask only if timing.is_busy. */
bool raftblk_timing_record_waits(const struct raftblk_replica *rep);
/* @w is the newest record, and is not encoded yet.  It may get zeros to write. */
void raftblk_timing_record_begins(struct raftblk_replica *rep, struct raftblk_log_write *w);
void raftblk_timing_record_ended(struct raftblk_replica *rep, u64 id);

/* feature.c */
void raftblk_feature_init(struct raftblk_replica *rep);
void raftblk_feature_restart(struct raftblk_replica *rep);
void raftblk_sections_follow(struct raftblk_replica *rep);
void raftblk_feature_greeted(struct raftblk_replica *rep, u32 id, const struct raftblk_greeting *g);
/* Something that needs @features is about to be stored, so mark the disk. */
void raftblk_feature_need(struct raftblk_replica *rep, u64 features);
void raftblk_feature_logged(struct raftblk_replica *rep, const struct raftblk_entry *e, u64 index);
void raftblk_feature_cut(struct raftblk_replica *rep, u64 from);
void raftblk_feature_committed(struct raftblk_replica *rep, const struct raftblk_entry *e);
bool raftblk_feature_mark_next(struct raftblk_replica *rep, struct raftblk_action *a);
struct raftblk_hash_key raftblk_replica_hash_key(const struct raftblk_replica *rep);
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

/* Are all SECTIONS entries of the log applied? */
static inline bool raftblk_locks_are_newest(const struct raftblk_replica *rep)
{
	return rep->feature.locked_at <= rep->applied.index;
}

/* The same, but for those of locks, which may come without a pause. */
static inline bool raftblk_sections_are_newest(const struct raftblk_replica *rep)
{
	return rep->feature.logged_at <= rep->applied.index;
}

#endif /* RAFTBLK_REPLICA_COMMON_H */
