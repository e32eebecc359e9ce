/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The log: entries in memory, and the records on disk that store them.
 *
 * In memory, a table holds all entries from @first to @last.  An entry is appended to the table,
 * then staged (made part of a record, which is written with one I/O), then durable.  When the end
 * of the log is cut, only the table changes.  On disk, the cut entries remain until the next record
 * replaces them (see first_index in struct raftblk_disk_record).
 *
 * The records are in a part of the disk that is used as a ring.  Positions are counted in sectors,
 * and go on growing from lap to lap: position pos is at sector pos % ring_sectors of the ring.
 * Only recovery goes back, because the log continues after the last valid record.  The part from
 * @head_pos to @tail_pos is in use.  To make room, the log raises @head_pos, but keeps all records
 * that recovery needs after the last checkpoint.
 */
#ifndef RAFTBLK_LOG_H
#define RAFTBLK_LOG_H

#include "../format/entry.h"
#include "../format/meta.h"
#include "spares.h"

#define RAFTBLK_LOG_WRITES	4	/* maximum number of records in flight to the disk */
/* A record with more than one entry has at most this many bytes of payload. */
#define RAFTBLK_LOG_BATCH_BYTES	(1U << 20)

/**
 * struct raftblk_log_write - a record in flight to the disk
 * @id: number of the write, for raftblk_log_written()
 * @pos: ring position of the record
 * @prev_crc: header CRC of the previous record
 * @first: index of the record's first entry
 * @nr: number of entries in the record
 * @last: index of the record's last entry, or a lower one if entries were cut since
 * @header_bytes: length of the header, a multiple of the alignment
 * @payload_bytes: length of the payloads that follow the header
 * @slot_bytes: length of the others, which go to slots; see raftblk_entry_pieces()
 * @pad_bytes: number of zeros to write after the payloads, up to the alignment
 * @clear_pos, @clear_sectors: free space ahead of the record that is to be written with zeros.  It
 *	does not wrap, and need not be durable
 * @encoded: raftblk_log_encode() was called
 * @done: this write has completed, but an earlier one has not
 */
struct raftblk_log_write {
	u64 id;
	u64 pos;
	u32 prev_crc;
	u64 first;
	u32 nr;
	u64 last;
	u32 header_bytes;
	u32 payload_bytes;
	u32 slot_bytes;
	u32 pad_bytes;
	u64 clear_pos;
	u32 clear_sectors;
	bool encoded;
	bool done;
};

/**
 * struct raftblk_log - the state of the log
 * @uuid: UUID of the member's disk, not of the volume; each record has it
 * @area: where payloads are that are not in the ring
 * @spares: NULL, or the slots that large payloads may go to
 * @hashes: new records get hashes of their payloads.  The disk must have RAFTBLK_FEATURE_HASHES
 * @hash_key: for those hashes
 * @slot: the table; slot[i & (max_entries - 1)] is entry i
 * @first: lowest index in the table; first == last + 1 when the table is empty
 * @last: highest index in the table
 * @base_term: term of entry first - 1
 * @staged: highest index that is in a record; the record may still be in flight
 * @durable: all entries up to this index are on stable storage
 * @pending_sectors: space in the ring that is reserved for the entries above @staged
 * @commit: highest index known to be committed; stored in the record headers
 * @ckpt_pos: replay_pos of the durable checkpoint: recovery needs all records from here on
 * @ckpt_index: applied_index of the durable checkpoint
 * @tail_crc: header CRC of the last staged record
 * @write: the records in flight, with ids from next_write_id - nr_writes to next_write_id - 1; the
 *	one with id i is write[i % RAFTBLK_LOG_WRITES]
 * @cached_bytes: memory that all payloads take, see raftblk_entry_memory()
 * @trim_next: no entry below this index has a payload in memory
 * @witness: this member has a log, but no data area; see raftblk_log_append()
 * @wrapped: this witness has dropped an entry for room since its start, and since its boundary
 * @cut_from: lowest index that was cut since the replica last handled cuts; 0: nothing was cut
 */
struct raftblk_log {
	u8 uuid[16];
	struct raftblk_payload_ops ops;
	u64 ring_sectors;
	u32 align_sectors;
	u32 max_entries;
	struct raftblk_area area;
	struct raftblk_spares *spares;
	bool hashes;
	u8 hash_key[RAFTBLK_HASH_KEY_BYTES];
	struct raftblk_entry *slot;
	u64 first;
	u64 last;
	u64 base_term;
	u64 staged;
	u64 durable;
	u64 pending_sectors;
	u64 commit;
	u64 head_pos;
	u64 tail_pos;
	u64 ckpt_pos;
	u64 ckpt_index;
	u32 tail_crc;
	u64 next_write_id;
	u32 nr_writes;
	struct raftblk_log_write write[RAFTBLK_LOG_WRITES];
	u64 cached_bytes;
	u64 trim_next;
	bool witness;
	bool wrapped;
	u64 cut_from;
};

/**
 * raftblk_log_init() - start with an empty log; its first entry will have index 1
 * @slot: zeroed array of @s->max_entries elements; the caller frees it
 */
void raftblk_log_init(struct raftblk_log *log, const struct raftblk_super *s,
		      const struct raftblk_payload_ops *ops, struct raftblk_entry *slot);

static inline void raftblk_log_set_hashes(struct raftblk_log *log, bool on)
{
	log->hashes = on;
}

/*
 * Let @w, the newest record, write zeros to the free chunks ahead of it, up to the next multiple of
 * @step sectors in the ring.  Return the position at which the zeros end, or 0 if there are none.
 */
u64 raftblk_log_clear_ahead(struct raftblk_log *log, struct raftblk_log_write *w, u32 chunk,
			    u32 step);

/* The sector of the ring at position @pos. */
static inline u64 raftblk_log_sector(const struct raftblk_log *log, u64 pos)
{
	u64 sector;

	div64_u64_rem(pos, log->ring_sectors, &sector);
	return sector;
}

/*
 * The position below which everything in the ring is durable.  Votes and checkpoints store it.  If
 * recovery finds a bad record below this position, no crash has torn it: it was damaged later.
 */
u64 raftblk_log_durable_pos(const struct raftblk_log *log);

/* Length of a record's header with @nr descriptors, without the zeros that follow. */
static inline u32 raftblk_record_header_used(u32 nr, bool hashed)
{
	return sizeof(struct raftblk_disk_record) + nr * sizeof(struct raftblk_disk_desc) +
	       (hashed ? sizeof(struct raftblk_disk_hashes) + nr * RAFTBLK_HASH_BYTES : 0);
}

static inline u32 raftblk_record_header_sectors(u32 nr, bool hashed, u32 align_sectors)
{
	return round_up(DIV_ROUND_UP(raftblk_record_header_used(nr, hashed), 512), align_sectors);
}

/*
 * Return the length of a record with one entry, whose payload has @bytes.  This is also the most
 * space that the entry can take, because a record that several entries share is not longer than
 * their separate records would be together.
 */
static inline u64 raftblk_entry_sectors(u32 bytes, u32 align_sectors)
{
	return raftblk_record_header_sectors(1, true, align_sectors) +
	       round_up(bytes / 512, align_sectors);
}

/* Drop every payload reference.  The table still belongs to the caller. */
void raftblk_log_exit(struct raftblk_log *log);

/* The entry at @index, or NULL outside [first, last]. */
struct raftblk_entry *raftblk_log_entry(struct raftblk_log *log, u64 index);

static inline const struct raftblk_entry *raftblk_log_look(const struct raftblk_log *log, u64 index)
{
	return raftblk_log_entry((struct raftblk_log *)log, index);
}

/* The configuration in a CONFIG entry, or NULL if its payload is not in memory or too short. */
static inline const void *raftblk_log_config(const struct raftblk_log *log,
					     const struct raftblk_entry *e)
{
	return e->payload && e->bytes >= sizeof(struct raftblk_disk_config) ?
	       log->ops.map(e->payload, 0) : NULL;
}

/* The term of the entry at @index, or 0 if @index is outside [first - 1, last]. */
u64 raftblk_log_term(const struct raftblk_log *log, u64 index);

/*
 * Return 24 bits that depend on the entry at @index, and on all entries between it and @base.
 * Return 0 if some of them are not in the log.  If @base is @index, this is raftblk_entry_mark().
 */
u32 raftblk_log_mark(const struct raftblk_log *log, u64 base, u64 index);

/*
 * Is the entry at @index the one with @term and @mark?  @mark: from raftblk_log_mark() with the
 * same @base, or 0 if it is not known.
 */
bool raftblk_log_has(const struct raftblk_log *log, u64 base, u64 index, u64 term, u32 mark);

static inline struct raftblk_point raftblk_log_point(const struct raftblk_log *log, u64 index)
{
	return (struct raftblk_point){ .index = index, .term = raftblk_log_term(log, index) };
}

/**
 * raftblk_log_append() - append an entry
 * @e: copied, except for its state and its place on disk.  On success, the log takes over the
 *	caller's reference to the payload
 *
 * To make room, the log drops old entries up to the checkpoint.  These are kept only for members
 * that lag.
 *
 * A witness keeps an eighth of the log free for entries without data, such as the no-op of each new
 * leader.  Otherwise many elections could push out old entries with data.  Members that lag may
 * need these entries, because a witness has no data area from which they could copy.
 *
 * Return: 0, or -ENOSPC if there is no room even without the old entries.  After an error, nothing
 * has changed, and the caller keeps the reference.
 */
int raftblk_log_append(struct raftblk_log *log, const struct raftblk_entry *e);

/* Would raftblk_log_append() take an entry of @bytes without returning -ENOSPC? */
bool raftblk_log_has_room(const struct raftblk_log *log, u32 bytes);

/* Remove the entries from @index on.  The caller has checked that none of them is committed. */
void raftblk_log_cut(struct raftblk_log *log, u64 index);

/* Drop the entries up to @index, but none above the checkpoint. */
void raftblk_log_forget(struct raftblk_log *log, u64 index);

/**
 * raftblk_log_reset() - continue with an empty log after entry (@index, @term)
 *
 * Drops all entries and their payloads.  The old records stay in the ring until they are
 * overwritten, and the next record is written at the tail.  No write may be in flight.  Before the
 * next record is written, a checkpoint must be on disk whose replay_pos is the tail.
 */
void raftblk_log_reset(struct raftblk_log *log, u64 index, u64 term);

/**
 * raftblk_log_next_write() - prepare the next record
 *
 * The record gets the entries appended since the last call, or as many of them as fit.  Each
 * payload has to start aligned, so that it can be read back alone.  So if the length of a payload
 * is not a multiple of the alignment, the record ends after it.  All payloads of the record are in
 * memory, because the log keeps them at least until they are durable.
 *
 * Return: the write, valid until it completes, or NULL if there is nothing to write or
 * RAFTBLK_LOG_WRITES are in flight.
 */
struct raftblk_log_write *raftblk_log_next_write(struct raftblk_log *log);

/**
 * raftblk_log_encode() - encode the header of a record
 * @w: from raftblk_log_next_write()
 * @buf: has @w->header_bytes, all zeros
 *
 * Call this once for each write, before the log is cut.  Without this call, the next
 * raftblk_log_next_write() returns NULL, because the next record contains the CRC of this one.
 */
void raftblk_log_encode(struct raftblk_log *log, struct raftblk_log_write *w, void *buf);

/**
 * raftblk_log_written() - a write is on stable storage (FUA or flushed)
 *
 * Writes may complete in any order.  log->durable covers a write only when all earlier ones have
 * completed, too.
 *
 * Return: true if log->durable moved.
 */
bool raftblk_log_written(struct raftblk_log *log, u64 id);

/*
 * Drop cached payloads of durable entries before @end, oldest first, until at most @budget bytes
 * are cached.  Keeps those of entries with RAFTBLK_ENTRY_LOADING, _APPLYING or _PINNED.
 */
void raftblk_log_trim_cache(struct raftblk_log *log, u64 budget, u64 end);

/*
 * Give an entry its payload, which was read from the ring.  Returns false if the entry is gone, was
 * replaced, or already has a payload.  Otherwise the log takes over the caller's reference.
 */
bool raftblk_log_set_payload(struct raftblk_log *log, u64 index, u64 term,
			     struct raftblk_payload *p);

/* Return the ring position where recovery must start if entries up to @applied are applied. */
u64 raftblk_log_replay_pos(const struct raftblk_log *log, u64 applied);

/**
 * raftblk_log_ckpt_fill() - fill in the log's part of a new checkpoint
 * @applied: entries up to here are applied and flushed
 *
 * Sets applied_index, applied_term, replay_*, retain_* and durable_*.
 */
void raftblk_log_ckpt_fill(const struct raftblk_log *log, u64 applied,
			   struct raftblk_ckpt *ckpt);

/* @ckpt is on stable storage: the ring below its replay_pos may be reused. */
void raftblk_log_ckpt_done(struct raftblk_log *log, const struct raftblk_ckpt *ckpt);

/*
 * Return how full the log is, in percent: the ring or the table, whichever is fuller.  Entries up
 * to the checkpoint do not count, because they can be dropped.
 */
u32 raftblk_log_usage(const struct raftblk_log *log);

/**
 * struct raftblk_reader - how recovery reads the ring
 * @read: read @nsect sectors into @buf.  @sector counts from the start of the ring, and the sectors
 *	never go beyond its end.  May sleep.  Returns 0, or -errno: -EIO, -ENODATA or -EILSEQ if
 *	only these sectors are unreadable
 * @ctx: argument for @read
 * @buf: work space
 * @buf_bytes: size of @buf, at least 64 KiB and a multiple of 4096
 * @read_slot: like @read, but @sector is one of the member's device.  Only for RAFTBLK_WRITES_ONCE
 *
 * The caller has flushed the device's write cache before, because everything that recovery reads
 * counts as durable from then on and may be acknowledged.
 */
struct raftblk_reader {
	int (*read)(void *ctx, u64 sector, u32 nsect, void *buf);
	void *ctx;
	void *buf;
	u32 buf_bytes;
	int (*read_slot)(void *ctx, u64 sector, u32 nsect, void *buf);
};

/**
 * struct raftblk_recovered - what recovery found
 * @torn: after the end of the log, the ring has remains of records that a crash has torn
 * @corrupt_index: the first index that was durable, and is missing or damaged; 0: there is none
 * @proof: this member may have lost entries that it had acknowledged.  A log that reaches this
 *	point has all of them (see raftblk_reaches()).  Zeros: nothing is lost.  The caller must
 *	store the point in a checkpoint before anything is written to the ring
 * @records: number of records that were read
 * @discarded: some records that were kept for other members are gone or damaged
 * @why: a text that says what is wrong, or NULL
 */
struct raftblk_recovered {
	bool torn;
	u64 corrupt_index;
	struct raftblk_point proof;
	u64 records;
	bool discarded;
	const char *why;
};

/**
 * raftblk_log_recover() - rebuild the table from the ring
 * @log: fresh from raftblk_log_init()
 * @ckpt: the newest valid checkpoint
 * @vote: the newest valid vote, for its term and durable_*
 * @config_fn: called for each CONFIG entry above applied_index, in order, with a payload of
 *	RAFTBLK_CONFIG_BYTES whose CRC is right.  Called with a NULL payload when the entries from
 *	@index on are cut again: their configurations must be dropped
 *
 * The log ends before the first damaged record after the checkpoint.  If a crash has torn this
 * record, nothing is lost.  If the record was durable, this member may have acknowledged its
 * entries, and @out->proof says how far the loss may reach.  See explain_end() for the difference.
 *
 * Payloads are not kept in memory.  rec_pos and pos of each entry say where they are in the ring,
 * unless it is in_slots.  The log begins after the last such entry that the checkpoint covers.
 *
 * Return: 0, or -errno if no log can be built: -EUCLEAN (the checkpoint does not match the ring, or
 * the log does not fit the table), -EINVAL (the buffer in @rd has a wrong size), or any other error
 * of read().
 */
int raftblk_log_recover(struct raftblk_log *log, const struct raftblk_ckpt *ckpt,
			const struct raftblk_vote *vote, const struct raftblk_reader *rd,
			void (*config_fn)(void *ctx, u64 index, const void *payload),
			void *config_ctx, struct raftblk_recovered *out);

/*
 * Do the 512 bytes at @d look like the start of a record that was written to the disk with this
 * UUID?  If they do, the whole header is not longer than RAFTBLK_RECORD_HEADER_MAX.
 */
bool raftblk_record_plausible(const struct raftblk_disk_record *d, const u8 *uuid,
			      u32 align_sectors);

/*
 * Is there a complete record header at @d, where RAFTBLK_RECORD_HEADER_MAX bytes can be read?
 * Checks the CRC of the header, but not the record's position, descriptors or payloads.
 */
bool raftblk_record_check(const struct raftblk_disk_record *d, const u8 *uuid,
			  u32 align_sectors);

/* Return the lowest index that was cut since the last call, or 0. */
static inline u64 raftblk_log_take_cut(struct raftblk_log *log)
{
	u64 from = log->cut_from;

	log->cut_from = 0;
	return from;
}

#endif /* RAFTBLK_LOG_H */
