// SPDX-License-Identifier: GPL-2.0
/* Reports in the text format of Prometheus: all samples of a metric follow its description. */
#include <inttypes.h>
#include <stdio.h>

#include "../../view/metrics.h"
#include "protection.h"
#include "report_internal.h"

/* Those of the pool, of each machine, and of each volume */
enum metric {
	POOL_STATE, TENDED, READABLE, DAMAGED,
	UP, DRAINED, COPIES, PROMISED, BROKEN, REPAIRED, THIN_SIZE, DATA, METADATA,
	VOLUME_STATE, SIZE, USED, WANTED_COPIES, GOOD_COPIES, ATTACHED, ALONE, PROTECTED, OVERDUE,
};

/* @name: without "raftblk_" */
static const struct {
	const char *name;
	const char *help;
} metrics[] = {
	[POOL_STATE] = { "pool_state", "State of the pool, and the most urgent reason; always 1" },
	[TENDED] = { "pool_tend_running", "1 if tend runs on this machine" },
	[READABLE] = { "pool_catalog_readable", "1 if the list of machines and volumes could be read" },
	[DAMAGED] = { "pool_damaged_records", "Records of that list that cannot be read" },

	[UP] = { "pool_machine_up", "1 if the machine answers" },
	[DRAINED] = { "pool_machine_drained", "1 if the machine is to give its copies away" },
	[COPIES] = { "pool_machine_copies", "Copies that the machine has, or is to get" },
	[PROMISED] = { "pool_machine_promised_bytes", "What its copies take when they are full" },
	[BROKEN] = { "pool_machine_broken", "1 if its thin pool has failed, or is missing" },
	[REPAIRED] = { "pool_machine_repaired_blocks",
		       "Blocks that its copies have had to repair, since the pool came up there" },
	[THIN_SIZE] = { "pool_machine_size_bytes", "Size of its thin pool" },
	[DATA] = { "pool_machine_used_ratio", "Share of its thin pool that is in use, from 0 to 1" },
	[METADATA] = { "pool_machine_metadata_used_ratio", "The same for the thin pool's metadata" },

	[VOLUME_STATE] = { "pool_volume_state", "State of the volume; always 1" },
	[SIZE] = { "pool_volume_size_bytes", "Size of the volume" },
	[USED] = { "pool_volume_used_bytes", "About how much room one of its copies takes" },
	[WANTED_COPIES] = { "pool_volume_wanted_copies", "How many copies it should have" },
	[GOOD_COPIES] = { "pool_volume_good_copies", "Copies that vote, answer and have all data" },
	[ATTACHED] = { "pool_volume_attached", "On how many machines and clients it is attached" },
	[ALONE] = { "pool_volume_alone_since_timestamp_seconds",
		    "Since when only one machine has the writes; else the metric is absent" },
	[PROTECTED] = { "pool_volume_protection_timestamp_seconds",
			"Time of the last snapshot, or day of the last comparison of its copies; or 0" },
	[OVERDUE] = { "pool_volume_protection_overdue",
		      "1 if two periods have passed since then; absent without a timer on this machine" },
};

/* Begin a sample.  Pools of different clusters may have the same name. */
static void begin(enum metric i, const struct report *r)
{
	printf("raftblk_%s{pool=\"%s\",uuid=\"%s\"", metrics[i].name, metrics_label(r->pool.name),
	       r->pool.root->uuid);
}

static void print_pool(const struct report *r, enum metric i)
{
	const u32 values[] = {
		[POOL_STATE] = 1, [TENDED] = r->facts.tended, [READABLE] = !r->facts.unread,
		[DAMAGED] = catalog_count(r->pool.catalog, RECORD_DAMAGED),
	};

	if (i == DAMAGED && r->facts.unread)
		return;
	begin(i, r);
	if (i == POOL_STATE)
		printf(",state=\"%s\",cause=\"%s\"", health_states[r->verdict.grade].name,
		       health_cause(r->verdict.cause));
	printf("} %u\n", values[i]);
}

static void print_machine(const struct report *r, enum metric i, const struct sight_machine *m,
			  const struct pool_machine *noted)
{
	const struct thin_space *space = &noted->space;
	const double values[] = {
		[UP] = !m->away, [DRAINED] = noted->drained,
		[COPIES] = catalog_copies(r->pool.catalog, m->id),
		[PROMISED] = catalog_promised(r->pool.catalog, m->id),
		[BROKEN] = space->trouble == THIN_BROKEN || space->trouble == THIN_MISSING,
		[REPAIRED] = noted->profile.repaired,
		[THIN_SIZE] = space->bytes, [DATA] = space->data / 100.0,
		[METADATA] = space->metadata / 100.0,
	};

	if (i >= THIN_SIZE && !space->bytes)
		return;
	begin(i, r);
	printf(",machine=\"%s\",id=\"%u\"} %.15g\n", metrics_label(pool_host(&r->pool, m->id)), m->id, values[i]);
}

static void print_machines(const struct report *r, enum metric i)
{
	static const struct pool_machine unknown;

	if (!r->facts.unread)
		sight_for_each_machine(m, r->pool.sight)
			print_machine(r, i, m, catalog_machine(r->pool.catalog, m->id) ?: &unknown);
}

static void print_volume(const struct report *r, enum metric i, const struct pool_volume *v)
{
	const struct finding f = judge_volume(&r->pool, v);
	const double values[] = {
		[VOLUME_STATE] = 1, [SIZE] = v->size, [USED] = v->used, [WANTED_COPIES] = v->copies,
		[GOOD_COPIES] = f.good, [ATTACHED] = v->nr_users, [ALONE] = f.alone_since,
	};

	if (i == ALONE && !f.alone_since)
		return;
	begin(i, r);
	printf(",volume=\"%s\"", metrics_label(v->name));
	if (i == VOLUME_STATE)
		printf(",state=\"%s\"", report_volume_state(&f));
	printf("} %.15g\n", values[i]);
}

/* Backups have metrics of their own, also outside a pool. */
static void print_protection(const struct report *r, enum metric i, const struct pool_volume *v)
{
	for (enum protection kind = 0; kind < PROTECTIONS; kind++) {
		struct stamp_verdict last = protection_judge(&r->pool, v, kind);

		if (kind == BY_BACKUP || (i == OVERDUE && !last.is_known))
			continue;
		begin(i, r);
		printf(",volume=\"%s\",kind=\"%s\"} %" PRIu64 "\n", metrics_label(v->name),
		       protection_names[kind], i == OVERDUE ? last.is_overdue : last.time);
	}
}

/* A deleted volume has given up its name, and another one may have it. */
static void print_volumes(const struct report *r, enum metric i)
{
	catalog_for_each(record, r->pool.catalog, RECORD_VOLUME)
		if (record->volume.state != VOLUME_DELETED)
			(i < PROTECTED ? print_volume : print_protection)(r, i, &record->volume);
}

void report_metrics(struct report *const *reports, size_t nr)
{
	for (enum metric i = 0; nr && i < ARRAY_SIZE(metrics); i++) {
		metrics_describe(metrics[i].name, metrics[i].help);
		for (size_t n = 0; n < nr; n++) {
			if (i < UP)
				print_pool(reports[n], i);
			else if (i < VOLUME_STATE)
				print_machines(reports[n], i);
			else
				print_volumes(reports[n], i);
		}
	}
}
