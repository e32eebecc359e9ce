/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The logical volumes of all pools on this machine, also of those that are down or gone, and the
 * tags by which they pass from one pool to another.
 *
 * The functions return EXIT_OK, or an exit code after an error message.
 */
#ifndef RAFTBLK_TOOL_RESCUE_LVM_H
#define RAFTBLK_TOOL_RESCUE_LVM_H

#include <sys/types.h>

#include "thin.h"

/* On a root or a copy whose rescue has begun; its old UUID follows. */
#define RESCUE_TAG	"raftblk_rescue="

enum stock_kind {
	STOCK_OTHER,
	STOCK_ROOT,
	STOCK_THIN,
	STOCK_COPY,
	STOCK_SNAPSHOT,
};

/**
 * struct stock_lv - a logical volume
 * @path: /dev/VG/NAME
 * @thin: the path of the thin pool that it is in, or ""
 * @pool: the UUID of its pool, by its tag
 * @uuid: that of a copy's volume.  If @begun, that of the volume or pool before the rescue
 * @begun: it has RESCUE_TAG
 * @suspect: it has THIN_TAG_SUSPECT
 */
struct stock_lv {
	enum stock_kind kind;
	char path[2 * LVM_NAME + 8];
	char thin[2 * LVM_NAME + 8];
	u8 pool[16];
	u8 uuid[16];
	bool begun;
	bool suspect;
	bool active;
	dev_t rdev;
};

/* It begins as zeros. */
struct stock {
	u32 nr;
	struct stock_lv *lv;
};

#define stock_for_each(l, s) \
	for (const struct stock_lv *l = (s)->lv; l < (s)->lv + (s)->nr; l++)

/* Ask LVM, also once more.  Call stock_free() in any case. */
int stock_read(struct stock *s);
void stock_free(struct stock *s);

/* These return NULL if there is none. */
const struct stock_lv *stock_at(const struct stock *s, enum stock_kind kind, const char *path);
const struct stock_lv *stock_of_pool(const struct stock *s, enum stock_kind kind, const u8 *pool);

/* The root of the pool that uses @copy.  NULL: that is left over, or its rescue has begun. */
const struct stock_lv *stock_user(const struct stock *s, const struct stock_lv *copy);

/* Activate the copies in the thin pool @thin, as far as that works, and read @s again. */
int stock_activate(struct stock *s, const struct stock_lv *thin);

/* Give a root or a copy RESCUE_TAG.  A copy loses THIN_TAG_COPY, so tend does not see it. */
int stock_begin(const struct stock_lv *lv);

/* Take that tag off.  A copy becomes that of the volume @uuid in @pool, in the same step. */
int stock_end_root(const char *path, const u8 *old);
int stock_end_copy(const struct stock_lv *lv, const u8 *pool, const u8 *uuid);

/* Give a root or a thin pool to @pool. */
int stock_give(const struct stock_lv *lv, const u8 *pool);

/* A thin pool goes with all that is in it. */
int stock_remove(const struct stock_lv *lv);

/*
 * This machine is about to join the pool @name.  If @group has the thin pool of an earlier one
 * of that name, give it to @pool, and set @inherited.  Its copies keep their tags, so tend does not
 * see them.
 */
int stock_inherit(const char *group, const char *name, const u8 *pool, bool *inherited);

#endif /* RAFTBLK_TOOL_RESCUE_LVM_H */
