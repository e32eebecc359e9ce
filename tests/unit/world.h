/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A replica on an in-memory disk, for tests that look at single steps.  Disk operations
 * complete at once unless the test holds them back.  Messages go to other worlds, or are
 * kept for the test to examine.
 */
#ifndef WORLD_H
#define WORLD_H

#include "unit.h"
#include "../shell/shell.h"

#define W_RING_SECTORS	4096
#define W_VOLUME	2048
#define W_VOLUME_MAX	4096	/* size that it can grow to */
#define W_ENTRIES	1024
#define W_EXTENT	64
#define W_CHUNKS	(W_VOLUME / W_EXTENT)
#define W_MAP_START	(1 << 20)	/* sector at which world.history begins */
#define W_KEY(id)	(0x40 + (id))	/* each byte of a member's public key */
#define W_MSGS		4096
#define W_HELD		128
/*
 * More than any test needs, so that a test that loops forever ends.  For all members of one
 * test.
 */
#define W_ACTS_MAX	1000000
#define W_TIME_MAX	(1000 * RAFTBLK_NSEC_PER_SEC)
#define MS		RAFTBLK_NSEC_PER_MSEC

#define W1 (&world[1])
#define W2 (&world[2])
#define W3 (&world[3])
#define BIT_ACT(x) (1U << RAFTBLK_ACT_##x)

/**
 * struct world - one member and its environment
 * @hold: bit 1 << RAFTBLK_ACT_*: these actions do not complete by themselves
 * @held: the actions that are held back, in order
 * @lands: records that are held back still reach the disk
 * @fail: bit 1 << RAFTBLK_ACT_*: these actions fail with -EIO.  REPAIR_LOOK: all blocks are
 *	unreadable; READ: fails for data that is not in memory
 * @bad: blocks of the data area that the disk cannot read until they are written
 * @map_saved: version of each extent in the map on disk
 * @history: NULL, or the room of the map and the history
 * @blocks_read, @history_read: blocks of data and pages of the history that were read for catch-up
 * @thin_zeros, @discarded: blocks that a read of a chunk reports as zeros; io.blank of a write
 * @unready: bit 1 << slot: no message can be sent to that member
 * @lost_to: bit 1 << id: messages to that member get lost
 * @data_lost_to: the same, but only for messages that have data
 * @count: how many actions of each type there were
 * @msg: messages sent to members that are not worlds
 */
struct world {
	u32 id;
	u32 lives;
	bool up;
	bool cut;
	bool lands;
	struct raftblk_replica rep;
	struct raftblk_super super;
	struct raftblk_replica_params params;
	struct raftblk_entry *slot;
	struct raftblk_vmap vmap;
	u64 version[2][W_VOLUME_MAX / W_EXTENT];	/* used in turn */
	struct raftblk_vmap_block vmap_block[2];
	u32 maps;
	u64 map_saved;
	u8 *history;
	u64 blocks_read, history_read;
	u64 thin_zeros, discarded;
	u8 ring[W_RING_SECTORS * 512];
	u8 data[W_VOLUME_MAX * 512];
	u64 room;		/* sectors that the data area can have */
	struct raftblk_vote vote[2];
	struct raftblk_ckpt ckpt[2];
	u8 work[64 << 10];
	struct raftblk_recovered found;

	u64 recover_ns;		/* how long the next start takes to read the log */
	u32 hold, fail, unready;
	u32 lost_to, data_lost_to;
	bool bad[W_VOLUME_MAX / RAFTBLK_BLOCK_SECTORS];
	struct raftblk_action held[W_HELD];
	u32 nr_held;
	u32 count[RAFTBLK_ACTION_TYPES];
	struct raftblk_msg msg[W_MSGS];
	u32 nr_msg;
	struct raftblk_event event[256];
	u32 nr_event;
	struct raftblk_open *opened;	/* the last one that ended */
	struct raftblk_change *changed;
};

extern struct world world[4];	/* world[id]; 0 is not used */
extern u64 now;

/**
 * struct slow - appends from W1 to W3 go through a link like that of a distant learner
 * @bps: its speed in bytes per second; 0: there is no such link
 * @room: bytes that wait for the link before W1 sees that it is full
 * @sent: bytes that have arrived
 */
struct slow {
	u64 bps, room, sent;
};

extern struct slow slow;

struct raftblk_payload *world_payload(u32 bytes, u8 fill);

void world_begin(void);
void world_end(void);		/* stops all members, and fails the test if anything was wrong */
void world_make(u32 id, u32 voters);	/* formatted, not started */
void world_start(struct world *w);
void world_history_found(struct world *w);

/* Members 1 to @n, all voters.  A test may change them between these two steps. */
void make_all(u32 n);
void start_made(void);
#define for_each_world(w) \
	for (struct world *w = W1; w < world + ARRAY_SIZE(world) && w->id; w++)

void start_all(u32 n);		/* both steps */
void start_led(u32 n);		/* and W1 leads */
void start_upgraded(u32 n, u64 features);	/* and has switched these on */
void start_open(u32 n);		/* W1 leads, and has the device open */
void start_idle(void);		/* the same with three members, a second later */
void open_with_catchup(void);	/* members 1 to 3, with catch-up; W1 has the device open */
void start_small_backlog(void);	/* members 1 to 3, with catch-up and a backlog of 64 KiB */

void world_crash(struct world *w);
void world_stop(struct world *w);
void world_run(struct world *w);
/* Complete a held action, which must exist. */
#define world_complete(w, i)	world_complete_at(__FILE__, __LINE__, w, i)
void world_complete_at(const char *file, int line, struct world *w, u32 i);
void world_release(struct world *w);	/* hold nothing any more, and complete what is held */
int world_held(const struct world *w, enum raftblk_action_type type, u64 index);

/* Let time pass, in steps of a millisecond, for all worlds. */
void pass(u64 ms);
/* Make it the leader. */
void lead(struct world *w);
void lead_and_open(struct world *w);
struct raftblk_verdict verdict_at(struct world *w);

struct raftblk_req *submit(struct world *w, u8 op, u64 sector, u32 nsect, u8 fill);
int read_byte(struct world *w, u64 sector);	/* first byte of the sector, or -1 on error */
/* Return the status, or 1 while the open waits. */
int open_now(struct world *w, struct raftblk_open *open);
/* The same for a change, after giving it some time. */
int change_now(struct world *w, struct raftblk_change *c);
/* Member @id has offered @features to @w, and has shown its key. */
void world_offer(struct world *w, u32 id, u64 features);
/* All members offer @features, and W1 switches them on. */
void upgrade_all(u64 features);
/* Check that the request has ended with @status, and free it. */
void ended(struct raftblk_req *req, int status);
/* How many data entries in its log begin at @sector? */
u32 entries_at(struct world *w, u64 sector);
/* Does it lead, and may the device be written there? */
bool is_writer(const struct world *w);
u32 events(const struct world *w, enum raftblk_event_kind type);

/* Does not end the test, because later checks are of interest too. */
extern int world_failures;
#define check(cond) do { \
	if (!(cond)) { \
		printf("# %s:%d: not so: %s\n", __FILE__, __LINE__, #cond); \
		world_failures++; \
	} \
} while (0)

#define REPLICA_TEST(id, text) \
	static void replica_##id(void); \
	TEST(id, "replica: " text) \
	{ \
		world_begin(); \
		replica_##id(); \
		world_end(); \
	} \
	static void replica_##id(void)

#endif /* WORLD_H */
