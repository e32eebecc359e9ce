/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The disk: /dev/raftblkN, its requests, and who has it open.
 *
 * A session begins with the first open for writing.  This node then becomes the owner, which is the
 * only node that may write.  The session ends when the last writer closes the disk; see openers.h.
 * Without the feature "writers", it ends only when the last opener of any kind does.
 *
 * A keeper opens the disk with access mode 3, which allows only ioctls.  It counts as a writer, but
 * does not keep any kernel from mounting the disk.  `raftblk serve` is one, so its open is wary;
 * see struct raftblk_open.
 *
 * A witness has no data, but it has a disk with capacity 0, which nobody can open.  So a program
 * that wants to write to /dev/raftblkN gets an error, instead of creating a file with that name.
 */
#ifndef RAFTBLK_BLK_H
#define RAFTBLK_BLK_H

#include <linux/types.h>

struct netlink_ext_ack;
struct raftblk_copy;
struct raftblk_group;
struct raftblk_open;
struct raftblk_req;
struct raftblk_volume;

/* Allocate the disk without making it visible.  Return 0, or -errno with a message in @extack. */
int raftblk_blk_alloc(struct raftblk_volume *vol, struct netlink_ext_ack *extack);

/* Make the disk visible: it can be opened from now on, and holds a reference to the root. */
int raftblk_blk_add(struct raftblk_volume *vol, struct netlink_ext_ack *extack);

/**
 * raftblk_blk_close_gate() - prevent further opens
 *
 * Return: 0; -EBUSY: the device is open, and @force is not set, so nothing has changed; -ENODEV:
 * somebody else has already called this, and is taking the volume down.
 */
int raftblk_blk_close_gate(struct raftblk_volume *vol, bool force);

/*
 * Remove the disk.  This writes back dirty pages of its page cache, so the worker must still run to
 * end these writes.  When this returns, nobody can open the disk or submit a request any more.
 */
void raftblk_blk_remove(struct raftblk_volume *vol);

/*
 * Wait until every request has ended.  Call this after raftblk_blk_remove().  A lower device that
 * hangs may still write into the pages of a reader, so this waits until the device answers.
 */
void raftblk_blk_drain(struct raftblk_volume *vol);

/*
 * Drop the volume's reference to its disk.  Call this after raftblk_blk_drain(), or if the disk was
 * never added.  Tasks that still have the disk open keep the gendisk, which keeps the volume.
 */
void raftblk_blk_put(struct raftblk_volume *vol);

/* How many cached writes have failed since the disk was last opened for writing? */
u32 raftblk_blk_lost_writes(struct raftblk_volume *vol);

/* Worker only, except for raftblk_blk_is_due() and raftblk_blk_hurry() */

/*
 * Pass the submitted requests to the replica, or fail them if the replica was stopped.  Writes that
 * still gather are left, unless @all is set.
 */
void raftblk_blk_take(struct raftblk_group *grp, bool all);

/* After raftblk_publish_state(): tell the core if a suspended cache has become empty.  Has it? */
bool raftblk_blk_report_drained(struct raftblk_group *grp);

/* Have enough requests come for the worker to take them now?  See raftblk_replica_gather(). */
bool raftblk_blk_is_due(struct raftblk_group *grp);
/* Make raftblk_blk_is_due() true, however few requests there are. */
void raftblk_blk_hurry(struct raftblk_group *grp);
/* Begin the read that the replica has planned for @req. */
void raftblk_blk_read(struct raftblk_copy *copy, struct raftblk_req *req);
void raftblk_blk_done(struct raftblk_group *grp, struct raftblk_req *req);
/* Tell userspace that the volume can be read now, or that its content may have changed. */
void raftblk_blk_changed(struct raftblk_volume *vol);
/* The volume has gained features, so its readers may no longer keep the right to write. */
void raftblk_blk_upgraded(struct raftblk_volume *vol);
/* The volume now has this size: tell the block layer and userspace. */
void raftblk_blk_resized(struct raftblk_volume *vol, u64 sectors);
void raftblk_blk_opened(struct raftblk_group *grp, struct raftblk_open *open);

#endif /* RAFTBLK_BLK_H */
