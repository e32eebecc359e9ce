// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>

#include "../../kernel/core/format/writers.h"
#include "dump.h"

/* The records so far.  @last: the last index of the previous one */
struct listing {
	struct json_object *json;
	FILE *text;
	u64 last;
};

static const char *op_name(u8 op)
{
	static const char *const names[] = {
		[RAFTBLK_OP_NOOP] = "noop", [RAFTBLK_OP_WRITE] = "write",
		[RAFTBLK_OP_DISCARD] = "discard", [RAFTBLK_OP_ZERO] = "zero",
		[RAFTBLK_OP_OWNER] = "owner", [RAFTBLK_OP_CONFIG] = "config",
		[RAFTBLK_OP_RESIZE] = "resize", [RAFTBLK_OP_SECTIONS] = "sections",
		[RAFTBLK_OP_ACCESS] = "access",
	};

	return op < ARRAY_SIZE(names) ? names[op] : "unknown";
}

static const char *access_name(u64 sector)
{
	static const char *const names[RAFTBLK_ACCESS_MAX + 1] = {
		[RAFTBLK_ACCESS_OPEN] = "open", [RAFTBLK_ACCESS_RENEW] = "renew",
		[RAFTBLK_ACCESS_CLOSE] = "close", [RAFTBLK_ACCESS_FENCE] = "fence",
		[RAFTBLK_ACCESS_UNFENCE] = "unfence", [RAFTBLK_ACCESS_FORGET] = "forget",
		[RAFTBLK_ACCESS_SHARE] = "share", [RAFTBLK_ACCESS_UNSHARE] = "unshare",
	};
	u32 what = sector >> 32;

	return what < ARRAY_SIZE(names) && names[what] ? names[what] : "unknown";
}

static void fill_entry(struct json_object *j, const struct raftblk_disk_desc *d, u64 index)
{
	j_set_u64(j, "index", index);
	j_set_u64(j, "term", le64_to_cpu(d->term));
	j_set_str(j, "op", op_name(d->op));
	j_set_u64(j, "sector", le64_to_cpu(d->sector));
	j_set_u64(j, "nsect", le32_to_cpu(d->nsect));
	j_set_u64(j, "bytes", le32_to_cpu(d->bytes));
	j_set_u64(j, "crc", le32_to_cpu(d->crc));
	j_set_u64(j, "token", le64_to_cpu(d->token));
	if (d->slot[0])
		j_set_u64(j, "slot", le32_to_cpu(d->slot[0]));
	if (d->slot[1])
		j_set_u64(j, "second_slot", le32_to_cpu(d->slot[1]));
	if (d->op == RAFTBLK_OP_ACCESS) {
		j_set_str(j, "access", access_name(le64_to_cpu(d->sector)));
		j_set_u64(j, "node_id", (u32)le64_to_cpu(d->sector));
	}
}

static void show_entry(FILE *text, const struct raftblk_disk_desc *d, u64 index)
{
	u64 sector = le64_to_cpu(d->sector), term = le64_to_cpu(d->term);

	fprintf(text, "    %" PRIu64 "  term %" PRIu64 "  %-8s", index, term, op_name(d->op));
	if (d->op == RAFTBLK_OP_ACCESS && (u32)sector)
		fprintf(text, "%s node %u", access_name(sector), (u32)sector);
	else if (d->op == RAFTBLK_OP_ACCESS)
		fputs(access_name(sector), text);
	else if (d->nsect)
		fprintf(text, "sectors %" PRIu64 "+%u", sector, le32_to_cpu(d->nsect));
	else if (sector)
		fprintf(text, "%" PRIu64, sector);
	if (d->bytes)
		fprintf(text, "  crc %08x", le32_to_cpu(d->crc));
	if (d->slot[0])
		fprintf(text, "  in slot %u", le32_to_cpu(d->slot[0]));
	if (d->slot[1])
		fprintf(text, " and %u", le32_to_cpu(d->slot[1]));
	if (d->token && d->nsect)
		fprintf(text, "  writer since %" PRIu64, (u64)le64_to_cpu(d->token));
	fputc('\n', text);
}

static void list_record(void *ctx, const struct raftblk_disk_record *d)
{
	u64 pos = le64_to_cpu(d->pos), first = le64_to_cpu(d->first_index);
	u64 durable = le64_to_cpu(d->known_durable), commit = le64_to_cpu(d->commit);
	struct listing *l = ctx;
	struct json_object *j = j_append(l->json), *entries;

	j_set_u64(j, "pos", pos);
	j_set_u64(j, "first_index", first);
	j_set_u64(j, "known_durable", durable);
	j_set_u64(j, "inflight_sectors", le32_to_cpu(d->inflight_sectors));
	j_set_u64(j, "commit", commit);
	j_set_bool(j, "replaces", first <= l->last);
	entries = j_array(j, "entries");
	fprintf(l->text, "  record at %" PRIu64 ": when it was written, entries up to %" PRIu64
		" were on this disk, and up to %" PRIu64 " were committed%s\n", pos, durable,
		commit, first <= l->last ? "; replaces older entries from its first one on" : "");
	for (u32 i = 0; i < le16_to_cpu(d->nr); i++) {
		fill_entry(j_append(entries), &d->desc[i], first + i);
		show_entry(l->text, &d->desc[i], first + i);
	}
	l->last = first + le16_to_cpu(d->nr) - 1;
}

static void add_summary(struct json_object *j, const struct ring_summary *log)
{
	j_set_u64(j, "start_pos", log->start_pos);
	j_set_u64(j, "end_pos", log->end_pos);
	j_set_u64(j, "records", log->found.records);
	j_set_u64(j, "first_index", log->first_index);
	j_set_u64(j, "last_index", log->last_index);
	j_set_u64(j, "last_term", log->last_term);
	j_set_bool(j, "torn", log->found.torn);
	j_set_bool(j, "retained_unreadable", log->found.discarded);
	j_set_u64(j, "corrupt_index", log->found.corrupt_index);
	j_set_u64(j, "proof_index", log->found.proof.index);
	j_set_u64(j, "proof_term", log->found.proof.term);
	j_set_str(j, "ends", log->ends);
}

static void describe(struct dump *d, struct json_object *j, const struct raftblk_super *s,
		     const struct ring_summary *log)
{
	add_summary(j, log);
	fprintf(d->text, "log: %" PRIu64 " records from position %" PRIu64 " to %" PRIu64 ", ",
		log->found.records, log->start_pos, log->end_pos);
	if (log->first_index <= log->last_index)
		fprintf(d->text, "entries %" PRIu64 " to %" PRIu64 "\n", log->first_index,
			log->last_index);
	else
		fputs("no entries\n", d->text);
	if (d->records)
		ring_walk(d->dev, s, log, list_record,
			  &(struct listing){ .json = j_array(j, "list"), .text = d->text });
	j_set_u64(j, "volume_sectors", log->volume_sectors);
	fprintf(d->text, "  it ends there because %s\n", log->ends);
	if (log->found.torn)
		fputs("  the last record was not written completely, as after a power cut; nothing "
		      "is lost\n", d->text);
	if (log->found.discarded)
		fputs("  some old entries cannot be read; only a member that was away would need "
		      "them\n", d->text);
}

void dump_log(struct dump *d, const struct raftblk_super *s, const struct ring_summary *log)
{
	struct json_object *j = j_object(d->json, "log");

	if (log->error)
		j_set_str(j, "error", log->error);
	else
		describe(d, j, s, log);
	if (log->config_index)
		j_set_u64(j, "config_index", log->config_index);
}
