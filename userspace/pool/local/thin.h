/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A machine's thin pool, and the thin volumes in it: one for each copy and snapshot.  They are
 * known by their tags, not by their names.  The root is a thick logical volume, as for shards
 * (shard/lvm.h).
 *
 * The functions return EXIT_OK, or an exit code after an error message.
 */
#ifndef RAFTBLK_TOOL_THIN_H
#define RAFTBLK_TOOL_THIN_H

#include "../../lvm/lvm.h"
#include "../plan/sight.h"

/**
 * struct thin - what LVM has for one pool
 * @pool: its UUID
 * @vg: the volume group of the root
 * @witness: the root has the tag of a witness.  Then there is no thin pool, and the copies are
 *	thick logical volumes with only a log
 * @thin_pool, @name: the thin pool and its VG/NAME; "" if there is none
 * @read_at: when LVM said all this; 0: it has to be asked again
 * @fresh_ms: for how long that answer serves
 * @suspicion: it holds for all that is in the thin pool, tagged or not
 * @old_metadata: what a repair has left, unless that is noted; else its path is ""
 * @lv, @snapshot: the copies; the snapshots and drafts
 */
struct thin {
	u8 pool[16];
	struct vg vg;
	bool witness;
	struct lv thin_pool;
	char name[LVM_PATH];
	u64 read_at;
	u64 fresh_ms;
	struct thin_space space;
	struct thin_usage usage;
	enum suspicion suspicion;
	enum missing_disk missing_disk;
	struct lv old_metadata;
	u32 nr;
	u32 nr_snapshots;
	struct lv lv[SIGHT_COPIES];
	struct lv snapshot[CATALOG_RECORDS];
};

/* Ask LVM, unless its last answer is recent and has not been made void.  @root: its device */
int thin_refresh(struct thin *t, const u8 *pool, const char *root);

/* Only the names, tags and suspicion, if LVM answers at once.  Otherwise @t lists nothing. */
void thin_peek(struct thin *t, const u8 *pool, const char *root);

const struct lv *thin_find(const struct thin *t, const u8 *uuid);
const struct lv *thin_find_snapshot(const struct thin *t, const u8 *uuid);

/* Make the thin pool of the pool @name in the group of @lvm. */
struct lvm;
int thin_make_pool(const struct lvm *lvm, const char *name);

/* The same for a machine that has lost its thin pool.  One that is not active is activated. */
int thin_restore_pool(struct thin *t, const char *name);

/* Refuse as thin_make_pool() would, after @taken more bytes of the group are in use. */
int thin_check_group(const struct lvm *lvm, u64 taken);

/* Remove the thin pool and all copies. */
int thin_remove_all(const struct vg *vg, const u8 *pool);

/* Activate the thin pool and all copies, or only @lv. */
int thin_activate(struct thin *t, const struct lv *lv);

/* @name: "POOL-VOLUME".  @made gets the new logical volume. */
int thin_create(struct thin *t, const char *name, const u8 *uuid, u64 bytes, struct lv *made);

/* Make a witness's log as a draft, because it has old data.  thin_finish() makes it count. */
int thin_create_log(struct thin *t, const char *name, const u8 *uuid, u64 bytes, struct lv *made);
int thin_extend(struct thin *t, const struct lv *lv, u64 bytes);

/* Tag @lv as suspect, or @t->old_metadata as noted. */
int thin_suspect(struct thin *t, const struct lv *lv, enum suspicion why);
int thin_note_repair(struct thin *t);

/* Remove a copy, a snapshot or a draft. */
int thin_remove(struct thin *t, const struct lv *lv);

/* Make a snapshot of the copy @origin.  It is read-only, and nothing activates it unasked. */
int thin_snapshot(struct thin *t, const struct lv *origin, const char *name, const u8 *uuid);
int thin_set_active(struct thin *t, const struct lv *snapshot, bool active);

/* Resume the copies that a killed LVM has left suspended, if its caller has died too. */
void thin_resume(struct thin *t);

/* Make a writable draft from a snapshot.  thin_finish() makes it the copy of the volume @uuid. */
int thin_draft(struct thin *t, const struct lv *snapshot, const char *name, const u8 *uuid,
	       struct lv *made);
int thin_finish(struct thin *t, const u8 *uuid);

#endif /* RAFTBLK_TOOL_THIN_H */
