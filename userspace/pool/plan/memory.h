/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What 'raftblk tend' remembers from one round to the next.  It begins as zeros.  To lose it delays
 * a rebuild or repeats an attempt, and does nothing else.  Nothing here does I/O.
 */
#ifndef RAFTBLK_TOOL_MEMORY_H
#define RAFTBLK_TOOL_MEMORY_H

#include "sight.h"

#define MEMORY_CHORES	24	/* room for enum chore_kind */
#define MOMENT_MS	180000	/* no attempt at a snapshot takes longer */

/**
 * struct outage - the time in which the copy on @machine has not worked
 * @since: when it began, moved forward by the times in which the copy has worked since
 * @paused_at: since when the copy works again; 0: it does not
 */
struct outage {
	u32 machine;
	u64 since;
	u64 paused_at;
};

/**
 * struct recall - what is remembered of one volume or snapshot
 * @bad: for each place that does not work, or has not worked a short while ago
 * @retry: for each kind of chore: its next attempt, and the time between the last two
 * @filling_at: when its copy here was last begun or started, or seen without all its data
 * @refused: this machine has failed to make its copy
 * @began_verify: tend has begun a comparison since the volume has had more voters than it needs
 * @unusable: the last attempt to start its copy has found that damaged or suspect
 */
struct recall {
	u8 uuid[16];
	u64 used_at;
	struct outage bad[POOL_MACHINES];
	struct retry {
		u64 at;
		u64 pause;
	} retry[MEMORY_CHORES];
	u64 filling_at;
	bool refused;
	bool began_verify;
	bool unusable;
};

/**
 * struct memory - of one tend
 * @storm_at: when it last seemed that the network had failed, not machines; 0: never
 * @failing_until: until then this machine asks for no new copies
 * @snapshot_failed_until: until then it reports that LVM has refused its last snapshot
 * @error, @error_at: its last failure
 * @error_is_start, @error_copy: that failure was the start of the copy of this volume
 * @error_needs_record: it was another chore for this volume, and ends with the volume's record
 * @repaired: the count of the last sight
 * @repaired_before: the repairs of copies that have gone down since
 * @moment, @moment_at: the last attempt at a snapshot, and when this tend first saw it
 */
struct memory {
	u64 storm_at;
	u64 failing_until;
	u64 snapshot_failed_until;
	char error[POOL_ERROR];
	u64 error_at;
	bool error_is_start;
	bool error_needs_record;
	u8 error_copy[16];
	u64 repaired;
	u64 repaired_before;
	u64 moment;
	u64 moment_at;
	struct recall recall[CATALOG_RECORDS];
};

/* Count the times on.  Call this in each round.  @c is NULL if the catalog cannot be read. */
void memory_watch(struct memory *m, const struct sight *s, const struct catalog *c);

/*
 * For how long has the copy at @p not worked, since the network was last in doubt?  Only a long
 * good time resets this, or a copy that stops again and again would never be replaced.
 */
u64 memory_bad_ms(const struct memory *m, const struct sight *s, const struct pool_volume *v,
		  const struct place *p);

bool memory_moment_is_old(const struct memory *m, u64 moment, u64 now);

/* Return true if many machines have gone together.  Then the network has probably failed. */
bool pool_in_storm(const struct sight *s, const struct catalog *c);

/* This @kind of chore for the volume @uuid should wait.  Each pause is longer than the last. */
void memory_put_off(struct memory *m, const u8 *uuid, u32 kind, u64 now);
/* The same, with the longest pause at once. */
void memory_put_off_long(struct memory *m, const u8 *uuid, u32 kind, u64 now);
bool memory_is_due(const struct memory *m, const u8 *uuid, u32 kind, u64 now);

/* Something has failed.  @refused: NULL, or the volume whose copy could not be made */
void memory_fail(struct memory *m, const char *error, const u8 *refused, u64 now);
/* That failure was about the volume @uuid. */
void memory_fail_concerns(struct memory *m, const u8 *uuid);
bool memory_has_refused(const struct memory *m, const u8 *uuid, u64 now);

/*
 * A copy has not started.  The @error may advise a rescue, so it ends as soon as its cause does.
 * @listed: the volume has a record.  Otherwise @error does not replace that of another copy.
 */
void memory_fail_start(struct memory *m, const char *error, const u8 *uuid, bool listed, u64 now);

void memory_note_snapshot(struct memory *m, bool failed, u64 now);

void memory_note_filling(struct memory *m, const u8 *uuid, u64 now);
/* Has this machine's new copy of that volume got data since LVM has reported the room? */
bool memory_has_filled_lately(const struct memory *m, const struct sight *s, const u8 *uuid);

void memory_note_verify(struct memory *m, const u8 *uuid, u64 now);
bool memory_began_verify(const struct memory *m, const u8 *uuid);

void memory_set_unusable(struct memory *m, const u8 *uuid, bool unusable, u64 now);
bool memory_is_unusable(const struct memory *m, const u8 *uuid);

#endif /* RAFTBLK_TOOL_MEMORY_H */
