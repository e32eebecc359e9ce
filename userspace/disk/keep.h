/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Keeping the right to write on this machine, without writing.
 *
 * A descriptor for reading does not keep it.  One for writing does, but some kernels do not mount
 * what a process could write to (bdev_allow_write_mounted=0).  So these descriptors allow neither.
 */
#ifndef RAFTBLK_TOOL_KEEP_H
#define RAFTBLK_TOOL_KEEP_H

/*
 * Get the right to write to a volume's device.  Return a descriptor that keeps it, or -1 with
 * errno.  EBUSY also means that a machine became the owner during the wait, and fell silent.
 */
int device_keep(const char *path);

/* The same for a device that is mounted here.  Return -1 if it is mounted without that right. */
int device_keep_mounted(const char *path);

#endif /* RAFTBLK_TOOL_KEEP_H */
