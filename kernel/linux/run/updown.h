/* SPDX-License-Identifier: GPL-2.0 */
/* Bringing volumes up, and taking them down. */
#ifndef RAFTBLK_UPDOWN_H
#define RAFTBLK_UPDOWN_H

#include "kind.h"
#include "table.h"

/**
 * raftblk_volume_up() - bring a member up from its lower device, or a client from its ticket
 * @out: the group, with a reference for the caller
 *
 * Return: 0, or -errno with a message in @extack: -EBUSY (device in use), -ENODATA, -EBADMSG,
 * -EOPNOTSUPP (see raftblk_super_decode()), -EEXIST (name or uuid is already up), -ENOSPC (device
 * smaller than the superblock says), ... Context: may sleep.
 */
int raftblk_volume_up(const struct raftblk_where *where, struct netlink_ext_ack *extack,
		      struct raftblk_group **out);

/* Give a bare copy its device, if it has none.  Return 0, or -errno with a message in @extack. */
int raftblk_volume_attach(struct raftblk_group *grp, struct netlink_ext_ack *extack);

/**
 * raftblk_volume_down() - take a member or a client down; a root takes its shards with it
 * @force: take the member down even if /dev/raftblkN is open.  Then the device's I/O ends with EIO,
 *	the device disappears, and its root is kept until the last opener has closed it
 *
 * If the lower device hangs, this returns after a few seconds, and @extack says so.  The lower
 * device and the module stay in use until the lower device answers.
 *
 * Return: 0; -EBUSY: the device is open, and @force is not set; -ENODEV: somebody else is already
 * taking the volume down; -ENOTEMPTY: it is a pool with volumes.  The caller keeps its reference.
 * Context: may sleep; not from the worker.
 */
int raftblk_volume_down(struct raftblk_group *grp, bool force,
			struct netlink_ext_ack *extack);

/*
 * Start a bare client that no command can find, for move.c.  Return it with the table's reference,
 * or ERR_PTR().  The second function ends it, unless it has got a device.
 */
struct raftblk_group *raftblk_heir_start(const struct raftblk_borrowed *b);
void raftblk_heir_drop(struct raftblk_group *client);

#endif /* RAFTBLK_UPDOWN_H */
