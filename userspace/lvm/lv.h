/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A logical volume, and what its tags say.  raftblk knows its own by their tags, not by their
 * names.  Nothing here does I/O.
 */
#ifndef RAFTBLK_TOOL_LVM_LV_H
#define RAFTBLK_TOOL_LVM_LV_H

#include <sys/types.h>

#include "../../kernel/core/base/port.h"

#define LVM_NAME	128
#define LVM_PATH	(2 * LVM_NAME + 8)
#define LVM_ID		40

#define LVM_FOUND	"found"		/* and a suffix: data that LVM did not list */
#define LVM_TAG_VOLUME	"raftblk_volume="
#define LVM_TAG_SHARD	"raftblk_shard="

enum lv_kind {
	LV_OTHER,	/* raftblk has not made it */
	LV_ROOT,	/* of a pool, or of a volume with shards */
	LV_SHARD,
	LV_THIN_POOL,
	LV_COPY,	/* of a volume in a pool; on a witness, it is thick and has only the log */
	LV_SNAPSHOT,
	LV_DRAFT,	/* a clone that is not whole yet */
	LV_BACKUP,	/* the snapshot that a backup reads */
};

/* Why a logical volume may have wrong data, see pool/local/suspect.h */
enum suspicion {
	SUSPECT_NONE,
	SUSPECT_FAILED,
	SUSPECT_REPAIRED,
	SUSPECT_NOT_ZEROED,
	SUSPECT_SET_BACK,
	SUSPICIONS
};

/* A volume group.  Only its @id is unique.  The sizes are in bytes. */
struct vg {
	char id[LVM_ID];
	char name[LVM_NAME];
	u64 extent;
	u64 free;
	u64 metadata_free;
};

/**
 * struct lv - a logical volume
 * @path: /dev/VG/NAME
 * @thin: the path of the thin pool that it is in, or ""
 * @disk: the physical volume on which a root or a shard begins, or ""
 * @profile: the configuration profile that it or its group has, or ""
 * @pool: the UUID of its pool, or of its volume with shards
 * @uuid: that of a snapshot, or of a copy's or draft's volume.  If @begun, that of the volume or
 *	pool before the rescue
 * @begun: its rescue has begun, so it is no copy for tend
 * @witness: it is the root of a machine that is only a witness of its pool
 * @noted: it is old metadata, and the pool has acted on that repair
 * @failed: the thin pool needs a check, has failed, or is read-only
 * @partial: it lacks a disk, or LVM cannot tell its state
 * @zeroes: the thin pool zeroes new blocks
 * @overflowed: the thick snapshot has run out of room
 */
struct lv {
	struct vg vg;
	char id[LVM_ID];
	char path[LVM_PATH];
	char thin[LVM_PATH];
	char disk[LVM_NAME];
	char profile[LVM_NAME];
	u64 bytes;
	u64 metadata_bytes;
	dev_t rdev;
	bool active;
	bool linear;

	/* From the tags */
	enum lv_kind kind;
	u8 pool[16];
	u8 uuid[16];
	u32 shard;
	enum suspicion suspicion;
	bool begun;
	bool witness;
	bool noted;

	/* The state in the kernel */
	double data_percent;
	double metadata_percent;
	bool suspended;
	bool failed;
	bool partial;
	bool zeroes;
	bool overflowed;
};

/* Is it one that a pool keeps in its thin pool? */
static inline bool lv_is_thin_volume(const struct lv *lv)
{
	return lv->kind == LV_COPY || lv->kind == LV_SNAPSHOT || lv->kind == LV_DRAFT;
}

/* Is it a witness's log in the pool with this UUID, or the draft of one? */
bool lv_is_witness_log(const struct lv *lv, const u8 *pool);

/* The tags that say what it is come first. */
struct lv_tags {
	u32 nr;
	char tag[5][64];
};

/* Convert between fields and tags.  @list has commas between the tags; @lv->path is set. */
void lv_parse_tags(struct lv *lv, const char *list, bool is_thin_pool);
struct lv_tags lv_format_tags(const struct lv *lv);
const char *lv_suspect_tag(enum suspicion why);

/* Make NAME-SUFFIX into a name that LVM takes. */
void lvm_make_name(char lv_name[LVM_NAME], const char *name, const char *suffix);

/* The reverse: get NAME from the name of @lv.  Return false if that has no suffix. */
bool lvm_owner_name(char name[LVM_NAME], const struct lv *lv);

/* Describe a logical volume of that name, which does not exist yet. */
struct lv lv_describe(const struct vg *vg, enum lv_kind kind, const u8 *pool, const char *name,
		      const char *suffix);

/* NAME, and VG/NAME */
const char *lv_name(const struct lv *lv);
const char *lv_full_name(const struct lv *lv);

/* Has 'lvconvert --repair' left @lv behind, when it repaired the thin pool with the path @thin? */
bool lv_is_old_metadata(const struct lv *lv, const char *thin);

/* Refuse two logical volumes with the same tags.  Return an exit code. */
int lv_refuse_twins(const struct lv *a, const struct lv *b);

#endif /* RAFTBLK_TOOL_LVM_LV_H */
