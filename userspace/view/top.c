// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../lib/json.h"
#include "../lib/size.h"
#include "../module/volume.h"
#include "latency.h"
#include "status.h"
#include "top.h"

/**
 * struct span - a volume or member, now and before
 * @old: NULL: it was not there
 */
struct span {
	struct json_object *now, *old;
	u64 ms;
};

static u64 per_second(const struct span *s, const char *key)
{
	u64 now = j_u64(s->now, key), old = j_u64(s->old, key);

	return s->old && s->ms && now > old ? (now - old) * 1000 / s->ms : 0;
}

/* "12.3 MiB/s" */
static char *byte_rate(const struct span *s, const char *key, char *text)
{
	format_size(per_second(s, key), text);
	return strcat(text, "/s");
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

/* One kind of operations; @latency: NULL if their time is not counted */
static void show_work(const struct span *vol, const char *title, const char *nr, const char *bytes,
		      const char *latency)
{
	struct span stats = { j_get(vol->now, "stats"), j_get(vol->old, "stats"), vol->ms };
	char size[24], mean[24], half[24], most[24];
	struct latency l, old;

	printf("  %-10s  %8" PRIu64 "/s  %12s", title, per_second(&stats, nr),
	       byte_rate(&stats, bytes, size));
	latency_read(latency ? j_get(vol->now, latency) : NULL, &l);
	latency_read(latency ? j_get(vol->old, latency) : NULL, &old);
	latency_since(&l, &old);
	if (l.count)
		printf("  %9s mean, 50%% within %s, 99%% within %s",
		       format_us(l.sum_us / l.count, mean),
		       format_us(latency_within(&l, 50), half),
		       format_us(latency_within(&l, 99), most));
	putchar('\n');
}

static void show_traffic(const struct span *vol)
{
	struct json_object *members = j_get(vol->now, "members"), *old = j_get(vol->old, "members");
	char sent[24], received[24];

	for (size_t i = 0; members && i < json_object_array_length(members); i++) {
		struct json_object *m = json_object_array_get_idx(members, i);
		struct span s = { m, j_find(old, "id", j_u64(m, "id")), vol->ms };

		if (!j_bool(m, "self"))
			printf("  %-10s  sent %s, received %s\n", j_str(m, "host"),
			       byte_rate(&s, "tx_bytes", sent), byte_rate(&s, "rx_bytes", received));
	}
}

void top_show(struct json_object *volumes, struct json_object *before, u64 ms)
{
	for (size_t i = 0; i < json_object_array_length(volumes); i++) {
		struct json_object *vol = json_object_array_get_idx(volumes, i);
		struct span s = { vol, j_find(before, "minor", j_u64(vol, "minor")), ms };

		if (i)
			putchar('\n');
		status_show_verdict(vol, status_complete(vol));
		show_work(&s, "reads", "reads", "read_bytes", NULL);
		show_work(&s, "writes", "writes", "write_bytes", "write_latency");
		if (!member_is_client(vol))
			show_work(&s, "log", "log_writes", "log_write_bytes", "log_latency");
		show_traffic(&s);
		status_show_catchup(vol);
		status_show_members(vol);
		status_show_clients(vol);
	}
}
