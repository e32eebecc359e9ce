// SPDX-License-Identifier: GPL-2.0
#include "hash.h"
#include "window.h"

/* Does @err mean that only the sectors of this read are bad?  Otherwise the disk may be gone. */
static bool is_medium_error(int err)
{
	return err == -EIO || err == -ENODATA || err == -EILSEQ || err == -EREMOTEIO;
}

static bool is_known_bad(const struct raftblk_window *w, u64 pos, u32 nsect)
{
	u64 ring = w->log->ring_sectors;
	u64 before = raftblk_log_sector(w->log, w->bad + ring - raftblk_log_sector(w->log, pos));

	return w->nr_bad && before + w->nr_bad <= nsect;
}

static int window_fill(struct raftblk_window *w, u64 pos, u32 nsect)
{
	u32 done, n;
	int err;

	w->sectors = 0;
	if (is_known_bad(w, pos, nsect))
		return -EBADMSG;
	for (done = 0; done < nsect; done += n) {
		u64 sector = raftblk_log_sector(w->log, pos + done);

		n = min_t(u64, nsect - done, w->log->ring_sectors - sector);
		err = w->rd->read(w->rd->ctx, sector, n, w->buf + done * 512);
		if (!err)
			continue;
		if (!is_medium_error(err))
			return err;
		w->bad = raftblk_log_sector(w->log, pos);
		w->nr_bad = nsect;
		return -EBADMSG;
	}
	w->pos = pos;
	w->sectors = nsect;
	return 0;
}

int raftblk_window_read(struct raftblk_window *w, u64 pos, u32 nsect, const void **p)
{
	u32 mask = w->log->align_sectors - 1;
	u64 from = pos & ~(u64)mask;
	u32 ahead = min_t(u64, w->max, w->log->ring_sectors);
	int err = 0;

	if (pos < w->pos || pos + nsect > w->pos + w->sectors) {
		err = -EBADMSG;
		if (from >= w->careful) {
			err = window_fill(w, from, ahead);
			if (err == -EBADMSG)
				w->careful = from + ahead;
		}
		if (err == -EBADMSG)
			err = window_fill(w, from, (pos + nsect - from + mask) & ~mask);
	}
	w->failed += err == -EBADMSG;
	if (!err)
		*p = w->buf + (pos - w->pos) * 512;
	return err;
}

int raftblk_window_header(struct raftblk_window *w, u64 pos)
{
	const struct raftblk_log *log = w->log;
	const struct raftblk_disk_record *d;
	const void *p;
	u32 nsect;
	int err;

	err = raftblk_window_read(w, pos, log->align_sectors, &p);
	if (err)
		return err;
	if (!raftblk_record_plausible(p, log->uuid, log->align_sectors))
		return -EBADMSG;
	d = p;
	nsect = le16_to_cpu(d->header_sectors);
	err = raftblk_window_read(w, pos, nsect, &p);
	if (err)
		return err;
	memcpy(w->header, p, nsect * 512);
	return raftblk_record_check(w->header, log->uuid, log->align_sectors) ? 0 : -EBADMSG;
}

/* Give @c a piece of a slot.  The first half of the window stays as it is. */
static int piece_read(struct raftblk_window *w, struct raftblk_run piece,
		      struct raftblk_payload_check *c)
{
	u32 half = round_down(w->max / 2, RAFTBLK_META_BYTES / 512);
	u8 *buf = w->buf + half * 512;
	u32 n;
	int err;

	w->sectors = min(w->sectors, half);
	for (; piece.nsect; piece.nsect -= n, piece.sector += n) {
		n = min(piece.nsect, half);
		err = w->rd->read_slot(w->rd->ctx, piece.sector, n, buf);
		if (is_medium_error(err)) {
			w->failed++;
			return -EBADMSG;
		}
		if (err)
			return err;
		raftblk_payload_check_add(c, buf, n * 512);
	}
	return 0;
}

static int slots_read(struct raftblk_window *w, const struct raftblk_entry *e,
		      struct raftblk_payload_check *c)
{
	struct raftblk_run piece[2];
	u32 i, nr = raftblk_entry_pieces(&w->log->area, e, piece);
	int err = 0;

	for (i = 0; i < nr && !err; i++)
		err = piece_read(w, piece[i], c);
	return err;
}

static int ring_read(struct raftblk_window *w, const struct raftblk_entry *e,
		     struct raftblk_payload_check *c)
{
	u32 left = e->bytes / 512;
	u64 pos = e->pos;
	const void *p;
	u32 n;
	int err;

	for (; left; left -= n, pos += n) {
		n = min(left, w->max - w->log->align_sectors);
		err = raftblk_window_read(w, pos, n, &p);
		if (err)
			return err;
		raftblk_payload_check_add(c, p, n * 512);
	}
	return 0;
}

int raftblk_window_payload(struct raftblk_window *w, const struct raftblk_entry *e, u32 i)
{
	struct raftblk_payload_check c;
	bool whole;
	int err;

	if (!e->bytes)
		return 0;
	raftblk_payload_check_begin(&c, w->header, i);
	err = e->in_slots ? slots_read(w, e, &c) : ring_read(w, e, &c);
	whole = raftblk_payload_check_end(&c);
	return err ?: whole ? 0 : -EBADMSG;
}
