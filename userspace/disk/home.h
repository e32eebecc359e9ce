/* SPDX-License-Identifier: GPL-2.0 */
/* Is a device the member that it claims to be, or a copy of it? */
#ifndef RAFTBLK_HOME_H
#define RAFTBLK_HOME_H

#include "device.h"

/* Identify this machine and the device at @path, as far as they have an identity. */
void home_here(const char *path, struct raftblk_home *home);

/*
 * Is the device in use?  Then the module refuses it and says why.  So do not read it, because it
 * may be a disk that hangs.
 */
bool home_in_use(const char *path);

/**
 * home_check() - may the member on this device come up here?
 * @force: the user says that no other copy runs or ever will
 *
 * Refuses, with a message, a disk that belongs to another machine, and a disk of which this
 * machine has a copy that is newer or equally new.  If the disk may come up, it belongs
 * here from now on; with @force, its copies on this machine belong nowhere.
 *
 * Return: EXIT_OK, also if the device cannot be read properly, because the module will say
 * why; or an exit code.
 */
int home_check(const char *path, bool force);

/*
 * Before that with @force, have it confirmed if the disk is one of another machine.  Return EXIT_OK
 * or an exit code.
 */
int home_confirm(const char *path);

/**
 * struct copy - a device that holds a member
 * @name, @uuid: of its volume
 * @vote, @ckpt: generations of the newest slots; each start writes a vote
 * @at_home: it is the device that its superblock names
 * @device: its identity, 0: unknown
 * @node: its node id
 * @elsewhere: it belongs to another machine, or nowhere
 * @replaced: it belongs nowhere, because another copy was started by force
 * @first: it is from the first release, and has to be converted
 * @in_raid: it is part of a RAID, which is the member's device
 */
struct copy {
	char path[64];
	char name[RAFTBLK_NAME_LEN + 1];
	char uuid[37];
	u64 vote;
	u64 ckpt;
	u64 device;
	u32 node;
	bool at_home;
	bool elsewhere;
	bool replaced;
	bool first;
	bool in_raid;
};

#define COPIES_MAX	1024	/* members on the disks of one machine */

/**
 * home_find_log() - find the device that a member's log is on
 * @path: the member's device
 * @tell: say so if it is missing
 * @log: receives the path; "" if the log is on @path, or if that cannot be read
 * @size: of @log
 *
 * Return: EXIT_OK; EXIT_NO_LOG if the log device is missing; or another exit code.  An error
 * comes with a message that names the volume and the device.
 */
int home_find_log(const char *path, bool tell, char *log, size_t size);

/* Fail if the superblock @s, found at @path, is that of a log device and not of a member. */
int home_refuse_log(const char *path, const struct raftblk_super *s);

/*
 * The same as home_find_log(), and open it as @dev->log; see device_open().  To write is refused if
 * a copy of the member's device is there, because it has the same log.
 */
int home_open_log(struct device *dev, bool write);

/*
 * Find all members on this machine's disks; with @idle, only on those that are not in use.  Returns
 * how many there are.
 */
int home_find(struct copy found[COPIES_MAX], bool idle);

/* Tell why a member that belongs to another machine does not come up, and what to do. */
void home_show_other(const struct copy *c);

/* > 0: @a is the member, < 0: @b is, 0: it cannot be decided. */
int home_compare(const struct copy *a, const struct copy *b);

#endif /* RAFTBLK_HOME_H */
