/* SPDX-License-Identifier: GPL-2.0 */
/* Finding members, and copies of them, on this machine's disks. */
#ifndef RAFTBLK_TOOL_SCAN_H
#define RAFTBLK_TOOL_SCAN_H

#include <sys/types.h>

#include "../../kernel/core/format/meta.h"
#include "signature.h"

/*
 * Is the device in use?  Then the module refuses it and says why.  So do not read it, because it
 * may be a disk that hangs.
 */
bool home_in_use(const char *path);

/* 'raftblk backup' names its snapshots so, with 8 hex digits.  Also in 60-raftblk.rules */
#define BACKUP_LV_PREFIX	"raftblk_backup_"

/* Is it such a snapshot?  That holds a member, but must never come up. */
bool home_is_backup(dev_t rdev);

/**
 * struct copy - a device that holds a member
 * @name, @uuid: of its volume
 * @vote, @ckpt: generations of the newest slots; each start writes a vote
 * @applied: the last entry that its newest checkpoint covers
 * @at_home: it is the device that its superblock names
 * @moved: its superblock names another device
 * @log: it has only the log of the member
 * @device: its identity, 0: unknown
 * @node: its node id
 * @elsewhere: it belongs to another machine, or nowhere
 * @replaced: it belongs nowhere, because another copy was started by force
 * @first: it is from the first release, and has to be converted
 * @newer: it needs a newer release.  Only @path and @name are known
 * @reused: what another program has put on the device, over one of the superblocks; or ""
 * @in_raid: it seems to be part of a RAID, which is the member's device.  @raid says why
 */
struct copy {
	char path[64];
	char name[RAFTBLK_NAME_LEN + 1];
	char uuid[37];
	u64 vote;
	u64 ckpt;
	u64 applied;
	u64 device;
	u32 node;
	bool at_home;
	bool moved;
	bool log;
	bool elsewhere;
	bool replaced;
	bool first;
	bool newer;
	bool in_raid;
	char reused[64];
	struct raid_label raid;
};

#define COPIES_MAX	1024	/* members on the disks of one machine */

/*
 * Find all members on this machine's disks; with @idle, only on those that are not in use.  Returns
 * how many there are.  Copies of shards are left out, because they come up with their root.
 */
int home_find(struct copy found[COPIES_MAX], bool idle);

/* Tell why a member that belongs to another machine does not come up, and what to do. */
void home_show_other(const struct copy *c);

/* > 0: @a is the member, < 0: @b is, 0: it cannot be decided. */
int home_compare(const struct copy *a, const struct copy *b);

/**
 * struct search - which devices to look for
 * @s: NULL: all members
 * @self: NULL: the log device of @s; else copies of @s, which is there
 * @rdev: the device of @self
 * @in_raid: find the parts of a RAID, instead of leaving them out
 * @idle: read no device that is in use; it may hang
 */
struct search {
	const struct raftblk_super *s;
	const struct copy *self;
	dev_t rdev;
	bool in_raid;
	bool idle;
};

/* Find the devices that @q describes.  @copies: room for COPIES_MAX.  Return how many. */
int find_copies(const struct search *q, struct copy *copies);

/* A member's device.  @super is without the key. */
struct home_disk {
	const char *path;
	dev_t rdev;
	struct raftblk_super super;
	struct copy self;
};

/*
 * Read the member on a device and how new it is.  Bypasses the cache, because the module writes
 * below it.  Return false if it cannot be read properly; then @d->self.newer may be set.
 */
bool home_describe(const char *path, struct home_disk *d);

/* Find the other devices that hold the same member, like find_copies(). */
int home_find_twins(const struct home_disk *d, struct copy *copies);

#endif /* RAFTBLK_TOOL_SCAN_H */
