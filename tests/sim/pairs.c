// SPDX-License-Identifier: GPL-2.0
/* How many seeds have run each pair of features.  A feature counts only if it was really used. */
#include "sim.h"

enum { PAXOS, WITNESS, SHARED, SHARDS, CLIENTS, LOCKS, ONCE, ADOPTED, FROM_0_1, FROM_0_2, CACHE };

#define TRAIT(name, counter, never)	{ name, offsetof(struct counters, counter), never }

/* @never: the features before it with which no user can have it */
static const struct trait {
	const char *name;
	size_t counter;
	u32 never;
} trait[SIM_TRAITS] = {
	[PAXOS] = TRAIT("paxos", promises, 0),
	[WITNESS] = TRAIT("witness", witness_seeds, 0),
	[SHARED] = TRAIT("shared", writes_shared, 0),
	[SHARDS] = TRAIT("shards", requests_to_shards, 1 << WITNESS),
	[CLIENTS] = TRAIT("clients", requests_of_clients, 0),
	[LOCKS] = TRAIT("locks", locks_taken, 0),
	[ONCE] = TRAIT("once", payloads_in_slots, 1 << SHARDS),
	[ADOPTED] = TRAIT("adopted", adopted_seeds, 1 << SHARDS),
	[FROM_0_1] = TRAIT("from 0.1", upgrades_from_0_1, 1 << SHARDS),
	[FROM_0_2] = TRAIT("from 0.2", upgrades_from_0_2, 1 << FROM_0_1),
	[CACHE] = TRAIT("cache", writes_cached, 0),
};

static bool was_used(const struct counters *before, u32 i)
{
	return memcmp((u8 *)before + trait[i].counter, (u8 *)sim.count + trait[i].counter, sizeof(u64));
}

void pairs_count(const struct counters *before)
{
	for (u32 a = 0; a < SIM_TRAITS; a++)
		for (u32 b = 0; b <= a; b++)
			sim.count->pair[a][b] += was_used(before, a) && was_used(before, b);
}

u32 pairs_print(const struct counters *sum)
{
	u32 missing = 0;

	printf("# %-9s", "seeds");
	for (u32 a = 0; a < SIM_TRAITS; a++)
		printf("%9s", trait[a].name);
	for (u32 a = 0; a < SIM_TRAITS; a++) {
		printf("\n# %-9s", trait[a].name);
		for (u32 b = 0; b <= a; b++) {
			if (trait[a].never & 1 << b)
				printf("%9s", "-");
			else
				printf("%9llu", (unsigned long long)sum->pair[a][b]);
			missing += !sum->pair[a][b] && !(trait[a].never & 1 << b);
		}
	}
	printf("\n");
	return missing;
}
