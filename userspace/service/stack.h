/* SPDX-License-Identifier: GPL-2.0 */
/* What is built on a device: mappings, loop devices, filesystems, swap. */
#ifndef RAFTBLK_STACK_H
#define RAFTBLK_STACK_H

#include <sys/types.h>

struct level;

/*
 * Call one of the functions below for all of that, from the top down.  Each prints what it has
 * done, and may wait for the device.
 */
void stack_walk(dev_t rdev, void (*work)(struct level *l));

/* A frozen filesystem keeps its writers from ending, and its device even after an unmount. */
void stack_thaw(struct level *l);

/* End swapping, remove the loop devices on files, and unmount.  What a process uses stays. */
void stack_unmount(struct level *l);

/* The same, and remove the mappings and loop devices on the lowest device. */
void stack_remove(struct level *l);

/* Kill the processes that use any of it, except the caller's parent. */
void stack_kill_users(struct level *l);

/* Kill only those that use a filesystem, and that a unit has started through su. */
void stack_kill_strays(struct level *l);

#endif /* RAFTBLK_STACK_H */
