/* SPDX-License-Identifier: GPL-2.0 */
/* Disks that take time, and a program that keeps its queue full, for the members of world.h. */
#ifndef TIMED_H
#define TIMED_H

#include "world.h"

/**
 * struct timed_disk - times are in milliseconds
 * @serve: requests take turns, and each takes this long.  0: any number run at once
 * @write, @read: a request takes at least this long
 * @flush: a record then waits for a flush.  One flush runs at a time
 * @commit: a record takes this much longer if apply has written since the last one
 * @chunk: the same if it is the first write to a chunk of the ring
 * @trip: a read takes this much longer, and W1 takes that for the round trip to this member
 * @commits, @flushes: how often that has happened
 */
struct timed_disk {
	u32 serve, write, read, flush, commit, chunk, trip;
	u32 commits, flushes;
};

extern struct timed_disk timed_disk[4];	/* by id */

/* Three members with @disk, and all features.  W1 leads, and has the device open. */
void timed_start(struct timed_disk disk, void (*tune)(struct raftblk_replica_params *p));
/* Let time pass. */
void timed_pass(u64 ms);
/* Keep @depth requests of 4 KiB under way on @w for @ms.  Return how many have ended in that time. */
u32 timed_load(struct world *w, u8 op, u32 depth, u64 ms);
/* The longest time that one of them took. */
extern u64 timed_longest_ms;

#endif /* TIMED_H */
