/* SPDX-License-Identifier: GPL-2.0 */
/*
 * All that the tool asks of LVM.  A command for a volume group reads only that group's disks; see
 * Documentation/internals/lvm.md.
 *
 * The functions that return an int return EXIT_OK, or an exit code after an error message.
 */
#ifndef RAFTBLK_TOOL_LVM_LVM_H
#define RAFTBLK_TOOL_LVM_LVM_H

#include "lv.h"

/*
 * For advice while volumes may wait.  The module keeps LVM from hanging at a volume, but not at a
 * layer on it, and not before release 0.5.  udev gives such layers a link in /dev/disk/on-volume.
 */
#define LVM_FILTER	" --config devices/filter=\\\"r/raftblk\\|on-volume/\\\""

#define THIN_NOT_ZEROING_TEXT \
	"the thin pool %s does not zero new blocks, so a volume could show the data of another one; " \
	"run 'lvchange --zero y %s" LVM_FILTER "'"

/* A physical volume that is present */
struct pv {
	struct vg vg;
	char name[LVM_NAME];
	u64 free;
	bool allocatable;
};

/*
 * It begins as zeros, may be filled again, and is empty after a failure.  A variable with
 * __listing is freed with its scope.
 * @lacks_disk: a physical volume was not found
 * @silent: the devices that have not answered a search
 */
struct lvm_listing {
	u32 nr;
	struct lv *lv;
	u32 nr_disks;
	struct pv *disk;
	bool lacks_disk;
	char silent[LVM_PATH];
};

#define for_each_lv(v, l)	for (const struct lv *v = (l)->lv; v < (l)->lv + (l)->nr; v++)
#define for_each_pv(v, l) \
	for (const struct pv *v = (l)->disk; v < (l)->disk + (l)->nr_disks; v++)

/* Is @device an active logical volume?  Then set the id and the name of @vg.  LVM is not asked. */
bool lvm_group_of(const char *device, struct vg *vg);

/* List one group.  Only this gives the state in the kernel. */
int lvm_list(struct lvm_listing *l, const struct vg *vg);

/* List all groups that LVM's configuration allows, on the disks that answer. */
int lvm_search(struct lvm_listing *l);

/* Refuse if the search @l has two groups called @name.  One of them may be a guest's. */
int lvm_check_unique(const struct lvm_listing *l, const char *name);

/* The search @l has not found @what.  Refuse if that proves nothing, because a device is silent. */
int lvm_check_complete(const struct lvm_listing *l, const char *what);

/* List and search without a message.  lvm_peek() waits for no lock, and only for seconds. */
void lvm_peek(struct lvm_listing *l, const struct vg *vg);
void lvm_try_search(struct lvm_listing *l);

/* Make sure that all disks of @vg are known, as far as they answer.  Only for this folder. */
void lvm_find_disks(const struct vg *vg);

void lvm_listing_free(struct lvm_listing *l);
#define __listing	__attribute__((cleanup(lvm_listing_free)))

/* Logical volumes of one group and one owner, with NULL at the end. */
#define LVS(...)	((const struct lv *[]){ __VA_ARGS__, NULL })

/* Make @lv with its tags: a root, a shard, or a copy that reads as zeros; or a thin pool. */
int lv_create(const struct lv *lv);
int lv_create_thin_pool(const struct lv *lv, u64 metadata_bytes);

/* Make a snapshot, a draft or a backup.  Only a draft is writable, and only a snapshot inactive. */
int lv_snapshot(const struct lv *lv, const struct lv *origin);

/* The percentage from which LVM's configuration refuses new thin volumes; 100 in doubt. */
#define LVM_THRESHOLD_MIN	50
u32 lv_threshold(const struct lv *thin_pool);

int lv_extend(const struct lv *lv, u64 bytes);

/* Give the first the tags of @as in one step.  The others lose and gain the same tags. */
int lv_retag(const struct lv *const *lvs, const struct lv *as);

/*
 * Remove one, or several shards.  A thin pool goes with all that is in it.  A thin volume stays if
 * its tags have changed.
 */
int lv_remove(const struct lv *const *lvs);

int lv_set_active(const struct lv *const *lvs, bool active);

/* Without a message.  @at_boot: only if LVM may activate it by itself */
void lv_try_activate(const struct lv *lv, bool at_boot);

/* Is the active @lv mapped to a disk that is gone?  LVM is not asked. */
bool lv_mapping_is_stale(const struct lv *lv);

/* Load the mapping again, without a message.  That resumes what a killed LVM has left suspended. */
void lv_refresh(const struct lv *lv);

/* From now on, keep only the newest backup of a group's metadata.  A pool would fill /etc. */
void lvm_keep_no_archive(void);

#endif /* RAFTBLK_TOOL_LVM_LVM_H */
