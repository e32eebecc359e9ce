// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>

#include "../lib/size.h"
#include "../module/volume.h"
#include "latency.h"
#include "status.h"
#include "top.h"

/* How fast has a counter of a volume or member grown in @ms?  @old: NULL if that was not there */
#define rate(now, old, field, ms)	((old) ? per_second((now)->field, (old)->field, ms) : 0)

static u64 per_second(u64 now, u64 old, u64 ms)
{
	return ms && now > old ? (now - old) * 1000 / ms : 0;
}

static char *format_us(u64 us, char *text)
{
	if (us < 1000)
		sprintf(text, "%" PRIu64 " us", us);
	else if (us < 1000000)
		sprintf(text, "%.1f ms", us / 1e3);
	else
		sprintf(text, "%.1f s", us / 1e6);
	return text;
}

/* The time in µs within which @nr operations since @before ended, to the next power of two. */
static u64 time_for(u64 nr, const struct nl_latency *now, const struct nl_latency *before)
{
	u64 us = 0;

	spec_for_each(a, now) {
		if (latency_limit(a) == LATENCY_ANY)
			break;
		us = latency_limit(a);
		if (latency_count(now, us) - latency_count(before, us) >= nr)
			return us;
	}
	return 2 * us;
}

/* One kind of operations; @latency: NULL if their time is not counted */
static void show_work(const char *title, u64 nr, u64 bytes, struct nl_latency *latency,
		      struct nl_latency *before)
{
	char mean[24], half[24], most[24];
	u64 count = latency_count(latency, LATENCY_ANY);

	printf("  %-10s  %8" PRIu64 "/s  %10s/s", title, nr, SIZE_TEXT(bytes));
	/* It came up again meanwhile. */
	if (latency_count(before, LATENCY_ANY) > count)
		before = NULL;
	count -= latency_count(before, LATENCY_ANY);
	if (count)
		printf("  %9s mean, 50%% within %s, 99%% within %s",
		       format_us((latency->sum_us - or_zero(before, sum_us)) / count, mean),
		       format_us(time_for(count - count / 2, latency, before), half),
		       format_us(time_for(count - count / 100, latency, before), most));
	putchar('\n');
}

static void show_traffic(struct nl_volume *vol, struct nl_volume *before, u64 ms)
{
	list_for_each(m, vol->members) {
		struct nl_member *old = before ? member_find(before, m->id) : NULL;

		if (!m->self)
			printf("  %-10s  sent %s/s, received %s/s\n", m->host,
			       SIZE_TEXT(rate(m, old, tx_bytes, ms)),
			       SIZE_TEXT(rate(m, old, rx_bytes, ms)));
	}
}

void top_show(struct nl_volume *volumes, struct nl_volume *before, u64 ms)
{
	list_for_each(vol, volumes) {
		struct nl_volume *old = list_find(before, minor, vol->minor);

		if (vol != volumes)
			putchar('\n');
		status_show_verdict(vol, status_complete(vol));
		show_work("reads", rate(vol, old, stats.reads, ms),
			  rate(vol, old, stats.read_bytes, ms), NULL, NULL);
		show_work("writes", rate(vol, old, stats.writes, ms),
			  rate(vol, old, stats.write_bytes, ms), &vol->write_latency,
			  old ? &old->write_latency : NULL);
		if (!member_is_client(vol))
			show_work("log", rate(vol, old, stats.log_writes, ms),
				  rate(vol, old, stats.log_write_bytes, ms), &vol->log_latency,
				  old ? &old->log_latency : NULL);
		show_traffic(vol, old, ms);
		status_show_catchup(vol);
		status_show_members(vol);
		status_show_clients(vol);
	}
}
