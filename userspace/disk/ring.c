// SPDX-License-Identifier: GPL-2.0
/*
 * The log of a member that is not up.  It is read by the same code with which the module
 * recovers, so dump always agrees with what 'up' would do; but nothing is cut on the
 * device.  Only a rescue appends to it, and only a release applies it.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "../../kernel/core/format/writers.h"
#include "../../kernel/core/log/log.h"
#include "device.h"
#include "dump.h"

#define READ_BYTES	(1U << 20)

static void add_u64(struct json_object *j, const char *name, u64 value)
{
	json_object_object_add(j, name, json_object_new_uint64(value));
}

static void add_str(struct json_object *j, const char *name, const char *value)
{
	json_object_object_add(j, name, json_object_new_string(value));
}

/**
 * struct ring - a log being read
 * @header: header of the current record
 */
struct ring {
	const struct device *dev;
	const struct raftblk_super *super;
	u8 header[RAFTBLK_RECORD_HEADER_MAX];
};

static int ring_read(void *ctx, u64 sector, u32 nsect, void *buf)
{
	const struct ring *r = ctx;

	/* Never take data for the log, if a caller has not opened the log device. */
	if (raftblk_super_log_is_apart(r->super) && !r->dev->log)
		return -ENODEV;
	return device_read(device_log(r->dev), (r->super->ring_start + sector) * 512, buf,
			   nsect * 512);
}

static int slot_read(void *ctx, u64 sector, u32 nsect, void *buf)
{
	const struct ring *r = ctx;

	return device_read(r->dev, sector * 512, buf, nsect * 512);
}

/* Read the header at a position; it may continue at the start of the ring. */
static int read_header(struct ring *r, u64 pos)
{
	u64 at = pos % r->super->ring_sectors;
	u32 all = sizeof(r->header) / 512;
	u32 n = min((u64)all, r->super->ring_sectors - at);
	int err = ring_read(r, at, n, r->header);

	if (!err && n < all)
		err = ring_read(r, 0, all - n, r->header + n * 512);
	return err;
}

/* Why does no valid record follow at @pos? */
static const char *describe_end(struct ring *r, u64 pos)
{
	const struct raftblk_disk_record *d = (void *)r->header;
	const struct raftblk_super *s = r->super;

	if (read_header(r, pos))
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

static void add_access(struct json_object *j, u64 sector)
{
	static const char *const names[RAFTBLK_ACCESS_MAX + 1] = {
		[RAFTBLK_ACCESS_OPEN] = "open", [RAFTBLK_ACCESS_RENEW] = "renew",
		[RAFTBLK_ACCESS_CLOSE] = "close", [RAFTBLK_ACCESS_FENCE] = "fence",
		[RAFTBLK_ACCESS_UNFENCE] = "unfence", [RAFTBLK_ACCESS_FORGET] = "forget",
		[RAFTBLK_ACCESS_SHARE] = "share", [RAFTBLK_ACCESS_UNSHARE] = "unshare",
	};
	u32 what = sector >> 32;

	add_str(j, "access", what < ARRAY_SIZE(names) && names[what] ? names[what] : "unknown");
	add_u64(j, "node_id", (u32)sector);
}

static struct json_object *entry_json(const struct raftblk_disk_desc *d, u64 index)
{
	struct json_object *j = json_object_new_object();

	add_u64(j, "index", index);
	add_u64(j, "term", le64_to_cpu(d->term));
	add_str(j, "op", op_name(d->op));
	add_u64(j, "sector", le64_to_cpu(d->sector));
	add_u64(j, "nsect", le32_to_cpu(d->nsect));
	add_u64(j, "bytes", le32_to_cpu(d->bytes));
	add_u64(j, "crc", le32_to_cpu(d->crc));
	add_u64(j, "token", le64_to_cpu(d->token));
	if (d->slot[0])
		add_u64(j, "slot", le32_to_cpu(d->slot[0]));
	if (d->slot[1])
		add_u64(j, "second_slot", le32_to_cpu(d->slot[1]));
	if (d->op == RAFTBLK_OP_ACCESS)
		add_access(j, le64_to_cpu(d->sector));
	return j;
}

static struct json_object *record_json(const struct raftblk_disk_record *d, u64 last)
{
	struct json_object *j = json_object_new_object();
	struct json_object *entries = json_object_new_array();
	u64 first = le64_to_cpu(d->first_index);

	add_u64(j, "pos", le64_to_cpu(d->pos));
	add_u64(j, "first_index", first);
	add_u64(j, "known_durable", le64_to_cpu(d->known_durable));
	add_u64(j, "inflight_sectors", le32_to_cpu(d->inflight_sectors));
	add_u64(j, "commit", le64_to_cpu(d->commit));
	json_object_object_add(j, "replaces", json_object_new_boolean(first <= last));
	for (u32 i = 0; i < le16_to_cpu(d->nr); i++)
		json_object_array_add(entries, entry_json(&d->desc[i], first + i));
	json_object_object_add(j, "entries", entries);
	return j;
}

/* List the records in [from, to), which recovery has found to be valid. */
static struct json_object *list_records(struct ring *r, u64 from, u64 to)
{
	const struct raftblk_disk_record *d = (void *)r->header;
	const struct raftblk_super *s = r->super;
	u32 align = s->log_align / 512;
	struct json_object *list = json_object_new_array();
	u64 last = 0;

	while (from < to) {
		if (read_header(r, from) || !raftblk_record_check(d, s->incarnation, align))
			break;
		json_object_array_add(list, record_json(d, last));
		last = le64_to_cpu(d->first_index) + le16_to_cpu(d->nr) - 1;
		from += le16_to_cpu(d->header_sectors) +
			round_up((u64)le32_to_cpu(d->payload_sectors), (u64)align);
	}
	return list;
}

/**
 * struct configs - configurations in the log that the checkpoint does not have yet
 * @first: index of the first one, 0: none
 * @newest: the last one that was found, even if later records replace it
 */
struct configs {
	u64 first;
	struct raftblk_config newest;
};

/* See raftblk_log_recover(). */
static void note_config(void *ctx, u64 index, const void *payload)
{
	struct configs *c = ctx;

	if (!payload) {
		c->first = c->first >= index ? 0 : c->first;
		return;
	}
	c->first = c->first ? c->first : index;
	raftblk_config_decode(&c->newest, payload);
}

static void describe(struct json_object *j, struct ring *r, const struct raftblk_log *log,
		     const struct raftblk_recovered *found, bool records)
{
	add_u64(j, "start_pos", log->head_pos);
	add_u64(j, "end_pos", log->tail_pos);
	add_u64(j, "records", found->records);
	add_u64(j, "first_index", log->first);
	add_u64(j, "last_index", log->last);
	add_u64(j, "last_term", raftblk_log_term(log, log->last));
	json_object_object_add(j, "torn", json_object_new_boolean(found->torn));
	json_object_object_add(j, "retained_unreadable",
			       json_object_new_boolean(found->discarded));
	add_u64(j, "corrupt_index", found->corrupt_index);
	add_u64(j, "proof_index", found->proof.index);
	add_u64(j, "proof_term", found->proof.term);
	add_str(j, "ends", found->corrupt_index ? found->why : describe_end(r, log->tail_pos));
	if (records)
		json_object_object_add(j, "list", list_records(r, log->head_pos, log->tail_pos));
}

/* Read the log.  The caller frees @log->slot in any case.  Return 0 or -errno. */
static int recover(struct ring *r, const struct raftblk_ckpt *ckpt,
		   const struct raftblk_vote *vote, struct raftblk_log *log,
		   struct configs *configs, struct raftblk_recovered *found)
{
	struct raftblk_entry *slot = calloc(r->super->max_entries, sizeof(*slot));
	struct raftblk_reader reader = {
		.read = ring_read, .read_slot = slot_read, .ctx = r,
		.buf = malloc(READ_BYTES), .buf_bytes = READ_BYTES,
	};
	/* No payload is ever kept, so none of these functions is called. */
	const struct raftblk_payload_ops ops = { 0 };
	int err = -ENOMEM;

	raftblk_log_init(log, r->super, &ops, slot);
	if (slot && reader.buf)
		err = raftblk_log_recover(log, ckpt, vote, &reader, note_config, configs, found);
	free(reader.buf);
	return err;
}

/* The size of the volume when the whole log is applied. */
static u64 last_size(const struct raftblk_log *log, const struct raftblk_snapshot *applied)
{
	u64 sectors = applied->volume_sectors;

	for (u64 i = max(applied->index + 1, log->first); i <= log->last; i++)
		if (raftblk_log_look(log, i)->op == RAFTBLK_OP_RESIZE)
			sectors = max(sectors, raftblk_log_look(log, i)->sector);
	return sectors;
}

struct json_object *ring_recover(const struct device *dev, const struct raftblk_super *s,
				 const struct raftblk_ckpt *ckpt,
				 const struct raftblk_vote *vote, bool records,
				 struct raftblk_config *newest)
{
	struct json_object *j = json_object_new_object();
	struct ring r = { .dev = dev, .super = s };
	struct configs configs = { 0 };
	struct raftblk_recovered found;
	struct raftblk_log log;
	int err = recover(&r, ckpt, vote, &log, &configs, &found);

	if (!err) {
		describe(j, &r, &log, &found, records);
		add_u64(j, "volume_sectors", last_size(&log, &ckpt->applied));
	} else {
		add_str(j, "error", err == -EUCLEAN ? found.why : strerror(-err));
	}
	if (configs.first)
		add_u64(j, "config_index", configs.first);
	if (newest)
		*newest = configs.newest;
	free(log.slot);
	return j;
}

/* Write the entries that were appended.  They have no payloads.  Return 0 or -errno. */
static int write_appended(struct ring *r, struct raftblk_log *log)
{
	const struct device *dev = device_log(r->dev);
	u32 unit = r->super->log_align;
	struct raftblk_log_write *w;
	int err = 0;

	while (!err && (w = raftblk_log_next_write(log))) {
		memset(r->header, 0, sizeof(r->header));
		raftblk_log_encode(log, w, r->header);
		for (u32 at = 0; at < w->header_bytes && !err; at += unit) {
			u64 sector = raftblk_log_sector(log, w->pos + at / 512);

			err = device_write(dev, (r->super->ring_start + sector) * 512,
					   r->header + at, unit);
		}
		err = err ?: device_sync(dev);
		raftblk_log_written(log, w->id);
	}
	return err;
}

/* The highest epoch goes first, in case there is no room for all. */
static void forget_writers(struct raftblk_log *log, struct raftblk_writers *t)
{
	while (t->nr) {
		const struct raftblk_writer *w = t->row;
		struct raftblk_entry e;

		while (w->nonce != raftblk_writers_epoch(t))
			w++;
		e = raftblk_access_entry(RAFTBLK_ACCESS_FORGET, w->node, 0);
		e.term = raftblk_log_term(log, log->last);
		if (raftblk_log_append(log, &e))
			return;
		raftblk_writers_step(t, &e, log->last);
	}
}

int ring_forget_writers(const struct device *dev, const struct raftblk_super *s,
			const struct raftblk_ckpt *ckpt, const struct raftblk_vote *vote,
			u64 *epoch)
{
	struct ring r = { .dev = dev, .super = s };
	struct configs configs = { 0 };
	struct raftblk_recovered found;
	struct raftblk_writers t;
	struct raftblk_log log;
	int err = recover(&r, ckpt, vote, &log, &configs, &found);

	raftblk_writers_load(&t, &ckpt->applied);
	for (u64 i = ckpt->applied.index + 1; !err && i <= log.last; i++)
		raftblk_writers_step(&t, raftblk_log_look(&log, i), i);
	if (!err && t.stored) {
		forget_writers(&log, &t);
		err = write_appended(&r, &log);
	}
	*epoch = raftblk_writers_epoch(&t);
	free(log.slot);
	return err;
}

static int read_payload(struct ring *r, const struct raftblk_area *area,
			const struct raftblk_entry *e, u8 *buf)
{
	u64 at = e->pos % r->super->ring_sectors;
	struct raftblk_run piece[2];
	u32 n;

	if (e->in_slots) {
		n = raftblk_entry_pieces(area, e, piece);
		return slot_read(r, piece[0].sector, piece[0].nsect, buf) ?: n == 1 ? 0 :
		       slot_read(r, piece[1].sector, piece[1].nsect, buf + piece[0].nsect * 512);
	}
	n = min_t(u64, e->nsect, r->super->ring_sectors - at);
	return ring_read(r, at, n, buf) ?: ring_read(r, 0, e->nsect - n, buf + n * 512);
}

static int apply_entry(struct ring *r, const struct raftblk_places *places,
		       const struct raftblk_entry *e)
{
	static u8 buf[RAFTBLK_ENTRY_MAX_BYTES];
	int err = e->bytes ? read_payload(r, &places->area, e, buf) : 0;
	struct raftblk_run run;

	if (e->sector > r->super->data_sectors || e->nsect > r->super->data_sectors - e->sector)
		return -EUCLEAN;
	for (u32 done = 0; done < e->nsect && !err; done += run.nsect) {
		run = raftblk_places_find(places, e->sector + done, e->nsect - done);
		if (e->bytes)
			err = device_write(r->dev, run.sector * 512, buf + done * 512,
					   run.nsect * 512);
		else
			err = device_zero(r->dev, run.sector * 512, run.nsect * 512ULL, NULL);
	}
	return err;
}

int ring_apply(const struct device *dev, const struct raftblk_super *s, struct raftblk_ckpt *ckpt,
	       const struct raftblk_vote *vote, const struct raftblk_places *places)
{
	struct ring r = { .dev = dev, .super = s };
	struct configs configs = { 0 };
	struct raftblk_recovered found;
	struct raftblk_log log;
	int err = recover(&r, ckpt, vote, &log, &configs, &found);

	for (u64 i = ckpt->applied.index + 1; !err && i <= log.last; i++)
		if (raftblk_entry_is_data(raftblk_log_look(&log, i)))
			err = apply_entry(&r, places, raftblk_log_look(&log, i));
	if (!err) {
		ckpt->applied.volume_sectors = last_size(&log, &ckpt->applied);
		ckpt->applied.term = raftblk_log_term(&log, log.last);
		ckpt->applied.index = log.last;
		ckpt->replay_pos = ckpt->retain_pos = log.tail_pos;
		ckpt->replay_prev_crc = ckpt->retain_prev_crc = log.tail_crc;
	}
	free(log.slot);
	return err ?: device_sync(dev);
}
