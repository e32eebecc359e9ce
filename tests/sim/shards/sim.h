/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The simulator of a volume with shards and clients.  See "Shards and clients" in
 * Documentation/internals/testing.md.
 *
 * The one in the folder above tries a single group against all faults of disks and networks.  This
 * one has simple disks, and tries what lies between the groups.
 */
#ifndef SHARDS_SIM_H
#define SHARDS_SIM_H

#include <stdio.h>
#include <stdlib.h>

#include "../../../kernel/core/device/device.h"
#include "../../shell/shell.h"
#include "../rng.h"

#define MEMBERS		4		/* machines with disks, at most */
#define MACHINES	(MEMBERS + 2)	/* the others are clients */
#define SHARDS		12
#define STRIPE		RAFTBLK_STRIPE_SECTORS
#define GROUP_SECTORS	(3 * STRIPE)	/* what a group can grow to */
#define RING_SECTORS	512
#define LOG_ENTRIES	64
#define EXTENT_SECTORS	64
#define PEERS		(2 * MACHINES)	/* workers of one group */
#define ELECTION	RAFT_ELECTION_NS
#define REST_NS		(14 * ELECTION)	/* enough for the shards to go quiet */

struct machine;
struct worker;

/* ---- event.c ---- */

/**
 * struct event - something that happens at the time @at
 * @worker: NULL, or who has to be running for it.  It is dropped when that life has ended
 * @data: what it is about
 */
struct event {
	struct list_head link;
	u64 at, seq;
	void (*fire)(struct worker *w, void *data);
	struct worker *worker;
	u32 life;
	u8 data[] __attribute__((aligned(8)));
};

/* Return room for @bytes of data, which @fire will get. */
void *event_post(u64 delay, void (*fire)(struct worker *w, void *data), struct worker *w,
		 u32 bytes);
/* Let the event that fires now wait in @list, until events_resume(). */
void event_hold(struct list_head *list);
void events_resume(struct list_head *list);
void events_drop(struct list_head *list);
void events_reset(void);
void event_step(void);
void pass(u64 ns);

/* Let time pass until @cond holds.  That has to be soon after the faults have ended. */
#define AWAIT(cond, what) do { \
	u64 since_ = sim.now; \
	while (!(cond)) { \
		if (sim.now > max(since_, sim.heal_at) + 90 * ELECTION) \
			fail("%s does not end", what); \
		event_step(); \
	} \
} while (0)

/* ---- disk.c ---- */

/**
 * struct disk - that of one member.  An operation takes effect when it ends, and is durable
 * @data: a sector has nothing but the number of the write that it is from
 */
struct disk {
	bool exists;
	struct raftblk_super super;
	struct raftblk_vote vote;
	struct raftblk_ckpt ckpt;
	u8 map[2][RAFTBLK_META_BYTES];
	u8 ring[RING_SECTORS][512];
	u32 data[GROUP_SECTORS];
};

void disk_format(struct worker *w, u32 id, const struct raftblk_config *config, u64 sectors);
void disk_load(struct worker *w, const struct raftblk_replica_params *params, u64 life);
void disk_begin(struct worker *w, const struct raftblk_action *a);

/* ---- worker.c ---- */

/**
 * struct end - one side of a connection
 * @conn: its number; 0: there is none
 * @id: by which the replica knows the other side
 */
struct end {
	u32 conn;
	u32 id;
};

/**
 * struct worker - a replica and its thread: a root, a copy of a shard, or the client of a shard
 * @group: 0 for the root, or the shard
 * @slot: its place among the PEERS of the group
 * @stalled: it does not run, and its events wait in @inbox
 * @refused: by the slot of a copy: outside.searches when that machine had none, and until when it
 *	is not dialled
 * @seen: what connections depend on, when they were last looked at
 */
struct worker {
	struct machine *machine;
	u32 group, slot;
	u32 life;
	bool up, stalled;
	struct list_head inbox;
	struct list_head payloads;
	u64 tick_at, seen;
	struct end end[PEERS][2];
	struct {
		u64 searches, until;
	} refused[MEMBERS];
	struct raftblk_replica rep;
	struct raftblk_entry entries[LOG_ENTRIES];
	struct raftblk_vmap vmap;
	u64 version[2][GROUP_SECTORS / EXTENT_SECTORS];
	struct raftblk_vmap_block map_block[2];
	struct disk disk;
};

void worker_start(struct worker *w);
void worker_kill(struct worker *w);
void worker_stall(struct worker *w, u64 ns);
/* Do all that the replica wants done.  Each event of a worker ends with this. */
void worker_run(struct worker *w);
/* How long a thread takes to wake up. */
u64 worker_delay(void);
const char *worker_name(const struct worker *w);

/* ---- machine.c ---- */

/**
 * struct machine - a member of the root, or a client
 * @id: its node id in the root; 0: it is a client that was not added
 * @worker: the root, and then the clients of the shards
 * @copy: by shard
 * @roster: the last one of the root
 * @ticket: the view with which a client starts
 * @news: those of the device, when the workers were last woken
 */
struct machine {
	u32 nr, id;
	bool up;
	struct worker worker[1 + SHARDS];
	struct worker copy[1 + SHARDS];
	struct raftblk_device dev;
	struct raftblk_roster roster;
	struct raftblk_disk_view ticket;
	u32 news;
};

extern struct machine machine[MACHINES];

#define for_each_machine(m)	for (struct machine *m = machine; m < machine + MACHINES; m++)
#define for_each_group(g)	for (u32 g = 0; g <= sim.shards; g++)
#define for_each_shard(g)	for (u32 g = 1; g <= sim.shards; g++)

static inline bool machine_is_client(const struct machine *m)
{
	return m->nr >= MEMBERS;
}

/* The machine's member of @group.  It may have no disk. */
static inline struct worker *machine_member(struct machine *m, u32 group)
{
	return group ? &m->copy[group] : &m->worker[0];
}

/* The node id under which the machine writes in @group. */
static inline u32 machine_writer(const struct machine *m, u32 group)
{
	return group && !machine_is_client(m) ? RAFTBLK_MACHINE_IDS + m->id : m->id;
}

static inline void machine_key(const struct machine *m, u8 *key)
{
	memset(key, 1 + m->nr, RAFTBLK_KEY_LEN);
}

void machines_make(void);
void machines_free(void);
void machine_boot(struct machine *m);
void machine_crash(struct machine *m);
/* Pass on what is new in the root's roster, and in the device. */
void machine_spread(struct machine *m);
struct machine *machine_any(void);
/* The member that the machine would be on a new disk. */
struct raftblk_member machine_describe(const struct machine *m, u32 group, u32 id);

/* ---- net.c ---- */

void net_reset(void);
/* Soon make the connections that are missing, and close those that are no longer allowed. */
void net_look(void);
bool net_reaches(const struct worker *w, u32 id, u32 role);
u32 net_ready(const struct worker *w);
void net_send(struct worker *w, const struct raftblk_msg *m);
/* Close the connections of @w, or some.  The other sides may never hear of it. */
void net_close(struct worker *w, u32 permille, bool silently);
/* Nothing gets through between @a and @b in @groups, a set of bits. */
void net_cut(const struct machine *a, const struct machine *b, u32 groups);
void net_heal(void);

/* ---- user.c ---- */

void users_reset(void);
void users_start(void);
void user_gone(struct machine *m);
void user_opened(struct machine *m, const struct raftblk_open *open);
void user_hears_device(struct machine *m);
void user_done(struct worker *w, struct raftblk_req *req);
void user_fenced(const struct worker *w);

/* For when the users do not act by themselves.  These two only begin something. */
void user_request(struct machine *m, u8 op, u64 sector);
void user_claim(struct machine *m);
/* The others wait for the end. */
void user_await(struct machine *m);
int user_open(struct machine *m);
/* Open, and try again while the right of another machine may be about to end. */
void user_insist(struct machine *m);
/* Only the first step of an open.  Return true if user_claim() may go on. */
bool user_open_root(struct machine *m);
void user_touch_all(struct machine *m, u8 op);
void user_close(struct machine *m);

/* ---- tool.c ---- */

void tool_create(void);
/* Make one change of the volume, as the tool would. */
void tool_act(void);
void tool_share(bool shared);
void tool_add_client(struct machine *m);
void tool_remove(struct machine *m);
void tool_transfer(const struct worker *to);
void tool_unfence_all(void);
void tool_answered(struct worker *w, const struct raftblk_change *c);

/* ---- faults.c, ambush.c ---- */

void faults_start(void);
void ambush(void);

/* ---- oracle.c ---- */

/**
 * struct sight - what a read may return
 * @clock: how many writes had landed when it began
 * @value: what its sectors had then
 */
struct sight {
	u32 clock;
	u32 value[8];
};

void oracle_reset(void);
/* Look at what the member has newly committed. */
void oracle_follow(struct worker *w);
/* The table of writers, and the index, by what is committed in the root. */
const struct raftblk_writers *oracle_root(void);
u64 oracle_root_index(void);
/* No write of @m lands any more whose open had an epoch up to @epoch. */
void oracle_void(const struct machine *m, u64 epoch);
/* That holds for all whose right has ended when the root ceased to be shared. */
void oracle_unshared(void);
bool oracle_is_void(const struct machine *m, u64 epoch);
/* Fill @p for a new write to the device at @sector, and return its number. */
u32 oracle_write(const struct machine *m, u64 epoch, u64 sector, struct raftblk_payload *p);
void oracle_written(u32 id);
void oracle_read(u64 sector, u32 nsect, struct sight *s);
void oracle_was_read(const struct machine *m, u64 epoch, u64 sector, u32 nsect,
		     const struct sight *s, const u8 *data);

/* ---- measure.c ---- */

bool measure(void);

/* ---- main.c ---- */

#define COUNTERS(c) \
	c(opens) c(opens_failed) c(claims_failed) c(confirms_failed) c(writes) c(reads) c(fenced) \
	c(fenced_by_shard) c(timeouts) c(crashes) c(cuts) c(stalls) c(resets) c(rests) \
	c(quiet_leaders_lost) c(shares) c(unshares) c(fences) c(clients_removed) c(moves) \
	c(members_removed) c(members_added) c(resizes) c(boundaries) \
	c(ambushes) c(yields) c(shard_frames) c(events)

#define COUNTER_FIELD(name)	u64 name;
#define COUNT(name)		(sim.count.name++)

/**
 * struct sim - one run
 * @shards: 0 for a plain volume
 * @members, @clients: how many machines there are of each kind
 * @steady: no thread and no disk is ever late
 * @lax: members leave the connections of a removed client open, until @heal_at
 * @heal_at: when faults and users end
 * @rest_until: users and tool do nothing until then, so that the shards go quiet
 * @may_share, @shares: the tool has begun to share the volume and not undone it, and how often
 * @leaving, @removed: the tool has begun to remove this machine; it has removed this client
 */
struct sim {
	u64 seed, now;
	bool trace;
	u32 shards, copies, members, clients;
	bool steady, lax;
	struct raftblk_replica_params params;
	u64 heal_at, rest_until;
	bool may_share;
	u32 shares;
	bool leaving[MACHINES], removed[MACHINES];
	struct {
		COUNTERS(COUNTER_FIELD)
	} count;
};

extern struct sim sim;

/* Begin a run with the usual parameters.  The caller may change them before tool_create(). */
void sim_begin(u64 seed);
__attribute__((noreturn, format(printf, 1, 2))) void fail(const char *format, ...);
__attribute__((format(printf, 1, 2))) void say(const char *format, ...);

#define trace(...)	(sim.trace ? say(__VA_ARGS__) : (void)0)

#endif /* SHARDS_SIM_H */
