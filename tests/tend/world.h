/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A pool in virtual time.  The decisions are those of userspace/pool.  All that does I/O is a
 * model: the network, LVM, the root's device, and each volume's group.  Times are in ms.
 */
#ifndef TEND_WORLD_H
#define TEND_WORLD_H

#include <string.h>

#include "../../userspace/pool/chores.h"
#include "../sim/rng.h"

#define MACHINES	7
#define NODES		(MACHINES + 1)	/* the last one is the client */
#define VOLUMES		10		/* that a seed tries to create */
#define SLOTS		40		/* more records than a seed can fill */
#define SECOND		1000ULL
#define GIB		(1ULL << 30)

/**
 * struct copy - a logical volume
 * @member: the id in its superblock, or 0
 * @spoilt: it will never work again
 * @index, @writes: how many of the group's entries and of the completed writes it has
 * @ready_at: when it will have caught up; 0 while no leader reaches it
 * @led_at: when it last had a leader
 * @deposed_until, @view, @view_next_id: until then it believes that it still leads these members
 */
struct copy {
	bool exists;
	bool spoilt;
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
 * struct volume - the truth about one UUID
 * @was_ready, @deleted: its record has said so
 * @orphan: its record was destroyed
 * @most_voters: that its group has ever had
 * @shared: another machine has asked to join
 * @fenced: a bit for each node
 */
struct volume {
	u32 nr;
	u8 uuid[16];
	u32 copies;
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
};

struct process;
typedef void step_fn(struct process *p);

/**
 * struct process - a tend or a command.  It can be killed between any two steps
 * @step, @at: what it does next, or NULL, and when
 * @slot: the next record to write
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

	/* of tend */
	struct chore chores[CHORES_MAX];
	u32 nr_chores;
	u32 chore;
	struct join_plan plan;
	u32 member;

	/* of a command */
	int (*order)(struct process *p);
	step_fn *then;
	u32 tries;
	u64 value;
	u64 deadline;
	struct node *target;
	u32 nr_users;
	u32 nr_fenced;
	u32 user[POOL_USERS];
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
	u64 thin_bytes;
	struct copy copy[VOLUMES];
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
 * @faults: a bit for each kind that this seed has
 * @stalls, @kills, @errors: how often a step is late, is the last one, or fails; in permille
 * @heal_at: when the network is whole again
 * @holder: who has the root's exclusive right
 */
struct world {
	u64 now;
	bool calm;
	u32 faults;
	u32 stalls;
	u32 kills;
	u32 errors;
	u64 replace_after;
	u64 heal_at;
	struct node node[NODES];
	u32 nr_volumes;
	struct volume volume[VOLUMES];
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
	X(founded) X(founded_again) X(joined) X(replaced) X(replaced_itself) X(dropped) X(resized) \
	X(freed) X(freed_unasked) X(refused) X(given_up) X(storms) X(writes) X(deleted) X(fenced) \
	X(name_taken) X(removed) X(damaged) X(deposed_answers) X(whole_at_end)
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
bool store_is_changed(const struct process *p);
bool store_take(struct process *p);
void store_release(struct process *p);
/* Write the next changed record.  Return 1 if there was one, 0 if there was none, or -1. */
int store_write(struct process *p);
void store_damage(void);

/* group.c.  A request that returns false may have been carried out. */
struct copy *member_copy(const struct volume *v, const struct sight_member *m);
const struct sight_member *copy_member(const struct volume *v, const struct node *n);
void group_found(struct volume *v, struct node *n);
void group_step(struct volume *v);
bool group_is_led(struct volume *v);
/* Return the id that the next member will get, or 0.  A deposed leader may answer. */
u32 group_list(struct volume *v, struct node *asker, struct sight_group *g);
/* Return the new member's id, or 0. */
u32 group_join(struct volume *v, struct node *n, u32 replaces);
bool group_remove(struct volume *v, struct node *asker, u32 id);
bool group_resize(struct volume *v, struct node *asker, u64 size);
bool group_fence(struct volume *v, struct node *asker, struct node *user);
void group_write(struct volume *v, struct node *n);

/* tend.c */
void tend_start(struct node *n, u64 after_ms);
void tend_next_chore(struct process *p);

/* work.c */
void chore_begin(struct process *p);

/* command.c.  They do nothing if @n cannot begin a command now. */
void command_create(struct node *n, u32 name);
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

/* oracle.c */
bool is_storm(u32 machines, u32 away, const struct catalog *c);
void oracle_watched(struct process *p);
void oracle_revised(const struct process *p);
void oracle_stored(const struct record *old, const struct record *new);
void oracle_found(const struct volume *v);
void oracle_join(const struct process *p);
void oracle_free(const struct volume *v, const struct node *n);
void oracle_attach(const struct volume *v);
void oracle_remove(const struct node *n);

/* final.c */
void final(void);

#endif /* TEND_WORLD_H */
