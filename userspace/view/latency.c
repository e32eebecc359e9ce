// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>

#include "latency.h"

/* The buckets are fields named after their limits: le_64, le_128 ... and "more". */
u64 latency_limit(const struct spec_attr *a)
{
	if (a->number == RAFTBLK_A_LATENCY_SUM_US)
		return 0;
	return a->number == RAFTBLK_A_LATENCY_MORE ? LATENCY_ANY :
	       strtoull(a->name + strlen("le_"), NULL, 10);
}

u64 latency_count(const struct nl_latency *l, u64 us)
{
	u64 count = 0;

	if (l)
		spec_for_each(a, l)
			if (latency_limit(a) && latency_limit(a) <= us)
				count += spec_value(u64, l, a);
	return count;
}
