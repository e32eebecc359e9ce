/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The catalog of a pool: its machines, volumes and snapshots.  It says where copies should be, and
 * what their machines have last reported.  It decides on no vote, and no I/O depends on it.
 * Nothing here does I/O; store.h reads and writes the catalog.  See
 * Documentation/internals/pool.md.
 */
#ifndef RAFTBLK_TOOL_CATALOG_H
#define RAFTBLK_TOOL_CATALOG_H

#include "../../../kernel/core/format/meta.h"

#define RECORD_BYTES		512
#define CATALOG_RECORDS		2048
#define POOL_MACHINES		RAFTBLK_MEMBERS_LIMIT
#define POOL_USERS		(POOL_MACHINES + RAFTBLK_MAX_CLIENTS)
#define PROFILE_BYTES		1024
#define POOL_HOST		65	/* a host name of Linux, and its zero */
#define POOL_VG			128	/* the name of a volume group */
#define POOL_ERROR		400
#define POOL_WARN_PERCENT	70	/* of a thin pool's data or metadata */
#define POOL_FULL_PERCENT	80	/* a thin pool gets no new copy from here on */
#define POOL_WARN_REPAIRS	20	/* blocks that one machine has had to repair */
#define DAY_SECONDS		(24 * 3600)

#define REPLACE_AFTER_DEFAULT	(30 * 60 * 1000ULL)
#define REPLACE_NEVER		(~0ULL)
#define POOL_COPIES_DEFAULT	3

/* The numbers of all enums in this file are stored. */
enum record_kind {
	RECORD_BLANK,
	RECORD_FREE,
	RECORD_SETTINGS,
	RECORD_MACHINE,
	RECORD_VOLUME,
	RECORD_SNAPSHOT,
	RECORD_LATER,		/* this and all higher numbers: fields of a later release */
	RECORD_DAMAGED,		/* not stored: damaged, missing, stale, or with an unknown value */
};

/* Why a machine can make no copy, beside a lack of room. */
enum thin_trouble {
	THIN_FINE,
	THIN_MISSING,		/* it has no thin pool, or LVM does not show it */
	THIN_BROKEN,		/* the thin pool has failed, or is read-only */
	THIN_CROWDED,		/* the volume group's metadata is nearly full */
	THIN_FAILING,		/* it has failed to make a copy a short while ago */
};

/**
 * struct thin_space - a machine's thin pool
 * @data, @metadata: how full they are, in percent, rounded down
 */
struct thin_space {
	u64 bytes;
	u8 data;
	u8 metadata;
	u8 trouble;
};

/* Thin volumes of one kind that the pool does not free.  @first: the name of one */
struct leftovers {
	u32 nr;
	char first[32];
};

/**
 * struct thin_usage - what takes the room in a thin pool, and what limits it
 * @vg: the name of its volume group; "" if nothing here is known
 * @growth: half of that group's free bytes.  The rest stays for the metadata and for a repair
 * @data_limit, @metadata_limit: LVM makes no thin volume from these percentages on
 * @lacks_tools: nor does raftblk, because 'thin_check' is missing
 * @copies, @foreign: the percent that active copies take, and active thin volumes of others
 * @backups, @found: the snapshots of backups; see LVM_FOUND
 */
struct thin_usage {
	char vg[POOL_VG];
	u64 growth;
	u8 data_limit;
	u8 metadata_limit;
	u8 lacks_tools;
	u8 copies;
	u8 foreign;
	u32 nr_foreign;
	struct leftovers backups;
	struct leftovers found;
};

/* Does a machine's volume group lack a disk? */
enum missing_disk {
	MISSING_NONE,
	MISSING_BESIDE_THIN,
	MISSING_BELOW_THIN,
};

#define PROFILE_LOSSES	12	/* a machine reports the lost blocks of so many copies */

/**
 * struct lost_blocks - the blocks that a copy cannot read, or has caught up without
 * @volume: how the volume's UUID begins
 * @nr: how many blocks of 4 KiB; 0: none
 * @first: where the first one begins, in bytes
 */
struct lost_blocks {
	u8 volume[8];
	u32 nr;
	u64 first;
};

/**
 * struct machine_profile - what a machine reports beside its record, where 0.3 does not look
 * @sector_size: of its disks
 * @host: its host name, unchecked
 * @snapshot_failed: LVM has refused its last snapshot, a short while ago
 * @missing_disk: an enum missing_disk
 * @disk_fails: it cannot read the superblocks of one of its copies
 * @verifying: it compares the copies of a volume, before that gives one up
 * @free_bytes: of its volume group; only a witness reports this
 * @repaired: the blocks that its copies have rewritten with data from others, since tend began
 *
 * A profile may be missing or old, so zeros mean "not known", and nothing is destroyed on its word.
 */
struct machine_profile {
	u32 sector_size;
	char host[POOL_HOST];
	struct thin_usage usage;
	u8 snapshot_failed;
	u8 missing_disk;
	u8 disk_fails;
	u8 verifying;
	struct lost_blocks lost[PROFILE_LOSSES];
	u64 free_bytes;
	u64 repaired;
};

/**
 * struct pool_machine - a machine with disks
 * @id: its node id in the root
 * @drained: it is to give all its copies away
 * @witness: it has only the logs of witnesses, and no thin pool.  @space has no figures, so a
 *	client of release 0.4 gives it no copy either
 * @error: why it has last failed to do something, or ""
 */
struct pool_machine {
	u32 id;
	bool drained;
	bool witness;
	struct thin_space space;
	char error[POOL_ERROR];
	struct machine_profile profile;
};

static inline bool machine_repairs_much(const struct pool_machine *m)
{
	return m->profile.repaired >= POOL_WARN_REPAIRS;
}

/* What the volume's leader says about a copy. */
enum seen {
	SEEN_ABSENT,		/* it is no member */
	SEEN_ARRIVING,		/* a learner that catches up */
	SEEN_WAITING,		/* caught up, but it lacks blocks, or the old copy is in use */
	SEEN_SILENT,		/* a learner that does not work */
	SEEN_GOOD,		/* this and the rest are voters */
	SEEN_BEHIND,
	SEEN_BAD,
};

/* What a machine says about its own copy. */
enum own {
	OWN_NONE,		/* it has no logical volume */
	OWN_WORKS,
	OWN_LEADERLESS,		/* it has been without a leader for a while */
	OWN_BROKEN,		/* it has stopped, or does not come up */
	OWN_REFUSED,		/* the machine has failed to make it */
};

/**
 * struct place - a machine that has a copy or a witness, or should have one
 * @wanted: it should
 * @has_room: its logical volume is large enough for @wanted_size
 * @founds: it is to make its copy from a snapshot, and has not reported a copy yet
 * @drafted: it has made a whole draft of that copy, and never makes a second one
 */
struct place {
	u32 machine;
	bool wanted;
	bool has_room;
	u8 seen;
	u8 own;
	bool founds;
	bool drafted;
};

/* A volume goes through these in their order.  It may be deleted at any point. */
enum volume_state {
	VOLUME_NEW,		/* only its founders may have a copy */
	VOLUME_FOUNDED,		/* the others may join */
	VOLUME_READY,		/* a majority of the wanted copies vote, so it may be attached */
	VOLUME_DELETED,		/* the record stays until all machines have freed their part */
};

/**
 * struct pool_volume - a volume
 * @large: an enum large_writes, for its new copies
 * @extent: in bytes; it limits the size, see volume_limit()
 * @size: the group has at least this size
 * @wanted_size: it is to grow to this
 * @used: about how much room its leader's copy takes
 * @place: first the @nr_places of copies, and then the @nr_witnesses.  The stored record does not
 *	tell them apart; catalog_settle() does so by their machines
 * @user: the machines and clients that have attached it, by their node ids in the root
 * @from, @cloner: the snapshot that it was made from, and the machines that were to do so, by the
 *	node ids that they have in that snapshot
 * @replaces: the volume whose name it has taken in a rollback, or zeros
 * @claim: how the UUID of the only rollback that may replace it begins, or zeros
 * @compared: the day on which all its copies were last found equal, counted from 1970; or 0
 */
struct pool_volume {
	char name[RAFTBLK_NAME_LEN];
	u8 uuid[16];
	u8 state;
	u8 copies;
	u8 large;
	u32 founder;
	u32 block_size;
	u32 extent;
	u64 log_bytes;
	u64 size;
	u64 wanted_size;
	u64 used;
	u32 nr_places;
	u32 nr_witnesses;
	struct place place[POOL_MACHINES];
	u32 nr_users;
	u32 user[POOL_USERS];
	u8 from[16];
	u32 nr_cloners;
	u32 cloner[POOL_MACHINES];
	u8 replaces[16];
	u8 claim[8];
	u16 compared;
};

/* A snapshot goes through these in their order.  It may be deleted at any point. */
enum snapshot_state {
	SNAPSHOT_ASKED,		/* the machines get ready, and take it in the pause */
	SNAPSHOT_CUT,		/* its end is known, so they can check what they have taken */
	SNAPSHOT_GOOD,
	SNAPSHOT_DELETED,	/* the record stays until all machines have freed their part */
};

enum take {
	TAKE_ASKED,		/* in a good snapshot: it may have counted, and is checked again */
	TAKE_READY,		/* it waits for the pause, or has not checked its snapshot yet */
	TAKE_HAS,
	TAKE_FAILED,		/* or it is to give the snapshot up */
};

/**
 * struct taker - a machine that has a snapshot, or is to take it
 * @was: with TAKE_HAS, its node id in the snapshot if it has got a new root since; else 0
 */
struct taker {
	u32 machine;
	u8 take;
	u32 was;
};

/* How @was is stored.  Only record.c uses this. */
struct former_id {
	u32 machine;
	u32 was;
};

/**
 * struct pool_snapshot - a snapshot
 * @volume: the name of its volume, which outlasts a rollback
 * @series: in a series, the length of @name without its time stamp; else 0
 * @scheduled: the timer of the whole pool has taken it, so it goes with its volume
 * @group: the UUID that the volume had
 * @asker: the machine on which the command runs
 * @moment: the same for all snapshots of one attempt, and not 0.  It names their pauses
 * @serial: later ones have a higher one, whatever the clocks say
 * @time: in ns since 1970
 * @end: the last entry of its log
 * @size: of the volume at @end.  The fields after it are those of the volume
 */
struct pool_snapshot {
	char volume[RAFTBLK_NAME_LEN];
	char name[RAFTBLK_NAME_LEN];
	u8 series;
	bool scheduled;
	u8 state;
	u8 uuid[16];
	u8 group[16];
	u32 asker;
	u64 moment;
	u64 serial;
	u64 time;
	struct raftblk_point end;
	u64 size;
	u64 log_bytes;
	u32 block_size;
	u32 extent;
	u8 large;
	u32 nr_takers;
	struct taker taker[POOL_MACHINES];
	struct former_id former[POOL_MACHINES];
};

/**
 * struct record - the unit that is changed at once
 * @default_copies: of the settings; 0: nobody has chosen a number
 * @has_tail: the bytes of @stored behind the known fields are its own, and are written with it
 * @stored: its bytes as they were read
 */
struct record {
	enum record_kind kind;
	union {
		struct {
			u64 replace_after_ms;
			u8 default_copies;
		};
		struct pool_machine machine;
		struct pool_volume volume;
		struct pool_snapshot snapshot;
	};
	bool has_tail;
	u8 stored[RECORD_BYTES];
};

/* @nr: all records from here on are blank */
struct catalog {
	u32 nr;
	struct record record[CATALOG_RECORDS];
};

#define catalog_for_each(r, c, of_kind) \
	for (__typeof__(&(c)->record[0]) r = (c)->record; r < (c)->record + (c)->nr; r++) \
		if (r->kind == (of_kind))
#define volume_for_places(p, v, first, end) \
	for (__typeof__(&(v)->place[0]) p = (v)->place + (first); p < (v)->place + (end); p++)
/* The places of copies, of witnesses, or of both */
#define volume_for_each_place(p, v)	volume_for_places(p, v, 0, (v)->nr_places)
#define volume_for_each_witness(p, v)	volume_for_places(p, v, (v)->nr_places, volume_nr_parts(v))
#define volume_for_each_part(p, v)	volume_for_places(p, v, 0, volume_nr_parts(v))
#define snapshot_for_each_taker(t, s) \
	for (__typeof__(&(s)->taker[0]) t = (s)->taker; t < (s)->taker + (s)->nr_takers; t++)

static inline u32 volume_nr_parts(const struct pool_volume *v)
{
	return v->nr_places + v->nr_witnesses;
}

static inline bool volume_is_full(const struct pool_volume *v)
{
	return volume_nr_parts(v) == ARRAY_SIZE(v->place);
}

static inline bool place_is_witness(const struct pool_volume *v, const struct place *p)
{
	return p >= v->place + v->nr_places;
}

/* A set of the places of @v has this bit for @p. */
static inline u32 place_bit(const struct pool_volume *v, const struct place *p)
{
	return 1U << (p - v->place);
}

/* record.c */

/* Take RECORD_BYTES as they are stored in the pool with the UUID @pool. */
void record_decode(struct record *r, const u8 *pool, const void *bytes);

/* Write to @bytes what is to be stored.  Return true if that differs from what was read. */
bool record_encode(const struct record *r, const u8 *pool, void *bytes);

/*
 * The machines' profiles as they are stored.  @extra has one more field for each record: a volume's
 * @compared, or a snapshot's @scheduled.  A client of release 0.3 would take a longer record for
 * damaged.
 */
struct profile_table {
	u8 slot[16][PROFILE_BYTES];
	__le32 extra[CATALOG_RECORDS];
};

/* Fill in the profile of each machine in @c that has a whole one, and the extra fields. */
void profiles_decode(struct catalog *c, const u8 *pool, const struct profile_table *stored);

/* Write to @next what is to be stored.  Return true if that differs from @stored. */
bool profiles_encode(const struct catalog *c, const u8 *pool, const struct profile_table *stored,
		     struct profile_table *next);

/* catalog.c.  The functions that return a pointer return NULL if there is none, or no room. */

/*
 * Call this after each read.  A rollback writes only the record of the new volume, so that it
 * happens at once or not at all.  This marks the volume that it replaces as deleted.  It also sorts
 * out the places of witnesses.
 */
void catalog_settle(struct catalog *c);

/* Return a new record that is all zeros. */
struct record *catalog_add(struct catalog *c, enum record_kind kind);
u32 catalog_count(const struct catalog *c, enum record_kind kind);
u64 catalog_replace_after(const struct catalog *c);

/* The copies of a new volume whose user names no number.  The second is 0 until that is set. */
u32 catalog_default_copies(const struct catalog *c);
u32 catalog_chosen_copies(const struct catalog *c);

struct pool_machine *catalog_machine(const struct catalog *c, u32 id);
bool catalog_is_drained(const struct catalog *c, u32 machine);
bool catalog_is_witness(const struct catalog *c, u32 machine);
struct pool_volume *catalog_volume(const struct catalog *c, const u8 *uuid);

/* Return the record of a machine, and add it if it is missing.  NULL: the catalog is full. */
struct pool_machine *catalog_machine_add(struct catalog *c, u32 id);

/*
 * Has @machine reported a thin pool, or that it is a witness?  If not, its places count as those of
 * copies.  That is wrong for a witness whose record was lost.
 */
bool catalog_knows_role(const struct catalog *c, u32 machine);

/* Enter that @machine is a witness.  The places of all volumes may move. */
void catalog_note_witness(struct catalog *c, u32 machine);

/* A deleted volume has given up its name. */
struct pool_volume *catalog_named(const struct catalog *c, const char *name);

/* The copies or witnesses that @machine has, or is to get: one of @v?  How many in all? */
bool volume_has_copy(const struct pool_volume *v, u32 machine);
u32 catalog_copies(const struct catalog *c, u32 machine);

/* The sum of the sizes of all copies that @machine should have. */
u64 catalog_promised(const struct catalog *c, u32 machine);

/* The version map of each copy has room for the same number of extents. */
static inline u64 volume_limit(u32 extent)
{
	return (u64)extent << 22;
}

/* The place of a copy or a witness. */
struct place *volume_place(const struct pool_volume *v, u32 machine);

/* The same, but add the place if it is missing.  The places of witnesses may move. */
struct place *volume_part_add(struct pool_volume *v, u32 machine, bool witness);

static inline struct place *volume_place_add(struct pool_volume *v, u32 machine)
{
	return volume_part_add(v, machine, false);
}

void volume_place_remove(struct pool_volume *v, struct place *p);
bool volume_wants(const struct pool_volume *v, u32 machine);

/* Witnesses do not count for these two. */
bool volume_wants_copy(const struct pool_volume *v, u32 machine);
u32 volume_count_wanted(const struct pool_volume *v);

enum voters {
	VOTERS_SEEN,		/* those that the leader has last listed */
	VOTERS_PLANNED,		/* all copies that it should have, and its witness */
	VOTERS_FIRST,		/* the same, but a clone begins with its founders alone */
};

/* Are these @places a majority of those @voters, with a copy among them?  See place_bit(). */
bool volume_is_majority(const struct pool_volume *v, u32 places, enum voters voters);

bool volume_has_user(const struct pool_volume *v, u32 id);

/* Return false if there is no room. */
bool volume_user_add(struct pool_volume *v, u32 id);
void volume_user_remove(struct pool_volume *v, u32 id);

static inline bool volume_is_clone(const struct pool_volume *v)
{
	return v->nr_cloners;
}

bool volume_is_rollback(const struct pool_volume *v);

/* The volume to which the device of @user passes from the deleted volume @v, or NULL. */
struct pool_volume *volume_heir(const struct catalog *c, const struct pool_volume *v, u32 user);

struct taker *snapshot_taker(const struct pool_snapshot *snap, u32 machine);

static inline bool seen_votes(enum seen seen)
{
	return seen >= SEEN_GOOD;
}

#endif /* RAFTBLK_TOOL_CATALOG_H */
