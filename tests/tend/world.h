/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A pool in virtual time.  The decisions are those of userspace/pool.  All that does I/O is a
 * model: the network, LVM, the root's device, and each volume's group.  Times are in ms.
 */
#ifndef TEND_WORLD_H
#define TEND_WORLD_H

#include <stdio.h>
#include <string.h>

#include "../../userspace/pool/chores.h"
#include "../../userspace/pool/orders.h"
#include "../sim/rng.h"

#define MACHINES	7
#define NODES		(MACHINES + 1)	/* the last one is the client */
#define CREATES		10		/* volumes that a seed tries to create */
#define VOLUMES		16		/* with its clones */
#define SNAPSHOTS	48		/* that it tries to take */
#define TOGETHER	3		/* in one command */
#define SLOTS		40		/* more records than it can fill, beside snapshots */
#define SECOND		1000ULL
#define CREATE_MS	(90 * SECOND)
#define GIB		(1ULL << 30)

/**
 * struct copy - a logical volume
 * @member: the id in its superblock, or 0
 * @spoilt: it will never work again
 * @unusable: but a new copy on its machine would, and a start says so
 * @outlived: while it was down, its group has committed a join that replaces it
 * @old: it is from an older image of its machine's disk, and was the only voter then
 * @unstarted: it was made from a snapshot, and has never run
 * @index, @writes: the last entry of the group and the last completed write that it has
 * @ready_at: when it will have caught up; 0 while no leader reaches it
 * @led_at: when it last had a leader
 * @deposed_until, @view, @view_next_id: until then it believes that it still leads these members
 */
struct copy {
	bool exists;
	bool spoilt;
	bool unusable;
	bool outlived;
	bool old;
	bool unstarted;
	enum copy_state state;
	u32 member;
	u64 room;
	u64 index;
	u64 writes;
	u64 ready_at;
	u64 led_at;
	u64 deposed_until;
	struct sight_group view;
	u32 view_next_id;
};

/* @listed: in the machine's file of attached volumes.  @open: a program writes to it */
struct device {
	bool listed;
	bool up;
	bool open;
};

/**
 * struct image - a thin snapshot of a copy, or a draft
 * @whole: the draft has the identity of its clone
 * @counts: the catalog has said that this machine has the snapshot
 * @member, @room, @index, @writes: as in struct copy
 */
struct image {
	bool exists;
	bool whole;
	bool counts;
	u32 member;
	u64 room;
	u64 index;
	u64 writes;
};

/**
 * struct pause - what a leader knows about its pause
 * @until: 0 unless it is on
 * @done: a bit for each machine that no longer needs it, and bit 0 for the command
 * @ended: the nonce of the last one
 */
struct pause {
	u64 nonce;
	u64 until;
	u32 takers;
	u32 done;
	u64 ended;
};

/**
 * struct snapshot - the truth about one UUID
 * @volume, @rank: what its first record named, and how many snapshots had a record by then
 * @series: the same for all of one series, or 0
 * @good, @deleted, @orphan: as in struct volume
 * @doomed: a command has asked to delete this very one
 * @told: its command has reported success
 * @index: of the last entry when the leader answered.  The fields after it are of that moment
 * @next_write: the first write that it must not have, or 0
 */
struct snapshot {
	u32 nr;
	u8 uuid[16];
	u64 moment;
	struct volume *volume;
	u32 rank;
	u32 series;
	bool good;
	bool deleted;
	bool orphan;
	bool doomed;
	bool told;

	bool paused;
	u64 index;
	u64 writes;
	u64 next_write;
	u64 size;
	struct sight_group group;
	u32 next_id;
};

/**
 * struct volume - the truth about one UUID
 * @recorded: it has had a record
 * @was_ready, @deleted: its record has said so.  The record of its @heir also deletes it
 * @doomed: a command has asked to delete it
 * @orphan: its record was destroyed
 * @most_voters: that its group has ever had
 * @shared: another machine has asked to join
 * @writes: its last write.  Writes are numbered through all volumes, so this names its content
 * @fenced: a bit for each node
 * @from, @replaces, @before: what the command for a clone or a rollback has meant
 * @founders, @made, @begun: a bit for each founder of a clone; if it has had its copy; if that ran
 */
struct volume {
	u32 nr;
	u8 uuid[16];
	u32 name;
	u32 copies;
	bool recorded;
	bool doomed;
	bool was_ready;
	bool deleted;
	bool orphan;
	bool shared;
	u32 most_voters;
	u64 writes;
	u64 used;

	struct sight_group group;
	struct node *leader;
	u32 next_id;
	u32 fenced;
	u64 index;
	u64 size;
	u64 changed_at;
	struct pause pause;

	struct snapshot *from;
	struct snapshot *before;
	struct volume *replaces;
	struct volume *heir;
	u32 founders;
	u32 made;
	u32 begun;
};

struct process;
typedef void step_fn(struct process *p);

/**
 * struct attempt - the snapshots of one moment, for a command or for tend
 * @snap: their records, as last read
 * @at, @begun: the one whose turn it is; how many pauses were asked for
 * @failed: a bit for each that tend could not take
 * @awaited, @first_at: what the machines are to come to; when each snapshot had one that did
 * @setback: another attempt may succeed
 * @taken, @not_taken: how the command goes on
 */
struct attempt {
	u32 nr;
	struct pool_snapshot snap[TOGETHER];
	u32 at;
	u32 begun;
	u32 failed;
	enum take awaited;
	u64 first_at;
	u32 attempts;
	u32 keep;
	bool setback;
	step_fn *taken;
	step_fn *not_taken;
};

/**
 * struct process - a tend or a command.  It can be killed between any two steps
 * @step, @at: what it does next, or NULL, and when
 * @slot: the next record to write
 * @order, @then, @otherwise, @err: a change of the catalog; what follows it; why it has failed
 * @clone: the volume that it makes from a snapshot
 * @lifts: a bit for each node whose fence is its own
 * @entered: the catalog may have the rollback
 */
struct process {
	struct node *node;
	step_fn *step;
	u64 at;
	struct sight *sight;
	struct catalog *catalog;
	bool has_catalog;
	u32 slot;
	struct volume *volume;
	int (*order)(struct process *p);
	step_fn *then;
	step_fn *otherwise;
	u32 tries;
	int err;
	u64 value;
	u64 deadline;
	struct attempt attempt;

	/* of tend */
	struct chore chores[CHORES_MAX];
	u32 nr_chores;
	u32 chore;
	struct join_plan plan;
	u32 member;

	/* of a command */
	struct node *target;
	u32 nr_users;
	u32 nr_fenced;
	u32 user[POOL_USERS];
	struct volume *clone;
	struct rollback rollback;
	u32 lifts;
	bool entered;
};

/* Faults of a node that pass. */
enum ailment {
	AIL_DISK,	/* all copies stop, and LVM changes nothing */
	AIL_FULL,	/* the thin pool has no room at all */
	AIL_NEARLY_FULL,
	AIL_LVCREATE,
	AIL_LVM_SILENT,
	AILMENTS
};

/**
 * struct node - a machine or the client
 * @gone: it will never run again
 * @reaches, @knows: a bit for each node that it can talk to, and that it believes in the pool
 * @lost_at: when it last reached each node
 * @set_back: its disk is an older image, and its tend has not acted on that
 * @lock: the holder of the file lock
 * @storm_at, @fine_at: when its tend last saw a storm, and last read that a place was fine
 */
struct node {
	u32 nr;
	u32 id;
	bool in_pool;
	bool runs;
	bool gone;
	u64 boot_at;
	u32 side;
	u32 cut;
	u32 reaches;
	u32 knows;
	bool has_root;
	u64 lost_at[NODES];
	u64 ails_until[AILMENTS];
	bool has_thin;
	bool set_back;
	u64 thin_bytes;
	struct copy copy[VOLUMES];
	struct image draft[VOLUMES];
	struct image image[SNAPSHOTS];
	struct device device[VOLUMES];
	struct process *lock;
	struct process tend;
	struct process command;
	struct memory *memory;
	u64 storm_at;
	u64 fine_at[VOLUMES][MACHINES];
};

/**
 * struct world - all of one seed
 * @calm: the faults have ended
 * @takes_snapshots: its users do, and make clones and rollbacks
 * @faults: a bit for each kind that this seed has
 * @stalls, @kills, @errors: how often a step is late, is the last one, or fails; in permille
 * @heal_at: when the network is whole again
 * @holder: who has the root's exclusive right
 */
struct world {
	u64 now;
	bool calm;
	bool takes_snapshots;
	u32 faults;
	u32 stalls;
	u32 kills;
	u32 errors;
	u64 replace_after;
	u64 heal_at;
	struct node node[NODES];
	u32 nr_volumes;
	struct volume volume[VOLUMES];
	u32 nr_snapshots;
	struct snapshot snapshot[SNAPSHOTS];
	u64 writes;
	struct process *holder;
	u64 written_at;
};

extern struct world w;
extern bool tracing;

#define for_each_node(n) for (struct node *n = w.node; n < w.node + NODES; n++)
#define for_each_machine(n) for (struct node *n = w.node; n < w.node + MACHINES; n++)
#define for_each_volume(v) for (struct volume *v = w.volume; v < w.volume + w.nr_volumes; v++)
#define for_each_member(m, g) \
	for (__typeof__(&(g)->member[0]) m = (g)->member; m < (g)->member + (g)->nr; m++)

static inline struct node *node_of(u32 id)
{
	return &w.node[id - 1];
}

static inline struct volume *volume_of(const u8 *uuid)
{
	return &w.volume[uuid[0] - 1];
}

static inline char *volume_name(const struct volume *v, char name[RAFTBLK_NAME_LEN])
{
	snprintf(name, RAFTBLK_NAME_LEN, "name%u", v->name);
	return name;
}

static inline bool is_client(const struct node *n)
{
	return n->nr == MACHINES;
}

static inline bool reaches(const struct node *a, const struct node *b)
{
	return a->reaches >> b->nr & 1;
}

static inline bool ails(const struct node *n, enum ailment what)
{
	return !w.calm && w.now < n->ails_until[what];
}

/* Does an operation fail by chance? */
static inline bool mishap(void)
{
	return !w.calm && chance(w.errors);
}

/* main.c */

/* What the seeds have done.  A long run fails if one of these has never happened. */
#define COUNTERS(X) \
	X(founded) X(founded_again) X(joined) X(replaced) X(replaced_itself) X(renewed) \
	X(old_held_back) X(dropped) X(resized) \
	X(freed) X(freed_unasked) X(refused) X(given_up) X(storms) X(writes) X(deleted) X(fenced) \
	X(name_taken) X(removed) X(damaged) X(deposed_answers) X(whole_at_end) \
	X(snapshots) X(taken_together) X(waited_for_turn) X(attempts_again) X(pauses_run_out) \
	X(images_rejected) X(abandoned) X(pruned) X(images_freed) X(drafts_freed) X(drafts_kept) \
	X(founders) X(clones) X(rollbacks) X(rollbacks_of_unready) X(rollbacks_in_a_row) \
	X(rollbacks_stale) X(fences_lifted) X(followed) X(followed_past_one)
#define AS_FIELD(name) u64 name;
extern struct counters { COUNTERS(AS_FIELD) } count;

#define trace(...) do { if (tracing) trace_line(__VA_ARGS__); } while (0)
void trace_line(const char *format, ...) __attribute__((format(printf, 1, 2)));
void fail(const char *format, ...) __attribute__((format(printf, 1, 2), noreturn));
void run_for(u64 ms);

/* node.c */
void nodes_init(void);
void net_update(void);
void node_boot(struct node *n);
void node_power_off(struct node *n);
bool root_survives_without(const struct node *n);
void process_next(struct process *p, step_fn *step);
void process_sleep(struct process *p, step_fn *step, u64 ms);
void process_end(struct process *p);
void process_kill(struct process *p);
bool process_lock(struct process *p);

/* look.c */
void look(struct process *p);
void look_at_nodes(struct process *p, bool committed);

/* store.c */
extern struct catalog stored;
void store_init(void);
bool store_read(struct process *p);
/* Is a record changed that store_write() has not come to? */
bool store_is_changed(const struct process *p);
bool store_take(struct process *p);
void store_release(struct process *p);
/* Write the next changed record.  Return 1 if there was one, 0 if there was none, or -1. */
int store_write(struct process *p);
void store_damage(void);

/* change.c.  If @order refuses or cannot be stored, the process ends, or goes on @otherwise. */
void change(struct process *p, int (*order)(struct process *p), step_fn *then);
void change_or(struct process *p, int (*order)(struct process *p), step_fn *then,
	       step_fn *otherwise);

/* group.c.  A request that returns false may have been carried out. */
struct copy *member_copy(const struct volume *v, const struct sight_member *m);
const struct sight_member *copy_member(const struct volume *v, const struct node *n);
void group_found(struct volume *v, struct node *n);
void group_step(struct volume *v);
bool group_is_led(struct volume *v);
bool group_can_ask(struct volume *v, const struct node *asker);
/* Return the id that the next member will get, or 0.  A deposed leader may answer. */
u32 group_list(struct volume *v, struct node *asker, struct sight_group *g);
/* Return the new member's id, or 0.  @room: what the new copy will have */
u32 group_join(struct volume *v, struct node *n, u32 replaces, u64 room);
bool group_remove(struct volume *v, struct node *asker, u32 id);
bool group_resize(struct volume *v, struct node *asker, u64 size);
bool group_fence(struct volume *v, struct node *asker, struct node *user);
bool group_unfence(struct volume *v, struct node *asker, struct node *user);
void group_write(struct volume *v, struct node *n);

/* tend.c */
void tend_start(struct node *n, u64 after_ms);
void tend_next_chore(struct process *p);

/* work.c */
void chore_begin(struct process *p);
const struct chore *chore_of(const struct process *p);
void chore_end(struct process *p, bool ok);
/* The same for one that has read the catalog anew.  That ends the round. */
void chore_end_round(struct process *p, bool ok);
bool lvm_works(const struct node *n);

/* command.c.  They do nothing if @n cannot begin a command now. */
struct process *command_begin(struct node *n, const char *verb, struct volume *v,
			      struct node *target);
void command_create(struct node *n, u32 name);
/* The last step of 'create'.  It deletes the volume again if that cannot be made. */
void command_await_ready(struct process *p);
void command_attach(struct node *n, struct volume *v);
void command_detach(struct node *n, struct volume *v);
void command_resize(struct node *n, struct volume *v);
void command_delete(struct node *n, struct volume *v);
void command_delete_by_force(struct node *n, struct volume *v);
void command_drain(struct node *n, struct node *target, bool drained);
void command_remove(struct node *n, struct node *target);
void command_replace_after(struct node *n);

/* faults.c */
void faults_init(void);
void faults_step(void);
void users_step(void);
struct node *any_machine(void);
struct node *any_node(void);

/* oracle.c */
bool is_storm(u32 machines, u32 away, const struct catalog *c);
void oracle_watched(struct process *p);
void oracle_revised(const struct process *p);
void oracle_stored(const struct process *p, const struct record *old, const struct record *new);
void oracle_deleted(struct volume *v);
void oracle_found(const struct volume *v);
void oracle_join(const struct process *p);
void oracle_free(const struct volume *v, const struct node *n);
void oracle_attach(const struct volume *v);
void oracle_remove(const struct node *n);

/* final.c */
extern char complaint[100];
#define complain(...) (snprintf(complaint, sizeof(complaint), __VA_ARGS__), false)
void final(void);

#endif /* TEND_WORLD_H */
