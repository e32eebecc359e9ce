// SPDX-License-Identifier: GPL-2.0
#include <unistd.h>

#include "../lib/clock.h"
#include "../module/observe.h"
#include "arrival.h"

#define POLL_MS		20

void arrival_await(struct nl *nl, const struct group *group, u32 ms,
		   bool (*has_arrived)(struct nl_volume *vol, const void *what), const void *what)
{
	u64 deadline = now_ms() + ms;
	struct nl_volume *vol;

	while (now_ms() < deadline && !nl_get_group(nl, group, &vol)) {
		bool done = !own_is(vol, RUNNING) || has_arrived(vol, what);

		spec_put(vol);
		if (done)
			return;
		usleep(POLL_MS * 1000);
	}
}
