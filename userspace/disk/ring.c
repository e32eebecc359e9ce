// SPDX-License-Identifier: GPL-2.0
/*
 * The log of a member that is not up.  It is read by the same code with which the module
 * recovers, so dump always agrees with what 'up' would do; but nothing is cut on the
 * device.  Only a rescue appends to it, and only a release applies it.
 */
#include <errno.h>
#include <string.h>

#include "../../kernel/core/format/writers.h"
#include "ring.h"

static int read_sectors(void *dev, u64 sector, u32 nsect, void *buf)
{
	return device_read(dev, sector * 512, buf, nsect * 512);
}

struct replay device_replay(const struct device *dev, const struct raftblk_super *s,
			    const struct raftblk_ckpt *ckpt, const struct raftblk_vote *vote)
{
	return (struct replay){
		.read = read_sectors, .ctx = (void *)dev, .log_ctx = dev->log,
		.super = s, .vote = vote, .ckpt = ckpt,
	};
}

struct replay ring_recover(const struct device *dev, const struct raftblk_super *s,
			   const struct raftblk_ckpt *ckpt, const struct raftblk_vote *vote)
{
	struct replay r = device_replay(dev, s, ckpt, vote);

	replay_load_log(&r);
	replay_free(&r);
	return r;
}

const struct raftblk_disk_record *ring_header(const struct replay *r, u64 pos)
{
	static _Alignas(u64) u8 header[RAFTBLK_RECORD_HEADER_MAX];

	return replay_read_ring(r, pos, sizeof(header) / 512, header) ? NULL : (void *)header;
}

const struct raftblk_disk_record *ring_next(const struct replay *r, u64 *pos)
{
	const struct raftblk_disk_record *d =
		r->error || *pos >= r->log.tail_pos ? NULL : ring_header(r, *pos);
	u64 align = r->super->log_align / 512;

	if (!d || !raftblk_record_check(d, r->super->incarnation, align))
		return NULL;
	*pos += le16_to_cpu(d->header_sectors) +
		round_up((u64)le32_to_cpu(d->payload_sectors), align);
	return d;
}

/* Write the entries that were appended.  They have no payloads.  Return 0 or -errno. */
static int write_appended(const struct device *dev, const struct raftblk_super *s,
			  struct raftblk_log *log)
{
	_Alignas(u64) u8 header[RAFTBLK_RECORD_HEADER_MAX];
	u32 unit = s->log_align;
	struct raftblk_log_write *w;
	int err = 0;

	while (!err && (w = raftblk_log_next_write(log))) {
		memset(header, 0, sizeof(header));
		raftblk_log_encode(log, w, header);
		for (u32 at = 0; at < w->header_bytes && !err; at += unit) {
			u64 sector = raftblk_log_sector(log, w->pos + at / 512);

			err = device_write(dev, (s->ring_start + sector) * 512, header + at, unit);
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
	struct replay r = device_replay(dev, s, ckpt, vote);
	struct raftblk_writers t;
	int err = replay_load_log(&r);

	raftblk_writers_load(&t, &ckpt->applied);
	for (u64 i = ckpt->applied.index + 1; !err && i <= r.log.last; i++)
		raftblk_writers_step(&t, raftblk_log_look(&r.log, i), i);
	if (!err && t.stored) {
		forget_writers(&r.log, &t);
		err = write_appended(device_log(dev), s, &r.log);
	}
	*epoch = raftblk_writers_epoch(&t);
	replay_free(&r);
	return err;
}

static int apply_entry(const struct device *dev, const struct replay *r,
		       const struct raftblk_places *places, const struct raftblk_entry *e)
{
	static u8 buf[RAFTBLK_ENTRY_MAX_BYTES];
	int err = e->bytes ? replay_read_payload(r, e, 0, e->nsect, buf) : 0;
	struct raftblk_run run;

	if (e->sector > r->super->data_sectors || e->nsect > r->super->data_sectors - e->sector)
		return -EUCLEAN;
	for (u32 done = 0; done < e->nsect && !err; done += run.nsect) {
		run = raftblk_places_find(places, e->sector + done, e->nsect - done);
		if (e->bytes)
			err = device_write(dev, run.sector * 512, buf + done * 512,
					   run.nsect * 512);
		else
			err = device_zero(dev, run.sector * 512, run.nsect * 512ULL, NULL);
	}
	return err;
}

int ring_apply(const struct device *dev, const struct raftblk_super *s, struct raftblk_ckpt *ckpt,
	       const struct raftblk_vote *vote, const struct raftblk_places *places)
{
	struct replay r = device_replay(dev, s, ckpt, vote);
	int err = replay_load_log(&r);

	for (u64 i = ckpt->applied.index + 1; !err && i <= r.log.last; i++)
		if (raftblk_entry_is_data(raftblk_log_look(&r.log, i)))
			err = apply_entry(dev, &r, places, raftblk_log_look(&r.log, i));
	if (!err) {
		ckpt->applied.volume_sectors = r.moment.sectors;
		ckpt->applied.term = r.moment.end.term;
		ckpt->applied.index = r.moment.end.index;
		ckpt->replay_pos = ckpt->retain_pos = r.log.tail_pos;
		ckpt->replay_prev_crc = ckpt->retain_prev_crc = r.log.tail_crc;
	}
	replay_free(&r);
	return err ?: device_sync(dev);
}
