// SPDX-License-Identifier: GPL-2.0
/* The progress of a member that catches up. */
#include <stdio.h>
#include <string.h>

#include "../../../userspace/cluster/wait.h"
#include "../../../userspace/lib/json.h"
#include "../../../userspace/view/catchup.h"
#include "unit.h"

/* A volume that is catching up */
static struct json_object *volume(u64 done, u64 received)
{
	struct json_object *vol = json_object_new_object(), *c;

	json_object_object_add(vol, "last", json_object_new_uint64(5));
	json_object_object_add(vol, "applied", json_object_new_uint64(5));
	c = json_object_new_object();
	json_object_object_add(c, "source", json_object_new_uint64(2));
	json_object_object_add(c, "done", json_object_new_uint64(done));
	json_object_object_add(c, "total", json_object_new_uint64(1 << 30));
	json_object_object_add(c, "received", json_object_new_uint64(received));
	json_object_object_add(vol, "catchup", c);
	return vol;
}

static u64 seen_of(u64 done, u64 received)
{
	struct json_object *vol = volume(done, received);
	u64 seen = member_seen(vol);

	json_object_put(vol);
	return seen;
}

void test_waiting(void)
{
	check(seen_of(0, 0) != seen_of(4096, 0) && seen_of(0, 0) != seen_of(0, 512),
	      "a chunk and content that came are movement");
}

/* The line of a member that has so many MiB of 1024; @rate in MiB/s, @left in s: 0 is not known. */
static bool shows(const char *want, u64 done, u64 rate, u64 left)
{
	struct json_object *vol = volume(done << 20, done << 19);
	struct json_object *c = j_get(vol, "catchup");
	char text[CATCHUP_TEXT];

	if (rate)
		json_object_object_add(c, "rate", json_object_new_uint64(rate << 20));
	if (left)
		json_object_object_add(c, "left_ms", json_object_new_uint64(left * 1000));
	catchup_text(c, text);
	json_object_put(vol);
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
