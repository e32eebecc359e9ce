/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Making a new volume of a copy, and a new pool of a root.  rescue_pool.c and rescue_copy.c
 * decide whether that is right.  The functions that return an int return an exit code.
 */
#ifndef RAFTBLK_TOOL_POOL_RESCUE_H
#define RAFTBLK_TOOL_POOL_RESCUE_H

#include "../../cluster/rescue.h"
#include "../local/pool.h"
#include "../local/rescue_lvm.h"

/* rescue_pool.c, rescue_copy.c.  The device is a pool's root with the superblock @s, or a copy. */
int rescue_pool(struct target *t, const struct rescue_request *q, const struct raftblk_super *s);
int rescue_pooled(struct target *t, const struct rescue_request *q);

/* rescue_catalog.c */
int rescue_catalog(struct pool *p, const struct rescue_request *q);

/* rescue.c */

/* Read the copy @lv, which may be up or damaged, into the zeroed @f. */
int rescue_examine(const struct lv *lv, struct find *f);

/* Has an interrupted rescue given this root or copy a new identity already? */
bool rescue_is_halfway(const struct lv *lv, const struct raftblk_super *s);

/* Why the copy should be used only if there is no better one, or NULL. */
const char *rescue_flaw(const struct lv *lv, const struct find *f);

/* Refuse if another volume of @p->catalog has @name. */
int rescue_check_name(const struct pool *p, const struct lv *lv, const struct find *f,
		      const char *name);

/*
 * Make @lv the only copy of a new volume @name of @p, and start it.  If its old volume is of this
 * pool, that is deleted.  The caller has the lock.  After an interruption, call this again.
 */
int rescue_copy(struct pool *p, const struct lv *lv, const char *name);

/* The volume of the copy @f works, and has these @members, but no record.  Write one. */
int rescue_record(struct pool *p, const struct find *f, const struct raftblk_config *members);

/* rescue_root.c */

/* Say what the rescue of the root @f on @dev would do with each volume.  This may renew @s. */
int rescue_root_show(struct lvm_listing *s, const struct device *dev, const struct find *f,
		     bool force);

/* Give the root another identity.  It still has the old records, which count for nothing. */
int rescue_root_begin(const struct lv *root, const struct device *dev, struct find *f);

/*
 * That root is up as @p.  Take over thin pool and copies, and empty the catalog of the old records.
 * @left counts the copies that have failed, or that need @force.
 */
int rescue_root_finish(struct pool *p, bool force, u32 *left);

/* rescue.c.  How many copies should the volume have?  'set copies' changes no superblock. */
u32 rescue_copies(const struct pool *p, const struct raftblk_super *s,
		  const struct raftblk_config *members);

#endif /* RAFTBLK_TOOL_POOL_RESCUE_H */
