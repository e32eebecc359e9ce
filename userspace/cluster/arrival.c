// SPDX-License-Identifier: GPL-2.0
#include <unistd.h>

#include "../lib/clock.h"
#include "../lib/json.h"
#include "arrival.h"

#define POLL_MS		20

void arrival_await(struct nl *nl, const char *volume, u32 ms,
		   bool (*has_arrived)(struct json_object *vol, const void *what), const void *what)
{
	u64 deadline = now_ms() + ms;
	struct json_object *all;

	while (now_ms() < deadline && !nl_get(nl, volume, &all)) {
		struct json_object *vol = json_object_array_get_idx(all, 0);
		bool done = j_bool(vol, "fault") || j_bool(vol, "removed") || has_arrived(vol, what);

		json_object_put(all);
		if (done)
			return;
		usleep(POLL_MS * 1000);
	}
}
