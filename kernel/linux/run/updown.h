/* SPDX-License-Identifier: GPL-2.0 */
/* Bringing volumes up, taking them down, and finding them. */
#ifndef RAFTBLK_UPDOWN_H
#define RAFTBLK_UPDOWN_H

#include <linux/types.h>

struct netlink_ext_ack;
struct raftblk_volume;
struct raftblk_where;

/**
 * raftblk_volume_up() - bring a member up from its lower device
 * @out: the volume, with a reference for the caller
 *
 * Return: 0, or -errno with a message in @extack: -EBUSY (device in use), -ENODATA, -EBADMSG,
 * -EOPNOTSUPP (see raftblk_super_decode()), -EEXIST (name or uuid is already up), -ENOSPC (device
 * smaller than the superblock says), ... Context: may sleep.
 */
int raftblk_volume_up(const struct raftblk_where *where, struct netlink_ext_ack *extack,
		      struct raftblk_volume **out);

/**
 * raftblk_volume_down() - take a member down
 * @force: take the member down even if /dev/raftblkN is open.  Then the device's I/O ends with EIO,
 *	the device disappears, and struct raftblk_volume is kept until the last opener has closed it
 *
 * If the lower device hangs, this returns after a few seconds, and @extack says so.  The lower
 * device and the module stay in use until the lower device answers.
 *
 * Return: 0; -EBUSY: the device is open, and @force is not set; -ENODEV: somebody else is already
 * taking the volume down.  The caller keeps its reference. Context: may sleep; not from the worker.
 */
int raftblk_volume_down(struct raftblk_volume *vol, bool force,
			struct netlink_ext_ack *extack);

/*
 * Find a volume that is up: the one with the lowest minor number from @first to @last.  If @name
 * is not NULL, look only for this name.  Return the volume with a reference, or NULL.
 */
struct raftblk_volume *raftblk_volume_find(const char *name, u32 first, u32 last);

/* Return a number that changes when a volume comes up or goes down.  It is never 0. */
u32 raftblk_volume_generation(void);

int raftblk_volume_init(void);

/* Called when the module is unloaded.  Waits until the last struct raftblk_volume is freed. */
void raftblk_volume_exit(void);

#endif /* RAFTBLK_UPDOWN_H */
