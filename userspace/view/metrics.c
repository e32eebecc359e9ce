// SPDX-License-Identifier: GPL-2.0
/* The text format of Prometheus: all samples of a metric follow its description. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "../lib/kernels.h"
#include "../lib/text.h"
#include "facts.h"
#include "health.h"
#include "latency.h"
#include "metrics.h"

/**
 * struct metric - a field of a volume or of a member
 * @name: without "raftblk_"
 * @offset: of the field; there is no sample where that is absent
 * @scale: the value is multiplied by this
 */
struct metric {
	const char *name;
	size_t offset;
	double scale;
	const char *help;
};

#define FIELD(set, field)	offsetof(struct nl_##set, field)

static const struct metric volume_metrics[] = {
	{ "majority", FIELD(volume, quorum), 1,
	  "1 if a majority of the voters is up, as far as this machine knows" },
	{ "spare_members", FIELD(volume, spare), 1,
	  "How many more members may fail, whichever they are" },
	{ "waiting_seconds", FIELD(volume, waiting), 0.001,
	  "For how long no I/O has succeeded on this machine, although it waits" },
	{ "term", FIELD(volume, term), 1, "Number of the newest election" },
	{ "openers", FIELD(volume, openers), 1,
	  "1 if the device is open for writing on this machine" },
	{ "shared", FIELD(volume, shared), 1, "1 if several machines may write at the same time" },
	{ "diskless", FIELD(volume, diskless), 1,
	  "1 if I/O on this machine goes on without its failed disk" },
	{ "size_bytes", FIELD(volume, size), 1, "Size of the volume" },
	{ "log_used_ratio", FIELD(volume, log_usage), 0.01,
	  "Share of the log that is in use, from 0 to 1" },
	{ "committed_index", FIELD(volume, commit), 1,
	  "Newest log entry that is known to be on a majority of the voters" },
	{ "applied_index", FIELD(volume, applied), 1,
	  "Newest log entry that this member has written from its log to its data" },
	{ "lost_blocks", FIELD(volume, lost_blocks), 1,
	  "Blocks of 4 KiB that are missing on this member" },
	{ "shards", FIELD(volume, shards), 1, "Number of shards" },
	{ "shard_wanted_copies", FIELD(volume, copies), 1,
	  "How many copies each shard should have" },
};

static const struct metric member_metrics[] = {
	{ "member_away_seconds", FIELD(member, away), 0.001,
	  "For how long a member has not answered" },
	{ "member_writes", FIELD(member, writes), 1, "1 if a member has the right to write" },
	{ "member_fenced", FIELD(member, fenced), 1,
	  "1 if a member is fenced, so that it can neither read nor write" },
	{ "member_lag_entries", FIELD(member, lag), 1,
	  "Log entries that a member has still to confirm" },
	{ "member_lag_seconds", FIELD(member, lag_time), 0.001,
	  "Age of the oldest entry that a member has still to confirm" },
	{ "member_sent_bytes_total", FIELD(member, tx_bytes), 1,
	  "Bytes sent to a member by this machine" },
	{ "member_received_bytes_total", FIELD(member, rx_bytes), 1,
	  "Bytes received from a member by this machine" },
	{ "member_reconnects_total", FIELD(member, reconnects), 1,
	  "How often a connection to a member was made again" },
	{ "member_copies", FIELD(member, copies), 1, "Of how many shards a member has a copy" },
};

static const struct metric client_metrics[] = {
	{ "client_connected", FIELD(client, connected), 1,
	  "1 if a client is connected to this member" },
	{ "client_writes", FIELD(client, writes), 1, "1 if a client has the right to write" },
	{ "client_fenced", FIELD(client, fenced), 1,
	  "1 if a client is fenced, so that it can neither read nor write" },
};

static const struct metric shard_metric = {
	"shard_good_copies", FIELD(group, good_copies), 1,
	"Copies of a shard that vote, answer and have all data",
};

void metrics_describe(const char *name, const char *help)
{
	size_t len = strlen(name);
	bool counts = len > 6 && !strcmp(name + len - 6, "_total");

	printf("# HELP raftblk_%s %s\n# TYPE raftblk_%s %s\n", name, help, name,
	       counts ? "counter" : "gauge");
}

/* @obj is @vol, or a part of it.  @labels: those that tell which part, each after a comma */
static void sample(const struct metric *metric, struct nl_volume *vol, const void *obj,
		   const char *labels)
{
	spec_for_each(a, obj)
		if (a->offset == metric->offset)
			printf("raftblk_%s{volume=\"%s\"%s} %.15g\n", metric->name, metrics_label(vol->name), labels,
			       metric->scale * (a->type == SPEC_BOOL ? spec_value(bool, obj, a) :
								       spec_value(u64, obj, a)));
}

char *metrics_escape(const char *text, char value[METRICS_VALUE])
{
	char *p = value;

	for (const char *c = text; *c && p < value + METRICS_VALUE - 2; c++) {
		if (strchr("\\\"\n", *c))
			*p++ = '\\';
		*p++ = *c == '\n' ? 'n' : *c;
	}
	*p = 0;
	return utf8_clean(value);
}

static void print_states(struct nl_volume *volumes)
{
	metrics_describe("state", "State of the volume: 1 for the present one, 0 for the others");
	list_for_each(vol, volumes) {
		for (enum raftblk_grade s = RAFTBLK_GRADE_OK; s <= RAFTBLK_GRADE_FAULT; s++)
			printf("raftblk_state{volume=\"%s\",state=\"%s\"} %d\n", metrics_label(vol->name),
			       health_states[s].name, !strcmp(health_states[s].name, vol->state));
	}
	metrics_describe("cause", "The most urgent reason for the state; always 1");
	list_for_each(vol, volumes)
		printf("raftblk_cause{volume=\"%s\",cause=\"%s\"} 1\n", metrics_label(vol->name),
		       metrics_label(vol->cause));
	metrics_describe("volume_info", "Tells volumes of the same name apart; always 1");
	list_for_each(vol, volumes)
		printf("raftblk_volume_info{volume=\"%s\",uuid=\"%s%s%s\"} 1\n", metrics_label(vol->name),
		       metrics_label(vol->uuid), vol->has.pool ? "\",pool=\"" : "", metrics_label(vol->pool));
	metrics_describe("leader", "1 if this machine leads");
	list_for_each(vol, volumes)
		printf("raftblk_leader{volume=\"%s\"} %d\n", metrics_label(vol->name),
		       vol->role == RAFTBLK_ROLE_LEADER);
}

/* Of the service that follows the volume, if there is one */
static void print_services(struct nl_volume *volumes)
{
	static const char *const states[] = { "runs", "waits", "failed", "paused" };

	metrics_describe("service",
			 "State of the service on this machine: 1 for the present one, 0 for the others");
	list_for_each(vol, volumes)
		for (size_t i = 0; vol->has.service && i < ARRAY_SIZE(states); i++)
			printf("raftblk_service{volume=\"%s\",state=\"%s\"} %d\n", metrics_label(vol->name),
			       states[i], !strcmp(states[i], vol->service));
}

#define MEMBER_LABELS(m)	FORMAT(",member=\"%s\",id=\"%" PRIu64 "\"", metrics_label((m)->host), (m)->id)

static void print_members(struct nl_volume *volumes)
{
	metrics_describe("member_up", "1 if the member answers");
	list_for_each(vol, volumes)
		list_for_each(m, vol->members)
			printf("raftblk_member_up{volume=\"%s\"%s} %d\n", metrics_label(vol->name),
			       MEMBER_LABELS(m), !facts_away(vol, m));
	for (size_t i = 0; i < ARRAY_SIZE(member_metrics); i++) {
		metrics_describe(member_metrics[i].name, member_metrics[i].help);
		list_for_each(vol, volumes)
			list_for_each(m, vol->members)
				sample(&member_metrics[i], vol, m, MEMBER_LABELS(m));
	}
}

static void print_clients(struct nl_volume *volumes)
{
	for (size_t i = 0; i < ARRAY_SIZE(client_metrics); i++) {
		metrics_describe(client_metrics[i].name, client_metrics[i].help);
		list_for_each(vol, volumes)
			list_for_each(client, vol->clients)
				sample(&client_metrics[i], vol, client,
				       FORMAT(",client=\"%s\"", metrics_label(client->name)));
	}
}

static void print_shards(struct nl_volume *volumes)
{
	metrics_describe(shard_metric.name, shard_metric.help);
	list_for_each(vol, volumes)
		list_for_each(group, vol->groups)
			sample(&shard_metric, vol, group, FORMAT(",shard=\"%" PRIu64 "\"", group->shard));
}

/* All counters have the same names everywhere, so a new one appears here by itself. */
static void print_stats(struct nl_volume *volumes)
{
	char full[64];

	if (!volumes)
		return;
	spec_for_each(a, &volumes->stats) {
		struct metric metric = { .name = full, .offset = a->offset, .scale = 1 };

		snprintf(full, sizeof(full), "%s_total", a->name);
		metrics_describe(full, "Counted since the volume came up on this machine");
		list_for_each(vol, volumes)
			sample(&metric, vol, &vol->stats, "");
	}
}

static void print_latency(struct nl_volume *volumes, bool log, const char *help)
{
	const char *key = log ? "log_latency" : "write_latency";

	printf("# HELP raftblk_%s_seconds %s\n# TYPE raftblk_%s_seconds histogram\n", key, help, key);
	list_for_each(vol, volumes) {
		const char *name = metrics_label(vol->name);
		const struct nl_latency *l = log ? &vol->log_latency : &vol->write_latency;
		u64 count = latency_count(l, LATENCY_ANY);

		spec_for_each(a, l) {
			u64 us = latency_limit(a);

			if (us && us != LATENCY_ANY)
				printf("raftblk_%s_seconds_bucket{volume=\"%s\",le=\"%g\"} %" PRIu64
				       "\n", key, name, us / 1e6, latency_count(l, us));
		}
		printf("raftblk_%s_seconds_bucket{volume=\"%s\",le=\"+Inf\"} %" PRIu64 "\n"
		       "raftblk_%s_seconds_sum{volume=\"%s\"} %.15g\n"
		       "raftblk_%s_seconds_count{volume=\"%s\"} %" PRIu64 "\n", key, name, count,
		       key, name, l->sum_us / 1e6, key, name, count);
	}
}

static void print_next_boot(void)
{
	char advice[KERNELS_ADVICE];

	metrics_describe("module_missing", "The newest kernel on this machine has no raftblk module");
	printf("raftblk_module_missing{kernel=\"newest\"} %d\n", kernels_lack_module(advice));
}

void metrics_print(struct nl_volume *volumes)
{
	print_states(volumes);
	print_services(volumes);
	print_next_boot();
	for (size_t i = 0; i < ARRAY_SIZE(volume_metrics); i++) {
		metrics_describe(volume_metrics[i].name, volume_metrics[i].help);
		list_for_each(vol, volumes)
			sample(&volume_metrics[i], vol, vol, "");
	}
	print_members(volumes);
	print_clients(volumes);
	print_shards(volumes);
	print_stats(volumes);
	print_latency(volumes, false, "How long writes of this machine take until a majority has them");
	print_latency(volumes, true, "How long this machine's disk takes to store a record of the log");
}
