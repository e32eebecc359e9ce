/* SPDX-License-Identifier: GPL-2.0 */
/* Histograms of how long operations took. */
#ifndef RAFTBLK_LATENCY_H
#define RAFTBLK_LATENCY_H

#include <linux/bitops.h>
#include <linux/math64.h>
#include <linux/minmax.h>
#include <linux/time64.h>

#include "../../uapi/raftblk.h"

/* Number of buckets in struct raftblk_latency. */
#define RAFTBLK_LATENCY_BUCKETS	(RAFTBLK_A_LATENCY_MORE - RAFTBLK_A_LATENCY_LE_64 + 1)

/**
 * struct raftblk_latency - how many operations took how long
 * @sum_us: total time of all operations
 * @bucket: bucket i counts the operations that took at most 64 << i µs and are in no earlier
 *	bucket.  The last one counts all that took longer
 */
struct raftblk_latency {
	u64 sum_us;
	u64 bucket[RAFTBLK_LATENCY_BUCKETS];
};

/* Worker only: count an operation that began at @since and ended at @now. */
static inline void raftblk_latency_note(struct raftblk_latency *l, u64 since, u64 now)
{
	u64 us = div_u64(now - since, NSEC_PER_USEC);

	l->sum_us += us;
	l->bucket[min(fls64(us ? (us - 1) >> 6 : 0), RAFTBLK_LATENCY_BUCKETS - 1)]++;
}

#endif /* RAFTBLK_LATENCY_H */
