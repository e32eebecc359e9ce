// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>

#include "../../kernel/core/format/writers.h"
#include "../../kernel/core/log/hash.h"
#include "dump.h"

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
		[RAFTBLK_ACCESS_INHERIT] = "inherit",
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

/* @last: the last index of the previous record.  Return the last index of this one. */
static u64 list_record(FILE *text, struct json_object *j, const struct raftblk_disk_record *d,
		       u64 last)
{
	u64 pos = le64_to_cpu(d->pos), first = le64_to_cpu(d->first_index);
	u64 durable = le64_to_cpu(d->known_durable), commit = le64_to_cpu(d->commit);
	struct json_object *entries;

	j_set_u64(j, "pos", pos);
	j_set_u64(j, "first_index", first);
	j_set_u64(j, "known_durable", durable);
	j_set_u64(j, "inflight_sectors", le32_to_cpu(d->inflight_sectors));
	j_set_u64(j, "commit", commit);
	j_set_bool(j, "replaces", first <= last);
	entries = j_array(j, "entries");
	fprintf(text, "  record at %" PRIu64 ": when it was written, entries up to %" PRIu64
		" were on this disk, and up to %" PRIu64 " were committed%s\n", pos, durable,
		commit, first <= last ? "; replaces older entries from its first one on" : "");
	for (u32 i = 0; i < le16_to_cpu(d->nr); i++) {
		fill_entry(j_append(entries), &d->desc[i], first + i);
		show_entry(text, &d->desc[i], first + i);
	}
	return first + le16_to_cpu(d->nr) - 1;
}

static void list_records(FILE *text, struct json_object *list, const struct replay *r)
{
	const struct raftblk_disk_record *d;

	for (u64 pos = r->log.head_pos, last = 0; (d = ring_next(r, &pos));)
		last = list_record(text, j_append(list), d, last);
}

/* Why does no valid record follow at @pos? */
static const char *describe_end(const struct replay *r, u64 pos)
{
	const struct raftblk_disk_record *d = ring_header(r, pos);
	const struct raftblk_super *s = r->super;

	if (!d)
		return "the sectors after it cannot be read";
	if (!raftblk_record_has_magic(d))
		return "no record follows";
	if (memcmp(d->uuid, s->incarnation, sizeof(d->uuid)))
		return "the next record is from an earlier use of this disk";
	if (!raftblk_record_check(d, s->incarnation, s->log_align / 512))
		return "the next record is damaged, or was not written completely";
	if (le64_to_cpu(d->pos) != pos)
		return "the next record is an old one, whose place can be used again";
	return "the next record does not continue the log, or its data is damaged or not complete";
}

static void add_summary(struct json_object *j, const struct replay *r)
{
	j_set_u64(j, "start_pos", r->log.head_pos);
	j_set_u64(j, "end_pos", r->log.tail_pos);
	j_set_u64(j, "records", r->found.records);
	j_set_u64(j, "first_index", r->log.first);
	j_set_u64(j, "last_index", r->log.last);
	j_set_u64(j, "last_term", r->moment.end.term);
	j_set_bool(j, "torn", r->found.torn);
	j_set_bool(j, "retained_unreadable", r->found.discarded);
	j_set_u64(j, "corrupt_index", r->found.corrupt_index);
	j_set_u64(j, "proof_index", r->found.proof.index);
	j_set_u64(j, "proof_term", r->found.proof.term);
}

static void describe(struct dump *d, struct json_object *j, const struct replay *r)
{
	const char *ends = r->found.corrupt_index ? r->found.why : describe_end(r, r->log.tail_pos);

	add_summary(j, r);
	j_set_str(j, "ends", ends);
	fprintf(d->text, "log: %" PRIu64 " records from position %" PRIu64 " to %" PRIu64 ", ",
		r->found.records, r->log.head_pos, r->log.tail_pos);
	if (r->log.first <= r->log.last)
		fprintf(d->text, "entries %" PRIu64 " to %" PRIu64 "\n", r->log.first,
			r->log.last);
	else
		fputs("no entries\n", d->text);
	if (d->records)
		list_records(d->text, j_array(j, "list"), r);
	j_set_u64(j, "volume_sectors", r->moment.sectors);
	fprintf(d->text, "  it ends there because %s\n", ends);
	if (r->found.torn)
		fputs("  the last record was not written completely, as after a power cut; nothing "
		      "is lost\n", d->text);
	if (r->found.discarded)
		fputs("  some old entries cannot be read; only a member that was away would need "
		      "them\n", d->text);
}

void dump_log(struct dump *d, const struct replay *r)
{
	struct json_object *j = j_object(d->json, "log");

	if (r->error)
		j_set_str(j, "error", r->error);
	else
		describe(d, j, r);
	if (r->config_index)
		j_set_u64(j, "config_index", r->config_index);
}
