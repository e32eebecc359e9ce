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
#include "ring.h"

#define READ_BYTES	(1U << 20)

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

void ring_walk(const struct device *dev, const struct raftblk_super *s,
	       const struct ring_summary *log,
	       void (*visit)(void *ctx, const struct raftblk_disk_record *d), void *ctx)
{
	struct ring r = { .dev = dev, .super = s };
	const struct raftblk_disk_record *d = (void *)r.header;
	u32 align = s->log_align / 512;
	u64 pos = log->start_pos;

	while (pos < log->end_pos && !read_header(&r, pos) &&
	       raftblk_record_check(d, s->incarnation, align)) {
		visit(ctx, d);
		pos += le16_to_cpu(d->header_sectors) +
		       round_up((u64)le32_to_cpu(d->payload_sectors), (u64)align);
	}
}

/* See raftblk_log_recover(). */
static void note_config(void *ctx, u64 index, const void *payload)
{
	struct ring_summary *sum = ctx;

	raftblk_config_trail_note(&sum->trail, index, payload);
	if (!payload) {
		sum->config_index = sum->config_index >= index ? 0 : sum->config_index;
		return;
	}
	sum->config_index = sum->config_index ?: index;
	raftblk_config_decode(&sum->config, payload);
}

/* Read the log.  The caller frees @log->slot in any case.  Return 0 or -errno. */
static int recover(struct ring *r, const struct raftblk_ckpt *ckpt,
		   const struct raftblk_vote *vote, struct raftblk_log *log,
		   struct ring_summary *sum, struct raftblk_recovered *found)
{
	struct raftblk_entry *slot = calloc(r->super->max_entries, sizeof(*slot));
	struct raftblk_reader reader = {
		.read = ring_read, .read_slot = slot_read, .ctx = r,
		.buf = malloc(READ_BYTES), .buf_bytes = READ_BYTES,
	};
	/* No payload is ever kept, so none of these functions is called. */
	const struct raftblk_payload_ops ops = { 0 };
	int err = -ENOMEM;

	sum->trail.newest = ckpt->applied.config;
	raftblk_log_init(log, r->super, &ops, slot);
	if (slot && reader.buf)
		err = raftblk_log_recover(log, ckpt, vote, &reader, note_config, sum, found);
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

struct ring_summary ring_recover(const struct device *dev, const struct raftblk_super *s,
				 const struct raftblk_ckpt *ckpt, const struct raftblk_vote *vote)
{
	struct ring r = { .dev = dev, .super = s };
	struct ring_summary sum = { 0 };
	struct raftblk_recovered found;
	struct raftblk_log log;
	int err = recover(&r, ckpt, vote, &log, &sum, &found);

	if (err) {
		sum.error = err == -EUCLEAN ? found.why : strerror(-err);
	} else {
		sum.found = found;
		sum.start_pos = log.head_pos;
		sum.end_pos = log.tail_pos;
		sum.first_index = log.first;
		sum.last_index = log.last;
		sum.last_term = raftblk_log_term(&log, log.last);
		sum.volume_sectors = last_size(&log, &ckpt->applied);
		sum.ends = found.corrupt_index ? found.why : describe_end(&r, log.tail_pos);
	}
	free(log.slot);
	return sum;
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

static void forget_writers(struct raftblk_log *log, struct raftblk_writers *t)
{
	while (t->nr) {
		struct raftblk_entry e = raftblk_forget_entry(t);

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
	struct ring_summary sum = { 0 };
	struct raftblk_recovered found;
	struct raftblk_writers t;
	struct raftblk_log log;
	int err = recover(&r, ckpt, vote, &log, &sum, &found);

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
	struct ring_summary sum = { 0 };
	struct raftblk_recovered found;
	struct raftblk_log log;
	int err = recover(&r, ckpt, vote, &log, &sum, &found);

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
