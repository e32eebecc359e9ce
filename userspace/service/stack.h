/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What is built on a device: mappings, loop devices, filesystems, swap.  Each function works on all
 * of that, from the top down, and prints what it has done.  Each may wait for the device.
 */
#ifndef RAFTBLK_STACK_H
#define RAFTBLK_STACK_H

#include <sys/types.h>

/* A frozen filesystem keeps its writers from ending, and its device even after an unmount. */
void stack_thaw(dev_t rdev);

/* End swapping, remove the loop devices on files, and unmount.  What a process uses stays. */
void stack_unmount(dev_t rdev);

/* The same, and remove the mappings and loop devices on @rdev. */
void stack_remove(dev_t rdev);

/* Kill the processes that use any of it, except the caller's parent. */
void stack_kill_users(dev_t rdev);

/* Kill only those that use a filesystem, and that a unit has started through su. */
void stack_kill_strays(dev_t rdev);

#endif /* RAFTBLK_STACK_H */
