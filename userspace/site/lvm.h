/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The logical volumes of a volume with shards: one for the root, and one for each copy on this
 * machine.  They are in one volume group, and are known by their tags, not by their names.
 *
 * The functions return EXIT_OK, or an exit code after an error message.
 */
#ifndef RAFTBLK_TOOL_LVM_H
#define RAFTBLK_TOOL_LVM_H

#include "../../kernel/core/format/meta.h"
#include "../lvm/lvm.h"

#define LVM_DISKS	256

/**
 * struct lvm - a volume group, and what one volume has in it
 * @uuid: of the volume
 * @witness: a new root gets the tag of a witness
 * @stale: @disk has to be read again before it is used
 * @disk: those on which new logical volumes may be made
 * @lv: 0: the root; then the shards
 */
struct lvm {
	u8 uuid[16];
	struct vg vg;
	bool witness;
	bool stale;
	u32 nr_disks;
	struct pv disk[LVM_DISKS];
	struct lv lv[RAFTBLK_MAX_SHARDS + 1];
};

static inline bool lvm_has(const struct lvm *lvm, u32 shard)
{
	return lvm->lv[shard].path[0];
}

/* Read a group by its name, or the one that the device @root is in. */
int lvm_read(struct lvm *lvm, const u8 *uuid, const char *group);
int lvm_read_root(struct lvm *lvm, const u8 *uuid, const char *root);

/* The space that a logical volume of this size takes. */
u64 lvm_round(const struct lvm *lvm, u64 bytes);

/* Read the group again if it has changed.  Then lvm_free() says how many bytes it has left. */
int lvm_refresh(struct lvm *lvm);
u64 lvm_free(const struct lvm *lvm);

/* Refuse if the group has not @bytes free.  @what: what they are for */
int lvm_check_room(struct lvm *lvm, u64 bytes, const char *what);

/* Make the logical volume for @shard of volume @name, on one physical volume if it fits. */
int lvm_create(struct lvm *lvm, const char *name, u32 shard, u64 bytes);
int lvm_extend(struct lvm *lvm, u32 shard, u64 bytes);

/* Remove the logical volume of one shard, or those of all copies. */
int lvm_remove(struct lvm *lvm, u32 shard);
int lvm_remove_copies(struct lvm *lvm);

/* Give all logical volumes of this volume the tag of the one with @uuid instead. */
int lvm_retag(const struct lvm *lvm, const u8 *uuid);

/* Activate the copies, and map those anew whose disk was put back. */
int lvm_activate(struct lvm *lvm);

/*
 * Activate the roots of all volumes; @at_boot only those that LVM may activate by itself.  Return
 * false if LVM is missing, or knows no root.
 */
bool lvm_activate_roots(bool at_boot);

/* Does LVM know a root of the volume @name?  Then @root is filled in. */
bool lvm_find_root(const char *name, struct lv *root);

#endif /* RAFTBLK_TOOL_LVM_H */
