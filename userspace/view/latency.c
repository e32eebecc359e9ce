// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>

#include "../lib/json.h"
#include "latency.h"

/* The buckets are fields named after their limits: le_64, le_128 ... and "more". */
void latency_read(struct json_object *j, struct latency *l)
{
	memset(l, 0, sizeof(*l));
	if (!j)
		return;
	l->sum_us = j_u64(j, "sum_us");
	json_object_object_foreach(j, name, value) {
		if ((strncmp(name, "le_", 3) && strcmp(name, "more")) || l->nr == LATENCY_BUCKETS)
			continue;
		l->le_us[l->nr] = name[0] == 'l' ? strtoull(name + 3, NULL, 10) : 0;
		l->bucket[l->nr] = json_object_get_uint64(value);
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
