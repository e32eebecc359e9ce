// SPDX-License-Identifier: GPL-2.0
/*
 * Faults that today's code is known to have.  A seed that runs into one ends there, and is counted.
 * With --strict it fails.  A case that no longer happens fails, too, so that it is taken off the list.
 */
#include "sim.h"

static const char *const text[KNOWN_CASES] = {
	[KNOWN_LINK] = "a machine that opens, or forwards its requests, waits while its link to a leader is cut",
	[KNOWN_QUEUE] = "reads in a deep queue are slow and time out on a client, and with shards",
	[KNOWN_LOCKS] = "locks that are taken all the time starve a client",
	[KNOWN_YIELD] = "with shards, an open that fails fences the owner",
	[KNOWN_VIEW] = "a client never learns the key of a member that joined while it was away",
	[KNOWN_UNSHARE] = "shared=no leaves an old writer in a shard that was never shared",
	[KNOWN_HUNG_READ] = "the verdict misses a single read of the log that hangs",
};

/* Thousands of seeds may pass without these. */
#define RARE	(1U << KNOWN_VIEW | 1U << KNOWN_HUNG_READ)

u32 known_print(const struct counters *sum)
{
	u32 never = 0;

	for (u32 i = KNOWN_NONE + 1; i < KNOWN_CASES; i++) {
		printf("# known fault in %llu seeds: %s\n", (unsigned long long)sum->known[i], text[i]);
		never += !sum->known[i] && !(RARE & 1U << i);
	}
	return never;
}
