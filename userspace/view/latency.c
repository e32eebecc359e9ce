// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>

#include "latency.h"

/* The buckets are fields named after their limits: le_64, le_128 ... and "more". */
void latency_read(struct nl_latency *from, struct latency *l)
{
	*l = (struct latency){ .sum_us = from->sum_us };
	spec_for_each(a, from) {
		if (a->number == RAFTBLK_A_LATENCY_SUM_US || l->nr == LATENCY_BUCKETS)
			continue;
		if (a->number != RAFTBLK_A_LATENCY_MORE)
			l->le_us[l->nr] = strtoull(a->name + strlen("le_"), NULL, 10);
		l->bucket[l->nr] = spec_value(u64, from, a);
		l->count += l->bucket[l->nr++];
	}
}

void latency_since(struct latency *l, const struct latency *before)
{
	/* It came up again meanwhile. */
	if (before->count > l->count)
		return;
	l->count -= before->count;
	l->sum_us -= before->sum_us;
	for (int i = 0; i < before->nr; i++)
		l->bucket[i] -= before->bucket[i];
}

u64 latency_within(const struct latency *l, unsigned int percent)
{
	u64 seen = 0;

	for (int i = 0; i < l->nr; i++) {
		seen += l->bucket[i];
		if (seen && seen * 100 >= l->count * percent)
			return l->le_us[i] ? l->le_us[i] : 2 * l->le_us[max(i, 1) - 1];
	}
	return 0;
}
