// SPDX-License-Identifier: GPL-2.0
/*
 * Recovery: rebuild the table of entries from the records in the ring.
 *
 * First, read the records from retain_pos to replay_pos.  Their entries are applied, and are only
 * kept for peers that lag, so some may be missing.  Then read the records from replay_pos on.  This
 * member may have acknowledged their entries, so find out why the log ends here (explain_end()).
 */
#include "log.h"
#include "record.h"
#include "window.h"

#define READER_BYTES_MIN	(64U << 10)
/* The maximum length of all records in flight together. */
#define INFLIGHT_SECTORS	(RAFTBLK_LOG_WRITES * \
				 (RAFTBLK_RECORD_HEADER_MAX + RAFTBLK_ENTRY_MAX_BYTES) / 512)

/**
 * struct walk - state of a recovery
 * @log: the log that is being rebuilt
 * @ckpt: see raftblk_log_recover()
 * @vote: see raftblk_log_recover()
 * @config_fn: see raftblk_log_recover()
 * @config_ctx: see raftblk_log_recover()
 * @out: see raftblk_log_recover()
 * @pos: position of the next record
 * @prev_crc: header CRC of the record before @pos
 * @fresh: the next record begins a new table, so it need not continue an earlier record
 * @end: end of the last record found, even if it is not part of the log
 * @evidence: the ring below this position is known to have been durable
 * @lost: the newest entry that was in the log, may have been acknowledged, and is missing
 * @commit: highest index known to be committed, according to the records found so far
 * @window: reads the ring; window.header is the header of the current record
 */
struct walk {
	struct raftblk_log *log;
	const struct raftblk_ckpt *ckpt;
	const struct raftblk_vote *vote;
	void (*config_fn)(void *ctx, u64 index, const void *payload);
	void *config_ctx;
	struct raftblk_recovered *out;
	u64 pos;
	u32 prev_crc;
	bool fresh;
	u64 end;
	u64 evidence;
	struct raftblk_point lost;
	u64 commit;
	struct raftblk_window window;
};

/* Decode entry @i of the record.  If its payload is in the ring, then at *@pos, which moves on. */
static int rec_entry(const struct walk *w, const struct raftblk_disk_record *d, u32 i,
		     struct raftblk_entry *e, u64 *pos)
{
	int err = raftblk_desc_decode(&w->log->area, e, &d->desc[i]);

	if (!err && !e->in_slots) {
		e->pos = *pos;
		*pos += e->bytes / 512;
	}
	return err;
}

/* ---- is this record the next one? ---- */

/*
 * Are the descriptors valid and the terms in order, and do the lengths of the payloads add up?  If
 * the last applied entry is in the record at replay_pos, its term must be that in the checkpoint.
 */
static bool rec_entries_ok(const struct walk *w, const struct raftblk_disk_record *d)
{
	u64 term = le64_to_cpu(d->prev_term);
	u64 applied = w->ckpt->applied.index;
	u64 start = le64_to_cpu(d->pos);
	struct raftblk_entry e;
	u64 sectors = 0;
	u32 i;

	for (i = 0; i < le16_to_cpu(d->nr); i++) {
		if (rec_entry(w, d, i, &e, &sectors) || e.term < term || e.term > RAFTBLK_INDEX_MAX)
			return false;
		if (start == w->ckpt->replay_pos && rec_first(d) + i == applied &&
		    e.term != w->ckpt->applied.term)
			return false;
		term = e.term;
	}
	return sectors == le32_to_cpu(d->payload_sectors);
}

/* One lap after replay_pos.  Until the next checkpoint is on disk, no record goes beyond it. */
static u64 lap_end(const struct walk *w)
{
	return w->ckpt->replay_pos + w->log->ring_sectors;
}

/* Does the record continue the previous one, both in the ring and in the log? */
static bool rec_follows(const struct walk *w, const struct raftblk_disk_record *d)
{
	const struct raftblk_log *log = w->log;
	u64 applied = w->ckpt->applied.index;
	u64 first = rec_first(d);
	u64 end;

	if (!rec_is_at(d, w->pos))
		return false;
	if (!w->fresh && le32_to_cpu(d->prev_crc) != w->prev_crc)
		return false;
	if (le32_to_cpu(d->inflight_sectors) > w->pos)
		return false;
	end = w->pos < w->ckpt->replay_pos ? w->ckpt->replay_pos : lap_end(w);
	if (w->pos + rec_sectors(d, w->log->align_sectors) > end)
		return false;
	if (w->fresh)
		return first <= applied;
	if (first > log->last + 1)
		return false;
	/* A later record cannot replace applied entries, because they are committed. */
	if (w->pos > w->ckpt->replay_pos && first <= applied)
		return false;
	if (w->pos == w->ckpt->replay_pos && rec_end(d).index <= applied)
		return false;
	if (w->pos != w->ckpt->replay_pos && first < log->first)
		return false;
	return first < log->first ||
	       raftblk_log_term(log, first - 1) == le64_to_cpu(d->prev_term);
}

/*
 * Return -EBADMSG if the record is not whole.  A torn record can have a valid header, so read the
 * payloads, too.  Skip those of applied entries.  They were intact when they were applied, and are
 * checked again before they are used.
 */
static int rec_check(struct walk *w, const struct raftblk_disk_record *d)
{
	u64 start = le64_to_cpu(d->pos);
	u64 pos = start + le16_to_cpu(d->header_sectors);
	struct raftblk_entry e;
	int err;
	u32 i;

	if (!rec_entries_ok(w, d))
		return -EBADMSG;
	for (i = 0; i < le16_to_cpu(d->nr); i++) {
		rec_entry(w, d, i, &e, &pos);
		if (start >= w->ckpt->replay_pos && rec_first(d) + i > w->ckpt->applied.index) {
			err = raftblk_window_payload(&w->window, &e, i);
			if (err)
				return err;
		}
	}
	return 0;
}

/* ---- the table ---- */

/* Empty the table.  It will begin with entry @first.  The entry before that has term @base_term. */
static void table_reset(struct walk *w, u64 first, u64 base_term)
{
	w->log->first = first;
	w->log->last = first - 1;
	w->log->base_term = base_term;
}

/* Empty the table and continue after the checkpoint, without the older entries kept for peers. */
static void table_reset_applied(struct walk *w)
{
	table_reset(w, w->ckpt->applied.index + 1, w->ckpt->applied.term);
}

static void table_cut(struct walk *w, u64 index)
{
	index = max(index, w->log->first);
	if (index > w->log->last)
		return;
	if (w->pos >= w->ckpt->replay_pos)
		w->config_fn(w->config_ctx, index, NULL);
	w->log->last = index - 1;
}

static void table_drop_oldest(struct raftblk_log *log)
{
	log->base_term = raftblk_log_term(log, log->first);
	log->first++;
}

static int table_put(struct walk *w, const struct raftblk_entry *e)
{
	struct raftblk_log *log = w->log;

	if (log->last - log->first + 1 == log->max_entries) {
		if (log->first > w->ckpt->applied.index) {
			w->out->why = "the log has more entries after the checkpoint than are possible";
			return -EUCLEAN;
		}
		table_drop_oldest(log);
	}
	log->last++;
	log->slot[log->last & (log->max_entries - 1)] = *e;
	return 0;
}

/* The next recovery will check this payload again, even if a later record cuts its entry (L6). */
static int table_keep_slots(struct walk *w, const struct raftblk_entry *e, u64 index)
{
	if (!e->in_slots || !w->log->spares || w->pos < w->ckpt->replay_pos ||
	    index <= w->ckpt->applied.index || raftblk_spares_recover(w->log, e, index))
		return 0;
	w->out->why = "the log does not match the place map";
	return -EUCLEAN;
}

static int table_report_config(struct walk *w, const struct raftblk_entry *e, u64 index)
{
	const void *p;
	int err;

	/*
	 * The checkpoint has the configuration as of applied_index.  A record before replay_pos may
	 * have a newer one, but that entry was cut before the checkpoint was made.
	 */
	if (w->pos < w->ckpt->replay_pos || index <= w->ckpt->applied.index)
		return 0;
	err = raftblk_window_read(&w->window, e->pos, e->bytes / 512, &p);
	if (!err)
		w->config_fn(w->config_ctx, index, p);
	return err;
}

/*
 * Does the table have room for the entries of the record?  If not, the checkpoint is from an older
 * copy of the disk than the log.  Then recovery ends the log here, as if the record were damaged.
 */
static bool table_fits(const struct walk *w, const struct raftblk_disk_record *d)
{
	return rec_end(d).index <= w->ckpt->applied.index + w->log->max_entries;
}

/* Put the entries of a checked record into the table. */
static int table_take(struct walk *w, const struct raftblk_disk_record *d)
{
	u64 pos = w->pos + le16_to_cpu(d->header_sectors);
	u64 index = rec_first(d);
	struct raftblk_entry e;
	int err;
	u32 i;

	if (w->fresh)
		table_reset(w, index, le64_to_cpu(d->prev_term));
	table_cut(w, index);
	for (i = 0; i < le16_to_cpu(d->nr); i++, index++) {
		rec_entry(w, d, i, &e, &pos);
		e.rec_pos = w->pos;
		e.rec_prev_crc = le32_to_cpu(d->prev_crc);
		if (index < w->log->first)
			continue;
		err = table_put(w, &e) ?: table_keep_slots(w, &e, index);
		if (!err && e.op == RAFTBLK_OP_CONFIG)
			err = table_report_config(w, &e, index);
		/* -EBADMSG would mean a torn record, but rec_check() found this one whole. */
		if (err)
			return err == -EBADMSG ? -EIO : err;
	}
	return 0;
}

/* Process the record at w->pos.  Return 0 and advance w->pos, or -EBADMSG if it is not valid. */
static int take_record(struct walk *w)
{
	const struct raftblk_disk_record *d = w->window.header;
	int err;

	err = raftblk_window_header(&w->window, w->pos);
	if (err)
		return err;
	if (!rec_follows(w, d))
		return -EBADMSG;
	err = rec_check(w, d);
	if (err)
		return err;
	if (!table_fits(w, d)) {
		w->evidence = max(w->evidence, w->pos + rec_sectors(d, w->log->align_sectors));
		return -EBADMSG;
	}
	err = table_take(w, d);
	if (err)
		return err;
	w->fresh = false;
	/* d->commit may be above the entries found so far, and the next ones may be lost. */
	if (w->pos >= w->ckpt->replay_pos)
		w->commit = max(w->commit, min(le64_to_cpu(d->commit), w->log->last));
	w->prev_crc = le32_to_cpu(d->crc);
	w->pos += rec_sectors(d, w->log->align_sectors);
	w->end = w->pos;
	w->out->records++;
	return 0;
}

/* ---- retained records: those before replay_pos, which are kept for peers ---- */

/* Move @pos to the next record of this lap, or to replay_pos if there is none before that. */
static int next_retained(struct walk *w, u64 *pos)
{
	int err;

	for (; *pos < w->ckpt->replay_pos; *pos += w->log->align_sectors) {
		err = raftblk_window_header(&w->window, *pos);
		if (!err && le64_to_cpu(w->window.header->pos) == *pos)
			return 0;
		if (err && err != -EBADMSG)
			return err;
	}
	return 0;
}

/*
 * Read the records from retain_pos to replay_pos.  Newer records may have overwritten some of them,
 * because the log reuses this part of the ring when it needs room.  Keep only the records after the
 * last gap.  The CRC of the last record shows whether there is a gap before replay_pos.
 */
static int walk_retained(struct walk *w)
{
	u64 replay = w->ckpt->replay_pos;
	u64 applied = w->ckpt->applied.index;
	int err = 0;
	u64 start;

	while (w->pos < replay) {
		start = w->pos;
		w->fresh = true;
		while (!err && w->pos < replay)
			err = take_record(w);
		if (err && err != -EBADMSG)
			return err;
		if (!err && w->prev_crc == w->ckpt->replay_prev_crc)
			break;
		w->out->discarded = true;
		table_reset_applied(w);
		/*
		 * The record at w->pos does not continue the log, but may be whole.  So begin the
		 * next try there.  If this try began there, go on to the next record.
		 */
		if (w->pos == start)
			w->pos += w->log->align_sectors;
		err = next_retained(w, &w->pos);
		if (err)
			return err;
	}
	/* Cut entries above @applied, as the log had done before the checkpoint was made. */
	table_cut(w, applied + 1);
	if (w->log->last == applied &&
	    raftblk_log_term(w->log, applied) != w->ckpt->applied.term)
		table_reset_applied(w);
	return 0;
}

/* ---- from the checkpoint on ---- */

/*
 * Does the record at replay_pos continue the table?  If there is no such record, the table has to
 * end with the last applied entry.
 */
static bool retained_fits(struct walk *w)
{
	const struct raftblk_disk_record *d = w->window.header;

	if (raftblk_window_header(&w->window, w->pos) || le64_to_cpu(d->pos) != w->pos ||
	    le32_to_cpu(d->prev_crc) != w->prev_crc)
		return w->log->last == w->ckpt->applied.index;
	return w->log->first <= rec_first(d) && rec_first(d) <= w->log->last + 1 &&
	       raftblk_log_term(w->log, rec_first(d) - 1) == le64_to_cpu(d->prev_term);
}

static int walk_replay(struct walk *w)
{
	int err = 0;

	w->prev_crc = w->ckpt->replay_prev_crc;
	w->fresh = false;
	if (w->log->first <= w->log->last && !retained_fits(w)) {
		w->out->discarded = true;
		table_reset_applied(w);
	}
	while (!err)
		err = take_record(w);
	if (err != -EBADMSG)
		return err;
	/* If the last applied entry was in a damaged record, begin the log after that entry. */
	if (w->log->last < w->ckpt->applied.index) {
		w->out->discarded = true;
		table_reset_applied(w);
	}
	return 0;
}

/* ---- where the log ends ---- */

/*
 * This member may have acknowledged entry @p.  Does the log lack anything that was committed with
 * the help of this acknowledgement?  It does not if one of these is true:
 * - The log has @p.
 * - The last entry of the log has a later term than @p.  The leader of that term had everything
 *   that was committed before.  Later commits did not rely on @p, because a leader commits only by
 *   counting entries of its own term.
 */
static bool is_missing(const struct walk *w, struct raftblk_point p)
{
	return !raftblk_reaches(raftblk_log_point(w->log, w->log->last), p);
}

/* If entry @p is missing, note it in w->lost. */
static void was_here(struct walk *w, struct raftblk_point p)
{
	/* If the term was not stored, assume the highest one that is possible. */
	if (p.index && !p.term)
		p.term = w->vote->term;
	if (is_missing(w, p) && !raftblk_reaches(w->lost, p))
		w->lost = p;
}

/*
 * A complete header was found at @at, after the end of the log.  It says up to which position the
 * ring was durable.  Ignore this position if the record is from an earlier lap, or if the log lacks
 * nothing that the record had.  Then the record is left over from an earlier loss, and its entries
 * were sent again.  If an old checkpoint was restored, a record from a later lap counts as well.
 */
static void find_evidence(struct walk *w, u64 at)
{
	const struct raftblk_disk_record *d = w->window.header;
	u64 pos = le64_to_cpu(d->pos);
	u64 inflight = le32_to_cpu(d->inflight_sectors);

	if (pos < at || pos > RAFTBLK_POS_MAX || inflight > pos ||
	    raftblk_log_sector(w->log, pos) != raftblk_log_sector(w->log, at))
		return;
	w->out->torn = true;
	w->end = max(w->end, at + rec_sectors(d, w->log->align_sectors));
	if (rec_is_at(d, pos) && is_missing(w, rec_end(d)))
		w->evidence = max(w->evidence, pos - inflight);
}

/* Did a record begin at @pos whose header was only partly written? */
static bool header_is_torn(struct walk *w, u64 pos)
{
	const struct raftblk_disk_record *d;
	const void *p;

	if (raftblk_window_read(&w->window, pos, w->log->align_sectors, &p))
		return false;
	d = p;
	return raftblk_record_plausible(d, w->log->uuid, w->log->align_sectors) &&
	       le64_to_cpu(d->pos) == pos;
}

/* Check every place after the end, within this lap, where a record could begin. */
static int scan_ahead(struct walk *w)
{
	u64 at;
	int err;

	for (at = w->pos; at < lap_end(w); at += w->log->align_sectors) {
		err = raftblk_window_header(&w->window, at);
		if (!err)
			find_evidence(w, at);
		else if (err != -EBADMSG)
			return err;
		else if (at == w->pos)
			w->out->torn = header_is_torn(w, at);
	}
	return 0;
}

/*
 * Find the newest missing entry that this member may have acknowledged.  These entries count:
 * - those in records below w->evidence, because these records were durable;
 * - those in later records, up to the first one that a crash has torn.  The search goes on after a
 *   record that the disk cannot read, because that record may have been whole;
 * - the last entry before the next complete record, if the record that ends at w->evidence is
 *   damaged.  The same damage may have hit the records in between, although no crash has torn them.
 */
static int find_lost(struct walk *w)
{
	u64 span = min_t(u64, INFLIGHT_SECTORS, w->log->ring_sectors);
	u64 pos = max(w->pos, w->evidence - min(w->evidence, span));
	const struct raftblk_disk_record *d = w->window.header;
	u64 step, end = 0;	/* end of the previous record */
	u32 failed = 0;
	bool follows;
	int err;

	for (; pos < w->evidence + span; pos += step) {
		if (pos <= w->evidence)
			failed = w->window.failed;
		step = w->log->align_sectors;
		err = raftblk_window_header(&w->window, pos);
		if (err && err != -EBADMSG)
			return err;
		if (err || !rec_is_at(d, pos))
			continue;
		if (pos >= w->evidence) {
			follows = pos == max(end, w->evidence);
			if (end < w->evidence)	/* the previous record is damaged */
				was_here(w, rec_prev(d));
			err = rec_check(w, d);
			if (err && err != -EBADMSG)
				return err;
			if ((err || !follows) && failed == w->window.failed)
				return 0;
		}
		was_here(w, rec_end(d));
		step = rec_sectors(d, w->log->align_sectors);
		end = pos + step;
	}
	return 0;
}

/*
 * Find out why the log ends at w->pos: was the record there torn by a crash, or damaged later?
 *
 * Every record, vote and checkpoint says up to which position the ring was durable by then.
 * - If none of these positions is above w->pos, a crash has torn the record, so the log may end
 *   here.  Complete records may follow, because several records were in flight.
 * - If one of these positions is above w->pos, the record was durable.  Then this member may have
 *   acknowledged its entries, so it must report the loss.
 *
 * One case is not detected: the record was acknowledged just before the crash, and damaged later,
 * but nothing on disk says that it was durable.  Only the leader of that time knows about it.
 *
 * After an earlier loss, the ring may still have old records, which find_evidence() ignores.  The
 * vote and the checkpoint always count, because both are written again after a loss.
 */
static int explain_end(struct walk *w)
{
	const struct raftblk_ckpt *ckpt = w->ckpt;
	const struct raftblk_vote *vote = w->vote;
	struct raftblk_recovered *out = w->out;
	int err;

	out->proof = ckpt->proof;
	if (out->proof.index && !out->proof.term)
		out->proof.term = vote->term;
	w->evidence = max(w->evidence, max(ckpt->durable_pos, vote->durable_pos));
	if (w->evidence <= w->pos)
		return 0;
	was_here(w, ckpt->durable);
	was_here(w, vote->durable);
	err = find_lost(w);
	if (err || !w->lost.index)
		return err;
	/* If the damaged record still has a valid header, cut the entries that it replaced. */
	if (!raftblk_window_header(&w->window, w->pos) && rec_follows(w, w->window.header))
		table_cut(w, max(rec_first(w->window.header), ckpt->applied.index + 1));
	out->torn = false;
	out->corrupt_index = w->log->last + 1;
	out->why = "a record that was durable is missing or damaged";
	if (!raftblk_reaches(out->proof, w->lost))
		out->proof = w->lost;
	return 0;
}

/* The slots of applied entries may have changed since, and a CRC is too weak to tell (L8). */
static void drop_applied_slots(struct walk *w)
{
	struct raftblk_log *log = w->log;
	u64 i = min(w->ckpt->applied.index, log->last);

	while (i >= log->first && !raftblk_log_entry(log, i)->in_slots)
		i--;
	while (log->first <= i)
		table_drop_oldest(log);
}

/* Check the payload of an entry in the table.  Its record was read before. */
static int entry_check(struct walk *w, u64 index)
{
	const struct raftblk_entry *e = raftblk_log_entry(w->log, index);
	const struct raftblk_disk_record *d = w->window.header;
	int err = raftblk_window_header(&w->window, e->rec_pos);

	if (err)
		return err;
	if (!rec_is_at(d, e->rec_pos) || index < rec_first(d) || index > rec_end(d).index)
		return -EBADMSG;
	return raftblk_window_payload(&w->window, e, index - rec_first(d));
}

/*
 * Records in flight during the crash may have overwritten payloads of older records that are kept
 * for peers, without damaging their headers.  Drop the entries up to the last such payload.
 */
static int check_overwritten(struct walk *w)
{
	struct raftblk_log *log = w->log;
	u64 damage = w->end + INFLIGHT_SECTORS;
	u64 i, bad = 0;
	int err;

	for (i = log->first; i <= w->ckpt->applied.index && i <= log->last; i++) {
		if (raftblk_log_entry(log, i)->rec_pos + log->ring_sectors >= damage)
			break;
		err = entry_check(w, i);
		if (err == -EBADMSG)
			bad = i;
		else if (err)
			return err;
	}
	while (log->first <= bad)
		table_drop_oldest(log);
	w->out->discarded |= bad != 0;
	return 0;
}

/* Set up the log so that new records continue after the last valid one. */
static void finish_log(struct walk *w)
{
	struct raftblk_log *log = w->log;

	log->staged = log->last;
	log->durable = log->last;
	log->commit = w->ckpt->applied.index;
	log->commit = min(max(w->commit, log->commit), log->last);
	log->trim_next = log->first;
	log->tail_pos = w->pos;
	log->tail_crc = w->prev_crc;
	log->ckpt_pos = w->ckpt->replay_pos;
	log->ckpt_index = w->ckpt->applied.index;
	log->head_pos = log->ckpt_pos;
	if (log->first <= log->last)
		log->head_pos = min(log->ckpt_pos, raftblk_log_entry(log, log->first)->rec_pos);
}

/* Can this checkpoint belong to this ring? */
static bool ckpt_fits(const struct raftblk_log *log, const struct raftblk_ckpt *c)
{
	u32 mask = log->align_sectors - 1;

	return c->applied.index <= RAFTBLK_INDEX_MAX && c->replay_pos <= RAFTBLK_POS_MAX &&
	       c->retain_pos <= c->replay_pos &&
	       c->replay_pos - c->retain_pos <= log->ring_sectors &&
	       !((c->replay_pos | c->retain_pos) & mask);
}

static int recover(struct walk *w)
{
	int err;

	table_reset_applied(w);
	w->pos = w->ckpt->retain_pos;
	err = walk_retained(w);
	if (!err)
		err = walk_replay(w);
	if (!err)
		err = scan_ahead(w);
	if (err)
		return err;
	err = explain_end(w);
	if (err)
		return err;
	drop_applied_slots(w);
	err = check_overwritten(w);
	if (!err)
		finish_log(w);
	return err;
}

int raftblk_log_recover(struct raftblk_log *log, const struct raftblk_ckpt *ckpt,
			const struct raftblk_vote *vote, const struct raftblk_reader *rd,
			void (*config_fn)(void *ctx, u64 index, const void *payload),
			void *config_ctx, struct raftblk_recovered *out)
{
	struct walk w = {
		.log = log,
		.ckpt = ckpt,
		.vote = vote,
		.config_fn = config_fn,
		.config_ctx = config_ctx,
		.out = out,
		.window = {
			.log = log,
			.rd = rd,
			.header = rd->buf,
			.buf = (u8 *)rd->buf + RAFTBLK_RECORD_HEADER_MAX,
			.max = (rd->buf_bytes - RAFTBLK_RECORD_HEADER_MAX) / 512,
		},
	};

	memset(out, 0, sizeof(*out));
	if (rd->buf_bytes < READER_BYTES_MIN || rd->buf_bytes % RAFTBLK_RECORD_HEADER_MAX)
		return -EINVAL;
	if (!ckpt_fits(log, ckpt)) {
		out->why = "the checkpoint does not match the log";
		return -EUCLEAN;
	}
	return recover(&w);
}
