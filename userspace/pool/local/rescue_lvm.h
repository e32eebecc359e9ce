/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The logical volumes of all pools on this machine, also of those that are down or gone, and the
 * tags by which they pass from one pool to another.
 *
 * The functions return EXIT_OK, or an exit code after an error message.
 */
#ifndef RAFTBLK_TOOL_RESCUE_LVM_H
#define RAFTBLK_TOOL_RESCUE_LVM_H

#include "thin.h"

/* List the group of @device; or all groups, if that is no active logical volume. */
int stock_read(struct lvm_listing *s, const char *device);

/* These return NULL if there is none. */
const struct lv *stock_at(const struct lvm_listing *s, enum lv_kind kind, const char *path);
const struct lv *stock_of_pool(const struct lvm_listing *s, enum lv_kind kind, const u8 *pool);

/* The root of the pool that uses @copy.  NULL: that is left over, or its rescue has begun. */
const struct lv *stock_user(const struct lvm_listing *s, const struct lv *copy);

/* Activate the copies in the thin pool @thin, as far as that works, and note it in @s. */
int stock_activate(struct lvm_listing *s, const struct lv *thin);

/* Tag a root or a copy as one whose rescue has begun.  Then tend does not see the copy. */
int stock_begin(const struct lv *lv);

/* Take that tag off.  A copy becomes that of the volume @uuid in @pool, in the same step. */
int stock_end_root(const struct lv *root);
int stock_end_copy(const struct lv *lv, const u8 *pool, const u8 *uuid);

/* Give a root or a thin pool to @pool. */
int stock_give(const struct lv *lv, const u8 *pool);

/*
 * This machine is about to join the pool @name.  If @vg has the thin pool of an earlier one
 * of that name, give it to @pool, and set @inherited.  Its copies keep their tags, so tend does not
 * see them.
 */
int stock_inherit(const struct vg *vg, const char *name, const u8 *pool, bool *inherited);

#endif /* RAFTBLK_TOOL_RESCUE_LVM_H */
