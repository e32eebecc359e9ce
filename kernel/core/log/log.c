// SPDX-License-Identifier: GPL-2.0
/* The log in memory: append, cut, stage, complete, checkpoint. */
#include "../base/crc.h"
#include "hash.h"
#include "log.h"

static_assert(sizeof(struct raftblk_disk_record) == 80, "struct raftblk_disk_record");
static_assert(sizeof(struct raftblk_disk_record) + sizeof(struct raftblk_disk_hashes) +
	      RAFTBLK_RECORD_MAX_ENTRIES * (sizeof(struct raftblk_disk_desc) + RAFTBLK_HASH_BYTES)
	      <= RAFTBLK_RECORD_HEADER_MAX, "record header");

static struct raftblk_entry *slot_of(const struct raftblk_log *log, u64 index)
{
	return &log->slot[index & (log->max_entries - 1)];
}

static struct raftblk_log_write *write_of(struct raftblk_log *log, u64 id)
{
	return &log->write[id % RAFTBLK_LOG_WRITES];
}

static const struct raftblk_log_write *oldest_write(const struct raftblk_log *log)
{
	if (!log->nr_writes)
		return NULL;
	return &log->write[(log->next_write_id - log->nr_writes) % RAFTBLK_LOG_WRITES];
}

static const struct raftblk_log_write *newest_write(const struct raftblk_log *log)
{
	if (!log->nr_writes)
		return NULL;
	return &log->write[(log->next_write_id - 1) % RAFTBLK_LOG_WRITES];
}

void raftblk_log_init(struct raftblk_log *log, const struct raftblk_super *s,
		      const struct raftblk_payload_ops *ops, struct raftblk_entry *slot)
{
	memset(log, 0, sizeof(*log));
	/*
	 * Do not use the UUID of the volume.  If a disk has left the volume and joined again, the
	 * ring still has records of its earlier membership, and their positions and CRCs may fit.
	 */
	memcpy(log->uuid, s->incarnation, sizeof(log->uuid));
	log->ops = *ops;
	log->ring_sectors = s->ring_sectors;
	log->align_sectors = s->log_align / 512;
	log->max_entries = s->max_entries;
	raftblk_area_init(&log->area, s);
	log->slot = slot;
	log->first = 1;
	log->trim_next = 1;
	log->next_write_id = 1;
	log->witness = !s->data_sectors;
}

static void drop_payload(struct raftblk_log *log, struct raftblk_entry *e)
{
	if (!e->payload)
		return;
	log->ops.put(e->payload);
	e->payload = NULL;
	log->cached_bytes -= raftblk_entry_memory(e);
}

void raftblk_log_exit(struct raftblk_log *log)
{
	u64 i;

	for (i = log->first; i <= log->last; i++)
		drop_payload(log, slot_of(log, i));
}

struct raftblk_entry *raftblk_log_entry(struct raftblk_log *log, u64 index)
{
	if (index < log->first || index > log->last)
		return NULL;
	return slot_of(log, index);
}

u64 raftblk_log_term(const struct raftblk_log *log, u64 index)
{
	if (index + 1 == log->first)
		return log->base_term;
	if (index < log->first || index > log->last)
		return 0;
	return slot_of(log, index)->term;
}

u32 raftblk_log_mark(const struct raftblk_log *log, u64 base, u64 index)
{
	u32 mark = 0;
	u64 i;

	base = min(base, index - 1);
	if (!index || base + 1 < log->first || index > log->last)
		return 0;
	for (i = base + 1; i <= index; i++)
		mark = (mark * 31 + raftblk_entry_mark(slot_of(log, i))) & 0xffffff;
	return mark ?: 1;
}

bool raftblk_log_has(const struct raftblk_log *log, u64 base, u64 index, u64 term, u32 mark)
{
	u32 own = raftblk_log_mark(log, base, index);

	return raftblk_log_term(log, index) == term && (!own || !mark || own == mark);
}

u64 raftblk_log_durable_pos(const struct raftblk_log *log)
{
	const struct raftblk_log_write *w = oldest_write(log);

	return w ? w->pos : log->tail_pos;
}

/* ---- room ---- */

static u64 entry_sectors(const struct raftblk_log *log, u32 bytes)
{
	return raftblk_entry_sectors(bytes, log->align_sectors);
}

/*
 * Return the position below which the ring may be reused.  The checkpoint may already be beyond a
 * record that is still being written, if the entries of this record were cut.  If a newer record
 * were written to the same sectors now, the older write could overwrite it.
 */
static u64 floor_pos(const struct raftblk_log *log)
{
	return min(log->ckpt_pos, raftblk_log_durable_pos(log));
}

static bool ring_fits(const struct raftblk_log *log, u64 from, u64 sectors)
{
	return log->tail_pos + log->pending_sectors + sectors - from <= log->ring_sectors;
}

bool raftblk_log_has_room(const struct raftblk_log *log, u32 bytes)
{
	return log->last - log->ckpt_index < log->max_entries &&
	       ring_fits(log, floor_pos(log), entry_sectors(log, bytes));
}

/*
 * Drop the oldest entry, which the checkpoint covers.  The ring becomes free up to the record of
 * the next entry, because all later entries are in that record or in later ones (see start_of()).
 * But records from ckpt_pos on are kept, because recovery needs them.
 */
static void drop_oldest(struct raftblk_log *log)
{
	struct raftblk_entry *e = slot_of(log, log->first);

	log->base_term = e->term;
	drop_payload(log, e);
	log->first++;
	log->head_pos = log->ckpt_pos;
	if (log->first <= log->staged)
		log->head_pos = min(log->ckpt_pos, slot_of(log, log->first)->rec_pos);
}

void raftblk_log_forget(struct raftblk_log *log, u64 index)
{
	while (log->first <= min(index, log->ckpt_index))
		drop_oldest(log);
}

int raftblk_log_append(struct raftblk_log *log, const struct raftblk_entry *e)
{
	u64 sectors = entry_sectors(log, e->bytes);
	u64 spare = 0, spare_entries = 0;
	struct raftblk_entry *to;

	if (!raftblk_log_has_room(log, e->bytes))
		return -ENOSPC;
	if (log->witness && raftblk_entry_is_data(e)) {
		spare = log->ring_sectors / 8;
		spare_entries = log->max_entries / 8;
	}
	while (log->first <= log->ckpt_index &&
	       (log->last - log->first + 1 >= log->max_entries - spare_entries ||
		!ring_fits(log, log->head_pos, sectors + spare))) {
		drop_oldest(log);
		log->wrapped = log->witness;
	}

	to = slot_of(log, ++log->last);
	*to = *e;
	to->state = 0;
	to->in_slots = false;
	to->rec_prev_crc = 0;
	to->rec_pos = RAFTBLK_NO_POS;
	to->pos = RAFTBLK_NO_POS;
	log->pending_sectors += sectors;
	if (e->payload)
		log->cached_bytes += raftblk_entry_memory(e);
	return 0;
}

void raftblk_log_cut(struct raftblk_log *log, u64 index)
{
	u64 i;

	index = max(index, log->first);
	if (!log->cut_from || index < log->cut_from)
		log->cut_from = index;
	if (index > log->last)
		return;
	for (i = index; i <= log->last; i++) {
		struct raftblk_entry *e = slot_of(log, i);

		if (i > log->staged)
			log->pending_sectors -= entry_sectors(log, e->bytes);
		drop_payload(log, e);
	}
	if (log->spares)
		raftblk_spares_cut(log, index);
	log->last = index - 1;
	log->staged = min(log->staged, log->last);
	log->durable = min(log->durable, log->last);
	log->trim_next = min(log->trim_next, index);
	/*
	 * Lower @last of the writes in flight.  Otherwise their completion would count for the
	 * entries that replace the cut ones at the same indices, and those would be acknowledged
	 * before they are on disk.
	 */
	for (i = log->next_write_id - log->nr_writes; i < log->next_write_id; i++) {
		struct raftblk_log_write *w = write_of(log, i);

		w->last = min(w->last, log->last);
	}
}

void raftblk_log_reset(struct raftblk_log *log, u64 index, u64 term)
{
	raftblk_log_exit(log);
	log->first = index + 1;
	log->last = index;
	log->base_term = term;
	log->staged = index;
	log->durable = index;
	log->pending_sectors = 0;
	log->trim_next = log->first;
	log->head_pos = log->tail_pos;
	log->wrapped = false;
	log->cut_from = 0;
}

/* ---- to disk ---- */

/* Does the entry at @index go into record @w as well? */
static bool batch_takes(const struct raftblk_log *log, const struct raftblk_log_write *w,
			u64 index)
{
	if (index > log->last)
		return false;
	if (!w->nr)
		return true;
	/* Payloads start aligned, so that disks with large blocks can read each one back alone. */
	return w->nr < RAFTBLK_RECORD_MAX_ENTRIES &&
	       !(w->payload_bytes & (log->align_sectors * 512 - 1)) &&
	       w->payload_bytes + w->slot_bytes + slot_of(log, index)->bytes <=
	       RAFTBLK_LOG_BATCH_BYTES;
}

static void batch_gather(struct raftblk_log *log, struct raftblk_log_write *w)
{
	struct raftblk_entry *e;
	u32 end;

	while (batch_takes(log, w, w->first + w->nr)) {
		e = slot_of(log, w->first + w->nr);
		if (log->spares)
			raftblk_spares_assign(log, e, w->first + w->nr, w->pos);
		if (e->in_slots)
			w->slot_bytes += e->bytes;
		else
			w->payload_bytes += e->bytes;
		w->nr++;
	}
	w->last = w->first + w->nr - 1;
	w->header_bytes = 512 * raftblk_record_header_sectors(w->nr, log->hashes,
							      log->align_sectors);
	end = round_up(w->payload_bytes, log->align_sectors * 512);
	w->pad_bytes = end - w->payload_bytes;
}

/* Set the positions of the record's entries, and release the space that was reserved for them. */
static void batch_place(struct raftblk_log *log, const struct raftblk_log_write *w)
{
	u64 pos = w->pos + w->header_bytes / 512;
	u64 i;

	for (i = w->first; i <= w->last; i++) {
		struct raftblk_entry *e = slot_of(log, i);

		e->rec_pos = w->pos;
		e->rec_prev_crc = w->prev_crc;
		if (!e->in_slots)
			e->pos = pos;
		pos += raftblk_entry_ring_bytes(e) / 512;
		log->pending_sectors -= entry_sectors(log, e->bytes);
	}
	log->tail_pos = pos + w->pad_bytes / 512;
}

struct raftblk_log_write *raftblk_log_next_write(struct raftblk_log *log)
{
	const struct raftblk_log_write *before = newest_write(log);
	struct raftblk_log_write *w;

	/* Zeros that are in flight could overwrite the next record. */
	if (log->staged == log->last || log->nr_writes == RAFTBLK_LOG_WRITES ||
	    (before && (!before->encoded || before->clear_sectors)))
		return NULL;
	w = write_of(log, log->next_write_id);
	*w = (struct raftblk_log_write){
		.id = log->next_write_id,
		.pos = log->tail_pos,
		.prev_crc = log->tail_crc,
		.first = log->staged + 1,
	};
	batch_gather(log, w);
	batch_place(log, w);
	log->staged = w->last;
	log->next_write_id++;
	log->nr_writes++;
	return w;
}

u64 raftblk_log_clear_ahead(struct raftblk_log *log, struct raftblk_log_write *w, u32 chunk,
			    u32 step)
{
	u64 tail = raftblk_log_sector(log, log->tail_pos), lap = log->tail_pos - tail;
	u64 from = lap + div64_u64(tail + chunk - 1, chunk) * chunk;
	u64 end = lap + min(log->ring_sectors, (div64_u64(tail, step) + 1) * step);

	if (from + chunk > end || end - floor_pos(log) > log->ring_sectors)
		return 0;
	while (log->first <= log->ckpt_index && end - log->head_pos > log->ring_sectors)
		drop_oldest(log);
	w->clear_pos = from;
	w->clear_sectors = end - from;
	return end;
}

static void encode_hashes(struct raftblk_log *log, const struct raftblk_log_write *w,
			  struct raftblk_disk_record *d)
{
	u32 i;

	raftblk_record_set_key(d, log->hash_key);
	for (i = 0; i < w->nr; i++)
		raftblk_record_set_hash(d, i, slot_of(log, w->first + i), &log->ops);
}

void raftblk_log_encode(struct raftblk_log *log, struct raftblk_log_write *w, void *buf)
{
	struct raftblk_disk_record *d = buf;
	u32 i;

	d->magic = cpu_to_le32(log->hashes ? RAFTBLK_HASHED_MAGIC : RAFTBLK_RECORD_MAGIC);
	memcpy(d->uuid, log->uuid, sizeof(d->uuid));
	d->pos = cpu_to_le64(w->pos);
	d->first_index = cpu_to_le64(w->first);
	d->prev_term = cpu_to_le64(raftblk_log_term(log, w->first - 1));
	d->known_durable = cpu_to_le64(log->durable);
	d->commit = cpu_to_le64(log->commit);
	d->prev_crc = cpu_to_le32(w->prev_crc);
	d->payload_sectors = cpu_to_le32(w->payload_bytes / 512);
	d->nr = cpu_to_le16(w->nr);
	d->header_sectors = cpu_to_le16(w->header_bytes / 512);
	d->inflight_sectors = cpu_to_le32(w->pos - raftblk_log_durable_pos(log));
	for (i = 0; i < w->nr; i++)
		raftblk_desc_encode(slot_of(log, w->first + i), &d->desc[i]);
	if (log->hashes)
		encode_hashes(log, w, d);
	log->tail_crc = raftblk_crc(d, w->header_bytes);
	d->crc = cpu_to_le32(log->tail_crc);
	w->encoded = true;
}

bool raftblk_record_plausible(const struct raftblk_disk_record *d, const u8 *uuid,
			      u32 align_sectors)
{
	u32 nr = le16_to_cpu(d->nr);

	return raftblk_record_has_magic(d) &&
	       !memcmp(d->uuid, uuid, sizeof(d->uuid)) &&
	       nr && nr <= RAFTBLK_RECORD_MAX_ENTRIES &&
	       le16_to_cpu(d->header_sectors) ==
	       raftblk_record_header_sectors(nr, raftblk_record_is_hashed(d), align_sectors);
}

bool raftblk_record_check(const struct raftblk_disk_record *d, const u8 *uuid,
			  u32 align_sectors)
{
	return raftblk_record_plausible(d, uuid, align_sectors) &&
	       le32_to_cpu(d->crc) ==
	       raftblk_crc_except(d, le16_to_cpu(d->header_sectors) * 512,
				  offsetof(struct raftblk_disk_record, crc));
}

bool raftblk_log_written(struct raftblk_log *log, u64 id)
{
	u64 before = log->durable;
	const struct raftblk_log_write *w;

	/* Without this check, a completion that arrives twice would end a later write. */
	if (id >= log->next_write_id || id < log->next_write_id - log->nr_writes)
		return false;
	write_of(log, id)->done = true;
	/*
	 * A record counts as durable only when all earlier ones are durable, because recovery stops
	 * at the first record that is missing.  If all entries of @w were cut, w->last is the entry
	 * before them, which is durable already.
	 */
	while ((w = oldest_write(log)) && w->done) {
		log->durable = max(log->durable, w->last);
		log->nr_writes--;
	}
	return log->durable != before;
}

/* ---- payloads in memory ---- */

void raftblk_log_trim_cache(struct raftblk_log *log, u64 budget, u64 end)
{
	u64 next = max(log->trim_next, log->first);
	u64 spared = 0;

	end = min(end, log->durable + 1);
	for (; log->cached_bytes > budget && next < end; next++) {
		struct raftblk_entry *e = slot_of(log, next);

		if (e->state & (RAFTBLK_ENTRY_LOADING | RAFTBLK_ENTRY_APPLYING |
				RAFTBLK_ENTRY_PINNED)) {
			if (!spared)
				spared = next;
			continue;
		}
		drop_payload(log, e);
	}
	log->trim_next = spared ? spared : next;
}

bool raftblk_log_set_payload(struct raftblk_log *log, u64 index, u64 term,
			     struct raftblk_payload *p)
{
	struct raftblk_entry *e = raftblk_log_entry(log, index);

	if (!e || e->term != term || !e->bytes || e->payload)
		return false;
	e->payload = p;
	log->cached_bytes += raftblk_entry_memory(e);
	log->trim_next = min(log->trim_next, index);
	return true;
}

/* ---- checkpoint ---- */

/*
 * Find the position from which recovery has to read to get the entries from @index on.
 *
 * This is the record of entry @index.  All later entries are in the same record or in later ones,
 * because they were appended after it: when an entry is replaced, all later ones are cut as well.
 *
 * On the way, recovery may find records of entries that were cut.  It replaces these entries when
 * it reads the later records, just as the log did.
 *
 * Entries that are in no record yet will be in the record at the tail or in a later one.
 */
static void start_of(const struct raftblk_log *log, u64 index, u64 *pos, u32 *prev_crc)
{
	const struct raftblk_log_write *w = newest_write(log);

	if (index >= log->first && index <= log->staged) {
		*pos = slot_of(log, index)->rec_pos;
		*prev_crc = slot_of(log, index)->rec_prev_crc;
	} else if (w && !w->encoded) {
		/* The CRC of the last record is not known yet, so start with that record. */
		*pos = w->pos;
		*prev_crc = w->prev_crc;
	} else {
		*pos = log->tail_pos;
		*prev_crc = log->tail_crc;
	}
}

u64 raftblk_log_replay_pos(const struct raftblk_log *log, u64 applied)
{
	u32 prev_crc;
	u64 pos;

	start_of(log, applied + 1, &pos, &prev_crc);
	return pos;
}

void raftblk_log_ckpt_fill(const struct raftblk_log *log, u64 applied,
			   struct raftblk_ckpt *ckpt)
{
	ckpt->applied.index = applied;
	ckpt->applied.term = raftblk_log_term(log, applied);
	ckpt->durable = raftblk_log_point(log, log->durable);
	ckpt->durable_pos = raftblk_log_durable_pos(log);
	start_of(log, applied + 1, &ckpt->replay_pos, &ckpt->replay_prev_crc);
	start_of(log, log->first, &ckpt->retain_pos, &ckpt->retain_prev_crc);
}

void raftblk_log_ckpt_done(struct raftblk_log *log, const struct raftblk_ckpt *ckpt)
{
	log->ckpt_pos = max(log->ckpt_pos, ckpt->replay_pos);
	log->ckpt_index = max(log->ckpt_index, ckpt->applied.index);
	if (log->spares)
		raftblk_spares_release(log, floor_pos(log));
}

u32 raftblk_log_usage(const struct raftblk_log *log)
{
	u64 sectors = log->tail_pos + log->pending_sectors - log->ckpt_pos;
	u64 entries = log->last - log->ckpt_index;

	return max(div64_u64(sectors * 100, log->ring_sectors),
		   div64_u64(entries * 100, log->max_entries));
}
