/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The simulator: a whole cluster in one process, in virtual time, from one seed.  The core
 * is compiled exactly as for the module.  Its environment in the kernel (disk, network,
 * clock, block layer) is simulated, with every misbehaviour of real machines.
 *
 * All randomness comes from one generator, and everything that happens is an event in one
 * queue, so a seed always gives exactly the same run.
 *
 * A node is one replica with its thread.  Each machine has a node in group 0, the root, which is
 * all of a plain volume.  In each shard, and in each volume of a pool, it has a client, and perhaps
 * a copy.
 */
#ifndef SIM_H
#define SIM_H

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "../shell/shell.h"
#include "../../kernel/core/device/device.h"
#include "../../kernel/core/device/node.h"
#include "../../kernel/core/device/writeback.h"
#include "../../kernel/core/msg/wire.h"
#include "rng.h"

#define SIM_NODES	5	/* machines with disks */
#define SIM_MACHINES	(SIM_NODES + 2)	/* and clients */
#define SIM_GROUPS	13	/* the root, and shards */
#define SIM_PEERS	(2 * SIM_MACHINES)	/* nodes of one group */
#define SECTOR		512
#define STRIPE		RAFTBLK_STRIPE_SECTORS
#define ELECTION	(sim.set.params.raft.election_ns)
#define QUIET_NS	(14 * ELECTION)	/* enough for idle shards to go quiet */
#define BORROWERS	(sim.set.shards + sim.set.volumes)	/* groups beside the root */
#define BOUND		(60 * SEC)	/* for what has to happen at all */

struct node;
struct disk_op;

/* ---- event.c: the event queue ---- */

/**
 * struct event - something that will happen
 * @at: virtual time
 * @seq: keeps events of the same time in the order they were posted
 * @fire: called at that time; NULL: cancelled
 * @drop: frees @arg if the event is dropped because its node has died
 * @node: the event waits while this node is paused; NULL: it does not
 * @life: 0, or the life of @node that the event belongs to
 */
struct event {
	u64 at;
	u64 seq;
	void (*fire)(struct event *ev);
	void (*drop)(struct event *ev);
	struct node *node;
	u32 life;
	void *arg;
	struct event *next;
};

struct event *sim_post(u64 delay, void (*fire)(struct event *ev), struct node *node, void *arg);
void sim_step(void);
void sim_pass(u64 ns);

/* ---- main.c ---- */

void sim_fail(const char *fmt, ...) __attribute__((noreturn, format(printf, 1, 2)));
void sim_trace(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* ---- pairs.c: which features have met ---- */

#define SIM_TRAITS	11

/* A run has ended.  The counters had the values @before when it began. */
struct counters;
void pairs_count(const struct counters *before);
/* Return how many pairs are missing that a user can have. */
u32 pairs_print(const struct counters *sum);

/* ---- counters: what has happened in a run ---- */

#define SIM_COUNTERS(X) \
	X(elections) X(leaders) X(cuts) X(wraps) X(crashes) X(resets) X(all_crashes) X(clean_restarts) \
	X(pauses) X(partitions) X(oneway_cuts) X(slow_disks) X(votes_stuck) X(clock_drifts) \
	X(paxos_seeds) X(mixed_seeds) X(elections_set) X(promises) X(suffixes) X(logs_adopted) \
	X(transfers) X(owner_changes) X(fenced) X(ebusy) X(joins) X(joint_configs) X(demotions) X(promotions) \
	X(owners_stripped) X(removals) X(replacements) X(told) X(wiped) \
	X(torn_tails) X(rotten_records) X(corruption_found) X(proven) \
	X(writes) X(zeroes) X(zeroes_slow) X(reads) X(writes_maybe) X(writes_eio) X(io_timeouts) X(reproposed) \
	X(reads_overlay) X(reads_lease) X(reads_quorum) X(reads_follower) X(reads_direct) \
	X(reads_beside) X(reads_again) X(reads_failed) \
	X(majorities_well) X(lies) X(doubts) X(hang_seeds) X(hung_disks) X(cut_links) X(disks_stuck) \
	X(checkpoints) X(map_writes) X(map_vague) X(log_reads) X(applies) X(applies_spared) X(recovered_entries) \
	X(msg_sent) X(msg_dropped) X(msg_duplicated) X(msg_reordered) X(msg_corrupted) X(msg_stalled) \
	X(resets_seen) \
	X(catchups_begun) X(catchups_again) X(catchups_ended) X(chunks_read) X(chunks_written) \
	X(chunks_served) X(chunks_dropped) X(source_changes) X(catchups_at_once) \
	X(history_writes) X(history_reads) X(lists_fine) X(lists_coarse) \
	X(long_absences) X(catchup_faults) X(last_complete) \
	X(witness_seeds) X(witness_leads) X(witness_hands_over) X(witness_boundaries) \
	X(resizes) X(grows) X(resize_small) X(resize_away) X(resize_behind) X(resize_shrinks) \
	X(witnesses_dropped) X(copies_dropped) X(witness_survivals) X(witness_relays) \
	X(witness_renewals) X(witnesses_wiped) X(witness_rests) X(writes_to_witnesses) \
	X(witnesses_outrun) X(commits_alone) \
	X(witness_forgets) X(witness_waits) X(relays) X(helped) X(stranded) X(scars) X(scars_judged) \
	X(flushes_stuck) X(logs_full) X(rounds) X(old_rotten) X(slots_lost) X(supers_lost) X(bad_blocks) X(reads_broken) X(looks) X(repairs) X(repair_writes_failed) X(repairs_failed) \
	X(last_copies_bad) X(blocks_lost) X(reads_lost) X(lost_rewritten) X(moves_forced) \
	X(verify_seeds) X(verifies) X(verified) X(hashes) X(flips) X(flips_found) X(mended) \
	X(scrubs) X(metadata_rotten) X(metadata_mended) \
	X(majorities_wiped) X(verdicts) X(verdicts_tried) X(verdicts_tried_degraded) \
	X(verdicts_left) \
	X(recall_seeds) X(set_backs) X(resumed) X(older_disks) X(copies) X(superseded) \
	X(blank_disks) X(impostors) X(refused) X(blank_joins) X(blank_replaces) \
	X(upgrade_seeds) X(upgrades) X(upgrades_refused) X(marks) X(modules_back) X(disks_too_new) \
	X(peers_too_old) X(joiners_too_old) X(sections_set) X(sections_lost) X(boundaries_with_sections) \
	X(writes_shared) X(submits) X(reads_remote) X(renewals) X(fences) X(unshares) X(rows_forgotten) \
	X(diskless) X(diskless_judged) X(writes_settled) X(ambushes) \
	X(locks_taken) X(locks_busy) X(locks_lost) X(leases_of_clients) \
	X(secrets_made) X(token_joins) X(distrusted) X(askers_refused) \
	X(payloads_in_slots) X(payloads_in_two) X(switches) X(places_writes) X(places_lost) \
	X(adopted_seeds) X(adopted_in_place) X(blind_joins) \
	X(requests_of_clients) X(requests_to_shards) X(clients_removed) X(dials) X(upgrades_from_0_1) \
	X(upgrades_from_0_2) X(claims_failed) X(confirms_failed) X(fenced_by_shard) X(yields) X(stalls) \
	X(rests) X(quiet_leaders_lost) X(copies_moved) X(machines_removed) X(shard_frames) \
	X(writes_cached) X(cached_lost) X(flushes_done) X(flushes_failed) X(reads_held) X(writes_held) \
	X(closes_held) X(caches_drained) X(cached_after_sharing) X(reads_near) \
	X(attaches) X(requests_to_copies) X(requests_of_bare) X(requests_shut_out) X(pool_wakes) \
	X(device_moves) X(writers_moved) X(rights_inherited) X(reads_of_own_copy) \
	X(lasting_cuts) X(deep_queues) X(lock_storms) X(vain_opens) \
	X(log_pauses) X(log_pauses_quiet) X(log_pauses_expired) X(calm_writes_paused) \
	X(snapshots_asked) X(snapshots_made) X(snapshots_of_two) X(images_counted) \
	X(images_refused) X(clones_of_one) X(clones_of_two) X(clones_of_three) \
	X(backups_full) X(backups_of_changes) X(backups_refused) X(backup_spared) X(backup_mended) \
	X(reads_lent) X(reads_lent_for_others) X(dragging_disks) X(slow_leaders) X(records_in_rounds) \
	X(records_with_zeros) X(applies_sliced) X(probes) \
	X(behind) X(lost_sectors) X(seeds) X(steps) X(virtual_seconds)

/* Counters that mixed seeds hardly reach.  Runs with --shards have to. */
#define SIM_COUNTERS_OF_SHARDS	"moves_forced"

/* Counters that may stay at 0 over any number of seeds.  Most need an option. */
#define SIM_COUNTERS_OPTIONAL \
	"verdicts_left " \
	"map_vague attaches requests_to_copies requests_of_bare requests_shut_out pool_wakes " \
	"log_pauses log_pauses_quiet log_pauses_expired calm_writes_paused snapshots_asked " \
	"snapshots_made snapshots_of_two images_counted images_refused clones_of_one " \
	"clones_of_two clones_of_three backups_full backups_of_changes backups_refused " \
	"backup_spared backup_mended device_moves writers_moved rights_inherited " \
	"reads_of_own_copy witnesses_dropped copies_dropped witness_survivals witness_relays " \
	"witness_renewals witnesses_wiped witness_rests writes_to_witnesses witnesses_outrun " \
	"commits_alone"

struct counters {
#define X(name) u64 name;
	SIM_COUNTERS(X)
#undef X
	u64 pair[SIM_TRAITS][SIM_TRAITS];
};

/* ---- the run ---- */

enum election { ELECTION_RAFT, ELECTION_PAXOS, ELECTION_MIXED };

/**
 * struct setup - what the seed has decided about this run
 */
struct setup {
	u32 nodes;		/* machines with disks in the end */
	u32 initial;		/* members at the start */
	u32 clients;		/* machines without disks */
	u32 shards, copies;	/* 0: a plain volume */
	u32 volumes;		/* not 0: the root is that of a pool, and there are no shards */
	u64 run_ns;		/* length of the phase with faults */
	u32 block_sectors;	/* 1 or 8 */
	u32 log_align;
	u64 ring_start;
	u64 ring_sectors;
	u64 ring[SIM_NODES];	/* of each machine, from half to twice the usual size */
	u64 volume_sectors;	/* at the start */
	u64 volume_max;		/* and the size that it may grow to */
	u32 max_entries;
	u32 extent_sectors;
	u32 max_req_sectors;
	bool direct;		/* reads go past the replica if possible */
	bool tcp;		/* links are connections that may break; else datagrams */
	u32 drop, duplicate, reorder, corrupt;	/* permille */
	u64 net_min, net_max;	/* delay */
	u32 resets;		/* permille: others notice at once that a machine is down */
	u64 disk_min, disk_max;	/* latency */
	u64 think;		/* between requests of a client, on average */
	u32 depth;		/* requests in flight */
	u64 fault_every;	/* on average */
	u32 faults;		/* bit set of enum fault */
	u32 drift_ppm;		/* clocks run at 1 +- this */
	bool torn_sectors;	/* a power cut may leave half a sector */
	bool sound;		/* no sector of the metadata is lost */
	bool lags;		/* logs are small, so members often fall behind them */
	bool away;		/* machines are gone for long enough to fall behind */
	bool end_early;		/* the faults end while a member catches up */
	bool roles;		/* members lose their vote and get it back */
	bool members;		/* members are removed and replaced, and join again */
	bool resizes;		/* the volume grows */
	bool throttle;		/* clients wait for lagging members */
	bool witness;		/* the last machine has no data area, except in a pool's root */
	bool spare_witness;	/* in a pool, the machine before it has none either */
	bool lse;		/* blocks of data areas become unreadable */
	bool full_logs;		/* flushes take so long that logs fill up, then all crash */
	bool rounds;		/* several events happen before the worker runs */
	bool old_rot;		/* records below the checkpoints are damaged */
	bool verify;		/* members are compared and repaired */
	bool set_back;		/* a disk is set back to an older copy */
	bool with_memory;	/* and the memory of its machine */
	bool log_only;		/* only its log, which is on another device */
	bool main_only;		/* everything but the log */
	bool blank;		/* a member's disk is exchanged for a blank one */
	u32 slow_zeroes;	/* bit i: machine i zeroes by writing zeros */
	bool hangs;		/* disks do not answer, single connections are lost */
	bool lies;		/* some messages cannot be true */
	bool twin;		/* another machine is started with a copy of a member's disk */
	bool cloned;		/* that machine looks like the original, so it comes up */
	bool upgrades;		/* the volume is of an older release, on old modules and new ones */
	u64 features;		/* that the volume has at first, and that old modules know */
	bool hasty;		/* faults begin before a new volume has switched its features on */
	bool rotates;		/* the keyring changes often */
	bool once;		/* most members write large payloads once */
	bool adopt;		/* disks have data when they are formatted */
	bool lax;		/* members leave the connections of a removed client open */
	bool ambushed;		/* the run begins with an ambush between the groups */
	bool steady;		/* no thread is ever late */
	bool shares;		/* the volume is shared most of the time */
	bool fences;		/* machines are fenced */
	bool disks_fail;	/* a disk fails, and its machine goes on */
	bool locks;		/* processes on the machines compete for locks */
	bool caches;		/* the volume has cache=writeback most of the time */
	bool calm;		/* nothing goes wrong, except that snapshots take long */
	bool straggles;		/* a copy falls behind the log at once */
	bool founds;		/* a clone takes the place of a volume */
	bool adapts;		/* members adapt to their disks, and disks are slow for a while */
	u64 flush_ns;		/* each record takes this much longer */
	enum election election;
	bool slow_votes;	/* writes of term and vote are overtaken by later ones */
	u32 unit_sectors;	/* of members that write once */
	u32 streams;		/* permille: a write continues a stream */
	u64 flip_from;		/* from then on bits flip, and nobody reads meanwhile */
	struct raftblk_replica_params params;
};

struct sim {
	u64 seed;
	u64 now;
	u64 seq;
	u64 steps;
	u64 max_steps;
	bool tracing;
	bool blackbox;		/* no internal checks, only the oracle */
	bool catchup;		/* in every seed, members often fall behind */
	bool witness;		/* every seed has a witness */
	bool resize;		/* every seed resizes the volume */
	bool upgrade;		/* every seed upgrades the volume */
	bool shared;		/* in every seed where that is possible, the volume is shared */
	bool locks;		/* every seed has locks */
	bool service;		/* in every seed where that is possible, programs are services */
	bool cache;		/* every seed has a write cache */
	bool no_cache;		/* none has */
	bool keys;		/* the keyring changes often in every seed */
	bool once;		/* in every seed, most members write large payloads once */
	bool adopt;		/* in every seed, disks have data when they are formatted */
	bool shards;		/* every seed has shards */
	bool pool;		/* every seed is a pool */
	bool snapshots;		/* every seed is a pool, and takes snapshots */
	bool backup;		/* backups are taken all the time */
	bool clients;		/* every seed has clients */
	bool speed;		/* in every seed, members adapt to their disks */
	bool progress;		/* in every seed where that is possible, progress is judged */
	bool ambush;		/* in every seed, writers are ambushed */
	bool recall;		/* in every seed, starting members ask for their promises */
	bool clone;		/* in every seed where that is possible, a machine is cloned */
	bool lse;		/* in every seed where that is possible, blocks become unreadable */
	u64 unrest_at;		/* when a leader was last new, or a member, disk or link came back */
	bool verdict;		/* in every seed where that is possible, the verdict is tried */
	bool raft, paxos;	/* the election of every seed */
	bool measure;		/* measure what shards cost, and nothing else */
	bool lagging;		/* compare take-overs by both elections, and nothing else */
	bool takeover;		/* measure take-overs, and nothing else */
	bool redone;		/* writes were proposed again although they may have been kept */
	bool forgetful;		/* a writer has used its numbers twice */
	bool vague;		/* a version map could not be read completely */
	bool healing;		/* the end phase: no more faults */
	bool final;		/* programs do nothing on their own, and no request may fail */
	u64 final_from[SIM_GROUPS];	/* how many entries each group had committed then */
	u64 rest_until;		/* programs and the tool do nothing until then */
	u8 uuid[SIM_GROUPS][16];
	struct setup set;
	struct counters *count;
	const char *failed;
};

extern struct sim sim;

/* ---- setup.c: what the seed decides about a run ---- */

void setup_choose(struct setup *s);
void setup_print(const struct setup *s);

#define trace(...) do { if (__builtin_expect(sim.tracing, 0)) sim_trace(__VA_ARGS__); } while (0)
#define COUNT(name) (sim.count->name++)

/* Room for the version map and the history, at most. */
#define SIM_VMAP_SECTORS	64
#define SIM_VMAP_BLOCKS		64
#define SIM_DATA_MORE		24
#define SIM_EXTENTS	(sim.set.volume_max + SIM_NODES * SIM_DATA_MORE)

/* ---- disk.c: the lower device ---- */

enum disk_kind { DISK_READ, DISK_WRITE, DISK_FLUSH };

struct disk_piece {
	u64 sector;
	u32 nsect;
	u32 offset;		/* into disk_op.buf */
	bool failed;		/* READ: a sector was unreadable */
};

/**
 * struct disk_op - one request to the lower device
 * @done: called on the node when it completes; frees @op with disk_free()
 * @piece: points to @few while there is room
 * @a, @b, @ptr, @payload, @range: for the caller
 */
struct disk_op {
	struct list_head link;
	struct node *node;
	enum disk_kind kind;
	bool fua;
	u64 stuck;		/* how much longer it takes than others */
	bool hangs;		/* until the disk answers again */
	u32 nr_pieces;
	struct disk_piece *piece;
	struct disk_piece few[RAFTBLK_CHUNK_BLOCKS];
	bool failed;		/* READ: one of the pieces has failed */
	u8 *buf;
	u64 flush_seq;
	struct event *ev;
	void (*done)(struct disk_op *op);
	u64 a, b;
	u32 life;
	void *ptr;
	struct raftblk_payload *payload;
	struct raftblk_run range;
};

/**
 * struct disk - sectors behind a volatile write cache
 * @data: what a read returns
 * @stable: content after a power cut
 * @dirty_seq: 0, or when the sector was written to @data without reaching @stable
 * @dirty_from, @dirty_end: no other sector is dirty
 * @bad: reading it fails
 */
struct disk {
	u64 sectors;
	u8 *data;
	u8 *stable;
	u64 *dirty_seq;
	u64 dirty_from, dirty_end;
	u8 *bad;
	u64 seq;
	u32 flushes;
	u64 flush_seq;
	u32 slow;		/* latency times this */
	u64 lag;		/* each write takes this much longer */
	u64 read_lag;		/* and each read */
	u64 drag;		/* each request takes this much longer, see speed.c */
	enum { DISK_ANSWERS, DISK_HANGS_ONCE, DISK_HANGS } hangs;
	bool hung;		/* the operation that is to hang has begun */
	struct list_head inflight;
};

void disk_make(struct disk *d, u64 sectors);
void disk_free_all(struct disk *d);
struct disk_op *disk_op_new(struct node *n, enum disk_kind kind, u32 bytes,
			    void (*done)(struct disk_op *op));
void disk_add(struct disk_op *op, u64 sector, u32 nsect, u32 offset);
void disk_submit(struct disk_op *op);
void disk_free(struct disk_op *op);
int disk_read_now(struct disk *d, u64 sector, u32 nsect, void *buf);
void disk_format(struct disk *d, u64 sector, const void *buf, u32 bytes);
void disk_power_cut(struct disk *d);
void disk_reset(struct disk *d);
u8 *disk_copy(const struct disk *d);
void disk_set_back(struct disk *d, const u8 *copy, u64 sector, u64 nsect);
void disk_flush_now(struct disk *d);
void disk_unstick(struct disk *d);
void disk_rot(struct disk *d, u64 sector, bool unreadable);
bool disk_is_bad(const struct disk *d, u64 sector, u32 nsect);

/* ---- net.c: links between the machines ---- */

void net_init(void);
bool net_ready(const struct node *from, const struct node *to, bool data);
void net_send(struct node *from, struct node *to, const struct raftblk_msg *m);
/* These take the roots of two machines.  @groups is a set of bits; the others cut all groups. */
void net_cut_groups(struct node *from, struct node *to, u32 groups, bool cut);
void net_cut(struct node *from, struct node *to, bool cut);
void net_cut_link(struct node *from, struct node *to, bool data, bool cut);
/* Cut both directions between the machine of @n and all others. */
void net_cut_off(struct node *n, u32 groups, bool cut);
bool net_is_cut(const struct node *from, const struct node *to);
/* NULL, or the machine that exchanges messages of consensus only with its present leader. */
void net_sieve(const struct node *n);
void net_heal(void);
void net_node_up(struct node *n);
void net_node_down(struct node *n);
/* The connections of two nodes are lost, with all that was in flight. */
void net_break(struct node *a, struct node *b);
/* Return whether a connection has ended. */
bool net_time_out(void);
void net_packet_drop(struct event *ev);

/* ---- dial.c: the connections of clients ---- */

/* Soon make the connections that are missing, and close those that are no longer allowed. */
void dial_soon(void);
/* Does @n have a connection to @peer, as far as it knows?  One of the two is a client. */
bool dial_is_open(const struct node *n, const struct node *peer);
void dial_closed(const struct node *n, const struct node *peer);
bool dial_reaches(const struct raftblk_replica *rep, u32 id, u32 role);

/* ---- node.c: one replica and its thread; machine.c: their lives ---- */

/* Appends with entries to one member since its log last grew, or since an election time. */
struct flood {
	u64 match;
	u64 since;
	u32 nr;
};

/**
 * struct record - one record staged for the ring, in order of position
 */
struct record {
	u64 id;
	u64 pos;
	u64 sectors;
	u64 first;
	u32 nr;
	u64 durable_pos;
	bool done;
	u64 term[RAFTBLK_RECORD_MAX_ENTRIES];
};
#define NODE_RECORDS	256

/**
 * struct node - a member or a client of one group
 * @slot: the number of its machine
 * @life: incremented with every boot; anything from an earlier life is void
 * @exists: has a formatted disk, or is a client that was added
 * @up: the replica runs
 * @stopping: a clean stop is in progress
 * @sh_term, @sh_last: check.c's copy of the log's terms
 * @dur_term, @dur_last: what is certainly on the disk, counted by the simulator itself
 */
struct node {
	u32 slot;
	u32 group;
	bool is_client;
	u32 id;
	u32 life;
	u64 ran[8];		/* raft.recall.life before its last starts, the newest first */
	bool exists;
	bool super_busy;	/* its superblocks are being changed */
	bool old;		/* its module has no features */
	u32 disks;		/* how many disks it had before */
	u32 stood;		/* elections it stood in after it had left */
	bool up;
	bool stopping;
	bool paused;
	bool pause_in_run;	/* will be paused right after it has read the clock */
	u64 late_now;		/* 0, or the time that it read then */
	u64 fenced_at;		/* when a request last ended while it was fenced */
	u64 resumed_at;		/* when its last pause ended */
	bool run_due;		/* the worker will run soon */
	bool trapped;		/* loses its power when it next writes a record */
	bool left_out;		/* stays down for the first part of the end phase */
	bool rotten;		/* has lost records and not got them back yet */
	bool robbed;		/* and has not been restarted since */
	u32 disk_failed;	/* 0, or the life in which its disk has failed */
	bool old_rot;		/* old records may read back wrong */
	bool set_back;		/* its disk was set back to an older copy */
	u64 resumes;		/* 0, or the life in which it continues with old memory */
	bool impostor;		/* runs with the id that it had with another disk */
	u32 was;		/* that id, or 0 */
	bool scarred;		/* has lost records, and has not got all of them back */
	struct disk disk;
	struct raftblk_super super;
	struct raftblk_replica rep;	/* all zeros in a client */
	struct raftblk_client client;
	struct raftblk_entry *table;
	struct raftblk_vmap vmap;
	u64 *versions;
	struct raftblk_vmap_block *vmap_blocks;
	struct list_head payloads;
	u32 nr_io;
	struct raftblk_read_gate gate;	/* as the shell leaves it for reads */
	bool may_cache;			/* and for writes */
	u64 direct_ns;			/* the mean time of the reads past the replica */
	u32 direct_busy;		/* reads past the replica that are in flight */
	u64 direct_ended;		/* and those that have ended */

	/* clock: local = base_local + (now - base_real) * ppm / 10^6 */
	u64 base_real, base_local, ppm;
	u64 tick_at;
	u64 tick_gen;
	u32 spins;
	u64 seen;		/* what connections depend on, when they were last looked at */
	struct event *deferred, **deferred_tail;

	/* check.c */
	u64 *sh_term;
	u64 *dur_term;
	u64 *voted;
	u64 heard_standing;	/* the highest term in which its request for votes has arrived */
	u64 sh_size, voted_size;
	u64 sh_first;
	u64 sh_head;		/* position of the oldest entry that was kept */
	u64 sh_last;
	u64 dur_last;
	u64 rot_last;		/* dur_last before the medium lost a record */
	struct raftblk_point rot_end;	/* the same with its term, until a boot without a loss */
	u64 commit;
	u64 term;
	enum raft_role role;
	struct raftblk_config config;
	struct record rec[NODE_RECORDS];
	u64 rec_head, rec_tail;
	/* Content of the slots.  Of votes, also what is left if any one sector is lost */
	struct raftblk_vote vote_slot[2];
	struct raftblk_ckpt ckpt_slot[2];
	u64 stable_term;
	u32 stable_voted_for;
	u64 disk_ckpt_index;	/* applied_index of the newest checkpoint on disk */
	u64 disk_evidence;	/* this disk proves that the ring was durable up to here */
	u64 flushed;		/* up to here, the data area is durable */
	u64 applied_to;		/* everything up to here is applied */
	u64 *newest;		/* of each sector: the newest entry that was applied to it */
	u64 applying[RAFTBLK_APPLY_DEPTH * 2];
	u64 proof_index;
	bool incomplete;	/* according to the checkpoint on disk */
	u64 boundary;		/* of the newest catch-up */
	u64 dropped;
	u64 told_size;		/* size of the volume when its disk was formatted */
	struct flood flood[RAFTBLK_MAX_MEMBERS];

	/* move.c */
	u32 moves_in;		/* 0, or the life in which its device was to move */
	u64 inherited;		/* of a client: 0, or the token that it took from its member */

	/* once.c */
	struct raftblk_places places;
	void *places_memory;
	struct raftblk_once once;
	u64 switches;		/* that were checked */
	struct promise *promised;

	/* scrub.c: the block that has gone bad, and in which life */
	u64 damage, damage_life;

	/* user.c, in the root; ask.c */
	struct list_head ops;
	struct list_head waits;
	u32 nr_ops;
	u32 nr_cached;		/* of these; their programs do not wait */
	u32 opens;
	bool opening;
	bool fenced;
	u64 session;
};

/**
 * struct machine - what the nodes of one machine share
 * @front: NULL, or the copy or client of a pool's volume that the program uses
 * @news: those of the device, when the nodes were last woken
 * @roster: the last one of the root
 * @ticket: the view with which a client starts
 * @leaving, @removed: the tool has begun to remove the machine; it has removed this client
 * @fenced: the tool has fenced it
 * @unfenced: it is removed, and the shards have no fence for it yet
 * @open: the last one of the root
 * @claiming: its claims have begun; @late: the right had ended by then
 * @sleeps: the open does not go on by itself when it has got the root
 * @status: of the last open; @errors: how many requests have failed
 * @refused: a write of this open has ended with -EIO
 */
struct machine {
	struct node *front;
	struct raftblk_device dev;
	struct raftblk_writeback cache;
	u32 news;
	struct raftblk_roster roster;
	struct raftblk_disk_view ticket;
	bool leaving, removed, fenced, unfenced;
	struct raftblk_open open;
	bool claiming, late, sleeps, refused;
	int status;
	u32 errors;
};

/* The roots come first: members, then clients.  Each shard has its copies, then its clients. */
extern struct node node[SIM_GROUPS * SIM_PEERS];
extern struct machine machine[SIM_MACHINES];

#define machine_of(n)		(&machine[(n)->slot])
#define root_of(n)		(&node[(n)->slot])
#define member_at(g, slot)	(&node[(g) * SIM_PEERS + (slot)])
/* The node to which the device of a machine gives its requests for a group. */
#define initiator_at(g, slot)	member_at(g, (slot) + ((g) ? SIM_MACHINES : 0))
/* The node at which the program of a machine opens its device. */
#define front_of(n)		(machine_of(n)->front ?: &node[(n)->slot])

#define node_in_shard(n)	((n)->group && sim.set.shards)
#define node_in_pool(n)		((n)->group && sim.set.volumes)
#define ini_of(n)		((n)->is_client ? &(n)->client.ini : &(n)->rep.ini)
#define node_is_legacy(n)	(!(n)->is_client && !(n)->rep.writers.stored)
#define for_each_group(g)	for (u32 g = 0; g <= BORROWERS; g++)
#define for_each_shard(g)	for (u32 g = 1; g <= sim.set.shards; g++)
#define for_each_borrower(g)	for (u32 g = 1; g <= BORROWERS; g++)
#define for_each_peer(m, g)	for (struct node *m = member_at(g, 0); m < member_at((g) + 1, 0); m++)
#define for_each_member(n, g) \
	for ((n) = member_at(g, 0); (n) < member_at(g, sim.set.nodes); (n)++)
#define for_each_node(n)	for_each_member(n, 0)
#define for_each_machine(n)	for ((n) = node; (n) < node + sim.set.nodes + sim.set.clients; (n)++)
#define for_all_nodes(n)	for ((n) = node; (n) < member_at(BORROWERS + 1, 0); (n)++)
/* @n and, if that is a root, all other nodes of its machine. */
#define for_each_with(w, n) \
	for (struct node *w = (n); w < ((n)->group ? (n) + 1 : member_at(BORROWERS + 1, 0)); \
	     w += SIM_MACHINES)

static inline bool node_is_at_work(const struct node *n)
{
	return n && n->up && !n->paused && !n->stopping;
}

/* A group that is a device which users write to. */
static inline u32 some_volume(void)
{
	return sim.set.volumes ? rnd_range(1, sim.set.volumes) : 0;
}

/* The machines with data come first. */
static inline u32 data_machines(void)
{
	return sim.set.nodes - sim.set.witness - sim.set.spare_witness;
}

static inline bool machine_is_witness(const struct node *n)
{
	return n->slot >= data_machines() && n->slot < sim.set.nodes;
}

/* A witness votes and has no data area.  In the root of a pool, its machine is a full member. */
static inline bool node_is_witness(const struct node *n)
{
	return machine_is_witness(n) && (n->group || !sim.set.volumes);
}

void machines_make(void);
/* The member that @n would be on its present disk. */
struct raftblk_member node_describe(const struct node *n, u32 id);
void node_format(struct node *n, u32 id, const struct raftblk_config *config, u64 sectors);
/* Add features to the superblocks of a disk that was just formatted. */
void node_format_features(struct node *n, u64 features);
/* A root takes its machine with it when it starts, stops, loses its power or pauses. */
void node_boot(struct node *n);
int node_ckpt_read(struct node *n, u32 slot, struct raftblk_ckpt *c);
void node_wipe(struct node *n);
void node_incarnation(const struct node *n, u8 *to);
void node_power_cut(struct node *n);
void node_stop(struct node *n);
void node_is_down(struct node *n);
struct disk_op *io_new(struct node *n, enum disk_kind kind, u32 bytes,
		       void (*done)(struct disk_op *op));
void io_end(struct disk_op *op);
void node_pause(struct node *n);
void node_stall(struct node *n);	/* pause only this one */
void node_resume(struct node *n);
void node_drift(struct node *n);
u64 node_now(const struct node *n);
void node_run(struct node *n);
void node_run_at(struct node *n, u64 now);
void node_receive(struct node *n, u32 from, const u8 *bytes, u32 len);
void node_tell_left(const struct node *n, u32 from);
/* @id: of a member or a client */
struct node *node_in(u32 group, u32 id);
#define node_by_id(id)	node_in(0, id)
/* The clients of a shard know its members by their machines. */
u32 node_id_for(const struct node *n, const struct node *peer);
struct node *node_reached(const struct node *from, u32 id);
u64 node_machine(const struct node *n);

/* ---- device.c: what the nodes of a machine with shards tell each other ---- */

/* How long a thread takes to wake up. */
u64 device_delay(void);
/* Let the device and this node act on what the other has done.  Return true if they did. */
bool device_serve(struct node *n);
/* Pass on what is new in the root's roster, and in the device. */
void device_spread(struct node *root);
/* Where on the device is this sector of a group? */
u64 device_sector(u32 group, u64 sector);

/* ---- move.c: a device moves from a pool's copy to its machine's client ---- */

/* Move the device soon, if @n has one and asks for that. */
void move_watch(struct node *n);
/* As tend: free or restart @copy only when its device has moved. */
bool move_is_awaited(const struct node *copy);
void move_boot(struct node *n);
/* A writer and a reader must get no error, whatever happens to their machine's copy. */
void move_try(struct node *n);
/* In request.c and tool.c */
void requests_move(struct node *from, struct node *to);
void requests_leave_disk(struct node *copy);
/* Return false if no machine can take the copy. */
bool tool_replace(struct node *old);

/* ---- chunk.c: version map and chunks ---- */

void chunk_read(struct node *n, const struct raftblk_chunk_io *io);
void chunk_write(struct node *n, const struct raftblk_chunk_io *io);
void vmap_write(struct node *n, u32 block);
void chunk_serve(struct node *n, const struct raftblk_chunk_io *io);
void chunk_hash(struct node *n, const struct raftblk_chunk_io *io);
void chunk_dropped(struct node *n, const struct raftblk_msg *m);
void repair_look(struct node *n, const struct raftblk_chunk_io *io);
void repair_write(struct node *n, const struct raftblk_chunk_io *io);

/* ---- once.c: large writes once, and where the sectors of the volume are ---- */

struct raftblk_run node_find(const struct node *n, u64 sector, u32 nsect);
bool node_data_is_bad(const struct node *n, u64 sector, u32 nsect);
/* Like disk_add(), for sectors of the volume, and for a payload that is in slots. */
void disk_add_data(struct disk_op *op, u64 sector, u32 nsect, u32 offset);
void disk_add_slots(struct disk_op *op, const struct raftblk_entry *e, u32 offset);

static inline const u8 *node_data(const struct node *n, u64 sector)
{
	return n->disk.data + node_find(n, sector, 1).sector * SECTOR;
}

void once_setup(struct setup *s);
/* How many sectors a disk needs for the map and the spare slots, at most. */
u64 once_room(void);
void once_format(struct node *n);
void once_boot(struct node *n, const struct raftblk_ckpt *ckpt);
void once_booted(struct node *n);
void once_places_write(struct node *n, const struct raftblk_action *a);
void once_ckpt_landed(const struct node *n);
void once_check_write(const struct disk_op *op);
void once_record_written(struct node *n, const struct raftblk_log_write *w);
u64 once_payload_of(struct node *n, u64 pos);
bool once_may_damage(struct node *n, u64 sector);
void once_check(struct node *n);
void once_stream(const struct node *n, u64 *sector, u32 *nsect);
void once_delay_read(struct disk_op *op);

/* ---- speed.c: what members conclude from the times of their disks ---- */

void speed_setup(struct setup *s);
void speed_start(void);
/* Count what @n does because of them. */
void speed_count(const struct node *n, const struct raftblk_action *a);

/* ---- adopt.c: disks that have data when they become members ---- */

void adopt_start(void);
/* Change the superblock and the first checkpoint of a disk that is being formatted, and fill it. */
void adopt_format(struct node *n, struct raftblk_ckpt *c);

/* ---- backup.c: chains of backups ---- */

void backup_start(void);

/* Return false if @c is not the question of a backup. */
bool backup_answered(const struct raftblk_change *c);

/* The simulator has changed data behind a member's back, so no machine may rely on its notes. */
void backup_forget(void);

/* ---- history.c: the history, and lists of blocks ---- */

void history_write(struct node *n, struct raftblk_history_run run);
void history_read(struct node *n, struct raftblk_history_run run);
void history_boot(struct node *n);
void history_check_list(const struct node *n, const struct raftblk_msg *m);

/* ---- scrub.c: metadata that goes bad while the member runs ---- */

void scrub_read(struct node *n, u64 sector, u32 blocks);
void scrub_write(struct node *n, u64 sector);
void scrub_supers(struct node *n);
void scrub_check_action(const struct node *n, const struct raftblk_action *a);

/* ---- user.c: what uses the device.  Sectors are those of the device, and @n is a root ---- */

void user_init(void);
void user_start(struct node *n);
/* The program, which is idle, uses @front from now on. */
void user_attach(struct node *front);
void user_node_down(struct node *n);
void user_favour(struct node *n);
void user_open(struct node *n);
void user_claim(struct node *n);
void user_close(struct node *n);
void user_opened(struct node *n, struct raftblk_open *open);
void user_hears_device(struct node *n);
/* @via: the node that has got the request, or is fenced */
void user_fenced(struct node *via);
void user_looks_in(struct node *n);
/* Fill the queue of the program on this machine. */
void user_burst(struct node *n);

/* ---- request.c: reads and writes ---- */

void user_write(struct node *n, u8 op, u64 sector, u32 nsect);
void user_read(struct node *n, u64 sector, u32 nsect);
void user_flush(struct node *n);
/* Read or write the first and last blocks of each stripe; all of a plain volume is one. */
void user_touch_all(struct node *n, u8 op);
void user_done(struct node *via, struct raftblk_req *req);
u8 *user_read_buf(struct raftblk_req *req);
void requests_gone(struct node *front);
/* Another member answers the read number @ctx of @via, which may be NULL, with an error. */
void request_refused(struct node *via, u64 ctx);
void requests_check_time(const struct node *n);

/* ---- cache.c: what cache=writeback promises ---- */

/* For each group: 0, or the last write that has completed in a machine's cache. */
struct cached {
	u64 id[SIM_GROUPS];
};

void cache_start(void);
void cache_open(const struct node *n, bool on);
bool cache_close(const struct node *n);
void cache_publish(struct node *n);
/* The cache has seen this write, and may have taken it. */
void cache_write(const struct node *via, u64 id, const struct raftblk_writeback_item *item);
void cache_commit(u32 group, u64 id);
/* Does the volume have a cache, and is shared only now and then, as for a migration? */
bool cache_takes_turns(void);
struct cached cache_content(const struct node *n);
void cache_flushed(const struct node *n, const struct cached *content);

/* ---- ask.c: changes of the volume, and their answers ---- */

void ask_change(struct node *at, struct raftblk_change c);
/* The answer goes to tool_answered(). */
void ask_for_tool(struct node *at, struct raftblk_change c, struct node *joiner);
/* The answer goes to snapshot_answered(). */
void ask_for_snapshot(struct node *at, struct raftblk_change c);
struct raftblk_change ask_to_join(const struct node *joiner, u32 replaces, bool learner);
void ask_join(struct node *at, struct node *joiner, u32 replaces, bool learner);
/* @former: the one who asks has left the volume. */
void ask_keys(struct node *at, const struct raftblk_change *c, bool former);
void ask_answered(struct node *n, struct raftblk_change *c);
void asks_gone(struct node *n);

#define CHANGE(what, ...)	((struct raftblk_change){ .kind = RAFTBLK_CHANGE_##what, __VA_ARGS__ })
#define ask_transfer(at, id)	ask_change(at, CHANGE(TRANSFER, .to = (id)))
#define ask_remove(at, id)	ask_change(at, CHANGE(REMOVE, .to = (id)))
#define ask_set(at, id, voter) \
	ask_change(at, CHANGE(SET, .to = (id), .role = (voter) ? RAFTBLK_SET_VOTER : RAFTBLK_SET_LEARNER))

/* ---- tool.c: an administrator who waits for each answer ---- */

/* Let time pass until @cond holds. */
#define AWAIT(cond, what) do { \
	u64 since_ = sim.now; \
	while (!(cond)) \
		tool_step(since_, what); \
} while (0)

void tool_step(u64 since, const char *what);
void tool_create(void);
/* Make one change after the other, until the faults end. */
void tool_run(void);
/* The same, but only give @group the copies that it lacks.  @taken: slots of the founders */
void tool_fill(u32 group, u32 taken);
void tool_share(bool shared);
void tool_cache_on(void);
void tool_add_client(struct node *n);
/* Let @n join its group.  @replaces: 0, or the id of a member */
void tool_join(struct node *n, u32 replaces);
void tool_remove(struct node *n);
/* The same for a client, in two steps; the tool fences first. */
void tool_remove_unfenced(struct node *n);
void tool_fence_removed(struct node *n);
void tool_transfer(const struct node *to);
/* Fence @n in its group, or lift that.  Return 0, or -ETXTBSY with @if_idle. */
int tool_fence(const struct node *n, bool if_idle);
void tool_unfence(const struct node *n);
void tool_answered(struct node *n, const struct raftblk_change *c);

/* A program that does what it is told, and waits for the end. */
void user_await(struct node *n);
int user_open_now(struct node *n);
/* Open, and try again while the right of another machine may be about to end. */
void user_insist(struct node *n);

/* ---- shards.c: faults that hit a part of a machine; shards_ambush.c ---- */

void shards_start(void);
/* How long an opener takes from the root's answer to its claims. */
u64 shards_claim_delay(struct node *n);
void shards_ambush(void);

/* ---- pool.c: the volumes of a pool ---- */

/* The program of @n, which is idle, goes on with the device of @group. */
void pool_attach(struct node *n, u32 group);
void pool_started(const struct node *n);
/* Do all members of its volume know that the machine of @via is removed? */
bool pool_shuts_out(const struct node *via);
/* Has a member of @group started since then?  Its root may have forgotten a removal. */
bool pool_has_started(u32 group, u64 since);
bool pool_is_whole(u32 group);
/* Can @group go on without any one of its copies? */
bool pool_spares_copy(u32 group);
/* For the end phase: all programs use @group; quiet and fences of that group are tried. */
void pool_attach_all(u32 group);
void pool_try(u32 group);

/* ---- witness.c: a pool's volume with a witness ---- */

/* The witness loses its log while it votes.  What it has acknowledged before still counts. */
void witness_wipe(struct node *n);
bool witness_had(u32 group, u32 id, u64 index, u64 term);
/* Has the leader's volume ceased to rely on one copy, if it has another? */
bool witness_is_together(const struct node *leader);
/* The leader has just proposed that it is no longer alone. */
void witness_check_return(const struct node *leader);
void witness_sent(struct node *from, const struct node *to, const struct raftblk_msg *m);
/* Run a directed test in the end phase. */
void witness_try(u32 group);

/* ---- image.c: copies of a member's disk ---- */

/**
 * struct image - the disk of a member at one moment
 * @of: that member, with the @id and the number of @disks that it had
 * @machine: the node id of its root
 * @counts: it is a snapshot, see raftblk_snapshot_counts()
 * @disk: has only data and bad
 */
struct image {
	struct image *next;
	struct node *of;
	u32 id, disks, machine;
	u64 told_size;
	bool counts;
	struct disk disk;
};

/**
 * struct shot - the snapshot of one volume
 * @committed: how many entries were when the command began
 * @end, @config: the leader's first answer, and its configuration then; zeros until then
 * @paused: the life in which each member has paused for it, or 0
 * @made: the command has found that its pauses overlap
 */
struct shot {
	u32 group;
	u64 nonce;
	u64 committed;
	struct raftblk_point end;
	struct raftblk_config config;
	struct image *images;
	u32 paused[SIM_NODES];
	bool made;
};

struct image *image_take(struct node *n);
/* Set im->counts.  If it does, it must have the volume as of the end of @shot. */
void image_judge(struct image *im, const struct shot *shot);
/* Write a founder's disk, as make_founder() does. */
void image_found(struct image *im, const u32 *machine, u32 nr);

/* ---- snapshot.c: commands that take snapshots; pause.c: what a pause promises ---- */

void snapshots_setup(struct setup *s);
void snapshots_run(void);
/* Return false if too few snapshots have counted. */
bool snapshots_print(const struct counters *sum);
struct shot *snapshot_find(u32 group, u64 nonce);
void snapshot_answered(struct node *n, const struct raftblk_change *c);

/* The worker of @n has done all that it had to do at @now. */
void pause_watch(const struct node *n, u64 now);
/* @committed: how many entries were when @c was asked for */
void pause_check_answer(const struct node *n, const struct raftblk_change *c, u64 committed);
/* In a calm run, a write has ended that began at @since. */
void pause_check_write(u64 since, int status);

/* ---- founders.c: a clone ---- */

/* Replace the volume by a clone of @shot, and use that.  Return false if no image is left. */
bool founders_run(const struct shot *shot);

/* ---- rights.c: whose writes may land, in all groups of a device ---- */

/* No write of machine @n lands any more whose open had an epoch up to @epoch. */
void rights_end(const struct node *n, u64 epoch);
bool rights_have_ended(const struct node *n, u64 epoch);
void rights_opened(const struct node *front);
/* `shared=no` has returned. */
void rights_unshared(void);
void rights_commit(u32 group, u64 index, const struct raftblk_entry *e);
void rights_check_write(const struct node *via, u64 epoch, u64 id);
void rights_check_read(const struct node *via, u64 epoch, u64 seen);

/* ---- progress.c: who reaches a majority gets on, while faults last ---- */

void progress_run(void);

/* ---- final.c: the end phase ---- */

void final_run(void);
/* Only let all agree, use @volume unless it is 0, and compare the data areas. */
void final_briefly(u32 volume);
/* Is it part of the volume? */
bool node_counts(const struct node *n);
/* Such a member leaves by itself, or is about to in a joint configuration. */
bool node_is_leaving(const struct node *n);
/* Let time pass until all members agree, and no program does anything. */
void final_converge(const char *what);
/* Does the witness @w have every entry that @n lacks? */
bool witness_can_help(const struct node *w, const struct node *n);

/* ---- faults.c: the nemesis ---- */

enum fault {
	FAULT_CRASH, FAULT_ALL_CRASH, FAULT_CLEAN_RESTART, FAULT_PARTITION, FAULT_ONEWAY,
	FAULT_PAUSE, FAULT_SLOW_DISK, FAULT_DRIFT, FAULT_TRANSFER, FAULT_OWNER, FAULT_ROT,
	FAULT_KINDS,
};

void faults_start(void);
void faults_heal(void);
void faults_rot(struct node *n);	/* one record of a member that is down, if the others can do without */
void faults_record_written(struct node *n);
void faults_catchup(struct node *n);
void faults_alone(struct node *n, u64 gone);

struct node *random_node(bool up);
struct node *random_machine(void);	/* one that is up, also a client */
struct node *random_member(u32 group);	/* one that is up */
struct node *leader_of(u32 group);
#define the_leader()	leader_of(0)
void boot_again(struct event *ev);
void fault_strike(struct event *ev);

/* ---- members.c: members join, leave and lose their vote ---- */

void members_start(void);
void roles_start(void);
void faults_joined(void);

/* ---- media.c: disks lose or change what is on them ---- */

void media_start(void);
bool faults_wiped(void);
bool faults_flipped(u32 id, u64 sector, u64 nsect);
void faults_unflip(void);
int faults_verify(struct node *n, bool repair, u32 rewrite);
void faults_wipe(struct node *n, u64 sector, u64 nsect);
void faults_boot(struct node *n);	/* a start may find a sector of the metadata unreadable */

/* ---- twin.c: two machines with the disk of one member ---- */

void twin_start(void);
bool twin_settles(void);	/* no other faults, while two machines run as the same member */

/* ---- set_back.c: older copies of disks ---- */

void set_back_start(void);
bool set_back_spares(const struct node *n);	/* @n must not lose its power now */

/* ---- blank.c: blank disks with old ids ---- */

void blank_start(void);
void blank_end(bool all);
void blank_wiped(const struct node *n);
bool blank_is_ghost(u32 id);
bool blank_had(u32 id, u64 index, u64 term);

/* ---- hang.c: disks and connections that fail silently ---- */

void hang_start(void);
void hang_disk(struct node *n);
void hang_link(struct node *from, struct node *to);

/* ---- lost.c: blocks that no member still has ---- */

bool lost_is_any(u32 group, u64 sector, u32 nsect);
bool lost_without(const struct node *n);
bool lost_here(const struct node *n, u64 sector);
u32 lost_overwrite(struct node *owner);
void lost_give_up(const struct node *n);
void lost_check_replaced(const struct node *leader, u32 id);

/* ---- alive.c: a majority is sufficient ---- */

void alive_run(void);
bool alive_serves(const bool *well, u64 until);

/* ---- verdict.c: what the verdict promises is true ---- */

/* Return false if this is not done in this seed. */
bool verdict_run(void);

/* ---- takeover.c: how long is the volume away when its owner dies ---- */

void takeover_begin(u64 from, u64 to);
void takeover_setup(struct setup *s);
void takeover_run(void);
void takeover_own(struct node *owner);
void takeover_write(struct node *n);
/* The owner has just died.  Open the device on @n and write.  Note the time under @kind. */
void takeover_time(struct node *n, u32 kind);
u64 takeover_percentile(u32 kind, u32 percent);
void takeover_print(void);

/* lagging.c */
void lagging_setup(struct setup *s);
void lagging_run(void);
/* Return false if Paxos does not keep what it promises. */
bool lagging_print(void);

/* measure.c */
void measure_setup(struct setup *s);
void measure_run(void);
/* Return false if shards cost more than they may. */
bool measure_print(void);

/* ---- lie.c: messages that cannot be true ---- */

void lie_maybe(u8 *message);

/* ---- grow.c: a volume that grows ---- */

void node_grow(struct node *n, u64 sectors);
void grow_start(void);
void grow_step(struct node *n);
void grow_init(void);
void grow_forget(u32 group);
u64 grow_size_at(u32 group, u64 index);
void grow_commit(u32 group, u64 index, const struct raftblk_entry *e);
void grow_check(const struct node *n);

/* ---- upgrade.c: features, modules without them, and sections ---- */

void upgrade_init(void);
void upgrade_forget(u32 group);
bool upgrade_has_hashes(u32 group);
void upgrade_start(void);
void upgrade_step(struct node *n);
void upgrade_ended(const struct node *n, const struct raftblk_change *c);
void upgrade_boot(struct node *n);
void upgrade_heal(void);
/* The machine of the root @n gets the new module, without a restart. */
void upgrade_install(struct node *n);
bool upgrade_admits(const struct node *a, const struct node *b);
bool upgrade_is_understood(const struct node *n, const struct raftblk_msg *m);
void upgrade_mark(struct node *n, u64 features);
void upgrade_logged(const struct node *n, const struct raftblk_entry *e);
void upgrade_commit(u32 group, u64 index, const struct raftblk_entry *e);
void upgrade_check_marked(const struct node *n, u64 features);
void upgrade_check(const struct node *n, const struct raftblk_snapshot *s);

static inline u64 node_features(const struct node *n)
{
	return root_of(n)->old ? sim.set.features : RAFTBLK_FEATURES;
}

static inline u64 group_features(u32 group, u64 features)
{
	if (group && sim.set.volumes)
		return features & RAFTBLK_POOLED_FEATURES;
	return group ? features & RAFTBLK_SHARD_FEATURES : features;
}

/* ---- keys.c: keyrings, tokens, and who knows which secret ---- */

void keys_start(void);
void keys_public(const struct node *n, u8 *key);
/* As the handshake decides on the side of @n. */
bool keys_trust(const struct node *n, const struct node *peer);
void keys_follow(struct node *n);
void keys_in_entry(const struct node *n, const struct raftblk_entry *e);
void keys_in_message(const struct node *n, const struct raftblk_msg *m);
void keys_commit(u64 index, const struct raftblk_sections *sections);
void keys_join(struct raftblk_change *c);
void keys_joined(const struct node *at, struct node *joiner, const struct raftblk_change *c);
void keys_check_end(void);

/* ---- writers.c: who may write ---- */

void writers_init(void);
void writers_rewind(u32 group, u64 index);
void writers_start(void);
void writers_commit(u32 group, u64 index, const struct raftblk_entry *e);
void writers_check(const struct node *n, const struct raftblk_writers *t, u64 index);
void writers_check_read(const struct node *n, u64 token, u64 seen);
/* Return the committed entry since which the group is shared, or 0. */
u64 writers_shared_since(u32 group);
u64 writers_unshared_since(u32 group);
/* The table of writers, by what is committed. */
const struct raftblk_writers *writers_table(u32 group);
void writers_unfence_asked(u32 group, const struct raftblk_change *c);
bool writers_unfence(struct node *at);
void writers_fail_disk(struct node *n);
void writers_mend_disks(void);

/* ---- ambush.c: faults that hit a writer in a certain order ---- */

void ambush_setup(struct setup *s);
void ambush_start(void);

/* ---- order.c: the committed log is the order of all requests ---- */

void order_init(void);
/* Return the newest entry that a request which has ended has shown. */
u64 order_floor(u32 group);
/* Return the entry of a write, or 0 if it is not committed. */
u64 order_index(u64 id);
/* Return the write whose data a sector has after entry @index, or 0 for zeros. */
u64 order_value(u32 group, u64 sector, u64 index);
void order_rewind(u32 group, u64 index);
void order_write(u32 group, u64 id);
void order_commit(u32 group, const struct raftblk_entry *e, u64 id, u64 index);
void order_write_done(u64 id, bool zeros);
/* The write takes effect within @ns or never, if the volume is shared. */
void order_write_settles(u64 id, u64 ns);
/* Return the newest write that the read has seen. */
u64 order_read_done(u32 group, u64 invoked, u64 floor, u64 sector, u32 nsect, const u8 *buf);

/* ---- service.c: a service never runs twice ---- */

bool service_is_on(void);
void service_start(void);
/* The worker of @n has done all that it had to do. */
void service_watch(struct node *n);

/* ---- lock.c: processes that compete for locks ---- */

void lock_start(void);
void lock_forget(u32 group);
/* Scripts take and release locks at the leader as fast as they can, or cease to. */
void lock_storm(bool on);
void lock_answered(struct raftblk_change *c);

/* ---- oracle.c: what clients may see ---- */

/**
 * struct sight - what a read of a sector must not miss, as of its start
 * @floor: newest start of a request that had completed
 * @value: the value that it wrote or saw there
 * @floor2: newest start among requests with any other value
 */
struct sight {
	u64 floor;
	u64 value;
	u64 floor2;
};

void oracle_init(void);
/* Return an id.  Sectors are those of the group. */
u64 oracle_write(const struct node *via, u64 session, u64 sector, u32 nsect, bool zero);
void oracle_fill(u64 id, u64 sector, u32 nsect, u8 *buf);
void oracle_write_done(u64 id, int status);
void oracle_new_owner(u32 group, u64 session);
void oracle_read_begin(u32 group, u64 sector, u32 nsect, struct sight *sight);
void oracle_read_done(u32 group, u64 invoked, u64 sector, u32 nsect, const struct sight *sight,
		      const u8 *buf);
bool oracle_proposed(u64 id);		/* true if it was before */
void oracle_commit(u32 group, const struct raftblk_entry *e, u64 id, u64 index);
const u8 *oracle_model(u32 group);
void oracle_rewind(u32 group, u64 index);

/* ---- check.c: internal invariants ---- */

/* An internal invariant is broken; ignored with --blackbox, where only the clients' view counts. */
#define LOST(...) do { if (!sim.blackbox) sim_fail(__VA_ARGS__); } while (0)

void check_init(void);
void check_adopted(const struct raftblk_entry *e, u64 id);
/* The history of @group ends with entry @index again.  None of its nodes is up. */
void check_rewind(u32 group, u64 index, const struct raftblk_config *founders);
/* The disk of @n is going to have the committed entries up to @index. */
void check_founder(struct node *n, u64 index);
/* The tool has appended @e to the log of a founder. */
void check_appended(struct node *n, u64 index, const struct raftblk_entry *e);
void check_node(struct node *n);
void check_boot(struct node *n, const struct raftblk_recovered *found);
void check_stopped(struct node *n);
void check_down(struct node *n);
void check_send(struct node *n, const struct raftblk_msg *m);
void check_log_write(struct node *n, const struct raftblk_log_write *w, u64 sectors);
void check_log_landed(struct node *n, u64 id);
void check_vote_landed(struct node *n, const struct raftblk_vote *v);
void check_ckpt_write(struct node *n, const struct raftblk_ckpt *c);
void check_ckpt_landed(struct node *n, const struct raftblk_ckpt *c);
bool check_ckpt_begins(const struct node *n, const struct raftblk_ckpt *c);
void check_log_reset(struct node *n, u64 index, u64 term);
void shadow_grow(struct node *n, u64 want);
void check_caught_up(const struct node *n);
void check_switched(const struct node *n, u64 sector);
u64 check_committed_term(u32 group, u64 index);
const struct raftblk_entry *check_committed_entry(u32 group, u64 index);
/* The id of the write that this entry is. */
u64 check_committed_write(u32 group, u64 index);
bool check_has_left(u32 group, u32 id);
bool check_left_before(u32 group, u32 id, u64 index);
void check_apply(struct node *n, u64 index, const struct raftblk_entry *e);
void check_applied(struct node *n, u64 index, struct raftblk_run range);
u64 check_flush(struct node *n);
void check_done(struct node *n, const struct raftblk_req *req);
void check_everything(void);
u64 check_committed(u32 group);
/* The member that may commit alone, or 0, and the last committed entry that is no write. */
u32 check_alone(u32 group);
u64 check_changed(u32 group);
/* The step in which the entry was committed, or NEVER. */
u64 check_committed_when(u32 group, u64 index);
void check_vmap(const struct node *n, bool exact);
bool check_was_owner(const struct node *n, u64 token);

#endif /* SIM_H */
