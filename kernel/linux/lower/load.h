/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Reading a member from its lower device when it is brought up.  @buf is a buffer of
 * RAFTBLK_META_BYTES that these functions may overwrite.  All of them may sleep.  Only those that
 * take a struct raftblk_lower_dev may be called while the worker runs, under lower->super_lock.
 */
#ifndef RAFTBLK_LOAD_H
#define RAFTBLK_LOAD_H

#include <linux/gfp.h>
#include <linux/types.h>

struct netlink_ext_ack;
struct raftblk_lower_dev;
struct raftblk_scrub_count;
struct raftblk_copy;

/* The most extents in a version map.  A map with this many takes 1 GiB of memory. */
#define RAFTBLK_VMAP_EXTENTS_MAX	(1U << 27)
/* If memory for the map is short, fail, instead of killing programs or trying forever. */
#define RAFTBLK_VMAP_GFP	(GFP_KERNEL | __GFP_RETRY_MAYFAIL | __GFP_NOWARN)

/*
 * Fill in the group's super, and open the log device if there is one.  Return 0, or -errno with a
 * message in @extack.
 */
int raftblk_load_super(struct raftblk_copy *copy, void *buf, struct netlink_ext_ack *extack);

/*
 * If one copy of the superblock is damaged or older, rewrite it from the other.  Call this only
 * after raftblk_load_replica() has succeeded, because a device that is refused must not be changed.
 * If there is a log device, do the same there, and count this start in both devices' superblocks.
 * Store the private key if it is new.  Return 0, or -errno with a message in @extack if that fails.
 */
int raftblk_load_restore_super(struct raftblk_copy *copy, void *buf,
			       struct netlink_ext_ack *extack);

/*
 * Change a field in both copies of the superblock, one after the other.  @good: the number of a
 * valid copy, 0 or 1.  @field, @value: see raftblk_super_set().  Return 0; -EBADMSG if that copy is
 * unreadable or damaged by now; or another -errno if a write has failed.
 */
int raftblk_load_change_super(struct raftblk_lower_dev *d, int good, void *buf,
			      u32 field, u64 value);

/* Write @buf to both copies of the superblock, one after the other.  Return 0 or -errno. */
int raftblk_load_write_super(struct raftblk_lower_dev *d, void *buf);

/* Write bad copies of the superblock again from memory, and count them. */
void raftblk_load_scrub_super(struct raftblk_lower_dev *d, void *buf,
			      struct raftblk_scrub_count *count);

/* Start the replica.  Return 0, or -errno with a message in @extack. */
int raftblk_load_replica(struct raftblk_copy *copy, void *buf, struct netlink_ext_ack *extack);
void raftblk_unload_replica(struct raftblk_copy *copy);

#endif /* RAFTBLK_LOAD_H */
