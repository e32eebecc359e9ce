/* SPDX-License-Identifier: GPL-2.0 */
/* Which devices LVM may read; see Documentation/internals/lvm.md.  Only for this folder. */
#ifndef RAFTBLK_TOOL_LVM_DISKS_H
#define RAFTBLK_TOOL_LVM_DISKS_H

#include "lvm.h"

#define DISKS_MAX	4096

/**
 * struct disks - what LVM may read
 * @vg: whose they are, or NULL in a search
 * @filtered: LVM's own filters and devices file choose among them.  Otherwise it reads them all
 */
struct disks {
	const struct vg *vg;
	bool filtered;
	u32 nr;
	dev_t rdev[DISKS_MAX];
};

/* The disks of @vg, as far as its mappings and the last search tell.  No device is opened. */
void disks_of_group(struct disks *d, const struct vg *vg);

/*
 * Begin a search: all physical volumes that answer in time, except those on raftblk volumes.
 * @silent gets the paths of the devices that do not.
 */
void disks_probe(struct disks *d, u32 seconds, char silent[LVM_PATH]);

/* Remember whose these are.  @l lists all that is left of @vg, or is the search if that is NULL. */
void disks_remember(const struct lvm_listing *l, const struct vg *vg);

bool disks_have_lv(const struct disks *d);
bool disks_equal(const struct disks *a, const struct disks *b);

/* A variable for the preloaded library if @d is filtered, else an option.  The caller frees it. */
char *disks_format(const struct disks *d);

#endif /* RAFTBLK_TOOL_LVM_DISKS_H */
