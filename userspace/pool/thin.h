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

#include "../shard/lvm.h"
#include "sight.h"

#define THIN_TAG_POOL	"raftblk_pool="		/* on all of them; the pool's UUID follows */
#define THIN_TAG_COPY	"raftblk_copy="		/* the volume's UUID follows */
#define THIN_TAG_SNAPSHOT	"raftblk_snapshot="	/* its own UUID follows */
#define THIN_TAG_DRAFT	"raftblk_draft="	/* in place of THIN_TAG_COPY, until a clone is whole */
#define THIN_TAG_SUSPECT	"raftblk_suspect="	/* a word for the reason follows */
#define THIN_TAG_NOTED	"raftblk_noted"		/* on the old metadata that a repair leaves */

#define THIN_NOT_ZEROING_TEXT \
	"the thin pool %s does not zero new blocks, so a volume could show the data of another one; " \
	"run 'lvchange --zero y %s'"

/* Why a logical volume may have wrong data, see suspect.h */
enum suspicion {
	SUSPECT_NONE,
	SUSPECT_FAILED,
	SUSPECT_REPAIRED,
	SUSPECT_NOT_ZEROED,
	SUSPECT_SET_BACK,
	SUSPICIONS
};

#define TAG_TEXT	64

/* Write a tag that ends in a UUID, and read one from a row of LVM's report. */
struct json_object;
char *tag_text(const char *key, const u8 *uuid, char text[TAG_TEXT]);
bool tag_uuid(struct json_object *row, const char *key, u8 *uuid);

/* @used: what it takes of the thin pool.  @draft: it has THIN_TAG_DRAFT */
struct thin_lv {
	u8 uuid[16];
	char path[2 * LVM_NAME + 8];
	u64 bytes;
	u64 used;
	bool active;
	bool suspended;
	bool draft;
	enum suspicion suspicion;
};

/**
 * struct thin - what LVM has for one pool
 * @pool: its UUID
 * @group: the volume group of the root
 * @name: VG/NAME of the thin pool, or ""
 * @read_at: when LVM said all this; 0: it has to be asked again
 * @suspicion: it holds for all that is in the thin pool, tagged or not
 * @old_metadata: VG/NAME of what a repair has left, unless that has THIN_TAG_NOTED; or ""
 * @lv, @snapshot: the copies; the snapshots and drafts
 */
struct thin {
	u8 pool[16];
	char group[LVM_NAME];
	char name[2 * LVM_NAME];
	u64 read_at;
	struct thin_space space;
	enum suspicion suspicion;
	char old_metadata[2 * LVM_NAME];
	u32 nr;
	u32 nr_snapshots;
	struct thin_lv lv[SIGHT_COPIES];
	struct thin_lv snapshot[CATALOG_RECORDS];
};

/* Ask LVM, unless its last answer is recent and has not been made void. */
int thin_refresh(struct thin *t, const u8 *pool);
const struct thin_lv *thin_find(const struct thin *t, const u8 *uuid);
const struct thin_lv *thin_find_snapshot(const struct thin *t, const u8 *uuid);

/* Make the thin pool of the pool @name in @group. */
int thin_make_pool(const u8 *pool, const char *name, const char *group);

/* The same for a machine that has lost its thin pool.  One that is not active is activated. */
int thin_restore_pool(struct thin *t, const char *name);

/* Remove the thin pool and all copies. */
int thin_remove_all(const u8 *pool);

/* Activate the thin pool and all copies, or only @lv. */
int thin_activate(struct thin *t, const struct thin_lv *lv);

/* @name: "POOL-VOLUME".  @made gets the new logical volume. */
int thin_create(struct thin *t, const char *name, const u8 *uuid, u64 bytes, struct thin_lv *made);
int thin_extend(struct thin *t, const struct thin_lv *lv, u64 bytes);

const char *thin_suspect_tag(enum suspicion why);

/* Give @lv THIN_TAG_SUSPECT, or @t->old_metadata THIN_TAG_NOTED. */
int thin_suspect(struct thin *t, const struct thin_lv *lv, enum suspicion why);
int thin_note_repair(struct thin *t);

/* Remove a copy, a snapshot or a draft. */
int thin_remove(struct thin *t, const struct thin_lv *lv);

/* Make a snapshot of the copy @origin.  It is read-only, and nothing activates it unasked. */
int thin_snapshot(struct thin *t, const struct thin_lv *origin, const char *name, const u8 *uuid);
int thin_set_active(struct thin *t, const struct thin_lv *snapshot, bool active);

/* Resume the copies that a killed LVM has left suspended, if its caller has died too. */
void thin_resume(struct thin *t);

/* Make a writable draft from a snapshot.  thin_finish() makes it the copy of the volume @uuid. */
int thin_draft(struct thin *t, const struct thin_lv *snapshot, const char *name, const u8 *uuid,
	       struct thin_lv *made);
int thin_finish(struct thin *t, const u8 *uuid);

#endif /* RAFTBLK_TOOL_THIN_H */
