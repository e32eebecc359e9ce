/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What one machine sees of a pool.  The decisions of tend follow from this, its memory and the
 * catalog.  Nothing here does I/O; look.h takes the sight.
 */
#ifndef RAFTBLK_TOOL_SIGHT_H
#define RAFTBLK_TOOL_SIGHT_H

#include "../catalog/catalog.h"

#define SIGHT_COPIES	1024
#define SPACE_FRESH_MS	30000	/* no copy is begun on older figures of the thin pool */

/**
 * struct sight_machine - a member of the root
 * @away_ms: for how long it has been @away
 */
struct sight_machine {
	u32 id;
	bool away;
	u64 away_ms;
};

/**
 * struct sight_member - a member of a volume's group
 * @replaces: the @id of the member whose place it is about to take, or 0
 * @seen: as the leader judges it.  Without a judgement, SEEN_GOOD is any voter
 */
struct sight_member {
	u32 id;
	u32 machine;
	u32 replaces;
	enum seen seen;
	bool witness;
};

struct sight_group {
	u32 nr;
	struct sight_member member[RAFTBLK_MAX_MEMBERS];
};

enum copy_state {
	COPY_BLANK,	/* it has no superblock and no data, as if making it was interrupted */
	COPY_DOWN,
	COPY_STOPPED,	/* it is up, but its disk has failed */
	COPY_UP,
	COPY_LEFT,	/* its group has told it that it was removed */
};

/**
 * struct sight_copy - a logical volume of this machine, and the member on it
 * @room: the largest size of the volume that fits on it; 0 unless it is up
 * @used: what it takes of the thin pool
 * @lost_blocks, @first_lost: as in struct lost_blocks; 0 unless it is up
 * @learner: its node id, if it is up and has no vote yet; else 0
 * @unreadable: it is down, and its disk gives errors for its superblocks
 * @alone: it is a majority by itself, so no member would notice that it is old.  Also in doubt
 * @hands_over: it has stopped or left, and the module is about to move its device to a client
 * @leaderless: it has been without a leader for a while
 * @isolated: for longer than an election takes, no member has even told it of a leader
 * @wants_to_lead: it names this machine's former node id, and is ready to lead and correct that
 * @leads: it leads, with a majority.  Only then do the fields below count
 * @settled: no change of @group is under way
 * @verifying: a comparison of the members runs
 * @was_read: the last comparison has come to its end, so it has read this copy
 * @verified: it has also read all other members, and they agree
 * @verified_day: on which day that was, counted from 1970
 * @differs: the last comparison has found blocks that differ, and has not repaired them
 * @lacks_features: the pool was upgraded, but this volume was not
 */
struct sight_copy {
	u8 uuid[16];
	enum copy_state state;
	u64 room;
	u64 used;
	u32 lost_blocks;
	u64 first_lost;
	u32 learner;
	bool unreadable;
	bool alone;
	bool hands_over;
	bool leaderless;
	bool isolated;
	bool wants_to_lead;
	bool leads;
	bool settled;
	bool verifying;
	bool was_read;
	bool verified;
	u16 verified_day;
	bool differs;
	bool lacks_features;
	u64 size;
	struct sight_group group;
};

/**
 * struct sight_device - a volume that this machine has attached
 * @up: it has its block device
 */
struct sight_device {
	u8 uuid[16];
	bool up;
};

/**
 * struct sight_snapshot - a thin snapshot on this machine
 * @draft: it was to become the copy of the volume @uuid, and that was interrupted
 * @suspect: see suspect.h
 */
struct sight_snapshot {
	u8 uuid[16];
	bool draft;
	bool suspect;
};

/**
 * struct sight - the view of one machine.  Take it before the catalog is read
 * @self: its node id in the root
 * @now: in ms, by a clock that never goes back
 * @today: counted from 1970, by this machine's clock
 * @upgraded: the root has RAFTBLK_FEATURE_CATALOG, so no machine runs release 0.3
 * @sector_size: of this machine's disks, or 0
 * @host: its host name
 * @knows_who_left: the lists of machines and clients are committed, and no older than the catalog
 * @nobody_asks: no command of this machine is taking a snapshot, as of the last read of the catalog
 * @recalling: the other machines have not said yet whether this one's disk is an older copy
 * @set_back: they have said that it is, and CHORE_SET_BACK is not done yet
 * @catalog_is_damaged: the pool has answered, but the catalog cannot be used
 * @knows_copies: LVM has answered.  Otherwise a copy or snapshot that is not listed may exist.
 *	Never on a client
 * @witness: LVM has said that this machine is a witness.  Its copies are only logs
 * @free_bytes: of a witness's volume group
 * @repaired: the blocks that the copies here have repaired, since each came up
 * @space_at: when LVM has reported @space
 */
struct sight {
	u32 self;
	u64 now;
	u16 today;
	bool upgraded;
	u32 sector_size;
	char host[POOL_HOST];
	bool knows_who_left;
	u32 nr_machines;
	struct sight_machine machine[RAFTBLK_MAX_MEMBERS];
	u32 nr_clients;
	u32 client[RAFTBLK_MAX_CLIENTS];
	bool nobody_asks;
	bool recalling;
	bool set_back;
	bool catalog_is_damaged;
	bool knows_copies;
	bool witness;
	u64 free_bytes;
	u64 repaired;
	enum missing_disk missing_disk;
	struct thin_space space;
	u64 space_at;
	struct thin_usage usage;
	u32 nr_copies;
	struct sight_copy copy[SIGHT_COPIES];
	u32 nr_devices;
	struct sight_device device[SIGHT_COPIES];
	u32 nr_snapshots;
	struct sight_snapshot snapshot[CATALOG_RECORDS];
};

#define sight_for_each_machine(m, s) \
	for (const struct sight_machine *m = (s)->machine; m < (s)->machine + (s)->nr_machines; m++)

/* These return NULL if there is none. */
const struct sight_machine *sight_machine(const struct sight *s, u32 id);
const struct sight_copy *sight_copy(const struct sight *s, const u8 *uuid);
const struct sight_device *sight_device(const struct sight *s, const u8 *uuid);
const struct sight_snapshot *sight_snapshot(const struct sight *s, const u8 *uuid);
const struct sight_member *group_member_on(const struct sight_group *g, u32 machine);

/* Is it certain that the machine or client @id is no longer in the pool? */
bool sight_has_left(const struct sight *s, u32 id);

/* Is @machine in the pool, and does it answer? */
bool sight_hears(const struct sight *s, u32 machine);

/* Is another member about to take the place of member @id? */
bool group_replaces(const struct sight_group *g, u32 id);

#endif /* RAFTBLK_TOOL_SIGHT_H */
