// SPDX-License-Identifier: GPL-2.0
/* The progress of a member that catches up. */
#include <stdio.h>
#include <string.h>

#include "../../../userspace/cluster/wait.h"
#include "../../../userspace/view/catchup.h"
#include "unit.h"

static u64 seen_of(u64 done, u64 received)
{
	return member_seen(&(struct nl_volume){ .catchup = { .done = done,
							     .received = received } });
}

void test_waiting(void)
{
	check(seen_of(0, 0) != seen_of(4096, 0) && seen_of(0, 0) != seen_of(0, 512),
	      "a chunk and content that came are movement");
}

/* The line of a member that has so many MiB of 1024; @rate in MiB/s, @left in s: 0 is not known. */
static bool shows(const char *want, u64 done, u64 rate, u64 left)
{
	struct nl_catchup c = {
		.source = 2, .done = done << 20, .total = 1 << 30, .received = done << 19,
		.rate = rate << 20, .left_ms = left * 1000,
		.has.rate = !!rate, .has.left_ms = !!left,
	};
	char text[CATCHUP_TEXT];

	catchup_text(&c, "node 2", text);
	if (!strcmp(text, want))
		return true;
	printf("# %s\n", text);
	return false;
}

void test_catchup(void)
{
	check(shows("[###...........................]  10%  110 MiB of 1 GiB, "
		    "55 MiB received, now from node 2", 110, 0, 0), "catching up: no rate is known yet");
	check(shows("[###...........................]  11%  120 MiB of 1 GiB, 5 MiB/s, 4 min left, "
		    "60 MiB received, now from node 2", 120, 5, 181), "catching up: rate and time left");
	check(shows("[###############...............]  50%  512 MiB of 1 GiB, 20 MiB/s, 26 s left, "
		    "256 MiB received, now from node 2", 512, 20, 25), "catching up: in seconds");
	check(shows("[#######.......................]  25%  256 MiB of 1 GiB, 1 MiB/s, 2 h 5 min left, "
		    "128 MiB received, now from node 2", 256, 1, 7500), "catching up: in hours");
	check(shows("[#######.......................]  25%  256 MiB of 1 GiB, 1 MiB/s, 12 days left, "
		    "128 MiB received, now from node 2", 256, 1, 1000000), "catching up: in days");
	check(shows("[##############################] 100%  1 GiB of 1 GiB, "
		    "512 MiB received; the newest writes follow", 1024, 12, 0),
	      "catching up: the data is there");
}
