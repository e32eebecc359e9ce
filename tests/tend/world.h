/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The state of the pool simulator.  Each simulated process runs the tool's real code.  The kernel
 * module, its Raft groups, LVM, disks, files and the clock are simulated.  Times are in ms.
 */
#ifndef TEND_WORLD_H
#define TEND_WORLD_H

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <ucontext.h>

#include "../../kernel/core/msg/change.h"
#include "../../userspace/lib/error.h"
#include "../../userspace/lvm/lv.h"
#include "../../userspace/module/nl.h"
#include "../../userspace/pool/plan/sight.h"
#include "../sim/rng.h"

#define MACHINES	7
#define NODES		(MACHINES + 1)	/* the last one is the client */
#define CREATES		10		/* volumes that a seed tries to create */
#define CLONES_UNTIL	16		/* no more clones once a seed has this many volumes */
#define VOLUMES		(CLONES_UNTIL + MACHINES)
#define TAKES_UNTIL	48		/* no more snapshots once it has this many */
#define SNAPSHOTS	128
#define TOGETHER	3		/* in one command */
#define SLOTS		40		/* more records than it can fill, beside snapshots */
#define SECOND		1000ULL
#define FOR_EVER	(~0ULL)
#define GIB		(1ULL << 30)
#define VOTER		(RAFTBLK_MEMBER_OLD | RAFTBLK_MEMBER_NEW)
#define POOL		"tank"
#define POOL_UUID	"01000000-0000-0000-0000-000000000000"

/*
 * Define what the tool gets when it calls @name in another file.  The Makefile collects these names
 * for the linker's --wrap.  The original is __real_NAME.
 *
 * A seed cannot open files or start programs.  If it ends with "Bad system call", the tool has
 * called something that has no model yet.  gdb with "set follow-fork-mode child" shows what.
 */
#define REPLACE(type, name, ...) \
	__typeof__(name) __wrap_##name, __real_##name; \
	type __wrap_##name(__VA_ARGS__)

/**
 * struct replica - a thin volume: a copy, a snapshot of one, or the draft of a clone
 * @lv: what LVM knows; NULL if it does not exist
 * @volume: whose superblock it has, or is to get
 * @maker: the pid that has made the draft whole
 * @counts: the catalog has said that this machine has the snapshot
 * @headless: its superblocks were overwritten
 * @untrusted: it was in a thin pool that failed, or has the tag of a suspect
 * @minor: 0 unless the module has it
 * @member: the id in its superblock, or 0
 * @copies: the number in its superblock
 * @released: a command has let it go
 * @handed_over: its device has moved to a client since its start
 * @spoilt: it will never work again
 * @unusable: but a new copy on its machine would, and a start says so
 * @outlived: while it was down, its group has committed a join that replaces it
 * @old: it is from an older image of its machine's disk, and was the only voter then
 * @brought_back: it had been freed, and an older image has it
 * @stale: it is a new log, and its extents still have the superblock of an earlier one
 * @unstarted: it was made from a snapshot, and has never run
 * @filled, @lacks_block, @unreadable_until, @noticed_at: see blocks.c
 * @filling, @used: it is being filled from the others, and has taken so many bytes
 * @pinned: of a snapshot: the bytes that it has kept of a copy that is gone
 * @index, @writes: the last entry of the group and the last completed write that it has
 * @ready_at: when it will have caught up; 0 while no leader reaches it
 * @led_at: when it last had a leader
 * @next_id: that of its group then; it knows no member from this id on
 * @deposed_until, @view, @view_next_id: until then it believes that it still leads these members
 */
struct replica {
	struct lv *lv;
	struct volume *volume;
	int maker;
	bool counts;
	bool headless;
	bool untrusted;
	bool spoilt;
	bool unusable;
	bool outlived;
	bool old;
	bool brought_back;
	bool stale;
	bool unstarted;
	bool filled;
	bool lacks_block;
	u64 unreadable_until;
	u64 noticed_at;
	bool filling;
	u64 used;
	u64 pinned;
	enum copy_state state;
	u32 minor;
	u32 member;
	u32 copies;
	bool released;
	bool handed_over;
	u64 index;
	u64 writes;
	u64 ready_at;
	u64 led_at;
	u32 next_id;
	u64 deposed_until;
	struct sight_group view;
	u32 view_next_id;
};

/**
 * struct attachment - a volume's block device on one node
 * @listed, @line: it has a file in /etc/raftblk, with this text
 * @minor: 0 unless it is up.  It may be that of the node's copy
 * @open: a program writes to it
 */
struct attachment {
	bool listed;
	bool open;
	u32 minor;
	char line[160];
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
 * @volume: what its first record named
 * @series: the same for all of one series, or 0
 * @good, @deleted, @orphan: as in struct volume
 * @maker: the pid of its command
 * @index: of the last entry when the leader answered.  The fields after it are of that moment
 * @next_write: the first write that it must not have, or 0
 */
struct snapshot {
	u32 nr;
	u8 uuid[16];
	char name[RAFTBLK_NAME_LEN];
	u64 moment;
	struct volume *volume;
	u32 series;
	bool good;
	bool deleted;
	bool orphan;
	int maker;

	bool paused;
	bool upgraded;
	u64 index;
	u64 writes;
	u64 next_write;
	u64 size;
	struct sight_group group;
	u32 next_id;
};

/**
 * struct volume - the truth about one UUID
 * @maker: the pid of its command
 * @was_ready, @deleted: its record has said so.  The record of its @heir also deletes it
 * @orphan: its record was destroyed
 * @first_copies: how many it was made with
 * @most_voters: that its group has ever had
 * @upgraded: it has RAFTBLK_FEATURE_DEVICES
 * @shared: another machine has asked to join
 * @writes: its last write.  Writes are numbered through all volumes, so this names its content
 * @verifier, @verify_until: the leader that has begun the last comparison, and when that ends
 * @misses_verify, @verified_in_part: the next comparison leaves members out; the last one has
 * @differs, @found_differing: its copies differ; the last comparison has found that
 * @fenced_at: for each node, the entry that has fenced it, or 0
 * @alone: the member that commits without its witness, so that no other may lead; or 0
 * @from, @replaces, @before: what the command for a clone or a rollback has meant
 * @founders, @made, @begun: a bit for each founder of a clone; if it has had its copy; if that ran
 */
struct volume {
	u32 nr;
	u8 uuid[16];
	char uuid_text[37];
	char name[RAFTBLK_NAME_LEN];
	u32 copies;
	u64 log_bytes;
	u32 extent;
	int maker;
	bool was_ready;
	bool deleted;
	bool orphan;
	bool shared;
	bool upgraded;
	u32 first_copies;
	u32 block_size;
	u32 most_voters;
	u64 writes;
	u64 used;

	struct sight_group group;
	struct node *leader;
	u32 alone;
	u32 next_id;
	u64 fenced_at[NODES];
	u64 index;
	u64 size;
	u64 changed_at;
	struct node *verifier;
	u64 verify_until;
	bool misses_verify, verified_in_part;
	bool differs, found_differing;
	struct pause pause;

	struct snapshot *from;
	struct snapshot *before;
	struct volume *replaces;
	struct volume *heir;
	u32 founders;
	u32 made;
	u32 begun;
};

enum verb_kind {
	OTHER, CREATE, DELETE, DELETE_BY_FORCE, TAKE, DELETE_SNAPSHOT, GIVE_UP_SNAPSHOT, ROLL_BACK,
	SET_COPIES, MOVE, BALANCE, ASK_TO_GO,
};

/**
 * struct intent - what the user means by a command.  The oracle allows it nothing else
 * @name, @copies: of the volume
 * @from, @to: the machines that are to lose and to get a copy, or 0
 * @force: lost blocks may be given up
 * @snapshot: the one that the command names
 * @together: the volumes that get a snapshot
 */
struct intent {
	enum verb_kind kind;
	char name[RAFTBLK_NAME_LEN];
	u32 copies;
	u32 keep;
	u32 from;
	u32 to;
	bool force;
	struct snapshot *snapshot;
	struct volume *together[TOGETHER];
};

/**
 * struct process - a tend or a command.  It can be killed whenever it waits
 * @pid: 0 unless it runs
 * @at: when it goes on
 * @line: its command line
 * @awaits_event, @announced: it is in nl_event(); it has told tend that it takes a snapshot
 * @defers, @interrupted: how many of its callers put signals off; whether one has come
 * @heard: the nodes that it reached when it last had the root's exclusive right
 * @unsure: its last write to the catalog has failed, but was stored
 * @code: its exit code, once it has ended
 * @orders: how often it has changed where copies should be
 * @planned: how many moves it has announced
 * @ended: a bit for each minor number that it has taken down since it listed them
 * @saw_upgraded: a bit for each volume that it has listed as upgraded
 * @taken, @gave_up: the last snapshot that it has asked for; it has deleted that again
 * @drained, @named_undrain: the machine that it has left drained; it has printed how to undo that
 * @blamed: it has said that a machine has not done its part
 * @sight, @catalog: those of a tend, for the oracle
 */
struct process {
	int pid;
	u64 at;
	struct node *node;
	char line[160];
	struct intent intent;
	bool awaits_event;
	bool announced;
	u32 defers;
	bool interrupted;
	u32 heard;
	bool unsure;
	int code;
	u32 orders;
	u32 planned;
	u64 ended;
	u32 saw_upgraded;
	struct snapshot *taken;
	bool gave_up;
	struct node *drained;
	bool named_undrain;
	bool blamed;
	const struct sight *sight;
	const struct catalog *catalog;
	ucontext_t context;
};

/* Faults of a node that pass. */
enum ailment {
	AIL_DISK,	/* all copies stop, and LVM changes nothing */
	AIL_FULL,	/* the thin pool has no room at all */
	AIL_NEARLY_FULL,	/* see fills_metadata() */
	AIL_LVCREATE,
	AIL_LVM_SILENT,	/* it does not see the volume group, and lists nothing */
	AIL_LVM_HANGS,
	AILMENTS
};

/**
 * struct node - a machine or the client
 * @witness: its root has the tag of a witness
 * @role_unseen: neither the catalog nor LVM could tell a command whether it is one
 * @log_room: how many logs fit into the volume group of a witness
 * @gone: it will never run again
 * @reaches, @knows: a bit for each node that it can talk to, and that it believes in the pool
 * @lost_at: when it last reached each node
 * @set_back: its disk is an older image, and its tend has not acted on that
 * @thin_failed, @thin_repaired: its thin pool; the old metadata of the repair has no tag yet
 * @refuses_tags: its LVM cannot change the tags of a thin volume
 * @foreign_bytes: what others have written into its thin pool
 * @started: 'raftblk up' has run since the boot
 * @lost_minors: a bit for each minor number whose copy was lost since tend has listed them
 * @lock, @lock_text: the holder of the file lock, and what the file says
 * @storm_at, @bad_at: when its tend last saw a storm, and last read that a place was not fine
 * @fine_at, @recovered_at: when it first read that the place was fine again, and when it last read
 *	that this had lasted for replace-after
 */
struct node {
	u32 nr;
	u32 id;
	u16 port;
	bool witness;
	bool role_unseen;
	u32 log_room;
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
	bool started;
	bool large_sectors;
	bool has_thin;
	bool thin_failed;
	bool thin_repaired;
	bool set_back;
	bool refuses_tags;
	u64 thin_bytes;
	u64 foreign_bytes;
	struct replica copy[VOLUMES];
	struct replica draft[VOLUMES];
	struct replica image[SNAPSHOTS];
	struct attachment device[VOLUMES];
	u64 lost_minors;
	struct process *lock;
	int lock_text;
	struct process tend;
	struct process command;
	u64 storm_at;
	u64 fine_at[VOLUMES][MACHINES];
	u64 recovered_at[VOLUMES][MACHINES];
	u64 bad_at[VOLUMES][MACHINES];
};

/**
 * struct world - all of one seed
 * @calm: the faults have ended
 * @has_witnesses: some machines are witnesses, or will join as such
 * @takes_snapshots: its users do, and make clones and rollbacks
 * @moves_copies: its users do, change their number, and say where they should be
 * @loses_blocks: its disks cannot read a block for a while
 * @crowded, @grown_at: its thin pools are small; when a volume last took more of them
 * @old_release: the root has only the features of release 0.3
 * @upgrade_at: when that ends
 * @faults: a bit for each kind that this seed has
 * @stalls, @kills, @errors: how often a step is late, is the last one, or fails; in permille
 * @lvcreate_ms: how much longer each new logical volume takes
 * @heal_at: when the network is whole again
 * @holder: who has the root's exclusive right
 */
struct world {
	u64 now;
	bool calm;
	bool has_witnesses;
	bool takes_snapshots;
	bool moves_copies;
	bool loses_blocks;
	bool crowded;
	u64 grown_at;
	bool old_release;
	u64 upgrade_at;
	u32 faults;
	u32 stalls;
	u32 kills;
	u32 errors;
	u64 replace_after;
	u64 lvcreate_ms;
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
extern struct process *current;
extern const u8 pool_uuid[16];
extern bool tracing;
extern FILE *report;

#define for_each_node(n) for (struct node *n = w.node; n < w.node + NODES; n++)
#define for_each_machine(n) for (struct node *n = w.node; n < w.node + MACHINES; n++)
#define for_each_volume(v) for (struct volume *v = w.volume; v < w.volume + w.nr_volumes; v++)
#define for_each_member(m, g) \
	for (__typeof__(&(g)->member[0]) m = (g)->member; m < (g)->member + (g)->nr; m++)

static inline struct node *node_of(u32 id)
{
	return &w.node[id > MACHINES ? MACHINES : id - 1];
}

/* Return NULL before its first record is stored. */
static inline struct volume *volume_of(const u8 *uuid)
{
	for_each_volume(v)
		if (!memcmp(v->uuid, uuid, sizeof(v->uuid)))
			return v;
	return NULL;
}

static inline bool same_name(const struct volume *a, const struct volume *b)
{
	return !strcmp(a->name, b->name);
}

static inline bool is_tend(const struct process *p)
{
	return p == &p->node->tend;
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
	return w.now < n->ails_until[what];
}

static inline bool sectors_fit(const struct node *n, const struct volume *v)
{
	return !n->large_sectors || v->block_size == 4096;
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
	X(old_held_back) X(dropped) X(resized) X(freed) X(freed_unasked) X(refused) X(given_up) \
	X(storms) X(writes) X(deleted) X(fenced) X(name_taken) X(removed) X(damaged) \
	X(deposed_answers) X(told_by_leader) X(whole_at_end) X(interrupted) X(advised) \
	X(made_while_away) X(made_again) X(more_copies) X(fewer_copies) X(moved) X(taken_back) \
	X(balanced) X(attached_while_leaving) X(upgraded) X(handed_over) X(fewer_undone) \
	X(disks_replaced) X(lvm_killed) X(lvm_hung) X(resumed) X(repairs_noted) \
	X(snapshots) X(taken_together) X(waited_for_turn) X(attempts_again) X(pauses_run_out) \
	X(images_rejected) X(abandoned) X(pruned) X(images_freed) X(drafts_freed) X(drafts_kept) \
	X(founders) X(clones) X(rollbacks) X(rollbacks_of_unready) X(rollbacks_in_a_row) \
	X(rollbacks_stale) X(fences_lifted) X(followed) X(followed_past_one) \
	X(blocks_missed) X(blocks_returned) X(moves_kept) X(removals_kept) X(blocks_given_up) \
	X(copies_pinned) X(rebuilds_stopped) X(room_advised) X(images_given_up) X(dry_runs) \
	X(verifies) X(blocks_found) X(busy_creates) X(images_accepted) X(differing_kept) \
	X(copies_parked) X(needed) X(may_go)

/* The same for the seeds with witnesses, which need not move the counters above. */
#define WITNESS_COUNTERS(X) \
	X(witnesses_late) X(witnesses_joined) X(witnesses_replaced) X(witnesses_dropped) \
	X(witnesses_led) X(logs_renewed) X(logs_refused) X(log_room_advised) X(ready_with_witness) \
	X(waits_for_data) X(gone_alone) X(witnesses_at_end)

#define AS_FIELD(name) u64 name;
extern struct counters { COUNTERS(AS_FIELD) WITNESS_COUNTERS(AS_FIELD) } count;

#define trace(format, ...) \
	((void)(tracing && fprintf(report, "%9.3f " format "\n", w.now / 1000.0, ##__VA_ARGS__)))
void wrong(const char *format, ...) __attribute__((format(printf, 1, 2), noreturn));
void run_for(u64 ms);
void run_for_a_moment(void);

/* node.c */
void nodes_init(u32 machines);
void net_update(void);
struct raftblk_addr node_address(const struct node *n);
void node_join(struct node *n, bool witness);
void node_boot(struct node *n);
void node_power_off(struct node *n, u64 until);
/* A bit for each machine that could lead the root if @dead died.  That may be NULL. */
u32 root_leaders(const struct node *dead);
bool root_survives_without(const struct node *n);
bool node_remove(struct node *n);

/* process.c */

void process_start(struct process *p, const char *line, u64 after_ms);
void process_end(struct process *p);
void processes_run_until(u64 end);
/* These are for @current.  A step is the time of one operation, in which all others go on. */
void process_sleep(u64 ms);
void process_step(void);
void process_die(void) __attribute__((noreturn));

/* module.c */

/* Return @err, as a request to the module does. */
int module_answer(struct nl *nl, int err);
void module_stop(struct replica *copy);
void module_forget(struct node *n, const struct volume *v);
void module_step(void);
void module_send_event(void);

/* lvm.c */

/* On the machine of @current.  Return NULL if there is none. */
struct replica *lv_at(const char *path);
void lv_lose_copy(struct node *n, const struct volume *v);
void lv_bring_back(struct node *n, struct volume *v);
bool fills_metadata(const struct node *n);
void lvs_boot(struct node *n);
void lvs_fail(struct node *n);

/* disk.c */

/* The same as lv_at(), but only one that can be read now. */
struct replica *disk_at(const char *path);

/* root.c */

extern struct catalog stored;

void root_init(void);
int root_open(bool exclusive);
void root_close(const struct process *p);
void root_damage(void);
void root_lose_machine(const struct node *n);
void root_rescue(void);

/* group.c.  A request that returns false may have been carried out. */
struct replica *member_copy(const struct volume *v, const struct sight_member *m);
const struct sight_member *copy_member(const struct volume *v, const struct node *n);
bool copy_votes_alone(const struct volume *v, const struct node *n);
/* Does the copy of @m run, and does @to reach it? */
bool member_answers(const struct volume *v, const struct sight_member *m, const struct node *to);
/* The members with data, whether they vote or not. */
u32 group_copies(const struct volume *v);
/* The machine of the member with data that has this number among those. */
struct node *group_holder(const struct volume *v, u32 nr);
void group_found(struct volume *v, struct node *n, u64 size);
void group_clone(struct volume *v);
void group_step(struct volume *v);
/* The leader learns only after @ms that it no longer leads. */
void group_depose(struct volume *v, u64 ms);
bool group_is_led(struct volume *v);
/* Does the copy of @m lack entries that a witness no longer has? */
bool group_is_past_witness(const struct volume *v, const struct sight_member *m);
/* Does a witness lead, and find no copy that it could hand over to? */
bool group_waits_for_data(const struct volume *v);
/* Could a copy lead with all writes, even if @dead died?  That may be NULL. */
bool group_can_serve(struct volume *v, struct node *dead);
bool group_can_ask(struct volume *v, const struct node *asker);
/* Return the id that the next member will get, or 0.  A deposed leader may answer. */
u32 group_list(struct volume *v, struct node *asker, struct sight_group *g);
/* Return the new member's id, or 0. */
u32 group_join(struct volume *v, struct node *n, u32 replaces, bool witness);
/* Return 0 or -errno. */
int group_remove(struct volume *v, struct node *asker, const struct raftblk_change *c);
bool group_resize(struct volume *v, struct node *asker, u64 size);
/* Return 0 or -errno.  @who gets a member that does not answer. */
int group_upgrade(struct volume *v, struct node *asker, u32 *who);
/* These two return 0 or -errno.  @at: the fence to lift; gets that which is there instead */
int group_fence(struct volume *v, struct node *asker, struct node *user, bool if_idle);
int group_unfence(struct volume *v, struct node *asker, struct node *user, u64 *at);
void group_write(struct volume *v, struct node *n);

/* blocks.c */

/* Does the module list a lost block for this copy?  @copy may be NULL. */
bool blocks_are_lost(const struct replica *copy);
/* Does the leader keep member @id, because the others have lost a block? */
bool blocks_keep(const struct volume *v, u32 id);
void blocks_step(struct volume *v);
void blocks_rewrite(struct volume *v);
void blocks_fault_step(void);
void blocks_check_forced(const struct volume *v, const struct sight_member *m);
void blocks_check_renewed(const struct volume *v, const struct node *n);
void blocks_tidy(struct node *admin);
void blocks_final_move(struct node *admin);
void blocks_final_fewer(struct node *admin);
void blocks_final_differing(struct node *admin);
void blocks_final_verdict(void);
void blocks_make_readable(void);
void blocks_lose_all(struct volume *v);

/* room.c */

u64 room_used_by(const struct replica *copy);
u64 room_used(const struct node *n);
void room_step(void);
/* This copy is about to go, but the snapshots on @n keep its blocks. */
void room_pin(struct node *n, const struct volume *v);
void room_check_new_copy(const struct node *n, const struct volume *v);
void room_for_all(void);
/* Leave room for two thirds of @v. */
void room_crowd(struct node *n, const struct volume *v);
/* Let a slow rebuild of @v go on.  It must not fill the thin pool of @n. */
void room_watch_rebuild(const struct node *n, const struct volume *v);
void room_final(void);
void room_final_snapshot(void);

/* witness.c */

/* Choose the roles of the first machines.  Return how many those are. */
u32 witness_init(void);
void witness_step(void);
/* What the volume group of the witness @n has free. */
u64 witness_free_bytes(const struct node *n);
/* Could @n have a witness of @v that works? */
bool witness_is_fit(const struct node *n, const struct volume *v);
/* @old is NULL for the first record of @v. */
void witness_stored(const struct volume *v, const struct pool_volume *old,
		    const struct pool_volume *new);
void witness_check_lv(const struct node *n, const struct lv *lv);
void witness_check_join(const struct volume *v, const struct node *n, u32 replaces, bool witness);
void witness_check_removal(const struct volume *v, const struct sight_member *m);
/* Should @v have a good witness now, and has none? */
bool witness_is_missing(const struct volume *v);
/* Does the witness of @v wait for a person who mends its disk? */
bool witness_awaits_repair(const struct volume *v);
void witness_repair_disks(void);
bool witnesses_are_right(const struct volume *v);

/* stories.c */
struct volume *story_volume(void);
void story_busy_machine(void);
void story_same_order(void);
void story_resize_without_one(void);
void story_suspect_founder(void);
void story_accepted_snapshot(void);
void story_other_writer(struct node *admin);

/* directed.c */

struct directed {
	const char *name;
	void (*run)(void);
};

/* The last one has no name. */
extern const struct directed directed_tests[];

void directed_run(const struct directed *test);

/* command.c.  They do nothing if @n cannot begin a command now. */
/* Type 'raftblk' and these words. */
void command(struct node *n, const char *format, ...) __attribute__((format(printf, 2, 3)));
void command_create(struct node *n, u32 name);
void command_create_default(struct node *n, u32 number, u32 copies);
void command_pool_copies(struct node *n, u32 copies, bool all);
void command_create_on(struct node *n, u32 name, u32 copies, const char *on);
void command_attach(struct node *n, struct volume *v);
void command_detach(struct node *n, struct volume *v);
void command_delete(struct node *n, struct volume *v, bool force);
void command_copies(struct node *n, struct volume *v, u32 copies);
void command_move(struct node *n, struct volume *v, u32 from, u32 to);
void command_balance(struct node *n);
void command_force(struct node *n, struct volume *v);
void command_drain(struct node *n, struct node *target, bool drained);
void command_remove(struct node *n, struct node *target);

/* faults.c */
void faults_init(void);
void faults_step(void);
void net_heal(void);
void disk_replace(struct node *old);
void thin_pool_repair(struct node *n);
void users_step(void);
struct node *any_machine(void);
struct node *any_server(void);
struct node *any_node(void);
void spoil_copy(struct node *n, const struct volume *v);

/* ambush.c */

void ambush_join(struct volume *v);
void ambush_upgrade(struct volume *v);
void ambush_step(void);

/* oracle.c */
bool is_drained(const struct catalog *c, u32 id);
bool is_storm(const struct sight_machine *machine, u32 nr, const struct catalog *c);
void oracle_stored(const struct process *p, const struct record *old, const struct record *new);
void oracle_deleted(struct volume *v);
void oracle_found(const struct volume *v);
void oracle_upgrade(const struct volume *v);
void oracle_start(struct replica *copy, struct node *n);
void oracle_exit(const struct process *p, int code);
void oracle_free(const struct volume *v, const struct node *n);
void oracle_attach(const struct volume *v);
void oracle_remove(const struct node *n);

/* placement.c */
void placement_users_step(void);
/* @old is NULL for the first record of @v. */
void placement_stored(struct volume *v, const struct pool_volume *old,
		      const struct pool_volume *new);
void placement_member_leaves(const struct volume *v, const struct sight_member *m);
/* Return the exit code of the command on @n. */
int await_command(const struct node *n);
/* tend ends there, and starts again after STALL_MS. */
#define STALL_MS	(200 * SECOND)
void stall_tend(struct node *n);
/* Run a move with --dry-run, and then without.  Both have to end alike. */
int placement_move(struct node *admin, struct volume *v, u32 from, u32 to);
void placement_final(struct node *admin);

/* leaving.c */
void leaving_check(void);
/* The pool is well.  The whole command has to give the true answer. */
void leaving_final(struct node *n);

/* final.c */
extern char complaint[100];
#define complain(...) (snprintf(complaint, sizeof(complaint), __VA_ARGS__), false)
void delete_if_hopeless(struct node *admin, struct volume *v);
void final(void);

/* verdict.c */
void verdict_check(void);
/* Follow the advice of status until that says OK. */
void verdict_follow(void);
/* As any machine says it now. */
bool verdict_is_ok(void);

#endif /* TEND_WORLD_H */
