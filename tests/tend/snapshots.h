/* SPDX-License-Identifier: GPL-2.0 */
/* The part of the world that has to do with snapshots, clones and rollback. */
#ifndef TEND_SNAPSHOTS_H
#define TEND_SNAPSHOTS_H

#include "../../userspace/pool/plan/snapshot.h"
#include "world.h"

#define for_each_snapshot(s) \
	for (struct snapshot *s = w.snapshot; s < w.snapshot + w.nr_snapshots; s++)

/* Return NULL before its first record is stored. */
static inline struct snapshot *snapshot_of(const u8 *uuid)
{
	for_each_snapshot(s)
		if (!memcmp(s->uuid, uuid, sizeof(s->uuid)))
			return s;
	return NULL;
}

/* pause.c */

bool pause_is_on(struct volume *v);
/* The voter that @machine had at the moment of @s, or NULL. */
const struct sight_member *snapshot_voter_on(const struct snapshot *s, u32 machine);

/* command.c */

/* @series: 0, or a number for its name.  @keep: 0 unless they are of a series */
void command_snapshot(struct node *n, struct volume **v, u32 nr, u32 series, u32 keep);
void command_snapshot_delete(struct node *n, struct snapshot *s);
void command_snapshot_give_up(struct node *n, struct snapshot *s, const struct node *on);
void command_clone(struct node *n, struct snapshot *s, u32 name);
void command_rollback(struct node *n, struct snapshot *s);

/* snapshot_users.c */
void snapshot_users_step(void);
void snapshot_spoil_founder(struct volume *v, struct node *n);
bool snapshot_write_fails(const struct record *old);
/* Perhaps let @current sleep for long. */
void snapshot_hold_up(u32 permille);

/* snapshot_oracle.c */
void oracle_paused(struct snapshot *s);
void oracle_written(const struct volume *v);
void oracle_snapshots_stored(const struct process *p, const struct record *old,
			     const struct record *new);
void oracle_free_image(const struct snapshot *s, const struct node *n);
void oracle_cloned(const struct process *p, struct volume *v, const struct pool_volume *record);
void oracle_founder(const struct volume *v, const struct node *n, u32 founders);
void oracle_founder_starts(struct volume *v, struct node *n);
void oracle_name_ends(const struct process *p, const struct volume *v);
void oracle_detach(const struct volume *v, const struct node *n);
void oracle_follow(const struct volume *v, const struct volume *heir);

/* snapshot_final.c */
bool founders_are_left(const struct volume *v);
/* Was @v rolled back to a volume that has not become ready? */
bool awaits_heir(const struct volume *v);
bool snapshots_are_right(bool tidied);
/* Delete a snapshot that keeps @v from being deleted.  Return false if there is none. */
bool tidy_snapshots(struct node *admin, const struct volume *v);
/* Delete one that only dead machines have, because 'member remove' asks for that. */
void tidy_lost_snapshots(struct node *admin);

#endif /* TEND_SNAPSHOTS_H */
