/* SPDX-License-Identifier: GPL-2.0 */
/* How long operations took: a histogram as the module counts it. */
#ifndef RAFTBLK_LATENCY_H
#define RAFTBLK_LATENCY_H

#include "../module/spec_gen.h"

#define LATENCY_ANY	(~0ULL)

/* The longest time in µs that the bucket @a counts, or LATENCY_ANY.  0: the field is no bucket. */
u64 latency_limit(const struct spec_attr *a);

/* How many operations took @us at most?  @l may be NULL. */
u64 latency_count(const struct nl_latency *l, u64 us);

#endif /* RAFTBLK_LATENCY_H */
