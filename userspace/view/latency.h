/* SPDX-License-Identifier: GPL-2.0 */
/* How long operations took: a histogram as the module counts it. */
#ifndef RAFTBLK_LATENCY_H
#define RAFTBLK_LATENCY_H

#include "../module/spec_gen.h"

#define LATENCY_BUCKETS	20

/**
 * struct latency - a histogram
 * @sum_us: time of all operations together
 * @count: number of operations
 * @nr: number of buckets
 * @le_us: bucket: longest time that it counts; the last one has no limit (0)
 * @bucket: operations in it
 */
struct latency {
	u64 sum_us;
	u64 count;
	int nr;
	u64 le_us[LATENCY_BUCKETS];
	u64 bucket[LATENCY_BUCKETS];
};

/* Read "write_latency" or "log_latency" of a volume; all zeros if it is not there. */
void latency_read(struct nl_latency *from, struct latency *l);

/* What has been counted since @before. */
void latency_since(struct latency *l, const struct latency *before);

/* The time in µs within which @percent of the operations ended, to the next power of two. */
u64 latency_within(const struct latency *l, unsigned int percent);

#endif /* RAFTBLK_LATENCY_H */
