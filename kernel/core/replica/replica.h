/* SPDX-License-Identifier: GPL-2.0 */
/*
 * One member of a volume.  This code does no I/O.  Its caller does: the volume's worker thread, or
 * in tests the simulator.
 *
 * The worker calls one of the functions below for each event, for example when a message has
 * arrived.  Then it calls raftblk_replica_next() to get actions, for example a write to the disk.
 * When a disk operation ends, that is another event.
 *
 * A writer is a node that has the device open for writing, according to the log.  The index of the
 * entry that says so is its token.  Unless the volume is shared, there is one writer at most, the
 * owner.  A node that loses its right while it has the device open is fenced: its I/O fails until
 * the device is closed there.  A witness is a member that votes and keeps the log, but has no data.
 * See Documentation/internals/overview.md for terms and rules.
 *
 * A write becomes an entry of the leader's log, which goes to the leader's disk and to the other
 * members.  When the entry is committed, the write is complete (RAFTBLK_ACT_DONE).  Later the entry
 * is applied, that is, written to the data area.  If a later leader cuts the entry, the writer
 * offers the write again.
 */
#ifndef RAFTBLK_REPLICA_H
#define RAFTBLK_REPLICA_H

#include "../msg/change.h"
#include "../raft/raft.h"
#include "parts.h"

struct raftblk_replica;

/**
 * struct raftblk_replica_params - parameters that can be tuned
 * @cache_bytes: drop payloads of durable entries from memory when all payloads take more than this
 * @backlog_bytes: at most this many bytes wait to be applied, unless a single write is larger.
 *	Further writes are proposed later.  Sectors to be zeroed count too: struct raftblk_zeroes
 * @slow_zeroes: the device cannot zero by itself, so zeros may have to be written
 * @apply_wait_ns: committed entries are applied when no more have come for this long.  They are
 *	applied at once if there are many, or if somebody waits until they are applied
 * @apply_hurry_ns: for this long, entries are applied at once when memory was short.  And none
 *	gather when a member has asked for chunks or for a list of them
 * @apply_bytes: no further entry is written to the data area while this many bytes are under way
 * @apply_lead: a batch is written faster than the next one gathers, by one part in 2 ** @apply_lead
 * @gather_bytes: on a busy disk, entries that need less of the ring may wait for more; 0: never
 * @thin_sectors: 0, or log and data area are on one thin volume, whose chunks have this size
 * @slice_bytes: there, the least that apply writes at a time while its new chunks delay the log
 * @clear_sectors: there, the log gets new chunks in steps of this size
 * @round_ns: writes go in rounds if each record waits for a flush that takes at least this long;
 *	0: the disk has FUA, or needs no flush
 * @slow_ns: a leader hands over if its disk alone has held writes up for this long; 0: never
 * @lend_sectors: a leader may lend reads of up to this size to followers
 * @ckpt_percent: begin a checkpoint when this percentage of the log holds entries after the last
 *	checkpoint, because their space cannot be reused yet
 * @idle_ckpt_ns: also begin a checkpoint this long after the last apply.  Then a restart has little
 *	to apply again.  The checkpoint also says how much of the log is durable.  So recovery can
 *	tell a record that was damaged later from one that a crash has torn
 * @probe_ns: while entries are being applied, flushes begin at most this far apart; 0: no limit.
 *	This is for a device whose loss of data shows only at a flush
 * @io_timeout_ns: how long requests wait for a majority; 0: forever
 * @look_ns: how long reads wait for a majority while nobody here has the device open for writing;
 *	0: as long as other requests
 * @rate_min: bytes per second that are read for catch-up and verify, even if users' I/O has to
 *	wait; 0: as many as possible
 * @rate_max: maximum bytes per second that are read for catch-up and verify; 0: no limit
 * @survey_blocks: the window of a survey has at least this many blocks
 * @repair_ns: how long a read waits for other members to send blocks that this disk cannot read
 * @lock_ns: as the leader, free a lock that was not confirmed for this long
 * @features: the features that this member offers
 * @hash_key: key for comparing blocks, until the volume has one in its sections
 * @public_key: belongs to this member's private key
 * @once: memory for a member with RAFTBLK_WRITES_ONCE.  The caller sets its places to the map that
 *	raftblk_places_read() has read
 * @random: makes secrets, tokens, and the key for the hashes in the log
 * @reaches: can a message be queued now on the connection of client @id with @role?  With
 *	RAFTBLK_CONN_ANY: has it a connection at all?  NULL: no client connects
 */
struct raftblk_replica_params {
	struct raft_params raft;
	u32 cache_bytes;
	u32 backlog_bytes;
	u64 apply_wait_ns;
	u64 apply_hurry_ns;
	u32 apply_bytes;
	u32 apply_lead;
	u32 gather_bytes;
	u32 thin_sectors;
	u32 slice_bytes;
	u32 clear_sectors;
	u64 round_ns;
	u64 slow_ns;
	u32 lend_sectors;
	bool slow_zeroes;
	u32 ckpt_percent;
	u64 idle_ckpt_ns;
	u64 probe_ns;
	u64 io_timeout_ns;
	u64 look_ns;
	u64 rate_min;
	u64 rate_max;
	u64 survey_blocks;
	u64 repair_ns;
	u64 lock_ns;
	u64 features;
	struct raftblk_hash_key hash_key;
	u8 public_key[RAFTBLK_KEY_LEN];
	struct raftblk_once *once;
	void (*random)(void *buf, size_t bytes);
	bool (*reaches)(const struct raftblk_replica *rep, u32 id, u32 role);
};

#define RAFTBLK_REPLICA_PARAMS_DEFAULT { \
	.raft = RAFT_PARAMS_DEFAULT, \
	.cache_bytes = 16U << 20, \
	.backlog_bytes = 16U << 20, \
	.apply_wait_ns = 200 * RAFTBLK_NSEC_PER_MSEC, \
	.apply_hurry_ns = RAFTBLK_NSEC_PER_SEC, \
	.apply_bytes = 2U << 20, \
	.apply_lead = 5, \
	.gather_bytes = 128U << 10, \
	.slice_bytes = 128U << 10, \
	.clear_sectors = (1U << 20) / 512, \
	.slow_ns = 2 * RAFTBLK_NSEC_PER_SEC, \
	.lend_sectors = (128U << 10) / 512, \
	.ckpt_percent = 40, \
	.idle_ckpt_ns = 500 * RAFTBLK_NSEC_PER_MSEC, \
	.io_timeout_ns = 0, \
	.look_ns = 5 * RAFTBLK_NSEC_PER_SEC, \
	.rate_min = 4U << 20, \
	.rate_max = 0, \
	.survey_blocks = 8U << 20, \
	.repair_ns = 30 * RAFTBLK_NSEC_PER_SEC, \
	.lock_ns = RAFTBLK_LOCK_FREE_MS * RAFTBLK_NSEC_PER_MSEC, \
	.features = RAFTBLK_FEATURES, \
}

/* The initiator starts with these.  It changes only its own copy of the two time-outs. */
#define raftblk_ini_params_of(p) ((struct raftblk_ini_params){ (p)->raft.election_ns, \
	(p)->raft.heartbeat_ns, (p)->raft.batch_bytes, (p)->io_timeout_ns, (p)->look_ns })

/**
 * struct raftblk_read_gate - may a read go to the data area without asking the replica?
 * @term: the term in which this member leads
 * @until: no other leader can have been elected before this time; 0: closed
 * @epoch: in a shard, that of its owner if that is this machine; else 0.  Only that open may pass,
 *	because an owner that was replaced must not see the next one's data
 * @clean: the data area has exactly what is committed, except in the ranges that are pending.  And
 *	nothing runs here that has to know of each read, such as a repair
 * @lend: how many small reads should go to the replica, because it would lend them
 *
 * The worker gets the gate from raftblk_replica_gate(), and publishes a copy for readers.  A read
 * that begins while the gate is open, and is not pending, sees every write that completed earlier.
 * There is no later leader before @until, so this member knows which writes are committed.  Their
 * ranges are pending until they are in the data area.  The worker publishes that before anybody can
 * learn that such a write is complete, see raftblk_action_shows().
 */
struct raftblk_read_gate {
	u64 term;
	u64 until;
	u64 epoch;
	bool clean;
	u32 lend;
};

/* May a read go straight to the data area?  @now must be taken after the request arrived. */
static inline bool raftblk_gate_is_open(const struct raftblk_read_gate *gate, u64 epoch, u64 now)
{
	return gate->clean && gate->epoch == epoch && now < gate->until;
}

/* Might the data area lack a committed write here?  Any context, after a look at the gate. */
bool raftblk_replica_is_pending(const struct raftblk_replica *rep, u64 sector, u32 nsect);

/*
 * A read began while the gate was open in @term, and has ended.  Is its data valid (rule 5)?
 * Writes that were applied in the meantime are concurrent with the read, so it may return the data
 * from before or after them.
 */
static inline bool raftblk_gate_confirms(const struct raftblk_read_gate *gate, u64 term, u64 epoch,
					 u64 now)
{
	return gate->term == term && gate->epoch == epoch && now < gate->until;
}

/**
 * struct raftblk_replica - one member
 * @super: identity and geometry
 * @ini: this machine's own I/O.  Its size is never above super.data_sectors, except on a witness
 * @raft, @log: see raft.h and log.h
 * @now: time of the newest event
 * @idle: what need not be checked again before the next event
 * @fault: -errno of the fault that stopped this member
 * @diskless: after that fault, this machine's reads and writes go on through the leader
 *
 * @applied: entries up to applied.index are applied, perhaps only in the disk's cache.  While this
 *	member catches up, changes by older entries may still be missing in the data area
 * @ckpt: the newest checkpoint that is in both slots on disk
 * @vmap: version map
 * @once: NULL, unless this member writes large payloads once
 * @wishes: enum raftblk_wish
 * @followed: entries up to here were processed as committed entries
 * @changed: the last of these entries that is no write
 * @writers: the table of writers as of @followed
 * @owed: owed[i]: messages to be sent to raft.config.member[i]; cleared when raft.config changes
 *
 * The other fields are explained in parts.h of their folder.  Any file may read a field.  If files
 * are named beside it, only those may write it.  @raft and @log are changed by their functions.
 */
struct raftblk_replica {
	struct raftblk_initiator ini;
	struct raftblk_super super;		/* start.c, admin/resize.c */
	struct raftblk_replica_params params;
	struct raftblk_payload_ops ops;		/* start.c */
	struct raft raft;
	struct raftblk_log log;
	struct raftblk_vmap *vmap;		/* start.c */

	u64 now;
	struct raftblk_scratch scratch;

	int fault;				/* common/fault.c */
	bool diskless;				/* common/fault.c */
	u32 wishes;				/* common/wish.c */
	struct raftblk_track track;		/* common/track.c */
	struct raftblk_features feature;	/* common/feature.c */
	struct raftblk_keyring keyring;		/* common/feature.c, admin/keys.c */
	struct raftblk_quiet quiet;		/* common/quiet.c */
	struct raftblk_disk disk;		/* common/disk.c */
	struct raftblk_timing timing;		/* common/timing.c */
	struct raftblk_owed owed[RAFTBLK_MAX_MEMBERS];

	struct raftblk_snapshot applied;	/* apply/apply.c */
	struct raftblk_apply apply;		/* apply/apply.c, due.c */
	struct raftblk_once *once;		/* once.c, apply/switch.c */
	struct raftblk_zeroes zeroes;		/* apply/zeroes.c */
	struct raftblk_cache cache;		/* apply/cache.c */

	struct raftblk_catchup catchup;		/* sync/catchup.c, list.c, fetch.c */
	struct raftblk_serving serve;		/* sync/serve.c */
	struct raftblk_history history;		/* sync/history.c */
	struct raftblk_surveys survey;		/* sync/survey.c */
	struct raftblk_pace pace;		/* sync/pace.c */
	struct raftblk_losses lost;		/* sync/lost.c */

	struct raftblk_local local;		/* io/local.c, owner.c, common/legacy.c */
	struct raftblk_local_reads read;	/* io/read.c, detour.c */
	struct raftblk_pull pull;		/* io/grant.c */
	struct raftblk_near near;		/* io/near.c */
	struct raftblk_inherited inherited;	/* io/inherit.c */
	struct raftblk_leases leases;		/* io/lease.c */
	struct raftblk_senders senders;		/* io/senders.c, admit.c, detour.c, inherit.c */
	struct raftblk_queue queue;		/* io/admit.c */
	struct raftblk_round round;		/* io/rounds.c */
	struct raftblk_slow slow;		/* io/slow.c */
	struct raftblk_lending lend;		/* io/lend.c */
	struct raftblk_reads_served served;	/* io/remote.c */
	struct raftblk_repairs repair;		/* io/repair.c */
	struct raftblk_retry retry;		/* io/retry.c */

	struct raftblk_changes change;		/* admin/change.c */
	struct raftblk_grow grow;		/* admin/resize.c */
	struct raftblk_configured settings;	/* admin/settings.c */
	struct raftblk_health health;		/* admin/health.c, trouble.c */
	struct raftblk_verify verify;		/* admin/verify.c */
	struct raftblk_locks locks;		/* admin/lock.c */
	struct raftblk_pause pause;		/* admin/pause.c */
	struct raftblk_viewers viewers;		/* admin/view.c */

	u64 followed;				/* follow.c */
	u64 changed;				/* follow.c */
	struct raftblk_writers writers;		/* follow.c */
	struct raftblk_ckpt ckpt;		/* start.c, ckpt.c */
	struct raftblk_save save;		/* ckpt.c */
	struct raftblk_voting vote;		/* vote.c */
	struct raftblk_scrub scrub;		/* scrub.c */
	struct raftblk_told told;		/* tell.c */
	struct raftblk_idle idle;		/* replica.c */
};

#define raftblk_replica_of(i)	container_of(i, struct raftblk_replica, ini)

/*
 * Has this member given up leadership because of its disk, and not kept up for long since?  Not if
 * it leads all the same, for example because the transfer has failed.
 */
static inline bool raftblk_disk_is_slow(const struct raftblk_replica *rep)
{
	return rep->now < rep->slow.until && rep->raft.role != RAFT_LEADER;
}

/* A witness has a log, but no data area.  So applying an entry writes nothing. */
static inline bool raftblk_replica_is_witness(const struct raftblk_replica *rep)
{
	return !rep->super.data_sectors;
}

/* Is this member a pool's witness?  Its boundaries are routine, so users are not told of them. */
static inline bool raftblk_replica_may_rest(const struct raftblk_replica *rep)
{
	return raftblk_replica_is_witness(rep) && rep->ini.borrows;
}

static inline bool raftblk_replica_catches_up(const struct raftblk_replica *rep)
{
	return rep->raft.incomplete && !raftblk_replica_may_rest(rep);
}

static inline bool raftblk_replica_is_behind(const struct raftblk_replica *rep)
{
	return rep->raft.follow.behind && !raftblk_replica_may_rest(rep);
}

/* On a thin volume: how far is @sector of the lower device from the start of its chunk? */
static inline u32 raftblk_into_chunk(const struct raftblk_replica *rep, u64 sector)
{
	u64 into;

	div64_u64_rem(sector, rep->params.thin_sectors, &into);
	return into;
}

/**
 * raftblk_replica_init() - start a member from what is on its disk
 * @slot: zeroed array of @super->max_entries elements
 * @reader: reads the ring; used only during this call
 * @vmap: the loaded version map
 * @life: a number that is higher at each start of this member, see raftblk_life()
 *
 * This function may sleep in @reader->read.  It stores in @found what recovery has found.
 *
 * If @super->data_sectors is 0, this member is a witness.  Its @vmap has no extents.
 *
 * Return: 0 or -errno.  -EUCLEAN: the data on disk contradicts itself.  For example, superblock and
 * configuration disagree on whether this member is a witness.  -EOPNOTSUPP: the disk needs a
 * feature that @params does not have.
 */
int raftblk_replica_init(struct raftblk_replica *rep, const struct raftblk_super *super,
			 const struct raftblk_vote *vote, const struct raftblk_ckpt *ckpt,
			 const struct raftblk_replica_params *params,
			 const struct raftblk_payload_ops *ops,
			 struct raftblk_entry *slot, const struct raftblk_reader *reader,
			 struct raftblk_vmap *vmap, u64 now, u64 life,
			 struct raftblk_recovered *found);

/* A shard: call this at its start, and when the root's roster here has a new version. */
void raftblk_replica_follow_root(struct raftblk_replica *rep, u64 now,
				 const struct raftblk_roster *root);

/* Describe the group for a client. */
void raftblk_replica_view(const struct raftblk_replica *rep, struct raftblk_disk_view *v);

/* Something is about to happen.  A quiet shard wakes up. */
void raftblk_replica_stir(struct raftblk_replica *rep, u64 now);

/*
 * Drop all payload references.  There must be no request, open or change left: first call
 * raftblk_replica_stop(), and raftblk_replica_next() until it returns false.
 */
void raftblk_replica_exit(struct raftblk_replica *rep);

/*
 * Release ownership and hand over leadership, before a stop.  Otherwise the other members would
 * first have to notice that their leader is gone.  Return true while the release or the handover is
 * in progress: call this function again soon.  Return false if both are done, or cannot be done.
 */
bool raftblk_replica_leave(struct raftblk_replica *rep, u64 now);

/*
 * End everything that waits: requests, opens and changes end with -ESHUTDOWN.  But a read that the
 * worker has begun ends only when the worker calls raftblk_replica_read_done().  No more messages
 * are sent.  Writes in flight complete, and the only new one is a last vote.
 */
void raftblk_replica_stop(struct raftblk_replica *rep, u64 now);
/* Would raftblk_replica_next() begin that write now?  Then the worker must not end yet. */
bool raftblk_replica_last_vote_is_due(const struct raftblk_replica *rep);

void raftblk_replica_tick(struct raftblk_replica *rep, u64 now);

/* When to call raftblk_replica_tick() next.  Valid after raftblk_replica_next() returned false. */
u64 raftblk_replica_deadline(const struct raftblk_replica *rep);

/* @m has arrived from an authenticated peer.  Takes over its payload references. */
void raftblk_replica_receive(struct raftblk_replica *rep, u64 now, struct raftblk_msg *m);

/* There is a new connection to peer or client @id, so messages on the old one are lost. */
void raftblk_replica_connected(struct raftblk_replica *rep, u64 now, u32 id);

/* The connections to member @id were reset, see raft_peer_reset(). */
void raftblk_replica_reset(struct raftblk_replica *rep, u64 now, u32 id);

/* The machine may have been restored from a VM snapshot with its memory, see raft_resumed(). */
void raftblk_replica_resumed(struct raftblk_replica *rep, u64 now, u64 seed);

#define RAFTBLK_GATHER_MAX	16

/* Return how many new writes may be held back, to be proposed together.  Ask after each event. */
u32 raftblk_replica_gather(struct raftblk_replica *rep);
/* See raftblk_ini_may_cache(). */
bool raftblk_replica_may_cache(const struct raftblk_replica *rep);
void raftblk_replica_open(struct raftblk_replica *rep, u64 now, struct raftblk_open *open);

void raftblk_replica_change(struct raftblk_replica *rep, u64 now, struct raftblk_change *c);

/* Change these two parameters; see struct raftblk_replica_params. */
void raftblk_replica_set_rates(struct raftblk_replica *rep, u64 now, u64 rate_min, u64 rate_max);

/*
 * As the owner: propose a notice.  It counts when rep->applied has it.  Return 0; -EAGAIN: not now;
 * -EPERM: this node is not the owner; -EOPNOTSUPP: the volume lacks the feature "sections".
 */
int raftblk_replica_give_notice(struct raftblk_replica *rep, u64 now,
				const struct raftblk_notice *n);
/* Leader: what it tells others about the service. */
void raftblk_replica_service(struct raftblk_replica *rep, struct raftblk_service *news);

/* An action has ended.  @status: 0 or -errno; a failed write or flush stops the member. */
void raftblk_replica_log_written(struct raftblk_replica *rep, u64 now, u64 id, int status);
void raftblk_replica_log_read(struct raftblk_replica *rep, u64 now, u64 index, u64 term,
			      struct raftblk_payload *p, int status);
void raftblk_replica_vote_written(struct raftblk_replica *rep, u64 now, int status);
void raftblk_replica_ckpt_written(struct raftblk_replica *rep, u64 now, int status);
void raftblk_replica_applied(struct raftblk_replica *rep, u64 now, u64 index, int status);
void raftblk_replica_marked(struct raftblk_replica *rep, u64 now, int status);
void raftblk_replica_flushed(struct raftblk_replica *rep, u64 now, int status);
void raftblk_replica_read_done(struct raftblk_replica *rep, u64 now,
			       struct raftblk_req *req, int status);
/*
 * Of the reads that go straight to the disk, @busy are in flight, and @ended have ended so far.
 * Call this regularly, because the replica uses it to check whether the disk answers.
 */
void raftblk_replica_direct_reads(struct raftblk_replica *rep, u64 now, u32 busy, u64 ended);
/* Some of them have ended.  Those of up to params.lend_sectors took a mean of @ns lately. */
void raftblk_replica_direct_reads_took(struct raftblk_replica *rep, u64 ns);

/* The mean time of reads, after one more that took @ns. */
static inline u64 raftblk_read_mean(u64 mean, u64 ns)
{
	return mean - mean / 4 + ns / 4;
}

/*
 * A direct read may not have reached the disk, because its task gets no processor.  Return when the
 * caller should test the disk with a read of its own, or RAFTBLK_NEVER.  One test runs at a time.
 */
u64 raftblk_replica_test_read_due(const struct raftblk_replica *rep);
void raftblk_replica_test_read_done(struct raftblk_replica *rep, u64 now, int status);
void raftblk_replica_vmap_written(struct raftblk_replica *rep, u64 now, int status);
/* @buf has RAFTBLK_META_BYTES. */
void raftblk_replica_places_encode(struct raftblk_replica *rep, u32 block, void *buf);

/* @buf has the pages of the action, at most RAFTBLK_HISTORY_IO_PAGES.  It may be changed. */
void raftblk_replica_history_encode(struct raftblk_replica *rep, void *buf);
void raftblk_replica_history_written(struct raftblk_replica *rep, u64 now, int status);
void raftblk_replica_history_read(struct raftblk_replica *rep, u64 now, void *buf, int status);

/* A failed read or write does not stop this member, as in a repair. */
void raftblk_replica_scrub_read(struct raftblk_replica *rep, u64 now, const void *buf, int status);
void raftblk_replica_scrub_encode(struct raftblk_replica *rep, void *buf);
void raftblk_replica_scrub_written(struct raftblk_replica *rep, u64 now, int status);
void raftblk_replica_scrubbed_supers(struct raftblk_replica *rep, u64 now,
				     struct raftblk_scrub_count count);

/*
 * Right after raftblk_replica_init(), read the page at the sector that the first function returns,
 * unless that is 0, and pass it to the second.  Without this, the history gets a gap.
 */
u64 raftblk_replica_history_tail(const struct raftblk_replica *rep);
void raftblk_replica_history_found(struct raftblk_replica *rep, const void *page);

/*
 * @id: from the action.  _chunk_read() has no status: if a block is unreadable, its hash is 0.  An
 *	error in _chunk_served() is sent to the member that asked for the chunk.  An error in
 *	_chunk_written() stops this member.
 * @zeros: blocks that have read as zeros, if a discard can give their room back; otherwise 0
 */
void raftblk_replica_chunk_read(struct raftblk_replica *rep, u64 now, u32 id, u64 zeros);
void raftblk_replica_chunk_written(struct raftblk_replica *rep, u64 now, u32 id, int status);
void raftblk_replica_chunk_served(struct raftblk_replica *rep, u64 now, u32 id,
				  const struct raftblk_chunk_diff *diff, int status);

/*
 * The most that this member's device should get at a time, so that it does not seem to hang.  It is
 * 128 MiB at most, because a device that was fast on unused space may be slow on the next range.
 */
static inline u32 raftblk_replica_zero_step(const struct raftblk_replica *rep, u32 kind)
{
	return RAFTBLK_ZERO_SECTORS << min_t(u32, rep->zeroes.shift[kind], 4);
}

/* It has turned out that the device cannot zero by itself, see params.slow_zeroes. */
void raftblk_replica_zeroes_slowly(struct raftblk_replica *rep);

/**
 * raftblk_replica_verify() - begin to compare all members
 * @repair: repair blocks that differ from a majority, if at most RAFTBLK_VERIFY_MEND_MAX blocks
 *	differ.  Blocks of this member are never repaired
 * @rewrite: 0, or the node id of a member: compare only that member with this one, and where its
 *	blocks differ, overwrite them with this member's data
 *
 * Return: 0; -EREMOTE: this member does not lead, or has no data; -EALREADY: verify is
 * running; -EBUSY: a member is catching up, or about to; -ENODEV: there is no other member
 * with data, so only the metadata here is scrubbed; -ESRCH: @rewrite is not another member with
 * data.
 */
int raftblk_replica_verify(struct raftblk_replica *rep, u64 now, bool repair, u32 rewrite);

/* Return 0, or -ENOENT if verify is not running. */
int raftblk_replica_verify_stop(struct raftblk_replica *rep, u64 now);

void raftblk_replica_verify_progress(const struct raftblk_replica *rep,
				     struct raftblk_verify_progress *p);

/* @id: from the action, below RAFTBLK_REPAIR_LOOKS.  @bad: bit i: block i is unreadable. */
void raftblk_replica_repair_looked(struct raftblk_replica *rep, u64 now, u32 id, u64 bad);
/* A failed write does not stop this member: the disk did not have the right data before either. */
void raftblk_replica_repair_written(struct raftblk_replica *rep, u64 now, u32 id, int status);
/* Progress of RAFTBLK_ACT_GROW: there is room for @sectors so far. */
void raftblk_replica_grow_moved(struct raftblk_replica *rep, u64 now, u64 sectors);

/**
 * raftblk_replica_grown() - RAFTBLK_ACT_GROW has ended
 * @status: 0; -ENOSPC: the device is too small; or another -errno
 * @room: with -ENOSPC: the largest possible size, in sectors
 * @version, @block: the new arrays for the version map, if @status is 0; see raftblk_vmap_grow()
 */
void raftblk_replica_grown(struct raftblk_replica *rep, u64 now, int status, u64 room,
			   u64 *version, struct raftblk_vmap_block *block);

/* Get the next action, or return false if there is none now.  @ready: see raft_poll(). */
bool raftblk_replica_next(struct raftblk_replica *rep, u64 now, u32 ready,
			  struct raftblk_action *a);

/* Is @id or its machine fenced, as of the committed entries?  Then nothing is read for it. */
bool raftblk_ban_is_committed(const struct raftblk_replica *rep, u32 id);

/* The present state of the gate, for reads that go past the replica. */
void raftblk_replica_gate(const struct raftblk_replica *rep, struct raftblk_read_gate *gate);

/*
 * A handshake has ended with the answer that this member was removed.  The removal is final,
 * because the peer has a committed configuration without this member (raft_has_left()), and ids are
 * not reused.  It is not stored on disk: after a restart a peer will say so again.
 */
void raftblk_replica_removed(struct raftblk_replica *rep, u64 now);

/*
 * Member @id has connected, and has said @g in the handshake.  Return false if the connection has
 * to be closed.
 *
 * Each start of a member begins a new life.  Messages from an earlier life of @id are not accepted.
 * If @g shows that a later life of this member runs on another machine, the member here takes no
 * part, as if it had been removed, until it is restarted.
 */
bool raftblk_replica_greeted(struct raftblk_replica *rep, u64 now, u32 id,
			     const struct raftblk_greeting *g);

/*
 * May a peer that has only @features take part, or join?  When the answer changes, the worker
 * closes the connections to such peers.
 */
static inline bool raftblk_replica_admits(const struct raftblk_replica *rep, u64 features)
{
	return !(rep->feature.needed & ~features);
}

/* The keyring that this member uses; all zeros if it knows of none. */
const struct raftblk_disk_keys *raftblk_replica_keys(const struct raftblk_replica *rep);

/* Is a new secret or the first keyring about to come, and to end the present token? */
bool raftblk_replica_keys_change(const struct raftblk_replica *rep);

/*
 * May peer @id have a connection, with the key and the secret that it has proved?  The answer
 * changes with the keyring, the configuration and this member's role.
 */
bool raftblk_replica_trusts(const struct raftblk_replica *rep, u32 id, const u8 *public_key,
			    u32 number);

/* Leader: may @c->asker ask for @c?  Return 0, -EAGAIN if that is not known yet, or the refusal. */
int raftblk_replica_may_ask(const struct raftblk_replica *rep, const struct raftblk_change *c);

/* Return what peer @id has offered, or NULL if it has not connected since this member's start. */
const struct raftblk_offer *raftblk_feature_offer(const struct raftblk_replica *rep, u32 id);

/* The disk can no longer be relied on, although no operation need have failed. */
void raftblk_replica_disk_fails(struct raftblk_replica *rep, u64 now, int err);

/* Has a flush covered all that was applied to the extent of @sector? */
bool raftblk_replica_flush_covers(const struct raftblk_replica *rep, u64 sector);

/* An operation that needs several I/Os has made progress, but has not ended yet. */
void raftblk_replica_disk_moves(struct raftblk_replica *rep, u64 now);

/*
 * Memory is short: drop payloads that can be read from the ring again.  Those of entries that are
 * not applied yet would be read again soon, so they are dropped only if @all is set.
 */
void raftblk_replica_relieve(struct raftblk_replica *rep, bool all);

void raftblk_replica_progress(const struct raftblk_replica *rep, u64 now,
			      struct raftblk_catchup_progress *p);

/* Gather the facts for raftblk_judge().  Member i is raft.config.member[i]. */
void raftblk_replica_facts(const struct raftblk_replica *rep, u64 now, struct raftblk_facts *f);

/* For how many ms no I/O has succeeded here, although the device is open for writing. */
u64 raftblk_replica_waiting_ms(const struct raftblk_replica *rep);

/*
 * As long as this number stays the same, only entries change the data, so the version map shows
 * each change.  A start, a repair and a catch-up change the number.  0: a repair is being written.
 */
u64 raftblk_replica_data_generation(const struct raftblk_replica *rep);

/* The first sector of the first lost block.  There has to be one. */
u64 raftblk_replica_first_lost(const struct raftblk_replica *rep);

/* Return what is known of member @id, or NULL. */
const struct raftblk_member_health *raftblk_health_find(const struct raftblk_replica *rep, u32 id);

struct raftblk_alone raftblk_replica_alone(const struct raftblk_replica *rep);

#endif /* RAFTBLK_REPLICA_H */
